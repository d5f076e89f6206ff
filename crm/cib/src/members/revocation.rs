//! Revoked certificates, which members reject although the cluster's CA signed them: anyone with the private key could
//! impersonate the node. They are stored with the cluster file, so that all members learn of them at the same point in
//! the order, and offline nodes when they return.

use crate::apply::{ChangeNews, ViewContext, require_quorum};
use crate::{Cib, Durable};
use api::RefusedChange;
use api::control::{Refusal, Revocation};

/// Maximum number of revoked certificates. To revoke more, the CA has to be replaced.
const MAX_REVOKED: usize = 1000;

impl Durable {
    /// Checks that this certificate can be revoked.
    pub fn may_revoke(&self, revocation: &Revocation) -> Result<(), RefusedChange> {
        let refuse = |what: String, hint| Err(RefusedChange::new(Refusal::Invalid, what, Some(hint)));
        let certificate = &revocation.certificate;
        let read = config::parse_fingerprint(certificate);
        if read.is_none_or(|bytes| config::format_fingerprint(&bytes) != *certificate) {
            let what = format!("{certificate:?} is not a certificate fingerprint");
            return refuse(what, "see: paceline cluster keys show");
        }
        if self.revoked.len() >= MAX_REVOKED && !self.revoked.contains_key(certificate) {
            let what = format!("cannot revoke the certificate: limit of {MAX_REVOKED} reached");
            return refuse(what, "to replace the CA: paceline cluster keys replace-authority");
        }
        Ok(())
    }
}

impl Cib {
    pub(crate) fn revoke(
        &mut self,
        revocation: &Revocation,
        context: ViewContext,
    ) -> Result<Option<ChangeNews>, RefusedChange> {
        require_quorum(context, "the certificate was not revoked")?;
        self.durable.may_revoke(revocation)?;
        let known = self.durable.revoked.insert(revocation.certificate.clone(), revocation.node.clone());
        if known.is_some_and(|node| node == revocation.node) {
            return Ok(None);
        }
        self.create_version(context);
        Ok(Some(ChangeNews::Revoked(revocation.clone())))
    }
}
