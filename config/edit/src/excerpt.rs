//! Excerpts of the cluster file, as written there.

use crate::document::Editor;
use crate::error::Result;
use crate::name::RESOURCE_SECTIONS;
use config::OptionTable;
use toml_edit::{Item, TableLike};

/// Part of the cluster file that can be shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FilePart {
    /// Resources, groups, clones and templates.
    Resources,
    /// Fence devices, and levels for several nodes at once.
    Fencing,
    /// Cluster-wide options: `[properties]`.
    Properties,
    /// Defaults of resources and operations: `[defaults]`.
    Defaults,
    /// Named lists of resources: `[tags]`.
    Tags,
    /// Alerts: `[alerts]`.
    Alerts,
}

impl FilePart {
    fn sections(self) -> &'static [&'static str] {
        match self {
            FilePart::Resources => &["resources", "groups", "clones", "templates"],
            FilePart::Fencing => &["fencing", "fencing-level"],
            FilePart::Properties => &["properties"],
            FilePart::Defaults => &["defaults"],
            FilePart::Tags => &["tags"],
            FilePart::Alerts => &["alerts"],
        }
    }
}

impl Editor {
    /// Returns the fencing levels in the tables of nodes, as TOML comments.
    fn describe_levels(&self) -> String {
        let mut words = String::new();
        for node in self.names("nodes") {
            let levels = self.levels(&node).into_iter().enumerate();
            let levels: Vec<String> =
                levels.map(|(at, devices)| format!("level {} {}", at + 1, devices.join(" and "))).collect();
            if !levels.is_empty() {
                words.push_str(&format!("\n# {node}: {}", levels.join(", ")));
            }
        }
        words
    }

    /// Returns a part of the file. If names are given, returns only their tables, with the members of groups and the
    /// cloned resources.
    ///
    /// # Errors
    /// Fails if a name is unknown.
    pub fn show(&self, part: FilePart, names: &[String]) -> Result<String> {
        let sections = part.sections();
        let mut wanted: Vec<String> = Vec::new();
        for name in names {
            if part == FilePart::Properties {
                wanted.push(OptionTable::Properties.option_name(name)?.to_owned());
                continue;
            }
            if !sections.iter().any(|section| self.names(section).contains(name)) {
                let what = match part {
                    FilePart::Fencing => "fence device",
                    FilePart::Alerts => "alert",
                    FilePart::Tags => "tag",
                    FilePart::Properties | FilePart::Defaults => "option",
                    FilePart::Resources => "resource",
                };
                return Err(self.unknown_name(what, name, sections));
            }
            wanted.push(name.clone());
            let clone = self.table("clones", name);
            let inner = clone.and_then(|clone| clone.get("resource")).and_then(Item::as_str).map(str::to_owned);
            wanted.extend(self.group_members(inner.as_deref().unwrap_or(name)));
            wanted.extend(inner);
        }
        let mut excerpt = self.clone();
        let root = excerpt.root_mut();
        root.retain(|section, _| sections.contains(&section));
        if !names.is_empty() {
            for section in sections.iter().chain(&RESOURCE_SECTIONS) {
                let Some(tables) = root.get_mut(section).and_then(Item::as_table_like_mut) else { continue };
                let others: Vec<String> =
                    tables.iter().map(|(name, _)| name.to_owned()).filter(|name| !wanted.contains(name)).collect();
                others.iter().for_each(|name| drop(TableLike::remove(tables, name)));
            }
        }
        root.retain(|_, item| item.as_table_like().is_none_or(|table| !table.is_empty()));
        excerpt.clear_trailing();
        let mut shown = excerpt.to_string().trim().to_owned();
        if part == FilePart::Fencing && names.is_empty() {
            shown.push_str(&self.describe_levels());
        }
        Ok(shown)
    }
}
