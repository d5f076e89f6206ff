//! Replaces references to secrets in the cluster file when a program is started. The executor, its state and the log
//! have only the references.

use crate::process::run_in;
use crate::program::Context;
use config::{ResourceId, SecretSource, SecretValue, SecretValues};
use resource_agents::{Exit, Invocation, LogSource, redact_values};
use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File, Metadata};
use std::io::{self, Read};
use std::os::fd::AsRawFd;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};
use tokio::task::JoinHandle;

/// Maximum size of a secret in bytes.
const MAX_SECRET_SIZE: u64 = 64 * 1024;

/// Environment variable with the directory of the credentials that systemd passes to a service.
const CREDENTIALS_VARIABLE: &str = "CREDENTIALS_DIRECTORY";

/// Secrets of one program, to be masked in its output.
#[derive(Default)]
pub(crate) struct Secrets(Vec<String>);

impl Secrets {
    /// Replaces all references in an invocation with their values: in its environment, and in the lines `NAME=VALUE` of
    /// its standard input.
    ///
    /// # Errors
    /// Returns the secret that cannot be read, and the cause.
    pub(crate) async fn resolve_invocation(invocation: &mut Invocation) -> Result<Secrets, String> {
        let end = Instant::now() + invocation.timeout / 4;
        let mut secrets = Secrets::resolve_env(&mut invocation.env, end).await?;
        let Some(stdin) = invocation.stdin.as_mut().filter(|stdin| stdin.contains("=${")) else { return Ok(secrets) };
        let mut filled = String::with_capacity(stdin.len());
        for line in stdin.split_inclusive('\n') {
            let reference = line.trim_end_matches('\n').split_once('=');
            match reference.map(|(name, value)| (name, SecretSource::parse(value))) {
                Some((name, Some(Ok(source)))) => {
                    let secret = read_secret(&source, end).await?;
                    if secret.contains(['\n', '\r']) {
                        return Err(format!(
                            "the secret {source} has more than one line, but fence agents read only one"
                        ));
                    }
                    filled += &format!("{name}={}\n", resource_agents::quote_stdin_value(&secret));
                    secrets.0.push(secret);
                }
                _ => filled += line,
            }
        }
        *stdin = filled;
        Ok(secrets)
    }

    /// Replaces all references in an environment with their values. If a secret cannot be read by `end`, its last known
    /// value is used, so that the program has time left.
    ///
    /// # Errors
    /// See [`Secrets::resolve_invocation`].
    pub(crate) async fn resolve_env(env: &mut BTreeMap<String, String>, end: Instant) -> Result<Secrets, String> {
        let mut secrets = Secrets::default();
        for value in env.values_mut() {
            if let Some(Ok(source)) = SecretSource::parse(value) {
                *value = read_secret(&source, end).await?;
                secrets.0.push(value.clone());
            }
        }
        Ok(secrets)
    }

    /// Replaces the references within a value. It must be from the cluster file: others could name any file.
    pub(crate) async fn resolve_parts(value: &str, end: Instant) -> Result<String, String> {
        let mut filled = value.to_owned();
        for (place, source) in SecretSource::find_all(value).into_iter().rev() {
            filled.replace_range(place, &read_secret(&source.map_err(|error| error.to_string())?, end).await?);
        }
        Ok(filled)
    }

    /// Returns the secrets that the services of a log have or had, as they were last read. Others must not be masked,
    /// because a mask confirms a guess. Returns `None` if a secret is unknown and cannot be read by `end`.
    pub(crate) async fn last_used(log: &LogSource, end: Instant) -> Option<Vec<String>> {
        let (stored, earlier) = crate::process::lock(&STORED).clone();
        let earlier = earlier.iter().filter(|(users, _)| users.iter().any(|it| log.has_service(it)));
        let mut secrets = Vec::from_iter(earlier.map(|(_, value)| value.expose().to_owned()));
        for value in &log.secrets {
            let Some(Ok(source)) = SecretSource::parse(value) else { continue };
            if let SecretSource::Stored(name) = &source {
                secrets.push(stored.get(name)?.expose().to_owned());
                continue;
            }
            let last = crate::process::lock(&LAST_VALUES).get(&source.to_string()).cloned();
            secrets.push(match last {
                Some(secret) => secret,
                None => read_secret(&source, end).await.ok()?,
            });
        }
        secrets.retain(|it| !SecretSource::is_reference(it));
        Some(secrets)
    }

    /// Masks the secrets in the output of a program.
    pub(crate) fn mask_in(&self, text: String) -> String {
        if self.0.is_empty() { text } else { redact_values(&text, self.0.iter().map(String::as_str)) }
    }
}

/// Resources that get a stored secret, and its value.
pub type UsedSecret = (BTreeSet<ResourceId>, SecretValue);

/// Secrets that the cluster stores, and earlier values.
static STORED: Mutex<(SecretValues, Vec<UsedSecret>)> = Mutex::new((BTreeMap::new(), Vec::new()));

/// Sets the values of the references `${secret:NAME}`, for all programs that this process starts from now on. The
/// `earlier` values stay masked in the logs of their resources.
pub fn provide_secrets(secrets: &SecretValues, earlier: &[UsedSecret]) {
    *crate::process::lock(&STORED) = (secrets.clone(), earlier.to_vec());
}

/// Last known values of secrets, by the references in the cluster file.
static LAST_VALUES: Mutex<BTreeMap<String, String>> = Mutex::new(BTreeMap::new());

/// Maximum number of remembered secrets.
const MAX_REMEMBERED: usize = 1024;

/// Returns the current secret. If it cannot be read, the last known value is returned: stopping a service and fencing a
/// node must not wait for a password store.
async fn read_secret(source: &SecretSource, end: Instant) -> Result<String, String> {
    let name = source.to_string();
    match read_source(source, end.saturating_duration_since(Instant::now())).await {
        Ok(secret) if matches!(source, SecretSource::Stored(_)) => Ok(secret),
        Ok(secret) => {
            let mut last = LAST_VALUES.lock().unwrap_or_else(PoisonError::into_inner);
            if last.len() < MAX_REMEMBERED || last.contains_key(&name) {
                last.insert(name, secret.clone());
            }
            Ok(secret)
        }
        Err(why) => {
            let why = format!("cannot read the secret {name}: {why}");
            let last = LAST_VALUES.lock().unwrap_or_else(PoisonError::into_inner).get(&name).cloned();
            if last.is_some() {
                tracing::warn!("{why}; using its last known value");
            }
            last.ok_or(why)
        }
    }
}

/// Reads a secret and removes the line break at its end.
async fn read_source(source: &SecretSource, limit: Duration) -> Result<String, String> {
    let text = match source {
        SecretSource::File(path) => read_file(path.clone(), limit).await,
        SecretSource::Credential(name) => match std::env::var_os(CREDENTIALS_VARIABLE) {
            Some(directory) => read_file(Path::new(&directory).join(name), limit).await,
            None => Err("systemd passed no credentials to this process; set LoadCredential= in its unit".to_owned()),
        },
        SecretSource::Command(line) => run_command(line, limit).await,
        SecretSource::Stored(name) => {
            let value = crate::process::lock(&STORED).0.get(name).map(|it| it.expose().to_owned());
            return value.ok_or_else(|| "the cluster has not provided it; see: paceline secret list".to_owned());
        }
    };
    let text = text?;
    let secret = text.strip_suffix('\n').map_or(text.as_str(), |text| text.strip_suffix('\r').unwrap_or(text));
    match secret {
        "" => Err("the value is empty".to_owned()),
        _ if secret.contains('\0') => Err("the value contains a NUL character".to_owned()),
        _ => Ok(secret.to_owned()),
    }
}

/// Reads of files that did not finish in time. Each blocks a thread, so there is only one per file.
static HANGING_READS: Mutex<BTreeMap<PathBuf, JoinHandle<io::Result<String>>>> = Mutex::new(BTreeMap::new());

async fn read_file(path: PathBuf, limit: Duration) -> Result<String, String> {
    let is_hanging = |path: &PathBuf| {
        let mut hanging = HANGING_READS.lock().unwrap_or_else(PoisonError::into_inner);
        hanging.retain(|_, read| !read.is_finished());
        hanging.contains_key(path)
    };
    if is_hanging(&path) {
        return Err("an earlier attempt to read the file still hangs".to_owned());
    }
    let file = path.clone();
    let mut read = tokio::task::spawn_blocking(move || {
        let mut text = String::new();
        open_secret(&file)?.take(MAX_SECRET_SIZE).read_to_string(&mut text).map(|_| text)
    });
    match tokio::time::timeout(limit, &mut read).await {
        Ok(read) => read.map_err(|error| error.to_string())?.map_err(|error| error.to_string()),
        Err(_) => {
            HANGING_READS.lock().unwrap_or_else(PoisonError::into_inner).insert(path, read);
            Err(format!("the file could not be read within {limit:?}"))
        }
    }
}

/// Opens the file of a secret. A user who can change its directories could put a link there, to a secret of others.
fn open_secret(path: &Path) -> io::Result<File> {
    let file = File::open(path)?;
    let owners = [0, nix::unistd::geteuid().as_raw(), file.metadata()?.uid()];
    // In a sticky directory, the kernel does not follow the links of other users.
    let is_safe = |it: Metadata| owners.contains(&it.uid()) && (it.mode() & 0o022 == 0 || it.mode() & 0o1000 != 0);
    let is_direct = fs::read_link(format!("/proc/self/fd/{}", file.as_raw_fd()))? == path;
    match path.ancestors().skip(1).find(|it| !is_direct && !fs::metadata(it).is_ok_and(is_safe)) {
        Some(it) => Err(io::Error::other(format!("its path has a link, and other users can change {}", it.display()))),
        None => Ok(file),
    }
}

async fn run_command(line: &str, limit: Duration) -> Result<String, String> {
    // The output is not part of the error, because it may contain a part of the secret.
    let finished = Box::pin(run_in(Invocation::shell(line, limit), &Context::default())).await;
    match finished.exit {
        Exit::Code(0) => Ok(finished.stdout),
        Exit::Code(code) => Err(format!("the command failed with exit status {code}")),
        Exit::TimedOut => Err(format!("the command did not finish within {limit:?}")),
        other => Err(format!("the command failed: {other:?}")),
    }
}
