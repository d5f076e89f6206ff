//! Removes resources and options of a CIB that a cluster file cannot have. The removed parts are listed.

use crate::remote::{is_connection, take_meta};
use config::{AgentRef, OnFail, OperationOptions};
use scheduler::situation::{Configuration, Operation, Resource, ResourceKind};
use std::collections::BTreeSet;

/// Removes configuration that a running cluster does not support, and lists it in `left_out`.
pub(crate) fn remove_unsupported(configuration: &mut Configuration, left_out: &mut Vec<String>) {
    for set in &mut configuration.operation_defaults {
        clean_options("every operation", "", &mut set.values, left_out);
    }
    for set in &mut configuration.resource_defaults {
        set.values.others.retain(|value| !matches!(value.name.as_str(), "remote-node" | "container"));
    }
    let mut gone = BTreeSet::new();
    configuration.resources.retain_mut(|it| keep_resource(it, &mut gone, left_out));
    configuration.templates.retain_mut(|it| keep_resource(it, &mut gone, left_out));
    crate::references::remove_references(configuration, &gone);
}

/// Returns `false` if nothing of a resource remains. The ids of removed resources are added to `gone`.
fn keep_resource(it: &mut Resource, gone: &mut BTreeSet<String>, left_out: &mut Vec<String>) -> bool {
    for set in &mut it.meta {
        left_out
            .extend(take_meta(&mut set.values, "container").map(|outer| format!("the container {outer} of {}", it.id)));
        if let Some(node) = take_meta(&mut set.values, "remote-node") {
            left_out.push(format!("the guest node {node} inside {}: a clone or template cannot run a guest", it.id));
            set.values.others.retain(|value| !value.name.starts_with("remote-"));
        }
    }
    let id = it.id.clone();
    it.operations.iter_mut().for_each(|operation| clean_operation(&id, operation, left_out));
    let kept = match &mut it.kind {
        ResourceKind::Primitive(None) => true,
        ResourceKind::Primitive(Some(agent)) if is_connection(agent) => {
            left_out.push(format!("the remote node {id}, whose connection is a clone or template"));
            false
        }
        ResourceKind::Primitive(Some(agent)) => match agent {
            AgentRef::Other { class, name } if matches!(class.as_str(), "lsb" | "service") && is_unit_name(name) => {
                left_out.push(format!("the init script {name} of {id}: replaced by the systemd unit {name}"));
                *agent = AgentRef::unit(name);
                true
            }
            AgentRef::Other { class, name } => {
                left_out
                    .push(format!("the resource {id}: this version does not support agents of class {class} ({name})"));
                false
            }
            _ => true,
        },
        ResourceKind::Group(members) => {
            members.retain_mut(|member| keep_resource(member, gone, left_out));
            !members.is_empty()
        }
        ResourceKind::Clone(child) => keep_resource(child, gone, left_out),
    };
    if !kept {
        gone.extend(it.with_contents().iter().map(|part| part.id.clone()));
    }
    kept
}

fn is_unit_name(name: &str) -> bool {
    name.chars().all(|c| c.is_ascii_alphanumeric() || "-_.@".contains(c))
}

fn clean_operation(of: &str, operation: &mut Operation, left_out: &mut Vec<String>) {
    clean_options(of, &operation.name, &mut operation.options, left_out);
    operation.meta.iter_mut().for_each(|set| clean_options(of, &operation.name, &mut set.values, left_out));
}

fn clean_options(of: &str, operation: &str, options: &mut OperationOptions, left_out: &mut Vec<String>) {
    // A resource that failed to stop may still be active, and would then run twice.
    if let Some(on_fail) = options.on_fail.filter(|it| *it == OnFail::Ignore && matches!(operation, "stop" | "demote"))
    {
        let word = on_fail.as_str();
        left_out.push(format!("on-fail = {word:?} of {operation} of {of}: this version does not support it"));
        options.on_fail = None;
    }
}
