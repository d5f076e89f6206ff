//! Fence devices: `[fencing.NAME]`.

use crate::document::Editor;
use crate::error::{EditError, Result};
use crate::table::{parse_value, plain_text, set_pairs, set_value, table_of, text_list};
use crate::words::{CommandWords, Pair, ResourceArgs};
use config::{DeviceId, OptionTable};
use toml_edit::{Array, InlineTable, Item, TableLike, Value};

const CREATE_USAGE: &str = "fencing create NAME AGENT nodes=NODE,NODE [NAME=VALUE ...]";
const UPDATE_USAGE: &str = "fencing update NAME [NAME=VALUE ...]";

/// Value of `nodes` for a device that can fence every node.
const ALL: &str = "all";

/// Prefix of options that Pacemaker reads itself. Other options are parameters of the fence agent.
const PACEMAKER_PREFIX: &str = "pcmk_";

impl Editor {
    /// Applies `fencing create NAME AGENT [NAME=VALUE ...]` to the file.
    pub(crate) fn create_device(&mut self, words: &[String]) -> Result {
        let mut words = CommandWords::new(words, CREATE_USAGE);
        let (name, agent) = (words.take_name("a name for the device")?, words.take_name("the agent of the device")?);
        DeviceId::new(name)
            .map_err(|error| EditError::new(format!("{name:?} is not a valid fence device name: {error}")))?;
        if self.table("fencing", name).is_some() {
            return Err(EditError::new(format!("fence device {name} already exists"))
                .hint(format!("to change it: paceline fencing update {name} NAME=VALUE")));
        }
        let pairs = self.device_options(name, &mut words)?;
        let mut table = table_of([("agent", Value::from(agent.trim_start_matches("stonith:")))]);
        self.set_device(&mut table, &pairs)?;
        if !table.contains_key("nodes") {
            let names = self.names("nodes").join(",");
            return Err(EditError::new(format!("no nodes given for fence device {name}"))
                .hint(format!("add them: nodes={names}, or pcmk_host_map=\"NODE:PLUG;NODE:PLUG\"")));
        }
        self.add_table("fencing", name, table)
    }

    /// `fencing update NAME [NAME=VALUE ...]`: changes the given options. An empty value deletes an option.
    pub(crate) fn update_device(&mut self, words: &[String]) -> Result {
        let mut words = CommandWords::new(words, UPDATE_USAGE);
        let name = words.take_name("a fence device")?;
        let table = self.find_table("fence device", "fencing", name)?;
        // Start with the current nodes, because those that stay keep their plugs.
        let mut changed = table_of(table.get("nodes").and_then(Item::as_value).map(|nodes| ("nodes", nodes.clone())));
        let pairs = self.device_options(name, &mut words)?;
        self.set_device(&mut changed, &pairs)?;
        let Some(table) = self.table_mut("fencing", name) else { return Ok(()) };
        for option in ["nodes", "timeout", "delay"] {
            let is_named = pairs.iter().any(|(name, _)| file_option(name) == Some(option));
            match changed.get(option).and_then(Item::as_value) {
                Some(value) if is_named => set_value(table, option, value.clone()),
                None if is_named => drop(table.remove(option)),
                _ => {}
            }
        }
        set_pairs(
            table,
            "params",
            pairs
                .iter()
                .copied()
                .filter(|(name, _)| file_option(name).is_none() && !name.starts_with(PACEMAKER_PREFIX)),
        );
        Ok(())
    }

    /// `fencing enable|disable NAME ...`
    pub(crate) fn enable_devices(&mut self, names: &[String], enabled: bool) -> Result {
        for name in names {
            match self.table_mut("fencing", name) {
                Some(table) if enabled => drop(table.remove("enabled")),
                Some(table) => set_value(table, "enabled", Value::from(false)),
                None => return Err(self.unknown_name("fence device", name, &["fencing"])),
            }
        }
        Ok(())
    }

    /// `fencing delete NAME ...`: also removes the devices from fencing levels.
    pub(crate) fn delete_devices(&mut self, names: &[String]) -> Result {
        for name in names {
            self.find_table("fence device", "fencing", name)?;
            self.remove_table("fencing", name);
            self.remove_from_levels(name);
        }
        Ok(())
    }

    /// Returns the options of a device. Operations, meta attributes, clones and groups are ignored, with a note.
    fn device_options<'w>(&mut self, name: &str, words: &mut CommandWords<'w>) -> Result<Vec<Pair<'w>>> {
        let read = ResourceArgs::parse(words)?;
        if !read.operations.is_empty() {
            self.notes.push(format!("ignored operations of {name}: the cluster monitors all fence devices by itself"));
        }
        if !read.meta.is_empty() || read.clone.is_some() || read.group.is_some() {
            self.notes.push(format!("ignored meta, clone and group of {name}: every node can use every device"));
        }
        Ok(read.params)
    }

    fn set_device(&self, table: &mut dyn TableLike, pairs: &[Pair<'_>]) -> Result {
        let params = pairs
            .iter()
            .copied()
            .filter(|(name, _)| file_option(name).is_none() && !name.starts_with(PACEMAKER_PREFIX));
        set_pairs(table, "params", params);
        let named = pairs.iter().filter(|(name, _)| file_option(name) == Some("nodes"));
        let nodes: Vec<_> = named.flat_map(|(_, text)| parse_plugs(text)).collect();
        if nodes == [(ALL, None)] {
            set_value(table, "nodes", Value::from(ALL));
            return self.set_device_options(table, pairs);
        }
        for (node, _) in &nodes {
            self.find_node(node)?;
        }
        if !nodes.is_empty() {
            set_nodes(table, &nodes);
        }
        self.set_device_options(table, pairs)
    }

    /// Sets all options except the nodes and the parameters of the agent.
    fn set_device_options(&self, table: &mut dyn TableLike, pairs: &[Pair<'_>]) -> Result {
        for (name, text) in pairs {
            match file_option(name) {
                Some("nodes") => {}
                Some(_) if text.is_empty() => {}
                Some(option) => {
                    let option = OptionTable::Device.parse_option(option, text)?;
                    set_value(table, option.name, parse_value(&option.value));
                }
                None if *name == "pcmk_host_check" => {}
                None if name.starts_with(PACEMAKER_PREFIX) => {
                    return Err(EditError::new(format!("unsupported fence device option: {name}"))
                        .hint("supported: pcmk_host_list, pcmk_host_map, pcmk_reboot_timeout and pcmk_delay_base"));
                }
                None => {}
            }
        }
        Ok(())
    }
}

/// Returns the option's name in the cluster file, or `None` for parameters of the agent and unsupported options.
fn file_option(name: &str) -> Option<&'static str> {
    match name {
        "nodes" | "pcmk_host_list" | "pcmk_host_map" => Some("nodes"),
        "pcmk_reboot_timeout" | "pcmk_off_timeout" => Some("timeout"),
        "pcmk_delay_base" => Some("delay"),
        _ => None,
    }
}

/// Parses a list of nodes, with their plugs if given: `n1,n2`, `n1:1;n2:2`.
fn parse_plugs(text: &str) -> Vec<(&str, Option<&str>)> {
    let entries = text.split([',', ';', ' ']).filter(|entry| !entry.is_empty());
    entries.map(|entry| entry.split_once([':', '=']).map_or((entry, None), |(node, plug)| (node, Some(plug)))).collect()
}

/// Writes the nodes as a list, or as a table if a plug differs from its node's name. Nodes that stay keep their plugs.
fn set_nodes(table: &mut dyn TableLike, nodes: &[(&str, Option<&str>)]) {
    let old = |node: &str| table.get("nodes").and_then(Item::as_table_like)?.get(node).map(plain_text);
    let mut plugs: Vec<(&str, String)> = Vec::new();
    for (node, given) in nodes {
        let plug = given.map(str::to_owned).or_else(|| old(node));
        match plugs.iter_mut().find(|(other, _)| other == node) {
            Some(known) => known.1 = plug.filter(|plug| plug != node).unwrap_or_else(|| known.1.clone()),
            None => plugs.push((node, plug.unwrap_or_else(|| (*node).to_owned()))),
        }
    }
    let value = if plugs.iter().all(|(node, plug)| node == plug) {
        Value::Array(plugs.iter().map(|(node, _)| *node).collect::<Array>())
    } else {
        Value::InlineTable(plugs.into_iter().map(|(node, plug)| (node, Value::from(plug))).collect::<InlineTable>())
    };
    set_value(table, "nodes", value);
}

/// Returns `true` if a device can fence this node.
pub(crate) fn can_fence(device: &dyn TableLike, node: &str) -> bool {
    device.get("nodes").and_then(Item::as_str) == Some(ALL) || device_nodes(device).iter().any(|known| known == node)
}

/// Returns the nodes that a device names.
pub(crate) fn device_nodes(device: &dyn TableLike) -> Vec<String> {
    let nodes = device.get("nodes");
    match nodes.and_then(Item::as_table_like) {
        Some(plugs) => plugs.iter().map(|(node, _)| node.to_owned()).collect(),
        None => text_list(nodes),
    }
}
