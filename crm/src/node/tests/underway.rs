//! Tests for plans that are made while an order is in progress: related actions wait for its result.

use super::THREE;
use super::cluster::{Cluster, file, move_to, node, resource, service};
use api::OverrideEdit;
use api::control::{ControlRequest, ControlResponse};
use api::event::EventKind;
use config::{NodeMode, TargetRole};
use std::time::Duration;

const MACHINE: &str = "[resources.vm]\nagent = \"ocf:test:Machine\"\nallow-migrate = true\nmonitor = \"2s\"\n";

fn edit(cluster: &mut Cluster, name: &str, edit: OverrideEdit) {
    cluster.change(name, ControlRequest::Override { edit });
}

fn enable(cluster: &mut Cluster, name: &str, role: TargetRole) {
    edit(cluster, "alpha", OverrideEdit::TargetRole { resource: resource(name), role: Some(role) });
}

fn send(cluster: &mut Cluster, from: &str, to: Option<&str>) {
    edit(cluster, from, OverrideEdit::Move { resource: resource("vm"), to: to.map(node) });
}

#[test]
fn a_database_does_not_start_while_its_disk_is_being_stopped() {
    let group = service("disk") + &service("db") + "[groups.data]\nmembers = [\"disk\", \"db\"]\n";
    let mut cluster = Cluster::started(THREE, &group);
    cluster.rest("alpha");
    cluster.hanging.insert("stop disk".to_owned());
    enable(&mut cluster, "data", TargetRole::Stopped);
    cluster.run();
    assert!(cluster.place("disk").is_some() && cluster.place("db").is_none());
    enable(&mut cluster, "data", TargetRole::Started);
    cluster.run();
    assert_eq!(cluster.place("db"), None, "its disk is being stopped");
    cluster.hanging.clear();
    cluster.rest("alpha");
    assert!(cluster.place("db").is_some() && cluster.place("db") == cluster.place("disk"));
}

#[test]
fn a_file_system_does_not_start_before_its_device_is_promoted() {
    let file = "[resources.many]\nagent = \"ocf:test:Device\"\n\
                [clones.devices]\nresource = \"many\"\npromotable = true\n"
        .to_owned()
        + &service("files")
        + "[[colocation]]\ndependent = \"files\"\nprimary = \"devices\"\nprimary-role = \"promoted\"\n\
           [[order]]\nfirst = \"devices\"\nfirst-action = \"promote\"\nthen = \"files\"\nthen-action = \"start\"\n";
    let mut cluster = Cluster::started(THREE, &file);
    cluster.rest("alpha");
    cluster.hanging.insert("promote many".to_owned());
    cluster.set_attribute("beta", "master-many", Some("10"));
    cluster.run();
    cluster.set_attribute("gamma", "weather", Some("fine"));
    cluster.run();
    assert!(cluster.promoted.is_empty());
    assert_eq!(cluster.place("files"), None, "its device is not promoted yet");
    cluster.hanging.clear();
    cluster.rest("alpha");
    assert_eq!(cluster.place("files").as_deref(), Some("beta"));
}

#[test]
fn nothing_is_promoted_before_a_node_that_came_back_has_said_what_runs_there() {
    let file = "[resources.many]\nagent = \"ocf:test:Device\"\n\
                [clones.devices]\nresource = \"many\"\npromotable = true\n";
    let mut cluster = Cluster::started(THREE, file);
    edit(&mut cluster, "alpha", OverrideEdit::Node { node: node("gamma"), mode: Some(NodeMode::Standby) });
    enable(&mut cluster, "devices", TargetRole::Stopped);
    cluster.request("gamma", ControlRequest::Shutdown);
    cluster.run();
    cluster.join(&[&["alpha", "beta"]]);
    cluster.rest("alpha");
    cluster.hanging.insert("start many".to_owned());
    enable(&mut cluster, "devices", TargetRole::Started);
    cluster.set_attribute("beta", "master-many", Some("10"));
    cluster.rejoin("gamma");
    cluster.hanging.insert("check many".to_owned());
    cluster.run();
    cluster.hanging.remove("start many");
    cluster.run();
    assert!(cluster.promoted.is_empty(), "it may have been started and promoted on gamma at boot");
    cluster.hanging.clear();
    cluster.rest("alpha");
    assert_eq!(cluster.promoted, [(node("beta"), "many".to_owned())].into());
}

#[test]
fn what_follows_a_machine_waits_until_it_has_arrived() {
    let file = MACHINE.to_owned() + &service("backup") + "with = \"vm\"\n";
    let mut cluster = Cluster::started(THREE, &file);
    cluster.rest("alpha");
    enable(&mut cluster, "backup", TargetRole::Stopped);
    cluster.rest("alpha");
    let here = cluster.place("vm").unwrap();
    let there = THREE.iter().find(|name| **name != here).unwrap();
    cluster.hanging.insert("migrate_to vm".to_owned());
    send(&mut cluster, "alpha", Some(there));
    cluster.run();
    send(&mut cluster, "alpha", None);
    enable(&mut cluster, "backup", TargetRole::Started);
    cluster.run();
    assert_eq!(cluster.place("backup"), None, "the final node of the machine is not known yet");
    cluster.hanging.clear();
    cluster.rest("alpha");
    assert!(cluster.place("backup").is_some() && cluster.place("backup") == cluster.place("vm"));
}

/// Starts a live migration whose `migrate_to` does not finish. Returns the cluster, the source and the target.
fn on_its_way() -> (Cluster, String, &'static str) {
    on_its_way_with("")
}

fn on_its_way_with(others: &str) -> (Cluster, String, &'static str) {
    let mut cluster = Cluster::started(THREE, &(MACHINE.to_owned() + others));
    cluster.rest("alpha");
    let here = cluster.place("vm").unwrap();
    let there = THREE.iter().find(|name| **name != here).unwrap();
    cluster.hanging.insert("migrate_to vm".to_owned());
    send(&mut cluster, &here, Some(there));
    cluster.run();
    (cluster, here, there)
}

#[test]
fn a_node_leaves_when_the_machine_that_it_sent_has_arrived() {
    let (mut cluster, here, there) = on_its_way();
    cluster.request(&here, ControlRequest::Shutdown);
    cluster.run();
    cluster.hanging.clear();
    cluster.hanging.insert("migrate_from vm".to_owned());
    cluster.run();
    assert!(cluster.stops.is_empty(), "{} left while the machine was on its way", here);
    cluster.hanging.clear();
    cluster.pass(Duration::from_secs(5));
    assert!(cluster.stops.contains_key(&node(&here)));
    assert!(cluster.calls.contains_key("stop vm"), "with some agents, only the stop ends it on the source");
    let others: Vec<&str> = THREE.iter().copied().filter(|name| *name != here).collect();
    cluster.join(&[&others]);
    cluster.rest(there);
    assert_eq!(cluster.place("vm").as_deref(), Some(there));
    assert!(cluster.fenced.is_empty());
}

#[test]
fn a_stop_that_began_before_the_machine_arrived_proves_nothing() {
    for target_is_back in [true, false] {
        let (mut cluster, here, there) = on_its_way();
        cluster.hanging.extend(["stop vm", "fence"].map(str::to_owned));
        // Without quorum, the target stops what may have arrived.
        let others: Vec<&str> = THREE.iter().copied().filter(|name| *name != there).collect();
        cluster.join(&[&others, &[there]]);
        cluster.run();
        if target_is_back {
            cluster.join(&[THREE]);
            cluster.run();
        }
        cluster.hanging.remove("migrate_to vm");
        cluster.run();
        if !target_is_back {
            cluster.join(&[THREE]);
            cluster.run();
        }
        cluster.events.clear();
        cluster.hanging.clear();
        cluster.run();
        let results = cluster.logged(&here, EventKind::Result);
        let calls = results.iter().filter_map(|text| Some(text.split_once(&format!(" vm on {there}"))?.0));
        assert_eq!(calls.take(2).collect::<Vec<_>>(), ["stop", "probe"], "{}", cluster.last_events(60));
    }
}

#[test]
fn a_machine_from_a_node_that_no_member_has_seen_is_found() {
    for source_returns in [false, true] {
        let (mut cluster, here, there) = on_its_way();
        let others: Vec<&str> = THREE.iter().copied().filter(|name| *name != here).collect();
        send(&mut cluster, there, Some(others[1]));
        THREE.iter().for_each(|name| cluster.kill_daemon(name));
        others.iter().for_each(|name| cluster.boot(name));
        cluster.join(&[&others]);
        cluster.pass(Duration::from_secs(5));
        // The agent has outlived its daemon, and the probes were too early.
        assert!(cluster.running.remove(&(node(&here), "vm".to_owned())));
        cluster.running.insert((node(there), "vm".to_owned()));
        cluster.hanging.clear();
        if source_returns {
            cluster.rejoin(&here);
        }
        cluster.rest(there);
        assert_eq!(cluster.running, [(node(others[1]), "vm".to_owned())].into());
    }
}

#[test]
fn the_target_of_a_migration_stops_the_machine_with_its_present_parameters() {
    let mut cluster = Cluster::idle(THREE, &format!("{MACHINE}params.file = 1\n"));
    cluster.change_file("alpha", &format!("{MACHINE}params.file = 2\n"));
    cluster.hanging.insert("migrate_to vm".to_owned());
    ["beta", "gamma"].into_iter().for_each(|target| send(&mut cluster, "alpha", Some(target)));
    cluster.hanging.clear();
    cluster.rest("alpha");
    assert_eq!(cluster.running, [(node("gamma"), "vm--Machine2".to_owned())].into());
}

#[test]
#[ignore = "slow"]
fn an_order_to_migrate_does_not_outlive_its_cluster_file() {
    for steps in 0..12 {
        let mut cluster = Cluster::idle(THREE, &format!("{MACHINE}params.file = 1\n"));
        cluster.request("beta", ControlRequest::apply(file(THREE, &format!("{MACHINE}params.file = 2\n")), None));
        (0..steps).for_each(|_| _ = cluster.deliver());
        cluster.request("beta", move_to("vm", "gamma"));
        cluster.rest("alpha");
        assert_eq!(cluster.place("vm").as_deref(), Some("gamma"));
    }
}

#[test]
fn the_restart_of_a_machine_on_its_way_is_refused() {
    let (mut cluster, here, _) = on_its_way();
    let answer = cluster.ask(&here, ControlRequest::Restart { resource: resource("vm").into() });
    assert!(matches!(answer, ControlResponse::Refused { .. }), "{answer:?}");
}

#[test]
fn a_restart_that_overtakes_the_order_to_migrate_takes_place() {
    let mut cluster = Cluster::started(THREE, MACHINE);
    cluster.rest("alpha");
    cluster.request("beta", move_to("vm", "gamma"));
    cluster.request("beta", ControlRequest::Restart { resource: resource("vm").into() });
    cluster.rest("alpha");
    let orders = cluster.logged("alpha", EventKind::Ordered);
    assert!(orders.iter().any(|text| text == "start vm on gamma"), "{orders:?}");
}

#[test]
fn a_target_that_was_fenced_during_the_migration_is_fenced_again() {
    let (mut cluster, here, there) = on_its_way();
    cluster.lose(there);
    cluster.pass(Duration::from_secs(5));
    assert_eq!(cluster.fenced.len(), 1);
    cluster.hanging.clear();
    cluster.pass(Duration::from_secs(25));
    cluster.rest(&here);
    assert_eq!(cluster.fenced.len(), 2, "{}", cluster.last_events(30));
}

#[test]
fn a_fencing_that_began_before_the_end_of_the_migration_is_repeated() {
    let (mut cluster, here, there) = on_its_way();
    cluster.hanging.insert("fence".to_owned());
    cluster.lose(there);
    cluster.run();
    cluster.hanging.remove("migrate_to vm");
    cluster.run();
    assert!(cluster.fenced.is_empty());
    cluster.hanging.clear();
    cluster.rest(&here);
    assert_eq!(cluster.fenced.len(), 2, "{}", cluster.last_events(30));
}

#[test]
fn a_fenced_target_is_fenced_again_if_the_source_never_reports() {
    let (mut cluster, here, there) = on_its_way();
    let others: Vec<&str> = THREE.iter().copied().filter(|name| *name != there).collect();
    cluster.power_off(there);
    cluster.join(&[&others]);
    cluster.run();
    assert_eq!(cluster.fenced.len(), 1);
    cluster.power_off(&here);
    cluster.hanging.clear();
    cluster.boot(&here);
    cluster.join(&[&others]);
    cluster.rest(&here);
    assert_eq!(cluster.fenced.len(), 2, "{}", cluster.last_events(30));
}

#[test]
fn a_machine_whose_sender_is_lost_is_looked_for_where_it_was_sent() {
    for answered in [false, true] {
        let (mut cluster, here, there) = on_its_way();
        cluster.hanging.clear();
        while !cluster.running.contains(&(node(there), "vm".to_owned())) {
            assert!(cluster.deliver() || cluster.work_any(&mut fastrand::Rng::with_seed(1)));
        }
        while answered && cluster.deliver() {}
        cluster.lose(&here);
        cluster.rest(there);
        assert!(cluster.place("vm").is_some(), "once, after {here} was fenced");
    }
}

/// Loses the target of a live migration when the virtual machine has just arrived there, and fencing fails.
fn arrived_on_a_lost_node() -> (Cluster, String, &'static str) {
    let (mut cluster, here, there) = on_its_way();
    cluster.fencing_fails = u32::MAX;
    cluster.hanging.clear();
    while !cluster.running.contains(&(node(there), "vm".to_owned())) {
        assert!(cluster.deliver() || cluster.work_any(&mut fastrand::Rng::with_seed(1)));
    }
    let others: Vec<&str> = THREE.iter().copied().filter(|name| *name != there).collect();
    cluster.join(&[&others]);
    cluster.run();
    (cluster, here, there)
}

#[test]
fn a_machine_that_was_sent_to_a_lost_node_is_looked_for_when_that_is_back() {
    let (mut cluster, here, there) = arrived_on_a_lost_node();
    assert_eq!(
        cluster.place("vm").as_deref(),
        Some(there),
        "{here} has finished migrate_to, and {there} has not \
     reported it"
    );
    send(&mut cluster, &here, None);
    cluster.join(&[THREE]);
    cluster.rest("alpha");
    assert!(cluster.place("vm").is_some(), "once");
}

#[test]
fn a_machine_that_was_sent_to_a_lost_node_is_looked_for_there_although_its_sender_has_started_again() {
    let (mut cluster, here, there) = arrived_on_a_lost_node();
    let others: Vec<&str> = THREE.iter().copied().filter(|name| *name != there).collect();
    cluster.kill_daemon(&here);
    cluster.boot(&here);
    cluster.join(&[&others]);
    cluster.run();
    assert_eq!(cluster.place("vm").as_deref(), Some(there), "{there} is not off");
    send(&mut cluster, &here, None);
    cluster.join(&[THREE]);
    cluster.rest("alpha");
    assert!(cluster.place("vm").is_some(), "once");
}

#[test]
fn a_machine_that_arrives_after_the_last_word_of_its_target_is_looked_for_there() {
    for is_source_alone in [true, false] {
        let (mut cluster, here, there) = on_its_way();
        cluster.fencing_fails = u32::MAX;
        let alone = if is_source_alone { here.as_str() } else { there };
        let others: Vec<&str> = THREE.iter().copied().filter(|name| *name != alone).collect();
        cluster.join(&[&others, &[alone]]);
        cluster.run();
        assert_eq!(cluster.place("vm").as_deref(), Some(here.as_str()), "{there} had nothing to stop");
        // The partition of the target continues to count its calls.
        for _ in 0..5 {
            cluster.ask(there, ControlRequest::Cleanup { resource: None, node: None });
            cluster.run();
        }
        send(&mut cluster, others[0], None);
        cluster.hanging.clear();
        cluster.run();
        assert_eq!(cluster.place("vm").as_deref(), Some(there));
        cluster.join(&[THREE]);
        cluster.rest("alpha");
        assert!(cluster.place("vm").is_some(), "once");
    }
}

#[test]
fn a_cleanup_does_not_hide_a_migration() {
    let (mut cluster, here, there) = on_its_way();
    send(&mut cluster, &here, Some("gamma"));
    cluster.hanging.clear();
    assert!(cluster.work() && cluster.place("vm").as_deref() == Some(there));
    cluster.plans_late = true;
    cluster.ask(&here, ControlRequest::Cleanup { resource: None, node: Some(node(&here)) });
    cluster.rest("alpha");
    assert_eq!(cluster.place("vm").as_deref(), Some("gamma"));
}

const NO_PROBE: &str = "[[location]]\nresource = \"vm\"\nnode = \"beta\"\nscore = 0\ndiscovery = \"never\"\n";

#[test]
fn a_machine_does_not_migrate_if_probes_could_miss_it() {
    for more in [NO_PROBE, "sets = [{ of = \"params\", values = { file = 2 }, rule = \"rack eq b\" }]\n"] {
        let (cluster, _, there) = on_its_way_with(more);
        assert_eq!(cluster.place("vm").as_deref(), Some(there), "{}", cluster.last_events(30));
    }
}

#[test]
fn an_exclusive_constraint_enables_the_probes_for_a_migration() {
    let exclusive = |name| NO_PROBE.replace("never", "exclusive").replace("beta", name);
    let (mut cluster, here, there) = on_its_way_with(&(exclusive("alpha") + &exclusive("beta") + NO_PROBE));
    cluster.hanging.clear();
    cluster.rest(&here);
    assert_eq!(cluster.place("vm").as_deref(), Some(there));
}

/// Restarts the daemon of a node, which ends its operations, and lets the cluster become idle.
fn crash(cluster: &mut Cluster, name: &str) {
    cluster.kill_daemon(name);
    cluster.hanging.clear();
    cluster.calls.clear();
    cluster.rejoin(name);
    cluster.rest("gamma");
}

#[test]
fn an_interrupted_operation_is_probed_on_a_node_without_probes() {
    for call in ["start vm on beta", "stop vm on beta"] {
        let mut cluster = Cluster::started(THREE, &(MACHINE.replace("true", "false") + NO_PROBE));
        cluster.hanging.insert(call.to_owned());
        send(&mut cluster, "alpha", Some("beta"));
        cluster.run();
        cluster.running.insert((node("beta"), "vm".to_owned()));
        send(&mut cluster, "alpha", Some("gamma"));
        cluster.run();
        crash(&mut cluster, "beta");
        assert_eq!(cluster.place("vm").as_deref(), Some("gamma"));
    }
}

#[test]
fn a_surplus_instance_is_stopped_after_an_interrupted_operation() {
    let many = "[resources.many]\nagent = \"ocf:test:Device\"\n";
    let never = NO_PROBE.replace("vm", "all").replace("beta", "gamma");
    for (options, left) in [("", 0), ("", 2), (&never, 2), ("globally-unique = true\n", 2)] {
        let clone = |max| format!("{many}[clones.all]\nresource = \"many\"\nreplicas = {max}\n{options}");
        for action in ["start", "stop"] {
            let mut cluster = Cluster::new(THREE, &file(THREE, &clone(3)));
            let name = if options.contains("unique") { "many:2" } else { "many" };
            cluster.hanging.insert(format!("{action} {name} on gamma"));
            cluster.join(&[THREE]);
            cluster.run();
            cluster.running.insert((node("gamma"), name.to_owned()));
            cluster.change("alpha", ControlRequest::apply(file(THREE, &clone(left)), None));
            cluster.run();
            assert_eq!(cluster.invocations.len(), 1, "{action}, {options}");
            crash(&mut cluster, "gamma");
            assert_eq!(cluster.running.len(), left, "{action}, {options}: {}", cluster.last_events(30));
        }
    }
}

#[test]
fn an_interrupted_restart_is_repeated() {
    let apply = |text: String| ControlRequest::apply(file(THREE, &text), None);
    let restart = ControlRequest::Restart { resource: resource("vm").into() };
    for request in [restart, apply(format!("{MACHINE}params.ip = 2\n")), apply(MACHINE.replace("Machine", "Other"))] {
        let mut cluster = Cluster::started(THREE, MACHINE);
        cluster.hanging.insert("stop vm".to_owned());
        cluster.ask("beta", request.clone());
        cluster.run();
        crash(&mut cluster, "alpha");
        assert!(cluster.calls.contains_key("start vm"), "{request:?}: {}", cluster.last_events(40));
        assert_eq!(cluster.calls["stop vm"]["OCF_RESOURCE_TYPE"], "Machine");
    }
}

#[test]
fn a_removed_resource_stops_before_a_new_one_starts_although_its_daemon_has_crashed() {
    let mut cluster = Cluster::idle(THREE, &format!("{MACHINE}params.file = 1\n"));
    cluster.hanging.insert("stop vm".to_owned());
    cluster.change_file("beta", "[resources.vm--new]\nagent = \"ocf:test:Other\"\nparams.file = 2\n");
    cluster.kill_daemon("alpha");
    cluster.rejoin("alpha");
    cluster.run();
    cluster.hanging.clear();
    cluster.rest("beta");
    assert!(cluster.running.iter().map(|(_, service)| service).eq(["vm--Other2"]));
}

#[test]
fn a_file_that_would_hide_a_migration_is_refused() {
    for text in [
        MACHINE.replace("true", "false"),
        MACHINE.to_owned() + NO_PROBE,
        MACHINE.replace("Machine", "Other"),
        format!("{MACHINE}params.ip = 2\n"),
        format!("{MACHINE}[clones.all]\nresource = \"vm\"\nreplicas = 1\n"),
        String::new(),
    ] {
        let (mut cluster, ..) = on_its_way();
        // A cleanup deletes the record of the source.
        cluster.hanging = ["migrate_from vm".to_owned()].into();
        cluster.run();
        cluster.ask("beta", ControlRequest::Cleanup { resource: None, node: None });
        let apply = ControlRequest::apply(file(THREE, &text), None);
        for request in [ControlRequest::Plan { text: file(THREE, &text) }, apply.clone()] {
            assert!(matches!(cluster.ask("beta", request), ControlResponse::Refused { .. }), "{text}");
        }
        cluster.hanging.clear();
        cluster.rest("beta");
        assert!(matches!(cluster.ask("beta", apply), ControlResponse::Done { .. }), "{text}");
    }
}

#[test]
fn a_move_outlasts_the_time_in_which_resources_are_unmanaged() {
    for dependent in [String::new(), service("app") + "with = \"vm\"\n"] {
        let text = format!("{MACHINE}prefer = {{ alpha = 1000 }}\n{dependent}");
        let mut cluster = Cluster::started(THREE, &text);
        edit(&mut cluster, "alpha", OverrideEdit::MoveOnce { resource: resource("vm"), to: node("beta") });
        cluster.rest("alpha");
        for more in ["managed = false\n", "maintenance = true\n", "[properties]\nmaintenance-mode = true\n"] {
            for more in [more, ""] {
                cluster.change("alpha", ControlRequest::apply(file(THREE, &format!("{text}{more}")), None));
                cluster.rest("alpha");
                assert_eq!(cluster.place("vm").as_deref(), Some("beta"), "{dependent}");
            }
        }
    }
}

#[test]
fn probes_for_a_machine_change_no_fail_count() {
    for (call, code) in [("check vm on gamma", 5), ("start vm on gamma", 1)] {
        let mut cluster = Cluster::new(THREE, &file(THREE, &format!("{MACHINE}prefer = {{ gamma = 100 }}\n")));
        cluster.answers.insert(call.to_owned(), code);
        cluster.fencing_fails = u32::MAX;
        cluster.join(&[THREE]);
        cluster.rest("alpha");
        cluster.events.clear();
        cluster.join(&[&["alpha", "beta"], &["gamma"]]);
        cluster.run();
        cluster.join(&[THREE]);
        cluster.rest("alpha");
        let orders = cluster.logged("alpha", EventKind::Ordered);
        assert!(orders.iter().all(|text| text.starts_with("probe")), "{call}: {orders:?}");
    }
}

#[test]
fn a_machine_is_sent_back_only_after_its_stop_where_it_came_from() {
    // A resource that depends on the virtual machine does not prevent a live migration.
    let (mut cluster, here, there) = on_its_way_with("[resources.app]\nagent = \"ocf:test:App\"\nafter = [\"vm\"]\n");
    cluster.hanging = ["migrate_from vm".to_owned()].into();
    cluster.run();
    send(&mut cluster, "alpha", Some(&here));
    cluster.hanging.clear();
    cluster.rest("alpha");
    assert_eq!(cluster.place("vm").as_deref(), Some(here.as_str()), "{}", cluster.last_events(60));
    let logged = cluster.logged("alpha", EventKind::Result);
    let orders = |what: String| {
        let events = cluster.events.iter().filter(|(name, _)| name.as_str() == "alpha");
        let found: Vec<_> = events.enumerate().filter(|(_, (_, event))| event.text.starts_with(&what)).collect();
        found.first().map(|(at, _)| *at).unwrap_or_else(|| panic!("{what}: {logged:?}"))
    };
    let stopped = orders(format!("stop vm on {here}: ok"));
    assert!(stopped < orders(format!("migrate vm away from {there}")), "{}", cluster.last_events(80));
}

#[test]
fn a_machine_that_is_found_at_both_ends_after_it_was_sent_is_brought_down_to_one() {
    for seed in 0..10 {
        let (mut cluster, here, there) = on_its_way();
        // The move is withdrawn, and all nodes are probed again during the migration.
        send(&mut cluster, "alpha", None);
        cluster.ask("alpha", ControlRequest::Cleanup { resource: None, node: None });
        cluster.hanging = ["check vm".to_owned()].into();
        cluster.run();
        cluster.running.extend([&here, there].map(|end| (node(end), "vm".to_owned())));
        cluster.hanging.clear();
        cluster.request("alpha", move_to("vm", there));
        // Either node may answer first.
        let mut random = fastrand::Rng::with_seed(seed);
        while cluster.deliver() || cluster.write() || cluster.work_any(&mut random) {}
        cluster.rest(&here);
        assert!(cluster.place("vm").is_some(), "once");
        assert!(cluster.fenced.is_empty());
        let alerts = cluster.logged("alpha", EventKind::Alert);
        assert!(!alerts.iter().any(|alert| alert.contains("unsafe")), "{alerts:?}");
    }
}

#[test]
fn a_machine_that_boot_started_beside_another_is_brought_down_to_one() {
    let mut cluster = Cluster::started(THREE, &(MACHINE.to_owned() + "avoid = [\"alpha\"]\n"));
    cluster.rest("alpha");
    for to in ["beta", "gamma"] {
        send(&mut cluster, "alpha", Some(to));
        cluster.rest("alpha");
        assert_eq!(cluster.place("vm").as_deref(), Some(to));
    }
    send(&mut cluster, "alpha", None);
    cluster.lose("gamma");
    cluster.rest("alpha");
    assert_eq!(cluster.place("vm").as_deref(), Some("beta"));
    cluster.boot("gamma");
    cluster.running.insert((node("gamma"), "vm".to_owned()));
    cluster.join(&[THREE]);
    cluster.rest("alpha");
    assert!(cluster.place("vm").is_some(), "once");
}

#[test]
fn instances_are_notified_although_an_agent_set_an_attribute_during_its_start() {
    let file = "[resources.many]\nagent = \"ocf:test:Stateful\"\n\
                [clones.all]\nresource = \"many\"\npromotable = true\nnotify = true\n";
    let mut cluster = Cluster::started(THREE, "");
    cluster.hanging.insert("start many".to_owned());
    let text = super::cluster::file(THREE, file);
    cluster.ask("alpha", ControlRequest::apply(text, None));
    cluster.run();
    cluster.set_attribute("beta", "master-many", Some("10"));
    cluster.hanging.clear();
    cluster.hanging.insert("promote many".to_owned());
    cluster.run();
    cluster.set_attribute("beta", "master-many", Some("11"));
    cluster.hanging.clear();
    cluster.rest("alpha");
    assert_eq!(cluster.promoted.len(), 1);
    for (step, nodes) in [("start", "alpha beta gamma"), ("promote", "beta")] {
        for name in THREE {
            let logged = format!("post {step} on {name}");
            let logged: Vec<&String> =
                cluster.notified.iter().filter(|(it, _)| *it == logged).map(|(_, of)| of).collect();
            let [of] = logged.as_slice() else {
                panic!("post {step} on {name}: {logged:?} of {:#?}", cluster.notified)
            };
            let mut of: Vec<&str> = of.split(' ').collect();
            of.sort_unstable();
            assert_eq!(of.join(" "), nodes, "post {step} on {name}");
        }
    }
}

#[test]
fn a_node_stays_until_a_machine_on_its_way_there_has_arrived() {
    let (mut cluster, here, there) = on_its_way();
    cluster.request(there, ControlRequest::Shutdown);
    cluster.run();
    assert!(cluster.nodes.contains_key(&node(there)), "the machine would arrive on a node without a daemon");
    cluster.hanging.clear();
    cluster.pass(Duration::from_secs(60));
    assert!(!cluster.nodes.contains_key(&node(there)), "{}", cluster.last_events(40));
    let others: Vec<&str> = THREE.iter().copied().filter(|name| *name != there).collect();
    cluster.join(&[&others]);
    cluster.rest(&here);
    assert!(cluster.place("vm").is_some_and(|place| place != there) && cluster.fenced.is_empty());
}

#[test]
fn a_machine_that_arrives_where_it_may_not_stay_any_more_goes_on_at_once() {
    let (mut cluster, here, there) = on_its_way();
    edit(&mut cluster, &here, OverrideEdit::Node { node: node(there), mode: Some(NodeMode::Standby) });
    cluster.run();
    cluster.hanging.clear();
    cluster.pass(Duration::from_secs(5));
    assert!(cluster.place("vm").is_some_and(|place| place != there), "{}", cluster.last_events(40));
    assert!(!cluster.last_events(60).contains("unsafe"), "{}", cluster.last_events(60));
}
