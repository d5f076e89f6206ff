//! Audit rule: actions are planned only on nodes that can run them.

use super::case::{Case, StepVerb, SubjectStep};
use super::violation::{AuditRule, Violation};
use crate::graph::Carrier;

pub(super) fn check(case: &Case<'_>, found: &mut Vec<Violation>) {
    for &at in &case.lost {
        let action = &case.schedule.actions[at];
        let message = format!("{} is planned on a node that does not exist", action.operation);
        let (resource, node) = (action.resource.clone(), action.node.clone());
        found.push(Violation { rule: AuditRule::Place, action: Some(action.id), resource, node, message });
    }
    // Actions of the cluster itself, such as deleting a history, do not need the node.
    for step in case.steps.iter().flatten().filter(|step| step.carrier == Carrier::Agent) {
        if let Some(why) = order_obstacle(case, step) {
            found.push(case.step_violation(AuditRule::Place, step, why));
        }
        if let Some(why) = start_obstacle(case, step) {
            found.push(case.step_violation(AuditRule::Place, step, why));
        }
    }
}

/// Returns the reason why the node cannot run the step, if any.
fn order_obstacle(case: &Case<'_>, step: &SubjectStep) -> Option<String> {
    let node = &case.nodes[step.node];
    if case.fenced_before(step.node, step.at) {
        return Some("is planned after the node is fenced".to_owned());
    }
    // A node that is shutting down can still stop its resources.
    let is_able = node.present || node.can_stop_resources() && !brings_up(step.verb);
    (!is_able).then(|| "is planned on a node that is offline".to_owned())
}

fn brings_up(verb: StepVerb) -> bool {
    matches!(verb, StepVerb::Start | StepVerb::Promote | StepVerb::MigrateFrom)
}

/// Returns the reason why the resource must not start on this node, if any.
fn start_obstacle(case: &Case<'_>, step: &SubjectStep) -> Option<String> {
    if !brings_up(step.verb) && step.verb != StepVerb::MigrateTo {
        return None;
    }
    let node = &case.nodes[step.node];
    // Resources can migrate away from a node in standby.
    if step.verb != StepVerb::MigrateTo
        && let Some(why) = node.start_obstacle()
    {
        return Some(format!("is planned on a node that {why}"));
    }
    case.fence_of[step.node].map(|_| "is planned on a node that will be fenced".to_owned())
}
