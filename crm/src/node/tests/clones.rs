//! Clones, promotable clones and cloned groups, with real executors and the scheduler.

use super::THREE;
use super::cluster::{Cluster, file, node};
use api::control::{ControlRequest, ControlResponse};
use api::event::EventKind;
use api::summary::ResourceCondition;
use api::{Attribute, AttributeTarget, OUTDATED_COPY};
use std::time::Duration;

const CLONE: &str = "[resources.many]\nagent = \"command\"\nstart = \"up\"\nstop = \"down\"\ncheck = \"check\"\n\
                     monitor = \"10s\"\n[clones.all]\nresource = \"many\"\n";

pub(super) const PROMOTABLE: &str = "[resources.many]\nagent = \"ocf:test:Stateful\"\noperations = [\n\
                          { name = \"monitor\", interval = \"10s\", role = \"promoted\" },\n\
                          { name = \"monitor\", interval = \"11s\", role = \"unpromoted\" }]\n\
                          [clones.all]\nresource = \"many\"\npromotable = true\nnotify = true\n";

const GROUP: &str = "[resources.many-a]\nagent = \"ocf:test:Dummy\"\nmonitor = \"10s\"\n\
                     [resources.many-b]\nagent = \"ocf:test:Dummy\"\nmonitor = \"10s\"\n\
                     [groups.both]\nmembers = [\"many-a\", \"many-b\"]\n[clones.all]\nresource = \"both\"\ninterleave = true\n";

fn places(cluster: &Cluster, service: &str) -> Vec<String> {
    let here = cluster.running.iter().filter(|(_, name)| name == service);
    here.map(|(node, _)| node.to_string()).collect()
}

fn promoted(cluster: &Cluster) -> Vec<String> {
    cluster.promoted.iter().map(|(node, _)| node.to_string()).collect()
}

#[test]
fn members_of_a_cloned_group_start_in_order_however_its_instances_start() {
    let mut cluster = Cluster::new(THREE, &file(THREE, &format!("{GROUP}ordered = false\n")));
    cluster.hanging.insert("start many-a".to_owned());
    cluster.join(&[THREE]);
    cluster.pass(Duration::from_secs(10));
    assert!(places(&cluster, "many-b").is_empty(), "{}", cluster.last_events(40));
}

#[test]
fn no_instance_is_promoted_while_one_could_neither_be_demoted_nor_stopped() {
    let blocking = PROMOTABLE.replace("operations = [", "operations = [{ name = \"stop\", on-fail = \"block\" },");
    let mut cluster = Cluster::started(THREE, &blocking);
    cluster.set_attribute("alpha", "master-many", Some("10"));
    cluster.rest("alpha");
    cluster.failing.extend(["demote many".to_owned(), "stop many".to_owned()]);
    cluster.set_attribute("beta", "master-many", Some("1000"));
    cluster.pass(Duration::from_secs(60));
    assert!(cluster.calls.contains_key("stop many"), "{}", cluster.last_events(40));
    assert_eq!(promoted(&cluster), ["alpha"]);
    // The operator stops it by hand.
    cluster.failing.clear();
    cluster.promoted.clear();
    cluster.ask("alpha", ControlRequest::Cleanup { resource: None, node: None });
    cluster.rest("alpha");
    assert_eq!(promoted(&cluster), ["beta"]);
}

#[test]
fn instances_without_a_partner_are_not_shown_as_starting() {
    let second = CLONE.replace("many", "many-b").replace("all", "second");
    let mut cluster =
        Cluster::started(THREE, &format!("{CLONE}replicas = 1\n{second}interleave = true\nafter = \"all\"\n"));
    cluster.rest("alpha");
    let summary = cluster.summary("alpha");
    let notes: Vec<&str> = summary.resources.iter().filter_map(|it| it.note.as_deref()).collect();
    let why = "it needs an instance of all on the same node (`interleave`), and none is assigned there";
    assert_eq!(notes, [format!("does not start on beta, gamma: {why}")]);
}

#[test]
fn a_resource_that_needs_some_promoted_instances_waits_for_their_promotion() {
    let order = "[[order]]\nfirst = \"all\"\nfirst-action = \"promote\"\nthen = \"db\"\nthen-action = \"start\"\n";
    let rest = format!("{PROMOTABLE}clone-min = 1\n{}{order}", super::cluster::service("db"));
    let mut cluster = Cluster::started(THREE, &rest);
    cluster.hanging.insert("promote many".to_owned());
    // The second score causes a new plan during the promotion.
    for (name, score) in [("alpha", "10"), ("beta", "5")] {
        cluster.set_attribute(name, "master-many", Some(score));
        cluster.pass(Duration::from_secs(2));
    }
    assert_eq!(cluster.place("db"), None, "{}", cluster.last_events(40));
    cluster.hanging.clear();
    cluster.rest("alpha");
    assert!(cluster.place("db").is_some());
}

#[test]
fn a_lower_number_of_instances_stops_only_one_that_nothing_needs() {
    let dependent = super::cluster::service("db") + "with = \"all\"\nprefer = { gamma = 10 }\n";
    for (clone, rest) in [(PROMOTABLE, ""), (CLONE, dependent.as_str())] {
        let mut cluster = Cluster::started(THREE, &format!("{clone}{rest}"));
        [("gamma", "100"), ("alpha", "50"), ("beta", "50")]
            .iter()
            .for_each(|(name, it)| cluster.set_attribute(name, "master-many", Some(it)));
        cluster.rest("alpha");
        cluster.events.clear();
        let text = file(THREE, &format!("{clone}replicas = 2\n{rest}"));
        cluster.ask("alpha", ControlRequest::apply(text, None));
        cluster.rest("alpha");
        let mut orders = cluster.logged("alpha", EventKind::Ordered);
        orders.retain(|order| !order.starts_with("notify"));
        assert_eq!(orders, ["stop many on beta"], "{clone}");
    }
}

#[test]
fn a_resource_that_needs_some_instances_does_not_wait_for_the_others() {
    let database = super::cluster::service("db");
    let others = format!("{}{}", super::cluster::service("a"), super::cluster::service("b"));
    let set = "[[order]]\nsets = [{ members = [\"a\", \"b\"], sequential = false, require-all = false }, \
               { members = [\"db\"] }]\n";
    for (rest, slow, starts) in [
        (format!("{CLONE}clone-min = 1\n{database}after = \"all\"\n"), &["beta", "gamma"][..], true),
        (format!("{CLONE}clone-min = 1\n{database}after = \"all\"\n"), THREE, false),
        (PROMOTABLE.replace("notify = true", "clone-min = 1") + &database + "after = \"all\"\n", THREE, false),
        (format!("{CLONE}clone-min = 2\n{database}after = \"all\"\n"), &["gamma"], true),
        (format!("{CLONE}clone-min = 2\n{database}after = \"all\"\n"), &["beta", "gamma"], false),
        (format!("{CLONE}{database}after = \"all\"\n"), &["gamma"], false),
        (format!("{others}{database}{set}"), &["alpha"], true),
    ] {
        let mut cluster = Cluster::new(THREE, &file(THREE, &rest));
        let hangs = |what: &'static str| slow.iter().map(move |node| format!("start {what} on {node}"));
        cluster.hanging.extend(hangs("many").chain(hangs("a")));
        cluster.join(&[THREE]);
        cluster.pass(Duration::from_secs(5));
        assert_eq!(cluster.place("db").is_some(), starts, "{rest}\n{}", cluster.last_events(40));
        // An event that leads to a new plan does not change that.
        cluster.set_attribute("alpha", "master-many", Some("1"));
        cluster.running.retain(|(_, name)| name != "db");
        cluster.pass(Duration::from_secs(12));
        assert_eq!(cluster.place("db").is_some(), starts, "{rest}\n{}", cluster.last_events(40));
        cluster.hanging.clear();
        cluster.rest("alpha");
        assert!(cluster.place("db").is_some());
    }
}

#[test]
fn a_clone_runs_everywhere_and_what_is_lost_with_a_node_comes_back_with_it() {
    let mut cluster = Cluster::started(THREE, CLONE);
    cluster.rest("alpha");
    assert_eq!(places(&cluster, "many"), THREE);
    let summary = cluster.summary("beta");
    assert_eq!((summary.resources[0].nodes.len(), summary.resources[0].state), (3, ResourceCondition::Started));
    assert_eq!(summary.resources[0].clone.as_ref().map(ToString::to_string).as_deref(), Some("all"));
    assert!(summary.risks.is_empty(), "{:?}", summary.risks);
    cluster.lose("gamma");
    cluster.rest("alpha");
    assert_eq!(places(&cluster, "many"), ["alpha", "beta"]);
    cluster.rejoin("gamma");
    cluster.rest("alpha");
    assert_eq!(places(&cluster, "many"), THREE);
}

#[test]
fn one_instance_is_promoted_and_another_only_once_its_node_is_off() {
    let mut cluster = Cluster::started(THREE, PROMOTABLE);
    cluster.rest("alpha");
    assert_eq!(
        (places(&cluster, "many").len(), promoted(&cluster).len()),
        (3, 0),
        "no instance has a promotion score \
     yet"
    );
    cluster.set_attribute("beta", "master-many", Some("10"));
    cluster.set_attribute("gamma", "master-many", Some("5"));
    cluster.rest("alpha");
    assert_eq!(promoted(&cluster), ["beta"]);
    assert_eq!(cluster.summary("alpha").resources[0].promoted, [node("beta")]);
    assert!(!cluster.notified.is_empty());
    // beta is lost, but not off: its instance stays promoted until the fencing is complete.
    cluster.fencing_fails = 2;
    cluster.join(&[&["alpha", "gamma"], &["beta"]]);
    cluster.kill_daemon("beta");
    cluster.settle();
    assert_eq!(promoted(&cluster), ["beta"], "no other instance before the fencing");
    cluster.rest("alpha");
    assert_eq!((promoted(&cluster), cluster.fenced.clone()), (vec!["gamma".to_owned()], vec![node("beta")]));
    // PAF waits for the position of each active instance that does not stop.
    let stopped =
        cluster.notified.iter().rfind(|(what, _)| what == "post stop on gamma").map(|(_, nodes)| nodes.as_str());
    assert_eq!(stopped, Some("beta"), "{:#?}", cluster.notified);
}

#[test]
fn a_promotion_follows_the_score_and_never_doubles() {
    let mut cluster = Cluster::started(THREE, PROMOTABLE);
    cluster.set_attribute("alpha", "master-many", Some("5"));
    cluster.rest("alpha");
    assert_eq!(promoted(&cluster), ["alpha"]);
    cluster.set_attribute("gamma", "master-many", Some("1000"));
    cluster.rest("alpha");
    assert_eq!(promoted(&cluster), ["gamma"]);
    assert_eq!(places(&cluster, "many"), THREE);
}

#[test]
fn a_cloned_group_runs_everywhere_in_its_order() {
    let mut cluster = Cluster::started(THREE, GROUP);
    cluster.rest("alpha");
    assert_eq!(places(&cluster, "many-a"), THREE);
    assert_eq!(places(&cluster, "many-b"), THREE);
    cluster.running.retain(|(place, name)| !(place.as_str() == "beta" && name == "many-a"));
    cluster.hanging.insert("stop many-b".to_owned());
    cluster.pass(Duration::from_secs(11));
    let plan = cluster.ask("alpha", ControlRequest::Plan { text: file(THREE, GROUP) });
    let ControlResponse::Plan { preview, .. } = plan else { panic!("{plan:?}") };
    let because: Vec<String> = preview.actions.into_iter().map(|action| action.why).collect();
    assert!(because.iter().any(|why| why.contains("failed on beta: not running")), "{because:?}");
    cluster.hanging.clear();
    cluster.rest("alpha");
    assert_eq!(places(&cluster, "many-a").len(), 3, "the failed instance is recovered on its node");
    assert_eq!(cluster.summary("alpha").failures.len(), 1);
}

/// Returns the orders that contain these words.
fn orders(cluster: &Cluster, words: &str) -> usize {
    cluster.logged("alpha", EventKind::Ordered).iter().filter(|text| text.contains(words)).count()
}

#[test]
fn two_promotable_clones_are_promoted_at_once_whatever_else_is_noted_meanwhile() {
    let file = PROMOTABLE.to_owned() + &PROMOTABLE.replace("many", "many-b").replace("clones.all", "clones.more");
    let mut cluster = Cluster::started(THREE, &file);
    cluster.rest("alpha");
    let before = orders(&cluster, "notify many");
    cluster.hanging.extend(["notify many".to_owned(), "notify many-b".to_owned()]);
    for resource in ["many", "many-b"] {
        let subject = AttributeTarget::Transient { node: node("beta") };
        let attribute = Attribute { subject, name: format!("master-{resource}"), value: Some("10".to_owned()) };
        cluster.ask("beta", ControlRequest::SetAttribute { attribute });
    }
    let remark = |cluster: &mut Cluster, value: &str| {
        let attribute = Attribute {
            subject: AttributeTarget::Transient { node: node("gamma") },
            name: "remark".to_owned(),
            value: Some(value.to_owned()),
        };
        cluster.ask("gamma", ControlRequest::SetAttribute { attribute });
        cluster.run();
    };
    remark(&mut cluster, "1");
    assert_eq!(orders(&cluster, "notify many"), before + 6, "{}", cluster.last_events(60));
    cluster.hanging.remove("notify many");
    remark(&mut cluster, "2");
    assert_eq!(cluster.promoted, [(node("beta"), "many".to_owned())].into(), "{}", cluster.last_events(60));
    cluster.hanging.clear();
    remark(&mut cluster, "3");
    assert_eq!(cluster.promoted.len(), 2, "{}", cluster.last_events(60));
    // Each instance of both clones is notified once before and once after the promotion.
    assert_eq!(orders(&cluster, "notify many"), before + 12, "{}", cluster.last_events(60));
}

#[test]
fn a_notification_without_a_reply_does_not_prevent_the_promotion() {
    let mut cluster = Cluster::started(THREE, PROMOTABLE);
    cluster.rest("alpha");
    cluster.hanging.insert("notify many".to_owned());
    cluster.set_attribute("beta", "master-many", Some("10"));
    cluster.pass(Duration::from_secs(60));
    assert_eq!(promoted(&cluster), ["beta"], "{}", cluster.last_events(60));
}

#[test]
fn a_failure_that_a_restart_ended_has_no_effect_after_a_later_demotion() {
    let mut cluster = Cluster::started(THREE, PROMOTABLE);
    cluster.set_attribute("beta", "master-many", Some("10"));
    cluster.rest("alpha");
    cluster.lose("beta");
    cluster.rest("alpha");
    cluster.boot("beta");
    // The probe reports a crashed primary.
    cluster.answers.insert("check many".to_owned(), 9);
    cluster.hanging.extend(["demote many".to_owned(), "stop many".to_owned()]);
    cluster.join(&[THREE]);
    cluster.settle();
    cluster.answers.clear();
    cluster.hanging.clear();
    cluster.rest("alpha");
    assert_eq!((orders(&cluster, "stop many on beta"), places(&cluster, "many").len()), (1, 3));
    cluster.set_attribute("beta", "master-many", Some("10"));
    cluster.rest("alpha");
    assert_eq!(promoted(&cluster), ["beta"]);
    cluster.set_attribute("gamma", "master-many", Some("1000"));
    cluster.rest("alpha");
    assert_eq!(promoted(&cluster), ["gamma"]);
    assert_eq!(orders(&cluster, "stop many on beta"), 1, "{}", cluster.last_events(60));
}

#[test]
fn an_outdated_copy_of_a_disk_is_not_promoted() {
    let disk = PROMOTABLE.replace("operations", "params = { drbd_resource = \"shop\" }\noperations");
    let mut cluster = Cluster::started(THREE, &disk);
    cluster.set_attribute("alpha", "master-many", Some("100"));
    cluster.set_attribute("beta", "master-many", Some("50"));
    cluster.rest("alpha");
    assert_eq!(promoted(&cluster), ["alpha"]);
    let record = |cluster: &mut Cluster, resource: &str, value: Option<&str>| {
        let subject = AttributeTarget::Node { node: node("beta") };
        let attribute =
            Attribute { subject, name: format!("{OUTDATED_COPY}{resource}"), value: value.map(str::to_owned) };
        cluster.change("gamma", ControlRequest::SetAttribute { attribute });
    };
    record(&mut cluster, "shop", Some("1"));
    cluster.lose("alpha");
    cluster.rest("beta");
    assert!(promoted(&cluster).is_empty(), "{}", cluster.last_events(40));
    let risks = cluster.summary("gamma").risks;
    assert!(risks.iter().any(|risk| risk.text.contains("the DRBD resource shop is outdated on beta")), "{risks:#?}");
    // The record of another disk does not matter.
    record(&mut cluster, "other", Some("1"));
    record(&mut cluster, "shop", None);
    cluster.rest("beta");
    assert_eq!(promoted(&cluster), ["beta"]);
}

#[test]
fn a_copy_without_a_disk_is_a_risk() {
    for (params, score, is_risk) in [
        ("drbd_resource = 'shop'", "10", true),
        ("drbd_resource = 'shop'", "1000", false),
        ("drbd_resource = 'shop', adjust_master_score = '0 7 10 100'", "7", true),
        ("drbd_resource = 'shop', adjust_master_score = '0 7 10 100'", "10", false),
        ("other = 'shop'", "10", false),
    ] {
        let mut cluster =
            Cluster::started(THREE, &PROMOTABLE.replace("operations", &format!("params = {{ {params} }}\noperations")));
        cluster.set_attribute("beta", "master-many", Some(score));
        cluster.rest("alpha");
        let risks = cluster.summary("gamma").risks;
        assert_eq!(
            risks.iter().any(|it| it.text.contains("shop has no complete copy on beta")),
            is_risk,
            "{params}: {score}"
        );
    }
}

/// PAF repairs a crashed standby only if the notification before its stop lists its start.
#[test]
fn a_crashed_standby_is_stopped_in_the_transition_that_starts_it() {
    for (losses, seconds_alone) in [(0, 0), (1, 0), (1, 5), (4, 0)] {
        let mut cluster = Cluster::idle(THREE, PROMOTABLE);
        cluster.set_attribute("alpha", "master-many", Some("10"));
        cluster.hanging.insert("stop many".to_owned());
        for loss in 1..=losses {
            cluster.lose("gamma");
            cluster.pass(Duration::from_secs(10));
            cluster.answers.extend((loss == losses).then(|| ("check many on gamma".to_owned(), 1)));
            cluster.boot("gamma");
            cluster.join(&[&["alpha", "beta"], &["gamma"]]);
            if seconds_alone > 0 {
                cluster.pass(Duration::from_secs(seconds_alone));
            }
            cluster.join(&[THREE]);
            cluster.run();
        }
        cluster.answers.insert("check many on gamma".to_owned(), 1);
        cluster.pass(Duration::from_secs(12));
        cluster.answers.clear();
        cluster.hanging.clear();
        cluster.run();
        let starts = &cluster.calls["stop many on gamma"]["OCF_RESKEY_CRM_meta_notify_start_uname"];
        assert_eq!(starts, "gamma", "after {losses} losses, {seconds_alone} s without quorum");
    }
}

#[test]
fn a_standby_that_keeps_failing_does_not_delay_the_promotion_of_another() {
    let mut cluster = Cluster::idle(THREE, PROMOTABLE);
    cluster.set_attribute("alpha", "master-many", Some("10"));
    cluster.set_attribute("beta", "master-many", Some("5"));
    cluster.failing.insert("check many on gamma".to_owned());
    cluster.pass(Duration::from_secs(100));
    cluster.change("beta", super::cluster::node_mode("alpha", Some(config::NodeMode::Standby)));
    cluster.run();
    assert_eq!(cluster.promoted, [(node("beta"), "many".to_owned())].into(), "{}", cluster.last_events(60));
    assert!(cluster.ordered("beta", "start many on gamma") < 12);
}

/// Returns a cluster with its primary on alpha, in which an operation of the standby on gamma takes minutes.
fn with_slow_standby(options: &str, operation: &str) -> Cluster {
    let slow = "operations = [{ name = \"start\", timeout = \"9m\" }, { name = \"stop\", timeout = \"9m\" },";
    let clone = PROMOTABLE.replace("notify = true", options).replace("operations = [", slow);
    let mut cluster =
        Cluster::idle(THREE, &format!("{clone}{}with-promoted = \"all\"\n", super::cluster::service("vip")));
    cluster.set_attribute("alpha", "master-many", Some("1000"));
    cluster.set_attribute("beta", "master-many", Some("500"));
    cluster.rest("alpha");
    cluster.hanging.insert(format!("{operation} many on gamma"));
    cluster.running.remove(&(node("gamma"), "many".to_owned()));
    cluster.pass(Duration::from_secs(12));
    cluster
}

#[test]
#[ignore = "slow"]
fn a_slow_standby_does_not_delay_the_recovery_of_the_primary() {
    for (options, operation) in [("", "start"), ("", "stop"), ("notify = true", "start"), ("notify = true", "stop")] {
        let mut cluster = with_slow_standby(options, operation);
        // The second failure needs the new monitor.
        for _ in 0..2 {
            cluster.running.remove(&(node("alpha"), "many".to_owned()));
            cluster.promoted.clear();
            cluster.pass(Duration::from_secs(13));
            assert_eq!(promoted(&cluster), ["alpha"], "{options} {operation}\n{}", cluster.last_events(40));
            assert_eq!(places(&cluster, "vip"), ["alpha"]);
        }
        let active = cluster.calls["promote many on alpha"].get("OCF_RESKEY_CRM_meta_notify_active_uname");
        assert!(active.is_none_or(|it| !it.contains("gamma")), "{active:?}");
        cluster.hanging.clear();
        cluster.rest("alpha");
        assert_eq!(places(&cluster, "many"), THREE);
    }
}

#[test]
fn a_failover_waits_for_a_start_only_if_the_agent_may_need_that_instance() {
    for (options, expected) in [("", &["beta"][..]), ("notify = true", &[]), ("ordered = true", &[])] {
        let mut cluster = with_slow_standby(options, "start");
        cluster.lose("alpha");
        cluster.pass(Duration::from_secs(10));
        assert_eq!(promoted(&cluster), expected, "{options}\n{}", cluster.last_events(40));
        assert_eq!(places(&cluster, "vip"), expected);
    }
}

#[test]
fn the_first_promotion_waits_for_all_starts_unless_the_instance_declines() {
    let rest = PROMOTABLE.replace("notify = true", "") + &super::cluster::service("db") + "after = \"all\"\n";
    let mut cluster = Cluster::new(THREE, &file(THREE, &rest));
    cluster.hanging.insert("start many on gamma".to_owned());
    cluster.join(&[THREE]);
    cluster.pass(Duration::from_secs(5));
    for (name, score, expected) in [("alpha", "10", &[][..]), ("gamma", "-1", &["alpha"])] {
        cluster.set_attribute(name, "master-many", Some(score));
        cluster.pass(Duration::from_secs(2));
        assert_eq!(promoted(&cluster), expected, "{}", cluster.last_events(40));
        assert_eq!(cluster.place("db"), None, "it starts after all instances");
    }
}

#[test]
fn a_failed_primary_restarts_while_the_promotion_of_another_waits_for_a_slow_standby() {
    let mut cluster = with_slow_standby("notify = true", "start");
    cluster.hanging.insert("stop many on alpha".to_owned());
    cluster.running.remove(&(node("alpha"), "many".to_owned()));
    cluster.promoted.clear();
    cluster.pass(Duration::from_secs(11));
    cluster.set_attribute("alpha", "master-many", None);
    cluster.hanging.remove("stop many on alpha");
    cluster.pass(Duration::from_secs(2));
    assert!(places(&cluster, "many").contains(&"alpha".to_owned()), "{}", cluster.last_events(40));
    assert!(promoted(&cluster).is_empty());
    // The late notification about the slow start must not name alpha as promoted.
    cluster.set_attribute("beta", "master-many", None);
    cluster.hanging.clear();
    cluster.rest("alpha");
    let last = &cluster.calls["notify many on beta"];
    assert_eq!(
        ["start", "promoted"].map(|it| &last[&format!("OCF_RESKEY_CRM_meta_notify_{it}_uname")]),
        ["gamma", " "]
    );
}
