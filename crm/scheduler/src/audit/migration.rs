//! Audit rule: a live migration begins on the node that runs the resource, and its actions run in order.

use super::case::{Case, StepVerb, SubjectStep};
use super::graph::PrecedenceSearch;
use super::history::ActivityState;
use super::violation::{AuditRule, Violation};

pub(super) fn check(case: &Case<'_>, before: &mut PrecedenceSearch<'_>, found: &mut Vec<Violation>) {
    for subject in 0..case.steps.len() {
        for from in case.planned_steps(subject, StepVerb::MigrateFrom) {
            check_arrival(case, before, from, found);
        }
        for to in case.planned_steps(subject, StepVerb::MigrateTo) {
            check_departure(case, to, found);
            let target = case.action(to).migration.as_ref().map(|(_, target)| target.as_str());
            let mut stops = case.planned_steps(subject, StepVerb::Stop);
            if stops.any(|stop| Some(case.nodes[stop.node].name) == target && !before.precedes(stop.at, to.at)) {
                found.push(case.step_violation(AuditRule::Migration, to, "does not wait for the stop on the target"));
            }
        }
    }
}

/// Checks that `migrate_from` follows `migrate_to` and precedes the stop on the source node.
fn check_arrival(case: &Case<'_>, before: &mut PrecedenceSearch<'_>, from: &SubjectStep, found: &mut Vec<Violation>) {
    let Some((source, target)) = &case.action(from).migration else {
        found.push(case.step_violation(AuditRule::Migration, from, "has no source and target node"));
        return;
    };
    if target != case.nodes[from.node].name || source == target {
        found.push(case.step_violation(
            AuditRule::Migration,
            from,
            format!("has the wrong source or target node: {source}, {target}"),
        ));
    }
    let begun = case.activities(from.subject).any(|it| it.sent_to == Some(target.as_str()));
    let sent = case.planned_steps(from.subject, StepVerb::MigrateTo).find(|to| case.nodes[to.node].name == source);
    match sent {
        Some(to) if before.precedes(to.at, from.at) => {}
        None if begun => {}
        _ => found.push(case.step_violation(
            AuditRule::Migration,
            from,
            format!("does not wait for migrate_to on {source}"),
        )),
    }
    let stop = case.planned_steps(from.subject, StepVerb::Stop).find(|stop| case.nodes[stop.node].name == source);
    match stop {
        Some(stop) if before.precedes(from.at, stop.at) => {}
        Some(_) => found.push(case.step_violation(
            AuditRule::Migration,
            from,
            format!("does not finish before the stop on {source}"),
        )),
        None => found.push(case.step_violation(AuditRule::Migration, from, format!("has no stop on {source}"))),
    }
}

/// Checks that the resource runs on the source node and that the target node receives it.
fn check_departure(case: &Case<'_>, to: &SubjectStep, found: &mut Vec<Violation>) {
    // The scheduler ignores expired failures, so a resource that a monitor found stopped can still count as running.
    if !case.known[to.subject].iter().any(|it| it.node == to.node && (it.doing == ActivityState::Runs || it.failed)) {
        found.push(case.step_violation(AuditRule::Migration, to, "moves a resource that does not run there"));
    }
    let target = case.action(to).migration.as_ref().map(|(_, target)| target.as_str());
    let arrives = |from: &SubjectStep| Some(case.nodes[from.node].name) == target;
    if !case.planned_steps(to.subject, StepVerb::MigrateFrom).any(arrives) {
        found.push(case.step_violation(AuditRule::Migration, to, "has no migrate_from on the target node"));
    }
}
