//! Encrypts the stored secrets wherever they leave the daemon, except on the links of the cluster.

use crate::last_known::LastKnownFile;
use crate::local::LocalConfig;
use anyhow::{Context, Result};
use api::control::{ControlResponse, Refusal};
use config::{SecretValue, SecretValues};
use resource_agents_io::SecretKey;
use std::path::{Path, PathBuf};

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
