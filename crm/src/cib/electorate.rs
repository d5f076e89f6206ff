//! Electorate: the nodes whose votes count, and its changes while the cluster runs.
//!
//! It is part of the durable content, so a returning node has the electorate that it stored last. A change (new cluster
//! file, last-man-standing, a returning node) is proposed by one ordered message. From then on quorum needs a majority
//! in the old electorate **and** in the new one, until enough members have reported that they stored the change
//! ([`membership::VoterRoll`]).

use super::{ChangeNews, Cib, Generation, NodeState, RefusedChange, ViewContext, apply::require_quorum};
use crate::control::Refusal;
use config::{Config, DeviceId, NodeId};
use membership::{Electorate, Quorum, QuorumFacts, View, VoterRoll, compute_quorum};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Reply of the arbiter for one view.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ArbiterReply {
    /// Ring number of the view.
    pub view: u64,
    /// `true` if the view may count the arbiter's votes.
    pub granted: bool,
}

/// Quorum forced by an operator.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct ForcedQuorum {
    /// Ring number of the view in which quorum was forced.
    pub view: u64,
    /// Members of that view, which continue.
    pub nodes: BTreeSet<NodeId>,
    /// Nodes that were not online, and lost their votes.
    pub given_up: BTreeSet<NodeId>,
    /// Nodes in `given_up` that the operator confirmed as off.
    pub vouched: BTreeSet<NodeId>,
    /// Node on which the operator forced quorum.
    pub by: NodeId,
    /// Wall clock of that node, milliseconds since 1970.
    pub wall_ms: u64,
}

/// Point at which the configuration may have diverged, because quorum was forced.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Fork {
    /// Ring number of the view in which quorum was forced.
    pub view: u64,
    /// Node on which quorum was forced.
    pub by: NodeId,
    /// Latest version known at that time. A node with a later version that lacks this fork was in another partition,
    /// which made changes of its own.
    pub after: Generation,
}

/// Maximum number of forks to store. A node that diverged before the oldest stored one may not be detected.
const MAX_FORKS: usize = 32;

impl Cib {
    /// Returns the nodes whose votes count and, during a change, those whose votes will count.
    #[must_use]
    pub fn roll(&self) -> VoterRoll {
        self.durable.roll.clone().unwrap_or_else(|| VoterRoll::new(Electorate::from_config(&self.config)))
    }

    /// Sets the electorate. It is not stored if it consists of all voting nodes of the cluster file.
    pub(super) fn set_roll(&mut self, roll: VoterRoll) {
        let plain = roll.pending.is_none() && roll.settled == Electorate::from_config(&self.config);
        self.durable.roll = (!plain).then_some(roll);
    }

    /// Decides if this view has quorum. `blank` members have lost their stored data.
    #[must_use]
    pub fn quorum(&self, view: &View, blank: &BTreeSet<NodeId>) -> Quorum {
        let grant = self.status.grant.filter(|grant| grant.view == view.ring.number);
        let external = grant.map(|grant| grant.granted);
        let has_shrunk = self.durable.roll.is_some() && self.durable.forced.is_none();
        let dropped_missing = has_shrunk && self.config.ring_nodes().any(|node| !view.members.contains_key(&node.name));
        let seen = QuorumFacts { all: self.status.all_seen, blank: blank.clone(), dropped_missing, external };
        compute_quorum(view, &self.roll(), &self.config.quorum, &seen)
    }

    /// Returns `true` if the members would keep quorum without this one. `arbiter` is `true` if they reach the arbiter.
    pub(crate) fn keeps_quorum_without(&self, lost: &NodeId, arbiter: bool) -> bool {
        let here = |node: &NodeId| node != lost && self.online_incarnation(node).is_some();
        self.roll().electorates().all(|electorate| electorate.tally(here, arbiter).has_quorum())
    }

    /// Returns `true` if the vote of a node counts: it is online and has not lost its stored data.
    fn is_counted(&self, node: &NodeId) -> bool {
        self.online_incarnation(node).is_some() && !self.status.blank.contains(node)
    }

    /// Returns `true` if the members would have quorum in this electorate, with the arbiter's current reply.
    fn would_have_quorum(&self, electorate: &Electorate, view: u64) -> bool {
        let granted = self.status.grant == Some(ArbiterReply { view, granted: true });
        electorate.tally(|node| self.is_counted(node), granted).has_quorum()
    }

    /// Records the reply of the arbiter. Votes that it has granted to this view are not withdrawn: a later refusal
    /// comes from a member that did not get a reply in time.
    pub(super) fn record_arbiter_reply(&mut self, grant: ArbiterReply, context: ViewContext) -> Option<ChangeNews> {
        let before = self.status.grant.filter(|before| before.view == context.view);
        if grant.view != context.view || before.is_some_and(|before| before.granted || before == grant) {
            return None;
        }
        self.status.grant = Some(grant);
        Some(ChangeNews::Granted(grant.granted))
    }

    pub(super) fn propose_electorate(
        &mut self,
        view: u64,
        nodes: &BTreeSet<NodeId>,
        context: ViewContext,
    ) -> Result<Option<ChangeNews>, RefusedChange> {
        require_quorum(context, "the set of voting nodes was not changed")?;
        let target = Electorate::from_config(&self.config).restricted_to(|node| nodes.contains(node));
        let mut roll = self.roll();
        if view != context.view || !self.would_have_quorum(&target, view) || !roll.propose(target) {
            return Ok(None);
        }
        let nodes = roll.pending.as_ref().map(Electorate::nodes).unwrap_or_default();
        self.set_roll(roll);
        self.create_version(context);
        Ok(Some(ChangeNews::Counting(nodes)))
    }

    /// Activates the pending electorate if enough members have stored it (`stored`). Returns the nodes that count now.
    pub(crate) fn activate_electorate(
        &mut self,
        stored: impl Fn(&NodeId) -> bool,
        context: ViewContext,
    ) -> Option<BTreeSet<NodeId>> {
        let members =
            self.status.nodes.keys().filter(|node| self.online_incarnation(node).is_some()).cloned().collect();
        let mut roll = self.roll();
        if !context.quorate || !roll.activate_pending(stored, &members) {
            return None;
        }
        let nodes = roll.settled.nodes();
        // Forced quorum ends when a majority of all nodes is online and counts again.
        let all = Electorate::from_config(&self.config);
        if all.has_majority(|node| nodes.contains(node) && self.online_incarnation(node).is_some()) {
            self.durable.forced = None;
        }
        self.set_roll(roll);
        self.create_version(context);
        Some(nodes)
    }

    /// Returns the electorate that the DC should propose; `None` if it is active already, has no quorum, or a change is
    /// pending. With last-man-standing it consists of the online nodes that have their data. Otherwise no node is
    /// dropped, and returning nodes are added. The flag is `true` if no node would be dropped: then the DC does not
    /// have to wait.
    pub(crate) fn wanted_electorate(&self, view: u64) -> Option<(BTreeSet<NodeId>, bool)> {
        let roll = self.roll();
        if roll.pending.is_some() {
            return None;
        }
        let all = Electorate::from_config(&self.config);
        let counts = roll.settled.nodes();
        let here = |node: &NodeId| self.is_counted(node);
        let target = if self.config.quorum.last_man_standing {
            all.restricted_to(here)
        } else if all.has_majority(here) {
            all
        } else {
            all.restricted_to(|node| here(node) || counts.contains(node))
        };
        let nodes = target.nodes();
        let grows = nodes.is_superset(&counts);
        (nodes != counts && self.would_have_quorum(&target, view)).then_some((nodes, grows))
    }

    /// Returns the electorate for a new cluster file: its nodes, except those that lost their votes earlier and are
    /// still offline.
    ///
    /// # Errors
    /// Returns an error if the votes change while another change is pending, or if this partition would lose quorum.
    pub(super) fn roll_for(&self, config: &Config) -> Result<VoterRoll, RefusedChange> {
        let refuse = |what: String, hint: &str| Err(RefusedChange::new(Refusal::Invalid, what, Some(hint)));
        let mut roll = self.roll();
        let (old, new) = (Electorate::from_config(&self.config), Electorate::from_config(config));
        if old == new {
            return Ok(roll);
        }
        if roll.pending.is_some() {
            let what = "the set of voting nodes is already being changed";
            return refuse(what.to_owned(), "try again in a moment; see: paceline quorum status");
        }
        let dropped = |node: &NodeId| old.votes.contains_key(node) && !roll.settled.votes.contains_key(node);
        let target = new.restricted_to(|node| !dropped(node) || self.online_incarnation(node).is_some());
        // The arbiter's votes are left out, since it may refuse them in the next view. Members that lost their stored
        // data do not count while any node is offline, and an added node is offline at first.
        let tally = target.tally(|node| self.is_counted(node), false);
        if !tally.has_quorum() {
            let what = format!(
                "with this file the nodes that are online would have no quorum: {} of {} votes, {} needed",
                tally.votes, tally.expected, tally.needed
            );
            let blank: Vec<&str> = self.status.blank.iter().map(NodeId::as_str).collect();
            let hint = match blank.as_slice() {
                [] => "add fewer nodes at a time, or start the nodes that are missing first".to_owned(),
                names => format!(
                    "{} lost its stored data and has no vote until the data is restored: try again later",
                    names.join(" and ")
                ),
            };
            return refuse(what, &hint);
        }
        roll.propose(target);
        Ok(roll)
    }

    /// Checks that nodes missing from the new file can be removed: they must be known to be off.
    pub(super) fn may_remove_nodes(&self, config: &Config) -> Result<(), RefusedChange> {
        for name in self.config.nodes.keys().filter(|name| !config.nodes.contains_key(*name)) {
            let state = self.status.nodes.get(name).map_or(NodeState::Unseen, |node| node.state);
            let (why, hint) = match state {
                NodeState::Offline => continue,
                NodeState::Online { .. } => ("it is online", format!("stop the daemon on {name} first")),
                NodeState::Lost { .. } | NodeState::Unseen => (
                    "it is not known to be off, so it may still run resources",
                    format!("if you are sure that it is off, first run: paceline fencing confirm {name}"),
                ),
            };
            let what = format!("the node {name} cannot be removed from the file: {why}");
            return Err(RefusedChange::new(Refusal::Invalid, what, Some(&hint)));
        }
        Ok(())
    }

    /// Checks that nodes that become vote-only run nothing: they are no longer probed afterwards. Nodes that enter or
    /// leave the ring must be off: their daemons work differently.
    pub(super) fn may_change_roles(&self, config: &Config) -> Result<(), RefusedChange> {
        let moves =
            |name: &&NodeId| config.nodes.contains_key(*name) && config.is_remote(name) != self.config.is_remote(name);
        if let Some(name) = self.config.nodes.keys().filter(moves).find(|name| !self.status.nodes.is_off(name)) {
            let what = format!("the role of {name} cannot change while it runs: remote nodes are not part of the ring");
            let hint = format!("stop the daemon on {name} first");
            return Err(RefusedChange::new(Refusal::Invalid, what, Some(&hint)));
        }
        let becomes = |name: &&NodeId| {
            config.nodes.get(*name).is_some_and(config::Node::is_vote_only) && !self.is_vote_only(name)
        };
        for name in self.config.nodes.keys().filter(becomes) {
            let state = self.status.nodes.get(name).map_or(NodeState::Unseen, |node| node.state);
            let known = self.status.nodes.get(name).map(|node| &node.resources);
            let busy = known
                .into_iter()
                .flatten()
                .find(|(_, history)| history.activity() != super::Activity::Inactive || !history.pending.is_empty());
            let (why, hint) = match (state, busy) {
                (NodeState::Offline, _) => continue,
                (NodeState::Online { .. }, None) if self.runs_nothing(name) => continue,
                (NodeState::Online { .. }, None) => (
                    "its resources were not probed yet".to_owned(),
                    "try again in a moment; see: paceline status".to_owned(),
                ),
                (NodeState::Online { .. }, Some((resource, _))) => {
                    (format!("it may run {resource}"), format!("first run: paceline node standby {name}"))
                }
                (NodeState::Lost { .. } | NodeState::Unseen, _) => (
                    "it is not known to be off, so it may still run resources".to_owned(),
                    format!("if you are sure that it is off, first run: paceline fencing confirm {name}"),
                ),
            };
            let what = format!("{name} cannot become a vote-only node: {why}");
            return Err(RefusedChange::new(Refusal::Invalid, what, Some(&hint)));
        }
        Ok(())
    }

    pub(super) fn force_quorum(
        &mut self,
        forced: &ForcedQuorum,
        context: ViewContext,
    ) -> Result<Option<ChangeNews>, RefusedChange> {
        self.check_forced_quorum(forced, context)?;
        for node in &forced.vouched {
            self.mark_confirmed_off(node, forced.wall_ms);
        }
        // In a forced electorate, neither the arbiter nor a fencing race (`two-node`) gives quorum.
        let left = Electorate::from_config(&self.config).restricted_to(|node| forced.nodes.contains(node));
        self.set_roll(VoterRoll::new(Electorate { two_node: false, external: 0, ..left }));
        self.durable.forced = Some(forced.clone());
        let after = self.durable.generation;
        self.durable.forks.push(Fork { view: forced.view, by: forced.by.clone(), after });
        let excess = self.durable.forks.len().saturating_sub(MAX_FORKS);
        self.durable.forks.drain(..excess);
        self.create_version(context);
        Ok(Some(ChangeNews::Forced(forced.clone())))
    }

    /// Checks that an operator may force quorum now, without the nodes in `forced.given_up`.
    pub(crate) fn check_forced_quorum(&self, forced: &ForcedQuorum, context: ViewContext) -> Result<(), RefusedChange> {
        let refuse = |what: String, hint: Option<&str>| Err(RefusedChange::new(Refusal::Invalid, what, hint));
        if context.quorate {
            return refuse("quorum was not forced: this partition is quorate".to_owned(), None);
        }
        let here = |node: &NodeId| self.online_incarnation(node).is_some();
        if forced.view != context.view
            || !self.config.ring_nodes().all(|node| here(&node.name) == forced.nodes.contains(&node.name))
        {
            let what = "quorum was not forced: the members have changed meanwhile".to_owned();
            return Err(RefusedChange::new(
                Refusal::Conflict,
                what,
                Some("run: paceline quorum status; then decide again"),
            ));
        }
        let given_up = self.nodes_to_give_up();
        if forced.given_up != given_up {
            return refuse("quorum was not forced: the request must list exactly the offline nodes".to_owned(), None);
        }
        if Electorate::from_config(&self.config).restricted_to(here).votes.is_empty() {
            return refuse("quorum was not forced: no member of this view has a vote".to_owned(), None);
        }
        if let Some(node) = given_up.iter().find(|node| !self.will_be_off(node, forced)) {
            let what = format!(
                "quorum was not forced: {node} would not be fenced (see fencing-enabled and startup-fencing), so nothing \
                 would make sure that it is off"
            );
            return refuse(what, Some("switch it off, then run: paceline quorum force --yes-the-others-are-off"));
        }
        Ok(())
    }

    fn will_be_off(&self, node: &NodeId, forced: &ForcedQuorum) -> bool {
        let properties = &self.config.properties;
        // The node may have quorum in another partition. Then its watchdog does not reset it.
        let is_power = |device: &DeviceId| self.config.devices.get(device).is_some_and(|it| !it.needs_watchdog());
        let levels = self.config.levels.get(node).map(Vec::as_slice).unwrap_or_default();
        let has_power = levels.is_empty() || levels.iter().any(|level| level.devices.iter().all(is_power));
        let fenced = match self.status.nodes.get(node).map_or(NodeState::Unseen, |status| status.state) {
            NodeState::Offline => true,
            NodeState::Unseen => has_power && properties.fencing_enabled && properties.startup_fencing,
            NodeState::Online { .. } | NodeState::Lost { .. } => has_power && properties.fencing_enabled,
        };
        fenced || forced.vouched.contains(node) || self.is_vote_only(node)
    }

    /// Returns `true` for a vote-only node, which runs no resources.
    #[must_use]
    pub fn is_vote_only(&self, node: &NodeId) -> bool {
        self.config.nodes.get(node).is_some_and(config::Node::is_vote_only)
    }

    /// Returns the nodes that are neither online nor known to be off. Vote-only nodes are left out: they run nothing.
    #[must_use]
    pub fn nodes_in_doubt(&self) -> Vec<NodeId> {
        let nodes = self.status.nodes.iter().filter(|(name, _)| !self.is_vote_only(name));
        let doubtful = nodes.filter(|(_, node)| matches!(node.state, NodeState::Unseen | NodeState::Lost { .. }));
        doubtful.map(|(name, _)| name.clone()).collect()
    }

    /// Returns the nodes that would be given up if quorum were forced now.
    #[must_use]
    pub fn nodes_to_give_up(&self) -> BTreeSet<NodeId> {
        let ring = self.config.ring_nodes().map(|node| &node.name);
        ring.filter(|node| self.online_incarnation(node).is_none()).cloned().collect()
    }
}

#[cfg(test)]
mod tests;
