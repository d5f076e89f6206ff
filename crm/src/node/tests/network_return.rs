//! Tests for a network failure that isolates all nodes, and for the nodes that return when it ends.

use super::THREE;
use super::cluster::{Cluster, node, service};
use std::time::Duration;

const FIVE: &[&str] = &["alpha", "beta", "gamma", "delta", "epsilon"];

#[test]
fn a_network_that_returns_is_no_reason_to_fence() {
    let mut cluster = Cluster::started(THREE, &service("web"));
    cluster.pass(Duration::from_secs(60));
    for last in THREE {
        cluster.join(&[&["alpha"], &["beta"], &["gamma"]]);
        cluster.pass(Duration::from_secs(8));
        let first: Vec<&str> = THREE.iter().copied().filter(|name| name != last).collect();
        cluster.join(&[&first]);
        cluster.pass(Duration::from_millis(2500));
        cluster.join(&[THREE]);
        cluster.pass(Duration::from_secs(30));
        assert!(cluster.fenced.is_empty() && cluster.place("web").is_some(), "{}", cluster.last_events(40));
    }
    cluster.join(&[&["alpha"], &["beta"], &["gamma"]]);
    cluster.pass(Duration::from_secs(8));
    cluster.join(&[&["alpha", "beta"]]);
    cluster.pass(Duration::from_millis(3500));
    assert_eq!(cluster.fenced, [node("gamma")], "a node that does not return is fenced");
}

#[test]
fn nodes_that_return_one_after_the_other_are_all_awaited() {
    let mut cluster = Cluster::started(FIVE, &service("web"));
    cluster.join(&[&["alpha"], &["beta"], &["gamma"], &["delta"], &["epsilon"]]);
    cluster.pass(Duration::from_secs(8));
    for members in [&["beta", "gamma", "delta"][..], &["alpha", "beta", "gamma", "delta"]] {
        cluster.join(&[members]);
        cluster.pass(Duration::from_secs(2));
    }
    cluster.join(&[FIVE]);
    cluster.pass(Duration::from_secs(30));
    assert!(cluster.fenced.is_empty(), "{}", cluster.last_events(40));
}

#[test]
fn a_node_that_dies_alone_is_fenced_at_once_also_after_a_network_failure() {
    let mut cluster = Cluster::started(THREE, &service("web"));
    cluster.join(&[&["alpha"], &["beta"], &["gamma"]]);
    cluster.pass(Duration::from_secs(8));
    cluster.join(&[THREE]);
    cluster.settle();
    cluster.lose("gamma");
    cluster.settle();
    assert_eq!(cluster.fenced, [node("gamma")], "{}", cluster.last_events(40));
}

#[test]
fn fencing_that_a_network_failure_interrupted_waits_until_its_target_could_return() {
    let mut cluster = Cluster::started(THREE, &service("web"));
    cluster.pass(Duration::from_secs(60));
    cluster.join(&[&["alpha", "beta"], &["gamma"]]);
    // The request is delivered, but no device has acted yet.
    while cluster.deliver() {}
    let requested = cluster.nodes[&node("alpha")].cib().status.fencing.open.len();
    assert_eq!(requested, 1, "{}", cluster.last_events(40));
    cluster.join(&[&["alpha"], &["beta"], &["gamma"]]);
    cluster.pass(Duration::from_secs(8));
    cluster.join(&[&["alpha", "beta"]]);
    cluster.run();
    cluster.join(&[THREE]);
    cluster.pass(Duration::from_secs(30));
    assert!(cluster.fenced.is_empty(), "{}", cluster.last_events(40));
}
