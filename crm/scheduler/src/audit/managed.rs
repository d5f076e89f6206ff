//! Audit rule: unmanaged resources are not changed.

use super::case::{Case, StepVerb, SubjectStep};
use super::violation::{AuditRule, Violation};
use crate::graph::Carrier;

pub(super) fn check(case: &Case<'_>, found: &mut Vec<Violation>) {
    for steps in &case.steps {
        let mut acts = steps.iter().filter(|step| step.carrier == Carrier::Agent && changes_resource(step)).peekable();
        let Some(first) = acts.peek() else { continue };
        let managed = case.primitive(first.subject).meta.is_managed(&case.options);
        for step in acts.filter(|step| !managed || case.nodes[step.node].maintenance) {
            found.push(case.step_violation(AuditRule::Managed, step, "changes an unmanaged resource"));
        }
    }
}

/// Returns `true` if the step can change the state of the resource.
fn changes_resource(step: &SubjectStep) -> bool {
    !matches!(step.verb, StepVerb::Probe | StepVerb::Watch | StepVerb::Cancel | StepVerb::Notify | StepVerb::Other)
}
