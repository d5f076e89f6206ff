//! Secrets that the cluster stores: their values, and the references `${secret:NAME}` in the cluster file.

use crate::written::{AttributeSet, Resource};
use crate::{AgentRef, AlertId, Config, DeviceId, JobId, ResourceId, SecretId, SecretSource, Service};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

/// Maximum size of a stored secret, in bytes.
pub const MAX_SECRET: usize = 16 * 1024;

/// Value of a secret.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct SecretValue(String);

/// Values of secrets, by their names.
pub type SecretValues = BTreeMap<SecretId, SecretValue>;

impl SecretValue {
    /// Wraps a text, so that `Debug` does not show it.
    #[must_use]
    pub fn new(text: impl Into<String>) -> SecretValue {
        SecretValue(text.into())
    }

    /// Returns the text.
    #[must_use]
    pub fn expose(&self) -> &str {
        &self.0
    }
}

impl fmt::Debug for SecretValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("***")
    }
}

/// Part of the cluster file that refers to a secret.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum SecretUser {
    /// Resource, group or clone.
    Resource(ResourceId),
    /// Fence device.
    Device(DeviceId),
    /// Alert.
    Alert(AlertId),
    /// Job.
    Job(JobId),
}

impl fmt::Display for SecretUser {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            SecretUser::Resource(name) => write!(f, "resource {name}"),
            SecretUser::Device(name) => write!(f, "fence device {name}"),
            SecretUser::Alert(name) => write!(f, "alert {name}"),
            SecretUser::Job(name) => write!(f, "job {name}"),
        }
    }
}

/// Returns the stored secrets to which these values refer.
pub fn secrets_named(values: impl IntoIterator<Item = impl AsRef<str>>) -> impl Iterator<Item = SecretId> {
    values.into_iter().flat_map(|value| SecretSource::find_all(value.as_ref())).filter_map(|(_, source)| match source {
        Ok(SecretSource::Stored(name)) => Some(name),
        _ => None,
    })
}

/// Returns the stored secrets to which these parameters refer, whatever their rules.
pub fn secrets_in_sets<'s>(sets: impl IntoIterator<Item = &'s AttributeSet>) -> impl Iterator<Item = SecretId> {
    secrets_named(sets.into_iter().flat_map(|set| &set.values).flat_map(|it| &it.value))
}

/// Returns `true` if this variable of a container gets the path of a file with a stored secret, instead of its value.
/// Many images read variables such as `POSTGRES_PASSWORD_FILE`.
#[must_use]
pub fn is_secret_file(name: &str, value: &str) -> bool {
    let is_plain = name.chars().all(|it| it.is_ascii_alphanumeric() || it == '_');
    is_plain && name.ends_with("_FILE") && matches!(SecretSource::parse(value), Some(Ok(SecretSource::Stored(_))))
}

impl AgentRef {
    /// Returns the variables of a program or container.
    pub(crate) fn env(&self) -> Option<&BTreeMap<String, String>> {
        match self {
            AgentRef::Service(Service::Program(it)) => Some(&it.env),
            AgentRef::Service(Service::Container(it)) => Some(&it.env),
            _ => None,
        }
    }

    /// Returns the stored secrets in the environment of a program or container, and in its mounts.
    pub fn secrets(&self) -> impl Iterator<Item = SecretId> {
        let mounts = self.container().into_iter().flat_map(|it| &it.mounts);
        secrets_named(self.env().into_iter().flat_map(BTreeMap::values).chain(mounts))
    }
}

impl Config {
    /// Returns all references to stored secrets.
    #[must_use]
    pub fn secret_uses(&self) -> BTreeSet<(SecretId, SecretUser)> {
        let mut uses = BTreeSet::new();
        for part in self.written.resources.iter().flat_map(Resource::with_contents) {
            let sets = part.params.iter().chain(part.operations.iter().flat_map(|it| &it.params));
            let names = secrets_in_sets(sets).chain(part.agent().into_iter().flat_map(AgentRef::secrets));
            uses.extend(names.filter_map(|it| Some((it, SecretUser::Resource(ResourceId::new(&part.id).ok()?)))));
        }
        for (name, device) in &self.devices {
            uses.extend(secrets_named(device.params.values()).map(|it| (it, SecretUser::Device(name.clone()))));
        }
        for (name, alert) in &self.alerts {
            let names = secrets_named(alert.env.values().chain(&alert.recipients));
            uses.extend(names.map(|it| (it, SecretUser::Alert(name.clone()))));
        }
        for (name, job) in &self.jobs {
            uses.extend(secrets_named(job.env.values()).map(|it| (it, SecretUser::Job(name.clone()))));
        }
        uses
    }
}
