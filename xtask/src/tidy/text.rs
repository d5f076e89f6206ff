//! Checks file headers, sizes, names, and words that the project replaces.

use super::{Broken, Source};
use std::path::Path;

/// Maximum number of lines without a line `// long: REASON` near the top.
const MAX_LINES: usize = 1000;

/// Words of Pacemaker and Corosync, and the project's words for them.
const WORDS: [(&str, &str); 5] = [
    ("stonith", "fencing"),
    ("master", "promoted, or DC"),
    ("slave", "unpromoted"),
    ("heartbeat timeout", "token"),
    ("allocate a resource", "assign"),
];

/// File names that do not describe the contents.
const VAGUE_NAMES: [&str; 5] = ["utils.rs", "util.rs", "common.rs", "helpers.rs", "mod.rs"];

/// Places that may name a built-in kind: its package and row, the list of agents, and help texts.
const MAY_NAME_KINDS: [&str; 6] = [
    "agents/postgresql",
    "config/src/built_in",
    "config/src/built_in.rs",
    "cli/src/main.rs",
    "config/src/option/resource.rs",
    "config/src/parse/lossy.rs",
];

/// Checks the text of every file.
pub fn check(sources: &[Source], broken: &mut Vec<Broken>) {
    for source in sources {
        let mut report = |line: Option<usize>, rule: String| {
            let place = match line {
                Some(line) => format!("{}:{line}", source.path.display()),
                None => source.path.display().to_string(),
            };
            broken.push(Broken { place, rule });
        };
        let rust = source.path.extension().is_some_and(|extension| extension == "rs");
        if rust {
            check_rust_file(source, &mut report);
        }
        // This file has to contain the words. The licence and the lock file are written by others.
        let foreign = ["LICENSE-APACHE", "Cargo.lock"].iter().any(|name| source.path == Path::new(name));
        if source.path == Path::new("xtask/src/tidy/text.rs") || foreign {
            continue;
        }
        for (number, line) in source.text.lines().enumerate() {
            check_words(line, number + 1, rust, &mut report);
        }
    }
}

fn check_rust_file(source: &Source, report: &mut dyn FnMut(Option<usize>, String)) {
    let name = source.path.file_name().map(|name| name.to_string_lossy().into_owned()).unwrap_or_default();
    if VAGUE_NAMES.contains(&name.as_str()) {
        report(None, format!("{name} does not describe the contents: name the file after its subject"));
    }
    if !source.text.starts_with("//!") {
        report(Some(1), "a file begins with `//!` and a description".into());
    }
    let is_product = !source.path.iter().any(|part| ["tests", "tests.rs", "xtask"].iter().any(|it| part == *it));
    if is_product && !MAY_NAME_KINDS.iter().any(|allowed| source.path.starts_with(allowed)) {
        let code = source.text.lines().take_while(|line| *line != "#[cfg(test)]").map(str::trim_start);
        let names_kind = |line: &str| !line.starts_with("//") && line.to_lowercase().contains("postgres");
        for (_, number) in code.zip(1..).filter(|(line, _)| names_kind(line)) {
            report(Some(number), "code names a built-in kind of service: read its row (`config::BuiltIn`)".into());
        }
    }
    let lines = source.text.lines().count();
    let reason = source.text.lines().take(40).any(|line| line.starts_with("// long:"));
    if lines > MAX_LINES && !reason {
        report(None, format!("{lines} lines: split it, or write the reason as `// long: ...` near its top"));
    }
}

fn check_words(line: &str, number: usize, rust: bool, report: &mut dyn FnMut(Option<usize>, String)) {
    for mark in ["TODO", "FIXME", "XXX"] {
        if has_word(line, mark) && !line.contains("issue ") {
            report(Some(number), format!("{mark} without an issue: do it, or name its issue"));
        }
    }
    let machine_path = ["work", "root"].iter().any(|directory| line.contains(&format!("/{directory}/")));
    if machine_path {
        report(Some(number), "path that exists on one host only".into());
    }
    if rust {
        let low = line.to_lowercase();
        for (word, ours) in WORDS {
            // Lines with `peer` are about Pacemaker and may use its terms. Lines with quoted text are not checked.
            if has_word(&low, word) && !low.contains("peer") && !low.contains("\"") {
                report(Some(number), format!("write {ours} instead of {word:?}"));
            }
        }
        // rustfmt does not wrap comments.
        if line.trim_start().starts_with("//") && line.chars().count() > 120 {
            report(Some(number), "a comment longer than 120 characters".into());
        }
    }
}

fn has_word(line: &str, word: &str) -> bool {
    let edge = |c: Option<char>| c.is_none_or(|c| !c.is_alphanumeric() && c != '_');
    line.match_indices(word)
        .any(|(at, _)| edge(line[..at].chars().next_back()) && edge(line[at + word.len()..].chars().next()))
}

#[cfg(test)]
mod tests {
    use super::{Source, check};

    fn broken(path: &str, text: &str) -> Vec<String> {
        let mut found = Vec::new();
        check(&[Source { path: path.into(), text: text.into() }], &mut found);
        found.into_iter().map(|broken| broken.rule).collect()
    }

    #[test]
    fn each_rule_can_be_broken() {
        assert!(broken("a/b.rs", "//! Fine.\nfn f() {}\n").is_empty());
        assert_eq!(broken("a/b.rs", "fn f() {}\n").len(), 1, "header");
        assert_eq!(broken("a/utils.rs", "//! Things.\n").len(), 1, "name");
        assert_eq!(broken("a/b.rs", "//! Fine.\n// TODO later\n").len(), 1, "mark");
        assert_eq!(broken("a/b.rs", "//! The slave node.\n").len(), 1, "word");
        assert_eq!(broken("a/b.rs", &format!("//! Long.\n{}", "\n".repeat(1001))).len(), 1, "size");
        assert_eq!(broken("a/b.md", &format!("see /{}/x\n", "work")).len(), 1, "path");
        assert_eq!(broken("a/b.rs", &format!("//! {}\n", "x".repeat(130))).len(), 1, "width");
    }
}
