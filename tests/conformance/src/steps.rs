//! Actions of agents, fence devices and the cluster with their order, from a transition graph of Pacemaker or from a
//! schedule.

use crate::sequence::PlanStep;
use roxmltree::{Document, Node};
use scheduler::graph::Carrier;
use scheduler::schedule::{Schedule, ScheduledAction};
use std::collections::BTreeMap;

/// Number of times that each action is run, for example `start db on n1`, `monitor=10000 db on n1` or
/// `fence n3 reboot`. Actions of the cluster itself are not included.
pub type ActionCounts = BTreeMap<String, u32>;

/// Parses a transition graph. Each synapse has actions (`action_set`) and the actions they wait for (`inputs`).
///
/// # Errors
/// Returns an error if the text is not well-formed XML.
pub fn parse_graph(graph: &str) -> Result<Vec<PlanStep>, String> {
    let document =
        Document::parse(graph).map_err(|error| format!("cannot parse Pacemaker's transition graph: {error}"))?;
    let inside = |synapse: Node<'_, '_>, name: &str| -> Vec<String> {
        let parts = synapse.children().filter(|it| it.has_tag_name(name)).flat_map(|it| it.descendants());
        let actions = parts.filter(|it| ["rsc_op", "crm_event", "pseudo_event"].contains(&it.tag_name().name()));
        actions.filter_map(|it| it.attribute("id").map(str::to_string)).collect()
    };
    let synapses: Vec<Node<'_, '_>> = document.descendants().filter(|it| it.has_tag_name("synapse")).collect();
    let mut places = BTreeMap::new();
    let mut found = Vec::new();
    for &synapse in &synapses {
        let set = synapse.children().filter(|it| it.has_tag_name("action_set")).flat_map(|it| it.children());
        for action in set.filter(Node::is_element) {
            places.insert(action.attribute("id").unwrap_or_default().to_string(), found.len());
            found.push((synapse, describe_element(action)));
        }
    }
    let step = |(synapse, words): (Node<'_, '_>, Option<String>)| {
        let after = inside(synapse, "inputs").iter().filter_map(|id| places.get(id).copied()).collect();
        PlanStep { words, after }
    };
    Ok(found.into_iter().map(step).collect())
}

/// Returns the description of an element in the transition graph; `None` for pseudo-actions.
fn describe_element(action: Node<'_, '_>) -> Option<String> {
    let child = |name: &str| action.children().find(|it| it.has_tag_name(name));
    let option = |name: &str| child("attributes").and_then(|it| it.attribute(name));
    let task = action.attribute("operation").unwrap_or_default();
    let node = action.attribute("on_node").unwrap_or_default();
    let named = child("primitive").and_then(|it| it.attribute("long-id").or_else(|| it.attribute("id")));
    let resource = base_name(named.unwrap_or_default());
    match action.tag_name().name() {
        "crm_event" if task == "stonith" => {
            Some(format!("fence {node} {}", option("CRM_meta_stonith_action").unwrap_or("reboot")))
        }
        "crm_event" => Some(format!("{task} {resource} on {node}")),
        "rsc_op" => {
            let interval = option("CRM_meta_interval").map(|it| format!("={it}")).unwrap_or_default();
            let notify_option = |part: &str| option(&format!("CRM_meta_notify_{part}"));
            let about =
                notify_option("type").zip(notify_option("operation")).map(|(when, what)| format!("={when}-{what}"));
            let about = about.filter(|_| task == "notify").unwrap_or_default();
            Some(format!("{task}{interval}{about} {resource} on {node}"))
        }
        _ => None,
    }
}

/// Returns the steps of paceline's plan, with descriptions in the same format.
#[must_use]
pub fn schedule_steps(schedule: &Schedule) -> Vec<PlanStep> {
    let places: BTreeMap<u32, usize> = schedule.actions.iter().enumerate().map(|(at, it)| (it.id, at)).collect();
    let step = |it: &ScheduledAction| {
        let after = it.after.iter().filter_map(|id| places.get(id).copied()).collect();
        PlanStep { words: describe_action(it), after }
    };
    schedule.actions.iter().map(step).collect()
}

fn describe_action(it: &ScheduledAction) -> Option<String> {
    let node = it.node.as_deref().unwrap_or_default();
    let resource = base_name(it.resource.as_deref().unwrap_or_default());
    match (it.carrier, &*it.operation.pacemaker_name()) {
        (Carrier::Fencing, how) => Some(format!("fence {node} {how}")),
        (Carrier::Cluster, task) => Some(format!("{task} {resource} on {node}")),
        (Carrier::Agent, task) => {
            let interval = if it.interval_ms > 0 { format!("={}", it.interval_ms) } else { String::new() };
            let about = it.operation.notification().map(|(when, what)| format!("={when}-{what}")).unwrap_or_default();
            Some(format!("{task}{interval}{about} {resource} on {node}"))
        }
        (Carrier::Nobody, _) => None,
    }
}

/// Counts the agent and fencing actions among the steps.
#[must_use]
pub fn count_actions(steps: &[PlanStep]) -> ActionCounts {
    let mut actions = ActionCounts::new();
    for words in steps.iter().filter_map(|step| step.words.as_deref()) {
        let (task, about) = words.split_once(' ').unwrap_or((words, ""));
        // The type and subject of a notification matter only for the order of the actions.
        let task = if task.starts_with("notify=") { "notify" } else { task };
        if !CLUSTER_OPERATIONS.contains(&task) {
            *actions.entry(format!("{task} {about}")).or_default() += 1;
        }
    }
    actions
}

/// Operations of the cluster itself, which matter only for the order of the actions.
const CLUSTER_OPERATIONS: [&str; 3] = ["clear_failcount", "lrm_delete", "do_shutdown"];

/// Returns the agent and fencing actions in paceline's plan.
#[must_use]
pub fn schedule_actions(schedule: &Schedule) -> ActionCounts {
    count_actions(&schedule_steps(schedule))
}

/// Removes the instance number from a name. Which instance of an anonymous clone runs an action does not matter.
fn base_name(name: &str) -> &str {
    match name.rsplit_once(':') {
        Some((base, number)) if number.bytes().all(|byte| byte.is_ascii_digit()) => base,
        _ => name,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_graph_of_the_peer_names_actions_and_what_they_wait_for() {
        let graph = "<transition_graph><synapse><action_set><rsc_op id=\"1\" operation=\"monitor\" on_node=\"n1\"><primitive \
                     id=\"a\" long-id=\"a:1\"/><attributes CRM_meta_interval=\"10000\"/></rsc_op></action_set><inputs>\
                     <trigger><pseudo_event id=\"3\" operation=\"stop\"/></trigger></inputs></synapse><synapse><action_set>\
                     <crm_event id=\"2\" operation=\"stonith\" on_node=\"n2\"><attributes CRM_meta_stonith_action=\"off\"/>\
                     </crm_event></action_set></synapse><synapse><action_set><pseudo_event id=\"3\" operation=\"stop\"/>\
                     </action_set><inputs><trigger><crm_event id=\"2\" operation=\"stonith\"/></trigger></inputs></synapse>\
                     </transition_graph>";
        let steps = parse_graph(graph).expect("well-formed");
        let found = crate::sequence::action_order(&steps);
        let words: Vec<&str> = found.keys().map(String::as_str).collect();
        assert_eq!(words, ["fence n2 off", "monitor=10000 a on n1"]);
        assert!(found["monitor=10000 a on n1"].contains("fence n2 off"), "{found:?}");
        assert_eq!(count_actions(&steps).len(), 2);
    }
}
