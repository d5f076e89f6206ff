//! Cluster files and their expected problems. Each case is one file that ends with the list of problems.
//!
//! The list has one line per problem: severity, position, marked text and message, and a second line with the hint.
//! `UPDATE=1` rewrites the list. Review the changes like code.

use config::{Problem, Severity, parse};
use std::fmt::Write as _;
use std::path::{Path, PathBuf};

const RULE: &str = "\n# ---- expected\n";

fn cases() -> Vec<PathBuf> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/cases");
    let entries = std::fs::read_dir(&root).expect("tests/cases is readable");
    let mut paths: Vec<PathBuf> = entries.map(|entry| entry.expect("tests/cases is readable").path()).collect();
    paths.retain(|path| path.extension().is_some_and(|end| end == "toml"));
    paths.sort();
    paths
}

fn written(text: &str, problem: &Problem) -> String {
    let severity = match problem.severity {
        Severity::Error => "error",
        Severity::Warning => "warning",
    };
    let meant = text.get(problem.span.clone()).expect("a span begins and ends between characters");
    let meant = meant.lines().next().unwrap_or("");
    let mut line = format!("# {severity} {}:{} |{meant}| {}\n", problem.line, problem.column, problem.message);
    if let Some(hint) = &problem.hint {
        writeln!(line, "#     {hint}").expect("writing to a String cannot fail");
    }
    line
}

#[test]
fn every_case_has_the_problems_it_expects() {
    let update = std::env::var("UPDATE").is_ok();
    let paths = cases();
    assert!(paths.len() > 20, "only {} cases found", paths.len());
    let mut wrong = String::new();
    for path in paths {
        let case = std::fs::read_to_string(&path).expect("a case is readable");
        let (text, expected) = case.split_once(RULE).unwrap_or((&case, ""));
        let parsed = parse(text);
        let errors = parsed.problems.iter().any(|problem| problem.severity == Severity::Error);
        assert_eq!(parsed.config.is_none(), errors, "{}", path.display());
        let mut found: String = parsed.problems.iter().map(|problem| written(text, problem)).collect();
        if found.is_empty() {
            found.push_str("# nothing\n");
        }
        if update {
            std::fs::write(&path, format!("{text}{RULE}{found}")).expect("a case is writable");
        } else if found != expected {
            writeln!(wrong, "{}\nexpected:\n{expected}found:\n{found}", path.display())
                .expect("writing to a String cannot fail");
        }
    }
    assert!(wrong.is_empty(), "{wrong}");
}
