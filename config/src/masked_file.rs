//! Cluster files without their passwords, or without all [private values](crate::is_private).

use crate::private::{is_private, private_assignment};
use crate::secret::{NUMBER_MARK, TEXT_MARK, is_secret, range_of, replace_marks, secrets_in_line, url_secret};
use crate::secret_source::SecretSource;
use crate::stored_secret::SecretValues;
use std::ops::Range;
use toml::Spanned;
use toml::de::{DeTable, DeValue};

/// Agents of paceline. Their only private parameters are passwords, and the checks of a file need the others.
const OWN_AGENTS: [&str; 5] = ["address", "ipmi", "redfish", "sbd", "watchdog"];

/// Reader of a file.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Reader {
    /// The reader has the file, but the output may be logged.
    Owner,
    /// The reader must get no private value.
    Other,
}

/// Returns a cluster file with `***` instead of each line of a private value. The text may contain errors.
#[must_use]
pub fn mask_secrets(text: &str) -> String {
    replace_marks(&mark_secrets(text, Reader::Other))
}

/// Masks only the passwords of a file that the user can read. It keeps all positions, and thus shows lengths.
#[must_use]
pub fn mask_own_file(text: &str) -> String {
    let marked = mark_secrets(text, Reader::Owner).into_iter();
    replace_marks(&Vec::from_iter(marked.map(|it| if it >= NUMBER_MARK { b'*' } else { it })))
}

fn mark_secrets(text: &str, reader: Reader) -> Vec<u8> {
    let mut marked = text.as_bytes().to_vec();
    let secrets = secrets_in_file(text, reader);
    for secret in secrets.texts.into_iter().chain(secrets_in_comments(text, reader)) {
        marked[secret].iter_mut().filter(|byte| **byte != b'\n').for_each(|byte| *byte = TEXT_MARK);
    }
    secrets.numbers.into_iter().for_each(|number| marked[number].fill(NUMBER_MARK));
    marked
}

/// Returns `true` if a cluster file is masked. Applying it would replace values by asterisks.
#[must_use]
pub fn is_masked(text: &str) -> bool {
    let is_mask = |secret: Range<usize>| text[secret].split_whitespace().all(|it| it == "***");
    let values = || secrets_in_file(text, Reader::Other).texts.into_iter().filter(|it| text[it.clone()].contains('*'));
    text.contains("***") && values().any(is_mask)
}

/// Returns a cluster file with references in place of the values of these secrets; `None` if it has none of them.
#[must_use]
pub fn refer_to_secrets(text: &str, secrets: &SecretValues) -> Option<String> {
    let escape = |value: &str| value.replace('\\', "\\\\").replace('"', "\\\"").replace('\n', "\\n");
    let mut result = text.to_owned();
    for (name, value) in secrets.iter().filter(|(_, it)| !it.expose().is_empty()) {
        let reference = SecretSource::Stored(name.clone()).to_string();
        for form in [value.expose().to_owned(), escape(value.expose())].iter().filter(|it| text.contains(*it)) {
            let Secrets { mut texts, numbers } = secrets_in_file(&result, Reader::Other);
            texts.extend(secrets_in_comments(&result, Reader::Other));
            // A short value may be a part of any other.
            let is_secret = |it: &Range<usize>| result[it.clone()] == **form || form.len() >= MIN_PART;
            let replace = |it: Range<usize>| (it.clone(), result[it].replace(form, &reference));
            let mut edits = Vec::from_iter(texts.into_iter().filter(is_secret).map(replace));
            edits.extend(
                numbers.into_iter().filter(|it| result[it.clone()] == **form).map(|it| (it, format!("{reference:?}"))),
            );
            edits.sort_by_key(|(place, _)| std::cmp::Reverse(place.start));
            edits.dedup_by(|earlier, later| earlier.0.end > later.0.start);
            edits.into_iter().for_each(|(place, new)| result.replace_range(place, &new));
        }
    }
    Some(result).filter(|it| it != text)
}

/// Minimum length in bytes of a secret that is replaced within a longer value.
const MIN_PART: usize = 6;

/// Byte ranges of the secret values in a cluster file.
#[derive(Default)]
struct Secrets {
    texts: Vec<Range<usize>>,
    numbers: Vec<Range<usize>>,
}

fn secrets_in_comments(text: &str, reader: Reader) -> impl Iterator<Item = Range<usize>> {
    text.lines().filter(|line| line.trim_start().starts_with('#')).flat_map(move |comment| {
        let (mut found, start) = (Vec::new(), range_of(text, comment).start);
        find_in_broken_file(comment, reader, &mut found);
        found.into_iter().map(move |it| start + it.start..start + it.end)
    })
}

fn secrets_in_file(text: &str, reader: Reader) -> Secrets {
    let mut secrets = Secrets::default();
    match DeTable::parse(text) {
        Ok(table) => find_in_table(text, &[], table.get_ref(), reader, &mut secrets),
        Err(_) => find_in_broken_file(text, reader, &mut secrets.texts),
    }
    secrets
}

/// Collects the secrets of the table at `path`.
fn find_in_table(text: &str, path: &[&str], table: &DeTable<'_>, reader: Reader, secrets: &mut Secrets) {
    let text_of = |key| table.get(key).and_then(|it| it.get_ref().as_str());
    let is_own = path.len() == 2
        && text_of("agent").is_some_and(|it| OWN_AGENTS.contains(&it) || crate::BuiltIn::named(it).is_some());
    for (key, value) in table {
        let key = match key.get_ref().as_ref() {
            "values" if text_of("of") == Some("params") => "params",
            key => key,
        };
        find_in_value(text, &[path, &[key]].concat(), value, if is_own { Reader::Owner } else { reader }, secrets);
    }
}

/// Collects the secrets of the value at `path`.
fn find_in_value(text: &str, path: &[&str], value: &Spanned<DeValue<'_>>, reader: Reader, secrets: &mut Secrets) {
    let is_hidden = |shown: &str| match path {
        // A resource may be called `env` or `params` too.
        [_, _, .., "env" | "params", name] if reader == Reader::Other => is_private(name, shown),
        [.., name] => is_secret(name) && path != ["cluster", "token"] && !SecretSource::is_reference(shown),
        [] => false,
    };
    match value.get_ref() {
        DeValue::Table(table) => find_in_table(text, path, table, reader, secrets),
        DeValue::Array(items) => items.iter().for_each(|item| find_in_value(text, path, item, reader, secrets)),
        DeValue::String(_) => {
            let range = value_range(text, value.span().start);
            let shown = &text[range.clone()];
            if is_hidden(shown) {
                secrets.texts.push(range);
            } else {
                let is_option = path.last() == Some(&"engine-options");
                let path = url_secret(shown).filter(|_| path.last() == Some(&"recipients"));
                let variable = private_assignment(shown).filter(|_| reader == Reader::Other && is_option);
                let parts = path.into_iter().chain(variable).chain(secrets_in_line(shown));
                secrets.texts.extend(parts.map(|part| range_of(text, part)));
            }
        }
        DeValue::Integer(_) | DeValue::Float(_) if is_hidden(&text[value.span()]) => secrets.numbers.push(value.span()),
        _ => {}
    }
}

/// Collects the secrets of a file with syntax errors. Masks too much rather than too little.
fn find_in_broken_file(text: &str, reader: Reader, secrets: &mut Vec<Range<usize>>) {
    let (mut last, mut is_in_values) = (0, false);
    let opens_values =
        |text: &str| reader == Reader::Other && ["env", "params", "values"].iter().any(|it| text.contains(it));
    for (at, _) in text.match_indices('=') {
        let key = text[..at].trim_end_matches([' ', '\t', '"', '\'']);
        let name = key.rfind(|c: char| !c.is_ascii_alphanumeric() && !matches!(c, '-' | '_'));
        let name = &key[name.map_or(0, |end| end + key[end..].chars().next().map_or(1, char::len_utf8))..];
        // From `env` or `params` to the end of the table, all values are masked.
        let since = &text[last..at];
        is_in_values = match since.rfind("\n[") {
            Some(header) => opens_values(&since[header..]),
            None => is_in_values || opens_values(since),
        };
        last = at;
        let start = at + 1 + text[at + 1..].len() - text[at + 1..].trim_start_matches([' ', '\t']).len();
        let value = match text[start..].find(']') {
            Some(end) if name == "recipients" => start..start + end,
            _ => value_range(text, start),
        };
        let shown = &text[value.clone()];
        if SecretSource::is_reference(shown) {
            continue;
        }
        if is_secret(name) || name == "recipients" || is_in_values && !shown.starts_with('{') {
            secrets.push(value);
        } else {
            secrets.extend(secrets_in_line(shown).into_iter().map(|part| range_of(text, part)));
        }
    }
}

/// Returns the byte range of the value that begins at `start`, without its quotes.
fn value_range(text: &str, start: usize) -> Range<usize> {
    let rest = &text[start..];
    let Some(quote) = ["\"\"\"", "'''", "\"", "'"].into_iter().find(|quote| rest.starts_with(quote)) else {
        // Inside a command line, the value ends at a space or at the closing quote of the command line.
        return start..start + rest.find([',', '}', '\n', ' ', '"', '\'']).unwrap_or(rest.len());
    };
    let inside = start + quote.len();
    let escapes = quote.starts_with('"');
    let mut escaped = false;
    for (at, c) in text[inside..].char_indices() {
        // Without a closing quote, the value ends with its line.
        if !escaped && text[inside + at..].starts_with(quote) || quote.len() == 1 && c == '\n' {
            return inside..inside + at;
        }
        escaped = escapes && c == '\\' && !escaped;
    }
    inside..text.len()
}
