//! Forced quorum: an operator lets a partition continue without the other nodes.
//!
//! It begins a new epoch, whose versions win over all others. The other nodes may have quorum in the old epoch, so what
//! the partition knew about them is void, and a reboot would not stop them: they are switched off, or the operator
//! confirms that they are off. If they boot without a network to this partition, they fence it in the same way.

use crate::{ChangeNews, Cib, Cluster, Durable, MemberChange, NodeState, ViewContext, Votes};
use api::control::Refusal;
use api::{ForcedQuorum, RefusedChange};
use config::{DeviceId, FencingAction, Node, NodeId};
use fencing::FencingPurpose;
use membership::{Electorate, VoterRoll};
use std::collections::BTreeSet;

impl Cluster<'_> {
    /// Checks that an operator may force quorum now, without the nodes in `forced.given_up`.
    pub fn check_forced_quorum(self, forced: &ForcedQuorum, context: ViewContext) -> Result<(), RefusedChange> {
        let refuse = |what: String, hint: Option<&str>| Err(RefusedChange::new(Refusal::Invalid, what, hint));
        if context.quorate {
            return refuse("quorum was not forced: this partition is quorate".to_owned(), None);
        }
        let here = |node: &NodeId| self.nodes.online_incarnation(node).is_some();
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
        if Electorate::from_config(self.config).restricted_to(here).votes.is_empty() {
            return refuse("quorum was not forced: no member of this view has a vote".to_owned(), None);
        }
        if let Some(node) = given_up.iter().find(|node| !forced.vouched.contains(*node) && !self.can_switch_off(node)) {
            let what = format!(
                "quorum was not forced: the cluster cannot switch off {node} (see its fence devices, fencing-enabled and \
                 startup-fencing)"
            );
            return refuse(what, Some("switch it off, then run: paceline quorum force --yes-the-others-are-off"));
        }
        Ok(())
    }

    /// Returns `true` if the cluster switches off a node that it has not seen. A watchdog does not reset a node that
    /// has quorum in another partition.
    pub fn can_switch_off(self, node: &NodeId) -> bool {
        let is_power = |device: &DeviceId| self.config.devices.get(device).is_some_and(|it| !it.needs_watchdog());
        let mut levels = self.config.levels.get(node).into_iter().flatten();
        self.fences_unseen_nodes() && levels.any(|it| it.devices.iter().all(is_power))
    }

    pub(crate) fn fences_unseen_nodes(self) -> bool {
        self.config.properties.fencing_enabled && self.config.properties.startup_fencing
    }

    /// Returns the nodes that would be given up if quorum were forced now.
    #[must_use]
    pub fn nodes_to_give_up(self) -> BTreeSet<NodeId> {
        let ring = self.config.ring_nodes().map(|node| &node.name);
        ring.filter(|node| self.nodes.online_incarnation(node).is_none()).cloned().collect()
    }
}

impl<'c> Votes<'c> {
    /// Returns `true` if a node was given up and has not got its vote back, so that it may still be in the old epoch.
    fn is_given_up(self, node: &NodeId) -> bool {
        self.forced.as_ref().is_some_and(|forced| forced.given_up.contains(node))
            && !self.roll().settled.votes.contains_key(node)
    }

    /// Returns the action with which a node is fenced.
    pub(crate) fn fencing_action(self, node: &NodeId, purpose: FencingPurpose) -> FencingAction {
        if self.is_given_up(node) || purpose == FencingPurpose::SwitchOff {
            FencingAction::Off
        } else {
            self.cluster.config.properties.fencing_action
        }
    }

    /// Returns the nodes that must be switched off before anything starts. Even a vote-only node could give
    /// quorum to another node, together with outdated evidence that this partition is off.
    pub fn voters_to_switch_off(self) -> impl Iterator<Item = &'c NodeId> {
        let given_up = self.forced.iter().flat_map(|forced| &forced.given_up);
        given_up.filter(move |node| {
            self.cluster.nodes.get(*node).is_some_and(move |status| status.state == NodeState::Unseen)
                && self.is_given_up(node)
                && self.cluster.fences_unseen_nodes()
        })
    }
}

impl Durable {
    /// Returns the clock of the forcing node. If that is behind the present epoch, returns the next second with the
    /// number of the node as milliseconds, so that two partitions get different epochs.
    fn next_epoch(&self, forced: &ForcedQuorum) -> u64 {
        let epoch = self.generation.term.epoch;
        let number = self.numbers.number_of(&forced.by).map_or(0, u64::from);
        if forced.wall_ms > epoch { forced.wall_ms } else { (epoch + 1).next_multiple_of(1000) + number % 1000 }
    }
}

impl Cib {
    pub(crate) fn force_quorum(
        &mut self,
        forced: &ForcedQuorum,
        user: Option<&str>,
        context: ViewContext,
    ) -> Result<Option<ChangeNews>, RefusedChange> {
        self.cluster().check_forced_quorum(forced, context)?;
        self.status.fencing.open.clear();
        self.status.fencing.power_on.retain(|node, _| !forced.given_up.contains(node));
        for (name, node) in self.status.nodes.iter_mut() {
            let is_void = forced.given_up.contains(name) || node.state == NodeState::Offline;
            if is_void {
                node.mark_unseen();
            }
        }
        for node in &forced.vouched {
            self.mark_confirmed_off(node, forced.wall_ms, user);
        }
        // Nothing is known of what the other nodes have ordered on remote nodes.
        self.status.joining.extend(forced.nodes.iter().cloned());
        self.durable.inventory_due = self.cluster().remote_nodes().cloned().collect();
        // They may keep a remote node from resetting itself, until it reports its watchdog in the new epoch.
        self.status.fencing.armed.retain(|node, _| forced.nodes.contains(node));
        // They may have revoked a ticket, so that another site has it now.
        self.lose_tickets();
        self.durable.forced = (!forced.given_up.is_empty()).then(|| forced.clone());
        let left = Electorate::from_config(&self.config).restricted_to(|node| forced.nodes.contains(node));
        self.set_roll(VoterRoll::new(Electorate { external: 0, arbiter: None, ..left }));
        self.durable.generation.term.epoch = self.durable.next_epoch(forced);
        self.begin_term(context.view);
        Ok(Some(ChangeNews::Forced(forced.clone())))
    }

    /// Drops the evidence about the nodes that were given up, because the `returned` nodes may have booted.
    ///
    /// The others may have got quorum again, and fence this partition node by node. A node that they have fenced must
    /// not start a service with the evidence of one that they have not reached yet, or that only votes.
    pub fn doubt_given_up_nodes(&mut self, returned: &BTreeSet<NodeId>, turns: &mut Vec<MemberChange>) {
        let Some(forced) = self.durable.forced.as_ref().filter(|_| self.cluster().fences_unseen_nodes()) else {
            return;
        };
        let is_online = |node: &NodeId| self.online_incarnation(node).is_some();
        let is_away = |node: &NodeId| self.votes().is_given_up(node) && !is_online(node);
        let is_target = |node: &NodeId| self.config.nodes.get(node).is_some_and(Node::needs_fence_device);
        let all = Electorate::from_config(&self.config);
        let may_have_quorum =
            all.can_continue(is_away, true) || self.config.quorum.last_man_standing && !all.has_majority(is_online);
        let mut stayed =
            self.config.ring_nodes().map(|it| &it.name).filter(|it| is_online(it) && !returned.contains(*it));
        // While a member lives that they had to fence, they have started nothing. Without quorum, they never will.
        if !returned.iter().any(is_target) || stayed.any(is_target) && !may_have_quorum {
            return;
        }
        let off = forced.given_up.iter().filter(|node| is_away(node) && self.status.nodes.is_off(node));
        for node in off.cloned().collect::<Vec<_>>() {
            self.status.nodes.get_mut(&node).expect("it is known to be off").mark_unseen();
            turns.push(MemberChange::Doubted(node));
        }
    }
}
