//! Tests of the documents: the commands in `docs/cli.md` are generated from `--help`, and every `paceline` command in a
//! document is a valid command line. `tests/e2e/guides/documents.rs` runs them.

#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

use super::CommandLine;
use api::control::Right;
use clap::error::ErrorKind;
use clap::{Command, CommandFactory, Parser};
use std::fmt::Write;
use std::path::{Path, PathBuf};

const BEGIN: &str = "<!-- commands: generated, UPDATE=1 -->\n";
const END: &str = "<!-- end of commands -->";
const BEGIN_RIGHTS: &str = "<!-- rights: generated, UPDATE=1 -->\n";
const END_RIGHTS: &str = "<!-- end of rights -->";

pub(super) fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..")
}

/// Returns the table of all commands below `command`, one row per command that does something.
fn command_rows(command: &Command, path: &str, rows: &mut String) {
    let mut command = command.clone().term_width(0);
    let name = format!("{path} {}", command.get_name());
    if !command.is_subcommand_required_set() && !command.is_arg_required_else_help_set() {
        let usage = command.render_usage().to_string().replace("[OPTIONS] ", "").replace(" [OPTIONS]", "");
        let arguments = usage.split_once(command.get_name()).map_or("", |(_, rest)| rest).trim().replace('|', "\\|");
        let about = command.get_about().map(ToString::to_string).unwrap_or_default().replace('|', "\\|");
        writeln!(rows, "| `{}` | {about} |", format!("{name} {arguments}").trim()).unwrap();
    }
    for inner in command.get_subcommands().filter(|inner| !inner.is_hide_set() && inner.get_name() != "help") {
        command_rows(inner, &name, rows);
    }
}

/// Compares the generated part of a page, or writes it with `UPDATE=1`.
fn check_generated(page: &str, (begin, end): (&str, &str), rows: &str) {
    let path = root().join("docs").join(page);
    let text = std::fs::read_to_string(&path).unwrap();
    let (head, rest) = text.split_once(begin).expect("the page contains the first mark");
    let tail = &rest[rest.find(end).expect("the page contains the last mark")..];
    let current = format!("{head}{begin}{rows}\n{tail}");
    if std::env::var_os("UPDATE").is_some() {
        std::fs::write(&path, current).unwrap();
    } else {
        assert!(text == current, "docs/{page} is not current: run the tests of `cli` with UPDATE=1");
    }
}

#[test]
fn the_rights_in_access_md_are_those_that_the_daemon_checks() {
    let mut rows = String::from("\n| right | lowest role |\n|---|---|\n");
    for right in Right::ALL {
        writeln!(rows, "| {} | {} |", right.description(), right.role().as_str()).unwrap();
    }
    check_generated("access.md", (BEGIN_RIGHTS, END_RIGHTS), &rows);
}

#[test]
fn the_interface_is_as_described() {
    let (path, current) = (root().join("docs/openapi.json"), super::generate::openapi());
    if std::env::var_os("UPDATE").is_some() {
        std::fs::write(&path, &current).unwrap();
    }
    let text = std::fs::read_to_string(&path).unwrap();
    assert!(text == current, "docs/openapi.json is not current: run the tests of `cli` with UPDATE=1");
}

#[test]
fn the_commands_in_cli_md_are_those_of_help() {
    let (mut rows, mut command) = (String::new(), CommandLine::command());
    command.build();
    for (title, names) in super::help::SECTIONS {
        write!(rows, "\n### {title}\n\n| command | purpose |\n|---|---|\n").unwrap();
        names.split(' ').for_each(|name| command_rows(command.find_subcommand(name).unwrap(), "paceline", &mut rows));
    }
    check_generated("cli.md", (BEGIN, END), &rows);
}

/// Splits a command line at spaces, except within quotes. Ends at a pipe, a redirection or a comment.
pub(super) fn words(line: &str) -> Vec<String> {
    let (mut words, mut word, mut quote) = (Vec::new(), String::new(), None);
    let mut characters = line.chars().peekable();
    while let Some(c) = characters.next() {
        match (quote, c) {
            (Some(open), _) if c == open => quote = None,
            (None, '"' | '\'') => quote = Some(c),
            (None, '\\') => word.extend(characters.next()),
            (None, ' ') if word.is_empty() => {}
            (None, ' ') => words.push(std::mem::take(&mut word)),
            (None, '|' | '>' | '<' | ';' | '&' | '#') if word.is_empty() => return words,
            (None, ';') => break,
            _ => word.push(c),
        }
    }
    words.extend(Some(word).filter(|word| !word.is_empty()));
    words
}

/// Returns every `paceline` command in a document: in code blocks and in inline code.
fn commands(document: &str) -> Vec<String> {
    let mut found = Vec::new();
    let mut in_block = false;
    for line in document.lines() {
        if line.trim_start().starts_with("```") {
            in_block = !in_block;
        } else if in_block || line.starts_with("    ") {
            let command = line.trim().trim_start_matches("$ ");
            let command = command.split_once("# ").filter(|(host, _)| !host.contains(' ')).map_or(command, |it| it.1);
            found.extend(Some(command.trim()).filter(|it| it.starts_with("paceline ")).map(str::to_owned));
        } else {
            found
                .extend(line.split('`').skip(1).step_by(2).filter(|it| it.starts_with("paceline ")).map(str::to_owned));
        }
    }
    found
}

#[test]
fn every_command_in_a_document_is_valid() {
    let summary = std::fs::read_to_string(root().join("docs/SUMMARY.md")).unwrap();
    let pages = summary.lines().filter_map(|line| line.split_once("](")?.1.strip_suffix(')'));
    let mut count = 0;
    let mut wrong = Vec::new();
    for page in pages.chain(["../README.md", "../CHANGELOG.md", "../SECURITY.md"]) {
        let text = std::fs::read_to_string(root().join("docs").join(page)).unwrap();
        // The generated list has placeholders that are no valid values.
        let (text, rest) = text.split_once(BEGIN).unwrap_or((&text, ""));
        let rest = rest.split_once(END).map_or("", |(_, rest)| rest);
        for command in commands(text).into_iter().chain(commands(rest)) {
            count += 1;
            // A document may name a command without its arguments.
            let accepted = [
                ErrorKind::DisplayHelp,
                ErrorKind::DisplayVersion,
                ErrorKind::DisplayHelpOnMissingArgumentOrSubcommand,
                ErrorKind::MissingRequiredArgument,
                ErrorKind::MissingSubcommand,
            ];
            match CommandLine::try_parse_from(words(&command)) {
                Err(error) if !accepted.contains(&error.kind()) => {
                    wrong.push(format!("{page}: {command}: {}", error.to_string().lines().next().unwrap_or_default()));
                }
                _ => {}
            }
        }
    }
    assert!(count > 100, "found only {count} commands");
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
