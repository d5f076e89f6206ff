//! Tests for nodes that leave while a resource on them cannot be stopped.

use super::THREE;
use super::cluster::{Cluster, node, node_mode, service};
use api::control::ControlRequest;
use api::event::EventKind;
use api::summary::NodeCondition;
use cib::NodeState;
use config::NodeMode;
use std::time::Duration;

/// Returns the group of `disk` and `db`. `managed` is the option of `db`.
fn stack(managed: bool) -> String {
    let prefer = "prefer = { gamma = 50 }\n";
    let managed = if managed { "" } else { "managed = false\n" };
    service("disk") + prefer + &service("db") + managed + "[groups.stack]\nmembers = [\"disk\", \"db\"]\n"
}

/// Starts a cluster in which `disk` and `db` run on gamma, and `db` is no longer managed.
fn unmanaged() -> Cluster {
    let mut cluster = Cluster::started(THREE, &stack(true));
    cluster.pass(Duration::from_secs(60));
    assert_eq!(places(&cluster), [Some("gamma"), Some("gamma")].map(|place| place.map(str::to_owned)));
    cluster.change_file("alpha", &stack(false));
    cluster.pass(Duration::from_secs(10));
    cluster
}

/// Starts the same cluster as [`unmanaged`], from which gamma then leaves.
fn left() -> Cluster {
    let mut cluster = unmanaged();
    cluster.request("gamma", ControlRequest::Shutdown);
    cluster.run();
    assert!(!cluster.nodes.contains_key(&node("gamma")), "it leaves at once");
    cluster.join(&[&["alpha", "beta"]]);
    cluster.pass(Duration::from_secs(120));
    cluster
}

fn places(cluster: &Cluster) -> [Option<String>; 2] {
    [cluster.place("disk"), cluster.place("db")]
}

fn on(place: &str) -> Option<String> {
    Some(place.to_owned())
}

#[test]
fn what_an_unmanaged_member_holds_is_left_running_with_it_and_nobody_is_fenced() {
    let mut cluster = left();
    let how = &cluster.stops[&node("gamma")];
    assert_eq!(
        how,
        "left the cluster, but these services still run: db (unmanaged), disk (db would have to stop \
     first)"
    );
    assert_eq!((places(&cluster), cluster.fenced.len()), ([on("gamma"), on("gamma")], 0));
    let summary = cluster.summary("alpha");
    assert_eq!(summary.nodes[2].state, NodeCondition::Offline);
    for resource in &summary.resources {
        let note = resource.note.as_deref().unwrap_or_default();
        assert!(note.contains("paceline fencing confirm gamma"), "{resource:?}");
    }
    assert!(!summary.resources[1].managed);
    cluster.rejoin("gamma");
    cluster.pass(Duration::from_secs(60));
    assert_eq!((places(&cluster), cluster.fenced.len()), ([on("gamma"), on("gamma")], 0), "both are found running");
}

#[test]
fn once_the_member_is_managed_again_the_node_that_left_is_made_sure_of() {
    let mut cluster = left();
    cluster.change_file("alpha", &stack(true));
    cluster.pass(Duration::from_secs(120));
    assert_eq!(cluster.fenced, [node("gamma")]);
    let [disk, db] = places(&cluster);
    assert!(disk == db && matches!(disk.as_deref(), Some("alpha" | "beta")), "{disk:?} {db:?}");
}

#[test]
fn a_service_that_cannot_move_says_what_keeps_it() {
    let mut cluster = unmanaged();
    cluster.change("alpha", node_mode("gamma", Some(NodeMode::Standby)));
    cluster.pass(Duration::from_secs(30));
    assert_eq!(places(&cluster), [on("gamma"), on("gamma")]);
    let summary = cluster.summary("beta");
    let note = summary.resources[0].note.clone().unwrap_or_default();
    assert!(note.contains("it stays on gamma as long as db runs there") && note.contains("unmanaged"), "{note}");
}

#[test]
fn a_node_that_cannot_leave_says_what_it_waits_for() {
    let blocked = "operations = [{ name = \"stop\", on-fail = \"block\" }]\n";
    let mut cluster = Cluster::started(THREE, &(service("web") + "prefer = { gamma = 50 }\n" + blocked));
    cluster.pass(Duration::from_secs(60));
    cluster.failing.insert("stop web".to_owned());
    cluster.request("gamma", ControlRequest::Shutdown);
    cluster.pass(Duration::from_secs(10));
    assert!(cluster.stops.is_empty(), "it waits for the stop");
    let words = "gamma cannot leave yet, web does not stop there: it is blocked";
    assert!(cluster.nodes[&node("gamma")].status_line().contains(words));
    for asked in THREE {
        let risks = cluster.summary(asked).risks;
        assert!(risks.iter().any(|risk| risk.text.contains(words)), "{asked}: {risks:?}");
        let alerts = cluster.logged(asked, EventKind::Alert);
        assert_eq!(alerts.iter().filter(|text| text.contains(words)).count(), 1, "{asked}: {alerts:?}");
    }
    cluster.failing.clear();
    cluster.request("alpha", ControlRequest::Cleanup { resource: None, node: None });
    cluster.run();
    assert_eq!(cluster.stops[&node("gamma")], "left the cluster");
}

#[test]
fn what_needs_a_service_that_was_left_running_does_not_stop() {
    let web = service("web") + "prefer = { beta = 50 }\nafter = [\"db\"]\n";
    let mut cluster = Cluster::idle(THREE, &(service("db") + "prefer = { gamma = 50 }\n" + &web));
    cluster.request("alpha", node_mode("gamma", Some(NodeMode::Maintenance)));
    cluster.pass(Duration::from_secs(5));
    cluster.request("gamma", ControlRequest::Shutdown);
    cluster.run();
    cluster.join(&[&["alpha", "beta"]]);
    cluster.pass(Duration::from_secs(60));
    assert_eq!((cluster.place("db"), cluster.place("web")), (on("gamma"), on("beta")));
    let orders = cluster.logged("alpha", EventKind::Ordered);
    assert!(!orders.iter().any(|text| text.starts_with("stop ")), "{orders:?}");
}

/// Starts web on gamma. A rule makes it unmanaged from minute 18 to minute 25; the simulated clock starts in minute 17.
fn managed_by_the_clock() -> Cluster {
    let rule = "date gt 1970-01-01T00:18:00Z and date lt 1970-01-01T00:25:00Z";
    let sets = format!("sets = [{{ of = \"meta\", rule = \"{rule}\", values = {{ is-managed = false }} }}]\n");
    let cluster = Cluster::idle(THREE, &(service("web") + "prefer = { gamma = 50 }\n" + &sets));
    assert_eq!(cluster.place("web"), on("gamma"));
    cluster
}

#[test]
fn what_a_rule_takes_out_of_management_is_left_running_for_as_long_as_the_rule_holds() {
    let mut cluster = managed_by_the_clock();
    cluster.pass(Duration::from_secs(120));
    cluster.request("gamma", ControlRequest::Shutdown);
    cluster.run();
    assert_eq!(
        cluster.stops.get(&node("gamma")).unwrap(),
        "left the cluster, but these services still run: web \
     (unmanaged)"
    );
    cluster.join(&[&["alpha", "beta"]]);
    cluster.pass(Duration::from_secs(120));
    assert_eq!((cluster.place("web"), cluster.fenced.len()), (on("gamma"), 0));
    cluster.pass(Duration::from_secs(300));
    assert_eq!(cluster.fenced, [node("gamma")], "it is managed again");
    assert!(matches!(cluster.place("web").as_deref(), Some("alpha" | "beta")));
}

#[test]
fn what_a_rule_may_take_out_of_management_is_waited_for_while_it_is_managed() {
    let mut cluster = managed_by_the_clock();
    cluster.request("gamma", ControlRequest::Shutdown);
    cluster.pass(Duration::from_secs(5));
    assert_eq!(cluster.stops[&node("gamma")], "left the cluster");
    cluster.join(&[&["alpha", "beta"]]);
    cluster.pass(Duration::from_secs(10));
    assert!(matches!(cluster.place("web").as_deref(), Some("alpha" | "beta")));
    assert!(cluster.fenced.is_empty());
}

/// Lets gamma leave and checks that its virtual machine keeps running on another node.
fn expect_machine_keeps_running(cluster: &mut Cluster) {
    cluster.pass(Duration::from_secs(60));
    assert_eq!(cluster.place("vm"), on("gamma"), "{}", cluster.last_events(40));
    let starts = |cluster: &Cluster| {
        let orders = cluster.logged("alpha", EventKind::Ordered);
        orders.iter().filter(|text| text.starts_with("start vm") || text.starts_with("stop vm on")).count()
    };
    cluster.fenced.clear();
    cluster.request("gamma", ControlRequest::Shutdown);
    cluster.run();
    assert!(!cluster.nodes.contains_key(&node("gamma")), "{}", cluster.last_events(40));
    let before = starts(cluster);
    cluster.join(&[&["alpha", "beta"]]);
    cluster.pass(Duration::from_secs(60));
    assert!(cluster.fenced.is_empty() && cluster.place("vm").is_some(), "{}", cluster.last_events(40));
    assert_eq!(starts(cluster), before, "{}", cluster.last_events(40));
}

const MACHINE: &str = "[resources.vm]\nagent = \"ocf:test:Machine\"\nallow-migrate = true\nprefer = { gamma = 100 }\n";

#[test]
fn a_machine_survives_the_shutdown_of_a_node_that_was_fenced_for_a_removed_resource() {
    let old = service("old") + "prefer = { gamma = 100 }\n";
    let mut cluster = Cluster::started(THREE, &(MACHINE.to_owned() + &old));
    cluster.pass(Duration::from_secs(60));
    cluster.failing.insert("stop old".to_owned());
    cluster.change_file("alpha", MACHINE);
    cluster.run();
    assert_eq!(cluster.fenced, [node("gamma")]);
    cluster.failing.clear();
    cluster.join(&[&["alpha", "beta"]]);
    cluster.run();
    cluster.rejoin("gamma");
    expect_machine_keeps_running(&mut cluster);
    let state = cluster.nodes[&node("alpha")].cib().status.nodes[&node("gamma")].state;
    assert_eq!(state, NodeState::Offline, "the failures of a removed resource are no reason to keep it lost");
}

#[test]
fn a_machine_survives_the_shutdown_of_a_node_that_keeps_an_unmanaged_resource() {
    let pet = service("pet") + "prefer = { gamma = 100 }\n";
    let mut cluster = Cluster::started(THREE, &(MACHINE.to_owned() + &pet));
    cluster.pass(Duration::from_secs(60));
    cluster.change_file("alpha", &(MACHINE.to_owned() + &pet + "managed = false\n"));
    expect_machine_keeps_running(&mut cluster);
    assert_eq!(cluster.place("pet"), on("gamma"));
}

#[test]
fn a_node_leaves_if_the_request_meets_a_view_change() {
    let mut cluster = Cluster::idle(THREE, &service("web"));
    cluster.request("alpha", ControlRequest::Leave { nodes: [node("alpha")].into(), hold: false });
    cluster.power_off("gamma");
    cluster.join(&[&["alpha", "beta"]]);
    cluster.pass_with_losses(Duration::from_secs(10));
    assert_eq!(cluster.stops[&node("alpha")], "left the cluster");
}

#[test]
fn the_last_probe_follows_the_stops_and_does_not_wait_for_other_nodes() {
    let web = service("web") + "prefer = { gamma = 50, beta = 10 }\n";
    let mut cluster = Cluster::idle(THREE, &(web + &service("db") + "managed = false\n"));
    cluster.hanging.extend(["stop web on gamma", "start web on beta"].map(str::to_owned));
    cluster.request("gamma", ControlRequest::Shutdown);
    cluster.pass(Duration::from_secs(2));
    cluster.running.insert((node("gamma"), "db".to_owned()));
    cluster.hanging.remove("stop web on gamma");
    cluster.pass(Duration::from_secs(6));
    assert!(cluster.stops[&node("gamma")].ends_with("db (unmanaged)"));
}
