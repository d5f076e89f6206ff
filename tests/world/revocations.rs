//! Operators revoke certificates. No later quorate view may lack an acknowledged revocation. Forced quorum can lose it
//! only until the nodes have met again.

use crate::checks::{Verdict, Violation};
use crate::cluster::MACHINES;
use crate::operators::{RequestKind, node_id};
use crate::world::World;
use api::control::{ControlRequest, Revocation};
use cib::{Durable, Generation};

/// Acknowledged revocations.
#[derive(Debug, Default)]
pub(crate) struct Revocations {
    /// `true` if operators revoke certificates in this world.
    pub(crate) is_used: bool,
    /// Fingerprint of each certificate, and the version in the reply.
    acknowledged: Vec<(String, Generation)>,
}

impl Revocations {
    /// Records that the revocation of a certificate was acknowledged.
    pub(crate) fn record_acknowledged(&mut self, certificate: String, generation: Generation) {
        self.acknowledged.push((certificate, generation));
    }

    /// Checks that a version has the revocations that were acknowledged earlier in its series. With `has_met_all`, it
    /// must have all of them.
    pub(crate) fn revocation_is_never_lost(&self, at: usize, durable: &Durable, has_met_all: bool) -> Verdict {
        let version = durable.generation;
        let is_due =
            |since: &Generation| has_met_all || since.term.series() == version.term.series() && *since <= version;
        let lost = self.acknowledged.iter().find(|(it, since)| is_due(since) && !durable.revoked.contains_key(it));
        let Some((certificate, since)) = lost else { return Ok(()) };
        let text = format!("version {version} of {} accepts {certificate}, which was revoked in {since}", MACHINES[at]);
        Err(Violation::new("revocation_is_never_lost", text))
    }
}

impl World {
    /// Sometimes draws a request to revoke a certificate. No daemon uses that certificate.
    pub(crate) fn draw_revocation(&mut self) -> Option<(RequestKind, ControlRequest)> {
        if !self.revocations.is_used || self.rare_rng.u32(0..5) > 0 {
            return None;
        }
        let certificate = format!("sha256:{:064}", self.next_id());
        let revocation = Revocation::of_certificate(node_id(0), certificate.clone());
        Some((RequestKind::Revocation(certificate), ControlRequest::Revoke(revocation)))
    }

    /// Checks that the disks of a recovered cluster have all acknowledged revocations.
    pub(crate) fn check_stored_revocations(&mut self) {
        let mut disks = self.installed_nodes().filter_map(|at| Some((at, self.machines[at].disk.durable.as_ref()?)));
        let verdict = disks.try_for_each(|(at, durable)| self.revocations.revocation_is_never_lost(at, durable, true));
        drop(disks);
        self.record_violation(verdict);
    }
}
