//! Agent parameters with their positions, wherever a table has them: `params`, `sets` and `operations`.

use super::value::to_i64;
use crate::position::Parameter;
use toml::de::{DeTable, DeValue};

/// Tables whose entries can set agent parameters.
const SECTIONS: [&str; 4] = ["resources", "groups", "clones", "templates"];

/// Returns the parameters of all resources, groups, clones and templates.
pub(super) fn collect_parameters(file: &DeTable<'_>) -> Vec<Parameter> {
    let mut found = Vec::new();
    for section in SECTIONS {
        for (owner, table) in file.get(section).and_then(|it| it.get_ref().as_table()).into_iter().flatten() {
            collect_below(section, owner.get_ref(), table.get_ref(), &mut found);
        }
    }
    found
}

fn collect_below(section: &'static str, owner: &str, table: &DeValue<'_>, found: &mut Vec<Parameter>) {
    let Some(table) = table.as_table() else { return };
    let get = |name: &str| Some(table.get(name)?.get_ref());
    let is_set = get("of").and_then(DeValue::as_str) == Some("params");
    let params = get(if is_set { "values" } else { "params" }).and_then(DeValue::as_table);
    for (name, value) in params.into_iter().flatten() {
        let text = match value.get_ref() {
            DeValue::String(text) => Some(text.to_string()),
            DeValue::Integer(number) => to_i64(number).map(|number| number.to_string()),
            DeValue::Float(number) => Some(number.as_str().to_owned()),
            DeValue::Boolean(yes) => Some(yes.to_string()),
            _ => None,
        };
        let (owner, name, key) = (owner.to_owned(), name.get_ref().to_string(), name.span());
        found.extend(text.map(|text| Parameter { section, owner, name, value: text, key, span: value.span() }));
    }
    for inner in
        ["sets", "operations"].into_iter().filter_map(get).filter_map(DeValue::as_array).flat_map(|it| it.iter())
    {
        collect_below(section, owner, inner.get_ref(), found);
    }
}
