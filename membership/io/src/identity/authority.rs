//! The cluster's certificate authority and the keys that it issues.

use super::*;
use rcgen::{
    BasicConstraints, CertificateParams, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer, KeyPair, KeyUsagePurpose,
    PKCS_ECDSA_P256_SHA256, SanType, date_time_ymd,
};
use std::ops::Range;
use std::time::{Duration, SystemTime};

/// Last line of a certificate in a PEM file.
const PEM_END: &str = "-----END CERTIFICATE-----";
const DAY: Duration = Duration::from_secs(24 * 3600);
/// Tolerance for different clocks: a new certificate must be valid on all hosts at once.
const CLOCK_TOLERANCE: Duration = DAY;
/// Validity period of a node certificate.
const NODE_VALIDITY: Duration = Duration::from_secs(10 * 365 * 24 * 3600);
/// Validity period of an authority. Certificates that it issues in its first 20 years expire before it does.
const AUTHORITY_VALIDITY: Duration = Duration::from_secs(30 * 365 * 24 * 3600);

/// Role of a node, as its certificate states it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CertificateRole {
    /// Node of the ring. Nodes with an outdated cluster file accept the list of members from it.
    Member,
    /// Remote node or guest.
    Remote,
}

impl CertificateRole {
    /// Returns the role that a node has in a cluster file.
    #[must_use]
    pub fn in_config(config: &config::Config, node: &NodeId) -> CertificateRole {
        if config.ring_nodes().any(|it| it.name == *node) { CertificateRole::Member } else { CertificateRole::Remote }
    }
}

/// Certificate authority of a cluster. With its key, nodes can be added to the cluster: do not keep it on the nodes.
pub struct Authority {
    /// Id of the cluster, if the certificate contains one.
    id: Option<String>,
    /// Certificate of this authority.
    certificate_pem: String,
    /// Certificate of this authority, then those of the authorities that it replaces.
    trusted: Vec<CertificateDer<'static>>,
    trusted_pem: String,
    key_pem: String,
    issuer: Issuer<'static, KeyPair>,
}

impl fmt::Debug for Authority {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Authority").finish_non_exhaustive()
    }
}

/// New key and certificate of a node, for its key directory.
pub struct NodeKeys {
    node: NodeId,
    authorities_pem: String,
    authorities: Vec<CertificateDer<'static>>,
    certificate_pem: String,
    certificate: CertificateDer<'static>,
    key: KeyPair,
}

impl fmt::Debug for NodeKeys {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("NodeKeys").field("node", &self.node).finish_non_exhaustive()
    }
}

impl Authority {
    /// Creates an authority for a new cluster; the name is only a label.
    ///
    /// # Errors
    /// [`IdentityError::Make`] if the system cannot provide random data.
    pub fn create(cluster: &str) -> Result<Authority, IdentityError> {
        let mut id = [0; 8];
        ring::rand::SecureRandom::fill(&ring::rand::SystemRandom::new(), &mut id).map_err(|_| IdentityError::Make {
            subject: cluster.to_owned(),
            reason: "the system cannot provide random data".to_owned(),
        })?;
        Authority::create_with_id(cluster, Some(format!("{:016x}", u64::from_be_bytes(id))))
    }

    /// Creates the successor of this authority: same cluster, new key. Nodes that receive its certificate also receive
    /// that of this authority, until [`Authority::without_predecessors`].
    ///
    /// # Errors
    /// [`IdentityError::Make`] if the system cannot provide random data.
    pub fn create_successor(&self, cluster: &str) -> Result<Authority, IdentityError> {
        let next = Authority::create_with_id(cluster, self.id.clone())?;
        let trusted = [next.trusted.as_slice(), &self.trusted].concat();
        Ok(Authority { trusted, trusted_pem: next.trusted_pem + &self.trusted_pem, ..next })
    }

    /// Removes the previous authorities, so that nodes with new keys no longer trust them.
    #[must_use]
    pub fn without_predecessors(mut self) -> Authority {
        self.trusted.truncate(1);
        self.trusted_pem = self.certificate_pem.clone();
        self
    }

    /// Returns the number of authorities that nodes trust: more than one during a replacement.
    #[must_use]
    pub fn trusted_count(&self) -> usize {
        self.trusted.len()
    }

    /// Returns this authority with the cluster id of `other`.
    #[cfg(test)]
    pub(crate) fn with_the_id_of(&self, other: &Authority) -> Authority {
        let key = KeyPair::from_pem(&self.key_pem).expect("the authority is valid");
        Authority {
            id: other.id.clone(),
            certificate_pem: self.certificate_pem.clone(),
            trusted: self.trusted.clone(),
            trusted_pem: self.trusted_pem.clone(),
            key_pem: self.key_pem.clone(),
            issuer: Issuer::from_ca_cert_der(&self.trusted[0], key).expect("the authority is valid"),
        }
    }

    fn create_with_id(cluster: &str, id: Option<String>) -> Result<Authority, IdentityError> {
        let failed =
            |error: rcgen::Error| IdentityError::Make { subject: cluster.to_owned(), reason: error.to_string() };
        let key = KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256).map_err(failed)?;
        let mut params = CertificateParams::default();
        set_validity(&mut params, SystemTime::now() - CLOCK_TOLERANCE, SystemTime::now() + AUTHORITY_VALIDITY);
        params.distinguished_name = rcgen::DistinguishedName::new();
        params.distinguished_name.push(DnType::CommonName, format!("paceline cluster {cluster}"));
        if let Some(id) = &id {
            let id = name::encode_cluster_id(id).try_into().map_err(failed)?;
            params.subject_alt_names = vec![SanType::DnsName(id)];
        }
        params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
        params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
        let certificate = params.self_signed(&key).map_err(failed)?;
        Ok(Authority {
            id,
            certificate_pem: certificate.pem(),
            trusted: vec![certificate.der().clone()],
            trusted_pem: certificate.pem(),
            key_pem: key.serialize_pem(),
            issuer: Issuer::new(params, key),
        })
    }

    /// Reads `ca.pem` and `ca.key` from `dir`.
    ///
    /// # Errors
    /// [`IdentityError`] names the file and the remedy.
    pub fn load(dir: &Path) -> Result<Authority, IdentityError> {
        let key_path = dir.join(CA_KEY);
        let key_pem = files::read_file(&key_path, "the cluster's private key")?;
        files::check_permissions(&key_path)?;
        let path = dir.join(CA_CERTIFICATE);
        let pem = files::read_file(&path, "the cluster's certificate")?;
        let trusted = files::read_certificates(&path, "the cluster's certificate")?;
        let damaged = |path: &Path, reason: String| IdentityError::Damaged { path: path.to_owned(), reason };
        let key_pem = String::from_utf8(key_pem).map_err(|_| damaged(&key_path, "it is not valid UTF-8".to_owned()))?;
        let key = KeyPair::from_pem(&key_pem).map_err(|error| damaged(&key_path, error.to_string()))?;
        if !Certificate::has_plain_subject(&trusted[0]) {
            return Err(damaged(&path, "it was not created by paceline (unexpected subject)".to_owned()));
        }
        let issuer = Issuer::from_ca_cert_der(&trusted[0], key).map_err(|error| damaged(&path, error.to_string()))?;
        let trusted_pem = String::from_utf8(pem).map_err(|_| damaged(&path, "it is not valid UTF-8".to_owned()))?;
        let own = trusted_pem.find(PEM_END).map_or(trusted_pem.len(), |at| at + PEM_END.len());
        let authority = Authority {
            id: name::certificate_cluster_id(&trusted[0]),
            certificate_pem: format!("{}\n", &trusted_pem[..own]),
            trusted,
            trusted_pem,
            key_pem,
            issuer,
        };
        // A key that does not match the certificate would sign certificates that all nodes refuse.
        let probe = NodeId::new("probe").expect("a valid name");
        verify_certificate(&authority.trusted[..1], &authority.issue(&probe)?.certificate)
            .map_err(|reason| damaged(&key_path, format!("it does not match {CA_CERTIFICATE} ({reason})")))?;
        Ok(authority)
    }

    /// Writes `ca.pem` (0644) and `ca.key` (0600) to `dir`, which is created if necessary.
    ///
    /// # Errors
    /// [`IdentityError::Write`].
    pub fn save(&self, dir: &Path) -> Result<(), IdentityError> {
        files::write_file(dir, CA_KEY, self.key_pem.as_bytes(), 0o600)?;
        files::write_file(dir, CA_CERTIFICATE, self.trusted_pem.as_bytes(), 0o644)
    }

    /// Creates a key and a certificate for the member `node`, valid from yesterday (clocks differ) for ten years.
    ///
    /// # Errors
    /// [`IdentityError::Make`] if the system cannot provide random data.
    pub fn issue(&self, node: &NodeId) -> Result<NodeKeys, IdentityError> {
        self.issue_as(node, CertificateRole::Member)
    }

    /// Like [`Authority::issue`], for a node with this role.
    ///
    /// # Errors
    /// [`IdentityError::Make`] if the system cannot provide random data.
    pub fn issue_as(&self, node: &NodeId, role: CertificateRole) -> Result<NodeKeys, IdentityError> {
        self.issue_valid_for(node, role, NODE_VALIDITY)
    }

    /// Like [`Authority::issue_as`], but the certificate expires after `validity`.
    ///
    /// # Errors
    /// [`IdentityError::Make`] if the system cannot provide random data.
    pub fn issue_valid_for(
        &self,
        node: &NodeId,
        role: CertificateRole,
        validity: Duration,
    ) -> Result<NodeKeys, IdentityError> {
        self.create_keys(node, role, SystemTime::now() - CLOCK_TOLERANCE..SystemTime::now() + validity)
    }

    /// Like [`Authority::issue`], but valid between these times.
    ///
    /// # Errors
    /// [`IdentityError::Make`] if the system cannot provide random data.
    pub fn issue_between(&self, node: &NodeId, from: SystemTime, until: SystemTime) -> Result<NodeKeys, IdentityError> {
        self.create_keys(node, CertificateRole::Member, from..until)
    }

    fn create_keys(
        &self,
        node: &NodeId,
        role: CertificateRole,
        validity: Range<SystemTime>,
    ) -> Result<NodeKeys, IdentityError> {
        let (certificate, key) = create_certificate(node, role, self.id.as_deref(), validity, &self.issuer)?;
        Ok(NodeKeys {
            node: node.clone(),
            authorities_pem: self.trusted_pem.clone(),
            authorities: self.trusted.clone(),
            certificate_pem: certificate.pem(),
            certificate: certificate.der().clone(),
            key,
        })
    }
}

/// Creates a key for a node of the cluster with the id `cluster`, and its certificate.
fn create_certificate(
    node: &NodeId,
    role: CertificateRole,
    cluster: Option<&str>,
    Range { start: from, end: until }: Range<SystemTime>,
    issuer: &Issuer<'_, KeyPair>,
) -> Result<(rcgen::Certificate, KeyPair), IdentityError> {
    let failed = |error: rcgen::Error| IdentityError::Make { subject: node.to_string(), reason: error.to_string() };
    let key = KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256).map_err(failed)?;
    let mut params = CertificateParams::default();
    set_validity(&mut params, from, until);
    params.distinguished_name = rcgen::DistinguishedName::new();
    params.distinguished_name.push(DnType::CommonName, node.as_str());
    let member = (role == CertificateRole::Member).then(|| name::MEMBER_NAME.to_owned());
    let names = [name::encode(node)].into_iter().chain(cluster.map(name::encode_cluster_id)).chain(member);
    let names: Result<Vec<_>, _> = names.map(|name| name.try_into().map(SanType::DnsName)).collect();
    params.subject_alt_names = names.map_err(failed)?;
    params.is_ca = IsCa::ExplicitNoCa;
    params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
    params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth, ExtendedKeyUsagePurpose::ClientAuth];
    params.use_authority_key_identifier_extension = true;
    Ok((params.signed_by(&key, issuer).map_err(failed)?, key))
}

/// Creates a key and a certificate for a guest, signed by the member whose keys are in `dir`. So the key of the
/// authority need not be on the nodes. The certificate expires with that of the member.
///
/// # Errors
/// [`IdentityError`] names the file and the remedy.
pub fn issue_guest_keys(dir: &Path, guest: &NodeId) -> Result<KeyFiles, IdentityError> {
    let member = Identity::load(dir)?;
    let text =
        |name, what| files::read_file(&dir.join(name), what).map(|pem| String::from_utf8_lossy(&pem).into_owned());
    let failed = |error: rcgen::Error| IdentityError::Make { subject: guest.to_string(), reason: error.to_string() };
    let key = KeyPair::try_from(member.key()).map_err(failed)?;
    let issuer = Issuer::from_ca_cert_der(member.certificate(), key).map_err(failed)?;
    let validity = SystemTime::now() - CLOCK_TOLERANCE..member.about.expires;
    let cluster = member.about.cluster.as_deref();
    let (certificate, key) = create_certificate(guest, CertificateRole::Remote, cluster, validity, &issuer)?;
    Ok(KeyFiles {
        authorities: text(CA_CERTIFICATE, "the cluster's certificate")?,
        certificate: certificate.pem() + &text(NODE_CERTIFICATE, "the node's certificate")?,
        key: key.serialize_pem(),
    })
}

impl NodeKeys {
    /// Writes `ca.pem`, `node.pem` (0644) and `node.key` (0600) to `dir`, which is created if necessary.
    ///
    /// # Errors
    /// [`IdentityError::Write`].
    pub fn save(&self, dir: &Path) -> Result<(), IdentityError> {
        self.key_files().save(dir)
    }

    /// Returns the contents of the files, for a host that receives them over the network.
    #[must_use]
    pub fn key_files(&self) -> KeyFiles {
        KeyFiles {
            authorities: self.authorities_pem.clone(),
            certificate: self.certificate_pem.clone(),
            key: self.key.serialize_pem(),
        }
    }

    /// Returns the identity for use in this process, without files and without the checks of [`Identity::load`].
    #[must_use]
    pub fn identity(&self) -> Identity {
        Identity {
            node: self.node.clone(),
            authorities: self.authorities.clone(),
            about: Certificate::read(&self.certificate).expect("a new certificate can be read"),
            revoked: BTreeSet::new(),
            certificate: self.certificate.clone(),
            issuer: None,
            key: Arc::new(rustls::pki_types::PrivatePkcs8KeyDer::from(self.key.serialize_der()).into()),
        }
    }
}

/// Content of a node's key directory. It includes the private key, so there is no `Debug`.
#[derive(Clone, serde::Serialize, serde::Deserialize)]
pub struct KeyFiles {
    /// Content of `ca.pem`.
    authorities: String,
    /// Content of `node.pem`.
    certificate: String,
    /// Content of `node.key`.
    key: String,
}

impl KeyFiles {
    /// Writes `ca.pem`, `node.pem` (0644) and `node.key` (0600) to `dir`, which is created if necessary.
    ///
    /// # Errors
    /// [`IdentityError::Write`].
    pub fn save(&self, dir: &Path) -> Result<(), IdentityError> {
        files::write_file(dir, NODE_KEY, self.key.as_bytes(), 0o600)?;
        files::write_file(dir, NODE_CERTIFICATE, self.certificate.as_bytes(), 0o644)?;
        files::write_file(dir, CA_CERTIFICATE, self.authorities.as_bytes(), 0o644)
    }
}

fn set_validity(params: &mut CertificateParams, from: SystemTime, until: SystemTime) {
    let beginning = date_time_ymd(1970, 1, 1);
    let since = |moment: SystemTime| moment.duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
    params.not_before = beginning + since(from);
    params.not_after = beginning + since(until);
}
