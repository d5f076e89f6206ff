//! State that an instance has in every role.

use crate::{Chore, Error, Handover, Inspection, Options, Output, Report, Result, Server, SlotChange, Snapshot, State};
use api::replication::{Replication, ReplicationState};
use std::collections::BTreeMap;
use std::time::{Duration, Instant};

/// Time for which a passing condition is no problem.
pub(crate) const GRACE: Duration = Duration::from_secs(3);

/// Time without a new client after which the server has failed.
pub(crate) const SERVER_TIMEOUT: Duration = Duration::from_secs(10);

/// Time after which a change of slots is repeated that has failed. The server logs each failure.
pub(crate) const SLOT_PAUSE: Duration = Duration::from_secs(10);

/// Maximum length of a problem in a report, in bytes.
const MAX_PROBLEM: usize = 1000;

pub(crate) struct Context {
    pub(crate) options: Options,
    pub(crate) now: Instant,
    pub(crate) outputs: Vec<Output>,
    pub(crate) cluster: Snapshot,
    pub(crate) report: Report,
    /// Promotion score, if the instance may be promoted.
    pub(crate) score: Option<u32>,
    /// Reason for which the cluster must restart the instance.
    pub(crate) failure: Option<Error>,
    pub(crate) handover: Handover,
    /// Result of the last inspection.
    pub(crate) inspection: Inspection,
    /// Last failure of each chore, and its time.
    pub(crate) failed: BTreeMap<Chore, (Error, Instant)>,
    /// Last time at which the server accepted a new client.
    pub(crate) accepted: Instant,
    /// Number of the last checkpoint that was requested.
    pub(crate) checkpoints: u64,
}

impl Context {
    pub(crate) fn since(&self, time: Instant) -> Duration {
        self.now.saturating_duration_since(time)
    }

    pub(crate) fn log(&mut self, line: String) {
        self.outputs.push(Output::Log(line));
    }

    /// Returns the failure of a chore since the last call.
    pub(crate) fn take_result(&mut self, chore: Chore) -> Result {
        self.failed.remove(&chore).map_or(Ok(()), |(why, _)| Err(why))
    }

    /// Changes slots, unless that has just failed.
    pub(crate) fn change_slots(&mut self, changes: Vec<(String, SlotChange)>) {
        if !changes.is_empty() && self.failed.get(&Chore::Slots).is_none_or(|(_, at)| self.since(*at) >= SLOT_PAUSE) {
            self.outputs.push(Output::ChangeSlots(changes));
        }
    }

    /// Requests a checkpoint, and returns its number.
    pub(crate) fn request_checkpoint(&mut self) -> u64 {
        self.checkpoints += 1;
        self.outputs.push(Output::Checkpoint(self.checkpoints));
        self.checkpoints
    }

    /// Returns the state of a server that should be open. Records a failure if it is not, or has the other role.
    pub(crate) fn check_server(&mut self, server: Server, is_standby: bool) -> Result<State> {
        let (state, has_failed) = match server {
            Server::Open(Ok(state)) if state.is_standby != is_standby => (Err(Error::ChangedRole), true),
            Server::Open(state) => (state, false),
            Server::Absent | Server::Ended(_) | Server::Stopping => (Err(Error::Ended), true),
            Server::Closed => (Err(Error::Silent), self.since(self.accepted) > SERVER_TIMEOUT),
        };
        self.failure = state.as_ref().err().filter(|_| has_failed).cloned();
        state
    }

    /// Removes values from `postgresql.auto.conf` that replace those of the agent.
    pub(crate) fn reset_overridden(&mut self, state: &State) {
        if !state.overridden.is_empty() {
            self.log(format!("resetting {}, which only the cluster may set", state.overridden.join(", ")));
            self.outputs.push(Output::ResetSettings(state.overridden.clone()));
        }
    }

    pub(crate) fn set_state(&mut self, state: ReplicationState, problem: Option<String>) {
        let problem = problem.map(|text| text[..text.floor_char_boundary(MAX_PROBLEM)].replace(char::is_control, " "));
        self.report.replication = Replication { state, problem, ..Replication::default() };
    }

    /// Adds the remedy for data that the agent does not replace by itself.
    pub(crate) fn with_remedy(&self, why: Error) -> Error {
        Error::NeedsCopy(why.into(), self.options.data.clone())
    }
}
