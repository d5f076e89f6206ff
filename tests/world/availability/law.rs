//! The law of availability. It uses only the real services and hosts, and the commands that were acknowledged.

use super::Workload;
use super::agent::Services;
use super::intent::{APP, CLONE, SERVICES, UNITS};
use crate::checks::{Verdict, Violation};
use crate::cluster::MACHINES;

/// Checks that each enabled and managed unit runs with its present definition: on one healthy node, and the clone on
/// all of them. A node is healthy if it is `up`, has software that works, and no operator has ruled it out.
pub(super) fn a_service_that_can_run_runs(Workload { intent, services, .. }: &Workload, up: &[bool]) -> Verdict {
    for (unit, setup) in intent.units.iter().enumerate().filter(|(_, it)| !it.is_deleted && !it.is_disabled) {
        let is_healthy = |host: &usize| {
            let is_excluded = [&setup.lacking, &setup.avoided, &setup.banned].iter().any(|it| it.contains(host));
            let is_broken = UNITS[unit].members.iter().any(|it| services.broken.contains_key(&(*it, *host)));
            let lacks_engine = setup.is_container && services.broken_engines.contains(host);
            up[*host]
                && !lacks_engine
                && !is_broken
                && !is_excluded
                && intent.modes[*host].is_none()
                && !intent.is_unmanaged(unit, *host)
        };
        // The operator is responsible for a service that ran on a node which is now in maintenance mode.
        let is_left = services.recent.iter().any(|&(it, host)| it == unit && intent.is_unmanaged(unit, host));
        let is_awaited = intent.rebooted.iter().any(|host| !up[*host]);
        let may_be_outdated = unit == CLONE && (is_left || is_awaited || !services.is_roll_out_undisturbed);
        let runs = |host: &usize| {
            UNITS[unit].members.iter().all(|&it| {
                services.running.get(&intent.place(it, *host)).is_some_and(|it| !it.hangs)
                    || may_be_outdated && services.runs(it, *host)
            })
        };
        let (serving, mut idle): (Vec<usize>, Vec<usize>) = (0..up.len()).filter(is_healthy).partition(runs);
        idle.retain(|host| !services.fenced_for.contains(&(unit, *host)));
        if !idle.is_empty() && (unit == CLONE || serving.is_empty() && !is_left) {
            let (name, idle) = (UNITS[unit].name, Vec::from_iter(idle.iter().map(|host| MACHINES[*host])));
            let how = if services.is_outdated(unit, intent) { " with its present definition" } else { "" };
            let text = format!("{name} does not run{how}, although it could on {idle:?}");
            return Err(Violation::new("a_service_that_can_run_runs", text));
        }
    }
    Ok(())
}

/// Checks that a service has one copy in the cluster, and the clone one on each host.
pub(super) fn no_service_runs_twice(services: &Services) -> Verdict {
    let mut pairs = services.running.keys().zip(services.running.keys().skip(1));
    match pairs.find(|(a, b)| a.service == b.service && (a.service != APP || a.host == b.host)) {
        Some((a, b)) => {
            let text = format!("{} runs on {} and on {}", SERVICES[a.service], MACHINES[a.host], MACHINES[b.host]);
            Err(Violation::new("no_service_runs_twice", text))
        }
        None => Ok(()),
    }
}
