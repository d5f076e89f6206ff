//! Definitions of the services that may run on a remote node. An agent finds a service only with the definition that
//! started it. The members keep this in memory, and lose it if all of them restart, or continue from an older state.

use cib::{Definition, RemoteReport};
use config::{OperationName, ResourceId};
use membership::Term;
use resource_agents::{ActionReport, LastSeen, Operation, OrderId, Outcome};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Definitions by the names of their services.
pub type ServiceDefinitions = BTreeMap<ResourceId, RunningService>;

/// Service that may run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunningService {
    #[serde(flatten)]
    started: Definition,
    #[serde(default, skip_serializing_if = "LastSeen::is_stopped")]
    last_seen: LastSeen,
}

/// Services that may run on this host.
#[derive(Debug, Default)]
pub(super) struct RemoteServices {
    running: ServiceDefinitions,
    /// Definitions of the probes that have no result yet.
    probes: BTreeMap<OrderId, Definition>,
    /// Services that a monitor of the role `stopped` would find.
    searches: ServiceDefinitions,
    /// Last probe of each service that had another definition, and has found nothing.
    missed: BTreeMap<ResourceId, Definition>,
    /// `true` if `running` has changed since [`RemoteServices::take_changed`].
    has_changed: bool,
}

impl RemoteServices {
    /// Continues with what the previous daemon on this host knew.
    pub(super) fn new(running: ServiceDefinitions) -> RemoteServices {
        RemoteServices { running, ..RemoteServices::default() }
    }

    /// Records an order before it runs. Adds to a stop what the members may have lost.
    pub(super) fn record_order(&mut self, order: OrderId, operation: &mut Operation) {
        if operation.name.brings_up() || operation.name == OperationName::Reload {
            self.record_start(operation);
        } else if operation.is_probe() {
            self.probes.insert(order, Definition::of(operation));
        }
        if operation.interval.is_some() && operation.expect == Outcome::NotRunning {
            let service = RunningService { started: Definition::of(operation), last_seen: LastSeen::Running };
            self.searches.insert(operation.resource.clone(), service);
        } else if operation.name.ends_monitors() {
            self.searches.remove(&operation.resource);
        }
        self.update(&operation.resource, |it| it.record_order(operation));
        if operation.name == OperationName::Stop {
            operation.last_seen.raise(self.last_seen(&operation.resource));
        }
    }

    /// Records that a service may run with the definition of this operation.
    pub(super) fn record_start(&mut self, operation: &Operation) {
        self.set(&operation.resource, Definition::of(operation));
        self.update(&operation.resource, |it| it.raise(LastSeen::Starting));
    }

    /// Records a result. For a probe, returns the definition with which the service was started, if that is another.
    pub(super) fn record_result(&mut self, report: &mut ActionReport) -> Option<Definition> {
        let started = self.compare_definitions(report);
        let id = &report.resource;
        let is_found = report.interval.is_some() && report.outcome.is_running() && !self.running.contains_key(id);
        if let Some(service) = self.searches.get(id).filter(|_| is_found) {
            self.running.insert(id.clone(), service.clone());
            self.has_changed = true;
        }
        if started.is_none() || report.outcome.is_running() {
            self.update(&id.clone(), |it| it.record_result(report));
        }
        started
    }

    fn update(&mut self, service: &ResourceId, change: impl FnOnce(&mut LastSeen)) {
        if let Some(service) = self.running.get_mut(service) {
            let before = service.last_seen;
            change(&mut service.last_seen);
            self.has_changed |= service.last_seen != before;
        }
    }

    fn last_seen(&self, service: &ResourceId) -> LastSeen {
        self.running.get(service).map(|it| it.last_seen).unwrap_or_default()
    }

    fn compare_definitions(&mut self, report: &ActionReport) -> Option<Definition> {
        if report.name == OperationName::Stop && matches!(report.outcome, Outcome::Ok | Outcome::NotRunning) {
            self.remove(&report.resource);
        }
        let probed = self.probes.remove(&report.order?)?;
        if report.outcome == Outcome::NotRunning || report.outcome.is_agent_error() {
            let started = self.running.get(&report.resource)?.started.clone();
            // The members add the present parameters of the operation, so their second probe may differ in these.
            let is_second = self.missed.get(&report.resource).is_some_and(|first| *first != probed);
            if started != probed && !(is_second && started.agent == probed.agent) {
                self.missed.insert(report.resource.clone(), probed);
                return Some(started);
            }
            if report.strict_outcome() == Outcome::NotRunning && !self.last_seen(&report.resource).needs_stop() {
                self.remove(&report.resource);
            }
        }
        if report.outcome.is_running() {
            let started = self.running.get(&report.resource).map(|it| it.started.clone()).filter(|it| *it != probed);
            self.set(&report.resource, probed);
            return started;
        }
        None
    }

    /// Returns the reports that list all services that may run.
    pub(super) fn inventory(&self, term: Term) -> impl Iterator<Item = RemoteReport> {
        let services =
            self.running.iter().map(|(id, it)| RemoteReport::Service(id.clone(), Some(Box::new(it.started.clone()))));
        services.chain([RemoteReport::Listed(term)])
    }

    /// Returns the definitions for the next daemon, if they have changed.
    pub(super) fn take_changed(&mut self) -> Option<ServiceDefinitions> {
        std::mem::take(&mut self.has_changed).then(|| self.running.clone())
    }

    fn set(&mut self, service: &ResourceId, started: Definition) {
        self.missed.remove(service);
        let running = RunningService { started, last_seen: self.last_seen(service) };
        self.has_changed |= self.running.insert(service.clone(), running.clone()) != Some(running);
    }

    fn remove(&mut self, service: &ResourceId) {
        self.missed.remove(service);
        self.has_changed |= self.running.remove(service).is_some();
    }
}
