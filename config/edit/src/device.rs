//! Fence devices: `[fencing.NAME]`.

use crate::document::Editor;
use crate::error::{EditError, Result};
use crate::resource::set_meta;
use crate::table::{add_row, parse_value, plain_text, rows_mut, set_pairs, set_value, table_of, text_list};
use crate::words::{CommandWords, Pair, ResourceArgs};
use config::{ACCEPT_LOCK_OUT_ONLY, DeviceAction, DeviceId, MAX_CALLS, OptionTable, format_duration, parse_duration};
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
        let (pairs, enabled) = self.device_options(name, &mut words)?;
        let mut table = table_of([("agent", Value::from(agent.trim_start_matches("stonith:")))]);
        set_params(&mut table, &pairs);
        self.set_device_nodes(&mut table, &pairs)?;
        set_options(&mut table, &pairs)?;
        if !table.contains_key("nodes") {
            let names = self.names("nodes").join(",");
            return Err(EditError::new(format!("no nodes given for fence device {name}"))
                .hint(format!("add them: nodes={names}, or pcmk_host_map=\"NODE:PLUG;NODE:PLUG\"")));
        }
        self.add_table("fencing", name, table)?;
        enabled.map_or(Ok(()), |enabled| self.enable_devices(&[name.to_owned()], enabled))
    }

    /// `fencing update NAME [NAME=VALUE ...]`: changes the given options. An empty value deletes an option.
    pub(crate) fn update_device(&mut self, words: &[String]) -> Result {
        let mut words = CommandWords::new(words, UPDATE_USAGE);
        let name = words.take_name("a fence device")?;
        let table = self.find_table("fence device", "fencing", name)?;
        // Start with the current nodes, because those that stay keep their plugs.
        let mut changed = table_of(table.get("nodes").and_then(Item::as_value).map(|nodes| ("nodes", nodes.clone())));
        let (pairs, enabled) = self.device_options(name, &mut words)?;
        self.set_device_nodes(&mut changed, &pairs)?;
        let Some(table) = self.table_mut("fencing", name) else { return Ok(()) };
        if let Some(nodes) =
            changed.get("nodes").and_then(Item::as_value).filter(|_| pairs.iter().any(|it| is_nodes(it.0)))
        {
            set_value(table, "nodes", nodes.clone());
        }
        set_params(table, &pairs);
        set_options(table, &pairs)?;
        enabled.map_or(Ok(()), |enabled| self.enable_devices(&[name.to_owned()], enabled))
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

    /// Returns the options of a device, and whether `target-role` enables it. Operations, other meta attributes, clones
    /// and groups are ignored, with a note.
    fn device_options<'w>(
        &mut self,
        name: &str,
        words: &mut CommandWords<'w>,
    ) -> Result<(Vec<Pair<'w>>, Option<bool>)> {
        let mut read = ResourceArgs::parse(words)?;
        let role = read.meta.extract_if(.., |it| it.0 == "target-role").last();
        if !read.operations.is_empty() {
            self.notes.push(format!("ignored operations of {name}: the cluster monitors all fence devices by itself"));
        }
        if !read.meta.is_empty() || read.clone.is_some() || read.group.is_some() {
            self.notes.push(format!("ignored meta, clone and group of {name}: every node can use every device"));
        }
        Ok((read.params, role.map(|it| !it.1.eq_ignore_ascii_case("stopped"))))
    }

    fn set_device_nodes(&self, table: &mut dyn TableLike, pairs: &[Pair<'_>]) -> Result {
        let nodes: Vec<_> = pairs.iter().filter(|it| is_nodes(it.0)).flat_map(parse_plugs).collect();
        if nodes == [(ALL, None)] {
            set_value(table, "nodes", Value::from(ALL));
            return Ok(());
        }
        for (node, _) in &nodes {
            self.find_node(node)?;
        }
        if !nodes.is_empty() {
            set_nodes(table, &nodes);
        }
        Ok(())
    }
}

fn is_nodes(name: &str) -> bool {
    matches!(name, "nodes" | "pcmk_host_list" | "pcmk_host_map")
}

fn is_acceptance(name: &str) -> bool {
    [ACCEPT_LOCK_OUT_ONLY, config::ACCEPT_VISIBLE_SECRETS].contains(&name)
}

fn set_params(table: &mut dyn TableLike, pairs: &[Pair<'_>]) {
    let is_option = |name: &str| is_nodes(name) || name.starts_with(PACEMAKER_PREFIX) || is_acceptance(name);
    set_pairs(table, "params", pairs.iter().copied().filter(|it| !is_option(it.0)));
}

/// Sets all options except the nodes and the parameters of the agent.
fn set_options(table: &mut dyn TableLike, pairs: &[Pair<'_>]) -> Result {
    let has = |name: &str| pairs.iter().any(|it| it.0 == name);
    for pair @ &(name, text) in pairs.iter().filter(|it| !is_nodes(it.0)) {
        let own = is_acceptance(name).then_some(name);
        let Some(option) = name.strip_prefix(PACEMAKER_PREFIX).or(own) else { continue };
        match option.split_once('_').unwrap_or_default() {
            // The cluster never requests the list of nodes from a device.
            ("host", "check") | ("list", "action" | "timeout" | "retries") => {}
            ("action", "limit") if text == "-1" => {
                set_meta(table, OptionTable::Device, &[(name, &MAX_CALLS.to_string())])?
            }
            ("delay", "base") => set_delay(table, pair)?,
            ("reboot", "timeout") => set_meta(table, OptionTable::Device, &[*pair])?,
            ("off", "timeout") if !has("pcmk_reboot_timeout") => {
                set_meta(table, OptionTable::Device, &[("timeout", text)])?
            }
            (action, option @ ("action" | "timeout" | "retries"))
                if DeviceAction::ALL.iter().any(|it| it.as_str() == action) =>
            {
                // A reboot can consist of `off` and `on`, and `status` is called instead of `monitor`.
                let others: &[&str] = match (action, option) {
                    ("reboot", "retries") => &["off", "on"],
                    ("monitor", "timeout" | "retries") => &["status"],
                    _ => &[],
                };
                let others = others.iter().filter(|it| !has(&format!("{PACEMAKER_PREFIX}{it}_{option}")));
                others.chain([&action]).try_for_each(|action| set_action(table, action, option, text))?;
            }
            _ => set_meta(table, OptionTable::Device, &[*pair])?,
        }
    }
    // The maximum of Pacemaker includes the fixed delay.
    let length = |option: &str| parse_duration(table.get(option)?.as_str()?).ok();
    if let Some((most, base)) = length("random-delay").zip(length("delay")).filter(|_| has("pcmk_delay_max")) {
        set_value(table, "random-delay", Value::from(format_duration(most.saturating_sub(base))));
    }
    Ok(())
}

/// Sets one delay for all nodes (`5s`), or one for each node (`n1:5s;n2:0`).
fn set_delay(table: &mut dyn TableLike, pair: &Pair<'_>) -> Result {
    let mut delays = InlineTable::new();
    for (node, delay) in parse_plugs(pair).into_iter().filter(|_| pair.1.contains([':', '='])) {
        delays.insert(node, parse_value(&OptionTable::Device.parse_option(pair.0, delay.unwrap_or_default())?.value));
    }
    if delays.is_empty() {
        return set_meta(table, OptionTable::Device, &[*pair]);
    }
    set_value(table, "delay", delays.into());
    Ok(())
}

/// Sets or deletes `pcmk_ACTION_OPTION` in the list `actions`.
fn set_action(table: &mut dyn TableLike, action: &str, option: &str, text: &str) -> Result {
    let key = if option == "action" { "call" } else { option };
    let value = match option {
        _ if text.is_empty() => None,
        "timeout" => Some(parse_value(&OptionTable::Device.parse_option(option, text)?.value)),
        // The number in Pacemaker includes the first attempt. The checks of the file report other texts.
        "retries" => Some(text.parse::<u32>().map_or(text.into(), |calls| i64::from(calls.saturating_sub(1)).into())),
        _ => Some(text.into()),
    };
    let row = rows_mut(table.get_mut("actions"))
        .into_iter()
        .find(|row| row.get("name").and_then(Item::as_str) == Some(action));
    match (row, value) {
        (Some(row), Some(value)) => set_value(row, key, value),
        (Some(row), None) => drop(row.remove(key)),
        (None, Some(value)) => add_row(table, "actions", table_of([("name", action.into()), (key, value)])),
        (None, None) => {}
    }
    Ok(())
}

/// Parses a list of nodes, with their plugs if given: `n1,n2`, `n1:1;n2:2`. In `pcmk_host_map`, a node can have several
/// plugs: `n1:1,2;n2:3`.
fn parse_plugs<'w>(&(name, text): &Pair<'w>) -> Vec<(&'w str, Option<&'w str>)> {
    let entries = text.split([';', ' ']).flat_map(|part| {
        let is_one_node = name == "pcmk_host_map" && part.matches([':', '=']).count() == 1;
        part.split(move |it| it == ',' && !is_one_node).filter(|entry| !entry.is_empty())
    });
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
