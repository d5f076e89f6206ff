//! Tests that acknowledged changes are never lost.

use super::THREE;
use super::cluster::{Cluster, apply, file, move_to, node, node_mode, resource, service};
use api::control::{ControlRequest, ControlResponse, Refusal};
use api::{Attribute, AttributeTarget, ConfigBase, Revision, text_checksum};
use config::NodeMode;
use std::time::Duration;

fn standby(name: &str) -> ControlRequest {
    node_mode(name, Some(NodeMode::Standby))
}

#[test]
fn a_change_is_acknowledged_only_when_a_quorum_has_stored_it() {
    let mut cluster = Cluster::started(THREE, "");
    cluster.slow_disks = [node("alpha"), node("beta")].into();
    cluster.request("gamma", standby("beta"));
    cluster.settle();
    assert!(cluster.replies.is_empty(), "one disk of three is not enough: {:?}", cluster.replies);
    cluster.slow_disks.remove(&node("alpha"));
    cluster.settle();
    assert_eq!(cluster.answer(), ControlResponse::done(Revision(1), true));
    let generation = cluster.nodes[&node("gamma")].generation();
    assert_eq!(generation, cluster.disks[&node("alpha")].generation);
    assert_eq!(cluster.disks[&node("alpha")], cluster.disks[&node("gamma")]);
    assert_ne!(cluster.disks[&node("beta")].generation, generation);
}

#[test]
fn a_change_that_no_quorum_stores_is_unknown_after_a_while() {
    let mut cluster = Cluster::started(THREE, "");
    cluster.slow_disks = [node("alpha"), node("beta")].into();
    cluster.request("gamma", standby("beta"));
    cluster.pass(Duration::from_secs(11));
    assert!(matches!(cluster.answer(), ControlResponse::Refused { kind: Refusal::Unknown, .. }));
}

#[test]
fn the_same_again_changes_nothing() {
    let mut cluster = Cluster::started(THREE, "");
    assert!(cluster.change("beta", standby("beta")));
    assert!(matches!(cluster.ask("alpha", standby("beta")), ControlResponse::Done { changed: false, .. }));
    let text = file(THREE, &service("web"));
    assert!(cluster.change("alpha", apply(&text)));
    assert!(matches!(cluster.ask("gamma", apply(&text)), ControlResponse::Done { changed: false, .. }));
}

#[test]
fn a_minority_changes_nothing() {
    let mut cluster = Cluster::started(THREE, "");
    cluster.fencing_fails = u32::MAX;
    cluster.join(&[&["gamma"], &["alpha", "beta"]]);
    cluster.settle();
    let before = cluster.disks[&node("gamma")].clone();
    for request in [
        standby("beta"),
        apply(&file(THREE, &service("web"))),
        ControlRequest::Restart { resource: resource("x").into() },
    ] {
        let response = cluster.ask("gamma", request);
        assert!(matches!(response, ControlResponse::Refused { kind: Refusal::NotQuorate, .. }), "{response:?}");
    }
    assert_eq!(cluster.disks[&node("gamma")], before);
}

#[test]
fn an_acknowledged_change_survives_a_power_loss_of_all_nodes_in_any_order_of_return() {
    for returning in [["alpha", "beta"], ["alpha", "gamma"], ["beta", "gamma"]] {
        let mut cluster = Cluster::started(THREE, "");
        // The disk of beta misses the change, but a quorum has it.
        cluster.slow_disks = [node("beta")].into();
        cluster.change("gamma", standby("beta"));
        for name in THREE {
            cluster.power_off(name);
        }
        cluster.slow_disks.clear();
        for name in returning {
            cluster.boot(name);
        }
        cluster.join(&[&returning]);
        cluster.settle();
        for name in returning {
            let overrides = &cluster.nodes[&node(name)].cib().durable.overrides;
            assert_eq!(overrides.nodes.get(&node("beta")), Some(&NodeMode::Standby), "{name} of {returning:?}");
        }
    }
}

#[test]
fn after_a_merge_the_newer_view_wins_over_an_unacknowledged_tail() {
    let mut cluster = Cluster::started(THREE, "");
    cluster.fencing_fails = u32::MAX;
    // Before the partition, only gamma delivers a change of the old view.
    cluster.request("gamma", standby("alpha"));
    cluster.deliver_to(&|name| name.as_str() == "gamma");
    assert!(cluster.nodes[&node("gamma")].generation().index > 0);
    cluster.join(&[&["gamma"], &["alpha", "beta"]]);
    cluster.settle();
    assert!(cluster.change("alpha", standby("beta")));
    cluster.join(&[THREE]);
    cluster.settle();
    for member in cluster.nodes.values() {
        let overrides = &member.cib().durable.overrides.nodes;
        assert_eq!(overrides.get(&node("beta")), Some(&NodeMode::Standby));
        assert_eq!(overrides.get(&node("alpha")), None, "the change was never acknowledged");
    }
}

#[test]
fn a_client_whose_change_was_lost_with_the_view_does_not_hear_done() {
    let mut cluster = Cluster::started(THREE, "");
    cluster.fencing_fails = u32::MAX;
    cluster.slow_disks = [node("gamma")].into();
    cluster.request("gamma", standby("alpha"));
    cluster.deliver_to(&|name| name.as_str() == "gamma");
    cluster.join(&[&["gamma"], &["alpha", "beta"]]);
    cluster.settle();
    cluster.join(&[THREE]);
    cluster.slow_disks.clear();
    cluster.pass(Duration::from_secs(11));
    let answer = cluster.answer();
    assert!(matches!(answer, ControlResponse::Refused { kind: Refusal::Unknown, .. }), "{answer:?}");
}

#[test]
fn a_change_swallowed_by_a_breaking_view_is_sent_again_and_applied_once() {
    let mut cluster = Cluster::started(THREE, "");
    let before = cluster.nodes[&node("alpha")].generation();
    let text = |cluster: &Cluster| cluster.nodes[&node("alpha")].cib().status.counters[&node("gamma")].value;
    let said_before = text(&cluster);
    cluster.request("gamma", standby("beta"));
    // The view ends before any member delivers the change.
    cluster.deliver_to(&|_| false);
    cluster.join(&[THREE]);
    cluster.settle();
    assert!(matches!(cluster.answer(), ControlResponse::Done { changed: true, .. }));
    let generation = cluster.nodes[&node("alpha")].generation();
    assert_eq!((generation.index, generation.term.view > before.term.view), (1, true));
    // In each view, a node also reports its risks.
    assert_eq!(text(&cluster), said_before + 2);
}

#[test]
fn a_result_that_only_the_other_members_have_applied_is_not_lost() {
    let mut cluster = Cluster::started(THREE, &(service("web") + "prefer = { gamma = 100 }\n"));
    cluster.pass(Duration::from_secs(5));
    cluster.hanging.insert("stop web".to_owned());
    cluster.ask("alpha", standby("gamma"));
    cluster.run();
    cluster.hanging.clear();
    assert!(cluster.work() && cluster.deliver_to(&|name| name.as_str() != "gamma"));
    cluster.join(&[THREE]);
    cluster.run();
    assert_eq!(cluster.place("web").as_deref(), Some("alpha"), "{}", cluster.last_events(20));
}

#[test]
fn an_attribute_that_only_the_other_members_have_applied_is_not_lost() {
    let mut cluster = Cluster::started(THREE, "");
    let subject = AttributeTarget::Transient { node: node("gamma") };
    let attribute = Attribute { subject, name: "lag".to_owned(), value: Some("9".to_owned()) };
    cluster.request("gamma", ControlRequest::SetAttribute { attribute });
    cluster.deliver_to(&|name| name.as_str() != "gamma");
    cluster.join(&[THREE]);
    cluster.settle();
    assert!(matches!(cluster.answer(), ControlResponse::Done { .. }));
    assert!(cluster.nodes[&node("alpha")].cib().status.nodes[&node("gamma")].attributes.contains_key("lag"));
}

#[test]
fn a_change_of_a_members_status_is_done_only_with_its_receipt() {
    let subject = AttributeTarget::Transient { node: node("gamma") };
    let attribute = Attribute { subject, name: "lag".to_owned(), value: Some("9".to_owned()) };
    for request in [ControlRequest::SetAttribute { attribute }, ControlRequest::Cleanup { resource: None, node: None }]
    {
        let mut cluster = Cluster::started(THREE, &service("web"));
        cluster.request("alpha", request.clone());
        while cluster.deliver_to(&|name| name.as_str() != "gamma") {}
        cluster.join(&[THREE]);
        cluster.settle();
        assert!(matches!(cluster.answer(), ControlResponse::Refused { kind: Refusal::Unknown, .. }), "{request:?}");
        cluster.change("alpha", request);
    }
}

#[test]
fn a_change_applied_by_some_before_the_view_broke_is_not_applied_again() {
    let mut cluster = Cluster::started(THREE, "");
    cluster.request("gamma", standby("beta"));
    // alpha and beta deliver the change, its sender does not.
    cluster.deliver_to(&|name| name.as_str() != "gamma");
    cluster.join(&[THREE]);
    cluster.settle();
    assert!(matches!(cluster.answer(), ControlResponse::Done { changed: true, .. }));
    let generation = cluster.nodes[&node("alpha")].generation();
    assert_eq!(generation.index, 0, "taken over by synchronisation, not sent again");
}

#[test]
fn bad_requests_are_refused_with_the_nearest_name() {
    let mut cluster = Cluster::started(THREE, &service("web"));
    let ControlResponse::Refused { kind, hint, .. } = cluster.ask("alpha", standby("betta")) else { panic!() };
    assert_eq!((kind, hint.as_deref()), (Refusal::NotFound, Some("did you mean beta?")));
    let request = move_to("wep", "beta");
    let ControlResponse::Refused { kind, hint, .. } = cluster.ask("alpha", request) else { panic!() };
    assert_eq!((kind, hint.as_deref()), (Refusal::NotFound, Some("did you mean web?")));
    let ControlResponse::Invalid { problems } = cluster.ask("alpha", apply("[cluster]\nnmae = 1")) else { panic!() };
    assert!(!problems.is_empty());
}

#[test]
fn an_apply_with_an_outdated_base_is_a_conflict() {
    let mut cluster = Cluster::started(THREE, "");
    let base = cluster.disks[&node("alpha")].base();
    let based_on = |base, name| ControlRequest::apply(file(THREE, &service(name)), Some(base));
    // Neither an override nor a new view is a change of the file.
    cluster.change("beta", standby("beta"));
    cluster.join(&[THREE]);
    cluster.settle();
    assert_eq!(cluster.ask("alpha", based_on(base, "web")), ControlResponse::done(Revision(2), true));
    let other_text = ConfigBase::new(Revision(2), Some(text_checksum("dropped")));
    for base in [base, ConfigBase::Revision(Revision(1)), other_text] {
        let response = cluster.ask("alpha", based_on(base, "db"));
        assert!(matches!(response, ControlResponse::Refused { kind: Refusal::Conflict, .. }), "{response:?}");
    }
    let number = ConfigBase::Revision(Revision(2));
    assert_eq!(cluster.ask("beta", based_on(number, "web")), ControlResponse::done(Revision(2), false));
    assert_eq!(cluster.ask("beta", based_on(number, "db")), ControlResponse::done(Revision(3), true));
}

#[test]
fn the_response_shows_if_only_one_node_has_the_change() {
    let mut cluster = Cluster::started(THREE, "");
    ["beta", "gamma"].iter().for_each(|name| cluster.power_off(name));
    cluster.join(&[&["alpha"]]);
    cluster.settle();
    cluster.ask("alpha", super::quorum::force(&["beta", "gamma"], false));
    let response = cluster.ask("alpha", standby("beta"));
    assert!(matches!(response, ControlResponse::Done { only_copy: true, .. }), "{response:?}");
}

#[test]
fn nodes_set_up_with_different_files_agree_on_one_and_say_so() {
    let mut cluster = Cluster::new(THREE, &file(THREE, ""));
    cluster.disks.get_mut(&node("gamma")).unwrap().text = file(THREE, &service("web"));
    cluster.kill_daemon("gamma");
    cluster.rejoin("gamma");
    cluster.settle();
    assert!(
        cluster
            .logged("beta", api::event::EventKind::Alert)
            .iter()
            .any(|text| text.contains("different cluster files"))
    );
    assert!(cluster.nodes.values().all(|node| node.cib().config.resources.is_empty()), "all use the file of alpha");
}

#[test]
fn a_cluster_starts_with_a_file_that_is_no_longer_accepted() {
    let vip = |ip: &str| {
        format!("[resources.vip]\nagent = \"ocf:heartbeat:IPaddr2\"\nparams = {{ ip = \"{ip}\" }}\n{}", service("web"))
    };
    let mut cluster = Cluster::started(THREE, &vip("10.0.0.1"));
    assert!(cluster.place("web").is_some());
    assert!(matches!(cluster.ask("beta", apply(&file(THREE, &vip("10.0.0.2")))), ControlResponse::Invalid { .. }));
    assert!(cluster.change("beta", apply(&file(THREE, &vip("10.0.0.99")))));
}

const TWO: &[&str] = &["alpha", "beta"];

/// Returns the tables of a `two-node` cluster. Without a resource, no node would be fenced.
fn pair_tables() -> String {
    format!("[quorum]\ntwo-node = true\n{}", service("web"))
}

/// Returns two nodes that have lost contact and cannot fence each other.
fn split_pair() -> Cluster {
    let mut cluster = Cluster::started(TWO, &pair_tables());
    cluster.fencing_fails = 1_000;
    cluster.join(&[&["alpha"], &["beta"]]);
    cluster.settle();
    cluster
}

fn pair_file(comment: &str) -> String {
    file(TWO, &format!("{}# {comment}\n", pair_tables()))
}

fn confirm_off(name: &str) -> ControlRequest {
    ControlRequest::ConfirmFenced { node: node(name) }
}

#[test]
fn one_of_two_nodes_changes_nothing_until_the_other_is_off_and_then_its_changes_win() {
    for (survivor, fenced) in [("alpha", "beta"), ("beta", "alpha")] {
        let mut cluster = split_pair();
        // The fenced node has the higher view number.
        cluster.join(&[&[fenced]]);
        cluster.settle();
        let response = cluster.ask(fenced, apply(&(pair_file("first") + &service("other"))));
        assert!(matches!(response, ControlResponse::Refused { kind: Refusal::NotQuorate, .. }), "{response:?}");
        cluster.power_off(fenced);
        cluster.ask(survivor, confirm_off(fenced));
        let text = pair_file("changed");
        assert!(cluster.change(survivor, apply(&text)));
        cluster.boot(fenced);
        cluster.join(&[TWO]);
        cluster.settle();
        assert!(cluster.disks.values().all(|disk| disk.text == text), "{fenced} was fenced");
    }
}

#[test]
fn one_of_two_nodes_uses_a_repaired_fence_device_and_stores_it_after_the_fencing() {
    let mut cluster = split_pair();
    cluster.power_off("beta");
    let text = pair_file("repaired").replace("[fencing.pdu]\n", "[fencing.pdu]\nparams = { ip = \"10.0.0.9\" }\n");
    cluster.request("alpha", apply(&text));
    while cluster.deliver() || cluster.think() {}
    cluster.pass(Duration::from_secs(1));
    assert!(cluster.replies.is_empty() && cluster.disks[&node("alpha")].text != text, "{:?}", cluster.replies);
    assert!(cluster.last_fence_input.contains("ip=10.0.0.9"), "{}", cluster.last_fence_input);
    cluster.fencing_fails = 0;
    cluster.pass(Duration::from_secs(8));
    assert!(matches!(cluster.answer(), ControlResponse::Done { changed: true, .. }));
    assert_eq!(cluster.disks[&node("alpha")].text, text);
}

fn set_secret(name: &str, value: &str) -> ControlRequest {
    ControlRequest::SetSecret { name: name.parse().unwrap(), value: config::SecretValue::new(value), force: true }
}

#[test]
fn one_of_two_nodes_uses_a_new_secret_of_a_fence_device_and_stores_it_only_after_the_fencing() {
    let with_device = |ip: &str| {
        let params = format!("ip = '{ip}', password = '${{secret:bmc}}', username = '${{secret:shared}}'");
        let tables = format!("{}params.user = '${{secret:shared}}'\n", pair_tables());
        file(TWO, &tables).replace("[fencing.pdu]\n", &format!("[fencing.pdu]\nparams = {{ {params} }}\n"))
    };
    for returns in [false, true] {
        let mut cluster = Cluster::started(TWO, &pair_tables());
        ["bmc", "shared", "unused"].iter().for_each(|it| assert!(cluster.change("alpha", set_secret(it, "old"))));
        assert!(cluster.change("alpha", apply(&with_device("10.0.0.8"))));
        cluster.run();
        cluster.fencing_fails = 1_000;
        cluster.join(&[&["alpha"], &["beta"]]);
        cluster.settle();
        for name in ["shared", "unused"] {
            let response = cluster.ask("alpha", set_secret(name, "new"));
            assert!(matches!(response, ControlResponse::Refused { kind: Refusal::NotQuorate, .. }), "{response:?}");
        }
        // Returns the value that agents get, and the stored one.
        let values = |cluster: &Cluster| {
            let (used, stored) = (cluster.nodes[&node("alpha")].provided_secrets(), &cluster.disks[&node("alpha")]);
            format!("{} {}", used["bmc"].expose(), stored.secrets["bmc"].expose())
        };
        // The pause between attempts grows, but a repair ends it.
        cluster.pass(Duration::from_secs(20));
        let attempts_left = cluster.fencing_fails;
        cluster.request("alpha", set_secret("bmc", "typo"));
        cluster.settle();
        assert!(cluster.fencing_fails < attempts_left);
        cluster.request("alpha", set_secret("bmc", "new"));
        assert!(matches!(cluster.answer(), ControlResponse::Refused { kind: Refusal::Conflict, .. }));
        while cluster.deliver() || cluster.think() {}
        cluster.fencing_fails = if returns { 1_000 } else { 0 };
        cluster.request("alpha", apply(&with_device("10.0.0.9")));
        assert_eq!((values(&cluster).as_str(), cluster.replies.len()), ("new old", 0));
        if returns {
            cluster.join(&[TWO]);
            cluster.settle();
        } else {
            cluster.power_off("beta");
            cluster.pass(Duration::from_secs(8));
        }
        let are_done = Vec::from_iter(cluster.replies.iter().map(|it| matches!(it.2, ControlResponse::Done { .. })));
        assert_eq!(are_done, [!returns; 2], "{:?}", cluster.replies);
        assert_eq!(values(&cluster), if returns { "old old" } else { "new new" });
        assert_eq!(cluster.disks[&node("alpha")].text.contains("10.0.0.9"), !returns);
    }
}

#[test]
fn a_change_is_acknowledged_after_one_of_two_nodes_left_with_an_unmanaged_resource() {
    let mut cluster = Cluster::started(TWO, &format!("{}prefer = {{ beta = 50 }}\n", pair_tables()));
    let unmanaged = format!("{}managed = false\n", pair_tables());
    cluster.ask("alpha", apply(&file(TWO, &unmanaged)));
    cluster.request("beta", ControlRequest::Shutdown);
    cluster.run();
    cluster.join(&[&["alpha"]]);
    cluster.run();
    assert_eq!((cluster.place("web").as_deref(), cluster.fenced.len()), (Some("beta"), 0));
    assert!(cluster.change("alpha", apply(&file(TWO, &format!("{unmanaged}# changed\n")))));
}

#[test]
fn two_nodes_without_fencing_keep_the_change_of_one_and_report_those_of_both() {
    let file = |comment: &str| format!("{}[properties]\nfencing-enabled = false\n", pair_file(comment));
    for changing in [&["alpha"][..], &["beta"], TWO] {
        let mut cluster = Cluster::new(TWO, &file(""));
        cluster.is_deceived = true;
        cluster.join(&[TWO]);
        cluster.run();
        cluster.split_with_one_number(TWO);
        cluster.settle();
        changing.iter().for_each(|name| drop(cluster.ask(name, apply(&file(name)))));
        if let [one] = changing {
            cluster.join(&[&[if *one == "alpha" { "beta" } else { "alpha" }]]);
            cluster.settle();
        }
        let before = cluster.disks.clone();
        cluster.join(&[TWO]);
        cluster.settle();
        let is_kept = |name: &&&str| cluster.disks[&node(name)].text == file(name);
        let is_reported =
            |name: &&&str| !before[&node(name)].changes_missing_in(&cluster.disks[&node(name)]).is_empty();
        assert_eq!(
            (changing.iter().filter(is_kept).count(), TWO.iter().filter(is_reported).count()),
            (1, changing.len() - 1)
        );
    }
}
