//! Tests of single changes, without running nodes.

use super::*;
use api::control::Refusal;
use api::{OverrideEdit, RefusedChange};
use config::{AgentRef, FencingAction, OperationName};
use fencing::FencingAttempt;
use membership::Incarnation;
use resource_agents::{ActionReport, Operation, OrderId, Outcome};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

pub(crate) const QUORATE: ViewContext = ViewContext { view: 7, quorate: true };
pub(crate) const MINORITY: ViewContext = ViewContext { view: 7, quorate: false };

pub(crate) fn node(name: &str) -> NodeId {
    NodeId::new(name).unwrap()
}

fn somebody() -> Author {
    Author { is_edit: false, user: "alice".to_owned(), node: node("alpha"), wall_ms: 0 }
}

pub(crate) fn web() -> ResourceId {
    ResourceId::new("web").unwrap()
}

/// Returns a CIB with alpha in incarnation 1, beta in incarnation 2, and a service whose failures expire after 60 s.
pub(crate) fn cib() -> Cib {
    let text = "[cluster]\nname = \"test\"\n[nodes.alpha]\naddresses = [\"10.0.0.1\"]\n[nodes.beta]\n\
                addresses = [\"10.0.0.2\"]\n[fencing.pdu]\nagent = \"fence_pdu\"\nnodes = [\"alpha\", \"beta\"]\n\
                accept-lock-out-only = true\n\
                [resources.web]\nagent = \"command\"\nstart = \"up\"\nstop = \"down\"\ncheck = \"check\"\n\
                failure-timeout = \"60s\"\n";
    cib_of(text.to_owned())
}

pub(crate) fn cib_of(text: String) -> Cib {
    let mut cib = Cib::new(Durable::first(text)).unwrap();
    begin(&mut cib, &[("alpha", 1), ("beta", 2)]);
    cib
}

pub(crate) fn begin(cib: &mut Cib, members: &[(&str, u64)]) -> Vec<MemberChange> {
    let members =
        members.iter().map(|(name, incarnation)| (node(name), Incarnation(*incarnation))).collect::<BTreeMap<_, _>>();
    let own = members.keys().map(|name| (name.clone(), cib.status.nodes[name].clone())).collect();
    let turns = cib.begin_view(&members, &own);
    // A quorum has stored the view.
    cib.status.joining.clear();
    turns
}

pub(crate) fn start(place: &str) -> Operation {
    Operation {
        resource: web(),
        agent: AgentRef::Command(config::CommandLines::default()),
        name: OperationName::Start,
        interval: None,
        timeout: Duration::from_secs(20),
        params: BTreeMap::new(),
        node: node(place),
        expect: Outcome::Ok,
        is_recovery: false,
        last_seen: Default::default(),
        stop_policy: Default::default(),
        tolerated_failures: None,
        check: None,
        extra_run: None,
        meta: BTreeMap::new(),
    }
}

pub(crate) fn from(counter: u64) -> ChangeOrigin {
    ChangeOrigin { node: node("beta"), incarnation: Incarnation(2), counter, user: None }
}

/// Makes alpha announce that it leaves.
fn say_goodbye(cib: &mut Cib) {
    let origin = ChangeOrigin { node: node("alpha"), incarnation: Incarnation(1), counter: 1, user: None };
    cib.apply(&origin, &CibChange::Leaving { node: node("alpha") }, QUORATE);
}

fn result(order: u64, name: OperationName, outcome: Outcome, wall_ms: u64) -> CibChange {
    let report = ActionReport {
        order: (order > 0).then_some(OrderId(order.into())),
        resource: web(),
        name,
        interval: None,
        outcome,
        expect: Outcome::Ok,
        reason: None,
        elapsed: Duration::ZERO,
        lacks_program: false,
        is_unproven: false,
        lacks_link: false,
        queued: Default::default(),
        log: Vec::new(),
    };
    CibChange::Record { node: node("alpha"), incarnation: Incarnation(1), report, wall_ms }
}

fn failures(cib: &Cib) -> (u32, bool) {
    let history = cib.history(&node("alpha"), &web()).unwrap();
    (history.failure_count(), history.failures.iter().any(|failure| failure.fatal))
}

#[test]
fn a_change_is_applied_once_per_incarnation_of_its_sender() {
    let mut cib = cib();
    let change = CibChange::Leaving { node: node("alpha") };
    assert!(matches!(cib.apply(&from(1), &change, QUORATE), Applied::Changed(_)));
    assert_eq!(cib.apply(&from(1), &change, QUORATE), Applied::Repeated);
    assert_eq!(cib.apply(&from(2), &change, QUORATE), Applied::Unchanged);
    let next_incarnation = ChangeOrigin { incarnation: Incarnation(9), ..from(1) };
    assert_eq!(cib.apply(&next_incarnation, &change, QUORATE), Applied::Unchanged);
}

#[test]
fn an_order_is_in_flight_until_its_result_and_a_late_result_is_not_counted_twice() {
    let mut cib = cib();
    cib.record_order(OrderId(3), &start("alpha"), None, QUORATE).unwrap();
    assert!(
        cib.record_order(OrderId(4), &start("beta"), None, QUORATE).unwrap_err().contains("may still run on alpha")
    );
    cib.apply(&from(1), &result(3, OperationName::Start, Outcome::TimedOut, 1000), QUORATE);
    assert!(cib.history(&node("alpha"), &web()).unwrap().pending.is_empty());
    assert_eq!(failures(&cib), (1, true));
    cib.apply(&from(2), &result(3, OperationName::Start, Outcome::Error, 1001), QUORATE);
    assert_eq!(failures(&cib).0, 1);
}

#[test]
fn an_order_that_was_answered_cannot_time_out_any_more() {
    let mut cib = cib();
    let stop = Operation { name: OperationName::Stop, ..start("alpha") };
    cib.record_order(OrderId(3), &stop, None, QUORATE).unwrap();
    cib.apply(&from(1), &result(3, OperationName::Stop, Outcome::Ok, 1000), QUORATE);
    // The DC reported a timeout just before the node's own result was delivered.
    let late = cib.apply(&from(2), &result(3, OperationName::Stop, Outcome::TimedOut, 1001), QUORATE);
    assert_eq!(late, Applied::Unchanged);
    assert_eq!(cib.history(&node("alpha"), &web()).unwrap().activity(), Activity::Inactive);
    // In the opposite order the node's own result comes last and counts.
    cib.record_order(OrderId(4), &stop, None, QUORATE).unwrap();
    cib.apply(&from(3), &result(4, OperationName::Stop, Outcome::TimedOut, 1002), QUORATE);
    assert_eq!(cib.history(&node("alpha"), &web()).unwrap().activity(), Activity::Doubtful);
    cib.apply(&from(4), &result(4, OperationName::Stop, Outcome::Ok, 1003), QUORATE);
    assert_eq!(cib.history(&node("alpha"), &web()).unwrap().activity(), Activity::Inactive);
}

#[test]
fn a_minority_orders_no_start() {
    assert!(cib().record_order(OrderId(3), &start("alpha"), None, MINORITY).is_err());
    let stop = Operation { name: OperationName::Stop, ..start("alpha") };
    assert!(cib().record_order(OrderId(3), &stop, None, MINORITY).is_ok());
}

#[test]
fn what_was_promoted_before_its_failure_was_forgotten_keeps_others_from_it_until_somebody_has_looked() {
    let promotable = "[clones.all]\nresource = \"web\"\npromotable = true\n";
    let inline = "agent = \"command\"\nstart = \"up\"\nstop = \"down\"\ncheck = \"check\"\n";
    let mut cib = cib_of(cib().durable.text.replace(inline, "agent = \"ocf:test:Stateful\"\n") + promotable);
    let promote = Operation { name: OperationName::Promote, ..start("beta") };
    cib.record_order(OrderId(2), &promote, None, QUORATE).expect("no instance is promoted");
    cib.status.nodes.get_mut(&node("beta")).unwrap().resources.clear();
    cib.apply(&from(1), &result(0, OperationName::Start, Outcome::Ok, 1_000), QUORATE);
    cib.apply(&from(2), &result(0, OperationName::Promote, Outcome::Ok, 2_000), QUORATE);
    assert!(cib.record_order(OrderId(3), &promote, None, QUORATE).is_err(), "it is promoted on alpha");
    cib.apply(&from(3), &result(0, OperationName::Monitor, Outcome::Error, 3_000), QUORATE);
    cib.apply(&from(4), &CibChange::Cleanup { resource: None, node: None, is_stopped: false }, QUORATE);
    assert_eq!(cib.history(&node("alpha"), &web()).unwrap().activity(), Activity::Unknown);
    assert!(cib.record_order(OrderId(4), &promote, None, QUORATE).is_err(), "it may still be promoted there");
    cib.apply(&from(5), &result(0, OperationName::Monitor, Outcome::NotRunning, 4_000), QUORATE);
    cib.record_order(OrderId(5), &promote, None, QUORATE).expect("it was probed");
}

#[test]
fn an_expired_failure_does_not_count_together_with_a_new_one() {
    let mut cib = cib();
    for (counter, wall_ms) in [(1, 1_000), (2, 2_000), (3, 70_000)] {
        cib.apply(&from(counter), &result(0, OperationName::Stop, Outcome::Error, wall_ms), QUORATE);
        assert_eq!(failures(&cib).0, [1, 2, 1][counter as usize - 1]);
    }
}

#[test]
fn a_failure_that_its_forgetting_did_not_know_of_stays() {
    let mut cib = cib();
    cib.apply(&from(1), &result(0, OperationName::Stop, Outcome::Error, 1_000), QUORATE);
    let known = cib.status.calls;
    cib.apply(&from(2), &result(0, OperationName::Stop, Outcome::Error, 2_000), QUORATE);
    let clear = |known| CibChange::ClearFailures { node: node("alpha"), resource: web(), known };
    let forget = |known| CibChange::Forget { node: node("alpha"), resource: web(), known };
    assert_eq!(cib.apply(&from(3), &clear(known), QUORATE), Applied::Unchanged);
    assert_eq!(cib.apply(&from(4), &forget(known), QUORATE), Applied::Unchanged);
    assert_eq!(failures(&cib).0, 2);
    assert!(matches!(cib.apply(&from(5), &clear(known + 1), QUORATE), Applied::Changed(_)));
    assert!(matches!(cib.apply(&from(6), &forget(known + 1), QUORATE), Applied::Changed(_)));
    assert!(cib.history(&node("alpha"), &web()).is_none());
}

#[test]
fn a_result_of_an_earlier_incarnation_is_ignored() {
    let mut cib = cib();
    begin(&mut cib, &[("alpha", 5), ("beta", 2)]);
    let applied = cib.apply(&from(1), &result(0, OperationName::Start, Outcome::Ok, 0), QUORATE);
    assert_eq!(applied, Applied::Unchanged);
}

pub(crate) fn request(number: u64) -> CibChange {
    let incarnation = Some(Incarnation(number));
    let view = QUORATE.view;
    let (failed, reason) = (BTreeSet::new(), "lost".to_owned());
    CibChange::RequestFencing {
        view,
        target: node("alpha"),
        incarnation,
        is_lost: false,
        purpose: Default::default(),
        failed,
        reason,
        wall_ms: 0,
    }
}

pub(crate) fn attempt(number: u32, result: Result<(), String>) -> CibChange {
    let request = fencing::RequestId(0);
    let (by, action, elapsed) = (node("beta"), FencingAction::Reboot, Duration::ZERO);
    let (target, incarnation) = (node("alpha"), Some(Incarnation(1)));
    let attempt = FencingAttempt {
        request,
        target,
        incarnation,
        number,
        by,
        devices: Vec::new(),
        action,
        result,
        elapsed,
        wirings: [].into(),
        then_on: Vec::new(),
    };
    CibChange::FencingAttempted { attempt, wall_ms: 0 }
}

#[test]
fn fencing_goes_from_request_over_failure_to_verdict() {
    let mut cib = cib();
    begin(&mut cib, &[("beta", 2)]);
    assert_eq!(cib.status.nodes[&node("alpha")].state, NodeState::Lost { incarnation: Incarnation(1) });
    assert_eq!(cib.apply(&from(1), &request(1), MINORITY), Applied::Unchanged);
    assert_eq!(cib.apply(&from(2), &request(8), QUORATE), Applied::Unchanged, "another life");
    assert!(matches!(cib.apply(&from(3), &request(1), QUORATE), Applied::Changed(ChangeNews::FencingRequested(_))));
    assert_eq!(cib.apply(&from(4), &request(1), QUORATE), Applied::Unchanged, "one request is enough");
    let failed = attempt(0, Err("no answer".to_owned()));
    assert!(matches!(cib.apply(&from(5), &failed, QUORATE), Applied::Changed(ChangeNews::FencingFailed { .. })));
    assert_eq!(cib.apply(&from(6), &attempt(0, Ok(())), QUORATE), Applied::Unchanged, "a late result");
    assert!(matches!(cib.apply(&from(7), &attempt(1, Ok(())), QUORATE), Applied::Changed(ChangeNews::Fenced { .. })));
    assert_eq!(cib.status.nodes[&node("alpha")].state, NodeState::Offline);
    assert_eq!(cib.fencing().fencings().count(), 2);
    // The ring detects the loss later than the fence device. It is not counted as another loss.
    assert!(begin(&mut cib, &[("beta", 2)]).is_empty());
}

#[test]
fn an_open_request_follows_the_cluster_file() {
    let mut cib = cib();
    begin(&mut cib, &[("beta", 2)]);
    cib.apply(&from(1), &request(1), QUORATE);
    let text = format!("{}[properties]\nfencing-action = \"off\"\n", cib.durable.text);
    cib.apply(&from(2), &CibChange::Configure { view: QUORATE.view, base: None, text, author: somebody() }, QUORATE);
    assert_eq!(cib.status.fencing.open.values().next().unwrap().action, FencingAction::Off);
    // The attempt had begun as a reboot and is reported as one.
    cib.apply(&from(3), &attempt(0, Ok(())), QUORATE);
    assert_eq!(cib.fencing().fencings().next().unwrap().action, FencingAction::Reboot);
}

#[test]
fn a_fencing_whose_target_was_faster_is_in_the_history() {
    for (incarnation, how) in
        [(1, "it had not restarted. If its host was paused, raise `token`"), (5, "it had restarted")]
    {
        let mut cib = cib();
        begin(&mut cib, &[("beta", 2)]);
        cib.apply(&from(1), &request(1), QUORATE);
        begin(&mut cib, &[("alpha", incarnation), ("beta", 2)]);
        assert!(cib.status.fencing.open.is_empty());
        let history: Vec<_> = cib.fencing().fencings().collect();
        let [entry] = history[..] else { panic!("{history:?}") };
        let why = entry.result.as_ref().unwrap_err();
        assert_eq!(*why, format!("alpha came back before its fencing was confirmed; {how}"));
        assert_eq!((&entry.by, entry.reason.as_str()), (&None, "lost"));
    }
}

#[test]
fn fencing_that_an_earlier_view_wanted_is_not_begun() {
    let mut cib = cib();
    // Alpha was missing in the previous view. In this one, in which the change is sent again, it is a member.
    let later = ViewContext { view: QUORATE.view + 1, ..QUORATE };
    assert_eq!(cib.apply(&from(1), &request(1), later), Applied::Unchanged);
    assert!(matches!(cib.apply(&from(2), &request(1), QUORATE), Applied::Changed(ChangeNews::FencingRequested(_))));
}

#[test]
fn a_node_that_is_about_to_be_gone_gets_no_orders() {
    let mut cib = cib();
    let probe = Operation { name: OperationName::Monitor, ..start("alpha") };
    say_goodbye(&mut cib);
    cib.record_order(OrderId(1), &probe, None, QUORATE).expect("it was not probed yet, so it has not left");
    cib.apply(&from(2), &result(1, OperationName::Monitor, Outcome::NotRunning, 0), QUORATE);
    assert!(cib.cluster().runs_nothing(&node("alpha")));
    for (operation, number) in [(&start("alpha"), 2), (&probe, 3)] {
        let why = cib.record_order(OrderId(number), operation, None, QUORATE).unwrap_err();
        assert_eq!(why, "alpha is leaving and accepts no more orders");
    }
    begin(&mut cib, &[("beta", 2)]);
    assert_eq!(cib.status.nodes[&node("alpha")].state, NodeState::Offline, "so it does not have to be fenced");
}

#[test]
fn a_start_waits_if_a_node_has_left_without_its_last_probe() {
    for is_probed in [false, true] {
        let (mut cib, alpha) = (cib_of(format!("{}managed = false\n", cib().durable.text)), node("alpha"));
        cib.apply(&from(1), &result(0, OperationName::Monitor, Outcome::NotRunning, 0), QUORATE);
        say_goodbye(&mut cib);
        assert!(cib.awaits_last_probes(&alpha));
        if is_probed {
            cib.apply(&from(2), &result(0, OperationName::Monitor, Outcome::NotRunning, 0), QUORATE);
            cib.cleanup(None, None, false).unwrap();
            assert!(!cib.awaits_last_probes(&alpha), "its ring may be leaving already");
        }
        assert_eq!(begin(&mut cib, &[("beta", 2)]), [MemberChange::Left(alpha)]);
        assert_eq!(cib.failed_marks(&web()).next().is_none(), is_probed);
    }
}

#[test]
fn what_is_not_configured_any_more_is_not_started() {
    let mut cib = cib();
    let resource = ResourceId::new("gone").unwrap();
    let why = cib.record_order(OrderId(1), &Operation { resource, ..start("alpha") }, None, QUORATE).unwrap_err();
    assert_eq!(why, "gone is no longer configured");
}

#[test]
fn a_node_that_left_empty_is_offline_and_one_that_did_not_is_lost() {
    for (ran, state) in [(false, NodeState::Offline), (true, NodeState::Lost { incarnation: Incarnation(1) })] {
        let mut cib = cib();
        let outcome = if ran { Outcome::Ok } else { Outcome::NotRunning };
        cib.apply(&from(1), &result(0, OperationName::Monitor, outcome, 0), QUORATE);
        say_goodbye(&mut cib);
        begin(&mut cib, &[("beta", 2)]);
        assert_eq!(cib.status.nodes[&node("alpha")].state, state);
    }
}

#[test]
fn a_constraint_that_forbids_to_look_may_name_a_resource_by_a_pattern_or_in_a_set() {
    let lost = NodeState::Lost { incarnation: Incarnation(1) };
    for (subject, state) in [
        ("pattern = \"w.b\"", NodeState::Offline),
        ("pattern = \"other\"", lost),
        ("sets = [{ members = [\"web\"] }]", NodeState::Offline),
        ("sets = [{ members = [\"base\"] }]", lost),
    ] {
        let never = format!("[[location]]\n{subject}\nnode = \"alpha\"\nscore = \"never\"\ndiscovery = \"never\"\n");
        let other = "[resources.base]\nagent = \"command\"\nstart = \"up\"\nstop = \"down\"\ncheck = \"check\"\n\
                     [[location]]\nresource = \"base\"\nnode = \"alpha\"\nscore = \"never\"\ndiscovery = \"never\"\n";
        let mut cib = cib_of(cib().durable.text + other + &never);
        say_goodbye(&mut cib);
        begin(&mut cib, &[("beta", 2)]);
        assert_eq!(cib.status.nodes[&node("alpha")].state, state, "{subject}");
    }
}

#[test]
fn a_node_that_was_not_asked_counts_as_empty_only_where_nobody_would_ask() {
    for (place, state) in [("alpha", NodeState::Offline), ("beta", NodeState::Lost { incarnation: Incarnation(1) })] {
        let never =
            format!("[[location]]\nresource = \"web\"\nnode = \"{place}\"\nscore = \"never\"\ndiscovery = \"never\"\n");
        let mut cib = cib_of(cib().durable.text + &never);
        say_goodbye(&mut cib);
        begin(&mut cib, &[("beta", 2)]);
        assert_eq!(cib.status.nodes[&node("alpha")].state, state, "{place}");
    }
}

#[test]
fn durable_changes_need_quorum_and_count_generations() {
    let mut cib = cib();
    cib.begin_term(7);
    let edit = |role| CibChange::Override(OverrideEdit::TargetRole { resource: web(), role });
    let stopped = Some(config::TargetRole::Stopped);
    let refused = cib.apply(&from(1), &edit(stopped), MINORITY);
    assert!(matches!(refused, Applied::Refused(RefusedChange { kind: Refusal::NotQuorate, .. })));
    assert!(matches!(cib.apply(&from(2), &edit(stopped), QUORATE), Applied::Changed(_)));
    assert_eq!(cib.durable.generation, Generation::new(7, 1));
    assert_eq!(cib.apply(&from(3), &edit(stopped), QUORATE), Applied::Unchanged);
    assert!(matches!(cib.apply(&from(4), &edit(None), QUORATE), Applied::Changed(_)));
    assert_eq!(cib.durable.generation, Generation::new(7, 2));
}

#[test]
fn snapshots_come_back_equal() {
    let mut cib = cib();
    cib.record_order(OrderId(3), &start("alpha"), None, QUORATE).unwrap();
    cib.apply(&from(1), &result(3, OperationName::Start, Outcome::Ok, 5), QUORATE);
    begin(&mut cib, &[("beta", 2)]);
    cib.apply(&from(2), &request(1), QUORATE);
    let status: Status = serde_json::from_str(&cib.status.to_json()).unwrap();
    assert_eq!((status.digest(), &status), (cib.status.digest(), &cib.status));
    assert_eq!(serde_json::from_str::<Durable>(&cib.durable.to_json()).unwrap(), cib.durable);
    assert_eq!(serde_json::from_str::<Cib>(&serde_json::to_string(&cib).unwrap()).unwrap(), cib);
}

#[test]
fn probes_that_began_without_quorum_do_not_fail() {
    for (quorate, failures) in [(false, 0), (true, 1)] {
        let mut cib = cib();
        let probe = Operation { name: OperationName::Monitor, ..start("alpha") };
        cib.record_order(OrderId(3), &probe, None, ViewContext { quorate, ..QUORATE }).unwrap();
        cib.apply(&from(1), &result(3, OperationName::Monitor, Outcome::Error, 1_000), QUORATE);
        assert_eq!(cib.history(&node("alpha"), &web()).unwrap().failure_count(), failures);
    }
}

#[test]
fn a_running_service_does_not_stop_because_a_probe_cannot_run() {
    for (ran, outcome, activity) in [
        (false, Outcome::NotConfigured, Activity::Inactive),
        (false, Outcome::NotInstalled, Activity::Inactive),
        (true, Outcome::NotConfigured, Activity::Doubtful),
        (true, Outcome::NotInstalled, Activity::Doubtful),
        (true, Outcome::NotRunning, Activity::Inactive),
    ] {
        let mut cib = cib();
        let before = if ran { Outcome::Ok } else { Outcome::NotRunning };
        cib.apply(&from(1), &result(0, OperationName::Monitor, before, 1_000), QUORATE);
        cib.cleanup(Some(&web()), None, false).unwrap();
        cib.apply(&from(2), &result(0, OperationName::Monitor, outcome, 2_000), QUORATE);
        assert_eq!(cib.history(&node("alpha"), &web()).unwrap().activity(), activity, "{ran} {outcome:?}");
    }
}

#[test]
fn a_failed_service_counts_as_mended_only_after_a_start() {
    let mut cib = cib();
    let is_mended = |cib: &Cib| {
        let history = cib.history(&node("alpha"), &web()).unwrap();
        history.last_failure.as_ref().unwrap().call < history.runs_since
    };
    let results = [
        (OperationName::Monitor, Outcome::FailedPromoted, false),
        (OperationName::Demote, Outcome::Ok, false),
        (OperationName::Stop, Outcome::Ok, false),
        (OperationName::Start, Outcome::Ok, true),
        (OperationName::Promote, Outcome::Ok, true),
        (OperationName::Demote, Outcome::Ok, true),
    ];
    for (counter, (name, outcome, mended)) in (1..).zip(results) {
        cib.apply(&from(counter), &result(0, name, outcome, counter * 1_000), QUORATE);
        assert_eq!(is_mended(&cib), mended, "after {name:?}");
    }
}

#[test]
fn a_monitor_from_before_a_cleanup_does_not_replace_the_probe() {
    let mut cib = cib();
    cib.apply(&from(1), &result(0, OperationName::Start, Outcome::Ok, 1_000), QUORATE);
    cib.cleanup(None, None, false).unwrap();
    let mut late = result(0, OperationName::Monitor, Outcome::NotRunning, 2_000);
    if let CibChange::Record { report, .. } = &mut late {
        (report.order, report.interval) = (None, Some(Duration::from_secs(10)));
    }
    cib.apply(&from(2), &late, QUORATE);
    assert!(cib.history(&node("alpha"), &web()).unwrap().is_unconfirmed());
}
