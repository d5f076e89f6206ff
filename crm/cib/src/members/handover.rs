//! Changes of the CIB at the beginning of a view: a newer CIB is adopted, every member brings its own histories, and
//! missing nodes are marked as lost or offline.

use crate::{Activity, Cib, Cluster, Durable, History, NodeState, NodeStatus, Status};
use config::{Device, NodeId, Problem, ResourceId};
use fencing::{FencingRequest, HistoryEntry};
use membership::Incarnation;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

/// Change of a node's state at the beginning of a view.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MemberChange {
    /// The node joined, or restarted since the last view.
    Joined(NodeId),
    /// The node was lost and may still run resources.
    Lost(NodeId),
    /// The node left cleanly.
    Left(NodeId),
    /// A vote-only node was lost. It does not have to be fenced.
    Away(NodeId),
    /// The resource that runs a guest has stopped.
    Ended(NodeId),
    /// The node returned before it was fenced; the request is closed. The number is the wall clock of the request, if
    /// the daemon has not restarted.
    NoLongerFenced(NodeId, Option<u64>),
    /// The node returned from the reset that a test of its watchdog has caused; the request is closed.
    Tested(NodeId),
    /// Quorum was forced without the node, and it is no longer known to be off.
    Doubted(NodeId),
}

impl Cluster<'_> {
    /// Returns the resources that may run on a node, managed or not.
    pub fn possibly_running(self, name: &NodeId) -> BTreeSet<ResourceId> {
        let known = self.nodes.get(name).into_iter().flat_map(|node| &node.resources);
        let runs = known.filter(|(id, history)| match history.activity() {
            _ if !history.pending.is_empty() => true,
            Activity::Inactive => false,
            // Of a removed resource that never ran in this incarnation, only earlier failures are known.
            Activity::Unknown => self.config.resources.contains_key(id.base_name()) || history.runs_since != 0,
            Activity::Active | Activity::Doubtful => true,
        });
        runs.map(|(id, _)| id.clone()).collect()
    }

    /// Returns `true` if a node is known to run nothing that the cluster would have to stop: all resources were probed,
    /// no order is pending, and no live migration from or to it is in progress. Unmanaged resources may stay, together
    /// with those that they hold back ([`Cluster::held_by`]).
    #[must_use]
    pub(crate) fn runs_nothing(self, name: &NodeId) -> bool {
        self.runs_nothing_except(name, &BTreeSet::new())
    }

    /// Returns the same as [`Cluster::runs_nothing`] if rules make the resources in `unmanaged` unmanaged.
    #[must_use]
    pub fn runs_nothing_except(self, name: &NodeId, unmanaged: &BTreeSet<ResourceId>) -> bool {
        let Some(node) = self.nodes.get(name) else { return true };
        if node.is_busy() {
            return false;
        }
        // Neither end of a live migration may leave before the service has arrived.
        if !self.nodes.migrations_from(name).is_empty() || self.nodes.has_incoming_migration(name) {
            return false;
        }
        // Resources that are no longer configured are stopped before the node leaves.
        let removed = |id: &ResourceId| !self.definitions.resources.contains_key(id.base_name());
        let runs = |history: &History| !matches!(history.activity(), Activity::Inactive | Activity::Unknown);
        if !self.is_in_maintenance(name) && node.resources.iter().any(|(id, history)| removed(id) && runs(history)) {
            return false;
        }
        let mut managed =
            self.definitions.resources.keys().filter(|resource| self.is_managed_except(name, resource, unmanaged));
        managed.all(|resource| {
            // Each instance of a unique clone has its own history.
            let mut known = node.resources.instances(resource.as_str()).peekable();
            let asked = known.peek().is_some() || !self.expects_probe(resource, name);
            let stopped = |(id, history): (&ResourceId, &History)| match history.activity() {
                Activity::Inactive if !history.has_just_sent() => true,
                Activity::Inactive | Activity::Active => self.held_by(name, id, unmanaged).is_some(),
                Activity::Unknown => !history.ran_when_last_known() && !self.expects_probe(resource, name),
                Activity::Doubtful => false,
            };
            asked && known.all(stopped)
        })
    }
}

impl Cib {
    /// Adopts the durable part of another member's CIB.
    ///
    /// # Errors
    /// Returns the problems of its cluster file if this version cannot parse it. Nothing is changed then.
    pub fn adopt_durable(&mut self, durable: &Durable) -> Result<(), Vec<Problem>> {
        if (&durable.text, durable.protocol) != (&self.durable.text, self.durable.protocol) {
            let parsed = config::stored::parse_format(&durable.text, durable.protocol);
            let Some(config) = parsed.config else { return Err(parsed.problems) };
            self.config = Arc::new(config);
        }
        let status = self.status_by_service().into_owned();
        self.durable = durable.clone();
        self.adopt_status(status);
        Ok(())
    }

    /// Adopts the volatile part of another member's CIB, which has the names of services.
    pub fn adopt_status(&mut self, status: Status) {
        self.set_status(status);
        self.touched.add_all();
        self.update_definitions();
    }

    /// Begins a view with these members. `own` contains the status that each of them sent about itself, with the names
    /// of services.
    pub fn begin_view(
        &mut self,
        members: &BTreeMap<NodeId, Incarnation>,
        own: &BTreeMap<NodeId, NodeStatus>,
    ) -> Vec<MemberChange> {
        self.touched.add_all();
        self.sync_nodes();
        self.status.arbiter_replies.clear();
        let mut turns = Vec::new();
        let mut stayed = members.clone();
        stayed.retain(|member, incarnation| self.online_incarnation(member) == Some(*incarnation));
        let names: Vec<NodeId> = self.status.nodes.keys().cloned().collect();
        // All other nodes have missed a part of the agreed order, or have lost their records.
        let is_in_step = |name: &NodeId| {
            let own = self.durable.service_names.by_resource(own.get(name).cloned().unwrap_or_default());
            stayed.contains_key(name) && own.resources == self.status.nodes[name].resources
        };
        let others = names.iter().filter(|name| !is_in_step(name));
        let others: Vec<_> = others
            .map(|name| {
                (
                    name.clone(),
                    self.status.nodes.last_incarnation(name),
                    self.status.nodes.possibly_migrated(&self.definitions, name),
                )
            })
            .collect();
        for name in names {
            match members.get(&name) {
                Some(incarnation) => self.add_member(&name, *incarnation, own.get(&name), &mut turns),
                None if self.config.is_remote(&name) => self.drop_connections(&name, &stayed, &mut turns),
                None => self.remove_member(&name, &mut turns),
            }
        }
        for (name, known_incarnation, sent) in others {
            if members.contains_key(&name) || self.status.nodes.last_incarnation(&name) != known_incarnation {
                self.recheck_migrations(&name, &sent);
            }
        }
        self.status.end_migrations();
        // Members from another partition bring records that were numbered there. Later calls need higher numbers than
        // all of them.
        let histories = self.status.nodes.values().flat_map(|node| node.resources.values());
        let calls = |history: &History| history.records.iter().map(|it| it.call).max().max(Some(history.runs_since));
        let last = histories.filter_map(calls).max();
        self.status.calls = self.status.calls.max(last.unwrap_or(0));
        self.probe_maintenance_nodes(None);
        self.advance_last_probes();
        self.follow_survivors();
        turns
    }

    pub(crate) fn add_member(
        &mut self,
        name: &NodeId,
        incarnation: Incarnation,
        own: Option<&NodeStatus>,
        turns: &mut Vec<MemberChange>,
    ) {
        let since = self.status.calls.max(1);
        let mut own = self.durable.service_names.by_resource(own.cloned().unwrap_or_default());
        if self.fencing_mut().confirm_self_reset(name, &own.boot) {
            turns.push(MemberChange::Tested(name.clone()));
        }
        // A device that unfences leaves the host running, with all that its last daemon knew. If all daemons have
        // restarted, the metadata of the agents is still unknown.
        let may_unfence = |it: &Device| self.status.fencing.agents.get(&it.agent).is_none_or(Option::is_some);
        let has_survived = own.resources.values().any(History::may_run)
            && self.config.devices.values().any(|it| it.plugs.contains_key(name) && may_unfence(it));
        let node = self.status.nodes.get_mut(name).expect("taken from its keys");
        let now = NodeState::Online { incarnation };
        let stayed = node.state == now;
        let same_incarnation = stayed || node.state == NodeState::Lost { incarnation };
        let was_fenced = node.state == NodeState::Offline && (node.was_fenced || has_survived);
        let has_services = own.has_active_service() || has_survived;
        if node.state == NodeState::Offline && !has_survived {
            own.drop_last_known();
        }
        // Only the daemon has restarted: the host still knows its services.
        let same_boot = node.state != NodeState::Offline && !own.resources.is_empty();
        node.state = now;
        (node.release, node.left) = (own.release, None);
        node.boot.clone_from(&own.boot);
        (node.leaving, node.has_said_goodbye) = (own.leaving, own.has_said_goodbye);
        node.last_probes = own.last_probes.filter(|_| own.leaving);
        (node.attributes, node.dampened) = (own.attributes, own.dampened);
        node.resources = own.resources;
        node.recheck_arrivals(since);
        if !same_incarnation {
            self.status.fenced_for.restore_failures(&mut self.status.nodes, name);
        }
        if stayed {
            return;
        }
        turns.push(MemberChange::Joined(name.clone()));
        self.status.joining.insert(name.clone());
        if was_fenced {
            self.record_survivor(name, incarnation, has_services);
        }
        self.fencing_mut().decide_reports(name, incarnation, &own.boot);
        let open = self.status.fencing.open.values().find(|request| request.target == *name);
        // A device may have fenced the node while it was lost, even if only partly. Then it must be unfenced again.
        if same_boot && open.is_none() {
            self.status
                .fencing
                .unfencing
                .entry(name.clone())
                .and_modify(|unfencing| unfencing.incarnation = incarnation);
        } else {
            self.status.fencing.unfencing.remove(name);
        }
        if let Some(mut request) = open.map(|request| request.id).and_then(|id| self.status.fencing.open.remove(&id)) {
            // The devices of an attempt without a result may have switched off, too.
            let members = self.cluster().online_members();
            let level = fencing::next_attempt(&self.config, &members, &request).and_then(|it| it.level);
            let called = level
                .into_iter()
                .flat_map(|it| &it.devices)
                .filter(|it| self.fencing().barred_because(name, it).is_none());
            request.then_on.extend(called.cloned());
            self.fencing_mut().begin_power_on(&request, 0);
            turns.push(MemberChange::NoLongerFenced(name.clone(), same_incarnation.then_some(request.wall_ms)));
            self.status.fencing.add_fencing(returned_entry(request, incarnation));
        }
        self.fencing_mut().drop_needless_power_on(name);
    }

    pub(crate) fn remove_member(&mut self, name: &NodeId, turns: &mut Vec<MemberChange>) {
        let Some(incarnation) = self.online_incarnation(name) else { return };
        // Resources that a rule may make unmanaged may have been left running. Only the scheduler knows if the rule
        // applied at that time. If it did not, the scheduler has the node fenced.
        let status = &self.status.nodes[name];
        let knows = status.has_said_goodbye || status.leaving && self.config.is_remote(name);
        let is_empty = status.emptied == Some(incarnation) && !status.resources.values().any(History::may_run);
        let has_left =
            knows && (is_empty || self.cluster().runs_nothing_except(name, self.definitions.possibly_unmanaged()));
        // Resources that were started before the node became vote-only may still run there.
        let left = self.cluster().possibly_running(name);
        let idle = left.is_empty() || is_empty;
        let only_votes = self.cluster().is_vote_only(name) && idle;
        if has_left {
            self.fail_last_probes(name);
        }
        let node = self.status.nodes.get_mut(name).expect("taken from its keys");
        if only_votes && !knows {
            node.mark_offline();
            turns.push(MemberChange::Away(name.clone()));
        } else if has_left {
            if idle {
                node.mark_offline();
            } else {
                // Unmanaged resources were left running. They must not start elsewhere until the node is off. The
                // others have left: a live migration from here must not count as unfinished.
                node.resources.retain(|id, _| left.contains(id));
                node.state = NodeState::Lost { incarnation };
                node.clear_attributes();
            }
            // The node has disarmed its watchdog.
            let had_watchdog = self.status.fencing.armed.remove(name).is_some();
            // The "off" of a cloud can shut a host down in order. It must end, so that its "on" follows.
            let continues = idle && !had_watchdog && self.config.guest_of(name).is_none();
            self.status.fencing.open.retain(|_, request| request.target != *name || continues);
            self.status.fencing.end_retest(name);
            turns.push(MemberChange::Left(name.clone()));
        } else {
            (node.leaving, node.has_said_goodbye, node.last_probes) = (false, false, None);
            node.state = NodeState::Lost { incarnation };
            node.clear_attributes();
            self.status.fencing.open.values_mut().for_each(|request| request.lost_member = Some(name.clone()));
            turns.push(MemberChange::Lost(name.clone()));
        }
    }
}

/// Records the leaving members that are known to run nothing. Their rings may be leaving already.
pub(crate) fn mark_emptied(cib: &mut Cib) {
    let leaving = cib.status.nodes.iter().filter(|(_, it)| it.has_said_goodbye).map(|(name, _)| name);
    let empty = leaving.filter(|name| {
        cib.cluster().possibly_running(name).is_empty() && cib.cluster().runs_nothing_except(name, &BTreeSet::new())
    });
    for (name, incarnation) in Vec::from_iter(empty.map(|name| (name.clone(), cib.online_incarnation(name)))) {
        cib.status.nodes.get_mut(&name).into_iter().for_each(|it| it.emptied = incarnation);
    }
}

/// Builds the history entry for a node that returned before its fencing was confirmed.
fn returned_entry(request: FencingRequest, incarnation: Incarnation) -> HistoryEntry {
    let how = match request.incarnation {
        Some(before) if before == incarnation => "it had not restarted. If its host was paused, raise `token`",
        Some(_) | None => "it had restarted",
    };
    let FencingRequest { id, target, action, reason, wall_ms, user, .. } = request;
    let result = Err(format!("{target} came back before its fencing was confirmed; {how}"));
    HistoryEntry {
        request: id,
        target,
        action,
        by: None,
        user,
        devices: [].into(),
        result,
        wall_ms,
        elapsed: Duration::ZERO,
        reason,
    }
}

impl NodeStatus {
    /// Returns `true` if the last result of a resource shows that it runs.
    pub(crate) fn has_active_service(&self) -> bool {
        self.resources.values().any(|history| history.activity() == Activity::Active)
    }

    /// Returns `true` if no resource runs on this node, and no operation is pending.
    pub fn is_idle(&self) -> bool {
        self.resources.values().all(|history| history.activity() == Activity::Inactive && history.pending.is_empty())
    }

    /// Marks the node as offline and deletes its histories: it is known to run nothing.
    pub(crate) fn mark_offline(&mut self) {
        self.mark_unseen();
        self.state = NodeState::Offline;
    }

    /// Deletes all that is known of the node, except for its release.
    pub(crate) fn mark_unseen(&mut self) {
        *self = NodeStatus { release: std::mem::take(&mut self.release), ..NodeStatus::default() };
    }
}
