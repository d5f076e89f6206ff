//! Tests for incidents: all nodes assign the same id to a failure, and report the same outages.

use super::THREE;
use super::cluster::{Cluster, node, service};
use crate::node::Input;
use api::control::{ControlRequest, ControlResponse};
use api::event::EventKind;
use api::incident::{Incident, incidents};
use membership::Notice;
use std::collections::BTreeSet;
use std::time::Duration;

const MINUTE: Duration = Duration::from_secs(60);

fn started() -> Cluster {
    let mut cluster = Cluster::started(THREE, &(service("web") + &service("db")));
    cluster.pass(MINUTE);
    cluster
}

/// Returns the incidents in the events of one node.
fn reported_by(cluster: &Cluster, name: &str) -> Vec<Incident> {
    let events = cluster.events.iter().filter(|(node, _)| node.as_str() == name);
    incidents(events.map(|(_, event)| event.clone()))
}

#[test]
fn a_lost_node_is_one_incident_under_one_id_with_measured_outages() {
    let mut cluster = started();
    let place = cluster.place("web").unwrap();
    let rest: Vec<&str> = THREE.iter().copied().filter(|name| *name != place).collect();
    assert_eq!(reported_by(&cluster, rest[0]), [], "starting services is not an incident");
    cluster.power_off(&place);
    for name in &rest {
        let quiet = Notice::Quiet { peer: node(&place), silence: Duration::from_millis(750) };
        cluster.step(&node(name), Input::Notice(quiet));
    }
    cluster.advance(Duration::from_millis(250));
    cluster.join(&[&rest]);
    cluster.pass(MINUTE);
    for name in &rest {
        let found = reported_by(&cluster, name);
        let [incident] = found.as_slice() else { panic!("{found:#?}") };
        assert_eq!(incident.id.0, 1);
        assert_eq!(incident.cause, format!("{place} was lost"));
        let kinds: BTreeSet<EventKind> = incident.steps.iter().map(|step| step.event.kind).collect();
        for kind in [EventKind::Silence, EventKind::FencingRequested, EventKind::Fenced, EventKind::Result] {
            assert!(kinds.contains(&kind), "{kind:?} in {kinds:?}");
        }
        let web = incident.outages.iter().find(|outage| outage.service.as_str() == "web").expect("it ran there");
        assert_eq!(
            (web.after_ms, web.from.as_slice()),
            (0, [node(&place)].as_slice()),
            "the outage begins when the \
         node was last heard"
        );
        let started = incident.steps.iter().find(|step| step.event.services.iter().any(|change| change.runs));
        assert_eq!(web.down_ms, started.map(|step| step.after_ms), "the outage ends when the start was reported");
        assert!(web.down_ms >= Some(1_000));
    }
}

#[test]
fn failures_within_a_view_are_counted_and_end_when_the_cluster_is_idle() {
    let mut cluster = started();
    for name in ["web", "web", "db"] {
        let place = cluster.place(name).unwrap();
        cluster.running.retain(|(_, running)| running.as_str() != name);
        cluster.pass(MINUTE);
        assert!(cluster.place(name).is_some(), "{name} was on {place}");
    }
    // A restart by an operator is not an incident.
    cluster.ask("alpha", ControlRequest::Restart { resource: super::cluster::resource("db").into() });
    cluster.pass(MINUTE);
    for name in THREE {
        let found = reported_by(&cluster, name);
        let ids: Vec<u64> = found.iter().map(|incident| incident.id.0).collect();
        assert_eq!(ids, [1, 2, 3]);
        for (incident, service) in found.iter().zip(["web", "web", "db"]) {
            let [outage] = incident.outages.as_slice() else { panic!("{incident:#?}") };
            assert_eq!(outage.service.as_str(), service);
            assert!(outage.down_ms.is_some() && outage.unnoticed_ms > 0, "{outage:?}");
        }
    }
}

#[test]
fn both_halves_of_a_split_give_it_the_same_id() {
    let mut cluster = started();
    cluster.fencing_fails = u32::MAX;
    cluster.join(&[&["alpha"], &["beta", "gamma"]]);
    cluster.pass(Duration::from_secs(5));
    for name in THREE {
        let found = reported_by(&cluster, name);
        assert_eq!(found.last().map(|incident| incident.id.0), Some(1), "{name}");
    }
    let stored = |name| cluster.nodes[&node(name)].cib().durable.last_incident;
    assert_eq!((stored("alpha"), stored("beta")), (0, 1), "only a quorum changes the durable part");
}

#[test]
fn the_numbers_continue_after_all_nodes_were_off() {
    let mut cluster = started();
    for number in [1, 3] {
        cluster.running.retain(|(_, running)| running.as_str() != "web");
        cluster.pass(MINUTE);
        assert_eq!(reported_by(&cluster, "beta").last().map(|incident| incident.id.0), Some(number));
        THREE.iter().for_each(|name| cluster.power_off(name));
        cluster.boot_all();
        cluster.pass(MINUTE);
    }
}

#[test]
fn the_number_of_a_partition_without_quorum_is_not_used_again() {
    let mut cluster = started();
    ["beta", "gamma"].iter().for_each(|name| cluster.power_off(name));
    cluster.join(&[&["alpha"]]);
    cluster.pass(MINUTE);
    cluster.power_off("alpha");
    cluster.boot_all();
    cluster.pass(MINUTE);
    cluster.running.retain(|(_, running)| running.as_str() != "web");
    cluster.pass(MINUTE);
    let ids = |name| Vec::from_iter(reported_by(&cluster, name).iter().map(|incident| incident.id.0));
    assert_eq!((ids("alpha"), ids("beta")), (vec![1, 2], vec![2]));
}

#[test]
fn a_missed_incident_comes_from_the_next_member_if_one_does_not_reply() {
    let mut cluster = started();
    cluster.lose("gamma");
    cluster.pass(MINUTE);
    cluster.rejoin("gamma");
    cluster.pass(MINUTE);
    cluster.unable.insert(node("alpha"), None);
    cluster.request("gamma", ControlRequest::MissedIncidents);
    cluster.pass(Duration::from_secs(2));
    let ControlResponse::MissedIncidents { incidents, .. } = cluster.answer() else { panic!("no incidents") };
    assert_eq!((incidents[0].cause.as_str(), &incidents[0].reported_by), ("gamma was lost", &Some(node("beta"))));
}

#[test]
fn a_primary_that_withdraws_its_score_causes_an_incident() {
    let clone =
        "[resources.many]\nagent = \"ocf:test:Stateful\"\n[clones.all]\nresource = \"many\"\npromotable = true\n";
    let mut cluster = Cluster::idle(THREE, clone);
    THREE.iter().for_each(|name| cluster.set_attribute(name, "master-many", Some("5")));
    cluster.pass(MINUTE);
    let primary = cluster.promoted.first().unwrap().0.clone();
    cluster.set_attribute(primary.as_str(), "master-many", None);
    cluster.pass(MINUTE);
    let found = reported_by(&cluster, "beta");
    assert!(matches!(&found[..], [it] if it.outages.len() == 1 && it.outages[0].from == [primary]), "{found:#?}");
}
