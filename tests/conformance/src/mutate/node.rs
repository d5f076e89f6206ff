//! Changes to nodes, quorum and tickets.

use super::{random_item, random_path, set_transient, set_value};
use crate::element::{Element, Path};
use fastrand::Rng;

/// Sets the membership state in the status entry of a node.
fn set_membership(state: &mut Element, ring: &str, manager: &str, join: &str, expected: &str) {
    state.set("in_ccm", ring);
    state.set("crmd", manager);
    state.set("join", join);
    state.set("expected", expected);
}

/// Returns the path of the status entry of a random cluster node: an online one if `there` is set, else another one.
fn random_node_state(rng: &mut Rng, cib: &Element, there: bool) -> Option<Path> {
    random_path(rng, cib, |it| {
        it.name == "node_state"
            && !it.get("id").is_empty()
            && (it.is("crmd", &["online"]) && it.get("join") == "member") == there
    })
}

fn node_name(cib: &Element, path: &[usize]) -> String {
    cib.at(path).get("uname").to_string()
}

pub(super) fn shut_down_node(rng: &mut Rng, cib: &mut Element, _now: i64) -> Option<String> {
    let path = random_node_state(rng, cib, true)?;
    let state = cib.at_mut(&path);
    set_membership(state, "false", "offline", "down", "down");
    state.children.retain(|child| child.name != "transient_attributes");
    Some(format!("node left: {}", node_name(cib, &path)))
}

pub(super) fn lose_node(rng: &mut Rng, cib: &mut Element, _now: i64) -> Option<String> {
    let path = random_node_state(rng, cib, true)?;
    let state = cib.at_mut(&path);
    set_membership(state, "false", "offline", "member", "member");
    state.children.retain(|child| child.name != "transient_attributes");
    Some(format!("node lost: {}", node_name(cib, &path)))
}

pub(super) fn bring_node_online(rng: &mut Rng, cib: &mut Element, _now: i64) -> Option<String> {
    let path = random_node_state(rng, cib, false)?;
    set_membership(cib.at_mut(&path), "true", "online", "member", "member");
    Some(format!("node online: {}", node_name(cib, &path)))
}

pub(super) fn start_joining(rng: &mut Rng, cib: &mut Element, _now: i64) -> Option<String> {
    let there = rng.bool();
    let path = random_node_state(rng, cib, there)?;
    set_membership(cib.at_mut(&path), "true", "online", "pending", "member");
    Some(format!("node joining: {}", node_name(cib, &path)))
}

/// Sets an attribute of any configured node.
fn set_node_attribute(rng: &mut Rng, cib: &mut Element, name: &str, values: &[&str]) -> Option<String> {
    let path = random_path(rng, cib, |it| it.name == "node" && !it.get("uname").is_empty())?;
    let value = random_item(rng, values);
    let node = cib.at_mut(&path);
    set_value(node, "instance_attributes", name, value);
    Some(format!("node {name}={value}: {}", node.get("uname")))
}

pub(super) fn set_standby(rng: &mut Rng, cib: &mut Element, _now: i64) -> Option<String> {
    set_node_attribute(rng, cib, "standby", &["on", "on", "off"])
}

pub(super) fn set_maintenance(rng: &mut Rng, cib: &mut Element, _now: i64) -> Option<String> {
    set_node_attribute(rng, cib, "maintenance", &["true"])
}

/// Sets a transient attribute of an online node.
fn set_transient_attribute(rng: &mut Rng, cib: &mut Element, name: &str, value: &str) -> Option<String> {
    let path = random_node_state(rng, cib, true)?;
    let state = cib.at_mut(&path);
    set_transient(state, name, value);
    Some(format!("node {name}={value}: {}", node_name(cib, &path)))
}

pub(super) fn request_shutdown(rng: &mut Rng, cib: &mut Element, now: i64) -> Option<String> {
    set_transient_attribute(rng, cib, "shutdown", &(now - 30).to_string())
}

pub(super) fn change_health(rng: &mut Rng, cib: &mut Element, _now: i64) -> Option<String> {
    let value = random_item(rng, &["red", "yellow", "green", "-50"]);
    set_transient_attribute(rng, cib, "#health-disk", value)
}

pub(super) fn toggle_quorum(_rng: &mut Rng, cib: &mut Element, _now: i64) -> Option<String> {
    let has = cib.is("have-quorum", &["1", "true"]);
    cib.set("have-quorum", if has { "0" } else { "1" });
    Some(format!("quorum: {}", !has))
}

pub(super) fn change_ticket(rng: &mut Rng, cib: &mut Element, _now: i64) -> Option<String> {
    let constraint = random_path(rng, cib, |it| it.name == "rsc_ticket")?;
    let name = cib.at(&constraint).get("ticket").to_string();
    let status = random_path(rng, cib, |it| it.name == "status")?;
    let tickets = cib.at_mut(&status).child("tickets");
    let at = tickets.children.iter().position(|it| it.get("id") == name).unwrap_or_else(|| {
        tickets.children.push(Element::new("ticket_state", &[("id", &name)]));
        tickets.children.len() - 1
    });
    let (key, value) =
        random_item(rng, &[("granted", "true"), ("granted", "false"), ("standby", "true"), ("standby", "false")]);
    let state = &mut tickets.children[at];
    if state.get("granted").is_empty() {
        state.set("granted", "false");
    }
    state.set(key, value);
    Some(format!("ticket {key}={value}: {name}"))
}

/// Restarts a node. This clears its histories.
pub(super) fn restart_node(rng: &mut Rng, cib: &mut Element, _now: i64) -> Option<String> {
    let there = rng.bool();
    let path = random_node_state(rng, cib, there)?;
    let state = cib.at_mut(&path);
    set_membership(state, "true", "online", "member", "member");
    state.children.clear();
    Some(format!("node restarted: {}", node_name(cib, &path)))
}

/// Restarts all nodes.
pub(super) fn restart_all_nodes(_rng: &mut Rng, cib: &mut Element, _now: i64) -> Option<String> {
    let states = cib.paths(|it| it.name == "node_state" && !it.get("id").is_empty());
    for path in &states {
        let state = cib.at_mut(path);
        set_membership(state, "true", "online", "member", "member");
        state.children.clear();
    }
    (!states.is_empty()).then(|| "all nodes restarted".to_string())
}

/// Requests the shutdown of all nodes.
pub(super) fn shut_down_all_nodes(_rng: &mut Rng, cib: &mut Element, now: i64) -> Option<String> {
    let states = cib.paths(|it| it.name == "node_state" && it.is("crmd", &["online"]));
    for path in &states {
        let state = cib.at_mut(path);
        set_transient(state, "shutdown", &(now - 30).to_string());
    }
    (!states.is_empty()).then(|| "shutdown of all nodes requested".to_string())
}

/// Requests the fencing of a node.
pub(super) fn request_fencing(rng: &mut Rng, cib: &mut Element, _now: i64) -> Option<String> {
    set_transient_attribute(rng, cib, "terminate", "true")
}
