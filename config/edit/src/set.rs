//! Sets of resources in a constraint: `set A B [NAME=VALUE ...] [set C ...] [setoptions NAME=VALUE ...]`.

use crate::document::Editor;
use crate::error::Result;
use crate::table::{add_row, parse_value, set_value, table_of};
use crate::words::{CommandWords, Pair};
use config::OptionTable;
use toml_edit::{Array, Table, TableLike, Value};

/// Sets options of a constraint.
pub(crate) fn set_options(row: &mut dyn TableLike, of: OptionTable, pairs: &[Pair<'_>]) -> Result {
    for (name, text) in pairs {
        let option = of.parse_option(name, text)?;
        set_value(row, option.name, parse_value(&option.value));
    }
    Ok(())
}

impl Editor {
    /// Parses a constraint with sets, after its first word `set`.
    pub(crate) fn parse_sets(&self, words: &mut CommandWords<'_>, of: OptionTable) -> Result<Table> {
        let mut row = Table::new();
        loop {
            let names = words.take_names_until(&["set", "setoptions"]);
            words.expect_any(&names, "no resource given after `set`")?;
            let names = names.into_iter().map(|name| self.constraint_name(name)).collect::<Result<Vec<String>>>()?;
            let members: Array = names.iter().map(String::as_str).collect();
            let mut one = table_of([("members", Value::Array(members))]);
            set_options(&mut one, OptionTable::ResourceSet, &words.take_pairs())?;
            add_row(&mut row, "sets", one);
            if !words.take_word("set") {
                break;
            }
        }
        if words.take_word("setoptions") {
            let pairs: Vec<Pair<'_>> = words.take_pairs().into_iter().filter(|(name, _)| *name != "id").collect();
            set_options(&mut row, of, &pairs)?;
        }
        words.expect_end()?;
        Ok(row)
    }
}
