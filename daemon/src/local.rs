//! The local file of this host: name of the node, and paths of its keys, state and socket.
//!
//! Settings that all nodes share are in the cluster file. The local file is never replicated.

use crate::Misconfigured;
use anyhow::{Context, Result, bail};
use api::problem::{ProblemKind, Topic};
use api::risk::Risk;
use config::NodeId;
use serde::Deserialize;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};

/// Content of the local file. Relative paths are resolved against its directory.
#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct LocalConfig {
    /// Name of this node in the cluster file.
    pub node: NodeId,
    /// Cluster file for the very first start. Later, the configuration stored by the cluster is used.
    #[serde(default = "default_cluster_file")]
    pub cluster_file: PathBuf,
    /// Directory for persistent data, such as the replicated configuration and the ring number.
    #[serde(default = "default_state_directory")]
    pub state_directory: PathBuf,
    /// Directory with `ca.pem`, `node.pem` and `node.key`, which the daemon renews. The certificate authority is in
    /// the directory `ca` next to it, if this node has it.
    #[serde(default = "default_keys_directory")]
    pub keys_directory: PathBuf,
    /// Path of the control socket, which `paceline` connects to.
    #[serde(default = "default_control_socket")]
    pub control_socket: PathBuf,
    /// Listen address that replaces the configured ones, for a node behind address translation.
    pub bind: Option<SocketAddr>,
    /// Directories with fence agents. The first match is used.
    #[serde(default = "default_fence_agents")]
    pub fence_agent_directories: Vec<PathBuf>,
    /// Root directory of the OCF agents (`OCF_ROOT`).
    #[serde(default = "default_ocf_root")]
    pub ocf_root: PathBuf,
    /// Prefix of container names, which distinguishes the cluster's containers from others.
    #[serde(default = "default_container_prefix")]
    pub container_prefix: String,
    /// `true` to request real-time scheduling for the ring thread, or for the heartbeats of a remote node.
    #[serde(default = "default_realtime")]
    pub realtime: bool,
    /// `true` if the node joins in standby after each boot of its host, and after each stop of its daemon.
    #[serde(default)]
    pub start_in_standby: bool,
    /// `true` in tests that play the hardware: a plain file then counts as a watchdog.
    #[serde(default)]
    pub simulated_watchdog: bool,
    /// `cluster.toml` next to the local file, unless that is `cluster_file`. Operators may expect it to have an effect.
    #[serde(skip)]
    ignored_file: Option<PathBuf>,
}

fn default_cluster_file() -> PathBuf {
    PathBuf::from("cluster.toml")
}
fn default_state_directory() -> PathBuf {
    PathBuf::from("/var/lib/paceline")
}
fn default_keys_directory() -> PathBuf {
    PathBuf::from("keys")
}
fn default_control_socket() -> PathBuf {
    PathBuf::from("/run/paceline/control.sock")
}
fn default_fence_agents() -> Vec<PathBuf> {
    vec![PathBuf::from("/usr/sbin")]
}
fn default_ocf_root() -> PathBuf {
    PathBuf::from("/usr/lib/ocf")
}
fn default_container_prefix() -> String {
    "paceline-".to_owned()
}
fn default_realtime() -> bool {
    true
}

impl LocalConfig {
    /// Returns the configured directories of fence agents, and that of `paceline`, which contains the built-in ones.
    pub fn all_fence_directories(&self) -> Vec<PathBuf> {
        let own = resource_agents_io::find_own_program().and_then(|program| program.parent().map(PathBuf::from));
        self.fence_agent_directories.iter().cloned().chain(own).collect()
    }

    /// Reads the local file at `path`.
    ///
    /// # Errors
    /// Fails if the file cannot be read or is invalid. The message names the file.
    pub fn load(path: &Path) -> Result<LocalConfig> {
        let text = std::fs::read_to_string(path).with_context(|| {
            Misconfigured(format!(
                "cannot read the local file {} (created by `paceline cluster init`, see --config)",
                path.display()
            ))
        })?;
        let mut local: LocalConfig = match toml::from_str(&text) {
            Ok(local) => local,
            Err(error) => {
                bail!(Misconfigured(format!("{} is not a valid local file: {error}", path.display())))
            }
        };
        // Agents run in other directories and receive some of these paths, so all must be absolute.
        let path = std::path::absolute(path)?;
        let base = path.parent().unwrap_or(Path::new("/"));
        for place in [
            &mut local.cluster_file,
            &mut local.state_directory,
            &mut local.keys_directory,
            &mut local.control_socket,
            &mut local.ocf_root,
        ]
        .into_iter()
        .chain(local.fence_agent_directories.iter_mut())
        {
            if place.is_relative() {
                *place = base.join(&*place);
            }
        }
        // A script may replace only the local file among those that `paceline cluster init` has created.
        let (usual, created) = (base.join(default_cluster_file()), base.join("first-start.toml"));
        if local.cluster_file == usual && !usual.exists() && created.exists() {
            local.cluster_file = created;
        }
        local.ignored_file = Some(usual).filter(|it| *it != local.cluster_file);
        Ok(local)
    }

    /// Returns a risk if the ignored file exists, and differs from the `active` cluster file in more than comments.
    pub fn check_ignored_file(&self, active: &str) -> Option<Risk> {
        let (node, path) = (&self.node, self.ignored_file.as_ref()?);
        let is_setting = |line: &&str| !line.is_empty() && !line.starts_with('#');
        if std::fs::read_to_string(path).ok()?.lines().filter(is_setting).eq(active.lines().filter(is_setting)) {
            return None;
        }
        let text = format!("{} on {node} has no effect, and is not the active configuration", path.display());
        let risk = Risk::new(ProblemKind::Configuration, Topic::Label(format!("cluster.toml of {node}")), text);
        Some(risk.with_remedy("Delete it. To change the cluster", "paceline config edit"))
    }
}

#[cfg(test)]
mod tests {
    use super::LocalConfig;
    use std::path::PathBuf;

    #[test]
    fn relative_paths_belong_to_the_directory_of_the_file() {
        let dir = std::env::temp_dir().join(format!("paceline-local-{}", std::process::id()));
        std::fs::create_dir_all(&dir).unwrap();
        let file = dir.join("local.toml");
        std::fs::write(&file, "node = \"alpha\"\nstate-directory = \"state\"\n").unwrap();
        let local = LocalConfig::load(&file).unwrap();
        assert_eq!(local.state_directory, dir.join("state"));
        assert_eq!(local.ocf_root, std::path::Path::new("/usr/lib/ocf"));
        let up: PathBuf = std::env::current_dir().unwrap().components().skip(1).map(|_| "..").collect();
        let from_here = LocalConfig::load(&up.join(file.strip_prefix("/").unwrap())).unwrap();
        assert!(from_here.state_directory.is_absolute(), "{:?}", from_here.state_directory);

        std::fs::write(&file, "node = \"alpha\"\nstate-dir = \"state\"\n").unwrap();
        let message = format!("{:#}", LocalConfig::load(&file).unwrap_err());
        assert!(message.contains("state-dir"), "the unknown option is named: {message}");
        std::fs::remove_dir_all(&dir).unwrap();
    }

    #[test]
    fn a_cluster_file_without_effect_is_a_risk_unless_it_was_applied() {
        let dir = std::env::temp_dir().join(format!("paceline-ignored-{}", std::process::id()));
        std::fs::create_dir_all(&dir).unwrap();
        let risk = |first: &str, active: &str| {
            std::fs::write(dir.join("local.toml"), format!("node = 'alpha'\ncluster-file = '{first}'")).unwrap();
            LocalConfig::load(&dir.join("local.toml")).unwrap().check_ignored_file(active)
        };
        assert_eq!(risk("first-start.toml", "a = 1\n"), None);
        std::fs::write(dir.join("cluster.toml"), "a = 2\n\n# draft\n").unwrap();
        assert!(risk("first-start.toml", "a = 1\n").unwrap().to_string().contains("paceline config edit"));
        assert_eq!([risk("first-start.toml", "a = 2\n"), risk("./cluster.toml", "a = 1\n")], [None, None]);
        std::fs::rename(dir.join("cluster.toml"), dir.join("first-start.toml")).unwrap();
        assert_eq!(LocalConfig::load(&dir.join("local.toml")).unwrap().cluster_file, dir.join("first-start.toml"));
        std::fs::remove_dir_all(&dir).unwrap();
    }

    #[test]
    fn the_unit_keeps_what_the_next_incarnation_of_a_daemon_needs() {
        let dir = std::env::temp_dir().join(format!("paceline-unit-{}", std::process::id()));
        std::fs::create_dir_all(&dir).unwrap();
        let file = dir.join("local.toml");
        std::fs::write(&file, "node = \"alpha\"\n").unwrap();
        let local = LocalConfig::load(&file).unwrap();
        std::fs::remove_dir_all(&dir).unwrap();
        // Running invocations are recorded next to the socket.
        assert_eq!(local.control_socket.parent(), Some(std::path::Path::new("/run/paceline")));
        let unit = include_str!("../../packaging/pacelined.service");
        for line in
            ["RuntimeDirectory=paceline", "RuntimeDirectoryPreserve=yes", "KillMode=process", "OOMPolicy=continue"]
        {
            assert!(unit.lines().any(|written| written == line), "{line} is not in the unit");
        }
    }

    #[test]
    fn the_unit_passes_no_privilege_on_to_services() {
        let unit = include_str!("../../packaging/pacelined.service");
        let inherited = ["LimitRTPRIO", "LimitMEMLOCK", "LimitNICE", "Nice", "CPUSchedulingPolicy", "OOMScoreAdjust"];
        for setting in inherited.into_iter().chain(["AmbientCapabilities", "SecureBits", "NotifyAccess"]) {
            assert!(!unit.lines().any(|line| line.starts_with(setting)), "{setting} is in the unit");
        }
    }
}
