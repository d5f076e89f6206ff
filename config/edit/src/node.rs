//! Nodes: names, attributes and capacities.

use crate::device::device_nodes;
use crate::document::Editor;
use crate::error::{EditError, Result};
use crate::name::RESOURCE_SECTIONS;
use crate::references::rename_text;
use crate::table::{format_inline, remove_text, rows_mut, set_pairs};
use crate::words::CommandWords;
use config::NodeId;
use toml_edit::{Item, TableLike};

impl Editor {
    /// `node remove NAME`: also deletes its fencing levels, location constraints, and fence devices that list only it.
    pub(crate) fn remove_node(&mut self, name: &str) -> Result {
        self.find_node(name)?;
        self.remove_table("nodes", name);
        for device in self.names("fencing") {
            let Some(table) = self.table_mut("fencing", &device) else { continue };
            if device_nodes(table) == [name] {
                self.delete_devices(std::slice::from_ref(&device))?;
                self.notes.push(format!("fence device {device} was deleted too: it was only for {name}"));
            } else {
                remove_key(table, "nodes", name);
                remove_text(table, "nodes", name);
            }
        }
        for section in RESOURCE_SECTIONS {
            for owner in self.names(section) {
                if let Some(table) = self.table_mut(section, &owner) {
                    remove_key(table, "prefer", name);
                    remove_text(table, "avoid", name);
                }
            }
        }
        for list in ["location", "fencing-level"] {
            let is_about = |row: &dyn TableLike| row.get("node").and_then(Item::as_str) == Some(name);
            let rows: Vec<usize> =
                self.rows(list).into_iter().enumerate().filter(|(_, row)| is_about(*row)).map(|(at, _)| at).collect();
            rows.into_iter().rev().for_each(|at| self.remove_row(list, at));
        }
        Ok(())
    }

    /// `node rename OLD NEW`: renames the node everywhere in the file, except in rules and agent parameters.
    pub(crate) fn rename_node(&mut self, words: &[String]) -> Result {
        let mut words = CommandWords::new(words, "node rename OLD NEW");
        let (old, new) = (words.take_name("a node")?, words.take_name("the new name of the node")?);
        words.expect_end()?;
        self.find_node(old)?;
        NodeId::new(new).map_err(|error| EditError::new(format!("{new:?} is not a valid node name: {error}")))?;
        if self.find_node(new).is_ok() {
            return Err(EditError::new(format!("node {new} already exists")));
        }
        let mut in_rules = 0;
        rename_in_table(self.root_mut(), old, new, &mut in_rules);
        if in_rules > 0 {
            self.notes.push(format!("{old} still occurs in rules or agent parameters ({in_rules}): check them"));
        }
        Ok(())
    }

    /// `node attribute|utilization NODE NAME=VALUE ...`; `option` is the name of the table in the cluster file.
    pub(crate) fn set_node_values(&mut self, option: &'static str, words: &[String]) -> Result {
        let mut words = CommandWords::new(words, "node attribute|utilization NODE NAME=VALUE ...");
        let node = words.take_name("a node")?;
        let pairs = words.take_pairs();
        words.expect_end()?;
        self.find_node(node)?;
        words.expect_any(&pairs, "no NAME=VALUE given")?;
        if let Some((name, _)) = pairs.iter().find(|(name, _)| matches!(*name, "standby" | "maintenance")) {
            return Err(EditError::new(format!("{name} is not a node attribute"))
                .hint(format!("use: paceline node {name} {node}")));
        }
        if let Some(table) = self.table_mut("nodes", node) {
            set_pairs(table, option, pairs);
        }
        Ok(())
    }
}

/// Removes a name from the table `key`, and deletes the table if it becomes empty.
fn remove_key(table: &mut dyn TableLike, key: &str, name: &str) {
    if let Some(names) = table.get_mut(key).and_then(Item::as_table_like_mut) {
        names.remove(name);
        if names.is_empty() {
            table.remove(key);
        }
        format_inline(table, key);
    }
}

/// Options whose tables are keyed by node name.
const KEYED_BY_NODE: [&str; 3] = ["nodes", "delay", "prefer"];

/// Options whose value is the name of a node or a list of names.
const NODE_OPTIONS: [&str; 5] = ["node", "nodes", "avoid", "auto-tie-breaker", "tie-breaker"];

/// Tables with values for agents, where text that equals the name of a node may mean something else.
const AGENT_TABLES: [&str; 2] = ["params", "env"];

/// Renames a node everywhere in a table. Counts the rules and parameters that still contain the old name.
fn rename_in_table(table: &mut dyn TableLike, old: &str, new: &str, in_rules: &mut usize) {
    let keys: Vec<String> = table.iter().map(|(key, _)| key.to_owned()).collect();
    for key in &keys {
        if AGENT_TABLES.contains(&key.as_str()) {
            let values = table.get(key).and_then(Item::as_table_like).into_iter().flat_map(TableLike::iter);
            *in_rules +=
                values.filter(|(_, value)| value.as_str().is_some_and(|text| contains_name(text, old))).count();
            continue;
        }
        if NODE_OPTIONS.contains(&key.as_str()) {
            rename_text(table, key, old, new);
        }
        let Some(item) = table.get_mut(key) else { continue };
        if key == "rule" {
            *in_rules += usize::from(item.as_str().is_some_and(|rule| contains_name(rule, old)));
        }
        if let Some(inner) = item.as_table_like_mut() {
            if KEYED_BY_NODE.contains(&key.as_str())
                && let Some(entry) = inner.remove(old)
            {
                inner.insert(new, entry);
            }
            rename_in_table(inner, old, new, in_rules);
        }
        rows_mut(Some(item)).into_iter().for_each(|row| rename_in_table(row, old, new, in_rules));
    }
}

/// Returns `true` if a text contains this node name as a word.
fn contains_name(text: &str, node: &str) -> bool {
    text.split([' ', ',', ';', ':', '=']).any(|word| word == node)
}
