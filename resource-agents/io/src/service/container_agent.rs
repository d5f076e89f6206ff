//! OCF agents inside containers. The engine runs each call, so the image needs no daemon, port or key.
//!
//! The container cannot reach the cluster. Its `crm_master` and `crm_attribute` are a script that writes the promotion
//! score to a file, and this node passes on the number after each call.

use super::{SharedState, Verdict};
use crate::process::run;
use config::{Container, ResourceId};
use resource_agents::{Exit, Invocation, LeftoverPolicy, Outcome, ServiceTask, reason_of, redact_env};
use std::fs::{self, File};
use std::io::{self, Read};
use std::os::unix::fs::PermissionsExt;
use std::path::PathBuf;

const SCORE_TOOL: &str = include_str!("promotion-score.sh");

/// Maximum number of bytes that are read of the file with the score.
const MAX_SCORE: u64 = 32;

/// Command of a container that has none of its own. The shell collects the processes that agents leave behind, and
/// ends with the first signal.
pub(super) const IDLE_COMMAND: &str = "trap 'exit 0' TERM INT; while :; do sleep 86400 & wait $!; done";

impl SharedState {
    fn agent_file(&self, resource: &ResourceId, kind: &str) -> PathBuf {
        self.options
            .directory
            .with_file_name("container-agents")
            .join(format!("{}.{kind}", self.container_name(resource)))
    }

    /// Writes the files for a new container, and returns the options that mount them. The container gets single files,
    /// because in a directory it could replace them by links.
    pub(super) fn prepare_agent(&self, resource: &ResourceId) -> io::Result<Vec<String>> {
        let [tool, score] = ["tool", "score"].map(|kind| self.agent_file(resource, kind));
        if let Some(directory) = tool.parent() {
            fs::create_dir_all(directory)?;
            fs::set_permissions(directory, fs::Permissions::from_mode(0o700))?;
        }
        for (path, text, mode) in [(&tool, SCORE_TOOL, 0o755), (&score, "", 0o666)] {
            fs::write(path, text)?;
            fs::set_permissions(path, fs::Permissions::from_mode(mode))?;
        }
        let tools = ["crm_master", "crm_attribute"].map(|name| format!("{}:/usr/sbin/{name}:ro", tool.display()));
        let mounts = tools.into_iter().chain([format!("{}:/run/promotion-score", score.display())]);
        Ok(mounts.map(|mount| format!("--volume={mount}")).collect())
    }

    /// Calls the agent inside the running container.
    pub(super) async fn call_agent(&self, task: &ServiceTask, container: &Container, agent: &Invocation) -> Verdict {
        // The values are in the engine's environment, because all users can read its command line.
        let mut args = vec!["exec".to_owned()];
        args.extend(agent.env.keys().map(|name| format!("--env={name}")));
        args.extend([self.container_name(&task.resource), agent.program.display().to_string()]);
        args.extend(agent.args.iter().cloned());
        let finished = self.run_engine(container, &agent.env, args, task.timeout).await;
        let mut score = String::new();
        let file = File::open(self.agent_file(&task.resource, "score"));
        if file.and_then(|file| file.take(MAX_SCORE).read_to_string(&mut score)).is_ok_and(|length| length > 0) {
            match config::pacemaker_value::parse_score(score.trim()) {
                Some(score) => self.run_score_tool(task, agent, &format!("-v {}", score.value())).await,
                None => self.withdraw_score(task, agent).await,
            }
        }
        let why = reason_of(&redact_env(&finished.stderr, &agent.env)).unwrap_or_default();
        match finished.exit {
            // These are exit codes of the engine.
            Exit::Code(125..=127) => {
                (Outcome::Error, format!("cannot run {} in the container: {why}", agent.program.display()))
            }
            Exit::Code(code) => (Outcome::from_code(code), why),
            Exit::TimedOut => (Outcome::TimedOut, why),
            other => (Outcome::Error, other.to_string()),
        }
    }

    /// Deletes the promotion score of a service.
    pub(super) async fn withdraw_score(&self, task: &ServiceTask, agent: &Invocation) {
        self.run_score_tool(task, agent, "-D").await;
    }

    /// Runs this node's `crm_master` in the environment of the agent, which names the resource.
    async fn run_score_tool(&self, task: &ServiceTask, agent: &Invocation, options: &str) {
        let args = vec!["-c".to_owned(), format!("exec crm_master -l reboot {options}")];
        let call = Invocation { program: "/bin/sh".into(), args, lasting: LeftoverPolicy::Free, ..agent.clone() };
        let finished = run(call, &self.options.runner).await;
        if finished.exit != Exit::Code(0) {
            tracing::warn!("cannot set the promotion score of {}: {}", task.resource, finished.stderr.trim());
        }
    }
}
