//! Attributes whose new values wait, as those of the agent `ping` do.

use super::THREE;
use super::cluster::{Cluster, node, service};
use api::control::ControlRequest;
use std::time::Duration;

/// Returns a cluster in which the service runs on alpha, and on the node with the best connection.
fn connected() -> Cluster {
    let rule = "[[location]]\nresource = 'web'\nrule = 'defined ping'\nscore-attribute = 'ping'\n";
    let mut cluster = Cluster::idle(THREE, &(service("web") + rule));
    THREE.iter().for_each(|name| cluster.set_attribute(name, "ping", Some("1000")));
    cluster.settle();
    assert_eq!(cluster.place("web").as_deref(), Some("alpha"));
    cluster
}

/// Reports a value with a delay of five seconds, and lets time pass.
fn report(cluster: &mut Cluster, name: &str, value: &str, seconds: u64) {
    let (node, value) = (node(name), Some(value.to_owned()));
    cluster.change(name, ControlRequest::SetDampenedAttribute { node, name: "ping".into(), value, delay_ms: 5000 });
    cluster.pass(Duration::from_secs(seconds));
}

fn active<'c>(cluster: &'c Cluster, name: &str) -> &'c str {
    &cluster.nodes[&node("gamma")].cib().status.nodes[&node(name)].attributes["ping"]
}

#[test]
fn only_a_lasting_change_moves_a_service() {
    let mut cluster = connected();
    for (value, seconds) in [("0", 3), ("1000", 1), ("0", 3), ("1000", 20), ("0", 2), ("1", 2)] {
        report(&mut cluster, "alpha", value, seconds);
        assert_eq!(active(&cluster, "alpha"), "1000");
    }
    report(&mut cluster, "alpha", "0", 2);
    assert_eq!(cluster.place("web").as_deref(), Some("beta"), "further values do not prolong the delay");
}

#[test]
fn a_change_that_all_nodes_notice_moves_nothing() {
    let mut cluster = connected();
    THREE.iter().for_each(|name| report(&mut cluster, name, "0", 2));
    assert!(THREE.iter().all(|name| active(&cluster, name) == "0"));
    assert_eq!(cluster.ordered("alpha", "stop web"), 0);
}

#[test]
fn a_waiting_value_survives_the_dc_and_its_daemon_but_not_a_later_value() {
    let mut cluster = connected();
    report(&mut cluster, "beta", "7", 1);
    report(&mut cluster, "gamma", "7", 1);
    cluster.set_attribute("gamma", "ping", Some("1000"));
    cluster.kill_daemon("beta");
    cluster.rejoin("beta");
    cluster.settle();
    cluster.lose("alpha");
    cluster.pass(Duration::from_secs(10));
    assert_eq!([active(&cluster, "beta"), active(&cluster, "gamma")], ["7", "1000"]);
}
