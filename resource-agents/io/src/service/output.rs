//! Reads the last output of a failed service from the journal or from its container engine.

use super::{SharedState, program_directories};
use crate::process::run;
use crate::secret::Secrets;
use config::{Service, secrets_in_line};
use resource_agents::{Exit, Invocation, LOG_LINES, ServiceTask, journal_filter, redact_values};
use serde_json::Value;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::time::timeout;

/// Maximum delay of the report of a failure, and thus of the recovery.
const READ_TIMEOUT: Duration = Duration::from_millis(200);

impl SharedState {
    /// Returns standard output and standard error without secrets, or `None` if they cannot be read in time.
    pub(super) async fn last_output(self: Arc<Self>, task: ServiceTask) -> Option<[String; 2]> {
        // The report does not wait until a slow reader is killed.
        let reading = tokio::spawn(async move { self.read_output(&task).await });
        timeout(READ_TIMEOUT, reading).await.ok()?.ok()?
    }

    async fn read_output(&self, task: &ServiceTask) -> Option<[String; 2]> {
        let (count, name) = (LOG_LINES.to_string(), self.container_name(&task.resource));
        let (program, args) = match &task.service {
            Service::Container(container) => (container.engine.as_str(), vec!["logs", "--tail", &count, &name]),
            service => {
                let [option, name] = journal_filter(&task.resource, service)?;
                ("journalctl", vec![option, name, "-b", "-n", &count, "-ojson", "--output-fields=PRIORITY,MESSAGE"])
            }
        };
        let reader = Invocation::new(program, args.into_iter().map(str::to_owned).collect(), READ_TIMEOUT);
        let read = run(Invocation { search: program_directories(), ..reader }, &self.options.runner).await;
        let output = match task.service {
            _ if read.exit != Exit::Code(0) => return None,
            Service::Container(_) => [read.stdout, read.stderr],
            _ => [read.stdout.lines().filter_map(format_entry).collect(), String::new()],
        };
        let secrets = secrets_of(task).await?;
        // The output may contain only some lines of a secret.
        Some(output.map(|text| redact_values(&text, secrets.iter().flat_map(|it| it.lines()))))
    }
}

/// Returns the secrets that a service has received, or `None` if one of them cannot be read.
async fn secrets_of(task: &ServiceTask) -> Option<Vec<String>> {
    let (env, lines) = match &task.service {
        Service::Program(it) => (&it.env, vec![&it.run]),
        Service::Container(it) => (&it.env, it.run.iter().chain(&it.options).collect()),
        Service::Unit(_) | Service::Address(_) => return Some(Vec::new()),
    };
    let values = Vec::from_iter(env.values().chain(task.agent.iter().flat_map(|it| it.env.values())));
    let mut all = Secrets::last_used(values, Instant::now() + READ_TIMEOUT).await?;
    all.extend(env.values().cloned());
    let parts = Vec::from_iter(all.iter().chain(lines).flat_map(|it| secrets_in_line(it)).map(str::to_owned));
    Some([all, parts].concat())
}

/// Converts an entry of the journal to lines that begin with its priority, such as `<3>`.
fn format_entry(json: &str) -> Option<String> {
    let mut entry: serde_json::Map<String, Value> = serde_json::from_str(json).ok()?;
    let message = match entry.remove("MESSAGE")? {
        Value::String(text) => text,
        // A message with control characters is a list of bytes.
        bytes => String::from_utf8_lossy(&serde_json::from_value::<Vec<u8>>(bytes).ok()?).into_owned(),
    };
    let priority = entry.get("PRIORITY").and_then(Value::as_str).unwrap_or("6");
    Some(message.lines().map(|line| format!("<{priority}>{line}\n")).collect())
}
