//! Part of a remote node in its reboot. It runs each step that a member with quorum lists, and only once.

use super::{RemoteEffect, RemoteReport};
use crate::reboot_command::{preparation_invocation, preparation_problem};
use cib::{RebootStep, RemoteReboot};
use config::NodeId;
use resource_agents::{InvocationId, InvocationResult};

/// Number of the invocation that prepares a reboot.
pub(super) const PREPARATION: InvocationId = InvocationId(u64::MAX);

/// Last step that this node has begun.
#[derive(Debug, Default)]
pub(super) struct OwnReboot {
    last: Option<RemoteReboot>,
    /// Result of the step, once it has one.
    result: Option<Result<(), String>>,
}

impl OwnReboot {
    /// Begins the listed step if it is new. Returns its result, which the member lacks.
    pub(super) fn follow(&mut self, listed: &RemoteReboot, effects: &mut Vec<RemoteEffect>) -> Option<RemoteReport> {
        // A member that lags behind may list an earlier step.
        if self.last.as_ref().is_none_or(|last| last.turn_ms != listed.turn_ms || last.step < listed.step) {
            (self.last, self.result) = (Some(listed.clone()), None);
            match &listed.step {
                RebootStep::Prepare(Some(command)) => {
                    effects.push(RemoteEffect::Start(PREPARATION, preparation_invocation(command)));
                }
                RebootStep::Prepare(None) => self.result = Some(Ok(())),
                RebootStep::Reboot => effects.push(RemoteEffect::Reboot),
            }
        }
        let result = self.result.clone().filter(|_| self.last.as_ref() == Some(listed))?;
        Some(RemoteReport::Reboot { turn_ms: listed.turn_ms, result })
    }

    /// Handles the end of the command.
    pub(super) fn on_prepared(&mut self, me: &NodeId, finished: &InvocationResult) {
        if let Some(RemoteReboot { step: RebootStep::Prepare(Some(command)), .. }) = &self.last {
            self.result = Some(preparation_problem(command, me, finished).map_or(Ok(()), Err));
        }
    }

    /// Records that the host cannot reboot.
    pub(super) fn on_failure(&mut self, me: &NodeId, why: &str) {
        self.result = Some(Err(format!("{me} does not reboot: {why}")));
    }

    /// Returns `true` if the cluster reboots this host now.
    pub(super) fn is_rebooting(&self) -> bool {
        self.result.is_none() && self.last.as_ref().is_some_and(|last| last.step == RebootStep::Reboot)
    }
}
