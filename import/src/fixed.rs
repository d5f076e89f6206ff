//! Options of Pacemaker for which paceline has only one behavior. They are removed when a CIB is read.

use config::pacemaker_value::{parse_boolean, parse_interval};
use scheduler::situation::{Configuration, Resource, Value};
use std::fmt::Display;

/// Names of the options, each with the value that selects the behavior of paceline.
const FIXED_OPTIONS: [(&str, &str); 12] = [
    ("cancel-removed-actions", "true"),
    ("concurrent-fencing", "true"),
    ("enable-startup-probes", "true"),
    ("interval-origin", ""),
    ("migration-limit", "-1"),
    ("node-pending-timeout", "0"),
    ("record-pending", "true"),
    ("restart-type", "ignore"),
    ("shutdown-lock", "false"),
    ("shutdown-lock-limit", "0"),
    ("start-delay", "0"),
    ("stop-removed-resources", "true"),
];

/// Returns `true` if paceline does not have this option, but always behaves as Pacemaker does with this value.
#[must_use]
pub fn is_fixed_behavior(name: &str, value: &str) -> bool {
    match FIXED_OPTIONS.iter().find(|it| it.0 == crate::current_option(name)).map(|it| it.1) {
        Some("0") => parse_interval(value).is_some_and(|it| it.is_zero()),
        Some(fixed @ ("true" | "false")) => parse_boolean(value) == parse_boolean(fixed),
        fixed => fixed.is_some_and(|fixed| fixed.eq_ignore_ascii_case(value)),
    }
}

/// Removes these options, and properties with rules. Lists those in `left_out` that would have had an effect.
pub(crate) fn remove_fixed(configuration: &mut Configuration, left_out: &mut Vec<String>) {
    for set in configuration.properties.extract_if(.., |set| set.rule.is_some()) {
        left_out.push(format!("the properties {}: this version does not support rules for properties", set.id));
    }
    for set in &mut configuration.properties {
        remove_values(&mut set.values.others, "the cluster", left_out);
        for policy in set.values.refused.extract_if(.., |it| it.name == "no-quorum-policy") {
            let text = policy.value.unwrap_or_default();
            let hint = if text.eq_ignore_ascii_case("ignore") { "; see `two-node`" } else { "" };
            left_out.push(format!("no-quorum-policy = {text:?}: paceline stops resources without quorum{hint}"));
        }
    }
    for set in &mut configuration.resource_defaults {
        remove_values(&mut set.values.others, "all resources", left_out);
    }
    for set in &mut configuration.operation_defaults {
        remove_values(&mut set.values.others, "all operations", left_out);
    }
    let resources = configuration.resources.iter_mut().chain(&mut configuration.templates);
    resources.for_each(|it| remove_from_resource(it, left_out));
}

fn remove_from_resource(resource: &mut Resource, left_out: &mut Vec<String>) {
    resource.meta.iter_mut().for_each(|set| remove_values(&mut set.values.others, &resource.id, left_out));
    for operation in &mut resource.operations {
        let of = format_args!("{} of {}", operation.name, resource.id);
        let sets = operation.meta.iter_mut().map(|set| &mut set.values).chain([&mut operation.options]);
        sets.for_each(|options| remove_values(&mut options.others, of, left_out));
    }
    resource.parts_mut().into_iter().for_each(|part| remove_from_resource(part, left_out));
}

fn remove_values(values: &mut Vec<Value>, of: impl Display, left_out: &mut Vec<String>) {
    for Value { name, value } in values.extract_if(.., |value| FIXED_OPTIONS.iter().any(|it| it.0 == value.name)) {
        if let Some(text) = value.filter(|text| !is_fixed_behavior(&name, text)) {
            left_out.push(format!("{name} = {text:?} of {of}: this version does not support it"));
        }
    }
}
