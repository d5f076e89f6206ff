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
    /// Variables from the files that are being read. Those in `values` take precedence.
    pub(super) read: BTreeMap<String, String>,
    /// Variables that were used without a value or default.
    pub(super) missing: BTreeSet<String>,
}

impl Variables {
    /// Returns the value of a variable, unless it is empty.
    pub(super) fn get(&self, name: &str) -> Option<&str> {
        self.values.get(name).map(String::as_str).filter(|it| !it.is_empty())
    }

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
        let value = self.values.get(name).or(self.read.get(name)).filter(|it| !(needs_text && it.is_empty())).cloned();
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

    /// Adds the variables in `.env` or an `env_file` to `read`. Returns the line of an error with its description.
    pub(super) fn read_file(&mut self, text: &str, is_raw: bool) -> Result<(), (usize, String)> {
        let mut rest = text.trim_start_matches('\u{feff}').trim_start();
        while !rest.is_empty() {
            let line = || 1 + text[..text.len() - rest.len()].matches('\n').count();
            rest = self.read_statement(rest, is_raw).map_err(|why| (line(), why))?.trim_start();
        }
        Ok(())
    }

    /// Reads a comment or a variable, and returns the text after it.
    fn read_statement<'t>(&mut self, text: &'t str, is_raw: bool) -> Result<&'t str, String> {
        let text = text.strip_prefix("export").filter(|it| it.starts_with([' ', '\t'])).unwrap_or(text);
        let (line, mut rest) = text.split_at(text.find('\n').unwrap_or(text.len()));
        let (name, value) = line.split_once(['=', ':']).map_or((line, None), |it| (it.0, Some(it.1)));
        let name = name.trim();
        let value = match value.map(|it| (it, it.trim_start())) {
            _ if line.trim_end().contains('\r') => return Err("the lines end with CR: convert them to LF".to_owned()),
            _ if name.starts_with('#') => None,
            _ if name.is_empty() || !name.chars().all(|it| it.is_alphanumeric() || "_.-[]".contains(it)) => {
                return Err("expected NAME=VALUE".to_owned());
            }
            None => self.values.get(name).cloned(),
            Some((raw, _)) if is_raw => Some(raw.trim_end_matches('\r').to_owned()),
            Some((_, value)) if value.starts_with(['"', '\'']) => {
                let mut chars = text[line.len() - value.len()..].chars();
                let quoted = read_quoted(&mut chars)?;
                rest = chars.as_str();
                Some(self.interpolate(&quoted)?)
            }
            Some((_, value)) => Some(self.interpolate(value.split(" #").next().unwrap_or_default().trim_end())?),
        };
        self.read.extend(value.map(|it| (name.to_owned(), it)));
        Ok(rest)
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

/// Returns the text between two quotes, with `$$` for each dollar sign that is no variable.
fn read_quoted(chars: &mut std::str::Chars<'_>) -> Result<String, &'static str> {
    let mut take = || chars.next().ok_or("a quote is not closed");
    let (quote, mut text) = (take()?, String::new());
    loop {
        match take()? {
            '\\' => match (take()?, quote) {
                (next, _) if next == quote => text.push(quote),
                ('0', '"') => return Err("cannot read `\\0`: use single quotes, or write the character itself"),
                ('$', '"') => text += "$$",
                (next, '"') if let Some(at) = "abfnrtv\\".find(next) => text += &"\x07\x08\x0c\n\r\t\x0b\\"[at..=at],
                ('$', _) => text += "\\$$",
                (next, _) => text.extend(['\\', next]),
            },
            '$' if quote == '\'' => text += "$$",
            next if next == quote => return Ok(text),
            next => text.push(next),
        }
    }
}
