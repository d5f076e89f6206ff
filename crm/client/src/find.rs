//! Selects the daemon that a command connects to.
//!
//! In this order: `--socket PATH`; `--node NAME`, a node of the sandbox; `$PACELINE_SOCKET`; the default socket; the
//! first reachable node of a running sandbox, with a note. `$PACELINE_SANDBOX` excludes the default socket.

use crate::failure::Failure;
use crate::output::Output;
use crate::sandbox::{DIRECTORY_VARIABLE, Layout, path_variable};
use crate::{Client, NOT_RUNNING};
use std::ffi::OsString;
use std::path::{Path, PathBuf};

/// Hint on a host that was never set up.
const NO_CLUSTER: &str = "this host is in no cluster; to create one: paceline cluster init NAME; to join one: paceline \
                          cluster join; to try a test cluster: paceline sandbox up";

/// Socket of an installed daemon.
pub(crate) const DEFAULT_SOCKET: &str = "/run/paceline/control.sock";
/// Environment variable with the path of another socket.
pub(crate) const SOCKET_VARIABLE: &str = "PACELINE_SOCKET";
/// File that an installed node has.
pub(crate) const LOCAL_FILE: &str = "/etc/paceline/local.toml";

/// Options that select the daemon.
#[derive(Clone, Debug, Default, clap::Args)]
pub struct DaemonOptions {
    /// Path of the daemon's socket
    #[arg(long, global = true, value_name = "PATH", help_heading = "Connection")]
    pub socket: Option<PathBuf>,
    /// Connect to this node of the sandbox
    #[arg(long = "node", global = true, value_name = "NAME", conflicts_with = "socket", help_heading = "Connection")]
    pub sandbox_node: Option<String>,
    /// Connect through ssh to this cluster, whose hosts are in ~/.config/paceline/clusters.toml
    #[arg(
        long,
        global = true,
        value_name = "NAME",
        conflicts_with_all = ["socket", "sandbox_node"],
        help_heading = "Connection"
    )]
    pub cluster: Option<String>,
    /// Read a file from `paceline report`, or a node's event file, instead of connecting to a daemon; for commands that
    /// change nothing
    #[arg(
        long = "from",
        global = true,
        value_name = "FILE",
        conflicts_with_all = ["socket", "sandbox_node", "cluster"],
        help_heading = "Connection"
    )]
    pub report: Option<PathBuf>,
}

impl DaemonOptions {
    /// Returns `true` if a daemon is expected to run: its socket exists.
    pub fn has_socket(&self) -> bool {
        self.socket.as_deref().unwrap_or(Path::new(DEFAULT_SOCKET)).exists()
    }

    /// Returns `true` if the daemon runs on this host. Other hosts and authors of reports must not choose the programs
    /// that run here.
    pub fn is_this_host(&self) -> bool {
        self.cluster.is_none() && self.report.is_none()
    }

    /// Returns the arguments with which another command connects to the same daemon or report.
    pub fn arguments(&self) -> Vec<OsString> {
        let [node, cluster] = [&self.sandbox_node, &self.cluster].map(|name| name.as_ref().map(OsString::from));
        let [socket, report] = [&self.socket, &self.report].map(|path| path.as_ref().map(OsString::from));
        let options = [("--socket", socket), ("--node", node), ("--cluster", cluster), ("--from", report)].into_iter();
        options.filter_map(|(option, value)| Some([option.into(), value?])).flatten().collect()
    }

    /// Returns options that always select the daemon of this client.
    pub fn settle(&self, client: &Client) -> DaemonOptions {
        if client.is_live() && self.cluster.is_none() {
            DaemonOptions { socket: Some(client.socket().to_owned()), ..DaemonOptions::default() }
        } else {
            self.clone()
        }
    }

    /// Connects to the selected daemon.
    ///
    /// # Errors
    /// Fails with exit status 3 if no daemon can be reached.
    pub fn connect(&self, output: &Output) -> Result<Client, Failure> {
        if let Some(path) = &self.report {
            return Client::read_report(path);
        }
        if let Some(cluster) = &self.cluster {
            return Client::connect_remotely(cluster);
        }
        if let Some(path) = &self.socket {
            return Client::connect(path, NOT_RUNNING);
        }
        let sandbox = Layout::find(None);
        if let Some(name) = &self.sandbox_node {
            let description = sandbox.description()?;
            let seat = description.find_node(name)?;
            let hint = format!("check the node: paceline sandbox status; start it: paceline sandbox start {name}");
            return Client::connect(&sandbox.control_socket(&seat.name), &hint);
        }
        if let Some(path) = path_variable(SOCKET_VARIABLE) {
            return Client::connect(&path, NOT_RUNNING);
        }
        let usual = Path::new(DEFAULT_SOCKET);
        // An experiment must not reach the real cluster, even after the end of its sandbox.
        let is_selected = path_variable(DIRECTORY_VARIABLE).is_some();
        let uses_sandbox = if usual.exists() { is_selected } else { sandbox.exists() };
        if !uses_sandbox {
            let is_new = Path::new(LOCAL_FILE).try_exists().is_ok_and(|exists| !exists);
            return Client::connect(usual, if is_new { NO_CLUSTER } else { NOT_RUNNING });
        }
        let description = sandbox.description()?;
        for seat in &description.seats {
            if let Ok(client) = Client::connect(&sandbox.control_socket(&seat.name), NOT_RUNNING) {
                output.note(&format!("using sandbox node {} in {}", seat.name, sandbox.dir().display()));
                return Ok(client);
            }
        }
        Err(Failure::no_reply(format!("cannot reach any node of the sandbox in {}", sandbox.dir().display()))
            .hint("check the nodes: paceline sandbox status; start one: paceline sandbox start NODE"))
    }
}
