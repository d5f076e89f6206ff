//! Finds the agents that are installed on this node, and reads their metadata. The functions that list agents block.

use crate::process::{RunnerOptions, run};
use config::AgentRef;
use resource_agents::metadata::MetadataError;
use resource_agents::{Exit, Invocation, InvocationResult, Metadata, StartError, ocf, reason_of};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use thiserror::Error;
use tokio::runtime::{Builder, Runtime};
use tokio::sync::Semaphore;

/// Programs that have the prefix of fence agents but are none.
const EXCLUDED_PROGRAMS: [&str; 5] = ["fence_virtd", "fence_tool", "fence_node", "fence_legacy", "fence_ack_manual"];

/// Maximum number of agents that run at once. Each is a shell script that reads many others.
const MAX_PARALLEL: usize = 8;

/// Reason why agents could not be listed or run.
#[derive(Debug, Error)]
pub enum ScanError {
    /// A directory could not be read.
    #[error("cannot list the agents in {directory}: {source}")]
    Directory {
        /// Path of the directory.
        directory: PathBuf,
        /// Cause of the error.
        source: io::Error,
    },
    /// The agent did not print its metadata.
    #[error("{program} did not print its metadata: {why}")]
    NoAnswer {
        /// Path of the agent.
        program: PathBuf,
        /// Exit of the agent and its error message.
        why: String,
    },
    /// No tokio runtime could be created.
    #[error("cannot run agents: {0}")]
    NoRuntime(io::Error),
    /// The output of the agent is not valid metadata.
    #[error("{program}: {source}")]
    Unreadable {
        /// Path of the agent.
        program: PathBuf,
        /// Error in the metadata.
        source: MetadataError,
    },
}

/// Returns the OCF agents below `ocf_root`, sorted by name. The list is empty if the directory does not exist.
///
/// # Errors
/// [`ScanError::Directory`] if a directory exists but cannot be read.
pub fn ocf_agents(ocf_root: &Path) -> Result<Vec<AgentRef>, ScanError> {
    let root = ocf_root.join("resource.d");
    let mut agents = Vec::new();
    for provider in visible_names(&root)? {
        let directory = root.join(&provider);
        if directory.is_dir() {
            let scripts = visible_names(&directory)?.into_iter().filter(|kind| is_program(&directory.join(kind)));
            agents.extend(scripts.map(|kind| AgentRef::Ocf { provider: provider.clone(), kind }));
        }
    }
    Ok(agents)
}

/// Directories with the files of systemd units.
const UNIT_DIRECTORIES: [&str; 4] =
    ["/etc/systemd/system", "/run/systemd/system", "/usr/lib/systemd/system", "/lib/systemd/system"];

/// Returns the systemd units of this host. Templates are included, without an instance.
#[must_use]
pub fn systemd_units() -> Vec<AgentRef> {
    let names = UNIT_DIRECTORIES.iter().filter_map(|directory| visible_names(Path::new(directory)).ok());
    names.flatten().map(|name| AgentRef::unit(&name)).collect()
}

/// Returns the fence agents in `directories`, sorted by name.
///
/// # Errors
/// [`ScanError::Directory`] if a directory exists but cannot be read.
pub fn fence_agents(directories: &[PathBuf]) -> Result<Vec<String>, ScanError> {
    let mut agents = Vec::new();
    for directory in directories {
        let found = visible_names(directory)?.into_iter().filter(|name| {
            name.starts_with("fence_")
                && !EXCLUDED_PROGRAMS.contains(&name.as_str())
                && is_program(&directory.join(name))
        });
        agents.extend(found);
    }
    agents.sort_unstable();
    agents.dedup();
    Ok(agents)
}

/// Reads an agent's metadata: runs `invocation` ([`resource_agents::ocf::meta_data_invocation`], or
/// `metadata_invocation` of fencing) and parses its output.
///
/// # Errors
/// [`ScanError`] if the agent cannot be run, fails, or prints something else.
pub async fn read_metadata(invocation: Invocation, options: &RunnerOptions) -> Result<Metadata, ScanError> {
    let program = invocation.program.clone();
    let finished = run(invocation, options).await;
    match finished.exit {
        Exit::Code(0) => Metadata::parse(&finished.stdout).map_err(|source| ScanError::Unreadable { program, source }),
        Exit::NotStarted(StartError::Missing(why) | StartError::Forbidden(why) | StartError::Other(why)) => {
            Err(ScanError::NoAnswer { program, why })
        }
        exit => {
            let words = reason_of(&finished.stderr).map(|words| format!(": {words}")).unwrap_or_default();
            Err(ScanError::NoAnswer { program, why: format!("{exit:?}{words}") })
        }
    }
}

/// Blocking version of [`read_metadata`].
///
/// # Errors
/// See [`read_metadata`].
pub fn read_metadata_blocking(invocation: Invocation) -> Result<Metadata, ScanError> {
    new_runtime()?.block_on(read_metadata(invocation, &RunnerOptions::default()))
}

/// Runs an invocation and blocks until it has ended.
///
/// # Errors
/// Fails if no tokio runtime can be created.
pub fn run_blocking(invocation: Invocation) -> Result<InvocationResult, ScanError> {
    Ok(new_runtime()?.block_on(run(invocation, &RunnerOptions::default())))
}

/// Returns the metadata of the OCF agents among these, except of those that are not installed or fail to print it.
#[must_use]
pub fn installed_metadata<'a>(ocf_root: &Path, agents: BTreeSet<&'a AgentRef>) -> BTreeMap<&'a AgentRef, Metadata> {
    let invocations = agents.into_iter().filter_map(|agent| {
        let AgentRef::Ocf { provider, kind } = agent else { return None };
        ocf::script_path(ocf_root, provider, kind)
            .is_none_or(|script| script.exists())
            .then(|| (agent, ocf::meta_data_invocation(ocf_root, provider, kind)))
    });
    let invocations: Vec<_> = invocations.collect();
    let Ok(runtime) = new_runtime() else { return BTreeMap::new() };
    runtime.block_on(async {
        let slots = Arc::new(Semaphore::new(MAX_PARALLEL));
        let asked = invocations.into_iter().map(|(agent, invocation)| {
            let slots = slots.clone();
            let asked = async move {
                let _slot = slots.acquire().await;
                read_metadata(invocation, &RunnerOptions::default()).await.ok()
            };
            (agent, tokio::spawn(asked))
        });
        let mut described = BTreeMap::new();
        for (agent, asked) in asked.collect::<Vec<_>>() {
            if let Ok(Some(metadata)) = asked.await {
                described.insert(agent, metadata);
            }
        }
        described
    })
}

fn new_runtime() -> Result<Runtime, ScanError> {
    Builder::new_current_thread().enable_all().build().map_err(ScanError::NoRuntime)
}

/// Returns the names in a directory without hidden ones, sorted.
fn visible_names(directory: &Path) -> Result<Vec<String>, ScanError> {
    let failed = |source| ScanError::Directory { directory: directory.to_owned(), source };
    let entries = match fs::read_dir(directory) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
        entries => entries.map_err(failed)?,
    };
    let mut names = Vec::new();
    for entry in entries {
        if let Ok(name) = entry.map_err(failed)?.file_name().into_string()
            && !name.starts_with('.')
        {
            names.push(name);
        }
    }
    names.sort_unstable();
    Ok(names)
}

/// Returns `true` for an executable file.
pub(crate) fn is_program(path: &Path) -> bool {
    fs::metadata(path).is_ok_and(|file| file.is_file() && file.permissions().mode() & 0o111 != 0)
}
