//! `two-node`: dynamic voting, with fencing as the tie-breaker.
//!
//! ```text
//!   {a, b} --a loses b--> no quorum, a may fence b --b is off, or has left--> {a} --b returns: joint change--> {a, b}
//! ```
//!
//! A node that has booted since its last quorum may not fence: the other node may have fenced it, and continued alone.

use super::{Cib, NodeState};
use config::NodeId;
use membership::VoterRoll;

impl Cib {
    /// Returns the other node, if the only member may fence it without quorum.
    pub(crate) fn opponent(&self) -> Option<&NodeId> {
        if !self.config.quorum.two_node || !self.status.had_quorum {
            return None;
        }
        let nodes = self.config.ring_nodes().map(|node| &node.name);
        let (members, others): (Vec<_>, Vec<_>) = nodes.partition(|node| self.online_incarnation(node).is_some());
        let (&[member], &[other]) = (members.as_slice(), others.as_slice()) else { return None };
        let roll = self.roll();
        // Until a vote is settled, the other node may not know of it, and have quorum alone.
        let has_vote = roll.settled.votes.contains_key(member) && !self.status.blank.contains(member);
        // The other node continues alone as soon as a leaving one is missing.
        let stays = !self.status.nodes[member].leaving;
        let can_decide = self.config.properties.fencing_enabled || self.status.nodes[other].state != NodeState::Unseen;
        (has_vote && stays && can_decide && roll.electorates().all(|it| it.two_node)).then_some(other)
    }

    /// Removes the vote of the opponent if it cannot continue. Without fencing, this is assumed. Returns `true` if the
    /// vote was removed.
    pub(crate) fn take_opponents_vote(&mut self) -> bool {
        let Some(other) = self.opponent().cloned() else { return false };
        let status = &self.status.nodes[&other];
        // A node that has left stays lost while unmanaged resources run there.
        let is_out = status.state == NodeState::Offline || status.leaving || !self.config.properties.fencing_enabled;
        if is_out {
            self.set_roll(VoterRoll::new(self.roll().settled.restricted_to(|node| *node != other)));
        }
        is_out
    }
}
