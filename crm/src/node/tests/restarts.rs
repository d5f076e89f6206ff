//! Restarts of daemons, cleanups and the end of maintenance interrupt no service: until agents have reported again,
//! everything counts as it was before.

use super::THREE;
use super::cluster::{Cluster, file, node, node_mode, resource, service};
use api::control::ControlRequest;
use api::event::EventKind;
use config::NodeMode;
use std::time::Duration;

/// Promotable clone with an address that follows the promoted instance.
const DATABASE: &str = "[resources.many]\nagent = \"ocf:test:Stateful\"\noperations = [\n\
                        { name = \"monitor\", interval = \"10s\", role = \"promoted\" },\n\
                        { name = \"monitor\", interval = \"11s\", role = \"unpromoted\" }]\n\
                        [clones.all]\nresource = \"many\"\npromotable = true\n\
                        [[colocation]]\ndependent = \"vip\"\nprimary = \"all\"\nprimary-role = \"promoted\"\n\
                        score = \"mandatory\"\n";

/// Service that requires a connection, which another service measures.
const CONNECTED: &str = "[[location]]\nresource = \"web\"\nrule = \"not_defined pingd or pingd lt 1\"\n\
                         score = \"never\"\n";

fn attribute(cluster: &Cluster, of: &str, name: &str) -> Option<String> {
    let status = &cluster.nodes[&node("gamma")].cib().status;
    status.nodes[&node(of)].attributes.get(name).cloned()
}

fn set_mode(cluster: &mut Cluster, name: &str, mode: Option<NodeMode>) {
    cluster.change("gamma", node_mode(name, mode));
}

fn clean_up(cluster: &mut Cluster, name: &str) {
    assert!(cluster.change("gamma", ControlRequest::Cleanup { resource: Some(resource(name)), node: None }));
}

/// Restarts the daemons of these nodes, while their hosts and services keep running.
fn restart_daemons(cluster: &mut Cluster, names: &[&str]) {
    names.iter().for_each(|name| cluster.kill_daemon(name));
    cluster.ended.extend(names.iter().map(|name| node(name)));
    let rest: Vec<&str> = THREE.iter().copied().filter(|name| !names.contains(name)).collect();
    if !rest.is_empty() {
        cluster.join(&[&rest]);
        cluster.pass(Duration::from_millis(200));
    }
    names.iter().for_each(|name| cluster.boot(name));
    cluster.join(&[THREE]);
}

/// Returns the orders since `events` was cleared that interrupt or start a service.
fn changes(cluster: &Cluster) -> Vec<String> {
    let logged = cluster.events.iter().filter(|(_, event)| event.kind == EventKind::Ordered);
    let texts = logged.map(|(_, event)| event.text.clone());
    texts.filter(|text| !text.starts_with("probe") && !text.starts_with("monitor")).collect()
}

/// Lets the cluster settle and checks that no service was touched since `events` was cleared.
fn expect_no_change(cluster: &mut Cluster) {
    cluster.pass(Duration::from_secs(30));
    assert_eq!(changes(cluster), Vec::<String>::new(), "{}", cluster.last_events(60));
    assert!(cluster.fenced.is_empty());
}

/// Starts a database that is promoted on alpha. Its agents set their scores when they start, and then only in recurring
/// monitors, which these tests leave out.
fn database() -> Cluster {
    let mut cluster = Cluster::started(THREE, &(service("vip") + DATABASE));
    cluster.set_attribute("alpha", "master-many", Some("100"));
    cluster.set_attribute("beta", "master-many", Some("50"));
    cluster.pass(Duration::from_secs(30));
    assert!(cluster.promoted.contains(&(node("alpha"), "many".to_owned())), "{}", cluster.last_events(40));
    assert_eq!(cluster.place("vip").as_deref(), Some("alpha"));
    cluster.events.clear();
    cluster
}

#[test]
fn a_promoted_instance_stays_promoted_when_its_daemon_restarts() {
    let mut cluster = database();
    restart_daemons(&mut cluster, &["alpha"]);
    expect_no_change(&mut cluster);
    assert!(cluster.logged("beta", EventKind::Ordered).iter().any(|text| text.starts_with("probe many")));
    assert_eq!(attribute(&cluster, "alpha", "master-many").as_deref(), Some("100"));
}

#[test]
fn a_promoted_instance_stays_promoted_when_maintenance_ends_as_its_daemon_returns() {
    let mut cluster = database();
    set_mode(&mut cluster, "alpha", Some(NodeMode::Maintenance));
    cluster.pass(Duration::from_secs(5));
    cluster.events.clear();
    cluster.hanging.insert("check many".to_owned());
    restart_daemons(&mut cluster, &["alpha"]);
    cluster.settle();
    set_mode(&mut cluster, "alpha", None);
    cluster.pass(Duration::from_secs(1));
    cluster.hanging.clear();
    expect_no_change(&mut cluster);
}

#[test]
fn nothing_changes_when_all_daemons_restart_at_once() {
    let mut cluster = database();
    restart_daemons(&mut cluster, THREE);
    expect_no_change(&mut cluster);
    // Later requests for a restart still apply.
    cluster.change("beta", ControlRequest::Restart { resource: resource("vip").into() });
    cluster.pass(Duration::from_secs(5));
    assert_eq!(changes(&cluster).len() / THREE.len(), 2, "{:?}", changes(&cluster));
}

#[test]
fn a_service_stays_while_the_one_that_measures_its_connection_is_probed() {
    let file = service("many-pings") + "[clones.pings]\nresource = \"many-pings\"\n" + &service("web") + CONNECTED;
    let mut cluster = Cluster::started(THREE, &file);
    THREE.iter().for_each(|name| cluster.set_attribute(name, "pingd", Some("100")));
    cluster.pass(Duration::from_secs(30));
    let place = cluster.place("web").unwrap();
    cluster.events.clear();
    cluster.hanging.insert("check many-pings".to_owned());
    restart_daemons(&mut cluster, &[&place]);
    cluster.pass(Duration::from_secs(2));
    cluster.hanging.clear();
    expect_no_change(&mut cluster);
    assert_eq!(cluster.place("web"), Some(place));
}

#[test]
fn a_cleanup_does_not_touch_what_runs_with_the_service() {
    for unmanaged in [false, true] {
        let mut cluster = Cluster::started(
            THREE,
            &(service("db")
                + if unmanaged { "managed = false\n" } else { "" }
                + &service("app")
                + "with = \"db\"\nafter = \"db\"\n"),
        );
        if unmanaged {
            cluster.running.insert((node("alpha"), "db".to_owned()));
            clean_up(&mut cluster, "db");
        }
        cluster.pass(Duration::from_secs(30));
        assert!(cluster.place("app").is_some(), "{}", cluster.last_events(40));
        cluster.events.clear();
        clean_up(&mut cluster, "db");
        expect_no_change(&mut cluster);
    }
}

#[test]
fn an_old_failure_elsewhere_does_not_stop_a_service_that_is_managed_again() {
    let web = |place: &str, rest: &str| format!("{}prefer = {{ {place} = 50 }}\n{rest}", service("web"));
    let mut cluster = Cluster::started(THREE, &web("alpha", ""));
    cluster.failing.insert("check web".to_owned());
    cluster.pass(Duration::from_secs(11));
    cluster.failing.clear();
    for rest in ["", "managed = false\n", ""] {
        cluster.events.clear();
        let request = ControlRequest::apply(file(THREE, &web("gamma", rest)), None);
        cluster.change("beta", request);
        cluster.pass(Duration::from_secs(30));
        assert_eq!(cluster.place("web").as_deref(), Some("gamma"));
    }
    expect_no_change(&mut cluster);
}

#[test]
fn a_cleanup_of_a_promoted_service_keeps_its_address() {
    let mut cluster = database();
    clean_up(&mut cluster, "many");
    expect_no_change(&mut cluster);
}

#[test]
fn a_service_that_ended_during_the_restart_is_started_again() {
    let mut cluster = Cluster::started(THREE, &service("web"));
    let place = cluster.place("web").unwrap();
    cluster.kill_daemon(&place);
    cluster.running.clear();
    cluster.rejoin(&place);
    cluster.pass(Duration::from_secs(5));
    assert!(cluster.place("web").is_some(), "{}", cluster.last_events(40));
}

/// Some fence devices isolate a host without a reboot. The last known state of its services is outdated then.
#[test]
fn a_fenced_node_brings_nothing_from_before() {
    let mut cluster = Cluster::started(THREE, &service("web"));
    let place = cluster.place("web").unwrap();
    cluster.set_attribute(&place, "pingd", Some("100"));
    let known = cluster.remembered[&node(&place)].clone();
    assert_eq!((known.node.attributes.len(), known.node.resources.len()), (1, 1));
    let rest: Vec<&str> = THREE.iter().copied().filter(|name| *name != place).collect();
    cluster.power_off(&place);
    cluster.join(&[&rest]);
    cluster.pass(Duration::from_secs(10));
    let now = cluster.place("web");
    assert!(now.is_some());
    cluster.remembered.insert(node(&place), known);
    cluster.rejoin(&place);
    cluster.settle();
    let status = &cluster.nodes[&node(rest[0])].cib().status;
    assert!(status.nodes[&node(&place)].attributes.is_empty());
    cluster.events.clear();
    cluster.pass(Duration::from_secs(5));
    assert_eq!((changes(&cluster), cluster.place("web")), (Vec::new(), now));
}

/// The first plan after the restart has both the probe and the stop.
#[test]
fn a_service_is_stopped_only_after_its_probe() {
    let mut cluster = Cluster::started(THREE, &service("web"));
    let place = cluster.place("web").unwrap();
    let rest: Vec<&str> = THREE.iter().copied().filter(|name| *name != place).collect();
    cluster.kill_daemon(&place);
    cluster.ended.insert(node(&place));
    cluster.join(&[&rest]);
    cluster.settle();
    cluster.change(rest[0], node_mode(&place, Some(NodeMode::Standby)));
    cluster.hanging.insert("check web".to_owned());
    cluster.rejoin(&place);
    cluster.events.clear();
    cluster.pass(Duration::from_secs(1));
    assert_eq!(changes(&cluster), Vec::<String>::new(), "{}", cluster.last_events(60));
    cluster.hanging.clear();
    cluster.pass(Duration::from_secs(120));
    assert!(cluster.place("web").is_some_and(|now| now != place), "{}", cluster.last_events(60));
}

#[test]
fn a_node_that_left_without_services_forgets_its_attributes() {
    let mut cluster = Cluster::started(THREE, &service("web"));
    let place = cluster.place("web").unwrap();
    cluster.set_attribute(&place, "pingd", Some("100"));
    cluster.step(&node(&place), crate::node::Input::Shutdown);
    cluster.pass(Duration::from_secs(5));
    assert_eq!(cluster.remembered[&node(&place)], cib::LastKnown::default());
}
