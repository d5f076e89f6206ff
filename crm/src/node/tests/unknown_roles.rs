//! Promotable clones whose agent fails, or whose role people move by hand. The test cluster panics if a second instance
//! is promoted.

use super::THREE;
use super::chaos::seeds;
use super::clones::PROMOTABLE;
use super::cluster::{Cluster, apply, file, node, node_mode};
use api::control::ControlRequest;
use config::NodeMode;
use std::time::Duration;

/// Returns the clone, with a stop that blocks instead of fencing.
fn blocking() -> String {
    PROMOTABLE.replace("operations = [", "operations = [{ name = 'stop', on-fail = 'block' },")
}

fn offer_promotions(cluster: &mut Cluster) {
    for (host, score) in THREE.iter().zip(["30", "20", "10"]) {
        cluster.set_attribute(host, "master-many", Some(score));
    }
}

/// Returns a cluster without a primary. The probe of the instance on alpha has failed in maintenance mode.
fn with_unknown_role() -> Cluster {
    let mut cluster = Cluster::idle(THREE, PROMOTABLE);
    assert!(cluster.change("beta", node_mode("alpha", Some(NodeMode::Maintenance))));
    cluster.answers.insert("check many on alpha".to_owned(), 1);
    cluster.ask("beta", ControlRequest::Cleanup { resource: None, node: None });
    offer_promotions(&mut cluster);
    cluster.pass(Duration::from_secs(15));
    cluster
}

/// Returns a cluster whose primary runs on alpha. Each node can be promoted.
pub(super) fn with_primary(text: &str) -> Cluster {
    let mut cluster = Cluster::started(THREE, text);
    offer_promotions(&mut cluster);
    cluster.pass(Duration::from_secs(30));
    assert!(cluster.promoted.contains(&(node("alpha"), "many".to_owned())));
    cluster
}

#[test]
#[expect(clippy::print_stdout, reason = "the last line names the seed that has failed")]
#[ignore = "slow"]
fn no_history_of_a_broken_agent_promotes_a_second_instance() {
    for seed in seeds(60) {
        let mut random = fastrand::Rng::with_seed(seed);
        println!("to repeat it: SEED={seed}");
        let text = if random.bool() { blocking() } else { PROMOTABLE.to_owned() };
        let text = text.replace("notify = true", &format!("notify = {}", random.bool()));
        let (mut cluster, is_managed) = (with_primary(&text), random.bool());
        cluster.request("beta", apply(&file(THREE, &format!("{text}managed = {is_managed}"))));
        cluster.pass(Duration::from_secs(random.u64(1..12)));
        let nodes = &["alpha", "gamma"][..random.usize(..3)];
        nodes.iter().for_each(|it| assert!(cluster.change("beta", node_mode(it, Some(NodeMode::Maintenance)))));
        cluster.pass(Duration::from_secs(1));
        // If both instances are unmanaged, an operator moves the role by hand.
        let host = if is_managed && nodes.len() < 2 { "alpha" } else { "gamma" };
        cluster.promoted = [(node(host), "many".to_owned())].into();
        if let Some(code) = [None, Some(1), Some(5)][random.usize(..3)] {
            cluster.answers.extend(["check", "demote", "stop"].map(|it| (format!("{it} many on {host}"), code)));
        }
        cluster.pass_with_losses(Duration::from_secs([0, 15][random.usize(..2)]));
        for _ in 0..6 {
            let other = ["alpha", "gamma"][random.usize(..2)];
            match random.u8(..6) {
                4 | 5 => cluster.request("beta", apply(&file(THREE, &text))),
                0 if cluster.nodes.contains_key(other) => cluster.kill_daemon(other),
                1 => cluster.request("beta", node_mode(other, None)),
                _ => cluster.request(
                    "beta",
                    ControlRequest::Cleanup { resource: None, node: random.bool().then(|| node(other)) },
                ),
            }
            if !cluster.nodes.contains_key(other) {
                Vec::from_iter(THREE.iter().filter(|it| !cluster.nodes.contains_key(**it)))
                    .into_iter()
                    .for_each(|it| cluster.boot(it));
                cluster.join(&[THREE]);
            }
            cluster.pass_with_losses(Duration::from_secs([1, 15][random.usize(..2)]));
        }
    }
}

#[test]
fn a_promotion_waits_for_a_failed_probe_in_maintenance_until_its_repair() {
    let mut cluster = with_unknown_role();
    for (code, promoted) in [(1, 0), (0, 1)] {
        cluster.answers.insert("check many on alpha".to_owned(), code);
        cluster.request("beta", ControlRequest::Cleanup { resource: None, node: None });
        cluster.pass(Duration::from_secs(15));
        let waits = cluster.summary("beta").resources[0].lacks_promoted;
        assert_eq!((cluster.promoted.len(), waits), (promoted, promoted == 0), "{}", cluster.last_events(40));
    }
}

#[test]
fn a_failed_standby_delays_a_promotion_only_if_people_may_have_promoted_it() {
    for (count, is_moved) in [(0, false), (1, false), (2, false), (2, true)] {
        let mut cluster = with_primary(&blocking());
        cluster.failing.extend(["check", "stop"].map(|it| format!("{it} many on gamma")));
        cluster.request("beta", ControlRequest::Cleanup { resource: None, node: None });
        cluster.pass(Duration::from_secs(15));
        for mode in [Some(NodeMode::Maintenance), None] {
            ["gamma", "alpha"][..count].iter().for_each(|it| assert!(cluster.change("beta", node_mode(it, mode))));
            cluster.pass(Duration::from_secs(15));
            if is_moved {
                cluster.promoted = [(node("gamma"), "many".to_owned())].into();
            }
        }
        cluster.power_off("alpha");
        cluster.pass_with_losses(Duration::from_secs(30));
        let expected = (node(if is_moved { "gamma" } else { "beta" }), "many".to_owned());
        assert_eq!(Vec::from_iter(&cluster.promoted), [&expected], "{}", cluster.last_events(40));
    }
}

#[test]
fn the_loss_of_a_former_primary_in_maintenance_promotes_no_second_instance() {
    for failing in [&["check", "stop"][..], &["check", "start"]] {
        let mut cluster = with_primary(&blocking());
        cluster.failing.extend(failing.iter().map(|it| format!("{it} many on gamma")));
        cluster.pass(Duration::from_secs(30));
        ["gamma", "alpha"]
            .iter()
            .for_each(|it| assert!(cluster.change("beta", node_mode(it, Some(NodeMode::Maintenance)))));
        cluster.pass(Duration::from_secs(1));
        cluster.failing.clear();
        cluster.promoted = [(node("gamma"), "many".to_owned())].into();
        cluster.running.extend(cluster.promoted.clone());
        cluster.power_off("alpha");
        cluster.pass_with_losses(Duration::from_secs(30));
        assert_eq!(cluster.promoted.len(), 1);
    }
}

#[test]
fn a_standby_that_reports_the_wrong_role_does_not_end_the_wait() {
    let mut cluster = with_unknown_role();
    cluster.promoted = ["alpha", "gamma"].map(|host| (node(host), "many".to_owned())).into();
    cluster.pass(Duration::from_secs(30));
    assert_eq!(cluster.promoted.len(), 1);
}

#[test]
fn a_primary_in_maintenance_gets_no_successor() {
    let mut cluster = with_primary(PROMOTABLE);
    assert!(cluster.change("beta", node_mode("alpha", Some(NodeMode::Maintenance))));
    cluster.promoted.clear();
    for (request, promoted) in
        [(ControlRequest::Cleanup { resource: None, node: None }, 0), (node_mode("alpha", None), 1)]
    {
        cluster.request("beta", request);
        cluster.pass(Duration::from_secs(30));
        assert_eq!(cluster.promoted.len(), promoted, "{}", cluster.last_events(40));
    }
}

#[test]
fn a_switchover_by_hand_is_no_failure() {
    let mut cluster = with_primary(PROMOTABLE);
    for is_on in [true, false] {
        let text = format!("{PROMOTABLE}maintenance = {is_on}");
        assert!(cluster.change("beta", apply(&file(THREE, &text))));
        cluster.pass(Duration::from_secs(15));
        cluster.promoted = [(node("gamma"), "many".to_owned())].into();
    }
    assert_eq!(cluster.summary("beta").failures, []);
}

#[test]
fn an_instance_that_was_promoted_by_hand_is_found_before_its_node_leaves() {
    let mut cluster = with_primary(PROMOTABLE);
    ["gamma", "alpha"]
        .iter()
        .for_each(|it| assert!(cluster.change("beta", node_mode(it, Some(NodeMode::Maintenance)))));
    cluster.pass(Duration::from_secs(15));
    cluster.promoted = [(node("gamma"), "many".to_owned())].into();
    cluster.request("gamma", ControlRequest::Shutdown);
    cluster.pass_with_losses(Duration::from_secs(15));
    assert_eq!(cluster.summary("beta").resources[0].promoted, [node("gamma")]);
    assert!(cluster.change("beta", node_mode("alpha", None)));
    cluster.pass(Duration::from_secs(30));
    assert_eq!(cluster.promoted.len(), 1);
}

#[test]
fn a_second_primary_that_people_have_promoted_is_a_risk() {
    let mut cluster = with_primary(PROMOTABLE);
    cluster.change_file("beta", &format!("{PROMOTABLE}managed = false"));
    for hosts in [&["alpha", "gamma"][..], &["gamma"]] {
        cluster.promoted = hosts.iter().map(|it| (node(it), "many".to_owned())).collect();
        cluster.pass(Duration::from_secs(30));
        let risk = cluster.summary("beta").risks.into_iter().find(|it| it.kind == api::problem::ProblemKind::RunsTwice);
        let is_shown = risk.map(|it| it.text.starts_with("many is promoted on alpha, gamma, but"));
        assert_eq!(is_shown, (hosts.len() > 1).then_some(true));
    }
    cluster.promoted.insert((node("alpha"), "many".to_owned()));
    cluster.answers.insert("check many on gamma".to_owned(), resource_agents::Outcome::FailedPromoted.code());
    cluster.pass(Duration::from_secs(30));
    assert!(cluster.summary("beta").risks.iter().any(|it| it.text.starts_with("many is promoted on alpha, gamma")));
}

#[test]
fn the_preview_of_a_restart_says_that_it_waits_for_a_blocked_instance() {
    let mut cluster =
        with_primary(&PROMOTABLE.replace("role = \"unpromoted\"", "role = 'unpromoted', on-fail = 'block'"));
    for is_blocked in [false, true] {
        let restart = ControlRequest::Restart { resource: super::cluster::resource("all").into() };
        let preview = super::previews::foresee(&mut cluster, restart);
        let waits = preview.unknown.iter().any(|it| it.starts_with("the roll-out of all must wait"));
        assert_eq!(waits, is_blocked, "{preview:#?}");
        cluster.failing.insert("check many on gamma".to_owned());
        cluster.pass(Duration::from_secs(30));
    }
}

#[test]
fn a_deleted_primary_whose_demotion_is_blocked_is_a_risk() {
    let mut cluster =
        with_primary(&PROMOTABLE.replace("operations = [", "operations = [{ name = 'demote', on-fail = 'block' },"));
    cluster.failing.insert("demote many".to_owned());
    cluster.change_file("beta", "");
    cluster.pass(Duration::from_secs(30));
    let risks = cluster.summary("beta").risks;
    assert!(risks.iter().any(|it| it.text.starts_with("many may still run on alpha")), "{risks:?}");
}

#[test]
fn one_of_two_managed_primaries_is_demoted_regardless_of_on_fail() {
    for reaction in ["ignore", "block"] {
        let monitor = format!("role = 'unpromoted', on-fail = '{reaction}'");
        let mut cluster = with_primary(&PROMOTABLE.replace("role = \"unpromoted\"", &monitor));
        cluster.promoted.insert((node("gamma"), "many".to_owned()));
        cluster.pass(Duration::from_secs(30));
        assert_eq!(cluster.promoted.len(), 1, "{reaction}: {}", cluster.last_events(20));
    }
}
