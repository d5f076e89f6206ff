//! Parameters of the agent.

use crate::{AGENT, Result};
use client::supervisor::Supervisor;
use config::{NodeId, ResourceId, parse_duration, parse_size};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;
use volume::Options;

/// Prefix of the variables with parameters.
const PREFIX: &str = "OCF_RESKEY_";

/// Parameters as the agent gets them.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Parameters(BTreeMap<String, String>);

#[derive(Clone, Debug)]
pub(crate) struct Settings {
    pub(crate) name: ResourceId,
    pub(crate) options: Options,
    pub(crate) is_encrypted: bool,
    /// Position of the address of each node.
    pub(crate) link: usize,
    /// Volume whose nodes this one follows.
    pub(crate) leader: Option<ResourceId>,
    /// Timeout of this action.
    pub(crate) timeout: Duration,
    pub(crate) supervisor: Supervisor,
    /// Source of these values, which a reload passes to the supervisor.
    pub(crate) reloadable: Parameters,
}

/// Returns `true` if a sandbox has started this process, which then must not change the host.
pub(crate) fn is_in_sandbox() -> bool {
    std::env::var_os(client::sandbox::MACHINE_VARIABLE).is_some()
}

impl Settings {
    pub(crate) fn from_environment() -> Result<Settings> {
        let all = std::env::vars().filter_map(|(name, value)| Some((name.strip_prefix(PREFIX)?.to_owned(), value)));
        Settings::parse(Parameters(all.collect()))
    }

    pub(crate) fn mount(&self) -> &Path {
        self.options.mount.as_ref()
    }

    pub(crate) fn parse(parameters: Parameters) -> Result<Settings> {
        fn get<T>(all: &Parameters, name: &str, parse: impl Fn(&str) -> Option<T>) -> Result<T> {
            all.0.get(name).and_then(|it| parse(it)).ok_or_else(|| format!("`{name}` is invalid; use [volumes.NAME]"))
        }
        let all = &parameters;
        let name = get(all, "name", |it| ResourceId::new(it).ok())?;
        Ok(Settings {
            options: Options {
                node: get(all, "CRM_meta_on_node", |it| NodeId::new(it).ok())?,
                mount: get(all, "mount", |it| Some(it.into()))?,
                size: get(all, "size", parse_size)?,
                pool: all.0.get("pool").cloned(),
                replace_after: get(all, "replace_after", |it| parse_duration(it).ok())?,
                compare_every: get(all, "compare_every", |it| parse_duration(it).ok())?,
            },
            is_encrypted: get(all, "encrypted", |it| it.parse().ok())?,
            link: get(all, "link", |it| it.parse().ok())?,
            leader: get(all, "leader", |it| ResourceId::new(it).ok()).ok(),
            timeout: Duration::from_millis(get(all, "CRM_meta_timeout", |it| it.parse().ok())?),
            supervisor: Supervisor::new(AGENT, name.as_str()),
            name,
            reloadable: parameters,
        })
    }
}
