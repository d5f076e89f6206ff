//! Checks the invariants that the fields of a CIB state. [`Cib::apply`] does this in tests and simulations.

use crate::{Applied, ChangeNews, Cib, CibChange, Durable};
use std::collections::BTreeSet;

/// Number of resources up to which each change is checked. The checks read the whole CIB, and tests of larger clusters
/// measure time.
const MAX_CHECKED: usize = 64;

impl Cib {
    /// Returns the state before a change, if this build checks invariants.
    pub(crate) fn copy_for_invariants(&self) -> Option<Cib> {
        (cfg!(debug_assertions) && self.definitions.resources.len() <= MAX_CHECKED).then(|| self.clone())
    }

    /// Panics if a change has broken an invariant.
    pub(crate) fn assert_invariants(&self, before: &Cib, change: &CibChange, applied: &Applied) {
        let held_before = before.state_invariants().map(|(_, holds)| holds);
        let of_state = self.state_invariants().into_iter().zip(held_before).filter(|it| it.1).map(|it| it.0);
        for (field, holds) in of_state.chain(self.step_invariants(before, applied)) {
            assert!(holds, "the invariant of `{field}` is broken by {change:?}");
        }
    }

    /// Returns each field with `true` if its invariant holds.
    fn state_invariants(&self) -> [(&'static str, bool); 13] {
        let Cib { durable, config, definitions, status, .. } = self;
        let (overrides, is_node) = (&durable.overrides, |node| config.nodes.contains_key(node));
        let removed = Vec::from_iter(durable.removed.iter().flat_map(|old| &old.names));
        let numbers = BTreeSet::from_iter(config.nodes.keys().filter_map(|node| durable.numbers.number_of(node)));
        let services = &durable.service_names.0;
        let mut stopping = removed.iter().filter(|name| !status.stopped.contains(**name));
        [
            ("passing_moves", overrides.passing_moves.iter().all(|name| overrides.moves.contains_key(name))),
            ("bans", overrides.bans.values().all(|nodes| !nodes.is_empty() && nodes.iter().all(is_node))),
            ("numbers", numbers.len() == config.nodes.len()),
            ("removed", durable.removed.iter().all(|old| !old.names.is_empty()) && are_distinct(&removed)),
            ("new_resources", durable.new_resources.iter().all(|name| config.resources.contains_key(name))),
            ("service_names", are_distinct(&Vec::from_iter(services.values()))),
            ("definitions", stopping.all(|name| definitions.resources.contains_key(*name))),
            ("nodes", status.nodes.keys().eq(config.nodes.keys())),
            ("joining", status.joining.iter().all(is_node)),
            ("strays", !status.strays.iter().any(is_node)),
            ("stopped", status.stopped.iter().all(|name| removed.contains(&name))),
            ("started", status.started.is_subset(&durable.new_resources)),
            ("open", status.fencing.open.iter().all(|(id, request)| *id == request.id)),
        ]
    }

    /// Like [`Cib::state_invariants`], for those about a step.
    fn step_invariants(&self, before: &Cib, applied: &Applied) -> [(&'static str, bool); 3] {
        let (Durable { generation, revision, .. }, old) = (&self.durable, &before.durable);
        let is_new_file = matches!(applied, Applied::Changed(ChangeNews::Configured(_)));
        [
            ("generation", self.durable == *old || *generation > old.generation),
            ("revision", *revision == if is_new_file { old.revision.next() } else { old.revision }),
            ("calls", self.status.calls >= before.status.calls),
        ]
    }
}

fn are_distinct<T: Ord>(all: &[T]) -> bool {
    BTreeSet::from_iter(all).len() == all.len()
}
