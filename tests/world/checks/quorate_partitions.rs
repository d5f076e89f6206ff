//! Two partitions without a common node must not both be quorate.

use super::{Verdict, Violation};
use crate::cluster::MACHINES;
use config::NodeId;
use std::collections::BTreeSet;

/// Quorate partitions, as seen by each node.
#[derive(Debug)]
pub(crate) struct QuoratePartitions {
    /// For each node with a quorate view: the members of that view, and its epoch.
    acting: Vec<Option<(BTreeSet<NodeId>, u64)>>,
    /// For each node: set while its `Node` does not know yet that its view has ended.
    outdated: Vec<bool>,
    /// Voting nodes, as seen by each node.
    counted: Vec<BTreeSet<NodeId>>,
    /// Number of changes of the voting nodes, counted on each node.
    pub(crate) recounted: u64,
}

impl QuoratePartitions {
    pub(crate) fn new(machines: usize) -> QuoratePartitions {
        QuoratePartitions {
            acting: vec![None; machines],
            outdated: vec![false; machines],
            counted: vec![BTreeSet::new(); machines],
            recounted: 0,
        }
    }

    /// Records that a node is down, stopped, without a view or without quorum.
    pub(crate) fn record_no_quorum(&mut self, machine: usize) {
        self.acting[machine] = None;
    }

    /// Records that a node's view has ended. Its quorum is ignored until the node gets a new view.
    pub(crate) fn record_view_end(&mut self, machine: usize) {
        self.outdated[machine] = true;
        self.record_no_quorum(machine);
    }

    /// Records that a node got its current view.
    pub(crate) fn record_view(&mut self, machine: usize) {
        self.outdated[machine] = false;
    }

    /// Returns `true` if this quorate view of the node is already recorded or must be ignored.
    pub(crate) fn is_known(&self, machine: usize, members: &BTreeSet<NodeId>) -> bool {
        self.outdated[machine] || self.acting[machine].as_ref().is_some_and(|(known, _)| known == members)
    }

    /// Records the voting nodes, as seen by this node.
    pub(crate) fn record_voters(&mut self, machine: usize, nodes: BTreeSet<NodeId>) {
        if self.counted[machine] != nodes {
            self.recounted += u64::from(!self.counted[machine].is_empty());
            self.counted[machine] = nodes;
        }
    }

    /// Records a node's quorate view and checks that no other partition is quorate. After forced quorum, the nodes that
    /// were given up may be quorate too, so only partitions of the same epoch are compared.
    pub(crate) fn one_quorate_partition(&mut self, machine: usize, members: BTreeSet<NodeId>, epoch: u64) -> Verdict {
        let apart = |(other, known): &(BTreeSet<NodeId>, u64)| other.is_disjoint(&members) && *known == epoch;
        let other = self.acting.iter().position(|other| other.as_ref().is_some_and(apart));
        let text = other.map(|other| {
            let theirs = self.acting[other].as_ref().map(|(members, _)| members);
            format!("{} is quorate with {members:?}, and {} with {theirs:?}", MACHINES[machine], MACHINES[other])
        });
        self.acting[machine] = Some((members, epoch));
        text.map_or(Ok(()), |text| Err(Violation::new("one_quorate_partition", text)))
    }
}

#[cfg(test)]
mod tests {
    use super::QuoratePartitions;
    use config::NodeId;
    use std::collections::BTreeSet;

    fn part(names: &[&str]) -> BTreeSet<NodeId> {
        names.iter().map(|name| NodeId::new(name).unwrap()).collect()
    }

    #[test]
    fn two_parts_that_share_no_machine_are_noticed() {
        let mut sides = QuoratePartitions::new(3);
        let mut acts = |machine, members: &[&str]| sides.one_quorate_partition(machine, part(members), 0);
        assert_eq!(acts(0, &["alpha", "beta"]), Ok(()));
        assert_eq!(acts(1, &["beta", "gamma"]), Ok(()), "alpha still has its old view");
        let both = acts(2, &["gamma"]).unwrap_err();
        assert_eq!(both.check, "one_quorate_partition");
        sides.record_view_end(0);
        assert!(sides.is_known(0, &part(&["alpha"])), "quorum in an outdated view is ignored");
        assert_eq!(sides.one_quorate_partition(2, part(&["gamma"]), 0), Ok(()));
    }

    #[test]
    fn those_who_forced_quorum_are_judged_among_themselves() {
        let mut sides = QuoratePartitions::new(3);
        assert_eq!(sides.one_quorate_partition(0, part(&["alpha"]), 0), Ok(()));
        assert_eq!(
            sides.one_quorate_partition(2, part(&["gamma"]), 1),
            Ok(()),
            "an operator confirmed that alpha is off"
        );
        assert!(sides.one_quorate_partition(1, part(&["beta"]), 1).is_err());
    }
}
