//! Key directory of a node. After a power failure at any time, it has a key and a certificate that match.

use super::files::{check_permissions, read_certificates, read_file, write_file};
use super::*;
use certificates::AuthorityRecord;
use rustls::pki_types::pem::PemObject;

const TRUST_LIST: &str = "trust.json";
const RESET_SECRET: &str = "reset.key";
const NEXT_KEY: &str = "next.key";

/// Content of a new key directory. It includes the private key, so there is no `Debug`.
#[derive(Clone, serde::Serialize, serde::Deserialize)]
pub struct KeyFiles {
    pub(super) trust: TrustList,
    /// Content of `node.pem`.
    pub(super) certificate: String,
    /// Content of `node.key`.
    pub(super) key: String,
}

impl KeyFiles {
    /// Combines a key with the certificate that was issued for it, in PEM.
    #[must_use]
    pub fn new(trust: TrustList, certificate: String, key: &PrivateKey) -> KeyFiles {
        KeyFiles { trust, certificate, key: key.0.serialize_pem() }
    }

    /// Writes the files to `dir`, which is created if necessary.
    ///
    /// # Errors
    /// [`IdentityError::Write`].
    pub fn save(&self, dir: &Path) -> Result<(), IdentityError> {
        save_trust_list(dir, &self.trust)?;
        write_file(dir, NEXT_KEY, format!("{}{}", self.key, self.certificate).as_bytes(), 0o600)?;
        write_file(dir, NODE_KEY, self.key.as_bytes(), 0o600)?;
        write_file(dir, NODE_CERTIFICATE, self.certificate.as_bytes(), 0o644)?;
        let path = dir.join(NEXT_KEY);
        crate::durable::remove(&path).map_err(|source| IdentityError::Write { path, source })
    }

    /// Returns `true` if `other` is a later certificate of the same node and cluster.
    #[must_use]
    pub fn precede(&self, other: &Identity) -> bool {
        cluster_id(&self.trust) == cluster_id(&other.trust)
            && self.to_identity().is_ok_and(|own| own.node() == other.node() && own.about < other.about)
    }

    /// Returns the identity for use in this process, without files.
    ///
    /// # Panics
    /// If the parts do not belong together. Those from an [`Authority`] do.
    #[must_use]
    pub fn identity(&self) -> Identity {
        self.to_identity().expect("the certificate was issued for this key")
    }

    /// Checks that the parts belong together.
    pub(super) fn to_identity(&self) -> Result<Identity, String> {
        let key = PrivateKeyDer::from_pem_slice(self.key.as_bytes()).map_err(|error| error.to_string())?;
        let identity = Identity::new(self.trust.clone(), &decode_pem(&self.certificate), key)?;
        crate::quic::check_key_pair(&identity).map(|()| identity)
    }
}

impl Identity {
    /// Reads the key directory `dir`, and checks that its files belong together.
    ///
    /// # Errors
    /// [`IdentityError`] names the file and the remedy.
    pub fn load(dir: &Path) -> Result<Identity, IdentityError> {
        // The daemon may be replacing the files.
        Identity::read_files(dir).or_else(|_| Identity::read_files(dir))
    }

    fn read_files(dir: &Path) -> Result<Identity, IdentityError> {
        let names = if dir.join(NEXT_KEY).exists() { [NEXT_KEY; 2] } else { [NODE_KEY, NODE_CERTIFICATE] };
        let [key_path, path] = names.map(|name| dir.join(name));
        let bad_key = |reason| IdentityError::Damaged { path: key_path.clone(), reason };
        let key = read_file(&key_path, "the node's private key")?;
        check_permissions(&key_path)?;
        let key = PrivateKeyDer::from_pem_slice(&key);
        let key = key.map_err(|error| bad_key(format!("it contains no private key ({error})")))?;
        let (trust, chain) =
            (read_trust_list(&dir.join(CA_CERTIFICATE))?, read_certificates(&path, "the node's certificate")?);
        let mut identity =
            Identity::new(trust, &chain, key).map_err(|reason| IdentityError::Damaged { path, reason })?;
        crate::quic::check_key_pair(&identity).map_err(bad_key)?;
        if let Ok(secret) = read_file(&dir.join(RESET_SECRET), "the secret for resets") {
            identity.reset_secret = secret.into();
        }
        Ok(identity)
    }

    /// Replaces key and certificate in `dir`, and returns the new identity; `None` if the certificate is for another
    /// key or node.
    ///
    /// # Errors
    /// [`IdentityError::Write`]. The directory then has the old or the new pair.
    pub fn renew(&self, dir: &Path, key: &PrivateKey, pem: String) -> Result<Option<Identity>, IdentityError> {
        let files = KeyFiles::new(self.trust_list().clone(), pem, key);
        let Some(new) = files.to_identity().ok().filter(|it| it.node() == self.node()) else { return Ok(None) };
        write_file(dir, RESET_SECRET, &self.reset_secret, 0o600)?;
        files.save(dir)?;
        Ok(Some(Identity { reset_secret: Arc::clone(&self.reset_secret), revoked: self.revoked.clone(), ..new }))
    }
}

/// Writes `trust.json` to `dir`, and the trusted authorities to `ca.pem`.
///
/// # Errors
/// [`IdentityError::Write`].
pub fn save_trust_list(dir: &Path, trust: &TrustList) -> Result<(), IdentityError> {
    write_file(dir, TRUST_LIST, &serde_json::to_vec(trust).expect("lists can be written as JSON"), 0o644)?;
    let authorities: String = trust.trusted_authorities().map(|it| it.pem.as_str()).collect();
    if std::fs::read(dir.join(CA_CERTIFICATE)).is_ok_and(|it| it == authorities.as_bytes()) {
        return Ok(());
    }
    write_file(dir, CA_CERTIFICATE, authorities.as_bytes(), 0o644)
}

/// Returns a list with the authorities in the PEM file `path`, or the list of the same cluster next to this file.
///
/// # Errors
/// [`IdentityError`] names the file and the remedy.
pub fn read_trust_list(path: &Path) -> Result<TrustList, IdentityError> {
    let mut lists = read_certificates(path, "the cluster's certificate")?.into_iter().map(|der| {
        let details = CertificateDetails::read(&der);
        let serial = details.map_err(|reason| IdentityError::Damaged { path: path.to_owned(), reason })?.serial;
        Ok(TrustList::new(AuthorityRecord { serial, pem: chain::encode_pem(&der), endorsement: None }))
    });
    let mut trust = lists.next().expect("the file has a certificate")?;
    lists.try_for_each(|list| list.map(|list| trust.merge(list)))?;
    // The other nodes send the list again, so a damaged one need not stop this node.
    let stored = read_file(&path.with_file_name(TRUST_LIST), "the trust list").ok();
    let stored = stored.and_then(|json| serde_json::from_slice::<TrustList>(&json).ok());
    Ok(stored.filter(|stored| cluster_id(stored) == cluster_id(&trust)).unwrap_or(trust))
}
