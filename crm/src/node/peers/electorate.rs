//! Changes of the electorate (the nodes whose votes count), proposed by the DC. With last-man-standing, the votes of
//! nodes that have been lost for some time no longer count; those of returning nodes count again at once.

use crate::node::Member;
use crate::shell::Moment;
use cib::CibChange;
use config::NodeId;
use std::collections::BTreeSet;
use std::time::Instant;

/// Proposals of the DC in the current view.
#[derive(Debug)]
pub(crate) struct ElectorateProposals {
    /// Time at which the view was synchronised.
    since: Instant,
    /// Time at which lost nodes are dropped from the electorate, if any must be.
    due: Option<Instant>,
    /// Last proposal. It is not repeated until quorum changes.
    proposed: Option<BTreeSet<NodeId>>,
}

impl ElectorateProposals {
    pub(crate) fn new(since: Instant) -> ElectorateProposals {
        ElectorateProposals { since, due: None, proposed: None }
    }

    /// Allows the last proposal again, because quorum has changed.
    pub(crate) fn allow_repeat(&mut self) {
        self.proposed = None;
    }

    pub(crate) fn deadline(&self) -> Option<Instant> {
        self.due
    }

    /// Proposes a new electorate if one is needed and due.
    pub(crate) fn propose(&mut self, member: &mut Member, now: Moment) {
        let wanted = member.controller.wanted_electorate();
        let window = member.cib().config.quorum.last_man_standing_window;
        self.due = None;
        let Some((nodes, grows)) = wanted.filter(|(nodes, _)| self.proposed.as_ref() != Some(nodes)) else {
            return;
        };
        let due = self.since + window;
        if !grows && now.at < due {
            self.due = Some(due);
            return;
        }
        self.proposed = Some(nodes.clone());
        let Some(view) = member.view().map(|view| view.ring.number) else { return };
        member.controller.submit_change(CibChange::Count { view, nodes });
    }
}
