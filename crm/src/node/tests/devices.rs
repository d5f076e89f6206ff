//! Fence devices that control another host, fail, or do not switch a node on again; nodes that are lost repeatedly.

use super::THREE;
use super::cluster::{Cluster, node, node_mode, service};
use api::control::ControlRequest;
use config::NodeMode;
use fencing::FencingPurpose;
use std::time::Duration;

const STRIP: &str = "<resource-agent name=\"fence_apc\"><actions><action name=\"on\"/><action name=\"off\"/>\
                     <action name=\"reboot\"/><action name=\"status\"/></actions></resource-agent>";

const LONG: Duration = Duration::from_secs(45);

/// Returns a cluster file whose agent is known to cut the power, so that a reboot is `off` and `on`.
fn file(nodes: &[&str], rest: &str) -> String {
    super::cluster::file(nodes, rest).replace("fence_pdu", "fence_apc")
}

fn text() -> String {
    file(THREE, &(service("web") + "prefer = { gamma = 100 }\n"))
}

/// Returns a cluster in which gamma runs `web`, and whose device has been checked.
fn cluster() -> Cluster {
    let mut cluster = Cluster::described(THREE, &text(), STRIP);
    cluster.join(&[THREE]);
    cluster.pass(Duration::from_secs(10));
    assert_eq!(cluster.place("web").as_deref(), Some("gamma"));
    cluster
}

/// Returns a cluster whose device has reported gamma as off. It still controls another host.
fn miswired() -> Cluster {
    let mut cluster = cluster();
    cluster.foreign_plugs.insert("gamma".to_owned());
    cluster.pass(LONG);
    assert!(risks(&mut cluster).contains("gamma cannot be fenced now: pdu reports that gamma is off"));
    cluster
}

fn risks(cluster: &mut Cluster) -> String {
    cluster.summary("alpha").risks.into_iter().map(|risk| risk.text + "\n").collect()
}

fn isolate_gamma(cluster: &mut Cluster) {
    cluster.join(&[&["alpha", "beta"]]);
    cluster.pass(LONG);
}

fn request(cluster: &mut Cluster, purpose: FencingPurpose) {
    cluster.request("alpha", ControlRequest::Fence { node: node("gamma"), purpose });
    cluster.settle();
}

#[test]
fn a_device_that_has_called_a_running_node_off_is_not_used_for_it() {
    let mut cluster = miswired();
    isolate_gamma(&mut cluster);
    assert!(cluster.switched.is_empty() && cluster.place("web").as_deref() == Some("gamma"));
    assert!(cluster.summary("alpha").fencing[0].last_failure.as_ref().unwrap().contains("but it is running"));
}

#[test]
fn the_evidence_outlasts_a_later_on_a_new_password_and_a_cold_start() {
    let mut cluster = miswired();
    cluster.foreign_plugs.clear();
    let text = text().replace("agent = \"fence_apc\"", "agent = \"fence_apc\"\nparams = { password = \"new\" }");
    cluster.ask("alpha", ControlRequest::apply(text, None));
    cluster.pass(LONG);
    for name in ["alpha", "beta"] {
        cluster.power_off(name);
        cluster.boot(name);
    }
    isolate_gamma(&mut cluster);
    assert!(cluster.switched.is_empty() && !cluster.summary("alpha").fencing.is_empty());
}

#[test]
fn a_corrected_plug_is_used_at_once() {
    let mut cluster = miswired();
    isolate_gamma(&mut cluster);
    let plugs = "nodes = { alpha = \"alpha\", beta = \"beta\", gamma = \"3\" }";
    let text = text().replace("nodes = [\"alpha\", \"beta\", \"gamma\"]", plugs);
    cluster.ask("alpha", ControlRequest::apply(text, None));
    cluster.pass(LONG);
    assert_eq!(cluster.switched, ["off 3", "on 3"]);
}

#[test]
fn a_node_that_has_just_lost_its_power_is_no_evidence() {
    let mut cluster = cluster();
    cluster.power_off("gamma");
    cluster.foreign_plugs.insert("gamma".to_owned());
    cluster.pass(LONG);
    isolate_gamma(&mut cluster);
    assert!(cluster.place("web").is_some() && !risks(&mut cluster).contains("pdu"));
}

#[test]
fn a_node_that_returns_without_a_boot_after_its_fencing_is_a_risk() {
    for restarts in [false, true] {
        let mut cluster = cluster();
        cluster.foreign_plugs.insert("gamma".to_owned());
        cluster.running.clear();
        isolate_gamma(&mut cluster);
        cluster.foreign_plugs.clear();
        if restarts {
            cluster.kill_daemon("gamma");
            cluster.boot("gamma");
        }
        cluster.join(&[THREE]);
        cluster.pass(LONG);
        assert!(risks(&mut cluster).contains("gamma was confirmed off by pdu, but it was running"), "{restarts}");
    }
}

#[test]
fn a_test_of_a_wrong_device_starts_nothing_twice_and_ends() {
    let mut cluster = cluster();
    cluster.foreign_plugs.insert("gamma".to_owned());
    request(&mut cluster, FencingPurpose::Test);
    cluster.pass(LONG);
    assert_eq!(cluster.switched, ["off gamma", "on gamma"]);
    assert!(cluster.place("web").as_deref() == Some("gamma") && cluster.summary("alpha").fencing.is_empty());
    assert!(risks(&mut cluster).contains("gamma was confirmed off by pdu"));
}

fn set_mode(cluster: &mut Cluster, name: &str, mode: Option<NodeMode>) {
    assert!(cluster.change("beta", node_mode(name, mode)));
}

#[test]
fn a_successful_test_gives_a_device_its_trust_back() {
    let mut cluster = miswired();
    cluster.foreign_plugs.clear();
    set_mode(&mut cluster, "gamma", Some(NodeMode::Standby));
    request(&mut cluster, FencingPurpose::Test);
    isolate_gamma(&mut cluster);
    assert!(cluster.switched == ["off gamma", "on gamma"] && !risks(&mut cluster).contains("pdu"));
}

#[test]
fn a_device_that_was_wrong_is_not_tested_while_its_node_runs_services() {
    let mut cluster = miswired();
    let reply = cluster.ask("alpha", ControlRequest::Fence { node: node("gamma"), purpose: FencingPurpose::Test });
    isolate_gamma(&mut cluster);
    assert!(cluster.switched.is_empty() && cluster.place("web").as_deref() == Some("gamma"));
    assert!(format!("{reply:?}").contains("paceline node standby gamma"), "{reply:?}");
}

#[test]
fn only_another_outlet_is_a_new_wiring() {
    let wiring = |agent: &str, params: &str, plug: &str| {
        let device =
            format!("[fencing.x]\nagent = {agent:?}\nparams = {{ {params} }}\nnodes = {{ gamma = {plug:?} }}\n");
        let config = config::parse_stored(&file(THREE, &device)).config.unwrap();
        fencing::wiring(&config.devices["x"], &node("gamma")).unwrap()
    };
    let strip = wiring("fence_apc", "ip = 'fd00::1'", "1,2");
    assert_eq!(strip, wiring("fence_apc", "ipaddr = 'FD00:0::1', eol = 'x'", "02, 1"));
    assert_ne!(strip, wiring("fence_apc", "ip = 'fd00::1'", "1,3"));
    assert_ne!(strip, wiring("fence_apc", "ip = 'fd00::1', switch = 2", "1,2"));
    let board = wiring("fence_ipmilan", "ip = '10.9.0.1'", "gamma");
    assert_eq!(board, wiring("fence_idrac", "ip = '10.9.0.1', ipport = 623, method = 'onoff'", "other"));
    assert_ne!(board, wiring("fence_ipmilan", "ip = '10.9.0.1', ipport = 624", "gamma"));
}

#[test]
fn a_node_that_replies_long_after_its_off_is_not_confirmed_by_its_later_loss() {
    for is_retest in [false, true] {
        let mut cluster = if is_retest { miswired() } else { cluster() };
        cluster.foreign_plugs.insert("gamma".to_owned());
        set_mode(&mut cluster, "gamma", Some(NodeMode::Standby));
        request(&mut cluster, FencingPurpose::Test);
        cluster.pass(Duration::from_secs(6));
        isolate_gamma(&mut cluster);
        assert!(!cluster.summary("alpha").fencing.is_empty(), "{is_retest}");
        assert_eq!(cluster.switched, ["off gamma", "on gamma"]);
    }
}

#[test]
#[ignore = "slow"]
fn no_restart_of_a_daemon_hides_that_an_off_did_nothing() {
    let purposes = [FencingPurpose::Test, FencingPurpose::Fence, FencingPurpose::SwitchOff];
    for (name, purpose) in THREE.iter().flat_map(|name| purposes.map(|purpose| (name, purpose))) {
        for seconds in [0, 4] {
            let mut cluster = cluster();
            cluster.foreign_plugs.insert("gamma".to_owned());
            request(&mut cluster, purpose);
            cluster.pass(Duration::from_secs(seconds));
            cluster.kill_daemon(name);
            cluster.ended.insert(node(name));
            cluster.join(&[&THREE.iter().copied().filter(|other| other != name).collect::<Vec<_>>()]);
            cluster.settle();
            cluster.rejoin(name);
            cluster.pass(Duration::from_secs(6 - seconds));
            isolate_gamma(&mut cluster);
            let case = format!("{purpose:?}, {name} restarts after {seconds} s");
            assert_eq!(cluster.place("web").as_deref(), Some("gamma"), "{case}");
            assert!(cluster.nodes[&node("alpha")].cib().fencing().last_fencing(&node("gamma")).is_none(), "{case}");
            assert_eq!(cluster.switched, ["off gamma", "on gamma"], "{case}");
        }
    }
}

#[test]
fn a_good_device_keeps_its_trust_when_the_fencing_node_restarts() {
    let mut cluster = cluster();
    request(&mut cluster, FencingPurpose::Test);
    cluster.kill_daemon("alpha");
    cluster.boot("alpha");
    isolate_gamma(&mut cluster);
    assert!(cluster.place("web").is_some() && !risks(&mut cluster).contains("pdu"));
    assert_eq!(cluster.switched.last().unwrap(), "on gamma");
}

#[test]
fn a_node_that_shuts_down_in_order_for_its_off_is_switched_on() {
    for failures in [0, 6] {
        let mut cluster = cluster();
        cluster.hanging.insert("fence".to_owned());
        request(&mut cluster, FencingPurpose::Fence);
        let call = cluster.invocations[0].key;
        cluster.request("gamma", ControlRequest::Shutdown);
        cluster.pass(Duration::from_secs(1));
        cluster.join(&[&["alpha", "beta"]]);
        cluster.settle();
        assert_eq!(cluster.invocations[0].key, call, "a new view does not end the call");
        cluster.hanging.clear();
        cluster.fencing_fails = failures;
        cluster.pass(LONG);
        assert_eq!(cluster.switched, ["off gamma", "on gamma"]);
    }
}

#[test]
fn a_host_that_shuts_down_after_its_off_has_time_to_lose_its_power() {
    let mut cluster = cluster();
    set_mode(&mut cluster, "gamma", Some(NodeMode::Standby));
    cluster.foreign_plugs.insert("gamma".to_owned());
    request(&mut cluster, FencingPurpose::Fence);
    cluster.request("gamma", ControlRequest::Shutdown);
    cluster.pass(Duration::from_secs(1));
    cluster.join(&[&["alpha", "beta"]]);
    cluster.pass(Duration::from_secs(4));
    assert!(cluster.stops.contains_key("gamma") && cluster.switched == ["off gamma"]);
    cluster.pass(LONG);
    assert_eq!(cluster.switched, ["off gamma", "on gamma"]);
}

#[test]
fn one_of_two_nodes_switches_itself_off_at_most_twice() {
    let two = ["alpha", "gamma"];
    let mut cluster = Cluster::described(&two, &file(&two, "[quorum]\ntwo-node = true\n"), STRIP);
    cluster.join(&[&two]);
    cluster.pass(LONG);
    cluster.hanging.insert("fence on alpha".to_owned());
    request(&mut cluster, FencingPurpose::Fence);
    for _ in 0..2 {
        assert!(cluster.nodes[&node("gamma")].cib().status.fencing.wrong.is_empty());
        cluster.power_off("alpha");
        cluster.join(&[&["gamma"]]);
        cluster.pass(LONG);
        cluster.boot("alpha");
        cluster.join(&[&two]);
        cluster.settle();
    }
    cluster.hanging.clear();
    cluster.pass(LONG);
    assert!(!cluster.fenced.contains(&node("gamma")) && risks(&mut cluster).contains("the plug may be its own"));
}

#[test]
fn a_node_that_was_lost_before_a_request_has_not_called_its_device() {
    let mut cluster = Cluster::described(THREE, &text().replace("gamma]\n", "gamma]\nvotes = 3\n"), STRIP);
    cluster.join(&[THREE]);
    cluster.pass(LONG);
    cluster.hanging.insert("fence".to_owned());
    cluster.join(&[&["gamma"]]);
    cluster.settle();
    cluster.request("gamma", ControlRequest::Fence { node: node("gamma"), purpose: FencingPurpose::Test });
    cluster.settle();
    assert_eq!(cluster.nodes[&node("gamma")].cib().status.fencing.open.len(), 3, "{:?}", cluster.replies);
    cluster.hanging.clear();
    cluster.pass(LONG);
    assert_eq!(cluster.fenced.len(), 2);
    assert_eq!(cluster.nodes[&node("gamma")].cib().status.fencing.wrong, []);
}

#[test]
fn a_member_that_is_needed_for_quorum_leaves_after_the_on() {
    let mut cluster = cluster();
    cluster.hanging.insert("fence".to_owned());
    cluster.join(&[&["alpha", "beta"]]);
    cluster.settle();
    cluster.request("alpha", ControlRequest::Shutdown);
    cluster.pass(Duration::from_secs(10));
    let line = cluster.nodes[&node("alpha")].status_line();
    assert!(line.contains("a fenced node is switched on again") && !line.contains("may be fenced"), "{line}");
    cluster.hanging.clear();
    cluster.pass(Duration::from_secs(1));
    assert!(cluster.stops.contains_key("alpha") && cluster.switched == ["off gamma", "on gamma"]);
}

#[test]
fn an_operator_switches_off_a_node_whose_reboot_is_open() {
    let mut cluster = cluster();
    cluster.fencing_fails = 1000;
    isolate_gamma(&mut cluster);
    request(&mut cluster, FencingPurpose::SwitchOff);
    cluster.fencing_fails = 0;
    cluster.pass(LONG);
    assert_eq!(cluster.switched, ["off gamma"]);
}

#[test]
fn a_device_that_fails_its_test_is_a_risk_although_the_next_level_works() {
    let second = "[fencing.right]\nagent = \"fence_apc\"\nnodes = { gamma = \"9\" }\n";
    let mut cluster = Cluster::described(THREE, &(text() + second), STRIP);
    cluster.join(&[THREE]);
    cluster.pass(LONG);
    cluster.fencing_fails = 1;
    request(&mut cluster, FencingPurpose::Test);
    lose_gamma(&mut cluster, 5);
    cluster.pass(LONG);
    assert!(risks(&mut cluster).contains("pdu could not fence gamma"));
}

#[test]
fn good_checks_and_a_cold_start_do_not_replace_a_failed_test() {
    let mut cluster = cluster();
    cluster.fencing_fails = 1000;
    request(&mut cluster, FencingPurpose::Test);
    cluster.pass(LONG);
    cluster.fencing_fails = 0;
    for name in THREE {
        cluster.power_off(name);
        cluster.boot(name);
    }
    cluster.join(&[THREE]);
    cluster.pass(20 * LONG);
    assert!(risks(&mut cluster).contains("after the repair: paceline fencing test gamma"));
    request(&mut cluster, FencingPurpose::Test);
    isolate_gamma(&mut cluster);
    assert!(!risks(&mut cluster).contains("gamma cannot be fenced"));
}

#[test]
fn an_operator_switches_off_a_node_that_waits_for_its_on() {
    let mut cluster = cluster();
    cluster.failing.insert("on gamma".to_owned());
    cluster.join(&[&["alpha", "beta"]]);
    cluster.pass(Duration::from_millis(500));
    request(&mut cluster, FencingPurpose::SwitchOff);
    cluster.failing.clear();
    cluster.pass(LONG);
    assert_eq!(cluster.switched, ["off gamma", "off gamma"]);
    assert!(cluster.summary("alpha").fencing.is_empty());
}

#[test]
fn a_power_supply_that_the_cluster_has_left_off_is_no_evidence() {
    let second = "[fencing.right]\nagent = \"fence_apc\"\nnodes = { gamma = \"9\" }\n";
    let levels = "[nodes.gamma]\nfencing = [[\"pdu\", \"right\"]]\n";
    let mut cluster = Cluster::described(THREE, &(text().replace("[nodes.gamma]\n", levels) + second), STRIP);
    cluster.join(&[THREE]);
    cluster.pass(LONG);
    cluster.failing.insert("on 9".to_owned());
    isolate_gamma(&mut cluster);
    cluster.foreign_plugs.insert("9".to_owned());
    cluster.rejoin("gamma");
    cluster.pass(10 * LONG);
    let risks = risks(&mut cluster);
    assert!(risks.contains("may still be off") && !risks.contains("but it is running"), "{risks}");
}

#[test]
fn a_failed_attempt_outdates_the_checks() {
    let mut cluster = cluster();
    cluster.fencing_fails = 1000;
    isolate_gamma(&mut cluster);
    let gamma = cluster.nodes[&node("alpha")].cib().fencing().readiness().pop().unwrap();
    assert!(gamma.missing.is_some_and(|why| why.contains("does not answer")) && gamma.next_attempt_ms.is_some());
}

#[test]
fn another_member_switches_the_node_on_if_the_first_is_lost() {
    let mut cluster = cluster();
    cluster.failing.insert("on gamma".to_owned());
    cluster.join(&[&["alpha", "beta"]]);
    cluster.pass(Duration::from_millis(500));
    assert!(cluster.place("web").is_some_and(|place| place != "gamma"), "the failover does not wait");
    assert!(risks(&mut cluster).contains("the host of gamma may still be off: pdu on: the port does not open"));
    cluster.failing.clear();
    cluster.kill_daemon("alpha");
    cluster.boot("alpha");
    isolate_gamma(&mut cluster);
    assert!(cluster.switched == ["off gamma", "on gamma"] && !risks(&mut cluster).contains("may still be off"));
}

#[test]
fn an_operator_switches_a_node_off_and_on() {
    let mut cluster = cluster();
    request(&mut cluster, FencingPurpose::SwitchOff);
    isolate_gamma(&mut cluster);
    assert_eq!(cluster.switched, ["off gamma"]);
    cluster.ask("beta", ControlRequest::SwitchOn { node: node("gamma") });
    assert_eq!(cluster.switched, ["off gamma", "on gamma"]);
}

#[test]
fn a_disabled_device_is_not_called() {
    let mut cluster = cluster();
    let text = text().replace("agent = \"fence_apc\"", "agent = \"fence_apc\"\nenabled = false");
    cluster.ask("alpha", ControlRequest::apply(text, None));
    assert!(risks(&mut cluster).contains("gamma cannot be fenced now: pdu is disabled"));
    isolate_gamma(&mut cluster);
    assert!(cluster.switched.is_empty());
}

#[test]
fn the_evidence_outlasts_a_roll_back_another_name_and_another_timeout() {
    let mut cluster = miswired();
    cluster.foreign_plugs.clear();
    for params in ["ip = \"10.9.0.9\"", "power_timeout = 9, ipport = 623"] {
        let text = text().replace("[fencing.pdu]", &format!("[fencing.strip]\nparams = {{ {params} }}"));
        assert!(cluster.change("alpha", ControlRequest::apply(text, None)));
        assert_eq!(risks(&mut cluster).contains("but it is running"), params.contains("timeout"));
    }
    isolate_gamma(&mut cluster);
    assert!(cluster.switched.is_empty());
}

/// Lets gamma be lost, fenced and join again. Returns the seconds until it runs `web`, up to `limit`.
fn lose_gamma(cluster: &mut Cluster, limit: u64) -> u64 {
    isolate_gamma(cluster);
    cluster.rejoin("gamma");
    let has_web = |_: &u64| {
        cluster.pass(Duration::from_millis(1001));
        cluster.place("web").as_deref() == Some("gamma")
    };
    (1..limit).find(has_web).unwrap_or(limit)
}

#[test]
fn a_node_that_is_lost_repeatedly_waits_longer_each_time() {
    let mut cluster = cluster();
    assert_eq!([(); 4].map(|()| lose_gamma(&mut cluster, 200)), [1, 1, 60, 120]);
    assert_eq!(risks(&mut cluster), "");
    cluster.pass(Duration::from_secs(3600));
    assert_eq!(lose_gamma(&mut cluster, 200), 1, "the series has ended");
}

#[test]
fn an_unstable_node_gets_services_from_an_operator_or_as_the_last_node() {
    let standby = Some(NodeMode::Standby);
    for modes in [&[("gamma", None)][..], &[("alpha", standby), ("beta", standby)]] {
        let mut cluster = cluster();
        assert_eq!([(); 3].map(|()| lose_gamma(&mut cluster, 5)), [1, 1, 5]);
        assert!(risks(&mut cluster).contains("gamma was lost 3 times in a row: check its host and its link (10."));
        for (name, mode) in modes {
            set_mode(&mut cluster, name, *mode);
        }
        assert_eq!(cluster.place("web").as_deref(), Some("gamma"));
    }
}

/// Returns a cluster with these tables, in which gamma is online and unstable.
fn with_unstable_gamma(rest: &str) -> Cluster {
    let mut cluster = Cluster::described(THREE, &(text() + rest), STRIP);
    cluster.join(&[THREE]);
    cluster.pass(Duration::from_secs(10));
    assert_eq!([(); 3].map(|()| lose_gamma(&mut cluster, 5)), [1, 1, 5]);
    cluster
}

#[test]
fn an_operator_can_move_a_service_to_an_unstable_node() {
    let mut cluster = with_unstable_gamma("");
    cluster.change("alpha", super::cluster::move_to("web", "gamma"));
    cluster.pass(Duration::from_secs(5));
    assert_eq!(cluster.place("web").as_deref(), Some("gamma"));
}

#[test]
fn an_unstable_node_gets_only_the_services_that_no_other_node_can_run() {
    let (ip, db) = (service("ip"), service("db") + "prefer = { alpha = 50 }\navoid = [\"beta\"]\n");
    for relation in ["with = \"ip\"\n", "[groups.shop]\nmembers = [\"ip\", \"db\"]\n"] {
        let mut cluster = with_unstable_gamma(&format!("{ip}{db}{relation}"));
        assert_eq!(cluster.place("db").as_deref(), Some("alpha"));
        set_mode(&mut cluster, "alpha", Some(NodeMode::Standby));
        assert_eq!(["ip", "db", "web"].map(|it| cluster.place(it).unwrap_or_default()), ["gamma", "gamma", "beta"]);
    }
}

#[test]
fn an_unstable_node_runs_its_instance_and_is_the_last_choice_for_the_promotion() {
    let mut cluster = with_unstable_gamma(
        "[resources.many]\nagent = \"ocf:test:Dummy\"\n[clones.all]\nresource = \"many\"\npromotable = true\n",
    );
    assert!(cluster.running.contains(&(node("gamma"), "many".to_owned())));
    for (name, score, primary) in
        [("alpha", Some("5"), "alpha"), ("gamma", Some("9"), "alpha"), ("alpha", None, "gamma")]
    {
        cluster.set_attribute(name, "master-many", score);
        cluster.pass(Duration::from_secs(1));
        assert_eq!(cluster.promoted, [(node(primary), "many".to_owned())].into());
    }
}

#[test]
fn a_node_whose_only_device_is_disabled_is_not_fenced_and_no_preview_says_so() {
    let text = text().replace("agent = \"fence_apc\"", "agent = \"fence_apc\"\nenabled = false");
    let mut cluster = Cluster::described(THREE, &text, STRIP);
    cluster.join(&[THREE]);
    cluster.pass(Duration::from_secs(10));
    let fence = ControlRequest::Fence { node: node("gamma"), purpose: FencingPurpose::SwitchOff };
    for request in [ControlRequest::DryRun { of: Box::new(fence.clone()) }, fence] {
        assert!(super::cluster::refusal(cluster.ask("alpha", request)).contains("its fence device pdu is disabled"));
    }
}
