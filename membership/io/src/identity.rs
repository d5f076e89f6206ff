//! Identity of a node: the cluster's certificate authority, the certificate that it signs for each node, and the files
//! that hold them.
//!
//! Trust rests on one authority (ECDSA P-256) per cluster: a node with a certificate signed by it for the name `beta`
//! *is* node beta, from whatever address it connects. The certificate contains the node name twice: as the common name,
//! for display, and as a DNS name in an exact encoding (see [`name`]), for the check. It also contains the cluster's
//! id, drawn when the first authority is created. Clusters therefore never mix, even with the same authority and name.
//!
//! `ca.pem` may hold several certificates. While the authority is being replaced, every node trusts the old and the new
//! one, until all nodes have a certificate of the new one. A stolen certificate is revoked by its fingerprint: nodes
//! refuse it from then on, even if the authority is trusted.
//!
//! The certificate of a member states this role (see [`CertificateRole`]). Only introductions require it: on links, the
//! cluster file determines which nodes are members.
//!
//! A member can vouch for a guest that it starts (see [`issue_guest_keys`]). Such a certificate is valid only for the
//! connections of that guest to the members.
//!
//! ```text
//! authority directory           node directory
//!   ca.pem   0644                 ca.pem    0644
//!   ca.key   0600                 node.pem  0644
//!                                 node.key  0600
//! ```

mod authority;
mod certificate;
mod files;
pub(crate) mod name;

pub use authority::{Authority, CertificateRole, KeyFiles, NodeKeys, issue_guest_keys};
pub use certificate::Certificate;
pub use name::certificate_node as node_named_in;

use config::NodeId;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, UnixTime};
use std::collections::BTreeSet;
use std::fmt;
use std::io;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// File with the certificates of the cluster's authority.
const CA_CERTIFICATE: &str = "ca.pem";
/// File with the authority's private key.
const CA_KEY: &str = "ca.key";
/// File with a node's certificate.
const NODE_CERTIFICATE: &str = "node.pem";
/// File with a node's private key.
const NODE_KEY: &str = "node.key";

/// Error while a certificate is created, written or used.
#[derive(Debug, thiserror::Error)]
pub enum IdentityError {
    /// A file does not exist.
    #[error(
        "{what} {path} does not exist; create it with `paceline cluster init`, or copy the node's key directory again"
    )]
    Missing {
        /// Content that is expected in the file.
        what: &'static str,
        /// Path of the file.
        path: PathBuf,
    },
    /// A file could not be read.
    #[error("cannot read {path}: {source}")]
    Read {
        /// Path of the file.
        path: PathBuf,
        /// Error from the system.
        source: io::Error,
    },
    /// A file could not be written.
    #[error("cannot write {path}: {source}")]
    Write {
        /// Path of the file.
        path: PathBuf,
        /// Error from the system.
        source: io::Error,
    },
    /// Other users can read a private key.
    #[error("{path} can be read by other users (mode {mode:03o}); run `chmod 600 {path}` and consider a new key")]
    Exposed {
        /// Path of the key file.
        path: PathBuf,
        /// Permission bits of the file.
        mode: u32,
    },
    /// A file has invalid content.
    #[error("{path} is not usable: {reason}; restore it, or issue this node a new certificate")]
    Damaged {
        /// Path of the file.
        path: PathBuf,
        /// Reason why the content is invalid.
        reason: String,
    },
    /// The certificate is not valid yet. This resolves itself once the clock is set.
    #[error("the certificate {0} is not valid yet: is the clock of this host right?")]
    NotYetValid(PathBuf),
    /// A key or certificate cannot be created.
    #[error("cannot create a certificate for {subject}: {reason}")]
    Make {
        /// Name of the node or cluster that the key or certificate is for.
        subject: String,
        /// Reason why the key or certificate cannot be created.
        reason: String,
    },
}

/// Keys and certificates with which a node proves its identity and checks its peers. See [`Identity::load`].
#[derive(Clone)]
pub struct Identity {
    node: NodeId,
    authorities: Vec<CertificateDer<'static>>,
    certificate: CertificateDer<'static>,
    /// Certificate of the member that signed `certificate`, if this node is a guest without one of the authority.
    issuer: Option<CertificateDer<'static>>,
    key: Arc<PrivateKeyDer<'static>>,
    about: Certificate,
    revoked: BTreeSet<[u8; 32]>,
}

impl fmt::Debug for Identity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Identity").field("node", &self.node).finish_non_exhaustive()
    }
}

impl Identity {
    /// Reads `ca.pem`, `node.pem` and `node.key` from `dir`, and checks that they match and that the certificate is
    /// valid now.
    ///
    /// # Errors
    /// [`IdentityError`] names the file and the remedy.
    pub fn load(dir: &Path) -> Result<Identity, IdentityError> {
        let key_path = dir.join(NODE_KEY);
        let key_pem = files::read_file(&key_path, "the node's private key")?;
        files::check_permissions(&key_path)?;
        let authorities = files::read_certificates(&dir.join(CA_CERTIFICATE), "the cluster's certificate")?;
        let certificate_path = dir.join(NODE_CERTIFICATE);
        let mut chain = files::read_certificates(&certificate_path, "the node's certificate")?;
        let certificate = chain.remove(0);
        // Operators may have appended the certificate of the authority.
        let issuer = chain.into_iter().find(|it| name::certificate_node(it).is_some());
        let key = PrivateKeyDer::from_pem_slice(&key_pem).map_err(|error| IdentityError::Damaged {
            path: key_path.clone(),
            reason: format!("it contains no private key ({error})"),
        })?;
        let damaged = |reason| IdentityError::Damaged { path: certificate_path.clone(), reason };
        let node =
            verify_chain(&authorities, &certificate, issuer.as_ref()).map_err(|reason| match reason.as_str() {
                NOT_YET_VALID => IdentityError::NotYetValid(certificate_path.clone()),
                _ => damaged(reason),
            })?;
        let about = Certificate::read(&certificate).map_err(damaged)?;
        let identity =
            Identity { node, authorities, certificate, issuer, key: Arc::new(key), about, revoked: BTreeSet::new() };
        crate::quic::check_key_pair(&identity).map_err(|reason| IdentityError::Damaged { path: key_path, reason })?;
        Ok(identity)
    }

    /// Returns the node that the certificate was issued for.
    #[must_use]
    pub fn node(&self) -> &NodeId {
        &self.node
    }

    /// Returns the details of this node's certificate.
    #[must_use]
    pub fn certificate_details(&self) -> &Certificate {
        &self.about
    }

    /// Returns the authority that expires last: one that is being replaced may expire earlier.
    #[must_use]
    pub fn latest_authority(&self) -> Option<Certificate> {
        let known = self.authorities.iter().filter_map(|authority| Certificate::read(authority).ok());
        known.max_by_key(|authority| authority.expires)
    }

    /// Replaces the set of revoked certificates, given by their fingerprints.
    #[must_use]
    pub fn with_revoked(mut self, revoked: BTreeSet<[u8; 32]>) -> Identity {
        self.revoked = revoked;
        self
    }

    /// Returns the fingerprints of the revoked certificates.
    pub(crate) fn revoked(&self) -> &BTreeSet<[u8; 32]> {
        &self.revoked
    }

    /// Checks what the TLS handshake does not: returns a reason to refuse a peer's certificate if it was revoked or
    /// belongs to another cluster.
    fn find_objection(&self, certificate: &CertificateDer<'_>) -> Option<String> {
        let about = match Certificate::read(certificate) {
            Ok(about) => about,
            Err(reason) => return Some(format!("its certificate cannot be read: {reason}")),
        };
        if self.revoked.contains(&about.fingerprint) {
            let fingerprint = config::format_fingerprint(&about.fingerprint);
            return Some(format!("its certificate {fingerprint} was revoked; the node needs new keys"));
        }
        let id = |of: &Certificate| of.cluster.clone().unwrap_or_else(|| "none".to_owned());
        (about.cluster != self.about.cluster).then(|| {
            let (theirs, ours) = (id(&about), id(&self.about));
            format!("its certificate belongs to another cluster: the cluster id is {theirs} instead of {ours}")
        })
    }

    /// Returns a reason to refuse a certificate that TLS has accepted: that of [`Identity::find_objection`], or that
    /// its authority is no longer trusted.
    #[must_use]
    pub fn rejection_reason(&self, certificate: &CertificateDer<'_>) -> Option<String> {
        let untrusted = || "the authority of its certificate is no longer trusted".to_owned();
        self.find_objection(certificate).or_else(|| (!self.trusts_issuer(certificate)).then(untrusted))
    }

    /// Returns the node that vouches for a guest's certificate, which TLS has accepted together with `issuer`.
    ///
    /// # Errors
    /// The reason to refuse one of the two certificates.
    pub fn check_guest(&self, certificate: &CertificateDer<'_>, issuer: &CertificateDer<'_>) -> Result<NodeId, String> {
        let member = name::certificate_node(issuer).ok_or("the issuer of its certificate is not a node")?;
        let of_issuer = self.rejection_reason(issuer).map(|reason| format!("{member} has started it, and {reason}"));
        of_issuer.or_else(|| self.find_objection(certificate)).map_or(Ok(member), Err)
    }

    /// Returns `false` if none of the authorities that this node trusts now has signed the certificate.
    fn trusts_issuer(&self, certificate: &CertificateDer<'_>) -> bool {
        !verify_certificate(&self.authorities, certificate).is_err_and(|reason| reason.starts_with(UNTRUSTED))
    }

    /// Replaces the trusted authorities with those of `other`.
    #[cfg(test)]
    pub(crate) fn trusting_as(mut self, other: &Identity) -> Identity {
        self.authorities = other.authorities.clone();
        self
    }

    /// Returns the trusted authorities. One of them must have signed a peer's certificate.
    pub(crate) fn authorities(&self) -> &[CertificateDer<'static>] {
        &self.authorities
    }

    /// Returns this node's certificate.
    #[must_use]
    pub fn certificate(&self) -> &CertificateDer<'static> {
        &self.certificate
    }

    /// Returns the certificates that this node presents: its own, and that of a member that vouches for it.
    pub(crate) fn chain(&self) -> Vec<CertificateDer<'static>> {
        std::iter::once(&self.certificate).chain(&self.issuer).cloned().collect()
    }

    /// Returns this node's private key.
    #[must_use]
    pub fn key(&self) -> &PrivateKeyDer<'static> {
        &self.key
    }
}

/// Start of the error text for a certificate that no trusted authority signed.
const UNTRUSTED: &str = "it is not signed by the cluster's authority";

/// Error text for a certificate that is not valid yet.
const NOT_YET_VALID: &str = "the certificate is not valid yet (or the clock of this host is wrong)";

/// Like [`verify_certificate`], for a certificate that the node with the certificate `issuer` may have signed instead.
pub(crate) fn verify_chain(
    authorities: &[CertificateDer<'_>],
    certificate: &CertificateDer<'_>,
    issuer: Option<&CertificateDer<'_>>,
) -> Result<NodeId, String> {
    let Some(issuer) = issuer else { return verify_certificate(authorities, certificate) };
    verify_certificate(authorities, issuer)?;
    verify_certificate(std::slice::from_ref(issuer), certificate)
}

/// Returns the node that a certificate was issued for, if one of `authorities` signed it and it is valid now.
fn verify_certificate(authorities: &[CertificateDer<'_>], certificate: &CertificateDer<'_>) -> Result<NodeId, String> {
    let anchors: Result<Vec<_>, _> = authorities.iter().map(webpki::anchor_from_trusted_cert).collect();
    let anchors = anchors.map_err(|error| format!("bad {CA_CERTIFICATE}: {error}"))?;
    let parsed = webpki::EndEntityCert::try_from(certificate).map_err(|error| error.to_string())?;
    parsed
        .verify_for_usage(
            webpki::ALL_VERIFICATION_ALGS,
            &anchors,
            &[],
            UnixTime::now(),
            webpki::KeyUsage::client_auth(),
            None,
            None,
        )
        .map_err(|error| match error {
            webpki::Error::UnknownIssuer | webpki::Error::InvalidSignatureForPublicKey => {
                format!("{UNTRUSTED} in {CA_CERTIFICATE}")
            }
            webpki::Error::CertExpired { .. } => {
                "the certificate has expired (or the clock of this host is wrong)".into()
            }
            webpki::Error::CertNotValidYet { .. } => NOT_YET_VALID.to_owned(),
            other => format!("the certificate cannot be verified: {other}"),
        })?;
    name::certificate_node(certificate).ok_or_else(|| "the certificate does not name a paceline node".to_owned())
}

#[cfg(test)]
mod tests;
