//! Last lines of output of a failed agent or service, for `paceline status`.

use crate::reason::single_line;
use config::{AgentRef, ResourceId, Service, mask_line};
use serde::{Deserialize, Serialize};

/// Maximum number of lines for one failure.
pub const LOG_LINES: usize = 10;

/// Maximum size of these lines in bytes. They are part of the CIB.
const LOG_BYTES: usize = 1024;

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
    /// Parses a line. A prefix such as `<4>` sets its priority, as in `sd-daemon(3)`.
    fn parse(line: &str, priority: u8) -> LogLine {
        let (priority, text) = match line.as_bytes() {
            [b'<', digit @ b'0'..=b'7', b'>', ..] => (digit - b'0', &line[3..]),
            _ => (priority, line),
        };
        LogLine { priority, text: mask_line(text) }
    }

    /// Returns `true` for an error or a more severe message.
    #[must_use]
    pub fn is_error(&self) -> bool {
        self.priority <= ERROR
    }

    /// Formats the line for the log of the daemon, in which [`log_command`] finds it.
    #[must_use]
    pub fn format_for_daemon(&self, service: &ResourceId) -> String {
        format!("output of {service}: {}", self.text)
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

/// Returns the options of `journalctl` that select the output of a service, if it writes to the journal.
#[must_use]
pub fn journal_filter<'a>(name: &'a ResourceId, service: &'a Service) -> Option<[&'a str; 2]> {
    match service {
        Service::Unit(unit) => Some(["-u", unit]),
        Service::Program(_) => Some(["-t", name.as_str()]),
        Service::Container(_) | Service::Address(_) => None,
    }
}

/// Returns the command that shows these lines on their node. The recovery of a container deletes its log, so only the
/// log of the daemon has them.
#[must_use]
pub fn log_command(name: &ResourceId, agent: &AgentRef, lines: &[LogLine]) -> Option<String> {
    if let AgentRef::Service(service) = agent
        && let Some(filter) = journal_filter(name, service)
    {
        // Names of units can contain escapes such as `\x2d`.
        return Some(format!("journalctl {}", filter.join(" ").replace('\\', r"\\")));
    }
    (!lines.is_empty()).then(|| format!("journalctl -t pacelined -g 'output of {name}:'"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_lines_are_kept_with_their_priorities() {
        let log = parse_output(&"fine\n".repeat(20), "<4>slow\n\nbro\u{7}ken\n");
        assert!(log[7..].iter().map(|it| (it.priority, &*it.text)).eq([(6, "fine"), (4, "slow"), (3, "broken")]));
        let long = parse_output(&("x".repeat(999) + "\n").repeat(20), "");
        assert_eq!(long.iter().map(|it| it.text.len()).sum::<usize>(), LOG_BYTES);
    }
}
