//! State that all parts of a node share: its membership in the cluster, and its effects. A part owns its own state, and
//! gets the [`Member`] as an argument. It cannot reach other parts, unless the node passes them too.

pub(super) mod clients;
pub(super) mod journal;

use super::pacing::Pacing;
use super::scheduler_request::{ClientQuestion, FileUse, OpenRequests, Question};
use super::{Effect, PartOutput, SchedulerRequest};
use crate::controller::{Controller, SyncedView, WorkLeft};
use crate::event_text;
use crate::planning::Situation;
use crate::shell::{ClientId, Moment, StopKind};
use crate::summary::SummaryContext;
use api::control::{ControlResponse, Refusal};
use api::event::{Event, EventKind};
use api::{Author, RefusedChange, Revision};
use cib::{Cib, CibChange, NodeState};
use clients::{Clients, unsynced_refusal};
use config::NodeId;
use journal::Journal;
use membership::{Quorum, View};
use std::collections::{BTreeSet, VecDeque};
use std::time::{Duration, Instant};

/// Result of a client's request: the response, or `None` if it follows later.
pub(crate) type Answer = Result<Option<ControlResponse>, RefusedChange>;

/// This node as a member of the cluster.
#[derive(Debug)]
pub(crate) struct Member {
    pub(crate) me: NodeId,
    pub(crate) controller: Controller,
    pub(crate) journal: Journal,
    pub(crate) clients: Clients,
    pub(crate) pacing: Pacing,
    /// Open requests to the scheduler.
    pub(crate) questions: OpenRequests,
    /// Time of the first synchronised quorate view. The wait for nodes not yet seen (`dc-deadtime`) starts then.
    pub(crate) first_quorate: Option<Instant>,
    /// Set from the end of a view without quorum until the next one is synchronised.
    pub(crate) had_no_quorum: bool,
    /// Set while this node leaves the cluster.
    pub(crate) is_leaving: bool,
    /// Set when the state of the node has changed, so that the consequences must be checked.
    pub(crate) moved: bool,
    pub(crate) stopped: bool,
    /// Effects of the present step.
    pub(crate) effects: Vec<Effect>,
    /// Outputs of parts that the present step must still process.
    pub(crate) outputs: VecDeque<PartOutput>,
}

impl Member {
    /// Creates a member that is not in a view yet, with the events of earlier incarnations.
    pub(crate) fn new(me: NodeId, controller: Controller, events: Vec<Event>) -> Member {
        Member {
            me,
            controller,
            journal: Journal::new(events),
            clients: Clients::default(),
            pacing: Pacing::default(),
            questions: OpenRequests::default(),
            first_quorate: None,
            had_no_quorum: false,
            is_leaving: false,
            moved: true,
            stopped: false,
            effects: Vec::new(),
            outputs: VecDeque::new(),
        }
    }

    /// Returns the CIB as known to this node.
    pub(crate) fn cib(&self) -> &Cib {
        self.controller.cib()
    }

    /// Returns the current view. Once it is synchronised, excluded members are left out.
    pub(crate) fn view(&self) -> Option<&View> {
        self.controller.view()
    }

    /// Returns `true` if the members of the view hold the same CIB, so that changes are applied.
    pub(crate) fn is_synced(&self) -> bool {
        self.controller.synced().is_some()
    }

    /// Returns the DC of the synchronised view.
    pub(crate) fn dc(&self) -> Option<&NodeId> {
        self.controller.synced().map(|synced| &synced.dc)
    }

    /// Returns `true` if this node is the DC.
    pub(crate) fn is_dc(&self) -> bool {
        self.dc() == Some(&self.me)
    }

    /// Returns votes and quorum of the synchronised view.
    pub(crate) fn quorum(&self) -> Option<&Quorum> {
        self.controller.synced().map(|synced| &synced.quorum)
    }

    /// Returns `true` if this node is in a synchronised, quorate view.
    pub(crate) fn is_quorate(&self) -> bool {
        self.quorum().is_some_and(|quorum| quorum.quorate)
    }

    /// Returns the version of the durable part of the CIB.
    pub(crate) fn revision(&self) -> Revision {
        self.cib().durable.revision
    }

    /// Returns `true` if the cluster has quorum and nothing to do, and has received all changes of this node.
    pub(crate) fn is_cluster_idle(&self) -> bool {
        self.work_left() == WorkLeft::Nothing && self.is_quorate() && self.controller.is_outbox_empty()
    }

    /// Returns the work that is left to do, as reported by the DC.
    pub(crate) fn work_left(&self) -> WorkLeft {
        self.controller.synced().map_or(WorkLeft::Unknown, SyncedView::work_left)
    }

    /// Passes the present input of the scheduler to `look`. Fails while no view is synchronised.
    pub(crate) fn with_situation<T>(
        &self,
        now: Moment,
        look: impl FnOnce(&Situation<'_>) -> T,
    ) -> Result<T, RefusedChange> {
        let synced = self.controller.synced().ok_or_else(|| unsynced_refusal(&self.controller.awaited_members()))?;
        let members: BTreeSet<NodeId> =
            synced.view.members.keys().chain(self.cib().cluster().online_remote_nodes()).cloned().collect();
        let quorum: &Quorum = &synced.quorum;
        let waiting_for_nodes = self.unseen_wait_end(now).is_some();
        let dc = Some(&synced.dc);
        let (cib, wall_ms) = (self.cib(), now.wall_ms);
        let is_cold_start = self.introduction_wait_end(now).is_some();
        let members = &members;
        Ok(look(&Situation {
            cib,
            members,
            dc,
            quorum,
            wall_ms,
            waiting_for_nodes,
            is_cold_start,
            others: None,
            targets: None,
        }))
    }

    /// Returns the time until which a newly started cluster waits for nodes not yet seen; `None` if it does not wait.
    pub(crate) fn unseen_wait_end(&self, now: Moment) -> Option<Instant> {
        let cib = self.cib();
        let matters = |name: &NodeId| {
            !cib.cluster().is_vote_only(name) || cib.votes().voters_to_switch_off().any(|it| it == name)
        };
        let until = self.first_quorate.unwrap_or(now.at) + cib.config.properties.dc_deadtime;
        (until > now.at && self.unseen_nodes().any(matters)).then_some(until)
    }

    /// Returns the nodes that were not seen since the cluster started.
    pub(crate) fn unseen_nodes(&self) -> impl Iterator<Item = &NodeId> {
        self.cib().status.nodes.iter().filter(|(_, node)| node.state == NodeState::Unseen).map(|(name, _)| name)
    }

    /// Returns the time until which a cluster waits after a cold start; `None` if it does not wait. The disks of all
    /// members may be old. The present members then introduce themselves, or dismiss these nodes.
    pub(crate) fn introduction_wait_end(&self, now: Moment) -> Option<Instant> {
        let until = self.first_quorate? + INTRODUCTION_WAIT;
        (self.controller.has_started_cold() && until > now.at).then_some(until)
    }

    /// Returns the next time at which a wait of a newly started cluster ends; `None` if it does not wait.
    pub(crate) fn startup_wait_end(&self, now: Moment) -> Option<Instant> {
        self.unseen_wait_end(now).into_iter().chain(self.introduction_wait_end(now)).min()
    }

    /// Checks the conditions for any change: this node stays, its view is synchronised, and few changes are pending.
    pub(crate) fn check_change_allowed(&self) -> Result<(), RefusedChange> {
        if self.is_leaving {
            return Err(RefusedChange::new(
                Refusal::Unavailable,
                format!("{} is leaving", self.me),
                Some("send the request to another node"),
            ));
        }
        if self.controller.is_overloaded() {
            let message = format!("{} has too many pending changes", self.me);
            return Err(RefusedChange::new(Refusal::Unavailable, message, Some("try again in a moment")));
        }
        if self.is_synced() { Ok(()) } else { Err(unsynced_refusal(&self.controller.awaited_members())) }
    }

    /// Checks the conditions for changes that require quorum, in addition to those for any change.
    pub(crate) fn check_quorate_change(&self, what: &str) -> Result<(), RefusedChange> {
        self.check_change_allowed()?;
        match self.quorum() {
            Some(quorum) if !quorum.quorate => {
                let message = format!("{what}: this partition is {}", event_text::describe_quorum(quorum));
                Err(RefusedChange::new(Refusal::NotQuorate, message, Some("see: paceline quorum status")))
            }
            _ => Ok(()),
        }
    }

    /// Checks the conditions for a change that helps to fence `target`. The last of two nodes needs no quorum for this.
    pub(crate) fn check_fencing_change(&self, target: Option<&NodeId>, what: &str) -> Result<(), RefusedChange> {
        let is_opponent = target.is_some() && self.quorum().and_then(|quorum| quorum.opponent.as_ref()) == target;
        if is_opponent { self.check_change_allowed() } else { self.check_quorate_change(what) }
    }

    /// Returns the author of a client's change.
    pub(crate) fn author(&self, now: Moment, client: ClientId) -> Author {
        let user = self.clients.user_of(client).unwrap_or_else(|| "somebody".to_owned());
        Author { user, node: self.me.clone(), wall_ms: now.wall_ms, is_edit: self.clients.is_editing(client) }
    }

    /// Sends a change to the cluster. The client gets its response when the change is complete.
    pub(crate) fn submit(&mut self, now: Moment, client: ClientId, change: CibChange) -> Answer {
        self.controller.submit_for(client, self.clients.user_of(client), change, now.at);
        Ok(None)
    }

    pub(crate) fn reply(&mut self, client: ClientId, response: ControlResponse) {
        self.effects.push(Effect::Reply { client, response });
    }

    /// Records an event and sends it to the log and to followers.
    pub(crate) fn record_event(&mut self, now: Moment, kind: EventKind, subject: Option<String>, text: String) {
        self.add_event(self.new_event(now, kind, subject, text));
    }

    /// Records the event that [`Member::new_event`] has just returned.
    pub(crate) fn add_event(&mut self, event: Event) {
        self.journal.add_event(event, &mut self.effects);
    }

    /// Records an event about this node that needs attention.
    pub(crate) fn record_alert(&mut self, now: Moment, text: String) {
        self.record_event(now, EventKind::Alert, Some(self.me.to_string()), text);
    }

    /// Returns the next event, to which the caller adds facts.
    pub(crate) fn new_event(&self, now: Moment, kind: EventKind, subject: Option<String>, text: String) -> Event {
        // An incident ends when the cluster is idle, although the CIB removes it only with the next message.
        let is_idle = self.work_left() == WorkLeft::Nothing;
        let belongs = belongs_to_incident(kind) && !is_idle;
        let incident = if belongs { self.cib().status.incidents.of(subject.as_deref()) } else { None };
        let (number, steady_ms) = (self.journal.next_number(now), self.journal.steady_ms(now));
        let (services, details) = Default::default();
        Event { number, wall_ms: now.wall_ms, steady_ms, kind, subject, text, incident, services, details }
    }

    /// Records the user of a request whose effects name none.
    pub(crate) fn record_request(&mut self, now: Moment, client: ClientId, node: &NodeId, what: &str) {
        let text = format!("{what} was requested for {node}");
        let mut event = self.new_event(now, EventKind::Configuration, Some(node.to_string()), text);
        event.details.user = self.clients.user_of(client);
        self.add_event(event);
    }

    /// Creates a request about the present situation. Fails while no view is synchronised.
    pub(crate) fn new_scheduler_request(
        &mut self,
        now: Moment,
        question: Question,
    ) -> Result<SchedulerRequest, RefusedChange> {
        let number = self.questions.next_number();
        let mut request = self.with_situation(now, |situation| SchedulerRequest::new(number, question, situation))?;
        self.questions.add(&mut request);
        Ok(request)
    }

    /// Sends a request about the present situation to the scheduler. Fails while no view is synchronised.
    pub(crate) fn ask_scheduler(&mut self, now: Moment, question: Question) -> Result<(), RefusedChange> {
        let request = self.new_scheduler_request(now, question)?;
        self.effects.push(Effect::Ask(Box::new(request)));
        Ok(())
    }

    /// Lets another thread parse a cluster file. If the view has ended, so has the work that needs it.
    pub(crate) fn parse_file(&mut self, now: Moment, text: String, next: FileUse) {
        self.ask_scheduler(now, Question::Parse(text, Box::new(next))).ok();
    }

    /// Sends a client's request to the scheduler.
    pub(crate) fn request_for_client(&mut self, now: Moment, client: ClientId, about: ClientQuestion) -> Answer {
        self.questions.check_limit(&self.me, |other| self.clients.has_same_user(other, client))?;
        self.ask_scheduler(now, Question::OfClient(client, about)).map(|()| None)
    }

    /// Ends the daemon because of a failure.
    pub(crate) fn stop(&mut self, now: Moment, reason: String) {
        self.record_alert(now, reason.clone());
        self.end_daemon(reason, StopKind::Failed);
    }

    /// Ends the daemon without moving its services.
    pub(crate) fn end_daemon(&mut self, reason: String, kind: StopKind) {
        self.effects.push(Effect::Leave);
        self.effects.push(Effect::Stop { reason, kind });
        self.stopped = true;
        self.outputs.clear();
    }
}

/// Returns `true` if events of this kind belong to an incident while the cluster handles one. Unfencing and changes by
/// operators and agents do not. Neither do silence and link events, which differ from node to node.
fn belongs_to_incident(kind: EventKind) -> bool {
    !matches!(
        kind,
        EventKind::Silence
            | EventKind::Link
            | EventKind::LinkFault
            | EventKind::Configuration
            | EventKind::Attribute
            | EventKind::Unfenced
            | EventKind::SwitchedOn
    )
}

/// Time in which a node that starts gets an introduction or its dismissal, even if one is lost.
pub(crate) const INTRODUCTION_WAIT: Duration = Duration::from_secs(3);

pub(crate) fn summary_context(member: &Member, now: Moment, left: WorkLeft) -> SummaryContext {
    SummaryContext {
        me: member.me.clone(),
        view: member.view().cloned(),
        dc: member.dc().cloned(),
        quorum: member.quorum().cloned(),
        left,
        waiting: member.unseen_wait_end(now).map(|until| until - now.at),
        is_cold_start: member.introduction_wait_end(now).is_some(),
        behind: member.pacing.members_behind(),
        awaited: member.controller.awaited_members(),
        restarting: Vec::new(),
        slow_stops: Vec::new(),
        slow_orders: Vec::new(),
        wall_ms: now.wall_ms,
    }
}
