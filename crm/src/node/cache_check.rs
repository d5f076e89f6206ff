//! Law for tests: results that a node updates or reuses equal those of a new calculation.

use super::Node;
use crate::planning::Situation;
use crate::shell::Moment;
use std::sync::Arc;

impl Node {
    /// Returns the name of a result that differs from a new calculation, which is a bug. Takes as long as two plans.
    #[must_use]
    pub fn find_outdated_cache(&self, now: Moment) -> Option<&'static str> {
        let mut histories = self.cib().status.nodes.values().map(|it| &it.resources);
        let checks = [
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
