//! Calls of alert programs.

use super::THREE;
use super::cluster::{Cluster, node, service};
use api::control::ControlRequest;
use std::collections::BTreeMap;
use std::time::Duration;

/// Returns the alerts of one kind: the node that sent each, and its variables.
fn logged(cluster: &Cluster, kind: &str) -> Vec<(String, BTreeMap<String, String>)> {
    let of_kind = cluster.alerts.iter().filter(|(_, variables)| variables["CRM_alert_kind"] == kind);
    of_kind.map(|(node, variables)| (node.to_string(), variables.clone())).collect()
}

#[test]
fn each_event_is_reported_once_to_each_recipient() {
    let alert = "[alerts.page]\nrun = \"/usr/local/bin/page\"\nrecipients = [\"ops\", \"boss\"]\nenv = { sender = \"ha\" }\n\
         on = ['node', 'fencing', 'resource']\n";
    let mut cluster = Cluster::started(THREE, &(service("web") + alert));
    cluster.pass(Duration::from_secs(10));
    let operations = logged(&cluster, "resource").into_iter();
    let started: Vec<_> = operations.filter(|(_, it)| it["CRM_alert_task"] == "start").collect();
    let home = cluster.place("web").unwrap();
    let recipients: Vec<&str> = started.iter().map(|(_, it)| it["CRM_alert_recipient"].as_str()).collect();
    assert_eq!(recipients, ["ops", "boss"]);
    let is_probe = |it: &BTreeMap<String, String>| it["CRM_alert_interval"] == "0" && it["CRM_alert_task"] == "monitor";
    assert!(
        !logged(&cluster, "resource").iter().any(|(_, it)| is_probe(it)),
        "probes with the expected result are not \
     reported"
    );
    let (by, start) = &started[0];
    assert_eq!((by, &start["CRM_alert_node"]), (&home, &home));
    assert_eq!((start["CRM_alert_rc"].as_str(), start["CRM_alert_target_rc"].as_str()), ("0", "0"));
    assert_eq!((start["CRM_notify_rsc"].as_str(), start["sender"].as_str()), ("web", "ha"));

    cluster.alerts.clear();
    let lost = THREE.iter().copied().find(|name| *name != home).unwrap();
    cluster.power_off(lost);
    let rest: Vec<&str> = THREE.iter().copied().filter(|name| *name != lost).collect();
    cluster.join(&[&rest]);
    cluster.pass(Duration::from_secs(10));
    let dc = cluster.dc().to_string();
    let lost_nodes = logged(&cluster, "node");
    assert_eq!(lost_nodes.len(), 2, "{lost_nodes:#?}");
    let (by, of) = &lost_nodes[0];
    assert_eq!((by, of["CRM_alert_node"].as_str(), of["CRM_alert_desc"].as_str()), (&dc, lost, "lost"));
    let fenced = logged(&cluster, "fencing");
    assert_eq!(fenced.len(), 2, "{fenced:#?}");
    assert!(fenced[0].1["CRM_alert_desc"].contains(&format!("of {lost}")), "{fenced:#?}");
}

#[test]
fn only_what_is_asked_for_is_reported() {
    let alert = "[alerts.page]\nrun = \"/usr/local/bin/page\"\non = [\"fencing\"]\n";
    let mut cluster = Cluster::started(THREE, &(service("web") + alert));
    cluster.pass(Duration::from_secs(10));
    assert!(cluster.alerts.is_empty(), "{:#?}", cluster.alerts);
}

#[test]
fn a_planned_restart_raises_alerts_only_if_the_daemon_does_not_return() {
    for (names, returns) in [(THREE, true), (&THREE[..2], true), (THREE, false)] {
        let mut cluster = Cluster::idle(names, "[alerts.page]\nrun = \"/bin/page\"\non = ['node', 'problem']\n");
        cluster.pass(Duration::from_secs(10));
        cluster.alerts.clear();
        cluster.request("beta", ControlRequest::RestartDaemon { node: node("alpha"), wait: false });
        cluster.settle();
        cluster.join(&[&names[1..]]);
        cluster.pass(Duration::from_secs(10));
        if returns {
            cluster.boot("alpha");
            cluster.join(&[names]);
        }
        cluster.pass(Duration::from_secs(30));
        let is_lost = logged(&cluster, "node").iter().any(|(_, it)| it["CRM_alert_desc"] == "lost");
        let risks = logged(&cluster, "problem");
        assert_eq!((!is_lost, risks.is_empty()), (returns, returns), "{names:?}: {risks:?}");
    }
}

#[test]
fn a_recipient_that_works_does_not_hide_one_that_fails() {
    let tables = |recipients| {
        format!(
            "{}prefer.alpha = 9\n[alerts.page]\nrun = '/bin/page'\non = ['resource']\nrecipients = {recipients}\n",
            service("web")
        )
    };
    let mut cluster = Cluster::idle(THREE, "");
    for (recipients, fails) in [("['broken', 'ops']", true), ("['ops']", false)] {
        cluster.change_file("alpha", &tables(recipients));
        cluster.pass(Duration::from_secs(10));
        let risks = cluster.summary("alpha").risks;
        assert_eq!(risks.iter().any(|it| it.kind == api::problem::ProblemKind::Alert), fails, "{risks:?}");
    }
}
