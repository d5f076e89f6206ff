//! Duties of the DC: requests a plan when the state changes, runs the plan, and handles nodes that do not reply.

use super::dampening::{AttributeDelays, queued_releases};
use super::fence::daemon_grace::ExpectedReturns;
use super::peers::electorate::ElectorateProposals;
use super::peers::guests::Guests;
use super::scheduler_request::Question;
use super::unmanaged::changed_rules;
use super::{Effect, Member, SchedulerRequest};
use crate::event_text::describe_decision;
use crate::preview::rebalance::observation_time;
use crate::schedule::{Graph, Schedule, Wait, performed};
use crate::shell::Moment;
use crate::transition::{Engine, OrderDeadlines, OwedNotifications, Progress, TransitionCommand};
use api::event::EventKind;
use api::{Attribute, AttributeTarget, RefusedChange, format_count};
use cib::{ChangeNews, Cib, CibChange, JobChange, RollOut, UnmanagedByRules};
use config::{Config, Job, NodeId, PlannedMove, ResourceId};
use fencing::FencingPurpose;
use membership::{Quorum, Term};
use resource_agents::{Operation, OrderId};
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// Delay before a new plan after the scheduler's audit refused one, or the plan repeated itself.
const REPLAN_DELAY: Duration = Duration::from_secs(60);

/// Timeout for a plan. Thousands of resources need less than a second on an idle host.
const PLAN_TIMEOUT: Duration = Duration::from_secs(60);

/// Maximum number of consecutive plans without any effect. Then the DC waits for the next change.
const MAX_FRUITLESS_PLANS: u32 = 16;

/// Maximum number of consecutive plans that were outdated before they were finished.
const MAX_OUTDATED_PLANS: u32 = 3;

/// State of the DC. Every view starts with a new one.
#[derive(Debug)]
pub(crate) struct DcState {
    /// Runs the plan.
    pub(crate) engine: Engine,
    overdue: OrderDeadlines,
    delays: AttributeDelays,
    /// Reason why a new plan is due, if one is.
    stale: Option<String>,
    /// Set until the change of [`DcState::plan_after`] is delivered.
    awaits_change: bool,
    /// Number of the open plan request, its reason, and its deadline.
    asked: Option<(u64, String, Instant)>,
    /// Number of consecutive plans that were outdated when they were finished.
    overtaken: u32,
    /// Last plan, for clients.
    pub(crate) planned: Option<Arc<Schedule>>,
    /// Configuration that the last plan was made for.
    planned_for: Option<Arc<Config>>,
    /// Warnings of the last plan, or the reason why there is none.
    pub(crate) warned: Vec<String>,
    /// Number of messages applied in this view when the transition started.
    begun_at: u64,
    /// Number of consecutive transitions during which nothing was applied.
    fruitless: u32,
    /// Graph of the last transition that ended or was refused. If the next plan has the same, it is not run at once.
    spent: Option<Arc<Graph>>,
    /// Number of plans made in this view.
    pub(crate) plans: u64,
    /// Number of actions in the last plan if it repeated the previous one and is not run.
    repeated: usize,
    /// Set while the cluster is idle, which was reported as an event.
    idle: bool,
    /// Start of the first transition since then.
    busy_since: Option<Instant>,
    /// Time at which the plan may change without an event: a failure expires, or the wait for nodes never seen ends.
    recheck: Option<Instant>,
    /// End of the wait of a new cluster, as of the last request for a plan. It may have passed when the plan arrives.
    wait_end: Option<Instant>,
    /// Move of a rebalance whose actions have ended, and the time of that.
    observed: Option<(PlannedMove, Instant)>,
    counting: ElectorateProposals,
    /// Nodes whose fencing this DC has requested for quorum.
    fenced: BTreeSet<NodeId>,
    /// Leaving nodes whose last probes have caused a plan.
    last_probed: BTreeSet<NodeId>,
    pub(crate) guests: Guests,
    view: u64,
    orders: u32,
}

impl DcState {
    /// Creates the state for a new view, with the notifications left over from the previous one.
    pub(crate) fn new(view: u64, cib: &Cib, now: Instant, owed: OwedNotifications) -> DcState {
        let mut overdue = OrderDeadlines::default();
        overdue.track_orders(cib, now);
        DcState {
            engine: Engine::with_owed(owed),
            overdue,
            delays: AttributeDelays::default(),
            stale: Some("new view".to_owned()),
            awaits_change: false,
            asked: None,
            overtaken: 0,
            planned: None,
            planned_for: None,
            warned: Vec::new(),
            begun_at: 0,
            fruitless: 0,
            spent: None,
            plans: 0,
            repeated: 0,
            idle: false,
            busy_since: None,
            recheck: None,
            wait_end: None,
            observed: None,
            counting: ElectorateProposals::new(now),
            fenced: BTreeSet::new(),
            last_probed: BTreeSet::new(),
            guests: Guests::default(),
            view,
            orders: 0,
        }
    }

    pub(crate) fn deadline(&self) -> Option<Instant> {
        let plan = self.asked.as_ref().map(|(.., deadline)| *deadline);
        [self.overdue.deadline(), plan, self.recheck, self.counting.deadline(), self.delays.deadline()]
            .into_iter()
            .flatten()
            .min()
    }

    /// Returns `true` if there is no plan yet and one is pending.
    pub(crate) fn awaits_plan(&self) -> bool {
        self.planned.is_none() && (self.asked.is_some() || self.stale.is_some())
    }

    /// Returns `true` if the cluster is idle, and no new plan is due.
    pub(crate) fn is_idle(&self) -> bool {
        self.idle && self.stale.is_none() && self.asked.is_none()
    }

    /// Returns `true` if a new run of a job could be ended at once: a plan is due, or stops the resource of the job.
    pub(crate) fn may_end_job(&self, cib: &Cib, job: &Job) -> bool {
        let has_steps = self.planned.as_ref().is_some_and(|plan| plan.steps.is_some());
        self.stale.is_some() || self.asked.is_some() || has_steps || self.stops_resource(cib, job)
    }

    fn stops_resource(&self, cib: &Cib, job: &Job) -> bool {
        let primitives = cib.definitions.primitives(&job.with);
        let mut operations = self.engine.graph().actions.iter().filter_map(|action| performed(&action.kind));
        self.planned.as_ref().is_some_and(|plan| !self.idle && primitives.iter().any(|it| plan.waits.holds(it)))
            || operations.any(|it| {
                cib::ends_jobs(it.name) && primitives.iter().any(|name| name.as_str() == it.resource.base_name())
            })
    }

    /// Returns `true` while a plan for the DC is being made.
    pub(crate) fn is_planning(&self) -> bool {
        self.asked.is_some()
    }

    /// Returns the term in which orders are sent. Without quorum, the CIB still has an earlier view.
    fn order_term(&self, member: &Member) -> Term {
        Term { view: self.view, ..member.cib().durable.generation.term }
    }

    /// Returns the ID of the next order. Ring numbers repeat after forced quorum and in a restored cluster, and the
    /// daemon of a remote node outlasts both.
    fn next_order_id(term: Term, orders: &mut u32) -> OrderId {
        *orders += 1;
        let series = term.cluster.wrapping_add(term.epoch);
        OrderId(u128::from(series) << 64 | u128::from(term.view) << 32 | u128::from(*orders))
    }

    /// Records a timeout for each order whose result is overdue. Ends the daemon if a plan is overdue: a thread cannot
    /// be killed, and the member that has joined first becomes the next DC.
    pub(crate) fn expire_orders(&mut self, member: &mut Member, now: Moment) {
        if self.asked.as_ref().is_some_and(|(.., deadline)| *deadline <= now.at) {
            let limit = PLAN_TIMEOUT.as_secs();
            return member
                .stop(now, format!("the scheduler made no plan within {limit} s; another member becomes the DC"));
        }
        for change in self.overdue.expire(member.controller.cib(), now.at, now.wall_ms) {
            member.controller.submit_change(change);
        }
    }

    /// Requests and runs plans. If this returns a request, the node must process it and call `run_plan` at once.
    pub(crate) fn act(
        &mut self,
        member: &mut Member,
        now: Moment,
        returns: &ExpectedReturns,
    ) -> Option<SchedulerRequest> {
        self.counting.propose(member, now);
        self.delays.proceed(member, now.at);
        let term = self.order_term(member);
        self.guests.proceed(member, now, || DcState::next_order_id(term, &mut self.orders));
        // Must precede the checks that only wait: a time that has passed would wake this node again and again.
        if self.recheck.is_some_and(|recheck| recheck <= now.at) {
            self.recheck = None;
            self.spent = None;
            self.stale.get_or_insert_with(|| "time passed".to_owned());
        }
        if member.quorum().is_none_or(Quorum::awaits_arbiter) {
            // With the arbiter's votes, perhaps no resource has to be stopped.
            return None;
        }
        // Every plan depends on which devices need unfencing. Each member soon reports which metadata it could read.
        if member.cib().fencing().unread_fence_agent().is_some() {
            return None;
        }
        if returns.awaits_return(member) {
            return None;
        }
        let present = &member.cib().definitions;
        if self.stale.is_none() && self.planned_for.as_ref().is_some_and(|known| !Arc::ptr_eq(known, present)) {
            // Resources that depended on a removed one can start again.
            self.handle_progress(member, now, Progress::Unforeseen("removed resources have stopped".to_owned()), false);
        }
        let plan = self.planned.as_ref().filter(|_| self.stale.is_none() && self.asked.is_none());
        if let Some(why) = plan.filter(|it| it.steps.is_none()).and_then(|plan| ended_wait(plan, member.cib())) {
            self.handle_progress(member, now, Progress::Unforeseen(why), false);
        }
        let waiting = member.cib().config.nodes.keys().filter(|it| member.cib().awaits_last_probes(it));
        let known = std::mem::replace(&mut self.last_probed, waiting.cloned().collect());
        if let Some(node) = self.last_probed.difference(&known).next() {
            self.handle_progress(member, now, Progress::Unforeseen(format!("{node} is about to leave")), false);
        }
        self.fence_for_quorum(member, now);
        if self.engine.is_done() {
            let applied = member.controller.applied_count();
            self.fruitless = if self.begun_at == applied { self.fruitless + 1 } else { 0 };
            self.spent = Some(self.engine.graph().clone());
            self.engine.drop_graph();
            if self.fruitless >= MAX_FRUITLESS_PLANS {
                let text = "plans have no effect; waiting for the next change".to_owned();
                member.record_event(now, EventKind::Alert, None, text);
                return None;
            }
            self.stale = Some("the transition ended".to_owned());
        }
        self.send_owed(member);
        // Messages that are not delivered yet are missing in the CIB. A plan without them could contradict them.
        let is_delivered = || !self.engine.has_undelivered() && queued_releases(member).next().is_none();
        if self.stale.is_some() && self.asked.is_none() && !self.awaits_change && is_delivered() {
            if let Ok(Some(change)) = member.with_situation(now, changed_rules) {
                self.plan_after(member, change);
                return None;
            }
            match self.request_plan(member, now) {
                // Events arrive faster than plans are made: make this plan before the next event.
                Some(question) if self.overtaken >= MAX_OUTDATED_PLANS => return Some(question),
                question => member.effects.extend(question.map(|question| Effect::Ask(Box::new(question)))),
            }
        }
        self.run_plan(member, now);
        None
    }

    /// Requests the fencings that quorum needs. The scheduler fences only for resources.
    fn fence_for_quorum(&mut self, member: &mut Member, now: Moment) {
        let cib = member.cib();
        self.fenced.retain(|node| !cib.status.nodes.is_off(node));
        let given_up =
            cib.votes().voters_to_switch_off().filter(|node| member.is_quorate() && cib.cluster().can_switch_off(node));
        let opponent = member.quorum().and_then(|quorum| quorum.opponent.as_ref());
        let opponent =
            opponent.filter(|node| cib.config.resources.is_empty() && !cib.cluster().is_in_maintenance(node));
        let due = given_up
            .chain(opponent)
            .filter(|node| !self.fenced.contains(*node) && member.startup_wait_end(now).is_none());
        for target in due.cloned().collect::<Vec<_>>() {
            self.fenced.insert(target.clone());
            let incarnation = member.cib().status.nodes.last_incarnation(&target);
            member.controller.submit_change(CibChange::RequestFencing {
                purpose: FencingPurpose::Fence,
                view: self.view,
                target,
                incarnation,
                is_lost: false,
                failed: BTreeSet::new(),
                reason: "this partition must continue without it".to_owned(),
                wall_ms: now.wall_ms,
            });
        }
    }

    /// Sends the notifications to clone instances that are left over from aborted transitions, as far as they are due.
    fn send_owed(&mut self, member: &mut Member) {
        let (term, orders) = (self.order_term(member), &mut self.orders);
        for command in self.engine.send_owed(member.cib(), &mut || DcState::next_order_id(term, orders)) {
            if let TransitionCommand::Order(id, operation, fingerprint) = command {
                member.controller.send_order(id, operation, fingerprint);
            }
        }
    }

    /// Sends a change that the next plan needs.
    fn plan_after(&mut self, member: &mut Member, change: UnmanagedByRules) {
        self.engine.drop_graph();
        self.awaits_change = true;
        member.controller.submit_change(CibChange::Unmanaged(change));
    }

    fn request_plan(&mut self, member: &mut Member, now: Moment) -> Option<SchedulerRequest> {
        let mut question = member.new_scheduler_request(now, Question::DcPlan).ok()?;
        let last = member.questions.dc_plan.as_ref().filter(|_| !self.idle && self.planned.is_some());
        question.targets = last.map(|it| it.next_targets()).unwrap_or_default();
        self.planned_for = Some(Arc::clone(&member.cib().definitions));
        for (node, resource, order) in self.engine.open_announcements() {
            question.ignore_order(node, resource, order);
        }
        // The next plan would not know of orders that the current one still sends.
        self.engine.drop_graph();
        self.asked = Some((question.number(), self.stale.take().unwrap_or_default(), now.at + PLAN_TIMEOUT));
        self.wait_end = member.startup_wait_end(now);
        Some(question)
    }

    /// Aborts the transition if an event was unforeseen. `refused` is `true` if the transition itself was not accepted,
    /// so that the same plan would fail again.
    fn handle_progress(&mut self, member: &mut Member, now: Moment, progress: Progress, refused: bool) {
        let Progress::Unforeseen(why) = progress else { return };
        if self.engine.is_busy() {
            member.record_event(now, EventKind::Aborted, None, format!("transition aborted: {why}"));
        }
        self.stale = Some(why);
        self.spent = refused.then(|| self.engine.graph().clone());
        self.engine.drop_graph();
    }

    /// Handles an order that the members have accepted or refused.
    pub(crate) fn on_order(
        &mut self,
        member: &mut Member,
        now: Moment,
        id: OrderId,
        operation: &Operation,
        taken: &Result<(), String>,
    ) {
        self.guests.on_order(id);
        if taken.is_ok() {
            self.overdue.start_deadline(id, operation, now.at);
        }
        let progress = self.engine.order_delivered(id, taken);
        self.handle_progress(member, now, progress, true);
    }

    /// Handles a change of the CIB.
    pub(crate) fn on_change(&mut self, member: &mut Member, now: Moment, news: &ChangeNews) {
        match news {
            ChangeNews::Recorded { node, report } => self.overdue.clear_deadline(node, report),
            ChangeNews::Configured(renames) if !renames.is_empty() => self.overdue.track_orders(member.cib(), now.at),
            _ => {}
        }
        let is_awaited = |job| member.cib().durable.roll_outs.values().any(|it| it.jobs.contains(job));
        let progress = match news {
            // A plan is due already, and keeps its reason.
            ChangeNews::Unmanaged(_) if std::mem::take(&mut self.awaits_change) => Progress::Foreseen,
            ChangeNews::Job(job, _) if is_awaited(job) => Progress::Unforeseen(format!("job {job} has changed")),
            // Its resource may move now. A transition that runs is followed by a new plan anyway.
            ChangeNews::Job(job, JobChange::End { .. }) if !self.engine.is_busy() => {
                Progress::Unforeseen(format!("job {job} has ended"))
            }
            // The stop must wait for the SIGTERM of this run.
            ChangeNews::Job(job, JobChange::Begin { .. })
                if member.cib().config.jobs.get(job).is_some_and(|job| self.may_end_job(member.cib(), job)) =>
            {
                Progress::Unforeseen(format!("job {job} has begun"))
            }
            ChangeNews::Noted(Attribute {
                subject: AttributeTarget::Transient { .. } | AttributeTarget::Node { .. },
                name,
                ..
            }) if !member.cib().definitions.reads_attribute(name) => Progress::Foreseen,
            ChangeNews::Noted(Attribute { subject: AttributeTarget::Cluster, name, .. })
                if name.starts_with(api::replication::REPLICATION) =>
            {
                Progress::Foreseen
            }
            ChangeNews::Recorded { node, report }
                if matches!(report.name, config::OperationName::Monitor | config::OperationName::Stop)
                    && member.cib().history(node, &report.resource).is_some_and(|it| it.records.is_empty()) =>
            {
                self.engine.handle_news(news);
                Progress::Unforeseen(format!("{} needs another probe on {node}", report.resource))
            }
            ChangeNews::Recorded { node, report } if report.lacks_link => {
                self.engine.handle_news(news);
                Progress::Unforeseen(format!("{node} has no link for {}", report.resource))
            }
            // The result is the expected one, but does not allow the start that follows it.
            ChangeNews::Recorded { node, report }
                if report.is_probe() && member.cib().mark(&report.resource, node) == Some(cib::Mark::Failed) =>
            {
                self.engine.handle_news(news);
                Progress::Unforeseen(format!("{} may still run on {node}", report.resource))
            }
            // A confirmation has made new probes due, or services must now wait for one.
            ChangeNews::Fenced { entry, .. }
                if entry.by.is_none() && !member.cib().doubted_instances(None).is_empty()
                    || member.cib().has_failed_mark(&entry.target) =>
            {
                self.engine.handle_news(news);
                Progress::Unforeseen(format!("{} is confirmed off", entry.target))
            }
            _ => self.engine.handle_news(news),
        };
        self.handle_progress(member, now, progress, false);
    }

    /// Handles a change that had no effect on the CIB.
    pub(crate) fn on_unchanged(&mut self, member: &mut Member, now: Moment, change: &CibChange) {
        match change {
            CibChange::RequestFencing { view, target, .. } if *view == self.view => {
                let progress = self.engine.fencing_refused(target, member.cib());
                self.handle_progress(member, now, progress, true);
            }
            // The current plan does not wait for a request of an earlier view.
            CibChange::RequestFencing { .. } => {}
            CibChange::RollOuts { .. } => {
                self.handle_progress(
                    member,
                    now,
                    Progress::Unforeseen("a step of a roll-out was outdated".to_owned()),
                    false,
                );
            }
            _ => self.engine.finish_unchanged(change),
        }
    }

    /// Handles a change of the votes within the view. `has_turned` is `true` if quorum was gained or lost.
    pub(crate) fn on_quorum(&mut self, member: &mut Member, now: Moment, has_turned: bool) {
        self.counting.allow_repeat();
        if has_turned {
            let why = if member.is_quorate() { "quorum was gained" } else { "quorum was lost" };
            self.handle_progress(member, now, Progress::Unforeseen(why.to_owned()), false);
        }
    }

    /// Handles a finished plan. Discards it if something has happened since the request that would abort a transition.
    pub(crate) fn on_plan(
        &mut self,
        member: &mut Member,
        now: Moment,
        question: u64,
        scheduled: Result<Arc<Schedule>, RefusedChange>,
        input: Option<Box<SchedulerRequest>>,
    ) {
        // This may be the reply to a request of an earlier view.
        let Some((_, why, _)) = self.asked.take_if(|(number, ..)| *number == question) else { return };
        member.moved = true;
        if self.stale.is_some() {
            self.overtaken += 1;
            return;
        }
        self.overtaken = 0;
        self.plans += 1;
        self.repeated = 0;
        self.planned = None;
        let schedule = match scheduled {
            Ok(schedule) => schedule,
            Err(refused) => {
                // Nothing is done until the state or the time changes; `status` shows the reason too.
                self.idle = false;
                self.recheck = Some(now.at + REPLAN_DELAY);
                self.warned = vec![refused.message];
                return;
            }
        };
        self.warned.clone_from(&schedule.warnings);
        if !schedule.refused.is_empty() {
            self.warned.push(omission_warning(&schedule.refused));
        }
        let status = &member.cib().status;
        let has_unknown_role = |name: &&ResourceId| {
            status.nodes.histories_of(name.as_str()).any(|(.., it)| it.has_failed_in_unknown_role())
        };
        let doubtful = status.by_rules.without_ticket.iter().filter(has_unknown_role);
        let without_ticket = BTreeSet::from_iter(schedule.frozen.keys().chain(doubtful));
        if !without_ticket.is_empty() {
            self.warned.push(format!(
                "{} may still run without a ticket (`loss-policy = \"freeze\"`): do not grant it at another site. \
                 To see the tickets: paceline ticket list",
                api::join_names(without_ticket)
            ));
        }
        if let Some(steps) = schedule.steps.clone() {
            // Their delivery leads to the next plan.
            member.controller.submit_change(steps);
            (self.idle, self.planned) = (false, Some(schedule));
            return;
        }
        for wait in schedule.waits.all() {
            let Wait::Job(job, run) = wait else { continue };
            member.controller.submit_change(CibChange::Job { job: job.clone(), change: JobChange::Terminate(*run) });
        }
        let recheck = next_recheck(self.wait_end, now, &schedule);
        let quiet = is_quiet(member)
            && self.wait_end.is_none()
            && !(member.is_quorate() && member.cib().durable.roll_outs.values().any(RollOut::is_busy))
            && !member.cib().durable.inventory_due.iter().any(|node| member.cib().online_incarnation(node).is_some())
            && !schedule.waits.all().any(Wait::is_short);
        let graph = schedule.graph.clone();
        let applied = member.controller.applied_count();
        self.planned = Some(schedule);
        self.recheck = recheck;
        if graph.is_empty() {
            self.engine.drop_graph();
            let rebalances = member.is_quorate() && !member.cib().durable.overrides.rebalance.is_empty();
            let was_idle = std::mem::replace(&mut self.idle, quiet && !rebalances);
            if !self.observes_move(member, now)
                && quiet
                && (rebalances || !member.cib().durable.overrides.passing_moves.is_empty())
            {
                // Without a synchronised view, the next DC asks.
                member.ask_scheduler(now, Question::EndedMove).ok();
            }
            if self.idle && !was_idle {
                let quorate = member.quorum().is_some_and(|quorum| quorum.quorate);
                let text = if quorate { "nothing left to do" } else { "no quorum: no actions are possible" };
                let mut event = member.new_event(now, EventKind::Idle, None, text.to_owned());
                event.details.duration_ms = self.busy_since.take().map(|since| config::to_millis(now.at - since));
                member.add_event(event);
            }
            return;
        }
        self.idle = false;
        if self.spent.as_ref() == Some(&graph) {
            self.repeated = graph.len();
            let again = now.at + REPLAN_DELAY;
            self.recheck = Some(self.recheck.map_or(again, |recheck| recheck.min(again)));
            let text = format!(
                "the plan is the same as the last one ({why}); it is tried again after the next change, or in \
                 a minute"
            );
            member.record_event(now, EventKind::Alert, None, text);
            return;
        }
        let text = format!("{} planned ({why})", format_count(graph.len(), "action"));
        self.spent = None;
        self.begun_at = applied;
        self.busy_since.get_or_insert(now.at);
        let decision = describe_decision(&member.me, now, &why, &graph);
        member.effects.extend(input.map(|input| Effect::KeepDecision(decision, input)));
        self.engine.begin_graph(graph);
        member.record_event(now, EventKind::Plan, None, text);
    }

    /// Returns `true` until the instance that a rebalance has moved has run for long enough, or has failed.
    fn observes_move(&mut self, member: &Member, now: Moment) -> bool {
        let last = self.observed.take();
        let Some(made) = member.cib().durable.overrides.rebalance.first() else { return false };
        let time = observation_time(member.cib(), made, now.wall_ms);
        let since = last.filter(|(it, _)| it == made).map_or(now.at, |(_, since)| since);
        self.observed = (!time.is_zero()).then(|| (made.clone(), since));
        let end = Some(since + time).filter(|end| *end > now.at);
        self.recheck = self.recheck.into_iter().chain(end).min();
        end.is_some()
    }

    /// Sends the orders of the plan that can begin now, unless a new plan is due.
    pub(crate) fn run_plan(&mut self, member: &mut Member, now: Moment) {
        if self.stale.is_none() {
            self.send_ready(member, now);
        }
        member.moved |= self.engine.is_done();
    }

    fn send_ready(&mut self, member: &mut Member, now: Moment) {
        let (view, term, orders) = (self.view, self.order_term(member), &mut self.orders);
        let commands = self
            .engine
            .start_ready(member.cib(), member.pacing.orders_left(), &mut || DcState::next_order_id(term, orders));
        let known = member.controller.cib().status.calls;
        for command in commands {
            match command {
                TransitionCommand::Order(id, operation, fingerprint) => {
                    member.pacing.count_order();
                    member.controller.send_order(id, operation, fingerprint)
                }
                TransitionCommand::ClearFailures(node, resource) => {
                    member.controller.submit_change(CibChange::ClearFailures { node, resource, known });
                }
                TransitionCommand::Forget(node, resource) => {
                    member.controller.submit_change(CibChange::Forget { node, resource, known });
                }
                TransitionCommand::Cancel(node, resource, interval) => {
                    member.controller.send_cancellation(node, resource, interval, known)
                }
                TransitionCommand::Fence(target, incarnation, failed, reason) => {
                    let wall_ms = now.wall_ms;
                    let is_lost =
                        member.cib().config.is_remote(&target) && member.cib().online_incarnation(&target).is_none();
                    let change = CibChange::RequestFencing {
                        view,
                        target,
                        incarnation,
                        is_lost,
                        purpose: FencingPurpose::Fence,
                        failed,
                        reason,
                        wall_ms,
                    };
                    member.controller.submit_change(change);
                }
                TransitionCommand::Unfence(node, incarnation) => {
                    member.controller.submit_change(CibChange::Unfence { view, node, incarnation });
                }
            }
        }
    }

    /// Reports the DC's progress to the members, unless a new plan is due.
    pub(crate) fn report_outlook(&self, member: &mut Member) {
        if self.stale.is_none() && self.asked.is_none() {
            member.controller.send_outlook(self.plans, self.repeated + self.engine.waiting_count(), self.idle);
        }
    }
}

/// Returns an event for which actions of a plan have waited, if it has happened.
fn ended_wait(plan: &Schedule, cib: &Cib) -> Option<String> {
    plan.waits.all().find_map(|wait| match wait {
        Wait::Job(job, run) if cib.jobs().current_run(job).is_none_or(|it| it.number != *run) => {
            Some(format!("job {job} has ended"))
        }
        Wait::Joining(_) if cib.status.joining.is_empty() => Some("nodes have joined".to_owned()),
        _ => None,
    })
}

/// Returns the next time at which the plan may change without an event.
fn next_recheck(wait_end: Option<Instant>, now: Moment, schedule: &Schedule) -> Option<Instant> {
    // One millisecond more than needed, so that the time has certainly passed.
    let left = schedule.recheck_wall_ms.map(|wall_ms| wall_ms.saturating_sub(now.wall_ms) + 1);
    let recheck = left.map(|left| now.at + Duration::from_millis(left));
    let refused = (!schedule.refused.is_empty()).then(|| now.at + REPLAN_DELAY);
    recheck.into_iter().chain(wait_end).chain(refused).min()
}

/// Returns the warning that a part of the plan was omitted, with the causes.
fn omission_warning(refused: &[String]) -> String {
    let rules = refused.join("; ");
    format!("a part of the plan is unsafe and was left out (a bug in paceline, please report it): {rules}")
}

/// Returns `true` if no operation or fencing is pending and the cluster does not wait for nodes.
fn is_quiet(member: &Member) -> bool {
    let cib = member.cib();
    cib.status.nodes.online().all(|(_, it)| !it.is_busy()) && cib.status.fencing.open.is_empty()
}
