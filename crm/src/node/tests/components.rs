//! Tests for plans of single components, and for the deadline of plans.

use super::cluster::{Cluster, node, resource, service};
use api::control::ControlRequest;
use std::time::Duration;

const THREE: &[&str] = &["alpha", "beta", "gamma"];

fn services(names: &str, rest: &str) -> String {
    names.split(' ').map(|name| service(name) + rest).collect()
}

/// Returns the resources in the input of the last decision.
fn planned_resources(cluster: &Cluster) -> Vec<String> {
    let input = serde_json::to_value(cluster.decided.as_ref().expect("a decision").scheduler_input())
        .expect("inputs are stored as JSON");
    let all = input["configuration"]["resources"].as_array().expect("a list of resources").iter();
    all.map(|it| it["id"].as_str().expect("each has a name").to_owned()).collect()
}

#[test]
fn an_event_plans_only_its_component() {
    let text = |check| services("a b c d e", "") + &service("web").replace("10s", check) + "after = 'a'\n";
    let mut cluster = Cluster::idle(THREE, &text("10s"));
    cluster.change("beta", ControlRequest::Restart { resource: resource("c").into() });
    cluster.run();
    assert_eq!(planned_resources(&cluster), ["c"]);
    cluster.change_file("beta", &text("20s"));
    cluster.run();
    assert_eq!(planned_resources(&cluster), ["a", "web"]);
    cluster.change_file("beta", &text("20s").replace(&service("d"), ""));
    cluster.run();
    assert_eq!((planned_resources(&cluster), cluster.place("d")), (vec!["d".to_owned()], None));
    cluster.lose("gamma");
    cluster.run();
    assert_eq!(planned_resources(&cluster).len(), 5);
}

#[test]
fn a_new_resource_goes_to_the_node_that_runs_the_fewest() {
    let running = services("a b c", "prefer = { alpha = 1 }\n") + &services("d e", "prefer = { beta = 1 }\n");
    let mut cluster = Cluster::idle(THREE, &running);
    cluster.change_file("beta", &(service("first") + &running));
    cluster.run();
    assert_eq!((planned_resources(&cluster), cluster.place("first")), (vec!["first".into()], Some("gamma".into())));
    // A change of the properties plans all.
    cluster.change_file("beta", &(services("second first", "") + &running + "[properties]\nbatch-limit = 9\n"));
    cluster.run();
    assert_eq!((planned_resources(&cluster).len(), cluster.place("second")), (7, Some("gamma".into())));
}

#[test]
fn a_service_stays_on_a_busy_node_during_the_pause_after_its_second_crash() {
    let mut cluster = Cluster::idle(THREE, &(service("web") + &services("a b", "prefer = { alpha = 1 }\n")));
    for _ in 0..2 {
        assert!(cluster.running.remove(&(node("alpha"), "web".to_owned())));
        cluster.pass(Duration::from_secs(15));
    }
    assert_eq!(cluster.place("web").as_deref(), Some("alpha"));
}

#[test]
fn a_dc_whose_scheduler_does_not_answer_makes_way_for_another() {
    let mut cluster = Cluster::started(THREE, &service("web"));
    let dc = cluster.dc();
    cluster.hanging.insert("scheduler".to_owned());
    cluster.change("beta", ControlRequest::Restart { resource: resource("web").into() });
    cluster.pass(Duration::from_secs(59));
    assert!(cluster.stops.is_empty());
    cluster.pass(Duration::from_secs(2));
    assert!(cluster.stops[&dc].contains("made no plan within 60 s"), "{:?}", cluster.stops);
    cluster.hanging.clear();
    cluster.kill_daemon(dc.as_str());
    cluster.rejoin(dc.as_str());
    cluster.run();
    assert_eq!((dc, cluster.dc()), (node("alpha"), node("beta")));
    assert_eq!((cluster.ordered("beta", "stop web"), cluster.fenced.len()), (1, 0));
}
