//! Tables of a cluster file, written line by line, and the values in them.

use crate::duration::format_duration;
use crate::option::{Opt, Options, ValueKind};
use crate::pacemaker_value::{self, parse_boolean, parse_interval};
use crate::score::Score;
use crate::written::{AttributeSet, Value};

/// A table of the cluster file that is being written.
pub(super) struct Table {
    text: String,
    /// Entries of the list `sets`, which is written last.
    sets: Vec<String>,
}

impl Table {
    /// Creates the table `[name]`.
    pub(super) fn with_name(name: &str) -> Table {
        Table::new(&format!("[{name}]"))
    }

    /// Creates a table with this header.
    pub(super) fn new(header: &str) -> Table {
        Table { text: format!("{header}\n"), sets: Vec::new() }
    }

    pub(super) fn push_line(&mut self, name: &str, value: &str) {
        self.text.push_str(&format!("{name} = {value}\n"));
    }

    /// Writes the option `name` as a string, if it is set.
    pub(super) fn push_optional(&mut self, name: &str, text: Option<impl AsRef<str>>) {
        if let Some(text) = text {
            self.push_line(name, &quote(text.as_ref()));
        }
    }

    pub(super) fn finish(mut self) -> String {
        if !self.sets.is_empty() {
            let lines: String = self.sets.iter().map(|set| format!("  {set},\n")).collect();
            self.text.push_str(&format!("sets = [\n{lines}]\n"));
        }
        self.text
    }

    /// Returns only the entries of the list `sets`.
    pub(super) fn into_sets(self) -> Vec<String> {
        self.sets
    }

    /// Writes values under the options with their names, and lists those that their option cannot hold. Returns the
    /// values that have no option. `of` is their owner.
    pub(super) fn push_options(
        &mut self,
        options: &[Opt],
        values: Vec<Value>,
        of: &str,
        left_out: &mut Vec<String>,
    ) -> Vec<Value> {
        let mut others = Vec::new();
        for value in values {
            let Some(option) = options.iter().find(|option| has_name(option, &value.name)) else {
                others.push(value);
                continue;
            };
            let text = value.value.unwrap_or_default();
            match format_value(option.kind, &text) {
                Some(text) => self.push_line(option.name, &text),
                None => left_out.push(format!("{} = {text:?} of {of}: this version does not support it", value.name)),
            }
        }
        others
    }

    /// Writes the option `name`, a table of names and values, unless the table is empty.
    pub(super) fn push_values(&mut self, name: &str, values: &[Value], left_out: &mut Vec<String>) {
        if !values.is_empty() {
            self.push_all_values(name, values, left_out);
        }
    }

    /// Like [`Table::push_values`], but writes whole numbers without quotes.
    pub(super) fn push_numbers(&mut self, name: &str, values: &[Value], left_out: &mut Vec<String>) {
        if !values.is_empty() {
            let number = |text: &str| text.parse::<i64>().is_ok_and(|number| number.to_string() == text);
            let text =
                format_values_with(values, left_out, |text| if number(text) { text.to_owned() } else { quote(text) });
            self.push_line(name, &text);
        }
    }

    /// Writes the option `name`, a table of names and values, even if the table is empty.
    pub(super) fn push_all_values(&mut self, name: &str, values: &[Value], left_out: &mut Vec<String>) {
        let text = format_values(values, left_out);
        self.push_line(name, &text);
    }

    /// Adds sets with scores or rules to the list `sets`.
    pub(super) fn push_sets<T: Options>(&mut self, of: &str, sets: &[AttributeSet<T>], left_out: &mut Vec<String>) {
        for set in sets {
            let Some(text) = format_set(of, set, left_out) else { continue };
            self.sets.push(text);
        }
    }
}

fn format_set<T: Options>(of: &str, set: &AttributeSet<T>, left_out: &mut Vec<String>) -> Option<String> {
    let mut parts = vec![format!("of = {}", quote(of))];
    if set.score != Score::ZERO {
        parts.push(format!("score = {}", format_score(set.score)));
    }
    if let Some(rule) = &set.rule {
        match rule.text() {
            Some(rule) => parts.push(format!("rule = {}", quote(&rule))),
            None => {
                left_out.push(format!("the values {}: their rule cannot be written as text", set.id));
                return None;
            }
        }
    }
    parts.push(format!("values = {}", format_values(&set.values.texts(), left_out)));
    Some(format!("{{ {} }}", parts.join(", ")))
}

/// Formats `{ a = "1", b = "2" }`. If a name occurs twice, its first value is used.
pub(super) fn format_values(values: &[Value], left_out: &mut Vec<String>) -> String {
    format_values_with(values, left_out, quote)
}

fn format_values_with(values: &[Value], left_out: &mut Vec<String>, shown: impl Fn(&str) -> String) -> String {
    let mut parts: Vec<String> = Vec::new();
    let mut seen: Vec<&str> = Vec::new();
    for value in values {
        let Some(text) = &value.value else {
            left_out.push(format!("{}, which has no value", value.name));
            continue;
        };
        if !seen.contains(&value.name.as_str()) {
            seen.push(&value.name);
            parts.push(format!("{} = {}", format_key(&value.name), shown(text)));
        }
    }
    if parts.is_empty() { "{ }".to_owned() } else { format!("{{ {} }}", parts.join(", ")) }
}

/// Returns `true` if `name` is the option's name, here or in Pacemaker.
fn has_name(option: &Opt, name: &str) -> bool {
    option.name == name || option.peer == Some(name)
}

/// Converts a value to the syntax of an option of this kind. Returns `None` if the option cannot hold it.
pub(crate) fn format_value(kind: ValueKind, text: &str) -> Option<String> {
    match kind {
        ValueKind::Bool => parse_boolean(text).map(|yes| yes.to_string()),
        ValueKind::Integer { min, max } => {
            let infinite = || pacemaker_value::parse_score(text).filter(|it| it.is_mandatory() || it.is_never());
            let number = text.parse::<i64>().ok().or_else(|| infinite().map(|it| it.value().into()));
            number.filter(|number| (min..=max).contains(number)).map(|number| number.to_string())
        }
        ValueKind::Duration { min, max } | ValueKind::Tempo { min, max, .. } => parse_interval(text)
            .filter(|length| (min..=max).contains(length))
            .map(|length| quote(&format_duration(length))),
        ValueKind::Score => pacemaker_value::parse_score(text).map(format_score),
        ValueKind::Choice(words) => {
            let same =
                |word: &&&str| word.eq_ignore_ascii_case(&text.replace('_', "-")) || word.eq_ignore_ascii_case(text);
            let older = match text.to_ascii_lowercase().as_str() {
                "master" => Some("promoted"),
                "slave" => Some("unpromoted"),
                _ => None,
            };
            let word = words.iter().find(same).copied();
            word.or_else(|| older.and_then(|older| words.iter().find(|word| **word == older).copied())).map(quote)
        }
        ValueKind::Text if !text.is_empty() && !text.contains('\0') => Some(quote(text)),
        _ => None,
    }
}

/// Formats a text as a TOML string.
pub(super) fn quote(text: &str) -> String {
    toml::Value::String(text.to_owned()).to_string()
}

/// Formats a key or a part of a header, in quotes if needed.
pub(super) fn format_key(name: &str) -> String {
    let plain = !name.is_empty() && name.chars().all(|c| c.is_ascii_alphanumeric() || matches!(c, '_' | '-'));
    if plain { name.to_owned() } else { quote(name) }
}

/// Formats `["a", "b"]`.
pub(super) fn format_array(items: impl IntoIterator<Item = String>) -> String {
    format!("[{}]", items.into_iter().collect::<Vec<_>>().join(", "))
}

/// Formats pairs of a name and a text: `{ a = "1", b = "2" }`.
pub(super) fn format_pairs(pairs: impl IntoIterator<Item = (impl ToString, impl AsRef<str>)>) -> String {
    let pairs = pairs.into_iter().map(|(name, text)| format_key(&name.to_string()) + " = " + &quote(text.as_ref()));
    format!("{{ {} }}", pairs.collect::<Vec<_>>().join(", "))
}

/// Formats a score as a TOML value.
pub(super) fn format_score(score: Score) -> String {
    if score.is_mandatory() || score.is_never() { quote(&score.to_string()) } else { score.value().to_string() }
}
