//! Starts and moves that cannot happen without an operator are neither made nor announced.

use super::THREE;
use super::cluster::{Cluster, apply, file, move_to, node_mode, refusal, target_role};
use super::maintenance::confirm_stopped;
use api::control::ControlRequest;
use config::{NodeMode, TargetRole};
use std::time::Duration;

const GROUP: &str = "[groups.all]\nmembers = ['disk', 'web']";

/// Starts `disk` on alpha, and `web` with these further options and tables.
fn started(rest: &str) -> Cluster {
    let disk = "[resources.disk]\nagent = 'ocf:test:disk'\nmonitor = '1s'\nprefer.alpha = 9";
    Cluster::idle(THREE, &format!("{disk}\n[resources.web]\nagent = 'ocf:test:web'\n{rest}\n"))
}

fn change(cluster: &mut Cluster, request: ControlRequest) {
    cluster.change("beta", request);
    cluster.pass(Duration::from_secs(6));
}

fn fail_probe_in_maintenance(cluster: &mut Cluster, name: &str) {
    change(cluster, node_mode("gamma", Some(NodeMode::Maintenance)));
    cluster.failing.insert(format!("check {name} on gamma"));
    change(cluster, ControlRequest::Cleanup { resource: None, node: None });
}

#[track_caller]
fn expect_refusal(cluster: &mut Cluster, request: ControlRequest, reason: &str) {
    let message = refusal(cluster.ask("beta", request));
    assert!(message.contains(reason), "{message}");
}

#[test]
fn a_failed_probe_in_maintenance_blocks_the_whole_group() {
    let (cluster, reason) = (&mut started(GROUP), "web may run on gamma");
    fail_probe_in_maintenance(cluster, "web");
    expect_refusal(cluster, move_to("all", "beta"), reason);
    expect_refusal(cluster, confirm_stopped("web", "gamma"), "waits for no confirmation");
    cluster.running.retain(|(_, service)| service != "disk");
    cluster.pass(Duration::from_secs(5));
    let resources = cluster.summary("beta").resources;
    assert!(resources.iter().all(|it| it.note.as_ref().is_some_and(|it| it.contains(reason))), "{resources:?}");
}

#[test]
fn a_move_leaves_no_dependent_behind() {
    let cluster = &mut started("with = 'disk'");
    fail_probe_in_maintenance(cluster, "web");
    expect_refusal(cluster, move_to("disk", "beta"), "web could not follow");
}

#[test]
fn a_blocked_dependent_prevents_a_move() {
    let monitor = "operations = [{ name = 'monitor', interval = '1s', on-fail = 'block' }]";
    let wiki = "[resources.wiki]\nagent = 'ocf:test:wiki'";
    let cluster = &mut started(&format!("after = 'disk'\nprefer.gamma = 9\n{monitor}\n{wiki}"));
    cluster.failing.insert("check web".to_owned());
    cluster.pass(Duration::from_secs(3));
    expect_refusal(cluster, move_to("disk", "beta"), "as long as web runs on gamma");
    cluster.hanging.insert("stop wiki".to_owned());
    change(cluster, target_role("wiki", TargetRole::Stopped));
    expect_refusal(cluster, move_to("disk", "beta"), "as long as web runs on gamma");
}

#[test]
fn a_failed_probe_does_not_count_as_a_start() {
    let cluster = &mut started("after = 'disk'");
    change(cluster, target_role("disk", TargetRole::Stopped));
    expect_refusal(cluster, move_to("web", "alpha"), "disk");
    fail_probe_in_maintenance(cluster, "disk");
    change(cluster, target_role("disk", TargetRole::Started));
    assert_eq!(cluster.place("web"), None);
    cluster.failing.clear();
    change(cluster, ControlRequest::Cleanup { resource: None, node: None });
    assert_eq!(cluster.running.len(), 2);
}

#[test]
fn no_member_of_a_group_starts_after_an_unmanaged_one_that_has_failed() {
    let cluster = &mut started(
        "managed = false\n[resources.wiki]\nagent = 'ocf:test:wiki'\n[groups.all]\nmembers = ['web', 'wiki']",
    );
    cluster.failing.insert("check web on gamma".to_owned());
    change(cluster, ControlRequest::Cleanup { resource: None, node: None });
    assert_eq!(cluster.place("wiki"), None);
}

#[test]
fn a_failed_move_is_not_up_to_date() {
    let cluster = &mut started("");
    cluster.failing.insert("start disk on gamma".to_owned());
    change(cluster, move_to("disk", "gamma"));
    expect_refusal(cluster, move_to("disk", "gamma"), "it failed");
}

#[test]
fn a_group_moves_without_its_disabled_member() {
    let cluster = &mut started(GROUP);
    change(cluster, target_role("web", TargetRole::Stopped));
    change(cluster, move_to("all", "beta"));
    assert_eq!(cluster.place("disk").as_deref(), Some("beta"));
    expect_refusal(cluster, move_to("disk", "gamma"), "paceline resource clear all");
}

#[test]
fn a_healthy_copy_serves_the_dependents_on_all_nodes() {
    let cluster =
        &mut started("managed = false\n[resources.wiki]\nagent = 'ocf:test:wiki'\nafter = 'web'\nprefer.gamma = 9");
    cluster.failing.insert("check web on gamma".to_owned());
    for place in [None, Some("gamma")] {
        cluster.running.extend(place.map(|_| (super::cluster::node("alpha"), "web".to_owned())));
        change(cluster, ControlRequest::Cleanup { resource: None, node: None });
        assert_eq!(cluster.place("wiki").as_deref(), place);
    }
}

/// Starts `web` after a clone with these options, makes the clone unmanaged, and lets it fail on beta.
fn after_failed_instance(options: &str) -> Cluster {
    let mut cluster = started("");
    let web =
        "[resources.web]\nagent = 'ocf:test:web'\nwith = 'all'\nafter = 'all'\nprefer = { alpha = 9000, beta = 50 }";
    let clone = "[resources.many]\nagent = 'ocf:test:many'\nmonitor = '1s'\n[clones.all]\nresource = 'many'";
    for is_managed in [true, false] {
        change(&mut cluster, apply(&file(THREE, &format!("{web}\n{clone}\n{options}\nmanaged = {is_managed}\n"))));
    }
    cluster.failing.insert("check many on beta".to_owned());
    cluster.pass(Duration::from_secs(3));
    cluster
}

#[test]
fn a_dependent_moves_to_a_healthy_instance() {
    let cluster = &mut after_failed_instance("");
    change(cluster, node_mode("alpha", Some(NodeMode::Standby)));
    assert_eq!(cluster.place("web").as_deref(), Some("gamma"));
}

#[test]
fn a_failed_instance_does_not_count_for_clone_min() {
    let cluster = &mut after_failed_instance("clone-min = 3");
    let (before, text) =
        (cluster.summary("beta"), cluster.disks["beta"].text.replace("with =", "params.x = 1\nwith ="));
    change(cluster, apply(&text));
    let expected = api::ExpectedResult::Changed { names: ["web".to_owned()].into(), stops_others: false };
    let differences = expected.differences(&before, &cluster.summary("beta"));
    assert!(differences.iter().any(|it| it.starts_with("web is blocked")), "{differences:?}");
}

#[test]
fn a_failed_resource_does_not_count_for_a_set() {
    let cluster = &mut started(
        "managed = false\n[resources.wiki]\nagent = 'ocf:test:wiki'\n[[order]]\n\
         sets = [{ members = ['disk', 'web'], sequential = false, require-all = false }, { members = ['wiki'] }]",
    );
    for (name, role) in [("wiki", TargetRole::Stopped), ("disk", TargetRole::Stopped), ("wiki", TargetRole::Started)] {
        change(cluster, target_role(name, role));
    }
    assert!(!format!("{:?}", cluster.summary("beta").resources).contains("will run"));
    cluster.failing.insert("check web on gamma".to_owned());
    change(cluster, ControlRequest::Cleanup { resource: None, node: None });
    assert_eq!(cluster.place("wiki"), None);
    change(cluster, target_role("disk", TargetRole::Started));
    assert!(cluster.place("wiki").is_some());
}

#[test]
fn maintenance_mode_neither_repairs_nor_recovers_a_failed_service() {
    let cluster = &mut started(
        "prefer.gamma = 9\noperations = [{ name = 'monitor', interval = '1s', on-fail = 'block' }]\n\
         [resources.wiki]\nagent = 'ocf:test:wiki'\nafter = 'web'",
    );
    change(cluster, target_role("wiki", TargetRole::Stopped));
    cluster.failing.insert("check web".to_owned());
    cluster.pass(Duration::from_secs(3));
    change(cluster, node_mode("gamma", Some(NodeMode::Maintenance)));
    // An operator restarts the service.
    cluster.failing.clear();
    let web = cluster.running.take(&(super::cluster::node("gamma"), "web".to_owned()));
    change(cluster, target_role("wiki", TargetRole::Started));
    assert_eq!((cluster.place("web"), cluster.place("wiki")), (None, None));
    assert_eq!(cluster.summary("beta").resources[1].state.as_str(), "failed");
    cluster.running.extend(web);
    cluster.hanging.insert("check web on gamma".to_owned());
    change(cluster, ControlRequest::Cleanup { resource: None, node: None });
    assert_eq!(cluster.place("wiki"), None);
    cluster.hanging.clear();
    change(cluster, node_mode("gamma", None));
    assert!(cluster.place("wiki").is_some(), "{}", cluster.last_events(40));
}
