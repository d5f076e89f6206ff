//! Remote nodes: their hosts and connections in the test cluster, and what happens to their services.

use super::THREE;
use super::cluster::{Cluster, Running, file, move_to, node, resource, service};
use crate::message::Message;
use crate::node::{Effect, Input, InvocationKey, RemoteEvent};
use crate::remote::{FromRemote, RemoteEffect, RemoteInput, RemoteNode, RemoteOptions, ServiceDefinitions, ToRemote};
use crate::shell::{ClientId, StopKind};
use api::control::{ControlRequest, ControlResponse};
use api::event::EventKind;
use api::image::{FoundImage, FoundImages};
use api::summary::NodeCondition;
use api::{Attribute, AttributeTarget, OverrideEdit};
use bytes::Bytes;
use cib::{CibChange, RemoteSession};
use config::{NodeId, OperationName, TargetRole};
use membership::{Incarnation, Release};
use resource_agents::{ExecutorOptions, Exit};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::{Duration, Instant};

/// Running daemon of a remote node.
struct RemoteHost {
    machine: RemoteNode,
    session: RemoteSession,
    /// Members that it is connected to.
    members: BTreeSet<NodeId>,
}

/// Message on its way.
enum Wire {
    ToRemote { from: NodeId, to: NodeId, message: ToRemote },
    ToMember { from: NodeId, to: NodeId, message: FromRemote },
}

/// Hosts of remote nodes, and their connections.
#[derive(Default)]
pub(super) struct RemoteHosts {
    /// All messages to remote nodes, as text.
    pub(super) sent: Vec<String>,
    hosts: BTreeMap<NodeId, RemoteHost>,
    wires: VecDeque<Wire>,
    /// Pairs of a remote node and a member that cannot reach each other.
    cut: BTreeSet<(NodeId, NodeId)>,
    starts: u64,
    /// Last [`RemoteEffect::Remember`] of each host since its boot.
    pub(super) remembered: BTreeMap<NodeId, ServiceDefinitions>,
    /// Last [`RemoteEffect::Secrets`] of each host.
    pub(super) secrets: BTreeMap<NodeId, config::SecretValues>,
    /// `true` while the resource of the [guest](super::guests) runs.
    pub(super) is_guest_on: bool,
}

impl RemoteHosts {
    /// Returns `true` if this is a remote node whose daemon runs.
    pub(super) fn is_on(&self, name: &NodeId) -> bool {
        self.hosts.contains_key(name)
    }

    pub(super) fn deadline(&self) -> Option<Instant> {
        self.hosts.values().filter_map(|host| host.machine.deadline()).min()
    }

    pub(super) fn send_to_remote(&mut self, from: &NodeId, to: &NodeId, message: ToRemote) {
        if self.hosts.get(to).is_some_and(|host| host.members.contains(from)) {
            self.sent.push(format!("{message:?}"));
            self.wires.push_back(Wire::ToRemote { from: from.clone(), to: to.clone(), message });
        }
    }

    /// Ends a connection, and loses the messages on it.
    fn disconnect(&mut self, remote: &NodeId, member: &NodeId) -> bool {
        self.wires.retain(|wire| match wire {
            Wire::ToRemote { from, to, .. } => (to, from) != (remote, member),
            Wire::ToMember { from, to, .. } => (from, to) != (remote, member),
        });
        self.hosts.get_mut(remote).is_some_and(|host| host.members.remove(member))
    }
}

impl Cluster {
    pub(super) fn remote_node(&self, name: &str) -> &RemoteNode {
        &self.remote.hosts[&node(name)].machine
    }

    /// Starts the daemon of a remote node.
    pub(super) fn boot_remote(&mut self, name: &str) {
        self.remote.starts += 1;
        let executor = ExecutorOptions { ocf_root: "/usr/lib/ocf".into(), parallel_invocations: 4 };
        let services = self.remote.remembered.get(name).cloned().unwrap_or_default();
        let host = RemoteHost {
            machine: RemoteNode::new(RemoteOptions { me: node(name), executor, seed: self.remote.starts, services }),
            session: RemoteSession {
                incarnation: Incarnation(1_000_000 + self.remote.starts),
                boot: self.boots.get(&node(name)).copied().unwrap_or_default().to_string(),
                release: Release::current(),
            },
            members: BTreeSet::new(),
        };
        self.remote.hosts.insert(node(name), host);
    }

    /// Kills the daemon of a remote node and its invocations; its services continue to run.
    pub(super) fn kill_remote(&mut self, name: &str, is_silent: bool) {
        let name = node(name);
        self.invocations.retain(|running| running.node != name);
        let members = self.remote.hosts.get(&name).map(|host| host.members.clone()).unwrap_or_default();
        for member in &members {
            self.remote.disconnect(&name, member);
        }
        if self.remote.hosts.remove(&name).is_some() {
            for member in members {
                let event = RemoteEvent::Disconnected { is_silent };
                self.step(&member, Input::Remote { node: name.clone(), event });
            }
        }
    }

    /// Ends the connections of a member that has ended.
    pub(super) fn close_connections(&mut self, member: &NodeId) {
        let hosts: Vec<NodeId> = self.remote.hosts.keys().cloned().collect();
        for host in hosts {
            if self.remote.disconnect(&host, member) {
                self.step_remote(&host, RemoteInput::Disconnected(member.clone()));
            }
        }
    }

    /// Cuts or repairs the path between a remote node and a member.
    pub(super) fn set_path(&mut self, remote: &str, member: &str, is_open: bool) {
        let pair = (node(remote), node(member));
        if is_open {
            self.remote.cut.remove(&pair);
            return;
        }
        if self.remote.disconnect(&pair.0, &pair.1) {
            self.step_remote(&pair.0, RemoteInput::Disconnected(pair.1.clone()));
            let event = RemoteEvent::Disconnected { is_silent: true };
            self.step(&pair.1, Input::Remote { node: pair.0.clone(), event });
        }
        self.remote.cut.insert(pair);
    }

    /// Connects all remote nodes to the members that they can reach.
    pub(super) fn connect_remote_nodes(&mut self) {
        let members: Vec<NodeId> = self.nodes.keys().cloned().collect();
        let mut missing = Vec::new();
        for (name, host) in &self.remote.hosts {
            let able = members.iter().filter(|member| !self.remote.cut.contains(&(name.clone(), (*member).clone())));
            let able = able.filter(|member| self.nodes[*member].cib().config.is_remote(name));
            missing.extend(able.filter(|it| !host.members.contains(*it)).map(|member| (name.clone(), member.clone())));
        }
        for (name, member) in missing {
            let Some(host) = self.remote.hosts.get_mut(&name) else { continue };
            host.members.insert(member.clone());
            let event = RemoteEvent::Connected(host.session.clone());
            self.step_remote(&name, RemoteInput::Connected(member.clone()));
            self.step(&member, Input::Remote { node: name, event });
        }
    }

    /// Delivers the oldest message between remote nodes and members. Returns `false` if there is none.
    pub(super) fn pass_remote_message(&mut self) -> bool {
        match self.remote.wires.pop_front() {
            Some(Wire::ToRemote { from, to, message }) => {
                // The messages are JSON.
                let text = serde_json::to_string(&message).unwrap();
                self.step_remote(&to, RemoteInput::Received(from, serde_json::from_str(&text).unwrap()));
            }
            Some(Wire::ToMember { from, to, message }) => {
                let text = serde_json::to_string(&message).unwrap();
                let event = RemoteEvent::Received(Box::new(serde_json::from_str(&text).unwrap()));
                self.step(&to, Input::Remote { node: from, event });
            }
            None => return false,
        }
        true
    }

    pub(super) fn wake_remote_nodes(&mut self) {
        let due =
            self.remote.hosts.iter().filter(|(_, host)| host.machine.deadline().is_some_and(|at| at <= self.now.at));
        for name in due.map(|(name, _)| name.clone()).collect::<Vec<_>>() {
            self.step_remote(&name, RemoteInput::Wake);
        }
    }

    pub(super) fn step_remote(&mut self, name: &NodeId, input: RemoteInput) {
        let Some(host) = self.remote.hosts.get_mut(name) else { return };
        for effect in host.machine.step(self.now, input) {
            match effect {
                RemoteEffect::Send(to, message) => {
                    if self.remote.hosts.get(name).is_some_and(|host| host.members.contains(&to)) {
                        self.remote.wires.push_back(Wire::ToMember { from: name.clone(), to, message });
                    }
                }
                RemoteEffect::Start(id, invocation) => {
                    let key = InvocationKey::Executor(id);
                    self.invocations.push(Running { node: name.clone(), key, invocation, started: self.now.at });
                }
                RemoteEffect::Do(_, task) => panic!("every service in these tests has an agent: {task:?}"),
                RemoteEffect::Kill(id) | RemoteEffect::Terminate(id, _) => {
                    let is_it = |it: &Running| it.node == *name && it.key == InvocationKey::Executor(id);
                    if let Some(place) = self.invocations.iter().position(is_it) {
                        let running = self.invocations.remove(place);
                        self.finish(running, Exit::Cancelled, "");
                    }
                }
                RemoteEffect::Reply(client, response) => self.replies.push((name.clone(), client, response)),
                RemoteEffect::Secrets(values) => drop(self.remote.secrets.insert(name.clone(), values)),
                RemoteEffect::Remember(services) => drop(self.remote.remembered.insert(name.clone(), services)),
                RemoteEffect::File(_)
                | RemoteEffect::Disarm
                | RemoteEffect::CheckWatchdog(..)
                | RemoteEffect::Log(_) => {}
                // The error shows the test which secrets the node has received.
                RemoteEffect::Query(task) => self
                    .step_remote(name, RemoteInput::QueryRead(task.reply(Err(format!("{:?}", task.source.secrets))))),
                RemoteEffect::CheckProgram => self.step_remote(name, RemoteInput::ProgramChecked(Ok(()))),
                RemoteEffect::Reboot => self.step_remote(name, RemoteInput::Shutdown),
                RemoteEffect::Stop(reason, kind) => {
                    // The last messages arrive before the end of the connections.
                    while kind == StopKind::Restart && self.pass_remote_message() {}
                    self.stops.insert(name.clone(), reason);
                    self.kill_remote(name.as_str(), false);
                }
            }
        }
    }
}

/// Returns the tables of a remote node `far` and its fence device.
pub(super) fn far() -> String {
    "[nodes.far]\naddresses = [\"10.0.0.9\"]\nrole = \"remote\"\nall-resources = true\n[fencing.far]\nagent = \"fence_pdu\"\nnodes = \
     [\"far\"]\n"
        .to_owned()
}

/// Returns a cluster in which the remote node `far` runs `web`.
pub(super) fn with_far() -> Cluster {
    with_tables(&far())
}

/// Like [`with_far`], with these tables instead of [`far`].
pub(super) fn with_tables(tables: &str) -> Cluster {
    let web = service("web") + "prefer = { far = 100 }\n";
    let mut cluster = Cluster::new(THREE, &file(THREE, &format!("{tables}{web}{}", service("db"))));
    cluster.boot_remote("far");
    let watchdog = fencing::watchdog::watchdog_of(&cluster.nodes[&node("alpha")].cib().config, &node("far"));
    cluster.step_remote(&node("far"), RemoteInput::Watchdog(watchdog));
    cluster.join(&[THREE]);
    cluster.pass(Duration::from_secs(30));
    assert_eq!(cluster.place("web").as_deref(), Some("far"), "{}", cluster.last_events(60));
    cluster.calls.clear();
    cluster
}

fn state(cluster: &mut Cluster, name: &str) -> NodeCondition {
    cluster.summary("alpha").nodes.into_iter().find(|it| it.name.as_str() == name).unwrap().state
}

#[test]
fn a_remote_node_runs_services_and_their_failures_are_repaired() {
    let mut cluster = with_far();
    assert_eq!(state(&mut cluster, "far"), NodeCondition::Online);
    cluster.running.remove(&(node("far"), "web".to_owned()));
    cluster.pass(Duration::from_secs(15));
    assert!(cluster.calls.contains_key("start web") && cluster.place("web").as_deref() == Some("far"));
    assert!(cluster.fenced.is_empty());
}

#[test]
fn members_that_have_lost_their_status_find_the_services_of_a_remote_node() {
    let machine = |name: &str, number: u32| {
        format!("{}[resources.{name}]\nagent = \"ocf:test:VM\"\nallow-migrate = true\nparams.file = {number}\n", far())
    };
    let send = |name, to| ControlRequest::Override { edit: OverrideEdit::Move { resource: resource(name), to } };
    let cases = [("vm", 2, "stop vm"), ("vm--new", 2, "stop vm"), ("vm", 1, "migrate_to vm"), ("vm", 1, "stop vm")];
    for (name, number, hanging) in cases {
        let (is_stopping, ip) = if hanging == "stop vm" { (true, 2) } else { (false, 1) };
        let mut cluster = with_far();
        cluster.change_file("alpha", &(machine("vm", 1) + "params.ip = 1\nprefer = { far = 100 }\n"));
        cluster.hanging.insert(hanging.to_owned());
        cluster.change_file("alpha", &(machine(name, number) + &format!("params.ip = {ip}\nprefer.beta = 100\n")));
        THREE.iter().for_each(|name| cluster.power_off(name));
        if is_stopping {
            cluster.kill_remote("far", false);
            cluster.boot_remote("far");
        }
        cluster.boot_all();
        cluster.pass(Duration::from_secs(5));
        cluster.change("alpha", send(name, Some(node("gamma"))));
        cluster.hanging.clear();
        cluster.rest("alpha");
        assert_eq!(cluster.running, [(node("gamma"), format!("vm--VM{number}"))].into());
        assert_eq!(cluster.calls[&format!("start {name}")]["OCF_RESKEY_ip"], ip.to_string());
    }
}

fn placed(name: &str, node: &str, discovery: &str) -> String {
    let place = format!("resource = \"{name}\"\nnode = \"{node}\"\nscore = 100\ndiscovery = \"{discovery}\"\n");
    format!("{}[resources.{name}]\nagent = \"ocf:test:VM\"\nparams.file = 1\n[[location]]\n{place}", far())
}

#[test]
#[ignore = "slow"]
fn members_that_have_lost_their_status_wait_for_services_that_they_do_not_probe_for() {
    let moves = [("exclusive", "vm"), ("never", "vm"), ("exclusive", "vm--new")];
    // The file changes while far is online, which then returns at once or late, or before the members have seen it.
    for ((discovery, name), when) in
        moves.into_iter().flat_map(|it| ["at once", "late", "unseen"].map(|when| (it, when)))
    {
        let restart = |cluster: &mut Cluster| {
            THREE.iter().for_each(|name| cluster.kill_daemon(name));
            THREE.iter().for_each(|member| cluster.set_path("far", member, when == "at once"));
            cluster.boot_all();
            cluster.pass(Duration::from_secs(10));
        };
        let mut cluster = with_far();
        cluster.change_file("alpha", &placed("vm", "far", discovery));
        cluster.hanging.extend(["stop vm".to_owned(), "fence".to_owned()]);
        if when == "unseen" {
            restart(&mut cluster);
        }
        if discovery == "exclusive" {
            cluster.change_file("alpha", &placed(name, "beta", discovery).replace("params.", "params.ip = 2\nparams."));
        } else {
            cluster.ask("alpha", move_to("vm", "beta"));
        }
        restart(&mut cluster);
        assert_eq!(cluster.running, [(node("far"), "vm--VM1".to_owned())].into(), "{}", cluster.last_events(40));
        cluster.hanging.clear();
        cluster.rest("alpha");
        assert_eq!(cluster.running, [(node("beta"), "vm--VM1".to_owned())].into(), "{}", cluster.last_events(40));
        assert!(cluster.disks[&node("alpha")].unprobed.is_empty());
    }
}

#[test]
fn forced_quorum_with_older_parameters_finds_a_machine_that_was_sent_to_a_remote_node() {
    let machine = |number: u32| {
        format!("{}[resources.vm]\nagent = \"ocf:test:VM\"\nallow-migrate = true\nparams.file = {number}\n", far())
    };
    let mut cluster = with_far();
    cluster.change_file("alpha", &(machine(1) + "prefer.alpha = 100\n"));
    cluster.lose("gamma");
    cluster.run();
    cluster.change_file("alpha", &(machine(2) + "prefer.alpha = 100\n"));
    cluster.hanging.insert("migrate_to vm".to_owned());
    cluster.change_file("alpha", &(machine(2) + "prefer.far = 100\n"));
    ["alpha", "beta"].into_iter().for_each(|name| cluster.power_off(name));
    cluster.running.insert((node("far"), "vm--VM2".to_owned()));
    cluster.boot("gamma");
    cluster.join(&[&["gamma"]]);
    cluster.pass(Duration::from_secs(5));
    cluster.ask("gamma", super::quorum::force(&["alpha", "beta"], false));
    cluster.pass(Duration::from_secs(30));
    assert_eq!(cluster.running.iter().map(|it| &it.1).collect::<Vec<_>>(), ["vm--VM1"]);
}

#[test]
fn forced_quorum_finds_the_services_that_a_newer_file_has_started_on_a_remote_node() {
    let renamed = placed("old", "beta", "exclusive");
    for (first, name) in [(far(), "vm"), (far(), "vm--new"), (renamed, "vm")] {
        let mut cluster = with_far();
        cluster.change_file("alpha", &first);
        cluster.change_file("alpha", &placed("vm", "beta", "exclusive"));
        cluster.lose("beta");
        cluster.pass(Duration::from_secs(10));
        cluster.change_file("alpha", &placed(name, "far", "exclusive"));
        assert_eq!(cluster.running, [(node("far"), "vm--VM1".to_owned())].into());
        ["alpha", "gamma"].into_iter().for_each(|name| cluster.power_off(name));
        cluster.boot("beta");
        cluster.join(&[&["beta"]]);
        cluster.pass(Duration::from_secs(5));
        cluster.hanging.insert(format!("stop {name}"));
        cluster.ask("beta", super::quorum::force(&["alpha", "gamma"], false));
        for place in ["far", "beta"] {
            cluster.pass(Duration::from_secs(10));
            assert!(cluster.running.iter().map(|it| it.0.as_str()).eq([place]), "{}", cluster.last_events(40));
            cluster.hanging.clear();
        }
    }
}

#[test]
fn members_that_have_lost_their_status_wait_for_a_service_that_another_resource_takes_over() {
    let old = "[resources.old]\nagent = \"ocf:test:VM\"\nprefer.far = 100\nparams.file";
    let new = placed("vm", "beta", "exclusive");
    let mut cluster = with_far();
    cluster.change_file("alpha", &format!("{}{old} = 1\n", new.replace("file = 1", "file = 2")));
    cluster.hanging.insert("stop old".to_owned());
    cluster.change_file("alpha", &format!("{new}{old} = 3\n"));
    THREE.iter().for_each(|name| cluster.power_off(name));
    cluster.boot_all();
    for has_started in [false, true] {
        cluster.pass(Duration::from_secs(10));
        assert_eq!(cluster.running.contains(&(node("beta"), "vm--VM1".to_owned())), has_started);
        cluster.hanging.clear();
    }
    assert!(cluster.disks[&node("alpha")].redefined.is_empty());
}

#[test]
fn a_killed_daemon_costs_a_remote_node_neither_its_services_nor_its_power() {
    let mut cluster = with_far();
    cluster.kill_remote("far", false);
    cluster.pass(Duration::from_millis(500));
    cluster.boot_remote("far");
    cluster.pass(Duration::from_secs(30));
    assert!(cluster.fenced.is_empty(), "{}", cluster.last_events(40));
    let changing = ["start web", "stop web"].iter().filter(|call| cluster.calls.contains_key(**call));
    assert_eq!(changing.count(), 0, "{}", cluster.last_events(40));
    // Its monitor runs again.
    cluster.running.remove(&(node("far"), "web".to_owned()));
    cluster.pass(Duration::from_secs(15));
    assert_eq!(cluster.place("web").as_deref(), Some("far"));
}

#[test]
fn a_remote_node_without_power_is_fenced_and_its_services_start_elsewhere() {
    let mut cluster = with_far();
    // One member after the other notices it.
    cluster.set_path("far", "gamma", false);
    cluster.run();
    cluster.power_off("far");
    cluster.set_path("far", "gamma", true);
    cluster.pass(Duration::from_secs(30));
    assert_eq!(cluster.fenced, [node("far")]);
    assert!(cluster.place("web").is_some_and(|place| place != "far"), "{}", cluster.last_events(40));
    // After a reboot, it runs its services again.
    cluster.boot_remote("far");
    cluster.pass(Duration::from_secs(30));
    assert_eq!(cluster.place("web").as_deref(), Some("far"));
    assert_eq!(cluster.fenced.len(), 1);
}

#[test]
fn a_remote_node_that_has_left_is_never_fenced() {
    let mut cluster = with_far();
    cluster.step_remote(&node("far"), RemoteInput::Shutdown);
    cluster.pass(Duration::from_secs(30));
    assert_eq!(cluster.stops[&node("far")], "left the cluster");
    assert!(cluster.place("web").is_some_and(|place| place != "far"));
    assert_eq!(state(&mut cluster, "far"), NodeCondition::Offline);
    cluster.lose("gamma");
    cluster.pass(Duration::from_secs(600));
    assert_eq!(cluster.fenced, [node("gamma")]);
}

#[test]
fn a_remote_node_may_take_longer_than_the_token_timeout_to_restart_its_daemon_on_request() {
    let mut cluster = with_far();
    cluster.request("beta", ControlRequest::RestartDaemon { node: node("far"), wait: false });
    cluster.pass(Duration::from_secs(10));
    assert!(!cluster.remote.is_on(&node("far")) && cluster.replies.is_empty());
    cluster.boot_remote("far");
    cluster.pass(Duration::from_secs(30));
    assert!(matches!(cluster.answer(), ControlResponse::Done { .. }));
    assert!(cluster.fenced.is_empty() && !cluster.calls.contains_key("stop web"), "{}", cluster.last_events(40));

    cluster.request("beta", ControlRequest::RestartDaemon { node: node("far"), wait: false });
    cluster.pass(Duration::from_secs(30));
    assert!(matches!(cluster.answer(), ControlResponse::Refused { .. }));
    assert_eq!(cluster.fenced, [node("far")], "its daemon has not returned");
}

#[test]
fn a_dc_with_a_backlog_does_not_give_up_on_results() {
    let mut cluster = with_far();
    cluster.request("alpha", ControlRequest::Restart { resource: resource("web").into() });
    while cluster.invocations.is_empty() {
        assert!(cluster.deliver() || cluster.write() || cluster.think() || cluster.pass_remote_message());
    }
    let (dc, mut late) = (cluster.dc(), cluster.now);
    late.at += Duration::from_secs(600);
    let gives_up = |effects: Vec<Effect>| {
        let is_result = |bytes| format!("{:?}", Message::decode(bytes)).contains("did not reply in time");
        effects.iter().any(|effect| matches!(effect, Effect::Multicast(bytes) if is_result(bytes)))
    };
    let dc = cluster.nodes.get_mut(&dc).expect("the DC runs");
    assert!(!gives_up(dc.step(late, Input::RingRisks(Vec::new()))));
    assert!(gives_up(dc.step(late, Input::Wake)));
}

#[test]
fn a_member_with_a_backlog_waits_for_the_return_of_a_remote_node() {
    let mut cluster = with_far();
    let (member, mut now) = (cluster.nodes.get_mut("beta").expect("it runs"), cluster.now);
    member.step(now, Input::Remote { node: node("far"), event: RemoteEvent::Disconnected { is_silent: false } });
    now.at += Duration::from_secs(60);
    let gives_up = |effects: Vec<Effect>| {
        let is_loss = |bytes| format!("{:?}", Message::decode(bytes)).contains("Disconnected");
        effects.iter().any(|effect| matches!(effect, Effect::Multicast(bytes) if is_loss(bytes)))
    };
    assert!(!gives_up(member.step(now, Input::RingRisks(Vec::new()))));
    assert!(gives_up(member.step(now, Input::Wake)));
}

#[test]
fn connections_count_again_after_a_late_report_of_an_earlier_daemon() {
    let mut cluster = with_far();
    let present = cluster.remote.hosts["far"].session.clone();
    for session in [RemoteSession { incarnation: Incarnation(0), ..present.clone() }, present] {
        cluster.step(&node("beta"), Input::Remote { node: node("far"), event: RemoteEvent::Connected(session) });
        while cluster.deliver() {}
    }
    cluster.pass(Duration::from_secs(1));
    assert_eq!(cluster.nodes["alpha"].cib().status.nodes["far"].connected_to.len(), 3);
}

#[test]
fn a_remote_node_gets_as_long_to_boot_as_a_member() {
    let mut cluster = Cluster::new(THREE, &file(THREE, &(far() + &service("web"))));
    cluster.join(&[THREE]);
    cluster.pass(Duration::from_secs(19));
    assert!(cluster.fenced.is_empty());
    cluster.pass(Duration::from_secs(2));
    assert_eq!(cluster.fenced, [node("far")]);
}

/// Pacemaker's cluster node that holds the connection would stop the services.
#[test]
fn a_member_without_quorum_cannot_stop_the_services_of_a_remote_node() {
    let mut cluster = with_far();
    cluster.fencing_fails = 5;
    cluster.join(&[&["alpha"], &["beta", "gamma"]]);
    cluster.pass(Duration::from_secs(20));
    assert_eq!(cluster.place("web").as_deref(), Some("far"));
    assert!(!cluster.calls.contains_key("stop web"), "{}", cluster.last_events(40));
    assert!(!cluster.fenced.contains(&node("far")));
}

#[test]
fn services_continue_while_all_members_are_off_and_their_attributes_survive_each_member() {
    let mut cluster = with_far();
    let attribute = Attribute {
        subject: AttributeTarget::Transient { node: node("far") },
        name: "master-web".to_owned(),
        value: Some("10".to_owned()),
    };
    cluster.replies.clear();
    let request = ControlRequest::SetAttribute { attribute };
    cluster.step_remote(&node("far"), RemoteInput::Request(ClientId(3), request));
    cluster.settle();
    assert!(matches!(cluster.answer(), ControlResponse::Done { .. }));
    for (at, name) in THREE.iter().enumerate() {
        cluster.power_off(name);
        let rest: Vec<&str> = THREE.iter().copied().filter(|other| other != name).collect();
        cluster.join(&[&rest]);
        cluster.pass(Duration::from_secs(20));
        cluster.rejoin(name);
        cluster.pass(Duration::from_secs(20));
        let alpha = &cluster.nodes[&node(THREE[(at + 1) % 3])];
        assert_eq!(alpha.cib().status.nodes[&node("far")].attributes["master-web"], "10");
    }
    THREE.iter().for_each(|name| cluster.power_off(name));
    cluster.advance(Duration::from_secs(600));
    assert_eq!(cluster.place("web").as_deref(), Some("far"));
    cluster.boot_all();
    cluster.pass(Duration::from_secs(60));
    assert!(!cluster.calls.contains_key("stop web") && !cluster.calls.contains_key("start web"));
    assert!(!cluster.fenced.contains(&node("far")), "{}", cluster.last_events(40));
}

/// The other members do not know of an order that only one of them has received. They could start the service
/// elsewhere.
#[test]
fn a_remote_node_ignores_orders_of_one_member_alone() {
    let mut cluster = with_far();
    let enable = |role| ControlRequest::Override { edit: OverrideEdit::TargetRole { resource: resource("web"), role } };
    cluster.ask("alpha", enable(Some(TargetRole::Stopped)));
    cluster.pass(Duration::from_secs(10));
    assert_eq!(cluster.place("web"), None);
    cluster.request("alpha", enable(None));
    let is_start = |bytes: Bytes| {
        let message = Message::decode(&bytes);
        matches!(message, Ok(Message::Order { operation, .. }) if operation.name == OperationName::Start)
    };
    while !cluster.next_message().is_some_and(is_start) {
        assert!(cluster.deliver() || cluster.write() || cluster.work(), "the start is ordered");
    }
    cluster.deliver_to(&|name| name.as_str() == "alpha");
    while cluster.pass_remote_message() || cluster.work() {}
    assert_eq!(cluster.place("web"), None, "{}", cluster.last_events(40));
    cluster.lose("alpha");
    cluster.pass(Duration::from_secs(60));
    assert_eq!(cluster.place("web").as_deref(), Some("far"), "{}", cluster.last_events(60));
}

#[test]
fn a_remote_node_that_few_members_reach_keeps_its_services() {
    let mut cluster = with_far();
    cluster.set_path("far", "alpha", false);
    cluster.set_path("far", "beta", false);
    cluster.pass(Duration::from_secs(5));
    let risks = cluster.summary("alpha").risks;
    assert!(risks.iter().any(|risk| risk.text.contains("far is connected only to gamma")), "{risks:?}");
    cluster.ask("alpha", ControlRequest::Restart { resource: resource("web").into() });
    cluster.pass(Duration::from_secs(300));
    assert_eq!(cluster.place("web").as_deref(), Some("far"));
    assert!(cluster.fenced.is_empty() && !cluster.calls.contains_key("stop web"), "{}", cluster.last_events(40));
    cluster.set_path("far", "alpha", true);
    cluster.pass(Duration::from_secs(20));
    assert!(cluster.calls.contains_key("start web"), "{}", cluster.last_events(40));
}

#[test]
fn programs_on_a_remote_node_see_the_status_and_change_only_their_own_node() {
    let mut cluster = with_far();
    let mut ask = |request: ControlRequest| {
        cluster.replies.clear();
        cluster.step_remote(&node("far"), RemoteInput::Request(ClientId(3), request));
        cluster.settle();
        cluster.answer()
    };
    let ControlResponse::Summary(summary) = ask(ControlRequest::Status) else { panic!("no status") };
    assert_eq!(summary.node, node("far"));
    let refused = ask(ControlRequest::Fence { node: node("alpha"), purpose: Default::default() });
    assert!(matches!(refused, ControlResponse::Refused { .. }), "{refused:?}");
    assert!(matches!(ask(ControlRequest::Config), ControlResponse::Refused { .. }));
    assert!(cluster.logged("alpha", EventKind::FencingRequested).is_empty());
}

#[test]
fn the_lease_needs_members_with_quorum_and_ends_with_a_fencing_request() {
    let timeout = Duration::from_secs(10);
    let mut cluster = with_tables(&far().replace("\"fence_pdu\"", "\"watchdog\"\nparams.timeout = 10"));
    let has_lease = |cluster: &mut Cluster| {
        cluster.pass(timeout / 2);
        cluster.remote.hosts[&node("far")].machine.has_lease(cluster.now.at)
    };
    cluster.set_path("far", "alpha", false);
    assert!(has_lease(&mut cluster));
    cluster.set_path("far", "beta", false);
    assert!(!has_lease(&mut cluster));
    cluster.set_path("far", "alpha", true);
    assert!(has_lease(&mut cluster));
    cluster.fencing_fails = 1_000;
    cluster.request("alpha", ControlRequest::Fence { node: node("far"), purpose: Default::default() });
    assert!(!has_lease(&mut cluster), "{}", cluster.last_events(40));
}

#[test]
fn a_job_runs_once_on_a_remote_node_although_a_member_fails() {
    let mut cluster = with_tables(&(far() + "[jobs.backup]\nrun = \"save\"\nschedule = \"00:20\"\nwith = \"web\"\n"));
    let runs = |cluster: &Cluster| {
        cluster.invocations.iter().filter(|it| it.invocation.env.contains_key("PACELINE_JOB")).count()
    };
    cluster.hanging.insert("run backup".to_owned());
    cluster.pass(Duration::from_secs(200));
    assert_eq!(runs(&cluster), 1, "{}", cluster.last_events(40));
    cluster.lose("alpha");
    cluster.pass(Duration::from_secs(10));
    assert_eq!(runs(&cluster), 1, "{}", cluster.last_events(40));
    cluster.hanging.clear();
    cluster.pass(Duration::from_secs(10));
    let job = cluster.summary("beta").jobs.remove(0);
    let [run] = &job.runs[..] else { panic!("{job:?}") };
    assert_eq!((run.node.as_str(), run.end.as_ref().map(|end| &end.failure)), ("far", Some(&None)));

    // A run ends before its resource stops.
    cluster.hanging.insert("run backup".to_owned());
    cluster.ask("beta", ControlRequest::RunJob { job: job.name });
    assert_eq!(runs(&cluster), 1);
    cluster.ask("beta", ControlRequest::Restart { resource: resource("web").into() });
    cluster.run();
    assert_eq!(runs(&cluster), 0, "{}", cluster.last_events(40));
    let logged = cluster.last_events(40);
    assert!(logged.contains("terminated because web had to stop"), "{logged}");
}

#[test]
fn a_remote_node_that_is_off_at_a_cold_start_delays_only_what_may_run_there() {
    let hidden = "[[location]]\nresource = \"db\"\nnode = \"far\"\nscore = \"never\"\ndiscovery = \"never\"\n";
    let mut cluster = Cluster::new(THREE, &file(THREE, &(far() + hidden + &service("db") + &service("web"))));
    cluster.join(&[THREE]);
    cluster.settle();
    assert!(cluster.place("db").is_some() && cluster.place("web").is_none(), "{}", cluster.last_events(40));
    cluster.pass(Duration::from_secs(21));
    assert!(cluster.place("web").is_some() && cluster.fenced == [node("far")], "{}", cluster.last_events(40));
}

#[test]
fn rules_can_tell_remote_nodes_from_members() {
    let rule = "[[location]]\nresource = \"db\"\nrule = \"#kind ne remote\"\nscore = \"never\"\n";
    assert_eq!(with_tables(&(far() + rule)).place("db").as_deref(), Some("far"));
}

#[test]
fn a_remote_node_that_returns_before_the_request_to_fence_it_is_not_fenced() {
    let mut cluster = with_far();
    THREE.iter().for_each(|member| cluster.set_path("far", member, false));
    let is_request = |bytes: Bytes| {
        matches!(Message::decode(&bytes), Ok(Message::Change { change: CibChange::RequestFencing { .. }, .. }))
    };
    while !cluster.next_message().is_some_and(is_request) {
        assert!(cluster.deliver(), "the DC requests fencing");
    }
    // The reports of two new connections overtake the request.
    let request = cluster.next_message().expect("the request is next");
    cluster.hold_back("alpha");
    ["beta", "gamma"].iter().for_each(|member| cluster.set_path("far", member, true));
    cluster.connect_remote_nodes();
    cluster.say("alpha", &request);
    cluster.pass(Duration::from_secs(30));
    assert!(cluster.logged("beta", EventKind::FencingRequested).is_empty(), "{}", cluster.last_events(40));
    assert_eq!(cluster.place("web").as_deref(), Some("far"));
}

#[test]
fn a_remote_node_runs_the_orders_of_forced_quorum_in_a_view_with_an_old_number() {
    let mut cluster = with_far();
    cluster.power_off("gamma");
    let number = cluster.number;
    cluster.join(&[&["alpha", "beta"]]);
    cluster.pass(Duration::from_secs(30));
    // far remembers the results of many probes, which have not found db.
    for _ in 0..30 {
        cluster.ask("alpha", ControlRequest::Cleanup { resource: Some(resource("db")), node: Some(node("far")) });
        cluster.run();
    }
    cluster.ask("alpha", move_to("db", "far"));
    cluster.pass(Duration::from_secs(5));
    assert_eq!(cluster.place("db").as_deref(), Some("far"));
    cluster.boot("gamma");
    cluster.number = number;
    cluster.join(&[&["gamma"]]);
    cluster.pass(Duration::from_secs(5));
    ["alpha", "beta"].into_iter().for_each(|name| cluster.power_off(name));
    cluster.ask("gamma", super::quorum::force(&["alpha", "beta"], false));
    cluster.pass(Duration::from_secs(10));
    let found =
        ["db", "web"].map(|name| cluster.nodes[&node("gamma")].cib().status.nodes.active_nodes(&resource(name)));
    let places = ["db", "web"].map(|name| cluster.place(name).iter().map(|it| node(it)).collect::<Vec<_>>());
    assert!(found == places && found.iter().all(|it| it.len() == 1), "{}", cluster.last_events(40));
}

#[test]
fn a_remote_node_has_left_when_its_daemon_ends() {
    let mut cluster = with_far();
    cluster.request("alpha", ControlRequest::Leave { nodes: [node("far")].into(), hold: false });
    cluster.settle();
    assert!(cluster.stops.contains_key(&node("far")) && state(&mut cluster, "far") == NodeCondition::Offline);
    cluster.ask("alpha", ControlRequest::Cleanup { resource: None, node: None });
    cluster.pass(Duration::from_secs(60));
    assert!(cluster.fenced.is_empty(), "{}", cluster.last_events(40));
}

#[test]
fn a_remote_node_disproves_a_device_that_calls_it_off() {
    let mut cluster = with_far();
    cluster.foreign_plugs.insert("far".to_owned());
    cluster.pass(Duration::from_secs(400));
    THREE.iter().for_each(|member| cluster.set_path("far", member, false));
    cluster.pass(Duration::from_secs(30));
    assert!(cluster.switched.is_empty() && cluster.place("web").as_deref() == Some("far"));
}

#[test]
fn a_wrong_plug_is_switched_on_when_the_daemon_of_its_remote_node_restarts() {
    let mut cluster = with_far();
    cluster.request("beta", ControlRequest::RestartDaemon { node: node("far"), wait: false });
    cluster.settle();
    cluster.foreign_plugs.insert("far".to_owned());
    cluster.request("alpha", ControlRequest::Fence { node: node("far"), purpose: fencing::FencingPurpose::SwitchOff });
    cluster.settle();
    cluster.boot_remote("far");
    cluster.pass(Duration::from_secs(30));
    assert_eq!(cluster.switched, ["off far", "on far"]);
}

#[test]
fn a_remote_node_ends_with_the_whole_cluster() {
    let mut cluster = with_far();
    cluster.request(
        "alpha",
        ControlRequest::Leave { nodes: ["alpha", "beta", "gamma", "far"].map(node).into(), hold: false },
    );
    cluster.pass(Duration::from_secs(5));
    assert_eq!(
        cluster.stops.get(&node("far")).map(String::as_str),
        Some("left the cluster"),
        "{}",
        cluster.last_events(40)
    );
    assert!(cluster.running.is_empty());
}

#[test]
fn another_image_on_a_remote_node_is_a_risk_until_it_is_replaced() {
    let mut cluster = with_far();
    // These tests cannot probe containers.
    let no_probes = ["alpha", "beta", "gamma", "far"]
        .map(|name| format!("[[location]]\nresource = 'shop'\nnode = '{name}'\nscore = 1\ndiscovery = 'never'\n"));
    let shop = "[resources.shop]\nimage = 'shop'\ntarget-role = 'stopped'\n";
    cluster.change_file("alpha", &(far() + shop + &no_probes.concat()));
    assert!(cluster.remote.hosts[&node("far")].machine.image_names().contains_key("shop"));
    let images = |id: &str| {
        FoundImages::from([FoundImage {
            digest: None,
            volumes: [].into(),
            name: "shop".into(),
            id: id.into(),
            architecture: "x86_64".into(),
            is_replaced: false,
        }])
    };
    cluster.step(&node("alpha"), Input::Images(images("1")));
    for (id, expected) in [("2", Some("1 on alpha; 2 on far")), ("1", None)] {
        cluster.step_remote(&node("far"), RemoteInput::Images(images(id)));
        cluster.pass(Duration::from_secs(1));
        let risks = cluster.summary("beta").risks;
        assert_eq!(risks.iter().find_map(|it| it.text.split_once("different ids: ")?.1.split('.').next()), expected);
    }
}
