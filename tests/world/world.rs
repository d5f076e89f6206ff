//! The simulated world: its nodes and its event loop.

use crate::arbiters::{ARBITER_COUNT, ArbiterHost};
use crate::availability::Workload;
use crate::checks::{Checks, Violation, one_active_instance};
use crate::clock::{Clock, FIRST_WALL_MS, MS, SECOND};
use crate::cluster::{ClusterFile, MACHINES, RESOURCE_COUNT, VotingOptions};
use crate::device::FenceCapabilities;
use crate::disk::Disk;
use crate::drawn::DrawnFiles;
use crate::event::WorldEvent;
use crate::faults::Faults;
use crate::forced_quorum::MAX_FORCED_QUORUM;
use crate::guest::one_guest_runs;
use crate::lost_contact::Duel;
use crate::lost_disk::LostDisk;
use crate::machine::{MAX_QUEUED_FRAMES, Machine, QueuedEvents};
use crate::mutation::Mutation;
use crate::network::Network;
use crate::operators::Operators;
use crate::pause::LongPause;
use crate::planned::PlannedWork;
use crate::recovery::Recovery;
use crate::releases::Releases;
use crate::remote::{RemoteFencing, RemoteHost};
use crate::revocations::Revocations;
use crate::services::{DeviceBehaviour, FailureRates};
use crate::store::{Replica, one_promoted_instance};
use crate::ticket::Ticket;
use crate::trace::{Detail, Trace, note};
use crate::watchdog::WatchdogUse;
use config::NodeId;
use fastrand::Rng;
use std::collections::BTreeSet;
use std::time::Instant;

/// Maximum number of steps of all nodes in one world. More of them indicate an endless loop.
const MAX_STEPS: u64 = 3_000_000;

/// Maximum number of events at the same virtual time.
const MAX_AT_ONCE: u64 = 20_000;

/// Options of a simulated world.
#[derive(Clone, Copy, Debug, Default)]
pub struct WorldOptions {
    /// `true` to simulate two nodes that lose contact. Exactly one must survive, and there are no other faults.
    pub duel: bool,
    /// `true` to simulate one long pause of a host that has only a watchdog, without other faults.
    pub pause: bool,
    /// `true` if a device that only locks the host out of a disk takes the place of that watchdog. Requires `pause`.
    pub lock_out: bool,
    /// `true` to simulate changes of random cluster files, without other faults.
    pub files: bool,
    /// `true` to simulate planned work, without faults other than bad releases.
    pub planned: bool,
    /// `true` to mix that work with faults, and check the answers of the cluster. Requires `planned`.
    pub answers: bool,
    /// `true` to simulate ordinary commands, faults and work by hand, and check that services run.
    pub availability: bool,
    /// `true` to simulate two releases in one cluster.
    pub releases: bool,
    /// `true` to simulate a remote node in every cluster.
    pub remote: bool,
    /// `true` to simulate a ticket, revocations and rare faults in every cluster, and forced quorum in most.
    pub rare: bool,
    /// Bug to inject.
    pub mutation: Option<Mutation>,
    /// Level of detail of the trace.
    pub detail: Detail,
    /// Maximum number of trace lines to keep.
    pub lines: usize,
}

/// Result of a simulation.
#[derive(Clone, Debug)]
pub struct WorldOutcome {
    /// First violation, if any.
    pub violation: Option<Violation>,
    /// Number of calls of `Ring::step` and `Node::step`.
    pub steps: u64,
    /// Virtual time at the end, in microseconds.
    pub time: u64,
    /// Number of acknowledged configuration changes.
    pub acknowledged: u64,
    /// Number of changes of the voting nodes, counted on each node.
    pub recounted: u64,
    /// Number of nodes that were added or removed.
    pub moved: u64,
    /// Number of times that operators forced quorum.
    pub forced: u64,
    /// Number of times that a node dropped changes because another history won.
    pub dropped: u64,
    /// Number of nodes that got an old copy of their disk.
    pub restored: u64,
    /// Number of clusters in which an operator activated the protocol version of the later release.
    pub upgraded: u64,
    /// Number of times that the fence device powered off a node.
    pub fenced: u64,
    /// Number of times that a watchdog reset its node.
    pub reset: u64,
    /// Number of times that a service started.
    pub started: u64,
    /// Time from the last fault until recovery, in microseconds of virtual time.
    pub settled_after: u64,
}

/// Simulated cluster with its environment.
#[derive(Debug)]
pub struct World {
    pub(crate) clock: Clock<WorldEvent>,
    pub(crate) network: Network,
    /// For each pair of nodes, the id of the connection between their present daemons; 0 if there is none.
    pub(crate) links: Vec<u64>,
    pub(crate) machines: Vec<Machine>,
    pub(crate) checks: Checks,
    pub(crate) operators: Operators,
    pub(crate) faults: Faults,
    pub(crate) manners: FailureRates,
    pub(crate) device: DeviceBehaviour,
    pub(crate) talents: FenceCapabilities,
    /// `true` since all nodes have stored evidence against the [board of another host](crate::wiring).
    pub(crate) board_is_known: bool,
    /// `true` if the management boards of nodes lose power together with their nodes.
    pub(crate) boards_share_power: bool,
    pub(crate) duel: Option<Duel>,
    pub(crate) long_pause: Option<LongPause>,
    /// Random cluster file and its changes, in worlds that have them.
    pub(crate) drawn: Option<DrawnFiles>,
    pub(crate) planned: Option<PlannedWork>,
    pub(crate) workload: Option<Workload>,
    /// `true` if a test causes all faults and requests.
    is_scripted: bool,
    /// Hosts that reboot when their daemons have ended.
    pub(crate) rebooting: BTreeSet<usize>,
    pub(crate) releases: Releases,
    pub(crate) remote: Option<RemoteHost>,
    pub(crate) arbiters: [ArbiterHost; ARBITER_COUNT],
    pub(crate) revocations: Revocations,
    pub(crate) ticket: Ticket,
    pub(crate) lost_disk: LostDisk,
    pub(crate) settling: Option<Recovery>,
    pub(crate) trace: Trace,
    pub(crate) mutation: Option<Mutation>,
    /// Random numbers for everything except network, operators and faults.
    pub(crate) rng: Rng,
    /// Random numbers for what only some worlds have, so that the others do not depend on it.
    pub(crate) rare_rng: Rng,
    /// Last id returned by [`World::next_id`].
    pub(crate) names: u64,
    pub(crate) steps: u64,
    pub(crate) fenced: u64,
    pub(crate) reset: u64,
    pub(crate) started: u64,
    pub(crate) violation: Option<Violation>,
    pub(crate) done: bool,
    /// Time from the last fault until recovery, in microseconds.
    pub(crate) settled_after: u64,
    /// Set if a service started or stopped, or power changed, since the last check.
    pub(crate) moved: bool,
}

impl World {
    /// Creates the world for `seed`. `base` is the instant of virtual time 0 and does not affect the simulation.
    #[must_use]
    pub fn new(seed: u64, options: WorldOptions, base: Instant) -> World {
        let mut rng = Rng::with_seed(seed.wrapping_mul(0x9e37_79b9_7f4a_7c15) ^ 0x7061_6365);
        let first = match options {
            WorldOptions { duel: true, .. } => 2,
            WorldOptions { pause: true, .. } => rng.usize(3..6),
            WorldOptions { files: true, .. } => [3, 3, 2, 4, 5][rng.usize(0..5)],
            WorldOptions { planned: true, .. } | WorldOptions { availability: true, .. } => {
                [3, 3, 2, 2, 4][rng.usize(0..5)]
            }
            _ => [3, 3, 3, 4, 5, 5, 2][rng.usize(0..7)],
        };
        let mut file = ClusterFile::generate(first, &mut rng);
        file.duel = options.duel;
        if options.lock_out {
            // No service may prefer to move back.
            file.stickiness = 1000;
        }
        let mut drawn = options.files.then(|| DrawnFiles::new(&MACHINES[..first], rng.fork()));
        let workload = options.availability.then(|| Workload::new(first, rng.fork()));
        let is_calm = options.files || options.planned || options.availability;
        let watchdogs = if is_calm { WatchdogUse::None } else { WatchdogUse::new(seed, first, options.mutation) };
        let watchdogs = match options {
            WorldOptions { lock_out: true, .. } => WatchdogUse::None,
            WorldOptions { pause: true, .. } => WatchdogUse::Alone,
            _ => watchdogs,
        };
        file.watchdogs = watchdogs;
        let is_ordinary = !is_calm && !options.duel && !options.pause && options.mutation.is_none();
        let may_be_remote = is_ordinary && watchdogs == WatchdogUse::None;
        // With `two-node`, a watchdog cannot fence.
        let methods = [RemoteFencing::Power, RemoteFencing::Guest, RemoteFencing::Watchdog];
        let methods = &methods[..if options.planned { 1 } else { first.min(methods.len()) }];
        let remote = RemoteHost::new(seed, methods, may_be_remote || options.planned, options.remote && may_be_remote);
        let planned = options.planned.then(|| PlannedWork::new(first, remote.is_some(), options.answers, rng.fork()));
        file.remote = remote.as_ref().map(|host| host.fencing);
        let wants = |what| options.mutation == Some(what);
        let mut rare_rng = Rng::with_seed(seed.wrapping_mul(0x9e37_79b9_7f4a_7c15) ^ 0x7261_7265);
        let mut one_in = |worlds: u32| rare_rng.u32(0..worlds) == 0 && is_ordinary;
        // An arbiter is most useful with an even number of nodes.
        if one_in(if first % 2 == 0 { 2 } else { 8 }) || wants(Mutation::GrantsTwice) {
            file.add_arbiter(first % 2 == 1 || one_in(4));
        }
        file.has_ticket = one_in(3) || options.rare;
        let mut revocations = Revocations::default();
        revocations.is_used = one_in(3) || options.rare;
        let has_rare_faults = one_in(2) || options.rare;
        file.vote_only = (one_in(4) && first > 2).then(|| rare_rng.usize(0..first));
        let forces_often = (rare_rng.u32(0..3) == 0 && first == 2 && is_ordinary) || options.rare;
        // With `ForgetsRoll`, neither new nodes nor forced quorum may change the voting nodes.
        let plain = first < 3 || options.pause || is_calm || wants(Mutation::ForgetsRoll);
        let moves = !plain && rng.u32(0..3) == 0;
        // Not in the same world: after forced quorum, operators could not tell which history contains a new node.
        let disasters = !moves && (!plain && rng.u32(0..3) == 0 || forces_often);
        let machines = MACHINES.len().min(first + usize::from(moves));
        if options.mutation == Some(Mutation::ActsAlone) {
            file.votes[0] = 20;
        }
        if machines > 2 && options.mutation == Some(Mutation::ForgetsRoll) {
            file.counting.get_or_insert(VotingOptions::LAST_MAN);
        }
        let counting = file.counting.is_some() || file.arbiter.is_some() || moves || disasters;
        let mut talents = FenceCapabilities::new(seed, wants(Mutation::EntryLies) || options.lock_out, watchdogs);
        talents.leaves_running = options.lock_out;
        // A remote node cannot unfence itself, and would run nothing.
        talents.on_target &= !options.planned;
        // Old disks and forced quorum may lose the evidence against a device.
        let keeps_evidence = is_ordinary && !moves && !disasters && !has_rare_faults && talents.switches_power();
        file.miswired = keeps_evidence.then(|| rare_rng.usize(0..first)).filter(|at| file.vote_only != Some(*at));
        let text = drawn.as_mut().map(DrawnFiles::write_file).or(planned.as_ref().map(PlannedWork::text));
        let text = text.or(workload.as_ref().map(Workload::text)).unwrap_or_else(|| file.text());
        let machines: Vec<Machine> = MACHINES[..machines]
            .iter()
            .enumerate()
            .map(|(at, name)| Machine {
                name: NodeId::new(name).expect("names in the simulation are valid"),
                power: at < first,
                mains_out: false,
                let_in: false,
                boots: 1,
                disk: if at < first { Disk::of_founder() } else { Disk::default() },
                last_known: cib::LastKnown::default(),
                services: None,
                blackout: None,
                running: Default::default(),
                by_boot: Default::default(),
                store: Replica::default(),
                guest: false,
                release: None,
                watchdog: None,
                wall_ms: FIRST_WALL_MS + if options.answers { 0 } else { rng.u64(0..20_000) },
                daemon: None,
                paused: None,
                lag: 0,
                file: (at < first).then(|| text.clone()),
                stays_down: false,
            })
            .collect();
        let count = machines.len();
        let mut world = World {
            clock: Clock::new(base),
            network: Network::new(count, rng.fork()),
            links: vec![0; count * count],
            machines,
            checks: Checks::new(count, counting),
            operators: Operators::new(file, moves, if disasters { MAX_FORCED_QUORUM } else { 0 }, rng.fork()),
            faults: Faults::new(rng.fork(), options.mutation),
            manners: FailureRates::default(),
            device: DeviceBehaviour::Obeys,
            talents,
            board_is_known: false,
            boards_share_power: !is_calm && rng.u32(0..4) == 0,
            duel: options.duel.then(|| Duel::new(&mut rng)),
            long_pause: options.pause.then(LongPause::default),
            drawn,
            planned,
            workload,
            is_scripted: false,
            rebooting: BTreeSet::new(),
            releases: Releases::new(seed, is_ordinary, options.releases || wants(Mutation::SpeaksEarly)),
            remote,
            arbiters: Default::default(),
            revocations,
            ticket: Ticket::default(),
            lost_disk: LostDisk::default(),
            settling: None,
            trace: Trace::new(options.detail, options.lines.max(1)),
            mutation: options.mutation,
            rng,
            rare_rng,
            names: 0,
            steps: 0,
            fenced: 0,
            reset: 0,
            started: 0,
            violation: None,
            done: false,
            settled_after: 0,
            moved: false,
        };
        world.schedule_first_events();
        if has_rare_faults {
            world.clock.schedule_after(4 * SECOND, WorldEvent::RareFault);
        }
        world
    }

    fn schedule_first_events(&mut self) {
        for at in 0..self.machines.len() {
            let late = self.rng.u64(0..2 * SECOND);
            self.clock.schedule_after(late, WorldEvent::DaemonStarts { at, boots: 1 });
        }
        self.clock.schedule_after(500 * MS, WorldEvent::Look);
        if self.duel.is_some() {
            return self.schedule_duel();
        }
        if self.long_pause.is_some() {
            return self.clock.schedule_after(30 * SECOND, WorldEvent::LongPause);
        }
        if let Some(drawn) = &self.drawn {
            return note!(self, None, "FILE\n{}", drawn.text());
        }
        if let Some(workload) = &self.workload {
            return note!(self, None, "FILE\n{}", workload.text());
        }
        self.schedule_remote_node();
        if let Some(planned) = &self.planned {
            return note!(self, None, "FILE\n{}", planned.text());
        }
        let first = self.rng.u64(SECOND..12 * SECOND);
        self.clock.schedule_after(first, WorldEvent::Fault);
        let last = first + self.rng.u64(10 * SECOND..50 * SECOND);
        self.clock.schedule_after(last, WorldEvent::Settle);
        self.clock.schedule_after(self.rng.u64(3 * SECOND..9 * SECOND), WorldEvent::Operator);
    }

    /// Runs the simulation until the cluster has recovered or a check fails.
    pub fn run(&mut self) -> WorldOutcome {
        let mut instant = (0, 0);
        while !self.done && self.violation.is_none() {
            let Some(event) = self.clock.next() else { break };
            instant = if instant.0 == self.clock.now() { (instant.0, instant.1 + 1) } else { (self.clock.now(), 0) };
            self.handle_event(event);
            self.check_services();
            self.observe_services();
            if self.steps > MAX_STEPS || instant.1 > MAX_AT_ONCE {
                self.record_violation(Err(Violation::new(
                    "world",
                    format!("endless loop: {} steps, {} events at the same virtual time", self.steps, instant.1),
                )));
            }
        }
        self.outcome()
    }

    /// Runs without random faults and requests until `is_reached` holds. Returns `false` if `time` passes before.
    #[cfg(test)]
    pub(crate) fn run_until(&mut self, time: u64, is_reached: impl Fn(&World) -> bool) -> bool {
        self.is_scripted = true;
        let end = self.clock.now() + time;
        while !is_reached(self) && self.clock.now() < end {
            match self.clock.next().expect("operators always look at the status") {
                WorldEvent::Fault | WorldEvent::RareFault | WorldEvent::Operator | WorldEvent::Settle => {}
                event => self.handle_event(event),
            }
            self.check_services();
            assert!(self.violation.is_none(), "{:?}", self.violation);
        }
        is_reached(self)
    }

    /// Returns the current result, also after a panic in [`World::run`].
    #[must_use]
    pub fn outcome(&self) -> WorldOutcome {
        WorldOutcome {
            violation: self.violation.clone(),
            steps: self.steps,
            time: self.clock.now(),
            acknowledged: self.operators.acknowledged_count(),
            recounted: self.checks.sides.recounted,
            moved: self.operators.roster.moved,
            forced: self.operators.forced,
            dropped: self.operators.dropped,
            restored: self.lost_disk.restored,
            upgraded: u64::from(self.is_upgraded()),
            fenced: self.fenced,
            reset: self.reset,
            started: self.started,
            settled_after: self.settled_after,
        }
    }

    /// Returns the last lines of the trace.
    pub fn lines(&self) -> impl Iterator<Item = &str> {
        self.trace.lines()
    }

    fn handle_event(&mut self, event: WorldEvent) {
        if let Some(at) = event.handling_node().or_else(|| self.paused_host(&event))
            && let Some(paused) = &mut self.machines[at].paused
        {
            queue_event(paused, event);
            return;
        }
        match event {
            WorldEvent::Frame { from, to, link, bytes } => self.receive_frame(from, to, link, bytes),
            WorldEvent::ToRing { at, run_id, input } => self.input_to_ring(at, run_id, *input),
            WorldEvent::ToNode { at, run_id, input } => self.input_to_node(at, run_id, *input),
            WorldEvent::RingAnswers { at, run_id, question, config } => {
                self.finish_ring_check(at, run_id, question, config)
            }
            WorldEvent::WakeRing { at, run_id } => self.wake_ring(at, run_id),
            WorldEvent::WakeNode { at, run_id } => self.wake_node(at, run_id),
            WorldEvent::SignDue { at, run_id } => self.prepare_heartbeat(at, run_id),
            WorldEvent::Sign { at, run_id, ring } => self.send_heartbeat(at, run_id, ring.as_ref()),
            WorldEvent::WatchdogExpires { at, boots } => self.expire_watchdog(at, boots),
            WorldEvent::Written { at, run_id } => self.finish_state_write(at, run_id),
            WorldEvent::NumberWritten { at, run_id, number } => self.finish_number_write(at, run_id, number),
            WorldEvent::InvocationActs { at, run_id, key } => self.apply_invocation(at, run_id, key),
            WorldEvent::InvocationEnds { at, run_id, key } => self.finish_invocation(at, run_id, key),
            WorldEvent::LateOff { target } => self.fence_off(target),
            WorldEvent::PowerOn { at, boots } => self.power_on(at, boots),
            WorldEvent::DaemonStarts { at, boots } => self.start_daemon(at, boots),
            WorldEvent::DaemonExits { at, run_id } if self.runs_daemon(at, run_id) => {
                // A heartbeat since the stop has armed it again.
                self.disarm_watchdog(at);
                self.handle_daemon_exit(at);
            }
            WorldEvent::DaemonExits { .. } => {}
            WorldEvent::Handshake { pair } => self.connect_daemons(pair),
            WorldEvent::Ambush { at, run_id, ambush } => self.cause_triggered_fault(at, run_id, ambush),
            WorldEvent::LongPause => self.continue_long_pause(),
            WorldEvent::CableCut => self.cut_duel_connection(),
            WorldEvent::DuelOver => self.check_duel(),
            WorldEvent::Fault => self.cause_fault(),
            WorldEvent::RareFault => self.cause_rare_fault(),
            WorldEvent::ClockReturns { at, by_ms } => self.shift_clock(at, by_ms),
            WorldEvent::ToArbiter { arbiter, input } => self.step_arbiter(arbiter, *input),
            WorldEvent::ArbiterLink { at, run_id, arbiter, event } => {
                self.handle_link_event(at, run_id, arbiter, event)
            }
            WorldEvent::CutOff { at } => self.isolate_node(at),
            WorldEvent::Undo(undo) => self.end_fault(undo),
            WorldEvent::Operator => self.send_random_request(),
            WorldEvent::Look => self.query_status(),
            WorldEvent::Settle => self.start_recovery(),
            WorldEvent::Remote(event) => self.handle_remote_event(event),
        }
    }

    /// Checks that no service runs twice, if a service or the power of a node has changed.
    fn check_services(&mut self) {
        if self.long_pause.is_some() {
            self.one_host_can_write();
            return self.healthy_copies_stay();
        }
        self.honest_devices_are_trusted();
        if std::mem::take(&mut self.moved) {
            let known = |machine: &Machine| std::array::from_fn(|at| machine.running[at] && !machine.by_boot[at]);
            let known: Vec<[bool; RESOURCE_COUNT]> = self.machines.iter().map(known).collect();
            let verdict = one_active_instance(known.iter());
            self.record_violation(verdict);
            let verdict = one_promoted_instance(self.machines.iter().map(|machine| machine.store));
            self.record_violation(verdict);
            let verdict = one_guest_runs(self.machines.iter().map(|machine| machine.guest));
            self.record_violation(verdict);
        }
    }

    /// Records the first violation.
    pub(crate) fn record_violation(&mut self, verdict: Result<(), Violation>) {
        if let Err(violation) = verdict
            && self.violation.is_none()
        {
            note!(self, None, "VIOLATION {violation}");
            self.violation = Some(violation);
        }
    }

    /// Returns `true` in worlds without random faults.
    pub(crate) fn is_calm(&self) -> bool {
        self.drawn.is_some() || self.planned.is_some() || self.workload.is_some() || self.is_scripted
    }

    /// Returns a new unique id.
    pub(crate) fn next_id(&mut self) -> u64 {
        self.names += 1;
        self.names
    }

    pub(crate) fn add_trace_line(&mut self, at: Option<usize>, line: &str) {
        let who = at.map_or("-", |at| MACHINES[at]);
        self.trace.push(self.clock.now(), who, line);
    }
}

/// Queues an event for a stopped daemon. As in a socket buffer, the number of frames is limited.
fn queue_event(paused: &mut QueuedEvents, event: WorldEvent) {
    if matches!(event, WorldEvent::Frame { .. }) {
        if paused.frames == MAX_QUEUED_FRAMES {
            return;
        }
        paused.frames += 1;
    }
    paused.events.push(event);
}
