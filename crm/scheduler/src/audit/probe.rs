//! Audit rule: a resource starts only after its probes have finished.

use super::case::{Case, StepVerb, SubjectStep};
use super::graph::PrecedenceSearch;
use super::violation::{AuditRule, Violation};
use crate::graph::Carrier;

pub(super) fn check(case: &Case<'_>, before: &mut PrecedenceSearch<'_>, found: &mut Vec<Violation>) {
    for (subject, it) in case.subjects.all.iter().enumerate() {
        let starts: Vec<&SubjectStep> =
            case.planned_steps(subject, StepVerb::Start).filter(|it| it.carrier == Carrier::Agent).collect();
        for start in starts {
            for probe in case.planned_steps(subject, StepVerb::Probe) {
                let here = probe.node == start.node;
                let concerns = it.once || here;
                if concerns && !before.precedes(probe.at, start.at) {
                    let on = case.nodes[probe.node].name;
                    found.push(case.step_violation(
                        AuditRule::Probe,
                        start,
                        format!("does not wait for the probe on {on}"),
                    ));
                }
            }
        }
    }
}
