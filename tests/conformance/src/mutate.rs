//! Changes a cluster as happens in practice: a node leaves, an operation fails, an operator edits the configuration.
//! The changes are applied to recorded cases, which include kinds of clusters that no generator creates. Equal seeds
//! give equal changes.

mod configuration;
mod constraint;
mod history;
mod node;
mod operation;

pub(crate) use history::history_entry;

use crate::element::{Element, Path};
use crate::random::random_item;
use fastrand::Rng;
use scheduler::word::without_instance_number;

/// Changes a CIB and returns a description; `None` if the cluster has no suitable element.
type ClusterChange = fn(&mut Rng, &mut Element, i64) -> Option<String>;

/// All changes, with their weights in the random selection.
const CHANGES: [(ClusterChange, u32); 43] = [
    (node::shut_down_node, 6),
    (node::lose_node, 8),
    (node::bring_node_online, 6),
    (node::start_joining, 2),
    (node::set_standby, 5),
    (node::set_maintenance, 3),
    (node::request_shutdown, 3),
    (node::change_health, 1),
    (node::toggle_quorum, 2),
    (node::change_ticket, 6),
    (history::fail_monitor, 10),
    (history::fail_start, 5),
    (history::fail_stop, 5),
    (history::make_pending, 5),
    (history::delete_history, 6),
    (history::delete_entry, 4),
    (history::move_history, 3),
    (history::copy_history, 2),
    (history::record_stop, 5),
    (history::change_digest, 4),
    (configuration::change_option, 6),
    (configuration::change_meta, 14),
    (configuration::change_score, 6),
    (configuration::remove_constraint, 4),
    (configuration::change_constraint, 5),
    (configuration::remove_resource, 3),
    (configuration::add_resource, 4),
    (configuration::clone_resource, 3),
    (constraint::add_location, 5),
    (constraint::add_colocation, 6),
    (constraint::add_order, 6),
    (constraint::add_ticket, 2),
    (operation::change_operation, 6),
    (operation::add_operation, 3),
    (operation::change_default, 3),
    (history::fail_role_change, 4),
    (history::record_probe, 3),
    (history::change_fail_count, 4),
    (history::change_promotion_score, 3),
    (node::restart_node, 3),
    (node::restart_all_nodes, 5),
    (node::shut_down_all_nodes, 2),
    (node::request_fencing, 1),
];

/// Applies one or two random changes at `now` (seconds since 1970), and returns their descriptions.
pub fn mutate(cib: &mut Element, seed: u64, now: i64) -> Vec<String> {
    let mut rng = Rng::with_seed(seed ^ 0x6d75_7461_7465);
    let wanted = if rng.u32(0..4) == 0 { 2 } else { 1 };
    let mut text = Vec::new();
    for _ in 0..40 {
        let change = choose_change(&mut rng);
        text.extend(change(&mut rng, cib, now));
        if text.len() == wanted {
            break;
        }
    }
    text
}

/// Enables `concurrent-fencing` if it is not configured. This is the default since Pacemaker 3.0.
pub fn enable_concurrent_fencing(cib: &mut Element) {
    let text = !cib.paths(|it| it.name == "nvpair" && it.get("name") == "concurrent-fencing").is_empty();
    if let Some(path) = cib.paths(|it| it.name == "crm_config").first().filter(|_| !text) {
        configuration::set_option(cib.at_mut(path), "concurrent-fencing", "true");
    }
}

/// Replaces membership times by booleans, because older releases only record whether a node is a member.
pub fn remove_membership_times(cib: &mut Element) {
    for path in cib.paths(|it| it.name == "node_state") {
        let state = cib.at_mut(&path);
        for (name, there, gone) in [("in_ccm", "true", "false"), ("crmd", "online", "offline")] {
            if let Ok(since) = state.get(name).parse::<i64>() {
                state.set(name, if since > 0 { there } else { gone });
            }
        }
    }
}

/// Renames history entries whose names begin with the name of a group, as in very old histories. Otherwise Pacemaker
/// does not find the configured operations.
pub fn rename_history_entries(cib: &mut Element) {
    for path in cib.paths(|it| it.name == "lrm_resource") {
        let history = cib.at_mut(&path);
        let name = history.get("id").to_owned();
        for entry in history.children.iter_mut().filter(|it| !it.get("id").starts_with(without_instance_number(&name)))
        {
            let key = format!("{name}_{}_{}", entry.get("operation"), entry.get("interval"));
            entry.set("id", &key);
        }
    }
}

fn choose_change(rng: &mut Rng) -> ClusterChange {
    let mut ticket = rng.u32(0..CHANGES.iter().map(|(_, weight)| weight).sum());
    for (change, weight) in CHANGES {
        if ticket < weight {
            return change;
        }
        ticket -= weight;
    }
    CHANGES[0].0
}

/// Returns the path of a random element that `wanted` accepts.
fn random_path(rng: &mut Rng, cib: &Element, wanted: impl Fn(&Element) -> bool) -> Option<Path> {
    let found = cib.paths(wanted);
    (!found.is_empty()).then(|| found[rng.usize(0..found.len())].clone())
}

/// Sets a value in an attribute set of an element. Creates the set if there is none.
pub(crate) fn set_value(owner: &mut Element, set: &str, name: &str, value: &str) {
    let of = owner.get("id").to_string();
    let own = |child: &Element| child.name == set && child.get("id-ref").is_empty();
    let at = owner.children.iter().position(own).unwrap_or_else(|| {
        owner.children.insert(0, Element::new(set, &[("id", &format!("added-{of}-{set}"))]));
        0
    });
    let values = &mut owner.children[at];
    if let Some(known) = values.children.iter_mut().find(|it| it.get("name") == name) {
        known.set("value", value);
        return;
    }
    let id = format!("added-{of}-{}", name.replace('#', "."));
    values.children.push(Element::new("nvpair", &[("id", &id), ("name", name), ("value", value)]));
}

/// Sets a temporary attribute in the state of a node.
fn set_transient(state: &mut Element, name: &str, value: &str) {
    let id = state.get("id").to_string();
    let attributes = state.child("transient_attributes");
    attributes.set("id", &id);
    set_value(attributes, "instance_attributes", name, value);
}

#[cfg(test)]
mod tests {
    use super::*;

    const CIB: &str = "<cib have-quorum=\"1\"><configuration><crm_config/><nodes><node id=\"1\" uname=\"n1\"/></nodes><resources>\
        <primitive id=\"a\"/></resources><constraints/></configuration><status><node_state id=\"1\" uname=\"n1\" \
        in_ccm=\"true\" crmd=\"online\" join=\"member\" expected=\"member\"><lrm id=\"1\"><lrm_resources><lrm_resource \
        id=\"a\"><lrm_rsc_op id=\"a_last_0\" operation=\"start\" rc-code=\"0\" op-status=\"0\" interval=\"0\" call-id=\"3\" \
        transition-key=\"1:1:0:x\"/></lrm_resource></lrm_resources></lrm></node_state></status></cib>";

    #[test]
    fn what_newer_releases_write_is_put_in_older_words() {
        let text = "<cib><configuration><crm_config/></configuration><status><node_state in_ccm=\"1781000000\" \
                    crmd=\"0\"/><node_state in_ccm=\"true\" crmd=\"online\"/></status></cib>";
        let mut cib = Element::read(text).expect("well-formed");
        remove_membership_times(&mut cib);
        enable_concurrent_fencing(&mut cib);
        enable_concurrent_fencing(&mut cib);
        let states: Vec<_> = cib.paths(|it| it.name == "node_state").iter().map(|path| cib.at(path).clone()).collect();
        assert_eq!((states[0].get("in_ccm"), states[0].get("crmd")), ("true", "offline"));
        assert_eq!((states[1].get("in_ccm"), states[1].get("crmd")), ("true", "online"));
        assert_eq!(cib.paths(|it| it.get("name") == "concurrent-fencing").len(), 1);
    }

    #[test]
    fn every_change_happens_and_equal_seeds_change_the_same() {
        let begin = Element::read(CIB).expect("well-formed");
        let mut kinds = std::collections::BTreeSet::new();
        for seed in 0..400 {
            let (mut one, mut other) = (begin.clone(), begin.clone());
            let text = mutate(&mut one, seed, 1000);
            assert_eq!(text, mutate(&mut other, seed, 1000));
            assert_eq!(one, other);
            kinds.extend(text.iter().map(|line| line.split_whitespace().take(2).collect::<Vec<_>>().join(" ")));
        }
        assert!(kinds.len() > 15, "{kinds:?}");
    }
}
