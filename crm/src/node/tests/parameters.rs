//! Changed parameters: each service restarts once, whatever happens before its restart.

use super::THREE;
use super::cluster::{Cluster, file, node, resource};
use api::control::ControlRequest;
use api::event::EventKind;
use api::{Attribute, AttributeTarget, OverrideEdit};
use std::time::Duration;

const METADATA: &str = r#"<resource-agent name="Dummy">
<parameters><parameter name="ip"/><parameter name="level" reloadable="1"/></parameters>
<actions><action name="reload-agent" timeout="20s"/></actions></resource-agent>"#;

const MAINTENANCE: &str = "[properties]\nmaintenance-mode = true\n";

const CLEANUP: ControlRequest = ControlRequest::Cleanup { resource: None, node: None };

fn service(name: &str, ip: u32) -> String {
    format!("[resources.{name}]\nagent = \"ocf:test:Dummy\"\nmonitor = \"10s\"\nparams.ip = {ip}\n")
}

fn clone(ip: u32, options: &str) -> String {
    format!("{}[clones.all]\nresource = \"many\"\nmin-healthy-time = \"100ms\"\n{options}", service("many", ip))
}

fn started(rest: &str) -> Cluster {
    let mut cluster = Cluster::new(THREE, &file(THREE, rest));
    cluster.agents_metadata = METADATA;
    cluster.join(&[THREE]);
    cluster.pass(Duration::from_secs(5));
    cluster.events.clear();
    cluster
}

fn change(cluster: &mut Cluster, request: ControlRequest) {
    cluster.change("beta", request);
    cluster.pass(Duration::from_secs(5));
}

fn apply(cluster: &mut Cluster, rest: &str) {
    change(cluster, ControlRequest::apply(file(THREE, rest), None));
}

fn has_risk(cluster: &mut Cluster, text: &str) -> bool {
    cluster.summary("beta").risks.iter().any(|it| it.text.contains(text))
}

/// Returns the parameter `ip` of the last call.
fn last_ip<'c>(cluster: &'c Cluster, call: &str) -> &'c str {
    &cluster.calls[call]["OCF_RESKEY_ip"]
}

#[test]
fn a_demoted_instance_restarts() {
    let mut cluster = started(&clone(1, "promotable = true\n"));
    for (name, score) in [("alpha", "10"), ("gamma", "1000")] {
        let subject = AttributeTarget::Transient { node: node(name) };
        let attribute = Attribute { subject, name: "master-many".to_owned(), value: Some(score.to_owned()) };
        change(&mut cluster, ControlRequest::SetAttribute { attribute });
    }
    assert_eq!((cluster.ordered("beta", "demote many on alpha"), cluster.ordered("beta", "stop")), (1, 0));
    apply(&mut cluster, &clone(2, "promotable = true\n"));
    cluster.pass(Duration::from_secs(30));
    assert_eq!(cluster.ordered("beta", "start many"), 3, "{}", cluster.last_events(40));
}

#[test]
fn a_restart_of_the_daemon_does_not_hide_a_change() {
    let mut cluster = started(&service("web", 1));
    apply(&mut cluster, &(service("web", 2) + MAINTENANCE));
    cluster.kill_daemon("alpha");
    cluster.rejoin("alpha");
    cluster.pass(Duration::from_secs(5));
    assert_eq!(last_ip(&cluster, "check web"), "1", "the probe looks for the service that runs");
    apply(&mut cluster, &service("web", 2));
    assert_eq!((last_ip(&cluster, "stop web"), last_ip(&cluster, "start web")), ("1", "2"));
}

#[test]
fn a_cleanup_does_not_end_a_roll_out() {
    let mut cluster = started(&clone(1, ""));
    cluster.failing.insert("start many".to_owned());
    apply(&mut cluster, &clone(2, ""));
    cluster.pass(Duration::from_secs(15));
    assert_eq!(
        (cluster.running.len(), last_ip(&cluster, "check many on beta")),
        (2, "1"),
        "{}",
        cluster.last_events(40)
    );
    cluster.failing.clear();
    cluster.events.clear();
    change(&mut cluster, CLEANUP);
    cluster.pass(Duration::from_secs(30));
    assert_eq!(cluster.ordered("beta", "start many"), 3, "{}", cluster.last_events(40));
}

#[test]
fn old_failures_on_unused_nodes_do_not_stop_a_roll_out() {
    let mut cluster = started(&clone(1, ""));
    cluster.running.clear();
    cluster.pass(Duration::from_secs(30));
    apply(&mut cluster, &clone(1, "replicas = 1\n"));
    apply(&mut cluster, &clone(2, "replicas = 1\n"));
    assert_eq!(last_ip(&cluster, "start many"), "2", "{}", cluster.last_events(40));
}

#[test]
fn a_cleanup_keeps_the_parameters_of_an_unmanaged_service() {
    let mut cluster = started(&service("web", 1));
    apply(&mut cluster, &(service("web", 2) + MAINTENANCE));
    change(&mut cluster, CLEANUP);
    apply(&mut cluster, &service("web", 2));
    assert_eq!(last_ip(&cluster, "stop web"), "1");
    assert_eq!(last_ip(&cluster, "start web"), "2");
}

#[test]
fn a_cleanup_does_not_adopt_changed_command_lines() {
    let old = super::cluster::service("web");
    let new = old.replace("\"up\"", "\"up -n\"");
    let mut cluster = started(&old);
    apply(&mut cluster, &format!("{new}{MAINTENANCE}"));
    change(&mut cluster, ControlRequest::Cleanup { resource: Some(resource("web")), node: None });
    apply(&mut cluster, &new);
    assert_eq!(cluster.ordered("beta", "start web"), 1, "{}", cluster.last_events(40));
}

#[test]
fn a_migrated_service_is_reloaded_once() {
    let guest = |level: u32| format!("{}params.level = {level}\nallow-migrate = true\n", service("guest", 1));
    let mut cluster = started(&guest(1));
    let edit = OverrideEdit::Move { resource: resource("guest"), to: Some(node("gamma")) };
    change(&mut cluster, ControlRequest::Override { edit });
    assert!(cluster.calls.contains_key("migrate_from guest"));
    apply(&mut cluster, &guest(2));
    cluster.pass(Duration::from_secs(130));
    assert_eq!(cluster.ordered("beta", "reload guest"), 1, "{}", cluster.last_events(40));
}

#[test]
fn a_service_that_moves_gets_its_new_parameters() {
    let guest = |ip, level: u32, node: &str| {
        format!("{}params.level = {level}\nallow-migrate = true\nprefer.{node} = \"mandatory\"\n", service("guest", ip))
    };
    for (ip, level, expected) in [(1, 2, [1, 2, 0]), (2, 1, [0, 0, 1])] {
        let mut cluster = started(&guest(1, 1, "alpha"));
        apply(&mut cluster, &guest(ip, level, "gamma"));
        cluster.pass(Duration::from_secs(130));
        let calls = ["reload guest", "migrate guest", "start guest"].map(|call| cluster.ordered("beta", call));
        assert_eq!(calls, expected, "{}", cluster.last_events(40));
    }
}

#[test]
fn a_service_stops_before_another_resource_takes_it_over() {
    let (one, two) = (service("one", 1), service("two", 2));
    let changed = service("one", 2) + "params.mask = 8\n" + &service("two", 3);
    let both = [service("one", 2) + &service("two", 1), service("one", 2), changed.clone()].map(|it| (&*one, it));
    for (old, new) in both.into_iter().chain([("", changed.clone()), ("", changed + "after = \"one\"\n")]) {
        let mut cluster = started(&format!("{old}{two}"));
        cluster.hanging.insert("stop two".to_owned());
        apply(&mut cluster, &new);
        // The next transition must wait too.
        apply(&mut cluster, &format!("{new}[resources.other]\nagent = \"ocf:test:Other\"\n"));
        assert_eq!(cluster.ordered("beta", "start one"), 0, "{}", cluster.last_events(40));
        cluster.hanging.clear();
        cluster.run();
        assert_eq!(last_ip(&cluster, "start one"), "2", "{}", cluster.last_events(40));
    }
}

#[test]
fn a_service_that_cannot_stop_is_not_taken_over() {
    let mut cluster = started(&(service("one", 1) + &service("two", 2)));
    for (option, starts) in [("managed = false\n", 0), ("", 1)] {
        apply(&mut cluster, &(service("one", 2) + &service("two", 3) + option));
        assert_eq!(cluster.ordered("beta", "start one"), starts, "{}", cluster.last_events(40));
        assert_eq!(has_risk(&mut cluster, "one cannot start: two runs unmanaged"), starts == 0);
    }
}

#[test]
fn a_failed_stop_delays_only_new_resources_and_names_the_remedy() {
    let old = service("old", 1) + "operations = [{ name = \"stop\", on-fail = \"block\" }]\n";
    let mut cluster = started(&old);
    apply(&mut cluster, &(old + &service("earlier", 2)));
    cluster.failing.insert("stop old".to_owned());
    apply(&mut cluster, &(service("earlier", 2) + &service("new", 3)));
    cluster.running.retain(|(_, name)| name != "earlier");
    cluster.pass(Duration::from_secs(30));
    assert!(cluster.place("earlier").is_some() && cluster.place("new").is_none(), "{}", cluster.last_events(40));
    assert!(has_risk(&mut cluster, "where it has failed; correct the cause and run: paceline resource cleanup old"));
    cluster.failing.clear();
    change(&mut cluster, ControlRequest::Cleanup { resource: Some(resource("old")), node: None });
    assert!(cluster.place("new").is_some(), "{}", cluster.last_events(40));
}

#[test]
fn a_resource_with_a_former_value_of_a_clone_does_not_wait_for_its_roll_out() {
    let slow = |ip| clone(ip, "").replace("\"100ms\"", "\"20s\"");
    let mut cluster = started(&slow(2));
    apply(&mut cluster, &(service("one", 2) + "params.mask = 8\n" + &slow(3)));
    let starts = ["start one", "start many"].map(|call| cluster.ordered("beta", call));
    assert_eq!(starts, [1, 1], "{}", cluster.last_events(40));
}

#[test]
fn the_definition_of_a_clone_passes_to_another_resource_after_its_roll_out() {
    for one in [String::new(), service("one", 1)] {
        let mut cluster = started(&(one + &clone(2, "")));
        apply(&mut cluster, &(service("one", 2) + &clone(3, "")));
        cluster.pass(Duration::from_secs(60));
        let orders = cluster.logged("beta", EventKind::Ordered);
        let stops =
            orders.iter().take_while(|it| !it.starts_with("start one")).filter(|it| it.starts_with("stop many"));
        assert_eq!((stops.count(), last_ip(&cluster, "start one")), (3, "2"), "{}", cluster.last_events(60));
    }
}

#[test]
fn a_dependent_with_the_former_definition_of_its_clone_names_a_remedy_that_works() {
    let text = |one, many| service("one", one) + "after = \"all\"\nwith = \"all\"\n" + &clone(many, "");
    let mut cluster = started(&text(1, 2));
    apply(&mut cluster, &text(2, 3));
    assert!(has_risk(&mut cluster, "paceline resource disable many"), "{}", cluster.last_events(40));
    for role in [config::TargetRole::Stopped, config::TargetRole::Started] {
        change(&mut cluster, super::cluster::target_role("many", role));
    }
    assert_eq!((cluster.running.len(), last_ip(&cluster, "start one")), (4, "2"), "{}", cluster.last_events(40));
}

#[test]
fn a_former_clone_stops_before_it_is_taken_over_or_renamed() {
    let mut cluster = started(&(service("one", 1) + &clone(2, "")));
    cluster.hanging.insert("stop many".to_owned());
    for name in ["many", "renamed"] {
        apply(&mut cluster, &(service("one", 2) + &service(name, 3)));
        assert_eq!(cluster.ordered("beta", "start"), 0, "{}", cluster.last_events(40));
    }
    cluster.hanging.clear();
    cluster.pass(Duration::from_secs(5));
    assert_eq!((last_ip(&cluster, "start one"), last_ip(&cluster, "start renamed")), ("2", "3"));
}

#[test]
fn a_new_resource_takes_the_name_of_a_renamed_one_in_the_same_change() {
    let mut cluster = started(&service("db", 1));
    apply(&mut cluster, &(service("old-db", 1) + &service("db", 2)));
    assert_eq!((cluster.ordered("beta", "stop"), cluster.running.len()), (0, 2), "{}", cluster.last_events(40));
    assert_eq!((last_ip(&cluster, "start db"), last_ip(&cluster, "start db-2")), ("1", "2"));
}

#[test]
fn a_definition_that_fails_is_rolled_back_until_it_changes() {
    let options = "max-unavailable = 1\non-roll-out-failure = \"roll-back\"\n";
    let mut cluster = started(&clone(1, options));
    let is_rolled_back = |cluster: &mut Cluster| has_risk(cluster, "many was rolled back");
    apply(&mut cluster, &clone(2, options));
    cluster.events.clear();
    apply(&mut cluster, &clone(0, options));
    assert_eq!((cluster.running.len(), last_ip(&cluster, "start many")), (3, "2"), "{}", cluster.last_events(90));
    assert_eq!(cluster.ordered("beta", "start many"), 2, "{}", cluster.last_events(90));
    assert!(is_rolled_back(&mut cluster));

    // It outlasts other changes, and a restart of all nodes.
    apply(&mut cluster, &(clone(0, options) + "[properties]\nbatch-limit = 9\n"));
    THREE.iter().for_each(|name| cluster.power_off(name));
    cluster.boot_all();
    cluster.pass(Duration::from_secs(5));
    assert_eq!((cluster.running.len(), last_ip(&cluster, "start many")), (3, "2"), "{}", cluster.last_events(90));

    cluster.events.clear();
    change(&mut cluster, ControlRequest::Cleanup { resource: Some(resource("all")), node: None });
    assert_eq!((cluster.running.len(), cluster.ordered("beta", "start many")), (3, 2), "{}", cluster.last_events(90));
    apply(&mut cluster, &clone(3, options));
    assert_eq!((cluster.running.len(), last_ip(&cluster, "start many")), (3, "3"), "{}", cluster.last_events(90));
    assert!(!is_rolled_back(&mut cluster));
}

#[test]
fn a_correction_is_not_rolled_back_for_a_start_that_was_running() {
    let options = "max-unavailable = 1\non-roll-out-failure = \"roll-back\"\n";
    let mut cluster = started(&clone(1, options));
    cluster.hanging.insert("start many".to_owned());
    apply(&mut cluster, &clone(0, options));
    apply(&mut cluster, &clone(2, options));
    cluster.hanging.clear();
    cluster.pass(Duration::from_secs(30));
    assert_eq!((cluster.running.len(), last_ip(&cluster, "start many")), (3, "2"), "{}", cluster.last_events(90));
}

#[test]
fn a_restart_after_maintenance_mode_does_not_become_a_move() {
    let text = |ip: u8, options: &str| {
        let web = format!("[resources.web]\nagent = 'ocf:test:Dummy'\nparams.ip = '{ip}'\n");
        format!("{web}stickiness = 100\n{options}\n")
    };
    let mut cluster = Cluster::idle(THREE, &text(1, "prefer.gamma = 50"));
    for (ip, options, place) in [
        (1, "maintenance = true", Some("gamma")),
        (2, "maintenance = true", Some("gamma")),
        (2, "", Some("gamma")),
        (2, "target-role = 'stopped'", None),
        (2, "", Some("beta")),
    ] {
        cluster.change_file("beta", &text(ip, &format!("prefer.beta = 50\n{options}")));
        cluster.rest("beta");
        assert_eq!(cluster.place("web").as_deref(), place, "{}", cluster.last_events(40));
    }
    assert_eq!(cluster.calls["start web on gamma"]["OCF_RESKEY_ip"], "2");
}
