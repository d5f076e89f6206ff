//! Three real daemons in a sandbox, for benchmarks.

use crate::workspace::check_success;
use anyhow::{Context, Result};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

pub(super) const NODES: [&str; 3] = ["alpha", "beta", "gamma"];

/// Lets `--wait` end with the start.
const NO_OBSERVATION: &str = "[defaults.resource]\nmin-healthy-time = '0s'\n";

/// OCF agent of a service that consists of a file.
const AGENT: &str = r#"#!/bin/sh
case $1 in
start) : >"$OCF_RESKEY_state.$PACELINE_NODE" ;;
stop) rm -f "$OCF_RESKEY_state.$PACELINE_NODE" ;;
monitor) [ -e "$OCF_RESKEY_state.$PACELINE_NODE" ] || exit 7 ;;
meta-data)
    cat <<END
<?xml version="1.0"?>
<resource-agent name="service">
<version>1.0</version>
<longdesc lang="en">A file</longdesc>
<shortdesc lang="en">A file</shortdesc>
<parameters>
<parameter name="state" required="1">
<longdesc lang="en">The file</longdesc>
<shortdesc lang="en">The file</shortdesc>
<content type="string"/>
</parameter>
</parameters>
<actions>
<action name="start" timeout="20s"/>
<action name="stop" timeout="20s"/>
<action name="monitor" timeout="20s" interval="10s"/>
<action name="meta-data" timeout="5s"/>
</actions>
</resource-agent>
END
    ;;
*) exit 3 ;;
esac
"#;

/// Sandbox in its own directory. It is shut down when this value is dropped.
pub(super) struct SandboxCluster {
    programs: PathBuf,
    base: PathBuf,
    /// Cluster file without resources.
    head: String,
}

impl SandboxCluster {
    /// Starts a cluster without resources. `needs_agent` installs `ocf:paceline-bench:service`, which needs root.
    pub(super) fn start(programs: &Path, token: &str, needs_agent: bool) -> Result<SandboxCluster> {
        let base = std::env::temp_dir().join(format!("paceline-bench-{}", std::process::id()));
        let mut head = format!(
            "{NO_OBSERVATION}[cluster]\nname = 'bench'\ntoken = '{token}'\n[fencing.f]\nagent = 'fence_dummy'\nnodes = {NODES:?}\n"
        );
        head.extend((1..).zip(NODES).map(|(at, node)| format!("[nodes.{node}]\naddresses = ['127.0.0.{at}']\n")));
        let mut cluster = SandboxCluster { programs: std::path::absolute(programs)?, base, head };
        std::fs::create_dir_all(cluster.services_directory())
            .context("cannot create the directory of the benchmark")?;
        if needs_agent {
            cluster.write_agent()?;
        }
        std::fs::write(cluster.base.join("cluster.toml"), &cluster.head)?;
        // An old baseline lacks this option.
        if cluster.run_paceline(&["validate", "cluster.toml"]).is_err_and(|it| it.to_string().contains("has no option"))
        {
            cluster.head = cluster.head.replace(NO_OBSERVATION, "");
            std::fs::write(cluster.base.join("cluster.toml"), &cluster.head)?;
        }
        cluster.run_paceline(&["sandbox", "up", "cluster.toml"])?;
        cluster.run_paceline(&["wait"])?;
        Ok(cluster)
    }

    /// Applies a cluster file with these resources and constraints.
    pub(super) fn apply(&self, resources: &str) -> Result<()> {
        std::fs::write(self.base.join("cluster.toml"), format!("{}{resources}", self.head))?;
        self.run_paceline(&["apply", "cluster.toml"]).map(drop)
    }

    /// Returns the directory that has one for each node.
    pub(super) fn directory(&self) -> PathBuf {
        self.base.join("sandbox")
    }

    /// Returns the directory that contains a file for each running service.
    pub(super) fn services_directory(&self) -> PathBuf {
        self.base.join("services")
    }

    fn agent_path(&self) -> PathBuf {
        Path::new("/usr/lib/ocf/resource.d/paceline-bench").join("service")
    }

    fn write_agent(&self) -> Result<()> {
        let agent = self.agent_path();
        let folder = agent.parent().context("the agent has a directory")?;
        std::fs::create_dir_all(folder).with_context(|| format!("cannot create {}", folder.display()))?;
        std::fs::write(&agent, AGENT).with_context(|| format!("cannot write {}", agent.display()))?;
        let mode = std::os::unix::fs::PermissionsExt::from_mode(0o755);
        std::fs::set_permissions(&agent, mode).with_context(|| format!("cannot set the mode of {}", agent.display()))
    }

    fn paceline_command(&self, arguments: &[&str]) -> Command {
        let mut command = Command::new(self.programs.join("paceline"));
        command.args(arguments).current_dir(&self.base).env("PACELINE_SANDBOX", self.directory());
        command.stdin(Stdio::null());
        command
    }

    pub(super) fn run_paceline(&self, arguments: &[&str]) -> Result<String> {
        let output = self.paceline_command(arguments).output().context("cannot run paceline")?;
        check_success(&output, &format!("paceline {} failed", arguments.join(" ")))?;
        Ok(String::from_utf8_lossy(&output.stdout).into_owned())
    }

    /// Returns the total number of views that the rings of all nodes have had.
    pub(super) fn count_views(&self) -> Result<u64> {
        let count = |node: &&str| {
            let report = self.run_paceline(&["--node", node, "ring", "status", "--json"])?;
            let report: serde_json::Value = serde_json::from_str(&report).context("`ring status` printed no JSON")?;
            report["views"].as_u64().context("`ring status` printed no number of views")
        };
        NODES.iter().map(count).sum()
    }
}

impl Drop for SandboxCluster {
    fn drop(&mut self) {
        if let Err(error) = self.run_paceline(&["sandbox", "down"]) {
            println!("{error:#}");
        }
        // If this fails, only temporary files remain.
        let _ = std::fs::remove_dir_all(&self.base);
        let _ = self.agent_path().parent().map(std::fs::remove_dir_all);
    }
}
