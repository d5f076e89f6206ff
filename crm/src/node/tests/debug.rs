//! Tests for agent calls that an operator requests.

use super::THREE;
use super::cluster::{Cluster, node_mode, resource, service};
use api::control::{ControlRequest, ControlResponse};
use api::summary::ClusterActivity;
use config::{NodeMode, OperationName};
use resource_agents::Outcome;
use std::time::Duration;

fn call(cluster: &mut Cluster, name: &str, operation: OperationName) -> Result<Outcome, String> {
    let answer = cluster.ask(name, ControlRequest::RunAgent { resource: resource("web"), operation });
    match answer {
        ControlResponse::Called(report) => Ok(report.outcome),
        ControlResponse::Refused { message, .. } => Err(message),
        other => panic!("{other:?}"),
    }
}

fn set_all_modes(cluster: &mut Cluster, mode: NodeMode) {
    for name in THREE {
        cluster.ask("alpha", node_mode(name, Some(mode)));
    }
}

#[test]
fn an_agent_is_called_by_hand_and_nothing_runs_twice() {
    let mut cluster = Cluster::started(THREE, &service("web"));
    cluster.pass(Duration::from_secs(10));
    let home = cluster.place("web").unwrap();
    let other = THREE.iter().copied().find(|name| *name != home).unwrap();
    assert_eq!(call(&mut cluster, &home, OperationName::Monitor), Ok(Outcome::Ok));
    assert_eq!(call(&mut cluster, other, OperationName::Monitor), Ok(Outcome::NotRunning));
    let refused = call(&mut cluster, other, OperationName::Start).unwrap_err();
    assert!(refused.contains("the cluster manages web"), "{refused}");

    set_all_modes(&mut cluster, NodeMode::Maintenance);
    let refused = call(&mut cluster, other, OperationName::Start).unwrap_err();
    assert!(refused.contains(&format!("web may run on {home}")), "{refused}");
    assert_eq!(call(&mut cluster, &home, OperationName::Stop), Ok(Outcome::Ok));
    assert_eq!(call(&mut cluster, other, OperationName::Start), Ok(Outcome::Ok));
    assert_eq!(cluster.place("web").as_deref(), Some(other));
    set_all_modes(&mut cluster, NodeMode::Online);
    cluster.pass(Duration::from_secs(10));
    assert_eq!(cluster.place("web").as_deref(), Some(other), "the cluster finds it");
    assert_eq!(cluster.summary("alpha").activity, ClusterActivity::Idle);
}

#[test]
fn a_stop_that_fails_by_hand_costs_no_node_its_power_and_the_service_starts_nowhere_else() {
    let mut cluster = Cluster::started(THREE, &(service("web") + &service("mail")));
    cluster.pass(Duration::from_secs(10));
    let home = cluster.place("web").unwrap();
    set_all_modes(&mut cluster, NodeMode::Maintenance);
    cluster.failing.insert("stop web".to_owned());
    assert_eq!(call(&mut cluster, &home, OperationName::Stop), Ok(Outcome::Error));
    let other = THREE.iter().copied().find(|name| *name != home).unwrap();
    let refused = call(&mut cluster, other, OperationName::Start).unwrap_err();
    assert!(refused.contains(&format!("web may run on {home}")), "{refused}");
    set_all_modes(&mut cluster, NodeMode::Online);
    cluster.pass(Duration::from_secs(30));
    assert_eq!((cluster.place("web"), cluster.fenced.len()), (Some(home), 0));
}

#[test]
fn what_was_repaired_by_hand_stays_where_it_is() {
    let mut cluster = Cluster::new(THREE, &super::cluster::file(THREE, &service("web")));
    cluster.failing.insert("start web on alpha".to_owned());
    cluster.join(&[THREE]);
    cluster.pass(Duration::from_secs(20));
    let away = cluster.place("web").unwrap();
    assert_ne!(away, "alpha");
    set_all_modes(&mut cluster, NodeMode::Maintenance);
    assert_eq!(call(&mut cluster, &away, OperationName::Stop), Ok(Outcome::Ok));
    assert_eq!(call(&mut cluster, "alpha", OperationName::Start), Ok(Outcome::Error));
    cluster.failing.clear();
    cluster.pass(Duration::from_secs(5));
    assert_eq!(call(&mut cluster, "alpha", OperationName::Start), Ok(Outcome::Ok));
    set_all_modes(&mut cluster, NodeMode::Online);
    cluster.pass(Duration::from_secs(20));
    assert_eq!(cluster.place("web").as_deref(), Some("alpha"));
}
