//! TOML syntax errors, explained for administrators who do not know the grammar.
//!
//! After a missing bracket, everything looks wrong. So an invalid statement is reported once and replaced by spaces,
//! which keeps byte positions, and the text is parsed again.

use crate::report::Report;
use std::collections::BTreeSet;
use std::ops::Range;
use toml::de::{DeTable, Error};

/// Maximum number of bytes parsed again while statements are removed.
const MAX_BYTES: usize = 4 << 20;

/// Maximum number of errors. A text with more is probably not TOML and is parsed only once.
const MAX_ERRORS: usize = 1000;

/// Maximum number of statements removed.
const MAX_REMOVED: usize = 60;

/// Reports syntax errors and returns the text without the invalid statements.
pub(super) fn remove_invalid(text: &str, report: &mut Report<'_>) -> String {
    let mut mended = text.to_owned();
    let mut done = BTreeSet::new();
    let rounds = MAX_REMOVED.min(MAX_BYTES / text.len().max(1));
    for round in 0.. {
        let mut errors = DeTable::parse_recoverable(&mended).1;
        errors.sort_by_key(|error| error.span().map_or(0, |span| span.start));
        let last = round >= rounds || errors.len() > MAX_ERRORS;
        let mut reported = 0..0;
        let mut refused = errors.iter().filter_map(|error| {
            if error.span().is_some_and(|it| reported.contains(&it.start)) {
                return None;
            }
            reported = report_error(error, text, &mended, &mut done, report)?;
            Some(reported.clone())
        });
        if last {
            // Report the remaining errors without removing their statements.
            refused.for_each(drop);
            break;
        }
        let Some(statement) = refused.next() else { break };
        mended = blank_out(&mended, statement);
    }
    mended
}

/// Reports a syntax error, unless its line has one already. Returns the statement to remove before the next pass.
fn report_error(
    error: &Error,
    text: &str,
    mended: &str,
    done: &mut BTreeSet<u32>,
    report: &mut Report<'_>,
) -> Option<Range<usize>> {
    let start = text.floor_char_boundary(error.span().map_or(0, |span| span.start));
    let end = text.floor_char_boundary(error.span().map_or(0, |span| span.end));
    if done.contains(&report.line(start)) {
        return None;
    }
    if report.is_full() {
        report.syntax_error(start..start, String::new(), None);
        return None;
    }
    // Mark at least one character, unless the line ends here.
    let next = text[start..].chars().next().filter(|c| *c != '\n').map_or(start, |c| start + c.len_utf8());
    let end = end.max(next);
    let line_start = text[..start].rfind('\n').map_or(0, |at| at + 1);
    let inside = error.message().contains("array") || error.message().contains("inline table");
    let runaway = inside && text[line_start..start].trim().is_empty() && starts_statement(&text[start..]);
    let statement = statement_at(mended, if runaway { line_start.saturating_sub(1) } else { start });
    let line = match (&statement, runaway) {
        (Some(statement), true) => report.line(statement.start),
        _ => report.line(start),
    };
    if !done.insert(line) {
        return None;
    }
    if error.message().starts_with("duplicate key") {
        let hint = "names in a table and table headers must be unique; merge the two or remove one";
        report.syntax_error(start..end, format!("`{}` is defined twice", &text[start..end]), Some(hint.to_owned()));
        return None;
    }
    match statement {
        Some(statement) if runaway => {
            let what = if error.message().contains("array") { ("list", ']') } else { ("table", '}') };
            let span = statement.start..statement.start + first_line(&text[statement.clone()]).len();
            let hint = format!("close it with {:?} before the next option", what.1);
            report.syntax_error(span, format!("not TOML: the {} is not closed", what.0), Some(hint));
            Some(statement)
        }
        statement => {
            let (message, hint) = explain_error(error.message(), &text[start..end]);
            report.syntax_error(start..end, format!("not TOML: {message}"), hint);
            statement
        }
    }
}

fn explain_error(message: &str, written: &str) -> (String, Option<String>) {
    let invalid_text = ["invalid basic", "invalid literal", "invalid multi-line"];
    if invalid_text.iter().any(|start| message.starts_with(start)) {
        if !written.is_empty() {
            return ("the value is missing or not in quotes".to_owned(), None);
        }
        let hint = "add the closing quote; only \"\"\"...\"\"\" can contain several lines";
        return ("the closing quote is missing".to_owned(), Some(hint.to_owned()));
    }
    let hint = match written.to_ascii_lowercase().as_str() {
        "true" | "yes" | "on" => Some("write true"),
        "false" | "no" | "off" => Some("write false"),
        _ if message.contains("must be quoted") => Some("write texts in quotes: \"...\""),
        _ if message.contains("invalid float") => Some("write a text, such as an address, in quotes: \"...\""),
        _ => None,
    };
    let message = message.split(", expected literal string").next().unwrap_or(message);
    (message.trim_end_matches(", expected nothing").to_owned(), hint.map(str::to_owned))
}

fn first_line(text: &str) -> &str {
    text.lines().next().unwrap_or("").trim_end()
}

/// Returns the last `key = value` that begins before `end`. Returns `None` for a header: without it, its options would
/// belong to the table above.
fn statement_at(text: &str, end: usize) -> Option<Range<usize>> {
    let before = &text[..text.floor_char_boundary(end)];
    let mut line_end = before.len();
    loop {
        let start = before[..line_end].rfind('\n').map_or(0, |at| at + 1);
        if starts_statement(&text[start..]) {
            return (!text[start..].trim_start().starts_with('[')).then(|| start..statement_end(text, start));
        }
        if start == 0 {
            return None;
        }
        line_end = start - 1;
    }
}

fn statement_end(text: &str, start: usize) -> usize {
    let mut at = start;
    while let Some(length) = text[at..].find('\n') {
        at += length + 1;
        if starts_statement(&text[at..]) {
            return at;
        }
    }
    text.len()
}

/// Returns `true` if a line looks like `key =`, `=` or `[name`. A line in a multi-line string can look the same.
fn starts_statement(line: &str) -> bool {
    let line = first_line(line).trim_start();
    let bare = |c: char| c.is_ascii_alphanumeric() || matches!(c, '_' | '-' | '.' | ' ' | '"' | '\'');
    if let Some(header) = line.strip_prefix('[') {
        let header = header.trim_start_matches('[');
        let name = header.trim_start_matches(|c: char| c.is_ascii_alphanumeric() || matches!(c, '_' | '-' | '.'));
        return header.starts_with(|c: char| c.is_ascii_alphabetic()) && !name.starts_with([',', ' ']);
    }
    let rest = line.trim_start_matches(bare);
    rest.starts_with('=')
}

/// Returns the text with spaces in place of `range`, except for its line breaks.
fn blank_out(text: &str, range: Range<usize>) -> String {
    let gone = text[range.clone()].bytes().map(|byte| if byte == b'\n' { '\n' } else { ' ' });
    let mut blanked = String::with_capacity(text.len());
    blanked.push_str(&text[..range.start]);
    blanked.extend(gone);
    blanked.push_str(&text[range.end..]);
    blanked
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_long_invalid_statement_is_reported_once() {
        let parsed = crate::parse(&format!("[cluster]\nname = \"\n{}", "[\n".repeat(2000)));
        assert_eq!(parsed.problems.iter().filter(|it| it.message.starts_with("not TOML")).count(), 1);
    }
}
