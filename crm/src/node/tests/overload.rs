//! An overloaded member slows the cluster down, but does not stop it.

use super::THREE;
use super::cluster::{Cluster, apply, file, node, service};
use crate::node::Input;
use api::summary::ClusterActivity;
use std::time::Duration;

#[test]
fn the_dc_slows_down_while_a_member_is_behind() {
    for slow in ["alpha", "gamma"] {
        let mut cluster = Cluster::idle(THREE, "");
        let services: String = (0..30).map(|it| service(&format!("web{it}"))).collect();
        cluster.step(&node(slow), Input::Behind);
        cluster.request("beta", apply(&file(THREE, &services)));
        for _ in 0..10 {
            cluster.step(&node(slow), Input::Behind);
            cluster.pass(Duration::from_millis(100));
        }
        assert_eq!(cluster.ordered("beta", ""), 44);
        let ClusterActivity::Busy(text) = cluster.summary("beta").activity else { panic!("the cluster is idle") };
        assert!(text.contains(&format!("actions to go, slowed down by the load on {slow}")), "{text}");
        cluster.run();
        assert_eq!((cluster.summary("beta").activity, cluster.running.len()), (ClusterActivity::Idle, 30));
    }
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
