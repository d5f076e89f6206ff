//! Known differences that predict Pacemaker's exact answer.
//!
//! Each one changes the input of the scheduler to what Pacemaker takes it for. paceline's plan for that input must
//! then equal Pacemaker's plan for the original one.

use scheduler::facts::Facts;
use scheduler::situation::{OperationStatus, ResourceKind, Situation};
use std::sync::Arc;

/// Known difference in how the input is read.
struct Prediction {
    /// Name, as in `peer-differences.md`.
    name: &'static str,
    /// Change of the input. The facts are those of the original input.
    rewrite: fn(&Facts<'_>, &mut Situation),
}

const PREDICTIONS: [Prediction; 4] = [
    Prediction { name: "node-pending-timeout", rewrite: remove_pending_timeout },
    Prediction { name: "default of globally-unique", rewrite: make_clones_anonymous },
    Prediction { name: "pending start older than failure-timeout", rewrite: expire_pending_operations },
    Prediction { name: "mandatory colocation of a scattered group", rewrite: release_scattered_groups },
];

/// Returns the input as Pacemaker reads it, and the name of the first known difference; `None` if there is none.
#[must_use]
pub fn as_pacemaker_reads(facts: &Facts<'_>) -> Option<(Situation, &'static str)> {
    let mut situation = facts.situation.clone();
    let mut first = None;
    for prediction in &PREDICTIONS {
        (prediction.rewrite)(facts, &mut situation);
        first = first.or((situation != *facts.situation).then_some(prediction.name));
    }
    first.map(|name| (situation, name))
}

fn remove_pending_timeout(_: &Facts<'_>, situation: &mut Situation) {
    situation.configuration_mut().properties.iter_mut().for_each(|set| set.values.node_pending_timeout = None);
}

fn make_clones_anonymous(facts: &Facts<'_>, situation: &mut Situation) {
    for written in &mut situation.configuration_mut().resources {
        let Some(clone) = facts.resource_named(&written.id).map(|at| &facts[at]) else { continue };
        let is_clone = matches!(written.kind, ResourceKind::Clone(_));
        if is_clone && clone.meta.globally_unique && clone.meta_attributes.globally_unique.is_none() {
            written.meta.iter_mut().for_each(|set| set.values.globally_unique = Some(false));
        }
    }
}

fn expire_pending_operations(facts: &Facts<'_>, situation: &mut Situation) {
    let now_ms = situation.now_ms;
    for history in situation.status.iter_mut().flat_map(|node| &mut node.resources) {
        let timeout_ms = facts.resource_named(&history.id).map_or(0, |at| facts[at].meta.failure_timeout_ms);
        Arc::make_mut(history).operations.retain(|operation| {
            let is_old = operation.last_change.is_some_and(|began| began * 1000 + timeout_ms <= now_ms);
            !(operation.status == OperationStatus::Pending && timeout_ms > 0 && is_old)
        });
    }
}

fn release_scattered_groups(facts: &Facts<'_>, situation: &mut Situation) {
    let first_member = |name: &str| {
        let group = facts.resource_named(name).map(|at| &facts[at]).filter(|it| it.is_group() && !it.meta.collocated);
        Some(facts[*group?.children.first()?].id.clone())
    };
    situation.configuration_mut().constraints.colocations.retain_mut(|it| {
        if let Some(member) = first_member(&it.dependent).filter(|_| it.score.is_mandatory() || it.score.is_never()) {
            it.dependent = member;
        }
        let members = it.sets.iter_mut().flat_map(|set| &mut set.members).filter(|_| it.score.is_mandatory());
        members.for_each(|name| *name = first_member(name).unwrap_or_else(|| name.clone()));
        !it.score.is_mandatory() || first_member(&it.primary).is_none()
    });
}
