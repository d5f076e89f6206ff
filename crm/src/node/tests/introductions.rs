//! Introductions to nodes with an outdated cluster file.

use super::THREE;
use super::cluster::{Cluster, file, node};
use crate::event::EventKind;
use crate::node::{Effect, Input, Moment, NodeOptions};
use bytes::Bytes;
use config::NodeId;
use std::time::Duration;

/// Returns the recipients and the content of the introduction that a node sends within two seconds, if any.
fn next_introduction(cluster: &mut Cluster, name: &str) -> Option<(Vec<NodeId>, Bytes)> {
    cluster.now = Moment { at: cluster.now.at + Duration::from_secs(2), ..cluster.now };
    let effects = cluster.nodes.get_mut(&node(name)).unwrap().step(cluster.now, Input::Wake);
    effects.into_iter().find_map(|effect| match effect {
        Effect::Introduce { to, bytes } => Some((to, bytes)),
        _ => None,
    })
}

/// Returns the nodes that the ring of a node was last configured with, if it was reconfigured.
fn ring_nodes(cluster: &Cluster, name: &str) -> Option<Vec<String>> {
    let (config, _) = cluster.rings.get(&node(name))?;
    Some(config.ring_nodes().map(|node| node.name.to_string()).collect())
}

/// Restarts a node without state, with this cluster file.
fn reinstall(cluster: &mut Cluster, name: &str, text: String) {
    cluster.power_off(name);
    cluster.disks.insert(node(name), NodeOptions::first_durable(text));
    cluster.rings.remove(&node(name));
    cluster.boot(name);
}

fn introduce(cluster: &mut Cluster, from: &str, to: &str, bytes: &Bytes) {
    cluster.step(&node(to), Input::Introduction { from: node(from), bytes: bytes.clone() });
}

/// Returns a cluster that has lost beta, and the introduction that gamma sends.
fn without_beta() -> (Cluster, Bytes) {
    let mut cluster = Cluster::started(THREE, "");
    assert_eq!(next_introduction(&mut cluster, "gamma"), None, "all nodes are members");
    cluster.power_off("beta");
    cluster.join(&[&["alpha", "gamma"]]);
    cluster.run();
    let (to, bytes) = next_introduction(&mut cluster, "gamma").unwrap();
    assert_eq!(to, [node("beta")]);
    (cluster, bytes)
}

#[test]
fn an_introduction_is_used_until_the_cib_has_caught_up() {
    let (mut cluster, bytes) = without_beta();
    reinstall(&mut cluster, "beta", file(&["alpha", "beta"], ""));
    assert_eq!(next_introduction(&mut cluster, "beta"), None, "beta has no state");
    introduce(&mut cluster, "gamma", "beta", &bytes);
    introduce(&mut cluster, "gamma", "beta", &bytes);
    let events = cluster.told("beta", EventKind::Configuration);
    assert_eq!(events.iter().filter(|text| text.contains("out of date")).count(), 1);
    cluster.join(&[&["beta"]]);
    cluster.settle();
    assert_eq!(ring_nodes(&cluster, "beta").unwrap(), THREE, "a view without the sender changes nothing");
    cluster.join(&[THREE]);
    cluster.run();
    assert_eq!(cluster.rings[&node("beta")].0, cluster.nodes[&node("alpha")].cib().config);
}

#[test]
fn an_introduction_with_the_same_ring_changes_nothing() {
    let (mut cluster, bytes) = without_beta();
    reinstall(&mut cluster, "beta", file(THREE, ""));
    introduce(&mut cluster, "gamma", "beta", &bytes);
    assert_eq!(ring_nodes(&cluster, "beta"), None);
}

#[test]
fn introductions_that_are_old_or_from_the_wrong_node_are_ignored() {
    let (mut cluster, bytes) = without_beta();
    let remote = "[nodes.gamma]\naddresses = [\"10.0.0.9\"]\nrole = \"remote\"\n";
    reinstall(&mut cluster, "beta", file(&["alpha", "beta"], "") + remote);
    introduce(&mut cluster, "gamma", "beta", &bytes);
    introduce(&mut cluster, "delta", "beta", &bytes);
    introduce(&mut cluster, "alpha", "beta", &Bytes::from_static(b"{"));
    assert_eq!(ring_nodes(&cluster, "beta"), None);

    // A node that is not in the file of a working cluster stays out, whatever version it claims.
    let mut forged: serde_json::Value = serde_json::from_slice(&bytes).unwrap();
    forged["file"] = config::file_for_remote_nodes(&file(&["alpha", "beta", "delta"], "")).into();
    cluster.rings.clear();
    introduce(&mut cluster, "beta", "alpha", &forged.to_string().into());
    assert_eq!(ring_nodes(&cluster, "alpha"), None, "the version is not higher");
    let mut generation = cluster.nodes[&node("alpha")].generation();
    generation.index += 1;
    forged["lineage"]["generation"] = serde_json::to_value(generation).unwrap();
    introduce(&mut cluster, "delta", "alpha", &forged.to_string().into());
    assert_eq!(ring_nodes(&cluster, "alpha"), None);
    introduce(&mut cluster, "beta", "alpha", &forged.to_string().into());
    assert_eq!(ring_nodes(&cluster, "alpha").unwrap(), ["alpha", "beta", "delta"]);
}
