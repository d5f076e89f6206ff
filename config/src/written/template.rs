//! Templates: a resource that names one gets all options that it does not set itself.
//!
//! Templates are applied once, when a configuration is read. Afterwards every resource is complete, and the name of a
//! template only stands for its resources in constraints.

use super::{AttributeSet, Configuration, Resource, ResourceKind};
use crate::operation::{Operation, OperationOptions};
use crate::option::Options;
use crate::role::Role;
use crate::score::Score;

impl Configuration {
    /// Adds the options of templates to the resources that use them. If both have an operation, the resource's gets the
    /// options that it does not set. With `replaces`, it replaces the template's instead, as in Pacemaker.
    pub fn apply_templates(&mut self, replaces: bool) {
        self.resources.iter_mut().for_each(|resource| apply(resource, &self.templates, replaces));
    }
}

fn apply(resource: &mut Resource, templates: &[Resource], replaces: bool) {
    if let Some(template) = templates.iter().find(|template| Some(&template.id) == resource.template.as_ref()) {
        if let (ResourceKind::Primitive(agent @ None), ResourceKind::Primitive(inherited)) =
            (&mut resource.kind, &template.kind)
        {
            agent.clone_from(inherited);
        }
        // Of two sets with the same score, the later one takes precedence.
        resource.meta.splice(0..0, template.meta.iter().cloned());
        resource.params.splice(0..0, template.params.iter().cloned());
        resource.utilization.splice(0..0, template.utilization.iter().cloned());
        inherit_operations(&mut resource.operations, &template.operations, replaces);
    }
    resource.parts_mut().into_iter().for_each(|part| apply(part, templates, replaces));
}

/// Adds the operations of a template, except those that the resource has for the same role, even if their intervals
/// differ.
fn inherit_operations(own: &mut Vec<Operation>, template: &[Operation], replaces: bool) {
    let role = |of: &Operation| match of.options.role {
        None | Some(Role::Unpromoted) => Role::Started,
        Some(role) => role,
    };
    let is_same = |one: &Operation, other: &Operation| {
        let same_kind = replaces || one.interval.is_zero() == other.interval.is_zero();
        one.name == other.name && role(one) == role(other) && same_kind
    };
    let missing: Vec<Operation> =
        template.iter().filter(|it| !own.iter().any(|own| is_same(own, it))).cloned().collect();
    if !replaces {
        for operation in &mut *own {
            let mut same = template.iter().filter(|it| is_same(operation, it));
            let exact = same.clone().find(|it| it.interval == operation.interval);
            if let Some(inherited) = exact.or_else(|| same.next()) {
                complete_operation(operation, inherited);
            }
        }
    }
    own.extend(missing);
}

/// Adds the options that an operation of the resource does not set. It is enabled, and keeps its role.
fn complete_operation(operation: &mut Operation, inherited: &Operation) {
    let options = OperationOptions { enabled: None, role: None, ..inherited.options.clone() };
    let mut sets = inherited.meta.clone();
    if operation.meta.is_empty() {
        operation.options.fill(&options);
    } else {
        // As plain options, they would take precedence over the operation's own sets.
        sets.push(AttributeSet { id: inherited.id.clone(), score: Score::MANDATORY, rule: None, values: options });
        sets = AttributeSet::weakest(&sets);
    }
    operation.meta.splice(0..0, sets);
    operation.params.splice(0..0, inherited.params.iter().cloned());
}
