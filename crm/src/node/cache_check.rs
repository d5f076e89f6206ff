//! Law for tests: results that a node updates or reuses equal those of a new calculation.

use super::Node;
use crate::planning::{Situation, settings_at};
use crate::shell::Moment;
use std::sync::Arc;

impl Node {
    /// Returns the name of a result that differs from a new calculation, which is a bug. Takes as long as four plans.
    #[must_use]
    pub fn find_outdated_cache(&self, now: Moment) -> Option<&'static str> {
        let mut histories = self.cib().status.nodes.values().map(|it| &it.resources);
        let (source, mut fresh) = (self.summary_source(now), self.summary_source(now));
        fresh.cib.definitions.memo = cib::Memo::default();
        let checks = [
            ("the summary", source.to_response() == fresh.to_response()),
            ("the input of plans", self.member.with_situation(now, |it| has_same_input(it, &fresh.cib)) != Ok(false)),
            ("the last known state", self.last_known.is_consistent()),
            ("the places of services", self.announcer.serving.is_consistent()),
            ("the eventful histories", histories.all(|it| it.eventful().eq(it.iter().filter(|it| it.1.is_eventful())))),
            (
                "the attributes that plans read",
                !self.is_dc() || self.member.with_situation(now, ignores_unread_attributes) != Ok(false),
            ),
        ];
        checks.into_iter().find(|(_, holds)| !holds).map(|(name, _)| name)
    }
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

/// Returns `true` if the input of the scheduler equals that from a CIB without earlier results, and if the resolved
/// settings lead to the same plan as the configuration.
fn has_same_input(situation: &Situation<'_>, fresh: &cib::Cib) -> bool {
    let (input, settings) = (situation.for_scheduler(), settings_at(situation.cib, situation.wall_ms));
    input == Situation { cib: fresh, ..*situation }.for_scheduler()
        && scheduler::plan_facts(&scheduler::facts::read_with(&input, settings.facts())) == scheduler::schedule(&input)
}
