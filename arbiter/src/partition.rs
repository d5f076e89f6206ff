//! A partition of a split cluster, and the order of preference between partitions.

use crate::report::{HeuristicsState, ViewReport};
use config::{NodeId, TieBreaker};
use membership::Term;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// Partition of a cluster: the members of one ring, as some of them report it.
#[derive(Clone, Debug)]
pub(crate) struct Partition {
    /// Report of one of the nodes. Its `blank` and `term` are merged from all reports; ring and members are the same in
    /// all.
    pub(crate) report: ViewReport,
    /// Nodes that report the ring, with the state of their heuristics.
    pub(crate) reporters: BTreeMap<NodeId, HeuristicsState>,
    /// Reporting nodes that have the ring's state on disk, with the term there.
    pub(crate) stored: BTreeMap<NodeId, Term>,
}

impl Partition {
    pub(crate) fn members(&self) -> &BTreeSet<NodeId> {
        &self.report.members
    }

    pub(crate) fn votes(&self) -> u32 {
        self.report.votes_of(self.members().iter())
    }

    /// Returns the configured nodes outside the partition.
    pub(crate) fn absent_nodes(&self) -> impl Iterator<Item = &NodeId> {
        self.report.votes.keys().filter(|node| !self.members().contains(*node))
    }

    /// Returns `true` if the partition contains one of `holders` that has not lost its data since, or got an old disk.
    pub(crate) fn contains_holder(&self, holders: &BTreeMap<NodeId, Term>) -> bool {
        let mut members = self.members().difference(&self.report.blank);
        members.any(|node| holders.get(node).is_some_and(|stored| *stored <= self.report.term))
    }

    /// Returns `true` if every configured node reports this ring now, so that no other ring exists.
    pub(crate) fn is_unanimous(&self) -> bool {
        self.report.votes.keys().all(|node| self.reporters.contains_key(node))
    }

    /// Returns `true` if the partition contains all configured nodes.
    pub(crate) fn is_whole(&self) -> bool {
        self.absent_nodes().next().is_none()
    }

    /// Returns `true` if no other partition can have as many votes.
    pub(crate) fn has_majority(&self) -> bool {
        self.votes() > self.report.votes_of(self.absent_nodes())
    }

    pub(crate) fn has_running_heuristics(&self) -> bool {
        self.reporters.values().any(|heuristics| *heuristics == HeuristicsState::Running)
    }

    /// Returns the sort key; the partition with the greatest one is preferred. It compares votes, successful heuristics
    /// of the best node, running services, number of nodes from `holders`, tie-breaker, and lowest node.
    pub(crate) fn rank(&self, holders: Option<&BTreeSet<NodeId>>) -> impl Ord + use<'_> {
        let passed = |heuristics: &HeuristicsState| match heuristics {
            HeuristicsState::None | HeuristicsState::Running => 0,
            HeuristicsState::Passed(number) => *number,
        };
        let voters = || self.report.votes.iter().filter(|(_, votes)| **votes > 0).map(|(node, _)| node);
        let breaker = match &self.report.tie_breaker {
            TieBreaker::Lowest => voters().min(),
            TieBreaker::Highest => voters().max(),
            TieBreaker::Node(node) => Some(node),
        };
        (
            self.votes(),
            self.reporters.values().map(passed).max().unwrap_or(0),
            self.report.work,
            holders.map_or(0, |holders| holders.intersection(self.members()).count()),
            breaker.is_some_and(|node| self.members().contains(node)),
            Reverse(&self.report.ring.representative),
        )
    }
}
