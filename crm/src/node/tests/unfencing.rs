//! Tests for unfencing in a whole cluster.

use super::cluster::{Cluster, file, node, refusal, service};
use api::control::ControlRequest;
use api::event::EventKind;
use std::time::Duration;

const THREE: &[&str] = &["alpha", "beta", "gamma"];

/// Metadata of a fence agent that opens and closes switch ports.
const PORT: &str = "<resource-agent name=\"fence_pdu\"><actions><action name=\"on\" automatic=\"1\"/><action \
                    name=\"off\"/><action name=\"status\"/></actions></resource-agent>";

fn cluster() -> Cluster {
    let text = service("web") + "prefer = { gamma = 100 }\nstickiness = 0\n";
    Cluster::described(THREE, &accepted(&file(THREE, &text)), PORT)
}

fn accepted(file: &str) -> String {
    file.replace("[fencing.pdu]\n", "[fencing.pdu]\naccept-lock-out-only = true\n")
}

#[test]
fn a_lock_out_causes_no_failover_until_the_file_accepts_it() {
    let text = file(THREE, &(service("web") + "prefer = { gamma = 100 }\n"));
    let mut cluster = Cluster::described(THREE, &text, PORT);
    cluster.join(&[THREE]);
    cluster.pass(Duration::from_secs(5));
    assert!(cluster.summary("alpha").risks.iter().any(|it| it.text.contains("only locks `gamma` out")));
    cluster.kill_daemon("gamma");
    cluster.join(&[&["alpha", "beta"]]);
    cluster.pass(Duration::from_secs(60));
    assert_eq!(cluster.summary("alpha").resources[0].nodes, [node("gamma")], "{}", cluster.last_events(40));
    cluster.request("alpha", ControlRequest::apply(accepted(&text), None));
    cluster.pass(Duration::from_secs(120));
    assert_eq!(cluster.summary("alpha").resources[0].nodes, [node("alpha")], "{}", cluster.last_events(40));
    let reply = cluster.ask("alpha", ControlRequest::apply(text, None));
    assert!(format!("{reply:?}").contains("accept-lock-out-only = true"), "{reply:?}");
}

#[test]
fn a_service_waits_until_its_node_is_let_in() {
    let mut cluster = cluster();
    cluster.join(&[THREE]);
    cluster.run();
    assert_eq!(cluster.place("web").as_deref(), Some("gamma"));
    let at = |text: &str| cluster.events.iter().position(|(_, event)| event.text.contains(text)).expect(text);
    assert!(at("gamma was unfenced by pdu") < at("start web on gamma"), "{}", cluster.last_events(40));
}

#[test]
fn a_restart_of_the_daemon_does_not_close_the_port() {
    let mut cluster = cluster();
    cluster.join(&[THREE]);
    cluster.pass(Duration::from_secs(5));
    let restart = |cluster: &mut Cluster, pause: Duration| {
        cluster.kill_daemon("gamma");
        cluster.ended.insert(node("gamma"));
        cluster.join(&[&["alpha", "beta"]]);
        cluster.pass(pause);
        cluster.events.clear();
        cluster.rejoin("gamma");
        cluster.pass(Duration::from_secs(30));
        cluster.logged("alpha", EventKind::Ordered).iter().filter(|text| text.starts_with("stop web")).count()
    };
    assert_eq!(restart(&mut cluster, Duration::from_millis(200)), 0, "{}", cluster.last_events(60));
}

#[test]
fn nobody_waits_for_a_node_whose_device_refuses() {
    let mut cluster = cluster();
    cluster.failing.insert("on gamma".to_owned());
    cluster.join(&[THREE]);
    cluster.settle();
    assert!(cluster.place("web").is_some_and(|place| place != "gamma"), "{}", cluster.last_events(40));
    let risks = cluster.summary("alpha").risks;
    let is_reported =
        |text: &str| text.contains("unfencing of gamma failed") && text.contains("the port does not open");
    assert!(risks.iter().any(|risk| is_reported(&risk.text)), "{risks:?}");
    assert!(cluster.logged("alpha", EventKind::Alert).iter().any(|text| text.contains("unfencing of gamma failed")));
    cluster.failing.clear();
    cluster.pass(Duration::from_secs(60));
    assert_eq!(cluster.place("web").as_deref(), Some("gamma"), "{}", cluster.last_events(40));
}

#[test]
fn a_node_that_has_lost_its_access_stops_its_services_before_it_gets_it_back() {
    let mut cluster = cluster();
    cluster.join(&[THREE]);
    cluster.pass(Duration::from_secs(5));
    cluster.events.clear();
    cluster.foreign_plugs.insert("gamma".to_owned());
    cluster.pass(Duration::from_secs(40));
    let at = |text: &str| cluster.events.iter().position(|(_, event)| event.text.contains(text)).expect(text);
    assert!(at("it has no key or access on pdu") < at("stop web on gamma: ok"), "{}", cluster.last_events(60));
    assert!(at("stop web on gamma: ok") < at("gamma was unfenced by pdu"), "{}", cluster.last_events(60));
}

#[test]
fn a_node_whose_service_cannot_stop_never_gets_a_lost_access_back() {
    let text = "prefer = { gamma = 100 }\noperations = [{ name = \"stop\", on-fail = \"block\" }]\n";
    let mut cluster = Cluster::described(THREE, &accepted(&file(THREE, &(service("web") + text))), PORT);
    cluster.join(&[THREE]);
    cluster.pass(Duration::from_secs(5));
    cluster.switched.clear();
    cluster.foreign_plugs.insert("gamma".to_owned());
    cluster.failing.insert("stop web".to_owned());
    cluster.pass(Duration::from_secs(120));
    assert_eq!((cluster.ordered("alpha", "stop web"), &cluster.switched[..]), (1, &[][..]));
}

#[test]
fn a_fenced_host_is_emptied_before_it_gets_its_access_back() {
    for restarts_all in [false, true] {
        let mut cluster = cluster();
        cluster.join(&[THREE]);
        cluster.pass(Duration::from_secs(5));
        // The device leaves the host running, and its daemon learns of its own fencing.
        cluster.foreign_plugs.insert("gamma".to_owned());
        cluster.is_deceived = true;
        cluster.request("beta", ControlRequest::Fence { node: node("gamma"), purpose: Default::default() });
        cluster.settle();
        cluster.kill_daemon("gamma");
        cluster.join(&[&["alpha", "beta"]]);
        cluster.pass(Duration::from_secs(5));
        cluster.events.clear();
        if restarts_all {
            ["alpha", "beta"].iter().for_each(|name| cluster.kill_daemon(name));
            cluster.boot_all();
        } else {
            cluster.rejoin("gamma");
        }
        cluster.pass(Duration::from_secs(40));
        let at = |text: &str| cluster.events.iter().position(|(_, event)| event.text.contains(text)).expect(text);
        assert!(at("stop web on gamma: ok") < at("gamma was unfenced by pdu"), "{}", cluster.last_events(80));
    }
}

#[test]
fn status_advises_a_reboot_of_a_locked_out_host_that_cannot_stop_its_service() {
    for on_fail in ["fence", "block"] {
        let text =
            format!("prefer = {{ gamma = 100 }}\noperations = [{{ name = \"stop\", on-fail = \"{on_fail}\" }}]\n");
        let mut cluster = Cluster::described(THREE, &accepted(&file(THREE, &(service("web") + &text))), PORT);
        cluster.join(&[THREE]);
        cluster.pass(Duration::from_secs(5));
        cluster.foreign_plugs.insert("gamma".to_owned());
        cluster.failing.insert("stop web on gamma".to_owned());
        cluster.is_deceived = true;
        cluster.kill_daemon("gamma");
        cluster.join(&[&["alpha", "beta"]]);
        cluster.pass(Duration::from_secs(30));
        if on_fail == "block" {
            cluster.rejoin("gamma");
            cluster.pass(Duration::from_secs(10));
        }
        let problems = api::problem::find_problems(&cluster.summary("alpha"), 0);
        let mut remedies = problems.iter().filter_map(|it| it.remedy.as_ref());
        assert!(remedies.any(|it| it.advice.to_lowercase().contains("reboot gamma")), "{on_fail}: {problems:#?}");
    }
}

#[test]
fn an_operator_cannot_give_an_access_back() {
    let mut cluster = cluster();
    cluster.join(&[THREE]);
    cluster.run();
    let refused = refusal(cluster.ask("alpha", ControlRequest::SwitchOn { node: node("gamma") }));
    assert!(refused.contains("no enabled fence device can do that"), "{refused}");
}
