//! State machine that grants the arbiter's votes to at most one partition of a cluster.
//!
//! ```text
//!            nothing to decide ---a partition is eligible---> contest(since)
//!                  ^                                                |  no better partition is possible,
//!                  |                                                |  or the other nodes have reported or timed out
//!                  +----------------Persist, Granted----------------+
//! ```
//!
//! In a contest, the arbiter requests reports from the nodes outside the best partition. A node that does not reply
//! within 50 ms plus four round trips counts as failed, so the survivor of a crash does not wait long. A node that
//! replies with an outdated view has [`SETTLE_TIME`] to report its new one. These timeouts only help to choose the
//! better partition. Safety never depends on time (see the crate's documentation).

use crate::message::VoteDecision;
use crate::partition::Partition;
use crate::report::{Fingerprint, MAX_REVOKED, ViewReport};
use config::NodeId;
use membership::{RingId, Term};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

/// Maximum time that a decision waits for reports of other partitions.
pub(crate) const SETTLE_TIME: Duration = Duration::from_secs(2);

/// Timeout for a requested report, in addition to four round trips.
const REPLY_TIMEOUT: Duration = Duration::from_millis(50);

/// Maximum of [`REPLY_TIMEOUT`] and the four round trips together.
const MAX_REPLY_TIMEOUT: Duration = Duration::from_millis(500);

/// Maximum number of nodes to remember: those of a full cluster, and as many former ones.
const MAX_KNOWN_NODES: usize = 128;

/// Identifies a connection between a node and the arbiter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ConnectionId(pub u64);

/// Ring that has the arbiter's votes. Stored on disk.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct VoteGrant {
    /// Ring that received the arbiter's votes.
    pub ring: RingId,
    /// Term of its view.
    pub term: Term,
    /// Members of the ring.
    pub members: BTreeSet<NodeId>,
    /// Members that stored the ring's state, with the term on their disks. The next ring with the votes needs one that
    /// still has it, or all nodes.
    pub holders: BTreeMap<NodeId, Term>,
}

/// Inputs of the [`Arbitration`].
#[derive(Clone, Debug)]
pub enum Input {
    /// A node has connected. This connection replaces an earlier one.
    Connected(ConnectionId, NodeId),
    /// A node has sent a report. The last value is the round-trip time of the connection.
    Said(ConnectionId, Box<ViewReport>, Duration),
    /// The connection to a node was closed.
    Lost(ConnectionId),
    /// The time returned by [`Arbitration::deadline`] has passed.
    Wake,
}

/// Actions that the caller must run, in this order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Output {
    /// Store the grant in place of the previous one before running the actions that follow. If that fails, drop these
    /// actions and replace the [`Arbitration`] by a new one with the state on disk.
    Persist(VoteGrant),
    /// Send a node the decision about its view.
    Tell(ConnectionId, RingId, VoteDecision),
    /// Request a report from a node.
    Ask(ConnectionId),
    /// Close the connection of a node and log the reason.
    Refuse(ConnectionId, String),
    /// Complete set of revoked certificates: close the connections that use one, and store the set for the next
    /// incarnation ([`Arbitration::with_revoked`]).
    Revoke(BTreeSet<Fingerprint>),
}

/// State of a node, for `paceline-arbiter status`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct KnownNodeStatus {
    /// `true` if the node is connected.
    pub connected: bool,
    /// Ring in the node's last report. `None` before the first one.
    pub ring: Option<String>,
    /// Last decision sent over the current connection.
    pub answer: Option<String>,
}

/// State of a node, as known to the arbiter.
#[derive(Clone, Debug, Default)]
struct KnownNode {
    seat: Option<ConnectionId>,
    report: Option<ViewReport>,
    round_trip: Duration,
    /// Set when the node reports, cleared when a contest between partitions starts.
    heard: bool,
    reported: Option<(RingId, VoteDecision)>,
}

/// Decides which partition of one cluster has the arbiter's votes.
#[derive(Clone, Debug)]
pub struct Arbitration {
    grant: Option<VoteGrant>,
    nodes: BTreeMap<NodeId, KnownNode>,
    contest: Option<Instant>,
    started: Instant,
    deadline: Option<Instant>,
    revoked: BTreeSet<Fingerprint>,
}

impl Arbitration {
    /// Continues from the last stored grant. Without one, the first grant requires a ring of all configured nodes.
    #[must_use]
    pub fn new(grant: Option<VoteGrant>, now: Instant) -> Arbitration {
        let (nodes, revoked) = (BTreeMap::new(), BTreeSet::new());
        Arbitration { grant, nodes, contest: None, started: now, deadline: None, revoked }
    }

    /// Sets the revoked certificates that an earlier incarnation has stored.
    #[must_use]
    pub fn with_revoked(self, revoked: BTreeSet<Fingerprint>) -> Arbitration {
        Arbitration { revoked, ..self }
    }

    /// Returns the revoked certificates of the cluster.
    #[must_use]
    pub fn revoked(&self) -> &BTreeSet<Fingerprint> {
        &self.revoked
    }

    /// Returns the last grant, if any.
    #[must_use]
    pub fn grant(&self) -> Option<&VoteGrant> {
        self.grant.as_ref()
    }

    /// Returns the state of every known node in the cluster.
    #[must_use]
    pub fn node_statuses(&self) -> BTreeMap<NodeId, KnownNodeStatus> {
        let standing = |known: &KnownNode| KnownNodeStatus {
            connected: known.seat.is_some(),
            ring: known.report.as_ref().map(|report| report.ring.to_string()),
            answer: known.reported.as_ref().map(|(_, answer)| match answer {
                VoteDecision::Granted => "granted".to_owned(),
                VoteDecision::Waiting(why) => format!("waiting: {why}"),
                VoteDecision::Denied(why) => format!("denied: {why}"),
            }),
        };
        self.nodes.iter().map(|(node, known)| (node.clone(), standing(known))).collect()
    }

    /// Returns the time by which [`Arbitration::step`] must be called with [`Input::Wake`].
    #[must_use]
    pub fn deadline(&self) -> Option<Instant> {
        self.deadline
    }

    /// Processes an input and returns the resulting actions.
    pub fn step(&mut self, now: Instant, input: Input) -> Vec<Output> {
        let mut outputs = Vec::new();
        match input {
            Input::Connected(seat, node) => {
                if !self.make_room(&node) {
                    return vec![Output::Refuse(seat, format!("limit of {MAX_KNOWN_NODES} connected nodes reached"))];
                }
                let known = self.nodes.entry(node).or_default();
                // After a change of its disk, the node has lower ring numbers than in its last report.
                (known.seat, known.reported, known.report) = (Some(seat), None, None);
            }
            Input::Said(seat, report, round_trip) => {
                let Some(node) = self.connected_node(seat) else { return outputs };
                if let Err(reason) = self.store_report(&node, *report, round_trip) {
                    outputs.push(Output::Refuse(seat, reason));
                }
            }
            Input::Lost(seat) => {
                let Some(node) = self.connected_node(seat) else { return outputs };
                let known = self.nodes.entry(node).or_default();
                known.seat = None;
                known.reported = None;
            }
            Input::Wake => {}
        }
        self.update_grant(now, &mut outputs);
        self.collect_revoked(&mut outputs);
        outputs
    }

    /// Adds the revoked certificates that members of the ring with the votes report. The report of one member is
    /// enough. Reports of other nodes are ignored.
    fn collect_revoked(&mut self, outputs: &mut Vec<Output>) {
        let parts = self.partitions();
        let members = parts.iter().filter(|part| self.has_votes(part)).flat_map(|part| part.reporters.keys());
        let reported =
            members.filter_map(|node| self.nodes.get(node)?.report.as_ref()).flat_map(|report| &report.revoked);
        let news: BTreeSet<Fingerprint> =
            reported.filter(|reported| !self.revoked.contains(*reported)).copied().collect();
        let room = MAX_REVOKED.saturating_sub(self.revoked.len());
        if !news.is_empty() && room > 0 {
            self.revoked.extend(news.into_iter().take(room));
            outputs.push(Output::Revoke(self.revoked.clone()));
        }
    }

    fn connected_node(&self, seat: ConnectionId) -> Option<NodeId> {
        self.nodes.iter().find(|(_, known)| known.seat == Some(seat)).map(|(node, _)| node.clone())
    }

    /// Removes a disconnected node if the limit is reached. Returns `false` if there is no room for `node`.
    fn make_room(&mut self, node: &NodeId) -> bool {
        if self.nodes.len() < MAX_KNOWN_NODES || self.nodes.contains_key(node) {
            return true;
        }
        let gone = self.nodes.iter().find(|(_, known)| known.seat.is_none()).map(|(node, _)| node.clone());
        gone.is_some_and(|gone| self.nodes.remove(&gone).is_some())
    }

    /// Stores a report, unless it is invalid or contradicts another one.
    fn store_report(&mut self, node: &NodeId, report: ViewReport, round_trip: Duration) -> Result<(), String> {
        report.check(node)?;
        for (other, known) in self.nodes.iter().filter(|(_, known)| known.seat.is_some()) {
            let same = known.report.as_ref().filter(|known| known.ring == report.ring);
            if same.is_some_and(|same| same.members != report.members && same.view_term() == report.view_term()) {
                return Err(format!("{node} and {other} report different members of ring {}", report.ring));
            }
        }
        let known = self.nodes.entry(node.clone()).or_default();
        (known.heard, known.round_trip, known.report) = (true, round_trip, Some(report));
        Ok(())
    }

    /// Returns `true` if no report shows a member of this ring in a newer one.
    fn is_current(&self, report: &ViewReport) -> bool {
        let reports = self.nodes.values().filter_map(|known| known.report.as_ref());
        let mut newer = reports.filter(|other| other.ring != report.ring && other.view_term() > report.view_term());
        !newer.any(|other| !other.members.is_disjoint(&report.members))
    }

    /// Returns the partitions that connected nodes report, except those whose ring has ended.
    fn partitions(&self) -> Vec<Partition> {
        let mut parts: Vec<Partition> = Vec::new();
        for (node, known) in self.nodes.iter().filter(|(_, known)| known.seat.is_some()) {
            let Some(report) = known.report.as_ref().filter(|report| self.is_current(report)) else { continue };
            let stored = report.stored.map(|term| (node.clone(), term));
            match parts.iter_mut().find(|part| part.report.ring == report.ring && *part.members() == report.members) {
                Some(part) => {
                    part.reporters.insert(node.clone(), report.heuristics);
                    part.report.blank.extend(report.blank.iter().cloned());
                    part.report.term = part.report.term.max(report.term);
                    part.stored.extend(stored);
                }
                None => parts.push(Partition {
                    report: report.clone(),
                    reporters: [(node.clone(), report.heuristics)].into(),
                    stored: stored.into_iter().collect(),
                }),
            }
        }
        parts
    }

    /// Returns `true` if the partition may get the votes. Safety depends on this rule alone.
    fn may_get_votes(&self, part: &Partition) -> bool {
        let Some(grant) = &self.grant else { return part.is_whole() };
        let term = part.report.view_term();
        // After forced quorum, the operator has given up the holders.
        let follows = part.is_whole() || part.contains_holder(&grant.holders) || term.epoch > grant.term.epoch;
        self.has_votes(part)
            || part.is_unanimous()
            || term.cluster == grant.term.cluster && term > grant.term && follows
    }

    fn has_votes(&self, part: &Partition) -> bool {
        self.grant.as_ref().is_some_and(|grant| {
            // A node with an old disk can use the number of a ring again.
            let is_same = grant.ring == part.report.ring && grant.members == *part.members();
            is_same && part.report.view_term() >= grant.term && grant.holders.values().any(|it| *it <= part.report.term)
        })
    }

    fn update_grant(&mut self, now: Instant, outputs: &mut Vec<Output>) {
        self.deadline = None;
        let parts = self.partitions();
        let able = |part: &&Partition| part.report.would_be_quorate() && !part.stored.is_empty();
        let mut eligible: Vec<&Partition> = parts.iter().filter(|part| self.may_get_votes(part)).filter(able).collect();
        let holders = self.grant.as_ref().map(|grant| &grant.members);
        eligible.sort_by(|a, b| b.rank(holders).cmp(&a.rank(holders)));
        let settled = parts.iter().find(|part| self.has_votes(part));
        let winner = match (settled, eligible.first()) {
            (Some(part), _) => Some(part),
            (None, Some(best)) => match self.decision_deadline(now, best, &eligible, outputs) {
                Some(deadline) => {
                    self.deadline = Some(deadline);
                    None
                }
                None => Some(*best),
            },
            (None, None) => None,
        };
        if let Some(winner) = winner {
            self.contest = None;
            let before = self.grant.clone().filter(|_| self.has_votes(winner));
            let mut holders = before.as_ref().map(|grant| grant.holders.clone()).unwrap_or_default();
            holders.extend(winner.stored.clone());
            let (ring, members) = (winner.report.ring.clone(), winner.members().clone());
            let grant = VoteGrant { ring, term: winner.report.view_term(), members, holders };
            if before.as_ref() != Some(&grant) {
                outputs.push(Output::Persist(grant.clone()));
            }
            self.grant = Some(grant);
        } else if eligible.is_empty() {
            self.contest = None;
        }
        for part in &parts {
            let answer = self.decision_for(part, eligible.iter().any(|other| other.report.ring == part.report.ring));
            self.send_decision(part, &answer, outputs);
        }
    }

    /// Returns the time until which the decision for `best` must wait, if at all. Starts a contest if necessary.
    fn decision_deadline(
        &mut self,
        now: Instant,
        best: &Partition,
        eligible: &[&Partition],
        outputs: &mut Vec<Output>,
    ) -> Option<Instant> {
        if best.has_majority() {
            return None;
        }
        if self.contest.is_none() {
            for known in self.nodes.values_mut() {
                known.heard = false;
            }
            let others = best.absent_nodes().filter_map(|node| self.nodes.get(node)?.seat);
            outputs.extend(others.map(Output::Ask));
        }
        let since = *self.contest.get_or_insert(now);
        let close = eligible.iter().any(|part| {
            part.report.ring != best.report.ring
                && part.votes() == best.votes()
                && (part.has_running_heuristics() || best.has_running_heuristics())
        });
        let mut deadline = close.then_some(since + SETTLE_TIME);
        for node in best.absent_nodes() {
            deadline = deadline.max(self.report_deadline(node, since));
        }
        deadline.filter(|deadline| now < *deadline)
    }

    /// Returns the time until which `node` may still report another partition, if at all.
    fn report_deadline(&self, node: &NodeId, since: Instant) -> Option<Instant> {
        let Some(known) = self.nodes.get(node).filter(|known| known.seat.is_some()) else {
            // After a restart of the arbiter, the former members reconnect one by one.
            let former = self.grant.as_ref().is_some_and(|grant| grant.members.contains(node));
            let never = self.nodes.get(node).is_none_or(|known| known.report.is_none());
            return (former && never).then_some(self.started + SETTLE_TIME);
        };
        match &known.report {
            Some(report) if self.is_current(report) => None,
            _ if known.heard => Some(since + SETTLE_TIME),
            _ => Some(since + (REPLY_TIMEOUT + 4 * known.round_trip).min(MAX_REPLY_TIMEOUT)),
        }
    }

    fn decision_for(&self, part: &Partition, eligible: bool) -> VoteDecision {
        if self.has_votes(part) {
            return VoteDecision::Granted;
        }
        if eligible && self.contest.is_some() {
            return VoteDecision::Waiting("other nodes may still report a better partition".to_owned());
        }
        if part.stored.is_empty() {
            return VoteDecision::Waiting("no member of this partition has stored the agreed state yet".to_owned());
        }
        if !part.report.would_be_quorate() {
            return VoteDecision::Denied("this partition has too few votes, even with the arbiter's".to_owned());
        }
        VoteDecision::Denied(match &self.grant {
            None => "the arbiter has no earlier grant, so the first one requires a view of all nodes".to_owned(),
            Some(grant) if part.report.term.cluster != grant.term.cluster => {
                "the cluster was restored, so the next grant requires a view of all nodes".to_owned()
            }
            Some(grant) if part.report.term.epoch < grant.term.epoch => {
                format!("quorum was forced in another partition, and its ring {} has the votes", grant.ring)
            }
            Some(grant)
                if part.report.ring.number < grant.ring.number && !grant.members.is_disjoint(part.members()) =>
            {
                format!("the newer ring {} has the votes", grant.ring)
            }
            Some(grant) => {
                let members: Vec<&str> = grant.members.iter().map(NodeId::as_str).collect();
                format!(
                    "the votes belong to ring {} ({}); none of its members is in this partition with the state of \
                     that ring",
                    grant.ring,
                    members.join(", ")
                )
            }
        })
    }

    fn send_decision(&mut self, part: &Partition, answer: &VoteDecision, outputs: &mut Vec<Output>) {
        for node in part.reporters.keys() {
            let Some(known) = self.nodes.get_mut(node) else { continue };
            let reported = (part.report.ring.clone(), answer.clone());
            if let Some(seat) = known.seat
                && known.reported.as_ref() != Some(&reported)
            {
                outputs.push(Output::Tell(seat, reported.0.clone(), reported.1.clone()));
                known.reported = Some(reported);
            }
        }
    }
}

#[cfg(test)]
mod tests;
