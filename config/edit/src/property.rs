//! Cluster properties, and the defaults of resources and operations.

use crate::document::Editor;
use crate::error::{EditError, Result};
use crate::resource::set_meta;
use crate::table::{add_row, free_value, parse_value, remove_row, rows, set_pairs, table_of};
use crate::words::CommandWords;
use config::OptionTable;
use toml_edit::{InlineTable, Item, TableLike, Value};

/// Objects to which defaults apply.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DefaultsKind {
    /// Meta attributes of all resources.
    Resources,
    /// Options of all operations.
    Operations,
}

impl Editor {
    /// `property set NAME=VALUE ...`: an empty value restores the default.
    pub(crate) fn set_properties(&mut self, words: &[String]) -> Result {
        self.set_options_at(words, &["properties"], OptionTable::Properties, "property set NAME=VALUE ...")
    }

    /// Applies `property unset NAME ...` to the file.
    pub(crate) fn unset_properties(&mut self, names: &[String]) -> Result {
        for name in names {
            let option = OptionTable::Properties.option_name(name)?;
            if self.root().contains_key("properties") {
                self.table_at_mut(&["properties"])?.remove(option);
            }
        }
        Ok(())
    }

    /// Applies `resource defaults update NAME=VALUE ...` to the file.
    pub(crate) fn set_resource_defaults(&mut self, words: &[String]) -> Result {
        let usage = "resource defaults update NAME=VALUE ...";
        self.set_options_at(words, &["defaults", "resource"], OptionTable::Meta, usage)
    }

    /// Applies `resource op defaults update NAME=VALUE ...` to the file.
    pub(crate) fn set_operation_defaults(&mut self, words: &[String]) -> Result {
        let usage = "resource op defaults update NAME=VALUE ...";
        self.set_options_at(words, &["defaults", "operation"], OptionTable::OperationDefaults, usage)
    }

    /// `resource [op] defaults set create [score=SCORE] meta NAME=VALUE ... rule RULE`, or `set delete NUMBER`.
    pub(crate) fn change_default_set(&mut self, of: DefaultsKind, words: &[String]) -> Result {
        let mut words = CommandWords::new(words, "defaults set create [score=SCORE] meta NAME=VALUE ... rule RULE");
        let (kind, table) = match of {
            DefaultsKind::Resources => ("resource", OptionTable::Meta),
            DefaultsKind::Operations => ("operation", OptionTable::OperationDefaults),
        };
        if words.take_word("delete") {
            let number = words.take_name("the number of a set")?;
            words.expect_end()?;
            return self.delete_default_set(kind, number);
        }
        words.expect("create")?;
        let options = words.take_pairs();
        words.expect("meta")?;
        let values = words.take_pairs();
        words.expect("rule")?;
        let rule = words.take_rest();
        if values.is_empty() || rule.is_empty() {
            return Err(words.usage_error("a set of defaults needs values and a rule"));
        }
        let mut pairs = InlineTable::new();
        for (name, text) in values {
            table.parse_option(name, text)?;
            pairs.insert(name, free_value(text));
        }
        let mut row = table_of([("of", Value::from(kind)), ("rule", Value::from(rule)), ("values", pairs.into())]);
        for (name, text) in options.into_iter().filter(|(name, _)| *name != "id") {
            if name != "score" {
                return Err(words.usage_error(format!("unknown option of a set of defaults: {name}")));
            }
            row.insert(name, Item::Value(parse_value(&OptionTable::Location.parse_option(name, text)?.value)));
        }
        add_row(self.table_at_mut(&["defaults"])?, "sets", row);
        Ok(())
    }

    /// Deletes the set with this number, counted from 1 among the sets of this kind.
    fn delete_default_set(&mut self, kind: &str, number: &str) -> Result {
        let defaults = self.root().get("defaults").and_then(Item::as_table_like);
        let sets = rows(defaults.and_then(|defaults| defaults.get("sets")));
        let of_kind = |set: &dyn TableLike| set.get("of").and_then(Item::as_str) == Some(kind);
        let places: Vec<usize> = (0..sets.len()).filter(|at| of_kind(sets[*at])).collect();
        let Some(at) = number.parse::<usize>().ok().and_then(|number| places.get(number.checked_sub(1)?).copied())
        else {
            let message = format!("there is no set {number} of {kind} defaults; number of sets: {}", places.len());
            return Err(EditError::new(message).hint("to list the sets in order: paceline resource defaults"));
        };
        remove_row(self.table_at_mut(&["defaults"])?, "sets", at);
        Ok(())
    }

    fn set_options_at(&mut self, words: &[String], path: &[&str], of: OptionTable, usage: &'static str) -> Result {
        let mut words = CommandWords::new(words, usage);
        let pairs = words.take_pairs();
        words.expect_end()?;
        words.expect_any(&pairs, "no option given")?;
        // Of the options of operations, only the timeout has a key in the defaults.
        let (others, pairs): (Vec<_>, Vec<_>) =
            pairs.into_iter().partition(|(name, _)| of == OptionTable::OperationDefaults && *name == "on-fail");
        // Checked first, so that an unknown name does not create an empty table.
        for (name, _) in &pairs {
            of.option_name(name)?;
        }
        set_pairs(self.table_at_mut(path)?, "options", others);
        set_meta(self.table_at_mut(path)?, of, &pairs)
    }
}
