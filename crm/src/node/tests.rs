//! Tests with several complete nodes.

mod advice;
mod alerts;
mod answer;
mod answers;
mod blocked;
mod broken_agents;
mod cancelled_monitors;
mod chaos;
mod clones;
mod cluster;
mod components;
mod consent;
mod dampening;
mod debug;
mod decisions;
mod defaults;
mod devices;
mod discovery;
mod durable;
mod guests;
mod hostile_remote;
mod incidents;
mod introductions;
mod jobs;
mod leaving;
mod loops;
mod maintenance;
mod missing_software;
mod network_return;
mod operators;
mod overload;
mod parameters;
mod pauses;
mod places;
mod previews;
mod private_attributes;
mod problem_alerts;
mod protections;
mod queries;
mod quorum;
mod rebalance;
mod reboots;
mod recorded;
mod releases;
mod remote;
mod removed;
mod renamed;
mod replication;
mod restarts;
mod risks;
mod roll_outs;
mod second_copies;
mod secrets;
mod services;
mod shared_disk;
mod tickets;
mod tolerated_failures;
mod underway;
mod unfencing;
mod unknown_roles;
mod watchdogs;

use super::Input;
use api::control::{ControlRequest, ControlResponse, EventQuery, Refusal};
use api::event::EventKind;
use api::summary::NodeCondition;
use cluster::{Cluster, file, node, service};
use std::time::Duration;

const THREE: &[&str] = &["alpha", "beta", "gamma"];

#[test]
fn three_nodes_agree_on_one_cib_and_one_dc() {
    let cluster = Cluster::started(THREE, "");
    assert_eq!(cluster.dc(), node("alpha"));
    assert!(cluster.nodes.values().all(|node| node.is_synced() && node.is_quorate()));
    let generations: Vec<_> = cluster.nodes.values().map(|node| node.generation()).collect();
    assert!(generations.iter().all(|generation| *generation == generations[0] && generation.index == 0));
    assert_eq!(cluster.logged("alpha", EventKind::Idle).len(), 1);
}

#[test]
fn who_was_there_first_stays_dc_when_a_lower_name_joins() {
    let mut cluster = Cluster::new(THREE, &file(THREE, ""));
    cluster.join(&[&["beta", "gamma"]]);
    cluster.settle();
    assert_eq!(cluster.nodes[&node("gamma")].dc(), Some(&node("beta")));
    cluster.join(&[THREE]);
    cluster.settle();
    assert_eq!(cluster.dc(), node("beta"));
}

#[test]
fn a_member_that_does_not_say_hello_is_excluded_and_the_others_go_on() {
    let mut cluster = Cluster::started(THREE, "");
    // gamma's ring responds, but its node neither receives nor sends anything.
    let incarnations = cluster.incarnations();
    cluster.nodes.remove(&node("gamma")).expect("it was booted");
    cluster.join_incarnations(&incarnations);
    cluster.settle();
    assert!(!cluster.nodes[&node("alpha")].is_synced());
    cluster.pass(Duration::from_secs(4));
    assert!(cluster.nodes[&node("alpha")].is_synced() && cluster.nodes[&node("alpha")].is_quorate());
    assert!(!cluster.nodes[&node("alpha")].view().unwrap().contains(&node("gamma")));
}

#[test]
fn a_member_that_finds_itself_excluded_ends() {
    let mut cluster = Cluster::started(THREE, "");
    cluster.join(&[THREE]);
    // gamma receives everything, but its messages arrive after the others' timeout.
    cluster.hold_back("gamma");
    cluster.pass(Duration::from_secs(4));
    cluster.settle();
    let stop = &cluster.stops[&node("gamma")];
    assert!(stop.contains("excluded") && stop.starts_with("failed"), "gamma was not asked to leave: {stop}");
    assert!(cluster.nodes[&node("beta")].is_quorate());
}

/// The sender and other members of its release have applied the message: those that cannot read it need their CIB.
#[test]
fn a_member_that_cannot_read_a_message_starts_again_and_gets_the_cib() {
    for bytes in [&b""[..], b"\x01", b"\x63 a later message", b"\x03\xff\xff\xff\xff\xff", &[1; 3000]] {
        let mut cluster = Cluster::started(THREE, &service("web"));
        cluster.pass(Duration::from_secs(30));
        cluster.say("gamma", bytes);
        cluster.settle();
        assert!(cluster.stops.is_empty(), "gamma has the same release, so it is faulty: {:?}", cluster.stops);
        releases::reinstall(&mut cluster, "gamma", releases::newer());
        cluster.pass(Duration::from_secs(30));
        cluster.stops.clear();
        let place = cluster.place("web");
        cluster.say("gamma", bytes);
        cluster.settle();
        assert_eq!(cluster.stops.keys().cloned().collect::<Vec<_>>(), [node("alpha"), node("beta")]);
        for name in ["alpha", "beta"] {
            assert!(cluster.stops[&node(name)].contains("cannot read what gamma sent"), "{:?}", cluster.stops);
            cluster.boot(name);
        }
        cluster.join(&[THREE]);
        cluster.pass(Duration::from_secs(30));
        assert!(cluster.nodes.len() == 3 && cluster.nodes.values().all(|node| node.is_synced()));
        assert!(cluster.fenced.is_empty() && cluster.place("web") == place);
    }
}

#[test]
fn a_node_leaves_in_order_and_is_not_fenced() {
    let mut cluster = Cluster::started(THREE, &service("web"));
    cluster.pass(Duration::from_secs(30));
    let place = cluster.place("web").expect("web runs");
    cluster.request(&place, ControlRequest::Shutdown);
    cluster.run();
    assert!(matches!(cluster.answer(), ControlResponse::Done { .. }));
    assert_eq!(cluster.stops[&node(&place)], "left the cluster");
    let rest: Vec<&str> = THREE.iter().copied().filter(|name| *name != place).collect();
    cluster.join(&[&rest]);
    cluster.pass(Duration::from_secs(30));
    assert!(cluster.fenced.is_empty());
    assert!(cluster.place("web").is_some_and(|now| now != place));
    let nodes = cluster.summary(rest[0]).nodes;
    assert_eq!(nodes.iter().filter(|node| node.state == NodeCondition::Offline).count(), 1);
}

#[test]
fn a_node_that_cannot_be_emptied_leaves_loudly_after_a_bound() {
    let mut cluster = Cluster::started(THREE, &service("web"));
    cluster.pass(Duration::from_secs(30));
    let place = cluster.place("web").expect("web runs");
    cluster.failing.insert("stop web".to_owned());
    cluster.fencing_fails = u32::MAX;
    cluster.step(&node(&place), Input::Shutdown);
    cluster.pass(Duration::from_secs(30));
    assert!(cluster.stops.is_empty(), "the time is not up yet");
    cluster.pass(Duration::from_secs(40));
    assert_eq!(cluster.stops[&node(&place)], "left the cluster, but not all resources stopped in time");
    assert!(cluster.logged(&place, EventKind::Alert).iter().any(|text| text.contains("not all resources stopped")));
}

#[test]
fn a_node_leaves_only_after_a_stop_that_takes_long() {
    let operations = "operations = [{ name = \"stop\", timeout = \"300s\" }]\n";
    let of_a_template = format!("template = \"long\"\n[templates.long]\n{operations}");
    for rest in [operations, &of_a_template] {
        let mut cluster = Cluster::started(THREE, &(service("web") + rest));
        let place = cluster.place("web").expect("web runs");
        cluster.hanging.insert("stop web".to_owned());
        cluster.step(&node(&place), Input::Shutdown);
        cluster.pass(Duration::from_secs(290));
        assert!(cluster.stops.is_empty(), "{:?}", cluster.stops);
        cluster.hanging.clear();
        cluster.run();
        assert_eq!(cluster.stops[&node(&place)], "left the cluster");
    }
}

#[test]
fn a_partly_fenced_node_is_not_switched_on_when_quorum_is_lost() {
    let second = "[fencing.second]\nagent = \"fence_pdu\"\nnodes = [\"gamma\"]\n\
                  [[location]]\nresource = \"web\"\nnode = \"gamma\"\nscore = 100\n";
    let both = "addresses = [\"10.0.0.3\"]\nfencing = [[\"pdu\", \"second\"]]\n";
    let text = file(THREE, &(service("web") + second)).replace("addresses = [\"10.0.0.3\"]\n", both);
    let mut cluster = Cluster::new(THREE, &text);
    cluster.join(&[THREE]);
    cluster.run();
    assert_eq!(cluster.place("web").as_deref(), Some("gamma"));
    cluster.power_off("gamma");
    cluster.join(&[&["alpha", "beta"]]);
    let mut random = fastrand::Rng::with_seed(1);
    for _ in 0..2000 {
        if cluster.fenced.is_empty() && !(cluster.deliver() || cluster.write() || cluster.work_any(&mut random)) {
            cluster.advance(Duration::from_millis(100));
        }
    }
    assert_eq!(cluster.fenced, [node("gamma")], "{}", cluster.last_events(20));
    cluster.join(&[&["alpha"], &["beta"]]);
    assert!(!cluster.gives_power(), "beta may continue the fencing together with another node");
    cluster.run();
    assert!(!cluster.gives_power());
    cluster.join(&[&["alpha", "beta"]]);
    cluster.pass(Duration::from_secs(4));
    assert_eq!(cluster.fenced, [node("gamma"), node("gamma"), node("gamma")], "one device, then both");
}

#[test]
fn status_and_quorum_are_answered_by_any_member_also_without_quorum() {
    let mut cluster = Cluster::started(THREE, "");
    cluster.fencing_fails = u32::MAX;
    cluster.join(&[&["gamma"], &["alpha", "beta"]]);
    cluster.settle();
    let summary = cluster.summary("gamma");
    assert!(!summary.quorum.quorate);
    assert!(summary.problems[0].title.contains("no quorum"), "{:?}", summary.problems);
    let ControlResponse::Quorum { quorum, members, .. } = cluster.ask("alpha", ControlRequest::Quorum) else {
        panic!()
    };
    assert!(quorum.quorate);
    assert_eq!(members, [node("alpha"), node("beta")]);
    let response = cluster.ask("gamma", ControlRequest::ConfirmFenced { node: node("alpha") });
    assert!(matches!(response, ControlResponse::Refused { kind: Refusal::NotQuorate, .. }), "{response:?}");
}

#[test]
fn wait_for_all_holds_quorum_back_until_everybody_was_seen_once() {
    let names = &["alpha", "beta"];
    let text = file(names, "[quorum]\nwait-for-all = true\nauto-tie-breaker = \"lowest\"\n");
    let mut cluster = Cluster::new(names, &text);
    cluster.disks.values_mut().for_each(|disk| disk.generation = cib::Generation::new(0, 1));
    names.iter().for_each(|name| cluster.boot(name));
    cluster.join(&[&["alpha"]]);
    cluster.settle();
    assert!(!cluster.nodes[&node("alpha")].is_quorate());
    cluster.join(&[names]);
    cluster.settle();
    assert!(cluster.nodes[&node("alpha")].is_quorate());
    cluster.kill_daemon("beta");
    cluster.join(&[&["alpha"]]);
    cluster.settle();
    assert!(cluster.nodes[&node("alpha")].is_quorate(), "a node seen once counts until the whole cluster has stopped");
}

#[test]
fn followers_continue_where_they_stopped_or_learn_of_a_gap() {
    let mut cluster = Cluster::started(THREE, "");
    let mut follow = |query: EventQuery| {
        cluster.replies.clear();
        cluster.request("beta", ControlRequest::Events(query));
        cluster.join(&[&["alpha", "beta"], &["gamma"]]);
        cluster.settle();
        cluster.join(&[THREE]);
        cluster.settle();
        let mut replies = std::mem::take(&mut cluster.replies).into_iter().map(|(_, _, response)| response);
        let Some(ControlResponse::EventsBegin { missed }) = replies.next() else { panic!("no start") };
        let events = replies.map(|response| match response {
            ControlResponse::Event(event) => event,
            other => panic!("{other:?}"),
        });
        (missed, events.collect::<Vec<_>>())
    };
    let (missed, events) = follow(EventQuery::with_history());
    assert!(!missed && events.is_sorted_by(|one, next| one.number < next.number), "{events:?}");
    assert!(events[0].text.contains("starts"), "{events:?}");
    let known = &events[events.len() - 3];
    let since = |number| EventQuery { since: Some(number), ..EventQuery::default() };
    let (missed, later) = follow(since(known.number));
    assert!(!missed);
    assert_eq!(later[..2], events[events.len() - 2..]);
    let (missed, later) = follow(since(known.number - 1));
    assert!(missed || later[0].number == known.number, "{later:?}");
    assert!(follow(since(7)).0, "no such event");
    let (_, lost) =
        follow(EventQuery { kind: Some(EventKind::Lost), about: Some("gamma".to_owned()), ..EventQuery::default() });
    assert!(lost.iter().all(|event| event.kind == EventKind::Lost && event.mentions("gamma")) && !lost.is_empty());
}
