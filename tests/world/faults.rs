//! Random faults. Most of them end by themselves after a while.

use crate::clock::{MS, SECOND};
use crate::cluster::{MACHINES, RESOURCE_COUNT, RESOURCES};
use crate::event::WorldEvent;
use crate::mutation::Mutation;
use crate::network::Quality;
use crate::services::{DeviceBehaviour, FailureRates};
use crate::trace::note;
use crate::watchdog::WatchdogUse;
use crate::world::World;
use api::event::EventKind;
use fastrand::Rng;

/// Generator of faults.
#[derive(Debug)]
pub(crate) struct Faults {
    rng: Rng,
    /// Mean time between faults in microseconds.
    pace: u64,
    /// Relative frequency of each kind of fault in this world.
    weights: [u32; FAULT_KINDS.len()],
    ambush: Option<(EventKind, TriggeredFault)>,
}

/// The end of a fault.
#[derive(Clone, Copy, Debug)]
pub(crate) enum FaultEnd {
    Resume(usize),
    Heal,
    CalmNetwork,
    FreeDisk(usize),
    GoodManners,
    ObedientDevice,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum FaultKind {
    PowerCut,
    PowerCutOfAll,
    Crash,
    Storm,
    Stop,
    Partition,
    OneWay,
    BadNetwork,
    BadDisk,
    ServiceDies,
    BadAgents,
    BadDevice,
    Clock,
    Ambush,
    NewDisk,
    Cascade,
}

/// A fault that is triggered by an event of a node and hits at least this node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TriggeredFault {
    PowerCut,
    Crash,
    /// The node can receive, but not send.
    Mute,
    /// The node is isolated.
    Isolation,
    /// All nodes lose power.
    PowerCutOfAll,
    /// The daemon crashes and restarts in a partition with the nodes that were not in its view.
    Turncoat,
}

/// Events that can trigger a fault.
const TRIGGER_EVENTS: [EventKind; 9] = [
    EventKind::Ordered,
    EventKind::Plan,
    EventKind::Result,
    EventKind::FencingRequested,
    EventKind::Fenced,
    EventKind::Synced,
    EventKind::Configuration,
    EventKind::View,
    EventKind::Quorum,
];

const FAULT_KINDS: [FaultKind; 16] = [
    FaultKind::PowerCut,
    FaultKind::PowerCutOfAll,
    FaultKind::Crash,
    FaultKind::Storm,
    FaultKind::Stop,
    FaultKind::Partition,
    FaultKind::OneWay,
    FaultKind::BadNetwork,
    FaultKind::BadDisk,
    FaultKind::ServiceDies,
    FaultKind::BadAgents,
    FaultKind::BadDevice,
    FaultKind::Clock,
    FaultKind::Ambush,
    FaultKind::NewDisk,
    FaultKind::Cascade,
];

impl Faults {
    pub(crate) fn new(mut rng: Rng, mutation: Option<Mutation>) -> Faults {
        let pace = rng.u64(SECOND..8 * SECOND);
        let mut weights = [12, 3, 12, 4, 8, 12, 5, 5, 5, 12, 8, 8, 2, 16, 2, 4];
        // Each world omits some kinds of faults.
        for weight in &mut weights {
            if rng.u32(0..4) == 0 {
                *weight = 0;
            }
        }
        let forced: &[usize] = match mutation {
            Some(Mutation::DiskLies | Mutation::ForgetsRingNumber) => &[1, 2],
            Some(Mutation::FenceLies | Mutation::FenceHasty | Mutation::ActsAlone) => &[0, 5],
            Some(Mutation::DropsRecovered) => &[2, 5, 7],
            Some(Mutation::ForgetsRoll) => &[13, 15],
            Some(Mutation::GrantsTwice) => &[5],
            Some(Mutation::LostDiskFounds) => &[14],
            Some(Mutation::WatchdogSleeps) => &[4, 5],
            _ => &[0],
        };
        for kind in forced {
            weights[*kind] = 14;
        }
        Faults { rng, pace, weights, ambush: None }
    }

    fn draw_kind(&mut self) -> FaultKind {
        let mut ticket = self.rng.u32(0..self.weights.iter().sum());
        for (kind, weight) in FAULT_KINDS.iter().zip(self.weights) {
            if ticket < weight {
                return *kind;
            }
            ticket -= weight;
        }
        FaultKind::PowerCut
    }

    /// Returns a random time between a quarter and seven quarters of `mean`.
    fn random_time(&mut self, mean: u64) -> u64 {
        mean / 4 + self.rng.u64(0..mean.max(1) * 3 / 2)
    }
}

impl World {
    /// Causes a random fault and schedules the next one.
    pub(crate) fn cause_fault(&mut self) {
        if self.settling.is_some() {
            return;
        }
        let next = self.faults.random_time(self.faults.pace);
        self.clock.schedule_after(next, WorldEvent::Fault);
        let at = self.faults.rng.usize(0..self.machines.len());
        match self.faults.draw_kind() {
            FaultKind::PowerCut => {
                let out = self.faults.random_time(6 * SECOND);
                self.cut_power(at, out);
            }
            FaultKind::PowerCutOfAll => self.cut_all_power(),
            FaultKind::Crash => {
                let pause = self.faults.random_time(self.prolong(2 * SECOND));
                self.crash_and_restart(at, pause);
            }
            FaultKind::Storm => self.crash_several(),
            FaultKind::Stop => {
                let pause = self.faults.random_time(self.prolong(2 * SECOND));
                // A watchdog cannot fence a paused host.
                let is_host = pause.is_multiple_of(2) && self.operators.file.watchdogs == WatchdogUse::None;
                let is_paused = if is_host { self.pause_host(at) } else { self.pause_daemon(at) };
                if is_paused {
                    self.clock.schedule_after(pause, WorldEvent::Undo(FaultEnd::Resume(at)));
                }
            }
            FaultKind::Partition => self.split_network(),
            FaultKind::OneWay => self.cut_one_way(at),
            FaultKind::BadNetwork => {
                self.network.quality = Quality::bad(&mut self.faults.rng);
                note!(self, None, "NETWORK {:?}", self.network.quality);
                self.schedule_end(6 * SECOND, FaultEnd::CalmNetwork);
            }
            FaultKind::BadDisk => {
                let slow = self.faults.rng.bool();
                let disk = &mut self.machines[at].disk;
                if slow {
                    disk.slow = true
                } else {
                    disk.read_only = true
                }
                note!(self, Some(at), "DISK is {}", if slow { "slow" } else { "read-only" });
                self.schedule_end(if slow { 6 } else { 20 } * SECOND, FaultEnd::FreeDisk(at));
            }
            FaultKind::ServiceDies => self.kill_service(at),
            FaultKind::BadAgents => {
                self.manners = FailureRates::high(&mut self.faults.rng);
                note!(self, None, "AGENTS {:?}", self.manners);
                self.schedule_end(6 * SECOND, FaultEnd::GoodManners);
            }
            FaultKind::BadDevice => {
                let moods = [
                    DeviceBehaviour::Refuses,
                    DeviceBehaviour::Denies,
                    DeviceBehaviour::Hangs,
                    DeviceBehaviour::Slow,
                    DeviceBehaviour::Locked,
                ];
                self.device = moods[self.faults.rng.usize(0..moods.len())];
                note!(self, None, "FENCE DEVICE {:?}", self.device);
                self.schedule_end(8 * SECOND, FaultEnd::ObedientDevice);
            }
            FaultKind::Ambush => self.arm_triggered_fault(),
            FaultKind::NewDisk => self.replace_disk(at),
            FaultKind::Cascade => self.start_cascade(at),
            FaultKind::Clock => {
                let machine = &mut self.machines[at];
                machine.wall_ms = (machine.wall_ms + self.faults.rng.u64(0..100_000)).saturating_sub(40_000);
                note!(self, Some(at), "CLOCK jumps to {}", machine.wall_ms);
            }
        }
    }

    fn arm_triggered_fault(&mut self) {
        let rng = &mut self.faults.rng;
        let ambush = match rng.u32(0..14) {
            0..=2 => TriggeredFault::PowerCut,
            3..=5 => TriggeredFault::Crash,
            6..=7 => TriggeredFault::Mute,
            8..=10 => TriggeredFault::Isolation,
            11..=12 => TriggeredFault::Turncoat,
            _ => TriggeredFault::PowerCutOfAll,
        };
        let moment = TRIGGER_EVENTS[rng.usize(0..TRIGGER_EVENTS.len())];
        note!(self, None, "FAULT {ambush:?} will be triggered by {moment:?}");
        self.faults.ambush = Some((moment, ambush));
    }

    /// Handles an event of a node. If a fault waits for this kind of event, it follows within 15 ms.
    pub(crate) fn trigger_fault(&mut self, at: usize, moment: EventKind) {
        if self.settling.is_some() {
            return;
        }
        // Losing the list of voting nodes does most harm just after the list was shortened.
        if self.mutation == Some(Mutation::ForgetsRoll) && moment == EventKind::Quorum && self.faults.rng.bool() {
            let daemon = self.machines[at].daemon.as_ref();
            let roll = daemon.and_then(|daemon| daemon.node.cib().durable.roll.as_ref());
            if roll.is_some_and(|roll| roll.pending.is_none()) {
                self.faults.ambush = Some((EventKind::Quorum, TriggeredFault::Turncoat));
            }
        }
        if let Some((awaited, ambush)) = self.faults.ambush
            && awaited == moment
            && let Some(daemon) = &self.machines[at].daemon
        {
            let run_id = daemon.run_id;
            self.faults.ambush = None;
            let delay = self.faults.rng.u64(0..15) * self.faults.rng.u64(0..MS);
            self.clock.schedule_after(delay, WorldEvent::Ambush { at, run_id, ambush });
        }
    }

    /// Causes a fault that was triggered by an event.
    pub(crate) fn cause_triggered_fault(&mut self, at: usize, run_id: u64, ambush: TriggeredFault) {
        if self.settling.is_some() || self.machines[at].daemon.as_ref().is_none_or(|daemon| daemon.run_id != run_id) {
            return;
        }
        note!(self, Some(at), "FAULT {ambush:?} is triggered");
        match ambush {
            TriggeredFault::PowerCut => {
                let out = self.faults.random_time(6 * SECOND);
                self.cut_power(at, out);
            }
            TriggeredFault::PowerCutOfAll => self.cut_all_power(),
            TriggeredFault::Crash => {
                let pause = self.faults.random_time(2 * SECOND);
                self.crash_and_restart(at, pause);
            }
            TriggeredFault::Turncoat => {
                let view = self.machines[at].daemon.as_ref().and_then(|daemon| daemon.view.as_ref());
                let left = |name: &config::NodeId| view.is_some_and(|view| view.contains(name));
                let sides: Vec<u8> = self.machines.iter().map(|machine| u8::from(!left(&machine.name))).collect();
                let sides: Vec<u8> =
                    sides.iter().enumerate().map(|(it, side)| if it == at { 1 } else { *side }).collect();
                self.restore_network();
                self.network.partition(&sides);
                let pause = self.faults.random_time(SECOND);
                self.crash_and_restart(at, pause);
                self.schedule_end(12 * SECOND, FaultEnd::Heal);
            }
            TriggeredFault::Mute => {
                for to in 0..self.machines.len() {
                    self.network.set_cut(at, to, to != at);
                }
                self.schedule_end(4 * SECOND, FaultEnd::Heal);
            }
            TriggeredFault::Isolation => {
                let sides: Vec<u8> = (0..self.machines.len()).map(|other| u8::from(other == at)).collect();
                self.network.partition(&sides);
                self.schedule_end(5 * SECOND, FaultEnd::Heal);
            }
        }
    }

    fn schedule_end(&mut self, mean: u64, undo: FaultEnd) {
        let end = self.faults.random_time(self.prolong(mean));
        self.clock.schedule_after(end, WorldEvent::Undo(undo));
    }

    /// Returns the mean duration of a fault. In worlds with watchdogs it is four times `mean`: otherwise most faults
    /// would end before a watchdog expires.
    fn prolong(&self, mean: u64) -> u64 {
        if self.operators.file.watchdogs == WatchdogUse::None { mean } else { 4 * mean }
    }

    fn cut_power(&mut self, at: usize, out: u64) {
        self.fail_mains(at);
        let boots = self.machines[at].boots;
        self.clock.schedule_after(out, WorldEvent::PowerOn { at, boots });
    }

    fn cut_all_power(&mut self) {
        note!(self, None, "POWER fails everywhere");
        for at in 0..self.machines.len() {
            let out = self.faults.random_time(3 * SECOND);
            // One in five nodes stays off for longer.
            let out = if self.faults.rng.u32(0..5) == 0 { out * 8 } else { out };
            self.cut_power(at, out);
        }
    }

    fn crash_and_restart(&mut self, at: usize, pause: u64) {
        self.crash_daemon(at);
        let boots = self.machines[at].boots;
        self.clock.schedule_after(pause, WorldEvent::DaemonStarts { at, boots });
    }

    /// Cuts the power of a node for about 3 s.
    pub(crate) fn cut_power_briefly(&mut self, at: usize) {
        let out = self.faults.random_time(3 * SECOND);
        self.cut_power(at, out);
    }

    /// Isolates one node after the other, so slowly that the remaining ones can continue. Fencing fails during that
    /// time, so that isolated nodes keep running and keep their state.
    fn start_cascade(&mut self, first: usize) {
        let count = self.machines.len();
        note!(self, Some(first), "CASCADE begins");
        self.device = DeviceBehaviour::Refuses;
        for turn in 1..count {
            let pause = self.faults.random_time(4 * SECOND);
            let at = (first + turn) % count;
            self.clock.schedule_after(turn as u64 * 4 * SECOND + pause, WorldEvent::CutOff { at });
        }
        let end = (count as u64 + 3) * 4 * SECOND;
        self.clock.schedule_after(end, WorldEvent::Undo(FaultEnd::Heal));
        self.clock.schedule_after(end, WorldEvent::Undo(FaultEnd::ObedientDevice));
    }

    /// Isolates the next node of a cascade.
    pub(crate) fn isolate_node(&mut self, at: usize) {
        if self.settling.is_some() {
            return;
        }
        note!(self, Some(at), "NETWORK is cut");
        for other in (0..self.machines.len()).filter(|other| *other != at) {
            self.network.set_cut(at, other, true);
            self.network.set_cut(other, at, true);
        }
    }

    /// Crashes up to three daemons, which restart soon.
    fn crash_several(&mut self) {
        note!(self, None, "CRASHES of several daemons");
        for _ in 0..self.faults.rng.usize(1..4) {
            let at = self.faults.rng.usize(0..self.machines.len());
            let pause = self.faults.random_time(250 * MS);
            self.crash_and_restart(at, pause);
        }
    }

    fn split_network(&mut self) {
        let sides: Vec<u8> = self.machines.iter().map(|_| self.faults.rng.u8(0..2)).collect();
        note!(self, None, "PARTITION {sides:?}");
        self.network.partition(&sides);
        self.schedule_end(5 * SECOND, FaultEnd::Heal);
    }

    fn cut_one_way(&mut self, from: usize) {
        for (to, name) in MACHINES.iter().enumerate().take(self.machines.len()) {
            if to != from && self.faults.rng.bool() {
                note!(self, Some(from), "CONNECTION to {name} is cut in this direction");
                self.network.set_cut(from, to, true);
            }
        }
        self.schedule_end(4 * SECOND, FaultEnd::Heal);
    }

    fn kill_service(&mut self, first: usize) {
        let count = self.machines.len();
        if self.faults.rng.u32(0..4) == 0 {
            self.kill_store(first % count);
            return;
        }
        for turn in 0..count * RESOURCE_COUNT {
            let (at, resource) = ((first + turn) % count, (turn / count + first) % RESOURCE_COUNT);
            if self.machines[at].running[resource] {
                note!(self, Some(at), "SERVICE {} dies", RESOURCES[resource]);
                self.mark_stopped(at, resource);
                return;
            }
        }
    }

    /// Ends a fault.
    pub(crate) fn end_fault(&mut self, undo: FaultEnd) {
        match undo {
            FaultEnd::Resume(at) => self.resume_daemon(at),
            FaultEnd::Heal => self.restore_network(),
            FaultEnd::CalmNetwork => self.network.quality = Quality::calm(&mut self.faults.rng),
            FaultEnd::FreeDisk(at) => {
                self.machines[at].disk.read_only = false;
                self.machines[at].disk.slow = false;
            }
            FaultEnd::GoodManners => self.manners = FailureRates::default(),
            FaultEnd::ObedientDevice => self.device = DeviceBehaviour::Obeys,
        }
    }

    /// Restores all connections. The daemons connect again soon.
    pub(crate) fn restore_network(&mut self) {
        let mended = self.network.restore_all();
        if !mended.is_empty() {
            note!(self, None, "NETWORK is restored");
        }
        for (from, to) in mended {
            self.schedule_handshake(from, to);
        }
    }

    /// Ends all faults of network, agents, fence device and disks, and resumes stopped daemons.
    pub(crate) fn end_all_faults(&mut self) {
        self.restore_network();
        self.end_fault(FaultEnd::CalmNetwork);
        self.end_fault(FaultEnd::GoodManners);
        self.end_fault(FaultEnd::ObedientDevice);
        for at in 0..self.machines.len() {
            self.end_fault(FaultEnd::Resume(at));
            self.end_fault(FaultEnd::FreeDisk(at));
            self.machines[at].stays_down = false;
        }
    }
}
