//! Last plan for clients, with the reasons why resources run nowhere. The DC adds the reasons to its own plan. Another
//! member makes a plan when a client requests the summary, but a new one only after the DC has planned again. So these
//! requests cause at most one plan per member for each plan of the DC.

use super::Member;
use super::dc::DcState;
use super::scheduler_request::{PlanNumber, Question};
use crate::planning::LastPlan;
use crate::shell::Moment;
use std::sync::Arc;

/// Last result of the scheduler with reasons.
#[derive(Debug, Default)]
pub(crate) struct PlanCache {
    /// Plan of the DC at that time, and the own plan if there is a safe one.
    last: Option<(PlanNumber, Option<Arc<LastPlan>>)>,
}

impl PlanCache {
    pub(crate) fn store(&mut self, number: PlanNumber, plan: Option<Arc<LastPlan>>) {
        self.last = Some((number, plan));
    }

    /// Returns the last plan, which may be outdated.
    pub(crate) fn plan(&self) -> Option<&Arc<LastPlan>> {
        self.last.as_ref()?.1.as_ref()
    }

    /// Returns `true` if there is a result, and the DC has not planned again since.
    pub(crate) fn is_current(&self, member: &Member, dc_state: Option<&DcState>) -> bool {
        self.last.as_ref().is_some_and(|(number, _)| *number == plan_number(member, dc_state))
    }
}

fn plan_number(member: &Member, dc_state: Option<&DcState>) -> PlanNumber {
    let synced = member.controller.synced();
    let number = dc_state.map(|dc_state| dc_state.plans).or(synced.map(|synced| synced.plan_number()));
    (synced.map_or(0, |synced| synced.view.ring.number), number.unwrap_or(0))
}

/// Requests a plan with reasons for clients, unless one is being made or no view is synchronised.
pub(crate) fn request_reasons(member: &mut Member, now: Moment, dc_state: Option<&DcState>) {
    if !member.questions.awaits_summary_plan {
        let in_use = dc_state.and_then(|dc_state| dc_state.planned.as_ref());
        let is_in_use = |plan: &Arc<LastPlan>| in_use.is_some_and(|it| Arc::ptr_eq(it, &plan.schedule));
        // A plan for clients has no steps of roll-outs.
        let of_dc = member.questions.dc_plan.clone().filter(|plan| is_in_use(plan) && !plan.may_have_steps());
        member.ask_scheduler(now, Question::SummaryPlan(plan_number(member, dc_state), of_dc)).ok();
    }
}
