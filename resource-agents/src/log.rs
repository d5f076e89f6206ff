//! Output of agents and services: its last lines and first error after a failure, and its place in the journal.

use crate::reason::{is_printable, single_line};
use config::{AgentRef, Container, ResourceId, SecretSource, Service, is_secret, mask_line, secrets_in_line};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Maximum number of lines for one failure.
pub const LOG_LINES: usize = 10;

/// Maximum size of these lines in bytes. They are part of the CIB.
const LOG_BYTES: usize = 1024;

/// Maximum number of lines that are logged for one call of an agent or job, and the length of each in bytes.
const CALL_LINES: usize = 500;
const CALL_LINE_BYTES: usize = 1024;

/// Words that mark an error. Most programs write all lines with the same priority.
const ERROR_WORDS: [&str; 14] = [
    "cannot",
    "crit",
    "critical",
    "denied",
    "emerg",
    "error",
    "exception",
    "failed",
    "fatal",
    "invalid",
    "panic",
    "panicked",
    "refused",
    "unable",
];

/// Priorities of syslog for standard error and standard output, as container engines assign them.
const ERROR: u8 = 3;
const INFO: u8 = 6;

/// Line of output.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct LogLine {
    /// Priority as in syslog: 3 is an error, 4 a warning, 6 information.
    pub priority: u8,
    /// Text without secrets and control characters.
    pub text: String,
}

impl LogLine {
    /// Returns the priority and the text of a line. A prefix such as `<4>` sets the priority, as in `sd-daemon(3)`.
    #[must_use]
    pub fn split_priority(line: &str, default: u8) -> (u8, &str) {
        match line.as_bytes() {
            [b'<', digit @ b'0'..=b'7', b'>', ..] => (digit - b'0', &line[3..]),
            _ => (default, line),
        }
    }

    fn parse(line: &str, priority: u8) -> LogLine {
        let (priority, text) = LogLine::split_priority(line, priority);
        LogLine { priority, text: mask_line(text) }
    }

    /// Returns `true` for an error or a more severe message.
    #[must_use]
    pub fn is_error(&self) -> bool {
        self.priority <= ERROR
    }

    /// Returns the line without control characters, and without the passwords that their context reveals.
    #[must_use]
    pub fn cleaned(priority: u8, text: &str) -> LogLine {
        let text: String = text.replace('\t', " ").chars().filter(|c| *c == '\n' || is_printable(c)).collect();
        LogLine { priority, text: mask_line(text.trim_end()) }
    }
}

/// Returns the first line that reports an error, by its priority or its words.
pub fn first_error<'l>(lines: impl IntoIterator<Item = &'l LogLine>) -> Option<&'l LogLine> {
    let is_error = |word: &str| {
        let word = word.trim_end_matches('.');
        ERROR_WORDS.iter().any(|it| word.eq_ignore_ascii_case(it))
            || word.ends_with("Error")
            || word.ends_with("Exception")
    };
    // A path such as `/var/log/error.log` is one word.
    let is_gap = |c: char| !c.is_alphanumeric() && !matches!(c, '/' | '.' | '_' | '-');
    lines.into_iter().find(|line| line.is_error() || line.text.split(is_gap).any(is_error))
}

/// Output of a call of an agent or job, without secrets.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CallOutput {
    /// Name of the service or job.
    pub name: String,
    /// Last lines of standard output, then those of standard error.
    pub lines: Vec<LogLine>,
}

impl CallOutput {
    /// Returns the last lines of a call whose known secrets are masked; `None` if it has printed nothing.
    #[must_use]
    pub fn new(name: &str, stdout: &str, stderr: &str) -> Option<CallOutput> {
        let all = stdout.lines().map(|it| (it, INFO)).chain(stderr.lines().map(|it| (it, ERROR)));
        let last = all.rev().filter(|(line, _)| !line.trim().is_empty()).take(CALL_LINES);
        let mut lines = Vec::from_iter(last.map(|(line, priority)| LogLine::parse(line, priority)));
        // After masking, because a password is recognized by the text around it.
        lines.iter_mut().for_each(|it| it.text.truncate(it.text.floor_char_boundary(CALL_LINE_BYTES)));
        lines.reverse();
        (!lines.is_empty()).then(|| CallOutput { name: name.to_owned(), lines })
    }
}

/// Returns the last lines of a program. Standard error comes last, because the order between the streams is unknown.
pub(crate) fn parse_output(stdout: &str, stderr: &str) -> Vec<LogLine> {
    limit_log(
        stdout.lines().map(|it| LogLine::parse(it, INFO)).chain(stderr.lines().map(|it| LogLine::parse(it, ERROR))),
    )
}

/// Returns the last lines that fit the limits, without empty lines and control characters.
pub fn limit_log(lines: impl DoubleEndedIterator<Item = LogLine>) -> Vec<LogLine> {
    let clean = lines.rev().map(|it| LogLine { text: single_line(&it.text), ..it }).filter(|it| !it.text.is_empty());
    let mut size = 0;
    let mut last = Vec::from_iter(clean.take(LOG_LINES).take_while(|it| {
        size += it.text.len();
        size <= LOG_BYTES
    }));
    last.reverse();
    last
}

/// Returns `true` if the cluster file chooses where the engine stores the output of a container.
#[must_use]
pub fn has_own_log_driver(container: &Container) -> bool {
    container.options.iter().any(|it| it.starts_with("--log-driver") || it.starts_with("--log-opt"))
}

/// Writer of entries in the journal.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum LogWriter {
    /// The daemon, and systemd about it.
    Daemon,
    /// A unit, and systemd about it.
    Unit(String),
    /// The program of this service.
    Program(ResourceId),
    /// The container of this service.
    Container(ResourceId),
    /// Agents and jobs with this tag of syslog.
    Calls(String),
}

/// Entries of the journal that belong together, and the secrets that they may contain.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogSource {
    /// Writers of the entries.
    pub writers: BTreeSet<LogWriter>,
    /// Values of the secrets, or references to them.
    pub secrets: BTreeSet<String>,
}

impl LogSource {
    /// Adds a service, by the name that its agent knows.
    pub fn add_service(&mut self, name: &ResourceId, agent: &AgentRef) {
        let calls = LogWriter::Calls(name.to_string());
        match agent {
            // The second tag is that of `ocf_log`.
            AgentRef::Ocf { kind, .. } => self.writers.extend([calls, LogWriter::Calls(format!("{kind}({name})"))]),
            AgentRef::Command(it) => {
                self.writers.insert(calls);
                self.add_lines([&it.start, &it.stop, &it.check]);
            }
            AgentRef::Service(Service::Unit(unit)) => self.writers.extend([LogWriter::Unit(unit.clone())]),
            AgentRef::Service(Service::Program(it)) => {
                self.writers.insert(LogWriter::Program(name.clone()));
                it.env.iter().for_each(|(name, value)| self.add_parameter(name, value));
                self.add_lines(it.check.iter().chain([&it.run]));
            }
            AgentRef::Service(Service::Container(it)) => {
                self.writers.extend([calls, LogWriter::Container(name.clone())]);
                it.env.iter().for_each(|(name, value)| self.add_parameter(name, value));
                let parts = it.env.values().chain(&it.mounts).flat_map(|it| SecretSource::find_all(it));
                self.secrets.extend(parts.filter_map(|(_, source)| Some(source.ok()?.to_string())));
                self.add_lines(it.run.iter().chain(&it.check).chain(&it.options).chain([&it.args.join(" ")]));
            }
            AgentRef::Service(Service::Address(_)) | AgentRef::Fencing(_) | AgentRef::Other { .. } => {}
        }
    }

    /// Returns `true` if an instance of this primitive is one of the writers.
    #[must_use]
    pub fn has_service(&self, name: &ResourceId) -> bool {
        self.writers.iter().any(|writer| match writer {
            LogWriter::Program(it) => it.base_name() == name.as_str(),
            LogWriter::Calls(tag) => tag.split(':').next() == Some(name.as_str()),
            LogWriter::Daemon | LogWriter::Unit(_) | LogWriter::Container(_) => false,
        })
    }

    /// Adds the secrets in a parameter of an agent.
    pub fn add_parameter(&mut self, name: &str, value: &String) {
        self.secrets.extend((is_secret(name) || SecretSource::is_reference(value)).then(|| value.clone()));
        self.add_lines([value]);
    }

    /// Adds the secrets in command lines or URLs.
    pub fn add_lines<'l>(&mut self, lines: impl IntoIterator<Item = &'l String>) {
        self.secrets.extend(lines.into_iter().flat_map(|it| secrets_in_line(it)).map(str::to_owned));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_error_is_found_by_its_words() {
        for error in ["nginx: [emerg] unknown directive", "KeyError: 'port'", "level=error msg=full", "It failed."] {
            let lines =
                ["logs to /var/log/error.log", "0 errors", error, "start failed"].map(|it| LogLine::cleaned(6, it));
            assert_eq!(first_error(&lines).unwrap().text, error);
        }
    }

    #[test]
    fn a_line_is_masked_before_it_is_shortened() {
        let line = format!("{} db://app:hunter2@host", "x".repeat(CALL_LINE_BYTES - 14));
        assert!(CallOutput::new("web", &line, "").unwrap().lines[0].text.ends_with("app:***@"));
    }

    #[test]
    fn a_hostile_line_does_not_grow() {
        let line = "password=* a://b:@c ".repeat(5);
        assert_eq!(LogLine::cleaned(6, &line).text, line.trim_end());
    }

    #[test]
    fn the_last_lines_are_kept_with_their_priorities() {
        let log = parse_output(&"fine\n".repeat(20), "<4>slow\n\nbro\u{7}ken\n");
        assert!(log[7..].iter().map(|it| (it.priority, &*it.text)).eq([(6, "fine"), (4, "slow"), (3, "broken")]));
        let long = parse_output(&("x".repeat(999) + "\n").repeat(20), "");
        assert_eq!(long.iter().map(|it| it.text.len()).sum::<usize>(), LOG_BYTES);
    }
}
