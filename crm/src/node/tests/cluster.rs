//! Test cluster: several nodes on an ideal ordered broadcast instead of a ring. Tests control partitions at any point
//! of the order, power failures, restarts, slow disks, and the results of agents and of a fence device. Remote nodes
//! are in [`super::remote`].

mod operator;

use super::guests::GUEST_RESOURCE;
use super::remote::RemoteHosts;
use crate::node::{Effect, Input, InvocationKey, Node, NodeOptions, SchedulerRequest};
use crate::planning::schedule;
use crate::remote::RemoteInput;
use crate::shell::{ClientId, Moment, StopKind};
use api::control::{ControlRequest, ControlResponse};
use api::event::{Event, EventKind};
use api::incident::missed::IncidentReply;
use api::query::{Query, QueryReply};
use api::summary::ClusterActivity;
use api::{Attribute, AttributeTarget, Founding, HostReport, JobRun};
use bytes::Bytes;
use cib::{Durable, Generation, LastKnown};
use config::{Config, JobId, NodeId, ResourceId};
use fencing::FencerOptions;
use membership::{Configuration, Delivery, Incarnation, Notice, Release, RingId, View};
use resource_agents::{ExecutorOptions, Exit, Invocation, InvocationResult, LeftoverPolicy, Outcome};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::{Duration, Instant};

pub(super) fn node(name: &str) -> NodeId {
    NodeId::new(name).unwrap()
}

pub(super) fn apply(text: &str) -> ControlRequest {
    ControlRequest::apply(text.to_owned(), None)
}

/// Returns the message of a refusal, which must have a hint.
pub(super) fn refusal(response: ControlResponse) -> String {
    let ControlResponse::Refused { message, hint: Some(_), .. } = response else { panic!("{response:?}") };
    message
}

pub(super) fn resource(name: &str) -> ResourceId {
    ResourceId::new(name).unwrap()
}

pub(super) fn move_to(name: &str, to: &str) -> ControlRequest {
    ControlRequest::Override { edit: api::OverrideEdit::Move { resource: resource(name), to: Some(node(to)) } }
}

pub(super) fn node_mode(name: &str, mode: Option<config::NodeMode>) -> ControlRequest {
    ControlRequest::Override { edit: api::OverrideEdit::Node { node: node(name), mode } }
}

pub(super) fn target_role(name: &str, role: config::TargetRole) -> ControlRequest {
    ControlRequest::Override { edit: api::OverrideEdit::TargetRole { resource: resource(name), role: Some(role) } }
}

/// Returns a cluster file with these nodes, one device that fences them all, and `rest`.
pub(super) fn file(names: &[&str], rest: &str) -> String {
    let mut text = "[cluster]\nname = \"test\"\n".to_owned();
    for (number, name) in names.iter().enumerate() {
        text.push_str(&format!("[nodes.{name}]\naddresses = [\"10.0.0.{}\"]\n", number + 1));
    }
    let list: Vec<String> = names.iter().map(|name| format!("{name:?}")).collect();
    text.push_str(&format!("[fencing.pdu]\nagent = \"fence_pdu\"\nnodes = [{}]\n", list.join(", ")));
    text + rest
}

pub(super) fn service(name: &str) -> String {
    format!(
        "[resources.{name}]\nagent = \"command\"\nstart = \"up\"\nstop = \"down\"\ncheck = \"check\"\nmonitor = \"10s\"\n"
    )
}

/// Lowest ID of the clients that get the replies to [`Cluster::wait_idle`].
const FIRST_WAITER: u64 = u64::MAX - u32::MAX as u64;

/// Returns action and service of an agent's invocation, such as `check` and `web`, or `None` for a fence agent. The
/// command of a job is `run` and its name.
fn called(invocation: &Invocation) -> Option<(String, String)> {
    let command =
        || Some((invocation.env.get("PACELINE_ACTION")?.clone(), invocation.env.get("PACELINE_RESOURCE")?.clone()));
    let script = || {
        let action = invocation.args.first()?.replace("monitor", "check");
        Some((action, invocation.env.get("OCF_RESOURCE_INSTANCE")?.clone()))
    };
    let job = || Some(("run".to_owned(), invocation.env.get("PACELINE_JOB")?.clone()));
    command().or_else(job).or_else(script)
}

/// Returns `true` for services of which each node may run one.
fn cloned(name: &str) -> bool {
    name.starts_with("many")
}

/// Returns `true` for services whose processes the daemon does not know.
fn is_delegated(name: &str) -> bool {
    name.starts_with("delegated")
}

/// Returns the time at which an invocation is killed.
fn time_limit(running: &Running) -> Instant {
    let Invocation { timeout, extra_time, lasting, .. } = &running.invocation;
    running.started + *timeout + if matches!(lasting, LeftoverPolicy::Forced(_)) { Duration::ZERO } else { *extra_time }
}

/// Returns the service that has this name: `db--1` is `db--0`, renamed. The state of a service belongs to one name, as
/// with agents that name their state file after the resource, but only one of them may run.
fn family(name: &str) -> &str {
    name.split_once("--").map_or(name, |(name, _)| name)
}

/// Partition: its members, and their messages that are not delivered yet.
#[derive(Debug)]
struct Part {
    ring: RingId,
    members: BTreeMap<NodeId, Incarnation>,
    seq: u64,
    unordered: VecDeque<(NodeId, Bytes)>,
}

/// Running invocation.
#[derive(Debug)]
pub(super) struct Running {
    pub(super) node: NodeId,
    pub(super) key: InvocationKey,
    pub(super) invocation: Invocation,
    pub(super) started: Instant,
}

pub(super) struct Cluster {
    /// Setting of the daemons that start from now on.
    pub(super) start_in_standby: bool,
    pub(super) nodes: BTreeMap<NodeId, Node>,
    pub(super) now: Moment,
    parts: Vec<Part>,
    /// Ring number of the last view.
    pub(super) number: u64,
    incarnations: u64,
    /// Content of each node's disk, and writes in progress.
    pub(super) disks: BTreeMap<NodeId, Durable>,
    writing: BTreeMap<NodeId, Durable>,
    /// Last [`Effect::Remember`] of each daemon since its host booted.
    pub(super) remembered: BTreeMap<NodeId, LastKnown>,
    /// Number of times that each host has rebooted.
    pub(super) boots: BTreeMap<NodeId, u32>,
    /// Hosts that must reboot.
    pub(super) rebooting: BTreeSet<NodeId>,
    /// Nodes whose disk does not respond.
    pub(super) slow_disks: BTreeSet<NodeId>,
    pub(super) invocations: Vec<Running>,
    pub(super) remote: RemoteHosts,
    /// Open requests to schedulers. With `plans_late`, other things can happen before they are processed.
    questions: VecDeque<(NodeId, SchedulerRequest)>,
    pub(super) plans_late: bool,
    /// Input of the last decision.
    pub(super) decided: Option<Box<SchedulerRequest>>,
    /// Clocks that are wrong, in milliseconds.
    pub(super) clocks_ahead: BTreeMap<NodeId, u64>,
    /// Nodes whose daemon ended while their host was alive.
    pub(super) ended: BTreeSet<NodeId>,
    /// Services that really run, whatever the nodes believe.
    pub(super) running: BTreeSet<(NodeId, String)>,
    /// Services that are really promoted.
    pub(super) promoted: BTreeSet<(NodeId, String)>,
    /// Calls of `notify`, such as "post start on alpha", with the nodes on which the operation ran.
    pub(super) notified: Vec<(String, String)>,
    /// Agent calls that fail or hang, such as "start web". "start web on beta" means only that node.
    pub(super) failing: BTreeSet<String>,
    pub(super) hanging: BTreeSet<String>,
    /// Environment of the last call of each kind, such as "stop web" and "stop web on beta".
    pub(super) calls: BTreeMap<String, BTreeMap<String, String>>,
    /// Services that have a second name, by that name.
    pub(super) same: BTreeMap<String, String>,
    /// Exit codes that replace the real result of an agent call, such as "check web".
    pub(super) answers: BTreeMap<String, i32>,
    metadata: &'static str,
    /// Metadata that OCF agents print.
    pub(super) agents_metadata: &'static str,
    /// Variables of each call of an alert program, with its node.
    pub(super) alerts: Vec<(NodeId, BTreeMap<String, String>)>,
    /// Number of fencing attempts that fail before one succeeds.
    pub(super) fencing_fails: u32,
    /// Input of the last call of a fence agent.
    pub(super) last_fence_input: String,
    /// Plugs that belong to other hosts, which are off.
    pub(super) foreign_plugs: BTreeSet<String>,
    /// Successful calls that have switched the power, such as "off gamma", with the plug.
    pub(super) switched: Vec<String>,
    /// Runs of the job that have started.
    pub(super) job_runs: Vec<JobRun>,
    pub(super) fenced: Vec<NodeId>,
    /// Set if a running node was wrongly confirmed off: no cluster can then prevent that services run twice.
    pub(super) is_deceived: bool,
    /// Set if `migrate_to` fails for a service that does not run, or a target without power.
    pub(super) migrations_may_fail: bool,
    /// Target and service of the last migration, until an agent is called for the service there.
    pub(super) arrived: Option<(NodeId, String)>,
    /// Nodes that have not reserved the ring numbers of their next views.
    pub(super) unreserved: BTreeSet<NodeId>,
    /// Hosts without power.
    powered_off: BTreeSet<NodeId>,
    pub(super) replies: Vec<(NodeId, ClientId, ControlResponse)>,
    /// Number of replies that reported an idle cluster.
    pub(super) has_reported_idle: u64,
    pub(super) events: Vec<(NodeId, Event)>,
    pub(super) stops: BTreeMap<NodeId, String>,
    /// Node whose views and messages are recorded, and the record.
    pub(super) recorded: Option<NodeId>,
    pub(super) record: Vec<Input>,
    /// Releases of daemons, if not the current one.
    pub(super) releases: BTreeMap<NodeId, Release>,
    /// Nodes that cannot apply other ring settings, with the reason; `None` if they do not even reply.
    pub(super) unable: BTreeMap<NodeId, Option<String>>,
    /// Cluster file for which each node has reserved resources.
    pub(super) reserved: BTreeMap<NodeId, Arc<Config>>,
    /// Last [`Effect::Dismissals`] of each node.
    pub(super) dismissals: BTreeMap<NodeId, BTreeMap<NodeId, String>>,
    /// Last cluster file applied to the ring of each node, and whether it had been reserved.
    pub(super) rings: BTreeMap<NodeId, (Arc<Config>, bool)>,
}

impl Cluster {
    pub(super) fn new(names: &[&str], text: &str) -> Cluster {
        Cluster::described(names, text, "")
    }

    /// Creates a cluster whose fence agents print this metadata.
    #[expect(clippy::disallowed_methods, reason = "tests need one Instant to begin with; it is never asked again")]
    pub(super) fn described(names: &[&str], text: &str, metadata: &'static str) -> Cluster {
        let durable = Durable::first(text.to_owned());
        let mut cluster = Cluster {
            start_in_standby: false,
            nodes: BTreeMap::new(),
            now: Moment { at: Instant::now(), wall_ms: 1_000_000 },
            parts: Vec::new(),
            number: 0,
            incarnations: 0,
            disks: names.iter().map(|name| (node(name), durable.clone())).collect(),
            writing: BTreeMap::new(),
            remembered: BTreeMap::new(),
            boots: BTreeMap::new(),
            rebooting: BTreeSet::new(),
            slow_disks: BTreeSet::new(),
            ended: BTreeSet::new(),
            invocations: Vec::new(),
            remote: RemoteHosts::default(),
            questions: VecDeque::new(),
            plans_late: false,
            decided: None,
            clocks_ahead: BTreeMap::new(),
            running: BTreeSet::new(),
            promoted: BTreeSet::new(),
            notified: Vec::new(),
            failing: BTreeSet::new(),
            hanging: BTreeSet::new(),
            calls: BTreeMap::new(),
            same: BTreeMap::new(),
            answers: BTreeMap::new(),
            metadata,
            agents_metadata: "",
            alerts: Vec::new(),
            fencing_fails: 0,
            last_fence_input: String::new(),
            foreign_plugs: BTreeSet::new(),
            switched: Vec::new(),
            job_runs: Vec::new(),
            fenced: Vec::new(),
            is_deceived: false,
            migrations_may_fail: false,
            arrived: None,
            unreserved: BTreeSet::new(),
            powered_off: BTreeSet::new(),
            replies: Vec::new(),
            has_reported_idle: 0,
            events: Vec::new(),
            stops: BTreeMap::new(),
            recorded: None,
            record: Vec::new(),
            releases: BTreeMap::new(),
            unable: BTreeMap::new(),
            reserved: BTreeMap::new(),
            rings: BTreeMap::new(),
            dismissals: BTreeMap::new(),
        };
        for name in names {
            cluster.boot(name);
        }
        cluster
    }

    /// Creates a cluster whose nodes are in one view and have settled.
    pub(super) fn started(names: &[&str], rest: &str) -> Cluster {
        let mut cluster = Cluster::new(names, &file(names, rest));
        cluster.join(&[names]);
        cluster.run();
        cluster
    }

    /// Creates a cluster that has run for half a minute, so that it no longer waits for anything.
    pub(super) fn idle(names: &[&str], rest: &str) -> Cluster {
        let mut cluster = Cluster::started(names, rest);
        cluster.pass(Duration::from_secs(30));
        cluster
    }

    /// Starts the daemon on a running host without one.
    pub(super) fn boot(&mut self, name: &str) {
        self.powered_off.remove(&node(name));
        self.incarnations += 1;
        let options = NodeOptions {
            me: node(name),
            incarnation: Incarnation(self.incarnations),
            release: self.releases.get(&node(name)).cloned().unwrap_or_else(Release::current),
            boot: self.boots.get(&node(name)).copied().unwrap_or_default().to_string(),
            durable: self.disks[&node(name)].clone(),
            founding: self
                .disks
                .values()
                .all(|disk| disk.generation == Generation::default())
                .then_some(Founding::Init),
            start_in_standby: self.start_in_standby,
            last_known: self.remembered.get(&node(name)).cloned().unwrap_or_default(),
            blackout: None,
            executor: ExecutorOptions { ocf_root: "/usr/lib/ocf".into(), parallel_invocations: 4 },
            fencer: FencerOptions { me: node(name), agent_directories: vec!["/usr/sbin".into()] },
            seed: self.incarnations,
            events: Vec::new(),
        };
        self.stops.remove(&node(name));
        self.ended.remove(&node(name));
        self.nodes.insert(node(name), Node::new(options).unwrap());
        let incarnation = Incarnation(self.incarnations);
        self.number += 1;
        let ring = RingId { number: self.number, representative: node(name) };
        self.parts.push(Part { ring, members: [(node(name), incarnation)].into(), seq: 0, unordered: VecDeque::new() });
    }

    /// Cuts the power of a host: its daemon and services end at once.
    pub(super) fn power_off(&mut self, name: &str) {
        self.powered_off.insert(node(name));
        self.kill_daemon(name);
        self.kill_remote(name, true);
        self.running.retain(|(place, _)| place.as_str() != name);
        self.promoted.retain(|(place, _)| place.as_str() != name);
        self.remembered.remove(&node(name));
        self.remote.remembered.remove(name);
        *self.boots.entry(node(name)).or_default() += 1;
        self.follow_guest_resource(GUEST_RESOURCE);
    }

    /// Cuts the power of one of three nodes. The other two form a view.
    pub(super) fn lose(&mut self, name: &str) {
        self.power_off(name);
        self.join(&[&super::THREE.iter().copied().filter(|other| *other != name).collect::<Vec<_>>()]);
    }

    /// Starts the daemon of one of three nodes. All of them form a view.
    pub(super) fn rejoin(&mut self, name: &str) {
        self.boot(name);
        self.join(&[super::THREE]);
    }

    /// Starts the daemons of all three nodes, which form a view.
    pub(super) fn boot_all(&mut self) {
        super::THREE.iter().for_each(|name| self.boot(name));
        self.join(&[super::THREE]);
    }

    /// Kills the daemon and its invocations; its services continue to run.
    pub(super) fn kill_daemon(&mut self, name: &str) {
        self.nodes.remove(&node(name));
        self.reserved.remove(&node(name));
        self.invocations.retain(|running| running.node.as_str() != name);
        self.writing.remove(&node(name));
        self.questions.retain(|(requester, _)| requester.as_str() != name);
        self.close_connections(&node(name));
    }

    /// Installs a view for each group. Messages of earlier views that were not delivered are lost.
    pub(super) fn join(&mut self, groups: &[&[&str]]) {
        for group in groups {
            let members: BTreeMap<NodeId, Incarnation> =
                group.iter().map(|name| (node(name), self.incarnation(&node(name)).expect("a running node"))).collect();
            for part in &mut self.parts {
                part.members.retain(|name, _| !members.contains_key(name));
            }
            self.number += 1;
            let representative = members.keys().next().unwrap().clone();
            let ring = RingId { number: self.number, representative };
            self.parts.push(Part { ring: ring.clone(), members: members.clone(), seq: 0, unordered: VecDeque::new() });
            for name in members.keys() {
                self.miss_silent(name, &members);
                let (came_along, is_reserved) = ([name.clone()].into(), !self.unreserved.contains(name));
                let view = View { ring: ring.clone(), members: members.clone(), came_along, is_reserved };
                self.step(name, Input::View(view));
            }
        }
        self.parts.retain(|part| !part.members.is_empty());
    }

    /// Like [`Cluster::join`] with one group, and the ring number of a merge.
    pub(super) fn merge(&mut self, names: &[&str]) {
        self.number += membership::MERGE_STEP - 1;
        self.join(&[names]);
    }

    /// Installs a view for each node alone. All views have the same number, as after the failure of a network.
    pub(super) fn split_with_one_number(&mut self, names: &[&str]) {
        let number = self.number;
        for name in names {
            self.number = number;
            self.join(&[&[name]]);
        }
    }

    /// Reports the members that a node loses as silent, unless only their daemons have ended.
    fn miss_silent(&mut self, name: &NodeId, members: &BTreeMap<NodeId, Incarnation>) {
        let before = self.nodes.get(name).and_then(|node| node.view());
        let gone = before.into_iter().flat_map(|view| view.members.keys());
        let gone = gone.filter(|other| !members.contains_key(*other) && !self.ended.contains(*other));
        let silent: Vec<NodeId> = gone.cloned().collect();
        if !silent.is_empty() {
            self.step(name, Input::Notice(Notice::TokenLost { silent, since: Duration::from_secs(1) }));
        }
    }

    fn incarnation(&self, name: &NodeId) -> Option<Incarnation> {
        self.nodes.get(name)?;
        self.parts.iter().rev().find_map(|part| part.members.get(name).copied())
    }

    pub(super) fn step(&mut self, name: &NodeId, input: Input) {
        let Some(machine) = self.nodes.get_mut(name) else { return };
        if self.recorded.as_ref() == Some(name) && matches!(input, Input::View(_) | Input::Delivered(_)) {
            self.record.push(input.clone());
        }
        let ahead = self.clocks_ahead.get(name).copied().unwrap_or_default();
        let effects = machine.step(Moment { wall_ms: self.now.wall_ms + ahead, ..self.now }, input);
        // Other effects can cause further steps, whose messages must not overtake these.
        let (messages, others): (Vec<_>, _) = effects.into_iter().partition(|it| matches!(it, Effect::Multicast(_)));
        messages.into_iter().chain(others).for_each(|effect| self.carry_out(name, effect));
        while !self.plans_late && self.think() {}
    }

    /// Processes the oldest request to a scheduler. Returns `false` if there is none.
    pub(super) fn think(&mut self) -> bool {
        let Some((name, question)) = self.questions.pop_front() else { return false };
        self.step(&name, Input::Answered(Box::new(question.process())));
        true
    }

    fn carry_out(&mut self, name: &NodeId, effect: Effect) {
        match effect {
            Effect::GuestCredential(_) | Effect::Keys(..) | Effect::Log(_) | Effect::Introduce { .. } => {}
            Effect::Dismissals(dismissals) => drop(self.dismissals.insert(name.clone(), dismissals)),
            Effect::Multicast(bytes) => {
                if let Some(part) = self.parts.iter_mut().rev().find(|part| part.members.contains_key(name)) {
                    part.unordered.push_back((name.clone(), bytes));
                }
            }
            // The test cluster has no ring that could use the file.
            Effect::Reconfigure { keeps_reservation: true, .. } => {}
            Effect::Reconfigure { config, .. } => {
                let ready = self.reserved.remove(name).is_some_and(|reserved| reserved == config);
                self.rings.insert(name.clone(), (config, ready));
            }
            Effect::Reserve(config) => match self.unable.get(name).cloned() {
                Some(None) => {}
                Some(Some(why)) => self.step(name, Input::Reserved(Err(why))),
                None => {
                    self.reserved.insert(name.clone(), config);
                    self.step(name, Input::Reserved(Ok(())));
                }
            },
            Effect::Ask(_) if self.hanging.contains("scheduler") => {}
            Effect::Ask(question) => self.questions.push_back((name.clone(), *question)),
            Effect::Leave => self.step(name, Input::Left),
            Effect::ToRemote { node, message } => self.remote.send_to_remote(name, &node, *message),
            Effect::Start { key, invocation } if invocation.stdin.as_deref() == Some("action=metadata\n") => {
                let (stdout, elapsed) = (self.metadata.to_owned(), Duration::ZERO);
                let finished = InvocationResult { exit: Exit::Code(0), stdout, stderr: String::new(), elapsed };
                self.step(name, Input::InvocationDone { key, finished });
            }
            Effect::Start { key: InvocationKey::Metadata(_), .. } if self.hanging.contains("meta-data") => {}
            Effect::Start { key: key @ InvocationKey::Metadata(_), .. } => {
                let (stdout, elapsed) = (self.agents_metadata.to_owned(), Duration::ZERO);
                let finished = InvocationResult { exit: Exit::Code(0), stdout, stderr: String::new(), elapsed };
                self.step(name, Input::InvocationDone { key, finished });
            }
            Effect::Start { key: key @ InvocationKey::Alert(_), invocation } => {
                let fails = invocation.env["CRM_alert_recipient"] == "broken";
                self.alerts.push((name.clone(), invocation.env));
                let (exit, elapsed) = (Exit::Code(fails.into()), Duration::ZERO);
                let finished = InvocationResult { exit, stdout: String::new(), stderr: String::new(), elapsed };
                self.step(name, Input::InvocationDone { key, finished });
            }
            Effect::Start { key: InvocationKey::Reboot, .. } if self.hanging.contains("upgrade") => {}
            Effect::Start { key: key @ InvocationKey::Reboot, invocation } => {
                let fails = self.failing.iter().any(|what| invocation.args[1].starts_with(what));
                let (stdout, stderr, elapsed) = (String::new(), String::new(), Duration::ZERO);
                let finished = InvocationResult { exit: Exit::Code(i32::from(fails)), stdout, stderr, elapsed };
                self.step(name, Input::InvocationDone { key, finished });
            }
            Effect::Start { key, invocation } => {
                if let Some(job) = invocation.env.get("PACELINE_JOB") {
                    self.record_job_run(name, &JobId::new(job).unwrap());
                }
                self.invocations.push(Running { node: name.clone(), key, invocation, started: self.now.at });
            }
            Effect::Do { task, .. } => panic!("every service in these tests has an agent: {task:?}"),
            Effect::Terminate(..) if self.hanging.contains("SIGTERM") => {}
            Effect::Kill(key) | Effect::Terminate(key, _) => {
                if let Some(place) =
                    self.invocations.iter().position(|invocation| invocation.node == *name && invocation.key == key)
                {
                    let running = self.invocations.remove(place);
                    self.finish(running, Exit::Cancelled, "");
                }
            }
            Effect::RecordServices(_) => {}
            Effect::Summarize(client, source) => self.replies.push((name.clone(), client, source.to_response())),
            Effect::Remember(known) => {
                self.remembered.insert(name.clone(), *known);
            }
            Effect::Store(durable) => {
                self.writing.insert(name.clone(), durable);
            }
            Effect::Reply { client: ClientId(FIRST_WAITER..), response } => {
                if matches!(response, ControlResponse::Done { .. }) {
                    self.expect_nothing_left(name);
                }
            }
            Effect::Reply { client, response } => self.replies.push((name.clone(), client, response)),
            Effect::Event(event) => self.events.push((name.clone(), event)),
            Effect::KeepAudit(_) => {}
            Effect::KeepDecision(_, input) => self.decided = Some(input),
            Effect::Query(task) => {
                let own = self.events.iter().filter(|(node, _)| node == name);
                let reply = task.reply(Ok(match &task.query {
                    Query::Incidents(missed) => {
                        QueryReply::Incidents(IncidentReply::new(missed, own.map(|(_, event)| event.clone())))
                    }
                    _ => QueryReply::Log(Default::default()),
                }));
                if !self.unable.contains_key(name) {
                    self.step(name, Input::QueryRead(reply));
                }
            }
            Effect::CheckHost(id, needs, _) => {
                let devices = needs.devices.iter().map(|(device, target)| format!("{} for {target}", device.name));
                let report = HostReport { devices: devices.collect(), ..HostReport::default() };
                if !self.unable.contains_key(name) {
                    self.step(name, Input::HostChecked(id, report));
                }
            }
            Effect::CheckProgram => self.step(name, Input::ProgramChecked(Ok(()))),
            Effect::Reboot => {
                self.rebooting.insert(name.clone());
                self.step(name, Input::Shutdown);
            }
            Effect::Stop { reason, kind } => {
                let is_failure = kind == StopKind::Failed;
                self.stops.insert(name.clone(), if is_failure { format!("failed: {reason}") } else { reason });
                self.kill_daemon(name.as_str());
            }
            Effect::Reset { reason } => {
                self.stops.insert(name.clone(), format!("reset: {reason}"));
                self.power_off(name.as_str());
            }
        }
    }

    /// Records the start of a job: the only one for its scheduled time, while the job runs nowhere else.
    fn record_job_run(&mut self, name: &NodeId, job: &JobId) {
        let run = self.nodes[name].cib().jobs().current_run(job).expect("only a recorded run starts").clone();
        let is_same = |known: &&JobRun| run.due_ms.is_some() && known.due_ms == run.due_ms;
        let former = self.job_runs.iter().find(is_same);
        assert!(former.is_none(), "two runs for one time: {former:?}, {run:?}\n{}", self.last_events(40));
        let other = self.invocations.iter().find(|running| running.invocation.env.contains_key("PACELINE_JOB"));
        assert!(other.is_none(), "{job} runs twice: {other:?}, {run:?}\n{}", self.last_events(40));
        self.job_runs.push(run);
    }

    pub(super) fn finish(&mut self, running: Running, exit: Exit, words: &str) {
        let finished = InvocationResult {
            exit,
            stdout: String::new(),
            stderr: words.to_owned(),
            elapsed: Duration::from_millis(5),
        };
        match running.key {
            InvocationKey::Executor(id) if self.remote.is_on(&running.node) => {
                self.step_remote(&running.node, RemoteInput::InvocationDone(id, finished));
            }
            key => self.step(&running.node, Input::InvocationDone { key, finished }),
        }
    }

    /// Delivers the next message of every partition to all its members. Returns `false` if there was none.
    pub(super) fn deliver(&mut self) -> bool {
        self.deliver_to(&|_| true)
    }

    /// Delivers the next message of every partition to some members only; the others never receive it in this view.
    pub(super) fn deliver_to(&mut self, hears: &dyn Fn(&NodeId) -> bool) -> bool {
        let mut any = false;
        for place in 0..self.parts.len() {
            let Some((from, payload)) = self.parts[place].unordered.pop_front() else { continue };
            any = true;
            self.parts[place].seq += 1;
            let part = &self.parts[place];
            let (ring, seq) = (part.ring.clone(), part.seq);
            let Some(incarnation) = part.members.get(&from).copied() else { continue };
            let members: Vec<NodeId> = part.members.keys().cloned().collect();
            for member in members.iter().filter(|member| hears(member)) {
                let configuration = Configuration::Regular;
                let payload = payload.clone();
                let (ring, from) = (ring.clone(), from.clone());
                let delivery = Delivery { ring, seq, from, incarnation, configuration, payload };
                self.step(member, Input::Delivered(delivery));
            }
        }
        any
    }

    /// Finishes the writes in progress. Returns `false` if there were none.
    pub(super) fn write(&mut self) -> bool {
        let ready: Vec<NodeId> = self.writing.keys().filter(|name| !self.slow_disks.contains(*name)).cloned().collect();
        for name in &ready {
            let durable = self.writing.remove(name).unwrap();
            let generation: Generation = durable.generation;
            self.disks.insert(name.clone(), durable);
            self.step(name, Input::Stored(generation));
        }
        !ready.is_empty()
    }

    /// Finishes the oldest invocation that does not hang. Returns `false` if there is none.
    pub(super) fn work(&mut self) -> bool {
        self.work_on(|_| 0)
    }

    /// Finishes a random invocation that does not hang.
    pub(super) fn work_any(&mut self, random: &mut fastrand::Rng) -> bool {
        self.work_on(|number| random.usize(..number))
    }

    fn work_on(&mut self, mut choose: impl FnMut(usize) -> usize) -> bool {
        let hangs = |running: &Running, hanging: &BTreeSet<String>| {
            let what = called(&running.invocation).map_or("fence".into(), |(action, name)| format!("{action} {name}"));
            hanging.contains(&what) || hanging.contains(&format!("{what} on {}", running.node))
        };
        let able = self.invocations.iter().enumerate().filter(|(_, running)| !hangs(running, &self.hanging));
        let able: Vec<usize> = able.map(|(place, _)| place).collect();
        if able.is_empty() {
            return false;
        }
        let running = self.invocations.remove(able[choose(able.len())]);
        match called(&running.invocation) {
            Some((action, name)) => self.serve(running, &action, &name),
            None => self.fence(running),
        }
        true
    }

    /// Runs an agent. The service `in-box` ends with `box`, and `many-promoted` may be promoted several times. A
    /// start with the parameter `ip = 0` fails. With `file`, only the same agent and file find the service.
    /// The program of `*on-disk` exists only where `*fs` runs.
    fn serve(&mut self, running: Running, action: &str, name: &str) {
        let env = &running.invocation.env;
        let file = env.get("OCF_RESKEY_file").map(|it| format!("{}--{}{it}", family(name), env["OCF_RESOURCE_TYPE"]));
        let real = file.or(self.same.get(name).cloned()).unwrap_or_else(|| name.to_owned());
        let here = (running.node.clone(), real.clone());
        self.arrived.take_if(|it| *it == here);
        let whats = [format!("{action} {name}"), format!("{action} {name} on {}", running.node)];
        self.calls.extend(whats.clone().map(|what| (what, env.clone())));
        let by_file = format!("{action} {real}");
        let fails = whats.iter().any(|what| self.failing.contains(what))
            || env.contains_key("OCF_RESKEY_file") && self.failing.contains(&by_file)
            || action == "start" && running.invocation.env.get("OCF_RESKEY_ip").is_some_and(|ip| ip == "0");
        let is_disk = |(on, name): &(NodeId, String)| *on == running.node && name.ends_with("fs");
        let code = match action {
            _ if fails => 1,
            _ if self.answers.contains_key(&whats[0]) => self.answers[&whats[0]],
            _ if self.answers.contains_key(&whats[1]) => self.answers[&whats[1]],
            _ if env.contains_key("OCF_RESKEY_file") && self.answers.contains_key(&by_file) => self.answers[&by_file],
            _ if name.ends_with("on-disk") && !self.running.iter().any(is_disk) => 127,
            "start" => {
                self.running.insert(here);
                let is_same = |service: &str| family(service) == family(&real);
                let places: Vec<_> = self.running.iter().filter(|(_, service)| is_same(service)).collect();
                assert!(places.len() == 1 || cloned(name) || self.is_deceived, "{name} runs twice: {places:?}");
                0
            }
            "stop" => {
                assert!(!self.promoted.contains(&here), "{name} is stopped while it is promoted");
                self.running.retain(|(node, name)| *node != here.0 || *name != real && *name != format!("in-{real}"));
                0
            }
            "promote" => {
                assert!(self.running.contains(&here), "{name} is promoted but does not run");
                self.promoted.insert(here);
                let places: Vec<_> = self.promoted.iter().filter(|(_, service)| service == name).collect();
                assert!(places.len() == 1 || name == "many-promoted", "{name} is promoted twice: {places:?}");
                0
            }
            "demote" => {
                self.promoted.remove(&here);
                0
            }
            "migrate_to" => {
                let target = node(&running.invocation.env["OCF_RESKEY_CRM_meta_migrate_target"]);
                let fails =
                    self.migrations_may_fail && (self.powered_off.contains(&target) || !self.running.contains(&here));
                if !fails {
                    assert!(self.running.remove(&here), "{name} is migrated but does not run");
                    self.arrived = Some((target, real));
                    self.running.extend(self.arrived.clone());
                }
                i32::from(fails)
            }
            "migrate_from" => i32::from(!self.running.contains(&here)),
            "notify" => {
                let logged =
                    |name: &str| running.invocation.env.get(&format!("OCF_RESKEY_CRM_meta_notify_{name}")).cloned();
                let (when, about) = (logged("type").unwrap(), logged("operation").unwrap());
                let nodes = logged(&format!("{about}_uname")).unwrap_or_default();
                self.notified.push((format!("{when} {about} on {}", running.node), nodes));
                0
            }
            "run" => 0,
            "reload-agent" => i32::from(!self.running.contains(&here)),
            "check" if self.promoted.contains(&here) => 8,
            "check" if self.running.contains(&here) => 0,
            "check" => 7,
            other => panic!("unknown action {other}"),
        };
        self.follow_guest_resource(name);
        let has_ended =
            matches!(running.invocation.lasting, LeftoverPolicy::Proven(..)) && code == 7 && !is_delegated(name);
        let exit = if has_ended { Exit::Reported(Outcome::NotRunning, String::new()) } else { Exit::Code(code) };
        self.finish(running, exit, "");
    }

    /// Returns `true` while a fence agent is switching a node on.
    pub(super) fn gives_power(&self) -> bool {
        let words =
            |running: &Running| running.invocation.stdin.as_ref().is_some_and(|text| text.contains("action=on\n"));
        self.invocations.iter().any(words)
    }

    fn fence(&mut self, running: Running) {
        let stdin = running.invocation.stdin.clone().unwrap_or_default();
        self.last_fence_input.clone_from(&stdin);
        let target = stdin.lines().find_map(|line| line.strip_prefix("nodename=")).unwrap_or_default().to_owned();
        let acts = ["action=off", "action=reboot"].iter().any(|action| stdin.contains(action));
        if acts && self.fencing_fails > 0 {
            self.fencing_fails -= 1;
            self.finish(running, Exit::Code(1), "the power switch does not answer");
            return;
        }
        let value = |key: &str| stdin.lines().find_map(|line| line.strip_prefix(key)).unwrap_or_default();
        if [target.as_str(), value("plug=")].iter().any(|it| self.failing.contains(&format!("on {it}")))
            && stdin.contains("action=on\n")
        {
            self.finish(running, Exit::Code(1), "the port does not open");
            return;
        }
        let (action, is_foreign) = (value("action="), self.foreign_plugs.contains(value("plug=")));
        if acts || action == "on" {
            self.switched.push(format!("{action} {}", value("plug=")));
        }
        if acts && !is_foreign {
            self.power_off(&target);
            self.fenced.push(node(&target));
        }
        self.finish(running, Exit::Code(if is_foreign && action == "status" { 2 } else { 0 }), "");
    }

    /// Processes everything that needs no time to pass.
    pub(super) fn settle(&mut self) {
        self.connect_remote_nodes();
        for _ in 0..20_000 {
            if !(self.deliver() || self.pass_remote_message() || self.write() || self.work() || self.think()) {
                self.agree();
                return;
            }
        }
        panic!("the cluster does not settle: {:#?}", self.events.iter().rev().take(30).collect::<Vec<_>>());
    }

    /// Advances the time from deadline to deadline, and in between processes everything that needs no time.
    pub(super) fn pass(&mut self, time: Duration) {
        let end = self.now.at + time;
        self.settle();
        while self.now.at < end {
            let next = self.next_deadline().filter(|next| *next <= end).unwrap_or(end);
            self.advance(next.saturating_duration_since(self.now.at));
            self.settle();
        }
    }

    /// Like [`Cluster::pass`], but the ring loses a member within a second after it was fenced.
    pub(super) fn pass_with_losses(&mut self, time: Duration) {
        let mut members = self.nodes.values().filter_map(|node| node.member.view()).map(|it| it.members.len()).max();
        for _ in 0..time.as_secs() {
            self.pass(Duration::from_secs(1));
            if members.replace(self.nodes.len()) > Some(self.nodes.len()) {
                let names: Vec<NodeId> = self.nodes.keys().cloned().collect();
                self.join(&[&names.iter().map(NodeId::as_str).collect::<Vec<_>>()]);
            }
        }
    }

    fn next_deadline(&self) -> Option<Instant> {
        let invocations = self.invocations.iter().map(time_limit);
        self.nodes.values().filter_map(Node::deadline).chain(self.remote.deadline()).chain(invocations).min()
    }

    /// Advances the clock, wakes nodes whose deadline has passed, and kills invocations that timed out. Delivers
    /// nothing.
    pub(super) fn advance(&mut self, time: Duration) {
        self.now.at += time;
        self.now.wall_ms += u64::try_from(time.as_millis()).unwrap();
        let names: Vec<NodeId> = self.nodes.keys().cloned().collect();
        for name in names {
            if self.nodes.get(&name).and_then(Node::deadline).is_some_and(|deadline| deadline <= self.now.at) {
                self.step(&name, Input::Wake);
            }
        }
        self.wake_remote_nodes();
        while let Some(place) = self.invocations.iter().position(|running| time_limit(running) <= self.now.at) {
            let running = self.invocations.remove(place);
            self.finish(running, Exit::TimedOut, "");
        }
    }

    /// Requests a reply as soon as the cluster is idle. When it arrives, no work may be left.
    pub(super) fn wait_idle(&mut self, name: &str, number: u32) {
        let request = ControlRequest::WaitIdle { timeout_ms: 60_000 };
        self.step(&node(name), Input::Request { client: ClientId(FIRST_WAITER + u64::from(number)), request });
    }

    fn expect_nothing_left(&mut self, name: &NodeId) {
        self.has_reported_idle += 1;
        let Some(node) = self.nodes.get(name) else { return };
        let left =
            node.member.with_situation(self.now, |now| schedule(now).expect("a safe plan").graph).expect("a member");
        assert!(left.is_empty(), "{name} says idle: {left:#?}\n{}", self.last_events(40));
    }

    /// Lets one second pass, enough for everything that has begun.
    pub(super) fn run(&mut self) {
        self.pass(Duration::from_secs(1));
    }

    /// Checks that the members of a synchronised view hold equal CIBs.
    fn agree(&self) {
        for part in &self.parts {
            let members: Vec<&Node> = part.members.keys().filter_map(|name| self.nodes.get(name)).collect();
            let synced: Vec<&&Node> = members.iter().filter(|node| node.is_synced()).collect();
            for pair in synced.windows(2).filter(|_| part.unordered.is_empty()) {
                assert_eq!(pair[0].cib(), pair[1].cib(), "members of {} differ", part.ring);
                assert_eq!(pair[0].dc(), pair[1].dc());
            }
        }
    }

    /// Returns the incarnations of all nodes that are in a view, even if they have stopped.
    pub(super) fn incarnations(&self) -> BTreeMap<NodeId, Incarnation> {
        self.parts.iter().flat_map(|part| part.members.clone()).collect()
    }

    /// Installs a view of these incarnations, some of which may belong to nodes that do not respond.
    pub(super) fn join_incarnations(&mut self, incarnations: &BTreeMap<NodeId, Incarnation>) {
        self.number += 1;
        let ring = RingId { number: self.number, representative: incarnations.keys().next().unwrap().clone() };
        self.parts =
            vec![Part { ring: ring.clone(), members: incarnations.clone(), seq: 0, unordered: VecDeque::new() }];
        for name in incarnations.keys() {
            let view = View {
                ring: ring.clone(),
                members: incarnations.clone(),
                came_along: [name.clone()].into(),
                is_reserved: true,
            };
            self.step(name, Input::View(view));
        }
    }

    /// Installs a view in which the ring still delivers the messages of the old one.
    pub(super) fn join_keeping_words(&mut self, names: &[&str]) {
        let unordered: VecDeque<_> =
            self.parts.iter_mut().flat_map(|part| std::mem::take(&mut part.unordered)).collect();
        self.join(&[names]);
        let part = self.parts.last_mut().unwrap();
        let fresh = std::mem::replace(&mut part.unordered, unordered);
        part.unordered.extend(fresh);
    }

    /// Returns the message that is delivered next.
    pub(super) fn next_message(&self) -> Option<Bytes> {
        self.parts.iter().find_map(|part| part.unordered.front()).map(|(_, payload)| payload.clone())
    }

    /// Sends a message in the name of a node.
    pub(super) fn say(&mut self, name: &str, bytes: &[u8]) {
        self.carry_out(&node(name), Effect::Multicast(Bytes::copy_from_slice(bytes)));
    }

    pub(super) fn summary(&mut self, name: &str) -> api::summary::Summary {
        assert_eq!(self.nodes[name].find_outdated_cache(self.now), None);
        match self.ask(name, ControlRequest::Status) {
            ControlResponse::Summary(summary) => {
                super::risks::assert_wording_decides_nothing(&summary);
                *summary
            }
            other => panic!("{other:?}"),
        }
    }

    /// Returns what blocks a service and what helps, as shown by `paceline explain`.
    pub(super) fn explain(&mut self, service: &str) -> String {
        let ControlResponse::Situation { situation } = self.ask("alpha", ControlRequest::Situation) else {
            panic!("no situation")
        };
        let situation = serde_json::from_value(situation).unwrap();
        let explained = scheduler::explain::explain(&situation, service, None).unwrap();
        let blocks = explained.parts.into_iter().filter_map(|part| part.block);
        blocks.map(|block| format!("{block:?}")).collect()
    }

    /// Returns the last events, one line each.
    pub(super) fn last_events(&self, most: usize) -> String {
        let skip = self.events.len().saturating_sub(most);
        let line =
            |(who, event): &(NodeId, Event)| format!("{} {who}: {:?}: {}\n", event.wall_ms, event.kind, event.text);
        self.events.iter().skip(skip).map(line).collect()
    }

    /// Discards the messages of a node that were not delivered yet.
    pub(super) fn hold_back(&mut self, name: &str) {
        for part in &mut self.parts {
            part.unordered.retain(|(from, _)| from.as_str() != name);
        }
    }
}
