//! Reads the last output of a failed service from the journal, its file, or its container engine.

use super::container::logs_to_journal;
use super::{SharedState, program_directories};
use crate::journal::{self, JournalReader, LogMask, RawEntry};
use crate::process::{lock, run};
use config::{AgentRef, Service};
use resource_agents::{Exit, Invocation, LOG_LINES, LogLine, LogSource, ServiceAction, ServiceTask, first_error};
use std::sync::Arc;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};
use tokio::time::timeout;

/// Maximum delay of the report of a failure, and thus of the recovery.
const READ_TIMEOUT: Duration = Duration::from_millis(200);

/// Replaces [`READ_TIMEOUT`] after a failed start, which usually only the output explains.
const START_READ_TIMEOUT: Duration = Duration::from_millis(900);

/// Maximum number of entries that are searched for the first error.
const SEARCHED_ENTRIES: usize = 100;

/// Time before a failed check in which an error may be its cause.
const CAUSE_TIME: Duration = Duration::from_secs(10);

/// Output of a failed service, without secrets.
#[derive(Default)]
pub(super) struct LastOutput {
    /// Last lines, each with its priority as a prefix such as `<3>`.
    pub(super) text: String,
    pub(super) first_error: Option<String>,
}

impl SharedState {
    /// Returns the output of a task that has failed after `elapsed`, or `None` if it cannot be read in time.
    pub(super) async fn last_output(self: Arc<Self>, task: ServiceTask, elapsed: Duration) -> Option<LastOutput> {
        let (limit, period) = match task.action {
            ServiceAction::Start => (START_READ_TIMEOUT, elapsed),
            ServiceAction::Stop => (READ_TIMEOUT, elapsed),
            ServiceAction::Check => (READ_TIMEOUT, elapsed + CAUSE_TIME),
        };
        let since_ms = config::to_millis(SystemTime::now().duration_since(UNIX_EPOCH).ok()?.saturating_sub(period));
        // The report does not wait until a slow reader is killed.
        let reading = tokio::spawn(async move { self.read_output(&task, since_ms, limit).await });
        timeout(limit, reading).await.ok()?.ok()?
    }

    /// Returns the last entries in the file of a service. After the end of a program, they may still be in its pipe.
    async fn read_file(&self, task: &ServiceTask, source: LogSource, limit: Duration) -> Vec<RawEntry> {
        let writer = lock(&self.output_writers).get(&task.resource).copied();
        if let Some(writer) = writer.filter(|_| lock(&self.ends).contains_key(&task.resource)) {
            let _ = timeout(limit / 2, writer.wait_for_end()).await;
        }
        let options = self.options.clone();
        let mut all = Self::run_blocking(move || crate::output_file::read(&source, &options, &mut (0..u64::MAX))).await;
        all.split_off(all.len().saturating_sub(SEARCHED_ENTRIES))
    }

    async fn read_output(&self, task: &ServiceTask, since_ms: u64, limit: Duration) -> Option<LastOutput> {
        let mut source = LogSource::default();
        source.add_service(&task.resource, &AgentRef::Service(task.service.clone()));
        task.agent.iter().flat_map(|it| &it.env).for_each(|(name, value)| source.add_parameter(name, value));
        let mask = LogMask::read(&source, Instant::now() + limit).await?;
        // Each line, and whether it may be the cause.
        let mut lines: Vec<(LogLine, bool)> = Vec::new();
        match &task.service {
            Service::Container(container) if !logs_to_journal(container) => {
                let args = vec!["logs".to_owned(), format!("--tail={LOG_LINES}"), self.container_name(&task.resource)];
                let reader = Invocation::new(container.engine.as_str(), args, limit);
                let read = run(Invocation { search: program_directories(), ..reader }, &self.options.runner).await;
                let read = Some(read).filter(|it| it.exit == Exit::Code(0))?;
                let all = read.stdout.lines().map(|it| (6, it)).chain(read.stderr.lines().map(|it| (3, it)));
                lines.extend(all.map(|(priority, it)| (mask.apply(priority, it), task.action == ServiceAction::Start)));
            }
            _ => {
                let options = ["--boot".to_owned(), "--reverse".to_owned(), format!("--lines={SEARCHED_ENTRIES}")];
                let reader = journal::exists().then(|| JournalReader::start(&source, &self.options, &options));
                let mut reader = reader.transpose().ok()?;
                let mut stored = if reader.is_none() { self.read_file(task, source, limit).await } else { Vec::new() };
                while let Some(entry) = match &mut reader {
                    Some(reader) => timeout(limit, reader.next_entry()).await.ok()?.ok()?,
                    None => stored.pop(),
                } && (entry.wall_ms >= since_ms || lines.len() < LOG_LINES)
                {
                    // The reason of the failure has the result of systemd already.
                    let may_be_cause = entry.wall_ms >= since_ms && entry.tag != "systemd";
                    lines.extend(entry.text.lines().rev().map(|it| (mask.apply(entry.priority, it), may_be_cause)));
                }
                lines.reverse();
            }
        }
        // Engines mark all of standard error as errors, so only the words count there.
        let lowest = if matches!(task.service, Service::Container(_)) { 4 } else { 0 };
        let causes = lines.iter().filter(|(_, may_be_cause)| *may_be_cause);
        let causes = Vec::from_iter(causes.map(|(it, _)| LogLine { priority: it.priority.max(lowest), ..it.clone() }));
        Some(LastOutput {
            text: lines.iter().map(|(it, _)| format!("<{}>{}\n", it.priority, it.text)).collect(),
            first_error: first_error(&causes).map(|it| it.text.clone()),
        })
    }
}
