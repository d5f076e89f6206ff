//! Requests to the scheduler, which take long in a large cluster: plans and previews. Each request holds all its data,
//! so that another thread can process it while the node continues. The result comes back as an input, and the node then
//! decides whether it is still valid.

use crate::host_check::{CheckId, HostNeeds};
use crate::planning::roll_out::{Pace, plan_with_steps};
use crate::planning::{LastPlan, Part, Situation};
use crate::preview::command::{check_reboot, on_changed_part, preview_changes, preview_command};
use crate::preview::rebalance::end_move;
use crate::preview::what_if::{
    check_move, completed_move, plan_for_clients, preview_file, refusal_response, unsafe_refusal, with_reasons,
};
use crate::shell::ClientId;
use api::control::{ControlRequest, ControlResponse, PreviewCommand, Refusal};
use api::{OverrideEdit, Reboots, RefusedChange};
use cib::{Cib, CibChange, ProposedFile};
use config::{NodeId, ResourceId, Scope};
use membership::Quorum;
use resource_agents::OrderId;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Maximum number of open requests by the clients of one user. Each holds a copy of the CIB.
const MAX_CLIENT_REQUESTS: usize = 16;

/// Question to the scheduler's thread, with its recipient. [`SchedulerAnswer`] has the same variants.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) enum Question {
    /// Plan that the DC runs.
    #[serde(skip)]
    DcPlan,
    /// Plan with reasons, for the summaries that follow this plan of the DC. The DC passes its own, if that will do.
    #[serde(skip)]
    SummaryPlan(PlanNumber, Option<Arc<LastPlan>>),
    /// Problems in this state, for the alerts of the DC.
    #[serde(skip)]
    Problems(Box<crate::summary::SummarySource>),
    /// Temporary move or move of a rebalance that is complete, and that the DC can end.
    EndedMove,
    /// Check whether the DC may give the next node its turn: a change of the first state to the second.
    NextReboot(Box<Reboots>, Box<Reboots>),
    /// Content of a cluster file that another member has sent.
    Parse(String, Box<FileUse>),
    /// Question of one client.
    OfClient(ClientId, ClientQuestion),
}

/// Work of a member that waits until a cluster file is parsed.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) enum FileUse {
    /// Check of this host, with the validation of new parameters.
    HostCheck(CheckId, HostNeeds),
    /// Consent of this member.
    Consent,
}

/// Question of one client.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) enum ClientQuestion {
    /// Content of the cluster file in this request.
    Parse(String, Box<ControlRequest>),
    /// Consequences of applying this cluster file.
    File(String),
    /// Consequences of this command.
    Command(PreviewCommand),
    /// Consequences of these changes in the view with this ring number, or their refusal.
    Changes(Vec<CibChange>, u64),
    /// Check of a move. If it is possible, it is submitted.
    Move(OverrideEdit),
    /// Like [`Question::NextReboot`], for the first node.
    Reboot(Box<Reboots>, Box<Reboots>),
}

/// SchedulerAnswer to the [`Question`] with the same name.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) enum SchedulerAnswer {
    /// Plan, or the reason why there is no safe one. If it has actions, the request follows.
    #[serde(skip)]
    DcPlan(Result<Arc<LastPlan>, RefusedChange>, Option<Box<SchedulerRequest>>),
    #[serde(skip)]
    SummaryPlan(PlanNumber, Option<Arc<LastPlan>>),
    /// Problems, and the time after which they can change without any event. They are those of the plan.
    #[serde(skip)]
    Problems((Vec<api::problem::Problem>, Option<std::time::Duration>), Option<Arc<LastPlan>>),
    EndedMove(Option<OverrideEdit>),
    NextReboot(Result<CibChange, RefusedChange>),
    Parse(String, Box<FileUse>),
    OfClient(ClientId, ClientAnswer),
}

/// Next step for a client.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) enum ClientAnswer {
    /// The client gets this response.
    Respond(ControlResponse),
    /// This change is submitted for it.
    Submit(CibChange),
    /// Request that continues with the parsed file.
    Continue(Box<ControlRequest>),
}

/// Open requests to the scheduler.
#[derive(Debug, Default)]
pub(crate) struct OpenRequests {
    last: u64,
    /// Clients that wait, by the numbers of their requests.
    clients: BTreeMap<u64, ClientId>,
    /// Set while a [`Question::SummaryPlan`] is open.
    pub(crate) awaits_summary_plan: bool,
    /// Set while a [`Question::Problems`] is open.
    pub(crate) awaits_problems: bool,
    /// Number of plans that this node has requested so far.
    pub(crate) plans: u64,
    /// Last plan for the DC, which the next one updates.
    pub(crate) dc_plan: Option<Arc<LastPlan>>,
    /// Last plan with reasons, which the next one updates.
    pub(crate) summary_plan: Option<Arc<LastPlan>>,
}

impl OpenRequests {
    pub(crate) fn next_number(&self) -> u64 {
        self.last + 1
    }

    pub(crate) fn add(&mut self, request: &mut SchedulerRequest) {
        let any_plan = || self.dc_plan.clone().or(self.summary_plan.clone());
        let is_new_plan;
        (request.last_plan, is_new_plan) = match &request.question {
            Question::DcPlan => (self.dc_plan.clone(), true),
            Question::SummaryPlan(_, of_dc) => (self.summary_plan.clone(), of_dc.is_none()),
            Question::Problems(_) => (self.summary_plan.clone(), false),
            Question::Parse(..) | Question::OfClient(_, ClientQuestion::Parse(..)) => (None, false),
            Question::EndedMove | Question::NextReboot(..) | Question::OfClient(..) => (any_plan(), true),
        };
        self.awaits_summary_plan |= matches!(request.question, Question::SummaryPlan(..));
        self.awaits_problems |= matches!(request.question, Question::Problems(_));
        self.clients.extend(request.client().map(|client| (request.number, client)));
        self.plans += u64::from(is_new_plan);
        self.last = request.number;
    }

    /// Ends the request that has this result, and keeps its plan. Returns `false` if its client has left.
    pub(crate) fn close(&mut self, result: &SchedulerResult) -> bool {
        match &result.answer {
            SchedulerAnswer::DcPlan(plan, _) => self.dc_plan = plan.clone().ok().or(self.dc_plan.take()),
            SchedulerAnswer::SummaryPlan(_, plan) => {
                (self.awaits_summary_plan, self.summary_plan) = (false, plan.clone().or(self.summary_plan.take()));
            }
            SchedulerAnswer::Problems(_, plan) => {
                (self.awaits_problems, self.summary_plan) = (false, plan.clone().or(self.summary_plan.take()));
            }
            SchedulerAnswer::OfClient(..) => return self.clients.remove(&result.number).is_some(),
            SchedulerAnswer::EndedMove(_) | SchedulerAnswer::NextReboot(_) | SchedulerAnswer::Parse(..) => {}
        }
        true
    }

    /// Checks that a user may send another request. `is_user` selects the clients of this user.
    pub(crate) fn check_limit(&self, me: &NodeId, is_user: impl Fn(ClientId) -> bool) -> Result<(), RefusedChange> {
        if self.clients.values().filter(|client| is_user(**client)).count() < MAX_CLIENT_REQUESTS {
            return Ok(());
        }
        let message = format!("{me} is already processing {MAX_CLIENT_REQUESTS} previews and moves for this user");
        Err(RefusedChange::new(Refusal::Unavailable, message, Some("try again in a moment")))
    }

    /// Removes the requests of a client that has left.
    pub(crate) fn remove_client(&mut self, client: ClientId) {
        self.clients.retain(|_, waiting| *waiting != client);
    }
}

/// Request to the scheduler. The request of a client can be serialized for another process.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct SchedulerRequest {
    number: u64,
    question: Question,
    cib: Cib,
    members: BTreeSet<NodeId>,
    dc: Option<NodeId>,
    quorum: Quorum,
    wall_ms: u64,
    waiting_for_nodes: bool,
    is_cold_start: bool,
    #[serde(skip)]
    last_plan: Option<Arc<LastPlan>>,
    #[serde(skip)]
    pub(crate) targets: BTreeMap<String, String>,
    /// Part of the cluster that was planned; `None` for all.
    #[serde(skip)]
    part: Option<Part>,
}

/// Result of a [`SchedulerRequest`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct SchedulerResult {
    pub(crate) number: u64,
    pub(crate) answer: SchedulerAnswer,
    /// File that was planned, which will probably be applied next.
    #[serde(skip)]
    pub(crate) file: Option<ProposedFile>,
}

impl SchedulerRequest {
    /// Creates a request about the present situation.
    pub(crate) fn new(number: u64, question: Question, situation: &Situation<'_>) -> SchedulerRequest {
        SchedulerRequest {
            number,
            question,
            cib: situation.cib.clone(),
            members: situation.members.clone(),
            dc: situation.dc.cloned(),
            quorum: situation.quorum.clone(),
            wall_ms: situation.wall_ms,
            waiting_for_nodes: situation.waiting_for_nodes,
            is_cold_start: situation.is_cold_start,
            last_plan: None,
            targets: BTreeMap::new(),
            part: None,
        }
    }

    /// Returns the number that identifies the request.
    pub(crate) fn number(&self) -> u64 {
        self.number
    }

    /// Returns the client that waits for the result, if any.
    #[must_use]
    pub fn client(&self) -> Option<ClientId> {
        if let Question::OfClient(client, _) = self.question { Some(client) } else { None }
    }

    /// Removes a pending order from the situation, so that the plan does not wait for its result.
    pub(crate) fn ignore_order(&mut self, node: &NodeId, resource: &ResourceId, order: OrderId) {
        let status = self.cib.status.nodes.get_mut(node);
        if let Some(history) = status.and_then(|status| status.resources.get_mut(resource)) {
            history.pending.remove(&order);
        }
    }

    /// Returns the request with masked values of secret attributes. Rules in a previewed file could compare them.
    #[must_use]
    pub fn without_secret_attributes(mut self) -> SchedulerRequest {
        let (lasting, nodes) = (&mut self.cib.durable.attributes, self.cib.status.nodes.values_mut());
        let all = lasting.nodes.values_mut().chain([&mut lasting.cluster]).chain(nodes.map(|it| &mut it.attributes));
        all.flatten().filter(|(name, _)| config::is_secret(name)).for_each(|(_, value)| "*".clone_into(value));
        self
    }

    /// Returns a refusal as the result of the request of this client.
    #[must_use]
    pub fn refuse(&self, client: ClientId, message: String, hint: &str) -> SchedulerResult {
        let refused = refusal_response(RefusedChange::new(Refusal::Unavailable, message, Some(hint)));
        SchedulerResult {
            number: self.number,
            answer: SchedulerAnswer::OfClient(client, ClientAnswer::Respond(refused)),
            file: None,
        }
    }

    /// Returns `true` if the cluster waits for the result, and not only a client.
    #[must_use]
    pub fn is_urgent(&self) -> bool {
        matches!(self.question, Question::DcPlan | Question::Parse(..))
    }

    /// Returns the input of the scheduler, for `paceline explain`. Takes long in a large cluster.
    #[must_use]
    pub fn scheduler_input(&self) -> impl Serialize + use<> {
        let whole = self.situation();
        self.part
            .as_ref()
            .map_or_else(|| whole.for_scheduler(), |it| it.with_situation(&whole, |it| it.for_scheduler()))
    }

    fn situation(&self) -> Situation<'_> {
        Situation {
            cib: &self.cib,
            members: &self.members,
            dc: self.dc.as_ref(),
            quorum: &self.quorum,
            wall_ms: self.wall_ms,
            waiting_for_nodes: self.waiting_for_nodes,
            is_cold_start: self.is_cold_start,
            others: None,
            targets: Some(&self.targets),
        }
    }

    /// Runs the scheduler. Takes long in a large cluster.
    #[must_use]
    pub fn process(mut self) -> SchedulerResult {
        let (question, last_plan) = (std::mem::replace(&mut self.question, Question::DcPlan), self.last_plan.take());
        let (situation, last, number, mut file) = (self.situation(), last_plan.as_deref(), self.number, None);
        let answer = match question {
            Question::DcPlan => match LastPlan::update(last, &situation, |it| plan_with_steps(it, Pace::Real)) {
                Ok((plan, part)) => {
                    let decision =
                        (!plan.schedule.graph.is_empty()).then(|| Box::new(SchedulerRequest { part, ..self }));
                    SchedulerAnswer::DcPlan(Ok(Arc::new(plan)), decision)
                }
                Err(bug) => SchedulerAnswer::DcPlan(Err(unsafe_refusal(bug)), None),
            },
            Question::SummaryPlan(number, Some(of_dc)) => {
                SchedulerAnswer::SummaryPlan(number, Some(with_reasons(last, &of_dc)))
            }
            Question::SummaryPlan(number, None) => {
                SchedulerAnswer::SummaryPlan(number, plan_for_clients(last, &situation).ok())
            }
            Question::Problems(mut source) => {
                source.plan = plan_for_clients(last, &situation).ok();
                SchedulerAnswer::Problems(source.to_problems(), source.plan)
            }
            Question::EndedMove => {
                let moves = situation.cib.durable.overrides.passing_moves.iter().map(ToString::to_string);
                let widen =
                    |scope: Scope| situation.cib.touched_since(situation.cib, scope.into_iter().chain(moves).collect());
                let find =
                    |it: &Situation<'_>, _: Option<&Scope>| Ok::<_, ()>(end_move(it).or_else(|| completed_move(it)));
                SchedulerAnswer::EndedMove(LastPlan::preview(last, &situation, widen, find).unwrap_or_default())
            }
            Question::NextReboot(before, after) => SchedulerAnswer::NextReboot(next_reboot(&situation, before, *after)),
            Question::Parse(text, next) => {
                file = ProposedFile::parse(&text, &self.cib).ok();
                SchedulerAnswer::Parse(text, next)
            }
            Question::OfClient(client, question) => {
                let answer = answer_client(question, last, &situation, &mut file);
                SchedulerAnswer::OfClient(
                    client,
                    answer.unwrap_or_else(|it| ClientAnswer::Respond(refusal_response(it))),
                )
            }
        };
        SchedulerResult { number, answer, file }
    }
}

/// Sets `file` if the question has a valid cluster file.
fn answer_client(
    question: ClientQuestion,
    last: Option<&LastPlan>,
    situation: &Situation<'_>,
    file: &mut Option<ProposedFile>,
) -> Result<ClientAnswer, RefusedChange> {
    let respond = |preview| ClientAnswer::Respond(ControlResponse::Preview(preview));
    let invalid = |problems| Ok(ClientAnswer::Respond(ControlResponse::Invalid { problems }));
    match question {
        ClientQuestion::Parse(text, request) => ProposedFile::parse(&text, situation.cib).map_or_else(invalid, |it| {
            *file = Some(it);
            Ok(ClientAnswer::Continue(request))
        }),
        ClientQuestion::File(text) => ProposedFile::parse(&text, situation.cib)
            .map_or_else(invalid, |it| preview_file(last, situation, file.insert(it)).map(ClientAnswer::Respond)),
        ClientQuestion::Command(command) => preview_command(situation, &command).map(respond),
        ClientQuestion::Changes(changes, view) => {
            on_changed_part(last, situation, &changes, |it| preview_changes(it, &changes, view)).map(respond)
        }
        ClientQuestion::Move(edit) => {
            on_changed_part(last, situation, &[CibChange::Override(edit.clone())], |it| check_move(it, &edit))?;
            Ok(ClientAnswer::Submit(CibChange::Override(edit)))
        }
        ClientQuestion::Reboot(before, after) => next_reboot(situation, before, *after).map(ClientAnswer::Submit),
    }
}

fn next_reboot(situation: &Situation<'_>, before: Box<Reboots>, after: Reboots) -> Result<CibChange, RefusedChange> {
    Ok(CibChange::Reboots { before, after: Box::new(check_reboot(situation, after)?) })
}

/// Ring number of a view, and the number of a plan of its DC.
pub(crate) type PlanNumber = (u64, u64);
