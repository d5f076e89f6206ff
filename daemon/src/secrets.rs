//! Encrypts the stored secrets wherever they leave the daemon, except on the links of the cluster.

use crate::last_known::LastKnownFile;
use crate::local::LocalConfig;
use anyhow::{Context, Result};
use api::control::{ControlResponse, Refusal};
use api::problem::{ProblemKind, Topic};
use api::risk::Risk;
use config::{Config, NodeId, SecretId, SecretUser, SecretValue, SecretValues};
use membership_io::durable;
use resource_agents_io::{SecretKey, UsedSecret};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::mpsc::{Sender, channel};
use std::sync::{Arc, Mutex};
use std::{fmt, fs, io};

/// Maximum number of earlier values that are masked.
const MAX_EARLIER: usize = 64;

/// Key that encrypts the secrets on this host. Its file is created with the first secret.
#[derive(Clone)]
pub struct HostKey {
    path: PathBuf,
    /// Key that this daemon has used. The next daemon needs it to read the state.
    used: Arc<Mutex<Option<SecretKey>>>,
}

impl fmt::Debug for HostKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.path.fmt(f)
    }
}

impl HostKey {
    pub fn new(keys_directory: &Path) -> HostKey {
        HostKey { path: keys_directory.join(SecretKey::FILE), used: Arc::default() }
    }

    pub fn seal(&self, secrets: &SecretValues) -> Result<String> {
        let key = self.load(|path| match SecretKey::load(path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => save_key(path, SecretKey::generate()),
            loaded => loaded,
        });
        Ok(key.with_context(|| format!("cannot encrypt the secrets with {}", self.path.display()))?.seal(secrets))
    }

    pub fn open(&self, sealed: &str) -> Result<SecretValues> {
        let secrets = self.load(SecretKey::load).and_then(|key| key.open(sealed));
        secrets.with_context(|| format!("cannot decrypt the secrets with {}", self.path.display()))
    }

    /// Writes the file again if it was lost or changed. Returns a risk of the node `me` if this fails.
    pub fn check_file(&self, me: &NodeId) -> Option<Risk> {
        // Another thread may wait for the disk.
        let error = self.restore(self.used.try_lock().ok()?.as_ref()?).err()?;
        let text = format!(
            "the next daemon of {me} could not decrypt its secrets: {} is lost or damaged, and cannot be written: \
             {error}. Correct this before the daemon ends",
            self.path.display()
        );
        Some(Risk::new(ProblemKind::Certificate, Topic::Label(format!("{} of {me}", SecretKey::FILE)), text))
    }

    fn load(&self, first: fn(&Path) -> io::Result<SecretKey>) -> io::Result<SecretKey> {
        let mut used = self.used.lock().expect("a panic ends the program");
        match &*used {
            Some(key) => self.restore(key).map(|()| key.clone()),
            None => Ok(used.insert(first(&self.path)?).clone()),
        }
    }

    fn restore(&self, key: &SecretKey) -> io::Result<()> {
        if !SecretKey::load(&self.path).is_ok_and(|stored| stored == *key) {
            save_key(&self.path, key.clone())?;
            tracing::warn!("{} was lost or changed; it has the key of this host again", self.path.display());
        }
        Ok(())
    }
}

fn save_key(path: &Path, key: SecretKey) -> io::Result<SecretKey> {
    durable::write(path, 0o600, format!("{}\n", key.to_text().expose())).map(|()| key)
}

/// Secrets that the programs of this host get. The values that resources had are kept for masking, also on the disk:
/// running services still print them, and the journal has them.
pub struct ProvidedSecrets {
    pub present: Arc<SecretValues>,
    config: Option<Arc<Config>>,
    used: BTreeMap<SecretId, UsedSecret>,
    /// Earlier values, the last one first.
    earlier: Vec<UsedSecret>,
    writer: Sender<SecretValues>,
}

impl ProvidedSecrets {
    /// Reads the earlier values, and starts the thread that writes them.
    pub fn start(local: &LocalConfig, key: HostKey) -> Result<ProvidedSecrets> {
        let path = local.state_directory.join("earlier-secrets");
        let stored = fs::read_to_string(&path).ok().and_then(|sealed| key.open(&sealed).ok());
        let earlier =
            Vec::from_iter(stored.iter().flatten().filter_map(|(_, it)| serde_json::from_str(it.expose()).ok()));
        resource_agents_io::provide_secrets(&SecretValues::new(), &earlier);
        let (writer, queue) = channel();
        let write = move |values| -> Result<()> { Ok(durable::write(&path, 0o600, key.seal(&values)?)?) };
        let warn = |error| tracing::warn!("the next daemon cannot mask the earlier values of secrets: {error:#}");
        let thread = std::thread::Builder::new().name("secrets".to_owned());
        thread.spawn(move || queue.into_iter().for_each(|values| write(values).unwrap_or_else(warn)))?;
        Ok(ProvidedSecrets { present: Arc::default(), config: None, used: BTreeMap::new(), earlier, writer })
    }

    /// Provides the secrets, if they or the cluster file have changed.
    pub fn replace(&mut self, secrets: &Arc<SecretValues>, config: &Arc<Config>) {
        if Arc::ptr_eq(&self.present, secrets) && self.config.as_ref().is_some_and(|it| Arc::ptr_eq(it, config)) {
            return;
        }
        (self.present, self.config) = (Arc::clone(secrets), Some(Arc::clone(config)));
        let mut ended = Vec::from_iter(std::mem::replace(&mut self.used, used_secrets(secrets, config)).into_values());
        ended.retain(|(users, value)| !self.used.values().any(|now| now.1 == *value && now.0.is_superset(users)));
        if !ended.is_empty() {
            self.earlier = ended.into_iter().chain(self.earlier.drain(..)).take(MAX_EARLIER).collect();
            let names = (0..).map(|at| format!("value-{at:03}").parse().expect("a valid name"));
            let values = self.earlier.iter().map(|it| SecretValue::new(serde_json::json!(it).to_string()));
            // The thread ends only with this sender.
            let _ = self.writer.send(names.zip(values).collect());
        }
        resource_agents_io::provide_secrets(secrets, &self.earlier);
    }
}

/// Returns the secrets of resources. Those of a group or clone also belong to its contents.
fn used_secrets(secrets: &SecretValues, config: &Config) -> BTreeMap<SecretId, UsedSecret> {
    let parts =
        BTreeMap::from_iter(config.written.resources.iter().flat_map(|it| it.with_contents()).map(|it| (&*it.id, it)));
    let mut used = BTreeMap::<_, UsedSecret>::new();
    for (name, user) in config.secret_uses() {
        let (SecretUser::Resource(user), Some(value)) = (user, secrets.get(&name)) else { continue };
        let contents = parts.get(user.as_str()).into_iter().flat_map(|it| it.with_contents());
        let (users, _) = used.entry(name).or_insert_with(|| ([].into(), value.clone()));
        users.extend(contents.filter_map(|it| it.id.parse::<config::ResourceId>().ok()));
    }
    used
}

/// Secrets of a remote node for its next daemon, which may have to stop a service that is no longer allowed there.
pub struct RemoteSecretsFile(LastKnownFile, HostKey);

impl RemoteSecretsFile {
    pub fn new(local: &LocalConfig, key: HostKey) -> RemoteSecretsFile {
        RemoteSecretsFile(LastKnownFile::named(&local.control_socket, "secrets.json"), key)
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
