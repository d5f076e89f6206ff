//! Plans that violate audit rules. A cluster runs only the safe part of such a plan.

use crate::element::Element;
use crate::recorded::ChangedCase;
use crate::shrink;
use scheduler::audit::{AuditRule, Violation, audit};
use scheduler::cut::remove_violations;
use scheduler::rule::date;
use scheduler::situation::Situation;

/// Plan that violates audit rules.
pub struct RefusedPlan {
    /// Violated rules.
    pub violations: Vec<Violation>,
    /// Number of actions in the safe part, and in the whole plan.
    pub left: (usize, usize),
}

/// Audits the plan for a recorded case with changes. Returns `None` if there is no violation.
///
/// # Errors
/// Returns an error if the CIB or the time cannot be read, or if the safe part violates audit rules too.
pub fn audit_plan(made: &ChangedCase) -> Result<Option<RefusedPlan>, String> {
    let situation = read_situation(&made.xml, &made.now)?;
    let facts = scheduler::facts::read(&situation);
    let schedule = scheduler::plan_facts(&facts);
    let all = schedule.actions.len();
    let cut = remove_violations(&situation, &facts, schedule);
    if !audit(&situation, &cut.schedule).is_empty() {
        return Err(format!("{}: the safe part of the plan violates audit rules too", made.name));
    }
    let left = (cut.schedule.actions.len(), all);
    Ok((!cut.refused.is_empty()).then_some(RefusedPlan { violations: cut.refused, left }))
}

/// Removes everything from a CIB that is not needed for the first violation. Resources with a history stay configured,
/// because removed resources are handled differently.
///
/// # Errors
/// Returns an error if the CIB or the time cannot be read, or if there is no violation.
pub fn shrink_refused(xml: &str, now: &str) -> Result<String, String> {
    let check = |cib: &Element| -> Result<(usize, Vec<(AuditRule, String)>), String> {
        let situation = read_situation(&cib.write(), now)?;
        let facts = scheduler::facts::read(&situation);
        let removed = facts.all_resources().filter(|&at| facts[at].removed).count();
        let found = audit(&situation, &scheduler::schedule(&situation));
        Ok((removed, found.into_iter().map(|violation| (violation.rule, violation.message)).collect()))
    };
    let cib = Element::read(xml)?;
    let (removed, broken) = check(&cib)?;
    let Some(first) = broken.first() else { return Err("the plan violates no audit rule".to_string()) };
    let small =
        shrink::shrink(cib, |cib| check(cib).is_ok_and(|(now, broken)| now <= removed && broken.contains(first)));
    Ok(small.write())
}

fn read_situation(xml: &str, now: &str) -> Result<Situation, String> {
    let moment = date::parse_time(now).ok_or_else(|| format!("{now}: not an ISO 8601 time"))?;
    let read = import::read(xml).map_err(|problem| problem.to_string())?;
    Ok(Situation { now_ms: moment.saturating_mul(1000), ..read })
}
