//! Metadata that agents of clones receive in addition to their parameters: instance number, clone options and, if the
//! clone has `notify` set, the active instances and the planned actions.
//!
//! Names are those of OCF without the prefix `OCF_RESKEY_CRM_meta_`, such as `clone_max` and `notify_start_uname`.

use config::{OperationName, Options};
use scheduler::facts::Facts;
use scheduler::index::ResourceIx;
use scheduler::pending::PassedInstances;
use scheduler::role::Role;
use scheduler::schedule::{ExpectedResult, Schedule, ScheduledAction};
use std::collections::BTreeMap;

/// Instances and their nodes, in the same order.
#[derive(Clone, Debug, Default)]
struct InstanceList {
    resources: Vec<String>,
    nodes: Vec<String>,
}

impl InstanceList {
    fn add(&mut self, resource: &str, node: &str) {
        self.resources.push(resource.to_owned());
        self.nodes.push(node.to_owned());
    }
}

/// Notification data of all clones that have `notify` set.
#[derive(Debug)]
pub(super) struct NotificationData {
    of: BTreeMap<ResourceIx, BTreeMap<&'static str, InstanceList>>,
    /// Online nodes that are not unclean, separated by spaces.
    available: String,
    /// All nodes, separated by spaces.
    all: String,
}

impl NotificationData {
    /// Collects the active instances of each clone, and those that the schedule starts, stops, promotes or demotes.
    /// Instances that fencing stops are included: some agents wait for all active instances that do not stop.
    pub(super) fn collect(
        facts: &Facts<'_>,
        by_id: &BTreeMap<&str, ResourceIx>,
        schedule: &Schedule,
    ) -> NotificationData {
        let clones = facts.all_resources().filter(|clone| facts[*clone].is_clone() && facts[*clone].meta.notify);
        let mut of: BTreeMap<ResourceIx, BTreeMap<&'static str, InstanceList>> =
            clones.map(|clone| (clone, current_instances(facts, clone))).collect();
        if !of.is_empty() {
            for action in &schedule.actions {
                let resource = action.resource.as_deref().and_then(|id| by_id.get(id));
                let clone = resource.and_then(|resource| facts.clone_of(*resource));
                let notified =
                    [OperationName::Start, OperationName::Stop, OperationName::Promote, OperationName::Demote];
                let notified =
                    notified.into_iter().find(|operation| action.is_operation(*operation)).map(OperationName::as_str);
                if let (Some(lists), Some(word), Some(node)) =
                    (clone.and_then(|clone| of.get_mut(&clone)), notified, &action.node)
                {
                    lists.entry(word).or_default().add(action.resource.as_deref().unwrap_or_default(), node);
                }
            }
        }
        let nodes = facts.nodes.iter().filter(|node| node.online && !node.unclean);
        let available = nodes.map(|node| node.name.as_str()).collect::<Vec<_>>().join(" ");
        let all = facts.nodes.iter().map(|node| node.name.as_str()).collect::<Vec<_>>().join(" ");
        NotificationData { of, available, all }
    }

    /// Removes instances from all lists. They get no notifications, so no agent may wait for them.
    pub(super) fn leave_out(&mut self, facts: &Facts<'_>, passed: &PassedInstances) {
        for (clone, node) in passed.keys() {
            for list in self.of.get_mut(clone).into_iter().flat_map(BTreeMap::values_mut) {
                let all = list.resources.drain(..).zip(list.nodes.drain(..));
                (list.resources, list.nodes) = all.filter(|(_, on)| *on != facts[*node].name).unzip();
            }
        }
    }

    /// Returns the metadata for the agent of an action.
    pub(super) fn agent_metadata(
        &self,
        facts: &Facts<'_>,
        resource: ResourceIx,
        action: &ScheduledAction,
    ) -> BTreeMap<String, String> {
        let mut meta = BTreeMap::new();
        if let Some((from, to)) = &action.migration {
            meta.insert("migrate_source".to_owned(), from.clone());
            meta.insert("migrate_target".to_owned(), to.clone());
        }
        let here = &facts[resource];
        let Some(clone) = facts.clone_of(resource) else {
            // A surplus instance of a globally unique clone has a number in its name, by which its agent finds it.
            if let Some((_, number)) = here.base.rsplit_once(':') {
                meta.insert("clone".to_owned(), number.to_owned());
                meta.insert("globally_unique".to_owned(), "true".to_owned());
            }
            return meta;
        };
        let configured = here.meta_attributes.texts().into_iter();
        meta.extend(configured.filter_map(|it| Some((it.name.replace('-', "_"), it.value?))));
        if let Some(number) = here.instance {
            meta.insert("clone".to_owned(), number.to_string());
        }
        meta.extend(clone_options(facts, clone).map(|(name, value)| (name.to_owned(), value)));
        if here.is_promotable() && action.is_operation(OperationName::Monitor) && action.interval_ms > 0 {
            let role = if action.expected == ExpectedResult::Promoted { Role::Promoted } else { Role::Unpromoted };
            meta.insert("role".to_owned(), role.to_string());
        }
        if let Some((when, about)) = action.operation.notification() {
            for (name, value) in [("type", when.as_str()), ("operation", about.as_str())] {
                meta.insert(format!("notify_{name}"), value.to_owned());
                meta.insert(format!("notify_key_{name}"), value.to_owned());
            }
        }
        let Some(lists) = self.of.get(&clone) else { return meta };
        for (word, list) in lists {
            meta.insert(format!("notify_{word}_resource"), join_words(&list.resources));
            // Inactive instances have no node.
            if *word != "inactive" {
                meta.insert(format!("notify_{word}_uname"), join_words(&list.nodes));
            }
        }
        meta.insert("notify_available_uname".to_owned(), self.available.clone());
        meta.insert("notify_all_uname".to_owned(), self.all.clone());
        meta
    }
}

/// Joins names with spaces. An empty list becomes one space, as in Pacemaker: agents may distinguish it from no value.
fn join_words(list: &[String]) -> String {
    if list.is_empty() { " ".to_owned() } else { list.join(" ") }
}

/// Returns the clone options for agents, including defaults: some agents refuse to start without them. Options about
/// promotion have two names; older agents read the second.
fn clone_options(facts: &Facts<'_>, clone: ResourceIx) -> impl Iterator<Item = (&'static str, String)> {
    let meta = &facts[clone].meta;
    let all = [
        ("clone_max", meta.clone_max.to_string()),
        ("clone_node_max", meta.clone_node_max.to_string()),
        ("globally_unique", meta.globally_unique.to_string()),
        ("notify", meta.notify.to_string()),
    ];
    let promotion = [
        ("promoted_max", meta.promoted_max.to_string()),
        ("master_max", meta.promoted_max.to_string()),
        ("promoted_node_max", meta.promoted_node_max.to_string()),
        ("master_node_max", meta.promoted_node_max.to_string()),
    ];
    all.into_iter().chain(promotion.into_iter().filter(move |_| meta.promotable))
}

/// Returns the instances of a clone by their current state. Empty lists are included because agents read all of them.
fn current_instances(facts: &Facts<'_>, clone: ResourceIx) -> BTreeMap<&'static str, InstanceList> {
    let words = ["active", "inactive", "promoted", "unpromoted", "start", "stop", "promote", "demote"];
    let mut lists: BTreeMap<&'static str, InstanceList> =
        words.into_iter().map(|word| (word, InstanceList::default())).collect();
    let mut add = |word, resource: &str, node: &str| lists.entry(word).or_default().add(resource, node);
    for instance in facts.primitives(clone) {
        let here = &facts[instance];
        if here.on.is_empty() {
            add("inactive", &here.id, "");
        }
        for &node in &here.on {
            let role = here.roles_on.iter().find(|(on, _)| *on == node).map_or(here.role, |(_, role)| *role);
            let node = facts[node].name.as_str();
            add("active", &here.id, node);
            match role {
                Role::Promoted => add("promoted", &here.id, node),
                Role::Unpromoted => add("unpromoted", &here.id, node),
                Role::Unknown | Role::Stopped | Role::Started => {}
            }
        }
    }
    // Older names of the promoted and unpromoted roles, which agents still read.
    for (old, new) in [("master", "promoted"), ("slave", "unpromoted")] {
        let list = lists.get(new).cloned().unwrap_or_default();
        lists.insert(old, list);
    }
    lists
}
