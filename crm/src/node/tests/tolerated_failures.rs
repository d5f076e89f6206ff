//! Monitors that may fail without a recovery.

use super::THREE;
use super::cluster::{Cluster, confirm_stopped, file, move_to, node, node_mode, resource, service, target_role};
use super::remote::far;
use api::OverrideEdit;
use api::control::ControlRequest;
use api::summary::ResourceCondition;
use config::{NodeMode, TargetRole};
use std::time::Duration;

#[test]
fn tolerated_failures_are_shown_and_the_next_one_restarts() {
    let mut cluster = Cluster::idle(THREE, &service("web"));
    cluster.change_file("alpha", &(service("web") + "tolerated-failures = 2\n"));
    cluster.run();
    cluster.failing.insert("check web".to_owned());
    cluster.pass(Duration::from_secs(20));
    let web = cluster.summary("alpha").resources.remove(0);
    assert_eq!((web.state, cluster.ordered("alpha", "stop")), (ResourceCondition::Degraded, 0));
    assert!(web.note.is_some_and(|it| it.contains("2 of 2 tolerated")));
    cluster.pass(Duration::from_secs(10));
    assert!(cluster.ordered("alpha", "stop") > 0);
}

/// Events after which the cluster must find out again whether the service runs.
#[derive(Clone, Copy, Debug)]
enum Event {
    Maintenance,
    Release,
    Cleanup,
    RemoveOption,
    KillDaemon,
    RestartMembers,
}

/// Returns the tables of a service that prefers beta, but stays where it is.
fn tables(option: &str) -> String {
    format!("{}{}prefer = {{ beta = 50 }}\nstickiness = 100\n{option}\n", far(), service("web"))
}

/// Returns a cluster in which the service runs on `place`, where its check begins to fail. The test cluster panics if
/// it starts on a second node.
fn failing_on(place: &str, option: &str) -> Cluster {
    let mut cluster = Cluster::new(THREE, &file(THREE, &tables(option)));
    cluster.boot_remote("far");
    cluster.join(&[THREE]);
    cluster.pass(Duration::from_secs(30));
    let end_move = ControlRequest::Override { edit: OverrideEdit::Move { resource: resource("web"), to: None } };
    for request in [move_to("web", place), end_move] {
        cluster.change("beta", request);
        cluster.pass(Duration::from_secs(20));
    }
    assert_eq!(cluster.place("web").as_deref(), Some(place));
    cluster.calls.clear();
    cluster.failing.insert(format!("check web on {place}"));
    cluster
}

fn cleanup(name: Option<&str>) -> ControlRequest {
    ControlRequest::Cleanup { resource: name.map(resource), node: None }
}

/// Checks that the service gets its stop on `place` after these events.
fn fail_check(option: &str, place: &str, events: &[Event]) {
    let mut cluster = failing_on(place, option);
    for event in events {
        cluster.pass(Duration::from_secs(20));
        match event {
            Event::Maintenance => drop(cluster.change("beta", node_mode(place, Some(NodeMode::Maintenance)))),
            Event::Release => drop(cluster.change("beta", node_mode(place, None))),
            Event::Cleanup => drop(cluster.change("beta", cleanup(None))),
            Event::RemoveOption => cluster.change_file("beta", &tables("")),
            Event::KillDaemon if place == "far" => {
                cluster.kill_remote(place, false);
                cluster.boot_remote(place);
            }
            Event::KillDaemon => {
                cluster.kill_daemon(place);
                cluster.rejoin(place);
            }
            Event::RestartMembers => {
                THREE.iter().for_each(|name| cluster.kill_daemon(name));
                cluster.boot_all();
            }
        }
        cluster.run();
    }
    cluster.pass(Duration::from_secs(5));
    cluster.failing.clear();
    cluster.rest("beta");
    let was_stopped = cluster.calls.contains_key(&format!("stop web on {place}"));
    assert!(was_stopped && cluster.running.len() == 1, "{option}, {place}, {events:?}\n{}", cluster.last_events(40));
}

#[test]
#[ignore = "slow"]
fn a_check_that_may_fail_while_its_service_runs_never_replaces_a_stop() {
    use Event::{Cleanup, KillDaemon, Maintenance, Release, RemoveOption, RestartMembers};
    let rule = "sets = [{ of = 'meta', rule = 'date gt 1970-01-01T00:00:01Z', values = { tolerated-failures = 30 } }]";
    let cases: [&[Event]; 10] = [
        &[Cleanup],
        &[RestartMembers],
        &[Maintenance, Release],
        &[Maintenance, Cleanup, Cleanup, Release],
        &[Maintenance, RemoveOption, Release],
        &[Maintenance, RemoveOption, Cleanup, Release],
        &[Maintenance, RemoveOption, KillDaemon, Release],
        &[Maintenance, RemoveOption, RestartMembers, Release],
        &[Maintenance, RemoveOption, KillDaemon, RestartMembers, Release],
        &[Maintenance, RestartMembers, RestartMembers, Release],
    ];
    for events in cases {
        for (option, place) in [("tolerated-failures = 30", "alpha"), (rule, "alpha"), (rule, "far")] {
            fail_check(option, place, events);
        }
    }
}

#[test]
fn after_a_stop_without_the_option_a_failed_check_means_stopped() {
    let mut cluster = Cluster::idle(THREE, &(service("web") + "tolerated-failures = 2\n"));
    cluster.change_file("alpha", &service("web"));
    cluster.change("alpha", ControlRequest::Restart { resource: resource("web").into() });
    cluster.rest("alpha");
    let place = cluster.place("web").unwrap();
    cluster.change("beta", node_mode(&place, Some(NodeMode::Maintenance)));
    cluster.run();
    cluster.running.remove(&(node(&place), "web".to_owned()));
    cluster.change("beta", node_mode(&place, None));
    cluster.rest("beta");
    assert!(cluster.summary("beta").failures.is_empty() && cluster.running.len() == 1);
}

#[test]
fn a_failed_check_does_not_excuse_a_failed_stop() {
    for (place, later) in [("alpha", "tolerated-failures = 1"), ("alpha", ""), ("far", "")] {
        let mut cluster = failing_on(place, "tolerated-failures = 30");
        cluster.failing.insert(format!("stop web on {place}"));
        cluster.request("beta", ControlRequest::apply(file(THREE, &tables(later)), None));
        cluster.pass_with_losses(Duration::from_secs(60));
        assert!(cluster.fenced.contains(&node(place)), "{}", cluster.last_events(40));
    }
}

#[test]
fn a_failed_check_does_not_excuse_the_failed_stop_of_a_service_that_a_probe_has_found() {
    let mut cluster = Cluster::idle(THREE, "");
    cluster.running.insert((node("gamma"), "web".to_owned()));
    cluster.hanging.insert("stop web".to_owned());
    cluster.change_file("beta", &(service("web") + "tolerated-failures = 2\navoid = ['gamma']\n"));
    cluster.failing.extend(["stop web on gamma".to_owned(), "check web on gamma".to_owned()]);
    cluster.hanging.clear();
    cluster.pass_with_losses(Duration::from_secs(20));
    assert!(cluster.fenced.contains(&node("gamma")), "{}", cluster.last_events(40));
}

#[test]
fn a_cleanup_does_not_forget_a_failed_start() {
    let options = "tolerated-failures = 2\noperations = [{ name = 'start', on-fail = 'block' }]\n";
    let mut cluster = Cluster::idle(THREE, "");
    cluster.failing.insert("start web".to_owned());
    cluster.change_file("beta", &(service("web") + options));
    cluster.rest("beta");
    cluster.failing.clear();
    cluster.change("beta", cleanup(Some("web")));
    cluster.rest("beta");
    assert!(cluster.calls.contains_key("stop web") && cluster.running.len() == 1, "{}", cluster.last_events(40));
}

/// Returns a cluster in which `web` was deleted while it was unmanaged, and `db` runs on the remote node.
fn deleted_on(place: &str) -> (Cluster, String) {
    let mut cluster = failing_on(place, "tolerated-failures = 30");
    let db = service("db") + "prefer = { far = 50 }\n";
    for text in [tables("tolerated-failures = 30\nmanaged = false") + &db, far() + &db] {
        cluster.change_file("beta", &text);
        cluster.pass(Duration::from_secs(20));
    }
    (cluster, far() + &db)
}

#[test]
fn a_deleted_service_starts_under_another_name_only_when_its_end_is_confirmed() {
    let (mut cluster, rest) = deleted_on("alpha");
    cluster.change_file("beta", &(rest + &service("web").replace("resources.web", "resources.site")));
    for confirms in [false, true] {
        cluster.pass(Duration::from_secs(400));
        assert_eq!(cluster.ordered("beta", "start site"), 0, "{}", cluster.last_events(40));
        let site = cluster.summary("beta").resources.into_iter().find(|it| it.name.as_str() == "site");
        assert!(site.unwrap().note.is_some_and(|it| it.starts_with("must wait: ") && it.contains("web")));
        cluster.running.retain(|(_, name)| !confirms || name != "web");
        cluster.change("beta", if confirms { confirm_stopped("web", "alpha") } else { cleanup(Some("web")) });
    }
    cluster.failing.clear();
    cluster.rest("beta");
    assert_eq!(cluster.ordered("beta", "start site"), 1, "{}", cluster.last_events(40));
}

#[test]
fn the_end_of_a_deleted_service_can_be_confirmed_before_a_monitor_fails() {
    let (mut cluster, _) = deleted_on("alpha");
    cluster.running.retain(|(_, name)| name != "web");
    cluster.change("beta", confirm_stopped("web", "alpha"));
    cluster.pass(Duration::from_secs(400));
    let risks = cluster.summary("beta").risks;
    assert!(!risks.iter().any(|it| it.text.contains("--on alpha")), "{risks:?}");
}

#[test]
fn a_deleted_service_does_not_keep_others_from_being_probed() {
    let (mut cluster, _) = deleted_on("far");
    THREE.iter().for_each(|name| cluster.kill_daemon(name));
    cluster.boot_all();
    cluster.pass(Duration::from_secs(60));
    assert_eq!(cluster.summary("beta").resources[0].state, ResourceCondition::Started, "{}", cluster.last_events(40));
}

#[test]
fn a_deleted_check_program_does_not_show_a_stop() {
    for (place, restarts) in [("alpha", false), ("alpha", true), ("far", false), ("far", true)] {
        let mut cluster = failing_on(place, "");
        cluster.failing.clear();
        cluster.change_file("beta", &tables("managed = false"));
        cluster.answers.insert(format!("check web on {place}"), 127);
        cluster.pass(Duration::from_secs(20));
        if restarts {
            cluster.kill_remote("far", false);
            THREE.iter().for_each(|name| cluster.kill_daemon(name));
            cluster.boot_remote("far");
            cluster.boot_all();
            cluster.pass(Duration::from_secs(20));
        }
        cluster.answers.insert(format!("stop web on {place}"), 127);
        cluster.request("beta", ControlRequest::apply(file(THREE, &tables("")), None));
        cluster.pass_with_losses(Duration::from_secs(20));
        assert!(cluster.fenced.contains(&node(place)), "{place}, {restarts}: {}", cluster.last_events(40));
    }
}

#[test]
fn a_remote_node_remembers_a_service_that_was_started_by_hand() {
    let monitors = "operations = [{ name = 'monitor', interval = '7s', role = 'stopped' }]";
    let options = format!("tolerated-failures = 30\n{monitors}\n");
    let mut cluster = failing_on("alpha", &options);
    cluster.failing.clear();
    cluster.change_file("beta", &tables(&(options.clone() + "target-role = 'stopped'")));
    cluster.change_file("beta", &tables(&(options.clone() + "target-role = 'stopped'\nmanaged = false")));
    cluster.running.insert((node("far"), "web".to_owned()));
    cluster.pass(Duration::from_secs(20));
    cluster.failing.insert("check web on far".to_owned());
    THREE.iter().for_each(|name| cluster.power_off(name));
    cluster.boot_all();
    cluster.pass(Duration::from_secs(30));
    cluster.change_file("beta", &tables(&options));
    cluster.pass(Duration::from_secs(20));
    assert!(cluster.calls.contains_key("stop web on far"), "{}", cluster.last_events(40));
}

/// Returns a cluster in which the service was unmanaged while these calls began to fail, and was moved to `place`.
fn after_work_by_hand(place: Option<&str>, failing: &[&str]) -> Cluster {
    let mut cluster = failing_on("alpha", "tolerated-failures = 30");
    cluster.failing.clear();
    cluster.change_file("beta", &tables("tolerated-failures = 30\nmaintenance = true"));
    cluster.running = place.map(|it| (node(it), "web".to_owned())).into_iter().collect();
    cluster.failing.extend(failing.iter().map(ToString::to_string));
    cluster.change_file("beta", &tables("tolerated-failures = 30"));
    cluster.pass_with_losses(Duration::from_secs(60));
    cluster
}

#[test]
fn a_stop_ends_a_copy_that_no_check_has_found() {
    for place in ["gamma", "far"] {
        let cluster = after_work_by_hand(Some(place), &[&format!("check web on {place}")]);
        assert!(cluster.place("web").is_some_and(|it| it != place), "{}", cluster.last_events(40));
    }
}

#[test]
fn the_end_of_the_option_hides_no_copy() {
    let rule = "sets = [{ of = 'meta', rule = 'date lt 1960-01-01', values = { tolerated-failures = 30 } }]";
    for later in ["", "tolerated-failures = 0", rule] {
        let mut cluster = failing_on("alpha", "tolerated-failures = 30");
        cluster.failing = ["check web on gamma".to_owned()].into();
        cluster.change_file("beta", &tables("tolerated-failures = 30\nmaintenance = true"));
        cluster.running = [(node("gamma"), "web".to_owned())].into();
        for mode in ["maintenance = true", ""] {
            cluster.request("beta", ControlRequest::apply(file(THREE, &tables(&format!("{later}\n{mode}"))), None));
            cluster.pass(Duration::from_secs(20));
            THREE.iter().for_each(|name| cluster.kill_daemon(name));
            cluster.boot_all();
            cluster.pass(Duration::from_secs(20));
        }
        assert_eq!(cluster.place("web").unwrap(), if later == rule { "beta" } else { "gamma" }, "{later}");
    }
}

#[test]
fn no_precautionary_stop_disturbs_a_copy_that_runs_or_a_node_in_maintenance() {
    let mut cluster = after_work_by_hand(Some("alpha"), &[]);
    let maintenance = Some(NodeMode::Maintenance);
    for (name, mode) in [("alpha", maintenance), ("far", maintenance), ("gamma", maintenance), ("gamma", None)] {
        cluster.change("beta", node_mode(name, mode));
        cluster.pass(Duration::from_secs(20));
    }
    assert!(!cluster.calls.contains_key("stop web"), "{}", cluster.last_events(40));
    assert!(!cluster.nodes["beta"].cib().needs_precautionary_stop(&resource("web"), &node("gamma")));
    cluster.running.clear();
    for request in [cleanup(None), node_mode("alpha", None)] {
        cluster.change("beta", request);
        cluster.pass(Duration::from_secs(20));
    }
    assert_eq!(["gamma", "far"].map(|it| cluster.calls.contains_key(&format!("stop web on {it}"))), [true, false]);
}

#[test]
fn a_failed_precautionary_stop_needs_a_confirmation_and_no_fencing() {
    for place in ["gamma", "far"] {
        let stop = format!("stop web on {place}");
        let mut cluster = after_work_by_hand(None, &[&stop]);
        assert!(cluster.running.is_empty() && cluster.ordered("beta", &stop) == 1, "{}", cluster.last_events(40));
        cluster.change("beta", confirm_stopped("web", place));
        cluster.rest("beta");
        assert!(cluster.fenced.is_empty() && cluster.running.len() == 1, "{}", cluster.last_events(40));
    }
}

/// Returns the tables of a group on alpha, in which `web` has a weak check.
fn group(options: &str) -> String {
    let members =
        service("disk") + "prefer.alpha = 9000\n" + &service("app") + &service("web") + "tolerated-failures = 2\n";
    format!("{members}[groups.all]\nmembers = ['disk', 'web', 'app']\n{options}\n")
}

#[test]
fn a_precautionary_stop_keeps_the_order_of_its_group() {
    let mut cluster = Cluster::idle(THREE, &group(""));
    cluster.change_file("beta", &group("maintenance = true"));
    cluster.running = ["disk", "web", "app"].map(|it| (node("gamma"), it.to_owned())).into();
    cluster.failing.insert("check web on gamma".to_owned());
    cluster.change_file("beta", &group(""));
    cluster.rest("beta");
    let mut stops = cluster.logged("beta", api::event::EventKind::Ordered);
    stops.retain(|it| it.starts_with("stop") && it.ends_with("gamma"));
    assert_eq!(stops, ["app", "web", "disk"].map(|it| format!("stop {it} on gamma")), "{}", cluster.last_events(90));
}

#[test]
fn only_a_dormant_service_waits_for_a_node_in_maintenance() {
    for is_dormant in [false, true] {
        let mut cluster = Cluster::idle(THREE, &group(""));
        cluster.change("beta", node_mode("gamma", Some(NodeMode::Maintenance)));
        cluster.hanging.insert("start disk".to_owned());
        cluster
            .change("beta", if is_dormant { target_role("web", TargetRole::Stopped) } else { move_to("all", "beta") });
        cluster.pass(Duration::from_secs(5));
        cluster.join(&[THREE]);
        cluster.settle();
        cluster.request("beta", target_role("web", TargetRole::Started));
        cluster.pass(Duration::from_secs(5));
        cluster.hanging.clear();
        cluster.pass(Duration::from_secs(5));
        assert_eq!(cluster.place("web").is_none(), is_dormant, "{}", cluster.last_events(60));
    }
}

#[test]
fn a_precautionary_stop_ends_a_surplus_instance() {
    for limit in ["", "replicas = 2"] {
        let clone = service("many") + "tolerated-failures = 2\n[clones.all]\nresource = 'many'\navoid = ['beta']\n";
        let mut cluster = Cluster::idle(THREE, &format!("{clone}{limit}\n"));
        let before = cluster.running.clone();
        cluster.change_file("beta", &format!("{clone}{limit}\nmanaged = false\n"));
        cluster.running.insert((node("beta"), "many".to_owned()));
        cluster.failing.insert("check many on beta".to_owned());
        cluster.change_file("beta", &format!("{clone}{limit}\n"));
        cluster.rest("beta");
        assert!(cluster.running == before && cluster.ordered("beta", "stop") == 1, "{}", cluster.last_events(60));
    }
}

#[test]
fn a_limit_is_lowered_only_when_no_check_can_hide_a_surplus_instance() {
    let clone = service("many") + "tolerated-failures = 2\n[clones.all]\nresource = 'many'\navoid = ['beta']\n";
    let mut cluster = Cluster::idle(THREE, &clone);
    cluster.change_file("beta", &format!("{clone}managed = false\n"));
    cluster.change("beta", cleanup(None));
    cluster.rest("beta");
    let lower = format!("{clone}replicas = 1\n");
    let reply = format!("{:?}", cluster.ask("beta", ControlRequest::apply(file(THREE, &lower), None)));
    assert!(reply.contains("its state on beta is unknown") && reply.contains("first manage it"), "{reply}");
    for text in [&clone, &lower] {
        cluster.change_file("beta", text);
        cluster.rest("beta");
    }
    assert_eq!(cluster.running.len(), 1, "{}", cluster.last_events(60));
}

#[test]
fn a_stopped_service_that_was_changed_in_maintenance_mode_needs_a_confirmation() {
    let web = |colour: &str| service("web") + &format!("tolerated-failures = 2\nparams.colour = '{colour}'\n");
    let mut cluster = Cluster::idle(THREE, &web("red"));
    let change = ControlRequest::apply(file(THREE, &web("blue")), None);
    let maintenance = node_mode("gamma", Some(NodeMode::Maintenance));
    let (stop, start) = (target_role("web", TargetRole::Stopped), target_role("web", TargetRole::Started));
    for request in [stop, maintenance, change, node_mode("gamma", None), start] {
        cluster.change("beta", request);
        cluster.pass(Duration::from_secs(5));
    }
    let note = cluster.summary("beta").resources.remove(0).note.unwrap_or_default();
    assert!(cluster.running.is_empty() && note.contains("can hide it") && note.ends_with("gamma --confirm-stopped"));
    cluster.change("beta", confirm_stopped("web", "gamma"));
    cluster.rest("beta");
    assert_eq!(cluster.running.len(), 1, "{}", cluster.last_events(60));
}

#[test]
fn a_precautionary_stop_does_not_turn_a_restart_into_a_move() {
    let mut cluster = failing_on("alpha", "tolerated-failures = 2");
    cluster.failing.clear();
    let change = ControlRequest::apply(file(THREE, &tables("tolerated-failures = 2\nparams.colour = 'red'")), None);
    for request in [node_mode("alpha", Some(NodeMode::Maintenance)), change, node_mode("alpha", None)] {
        cluster.change("beta", request);
        cluster.pass(Duration::from_secs(5));
    }
    assert!(cluster.calls.contains_key("start web on alpha"), "{}", cluster.last_events(60));
}

#[test]
fn a_confirmation_ends_the_block_after_a_move_by_hand() {
    let options = "tolerated-failures = 30\nmultiple-active = 'block'";
    let mut cluster = failing_on("alpha", options);
    cluster.change_file("beta", &tables(&format!("{options}\nmaintenance = true")));
    cluster.running = [(node("beta"), "web".to_owned())].into();
    cluster.change_file("beta", &tables(options));
    cluster.pass(Duration::from_secs(5));
    assert_eq!(cluster.summary("beta").resources[0].state, ResourceCondition::Blocked);
    assert!(cluster.explain("web").contains("cleanup web --on alpha --confirm-stopped"));
    cluster.change("beta", confirm_stopped("web", "alpha"));
    cluster.pass(Duration::from_secs(5));
    assert_eq!(cluster.summary("beta").resources[0].state, ResourceCondition::Started);
}

#[test]
fn one_confirmation_for_the_node_in_maintenance_starts_a_group() {
    let mut cluster = Cluster::idle(THREE, &group(""));
    cluster.change("beta", node_mode("gamma", Some(NodeMode::Maintenance)));
    cluster.change_file("beta", &group("managed = false"));
    cluster.running.remove(&(node("alpha"), "web".to_owned()));
    cluster.change_file("beta", &group(""));
    cluster.pass(Duration::from_secs(5));
    let web = cluster.summary("beta").resources.into_iter().find(|it| it.name.as_str() == "web").unwrap();
    assert!(web.note.as_ref().is_some_and(|it| it.contains("--on gamma --confirm-stopped")), "{web:?}");
    cluster.change("beta", confirm_stopped("web", "gamma"));
    cluster.pass(Duration::from_secs(5));
    assert_eq!(cluster.running.len(), 3, "{}", cluster.last_events(60));
}

#[test]
fn a_service_that_blocks_copies_asks_for_each_confirmation() {
    let web = service("web") + "tolerated-failures = 2\nmultiple-active = 'block'\nprefer.alpha = 9\n";
    let mut cluster = Cluster::idle(THREE, &web);
    cluster.change_file("beta", &(web.clone() + "maintenance = true\n"));
    cluster.running.clear();
    cluster.change_file("beta", &web);
    for name in ["beta", "gamma"] {
        cluster.pass(Duration::from_secs(5));
        let note = cluster.summary("beta").resources.remove(0).note.unwrap_or_default();
        assert!(note.ends_with(&format!("--on {name} --confirm-stopped")), "{note}");
        assert!(cluster.calls.contains_key("stop web on alpha"));
        cluster.change("beta", confirm_stopped("web", name));
    }
    cluster.pass(Duration::from_secs(5));
    assert_eq!(cluster.running.len(), 1, "{}", cluster.last_events(40));
}
