//! Introductions to nodes with an outdated cluster file, and dismissals of removed nodes.

use super::THREE;
use super::cluster::{Cluster, file, node, service};
use crate::node::{Effect, Input};
use crate::shell::Moment;
use api::control::ControlRequest;
use api::event::EventKind;
use bytes::Bytes;
use cib::{Durable, Generation};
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
    cluster.disks.insert(node(name), Durable::first(text));
    cluster.rings.remove(&node(name));
    cluster.boot(name);
}

fn introduce(cluster: &mut Cluster, from: &str, to: &str, bytes: &Bytes) {
    cluster.step(&node(to), Input::Introduction { refuses_key: false, from: node(from), bytes: bytes.clone() });
}

/// Returns a cluster that has lost beta, and the introduction that gamma sends.
fn without_beta() -> (Cluster, Bytes) {
    let mut cluster = Cluster::started(THREE, "");
    assert_eq!(next_introduction(&mut cluster, "gamma"), None, "all nodes are members");
    cluster.lose("beta");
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
    let events = cluster.logged("beta", EventKind::Configuration);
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

fn apply(cluster: &mut Cluster, names: &[&str], rest: &str) {
    cluster.change(names[0], ControlRequest::apply(file(names, rest), None));
    cluster.run();
}

/// Delivers the answer of alpha to an introduction.
fn dismiss(cluster: &mut Cluster, name: &str) {
    let bytes = cluster.dismissals[&node("alpha")][&node(name)].clone().into();
    cluster.step(&node(name), Input::Dismissal { from: node("alpha"), bytes });
    cluster.settle();
}

fn has_state(cluster: &Cluster, name: &str) -> bool {
    cluster.disks[&node(name)].generation != Generation::default()
}

#[test]
fn removed_nodes_that_have_quorum_together_are_dismissed() {
    let (mut cluster, removed) = (Cluster::started(THREE, &service("web")), &THREE[1..]);
    removed.iter().for_each(|name| cluster.power_off(name));
    cluster.join(&[&["alpha"]]);
    cluster.run();
    cluster.ask("alpha", ControlRequest::ForceQuorum { given_up: [node("beta"), node("gamma")].into(), fence: false });
    cluster.run();
    apply(&mut cluster, &["alpha"], &service("web"));
    removed.iter().for_each(|name| cluster.boot(name));
    cluster.join(&[removed]);
    cluster.pass(Duration::from_secs(1));
    assert!(cluster.nodes[&node("beta")].is_quorate());

    dismiss(&mut cluster, "beta");
    assert!(cluster.stops[&node("beta")].contains("given up its state") && !has_state(&cluster, "beta"));
    cluster.boot("beta");
    let answer = cluster.ask("beta", ControlRequest::Revocations);
    assert!(super::cluster::refusal(answer).contains("has no state"), "a backup would lack the revocations");
    cluster.join(&[removed]);
    cluster.pass(Duration::from_secs(60));
    assert!(!cluster.nodes[&node("beta")].is_quorate());
    assert!(cluster.summary("beta").risks.iter().any(|risk| risk.text.contains("beta was removed")));
    let reply = cluster.ask("beta", super::quorum::force(&["alpha"], false));
    assert!(format!("{reply:?}").contains("beta was removed"), "{reply:?}");
    dismiss(&mut cluster, "gamma");
    assert!(cluster.nodes.contains_key(&node("gamma")) && !has_state(&cluster, "gamma"));
    assert!(cluster.logged("gamma", EventKind::Alert).iter().any(|text| text.contains("gamma was removed")));
    assert_eq!(cluster.place("web").as_deref(), Some("alpha"));
}

#[test]
fn a_removal_is_reported_only_when_it_is_secured_and_until_the_node_is_added_again() {
    let mut cluster = Cluster::started(THREE, &service("web"));
    cluster.lose("beta");
    cluster.pass(Duration::from_secs(5));
    cluster.power_off("beta");
    cluster.slow_disks.insert(node("gamma"));
    cluster.request("alpha", ControlRequest::apply(file(&["alpha", "gamma"], ""), None));
    cluster.run();
    assert_eq!(cluster.nodes[&node("alpha")].cib().config.nodes.len(), 2);
    assert!(cluster.dismissals.is_empty());
    cluster.slow_disks.clear();
    cluster.run();

    apply(&mut cluster, THREE, "");
    cluster.rejoin("beta");
    cluster.run();
    dismiss(&mut cluster, "beta");
    assert!(has_state(&cluster, "beta"), "beta was added again");
}

#[test]
fn an_old_disk_leaves_its_removed_partner_and_tells_it() {
    let (old, now) = (&THREE[..2], &["alpha", "delta", "gamma"]);
    let mut cluster = Cluster::started(old, "");
    let snapshot = cluster.disks[&node("alpha")].clone();
    for (name, names) in [("gamma", THREE), ("delta", &["alpha", "beta", "delta", "gamma"])] {
        apply(&mut cluster, names, "");
        reinstall(&mut cluster, name, file(names, ""));
        cluster.join(&[names]);
        cluster.run();
    }
    let snapshots = [("alpha", snapshot.clone()), ("beta", snapshot)];
    cluster.power_off("beta");
    cluster.join(&[now]);
    cluster.run();
    cluster.ask("alpha", ControlRequest::ConfirmFenced { node: node("beta") });
    apply(&mut cluster, now, "");
    apply(&mut cluster, now, "# later\n");
    cluster.power_off("alpha");
    cluster.join(&[&now[1..]]);
    cluster.pass(Duration::from_secs(5));
    for (name, disk) in snapshots {
        cluster.disks.insert(node(name), disk);
        cluster.boot(name);
    }
    cluster.join(&[old]);
    // The network is repaired long after the two have started.
    cluster.pass(Duration::from_secs(60));
    let (_, bytes) = next_introduction(&mut cluster, "gamma").unwrap();
    let input = Input::Introduction { refuses_key: false, from: node("gamma"), bytes: bytes.clone() };
    let effects = cluster.nodes.get_mut(&node("alpha")).unwrap().step(cluster.now, input);
    assert!(matches!(&effects[..], [Effect::Introduce { to, .. }, ..] if *to == [node("beta")]), "{effects:?}");
    assert!(effects.iter().any(|it| matches!(it, Effect::Reconfigure { config, .. } if config.nodes.len() == 3)));
    introduce(&mut cluster, "alpha", "beta", &bytes);
    cluster.settle();
    assert!(!has_state(&cluster, "beta"));
}

#[test]
fn a_node_without_quorum_repairs_the_only_other_one_that_joined_a_removed_node() {
    let (old, now, two) = (&THREE[..2], &["alpha", "gamma"], "[quorum]\ntwo-node = true\n");
    let mut cluster = Cluster::started(old, two);
    cluster.power_off("beta");
    cluster.join(&[&["alpha"]]);
    cluster.pass(Duration::from_secs(5));
    cluster.ask("alpha", ControlRequest::ConfirmFenced { node: node("beta") });
    apply(&mut cluster, &["alpha"], "");
    apply(&mut cluster, now, two);
    reinstall(&mut cluster, "gamma", file(now, two));
    cluster.join(&[now]);
    cluster.run();
    apply(&mut cluster, now, &format!("{two}# acknowledged\n"));
    now.iter().for_each(|name| cluster.power_off(name));
    reinstall(&mut cluster, "alpha", file(old, two));
    cluster.boot("beta");
    cluster.join(&[old]);
    cluster.pass(Duration::from_secs(60));
    apply(&mut cluster, old, &format!("{two}# in the past\n"));
    let past = cluster.disks[&node("alpha")].clone();

    cluster.boot("gamma");
    cluster.join(&[old, &["gamma"]]);
    cluster.pass(Duration::from_secs(60));
    let (_, bytes) = next_introduction(&mut cluster, "gamma").unwrap();
    cluster.rings.clear();
    introduce(&mut cluster, "gamma", "alpha", &bytes);
    assert_eq!(ring_nodes(&cluster, "alpha").unwrap(), now);
    cluster.power_off("beta");
    cluster.join(&[now]);
    cluster.run();
    assert!(cluster.nodes[&node("alpha")].cib().durable.text.contains("acknowledged"));
    assert!(!past.changes_missing_in(&cluster.disks[&node("alpha")]).is_empty(), "what alpha drops is reported");
}

#[test]
fn nodes_that_were_given_up_follow_a_node_that_was_added_since() {
    let (mut cluster, now) = (Cluster::started(THREE, ""), &["alpha", "beta", "gamma", "omega"]);
    THREE[1..].iter().for_each(|name| cluster.power_off(name));
    cluster.join(&[&["alpha"]]);
    cluster.run();
    cluster.ask("alpha", super::quorum::force(&THREE[1..], false));
    let text = file(now, "").replace("[nodes.alpha]\n", "[nodes.alpha]\nvotes = 2\n");
    cluster.ask("alpha", ControlRequest::apply(text.clone(), None));
    reinstall(&mut cluster, "omega", text);
    cluster.join(&[&["alpha", "omega"]]);
    cluster.run();
    cluster.power_off("alpha");
    THREE[1..].iter().for_each(|name| cluster.boot(name));
    cluster.join(&[&THREE[1..], &["omega"]]);
    cluster.pass(Duration::from_secs(60));
    let (_, bytes) = next_introduction(&mut cluster, "omega").unwrap();
    introduce(&mut cluster, "omega", "beta", &bytes);
    assert_eq!(ring_nodes(&cluster, "beta").unwrap(), now);
}

/// Returns a cluster that has grown from `first` to five nodes and then lost these, and the first disk of alpha.
fn grown_without(first: &[&str]) -> (Cluster, Durable) {
    const FIVE: [&str; 5] = ["alpha", "beta", "gamma", "omega", "zeta"];
    let mut cluster = Cluster::started(first, "");
    let snapshot = cluster.disks[&node("alpha")].clone();
    for count in first.len() + 1..=FIVE.len() {
        let names = &FIVE[..count];
        let rest = if count == 2 { "[quorum]\ntwo-node = true\n" } else { "" };
        apply(&mut cluster, names, rest);
        reinstall(&mut cluster, names[count - 1], file(names, rest));
        cluster.join(&[names]);
        cluster.run();
    }
    first.iter().for_each(|name| cluster.power_off(name));
    cluster.join(&[&FIVE[first.len()..]]);
    cluster.run();
    (cluster, snapshot)
}

#[test]
fn an_old_disk_whose_key_may_be_revoked_gives_up_its_state() {
    let (mut cluster, snapshot) = grown_without(&["alpha"]);
    cluster.disks.insert(node("alpha"), snapshot);
    cluster.boot("alpha");
    let mut introduction: serde_json::Value =
        serde_json::from_slice(&next_introduction(&mut cluster, "zeta").unwrap().1).unwrap();
    introduction["revoked"] = serde_json::json!({ "sha256:00": "alpha" });
    introduce(&mut cluster, "zeta", "alpha", &introduction.to_string().into());
    cluster.join(&[&["alpha"]]);
    cluster.settle();
    introduce(&mut cluster, "zeta", "alpha", &introduction.to_string().into());
    cluster.settle();
    assert!(!has_state(&cluster, "alpha") && cluster.stops.contains_key(&node("alpha")));
}

#[test]
fn an_old_disk_whose_key_is_refused_gives_up_its_state() {
    let (mut cluster, snapshot) = grown_without(&["alpha"]);
    cluster.disks.insert(node("alpha"), snapshot);
    cluster.boot("alpha");
    let (_, bytes) = next_introduction(&mut cluster, "zeta").unwrap();
    // The versions alone do not show that the disk is old.
    let mut introduction: serde_json::Value = serde_json::from_slice(&bytes).unwrap();
    introduction["lineage"]["stored_by"] = serde_json::json!({});
    let bytes = Bytes::from(introduction.to_string());
    cluster.join(&[&["alpha"]]);
    cluster.settle();
    for refuses_key in [false, true] {
        cluster.step(&node("alpha"), Input::Introduction { from: node("zeta"), bytes: bytes.clone(), refuses_key });
        cluster.settle();
        assert_eq!(has_state(&cluster, "alpha"), !refuses_key);
    }
}

#[test]
fn restored_nodes_that_have_quorum_together_join_the_cluster_that_still_runs() {
    let (mut cluster, mut restored) = grown_without(&THREE[..2]);
    restored = Durable { generation: restored.generation, ..Durable::first(restored.text) };
    restored.generation.term.cluster += 1;
    for name in &THREE[..2] {
        cluster.disks.insert(node(name), restored.clone());
        cluster.boot(name);
    }
    cluster.join(&[&THREE[..2]]);
    cluster.pass(Duration::from_secs(60));
    cluster.rings.clear();
    let (_, bytes) = next_introduction(&mut cluster, "zeta").unwrap();
    introduce(&mut cluster, "zeta", "alpha", &bytes);
    assert_eq!(ring_nodes(&cluster, "alpha").unwrap().len(), 5);
}

#[test]
fn a_restored_cluster_dismisses_the_nodes_whose_certificates_are_revoked() {
    let mut cluster = Cluster::started(&["alpha"], "");
    cluster.power_off("alpha");
    let revoked = [("sha256:00".to_owned(), node("beta"))].into();
    cluster.disks.insert(node("alpha"), Durable { revoked, ..Durable::first(file(&["alpha"], "")) });
    cluster.boot("alpha");
    cluster.join(&[&["alpha"]]);
    cluster.run();
    assert!(cluster.dismissals[&node("alpha")].contains_key(&node("beta")));
}
