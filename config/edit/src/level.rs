//! Fencing levels: the option `fencing` of a node.

use crate::device::{can_fence, device_nodes};
use crate::document::Editor;
use crate::error::{EditError, Result};
use crate::table::{append_option, insert_value, remove_value, text_list};
use crate::words::CommandWords;
use toml_edit::{Array, Item, Value};

const ADD_USAGE: &str = "fencing level add LEVEL NODE DEVICE ...";
const DELETE_USAGE: &str = "fencing level delete LEVEL [NODE] [DEVICE ...]";

impl Editor {
    /// Applies `fencing level add LEVEL NODE DEVICE ...` to the file.
    pub(crate) fn add_level(&mut self, words: &[String]) -> Result {
        let mut words = CommandWords::new(words, ADD_USAGE);
        let level = parse_level(&mut words)?;
        let node = words.take_name("a node")?.to_owned();
        let devices: Vec<&str> = words.take_names().into_iter().flat_map(|names| names.split(',')).collect();
        words.expect_end()?;
        if node.starts_with("regexp%") || node.starts_with("attrib%") {
            return Err(EditError::new("this command adds a level for one node")
                .hint("add [[fencing-level]] with `pattern` or `attribute` to the cluster file"));
        }
        self.find_node(&node)?;
        words.expect_any(&devices, "no fence device given")?;
        for device in &devices {
            let table = self.find_table("fence device", "fencing", device)?;
            if !can_fence(table, &node) {
                let all = [&device_nodes(table)[..], &[node]].concat().join(",");
                return Err(EditError::new(format!("fence device {device} does not list the node of this level"))
                    .hint(format!("if it can fence the node: paceline fencing update {device} nodes={all}")));
            }
        }
        let levels = self.levels(&node);
        if let Some(devices) = levels.get(level - 1) {
            return Err(EditError::new(format!(
                "{node} already has a fencing level {level}: {}",
                devices.join(" and ")
            ))
            .hint(format!("first run: paceline fencing level delete {level} {node}")));
        }
        if level > levels.len() + 1 {
            self.notes.push(format!("added as level {} of {node}: levels are numbered without gaps", levels.len() + 1));
        }
        let Some(table) = self.table_mut("nodes", &node) else { return Ok(()) };
        if !table.contains_key("fencing") {
            append_option(table, "fencing", Array::new());
        }
        if let Some(list) = table.get_mut("fencing").and_then(Item::as_array_mut) {
            insert_value(list, list.len(), Value::Array(devices.into_iter().collect()));
        }
        Ok(())
    }

    /// Applies `fencing level delete LEVEL [NODE] [DEVICE ...]` to the file.
    pub(crate) fn delete_level(&mut self, words: &[String]) -> Result {
        let mut words = CommandWords::new(words, DELETE_USAGE);
        let level = parse_level(&mut words)?;
        words.take_word("target");
        let mut names = words.take_names();
        names.retain(|name| *name != "stonith");
        words.expect_end()?;
        let nodes = match names.first() {
            Some(node) if self.find_node(node).is_ok() => vec![names.remove(0).to_owned()],
            _ => self.names("nodes"),
        };
        let is_meant = |devices: &Vec<String>| names.is_empty() || *devices == names;
        let meant: Vec<String> =
            nodes.into_iter().filter(|node| self.levels(node).get(level - 1).is_some_and(is_meant)).collect();
        if meant.is_empty() {
            return Err(EditError::new(format!("no matching level {level}")).hint("see: paceline fencing config"));
        }
        meant.iter().for_each(|node| self.remove_level(node, level - 1));
        Ok(())
    }

    /// `fencing level clear [NODE|DEVICE]`: without levels, devices are tried in file order.
    pub(crate) fn clear_levels(&mut self, name: Option<&str>) -> Result {
        match name {
            Some(device) if self.table("fencing", device).is_some() => {
                self.remove_from_levels(device);
                return Ok(());
            }
            Some(node) => self.find_node(node)?,
            None => {}
        }
        for node in self.names("nodes").iter().filter(|node| name.is_none_or(|name| name == *node)) {
            if let Some(table) = self.table_mut("nodes", node) {
                table.remove("fencing");
            }
        }
        Ok(())
    }

    /// Returns the fencing levels in a node's own table.
    pub(crate) fn levels(&self, node: &str) -> Vec<Vec<String>> {
        let levels = self.table("nodes", node).and_then(|table| table.get("fencing")).and_then(Item::as_array);
        levels.into_iter().flatten().map(|level| text_list(Some(&Item::Value(level.clone())))).collect()
    }

    fn remove_level(&mut self, node: &str, at: usize) {
        let Some(table) = self.table_mut("nodes", node) else { return };
        let Some(list) = table.get_mut("fencing").and_then(Item::as_array_mut) else { return };
        remove_value(list, at);
        if list.is_empty() {
            table.remove("fencing");
        }
    }

    /// Removes a device from all levels, and deletes levels that become empty.
    pub(crate) fn remove_from_levels(&mut self, device: &str) {
        for node in self.names("nodes") {
            for at in (0..self.levels(&node).len()).rev() {
                let table = self.table_mut("nodes", &node).and_then(|table| table.get_mut("fencing"));
                let Some(level) = table.and_then(Item::as_array_mut).and_then(|levels| levels.get_mut(at)) else {
                    continue;
                };
                let Value::Array(devices) = level else { continue };
                let place = devices.iter().position(|name| name.as_str() == Some(device));
                let Some(place) = place else { continue };
                remove_value(devices, place);
                if devices.is_empty() {
                    self.remove_level(&node, at);
                }
            }
        }
    }
}

fn parse_level(words: &mut CommandWords<'_>) -> Result<usize> {
    let word = words.take_name("a level number")?;
    match word.parse() {
        Ok(level @ 1..=9) => Ok(level),
        _ => Err(words.usage_error(format!("invalid fencing level {word:?}: expected 1 to 9"))),
    }
}
