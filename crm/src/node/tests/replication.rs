//! Tests for the rules of replication that need a whole node: timers, fencer and scheduler. `controller/model.rs`
//! searches the others exhaustively.

use super::THREE;
use super::cluster::{Cluster, file, node, node_mode, service};
use crate::node::Input;
use api::control::{ControlRequest, ControlResponse};
use api::event::EventKind;
use api::{OverrideEdit, TicketEdit};
use std::time::Duration;

const TWO: &[&str] = &["alpha", "beta"];

fn web_on(name: &str) -> String {
    format!("{}prefer = {{ {name} = 100 }}\n", service("web"))
}

fn is_quorate(cluster: &Cluster, name: &str) -> bool {
    cluster.nodes[&node(name)].is_quorate()
}

fn reboot(cluster: &mut Cluster, name: &str) {
    cluster.power_off(name);
    cluster.boot(name);
}

#[test]
fn a_failover_waits_for_no_disk() {
    for (names, rest) in [(THREE, ""), (TWO, "[quorum]\ntwo-node = true\n")] {
        let mut cluster = Cluster::started(names, &(web_on("alpha") + rest));
        cluster.slow_disks = names.iter().map(|name| node(name)).collect();
        cluster.power_off("alpha");
        cluster.join(&[&names[1..]]);
        cluster.pass(Duration::from_secs(5));
        assert!(cluster.place("web").is_some(), "{}", cluster.last_events(20));
    }
}

#[test]
fn nothing_starts_on_a_node_until_a_quorum_has_stored_its_return() {
    let mut cluster = Cluster::started(THREE, &format!("{}avoid = [\"beta\", \"gamma\"]\n", service("web")));
    reboot(&mut cluster, "alpha");
    cluster.slow_disks = [node("beta"), node("gamma")].into();
    cluster.join(&[THREE]);
    cluster.run();
    assert_eq!(cluster.place("web"), None);
    assert_ne!(cluster.summary("alpha").activity, api::summary::ClusterActivity::Idle);
    cluster.slow_disks.remove(&node("beta"));
    cluster.run();
    assert_eq!(cluster.place("web").as_deref(), Some("alpha"));
}

#[test]
fn the_last_of_two_nodes_keeps_its_services_and_tickets_when_its_daemon_restarts() {
    let rest = web_on("alpha") + "[[ticket]]\nticket = \"site\"\nresource = \"web\"\n[quorum]\ntwo-node = true\n";
    for can_fence in [true, false] {
        let mut cluster = Cluster::started(TWO, &rest);
        let edit = OverrideEdit::Ticket { ticket: "site".to_owned(), edit: TicketEdit::Grant };
        cluster.ask("alpha", ControlRequest::Override { edit });
        cluster.fencing_fails = if can_fence { 0 } else { u32::MAX };
        cluster.power_off("beta");
        cluster.join(&[&["alpha"]]);
        cluster.pass(Duration::from_secs(10));
        cluster.kill_daemon("alpha");
        cluster.boot("alpha");
        cluster.join(&[&["alpha"]]);
        cluster.pass(Duration::from_secs(60));
        assert!(!cluster.calls.contains_key("stop web"), "{}", cluster.last_events(30));
        assert_eq!((is_quorate(&cluster, "alpha"), cluster.fenced.len()), (can_fence, usize::from(can_fence)));
    }
}

/// Returns two nodes, of which beta has booted with a disk that lacks a change, and whose writes hang.
fn pair_with_old_disk() -> Cluster {
    let mut cluster = Cluster::started(TWO, &(web_on("alpha") + "[quorum]\ntwo-node = true\n"));
    let old = cluster.disks[&node("beta")].clone();
    cluster.ask("alpha", node_mode("alpha", Some(config::NodeMode::Standby)));
    cluster.run();
    cluster.power_off("beta");
    cluster.disks.insert(node("beta"), old);
    cluster.slow_disks.insert(node("beta"));
    cluster.boot("beta");
    cluster
}

#[test]
fn quorum_that_a_node_had_only_in_memory_does_not_apply_to_its_old_disk() {
    for is_forced in [true, false] {
        let mut cluster = pair_with_old_disk();
        if is_forced {
            cluster.power_off("alpha");
            cluster.join(&[&["beta"]]);
            cluster.settle();
            cluster.request("beta", super::quorum::force(&["alpha"], false));
        } else {
            cluster.join(&[TWO]);
        }
        cluster.settle();
        assert!(is_quorate(&cluster, "beta"), "forced: {is_forced}");
        cluster.power_off("alpha");
        cluster.kill_daemon("beta");
        cluster.slow_disks.clear();
        cluster.boot("beta");
        cluster.join(&[&["beta"]]);
        cluster.pass(Duration::from_secs(60));
        assert!(!is_quorate(&cluster, "beta"), "forced: {is_forced}");
    }
}

#[test]
fn one_of_two_nodes_that_has_booted_fences_nobody() {
    let mut cluster = Cluster::started(TWO, &(web_on("alpha") + "[quorum]\ntwo-node = true\n"));
    TWO.iter().for_each(|name| cluster.power_off(name));
    cluster.boot("beta");
    cluster.join(&[&["beta"]]);
    cluster.pass(Duration::from_secs(60));
    assert_eq!((is_quorate(&cluster, "beta"), cluster.fenced.len(), cluster.place("web")), (false, 0, None));
}

#[test]
fn forced_quorum_switches_off_all_other_nodes_before_it_starts_anything() {
    let text = file(THREE, &web_on("alpha")).replace("[nodes.gamma]\n", "[nodes.gamma]\nrole = \"vote-only\"\n");
    let mut cluster = Cluster::new(THREE, &text);
    cluster.join(&[THREE]);
    cluster.run();
    reboot(&mut cluster, "alpha");
    cluster.join(&[&["alpha"]]);
    cluster.settle();
    cluster
        .request("alpha", ControlRequest::ForceQuorum { given_up: [node("beta"), node("gamma")].into(), fence: true });
    cluster.run();
    assert_eq!((cluster.fenced.len(), cluster.place("web").as_deref()), (2, Some("alpha")));
    let mut fencings = cluster.nodes[&node("alpha")].cib().fencing().fencings();
    assert!(fencings.all(|entry| entry.action == config::FencingAction::Off));
}

const FIVE: &[&str] = &["alpha", "beta", "delta", "gamma", "omega"];

/// Returns a cluster in which the first `count` nodes have forced quorum, and no fence device works.
fn forced(names: &[&str], count: usize, text: &str) -> Cluster {
    force_in(Cluster::new(names, text), names, count)
}

fn force_in(mut cluster: Cluster, names: &[&str], count: usize) -> Cluster {
    let (left, lost) = names.split_at(count);
    cluster.join(&[names]);
    cluster.pass(Duration::from_secs(60));
    lost.iter().for_each(|name| cluster.power_off(name));
    cluster.fencing_fails = u32::MAX;
    cluster.join(&[left]);
    cluster.run();
    cluster.ask("alpha", super::quorum::force(lost, false));
    cluster.run();
    assert_eq!(cluster.place("web").as_deref(), Some("alpha"));
    cluster
}

#[test]
fn after_forced_quorum_a_node_that_has_booted_does_not_trust_the_evidence_of_its_peer() {
    let mut cluster = forced(FIVE, 2, &file(FIVE, &web_on("alpha")));
    // The other three may have booted and fenced alpha, and be about to fence beta.
    reboot(&mut cluster, "alpha");
    cluster.fencing_fails = 0;
    cluster.join(&[&FIVE[..2]]);
    cluster.pass(Duration::from_secs(5));
    assert_eq!((cluster.place("web"), cluster.fenced.len()), (None, 0), "they may be booting to join");
    assert!(cluster.logged("beta", EventKind::Alert).iter().any(|text| text.contains("omega must be fenced")));
    cluster.pass(Duration::from_secs(60));
    assert_eq!((cluster.place("web").as_deref(), cluster.fenced.len()), (Some("alpha"), 3));
}

#[test]
fn after_forced_quorum_the_boot_of_a_remote_node_ends_the_evidence() {
    let mut cluster = Cluster::new(THREE, &file(THREE, &(super::remote::far() + &web_on("alpha"))));
    cluster.boot_remote("far");
    let mut cluster = force_in(cluster, THREE, 1);
    let in_doubt = |cluster: &Cluster| cluster.nodes[&node("alpha")].cib().cluster().nodes_in_doubt().len();
    cluster.kill_remote("far", false);
    cluster.boot_remote("far");
    cluster.pass(Duration::from_secs(1));
    assert_eq!(in_doubt(&cluster), 0, "only its daemon has restarted");
    // beta and gamma may have booted and fenced it.
    cluster.power_off("far");
    cluster.boot_remote("far");
    cluster.pass(Duration::from_secs(1));
    assert_eq!(in_doubt(&cluster), 2);
}

#[test]
fn the_evidence_of_forced_quorum_stays_if_the_others_cannot_have_quorum() {
    for (names, returning) in [(&FIVE[..4], "alpha"), (FIVE, "delta")] {
        let mut cluster = forced(names, 2, &file(names, &web_on("alpha")));
        reboot(&mut cluster, returning);
        cluster.join(&[&names[..if returning == "alpha" { 2 } else { 3 }]]);
        cluster.run();
        assert!(cluster.nodes[&node("beta")].cib().cluster().nodes_in_doubt().is_empty(), "{returning} has returned");
    }
}

#[test]
fn after_forced_quorum_and_a_boot_a_vote_only_node_without_a_device_must_be_confirmed() {
    let text = file(THREE, &web_on("alpha")).replace("[nodes.gamma]\n", "[nodes.gamma]\nrole = \"vote-only\"\n");
    let mut cluster = forced(THREE, 1, &text.replace(", \"gamma\"]", "]"));
    // gamma may hold the evidence that alpha is off, and gives beta quorum when it boots.
    reboot(&mut cluster, "alpha");
    cluster.fencing_fails = 0;
    cluster.join(&[&["alpha"]]);
    cluster.pass(Duration::from_secs(60));
    assert_eq!((cluster.place("web"), &cluster.fenced[..]), (None, &[node("beta")][..]));
    assert!(format!("{:?}", cluster.summary("alpha")).contains("paceline fencing confirm gamma"));
    cluster.ask("alpha", ControlRequest::ConfirmFenced { node: node("gamma") });
    cluster.run();
    assert_eq!(cluster.place("web").as_deref(), Some("alpha"));
}

#[test]
fn a_late_fencing_result_does_not_confirm_a_later_request() {
    let mut cluster = Cluster::started(THREE, &(web_on("gamma") + "[properties]\nstartup-fencing = false\n"));
    // The agent of alpha has rebooted gamma. Then alpha is paused, before it sends the result.
    cluster.join(&[&["alpha", "beta"]]);
    while cluster
        .invocations
        .iter()
        .all(|it| !it.invocation.stdin.as_ref().is_some_and(|it| it.contains("action=reboot")))
    {
        assert!(cluster.deliver() || cluster.write() || cluster.work());
    }
    cluster.work();
    cluster.hold_back("alpha");
    // The others boot, and number their requests from 1 again. Then gamma must be fenced again, and that fails.
    reboot(&mut cluster, "beta");
    cluster.boot("gamma");
    cluster.fencing_fails = u32::MAX;
    cluster.join(&[&["beta", "gamma"]]);
    cluster.pass(Duration::from_secs(30));
    cluster.request("beta", ControlRequest::Fence { node: node("gamma"), purpose: Default::default() });
    while cluster.deliver() {}
    cluster.join(&[&["alpha", "beta"]]);
    cluster.run();
    assert!(!cluster.nodes[&node("beta")].cib().status.nodes.is_off(&node("gamma")));
}

#[test]
fn a_grant_that_forced_quorum_has_deleted_is_not_acknowledged() {
    let mut cluster =
        Cluster::started(THREE, &(service("web") + "[[ticket]]\nticket = \"site\"\nresource = \"web\"\n"));
    cluster.slow_disks = [node("alpha"), node("beta")].into();
    let edit = OverrideEdit::Ticket { ticket: "site".to_owned(), edit: TicketEdit::Grant };
    cluster.request("gamma", ControlRequest::Override { edit });
    cluster.settle();
    ["alpha", "beta"].into_iter().for_each(|name| cluster.power_off(name));
    cluster.join(&[&["gamma"]]);
    cluster.settle();
    cluster.request("gamma", super::quorum::force(&["alpha", "beta"], false));
    cluster.settle();
    assert_eq!(cluster.nodes[&node("gamma")].cib().has_ticket("site"), None);
    assert!(format!("{:?}", cluster.replies).contains("quorum was forced while"), "{:?}", cluster.replies);
}

#[test]
fn a_paused_node_does_not_grant_a_ticket_that_was_revoked_meanwhile() {
    let ticket = |edit| ControlRequest::Override { edit: OverrideEdit::Ticket { ticket: "site".to_owned(), edit } };
    // A paused virtual machine does not see that time passes.
    for pause in [Duration::ZERO, Duration::from_secs(11)] {
        let mut cluster =
            Cluster::started(THREE, &(service("web") + "[[ticket]]\nticket = \"site\"\nresource = \"web\"\n"));
        cluster.fencing_fails = u32::MAX;
        cluster.request("gamma", ticket(TicketEdit::Grant));
        cluster.hold_back("gamma");
        cluster.join(&[&["alpha", "beta"]]);
        cluster.pass(pause);
        if pause.is_zero() {
            cluster.ask("alpha", ticket(TicketEdit::Grant));
        }
        cluster.ask("alpha", ticket(TicketEdit::Revoke));
        cluster.join(&[THREE]);
        cluster.step(&node("gamma"), Input::Wake);
        cluster.run();
        assert_eq!(cluster.nodes[&node("alpha")].cib().has_ticket("site"), None, "after {pause:?}");
    }
}

#[test]
fn forced_quorum_does_not_revive_a_ticket_that_the_others_have_revoked() {
    let ticket = |edit| ControlRequest::Override { edit: OverrideEdit::Ticket { ticket: "site".to_owned(), edit } };
    let mut cluster =
        Cluster::started(THREE, &(service("web") + "[[ticket]]\nticket = \"site\"\nresource = \"web\"\n"));
    cluster.ask("alpha", ticket(TicketEdit::Grant));
    cluster.fencing_fails = u32::MAX;
    cluster.join(&[&["alpha", "beta"], &["gamma"]]);
    cluster.settle();
    cluster.ask("alpha", ticket(TicketEdit::Revoke));
    ["alpha", "beta"].iter().for_each(|name| cluster.power_off(name));
    cluster.ask("gamma", ControlRequest::ForceQuorum { given_up: [node("alpha"), node("beta")].into(), fence: false });
    assert!(is_quorate(&cluster, "gamma"));
    assert_eq!(cluster.nodes[&node("gamma")].cib().has_ticket("site"), None);
}

#[test]
fn the_vote_of_an_old_disk_does_not_count_where_a_peer_knows_better() {
    let apply = |comment: &str| ControlRequest::apply(file(THREE, comment), None);
    let mut cluster = Cluster::started(THREE, "");
    let snapshot = cluster.disks[&node("beta")].clone();
    for comment in ["# first\n", "# second\n"] {
        cluster.ask("alpha", apply(comment));
    }
    cluster.lose("gamma");
    cluster.run();
    cluster.change("alpha", apply("# third\n"));
    THREE.iter().for_each(|name| cluster.power_off(name));
    cluster.disks.insert(node("beta"), snapshot);
    THREE.iter().for_each(|name| cluster.boot(name));
    cluster.join(&[&["beta", "gamma"]]);
    cluster.run();
    assert!(!is_quorate(&cluster, "gamma"));
    assert!(cluster.logged("gamma", EventKind::Alert).iter().any(|text| text.contains("beta has an old disk")));
    cluster.join(&[THREE]);
    cluster.run();
    assert!(cluster.disks.values().all(|disk| disk.text.ends_with("# third\n")));
}

#[test]
fn an_old_disk_that_has_quorum_alone_does_not_win() {
    let rest = &(service("web") + "[quorum]\ntwo-node = true\n");
    let mut cluster = Cluster::started(TWO, rest);
    cluster.power_off("alpha");
    cluster.join(&[&["beta"]]);
    cluster.pass(Duration::from_secs(10));
    let snapshot = cluster.disks[&node("beta")].clone();
    cluster.boot("alpha");
    cluster.join(&[TWO]);
    cluster.run();
    let text = file(TWO, &format!("{rest}# changed\n"));
    cluster.ask("alpha", ControlRequest::apply(text.clone(), None));
    cluster.power_off("beta");
    cluster.disks.insert(node("beta"), snapshot);
    cluster.boot("beta");
    cluster.join(&[&["beta"]]);
    cluster.settle();
    assert!(is_quorate(&cluster, "beta"), "it cannot know");
    cluster.join(&[TWO]);
    cluster.run();
    assert!(cluster.disks.values().all(|disk| disk.text == text));
}

#[test]
fn nothing_starts_while_a_removed_node_may_run_services() {
    let mut cluster = Cluster::started(THREE, &service("web"));
    let snapshot = cluster.disks[&node("gamma")].clone();
    cluster.lose("beta");
    cluster.run();
    cluster.power_off("beta");
    for rest in [service("web"), service("web") + "# second\n"] {
        cluster.change("alpha", ControlRequest::apply(file(&["alpha", "gamma"], &rest), None));
    }
    ["alpha", "gamma"].iter().for_each(|name| cluster.power_off(name));
    cluster.disks.insert(node("gamma"), snapshot);
    ["beta", "gamma"].iter().for_each(|name| cluster.boot(name));
    cluster.join(&[&["beta", "gamma"]]);
    cluster.pass(Duration::from_secs(60));
    assert_eq!(cluster.place("web").as_deref(), Some("beta"));

    // beta does not notice that it is alone.
    cluster.boot("alpha");
    cluster.join(&[&["alpha", "gamma"]]);
    cluster.pass(Duration::from_secs(60));
    assert!(is_quorate(&cluster, "alpha"));
    cluster.power_off("beta");
    let restart_all = |cluster: &mut Cluster| {
        ["alpha", "gamma"].iter().for_each(|name| cluster.power_off(name));
        ["alpha", "gamma"].iter().for_each(|name| cluster.boot(name));
        cluster.join(&[&["alpha", "gamma"]]);
        cluster.pass(Duration::from_secs(60));
    };
    assert_eq!(cluster.place("web"), None);
    restart_all(&mut cluster);
    assert_eq!(cluster.place("web"), None);
    cluster.ask("alpha", ControlRequest::ConfirmFenced { node: node("beta") });
    cluster.run();
    assert_eq!(cluster.place("web").as_deref(), Some("alpha"));
    restart_all(&mut cluster);
    assert_eq!(cluster.place("web").as_deref(), Some("alpha"));
}

#[test]
fn two_boots_from_one_snapshot_make_different_changes() {
    let alone = &THREE[..1];
    let mut cluster = Cluster::started(alone, "");
    let (snapshot, number) = (cluster.disks.clone(), cluster.number);
    let [one, other] = ["web", "db"].map(|name| {
        cluster.power_off("alpha");
        (cluster.disks, cluster.number) = (snapshot.clone(), number);
        cluster.boot("alpha");
        cluster.join(&[alone]);
        cluster.pass(Duration::from_secs(10));
        cluster.ask("alpha", ControlRequest::apply(file(alone, &service(name)), None));
        cluster.disks[&node("alpha")].clone()
    });
    assert_eq!(one.generation, other.generation);
    assert!(one.changes_missing_in(&other).iter().any(|change| change.contains("web")));
}

#[test]
fn a_remote_node_that_only_the_given_up_nodes_knew_must_be_confirmed_as_off() {
    let (with, without) = (file(THREE, &super::remote::far()), file(THREE, ""));
    for was_known in [false, true] {
        let mut cluster = Cluster::new(THREE, if was_known { &with } else { &without });
        let run = |cluster: &mut Cluster, members: &[&str]| {
            cluster.join(&[members]);
            cluster.pass(Duration::from_secs(30));
        };
        run(&mut cluster, THREE);
        cluster.power_off("gamma");
        run(&mut cluster, TWO);
        cluster.ask("alpha", ControlRequest::apply(with.clone(), None));
        TWO.iter().for_each(|name| cluster.power_off(name));
        cluster.boot("gamma");
        run(&mut cluster, &["gamma"]);
        cluster.ask("gamma", super::quorum::force(TWO, false));
        cluster.pass(Duration::from_secs(30));
        if was_known {
            cluster.ask("gamma", ControlRequest::ConfirmFenced { node: node("far") });
        }
        cluster.change("gamma", ControlRequest::apply(without.clone(), None));
        TWO.iter().for_each(|name| cluster.boot(name));
        run(&mut cluster, THREE);
        let asks = cluster.summary("gamma").risks.iter().any(|risk| risk.to_string().contains("fencing confirm far"));
        assert_eq!(asks, !was_known);
    }
}

#[test]
fn a_member_that_has_quorum_alone_warns_of_the_only_copy() {
    let text = file(TWO, "[quorum]\nauto-tie-breaker = \"lowest\"\n");
    let mut cluster = Cluster::new(TWO, &text);
    cluster.join(&[TWO]);
    cluster.run();
    cluster.power_off("beta");
    cluster.join(&[&["alpha"]]);
    cluster.run();
    let reply = cluster.ask("alpha", ControlRequest::apply(text + "# changed\n", None));
    assert!(matches!(reply, ControlResponse::Done { only_copy: true, .. }), "{reply:?}");
}

#[test]
fn nothing_starts_in_the_first_seconds_after_a_cold_start() {
    for names in [&THREE[..1], THREE] {
        let mut cluster = Cluster::started(names, &service("web"));
        names.iter().for_each(|name| cluster.power_off(name));
        names.iter().for_each(|name| cluster.boot(name));
        cluster.join(&[names]);
        cluster.pass(Duration::from_millis(2900));
        assert_eq!(cluster.place("web"), None);
        let activity = format!("{:?}", cluster.summary("alpha").activity);
        assert!(activity.contains("listening for nodes with a newer state"), "{activity}");
        cluster.pass(Duration::from_millis(200));
        assert!(cluster.place("web").is_some());
    }
}

#[test]
fn a_plan_that_arrives_after_the_wait_is_replaced() {
    let mut cluster = Cluster::started(&["alpha"], &service("web"));
    reboot(&mut cluster, "alpha");
    cluster.join(&[&["alpha"]]);
    cluster.pass(Duration::from_secs(1));
    cluster.plans_late = true;
    cluster.request("alpha", ControlRequest::apply(file(&["alpha"], &web_on("alpha")), None));
    while cluster.deliver() {}
    // No timer fires before the plan.
    cluster.now.at += Duration::from_secs(3);
    cluster.plans_late = false;
    assert!(cluster.think());
    cluster.pass(Duration::from_secs(1));
    assert_eq!(cluster.place("web").as_deref(), Some("alpha"));
}
