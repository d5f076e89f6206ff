//! Tests for previews of commands and the expected downtime of services. All agents of this cluster take 5 ms.

use super::THREE;
use super::cluster::{Cluster, file, move_to, node, node_mode, resource, service, target_role};
use api::control::{ControlRequest, ControlResponse, Interruption, Preview};
use config::TargetRole;
use std::time::Duration;

/// Requests a preview, and checks that it changes nothing.
pub(super) fn foresee(cluster: &mut Cluster, request: ControlRequest) -> Preview {
    let before = cluster.nodes[&node("beta")].cib().clone();
    let response = cluster.ask("beta", request.into_dry_run());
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
    let restart = || ControlRequest::Restart { resource: resource("web").into() };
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
    let both = foresee(&mut cluster, ControlRequest::Restart { resource: resource("db").into() }).interruptions;
    assert_eq!(both, [away("db", 10, false), away("web", 20, false)]);
}

#[test]
fn a_clone_is_not_away_while_one_of_its_instances_restarts() {
    let mut cluster = Cluster::idle(THREE, &(service("many") + "[clones.all]\nresource = \"many\"\n"));
    let preview = foresee(&mut cluster, ControlRequest::Leave { nodes: [node("gamma")].into(), hold: false });
    assert!(preview.actions.iter().any(|action| action.what == "stop many on gamma"), "{preview:?}");
    assert_eq!(preview.interruptions, []);
}

#[test]
fn fencing_a_node_and_sending_it_away_can_be_looked_at_first() {
    let mut cluster = Cluster::idle(THREE, &service("web"));
    to_another_node(&mut cluster, "web");
    let place = cluster.place("web").unwrap();
    let found = |preview: &Preview, what: &str| preview.actions.iter().any(|action| action.what.starts_with(what));
    let leave = foresee(&mut cluster, ControlRequest::Leave { nodes: [node(&place)].into(), hold: false });
    assert!(found(&leave, &format!("stop web on {place}")) && found(&leave, "start web on"), "{leave:?}");
    assert_eq!(leave.interruptions, [away("web", 10, false)]);
    let fence =
        foresee(&mut cluster, ControlRequest::Fence { node: node(&place), purpose: fencing::FencingPurpose::Fence });
    assert!(found(&fence, &format!("fence {place}")) && found(&fence, "start web on"), "{fence:?}");
    assert_eq!(
        fence.interruptions,
        [away("web", 1005, true)],
        "the token timeout, and the fencing of unknown duration"
    );
    let all = foresee(
        &mut cluster,
        ControlRequest::Leave { nodes: THREE.iter().map(|name| node(name)).collect(), hold: false },
    );
    assert!(!found(&all, "start"), "{all:?}");

    let confirm = ControlRequest::ConfirmFenced { node: node(&place) }.into_dry_run();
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
    let fence = || ControlRequest::Fence { node: node("gamma"), purpose: fencing::FencingPurpose::Fence };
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
    let preview = foresee(&mut cluster, ControlRequest::ConfirmFenced { node: node("alpha") });
    assert!(preview.actions.iter().any(|it| it.what == "start web on beta"), "{preview:?}");
}

#[test]
fn a_cleanup_can_be_looked_at_first() {
    let fragile = "migration-threshold = 1\nprefer = { alpha = 50 }\n";
    let mut cluster = Cluster::idle(THREE, &(service("web") + fragile));
    let cleanup = || ControlRequest::Cleanup { resource: Some(resource("web")), node: None };
    let Preview { actions, .. } = foresee(&mut cluster, cleanup());
    assert!(actions.iter().flat_map(|it| &it.call).all(|it| it.operation == "monitor"), "not failed: {actions:?}");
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
    let preview = foresee(&mut cluster, ControlRequest::Restart { resource: resource("web").into() });
    assert_eq!(preview.avoidable_harm(), ["web stays down for an unknown time: fencing of gamma is pending"]);
    assert!(preview.interruptions.is_empty() && preview.restored.is_empty(), "{preview:?}");

    cluster.ask("beta", ControlRequest::Restart { resource: resource("web").into() });
    cluster.pass(Duration::from_secs(10));
    assert_eq!(cluster.place("web"), None);
    let preview = foresee(&mut cluster, ControlRequest::ConfirmFenced { node: node("gamma") });
    assert_eq!(preview.restored, ["db", "web"].map(resource).into(), "{preview:?}");
}

fn interrupted(preview: &Preview) -> Vec<&str> {
    preview.actions.iter().filter(|it| it.interrupts.is_some()).map(|it| it.what.as_str()).collect()
}

/// Checks that neither a new property nor the start of another service gets the blame for any harm.
#[track_caller]
fn assert_blameless(cluster: &mut Cluster) {
    let text = cluster.nodes[&node("beta")].cib().durable.text.clone() + "[properties]\nbatch-limit = 30\n";
    let ControlResponse::Plan { preview, .. } = cluster.ask("beta", ControlRequest::Plan { text }) else { panic!() };
    for it in [preview, foresee(cluster, target_role("mail", TargetRole::Started))] {
        let is_harmless = interrupted(&it).is_empty() && it.outages.is_empty() && it.interruptions.is_empty();
        assert!(is_harmless && it.jobs.is_empty(), "{it:#?}");
        assert!(it.actions.iter().all(|it| it.anyway || it.fences.is_none()), "{it:#?}");
    }
}

#[test]
fn a_command_is_not_blamed_for_the_one_before_it() {
    let job = "[jobs.backup]\nrun = 'save'\nschedule = '12:00'\nwith = 'db'\n";
    let web = service("web") + "after = 'db'\nwith = 'db'\n";
    let rest = service("db") + "prefer.alpha = 50\n" + &web + &service("mail") + "target-role = 'stopped'\n" + job;
    let commands = [
        move_to("db", "beta"),
        ControlRequest::Restart { resource: resource("db").into() },
        target_role("db", TargetRole::Stopped),
        node_mode("alpha", Some(config::NodeMode::Standby)),
    ];
    for command in commands {
        for slow in ["stop web", "stop db", "run backup"] {
            for has_lost_node in [false, true] {
                let mut cluster = Cluster::idle(THREE, &rest);
                cluster.hanging.insert(slow.to_owned());
                cluster.ask("beta", ControlRequest::RunJob { job: "backup".parse().unwrap() });
                if has_lost_node {
                    cluster.fencing_fails = u32::MAX;
                    cluster.lose("gamma");
                    cluster.pass(Duration::from_secs(5));
                }
                cluster.ask("beta", command.clone());
                assert_blameless(&mut cluster);
            }
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_command_is_not_blamed_for_a_roll_out() {
    let rest = |release: u32| {
        let many = format!("[resources.many]\nagent = 'ocf:test:Dummy'\nmonitor = '2s'\nparams.ip = {release}\n");
        let mail = service("mail") + "target-role = 'stopped'\n";
        many + "[clones.all]\nresource = 'many'\n" + &service("vip") + "with = 'all'\nprefer.gamma = 50\n" + &mail
    };
    for slow in ["stop many", "start many", "stop vip"] {
        let mut cluster = Cluster::idle(THREE, &rest(1));
        cluster.hanging.insert(slow.to_owned());
        cluster.change_file("beta", &rest(2));
        for _ in 0..2 {
            assert_blameless(&mut cluster);
            cluster.pass(Duration::from_secs(12));
        }
    }
}

#[test]
fn a_command_is_blamed_for_what_it_adds_to_the_one_before_it() {
    let rest = service("db") + "prefer.alpha = 50\navoid = ['gamma']\n" + &service("web") + "prefer.beta = 50\n";
    let mut cluster = Cluster::idle(THREE, &rest);
    cluster.hanging.insert("stop db".to_owned());
    cluster.ask("beta", node_mode("alpha", Some(config::NodeMode::Standby)));
    let preview = foresee(&mut cluster, node_mode("beta", Some(config::NodeMode::Standby)));
    assert_eq!(interrupted(&preview), ["stop web on beta"]);
    assert_eq!(Vec::from_iter(preview.outages.iter().map(|it| it.resource.as_str())), ["db"], "it does not return");
}

#[test]
fn a_probe_finds_again_that_a_node_lacks_the_software() {
    let rest = "[resources.web]\nagent = 'ocf:test:Dummy'\nmonitor = '2s'\nprefer.alpha = 50\n";
    let mut cluster = Cluster::idle(THREE, "");
    cluster.answers.insert("check web on alpha".to_owned(), resource_agents::Outcome::NotInstalled.code());
    cluster.change_file("beta", rest);
    cluster.rest("beta");
    let preview = foresee(&mut cluster, ControlRequest::Cleanup { resource: None, node: None });
    assert!(!preview.actions.is_empty() && interrupted(&preview).is_empty(), "{preview:#?}");
}

#[test]
fn a_new_plan_keeps_the_previewed_node_among_equal_ones() {
    let mut cluster = Cluster::idle(THREE, &format!("{}{}", service("slow"), service("quick")));
    for (name, to) in [("slow", "gamma"), ("quick", "gamma")] {
        cluster.ask("alpha", move_to(name, to));
        cluster.settle();
    }
    let resources = format!("{}{}prefer = {{ alpha = 1 }}\n", service("slow"), service("quick"));
    cluster.ask("alpha", super::cluster::apply(&file(THREE, &resources)));
    cluster.settle();
    cluster.hanging.insert("stop slow on gamma".to_owned());
    cluster.ask("alpha", node_mode("gamma", Some(config::NodeMode::Standby)));
    cluster.settle();
    assert_eq!(cluster.place("quick").as_deref(), Some("alpha"), "{}", cluster.last_events(40));
    // Now beta has fewer resources than alpha, which the first plan has chosen by its name.
    cluster.ask("alpha", target_role("quick", TargetRole::Started));
    cluster.settle();
    cluster.hanging.clear();
    cluster.settle();
    assert_eq!(cluster.place("slow").as_deref(), Some("alpha"), "{}", cluster.last_events(40));
}
