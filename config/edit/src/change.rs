//! Changes that commands can make, as data, so that a change can be repeated if the file was changed in the meantime.

use crate::document::Editor;
use crate::error::Result;
use crate::property::DefaultsKind;

/// Words of a command after its name, as typed.
type Arguments = Vec<String>;

/// Change to a cluster file. Each variant names the command that requests it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FileChange {
    /// Requested by `resource create`.
    CreateResource(Arguments),
    /// Requested by `resource update`.
    UpdateResource(Arguments),
    /// Requested by `resource delete`.
    DeleteResources(Arguments),
    /// Requested by `resource rename OLD NEW`.
    RenameResource(Arguments),
    /// Requested by `resource meta`.
    SetMeta(Arguments),
    /// Requested by `resource utilization`.
    SetUtilization(Arguments),
    /// Requested by `resource enable` for a file.
    Enable(Arguments),
    /// Requested by `resource disable`.
    Disable(Arguments),
    /// Requested by `resource manage`.
    Manage(Arguments),
    /// Requested by `resource unmanage`.
    Unmanage(Arguments),
    /// Requested by `resource op add`.
    AddOperation(Arguments),
    /// Requested by `resource op delete`.
    DeleteOperation(Arguments),
    /// Requested by `resource op defaults update`.
    SetOperationDefaults(Arguments),
    /// Requested by `resource defaults update`.
    SetResourceDefaults(Arguments),
    /// Requested by `resource defaults set` and `resource op defaults set`.
    ChangeDefaultSet(DefaultsKind, Arguments),
    /// Requested by `resource group add`.
    AddToGroup(Arguments),
    /// Requested by `resource group delete`.
    RemoveFromGroup(Arguments),
    /// Requested by `resource clone`.
    Clone(Arguments),
    /// Requested by `resource promotable`.
    MakePromotable(Arguments),
    /// Requested by `resource unclone`.
    Unclone(String),
    /// Requested by `constraint location`. `true` replaces a conflicting constraint, as in the next three variants.
    Location(Arguments, bool),
    /// Requested by `constraint colocation`.
    Colocation(Arguments, bool),
    /// Requested by `constraint order`.
    Order(Arguments, bool),
    /// Requested by `constraint ticket`.
    Ticket(Arguments, bool),
    /// Requested by `constraint delete`.
    DeleteConstraints(Arguments),
    /// Requested by `fencing create`.
    CreateDevice(Arguments),
    /// Requested by `fencing update`.
    UpdateDevice(Arguments),
    /// `fencing enable|disable NAME ...`, with the new value of `enabled`.
    EnableDevices(Vec<String>, bool),
    /// Requested by `fencing delete`.
    DeleteDevices(Arguments),
    /// Requested by `fencing level add`.
    AddLevel(Arguments),
    /// Requested by `fencing level delete`.
    DeleteLevel(Arguments),
    /// Requested by `fencing level clear`.
    ClearLevels(Option<String>),
    /// Requested by `alert create`.
    CreateAlert(Arguments),
    /// Requested by `alert update`.
    UpdateAlert(Arguments),
    /// Requested by `alert recipient`.
    ChangeRecipient(Arguments),
    /// Requested by `alert delete`.
    DeleteAlerts(Arguments),
    /// Requested by `property set`.
    SetProperties(Arguments),
    /// Requested by `property unset`.
    UnsetProperties(Arguments),
    /// Requested by `tag create`.
    CreateTag(Arguments),
    /// Requested by `tag update`.
    UpdateTag(Arguments),
    /// Requested by `tag delete`.
    DeleteTags(Arguments),
    /// Requested by `node attribute NODE NAME=VALUE`.
    SetNodeAttributes(Arguments),
    /// Requested by `node utilization`.
    SetNodeUtilization(Arguments),
    /// Requested by `node remove`.
    RemoveNode(String),
    /// Requested by `node rename OLD NEW`.
    RenameNode(Arguments),
}

impl Editor {
    /// Makes a change.
    ///
    /// # Errors
    /// Fails if the change is not possible in this file. Discard the editor then, as the change may be incomplete.
    pub fn apply_change(&mut self, change: &FileChange) -> Result {
        match change {
            FileChange::CreateResource(words) => self.create_resource(words),
            FileChange::UpdateResource(words) => self.update_resource(words),
            FileChange::DeleteResources(names) => self.delete_resources(names),
            FileChange::RenameResource(words) => self.rename_resource(words),
            FileChange::SetMeta(words) => self.set_resource_meta(words),
            FileChange::SetUtilization(words) => self.set_resource_utilization(words),
            FileChange::Enable(names) => self.expand_tags(names).iter().try_for_each(|it| self.enable_resource(it)),
            FileChange::Disable(names) => self.expand_tags(names).into_iter().try_for_each(|name| {
                self.apply_change(&FileChange::SetMeta(vec![name, "target-role=stopped".to_owned()]))
            }),
            FileChange::Manage(names) => self.set_managed(names, true),
            FileChange::Unmanage(names) => self.set_managed(names, false),
            FileChange::AddOperation(words) => self.add_operation(words),
            FileChange::DeleteOperation(words) => self.delete_operation(words),
            FileChange::SetOperationDefaults(words) => self.set_operation_defaults(words),
            FileChange::SetResourceDefaults(words) => self.set_resource_defaults(words),
            FileChange::ChangeDefaultSet(of, words) => self.change_default_set(*of, words),
            FileChange::AddToGroup(words) => self.add_to_group(words),
            FileChange::RemoveFromGroup(words) => self.remove_from_group(words),
            FileChange::Clone(words) => self.clone_resource(words, false),
            FileChange::MakePromotable(words) => self.clone_resource(words, true),
            FileChange::Unclone(name) => self.unclone_resource(name),
            FileChange::Location(words, replace) => self.add_location(words, *replace),
            FileChange::Colocation(words, replace) => self.add_colocation(words, *replace),
            FileChange::Order(words, replace) => self.add_order(words, *replace),
            FileChange::Ticket(words, replace) => self.add_ticket(words, *replace),
            FileChange::DeleteConstraints(ids) => self.delete_constraints(ids),
            FileChange::CreateDevice(words) => self.create_device(words),
            FileChange::UpdateDevice(words) => self.update_device(words),
            FileChange::EnableDevices(names, enabled) => self.enable_devices(names, *enabled),
            FileChange::DeleteDevices(names) => self.delete_devices(names),
            FileChange::AddLevel(words) => self.add_level(words),
            FileChange::DeleteLevel(words) => self.delete_level(words),
            FileChange::ClearLevels(name) => self.clear_levels(name.as_deref()),
            FileChange::CreateAlert(words) => self.create_alert(words),
            FileChange::UpdateAlert(words) => self.update_alert(words),
            FileChange::ChangeRecipient(words) => self.change_recipient(words),
            FileChange::DeleteAlerts(names) => self.delete_alerts(names),
            FileChange::SetProperties(words) => self.set_properties(words),
            FileChange::UnsetProperties(names) => self.unset_properties(names),
            FileChange::CreateTag(words) => self.create_tag(words),
            FileChange::UpdateTag(words) => self.update_tag(words),
            FileChange::DeleteTags(names) => self.delete_tags(names),
            FileChange::SetNodeAttributes(words) => self.set_node_values("attributes", words),
            FileChange::RemoveNode(name) => self.remove_node(name),
            FileChange::RenameNode(words) => self.rename_node(words),
            FileChange::SetNodeUtilization(words) => self.set_node_values("utilization", words),
        }
    }
}
