//! Guests: the remote node `inner`, which the resource `machine` runs.

use super::THREE;
use super::cluster::{Cluster, file, node, service, target_role};
use api::control::{ControlRequest, ControlResponse};
use api::event::EventKind;
use config::TargetRole;
use std::time::Duration;

/// Name of the resource that runs the guest.
pub(super) const GUEST_RESOURCE: &str = "machine";

const GUEST: &str = "inner";

const SETTLING: Duration = Duration::from_secs(30);

impl Cluster {
    /// Boots the guest or switches it off, if `name` is its resource and has started or stopped.
    pub(super) fn follow_guest_resource(&mut self, name: &str) {
        let runs = self.running.iter().any(|(_, service)| service == GUEST_RESOURCE);
        if name == GUEST_RESOURCE && runs != self.remote.is_guest_on {
            self.remote.is_guest_on = runs;
            if runs { self.boot_remote(GUEST) } else { self.power_off(GUEST) }
        }
    }
}

/// Returns a cluster in which `beta` runs the guest, and the guest runs `web`.
fn with_guest(machine: &str) -> Cluster {
    let guest =
        "[nodes.inner]\naddresses = [\"10.0.0.9\"]\nrole = \"remote\"\nall-resources = true\nguest-of = \"machine\"\n";
    let text = format!("{guest}{machine}prefer = {{ beta = 100 }}\n{}prefer = {{ inner = 100 }}\n", service("web"));
    let mut cluster = Cluster::new(THREE, &file(THREE, &text));
    cluster.join(&[THREE]);
    cluster.pass(Duration::from_secs(5));
    expect_places(&cluster, "beta", GUEST);
    assert!(cluster.logged("alpha", EventKind::FencingRequested).is_empty(), "{}", cluster.last_events(60));
    cluster.calls.clear();
    cluster.events.clear();
    cluster
}

#[track_caller]
fn expect_places(cluster: &Cluster, machine: &str, web: &str) {
    let places = [GUEST_RESOURCE, "web"].map(|name| cluster.place(name).unwrap_or_default());
    assert_eq!(places, [machine, web], "{}", cluster.last_events(120));
}

/// Returns the starts and stops that have succeeded, in order.
fn changes(cluster: &Cluster) -> Vec<String> {
    let results = cluster.logged("alpha", EventKind::Result);
    let changes = results.iter().filter(|text| text.starts_with("st")).filter_map(|text| text.split_once(": ok"));
    changes.map(|(change, _)| change.to_owned()).collect()
}

#[test]
fn services_leave_a_guest_before_its_resource_stops() {
    let mut cluster = with_guest(&service(GUEST_RESOURCE));
    let response = cluster.ask("alpha", target_role(GUEST_RESOURCE, TargetRole::Stopped).into_dry_run());
    let ControlResponse::Preview(preview) = response else { panic!("{response:?}") };
    let stops = preview.actions.iter().filter(|it| it.interrupts.is_some()).map(|it| it.what.as_str());
    assert_eq!(Vec::from_iter(stops), ["stop web on inner", "stop machine on beta"]);
    cluster.ask("alpha", target_role(GUEST_RESOURCE, TargetRole::Stopped));
    cluster.pass(SETTLING);
    expect_places(&cluster, "", "alpha");
    assert_eq!(changes(&cluster)[0], "stop web on inner", "{}", cluster.last_events(60));
    assert!(cluster.logged("alpha", EventKind::FencingRequested).is_empty(), "{}", cluster.last_events(60));
}

#[test]
fn a_guest_that_does_not_respond_is_restarted_by_its_resource() {
    let mut cluster = with_guest(&service(GUEST_RESOURCE));
    cluster.kill_remote(GUEST, true);
    cluster.pass(SETTLING);
    expect_places(&cluster, "beta", GUEST);
    assert_eq!(changes(&cluster)[0], "stop machine on beta", "{}", cluster.last_events(60));
    assert!(cluster.fenced.is_empty());
}

#[test]
fn an_operator_fences_a_guest() {
    let mut cluster = with_guest(&service(GUEST_RESOURCE));
    let response = cluster.ask("gamma", ControlRequest::Fence { node: node(GUEST), purpose: Default::default() });
    assert!(!matches!(response, ControlResponse::Refused { .. }), "{response:?}");
    cluster.pass(SETTLING);
    expect_places(&cluster, "beta", GUEST);
    assert!(cluster.calls.contains_key("stop machine") && cluster.fenced.is_empty());
}

#[test]
fn the_services_of_a_guest_wait_until_its_host_is_fenced() {
    let mut cluster = with_guest(&service(GUEST_RESOURCE));
    cluster.fencing_fails = 1_000;
    cluster.kill_daemon("beta");
    cluster.kill_remote(GUEST, true);
    cluster.join(&[&["alpha", "gamma"]]);
    cluster.pass(Duration::from_secs(5));
    expect_places(&cluster, "beta", GUEST);
    assert!(!cluster.nodes[&node("alpha")].cib().status.nodes.is_off(&node(GUEST)), "{}", cluster.last_events(40));
    cluster.fencing_fails = 0;
    cluster.pass(2 * SETTLING);
    assert_eq!(cluster.fenced, [node("beta")]);
    assert_eq!(cluster.place("web").as_deref(), Some(GUEST), "{}", cluster.last_events(80));
    assert!(cluster.calls.contains_key("start web"));
}

#[test]
fn the_host_is_fenced_if_the_resource_of_a_lost_guest_does_not_stop() {
    let mut cluster = with_guest(&service(GUEST_RESOURCE));
    cluster.failing.insert("stop machine on beta".to_owned());
    cluster.kill_remote(GUEST, true);
    cluster.pass(Duration::from_secs(1));
    assert_eq!(cluster.fenced, [node("beta")], "{}", cluster.last_events(80));
    cluster.join(&[&["alpha", "gamma"]]);
    cluster.pass(SETTLING);
    assert_eq!(cluster.place("web").as_deref(), Some(GUEST), "{}", cluster.last_events(80));
}

#[test]
fn a_live_migration_of_the_guest_interrupts_no_service() {
    let mut cluster = with_guest("[resources.machine]\nagent = \"ocf:test:Machine\"\nallow-migrate = true\n");
    let text = cluster.disks[&node("alpha")].text.replace("beta = 100", "gamma = 1000");
    cluster.ask("alpha", ControlRequest::apply(text, None));
    cluster.pass(SETTLING);
    assert!(cluster.calls.contains_key("migrate_from machine"), "{}", cluster.last_events(80));
    assert!(!cluster.calls.contains_key("stop web") && !cluster.calls.contains_key("start web"));
    assert_eq!(cluster.place("web").as_deref(), Some(GUEST));
}

#[test]
fn a_guest_that_was_moved_by_hand_keeps_its_services() {
    let mut cluster = with_guest(&service(GUEST_RESOURCE));
    let text = cluster.disks[&node("alpha")].text.replace("prefer = { beta", "managed = false\nprefer = { beta");
    cluster.ask("alpha", ControlRequest::apply(text, None));
    cluster.running.remove(&(node("beta"), GUEST_RESOURCE.to_owned()));
    cluster.running.insert((node("gamma"), GUEST_RESOURCE.to_owned()));
    cluster.pass(SETTLING);
    expect_places(&cluster, "gamma", GUEST);
}

#[test]
fn a_running_guest_keeps_its_resource() {
    let mut cluster = with_guest(&service(GUEST_RESOURCE));
    let text = cluster.disks[&node("alpha")].text.clone();
    let other = text.replace("guest-of = \"machine", "guest-of = \"other") + &service("other");
    let renamed = text.replace("guest-of = \"machine", "guest-of = \"vm").replace("resources.machine", "resources.vm");
    let no_guest = text.replace("guest-of = \"machine\"\n", "");
    for (text, is_allowed) in [(other, false), (renamed, true), (no_guest, true), (text, false)] {
        let answer = cluster.ask("alpha", ControlRequest::apply(text, None));
        assert_eq!(matches!(answer, ControlResponse::Done { .. }), is_allowed, "{answer:?}");
        cluster.pass(SETTLING);
        assert_eq!(changes(&cluster), [""; 0]);
    }
}

#[test]
fn a_remote_node_that_became_a_guest_can_be_fenced() {
    let mut cluster = with_guest(&service(GUEST_RESOURCE));
    let as_guest = cluster.disks[&node("alpha")].text.clone();
    let stopped = as_guest.replace("prefer = { beta", "target-role = \"stopped\"\nprefer = { beta");
    for text in [stopped.clone(), stopped.replace("guest-of = \"machine\"\n", ""), as_guest] {
        cluster.ask("alpha", ControlRequest::apply(text, None));
        cluster.pass(SETTLING);
    }
    cluster.calls.clear();
    cluster.kill_remote(GUEST, true);
    cluster.pass(SETTLING);
    expect_places(&cluster, "beta", GUEST);
    assert!(cluster.calls.contains_key("start web"), "{}", cluster.last_events(60));
}
