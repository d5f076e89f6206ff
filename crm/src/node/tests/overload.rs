//! An overloaded member slows the cluster down, but does not stop it.

use super::THREE;
use super::cluster::{Cluster, apply, file, resource, service};
use api::control::ControlRequest;
use api::summary::ClusterActivity;
use std::time::Duration;

fn services() -> String {
    (0..30).map(|it| service(&format!("web{it}"))).collect()
}

fn report_behind(cluster: &mut Cluster) {
    cluster.say("gamma", &crate::behind_report(cluster.nodes["gamma"].view().unwrap().ring.clone()));
    cluster.settle();
}

#[test]
fn orders_and_clients_slow_down_while_a_member_is_behind() {
    let mut cluster = Cluster::idle(THREE, "");
    report_behind(&mut cluster);
    cluster.request("beta", apply(&file(THREE, &services())));
    for _ in 0..10 {
        report_behind(&mut cluster);
        cluster.pass(Duration::from_millis(100));
    }
    assert_eq!(cluster.ordered("beta", ""), 22);
    let ClusterActivity::Busy(text) = cluster.summary("beta").activity else { panic!("the cluster is idle") };
    assert!(text.contains("actions to go, slowed down by the load on gamma"), "{text}");
    cluster.request("beta", ControlRequest::Cleanup { resource: Some(resource("web0")), node: None });
    assert_eq!(cluster.next_message(), None);
    cluster.run();
    cluster.answer();
    assert_eq!((cluster.summary("beta").activity, cluster.running.len()), (ClusterActivity::Idle, 30));
}

#[test]
fn a_failover_passes_the_probes_of_other_resources() {
    let mut cluster = Cluster::idle(THREE, &service("vip"));
    let lost = cluster.place("vip").unwrap();
    let others = Vec::from_iter((0..60).map(|it| format!("web{it}")));
    cluster.hanging.extend(others.iter().map(|it| format!("check {it}")));
    let rest: String = others.iter().map(|it| service(it)).collect();
    cluster.ask("beta", apply(&file(THREE, &(rest + &service("vip")))));
    cluster.lose(&lost);
    cluster.pass(Duration::from_secs(5));
    assert!((32..48).contains(&cluster.invocations.len()), "new plans must count the probes that hang");
    assert!(cluster.place("vip").is_some_and(|it| it != lost), "{}", cluster.last_events(20));
}

#[test]
fn messages_that_a_lease_may_pass_do_not_affect_it() {
    let mut cluster = Cluster::idle(THREE, &service("web"));
    cluster.power_off(&cluster.place("web").unwrap());
    let rest = Vec::from_iter(THREE.iter().copied().filter(|it| cluster.nodes.contains_key(*it)));
    cluster.join(&[&rest]);
    let state = |cluster: &Cluster| {
        let member = &cluster.nodes[rest[0]];
        let states = Vec::from_iter(member.cib().status.nodes.values().map(|it| it.state));
        (member.quorum().cloned(), member.cib().status.fencing.open.clone(), states)
    };
    let mut passed = 0;
    for _ in 0..1000 {
        let (before, may_pass) = (state(&cluster), cluster.next_message().is_some_and(|it| crate::keeps_leases(&it)));
        if !(cluster.deliver() || cluster.write() || cluster.work()) {
            cluster.advance(Duration::from_millis(100));
        }
        assert!(!may_pass || state(&cluster) == before);
        passed += usize::from(may_pass);
    }
    assert!(passed >= 4 && cluster.fenced.len() == 1, "{passed}");
}
