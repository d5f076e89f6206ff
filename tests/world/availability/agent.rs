//! The services as they really run, their agents, and work by hand.

use super::intent::{CLONE, DB, FS, Intent, SERVICES, UNITS, WEB, unit_of};
use super::law;
use super::step::{Command, Step};
use crate::checks::Violation;
use crate::clock::SECOND;
use crate::services::{
    AgentCall, CallResult, FailureRates, ServiceAction, draw_service_result, needs_proof, with_proof,
};
use crate::trace::note;
use crate::world::World;
use config::{NodeMode, Service};
use crm::node::InvocationKey;
use fastrand::Rng;
use resource_agents::{Exit, Invocation, LeftoverPolicy, Outcome, ServiceTask};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// Identity of a copy of a service.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Place {
    pub(super) service: usize,
    pub(super) host: usize,
    pub(super) port: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct WorkloadCall(ServiceAction, Place, Runner);

/// Work of the daemon around a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Runner {
    Plain,
    /// The daemon kills the known processes of the service first.
    Kills,
    /// The daemon looks at these processes afterwards.
    Proves,
    /// The daemon calls the container engine.
    Engine(resource_agents::ServiceAction),
}

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Instance {
    /// `true` from a start by hand until the cluster manages the instance.
    pub(super) is_by_hand: bool,
    /// Time until which its check fails.
    sick_until: u64,
    /// `true` if it does not reply, so that its check and its stop fail.
    pub(super) hangs: bool,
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
    /// Hosts whose container engine fails.
    pub(super) broken_engines: BTreeSet<usize>,
    /// Units, and the hosts that were fenced because of them. They need a cleanup to run there again.
    pub(super) fenced_for: BTreeSet<(usize, usize)>,
    /// Hosts with the record of a container.
    records: BTreeSet<usize>,
    /// Service whose next stop takes long, and that time.
    pub(super) slow_stop: Option<(usize, u64)>,
    /// Units, and the hosts on which they ran when the maintenance of these began. The operator relies on that.
    pub(super) owned: BTreeSet<(usize, usize)>,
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
        if let Step::Command(Command::Mode(host, mode)) = step {
            let runs = |unit: &usize| UNITS[*unit].members.iter().all(|it| self.runs(*it, host));
            let units = Vec::from_iter((0..CLONE).filter(runs).filter(|_| is_at_rest));
            match mode {
                Some(NodeMode::Maintenance) => self.owned.extend(units.into_iter().map(|unit| (unit, host))),
                _ => self.owned.retain(|it| it.1 != host),
            }
        }
        match step {
            Step::Command(Command::ChangePort(CLONE)) => self.is_roll_out_undisturbed = is_at_rest,
            Step::Command(Command::Cleanup(None)) if is_at_rest => self.fenced_for.clear(),
            Step::Command(Command::Reboot(_)) => self.is_roll_out_undisturbed = false,
            // If this stops the instance that has its turn, the roll-out waits: no other one has the new definition.
            Step::Command(Command::Mode(_, Some(NodeMode::Standby)) | Command::Ban(CLONE, _, true)) if !is_at_rest => {
                self.is_roll_out_undisturbed = false;
            }
            _ => {}
        }
    }

    fn start(&mut self, place: Place, is_by_hand: bool) {
        self.running.entry(place).or_insert(Instance { is_by_hand, ..Instance::default() });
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

    /// Lets the last member of a managed unit hang, if it has commands.
    pub(super) fn hang(&mut self, unit: usize, intent: &Intent) {
        let setup = &intent.units[unit];
        let is_managed = !setup.is_deleted && (0..intent.modes.len()).all(|host| !intent.is_unmanaged(unit, host));
        let copy = self.running.iter_mut().find(|(it, _)| it.service == unit + 1);
        copy.filter(|_| is_managed && !setup.has_agent && !setup.is_container)
            .into_iter()
            .for_each(|it| it.1.hangs = true);
    }

    /// Breaks the engine of a host that runs no container.
    pub(super) fn break_engine(&mut self, host: usize, intent: &Intent) {
        let is_managed = (0..intent.modes.len()).all(|host| !intent.is_unmanaged(unit_of(WEB), host));
        if intent.units[unit_of(WEB)].is_container
            && is_managed
            && !self.runs(WEB, host)
            && !self.records.contains(&host)
        {
            self.broken_engines.insert(host);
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
            let is_alone = unit == CLONE || self.of_unit(unit).all(|(it, _)| it.host == host);
            is_own && self.owned.contains(&(unit, host))
                || (intent.is_in_maintenance || setup.is_unmanaged || is_own) && is_alone
        };
        let hosts = (0..up.len()).filter(|host| up[*host] && !setup.lacking.contains(host) && !setup.is_deleted);
        let hosts = hosts.filter(|host| !(setup.is_container && self.broken_engines.contains(host)));
        let Some(host) = rng.choice(Vec::from_iter(hosts.filter(is_safe))) else { return };
        self.owned.retain(|it| it.0 != unit || it.1 == host);
        for &service in UNITS[unit].members {
            if !self.runs(service, host) {
                self.start(intent.place(service, host), true);
            }
        }
    }

    /// Runs a call with the work of the daemon.
    fn run(&mut self, WorkloadCall(action, place, runner): WorkloadCall, intent: &Intent, now: u64) -> Exit {
        let has_processes = !intent.units[unit_of(place.service)].is_delegated && place.service != FS;
        if runner == Runner::Kills && has_processes {
            self.running.remove(&place);
        }
        let exit = match runner {
            Runner::Engine(task) => return Exit::Reported(self.run_container(task, place, intent, now), String::new()),
            _ => Exit::Code(self.run_agent(action, place, intent, now)),
        };
        match (runner, &exit) {
            (Runner::Proves, Exit::Code(1)) if has_processes && self.running.contains_key(&place) => {
                Exit::Reported(Outcome::Error, "its processes still run".to_owned())
            }
            (Runner::Proves, _) if has_processes => with_proof(exit),
            _ => exit,
        }
    }

    /// Runs an action on a container, which its name identifies.
    fn run_container(
        &mut self,
        action: resource_agents::ServiceAction,
        place: Place,
        intent: &Intent,
        now: u64,
    ) -> Outcome {
        use resource_agents::ServiceAction::{Check, Start, Stop};
        let is_here = |it: &Place| (it.service, it.host) == (place.service, place.host);
        let copy = self.running.iter().find(|(it, _)| is_here(it)).map(|(_, it)| *it);
        match (action, copy) {
            _ if self.broken_engines.contains(&place.host) => action.without_engine(self.records.contains(&place.host)),
            (Stop, _) => {
                self.running.retain(|it, _| !is_here(it));
                self.records.remove(&place.host);
                Outcome::Ok
            }
            _ if intent.units[unit_of(WEB)].lacking.contains(&place.host) => Outcome::NotInstalled,
            (Check, None) => Outcome::NotRunning,
            (Check, Some(it)) if it.sick_until > now => Outcome::Error,
            (_, Some(_)) => Outcome::Ok,
            (Start, None) => {
                self.records.insert(place.host);
                Outcome::from_code(self.run_agent(ServiceAction::Start, place, intent, now))
            }
        }
    }

    /// Runs an agent, and returns its exit code.
    fn run_agent(&mut self, action: ServiceAction, place: Place, intent: &Intent, now: u64) -> i32 {
        let Place { service, host, .. } = place;
        let setup = &intent.units[unit_of(service)];
        let [stopped, unhealthy, missing] = if setup.has_agent && service != FS { [7, 1, 5] } else { [1, 75, 127] };
        let is_unmounted = service == DB && !self.runs(FS, host);
        match (action, self.running.get(&place)) {
            _ if service != FS && setup.lacking.contains(&host) || is_unmounted && intent.is_program_on_fs => {
                return missing;
            }
            (ServiceAction::Stop | ServiceAction::Check, Some(it)) if it.hangs => return 1,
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
    let runner = match invocation.lasting {
        LeftoverPolicy::Forced(_) => Runner::Kills,
        _ if needs_proof(invocation) => Runner::Proves,
        _ => Runner::Plain,
    };
    Some(WorkloadCall(action, Place { service: SERVICES.iter().position(|it| *it == name)?, host, port }, runner))
}

impl World {
    /// Begins a call, if it concerns the workload. It takes effect at its end.
    pub(crate) fn begin_workload_call(
        &mut self,
        host: usize,
        invocation: &Invocation,
    ) -> Option<(WorkloadCall, CallResult)> {
        let call = read_call(host, invocation)?;
        Some((call, self.draw_workload_result(call, invocation.timeout + invocation.extra_time)?))
    }

    /// Begins a task for the container.
    pub(crate) fn start_workload_task(&mut self, host: usize, key: InvocationKey, task: &ServiceTask) {
        let Service::Container(container) = &task.service else { unreachable!("the file has no other service") };
        let action = match task.action {
            resource_agents::ServiceAction::Start => ServiceAction::Start,
            resource_agents::ServiceAction::Stop => ServiceAction::Stop,
            resource_agents::ServiceAction::Check => ServiceAction::Check,
        };
        let port = container.env["web_port"].parse().expect("the file has a number");
        let call = WorkloadCall(action, Place { service: WEB, host, port }, Runner::Engine(task.action));
        if let Some(result) = self.draw_workload_result(call, task.timeout + task.extra_time) {
            self.schedule_invocation(host, key, AgentCall::Workload(call), result);
        }
    }

    fn draw_workload_result(
        &mut self,
        WorkloadCall(action, place, _): WorkloadCall,
        limit: Duration,
    ) -> Option<CallResult> {
        let work = self.workload.as_mut()?;
        let result = draw_service_result(&mut work.rng, action, FailureRates::default(), limit);
        let is_stopped = action == ServiceAction::Stop && work.services.running.contains_key(&place);
        let slow = work.services.slow_stop.take_if(|it| is_stopped && it.0 == place.service).map(|it| it.1);
        if slow.is_some_and(|it| Duration::from_micros(it) > limit) {
            let text = format!("{} needs longer than {limit:?} for a planned stop", SERVICES[place.service]);
            self.record_violation(Err(Violation::new("a_planned_stop_gets_its_time", text)));
        }
        Some(CallResult { acts: None, ends: slow.unwrap_or(result.ends), ..result })
    }

    /// Ends a call, and returns its exit status.
    pub(crate) fn finish_workload_call(&mut self, call: WorkloadCall) -> Exit {
        let Some(work) = &mut self.workload else { return Exit::Cancelled };
        let exit = work.services.run(call, &work.intent, self.clock.now());
        let (WorkloadCall(action, place, runner), verdict) = (call, law::no_service_runs_twice(&work.services));
        let survives = runner == Runner::Kills && work.services.running.get(&place).is_some_and(|it| it.hangs);
        if let Some(daemon) = self.machines[place.host].daemon.as_ref().filter(|_| survives) {
            work.services.fenced_for.insert((unit_of(place.service), place.host));
            self.checks.failed_stops.call_for_fencing(daemon.run_id);
        }
        self.started += u64::from(action == ServiceAction::Start && exit == Exit::Code(0));
        note!(self, Some(place.host), "CALL {action:?} {} on port {}: {exit}", SERVICES[place.service], place.port);
        self.record_violation(verdict);
        exit
    }

    /// Ends the services of a host that has lost its power.
    pub(crate) fn lose_workload(&mut self, host: usize) {
        let Some(work) = &mut self.workload else { return };
        work.services.running.retain(|it, _| it.host != host);
        work.services.records.remove(&host);
    }
}
