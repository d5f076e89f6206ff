//! `wait-for-all`: after a full stop, the cluster becomes quorate only once all nodes have been online together.
//! Otherwise two partitions that start without a connection would each consider the other one lost.

use super::VoterRoll;
use config::NodeId;

/// Returns the voting nodes that are not `here`. A node whose removal is pending is left out: the members no longer
/// accept it.
pub(super) fn missing_voters(roll: &VoterRoll, here: impl Fn(&NodeId) -> bool) -> Vec<NodeId> {
    roll.latest().votes.keys().filter(|node| !here(node)).cloned().collect()
}
