//! Audit rule: a clone never exceeds its limits for instances and promoted instances, not even temporarily.

use super::case::{Case, StepVerb, SubjectStep};
use super::graph::PrecedenceSearch;
use super::tree::InstanceKind;
use super::violation::{AuditRule, Violation};
use crate::graph::Carrier;
use crate::role::Role;

pub(super) fn check(case: &Case<'_>, before: &mut PrecedenceSearch<'_>, found: &mut Vec<Violation>) {
    for (primitive, subjects) in case.subjects.primitives.iter().zip(&case.subjects_of) {
        let limits = match primitive.sort {
            InstanceKind::Alone => continue,
            InstanceKind::Unique | InstanceKind::Anonymous => {
                let Some(clone) = primitive.clone else { continue };
                let meta = case.subjects.reader().parent_meta(clone);
                let all = InstanceLimit { all: meta.clone_max(case.nodes.len()), one_node: meta.node_max() };
                let promoted = InstanceLimit { all: meta.promoted_max(), one_node: meta.promoted_node_max() };
                [(StepVerb::Start, all), (StepVerb::Promote, promoted)]
            }
        };
        for (verb, limit) in limits {
            let family = InstanceCheck { case, subjects, verb, limit };
            family.check_final_count(found);
            family.check_transition(before, found);
        }
    }
}

/// Maximum number of instances, in total and per node.
#[derive(Clone, Copy)]
struct InstanceLimit {
    all: i64,
    one_node: i64,
}

/// Instances of a cloned primitive, and the action whose limit is checked.
struct InstanceCheck<'c, 'a> {
    case: &'c Case<'a>,
    subjects: &'c [usize],
    verb: StepVerb,
    limit: InstanceLimit,
}

impl InstanceCheck<'_, '_> {
    fn planned_additions(&self) -> impl Iterator<Item = &SubjectStep> {
        let planned = self.subjects.iter().flat_map(|&subject| self.case.planned_steps(subject, self.verb));
        planned.filter(|step| step.carrier == Carrier::Agent)
    }

    /// Returns the arrivals of live migrations, which change the number of instances per node but not the total.
    fn arrivals(&self) -> impl Iterator<Item = &SubjectStep> {
        let starts = self.verb == StepVerb::Start;
        let subjects = self.subjects.iter().filter(move |_| starts);
        subjects.flat_map(|&subject| self.case.planned_steps(subject, StepVerb::MigrateFrom))
    }

    fn counts_role(&self, role: Role) -> bool {
        self.verb != StepVerb::Promote || role == Role::Promoted
    }

    fn limit_name(&self) -> &'static str {
        if self.verb == StepVerb::Promote { "promoted instances" } else { "instances" }
    }

    /// Checks the limits after the transition. A clone that gets no new instances may exceed its limit, as before.
    fn check_final_count(&self, found: &mut Vec<Violation>) {
        let Some(first) = self.planned_additions().chain(self.arrivals()).next() else { return };
        let after = self.subjects.iter().flat_map(|&subject| &self.case.after[subject]);
        let nodes: Vec<usize> = after.filter(|(_, role)| self.counts_role(*role)).map(|(node, _)| *node).collect();
        let count = |nodes: usize| i64::try_from(nodes).unwrap_or(i64::MAX);
        if count(nodes.len()) > self.limit.all {
            let message =
                format!("results in {} {}, but the limit is {}", nodes.len(), self.limit_name(), self.limit.all);
            found.push(self.case.step_violation(AuditRule::Instances, first, message));
        }
        for up in self.planned_additions().chain(self.arrivals()) {
            let here = nodes.iter().filter(|node| **node == up.node).count();
            if count(here) > self.limit.one_node {
                let (what, most) = (self.limit_name(), self.limit.one_node);
                let message = format!("results in {here} {what} on this node, but the limit is {most}");
                found.push(self.case.step_violation(AuditRule::Instances, up, message));
            }
        }
    }

    /// Checks the limits during the transition: old instances must stop first if there is no room for both.
    fn check_transition(&self, before: &mut PrecedenceSearch<'_>, found: &mut Vec<Violation>) {
        let downs: Vec<&SubjectStep> =
            self.subjects.iter().flat_map(|&subject| self.planned_removals(subject)).collect();
        let active: usize = self.subjects.iter().map(|&subject| self.active_instances(subject)).sum();
        let count = i64::try_from(active + self.planned_additions().count()).unwrap_or(i64::MAX);
        if downs.is_empty() || count <= self.limit.all {
            return;
        }
        for up in self.planned_additions() {
            // Only as many instances as exceed the limit must stop first.
            let others =
                self.planned_additions().filter(|other| other.at != up.at && !before.precedes(up.at, other.at));
            let others = Vec::from_iter(others);
            // An instance that restarts in place adds nothing, whenever it does so.
            let gone = downs.iter().filter(|down| {
                let restarts = others.iter().filter(|it| (it.subject, it.node) == (down.subject, down.node));
                restarts.chain([&up]).any(|it| before.precedes(down.at, it.at))
            });
            let at_once = i64::try_from((active + others.len() + 1).saturating_sub(gone.count())).unwrap_or(i64::MAX);
            if at_once > self.limit.all {
                let message = format!(
                    "may temporarily result in {at_once} {}, but the limit is {}",
                    self.limit_name(),
                    self.limit.all
                );
                found.push(self.case.step_violation(AuditRule::Instances, up, message));
            }
        }
    }

    /// Returns the number of active instances. An old instance does not count if the plan starts it again on the same
    /// node, because its start has no result.
    fn active_instances(&self, subject: usize) -> usize {
        let repeated = |node: usize| {
            let mut starts = self.case.planned_steps(subject, StepVerb::Start);
            self.verb == StepVerb::Start && starts.any(|start| start.node == node)
        };
        let active = self.case.activities(subject).filter(|it| it.is_confirmed() && self.counts_role(it.role));
        active.filter(|it| !(it.pending && repeated(it.node))).count()
    }

    /// Returns the steps that stop or demote an active instance.
    fn planned_removals(&self, subject: usize) -> impl Iterator<Item = &SubjectStep> {
        let down = if self.verb == StepVerb::Promote { StepVerb::Demote } else { StepVerb::Stop };
        let counted = move |step: &&SubjectStep| {
            self.case
                .activities(step.subject)
                .any(|it| it.is_confirmed() && it.node == step.node && self.counts_role(it.role))
        };
        self.case.planned_steps(subject, down).filter(counted)
    }
}
