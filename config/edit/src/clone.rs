//! Clones: `[clones.NAME]`.

use crate::document::Editor;
use crate::error::{EditError, Result};
use crate::resource::set_meta;
use crate::table::{set_value, table_of};
use crate::words::{CloneArgs, CommandWords, parse_clone};
use config::OptionTable;
use toml_edit::{Item, Value};

const CLONE_USAGE: &str = "resource clone RESOURCE [NAME] [NAME=VALUE ...]";

/// Constraint options that a resource's own table can contain.
const CONSTRAINT_OPTIONS: [&str; 6] = ["prefer", "avoid", "after", "wait-for", "with", "with-promoted"];

impl Editor {
    /// Applies `resource clone|promotable RESOURCE [NAME] [NAME=VALUE ...]` to the file.
    pub(crate) fn clone_resource(&mut self, words: &[String], promotable: bool) -> Result {
        let mut words = CommandWords::new(words, CLONE_USAGE);
        let resource = words.take_name("a resource or group")?;
        let read = parse_clone(&mut words, promotable);
        words.expect_end()?;
        self.add_clone(resource, &read)
    }

    /// Clones a resource or group. The clone's default name is `NAME-clone`.
    pub(crate) fn add_clone(&mut self, resource: &str, read: &CloneArgs<'_>) -> Result {
        let section = self.find_resource(resource)?;
        if !matches!(section, "resources" | "groups") {
            return Err(EditError::new(format!("cannot clone {resource}: it is defined in section {section}")));
        }
        if let Some(clone) = self.clone_of(resource) {
            return Err(EditError::new(format!("{resource} is already cloned by {clone}"))
                .hint(format!("to change it: paceline resource update {clone} NAME=VALUE")));
        }
        if let Some(group) = self.group_of(resource) {
            return Err(EditError::new(format!("cannot clone {resource} alone: it is a member of group {group}"))
                .hint(format!("clone the group, or first run: paceline resource group delete {group} {resource}")));
        }
        let name = read.name.map_or_else(|| format!("{resource}-clone"), str::to_owned);
        self.check_new_name(&name)?;
        let mut table = table_of([("resource", Value::from(resource))]);
        if read.promotable {
            set_value(&mut table, "promotable", Value::from(true));
        }
        set_meta(&mut table, OptionTable::Clone, &read.options)?;
        self.add_table("clones", &name, table)
    }

    /// `resource unclone NAME`: deletes the clone, and moves its constraints to the cloned resource.
    pub(crate) fn unclone_resource(&mut self, name: &str) -> Result {
        self.find_resource(name)?;
        let clone = if self.table("clones", name).is_some() { Some(name.to_owned()) } else { self.clone_of(name) };
        let Some(clone) = clone else {
            return Err(EditError::new(format!("{name} is not cloned")));
        };
        let Some(table) = self.table("clones", &clone) else { return Ok(()) };
        let Some(resource) = table.get("resource").and_then(Item::as_str).map(str::to_owned) else { return Ok(()) };
        let short: Vec<(&str, Item)> =
            CONSTRAINT_OPTIONS.iter().filter_map(|key| Some((*key, table.get(key)?.clone()))).collect();
        let inner = self.resource_mut(&resource)?;
        for (key, item) in short {
            if inner.contains_key(key) {
                let hint = format!("delete `{key}` from one of the two tables first");
                let message = format!("cannot remove clone {clone}: both it and {resource} have `{key}`");
                return Err(EditError::new(message).hint(hint));
            }
            inner.insert(key, item);
        }
        self.rename_in_constraints(&clone, &resource);
        self.remove_table("clones", &clone);
        Ok(())
    }
}
