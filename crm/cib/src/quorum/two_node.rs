//! `two-node`: dynamic voting, with fencing as the tie-breaker.
//!
//! ```text
//!   {a, b} --a loses b--> no quorum, a may fence b --b is off, or has left--> {a} --b returns: joint change--> {a, b}
//! ```
//!
//! A node that has booted since its last quorum may not fence: the other node may have fenced it, and continued alone.

use crate::{Cib, NodeState, Votes};
use config::NodeId;
use membership::VoterRoll;

impl<'c> Votes<'c> {
    /// Returns the other node, if the only member may fence it without quorum.
    pub fn opponent(self) -> Option<&'c NodeId> {
        if !self.cluster.config.quorum.two_node || !self.had_quorum {
            return None;
        }
        let nodes = self.cluster.config.ring_nodes().map(|node| &node.name);
        let (members, others): (Vec<_>, Vec<_>) =
            nodes.partition(|node| self.cluster.nodes.online_incarnation(node).is_some());
        let (&[member], &[other]) = (members.as_slice(), others.as_slice()) else { return None };
        let roll = self.roll();
        // Until a vote is settled, the other node may not know of it, and have quorum alone.
        let has_vote = roll.settled.votes.contains_key(member) && !self.blank.contains(member);
        // The other node continues alone as soon as a leaving one is missing.
        let stays = !self.cluster.nodes[member].leaving;
        let can_decide =
            self.cluster.config.properties.fencing_enabled || self.cluster.nodes[other].state != NodeState::Unseen;
        (has_vote && stays && can_decide && roll.electorates().all(|it| it.two_node)).then_some(other)
    }
}

impl Cib {
    /// Removes the vote of the opponent if it cannot continue. Without fencing, this is assumed. Returns `true` if the
    /// vote was removed.
    pub(crate) fn take_opponents_vote(&mut self) -> bool {
        let Some(other) = self.votes().opponent().cloned() else { return false };
        let status = &self.status.nodes[&other];
        // A node that has left stays lost while unmanaged resources run there.
        let is_out = status.state == NodeState::Offline || status.leaving || !self.config.properties.fencing_enabled;
        if is_out {
            self.set_roll(VoterRoll::new(self.votes().roll().settled.restricted_to(|node| *node != other)));
        }
        is_out
    }
}
