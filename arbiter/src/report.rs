//! Report of a node about its view.

use config::{Algorithm, NodeId, TieBreaker};
use membership::{RingId, Term};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// Maximum number of nodes in a cluster, as in a cluster file.
const MAX_NODES: usize = 64;

/// Maximum number of revoked certificates in a cluster.
pub const MAX_REVOKED: usize = 1000;

/// SHA-256 fingerprint of a certificate.
pub type Fingerprint = [u8; 32];

/// View of a node, with the part of the configuration that matters for the decision.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ViewReport {
    /// Ring of the node's view.
    pub ring: RingId,
    /// Term of the state that the members have.
    pub term: Term,
    /// Members of the view after synchronisation, which all have the same state.
    pub members: BTreeSet<NodeId>,
    /// Members that joined without stored data: new nodes, and nodes that lost their disk.
    pub blank: BTreeSet<NodeId>,
    /// Term of the state on this node's disk, once it has stored what the members agreed on.
    pub stored: Option<Term>,
    /// Votes of every configured node.
    pub votes: BTreeMap<NodeId, u32>,
    /// Algorithm that determines the number of the arbiter's votes.
    pub algorithm: Algorithm,
    /// Decides between partitions that are equal otherwise.
    pub tie_breaker: TieBreaker,
    /// State of the heuristics on the reporting node.
    pub heuristics: HeuristicsState,
    /// Total priority and number of the instances that the members ran when the view began.
    #[serde(default, skip_serializing_if = "is_idle")]
    pub work: (i64, usize),
    /// Revoked certificates of the cluster. The arbiter refuses nodes that use one.
    pub revoked: BTreeSet<Fingerprint>,
}

fn is_idle(work: &(i64, usize)) -> bool {
    *work == (0, 0)
}

/// State of the heuristics, the commands that a node runs when its view changes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum HeuristicsState {
    /// No heuristics are configured.
    #[default]
    None,
    /// The commands are running. Another report follows.
    Running,
    /// The commands have ended. Contains the number of successful ones.
    Passed(u8),
}

impl ViewReport {
    /// Checks a report that `node` has sent.
    ///
    /// # Errors
    /// Fails with the reason if the report is invalid.
    pub fn check(&self, node: &NodeId) -> Result<(), String> {
        if self.votes.len() > MAX_NODES {
            return Err(format!("{} configured nodes exceed the limit of {MAX_NODES}", self.votes.len()));
        }
        if self.revoked.len() > MAX_REVOKED {
            return Err(format!("{} revoked certificates exceed the limit of {MAX_REVOKED}", self.revoked.len()));
        }
        if let Some(stranger) = self.members.iter().find(|member| !self.votes.contains_key(*member)) {
            return Err(format!("{stranger} is a member of the view, but not a configured node"));
        }
        if !self.blank.is_subset(&self.members) {
            return Err("the report lists a node without data that is not a member of the view".to_owned());
        }
        if !self.members.contains(node) {
            return Err(format!("{node} is not a member of the view that it reports"));
        }
        if self.members.first() != Some(&self.ring.representative) {
            return Err(format!("ring {} is not named after its lowest member", self.ring));
        }
        Ok(())
    }

    /// Returns the term that the view has with quorum.
    pub(crate) fn view_term(&self) -> Term {
        Term { view: self.ring.number, ..self.term }
    }

    /// Returns the total number of votes that `nodes` have.
    pub(crate) fn votes_of<'a>(&self, nodes: impl Iterator<Item = &'a NodeId>) -> u32 {
        nodes.filter_map(|node| self.votes.get(node)).fold(0, |sum, votes| sum.saturating_add(*votes))
    }

    /// Returns `true` if the view is quorate with the arbiter's votes.
    pub(crate) fn would_be_quorate(&self) -> bool {
        let nodes = self.votes_of(self.votes.keys());
        let arbiter = self.algorithm.votes(nodes);
        let present = self.votes_of(self.members.iter()).saturating_add(arbiter);
        u64::from(present) * 2 > u64::from(nodes) + u64::from(arbiter)
    }
}
