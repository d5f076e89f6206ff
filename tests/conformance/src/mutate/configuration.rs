//! Changes to the configuration.

use super::{random_item, random_path, set_value};
use crate::element::{Element, Path};
use fastrand::Rng;

const OPTIONS: [(&str, &[&str]); 15] = [
    ("stonith-enabled", &["true", "false"]),
    ("no-quorum-policy", &["stop", "ignore", "freeze", "demote", "suicide"]),
    ("symmetric-cluster", &["false", "true"]),
    ("maintenance-mode", &["true", "false"]),
    ("stop-all-resources", &["true"]),
    ("stop-orphan-resources", &["false", "true"]),
    ("stop-orphan-actions", &["false"]),
    ("start-failure-is-fatal", &["false"]),
    ("startup-fencing", &["false"]),
    ("enable-startup-probes", &["false"]),
    ("concurrent-fencing", &["true", "false"]),
    ("placement-strategy", &["utilization", "balanced", "minimal", "default"]),
    ("node-health-strategy", &["migrate-on-red", "only-green", "progressive"]),
    ("shutdown-lock", &["true"]),
    ("priority-fencing-delay", &["30s"]),
];

/// Sets a cluster option. If it is configured under its newer name, that name is kept.
pub(super) fn set_option(config: &mut Element, name: &str, value: &str) {
    if config.children.is_empty() {
        config.children.push(Element::new("cluster_property_set", &[("id", "cib-bootstrap-options")]));
    }
    let newer = name.replace("stonith", "fencing");
    let set = &mut config.children[0];
    let known = |it: &Element| it.get("name") == name || it.get("name") == newer;
    match set.children.iter_mut().find(|it| known(it)) {
        Some(it) => it.set("value", value),
        None => {
            let id = format!("added-{name}");
            set.children.push(Element::new("nvpair", &[("id", &id), ("name", name), ("value", value)]));
        }
    }
}

pub(super) fn change_option(rng: &mut Rng, cib: &mut Element, _now: i64) -> Option<String> {
    let (name, values) = random_item(rng, &OPTIONS);
    let value = random_item(rng, values);
    let path = random_path(rng, cib, |it| it.name == "crm_config")?;
    set_option(cib.at_mut(&path), name, value);
    Some(format!("option {name}={value}"))
}

const RESOURCE_META: [(&str, &[&str]); 11] = [
    ("target-role", &["Stopped", "Stopped", "Started", "Unpromoted"]),
    ("is-managed", &["false", "true"]),
    ("resource-stickiness", &["0", "100", "INFINITY"]),
    ("migration-threshold", &["1", "3"]),
    ("failure-timeout", &["10s", "1h"]),
    ("priority", &["10"]),
    ("multiple-active", &["block", "stop_only", "stop_unexpected"]),
    ("requires", &["nothing", "quorum", "fencing"]),
    ("critical", &["false"]),
    ("allow-migrate", &["true", "false"]),
    ("maintenance", &["true"]),
];

const CLONE_META: [(&str, &[&str]); 9] = [
    ("interleave", &["true", "false"]),
    ("ordered", &["true", "false"]),
    ("notify", &["true", "false"]),
    ("clone-max", &["1", "2", "3"]),
    ("clone-node-max", &["1", "2"]),
    ("clone-min", &["1", "2"]),
    ("promoted-max", &["1", "2"]),
    ("target-role", &["Unpromoted", "Promoted", "Stopped"]),
    ("is-managed", &["false"]),
];

fn is_resource(it: &Element) -> bool {
    ["primitive", "group", "clone", "master"].contains(&it.name.as_str()) && !it.get("id").is_empty()
}

/// Returns the path of a random configured resource that `wanted` accepts.
pub(super) fn random_resource(rng: &mut Rng, cib: &Element, wanted: impl Fn(&Element) -> bool) -> Option<Path> {
    random_path(rng, cib, |it| is_resource(it) && wanted(it))
}

pub(super) fn change_meta(rng: &mut Rng, cib: &mut Element, _now: i64) -> Option<String> {
    let path = random_resource(rng, cib, |_| true)?;
    let it = cib.at_mut(&path);
    let clone = ["clone", "master"].contains(&it.name.as_str());
    let (name, values) =
        if clone && rng.u32(0..3) > 0 { random_item(rng, &CLONE_META) } else { random_item(rng, &RESOURCE_META) };
    let value = random_item(rng, values);
    set_value(it, "meta_attributes", name, value);
    Some(format!("meta {name}={value}: {}", it.get("id")))
}

pub(super) fn change_score(rng: &mut Rng, cib: &mut Element, _now: i64) -> Option<String> {
    let path = random_path(rng, cib, |it| it.name.starts_with("rsc_") && !it.get("score").is_empty())?;
    let value = random_item(rng, &["INFINITY", "-INFINITY", "100", "-100", "10"]);
    let it = cib.at_mut(&path);
    let before = it.get("score").to_string();
    it.set("score", value);
    (before != value).then(|| format!("score {value}: {}", it.get("id")))
}

pub(super) fn remove_constraint(rng: &mut Rng, cib: &mut Element, _now: i64) -> Option<String> {
    let path = random_path(rng, cib, |it| {
        it.name.starts_with("rsc_") && !it.get("id").is_empty() && it.name != "rsc_defaults"
    })?;
    let id = cib.at(&path).get("id").to_string();
    cib.remove(&path);
    Some(format!("constraint removed: {id}"))
}

pub(super) fn change_constraint(rng: &mut Rng, cib: &mut Element, _now: i64) -> Option<String> {
    let kinds: [(&str, &str, &[&str]); 6] = [
        ("rsc_order", "kind", &["Mandatory", "Optional", "Serialize"]),
        ("rsc_order", "symmetrical", &["false", "true"]),
        ("rsc_order", "first-action", &["start", "promote", "stop", "demote"]),
        ("rsc_colocation", "rsc-role", &["Promoted", "Unpromoted", "Started"]),
        ("rsc_colocation", "with-rsc-role", &["Promoted", "Unpromoted", "Started"]),
        ("rsc_ticket", "loss-policy", &["stop", "demote", "fence", "freeze"]),
    ];
    let (element, name, values) = random_item(rng, &kinds);
    let value = random_item(rng, values);
    // In constraints with sets, the sets have these attributes.
    let path = random_path(rng, cib, |it| it.name == element && it.children.is_empty())?;
    let it = cib.at_mut(&path);
    if name == "kind" {
        it.attributes.retain(|(known, _)| known != "score");
    }
    let before = it.get(name).to_string();
    it.set(name, value);
    (before != value).then(|| format!("constraint {name}={value}: {}", it.get("id")))
}

/// Returns the names of all resources in sets and tags.
fn names_in_sets(cib: &Element) -> Vec<String> {
    let references = cib.paths(|it| ["resource_ref", "obj_ref"].contains(&it.name.as_str()));
    references.iter().map(|path| cib.at(path).get("id").to_string()).collect()
}

/// Removes a resource and its constraints from the configuration. Its history stays.
pub(super) fn remove_resource(rng: &mut Rng, cib: &mut Element, _now: i64) -> Option<String> {
    let named = names_in_sets(cib);
    let path = random_resource(rng, cib, |it| !named.contains(&it.get("id").to_string()))?;
    if path.len() > 3 {
        let above = cib.at(&path[..path.len() - 1]);
        let inside = above.children.iter().filter(|it| is_resource(it)).count();
        if inside < 2 {
            return None;
        }
    }
    let id = cib.at(&path).get("id").to_string();
    let inside: Vec<String> =
        cib.at(&path).paths(is_resource).iter().map(|at| cib.at(&path).at(at).get("id").to_string()).collect();
    cib.remove(&path);
    let about = |it: &Element| {
        let ends = ["rsc", "with-rsc", "first", "then"];
        it.name.starts_with("rsc_") && ends.iter().any(|end| inside.contains(&it.get(end).to_string()))
    };
    let mut constraints = cib.paths(about);
    constraints.reverse();
    constraints.iter().for_each(|path| cib.remove(path));
    Some(format!("resource removed: {id}"))
}

/// Adds a copy of a primitive, without a history.
pub(super) fn add_resource(rng: &mut Rng, cib: &mut Element, _now: i64) -> Option<String> {
    let path = random_resource(rng, cib, |it| it.name == "primitive")?;
    let (&at, above) = path.split_last()?;
    if !["group", "resources"].contains(&cib.at(above).name.as_str()) {
        return None;
    }
    let mut copy = cib.at(&path).clone();
    let id = format!("added-{}", copy.get("id"));
    for inner in copy.paths(|it| !it.get("id").is_empty()) {
        let it = copy.at_mut(&inner);
        it.set("id", &format!("added-{}", it.get("id")));
    }
    cib.at_mut(above).children.insert(at + 1, copy);
    Some(format!("resource added: {id}"))
}

/// Turns a resource into a clone. The history of its only instance stays.
pub(super) fn clone_resource(rng: &mut Rng, cib: &mut Element, _now: i64) -> Option<String> {
    let named = names_in_sets(cib);
    let free = |it: &Element| !named.contains(&it.get("id").to_string());
    let path = random_resource(rng, cib, |it| ["primitive", "group"].contains(&it.name.as_str()) && free(it))?;
    let (&at, above) = path.split_last()?;
    let device = |it: &Element| it.get("class") == "stonith";
    if cib.at(above).name != "resources" || !cib.at(&path).paths(device).is_empty() {
        return None;
    }
    let resources = cib.at_mut(above);
    let id = resources.children[at].get("id").to_string();
    let mut clone = Element::new("clone", &[("id", &format!("{id}-clone"))]);
    clone.children.push(resources.children.remove(at));
    if rng.bool() {
        set_value(&mut clone, "meta_attributes", "interleave", "true");
    }
    resources.children.insert(at, clone);
    let ends = ["rsc", "with-rsc", "first", "then"];
    for constraint in cib.paths(|it| it.name.starts_with("rsc_") && ends.iter().any(|end| it.get(end) == id)) {
        let it = cib.at_mut(&constraint);
        for end in ends {
            if it.get(end) == id {
                it.set(end, &format!("{id}-clone"));
            }
        }
    }
    Some(format!("cloned: {id}"))
}
