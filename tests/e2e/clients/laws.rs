//! Laws for each cell of the table:
//!
//! - (a) If a node can serve, the client is served again within 30 seconds, or 60 after a hang.
//! - (b) After that time without a reply, `health` is CRITICAL. A problem is not resolved before it has ended.
//! - (c) There are never two copies, and no acknowledged write is lost.
//! - (d) No healthy node is fenced.
//! - (e) What `check` and `--dry-run` have promised has happened.

use super::client::Client;
use super::faults::{Fault, Promises};
use super::services::Service;
use super::site::Site;
use crate::harness::hosts::NODES;
use api::problem::Severity;
use api::summary::{ClusterActivity, Summary};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::sleep;
use std::time::{Duration, Instant};

/// Time in which a client must be served again: usually, and after a hang.
const LIMITS: [Duration; 2] = [Duration::from_secs(30), Duration::from_secs(60)];

/// Minimum time for which a fault is observed. Each monitor runs meanwhile.
const MIN_OBSERVATION: Duration = Duration::from_secs(13);

/// Time for which all clients must be served until the fault counts as handled. Alerts wait as long for "resolved".
const STEADY_TIME: Duration = Duration::from_secs(3);

/// Violations, by the name of their service and their law.
type Violations = BTreeMap<(&'static str, char), String>;

/// Runs a fault and its repair. Returns a cell for each service, and the violations.
pub fn judge(site: &mut Site, fault: &Fault) -> (Vec<String>, Vec<String>) {
    let (mut violations, mut cells) = (Violations::new(), Vec::new());
    let (services, is_over) = (Vec::from_iter(site.services.iter().map(|it| it.0)), AtomicBool::new(false));
    let (result, copies) = std::thread::scope(|scope| {
        let copies = scope.spawn(|| count_copies(&services, &is_over));
        let result = run_fault(site, fault, &mut cells, &mut violations);
        is_over.store(true, Ordering::Relaxed);
        (result, copies.join().expect("the thread does not panic"))
    });
    violations.extend(copies);
    cells.resize(services.len(), "-".to_owned());
    for (cell, service) in cells.iter_mut().zip(services) {
        cell.extend(violations.keys().filter(|it| it.0 == service.name).map(|(_, law)| format!(" **({law})**")));
    }
    let described = violations.iter().map(|((service, law), why)| format!("({law}) {service}: {why}"));
    (cells, described.chain(result.err()).collect())
}

fn run_fault(
    site: &mut Site,
    fault: &Fault,
    cells: &mut Vec<String>,
    violations: &mut Violations,
) -> Result<(), String> {
    let (limit, began) = (LIMITS[usize::from(fault.hangs)], Instant::now());
    let (fencings, promises) = (count_fencings(site)?, (fault.prepare)(site)?);
    (fault.strike)(site)?;
    let critical = observe(site, fault, limit, violations)?;
    for (service, client) in &site.services {
        let outage = client.outage(began);
        cells.push(match critical.get(service.name).filter(|_| outage > limit) {
            Some(after) if !(fault.has_way_out)(service) => format!("CRITICAL after {:.0}", after.as_secs_f32()),
            _ => format!("{:.1}", outage.as_secs_f32()),
        });
        if outage > limit && (fault.has_way_out)(service) {
            violations.insert((service.name, 'a'), format!("its client was not served for {outage:.0?}"));
        }
    }
    check_promises(site, &promises, violations)?;
    for ((node, before), after) in NODES.into_iter().zip(fencings).zip(count_fencings(site)?) {
        if (after > before) != (fault.is_fenced && node == site.victim) {
            let why = format!("{node} was fenced {} times", after - before);
            violations.extend(site.services.iter().map(|(it, _)| ((it.name, 'd'), why.clone())));
        }
    }
    if !violations.is_empty() {
        return Ok(());
    }
    let repaired = Instant::now();
    (fault.repair)(site)?;
    let is_served = |client: &Client| client.silence() < Duration::from_secs(1);
    while !site.services.iter().all(|it| is_served(&it.1)) && repaired.elapsed() < LIMITS[0] {
        sleep(Duration::from_millis(200));
    }
    for (service, _) in site.services.iter().filter(|(_, it)| it.outage(repaired) >= LIMITS[0]) {
        violations.insert((service.name, 'a'), "its client is not served after the repair".to_owned());
    }
    site.gather()?;
    check_writes(site, violations)
}

/// Watches the status until all clients are served, or the limit has passed. Returns the time after which each outage
/// was critical.
fn observe(
    site: &Site,
    fault: &Fault,
    limit: Duration,
    violations: &mut Violations,
) -> Result<BTreeMap<&'static str, Duration>, String> {
    let (began, mut critical, mut last_named) = (Instant::now(), BTreeMap::new(), BTreeMap::new());
    loop {
        sleep(Duration::from_millis(500));
        let status = site.status()?;
        for (service, client) in &site.services {
            let problems = status.problems.iter().filter(|it| it.resources.iter().any(|it| service.has(it.as_str())));
            let (worst, silence) = (problems.map(|it| it.severity).max(), client.silence());
            last_named.extend(worst.map(|_| (service.name, Instant::now())));
            let unnamed = last_named.get(service.name).map(Instant::elapsed);
            if worst == Some(Severity::Critical) {
                critical.entry(service.name).or_insert(silence);
            } else if silence > limit {
                violations.insert((service.name, 'b'), format!("no reply for {silence:.0?}, but no critical problem"));
            } else if unnamed.is_some_and(|it| (STEADY_TIME..silence).contains(&it)) {
                violations
                    .insert((service.name, 'b'), format!("its problem has ended during an outage of {silence:.0?}"));
            }
        }
        let since = Instant::now() - STEADY_TIME;
        let is_steady = site.services.iter().all(|(_, it)| it.outage(since) < STEADY_TIME / 2);
        let is_idle =
            status.activity == ClusterActivity::Idle || !site.services.iter().all(|it| (fault.has_way_out)(it.0));
        if began.elapsed() > MIN_OBSERVATION && is_steady && is_idle || began.elapsed() > limit + STEADY_TIME {
            break;
        }
    }
    let health = site.paceline("health").unwrap_or_else(|text| text);
    for (service, _) in site.services.iter().filter(|(_, it)| it.silence() > limit && !health.contains("CRITICAL")) {
        violations.insert((service.name, 'b'), health.clone());
    }
    Ok(critical)
}

fn check_promises(site: &Site, promises: &Promises, violations: &mut Violations) -> Result<(), String> {
    let Summary { resources, .. } = site.status()?;
    for (name, promised) in promises {
        let resource = resources.iter().find(|it| name.split(':').next() == Some(it.name.as_str()));
        let resource = resource.ok_or(format!("a promise for the unknown resource {name}"))?;
        let serving =
            resource.instances.iter().find(|it| it.state.is_up() && (it.promoted || resource.wanted.promoted == 0));
        let actual = serving.map(|it| it.node.to_string());
        let service = site.services.iter().find(|it| it.0.has(name)).filter(|_| actual != *promised);
        violations
            .extend(service.map(|it| ((it.0.name, 'e'), format!("{name} is on {actual:?}, not on {promised:?}"))));
    }
    Ok(())
}

fn check_writes(site: &Site, violations: &mut Violations) -> Result<(), String> {
    for (service, client) in &site.services {
        let acknowledged = client.acknowledged();
        let stored = site.shell(site.victim, &service.fill(service.server.read))?;
        let stored = BTreeSet::from_iter(stored.lines());
        let lost = acknowledged.iter().filter(|it| !stored.contains(it.as_str())).count();
        let writer = site.primaries.as_ref().filter(|_| service.server.protocol == "postgresql");
        let doubled = writer.and_then(|it| it.check(|| Ok(String::new())).err());
        let why = (lost > 0).then(|| format!("{lost} of {} acknowledged writes are lost", acknowledged.len()));
        violations.extend(why.or(doubled).map(|why| ((service.name, 'c'), why)));
    }
    Ok(())
}

/// Returns the number of fencings of each node.
fn count_fencings(site: &Site) -> Result<[usize; 3], String> {
    let history = site.paceline("fencing history")?;
    Ok(NODES.map(|node| history.matches(&format!(" of {node}")).count()))
}

/// Looks at the processes of all hosts from outside, until `is_over`. Returns the services that ran twice.
fn count_copies(services: &[&'static Service], is_over: &AtomicBool) -> Violations {
    let (mut violations, own) = (Violations::new(), format!("paceline-e2e-{}-", std::process::id()));
    let read = |pid: &std::path::Path, file| fs::read_to_string(pid.join(file)).unwrap_or_default().replace('\0', " ");
    while !is_over.load(Ordering::Relaxed) {
        let all =
            fs::read_dir("/proc").into_iter().flatten().flatten().map(|it| (read(&it.path(), "cmdline"), it.path()));
        let servers = Vec::from_iter(
            all.filter(|(words, pid)| words.contains("server.py") && read(pid, "cgroup").contains(&own)),
        );
        for service in services {
            let copies = Vec::from_iter(servers.iter().filter(|(words, _)| words.starts_with(&service.fill("@RUN@ "))));
            // The first may have ended before the search came to the second.
            if copies.iter().filter(|(words, pid)| read(pid, "cmdline") == *words).count() > 1 {
                violations.insert((service.name, 'c'), format!("it ran twice: {copies:?}"));
            }
        }
        sleep(Duration::from_millis(100));
    }
    violations
}
