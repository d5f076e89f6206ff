//! Invariants of the cluster, each checked by one function. Where possible, the functions use the real state of
//! services, power and disks and the messages between `Ring` and `Node`, not the contents of a CIB.

mod delivery;
mod fingerprint;
mod histories;
mod needless_fencing;
mod quorate_partitions;

pub(crate) use delivery::{Deliveries, ViewId};
pub(crate) use histories::Histories;
pub(crate) use needless_fencing::{FailedStops, StopTarget};
pub(crate) use quorate_partitions::QuoratePartitions;

use crate::cluster::{MACHINES, RESOURCE_COUNT, RESOURCES};
use crate::jobs::JobRuns;
use cib::Cib;
use fingerprint::fingerprint;
use membership::View;
use std::collections::BTreeMap;
use std::fmt;

/// A violated invariant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// Name of the check: usually its function, else for example `settles_in_time`, `panic` or `world`.
    pub check: &'static str,
    /// Details, with the names of the nodes.
    pub text: String,
}

impl Violation {
    pub(crate) fn new(check: &'static str, text: String) -> Violation {
        Violation { check, text }
    }
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.check, self.text)
    }
}

/// Result of a check.
pub(crate) type Verdict = Result<(), Violation>;

/// State that the checks need.
#[derive(Debug)]
pub(crate) struct Checks {
    machines: usize,
    /// `true` if votes change in this world. Then the number of nodes does not determine quorum, and only
    /// [`QuoratePartitions`] checks it.
    counting: bool,
    /// State for the check that there is only one quorate partition.
    pub(crate) sides: QuoratePartitions,
    /// Delivered messages, views and ring numbers of all nodes.
    pub(crate) deliveries: Deliveries,
    /// Histories of the CIB's durable part.
    pub(crate) histories: Histories,
    /// Failed stops, for the check that no node is fenced needlessly.
    pub(crate) failed_stops: FailedStops,
    /// `held[resource][machine]`: set if the service may run there, according to agents and fence devices.
    held: [[bool; MACHINES.len()]; RESOURCE_COUNT],
    /// Set if the store's instance on this node may be promoted, according to its agent and fence devices.
    leading: [bool; MACHINES.len()],
    /// Set if this node may run the guest, according to agents and fence devices.
    hosting: [bool; MACHINES.len()],
    /// Virtual time since which a service is up, according to its agent; `None` after the start of a stop.
    up: [[Option<u64>; MACHINES.len()]; RESOURCE_COUNT],
    /// Fingerprint of the CIB after each message, and the first node that had it.
    cibs: BTreeMap<(ViewId, u64), (u64, usize)>,
    dcs: BTreeMap<ViewId, (String, usize)>,
    pub(crate) jobs: JobRuns,
}

impl Checks {
    pub(crate) fn new(machines: usize, counting: bool) -> Checks {
        Checks {
            machines,
            counting,
            sides: QuoratePartitions::new(machines),
            deliveries: Deliveries::new(machines),
            histories: Histories::default(),
            failed_stops: FailedStops::default(),
            held: Default::default(),
            leading: Default::default(),
            hosting: Default::default(),
            up: Default::default(),
            cibs: BTreeMap::new(),
            dcs: BTreeMap::new(),
            jobs: JobRuns::default(),
        }
    }

    /// Records that an agent begins to start a service.
    pub(crate) fn record_start(&mut self, resource: usize, machine: usize) {
        self.held[resource][machine] = true;
    }

    /// Records that a service does not run, according to its agent.
    pub(crate) fn record_stopped(&mut self, resource: usize, machine: usize) {
        self.held[resource][machine] = false;
    }

    /// Records that a fence device or an operator confirmed a node as off.
    pub(crate) fn record_off(&mut self, machine: usize) {
        for resource in &mut self.held {
            resource[machine] = false;
        }
        self.record_unpromoted(machine);
        self.record_no_guest(machine);
        for resource in &mut self.up {
            resource[machine] = None;
        }
    }

    /// Records that the guest may run on this node from now on.
    pub(crate) fn record_guest(&mut self, machine: usize) {
        self.hosting[machine] = true;
    }

    /// Records that the guest does not run on this node, according to its agent.
    pub(crate) fn record_no_guest(&mut self, machine: usize) {
        self.hosting[machine] = false;
    }

    /// Checks that the guest is known to be stopped on all other nodes before this node starts it.
    pub(crate) fn no_second_guest(&self, machine: usize) -> Verdict {
        let other = self.hosting.iter().enumerate().find(|(other, hosts)| **hosts && *other != machine);
        other.map_or(Ok(()), |(other, _)| {
            let (here, there) = (MACHINES[machine], MACHINES[other]);
            let text = format!("the guest is started on {here}, but may still run on {there}");
            Err(Violation::new("no_second_guest", text))
        })
    }

    /// Records that a service is up since this time, according to its agent.
    pub(crate) fn record_up(&mut self, resource: usize, machine: usize, since: u64) {
        self.up[resource][machine].get_or_insert(since);
    }

    /// Records that an agent begins to stop a service.
    pub(crate) fn record_stopping(&mut self, resource: usize, machine: usize) {
        self.up[resource][machine] = None;
    }

    /// Checks the dependencies of a service before its start. The site needs the address on the same node, and mail
    /// needs the database on any node. The needed service must be up, and no stop of it may have begun.
    pub(crate) fn no_start_before_dependencies(&self, resource: usize, machine: usize, now: u64) -> Verdict {
        let number = |name: &str| RESOURCES.iter().position(|it| *it == name);
        let up = |name: &str, at: usize| number(name).and_then(|it| self.up[it][at]).is_some_and(|since| since <= now);
        let missing = match RESOURCES[resource] {
            "site" if !up("address", machine) => "the address",
            "mail" if !(0..self.machines).any(|at| up("db", at)) => "the database",
            _ => return Ok(()),
        };
        let text = format!("{} is started on {} before {missing} is up", RESOURCES[resource], MACHINES[machine]);
        Err(Violation::new("no_start_before_dependencies", text))
    }

    /// Records that an agent begins to promote the store's instance.
    pub(crate) fn record_promotion(&mut self, machine: usize) {
        self.leading[machine] = true;
    }

    /// Records that the store's instance is not promoted, according to its agent.
    pub(crate) fn record_unpromoted(&mut self, machine: usize) {
        self.leading[machine] = false;
    }

    /// Checks that all other instances of the store are known to be unpromoted before this node promotes its own.
    pub(crate) fn no_second_promotion(&self, machine: usize) -> Verdict {
        let other = self.leading.iter().enumerate().find(|(other, leads)| **leads && *other != machine);
        other.map_or(Ok(()), |(other, _)| {
            let (here, there) = (MACHINES[machine], MACHINES[other]);
            let text = format!("the store is promoted on {here}, but may still be promoted on {there}");
            Err(Violation::new("no_second_promotion", text))
        })
    }

    /// Checks that a service is known to be stopped on all other nodes before this node starts it. Either an agent
    /// reported it as stopped, or the node was confirmed as off. It is not enough that the service is down by chance.
    pub(crate) fn no_start_before_confirmed_fencing(&self, resource: usize, machine: usize) -> Verdict {
        let held = self.held[resource].iter().enumerate().find(|(other, held)| **held && *other != machine);
        match held {
            None => Ok(()),
            Some((other, _)) => Err(Violation::new(
                "no_start_before_confirmed_fencing",
                format!(
                    "{} is started on {}, but may still run on {}",
                    RESOURCES[resource], MACHINES[machine], MACHINES[other]
                ),
            )),
        }
    }

    /// Checks that all members have the same status and configuration version after the same message. Only views that
    /// were quorate when they were synchronised are compared.
    pub(crate) fn same_cib(&mut self, machine: usize, view: ViewId, seq: u64, cib: &Cib) -> Verdict {
        let ring = &view.ring;
        if cib.durable.generation.term.view != ring.number {
            return Ok(());
        }
        let mine = fingerprint(&(&cib.status, cib.durable.generation));
        let (first, by) = *self.cibs.entry((view.clone(), seq)).or_insert((mine, machine));
        if first == mine {
            return Ok(());
        }
        Err(Violation::new(
            "same_cib",
            format!(
                "after message {seq} of view {ring} {} and {} hold different CIBs",
                MACHINES[by], MACHINES[machine]
            ),
        ))
    }

    /// Checks that all members of a view report the same DC.
    pub(crate) fn one_dc_per_view(&mut self, machine: usize, view: ViewId, dc: &str) -> Verdict {
        let ring = view.ring.clone();
        let (first, by) = self.dcs.entry(view).or_insert_with(|| (dc.to_owned(), machine));
        if first == dc {
            return Ok(());
        }
        Err(Violation::new(
            "one_dc_per_view",
            format!("in view {ring} the DC is {first} for {} and {dc} for {}", MACHINES[*by], MACHINES[machine]),
        ))
    }

    /// Returns `true` if the view contains more than half of all nodes. With two nodes or changing votes, one member is
    /// enough, because other checks cover these cases.
    pub(crate) fn is_quorate(&self, view: Option<&View>) -> bool {
        let members = view.map_or(0, |view| view.members.len());
        if self.counting || self.machines == 2 { members >= 1 } else { members * 2 > self.machines }
    }

    /// Checks that a node without quorum starts no service.
    pub(crate) fn minority_changes_nothing(&self, resource: usize, machine: usize, view: Option<&View>) -> Verdict {
        if self.is_quorate(view) {
            return Ok(());
        }
        Err(Violation::new(
            "minority_changes_nothing",
            format!("{} starts {} in a view without quorum: {view:?}", MACHINES[machine], RESOURCES[resource]),
        ))
    }
}

/// Checks that no service runs on two nodes. `running` contains the services of each node; without power there are
/// none.
pub(crate) fn one_active_instance<'a>(running: impl Iterator<Item = &'a [bool; RESOURCE_COUNT]>) -> Verdict {
    let mut on: [Option<usize>; RESOURCE_COUNT] = [None; RESOURCE_COUNT];
    for (machine, services) in running.enumerate() {
        for (resource, running) in services.iter().enumerate() {
            if !running {
                continue;
            }
            if let Some(other) = on[resource].replace(machine) {
                return Err(Violation::new(
                    "one_active_instance",
                    format!("{} runs on {} and on {}", RESOURCES[resource], MACHINES[other], MACHINES[machine]),
                ));
            }
        }
    }
    Ok(())
}

/// Checks that a plan of the touched components has the actions of a plan of the whole cluster.
pub(crate) fn partial_plans_are_complete(node: &crm::node::Node, now: crm::shell::Moment) -> Verdict {
    let text = || format!("a partial plan of {} differs from a plan of the whole cluster", node.name());
    if node.plans_like_the_whole(now) { Ok(()) } else { Err(Violation::new("partial_plans_are_complete", text())) }
}

/// Checks that the results which a node updates or reuses equal those of a new calculation.
pub(crate) fn caches_are_current(node: &crm::node::Node, now: crm::shell::Moment) -> Verdict {
    let Some(cache) = node.find_outdated_cache(now) else { return Ok(()) };
    Err(Violation::new("caches_are_current", format!("{} has a wrong cache: {cache}", node.name())))
}
