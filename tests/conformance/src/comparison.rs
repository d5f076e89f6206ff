//! Compares the plans of paceline and Pacemaker for a CIB.

use crate::sequence::PlanStep;
use crate::{peer, prediction, sequence};
use scheduler::assign::{assign, assign_in_sequence};
use scheduler::audit::{AuditRule, audit};
use scheduler::constraint;
use scheduler::facts::Facts;
use scheduler::rule::date;
use scheduler::schedule::Schedule;
use scheduler::situation::Situation;
use std::path::Path;

/// Class of differences that no rule predicts.
pub const UNKNOWN: &str = "not predicted";

/// Class of clusters that cannot be read, or whose plan fails the audit.
pub const FAILED: &str = "failed";

/// Class of differences that exist only because paceline looks ahead at later transitions.
const AVOIDED_TRANSITION: &str = "further transition avoided";

/// Class of differences that exist only because paceline gives a second chance to resources without a node.
const SECOND_CHANCE: &str = "more resources run";

/// Differences between the two plans, and their class.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Difference {
    /// Name of the class, or [`UNKNOWN`]; `None` if the plans are equal.
    pub class: Option<&'static str>,
    /// One line for each action that only one plan contains or, if the actions are equal, for each order that only one
    /// plan requires. If there is no plan: the error.
    pub lines: Vec<String>,
    /// `true` if both plans contain the same agent and fencing actions.
    pub same_actions: bool,
}

/// Compares the plans for a CIB at the time `now` (ISO 8601). Overwrites `file` with the CIB that Pacemaker reads.
#[must_use]
pub fn compare_plans(xml: &str, now: &str, file: &Path) -> Difference {
    let read = import::read(xml).map_err(|problem| problem.to_string());
    let read =
        read.and_then(|it| Ok((it, date::parse_time(now).ok_or_else(|| format!("{now}: not an ISO 8601 time"))?)));
    let situation = match read {
        Ok((situation, now)) => Situation { now_ms: now.saturating_mul(1000), ..situation },
        Err(problem) => return Difference { class: Some(FAILED), lines: vec![problem], same_actions: false },
    };
    let answer = std::fs::write(file, peer::for_old_release(xml))
        .map_err(|error| format!("cannot write {}: {error}", file.display()))
        .and_then(|()| peer::pacemaker_plan(file, now));
    match answer {
        Ok(theirs) => {
            let facts = scheduler::facts::read(&situation);
            let schedule = scheduler::plan_facts(&facts);
            let (lines, same_actions) = plan_differences(&theirs, &schedule);
            let refused = audit_violations(&situation, &schedule);
            if !refused.is_empty() {
                let lines = [refused, lines].concat();
                return Difference { class: Some(FAILED), lines, same_actions: false };
            }
            let class = (!lines.is_empty()).then(|| {
                if sequence::has_cycle(&theirs) {
                    return peer::ENDLESS_PLAN;
                }
                if is_predicted(&theirs, &facts) {
                    return own_class(&facts);
                }
                let read = prediction::as_pacemaker_reads(&facts);
                read.filter(|(read, _)| is_predicted(&theirs, &scheduler::facts::read(read)))
                    .map_or(UNKNOWN, |(_, name)| name)
            });
            Difference { class, lines, same_actions }
        }
        Err(problem) => {
            let class = match problem.as_str() {
                peer::NO_ANSWER => peer::NO_ANSWER,
                text if text.contains("assertion") => peer::FAILED_ASSERTION,
                _ => FAILED,
            };
            Difference { class: Some(class), lines: vec![problem], same_actions: false }
        }
    }
}

/// Returns the class of a plan that differs from Pacemaker's only because of a step that Pacemaker does not have.
fn own_class(facts: &Facts<'_>) -> &'static str {
    let constraints = constraint::resolve(facts);
    let is_same = assign(facts, &constraints).node == assign_in_sequence(facts, &constraints, &[]).0.node;
    if is_same { AVOIDED_TRANSITION } else { SECOND_CHANCE }
}

/// Returns `true` if Pacemaker's plan is that of paceline for `facts` without the steps that only paceline has.
fn is_predicted(theirs: &[PlanStep], facts: &Facts<'_>) -> bool {
    plan_differences(theirs, &scheduler::plan_without_lookahead(facts)).0.is_empty()
}

/// Returns the differences in actions, or in the order of equal actions, and whether the actions are equal.
fn plan_differences(theirs: &[PlanStep], schedule: &Schedule) -> (Vec<String>, bool) {
    let ours = peer::schedule_steps(schedule);
    let lines = peer::action_differences(&peer::count_actions(theirs), &peer::count_actions(&ours));
    if lines.is_empty() {
        return (sequence::order_differences(&sequence::action_order(theirs), &sequence::action_order(&ours)), true);
    }
    (lines, false)
}

/// Returns the audit violations in paceline's plan, except those that the audit cannot decide reliably.
fn audit_violations(situation: &Situation, schedule: &Schedule) -> Vec<String> {
    let violations = audit(situation, schedule);
    let certain = violations.iter().filter(|it| !matches!(it.rule, AuditRule::Together | AuditRule::Order));
    certain.map(|it| format!("the plan violates an audit rule: {it}")).collect()
}
