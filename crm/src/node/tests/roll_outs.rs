//! Tests for roll-outs: pauses, observation, dependents, promoted roles, jobs and reboots.

use super::THREE;
use super::cluster::{Cluster, file, node, node_mode, refusal, resource, service};
use api::control::{ControlRequest, ControlResponse, OutageKind, Preview, RebootAction};
use api::problem::ProblemKind;
use config::NodeMode;
use std::time::Duration;

const ROLL_BACK: &str = "on-roll-out-failure = \"roll-back\"\n";

/// Returns a clone and its options. A start with the release 0 fails.
fn clone(release: u32, rest: &str) -> String {
    let primitive = "[resources.many]\nagent = \"ocf:test:Dummy\"\nmonitor = \"2s\"\n";
    format!("{primitive}params.ip = {release}\n[clones.all]\nresource = \"many\"\n{rest}")
}

fn address(options: &str) -> String {
    service("vip") + "with = \"all\"\n" + options
}

/// Returns a cluster in which the roll-out of a release has just begun, and the preview of this.
fn rolling(release: u32, rest: &str) -> (Cluster, Preview) {
    let mut cluster = Cluster::idle(THREE, &clone(1, rest));
    let preview = change(&mut cluster, &clone(release, rest));
    (cluster, preview)
}

fn change(cluster: &mut Cluster, rest: &str) -> Preview {
    let plan = cluster.ask("gamma", ControlRequest::Plan { text: file(THREE, rest) });
    let ControlResponse::Plan { preview, .. } = plan else { panic!("{plan:?}") };
    cluster.events.clear();
    cluster.change_file("gamma", rest);
    preview
}

/// Lets time pass, and checks with which release each node has started its instance; `-` stands for none.
#[track_caller]
fn expect(cluster: &mut Cluster, seconds: u64, releases: &str) {
    cluster.pass(Duration::from_secs(seconds));
    let release = |name: &&str| match cluster.running.contains(&(node(name), "many".to_owned())) {
        true => cluster.calls[&format!("start many on {name}")]["OCF_RESKEY_ip"].as_str(),
        false => "-",
    };
    assert_eq!(THREE.iter().map(release).collect::<String>(), releases, "{}", cluster.last_events(70));
}

fn crash(cluster: &mut Cluster, name: &str) {
    assert!(cluster.running.remove(&(node(name), "many".to_owned())));
}

fn has_risk(cluster: &mut Cluster) -> bool {
    cluster.summary("gamma").risks.iter().any(|it| it.kind == ProblemKind::RollOut)
}

#[test]
fn a_pause_outlasts_standby_crashes_and_a_power_failure() {
    let (mut cluster, _) = rolling(0, "");
    cluster.change("gamma", node_mode("alpha", Some(NodeMode::Standby)));
    expect(&mut cluster, 60, "-11");
    crash(&mut cluster, "beta");
    expect(&mut cluster, 60, "-11");
    THREE.iter().for_each(|name| cluster.power_off(name));
    cluster.boot_all();
    expect(&mut cluster, 60, "-11");
    let status = cluster.summary("gamma");
    let remedy = status.problems.iter().find_map(|it| it.remedy.clone()?.command);
    assert_eq!(remedy, Some(format!("paceline config restore {}", status.revision.0 - 1)));
    assert!(
        refusal(cluster.ask("beta", ControlRequest::Restart { resource: resource("many").into() }))
            .contains("is paused")
    );
    cluster.change("gamma", node_mode("alpha", None));
    change(&mut cluster, &clone(2, ""));
    expect(&mut cluster, 5, "211");
    expect(&mut cluster, 30, "222");
    assert!(!has_risk(&mut cluster) && cluster.disks.values().all(|it| it.roll_outs.is_empty()));
}

#[test]
fn an_invalid_definition_stops_no_other_instance() {
    let mut cluster = Cluster::idle(THREE, &clone(1, ""));
    cluster.answers.insert("start many".to_owned(), resource_agents::Outcome::NotConfigured.code());
    change(&mut cluster, &clone(2, ""));
    expect(&mut cluster, 60, "-11");
    cluster.answers.clear();
    change(&mut cluster, &clone(1, ""));
    expect(&mut cluster, 60, "111");
    assert_eq!(cluster.ordered("beta", "stop"), 0);
}

#[test]
fn a_failure_counts_during_the_observation_and_soon_after_the_end() {
    for (option, seconds, before, after) in [
        ("", 3, "211", "211"),
        (ROLL_BACK, 3, "211", "111"),
        (ROLL_BACK, 80, "222", "111"),
        (ROLL_BACK, 95, "222", "222"),
    ] {
        let (mut cluster, _) = rolling(2, option);
        expect(&mut cluster, seconds, before);
        crash(&mut cluster, "alpha");
        expect(&mut cluster, 60, after);
        assert_eq!(has_risk(&mut cluster), after != "222");
    }
}

#[test]
fn each_turn_of_a_restart_is_observed_and_a_failure_pauses_it() {
    // The last monitor of the observation does not depend on the interval.
    for interval in ["2s", "7s", "1h"] {
        let mut cluster = Cluster::idle(THREE, &clone(1, "").replace("2s", interval));
        cluster.events.clear();
        cluster.change("beta", ControlRequest::Restart { resource: resource("all").into() });
        cluster.pass(Duration::from_secs(9));
        assert_eq!(cluster.ordered("beta", "stop"), 1);
        crash(&mut cluster, "alpha");
        expect(&mut cluster, 120, "111");
        assert!(has_risk(&mut cluster), "{interval}");
        assert_eq!(cluster.ordered("beta", "stop"), cluster.ordered("beta", "stop many on alpha"));
    }
}

#[test]
fn status_marks_a_recovery_until_its_start_has_succeeded() {
    let mut cluster = Cluster::idle(THREE, &clone(1, ""));
    assert_eq!(cluster.summary("beta").resources[0].note, None);
    crash(&mut cluster, "alpha");
    cluster.pass(Duration::from_secs(5));
    assert!(
        cluster.summary("beta").resources[0]
            .note
            .as_ref()
            .is_some_and(|it| it.contains("not yet been healthy on alpha"))
    );
    cluster.pass(Duration::from_secs(10));
    assert_eq!(cluster.summary("beta").resources[0].note, None);
}

#[test]
fn a_new_dc_with_another_clock_observes_for_the_full_time() {
    let (mut cluster, preview) = rolling(2, "min-healthy-time = \"1m\"\n");
    assert_eq!(preview.roll_out_ms.map(|it| it / 60_000), Some(3));
    expect(&mut cluster, 70, "221");
    assert!(cluster.summary("beta").procedures[0].contains("observes the instance on beta"));
    cluster.clocks_ahead.extend([(node("beta"), 3_600_000), (node("gamma"), 3_600_000)]);
    cluster.lose("alpha");
    expect(&mut cluster, 45, "-21");
    expect(&mut cluster, 30, "-22");
}

#[test]
fn a_dependent_moves_once_and_before_its_instance_restarts() {
    for rest in [address(""), address("after = \"all\"\n"), format!("replicas = 2\n{}", address(""))] {
        let mut cluster = Cluster::idle(THREE, &clone(1, &rest));
        let first = cluster.place("vip").unwrap();
        cluster.hanging.insert(format!("stop many on {first}"));
        let preview = change(&mut cluster, &clone(2, &rest));
        assert!(preview.interruptions.iter().map(|it| it.resource.as_str()).eq(["vip"]) && preview.outages.is_empty());
        cluster.pass(Duration::from_secs(25));
        assert_ne!(cluster.place("vip").unwrap(), first);
        cluster.hanging.clear();
        expect(&mut cluster, 30, if rest.starts_with("replicas") { "22-" } else { "222" });
        assert_eq!(cluster.ordered("beta", "stop vip"), 1);
    }
}

#[test]
fn a_dependent_never_stops_for_lack_of_another_node() {
    let (mut cluster, preview) = rolling(2, &address("avoid = [\"beta\", \"gamma\"]\n"));
    assert!(preview.outages.iter().map(|it| it.kind).eq([OutageKind::Stays]));
    expect(&mut cluster, 40, "222");
    assert_eq!(cluster.ordered("beta", "stop vip"), 0);

    let (mut cluster, _) = rolling(2, &address("avoid = [\"gamma\"]\n"));
    expect(&mut cluster, 23, "222");
    cluster.lose("beta");
    expect(&mut cluster, 4, "2-2");
    assert_eq!(cluster.place("vip").as_deref(), Some("alpha"));
}

#[test]
fn the_next_instance_restarts_when_the_last_one_can_take_over() {
    let mut cluster = Cluster::idle(THREE, &clone(1, "promotable = true\n"));
    THREE.iter().for_each(|name| cluster.set_attribute(name, "master-many", Some("5")));
    cluster.hanging.extend(THREE.iter().map(|name| format!("start many on {name}")));
    cluster.change("beta", ControlRequest::Restart { resource: resource("all").into() });
    for (turn, name) in (1..).zip(["beta", "gamma", "alpha"]) {
        cluster.set_attribute(name, "master-many", None);
        assert_eq!(cluster.promoted.len(), 1, "{}", cluster.last_events(60));
        cluster.hanging.remove(&format!("start many on {name}"));
        cluster.pass(Duration::from_secs(100));
        assert_eq!(cluster.ordered("beta", "stop many"), turn, "{}", cluster.last_events(60));
        assert!(cluster.summary("beta").procedures[0].contains(&format!("on {name} cannot be promoted yet")));
        cluster.set_attribute(name, "master-many", Some("5"));
    }
    cluster.rest("beta");
}

#[test]
fn a_release_that_never_offers_promotion_is_rolled_back() {
    let options = format!("promotable = true\n{ROLL_BACK}");
    let mut cluster = Cluster::idle(THREE, &clone(1, &options));
    THREE.iter().for_each(|name| cluster.set_attribute(name, "master-many", Some("5")));
    change(&mut cluster, &clone(2, &options));
    cluster.set_attribute("beta", "master-many", None);
    expect(&mut cluster, 900, "121");
    expect(&mut cluster, 25, "111");
}

#[test]
fn a_correction_reaches_a_promoted_instance_that_has_cut_off_the_others() {
    let file = |release| clone(release, "promotable = true\n");
    let mut cluster = Cluster::idle(THREE, &file(1));
    THREE.iter().for_each(|name| cluster.set_attribute(name, "master-many", Some("5")));
    change(&mut cluster, &file(2));
    ["beta", "gamma"].iter().for_each(|name| cluster.set_attribute(name, "master-many", None));
    expect(&mut cluster, 60, "121");
    change(&mut cluster, &file(3));
    expect(&mut cluster, 60, "333");
}

#[test]
fn a_roll_out_waits_for_a_job_and_a_reboot_for_the_roll_out() {
    let rest = address("[jobs.backup]\nrun = \"save\"\nschedule = \"* * * * *\"\nwith = \"vip\"\n");
    let mut cluster = Cluster::idle(THREE, &clone(1, &rest));
    cluster.hanging.insert("run backup".to_owned());
    cluster.pass(Duration::from_secs(60));
    let preview = change(&mut cluster, &clone(2, &rest));
    assert_eq!((preview.jobs.len(), preview.awaited_jobs.len()), (0, 1));
    expect(&mut cluster, 300, "122");
    assert_eq!(cluster.summary("beta").procedures, ["the roll-out of all waits: job backup is running"]);
    let permit = || ControlRequest::Reboot { action: RebootAction::Permit };
    assert!(refusal(cluster.ask("beta", permit())).contains("all has a roll-out"));
    cluster.hanging.clear();
    expect(&mut cluster, 20, "222");
    assert_eq!(cluster.ordered("beta", "job backup gets SIGTERM"), 0);
    cluster.change("alpha", permit());
    change(&mut cluster, &clone(3, &rest));
    expect(&mut cluster, 60, "222");
}

#[test]
fn a_host_that_does_not_return_from_its_reboot_holds_back_no_roll_out() {
    for is_confirmed in [true, false] {
        let mut cluster = Cluster::idle(THREE, &clone(1, ""));
        cluster.change("alpha", ControlRequest::Reboot { action: RebootAction::Permit });
        cluster.step(&node("alpha"), crate::node::Input::Shutdown);
        cluster.run();
        cluster.lose("alpha");
        cluster.run();
        change(&mut cluster, &clone(2, ""));
        expect(&mut cluster, 59 * 60, "-11");
        assert!(cluster.summary("beta").procedures.concat().contains("paceline cluster reboot --cancel"));
        if is_confirmed {
            cluster.change("beta", ControlRequest::ConfirmFenced { node: node("alpha") });
        }
        expect(&mut cluster, if is_confirmed { 40 } else { 100 }, "-22");
    }
}

#[test]
fn an_instance_that_cannot_start_does_not_stop_a_roll_out() {
    let store = service("many-store") + "[clones.stores]\nresource = \"many-store\"\nreplicas = 2\n";
    let (mut cluster, _) = rolling(2, &format!("interleave = true\nafter = \"stores\"\n{store}"));
    expect(&mut cluster, 30, "22-");
}

#[test]
fn an_instance_that_starts_with_the_change_has_the_first_turn() {
    let mut cluster = Cluster::idle(THREE, &clone(1, "replicas = 2\n"));
    change(&mut cluster, &clone(2, ""));
    expect(&mut cluster, 5, "112");
    expect(&mut cluster, 30, "222");
}

#[test]
fn the_first_instance_must_return_unless_an_operator_continues() {
    for (request, releases) in
        [(node_mode("alpha", None), "222"), (ControlRequest::Cleanup { resource: None, node: None }, "-22")]
    {
        let (mut cluster, _) = rolling(2, "");
        cluster.change("gamma", node_mode("alpha", Some(NodeMode::Standby)));
        expect(&mut cluster, 60, "-11");
        cluster.change("gamma", request);
        expect(&mut cluster, 60, releases);
    }
}

#[test]
fn the_old_primary_returns_if_the_new_release_cannot_be_promoted() {
    let mut cluster = Cluster::idle(THREE, &clone(1, "promotable = true\n"));
    THREE.iter().for_each(|name| cluster.set_attribute(name, "master-many", Some("5")));
    cluster.failing.extend(["beta", "gamma"].map(|name| format!("promote many on {name}")));
    change(&mut cluster, &clone(2, "promotable = true\n"));
    expect(&mut cluster, 22, "122");
    assert_eq!(cluster.promoted, [(node("alpha"), "many".to_owned())].into());
}

#[test]
fn a_spare_node_replaces_a_failed_instance_with_the_old_definition_each_time() {
    let (mut cluster, _) = rolling(0, "replicas = 2\n");
    expect(&mut cluster, 60, "-11");
    cluster.change("gamma", ControlRequest::Cleanup { resource: None, node: None });
    expect(&mut cluster, 60, "1-1");
}

#[test]
fn a_roll_out_restarts_no_instance_of_a_paused_dependent() {
    let side = |release| {
        let primitive = format!("[resources.many-side]\nagent = \"ocf:test:Other\"\nparams.ip = {release}\n");
        primitive + "[clones.sides]\nresource = \"many-side\"\ninterleave = true\nafter = \"all\"\n"
    };
    let mut cluster = Cluster::idle(THREE, &clone(1, &side(1)));
    for (own, other, releases) in [(1, 0, "111"), (2, 0, "111"), (2, 1, "222")] {
        change(&mut cluster, &clone(own, &side(other)));
        expect(&mut cluster, 60, releases);
    }
}

#[test]
fn no_reboot_takes_the_last_good_instance() {
    let (mut cluster, _) = rolling(2, "avoid = [\"gamma\"]\n");
    for _ in 0..4 {
        cluster.running.remove(&(node("alpha"), "many".to_owned()));
        cluster.pass(Duration::from_secs(2));
        let refused = refusal(cluster.ask("beta", ControlRequest::Reboot { action: RebootAction::Permit }));
        assert!(refused.contains("a definition that has failed"), "{refused}");
    }
}

#[test]
fn a_new_member_of_a_cloned_group_starts_on_all_nodes_and_restarts_those_after_it() {
    let text = |members: &[&str]| {
        let tables = members.iter().map(|name| format!("[resources.{name}]\nagent = \"ocf:test:{name}\"\n"));
        String::from_iter(tables)
            + &format!("[groups.stack]\nmembers = {members:?}\n[clones.all]\nresource = \"stack\"\n")
    };
    for (members, stops) in [(["many-side", "many"], 3), (["many", "many-side"], 0)] {
        let mut cluster = Cluster::idle(THREE, &text(&["many"]));
        let preview = change(&mut cluster, &text(&members));
        let announced = preview.actions.iter().filter(|it| it.what.starts_with("stop many")).count();
        cluster.pass(Duration::from_secs(2));
        assert_eq!(
            (announced, cluster.ordered("beta", "stop"), cluster.running.len()),
            (stops, stops, 6),
            "{preview:?}"
        );
        assert!(preview.roll_out_ms.is_none() && cluster.disks.values().all(|it| it.roll_outs.is_empty()));
    }
}

#[test]
fn a_disabled_clone_stays_stopped_as_a_single_resource() {
    let mut cluster = Cluster::idle(THREE, &clone(1, ""));
    cluster.change("beta", super::cluster::target_role("all", config::TargetRole::Stopped));
    change(&mut cluster, clone(1, "").split("[clones").next().unwrap());
    expect(&mut cluster, 30, "---");
}

#[test]
fn a_pause_also_protects_an_instance_whose_turn_was_for_an_earlier_change() {
    let (mut cluster, _) = rolling(2, "");
    expect(&mut cluster, 12, "221");
    change(&mut cluster, &clone(0, ""));
    expect(&mut cluster, 60, "-21");
    crash(&mut cluster, "beta");
    expect(&mut cluster, 60, "-11");
}

#[test]
fn the_primary_stays_if_its_successors_fall_behind_during_the_move() {
    let mut cluster = Cluster::idle(THREE, &clone(1, "promotable = true\n"));
    THREE.iter().for_each(|name| cluster.set_attribute(name, "master-many", Some("5")));
    cluster.hanging.insert("demote many".to_owned());
    cluster.change("beta", ControlRequest::Restart { resource: resource("all").into() });
    cluster.pass(Duration::from_secs(24));
    assert_eq!(cluster.ordered("beta", "demote many on alpha"), 1);
    THREE[1..].iter().for_each(|name| cluster.set_attribute(name, "master-many", None));
    cluster.hanging.clear();
    cluster.pass(Duration::from_secs(30));
    assert_eq!(cluster.ordered("beta", "stop many on alpha"), 0, "{}", cluster.last_events(40));
}

#[test]
fn an_instance_restarts_on_its_node_although_the_transition_is_dropped() {
    let mut cluster = Cluster::idle(THREE, &clone(1, "replicas = 2\n"));
    for mode in [Some(NodeMode::Standby), None] {
        cluster.change("gamma", node_mode("alpha", mode));
        expect(&mut cluster, 5, "-11");
    }
    cluster.hanging.insert("stop many".to_owned());
    change(&mut cluster, &clone(2, "replicas = 2\n"));
    cluster.change("gamma", super::cluster::target_role("all", config::TargetRole::Started));
    cluster.hanging.clear();
    expect(&mut cluster, 60, "-22");
}

#[test]
fn a_cleanup_does_not_skip_the_turn_of_a_node_in_maintenance_mode() {
    let (mut cluster, _) = rolling(2, "");
    cluster.change("beta", node_mode("gamma", Some(NodeMode::Maintenance)));
    expect(&mut cluster, 60, "221");
    let status = cluster.summary("beta");
    assert_eq!(Vec::from_iter(status.resources[0].instances.iter().map(|it| it.outdated)), [false, false, true]);
    assert_eq!((status.roll_outs[0].done, status.roll_outs[0].total), (2, 3));
    assert!(api::ExpectedResult::All.differences(&status, &status)[0].starts_with("the roll-out of all waits"));
    cluster.change("beta", ControlRequest::Cleanup { resource: Some(resource("all")), node: None });
    cluster.change("beta", node_mode("gamma", None));
    expect(&mut cluster, 60, "222");
}

#[test]
fn new_instances_get_the_new_definition_although_they_wait_for_a_removed_resource() {
    let first = service("disk") + "[[order]]\nfirst = 'disk'\nthen = 'many'\n";
    let single = clone(1, "").replace("[clones.all]\nresource = \"many\"\n", "");
    for old in [single, clone(1, "replicas = 1\n")] {
        let mut cluster = Cluster::idle(THREE, &(old + &first));
        cluster.hanging.insert("stop disk".to_owned());
        change(&mut cluster, &clone(2, ""));
        cluster.pass(Duration::from_secs(2));
        cluster.hanging.clear();
        expect(&mut cluster, 2, "222");
    }
}

#[test]
fn no_instance_of_a_new_clone_returns_to_the_definition_of_the_single_service() {
    let mut cluster = Cluster::idle(THREE, &clone(1, "").replace("[clones.all]\nresource = \"many\"\n", ""));
    change(&mut cluster, &clone(0, ROLL_BACK));
    cluster.pass(Duration::from_secs(60));
    assert!(cluster.running.len() <= 1, "{}", cluster.last_events(70));
}

#[test]
fn a_dependent_without_a_role_moves_no_promotion() {
    for options in ["prefer = { beta = 100 }\n", "prefer = { beta = 1 }\nstickiness = 1000\n"] {
        let mut cluster = Cluster::idle(THREE, &clone(1, &format!("promotable = true\n{}", address(options))));
        for name in THREE {
            cluster.set_attribute(name, "master-many", Some("5"));
            cluster.pass(Duration::from_secs(5));
        }
        assert_eq!(cluster.place("vip").as_deref(), Some("beta"));
        assert_eq!(Vec::from_iter(&cluster.promoted), [&(node("alpha"), "many".to_owned())], "{options}");
    }
}
