//! The operations of a resource: `monitor = "10s"`, and the list `operations`.

use crate::document::Editor;
use crate::error::{EditError, Result};
use crate::table::{
    add_row, parse_value, plain_text, remove_row, rows, rows_mut, set_pairs, set_value, table_of, without_comments,
};
use crate::words::{CommandWords, Pair};
use config::OptionTable;
use toml_edit::{Item, Table, TableLike, Value};

const ADD_USAGE: &str = "resource op add RESOURCE OPERATION [NAME=VALUE ...]";
const DELETE_USAGE: &str = "resource op delete RESOURCE OPERATION [NAME=VALUE ...]";

/// Operation from the command line, as options of the cluster file. Options named `OCF_*` become `params`.
struct GivenOperation<'w> {
    name: String,
    options: Vec<(&'static str, Option<Value>)>,
    params: Vec<Pair<'w>>,
}

impl<'w> GivenOperation<'w> {
    fn parse(name: &str, pairs: &[Pair<'w>]) -> Result<GivenOperation<'w>> {
        let name = OptionTable::Operation
            .parse_option("name", name)
            .map_err(|error| EditError { message: format!("there is no operation {name}"), hint: error.hint })?;
        let mut given = GivenOperation {
            name: plain_text(&Item::Value(parse_value(&name.value))),
            options: Vec::new(),
            params: Vec::new(),
        };
        for (option, text) in pairs {
            if option.starts_with("OCF_") {
                given.params.push((option, text));
            } else if text.is_empty() || *option == "interval" && is_zero(text) {
                given.options.push((OptionTable::Operation.option_name(option)?, None));
            } else {
                let option = OptionTable::Operation.parse_option(option, text)?;
                given.options.push((option.name, Some(parse_value(&option.value))));
            }
        }
        Ok(given)
    }

    fn option_text(&self, name: &str) -> Option<String> {
        let value = self.options.iter().find(|(option, _)| *option == name)?.1.clone()?;
        Some(plain_text(&Item::Value(value)))
    }

    /// Returns `true` if an option has this value of the file, in any notation: `90s` equals `1m30s`.
    fn has_value(&self, name: &str, written: Option<&Item>) -> bool {
        let normalize = |text: String| match OptionTable::Operation.parse_option(name, &text) {
            Ok(option) => plain_text(&Item::Value(parse_value(&option.value))),
            Err(_) => text,
        };
        written.map(plain_text).map(normalize) == self.option_text(name)
    }

    /// Returns `true` for a monitor with only an interval, which is written as `monitor = "10s"`.
    fn has_only_interval(&self) -> bool {
        self.name == "monitor" && self.params.is_empty() && matches!(&self.options[..], [("interval", Some(_))])
    }

    fn to_table(&self) -> Table {
        let options = self.options.iter().filter_map(|(name, value)| Some((*name, value.clone()?)));
        let mut row = table_of(std::iter::once(("name", Value::from(self.name.as_str()))).chain(options));
        set_pairs(&mut row, "params", self.params.iter().copied());
        row
    }
}

/// Returns `true` for `0` and `0s`, Pacemaker's interval of operations that do not recur.
fn is_zero(text: &str) -> bool {
    text.trim_end_matches(['m', 's']).bytes().all(|digit| digit == b'0')
}

/// Adds an operation to the table of a resource.
pub(crate) fn add(table: &mut dyn TableLike, name: &str, pairs: &[Pair<'_>]) -> Result {
    let given = GivenOperation::parse(name, pairs)?;
    let is_first = !table.contains_key("monitor") && monitor_operations(table).is_empty();
    if given.has_only_interval() && is_first {
        if let Some((_, Some(interval))) = given.options.first() {
            set_value(table, "monitor", interval.clone());
        }
    } else {
        add_row(table, "operations", given.to_table());
    }
    Ok(())
}

/// Changes the operation with this name, or adds it.
pub(crate) fn update(table: &mut dyn TableLike, name: &str, pairs: &[Pair<'_>]) -> Result {
    let given = GivenOperation::parse(name, pairs)?;
    if given.name == "monitor" && table.contains_key("monitor") && monitor_operations(table).is_empty() {
        if given.has_only_interval() {
            if let Some((_, Some(interval))) = given.options.first() {
                set_value(table, "monitor", interval.clone());
            }
            return Ok(());
        }
        // `monitor = "10s"` can hold only an interval, so the operation moves to the list.
        let interval = table.remove("monitor").and_then(|item| item.into_value().ok());
        let interval = interval.map(|value| ("interval", without_comments(&value)));
        add_row(table, "operations", table_of([("name", Value::from("monitor"))].into_iter().chain(interval)));
    }
    let matching = matching_operations(table, &given);
    let mut rows = rows_mut(table.get_mut("operations"));
    match matching[..] {
        [] => add(table, name, pairs),
        [at] => {
            let row = &mut rows[at];
            for (option, value) in &given.options {
                match value {
                    Some(value) => set_value(*row, option, value.clone()),
                    None => drop(row.remove(option)),
                }
            }
            set_pairs(*row, "params", given.params.iter().copied());
            Ok(())
        }
        _ => Err(EditError::new(format!("there are {} matching {name} operations", matching.len()))
            .hint("specify the interval or role, or use `resource op delete` and `resource op add`")),
    }
}

/// Returns the indexes of the operations with this name. If there are several, those with the same interval and role
/// are preferred.
fn matching_operations(table: &dyn TableLike, given: &GivenOperation<'_>) -> Vec<usize> {
    let rows = rows(table.get("operations"));
    let named = |option: &str, row: &dyn TableLike| row.get(option).map(plain_text);
    let of_name = |at: &usize| named("name", rows[*at]).as_deref() == Some(given.name.as_str());
    let all: Vec<usize> = (0..rows.len()).filter(of_name).collect();
    let same = |at: &&usize| {
        ["interval", "role"]
            .iter()
            .all(|option| given.option_text(option).is_none() || given.has_value(option, rows[**at].get(option)))
    };
    let exact: Vec<usize> = all.iter().filter(same).copied().collect();
    if all.len() > 1 && !exact.is_empty() { exact } else { all }
}

fn monitor_operations(table: &dyn TableLike) -> Vec<usize> {
    let rows = rows(table.get("operations"));
    let is_monitor = |at: &usize| rows[*at].get("name").and_then(Item::as_str) == Some("monitor");
    (0..rows.len()).filter(is_monitor).collect()
}

impl Editor {
    /// Applies `resource op add RESOURCE OPERATION [NAME=VALUE ...]` to the file.
    pub(crate) fn add_operation(&mut self, words: &[String]) -> Result {
        let mut words = CommandWords::new(words, ADD_USAGE);
        let resource = words.take_name("a resource")?;
        let (operation, pairs) = (words.take_name("an operation")?, words.take_pairs());
        words.expect_end()?;
        add(self.primitive_mut(resource)?, operation, &pairs)
    }

    /// `resource op delete RESOURCE OPERATION [NAME=VALUE ...]`: deletes all operations that match.
    pub(crate) fn delete_operation(&mut self, words: &[String]) -> Result {
        let mut words = CommandWords::new(words, DELETE_USAGE);
        let resource = words.take_name("a resource")?;
        let (operation, pairs) = (words.take_name("an operation")?, words.take_pairs());
        words.expect_end()?;
        let table = self.primitive_mut(resource)?;
        let given = GivenOperation::parse(operation, &pairs)?;
        let is_so = |row: &dyn TableLike| {
            let same = |(option, _): &(&'static str, Option<Value>)| given.has_value(option, row.get(option));
            row.get("name").map(plain_text).as_deref() == Some(given.name.as_str()) && given.options.iter().all(same)
        };
        let places: Vec<usize> = {
            let rows = rows(table.get("operations"));
            (0..rows.len()).filter(|at| is_so(rows[*at])).collect()
        };
        let short = given.name == "monitor"
            && table.get("monitor").is_some_and(|interval| {
                given.options.is_empty() || given.has_only_interval() && given.has_value("interval", Some(interval))
            });
        if short {
            table.remove("monitor");
        }
        for at in places.iter().rev() {
            remove_row(table, "operations", *at);
        }
        if places.is_empty() && !short {
            let hint = format!("see: paceline resource config {resource}");
            return Err(EditError::new(format!("{resource} has no matching operation {operation}")).hint(hint));
        }
        Ok(())
    }
}
