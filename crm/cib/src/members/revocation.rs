//! Revoked certificates, which members reject although the cluster's CA signed them: anyone with the private key could
//! impersonate the node. They are stored with the cluster file, so that all members learn of them at the same point in
//! the order, and offline nodes when they return.

use crate::apply::{ChangeNews, ViewContext, require_quorum};
use crate::{Cib, Durable};
use api::RefusedChange;
use api::control::{Refusal, Revocation};

/// Maximum number of revoked certificates. To revoke more, the CA has to be replaced.
const MAX_REVOKED: usize = 1000;

/// Highest serial number that can be revoked, in the year 2255. Later certificates need higher ones.
const MAX_SERIAL: u64 = 1 << 53;

impl Durable {
    /// Returns `true` if these certificates are revoked.
    #[must_use]
    pub fn has_revoked(&self, Revocation { node, certificate, serials_below }: &Revocation) -> bool {
        certificate.as_ref().is_none_or(|it| self.revoked.contains_key(it))
            && serials_below.as_ref() <= self.revoked_below.get(node)
    }

    /// Checks that these certificates can be revoked.
    pub fn may_revoke(&self, revocation: &Revocation) -> Result<(), RefusedChange> {
        let refuse = |what: String, hint| Err(RefusedChange::new(Refusal::Invalid, what, Some(hint)));
        let Revocation { node, certificate, serials_below } = revocation;
        let is_valid =
            |text: &str| config::parse_fingerprint(text).is_some_and(|it| config::format_fingerprint(&it) == text);
        if let Some(text) = certificate.as_ref().filter(|it| !is_valid(it)) {
            return refuse(format!("{text:?} is not a certificate fingerprint"), "see: paceline cluster keys show");
        }
        if serials_below.map_or(certificate.is_none(), |it| it > MAX_SERIAL) {
            let what = "a revocation needs a fingerprint or a valid serial number".to_owned();
            return refuse(what, "see: paceline cluster keys revoke --help");
        }
        if self.revoked.len() >= MAX_REVOKED && certificate.as_ref().is_some_and(|it| !self.revoked.contains_key(it))
            || self.revoked_below.len() >= MAX_REVOKED && !self.revoked_below.contains_key(node)
        {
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
        if self.durable.has_revoked(revocation) {
            return Ok(None);
        }
        let Revocation { node, certificate, serials_below } = revocation.clone();
        self.durable.revoked.extend(certificate.map(|it| (it, node.clone())));
        let highest = serials_below.max(self.durable.revoked_below.get(&node).copied());
        self.durable.revoked_below.extend(highest.map(|it| (node, it)));
        self.create_version(context);
        Ok(Some(ChangeNews::Revoked(revocation.clone())))
    }
}
