//! Laws that hold for every valid cluster file. They compare the intent with the calls of agents and with the services
//! that really run.

use crate::call::{Action, Call, Instance, Place};
use crate::intent::{Intent, Role, Service, Unit};
use crate::scenario::Period;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

/// Violation of a law.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Broken {
    /// Name of the law.
    pub law: &'static str,
    /// Description of the violation.
    pub text: String,
}

impl fmt::Display for Broken {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.law, self.text)
    }
}

type Verdict = Result<(), Broken>;

/// Nodes on which a unit runs, and those on which it is promoted.
type Places = BTreeMap<Role, BTreeSet<String>>;

/// Checks that every service runs on the right nodes, in the right number and with the parameters of the file. `nodes`
/// are those that are on.
///
/// # Errors
/// Returns the first service that does not.
pub fn what_should_run_runs(period: &Period, nodes: &BTreeSet<String>, running: &[Instance]) -> Verdict {
    let broken = |text: String| Err(Broken { law: "what_should_run_runs", text });
    let usable: BTreeSet<String> = nodes.difference(&period.standby).cloned().collect();
    let mut places: BTreeMap<&str, Places> = BTreeMap::new();
    for unit in period.intent.units.iter().filter(|unit| !period.failed.contains(&unit.name)) {
        let allowed = allowed_nodes(period, unit, &usable, &places);
        let (expected, promoted) = expected_count(unit, allowed.len(), period.intent.node_count);
        let mut of_unit = None;
        for service in &unit.services {
            let instances: Vec<&Instance> = running.iter().filter(|it| it.place.service == service.id).collect();
            let on: Vec<&str> = instances.iter().map(|it| it.place.node.as_str()).collect();
            if on.len() != expected {
                return broken(format!("{} must run {expected} times, but runs on {on:?}", service.name));
            }
            if let Some(node) = on.iter().find(|node| !allowed.contains(**node)) {
                return broken(format!("{} runs on {node}, but is only allowed on {allowed:?}", service.name));
            }
            let most = unit.clone.as_ref().map_or(1, |clone| clone.node_max);
            if let Some(node) = on.iter().find(|node| on.iter().filter(|other| other == node).count() > most) {
                return broken(format!("{} runs more than {most} times on {node}", service.name));
            }
            let params = service.expected_params(Action::Start, 0);
            if let Some(it) = instances.iter().find(|it| it.params != params && !period.deferred.contains(&unit.name)) {
                let (name, node) = (&service.name, &it.place.node);
                return broken(format!("{name} runs on {node} with {:?} instead of {params:?}", it.params));
            }
            let in_role = |role: Role| {
                let found = instances.iter().filter(|it| role == Role::Started || it.promoted);
                (role, found.map(|it| it.place.node.clone()).collect::<BTreeSet<String>>())
            };
            let now: Places = [Role::Started, Role::Promoted].map(in_role).into();
            if now[&Role::Promoted].len() != promoted {
                let wrong = &now[&Role::Promoted];
                return broken(format!("{promoted} instances of {} must be promoted, but {wrong:?} are", service.name));
            }
            if of_unit.as_ref().is_some_and(|known| *known != now) {
                return broken(format!("{} does not run with the other members of {}", service.name, unit.name));
            }
            of_unit = Some(now);
        }
        places.insert(&unit.name, of_unit.unwrap_or_default());
    }
    match running.iter().find(|it| period.intent.service(&it.place.service).is_none()) {
        Some(it) => broken(format!("{} runs on {}, but was removed", it.place.service, it.place.node)),
        None => Ok(()),
    }
}

/// Returns the nodes on which a unit may run, given the places of the units before it.
fn allowed_nodes(
    period: &Period,
    unit: &Unit,
    usable: &BTreeSet<String>,
    places: &BTreeMap<&str, Places>,
) -> BTreeSet<String> {
    let on = |name: &String, role: &Role| places.get(name.as_str()).map(|it| it[role].clone()).unwrap_or_default();
    let waits = unit.after.iter().any(|(first, role)| on(first, role).is_empty());
    let forbidden = unit.ticket.is_some() && !period.has_ticket;
    if unit.disabled || period.disabled.contains(&unit.name) || waits || forbidden {
        return BTreeSet::new();
    }
    let mut allowed: BTreeSet<String> = usable.difference(&unit.avoid).cloned().collect();
    allowed.retain(|node| period.banned.get(&unit.name) != Some(node));
    for (name, role) in unit.with.iter().chain(waits_per_node(period, unit)) {
        allowed = allowed.intersection(&on(name, role)).cloned().collect();
    }
    allowed
}

/// Returns the clones of which an interleaved clone needs the instance on the same node. For a clone with `clone-min`,
/// any instance is sufficient.
fn waits_per_node<'p>(period: &'p Period, unit: &'p Unit) -> impl Iterator<Item = (&'p String, &'p Role)> {
    let interleaved = unit.clone.as_ref().is_some_and(|clone| clone.interleave);
    let all_count = |name: &String| {
        let clone = period.intent.unit(name).and_then(|unit| unit.clone.as_ref());
        clone.is_some_and(|clone| !clone.options.contains_key("clone-min"))
    };
    unit.after.iter().filter(move |(first, _)| interleaved && all_count(first))
}

/// Returns the number of instances of a unit, and of its promoted ones.
fn expected_count(unit: &Unit, nodes: usize, all_nodes: usize) -> (usize, usize) {
    let Some(clone) = &unit.clone else { return (nodes.min(1), 0) };
    // Without `replicas`, there is one instance per node of the cluster, also if some are off.
    let count = clone.max.unwrap_or(all_nodes).min(nodes * clone.node_max);
    (count, clone.promoted_max.unwrap_or(0).min(count))
}

/// Checks that a step interrupts only units that depend on what it changes.
///
/// # Errors
/// Returns the first call that starts or stops another service.
pub fn others_are_not_interrupted(period: &Period, calls: &[Call]) -> Verdict {
    let innocent = |call: &&Call| {
        let id = &call.place.service;
        let unit = period.before.service(id).or_else(|| period.intent.service(id));
        call.is_change() && unit.is_some_and(|(unit, _)| !period.interrupts.contains(&unit.name))
    };
    match calls.iter().find(innocent) {
        Some(call) => {
            let text = format!("{}, although the step does not change what it depends on", call.describe());
            Err(Broken { law: "others_are_not_interrupted", text })
        }
        None => Ok(()),
    }
}

/// Checks that a live migration does not stop the service.
///
/// # Errors
/// Returns the first call that stops it.
pub fn live_migration_keeps_the_service(period: &Period, calls: &[Call]) -> Verdict {
    let stops = |call: &&Call| call.action == Action::Stop && call.found.is_some();
    match calls.iter().filter(stops).find(|call| period.migrates.as_ref() == Some(&call.place.service)) {
        Some(call) => Err(Broken { law: "live_migration_keeps_the_service", text: call.describe() }),
        None => Ok(()),
    }
}

/// Checks that a change of a clone never stops more instances at a time than `max-unavailable` allows.
///
/// # Errors
/// Returns the first call that does.
pub fn a_roll_out_keeps_the_others(period: &Period, calls: &[Call]) -> Verdict {
    let unit = period.rolls_out.as_ref().and_then(|name| period.intent.unit(name));
    let Some((unit, clone)) = unit.and_then(|unit| Some((unit, unit.clone.as_ref()?))) else { return Ok(()) };
    let most = clone.options.get("max-unavailable").and_then(|most| most.parse().ok()).unwrap_or(1);
    for service in &unit.services {
        let of_service = || calls.iter().filter(|call| call.place.service == service.id);
        let stops = || of_service().filter(|call| call.action == Action::Stop && call.found.is_some());
        let is_down = |stop: &Call, at_ms: u64| {
            let mut starts = of_service().filter(|call| call.action == Action::Start && call.place == stop.place);
            stop.began_ms <= at_ms
                && !starts.any(|it| it.began_ms >= stop.began_ms && it.ended_ms.is_some_and(|end| end <= at_ms))
        };
        for call in stops() {
            let down = stops().filter(|stop| is_down(stop, call.began_ms)).count();
            if down > most {
                let text = format!("{}, so that {down} instances are down", call.describe());
                return Err(Broken { law: "a_roll_out_keeps_the_others", text });
            }
        }
    }
    Ok(())
}

/// Checks that agents get parameters and timeouts of one of these files. Until a service restarts, its agent gets the
/// parameters with which it runs.
///
/// # Errors
/// Returns the first call with another environment.
pub fn agents_get_what_the_file_sets(files: &[&Intent], calls: &[Call]) -> Verdict {
    for call in calls {
        let mut problem = Some("the file has no such service".to_owned());
        for intent in files {
            if problem.is_some() && intent.service(&call.place.service).is_some() {
                problem = wrong_environment(intent, call);
            }
        }
        if let Some(problem) = problem {
            let text = format!("{}: {problem}", call.describe());
            return Err(Broken { law: "agents_get_what_the_file_sets", text });
        }
    }
    Ok(())
}

fn wrong_environment(intent: &Intent, call: &Call) -> Option<String> {
    let (unit, service) = intent.service(&call.place.service)?;
    let monitors = [Role::Started, Role::Promoted].map(|role| service.monitor_intervals(unit, role)).concat();
    // Without an interval in the environment, the call can be any of the monitors.
    let intervals = match call.interval_ms {
        Some(interval) => vec![interval],
        None if call.action == Action::Monitor => [vec![0], monitors].concat(),
        None => vec![0],
    };
    let mut problem = None;
    for interval in intervals {
        let params = service.params_of_call(call, interval);
        let timeout = service.timeout_ms(intent, call.action, interval);
        if call.params == params && call.timeout_ms.is_none_or(|it| it == timeout) {
            return None;
        }
        problem = Some(if call.params == params {
            format!("timeout {} ms instead of {timeout} ms", call.timeout_ms.unwrap_or_default())
        } else {
            format!("parameters {:?} instead of {params:?}", call.params)
        });
    }
    problem
}

/// Checks that each running service is monitored in its intervals, and by no other monitors. `calls` are those of a
/// time without changes that begins at `from_ms` and ends at `to_ms`. A monitor may be late by `delay_ms`.
///
/// # Errors
/// Returns the first service that is not.
pub fn running_services_are_monitored(
    period: &Period,
    running: &[Instance],
    calls: &[Call],
    (from_ms, to_ms): (u64, u64),
    delay_ms: u64,
) -> Verdict {
    let broken = |text: String| Err(Broken { law: "running_services_are_monitored", text });
    for it in running {
        let Some((unit, service)) = period.intent.service(&it.place.service) else { continue };
        let (id, node) = (&it.place.service, &it.place.node);
        let monitors = calls.iter().filter(|call| call.action == Action::Monitor && call.place == it.place);
        // The search probes a service in maintenance mode, to show whether it still runs.
        let is_search = |call: &&Call| call.interval_ms == Some(0) && in_maintenance(period, service, node);
        let monitors: Vec<&Call> = monitors.filter(|call| !is_search(call)).collect();
        let role = if it.promoted { Role::Promoted } else { Role::Started };
        let intervals =
            if in_maintenance(period, service, node) { Vec::new() } else { service.monitor_intervals(unit, role) };
        for interval in &intervals {
            let mut last = from_ms;
            let times = monitors.iter().filter(|call| call.interval_ms.is_none_or(|of| of == *interval));
            for time in times.map(|call| call.began_ms).chain([to_ms]) {
                if time > last + interval + delay_ms {
                    return broken(format!("{id} on {node}: no monitor ({interval} ms) for {} ms", time - last));
                }
                last = time;
            }
        }
        if let Some(call) = monitors.iter().find(|call| call.interval_ms.is_some_and(|of| !intervals.contains(&of))) {
            return broken(format!("{}: its intervals are {intervals:?}", call.describe()));
        }
    }
    Ok(())
}

fn in_maintenance(period: &Period, service: &Service, node: &String) -> bool {
    let is_set = |value: Option<&String>| value.is_some_and(|value| value == "true");
    period.maintenance.as_ref() == Some(node)
        || is_set(period.intent.properties.get("maintenance-mode"))
        || is_set(service.meta.get("maintenance"))
}

/// Checks that services start after those that they depend on and stop before them, and that only clones have several
/// instances.
///
/// # Errors
/// Returns the first call that breaks this.
pub fn dependencies_are_kept(period: &Period, calls: &[Call]) -> Verdict {
    for call in calls.iter().filter(|call| call.is_change()) {
        let Some(others) = &call.others else { continue };
        // Until monitors have noticed that a service ended, its dependents may start. They stop later.
        let of_failed =
            period.intent.service(&call.place.service).is_some_and(|(unit, _)| period.failed.contains(&unit.name));
        if of_failed {
            continue;
        }
        let problem = match call.action {
            Action::Start => wrong_start(&period.intent, call, others),
            // Both files must agree, as either of them can be active.
            Action::Stop => {
                // A node without quorum cannot stop services on other nodes, nor they its services.
                let is_isolated = |place: &Place| Some(&place.node) == period.isolated.as_ref();
                let within_reach = |it: &&Instance| is_isolated(&it.place) == is_isolated(&call.place);
                let others: Vec<Instance> = others.iter().filter(within_reach).cloned().collect();
                wrong_stop(&period.before, call, &others).and(wrong_stop(&period.intent, call, &others))
            }
            _ => None,
        };
        if let Some(problem) = problem {
            let text = format!("{}, {problem}", call.describe());
            return Err(Broken { law: "dependencies_are_kept", text });
        }
    }
    Ok(())
}

fn wrong_start(intent: &Intent, call: &Call, others: &[Instance]) -> Option<String> {
    let (unit, service) = intent.service(&call.place.service)?;
    if let Some(copy) = others.iter().find(|it| unit.clone.is_none() && it.place.service == service.id) {
        return Some(format!("while it runs on {}", copy.place.node));
    }
    let at = unit.services.iter().position(|member| member.id == service.id)?;
    let here = |id: &str| others.iter().any(|it| it.place.service == id && it.place.node == call.place.node);
    if let Some(member) = unit.services[..at].iter().find(|member| !here(&member.id)) {
        return Some(format!("before {}, which is ahead of it in the group", member.name));
    }
    let missing = unit.after.iter().find(|(first, role)| {
        let mut services = intent.unit(first).into_iter().flat_map(|first| &first.services);
        let fits = |it: &Instance, id: &str| it.place.service == id && (**role == Role::Started || it.promoted);
        services.any(|first| !others.iter().any(|it| fits(it, &first.id)))
    });
    missing.map(|(first, role)| format!("before {first} ({role:?})"))
}

fn wrong_stop(intent: &Intent, call: &Call, others: &[Instance]) -> Option<String> {
    let (unit, service) = intent.service(&call.place.service)?;
    let at = unit.services.iter().position(|member| member.id == service.id)?;
    let here = |id: &str| others.iter().any(|it| it.place.service == id && it.place.node == call.place.node);
    if let Some(member) = unit.services[at + 1..].iter().find(|member| here(&member.id)) {
        return Some(format!("before {}, which follows it in the group", member.name));
    }
    if unit.clone.is_some() {
        // The others can use the remaining instances.
        return None;
    }
    let dependents = intent.units.iter().filter(|other| other.after.contains_key(&unit.name));
    let mut dependents = dependents.flat_map(|other| &other.services);
    let running = dependents.find(|other| others.iter().any(|it| it.place.service == other.id));
    running.map(|other| format!("before {}, which needs it", other.name))
}

/// Returns the time for which the cluster must be watched to see two monitors of each service, in milliseconds. They
/// may be late by `delay_ms`.
#[must_use]
pub fn watch_time_ms(intent: &Intent, delay_ms: u64) -> u64 {
    let services = intent.units.iter().flat_map(|unit| unit.services.iter().map(move |service| (unit, service)));
    let longest = services.flat_map(|(unit, service)| service.monitor_intervals(unit, Role::Started)).max();
    2 * longest.unwrap_or_default() + delay_ms + 1_000
}

#[cfg(test)]
mod tests {
    use super::{Broken, a_roll_out_keeps_the_others, live_migration_keeps_the_service};
    use crate::intent::{Agent, CloneOptions, Intent, Service, Unit};
    use crate::{Call, Instance, Period};
    use std::collections::BTreeMap;

    #[test]
    fn a_live_migration_must_not_stop_the_service() {
        let env = [("PACELINE_RESOURCE", "s1"), ("PACELINE_NODE", "alpha"), ("id", "id-s1")];
        let env = env.map(|(name, value)| (name.to_owned(), value.to_owned())).into();
        let mut call = Call::read("stop", &env, 0).expect("the environment is complete");
        let period = Period { migrates: Some("id-s1".to_owned()), ..Period::default() };
        // The last step of a migration is a stop on the old node, where nothing runs any more.
        assert_eq!(live_migration_keeps_the_service(&period, &[call.clone()]), Ok(()));
        let instance = Instance { place: call.place.clone(), params: BTreeMap::new(), promoted: false };
        call.find(&[instance]);
        let verdict = live_migration_keeps_the_service(&period, &[call]);
        assert!(matches!(verdict, Err(Broken { law: "live_migration_keeps_the_service", .. })), "{verdict:?}");
    }

    #[test]
    fn instances_restart_one_after_the_other() {
        let call = |action: &str, node: &str, began_ms: u64| {
            let env = [("PACELINE_RESOURCE", "s1"), ("PACELINE_NODE", node), ("id", "id-s1")];
            let env = env.map(|(name, value)| (name.to_owned(), value.to_owned())).into();
            let mut call = Call::read(action, &env, began_ms).expect("the environment is complete");
            let instance = Instance { place: call.place.clone(), params: BTreeMap::new(), promoted: false };
            call.find(if action == "stop" { std::slice::from_ref(&instance) } else { &[] });
            Call { ended_ms: Some(began_ms + 10), ..call }
        };
        let service = Service {
            name: "s1".to_owned(),
            id: "id-s1".to_owned(),
            agent: Agent::Ocf,
            params: BTreeMap::new(),
            definition: BTreeMap::new(),
            meta: BTreeMap::new(),
            operations: Vec::new(),
        };
        let clone =
            CloneOptions { max: None, node_max: 1, promoted_max: None, interleave: false, options: BTreeMap::new() };
        let unit = Unit { name: "c2".to_owned(), services: vec![service], clone: Some(clone), ..Unit::default() };
        let intent = Intent { units: vec![unit], ..Intent::default() };
        let period = Period { rolls_out: Some("c2".to_owned()), intent, ..Period::default() };
        let one_by_one = [("stop", "alpha", 0), ("start", "alpha", 20), ("stop", "beta", 40), ("start", "beta", 60)];
        let all_at_once = [("stop", "alpha", 0), ("stop", "beta", 0), ("start", "alpha", 20), ("start", "beta", 20)];
        let verdict = |calls: [(&str, &str, u64); 4]| {
            a_roll_out_keeps_the_others(&period, &calls.map(|(action, node, at)| call(action, node, at)))
        };
        assert_eq!(verdict(one_by_one), Ok(()));
        assert!(verdict(all_at_once).is_err());
    }
}
