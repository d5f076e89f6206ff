//! Law for tests: partial plans, and other results that a node updates, equal those of a new calculation.

use super::Node;
use crate::planning::roll_out::{Pace, plan_with_steps};
use crate::planning::{LastPlan, Situation, settings_at};
use crate::schedule::{ActionKind, Schedule};
use crate::shell::Moment;
use std::sync::Arc;

impl Node {
    /// Returns `true` if plans of the touched components now have the actions of a plan of the whole cluster.
    #[must_use]
    pub fn plans_like_the_whole(&self, now: Moment) -> bool {
        let mut plans = self.member.questions.dc_plan.iter().chain(&self.member.questions.summary_plan);
        self.member.with_situation(now, |it| plans.all(|last| is_whole_plan(it, last))) != Ok(false)
    }

    /// Returns the name of a result that differs from a new calculation, which is a bug. Takes as long as six plans.
    #[must_use]
    pub fn find_outdated_cache(&self, now: Moment) -> Option<&'static str> {
        let mut histories = self.cib().status.nodes.values().map(|it| &it.resources);
        let holds = |law: &dyn Fn(&Situation<'_>) -> bool| self.member.with_situation(now, law) != Ok(false);
        let checks = [
            ("a partial plan", self.plans_like_the_whole(now)),
            ("the summary", self.summary_source(now).has_current_rows()),
            ("the resolved settings", holds(&has_same_settings)),
            ("the last known state", self.last_known.is_consistent()),
            ("the places of services", self.announcer.serving.is_consistent()),
            ("the eventful histories", histories.all(|it| it.eventful().eq(it.iter().filter(|it| it.1.is_eventful())))),
            ("the attributes that plans read", !self.is_dc() || holds(&ignores_unread_attributes)),
        ];
        checks.into_iter().find(|(_, holds)| !holds).map(|(name, _)| name)
    }
}

/// Returns `true` if a plan of the touched components has the actions, places and waits of a plan of the whole cluster.
fn is_whole_plan(situation: &Situation<'_>, last: &LastPlan) -> bool {
    let plan = |it: &Situation<'_>| plan_with_steps(it, Pace::Real);
    let content = |it: &Schedule| {
        let actions = it.graph.actions.iter().filter(|it| !matches!(it.kind, ActionKind::Mark { .. }));
        let mut actions = Vec::from_iter(actions.map(|it| format!("{:?}", it.kind)));
        actions.sort();
        (actions, it.placement.clone(), it.waits.clone(), it.steps.clone(), it.intended.clone(), it.frozen.clone())
    };
    last.touched(situation).is_none()
        || LastPlan::update(Some(last), situation, plan).map(|(it, _)| content(&it.schedule))
            == plan(situation).map(|it| content(&it))
}

/// Returns `true` if the plan is the same without the node attributes whose changes cause no plan.
fn ignores_unread_attributes(situation: &Situation<'_>) -> bool {
    let all = situation.for_scheduler();
    let mut read = all.clone();
    let written = Arc::make_mut(&mut read.configuration).nodes.iter_mut().flat_map(|it| &mut it.attributes);
    for set in written.chain(read.status.iter_mut().flat_map(|it| &mut it.attributes)) {
        set.values.retain(|it| situation.cib.definitions.reads_attribute(&it.name));
    }
    read == all || scheduler::schedule(&read) == scheduler::schedule(&all)
}

/// Returns `true` if the resolved settings equal new ones, and lead to the same plan as the configuration.
fn has_same_settings(situation: &Situation<'_>) -> bool {
    let (input, settings) = (situation.for_scheduler(), settings_at(situation.cib, situation.wall_ms));
    let mut fresh = situation.cib.clone();
    fresh.definitions.memo = cib::Memo::default();
    input == Situation { cib: &fresh, ..*situation }.for_scheduler()
        && scheduler::plan_facts(&scheduler::facts::read_with(&input, settings.facts())) == scheduler::schedule(&input)
}
