//! A member that responds is fenced only if it cannot stop a service: the stop failed, and the service still runs, or
//! its agent does not report whether it does.

use super::{Verdict, Violation};
use resource_agents::Exit;
use std::collections::{BTreeMap, BTreeSet};

/// Resource to stop.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum StopTarget {
    /// Resource by its index.
    Service(usize),
    Store,
    Guest,
    /// Service that prefers the remote node.
    Remote,
    /// Resource that runs the remote node as a guest.
    RemoteMachine,
}

/// Failed stops, by the id of the daemon process that tried them.
#[derive(Debug, Default)]
pub(crate) struct FailedStops {
    /// Failed stops after which no agent has checked the service yet, and whether the second stop has succeeded.
    unseen: BTreeMap<(u64, StopTarget), bool>,
    /// Daemons that could not stop a service, so that fencing is justified.
    called_for: BTreeSet<u64>,
}

impl FailedStops {
    /// Records the result of a stop.
    pub(crate) fn record_stop(&mut self, run_id: u64, what: StopTarget, exit: &Exit) {
        if *exit != Exit::Code(0) {
            self.unseen.insert((run_id, what), false);
        } else if self.unseen.remove(&(run_id, what)) == Some(false) {
            // After a kill, a stop may succeed without any effect. So the check still decides.
            self.unseen.insert((run_id, what), true);
        }
    }

    /// Records the real result of a status check. Returns `true` if this is the first check after a failed stop.
    pub(crate) fn record_status(&mut self, run_id: u64, what: StopTarget, exit: &Exit) -> bool {
        let after_stop = self.unseen.remove(&(run_id, what)).is_some();
        if after_stop && *exit != Exit::Code(7) {
            self.called_for.insert(run_id);
        }
        after_stop
    }

    /// Records that nothing but a fencing can end a service of this daemon.
    pub(crate) fn call_for_fencing(&mut self, run_id: u64) {
        self.called_for.insert(run_id);
    }

    /// Checks that fencing of a node is justified. `run_id` is the id of its daemon process.
    pub(crate) fn no_needless_fencing(&self, target: &str, run_id: u64) -> Verdict {
        if self.called_for.contains(&run_id) {
            return Ok(());
        }
        let text = format!("{target} is fenced although it is online and can stop all its services");
        Err(Violation::new("no_needless_fencing", text))
    }
}
