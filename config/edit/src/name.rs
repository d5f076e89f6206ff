//! Looks up names from the command line in the cluster file.

use crate::document::Editor;
use crate::error::{EditError, Result};
use crate::table::text_list;
use config::{ResourceId, nearest_name};
use toml_edit::{Item, TableLike};

/// Sections that define resources of any kind. Their tables can contain constraint options such as `after`.
pub(crate) const RESOURCE_SECTIONS: [&str; 3] = ["resources", "groups", "clones"];

/// Maximum number of names listed in a hint.
const MAX_NAMES: usize = 8;

impl Editor {
    /// Returns the section that defines this resource, group or clone.
    pub(crate) fn section_of(&self, name: &str) -> Option<&'static str> {
        RESOURCE_SECTIONS.into_iter().find(|section| self.table(section, name).is_some())
    }

    /// Returns the section that defines a resource, or an error that suggests the nearest name.
    pub(crate) fn find_resource(&self, name: &str) -> Result<&'static str> {
        self.section_of(name).ok_or_else(|| self.unknown_name("resource", name, &RESOURCE_SECTIONS))
    }

    /// Returns the table of an object, or an error that suggests the nearest name. `what` is the kind of object.
    pub(crate) fn find_table(&self, what: &str, section: &str, name: &str) -> Result<&dyn TableLike> {
        self.table(section, name).ok_or_else(|| self.unknown_name(what, name, &[section]))
    }

    /// Checks the name of a resource, template or tag in a constraint. Returns the clone's name if it is cloned.
    pub(crate) fn constraint_name(&self, name: &str) -> Result<String> {
        let others = ["templates", "tags"];
        let is_other = others.iter().any(|section| self.names(section).iter().any(|other| other == name));
        if self.section_of(name).is_none() && !is_other {
            let all: Vec<&str> = RESOURCE_SECTIONS.into_iter().chain(others).collect();
            return Err(self.unknown_name("resource", name, &all));
        }
        Ok(self.clone_of(name).unwrap_or_else(|| name.to_owned()))
    }

    /// Returns an error that suggests the nearest name if there is no such node.
    pub(crate) fn find_node(&self, name: &str) -> Result {
        if self.names("nodes").iter().any(|node| node == name) {
            return Ok(());
        }
        Err(self.unknown_name("node", name, &["nodes"]))
    }

    /// Returns the error for an unknown name, with similar or existing names as a hint.
    pub(crate) fn unknown_name(&self, what: &str, name: &str, sections: &[&str]) -> EditError {
        let names: Vec<String> = sections.iter().flat_map(|section| self.names(section)).collect();
        let error = EditError::new(format!("there is no {what} {name}"));
        match nearest_name(name, names.iter().map(String::as_str)) {
            Some(meant) => error.hint(format!("did you mean {meant}?")),
            None if names.is_empty() => error.hint(format!("the cluster file has no {what} yet")),
            None if names.len() <= MAX_NAMES => error.hint(format!("existing names: {}", names.join(", "))),
            None => error.hint("to list all names: paceline config show"),
        }
    }

    /// Returns an error if a name for a new resource is invalid or in use.
    pub(crate) fn check_new_name(&self, name: &str) -> Result {
        ResourceId::new(name)
            .map_err(|error| EditError::new(format!("{name:?} is not a valid resource name: {error}")))?;
        match self.section_of(name) {
            Some(section) => {
                let what = section.trim_end_matches('s');
                let hint = format!("to change it: paceline resource update {name} ...");
                Err(EditError::new(format!("{what} {name} already exists")).hint(hint))
            }
            None => Ok(()),
        }
    }

    /// Returns the group that contains a resource.
    pub(crate) fn group_of(&self, resource: &str) -> Option<String> {
        let has = |group: &String| self.group_members(group).iter().any(|member| member == resource);
        self.names("groups").into_iter().find(has)
    }

    /// Returns the members of a group.
    pub(crate) fn group_members(&self, group: &str) -> Vec<String> {
        text_list(self.table("groups", group).and_then(|table| table.get("members")))
    }

    /// Returns the members of a tag.
    pub(crate) fn tag_members(&self, tag: &str) -> Vec<String> {
        text_list(self.root().get("tags").and_then(|tags| tags.get(tag)))
    }

    /// Returns the clone of a resource or group.
    pub(crate) fn clone_of(&self, name: &str) -> Option<String> {
        let of = |clone: &String| self.table("clones", clone)?.get("resource").and_then(Item::as_str);
        self.names("clones").into_iter().find(|clone| of(clone) == Some(name))
    }
}
