//! Tests that answers are true: dry runs, health checks, and errors that no plan considers.

use super::THREE;
use super::cluster::{Cluster, apply, file, node, node_mode, refusal, resource, service};
use crate::node::Input;
use crate::shell::ClientId;
use api::control::{ControlRequest, ControlResponse};
use api::event::EventKind;
use config::NodeMode;
use serde_json::json;
use std::time::Duration;

#[test]
fn a_dry_run_changes_nothing_and_is_refused_like_its_request() {
    let rest = service("web") + "[jobs.backup]\nrun = \"save\"\nschedule = \"12:00\"\nwith = \"web\"\n";
    // Each request, and whether it interrupts the service; `None` if it is refused.
    for (path, body, interrupts) in [
        ("restart", json!({ "resource": "web" }), Some(true)),
        ("restart", json!({ "resource": "none" }), None),
        ("apply", json!({ "text": file(THREE, "") }), Some(true)),
        ("apply", json!({ "text": file(THREE, ""), "base": 77 }), None),
        ("cleanup", json!({}), Some(false)),
        ("confirm-fenced", json!({ "node": "beta" }), None),
        ("fence", json!({ "node": "beta" }), Some(false)),
        ("force-quorum", json!({ "given_up": ["beta"], "fence": false }), None),
        ("leave", json!({ "nodes": ["alpha"] }), Some(true)),
        ("reboot", json!({ "action": { "start": { "nodes": ["alpha"] } } }), Some(true)),
        ("restart-daemon", json!({ "node": "alpha" }), Some(false)),
        ("run-job", json!({ "job": "backup" }), Some(false)),
        ("shutdown", json!({}), Some(true)),
        ("suspend-job", json!({ "job": "backup", "suspended": true }), Some(false)),
        ("suspend-job", json!({ "job": "none", "suspended": true }), None),
    ] {
        let mut cluster = Cluster::idle(THREE, &rest);
        let read = |query| ControlRequest::from_http(path, query, body.to_string().as_bytes()).unwrap();
        let disks = cluster.disks.clone();
        cluster.events.clear();
        let response = cluster.ask("alpha", read("dry_run=true"));
        cluster.run();
        assert!(cluster.events.is_empty() && cluster.disks == disks, "{path}: {}", cluster.last_events(9));
        match response {
            ControlResponse::Preview(preview) | ControlResponse::Plan { preview, .. } => {
                assert_eq!(Some(preview.actions.iter().any(|it| it.interrupts.is_some())), interrupts, "{path}");
            }
            refused => assert_eq!((refused, None), (cluster.ask("alpha", read("")), interrupts), "{path}"),
        }
    }
    let mut cluster = Cluster::idle(THREE, &rest);
    cluster.change("beta", node_mode("alpha", Some(NodeMode::Maintenance)));
    let restart = ControlRequest::Restart { resource: resource("web").into() }.into_dry_run();
    assert!(refusal(cluster.ask("beta", restart)).contains("maintenance mode"));
}

#[test]
fn a_node_is_healthy_for_a_resource_only_while_it_runs_there() {
    let mut cluster = Cluster::idle(THREE, &service("web"));
    let statuses = |cluster: &mut Cluster, name: Option<&str>| {
        ["alpha", "beta"]
            .map(|on| cluster.ask(on, ControlRequest::Health { resource: name.map(resource), lag: None }).http_status())
    };
    assert_eq!(
        [None, Some("web"), Some("none")].map(|it| statuses(&mut cluster, it)),
        [[200, 200], [200, 503], [404, 404]]
    );
    cluster.hanging.insert("stop web".to_owned());
    cluster.ask("beta", node_mode("alpha", Some(NodeMode::Standby)));
    assert_eq!(statuses(&mut cluster, Some("web")), [503, 503]);
    cluster.join(&[&["alpha"], &["beta"], &["gamma"]]);
    cluster.settle();
    assert_eq!(statuses(&mut cluster, None), [503, 503]);
}

#[test]
fn a_failed_notification_is_a_risk_until_another_one_succeeds() {
    let clone = "[resources.many]\nagent = \"ocf:test:Dummy\"\n[clones.all]\nresource = \"many\"\nnotify = true\n";
    let mut cluster = Cluster::idle(THREE, clone);
    cluster.failing.insert("notify many on beta".to_owned());
    for (mode, risks) in [(Some(NodeMode::Standby), 1), (None, 0)] {
        cluster.change("beta", node_mode("alpha", mode));
        cluster.run();
        let summary = cluster.summary("gamma");
        assert_eq!(
            summary.risks.iter().filter(|it| it.text.contains("notification of many failed on beta")).count(),
            risks
        );
        assert!(summary.failures.is_empty() && summary.resources[0].nodes.contains(&node("beta")));
        cluster.failing.clear();
    }
    assert!(cluster.logged("gamma", EventKind::Result).iter().any(|it| it.contains("notify many on beta: failed")));
}

#[test]
fn the_status_lists_the_members_of_a_group_in_their_order() {
    let rest = ["second", "other", "first"].map(service).concat() + "[groups.g]\nmembers = [\"first\", \"second\"]\n";
    let summary = Cluster::idle(THREE, &rest).summary("beta");
    assert!(summary.resources.iter().map(|it| it.name.as_str()).eq(["first", "second", "other"]));
}

#[test]
fn a_preview_while_a_node_joins_shows_the_moves_and_its_doubt() {
    let mut cluster = Cluster::idle(THREE, &service("web"));
    cluster.lose("gamma");
    cluster.rest("beta");
    cluster.hanging.insert("check web".to_owned());
    cluster.rejoin("gamma");
    cluster.settle();
    let response = cluster.ask("beta", node_mode("alpha", Some(NodeMode::Standby)).into_dry_run());
    let ControlResponse::Preview(preview) = response else { panic!("{response:?}") };
    assert!(preview.actions.iter().any(|it| it.what == "stop web on alpha"), "{preview:?}");
    assert_eq!(preview.unknown, ["operations are in progress on gamma"]);
}

#[test]
fn the_status_has_instances_and_keeps_its_times_after_a_cleanup() {
    let mut cluster = Cluster::idle(THREE, &(service("db") + &service("web") + "with = \"db\"\n"));
    let web = cluster.summary("beta").resources.remove(1);
    assert_eq!((web.running(), &web.with[..]), (web.wanted, &[resource("db")][..]));
    assert!(web.planned[0].node == web.instances[0].node && web.since_ms.is_some());
    assert_eq!(web.line.map(|it| it as usize), Some(file(THREE, &service("db")).lines().count() + 1));
    cluster.change("beta", ControlRequest::Cleanup { resource: None, node: None });
    cluster.run();
    assert_eq!(cluster.summary("beta").resources[1].since_ms, web.since_ms);
}

#[test]
fn a_clone_without_promotion_scores_has_an_outage() {
    let mut cluster = Cluster::idle(
        THREE,
        "[resources.many]\nagent = \"ocf:test:Dummy\"\n[clones.all]\nresource = \"many\"\npromotable = true\n",
    );
    for (score, is_down) in [("5", false), ("-1", true), ("5", false)] {
        cluster.set_attribute("alpha", "master-many", Some(score));
        cluster.run();
        assert_eq!(cluster.summary("beta").resources[0].outage.is_some(), is_down, "{}", cluster.last_events(30));
    }
}

#[test]
fn an_unmanaged_service_with_an_old_definition_is_not_as_requested() {
    let mut cluster = Cluster::idle(THREE, &service("web"));
    cluster.change("beta", node_mode("alpha", Some(NodeMode::Maintenance)));
    let before = cluster.summary("beta");
    assert!(api::ExpectedResult::All.differences(&before, &before).is_empty());
    cluster.change_file("beta", &(service("web") + "params.ip = 2\n"));
    assert!(api::ExpectedResult::All.differences(&before, &cluster.summary("beta"))[0].contains("old definition"));
    assert!(cluster.summary("beta").problems[0].title.contains("old definition"));
}

#[test]
fn events_and_the_fencing_history_of_other_nodes_name_the_user() {
    let mut cluster = Cluster::idle(THREE, &service("web"));
    cluster.fencing_fails = u32::MAX;
    let request_as = |cluster: &mut Cluster, user: &str, request| {
        cluster.step(&node("alpha"), Input::ClientKnown { client: ClientId(7), user: user.to_owned() });
        cluster.events.clear();
        cluster.change("alpha", request);
        let events = cluster.events.iter().filter(|(on, _)| *on == node("beta"));
        assert_eq!(Vec::from_iter(events.filter_map(|(_, it)| it.details.user.as_deref())), [user]);
        cluster.pass(Duration::from_secs(5));
    };
    request_as(&mut cluster, "ada", ControlRequest::Restart { resource: resource("web").into() });
    request_as(&mut cluster, "bob", node_mode("beta", Some(NodeMode::Standby)));
    request_as(&mut cluster, "cy", apply(&file(THREE, "")));
    request_as(&mut cluster, "dan", ControlRequest::Fence { node: node("gamma"), purpose: Default::default() });
    cluster.lose("gamma");
    cluster.settle();
    request_as(&mut cluster, "eve", ControlRequest::ConfirmFenced { node: node("gamma") });
    let ControlResponse::Fencing { history, .. } = cluster.ask("beta", ControlRequest::Fencing) else { panic!() };
    assert_eq!([history.first(), history.last()].map(|it| it?.user.as_deref()), [Some("dan"), Some("eve")]);
}

#[test]
fn a_leaving_node_waits_for_its_client_for_a_limited_time() {
    for end in [Some(Input::ClientGone(ClientId(7))), Some(Input::Shutdown), None] {
        let mut cluster = Cluster::idle(THREE, &service("web"));
        cluster.change("alpha", ControlRequest::Leave { nodes: [node("alpha")].into(), hold: true });
        cluster.pass(Duration::from_secs(290));
        assert!(cluster.stops.is_empty() && cluster.place("web").is_some_and(|it| it != "alpha"));
        assert!(!cluster.logged("alpha", EventKind::Alert).concat().contains("leaves anyway"));
        match end {
            Some(input) => cluster.step(&node("alpha"), input),
            None => cluster.pass(Duration::from_secs(11)),
        }
        cluster.settle();
        assert_eq!(cluster.stops[&node("alpha")], "left the cluster");
    }
}

#[test]
fn the_next_fencing_attempt_begins_at_the_announced_time() {
    let mut cluster = Cluster::idle(THREE, &service("web"));
    cluster.fencing_fails = u32::MAX;
    cluster.lose("gamma");
    cluster.pass(Duration::from_secs(20));
    let open = cluster.summary("beta").fencing.remove(0);
    assert_eq!(open.devices.len(), 1);
    cluster.events.clear();
    cluster.pass(Duration::from_secs(60));
    let (_, next) = cluster.events.iter().find(|(_, it)| it.kind == EventKind::FencingFailed).unwrap();
    assert!(next.wall_ms.abs_diff(open.next_attempt_ms.unwrap()) <= 100, "{open:?}, {next:?}");
}

#[test]
fn all_answers_say_that_nothing_is_monitored_in_maintenance_mode() {
    let mut cluster = Cluster::idle(THREE, &service("web"));
    cluster.change("beta", node_mode("alpha", Some(NodeMode::Maintenance)));
    cluster.running.clear();
    // The search finds the end of the service only later.
    cluster.pass(Duration::from_secs(10));
    assert!(cluster.summary("beta").problems[0].title.contains("not monitored"));
    let response = cluster.ask("beta", node_mode("alpha", None).into_dry_run());
    assert!(matches!(&response, ControlResponse::Preview(it) if it.unmonitored.contains("web")), "{response:?}");
    cluster.change("beta", node_mode("alpha", None));
    cluster.run();
    assert!(cluster.events.iter().flat_map(|(_, it)| &it.services).any(|it| it.unnoticed_ms > 9_000));
}

#[test]
fn an_unmanaged_clone_lacks_an_instance_also_after_a_cleanup() {
    let clone = service("many") + "[clones.all]\nresource = \"many\"\n";
    let unmanaged = clone.clone() + "managed = false\n";
    let avoiding = unmanaged.clone() + "avoid = [\"gamma\"]\n";
    // The file, the mode of gamma, the node whose instance ends, and the wanted instances.
    for (rest, mode, ended, wanted) in [
        (&unmanaged, None, "gamma", 3),
        (&(clone.clone() + "maintenance = true\n"), None, "gamma", 3),
        (&clone, Some(NodeMode::Maintenance), "gamma", 3),
        (&unmanaged, Some(NodeMode::Standby), "gamma", 2),
        (&unmanaged, Some(NodeMode::Standby), "beta", 3),
        (&avoiding, None, "gamma", 2),
        (&avoiding, None, "beta", 3),
    ] {
        let mut cluster = Cluster::idle(THREE, &clone);
        cluster.change("beta", apply(&file(THREE, rest)));
        cluster.change("beta", node_mode("gamma", mode));
        cluster.run();
        assert!(cluster.running.remove(&(node(ended), "many".to_owned())));
        cluster.change("beta", ControlRequest::Cleanup { resource: None, node: None });
        cluster.run();
        for on in THREE {
            let many = cluster.summary(on).resources.remove(0);
            assert_eq!(
                (many.running().instances, many.wanted.instances),
                (2, wanted),
                "{rest} {mode:?} {ended} on {on}"
            );
        }
    }
}
