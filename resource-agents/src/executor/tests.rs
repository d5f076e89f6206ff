//! Scenarios for the executor in virtual time: inputs and expected outputs.

use super::*;
use crate::STOP_CHECK_TIME;
use crate::invocation::StartError;
use config::{AgentRef, CommandLines, NodeId, Service};

const SECOND: Duration = Duration::from_secs(1);
const INTERVAL: Duration = Duration::from_secs(10);
const TIMEOUT: Duration = Duration::from_secs(20);

struct Scenario {
    executor: Executor,
    now: Instant,
    log: Vec<String>,
}

impl Scenario {
    fn new(parallel_invocations: usize) -> Scenario {
        let options = ExecutorOptions { ocf_root: "/usr/lib/ocf".into(), parallel_invocations };
        #[expect(clippy::disallowed_methods, reason = "a scenario needs a start time, and any will do")]
        let now = Instant::now();
        Scenario { executor: Executor::new(options), now, log: Vec::new() }
    }

    /// Returns one line per output since the last call.
    fn step(&mut self, input: Input) -> Vec<String> {
        for output in self.executor.step(self.now, input) {
            self.log.push(match output {
                Output::Start { id, invocation } if invocation.program.ends_with("sh") => format!("check {}", id.0),
                Output::Start { id, invocation } => {
                    let words = &invocation.env["OCF_RESOURCE_INSTANCE"];
                    format!("start {} {words} {}", id.0, invocation.args[0])
                }
                Output::Do { id, task } => format!("{:?} {} {}", task.action, id.0, task.resource),
                Output::Log(_) => continue,
                Output::Kill(id) => format!("kill {}", id.0),
                Output::Report(report) => {
                    let order = report.order.map_or("-".to_owned(), |order| order.0.to_string());
                    format!("report {order} {} {} {}", report.resource, report.name.as_str(), report.outcome)
                }
            });
        }
        std::mem::take(&mut self.log)
    }

    fn perform(&mut self, order: u64, operation: Operation) -> Vec<String> {
        self.step(Input::Perform { order: OrderId(order.into()), operation })
    }

    fn exits(&mut self, invocation: u64, code: i32) -> Vec<String> {
        self.done(invocation, Exit::Code(code))
    }

    fn done(&mut self, invocation: u64, exit: Exit) -> Vec<String> {
        self.step(Input::InvocationDone { invocation: InvocationId(invocation), finished: ended(exit) })
    }

    /// Advances the time to the next deadline, which must be `after` from now.
    fn sleep(&mut self, after: Duration) -> Vec<String> {
        let deadline = self.executor.deadline().expect("something is due");
        assert_eq!(deadline.saturating_duration_since(self.now), after);
        self.now = deadline;
        self.step(Input::Wake)
    }
}

fn ended(exit: Exit) -> InvocationResult {
    InvocationResult { exit, stdout: String::new(), stderr: String::new(), elapsed: SECOND }
}

fn operation(resource: &str, name: OperationName, interval: Option<Duration>) -> Operation {
    Operation {
        resource: ResourceId::new(resource).unwrap(),
        agent: AgentRef::Ocf { provider: "heartbeat".to_owned(), kind: "Dummy".to_owned() },
        name,
        interval,
        timeout: TIMEOUT,
        params: BTreeMap::new(),
        node: NodeId::new("alpha").unwrap(),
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

fn start(resource: &str) -> Operation {
    operation(resource, OperationName::Start, None)
}

fn stop(resource: &str) -> Operation {
    operation(resource, OperationName::Stop, None)
}

fn probe(resource: &str) -> Operation {
    operation(resource, OperationName::Monitor, None)
}

fn monitor(resource: &str) -> Operation {
    operation(resource, OperationName::Monitor, Some(INTERVAL))
}

#[test]
fn a_start_is_carried_out_and_answered() {
    let mut scenario = Scenario::new(4);
    assert_eq!(scenario.perform(7, start("web")), ["start 1 web start"]);
    assert_eq!(scenario.executor.unanswered_orders(), [OrderId(7)]);
    assert_eq!(scenario.exits(1, 0), ["report 7 web start ok"]);
    assert_eq!(scenario.executor.unanswered_orders(), []);
    assert_eq!(scenario.executor.deadline(), None);
    assert!(scenario.executor.queues.all().is_empty() && scenario.executor.running.is_empty(), "no state remains");
}

#[test]
fn one_resource_does_one_thing_at_a_time_in_order() {
    let mut scenario = Scenario::new(4);
    assert_eq!(scenario.perform(1, start("web")), ["start 1 web start"]);
    assert_eq!(scenario.perform(2, stop("web")), [""; 0]);
    assert_eq!(scenario.perform(3, probe("web")), [""; 0]);
    assert_eq!(scenario.perform(4, start("db")), ["start 2 db start"], "another resource does not wait");
    assert_eq!(scenario.exits(1, 0), ["report 1 web start ok", "start 3 web stop"]);
    assert_eq!(scenario.exits(3, 0), ["report 2 web stop ok", "start 4 web monitor"]);
    assert_eq!(scenario.exits(4, 7), ["report 3 web monitor not running"]);
}

#[test]
fn a_recurring_monitor_tells_its_first_result_and_then_changes_only() {
    let mut scenario = Scenario::new(4);
    assert_eq!(scenario.perform(1, monitor("web")), ["start 1 web monitor"]);
    assert_eq!(scenario.executor.running_monitors(), [(ResourceId::new("web").unwrap(), INTERVAL)]);
    assert_eq!(scenario.exits(1, 0), ["report 1 web monitor ok"]);
    assert_eq!(scenario.sleep(INTERVAL), ["start 2 web monitor"]);
    scenario.now += 5 * SECOND;
    assert_eq!(scenario.exits(2, 0), [""; 0]);
    assert_eq!(scenario.sleep(INTERVAL), ["start 3 web monitor"], "the interval counts from the end");
    assert_eq!(scenario.exits(3, 7), ["report - web monitor not running"]);
    assert_eq!(scenario.sleep(INTERVAL), ["start 4 web monitor"]);
    assert_eq!(scenario.exits(4, 7), [""; 0]);
    assert_eq!(scenario.sleep(INTERVAL), ["start 5 web monitor"]);
    assert_eq!(scenario.exits(5, 0), ["report - web monitor ok"]);
}

#[test]
fn a_stop_ends_monitors_and_does_not_wait_for_one_under_way() {
    let mut scenario = Scenario::new(4);
    scenario.perform(1, monitor("web"));
    scenario.exits(1, 0);
    assert_eq!(scenario.sleep(INTERVAL), ["start 2 web monitor"]);
    assert_eq!(scenario.perform(2, stop("web")), ["kill 2"]);
    assert_eq!(scenario.executor.running_monitors(), []);
    assert_eq!(scenario.done(2, Exit::Cancelled), ["start 3 web stop"]);
    assert_eq!(scenario.exits(3, 0), ["report 2 web stop ok"]);
    assert_eq!(scenario.executor.deadline(), None, "the monitor is gone");
}

#[test]
fn what_changes_the_state_ends_monitors_and_what_tells_or_asks_does_not() {
    use OperationName::{Demote, MigrateFrom, MigrateTo, Monitor, Notify, Promote, Reload, Start, Stop};
    for name in [Start, Stop, Promote, Demote, MigrateTo, MigrateFrom, Notify, Reload, Monitor] {
        let mut scenario = Scenario::new(4);
        scenario.perform(1, monitor("web"));
        scenario.exits(1, 0);
        scenario.perform(2, operation("web", name, None));
        let kept = matches!(name, Notify | Reload | Monitor);
        assert_eq!(scenario.executor.running_monitors().len(), usize::from(kept), "{name:?}");
        assert_eq!(scenario.exits(2, 0), [format!("report 2 web {} ok", name.as_str())]);
    }
}

#[test]
fn a_promoted_instance_is_well_while_its_monitor_says_promoted() {
    let mut scenario = Scenario::new(4);
    let mut watch = monitor("db");
    watch.expect = Outcome::Promoted;
    scenario.perform(1, watch);
    assert_eq!(scenario.exits(1, 8), ["report 1 db monitor promoted"]);
    scenario.sleep(INTERVAL);
    assert_eq!(scenario.exits(2, 8), [""; 0]);
    scenario.sleep(INTERVAL);
    let out = scenario
        .executor
        .step(scenario.now, Input::InvocationDone { invocation: InvocationId(3), finished: ended(Exit::Code(0)) });
    let [Output::Report(report)] = out.as_slice() else { panic!("{out:?}") };
    assert_eq!((report.outcome, report.expect), (Outcome::Ok, Outcome::Promoted));
    assert!(!report.outcome.meets(report.expect), "it was demoted without an order");
    assert!(Outcome::DegradedPromoted.meets(report.expect) && !Outcome::Promoted.meets(Outcome::Ok));
}

#[test]
fn a_notification_that_nobody_understands_does_no_harm() {
    let mut scenario = Scenario::new(4);
    scenario.perform(1, operation("web", OperationName::Notify, None));
    assert_eq!(scenario.exits(1, 3), ["report 1 web notify ok"]);
    let mut line = operation("web", OperationName::Notify, None);
    line.agent = AgentRef::Command(CommandLines { start: "true".into(), stop: "true".into(), check: "true".into() });
    assert_eq!(scenario.perform(2, line.clone()), ["report 2 web notify ok"]);
    line.name = OperationName::Promote;
    assert_eq!(scenario.perform(3, line), ["report 3 web promote unimplemented"]);
}

#[test]
fn a_killed_monitor_that_does_not_answer_is_not_waited_for_long() {
    let mut scenario = Scenario::new(1);
    scenario.perform(1, monitor("web"));
    assert_eq!(scenario.perform(2, stop("web")), ["kill 1"]);
    assert_eq!(scenario.sleep(KILL_GRACE), ["kill 1", "start 2 web stop"]);
    assert_eq!(scenario.done(1, Exit::Cancelled), [""; 0], "a late result is ignored");
    assert_eq!(scenario.exits(2, 0), ["report 2 web stop ok"]);
}

#[test]
fn a_failure_seen_just_before_the_stop_is_not_reported_after_it() {
    let mut scenario = Scenario::new(4);
    scenario.perform(1, monitor("web"));
    scenario.exits(1, 0);
    scenario.sleep(INTERVAL);
    scenario.perform(2, stop("web"));
    assert_eq!(scenario.exits(2, 7), ["start 3 web stop"]);
}

#[test]
fn cancelling_a_monitor_drops_its_result() {
    let mut scenario = Scenario::new(4);
    scenario.perform(1, monitor("web"));
    let cancel = Input::CancelMonitor { resource: ResourceId::new("web").unwrap(), interval: INTERVAL };
    assert_eq!(scenario.step(cancel.clone()), ["kill 1"]);
    assert_eq!(scenario.exits(1, 0), [""; 0]);
    assert_eq!(scenario.executor.deadline(), None);
    assert_eq!(scenario.step(cancel), [""; 0], "cancelling an unknown monitor does nothing");
    assert_eq!(scenario.perform(1, monitor("web")), [""; 0], "a cancelled order does not run again");
}

#[test]
fn a_repeated_order_is_answered_again_and_not_carried_out_again() {
    let mut scenario = Scenario::new(4);
    assert_eq!(scenario.perform(1, start("web")).len(), 1);
    assert_eq!(scenario.perform(1, start("web")), [""; 0], "it is running");
    scenario.exits(1, 0);
    assert_eq!(scenario.perform(1, start("web")), ["report 1 web start ok"]);
    assert_eq!(scenario.executor.deadline(), None);
}

#[test]
fn a_monitor_ordered_again_answers_the_new_order() {
    let mut scenario = Scenario::new(4);
    scenario.perform(1, monitor("web"));
    assert_eq!(scenario.perform(2, monitor("web")), [""; 0], "the running monitor has the same definition");
    assert_eq!(scenario.exits(1, 0), ["report 2 web monitor ok"]);
    assert_eq!(scenario.perform(3, monitor("web")), ["start 2 web monitor"], "due at once");
    let mut other = monitor("web");
    other.params.insert("port".to_owned(), "81".to_owned());
    assert_eq!(scenario.perform(4, other), ["kill 2"], "the running monitor has another definition");
    assert_eq!(scenario.done(2, Exit::Cancelled), ["start 3 web monitor"]);
    assert_eq!(scenario.exits(3, 0), ["report 4 web monitor ok"]);
    assert_eq!(scenario.executor.running_monitors().len(), 1);
}

#[test]
fn an_invocation_that_never_answers_is_timed_out() {
    let mut scenario = Scenario::new(1);
    scenario.perform(1, start("web"));
    scenario.perform(2, stop("web"));
    assert_eq!(scenario.sleep(TIMEOUT + REPORT_GRACE), ["kill 1", "report 1 web start timed out", "start 2 web stop"]);
    assert_eq!(scenario.exits(1, 0), [""; 0]);
    assert_eq!(scenario.exits(2, 0), ["report 2 web stop ok"]);
}

#[test]
fn monitors_wait_for_a_slot_and_orders_do_not() {
    let mut scenario = Scenario::new(2);
    for (order, name) in [(1, "a"), (2, "b"), (3, "c")] {
        scenario.perform(order, monitor(name));
        scenario.exits(order, 0);
    }
    assert_eq!(scenario.sleep(INTERVAL), ["start 4 a monitor", "start 5 b monitor"]);
    scenario.now += SECOND;
    assert_eq!(scenario.perform(4, stop("d")), ["start 6 d stop"], "orders do not wait for monitors");
    assert_eq!(scenario.perform(5, stop("e")), ["start 7 e stop"], "nor for other orders");
    assert_eq!(scenario.perform(6, monitor("f")), ["start 8 f monitor"], "the first run of a monitor is an order");
    assert_eq!(
        scenario.executor.deadline(),
        Some(scenario.now + TIMEOUT + REPORT_GRACE - SECOND),
        "without a free slot, the deadline is the timeout of the first invocation"
    );
    assert_eq!(scenario.exits(4, 0), [""; 0]);
    assert_eq!(scenario.exits(5, 0), [""; 0]);
    assert_eq!(scenario.exits(6, 0), ["report 4 d stop ok"]);
    assert_eq!(scenario.exits(8, 0), ["report 6 f monitor ok", "start 9 c monitor"]);
}

#[test]
fn slow_starts_do_not_hide_the_end_of_another_service() {
    let mut scenario = Scenario::new(2);
    scenario.perform(1, monitor("web"));
    scenario.exits(1, 0);
    for (order, name) in (2..).zip(["a", "b", "c", "d"]) {
        scenario.perform(order, start(name));
    }
    assert_eq!(scenario.step(Input::ServiceChanged(ResourceId::new("web").unwrap())), ["start 6 web monitor"]);
    assert_eq!(scenario.exits(6, 7), ["report - web monitor not running"]);
}

#[test]
fn no_order_waits_for_a_monitor_under_way_that_nobody_waits_for() {
    for name in [OperationName::Notify, OperationName::Reload, OperationName::Monitor] {
        let (mut scenario, word) = (Scenario::new(4), name.as_str());
        scenario.perform(1, monitor("web"));
        scenario.exits(1, 0);
        assert_eq!(scenario.sleep(INTERVAL), ["start 2 web monitor"]);
        assert_eq!(scenario.perform(2, operation("web", name, None)), ["kill 2"]);
        assert_eq!(scenario.perform(3, probe("web")), [""; 0], "once");
        assert_eq!(scenario.done(2, Exit::Cancelled), [format!("start 3 web {word}")]);
        assert_eq!(scenario.exits(3, 0), [format!("report 2 web {word} ok"), "start 4 web monitor".to_owned()]);
        assert_eq!(scenario.exits(4, 0), ["report 3 web monitor ok", "start 5 web monitor"], "it is due again");
        assert_eq!(scenario.exits(5, 0), [""; 0]);
        assert_eq!(scenario.perform(4, monitor("web")), ["start 6 web monitor"]);
        assert_eq!(scenario.perform(5, probe("web")), [""; 0], "it must answer an order of its own");
        assert_eq!(scenario.exits(6, 0), ["report 4 web monitor ok", "start 7 web monitor"]);
        assert_eq!(scenario.exits(7, 0), ["report 5 web monitor ok"]);
    }
}

#[test]
fn orders_are_paced_by_what_the_host_can_take() {
    let mut scenario = Scenario::new(1);
    assert_eq!(scenario.perform(1, start("a")), ["start 1 a start"]);
    assert_eq!(scenario.perform(2, start("b")), ["start 2 b start"]);
    for (order, operation) in (3..).zip([start("c"), probe("d"), start("e"), start("f"), start("g"), start("h")]) {
        assert_eq!(scenario.perform(order, operation), [""; 0]);
    }
    assert_eq!(scenario.exits(1, 0), ["report 1 a start ok", "start 3 c start"]);
    assert_eq!(scenario.sleep(MIN_ORDER_GAP), ["start 4 d monitor"], "the host has reported no overload");
    assert_eq!(scenario.step(Input::Strained(MAX_ORDER_GAP + SECOND)), [""; 0]);
    assert_eq!(scenario.step(Input::Strained(SECOND)), [""; 0]);
    assert_eq!(scenario.executor.deadline(), Some(scenario.now + MAX_ORDER_GAP));
    assert_eq!(scenario.sleep(MAX_ORDER_GAP), ["start 5 e start"], "only one, before the cluster's deadline");
    assert_eq!(scenario.perform(9, stop("h")), ["start 6 h start"], "a second order ends the delay");
    assert_eq!(scenario.sleep(SECOND), ["start 7 f start"], "the overload has ended");
    assert_eq!(scenario.perform(10, Operation { is_recovery: true, ..start("i") }), ["start 8 i start"]);
    assert_eq!(scenario.perform(11, stop("j")), ["start 9 j stop"]);
    assert_eq!(scenario.perform(12, stop("k")), ["start 10 k stop"]);
    assert_eq!(scenario.perform(13, stop("l")), [""; 0]);
    assert_eq!(scenario.sleep(MIN_ORDER_GAP), ["start 11 g start"], "stops are paced without overload too");
}

#[test]
fn the_invocations_of_orders_are_bounded_too() {
    let mut scenario = Scenario::new(1);
    let most = 1 + MAX_EXTRA_ORDERS as u64;
    let first_timeout = scenario.now + TIMEOUT + REPORT_GRACE;
    for order in 1..=most {
        assert_eq!(scenario.perform(order, start(&format!("r{order}"))), [format!("start {order} r{order} start")]);
        scenario.now += MIN_ORDER_GAP;
    }
    assert_eq!(scenario.perform(most + 1, start("last")), [""; 0]);
    assert_eq!(scenario.executor.deadline(), Some(first_timeout), "only overdue invocations");
    assert_eq!(scenario.exits(1, 0), ["report 1 r1 start ok".to_owned(), format!("start {} last start", most + 1)]);
}

#[test]
fn outcomes_that_are_no_exit_codes_are_reported_with_a_reason() {
    let mut scenario = Scenario::new(4);
    scenario.perform(1, start("web"));
    let missing = StartError::Missing("/usr/lib/ocf/resource.d/heartbeat/Dummy is not installed".into());
    let finished = ended(Exit::NotStarted(missing));
    let out = scenario.executor.step(scenario.now, Input::InvocationDone { invocation: InvocationId(1), finished });
    let [Output::Report(report)] = out.as_slice() else { panic!("{out:?}") };
    assert_eq!(report.outcome, Outcome::NotInstalled);
    assert!(report.reason.as_ref().unwrap().contains("is not installed"));
}

#[test]
fn what_cannot_be_run_is_answered_at_once() {
    let mut scenario = Scenario::new(4);
    let mut broken = start("web");
    broken.agent = AgentRef::Ocf { provider: "..".to_owned(), kind: "sh".to_owned() };
    assert_eq!(scenario.perform(1, broken.clone()), ["report 1 web start not configured"]);
    broken.name = OperationName::Monitor;
    broken.interval = Some(INTERVAL);
    assert_eq!(scenario.perform(2, broken.clone()), ["report 2 web monitor not configured"]);
    assert_eq!(scenario.sleep(INTERVAL), [""; 0], "one check per interval, with the same result");
    broken.agent = AgentRef::Command(CommandLines::default());
    broken.params.insert("a=b".to_owned(), String::new());
    assert_eq!(scenario.perform(3, broken), ["report 3 web monitor not configured"]);
}

#[test]
fn a_service_that_something_happened_to_is_checked_at_once() {
    let mut scenario = Scenario::new(4);
    let mut unit = monitor("web");
    unit.agent = AgentRef::Service(Service::Unit("nginx.service".to_owned()));
    let changed = || Input::ServiceChanged(ResourceId::new("web").unwrap());
    let running = || Exit::Reported(Outcome::Ok, String::new());
    assert_eq!(scenario.perform(1, unit), ["Check 1 web"]);
    assert_eq!(scenario.done(1, running()), ["report 1 web monitor ok"]);
    assert_eq!(scenario.step(changed()), ["Check 2 web"]);
    assert_eq!(scenario.step(changed()), [""; 0], "one at a time");
    assert_eq!(scenario.done(2, running()), ["Check 3 web"], "the running check may have missed the change");
    let failed = Exit::Reported(Outcome::Error, "nginx.service failed: signal 9".to_owned());
    assert_eq!(scenario.done(3, failed), ["report - web monitor error"]);
    assert_eq!(scenario.sleep(INTERVAL), ["Check 4 web"]);
    assert_eq!(scenario.step(Input::ServiceChanged(ResourceId::new("other").unwrap())), [""; 0]);
}

#[test]
fn a_flood_of_orders_is_refused_not_stored() {
    let mut scenario = Scenario::new(4);
    let mut refused = 0;
    for order in 0..2000 {
        let out = scenario.perform(order, start("web"));
        refused += out.iter().filter(|line| line.ends_with("error")).count();
    }
    assert_eq!(refused, 2000 - 17);
    for interval in 1..200 {
        let many = operation("db", OperationName::Monitor, Some(Duration::from_secs(interval)));
        scenario.perform(10_000 + interval, many);
    }
    assert_eq!(scenario.executor.running_monitors().len(), 16);
}

#[test]
fn an_interval_of_zero_is_a_single_call() {
    let mut scenario = Scenario::new(4);
    let once = operation("web", OperationName::Monitor, Some(Duration::ZERO));
    assert_eq!(scenario.perform(1, once), ["start 1 web monitor"]);
    assert_eq!(scenario.exits(1, 0), ["report 1 web monitor ok"]);
    assert_eq!(scenario.executor.deadline(), None);
}

/// A small random generator. A failed test can be repeated with its seed.
struct Dice(u64);

impl Dice {
    fn roll(&mut self, sides: u64) -> u64 {
        self.0 ^= self.0 << 13;
        self.0 ^= self.0 >> 7;
        self.0 ^= self.0 << 17;
        self.0 % sides
    }
}

/// Invocations and orders of an executor during a random test.
#[derive(Default)]
struct World {
    running: BTreeMap<InvocationId, ResourceId>,
    asked: BTreeMap<OrderId, u32>,
    answered: BTreeMap<OrderId, u32>,
    /// Orders for recurring monitors.
    watches: BTreeMap<OrderId, ResourceId>,
    /// Last action of each agent. A monitor that follows a stop without an order belongs to the stop.
    last: BTreeMap<ResourceId, String>,
}

impl World {
    fn see(&mut self, outputs: Vec<Output>, operations: &mut BTreeMap<InvocationId, String>) {
        for output in outputs {
            match output {
                Output::Start { id, invocation } => {
                    let resource = ResourceId::new(&invocation.env["OCF_RESOURCE_INSTANCE"]).unwrap();
                    assert!(
                        !self.running.values().any(|other| *other == resource),
                        "two invocations of {resource} at once"
                    );
                    let mut watches = self.watches.iter();
                    let ordered = watches.any(|(order, of)| *of == resource && !self.answered.contains_key(order));
                    let after_stop =
                        self.last.insert(resource.clone(), invocation.args[0].clone()).is_some_and(|it| it == "stop");
                    self.running.insert(id, resource);
                    let recurring = invocation.env["OCF_RESKEY_CRM_meta_interval"] != "0" && !ordered && !after_stop;
                    assert!(!recurring || self.running.len() <= 3, "a monitor began without a free slot");
                    assert!(
                        operations.insert(id, invocation.args[0].clone()).is_none(),
                        "an invocation ID was used twice"
                    );
                }
                Output::Do { task, .. } => panic!("unexpected task: {task:?}"),
                Output::Log(_) => {}
                Output::Kill(id) => assert!(self.running.contains_key(&id), "killed an invocation that is not running"),
                Output::Report(report) => {
                    if let Some(order) = report.order {
                        *self.answered.entry(order).or_default() += 1;
                    }
                }
            }
        }
    }
}

#[test]
fn a_storm_of_orders_keeps_the_rules() {
    for seed in 1..=300_u64 {
        let (mut dice, mut scenario, mut world) =
            (Dice(0x9e37_79b9_7f4a_7c15_u64.wrapping_mul(seed)), Scenario::new(3), World::default());
        let mut names = BTreeMap::new();
        for order in 0..150 {
            let resource = ["a", "b", "c", "d", "e"][usize::try_from(dice.roll(5)).unwrap()];
            let outputs = match dice.roll(8) {
                0..4 => {
                    let operation = match dice.roll(4) {
                        0 => start(resource),
                        1 => stop(resource),
                        2 => probe(resource),
                        _ => monitor(resource),
                    };
                    *world.asked.entry(OrderId(order)).or_default() += 1;
                    if operation.interval.is_some() {
                        world.watches.insert(OrderId(order), operation.resource.clone());
                    }
                    scenario.executor.step(scenario.now, Input::Perform { order: OrderId(order), operation })
                }
                4 => {
                    let resource = ResourceId::new(resource).unwrap();
                    scenario.executor.step(scenario.now, Input::CancelMonitor { resource, interval: INTERVAL })
                }
                5 => {
                    scenario.now += Duration::from_millis(dice.roll(3000));
                    scenario.executor.step(scenario.now, Input::Wake)
                }
                _ => {
                    let Some((&invocation, _)) = world.running.iter().nth(usize::try_from(dice.roll(3)).unwrap())
                    else {
                        continue;
                    };
                    world.running.remove(&invocation);
                    let code = [0, 0, 1, 7][usize::try_from(dice.roll(4)).unwrap()];
                    let finished = InvocationResult {
                        exit: Exit::Code(code),
                        stdout: String::new(),
                        stderr: String::new(),
                        elapsed: SECOND,
                    };
                    scenario.executor.step(scenario.now, Input::InvocationDone { invocation, finished })
                }
            };
            world.see(outputs, &mut names);
            if let Some(deadline) = scenario.executor.deadline() {
                // End all invocations before the executor stops waiting for them.
                assert!(deadline > scenario.now, "seed {seed}: the deadline has already passed");
                if deadline < scenario.now + Duration::from_secs(3) && !world.running.is_empty() {
                    settle(&mut scenario, &mut world, &mut names);
                }
            }
        }
        for resource in ["a", "b", "c", "d", "e"] {
            let order = OrderId(1000 + u128::from(resource.as_bytes()[0]));
            *world.asked.entry(order).or_default() += 1;
            let outputs = scenario.executor.step(scenario.now, Input::Perform { order, operation: stop(resource) });
            world.see(outputs, &mut names);
        }
        settle(&mut scenario, &mut world, &mut names);
        assert_eq!(scenario.executor.unanswered_orders(), [], "seed {seed}");
        assert_eq!(scenario.executor.deadline(), None, "seed {seed}");
        assert!(world.answered.values().all(|times| *times == 1), "seed {seed}: an order was answered twice");
        assert!(world.answered.keys().all(|order| world.asked.contains_key(order)), "seed {seed}");
    }
}

/// Ends all running invocations, including those that start in the meantime.
fn settle(scenario: &mut Scenario, world: &mut World, names: &mut BTreeMap<InvocationId, String>) {
    while let Some((invocation, _)) = world.running.pop_first() {
        let finished =
            InvocationResult { exit: Exit::Code(0), stdout: String::new(), stderr: String::new(), elapsed: SECOND };
        let outputs = scenario.executor.step(scenario.now, Input::InvocationDone { invocation, finished });
        world.see(outputs, names);
    }
}

/// Ends a stop with exit code `code`, and the check after it with `asked`. Returns the report about the stop.
fn failed_stop(scenario: &mut Scenario, invocation: u64, code: i32, asked: i32) -> Vec<String> {
    assert_eq!(scenario.exits(invocation, code), [format!("start {} web monitor", invocation + 1)]);
    assert_eq!(scenario.executor.unanswered_orders().len(), 1, "the order is unanswered");
    scenario.exits(invocation + 1, asked)
}

#[test]
fn after_a_failed_stop_the_agent_is_asked_whether_the_service_still_runs() {
    for (asked, outcome) in
        [(7, "ok"), (0, "error"), (8, "error"), (9, "error"), (190, "error"), (1, "error"), (5, "error"), (6, "error")]
    {
        let mut scenario = Scenario::new(4);
        scenario.perform(1, start("web"));
        scenario.exits(1, 0);
        scenario.perform(2, stop("web"));
        assert_eq!(failed_stop(&mut scenario, 2, 1, asked), [format!("report 2 web stop {outcome}")], "{asked}");
        assert!(scenario.executor.queues.all().is_empty() && scenario.executor.running.is_empty(), "no state remains");
    }
}

#[test]
fn what_was_never_started_has_nothing_to_stop_where_it_is_not_installed() {
    let fails = "not installed";
    for (started, outcome) in [(None, "ok"), (Some(5), "ok"), (Some(1), fails), (Some(0), fails)] {
        let mut scenario = Scenario::new(4);
        scenario.perform(1, probe("web"));
        scenario.exits(1, 7);
        let mut invocation = 2;
        if let Some(code) = started {
            scenario.perform(2, start("web"));
            scenario.exits(2, code);
            invocation = 3;
        }
        scenario.perform(3, stop("web"));
        assert_eq!(
            failed_stop(&mut scenario, invocation, 5, 5),
            [format!("report 3 web stop {outcome}")],
            "{started:?}"
        );
    }
}

/// Some agents answer a probe with "not running" if a file that they need is missing, even if the service is running.
#[test]
fn an_agent_is_not_asked_as_in_a_probe_about_a_service_that_ran() {
    for (started, interval) in [(0, "10000"), (1, "0")] {
        let mut scenario = Scenario::new(4);
        scenario.perform(1, start("web"));
        scenario.exits(1, started);
        scenario.perform(2, stop("web"));
        let outputs = scenario
            .executor
            .step(scenario.now, Input::InvocationDone { invocation: InvocationId(2), finished: ended(Exit::Code(1)) });
        let [Output::Start { invocation, .. }] = outputs.as_slice() else { panic!("{outputs:?}") };
        assert_eq!(invocation.env["OCF_RESKEY_CRM_meta_interval"], interval, "started with {started}");
    }
}

#[test]
fn the_answer_about_a_failed_stop_comes_before_the_cluster_gives_the_order_up() {
    let mut scenario = Scenario::new(4);
    scenario.perform(1, start("web"));
    scenario.exits(1, 0);
    let began = scenario.now;
    scenario.perform(2, stop("web"));
    assert_eq!(scenario.sleep(TIMEOUT + REPORT_GRACE), ["kill 2", "start 3 web monitor"], "the stop never ends");
    assert_eq!(
        scenario.sleep(STOP_CHECK_TIME + REPORT_GRACE),
        ["kill 3", "report 2 web stop timed out"],
        "nor does the monitor"
    );
    assert!(scenario.now - began < TIMEOUT + STOP_CHECK_TIME + 10 * SECOND, "see crm's transition::overdue");
}

#[test]
fn a_failed_stop_reports_its_cause_and_its_leftovers() {
    for (asked, words) in [
        (7, "the service is not running, although stop failed: exit code 1"),
        (0, "the service is still running after stop failed: exit code 1"),
        (1, "the service may still be running (error, exit code 1"),
    ] {
        let mut scenario = Scenario::new(4);
        scenario.perform(1, stop("web"));
        scenario.exits(1, 1);
        let done = Input::InvocationDone { invocation: InvocationId(2), finished: ended(Exit::Code(asked)) };
        let outputs = scenario.executor.step(scenario.now, done);
        let [Output::Report(report)] = outputs.as_slice() else { panic!("{outputs:?}") };
        assert!(report.reason.as_ref().is_some_and(|reason| reason.starts_with(words)), "{report:?}");
        assert_eq!(report.elapsed, 2 * SECOND);
    }
}

#[test]
fn no_agent_removes_an_address_of_the_node() {
    let moves = |ip: &str, operation: Operation| Operation {
        agent: AgentRef::Ocf { provider: "heartbeat".to_owned(), kind: "IPaddr2".to_owned() },
        params: [("ip".to_owned(), ip.to_owned())].into(),
        ..operation
    };
    let mut scenario = Scenario::new(4);
    scenario.executor.protect_addresses(["10.0.0.1", "fd00::1"].map(|ip| ip.parse().unwrap()).into());
    for (number, own) in [(0, "10.0.0.1"), (3, "FD00:0::1")] {
        assert_eq!(
            scenario.perform(number + 1, moves(own, probe("ip"))).last().unwrap().rsplit(' ').next(),
            Some("running")
        );
        let started = scenario.perform(number + 2, moves(own, start("ip")));
        assert_eq!(started, [format!("report {} ip start not configured", number + 2)]);
        let stopped = scenario.perform(number + 3, moves(own, stop("ip")));
        assert_eq!(stopped, [format!("report {} ip stop ok", number + 3)]);
    }
    assert_eq!(scenario.perform(7, moves("10.0.0.50", stop("ip"))), ["start 1 ip stop"]);
}

#[test]
fn with_many_resources_monitors_that_are_almost_due_run_together() {
    for (count, together) in [(99, 1), (100, 5)] {
        let mut scenario = Scenario::new(8);
        let first = scenario.now;
        for number in 1..=count {
            scenario.perform(number, monitor(&format!("r{number}")));
            scenario.exits(number, 0);
            scenario.now += INTERVAL / 200;
        }
        assert_eq!(scenario.sleep(first + INTERVAL - scenario.now).len(), together);
    }
}

#[test]
fn only_unclear_failures_of_a_service_that_ran_are_tolerated() {
    for (expect, codes, reports) in [
        (Outcome::Ok, &[0, 1, 1, 0, 1, 1, 1, 1][..], "ok degraded degraded ok degraded degraded error"),
        (Outcome::Ok, &[1], "error"),
        (Outcome::Ok, &[0, 7, 1], "ok not running error"),
        (Outcome::Ok, &[0, 8], "ok promoted"),
        (Outcome::Promoted, &[8, 1, 9], "promoted degraded (promoted) failed (promoted)"),
        (Outcome::NotRunning, &[7, 1], "not running error"),
    ] {
        let (mut scenario, mut all) = (Scenario::new(4), Vec::new());
        scenario.perform(1, Operation { tolerated_failures: Some(2), expect, ..monitor("web") });
        for (number, code) in (1..).zip(codes) {
            all.extend(scenario.exits(number, *code).iter().map(|it| it["report 1 web monitor ".len()..].to_owned()));
            scenario.sleep(INTERVAL);
        }
        assert_eq!(all.join(" "), reports);
    }
    let mut scenario = Scenario::new(4);
    scenario.perform(1, Operation { tolerated_failures: Some(2), ..monitor("web") });
    scenario.exits(1, 0);
    scenario.perform(2, Operation { tolerated_failures: Some(2), ..probe("web") });
    assert_eq!(scenario.exits(2, 1), ["report 2 web monitor error"]);
}

#[test]
fn only_an_event_of_the_service_itself_ends_the_tolerance() {
    let unit = AgentRef::Service(Service::Unit("nginx.service".to_owned()));
    for (agent, report) in [(unit, "report - web monitor error"), (probe("web").agent, "report - web monitor degraded")]
    {
        let event = Input::ServiceChanged(probe("web").resource);
        let finished = ended(Exit::Reported(Outcome::Ok, String::new()));
        let result = Input::InvocationDone { invocation: InvocationId(1), finished };
        for inputs in [[event.clone(), result.clone()], [result, event]] {
            let mut scenario = Scenario::new(4);
            scenario.perform(1, Operation { tolerated_failures: Some(2), agent: agent.clone(), ..monitor("web") });
            for input in inputs {
                scenario.step(input);
            }
            assert_eq!(scenario.done(2, Exit::Reported(Outcome::Error, String::new())), [report]);
        }
    }
}

#[test]
fn the_end_of_a_process_runs_one_monitor_until_it_fails_or_a_stop_begins() {
    let ended = || Input::ServiceChanged(probe("web").resource);
    let mut scenario = Scenario::new(4);
    scenario.perform(1, monitor("web"));
    scenario.perform(2, Operation { interval: Some(INTERVAL * 100), ..monitor("web") });
    scenario.exits(1, 0);
    scenario.exits(2, 0);
    assert_eq!(scenario.step(ended()), ["start 3 web monitor"]);
    assert_eq!(scenario.exits(3, 0), [""; 0], "the slow monitor keeps its interval");
    assert_eq!(scenario.step(ended()), ["start 4 web monitor"]);
    assert_eq!(scenario.step(ended()), [""; 0]);
    assert_eq!(scenario.exits(4, 1), ["report - web monitor error"]);
    assert_eq!(scenario.step(ended()), [""; 0], "one crash is one failure");

    for name in [OperationName::Stop, OperationName::Demote, OperationName::MigrateTo] {
        let mut scenario = Scenario::new(4);
        scenario.perform(1, monitor("web"));
        scenario.exits(1, 0);
        scenario.perform(2, operation("web", name, None));
        assert_eq!(scenario.step(ended()), [""; 0]);
        assert_eq!(scenario.exits(2, 0), [format!("report 2 web {} ok", name.as_str())]);
        assert_eq!(scenario.step(ended()), [""; 0]);
    }
}

#[test]
fn a_higher_limit_applies_to_a_degraded_service() {
    let mut scenario = Scenario::new(4);
    scenario.perform(1, Operation { tolerated_failures: Some(1), ..monitor("web") });
    scenario.exits(1, 0);
    scenario.sleep(INTERVAL);
    scenario.exits(2, 1);
    scenario.perform(2, Operation { tolerated_failures: Some(2), ..monitor("web") });
    assert_eq!(scenario.exits(3, 1), ["report 2 web monitor degraded"]);
    scenario.sleep(INTERVAL);
    assert_eq!(scenario.exits(4, 1), ["report - web monitor error"]);
}

#[test]
fn a_monitor_runs_once_more_at_the_end_of_the_min_healthy_time() {
    let mut scenario = Scenario::new(4);
    scenario.perform(1, Operation { extra_run: Some(INTERVAL + SECOND), ..monitor("web") });
    for (number, pause) in (1..).zip([INTERVAL, SECOND, INTERVAL, INTERVAL]) {
        scenario.exits(number, 0);
        assert_eq!(scenario.sleep(pause).len(), 1);
    }
}

#[test]
fn the_second_stop_also_ends_before_the_cluster_gives_the_order_up() {
    let mut scenario = Scenario::new(4);
    let (began, operation) = (scenario.now, stop("web"));
    let stop_policy = crate::StopPolicy::planned(&operation.agent, TIMEOUT);
    let mut log = scenario.perform(1, Operation { stop_policy, ..operation });
    while let Some(deadline) = scenario.executor.deadline() {
        scenario.now = deadline;
        log.extend(scenario.step(Input::Wake));
    }
    log.retain(|it| !it.starts_with("kill"));
    assert_eq!(log, ["start 1 web stop", "start 2 web stop", "start 3 web monitor", "report 1 web stop timed out"]);
    let time = scenario.now - began;
    assert!(time > 6 * TIMEOUT && time < TIMEOUT + stop_policy.added_time() + 10 * SECOND, "{time:?}");
}

#[test]
fn the_rate_of_the_search_has_a_limit() {
    for (services, checks) in [(3, 12), (100, 400), (5000, 450)] {
        let mut scenario = Scenario::new(4);
        let names = Vec::from_iter((1..=services).map(|it| format!("s{it}")));
        for (number, name) in (1..).zip(&names) {
            scenario.perform(number, probe(name));
            scenario.exits(number, 7);
        }
        let all = names.iter().map(|it| ResourceId::new(it).unwrap()).collect();
        scenario.step(Input::Search(SearchedServices { all, ..SearchedServices::default() }));
        let (end, mut count) = (scenario.executor.deadline().unwrap() + 180 * SECOND, 0);
        while let Some(deadline) = scenario.executor.deadline().filter(|it| *it < end) {
            (scenario.now, count) = (deadline, count + 1);
            assert_eq!(scenario.step(Input::Wake).len(), 1);
            assert!(scenario.exits(services + count, 7).is_empty());
        }
        assert_eq!(count, checks, "{services} services in three minutes");
    }
}

fn checked(operation: Operation) -> Operation {
    Operation { check: Some(crate::HealthCheck { line: "ping".to_owned(), timeout: SECOND }), ..operation }
}

#[test]
fn a_start_repeats_its_check_until_it_succeeds_or_its_time_is_up() {
    for succeeds in [true, false] {
        let mut scenario = Scenario::new(4);
        scenario.perform(1, checked(start("web")));
        assert_eq!(scenario.exits(1, 0), ["check 2"]);
        assert_eq!(scenario.perform(2, stop("web")), [""; 0]);
        for (id, pause) in (2..).zip([50, 100, 200, 400]) {
            assert_eq!(scenario.exits(id, 1), [""; 0]);
            assert_eq!(scenario.sleep(Duration::from_millis(pause)), [format!("check {}", id + 1)]);
        }
        let report = if succeeds { "report 1 web start ok" } else { "report 1 web start timed out" };
        assert_eq!(scenario.exits(6, i32::from(!succeeds)), [report, "start 7 web stop"]);
    }
}

#[test]
fn a_check_that_cannot_run_does_not_fail_the_service() {
    let mut scenario = Scenario::new(4);
    scenario.perform(1, checked(start("web")));
    scenario.exits(1, 0);
    assert_eq!(scenario.exits(2, 127), ["report 1 web start degraded"]);
}

#[test]
fn a_unit_that_a_package_manager_has_stopped_is_not_checked() {
    let mut scenario = Scenario::new(4);
    let agent = AgentRef::Service(Service::Unit("web.service".to_owned()));
    scenario.perform(1, checked(Operation { agent, ..monitor("web") }));
    assert_eq!(scenario.done(1, Exit::Reported(Outcome::Degraded, String::new())), ["report 1 web monitor degraded"]);
}

#[test]
fn a_monitor_runs_its_check_only_for_a_service_that_runs() {
    let mut scenario = Scenario::new(4);
    scenario.perform(1, checked(Operation { expect: Outcome::Promoted, ..monitor("web") }));
    assert_eq!(scenario.exits(1, 8), ["check 2"]);
    assert_eq!(scenario.exits(2, 0), ["report 1 web monitor promoted"]);
    scenario.sleep(INTERVAL);
    assert_eq!(scenario.exits(3, 8), ["check 4"]);
    assert_eq!(scenario.exits(4, 7), ["report - web monitor error"], "a failed check does not show an end");
    scenario.sleep(INTERVAL);
    assert_eq!(scenario.exits(5, 7), ["report - web monitor not running"]);
    scenario.sleep(INTERVAL);
    assert_eq!(scenario.exits(6, 8), ["check 7"]);
    assert_eq!(scenario.perform(2, stop("web")), ["kill 7"]);
    assert_eq!(scenario.done(7, Exit::Cancelled), ["start 8 web stop"]);
}
