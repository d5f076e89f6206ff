//! Cold starts of three nodes that have only watchdogs, while one host is dead or isolated. The laws of the world check
//! that nothing runs twice, and these tests that the services start.

use crate::clock::SECOND;
use crate::cluster::RESOURCE_COUNT;
use crate::operators::RequestKind;
use crate::watchdog::WatchdogUse;
use crate::world::{World, WorldOptions};
use api::control::ControlRequest;

const GAMMA: usize = 2;

/// Returns a world with three equal votes, in which all services run.
fn running_world() -> World {
    #[expect(clippy::disallowed_methods, reason = "any instant will do")]
    let base = std::time::Instant::now();
    let is_plain = |world: &World| {
        let file = &world.operators.file;
        (file.watchdogs, world.machines.len(), file.vote_only) == (WatchdogUse::Alone, 3, None)
            && file.votes[..3] == [1; 3]
            && (file.counting.is_none() && file.arbiter.is_none() && !file.has_ticket)
    };
    let mut world = (0..).map(|seed| World::new(seed, WorldOptions::default(), base)).find(is_plain).unwrap();
    expect_services(&mut world, &[0, 1, GAMMA]);
    world
}

fn expect_services(world: &mut World, nodes: &[usize]) {
    let runs = |world: &World, service: usize| nodes.iter().any(|at| world.machines[*at].running[service]);
    assert!(world.run_until(40 * SECOND, |world| (0..RESOURCE_COUNT).all(|service| runs(world, service))));
    world.run_until(2 * SECOND, |_| false);
}

/// Returns `true` if gamma knows that the others have left.
fn is_last(world: &World) -> bool {
    let Some(gamma) = &world.machines[GAMMA].daemon else { return false };
    world.machines[..GAMMA].iter().all(|other| gamma.node.cib().status.nodes.is_off(&other.name))
}

fn shut_down(world: &mut World, at: usize) {
    world.machines[at].stays_down = true;
    world.send_request(at, RequestKind::Leave, ControlRequest::Shutdown);
    assert!(world.run_until(40 * SECOND, |world| world.machines[at].daemon.is_none()));
}

/// Cuts the power of alpha and beta, boots them, and expects all services there.
fn restart_without_gamma(world: &mut World) {
    for at in [0, 1] {
        world.fail_mains(at);
        world.machines[at].stays_down = false;
        world.power_on(at, world.machines[at].boots);
    }
    expect_services(world, &[0, 1]);
}

#[test]
fn services_start_after_each_power_failure_while_a_host_stays_dead() {
    let mut world = running_world();
    world.fail_mains(GAMMA);
    restart_without_gamma(&mut world);
    restart_without_gamma(&mut world);
}

#[test]
fn services_start_after_a_shutdown_in_order_if_the_last_host_stays_dead() {
    let mut world = running_world();
    (0..=GAMMA).for_each(|at| shut_down(&mut world, at));
    assert_eq!(world.reset, 0);
    world.fail_mains(GAMMA);
    restart_without_gamma(&mut world);
}

#[test]
fn an_isolated_host_is_reset_before_a_cold_start_takes_its_services() {
    let mut world = running_world();
    world.manners.stop_fails = 1_000;
    world.isolate_node(GAMMA);
    restart_without_gamma(&mut world);
}

#[test]
fn the_last_host_is_reset_before_a_cold_start_takes_the_services_that_it_cannot_stop() {
    let mut world = running_world();
    shut_down(&mut world, 0);
    expect_services(&mut world, &[1, GAMMA]);
    world.machines[1].stays_down = true;
    world.send_request(1, RequestKind::Leave, ControlRequest::Shutdown);
    assert!(world.run_until(40 * SECOND, is_last));
    world.manners.stop_fails = 1_000;
    world.run_until(SECOND, |_| false);
    assert!(is_last(&world) && world.machines[GAMMA].running.contains(&true));
    world.isolate_node(GAMMA);
    restart_without_gamma(&mut world);
    assert_eq!(world.reset, 1);
}
