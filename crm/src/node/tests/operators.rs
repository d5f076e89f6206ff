//! Tests for the output and the effects of operator commands.

use super::THREE;
use super::cluster::{Cluster, file, move_to, node, node_mode, resource, service, target_role};
use api::OverrideEdit;
use api::control::{ControlRequest, ControlResponse, Refusal};
use api::event::EventKind;
use api::summary::{ClusterActivity, NodeCondition, ResourceCondition, ResourceSummary};
use config::{NodeMode, TargetRole};
use std::time::Duration;

fn apply(cluster: &mut Cluster, rest: &str) {
    assert!(cluster.change("alpha", ControlRequest::apply(file(THREE, rest), None)));
    cluster.pass(Duration::from_secs(30));
}

/// Returns the differences, the planned actions, and the resources that would run on no node.
fn plan(cluster: &mut Cluster, text: String) -> (Vec<String>, Vec<String>, Vec<String>) {
    let ControlResponse::Plan { differences, preview, stopped, .. } =
        cluster.ask("beta", ControlRequest::Plan { text })
    else {
        panic!("{:?}", cluster.replies)
    };
    let what = |actions: Vec<api::control::PlannedAction>| actions.into_iter().map(|action| action.what).collect();
    (differences, what(preview.actions), what(stopped))
}

fn state(cluster: &mut Cluster, name: &str) -> ResourceSummary {
    let summary = cluster.summary("alpha");
    summary.resources.into_iter().find(|it| it.name == resource(name)).expect("it is configured")
}

#[test]
fn the_status_says_since_when_a_service_runs_or_is_down() {
    let mut cluster = Cluster::idle(THREE, &service("web"));
    let started = state(&mut cluster, "web").since_ms.expect("it was started");
    cluster.pass(Duration::from_secs(30));
    assert_eq!(state(&mut cluster, "web").since_ms, Some(started), "monitors change nothing");
    cluster.ask("alpha", target_role("web", TargetRole::Stopped));
    cluster.pass(Duration::from_secs(30));
    let stopped = state(&mut cluster, "web");
    assert_eq!(stopped.state, ResourceCondition::Stopped);
    assert!(stopped.since_ms.expect("it was stopped") >= started + 30_000, "{stopped:?}");
}

#[test]
fn a_plan_names_what_differs_before_it_stops_anything() {
    let mut cluster = Cluster::idle(THREE, &service("web"));
    let place = cluster.place("web").unwrap();
    let rule = format!("[[location]]\nresource = \"web\"\nrule = \"#uname eq {place}\"\nscore = \"never\"\n");
    let (differences, actions, _) = plan(&mut cluster, file(THREE, &(service("web") + &rule)));
    assert_eq!(differences, [format!("location of web where #uname eq {place}: added")]);
    assert!(actions.contains(&format!("stop web on {place}")), "{actions:?}");
}

#[test]
fn a_plan_says_which_services_it_interrupts() {
    let mut cluster = Cluster::idle(THREE, &(service("web") + &service("db")));
    let text = file(THREE, &(service("web") + &service("db") + "target-role = \"stopped\"\n"));
    let ControlResponse::Plan { preview, .. } = cluster.ask("beta", ControlRequest::Plan { text }) else {
        panic!("{:?}", cluster.replies)
    };
    let interrupted: Vec<_> = preview.actions.into_iter().filter_map(|action| action.interrupts).collect();
    assert_eq!(interrupted, [resource("db")]);
}

#[test]
fn a_plan_with_a_new_node_fences_nobody() {
    let mut cluster = Cluster::idle(THREE, &service("web"));
    let (differences, actions, stopped) =
        plan(&mut cluster, file(&["alpha", "beta", "gamma", "delta"], &service("web")));
    assert!(differences.iter().any(|found| found == "node delta: added"), "{differences:?}");
    assert_eq!((actions, stopped), (Vec::<String>::new(), Vec::<String>::new()));
}

#[test]
fn a_service_that_is_taken_out_of_the_file_is_stopped_with_what_it_was_started_with() {
    let mut cluster = Cluster::idle(THREE, &(service("web") + &service("db")));
    let place = cluster.place("web").unwrap();
    let (differences, actions, _) = plan(&mut cluster, file(THREE, &service("db")));
    assert_eq!(differences, ["resource web: removed"]);
    assert!(actions.contains(&format!("stop web on {place}")), "{actions:?}");
    apply(&mut cluster, &service("db"));
    assert_eq!(cluster.place("web"), None);
    assert!(cluster.place("db").is_some() && cluster.fenced.is_empty());
    let summary = cluster.summary("beta");
    assert_eq!((&summary.activity, &summary.risks), (&ClusterActivity::Idle, &Vec::new()));
}

#[test]
fn other_stops_are_reported_before_a_member_of_a_group_is_disabled() {
    let all = service("one") + &service("two") + &service("three") + &service("alone");
    let group = "[groups.nas]\nmembers = [\"one\", \"two\", \"three\"]\n";
    let mut cluster = Cluster::idle(THREE, &(all.clone() + group));
    let outages = |response: ControlResponse| match response {
        ControlResponse::Preview(preview) | ControlResponse::Plan { preview, .. } => {
            preview.outages.into_iter().map(|outage| outage.resource.to_string()).collect::<Vec<_>>()
        }
        other => panic!("{other:?}"),
    };
    let disabled = |name: &str| OverrideEdit::TargetRole { resource: resource(name), role: Some(TargetRole::Stopped) };
    for (name, others) in
        [("one", &["two", "three"][..]), ("two", &["three"]), ("three", &[]), ("alone", &[]), ("nas", &[])]
    {
        let response = cluster.ask("beta", ControlRequest::Override { edit: disabled(name) }.into_dry_run());
        assert_eq!(outages(response), others, "{name}");
    }
    let restart = ControlRequest::Restart { resource: resource("one").into() }.into_dry_run();
    let ControlResponse::Preview(preview) = cluster.ask("beta", restart) else { panic!("no answer") };
    let place = cluster.place("three").expect("nothing was changed");
    let found = preview.actions.into_iter().map(|action| action.what);
    let found: Vec<String> = found.filter(|what| !what.starts_with("monitor")).collect();
    let steps = ["stop three", "stop two", "stop one", "start one", "start two", "start three"];
    assert_eq!(found, steps.map(|action| format!("{action} on {place}")), "the members after it restart too");
    assert_eq!(preview.outages, []);

    // Disabling `two` in the cluster file has the same effect. If `two` also leaves the group, nothing else stops.
    let stopped = all.replacen("[resources.two]\n", "[resources.two]\ntarget-role = \"stopped\"\n", 1);
    let response = cluster.ask("beta", ControlRequest::Plan { text: file(THREE, &(stopped.clone() + group)) });
    assert_eq!(outages(response), ["three"]);
    let apart = stopped + "[groups.nas]\nmembers = [\"one\", \"three\"]\n";
    let response = cluster.ask("beta", ControlRequest::Plan { text: file(THREE, &apart) });
    assert_eq!(outages(response), Vec::<String>::new());
}

#[test]
fn a_plan_says_what_waits_for_what() {
    let mut cluster = Cluster::idle(THREE, &service("db"));
    let with = service("db") + &service("web") + "after = \"db\"\n" + &service("mail");
    let ControlResponse::Plan { preview, .. } = cluster.ask("beta", ControlRequest::Plan { text: file(THREE, &with) })
    else {
        panic!("{:?}", cluster.replies)
    };
    let actions = preview.actions;
    let number = |what: &str| {
        let at = actions.iter().position(|action| action.what.starts_with(what));
        u32::try_from(at.unwrap_or_else(|| panic!("{what}: {actions:?}"))).unwrap() + 1
    };
    let after = |what: &str| actions[number(what) as usize - 1].after.clone().unwrap();
    assert!(after("probe web on alpha").is_empty());
    assert!(after("start web").contains(&number("probe web on alpha")));
    assert!(!after("start mail").contains(&number("start web")), "there is no order between them");
}

#[test]
fn a_member_leaves_its_group_and_the_others_go_on() {
    let group = |members: &str| format!("[groups.nas]\nmembers = [{members}]\n");
    let all = service("one") + &service("two") + &service("three");
    let mut cluster = Cluster::idle(THREE, &(all + &group("\"one\", \"two\", \"three\"")));
    cluster.events.clear();
    // Without it in the file, those after it in the group would stop first: see `removed`.
    let alone = service("two") + "target-role = \"stopped\"\n";
    apply(&mut cluster, &(service("one") + &alone + &service("three") + &group("\"one\", \"three\"")));
    let orders = cluster.logged("alpha", EventKind::Ordered);
    let stops: Vec<&String> = orders.iter().filter(|order| order.starts_with("stop ")).collect();
    assert!(stops.len() == 1 && stops[0].starts_with("stop two"), "{orders:?}");
}

#[test]
fn what_never_ran_can_leave_the_file() {
    let mut cluster = Cluster::new(THREE, &file(THREE, &(service("web") + &service("db"))));
    cluster.failing.insert("start web".to_owned());
    cluster.join(&[THREE]);
    cluster.pass(Duration::from_secs(30));
    assert_eq!(cluster.place("web"), None);
    apply(&mut cluster, &service("db"));
    let summary = cluster.summary("beta");
    assert!(summary.failures.is_empty(), "{:?}", summary.failures);
    assert_eq!(summary.activity, ClusterActivity::Idle);
}

#[test]
fn a_node_does_not_leave_with_a_service_that_is_not_in_the_file_any_more() {
    let mut cluster = Cluster::idle(THREE, &service("web"));
    let place = cluster.place("web").unwrap();
    cluster.hanging.insert("stop web".to_owned());
    cluster.ask("alpha", ControlRequest::apply(file(THREE, ""), None));
    cluster.request(&place, ControlRequest::Shutdown);
    cluster.pass(Duration::from_secs(5));
    assert!(!cluster.stops.contains_key(&node(&place)), "it still runs there");
    cluster.hanging.clear();
    cluster.pass(Duration::from_secs(30));
    assert!(cluster.stops.contains_key(&node(&place)) && cluster.place("web").is_none());
}

#[test]
fn cleanup_looks_again_also_where_nothing_failed() {
    let mut cluster = Cluster::idle(THREE, &service("web"));
    let place = cluster.place("web").unwrap();
    let other = THREE.iter().copied().find(|name| *name != place).unwrap();
    // An administrator starts a second copy of web by hand.
    cluster.running.insert((node(other), "web".to_owned()));
    assert!(cluster.change("alpha", ControlRequest::Cleanup { resource: Some(resource("web")), node: None }));
    cluster.settle();
    assert_eq!(cluster.running.len(), 1, "the search has had no time");
    assert!(cluster.fenced.is_empty());
}

#[test]
fn while_a_service_is_probed_again_it_counts_as_running() {
    let mut cluster = Cluster::idle(THREE, &service("web"));
    let place = cluster.place("web").unwrap();
    cluster.hanging.insert("check web".to_owned());
    cluster.ask("alpha", ControlRequest::Cleanup { resource: Some(resource("web")), node: None });
    let web = state(&mut cluster, "web");
    assert_eq!((web.state, web.nodes), (ResourceCondition::Started, vec![node(&place)]));
    cluster.change("alpha", ControlRequest::Restart { resource: resource("web").into() });
    cluster.hanging.clear();
    cluster.events.clear();
    cluster.pass(Duration::from_secs(60));
    let orders = cluster.logged("alpha", EventKind::Ordered);
    assert_eq!(orders.iter().filter(|order| order.starts_with("stop web")).count(), 1, "{orders:?}");
    assert!(cluster.place("web").is_some());
}

const PROMOTABLE: &str = "[resources.many]\nagent = \"command\"\nstart = \"up\"\nstop = \"down\"\ncheck = \"check\"\n\
                          [clones.all]\nresource = \"many\"\n";

#[test]
fn the_promoted_role_of_a_clone_moves_where_its_agent_offers_it() {
    let ocf = PROMOTABLE
        .replace("agent = \"command\"\nstart = \"up\"\nstop = \"down\"\ncheck = \"check\"", "agent = \"ocf:x:many\"");
    let mut cluster = Cluster::started(THREE, &(ocf + "promotable = true\n"));
    for (name, score) in [("alpha", "100"), ("beta", "10"), ("gamma", "-INFINITY")] {
        cluster.set_attribute(name, "master-many", Some(score));
    }
    cluster.pass(Duration::from_secs(30));
    let promoted = |cluster: &Cluster| cluster.promoted.iter().map(|(node, _)| node.to_string()).collect::<Vec<_>>();
    assert_eq!(promoted(&cluster), ["alpha"]);
    for name in ["all", "many"] {
        let response = cluster.ask("alpha", move_to(name, "gamma"));
        let ControlResponse::Refused { message, .. } = response else { panic!("{response:?}") };
        assert!(message.contains("its agent has set no promotion score there"), "{message}");
    }
    assert!(cluster.change("alpha", move_to("all", "beta")));
    cluster.pass(Duration::from_secs(30));
    assert_eq!(promoted(&cluster), ["beta"]);
    // An earlier move must not promote an instance whose agent no longer offers promotion.
    cluster.set_attribute("beta", "master-many", Some("-INFINITY"));
    cluster.pass(Duration::from_secs(30));
    assert_eq!(promoted(&cluster), ["alpha"]);
}

#[test]
fn of_a_plain_clone_there_is_nothing_to_move() {
    let mut cluster = Cluster::idle(THREE, PROMOTABLE);
    let response = cluster.ask("alpha", move_to("all", "gamma"));
    let ControlResponse::Refused { kind: Refusal::Invalid, message, .. } = response else { panic!("{response:?}") };
    assert_eq!(message, "there is nothing to move: all is a clone and runs on alpha, beta, gamma");
    assert!(cluster.summary("alpha").overrides.is_empty());
}

#[test]
fn a_degraded_service_is_called_so() {
    // Only OCF agents have an exit code for "degraded".
    let mut cluster = Cluster::idle(THREE, "[resources.web]\nagent = \"ocf:test:Dummy\"\nmonitor = \"10s\"\n");
    cluster.answers.insert("check web".to_owned(), 190);
    cluster.pass(Duration::from_secs(30));
    let web = state(&mut cluster, "web");
    assert_eq!(web.state, ResourceCondition::Degraded);
    assert!(web.note.is_some_and(|note| note.starts_with("degraded on ")));
}

#[test]
fn a_disabled_resource_is_stopped_although_it_has_failed_before() {
    let mut cluster = Cluster::idle(THREE, &service("web"));
    cluster.running.clear();
    cluster.pass(Duration::from_secs(30));
    cluster.change("beta", target_role("web", TargetRole::Stopped));
    cluster.rest("beta");
    let summary = cluster.summary("beta");
    assert_eq!((summary.resources[0].state, summary.failures.len()), (ResourceCondition::Stopped, 1));
}

#[test]
fn no_change_is_announced_for_an_unmanaged_resource() {
    let mut cluster = Cluster::idle(THREE, &service("web"));
    apply(&mut cluster, &(service("web") + "managed = false\n"));
    cluster.running.extend(THREE.iter().map(|name| (node(name), "web".to_owned())));
    cluster.change("beta", ControlRequest::Cleanup { resource: None, node: None });
    cluster.rest("beta");
    let web = state(&mut cluster, "web");
    assert_eq!((web.nodes.len(), web.note), (3, None));
}

#[test]
fn a_resource_that_waits_for_a_failed_one_names_it() {
    let mut cluster = Cluster::idle(THREE, &(service("db") + &service("web") + "after = 'db'\n"));
    cluster.failing.insert("start db".to_owned());
    cluster.change("beta", ControlRequest::Restart { resource: resource("db").into() });
    cluster.rest("beta");
    let note = state(&mut cluster, "web").note.unwrap_or_default();
    assert!(note.starts_with("does not start on") && note.contains("db"), "{note}");
}

#[test]
fn a_machine_that_has_migrated_into_maintenance_mode_has_not_failed() {
    let machine =
        "[resources.vm]\nagent = 'ocf:test:Machine'\nallow-migrate = true\nmonitor = '2s'\nprefer.alpha = 5\n";
    let mut cluster = Cluster::idle(THREE, machine);
    cluster.request("beta", move_to("vm", "gamma"));
    while cluster.think() || cluster.deliver() || cluster.write() {}
    cluster.request("beta", node_mode("gamma", Some(NodeMode::Maintenance)));
    while cluster.think() || cluster.deliver() || cluster.write() {}
    cluster.pass(Duration::from_secs(30));
    cluster.replies.clear();
    let summary = cluster.summary("beta");
    let vm = &summary.resources[0];
    assert!(cluster.calls.contains_key("migrate_to vm") && summary.failures.is_empty(), "{}", cluster.last_events(30));
    assert!(vm.state == ResourceCondition::Unknown && !api::health::is_down(vm), "{vm:?}");
}

#[test]
fn a_failure_that_is_ignored_leaves_the_service_where_it_is() {
    let ignore = "operations = [{ name = \"monitor\", interval = \"5s\", on-fail = \"ignore\" }]\n";
    let web = service("web").replace("monitor = \"10s\"\n", ignore);
    let mut cluster = Cluster::idle(THREE, &web);
    let place = cluster.place("web").unwrap();
    cluster.answers.insert("check web".to_owned(), 7);
    cluster.pass(Duration::from_secs(30));
    let web = state(&mut cluster, "web");
    assert_eq!((web.state, web.nodes), (ResourceCondition::Degraded, vec![node(&place)]));
    assert!(web.note.as_ref().is_some_and(|note| note.contains("`on-fail = \"ignore\"`")), "{:?}", web.note);
}

#[test]
fn a_node_that_a_failure_has_put_in_standby_is_called_so() {
    let standby = "operations = [{ name = \"monitor\", interval = \"5s\", on-fail = \"standby\" }]\n";
    let mut cluster = Cluster::idle(THREE, &service("web").replace("monitor = \"10s\"\n", standby));
    let place = cluster.place("web").unwrap();
    cluster.running.clear();
    cluster.pass(Duration::from_secs(30));
    let summary = cluster.summary("alpha");
    let found = summary.nodes.iter().find(|it| it.name == node(&place)).unwrap();
    assert_eq!(found.state, NodeCondition::Standby);
    assert!(found.note.as_ref().is_some_and(|note| note.contains("because of a failure")), "{found:?}");
}

#[test]
fn a_new_on_fail_applies_only_to_new_failures() {
    let reactions = ["stop", "standby", "fence"].into_iter();
    // With a threshold of 1, the service recovers on another node.
    for (reaction, threshold) in reactions.flat_map(|reaction| [(reaction, 1), (reaction, 5)]) {
        let web = format!("{}migration-threshold = {threshold}\n", service("web"));
        let mut cluster = Cluster::idle(THREE, &web);
        let fail = |cluster: &mut Cluster| {
            cluster.running.clear();
            cluster.pass(Duration::from_secs(30));
        };
        fail(&mut cluster);
        let place = cluster.place("web").unwrap();
        let monitor =
            format!("operations = [{{ name = \"monitor\", interval = \"10s\", on-fail = \"{reaction}\" }}]\n");
        let text = file(THREE, &web.replace("monitor = \"10s\"\n", &monitor));
        cluster.ask("beta", ControlRequest::apply(text, None));
        cluster.pass(Duration::from_secs(30));
        assert_eq!(cluster.place("web").as_ref(), Some(&place), "{reaction}: {}", cluster.last_events(20));
        assert!(cluster.summary("beta").nodes.iter().all(|it| it.state == NodeCondition::Online), "{reaction}");
        assert_eq!(cluster.summary("beta").failures.iter().map(|it| it.count).collect::<Vec<_>>(), [1]);
        fail(&mut cluster);
        assert_ne!(cluster.place("web"), Some(place), "{reaction}");
    }
}

#[test]
fn a_service_made_from_a_template_has_the_agent_of_the_template() {
    let mut cluster =
        Cluster::idle(THREE, "[templates.t]\nagent = \"ocf:heartbeat:Dummy\"\n[resources.web]\ntemplate = \"t\"\n");
    assert_eq!(state(&mut cluster, "web").agent, "ocf:heartbeat:Dummy");
}

#[test]
fn what_stands_still_with_a_node_lost_in_maintenance_has_a_reason_and_a_way_out() {
    let mut cluster = Cluster::idle(THREE, &service("web"));
    let place = cluster.place("web").unwrap();
    let mode = |mode| node_mode(&place, mode);
    let rest: Vec<&str> = THREE.iter().copied().filter(|name| *name != place).collect();
    cluster.ask(rest[0], mode(Some(NodeMode::Maintenance)));
    let summary = cluster.summary(rest[0]);
    let note = summary.resources[0].note.clone();
    assert!(note.as_ref().is_some_and(|note| note.contains("is in maintenance")), "{note:?}");
    cluster.power_off(&place);
    cluster.join(&[&rest]);
    cluster.pass(Duration::from_secs(30));
    let summary = cluster.summary(rest[0]);
    assert_eq!(summary.resources[0].state, ResourceCondition::Blocked);
    let way_out = format!("paceline node online {place}");
    assert!(summary.resources[0].note.as_ref().is_some_and(|note| note.contains(&way_out)), "{summary:#?}");
    assert!(summary.risks.iter().any(|risk| risk.to_string().contains(&way_out)), "{:?}", summary.risks);
    cluster.ask(rest[0], mode(None));
    cluster.pass(Duration::from_secs(60));
    assert!(cluster.place("web").is_some_and(|now| now != place), "the suggested command recovers the service");
}

#[test]
fn a_recovered_failure_is_not_the_state_of_a_later_stop() {
    let mut cluster = Cluster::idle(THREE, &service("web"));
    cluster.running.clear();
    cluster.pass(Duration::from_secs(30));
    THREE.iter().rev().for_each(|it| assert!(cluster.change("alpha", node_mode(it, Some(NodeMode::Standby)))));
    cluster.pass(Duration::from_secs(5));
    let (web, failed_ms) = (state(&mut cluster, "web"), cluster.summary("alpha").failures[0].wall_ms);
    assert!(web.state == ResourceCondition::Stopped && web.since_ms > Some(failed_ms), "{web:?}");
}

#[test]
fn a_restarted_daemon_does_not_claim_to_know_the_start_of_an_outage() {
    let mut cluster = Cluster::idle(THREE, &service("web"));
    cluster.answers.extend(THREE.iter().map(|it| (format!("start web on {it}"), 1)));
    cluster.running.clear();
    cluster.pass(Duration::from_secs(30));
    assert!(!state(&mut cluster, "web").outage.unwrap().began_earlier);
    cluster.power_off("alpha");
    cluster.pass_with_losses(Duration::from_secs(30));
    cluster.boot("alpha");
    cluster.join(&[THREE]);
    cluster.pass(Duration::from_secs(30));
    assert!(state(&mut cluster, "web").outage.unwrap().began_earlier);
}
