//! Creates keys and certificates: those of authorities, nodes and guests, and endorsements.

use super::*;
use certificates::{AuthorityRecord, Endorsement, Role, Serial, SigningOrder};
use rcgen::{
    BasicConstraints, CertificateParams, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer, KeyPair, KeyUsagePurpose,
    PKCS_ECDSA_P256_SHA256, SubjectPublicKeyInfo, date_time_ymd,
};
use std::time::Duration;

/// Time by which certificates are backdated. Only other programs, such as `openssl verify`, check their start.
const BACKDATING: Duration = Duration::from_secs(24 * 3600);
/// Validity period of an authority.
const AUTHORITY_VALIDITY: Duration = Duration::from_secs(30 * 365 * 24 * 3600);

/// Private key of a node that has no certificate for it yet.
pub struct PrivateKey(pub(super) KeyPair);

impl PrivateKey {
    /// Creates a key.
    ///
    /// # Errors
    /// [`IdentityError::Make`] if the system cannot provide random data.
    pub fn generate() -> Result<PrivateKey, IdentityError> {
        KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256).map(PrivateKey).map_err(failed_for("a new key"))
    }

    /// Returns the public key, in PEM.
    #[must_use]
    pub fn public_pem(&self) -> String {
        self.0.public_key_pem()
    }
}

/// Certificate authority of a cluster. With its key, nodes can be added to the cluster.
pub struct Authority {
    /// List in which this is the last authority. New nodes begin with it.
    trust: TrustList,
    /// Validity of the certificates from [`Authority::issue_as`] and [`Authority::certify`].
    validity: Duration,
    issuer: Issuer<'static, KeyPair>,
}

impl fmt::Debug for Authority {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Authority").finish_non_exhaustive()
    }
}

impl Authority {
    /// Creates an authority for a new cluster; the name is only a label.
    ///
    /// # Errors
    /// [`IdentityError::Make`] if the system cannot provide random data.
    pub fn create(cluster: &str) -> Result<Authority, IdentityError> {
        let random = ring::rand::generate(&ring::rand::SystemRandom::new()).map_err(failed_for(cluster))?;
        let id = format!("{:016x}", u64::from_be_bytes(random.expose()));
        Authority::generate(&format!("paceline cluster {cluster}"), Some(id), Serial(0), None)
    }

    /// Creates the next authority of a cluster, endorsed by this member. The key of the last one is not needed.
    ///
    /// # Errors
    /// [`IdentityError::Make`] if the system cannot provide random data.
    pub fn create_successor(member: &Identity) -> Result<Authority, IdentityError> {
        let last = member.trust.authority();
        let subject = decode_pem(&last.pem).first().and_then(|it| CertificateDetails::read(it).ok()?.plain_subject);
        let subject = subject.as_deref().unwrap_or("cluster");
        let mut authority = Authority::generate(subject, cluster_id(&member.trust), last.serial, Some(member))?;
        authority.trust.merge(member.trust_list().clone());
        Ok(authority)
    }

    fn generate(
        subject: &str,
        id: Option<String>,
        last: Serial,
        member: Option<&Identity>,
    ) -> Result<Authority, IdentityError> {
        let (PrivateKey(key), serial) = (PrivateKey::generate()?, last.next(wall_ms()));
        let endorse = |member: &Identity| {
            let params = parameters(subject, [name::AUTHORITY_NAME.to_owned()], serial, AUTHORITY_VALIDITY)?;
            let authority = params.signed_by(&key, &member.as_issuer()?).map_err(failed_for(subject))?.pem();
            Ok(Endorsement { member: chain::encode_pem(member.certificate()), authority })
        };
        let endorsement = member.map(endorse).transpose()?;
        let mut params = parameters(subject, id.as_deref().map(name::encode_cluster_id), serial, AUTHORITY_VALIDITY)?;
        params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
        params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
        params.extended_key_usages.clear();
        let pem = params.self_signed(&key).map_err(failed_for(subject))?.pem();
        let trust = TrustList::new(AuthorityRecord { serial, pem, endorsement });
        Ok(Authority { trust, validity: config::CERTIFICATE_VALIDITY, issuer: Issuer::new(params, key) })
    }

    /// Reads `ca.pem` and `ca.key` from `dir`.
    ///
    /// # Errors
    /// [`IdentityError`] names the file and the remedy.
    pub fn load(dir: &Path) -> Result<Authority, IdentityError> {
        let (key_path, path) = (dir.join(CA_KEY), dir.join(CA_CERTIFICATE));
        let key = files::read_file(&key_path, "the cluster's private key")?;
        files::check_permissions(&key_path)?;
        let damaged = |path: &Path, reason: String| IdentityError::Damaged { path: path.to_owned(), reason };
        let key = KeyPair::from_pem(&String::from_utf8_lossy(&key)).map_err(|it| damaged(&key_path, it.to_string()))?;
        let der = files::read_certificates(&path, "the cluster's certificate")?.remove(0);
        let details = CertificateDetails::read(&der).map_err(|reason| damaged(&path, reason))?;
        if details.plain_subject.is_none() {
            return Err(damaged(&path, "it was not created by paceline (unexpected subject)".to_owned()));
        }
        if details.expires_ms < wall_ms() {
            return Err(IdentityError::Expired(dir.to_owned()));
        }
        let record = AuthorityRecord { serial: details.serial, pem: chain::encode_pem(&der), endorsement: None };
        let issuer = Issuer::from_ca_cert_der(&der, key).map_err(|error| damaged(&path, error.to_string()))?;
        let authority = Authority { trust: TrustList::new(record), validity: config::CERTIFICATE_VALIDITY, issuer };
        // A key that does not match the certificate would sign certificates that all nodes refuse.
        let probe = authority.issue(&NodeId::new("probe").expect("a valid name"))?.to_identity();
        probe.map_err(|_| damaged(&key_path, format!("it does not match {CA_CERTIFICATE}")))?;
        Ok(authority)
    }

    /// Writes `ca.pem` (0644) and `ca.key` (0600) to `dir`, which is created if necessary.
    ///
    /// # Errors
    /// [`IdentityError::Write`].
    pub fn save(&self, dir: &Path) -> Result<(), IdentityError> {
        files::write_file(dir, CA_KEY, self.issuer.key().serialize_pem().as_bytes(), 0o600)?;
        files::write_file(dir, CA_CERTIFICATE, self.trust.authority().pem.as_bytes(), 0o644)
    }

    /// Deletes the files of an authority, and `dir` if it has no others.
    ///
    /// # Errors
    /// [`IdentityError::Write`].
    pub fn delete(dir: &Path) -> Result<(), IdentityError> {
        for path in [CA_KEY, CA_CERTIFICATE].map(|name| dir.join(name)) {
            crate::durable::remove(&path).map_err(|source| IdentityError::Write { path, source })?;
        }
        // This fails if an operator keeps other files there.
        let _ = std::fs::remove_dir(dir);
        Ok(())
    }

    /// Returns the list with which new nodes begin. This authority is the last one in it.
    #[must_use]
    pub fn trust_list(&self) -> &TrustList {
        &self.trust
    }

    /// Sets the list of a running cluster. Returns `None` if the cluster uses another authority.
    #[must_use]
    pub fn with_trust_list(self, trust: TrustList) -> Option<Authority> {
        (trust.authority().pem == self.trust.authority().pem).then_some(Authority { trust, ..self })
    }

    /// Sets the validity of the certificates of new nodes.
    #[must_use]
    pub fn with_validity(self, validity: Duration) -> Authority {
        Authority { validity, ..self }
    }

    /// Returns a new certificate, in PEM.
    ///
    /// # Errors
    /// [`IdentityError::Make`] if the public key is invalid.
    pub fn sign(&self, order: &SigningOrder) -> Result<String, IdentityError> {
        sign(order, &self.trust, &self.issuer)
    }

    /// Returns the certificate for the public key of a new node. Both are in PEM.
    ///
    /// # Errors
    /// [`IdentityError::Make`] if the public key is invalid.
    pub fn certify(&self, node: &NodeId, role: Role, key: String) -> Result<String, IdentityError> {
        let serial = self.trust.next_serial(node, wall_ms());
        self.sign(&SigningOrder { node: node.clone(), role, key, serial, validity: self.validity })
    }

    /// Creates a key and a certificate for the member `node`.
    ///
    /// # Errors
    /// [`IdentityError::Make`] if the system cannot provide random data.
    pub fn issue(&self, node: &NodeId) -> Result<KeyFiles, IdentityError> {
        self.issue_as(node, Role::Member)
    }

    /// Like [`Authority::issue`], for a node with this role.
    ///
    /// # Errors
    /// [`IdentityError::Make`] if the system cannot provide random data.
    pub fn issue_as(&self, node: &NodeId, role: Role) -> Result<KeyFiles, IdentityError> {
        let key = PrivateKey::generate()?;
        Ok(KeyFiles::new(self.trust.clone(), self.certify(node, role, key.public_pem())?, &key))
    }
}

impl Identity {
    /// Creates a key and a certificate for a guest, signed by this member. The certificate expires with that of the
    /// member, so both are renewed at the same time.
    ///
    /// # Errors
    /// [`IdentityError::Make`] if the system cannot provide random data.
    pub fn issue_guest_keys(&self, guest: &NodeId) -> Result<KeyFiles, IdentityError> {
        let (key, serial) = (PrivateKey::generate()?, self.trust.next_serial(guest, wall_ms()));
        let validity = Duration::from_millis(self.about.expires_ms.saturating_sub(wall_ms()));
        let order = SigningOrder { node: guest.clone(), role: Role::Remote, key: key.public_pem(), serial, validity };
        let chain = sign(&order, &self.trust, &self.as_issuer()?)? + &chain::encode_pem(self.certificate());
        Ok(KeyFiles::new(self.trust_list().clone(), chain, &key))
    }

    pub(super) fn as_issuer(&self) -> Result<Issuer<'static, KeyPair>, IdentityError> {
        let issuer = KeyPair::try_from(self.key()).and_then(|key| Issuer::from_ca_cert_der(self.certificate(), key));
        issuer.map_err(failed_for(self.node().as_str()))
    }
}

pub(super) fn sign(
    order: &SigningOrder,
    trust: &TrustList,
    issuer: &Issuer<'_, KeyPair>,
) -> Result<String, IdentityError> {
    let SigningOrder { node, role, key, serial, validity } = order;
    let member = (*role == Role::Member).then(|| name::MEMBER_NAME.to_owned());
    let names = [Some(name::encode(node)), cluster_id(trust).as_deref().map(name::encode_cluster_id), member];
    let params = parameters(node.as_str(), names.into_iter().flatten(), *serial, *validity)?;
    let signed = SubjectPublicKeyInfo::from_pem(key).and_then(|key| params.signed_by(&key, issuer));
    Ok(signed.map_err(failed_for(node.as_str()))?.pem())
}

/// Returns the content of a certificate that is not that of an authority.
fn parameters(
    subject: &str,
    names: impl IntoIterator<Item = String>,
    serial: Serial,
    validity: Duration,
) -> Result<CertificateParams, IdentityError> {
    let mut params = CertificateParams::new(Vec::from_iter(names)).map_err(failed_for(subject))?;
    let now = Duration::from_millis(wall_ms());
    params.not_before = date_time_ymd(1970, 1, 1) + now.saturating_sub(BACKDATING);
    params.not_after = date_time_ymd(1970, 1, 1) + now + validity;
    params.serial_number = Some(serial.0.into());
    params.distinguished_name = rcgen::DistinguishedName::new();
    params.distinguished_name.push(DnType::CommonName, subject);
    params.is_ca = IsCa::ExplicitNoCa;
    params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
    params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth, ExtendedKeyUsagePurpose::ClientAuth];
    params.use_authority_key_identifier_extension = true;
    Ok(params)
}

fn failed_for<E: fmt::Display>(subject: &str) -> impl FnOnce(E) -> IdentityError {
    move |error| IdentityError::Make { subject: subject.to_owned(), reason: error.to_string() }
}
