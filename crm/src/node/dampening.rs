//! Measures the delays of dampened attributes on the DC.
//!
//! When the delay of one node ends, the waiting values of all nodes become active together. Nodes notice the loss of a
//! common router at different times, and services must not flee to the one that notices it last.

use super::Member;
use cib::{CibChange, Dampening};
use config::NodeId;
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

/// Delays that are running.
#[derive(Debug, Default)]
pub(super) struct AttributeDelays {
    ends: BTreeMap<(NodeId, String), Instant>,
}

impl AttributeDelays {
    pub(super) fn deadline(&self) -> Option<Instant> {
        self.ends.values().min().copied()
    }

    /// Starts the delays of new values, and releases the values that are due.
    pub(super) fn proceed(&mut self, member: &mut Member, now: Instant) {
        let before = std::mem::take(&mut self.ends);
        let released: BTreeSet<_> = queued_releases(member).collect();
        for (node, status) in member.cib().status.nodes.iter() {
            for (name, waiting) in status.dampened.iter().filter(|(name, _)| !released.contains(&(node, *name))) {
                let (key, latest) =
                    ((node.clone(), name.clone()), now + Duration::from_millis(waiting.delay_ms.into()));
                let end = before.get(&key).map_or(latest, |end| latest.min(*end));
                self.ends.insert(key, end);
            }
        }
        let due = self.ends.iter().filter(|(_, end)| **end <= now);
        let due: BTreeSet<String> = due.map(|((_, name), _)| name.clone()).collect();
        for ((node, name), _) in self.ends.extract_if(.., |(_, name), _| due.contains(name)) {
            member.controller.submit_change(CibChange::Dampen { node, name, change: Dampening::Release });
        }
    }
}

/// Returns the attributes that this node has released, and whose values the CIB does not have yet.
pub(super) fn queued_releases(member: &Member) -> impl Iterator<Item = (&NodeId, &String)> {
    member.controller.queued_changes().filter_map(|change| match change {
        CibChange::Dampen { node, name, change: Dampening::Release } => Some((node, name)),
        _ => None,
    })
}
