//! Nodes that return from their fencing with running services, as after a pause of their hosts.

use super::THREE;
use super::cluster::{Cluster, file, node, service};
use super::remote::{far, with_tables};
use crate::node::Input;
use api::control::ControlRequest;
use api::event::EventKind;
use fencing::FencingPurpose;
use std::time::Duration;

const LONG: Duration = Duration::from_secs(45);

const CLONE: &str = "[resources.many]\nagent = \"ocf:test:Stateful\"\n\
                     [clones.all]\nresource = \"many\"\npromotable = true\nnotify = true\n";

/// Returns a cluster with watchdogs that never reset, in which gamma runs `web` and the primary of `many`.
fn cluster(options: &str) -> Cluster {
    let rest = format!("{}prefer = {{ gamma = 100 }}\n{options}\n{CLONE}", service("web"));
    let mut cluster = Cluster::new(THREE, &file(THREE, &rest).replace("fence_pdu", "watchdog"));
    cluster.join(&[THREE]);
    THREE.iter().for_each(|name| arm(&mut cluster, name));
    cluster.pass(LONG);
    for (name, score) in [("gamma", "30"), ("alpha", "20"), ("beta", "10")] {
        cluster.set_attribute(name, "master-many", Some(score));
        cluster.run();
    }
    assert!(cluster.place("web").as_deref() == Some("gamma") && primaries(&cluster) == ["gamma"]);
    cluster.foreign_plugs.extend(["gamma".to_owned(), String::new()]);
    cluster
}

fn arm(cluster: &mut Cluster, name: &str) {
    cluster.step(&node(name), Input::Watchdog { armed: Some(Duration::from_secs(5)) });
}

fn primaries(cluster: &Cluster) -> Vec<&str> {
    cluster.promoted.iter().map(|(place, _)| place.as_str()).collect()
}

fn risks(cluster: &mut Cluster) -> String {
    cluster.summary("alpha").risks.iter().map(|risk| format!("{risk:?}\n")).collect()
}

/// Pauses a node until the cluster has taken over its services, which continue afterwards.
fn pause(cluster: &mut Cluster, name: &str, lose: impl Fn(&mut Cluster)) {
    let running = Vec::from_iter(cluster.running.extract_if(.., |it| it.0 == node(name)));
    let promoted = Vec::from_iter(cluster.promoted.extract_if(.., |it| it.0 == node(name)));
    let daemon = cluster.nodes.remove(&node(name));
    lose(cluster);
    cluster.pass(LONG);
    assert!(cluster.place("web").is_some(), "{}", cluster.last_events(40));
    cluster.nodes.extend(daemon.map(|it| (node(name), it)));
    cluster.running.extend(running);
    cluster.promoted.extend(promoted);
    cluster.calls.clear();
}

fn pause_gamma(cluster: &mut Cluster) {
    pause(cluster, "gamma", |it| it.join(&[&["alpha", "beta"]]));
}

/// Returns the calls that have interrupted a service, such as "stop web on beta".
fn interruptions(cluster: &Cluster) -> Vec<&str> {
    let ends = cluster.calls.keys().filter(|it| it.starts_with("stop ") || it.starts_with("demote "));
    ends.filter(|it| it.contains(" on ")).map(String::as_str).collect()
}

#[test]
fn a_member_that_has_survived_its_fencing_ends_its_services_and_no_others() {
    for (restarts, options) in [(false, ""), (true, ""), (false, "multiple-active = \"block\"")] {
        let mut cluster = cluster(options);
        pause_gamma(&mut cluster);
        if restarts {
            cluster.kill_daemon("gamma");
            cluster.boot("gamma");
        }
        cluster.join(&[THREE]);
        arm(&mut cluster, "gamma");
        cluster.pass(LONG);
        let expected = ["demote many on gamma", "stop many on gamma", "stop web on gamma"];
        assert_eq!(interruptions(&cluster), expected, "{restarts} {options}");
        assert_eq!(primaries(&cluster), ["alpha"]);
        assert!(cluster.running.contains(&(node("gamma"), "many".to_owned())), "no other node can take the instance");
        let risks = risks(&mut cluster);
        assert!(risks.contains("its host was paused") && !risks.contains("plug"), "{risks}");
    }
}

#[test]
fn the_loss_of_a_survivor_interrupts_no_successor() {
    let mut cluster = cluster("");
    pause_gamma(&mut cluster);
    cluster.hanging.extend(["stop web on gamma", "demote many on gamma"].map(str::to_owned));
    cluster.join(&[THREE]);
    cluster.run();
    cluster.lose("gamma");
    cluster.pass(LONG);
    assert!(interruptions(&cluster).is_empty() && primaries(&cluster) == ["alpha"], "{:?}", interruptions(&cluster));
}

#[test]
fn a_remote_node_that_has_survived_its_fencing_ends_its_services_and_no_others() {
    let unprobed = "[[location]]\nresource = 'web'\nnode = 'far'\nscore = 1\ndiscovery = 'never'\n";
    for (agent, restarts, rest) in [("fence_pdu", false, ""), ("watchdog", false, unprobed), ("watchdog", true, "")] {
        let mut cluster = with_tables(&(far().replace("fence_pdu", agent) + rest));
        cluster.foreign_plugs.extend(["far".to_owned(), String::new()]);
        pause(&mut cluster, "far", |it| THREE.iter().for_each(|member| it.set_path("far", member, false)));
        if restarts {
            cluster.kill_remote("far", true);
            cluster.boot_remote("far");
        }
        THREE.iter().for_each(|member| cluster.set_path("far", member, true));
        cluster.pass(LONG);
        assert_eq!(interruptions(&cluster), ["stop web on far"], "{agent} {restarts}");
        assert!(risks(&mut cluster).contains("its host was paused"), "{agent} {restarts}");
        assert!(cluster.nodes[&node("alpha")].cib().status.fencing.survivors.is_empty());
    }
}

#[test]
fn a_watchdog_that_has_spared_an_empty_host_keeps_its_trust() {
    let mut cluster = cluster("");
    pause_gamma(&mut cluster);
    cluster.join(&[&["gamma"]]);
    cluster.pass(LONG);
    cluster.join(&[THREE]);
    cluster.pass(LONG);
    assert!(cluster.place("web").as_deref() == Some("gamma") && !risks(&mut cluster).contains("paused"));
}

#[test]
fn a_test_that_resets_the_host_ends_the_doubt_about_its_watchdog() {
    let mut cluster = cluster("");
    pause_gamma(&mut cluster);
    cluster.join(&[THREE]);
    cluster.pass(LONG);
    assert!(risks(&mut cluster).contains("paceline fencing test gamma"));
    cluster.foreign_plugs.clear();
    assert!(cluster.change("alpha", super::cluster::node_mode("gamma", Some(config::NodeMode::Standby))));
    cluster.run();
    cluster.request("alpha", ControlRequest::Fence { node: node("gamma"), purpose: FencingPurpose::Test });
    cluster.pass_with_losses(LONG);
    cluster.rejoin("gamma");
    cluster.pass(LONG);
    assert!(!risks(&mut cluster).contains("paused"));
}

/// Returns a cluster in which the watchdog of gamma is in doubt, and gamma is in standby.
fn doubted() -> Cluster {
    let mut cluster = cluster("");
    pause_gamma(&mut cluster);
    cluster.join(&[THREE]);
    cluster.pass(LONG);
    cluster.foreign_plugs.clear();
    assert!(cluster.change("alpha", super::cluster::node_mode("gamma", Some(config::NodeMode::Standby))));
    cluster.run();
    cluster
}

/// Requests a test of gamma, whose agent does not end.
fn begin_test(cluster: &mut Cluster) {
    cluster.hanging.insert("fence".to_owned());
    cluster.request("alpha", ControlRequest::Fence { node: node("gamma"), purpose: FencingPurpose::Test });
    cluster.pass(Duration::from_secs(1));
}

fn has_passed_test(cluster: &Cluster) -> bool {
    let last = cluster.nodes[&node("alpha")].cib().fencing().fencings().next_back().unwrap().clone();
    let is_logged = cluster.logged("alpha", EventKind::Fenced).concat().contains("the test has succeeded");
    assert_eq!(last.is_proof(), is_logged, "{last:?}");
    is_logged
}

#[test]
fn a_quick_boot_confirms_the_test_of_a_watchdog() {
    for (boots, is_missed) in [(true, true), (true, false), (false, true), (false, false)] {
        let mut cluster = doubted();
        begin_test(&mut cluster);
        if boots {
            cluster.power_off("gamma");
        } else {
            cluster.kill_daemon("gamma");
        }
        if is_missed {
            cluster.join(&[&["alpha", "beta"]]);
            cluster.settle();
        }
        cluster.rejoin("gamma");
        cluster.hanging.clear();
        cluster.pass(LONG);
        assert_eq!(has_passed_test(&cluster), boots, "{is_missed}");
        assert_eq!(cluster.disks[&node("beta")].wrong_reports.is_empty(), boots, "{is_missed}");
    }
}

#[test]
fn a_boot_confirms_no_test_of_a_power_switch_or_of_an_unarmed_watchdog() {
    let levels = "[fencing.dog]\nagent = 'watchdog'\nnodes = ['gamma']\n";
    for (text, is_armed) in [(file(THREE, levels), true), (file(THREE, "").replace("fence_pdu", "watchdog"), false)] {
        let mut cluster = Cluster::new(THREE, &text);
        cluster.join(&[THREE]);
        if is_armed {
            arm(&mut cluster, "gamma");
        }
        cluster.pass(LONG);
        begin_test(&mut cluster);
        cluster.lose("gamma");
        cluster.settle();
        cluster.rejoin("gamma");
        cluster.settle();
        assert!(!has_passed_test(&cluster), "{is_armed}");
    }
}

#[test]
fn a_watchdog_stays_in_doubt_if_the_risk_of_pauses_is_accepted() {
    let mut cluster = doubted();
    let agent = "agent = \"watchdog\"";
    let old = cluster.disks[&node("alpha")].text.clone();
    assert!(old.contains(agent));
    let new = old.replace(agent, &format!("{agent}\nparams = {{ accept_pause_risk = true }}"));
    assert!(cluster.change("alpha", super::cluster::apply(&new)));
    cluster.pass(LONG);
    assert!(risks(&mut cluster).contains("paceline fencing test gamma"));
}

#[test]
fn a_short_pause_leads_to_advice_about_the_token() {
    for (seconds, advice) in [(2, Some("token = \"6s\"")), (100, None)] {
        let mut cluster = Cluster::idle(THREE, &service("web"));
        cluster.fencing_fails = 1000;
        cluster.join(&[&["alpha", "beta"], &["gamma"]]);
        cluster.pass(Duration::from_secs(seconds));
        cluster.join(&[THREE]);
        cluster.run();
        let logged = cluster.logged("alpha", EventKind::Fenced).concat();
        assert!(advice.map_or(!logged.contains("token"), |it| logged.contains(it)), "{logged}");
    }
}
