//! Resources that get another name in the cluster file: their services keep running. The agents of these tests know a
//! service only by the name with which it was started, like agents that name their state file after the resource.

use super::THREE;
use super::cluster::{Cluster, file, node, resource, service, target_role};
use api::control::{ControlRequest, ControlResponse};
use api::event::EventKind;
use api::{Attribute, AttributeTarget, OverrideEdit};
use config::TargetRole;
use std::time::Duration;

/// Returns the orders since `events` was cleared.
fn orders(cluster: &Cluster) -> Vec<String> {
    let logged = cluster.events.iter().filter(|(_, event)| event.kind == EventKind::Ordered);
    logged.map(|(_, event)| event.text.clone()).collect()
}

/// Returns the nodes on which the cluster believes that a resource runs.
fn believed(cluster: &Cluster, name: &str) -> Vec<String> {
    let cib = cluster.nodes[&node("beta")].cib();
    cib.status.nodes.active_nodes(&resource(name)).iter().map(ToString::to_string).collect()
}

const GROUP: &str = "[groups.g]\nmembers = [\"disk\", \"db\"]\n";
const CLONE: &str =
    "[resources.many]\nagent = \"ocf:test:Dummy\"\nmonitor = \"10s\"\n[clones.all]\nresource = \"many\"\n";

#[test]
fn a_renamed_resource_keeps_running() {
    let (disk, db) = (service("disk"), service("db"));
    for old in [
        disk.clone(),
        format!("{disk}{db}{GROUP}"),
        format!("{disk}{db}after = \"disk\"\nwith = \"disk\"\n"),
        format!("{CLONE}{disk}after = \"all\"\n"),
        format!("{CLONE}replicas-per-node = 2\nreplicas = 4\n{disk}"),
    ] {
        for (name, other) in [("disk", "data"), ("g", "h"), ("many", "many-more"), ("all", "every")] {
            let new = old.replace(&format!(".{name}]"), &format!(".{other}]"));
            let new = new.replace(&format!("\"{name}\""), &format!("\"{other}\""));
            if new == old {
                continue;
            }
            let mut cluster = Cluster::started(THREE, &old);
            cluster.pass(Duration::from_secs(20));
            let before = cluster.running.clone();
            cluster.events.clear();
            cluster.change_file("beta", &new);
            cluster.pass(Duration::from_secs(30));
            assert_eq!(orders(&cluster), Vec::<String>::new(), "{old}\n{new}\n{}", cluster.last_events(40));
            assert_eq!(cluster.running, before);
            let changes = cluster.events.iter().flat_map(|(_, event)| &event.services).count();
            assert_eq!(changes, 0, "no service stopped or started");
        }
    }
}

#[test]
fn agents_use_the_new_name_once_the_service_has_stopped() {
    let mut cluster = Cluster::started(THREE, &service("disk"));
    let place = cluster.place("disk").unwrap();
    cluster.change_file("beta", &service("data"));
    assert_eq!(believed(&cluster, "data"), std::slice::from_ref(&place));
    // The monitor still finds the service, and finds its end.
    cluster.running.clear();
    cluster.pass(Duration::from_secs(15));
    assert!(cluster.calls.contains_key("stop disk"), "this ends the monitor: {}", cluster.last_events(40));
    assert!(cluster.nodes.values().all(|node| node.cib().durable.service_names.is_empty()));
    assert!(cluster.place("disk").is_none() && cluster.place("data").is_some(), "{}", cluster.last_events(40));
    assert_eq!(believed(&cluster, "data").len(), 1);
    // A service that stops on purpose is called by the name of its start.
    cluster.change_file("beta", &service("disk"));
    cluster.ask("beta", target_role("disk", TargetRole::Stopped));
    cluster.run();
    assert!(cluster.calls.contains_key("stop data") && cluster.running.is_empty());
}

#[test]
fn a_node_that_missed_the_change_does_not_run_the_service_twice() {
    // Only its daemon was away, the service continued; or the daemons of all nodes were.
    for away in [&["alpha"][..], &["beta"], THREE] {
        for renames in [&["data"][..], &["data", "volume"], &["data", "disk"]] {
            let mut cluster = Cluster::started(THREE, &service("disk"));
            assert_eq!(cluster.place("disk").as_deref(), Some("alpha"));
            let rest: Vec<&str> = THREE.iter().copied().filter(|name| !away.contains(name)).collect();
            let changed = |name: &str| service(name) + "# changed\n";
            if rest.is_empty() {
                renames.iter().for_each(|name| cluster.change_file("beta", &changed(name)));
            }
            away.iter().for_each(|name| cluster.kill_daemon(name));
            cluster.ended.extend(away.iter().map(|name| node(name)));
            if !rest.is_empty() {
                cluster.join(&[&rest]);
                cluster.settle();
                for name in renames {
                    let text = file(THREE, &changed(name));
                    assert!(cluster.change("gamma", ControlRequest::apply(text, None)));
                }
            }
            away.iter().for_each(|name| cluster.boot(name));
            cluster.join(&[THREE]);
            cluster.events.clear();
            cluster.pass(Duration::from_secs(30));
            assert_eq!(cluster.running.len(), 1, "{:?}\n{}", cluster.running, cluster.last_events(60));
            assert_eq!(cluster.place("disk").as_deref(), Some("alpha"), "{}", cluster.last_events(60));
            assert_eq!(believed(&cluster, renames.last().unwrap()), ["alpha"]);
            assert!(cluster.fenced.is_empty());
        }
    }
}

#[test]
fn a_new_resource_can_have_the_former_name_of_another() {
    let other = |name: &str| service(name).replace("10s", "11s");
    let mut cluster = Cluster::started(THREE, &service("db"));
    let place = cluster.place("db").unwrap();
    cluster.change_file("beta", &service("old-db"));
    cluster.change_file("beta", &(service("old-db") + &other("db")));
    cluster.pass(Duration::from_secs(30));
    assert_eq!(cluster.place("db"), Some(place.clone()), "the renamed one continues");
    assert!(cluster.place("db-2").is_some(), "{:?}\n{}", cluster.running, cluster.last_events(40));
    assert_eq!((believed(&cluster, "old-db"), believed(&cluster, "db").len()), (vec![place], 1));
    THREE.iter().for_each(|name| cluster.kill_daemon(name));
    cluster.boot_all();
    cluster.pass(Duration::from_secs(30));
    assert_eq!(cluster.running.len(), 2, "{:?}", cluster.running);
    cluster.change_file("beta", &other("db"));
    cluster.pass(Duration::from_secs(30));
    assert!(cluster.place("db").is_none() && cluster.place("db-2").is_some(), "{:?}", cluster.running);
}

#[test]
fn an_operation_in_progress_belongs_to_the_renamed_resource() {
    for call in ["start disk", "stop disk"] {
        let mut cluster = Cluster::new(THREE, &file(THREE, &service("disk")));
        cluster.join(&[THREE]);
        if call.starts_with("stop") {
            cluster.run();
        }
        cluster.hanging.insert(call.to_owned());
        cluster.run();
        if call.starts_with("stop") {
            cluster.ask("beta", ControlRequest::Restart { resource: resource("disk").into() });
            cluster.run();
        }
        cluster.change_file("beta", &service("data"));
        cluster.run();
        cluster.hanging.clear();
        cluster.pass(Duration::from_secs(30));
        assert_eq!(cluster.running.len(), 1, "{call}: {:?}\n{}", cluster.running, cluster.last_events(40));
        assert_eq!(believed(&cluster, "data").len(), 1);
        assert!(cluster.fenced.is_empty());
    }
}

#[test]
fn a_renamed_resource_that_never_replies_has_a_deadline() {
    let mut cluster = Cluster::started(THREE, &service("disk"));
    let place = cluster.place("disk").unwrap();
    cluster.hanging.insert("stop disk".to_owned());
    cluster.ask("beta", ControlRequest::Restart { resource: resource("disk").into() });
    cluster.run();
    cluster.change_file("beta", &service("data"));
    cluster.pass_with_losses(Duration::from_secs(200));
    assert_eq!(cluster.fenced, [node(&place)]);
    cluster.join(&[&["beta", "gamma"]]);
    cluster.pass(Duration::from_secs(30));
    assert_eq!(believed(&cluster, "data").len(), 1, "{}", cluster.last_events(40));
}

#[test]
fn a_promoted_instance_stays_promoted_and_keeps_its_score() {
    let promotable = format!("{CLONE}promotable = true\n");
    let mut cluster = Cluster::started(THREE, &promotable);
    let set_score = |cluster: &mut Cluster, name: &str, score: &str| {
        let subject = AttributeTarget::Transient { node: node(name) };
        let attribute = Attribute { subject, name: "master-many".to_owned(), value: Some(score.to_owned()) };
        cluster.ask(name, ControlRequest::SetAttribute { attribute });
        cluster.pass(Duration::from_secs(30));
    };
    set_score(&mut cluster, "beta", "10");
    assert!(cluster.promoted.contains(&(node("beta"), "many".to_owned())), "{}", cluster.last_events(40));
    cluster.events.clear();
    cluster.change_file("beta", &promotable.replace("many", "many-more"));
    cluster.pass(Duration::from_secs(30));
    assert_eq!(orders(&cluster), Vec::<String>::new());
    // The agents still set their scores under the name that they know.
    set_score(&mut cluster, "gamma", "100");
    set_score(&mut cluster, "beta", "5");
    assert!(cluster.promoted.contains(&(node("gamma"), "many".to_owned())), "{}", cluster.last_events(40));
}

#[test]
fn notifications_use_the_names_that_agents_know() {
    let notified = format!("{CLONE}notify = true\n");
    let mut cluster = Cluster::started(THREE, &notified);
    cluster.change_file("beta", &notified.replace("many", "many-more"));
    let edit = OverrideEdit::Ban { resource: resource("many-more"), node: node("beta"), banned: true };
    cluster.ask("beta", ControlRequest::Override { edit });
    cluster.pass(Duration::from_secs(30));
    let call = &cluster.calls["notify many"];
    let list = |what: &str| call[&format!("OCF_RESKEY_CRM_meta_notify_{what}_resource")].as_str();
    assert_eq!((list("stop"), list("promote")), ("many:1", " "), "{call:?}");
    assert_eq!(list("active"), "many:0 many:1 many:2");
}

#[test]
fn what_operators_asked_for_applies_to_the_new_name() {
    let group = service("disk") + &service("db") + GROUP;
    let mut cluster = Cluster::started(THREE, &group);
    for edit in [
        OverrideEdit::Ban { resource: resource("disk"), node: node("alpha"), banned: true },
        OverrideEdit::TargetRole { resource: resource("g"), role: Some(TargetRole::Started) },
    ] {
        cluster.ask("beta", ControlRequest::Override { edit });
    }
    cluster.pass(Duration::from_secs(30));
    cluster.change_file("beta", &group.replace("disk", "data").replace("groups.g", "groups.h"));
    let overrides = &cluster.nodes[&node("gamma")].cib().durable.overrides;
    assert!(overrides.bans.contains_key(&resource("data")) && overrides.target_roles.contains_key(&resource("h")));
    let ControlResponse::Preview(preview) =
        cluster.ask("beta", ControlRequest::Restart { resource: resource("data").into() }.into_dry_run())
    else {
        panic!("no preview")
    };
    assert!(preview.actions.iter().any(|action| action.what.starts_with("stop data")), "{preview:?}");
}

#[test]
fn a_plan_says_that_the_service_keeps_running() {
    let mut cluster = Cluster::started(THREE, &service("disk"));
    let mut plan = |text: &str| match cluster.ask("beta", ControlRequest::Plan { text: file(THREE, text) }) {
        ControlResponse::Plan { differences, preview, .. } => (differences, preview.actions.len()),
        other => panic!("{other:?}"),
    };
    assert_eq!(plan(&service("data")), (vec!["disk is now called data; it keeps running".to_owned()], 0));
    assert_eq!(plan(&(service("data") + "target-role = 'stopped'")).0[0], "disk is now called data");
    let (differences, actions) = plan(&service("data").replacen("\"up\"", "\"up -n\"", 1));
    assert_eq!(differences, ["resource data: added", "resource disk: removed"]);
    assert!(actions > 0);
}

#[test]
fn a_live_migration_keeps_the_name_that_agents_know() {
    let machine = "[resources.vm]\nagent = \"ocf:test:Machine\"\nallow-migrate = true\nmonitor = \"2s\"\n";
    let mut cluster = Cluster::started(THREE, machine);
    cluster.pass(Duration::from_secs(20));
    let here = cluster.place("vm").expect("it runs");
    cluster.change_file("beta", &machine.replace("vm", "guest"));
    cluster.pass(Duration::from_secs(5));
    let to = THREE.iter().find(|name| **name != here).expect("there are three nodes");
    let edit = OverrideEdit::MoveOnce { resource: resource("guest"), to: node(to) };
    cluster.change("beta", ControlRequest::Override { edit });
    cluster.pass(Duration::from_secs(30));
    assert_eq!(cluster.running, [(node(to), "vm".to_owned())].into(), "{}", cluster.last_events(40));
}
