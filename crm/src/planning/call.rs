//! Builds agent calls from scheduled actions: agent, parameters on the target node, timeout, and the metadata that
//! agents of clones receive about the other instances.

use super::{Situation, notify};
use cib::{Activity, Definition, History};
use config::{NodeId, OnFail, OperationName, ResourceId};
use notify::NotificationData;
use resource_agents::{HealthCheck, LastSeen, Operation, Outcome, StopPolicy, find_pid_file};
use scheduler::facts::{Facts, digest, operation};
use scheduler::graph::Carrier;
use scheduler::index::{NodeIx, ResourceIx};
use scheduler::reason::Reason;
use scheduler::schedule::{ExpectedResult, Schedule, ScheduledAction, ScheduledOperation};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

/// Default timeout of an operation, in milliseconds.
const TIMEOUT_MS: u64 = 20_000;

/// Builds agent calls for one schedule.
pub(super) struct CallBuilder<'c, 'a> {
    situation: &'c Situation<'c>,
    facts: &'c Facts<'a>,
    by_id: BTreeMap<&'c str, ResourceIx>,
    /// Name of each resource in histories, by resource index.
    recorded: Vec<Option<ResourceId>>,
    pub(super) notices: NotificationData,
    /// Instances that the schedule starts or reloads, with their nodes.
    redefined: BTreeSet<(Option<String>, Option<String>)>,
}

impl<'c, 'a> CallBuilder<'c, 'a> {
    pub(super) fn new(situation: &'c Situation<'c>, facts: &'c Facts<'a>, schedule: &Schedule) -> CallBuilder<'c, 'a> {
        let by_id: BTreeMap<&str, ResourceIx> =
            facts.all_resources().map(|resource| (facts[resource].id.as_str(), resource)).collect();
        let notices = NotificationData::collect(facts, &by_id, schedule);
        let name = |it: ResourceIx| ResourceId::try_from(facts[it].base.clone()).ok();
        let recorded = facts.all_resources().map(name).collect();
        let redefining = [OperationName::Start, OperationName::MigrateFrom, OperationName::Reload];
        let redefined = schedule.actions.iter().filter(|it| redefining.iter().any(|name| it.calls_agent(*name)));
        let redefined = redefined.map(|it| (it.resource.clone(), it.node.clone())).collect();
        CallBuilder { situation, facts, by_id, recorded, notices, redefined }
    }

    /// Returns the name under which results of an action are recorded in histories.
    pub(super) fn recorded_resource(&self, action: &ScheduledAction) -> Option<ResourceId> {
        self.recorded_name(action.resource.as_deref()?)
    }

    /// Returns the name of an instance in histories: for anonymous clones that of the primitive, for globally unique
    /// clones with the instance number.
    pub(super) fn recorded_name(&self, name: &str) -> Option<ResourceId> {
        match self.by_id.get(name) {
            Some(resource) => self.recorded[resource.at()].clone(),
            None => ResourceId::try_from(name.to_owned()).ok(),
        }
    }

    /// Returns the agent call for an action, and the fingerprint of its parameters.
    ///
    /// # Errors
    /// A sentence that says why the daemon cannot make the call.
    pub(super) fn build_operation(
        &self,
        action: &ScheduledAction,
        name: OperationName,
        node: &NodeId,
        recorded: ResourceId,
    ) -> Result<(Operation, String), String> {
        let at = action.resource.as_deref().and_then(|id| self.by_id.get(id)).copied();
        let at = at.ok_or_else(|| format!("unknown resource: {recorded}"))?;
        let place = self.facts.node_named(node.as_str()).ok_or_else(|| format!("unknown node: {node}"))?;
        // A surplus instance has the definition of the others.
        let like = self.facts.resource_named(recorded.base_name()).filter(|_| self.facts[at].removed).unwrap_or(at);
        let resource = &self.facts[like];
        let is_gone = resource.removed && resource.parent.is_none();
        let mut params = digest::parameters(self.facts, like, place, name.as_str(), action.interval_ms);
        let history = self.situation.cib.history(node, &recorded);
        let started =
            history.and_then(|it| if is_gone { it.started.as_ref() } else { it.running_definition() }).cloned();
        let mut agent = self.facts.old_definition(like, place).map(|old| &old.agent).or(resource.agent.as_deref());
        if name == OperationName::Monitor
            && action.interval_ms == 0
            && self.probes_new_definition((&recorded, node), history, (at, place))
        {
            let new = operation::parameters_of(self.facts, like, Some(place), None).into_iter();
            params = new.map(|(name, value)| (name.into_owned(), value.into_owned())).collect();
            params.extend(digest::operation_parameters(self.facts, like, place, name.as_str(), 0));
            agent = resource.agent.as_deref();
        }
        let mut fingerprint = digest::compute(&params);
        if let Some(running) = history.and_then(|history| self.running_definition(history, action, name)) {
            self.use_running_parameters(&mut params, running, (at, place), (name, action.interval_ms));
            agent = Some(&running.agent);
            // The scheduler restarts a monitor whose fingerprint differs, and the service for all other operations.
            if action.interval_ms == 0 {
                fingerprint = digest::compute(&params);
            }
        }
        let ends = matches!(name, OperationName::Stop | OperationName::Demote | OperationName::MigrateTo);
        let definition = match started {
            // The file may have changed since the start.
            Some(mut started) if ends => {
                started.params.extend(digest::operation_parameters(self.facts, at, place, name.as_str(), 0));
                started
            }
            Some(started) if is_gone => started,
            None if is_gone => {
                let unknown = "the agent and parameters of its start are not recorded";
                return Err(format!("{recorded} runs on {node}, but {unknown}"));
            }
            Some(_) | None => {
                let agent = agent.ok_or_else(|| format!("{recorded} has no agent"))?;
                params.retain(|name, _| !name.starts_with("CRM_meta_"));
                Definition { agent: agent.clone(), params }
            }
        };
        let interval = (action.interval_ms > 0).then(|| Duration::from_millis(action.interval_ms));
        let expect = Outcome::from_code(action.expected.exit_code());
        let mut operation = Operation {
            resource: recorded,
            agent: definition.agent,
            name,
            interval,
            timeout: Duration::from_millis(action.timeout_ms),
            params: definition.params,
            node: node.clone(),
            expect,
            is_recovery: false,
            tolerated_failures: resource.meta.tolerated_failures,
            extra_run: super::healthy_time::min_healthy_time(self.facts, like)
                .filter(|_| interval.is_some() && expect.is_running()),
            last_seen: LastSeen::Stopped,
            check: None,
            stop_policy: StopPolicy::default(),
            meta: self.notices.agent_metadata(self.facts, at, action),
        };
        let is_managed = self.facts[at].managed && !self.facts[place].maintenance;
        if name == OperationName::Stop || operation.is_probe() && self.situation.cib.has_one_copy_rules() {
            operation.last_seen = history.map(|it| it.last_seen).unwrap_or_default();
        }
        if name == OperationName::Stop && is_managed {
            operation.stop_policy = self.stop_policy(&operation, like, history);
        }
        // An instance that a roll-out has not reached may not pass the check of the new definition.
        let is_old = history.is_some_and(|it| self.running_definition(it, action, name).is_some())
            && cib::roll_out_of(self.situation.cib, &operation.resource)
                .is_some_and(|(_, it)| it.is_outdated(&operation.resource, node));
        operation.check = self.health_check(&operation, like).filter(|_| !is_old);
        if interval.is_some() {
            let named = resource.meta_attributes.pid_file.clone().or_else(|| find_pid_file(&operation.params));
            let path = named.or_else(|| self.situation.cib.status.advice.of(&operation.agent)?.pid_file.clone());
            operation.meta.extend(path.map(|it| (Operation::PID_FILE.to_owned(), it)));
        }
        Ok((operation, fingerprint))
    }

    /// Returns the `check` for an operation after which the service must reply. In a promotable clone, only promoted
    /// instances must. It does not get the long default timeouts of units and agents, for which clients would wait.
    fn health_check(&self, operation: &Operation, at: ResourceIx) -> Option<HealthCheck> {
        let line = self.facts[at].written?.check.clone()?;
        let is_promotable = self.facts.clone_of(at).is_some_and(|it| self.facts[it].is_promotable());
        let serves = match (operation.name, operation.interval) {
            (OperationName::Start, _) => !is_promotable,
            (OperationName::Promote, _) => true,
            (OperationName::Monitor, Some(_)) => {
                operation.expect == if is_promotable { Outcome::Promoted } else { Outcome::Ok }
            }
            _ => false,
        };
        let file = &self.situation.cib.definitions.written;
        let own = &file.resource(operation.resource.base_name())?.operations;
        let written = file.operation_options(own, operation.name.as_str(), operation.interval.unwrap_or_default());
        serves.then(|| HealthCheck { line, timeout: written.timeout.unwrap_or(Duration::from_millis(TIMEOUT_MS)) })
    }

    /// Returns the rules for a stop. Only a service that has not failed gets more time than its timeout. With
    /// `on-fail = "block"`, the operator wants to see what a failed stop has left.
    fn stop_policy(&self, stop: &Operation, at: ResourceIx, history: Option<&History>) -> StopPolicy {
        // This stop fences a guest, whose services are down until it ends.
        let is_lost = |guest: &NodeId| self.facts.node_named(guest.as_str()).is_some_and(|it| self.facts[it].unclean);
        let fences = self.situation.cib.config.guests().any(|(guest, host)| *host == stop.resource && is_lost(guest));
        let is_healthy = history.is_some_and(|it| it.activity() == Activity::Active);
        let is_planned = self.situation.quorum.quorate && is_healthy && !fences;
        let planned = is_planned.then(|| StopPolicy::planned(&stop.agent, stop.timeout));
        let on_fail = operation::options(self.facts, at, OperationName::Stop.as_str(), 0).on_fail;
        StopPolicy { may_kill: on_fail.is_none_or(|it| it == OnFail::Fence), ..planned.unwrap_or_default() }
    }

    /// Like [`CallBuilder::build_operation`], for a call that is in no schedule.
    pub(super) fn build_single(
        &self,
        at: ResourceIx,
        name: OperationName,
        node: &NodeId,
    ) -> Result<(Operation, String), String> {
        let facts = self.facts;
        let place = facts.node_named(node.as_str()).ok_or_else(|| format!("{node} runs no resources"))?;
        let params = digest::parameters(facts, at, place, name.as_str(), 0);
        let action = ScheduledAction {
            id: 0,
            carrier: Carrier::Agent,
            operation: ScheduledOperation::Agent(name),
            resource: Some(facts[at].id.to_string()),
            node: Some(node.to_string()),
            interval_ms: 0,
            timeout_ms: params.get("CRM_meta_timeout").and_then(|timeout| timeout.parse().ok()).unwrap_or(TIMEOUT_MS),
            expected: ExpectedResult::Ok,
            migration: None,
            after: Vec::new(),
            enough: None,
            cause: Arc::new(Reason::OrderOnly),
        };
        let recorded = self.recorded_resource(&action).ok_or_else(|| format!("unknown resource: {}", facts[at].id))?;
        self.build_operation(&action, name, node, recorded)
    }

    /// Returns `true` if a probe in a roll-out looks for what an operator may have started by hand: in maintenance
    /// mode, after it, or after a cleanup. A definition that has failed is used only on marked nodes.
    fn probes_new_definition(
        &self,
        (id, node): (&ResourceId, &NodeId),
        history: Option<&History>,
        (at, place): (ResourceIx, NodeIx),
    ) -> bool {
        let cib = self.situation.cib;
        cib::roll_out_of(cib, id).is_some_and(|(_, it)| !it.has_failed() || cib.mark(id, node).is_some())
            && (history.is_some() || !self.facts[at].managed || self.facts[place].maintenance)
    }

    /// Returns the definition with which the service runs during this action. It differs from the cluster file while a
    /// restart is due, for example in a roll-out. With the new parameters, the agent would not find the service, or its
    /// result would hide that the restart is still due.
    fn running_definition<'h>(
        &self,
        history: &'h History,
        action: &ScheduledAction,
        name: OperationName,
    ) -> Option<&'h Definition> {
        let runs = history.activity() == Activity::Active || history.is_starting();
        let is_redefined = || self.redefined.contains(&(action.resource.clone(), action.node.clone()));
        let applies = match name {
            OperationName::Demote => true,
            // A removed member would inherit the new parameters of its group.
            OperationName::Notify => {
                let is_before_start = action
                    .operation
                    .notification()
                    .is_some_and(|(_, about)| matches!(about.as_str(), "stop" | "demote"));
                runs && (is_before_start || !is_redefined())
                    || self.recorded_resource(action).is_some_and(|it| self.situation.cib.is_stopping(&it))
            }
            OperationName::Monitor if action.interval_ms == 0 => history.ran_when_last_known(),
            // A failed service that is unmanaged is still monitored.
            OperationName::Monitor
                if history.activity() == Activity::Doubtful && action.expected != ExpectedResult::NotRunning =>
            {
                !is_redefined()
            }
            OperationName::Monitor | OperationName::Promote => runs && !is_redefined(),
            _ => false,
        };
        history.started.as_ref().filter(|_| applies)
    }

    /// Replaces the parameters of the resource with those of its running service. Those of operations stay as they are.
    fn use_running_parameters(
        &self,
        params: &mut BTreeMap<String, String>,
        running: &Definition,
        (at, place): (ResourceIx, NodeIx),
        (name, interval_ms): (OperationName, u64),
    ) {
        // A definition also contains the parameters of the operation that recorded it.
        let recording =
            [OperationName::Start, OperationName::MigrateFrom, OperationName::Reload, OperationName::Monitor];
        let operations = recording.map(|name| (name, 0)).into_iter().chain([(name, interval_ms)]);
        let own =
            |(name, ms): (OperationName, u64)| digest::operation_parameters(self.facts, at, place, name.as_str(), ms);
        let mut kept: BTreeSet<String> = operations.flat_map(own).map(|(name, _)| name).collect();
        if interval_ms > 0 {
            // A reload does not restart monitors.
            kept.extend(
                self.situation.cib.status.advice.of(&running.agent).into_iter().flat_map(|it| it.reloadable.clone()),
            );
        }
        params.retain(|name, _| kept.contains(name));
        params.extend(running.params.clone().into_iter().filter(|(name, _)| !kept.contains(name)));
    }
}

/// Builds a single call outside of any plan, with the parameters that a plan would use on `node`, and its fingerprint.
pub(crate) fn build_single_call(
    situation: &Situation<'_>,
    resource: &ResourceId,
    name: OperationName,
    node: &NodeId,
) -> Result<(Operation, String), String> {
    let input = situation.for_scheduler();
    let facts = scheduler::facts::read(&input);
    let calls = CallBuilder::new(situation, &facts, &Schedule::default());
    // For a clone this is the first instance.
    let at = facts.all_resources().find(|at| facts[*at].base == resource.as_str() && facts[*at].agent.is_some());
    let at = at.ok_or_else(|| format!("{resource} has no agent; name one of its members instead"))?;
    calls.build_single(at, name, node)
}
