//! Audit rule: a resource that must run only once is never planned to run twice. Before it starts, it is stopped on
//! other nodes or these nodes are fenced.

use super::case::{Case, StepVerb, SubjectStep};
use super::graph::PrecedenceSearch;
use super::history::Activity;
use super::violation::{AuditRule, Violation};
use crate::graph::Carrier;

pub(super) fn check(case: &Case<'_>, before: &mut PrecedenceSearch<'_>, found: &mut Vec<Violation>) {
    for (subject, it) in case.subjects.all.iter().enumerate() {
        // Pseudo-actions do not count: they stand for a live migration or for an instance that already runs.
        let starts: Vec<&SubjectStep> =
            case.planned_steps(subject, StepVerb::Start).filter(|it| it.carrier == Carrier::Agent).collect();
        if it.once
            && let Some(other) = starts.iter().find(|other| other.node != starts[0].node)
        {
            found.push(case.step_violation(
                AuditRule::Single,
                other,
                "is planned although the resource is also started on another \
             node",
            ));
        }
        for start in starts {
            for here in case.activities(subject) {
                if let Some(why) = duplicate_reason(case, before, start, here, it.once) {
                    found.push(case.step_violation(AuditRule::Single, start, why));
                }
            }
        }
    }
}

/// Returns the reason why the resource, which is active at `here`, may run twice after this start.
fn duplicate_reason(
    case: &Case<'_>,
    before: &mut PrecedenceSearch<'_>,
    start: &SubjectStep,
    here: &Activity<'_>,
    once: bool,
) -> Option<String> {
    let same = here.node == start.node;
    if !once && !same {
        return None;
    }
    if case.fenced_before(here.node, start.at) || ends_before(case, before, start.subject, here.node, start.at) {
        return None;
    }
    // After an expired failure the resource is probed again. If it still runs, this start is cancelled.
    let mut probes = case.planned_steps(start.subject, StepVerb::Probe).filter(|probe| probe.node == here.node);
    if here.failed && probes.any(|probe| before.precedes(probe.at, start.at)) {
        return None;
    }
    let node = case.nodes[here.node].name;
    if !same {
        return Some(format!(
            "is planned although the resource may run on {node}: no stop there and no fencing of {node} comes first"
        ));
    }
    // A start without a result is repeated, which agents must support.
    (!here.pending).then(|| "is planned although the resource may already run there: no stop comes first".to_owned())
}

/// Returns `true` if `subject` stops on `node` before the action at `at`.
pub(super) fn ends_before(
    case: &Case<'_>,
    before: &mut PrecedenceSearch<'_>,
    subject: usize,
    node: usize,
    at: usize,
) -> bool {
    case.planned_steps(subject, StepVerb::Stop).any(|stop| stop.node == node && before.precedes(stop.at, at))
}
