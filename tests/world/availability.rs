//! Worlds for the law of availability: after any sequence of ordinary commands and faults, each enabled service that
//! has a healthy node runs. The operator never confirms that a service is stopped, and none runs twice.

mod agent;
mod intent;
mod law;
mod step;

pub(crate) use agent::WorkloadCall;

use crate::checks::Violation;
use crate::clock::{MS, SECOND};
use crate::event::WorldEvent;
use crate::operators::RequestKind;
use crate::trace::note;
use crate::world::World;
use agent::Services;
use api::control::{ControlRequest, ControlResponse, Refusal};
use api::summary::{ClusterActivity, NodeCondition};
use crm::shell::ClientId;
use fastrand::Rng;
use intent::{Intent, UNITS};
use std::collections::VecDeque;
use step::{Command, Fault, Step};

/// Number of random sequences of steps in one world.
const SEQUENCES: u32 = 8;

/// Time after a step within which the law must hold. It is much shorter than the wait for an unstable node.
const DEADLINE: u64 = 90 * SECOND;

/// Deadline while a service works on only one host. The cluster tries the hosts in turn, with pauses.
const SEARCH_DEADLINE: u64 = 600 * SECOND;

/// State of a world for the law of availability.
#[derive(Debug)]
pub(crate) struct Workload {
    rng: Rng,
    intent: Intent,
    services: Services,
    sequences_left: u32,
    /// Next steps. A command stays here until its result is known.
    steps: VecDeque<Step>,
    /// Steps that undo earlier ones.
    undo: VecDeque<Step>,
    client: Option<ClientId>,
    /// Time of the last step, and from which the next may follow although the cluster is not at rest.
    last: u64,
    next: Option<u64>,
    /// Number of status queries in a row that have shown a cluster at rest.
    rests: u32,
    has_hung: bool,
}

impl Workload {
    /// Draws a cluster with this number of nodes.
    pub(crate) fn new(hosts: usize, mut rng: Rng) -> Workload {
        Workload {
            intent: Intent::draw(hosts, &mut rng),
            rng,
            services: Services::default(),
            sequences_left: SEQUENCES,
            steps: VecDeque::new(),
            undo: VecDeque::new(),
            client: None,
            last: 0,
            next: None,
            rests: 0,
            has_hung: false,
        }
    }

    pub(crate) fn text(&self) -> String {
        self.intent.text()
    }
}

impl World {
    /// Returns for each host whether its daemon runs or will start.
    fn hosts_up(&self) -> Vec<bool> {
        self.machines.iter().map(|it| it.daemon.is_some() || !it.stays_down).collect()
    }

    /// Checks the law, and begins the next step when it is due.
    pub(crate) fn continue_workload(&mut self) {
        let Some(work) = &self.workload else { return };
        if work.client.is_some_and(|it| self.operators.is_pending(it)) {
            return;
        }
        let (now, up, status) = (self.clock.now(), self.hosts_up(), self.operator_status().map(|(_, it)| it));
        let has_quorum = up.len() == 2 || up.iter().filter(|it| **it).count() * 2 > up.len();
        let verdict = if has_quorum { law::a_service_that_can_run_runs(work, &up) } else { Ok(()) };
        let is_late = now > work.last + if work.services.broken.is_empty() { DEADLINE } else { SEARCH_DEADLINE };
        if is_late && let Err(Violation { check, text }) = verdict {
            let reasons = status.map(|it| {
                (&it.activity, &it.procedures, Vec::from_iter(it.resources.iter().flat_map(|it| &it.wait_reason)))
            });
            return self.record_violation(Err(Violation::new(check, format!("{text}; status: {reasons:?}"))));
        }
        // The status only sets the pace. It may be from before the last step.
        let is_quiet = now > work.last + SECOND
            && status.is_some_and(|it| {
                let is_up = |node: &str| self.machines.iter().zip(&up).any(|(it, up)| *up && it.name.as_str() == node);
                let is_reboot_over = it.reboots.is_complete() || it.reboots.problem.is_some() || up.contains(&false);
                let mut nodes = it.nodes.iter();
                it.activity == ClusterActivity::Idle
                    && is_reboot_over
                    && nodes
                        .all(|it| it.state.is_member() == is_up(it.name.as_str()) && it.state != NodeCondition::Leaving)
            });
        let Some(work) = &mut self.workload else { return };
        work.rests = if is_quiet && verdict.is_ok() { work.rests + 1 } else { 0 };
        let is_at_rest = work.rests >= 3;
        if is_at_rest {
            work.services.rest(&work.intent);
        }
        let is_over = is_late || !has_quorum && now > work.last + 10 * SECOND;
        if !is_at_rest && !is_over && work.next.is_none_or(|next| now < next) {
            return;
        }
        if work.steps.is_empty() {
            work.draw_steps();
        }
        let Some(&step) = work.steps.front() else {
            (self.done, work.next) = (is_at_rest || is_over, None);
            return;
        };
        // Next to a broken disk, a cluster survives one fault at a time.
        let has_broken_disk = self.machines.iter().any(|it| it.disk.read_only);
        if has_broken_disk && !is_at_rest && !is_over {
            return;
        }
        let needs_rest = step.needs_rest(up.len());
        if needs_rest && !is_at_rest && !is_over {
            return;
        }
        (work.last, work.rests) = (now, 0);
        work.next = (work.rng.u32(..3) == 0).then(|| now + work.rng.u64(..5 * SECOND));
        let is_false = matches!(step, Step::Command(Command::ConfirmOff(host)) if up[host]);
        if needs_rest && !is_at_rest || is_false {
            work.steps.pop_front();
            return;
        }
        note!(self, None, "STEP {step:?}");
        self.begin_step(step, is_at_rest);
    }

    fn begin_step(&mut self, step: Step, is_at_rest: bool) {
        let through = self.operator_status().map(|(at, _)| at);
        let Some(work) = &mut self.workload else { return };
        let request = match step {
            Step::Command(command) => command.request(&work.intent, &work.services),
            Step::Fault(_) => None,
        };
        let request = request.and_then(|(host, request)| Some((host.or(through)?, request)));
        let Some((at, request)) = request.filter(|(at, _)| self.machines[*at].daemon.is_some()) else {
            work.steps.pop_front();
            return if let Step::Fault(fault) = step {
                self.cause_workload_fault(fault)
            };
        };
        work.services.begin_command(step, is_at_rest);
        let client = self.send_request(at, RequestKind::Workload, request);
        self.workload.iter_mut().for_each(|work| work.client = Some(client));
    }

    /// Handles the reply to a command. The operator repeats it if its result is unknown, and accepts a refusal.
    pub(crate) fn handle_workload_reply(&mut self, response: &ControlResponse) {
        let Some(work) = &mut self.workload else { return };
        match response {
            ControlResponse::Refused { kind: Refusal::Unknown, .. } => {}
            ControlResponse::Refused { .. } => _ = work.steps.pop_front(),
            ControlResponse::Done { .. } => {
                if let Some(Step::Command(command)) = work.steps.pop_front() {
                    work.intent = command.apply_to(work.intent.clone());
                }
            }
            _ => self.record_violation(Err(Violation::new("world", format!("{response:?}")))),
        }
    }

    fn cause_workload_fault(&mut self, fault: Fault) {
        let (now, up) = (self.clock.now(), self.hosts_up());
        let Some(Workload { rng, intent, services, last, next, .. }) = &mut self.workload else { return };
        services.is_roll_out_undisturbed = false;
        let is_last_of_two = self.machines.len() == 2 && self.machines.iter().any(|it| it.stays_down);
        match fault {
            Fault::End(unit) => services.end(&UNITS[unit].members[UNITS[unit].members.len() - 1..], rng),
            Fault::Hiccup(unit) => services.hiccup(unit, intent, now),
            Fault::Break(unit, fails_to_start) => {
                services.break_unit(unit, up.len(), fails_to_start);
                (*last, *next) = (now + rng.u64(..120 * SECOND), None);
            }
            Fault::Hang(unit) if !up.contains(&false) => services.hang(unit, intent),
            Fault::BreakEngine(host) => services.break_engine(host, intent),
            Fault::SlowStop(unit) => services.slow_stop = Some((unit + 1, rng.u64(25 * SECOND..50 * SECOND))),
            Fault::Hang(_) | Fault::Wait => {}
            Fault::Repair(host) => {
                services.broken.retain(|(_, on), _| host.is_some_and(|it| it != *on));
                (services.broken_engines, services.slow_stop) = Default::default();
            }
            Fault::StopByHand(unit) => services.stop_by_hand(unit, intent, rng),
            Fault::StartByHand(unit) => {
                services.start_by_hand(unit, intent, &up, rng);
                let verdict = law::no_service_runs_twice(services);
                self.record_violation(verdict);
            }
            Fault::Return(at) => {
                self.machines[at].stays_down = false;
                self.start_daemon(at, self.machines[at].boots);
                self.power_on(at, self.machines[at].boots);
            }
            Fault::BreakDisk(at, is_broken) => {
                self.machines[at].disk.read_only = is_broken && self.machines.iter().all(|it| !it.stays_down);
            }
            _ if is_last_of_two => {}
            Fault::Lose(at) => {
                self.fail_mains(at);
                self.machines[at].stays_down = true;
            }
            Fault::FailNextBoot(at) => self.machines[at].stays_down = true,
            Fault::Reboot(at, _) | Fault::CrashDaemon(at) if self.machines[at].daemon.is_none() => {}
            Fault::Reboot(at, returns) => {
                self.machines[at].stays_down |= !returns;
                self.rebooting.insert(at);
                self.send_request(at, RequestKind::Leave, ControlRequest::Shutdown);
            }
            Fault::CrashDaemon(at) => {
                self.crash_daemon(at);
                self.clock.schedule_after(200 * MS, WorldEvent::DaemonStarts { at, boots: self.machines[at].boots });
            }
        }
    }
}
