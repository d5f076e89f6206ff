//! State machine of an instance. In each step it reads the attributes of the cluster, then the state of the server,
//! acts as its role requires, and reports the result.

use crate::context::{Context, GRACE, SERVER_TIMEOUT, SLOT_PAUSE};
use crate::primary::Primary;
use crate::promotion::Promotion;
use crate::standby::Standby;
use crate::{
    Chore, DatabaseRisk, Endpoint, Handover, Input, Inspection, Look, Observation, OfPrimary, Options, Output,
    Publication, Remains, Report, Request, RequestId, Result, Server, Snapshot,
};
use api::replication::ReplicationState;
use std::time::{Duration, Instant};

/// Times between two steps: just after a change, and at rest. PostgreSQL has no events for its state.
const INTERVALS: [Duration; 2] = [Duration::from_millis(10), Duration::from_secs(1)];

enum Role {
    Standby(Standby),
    Candidate(Standby, Promotion),
    Primary(Primary),
}

/// All decisions of one instance, from its start to its stop.
pub struct Instance {
    it: Context,
    role: Role,
    /// Operations that get their replies when the instance is ready, or at these times.
    waiting: Vec<(RequestId, Instant)>,
    /// Demotion that waits for the end of the server.
    demotion: Option<RequestId>,
    /// State that a demoted primary shares until it has a successor.
    last_shared: OfPrimary,
    /// Handover on the disk, and the time of that write.
    kept: (Handover, Instant),
    /// `true` if the present step tries a new connection.
    tries_client: bool,
    /// Times of the last inspection, of the last change, and of the next step.
    inspected: Instant,
    changed: Instant,
    due: Instant,
}

impl Instance {
    /// Creates an instance whose server does not run.
    #[must_use]
    pub fn new(now: Instant, options: Options, handover: Handover) -> Instance {
        let it = Context {
            report: Report { endpoint: Endpoint { host: String::new(), port: options.port }, ..Report::default() },
            options,
            now,
            outputs: Vec::new(),
            cluster: Snapshot::default(),
            score: None,
            failure: None,
            handover: handover.clone(),
            inspection: Inspection::default(),
            failed: [].into(),
            accepted: now,
            checkpoints: 0,
        };
        Instance {
            it,
            role: Role::Standby(Standby::new(now)),
            waiting: Vec::new(),
            demotion: None,
            last_shared: OfPrimary::default(),
            kept: (handover, now),
            tries_client: false,
            inspected: now,
            changed: now,
            due: now,
        }
    }

    /// Returns the latest time for [`Input::Wake`].
    #[must_use]
    pub fn deadline(&self) -> Option<Instant> {
        Some(self.due)
    }

    /// Handles an event.
    pub fn step(&mut self, now: Instant, input: Input) -> Vec<Output> {
        self.it.now = now;
        let it = &mut self.it;
        match (input, &mut self.role) {
            (Input::Wake, _) => it.outputs.push(Output::ReadCluster),
            (Input::ServerEnded, _) => self.hurry(),
            (Input::Request(id, request), _) => self.handle(id, request),
            (Input::Cluster(cluster), _) => self.begin_step(cluster),
            (Input::Observed(seen), _) => self.end_step(seen),
            (Input::ShutDown(result, remains), _) => self.end_demotion(result, remains),
            (Input::Published(is_published), _) => self.reply(is_published),
            (Input::Failed(chore, why), _) => drop(it.failed.insert(chore, (why, now))),
            (Input::Stored(result), Role::Primary(primary)) => {
                if primary.on_stored(it, result) {
                    // A promotion may wait only for this.
                    self.publish();
                    self.hurry();
                }
            }
            (Input::Checkpointed(number, result), Role::Primary(primary)) => primary.on_checkpointed(number, &result),
            (Input::Stored(result), Role::Candidate(standby, promotion)) => {
                if let Err(why) = promotion.on_stored(it, standby, result) {
                    self.end_promotion(Err(why));
                }
            }
            (Input::Promoted(result), Role::Candidate(_, promotion)) => {
                let primary = result.map(|history| promotion.finish(it, history));
                self.end_promotion(primary);
            }
            (Input::Started(result), Role::Standby(standby) | Role::Candidate(standby, _)) => {
                standby.on_started(it, result);
                self.hurry();
            }
            (Input::Managed(is_managed), Role::Standby(standby) | Role::Candidate(standby, _)) => {
                standby.on_managed(it, is_managed);
                if is_managed {
                    self.hurry();
                }
            }
            (Input::Repaired(result), Role::Standby(standby) | Role::Candidate(standby, _)) => {
                standby.on_repaired(it, result);
                self.hurry();
            }
            // The server of a demoted primary has ended.
            (Input::Checkpointed(..), _) => {}
            (input, _) => unreachable!("this role has not requested {input:?}"),
        }
        std::mem::take(&mut self.it.outputs)
    }

    /// Takes the next step now, and further ones soon.
    fn hurry(&mut self) {
        (self.changed, self.due) = (self.it.now, self.it.now);
    }

    fn take_role(&mut self) -> Role {
        std::mem::replace(&mut self.role, Role::Standby(Standby::new(self.it.now)))
    }

    fn handle(&mut self, id: RequestId, request: Request) {
        self.hurry();
        match (request, self.take_role()) {
            (Request::Promote, Role::Standby(standby) | Role::Candidate(standby, _)) => {
                self.role = Role::Candidate(standby, Promotion::begin(&mut self.it, id));
                // The others read their positions while this instance does.
                self.publish();
            }
            (Request::Demote, role) => {
                (self.role, self.demotion) = (role, Some(id));
                self.it.outputs.push(Output::ShutDown);
            }
            (request, role) => {
                self.role = role;
                self.waiting.push((id, self.it.now + if request == Request::Reload { Duration::ZERO } else { GRACE }));
            }
        }
    }

    fn end_demotion(&mut self, result: Result, remains: Remains) {
        match self.take_role() {
            // A demotion does not end a repair.
            Role::Standby(standby) | Role::Candidate(standby, _) if standby.is_repairing() => {
                self.role = Role::Standby(standby)
            }
            Role::Standby(_) | Role::Candidate(..) => {}
            Role::Primary(primary) => self.last_shared = primary.hand_over(&mut self.it, remains),
        }
        let it = &mut self.it;
        it.inspection.risks.clear();
        (it.score, it.failure, it.report.promotion, it.report.data) = (None, None, None, None);
        it.set_state(ReplicationState::Starting, None);
        self.publish();
        self.keep();
        self.it.outputs.extend(self.demotion.take().map(|id| Output::Reply(id, result)));
        self.hurry();
    }

    fn end_promotion(&mut self, result: Result<Primary>) {
        let Role::Candidate(standby, promotion) = self.take_role() else {
            unreachable!("only a candidate is promoted")
        };
        self.it.report.promotion = None;
        match result {
            Ok(primary) => {
                self.waiting.push((promotion.id, self.it.now + Primary::time_for_standbys(&self.it)));
                self.role = Role::Primary(primary);
            }
            Err(why) => {
                self.it.outputs.push(Output::Reply(promotion.id, Err(why)));
                self.role = Role::Standby(standby);
            }
        }
        self.publish();
        self.hurry();
    }

    /// Observes the server if the cluster has changed, or a step is due.
    fn begin_step(&mut self, cluster: Option<Snapshot>) {
        let is_current = cluster.is_some();
        if let Some(cluster) = cluster {
            // A busy primary shares a new state in each of its steps.
            self.it.cluster.of_primary.clone_from(&cluster.of_primary);
            if std::mem::replace(&mut self.it.cluster, cluster) != self.it.cluster {
                self.hurry();
            }
        }
        let it = &mut self.it;
        if it.now < self.due {
            return;
        }
        // The permission must not apply to a later failure.
        if it.cluster.is_forced && (it.cluster.primary().is_some() || matches!(self.role, Role::Primary(_))) {
            it.outputs.push(Output::EndForce);
        }
        let (look, has_opened) = match &mut self.role {
            Role::Primary(primary) => (primary.look(), true),
            _ if !is_current => return self.rest(),
            Role::Standby(standby) | Role::Candidate(standby, _) => (standby.look(it), standby.is_running()),
        };
        // A server that hangs just after it has opened must not seem to be still starting.
        self.tries_client = has_opened && it.since(it.accepted) > SERVER_TIMEOUT / 4;
        let inspection = it.since(self.inspected) >= INTERVALS[1] && !self.is_urgent();
        let it = &mut self.it;
        it.outputs.push(Output::Observe(Look { new_client: self.tries_client, inspection, ..look }));
    }

    fn end_step(&mut self, mut seen: Observation) {
        let it = &mut self.it;
        if self.tries_client && matches!(seen.server, Server::Open(_)) {
            it.accepted = it.now;
        }
        if let Some(inspection) = seen.inspection.take() {
            (it.inspection, self.inspected) = (inspection, it.now);
        }
        match &mut self.role {
            Role::Primary(primary) => primary.step(it, seen.server),
            Role::Standby(standby) => standby.step(it, seen),
            Role::Candidate(standby, promotion) => {
                standby.step(it, seen);
                match promotion.step(it, standby) {
                    // The step continues when the record is stored.
                    Ok(true) => return,
                    Ok(false) => {}
                    Err(why) => return self.end_promotion(Err(why)),
                }
            }
        }
        let low =
            it.inspection.low_space.as_ref().map(|low| DatabaseRisk::LowSpace { directory: low.directory.clone() });
        let slots = it.failed.get(&Chore::Slots).filter(|(_, at)| it.since(*at) < SLOT_PAUSE + GRACE);
        let slots = slots.map(|(why, _)| DatabaseRisk::SlotsFail { error: why.to_string() });
        it.report.replication.risks.extend(it.inspection.risks.iter().cloned().chain(low).chain(slots).map(Into::into));
        self.rest();
    }

    /// Reports the result of a step, and chooses the time of the next one.
    fn rest(&mut self) {
        self.due = self.it.now + (self.it.since(self.changed) / 2).clamp(INTERVALS[0], INTERVALS[1]);
        self.publish();
        if self.it.since(self.kept.1) >= INTERVALS[1] && !self.is_urgent() {
            self.keep();
        }
    }

    /// Returns `true` while clients wait for a promotion. Slow work that can wait does so.
    fn is_urgent(&self) -> bool {
        let is_promoted = matches!(self.role, Role::Primary(_)) && !self.waiting.is_empty();
        is_promoted || self.it.report.promotion.is_some() || !self.it.report.seen.is_empty()
    }

    /// Stores the handover, if it has changed.
    fn keep(&mut self) {
        if self.kept.0 != self.it.handover {
            self.kept = (self.it.handover.clone(), self.it.now);
            self.it.outputs.push(Output::Keep(self.it.handover.clone()));
        }
    }

    fn publish(&mut self) {
        let it = &mut self.it;
        if it.cluster.record.as_ref().is_none_or(|record| record.primary != it.options.node) {
            self.last_shared = OfPrimary::default();
        }
        let primary = if let Role::Primary(primary) = &self.role { Some(primary) } else { None };
        it.outputs.push(Output::Publish(Publication {
            report: it.report.clone(),
            score: it.score,
            shared: primary.map_or_else(|| self.last_shared.clone(), |primary| primary.share(it)),
            is_primary: primary.is_some(),
            failure: it.failure.as_ref().map(|why| why.describe(&it.options.name)),
        }));
    }

    fn reply(&mut self, is_published: bool) {
        let it = &mut self.it;
        let is_ready = match &self.role {
            Role::Primary(primary) => primary.has_standby(),
            _ => it.score.is_some() || it.report.data.is_some() || it.report.is_restore,
        };
        let ended = self.waiting.extract_if(.., |(_, end)| is_published && is_ready || *end <= it.now);
        it.outputs.extend(ended.map(|(id, _)| Output::Reply(id, Ok(()))));
        if let Role::Primary(primary) = &mut self.role
            && self.waiting.is_empty()
        {
            primary.on_announced(it);
        }
    }
}
