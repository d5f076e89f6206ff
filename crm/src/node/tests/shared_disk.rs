//! Services whose program is on a file system that the cluster mounts.

use super::THREE;
use super::cluster::{Cluster, file, move_to, node, service};
use super::remote::far;
use api::control::ControlRequest;
use std::time::Duration;

const GROUP: &str = "[groups.shop]\nmembers = [\"fs\", \"ip\", \"on-disk\"]\n";

/// Ways to run `on-disk` after `fs`, on the same node.
const RELATIONS: [&str; 3] = [
    GROUP,
    "with = \"fs\"\nafter = \"fs\"\n",
    "with = \"fs\"\n[[order]]\nsets = [{ members = [\"fs\", \"ip\"] }, { members = [\"on-disk\"] }]\n",
];

fn tables(relation: &str) -> String {
    [service("fs"), service("ip"), service("on-disk")].concat() + relation
}

/// Returns a cluster in which these monitors, such as `check db on alpha`, never find their program.
fn cluster_without(checks: &[&str], rest: &str) -> Cluster {
    let mut cluster = Cluster::new(THREE, &file(THREE, rest));
    cluster.answers.extend(checks.iter().map(|it| ((*it).to_owned(), 127)));
    cluster.join(&[THREE]);
    cluster
}

#[track_caller]
fn expect_place(cluster: &mut Cluster, place: &str) {
    cluster.pass(Duration::from_secs(30));
    assert_eq!(cluster.place("on-disk").as_deref(), Some(place), "{}", cluster.last_events(60));
    assert!(cluster.summary("beta").failures.is_empty());
}

#[test]
fn the_program_is_found_at_the_first_start_and_after_a_move_and_a_failover() {
    for relation in RELATIONS {
        let mut cluster = cluster_without(&[], &tables(relation));
        expect_place(&mut cluster, "alpha");
        assert!(!format!("{:?}", cluster.summary("beta")).contains("not installed"));
        cluster.change("alpha", move_to("fs", "gamma"));
        expect_place(&mut cluster, "gamma");
        cluster.change("alpha", super::cluster::node_mode("alpha", Some(config::NodeMode::Standby)));
        cluster.lose("gamma");
        expect_place(&mut cluster, "beta");
    }
}

#[test]
fn maintenance_mode_and_restarts_of_daemons_need_no_confirmation() {
    let (rest, maintenance) = (tables(GROUP), "[properties]\nmaintenance-mode = true\n");
    let mut cluster = cluster_without(&[], &rest);
    expect_place(&mut cluster, "alpha");
    cluster.change("alpha", move_to("shop", "beta"));
    expect_place(&mut cluster, "beta");
    // An operator stops the service by hand.
    cluster.change_file("alpha", &(rest.clone() + maintenance));
    cluster.pass(Duration::from_secs(5));
    cluster.running.remove(&(node("beta"), "on-disk".to_owned()));
    cluster.change_file("alpha", &rest);
    expect_place(&mut cluster, "beta");
    THREE.iter().for_each(|name| cluster.kill_daemon(name));
    cluster.boot_all();
    expect_place(&mut cluster, "beta");
    cluster.change("alpha", move_to("shop", "alpha"));
    expect_place(&mut cluster, "alpha");
    assert!(cluster.fenced.is_empty());
}

#[test]
fn a_group_that_is_stopped_or_moved_by_hand_needs_no_confirmation() {
    for (started, place) in [(&[][..], "alpha"), (&["fs", "ip", "on-disk"], "beta")] {
        let rest = tables(GROUP);
        let mut cluster = cluster_without(&[], &rest);
        expect_place(&mut cluster, "alpha");
        cluster.change_file("alpha", &(rest.clone() + "[properties]\nmaintenance-mode = true\n"));
        cluster.pass(Duration::from_secs(5));
        cluster.running = started.iter().map(|it| (node("beta"), (*it).to_owned())).collect();
        cluster.change_file("alpha", &rest);
        expect_place(&mut cluster, place);
        assert!(cluster.fenced.is_empty() && !cluster.calls.contains_key("stop on-disk"));
    }
}

#[test]
fn a_group_that_is_unmounted_while_its_monitors_run_needs_no_confirmation() {
    let rest = tables(GROUP);
    let mut cluster = cluster_without(&[], &rest);
    expect_place(&mut cluster, "alpha");
    cluster.change_file("alpha", &(rest.clone() + "managed = false\n"));
    cluster.pass(Duration::from_secs(5));
    cluster.running.clear();
    cluster.pass(Duration::from_secs(30));
    cluster.change_file("alpha", &rest);
    cluster.pass(Duration::from_secs(30));
    assert!(cluster.place("on-disk").is_some() && cluster.fenced.is_empty(), "{}", cluster.last_events(60));
}

#[test]
fn a_start_waits_for_the_probe_that_shows_whether_the_disk_is_still_mounted() {
    for relation in &RELATIONS[..2] {
        let rest = tables(relation).replace("on-disk", "db");
        let mut cluster = Cluster::started(THREE, &rest);
        cluster.change_file("alpha", &(rest.clone() + "[properties]\nmaintenance-mode = true\n"));
        cluster.pass(Duration::from_secs(5));
        cluster.running.retain(|(_, name)| name == "ip");
        cluster.calls.clear();
        cluster.hanging.insert("check fs on alpha".to_owned());
        cluster.change_file("alpha", &rest);
        cluster.pass(Duration::from_secs(5));
        assert!(!cluster.calls.contains_key("start db"), "{}", cluster.last_events(60));
        cluster.hanging.clear();
        cluster.pass(Duration::from_secs(30));
        assert!(cluster.place("db").is_some(), "{}", cluster.last_events(60));
    }
}

#[test]
fn a_node_that_lacks_the_program_after_the_mount_needs_no_confirmation() {
    let rest = service("many-fs") + "[clones.disks]\nresource = \"many-fs\"\n" + &service("on-disk");
    let rest = rest + "after = \"disks\"\nprefer.beta = 5\n";
    let mut cluster = cluster_without(&["check on-disk on gamma"], &rest);
    expect_place(&mut cluster, "beta");
    cluster.change_file("alpha", &(rest.clone() + "[properties]\nmaintenance-mode = true\n"));
    cluster.pass(Duration::from_secs(5));
    cluster.running.remove(&(node("beta"), "on-disk".to_owned()));
    cluster.change_file("alpha", &rest);
    expect_place(&mut cluster, "beta");
}

#[test]
fn a_program_that_is_missing_after_the_mount_rules_out_its_node() {
    for relation in RELATIONS {
        let rest = tables(&format!("prefer = {{ alpha = 500, beta = 50 }}\nfailure-timeout = \"20s\"\n{relation}"));
        let mut cluster = cluster_without(&["check on-disk on alpha"], &rest);
        expect_place(&mut cluster, "beta");
        assert!(!cluster.calls.contains_key("start on-disk on alpha"));
        cluster.calls.clear();
        cluster.pass(Duration::from_secs(100));
        assert!(cluster.calls.keys().all(|it| it.starts_with("check")), "{}", cluster.last_events(60));
        cluster.answers.clear();
        cluster.change("alpha", ControlRequest::Cleanup { resource: None, node: None });
        cluster.change("alpha", move_to("fs", "alpha"));
        expect_place(&mut cluster, "alpha");
    }
}

#[test]
fn the_probe_is_repeated_as_soon_as_a_clone_has_mounted_the_disk() {
    let rest = service("many-fs") + "[clones.disks]\nresource = \"many-fs\"\n" + &service("on-disk");
    let mut cluster = cluster_without(&["check on-disk on gamma"], &(rest + "after = \"disks\"\nprefer.beta = 5\n"));
    expect_place(&mut cluster, "beta");
    let is_early = |name| {
        let history = cluster.nodes[&node("alpha")].cib().history(&node(name), &super::cluster::resource("on-disk"));
        history.unwrap().was_probed_early()
    };
    assert!(!is_early("alpha") && !is_early("gamma"));
}

#[test]
fn cloned_groups_and_remote_nodes_find_the_program() {
    let group =
        "[groups.many-both]\nmembers = [\"many-fs\", \"many-on-disk\"]\n[clones.all]\nresource = \"many-both\"\n";
    let mut cluster = cluster_without(&[], &(far() + &service("many-fs") + &service("many-on-disk") + group));
    cluster.boot_remote("far");
    cluster.pass(Duration::from_secs(60));
    assert_eq!(cluster.running.len(), 8, "{}", cluster.last_events(60));
}
