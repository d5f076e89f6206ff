//! Rare attributes, options and results, each applied to a random element that the cluster already has.

use super::feature::{parse_element, set_option};
use super::{Cluster, random_item};
use crate::element::{Element, Path, set_value};
use fastrand::Rng;

/// Rare change of one element.
struct Variation {
    /// Test for the elements that can have the change.
    fits: fn(&Element) -> bool,
    change: Change,
}

/// Kind of a change. One of the values is chosen.
enum Change {
    Attribute(&'static str, &'static [&'static str]),
    Meta(&'static str, &'static [&'static str]),
    Property(&'static str, &'static [&'static str]),
    /// Additional child. `@` stands for a unique id.
    Child(&'static [&'static str]),
}

const fn attribute(fits: fn(&Element) -> bool, name: &'static str, values: &'static [&'static str]) -> Variation {
    Variation { fits, change: Change::Attribute(name, values) }
}

const fn meta(fits: fn(&Element) -> bool, name: &'static str, values: &'static [&'static str]) -> Variation {
    Variation { fits, change: Change::Meta(name, values) }
}

const fn property(name: &'static str, values: &'static [&'static str]) -> Variation {
    Variation { fits: |it| it.name == "crm_config", change: Change::Property(name, values) }
}

const fn child(fits: fn(&Element) -> bool, texts: &'static [&'static str]) -> Variation {
    Variation { fits, change: Change::Child(texts) }
}

fn is_monitor(it: &Element) -> bool {
    it.name == "op" && it.get("name") == "monitor"
}

fn is_service(it: &Element) -> bool {
    it.name == "primitive" && it.is("type", &["Dummy", "Stateful"])
}

fn has_promoted_monitor(it: &Element) -> bool {
    it.name == "operations" && it.children.iter().any(|op| op.get("role") == "Promoted")
}

fn is_pair(it: &Element, name: &str) -> bool {
    it.name == name && it.children.is_empty()
}

const OPERATIONS: &[Variation] = &[
    attribute(is_monitor, "enabled", &["false", "false", "true"]),
    attribute(is_monitor, "on-fail", &["restart-container", "ignore", "stop"]),
    attribute(|it| is_monitor(it) && it.get("role") == "Promoted", "on-fail", &["demote"]),
    attribute(|it| it.name == "op" && it.get("name") == "start", "on-fail", &["ignore", "block", "stop", "standby"]),
    attribute(|it| is_monitor(it) && it.get("role").is_empty(), "role", &["Started", "Unpromoted", "Stopped"]),
    attribute(is_monitor, "record-pending", &["true", "false"]),
    // The schema allows only one of these two.
    attribute(|it| is_monitor(it) && it.get("interval-origin").is_empty(), "start-delay", &["5s"]),
    attribute(|it| is_monitor(it) && it.get("start-delay").is_empty(), "interval-origin", &["2025-01-01 00:00:03"]),
    child(
        has_promoted_monitor,
        &[
            r#"<op id="@" name="promote" interval="0" on-fail="demote"/>"#,
            r#"<op id="@" name="demote" interval="0" on-fail="block"/>"#,
        ],
    ),
    child(
        |it| it.name == "configuration" && it.children.iter().all(|child| child.name != "op_defaults"),
        &[r#"<op_defaults><meta_attributes id="@"><rule id="@-rule" score="0">
            <op_expression id="@-op" name="monitor" interval="10s"/></rule>
            <nvpair id="@-fail" name="on-fail" value="stop"/></meta_attributes></op_defaults>"#],
    ),
];

const RESOURCES: &[Variation] = &[
    meta(is_service, "target-role", &["Stopped", "Started"]),
    meta(is_service, "is-managed", &["false"]),
    meta(is_service, "migration-threshold", &["1"]),
    meta(is_service, "resource-stickiness", &["100", "INFINITY"]),
    meta(is_service, "critical", &["false"]),
    meta(is_service, "priority", &["10"]),
    meta(|it| it.name == "group", "ordered", &["false"]),
    meta(|it| it.name == "group" && it.get("id").ends_with("group"), "collocated", &["false"]),
    meta(|it| it.name == "clone", "promoted-node-max", &["2"]),
    attribute(|it| it.name == "docker", "replicas-per-host", &["1", "2"]),
    property("have-watchdog", &["true"]),
    property("stonith-watchdog-timeout", &["10s"]),
    property("start-failure-is-fatal", &["false"]),
    property("startup-fencing", &["false"]),
];

const CONSTRAINTS: &[Variation] = &[
    attribute(|it| is_pair(it, "rsc_colocation"), "influence", &["true", "false"]),
    attribute(|it| it.get("rsc-role") == "Promoted", "rsc-role", &["Unpromoted", "Started"]),
    attribute(|it| it.get("with-rsc-role") == "Promoted", "with-rsc-role", &["Unpromoted", "Started"]),
    attribute(|it| is_pair(it, "rsc_location"), "role", &["Promoted", "Unpromoted", "Started"]),
    attribute(|it| is_pair(it, "rsc_order"), "require-all", &["false"]),
    attribute(|it| is_pair(it, "rsc_order") && it.get("first-action").is_empty(), "first-action", &["start"]),
    attribute(|it| it.name == "resource_set" && it.get("action").is_empty(), "action", &["start"]),
    attribute(|it| it.name == "resource_set", "role", &["Started"]),
    attribute(|it| it.name == "resource_set", "score", &["100", "INFINITY"]),
    attribute(|it| it.name == "resource_set", "kind", &["Optional", "Mandatory", "Serialize"]),
    attribute(|it| it.name == "resource_set", "ordering", &["group", "listed"]),
    attribute(|it| it.name == "expression" && it.get("type").is_empty(), "type", &["string", "version"]),
    attribute(|it| it.name == "date_spec", "months", &["1", "2-12"]),
    attribute(|it| it.name == "date_spec", "weeks", &["1", "2-52"]),
    attribute(|it| it.name == "date_spec", "weekyears", &["2025", "2026"]),
    child(
        |it| it.name == "constraints",
        &[
            r#"<rsc_location id="@" rsc-pattern="^[ab]" node="node1" score="-INFINITY"/>"#,
            r#"<rsc_location id="@" rsc-pattern="!^a" node="node2" score="100"/>"#,
        ],
    ),
];

const TABLES: [&[Variation]; 3] = [OPERATIONS, RESOURCES, CONSTRAINTS];

/// Makes one to three changes.
pub(super) fn add(rng: &mut Rng, _: &Cluster, cib: &mut Element) {
    for number in 0..rng.usize(1..=3) {
        let places = |it: &'static Variation| Some((it, cib.paths(it.fits))).filter(|(_, paths)| !paths.is_empty());
        let possible: Vec<(&Variation, Vec<Path>)> = TABLES.into_iter().flatten().filter_map(places).collect();
        let (variation, paths) = &possible[rng.usize(..possible.len())];
        let path = &paths[rng.usize(..paths.len())];
        match variation.change {
            Change::Attribute(name, values) => cib.at_mut(path).set(name, random_item(rng, values)),
            Change::Meta(name, values) => {
                set_value(cib.at_mut(path), "meta_attributes", name, random_item(rng, values))
            }
            Change::Property(name, values) => set_option(cib, name, random_item(rng, values)),
            Change::Child(texts) => {
                let text = random_item(rng, texts).replace('@', &format!("variation-{number}"));
                cib.at_mut(path).children.push(parse_element(&text));
            }
        }
    }
}

/// Gives a failed operation another exit code or status, or takes the result of a start away.
pub(super) fn add_result(rng: &mut Rng, _: &Cluster, cib: &mut Element) {
    let is_failure = |it: &Element| it.get("id").contains("last_failure");
    let is_last_start = |it: &Element| it.get("operation") == "start" && it.get("rc-code") == "0";
    let failed = cib.paths(|it| it.children.iter().any(is_failure));
    let started = cib.paths(|it| it.is("type", &["Dummy"]) && it.children.len() == 1 && is_last_start(&it.children[0]));
    // The values are those of `op-status` and `rc-code`: done, timed out, error, not installed, and pending.
    let (paths, (status, exit)) = if failed.is_empty() {
        (started, ("-1", "193"))
    } else {
        (failed, random_item(rng, &[("0", "2"), ("0", "5"), ("0", "6"), ("2", "1"), ("4", "1"), ("7", "5")]))
    };
    let Some(path) = rng.choice(paths) else { return };
    let history = cib.at_mut(&path);
    let call = history.children.iter().find(|it| is_failure(it)).unwrap_or(&history.children[0]).get("call-id");
    let key = history.children.iter().find(|it| it.get("call-id") == call).map(|it| it.get("operation_key").to_owned());
    for entry in history.children.iter_mut().filter(|it| Some(it.get("operation_key")) == key.as_deref()) {
        entry.set("op-status", status);
        entry.set("rc-code", exit);
        entry.set("transition-magic", &format!("{status}:{exit};{}", entry.get("transition-key")));
        if status == "-1" {
            entry.set("call-id", "-1");
        }
    }
}
