//! Audit rule: no resource stops while another one, which must stop before it, could not be stopped and may still run.

use super::{OrderCheck, OrderSide};
use crate::audit::case::StepVerb;
use crate::audit::history::Activity;
use crate::audit::violation::AuditRule;
use crate::graph::Carrier;
use crate::role::Role;

impl OrderCheck<'_, '_, '_, '_> {
    /// Checks the planned stops and demotions of `then`. Optional orders do not apply: nothing stops in `first`.
    pub(super) fn check_stuck(&mut self, id: &str, first: OrderSide<'_>, then: OrderSide<'_>) {
        let down = |side: OrderSide<'_>| matches!(side.verb, StepVerb::Stop | StepVerb::Demote);
        if self.is_optional || !down(first) || !down(then) {
            return;
        }
        let stuck = self.stuck_subjects(first);
        if stuck.is_empty() {
            return;
        }
        for step in self.steps(then).into_iter().filter(|step| step.carrier == Carrier::Agent) {
            // An instance of a clone serves only the resources on its node.
            let several = self.case.primitive(step.subject).clone.is_some();
            let uses = |&&(subject, node): &&(usize, usize)| subject != step.subject && (node == step.node || !several);
            if let Some(&(subject, _)) = stuck.iter().find(uses) {
                let message = format!(
                    "is planned although {} could not be stopped (order {id})",
                    self.case.subjects.all[subject].name
                );
                self.found.push(self.case.step_violation(AuditRule::Stuck, &step, message));
            }
        }
    }

    /// Returns the subjects that could not be stopped, each with its node. Subjects that the plan stops and fenced
    /// nodes do not count.
    fn stuck_subjects(&self, side: OrderSide<'_>) -> Vec<(usize, usize)> {
        let case = self.case;
        let remains = |subject: usize, it: &Activity<'_>| {
            let stops = |of: usize| case.planned_steps(of, StepVerb::Stop).any(|step| step.node == it.node);
            it.stop_failed
                && !case.primitive(subject).meta.forgets_failures()
                && case.nodes[it.node].can_stop_resources()
                && case.fence_of[it.node].is_none()
                && (side.verb == StepVerb::Stop || it.role == Role::Promoted)
                && !stops(subject)
        };
        let subjects = side.primitives.iter().flat_map(|&at| &case.subjects_of[at]).copied();
        let all = subjects.flat_map(|subject| case.activities(subject).map(move |it| (subject, it)));
        all.filter(|&(subject, it)| remains(subject, it)).map(|(subject, it)| (subject, it.node)).collect()
    }
}
