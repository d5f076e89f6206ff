//! Cluster of the demo: `paceline sandbox` with a web service.

use crate::workspace::{check_success, programs_directory};
use anyhow::{Context, Result};
use std::fs;
use std::net::{Ipv4Addr, SocketAddr, TcpListener};
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};

/// Running sandbox. It is shut down when this value is dropped.
pub struct Sandbox {
    directory: PathBuf,
    paceline: PathBuf,
    /// Address of the web service.
    pub service: SocketAddr,
    /// Guard process. It shuts the cluster down as soon as the demo ends, for whatever reason.
    guard: Option<Child>,
}

impl Sandbox {
    /// Names of the nodes.
    pub const NODES: [&str; 3] = ["alpha", "beta", "gamma"];

    /// Starts a cluster in its own directory.
    pub fn start() -> Result<Sandbox> {
        let directory = std::env::temp_dir().join(format!("paceline-demo-{}", std::process::id()));
        if directory.exists() {
            fs::remove_dir_all(&directory).with_context(|| format!("cannot clear {}", directory.display()))?;
        }
        fs::create_dir_all(&directory).with_context(|| format!("cannot create {}", directory.display()))?;
        let service = free_address()?;
        let file = directory.join("cluster.toml");
        let me = std::env::current_exe().context("cannot find the path of this program")?;
        let text = cluster_file(&me.display().to_string(), service, &directory.display().to_string());
        fs::write(&file, text).with_context(|| format!("cannot write {}", file.display()))?;
        let paceline = programs_directory()?.join("paceline");
        let mut sandbox = Sandbox { directory, paceline, service, guard: None };
        println!("starting alpha, beta and gamma on loopback ...");
        let path = file.display().to_string();
        let guard = sandbox
            .sandbox_command(&["up", &path, "--guard"])
            // The cluster is shut down when this pipe closes, however this process ends.
            .stdin(Stdio::piped())
            .stdout(Stdio::null())
            .spawn()
            .with_context(|| format!("cannot run {}", sandbox.paceline.display()))?;
        sandbox.guard = Some(guard);
        Ok(sandbox)
    }

    fn sandbox_command(&self, arguments: &[&str]) -> Command {
        let mut command = Command::new(&self.paceline);
        command.arg("sandbox").args(arguments).arg("--dir").arg(self.directory.join("cluster"));
        command
    }

    fn socket(&self, node: &str) -> PathBuf {
        self.directory.join("cluster").join(node).join("control.sock")
    }

    fn paceline_command(&self, arguments: &[&str]) -> Command {
        let mut command = Command::new(&self.paceline);
        let living = Self::NODES.iter().map(|node| self.socket(node)).find(|socket| {
            // A killed node leaves its socket file behind, but does not accept connections.
            std::os::unix::net::UnixStream::connect(socket).is_ok()
        });
        command.args(arguments).env("NO_COLOR", "1");
        if let Some(socket) = living {
            command.env("PACELINE_SOCKET", socket);
        }
        command
    }

    /// Returns the output of `paceline status`.
    pub fn status(&self) -> String {
        match self.paceline_command(&["status"]).output() {
            Ok(output) => {
                String::from_utf8_lossy(&output.stdout).into_owned() + &String::from_utf8_lossy(&output.stderr)
            }
            Err(error) => format!("cannot run paceline status: {error}"),
        }
    }

    /// Waits until the cluster is idle.
    pub fn wait_idle(&self) -> Result<()> {
        let output =
            self.paceline_command(&["wait", "--timeout", "60s"]).output().context("cannot run paceline wait")?;
        check_success(&output, "the cluster did not become idle")
    }

    /// Starts `paceline events --follow` for one node.
    pub fn follow_events(&self, node: &str) -> Result<Child> {
        Command::new(&self.paceline)
            .args(["events", "--follow", "--json"])
            .env("PACELINE_SOCKET", self.socket(node))
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .spawn()
            .context("cannot run paceline events")
    }

    /// Simulates a power failure of a node.
    pub fn kill(&self, node: &str) -> Result<()> {
        let output = self.sandbox_command(&["kill", node]).output().context("cannot run paceline sandbox kill")?;
        check_success(&output, &format!("cannot cut the power of {node}"))
    }

    /// Shuts the cluster down and deletes its directory. Returns an error if the shutdown was not clean.
    pub fn shut_down(mut self) -> Result<()> {
        self.stop_cluster()
    }

    fn stop_cluster(&mut self) -> Result<()> {
        let output = self.sandbox_command(&["down"]).output().context("cannot run paceline sandbox down")?;
        if let Some(mut guard) = self.guard.take() {
            drop(guard.stdin.take());
            guard.wait().context("cannot wait for the sandbox")?;
        }
        fs::remove_dir_all(&self.directory).with_context(|| format!("cannot remove {}", self.directory.display()))?;
        check_success(&output, "the sandbox did not shut down cleanly")
    }
}

impl Drop for Sandbox {
    fn drop(&mut self) {
        if self.guard.is_some()
            && let Err(error) = self.stop_cluster()
        {
            eprintln!("demo: {error:#}");
        }
    }
}

fn free_address() -> Result<SocketAddr> {
    let probe = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).context("cannot find a free port on loopback")?;
    probe.local_addr().context("cannot find a free port on loopback")
}

fn cluster_file(xtask: &str, service: SocketAddr, run: &str) -> String {
    let line = |action: &str| format!("'{xtask}' service {action} --listen {service} --run-directory '{run}'");
    format!(
        r#"# The cluster of the demo: three nodes and one web service.

[cluster]
name = "demo"

[defaults.resource]
min-healthy-time = "0s"

[nodes.alpha]
addresses = ["127.0.0.1"]

[nodes.beta]
addresses = ["127.0.0.1"]

[nodes.gamma]
addresses = ["127.0.0.1"]

[fencing.power]
agent = "fence_sandbox"
nodes = ["alpha", "beta", "gamma"]

[properties]
fencing-action = "off"

[resources.web]
start   = "{}"
stop    = "{}"
check   = "{}"
monitor = "2s"
"#,
        line("start"),
        line("stop"),
        line("check")
    )
}
