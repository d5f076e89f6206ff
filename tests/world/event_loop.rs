//! Passes inputs to the `Ring` and the `Node` of each simulated node and applies their outputs, as the daemon does. A
//! queue in each direction connects them, with a small random delay, as between two threads.

use crate::arbiters::ARBITER_COUNT;
use crate::checks::{StopTarget, ViewId};
use crate::clock::{FIRST_WALL_MS, MS, SECOND};
use crate::cluster;
use crate::disk::WriteResult;
use crate::drawn::DrawnFiles;
use crate::event::WorldEvent;
use crate::guest::GuestAction;
use crate::machine::{Machine, RunningInvocation};
use crate::mutation::Mutation;
use crate::operators::RequestKind;
use crate::services::{
    self, AgentCall, FailureRates, ServiceAction, draw_fence_result, draw_read_result, draw_service_result,
};
use crate::services::{needs_proof, with_proof};
use crate::store::StoreAction;
use crate::trace::{Detail, note};
use crate::watchdog::{self, WatchdogAction};
use crate::world::World;
use api::HostReport;
use api::control::ControlRequest;
use api::event::EventKind;
use bytes::Bytes;
use crm::node::{Effect, Input, InvocationKey};
use crm::shell::{Moment, StopKind};
use membership::{Configuration, Delivery, View};
use resource_agents::{Exit, Invocation, InvocationResult, OUTPUT_LIMIT};
use std::time::Duration;

/// Number of steps between two checks of the caches of a node. A wrong entry stays until its next change.
const CACHE_CHECK_INTERVAL: u64 = 61;

/// Maximum length of a frame, in bytes.
pub(crate) const FRAME_LIMIT: usize = 1_400;

/// Time from the decision of a daemon to leave until its ring leaves: first, its last messages must be delivered.
const GOODBYE_TIME: u64 = 100 * MS;

/// Time from the departure of a ring until its daemon has ended.
const EXIT_TIME: u64 = 30 * MS;

/// Duration of the job.
const JOB_TIME: u64 = 3 * SECOND;

/// Removes the messages that are delivered before a view in the same step.
fn drop_recovered(outputs: &mut Vec<membership::Output>) {
    if let Some(view) = outputs.iter().position(|output| matches!(output, membership::Output::View(_))) {
        let mut place = 0;
        outputs.retain(|output| {
            place += 1;
            place > view || !matches!(output, membership::Output::Deliver(_))
        });
    }
}

impl World {
    pub(crate) fn runs_daemon(&self, at: usize, run_id: u64) -> bool {
        self.machines[at].daemon.as_ref().is_some_and(|daemon| daemon.run_id == run_id)
    }

    /// Passes an input to the ring, if this daemon process still runs.
    pub(crate) fn input_to_ring(&mut self, at: usize, run_id: u64, input: membership::Input) {
        if self.runs_daemon(at, run_id) {
            self.step_ring(at, input);
        }
    }

    /// Passes an input to the node, if this daemon process still runs.
    pub(crate) fn input_to_node(&mut self, at: usize, run_id: u64, input: Input) {
        if self.runs_daemon(at, run_id) {
            self.step_node(at, input);
        }
    }

    pub(crate) fn wake_ring(&mut self, at: usize, run_id: u64) {
        let lag = self.lag(at);
        let now = self.clock.now();
        let Some(daemon) = self.machines[at].daemon.as_mut().filter(|daemon| daemon.run_id == run_id) else { return };
        if daemon.ring_wake != Some(now) {
            return;
        }
        daemon.ring_wake = None;
        if daemon.ring.deadline().is_some_and(|deadline| self.clock.to_virtual(deadline + lag) <= now) {
            self.step_ring(at, membership::Input::Wake);
        } else {
            self.schedule_ring_wake(at);
        }
    }

    pub(crate) fn wake_node(&mut self, at: usize, run_id: u64) {
        let lag = self.lag(at);
        let now = self.clock.now();
        let Some(daemon) = self.machines[at].daemon.as_mut().filter(|daemon| daemon.run_id == run_id) else { return };
        if daemon.node_wake != Some(now) {
            return;
        }
        daemon.node_wake = None;
        if daemon.node.deadline().is_some_and(|deadline| self.clock.to_virtual(deadline + lag) <= now) {
            self.step_node(at, Input::Wake);
        } else {
            self.schedule_node_wake(at);
        }
    }

    /// Schedules a wake-up for the ring's deadline. An earlier wake-up is kept, because it checks the deadline again.
    fn schedule_ring_wake(&mut self, at: usize) {
        let lag = self.lag(at);
        let Some(daemon) = &mut self.machines[at].daemon else { return };
        let Some(deadline) = daemon.ring.deadline() else { return };
        let when = self.clock.to_virtual(deadline + lag);
        if daemon.ring_wake.is_none_or(|planned| planned > when || planned < self.clock.now()) {
            daemon.ring_wake = Some(when);
            let run_id = daemon.run_id;
            self.clock.schedule(when, WorldEvent::WakeRing { at, run_id });
        }
    }

    fn schedule_node_wake(&mut self, at: usize) {
        let lag = self.lag(at);
        let Some(daemon) = &mut self.machines[at].daemon else { return };
        let Some(deadline) = daemon.node.deadline() else { return };
        let when = self.clock.to_virtual(deadline + lag);
        if daemon.node_wake.is_none_or(|planned| planned > when || planned < self.clock.now()) {
            daemon.node_wake = Some(when);
            let run_id = daemon.run_id;
            self.clock.schedule(when, WorldEvent::WakeNode { at, run_id });
        }
    }

    /// Runs one step of a ring and applies its outputs.
    pub(crate) fn step_ring(&mut self, at: usize, input: membership::Input) {
        let now = self.host_instant(at);
        let Some(daemon) = &mut self.machines[at].daemon else { return };
        self.steps += 1;
        let mut outputs = daemon.ring.step(now, input);
        if self.mutation == Some(Mutation::DropsRecovered) && at == 0 {
            drop_recovered(&mut outputs);
        }
        for output in outputs {
            self.apply_ring_output(at, output);
        }
        self.schedule_ring_wake(at);
    }

    fn apply_ring_output(&mut self, at: usize, output: membership::Output) {
        use membership::Output;
        match output {
            Output::Send { to, bytes } => {
                if let Some(to) = self.machines.iter().position(|machine| machine.name == to) {
                    self.send_frame(at, to, bytes);
                }
            }
            Output::Broadcast(bytes) => {
                for to in 0..self.machines.len() {
                    if to != at {
                        self.send_frame(at, to, bytes.clone());
                    }
                }
            }
            Output::Deliver(delivery) => self.handle_delivery(at, delivery),
            Output::View(view) => self.handle_view(at, view),
            Output::StoreRingNumber(number) => self.schedule_number_write(at, number),
            Output::Notice(notice) => {
                note!(self, Some(at), "notice {notice:?}");
                self.queue_for_node(at, Input::Notice(notice));
            }
            Output::Left => self.queue_for_node(at, Input::Left),
        }
    }

    fn send_frame(&mut self, from: usize, to: usize, bytes: Bytes) {
        if bytes.len() > FRAME_LIMIT {
            let text = format!("{} sends a frame of {} bytes", cluster::MACHINES[from], bytes.len());
            self.record_violation(Err(crate::Violation::new("world", text)));
        }
        let link = self.links[from * self.machines.len() + to];
        if link == 0 {
            return;
        }
        let mut copies = self.network.draw_delays(from, to);
        if self.trace.detail >= Detail::Frames {
            note!(self, Some(from), "frame of {} bytes to {} in {copies:?} us", bytes.len(), cluster::MACHINES[to]);
        }
        if let Some(again) = copies[1].take() {
            self.clock.schedule_after(again, WorldEvent::Frame { from, to, link, bytes: bytes.clone() });
        }
        if let Some(delay) = copies[0] {
            self.clock.schedule_after(delay, WorldEvent::Frame { from, to, link, bytes });
        }
    }

    /// Sends an introduction. It needs no link, but a network that works in both directions.
    fn send_introduction(&mut self, at: usize, recipients: &[config::NodeId], bytes: &Bytes) {
        for to in 0..self.machines.len() {
            let Machine { name, daemon: Some(daemon), .. } = &self.machines[to] else { continue };
            if !recipients.contains(name) || !self.network.is_connected(to, at) {
                continue;
            }
            for delay in self.network.draw_delays(at, to).into_iter().flatten() {
                let input = Box::new(Input::Introduction {
                    refuses_key: false,
                    from: self.machines[at].name.clone(),
                    bytes: bytes.clone(),
                });
                self.clock.schedule_after(delay, WorldEvent::ToNode { at: to, run_id: daemon.run_id, input });
                let sender = &self.machines[at];
                let is_stranger = !daemon.ring_settings.config.nodes.contains_key(&sender.name);
                let text = daemon.ring_settings.dismissals.get(&sender.name).filter(|_| is_stranger);
                if let Some((sender, text)) = sender.daemon.as_ref().zip(text) {
                    let input = Box::new(Input::Dismissal { from: name.clone(), bytes: text.clone().into() });
                    self.clock.schedule_after(2 * delay, WorldEvent::ToNode { at, run_id: sender.run_id, input });
                }
            }
        }
    }

    pub(crate) fn receive_frame(&mut self, from: usize, to: usize, link: u64, bytes: Bytes) {
        if self.links[from * self.machines.len() + to] == link {
            let from = self.machines[from].name.clone();
            self.step_ring(to, membership::Input::Frame { from, bytes });
        }
    }

    fn handle_delivery(&mut self, at: usize, delivery: Delivery) {
        if self.mutation == Some(Mutation::SwapsDeliveries) && at == 1 {
            let Some(daemon) = &mut self.machines[at].daemon else { return };
            let Some(held) = daemon.held_back.take() else {
                daemon.held_back = Some(delivery);
                return;
            };
            // The sequence numbers stay in order. Only the messages are swapped.
            let first = Delivery { seq: held.seq, ..delivery.clone() };
            let second = Delivery { seq: delivery.seq, ..held };
            self.forward_delivery(at, first);
            self.forward_delivery(at, second);
            return;
        }
        self.forward_delivery(at, delivery);
    }

    fn forward_delivery(&mut self, at: usize, delivery: Delivery) {
        if self.trace.detail >= Detail::Events {
            let Delivery { ring, seq, from, configuration, payload, .. } = &delivery;
            let size = payload.len();
            note!(self, Some(at), "delivers {seq} of {ring} from {from}, {size} bytes, {configuration:?}");
        }
        let verdict = self.checks.deliveries.same_order(at, &delivery);
        self.record_violation(verdict);
        if self.read_later_message(at, &delivery.payload) {
            return;
        }
        if self.mutation == Some(Mutation::MissesDelivery) && at == 1 && self.rng.u32(0..12) == 0 {
            return;
        }
        self.queue_for_node(at, Input::Delivered(delivery));
    }

    fn handle_view(&mut self, at: usize, view: View) {
        if let Some(held) = self.machines[at].daemon.as_mut().and_then(|daemon| daemon.held_back.take()) {
            self.forward_delivery(at, held);
        }
        note!(
            self,
            Some(at),
            "installs view {} of {:?}, came along: {:?}",
            view.ring,
            view.members.keys(),
            view.came_along
        );
        let verdict = self.checks.deliveries.virtual_synchrony(at, &view);
        self.record_violation(verdict);
        let verdict = self.checks.deliveries.ring_numbers_grow(at, &view);
        self.record_violation(verdict);
        self.checks.sides.record_view_end(at);
        if let Some(daemon) = &mut self.machines[at].daemon {
            daemon.installed = Some(view.ring.clone());
        }
        self.queue_for_node(at, Input::View(view));
    }

    fn queue_for_node(&mut self, at: usize, input: Input) {
        let delay = self.rng.u64(5..150);
        let Some(daemon) = &mut self.machines[at].daemon else { return };
        let when = daemon.seam_to_node.max(self.clock.now() + delay);
        daemon.seam_to_node = when;
        let run_id = daemon.run_id;
        self.clock.schedule(when, WorldEvent::ToNode { at, run_id, input: Box::new(input) });
    }

    fn queue_for_ring(&mut self, at: usize, input: membership::Input) {
        let delay = self.rng.u64(5..150);
        let Some(daemon) = &mut self.machines[at].daemon else { return };
        let when = daemon.seam_to_ring.max(self.clock.now() + delay);
        daemon.seam_to_ring = when;
        let run_id = daemon.run_id;
        self.clock.schedule(when, WorldEvent::ToRing { at, run_id, input: Box::new(input) });
    }

    /// Runs one step of a node and applies its effects.
    pub(crate) fn step_node(&mut self, at: usize, input: Input) {
        let moment = self.current_moment(at);
        if matches!(input, Input::View(_)) {
            (0..ARBITER_COUNT).for_each(|arbiter| self.await_decision(at, arbiter));
        }
        let Some(daemon) = &mut self.machines[at].daemon else { return };
        self.steps += 1;
        if let Input::View(view) = &input {
            daemon.view = Some(view.clone());
            self.checks.sides.record_view(at);
        }
        let place = match &input {
            Input::Delivered(delivery) if delivery.configuration == Configuration::Regular => {
                Some((delivery.ring.clone(), delivery.seq))
            }
            _ => None,
        };
        let effects = daemon.node.step(moment, input);
        if self.steps.is_multiple_of(CACHE_CHECK_INTERVAL) {
            let verdict = crate::checks::caches_are_current(&daemon.node, moment);
            self.record_violation(verdict);
        } else if effects.iter().any(|it| matches!(it, Effect::Ask(_))) {
            let verdict = crate::checks::partial_plans_are_complete(&daemon.node, moment);
            self.record_violation(verdict);
        }
        for effect in &effects {
            if let Effect::Store(durable) = effect {
                self.record_version(at, durable.generation, Some(durable));
            }
        }
        self.check_cib(at, place);
        self.check_partitions(at);
        for effect in effects {
            self.apply_effect(at, effect);
        }
        self.report_to_arbiters(at);
        self.schedule_node_wake(at);
        self.update_watchdog(at);
    }

    fn current_moment(&self, at: usize) -> Moment {
        Moment { at: self.host_instant(at), wall_ms: self.machines[at].wall_ms + self.clock.now() / MS }
    }

    fn check_cib(&mut self, at: usize, place: Option<(membership::RingId, u64)>) {
        let Some(daemon) = &self.machines[at].daemon else { return };
        let durable = &daemon.node.cib().durable;
        let generation = durable.generation;
        let verdict = self.revocations.revocation_is_never_lost(at, durable, false);
        let verdict = verdict.and_then(|()| self.ticket.ticket_does_not_return(at, &daemon.node));
        self.record_violation(verdict);
        if !self.checks.histories.knows(generation) {
            self.record_version(at, generation, None);
        }
        if let (Some((ring, seq)), Some(daemon)) = (place, &self.machines[at].daemon)
            && let Some(view) = daemon.view.as_ref().filter(|view| view.ring == ring)
        {
            let verdict = self.checks.same_cib(at, ViewId::of(view), seq, daemon.node.cib());
            self.record_violation(verdict);
        }
    }

    /// Checks that there is only one quorate partition. The view of a node is outdated while its ring forms a new one.
    fn check_partitions(&mut self, at: usize) {
        let Some(daemon) = &self.machines[at].daemon else { return };
        let (node, operates) = (&daemon.node, daemon.ring.status().phase == "operate");
        self.checks.jobs.was_alone |= node.is_quorate() && daemon.view.as_ref().is_some_and(|it| it.members.len() == 1);
        if !node.is_quorate() || !operates {
            self.checks.sides.record_no_quorum(at);
            return;
        }
        let counts = node.quorum().map(|quorum| quorum.voters.keys().cloned().collect()).unwrap_or_default();
        self.checks.sides.record_voters(at, counts);
        let epoch = node.generation().term.epoch;
        let members = daemon.view.iter().flat_map(|view| view.members.keys().cloned()).collect();
        if self.checks.sides.is_known(at, &members) {
            return;
        }
        for (other, machine) in self.machines.iter().enumerate() {
            let stale = machine.daemon.as_ref().is_none_or(|daemon| daemon.ring.status().phase != "operate");
            if stale || machine.paused.is_some() {
                self.checks.sides.record_no_quorum(other);
            }
        }
        let verdict = self.checks.sides.one_quorate_partition(at, members, epoch);
        self.record_violation(verdict);
    }

    fn record_version(&mut self, at: usize, generation: cib::Generation, durable: Option<&cib::Durable>) {
        let Some(daemon) = &self.machines[at].daemon else { return };
        let durable = durable.unwrap_or(&daemon.node.cib().durable);
        let quorate = self.checks.is_quorate(daemon.view.as_ref()) || generation == cib::Generation::default();
        let verdict = self.checks.histories.same_content(at, durable, quorate);
        if self.trace.detail >= Detail::Events {
            let line = format!("holds version {generation}, change {:?}", cluster::parse_marker(&durable.text));
            self.add_trace_line(Some(at), &line);
        }
        self.record_violation(verdict);
    }

    fn apply_effect(&mut self, at: usize, effect: Effect) {
        match effect {
            Effect::ToRemote { message, .. } => self.send_to_remote(at, message),
            Effect::Multicast(bytes) => {
                self.queue_for_ring(at, membership::Input::Multicast(bytes));
                if let Some(bytes) = self.draw_later_message(at) {
                    self.queue_for_ring(at, membership::Input::Multicast(bytes));
                }
            }
            Effect::Introduce { to, bytes } => self.send_introduction(at, &to, &bytes),
            Effect::Dismissals(dismissals) => {
                self.machines[at]
                    .daemon
                    .iter_mut()
                    .for_each(|daemon| daemon.ring_settings.dismissals.clone_from(&dismissals));
            }
            Effect::Reserve(config) => self.start_ring_check(at, config),
            Effect::Reconfigure { config, keeps_reservation, .. } => {
                self.activate_ring_config(at, &config, keeps_reservation);
                let to = membership::Reconfiguration {
                    nodes: config.ring_nodes().map(|node| node.name.clone()).collect(),
                    token: config.cluster.token,
                    accelerated_window: config.cluster.accelerated_window,
                    frame_limit: FRAME_LIMIT,
                };
                self.queue_for_ring(at, membership::Input::Reconfigure(to));
                self.close_unknown_links(at);
            }
            Effect::Do { key, task } if self.workload.is_some() => self.start_workload_task(at, key, &task),
            Effect::Do { key, task } => self.start_drawn_task(at, key, &task),
            Effect::Ask(question) => {
                // The scheduler runs on its own thread, so other events may come before its reply.
                let delay = self.rng.u64(MS / 10..20 * MS);
                let Some(daemon) = &self.machines[at].daemon else { return };
                let (run_id, input) = (daemon.run_id, Box::new(Input::Answered(Box::new(question.process()))));
                if self.trace.detail >= Detail::Frames {
                    note!(self, Some(at), "scheduler: {input:?}");
                }
                self.clock.schedule_after(delay, WorldEvent::ToNode { at, run_id, input });
            }
            // In worlds with other faults, the last messages of a daemon are lost.
            Effect::Leave if !self.is_calm() => self.queue_for_ring(at, membership::Input::Leave),
            Effect::Leave => {
                let Some(daemon) = &self.machines[at].daemon else { return };
                let input = Box::new(membership::Input::Leave);
                self.clock.schedule_after(GOODBYE_TIME, WorldEvent::ToRing { at, run_id: daemon.run_id, input });
            }
            Effect::Start { key, invocation } => {
                self.start_invocation(at, key, &invocation);
                let running = self.machines[at].daemon.as_mut().and_then(|it| it.invocations.get_mut(&key));
                running.into_iter().for_each(|it| it.needs_proof = needs_proof(&invocation));
            }
            Effect::Terminate(key, _) if self.planned.is_some() => {
                self.terminate_planned_job();
                self.kill_invocation(at, key);
            }
            // The job ignores the signal, and ends within the grace period.
            Effect::Terminate(..) => {}
            Effect::Kill(key) => self.kill_invocation(at, key),
            Effect::Store(durable) => {
                if self.machines[at].disk.store(durable) {
                    self.schedule_write(at);
                }
            }
            Effect::RecordServices(it) => (self.machines[at].services, self.machines[at].blackout) = (Some(it), None),
            Effect::Remember(known) => self.machines[at].last_known = *known,
            Effect::Reply { client, response } => self.handle_reply(at, client, response),
            Effect::Summarize(client, source) => self.handle_reply(at, client, source.to_response()),
            Effect::Event(event) => self.handle_node_event(at, &event),
            Effect::Reset { reason } => {
                note!(self, Some(at), "resets itself: {reason}");
                self.power_off(at);
                self.schedule_power_on(at);
            }
            Effect::Query(task) => {
                self.step_node(at, Input::QueryRead(task.reply(Err("nothing is stored".to_owned()))))
            }
            Effect::KeepAudit(_) | Effect::KeepDecision(..) => {}
            Effect::CheckHost(id, ..) => self.step_node(at, Input::HostChecked(id, HostReport::default())),
            // Simulated connections have no certificates.
            Effect::GuestCredential(_) | Effect::Keys(..) | Effect::Log(_) => {}
            Effect::CheckProgram => self.step_node(at, Input::ProgramChecked(Ok(()))),
            // The service manager stops the daemon first.
            Effect::Reboot => {
                self.rebooting.extend(self.is_calm().then_some(at));
                self.send_request(at, RequestKind::Leave, ControlRequest::Shutdown);
            }
            Effect::Stop { reason, kind } => {
                note!(self, Some(at), "stops: {reason}");
                self.machines[at].services.take_if(|_| kind != StopKind::Failed);
                if kind == StopKind::Left {
                    self.disarm_watchdog(at);
                }
                match &self.machines[at].daemon {
                    // The peers still receive the last frames of a daemon that leaves.
                    Some(daemon) if kind == StopKind::Left && self.is_calm() => {
                        self.clock.schedule_after(EXIT_TIME, WorldEvent::DaemonExits { at, run_id: daemon.run_id });
                    }
                    _ => self.handle_daemon_exit(at),
                }
            }
        }
    }

    fn handle_node_event(&mut self, at: usize, event: &api::event::Event) {
        note!(self, Some(at), "event {:?} {}", event.kind, event.text);
        for change in &event.services {
            note!(self, Some(at), "{change:?} in {:?}", event.incident);
        }
        self.trigger_fault(at, event.kind);
        self.record_event_for_judge(at, event);
        if event.kind != EventKind::Plan {
            return;
        }
        // Only a DC makes plans, so this node considers itself the DC.
        let view = self.machines[at].daemon.as_ref().and_then(|daemon| daemon.view.as_ref());
        if let Some(view) = view.map(ViewId::of) {
            let verdict = self.checks.one_dc_per_view(at, view, cluster::MACHINES[at]);
            self.record_violation(verdict);
        }
    }

    fn schedule_write(&mut self, at: usize) {
        let Some(daemon) = &self.machines[at].daemon else { return };
        let disk = &self.machines[at].disk;
        let delay = if disk.read_only { SECOND } else { self.rng.u64(MS..12 * MS) * disk.slow_factor() };
        self.clock.schedule_after(delay, WorldEvent::Written { at, run_id: daemon.run_id });
    }

    pub(crate) fn finish_state_write(&mut self, at: usize, run_id: u64) {
        if !self.runs_daemon(at, run_id) {
            return;
        }
        let lies = self.mutation == Some(Mutation::DiskLies);
        let before = self.machines[at].disk.durable.clone();
        let written = self.machines[at].disk.finish_write(lies);
        if let (Some(before), Some(now)) = (&before, &self.machines[at].disk.durable) {
            self.operators.dropped += u64::from(!before.changes_missing_in(now).is_empty());
            let verdict = self.checks.histories.no_change_is_dropped_silently(at, before, now);
            self.record_violation(verdict);
        }
        note!(self, Some(at), "disk {written:?}");
        if self.machines[at].disk.is_writing() {
            self.schedule_write(at);
        }
        match written {
            WriteResult::Stored(generation) => {
                self.step_node(at, Input::Stored(generation));
            }
            WriteResult::Failed(generation) => {
                let reason = "write the state file: no space left on device".to_owned();
                self.step_node(at, Input::StoreFailed { generation, reason });
            }
            WriteResult::Nothing => {}
        }
    }

    fn schedule_number_write(&mut self, at: usize, number: u64) {
        let Some(daemon) = &self.machines[at].daemon else { return };
        let delay = self.rng.u64(MS..12 * MS) * self.machines[at].disk.slow_factor();
        self.clock.schedule_after(delay, WorldEvent::NumberWritten { at, run_id: daemon.run_id, number });
    }

    pub(crate) fn finish_number_write(&mut self, at: usize, run_id: u64, number: u64) {
        if !self.runs_daemon(at, run_id) {
            return;
        }
        let disk = &mut self.machines[at].disk;
        if disk.read_only {
            self.clock.schedule_after(SECOND, WorldEvent::NumberWritten { at, run_id, number });
            return self.step_ring(at, membership::Input::RingNumberFailed);
        }
        disk.ring_number = disk.ring_number.max(number);
        self.step_ring(at, membership::Input::RingNumberStored(number));
    }

    fn start_invocation(&mut self, at: usize, key: InvocationKey, invocation: &Invocation) {
        if let Some((call, result)) = self.begin_planned_call(at, invocation) {
            return self.schedule_invocation(at, key, AgentCall::Planned(call), result);
        }
        if let Some((call, result)) = self.begin_workload_call(at, invocation) {
            return self.schedule_invocation(at, key, AgentCall::Workload(call), result);
        }
        let names: Vec<&str> = self.machines.iter().map(|machine| machine.name.as_str()).collect();
        let known = AgentCall::from_invocation(invocation, &cluster::RESOURCES, &names);
        let Some(call) = known.or_else(|| self.begin_drawn_invocation(at, invocation)) else {
            let text = format!("{} runs an unexpected invocation: {invocation:?}", cluster::MACHINES[at]);
            self.record_violation(Err(crate::Violation::new("world", text)));
            return;
        };
        if matches!(call, AgentCall::Alert) {
            self.record_message(&invocation.env);
        }
        let fate = match call {
            AgentCall::Service(verb, _) => draw_service_result(&mut self.rng, verb, self.manners, invocation.timeout),
            AgentCall::Store(verb) => verb.draw_result(&mut self.rng, self.manners, invocation.timeout),
            AgentCall::Guest(verb) => verb.draw_result(&mut self.rng, self.manners, invocation.timeout),
            AgentCall::Drawn(number) => self.draw_drawn_result(number, invocation.timeout),
            AgentCall::Off(_)
            | AgentCall::Reboot(_)
            | AgentCall::On(_)
            | AgentCall::PowerStatus(_)
            | AgentCall::Query => {
                let mood = self.device_behaviour(call);
                match self.duel {
                    Some(duel) => duel.draw_fence_result(&mut self.rng),
                    None => draw_fence_result(&mut self.rng, mood, invocation.timeout),
                }
            }
            AgentCall::Board(action) => self.call_board(action, invocation.timeout),
            AgentCall::Watchdog(verb) => self.watchdog_result(at, verb),
            AgentCall::Remote(call) => self.draw_remote_result(at, call, invocation.timeout),
            AgentCall::Job => services::CallResult { acts: None, ends: JOB_TIME, exit: Exit::Code(0) },
            AgentCall::Metadata
            | AgentCall::Advice
            | AgentCall::Alert
            | AgentCall::Planned(_)
            | AgentCall::Workload(_) => draw_read_result(&mut self.rng, FailureRates::default(), invocation.timeout),
        };
        note!(self, Some(at), "invocation {key:?} {call:?} begins, ends in {} us: {:?}", fate.ends, fate.exit);
        let verdict = self.talents.only_supported_actions(at, call);
        self.record_violation(verdict);
        if let AgentCall::Service(ServiceAction::Start, resource) = call {
            self.check_start(at, resource);
        }
        match call {
            AgentCall::Service(ServiceAction::Stop, resource) => self.checks.record_stopping(resource, at),
            AgentCall::Store(StoreAction::Promote) => self.check_promotion(at),
            AgentCall::Guest(verb) => self.check_guest_action(at, verb),
            AgentCall::Job => self.check_job_run(at),
            _ => {}
        }
        if let AgentCall::Off(target) | AgentCall::Reboot(target) = call {
            self.only_the_target_loses_power(at, target);
            self.check_fencing(at, target);
        }
        self.schedule_invocation(at, key, call, fate);
    }

    /// Schedules the effect and the end of an invocation.
    pub(crate) fn schedule_invocation(
        &mut self,
        at: usize,
        key: InvocationKey,
        call: AgentCall,
        fate: services::CallResult,
    ) {
        let now = self.clock.now();
        let Some(daemon) = &mut self.machines[at].daemon else { return };
        let run_id = daemon.run_id;
        daemon.invocations.insert(key, RunningInvocation { call, exit: fate.exit, since: now, needs_proof: false });
        if let Some(acts) = fate.acts {
            self.clock.schedule_after(acts, WorldEvent::InvocationActs { at, run_id, key });
        }
        self.clock.schedule_after(fate.ends, WorldEvent::InvocationEnds { at, run_id, key });
    }

    fn check_fencing(&mut self, at: usize, target: usize) {
        let Some(daemon) = &self.machines[at].daemon else { return };
        let Machine { name, daemon: Some(there), .. } = &self.machines[target] else { return };
        let meant = daemon.node.cib().online_incarnation(name);
        let incarnations = there.view.as_ref().and_then(|view| view.members.get(name).copied());
        let mut open = daemon.node.cib().status.fencing.open.values();
        let is_test = open.any(|request| request.target == *name && request.purpose == fencing::FencingPurpose::Test);
        let wanted = is_test || self.drawn.as_ref().is_some_and(DrawnFiles::fences);
        if !wanted && meant.is_some() && meant == incarnations {
            let run_id = there.run_id;
            let verdict = self.checks.failed_stops.no_needless_fencing(cluster::MACHINES[target], run_id);
            self.record_violation(verdict);
        }
    }

    fn check_job_run(&mut self, at: usize) {
        let Some(daemon) = &self.machines[at].daemon else { return };
        let state = daemon.node.cib().durable.jobs.values().next();
        let due = state.and_then(|state| state.current_run()).and_then(|run| run.due_ms);
        let runs_job = |machine: &Machine| {
            let daemon = machine.daemon.iter();
            daemon.flat_map(|daemon| daemon.invocations.values()).any(|running| running.call == AgentCall::Job)
        };
        // No watchdog ends the job of a paused host, see `pause.rs`.
        let other = self.machines.iter().position(runs_job).filter(|_| self.long_pause.is_none());
        let (jobs, true_ms) = (&mut self.checks.jobs, FIRST_WALL_MS + self.clock.now() / MS);
        let verdict = jobs.one_job_run(at, due, other).and_then(|()| jobs.one_clock_starts_no_job(at, due, true_ms));
        self.record_violation(verdict);
    }

    fn check_start(&mut self, at: usize, resource: usize) {
        let verdict = self.checks.no_start_before_confirmed_fencing(resource, at);
        self.record_violation(verdict);
        let view = self.machines[at].daemon.as_ref().and_then(|daemon| daemon.view.as_ref());
        let verdict = self.checks.minority_changes_nothing(resource, at, view);
        self.record_violation(verdict);
        let verdict = self.checks.no_start_before_dependencies(resource, at, self.clock.now());
        self.record_violation(verdict);
        let verdict = self.talents.unfenced_before_start(at, self.machines[at].let_in);
        self.record_violation(verdict);
        self.checks.record_start(resource, at);
    }

    fn kill_invocation(&mut self, at: usize, key: InvocationKey) {
        let soon = self.rng.u64(MS..20 * MS);
        let Some(daemon) = &mut self.machines[at].daemon else { return };
        if let Some(invocation) = daemon.invocations.get_mut(&key) {
            invocation.exit = Exit::Cancelled;
            let run_id = daemon.run_id;
            self.clock.schedule_after(soon, WorldEvent::InvocationEnds { at, run_id, key });
        }
    }

    pub(crate) fn apply_invocation(&mut self, at: usize, run_id: u64, key: InvocationKey) {
        if !self.runs_daemon(at, run_id) {
            return;
        }
        let Some(invocation) = self.machines[at].daemon.as_ref().and_then(|daemon| daemon.invocations.get(&key)) else {
            return;
        };
        if invocation.exit == Exit::Cancelled {
            return;
        }
        match invocation.call {
            AgentCall::Service(ServiceAction::Start, resource) => self.mark_running(at, resource),
            AgentCall::Service(ServiceAction::Stop, resource) => self.mark_stopped(at, resource),
            AgentCall::Store(verb) => self.apply_store_action(at, verb),
            AgentCall::Guest(verb) => self.apply_guest_action(at, verb),
            AgentCall::Drawn(number) => self.apply_drawn_call(number),
            AgentCall::Remote(call) => self.apply_remote_call(at, call),
            AgentCall::Off(target) | AgentCall::Reboot(target) => self.apply_fencing(invocation.call, target),
            AgentCall::On(target) => {
                self.machines[target].let_in = self.mutation != Some(Mutation::EntryLies);
                self.schedule_power_on(target);
            }
            AgentCall::Service(ServiceAction::Check, _)
            | AgentCall::PowerStatus(_)
            | AgentCall::Board(_)
            | AgentCall::Query
            | AgentCall::Metadata
            | AgentCall::Advice
            | AgentCall::Alert
            | AgentCall::Job
            | AgentCall::Planned(_)
            | AgentCall::Workload(_)
            | AgentCall::Watchdog(_) => {}
        }
    }

    pub(crate) fn finish_invocation(&mut self, at: usize, run_id: u64, key: InvocationKey) {
        if !self.runs_daemon(at, run_id) {
            return;
        }
        let Some(invocation) = self.machines[at].daemon.as_mut().and_then(|daemon| daemon.invocations.remove(&key))
        else {
            return;
        };
        let exit = self.invocation_exit(at, &invocation);
        let exit = self.record_stop_result(run_id, invocation.call, exit);
        let exit = if invocation.needs_proof && self.workload.is_none() { with_proof(exit) } else { exit };
        note!(self, Some(at), "invocation {key:?} {:?} ends: {exit:?}", invocation.call);
        if self.mutation == Some(Mutation::LosesAnswers) && self.settling.is_some() && at == 0 {
            return;
        }
        let is_locked = self.device == services::DeviceBehaviour::Locked && matches!(key, InvocationKey::Fencer(_));
        let error = if is_locked { "login failed" } else { "simulated invocation error" };
        let stderr = if exit == Exit::Code(1) { error.to_owned() } else { String::new() };
        debug_assert!(stderr.len() < OUTPUT_LIMIT);
        let elapsed = Duration::from_micros(self.clock.now() - invocation.since);
        let stdout = match invocation.call {
            AgentCall::Metadata => self.talents.metadata(),
            AgentCall::Watchdog(WatchdogAction::Metadata) => watchdog::METADATA.to_owned(),
            AgentCall::Advice if self.drawn.is_some() => cluster_files::METADATA.to_owned(),
            AgentCall::Advice => services::METADATA.to_owned(),
            _ => String::new(),
        };
        self.step_node(at, Input::InvocationDone { key, finished: InvocationResult { exit, stdout, stderr, elapsed } });
    }

    /// Records failed stops and later status checks. Returns the exit code that the agent reports.
    pub(crate) fn record_stop_result(&mut self, run_id: u64, call: AgentCall, exit: Exit) -> Exit {
        let stops = &mut self.checks.failed_stops;
        let (what, stop) = match call {
            AgentCall::Service(verb @ (ServiceAction::Stop | ServiceAction::Check), resource) => {
                (StopTarget::Service(resource), verb == ServiceAction::Stop)
            }
            AgentCall::Store(verb @ (StoreAction::Stop | StoreAction::Monitor)) => {
                (StopTarget::Store, verb == StoreAction::Stop)
            }
            AgentCall::Guest(verb @ (GuestAction::Stop | GuestAction::Monitor)) => {
                (StopTarget::Guest, verb == GuestAction::Stop)
            }
            AgentCall::Remote(call) => match call.stop_target() {
                Some(target) => target,
                None => return exit,
            },
            _ => return exit,
        };
        if stop {
            stops.record_stop(run_id, what, &exit);
            return exit;
        }
        let asked = stops.record_status(run_id, what, &exit);
        let lies = asked && self.mutation == Some(Mutation::LiesAfterStop) && exit == Exit::Code(7);
        if lies { Exit::Code(0) } else { exit }
    }

    /// Returns the result of an agent call. Status checks report the real state of the node.
    fn invocation_exit(&mut self, at: usize, invocation: &RunningInvocation) -> Exit {
        let well = invocation.exit == Exit::Code(0);
        match invocation.call {
            AgentCall::Service(ServiceAction::Check, resource) if well => {
                if self.machines[at].running[resource] {
                    self.checks.record_up(resource, at, self.clock.now());
                    return Exit::Code(0);
                }
                self.checks.record_stopped(resource, at);
                return Exit::Code(7);
            }
            AgentCall::Service(ServiceAction::Stop, resource) if well => self.checks.record_stopped(resource, at),
            AgentCall::Service(ServiceAction::Start, resource) if well => {
                let early = self.mutation == Some(Mutation::AnswersEarly);
                self.checks.record_up(resource, at, self.clock.now() + if early { 2 * SECOND } else { 0 });
            }
            AgentCall::Watchdog(WatchdogAction::Off(target)) if well => self.record_reset(target),
            AgentCall::Store(verb) if well => return self.store_exit(at, verb),
            AgentCall::Guest(verb) if well => return self.guest_exit(at, verb),
            AgentCall::Remote(call) if well => return self.remote_call_exit(at, call),
            AgentCall::Planned(call) => return self.finish_planned_call(call, invocation.exit.clone()),
            AgentCall::Workload(call) if well => return self.finish_workload_call(call),
            AgentCall::Drawn(number) if well => return self.finish_drawn_call(number),
            AgentCall::PowerStatus(target) if well => {
                let Machine { power, let_in, .. } = self.machines[target];
                return Exit::Code(if power && (let_in || !self.talents.leaves_running) {
                    0
                } else {
                    services::EXIT_OFF
                });
            }
            _ => {}
        }
        invocation.exit.clone()
    }
}
