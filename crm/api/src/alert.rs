//! Builds the invocations that run alert agents, with the event in Pacemaker's `CRM_alert_*` environment variables.

use crate::problem::{Handling, ProblemKind, Severity, Subject, serde_with_subject};
use config::{Alert, AlertProgram, SecretSource, WEBHOOK_COMMAND, secrets_in_line, url_secret};
use resource_agents::{Invocation, InvocationResult, reason_of, redact, redact_values};
use serde::{Deserialize, Serialize};
use std::path::PathBuf;

/// Pacemaker version that alert agents receive in `CRM_alert_version`. Some of them check it.
pub const PACEMAKER_VERSION: &str = "2.1.5";

/// Environment variable with the time for which a webhook is retried, in milliseconds.
pub const RETRY_VARIABLE: &str = "PACELINE_RETRY_MS";

/// Event data: names without the prefix `CRM_alert_`, and values.
pub type Variables = Vec<(&'static str, String)>;

/// Problem of which a recipient has got a message, and not yet the one about its end.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(remote = "Self")]
#[schemars(rename = "OpenAlert")]
pub struct OpenAlert {
    /// Checksum of the alert's name and the recipient.
    pub recipient: u32,
    /// Key of the problem.
    pub key: String,
    /// Kind of the problem.
    pub kind: ProblemKind,
    /// Subject of the problem.
    #[schemars(with = "String")]
    pub subject: Subject,
    /// Highest severity in a message.
    pub severity: Severity,
    /// Most urgent handling in a message.
    pub handling: Handling,
    /// Beginning of the problem, milliseconds since 1970.
    pub since_ms: u64,
}

serde_with_subject!(OpenAlert);

impl OpenAlert {
    /// Returns the data of a message in the cluster with this name. `state` is "open" or "resolved".
    #[must_use]
    pub fn variables(&self, cluster: &str, state: &str, text: String) -> Variables {
        vec![
            ("cluster", cluster.to_owned()),
            ("desc", text),
            ("key", format!("{cluster}/{}", self.key)),
            ("problem", self.kind.as_str().to_owned()),
            ("severity", self.severity.as_str().to_owned()),
            ("state", state.to_owned()),
            ("subject", self.subject.to_string()),
        ]
    }
}

/// Adds, replaces or removes an open alert.
pub fn record_alert(open: &mut Vec<OpenAlert>, alert: &OpenAlert, is_open: bool) {
    open.retain(|it| (it.recipient, &it.key) != (alert.recipient, &alert.key));
    open.extend(is_open.then(|| alert.clone()));
}

/// Builds the invocation that calls an alert program for one recipient. `directories` are searched for `paceline`,
/// which sends webhooks.
#[must_use]
pub fn alert_invocation(alert: &Alert, recipient: &str, variables: &Variables, directories: &[PathBuf]) -> Invocation {
    let mut env = alert.env.clone();
    let variables = variables.iter().map(|(name, value)| (*name, escape_reference(value)));
    for (name, value) in variables.chain([("recipient", recipient.to_owned())]) {
        // Agents written for Pacemaker before 1.1.15 read the second name.
        env.insert(format!("CRM_alert_{name}"), value.clone());
        env.insert(format!("CRM_notify_{name}"), value);
    }
    let (program, args) = match &alert.run {
        AlertProgram::File(path) => (path.as_str(), Vec::new()),
        AlertProgram::Webhook => {
            env.insert(RETRY_VARIABLE.to_owned(), alert.timeout.as_millis().to_string());
            (fencing::agent::PROGRAM, vec![WEBHOOK_COMMAND.to_owned()])
        }
    };
    Invocation { search: directories.to_vec(), env, ..Invocation::new(program, args, alert.timeout) }
}

/// Adds a leading space to a value that looks like a reference to a secret. Event data can contain untrusted text, such
/// as attribute values, and must not be resolved.
fn escape_reference(value: &str) -> String {
    if SecretSource::parse(value).is_some() { format!(" {value}") } else { value.to_owned() }
}

/// Returns the error message of an alert program without the secrets of the alert.
#[must_use]
pub fn alert_error(alert: &Alert, finished: &InvocationResult) -> Option<String> {
    let recipients = alert.recipients.iter().flat_map(|it| url_secret(it).into_iter().chain(secrets_in_line(it)));
    let variables = alert.env.iter().filter(|(name, value)| config::is_private(name, value));
    let secrets = recipients.chain(variables.map(|(_, value)| value.as_str()));
    reason_of(&redact_values(&redact(&finished.stderr, &alert.env), secrets))
}

#[cfg(test)]
mod tests {
    use super::{alert_error, alert_invocation};
    use config::SecretSource;
    use resource_agents::{Exit, InvocationResult};
    use std::time::Duration;

    #[test]
    fn only_what_the_cluster_file_says_can_be_a_reference() {
        let file = "[cluster]\nname = \"t\"\n[nodes.a]\naddresses = [\"10.0.0.1\"]\n[alerts.chat]\nrun = \"webhook\"\n\
                    recipients = [\"${file:/etc/url}\"]\nenv = { key = \"${file:/etc/key}\" }\n";
        let config = config::parse(file).config.expect("a valid file");
        let alert = config.alerts.values().next().expect("the file has one alert");
        let variables = vec![("attribute_value", "${command:id}".to_owned()), ("node", "a".to_owned())];
        let invocation = alert_invocation(alert, &alert.recipients[0], &variables, &[]);
        let references = invocation.env.iter().filter(|(_, value)| SecretSource::parse(value).is_some());
        let names: Vec<&str> = references.map(|(name, _)| name.as_str()).collect();
        assert_eq!(names, ["CRM_alert_recipient", "CRM_notify_recipient", "key"]);
        assert_eq!(
            (&*invocation.env["CRM_alert_attribute_value"], &*invocation.env["CRM_alert_node"]),
            (" ${command:id}", "a")
        );
    }

    #[test]
    fn an_error_of_an_alert_shows_no_secret() {
        let file = "[cluster]\nname = \"t\"\n[nodes.a]\naddresses = [\"10.0.0.1\"]\n[alerts.chat]\nrun = \"/bin/chat\"\n\
                    recipients = [\"https://me:pw1@chat.example/hooks/a1\"]\nenv = { KEY = \"hunter2\" }\n";
        let config = config::parse(file).config.expect("a valid file");
        let alert = config.alerts.values().next().expect("the file has one alert");
        let stderr = format!("cannot post to {} with hunter2", alert.recipients[0]);
        let finished = InvocationResult { exit: Exit::Code(1), stdout: String::new(), stderr, elapsed: Duration::ZERO };
        let shown = alert_error(alert, &finished).expect("the program printed an error");
        assert_eq!(shown, "cannot post to https://me:***@chat.example/*** with ***");
    }
}
