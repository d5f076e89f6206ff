//! Electorate: the nodes whose votes count, and its changes while the cluster runs.
//!
//! It is part of the durable content, so a returning node has the electorate that it stored last. A change (new cluster
//! file, last-man-standing, a returning node) is proposed by one ordered message. From then on quorum needs a majority
//! in the old electorate **and** in the new one, until enough members have reported that they stored the change
//! ([`membership::VoterRoll`]).

use crate::apply::require_quorum;
use crate::{ChangeNews, Cib, Cluster, Generation, NodeState, ViewContext, Votes};
use api::RefusedChange;
use api::control::Refusal;
use config::{Arbiter, Config, NodeId};
use membership::{Electorate, Quorum, QuorumFacts, View, VoterRoll, compute_quorum};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Reply of the arbiter for one view.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ArbiterReply {
    /// Fingerprint of the arbiter.
    pub arbiter: String,
    /// Ring number of the view.
    pub view: u64,
    /// `true` if the view may count the arbiter's votes.
    pub granted: bool,
}

impl Cluster<'_> {
    /// Checks that nodes missing from the new file can be removed: they must be known to be off.
    /// `is_unverified` selects the nodes on which a service may have been started by hand.
    pub(crate) fn may_remove_nodes(
        self,
        config: &Config,
        is_unverified: impl Fn(&NodeId) -> bool,
    ) -> Result<(), RefusedChange> {
        for name in self.config.nodes.keys().filter(|name| !config.nodes.contains_key(*name)) {
            let state = self.nodes.get(name).map_or(NodeState::Unseen, |node| node.state);
            let (why, hint) = match state {
                NodeState::Offline if !is_unverified(name) => continue,
                NodeState::Online { .. } => ("it is online", format!("stop the daemon on {name} first")),
                NodeState::Offline | NodeState::Lost { .. } | NodeState::Unseen => (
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
    pub(crate) fn may_change_roles(self, config: &Config) -> Result<(), RefusedChange> {
        let moves =
            |name: &&NodeId| config.nodes.contains_key(*name) && config.is_remote(name) != self.config.is_remote(name);
        if let Some(name) = self.config.nodes.keys().filter(moves).find(|name| !self.nodes.is_off(name)) {
            let what = format!("the role of {name} cannot change while it runs: remote nodes are not part of the ring");
            let hint = format!("stop the daemon on {name} first");
            return Err(RefusedChange::new(Refusal::Invalid, what, Some(&hint)));
        }
        let becomes = |name: &&NodeId| {
            config.nodes.get(*name).is_some_and(config::Node::is_vote_only) && !self.is_vote_only(name)
        };
        for name in self.config.nodes.keys().filter(becomes) {
            let state = self.nodes.get(name).map_or(NodeState::Unseen, |node| node.state);
            let known = self.nodes.get(name).map(|node| &node.resources);
            let busy = known
                .into_iter()
                .flatten()
                .find(|(_, history)| history.activity() != crate::Activity::Inactive || !history.pending.is_empty());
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

    /// Returns `true` for a vote-only node, which runs no resources.
    #[must_use]
    pub fn is_vote_only(self, node: &NodeId) -> bool {
        self.config.nodes.get(node).is_some_and(config::Node::is_vote_only)
    }

    /// Returns the nodes that are neither online nor known to be off. Vote-only nodes are left out: they run nothing.
    #[must_use]
    pub fn nodes_in_doubt(self) -> Vec<NodeId> {
        let nodes = self.nodes.iter().filter(|(name, _)| !self.is_vote_only(name));
        let doubtful = nodes.filter(|(_, node)| matches!(node.state, NodeState::Unseen | NodeState::Lost { .. }));
        doubtful.map(|(name, _)| name.clone()).collect()
    }
}

impl<'c> Votes<'c> {
    /// Returns the nodes whose votes count and, during a change, those whose votes will count.
    #[must_use]
    pub fn roll(self) -> VoterRoll {
        self.roll.clone().unwrap_or_else(|| VoterRoll::new(Electorate::from_config(self.cluster.config)))
    }

    /// Returns the arbiters that must know of this node's views: that of the cluster file, and one that it replaces.
    #[must_use]
    pub fn arbiters(self) -> Vec<&'c Arbiter> {
        let voting = self.roll.iter().flat_map(VoterRoll::electorates).flat_map(|it| &it.arbiter);
        let mut arbiters: Vec<&Arbiter> = self.cluster.config.quorum.arbiter.iter().chain(voting).collect();
        arbiters.sort_by_key(|arbiter| arbiter.fingerprint);
        arbiters.dedup_by_key(|arbiter| arbiter.fingerprint);
        arbiters
    }

    /// Returns `true` if the members would continue without some. `arbiter` is `true` if they reach the arbiter.
    pub fn keeps_quorum_without(self, is_lost: impl Fn(&NodeId) -> bool, arbiter: bool) -> bool {
        let here = |node: &NodeId| !is_lost(node) && self.cluster.nodes.online_incarnation(node).is_some();
        self.roll().electorates().all(|electorate| electorate.can_continue(here, arbiter))
    }

    /// Returns `true` if the vote of a node counts: it is online and has not lost its stored data.
    fn is_counted(self, node: &NodeId) -> bool {
        self.cluster.nodes.online_incarnation(node).is_some() && !self.blank.contains(node)
    }

    /// Returns `true` if the members would have quorum in this electorate, with the arbiter's current reply.
    fn would_have_quorum(self, electorate: &Electorate) -> bool {
        let granted = electorate.reply(self.arbiter_replies) == Some(true);
        electorate.tally(|node| self.is_counted(node), granted).has_quorum()
    }

    /// Returns `true` if this reply of an arbiter changes what the view knows. Votes that were granted are not
    /// withdrawn: a later refusal comes from a member that did not get a reply in time.
    pub fn is_new_reply(self, reply: &ArbiterReply) -> bool {
        self.arbiter_replies.get(&reply.arbiter).is_none_or(|granted| !granted && reply.granted)
    }

    /// Returns the electorate that the DC should propose; `None` if it is active already, has no quorum, or a change is
    /// pending. With last-man-standing it consists of the online nodes that have their data. Otherwise no node is
    /// dropped, and returning nodes are added. The flag is `true` if no node would be dropped: then the DC does not
    /// have to wait.
    pub fn wanted_electorate(self) -> Option<(BTreeSet<NodeId>, bool)> {
        let roll = self.roll();
        if roll.pending.is_some() {
            return None;
        }
        let all = Electorate::from_config(self.cluster.config);
        let counts = roll.settled.nodes();
        let here = |node: &NodeId| self.is_counted(node);
        let target = if self.cluster.config.quorum.last_man_standing {
            all.restricted_to(here)
        } else if all.has_majority(here) {
            all
        } else {
            all.restricted_to(|node| here(node) || counts.contains(node))
        };
        let nodes = target.nodes();
        let grows = nodes.is_superset(&counts);
        (nodes != counts && self.would_have_quorum(&target)).then_some((nodes, grows))
    }

    /// Returns the electorate for a new cluster file: its nodes, except those that lost their votes earlier and are
    /// still offline.
    ///
    /// # Errors
    /// Returns an error if the votes change while another change is pending, or if this partition would lose quorum.
    pub(crate) fn roll_for(self, config: &Config) -> Result<VoterRoll, RefusedChange> {
        let refuse = |what: String, hint: &str| Err(RefusedChange::new(Refusal::Invalid, what, Some(hint)));
        let mut roll = self.roll();
        let (mut old, new) = (Electorate::from_config(self.cluster.config), Electorate::from_config(config));
        // An arbiter with other settings is the same voter.
        let known = [&mut old, &mut roll.settled].into_iter().chain(&mut roll.pending).flat_map(|it| &mut it.arbiter);
        for (known, new) in known.zip(new.arbiter.iter().cycle()).filter(|(it, new)| it.fingerprint == new.fingerprint)
        {
            known.clone_from(new);
        }
        if old == new {
            return Ok(roll);
        }
        if roll.pending.is_some() {
            let what = "the set of voting nodes is already being changed";
            return refuse(what.to_owned(), "try again in a moment; see: paceline quorum status");
        }
        let is_out = |node: &NodeId| self.cluster.nodes.is_off(node) || !self.cluster.config.nodes.contains_key(node);
        let dropped = |node: &NodeId| {
            old.votes.contains_key(node) && !roll.settled.votes.contains_key(node) || new.two_node && is_out(node)
        };
        let target = new.restricted_to(|node| !dropped(node) || self.cluster.nodes.online_incarnation(node).is_some());
        // The arbiter may refuse its votes in the next view, so they count only if all nodes that stay are here.
        // Without them, its algorithm `last-man-standing` would allow no new node: that is offline at first.
        let is_complete = old.votes.keys().all(|node| self.is_counted(node) || !new.votes.contains_key(node));
        let granted = is_complete && target.reply(self.arbiter_replies) == Some(true);
        // Members that lost their stored data do not count while any node is offline.
        let tally = target.tally(|node| self.is_counted(node), granted);
        if !tally.has_quorum() {
            let what = format!(
                "with this file the nodes that are online would have no quorum: {} of {} votes, {} needed",
                tally.votes, tally.expected, tally.needed
            );
            let blank: Vec<&str> = self.blank.iter().map(NodeId::as_str).collect();
            let hint = match blank.as_slice() {
                [] if old.arbiter != new.arbiter && new.arbiter.is_some() => {
                    "add or start the nodes first, and change the arbiter when they have joined".to_owned()
                }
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
}

impl Cib {
    /// Sets the electorate. It is not stored if it consists of all voting nodes of the cluster file.
    pub(crate) fn set_roll(&mut self, roll: VoterRoll) {
        let plain = roll.pending.is_none() && roll.settled == Electorate::from_config(&self.config);
        self.durable.roll = (!plain).then_some(roll);
    }

    /// Decides if this view has quorum. `blank` members have lost their stored data.
    #[must_use]
    pub fn quorum(&self, view: &View, blank: &BTreeSet<NodeId>) -> Quorum {
        let has_shrunk = self.durable.roll.is_some() && self.durable.forced.is_none();
        let lacks_dropped = has_shrunk && self.config.ring_nodes().any(|node| !view.members.contains_key(&node.name));
        // The file of an installation may be years old.
        let is_unfounded = self.durable.generation == Generation::default() && self.status.founding_ms.is_none();
        let seen = QuorumFacts {
            all: self.status.had_quorum,
            blank: blank.clone(),
            may_lack_nodes: lacks_dropped || is_unfounded,
            replies: self.status.arbiter_replies.clone(),
        };
        let mut view = view.clone();
        view.members.retain(|node, _| !self.status.unreserved.contains(node));
        let quorum = compute_quorum(&view, &self.votes().roll(), &self.config.quorum, &seen);
        Quorum { opponent: self.votes().opponent().filter(|_| !quorum.quorate).cloned(), ..quorum }
    }

    /// Decides if the synchronised view has quorum. The last of two nodes first takes the vote of the other one.
    pub fn decide_quorum(&mut self, view: &View) -> Quorum {
        // The ring number is safe if each later quorum has a node that remembers it.
        let may_forget = |node: &NodeId| !view.contains(node) || self.status.unreserved.contains(node);
        let is_remembered = self.votes().roll().electorates().all(|it| !it.tally(may_forget, true).has_quorum());
        if is_remembered || self.quorum(view, &self.status.blank).quorate {
            self.status.unreserved.clear();
        }
        let quorum = self.quorum(view, &self.status.blank);
        if quorum.opponent.is_some() && self.take_opponents_vote() {
            self.quorum(view, &self.status.blank)
        } else {
            quorum
        }
    }

    pub(crate) fn record_arbiter_reply(&mut self, reply: &ArbiterReply, context: ViewContext) -> Option<ChangeNews> {
        if reply.view != context.view || !self.votes().is_new_reply(reply) {
            return None;
        }
        self.status.arbiter_replies.insert(reply.arbiter.clone(), reply.granted);
        Some(ChangeNews::Granted(reply.granted))
    }

    pub(crate) fn propose_electorate(
        &mut self,
        view: u64,
        nodes: &BTreeSet<NodeId>,
        context: ViewContext,
    ) -> Result<Option<ChangeNews>, RefusedChange> {
        require_quorum(context, "the set of voting nodes was not changed")?;
        let target = Electorate::from_config(&self.config).restricted_to(|node| nodes.contains(node));
        let mut roll = self.votes().roll();
        if view != context.view || !self.votes().would_have_quorum(&target) || !roll.propose(target) {
            return Ok(None);
        }
        let nodes = roll.pending.as_ref().map(Electorate::nodes).unwrap_or_default();
        self.set_roll(roll);
        self.create_version(context);
        Ok(Some(ChangeNews::Counting(nodes)))
    }

    /// Activates the pending electorate if enough of the view's `members` have stored it (`stored`). Returns the nodes
    /// that count now.
    pub fn activate_electorate(
        &mut self,
        stored: impl Fn(&NodeId) -> bool,
        members: &BTreeSet<NodeId>,
        context: ViewContext,
    ) -> Option<BTreeSet<NodeId>> {
        let mut roll = self.votes().roll();
        if !context.quorate || !roll.activate_pending(stored, members) {
            return None;
        }
        let nodes = roll.settled.nodes();
        // Forced quorum ends when a majority of all nodes is online and counts again.
        let all = Electorate::from_config(&self.config);
        if all.has_majority(|node| nodes.contains(node) && self.online_incarnation(node).is_some()) {
            self.durable.forced = None;
        }
        self.set_roll(roll);
        self.touched.add_all();
        self.create_version(context);
        Some(nodes)
    }
}

#[cfg(test)]
mod tests;
