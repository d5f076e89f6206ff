//! Reads one table of the file by its section of the option table. Reports unknown, invalid and missing options.

use super::value::{Located, ParsedValue, ValueReader};
use crate::nearest::nearest_name;
use crate::option::{META, Opt, OptionDefault, Section};
use crate::report::Report;
use crate::score::Score;
use std::collections::BTreeMap;
use std::ops::Range;
use std::time::Duration;
use toml::Spanned;
use toml::de::{DeString, DeTable};

/// Options of one table, converted to their types.
pub(crate) struct Fields<'a> {
    section: &'static Section,
    /// Name of the table in messages, such as `[nodes.alpha]`.
    pub(super) subject: String,
    /// Position for messages about missing options.
    pub(super) span: Range<usize>,
    /// Values by option; `None` if the value is invalid.
    items: BTreeMap<&'static str, Located<Option<ParsedValue<'a>>>>,
    /// Options in `items`, by their position in the section.
    given: BTreeMap<usize, &'static Opt>,
}

impl<'a> Fields<'a> {
    /// Reads `table` and reports errors in it. `name` replaces NAME in the section's header.
    pub(super) fn read(
        section: &'static Section,
        name: &str,
        span: Range<usize>,
        table: &'a DeTable<'a>,
        report: &mut Report<'_>,
    ) -> Self {
        Self::read_as(section, section.header.replace("NAME", name), span, table, report)
    }

    /// Like [`Fields::read`], for a table without its own header. Messages call it `subject`.
    pub(super) fn read_as(
        section: &'static Section,
        subject: String,
        span: Range<usize>,
        table: &'a DeTable<'a>,
        report: &mut Report<'_>,
    ) -> Self {
        let (mut items, mut given) = (BTreeMap::new(), BTreeMap::new());
        for (key, value) in table {
            let Some((at, option)) = section.all().enumerate().find(|(_, it)| it.name == key.get_ref()) else {
                report_unknown(section, &subject, key, table, report);
                continue;
            };
            let mut reader = ValueReader { report, subject: format!("`{}` of {subject}", option.name) };
            items.insert(option.name, Located::new(reader.read(option.kind, value), value.span()));
            given.insert(at, option);
        }
        let fields = Fields { section, subject, span, items, given };
        for option in section.options.iter().filter(|option| matches!(option.standard, OptionDefault::Required)) {
            if !fields.has(option.name) && !table.keys().any(|key| is_other_name(option, key.get_ref())) {
                let message = format!("{} has no `{}`", fields.subject, option.name);
                report.missing(fields.span.clone(), message, Some(option.meaning.to_owned()));
            }
        }
        fields
    }

    /// Returns a table that is not in the file: every option has its default.
    pub(super) fn with_defaults(section: &'static Section) -> Self {
        Fields {
            section,
            subject: section.header.to_owned(),
            span: 0..0,
            items: BTreeMap::new(),
            given: BTreeMap::new(),
        }
    }

    /// Returns `true` if the option is set, even if its value is invalid.
    pub(crate) fn has(&self, name: &str) -> bool {
        self.items.contains_key(name)
    }

    /// Returns the position of the option's value, or of the table if the option is not set.
    pub(crate) fn span_of(&self, name: &str) -> Range<usize> {
        self.items.get(name).map_or_else(|| self.span.clone(), |item| item.span.clone())
    }

    /// Returns all valid options that are set, in the order of the option table.
    pub(super) fn given_options(&self) -> impl Iterator<Item = (&'static Opt, &ParsedValue<'a>)> {
        self.given.values().filter_map(|&option| Some((option, self.items.get(option.name)?.value.as_ref()?)))
    }

    /// Returns the options that the table supports.
    pub(super) fn options(&self) -> impl Iterator<Item = &'static Opt> {
        self.section.all()
    }

    /// Returns `true` if the table supports this option.
    pub(super) fn supports(&self, name: &str) -> bool {
        self.section.option(name).is_some()
    }

    /// Returns `true` if the option is a meta attribute, which all kinds of resources share.
    pub(super) fn is_meta(&self, option: &Opt) -> bool {
        option.name != "meta" && META.iter().any(|meta| meta.name == option.name)
    }

    pub(super) fn lists(&self, name: &str) -> &[(Located<&'a str>, Vec<Located<&'a str>>)] {
        match self.valid_value(name) {
            Some(ParsedValue::Lists(lists)) => lists,
            _ => &[],
        }
    }

    fn valid_value(&self, name: &str) -> Option<&ParsedValue<'a>> {
        debug_assert!(self.section.option(name).is_some(), "`{name}` is not in the table of {}", self.section.header);
        self.items.get(name)?.value.as_ref()
    }

    fn default_value(&self, name: &str) -> OptionDefault {
        self.section.option(name).map_or(OptionDefault::Unset(""), |option| option.standard)
    }

    pub(crate) fn given_bool(&self, name: &str) -> Option<bool> {
        match self.valid_value(name) {
            Some(ParsedValue::Bool(yes)) => Some(*yes),
            _ => None,
        }
    }

    pub(crate) fn bool(&self, name: &str) -> bool {
        self.given_bool(name).unwrap_or(matches!(self.default_value(name), OptionDefault::Bool(true)))
    }

    pub(crate) fn given_integer(&self, name: &str) -> Option<i64> {
        match self.valid_value(name) {
            Some(ParsedValue::Integer(number)) => Some(*number),
            _ => None,
        }
    }

    /// Returns the number in an option, or its default. Its range in the option table fits `T`.
    pub(crate) fn integer<T: TryFrom<i64> + Default>(&self, name: &str) -> T {
        let standard = match self.default_value(name) {
            OptionDefault::Integer(number) => number,
            _ => 0,
        };
        T::try_from(self.given_integer(name).unwrap_or(standard)).unwrap_or_default()
    }

    pub(crate) fn given_duration(&self, name: &str) -> Option<Duration> {
        match self.valid_value(name) {
            Some(ParsedValue::Duration(duration)) => Some(*duration),
            _ => None,
        }
    }

    pub(crate) fn duration(&self, name: &str) -> Duration {
        let standard = match self.default_value(name) {
            OptionDefault::Duration(duration) => duration,
            _ => Duration::ZERO,
        };
        self.given_duration(name).unwrap_or(standard)
    }

    pub(super) fn given_score(&self, name: &str) -> Option<Score> {
        match self.valid_value(name) {
            Some(ParsedValue::Score(score)) => Some(*score),
            _ => None,
        }
    }

    pub(super) fn score(&self, name: &str) -> Score {
        let standard = match self.default_value(name) {
            OptionDefault::Score(score) => score,
            _ => Score::ZERO,
        };
        self.given_score(name).unwrap_or(standard)
    }

    pub(super) fn given_choice(&self, name: &str) -> Option<&'static str> {
        match self.valid_value(name) {
            Some(ParsedValue::Choice(word)) => Some(word),
            _ => None,
        }
    }

    pub(crate) fn choice(&self, name: &str) -> &'static str {
        let standard = match self.default_value(name) {
            OptionDefault::Choice(word) => word,
            _ => "",
        };
        self.given_choice(name).unwrap_or(standard)
    }

    pub(crate) fn text(&self, name: &str) -> Option<Located<&'a str>> {
        match self.valid_value(name) {
            Some(ParsedValue::Text(text)) => Some(Located::new(text, self.span_of(name))),
            _ => None,
        }
    }

    pub(crate) fn string(&self, name: &str) -> Option<String> {
        self.text(name).map(|text| text.value.to_owned())
    }

    pub(crate) fn texts(&self, name: &str) -> &[Located<&'a str>] {
        match self.valid_value(name) {
            Some(ParsedValue::Texts(texts)) => texts,
            _ => &[],
        }
    }

    pub(crate) fn pairs(&self, name: &str) -> &[(Located<&'a str>, Located<String>)] {
        match self.valid_value(name) {
            Some(ParsedValue::Pairs(pairs)) => pairs,
            _ => &[],
        }
    }

    pub(super) fn scores(&self, name: &str) -> &[(Located<&'a str>, Located<Score>)] {
        match self.valid_value(name) {
            Some(ParsedValue::Scores(scores)) => scores,
            _ => &[],
        }
    }

    pub(super) fn levels(&self, name: &str) -> &[Vec<Located<&'a str>>] {
        match self.valid_value(name) {
            Some(ParsedValue::Levels(levels)) => levels,
            _ => &[],
        }
    }

    pub(super) fn tables(&self, name: &str) -> &[Located<&'a DeTable<'a>>] {
        match self.valid_value(name) {
            Some(ParsedValue::Tables(tables)) => tables,
            _ => &[],
        }
    }

    pub(super) fn named_tables(&self, name: &str) -> &[(Located<&'a str>, &'a DeTable<'a>)] {
        match self.valid_value(name) {
            Some(ParsedValue::Named(tables)) => tables,
            _ => &[],
        }
    }
}

/// Returns `true` if `key` is a known other name of `option`, such as Pacemaker's.
pub(super) fn is_other_name(option: &Opt, key: &str) -> bool {
    option.also_tried.contains(&key) || option.peer.is_some_and(|peer| peer.split(", ").any(|word| word == key))
}

fn report_unknown(
    section: &Section,
    subject: &str,
    key: &Spanned<DeString<'_>>,
    table: &DeTable<'_>,
    report: &mut Report<'_>,
) {
    let name = key.get_ref().as_ref();
    if let Some((_, what)) = section.later.iter().find(|(later, _)| *later == name) {
        let message = format!("`{name}` of {subject}: this version has no {}", what.split(": ").next().unwrap_or(what));
        let hint = what.split_once(": ").map(|(_, hint)| hint.to_owned());
        return report.error(key.span(), message, hint);
    }
    if report.is_full() {
        return report.error(key.span(), String::new(), None);
    }
    let what = if section.has_only_tables() { "table" } else { "option" };
    let message = format!("{subject} has no {what} {name:?}");
    let meant = section.all().find(|option| is_other_name(option, name)).map(|option| option.name);
    // Options that are already set are not suggested.
    let free = section.all().map(|option| option.name).filter(|option| !table.contains_key(*option));
    let hint = meant.or_else(|| nearest_name(name, free)).map(|option| format!("did you mean `{option}`?"));
    let hint = hint.unwrap_or_else(|| {
        let names: Vec<&str> = section.all().map(|option| option.name).collect();
        format!("valid {what}s: {}", names.join(", "))
    });
    report.error(key.span(), message, Some(hint));
}
