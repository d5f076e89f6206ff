//! Looks for second copies, for unmanaged services that an operator has started or stopped, and for services that this
//! node has become able or unable to run.
//!
//! The search repeats the last probe of one service after the other, at a rate that has a fixed limit. It decides
//! nothing, and an error counts for nothing: it only requests a probe, which the cluster then orders.

use super::queue::Queue;
use super::{Executor, InvocationPurpose, Output};
use crate::LastSeen;
use crate::call;
use crate::operation::{ActionReport, Operation};
use crate::outcome::Outcome;
use config::{AgentRef, OperationName, ResourceId, Service};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

/// Time in which the search checks all services, unless there are too many for [`MIN_GAP`].
const ROUND_TIME: Duration = Duration::from_secs(45);

/// Minimum time between two checks of the search.
const MIN_GAP: Duration = Duration::from_millis(400);

/// Services for which nodes search, without the numbers of instances.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SearchedServices {
    /// All services of the cluster file.
    pub all: BTreeSet<ResourceId>,
    /// Services that may be unmanaged.
    pub unmanaged: BTreeSet<ResourceId>,
    /// Services whose probe has changed since the last list.
    pub redefined: BTreeSet<ResourceId>,
}

/// State of the search.
#[derive(Debug, Default)]
pub(super) struct Search {
    services: SearchedServices,
    /// Last probe of each service; `None` if its definition has changed since, so that the search must request one.
    probes: BTreeMap<ResourceId, Option<Operation>>,
    /// Last outcome of each service that shows whether it can run here, or runs.
    outcomes: BTreeMap<ResourceId, Outcome>,
    /// Services whose last result had no link.
    without_link: BTreeSet<ResourceId>,
    /// Services that are checked before all others, because the host has changed.
    hastened: BTreeSet<ResourceId>,
    /// Services that this round has not checked yet, and the time between two of them.
    round: (Vec<ResourceId>, Duration),
    /// Time of the next check; `None` if there is nothing to search for.
    due: Option<Instant>,
}

impl Search {
    pub(super) fn set_services(&mut self, now: Instant, services: SearchedServices) {
        // A probe can precede the first list that has its service.
        let is_kept =
            |id: &ResourceId| services.all.contains(id.base_name()) || !self.services.all.contains(id.base_name());
        self.probes.retain(|id, _| is_kept(id) && !services.redefined.contains(id.base_name()));
        self.probes.extend(services.redefined.iter().map(|id| (id.clone(), None)));
        self.outcomes.retain(|id, _| is_kept(id));
        self.due = (!services.all.is_empty()).then(|| self.due.unwrap_or(now + ROUND_TIME / 2));
        self.services = services;
    }

    /// Records a result that the cluster gets.
    pub(super) fn record(&mut self, operation: &Operation, outcome: Outcome, lacks_link: bool) {
        let id = &operation.resource;
        if lacks_link {
            self.without_link.insert(id.clone());
        } else {
            self.without_link.remove(id);
        }
        if operation.is_probe() {
            let probe = Operation { expect: Outcome::NotRunning, last_seen: LastSeen::Stopped, ..operation.clone() };
            self.probes.insert(id.clone(), Some(probe));
        }
        match (operation.name, outcome) {
            (OperationName::Notify, _) => None,
            (OperationName::Stop, Outcome::Ok) => self.outcomes.insert(id.clone(), Outcome::NotRunning),
            _ => self.outcomes.insert(id.clone(), outcome),
        };
    }

    pub(super) fn is_active(&self) -> bool {
        self.due.is_some()
    }

    pub(super) fn lacks_link(&self, id: &ResourceId) -> bool {
        self.without_link.contains(id)
    }

    /// Has the services with such a probe checked before all others.
    pub(super) fn hasten(&mut self, is_meant: impl Fn(&Operation) -> bool) {
        self.hastened.extend(self.probes.values().flatten().filter(|it| is_meant(it)).map(|it| it.resource.clone()));
    }

    /// Handles an event of a service. For one with an address, this may be a change of its link.
    pub(super) fn follow_link(&mut self, id: &ResourceId) {
        let probe = self.probes.get(id).and_then(Option::as_ref);
        if probe.is_some_and(|it| matches!(&it.agent, AgentRef::Service(it) if it.address().is_some())) {
            self.hastened.insert(id.clone());
        }
    }

    /// Returns a stopped service that was hastened. One whose queue is busy waits, because its result may be outdated.
    fn take_hastened(&mut self, is_idle: impl Fn(&ResourceId) -> bool) -> Option<ResourceId> {
        self.hastened.retain(|id| {
            self.outcomes.get(id).is_some_and(|it| *it == Outcome::NotRunning || it.is_agent_error())
                && self.services.all.contains(id.base_name())
                && !self.probes.get(id).and_then(Option::as_ref).is_some_and(may_disturb)
        });
        self.hastened.extract_if(.., is_idle).next()
    }

    /// Returns `true` if a service is stopped or unmanaged, and a check can find anything. Only the cluster starts a
    /// program, and a stop removes a container.
    fn is_searched(&self, id: &ResourceId) -> bool {
        let outcome = self.outcomes.get(id).copied().unwrap_or(Outcome::NotRunning);
        let probe = self.probes.get(id).and_then(Option::as_ref);
        match probe.map(|it| &it.agent) {
            _ if !self.services.all.contains(id.base_name()) || probe.is_some_and(may_disturb) => false,
            _ if outcome.is_running() => self.services.unmanaged.contains(id.base_name()),
            _ if outcome != Outcome::NotRunning => outcome.is_agent_error(),
            Some(AgentRef::Service(Service::Program(_))) => false,
            Some(AgentRef::Service(Service::Container(_))) => self.services.unmanaged.contains(id.base_name()),
            _ => true,
        }
    }

    /// Returns the service whose turn it is, and sets the time of the next one.
    fn take_turn(&mut self, now: Instant) -> Option<ResourceId> {
        if self.round.0.is_empty() {
            let all = Vec::from_iter(self.probes.keys().rev().filter(|id| self.is_searched(id)).cloned());
            // An empty round is short, so that the first service does not wait for two rounds.
            let turns = u32::try_from(all.len()).unwrap_or(u32::MAX);
            self.round = (all, (ROUND_TIME / if turns == 0 { 2 } else { turns }).max(MIN_GAP));
        }
        self.due = Some(now + self.round.1);
        self.round.0.pop().filter(|id| self.is_searched(id))
    }
}

/// Returns `true` if a probe may disturb the copy on another node. The agents of MySQL delete a PID file whose process
/// is not on this host, and all hosts may have mounted its directory.
fn may_disturb(probe: &Operation) -> bool {
    let is_mysql = matches!(&probe.agent, AgentRef::Ocf { kind, .. } if kind == "mysql" || kind == "mariadb");
    is_mysql && probe.params.get("pid").is_some_and(|it| !it.starts_with("/run/") && !it.starts_with("/var/run/"))
}

/// Returns the request for a probe.
fn request_probe(id: ResourceId, outcome: Outcome, why: &str) -> Output {
    let report = ActionReport::assumed(id, OperationName::Monitor, None, outcome);
    Output::Report(ActionReport { reason: Some(why.to_owned()), ..report })
}

impl Executor {
    /// Starts the next check of the search if it is due. A service with orders or monitors needs none.
    pub(super) fn continue_search(&mut self, now: Instant, out: &mut Vec<Output>) {
        let Some(due) = self.search_deadline() else { return };
        let is_idle = |id: &ResourceId| self.queues.all().get(id).is_none_or(Queue::is_idle);
        let hastened = self.search.take_hastened(is_idle);
        let purpose = InvocationPurpose::Search { is_hastened: hastened.is_some() };
        let Some(id) = hastened.or_else(|| (due <= now).then(|| self.search.take_turn(now))?.filter(is_idle)) else {
            return;
        };
        match self.search.probes.get(&id).cloned() {
            Some(Some(probe)) => {
                let work =
                    self.check_address(&probe).and_then(|()| call::prepare_operation(&self.options.ocf_root, &probe));
                if let Ok(work) = work {
                    self.start_invocation(now, probe, purpose, work, out);
                }
            }
            Some(None) => {
                self.search.probes.remove(&id);
                out.push(request_probe(id, Outcome::NotRunning, "its definition has changed"));
            }
            None => {}
        }
    }

    /// Returns the time of the next check. The search uses at most one invocation slot, and only a free one.
    pub(super) fn search_deadline(&self) -> Option<Instant> {
        let is_searching = || self.running.values().any(|it| matches!(it.purpose, InvocationPurpose::Search { .. }));
        self.search.due.filter(|_| self.has_free_slot() && !is_searching())
    }

    /// Requests a probe if a check has found its service started or stopped, or the node able to run it again. That it
    /// is unable counts only after a change of the host: an agent may also miss a program during an update.
    pub(super) fn finish_search(
        &self,
        probe: &Operation,
        (outcome, lacks_link): (Outcome, bool),
        is_hastened: bool,
        out: &mut Vec<Output>,
    ) {
        let is_container = matches!(probe.agent, AgentRef::Service(Service::Container(_)));
        let last = self.search.outcomes.get(&probe.resource).copied().unwrap_or(Outcome::NotRunning);
        let why = match outcome {
            Outcome::NotRunning if last.is_running() => "it has ended, but the cluster has not stopped it",
            _ if last.is_running() => return,
            _ if outcome.is_running() || outcome == Outcome::FailedPromoted => {
                "it runs, but the cluster has not started it"
            }
            Outcome::NotRunning if (is_container || is_hastened) && last.is_agent_error() => "the node can run it now",
            Outcome::NotRunning if lacks_link != self.search.lacks_link(&probe.resource) => "its link has changed",
            Outcome::NotInstalled if is_hastened => "the node cannot run it now",
            _ => return,
        };
        out.push(request_probe(probe.resource.clone(), outcome, why));
    }
}
