//! OCF agents inside containers. The engine runs each call, so the image needs no daemon, port or key.
//!
//! The container cannot reach the cluster. Its `crm_master` and `crm_attribute` are a script that writes the promotion
//! score to a file in the container, and this node passes on the number after each call. The container cannot write to
//! any file of the node.

use crate::process::run;
use crate::service::{SharedState, Verdict};
use config::{Container, ResourceId};
use resource_agents::{Exit, Invocation, LeftoverPolicy, Outcome, ServiceTask, describe_output, redact};
use std::fs;
use std::io;
use std::os::unix::fs::PermissionsExt;

const SCORE_TOOL: &str = include_str!("promotion-score.sh");

/// Script that runs its arguments, and then prints only the promotion score.
const CALL: &str = r#""$@" >/dev/null; code=$?; read -r score 2>/dev/null <"/dev/shm/score-$OCF_RESOURCE_INSTANCE"; echo "$score"; exit $code"#;

impl SharedState {
    /// Writes the script for a new container, and returns the options that mount it.
    pub(in crate::service) fn prepare_agent(&self, resource: &ResourceId) -> io::Result<[String; 2]> {
        let directory = &self.options.scripts;
        let tool = directory.join(self.container_name(resource));
        fs::create_dir_all(directory)?;
        // A process of an old container could block the old file. It may not exist.
        let _ = fs::remove_file(&tool);
        fs::write(&tool, SCORE_TOOL)?;
        fs::set_permissions(&tool, fs::Permissions::from_mode(0o755))?;
        Ok(["crm_master", "crm_attribute"].map(|name| format!("--volume={}:/usr/sbin/{name}:ro,z", tool.display())))
    }

    /// Calls the agent inside the running container.
    pub(in crate::service) async fn call_agent(
        &self,
        task: &ServiceTask,
        container: &Container,
        agent: &Invocation,
    ) -> Verdict {
        // The values are in the engine's environment, because all users can read its command line.
        let mut args = vec!["exec".to_owned()];
        args.extend(agent.env.keys().map(|name| format!("--env={name}")));
        args.push(self.container_name(&task.resource));
        args.extend(["/bin/sh", "-c", CALL, "sh", &agent.program.to_string_lossy()].map(str::to_owned));
        args.extend(agent.args.iter().cloned());
        let finished = self.run_engine(container, &agent.env, args, task.timeout).await;
        match (finished.stdout.trim(), config::pacemaker_value::parse_score(finished.stdout.trim())) {
            ("", _) => {}
            (_, Some(score)) => self.run_score_tool(task, agent, &format!("-v {}", score.value())).await,
            (_, None) => self.withdraw_score(task, agent).await,
        }
        let why = describe_output(&redact(&finished.stderr, &agent.env)).unwrap_or_default();
        match finished.exit {
            // These are exit codes of the engine and the shell.
            Exit::Code(125..=127) => {
                (Outcome::Error, format!("cannot run {} in the container: {why}", agent.program.display()))
            }
            Exit::Code(code) => (Outcome::from_code(code), why),
            Exit::TimedOut => (Outcome::TimedOut, why),
            other => (Outcome::Error, other.to_string()),
        }
    }

    /// Deletes the promotion score of a service.
    pub(in crate::service) async fn withdraw_score(&self, task: &ServiceTask, agent: &Invocation) {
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
