//! Rules with dates and node attributes, in constraints and in attribute sets.

use super::feature::{find_resource, parse_element, random_top, section};
use super::{Cluster, chance, random_item};
use crate::element::Element;
use fastrand::Rng;

/// Adds one to three constraints or attribute sets with a rule.
pub(super) fn add(rng: &mut Rng, cluster: &Cluster, cib: &mut Element) {
    for number in 0..rng.usize(1..=3) {
        match rng.u32(0..100) {
            0..60 => add_location(rng, cluster, cib, number),
            60..85 => add_meta(rng, cluster, cib, number),
            _ => add_defaults(rng, cib, number),
        }
    }
}

fn add_location(rng: &mut Rng, cluster: &Cluster, cib: &mut Element, number: usize) {
    let top = random_top(rng, cluster);
    let role = if top.is_promotable() && chance(rng, 50) { " role=\"Promoted\"" } else { "" };
    let score = if chance(rng, 15) {
        set_weights(rng, cluster, cib);
        "score-attribute=\"weight\"".to_string()
    } else {
        format!("score=\"{}\"", random_item(rng, &["INFINITY", "-INFINITY", "100", "-20"]))
    };
    let id = format!("when-{number}");
    let both = random_item(rng, &["and", "or"]);
    let expressions: String = (0..rng.usize(1..=2))
        .map(|at| {
            let id = format!("{id}-{at}");
            if chance(rng, 35) { date_expression(rng, &id) } else { attribute_expression(rng, cluster, &id) }
        })
        .collect();
    section(cib, "constraints").children.push(parse_element(&format!(
        "<rsc_location id=\"{id}\" rsc=\"{}\"><rule id=\"{id}-rule\" {score} boolean-op=\"{both}\"{role}>{expressions}\
         </rule></rsc_location>",
        top.id
    )));
}

/// Sets the attribute `weight`, which rules use as a score, on some nodes.
fn set_weights(rng: &mut Rng, cluster: &Cluster, cib: &mut Element) {
    for node in &cluster.nodes {
        let weight = random_item(rng, &["5", "50", "-INFINITY", "INFINITY", ""]);
        let path = cib.paths(|it| it.name == "node" && it.get("uname") == node.name);
        if let Some(path) = path.first().filter(|_| !weight.is_empty()) {
            crate::element::set_value(cib.at_mut(path), "instance_attributes", "weight", weight);
        }
    }
}

fn attribute_expression(rng: &mut Rng, cluster: &Cluster, id: &str) -> String {
    let node = &cluster.nodes[rng.usize(0..cluster.nodes.len())].name;
    let test = match rng.u32(0..6) {
        0 => format!("attribute=\"#uname\" operation=\"{}\" value=\"{node}\"", random_item(rng, &["eq", "ne"])),
        1 => format!("attribute=\"rack\" operation=\"{}\"", random_item(rng, &["defined", "not_defined"])),
        2 => format!("attribute=\"rack\" operation=\"{}\" value=\"a\"", random_item(rng, &["ne", "gt", "lte"])),
        3 => "attribute=\"#kind\" operation=\"eq\" value=\"cluster\"".to_string(),
        4 => format!(
            "attribute=\"weight\" operation=\"{}\" type=\"number\" value=\"20\"",
            random_item(rng, &["lt", "gte"])
        ),
        _ => {
            format!(
                "attribute=\"#id\" operation=\"{}\" type=\"integer\" value=\"2\"",
                random_item(rng, &["lt", "gte", "eq"])
            )
        }
    };
    format!("<expression id=\"{id}\" {test}/>")
}

/// Returns a random date expression. The clusters are scheduled on 1 January 2026 at midnight.
fn date_expression(rng: &mut Rng, id: &str) -> String {
    let when = random_item(
        rng,
        &[
            "operation=\"gt\" start=\"2025-06-01\"",
            "operation=\"lt\" end=\"2025-06-01\"",
            "operation=\"in_range\" start=\"2025-12-31 12:00:00\" end=\"2026-01-02 12:00:00\"",
            "operation=\"in_range\" start=\"2026-01-01 00:00:01\" end=\"2026-02-01\"",
        ],
    );
    let spec = random_item(
        rng,
        &["hours=\"0-8\"", "hours=\"9-17\"", "monthdays=\"1\"", "weekdays=\"4\"", "years=\"2026-2027\""],
    );
    if chance(rng, 40) {
        return format!(
            "<date_expression id=\"{id}\" operation=\"date_spec\"><date_spec id=\"{id}-spec\" {spec}/></date_expression>"
        );
    }
    format!("<date_expression id=\"{id}\" {when}/>")
}

/// Adds meta attributes that apply only at certain times.
fn add_meta(rng: &mut Rng, cluster: &Cluster, cib: &mut Element, number: usize) {
    let top = random_top(rng, cluster);
    let id = format!("at-times-{number}");
    let (name, value) = random_item(
        rng,
        &[("target-role", "Stopped"), ("resource-stickiness", "500"), ("is-managed", "false"), ("priority", "50")],
    );
    let when = date_expression(rng, &format!("{id}-date"));
    let set = format!(
        "<meta_attributes id=\"{id}\" score=\"{}\"><rule id=\"{id}-rule\" score=\"0\" boolean-op=\"and\">{when}</rule>\
         <nvpair id=\"{id}-{name}\" name=\"{name}\" value=\"{value}\"/></meta_attributes>",
        random_item(rng, &["1", "10"])
    );
    if let Some(it) = find_resource(cib, &top.id) {
        it.children.insert(0, parse_element(&set));
    }
}

/// Adds resource defaults that apply only to one agent.
fn add_defaults(rng: &mut Rng, cib: &mut Element, number: usize) {
    let id = format!("defaults-{number}");
    let kind = random_item(rng, &["Dummy", "Stateful"]);
    let value = random_item(rng, &["0", "77", "INFINITY"]);
    section(cib, "rsc_defaults").children.insert(
        0,
        parse_element(&format!(
            "<meta_attributes id=\"{id}\"><rule id=\"{id}-rule\" score=\"0\" boolean-op=\"and\"><rsc_expression \
             id=\"{id}-kind\" class=\"ocf\" provider=\"pacemaker\" type=\"{kind}\"/></rule><nvpair id=\"{id}-sticky\" \
             name=\"resource-stickiness\" value=\"{value}\"/></meta_attributes>"
        )),
    );
}
