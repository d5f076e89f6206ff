//! Passes each request of a client to the part that handles it. Only the summary needs several parts.

use super::client::{changes, dry_run, host_check, queries};
use super::member::clients;
use super::plan_cache::request_reasons;
use super::scheduler_request::{ClientAnswer, ClientQuestion, PlanNumber, Question};
use super::shutdown::reboot;
use super::{Effect, Node};
use crate::host_check::CheckedFile;
use crate::planning::LastPlan;
use crate::preview::what_if::refusal_response;
use crate::shell::{ClientId, Moment};
use crate::summary::SummarySource;
use api::control::{ControlRequest, ControlResponse, Refusal};
use api::{Attribute, AttributeTarget, RefusedChange};
use std::sync::Arc;

impl Node {
    pub(crate) fn handle_request(&mut self, now: Moment, client: ClientId, request: ControlRequest) {
        self.member.clients.record_edit(client, matches!(request, ControlRequest::Apply { is_edit: true, .. }));
        if let ControlRequest::Apply { text, .. } | ControlRequest::CheckHosts { text, .. } = &request
            && !self.member.controller.has_parsed(text)
        {
            let subject = ClientQuestion::Parse(text.clone(), Box::new(request.clone()));
            if self.member.request_for_client(now, client, subject).is_ok() {
                return;
            }
        }
        self.handle_parsed_request(now, client, request);
    }

    /// Continues a request with the answer of the scheduler's thread.
    pub(crate) fn continue_request(&mut self, now: Moment, client: ClientId, answer: ClientAnswer) {
        match answer {
            ClientAnswer::Respond(response) => self.member.reply(client, response),
            ClientAnswer::Continue(request) => self.handle_parsed_request(now, client, *request),
            ClientAnswer::Submit(change) => {
                let checked = self.member.check_quorate_change("nothing was changed");
                if let Err(refused) = checked.and_then(|()| self.member.submit(now, client, change)) {
                    self.member.reply(client, refusal_response(refused));
                }
            }
        }
    }

    /// Handles a request whose cluster file, if it has one, was parsed by another thread.
    fn handle_parsed_request(&mut self, now: Moment, client: ClientId, request: ControlRequest) {
        let member = &mut self.member;
        let own = &self.remote.node_of(client).unwrap_or(&member.me).clone();
        let answer = match request {
            ControlRequest::Status => {
                self.send_summary(now, client);
                Ok(None)
            }
            ControlRequest::Quorum => queries::quorum_response(member).map(Some),
            ControlRequest::Ring
            | ControlRequest::Keys
            | ControlRequest::ChangeKeys { .. }
            | ControlRequest::EndAgent { .. }
            | ControlRequest::ExportSecrets { .. }
            | ControlRequest::StoredEvents
            | ControlRequest::Versions
            | ControlRequest::Version { .. } => Err(RefusedChange::new(
                Refusal::Unavailable,
                "the daemon handles this request, not the node within it".to_owned(),
                Some("send the request to the daemon's socket"),
            )),
            ControlRequest::ForceQuorum { .. }
            | ControlRequest::Cleanup { .. }
            | ControlRequest::ConfirmStopped { .. }
            | ControlRequest::Restart { .. }
            | ControlRequest::Fence { .. }
            | ControlRequest::ConfirmFenced { .. }
            | ControlRequest::SetSecret { .. }
            | ControlRequest::DeleteSecret { .. }
            | ControlRequest::RunJob { .. }
            | ControlRequest::ResetJob { .. }
            | ControlRequest::SuspendJob { .. }
            | ControlRequest::Revoke(_) => changes::checked_change(member, now, client, request)
                .and_then(|it| changes::submit_checked(member, now, client, it)),
            ControlRequest::SwitchOn { ref node } => changes::checked_change(member, now, client, request.clone())
                .and_then(|it| member.submit(now, client, it))
                .inspect(|_| member.record_request(now, client, node, "power")),
            ControlRequest::DryRun { of } => match *of {
                ControlRequest::RunAgent { resource, operation } => {
                    self.calls.call_agent(member, now, None, &resource, operation)
                }
                ControlRequest::ApplyOffline { .. } => Err(offline_refusal()),
                request => dry_run::request(member, now, client, request),
            },
            ControlRequest::Health { resource, lag } => {
                queries::health_response(member, own, resource.as_ref(), lag).map(Some)
            }
            ControlRequest::MonitorNow { service } => {
                self.executor.step(member, now, resource_agents::Input::ServiceChanged(service));
                Ok(Some(ControlResponse::Done {
                    revision: member.cib().durable.revision,
                    changed: false,
                    only_copy: false,
                }))
            }
            ControlRequest::MissedIncidents => self.incidents.request(member, now.at, client),
            ControlRequest::Query { node, query } => {
                self.queries.request(member.cib(), now, client, self.remote.node_of(client), node, query)
            }
            ControlRequest::Fencing => Ok(Some(queries::fencing_response(member))),
            ControlRequest::Config => {
                let durable = &member.cib().durable;
                Ok(Some(ControlResponse::config(durable.text.clone(), durable.revision)))
            }
            ControlRequest::Situation => queries::situation_response(member, now).map(Some),
            ControlRequest::Plan { text } => member.request_for_client(now, client, ClientQuestion::File(text)),
            ControlRequest::CheckHosts { text, validate } => {
                host_check::request(member, &mut self.host_checks, &self.remote, now, client, (&text, validate), None)
            }
            ControlRequest::Apply { text, base, force: false, .. } => {
                let file = CheckedFile { text: text.clone(), base };
                host_check::request(member, &mut self.host_checks, &self.remote, now, client, (&text, true), Some(file))
            }
            ControlRequest::Apply { text, base, force: true, .. } => changes::apply(member, now, client, text, base),
            ControlRequest::ApplyOffline { .. } => Err(offline_refusal()),
            ControlRequest::Preview { command } => {
                member.request_for_client(now, client, ClientQuestion::Command(command))
            }
            ControlRequest::Override { edit } => changes::apply_override(member, now, client, edit),
            ControlRequest::SetAttribute { attribute } => changes::set_attribute(member, now, client, attribute, false),
            ControlRequest::SetPrivateAttribute { node, name, value } => {
                let attribute = Attribute { subject: AttributeTarget::Transient { node }, name, value };
                changes::set_attribute(member, now, client, attribute, true)
            }
            ControlRequest::SetDampenedAttribute { node, name, value, delay_ms } => {
                changes::dampen_attribute(member, now, client, node, name, cib::DampenedValue { value, delay_ms })
            }
            ControlRequest::Revocations => queries::revocations_response(member).map(Some),
            ControlRequest::Attributes { service } => Ok(Some(queries::attributes_response(member, now, own, service))),
            ControlRequest::Secrets => {
                Ok(Some(ControlResponse::Secrets { secrets: cib::secret_reports(member.cib()) }))
            }
            ControlRequest::Nodes => queries::nodes_response(member).map(Some),
            ControlRequest::Operations { node, resource } => {
                queries::operations_response(member, node.as_ref(), resource.as_ref()).map(Some)
            }
            ControlRequest::RunAgent { resource, operation } => {
                self.calls.call_agent(member, now, Some(client), &resource, operation)
            }
            ControlRequest::WaitIdle { timeout_ms } => clients::wait_idle(member, now, client, timeout_ms),
            ControlRequest::Events(query) => {
                let needs_summary = query.status;
                let answer = member.journal.add_follower(client, query, &mut member.effects);
                if needs_summary && answer.is_ok() {
                    self.send_summary(now, client);
                }
                answer
            }
            ControlRequest::Leave { nodes, hold } => changes::request_leave(member, now, client, nodes, hold),
            ControlRequest::RestartDaemon { node, wait: true } => self.restarts.enqueue(member, client, node),
            ControlRequest::RestartDaemon { node, wait: false } => {
                self.restarts.request(member, now, client, node, &self.remote)
            }
            ControlRequest::Upgrade { dry_run } => changes::upgrade(member, now, client, dry_run),
            ControlRequest::Reboot { action } => {
                reboot::request(member, now, client, self.remote.node_of(client), action)
            }
            ControlRequest::Shutdown => {
                self.leave.begin(member, now);
                self.leave.add_client(client);
                Ok(None)
            }
        };
        match answer {
            Ok(Some(response)) => self.member.reply(client, response),
            Ok(None) => {}
            Err(refused) => self.member.reply(client, refusal_response(refused)),
        }
    }

    /// Sends a client the summary, if necessary after a plan for it was made. If this DC cannot make its first plan yet
    /// (for example because the arbiter has not decided), the summary is sent without one.
    fn send_summary(&mut self, now: Moment, client: ClientId) {
        let known = !self.is_synced() || self.plans.is_current(&self.member, self.dc_state.as_ref());
        let awaited = self.dc_state.as_ref().filter(|dc_state| dc_state.awaits_plan());
        if known || awaited.is_some_and(|dc_state| !dc_state.is_planning()) {
            return self.summarize(now, client);
        }
        let is_awaited = awaited.is_some();
        self.member.clients.await_summary(client);
        if !is_awaited {
            request_reasons(&mut self.member, now, self.dc_state.as_ref());
        }
    }

    /// Continues the summary requests that waited for a plan, which was made or discarded.
    pub(crate) fn resume_summaries(&mut self, now: Moment) {
        for client in self.member.clients.take_summary_waiters() {
            self.send_summary(now, client);
        }
    }

    /// Stores a plan with reasons, and sends the summaries that waited for it.
    pub(crate) fn on_reasons(&mut self, now: Moment, number: PlanNumber, plan: Option<Arc<LastPlan>>) {
        self.plans.store(number, plan);
        self.member.moved = true;
        for client in self.member.clients.take_summary_waiters() {
            self.summarize(now, client);
        }
    }

    /// Requests the problems for the alerts. Another thread derives them.
    pub(crate) fn request_problems(&mut self, now: Moment) {
        if !self.member.questions.awaits_problems {
            self.member.ask_scheduler(now, Question::Problems(Box::new(self.summary_source(now)))).ok();
        }
    }

    fn summarize(&mut self, now: Moment, client: ClientId) {
        self.member.effects.push(Effect::Summarize(client, Box::new(self.summary_source(now))));
    }

    pub(super) fn summary_source(&self, now: Moment) -> SummarySource {
        SummarySource {
            context: crate::summary::SummaryContext {
                restarting: self.returns.planned_restarts().cloned().collect(),
                slow_stops: self.member.journal.slow_stops(self.cib(), now),
                slow_orders: self.member.journal.slow_orders(self.cib(), now),
                ..super::member::summary_context(&self.member, now, self.member.work_left())
            },
            own_risks: self.own_risks(),
            outages: self.announcer.serving.open_outages(now),
            began_ms: self.risks.began_ms.clone(),
            cib: self.cib().clone(),
            plan: self.plans.plan().filter(|_| self.is_synced()).cloned(),
        }
    }
}

fn offline_refusal() -> RefusedChange {
    RefusedChange::new(
        Refusal::Unavailable,
        "nothing was changed: this node is not waiting for an address",
        Some("to change the addresses of a running cluster: paceline apply FILE"),
    )
}
