//! Messages about problems: few, each with its cause, and each resolved in the end.

use super::THREE;
use super::cluster::{Cluster, node, node_mode, resource, service};
use api::control::ControlRequest;
use config::NodeMode;
use std::time::Duration;

const MINUTE: Duration = Duration::from_secs(60);

const ALERT: &str = "[alerts.page]\nrun = '/bin/page'\n";

/// Returns a cluster in which these services prefer gamma. The DC is alpha.
fn with_services(names: &[&str]) -> Cluster {
    let services = String::from_iter(names.iter().map(|name| service(name) + "prefer.gamma = 9\n"));
    let mut cluster = Cluster::idle(THREE, &(services + ALERT));
    cluster.pass(MINUTE);
    assert_eq!((cluster.dc(), take_messages(&mut cluster)), (node("alpha"), Vec::new()));
    cluster
}

/// Returns the messages since the last call, as "STATE KEY: TEXT".
fn take_messages(cluster: &mut Cluster) -> Vec<String> {
    let format = |it: &std::collections::BTreeMap<String, String>| {
        format!("{} {}: {}", it["CRM_alert_state"], it["CRM_alert_key"], it["CRM_alert_desc"])
    };
    cluster.alerts.drain(..).map(|(_, variables)| format(&variables)).collect()
}

/// Lets time pass, and checks that one message with all these parts was sent.
#[track_caller]
fn expect_message(cluster: &mut Cluster, time: Duration, parts: &[&str]) {
    cluster.pass(time);
    let messages = take_messages(cluster);
    assert!(messages.len() == 1 && parts.iter().all(|it| messages[0].contains(it)), "{messages:#?}");
}

#[test]
fn a_lost_node_with_five_services_is_one_problem_and_two_messages() {
    let mut cluster = with_services(&["a", "b", "c", "d", "e"]);
    cluster.lose("gamma");
    expect_message(
        &mut cluster,
        10 * MINUTE,
        &["open test/node/gamma: gamma is offline", "were down for", "cluster start"],
    );
    assert_eq!(cluster.summary("beta").problems.len(), 1);
    cluster.rejoin("gamma");
    expect_message(&mut cluster, MINUTE, &["resolved test/node/gamma: gamma is back, after 10 min", "were down for"]);
}

#[test]
fn a_failing_fencing_is_one_message_with_its_cause_and_command() {
    let mut cluster = with_services(&["web", "db"]);
    cluster.fencing_fails = u32::MAX;
    cluster.lose("gamma");
    let parts = ["have been down for", "the power switch does not answer", "paceline fencing confirm gamma"];
    expect_message(&mut cluster, 10 * MINUTE, &parts);
    assert_eq!(cluster.summary("beta").problems.len(), 1);
    cluster.ask("beta", ControlRequest::ConfirmFenced { node: node("gamma") });
    cluster.pass(MINUTE);
    cluster.rejoin("gamma");
    expect_message(&mut cluster, MINUTE, &["resolved test/node/gamma", "were down for up to 10 min"]);
}

#[test]
fn a_node_that_returns_at_once_still_has_a_message() {
    let mut cluster = with_services(&["web"]);
    cluster.lose("gamma");
    cluster.pass(Duration::from_secs(3));
    cluster.rejoin("gamma");
    expect_message(&mut cluster, MINUTE, &["resolved test/incident/1", "gamma was lost", "web was down for"]);
}

#[test]
fn a_crash_loop_on_all_nodes_is_one_message() {
    let mut cluster = with_services(&["web"]);
    cluster.failing.insert("check web".to_owned());
    expect_message(&mut cluster, 30 * MINUTE, &["open test/service/web", "web failed on", "resource cleanup web"]);
    cluster.failing.clear();
    cluster.ask("alpha", ControlRequest::Cleanup { resource: Some(resource("web")), node: None });
    expect_message(&mut cluster, MINUTE, &["resolved test/service/web", "web was down for"]);
}

#[test]
fn one_crash_is_resolved_without_any_event() {
    let mut cluster = with_services(&["web"]);
    cluster.running.clear();
    expect_message(
        &mut cluster,
        Duration::from_secs(50),
        &["open test/service/web: web runs again", "web was down for"],
    );
    expect_message(&mut cluster, MINUTE, &["resolved test/service/web"]);
}

#[test]
fn planned_work_sends_nothing() {
    let mut cluster = with_services(&["web", "db"]);
    for mode in [Some(NodeMode::Standby), None, Some(NodeMode::Maintenance), None] {
        cluster.change("beta", node_mode("gamma", mode));
        cluster.pass(10 * MINUTE);
    }
    assert_eq!(take_messages(&mut cluster), [""; 0]);
}

#[test]
fn another_dc_neither_repeats_nor_loses_a_message() {
    for wait in [Duration::ZERO, MINUTE] {
        let mut cluster = with_services(&["web"]);
        cluster.failing.insert("start web".to_owned());
        cluster.running.clear();
        cluster.pass(Duration::from_secs(10) + wait);
        cluster.lose("alpha");
        cluster.pass(MINUTE);
        cluster.rejoin("alpha");
        cluster.run();
        cluster.failing.clear();
        cluster.ask("beta", ControlRequest::Cleanup { resource: None, node: None });
        cluster.pass(2 * MINUTE);
        let messages = take_messages(&mut cluster);
        let heads =
            ["open test/service/web", "resolved test/service/web", "open test/node/alpha", "resolved test/node/alpha"];
        assert!(
            messages.len() == 4 && heads.iter().all(|head| messages.iter().any(|it| it.starts_with(head))),
            "{messages:#?}"
        );
    }
}

#[test]
fn an_open_alert_is_resolved_after_all_nodes_were_off() {
    let mut cluster = with_services(&["web"]);
    cluster.lose("gamma");
    expect_message(&mut cluster, MINUTE, &["open test/node/gamma"]);
    ["alpha", "beta"].iter().for_each(|name| cluster.power_off(name));
    cluster.boot_all();
    cluster.pass(MINUTE);
    assert!(take_messages(&mut cluster).iter().any(|it| it.starts_with("resolved test/node/gamma")));
}

#[test]
fn a_node_without_quorum_reports_that_and_its_end() {
    let mut cluster = with_services(&["web"]);
    ["alpha", "gamma"].iter().for_each(|name| cluster.power_off(name));
    cluster.join(&[&["beta"]]);
    expect_message(&mut cluster, 10 * MINUTE, &["open test/node/beta: beta has no quorum", "alpha and gamma"]);
    ["alpha", "gamma"].iter().for_each(|name| cluster.boot(name));
    cluster.join(&[THREE]);
    expect_message(&mut cluster, MINUTE, &["resolved test/node/beta: beta has quorum again"]);
}

#[test]
fn only_a_recipient_that_has_missed_a_message_gets_it_again() {
    let mut cluster = Cluster::idle(THREE, &format!("{}{ALERT}recipients = ['ops', 'broken']\n", service("web")));
    cluster.lose("gamma");
    cluster.pass(5 * MINUTE);
    let count = |to: &str| cluster.alerts.iter().filter(|(_, it)| it["CRM_alert_recipient"] == to).count();
    assert_eq!((count("ops"), count("broken")), (1, 5));
}

#[test]
fn advice_that_loses_data_is_in_the_status_and_in_no_message() {
    let mut cluster = with_services(&["web"]);
    let report = r#"{"state":"waiting","problem":"is not promoted: it waits","forcing_loses":"all writes"}"#;
    cluster.set_attribute("gamma", "replication:web", Some(report));
    cluster.pass(MINUTE);
    let remedy = cluster.summary("beta").problems[0].remedy.clone().and_then(|it| it.command);
    assert_eq!(remedy.as_deref(), Some("paceline node attribute gamma force-promotion:web true"));
    let all = format!("{:?} {:?}", cluster.alerts, cluster.logged("alpha", api::event::EventKind::Alert));
    assert!(all.contains("is not promoted") && !all.to_lowercase().contains("forc"), "{all}");
}
