//! Conversion of single values to the types of the option table.

use crate::duration::{DurationError, format_duration, parse_duration};
use crate::nearest::nearest_name;
use crate::option::ValueKind;
use crate::report::Report;
use crate::score::Score;
use crate::secret_source::SecretSource;
use std::ops::Range;
use std::time::Duration;
use toml::Spanned;
use toml::de::{DeInteger, DeTable, DeValue};

/// A value and its byte range in the file.
#[derive(Clone, Debug)]
pub(crate) struct Located<T> {
    pub(crate) value: T,
    pub(crate) span: Range<usize>,
}

impl<T> Located<T> {
    pub(super) fn new(value: T, span: Range<usize>) -> Self {
        Located { value, span }
    }
}

/// A value, converted to the type of its option.
#[derive(Debug)]
pub(super) enum ParsedValue<'a> {
    Bool(bool),
    Integer(i64),
    Duration(Duration),
    Score(Score),
    Choice(&'static str),
    Text(&'a str),
    Texts(Vec<Located<&'a str>>),
    Pairs(Vec<(Located<&'a str>, Located<String>)>),
    Scores(Vec<(Located<&'a str>, Located<Score>)>),
    Lists(NamedLists<'a>),
    Levels(Vec<Vec<Located<&'a str>>>),
    Tables(Vec<Located<&'a DeTable<'a>>>),
    Named(Vec<(Located<&'a str>, &'a DeTable<'a>)>),
}

/// Lists of names, each with a name of its own, such as the members of each tag.
pub(super) type NamedLists<'a> = Vec<(Located<&'a str>, Vec<Located<&'a str>>)>;

/// Returns the TOML type of a value for messages, with its article.
fn type_name(value: &DeValue<'_>) -> &'static str {
    match value {
        DeValue::String(_) => "a text",
        DeValue::Integer(_) => "a whole number",
        DeValue::Float(_) => "a number with a fraction",
        DeValue::Boolean(_) => "a boolean",
        DeValue::Datetime(_) => "a date",
        DeValue::Array(_) => "a list",
        DeValue::Table(_) => "a table",
    }
}

/// Reader for the values of one option, which is named in error messages.
pub(super) struct ValueReader<'r, 't> {
    pub(super) report: &'r mut Report<'t>,
    /// Option and table, for messages: "`votes` of [nodes.alpha]".
    pub(super) subject: String,
}

impl ValueReader<'_, '_> {
    /// Converts the value to `kind`. Returns `None` after reporting errors.
    pub(super) fn read<'a>(&mut self, kind: ValueKind, value: &'a Spanned<DeValue<'a>>) -> Option<ParsedValue<'a>> {
        let span = value.span();
        match kind {
            ValueKind::Bool => match value.get_ref() {
                DeValue::Boolean(yes) => Some(ParsedValue::Bool(*yes)),
                other => self.wrong_type(other, span, "true or false", bool_hint(other)),
            },
            ValueKind::Integer { min, max } => self.integer(value, min, max).map(ParsedValue::Integer),
            ValueKind::Text | ValueKind::Name(_) => self.text(value).map(ParsedValue::Text),
            ValueKind::Duration { min, max } => self.duration(value, min, max).map(ParsedValue::Duration),
            ValueKind::Tempo { fast, .. } if value.get_ref().as_str() == Some("fast") => {
                Some(ParsedValue::Duration(fast))
            }
            ValueKind::Tempo { min, max, .. } => self.duration(value, min, max).map(ParsedValue::Duration),
            ValueKind::PerNode(_) if value.get_ref().is_table() => self.pairs(value).map(ParsedValue::Pairs),
            ValueKind::PerNode(kind) => self.read(*kind, value),
            ValueKind::Score => self.score(value).map(ParsedValue::Score),
            ValueKind::Choice(words) => self.choice(value, words).map(ParsedValue::Choice),
            ValueKind::Names(_) => match value.get_ref() {
                DeValue::String(_) => Some(ParsedValue::Texts(vec![Located::new(self.text(value)?, span)])),
                _ => self.texts(value).map(ParsedValue::Texts),
            },
            ValueKind::Texts { max } => self.limited_texts(value, max).map(ParsedValue::Texts),
            ValueKind::Values => self.pairs(value).map(ParsedValue::Pairs),
            ValueKind::Words => self.list(value, Self::word).map(ParsedValue::Texts),
            ValueKind::Scores => self.scores(value).map(ParsedValue::Scores),
            ValueKind::Lists => self.lists(value).map(ParsedValue::Lists),
            ValueKind::Levels => self.levels(value).map(ParsedValue::Levels),
            ValueKind::Plugs => match value.get_ref().as_str() {
                Some("all") => Some(ParsedValue::Text("all")),
                _ => self.plugs(value).map(ParsedValue::Pairs),
            },
            ValueKind::Table(_) => self.table(value).map(|table| ParsedValue::Tables(vec![Located::new(table, span)])),
            ValueKind::Tables(section) => self.tables(value, section.header).map(ParsedValue::Tables),
            ValueKind::Named(section) => self.named(value, section.header).map(ParsedValue::Named),
        }
    }

    fn wrong_type<T>(&mut self, got: &DeValue<'_>, span: Range<usize>, want: &str, hint: Option<String>) -> Option<T> {
        let message = format!("{} must be {want}, not {}", self.subject, type_name(got));
        self.report.error(span, message, hint);
        None
    }

    fn report_invalid<T>(&mut self, span: Range<usize>, why: &str, hint: Option<String>) -> Option<T> {
        self.report.error(span, format!("{} {why}", self.subject), hint);
        None
    }

    fn integer(&mut self, value: &Spanned<DeValue<'_>>, min: i64, max: i64) -> Option<i64> {
        let span = value.span();
        let DeValue::Integer(number) = value.get_ref() else {
            let hint = value.get_ref().as_str().filter(|text| text.parse::<i64>().is_ok());
            let hint = hint.map(|text| format!("write it without quotes: {text}"));
            return self.wrong_type(value.get_ref(), span, "a whole number", hint);
        };
        match to_i64(number) {
            Some(number) if (min..=max).contains(&number) => Some(number),
            _ => self.report_invalid(span, &format!("must be between {min} and {max}"), None),
        }
    }

    /// Returns a string that is not empty and contains no zero byte. Reports an error for any other value.
    fn text<'a>(&mut self, value: &'a Spanned<DeValue<'a>>) -> Option<&'a str> {
        match self.word(value)? {
            "" => self.report_invalid(value.span(), "is empty", None),
            text => Some(text),
        }
    }

    /// Reads a text that may be empty.
    fn word<'a>(&mut self, value: &'a Spanned<DeValue<'a>>) -> Option<&'a str> {
        let span = value.span();
        match value.get_ref().as_str() {
            Some(text) if text.contains('\0') => self.report_invalid(span, "contains a zero byte", None),
            Some(text) => Some(text),
            None => self.wrong_type(value.get_ref(), span, "a text in quotes", None),
        }
    }

    fn duration(&mut self, value: &Spanned<DeValue<'_>>, min: Duration, max: Duration) -> Option<Duration> {
        let span = value.span();
        let text = match value.get_ref() {
            DeValue::String(text) => text,
            DeValue::Integer(number) => {
                let hint = format!("write \"{number}s\" for seconds, \"{number}ms\" for milliseconds");
                return self.wrong_type(value.get_ref(), span, "a duration with a unit", Some(hint));
            }
            other => return self.wrong_type(other, span, "a duration such as \"10s\"", None),
        };
        match parse_duration(text) {
            Ok(duration) if (min..=max).contains(&duration) => Some(duration),
            Ok(_) => {
                let why = format!("must be between {} and {}", format_duration(min), format_duration(max));
                self.report_invalid(span, &why, None)
            }
            Err(error) => {
                self.report_invalid(span, &format!("is not a duration: {error}"), Some(duration_hint(text, error)))
            }
        }
    }

    fn score(&mut self, value: &Spanned<DeValue<'_>>) -> Option<Score> {
        let span = value.span();
        let want = "a whole number, \"mandatory\" or \"never\"";
        match value.get_ref() {
            DeValue::Integer(number) => match to_i64(number) {
                Some(number) if i64::from(Score::new(number).value()) == number => Some(Score::new(number)),
                _ => {
                    let hint = "write \"mandatory\" or \"never\" for infinity".to_owned();
                    self.report_invalid(span, "must be between -1000000 and 1000000", Some(hint))
                }
            },
            DeValue::String(text) => match text.as_ref() {
                "mandatory" => Some(Score::MANDATORY),
                "never" => Some(Score::NEVER),
                other => self.report_invalid(span, &format!("must be {want}"), score_hint(other)),
            },
            other => self.wrong_type(other, span, want, None),
        }
    }

    fn choice(&mut self, value: &Spanned<DeValue<'_>>, words: &'static [&'static str]) -> Option<&'static str> {
        let span = value.span();
        let want = join_choices(words);
        let Some(text) = value.get_ref().as_str() else {
            return self.wrong_type(value.get_ref(), span, &want, None);
        };
        match words.iter().find(|word| **word == text) {
            Some(word) => Some(word),
            None => {
                let hint = nearest_name(text, words.iter().copied()).map(|word| format!("did you mean \"{word}\"?"));
                self.report_invalid(span, &format!("must be {want}"), hint)
            }
        }
    }

    fn texts<'a>(&mut self, value: &'a Spanned<DeValue<'a>>) -> Option<Vec<Located<&'a str>>> {
        self.list(value, Self::text)
    }

    fn list<'a>(
        &mut self,
        value: &'a Spanned<DeValue<'a>>,
        read: fn(&mut Self, &'a Spanned<DeValue<'a>>) -> Option<&'a str>,
    ) -> Option<Vec<Located<&'a str>>> {
        let DeValue::Array(items) = value.get_ref() else {
            let hint = value.get_ref().as_str().map(|text| format!("write [\"{}\"]", text.escape_debug()));
            return self.wrong_type(value.get_ref(), value.span(), "a list of texts", hint);
        };
        let mut texts = Vec::new();
        for item in items.iter() {
            // Invalid items are reported, and the others are used.
            if let Some(text) = read(self, item) {
                texts.push(Located::new(text, item.span()));
            }
        }
        Some(texts)
    }

    fn limited_texts<'a>(&mut self, value: &'a Spanned<DeValue<'a>>, max: usize) -> Option<Vec<Located<&'a str>>> {
        let texts = self.texts(value)?;
        let length = value.get_ref().as_array().map_or(0, |items| items.len());
        if (1..=max).contains(&length) {
            return Some(texts);
        }
        self.report_invalid(value.span(), &format!("must have 1 to {max} entries, not {length}"), None)
    }

    fn pairs<'a>(&mut self, value: &'a Spanned<DeValue<'a>>) -> Option<Vec<(Located<&'a str>, Located<String>)>> {
        let table = self.inner_table(value, "a table such as { name = \"value\" }")?;
        let mut pairs = Vec::new();
        for (key, item) in table {
            let (name, span) = (key.get_ref().as_ref(), item.span());
            if !is_parameter_name(name) {
                let why = format!("has the invalid name {name:?}; use letters, digits, '_', '-' and '.'");
                self.report_invalid::<()>(key.span(), &why, None);
            }
            if let Some(text) = self.parameter_text(name, item) {
                pairs.push((Located::new(name, key.span()), Located::new(text, span)));
            }
        }
        Some(pairs)
    }

    /// Converts a text, number or boolean to the text that an agent receives.
    fn parameter_text(&mut self, name: &str, value: &Spanned<DeValue<'_>>) -> Option<String> {
        let span = value.span();
        match value.get_ref() {
            DeValue::String(text) if text.contains('\0') => {
                self.report_invalid(span, &format!("has a zero byte in `{name}`"), None)
            }
            DeValue::String(text) => {
                if let Some(error) = SecretSource::find_all(text).into_iter().find_map(|(_, source)| source.err()) {
                    return self.report_invalid(span, &format!("has `{name} = {text:?}`: {error}"), None);
                }
                Some(text.clone().into_owned())
            }
            DeValue::Integer(number) => match to_i64(number) {
                Some(number) => Some(number.to_string()),
                None => self.report_invalid(span, &format!("has a number in `{name}` that is too large"), None),
            },
            DeValue::Float(number) => match number.as_str().parse::<f64>() {
                Ok(finite) if finite.is_finite() => Some(number.as_str().to_owned()),
                _ => self.report_invalid(
                    span,
                    &format!("has `{name} = {}`, which is not a number", number.as_str()),
                    None,
                ),
            },
            DeValue::Boolean(yes) => Some(yes.to_string()),
            other => {
                let why = format!("has {} as `{name}`; only texts, numbers and booleans are allowed", type_name(other));
                self.report_invalid(span, &why, None)
            }
        }
    }

    fn scores<'a>(&mut self, value: &'a Spanned<DeValue<'a>>) -> Option<Vec<(Located<&'a str>, Located<Score>)>> {
        let table = self.inner_table(value, "a table of nodes and scores such as { alpha = 50 }")?;
        let mut scores = Vec::new();
        for (key, item) in table {
            if let Some(score) = self.score(item) {
                scores.push((Located::new(key.get_ref().as_ref(), key.span()), Located::new(score, item.span())));
            }
        }
        Some(scores)
    }

    fn lists<'a>(&mut self, value: &'a Spanned<DeValue<'a>>) -> Option<NamedLists<'a>> {
        let table = self.inner_table(value, "a table of lists such as { storage = [\"disk\", \"export\"] }")?;
        let mut lists = Vec::new();
        for (key, item) in table {
            if let Some(texts) = self.texts(item) {
                lists.push((Located::new(key.get_ref().as_ref(), key.span()), texts));
            }
        }
        lists.sort_by_key(|(name, _)| name.span.start);
        Some(lists)
    }

    fn levels<'a>(&mut self, value: &'a Spanned<DeValue<'a>>) -> Option<Vec<Vec<Located<&'a str>>>> {
        let want = "a list of levels, each a list of devices, such as [[\"bmc\"], [\"pdu-a\", \"pdu-b\"]]";
        let DeValue::Array(items) = value.get_ref() else {
            let hint = value.get_ref().as_str().map(|text| format!("write [[\"{}\"]]", text.escape_debug()));
            return self.wrong_type(value.get_ref(), value.span(), want, hint);
        };
        if items.is_empty() {
            return self.report_invalid(
                value.span(),
                "has no level",
                Some("remove the option to use every device".to_owned()),
            );
        }
        let mut levels = Vec::new();
        for item in items.iter() {
            match item.get_ref() {
                DeValue::Array(devices) if devices.is_empty() => {
                    self.report_invalid::<()>(item.span(), "has a level without devices", None);
                }
                DeValue::Array(_) => levels.extend(self.texts(item)),
                other => {
                    let hint = other.as_str().map(|text| format!("write [\"{}\"] for a level", text.escape_debug()));
                    self.wrong_type::<()>(other, item.span(), want, hint);
                }
            }
        }
        Some(levels)
    }

    fn plugs<'a>(&mut self, value: &'a Spanned<DeValue<'a>>) -> Option<Vec<(Located<&'a str>, Located<String>)>> {
        let pairs = match value.get_ref() {
            DeValue::Table(_) => self.pairs(value)?,
            DeValue::Array(_) => {
                let names = self.texts(value)?.into_iter();
                names.map(|name| (name.clone(), Located::new(name.value.to_owned(), name.span))).collect()
            }
            other => {
                let want = "\"all\", a list of nodes, or a table such as { alpha = \"outlet-3\" }";
                let hint = other.as_str().map(|text| format!("write [\"{}\"]", text.escape_debug()));
                return self.wrong_type(other, value.span(), want, hint);
            }
        };
        if pairs.is_empty() {
            return self.report_invalid(value.span(), "has no nodes", None);
        }
        Some(pairs)
    }

    fn inner_table<'a>(&mut self, value: &'a Spanned<DeValue<'a>>, want: &str) -> Option<&'a DeTable<'a>> {
        match value.get_ref() {
            DeValue::Table(table) => Some(table),
            other => self.wrong_type(other, value.span(), want, None),
        }
    }

    fn table<'a>(&mut self, value: &'a Spanned<DeValue<'a>>) -> Option<&'a DeTable<'a>> {
        match value.get_ref() {
            DeValue::Table(table) => Some(table),
            DeValue::Array(items) if items.len() == 1 && items[0].get_ref().is_table() => self.wrong_type(
                value.get_ref(),
                value.span(),
                "one table",
                Some("write it with single brackets".to_owned()),
            ),
            other => self.wrong_type(other, value.span(), "a table", None),
        }
    }

    fn tables<'a>(&mut self, value: &'a Spanned<DeValue<'a>>, header: &str) -> Option<Vec<Located<&'a DeTable<'a>>>> {
        let DeValue::Array(items) = value.get_ref() else {
            return self.wrong_type(value.get_ref(), value.span(), "a list of tables", Some(format!("write {header}")));
        };
        let mut tables = Vec::new();
        for item in items.iter() {
            match item.get_ref() {
                DeValue::Table(table) => tables.push(Located::new(table, item.span())),
                other => {
                    self.wrong_type::<()>(other, item.span(), "a list of tables", Some(format!("write {header}")));
                }
            }
        }
        Some(tables)
    }

    fn named<'a>(
        &mut self,
        value: &'a Spanned<DeValue<'a>>,
        header: &str,
    ) -> Option<Vec<(Located<&'a str>, &'a DeTable<'a>)>> {
        let DeValue::Table(entries) = value.get_ref() else {
            let want = "a table of named tables";
            return self.wrong_type(value.get_ref(), value.span(), want, Some(format!("write {header}")));
        };
        let mut named = Vec::new();
        for (key, item) in entries {
            match item.get_ref() {
                DeValue::Table(table) => named.push((Located::new(key.get_ref().as_ref(), key.span()), table)),
                other => {
                    let hint = Some(format!("write options below {header}"));
                    self.wrong_type::<()>(other, key.span(), "named tables", hint);
                }
            }
        }
        named.sort_by_key(|(name, _)| name.span.start);
        Some(named)
    }
}

/// Formats a list as `"a", "b" or "c"`.
pub(crate) fn join_choices(words: &[&str]) -> String {
    let quoted: Vec<String> = words.iter().map(|word| format!("\"{word}\"")).collect();
    match quoted.split_last() {
        Some((last, [])) => last.clone(),
        Some((last, rest)) => format!("{} or {last}", rest.join(", ")),
        None => String::new(),
    }
}

/// Returns `true` if the name can be part of an environment variable and of a line `name=value`.
fn is_parameter_name(name: &str) -> bool {
    (1..=128).contains(&name.len())
        && name.chars().all(|c| c.is_ascii_alphanumeric() || matches!(c, '_' | '-' | '.' | '#' | ':' | '/'))
}

pub(super) fn to_i64(number: &DeInteger<'_>) -> Option<i64> {
    i64::from_str_radix(number.as_str(), number.radix()).ok()
}

fn bool_hint(value: &DeValue<'_>) -> Option<String> {
    let word = match value {
        DeValue::String(text) => text.to_ascii_lowercase(),
        DeValue::Integer(number) => number.as_str().to_owned(),
        _ => return None,
    };
    match word.as_str() {
        "true" | "yes" | "on" | "1" => Some("write true, without quotes".to_owned()),
        "false" | "no" | "off" | "0" => Some("write false, without quotes".to_owned()),
        _ => None,
    }
}

fn score_hint(text: &str) -> Option<String> {
    if text.parse::<i64>().is_ok() {
        return Some(format!("write it without quotes: {text}"));
    }
    match text.to_ascii_lowercase().trim_start_matches('+') {
        "infinity" | "inf" => Some("write \"mandatory\"".to_owned()),
        "-infinity" | "-inf" => Some("write \"never\"".to_owned()),
        _ => nearest_name(text, ["mandatory", "never"]).map(|word| format!("did you mean \"{word}\"?")),
    }
}

fn duration_hint(text: &str, error: DurationError) -> String {
    let number: String = text.chars().take_while(char::is_ascii_digit).take(9).collect();
    let unit = text.trim_start_matches(|c: char| c.is_ascii_digit()).trim().to_ascii_lowercase();
    let unit = match unit.as_str() {
        "" | "sec" | "secs" | "second" | "seconds" => "s",
        "min" | "mins" | "minute" | "minutes" => "m",
        "msec" | "millis" | "milliseconds" => "ms",
        "hr" | "hour" | "hours" => "h",
        "s" | "m" | "h" | "ms" => unit.as_str(),
        _ => "",
    };
    if number.is_empty() || unit.is_empty() || matches!(error, DurationError::TooLong) {
        return "write a duration such as \"10s\", \"500ms\" or \"1m30s\"".to_owned();
    }
    format!("write \"{number}{unit}\"")
}
