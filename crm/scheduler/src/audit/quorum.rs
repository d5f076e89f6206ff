//! Audit rule: without quorum, resources start only if the configuration allows it.

use super::case::{Case, StepVerb};
use super::history::ActivityState;
use super::tree::StartCondition;
use super::violation::{AuditRule, Violation};
use crate::graph::Carrier;
use crate::role::Role;
use config::NoQuorumPolicy;

pub(super) fn check(case: &Case<'_>, found: &mut Vec<Violation>) {
    if case.situation.quorate {
        return;
    }
    for step in case.steps.iter().flatten().filter(|step| step.carrier == Carrier::Agent) {
        if !matches!(step.verb, StepVerb::Start | StepVerb::Promote)
            || case.subjects.needs(step.subject, &case.options) == StartCondition::Nothing
        {
            continue;
        }
        let promotes = step.verb == StepVerb::Promote;
        let allowed = match case.options.policy {
            // Resources that were running may start again in the same role, also after a failure.
            NoQuorumPolicy::Freeze => case.known[step.subject].iter().any(|it| {
                let node = &case.nodes[it.node];
                let ours = case.options.fencing || node.can_stop_resources();
                let ran = it.doing == ActivityState::Runs && (!promotes || it.role == Role::Promoted);
                ours && (ran || it.missed && !promotes)
            }),
            // Promotable instances continue unpromoted.
            NoQuorumPolicy::Demote => !promotes && case.is_promotable(step.subject),
            NoQuorumPolicy::Stop => false,
        };
        if !allowed {
            found.push(case.step_violation(AuditRule::Quorum, step, "is planned without quorum"));
        }
    }
}
