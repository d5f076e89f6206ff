//! Tests for changes of the cluster file, which apply on all members or on none.

use super::THREE;
use super::cluster::{Cluster, apply, file, node, node_mode, service};
use crate::message::Message;
use crate::node::Input;
use api::control::{ControlRequest, ControlResponse, Refusal, Revocation};
use api::event::EventKind;
use config::NodeMode;
use std::time::Duration;

/// Returns a cluster file with another address for beta.
fn moved(rest: &str) -> String {
    file(THREE, rest).replace("10.0.0.2", "10.0.7.2")
}

/// Checks that no member changed its cluster file or ring, or keeps a reservation.
fn nothing_changed(cluster: &Cluster, before: &str) {
    for (name, member) in &cluster.nodes {
        assert_eq!(member.cib().durable.text, before, "{name}");
        assert!(cluster.rings.get(name).is_none_or(|(config, _)| **config == config::parse(before).config.unwrap()));
    }
    assert!(cluster.reserved.is_empty(), "{:?}", cluster.reserved.keys());
}

#[track_caller]
fn refused(response: ControlResponse, expected: Refusal) -> String {
    let ControlResponse::Refused { kind, message, hint: Some(_) } = response else { panic!("{response:?}") };
    assert_eq!(kind, expected, "{message}");
    assert!(message.starts_with("the cluster file was not changed"), "{message}");
    message
}

#[test]
fn another_address_comes_into_force_when_every_member_has_it_ready() {
    let mut cluster = Cluster::started(THREE, "");
    assert!(cluster.change("gamma", apply(&moved(""))));
    for name in THREE {
        let (config, ready) = &cluster.rings[&node(name)];
        assert!(*ready && config.nodes[&node("beta")].addresses == ["10.0.7.2"], "{name}");
    }
    assert!(cluster.reserved.is_empty());
}

#[test]
fn a_revocation_during_the_check_releases_nothing() {
    let mut cluster = Cluster::started(THREE, "");
    cluster.unable.insert(node("beta"), None);
    cluster.request("gamma", apply(&moved("")));
    cluster.settle();
    let revocation = Revocation::of_certificate(node("gamma"), config::format_fingerprint(&[7; 32]));
    cluster.change("alpha", ControlRequest::Revoke(revocation));
    cluster.step(&node("beta"), Input::Reserved(Ok(())));
    cluster.settle();
    let (config, ready) = &cluster.rings[&node("alpha")];
    assert!(*ready && config.nodes[&node("beta")].addresses == ["10.0.7.2"]);
}

#[test]
fn a_file_that_leaves_the_ring_as_it_is_reserves_nothing() {
    let mut cluster = Cluster::started(THREE, "");
    cluster.unable.insert(node("beta"), Some("it refuses".to_owned()));
    cluster.change("gamma", apply(&file(THREE, &service("web"))));
}

#[test]
fn one_that_cannot_take_it_keeps_all_from_it_and_is_named() {
    let mut cluster = Cluster::started(THREE, "");
    let times = file(THREE, "").replace("name = \"test\"", "name = \"test\"\ntoken = \"3s\"");
    for text in [moved(""), times, file(&["alpha", "beta", "delta", "gamma"], "")] {
        for (unable, why) in [("beta", "it is taken"), ("gamma", "it is not here")] {
            cluster.unable = [(node(unable), Some(why.to_owned()))].into();
            let message = refused(cluster.ask("gamma", apply(&text)), Refusal::Invalid);
            assert!(message.ends_with(&format!("on any node: {unable}: {why}")), "{message}");
            nothing_changed(&cluster, &file(THREE, ""));
        }
    }
    let logged = cluster.logged("alpha", EventKind::Configuration);
    assert!(
        logged.last().unwrap().contains("a cluster file from gamma was refused: gamma: it is not here"),
        "{logged:?}"
    );
    cluster.unable.clear();
    assert!(cluster.change("alpha", apply(&moved(""))));
}

#[test]
fn one_that_does_not_answer_cannot_take_it() {
    let mut cluster = Cluster::started(THREE, "");
    cluster.unable.insert(node("beta"), None);
    cluster.request("alpha", apply(&moved("")));
    cluster.pass(Duration::from_secs(4));
    assert!(cluster.replies.is_empty());
    cluster.pass(Duration::from_secs(2));
    let message = refused(cluster.answer(), Refusal::Invalid);
    assert!(message.ends_with("beta: no reply within 5 s"), "{message}");
    nothing_changed(&cluster, &file(THREE, ""));
}

#[test]
fn of_two_concurrent_requests_the_second_is_refused() {
    let mut cluster = Cluster::started(THREE, "");
    cluster.request("gamma", apply(&moved("")));
    let first = std::mem::take(&mut cluster.replies);
    let other = file(THREE, "").replace("10.0.0.1", "10.0.7.1");
    cluster.request("alpha", apply(&other));
    cluster.request("gamma", apply(&other));
    assert!(refused(cluster.answer(), Refusal::Conflict).contains("gamma is checking another cluster file"));
    assert!(first.is_empty());
    cluster.settle();
    cluster.replies.sort_by_key(|(name, ..)| name.clone());
    let responses: Vec<ControlResponse> = cluster.replies.drain(..).map(|(.., response)| response).collect();
    let [second, ControlResponse::Done { changed: true, .. }] = &responses[..] else { panic!("{responses:?}") };
    assert!(refused(second.clone(), Refusal::Conflict).contains("gamma is checking another cluster file"));
    assert!(cluster.nodes.values().all(|node| node.cib().durable.text == moved("")));
    assert!(cluster.change("alpha", apply(&other)));
}

#[test]
fn an_override_between_question_and_answer_stays() {
    let mut cluster = Cluster::started(THREE, "");
    cluster.request("alpha", apply(&moved("")));
    cluster.deliver();
    cluster.request("beta", node_mode("beta", Some(NodeMode::Standby)));
    cluster.settle();
    let responses: Vec<ControlResponse> = cluster.replies.drain(..).map(|(.., response)| response).collect();
    assert!(matches!(&responses[..], [ControlResponse::Done { .. }, ControlResponse::Done { .. }]), "{responses:?}");
    for member in cluster.nodes.values() {
        let durable = &member.cib().durable;
        assert_eq!((&durable.text, durable.overrides.nodes.len()), (&moved(""), 1));
    }
}

/// A later release sends a file with an option that this one does not know.
#[test]
fn a_member_names_the_option_that_its_release_does_not_support() {
    let mut cluster = Cluster::started(THREE, "");
    let text = file(THREE, "") + "\n[properties]\nnew-option = 7\n";
    let ring = cluster.nodes[&node("gamma")].view().unwrap().ring.clone();
    cluster.say("gamma", &Message::Ask { ring, number: 1, text }.encode().unwrap());
    let mut replies = Vec::new();
    while let Some(payload) = cluster.next_message() {
        if let Ok(Message::Reply { refusal, .. }) = Message::decode(&payload) {
            replies.push(refusal.unwrap());
        }
        cluster.deliver();
    }
    assert_eq!(replies.len(), 3, "{replies:?}");
    assert!(replies[0].starts_with("release ") && replies[0].contains("new-option"), "{replies:?}");
}

#[test]
#[ignore = "slow"]
fn wherever_a_view_breaks_all_have_the_change_or_none_and_nobody_keeps_anything() {
    let (before, after) = (file(THREE, ""), moved(""));
    let mut ends = [0, 0];
    for heard in 0..12 {
        for lost in [None, Some("alpha"), Some("beta")] {
            let mut cluster = Cluster::started(THREE, "");
            cluster.fencing_fails = u32::MAX;
            cluster.request("alpha", apply(&after));
            for _ in 0..heard {
                cluster.deliver();
            }
            // One more message, which only gamma receives.
            cluster.deliver_to(&|name| name.as_str() == "gamma");
            lost.into_iter().for_each(|name| cluster.power_off(name));
            let rest: Vec<&str> = THREE.iter().copied().filter(|name| Some(*name) != lost).collect();
            cluster.join(&[&rest]);
            cluster.pass(Duration::from_secs(20));
            let changed = cluster.nodes.values().filter(|node| node.cib().durable.text == after).count();
            assert!(changed == 0 || changed == rest.len(), "{changed} of {rest:?} after {heard}");
            ends[usize::from(changed > 0)] += 1;
            if changed == 0 {
                nothing_changed(&cluster, &before);
            }
            assert!(cluster.reserved.is_empty());
            assert!(cluster.rings.values().all(|(config, ready)| *ready || config.has_same_ring(&parsed(&before))));
            if lost != Some("alpha") {
                assert_eq!(cluster.replies.len(), 1, "the client gets exactly one reply: {:?}", cluster.replies);
            }
        }
    }
    assert!(ends[0] > 3 && ends[1] > 3, "{ends:?}");
}

fn parsed(text: &str) -> config::Config {
    config::parse(text).config.unwrap()
}

/// Requests a check of the hosts on alpha for a new fence device. In the test cluster, each tested plug is an error.
fn check_new_device(cluster: &mut Cluster) {
    let device = "[fencing.new]\nagent = \"fence_test\"\nnodes = [\"alpha\", \"beta\"]\n";
    cluster.request("alpha", ControlRequest::CheckHosts { validate: false, text: file(THREE, device) });
}

#[test]
fn one_member_tests_each_plug_and_never_its_own() {
    let mut cluster = Cluster::started(THREE, "");
    check_new_device(&mut cluster);
    cluster.settle();
    let ControlResponse::HostsChecked { reports, silent } = cluster.answer() else { panic!("another response") };
    let tested: Vec<String> = reports.iter().map(|(node, it)| format!("{node}: {}", it.devices.join(", "))).collect();
    assert_eq!(tested, ["alpha: new for beta", "beta: new for alpha", "gamma: "]);
    assert!(silent.is_empty());
}

#[test]
fn a_check_of_the_hosts_ends_without_a_member_that_hangs() {
    let mut cluster = Cluster::started(THREE, "");
    cluster.unable.insert(node("gamma"), None);
    check_new_device(&mut cluster);
    cluster.pass(api::REPORT_TIMEOUT);
    let ControlResponse::HostsChecked { reports, silent } = cluster.answer() else { panic!("another response") };
    assert_eq!((reports.len(), silent), (2, [node("gamma")].into()));
}
