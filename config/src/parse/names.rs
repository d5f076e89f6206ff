//! References to nodes and resources by name. They are found by the option table, so new options need no code.

use super::fields::Fields;
use super::value::Located;
use crate::option::{ReferenceKind, Section, ValueKind};
use crate::position::NameReference;
use std::collections::BTreeSet;
use toml::Spanned;
use toml::de::{DeTable, DeValue};

/// Collects the names in `table`, which belongs to `section`.
pub(super) fn collect_references(section: &'static Section, table: &DeTable<'_>, names: &mut Vec<NameReference>) {
    for (key, value) in table {
        let Some(option) = section.option(key.get_ref()) else { continue };
        let mut name = |noun: ReferenceKind, text: Located<&str>| {
            let named = (section.header, option.name);
            names.push(NameReference { noun, name: text.value.to_owned(), span: text.span, named_by: named });
        };
        match (option.kind, value.get_ref()) {
            (ValueKind::Name(noun), _) => as_text(value).into_iter().for_each(|text| name(noun, text)),
            (ValueKind::Names(noun), DeValue::Array(items)) => {
                items.iter().flat_map(as_text).for_each(|text| name(noun, text));
            }
            (ValueKind::Names(noun), _) => as_text(value).into_iter().for_each(|text| name(noun, text)),
            (ValueKind::Scores, DeValue::Table(scores)) => {
                scores.keys().for_each(|node| name(ReferenceKind::Node, Located::new(node.get_ref(), node.span())));
            }
            (ValueKind::Lists, DeValue::Table(lists)) => {
                let members = lists.values().filter_map(|list| list.get_ref().as_array());
                members
                    .flat_map(|list| list.iter())
                    .flat_map(as_text)
                    .for_each(|text| name(ReferenceKind::Resource, text));
            }
            (ValueKind::Table(of) | ValueKind::Tables(of), DeValue::Table(inner)) => {
                collect_references(of, inner, names)
            }
            (ValueKind::Table(of) | ValueKind::Tables(of), DeValue::Array(items)) => {
                items
                    .iter()
                    .filter_map(|item| item.get_ref().as_table())
                    .for_each(|inner| collect_references(of, inner, names));
            }
            (ValueKind::Named(of), DeValue::Table(tables)) => {
                tables
                    .values()
                    .filter_map(|item| item.get_ref().as_table())
                    .for_each(|inner| collect_references(of, inner, names));
            }
            _ => {}
        }
    }
}

/// Returns the names of resources, groups, clones, templates and tags.
pub(super) fn resource_names(file: &Fields<'_>) -> BTreeSet<String> {
    let tables = ["resources", "groups", "clones", "templates"].into_iter();
    let tables = tables.flat_map(|table| file.named_tables(table).iter().map(|(name, _)| name.value));
    tables.chain(file.lists("tags").iter().map(|(name, _)| name.value)).map(str::to_owned).collect()
}

/// Returns the text of a string that is not empty. `ValueReader` reports other values.
fn as_text<'a>(value: &'a Spanned<DeValue<'a>>) -> Option<Located<&'a str>> {
    value.get_ref().as_str().filter(|text| !text.is_empty()).map(|text| Located::new(text, value.span()))
}
