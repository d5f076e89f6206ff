//! Groups: `[groups.NAME]`.

use crate::document::Editor;
use crate::error::{EditError, Result};
use crate::table::{insert_text, remove_text, table_of};
use crate::words::{CommandWords, GroupPosition};
use toml_edit::{Array, Value};

const ADD_USAGE: &str = "resource group add GROUP RESOURCE ... [before|after RESOURCE]";
const DELETE_USAGE: &str = "resource group delete GROUP [RESOURCE ...]";

impl Editor {
    /// Applies `resource group add GROUP RESOURCE ...` to the file.
    pub(crate) fn add_to_group(&mut self, words: &[String]) -> Result {
        let mut words = CommandWords::new(words, ADD_USAGE);
        let group = words.take_name("the name of a group")?;
        let members = words.take_names_until(&["before", "after"]);
        let neighbour = match words.take() {
            Some("before") => Some(GroupPosition::Before(words.take_name("a member of the group")?)),
            Some("after") => Some(GroupPosition::After(words.take_name("a member of the group")?)),
            Some(word) => return Err(words.usage_error(format!("unexpected argument: {word:?}"))),
            None => None,
        };
        words.expect_end()?;
        words.expect_any(&members, "no resource given")?;
        self.add_members(group, &members, neighbour)
    }

    /// Adds resources to a group, which is created if it does not exist. They are removed from their previous groups.
    pub(crate) fn add_members(
        &mut self,
        group: &str,
        members: &[&str],
        neighbour: Option<GroupPosition<'_>>,
    ) -> Result {
        for member in members {
            self.check_member(member)?;
        }
        if self.table("groups", group).is_none() {
            self.check_new_name(group)?;
        }
        let at = match neighbour {
            Some(GroupPosition::Before(other) | GroupPosition::After(other)) if members.contains(&other) => {
                return Err(EditError::new(format!("cannot add {other} before or after itself")));
            }
            Some(GroupPosition::Before(other) | GroupPosition::After(other))
                if !self.group_members(group).iter().any(|member| member == other) =>
            {
                return Err(EditError::new(format!("{other} is not a member of group {group}"))
                    .hint(format!("its members: {}", self.group_members(group).join(", "))));
            }
            other => other,
        };
        for member in members {
            if let Some(old) = self.group_of(member).filter(|old| old != group) {
                self.remove_member(&old, member);
            } else if let Some(table) = self.table_mut("groups", group) {
                let is_alone = table.get("members").and_then(|list| list.as_array()).is_none_or(|list| list.len() < 2);
                if !is_alone {
                    remove_text(table, "members", member);
                }
            }
        }
        if self.table("groups", group).is_none() {
            let list: Array = members.iter().copied().collect();
            return self.add_table("groups", group, table_of([("members", Value::Array(list))]));
        }
        let present = self.group_members(group);
        let place = |name: &str| present.iter().position(|member| member == name);
        let mut at = match at {
            Some(GroupPosition::Before(other)) => place(other),
            Some(GroupPosition::After(other)) => place(other).map(|at| at + 1),
            None => None,
        };
        if let Some(table) = self.table_mut("groups", group) {
            for member in members.iter().filter(|member| place(member).is_none()) {
                insert_text(table, "members", at, member);
                at = at.map(|at| at + 1);
            }
        }
        Ok(())
    }

    /// Returns an error unless this is a resource that is not cloned: only these can be members.
    fn check_member(&self, member: &str) -> Result {
        let section = self.find_resource(member)?;
        if section != "resources" {
            let message = format!("cannot add {member} to a group: it is defined in {section}, not in resources");
            return Err(EditError::new(message)
                .hint("to keep it with the group: paceline constraint colocation add RESOURCE with GROUP; paceline constraint \
                     order GROUP then RESOURCE"));
        }
        match self.clone_of(member) {
            Some(clone) => Err(EditError::new(format!("cannot add {member} to a group: it is cloned by {clone}"))
                .hint(format!("first run: paceline resource unclone {member}"))),
            None => Ok(()),
        }
    }

    /// `resource group delete GROUP [RESOURCE ...]`: removes the resources from the group, or deletes the group.
    pub(crate) fn remove_from_group(&mut self, words: &[String]) -> Result {
        let mut words = CommandWords::new(words, DELETE_USAGE);
        let group = words.take_name("a group")?;
        let members = words.take_names();
        words.expect_end()?;
        self.find_table("group", "groups", group)?;
        let present = self.group_members(group);
        if let Some(stranger) = members.iter().find(|name| !present.iter().any(|member| member == *name)) {
            return Err(EditError::new(format!("{stranger} is not a member of group {group}"))
                .hint(format!("its members: {}", present.join(", "))));
        }
        if members.is_empty() {
            self.delete_with_references(group);
        }
        members.iter().for_each(|member| self.remove_member(group, member));
        Ok(())
    }

    /// Removes a resource from a group. A group that becomes empty is deleted, with its constraints.
    pub(crate) fn remove_member(&mut self, group: &str, member: &str) {
        if let Some(table) = self.table_mut("groups", group) {
            remove_text(table, "members", member);
        }
        if self.group_members(group).is_empty() {
            self.delete_with_references(group);
        }
    }
}
