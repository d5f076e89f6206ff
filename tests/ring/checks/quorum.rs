//! Rule that two partitions never have quorum at the same time. Each node has one vote.

use super::{DaemonId, Verdict, violation};
use config::{NodeId, QuorumOptions};
use membership::{Electorate, RingId, View};
use std::collections::BTreeMap;

/// Views with quorum.
#[derive(Clone, Debug, Default)]
pub(super) struct QuorateViews {
    all: Electorate,
    views: BTreeMap<RingId, View>,
    /// Last view with quorum of each node.
    present: BTreeMap<NodeId, RingId>,
}

/// Number of recorded views. No node is in an older one any more.
const MAX_VIEWS: usize = 64;

impl QuorateViews {
    pub(super) fn new(nodes: impl Iterator<Item = NodeId>) -> QuorateViews {
        let votes = nodes.map(|node| (node, 1)).collect();
        let all = Electorate::new(&votes, &QuorumOptions::default());
        QuorateViews { all, views: BTreeMap::new(), present: BTreeMap::new() }
    }

    /// Checks that two views with quorum share a member and have different numbers, so that their decisions have an
    /// order, and that no member returns from the newer view to the older one.
    pub(super) fn one_side_acts(&mut self, daemon: &DaemonId, view: &View) -> Verdict {
        const RULE: &str = "one_side_acts";
        if !self.all.tally(|node| view.contains(node), false).has_quorum() {
            return Ok(());
        }
        for (ring, other) in self.views.iter().filter(|(ring, _)| **ring != view.ring) {
            if ring.number == view.ring.number {
                return violation(RULE, format!("{ring} has quorum too, and the same number"));
            }
            if !view.members.keys().any(|node| other.contains(node)) {
                return violation(RULE, format!("{ring} has quorum too, and shares no member"));
            }
        }
        if let Some(before) = self.present.insert(daemon.0.clone(), view.ring.clone()).filter(|b| *b > view.ring) {
            return violation(RULE, format!("the node returns from the newer view {before}"));
        }
        self.views.insert(view.ring.clone(), view.clone());
        if self.views.len() > MAX_VIEWS {
            self.views.pop_first();
        }
        Ok(())
    }
}
