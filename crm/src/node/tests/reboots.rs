//! Tests for reboots of hosts, one at a time.

use super::THREE;
use super::cluster::{Cluster, apply, file, node, node_mode, refusal, service};
use api::control::{ControlRequest, RebootAction};
use api::problem::ProblemKind;
use api::{RebootStage, Reboots};
use std::time::Duration;

const TWO: &[&str] = &["alpha", "beta"];

fn request(action: RebootAction) -> ControlRequest {
    ControlRequest::Reboot { action }
}

fn start(nodes: &[&str], command: Option<&str>) -> ControlRequest {
    request(RebootAction::Start {
        nodes: nodes.iter().map(|name| node(name)).collect(),
        command: command.map(str::to_owned),
    })
}

#[track_caller]
fn reboots(cluster: &Cluster) -> Reboots {
    let node = cluster.nodes.values().find(|node| node.is_quorate()).expect("a quorate node");
    node.cib().durable.reboots.clone()
}

/// Returns the cluster with `web`, after its first probes and with every node online.
fn started(names: &[&str], rest: &str) -> Cluster {
    Cluster::idle(names, &(service("web") + rest))
}

/// Lets the cluster continue until a host reboots, and returns its node. All others keep their daemons and services.
fn next_reboot(cluster: &mut Cluster, names: &[&str]) -> Option<String> {
    for _ in 0..20 {
        cluster.run();
        let Some(name) = cluster.rebooting.pop_first() else { continue };
        assert!(cluster.rebooting.is_empty(), "{name} and {:?} reboot at the same time", cluster.rebooting);
        assert_eq!(cluster.stops.get(&name).map(String::as_str), Some("left the cluster"));
        assert!(cluster.running.iter().all(|(place, _)| *place != name), "{:?}", cluster.running);
        assert!(cluster.place("web").is_some(), "web does not run while {name} reboots");
        let others: Vec<&str> = names.iter().copied().filter(|other| *other != name.as_str()).collect();
        cluster.power_off(name.as_str());
        cluster.join(&[&others]);
        cluster.pass(Duration::from_secs(60));
        assert!(cluster.rebooting.is_empty(), "another node reboots while {name} is away");
        return Some(name.to_string());
    }
    None
}

fn return_node(cluster: &mut Cluster, name: &str, names: &[&str]) {
    cluster.boot(name);
    cluster.join(&[names]);
    cluster.settle();
}

#[test]
fn hosts_reboot_one_after_the_other_and_the_dc_too() {
    for (names, rest) in [(THREE, ""), (TWO, "[quorum]\ntwo-node = true\n")] {
        let mut cluster = started(names, rest);
        assert!(cluster.change("beta", start(names, None)));
        for name in names {
            assert_eq!(next_reboot(&mut cluster, names).as_deref(), Some(*name), "{}", cluster.last_events(30));
            return_node(&mut cluster, name, names);
        }
        assert_eq!(next_reboot(&mut cluster, names), None);
        assert_eq!(reboots(&cluster), Reboots::default());
        assert!(
            cluster.fenced.is_empty() && cluster.summary("alpha").risks.iter().all(|it| it.kind != ProblemKind::Reboot)
        );
    }
}

#[test]
fn a_failed_command_stops_the_reboots_until_an_operator_continues() {
    let mut cluster = started(THREE, "prefer = { beta = 50 }\n");
    let place = cluster.place("web").unwrap();
    let order: Vec<&str> =
        std::iter::once(place.as_str()).chain(THREE.iter().copied().filter(|name| *name != place)).collect();
    cluster.failing.insert("upgrade".to_owned());
    cluster.ask("beta", start(&order, Some("upgrade --password=hunter2")));
    assert_eq!(next_reboot(&mut cluster, THREE), None);
    let problem = reboots(&cluster).problem.expect("the command failed");
    assert!(problem.contains(&format!("failed on {place}")) && !problem.contains("hunter2"), "{problem}");
    assert!(cluster.place("web").is_some_and(|now| now != place), "a half upgraded node must not run services");
    let risk = |cluster: &mut Cluster| cluster.summary("alpha").risks.iter().any(|it| it.kind == ProblemKind::Reboot);
    assert!(risk(&mut cluster));
    assert!(refusal(cluster.ask("gamma", start(THREE, None))).contains("the reboots have stopped"));

    cluster.failing.clear();
    cluster.ask("gamma", request(RebootAction::Continue));
    assert_eq!(next_reboot(&mut cluster, THREE), Some(place.clone()));
    cluster.ask(order[1], request(RebootAction::Cancel));
    return_node(&mut cluster, &place, THREE);
    assert_eq!(next_reboot(&mut cluster, THREE), None);
    assert!(reboots(&cluster).is_complete() && !risk(&mut cluster));
}

#[test]
fn no_node_reboots_if_that_costs_quorum_or_a_service() {
    let mut cluster = started(TWO, "");
    assert!(refusal(cluster.ask("alpha", start(TWO, None))).contains("the cluster loses quorum"));

    let pinned = "prefer = { alpha = 100, beta = \"never\", gamma = \"never\" }\n";
    let mut cluster = Cluster::new(THREE, &file(THREE, &(service("web") + pinned)));
    cluster.join(&[THREE]);
    cluster.pass(Duration::from_secs(30));
    assert!(refusal(cluster.ask("beta", start(&["alpha"], None))).contains("alpha was not rebooted: web would stop"));

    let mut cluster = started(THREE, "");
    cluster.ask("beta", start(THREE, None));
    assert_eq!(next_reboot(&mut cluster, THREE).as_deref(), Some("alpha"));
    cluster.rejoin("alpha");
    cluster.power_off("gamma");
    cluster.join(&[TWO]);
    assert_eq!(next_reboot(&mut cluster, TWO), None);
    let problem = reboots(&cluster).problem.expect("beta must stay");
    assert!(problem.contains("beta was not rebooted: without it, the cluster loses quorum"), "{problem}");
}

#[test]
fn only_one_node_has_the_permission_to_reboot() {
    let mut cluster = started(THREE, "");
    let permit = || request(RebootAction::Permit);
    assert!(cluster.change("beta", permit()));
    assert!(refusal(cluster.ask("gamma", permit())).contains("beta has the permission to reboot"));
    assert!(refusal(cluster.ask("gamma", start(THREE, None))).contains("beta has the permission to reboot"));
    // A restart of the daemon does not end it.
    cluster.kill_daemon("beta");
    cluster.rejoin("beta");
    cluster.pass(Duration::from_secs(30));
    assert!(matches!(reboots(&cluster).turn.unwrap().stage, RebootStage::Permitted { .. }));
    let risk = |cluster: &mut Cluster| cluster.summary("alpha").risks.iter().any(|it| it.kind == ProblemKind::Reboot);
    assert!(!risk(&mut cluster));
    cluster.pass(Duration::from_secs(3600));
    assert!(risk(&mut cluster));

    cluster.lose("beta");
    cluster.pass(Duration::from_secs(30));
    assert!(refusal(cluster.ask("gamma", permit())).contains("beta"));
    cluster.hanging.insert("check web on beta".to_owned());
    return_node(&mut cluster, "beta", THREE);
    cluster.pass(Duration::from_secs(60));
    cluster.hanging.clear();
    cluster.pass(Duration::from_secs(60));
    assert!(refusal(cluster.ask("gamma", permit())).contains("beta has rebooted; waiting until it is healthy"));
    cluster.ask("alpha", ControlRequest::Cleanup { resource: None, node: None });
    cluster.pass(Duration::from_secs(30));
    assert!(cluster.change("gamma", permit()));
}

#[test]
fn a_host_that_does_not_return_stops_the_reboots() {
    let mut cluster = started(THREE, "");
    cluster.ask("beta", start(THREE, None));
    assert_eq!(next_reboot(&mut cluster, THREE).as_deref(), Some("alpha"));
    cluster.pass(Duration::from_secs(1800));
    let problem = reboots(&cluster).problem.expect("alpha is away");
    assert!(problem.contains("alpha did not finish its reboot within 30m: alpha is offline"), "{problem}");
    // The DC changes, and alpha returns after all.
    return_node(&mut cluster, "alpha", THREE);
    cluster.ask("gamma", request(RebootAction::Continue));
    assert_eq!(next_reboot(&mut cluster, THREE).as_deref(), Some("beta"), "{}", cluster.last_events(30));
}

#[test]
fn a_reboot_waits_for_a_running_job_which_does_not_begin_again() {
    let mut cluster = started(THREE, "[jobs.backup]\nrun = \"save\"\nschedule = \"* * * * *\"\nwith = \"web\"\n");
    cluster.hanging.insert("run backup".to_owned());
    cluster.pass(Duration::from_secs(60));
    assert!(refusal(cluster.ask("alpha", request(RebootAction::Permit))).contains("job backup is running on alpha"));
    cluster.ask("beta", start(&["alpha"], None));
    cluster.pass(Duration::from_secs(1000));
    assert_eq!(cluster.summary("beta").procedures, ["alpha reboots next, but waits: job backup is running on alpha"]);
    cluster.hanging.clear();
    let before = cluster.job_runs.len();
    assert_eq!(next_reboot(&mut cluster, THREE).as_deref(), Some("alpha"));
    assert_eq!(cluster.job_runs.len(), before, "web may move back");
    return_node(&mut cluster, "alpha", THREE);
    cluster.pass(Duration::from_secs(30));
    assert!(cluster.job_runs.len() > before);
    assert_eq!(cluster.ordered("beta", "job backup gets SIGTERM"), 0);
}

#[test]
fn a_node_that_is_lost_with_the_permission_holds_back_jobs_for_an_hour() {
    let mut cluster = started(THREE, "[jobs.backup]\nrun = \"save\"\nschedule = \"00:30\"\nwith = \"web\"\n");
    assert!(cluster.change("alpha", request(RebootAction::Permit)));
    cluster.lose("alpha");
    for runs in [0, 1] {
        cluster.pass(Duration::from_secs(2000));
        // The daemon sends this input regularly.
        cluster.step(&cluster.dc(), crate::node::Input::RingRisks(Vec::new()));
        cluster.settle();
        assert_eq!(cluster.job_runs.len(), runs);
    }
}

#[test]
fn a_primary_waits_for_a_successor_and_the_next_turn_for_its_replica() {
    let mut cluster = started(THREE, super::clones::PROMOTABLE);
    assert!(cluster.summary("beta").resources.iter().any(|it| it.lacks_promoted));
    cluster.set_attribute("alpha", "master-many", Some("10"));
    cluster.rest("alpha");
    assert!(refusal(cluster.ask("alpha", request(RebootAction::Permit))).contains("no other instance of many"));
    cluster.ask("beta", start(&["alpha", "gamma"], None));
    assert_eq!(next_reboot(&mut cluster, THREE), None);
    cluster.set_attribute("beta", "master-many", Some("5"));
    assert_eq!(next_reboot(&mut cluster, THREE).as_deref(), Some("alpha"));
    return_node(&mut cluster, "alpha", THREE);
    assert_eq!(next_reboot(&mut cluster, THREE), None);
    assert!(cluster.summary("beta").procedures[0].contains("many cannot be promoted on alpha yet"));
    cluster.set_attribute("alpha", "master-many", Some("1"));
    assert_eq!(next_reboot(&mut cluster, THREE).as_deref(), Some("gamma"));
}

#[test]
fn no_permission_is_given_for_unmanaged_services_or_too_few_instances() {
    let rest = |line| apply(&file(THREE, &(service("web") + line)));
    let clone = service("many") + "[clones.all]\nresource = \"many\"\nreplicas = 3\n";
    for (more, change, why) in [
        ("", rest("[properties]\nmaintenance-mode = true\n"), "it is in maintenance mode"),
        ("", rest("managed = false\n"), "web cannot move: it is unmanaged on alpha"),
        (&clone, node_mode("gamma", Some(config::NodeMode::Standby)), "1 would run, and `max-unavailable` requires 2"),
    ] {
        let mut cluster = started(THREE, more);
        assert!(cluster.change("beta", change));
        let refused = refusal(cluster.ask("alpha", request(RebootAction::Permit)));
        assert!(refused.contains(why), "{refused}");
    }
}

#[test]
fn the_permission_ends_with_the_removal_of_its_node() {
    let mut cluster = started(THREE, "");
    assert!(cluster.change("gamma", request(RebootAction::Permit)));
    cluster.lose("gamma");
    cluster.pass(Duration::from_secs(30));
    assert!(cluster.change("alpha", apply(&file(TWO, &service("web")))));
    assert!(reboots(&cluster).is_complete());
}

#[test]
fn nothing_disturbs_the_command_before_a_reboot() {
    let mut cluster = started(THREE, "");
    cluster.hanging.insert("upgrade".to_owned());
    cluster.ask("beta", start(&["alpha"], Some("upgrade")));
    cluster.run();
    assert!(!cluster.change("beta", request(RebootAction::Continue)));
    assert!(
        refusal(cluster.ask("beta", ControlRequest::RestartDaemon { node: node("alpha"), wait: false }))
            .contains("alpha reboots next: it runs")
    );
}

#[test]
fn a_node_does_not_reboot_after_its_service_has_failed_on_the_others() {
    let mut cluster = started(THREE, "");
    cluster.failing.extend(["beta", "gamma"].map(|name| format!("start web on {name}")));
    cluster.change("beta", start(&["alpha"], None));
    assert_eq!(next_reboot(&mut cluster, THREE), None);
    assert!(reboots(&cluster).problem.is_some_and(|it| it.contains("web has failed")));
    assert_eq!(cluster.place("web").as_deref(), Some("alpha"));
}
