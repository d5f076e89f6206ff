//! Daemons that ended while their host is alive. Their services continue to run, and the service manager restarts the
//! daemon at once. So such a node is fenced no earlier than one whose host has lost power. A daemon that is back by
//! then finds its services as it left them.
//!
//! A host that loses power is silent for a token timeout before it is declared lost. If a member was heard until now
//! and is missing nevertheless, its daemon has ended, a link of another member has failed, or this node was paused.
//! This node cannot tell which.
//!
//! The same applies to a network that returns after a failure isolated all nodes, for example when a switch restarts.
//! The first nodes that reach each other have quorum, and the others return a moment later.

use crate::node::{EventKind, Member};
use crate::shell::Moment;
use cib::{MemberChange, NodeState};
use config::NodeId;
use membership::View;
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

/// Time that a healthy node needs to join the others after a network failure, in token timeouts. The slowest of 2,000
/// simulated networks needed 2.1.
const RETURN_TOKENS: u32 = 3;

/// Daemon that has probably ended while its host is alive.
#[derive(Clone, Copy, Debug)]
struct ExpectedReturn {
    /// Time by which the daemon must be back. Then the node is fenced.
    until: Instant,
    /// `true` if an operator has restarted the daemon.
    is_announced: bool,
}

/// Lost nodes that are not fenced yet, because they may return.
#[derive(Debug, Default)]
pub(crate) struct ExpectedReturns {
    /// Lost nodes whose daemon probably ended while their host is alive.
    returning: BTreeMap<NodeId, ExpectedReturn>,
    /// Nodes that may return with the network, with the time until which they are not fenced.
    isolated: BTreeMap<NodeId, Instant>,
    /// Start of the present synchronised view.
    view_since: Option<Instant>,
}

impl ExpectedReturns {
    pub(crate) fn deadline(&self) -> Option<Instant> {
        self.returning.values().map(|expected| expected.until).chain(self.isolated.values().copied()).min()
    }

    /// Waits for a daemon that an operator restarts.
    pub(crate) fn expect_restart(&mut self, node: NodeId, until: Instant) {
        self.returning.insert(node, ExpectedReturn { until, is_announced: true });
    }

    /// Returns `true` if the daemon of a node has ended, and may still return.
    pub(crate) fn is_restarting(&self, node: &NodeId) -> bool {
        self.returning.contains_key(node)
    }

    /// Returns `true` if a node is only missing because an operator restarts its daemon.
    pub(crate) fn is_planned(&self, change: &MemberChange) -> bool {
        matches!(change, MemberChange::Lost(node) if self.returning.get(node).is_some_and(|it| it.is_announced))
    }

    /// Returns the nodes whose daemon an operator restarts, and that may still return.
    pub(crate) fn planned_restarts(&self) -> impl Iterator<Item = &NodeId> {
        self.returning.iter().filter(|(_, it)| it.is_announced).map(|(node, _)| node)
    }

    /// Returns the daemons that an operator has restarted, and that have not returned in time.
    pub(crate) fn failed_restarts(&self, member: &Member, now: Moment) -> Vec<MemberChange> {
        let late = self
            .returning
            .iter()
            .filter(|(node, it)| it.is_announced && it.until <= now.at && lost_nodes(member).any(|it| it == *node));
        late.map(|(node, _)| MemberChange::Lost(node.clone())).collect()
    }

    /// Returns any node whose daemon has ended, and may still return.
    pub(crate) fn any_restarting(&self) -> Option<&NodeId> {
        self.returning.keys().next()
    }

    /// Waits for members that are missing in the new view although this node heard them until now.
    pub(crate) fn wait_for_returns(
        &mut self,
        member: &mut Member,
        now: Moment,
        view: &View,
        is_silent: impl Fn(&NodeId) -> bool,
    ) {
        self.returning.retain(|node, _| !view.contains(node));
        let before = member.view().into_iter().flat_map(|before| before.members.keys());
        let gone = before.filter(|node| !view.contains(node) && !is_silent(node));
        let is_leaving = |node: &NodeId| member.cib().status.nodes.get(node).is_some_and(|status| status.leaving);
        // After an announced restart, the members wait longer.
        let is_announced = |node: &NodeId| self.returning.contains_key(node);
        let gone: Vec<NodeId> = gone.filter(|node| !is_leaving(node) && !is_announced(node)).cloned().collect();
        let token = member.cib().config.cluster.token;
        for node in gone {
            let text = format!("{node} is missing, but was not silent: waiting {token:?} for it to return");
            member.record_event(now, EventKind::View, Some(node.to_string()), text);
            self.returning.insert(node, ExpectedReturn { until: now.at + token, is_announced: false });
        }
    }

    /// Describes the loss of a node, as an event: its daemon may be about to return.
    pub(crate) fn describe_loss(&self, node: &NodeId) -> (EventKind, String) {
        match self.returning.get(node) {
            Some(ExpectedReturn { is_announced: true, .. }) => {
                (EventKind::View, format!("{node} is offline while its daemon restarts; its services continue to run"))
            }
            Some(_) => (EventKind::Lost, format!("{node} is lost: it is fenced if its daemon does not return in time")),
            None => (EventKind::Lost, format!("{node} is lost: waiting for fencing before failover")),
        }
    }

    /// Handles a new view. If members return from a network failure, waits for the nodes that are still lost.
    pub(crate) fn await_network_after_view(&mut self, member: &mut Member, now: Moment) {
        self.view_since = Some(now.at);
        let lost: BTreeSet<NodeId> = lost_nodes(member).cloned().collect();
        self.isolated.retain(|node, _| lost.contains(node));
        if member.controller.synced().is_some_and(|synced| synced.is_reunion && synced.quorum.quorate) {
            self.await_network(member, now);
        }
    }

    /// Handles quorum that was gained within a view. If the arbiter was not reachable for long, the other nodes may
    /// return too. After the loss of a node, it grants its votes at once.
    pub(crate) fn await_network_after_grant(&mut self, member: &mut Member, now: Moment) {
        let granted = member.quorum().and_then(|quorum| quorum.external?.granted) == Some(true);
        if granted && self.view_since.is_some_and(|since| since + return_time(member) <= now.at) {
            self.await_network(member, now);
        }
    }

    fn await_network(&mut self, member: &mut Member, now: Moment) {
        let time = return_time(member);
        let lost: Vec<NodeId> = lost_nodes(member).cloned().collect();
        for node in lost {
            let text = format!("the network has just returned: waiting up to {time:?} for {node}");
            member.record_event(now, EventKind::View, Some(node.to_string()), text);
            self.isolated.insert(node, now.at + time);
        }
    }

    /// Returns `true` if fencing that the network failure interrupted must not continue yet: its targets may return.
    pub(crate) fn awaits_network(&self, member: &Member) -> bool {
        let regained = member.controller.synced().is_some_and(|synced| synced.regains_quorum);
        regained && !self.isolated.is_empty()
    }

    /// Stops waiting for nodes whose deadline has passed. Returns `true` if there were any.
    pub(crate) fn expire(&mut self, now: Moment) -> bool {
        let before = self.returning.len() + self.isolated.len();
        self.returning.retain(|_, expected| expected.until > now.at);
        self.isolated.retain(|_, until| *until > now.at);
        self.returning.len() + self.isolated.len() < before
    }

    /// Returns `true` if this node still waits for the daemon of a lost node.
    pub(crate) fn awaits_return(&self, member: &Member) -> bool {
        lost_nodes(member).any(|node| self.returning.contains_key(node) || self.isolated.contains_key(node))
    }
}

fn return_time(member: &Member) -> Duration {
    member.cib().config.cluster.token * RETURN_TOKENS
}

fn lost_nodes(member: &Member) -> impl Iterator<Item = &NodeId> {
    let nodes = member.cib().status.nodes.iter();
    nodes.filter(|(_, status)| matches!(status.state, NodeState::Lost { .. })).map(|(node, _)| node)
}

/// Time for a restarted daemon to return before its node counts as lost.
pub(crate) const RETURN_TIMEOUT: Duration = Duration::from_secs(15);
