//! The services as they really run, their agents, and work by hand.

use super::intent::{CLONE, DB, FS, Intent, SERVICES, UNITS, unit_of};
use super::law;
use super::step::{Command, Step};
use crate::clock::SECOND;
use crate::services::{CallResult, FailureRates, ServiceAction, draw_service_result};
use crate::trace::note;
use crate::world::World;
use config::NodeMode;
use fastrand::Rng;
use resource_agents::{Exit, Invocation};
use std::collections::{BTreeMap, BTreeSet};

/// Identity of a copy of a service.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Place {
    pub(super) service: usize,
    pub(super) host: usize,
    pub(super) port: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct WorkloadCall(ServiceAction, Place);

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Instance {
    /// `true` from a start by hand until the cluster manages the instance.
    pub(super) is_by_hand: bool,
    /// Time until which its check fails.
    sick_until: u64,
}

#[derive(Debug, Default)]
pub(super) struct Services {
    pub(super) running: BTreeMap<Place, Instance>,
    /// Units and hosts on which they ran since the cluster last was at rest and managed them there.
    pub(super) recent: BTreeSet<(usize, usize)>,
    /// `true` if the clone was changed in a cluster at rest, and no fault has followed. A fault may pause a roll-out.
    pub(super) is_roll_out_undisturbed: bool,
    /// Services and the hosts on which they fail: at their start, or with `false` just after it.
    pub(super) broken: BTreeMap<(usize, usize), bool>,
}

impl Intent {
    /// Returns the copy that the present definition of a service starts on a host.
    pub(super) fn place(&self, service: usize, host: usize) -> Place {
        Place { service, host, port: if service == FS { 0 } else { self.units[unit_of(service)].port } }
    }
}

impl Services {
    pub(super) fn of_unit(&self, unit: usize) -> impl Iterator<Item = (&Place, &Instance)> {
        self.running.iter().filter(move |(place, _)| unit_of(place.service) == unit)
    }

    pub(super) fn runs(&self, service: usize, host: usize) -> bool {
        self.running.keys().any(|it| (it.service, it.host) == (service, host))
    }

    /// Returns `true` if a copy runs that the present definition does not find.
    pub(super) fn is_outdated(&self, unit: usize, intent: &Intent) -> bool {
        self.of_unit(unit).any(|(it, _)| *it != intent.place(it.service, it.host))
    }

    /// Records that the cluster is at rest, and so knows all that it manages.
    pub(super) fn rest(&mut self, intent: &Intent) {
        let is_unknown = |unit, host| intent.is_unmanaged(unit, host) || intent.units[unit].is_deleted;
        self.recent.retain(|&(unit, host)| is_unknown(unit, host));
        for (place, it) in &mut self.running {
            it.is_by_hand &= is_unknown(unit_of(place.service), place.host);
            self.recent.insert((unit_of(place.service), place.host));
        }
    }

    pub(super) fn begin_command(&mut self, step: Step, is_at_rest: bool) {
        match step {
            Step::Command(Command::ChangePort(CLONE)) => self.is_roll_out_undisturbed = is_at_rest,
            Step::Command(Command::Reboot(_)) => self.is_roll_out_undisturbed = false,
            // If this stops the instance that has its turn, the roll-out waits: no other one has the new definition.
            Step::Command(Command::Mode(_, Some(NodeMode::Standby)) | Command::Ban(CLONE, _, true)) if !is_at_rest => {
                self.is_roll_out_undisturbed = false;
            }
            _ => {}
        }
    }

    fn start(&mut self, place: Place, is_by_hand: bool) {
        self.running.entry(place).or_insert(Instance { is_by_hand, sick_until: 0 });
        self.recent.insert((unit_of(place.service), place.host));
    }

    /// Ends one copy of these services.
    pub(super) fn end(&mut self, services: &[usize], rng: &mut Rng) {
        let places = Vec::from_iter(self.running.keys().copied().filter(|it| services.contains(&it.service)));
        rng.choice(places).map(|it| self.running.remove(&it));
    }

    /// Ends the last member of a unit, and lets it fail on all hosts.
    pub(super) fn break_unit(&mut self, unit: usize, hosts: usize, fails_to_start: bool) {
        let service = UNITS[unit].members[UNITS[unit].members.len() - 1];
        self.running.retain(|it, _| it.service != service);
        self.broken.extend((0..hosts).map(|host| ((service, host), fails_to_start)));
    }

    pub(super) fn hiccup(&mut self, unit: usize, intent: &Intent, now: u64) {
        let copy = self.running.iter_mut().find(|(it, _)| it.service == unit + 1);
        if let Some((_, it)) = copy.filter(|_| intent.units[unit].tolerates_failures) {
            it.sick_until = now + 5 * SECOND;
        }
    }

    /// Stops a unit where it is unmanaged. A file system may stay mounted.
    pub(super) fn stop_by_hand(&mut self, unit: usize, intent: &Intent, rng: &mut Rng) {
        let members = UNITS[unit].members;
        let members = &members[rng.usize(..members.len())..];
        self.running.retain(|it, _| !(members.contains(&it.service) && intent.is_unmanaged(unit, it.host)));
    }

    /// Starts what is stopped of a unit, on a host where neither the cluster nor the operator starts a second copy.
    pub(super) fn start_by_hand(&mut self, unit: usize, intent: &Intent, up: &[bool], rng: &mut Rng) {
        let setup = &intent.units[unit];
        let is_safe = |&host: &usize| {
            let is_own = intent.modes[host] == Some(NodeMode::Maintenance) && self.recent.contains(&(unit, host));
            (intent.is_in_maintenance || setup.is_unmanaged || is_own)
                && (unit == CLONE || self.of_unit(unit).all(|(it, _)| it.host == host))
        };
        let hosts = (0..up.len()).filter(|host| up[*host] && !setup.lacking.contains(host) && !setup.is_deleted);
        let Some(host) = rng.choice(Vec::from_iter(hosts.filter(is_safe))) else { return };
        for &service in UNITS[unit].members {
            if !self.runs(service, host) {
                self.start(intent.place(service, host), true);
            }
        }
    }

    /// Runs a call, and returns its exit code.
    fn run(&mut self, WorkloadCall(action, place): WorkloadCall, intent: &Intent, now: u64) -> i32 {
        let Place { service, host, .. } = place;
        let setup = &intent.units[unit_of(service)];
        let [stopped, unhealthy, missing] = if setup.has_agent && service != FS { [7, 1, 5] } else { [1, 75, 127] };
        let is_unmounted = service == DB && !self.runs(FS, host);
        match (action, self.running.get(&place)) {
            _ if service != FS && setup.lacking.contains(&host) || is_unmounted && intent.is_program_on_fs => {
                return missing;
            }
            (ServiceAction::Start, _) if is_unmounted => return 1,
            (ServiceAction::Start, _) if let Some(&fails) = self.broken.get(&(service, host)) => return fails.into(),
            (ServiceAction::Stop, _) if service == FS && self.runs(DB, host) => return 1,
            (ServiceAction::Start, _) => self.start(place, false),
            (ServiceAction::Stop, _) => _ = self.running.remove(&place),
            (ServiceAction::Check, None) => return stopped,
            (ServiceAction::Check, Some(it)) if it.sick_until > now => return unhealthy,
            (ServiceAction::Check, Some(_)) => {}
        }
        0
    }
}

fn read_call(host: usize, invocation: &Invocation) -> Option<WorkloadCall> {
    let env = &invocation.env;
    let action = match env.get("PACELINE_ACTION").or(invocation.args.last())?.as_str() {
        "start" => ServiceAction::Start,
        "stop" => ServiceAction::Stop,
        "check" | "monitor" => ServiceAction::Check,
        _ => return None,
    };
    let name = env.get("OCF_RESOURCE_INSTANCE").or(env.get("PACELINE_RESOURCE"))?.split(':').next()?;
    let port = env.iter().find(|(name, _)| name.ends_with("_port")).and_then(|(_, it)| it.parse().ok()).unwrap_or(0);
    Some(WorkloadCall(action, Place { service: SERVICES.iter().position(|it| *it == name)?, host, port }))
}

impl World {
    /// Begins a call, if it concerns the workload. It takes effect at its end.
    pub(crate) fn begin_workload_call(
        &mut self,
        host: usize,
        invocation: &Invocation,
    ) -> Option<(WorkloadCall, CallResult)> {
        let (work, call) = (self.workload.as_mut()?, read_call(host, invocation)?);
        let result = draw_service_result(&mut work.rng, call.0, FailureRates::default(), invocation.timeout);
        Some((call, CallResult { acts: None, ..result }))
    }

    /// Ends a call, and returns its exit status.
    pub(crate) fn finish_workload_call(&mut self, call: WorkloadCall) -> Exit {
        let Some(work) = &mut self.workload else { return Exit::Cancelled };
        let code = work.services.run(call, &work.intent, self.clock.now());
        let (WorkloadCall(action, place), verdict) = (call, law::no_service_runs_twice(&work.services));
        self.started += u64::from(action == ServiceAction::Start && code == 0);
        note!(self, Some(place.host), "CALL {action:?} {} on port {}: {code}", SERVICES[place.service], place.port);
        self.record_violation(verdict);
        Exit::Code(code)
    }

    /// Ends the services of a host that has lost its power.
    pub(crate) fn lose_workload(&mut self, host: usize) {
        self.workload.iter_mut().for_each(|work| work.services.running.retain(|it, _| it.host != host));
    }
}
