//! Requests to the scheduler, which take long in a large cluster: plans and previews. Each request holds all its data,
//! so that another thread can process it while the node continues. The result comes back as an input, and the node then
//! decides whether it is still valid.

use crate::host_check::{CheckId, HostNeeds};
use crate::planning::roll_out::{Pace, plan_with_steps};
use crate::planning::{LastPlan, Part, Situation};
use crate::preview::command::{check_reboot, on_changed_part, preview_changes, preview_command};
use crate::preview::rebalance::end_move;
use crate::preview::what_if::{
    check_move, completed_move, plan_for_clients, preview_file, refusal_response, unsafe_refusal,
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

/// Recipient of a result of the scheduler.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Requester {
    /// The DC, which runs the plan.
    Dc,
    /// Clients that wait for the summary, which shows this plan of the DC.
    People(PlanNumber),
    /// A single client.
    Client(ClientId),
    /// The DC, which ends temporary moves.
    Moves,
    /// The DC, which reboots the next node.
    Reboots,
    /// The DC, which sends alerts about problems.
    Alerts,
    /// This member, which must check a cluster file.
    Member,
}

/// Open requests to the scheduler.
#[derive(Debug, Default)]
pub(crate) struct OpenRequests {
    last: u64,
    open: BTreeMap<u64, Requester>,
    /// Number of plans that this node has requested so far.
    pub(crate) plans: u64,
    /// Last plans for the DC and for clients, which the next ones update.
    pub(crate) last_plans: [Option<Arc<LastPlan>>; 2],
}

impl OpenRequests {
    pub(crate) fn next_number(&self) -> u64 {
        self.last + 1
    }

    pub(crate) fn add(&mut self, requester: Requester, request: &mut SchedulerRequest) {
        let [for_dc, for_clients] = self.last_plans.clone();
        request.last_plan = match requester {
            Requester::Dc => for_dc,
            Requester::People(_) | Requester::Alerts => for_clients,
            _ => for_dc.or(for_clients),
        };
        self.last = request.number;
        self.plans += u64::from(!matches!(request.about, RequestSubject::Parse(..) | RequestSubject::Problems(_)));
        self.open.insert(request.number, requester);
    }

    /// Removes the request that has this result. Returns its sender, unless that has left.
    pub(crate) fn close(&mut self, result: &SchedulerResult) -> Option<Requester> {
        self.open.remove(&result.number)
    }

    /// Checks that a user may send another request. `is_user` selects the clients of this user.
    pub(crate) fn check_limit(&self, me: &NodeId, is_user: impl Fn(ClientId) -> bool) -> Result<(), RefusedChange> {
        let of_user =
            self.open.values().filter(|requester| matches!(requester, Requester::Client(client) if is_user(*client)));
        if of_user.count() < MAX_CLIENT_REQUESTS {
            return Ok(());
        }
        let message = format!("{me} is already processing {MAX_CLIENT_REQUESTS} previews and moves for this user");
        Err(RefusedChange::new(Refusal::Unavailable, message, Some("try again in a moment")))
    }

    /// Removes the requests of a client that has left.
    pub(crate) fn remove_client(&mut self, client: ClientId) {
        self.open.retain(|_, requester| *requester != Requester::Client(client));
    }

    /// Returns `true` if a requester waits for a result.
    pub(crate) fn is_open(&self, requester: Requester) -> bool {
        self.open.values().any(|it| *it == requester)
    }

    /// Returns `true` if a plan for the summary is being made.
    pub(crate) fn has_summary_request(&self) -> bool {
        self.open.values().any(|requester| matches!(requester, Requester::People(_)))
    }
}

/// Subject of a request to the scheduler.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) enum RequestSubject {
    /// Plan for the DC.
    Plan,
    /// Plan with the reasons why resources run nowhere.
    Reasons,
    /// Content of this cluster file, which the controller keeps.
    Parse(String, Box<FileUse>),
    /// Problems in this state, with a new plan.
    #[serde(skip)]
    Problems(Box<crate::summary::SummarySource>),
    /// Consequences of applying this cluster file.
    File(String),
    /// Consequences of this command.
    Command(PreviewCommand),
    /// Consequences of these changes in the view with this ring number, or their refusal.
    Changes(Vec<CibChange>, u64),
    /// Search for a temporary move that is complete (`paceline resource move` without `--keep`, or `rebalance`).
    EndedMove,
    /// Check of a move. If it is possible, it is submitted.
    Move(OverrideEdit),
    /// Check whether a node can reboot without an outage. If so, the change of the first state to the second is
    /// submitted, in which the node has its turn.
    Reboot(Box<Reboots>, Box<Reboots>),
}

/// Work that waits until a cluster file is parsed.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) enum FileUse {
    /// Request of a client.
    Request(ControlRequest),
    /// Check of this host, with the validation of new parameters.
    HostCheck(CheckId, HostNeeds),
    /// Consent of this member.
    Consent,
}

/// Request to the scheduler. The request of a client can be serialized for another process.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct SchedulerRequest {
    number: u64,
    #[serde(skip)]
    client: Option<ClientId>,
    about: RequestSubject,
    cib: Cib,
    members: BTreeSet<NodeId>,
    dc: Option<NodeId>,
    quorum: Quorum,
    wall_ms: u64,
    waiting_for_nodes: bool,
    is_cold_start: bool,
    #[serde(skip)]
    last_plan: Option<Arc<LastPlan>>,
    /// Part of the cluster that was planned; `None` for all.
    #[serde(skip)]
    part: Option<Part>,
}

/// Content of a [`SchedulerResult`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) enum ResultContent {
    /// Schedule, or the reason why there is no safe one.
    #[serde(skip)]
    Schedule(Result<Arc<LastPlan>, RefusedChange>),
    /// Problems, and the time after which they can change without any event. They are those of the plan.
    #[serde(skip)]
    Problems((Vec<api::problem::Problem>, Option<std::time::Duration>), Option<Arc<LastPlan>>),
    /// Subject of a request to parse a file.
    Parsed(String, Box<FileUse>),
    /// Response to a client.
    Response(ControlResponse),
    /// Change that a client requested, or the reason for refusing it.
    Change(Result<CibChange, RefusedChange>),
    /// Temporary move that is complete, if any.
    Ended(Option<OverrideEdit>),
}

/// Result of a [`SchedulerRequest`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct SchedulerResult {
    pub(crate) number: u64,
    pub(crate) content: ResultContent,
    /// File that was planned, which will probably be applied next.
    #[serde(skip)]
    pub(crate) file: Option<ProposedFile>,
    /// Request for a plan of the DC that has actions.
    #[serde(skip)]
    pub(crate) input: Option<Box<SchedulerRequest>>,
}

impl SchedulerRequest {
    /// Creates a request about the present situation.
    pub(crate) fn new(
        number: u64,
        requester: Requester,
        about: RequestSubject,
        situation: &Situation<'_>,
    ) -> SchedulerRequest {
        SchedulerRequest {
            number,
            client: if let Requester::Client(client) = requester { Some(client) } else { None },
            about,
            cib: situation.cib.clone(),
            members: situation.members.clone(),
            dc: situation.dc.cloned(),
            quorum: situation.quorum.clone(),
            wall_ms: situation.wall_ms,
            waiting_for_nodes: situation.waiting_for_nodes,
            is_cold_start: situation.is_cold_start,
            last_plan: None,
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
        self.client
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

    /// Returns a refusal as the result of a client's request.
    #[must_use]
    pub fn refuse(&self, message: String, hint: &str) -> SchedulerResult {
        let refused = RefusedChange::new(Refusal::Unavailable, message, Some(hint));
        SchedulerResult {
            number: self.number,
            content: ResultContent::Response(refusal_response(refused)),
            file: None,
            input: None,
        }
    }

    /// Returns `true` if the cluster waits for the result, and not only a client.
    #[must_use]
    pub fn is_urgent(&self) -> bool {
        matches!(self.about, RequestSubject::Plan | RequestSubject::Parse(..)) && self.client.is_none()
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
        }
    }

    /// Runs the scheduler. Takes long in a large cluster.
    #[must_use]
    pub fn process(mut self) -> SchedulerResult {
        let about = std::mem::replace(&mut self.about, RequestSubject::Plan);
        let (is_for_dc, last_plan) = (matches!(about, RequestSubject::Plan), self.last_plan.take());
        let (situation, last) = (self.situation(), last_plan.as_deref());
        let (mut file, mut part) = (None, None);
        let content = match about {
            RequestSubject::Plan => {
                let result = LastPlan::update(last, &situation, |it| plan_with_steps(it, Pace::Real));
                ResultContent::Schedule(result.map_err(unsafe_refusal).map(|(plan, planned)| {
                    part = planned;
                    Arc::new(plan)
                }))
            }
            RequestSubject::Reasons => ResultContent::Schedule(plan_for_clients(last, &situation)),
            RequestSubject::Problems(mut source) => {
                source.plan = plan_for_clients(last, &situation).ok();
                ResultContent::Problems(source.to_problems(), source.plan)
            }
            RequestSubject::Parse(text, next) => match ProposedFile::parse(&text, &self.cib) {
                Err(problems) if self.client.is_some() => {
                    ResultContent::Response(ControlResponse::Invalid { problems })
                }
                parsed => {
                    file = parsed.ok();
                    ResultContent::Parsed(text, next)
                }
            },
            RequestSubject::File(text) => ResultContent::Response(match ProposedFile::parse(&text, &self.cib) {
                Ok(parsed) => preview_file(last, &situation, file.insert(parsed)).unwrap_or_else(refusal_response),
                Err(problems) => ControlResponse::Invalid { problems },
            }),
            RequestSubject::Command(command) => {
                let preview = preview_command(&situation, &command).map(ControlResponse::Preview);
                ResultContent::Response(preview.unwrap_or_else(refusal_response))
            }
            RequestSubject::Changes(changes, view) => {
                let preview = on_changed_part(last, &situation, &changes, |it| preview_changes(it, &changes, view));
                ResultContent::Response(preview.map(ControlResponse::Preview).unwrap_or_else(refusal_response))
            }
            RequestSubject::EndedMove => {
                let moves = situation.cib.durable.overrides.passing_moves.iter().map(ToString::to_string);
                let widen =
                    |scope: Scope| situation.cib.touched_since(situation.cib, scope.into_iter().chain(moves).collect());
                let find =
                    |it: &Situation<'_>, _: Option<&Scope>| Ok::<_, ()>(end_move(it).or_else(|| completed_move(it)));
                ResultContent::Ended(LastPlan::preview(last, &situation, widen, find).unwrap_or_default())
            }
            RequestSubject::Move(edit) => {
                let change = [CibChange::Override(edit.clone())];
                let checked = on_changed_part(last, &situation, &change, |it| check_move(it, &edit));
                ResultContent::Change(checked.map(|()| CibChange::Override(edit)))
            }
            RequestSubject::Reboot(before, after) => {
                let after = check_reboot(&situation, *after).map(Box::new);
                ResultContent::Change(after.map(|after| CibChange::Reboots { before, after }))
            }
        };
        let is_decision =
            is_for_dc && matches!(&content, ResultContent::Schedule(Ok(it)) if !it.schedule.graph.is_empty());
        self.part = part;
        SchedulerResult { number: self.number, content, file, input: is_decision.then(|| Box::new(self)) }
    }
}

/// Ring number of a view, and the number of a plan of its DC.
pub(crate) type PlanNumber = (u64, u64);
