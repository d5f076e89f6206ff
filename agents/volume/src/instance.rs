//! The state machine. It observes, takes one of the [steps](crate::steps) towards its goal, and observes again.

use crate::{Action, Connection, Disk, Goal, Input, Link, Mount, Observation, Options, Output, Publication};
use api::volume::{CopyState, Record, Report, StoredCopy};
use std::time::{Duration, Instant};

/// Interval between observations while something changes without an event, and at other times.
const BUSY_INTERVAL: Duration = Duration::from_secs(1);
const IDLE_INTERVAL: Duration = Duration::from_secs(5);

/// Pause after a failed action or a failed disk.
const RETRY_PAUSE: Duration = Duration::from_secs(10);

/// Number of failed attempts in a row to store a record, after which the next one waits.
const QUICK_STORES: u32 = 3;

/// Time for which a promotion waits for quorum or for the peer.
const PROMOTION_TIME: Duration = Duration::from_secs(60);

/// Promotion score of each complete copy. A higher one for the primary would cancel the transition that promotes it.
const SCORE: u32 = 1;

/// Work of the shell that the instance waits for.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Pending {
    Observation,
    Action(Action),
}

/// Knowledge that ends when the device goes down.
#[derive(Clone, Debug, Default)]
pub(crate) struct Attachment {
    /// Copy below the device; `None` if another process has attached it.
    pub(crate) copy: Option<StoredCopy>,
    /// `true` if the disk has stayed up to date since it was compared with that of the peer, or was promoted.
    pub(crate) is_proven: bool,
    /// `true` if the disk was not compared with that of the peer since it was attached.
    is_new: bool,
    /// Settings of the last attempt to connect, and its time.
    pub(crate) link: Option<(Link, Instant)>,
    /// `true` if the users of the file system were killed, so that none learns the result of its write.
    pub(crate) has_no_users: bool,
    /// `true` if this node has created the file system.
    pub(crate) has_formatted: bool,
    /// Value of `size` that this node has given the file system.
    pub(crate) grown: u64,
    /// `true` if this node has begun a comparison, whose end it has not stored.
    pub(crate) is_comparing: bool,
}

/// Times since which conditions have held.
#[derive(Clone, Debug, Default)]
pub(crate) struct Conditions {
    /// Writes are suspended, although a handler could end that.
    pub(crate) stuck: Option<Instant>,
    /// This node is the primary, and no peer gets its writes.
    pub(crate) alone: Option<Instant>,
    /// This node is the primary, and a peer whose agent runs does not get its writes.
    pub(crate) ignored: Option<Instant>,
}

/// Replicated volume on one node.
#[derive(Clone, Debug)]
pub struct Instance {
    pub(crate) options: Options,
    pub(crate) goal: Goal,
    /// Time of the request that has no reply yet.
    pub(crate) requested: Option<Instant>,
    /// `true` once a quorum has stored the present promotion.
    pub(crate) has_claim: bool,
    pub(crate) attachment: Attachment,
    pub(crate) since: Conditions,
    /// Number of failed attempts in a row to store a record.
    pub(crate) failed_stores: u32,
    /// Last action that has failed, and the cause.
    setback: Option<(Action, String)>,
    /// End of the pause after it.
    paused_until: Option<Instant>,
    /// Last record that the cluster has shown.
    record: Option<Record>,
    /// [`Observation::proven`] at the last observation.
    proven: Option<u64>,
    pending: Option<Pending>,
    due: Instant,
}

impl Instance {
    /// Creates the instance. It accepts any state of the host, and does nothing before its first request.
    #[must_use]
    pub fn new(now: Instant, options: Options) -> Instance {
        Instance {
            options,
            goal: Goal::Stopped,
            requested: None,
            has_claim: false,
            attachment: Attachment::default(),
            since: Conditions::default(),
            failed_stores: 0,
            setback: None,
            paused_until: None,
            record: None,
            proven: None,
            pending: None,
            due: now,
        }
    }

    /// Returns the latest time for [`Input::Wake`].
    #[must_use]
    pub fn deadline(&self) -> Option<Instant> {
        (self.pending.is_none() && (self.goal != Goal::Stopped || self.requested.is_some())).then_some(self.due)
    }

    /// Handles an event.
    pub fn step(&mut self, now: Instant, input: Input) -> Vec<Output> {
        let mut outputs = Vec::new();
        match input {
            Input::Wake => {}
            Input::Reload(options) => self.options = options,
            Input::Request(goal) => {
                (self.goal, self.requested, self.has_claim) = (goal, Some(now), false);
                (self.paused_until, self.failed_stores) = (None, 0);
            }
            Input::Observed(seen) => return self.proceed(now, &seen),
            Input::Done(result) => outputs.extend(self.finish(now, result)),
        }
        if self.deadline().is_some() {
            self.pending = Some(Pending::Observation);
            outputs.push(Output::Observe);
        }
        outputs
    }

    /// Returns `true` if an action that has failed must not be repeated yet.
    fn is_paused(&self, now: Instant, action: &Action) -> bool {
        self.paused_until.is_some_and(|end| now < end) && self.setback.as_ref().is_some_and(|it| it.0.is_like(action))
    }

    fn proceed(&mut self, now: Instant, seen: &Observation) -> Vec<Output> {
        self.take_in(now, seen);
        let steps = self.find_steps(now, seen);
        let has_disk = seen.device.is_some_and(|it| it.disk != Disk::Diskless);
        self.setback
            .take_if(|(failed, _)| has_disk && seen.cluster.is_some() && !steps.iter().any(|it| it.is_like(failed)));
        let action = steps.into_iter().find(|it| !self.is_paused(now, it));
        let reply = self.requested.and_then(|began| self.find_reply(seen, action.as_ref(), now - began));
        self.requested.take_if(|_| reply.is_some());
        let publication = self.describe(seen);
        let is_settled = matches!(publication.report.state, CopyState::Spare)
            || seen.device.is_some_and(|it| it.is_mirrored() && it.percent.is_none());
        self.due = now + if is_settled && self.requested.is_none() { IDLE_INTERVAL } else { BUSY_INTERVAL };
        self.pending = action.clone().map(Pending::Action);
        [Some(Output::Publish(publication)), reply.map(Output::Reply), action.map(Output::Run)]
            .into_iter()
            .flatten()
            .collect()
    }

    /// Updates the knowledge that follows from the sequence of observations.
    fn take_in(&mut self, now: Instant, seen: &Observation) {
        if let Some(cluster) = &seen.cluster {
            self.record.clone_from(&cluster.record);
        }
        let device = seen.device.unwrap_or_default();
        let is_proof = device.is_proof() || device.is_primary;
        let is_kept = self.attachment.is_proven && device.disk == Disk::Consistent;
        self.attachment.is_proven = is_kept || device.disk == Disk::UpToDate && (self.attachment.is_proven || is_proof);
        (self.proven, self.attachment.is_new) = (seen.proven, device.disk == Disk::Consistent);
        self.attachment.is_comparing &= device.is_mirrored();
        if seen.device.is_none() {
            self.attachment = Attachment::default();
        }
        if let Some(copy) = self.attachment.copy.clone().filter(|_| device.disk == Disk::Diskless) {
            let cause = "has lost its disk after an error; see: journalctl -k".to_owned();
            (self.setback, self.paused_until) = (Some((Action::Attach(copy), cause)), Some(now + RETRY_PAUSE));
        }
        let track = |since: &mut Option<Instant>, holds: bool| *since = holds.then(|| since.unwrap_or(now));
        track(&mut self.since.stuck, device.is_suspended && (seen.cluster.is_some() || self.goal != Goal::Promoted));
        let has_peer = device.has_equal_peer() || device.connection == Connection::Resyncing;
        let is_alone = device.is_primary && !has_peer && seen.cluster.is_some();
        let peer = self.record.as_ref().and_then(|it| it.peer(&self.options.node)).zip(seen.cluster.as_ref());
        track(&mut self.since.ignored, is_alone && peer.is_some_and(|(peer, it)| it.reports.contains_key(&peer.node)));
        track(&mut self.since.alone, is_alone);
    }

    /// Handles the result of an action. Returns the reply if it has made the request fail.
    fn finish(&mut self, now: Instant, result: Result<(), String>) -> Option<Output> {
        let Some(Pending::Action(action)) = self.pending.take() else { return None };
        if let Err(cause) = result {
            let is_needed = match action {
                Action::Store(_) => {
                    self.failed_stores += 1;
                    // Usually another node was faster.
                    (self.failed_stores >= QUICK_STORES).then_some(false)?
                }
                Action::Demote | Action::Unmount | Action::Detach | Action::Resume => true,
                Action::Down { .. } => self.goal == Goal::Stopped,
                Action::Create(_) | Action::Attach(_) | Action::Promote { .. } | Action::Format | Action::Mount => {
                    self.goal == Goal::Promoted
                }
                _ => false,
            };
            let pause = if matches!(action, Action::Store(_)) { BUSY_INTERVAL } else { RETRY_PAUSE };
            (self.setback, self.paused_until) = (Some((action, cause.clone())), Some(now + pause));
            return self.requested.take_if(|_| is_needed).map(|_| Output::Reply(Err(cause)));
        }
        self.setback.take_if(|it| it.0.is_like(&action));
        let own = &mut self.attachment;
        match action {
            Action::Store(record) => {
                let is_new_peer = self.record.as_ref().is_some_and(|it| it.holders != record.holders);
                if is_new_peer {
                    (self.since.alone, self.since.ignored) = (None, None);
                }
                own.is_comparing &= self.record.as_ref().is_some_and(|it| it.compared_ms == record.compared_ms);
                self.has_claim |= self.goal == Goal::Promoted && record.primary.as_ref() == Some(&self.options.node);
                self.failed_stores = 0;
            }
            Action::Attach(copy) => {
                *own =
                    Attachment { is_proven: self.proven == Some(copy.copy), copy: Some(copy), ..Attachment::default() }
            }
            Action::Detach => own.has_no_users = true,
            Action::Connect(link) => {
                // A suspended primary acknowledges its pending writes when it meets a disk that was just attached.
                own.is_proven &= !own.is_new;
                own.link = Some((link, now));
            }
            Action::Format => own.has_formatted = true,
            Action::Grow => own.grown = self.record.as_ref().map_or(0, |it| it.size),
            Action::Compare => own.is_comparing = true,
            _ => {}
        }
        None
    }

    /// Returns the reply to the request, if it has ended. `next` is the action that follows.
    fn find_reply(&self, seen: &Observation, next: Option<&Action>, waited: Duration) -> Option<Result<(), String>> {
        let is_stored = !matches!(next, Some(Action::Store(_)));
        match self.goal {
            Goal::Stopped => seen.device.is_none().then_some(Ok(())),
            Goal::Unpromoted => (is_stored && !seen.device.is_some_and(|it| it.is_primary)).then_some(Ok(())),
            Goal::Promoted if seen.mount == Mount::Writable && self.has_claim => Some(Ok(())),
            Goal::Promoted if next.is_some() => None,
            Goal::Promoted => match &seen.cluster {
                Some(_) if self.score(seen).is_none() => Some(Err("may lack acknowledged writes".to_owned())),
                _ if waited < PROMOTION_TIME => None,
                Some(_) => Some(Err("is still mounted on the other node, or cannot store its record".to_owned())),
                None => Some(Err("has no quorum".to_owned())),
            },
        }
    }

    /// Returns `true` if the record and the device show that this copy has all acknowledged writes.
    pub(crate) fn is_complete(&self, record: &Record, seen: &Observation) -> bool {
        let is_own = record.holder(&self.options.node).map(|it| (record.id, it.copy))
            == self.attachment.copy.as_ref().map(|it| (it.id, it.copy));
        let is_whole = is_own && seen.device.is_some_and(|it| it.disk.is_whole());
        // The claim has followed such a check, and has made the record inexact.
        let is_sure = record.is_exact || self.attachment.is_proven || self.has_claim;
        record.current.contains(&self.options.node) && (record.formatted == 0 || is_whole && is_sure)
    }

    pub(crate) fn score(&self, seen: &Observation) -> Option<u32> {
        let is_promotable = match (&self.record, &seen.cluster) {
            // Nothing is lost if another node begins again.
            (Some(record), _) if record.formatted == 0 && record.holder(&self.options.node).is_none() => {
                !record.is_deleted && seen.obstacle.is_none()
            }
            (Some(record), _) => !record.is_deleted && (record.formatted == 0 || self.is_complete(record, seen)),
            (None, Some(cluster)) => {
                let has_data = !seen.stored.is_empty() || cluster.reports.values().any(|it| !it.stored.is_empty());
                cluster.free_number.is_some() && !has_data && seen.obstacle.is_none()
            }
            (None, None) => false,
        };
        is_promotable.then_some(SCORE)
    }

    fn describe(&self, seen: &Observation) -> Publication {
        let (me, device) = (&self.options.node, seen.device.unwrap_or_default());
        let record = self.record.as_ref().filter(|it| it.holder(me).is_some());
        let is_missing = |it: &Record| it.holder(me).is_some_and(|own| it.find_copy(own, &seen.stored).is_none());
        let state = match record {
            None => CopyState::Spare,
            Some(it) if self.is_complete(it, seen) && seen.mount == Mount::Writable => CopyState::Mounted,
            Some(it) if self.is_complete(it, seen) => CopyState::Complete,
            Some(_) if device.is_connected() && device.disk != Disk::Diskless => CopyState::Copying,
            Some(it) if device.disk.is_whole() && it.current.contains(me) => CopyState::Unconfirmed,
            Some(_) if device.disk.is_whole() => CopyState::Outdated,
            Some(_) if self.setback.is_some() => CopyState::Failed,
            Some(_) => CopyState::Partial,
        };
        let is_relevant = |action: &Action| record.is_some() && !matches!(action, Action::Store(_));
        let setback = self.setback.as_ref().filter(|it| is_relevant(&it.0)).map(|it| it.1.clone());
        let problem = match record {
            None if self.record.as_ref().is_some_and(|it| it.is_deleted) => Some("is still being deleted".to_owned()),
            None => seen.obstacle.clone(),
            Some(it) if is_missing(it) && it.formatted > 0 && it.current.contains(me) => {
                Some("cannot find its copy".to_owned())
            }
            Some(_) => setback,
        };
        let is_promoted = self.goal == Goal::Promoted && self.requested.is_none();
        let failure = match seen.mount {
            _ if !is_promoted => None,
            Mount::Writable if self.record.as_ref().is_some_and(|it| it.primary.as_ref() == Some(me)) => None,
            Mount::Writable => Some("another node has become the primary"),
            Mount::Unusable => Some("its file system is not writable any more"),
            Mount::Absent => Some("it is not mounted any more"),
        };
        Publication {
            report: Report {
                state,
                percent: device.percent,
                is_connected: device.is_connected(),
                stored: seen.stored.clone(),
                problem,
                ..Report::default()
            },
            score: self.score(seen),
            is_promoted,
            failure: failure.map(str::to_owned),
        }
    }
}
