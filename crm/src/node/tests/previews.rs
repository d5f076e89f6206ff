//! Tests for previews of commands and the expected downtime of services. All agents of this cluster take 5 ms.

use super::THREE;
use super::cluster::{Cluster, file, move_to, node, resource, service};
use api::control::{ControlRequest, ControlResponse, Interruption, Preview, PreviewCommand};
use std::time::Duration;

/// Requests a preview, and checks that it changes nothing.
pub(super) fn foresee(cluster: &mut Cluster, intent: PreviewCommand) -> Preview {
    let before = cluster.nodes[&node("beta")].cib().clone();
    let response = cluster.ask("beta", ControlRequest::Preview { command: intent });
    assert_eq!(*cluster.nodes[&node("beta")].cib(), before);
    let ControlResponse::Preview(preview) = response else { panic!("{response:?}") };
    preview
}

fn away(name: &str, expected_ms: u64, at_least: bool) -> Interruption {
    Interruption { resource: resource(name), expected_ms, at_least }
}

fn to_another_node(cluster: &mut Cluster, name: &str) {
    let place = cluster.place(name).expect("it runs");
    let other = THREE.iter().find(|other| **other != place).expect("there are three");
    assert!(cluster.change("beta", move_to(name, other)));
    cluster.pass(Duration::from_secs(30));
    assert_eq!(cluster.place(name).as_deref(), Some(*other));
}

#[test]
fn an_interruption_takes_as_long_as_the_last_time() {
    let mut cluster = Cluster::idle(THREE, &(service("db") + &service("web") + "after = \"db\"\n" + &service("mail")));
    let restart = || PreviewCommand::Restart(resource("web").into());
    assert_eq!(
        foresee(&mut cluster, restart()).interruptions,
        [away("web", 5, true)],
        "the duration of its stop is \
     not known yet"
    );
    to_another_node(&mut cluster, "web");
    to_another_node(&mut cluster, "db");
    assert_eq!(foresee(&mut cluster, restart()).interruptions, [away("web", 10, false)]);
    // web stops first and starts last.
    let both = foresee(&mut cluster, PreviewCommand::Restart(resource("db").into())).interruptions;
    assert_eq!(both, [away("db", 10, false), away("web", 20, false)]);
}

#[test]
fn a_clone_is_not_away_while_one_of_its_instances_restarts() {
    let mut cluster = Cluster::idle(THREE, &(service("many") + "[clones.all]\nresource = \"many\"\n"));
    let preview = foresee(&mut cluster, PreviewCommand::Leave([node("gamma")].into()));
    assert!(preview.actions.iter().any(|action| action.what == "stop many on gamma"), "{preview:?}");
    assert_eq!(preview.interruptions, []);
}

#[test]
fn fencing_a_node_and_sending_it_away_can_be_looked_at_first() {
    let mut cluster = Cluster::idle(THREE, &service("web"));
    to_another_node(&mut cluster, "web");
    let place = cluster.place("web").unwrap();
    let found = |preview: &Preview, what: &str| preview.actions.iter().any(|action| action.what.starts_with(what));
    let leave = foresee(&mut cluster, PreviewCommand::Leave([node(&place)].into()));
    assert!(found(&leave, &format!("stop web on {place}")) && found(&leave, "start web on"), "{leave:?}");
    assert_eq!(leave.interruptions, [away("web", 10, false)]);
    let fence =
        foresee(&mut cluster, PreviewCommand::Fence { node: node(&place), purpose: fencing::FencingPurpose::Fence });
    assert!(found(&fence, &format!("fence {place}")) && found(&fence, "start web on"), "{fence:?}");
    assert_eq!(
        fence.interruptions,
        [away("web", 1005, true)],
        "the token timeout, and the fencing of unknown duration"
    );
    let all = foresee(&mut cluster, PreviewCommand::Leave(THREE.iter().map(|name| node(name)).collect()));
    assert!(!found(&all, "start"), "{all:?}");

    let confirm = ControlRequest::Preview { command: PreviewCommand::ConfirmFenced(node(&place)) };
    let ControlResponse::Refused { message, .. } = cluster.ask("beta", confirm) else { panic!("it is online") };
    assert_eq!(message, format!("{place} was not confirmed as off: it is online"));
}

#[test]
fn a_fencing_names_the_services_that_stay_down_and_happens_once() {
    let job = "[jobs.backup]\nrun = 'save'\nschedule = '12:00'\nwith = 'web'\n";
    let only_gamma = service("db") + "avoid = ['alpha', 'beta']\n";
    let mut cluster = Cluster::idle(THREE, &(only_gamma + &service("web") + "prefer.gamma = 50\n" + job));
    cluster.hanging.insert("run backup".to_owned());
    cluster.ask("beta", ControlRequest::RunJob { job: "backup".parse().unwrap() });
    let fence = || PreviewCommand::Fence { node: node("gamma"), purpose: fencing::FencingPurpose::Fence };
    let preview = foresee(&mut cluster, fence());
    assert_eq!(Vec::from_iter(preview.outages.iter().map(|it| it.resource.as_str())), ["db"], "{preview:?}");
    assert_eq!((preview.actions.iter().filter(|it| it.fences.is_some()).count(), preview.jobs.len()), (1, 1));

    cluster.lose("alpha");
    cluster.rest("beta");
    let preview = foresee(&mut cluster, fence());
    assert!(preview.loses_quorum && preview.actions.len() == 1, "{preview:?}");
}

#[test]
fn one_of_two_nodes_foresees_the_failover_after_a_confirmation() {
    let tables = format!("[quorum]\ntwo-node = true\n{}prefer.alpha = 50\n", service("web"));
    let mut cluster = Cluster::idle(&["alpha", "beta"], &tables);
    cluster.fencing_fails = 1_000;
    cluster.power_off("alpha");
    cluster.join(&[&["beta"]]);
    cluster.settle();
    let preview = foresee(&mut cluster, PreviewCommand::ConfirmFenced(node("alpha")));
    assert!(preview.actions.iter().any(|it| it.what == "start web on beta"), "{preview:?}");
}

#[test]
fn a_cleanup_can_be_looked_at_first() {
    let fragile = "migration-threshold = 1\nprefer = { alpha = 50 }\n";
    let mut cluster = Cluster::idle(THREE, &(service("web") + fragile));
    let cleanup = || PreviewCommand::Cleanup { resource: Some(resource("web")), node: None };
    assert_eq!(foresee(&mut cluster, cleanup()), Preview::default(), "it has not failed");
    cluster.running.clear();
    cluster.pass(Duration::from_secs(60));
    assert_ne!(cluster.place("web").as_deref(), Some("alpha"), "it failed there");
    let preview = foresee(&mut cluster, cleanup());
    assert!(preview.actions.iter().any(|action| action.what == "start web on alpha"), "{preview:?}");
    assert_eq!(preview.interruptions, [away("web", 10, false)]);
}

#[test]
fn a_service_keeps_running_until_its_new_dependency_was_probed() {
    for (option, runs) in [("managed = false\n", true), ("", true), ("managed = false\n", false)] {
        let mut cluster = Cluster::idle(THREE, &service("app"));
        cluster.running.extend(runs.then(|| (node("alpha"), "db".to_owned())));
        let rest = service("db") + option + &service("app") + "with = \"db\"\nafter = \"db\"\n";
        let plan = cluster.ask("beta", ControlRequest::Plan { text: file(THREE, &rest) });
        assert!(matches!(&plan, ControlResponse::Plan { preview, .. } if preview.unprobed.contains("db")), "{plan:?}");
        cluster.hanging.insert("check db on alpha".to_owned());
        cluster.change_file("beta", &rest);
        // The next transition must wait too.
        cluster.set_attribute("beta", "other", Some("1"));
        cluster.hanging.clear();
        cluster.rest("beta");
        assert_eq!(cluster.ordered("beta", "stop app"), usize::from(!runs), "{}", cluster.last_events(40));
    }
}

#[test]
fn a_start_after_a_cleanup_restarts_a_dependent_that_is_not_probed_yet() {
    let rest = service("db") + &service("web") + "after = 'db'\nwith = 'db'\n[properties]\nnode-action-limit = 1\n";
    let mut cluster = Cluster::idle(THREE, &rest);
    let home = cluster.place("db").map(|it| node(&it));
    cluster.running.retain(|(_, name)| name != "db");
    cluster.change("alpha", ControlRequest::Cleanup { resource: None, node: home });
    cluster.pass(Duration::from_secs(10));
    assert_eq!(["start db", "start web"].map(|it| cluster.ordered("alpha", it)), [2, 2]);
}

#[test]
fn a_restart_lasts_as_long_as_a_fencing_fails() {
    let mut cluster =
        Cluster::idle(THREE, &(service("db") + "prefer.gamma = 50\n" + &service("web") + "prefer.alpha = 50\n"));
    cluster.fencing_fails = u32::MAX;
    cluster.lose("gamma");
    cluster.pass(Duration::from_secs(10));
    let preview = foresee(&mut cluster, PreviewCommand::Restart(resource("web").into()));
    assert_eq!(preview.avoidable_harm(), ["web stays down for an unknown time: fencing of gamma is pending"]);
    assert!(preview.interruptions.is_empty() && preview.restored.is_empty(), "{preview:?}");

    cluster.ask("beta", ControlRequest::Restart { resource: resource("web").into() });
    cluster.pass(Duration::from_secs(10));
    assert_eq!(cluster.place("web"), None);
    let preview = foresee(&mut cluster, PreviewCommand::ConfirmFenced(node("gamma")));
    assert_eq!(preview.restored, ["db", "web"].map(resource).into(), "{preview:?}");
}
