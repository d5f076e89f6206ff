//! Hosts with the agent's state machine, the [model](crate::model) of their servers, and one of the cluster manager.

mod faults;
mod laws;
mod manager;
mod observer;
mod shell;

use crate::model::data::Data;
use crate::model::{Archive, At, Servers, TICK};
use config::NodeId;
use fastrand::Rng;
use laws::Laws;
pub use laws::Violation;
use manager::Status;
use postgresql::{Handover, Publication, Record};
use shell::Agent;
use std::time::Instant;

/// Number of ticks since the start.
type Tick = u32;

const SECOND: Tick = 50;

/// Time within which all instances must replicate after the last fault.
const RECOVERY: Tick = 300 * SECOND;

/// Files of the agent on the disk of a host.
#[derive(Clone, Default)]
struct Files {
    handover: Handover,
    is_damaged: bool,
}

/// Times until which faults of a host last.
#[derive(Default)]
struct Until {
    off: Tick,
    daemon_down: Tick,
    in_standby: Tick,
    stalled: Tick,
    archiver_fails: Tick,
    disk_full: Tick,
}

struct Node {
    name: NodeId,
    site: Option<&'static str>,
    files: Files,
    /// Earlier content of its disk.
    snapshot: Option<(Option<Data>, Files)>,
    agent: Option<Agent>,
    attributes: Option<Publication>,
    status: Status,
    /// Time since which the others have received nothing from it.
    lost: Option<Tick>,
    is_on: bool,
    until: Until,
}

/// Numbers of the events in a history.
#[derive(Clone, Copy, Debug, Default)]
pub struct Counts {
    pub writes: usize,
    pub promotions: usize,
    pub rewinds: usize,
    pub copies: usize,
    pub old_disks: usize,
    /// Promotions of an old disk that nothing present could have shown.
    pub unnoticed_disks: usize,
    /// Holes in the archive that no successor could have filled.
    pub reported_holes: usize,
}

pub struct World {
    start: Instant,
    now: Tick,
    rng: Rng,
    servers: Servers,
    nodes: Vec<Node>,
    continues_alone: bool,
    record: Option<Record>,
    /// Number of changes of the cluster's attributes.
    version: u64,
    /// Node to which an operator moves the primary, and the time at which that is given up.
    target: Option<(At, Tick)>,
    /// Time until which clients write much more.
    busy_until: Tick,
    laws: Laws,
    counts: Counts,
    is_traced: bool,
}

impl World {
    /// Runs the history of a seed: random faults, and then the recovery.
    pub fn play(seed: u64, is_traced: bool) -> Result<Counts, Violation> {
        let mut world = World::new(seed, is_traced);
        world.recover()?;
        for _ in 0..world.rng.usize(1..=3) {
            for _ in 0..world.rng.usize(1..8) {
                world.draw_fault()?;
                let pause = [SECOND / 2, 4 * SECOND, 20 * SECOND][world.rng.usize(..3)];
                let ticks = world.rng.u32(..pause);
                world.run(ticks)?;
            }
            if !world.recover()? {
                break;
            }
        }
        Ok(world.counts)
    }

    fn new(seed: u64, is_traced: bool) -> World {
        let mut rng = Rng::with_seed(seed);
        let count = [2, 3, 3, 4][rng.usize(..4)];
        let has_sites = count == 4 || count == 3 && rng.u8(..4) == 0;
        let node = |at: At| Node {
            name: NodeId::new(&format!("n{at}")).expect("it is a name"),
            site: has_sites.then_some(["east", "west"][at / 2]),
            files: Files::default(),
            snapshot: None,
            agent: None,
            attributes: None,
            status: Status::default(),
            lost: None,
            is_on: true,
            until: Until::default(),
        };
        let archive = (rng.u8(..3) > 0).then(|| Archive { refuses_duplicates: rng.bool(), ..Archive::default() });
        let world = World {
            start: Instant::now(),
            now: 0,
            nodes: (0..count).map(node).collect(),
            continues_alone: rng.u8(..count as u8) == 0,
            servers: Servers::new(count, archive, rng.fork()),
            rng,
            record: None,
            version: 0,
            target: None,
            busy_until: 0,
            laws: Laws::default(),
            counts: Counts::default(),
            is_traced,
        };
        world.trace(|| format!("{count} nodes, sites: {has_sites}, continues alone: {}", world.continues_alone));
        world
    }

    fn instant(&self) -> Instant {
        self.start + TICK * self.now
    }

    fn trace(&self, line: impl FnOnce() -> String) {
        if self.is_traced {
            println!("{:8.2?} {}", TICK * self.now, line());
        }
    }

    fn all(&self) -> std::ops::Range<At> {
        0..self.nodes.len()
    }

    /// Returns the server that accepts writes.
    fn primary(&self) -> Option<At> {
        self.servers.hosts.iter().position(|it| it.is_primary() && it.is_open())
    }

    fn run(&mut self, ticks: Tick) -> Result<(), Violation> {
        for _ in 0..ticks {
            self.now += 1;
            self.continue_faults();
            self.write();
            self.servers.tick();
            self.check_commits()?;
            self.manage();
            self.all().try_for_each(|at| self.run_agent(at))?;
        }
        Ok(())
    }

    /// Lets clients write. A busy server writes more than it keeps during one checkpoint.
    fn write(&mut self) {
        let Some(at) = self.primary().filter(|at| self.nodes[*at].until.disk_full <= self.now) else { return };
        if self.rng.u8(..) < if self.now < self.busy_until { 150 } else { 20 } {
            self.servers.write(at);
        }
        match self.rng.u32(..4 * SECOND) {
            0 => self.servers.begin_checkpoint(at),
            1 => self.servers.end_checkpoint(at),
            _ => {}
        }
    }

    /// Ends all faults, and waits until all is well. Returns `false` if only an operator can continue.
    fn recover(&mut self) -> Result<bool, Violation> {
        self.trace(|| "the faults end".to_owned());
        self.nodes.iter_mut().for_each(|it| it.until = Until::default());
        let (end, mut healthy) = (self.now + RECOVERY, 0);
        while healthy < 5 {
            self.run(SECOND)?;
            healthy = match self.check_health() {
                Ok(()) => healthy + 1,
                Err(_) if self.now < end => 0,
                Err(why) => return self.check_need_of_operator(why).map(|()| false),
            };
        }
        self.check_archive().map(|()| true)
    }
}
