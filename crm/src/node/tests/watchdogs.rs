//! Watchdog fencing: when a cold start may rely on the watchdog of a missing node, and when a node may disarm it.

use super::THREE;
use super::cluster::{Cluster, apply, file, node, node_mode, refusal, service};
use super::remote::{far, with_tables};
use crate::node::Input;
use crate::remote::RemoteInput;
use api::Readiness;
use api::control::{ControlRequest, ControlResponse};
use config::NodeMode;
use resource_agents::Exit;
use std::time::Duration;

const TIMEOUT: Duration = Duration::from_secs(10);

fn text(rest: &str) -> String {
    file(THREE, rest).replace("\"fence_pdu\"", "\"watchdog\"\nparams.timeout = 10")
}

fn arm(cluster: &mut Cluster, names: &[&str]) {
    names.iter().for_each(|name| cluster.step(&node(name), Input::Watchdog { armed: Some(TIMEOUT) }));
}

fn web_on_gamma() -> String {
    service("web") + "prefer = { gamma = 100 }\n"
}

fn armed_cluster(rest: &str) -> Cluster {
    let mut cluster = Cluster::new(THREE, &text(rest));
    arm(&mut cluster, THREE);
    cluster.join(&[THREE]);
    cluster.pass(Duration::from_secs(30));
    cluster
}

fn readiness(cluster: &Cluster, name: &str) -> Readiness {
    let all = cluster.nodes[&node("alpha")].cib().fencing().readiness();
    all.into_iter().find(|it| it.node.as_str() == name).unwrap()
}

/// Cuts the power of all members, and boots alpha and beta.
fn start_without_gamma(cluster: &mut Cluster) {
    THREE.iter().for_each(|name| cluster.power_off(name));
    THREE[..2].iter().for_each(|name| cluster.boot(name));
    arm(cluster, &THREE[..2]);
    cluster.join(&[&THREE[..2]]);
    cluster.settle();
}

#[test]
fn a_cold_start_relies_on_a_watchdog_that_was_armed() {
    let mut cluster = armed_cluster(&web_on_gamma());
    for _ in 0..2 {
        start_without_gamma(&mut cluster);
        assert_eq!(readiness(&cluster, "gamma").armed, Some(TIMEOUT));
    }
}

#[test]
fn a_cold_start_does_not_rely_on_a_node_in_maintenance_mode_unless_it_was_off() {
    let mut cluster = armed_cluster(&web_on_gamma());
    cluster.change("alpha", node_mode("gamma", Some(NodeMode::Maintenance)));
    start_without_gamma(&mut cluster);
    let Readiness { armed: None, missing: Some(why), .. } = readiness(&cluster, "gamma") else { panic!() };
    assert!(why.contains("maintenance mode") && why.ends_with("paceline fencing confirm gamma"), "{why}");
    cluster.ask("alpha", ControlRequest::ConfirmFenced { node: node("gamma") });
    cluster.settle();
    start_without_gamma(&mut cluster);
    assert_eq!(readiness(&cluster, "gamma").armed, Some(TIMEOUT));
}

#[test]
fn a_cold_start_does_not_rely_on_a_watchdog_whose_settings_have_changed() {
    let mut cluster = armed_cluster("");
    start_without_gamma(&mut cluster);
    cluster.change("alpha", apply(&text("").replace("timeout = 10", "timeout = 5")));
    let Readiness { armed: None, unarmed: Some(why), .. } = readiness(&cluster, "gamma") else { panic!() };
    assert!(why.contains("present settings"), "{why}");
}

#[test]
fn a_node_keeps_its_watchdog_until_the_change_is_secured() {
    let mut cluster = armed_cluster(&web_on_gamma());
    cluster.slow_disks.extend([node("alpha"), node("beta")]);
    cluster.request("alpha", node_mode("gamma", Some(NodeMode::Maintenance)));
    cluster.pass(2 * TIMEOUT);
    let gamma = &cluster.nodes[&node("gamma")];
    assert!(gamma.watchdog().is_some() && !gamma.is_emptied());
    cluster.slow_disks.clear();
    cluster.settle();
    let gamma = &cluster.nodes[&node("gamma")];
    assert!(gamma.watchdog().is_none() && gamma.is_emptied());
}

#[test]
fn a_remote_node_keeps_its_watchdog_until_the_change_is_secured() {
    let mut cluster = with_tables(&far().replace("\"fence_pdu\"", "\"watchdog\"\nparams.timeout = 10"));
    cluster.slow_disks.extend([node("alpha"), node("beta")]);
    cluster.request("alpha", node_mode("far", Some(NodeMode::Maintenance)));
    cluster.pass(2 * TIMEOUT);
    assert!(cluster.remote_node("far").watchdog().is_some());
    cluster.slow_disks.clear();
    cluster.settle();
    assert!(cluster.remote_node("far").watchdog().is_none());
}

#[test]
fn a_cold_start_relies_on_the_watchdog_of_a_remote_node() {
    let mut cluster = with_tables(&far().replace("\"fence_pdu\"", "\"watchdog\"\nparams.timeout = 10"));
    cluster.power_off("far");
    start_without_gamma(&mut cluster);
    assert_eq!(readiness(&cluster, "far").armed, Some(TIMEOUT));
}

#[test]
fn only_a_service_that_was_unmanaged_on_the_missing_node_waits_for_a_confirmation() {
    let files = |managed: bool| format!("{}managed = {managed}\n{}", web_on_gamma(), service("db"));
    let mut cluster = armed_cluster(&files(true));
    cluster.change("alpha", apply(&text(&files(false))));
    cluster.run();
    start_without_gamma(&mut cluster);
    cluster.change("alpha", apply(&text(&files(true))));
    cluster.pass(Duration::from_secs(30));
    assert!(cluster.place("db").is_some() && cluster.place("web").is_none(), "{}", cluster.last_events(40));
    cluster.ask("alpha", ControlRequest::ConfirmFenced { node: node("gamma") });
    cluster.pass(Duration::from_secs(5));
    assert!(cluster.place("web").is_some(), "{}", cluster.last_events(40));
}

#[test]
fn nodes_that_leave_together_keep_quorum_for_a_slow_stop() {
    let mut cluster = armed_cluster(&(web_on_gamma() + "[defaults.operation]\ntimeout = \"5m\"\n"));
    cluster.hanging.insert("stop web".to_owned());
    ["gamma", "alpha", "beta"].iter().for_each(|name| cluster.request(name, ControlRequest::Shutdown));
    cluster.pass(Duration::from_secs(100));
    assert!(cluster.stops.is_empty(), "{:?}", cluster.stops);
    let stop = cluster.invocations.pop().unwrap();
    cluster.running.clear();
    cluster.finish(stop, Exit::Code(0), "");
    cluster.pass(Duration::from_secs(1));
    assert_eq!(cluster.stops.len(), 3, "{}", cluster.last_events(40));
}

fn unmanaged_web() -> String {
    web_on_gamma() + "managed = false\n"
}

fn may_disarm(cluster: &Cluster, name: &str) -> bool {
    cluster.nodes[&node(name)].is_emptied()
}

#[test]
fn a_node_leaves_a_service_running_only_when_a_quorum_has_stored_that() {
    for request in [apply(&text(&unmanaged_web())), node_mode("gamma", Some(NodeMode::Maintenance))] {
        let mut cluster = armed_cluster(&web_on_gamma());
        cluster.slow_disks.extend([node("alpha"), node("beta")]);
        cluster.request("alpha", request);
        cluster.run();
        cluster.request("gamma", ControlRequest::Shutdown);
        cluster.pass(TIMEOUT);
        assert!(cluster.stops.is_empty() && !may_disarm(&cluster, "gamma"), "{}", cluster.last_events(40));
        cluster.slow_disks.clear();
        cluster.settle();
        assert_eq!((cluster.stops.len(), cluster.place("web").as_deref()), (1, Some("gamma")));
    }
}

#[test]
fn a_remote_node_leaves_a_service_running_only_when_a_quorum_has_stored_that() {
    let mut cluster = with_tables(&far().replace("\"fence_pdu\"", "\"watchdog\"\nparams.timeout = 10"));
    cluster.slow_disks.extend([node("alpha"), node("beta")]);
    cluster.request("alpha", node_mode("far", Some(NodeMode::Maintenance)));
    cluster.run();
    cluster.step_remote(&node("far"), RemoteInput::Shutdown);
    cluster.pass(TIMEOUT);
    assert!(cluster.remote.is_on(&node("far")), "{}", cluster.last_events(40));
    cluster.slow_disks.clear();
    cluster.settle();
    assert!(!cluster.remote.is_on(&node("far")), "{}", cluster.last_events(40));
}

#[test]
fn without_quorum_a_node_with_an_unmanaged_service_may_disarm_only_if_the_others_have_left() {
    for have_left in [true, false] {
        let mut cluster = armed_cluster(&web_on_gamma());
        cluster.change("alpha", apply(&text(&unmanaged_web())));
        cluster.run();
        assert!(may_disarm(&cluster, "gamma"));
        if have_left {
            for (at, name) in THREE[..2].iter().enumerate() {
                cluster.request(name, ControlRequest::Shutdown);
                cluster.run();
                cluster.join(&[&THREE[at + 1..]]);
                cluster.run();
            }
        } else {
            cluster.fencing_fails = 1_000;
            cluster.join(&[&["alpha", "beta"], &["gamma"]]);
            cluster.run();
        }
        assert!(!cluster.nodes[&node("gamma")].is_quorate());
        assert_eq!(may_disarm(&cluster, "gamma"), have_left);
    }
}

#[test]
fn group_members_before_an_unmanaged_one_wait_for_the_confirmation_too() {
    let files = |managed: bool| {
        let group = "[groups.site]\nmembers = [\"data\", \"web\"]\nprefer = { gamma = 100 }\n";
        format!("{}{}managed = {managed}\n{group}", service("data"), service("web"))
    };
    let mut cluster = armed_cluster(&files(true));
    cluster.change("alpha", apply(&text(&files(false))));
    cluster.run();
    start_without_gamma(&mut cluster);
    cluster.pass(Duration::from_secs(30));
    assert_eq!(cluster.place("data"), None);
    cluster.ask("alpha", ControlRequest::ConfirmFenced { node: node("gamma") });
    cluster.pass(Duration::from_secs(5));
    assert!(cluster.place("data").is_some(), "{}", cluster.last_events(40));
}

fn fence_gamma(cluster: &mut Cluster) -> ControlResponse {
    cluster.ask("alpha", ControlRequest::Fence { node: node("gamma"), purpose: Default::default() })
}

#[test]
fn an_operator_cannot_fence_with_a_watchdog_before_the_cold_start_would() {
    let mut cluster = armed_cluster("");
    start_without_gamma(&mut cluster);
    cluster.pass(Duration::from_secs(15));
    assert!(refusal(fence_gamma(&mut cluster)).contains("dc-deadtime"));
    cluster.pass(Duration::from_secs(5));
    fence_gamma(&mut cluster);
    assert_eq!(cluster.fenced, [node("gamma")]);
}

#[test]
fn a_cold_start_does_not_rely_on_a_node_that_knows_a_longer_wait() {
    let mut cluster = armed_cluster("");
    start_without_gamma(&mut cluster);
    for (seconds, armed) in [(30, Some(TIMEOUT)), (1, None)] {
        cluster.change("alpha", apply(&text(&format!("[properties]\ndc-deadtime = \"{seconds}s\"\n"))));
        assert_eq!(readiness(&cluster, "gamma").armed, armed);
    }
}

#[test]
fn a_node_that_was_without_quorum_waits_again_for_unseen_nodes() {
    for has_seen_gamma in [true, false] {
        let mut cluster = armed_cluster(&web_on_gamma());
        cluster.fencing_fails = 1_000;
        if !has_seen_gamma {
            start_without_gamma(&mut cluster);
            cluster.pass(Duration::from_secs(30));
            cluster.boot("gamma");
            arm(&mut cluster, &["gamma"]);
        }
        cluster.join(&[&["alpha"], &["beta", "gamma"]]);
        cluster.run();
        cluster.power_off("beta");
        cluster.boot("beta");
        cluster.join(&[&["alpha", "beta"], &["gamma"]]);
        cluster.fencing_fails = 0;
        cluster.pass(Duration::from_secs(15));
        assert!(!cluster.fenced.contains(&node("gamma")), "{has_seen_gamma}: {}", cluster.last_events(40));
        assert!(refusal(fence_gamma(&mut cluster)).contains("dc-deadtime"));
        cluster.pass(Duration::from_secs(6));
        assert!(cluster.fenced.contains(&node("gamma")), "{}", cluster.last_events(40));
    }
}
