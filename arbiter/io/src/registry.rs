//! State directory of the arbiter: its key, the clusters that it serves, and their grants.
//!
//! ```text
//! state directory
//!   keys/                       the arbiter's key and certificate, in the format of a node's
//!   clusters/NAME/ca.pem        CA certificates of the cluster, one or more
//!   clusters/NAME/trust.json    trust list, which the members keep up to date
//!   clusters/NAME/grant.json    last grant; must not be restored from a backup
//!   clusters/NAME/revoked.json  revoked certificates of the cluster's nodes
//! ```

use arbiter::{Fingerprint, VoteGrant};
use certificates::{Certificate, Objection, Role, TrustList};
use config::{NodeId, format_fingerprint, parse_fingerprint};
use membership_io::{
    Authority, Identity, IdentityError, Peer, cluster_id, durable, read_trust_list, save_trust_list, verify_chain,
};
use nix::unistd::{setfsgid, setfsuid};
use rustls::pki_types::CertificateDer;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::{Arc, PoisonError, RwLock};
use std::{fs, io};

/// Maximum number of clusters that can be added to one arbiter.
const MAX_CLUSTERS: usize = 1000;

/// Maximum size in bytes of a file that the arbiter reads.
const MAX_FILE_SIZE: u64 = 256 * 1024;

/// Format version of `grant.json` and `revoked.json`.
const FORMAT_VERSION: u32 = 1;

/// Error in the use of the state directory.
#[derive(Debug, thiserror::Error)]
pub enum RegistryError {
    /// A file could not be read or written.
    #[error("cannot {what} {path}: {source}")]
    File {
        /// Failed operation, such as `read`.
        what: &'static str,
        /// Path of the file or directory.
        path: PathBuf,
        /// Error from the system.
        source: io::Error,
    },
    /// A file has invalid content.
    #[error("{path} is invalid: {reason}")]
    Damaged {
        /// Path of the file.
        path: PathBuf,
        /// Reason why the content is invalid.
        reason: String,
    },
    /// The arbiter's key or certificate cannot be created or loaded.
    #[error(transparent)]
    Identity(#[from] IdentityError),
    /// The command was refused, for this reason.
    #[error("{0}")]
    Refused(String),
}

/// State directory of an arbiter.
#[derive(Clone, Debug)]
pub struct Registry {
    directory: PathBuf,
}

/// Content of `grant.json`.
#[derive(Serialize, Deserialize)]
struct GrantFile {
    form: u32,
    grant: VoteGrant,
}

/// Content of `revoked.json`.
#[derive(Serialize, Deserialize)]
struct RevokedFile {
    form: u32,
    revoked: BTreeSet<String>,
}

impl Registry {
    /// Returns the registry for this state directory, which need not exist yet.
    #[must_use]
    pub fn new(directory: &Path) -> Registry {
        Registry { directory: directory.to_owned() }
    }

    fn keys_directory(&self) -> PathBuf {
        self.directory.join("keys")
    }

    fn cluster_directory(&self, name: &str) -> PathBuf {
        self.directory.join("clusters").join(name)
    }

    /// Creates the arbiter's key and certificate. Returns the fingerprint.
    ///
    /// # Errors
    /// Fails if there is a key already, or if the files cannot be written.
    pub fn init(&self) -> Result<[u8; 32], RegistryError> {
        self.act_as_owner();
        let keys = self.keys_directory();
        if keys.exists() {
            let shown = format_fingerprint(&self.fingerprint()?);
            return Err(RegistryError::Refused(format!(
                "{} already contains a key, with the fingerprint {shown}; to replace it, move that directory away, \
                 run this command again, and update the fingerprint in all cluster files",
                keys.display()
            )));
        }
        let me = NodeId::new("arbiter").expect("a valid name");
        // The directory gets its name when it is complete, so that an interrupted command can run again.
        let new = keys.with_extension("new");
        Authority::create("arbiter")?.issue(&me)?.save(&new)?;
        durable::rename(&new, &keys).map_err(|source| RegistryError::File { what: "write", path: keys, source })?;
        self.fingerprint()
    }

    /// Loads the arbiter's private key and certificate.
    ///
    /// # Errors
    /// Fails if there are none, or if they are not usable.
    pub fn identity(&self) -> Result<Identity, RegistryError> {
        if !self.keys_directory().exists() {
            let text = format!("no key in {}; to create one: paceline-arbiter init", self.directory.display());
            return Err(RegistryError::Refused(text));
        }
        Ok(Identity::load(&self.keys_directory())?)
    }

    /// Returns the fingerprint of the arbiter's certificate, as used in cluster files.
    ///
    /// # Errors
    /// As for [`Registry::identity`].
    pub fn fingerprint(&self) -> Result<[u8; 32], RegistryError> {
        Ok(membership_io::fingerprint(self.identity()?.certificate()))
    }

    /// Adds the cluster `name`, whose nodes have certificates of the authorities in `trust`. If the cluster exists,
    /// replaces its list, but keeps its grant and its revoked certificates.
    ///
    /// # Errors
    /// Fails if the name is invalid, if another cluster has this name or id, or if there are too many clusters.
    pub fn add_cluster(&self, name: &str, trust: &TrustList) -> Result<(), RegistryError> {
        NodeId::new(name).map_err(|error| RegistryError::Refused(format!("invalid cluster name {name:?}: {error}")))?;
        self.act_as_owner();
        let known = self.load_clusters()?;
        for (other, list) in &known {
            let text = match (other == name, cluster_id(list) == cluster_id(trust)) {
                (false, true) => format!("this CA already belongs to cluster {other}"),
                (true, false) => format!("another cluster has the name {name}"),
                _ => continue,
            };
            return Err(RegistryError::Refused(format!("{text}; to remove it: paceline-arbiter remove {other}")));
        }
        if known.len() >= MAX_CLUSTERS && !known.contains_key(name) {
            return Err(RegistryError::Refused(format!("limit of {MAX_CLUSTERS} clusters reached")));
        }
        Ok(save_trust_list(&self.cluster_directory(name), trust)?)
    }

    /// Removes a cluster and the stored grant of the arbiter's votes for it.
    ///
    /// # Errors
    /// Fails if there is no such cluster, or if its files cannot be deleted.
    pub fn remove_cluster(&self, name: &str) -> Result<(), RegistryError> {
        self.act_as_owner();
        let directory = self.cluster_directory(name);
        if NodeId::new(name).is_err() || !directory.exists() {
            return Err(RegistryError::Refused(format!("there is no cluster {name}")));
        }
        // The directory is renamed first. Otherwise, a grant that the service stores at this moment could remain for a
        // later cluster of the same name.
        let aside = self.cluster_directory(&format!(".{name}.removed"));
        let removed = durable::remove(&aside).and_then(|()| durable::rename(&directory, &aside));
        let removed = removed.and_then(|()| durable::remove(&aside));
        removed.map_err(|source| RegistryError::File { what: "remove", path: directory, source })
    }

    /// Loads the trust lists of all clusters.
    ///
    /// # Errors
    /// Fails if a file cannot be read or is invalid.
    pub(crate) fn load_clusters(&self) -> Result<BTreeMap<String, TrustList>, RegistryError> {
        let home = self.directory.join("clusters");
        let failed = |source| RegistryError::File { what: "read", path: home.clone(), source };
        let entries = match fs::read_dir(&home) {
            Ok(entries) => entries,
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(BTreeMap::new()),
            Err(error) => return Err(failed(error)),
        };
        let mut clusters = BTreeMap::new();
        for entry in entries {
            let name = entry.map_err(failed)?.file_name().to_string_lossy().into_owned();
            let file = self.cluster_directory(&name).join("ca.pem");
            if !name.starts_with('.') && file.exists() {
                // A cluster chooses the content of `ca.pem`, so that must neither fail the start nor decide its id.
                let list =
                    fs::read(file.with_file_name("trust.json")).ok().and_then(|it| serde_json::from_slice(&it).ok());
                clusters.insert(name, list.map_or_else(|| read_trust_list(&file), Ok)?);
            }
        }
        Ok(clusters)
    }

    /// Writes the trust list of a cluster, unless the cluster was removed.
    pub(crate) fn store_trust_list(&self, name: &str, trust: &TrustList) -> Result<(), RegistryError> {
        let directory = self.cluster_directory(name);
        if directory.exists() { Ok(save_trust_list(&directory, trust)?) } else { Ok(()) }
    }

    /// Loads the last stored grant of a cluster.
    ///
    /// # Errors
    /// Fails if the file cannot be read or is invalid. The arbiter must not grant votes then.
    pub(crate) fn load_grant(&self, name: &str) -> Result<Option<VoteGrant>, RegistryError> {
        let file = self.cluster_directory(name).join("grant.json");
        let stored: Option<GrantFile> = read_json(&file)?;
        stored.map(|stored| check_format(&file, stored.form).map(|()| stored.grant)).transpose()
    }

    /// Loads the revoked certificates of a cluster.
    ///
    /// # Errors
    /// Fails if the file cannot be read. The arbiter must not accept nodes then, since their keys may be stolen.
    pub(crate) fn load_revoked(&self, name: &str) -> Result<BTreeSet<Fingerprint>, RegistryError> {
        let file = self.cluster_directory(name).join("revoked.json");
        let Some(RevokedFile { form, revoked }) = read_json(&file)? else { return Ok(BTreeSet::new()) };
        check_format(&file, form)?;
        let read = |text: &String| {
            let reason = || format!("invalid fingerprint {text:?}");
            parse_fingerprint(text).ok_or_else(|| RegistryError::Damaged { path: file.clone(), reason: reason() })
        };
        revoked.iter().map(read).collect()
    }

    /// Writes the revoked certificates of a cluster to stable storage.
    ///
    /// # Errors
    /// Fails on write errors. The new content may be on disk or not.
    pub(crate) fn store_revoked(&self, name: &str, revoked: &BTreeSet<Fingerprint>) -> Result<(), RegistryError> {
        let revoked = RevokedFile { form: FORMAT_VERSION, revoked: revoked.iter().map(format_fingerprint).collect() };
        let text = serde_json::to_vec(&revoked).expect("strings are serializable");
        replace_file(&self.cluster_directory(name), "revoked.json", &text)
    }

    /// Writes the last grant of the arbiter's votes in a cluster to stable storage.
    ///
    /// # Errors
    /// Fails on write errors. The new content may be on disk or not.
    pub(crate) fn store_grant(&self, name: &str, grant: &VoteGrant) -> Result<(), RegistryError> {
        let text = serde_json::to_vec(&GrantFile { form: FORMAT_VERSION, grant: grant.clone() })
            .expect("grants are serializable");
        replace_file(&self.cluster_directory(name), "grant.json", &text)
    }

    /// Gives this thread the file rights of the directory's owner, whose links must not mislead `root`.
    fn act_as_owner(&self) {
        if let Ok(owner) = fs::metadata(&self.directory) {
            setfsgid(owner.gid().into());
            setfsuid(owner.uid().into());
        }
    }
}

/// Clusters that the arbiter serves, shared with the TLS verifier.
#[derive(Clone, Debug, Default)]
pub(crate) struct ServedClusters(Arc<RwLock<BTreeMap<String, TrustList>>>);

impl ServedClusters {
    /// Replaces the served clusters by these.
    pub(crate) fn replace(&self, clusters: BTreeMap<String, TrustList>) {
        *self.0.write().unwrap_or_else(PoisonError::into_inner) = clusters;
    }

    /// Returns the names of the served clusters.
    pub(crate) fn names(&self) -> Vec<String> {
        self.0.read().unwrap_or_else(PoisonError::into_inner).keys().cloned().collect()
    }

    /// Returns the cluster to which these certificates belong, and the member that presents them.
    ///
    /// # Errors
    /// Fails if there is no such cluster, or if the certificate is not that of a member.
    pub(crate) fn verify(&self, chain: &[CertificateDer<'_>]) -> Result<(String, Peer), String> {
        let (clusters, none) = (self.0.read().unwrap_or_else(PoisonError::into_inner), BTreeSet::new());
        let found = clusters.iter().find_map(|(name, it)| Some((name, verify_chain(it, &none, chain).ok()?)));
        let stranger = "the node's CA is not registered; to add its cluster: paceline cluster invite --arbiter";
        let (name, peer) = found.ok_or(stranger)?;
        if peer.certificate.role != Role::Member {
            return Err("its certificate is not that of a member".to_owned());
        }
        Ok((name.clone(), peer))
    }

    /// Returns the reason why a cluster no longer accepts this certificate.
    pub(crate) fn objection(&self, name: &str, certificate: &Certificate) -> Option<Objection> {
        self.0
            .read()
            .unwrap_or_else(PoisonError::into_inner)
            .get(name)?
            .objection(certificate, membership_io::wall_ms())
    }

    /// Adds the list of a member to that of its cluster. Returns the result if it has changed.
    pub(crate) fn merge(&self, name: &str, trust: TrustList) -> Option<TrustList> {
        let mut clusters = self.0.write().unwrap_or_else(PoisonError::into_inner);
        let own = clusters.get_mut(name)?;
        let mut merged = own.clone();
        merged.merge(trust);
        // One cluster must neither claim the nodes of another one, nor fill the memory.
        let is_small = serde_json::to_vec(&merged).is_ok_and(|it| it.len() as u64 <= MAX_FILE_SIZE);
        (merged != *own && is_small && cluster_id(&merged) == cluster_id(own)).then(|| {
            own.clone_from(&merged);
            merged
        })
    }
}

/// Reads a JSON file. Returns `None` if it does not exist.
fn read_json<T: DeserializeOwned>(file: &Path) -> Result<Option<T>, RegistryError> {
    if !file.exists() {
        return Ok(None);
    }
    let damaged =
        |error: serde_json::Error| RegistryError::Damaged { path: file.to_owned(), reason: error.to_string() };
    serde_json::from_slice(&read_file(file)?).map(Some).map_err(damaged)
}

/// Checks the format version of a JSON file in the state directory.
fn check_format(file: &Path, form: u32) -> Result<(), RegistryError> {
    let reason = || format!("format version {form} is not supported, expected {FORMAT_VERSION}");
    if form == FORMAT_VERSION {
        Ok(())
    } else {
        Err(RegistryError::Damaged { path: file.to_owned(), reason: reason() })
    }
}

fn read_file(path: &Path) -> Result<Vec<u8>, RegistryError> {
    let failed = |source| RegistryError::File { what: "read", path: path.to_owned(), source };
    let size = fs::metadata(path).map_err(failed)?.len();
    if size > MAX_FILE_SIZE {
        return Err(RegistryError::Damaged { path: path.to_owned(), reason: format!("too large ({size} bytes)") });
    }
    fs::read(path).map_err(failed)
}

/// Replaces a file atomically: after a power failure, it has the old or the new content.
fn replace_file(directory: &Path, name: &str, content: &[u8]) -> Result<(), RegistryError> {
    let path = directory.join(name);
    durable::write(&path, 0o644, content).map_err(|source| RegistryError::File { what: "write", path, source })
}

#[cfg(test)]
mod tests;
