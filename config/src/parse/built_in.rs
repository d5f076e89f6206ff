//! Options of [built-in kinds](crate::BuiltIn). They become parameters of the agent before the tables are read.
//! New values have the position of the option that they come from.

use super::fields::Fields;
use super::replicas::address_table;
use crate::built_in::{BUILT_IN, BuiltIn, DerivedParameter};
use crate::option::RESOURCE;
use crate::report::Report;
use std::ops::Range;
use toml::Spanned;
use toml::de::{DeTable, DeValue};

/// Adds the parameters, and the resources for `address`.
pub(super) fn expand(file: &mut DeTable<'_>, report: &mut Report<'_>) {
    let Some(DeValue::Table(resources)) = file.get_mut("resources").map(Spanned::get_mut) else { return };
    let mut addresses = Vec::new();
    for (key, table) in resources.iter_mut() {
        let (name, DeValue::Table(table)) = (key.get_ref().as_ref(), table.get_mut()) else { continue };
        let kind = table.get("agent").and_then(|it| BuiltIn::named(it.get_ref().as_str()?));
        report_foreign_options(name, kind, table, report);
        let Some(kind) = kind else { continue };
        let fields = Fields::read(&RESOURCE, name, key.span(), table, report);
        (kind.check)(&fields, report);
        let parameters = (kind.parameters)(&fields).into_iter().filter(|it| !it.lines.is_empty());
        let locate =
            |it: DerivedParameter| (it.name, Spanned::new(fields.span_of(it.option), text(&it.lines.join("\n"))));
        for (parameter, value) in Vec::from_iter(parameters.map(locate)) {
            insert(table, "params", parameter, value, report);
        }
        addresses.extend(table.remove("address").map(|ip| address_table(name, kind.shape, ip)));
    }
    addresses.into_iter().for_each(|(name, table)| insert(file, "resources", &name, table, report));
}

/// Reports the options that only other kinds than the `own` one have.
fn report_foreign_options(name: &str, own: Option<&BuiltIn>, table: &DeTable<'_>, report: &mut Report<'_>) {
    for option in table.keys() {
        let is_of = |kind: &&BuiltIn| kind.options.iter().any(|it| it.name == option.get_ref());
        if let Some(other) = BUILT_IN.iter().find(is_of).filter(|_| own.filter(is_of).is_none()) {
            let message = format!("[resources.{name}] has `{option}`, which requires agent = \"{}\"", other.name);
            report.error(option.span(), message, None);
        }
    }
}

pub(super) fn text<'a>(text: &str) -> DeValue<'a> {
    DeValue::String(text.to_owned().into())
}

pub(super) fn build<'a>(
    options: impl IntoIterator<Item = (&'static str, DeValue<'a>)>,
    span: &Range<usize>,
) -> DeTable<'a> {
    options
        .into_iter()
        .map(|(name, it)| (Spanned::new(span.clone(), name.into()), Spanned::new(span.clone(), it)))
        .collect()
}

/// Adds a value to the table `inner`, which may be missing. Other parsers report if that is no table.
pub(super) fn insert<'a>(
    outer: &mut DeTable<'a>,
    inner: &'static str,
    name: &str,
    value: Spanned<DeValue<'a>>,
    report: &mut Report<'_>,
) {
    let span = value.span();
    let empty = || Spanned::new(span.clone(), DeValue::Table(DeTable::new()));
    if let DeValue::Table(table) = outer.entry(Spanned::new(span.clone(), inner.into())).or_insert_with(empty).get_mut()
        && table.insert(Spanned::new(span.clone(), name.to_owned().into()), value).is_some()
    {
        report.error(span, format!("this defines `{name}` in `{inner}`, which the file already has"), None);
    }
}
