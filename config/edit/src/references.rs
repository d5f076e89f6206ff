//! Deletes resources with all references to them, and renames references.

use crate::constraint::{CONSTRAINT_LISTS, resource_options};
use crate::document::Editor;
use crate::error::Result;
use crate::name::RESOURCE_SECTIONS;
use crate::table::{remove_row, remove_text, rows, rows_mut, set_value, text_list};
use crate::words::CommandWords;
use toml_edit::{Item, TableLike, Value};

/// Short forms of constraints that name another resource.
const SHORT_RELATIONS: [&str; 4] = ["with", "after", "wait-for", "with-promoted"];

impl Editor {
    /// Deletes a resource, group, clone or tag, and everything that requires it: its clone, its constraints,
    /// its jobs, and groups and tags that become empty.
    pub(crate) fn delete_with_references(&mut self, name: &str) {
        let mut gone = vec![name.to_owned()];
        while let Some(name) = gone.pop() {
            if let Some(section) = self.section_of(&name) {
                self.remove_table(section, &name);
            }
            gone.extend(self.clone_of(&name));
            if let Some(group) = self.group_of(&name)
                && let Some(table) = self.table_mut("groups", &group)
            {
                remove_text(table, "members", &name);
                if text_list(table.get("members")).is_empty() {
                    gone.push(group);
                }
            }
            for job in self.names("jobs") {
                if self.table("jobs", &job).is_some_and(|job| job.get("with").and_then(Item::as_str) == Some(&name)) {
                    self.remove_table("jobs", &job);
                }
            }
            gone.extend(self.remove_from_tags(&name));
            self.remove_from_constraints(&name);
        }
    }

    /// Removes a name from all tags. Returns the tags that are now empty.
    fn remove_from_tags(&mut self, name: &str) -> Vec<String> {
        let Some(tags) = self.root_mut().get_mut("tags").and_then(Item::as_table_like_mut) else { return Vec::new() };
        tags.remove(name);
        let names: Vec<String> = tags.iter().map(|(tag, _)| tag.to_owned()).collect();
        names.into_iter().filter(|tag| remove_text(tags, tag, name) && !tags.contains_key(tag)).collect()
    }

    fn remove_from_constraints(&mut self, name: &str) {
        for section in RESOURCE_SECTIONS {
            for owner in self.names(section) {
                if let Some(table) = self.table_mut(section, &owner) {
                    for key in SHORT_RELATIONS {
                        remove_text(table, key, name);
                    }
                }
            }
        }
        for list in CONSTRAINT_LISTS {
            for at in (0..self.rows(list).len()).rev() {
                if self.rows_mut(list).into_iter().nth(at).is_some_and(|row| remove_from_row(list, row, name)) {
                    self.remove_row(list, at);
                }
            }
        }
    }

    /// `resource rename OLD NEW`: renames a resource, group or clone, with all references to it.
    pub(crate) fn rename_resource(&mut self, words: &[String]) -> Result {
        let mut words = CommandWords::new(words, "resource rename OLD NEW");
        let (old, new) = (words.take_name("a resource")?, words.take_name("the new name of the resource")?);
        words.expect_end()?;
        let section = self.find_resource(old)?;
        self.check_new_name(new)?;
        if let Some(tables) = self.root_mut().get_mut(section).and_then(Item::as_table_like_mut)
            && let Some(table) = tables.remove(old)
        {
            tables.insert(new, table);
        }
        self.rename_in_constraints(old, new);
        for (section, option) in
            [("groups", "members"), ("clones", "resource"), ("jobs", "with"), ("nodes", "guest-of")]
        {
            for owner in self.names(section) {
                if let Some(table) = self.table_mut(section, &owner) {
                    rename_text(table, option, old, new);
                }
            }
        }
        Ok(())
    }

    /// Replaces the name of a resource in all constraints and tags.
    pub(crate) fn rename_in_constraints(&mut self, old: &str, new: &str) {
        for section in RESOURCE_SECTIONS {
            for owner in self.names(section) {
                let Some(table) = self.table_mut(section, &owner) else { continue };
                SHORT_RELATIONS.iter().for_each(|key| rename_text(table, key, old, new));
            }
        }
        for list in CONSTRAINT_LISTS {
            for row in self.rows_mut(list) {
                for end in resource_options(list) {
                    rename_text(row, end, old, new);
                }
                for set in rows_mut(row.get_mut("sets")) {
                    rename_text(set, "members", old, new);
                }
            }
        }
        for tag in self.names("tags") {
            if let Some(tags) = self.root_mut().get_mut("tags").and_then(Item::as_table_like_mut) {
                rename_text(tags, &tag, old, new);
            }
        }
    }
}

/// Removes a name from the sets of a constraint. Returns `true` if the constraint must be deleted.
fn remove_from_row(list: &str, row: &mut dyn TableLike, name: &str) -> bool {
    if resource_options(list).iter().any(|end| row.get(end).and_then(Item::as_str) == Some(name)) {
        return true;
    }
    if rows(row.get("sets")).is_empty() {
        return false;
    }
    for set in rows_mut(row.get_mut("sets")) {
        remove_text(set, "members", name);
    }
    let is_empty = |set: &dyn TableLike| !set.contains_key("members");
    let empty: Vec<usize> =
        rows(row.get("sets")).into_iter().enumerate().filter(|(_, set)| is_empty(*set)).map(|(at, _)| at).collect();
    for at in empty.into_iter().rev() {
        remove_row(row, "sets", at);
    }
    !row.contains_key("sets")
}

/// Replaces `old` with `new` in a text or list.
pub(crate) fn rename_text(table: &mut dyn TableLike, key: &str, old: &str, new: &str) {
    if table.get(key).and_then(Item::as_str) == Some(old) {
        set_value(table, key, Value::from(new));
    } else if let Some(list) = table.get_mut(key).and_then(Item::as_array_mut)
        && let Some(value) = list.iter_mut().find(|value| value.as_str() == Some(old))
    {
        let mut renamed = Value::from(new);
        *renamed.decor_mut() = value.decor().clone();
        *value = renamed;
    }
}
