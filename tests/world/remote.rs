//! A remote node, with a service that prefers it. Its power, its daemon and its connections fail at random.
//!
//! Messages arrive in order, after a random time. When a connection breaks, those on their way are lost, and each side
//! notices it at another moment. The node is fenced by the power switch, by its watchdog, or as a guest.

mod fence;

pub(crate) use fence::RemoteFencing;

use crate::checks::{StopTarget, Violation};
use crate::clock::{FIRST_WALL_MS, MS, SECOND};
use crate::cluster::MACHINES;
use crate::event::WorldEvent;
use crate::services::{AgentCall, CallResult, EXIT_OFF, FENCE_AGENT, ServiceAction, draw_service_result, parameter};
use crate::trace::note;
use crate::world::World;
use config::NodeId;
use crm::node::{Input, RemoteEvent};
use crm::remote::{FromRemote, RemoteEffect, RemoteInput, RemoteNode, RemoteOptions, RemoteSession, ToRemote};
use crm::shell::Moment;
use fastrand::Rng;
use fence::MACHINE;
use fencing::watchdog::{AGENT, WatchdogKeeper};
use membership::{Incarnation, Release};
use resource_agents::{ExecutorOptions, Exit, Invocation, InvocationId, InvocationResult};
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::Duration;

/// Name of the remote node.
pub(crate) const NAME: &str = "far";

/// Name of the service that prefers the remote node.
const SERVICE: &str = "edge";

/// Number of the remote node among the hosts of the service. The members have the lower ones.
const HOST: usize = MACHINES.len();

/// Time after which a side notices that a connection is silent.
const SILENCE: u64 = SECOND;

/// Returns the configuration of the remote node and its service. `others` are the resources that never run there.
pub(crate) fn remote_config(fencing: RemoteFencing, others: &[&str]) -> String {
    let never = |name: &&str| {
        format!("[[location]]\nresource = \"{name}\"\nnode = \"{NAME}\"\nscore = \"never\"\ndiscovery = \"never\"\n")
    };
    let (others, fencing): (String, _) = (others.iter().map(never).collect(), fencing.config());
    format!(
        "[nodes.{NAME}]\naddresses = [\"10.0.9.9\"]\nrole = \"remote\"\n{fencing}[resources.{SERVICE}]\nstart = \"svc start \
         {SERVICE}\"\nstop = \"svc stop {SERVICE}\"\ncheck = \"svc check {SERVICE}\"\nmonitor = \"2s\"\nprefer = {{ \
         {NAME} = 100 }}\n{others}"
    )
}

/// Call of an agent that concerns the remote node or its service.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RemoteCall {
    /// Action on the service.
    Service(ServiceAction),
    /// Fence agent: switch the remote node off, and on again if `true`.
    Off(bool),
    /// Fence agent: switch the remote node on, or report whether it is on.
    On,
    Status,
    /// Action on the resource that runs the remote node as a guest.
    Machine(ServiceAction),
    /// Watchdog agent: a check, or the wait for the reset if `true`.
    Watchdog(bool),
}

impl RemoteCall {
    /// Parses an invocation. Returns `None` if it concerns neither the remote node nor its service.
    pub(crate) fn from_invocation(invocation: &Invocation) -> Option<RemoteCall> {
        if invocation.program.file_name()?.to_str()? == FENCE_AGENT {
            return match (parameter(invocation, "plug")?, parameter(invocation, "action")?) {
                (NAME, "off") => Some(RemoteCall::Off(false)),
                (NAME, "reboot") => Some(RemoteCall::Off(true)),
                (NAME, "on") => Some(RemoteCall::On),
                (NAME, "status") => Some(RemoteCall::Status),
                _ => None,
            };
        }
        if invocation.args == ["fence-agent", AGENT] {
            let is_meant = parameter(invocation, "nodename")? == NAME;
            let action = parameter(invocation, "action").filter(|action| is_meant && *action != "metadata")?;
            return Some(RemoteCall::Watchdog(action == "off"));
        }
        match invocation.args.last()?.split_whitespace().collect::<Vec<_>>()[..] {
            ["svc", "start", SERVICE] => Some(RemoteCall::Service(ServiceAction::Start)),
            ["svc", "stop", SERVICE] => Some(RemoteCall::Service(ServiceAction::Stop)),
            ["svc", "check", SERVICE] => Some(RemoteCall::Service(ServiceAction::Check)),
            ["svc", "start", MACHINE] => Some(RemoteCall::Machine(ServiceAction::Start)),
            ["svc", "stop", MACHINE] => Some(RemoteCall::Machine(ServiceAction::Stop)),
            ["svc", "check", MACHINE] => Some(RemoteCall::Machine(ServiceAction::Check)),
            _ => None,
        }
    }

    /// Returns the service whose failed stop justifies fencing, and whether this is a stop.
    pub(crate) fn stop_target(self) -> Option<(StopTarget, bool)> {
        match self {
            RemoteCall::Service(verb @ (ServiceAction::Stop | ServiceAction::Check)) => {
                Some((StopTarget::Remote, verb == ServiceAction::Stop))
            }
            RemoteCall::Machine(verb @ (ServiceAction::Stop | ServiceAction::Check)) => {
                Some((StopTarget::RemoteMachine, verb == ServiceAction::Stop))
            }
            _ => None,
        }
    }
}

/// Event of the remote node. Those of daemons and connections that have ended are ignored.
#[derive(Debug)]
pub(crate) enum RemoteWorldEvent {
    PowerOn {
        boots: u64,
    },
    DaemonStarts {
        boots: u64,
    },
    /// The daemon connects to the members that it is not connected to.
    Connect {
        run_id: u64,
    },
    ToMember {
        connection: u64,
        message: Box<FromRemote>,
    },
    ToRemote {
        connection: u64,
        message: Box<ToRemote>,
    },
    /// A side notices the end of a connection.
    MemberNotices {
        connection: u64,
        member: usize,
        is_silent: bool,
    },
    RemoteNotices {
        connection: u64,
        member: usize,
    },
    InvocationActs {
        run_id: u64,
        id: InvocationId,
    },
    InvocationEnds {
        run_id: u64,
        id: InvocationId,
    },
    Wake {
        run_id: u64,
    },
    WatchdogExpires,
    Fault,
    /// All paths work again.
    Heal,
}

/// Connection between the remote node and a member that works.
#[derive(Debug)]
struct Connection {
    member: usize,
    /// Daemon process of the member.
    run_id: u64,
    /// Arrival time of the last message to the member, and to the remote node.
    last: [u64; 2],
}

#[derive(Debug)]
struct RunningInvocation {
    call: AgentCall,
    exit: Exit,
    since: u64,
}

/// Daemon process of the remote node.
#[derive(Debug)]
struct RemoteDaemon {
    run_id: u64,
    node: RemoteNode,
    session: RemoteSession,
    invocations: BTreeMap<InvocationId, RunningInvocation>,
    /// Connections that the daemon considers open, by member.
    members: BTreeMap<usize, u64>,
    watchdog: WatchdogKeeper,
    /// Time of the earliest scheduled [`RemoteWorldEvent::Wake`].
    wake: Option<u64>,
}

/// The remote node and its service.
#[derive(Debug)]
pub(crate) struct RemoteHost {
    rng: Rng,
    pub(crate) fencing: RemoteFencing,
    /// Time at which the armed watchdog resets the node.
    watchdog: Option<u64>,
    /// Member that runs the node as a guest.
    machine: Option<usize>,
    power: bool,
    boots: u64,
    /// Last [`RemoteEffect::Remember`] since the boot.
    services: crm::remote::ServiceDefinitions,
    daemon: Option<RemoteDaemon>,
    connections: BTreeMap<u64, Connection>,
    /// Last connection of each member to the remote node.
    of_members: BTreeMap<usize, u64>,
    /// Members that the remote node cannot reach.
    cut: [bool; MACHINES.len()],
    /// Hosts on which the service runs.
    running: [bool; HOST + 1],
}

impl RemoteHost {
    /// Returns the remote node of a world. One in four ordinary worlds has one, or all with `always`.
    pub(crate) fn new(seed: u64, methods: &[RemoteFencing], ordinary: bool, always: bool) -> Option<RemoteHost> {
        let mut rng = Rng::with_seed(seed ^ 0x7265_6d6f_7465);
        let exists = ordinary && rng.u32(0..4) == 0 || always;
        let fencing = methods[rng.usize(..methods.len())];
        exists.then(|| RemoteHost {
            rng,
            fencing,
            watchdog: None,
            machine: None,
            power: fencing != RemoteFencing::Guest,
            boots: 1,
            services: BTreeMap::new(),
            daemon: None,
            connections: BTreeMap::new(),
            of_members: BTreeMap::new(),
            cut: [false; MACHINES.len()],
            running: [false; HOST + 1],
        })
    }
}

impl World {
    /// Schedules the first events of the remote node, if there is one.
    pub(crate) fn schedule_remote_node(&mut self) {
        let Some(host) = &mut self.remote else { return };
        let (start, fault) = (host.rng.u64(0..3 * SECOND), host.rng.u64(3 * SECOND..15 * SECOND));
        self.schedule_remote(start, RemoteWorldEvent::DaemonStarts { boots: 1 });
        self.schedule_remote(fault, RemoteWorldEvent::Fault);
    }

    fn schedule_remote(&mut self, delay: u64, event: RemoteWorldEvent) {
        self.clock.schedule_after(delay, WorldEvent::Remote(event));
    }

    fn trace_remote(&mut self, text: &str) {
        note!(self, None, "{NAME}: {text}");
    }

    pub(crate) fn handle_remote_event(&mut self, event: RemoteWorldEvent) {
        let Some(host) = &mut self.remote else { return };
        let runs = |run_id: u64| host.daemon.as_ref().is_some_and(|daemon| daemon.run_id == run_id);
        match event {
            RemoteWorldEvent::PowerOn { boots } if !host.power && host.boots == boots => {
                host.power = true;
                let boot = host.rng.u64(300 * MS..2_500 * MS);
                self.trace_remote("power on");
                self.schedule_remote(boot, RemoteWorldEvent::DaemonStarts { boots });
            }
            RemoteWorldEvent::DaemonStarts { boots } => self.start_remote_daemon(boots),
            RemoteWorldEvent::Connect { run_id } if runs(run_id) => self.connect_remote_node(run_id),
            RemoteWorldEvent::ToMember { connection, message } => {
                if let Some(Connection { member, run_id, .. }) = host.connections.get(&connection) {
                    let (at, run_id, node) = (*member, *run_id, NodeId::new(NAME).expect("a valid name"));
                    let input = Box::new(Input::Remote { node, event: RemoteEvent::Received(message) });
                    self.clock.schedule_after(0, WorldEvent::ToNode { at, run_id, input });
                }
            }
            RemoteWorldEvent::ToRemote { connection, message } => {
                let member = host.connections.get(&connection).map(|connection| connection.member);
                let known = host.daemon.as_ref().map(|daemon| &daemon.members);
                if let Some(member) = member.filter(|at| known.is_some_and(|it| it.get(at) == Some(&connection))) {
                    self.step_remote(RemoteInput::Received(self.machines[member].name.clone(), *message));
                }
            }
            RemoteWorldEvent::MemberNotices { connection, member, is_silent } => {
                if host.of_members.get(&member) == Some(&connection) {
                    host.of_members.remove(&member);
                    self.tell_member(member, RemoteEvent::Disconnected { is_silent });
                }
            }
            RemoteWorldEvent::RemoteNotices { connection, member } => {
                let Some(daemon) = &mut host.daemon else { return };
                if daemon.members.get(&member) == Some(&connection) {
                    daemon.members.remove(&member);
                    self.step_remote(RemoteInput::Disconnected(self.machines[member].name.clone()));
                }
            }
            RemoteWorldEvent::InvocationActs { run_id, id } if runs(run_id) => self.apply_remote_invocation(id),
            RemoteWorldEvent::InvocationEnds { run_id, id } if runs(run_id) => self.finish_remote_invocation(id),
            RemoteWorldEvent::Wake { run_id } if runs(run_id) => {
                host.daemon.iter_mut().for_each(|daemon| daemon.wake = None);
                self.step_remote(RemoteInput::Wake);
            }
            RemoteWorldEvent::WatchdogExpires => self.expire_remote_watchdog(),
            RemoteWorldEvent::Fault => self.cause_remote_fault(),
            RemoteWorldEvent::Heal => host.cut = [false; MACHINES.len()],
            RemoteWorldEvent::PowerOn { .. }
            | RemoteWorldEvent::Connect { .. }
            | RemoteWorldEvent::InvocationActs { .. }
            | RemoteWorldEvent::InvocationEnds { .. }
            | RemoteWorldEvent::Wake { .. } => {}
        }
    }

    fn start_remote_daemon(&mut self, boots: u64) {
        let run_id = self.next_id();
        let Some(host) = self.remote.as_mut().filter(|it| it.power && it.boots == boots && it.daemon.is_none()) else {
            return;
        };
        let executor = ExecutorOptions { ocf_root: PathBuf::from("/usr/lib/ocf"), parallel_invocations: 4 };
        let me = NodeId::new(NAME).expect("a valid name");
        host.daemon = Some(RemoteDaemon {
            run_id,
            node: RemoteNode::new(RemoteOptions {
                me,
                executor,
                seed: host.rng.u64(..),
                services: host.services.clone(),
            }),
            session: RemoteSession {
                incarnation: Incarnation(host.rng.u64(..)),
                boot: boots.to_string(),
                release: Release::current(),
            },
            invocations: BTreeMap::new(),
            members: BTreeMap::new(),
            watchdog: WatchdogKeeper::default(),
            wake: None,
        });
        self.trace_remote("daemon starts");
        self.connect_remote_node(run_id);
    }

    /// Connects to all members that the daemon can reach, and schedules the next attempt.
    fn connect_remote_node(&mut self, run_id: u64) {
        for at in 0..self.machines.len() {
            let id = self.next_id();
            let Some(host) = &mut self.remote else { return };
            let machine = &self.machines[at];
            let (Some(ours), Some(theirs)) = (&mut host.daemon, &machine.daemon) else { continue };
            let is_known = theirs.node.cib().config.nodes.contains_key(NAME);
            if host.cut[at] || machine.paused.is_some() || ours.members.contains_key(&at) || !is_known {
                continue;
            }
            ours.members.insert(at, id);
            host.connections.insert(id, Connection { member: at, run_id: theirs.run_id, last: [0; 2] });
            host.of_members.insert(at, id);
            let session = ours.session.clone();
            let name = machine.name.clone();
            self.tell_member(at, RemoteEvent::Connected(session));
            self.step_remote(RemoteInput::Connected(name));
        }
        let Some(host) = &mut self.remote else { return };
        let again = host.rng.u64(100 * MS..SECOND);
        self.schedule_remote(again, RemoteWorldEvent::Connect { run_id });
    }

    /// Passes an event of a connection to the member, unless its daemon has ended.
    fn tell_member(&mut self, at: usize, event: RemoteEvent) {
        let Some(daemon) = &self.machines[at].daemon else { return };
        let (run_id, node) = (daemon.run_id, NodeId::new(NAME).expect("a valid name"));
        let input = Box::new(Input::Remote { node, event });
        self.clock.schedule_after(0, WorldEvent::ToNode { at, run_id, input });
    }

    /// Breaks the connections to one member, or all of them.
    pub(crate) fn break_remote_connections(&mut self, only: Option<usize>, is_silent: bool) {
        let silence = if self.planned.is_some() { crate::planned::TOKEN } else { SILENCE };
        let Some(host) = &mut self.remote else { return };
        let broken = host.connections.iter().filter(|(_, it)| only.is_none_or(|only| only == it.member));
        let broken: Vec<(u64, usize)> = broken.map(|(id, it)| (*id, it.member)).collect();
        for (connection, member) in broken {
            let Some(host) = &mut self.remote else { return };
            host.connections.remove(&connection);
            let mut delay = || if is_silent { silence + host.rng.u64(0..300 * MS) } else { host.rng.u64(MS..30 * MS) };
            let (theirs, ours) = (delay(), delay());
            self.schedule_remote(theirs, RemoteWorldEvent::MemberNotices { connection, member, is_silent });
            self.schedule_remote(ours, RemoteWorldEvent::RemoteNotices { connection, member });
        }
    }

    /// Sends a message of a member to the remote node.
    pub(crate) fn send_to_remote(&mut self, at: usize, message: Box<ToRemote>) {
        let now = self.clock.now();
        let Some(host) = &mut self.remote else { return };
        let Some(&id) = host.of_members.get(&at) else { return };
        let delay = host.rng.u64(100..20 * MS);
        let Some(connection) = host.connections.get_mut(&id) else { return };
        connection.last[1] = connection.last[1].max(now + delay);
        let event = RemoteWorldEvent::ToRemote { connection: id, message };
        self.clock.schedule(connection.last[1], WorldEvent::Remote(event));
    }

    fn step_remote(&mut self, input: RemoteInput) {
        let now = Moment { at: self.clock.instant(), wall_ms: FIRST_WALL_MS + self.clock.now() / MS };
        let Some(daemon) = self.remote.as_mut().and_then(|host| host.daemon.as_mut()) else { return };
        self.steps += 1;
        let effects = daemon.node.step(now, input);
        for effect in effects {
            self.apply_remote_effect(effect);
        }
        self.update_remote_watchdog();
        let Some(daemon) = self.remote.as_mut().and_then(|host| host.daemon.as_mut()) else { return };
        let deadline = daemon.node.deadline().into_iter().chain(daemon.watchdog.deadline()).min();
        let wake = deadline.map(|deadline| self.clock.to_virtual(deadline).max(self.clock.now()));
        if let Some(wake) = wake.filter(|wake| daemon.wake.is_none_or(|planned| planned > *wake)) {
            daemon.wake = Some(wake);
            self.clock.schedule(wake, WorldEvent::Remote(RemoteWorldEvent::Wake { run_id: daemon.run_id }));
        }
    }

    fn apply_remote_effect(&mut self, effect: RemoteEffect) {
        let now = self.clock.now();
        let Some(host) = &mut self.remote else { return };
        let Some(daemon) = &mut host.daemon else { return };
        match effect {
            RemoteEffect::Send(member, message) => {
                let at = self.machines.iter().position(|machine| machine.name == member);
                let Some(&id) = at.and_then(|at| daemon.members.get(&at)) else { return };
                let delay = host.rng.u64(100..20 * MS);
                let Some(connection) = host.connections.get_mut(&id) else { return };
                connection.last[0] = connection.last[0].max(now + delay);
                let event = RemoteWorldEvent::ToMember { connection: id, message: Box::new(message) };
                self.clock.schedule(connection.last[0], WorldEvent::Remote(event));
            }
            RemoteEffect::Start(id, invocation) => self.start_remote_invocation(id, &invocation),
            RemoteEffect::Terminate(id, _) if self.planned.is_some() => {
                self.terminate_planned_job();
                self.apply_remote_effect(RemoteEffect::Kill(id));
            }
            RemoteEffect::Kill(id) | RemoteEffect::Terminate(id, _) => {
                let (run_id, soon) = (daemon.run_id, host.rng.u64(MS..20 * MS));
                if let Some(running) = daemon.invocations.get_mut(&id) {
                    running.exit = Exit::Cancelled;
                    self.schedule_remote(soon, RemoteWorldEvent::InvocationEnds { run_id, id });
                }
            }
            RemoteEffect::Stop(reason, _) => {
                self.trace_remote(&format!("stops: {reason}"));
                self.end_remote_daemon(false);
                let reboots = self.rebooting.remove(&HOST);
                self.end_planned_daemon(HOST, false, reboots);
                if reboots {
                    self.power_off_remote_node();
                    return self.power_on_remote_node(4 * SECOND);
                }
                self.restart_remote_daemon(10 * SECOND);
            }
            RemoteEffect::CheckProgram => self.step_remote(RemoteInput::ProgramChecked(Ok(()))),
            RemoteEffect::Reboot => {
                self.rebooting.extend(self.is_calm().then_some(HOST));
                self.step_remote(RemoteInput::Shutdown);
            }
            RemoteEffect::Remember(services) => host.services = services,
            RemoteEffect::Disarm => host.watchdog = None,
            // The operators of these worlds add no watchdog.
            RemoteEffect::CheckWatchdog(..) | RemoteEffect::Log(_) | RemoteEffect::Query(_) => {}
            // No resource of these worlds is without an agent, and no client is on the remote node.
            RemoteEffect::Do(..) | RemoteEffect::Reply(..) | RemoteEffect::File(_) | RemoteEffect::Secrets(_) => {}
        }
    }

    fn start_remote_invocation(&mut self, id: InvocationId, invocation: &Invocation) {
        let planned = self.begin_planned_call(HOST, invocation);
        let Some(RemoteHost { daemon: Some(daemon), rng, .. }) = &mut self.remote else { return };
        let (call, CallResult { acts, ends, exit }) = match (planned, RemoteCall::from_invocation(invocation)) {
            (Some((call, result)), _) => (AgentCall::Planned(call), result),
            (_, Some(call @ RemoteCall::Service(verb))) => {
                (AgentCall::Remote(call), draw_service_result(rng, verb, self.manners, invocation.timeout))
            }
            _ => {
                let text = format!("{NAME} runs an unexpected invocation: {invocation:?}");
                return self.record_violation(Err(Violation::new("world", text)));
            }
        };
        let run_id = daemon.run_id;
        daemon.invocations.insert(id, RunningInvocation { call, exit: exit.clone(), since: self.clock.now() });
        self.trace_remote(&format!("{call:?} begins, ends in {ends} us: {exit:?}"));
        if let Some(acts) = acts {
            self.schedule_remote(acts, RemoteWorldEvent::InvocationActs { run_id, id });
        }
        self.schedule_remote(ends, RemoteWorldEvent::InvocationEnds { run_id, id });
    }

    fn apply_remote_invocation(&mut self, id: InvocationId) {
        let running = self.remote.as_ref().and_then(|host| host.daemon.as_ref()?.invocations.get(&id));
        let call = running.filter(|running| running.exit != Exit::Cancelled).map(|running| running.call);
        if let Some(AgentCall::Remote(RemoteCall::Service(verb))) = call {
            self.change_remote_service(HOST, verb);
        }
    }

    fn finish_remote_invocation(&mut self, id: InvocationId) {
        let now = self.clock.now();
        let Some(host) = &mut self.remote else { return };
        let running = host.daemon.as_mut().and_then(|daemon| daemon.invocations.remove(&id));
        let Some(RunningInvocation { call, exit, since }) = running else { return };
        let run_id = host.daemon.as_ref().map_or(0, |daemon| daemon.run_id);
        let exit = match call {
            AgentCall::Planned(call) => self.finish_planned_call(call, exit),
            AgentCall::Remote(call) if exit == Exit::Code(0) => self.remote_call_exit(HOST, call),
            _ => exit,
        };
        let exit = self.record_stop_result(run_id, call, exit);
        self.trace_remote(&format!("{call:?} ends: {exit:?}"));
        let elapsed = Duration::from_micros(now - since);
        let finished = InvocationResult { exit, stdout: String::new(), stderr: String::new(), elapsed };
        self.step_remote(RemoteInput::InvocationDone(id, finished));
    }

    /// Starts or stops the service on a host, and checks that it runs only once.
    fn change_remote_service(&mut self, host: usize, verb: ServiceAction) {
        let Some(remote) = &mut self.remote else { return };
        match verb {
            ServiceAction::Start => remote.running[host] = true,
            ServiceAction::Stop => remote.running[host] = false,
            ServiceAction::Check => return,
        }
        let hosts = (0..=HOST).filter(|at| remote.running[*at]);
        let hosts: Vec<&str> = hosts.map(|at| MACHINES.get(at).copied().unwrap_or(NAME)).collect();
        self.trace_remote(&format!("{SERVICE} runs on {hosts:?}"));
        if hosts.len() > 1 {
            let text = format!("{SERVICE} runs on {}", hosts.join(" and "));
            self.record_violation(Err(Violation::new("one_active_instance", text)));
        }
    }

    /// Stops the service and the guest on a member that lost its power.
    pub(crate) fn lose_remote_service(&mut self, at: usize) {
        if let Some(host) = &mut self.remote {
            host.running[at] = false;
        }
        self.change_remote_machine(at, ServiceAction::Stop);
    }

    /// Applies the effect of a member's call that concerns the remote node or its service.
    pub(crate) fn apply_remote_call(&mut self, at: usize, call: RemoteCall) {
        match call {
            RemoteCall::Service(verb) if self.machines[at].power => self.change_remote_service(at, verb),
            RemoteCall::Off(is_reboot) => {
                self.trace_remote("is fenced");
                self.fenced += 1;
                self.power_off_remote_node();
                // Without a reboot, an operator switches it on later.
                self.power_on_remote_node(if is_reboot { 4 * SECOND } else { 20 * SECOND });
            }
            RemoteCall::On => self.power_on_remote_node(4 * SECOND),
            RemoteCall::Machine(verb) if self.machines[at].power => self.change_remote_machine(at, verb),
            RemoteCall::Service(_) | RemoteCall::Status | RemoteCall::Machine(_) | RemoteCall::Watchdog(_) => {}
        }
    }

    /// Returns the exit code of a member's call that did not fail.
    pub(crate) fn remote_call_exit(&self, at: usize, call: RemoteCall) -> Exit {
        let host = self.remote.as_ref();
        Exit::Code(match call {
            RemoteCall::Service(ServiceAction::Check) if !host.is_some_and(|host| host.running[at]) => 7,
            RemoteCall::Machine(ServiceAction::Check) if host.is_none_or(|host| host.machine != Some(at)) => 7,
            RemoteCall::Status if !host.is_some_and(|host| host.power) => EXIT_OFF,
            _ => 0,
        })
    }

    pub(crate) fn power_off_remote_node(&mut self) {
        self.lose_planned_services(HOST);
        self.end_remote_daemon(true);
        if let Some(host) = &mut self.remote {
            (host.power, host.watchdog, host.machine) = (false, None, None);
            host.boots += 1;
            host.services.clear();
            host.running[HOST] = false;
        }
    }

    /// Switches the remote node on within this time, unless it is a guest that no member runs.
    pub(crate) fn power_on_remote_node(&mut self, within: u64) {
        let Some(host) = self.remote.as_mut().filter(|it| it.fencing != RemoteFencing::Guest || it.machine.is_some())
        else {
            return;
        };
        let (boots, later) = (host.boots, host.rng.u64(within / 8..within));
        self.schedule_remote(later, RemoteWorldEvent::PowerOn { boots });
    }

    fn end_remote_daemon(&mut self, is_silent: bool) {
        if let Some(host) = &mut self.remote {
            host.daemon = None;
        }
        self.break_remote_connections(None, is_silent);
    }

    fn restart_remote_daemon(&mut self, within: u64) {
        let Some(host) = &mut self.remote else { return };
        let (boots, later) = (host.boots, host.rng.u64(50 * MS..within));
        self.schedule_remote(later, RemoteWorldEvent::DaemonStarts { boots });
    }

    fn cause_remote_fault(&mut self) {
        if self.settling.is_some() || self.is_calm() {
            return;
        }
        let Some(host) = &mut self.remote else { return };
        let next = host.rng.u64(SECOND..12 * SECOND);
        match host.rng.u32(0..7) {
            0 => {
                self.trace_remote("power fails");
                self.power_off_remote_node();
                self.power_on_remote_node(8 * SECOND);
            }
            1 | 2 => {
                self.trace_remote("daemon crashes");
                self.end_remote_daemon(false);
                self.restart_remote_daemon(3 * SECOND);
            }
            3 | 4 => {
                let cut = std::array::from_fn(|_| host.rng.bool());
                host.cut = cut;
                let end = host.rng.u64(SECOND / 2..8 * SECOND);
                self.trace_remote(&format!("paths are cut: {cut:?}"));
                for at in (0..MACHINES.len()).filter(|at| cut[*at]) {
                    self.break_remote_connections(Some(at), true);
                }
                self.schedule_remote(end, RemoteWorldEvent::Heal);
            }
            5 => {
                host.running[HOST] = false;
                self.trace_remote("the service dies");
            }
            _ => {
                self.trace_remote("is shut down");
                self.step_remote(RemoteInput::Shutdown);
            }
        }
        self.schedule_remote(next, RemoteWorldEvent::Fault);
    }

    /// Switches the remote node on, starts its daemon and repairs its connections, for the recovery.
    pub(crate) fn restore_remote_node(&mut self) {
        let Some(host) = &mut self.remote else { return };
        host.cut = [false; MACHINES.len()];
        match (host.power, host.daemon.is_some()) {
            (false, _) => self.power_on_remote_node(4 * SECOND),
            (true, false) => self.restart_remote_daemon(2 * SECOND),
            (true, true) => {}
        }
    }

    /// Returns the reasons why the remote node or its service is not healthy.
    pub(crate) fn remote_problems(&self) -> Vec<String> {
        let Some(host) = &self.remote else { return Vec::new() };
        let hosts = host.running.iter().filter(|running| **running).count();
        let mut problems = Vec::new();
        if hosts != 1 {
            problems.push(format!("{SERVICE} runs {hosts} times"));
        }
        if host.daemon.is_none() {
            problems.push(format!("{NAME} has no daemon"));
        }
        problems
    }
}
