//! Encrypts the stored secrets wherever they leave the daemon, except on the links of the cluster.

use crate::last_known::LastKnownFile;
use crate::local::LocalConfig;
use anyhow::{Context, Result};
use api::control::{ControlResponse, Refusal};
use config::{SecretSource, SecretValue, SecretValues};
use resource_agents_io::SecretKey;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::mpsc::{Sender, channel};

/// Maximum number of earlier values that are masked.
const MAX_EARLIER: usize = 64;

/// File with the key that encrypts the secrets on this host. It is created with the first secret.
#[derive(Debug)]
pub struct HostKey(PathBuf);

impl HostKey {
    pub fn new(keys_directory: &Path) -> HostKey {
        HostKey(keys_directory.join(SecretKey::FILE))
    }

    pub fn seal(&self, secrets: &SecretValues) -> Result<String> {
        let key = SecretKey::load_or_create(&self.0);
        Ok(key.with_context(|| format!("cannot encrypt the secrets with {}", self.0.display()))?.seal(secrets))
    }

    pub fn open(&self, sealed: &str) -> Result<SecretValues> {
        let secrets = SecretKey::load(&self.0).and_then(|key| key.open(sealed));
        secrets.with_context(|| format!("cannot decrypt the secrets with {}", self.0.display()))
    }
}

/// Secrets that the programs of this host get. Replaced and deleted values are kept for masking, also on the disk:
/// running services still print them, and the journal has them.
pub struct ProvidedSecrets {
    present: SecretValues,
    /// Earlier values, the last one first.
    earlier: Vec<SecretValue>,
    writer: Sender<SecretValues>,
}

impl ProvidedSecrets {
    /// Reads the earlier values, and starts the thread that writes them.
    pub fn start(local: &LocalConfig) -> Result<ProvidedSecrets> {
        let (path, key) = (local.state_directory.join("earlier-secrets"), HostKey::new(&local.keys_directory));
        let stored = fs::read_to_string(&path).ok().and_then(|sealed| key.open(&sealed).ok());
        let earlier = Vec::from_iter(stored.unwrap_or_default().into_values());
        resource_agents_io::provide_secrets(&SecretValues::new(), &earlier);
        let (writer, queue) = channel();
        let write = move |values| -> Result<()> {
            let new = path.with_extension("new");
            fs::write(&new, key.seal(&values)?)?;
            fs::File::open(&new)?.sync_all()?;
            Ok(fs::rename(&new, &path)?)
        };
        let warn = |error| tracing::warn!("the next daemon cannot mask the earlier values of secrets: {error:#}");
        let thread = std::thread::Builder::new().name("secrets".to_owned());
        thread.spawn(move || queue.into_iter().for_each(|values| write(values).unwrap_or_else(warn)))?;
        Ok(ProvidedSecrets { present: SecretValues::new(), earlier, writer })
    }

    pub fn replace(&mut self, secrets: &SecretValues) {
        let mut ended = Vec::from_iter(std::mem::replace(&mut self.present, secrets.clone()).into_values());
        ended.retain(|it| !secrets.values().any(|value| value == it) && !SecretSource::is_reference(it.expose()));
        if !ended.is_empty() {
            self.earlier = ended.into_iter().chain(self.earlier.drain(..)).take(MAX_EARLIER).collect();
            let names = (0..).map(|at| format!("value-{at:03}").parse().expect("a valid name"));
            // The thread ends only with this sender.
            let _ = self.writer.send(names.zip(self.earlier.iter().cloned()).collect());
        }
        resource_agents_io::provide_secrets(secrets, &self.earlier);
    }
}

/// Secrets of a remote node for its next daemon, which may have to stop a service that is no longer allowed there.
pub struct RemoteSecretsFile(LastKnownFile, HostKey);

impl RemoteSecretsFile {
    pub fn new(local: &LocalConfig) -> RemoteSecretsFile {
        RemoteSecretsFile(
            LastKnownFile::named(&local.control_socket, "secrets.json"),
            HostKey::new(&local.keys_directory),
        )
    }

    pub fn read(&self) -> SecretValues {
        let Some(sealed) = self.0.read::<Option<String>>() else { return SecretValues::new() };
        self.1.open(&sealed).inspect_err(|error| tracing::warn!("{error:#}")).unwrap_or_default()
    }

    pub fn write(&self, secrets: &SecretValues) {
        if let Err(error) = self.1.seal(secrets).and_then(|sealed| self.0.write(&sealed)) {
            tracing::warn!("cannot keep the secrets for a restart of the daemon: {error:#}");
        }
    }
}

/// Returns the secrets, encrypted with the key of a client.
pub fn export(secrets: &SecretValues, key: &SecretValue) -> ControlResponse {
    match SecretKey::parse(key.expose()) {
        Ok(key) => ControlResponse::ExportedSecrets { sealed: key.seal(secrets) },
        Err(error) => ControlResponse::Refused { kind: Refusal::Invalid, message: error.to_string(), hint: None },
    }
}
