//! Scenario for a seed: size and network quality, then a series of faults. When they stop, [`settle`] requires one view
//! in bounded time.

mod pauses;
mod settle;

use fastrand::Rng;
use rings::checks::Violation;
use rings::network::NetworkQuality;
use rings::world::{Detail, MS, NAME_SUFFIX, RingWorldOptions, World};
use std::time::{Duration, Instant};

/// Interval between seeds that pause nodes and have no other faults.
const PAUSE_INTERVAL: u64 = 8;
/// Maximum number of nodes for these seeds. With more nodes they would take minutes.
const MAX_PAUSE_NODES: usize = 20;
/// Number of frames after which no more faults are started, so that large clusters see fewer of them.
const MAX_FRAMES: u64 = 40_000;

/// Result of a simulation.
#[derive(Clone, Debug)]
pub struct SeedOutcome {
    /// Number of nodes.
    pub nodes: usize,
    /// First violation, if any.
    pub violation: Option<Violation>,
    /// Virtual time, in milliseconds.
    pub time: u64,
    /// Number of ring steps.
    pub steps: u64,
    /// Number of installed views.
    pub views: u64,
    /// Number of delivered messages, and how many of these were delivered in a transitional configuration.
    pub deliveries: (u64, u64),
    /// Time from the end of the faults until all nodes were in one view, as a share of the limit.
    pub settled: f64,
}

/// A simulated cluster and its scenario.
pub struct Plan {
    rng: Rng,
    /// The simulated cluster.
    pub world: World,
    token: u64,
    settled: f64,
    /// `true` if there are no faults except paused nodes.
    only_pauses: bool,
    /// `true` if options change between the faults.
    changes_options: bool,
}

impl Plan {
    /// Creates the scenario for a seed. `nodes` overrides the number of nodes.
    pub fn new(seed: u64, nodes: Option<usize>, start_time: Instant, detail: Detail, lines: usize) -> Plan {
        let mut rng = Rng::with_seed(seed ^ 0x5eed);
        // Many small clusters find more bugs than a few large ones, which take long.
        let drawn = match rng.u16(..1000) {
            0..=749 => rng.usize(2..=5),
            750..=959 => rng.usize(6..=9),
            960..=996 => rng.usize(10..=20),
            _ => rng.usize(21..=64),
        };
        let small = rng.u8(..3) == 0;
        let token = [300, 500, 1000, 1000][rng.usize(..4)] * MS;
        let shape = RingWorldOptions {
            nodes: nodes.unwrap_or(drawn),
            tail: if small { NAME_SUFFIX } else { "" },
            token: Duration::from_micros(token),
            frame_limit: if small { 512 } else { 1200 },
            accelerated_window: [config::ACCELERATED_WINDOW, 0, 32][(seed % 3) as usize],
        };
        let mut world = World::new(&shape, seed, start_time, detail, lines);
        world.network.quality = draw_quality(&mut rng);
        world.disk_delay = MS / 2..rng.u64(MS..40 * MS);
        let only_pauses = seed % PAUSE_INTERVAL == PAUSE_INTERVAL - 1 && (3..=MAX_PAUSE_NODES).contains(&shape.nodes);
        Plan { rng, world, token, settled: 0.0, only_pauses, changes_options: seed % 4 == 1 }
    }

    /// Runs the scenario. Fails with the first violation.
    pub fn run_scenario(&mut self) -> Result<(), Violation> {
        if self.only_pauses {
            self.run_pauses()?
        } else {
            self.run_faults()?
        }
        self.check_recovery()
    }

    fn run_faults(&mut self) -> Result<(), Violation> {
        for at in 0..self.world.hosts.len() {
            if self.rng.u8(..4) > 0 {
                self.world.start(at)?;
            }
        }
        for _ in 0..self.rng.usize(10..40) {
            if self.changes_options && self.rng.u8(..4) == 0 {
                self.change_options()?;
            }
            self.cause_fault()?;
            let pause = match self.rng.u8(..4) {
                0 => self.rng.u64(..5 * MS),
                1 => self.rng.u64(..200 * MS),
                2 => self.rng.u64(..2 * self.token),
                _ => {
                    self.wait_for_change()?;
                    0
                }
            };
            self.world.run(pause)?;
            if self.world.frames > MAX_FRAMES {
                break;
            }
        }
        if self.changes_options {
            let all: Vec<usize> = (0..self.world.hosts.len()).collect();
            all.iter().for_each(|at| self.world.configure(*at, &all, self.token));
        }
        Ok(())
    }

    /// Changes the token timeout and the nodes. Hosts get the change one after another, and stopped ones not at all.
    fn change_options(&mut self) -> Result<(), Violation> {
        self.token = [300, 1000, 3000][self.rng.usize(..3)] * MS;
        for at in self.world.running_hosts() {
            let nodes: Vec<usize> =
                (0..self.world.hosts.len()).filter(|it| *it == at || self.rng.u8(..8) > 0).collect();
            self.world.configure(at, &nodes, self.token);
            self.world.run(self.rng.u64(..20 * MS))?;
        }
        Ok(())
    }

    /// Returns the result of the simulation.
    pub fn outcome(&self, violation: Option<Violation>) -> SeedOutcome {
        let World { now, checks, steps, hosts, .. } = &self.world;
        SeedOutcome {
            nodes: hosts.len(),
            violation,
            time: now / MS,
            steps: *steps,
            views: checks.views,
            deliveries: (checks.deliveries, checks.transitional),
            settled: self.settled,
        }
    }

    /// Waits a while for the start of a membership change, because faults are most dangerous then.
    fn wait_for_change(&mut self) -> Result<(), Violation> {
        for _ in 0..40 {
            self.world.run(self.rng.u64(MS / 4..4 * MS))?;
            if self.world.running_hosts().iter().any(|at| !self.world.is_operating(*at)) {
                return Ok(());
            }
        }
        Ok(())
    }

    fn cause_fault(&mut self) -> Result<(), Violation> {
        let count = self.world.hosts.len();
        let (at, other) = (self.rng.usize(..count), self.rng.usize(..count));
        let up = self.world.hosts[at].ring.is_some();
        match self.rng.u8(..32) {
            0..=9 => return self.send_messages(),
            10 | 11 if up => self.world.crash(at, self.rng.bool()),
            12 | 13 => return self.restart(at),
            14 => return self.restart_several(),
            15 | 16 => self.partition(),
            17 if at != other => self.world.network.set_open(at, other, false),
            18 if at != other => return self.flap_connection(at, other),
            19..=21 => self.restore_network(),
            22 | 23 if up => {
                let time = self.rng.u64(MS..2 * self.token);
                self.world.pause_host(at, time);
            }
            24 => {
                let cost = if self.rng.bool() { 0 } else { self.rng.u64(1..400) };
                self.world.set_step_time(at, cost);
            }
            25 => {
                let full = self.rng.bool();
                self.world.set_disk_full(at, full);
            }
            26 => return self.delay_frames(),
            27 => self.world.network.quality = draw_quality(&mut self.rng),
            28 | 29 if up && self.rng.bool() => return self.world.leave(at),
            30 | 31 => return self.crash_while_sending(at),
            _ => {}
        }
        Ok(())
    }

    fn send_messages(&mut self) -> Result<(), Violation> {
        for at in self.world.running_hosts() {
            for _ in 0..self.rng.usize(..30) {
                // Some messages need several token visits, and a view change may interrupt them.
                let len = match self.rng.u8(..200) {
                    0 => self.rng.usize(..300_000),
                    1..=10 => self.rng.usize(..20_000),
                    _ => self.rng.usize(..800),
                };
                self.world.multicast(at, len)?;
            }
            if self.rng.bool() {
                self.world.run(self.rng.u64(..3 * MS))?;
            }
        }
        Ok(())
    }

    /// Crashes a daemon while it sends messages. Some members receive them before they agree on the next view, others
    /// during that time.
    fn crash_while_sending(&mut self, at: usize) -> Result<(), Violation> {
        self.send_messages()?;
        self.world.run(self.rng.u64(..3 * MS))?;
        if self.world.hosts[at].ring.is_some() {
            self.world.crash(at, true);
        }
        self.world.run(self.rng.u64(..50 * MS))
    }

    fn restart(&mut self, at: usize) -> Result<(), Violation> {
        if self.world.hosts[at].ring.is_some() {
            self.world.crash(at, self.rng.bool());
            self.world.run(self.rng.u64(..100 * MS))?;
        }
        match self.world.hosts[at].ring {
            Some(_) => Ok(()),
            None => self.world.start(at),
        }
    }

    /// Restarts several daemons in quick succession.
    fn restart_several(&mut self) -> Result<(), Violation> {
        for _ in 0..self.rng.usize(2..8) {
            let at = self.rng.usize(..self.world.hosts.len());
            self.restart(at)?;
            self.world.run(self.rng.u64(..40 * MS))?;
        }
        Ok(())
    }

    fn partition(&mut self) {
        let most = self.rng.u8(2..=3);
        let sides: Vec<u8> = self.world.hosts.iter().map(|_| self.rng.u8(..most)).collect();
        self.world.add_line(&format!("partition {sides:?}"));
        self.world.network.partition(&sides);
    }

    /// Cuts and restores a connection repeatedly, in one or both directions.
    fn flap_connection(&mut self, at: usize, other: usize) -> Result<(), Violation> {
        let both = self.rng.bool();
        let longest = if self.rng.bool() { 20 * MS } else { self.token };
        for _ in 0..self.rng.usize(1..5) {
            for open in [false, true] {
                self.world.network.set_open(at, other, open);
                if both {
                    self.world.network.set_open(other, at, open);
                }
                self.world.run(self.rng.u64(..longest))?;
            }
        }
        Ok(())
    }

    fn restore_network(&mut self) {
        self.world.add_line("heal");
        self.world.network.restore_all();
        let running = self.world.running_hosts();
        for (place, one) in running.iter().enumerate() {
            for other in &running[place + 1..] {
                if self.rng.u8(..4) == 0 {
                    self.world.restore_link(*one, *other);
                }
            }
        }
    }

    /// Delays all frames for a while, like a saturated switch.
    fn delay_frames(&mut self) -> Result<(), Violation> {
        self.world.network.spike = self.rng.u64(MS..self.token / 2);
        self.world.add_line("delay spike");
        self.world.run(self.rng.u64(..self.token))?;
        self.world.network.spike = 0;
        Ok(())
    }
}

fn draw_quality(rng: &mut Rng) -> NetworkQuality {
    let loss = match rng.u8(..4) {
        0 | 1 => 0.0,
        2 => rng.f64() * 0.1,
        _ => rng.f64() * 0.3,
    };
    NetworkQuality {
        delay: rng.u64(50..300),
        jitter: rng.u64(20..2_000),
        loss,
        twice: rng.f64() * 0.05,
        late: rng.f64() * 0.2,
        damaged: if rng.bool() { 0.0 } else { rng.f64() * 0.05 },
    }
}
