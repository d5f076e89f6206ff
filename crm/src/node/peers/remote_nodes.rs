//! Remote nodes that are connected to this member: passes on the DC's commands, and sends the cluster their results and
//! the state of their connections. `remote/node.rs` is the other side.

use super::remote_view::Withheld;
use crate::controller::ControllerOutput;
use crate::host_check::CheckStep;
use crate::message::RestartStep;
use crate::node::fence::daemon_grace::RETURN_TIMEOUT;
use crate::node::fence::self_fencing::may_leave_running;
use crate::node::{Effect, Input, Member, RemoteEvent};
use crate::planning::{remote_hosts, secret_access, unmanaged_at};
use crate::remote::{FromRemote, RemoteCommand, RemoteRun, ToRemote, ViewNotice, silence_limit};
use crate::shell::{ClientId, Moment};
use api::control::{ControlRequest, ControlResponse, Refusal};
use api::image::image_names;
use api::replication::{REPLICATION, REPLICATION_LAG};
use api::veil::Veil;
use api::{Attribute, AttributeTarget, HostReport};
use cib::{ChangeNews, Cib, CibChange, RemoteChange, RemoteSession};
use config::{AgentRef, Config, Job, NodeId, ResourceId, SecretId, SecretValues, Service};
use fencing::watchdog::{Watchdog, watchdog_of};
use resource_agents::{GuardedUnit, UnitGuards};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

/// Lowest number of the clients of remote nodes. Local clients have lower ones.
const FIRST_CLIENT: u64 = 1 << 63;

/// Maximum number of clients of one remote node.
const MAX_CLIENTS: usize = 32;

/// Maximum number of clients of all remote nodes that follow events. The other places are for clients of this member.
const MAX_FOLLOWERS: usize = 32;

/// Number of connections for each millisecond between two updates of all. An update visits each connection, so without
/// a pause, the results of hundreds of nodes would keep a member busy for minutes.
const LINKS_PER_MS: usize = 8;

/// Connections to remote nodes.
#[derive(Debug, Default)]
pub(crate) struct RemoteNodes {
    links: BTreeMap<NodeId, RemoteLink>,
    /// Clients of remote nodes, with their numbers there.
    clients: BTreeMap<ClientId, (NodeId, u64)>,
    last_client: u64,
    /// Active cluster file, and the part of it that remote nodes need.
    file: Option<(Arc<Config>, String)>,
    /// Veil of that file, built for the first reply.
    veil: OnceLock<Veil>,
    /// Services that may be unmanaged.
    unmanaged: BTreeSet<ResourceId>,
    /// Units of all resources.
    guarded: BTreeMap<String, GuardedUnit>,
    pause: Option<UpdatePause>,
}

/// Time in which changes of the status wait for the next update. All other changes end it, so that no command
/// overtakes them.
#[derive(Debug)]
struct UpdatePause {
    until: Instant,
    state: (cib::Generation, ViewNotice),
    is_update_due: bool,
}

/// Connection to a remote node.
#[derive(Debug)]
struct RemoteLink {
    session: RemoteSession,
    /// Time at which this member reports the loss of the connection, unless the node returns.
    lost_at: Option<Instant>,
    /// `true` if this member no longer waits for the node to return.
    is_over: bool,
    /// Time before which the connection is not reported: the node was just fenced, so it is probably about to end.
    silent_until: Option<Instant>,
    /// View in which this connection was last reported.
    reported: Option<u64>,
    /// `true` if the CIB has had another incarnation since that report, and so may have forgotten it.
    was_outdated: bool,
    /// Watchdog of the node in the last secured version; `None` if there was no such version yet.
    secured_watchdog: Option<Option<Watchdog>>,
    /// Last notice, without orders, reports, and the lists that are the same for all nodes.
    notice: Option<ViewNotice>,
    /// Number of the last report that was confirmed.
    recorded: u64,
    /// Cluster file that the node has.
    file: Option<Arc<Config>>,
    searched: crate::node::executor::SearchList,
    /// Secrets at the time of the last offer, and the names whose values it had.
    secrets: (Arc<SecretValues>, BTreeSet<SecretId>),
    /// View in which this member has reported that the leaving node runs nothing, while that holds.
    emptied_in: Option<u64>,
    /// `true` if the node was notified that it has left.
    may_end: bool,
    /// `true` if the daemon has announced its restart.
    is_restarting: bool,
}

impl RemoteLink {
    /// Returns the message with the values of the `allowed` secrets, unless the node has them.
    fn offer_secrets(&mut self, cib: &Cib, allowed: &BTreeSet<SecretId>) -> Option<ToRemote> {
        let all = &cib.durable.secrets;
        if self.secrets.0 == *all && allowed.is_subset(&self.secrets.1) {
            return None;
        }
        self.secrets = (Arc::clone(all), allowed.clone());
        let offer = all.iter().map(|(name, value)| (name.clone(), allowed.contains(name).then(|| value.clone())));
        Some(ToRemote::Secrets(cib.durable.generation, offer.collect()))
    }

    /// Returns `true` if this member may renew the lease of the node.
    fn may_keep_running(&self, member: &Member, node: &NodeId) -> bool {
        let cib = member.cib();
        member.quorum().is_some_and(membership::Quorum::keeps_services)
            && cib.online_incarnation(node) == Some(self.session.incarnation)
            && cib.status.fencing.open.values().all(|request| request.target != *node)
    }

    /// Returns the runs of jobs on the node that have not ended.
    fn job_runs(&self, member: &Member, node: &NodeId) -> Vec<RemoteRun> {
        let cib = member.cib();
        let listed = |job: &Job| {
            let run = cib
                .jobs()
                .current_run(&job.name)
                .filter(|run| run.node == *node && run.incarnation == self.session.incarnation)?;
            let can_continue = cib.jobs().can_continue_job(&job.name, node);
            let is_stored = member.controller.is_secured(cib.durable.generation);
            Some(RemoteRun {
                job: job.clone(),
                number: run.number,
                started_ms: run.started_ms,
                can_continue,
                is_terminated: cib.jobs().is_terminated(&job.name),
                is_stored,
            })
        };
        cib.config.jobs.values().filter_map(listed).collect()
    }
}

/// Returns `true` if a node deletes its own failure of a managed address, which it does when its network is back.
fn is_address_retry(cib: &Cib, from: &NodeId, request: &ControlRequest) -> bool {
    let ControlRequest::Cleanup { resource: Some(resource), node: Some(node) } = request else { return false };
    node == from
        && matches!(cib.config.resources.get(resource), Some(AgentRef::Service(Service::Address(_))))
        && cib.history(node, resource).is_some_and(|it| !it.failures.is_empty())
        && !cib.definitions.possibly_unmanaged().contains(resource)
}

/// Removes the services, units and images of withheld resources from a notice.
fn withhold_resources(notice: &mut ViewNotice, cib: &Cib, withheld: &Withheld<'_>) {
    notice.unmanaged.retain(|it| !withheld.has(cib.durable.service_names.resource_of(it).as_str()));
    notice.guards.iter_mut().for_each(|it| it.units.retain(|_, unit| !withheld.has(unit.resource.as_str())));
    notice.image_names =
        image_names(cib.config.resources.iter().filter(|it| !withheld.has(it.0.as_str())).map(|it| it.1));
}

/// Returns `true` if a remote node may change this attribute of its own.
fn may_set(cib: &Cib, wall_ms: u64, node: &NodeId, attribute: &Attribute) -> bool {
    let Attribute { name, value, .. } = attribute;
    let service = ["master-", REPLICATION, REPLICATION_LAG].iter().find_map(|it| name.strip_prefix(it));
    let resource = service.and_then(|it| ResourceId::try_from(it.to_owned()).ok());
    let resource = resource.map(|it| cib.durable.service_names.resource_of(&it));
    let resource = resource.filter(|it| cib.definitions.resources.contains_key(it.base_name()));
    // Agents put texts into shell commands. Only reports on replication are JSON.
    let is_plain = |text: &String| {
        text.len() <= 512 && text.chars().all(|it| it.is_ascii_alphanumeric() || " #%+,-./:=@_".contains(it))
    };
    // An agent also sets attributes while it probes or stops a service that is banned.
    let is_busy = |it: &ResourceId| cib.history(node, it).is_some_and(|it| it.may_run() || !it.pending.is_empty());
    let mut permanent = cib.config.nodes.values().map(|it| &it.attributes).chain(cib.durable.attributes.nodes.values());
    let is_own = match &resource {
        Some(it) => value.is_none() || is_busy(it) || remote_hosts(cib, wall_ms, it).contains(node),
        None if name.starts_with('#') => name.starts_with("#health"),
        // Rules rely on permanent values, such as the zone of a node. Temporary ones are measurements.
        None if service.is_some() || !cib.definitions.reads_attribute(name) => true,
        None => !attribute.is_durable() && !permanent.any(|it| it.contains_key(name)),
    };
    is_own
        && cib.config.nodes.get(node).is_some_and(|it| !it.attributes.contains_key(name))
        && (resource.is_some() && !name.starts_with("master-") || value.iter().chain([name]).all(is_plain))
}

impl RemoteNodes {
    /// Returns the remote node of a client; `None` for a local client.
    pub(crate) fn node_of(&self, client: ClientId) -> Option<&NodeId> {
        self.clients.get(&client).map(|(node, _)| node)
    }

    /// Addresses the replies to clients of remote nodes to these nodes.
    pub(crate) fn address_replies(&self, cib: &Cib, effects: Vec<Effect>) -> Vec<Effect> {
        if self.clients.is_empty() {
            return effects;
        }
        let relay = |client, response: ControlResponse| {
            let (node, client) = self.clients[&client].clone();
            let veil = self.veil.get_or_init(|| Veil::new(&cib.config, &cib.durable.secrets));
            let response = Box::new(Withheld::from(cib, &node).filter(response, veil)?);
            Some(Effect::ToRemote { node, message: Box::new(ToRemote::Reply { client, response }) })
        };
        let address = |effect: Effect| match effect {
            Effect::Reply { client, response } if self.clients.contains_key(&client) => relay(client, response),
            Effect::Summarize(client, source) if self.clients.contains_key(&client) => {
                relay(client, source.to_response())
            }
            other => Some(other),
        };
        effects.into_iter().filter_map(address).collect()
    }

    /// Handles an event of a connection. Returns the inputs that follow for the remote node's clients.
    /// Replies that members would send over the ring are added to `outputs`.
    pub(crate) fn on_event(
        &mut self,
        member: &mut Member,
        now: Moment,
        node: NodeId,
        event: RemoteEvent,
        outputs: &mut Vec<ControllerOutput>,
    ) -> Vec<Input> {
        // These are frequent. A lease changes nothing, and a report nothing until the ring delivers it.
        let is_routine = |message: &FromRemote| matches!(message, FromRemote::Renew(_) | FromRemote::Report(_));
        member.moved |= !matches!(&event, RemoteEvent::Received(message) if is_routine(message));
        match event {
            RemoteEvent::Connected(mut session) => {
                session.release.name = resource_agents::single_line(&session.release.name);
                let link = RemoteLink {
                    session,
                    lost_at: None,
                    is_over: false,
                    silent_until: None,
                    reported: None,
                    was_outdated: false,
                    secured_watchdog: None,
                    notice: None,
                    recorded: 0,
                    file: None,
                    searched: Default::default(),
                    secrets: Default::default(),
                    emptied_in: None,
                    may_end: false,
                    is_restarting: false,
                };
                self.links.insert(node, link);
                Vec::new()
            }
            RemoteEvent::Disconnected { is_silent } => {
                let token = member.cib().config.cluster.token;
                if let Some(link) = self.links.get_mut(&node) {
                    // Only the daemon may have ended: its service manager starts it again at once.
                    let grace = if is_silent { Duration::ZERO } else { token };
                    link.lost_at = Some(now.at + if link.is_restarting { RETURN_TIMEOUT } else { grace });
                    link.is_over = link.lost_at == Some(now.at);
                }
                self.remove_clients(|(of, _)| *of == node)
            }
            RemoteEvent::Received(message) => match *message {
                FromRemote::Report(mut report) => {
                    report.report.limit_values();
                    if let Some(link) = self.links.get(&node) {
                        let change = RemoteChange::Report { incarnation: link.session.incarnation, report };
                        member.controller.submit_change(CibChange::Remote { node, change });
                    }
                    Vec::new()
                }
                FromRemote::Request { client, request } => {
                    self.on_request(member, now, node, client, *request).into_iter().collect()
                }
                FromRemote::Renew(number) => {
                    if self.links.get(&node).is_some_and(|link| link.may_keep_running(member, &node)) {
                        self.send(member, &node, ToRemote::Renewed(number));
                    }
                    Vec::new()
                }
                FromRemote::Keys(json) => {
                    member.effects.push(Effect::Keys(node, json));
                    Vec::new()
                }
                FromRemote::Restart(Ok(())) => {
                    self.links.entry(node).and_modify(|link| link.is_restarting = true);
                    Vec::new()
                }
                FromRemote::Restart(Err(why)) => {
                    outputs.push(ControllerOutput::Restart(
                        node,
                        RestartStep::Refused(resource_agents::single_line(&why)),
                    ));
                    Vec::new()
                }
                FromRemote::WatchdogChecked(id, problem) => {
                    let devices = problem.iter().map(|problem| resource_agents::single_line(problem)).collect();
                    let report = CheckStep::Report(HostReport { devices, ..HostReport::default() });
                    outputs.push(ControllerOutput::HostCheck(node, id, report));
                    Vec::new()
                }
                FromRemote::QueryReply(json) => {
                    outputs.push(ControllerOutput::Query(node, json));
                    Vec::new()
                }
                FromRemote::ClientGone(number) => self.remove_clients(|(of, its)| *of == node && *its == number),
            },
        }
    }

    fn remove_clients(&mut self, is_gone: impl Fn(&(NodeId, u64)) -> bool) -> Vec<Input> {
        self.clients.extract_if(.., |_, its| is_gone(its)).map(|(client, _)| Input::ClientGone(client)).collect()
    }

    /// Returns the request as one of a local client, unless it is refused.
    fn on_request(
        &mut self,
        member: &mut Member,
        now: Moment,
        node: NodeId,
        number: u64,
        request: ControlRequest,
    ) -> Option<Input> {
        if let Some((kind, message)) = self.refuse_request(member, now, &node, number, &request) {
            let hint = Some("run the command on a member of the cluster".to_owned());
            let response = Box::new(ControlResponse::Refused { kind, message, hint });
            self.send(member, &node, ToRemote::Reply { client: number, response });
            return None;
        }
        let its = (node, number);
        let known = self.clients.iter().find(|(_, known)| **known == its).map(|(client, _)| *client);
        let client = known.unwrap_or_else(|| {
            self.last_client += 1;
            let client = ClientId(FIRST_CLIENT + self.last_client);
            self.clients.insert(client, its);
            client
        });
        // Only members have private attributes.
        let request = match request {
            ControlRequest::SetPrivateAttribute { node, name, value } => {
                let subject = AttributeTarget::Transient { node };
                ControlRequest::SetAttribute { attribute: Attribute { subject, name, value } }
            }
            request => request,
        };
        Some(Input::Request { client, request })
    }

    /// Returns the reason why a client of a remote node may not send this request now.
    fn refuse_request(
        &self,
        member: &Member,
        now: Moment,
        node: &NodeId,
        client: u64,
        request: &ControlRequest,
    ) -> Option<(Refusal, String)> {
        let is_allowed = request.is_allowed_for_remote(node, |it| may_set(member.cib(), now.wall_ms, node, it));
        if !is_allowed && !is_address_retry(member.cib(), node, request) {
            let message = format!(
                "the remote node {node} may only read the status and logs of resources, request the permission to \
                 reboot, and set its own attributes to plain text, except those of banned resources and permanent \
                 ones that the cluster relies on"
            );
            return Some((Refusal::Forbidden, message));
        }
        let others = self.clients.values().filter(|(of, number)| of == node && *number != client).count();
        let followers = || self.clients.keys().filter(|it| member.journal.is_follower(**it)).count();
        let is_full = others >= MAX_CLIENTS || request.has_events() && followers() >= MAX_FOLLOWERS;
        is_full.then(|| (Refusal::Unavailable, format!("{} has too many clients on remote nodes", member.me)))
    }

    /// Passes on a command that the ring has delivered.
    pub(crate) fn relay_command(
        &mut self,
        member: &mut Member,
        now: Moment,
        node: &NodeId,
        position: u64,
        command: RemoteCommand,
    ) {
        let Some(term) = member.controller.term() else { return };
        let cib = member.cib();
        if let RemoteCommand::Perform { operation, .. } = &command
            && let Some(link) = self.links.get_mut(node).filter(|_| !cib.durable.secrets.is_empty())
        {
            let mut allowed = secret_access(cib, now.wall_ms).allowed.get(node).cloned().unwrap_or_default();
            // The DC may have planned a start just before a ban.
            if operation.name.brings_up() {
                allowed.extend(cib::Definition::of(operation).secrets());
            }
            link.offer_secrets(cib, &allowed).into_iter().for_each(|offer| self.send(member, node, offer));
        }
        self.send(member, node, ToRemote::Command { term, position, command });
    }

    /// Returns `true` if a remote node is connected to this member.
    pub(crate) fn is_connected(&self, node: &NodeId) -> bool {
        self.links.get(node).is_some_and(|link| link.lost_at.is_none())
    }

    /// Sends a message to a remote node, if it is connected.
    pub(crate) fn send(&self, member: &mut Member, node: &NodeId, message: ToRemote) {
        if self.is_connected(node) {
            member.effects.push(Effect::ToRemote { node: node.clone(), message: Box::new(message) });
        }
    }

    /// Does not report the connection of a node that was just found to be off, until its silence has ended it.
    pub(crate) fn suspend_ended(&mut self, member: &Member, now: Moment, change: &CibChange, news: &ChangeNews) {
        let node = match (change, news) {
            (_, ChangeNews::Fenced { entry, .. }) => &entry.target,
            (CibChange::Remote { node, change: RemoteChange::Ended { .. } }, _) => node,
            _ => return,
        };
        let silence = silence_limit(member.cib().config.cluster.token);
        if let Some(link) = self.links.get_mut(node) {
            (link.reported, link.silent_until) = (None, Some(now.at + 2 * silence));
        }
    }

    /// Returns the time of the next report on a connection. Only members that know the state of the cluster report.
    pub(crate) fn deadline(&self, member: &Member) -> Option<Instant> {
        member.controller.synced()?;
        let pause = self.pause.as_ref().filter(|it| it.is_update_due).map(|it| it.until);
        pause.or_else(|| self.links.values().flat_map(|link| [link.lost_at, link.silent_until]).flatten().min())
    }

    /// Ends the waits for disconnected nodes whose time is up.
    pub(crate) fn expire(&mut self, now: Moment) {
        self.links.values_mut().for_each(|link| link.is_over = link.lost_at.is_some_and(|at| at <= now.at));
    }

    /// Returns `true` while a remote node that has left is still connected: it may not have learnt of that yet.
    pub(crate) fn awaits_end(&self) -> bool {
        self.links.values().any(|link| link.may_end && link.lost_at.is_none())
    }

    /// Reports connections that the CIB does not have, and sends remote nodes what has changed for them.
    pub(crate) fn update(&mut self, member: &mut Member, now: Moment) {
        let last = self.pause.take();
        let Some(counting) = self.links.first_key_value().and_then(|_| member.controller.view_notice()) else { return };
        let view = counting.term.view;
        let cib = member.controller.cib();
        let state = (cib.durable.generation, counting.clone());
        if let Some(pause) = last.filter(|it| now.at < it.until && it.state == state) {
            return self.pause = Some(UpdatePause { is_update_due: true, ..pause });
        }
        let until = now.at + Duration::from_millis((self.links.len() / LINKS_PER_MS) as u64);
        self.pause = Some(UpdatePause { until, state, is_update_due: false });
        let (me, mut changes, mut messages) = (&member.me, Vec::new(), Vec::new());
        if self.file.as_ref().is_none_or(|(config, _)| !Arc::ptr_eq(config, &cib.config)) {
            self.file = Some((Arc::clone(&cib.config), config::file_for_remote_nodes(&cib.durable.text)));
            self.veil.take();
            // The file decides which images and units each node has.
            self.links.values_mut().for_each(|link| link.notice = None);
        }
        let unmanaged = crate::node::executor::unmanaged_services(cib);
        let guarded = crate::node::executor::guarded_units(cib, false);
        if self.unmanaged != unmanaged || self.guarded != guarded {
            (self.unmanaged, self.guarded) = (unmanaged, guarded);
            self.links.values_mut().for_each(|link| link.notice = None);
        }
        let access = (!cib.durable.secrets.is_empty()).then(|| secret_access(cib, now.wall_ms));
        let is_secured = member.controller.is_secured(cib.durable.generation);
        self.links.retain(|node, link| {
            let incarnation = link.session.incarnation;
            let status = cib.status.nodes.get(node);
            let present = status.and_then(cib::NodeStatus::online_incarnation);
            let is_known =
                present == Some(incarnation) && status.is_some_and(|status| status.connected_to.contains(me));
            let mut change = |change| changes.push(CibChange::Remote { node: node.clone(), change });
            if link.lost_at.is_some() {
                // The report of the connection may still be on its way.
                if link.is_over {
                    change(RemoteChange::Disconnected { member: me.clone(), incarnation });
                }
                return !link.is_over;
            }
            link.silent_until = link.silent_until.filter(|until| *until > now.at);
            // Another member may have a newer connection already: then this one is about to end.
            let is_outdated = link.reported.is_some() && present.is_some_and(|present| present != incarnation);
            link.was_outdated |= is_outdated;
            if present == Some(incarnation) && std::mem::take(&mut link.was_outdated) && !is_known {
                link.reported = None;
            }
            let has_left = status.is_some_and(|status| status.left == Some(incarnation));
            let is_leaving = is_known && status.is_some_and(|status| status.leaving);
            let is_emptied = is_leaving && !cib.awaits_last_probes(node) && {
                let unmanaged = unmanaged_at(cib, now.wall_ms);
                cib.cluster().runs_nothing_except(node, &unmanaged)
                    && may_leave_running(cib, node, &unmanaged, |_| is_secured)
            };
            if is_emptied && link.emptied_in != Some(view) {
                change(RemoteChange::Emptied(incarnation));
            }
            link.emptied_in = is_emptied.then_some(view);
            if has_left || !is_known && cib.cluster().is_stopped_guest(node) {
                link.reported = None;
            } else if !is_known && !is_outdated && link.silent_until.is_none() && link.reported != Some(view) {
                link.reported = Some(view);
                change(RemoteChange::Connected { member: me.clone(), session: link.session.clone() });
            }
            let mut send = |message| messages.push((node.clone(), message));
            // Without quorum, the constraints and the values may be out of date.
            if counting.quorate {
                let allowed = access.as_ref().and_then(|it| it.allowed.get(node));
                link.offer_secrets(cib, allowed.unwrap_or(&BTreeSet::new())).into_iter().for_each(&mut send);
            }
            let recorded = cib.status.nodes.last_remote_report(node, incarnation);
            let watchdog = watchdog_of(&cib.config, node).filter(|_| !cib.cluster().is_in_maintenance(node));
            if is_secured {
                link.secured_watchdog = Some(watchdog.clone());
            }
            let keeps_watchdog = link.secured_watchdog.as_ref() != Some(&watchdog);
            let armed = cib.status.fencing.armed.get(node).filter(|(by, _)| *by == incarnation).map(|(_, it)| *it);
            let (jobs, reboot) = (link.job_runs(member, node), cib.remote_reboot(node));
            let called_off = cib.fencing().reports_to_disprove(node).collect();
            let has_key_problem = status.is_some_and(|status| !status.risks.is_empty());
            let mut notice =
                ViewNotice { watchdog, armed, called_off, has_key_problem, jobs, reboot, ..counting.clone() };
            notice.keeps_watchdog = keeps_watchdog;
            let own = cib.cluster().manages_nothing(node).then(|| crate::node::executor::guarded_units(cib, true));
            let is_lifted = cib.definitions.properties.maintenance_mode;
            notice.guards = Some(UnitGuards { units: own.unwrap_or_default(), is_lifted });
            notice.watchdog_check = status.and_then(|status| status.watchdog.clone());
            notice.images = status.map(|status| status.images.clone()).unwrap_or_default();
            notice.pulls = cib.due_pulls(node);
            notice.needs_inventory =
                cib.durable.inventory_due.contains(node) && cib.cluster().unknown_services(node).next().is_none();
            if has_left {
                // The node obeys only a member whose term it knows.
                if link.notice.replace(counting.clone()).as_ref() != Some(&counting) || !link.may_end {
                    send(ToRemote::View(counting.clone()));
                    send(ToRemote::MayLeave);
                }
                link.may_end = true;
            } else if !is_known {
                // Until then, the CIB takes no reports.
                link.notice = None;
            } else if link.notice.as_ref() != Some(&notice) {
                (link.notice, link.recorded) = (Some(notice.clone()), recorded);
                notice.unmanaged.clone_from(&self.unmanaged);
                notice
                    .guards
                    .iter_mut()
                    .filter(|it| it.units.is_empty())
                    .for_each(|it| it.units.clone_from(&self.guarded));
                withhold_resources(&mut notice, cib, &Withheld::from(cib, node));
                send(ToRemote::View(ViewNotice { pending: cib.status.nodes.pending_orders(node), recorded, ..notice }));
            } else if link.recorded != recorded {
                link.recorded = recorded;
                send(ToRemote::Recorded(recorded));
            }
            if let Some((config, text)) = &self.file
                && link.file.as_ref().is_none_or(|known| !Arc::ptr_eq(known, config))
            {
                link.file = Some(Arc::clone(config));
                send(ToRemote::File(text.clone()));
            }
            let has_search = link.session.release.protocol.contains(membership::ONE_COPY_PROTOCOL);
            if let Some(mut list) = link.searched.follow(cib).filter(|_| has_search) {
                let (withheld, names) = (Withheld::from(cib, node), &cib.durable.service_names);
                for all in [&mut list.all, &mut list.unmanaged, &mut list.redefined] {
                    all.retain(|it| !withheld.has(names.resource_of(it).as_str()));
                }
                send(ToRemote::Search(list));
            }
            true
        });
        for change in changes {
            member.controller.submit_change(change);
        }
        for (node, message) in messages {
            self.send(member, &node, message);
        }
    }
}
