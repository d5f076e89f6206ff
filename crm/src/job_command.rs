//! Command of a job, and its result. Members and remote nodes run it in the same way.

use api::JobEnd;
use cib::MAX_JOB_OUTPUT;
use config::{Job, NodeId, mask_line, secrets_in_line};
use resource_agents::{Exit, Invocation, InvocationResult, LeftoverPolicy, reason_of, redact_values};
use std::path::PathBuf;

/// Directories of `runuser`.
const DIRECTORIES: [&str; 4] = ["/usr/sbin", "/usr/bin", "/sbin", "/bin"];

/// Returns the end of a run with the command line `run`. `killed` is the reason if this node has killed it.
pub(crate) fn job_end(run: &str, finished: &InvocationResult, killed: Option<String>, wall_ms: u64) -> JobEnd {
    let [stdout, stderr] = [&finished.stdout, &finished.stderr].map(|it| redact_values(it, secrets_in_line(run)));
    let finished = &InvocationResult { stdout, stderr, ..finished.clone() };
    let failure = killed.or_else(|| match &finished.exit {
        Exit::Code(0) => None,
        exit => {
            let text = reason_of(&finished.stderr).map(|text| format!(": {}", mask_line(&text)));
            Some(format!("{exit}{}", text.unwrap_or_default()))
        }
    });
    JobEnd { wall_ms, failure, output: last_output(finished) }
}

/// Returns the end of a run whose command never started.
pub(crate) fn not_started(wall_ms: u64) -> JobEnd {
    JobEnd { wall_ms, failure: Some("its resource stopped before the start".to_owned()), output: String::new() }
}

/// Returns the end of the output, without passwords: standard output, then standard error.
fn last_output(finished: &InvocationResult) -> String {
    let text = format!("{}{}", finished.stdout, finished.stderr);
    let lines: Vec<_> = text.lines().map(mask_line).collect();
    let text = lines.join("\n");
    let skipped = text.chars().count().saturating_sub(MAX_JOB_OUTPUT);
    text.chars().skip(skipped).collect()
}

/// Returns the invocation that runs the command of a job.
pub(crate) fn job_invocation(job: &Job, node: &NodeId) -> Invocation {
    let (program, args) = match &job.user {
        None => ("/bin/sh", vec!["-c".to_owned(), job.run.clone()]),
        // Unlike `-c`, this option creates no session, so the command can be killed with its process group.
        Some(user) => {
            ("runuser", vec!["--shell=/bin/sh".to_owned(), format!("--session-command={}", job.run), user.clone()])
        }
    };
    let env = [("PACELINE_JOB", job.name.as_str()), ("PACELINE_NODE", node.as_str())];
    let env = env.map(|(name, value)| (name.to_owned(), value.to_owned())).into();
    Invocation {
        search: DIRECTORIES.map(PathBuf::from).into(),
        env,
        lasting: LeftoverPolicy::KilledWithIt,
        ..Invocation::new(program, args, job.timeout)
    }
}
