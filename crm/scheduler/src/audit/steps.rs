//! Audit rule: the actions of one resource run in order: demote, stop, start, promote, monitor.

use super::case::{Case, StepVerb, SubjectStep};
use super::graph::PrecedenceSearch;
use super::violation::{AuditRule, Violation};

/// Pairs of actions of one resource on a node. The first must finish before the second begins.
const ACTION_SEQUENCE: [(StepVerb, StepVerb); 8] = [
    (StepVerb::Demote, StepVerb::Stop),
    (StepVerb::Stop, StepVerb::Start),
    (StepVerb::Start, StepVerb::Promote),
    (StepVerb::Demote, StepVerb::Promote),
    (StepVerb::Start, StepVerb::Watch),
    (StepVerb::Promote, StepVerb::Watch),
    (StepVerb::Demote, StepVerb::Start),
    (StepVerb::Stop, StepVerb::Promote),
];

pub(super) fn check(case: &Case<'_>, before: &mut PrecedenceSearch<'_>, found: &mut Vec<Violation>) {
    for steps in &case.steps {
        let mut acts: Vec<&SubjectStep> = steps.iter().filter(|step| step.verb != StepVerb::Probe).collect();
        acts.sort_by_key(|step| step.node);
        for group in acts.chunk_by(|left, right| left.node == right.node) {
            for then in group {
                for first in group.iter().filter(|first| ACTION_SEQUENCE.contains(&(first.verb, then.verb))) {
                    if !before.precedes(first.at, then.at) {
                        let message = format!("does not wait for its {}", case.action(first).operation);
                        found.push(case.step_violation(AuditRule::Steps, then, message));
                    }
                }
            }
        }
    }
}
