//! Finds services that restart because a clone instance failed on another node. This happens to clones that are ordered
//! after each other, unless `interleave` is set.

use crate::facts::{self, Facts};
use crate::index::{NodeIx, ResourceIx};
use crate::injection::Injection;
use crate::situation::Situation;
use crate::word::without_instance_number as base;
use config::OperationName;
use std::collections::{BTreeMap, BTreeSet};

/// Simulates the failure of one instance of each clone, and describes the services that restart on other nodes.
pub(super) fn find_disturbances(rest: &Situation, found: &mut Vec<String>) {
    let facts = facts::read(rest);
    let mut looked_at: BTreeSet<&str> = BTreeSet::new();
    for resource in facts.all_resources().filter(|&it| facts[it].is_primitive() && facts.clone_of(it).is_some()) {
        let here = &facts[resource];
        if let Some(&node) = here.on.first()
            && looked_at.insert(base(&here.id))
        {
            found.extend(describe_disturbance(&facts, resource, node));
        }
    }
}

/// Describes the resources that stop on other nodes if the instance `failed` fails on `node`.
fn describe_disturbance(facts: &Facts<'_>, failed: ResourceIx, node: NodeIx) -> Option<String> {
    let (name, node) = (base(&facts[failed].id), &facts[node].name);
    let history = facts[failed].history.iter().find(|(on, _)| facts[*on].name == *node)?;
    let mut situation = facts.situation.clone();
    let failure = Injection::OperationFails {
        resource: history.1.id.clone(),
        operation: "monitor".to_owned(),
        interval_ms: None,
        exit_code: 1,
        node: node.clone(),
    };
    failure.apply(&mut situation).ok()?;
    let schedule = crate::schedule(&situation);
    let mut stops: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    for action in schedule.actions.iter().filter(|it| it.calls_agent(OperationName::Stop)) {
        let (Some(resource), Some(on)) = (&action.resource, &action.node) else { continue };
        // The restart of a single resource is what its order asks for.
        let is_cloned = facts.resource_named(base(resource)).is_none_or(|it| facts.clone_of(it).is_some());
        if on != node && is_cloned {
            stops.entry(base(resource)).or_default().insert(on);
        }
    }
    let first = facts
        .all_resources()
        .find(|&it| facts[it].is_primitive() && stops.keys().next() == Some(&base(&facts[it].id)))?;
    let hasty = facts.clone_of(first).filter(|&clone| !facts[clone].meta.interleave);
    let why = hasty.map(|clone| format!(": `interleave` of {} is false", facts[clone].id));
    let places: BTreeSet<&str> = stops.values().flatten().copied().collect();
    let restart = if stops.len() == 1 { "restarts" } else { "restart" };
    let are = if places.len() == 1 { "is" } else { "are" };
    Some(format!(
        "when {name} fails on {node}, {} {restart} on {}, which {are} healthy{}",
        join_names(stops.keys()),
        join_names(&places),
        why.unwrap_or_default()
    ))
}

fn join_names<'n>(names: impl IntoIterator<Item = &'n &'n str>) -> String {
    names.into_iter().copied().collect::<Vec<_>>().join(" and ")
}
