//! Measures how times grow with the number of nodes.

use rings::checks::Violation;
use rings::network::NetworkQuality;
use rings::world::{Detail, MS, RingWorldOptions, World};
use std::time::Instant;

/// Duration of a ring step in this table, in microseconds.
const STEP_TIME: u64 = 5;
/// Duration of a ring step on busy hosts.
const BUSY_STEP_TIME: u64 = 100;
/// Limits for 64 nodes on busy hosts to get into one view: microseconds and frames. They need 80 ms and 30 000 frames.
const MAX_TIME: u64 = 200 * MS;
const MAX_FRAMES: u64 = 60_000;
/// Switched network with 100 us between two processes.
const SWITCHED_NETWORK: NetworkQuality =
    NetworkQuality { delay: 90, jitter: 20, loss: 0.0, twice: 0.0, late: 0.0, damaged: 0.0 };

/// Measurements for one cluster size. Times are in microseconds.
struct Row {
    nodes: usize,
    formed: u64,
    busy: u64,
    token: u64,
    message: u64,
    lost: u64,
    back: u64,
    idle: u64,
}

/// Prints a table of times by number of nodes. Returns `false` if the nodes of a size do not get into one view.
pub fn print_table(start_time: Instant) -> bool {
    println!(
        "| nodes | start to view | on busy hosts | token round, loaded | message, idle ring | crash to view | rejoin | frames/s, idle |"
    );
    println!(
        "|------:|--------------:|--------------:|--------------------:|-------------------:|--------------:|-------:|---------------:|"
    );
    let ms = |micros: u64| format!("{:.1} ms", micros as f64 / MS as f64);
    for nodes in [2, 3, 4, 5, 8, 12, 16, 24, 32, 48, 64] {
        match measure(nodes, start_time) {
            Ok(Row { nodes, formed, busy, token, message, lost, back, idle }) => println!(
                "| {nodes} | {} | {} | {} | {} | {} | {} | {idle} |",
                ms(formed),
                ms(busy),
                ms(token),
                ms(message),
                ms(lost),
                ms(back)
            ),
            Err(Violation { rule, text }) => {
                println!("{nodes} nodes: {rule}: {text}");
                return false;
            }
        }
    }
    true
}

/// Returns `true` if 64 nodes, the maximum, get into one view even on busy hosts. Delays must not increase the number
/// of messages between the nodes.
pub fn check_busy_hosts(start_time: Instant) -> bool {
    let met = start_nodes(64, BUSY_STEP_TIME, start_time).and_then(|mut world| {
        while !world.is_one_view() && world.now < MAX_TIME && world.frames < MAX_FRAMES {
            world.run(MS)?;
        }
        Ok((world.is_one_view(), world.frames))
    });
    match &met {
        Ok((true, frames)) => println!("64 nodes on busy hosts have one view after {frames} frames"),
        Ok((false, frames)) => println!("64 nodes on busy hosts have no view after {frames} frames"),
        Err(Violation { rule, text }) => println!("64 nodes on busy hosts: {rule}: {text}"),
    }
    met.is_ok_and(|(one, _)| one)
}

/// Creates a cluster in which all nodes start at the same time.
fn start_nodes(nodes: usize, cost: u64, start_time: Instant) -> Result<World, Violation> {
    let mut world = World::new(&RingWorldOptions::new(nodes), 1, start_time, Detail::Nothing, 1);
    world.network.quality = SWITCHED_NETWORK;
    for at in 0..nodes {
        world.start(at)?;
        world.hosts[at].cost = cost;
    }
    Ok(world)
}

fn measure(nodes: usize, start_time: Instant) -> Result<Row, Violation> {
    let busy = run_until(&mut start_nodes(nodes, BUSY_STEP_TIME, start_time)?, World::is_one_view)?;
    let mut world = start_nodes(nodes, STEP_TIME, start_time)?;
    let formed = run_until(&mut world, World::is_one_view)?;
    world.run(2_000 * MS)?;
    let before = world.frames;
    world.run(2_000 * MS)?;
    let idle = (world.frames - before) / 2;
    let mut message = 0;
    for _ in 0..5 {
        world.run(377 * MS)?;
        world.multicast(nodes / 2, 100)?;
        message = message.max(run_until(&mut world, |world| world.outstanding() == 0)?);
    }
    let token = loaded_rotation_time(&mut world)?;
    world.crash(nodes - 1, false);
    let lost = run_until(&mut world, World::is_one_view)?;
    world.run(1_000 * MS)?;
    world.start(nodes - 1)?;
    world.hosts[nodes - 1].cost = STEP_TIME;
    let back = run_until(&mut world, World::is_one_view)?;
    Ok(Row { nodes, formed, busy, token, message, lost, back, idle })
}

/// Returns the mean time of a token rotation while all nodes have messages to send.
fn loaded_rotation_time(world: &mut World) -> Result<u64, Violation> {
    let tokens = |world: &World| world.hosts[0].ring.as_ref().map_or(0, |ring| ring.status().tokens);
    for _ in 0..20 {
        fill_queues(world)?;
    }
    let (before, began) = (tokens(world), world.now);
    for _ in 0..200 {
        fill_queues(world)?;
    }
    let rounds = (tokens(world) - before).max(1);
    let took = world.now - began;
    run_until(world, |world| world.outstanding() == 0)?;
    Ok(took / rounds)
}

fn fill_queues(world: &mut World) -> Result<(), Violation> {
    for at in world.running_hosts() {
        if world.hosts[at].ring.as_ref().is_some_and(|ring| ring.queued_messages() < 4) {
            world.multicast(at, 200)?;
        }
    }
    world.run(MS)
}

fn run_until(world: &mut World, done: impl Fn(&World) -> bool) -> Result<u64, Violation> {
    let late = Violation { rule: "sizes", text: "not finished within 30 s".to_owned() };
    world.run_until(30_000 * MS, done)?.ok_or(late)
}
