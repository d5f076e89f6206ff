//! Audit rule: mandatory colocations are satisfied after the transition. Those of sets are not checked.

use super::case::{Case, StepVerb, SubjectStep};
use super::scope::ConstraintNames;
use super::violation::{AuditRule, Violation};
use crate::graph::Carrier;
use crate::role::Role;
use crate::situation::Colocation;

pub(super) fn check(case: &Case<'_>, scope: &ConstraintNames<'_>, found: &mut Vec<Violation>) {
    check_groups(case, found);
    for it in &case.situation.configuration.constraints.colocations {
        if it.sets.is_empty() && (it.score.is_mandatory() || it.score.is_never()) {
            check_colocation(case, scope, it, found);
        }
    }
}

/// Checks that a group member starts on the node of the previous member.
fn check_groups(case: &Case<'_>, found: &mut Vec<Violation>) {
    for (subject, it) in case.subjects.all.iter().enumerate() {
        let primitive = &case.subjects.primitives[it.primitive];
        let Some((group, place)) = primitive.group.filter(|(_, place)| *place > 0) else { continue };
        if !primitive.meta.collocated() {
            continue;
        }
        let previous = &case.subjects.primitives[it.primitive - 1];
        let name = match it.name.strip_prefix(primitive.id) {
            Some(number) => format!("{}{number}", previous.id),
            None => continue,
        };
        debug_assert!(place > 0, "the first member has no previous member");
        let Some(beside) = case.subjects.find(&name) else { continue };
        for up in planned_arrivals(case, subject, Role::Started) {
            let there = case.after[beside].iter().any(|(node, _)| *node == up.node);
            if !there && !case.may_stay(beside, Some(up.node)) {
                let message = format!("is planned without {name}, the previous member of group {}", group.id);
                found.push(case.step_violation(AuditRule::Together, up, message));
            }
        }
    }
}

/// Returns the steps that bring a resource to a node in a role, including live migrations.
fn planned_arrivals<'c>(case: &'c Case<'_>, subject: usize, role: Role) -> impl Iterator<Item = &'c SubjectStep> {
    let verbs: &[StepVerb] =
        if role == Role::Promoted { &[StepVerb::Promote] } else { &[StepVerb::Start, StepVerb::MigrateFrom] };
    let steps = verbs.iter().flat_map(move |&verb| case.planned_steps(subject, verb));
    // An instance that is promoted after its start does not count as unpromoted.
    let promoted = move |step: &&SubjectStep| {
        let mut after = case.after[subject].iter();
        role == Role::Unpromoted && after.any(|(node, is)| *node == step.node && *is == Role::Promoted)
    };
    steps.filter(|step| step.carrier == Carrier::Agent).filter(move |step| !promoted(step))
}

/// Returns the role that a constraint applies to; `Started` stands for any role.
fn constrained_role(named: Option<Role>) -> Role {
    named.filter(|role| matches!(role, Role::Promoted | Role::Unpromoted)).unwrap_or(Role::Started)
}

fn check_colocation(case: &Case<'_>, scope: &ConstraintNames<'_>, it: &Colocation, found: &mut Vec<Violation>) {
    let (dependents, primaries) = (scope.primitives(&it.dependent), scope.primitives(&it.primary));
    if primaries.is_empty() {
        return;
    }
    let (dependent_role, primary_role) = (constrained_role(it.dependent_role), constrained_role(it.primary_role));
    // A resource that is not promotable has neither promoted nor unpromoted instances.
    let promotable = |primitives: &[usize]| {
        let subjects = primitives.iter().flat_map(|&at| &case.subjects_of[at]);
        subjects.into_iter().any(|&subject| case.is_promotable(subject))
    };
    if primary_role == Role::Promoted && !promotable(primaries)
        || dependent_role == Role::Unpromoted && !promotable(dependents)
    {
        return;
    }
    let attribute = it.node_attribute.as_deref().filter(|name| *name != "#uname");
    let place = |node: usize| match attribute {
        None => Some(case.nodes[node].name.to_owned()),
        Some(name) => case.nodes[node].attributes(case.situation).get(name).cloned(),
    };
    let subjects = |primitives: &[usize]| -> Vec<usize> {
        primitives.iter().flat_map(|&at| &case.subjects_of[at]).copied().collect()
    };
    let there = |subject: usize, role: Role, with: usize| {
        let mut after = case.after[subject].iter().filter(|(_, is)| role == Role::Started || role == *is);
        after.any(|(node, _)| *node == with || attribute.is_some() && place(*node) == place(with))
    };
    // `true` if a primary with a recorded state cannot leave this node, or another one at the same location.
    let stays = |subject: usize, with: usize| {
        let near = |node: usize| node != with && attribute.is_some() && place(node) == place(with);
        let mut known = case.known[subject].iter().peekable();
        known.peek().is_some()
            && (case.is_stuck(subject, with) || known.any(|it| near(it.node) && case.is_stuck(subject, it.node)))
    };
    // A failure that is ignored does not affect other resources.
    let counts = |subject: usize, with: usize| primary_role == Role::Started && case.may_stay(subject, Some(with));
    let primaries = subjects(primaries);
    let dependents = subjects(dependents);
    for &dependent in &dependents {
        for up in planned_arrivals(case, dependent, dependent_role) {
            // A resource that cannot be stopped satisfies a colocation, but does not keep other resources away.
            let with = primaries.iter().any(|&primary| match there(primary, primary_role, up.node) {
                true => it.score.is_mandatory() || !case.is_stuck(primary, up.node),
                false => it.score.is_mandatory() && (stays(primary, up.node) || counts(primary, up.node)),
            });
            let why = if it.score.is_mandatory() && !with {
                format!("is planned away from {} (colocation {})", it.primary, it.id)
            } else if it.score.is_never() && with {
                format!("is planned together with {} (colocation {})", it.primary, it.id)
            } else {
                continue;
            };
            found.push(case.step_violation(AuditRule::Together, up, why));
        }
    }
    if it.score.is_never() {
        for &primary in &primaries {
            for up in planned_arrivals(case, primary, primary_role).filter(|up| !case.is_stuck(primary, up.node)) {
                // Dependents that cannot or must not be stopped do not keep other resources away.
                let follows =
                    |dependent: usize| there(dependent, dependent_role, up.node) && !case.is_stuck(dependent, up.node);
                if dependents.iter().any(|&dependent| follows(dependent)) {
                    let message = format!("is planned together with {} (colocation {})", it.dependent, it.id);
                    found.push(case.step_violation(AuditRule::Together, up, message));
                }
            }
        }
    }
}
