//! Finds the resource that a recorded history belongs to.
//!
//! Names in histories may be older than the configuration: a primitive became a clone, a clone lost instances, a
//! resource was removed. Instances of an anonymous clone are interchangeable, so the number in a history has no
//! meaning. All histories of such a clone on one node belong to one instance: the one known to run there, or else one
//! that runs nowhere.

use super::removed;
use crate::facts::meta::Requires;
use crate::facts::{Facts, failure};
use crate::index::{NodeIx, ResourceIx};
use crate::situation::ResourceHistory;
use crate::word::without_instance_number;
use std::collections::BTreeMap;

/// Primitives by the names in histories and attributes. Configured ones are found by their full name, including the
/// instance number, through [`Facts::resource_named`].
#[derive(Debug, Default)]
pub(super) struct Owners<'a> {
    /// Resources that were created for a history, by full name.
    late: BTreeMap<String, ResourceIx>,
    /// Instances of anonymous clones by name without number.
    anonymous: BTreeMap<&'a str, Vec<ResourceIx>>,
    /// Last primitive that was found by its full name for each position in a node's list of histories. Most nodes have
    /// histories of the same resources in the same order.
    at_position: Vec<Option<ResourceIx>>,
}

/// Returns the anonymous clone that contains `resource`; `None` if its clone is globally unique.
pub(super) fn anonymous_clone(facts: &Facts<'_>, resource: ResourceIx) -> Option<ResourceIx> {
    facts.ancestors(resource).skip(1).find(|&it| facts[it].is_clone()).filter(|_| !facts[resource].unique)
}

impl<'a> Owners<'a> {
    /// Indexes all instances of anonymous clones by name.
    pub(super) fn from_facts(facts: &Facts<'a>) -> Owners<'a> {
        let mut owners = Owners::default();
        for resource in facts.all_resources() {
            owners.add_instance(facts, resource);
        }
        owners
    }

    /// Adds a resource that was created for a history, if it is a primitive.
    pub(super) fn add_removed(&mut self, facts: &Facts<'a>, resource: ResourceIx) {
        if facts[resource].is_primitive() {
            self.late.insert(facts[resource].id.clone(), resource);
            self.add_instance(facts, resource);
        }
    }

    fn add_instance(&mut self, facts: &Facts<'a>, resource: ResourceIx) {
        let it = &facts[resource];
        if let Some(written) = it.written.filter(|_| it.is_primitive() && it.instance.is_some())
            && anonymous_clone(facts, resource).is_some()
        {
            self.anonymous.entry(without_instance_number(&written.id)).or_default().push(resource);
        }
    }

    /// Returns the primitive whose name, including the instance number, is `name`.
    fn find_exact(&self, facts: &Facts<'_>, name: &str) -> Option<ResourceIx> {
        // `resource_named` returns the first instance for the name of a cloned resource.
        let configured = || facts.resource_named(name).filter(|&at| facts[at].is_primitive() && facts[at].id == name);
        self.late.get(name).copied().or_else(configured)
    }

    /// Returns all primitives that share the failure counts under `name`.
    pub(super) fn sharing_counts(&self, facts: &Facts<'_>, name: &str) -> Vec<ResourceIx> {
        if let Some(instances) = self.anonymous.get(without_instance_number(name)) {
            return instances.clone();
        }
        self.find_exact(facts, name).into_iter().collect()
    }

    /// Returns the resource that a history belongs to, which is at this `position` on `node`. If there is none, creates
    /// a removed resource, or returns `None` if the history is empty.
    pub(super) fn find_or_create(
        &mut self,
        facts: &mut Facts<'a>,
        (node, position): (NodeIx, usize),
        history: &'a ResourceHistory,
    ) -> Option<ResourceIx> {
        let likely = self.at_position.get(position).copied().flatten();
        if likely.is_some_and(|likely| facts[likely].id == history.id) {
            return likely;
        }
        let is_empty = history.operations.is_empty() && !history.unconfirmed;
        if let Some(instances) = self.anonymous.get(without_instance_number(&history.id)) {
            let found = free_instance(facts, instances, node);
            let clone = instances.first().and_then(|&first| anonymous_clone(facts, first));
            let found = found.filter(|&found| !is_left_behind(facts, clone, found, node));
            return match (found, clone) {
                (Some(found), _) => Some(found),
                (None, Some(clone)) if !is_empty => {
                    removed::add_instance(facts, self, clone, without_instance_number(&history.id))
                        .or_else(|| Some(self.create_removed(facts, history)))
                }
                _ if is_empty => None,
                _ => Some(self.create_removed(facts, history)),
            };
        }
        match self.find_exact(facts, &history.id) {
            Some(found) => {
                self.at_position.resize(self.at_position.len().max(position + 1), None);
                self.at_position[position] = Some(found);
                Some(found)
            }
            None if is_empty => None,
            None => Some(self.create_removed(facts, history)),
        }
    }

    fn create_removed(&mut self, facts: &mut Facts<'_>, history: &ResourceHistory) -> ResourceIx {
        let made = removed::add_primitive(facts, history);
        self.late.insert(history.id.clone(), made);
        failure::read(facts, |_, name| if name == history.id { vec![made] } else { Vec::new() });
        made
    }
}

/// Returns the instance that is active on `node`, or else the first one that is active nowhere.
fn free_instance(facts: &Facts<'_>, instances: &[ResourceIx], node: NodeIx) -> Option<ResourceIx> {
    let (mut free, mut may_take_free) = (None, true);
    for &member in instances {
        let whole = instance_of(facts, member);
        let at = active_on(facts, whole).or_else(|| pending_on(facts, whole));
        match at {
            Some(at) if at == node => {
                if facts[member].on.is_empty() {
                    return Some(member);
                }
                // This node has another history of the same resource, from a former instance number.
                may_take_free = false;
            }
            Some(_) => {}
            None if free.is_none() && facts[member].blocked.is_none() && !facts[member].removed => free = Some(member),
            None => {}
        }
    }
    free.filter(|_| may_take_free)
}

/// Returns the clone instance that `member` is or belongs to.
fn instance_of(facts: &Facts<'_>, member: ResourceIx) -> ResourceIx {
    facts.ancestors(member).skip(1).take_while(|&it| !facts[it].is_clone()).last().unwrap_or(member)
}

/// Returns the node on which a member of an instance is active. A group's own `on` may lack nodes of unmanaged members.
fn active_on(facts: &Facts<'_>, instance: ResourceIx) -> Option<NodeIx> {
    let it = &facts[instance];
    if it.is_primitive() {
        return it.on.first().copied();
    }
    it.children.iter().find_map(|&child| active_on(facts, child))
}

fn pending_on(facts: &Facts<'_>, instance: ResourceIx) -> Option<NodeIx> {
    facts.primitives(instance).into_iter().find_map(|member| facts[member].pending.map(|(_, node)| node))
}

/// Returns `true` if the history on `node` gets a surplus instance, so that all configured ones can run elsewhere: the
/// node is down, the instance does not require fencing, and the clone has fewer instances than nodes.
fn is_left_behind(facts: &Facts<'_>, clone: Option<ResourceIx>, instance: ResourceIx, node: NodeIx) -> bool {
    // Without quorum, no fencing is planned, so the instance would stay.
    let down = if facts[node].unclean { facts.options.quorate } else { !facts[node].online };
    let everywhere = clone.is_some_and(|clone| facts[clone].meta.clone_max >= facts.nodes.len() as i64);
    facts[instance].meta.requires < Requires::Fencing && down && !everywhere
}
