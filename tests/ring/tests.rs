//! Tests of single situations. The rules are checked after each step.

mod changes;
mod garbage;
mod pause;
mod situations;

use crate::checks::{Verdict, Violation};
use crate::network::{NetworkQuality, WITHOUT_FAULTS};
use crate::world::{Detail, MS, RingWorldOptions, World};
use bytes::Bytes;
use config::NodeId;
use membership::{Input, Notice, Ring};

/// Usual token timeout, in microseconds.
const TOKEN: u64 = 1000 * MS;
/// Indices of the hosts.
const N1: usize = 0;
const N2: usize = 1;
const N3: usize = 2;
const N4: usize = 3;

fn node(at: usize) -> NodeId {
    NodeId::new(&format!("n{:02}", at + 1)).unwrap()
}

fn all_delivered(world: &World) -> bool {
    world.outstanding() == 0
}

impl World {
    /// Creates a world in which no daemon runs.
    fn stopped(options: &RingWorldOptions, seed: u64) -> World {
        #[expect(clippy::disallowed_methods, reason = "simulations need a start instant")]
        let start = std::time::Instant::now();
        World::new(options, seed, start, Detail::Events, usize::MAX)
    }

    /// Creates a world whose nodes are all in one view.
    fn formed(options: &RingWorldOptions, seed: u64) -> Result<World, Violation> {
        let mut world = World::stopped(options, seed);
        world.start_all()?;
        world.run(200 * MS)?;
        assert!(world.is_one_view());
        Ok(world)
    }

    /// Creates a view of three nodes with the usual options.
    fn of_three(seed: u64) -> Result<World, Violation> {
        World::formed(&RingWorldOptions::new(3), seed)
    }

    fn start_all(&mut self) -> Verdict {
        (0..self.hosts.len()).try_for_each(|at| self.start(at))
    }

    fn ring(&self, at: usize) -> &Ring {
        self.hosts[at].ring.as_ref().expect("the daemon runs")
    }

    fn receive(&mut self, at: usize, from: usize, bytes: Bytes) -> Verdict {
        self.step(at, Input::Frame { from: node(from), bytes })
    }

    /// Runs until exactly these hosts are in one view. Returns the time that this took.
    #[track_caller]
    fn until_view(&mut self, hosts: &[usize], limit: u64) -> Result<u64, Violation> {
        let Some(took) = self.run_until(limit, |world| world.is_view_of(hosts))? else {
            panic!("no view of {hosts:?} within {} ms: {:#?}", limit / MS, self.lines().collect::<Vec<_>>());
        };
        Ok(took)
    }
}
