//! Applies delivered changes to the CIB. Every member of a view does this with the same arguments in the same order, so
//! the result must not depend on anything else.

use crate::history::record::is_failure;
use crate::replication::unprobed;
use crate::{
    ChangeCounter, Cib, CibChange, Cluster, DeviceChange, History, JobChange, MemberChange, NodeState, Nodes,
    ProposedFile, roll_out, secret,
};
use api::control::{Refusal, Revocation};
use api::{Attribute, Author, ConfigBase, ForcedQuorum, OverrideEdit, RefusedChange, ResourceList};
use config::stored::parse_format;
use config::{AgentRef, Config, JobId, NodeId, Renames, ResourceId};
use fencing::{FencingAttempt, FencingRequest, HistoryEntry, OffReport, OnAttempt, OnPurpose, UnfencingMode};
use membership::Incarnation;
use resource_agents::ActionReport;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Sender and sequence number of a change.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChangeOrigin {
    /// Node that sent the change.
    pub node: NodeId,
    /// Incarnation of the sender.
    pub incarnation: Incarnation,
    /// Sequence number within this incarnation, from 1.
    pub counter: u64,
    /// User of the client that requested the change, if any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub user: Option<String>,
}

/// View in which a change was delivered.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ViewContext {
    /// Ring number of the view.
    pub view: u64,
    /// `true` if the view has quorum. Most durable changes require it.
    pub quorate: bool,
}

/// Result of applying a change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Applied {
    /// The CIB changed. Contains the difference, for the log and the transition engine.
    Changed(ChangeNews),
    /// The change had no effect, for example because it is out of date.
    Unchanged,
    /// The change was delivered before, and is ignored.
    Repeated,
    /// The change was refused, for this reason.
    Refused(RefusedChange),
}

/// Difference that a change made to the CIB.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ChangeNews {
    /// A new cluster file is active. Contains the resources that it renamed.
    Configured(Renames),
    /// An operator changed an override.
    Overridden(OverrideEdit),
    /// An attribute was set or deleted.
    Noted(Attribute),
    /// A secret was set or deleted.
    Secret(config::SecretId),
    /// An operation ended.
    Recorded {
        /// Node that ran the operation.
        node: NodeId,
        /// Operation and its outcome.
        report: ActionReport,
    },
    /// The failures and results of a resource were deleted (`paceline resource cleanup`).
    Cleaned {
        /// Name of the resource; `None` for all.
        resource: Option<ResourceId>,
        /// Name of the node; `None` for all.
        node: Option<NodeId>,
    },
    /// The search of a node has made a probe due.
    Doubted {
        /// Node that must be probed.
        node: NodeId,
        /// Name of the resource.
        resource: ResourceId,
        /// Finding of the search.
        reason: String,
    },
    /// A restart of these resources was requested.
    Restart(ResourceList),
    /// Fencing of a node was requested.
    FencingRequested(FencingRequest),
    /// A fencing attempt failed.
    FencingFailed {
        /// Node to fence.
        target: NodeId,
        /// Attempt and its error.
        attempt: FencingAttempt,
        /// `true` if this has ended a test.
        is_closed: bool,
    },
    /// A report that a node is off has turned out to be wrong.
    DeviceWrong(OffReport),
    /// The wait of an unstable node has ended.
    Stable(NodeId),
    /// These services are down, although no operation has failed.
    Outage(BTreeSet<ResourceId>),
    /// All members were lost before the cluster started.
    Blackout(crate::Blackout),
    /// A call to give a node power has ended.
    SwitchedOn(OnAttempt),
    /// A node was fenced, or an operator confirmed that it is off.
    Fenced {
        /// Entry in the fencing history.
        entry: HistoryEntry,
        /// Incarnation that was fenced; `None` if the node was never seen.
        incarnation: Option<Incarnation>,
        /// Nodes that must be fenced again, because a live migration may have reached them after their fencing.
        repeats: Vec<NodeId>,
    },
    /// A node started to leave the cluster.
    Leaving(NodeId),
    /// Failures of a resource on a node were cleared.
    FailuresCleared {
        /// Name of the resource.
        resource: ResourceId,
        /// Name of the node.
        node: NodeId,
    },
    /// The arbiter replied: `true` if this view may count the arbiter's votes.
    Granted(bool),
    /// New set of nodes whose votes count, active once enough members have stored it.
    Counting(BTreeSet<NodeId>),
    /// An operator forced quorum.
    Forced(ForcedQuorum),
    /// A certificate was revoked.
    Revoked(Revocation),
    /// This protocol version was activated.
    Upgraded(u8),
    /// The state of the reboots changed.
    Reboots,
    /// Roll-outs have taken steps. Contains their previous states.
    RollOuts(crate::RollOuts),
    /// The state of a job changed.
    Job(JobId, JobChange),
    /// The connections or keys of a remote node changed, orders to it were lost, or it must be probed again.
    Remote {
        /// Name of the remote node.
        node: NodeId,
        /// Resulting changes of the node's state.
        turns: Vec<MemberChange>,
    },
    /// The metadata of a fence agent was read, or could not be read.
    Described {
        /// Name of the agent.
        agent: String,
        /// Node that must run automatic unfencing; `None` if the agent has none, or its metadata could not be read.
        automatic_on: Option<UnfencingMode>,
    },
    /// The metadata of this OCF agent was read, or the first attempt to read it failed.
    Advised(AgentRef),
    /// Unfencing of a node was requested.
    Unfencing(NodeId),
    /// An unfencing attempt ended.
    Unfenced {
        /// Attempt and its result.
        attempt: OnAttempt,
        /// `true` if no device still has to unfence the node.
        let_in: bool,
    },
    /// A node armed or disarmed its watchdog.
    Armed {
        /// Name of the node.
        node: NodeId,
        /// `true` if the watchdog is armed.
        armed: bool,
    },
    /// Rules or tickets make other parts of the cluster unmanaged.
    Unmanaged(crate::UnmanagedByRules),
    /// The history of a resource on a node was deleted.
    Forgotten {
        /// Name of the resource.
        resource: ResourceId,
        /// Name of the node.
        node: NodeId,
    },
}

impl Nodes {
    /// Returns the nodes on which a resource runs, may run or is starting, according to their histories.
    #[must_use]
    pub fn active_nodes(&self, resource: &ResourceId) -> Vec<NodeId> {
        let busy = |history: &History| {
            matches!(history.activity(), crate::Activity::Active | crate::Activity::Doubtful)
                || history.is_starting()
                || history.ran_when_last_known()
        };
        let here =
            |node: &crate::NodeStatus| node.resources.instances(resource.base_name()).any(|(_, history)| busy(history));
        self.iter().filter(|(_, node)| here(node)).map(|(name, _)| name.clone()).collect()
    }

    /// Records that a node leaves the cluster.
    pub(crate) fn mark_leaving(&mut self, node: &NodeId) -> Option<ChangeNews> {
        self.online_incarnation(node)?;
        let status = self.get_mut(node)?;
        if std::mem::replace(&mut status.leaving, true) {
            return None;
        }
        Some(ChangeNews::Leaving(node.clone()))
    }
}

impl<'c> Cluster<'c> {
    /// Returns a member of the ring that can run services, and is fenced unless it joins in time.
    pub(crate) fn unseen_node_to_fence(self) -> Option<&'c NodeId> {
        let nodes = self.config.ring_nodes().map(|node| &node.name).filter(|node| !self.is_vote_only(node));
        let mut unseen = nodes.filter(|node| self.nodes[*node].state == NodeState::Unseen);
        unseen.next().filter(|_| self.fences_unseen_nodes())
    }

    /// Refuses a node that is not in the cluster file.
    pub fn check_node(self, node: &NodeId) -> Result<(), RefusedChange> {
        if self.config.nodes.contains_key(node) {
            return Ok(());
        }
        let names: Vec<&str> = self.config.nodes.keys().map(NodeId::as_str).collect();
        let hint = match config::nearest_name(node.as_str(), names.iter().copied()) {
            Some(name) => format!("did you mean {name}?"),
            None => format!("the nodes are {}", names.join(", ")),
        };
        Err(RefusedChange::new(Refusal::NotFound, format!("there is no node {node}"), Some(&hint)))
    }

    /// Refuses a resource that is not in the cluster file.
    pub fn check_resource(self, name: &ResourceId) -> Result<(), RefusedChange> {
        if self.is_resource(name) {
            return Ok(());
        }
        let names = self.config.written.resources.iter().flat_map(|resource| resource.with_contents());
        let names = names.map(|resource| resource.id.as_str());
        let hint = config::nearest_name(name.as_str(), names).map(|name| format!("did you mean {name}?"));
        Err(RefusedChange { kind: Refusal::NotFound, message: format!("there is no resource {name}"), hint })
    }
}

impl Cib {
    /// Applies a change that the ring delivered.
    pub fn apply(&mut self, origin: &ChangeOrigin, change: &CibChange, context: ViewContext) -> Applied {
        self.apply_with_file(origin, change, context, None)
    }

    /// Like [`Cib::apply`], and with the same result. If the change has the text of `proposed`, it is not parsed again.
    pub fn apply_with_file(
        &mut self,
        origin: &ChangeOrigin,
        change: &CibChange,
        context: ViewContext,
        proposed: Option<&ProposedFile>,
    ) -> Applied {
        let before = self.copy_for_invariants();
        let applied = self.apply_once(origin, change, context, proposed);
        before.inspect(|before| self.assert_invariants(before, change, &applied));
        applied
    }

    fn apply_once(
        &mut self,
        origin: &ChangeOrigin,
        change: &CibChange,
        context: ViewContext,
        proposed: Option<&ProposedFile>,
    ) -> Applied {
        let seen = self.status.counters.get(&origin.node).filter(|seen| seen.incarnation == origin.incarnation);
        if seen.is_none_or(|seen| seen.value < origin.counter) {
            let counter = ChangeCounter { incarnation: origin.incarnation, value: origin.counter };
            self.status.counters.insert(origin.node.clone(), counter);
        } else if !change.is_status_of(&origin.node) {
            return Applied::Repeated;
        }
        let stored = self.durable.generation;
        let unmanaged = self.cluster().unmanaged_before(change);
        let reactions = self.cluster().reactions_before(change);
        if matches!(change, CibChange::Leaving { node } if *node == origin.node)
            && let Some(status) = self.status.nodes.get_mut(&origin.node)
        {
            status.has_said_goodbye = true;
        }
        if matches!(change, CibChange::Configure { .. } | CibChange::Cleanup { .. }) {
            crate::members::handover::mark_emptied(self);
        }
        let result = self.apply_change(origin, change, context, proposed);
        if let Ok(news) = &result {
            self.record_touched(change, news.as_ref());
        }
        match result {
            Ok(Some(news)) => {
                if is_logged(&news) {
                    self.log_change();
                }
                self.status.end_migrations();
                if self.follow_survivors() && context.quorate {
                    self.create_version(context);
                }
                self.update_held(&news, context);
                match (&unmanaged, &news) {
                    (Some(before), ChangeNews::Configured(renames)) => self.follow_command(before, renames),
                    (Some(before), _) => self.follow_command(before, &Renames::new()),
                    (None, _) => {}
                }
                if matches!(&news, ChangeNews::Remote { node, turns } if !turns.is_empty() && self.cluster().manages_nothing(node))
                {
                    self.probe_maintenance_nodes(None);
                }
                self.drop_old_failures(&reactions);
                self.fencing_mut().drop_maintenance_watchdogs();
                if let ChangeNews::Recorded { node, report } = &news {
                    unprobed::store_result(self, node, report, context);
                }
                self.end_stopped(context);
                if let ChangeNews::Cleaned { resource, .. } = &news
                    && context.quorate
                    && crate::resume_roll_outs(self, resource.as_ref())
                {
                    self.create_version(context);
                }
                let is_ignored = matches!(&news, ChangeNews::Recorded { report, .. }
                    if is_failure(report) && self.cluster().ignores_failure(&report.resource, report));
                self.record_failure(change, &news, is_ignored, context);
                self.advance_last_probes();
                self.store_marks(&news, stored, context);
                self.store_guarded_nodes(&news, stored, context);
                Applied::Changed(news)
            }
            Ok(None) => Applied::Unchanged,
            Err(refused) => Applied::Refused(refused),
        }
    }

    fn apply_change(
        &mut self,
        origin: &ChangeOrigin,
        change: &CibChange,
        context: ViewContext,
        proposed: Option<&ProposedFile>,
    ) -> Result<Option<ChangeNews>, RefusedChange> {
        match change {
            CibChange::Configure { view, .. } if *view != context.view => Err(RefusedChange::new(
                Refusal::Conflict,
                "the cluster file was not changed on any node: the members of the cluster changed during the check",
                Some("check the plan again, then apply the file again"),
            )),
            CibChange::Configure { base, text, author, .. } => {
                self.apply_config(*base, text, author, context, proposed)
            }
            CibChange::Override(edit) => self.edit_overrides(edit, context),
            CibChange::Note { attribute, incarnation } => self.note(attribute, *incarnation, context),
            CibChange::Dampen { node, name, change } => self.dampen(node, name, change),
            CibChange::Record { node, incarnation, report, wall_ms } => {
                Ok(self.record_result(node, *incarnation, report, *wall_ms, context.quorate))
            }
            CibChange::Cleanup { resource, node, is_stopped } => {
                self.cleanup(resource.as_ref(), node.as_ref(), *is_stopped)
            }
            CibChange::Restart(resource) => self.request_restart(resource, context),
            // A request from an earlier view is ignored: the node may be back, and this view makes its own plan.
            CibChange::RequestFencing { view, .. } if *view != context.view => Ok(None),
            CibChange::RequestFencing { target, is_lost: true, .. } if self.online_incarnation(target).is_some() => {
                Ok(None)
            }
            CibChange::RequestFencing { target, incarnation, purpose, failed, reason, wall_ms, .. } => {
                let may_fence = context.quorate || self.votes().opponent() == Some(target);
                let request =
                    may_fence.then(|| self.request_fencing(target, *incarnation, *purpose, failed, reason, *wall_ms));
                let mut request = request.flatten();
                if let Some(ChangeNews::FencingRequested(request)) = &mut request {
                    request.user.clone_from(&origin.user);
                    self.status.fencing.open.insert(request.id, request.clone());
                    self.status.fenced_for.record(&self.status.nodes, target, failed, reason, *wall_ms);
                }
                Ok(request)
            }
            CibChange::FencingAttempted { attempt, wall_ms } => {
                let news = self.record_fencing_attempt(attempt, *wall_ms, context.view);
                self.store_attempt(attempt, context);
                Ok(news)
            }
            CibChange::ConfirmFenced { view, target, .. } if *view != context.view => Err(RefusedChange::new(
                Refusal::Conflict,
                format!("{target} was not confirmed as off: the members have changed meanwhile"),
                Some("run: paceline status; then decide again"),
            )),
            CibChange::ConfirmFenced { target, wall_ms, .. } => {
                self.confirm_fenced(target, *wall_ms, origin.user.as_deref(), context)
            }
            CibChange::Leaving { node } => Ok(self.status.nodes.mark_leaving(node)),
            CibChange::Unmanaged(change) => {
                self.set_rule_results(change);
                Ok(Some(ChangeNews::Unmanaged(change.clone())))
            }
            CibChange::ClearFailures { node, resource, known } => {
                Ok(self.status.clear_failures(node, resource, *known))
            }
            CibChange::Forget { node, resource, known } => Ok(self.status.nodes.delete_history(node, resource, *known)),
            CibChange::Revoke(revocation) => self.revoke(revocation, context),
            CibChange::Secret(name, value) => secret::change_secret(self, name, value.as_ref(), context),
            CibChange::Upgrade { version } => self.activate_protocol(*version, context),
            CibChange::Reboots { before, after } => self.update_reboots(before, after, context),
            CibChange::RollOuts { base, after } => Ok(roll_out::update_roll_outs(self, *base, after, context)),
            CibChange::Job { job, change } => self.change_job(job, change, context),
            CibChange::Granted(grant) => Ok(self.record_arbiter_reply(grant, context)),
            CibChange::Count { view, nodes } => self.propose_electorate(*view, nodes, context),
            CibChange::ForceQuorum(forced) => self.force_quorum(forced, origin.user.as_deref(), context),
            CibChange::Described { agent, automatic_on } => {
                Ok(self.fencing_mut().record_agent_metadata(agent, *automatic_on))
            }
            CibChange::Advised { agent, advice } => {
                Ok(self.status.advice.record(&self.definitions, &origin.node, agent, advice.as_ref()))
            }
            CibChange::Unfence { view, .. } if *view != context.view => Ok(None),
            CibChange::Unfence { node, incarnation, .. } => Ok(self.fencing_mut().start_unfencing(node, *incarnation)),
            CibChange::Device(DeviceChange::CalledOff(report)) => {
                self.fencing_mut().record_off_report(report);
                Ok(None)
            }
            CibChange::Device(DeviceChange::Overdue(number)) => {
                self.status.fencing.ask_for_reply(*number);
                Ok(None)
            }
            CibChange::Device(DeviceChange::Running(node, number)) => Ok(self.disprove_report(node, *number, context)),
            CibChange::Device(DeviceChange::LockedOut(node, incarnation, device)) => {
                Ok(self.fencing_mut().record_lock_out(node, *incarnation, device))
            }
            CibChange::Device(DeviceChange::SwitchOn(node)) => self.fencing_mut().switch_on(node, context),
            CibChange::Device(DeviceChange::SwitchedOn(attempt)) => Ok(match attempt.call.purpose {
                OnPurpose::Power(_) => self.fencing_mut().record_power_on(attempt),
                OnPurpose::Unfencing(incarnation) => self.fencing_mut().record_unfencing_attempt(attempt, incarnation),
            }),
            CibChange::Armed { node, incarnation, timeout } => {
                Ok(self.fencing_mut().record_watchdog(node, *incarnation, *timeout))
            }
            CibChange::Risks { node, incarnation, risks, images, watchdog, wall_ms } => {
                self.record_override_times(*wall_ms);
                if self.online_incarnation(node) == Some(*incarnation)
                    && let Some(status) = self.status.nodes.get_mut(node)
                {
                    if (&status.images, &status.watchdog) != (images, watchdog) {
                        self.touched.add_all();
                    }
                    status.risks.clone_from(risks);
                    status.images.clone_from(images);
                    status.watchdog.clone_from(watchdog);
                }
                Ok(None)
            }
            CibChange::AwaitRestarts { node, targets } => {
                self.status.nodes.get_mut(node).into_iter().for_each(|it| it.awaited_restarts.clone_from(targets));
                Ok(None)
            }
            CibChange::Alerted { alert, is_open } => {
                if context.quorate {
                    api::alert::record_alert(&mut self.durable.alerts, alert, *is_open);
                    self.create_version(context);
                }
                Ok(None)
            }
            CibChange::Checked { check, wall_ms } => {
                self.fencing_mut().record_device_check(check, *wall_ms);
                Ok(None)
            }
            CibChange::Outage(services) => Ok(Some(ChangeNews::Outage(services.clone()))),
            CibChange::Blackout(blackout) => Ok(self.status.incidents.record_blackout(blackout)),
            CibChange::Stable { node, losses } => Ok(self.status.mark_stable(node, *losses)),
            CibChange::Remote { node, change } => Ok(self.change_remote_node(node, change, context)),
        }
    }

    fn apply_config(
        &mut self,
        base: Option<ConfigBase>,
        text: &str,
        author: &Author,
        context: ViewContext,
        proposed: Option<&ProposedFile>,
    ) -> Result<Option<ChangeNews>, RefusedChange> {
        require_quorum(context, "the cluster file was not changed")?;
        self.durable.check_base(base)?;
        if text == self.durable.text {
            return Ok(None);
        }
        let known = proposed.filter(|file| file.is_for(text, &self.durable)).cloned();
        let parse = || Some(ProposedFile::new(text, parse_format(text, self.durable.protocol).config?, self));
        let Some(file) = known.or_else(parse) else {
            return Err(RefusedChange::new(
                Refusal::Invalid,
                "the cluster file is not valid",
                Some("run: paceline validate FILE"),
            ));
        };
        self.check_new_config(&file)?;
        let roll = self.votes().roll_for(&file.config)?;
        self.durable.author = Some(author.clone());
        self.durable.revision = self.durable.revision.next();
        self.create_version(context);
        self.drop_removed_jobs();
        let (before, renames) = self.replace_config(file);
        self.set_roll(roll);
        self.record_removals(&before);
        self.sync_nodes();
        self.drop_orphaned_overrides();
        self.durable.reboots.retain_nodes(|node| self.config.nodes.contains_key(node));
        self.drop_removed_jobs();
        self.mask_job_output();
        self.drop_removed_histories();
        self.status.fenced_for.update(&mut self.status.nodes, &before, &self.definitions);
        self.drop_outdated_answers(&before);
        self.fencing_mut().drop_outdated_reports();
        self.fencing_mut().drop_impossible_power_on();
        self.prepare_added_nodes(&before);
        if !self.config.properties.fencing_enabled {
            // With fencing disabled, open requests no longer block anything.
            self.status.fencing.open.clear();
        }
        let mut open = std::mem::take(&mut self.status.fencing.open);
        open.values_mut()
            .for_each(|request| request.action = self.votes().fencing_action(&request.target, request.purpose));
        self.status.fencing.open = open;
        let used = |agent: &String| self.config.devices.values().any(|device| device.agent == *agent);
        self.status.fencing.agents.retain(|agent, _| used(agent));
        Ok(Some(ChangeNews::Configured(renames)))
    }

    /// Marks nodes that are new in the cluster file as offline: they run nothing, so they need not be fenced.
    fn prepare_added_nodes(&mut self, before: &Config) {
        for node in self.config.nodes.keys().filter(|node| !before.nodes.contains_key(*node)) {
            self.status.nodes.entry(node.clone()).or_default().state = NodeState::Offline;
        }
    }

    /// Checks that a running cluster can switch to this file. Refuses another cluster name, and changes of nodes or
    /// votes that could cost quorum or hide running services. A running resource may be removed: it is stopped with the
    /// agent that started it.
    pub fn check_new_config(&self, file: &ProposedFile) -> Result<(), RefusedChange> {
        let refuse = |what: String, hint: &str| Err(RefusedChange::new(Refusal::Invalid, what, Some(hint)));
        let (now, config, change) = (&self.config, &file.config, file.change_of(self));
        let renames = self.possible_renames(&change);
        if config.cluster.name != now.cluster.name {
            let (other, own) = (&config.cluster.name, &now.cluster.name);
            let what = format!("this file is for the cluster {other}, but you are connected to {own}");
            return refuse(what, "connect to that cluster, or correct `name` in [cluster]");
        }
        if config.volumes().next().is_some() && self.durable.protocol < membership::VOLUME_PROTOCOL {
            return refuse("volumes need an upgraded cluster".to_owned(), "first run: paceline cluster upgrade");
        }
        self.durable.attributes.check_volumes(config)?;
        secret::check_references(self, config)?;
        self.cluster().may_remove_nodes(config, |node| self.has_failed_mark(node))?;
        self.cluster().may_change_roles(config)?;
        self.may_change_guests(config, &renames)?;
        self.check_new_forms(config, &change)?;
        self.cluster().check_migrations(config, &change, &renames)?;
        self.votes().roll_for(config).map(drop)
    }

    fn edit_overrides(
        &mut self,
        edit: &OverrideEdit,
        context: ViewContext,
    ) -> Result<Option<ChangeNews>, RefusedChange> {
        require_quorum(context, "nothing was changed")?;
        self.check_override(edit)?;
        let stable = self.status.clear_losses(edit);
        let was_lost = matches!(edit, OverrideEdit::Ticket { ticket, .. } if self.durable.lost_tickets.remove(ticket));
        if !edit.apply_to(&mut self.durable.overrides) && !was_lost {
            return Ok(stable);
        }
        if matches!(edit, OverrideEdit::Protect(_) | OverrideEdit::Unprotect(_)) {
            self.update_definitions();
        }
        self.create_version(context);
        Ok(Some(ChangeNews::Overridden(edit.clone())))
    }

    /// Refuses an override that cannot be applied.
    pub fn check_override(&self, edit: &OverrideEdit) -> Result<(), RefusedChange> {
        let (node, resource) = match edit {
            OverrideEdit::Node { node, .. } => (Some(node), None),
            // An override can be removed even if its resource is no longer configured.
            OverrideEdit::TargetRole { role: None, resource }
            | OverrideEdit::Move { to: None, resource }
            | OverrideEdit::EndMove { resource, .. }
            | OverrideEdit::Ban { banned: false, resource, .. } => {
                let changes = edit.apply_to(&mut self.durable.overrides.clone());
                (None, Some(resource).filter(|_| !changes))
            }
            OverrideEdit::MoveOnce { resource, to } => (Some(to), Some(resource)),
            OverrideEdit::TargetRole { resource, .. } => (None, Some(resource)),
            OverrideEdit::Move { resource, to } => (to.as_ref(), Some(resource)),
            OverrideEdit::Ban { resource, node, .. } => (Some(node), Some(resource)),
            OverrideEdit::Ticket { ticket, edit } => return self.check_ticket_edit(ticket, *edit),
            OverrideEdit::TargetRoles(_) => return edit.split().iter().try_for_each(|it| self.check_override(it)),
            OverrideEdit::Rebalance(moves) => return self.check_rebalance(moves),
            OverrideEdit::Protect(_) => {
                return edit.resources().into_iter().try_for_each(|it| self.cluster().check_resource(it));
            }
            OverrideEdit::EndRebalanceMove { .. } | OverrideEdit::Unprotect(_) => (None, None),
        };
        if let Some(node) = node {
            self.cluster().check_node(node)?;
        }
        resource.map_or(Ok(()), |resource| self.cluster().check_resource(resource))
    }

    fn check_rebalance(&self, moves: &[config::PlannedMove]) -> Result<(), RefusedChange> {
        if moves.len() > api::MAX_MOVES {
            return Err(RefusedChange::new(Refusal::Invalid, format!("the limit is {} moves", api::MAX_MOVES), None));
        }
        if !moves.is_empty() && !self.durable.overrides.rebalance.is_empty() {
            let hint = Some("run: paceline wait; then try again");
            return Err(RefusedChange::new(Refusal::Conflict, "another rebalance is in progress", hint));
        }
        moves.iter().flat_map(|it| [&it.from, &it.to]).try_for_each(|node| self.cluster().check_node(node))
    }

    fn request_restart(
        &mut self,
        resources: &ResourceList,
        context: ViewContext,
    ) -> Result<Option<ChangeNews>, RefusedChange> {
        resources.names().iter().try_for_each(|it| self.check_restart(it, context))?;
        let primitives = resources.names().iter().flat_map(|it| self.definitions.primitives(it));
        self.status.restarts.extend(primitives.map(|it| (it, self.status.calls + 1)));
        Ok(resources.names().first().map(|_| ChangeNews::Restart(resources.clone())))
    }

    fn check_restart(&self, resource: &ResourceId, context: ViewContext) -> Result<(), RefusedChange> {
        require_quorum(context, &format!("{resource} was not restarted"))?;
        self.cluster().check_resource(resource)?;
        roll_out::check_restart(self, resource)?;
        // The arrival would count as the new start.
        if self.definitions.primitives(resource).iter().any(|it| self.status.nodes.is_on_its_way(it)) {
            let message = format!("{resource} was not restarted: a live migration is in progress");
            return Err(RefusedChange::new(Refusal::Unavailable, message, Some("run: paceline wait; then try again")));
        }
        Ok(())
    }
}

/// Returns `true` for a durable change whose loss must be reported.
fn is_logged(news: &ChangeNews) -> bool {
    match news {
        ChangeNews::Overridden(edit) => {
            !matches!(edit, OverrideEdit::EndMove { .. } | OverrideEdit::EndRebalanceMove { .. })
        }
        ChangeNews::Noted(attribute) => attribute.is_durable(),
        other => matches!(other, ChangeNews::Configured(_) | ChangeNews::Forced(_) | ChangeNews::Secret(_)),
    }
}

pub(crate) fn require_quorum(context: ViewContext, consequence: &str) -> Result<(), RefusedChange> {
    if context.quorate {
        return Ok(());
    }
    let message = format!("this partition has no quorum, so {consequence}");
    Err(RefusedChange::new(Refusal::NotQuorate, message, Some("see: paceline quorum status")))
}
