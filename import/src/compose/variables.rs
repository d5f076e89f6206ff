//! Variables of a compose file: their interpolation, and the files that set them. Source: the Compose specification.

use std::collections::{BTreeMap, BTreeSet};

/// Maximum depth of `${A:-${B:-...}}`.
const MAX_DEPTH: usize = 32;

/// Maximum size of a value in bytes. Each line of a file could double it.
const MAX_VALUE: usize = 128 * 1024;

/// Values of variables.
#[derive(Clone, Default)]
pub(super) struct Variables {
    pub(super) values: BTreeMap<String, String>,
    /// Variables that were used without a value or default.
    pub(super) missing: BTreeSet<String>,
}

impl Variables {
    /// Replaces `$NAME`, `${NAME}` with its operators `-`, `?` and `+`, and `$$`.
    pub(super) fn interpolate(&mut self, mut text: &str) -> Result<String, String> {
        let mut filled = String::new();
        while let Some((before, rest)) = text.split_once('$') {
            filled += before;
            let (value, length) = match (rest.strip_prefix('{'), name_length(rest)) {
                (Some(inner), _) => {
                    let end = closing_brace(inner).ok_or("`${` has no `}`; for a dollar sign, write $$")?;
                    (self.evaluate(&inner[..end])?, end + 2)
                }
                (None, 0) => ("$".to_owned(), usize::from(rest.starts_with('$'))),
                (None, length) => (self.evaluate(&rest[..length])?, length),
            };
            (filled, text) = (filled + &value, &rest[length..]);
            if filled.len() > MAX_VALUE {
                return Err("the value is too long".to_owned());
            }
        }
        Ok(filled + text)
    }

    fn evaluate(&mut self, expression: &str) -> Result<String, String> {
        let (name, rest) = expression.split_at(name_length(expression));
        let (operation, needs_text) = rest.strip_prefix(':').map_or((rest, false), |it| (it, true));
        let value = self.values.get(name).filter(|it| !(needs_text && it.is_empty())).cloned();
        match (operation.split_at_checked(1), value) {
            _ if name.is_empty() => Err(format!("`${{{expression}}}` does not name a variable")),
            (_, None) if rest.is_empty() => {
                self.missing.insert(name.to_owned());
                Ok(String::new())
            }
            (Some(("-" | "?", _)), Some(value)) => Ok(value),
            (_, Some(value)) if rest.is_empty() => Ok(value),
            (Some(("-", other)), None) | (Some(("+", other)), Some(_)) => self.interpolate(other),
            (Some(("+", _)), None) => Ok(String::new()),
            (Some(("?", why)), None) => Err(format!("set the variable {name}, for example in `.env`: {why}")),
            _ => Err(format!("cannot read `${{{expression}}}`; for a dollar sign, write $$")),
        }
    }

    /// Returns the variables in `.env` or an `env_file`, or the line of an error with its description. They are added
    /// to the known ones, which take precedence.
    pub(super) fn read_file(&mut self, text: &str) -> Result<BTreeMap<String, String>, (usize, String)> {
        let (known, mut found) = (self.values.clone(), BTreeMap::new());
        let mut lines = text.trim_start_matches('\u{feff}').lines().zip(1..);
        while let Some((line, number)) = lines.next() {
            let line = line.trim_start().trim_start_matches("export ");
            let Some((name, value)) = line.split_once(['=', ':']).filter(|_| !line.starts_with('#')) else {
                found.extend(known.get_key_value(line.trim()).map(|(name, value)| (name.clone(), value.clone())));
                continue;
            };
            let (name, value) = (name.trim(), value.trim_start());
            let value = match value.chars().next() {
                _ if name.is_empty() || name.contains(' ') => Err("expected NAME=VALUE".to_owned()),
                Some(quote @ ('"' | '\'')) => {
                    let more = lines.by_ref().flat_map(|(line, _)| std::iter::once('\n').chain(line.chars()));
                    let text = read_quoted(quote, value[1..].chars().chain(more));
                    text.ok_or("a quote is not closed".to_owned()).and_then(|it| self.interpolate(&it))
                }
                _ => self.interpolate(value.split(" #").next().unwrap_or_default().trim_end()),
            };
            let value = value.map_err(|why| (number, why))?;
            self.values.insert(name.to_owned(), known.get(name).unwrap_or(&value).clone());
            found.insert(name.to_owned(), value);
        }
        Ok(found)
    }
}

fn name_length(text: &str) -> usize {
    let length = text.find(|it: char| !it.is_ascii_alphanumeric() && it != '_').unwrap_or(text.len());
    if text.starts_with(|it: char| it.is_ascii_digit()) { 0 } else { length }
}

/// Returns the position of the brace that closes an open one.
fn closing_brace(text: &str) -> Option<usize> {
    let mut depth = 1;
    text.bytes()
        .position(|it| {
            depth = depth + usize::from(it == b'{') - usize::from(it == b'}');
            depth == 0 || depth > MAX_DEPTH
        })
        .filter(|_| depth == 0)
}

/// Returns the text up to the closing quote, with `$$` for each dollar sign that is no variable.
fn read_quoted(quote: char, mut chars: impl Iterator<Item = char>) -> Option<String> {
    let mut text = String::new();
    loop {
        match chars.next()? {
            '\\' => match (chars.next()?, quote) {
                (next, _) if next == quote => text.push(quote),
                ('n', '"') => text.push('\n'),
                ('r', '"') => text.push('\r'),
                ('t', '"') => text.push('\t'),
                ('\\', '"') => text.push('\\'),
                ('$', '"') => text += "$$",
                ('$', _) => text += "\\$$",
                (next, _) => text.extend(['\\', next]),
            },
            '$' if quote == '\'' => text += "$$",
            next if next == quote => return Some(text),
            next => text.push(next),
        }
    }
}
