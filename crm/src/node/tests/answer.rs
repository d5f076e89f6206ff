//! Results of the scheduler are kept for clients, and clients cause no plans that the cluster does not need.

use super::THREE;
use super::cluster::{Cluster, file, node, service, target_role};
use crate::node::Input;
use crate::shell::ClientId;
use api::control::{ControlRequest, ControlResponse};
use api::{Attribute, AttributeTarget};
use config::TargetRole;
use std::collections::BTreeMap;

#[test]
fn reports_follow_the_plan() {
    let ban = "[[location]]\nresource = \"web\"\nrule = \"date gt 1970-01-01T00:20:00Z\"\nscore = \"never\"\n";
    let mut cluster = Cluster::started(THREE, &(service("web") + &service("db") + ban));
    let note = |cluster: &mut Cluster, name: &str, place: usize| cluster.summary(name).resources[place].note.clone();
    for name in ["alpha", "beta"] {
        assert_eq!((note(&mut cluster, name, 0), note(&mut cluster, name, 1)), (None, None));
    }
    cluster.ask("beta", target_role("db", TargetRole::Stopped));
    cluster.run();
    for name in ["alpha", "beta"] {
        let plans = cluster.nodes[&node(name)].plan_count();
        for _ in 0..3 {
            assert!(note(&mut cluster, name, 1).is_some_and(|note| note.contains("disabled")));
        }
        assert!(cluster.nodes[&node(name)].plan_count() <= plans + 1, "nothing has changed");
    }
    // The rule starts to apply, only because time passes.
    cluster.pass(std::time::Duration::from_secs(300));
    assert_eq!(cluster.place("web"), None);
    for name in ["alpha", "beta"] {
        assert!(note(&mut cluster, name, 0).is_some(), "web runs nowhere");
    }
}

/// Returns the number of plans that each node made until ten services ran. On each node, `clients` clients wait for
/// that and request the summary after every single event.
fn plans(clients: u64) -> BTreeMap<String, u64> {
    let services: String = (0..10).map(|number| service(&format!("web{number}"))).collect();
    let mut cluster = Cluster::new(THREE, &file(THREE, &services));
    cluster.join(&[THREE]);
    let mut random = fastrand::Rng::with_seed(1);
    let mut waits = clients > 0;
    while cluster.deliver() || cluster.write() || cluster.work_any(&mut random) {
        for (name, client) in THREE.iter().flat_map(|name| (0..clients).map(move |client| (name, ClientId(client)))) {
            cluster.step(&node(name), Input::Request { client, request: ControlRequest::Status });
            if waits && cluster.nodes[&node(name)].is_synced() {
                cluster.step(
                    &node(name),
                    Input::Request { client, request: ControlRequest::WaitIdle { timeout_ms: 60_000 } },
                );
            }
        }
        waits &= !cluster.nodes.values().all(|node| node.is_synced());
    }
    assert_eq!(cluster.running.len(), 10);
    let done =
        cluster.replies.iter().filter(|(_, _, response)| matches!(response, ControlResponse::Done { .. })).count();
    assert!(done as u64 >= 3 * clients, "only {done} waiting clients got a reply");
    cluster.nodes.iter().map(|(name, node)| (name.to_string(), node.plan_count())).collect()
}

#[test]
#[ignore = "slow"]
fn no_plan_is_made_because_somebody_looks() {
    let alone = plans(0);
    let watched = plans(5);
    assert_eq!(watched["alpha"], alone["alpha"], "the DC reuses its own plan");
    for member in ["beta", "gamma"] {
        assert_eq!(alone[member], 0);
        // At most one plan at the start, and one after each plan of the DC.
        assert!(
            watched[member] <= alone["alpha"] + 1,
            "{member} made {} plans, the DC {}",
            watched[member],
            alone["alpha"]
        );
    }
}

#[test]
fn only_attributes_that_a_plan_can_read_cause_one() {
    let users =
        "[[location]]\nresource = 'web'\nrule = '#uname eq beta and (link eq down or disk eq full)'\nscore = -1\n";
    let mut cluster = Cluster::started(THREE, &(service("web") + users));
    let outdated = format!("{}data", api::OUTDATED_COPY);
    let read = ["link", "disk", "master-web", "#health-cpu", "site-name", &outdated];
    for name in read.into_iter().chain(["load", "links"]) {
        for subject in [AttributeTarget::Transient { node: node("beta") }, AttributeTarget::Node { node: node("beta") }]
        {
            let before = cluster.nodes[&cluster.dc()].plan_count();
            let attribute = Attribute { subject, name: name.to_owned(), value: Some("1".to_owned()) };
            cluster.ask("beta", ControlRequest::SetAttribute { attribute });
            cluster.run();
            assert_eq!(cluster.nodes[&cluster.dc()].plan_count() > before, read.contains(&name), "{name}");
            assert_eq!(cluster.summary("gamma").activity, api::summary::ClusterActivity::Idle);
        }
    }
}
