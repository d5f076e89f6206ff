//! Additional constraints.

use super::configuration::random_resource;
use super::{random_item, random_path};
use crate::element::Element;
use fastrand::Rng;

/// Returns the name of a random resource for a constraint. Resources inside clones are excluded.
fn random_resource_name(rng: &mut Rng, cib: &Element) -> Option<String> {
    let inside: Vec<String> = cib
        .paths(|it| ["clone", "master"].contains(&it.name.as_str()))
        .iter()
        .flat_map(|path| cib.at(path).children.iter().map(|it| it.get("id").to_string()).collect::<Vec<_>>())
        .collect();
    let path = random_resource(rng, cib, |it| !inside.contains(&it.get("id").to_string()))?;
    Some(cib.at(&path).get("id").to_string())
}

/// Returns the names of two different resources for a constraint.
fn random_pair(rng: &mut Rng, cib: &Element) -> Option<(String, String)> {
    let (one, other) = (random_resource_name(rng, cib)?, random_resource_name(rng, cib)?);
    (one != other).then_some((one, other))
}

fn add_constraint(cib: &mut Element, constraint: Element) -> Option<String> {
    let path = cib.paths(|it| it.name == "constraints").into_iter().next()?;
    let message: Vec<String> =
        constraint.attributes.iter().skip(1).map(|(name, value)| format!("{name}={value}")).collect();
    let text = format!("{} added: {}", constraint.name, message.join(" "));
    let constraints = cib.at_mut(&path);
    let mut constraint = constraint;
    constraint.set("id", &format!("added-{}", constraints.children.len()));
    constraints.children.push(constraint);
    Some(text)
}

const SCORES: [&str; 6] = ["INFINITY", "INFINITY", "-INFINITY", "100", "-100", "10"];

pub(super) fn add_location(rng: &mut Rng, cib: &mut Element, _now: i64) -> Option<String> {
    let resource = random_resource_name(rng, cib)?;
    let node = random_path(rng, cib, |it| it.name == "node" && !it.get("uname").is_empty())?;
    let node = cib.at(&node).get("uname").to_string();
    let score = random_item(rng, &SCORES);
    let mut it = Element::new("rsc_location", &[("id", ""), ("rsc", &resource), ("node", &node), ("score", score)]);
    match rng.u32(0..6) {
        0 => it.set("resource-discovery", random_item(rng, &["never", "exclusive"])),
        1 => it.set("role", "Promoted"),
        _ => {}
    }
    add_constraint(cib, it)
}

pub(super) fn add_colocation(rng: &mut Rng, cib: &mut Element, _now: i64) -> Option<String> {
    let (one, other) = random_pair(rng, cib)?;
    let score = random_item(rng, &SCORES);
    let mut it = Element::new("rsc_colocation", &[("id", ""), ("rsc", &one), ("with-rsc", &other), ("score", score)]);
    match rng.u32(0..8) {
        0 => it.set("rsc-role", "Promoted"),
        1 | 2 => it.set("with-rsc-role", random_item(rng, &["Promoted", "Unpromoted"])),
        _ => {}
    }
    add_constraint(cib, it)
}

pub(super) fn add_order(rng: &mut Rng, cib: &mut Element, _now: i64) -> Option<String> {
    let (first, then) = random_pair(rng, cib)?;
    let kind = random_item(rng, &["Mandatory", "Mandatory", "Mandatory", "Optional", "Serialize"]);
    let mut it = Element::new("rsc_order", &[("id", ""), ("first", &first), ("then", &then), ("kind", kind)]);
    match rng.u32(0..8) {
        0 => it.set("symmetrical", "false"),
        1 => it.set("first-action", random_item(rng, &["promote", "stop", "demote"])),
        2 => it.set("then-action", random_item(rng, &["promote", "stop"])),
        3 => it.set("require-all", "false"),
        _ => {}
    }
    add_constraint(cib, it)
}

pub(super) fn add_ticket(rng: &mut Rng, cib: &mut Element, _now: i64) -> Option<String> {
    let resource = random_resource_name(rng, cib)?;
    let policy = random_item(rng, &["stop", "demote", "fence", "freeze"]);
    let mut it =
        Element::new("rsc_ticket", &[("id", ""), ("rsc", &resource), ("ticket", "site"), ("loss-policy", policy)]);
    if rng.u32(0..4) == 0 {
        it.set("rsc-role", "Promoted");
    }
    add_constraint(cib, it)
}
