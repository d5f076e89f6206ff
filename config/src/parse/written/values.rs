//! Converts options and free name-value pairs of a cluster file to options by their Pacemaker names.

use super::super::fields::{Fields, is_other_name};
use super::super::value::{Located, ParsedValue as Read};
use crate::meta::MetaAttributes;
use crate::option::{Opt, OptionValue, Options, SET};
use crate::report::Report;
use crate::written::{AttributeSet, Origin, Rule};

/// Reads names and values from a table such as `meta`. Reports values that are invalid for their option.
pub(super) fn read_pairs<T: Options>(
    pairs: &[(Located<&str>, Located<String>)],
    into: &mut T,
    report: &mut Report<'_>,
) {
    for (name, text) in pairs {
        if !into.read(name.value, &text.value) {
            report.error(text.span.clone(), format!("`{}` cannot be {:?}", name.value, text.value), None);
        }
    }
}

/// Reads the options of a table that have a single value and are `wanted`.
pub(super) fn read_given<T: Options>(fields: &Fields<'_>, wanted: impl Fn(&Opt) -> bool, into: &mut T) {
    for (option, given) in fields.given_options().filter(|(option, _)| wanted(option)) {
        if let Some(text) = value_text(given) {
            into.read(option.peer.unwrap_or(option.name), &text);
        }
    }
}

/// Returns the meta attributes in the table of a resource.
pub(super) fn read_meta(fields: &Fields<'_>, id: &str, report: &mut Report<'_>) -> AttributeSet<MetaAttributes> {
    let mut values = MetaAttributes::default();
    read_given(fields, |option| fields.is_meta(option), &mut values);
    // In a clone, the options of the instances are meta attributes too.
    let own = || fields.options().filter(|option| fields.is_meta(option) || fields.supports("resource"));
    for (name, _) in fields.pairs("meta") {
        if let Some(option) = own().find(|option| option.name == name.value || is_other_name(option, name.value)) {
            let message = format!("`{}` in `meta` has an option of its own", name.value);
            report.error(
                name.span.clone(),
                message,
                Some(format!("set `{}` directly in {}", option.name, fields.subject)),
            );
        }
    }
    read_pairs(fields.pairs("meta"), &mut values, report);
    AttributeSet { id: id.to_owned(), values, ..AttributeSet::default() }
}

/// Returns a single value as text; `None` for lists and tables.
fn value_text(given: &Read<'_>) -> Option<String> {
    Some(match given {
        Read::Bool(yes) => yes.text(),
        Read::Integer(number) => number.text(),
        Read::Duration(duration) => duration.text(),
        Read::Score(score) => score.text(),
        Read::Choice(word) => (*word).to_owned(),
        Read::Text(text) => (*text).to_owned(),
        _ => return None,
    })
}

/// Returns the entries of `sets` whose option `of` has this value.
pub(super) fn read_sets<T: Options>(fields: &Fields<'_>, of: &str, report: &mut Report<'_>) -> Vec<AttributeSet<T>> {
    let mut sets = Vec::new();
    for table in fields.tables("sets") {
        let set =
            Fields::read_as(&SET, format!("a set of {}", fields.subject), table.span.clone(), table.value, report);
        if set.given_choice("of") != Some(of) {
            continue;
        }
        if of == "meta" {
            super::resource::report_unsupported_meta(&set, "values", report);
        }
        let mut values = T::default();
        read_pairs(set.pairs("values"), &mut values, report);
        sets.push(AttributeSet {
            id: origin_id(of, table, report),
            score: set.score("score"),
            rule: set.text("rule").and_then(|text| parse_rule(&text, report)),
            values,
        });
    }
    sets
}

/// Reports the entries of `sets` that this table would ignore, because their option `of` is none of `kinds`.
pub(super) fn check_set_kinds(fields: &Fields<'_>, kinds: &[&str], report: &mut Report<'_>) {
    for table in fields.tables("sets") {
        let subject = format!("a set of {}", fields.subject);
        let set = Fields::read_as(&SET, subject, table.span.clone(), table.value, report);
        if let Some(of) = set.given_choice("of").filter(|it| !kinds.contains(it)) {
            let hint = format!("`of` can be: {}", kinds.join(", "));
            report.error(
                set.span_of("of"),
                format!("a set of \"{of}\" has no effect in {}", fields.subject),
                Some(hint),
            );
        }
    }
}

/// Parses a rule and reports errors in it.
pub(in crate::parse) fn parse_rule(text: &Located<&str>, report: &mut Report<'_>) -> Option<Rule> {
    match Rule::parse(text.value) {
        Ok(rule) => Some(rule),
        Err(error) => {
            report.error(text.span.clone(), format!("invalid rule: {error}"), None);
            None
        }
    }
}

/// Returns the identifier of an object without a name: its keyword and line, such as `avoid (line 12)`.
pub(in crate::parse) fn origin_id<T>(word: &str, at: &Located<T>, report: &Report<'_>) -> String {
    Origin::identifier(word, report.line(at.span.start))
}
