//! Changes to the recorded results of operations.

use super::{random_item, random_path, set_transient};
use crate::element::{Element, Path};
use fastrand::Rng;

/// Returns the path of a random resource history that `wanted` accepts.
fn random_history(rng: &mut Rng, cib: &Element, wanted: impl Fn(&Element) -> bool) -> Option<Path> {
    random_path(rng, cib, |it| it.name == "lrm_resource" && wanted(it))
}

fn call_number(entry: &Element) -> i64 {
    entry.get("call-id").parse().unwrap_or(0)
}

/// Returns the entry with the highest call number, except `last_failure`.
fn last_entry(history: &Element) -> Option<&Element> {
    let entries = history.children.iter().filter(|it| !it.get("id").contains("last_failure"));
    entries.max_by_key(|it| call_number(it))
}

/// Returns `true` if the last result is that of a running resource.
fn is_running(history: &Element) -> bool {
    last_entry(history).is_some_and(|it| {
        let started = it.is("operation", &["start", "monitor", "promote", "demote", "migrate_from"]);
        started && it.is("rc-code", &["0", "8"]) && it.get("op-status") == "0"
    })
}

fn is_promoted(history: &Element) -> bool {
    last_entry(history).is_some_and(|it| it.get("operation") == "promote" || it.get("rc-code") == "8")
}

/// Returns the names of the resource and the node to which a history belongs.
fn history_owner(cib: &Element, path: &[usize]) -> (String, String) {
    let state = path.iter().enumerate().map(|(depth, _)| cib.at(&path[..depth])).find(|it| it.name == "node_state");
    (cib.at(path).get("id").to_string(), state.map(|it| it.get("uname").to_string()).unwrap_or_default())
}

/// Returns the status entry of the node that contains this path.
fn node_state_of<'c>(cib: &'c mut Element, path: &[usize]) -> Option<&'c mut Element> {
    let depth = (0..path.len()).find(|&depth| cib.at(&path[..depth]).name == "node_state")?;
    Some(cib.at_mut(&path[..depth]))
}

/// Digest of an empty parameter list.
const EMPTY_DIGEST: &str = "f2317cad3d54cec5d7d7aa7d0bf35cf8";

/// Returns a history entry in Pacemaker's format.
pub(crate) fn history_entry(
    resource: &str,
    slot: &str,
    operation: &str,
    interval: &str,
    exit: (i32, i32),
    call: i64,
    when: i64,
) -> Element {
    let (wanted, got) = exit;
    let key = format!("1:1:{wanted}:00000000-0000-4000-8000-000000000000");
    let kept = if slot == "last_failure" { "0" } else { interval };
    Element::new(
        "lrm_rsc_op",
        &[
            ("id", &format!("{resource}_{slot}_{kept}")),
            ("operation_key", &format!("{resource}_{operation}_{interval}")),
            ("operation", operation),
            ("crm_feature_set", "3.17.0"),
            ("transition-key", &key),
            ("transition-magic", &format!("0:{got};{key}")),
            ("call-id", &call.to_string()),
            ("rc-code", &got.to_string()),
            ("op-status", "0"),
            ("interval", interval),
            ("last-rc-change", &when.to_string()),
            ("exec-time", "10"),
            ("queue-time", "0"),
        ],
    )
}

/// Adds an entry, in place of one with the same ID. Copies the digest of an entry with the same interval.
fn add_entry(history: &mut Element, mut entry: Element) {
    let alike = |it: &&Element| it.get("interval") == entry.get("interval") && !it.get("op-digest").is_empty();
    let digest = history.children.iter().find(alike).map(|it| it.get("op-digest").to_string());
    entry.set("op-digest", &digest.unwrap_or_else(|| EMPTY_DIGEST.to_string()));
    history.children.retain(|it| it.get("id") != entry.get("id"));
    history.children.push(entry);
}

fn set_fail_count(cib: &mut Element, path: &[usize], operation: &str, interval: &str, value: &str, when: i64) {
    let name = cib.at(path).get("id").split(':').next().unwrap_or_default().to_string();
    let Some(state) = node_state_of(cib, path) else { return };
    set_transient(state, &format!("fail-count-{name}#{operation}_{interval}"), value);
    set_transient(state, &format!("last-failure-{name}#{operation}_{interval}"), &when.to_string());
}

pub(super) fn fail_monitor(rng: &mut Rng, cib: &mut Element, now: i64) -> Option<String> {
    let path = random_history(rng, cib, is_running)?;
    let exit = random_item(rng, &[1, 7, 7]);
    let history = cib.at_mut(&path);
    let resource = history.get("id").to_string();
    let monitors = history.children.iter().filter(|it| it.get("operation") == "monitor" && it.get("interval") != "0");
    let interval = monitors.map(|it| it.get("interval").to_string()).next().unwrap_or_else(|| "10000".to_string());
    let wanted = if is_promoted(history) { 8 } else { 0 };
    let next = history.children.iter().map(call_number).max().unwrap_or(0) + 1;
    let when = now - 50;
    add_entry(history, history_entry(&resource, "last_failure", "monitor", &interval, (wanted, exit), next, when));
    add_entry(history, history_entry(&resource, "monitor", "monitor", &interval, (wanted, exit), next, when));
    let times = random_item(rng, &["1", "1", "2"]);
    set_fail_count(cib, &path, "monitor", &interval, times, when);
    let (resource, node) = history_owner(cib, &path);
    Some(format!("monitor={interval} fails with {exit}: {resource} on {node}"))
}

pub(super) fn fail_start(rng: &mut Rng, cib: &mut Element, now: i64) -> Option<String> {
    let path = random_history(rng, cib, |it| !it.children.is_empty() && !is_promoted(it))?;
    let exit = random_item(rng, &[1, 1, 5, 6]);
    record_failure(cib, &path, "start", exit, now);
    let (resource, node) = history_owner(cib, &path);
    Some(format!("start fails with {exit}: {resource} on {node}"))
}

pub(super) fn fail_stop(rng: &mut Rng, cib: &mut Element, now: i64) -> Option<String> {
    let path = random_history(rng, cib, is_running)?;
    record_failure(cib, &path, "stop", 1, now);
    let (resource, node) = history_owner(cib, &path);
    Some(format!("stop fails: {resource} on {node}"))
}

fn record_failure(cib: &mut Element, path: &[usize], operation: &str, exit: i32, now: i64) {
    let history = cib.at_mut(path);
    let resource = history.get("id").to_string();
    let next = history.children.iter().map(call_number).max().unwrap_or(0) + 1;
    let when = now - 50;
    history.children.retain(|it| it.get("interval") == "0");
    add_entry(history, history_entry(&resource, "last_failure", operation, "0", (0, exit), next, when));
    add_entry(history, history_entry(&resource, "last", operation, "0", (0, exit), next, when));
    set_fail_count(cib, path, operation, "0", "INFINITY", when);
}

/// Records a pending operation.
pub(super) fn make_pending(rng: &mut Rng, cib: &mut Element, now: i64) -> Option<String> {
    let path = random_history(rng, cib, |it| !it.children.is_empty())?;
    let history = cib.at_mut(&path);
    let operation = match (is_running(history), is_promoted(history)) {
        (true, true) => random_item(rng, &["demote", "monitor"]),
        (true, false) => random_item(rng, &["stop", "stop", "monitor", "migrate_to"]),
        (false, _) => random_item(rng, &["start", "start", "monitor"]),
    };
    let resource = history.get("id").to_string();
    let mut it = history_entry(&resource, "last", operation, "0", (0, 193), -1, now - 10);
    it.set("op-status", "-1");
    it.set("transition-magic", &format!("-1:193;{}", it.get("transition-key")));
    add_entry(history, it);
    let (resource, node) = history_owner(cib, &path);
    Some(format!("pending {operation}: {resource} on {node}"))
}

pub(super) fn delete_history(rng: &mut Rng, cib: &mut Element, _now: i64) -> Option<String> {
    let path = random_history(rng, cib, |_| true)?;
    let (resource, node) = history_owner(cib, &path);
    cib.remove(&path);
    Some(format!("history deleted: {resource} on {node}"))
}

pub(super) fn delete_entry(rng: &mut Rng, cib: &mut Element, _now: i64) -> Option<String> {
    let path = random_path(rng, cib, |it| it.name == "lrm_rsc_op")?;
    let name = cib.at(&path).get("id").to_string();
    cib.remove(&path);
    Some(format!("history entry deleted: {name}"))
}

/// Moves the history of a running resource to another node, or copies it if `stays` is set.
fn copy_to_other_node(rng: &mut Rng, cib: &mut Element, stays: bool) -> Option<String> {
    let path = random_history(rng, cib, is_running)?;
    let (resource, node) = history_owner(cib, &path);
    let mut others = cib.paths(|it| it.name == "lrm_resources");
    others.retain(|at| !path.starts_with(at));
    let to = (!others.is_empty()).then(|| others[rng.usize(0..others.len())].clone())?;
    let copy = cib.at(&path).clone();
    let there = cib.at_mut(&to);
    there.children.retain(|it| it.get("id") != copy.get("id"));
    there.children.push(copy);
    if !stays {
        // The path is still valid, because the changes above were in another part of the tree.
        cib.remove(&path);
    }
    Some(format!("history {}: {resource} on {node}", if stays { "copied" } else { "moved" }))
}

pub(super) fn move_history(rng: &mut Rng, cib: &mut Element, _now: i64) -> Option<String> {
    copy_to_other_node(rng, cib, false)
}

pub(super) fn copy_history(rng: &mut Rng, cib: &mut Element, _now: i64) -> Option<String> {
    copy_to_other_node(rng, cib, true)
}

pub(super) fn record_stop(rng: &mut Rng, cib: &mut Element, now: i64) -> Option<String> {
    let path = random_history(rng, cib, is_running)?;
    let history = cib.at_mut(&path);
    let resource = history.get("id").to_string();
    let next = history.children.iter().map(call_number).max().unwrap_or(0) + 1;
    history.children.clear();
    add_entry(history, history_entry(&resource, "last", "stop", "0", (0, 0), next, now - 50));
    let (resource, node) = history_owner(cib, &path);
    Some(format!("stopped: {resource} on {node}"))
}

pub(super) fn change_digest(rng: &mut Rng, cib: &mut Element, _now: i64) -> Option<String> {
    let path = random_path(rng, cib, |it| it.name == "lrm_rsc_op" && !it.get("op-digest").is_empty())?;
    let it = cib.at_mut(&path);
    it.set("op-digest", "00000000000000000000000000000000");
    if !it.get("op-restart-digest").is_empty() && rng.bool() {
        it.set("op-restart-digest", "00000000000000000000000000000000");
    }
    Some(format!("parameters differ: {}", it.get("id")))
}

/// Records a failed promotion or demotion.
pub(super) fn fail_role_change(rng: &mut Rng, cib: &mut Element, now: i64) -> Option<String> {
    let promoted = rng.bool();
    let path =
        random_history(rng, cib, |it| is_running(it) && is_promoted(it) == promoted && !it.get("id").contains("fenc"))?;
    let promotable = cib.paths(|it| it.get("name") == "promotable" && it.get("value") == "true" || it.name == "master");
    let name = cib.at(&path).get("id").split(':').next().unwrap_or_default().to_string();
    let inside = promotable.iter().any(|at| {
        let clone = if cib.at(at).name == "master" { &at[..] } else { &at[..at.len().saturating_sub(2)] };
        !cib.at(clone).paths(|it| it.name == "primitive" && it.get("id") == name).is_empty()
    });
    if !inside {
        return None;
    }
    let operation = if promoted { "demote" } else { "promote" };
    record_failure(cib, &path, operation, random_item(rng, &[1, 7]), now);
    let (resource, node) = history_owner(cib, &path);
    Some(format!("{operation} fails: {resource} on {node}"))
}

/// Replaces the history of an inactive resource with a probe result: running, error, not installed or stopped.
pub(super) fn record_probe(rng: &mut Rng, cib: &mut Element, now: i64) -> Option<String> {
    let path = random_history(rng, cib, |it| !is_running(it))?;
    let exit = random_item(rng, &[0, 1, 5, 7]);
    let it = cib.at_mut(&path);
    let resource = it.get("id").to_string();
    it.children.clear();
    add_entry(it, history_entry(&resource, "last", "monitor", "0", (7, exit), 3, now - 50));
    if ![0, 7].contains(&exit) {
        add_entry(it, history_entry(&resource, "last_failure", "monitor", "0", (7, exit), 3, now - 50));
    }
    let (resource, node) = history_owner(cib, &path);
    Some(format!("probe returned {exit}: {resource} on {node}"))
}

/// Sets a fail count without a failure in the history.
pub(super) fn change_fail_count(rng: &mut Rng, cib: &mut Element, now: i64) -> Option<String> {
    let path = random_history(rng, cib, |_| true)?;
    let (operation, interval) = random_item(rng, &[("monitor", "10000"), ("start", "0"), ("stop", "0")]);
    let value = random_item(rng, &["1", "3", "INFINITY"]);
    set_fail_count(cib, &path, operation, interval, value, now - 100);
    let (resource, node) = history_owner(cib, &path);
    Some(format!("fail count {value} for {operation}: {resource} on {node}"))
}

/// Changes the promotion score of a node.
pub(super) fn change_promotion_score(rng: &mut Rng, cib: &mut Element, _now: i64) -> Option<String> {
    let wanted = |it: &Element| it.get("name").starts_with("master-") && !it.get("value").is_empty();
    let path = random_path(rng, cib, wanted)?;
    let value = random_item(rng, &["0", "-INFINITY", "1", "1000", "INFINITY"]);
    let it = cib.at_mut(&path);
    it.set("value", value);
    Some(format!("promotion score {value}: {}", it.get("id")))
}
