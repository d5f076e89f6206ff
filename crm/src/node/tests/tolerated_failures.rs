//! Monitors that may fail without a recovery.

use super::THREE;
use super::cluster::{Cluster, file, move_to, node, resource, service};
use super::maintenance::confirm_stopped;
use super::remote::far;
use api::OverrideEdit;
use api::control::ControlRequest;
use api::summary::ResourceCondition;
use config::UNHEALTHY_EXIT_CODE;
use std::time::Duration;

#[test]
fn tolerated_failures_are_shown_and_the_next_one_restarts() {
    let mut cluster = Cluster::idle(THREE, &service("web"));
    cluster.change_file("alpha", &(service("web") + "tolerated-failures = 2\n"));
    cluster.run();
    cluster.answers.insert("check web".to_owned(), UNHEALTHY_EXIT_CODE);
    cluster.pass(Duration::from_secs(20));
    let web = cluster.summary("alpha").resources.remove(0);
    assert_eq!((web.state, cluster.ordered("alpha", "stop")), (ResourceCondition::Degraded, 0));
    assert!(web.note.is_some_and(|it| it.contains("2 of 2 tolerated")));
    cluster.pass(Duration::from_secs(10));
    assert!(cluster.ordered("alpha", "stop") > 0);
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
    cluster.answers.insert(format!("check web on {place}"), UNHEALTHY_EXIT_CODE);
    cluster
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
fn a_deleted_service_does_not_keep_others_from_being_probed() {
    let (mut cluster, _) = deleted_on("far");
    THREE.iter().for_each(|name| cluster.kill_daemon(name));
    cluster.boot_all();
    cluster.pass(Duration::from_secs(60));
    assert_eq!(cluster.summary("beta").resources[0].state, ResourceCondition::Started, "{}", cluster.last_events(40));
}

#[test]
fn a_deleted_check_program_needs_a_confirmation_and_no_fencing() {
    for (place, restarts) in [("alpha", false), ("alpha", true), ("far", false), ("far", true)] {
        let mut cluster = failing_on(place, "");
        cluster.answers.clear();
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
        let note = cluster.summary("beta").resources.remove(0).note.unwrap_or_default();
        let events = format!("{place}, {restarts}, {note}: {}", cluster.last_events(40));
        assert!(cluster.fenced.is_empty() && note.ends_with(&format!("--on {place} --confirm-stopped")), "{events}");
        cluster.running.clear();
        cluster.request("beta", confirm_stopped("web", place));
        cluster.pass_with_losses(Duration::from_secs(20));
        // A remote node has its own record of the service, which only a stop ends.
        let is_fenced = cluster.fenced.contains(&node(place));
        assert!(is_fenced == (place == "far") && cluster.running.len() == 1, "{place}: {}", cluster.last_events(40));
    }
}

#[test]
fn a_service_that_was_stopped_and_changed_in_maintenance_mode_starts_afterwards() {
    let web = |rest: &str| service("web") + "tolerated-failures = 2\n" + rest;
    let mut cluster = Cluster::idle(THREE, &web(""));
    cluster.change_file("beta", &web("maintenance = true"));
    cluster.running.clear();
    for rest in ["maintenance = true\nparams.colour = 'red'", "params.colour = 'red'"] {
        cluster.change_file("beta", &web(rest));
        cluster.pass(Duration::from_secs(5));
    }
    assert_eq!(cluster.summary("beta").resources[0].state, ResourceCondition::Started, "{}", cluster.last_events(40));
}
