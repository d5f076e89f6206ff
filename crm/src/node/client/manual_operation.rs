//! Single operations for operators who want to see the output of an agent: `paceline resource debug`.
//!
//! A monitor changes nothing and is not reported to other members. A start or a stop is an order of this node to
//! itself: all members record it before it begins, or refuse it (see `cib::is_manual_order`).

use crate::event_text;
use crate::node::member::Answer;
use crate::node::member::clients::unsynced_refusal;
use crate::node::{Effect, InvocationKey, Member};
use crate::planning;
use crate::preview::what_if::refusal_response;
use crate::shell::{ClientId, Moment};
use api::RefusedChange;
use api::control::{CallReport, ControlResponse, Preview, Refusal};
use cib::manual_order_id;
use config::{OperationName, ResourceId};
use resource_agents::call::{InvocationOrTask, prepare_operation, verdict};
use resource_agents::{ActionReport, Exit, InvocationId, InvocationResult, Operation, OrderId, Outcome, redact};
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::Duration;

/// Maximum number of debug calls at once.
const MAX_CALLS: usize = 16;

/// Calls that clients wait for. A call counts towards the limit until it ends, even if its client has disconnected.
#[derive(Debug)]
pub(crate) struct DebugCalls {
    ocf_root: PathBuf,
    asked: BTreeMap<InvocationId, DebugCall>,
    ordered: BTreeMap<OrderId, DebugCall>,
    last: u32,
}

#[derive(Debug)]
struct DebugCall {
    client: ClientId,
    operation: Operation,
    /// Output of the agent, once it has exited. It is kept until the result of the order is known.
    invocation_result: Option<InvocationResult>,
}

impl DebugCalls {
    pub(crate) fn new(ocf_root: PathBuf) -> DebugCalls {
        DebugCalls { ocf_root, asked: BTreeMap::new(), ordered: BTreeMap::new(), last: 0 }
    }

    /// Calls an agent on this node for a client. Without a client, this is a dry run.
    pub(crate) fn call_agent(
        &mut self,
        member: &mut Member,
        now: Moment,
        client: Option<ClientId>,
        resource: &ResourceId,
        name: OperationName,
    ) -> Answer {
        member.cib().cluster().check_resource(resource)?;
        if self.asked.len() + self.ordered.len() >= MAX_CALLS {
            let message = format!("cannot call the agent of {resource}: {MAX_CALLS} debug calls are running already");
            return Err(RefusedChange::new(Refusal::Unavailable, message, Some("try again in a moment")));
        }
        let me = member.me.clone();
        let call =
            member.with_situation(now, |situation| planning::build_single_call(situation, resource, name, &me))?;
        let invalid = |why: String, hint| RefusedChange::new(Refusal::Invalid, why, hint);
        let (operation, fingerprint) = call.map_err(|why| invalid(why, None))?;
        self.last += 1;
        let number = self.last;
        let call = client.map(|client| DebugCall { client, operation: operation.clone(), invocation_result: None });
        match name {
            OperationName::Monitor => {
                let id = InvocationId(u64::from(number));
                let key = InvocationKey::Debug(id);
                let operation = Operation {
                    resource: member.cib().durable.service_names.service_of(&operation.resource),
                    ..operation
                };
                let work = prepare_operation(&self.ocf_root, &operation)
                    .map_err(|no_invocation| invalid(no_invocation.why, None))?;
                let Some(call) = call else { return Ok(Some(ControlResponse::Preview(Preview::default()))) };
                self.asked.insert(id, call);
                member.effects.push(match work {
                    InvocationOrTask::Run(invocation) => Effect::Start { key, invocation },
                    InvocationOrTask::Do(task) => Effect::Do { key, task },
                });
            }
            OperationName::Start | OperationName::Stop => {
                let what = event_text::describe_operation(&operation);
                member.check_quorate_change(&format!("{what}: not done"))?;
                if let Err(why) = member.cib().cluster().check_manual_action(&operation) {
                    let verb = if name == OperationName::Start { "enable" } else { "disable" };
                    let hint = member.cib().cluster().is_managed(&member.me, &operation.resource).then(|| {
                        format!(
                            "to have the cluster do it: paceline resource {verb} {resource}; to call the \
                             agent by hand, first: paceline node maintenance {}",
                            member.me
                        )
                    });
                    return Err(invalid(format!("{what}: not done, {why}"), hint.as_deref()));
                }
                let Some(call) = call else { return Ok(Some(ControlResponse::Preview(Preview::default()))) };
                let order = manual_order_id(member.view().map_or(0, |view| view.ring.number), number);
                self.ordered.insert(order, call);
                member.controller.send_order(order, operation, fingerprint);
            }
            other => return Err(invalid(format!("{} cannot be called manually", other.as_str()), None)),
        }
        Ok(None)
    }

    /// Replies to the client if the members refused an order of this node to itself.
    pub(crate) fn on_own_order(
        &mut self,
        member: &mut Member,
        order: OrderId,
        operation: &Operation,
        taken: &Result<(), String>,
    ) {
        let (Err(why), true) = (taken, operation.node == member.me) else { return };
        if let Some(call) = self.ordered.remove(&order) {
            let message = format!("{}: not done, {why}", event_text::describe_operation(operation));
            member.reply(call.client, ControlResponse::Refused { kind: Refusal::Invalid, message, hint: None });
        }
    }

    /// Drops the manual orders that were not delivered in the view that ended, and notifies their clients.
    pub(crate) fn drop_own_orders(&mut self, member: &mut Member) {
        let cib = member.controller.cib();
        let in_flight = |order: &OrderId, operation: &Operation| {
            cib.history(&member.me, &operation.resource).is_some_and(|history| history.pending.contains_key(order))
        };
        let lost = self.ordered.extract_if(.., |order, call| !in_flight(order, &call.operation));
        let lost: Vec<ClientId> = lost.map(|(_, call)| call.client).collect();
        for client in lost {
            member.reply(client, refusal_response(unsynced_refusal(&[])));
        }
    }

    /// Handles the end of a monitor that a client waits for.
    pub(crate) fn on_monitor_done(
        &mut self,
        member: &mut Member,
        invocation: InvocationId,
        finished: &InvocationResult,
    ) {
        let Some(mut call) = self.asked.remove(&invocation) else { return };
        let (outcome, reason) = verdict(&call.operation, finished);
        call.invocation_result = Some(finished.clone());
        send_call_report(member, call, outcome, reason, finished.elapsed);
    }

    /// Keeps the output of an order's agent, if a client waits for it.
    pub(crate) fn record_output(&mut self, order: OrderId, finished: &InvocationResult) {
        if let Some(call) = self.ordered.get_mut(&order) {
            call.invocation_result = Some(finished.clone());
        }
    }

    /// Sends the result of a manual order to the client that waits for it.
    pub(crate) fn on_report(&mut self, member: &mut Member, report: &ActionReport) {
        let call = report.order.and_then(|order| self.ordered.remove(&order));
        if let Some(call) = call {
            send_call_report(member, call, report.outcome, report.reason.clone(), report.elapsed);
        }
    }
}

fn send_call_report(member: &mut Member, call: DebugCall, outcome: Outcome, reason: Option<String>, elapsed: Duration) {
    let DebugCall { client, operation, invocation_result } = call;
    let output = |text: Option<&String>| text.map(|text| redact(text, &operation.params)).unwrap_or_default();
    let report = CallReport {
        what: event_text::describe_operation(&operation),
        outcome,
        reason,
        exit_status: invocation_result.as_ref().and_then(|invocation_result| {
            if let Exit::Code(code) = invocation_result.exit { Some(code) } else { None }
        }),
        stdout: output(invocation_result.as_ref().map(|invocation_result| &invocation_result.stdout)),
        stderr: output(invocation_result.as_ref().map(|invocation_result| &invocation_result.stderr)),
        elapsed_ms: config::to_millis(elapsed),
    };
    member.reply(client, ControlResponse::Called(Box::new(report)));
}
