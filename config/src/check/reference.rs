//! Checks that referenced nodes, resources, groups, templates and fence devices exist.

use super::Check;
use crate::id::{DeviceId, NodeId, ResourceId};
use crate::nearest::nearest_name;
use crate::option::ReferenceKind;
use crate::position::{ConfigPart, NameReference};
use std::collections::BTreeSet;
use std::ops::Range;

impl Check<'_, '_, '_> {
    /// Checks that every reference resolves.
    pub(super) fn check_references(&mut self) {
        let config = self.config;
        for used in &self.spots.used {
            self.check_used_name(used);
        }
        for (group, members) in &self.spots.groups {
            for (at, member) in members.iter().enumerate() {
                let span = self.spots.position(&ConfigPart::Member(group.clone(), at));
                self.check_member(group, member, &span);
            }
        }
        for device in config.devices.values() {
            for node in device.plugs.keys() {
                let span = self.spots.position(&ConfigPart::Covered(device.name.clone(), node.clone()));
                self.check_node(node, &span);
            }
        }
        self.check_level_devices();
    }

    /// Checks a name that an option refers to.
    fn check_used_name(&mut self, used: &NameReference) {
        let NameReference { noun, name, span, named_by } = used;
        let wrong = |what: &str, error| format!("{name:?} is not a valid {what} name: {error}");
        match (noun, *named_by) {
            // `check_member` checks the members of groups.
            (ReferenceKind::Resource, ("[groups.NAME]", "members")) => {}
            (ReferenceKind::Resource, (_, "template")) => self.check_template(name, span),
            (ReferenceKind::Resource, _) => match ResourceId::new(name) {
                Ok(id) => self.check_resource(&id, span),
                Err(error) => self.report.error(span.clone(), wrong("resource", error), None),
            },
            (ReferenceKind::Node, _) => match NodeId::new(name) {
                Ok(id) => self.check_node(&id, span),
                Err(error) => self.report.error(span.clone(), wrong("node", error), None),
            },
        }
    }

    fn check_template(&mut self, name: &str, span: &Range<usize>) {
        let templates = &self.config.written.templates;
        if !templates.iter().any(|template| template.id == name) {
            let hint =
                self.suggest_name(name, templates.iter().map(|template| template.id.as_str()), "[templates.NAME]");
            self.report.error(span.clone(), format!("there is no template `{name}`"), hint);
        }
    }

    fn check_level_devices(&mut self) {
        for (node, levels) in &self.config.levels {
            for (at, level) in levels.iter().enumerate() {
                for (place, device) in level.devices.iter().enumerate() {
                    // Levels derived from the devices have no position in the file, and their devices exist.
                    if let Some(span) = self.spots.find_position(&ConfigPart::LevelDevice(node.clone(), at, place)) {
                        self.check_level_device(node, device, &span);
                    }
                }
            }
        }
    }

    fn check_level_device(&mut self, node: &NodeId, device: &DeviceId, span: &Range<usize>) {
        match self.config.devices.get(device) {
            None => {
                let names = self.config.devices.keys().map(DeviceId::as_str);
                let hint = self.suggest_name(device.as_str(), names, "[fencing.NAME]");
                self.report.error(span.clone(), format!("there is no fence device `{device}`"), hint);
            }
            Some(found) if !found.plugs.contains_key(node) => {
                let message = format!("the fence device `{device}` does not list the node `{node}`");
                let hint = format!("add `{node}` to `nodes` of [fencing.{device}]");
                self.report.error(span.clone(), message, Some(hint));
            }
            Some(_) => {}
        }
    }

    fn check_node(&mut self, node: &NodeId, span: &Range<usize>) {
        if !self.config.nodes.contains_key(node) && !self.nodes.contains(node.as_str()) {
            let hint = self.suggest_name(node.as_str(), self.config.nodes.keys().map(NodeId::as_str), "[nodes.NAME]");
            self.report.error(span.clone(), format!("there is no node `{node}`"), hint);
        }
    }

    fn check_resource(&mut self, id: &ResourceId, span: &Range<usize>) {
        if self.names.contains(id.as_str()) || self.spots.groups.contains_key(id) {
            return;
        }
        let names = self.config.resource_order.iter().map(ResourceId::as_str);
        let names: Vec<&str> =
            if self.report.is_full() { Vec::new() } else { names.chain(self.names.iter().copied()).collect() };
        let hint = self.suggest_name(id.as_str(), names.into_iter(), "[resources.NAME]");
        self.report.error(span.clone(), format!("there is no resource or group `{id}`"), hint);
    }

    fn check_member(&mut self, group: &ResourceId, member: &ResourceId, span: &Range<usize>) {
        if self.config.resources.contains_key(member) {
            return;
        }
        if member == group {
            return self.report.error(span.clone(), format!("the group `{group}` is a member of itself"), None);
        }
        if self.spots.groups.contains_key(member) {
            let message = format!("`{member}` is a group, but members must be resources");
            let hint = format!("list its members instead, or use `with` and `after` in [groups.{group}]");
            return self.report.error(span.clone(), message, Some(hint));
        }
        let hint = self.suggest_name(
            member.as_str(),
            self.config.resources.keys().map(ResourceId::as_str),
            "[resources.NAME]",
        );
        self.report.error(span.clone(), format!("there is no resource `{member}`"), hint);
    }

    /// Returns a hint: the most similar name, all names if there are few, or the table that defines them.
    pub(super) fn suggest_name<'n>(
        &self,
        text: &str,
        names: impl Iterator<Item = &'n str>,
        header: &str,
    ) -> Option<String> {
        const FEW: usize = 8;
        if self.report.is_full() {
            return None;
        }
        let mut seen = BTreeSet::new();
        let names: Vec<&str> = names.filter(|name| seen.insert(*name)).take(1000).collect();
        Some(match nearest_name(text, names.iter().copied()) {
            Some(name) => format!("did you mean `{name}`?"),
            None if (1..=FEW).contains(&names.len()) => format!("valid names: {}", names.join(", ")),
            None => format!("names are defined in {header}"),
        })
    }
}
