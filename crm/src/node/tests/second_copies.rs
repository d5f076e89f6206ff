//! Copies of a service that the cluster has not started.

use super::THREE;
use super::cluster::{Cluster, file, node, node_mode, resource, service};
use super::remote::far;
use api::control::ControlRequest;
use api::summary::ResourceCondition;
use config::{NodeMode, Protection};
use std::time::Duration;

const LONG: Duration = Duration::from_secs(60);

/// Returns a cluster that runs the group of `disk` and `db` on one node, although it prefers none.
fn stack(holder: &str, rest: &str) -> Cluster {
    let services = service("disk") + &service("db") + "[groups.all]\nmembers = ['disk', 'db']\n";
    let mut cluster = Cluster::idle(THREE, &format!("{services}prefer = {{ {holder} = 1 }}\n{rest}"));
    cluster.change_file("alpha", &format!("{services}{rest}"));
    cluster.pass(LONG);
    assert_eq!(cluster.place("db").as_deref(), Some(holder));
    cluster.calls.clear();
    cluster
}

fn start_by_hand(cluster: &mut Cluster, name: &str) {
    cluster.running.extend(["disk", "db"].map(|it| (node(name), it.to_owned())));
}

fn changes(cluster: &Cluster) -> Vec<&str> {
    let changes = cluster.calls.keys().filter(|it| it.starts_with("stop ") || it.starts_with("start "));
    changes.filter(|it| it.contains(" on ")).map(String::as_str).collect()
}

fn clean_up(cluster: &mut Cluster) {
    cluster.ask("alpha", ControlRequest::Cleanup { resource: None, node: None });
}

#[test]
fn only_the_copy_that_the_cluster_has_not_started_stops() {
    for (holder, other) in [("alpha", "gamma"), ("gamma", "alpha"), ("beta", "gamma")] {
        for returns in [false, true] {
            let mut cluster = stack(holder, "");
            if returns {
                cluster.lose(other);
                cluster.pass(LONG);
                start_by_hand(&mut cluster, other);
                cluster.rejoin(other);
            } else {
                start_by_hand(&mut cluster, other);
                clean_up(&mut cluster);
            }
            cluster.pass(LONG);
            assert_eq!(changes(&cluster), [format!("stop db on {other}"), format!("stop disk on {other}")]);
            assert_eq!(cluster.place("db").as_deref(), Some(holder));
        }
    }
}

#[test]
fn the_second_copy_of_a_group_stops_in_order() {
    let mut cluster = stack("gamma", "");
    start_by_hand(&mut cluster, "beta");
    cluster.hanging.insert("stop db on beta".to_owned());
    clean_up(&mut cluster);
    cluster.pass(Duration::from_secs(5));
    assert_eq!(["stop db on beta", "stop disk"].map(|it| cluster.ordered("alpha", it)), [1, 0]);
}

#[test]
fn a_copy_does_not_stop_before_a_probe_has_confirmed_the_other_one() {
    let mut cluster = stack("gamma", "");
    start_by_hand(&mut cluster, "beta");
    cluster.hanging.extend(["check db on gamma", "check disk on gamma"].map(str::to_owned));
    clean_up(&mut cluster);
    cluster.pass(Duration::from_secs(5));
    assert!(changes(&cluster).is_empty(), "{}", cluster.last_events(30));
}

#[test]
fn all_copies_stop_if_the_cluster_file_says_so() {
    for rest in ["multiple-active = 'stop-start'\n", "[properties]\npacemaker-defaults = true\n"] {
        let mut cluster = stack("alpha", rest);
        start_by_hand(&mut cluster, "gamma");
        clean_up(&mut cluster);
        cluster.pass(LONG);
        assert!(changes(&cluster).contains(&"stop db on alpha"), "{rest}: {:?}", changes(&cluster));
    }
}

#[test]
fn the_search_finds_a_second_copy_within_a_minute_and_stops_it_in_order() {
    for mode in [None, Some(NodeMode::Standby)] {
        let mut cluster = stack("gamma", "");
        cluster.request("alpha", node_mode("beta", mode));
        start_by_hand(&mut cluster, "beta");
        cluster.pass(LONG);
        assert_eq!(changes(&cluster), ["stop db on beta", "stop disk on beta"], "{}", cluster.last_events(30));
        let events = cluster.last_events(200);
        assert!(events.find("stop db on beta") < events.find("stop disk on beta"), "{events}");
    }
}

#[test]
fn the_search_runs_on_remote_nodes_and_uses_a_changed_definition() {
    let web = |file: u32| {
        format!("{}[resources.web]\nagent = 'ocf:test:web'\nprefer.alpha = 9\nparams.file = {file}\n", far())
    };
    let mut cluster = Cluster::new(THREE, &file(THREE, &web(0)));
    cluster.boot_remote("far");
    cluster.join(&[THREE]);
    for number in 0..2 {
        cluster.pass(LONG);
        for host in ["far", "beta"] {
            cluster.running.insert((node(host), format!("web--web{number}")));
            cluster.pass(LONG);
            assert_eq!(
                cluster.running,
                [(node("alpha"), format!("web--web{number}"))].into(),
                "{}",
                cluster.last_events(30)
            );
        }
        cluster.change_file("alpha", &web(number + 1));
    }
    cluster.change_file("alpha", &far());
    cluster.pass(LONG);
    cluster.calls.clear();
    cluster.pass(LONG);
    assert!(cluster.calls.is_empty(), "the agent of a removed resource is called: {:?}", cluster.calls.keys());
}

#[test]
fn an_error_of_the_search_has_no_effect() {
    let mut cluster = stack("gamma", "");
    cluster.answers.insert("check db on beta".to_owned(), 75);
    cluster.hanging.insert("check disk on alpha".to_owned());
    let events = cluster.events.len();
    cluster.pass(5 * LONG);
    assert!(cluster.calls.contains_key("check db on beta"));
    assert_eq!(cluster.events.len(), events, "{}", cluster.last_events(30));
}

#[test]
fn an_unmanaged_service_that_was_started_by_hand_is_shown_as_running() {
    for host in ["gamma", "beta"] {
        let mut cluster = stack("gamma", "");
        let edit = api::OverrideEdit::Protect(vec![Protection::Unmanaged(resource("all"))]);
        cluster.change("alpha", ControlRequest::Override { edit });
        cluster.running.clear();
        clean_up(&mut cluster);
        cluster.pass(LONG);
        start_by_hand(&mut cluster, host);
        cluster.pass(LONG);
        for it in cluster.summary("alpha").resources {
            assert_eq!((it.state, it.nodes), (ResourceCondition::Started, vec![node(host)]));
        }
    }
}

#[test]
fn the_services_of_a_node_in_maintenance_start_nowhere_else() {
    let mut cluster = stack("gamma", &(service("other") + "prefer.beta = 9\n"));
    cluster.request("alpha", node_mode("gamma", Some(NodeMode::Maintenance)));
    cluster.pass(LONG);
    THREE.iter().for_each(|it| cluster.power_off(it));
    cluster.boot_all();
    cluster.pass(LONG);
    assert_eq!(cluster.running, [(node("beta"), "other".to_owned())].into(), "{}", cluster.last_events(30));
    assert!(cluster.explain("db").contains("paceline node online gamma"), "{}", cluster.explain("db"));

    start_by_hand(&mut cluster, "gamma");
    cluster.calls.clear();
    cluster.request("alpha", node_mode("gamma", None));
    cluster.pass(LONG);
    assert!(changes(&cluster).is_empty(), "{}", cluster.last_events(30));
    assert!(cluster.summary("alpha").resources.iter().all(|it| it.managed));
}

#[test]
fn a_node_in_maintenance_leaves_the_other_instances_of_a_clone_managed() {
    let mut cluster = Cluster::idle(THREE, &(service("many") + "[clones.all]\nresource = 'many'\n"));
    cluster.request("alpha", node_mode("gamma", Some(NodeMode::Maintenance)));
    cluster.running.clear();
    cluster.pass(LONG);
    assert_eq!(Vec::from_iter(cluster.running.iter().map(|it| it.0.as_str())), ["alpha", "beta"]);
}

#[test]
fn a_failed_check_does_not_replace_a_stop() {
    let causes: [fn(&mut Cluster); 3] = [
        |it| it.request("beta", super::cluster::move_to("delegated", "beta")),
        clean_up,
        |it| {
            it.kill_daemon("alpha");
            it.rejoin("alpha");
        },
    ];
    for cause in causes {
        let mut cluster = Cluster::idle(THREE, &(service("delegated") + "prefer.alpha = 9\n"));
        cluster.change_file("alpha", &(service("delegated") + "prefer.beta = 1\nstickiness = 5\n"));
        cluster.failing.extend(["check delegated on alpha", "stop delegated on alpha"].map(str::to_owned));
        cause(&mut cluster);
        cluster.pass_with_losses(LONG);
        assert_eq!(cluster.fenced, [node("alpha")], "{}", cluster.last_events(30));
        assert_eq!(cluster.place("delegated").as_deref(), Some("beta"));
    }
}

#[test]
fn a_check_that_fails_in_maintenance_mode_is_shown_and_needs_a_stop_afterwards() {
    let mut cluster = Cluster::idle(THREE, &(service("delegated") + "prefer.gamma = 9\n"));
    cluster.change("alpha", node_mode("gamma", Some(NodeMode::Maintenance)));
    cluster.change_file("alpha", &(service("delegated") + "prefer.beta = 9\n"));
    cluster.failing.insert("check delegated on gamma".to_owned());
    cluster.pass(LONG);
    let summary = cluster.summary("alpha");
    assert!(summary.resources[0].nodes.is_empty() && summary.failures.is_empty(), "{}", cluster.last_events(30));
    cluster.request("alpha", node_mode("gamma", None));
    cluster.pass(LONG);
    assert_eq!(cluster.running, [(node("beta"), "delegated".to_owned())].into(), "{}", cluster.last_events(30));
    assert!(cluster.summary("alpha").failures.is_empty(), "{}", cluster.last_events(30));
}

#[test]
fn a_planned_stop_may_exceed_its_timeout_and_the_status_shows_that() {
    let mut cluster = stack("gamma", "");
    cluster.hanging.insert("stop db".to_owned());
    cluster.request("alpha", super::cluster::move_to("all", "beta"));
    cluster.pass(Duration::from_secs(110));
    let waits = "db is still stopping on gamma; the cluster waits up to 2m, and then kills it";
    assert_eq!(cluster.summary("alpha").procedures, [waits]);
    cluster.hanging.clear();
    cluster.pass(LONG);
    assert!(cluster.fenced.is_empty() && cluster.summary("alpha").failures.is_empty(), "{}", cluster.last_events(30));
    assert_eq!(cluster.place("db").as_deref(), Some("beta"));
}
