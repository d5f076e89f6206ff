//! Rules that the plans for any cluster must follow. They apply to each schedule, to the situation after it, and to the
//! transitions until the cluster is idle.

use crate::course::{self, CourseEnd, SimulatedCourse};
use crate::element::Element;
use crate::{availability, placement, shrink};
use config::OperationName;
use scheduler::audit::{AuditRule, audit};
use scheduler::execute::simulate_transition;
use scheduler::graph::Carrier;
use scheduler::situation::Situation;
use scheduler::{facts, schedule};

/// Number of simulations with another permitted order of actions.
const SHUFFLES: u64 = 2;

/// Permitted kinds of further transitions after one in which every action succeeded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum FollowUp {
    /// No service is affected: the cluster probes resources, updates monitors, and cleans up histories.
    Untouched,
    /// The first transition had new results, such as the outcome of an interrupted migration, or a fenced node that is
    /// back. With these results known in advance, one transition is sufficient.
    Learned,
}

/// Results of the checks for one cluster.
#[derive(Clone, Debug, Default)]
pub struct PropertyReport {
    /// Violated rules.
    pub wrong: Vec<String>,
    /// Possible violations of groups, orders and colocations. These may be false, because the audit knows less about
    /// unmanaged resources than the scheduler.
    pub doubts: Vec<String>,
    /// Kind of the transitions that follow the first one, if its actions run in the planned order.
    pub later: Option<FollowUp>,
}

/// Checks all plans for a cluster until it is idle, with actions in the planned order and in other permitted orders.
#[must_use]
pub fn check_situation(situation: &Situation, seed: u64) -> PropertyReport {
    let mut found = PropertyReport::default();
    // Formatting takes longer than scheduling, so the debug output is compared only for some seeds.
    let (once, again) = (schedule(situation), schedule(&situation.clone()));
    if once != again || (seed.is_multiple_of(16) && format!("{once:?}") != format!("{again:?}")) {
        found.wrong.push("equal situations have different schedules".to_string());
    }
    let written = check_course(situation, None, &mut found);
    match follow_up(situation, &written) {
        Ok(later) => found.later = later,
        Err(line) => found.wrong.push(line),
    }
    for shuffle in 1..=SHUFFLES {
        let order = seed.wrapping_mul(31).wrapping_add(shuffle);
        if !written.has_same_result(situation, order) {
            check_course(situation, Some(order), &mut found);
        }
    }
    found.wrong.sort();
    found.wrong.dedup();
    found
}

/// Returns the limits of instances that are exceeded after the actions that the audit allows.
#[must_use]
pub fn check_audited_plan(situation: &Situation) -> Vec<String> {
    let facts = facts::read(situation);
    let safe = scheduler::cut::remove_violations(situation, &facts, scheduler::plan_facts(&facts));
    placement::check_transition(situation, &simulate_transition(&facts, &safe.schedule))
}

/// Removes everything from a CIB that is not needed for a violation that contains `words`, or for the [`FollowUp`] with
/// this name. The fence device and resources with a history stay configured: other rules apply without them.
///
/// # Errors
/// Returns an error if the CIB cannot be read, or if there is no such violation.
pub fn shrink_violation(xml: &str, now_ms: i64, words: &str) -> Result<String, String> {
    let check = |cib: &Element| -> Option<(usize, bool)> {
        let situation = Situation { now_ms, ..import::read(&cib.write()).ok()? };
        let facts = facts::read(&situation);
        let lacks_device = facts.options.fencing_enabled && !facts.options.fencing_possible;
        let removed = facts.all_resources().filter(|&at| facts[at].removed || lacks_device).count();
        let found = check_situation(&situation, 0);
        let later = found.later.map(|later| format!("{later:?}"));
        Some((removed, found.wrong.iter().chain(&found.doubts).chain(&later).any(|line| line.contains(words))))
    };
    let cib = Element::read(xml)?;
    let Some((removed, true)) = check(&cib) else { return Err(format!("no violation contains {words:?}")) };
    let whole = cib.clone();
    let still_wrong = |cib: &Element| check(cib).is_some_and(|(now, found)| found && now <= removed);
    Ok(shrink::shrink(cib, |cib| is_plausible(&whole, cib) && still_wrong(cib)).write())
}

/// Returns `true` if a part of a CIB has complete histories, and configures each node that has a status. Other CIBs
/// violate rules for other reasons.
fn is_plausible(whole: &Element, part: &Element) -> bool {
    let named = |cib: &Element, name: &str| -> Vec<Element> {
        cib.paths(|it| it.name == name).iter().map(|path| cib.at(path).clone()).collect()
    };
    let (histories, nodes) = (named(whole, "lrm_resource"), named(part, "node"));
    let is_configured = |state: &Element| nodes.iter().any(|node| node.get("id") == state.get("id"));
    named(part, "lrm_resource").iter().all(|history| histories.contains(history))
        && named(part, "node_state").iter().all(is_configured)
}

/// Simulates transitions until the cluster is idle, and checks each schedule and the situation after it.
fn check_course(situation: &Situation, order: Option<u64>, found: &mut PropertyReport) -> SimulatedCourse {
    let mut wrong = Vec::new();
    let course = course::simulate_course(situation, order, |now, schedule, later| {
        for violation in audit(now, schedule) {
            let doubt = matches!(violation.rule, AuditRule::Together | AuditRule::Order);
            let lines = if doubt { &mut found.doubts } else { &mut wrong };
            lines.push(violation.to_string());
        }
        wrong.extend(placement::check_transition(now, later));
    });
    wrong.extend(course_violation(&course));
    if let Some((situation, schedule)) = &course.last {
        wrong.extend(placement::check_idle(situation, schedule));
        wrong.extend(availability::check_idle(situation));
    }
    let how = order.map_or_else(|| "in the planned order".to_string(), |order| format!("in shuffled order {order}"));
    found.wrong.extend(wrong.into_iter().map(|line| format!("{how}: {line}")));
    course
}

/// Maximum number of transitions until the cluster is idle, including those after new results.
const MAX_TRANSITIONS: usize = 3;

/// Returns the violation in a sequence of transitions, if any.
fn course_violation(course: &SimulatedCourse) -> Option<String> {
    match course.end {
        CourseEnd::Circle => Some(format!("the transitions form a cycle: {}", describe_course(course))),
        CourseEnd::Endless => Some(format!("never idle: {}", describe_course(course))),
        CourseEnd::Rest => (course.transitions.len() > MAX_TRANSITIONS)
            .then(|| format!("too many transitions: {}", describe_course(course))),
    }
}

fn describe_course(course: &SimulatedCourse) -> String {
    course.transitions.iter().map(|it| it.done.join(", ")).collect::<Vec<_>>().join(" | ")
}

/// Returns the kind of the transitions that follow the first one, if any, or an error if they are not permitted.
fn follow_up(situation: &Situation, course: &SimulatedCourse) -> Result<Option<FollowUp>, String> {
    let rests = |course: &SimulatedCourse| course.transitions.iter().skip(1).all(|it| it.spares_services);
    if rests(course) {
        return Ok((course.transitions.len() > 1).then_some(FollowUp::Untouched));
    }
    if rests(&course::simulate_course(&with_known_results(situation), None, |_, _, _| {})) {
        return Ok(Some(FollowUp::Learned));
    }
    Err(format!("one transition is not sufficient: {}", describe_course(course)))
}

/// Returns the situation with results known in advance: probes are complete, and nodes are fenced.
fn with_known_results(situation: &Situation) -> Situation {
    let facts = facts::read(situation);
    let mut schedule = scheduler::plan_facts(&facts);
    schedule.actions.retain(|it| {
        let asks = it.is_operation(OperationName::Monitor) && it.interval_ms == 0;
        asks || it.carrier == Carrier::Fencing
    });
    simulate_transition(&facts, &schedule)
}
