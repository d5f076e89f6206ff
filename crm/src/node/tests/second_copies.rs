//! Copies of a service that the cluster has not started.

use super::THREE;
use super::cluster::{Cluster, node, service};
use api::control::ControlRequest;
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
