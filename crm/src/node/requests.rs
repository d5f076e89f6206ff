//! Client requests. Most queries are answered at once from this node's CIB. Any member can send a change; its client
//! gets a reply when the change is complete.

use super::scheduler_request::RequestSubject;
use super::what_if::{refusal_response, unsynced_refusal};
use super::{ClientId, Effect, Moment, Node, event_text};
use crate::cib::{
    Attribute, AttributeTarget, Author, CibChange, ForcedQuorum, Generation, OverrideEdit, RefusedChange, Revocation,
    ViewContext,
};
use crate::control::{ControlRequest, ControlResponse, EventQuery, NodeReport, PreviewCommand, QuorumSetting, Refusal};
use crate::controller::{SyncedView, WorkLeft};
use crate::event::Event;
use crate::summary::{Summary, SummaryContext};
use config::{NodeId, NodeMode, ResourceId};
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

/// Maximum number of clients that wait for the cluster to become idle.
const MAX_WAITERS: usize = 256;

/// Maximum number of running operations to list when the wait for an idle cluster times out.
const MAX_NAMED: usize = 3;

/// Maximum time that a client can wait for an idle cluster.
const MAX_WAIT: Duration = Duration::from_secs(24 * 3600);

/// Clients that wait for the summary or for an idle cluster, and the users of all clients.
#[derive(Debug, Default)]
pub(super) struct Clients {
    idle: Vec<(ClientId, Instant)>,
    /// Clients that wait for the summary while a plan for it is being made.
    summary: Vec<ClientId>,
    /// User names of the clients.
    users: BTreeMap<ClientId, String>,
}

impl Clients {
    pub(super) fn deadline(&self) -> Option<Instant> {
        self.idle.iter().map(|(_, deadline)| *deadline).min()
    }

    /// Adds a client that waits for the summary.
    pub(super) fn await_summary(&mut self, client: ClientId) {
        self.summary.push(client);
    }

    /// Removes and returns all clients that wait for the summary.
    pub(super) fn take_summary_waiters(&mut self) -> Vec<ClientId> {
        std::mem::take(&mut self.summary)
    }

    /// Records the user of a client.
    pub(super) fn record_user(&mut self, client: ClientId, user: String) {
        self.users.insert(client, user);
    }

    /// Returns `true` if both clients belong to the same user.
    pub(super) fn has_same_user(&self, one: ClientId, other: ClientId) -> bool {
        self.users.get(&one) == self.users.get(&other)
    }

    pub(super) fn remove_client(&mut self, client: ClientId) {
        self.users.remove(&client);
        self.summary.retain(|waiting| *waiting != client);
        self.idle.retain(|(waiting, _)| *waiting != client);
    }
}

impl Node {
    pub(super) fn handle_request(&mut self, now: Moment, client: ClientId, request: ControlRequest) {
        let answer = match request {
            ControlRequest::Status => {
                self.send_summary(now, client);
                Ok(None)
            }
            ControlRequest::Quorum => self.quorum_response().map(Some),
            ControlRequest::Ring
            | ControlRequest::RecordRing
            | ControlRequest::ReloadKeys
            | ControlRequest::EndAgent { .. }
            | ControlRequest::StoredEvents
            | ControlRequest::MissedIncidents
            | ControlRequest::Versions
            | ControlRequest::Version { .. } => Err(RefusedChange::new(
                Refusal::Unavailable,
                "the daemon handles this request, not the node within it".to_owned(),
                Some("send the request to the daemon's socket"),
            )),
            ControlRequest::ForceQuorum { given_up, fence } => self.force_quorum(now, client, given_up, fence),
            ControlRequest::Fencing => Ok(Some(self.fencing_response())),
            ControlRequest::Config => {
                let durable = &self.cib().durable;
                Ok(Some(ControlResponse::Config { text: durable.text.clone(), generation: durable.generation }))
            }
            ControlRequest::Situation => self.situation_response(now).map(Some),
            ControlRequest::Plan { text } => self.request_for_client(now, client, RequestSubject::File(text)),
            ControlRequest::CheckHosts { text } => self.request_host_check(now, client, &text),
            ControlRequest::Apply { text, base } => self.apply(now, client, text, base),
            ControlRequest::ApplyOffline { .. } => Err(RefusedChange::new(
                Refusal::Unavailable,
                "nothing was changed: this node is not waiting for an address",
                Some("to change the addresses of a running cluster: paceline apply FILE"),
            )),
            ControlRequest::Preview { mut command } => {
                if let PreviewCommand::Override(edit) = &mut command {
                    edit.set_cluster_incarnation(self.cib().status.life);
                }
                self.request_for_client(now, client, RequestSubject::Intent(command))
            }
            ControlRequest::Override { edit } => self.apply_override(now, client, edit),
            ControlRequest::SetAttribute { attribute } => self.set_attribute(now, client, attribute, false),
            ControlRequest::SetPrivateAttribute { node, name, value } => {
                let attribute = Attribute { subject: AttributeTarget::Life { node }, name, value };
                self.set_attribute(now, client, attribute, true)
            }
            ControlRequest::Revoke(revocation) => self.revoke(now, client, revocation),
            ControlRequest::Attributes => Ok(Some(self.attributes_response())),
            ControlRequest::Nodes => self.nodes_response().map(Some),
            ControlRequest::Operations { node, resource } => {
                self.operations_response(node.as_ref(), resource.as_ref()).map(Some)
            }
            ControlRequest::RunAgent { resource, operation } => self.call_agent(now, client, &resource, operation),
            ControlRequest::Cleanup { resource, node } => self.cleanup(now, client, resource, node),
            ControlRequest::Restart { resource } => self.restart(now, client, resource),
            ControlRequest::Fence { node } => self.fence(now, client, node),
            ControlRequest::ConfirmFenced { node } => self.confirm_fenced(now, client, node),
            ControlRequest::WaitIdle { timeout_ms } => self.wait_idle(now, client, timeout_ms),
            ControlRequest::Events(query) => self.follow_events(client, query),
            ControlRequest::Leave { nodes } => self.request_leave(now, client, nodes),
            ControlRequest::RestartDaemon { node } => self.request_daemon_restart(now, client, node),
            ControlRequest::Upgrade { dry_run } => self.upgrade(now, client, dry_run),
            ControlRequest::Reboot { action } => self.request_reboot(now, client, action),
            ControlRequest::RunJob { job } => self.request_job(now, client, job),
            ControlRequest::Shutdown => {
                self.begin_leaving(now);
                self.leave.add_client(client);
                Ok(None)
            }
        };
        match answer {
            Ok(Some(response)) => self.reply(client, response),
            Ok(None) => {}
            Err(refused) => self.reply(client, refusal_response(refused)),
        }
    }

    pub(super) fn reply(&mut self, client: ClientId, response: ControlResponse) {
        self.effects.push(Effect::Reply { client, response });
    }

    /// Returns the cluster summary.
    pub(super) fn summary(&self, now: Moment) -> Summary {
        let schedule = self.explained.as_ref().filter(|_| self.is_synced());
        let schedule = schedule.and_then(|answer| answer.schedule.as_ref().ok());
        Summary::from_cib(self.cib(), schedule, self.risks(now), &self.summary_context(now, self.work_left()))
    }

    fn summary_context(&self, now: Moment, left: WorkLeft) -> SummaryContext<'_> {
        SummaryContext {
            me: &self.me,
            view: self.view(),
            dc: self.dc(),
            quorum: self.quorum(),
            left,
            waiting: self.unseen_wait_end(now).is_some(),
            awaited: self.controller.awaited_members(),
            wall_ms: now.wall_ms,
        }
    }

    /// Returns the work that is left to do, as reported by the DC.
    pub(super) fn work_left(&self) -> WorkLeft {
        self.controller.synced().map_or(WorkLeft::Unknown, SyncedView::work_left)
    }

    /// Returns the present input of the scheduler as JSON.
    fn situation_response(&self, now: Moment) -> Result<ControlResponse, RefusedChange> {
        let situation = self.with_situation(now, |situation| situation.for_scheduler())?;
        match serde_json::to_value(&situation) {
            Ok(situation) => Ok(ControlResponse::Situation { situation }),
            Err(error) => {
                let message = format!("cannot encode the scheduler's input: {error}");
                Err(RefusedChange::new(Refusal::Unavailable, message, Some("please report it, with the cluster file")))
            }
        }
    }

    fn quorum_response(&self) -> Result<ControlResponse, RefusedChange> {
        let (Some(view), Some(quorum)) = (self.view(), self.quorum()) else {
            return Err(unsynced_refusal(&self.controller.awaited_members()));
        };
        let members = view.members.keys().cloned().collect();
        let cib = self.cib();
        let setting = QuorumSetting {
            options: cib.config.quorum.clone(),
            nodes: cib.config.ring_nodes().map(|node| (node.name.clone(), node.votes)).collect(),
            all_seen: cib.status.all_seen,
            forced: cib.durable.forced.clone(),
            in_doubt: cib.nodes_in_doubt(),
        };
        Ok(ControlResponse::Quorum {
            quorum: quorum.clone(),
            view: view.ring.to_string(),
            members,
            setting: Box::new(setting),
        })
    }

    /// Makes nodes leave, all at the same time.
    fn request_leave(
        &mut self,
        now: Moment,
        client: ClientId,
        nodes: BTreeSet<NodeId>,
    ) -> Result<Option<ControlResponse>, RefusedChange> {
        if self.controller.synced().is_none() {
            return Err(unsynced_refusal(&self.controller.awaited_members()));
        }
        let mut leaving = nodes.into_iter().map(|node| CibChange::Leaving { node });
        let Some(last) = leaving.next_back() else {
            return Err(RefusedChange::new(Refusal::Invalid, "no node to leave was given".to_owned(), None));
        };
        for change in leaving {
            self.controller.submit_change(change);
        }
        self.submit(now, client, last)
    }

    fn force_quorum(
        &mut self,
        now: Moment,
        client: ClientId,
        given_up: BTreeSet<NodeId>,
        fence: bool,
    ) -> Result<Option<ControlResponse>, RefusedChange> {
        self.check_change_allowed()?;
        let Some(synced) = self.controller.synced() else {
            return Err(unsynced_refusal(&self.controller.awaited_members()));
        };
        let context = ViewContext { view: synced.view.ring.number, quorate: synced.quorum.quorate };
        let forced = ForcedQuorum {
            view: context.view,
            nodes: synced.view.members.keys().cloned().collect(),
            vouched: if fence { BTreeSet::new() } else { given_up.clone() },
            given_up,
            by: self.me.clone(),
            wall_ms: now.wall_ms,
        };
        self.cib().check_forced_quorum(&forced, context)?;
        self.submit(now, client, CibChange::ForceQuorum(forced))
    }

    fn fencing_response(&self) -> ControlResponse {
        let cib = self.cib();
        let open = cib.status.fencing.open.values().cloned().collect();
        ControlResponse::Fencing { open, history: cib.fencings().cloned().collect(), readiness: cib.readiness() }
    }

    /// Checks the conditions for any change: this node stays, its view is synchronised, and few changes are pending.
    pub(super) fn check_change_allowed(&self) -> Result<(), RefusedChange> {
        if self.leave.is_under_way() {
            return Err(RefusedChange::new(
                Refusal::Unavailable,
                format!("{} is leaving", self.me),
                Some("send the request to another node"),
            ));
        }
        if self.controller.is_overloaded() {
            let message = format!("{} has too many pending changes", self.me);
            return Err(RefusedChange::new(Refusal::Unavailable, message, Some("try again in a moment")));
        }
        if self.is_synced() { Ok(()) } else { Err(unsynced_refusal(&self.controller.awaited_members())) }
    }

    /// Checks the conditions for changes that require quorum, in addition to those for any change.
    pub(super) fn check_quorate_change(&self, what: &str) -> Result<(), RefusedChange> {
        self.check_change_allowed()?;
        match self.quorum() {
            Some(quorum) if !quorum.quorate => {
                let message = format!("{what}: this partition is {}", event_text::describe_quorum(quorum));
                Err(RefusedChange::new(Refusal::NotQuorate, message, Some("see: paceline quorum status")))
            }
            _ => Ok(()),
        }
    }

    pub(super) fn submit(
        &mut self,
        now: Moment,
        client: ClientId,
        change: CibChange,
    ) -> Result<Option<ControlResponse>, RefusedChange> {
        self.controller.submit_for(client, change, now.at);
        Ok(None)
    }

    fn apply(
        &mut self,
        now: Moment,
        client: ClientId,
        text: String,
        base: Option<Generation>,
    ) -> Result<Option<ControlResponse>, RefusedChange> {
        self.check_quorate_change("the cluster file was not changed")?;
        let config = match self.controller.parse_file(&text) {
            Ok(config) => config,
            Err(problems) => return Ok(Some(ControlResponse::Invalid { problems })),
        };
        if config::is_masked(&text) {
            return Err(RefusedChange::new(
                Refusal::Invalid,
                "the cluster file was not changed: its passwords are masked",
                Some("do not use a file from a report; get the cluster file as an admin"),
            ));
        }
        self.cib().check_base(base)?;
        self.cib().check_new_config(&config)?;
        let author = self.author(now, client);
        self.controller.ask_members(client, text, base, author, now.at);
        Ok(None)
    }

    /// Returns the author of a client's change.
    pub(super) fn author(&self, now: Moment, client: ClientId) -> Author {
        let user = self.clients.users.get(&client).cloned().unwrap_or_else(|| "somebody".to_owned());
        Author { user, node: self.me.clone(), wall_ms: now.wall_ms }
    }

    fn apply_override(
        &mut self,
        now: Moment,
        client: ClientId,
        mut edit: OverrideEdit,
    ) -> Result<Option<ControlResponse>, RefusedChange> {
        self.check_quorate_change("nothing was changed")?;
        edit.set_cluster_incarnation(self.cib().status.life);
        self.cib().check_override(&edit)?;
        let changes = edit.apply_to(&mut self.cib().durable.overrides.clone());
        if changes && edit.destination().is_some() {
            return self.request_for_client(now, client, RequestSubject::Move(edit));
        }
        self.submit(now, client, CibChange::Override(edit))
    }

    fn upgrade(
        &mut self,
        now: Moment,
        client: ClientId,
        dry_run: bool,
    ) -> Result<Option<ControlResponse>, RefusedChange> {
        self.check_quorate_change("the cluster was not upgraded")?;
        let version = self.cib().newest_protocol()?;
        if dry_run {
            let changed = version > self.cib().durable.protocol;
            return Ok(Some(ControlResponse::Done { generation: self.generation(), changed }));
        }
        self.submit(now, client, CibChange::Upgrade { version })
    }

    fn revoke(
        &mut self,
        now: Moment,
        client: ClientId,
        revocation: Revocation,
    ) -> Result<Option<ControlResponse>, RefusedChange> {
        self.check_quorate_change("the certificate was not revoked")?;
        self.cib().may_revoke(&revocation)?;
        self.submit(now, client, CibChange::Revoke(revocation))
    }

    fn set_attribute(
        &mut self,
        now: Moment,
        client: ClientId,
        attribute: Attribute,
        private: bool,
    ) -> Result<Option<ControlResponse>, RefusedChange> {
        if attribute.is_durable() {
            self.check_quorate_change("the attribute was not set")?;
        } else if !self.is_synced() || self.controller.is_overloaded() {
            // Temporary attributes can be set on a leaving node too: its agents set them while they stop.
            return Err(unsynced_refusal(&self.controller.awaited_members()));
        }
        self.cib().check_attribute(&attribute)?;
        if let AttributeTarget::Life { node } = &attribute.subject
            && self.stays_private(&attribute.name, private)
        {
            let value = attribute.value.unwrap_or_default();
            self.controller.set_private_attribute(node.clone(), attribute.name, value)?;
            return Ok(Some(ControlResponse::Done { generation: self.generation(), changed: true }));
        }
        let life = self.cib().attribute_incarnation(&attribute.subject);
        self.submit(now, client, CibChange::Note { attribute, life })
    }

    /// Returns `true` if a temporary attribute is private. As in Pacemaker, its first setting decides for all nodes:
    /// agents set an attribute with `--private` and delete it without.
    fn stays_private(&self, name: &str, wanted: bool) -> bool {
        let is_public = || self.cib().status.nodes.values().any(|node| node.attributes.contains_key(name));
        self.controller.is_private_attribute(name) || wanted && !is_public()
    }

    fn attributes_response(&self) -> ControlResponse {
        let cib = self.cib();
        let lives = cib.status.nodes.iter().map(|(name, node)| (name.clone(), node.attributes.clone()));
        ControlResponse::Attributes {
            node: self.me.clone(),
            lives: lives.collect(),
            lasting: cib.durable.attributes.clone(),
            private: self.controller.private_attributes(),
        }
    }

    fn nodes_response(&self) -> Result<ControlResponse, RefusedChange> {
        let Some(view) = self.view() else { return Err(unsynced_refusal(&self.controller.awaited_members())) };
        let cib = self.cib();
        let runs = cib.config.nodes.values().filter(|node| !cib.is_vote_only(&node.name));
        let report = |node: &config::Node| NodeReport {
            name: node.name.clone(),
            number: cib.durable.numbers.number_of(&node.name).unwrap_or_default(),
            member: view.members.contains_key(&node.name),
            mode: cib.durable.overrides.nodes.get(&node.name).copied().unwrap_or(match node {
                node if node.maintenance => NodeMode::Maintenance,
                node if node.standby => NodeMode::Standby,
                _ => NodeMode::Online,
            }),
        };
        Ok(ControlResponse::Nodes { node: self.me.clone(), nodes: runs.map(report).collect() })
    }

    fn operations_response(
        &self,
        node: Option<&NodeId>,
        resource: Option<&ResourceId>,
    ) -> Result<ControlResponse, RefusedChange> {
        if !self.is_synced() {
            return Err(unsynced_refusal(&self.controller.awaited_members()));
        }
        let cib = self.cib();
        node.map_or(Ok(()), |node| cib.check_node(node))?;
        let here = |name: &NodeId| node.is_none_or(|wanted| wanted == name);
        let meant = |id: &ResourceId| resource.is_none_or(|wanted| wanted == id || wanted.as_str() == id.base_name());
        let nodes = cib.status.nodes.iter().filter(|(name, _)| here(name));
        let histories = nodes.flat_map(|(name, status)| status.resources.iter().map(move |(id, of)| (name, id, of)));
        let told =
            histories.filter(|(_, id, _)| meant(id)).flat_map(|(name, id, of)| cib.operation_reports(name, id, of));
        Ok(ControlResponse::Operations { operations: told.collect() })
    }

    fn cleanup(
        &mut self,
        now: Moment,
        client: ClientId,
        resource: Option<ResourceId>,
        node: Option<NodeId>,
    ) -> Result<Option<ControlResponse>, RefusedChange> {
        self.check_change_allowed()?;
        if let Some(resource) = &resource {
            self.cib().check_cleanup(resource)?;
        }
        if let Some(node) = &node {
            self.cib().check_node(node)?;
        }
        self.submit(now, client, CibChange::Cleanup { resource, node })
    }

    fn restart(
        &mut self,
        now: Moment,
        client: ClientId,
        resource: ResourceId,
    ) -> Result<Option<ControlResponse>, RefusedChange> {
        self.check_quorate_change(&format!("{resource} was not restarted"))?;
        self.cib().check_resource(&resource)?;
        let running = self.cib().primitives(&resource).iter().any(|name| !self.cib().active_nodes(name).is_empty());
        if !running {
            let message = format!("{resource} was not restarted: it does not run");
            let hint = format!("see why: paceline explain {resource}");
            return Err(RefusedChange::new(Refusal::Invalid, message, Some(&hint)));
        }
        let nodes = self.cib().primitives(&resource).into_iter().flat_map(|name| self.cib().active_nodes(&name));
        if let Some(node) = nodes.into_iter().find(|node| self.cib().is_in_maintenance(node)) {
            let message =
                format!("{resource} was not restarted: {node} is in maintenance mode, so its resources are unmanaged");
            let hint = format!(
                "to end maintenance mode: paceline node online {node}, or change `maintenance-mode` in \
             the cluster file"
            );
            return Err(RefusedChange::new(Refusal::Invalid, message, Some(&hint)));
        }
        self.submit(now, client, CibChange::Restart(resource))
    }

    fn fence(
        &mut self,
        now: Moment,
        client: ClientId,
        target: NodeId,
    ) -> Result<Option<ControlResponse>, RefusedChange> {
        self.check_quorate_change(&format!("{target} was not fenced"))?;
        let incarnation = self.cib().may_fence(&target)?;
        let Some(view) = self.controller.synced().map(|synced| synced.view.ring.number) else {
            return Err(unsynced_refusal(&self.controller.awaited_members()));
        };
        let reason = format!("requested by an operator on {}", self.me);
        let (failed, wall_ms) = (BTreeSet::new(), now.wall_ms);
        self.submit(now, client, CibChange::RequestFencing { view, target, incarnation, failed, reason, wall_ms })
    }

    fn confirm_fenced(
        &mut self,
        now: Moment,
        client: ClientId,
        node: NodeId,
    ) -> Result<Option<ControlResponse>, RefusedChange> {
        self.check_quorate_change(&format!("{node} was not confirmed as off"))?;
        self.cib().may_confirm_off(&node)?;
        self.submit(now, client, CibChange::ConfirmFenced { target: node, wall_ms: now.wall_ms })
    }

    fn follow_events(&mut self, client: ClientId, query: EventQuery) -> Result<Option<ControlResponse>, RefusedChange> {
        if !self.journal.add_follower(client, query.clone()) {
            let message = "too many clients follow the events of this node".to_owned();
            return Err(RefusedChange::new(
                Refusal::Unavailable,
                message,
                Some("disconnect one of them, or use another node"),
            ));
        }
        let missed = query.since.is_some_and(|since| !self.journal.events().any(|event| event.number == since));
        self.reply(client, ControlResponse::EventsBegin { missed });
        if query.history || query.since.is_some() {
            let is_new = |event: &&Event| query.since.is_none_or(|since| event.number > since) && query.matches(event);
            let events: Vec<Event> = self.journal.events().filter(is_new).cloned().collect();
            for event in events {
                self.reply(client, ControlResponse::Event(event));
            }
        }
        Ok(None)
    }

    fn wait_idle(
        &mut self,
        now: Moment,
        client: ClientId,
        timeout_ms: u64,
    ) -> Result<Option<ControlResponse>, RefusedChange> {
        if self.clients.idle.len() >= MAX_WAITERS {
            return Err(RefusedChange::new(Refusal::Unavailable, "too many clients wait for an idle cluster", None));
        }
        let patience = Duration::from_millis(timeout_ms).min(MAX_WAIT);
        self.clients.idle.push((client, now.at + patience));
        self.reply_to_waiters(now);
        Ok(None)
    }

    /// Replies to the clients that wait for an idle cluster, when it is idle or their timeout has passed.
    pub(super) fn reply_to_waiters(&mut self, now: Moment) {
        if self.clients.idle.is_empty() {
            return;
        }
        let left = self.work_left();
        let idle = left == WorkLeft::Nothing && self.is_quorate() && self.controller.is_outbox_empty();
        if !idle && self.clients.deadline().is_none_or(|deadline| now.at < deadline) {
            return;
        }
        let blocked = (!idle).then(|| self.describe_blockers(now, left));
        let generation = self.generation();
        let (kind, hint) = match self.quorum() {
            Some(quorum) if !quorum.quorate => (Refusal::NotQuorate, "see: paceline quorum status"),
            _ => (Refusal::Unavailable, "see: paceline status"),
        };
        let waiting = std::mem::take(&mut self.clients.idle);
        for (client, deadline) in waiting {
            match &blocked {
                None => self.reply(client, ControlResponse::Done { generation, changed: false }),
                Some(why) if deadline <= now.at => {
                    let message = format!("the cluster did not become idle in time: {why}");
                    self.reply(client, ControlResponse::Refused { kind, message, hint: Some(hint.to_owned()) });
                }
                Some(_) => self.clients.idle.push((client, deadline)),
            }
        }
    }

    /// Returns a description of what keeps the cluster from being idle.
    fn describe_blockers(&self, now: Moment, left: WorkLeft) -> String {
        if !self.is_synced() {
            return unsynced_refusal(&self.controller.awaited_members()).message;
        }
        let cib = self.cib();
        let activity = crate::summary::cluster_activity(cib, &self.summary_context(now, left)).to_string();
        let histories = cib.status.nodes.iter().filter(|(node, _)| cib.online_incarnation(node).is_some());
        let histories =
            histories.flat_map(|(node, status)| status.resources.iter().map(move |(id, of)| (node, id, of)));
        let calls = histories.flat_map(|(node, id, of)| of.pending.values().map(move |call| (node, id, call.key)));
        let calls: Vec<String> = calls
            .take(MAX_NAMED)
            .map(|(node, id, key)| event_text::describe_call(key.name, key.interval, id, node))
            .collect();
        if calls.is_empty() { activity } else { format!("{activity}: {}", event_text::join_names(calls)) }
    }
}
