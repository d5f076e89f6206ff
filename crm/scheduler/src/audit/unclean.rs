//! Audit rule: resources of a lost node count as stopped, and others start, only after its fencing is confirmed.

use super::case::{Case, Fence, StepVerb, SubjectStep};
use super::history::ActivityState;
use super::tree::StartCondition;
use super::violation::{AuditRule, Violation};
use crate::graph::Carrier;

pub(super) fn check(case: &Case<'_>, found: &mut Vec<Violation>) {
    let left = unfenced_members(case);
    for subject in 0..case.steps.len() {
        let mut needs = None;
        for step in &case.steps[subject] {
            match (step.verb, step.carrier) {
                (StepVerb::Start | StepVerb::Promote, Carrier::Agent) => {
                    let needs = *needs.get_or_insert_with(|| case.subjects.needs(subject, &case.options));
                    check_start(case, step, needs, &left, found);
                }
                (StepVerb::Stop | StepVerb::Demote, Carrier::Nobody) => check_implied_stop(case, step, found),
                _ => {}
            }
        }
    }
}

/// Returns the unclean members that the plan could fence but does not.
fn unfenced_members(case: &Case<'_>) -> Vec<usize> {
    let device = |it: &super::tree::Primitive<'_>| it.agent.is_some_and(config::AgentRef::is_fencing);
    let devices = !case.situation.configuration.fence_devices.is_empty() || case.subjects.primitives.iter().any(device);
    // Without quorum no node may be fenced. The rule `quorum` checks starts in that case.
    if !case.options.fencing || !devices || !case.situation.quorate {
        return Vec::new();
    }
    let unclean = |at: &usize| {
        let node = &case.nodes[*at];
        !node.present && !node.gone && !node.joining && case.fence_of[*at].is_none()
    };
    (0..case.nodes.len()).filter(unclean).collect()
}

/// Checks that a start waits for the fencing that it requires.
fn check_start(case: &Case<'_>, step: &SubjectStep, needs: StartCondition, left: &[usize], found: &mut Vec<Violation>) {
    if needs == StartCondition::Fencing {
        for &node in left {
            let node = case.nodes[node].name;
            found.push(case.step_violation(
                AuditRule::Unclean,
                step,
                format!("is planned while {node} is unclean and not fenced"),
            ));
        }
    }
    let waits = |fence: &&Fence| match needs {
        StartCondition::Nothing => false,
        // A recorded state on that node is sufficient: resources that require only quorum do not wait for fencing.
        StartCondition::Quorum => has_no_record(case, step.subject, fence.node),
        StartCondition::Fencing => true,
    };
    for fence in case.fences.iter().filter(waits) {
        if !case.fenced_before(fence.node, step.at) {
            let node = case.nodes[fence.node].name;
            found.push(case.step_violation(
                AuditRule::Unclean,
                step,
                format!("does not wait for the fencing of {node}"),
            ));
        }
    }
}

/// Returns `true` if no state of a resource is recorded on a node.
fn has_no_record(case: &Case<'_>, subject: usize, node: usize) -> bool {
    !case.known[subject].iter().any(|it| it.node == node && it.doing != ActivityState::Unknown)
}

/// Checks that an implied stop or demotion follows the fencing of its node.
fn check_implied_stop(case: &Case<'_>, step: &SubjectStep, found: &mut Vec<Violation>) {
    let runs = case.known[step.subject].iter().any(|it| it.node == step.node && it.doing == ActivityState::Runs);
    let waits = case.subjects.needs(step.subject, &case.options) == StartCondition::Fencing;
    match case.fence_of[step.node] {
        Some(_) if !waits || case.fenced_before(step.node, step.at) => {}
        Some(_) => {
            found.push(case.step_violation(AuditRule::Unclean, step, "does not wait for the fencing that implies it"))
        }
        None if !runs => {}
        None => found.push(case.step_violation(AuditRule::Unclean, step, "is implied, but its node is not fenced")),
    }
}
