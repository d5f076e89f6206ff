//! Tests for changes of quorum: votes of the arbiter, nodes that are lost one after the other, nodes that are added.

use super::THREE;
use super::cluster::{Cluster, apply, file, node, node_mode, service};
use crate::message::Message;
use api::control::{ControlRequest, ControlResponse, Refusal};
use api::event::EventKind;
use cib::{ArbiterReply, CibChange};
use membership::Quorum;
use std::time::Duration;

const FIVE: &[&str] = &["alpha", "beta", "gamma", "delta", "epsilon"];

const LAST_MAN: &str = "[quorum]\nlast-man-standing = true\nlast-man-standing-window = \"5s\"\nwait-for-all = true\nauto-tie-breaker = \"lowest\"\n";

fn quorum(cluster: &Cluster, name: &str) -> Quorum {
    cluster.nodes[&node(name)].quorum().expect("a member of a synchronised view").clone()
}

/// Formats the quorum state: "yes 2 of 3".
fn count(cluster: &Cluster, name: &str) -> String {
    let quorum = quorum(cluster, name);
    format!("{} {} of {}", if quorum.quorate { "yes" } else { "no" }, quorum.votes, quorum.expected)
}

/// Powers off all nodes but these.
fn left(cluster: &mut Cluster, names: &[&str]) {
    let gone: Vec<String> =
        cluster.nodes.keys().map(ToString::to_string).filter(|name| !names.contains(&name.as_str())).collect();
    for name in gone {
        cluster.power_off(&name);
    }
    cluster.join(&[names]);
    cluster.settle();
}

fn fingerprint() -> String {
    config::format_fingerprint(&[0; 32])
}

fn arbiter_says(cluster: &mut Cluster, name: &str, granted: bool) {
    let ring = cluster.nodes[&node(name)].view().unwrap().ring.clone();
    cluster.step(&node(name), crate::node::Input::Arbiter { arbiter: fingerprint(), ring, granted });
    cluster.settle();
}

/// Sends an arbiter's reply to all members, without the checks that a node normally makes first.
fn arbiter_says_of(cluster: &mut Cluster, name: &str, grant: ArbiterReply) {
    let member = cluster.nodes.get_mut(&node(name)).unwrap();
    member.member.controller.submit_change(CibChange::Granted(grant));
    cluster.step(&node(name), crate::node::Input::Wake);
    cluster.settle();
}

fn pair_with_arbiter() -> Cluster {
    let fingerprint = "00".repeat(32);
    let arbiter = format!("[quorum.arbiter]\naddress = \"10.0.9.9\"\nfingerprint = \"sha256:{fingerprint}\"\n");
    let mut cluster = Cluster::started(&["alpha", "beta"], &(service("web") + &arbiter));
    cluster.pass(Duration::from_secs(60));
    assert_eq!(cluster.place("web").as_deref(), Some("alpha"));
    cluster
}

#[test]
fn a_change_of_the_voters_does_not_wait_for_a_remote_node_to_store_it() {
    let arbiter = format!("address = \"10.0.9.9\"\nfingerprint = \"{}\"", fingerprint());
    let rest = format!("{}[quorum.arbiter]\n{arbiter}\nalgorithm = \"last-man-standing\"\n", super::remote::far());
    let mut cluster = Cluster::new(THREE, &file(THREE, &rest));
    cluster.boot_remote("far");
    cluster.join(&[THREE]);
    cluster.pass(Duration::from_secs(10));
    cluster.power_off("gamma");
    cluster.join(&[&THREE[..2]]);
    cluster.settle();
    arbiter_says(&mut cluster, "alpha", true);
    cluster.ask("alpha", ControlRequest::ConfirmFenced { node: node("gamma") });
    cluster.change("alpha", ControlRequest::apply(file(&THREE[..2], &rest), None));
    assert_eq!(quorum(&cluster, "alpha").next, None);
}

#[test]
fn of_two_nodes_quorum_keeps_none_alive_before_the_other_is_off() {
    let mut cluster = Cluster::started(&["alpha", "beta"], &(service("web") + "[quorum]\ntwo-node = true\n"));
    cluster.pass(Duration::from_secs(60));
    let incarnations = |cluster: &Cluster| {
        let alpha = &cluster.nodes[&node("alpha")];
        alpha.may_keep_running(cluster.now.at, alpha.view().map(|view| &view.ring))
    };
    assert!(incarnations(&cluster) && cluster.place("web").as_deref() == Some("alpha"));
    cluster.power_off("beta");
    cluster.join(&[&["alpha"]]);
    assert!(!incarnations(&cluster), "beta may claim quorum as well");
    cluster.run();
    assert_eq!(cluster.fenced, [node("beta")]);
    assert!(incarnations(&cluster));
}

#[test]
fn the_arbiters_word_makes_a_view_quorate_for_all_its_members_at_once() {
    let mut cluster = pair_with_arbiter();
    cluster.power_off("beta");
    cluster.join(&[&["alpha"]]);
    cluster.run();
    assert!(quorum(&cluster, "alpha").awaits_arbiter());
    assert_eq!(
        cluster.place("web").as_deref(),
        Some("alpha"),
        "nothing is stopped while the decision of the arbiter is pending"
    );
    let before = cluster.nodes[&node("alpha")].generation();
    arbiter_says(&mut cluster, "alpha", true);
    cluster.run();
    assert_eq!(count(&cluster, "alpha"), "yes 2 of 3");
    assert!(cluster.nodes[&node("alpha")].generation() > before, "the state gets a new version");
    assert_eq!(cluster.disks[&node("alpha")].generation, cluster.nodes[&node("alpha")].generation());
    assert_eq!(cluster.fenced, [node("beta")], "a quorate partition fences");

    arbiter_says(&mut cluster, "alpha", false);
    cluster.run();
    let view = cluster.nodes[&node("alpha")].view().unwrap().ring.number;
    let late = CibChange::Granted(ArbiterReply { arbiter: fingerprint(), view, granted: false });
    cluster.nodes.get_mut(&node("alpha")).unwrap().member.controller.submit_change(late);
    cluster.run();
    assert_eq!(count(&cluster, "alpha"), "yes 2 of 3", "a grant is never withdrawn");
}

#[test]
fn without_the_arbiters_votes_a_half_stops_what_it_runs_and_may_still_get_them() {
    let mut cluster = pair_with_arbiter();
    left(&mut cluster, &["alpha"]);
    arbiter_says(&mut cluster, "alpha", false);
    cluster.run();
    assert_eq!(count(&cluster, "alpha"), "no 1 of 3");
    assert_eq!(cluster.place("web"), None);
    cluster.pass(Duration::from_secs(8));
    arbiter_says(&mut cluster, "alpha", true);
    cluster.run();
    assert_eq!(count(&cluster, "alpha"), "yes 2 of 3");
    assert!(cluster.fenced.is_empty(), "beta may return with the arbiter");
    cluster.pass(Duration::from_secs(3));
    assert_eq!(cluster.fenced, [node("beta")]);
}

#[test]
fn an_arbiters_word_about_another_view_does_not_count() {
    let mut cluster = pair_with_arbiter();
    let old = cluster.nodes[&node("alpha")].view().unwrap().ring.number;
    cluster.power_off("beta");
    cluster.join(&[&["alpha"]]);
    cluster.settle();
    arbiter_says_of(&mut cluster, "alpha", ArbiterReply { arbiter: fingerprint(), view: old, granted: true });
    assert_eq!(count(&cluster, "alpha"), "no 1 of 3");
}

#[test]
fn one_after_the_other_may_be_lost() {
    let mut cluster = Cluster::started(FIVE, &(service("web") + LAST_MAN));
    for (number, names) in [&FIVE[..4], &FIVE[..3], &FIVE[..2], &FIVE[..1]].into_iter().enumerate() {
        let voters = FIVE.len() - number;
        left(&mut cluster, names);
        assert_eq!(count(&cluster, "alpha"), format!("yes {} of {voters}", names.len()), "lost nodes still count");
        cluster.pass(Duration::from_secs(4));
        assert_eq!(quorum(&cluster, "alpha").voters.len(), voters, "not before the window has passed");
        cluster.pass(Duration::from_secs(2));
        assert_eq!(count(&cluster, "alpha"), format!("yes {0} of {0}", names.len()));
    }
    assert_eq!(cluster.place("web").as_deref(), Some("alpha"));
    // The voters are stored on disk: after a restart alpha is quorate alone, unlike nodes that no longer count.
    cluster.power_off("alpha");
    cluster.boot("alpha");
    cluster.boot("gamma");
    cluster.boot("delta");
    cluster.boot("epsilon");
    cluster.join(&[&["alpha"], &["gamma", "delta", "epsilon"]]);
    cluster.run();
    assert_eq!(count(&cluster, "alpha"), "yes 1 of 1");
    assert!(!quorum(&cluster, "gamma").quorate, "three of five, but of an old count");
}

#[test]
fn who_is_back_counts_again_at_once() {
    let mut cluster = Cluster::started(THREE, LAST_MAN);
    left(&mut cluster, &["alpha", "beta"]);
    cluster.pass(Duration::from_secs(6));
    assert_eq!(count(&cluster, "beta"), "yes 2 of 2");
    cluster.rejoin("gamma");
    cluster.settle();
    assert_eq!(count(&cluster, "gamma"), "yes 3 of 3");
    assert_eq!(cluster.disks[&node("gamma")].roll, None, "the default voters are not stored");
}

#[test]
fn what_was_proposed_beside_another_change_is_proposed_again() {
    let mut cluster = Cluster::started(FIVE, LAST_MAN);
    left(&mut cluster, &FIVE[..3]);
    // The DC proposes to drop two voters. Before that is delivered, a file changes the votes of another node.
    let votes = file(FIVE, LAST_MAN).replace("\"10.0.0.2\"]", "\"10.0.0.2\"]\nvotes = 2");
    cluster.request("beta", apply(&votes));
    while !matches!(Message::decode(&cluster.next_message().unwrap()), Ok(Message::Change { .. })) {
        cluster.deliver();
    }
    cluster.advance(Duration::from_secs(6));
    cluster.settle();
    assert!(matches!(cluster.answer(), ControlResponse::Done { .. }));
    assert_eq!(count(&cluster, "alpha"), "yes 4 of 4");
}

#[test]
fn who_hangs_is_excluded_where_the_arbiter_can_make_up_for_it() {
    let mut cluster = pair_with_arbiter();
    cluster.kill_daemon("beta");
    let incarnations = cluster.incarnations();
    cluster.join_incarnations(&incarnations);
    cluster.pass(Duration::from_secs(4));
    assert!(cluster.nodes[&node("alpha")].is_synced());
    arbiter_says(&mut cluster, "alpha", true);
    assert_eq!(count(&cluster, "alpha"), "yes 2 of 3");
}

#[test]
fn nobody_is_dropped_before_enough_have_stored_it() {
    let mut cluster = Cluster::started(FIVE, LAST_MAN);
    left(&mut cluster, &FIVE[..3]);
    cluster.slow_disks = [node("beta"), node("gamma")].into();
    cluster.pass(Duration::from_secs(6));
    let now = quorum(&cluster, "alpha");
    assert_eq!((now.voters.len(), now.next.map(|next| next.voters.len())), (5, Some(3)));
    cluster.slow_disks.clear();
    cluster.settle();
    assert_eq!(count(&cluster, "alpha"), "yes 3 of 3");
}

#[test]
fn without_last_man_standing_nobody_is_dropped() {
    let mut cluster = Cluster::started(FIVE, "");
    left(&mut cluster, &FIVE[..3]);
    cluster.pass(Duration::from_secs(60));
    assert_eq!(count(&cluster, "alpha"), "yes 3 of 5");
    left(&mut cluster, &FIVE[..2]);
    cluster.run();
    assert_eq!(count(&cluster, "alpha"), "no 2 of 5");
}

#[test]
fn a_node_without_its_disk_does_not_make_a_quorum() {
    let mut cluster = Cluster::started(THREE, "");
    let new = cluster.disks[&node("beta")].clone();
    for name in ["beta", "gamma"] {
        cluster.power_off(name);
    }
    *cluster.disks.get_mut(&node("beta")).unwrap() = cib::Durable::first(new.text);
    cluster.boot("beta");
    cluster.boot("gamma");
    cluster.join(&[&["beta", "gamma"], &["alpha"]]);
    cluster.run();
    let now = quorum(&cluster, "gamma");
    assert_eq!((now.quorate, now.blank), (false, vec![node("beta")]), "alpha may have data that beta lost");
    cluster.join(&[&["beta", "gamma"], &["alpha"]]);
    cluster.run();
    let again = quorum(&cluster, "gamma");
    assert_eq!(
        (again.quorate, again.blank),
        (false, vec![node("beta")]),
        "data copied from gamma must not make beta \
     count"
    );
    cluster.join(&[THREE]);
    cluster.run();
    assert_eq!(count(&cluster, "beta"), "yes 3 of 3");
}

/// The node that was never online has no data either, so no member knows that a cluster existed.
#[test]
fn a_node_without_its_disk_does_not_found_a_cluster_with_one_that_was_never_there() {
    let mut cluster = Cluster::new(THREE, &file(THREE, ""));
    cluster.join(&[&["alpha"], &["beta", "gamma"]]);
    cluster.run();
    assert_eq!(count(&cluster, "beta"), "no 0 of 3", "gamma may be back with another disk");
    cluster.change("beta", force(&["alpha"], false));
    assert_eq!(count(&cluster, "beta"), "yes 2 of 3", "an operator may found it without alpha");
    let new = cib::Durable::first(file(THREE, ""));
    cluster.power_off("beta");
    cluster.power_off("gamma");
    cluster.disks.insert(node("gamma"), new);
    cluster.boot("gamma");
    cluster.join(&[&["alpha", "gamma"]]);
    cluster.run();
    assert_eq!(count(&cluster, "alpha"), "no 0 of 3");
}

#[test]
fn a_new_disk_does_not_complete_the_votes_that_last_man_standing_has_left() {
    let mut cluster = Cluster::started(THREE, LAST_MAN);
    left(&mut cluster, &["alpha", "beta"]);
    cluster.pass(Duration::from_secs(60));
    assert_eq!(count(&cluster, "beta"), "yes 2 of 2");
    // Only alpha and gamma learn that gamma returns. Then alpha loses its disk.
    left(&mut cluster, &["alpha"]);
    cluster.boot("gamma");
    cluster.join(&[&["alpha", "gamma"]]);
    cluster.pass(Duration::from_secs(60));
    let text = file(THREE, &(service("web") + LAST_MAN));
    assert!(cluster.change("gamma", apply(&text)));
    cluster.power_off("alpha");
    cluster.power_off("gamma");
    cluster.disks.insert(node("alpha"), cib::Durable::first(file(THREE, LAST_MAN)));
    cluster.boot("alpha");
    cluster.boot("beta");
    cluster.join(&[&["alpha", "beta"]]);
    cluster.run();
    assert!(!quorum(&cluster, "beta").quorate, "only gamma has the acknowledged change");
    cluster.rejoin("gamma");
    cluster.run();
    assert!(quorum(&cluster, "beta").quorate && cluster.disks[&node("beta")].text == text);
}

#[test]
fn a_node_is_added_when_old_and_new_have_stored_it() {
    let four: &[&str] = &["alpha", "beta", "gamma", "delta"];
    let mut cluster = Cluster::started(THREE, "");
    cluster.change("alpha", apply(&file(four, "")));
    assert_eq!(count(&cluster, "beta"), "yes 3 of 4");
    cluster.run();
    assert!(cluster.fenced.is_empty(), "a node that was never there is not fenced");
    // gamma returns with a new disk and the old list of voters, and must not be quorate by it.
    cluster.power_off("gamma");
    cluster.disks.insert(node("gamma"), cib::Durable::first(file(THREE, "")));
    cluster.boot("gamma");
    cluster.join(&[&["gamma"], &["alpha", "beta"]]);
    cluster.run();
    assert_eq!(count(&cluster, "alpha"), "no 2 of 4");
    assert!(!quorum(&cluster, "gamma").quorate);
}

#[test]
fn a_node_with_a_new_disk_does_not_cost_the_quorum_when_another_is_added() {
    let four = file(&["alpha", "beta", "gamma", "delta"], "");
    let mut cluster = Cluster::started(THREE, "");
    let new = cib::Durable::first(cluster.disks[&node("beta")].text.clone());
    cluster.power_off("beta");
    cluster.disks.insert(node("beta"), new);
    cluster.boot("beta");
    cluster.slow_disks = [node("beta")].into();
    cluster.join(&[THREE]);
    cluster.settle();
    let ControlResponse::Refused { message, hint, .. } = cluster.ask("alpha", apply(&four)) else { panic!() };
    assert!(message.contains("2 of 4 votes, 3 needed"), "{message}");
    assert!(hint.as_ref().is_some_and(|hint| hint.contains("beta")), "{hint:?}");
    cluster.slow_disks.clear();
    cluster.settle();
    cluster.change("alpha", apply(&four));
    assert_eq!((count(&cluster, "beta"), count(&cluster, "gamma")), ("yes 3 of 4".into(), "yes 3 of 4".into()));
}

#[test]
fn nodes_are_not_added_where_that_would_cost_quorum() {
    let mut cluster = Cluster::started(THREE, "");
    left(&mut cluster, &["alpha", "beta"]);
    cluster.run();
    let four = file(&["alpha", "beta", "gamma", "delta"], "");
    let ControlResponse::Refused { kind, message, .. } = cluster.ask("alpha", apply(&four)) else { panic!() };
    assert!(kind == Refusal::Invalid && message.contains("2 of 4 votes, 3 needed"), "{message}");
}

#[test]
fn nodes_are_added_while_another_is_away() {
    let four: &[&str] = &["alpha", "beta", "gamma", "delta"];
    let mut cluster = Cluster::started(four, "");
    left(&mut cluster, &["alpha", "beta", "gamma"]);
    cluster.run();
    let five = file(&["alpha", "beta", "gamma", "delta", "epsilon"], "");
    cluster.change("alpha", apply(&five));
}

#[test]
fn a_revoked_certificate_is_known_to_all_and_to_their_disks() {
    let mut cluster = Cluster::started(THREE, "");
    let revoke = |certificate: String| {
        ControlRequest::Revoke(api::control::Revocation::of_certificate(node("gamma"), certificate))
    };
    let ControlResponse::Refused { message, .. } = cluster.ask("alpha", revoke("gamma".to_owned())) else { panic!() };
    assert!(message.contains("is not a certificate fingerprint"), "{message}");
    let certificate = config::format_fingerprint(&[7; 32]);
    assert!(cluster.change("alpha", revoke(certificate.clone())));
    assert!(!cluster.change("beta", revoke(certificate.clone())));
    cluster.run();
    for node in cluster.nodes.values() {
        assert!(node.cib().durable.revoked.contains_key(&certificate));
    }
    assert!(cluster.disks.values().all(|disk| disk.revoked.contains_key(&certificate)));
}

#[test]
fn a_node_is_removed_only_when_it_is_certainly_off() {
    let mut cluster = Cluster::started(THREE, "");
    let two = file(&["alpha", "beta"], "");
    let ControlResponse::Refused { message, .. } = cluster.ask("alpha", apply(&two)) else { panic!() };
    assert!(message.contains("gamma cannot be removed") && message.contains("online"), "{message}");
    cluster.fencing_fails = 99;
    left(&mut cluster, &["alpha", "beta"]);
    let ControlResponse::Refused { message, .. } = cluster.ask("alpha", apply(&two)) else { panic!() };
    assert!(message.contains("it is not known to be off"), "{message}");
    cluster.change("alpha", ControlRequest::ConfirmFenced { node: node("gamma") });
    cluster.change("alpha", apply(&two));
    assert_eq!(count(&cluster, "alpha"), "yes 2 of 2");
    cluster.boot("gamma");
    cluster.join(&[&["gamma"]]);
    cluster.run();
    assert_eq!(count(&cluster, "gamma"), "no 1 of 3");
}

#[test]
fn a_node_that_only_votes_runs_nothing_and_is_not_fenced() {
    let text = service("web") + &service("db");
    let file = file(THREE, &text).replace("\"10.0.0.1\"]", "\"10.0.0.1\"]\nrole = \"vote-only\"");
    let mut cluster = Cluster::new(THREE, &file);
    cluster.join(&[THREE]);
    cluster.pass(Duration::from_secs(60));
    assert_eq!(cluster.dc(), node("beta"), "it is not DC while others are here");
    assert!(cluster.running.iter().all(|(place, _)| *place != node("alpha")), "{:?}", cluster.running);
    assert_eq!(cluster.running.len(), 2);
    let known = &cluster.nodes[&node("beta")].cib().status.nodes[&node("alpha")].resources;
    assert!(known.is_empty(), "not even a probe: {known:?}");
    left(&mut cluster, &["beta", "gamma"]);
    cluster.pass(Duration::from_secs(60));
    assert!(cluster.fenced.is_empty());
    let state = cluster.nodes[&node("beta")].cib().status.nodes[&node("alpha")].state;
    assert_eq!(state, cib::NodeState::Offline, "a vote-only node needs no fencing");
    cluster.rejoin("alpha");
    left(&mut cluster, &["alpha", "beta"]);
    cluster.run();
    assert_eq!(count(&cluster, "beta"), "yes 2 of 3");
    assert_eq!(cluster.fenced, [node("gamma")]);
    assert_eq!(cluster.running.len(), 2);
}

pub(super) fn force(given_up: &[&str], fence: bool) -> ControlRequest {
    ControlRequest::ForceQuorum { given_up: given_up.iter().map(|name| node(name)).collect(), fence }
}

/// Starts three nodes and powers off two: the last one has no quorum.
fn one_left(rest: &str) -> Cluster {
    let mut cluster = Cluster::started(THREE, &(service("web") + rest));
    cluster.pass(Duration::from_secs(60));
    left(&mut cluster, &["alpha"]);
    cluster.run();
    assert_eq!((count(&cluster, "alpha"), cluster.place("web")), ("no 1 of 3".to_owned(), None));
    cluster
}

#[test]
fn forced_quorum_fences_first_and_ends_when_a_majority_is_back() {
    let mut cluster = one_left("");
    cluster.fencing_fails = 1;
    cluster.change("alpha", force(&["beta", "gamma"], true));
    assert_eq!(count(&cluster, "alpha"), "yes 1 of 1");
    cluster.pass(Duration::from_secs(120));
    assert_eq!(cluster.fenced.len(), 2, "{:?}", cluster.fenced);
    assert_eq!(cluster.place("web").as_deref(), Some("alpha"));
    let ControlResponse::Summary(summary) = cluster.ask("alpha", ControlRequest::Status) else { panic!() };
    assert!(summary.risks[0].text.contains("quorum was forced on alpha: alpha continued without beta, gamma"));

    cluster.power_off("alpha");
    cluster.boot("alpha");
    cluster.join(&[&["alpha"]]);
    cluster.run();
    assert_eq!(count(&cluster, "alpha"), "yes 1 of 1", "forced quorum is stored on disk");
    cluster.boot("beta");
    cluster.join(&[&["alpha", "beta"]]);
    cluster.run();
    assert_eq!(count(&cluster, "beta"), "yes 2 of 3");
    assert_eq!(cluster.disks[&node("beta")].forced, None);
    assert!(cluster.logged("beta", EventKind::Quorum).iter().any(|text| text.contains("no longer forced")));
}

#[test]
fn forced_quorum_takes_an_oath_for_fencing() {
    let mut cluster = one_left("");
    cluster.fencing_fails = 99;
    cluster.change("alpha", force(&["beta", "gamma"], false));
    cluster.run();
    assert_eq!((cluster.place("web").as_deref(), cluster.fenced.len()), (Some("alpha"), 0));
}

#[test]
fn quorum_is_not_forced_where_it_would_be_unsafe_or_is_not_needed() {
    let mut cluster = one_left("[properties]\nfencing-enabled = false\n");
    let refused = |cluster: &mut Cluster, request| {
        let ControlResponse::Refused { message, .. } = cluster.ask("alpha", request) else { panic!() };
        message
    };
    assert!(refused(&mut cluster, force(&["beta", "gamma"], true)).contains("cannot switch off beta"));
    assert!(refused(&mut cluster, force(&["beta"], false)).contains("exactly the offline nodes"));
    cluster.change("alpha", force(&["beta", "gamma"], false));
    assert!(refused(&mut cluster, force(&["beta", "gamma"], false)).contains("this partition is quorate"));
}

#[test]
fn forced_quorum_wins_and_the_changes_of_the_others_are_reported() {
    let mut cluster = Cluster::started(THREE, "");
    cluster.join(&[&["alpha"], &["beta", "gamma"]]);
    cluster.run();
    assert_eq!((count(&cluster, "alpha"), count(&cluster, "beta")), ("no 1 of 3".into(), "yes 2 of 3".into()));
    cluster.fencing_fails = u32::MAX;
    cluster.request("beta", apply(&file(THREE, &service("web"))));
    cluster.settle();
    let before = cluster.disks[&node("beta")].clone();
    // The operator confirms by mistake that two running nodes are off.
    cluster.change("alpha", force(&["beta", "gamma"], false));
    cluster.join(&[THREE]);
    cluster.settle();
    assert_eq!((count(&cluster, "gamma").as_str(), cluster.stops.len()), ("yes 3 of 3", 0));
    let missing = before.changes_missing_in(&cluster.disks[&node("beta")]);
    assert!(matches!(&missing[..], [only] if only.contains("web")), "{missing:?}");
}

#[test]
fn who_was_only_away_joins_those_who_forced_quorum() {
    let mut cluster = one_left("");
    cluster.change("alpha", force(&["beta", "gamma"], false));
    cluster.boot("beta");
    cluster.boot("gamma");
    cluster.join(&[&["beta"], &["alpha", "gamma"]]);
    cluster.run();
    assert_eq!(count(&cluster, "gamma"), "yes 2 of 3");
    cluster.join(&[THREE]);
    cluster.run();
    assert_eq!(count(&cluster, "beta"), "yes 3 of 3");
    assert!(cluster.stops.is_empty(), "{:?}", cluster.stops);
}

#[test]
fn forced_quorum_lets_one_of_two_go_on_that_waits_for_the_other() {
    let two: &[&str] = &["alpha", "beta"];
    let mut cluster = Cluster::new(two, &file(two, &(service("web") + "[quorum]\ntwo-node = true\n")));
    cluster.join(&[&["alpha"]]);
    cluster.run();
    assert!(!quorum(&cluster, "alpha").keeps_services());
    cluster.change("alpha", force(&["beta"], false));
    cluster.pass(Duration::from_secs(5));
    assert_eq!(cluster.place("web").as_deref(), Some("alpha"), "beta was given up, so nothing waits for it");
    cluster.power_off("alpha");
    cluster.boot("alpha");
    cluster.join(&[&["alpha"]]);
    cluster.run();
    assert_eq!(count(&cluster, "alpha"), "yes 1 of 1", "it does not wait for beta again");
    cluster.join(&[two]);
    cluster.run();
    assert_eq!((count(&cluster, "beta"), cluster.disks[&node("beta")].roll.clone()), ("yes 2 of 2".to_owned(), None));
}

/// Drops two of five voters. Then a third node joins these two, with or without the list of voters on its disk.
fn turncoat(forgets: bool) -> (bool, bool) {
    let mut cluster = Cluster::started(FIVE, LAST_MAN);
    cluster.join(&[&FIVE[..3], &FIVE[3..]]);
    cluster.pass(Duration::from_secs(6));
    assert_eq!(count(&cluster, "alpha"), "yes 3 of 3");
    cluster.kill_daemon("gamma");
    if forgets {
        cluster.disks.get_mut(&node("gamma")).unwrap().roll = None;
    }
    cluster.boot("gamma");
    cluster.join(&[&FIVE[..2], &FIVE[2..]]);
    cluster.settle();
    (quorum(&cluster, "alpha").quorate, quorum(&cluster, "delta").quorate)
}

#[test]
fn the_voters_survive_a_restart_of_the_daemon() {
    assert_eq!(turncoat(false), (true, false));
    assert_eq!(turncoat(true), (true, true), "without the stored voters both sides would be quorate");
}

#[test]
fn a_node_only_votes_from_now_on_once_it_runs_nothing() {
    let rest = service("web");
    let mut cluster = Cluster::started(THREE, &rest);
    cluster.pass(Duration::from_secs(60));
    assert_eq!(cluster.place("web").as_deref(), Some("alpha"));
    let voting = file(THREE, &rest).replace("\"10.0.0.1\"]", "\"10.0.0.1\"]\nrole = \"vote-only\"");
    let ControlResponse::Refused { message, .. } = cluster.ask("beta", apply(&voting)) else { panic!() };
    assert!(message.contains("alpha cannot become a vote-only node: it may run web"), "{message}");
    cluster.ask("beta", node_mode("alpha", Some(config::NodeMode::Standby)));
    cluster.pass(Duration::from_secs(10));
    cluster.change("beta", apply(&voting));
    cluster.pass(Duration::from_secs(10));
    assert!(cluster.running.iter().all(|(place, _)| *place != node("alpha")));
    assert_eq!(cluster.running.len(), 1);
}

/// Agents that set attributes in probes fail without quorum.
#[test]
fn a_probe_that_fails_before_there_is_quorum_is_no_failure() {
    let web = "[resources.web]\nagent = \"ocf:test:Dummy\"\nmonitor = \"10s\"\n";
    let mut cluster = Cluster::new(THREE, &file(THREE, web));
    cluster.answers.insert("check web".to_owned(), 1);
    cluster.join(&[&["alpha"]]);
    cluster.run();
    assert!(!cluster.logged("alpha", EventKind::Result).is_empty(), "it was probed");
    cluster.answers.clear();
    cluster.join(&[THREE]);
    cluster.pass(Duration::from_secs(30));
    assert!(cluster.place("web").is_some());
    assert_eq!(cluster.summary("beta").failures, []);
}

#[test]
fn without_quorum_a_stop_waits_for_a_dependent_in_another_partition() {
    for order in ["", "after = \"db\"\n"] {
        let mut cluster = Cluster::idle(THREE, &(service("db") + &service("web") + order));
        assert_eq!([cluster.place("db").unwrap(), cluster.place("web").unwrap()], ["alpha", "beta"]);
        cluster.fencing_fails = u32::MAX;
        cluster.join(&[&["alpha"], &["beta", "gamma"]]);
        cluster.pass(Duration::from_secs(60));
        assert_eq!(cluster.place("db").as_deref(), (!order.is_empty()).then_some("alpha"));
    }
}
