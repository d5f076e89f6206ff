//! Test that each `paceline` command in a message of any package is a valid command line.

#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

use super::CommandLine;
use super::documents::{root, words};
use clap::CommandFactory;
use clap::error::ErrorKind;

/// Texts after the name of the program that are no commands for operators: sentences and labels.
const NO_COMMANDS: [&str; 19] = [
    "all reject",
    "\"",
    "''",
    "path ",
    "{",
    "(",
    "and ",
    "on ",
    "in ",
    "does ",
    "stops ",
    "daemon:",
    "node\"",
    "sandbox\"",
    "sandbox off ",
    "marker ",
    "arbiter\"",
    "knock",
    "cluster {cluster}",
];

/// Texts that end a command within a sentence.
const ENDS: [&str; 13] = ["`", "\n", "\"", ";", ",", ")", " (", ". ", ": ", "  ", " and ", " or ", " ..."];

/// Values for placeholders: names, numbers, subcommands and decisions.
const VALUES: [&str; 5] = ["x", "1", "standby", "enable", "x-1"];

/// Returns the string literals in Rust code, each with its closing quote.
fn literals(code: &str) -> Vec<String> {
    // The names of added constraints only look like commands.
    let is_variant = |line: &str| line.starts_with(char::is_uppercase) && line.contains(" = \"");
    let lines = code.lines().map(str::trim_start).filter(|line| !line.starts_with("//") && !is_variant(line));
    let mut code = lines.collect::<Vec<_>>().join("\n");
    for (escape, meaning) in [("\\\\", ""), ("\\\n", ""), ("\\n", "\n"), ("\\\"", "\x01"), ("'\"'", "")] {
        code = code.replace(escape, meaning);
    }
    code.split('"').skip(1).step_by(2).map(|text| text.replace('\x01', "'") + "\"").collect()
}

/// Returns the commands in Rust code, each with `true` if it is valid.
fn check_commands(code: &str, parser: &mut clap::Command) -> Vec<(String, bool)> {
    let mut found = Vec::new();
    for text in literals(code) {
        for (at, name) in text.match_indices("paceline ") {
            let (before, rest) = text.split_at(at);
            if before.ends_with('/') || NO_COMMANDS.iter().any(|it| rest[name.len()..].starts_with(it)) {
                continue;
            }
            let command = &rest[..ENDS.iter().filter_map(|end| rest.find(end)).min().unwrap()];
            let is_valid = VALUES.iter().any(|value| {
                let fill = |word: String| {
                    if word.contains('{') || word == "ID" || word == "PORT" { (*value).to_owned() } else { word }
                };
                match parser.try_get_matches_from_mut(words(command).into_iter().map(fill)).map_err(|it| it.kind()) {
                    Ok(_) | Err(ErrorKind::DisplayHelp) => true,
                    // In backticks, a sentence may name a command without its arguments.
                    Err(kind) => kind == ErrorKind::MissingRequiredArgument && before.ends_with('`'),
                }
            });
            found.push((command.to_owned(), is_valid));
        }
    }
    found
}

#[test]
fn every_command_in_a_message_is_valid() {
    let (mut open, mut parser, mut count, mut wrong) = (vec![root()], CommandLine::command(), 0, Vec::new());
    while let Some(directory) = open.pop() {
        for path in std::fs::read_dir(directory).unwrap().map(|entry| entry.unwrap().path()) {
            let name = path.file_stem().unwrap().to_string_lossy();
            if name.starts_with('.') || ["target", "tests", "xtask", "hints", "documents"].contains(&&*name) {
                continue;
            } else if path.is_dir() {
                open.push(path);
            } else if path.extension().is_some_and(|it| it == "rs") {
                let code = std::fs::read_to_string(&path).unwrap();
                for (command, is_valid) in check_commands(code.split("\nmod tests {").next().unwrap(), &mut parser) {
                    count += 1;
                    wrong.extend((!is_valid).then(|| format!("{}: {command}", path.display())));
                }
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    assert!(count > 250, "found only {count} commands");
}

#[test]
fn wrong_commands_are_found() {
    let code = "f(\"run: paceline \\\n apply --force; or: paceline stats\", '\"', \"(paceline node online {node})\")";
    let found = check_commands(code, &mut CommandLine::command());
    assert_eq!(Vec::from_iter(found.iter().map(|it| it.1)), [false, false, true], "{found:?}");
}
