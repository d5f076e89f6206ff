//! Agents of all services in worlds with random cluster files. They never fail, and record each call.

use super::planted::distort_call;
use crate::clock::MS;
use crate::cluster::MACHINES;
use crate::mutation::Mutation;
use crate::services::{AgentCall, CallResult, FailureRates, ServiceAction, draw_service_result};
use crate::trace::note;
use crate::world::World;
use cluster_files::{Action, Call, Place};
use config::Service;
use crm::node::InvocationKey;
use resource_agents::{Exit, Invocation, Outcome, ServiceTask};
use std::collections::BTreeMap;
use std::net::IpAddr;
use std::time::Duration;

impl World {
    /// Records a call for a drawn service and returns its number; `None` for other invocations.
    pub(crate) fn begin_drawn_invocation(&mut self, at: usize, invocation: &Invocation) -> Option<AgentCall> {
        let word = invocation.args.last()?;
        let word = if invocation.program.ends_with("drawn/Service") { word } else { word.strip_prefix("drawn ")? };
        let mut call = Call::read(word, &invocation.env, self.clock.now() / MS)?;
        debug_assert_eq!(call.place.node, MACHINES[at], "agents know their node");
        call.timeout_ms = u64::try_from(invocation.timeout.as_millis()).ok();
        self.record_drawn_call(call)
    }

    /// Runs a task for a service without an agent.
    pub(crate) fn start_drawn_task(&mut self, at: usize, key: InvocationKey, task: &ServiceTask) {
        let (id, params) = match &task.service {
            Service::Program(it) => (it.env["id"].clone(), it.env.clone()),
            Service::Container(it) => (it.env["id"].clone(), it.env.clone()),
            Service::Unit(unit) => {
                let name = unit.strip_prefix("drawn-").and_then(|it| it.strip_suffix(".service"));
                (name.unwrap_or(unit).to_owned(), BTreeMap::new())
            }
            Service::Address(it) => {
                let IpAddr::V4(ip) = it.ip else { unreachable!("drawn files have IPv4 addresses: {task:?}") };
                (cluster_files::service_of_address(ip), BTreeMap::new())
            }
        };
        let action = match task.action {
            resource_agents::ServiceAction::Start => Action::Start,
            resource_agents::ServiceAction::Stop => Action::Stop,
            resource_agents::ServiceAction::Check => Action::Monitor,
        };
        let place = Place { service: id, number: 0, node: MACHINES[at].to_owned() };
        let call = Call {
            place,
            resource: task.resource.to_string(),
            action,
            interval_ms: None,
            timeout_ms: u64::try_from(task.timeout.as_millis()).ok(),
            params,
            source: None,
            began_ms: self.clock.now() / MS,
            ended_ms: None,
            found: None,
            others: None,
        };
        let call = self.record_drawn_call(call);
        let Some(AgentCall::Drawn(number)) = call else {
            unreachable!("only drawn files have such services: {task:?}")
        };
        let result = self.draw_drawn_result(number, task.timeout);
        self.schedule_invocation(at, key, AgentCall::Drawn(number), result);
    }

    fn record_drawn_call(&mut self, mut call: Call) -> Option<AgentCall> {
        let drawn = self.drawn.as_mut()?;
        call.find(&drawn.running);
        distort_call(self.mutation, &mut call);
        let (line, verdict) = (call.describe(), drawn.only_announced_interruptions(&call));
        drawn.calls.push(call);
        let number = drawn.calls.len() - 1;
        note!(self, None, "CALL {number}: {line}");
        self.record_violation(verdict);
        Some(AgentCall::Drawn(number))
    }

    /// Draws the result of a call.
    pub(crate) fn draw_drawn_result(&mut self, number: usize, timeout: Duration) -> CallResult {
        let verb = match self.drawn.as_ref().map(|drawn| drawn.calls[number].action) {
            Some(Action::Start | Action::Promote | Action::MigrateTo | Action::MigrateFrom) => ServiceAction::Start,
            Some(Action::Stop | Action::Demote) => ServiceAction::Stop,
            Some(Action::Monitor | Action::Notify | Action::Reload) | None => ServiceAction::Check,
        };
        draw_service_result(&mut self.rng, verb, FailureRates::default(), timeout)
    }

    /// Applies the effect of a call.
    pub(crate) fn apply_drawn_call(&mut self, number: usize) {
        let Some(drawn) = &mut self.drawn else { return };
        let call = &drawn.calls[number];
        let is_removed = drawn.trial.period().intent.service(&call.place.service).is_none();
        if self.mutation == Some(Mutation::KeepsRemoved) && is_removed && call.action == Action::Stop {
            return;
        }
        cluster_files::apply(call, &mut drawn.running);
        if self.mutation == Some(Mutation::StartsCopy) && call.action == Action::Start {
            let mut copy = call.clone();
            copy.place.node = MACHINES[usize::from(copy.place.node == MACHINES[0])].to_owned();
            cluster_files::apply(&copy, &mut drawn.running);
        }
    }

    /// Records the end of a call and returns the exit status of the agent.
    pub(crate) fn finish_drawn_call(&mut self, number: usize) -> Exit {
        let now_ms = self.clock.now() / MS;
        let Some(drawn) = &mut self.drawn else { return Exit::Cancelled };
        let call = &mut drawn.calls[number];
        call.ended_ms = Some(now_ms);
        let code = cluster_files::exit_code(call, &drawn.running);
        let has_agent = drawn.trial.scenario().has_agent(&call.place.service);
        if has_agent { Exit::Code(code) } else { Exit::Reported(Outcome::from_code(code), String::new()) }
    }

    /// Ends the calls on a node whose daemon has ended.
    pub(crate) fn abort_drawn_calls(&mut self, at: usize) {
        let now_ms = self.clock.now() / MS;
        let calls = self.drawn.iter_mut().flat_map(|drawn| &mut drawn.calls);
        for call in calls.filter(|call| call.place.node == MACHINES[at]) {
            call.ended_ms.get_or_insert(now_ms);
        }
    }

    /// Removes the services of a node without power.
    pub(crate) fn lose_drawn_services(&mut self, at: usize) {
        if let Some(drawn) = &mut self.drawn {
            drawn.running.retain(|instance| instance.place.node != MACHINES[at]);
        }
    }
}
