//! Identity of a node: the cluster's certificate authority, the certificate that it signs for each node, and the files
//! that hold them.
//!
//! Trust rests on one authority (ECDSA P-256) per cluster: a node with a certificate signed by it for the name `beta`
//! *is* node beta, from whatever address it connects. The certificate contains the node name twice: as the common name,
//! for display, and as a DNS name in an exact encoding (see [`name`]), for the check. It also contains the cluster's
//! id, drawn when the first authority is created. Clusters therefore never mix, even with the same authority and name.
//!
//! A member can vouch for a guest that it starts, and for a new authority: see [`chain`]. The package `certificates`
//! decides when a certificate with a valid signature is refused.
//!
//! ```text
//! authority directory           node directory
//!   ca.pem   0644                 ca.pem      0644
//!   ca.key   0600                 node.pem    0644
//!                                 node.key    0600
//!                                 trust.json  0644  trust list; without it, ca.pem counts
//!                                 reset.key   0600  from the first renewal on
//!                                 next.key    0600  key and certificate, while they replace the old ones
//! ```

mod authority;
mod chain;
mod details;
mod files;
pub(crate) mod name;
mod node_files;

pub use authority::{Authority, PrivateKey};
pub use chain::{Peer, cluster_id, decode_pem, verify_chain};
pub use details::{CertificateDetails, wall_ms};
pub use node_files::{KeyFiles, read_trust_list, save_trust_list};

use certificates::{Certificate, Objection, TrustList};
use config::NodeId;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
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
    #[error("{what} {path} does not exist; create it with `paceline cluster init` or `paceline cluster join`")]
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
    #[error("{path} is not usable: {reason}; restore it, or join again for a new certificate")]
    Damaged {
        /// Path of the file.
        path: PathBuf,
        /// Reason why the content is invalid.
        reason: String,
    },
    /// The authority can no longer sign certificates.
    #[error("the certificate authority in {0} has expired, or the clock of this host is wrong")]
    Expired(PathBuf),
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
    trust: Arc<TrustList>,
    certificate: CertificateDer<'static>,
    /// Certificate of the member that signed `certificate`, if this node is a guest without one of the authority.
    issuer: Option<CertificateDer<'static>>,
    key: Arc<PrivateKeyDer<'static>>,
    /// Secret with which the next daemon resets the connections of this one. It stays when the key is replaced.
    reset_secret: Arc<[u8]>,
    about: Certificate,
    /// Fingerprints of single revoked certificates, from the CIB.
    revoked: BTreeSet<[u8; 32]>,
}

impl fmt::Debug for Identity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Identity").field("node", self.node()).finish_non_exhaustive()
    }
}

impl Identity {
    /// Verifies the signatures of `chain`, which begins with the certificate of the node.
    fn new(
        trust: TrustList,
        chain: &[CertificateDer<'static>],
        key: PrivateKeyDer<'static>,
    ) -> Result<Identity, String> {
        let certificate = chain.first().ok_or("it contains no certificate")?.clone();
        // Operators may have appended the certificate of the authority.
        let issuer = chain[1..].iter().find(|it| name::certificate_node(it).is_some()).cloned();
        let own: Vec<_> = std::iter::once(certificate.clone()).chain(issuer.clone()).collect();
        Ok(Identity {
            about: verify_chain(&trust, &BTreeSet::new(), &own)?.certificate,
            trust: Arc::new(trust),
            certificate,
            issuer,
            reset_secret: ring::digest::digest(&ring::digest::SHA256, key.secret_der()).as_ref().into(),
            key: Arc::new(key),
            revoked: BTreeSet::new(),
        })
    }

    /// Returns the node that the certificate was issued for.
    #[must_use]
    pub fn node(&self) -> &NodeId {
        &self.about.node
    }

    /// Returns the details of this node's certificate.
    #[must_use]
    pub fn certificate_details(&self) -> &Certificate {
        &self.about
    }

    /// Returns the authorities and certificates that this node knows.
    #[must_use]
    pub fn trust_list(&self) -> &TrustList {
        &self.trust
    }

    /// Replaces the authorities and certificates that this node knows.
    #[must_use]
    pub fn with_trust_list(mut self, trust: TrustList) -> Identity {
        self.trust = Arc::new(trust);
        self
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

    /// Checks the certificates of a new connection. TLS checks only their signatures, so that a peer with an outdated
    /// one can still get the reason, an introduction or its dismissal.
    ///
    /// # Errors
    /// The reason to refuse the peer.
    pub fn check_peer(&self, chain: &[CertificateDer<'_>]) -> Result<Peer, String> {
        verify_chain(&self.trust, &self.revoked, chain)?.accept(&self.trust, &self.revoked)
    }

    /// Returns the reason to end an open connection to the owner of this certificate.
    #[must_use]
    pub fn revocation_of(&self, certificate: &Certificate) -> Option<String> {
        let is_revoked = chain::objection(&self.trust, &self.revoked, certificate) == Some(Objection::Revoked);
        is_revoked.then(|| Objection::Revoked.describe(certificate))
    }

    /// Returns this node's certificate.
    #[must_use]
    pub fn certificate(&self) -> &CertificateDer<'static> {
        &self.certificate
    }

    /// Returns the certificates that this node presents, in the order that [`verify_chain`] expects.
    #[must_use]
    pub fn chain(&self) -> Vec<CertificateDer<'static>> {
        let endorsements = self.trust.authorities().filter_map(|it| it.endorsement.as_ref());
        let endorsements = endorsements.flat_map(|it| [&it.member, &it.authority]).flat_map(|pem| decode_pem(pem));
        std::iter::once(self.certificate.clone()).chain(endorsements).chain(self.issuer.clone()).collect()
    }

    /// Returns [`Identity::chain`] in PEM.
    #[must_use]
    pub fn chain_pem(&self) -> String {
        self.chain().iter().map(chain::encode_pem).collect()
    }

    /// Returns this node's private key.
    #[must_use]
    pub fn key(&self) -> &PrivateKeyDer<'static> {
        &self.key
    }

    pub(crate) fn reset_secret(&self) -> &[u8] {
        &self.reset_secret
    }
}

#[cfg(test)]
mod tests;
