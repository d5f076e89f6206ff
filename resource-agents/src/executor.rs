//! State machine that runs the operations of one node: queues, recurring monitors, timeouts and cancellation.
//!
//! ```text
//!  Perform --> Queue of the resource --(no invocation of it runs)--> Start --> InvocationDone --> Report
//!                 |  orders first, in order of arrival                                |
//!                 '- then, if an invocation slot is free, the recurring  <------------' interval after its end
//!                    monitor that has waited longest (its first run is an order)
//! ```
//!
//! A resource never has two running invocations. Operations that change its state on purpose (start, stop, promote,
//! demote, both halves of a migration) end its recurring monitors and kill a running one. Probes, notifications and
//! reloads interrupt a running monitor, which runs again after them, unless an order waits for its result. Every order
//! gets a report, except a recurring monitor that is ended or replaced before its first result. After a failed stop, a
//! monitor checks whether the service still runs, before the failure is reported ([`failed_stop`]). Stopped services
//! are checked in turn, and any order interrupts that ([`search`]). A `check` follows its agent ([`readiness`]).

mod answered;
mod failed_stop;
mod queue;
mod queues;
mod readiness;
mod search;
#[cfg(test)]
mod tests;

use crate::call::{self, InvocationOrTask, NotRunnable};
use crate::invocation::{Exit, Invocation, InvocationId, InvocationResult};
use crate::log::{CallOutput, LogLine};
use crate::missing_program::lacks_program;
use crate::operation::{ActionReport, Operation, OrderId};
use crate::outcome::Outcome;
use crate::stop_policy::KILL_TIME;
use crate::task::ServiceTask;
use answered::AnsweredOrders;
use config::{OperationName, ResourceId};
use failed_stop::{FailedStop, SeenServices};
use queue::{Lane, NextInvocation, Queue};
use queues::Queues;
use readiness::Readiness;
use search::Search;
use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::time::{Duration, Instant};

pub use search::SearchedServices;

/// Time after an invocation's timeout in which it may still report its end. Then the executor counts it as timed out.
const REPORT_GRACE: Duration = Duration::from_secs(3);

/// Result of a call, as in [`ActionReport`].
struct Verdict {
    outcome: Outcome,
    reason: Option<String>,
    lacks_program: bool,
    /// `true` if a check has failed, but the end of the service has [no proof](Operation::needs_proof).
    is_unproven: bool,
    lacks_link: bool,
    log: Vec<LogLine>,
}

impl Verdict {
    fn new(outcome: Outcome, reason: Option<String>) -> Verdict {
        Verdict { outcome, reason, lacks_program: false, is_unproven: false, lacks_link: false, log: Vec::new() }
    }
}

/// Timeout for a killed invocation to exit. Then the executor no longer waits for it.
const KILL_GRACE: Duration = Duration::from_secs(3);

/// Number of invocations that orders may run in addition to [`ExecutorOptions::parallel_invocations`]. This limit only
/// protects against a faulty DC.
const MAX_EXTRA_ORDERS: usize = 64;

/// The orders of a [`Lane`] are paced while this many times [`ExecutorOptions::parallel_invocations`] of them are
/// running, so that they do not make each other time out. The factor is above 1 because most use little processor time.
const PACING_FACTOR: usize = 2;

/// Time between two paced orders, in which the host can report an overload.
const MIN_ORDER_GAP: Duration = Duration::from_millis(10);

/// Maximum time between two paced orders on an overloaded host. The cluster allows for this delay.
pub const MAX_ORDER_GAP: Duration = Duration::from_secs(5);

/// Number of resources from which monitors that are almost due run together, so that the daemon wakes up less often.
const MANY_RESOURCES: usize = 100;

/// Event for the executor.
#[derive(Clone, Debug)]
pub enum Input {
    /// Run an operation. A recurring monitor repeats until it is cancelled or the next operation changes the state of
    /// its resource. If the same order arrives again, its report is repeated, but the operation is not.
    Perform {
        /// Identifies the order in the report.
        order: OrderId,
        /// Operation to run.
        operation: Operation,
    },
    /// End a recurring monitor. If it is running, its result is not reported.
    CancelMonitor {
        /// Resource of the monitor.
        resource: ResourceId,
        /// Interval of the monitor.
        interval: Duration,
    },
    /// An invocation ended.
    InvocationDone {
        /// Invocation that ended.
        invocation: InvocationId,
        /// Result of the invocation.
        finished: InvocationResult,
    },
    /// The state of a service may have changed: its recurring monitors run now instead of after their interval.
    /// Of an agent or of commands, only the monitor with the shortest interval runs.
    ServiceChanged(ResourceId),
    /// The host has lost or got something that a service needs. If it is stopped here, the search checks it now.
    HostChanged(ResourceId),
    /// The host has lost or got this image: like [`Input::HostChanged`] for its containers.
    ImageChanged(String),
    /// The host is short of processor time, memory or disk bandwidth. For this time, starts, stops and probes wait
    /// while many invocations run.
    Strained(Duration),
    /// Search for these services from now on.
    Search(SearchedServices),
    /// The time of [`Executor::deadline`] has come.
    Wake,
}

/// Action that the executor requests.
#[derive(Clone, Debug)]
pub enum Output {
    /// Run this program. [`Input::InvocationDone`] must always follow, soon after its timeout and its extra time.
    Start {
        /// Identifies the invocation.
        id: InvocationId,
        /// Program to run.
        invocation: Invocation,
    },
    /// Run this task for a service without an agent. [`Input::InvocationDone`] must follow as for a program.
    Do {
        /// Identifies the invocation.
        id: InvocationId,
        /// Task to run.
        task: ServiceTask,
    },
    /// Kill the process group of an invocation. [`Input::InvocationDone`] must still follow.
    Kill(InvocationId),
    /// Send this report to the cluster.
    Report(ActionReport),
    /// Write this output of an agent to the journal.
    Log(CallOutput),
}

/// Settings of an executor.
#[derive(Clone, Debug)]
pub struct ExecutorOptions {
    /// `OCF_ROOT`; scripts are in `OCF_ROOT/resource.d/PROVIDER/TYPE` (default `/usr/lib/ocf`).
    pub ocf_root: std::path::PathBuf,
    /// Number of invocation slots: recurring monitors wait while all are taken (peer: node-action-limit, 2 x cores).
    /// Orders do not wait for these slots, and take at most half of them.
    pub parallel_invocations: usize,
}

/// State machine that runs the operations of one node.
#[derive(Debug)]
pub struct Executor {
    options: ExecutorOptions,
    queues: Queues,
    running: BTreeMap<InvocationId, RunningInvocation>,
    /// Time for which each running order has waited.
    queued: BTreeMap<OrderId, Duration>,
    seen: SeenServices,
    search: Search,
    answered: AnsweredOrders,
    /// Addresses of this node. No agent may remove them.
    own_addresses: BTreeSet<IpAddr>,
    /// Time until which the host counts as overloaded.
    strained_until: Option<Instant>,
    /// Time at which the last order of each lane began.
    last_paced: BTreeMap<Lane, Instant>,
    last_invocation: u64,
}

/// A running invocation.
#[derive(Debug)]
struct RunningInvocation {
    operation: Operation,
    purpose: InvocationPurpose,
    /// Time after which the executor no longer waits for the invocation to end.
    deadline: Instant,
    /// Set if the agent has succeeded, and this is the check that follows.
    readiness: Option<Box<Readiness>>,
}

/// Reason for running an invocation.
#[derive(Clone, Debug)]
enum InvocationPurpose {
    /// The invocation runs this order.
    Order(OrderId),
    /// The stop of this order has failed: the invocation kills the processes of the resource, and repeats the stop.
    SecondStop(OrderId, Box<FailedStop>),
    /// The invocation is a check of the search: in its turn, or because the host has changed.
    Search { is_hastened: bool },
    /// The stop of this order has failed: the invocation checks whether the service still runs.
    FailedStop(OrderId, Box<FailedStop>),
    /// The invocation is a run of the recurring monitor with this interval.
    Recurring(Duration),
    /// The invocation was killed, and its result is ignored.
    Nobody,
}

impl Executor {
    /// Returns the order that an invocation runs; `None` for recurring monitors and for checks after a failed stop.
    #[must_use]
    pub fn order_of(&self, invocation: InvocationId) -> Option<OrderId> {
        match self.running.get(&invocation)?.purpose {
            InvocationPurpose::Order(order) => Some(order),
            _ => None,
        }
    }

    /// Creates an executor without invocations.
    #[must_use]
    pub fn new(options: ExecutorOptions) -> Executor {
        Executor {
            options,
            queues: Queues::default(),
            running: BTreeMap::new(),
            queued: BTreeMap::new(),
            seen: SeenServices::default(),
            search: Search::default(),
            answered: AnsweredOrders::default(),
            own_addresses: BTreeSet::new(),
            strained_until: None,
            last_paced: BTreeMap::new(),
            last_invocation: 0,
        }
    }

    /// Sets the addresses of this node. Agents that move an address are not called for them.
    pub fn protect_addresses(&mut self, own: BTreeSet<IpAddr>) {
        self.own_addresses = own;
    }

    /// Refuses to call an agent that would remove an address of this node when its resource stops.
    fn check_address(&self, operation: &Operation) -> Result<(), NotRunnable> {
        let address = config::moved_address(&operation.agent, &operation.params);
        let Some(ip) = address.filter(|ip| self.own_addresses.contains(ip)) else { return Ok(()) };
        let outcome = match operation.name {
            OperationName::Stop => Outcome::Ok,
            OperationName::Monitor => Outcome::NotRunning,
            _ => Outcome::NotConfigured,
        };
        let why = format!("{ip} belongs to this node: use another address for {}", operation.resource);
        Err(NotRunnable { outcome, why })
    }

    /// Processes an event and returns the requested actions.
    pub fn step(&mut self, now: Instant, input: Input) -> Vec<Output> {
        let mut out = Vec::new();
        match input {
            Input::Perform { order, operation } => self.add_order(now, order, operation, &mut out),
            Input::CancelMonitor { resource, interval } => {
                if let Some(monitor) = self.queues.open(&resource).monitors.remove(&interval) {
                    self.answered.remember(monitor.order, None);
                    self.drop_running_monitor(now, &resource, Some(interval), &mut out);
                }
            }
            Input::InvocationDone { invocation, finished } => {
                // The end of an invocation is ignored if the executor no longer waits for it.
                if let Some(running) = self.running.remove(&invocation) {
                    self.finish_invocation(now, invocation, running, finished, &mut out);
                }
            }
            Input::HostChanged(service) => self.search.hasten(|it| it.resource.base_name() == service.as_str()),
            Input::ImageChanged(image) => {
                self.search.hasten(|it| it.agent.container().is_some_and(|it| it.image == image))
            }
            Input::ServiceChanged(resource) => {
                self.search.follow_link(&resource);
                let all = self.queues.open(&resource).monitors.values_mut().enumerate();
                all.filter(|(at, it)| *at == 0 || it.has_own_events()).for_each(|(_, it)| it.run_soon(now));
            }
            Input::Strained(time) => self.strained_until = self.strained_until.max(Some(now + time)),
            Input::Search(services) => self.search.set_services(now, services),
            Input::Wake => {}
        }
        self.give_up_overdue(now, &mut out);
        self.start_due_invocations(now, &mut out);
        self.continue_search(now, &mut out);
        self.queues.finish_step();
        out
    }

    /// Returns the time at which [`Input::Wake`] is due if no other event arrives before.
    #[must_use]
    pub fn deadline(&self) -> Option<Instant> {
        let overdue = self.running.values().map(|running| running.deadline);
        let (is_free, has_room) = (self.has_free_slot(), self.has_room());
        let queues = self.queues.candidates().take_while(|_| has_room);
        let due = queues.filter_map(|(_, queue)| self.delayed_until(queue).or(queue.next_due().filter(|_| is_free)));
        overdue.chain(due).chain(self.search_deadline()).min()
    }

    /// Returns the active recurring monitors by resource and interval.
    #[must_use]
    pub fn running_monitors(&self) -> Vec<(ResourceId, Duration)> {
        let each = self.queues.all().iter().flat_map(|(name, queue)| queue.monitors.keys().map(|i| (name.clone(), *i)));
        each.collect()
    }

    /// Returns the intervals of the active recurring monitors of a resource.
    #[must_use]
    pub fn monitors_of(&self, resource: &ResourceId) -> Vec<Duration> {
        self.queues.all().get(resource).into_iter().flat_map(|queue| queue.monitors.keys().copied()).collect()
    }

    /// Returns the unanswered orders, sorted by their IDs.
    #[must_use]
    pub fn unanswered_orders(&self) -> Vec<OrderId> {
        let running = self.running.values().filter_map(|running| match running.purpose {
            InvocationPurpose::Order(order)
            | InvocationPurpose::SecondStop(order, _)
            | InvocationPurpose::FailedStop(order, _) => Some(order),
            InvocationPurpose::Recurring(_) | InvocationPurpose::Search { .. } | InvocationPurpose::Nobody => None,
        });
        let mut orders: Vec<OrderId> =
            running.chain(self.queues.candidates().flat_map(|(_, queue)| queue.orders())).collect();
        orders.sort_unstable();
        orders
    }

    /// Returns `true` if further starts, stops and probes depend on [`Input::Strained`].
    #[must_use]
    pub fn is_pacing(&self) -> bool {
        self.running.len() >= self.slots() * PACING_FACTOR
    }

    /// Returns the time until which the order of a queue waits, unless an invocation ends.
    fn delayed_until(&self, queue: &Queue) -> Option<Instant> {
        let lane = queue.lane()?;
        self.running
            .values()
            .filter(|it| Lane::of(&it.operation) == Some(lane))
            .nth(self.slots() * PACING_FACTOR - 1)?;
        let [earliest, latest] = self.last_paced.get(&lane).map(|&it| [it + MIN_ORDER_GAP, it + MAX_ORDER_GAP])?;
        Some(if lane == Lane::Stop { latest } else { self.strained_until.unwrap_or(earliest).clamp(earliest, latest) })
    }

    fn slots(&self) -> usize {
        self.options.parallel_invocations.max(1)
    }

    /// Returns `true` if an order may start.
    fn has_room(&self) -> bool {
        self.running.len() < self.slots() + MAX_EXTRA_ORDERS
    }

    /// Returns `true` if a recurring monitor may start. Orders take at most half of the slots: a few starts that wait
    /// for their services must not hide the failures of all others.
    fn has_free_slot(&self) -> bool {
        let orders = self.running.values().filter(|it| matches!(it.purpose, InvocationPurpose::Order(_))).count();
        self.has_room() && self.running.len() - orders.saturating_sub(self.slots() / 2) < self.slots()
    }

    fn add_order(&mut self, now: Instant, order: OrderId, operation: Operation, out: &mut Vec<Output>) {
        if let Some(answer) = self.answered.get(order) {
            out.extend(answer.clone().map(Output::Report));
            return;
        }
        if self.unanswered_orders().contains(&order) {
            return;
        }
        let resource = operation.resource.clone();
        self.drop_invocation(now, &resource, |it| matches!(it, InvocationPurpose::Search { .. }), out);
        if operation.name.ends_monitors() {
            self.end_monitors(now, &resource, out);
        }
        let queue = self.queues.open(&resource);
        let refused = match operation.interval.filter(|i| operation.name == OperationName::Monitor && !i.is_zero()) {
            None => {
                let refused = queue.push(now, order, operation);
                self.interrupt_monitor(now, &resource, out);
                refused
            }
            Some(interval) => {
                let added = queue.add_monitor(now, order, interval, operation);
                self.answered.remember(added.superseded, None);
                if added.drop_running {
                    self.drop_running_monitor(now, &resource, Some(interval), out);
                }
                added.refused
            }
        };
        if let Some(operation) = refused {
            let reason = format!("too many operations are waiting for {resource} on this node");
            self.report_outcome(
                Some(order),
                &operation,
                Verdict::new(Outcome::Error, Some(reason)),
                Duration::ZERO,
                out,
            );
        }
    }

    /// Ends all recurring monitors of a resource, whose state is about to change on purpose.
    fn end_monitors(&mut self, now: Instant, resource: &ResourceId, out: &mut Vec<Output>) {
        for monitor in std::mem::take(&mut self.queues.open(resource).monitors).into_values() {
            self.answered.remember(monitor.order, None);
        }
        self.drop_running_monitor(now, resource, None, out);
    }

    /// Kills the running recurring monitor (of any interval if none is given) and ignores its result.
    fn drop_running_monitor(
        &mut self,
        now: Instant,
        resource: &ResourceId,
        interval: Option<Duration>,
        out: &mut Vec<Output>,
    ) {
        let is_meant =
            |it: &_| matches!(it, InvocationPurpose::Recurring(found) if interval.is_none_or(|it| it == *found));
        self.drop_invocation(now, resource, is_meant, out);
    }

    /// Kills the running invocation of a resource if it has such a purpose, and ignores its result.
    fn drop_invocation(
        &mut self,
        now: Instant,
        resource: &ResourceId,
        is_meant: impl Fn(&InvocationPurpose) -> bool,
        out: &mut Vec<Output>,
    ) {
        let Some(id) = self.queues.all().get(resource).and_then(|queue| queue.running) else { return };
        let running = self.running.get_mut(&id).expect("a queue names a running invocation only while it runs");
        if is_meant(&running.purpose) {
            running.purpose = InvocationPurpose::Nobody;
            running.deadline = now + KILL_GRACE;
            out.push(Output::Kill(id));
        }
    }

    /// Kills the running recurring monitor so that a new order does not wait for it, and makes it due again at once.
    /// Does nothing if another order waits for the monitor's result.
    fn interrupt_monitor(&mut self, now: Instant, resource: &ResourceId, out: &mut Vec<Output>) {
        let queue = self.queues.open(resource);
        let Some(running) = queue.running.and_then(|id| self.running.get(&id)) else { return };
        let InvocationPurpose::Recurring(interval) = running.purpose else { return };
        if let Some(monitor) = queue.monitors.get_mut(&interval).filter(|monitor| monitor.order.is_none()) {
            monitor.due = Some(now);
            self.drop_running_monitor(now, resource, Some(interval), out);
        }
    }

    fn give_up_overdue(&mut self, now: Instant, out: &mut Vec<Output>) {
        let overdue: Vec<InvocationId> =
            self.running.iter().filter(|(_, running)| running.deadline <= now).map(|(id, _)| *id).collect();
        for id in overdue {
            let running = self.running.remove(&id).expect("the list contains only running invocations");
            out.extend(running.readiness.as_ref().is_none_or(|it| !it.is_paused).then_some(Output::Kill(id)));
            let elapsed = running.operation.timeout + running.operation.stop_policy.extra_time + REPORT_GRACE;
            let finished =
                InvocationResult { exit: Exit::TimedOut, stdout: String::new(), stderr: String::new(), elapsed };
            self.finish_invocation(now, id, running, finished, out);
        }
    }

    /// Processes the end of an invocation, or its timeout if it did not report its end.
    fn finish_invocation(
        &mut self,
        now: Instant,
        id: InvocationId,
        running: RunningInvocation,
        finished: InvocationResult,
        out: &mut Vec<Output>,
    ) {
        let Some((running, ref finished)) = self.await_readiness(now, id, running, finished, out) else { return };
        let RunningInvocation { operation, purpose, .. } = running;
        self.queues.open(&operation.resource).running = None;
        let (outcome, reason) = call::verdict(&operation, finished);
        let lacks_link = matches!(finished.exit, Exit::WithoutLink(..));
        if let InvocationPurpose::Search { is_hastened } = purpose {
            return self.finish_search(&operation, (outcome, lacks_link), is_hastened, out);
        }
        out.extend(call::output_to_log(&operation, finished, outcome).map(Output::Log));
        let log = call::failure_log(&operation, finished, outcome);
        let is_unproven = call::is_unproven(&operation, finished);
        let lacks_program = lacks_program(outcome, finished);
        let verdict = Verdict { outcome, reason, lacks_program, is_unproven, lacks_link, log };
        match purpose {
            InvocationPurpose::SecondStop(order, stop) => {
                let stop = FailedStop { second: Some(outcome), elapsed: stop.elapsed + finished.elapsed, ..*stop };
                self.check_after_stop(now, order, stop, out);
            }
            InvocationPurpose::FailedStop(order, stop) => {
                self.answer_failed_stop(order, &stop, &verdict, finished.elapsed, out)
            }
            InvocationPurpose::Order(order) if operation.name == OperationName::Stop && outcome != Outcome::Ok => {
                let (Verdict { reason, log, .. }, elapsed) = (verdict, finished.elapsed);
                self.follow_failed_stop(
                    now,
                    order,
                    FailedStop { operation, outcome, reason, elapsed, log, second: None },
                    out,
                );
            }
            InvocationPurpose::Order(order) => {
                self.seen.update(&operation, outcome);
                self.report_outcome(Some(order), &operation, verdict, finished.elapsed, out);
            }
            InvocationPurpose::Recurring(interval) => {
                self.seen.update(&operation, outcome);
                self.finish_monitor(now, interval, &operation, verdict, finished.elapsed, out);
            }
            InvocationPurpose::Search { .. } | InvocationPurpose::Nobody => {}
        }
    }

    /// Processes the result of a recurring monitor. Reports it if an order waits for it, or if the outcome has changed.
    fn finish_monitor(
        &mut self,
        now: Instant,
        interval: Duration,
        operation: &Operation,
        verdict: Verdict,
        elapsed: Duration,
        out: &mut Vec<Output>,
    ) {
        let Some(monitor) = self.queues.open(&operation.resource).monitors.get_mut(&interval) else { return };
        let order = monitor.order.take();
        let tolerated = monitor.tolerate(&verdict);
        let changed =
            monitor.last != Some(verdict.outcome) || self.search.lacks_link(&operation.resource) != verdict.lacks_link;
        // The result after a tolerated failure is always reported.
        monitor.last = tolerated.is_none().then_some(verdict.outcome);
        let verdict = tolerated.unwrap_or(verdict);
        monitor.schedule_next(now, interval);
        if order.is_some() || changed {
            self.report_outcome(order, operation, verdict, elapsed, out);
        }
    }

    fn report_outcome(
        &mut self,
        order: Option<OrderId>,
        operation: &Operation,
        Verdict { outcome, reason, lacks_program, is_unproven, lacks_link, log }: Verdict,
        elapsed: Duration,
        out: &mut Vec<Output>,
    ) {
        let report = ActionReport {
            order,
            resource: operation.resource.clone(),
            name: operation.name,
            interval: operation.interval,
            outcome,
            expect: operation.expect,
            reason,
            lacks_program,
            is_unproven,
            lacks_link,
            elapsed,
            queued: order.and_then(|it| self.queued.remove(&it)).unwrap_or_default(),
            log,
        };
        self.search.record(operation, if is_unproven { Outcome::NotRunning } else { outcome }, lacks_link);
        self.answered.remember(order, Some(report.clone()));
        out.push(Output::Report(report));
    }

    /// Starts the invocations that may run now: orders before recurring monitors, and the longest waiting first.
    fn start_due_invocations(&mut self, now: Instant, out: &mut Vec<Output>) {
        let early = self.queues.all().len() >= MANY_RESOURCES;
        loop {
            let is_held = |queue: &Queue| self.delayed_until(queue).is_some_and(|until| until > now);
            let able = self.queues.candidates().filter(|(_, queue)| !is_held(queue));
            let next = able.filter_map(|(name, queue)| Some((queue.next_invocation(now, early)?, name))).min();
            let Some((next, resource)) = next.map(|(next, name)| (next, name.clone())) else { return };
            let may_start = match next {
                NextInvocation::Order { .. } | NextInvocation::Asked { .. } => self.has_room(),
                NextInvocation::Monitor { .. } => self.has_free_slot(),
            };
            if !may_start {
                return;
            }
            let queue = self.queues.open(&resource);
            self.last_paced.extend(queue.lane().map(|lane| (lane, now)));
            let (purpose, operation) = match next {
                NextInvocation::Order { .. } => {
                    let waiting =
                        queue.waiting.pop_front().expect("next_invocation() returned the first waiting order");
                    self.queued.insert(waiting.order, now.saturating_duration_since(waiting.since));
                    (InvocationPurpose::Order(waiting.order), waiting.operation)
                }
                NextInvocation::Asked { interval, .. } | NextInvocation::Monitor { interval, .. } => {
                    let monitor = queue.monitors.get_mut(&interval).expect("next_invocation() returned this monitor");
                    monitor.due = None;
                    (InvocationPurpose::Recurring(interval), monitor.operation.clone())
                }
            };
            let work = self.check_address(&operation);
            match work.and_then(|()| call::prepare_operation(&self.options.ocf_root, &operation)) {
                Ok(work) => _ = self.start_invocation(now, operation, purpose, work, out),
                Err(no_invocation) => self.reject_operation(now, purpose, &operation, no_invocation, out),
            }
        }
    }

    /// Starts an invocation, which is the only one of its resource.
    fn start_invocation(
        &mut self,
        now: Instant,
        operation: Operation,
        purpose: InvocationPurpose,
        work: InvocationOrTask,
        out: &mut Vec<Output>,
    ) -> &mut RunningInvocation {
        self.last_invocation += 1;
        let id = InvocationId(self.last_invocation);
        self.queues.open(&operation.resource).running = Some(id);
        let killing = if matches!(purpose, InvocationPurpose::SecondStop(..)) { KILL_TIME } else { Duration::ZERO };
        let deadline = now + operation.timeout + operation.stop_policy.extra_time + killing + REPORT_GRACE;
        out.push(match work {
            InvocationOrTask::Run(invocation) => Output::Start { id, invocation },
            InvocationOrTask::Do(task) => {
                Output::Do { id, task: ServiceTask { is_searched: self.search.is_active(), ..task } }
            }
        });
        self.running.entry(id).or_insert(RunningInvocation { deadline, operation, purpose, readiness: None })
    }

    /// Reports the outcome of an operation that cannot run.
    fn reject_operation(
        &mut self,
        now: Instant,
        purpose: InvocationPurpose,
        operation: &Operation,
        NotRunnable { outcome, why }: NotRunnable,
        out: &mut Vec<Output>,
    ) {
        let verdict = Verdict::new(call::reported_outcome(operation.name, outcome), Some(why));
        match purpose {
            InvocationPurpose::Order(order) => {
                self.report_outcome(Some(order), operation, verdict, Duration::ZERO, out)
            }
            InvocationPurpose::Recurring(interval) => {
                self.finish_monitor(now, interval, operation, verdict, Duration::ZERO, out)
            }
            _ => {}
        }
    }
}
