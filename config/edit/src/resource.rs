//! Resources: `[resources.NAME]`.

use crate::document::Editor;
use crate::error::{EditError, Result};
use crate::operation;
use crate::table::{free_value, parse_value, plain_text, set_pairs, set_value, table_of};
use crate::words::{CommandWords, Pair, ResourceArgs};
use config::OptionTable;
use toml_edit::{TableLike, Value};

/// Options that define a resource without an agent.
const AGENTLESS_OPTIONS: [&str; 8] = ["run", "start", "stop", "check", "user", "image", "engine", "monitor"];

/// Options of a container with replicas.
const REPLICA_OPTIONS: [&str; 8] = [
    "replicas",
    "replicas-per-node",
    "promoted-max",
    "max-unavailable",
    "min-healthy-time",
    "on-roll-out-failure",
    "address",
    "spread",
];

const CREATE_USAGE: &str = "resource create NAME AGENT [NAME=VALUE ...] [op OPERATION NAME=VALUE ...] [meta NAME=VALUE ...] \
                      [clone|promotable [NAME=VALUE ...]] [group NAME]";
const UPDATE_USAGE: &str = "resource update NAME [NAME=VALUE ...] [op OPERATION NAME=VALUE ...] [meta NAME=VALUE ...]";
const META_USAGE: &str = "resource meta NAME NAME=VALUE ...";
const UTILIZATION_USAGE: &str = "resource utilization NAME NAME=VALUE ...";

/// Returns `true` if an option of a resource without an agent belongs to its own table, and not to `params`.
fn is_own_option(option: &str, has_image: bool) -> bool {
    AGENTLESS_OPTIONS.contains(&option) || has_image && REPLICA_OPTIONS.contains(&option)
}

/// Returns `true` for a unit. It has no parameters, whereas an OCF agent may have one with the name `check`.
fn is_unit(agent: Option<&str>) -> bool {
    agent.is_some_and(|it| it.starts_with("systemd:"))
}

/// Returns the value of such an option. A command stays a text, even if it is `true`.
fn own_value(option: &str, text: &str) -> Value {
    if REPLICA_OPTIONS.contains(&option) { free_value(text) } else { Value::from(text) }
}

/// Returns `true` for an option that has an effect only in a clone. `ordered` is also an option of groups.
fn is_clone_option(name: &str) -> bool {
    name != "ordered" && OptionTable::Meta.option_name(name).is_err() && OptionTable::Clone.option_name(name).is_ok()
}

/// Returns `true` for a meta attribute that only agents can know, unless it looks like a typing mistake.
fn is_free_meta(of: OptionTable, name: &str) -> bool {
    matches!(of, OptionTable::Meta | OptionTable::Clone) && of.option_name(name).is_err_and(|error| !error.is_misspelt)
}

/// Sets meta attributes. An empty value deletes an attribute.
pub(crate) fn set_meta(table: &mut dyn TableLike, of: OptionTable, pairs: &[Pair<'_>]) -> Result {
    for (name, text) in pairs {
        if of == OptionTable::Meta && is_clone_option(name) {
            return Err(EditError::new(format!("cannot set {name} here: it is an option of clones"))
                .hint(format!("set it on the clone: paceline resource meta CLONE {name}={text}")));
        } else if is_free_meta(of, name) {
            set_pairs(table, "meta", [(*name, *text)]);
        } else if text.is_empty() {
            table.remove(of.option_name(name)?);
        } else {
            let option = of.parse_option(name, text)?;
            set_value(table, option.name, parse_value(&option.value));
        }
    }
    Ok(())
}

impl Editor {
    /// Applies `resource create NAME AGENT ...` to the file.
    pub(crate) fn create_resource(&mut self, words: &[String]) -> Result {
        let mut words = CommandWords::new(words, CREATE_USAGE);
        let name = words.take_name("a name for the resource")?;
        self.check_new_name(name)?;
        let agent = words.peek().filter(|word| !word.contains('='));
        if agent.is_some() {
            words.take();
        }
        if let Some(device) = agent.and_then(|agent| agent.strip_prefix("stonith:")) {
            let hint = format!("use: paceline fencing create {name} {device} ...");
            return Err(EditError::new(format!("{device} is a fence agent, not a resource agent")).hint(hint));
        }
        let mut read = ResourceArgs::parse(&mut words)?;
        if let Some(clone) = &mut read.clone {
            clone.options.extend(read.meta.extract_if(.., |(name, _)| is_clone_option(name) || *name == "ordered"));
        }
        if let Some((name, _)) = read.params.iter().find(|(_, text)| text.is_empty()) {
            return Err(EditError::new(format!("parameter {name} has no value")));
        }
        let has_image = read.params.iter().any(|(option, _)| *option == "image");
        let mut table = table_of(agent.map(|agent| ("agent", Value::from(agent))));
        if agent.is_some() {
            let (own, params): (Vec<_>, Vec<_>) =
                read.params.iter().copied().partition(|(option, _)| *option == "check" && is_unit(agent));
            own.into_iter().for_each(|(option, text)| set_value(&mut table, option, Value::from(text)));
            set_pairs(&mut table, "params", params);
        } else if let Some((option, _)) = read.params.iter().find(|(option, _)| !is_own_option(option, has_image)) {
            return Err(words.usage_error(format!("unknown option {option}: {name} has no agent")));
        } else {
            table = table_of(read.params.iter().map(|(option, text)| (*option, own_value(option, text))));
        }
        for (operation, pairs) in &read.operations {
            operation::add(&mut table, operation, pairs)?;
        }
        set_meta(&mut table, OptionTable::Meta, &read.meta)?;
        self.add_table("resources", name, table)?;
        if let Some((group, neighbour)) = read.group {
            self.add_members(group, &[name], neighbour)?;
        }
        if let Some(clone) = &read.clone {
            self.add_clone(name, clone)?;
        }
        Ok(())
    }

    /// `resource update NAME ...`: changes the given options. An empty value deletes an option.
    pub(crate) fn update_resource(&mut self, words: &[String]) -> Result {
        let mut words = CommandWords::new(words, UPDATE_USAGE);
        let name = words.take_name("a resource")?;
        let section = self.find_resource(name)?;
        let read = ResourceArgs::parse(&mut words)?;
        if read.clone.is_some() || read.group.is_some() {
            return Err(EditError::new("an update cannot change clones or groups")
                .hint(format!("use: paceline resource clone {name}, or paceline resource group add GROUP {name}")));
        }
        let of = if section == "clones" { OptionTable::Clone } else { OptionTable::Meta };
        if section == "clones" && read.meta.is_empty() && read.operations.is_empty() {
            // Options of a clone are meta attributes, even without the word `meta`.
            return set_meta(self.resource_mut(name)?, of, &read.params);
        }
        let table = self.resource_mut(name)?;
        if section != "resources" && !(read.params.is_empty() && read.operations.is_empty()) {
            let message = format!("cannot set parameters or operations: {name} has no agent");
            return Err(EditError::new(message).hint("update its resources instead"));
        }
        let has_image = table.contains_key("image");
        let is_built_in = table.get("agent").and_then(|it| config::BuiltIn::named(it.as_str()?)).is_some();
        let has_own_check = table.contains_key("check") || is_unit(table.get("agent").and_then(|it| it.as_str()));
        let (own, params): (Vec<&Pair<'_>>, Vec<_>) =
            read.params.iter().partition(|(option, _)| match table.contains_key("agent") {
                true if *option == "check" && (has_image || has_own_check) => true,
                true if is_built_in => matches!(*option, "replicas" | "address"),
                // Other names may be parameters of the agent in the image.
                true => has_image && matches!(*option, "image" | "replicas"),
                false => is_own_option(option, has_image),
            });
        // No agent would refuse these names, and no shell variable can have them.
        let is_option =
            |name: &str| name == "on-fail" || name.contains('-') && OptionTable::Meta.option_name(name).is_ok();
        if let Some((option, text)) = params.iter().find(|(it, _)| !table.contains_key("agent") && is_option(it)) {
            let place = if *option == "on-fail" { "op monitor" } else { "meta" };
            return Err(EditError::new(format!("{option} is an option of the cluster, not a parameter"))
                .hint(format!("use: paceline resource update {name} {place} {option}={text}")));
        }
        for (option, text) in own {
            match *text {
                "" => drop(table.remove(option)),
                text => drop(table.insert(option, toml_edit::value(own_value(option, text)))),
            }
        }
        set_pairs(table, "params", params.into_iter().copied());
        for (operation, pairs) in &read.operations {
            operation::update(table, operation, pairs)?;
        }
        set_meta(table, of, &read.meta)
    }

    /// `resource delete NAME ...`: also deletes members, clones and constraints.
    pub(crate) fn delete_resources(&mut self, names: &[String]) -> Result {
        for name in names {
            self.find_resource(name)?;
        }
        for name in names {
            // The resource may have been deleted together with a previous one.
            let Some(section) = self.section_of(name) else { continue };
            match section {
                "groups" => {
                    let members = self.group_members(name);
                    self.delete_with_references(name);
                    members.iter().for_each(|member| self.delete_with_references(member));
                }
                "clones" => {
                    let inner = self.table("clones", name).and_then(|clone| clone.get("resource"));
                    let inner = inner.and_then(|inner| inner.as_str()).map(str::to_owned);
                    self.delete_with_references(name);
                    if let Some(inner) = inner.filter(|inner| self.section_of(inner).is_some()) {
                        self.delete_resources(&[inner])?;
                    }
                }
                _ => self.delete_with_references(name),
            }
        }
        Ok(())
    }

    /// Applies `resource meta NAME NAME=VALUE ...` to the file.
    pub(crate) fn set_resource_meta(&mut self, words: &[String]) -> Result {
        let mut words = CommandWords::new(words, META_USAGE);
        let name = words.take_name("a resource")?;
        words.take_word("meta");
        let pairs = words.take_pairs();
        words.expect_end()?;
        let of = if self.find_resource(name)? == "clones" { OptionTable::Clone } else { OptionTable::Meta };
        words.expect_any(&pairs, "no attribute given")?;
        set_meta(self.resource_mut(name)?, of, &pairs)
    }

    /// `resource enable NAME`: enables a resource together with its clone, or a clone together with its resource.
    pub(crate) fn enable_resource(&mut self, name: &str) -> Result {
        let inner = self.table("clones", name).and_then(|clone| clone.get("resource")).map(plain_text);
        for name in [name.to_owned()].into_iter().chain(inner).chain(self.clone_of(name)) {
            self.resource_mut(&name)?.remove("target-role");
        }
        Ok(())
    }

    /// Applies `resource manage|unmanage NAME ...` to the file.
    pub(crate) fn set_managed(&mut self, names: &[String], managed: bool) -> Result {
        for name in names {
            let table = self.resource_mut(name)?;
            if managed {
                table.remove("managed");
                table.remove("maintenance");
            } else {
                set_value(table, "managed", Value::from(false));
            }
        }
        Ok(())
    }

    /// Applies `resource utilization NAME NAME=VALUE ...` to the file.
    pub(crate) fn set_resource_utilization(&mut self, words: &[String]) -> Result {
        let mut words = CommandWords::new(words, UTILIZATION_USAGE);
        let name = words.take_name("a resource")?;
        let pairs = words.take_pairs();
        words.expect_end()?;
        words.expect_any(&pairs, "no capacity given")?;
        set_pairs(self.primitive_mut(name)?, "utilization", pairs);
        Ok(())
    }

    /// Returns the table of a resource, group or clone.
    pub(crate) fn resource_mut(&mut self, name: &str) -> Result<&mut dyn TableLike> {
        let section = self.find_resource(name)?;
        self.table_mut(section, name).ok_or_else(|| EditError::new(format!("{section}.{name} is not a table")))
    }

    /// Returns the table of a resource, but not of a group or clone.
    pub(crate) fn primitive_mut(&mut self, name: &str) -> Result<&mut dyn TableLike> {
        let section = self.find_resource(name)?;
        if section != "resources" {
            let message = format!("{name} has no agent: it is defined in section {section}");
            return Err(EditError::new(message).hint("name one of its resources"));
        }
        self.resource_mut(name)
    }
}
