//! Two releases in one cluster. Daemons restart with the other release at random times, and operators upgrade the
//! cluster. The later release sends a message that the earlier one cannot read, once its protocol version is active.

use crate::checks::{Verdict, Violation};
use crate::cluster::MACHINES;
use crate::mutation::Mutation;
use crate::operators::{RequestKind, node_id};
use crate::trace::note;
use crate::world::World;
use api::control::ControlRequest;
use bytes::Bytes;
use fastrand::Rng;
use membership::{FIRST_PROTOCOL, Release, Versions};

/// Protocol version that only the later release supports.
const LATER: u8 = FIRST_PROTOCOL + 1;

/// Message that only the later release can read.
const MESSAGE: &[u8] = b"\x7f a message of the later release";

/// State of the releases.
#[derive(Debug)]
pub(crate) struct Releases {
    rng: Rng,
    /// `true` in worlds with two releases.
    is_mixed: bool,
    /// `true` after an operator has requested an upgrade. Then no operator returns to the earlier release.
    is_requested: bool,
}

impl Releases {
    /// Creates the state for a world. One in eight ordinary worlds has two releases, or all with `always`.
    pub(crate) fn new(seed: u64, ordinary: bool, always: bool) -> Releases {
        let mut rng = Rng::with_seed(seed ^ 0x7265_6c65_6173_6573);
        let is_mixed = ordinary && rng.u32(0..8) == 0 || always;
        Releases { rng, is_mixed, is_requested: false }
    }
}

fn release(is_later: bool) -> Release {
    let name = if is_later { "0.2.0" } else { "0.1.0" }.to_owned();
    Release { name, protocol: Versions { oldest: FIRST_PROTOCOL, newest: FIRST_PROTOCOL + u8::from(is_later) } }
}

impl World {
    /// Returns the release with which a daemon starts: sometimes, another one is installed.
    pub(crate) fn install_release(&mut self, at: usize) -> Release {
        if !self.releases.is_mixed {
            return Release::current();
        }
        // The earlier release could neither join the cluster nor read the state of its node.
        let is_needed = self.releases.is_requested || self.is_upgraded();
        let rng = &mut self.releases.rng;
        let is_later = match self.machines[at].release.as_ref() {
            None => rng.bool(),
            Some(present) => (present.protocol.newest == LATER) != (rng.u32(0..3) == 0),
        };
        let chosen = release(is_later || is_needed);
        note!(self, Some(at), "RELEASE {}", chosen.name);
        self.machines[at].release = Some(chosen.clone());
        chosen
    }

    /// Sometimes requests an upgrade of the cluster, or the restart of a daemon with the installed release.
    pub(crate) fn draw_upgrade(&mut self) -> Option<(RequestKind, ControlRequest)> {
        if !self.releases.is_mixed {
            return None;
        }
        let rng = &mut self.releases.rng;
        match rng.u32(0..10) {
            0 => {
                self.releases.is_requested = true;
                Some((RequestKind::Other, ControlRequest::Upgrade { dry_run: false }))
            }
            1..=3 => {
                let node = node_id(rng.usize(0..self.machines.len()));
                Some((RequestKind::Leave, ControlRequest::RestartDaemon { node, wait: false }))
            }
            _ => None,
        }
    }

    /// Returns `true` if two daemons support a common protocol version that is not older than that of the cluster.
    pub(crate) fn has_common_protocol(&self, one: usize, other: usize) -> bool {
        let supported = |at: usize| {
            let protocol = self.machines[at].daemon.as_ref()?.node.cib().durable.protocol;
            Some(Versions { oldest: protocol, ..self.machines[at].release.as_ref()?.protocol })
        };
        let (Some(one), Some(other)) = (supported(one), supported(other)) else { return true };
        one.highest_common(other).is_some()
    }

    /// Checks that no node is refused because of its release: an upgrade requires that all nodes support it.
    pub(crate) fn no_release_is_refused(&self, one: usize, other: usize) -> Verdict {
        if self.has_common_protocol(one, other) {
            return Ok(());
        }
        let text = format!("{} and {} have no common protocol version", MACHINES[one], MACHINES[other]);
        Err(Violation::new("no_release_is_refused", text))
    }

    /// Returns the message of the later release, if the node sends it now.
    pub(crate) fn draw_later_message(&mut self, at: usize) -> Option<Bytes> {
        let is_later = self.machines[at].release.as_ref().is_some_and(|release| release.protocol.newest == LATER);
        if !is_later || self.releases.rng.u32(0..4) != 0 {
            return None;
        }
        let is_active = self.machines[at].daemon.as_ref()?.node.cib().durable.protocol >= LATER;
        (is_active || self.mutation == Some(Mutation::SpeaksEarly)).then(|| Bytes::from_static(MESSAGE))
    }

    /// Handles the message of the later release, and checks that the node can read it. Returns `false` for others.
    pub(crate) fn read_later_message(&mut self, at: usize, payload: &[u8]) -> bool {
        if payload != MESSAGE {
            return false;
        }
        let can_read = self.machines[at].release.as_ref().is_some_and(|release| release.protocol.newest == LATER);
        if !can_read {
            let text = format!("{} received a message that its release cannot read", MACHINES[at]);
            self.record_violation(Err(Violation::new("messages_are_understood", text)));
        }
        true
    }

    /// Returns `true` if the protocol version of the later release is active on a node, or was when it was last on.
    pub(crate) fn is_upgraded(&self) -> bool {
        self.machines.iter().any(|machine| {
            let running = machine.daemon.as_ref().map(|daemon| &daemon.node.cib().durable);
            running.into_iter().chain(&machine.disk.durable).any(|durable| durable.protocol >= LATER)
        })
    }
}
