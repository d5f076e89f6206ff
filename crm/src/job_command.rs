//! Command of a job, and its result. Members and remote nodes run it in the same way.

use api::JobEnd;
use cib::MAX_JOB_OUTPUT;
use config::{Job, NodeId, mask_line, secrets_in_line};
use resource_agents::{
    CallOutput, Exit, Invocation, InvocationResult, LeftoverPolicy, describe_output, ocf, redact, redact_values,
};
use std::time::Duration;

/// Time from SIGTERM to SIGKILL.
pub(crate) const GRACE_PERIOD: Duration = Duration::from_secs(10);

/// Signal that ends a command because of its resource.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Signal {
    /// The stop of the resource waits for the end of the command.
    Terminate,
    /// The resource stops now.
    Kill,
}

impl Signal {
    /// Returns the signal that a command must get now, and records it as `sent`.
    pub(crate) fn next(sent: &mut Option<Signal>, can_continue: bool, is_terminated: bool) -> Option<Signal> {
        let due = if can_continue { is_terminated.then_some(Signal::Terminate) } else { Some(Signal::Kill) };
        due.filter(|_| due > *sent).inspect(|_| *sent = due)
    }
}

/// Returns the end of a run. `job` is `None` if it was removed. `sent` is the last signal from this node.
pub(crate) fn job_end(job: Option<&Job>, finished: &InvocationResult, sent: Option<Signal>, wall_ms: u64) -> JobEnd {
    let killed = sent.map(|signal| match (signal, job) {
        (_, None) => "terminated because the job was removed".to_owned(),
        (Signal::Terminate, Some(job)) => format!("terminated because {} had to stop", job.with),
        (Signal::Kill, Some(job)) => format!("killed because {} stopped", job.with),
    });
    let [stdout, stderr] =
        [&finished.stdout, &finished.stderr].map(|it| job.map_or_else(|| it.clone(), |job| without_passwords(job, it)));
    let finished = &InvocationResult { stdout, stderr, ..finished.clone() };
    let failure = killed.or_else(|| match &finished.exit {
        Exit::Code(0) => None,
        exit => {
            let text = describe_output(&finished.stderr).map(|text| format!("; {}", mask_line(&text)));
            Some(format!("{exit}{}", text.unwrap_or_default()))
        }
    });
    JobEnd { wall_ms, failure, output: last_output(finished) }
}

/// Returns the output of a run for the journal.
pub(crate) fn job_output(job: &Job, finished: &InvocationResult) -> Option<CallOutput> {
    let [stdout, stderr] = [&finished.stdout, &finished.stderr].map(|it| without_passwords(job, it));
    CallOutput::new(job.name.as_str(), &stdout, &stderr)
}

fn without_passwords(job: &Job, output: &str) -> String {
    redact(&redact_values(output, secrets_in_line(&job.run)), &job.env)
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
    let env = [("PACELINE_JOB", job.name.as_str()), ("PACELINE_NODE", node.as_str())];
    let env = job.env.clone().into_iter().chain(env.map(|(name, value)| (name.to_owned(), value.to_owned()))).collect();
    let (user, lasting) = (job.user.clone(), LeftoverPolicy::KilledWithIt);
    let wrapper = [ocf::SNAPSHOT_COMMAND, job.with.as_str()].into_iter().filter(|_| job.snapshot).map(str::to_owned);
    Invocation { env, user, lasting, wrapper: wrapper.collect(), ..Invocation::shell(&job.run, job.timeout) }
}
