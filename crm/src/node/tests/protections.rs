//! Maintenance mode and unmanaged resources as overrides, outside the cluster file.

use super::THREE;
use super::cluster::{Cluster, node, resource, service};
use api::OverrideEdit::{self, Protect, Unprotect};
use api::control::{ControlRequest, ControlResponse, Refusal};
use config::Protection::{self, Maintenance, MaintenanceMode, Unmanaged};
use std::time::Duration;

fn request(edit: fn(Vec<Protection>) -> OverrideEdit, protection: &Protection) -> ControlRequest {
    ControlRequest::Override { edit: edit(vec![protection.clone()]) }
}

#[test]
fn a_protection_outlasts_apply_and_a_restart_of_all_nodes() {
    let manage = "paceline resource manage db";
    let end = "paceline property set maintenance-mode=false";
    for (it, undo) in
        [(MaintenanceMode, end), (Unmanaged(resource("db")), manage), (Maintenance(resource("db")), manage)]
    {
        let mut cluster = Cluster::idle(THREE, &service("db"));
        assert!(cluster.change("alpha", request(Protect, &it)));
        cluster.running.clear();
        cluster.change_file("alpha", &(service("db") + "priority = 1\n"));
        cluster.pass(Duration::from_secs(15));
        assert_eq!(cluster.place("db"), None, "{it:?}");
        THREE.iter().for_each(|name| cluster.power_off(name));
        cluster.boot_all();
        cluster.pass(Duration::from_secs(15));
        assert_eq!(cluster.place("db"), None, "{it:?}");
        assert_eq!(Vec::from_iter(cluster.summary("beta").overrides.into_iter().map(|it| it.undo)), [undo]);

        let response = cluster.ask("beta", request(Unprotect, &it).into_dry_run());
        let ControlResponse::Preview(preview) = &response else { panic!("{response:?}") };
        assert!(preview.actions.iter().any(|it| it.what.starts_with("start db")), "{it:?}: {preview:?}");
        assert!(cluster.change("beta", request(Unprotect, &it)));
        cluster.rest("alpha");
        assert!(cluster.place("db").is_some(), "{it:?}\n{}", cluster.last_events(30));
    }
}

#[test]
fn a_service_that_was_moved_by_hand_is_found_when_its_protection_ends() {
    for it in [MaintenanceMode, Unmanaged(resource("db"))] {
        let mut cluster = Cluster::idle(THREE, &service("db"));
        let other = THREE.iter().find(|it| cluster.place("db").as_deref() != Some(**it)).expect("there are three");
        assert!(cluster.change("alpha", request(Protect, &it)));
        cluster.rest("alpha");
        cluster.running.clear();
        cluster.running.insert((node(other), "db".to_owned()));
        assert!(cluster.change("alpha", request(Unprotect, &it)));
        cluster.rest("alpha");
        assert_eq!(cluster.place("db").as_deref(), Some(*other), "{it:?}\n{}", cluster.last_events(30));
    }
}

#[test]
fn a_protection_follows_a_rename_and_keeps_a_deleted_service_running() {
    let mut cluster = Cluster::idle(THREE, &service("db"));
    let response = cluster.ask("alpha", request(Protect, &Unmanaged(resource("other"))));
    assert!(matches!(response, ControlResponse::Refused { kind: Refusal::NotFound, .. }), "{response:?}");
    assert!(cluster.change("alpha", request(Protect, &Unmanaged(resource("db")))));
    cluster.change_file("alpha", &service("db").replace("resources.db", "resources.data"));
    assert_eq!(cluster.summary("alpha").protections, [Unmanaged(resource("data"))]);
    cluster.change_file("alpha", "");
    cluster.pass(Duration::from_secs(15));
    assert!(cluster.place("db").is_some(), "{}", cluster.last_events(30));
    assert_eq!(cluster.summary("alpha").protections, []);
}
