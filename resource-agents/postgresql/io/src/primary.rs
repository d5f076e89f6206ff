//! Steps of the primary: it chooses and records its synchronous standbys, and measures their lag.

use super::query::{self, State};
use super::relay::Call;
use super::supervisor::{GRACE, Instance};
use super::{Result, offer, server};
use api::replication::{Lags, ReplicationState};
use postgresql::{Lsn, Progress, Step, Synchronous};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

/// Time for which a promotion waits for its first standby, so that another failover is possible when clients arrive.
const STANDBY_TIMEOUT: Duration = Duration::from_secs(1);

pub(super) struct Primary {
    synchronous: Synchronous,
    /// `true` until a quorum has confirmed the last record.
    must_store: bool,
    /// `true` if commits may not wait for any standby. Only the checkpointer tells them to do so again.
    needs_checkpoint: bool,
    /// Checkpoint that was requested for this.
    checkpoint: Option<JoinHandle<Result>>,
    /// Start of the timeline.
    start: Lsn,
    /// End of the log at the last step.
    last_end: Lsn,
    /// Last time at which a standby could confirm writes.
    replicated: Instant,
    pub(super) lags: Lags,
}

impl Primary {
    pub(super) fn new(it: &mut Instance, synchronous: Synchronous, start: Lsn) -> Primary {
        (it.report.data, it.report.seen, it.score) = (None, [].into(), Some(offer::SCORE + 1));
        it.set_state(ReplicationState::Primary, None);
        Primary {
            synchronous,
            must_store: false,
            needs_checkpoint: false,
            checkpoint: None,
            start,
            last_end: start,
            replicated: Instant::now(),
            lags: Lags::new(),
        }
    }

    pub(super) fn has_standby(&self) -> bool {
        !self.must_store && !self.synchronous.record.standbys.is_empty()
    }

    /// Returns the time for which the promotion waits for [`Primary::has_standby`].
    pub(super) fn time_for_standbys(&self, it: &Instance) -> Duration {
        if it.cluster.reports.is_empty() { Duration::ZERO } else { STANDBY_TIMEOUT }
    }

    pub(super) fn step(&mut self, it: &mut Instance) {
        let result = it.read_state(false).and_then(|state| self.choose_standbys(it, &state).map(|()| state));
        let is_alone = self.replicated.elapsed() > GRACE;
        let (state, problem) = match result {
            Err(why) if it.failure.is_some() => (ReplicationState::Waiting, Some(format!("has failed: {why}"))),
            Err(why) => (ReplicationState::Primary, is_alone.then(|| format!("cannot check its standbys: {why}"))),
            Ok(_) if self.synchronous.configured.is_empty() => (
                ReplicationState::Primary,
                Some("has the only copy of new writes, and cannot fail over until a standby replicates".to_owned()),
            ),
            Ok(state) if is_alone && state.standby_names != server::standby_names(&self.synchronous.configured) => (
                ReplicationState::Blocked,
                Some("accepts no writes, because its configuration files have errors".to_owned()),
            ),
            Ok(_) if is_alone => (
                ReplicationState::Blocked,
                Some("accepts no writes until a standby replicates (`without_standby`)".to_owned()),
            ),
            Ok(state) => (
                ReplicationState::Primary,
                state
                    .unsafe_settings
                    .map(|it| format!("can lose acknowledged writes, because it has {it}"))
                    .or_else(|| describe_full_disk(it)),
            ),
        };
        it.set_state(state, problem);
    }

    fn choose_standbys(&mut self, it: &mut Instance, state: &State) -> Result {
        let Synchronous { record, configured, .. } = &self.synchronous;
        if let Some(later) =
            it.cluster.record.as_ref().filter(|it| it.system == record.system && it.timeline > record.timeline)
        {
            return Err(it.failure.insert(format!("{} was promoted later", later.primary)).clone());
        }
        if state.standby_names != server::standby_names(configured) {
            server::reload(&it.settings);
        }
        if !state.overridden.is_empty() {
            (self.synchronous, self.needs_checkpoint) = (Synchronous::new(record.clone(), configured.clone()), true);
        }
        self.must_store |= it.cluster.record.as_ref() != Some(&self.synchronous.record);
        let mut progress = self.measure(it, state);
        let is_last = it.cluster.reports.is_empty() || self.replicated.elapsed() > GRACE;
        loop {
            if self.must_store {
                it.relay.call::<()>(&Call::Store(self.synchronous.record.clone()))?;
                self.must_store = false;
            }
            server::configure(&it.settings, None, &self.synchronous.configured)?;
            self.needs_checkpoint |= self.synchronous.configured.is_empty();
            if self.needs_checkpoint {
                let is_synchronous =
                    std::mem::take(&mut progress.is_applied) && !self.synchronous.configured.is_empty();
                self.await_checkpoint(it, is_synchronous);
            }
            match self.synchronous.next_step(&progress, it.settings.continues_alone && is_last) {
                Some(Step::Store) => self.must_store = true,
                Some(Step::Configure) => {
                    progress.is_applied = false;
                    self.replicated = if progress.streaming.is_empty() { self.replicated } else { Instant::now() };
                }
                None => break,
            }
        }
        if state.senders.iter().any(|it| it.may_confirm && progress.streaming.contains_key(it.name.as_str())) {
            self.replicated = Instant::now();
        }
        it.reset_overridden(state)
    }

    /// Runs a checkpoint in the background. It only counts if the server has named standbys since before its start.
    fn await_checkpoint(&mut self, it: &Instance, is_synchronous: bool) {
        let settings = it.settings.clone();
        match self.checkpoint.take() {
            _ if !is_synchronous => {}
            Some(ended) if ended.is_finished() => self.needs_checkpoint = !matches!(ended.join(), Ok(Ok(()))),
            Some(running) => self.checkpoint = Some(running),
            None => self.checkpoint = Some(thread::spawn(move || query::request_checkpoint(&settings, None))),
        }
    }

    fn measure(&mut self, it: &Instance, state: &State) -> Progress {
        let configured = &self.synchronous.configured;
        let senders =
            state.senders.iter().filter_map(|sender| Some((it.cluster.nodes.get(sender.name.as_str())?, sender)));
        let lag = |replayed: Lsn| state.lsn.0.saturating_sub(replayed.0).next_multiple_of(1000);
        self.lags = senders.clone().filter_map(|(node, it)| Some((node.clone(), lag(it.replayed?)))).collect();
        let last_end = std::mem::replace(&mut self.last_end, state.lsn);
        let streaming = senders.filter_map(|(node, sender)| {
            let flushed = sender.flushed.filter(|flushed| sender.is_streaming && *flushed > self.start)?;
            // The connection to a lost host remains for seconds. If only its daemon restarts, the standby keeps up.
            (it.cluster.reports.contains_key(node) || flushed >= last_end).then(|| (node.clone(), flushed))
        });
        Progress {
            is_applied: state.overridden.is_empty()
                && state.standby_names == server::standby_names(configured)
                && state.senders.iter().all(|it| !it.may_confirm || configured.contains(it.name.as_str())),
            end: state.lsn,
            streaming: streaming.collect(),
        }
    }
}

/// Returns a problem if the disk of the data directory has less room than two segments of the WAL need.
fn describe_full_disk(it: &Instance) -> Option<String> {
    let disk = nix::sys::statvfs::statvfs(&it.settings.data).ok()?;
    (disk.blocks_available().saturating_mul(disk.fragment_size()) < 32 << 20)
        .then(|| format!("cannot write much longer: the disk of {} is full", it.settings.data.display()))
}
