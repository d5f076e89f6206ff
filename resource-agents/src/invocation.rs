//! Programs to run, and their results: the interface between the state machines and the process runner.

use crate::outcome::Outcome;
use config::ResourceId;
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::fmt;
use std::ops::RangeInclusive;
use std::path::PathBuf;
use std::time::Duration;

/// Maximum number of bytes kept of an invocation's standard output, and of its standard error. Only the end is kept.
pub const OUTPUT_LIMIT: usize = 64 * 1024;

/// Internal command of `paceline` that runs a `check` with a URL.
pub const CHECK_URL_COMMAND: &str = "check-url";

/// Identifies an invocation of the executor or the fencer. IDs are never reused during an incarnation of the daemon.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct InvocationId(pub u64);

/// A program to run in a process group of its own. The `Debug` output contains neither secrets nor standard input.
#[derive(Clone, PartialEq, Eq)]
pub struct Invocation {
    /// Absolute path, or a file name to find in `search`.
    pub program: PathBuf,
    /// Directories to search for a relative `program`, in order.
    pub search: Vec<PathBuf>,
    /// Command-line arguments.
    pub args: Vec<String>,
    /// Environment variables. The runner adds `PATH`, `LANG` and its own ones; the daemon's are not inherited.
    pub env: BTreeMap<String, String>,
    /// Name of the user that runs the program; `None` for that of the daemon. `env` is set only after the change.
    pub user: Option<String>,
    /// Arguments for `paceline`, which runs before the change of the user, and gets the rest as further arguments.
    pub wrapper: Vec<String>,
    /// Text for standard input, which is otherwise empty.
    pub stdin: Option<String>,
    /// Time after which the whole process group is killed.
    pub timeout: Duration,
    /// Additional time for a stop whose service is still ending.
    pub extra_time: Duration,
    /// Policy for processes that outlive the invocation.
    pub lasting: LeftoverPolicy,
}

impl Invocation {
    /// Creates an invocation without input and variables. Processes that outlive it continue.
    #[must_use]
    pub fn new(program: impl Into<PathBuf>, args: Vec<String>, timeout: Duration) -> Invocation {
        Invocation {
            program: program.into(),
            search: Vec::new(),
            args,
            env: BTreeMap::new(),
            user: None,
            wrapper: Vec::new(),
            stdin: None,
            timeout,
            extra_time: Duration::ZERO,
            lasting: LeftoverPolicy::Free,
        }
    }

    /// Like [`Invocation::new`], for a command line that `/bin/sh` runs.
    #[must_use]
    pub fn shell(line: &str, timeout: Duration) -> Invocation {
        Invocation::new("/bin/sh", vec!["-c".to_owned(), line.to_owned()], timeout)
    }

    /// Returns the invocation for a `check` that is a URL. The URL is its input, which other users cannot read.
    #[must_use]
    pub fn check_url(check: &str, timeout: Duration) -> Option<Invocation> {
        let invocation = Invocation::new(crate::ocf::OWN_PROGRAM, vec![CHECK_URL_COMMAND.to_owned()], timeout);
        config::CheckUrl::parse(check).map(|_| Invocation { stdin: Some(check.to_owned()), ..invocation })
    }
}

/// Policy for processes that outlive an invocation.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum LeftoverPolicy {
    /// Remaining processes continue, and nothing keeps track of them.
    #[default]
    Free,
    /// The invocation has a control group of its own. When it ends, its remaining processes are killed.
    KilledWithIt,
    /// Remaining processes belong to this resource.
    Kept(ResourceId),
    /// Like `Free`. Afterwards, the processes of this resource are listed again: they may have started others.
    /// From now on, their end is reported, and that of the process in this PID file.
    Followed(ResourceId, Option<PathBuf>),
    /// If the invocation exits with one of these codes, the service has stopped: the remaining processes of this
    /// resource are ended.
    Ended(ResourceId, ExitCodes),
    /// If the invocation exits with one of these codes, it reports that the service does not run. While processes of
    /// this resource remain, that counts as an error, so that a stop ends them before the next start.
    Checked(ResourceId, ExitCodes),
    /// Like `Checked`. If the resource had processes of its own and all have ended, the result is
    /// [`Exit::Reported`] with "not running".
    Proven(ResourceId, ExitCodes),
    /// The processes of this resource are ended before the invocation. Those that handle SIGTERM get its extra time.
    Forced(ResourceId),
}

/// Ranges of exit codes.
pub type ExitCodes = &'static [RangeInclusive<i32>];

impl fmt::Debug for Invocation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let shown = |(name, value): (_, _)| if config::is_secret(name) { (name, "***") } else { (name, value) };
        let env: BTreeMap<&str, &str> = self.env.iter().map(|(n, v)| shown((n.as_str(), v.as_str()))).collect();
        f.debug_struct("Invocation")
            .field("program", &self.program)
            .field("search", &self.search)
            .field("args", &self.args)
            .field("env", &env)
            .field("user", &self.user)
            .field("stdin", &self.stdin.as_ref().map(|text| format!("{} bytes", text.len())))
            .field("timeout", &self.timeout)
            .field("extra_time", &self.extra_time)
            .field("lasting", &self.lasting)
            .finish()
    }
}

/// Returns a value in the form for a line `NAME=VALUE`, as fence agents read it. They remove blanks at both ends and
/// one pair of quotes, so such values get an additional pair of quotes.
#[must_use]
pub fn quote_stdin_value(value: &str) -> Cow<'_, str> {
    let suffers = value.trim() != value || (value.len() >= 2 && value.starts_with('"') && value.ends_with('"'));
    if suffers { Cow::Owned(format!("\"{value}\"")) } else { Cow::Borrowed(value) }
}

/// Exit status of an invocation, or the reason why it has none.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Exit {
    /// The program exited with this code.
    Code(i32),
    /// The program was killed by this signal.
    Signal(i32),
    /// The invocation timed out, and its process group was killed.
    TimedOut,
    /// The invocation was killed because its result is no longer needed.
    Cancelled,
    /// The invocation was killed because the program requested something unsupported and would have continued without
    /// it. Contains the explanation.
    Refused(String),
    /// The program could not be started.
    NotStarted(StartError),
    /// Result of a [`crate::ServiceTask`], or of a look at the processes: the outcome, and its reason if any.
    Reported(Outcome, String),
    /// Like `Reported`, for a service whose address has no link on this node.
    WithoutLink(Outcome, String),
}

impl fmt::Display for Exit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Exit::Code(code) => write!(f, "exit status {code}"),
            Exit::Signal(signal) => write!(f, "killed by signal {signal}"),
            Exit::TimedOut => f.write_str("timed out"),
            Exit::Cancelled => f.write_str("cancelled"),
            Exit::Refused(why) => f.write_str(why),
            Exit::NotStarted(StartError::Missing(why) | StartError::Forbidden(why) | StartError::Other(why)) => {
                f.write_str(why)
            }
            Exit::Reported(outcome, why) | Exit::WithoutLink(outcome, why) if why.is_empty() => outcome.fmt(f),
            Exit::Reported(outcome, why) | Exit::WithoutLink(outcome, why) => write!(f, "{outcome}: {why}"),
        }
    }
}

/// Reason why an invocation could not be started.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StartError {
    /// The program or its interpreter does not exist.
    Missing(String),
    /// The program exists, but the daemon may not run it.
    Forbidden(String),
    /// Any other error, such as a lack of memory or processes.
    Other(String),
}

/// Result of an invocation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InvocationResult {
    /// Exit status, or the reason why there is none.
    pub exit: Exit,
    /// End of standard output, at most [`OUTPUT_LIMIT`] bytes of valid UTF-8.
    pub stdout: String,
    /// End of standard error, at most [`OUTPUT_LIMIT`] bytes of valid UTF-8.
    pub stderr: String,
    /// Running time.
    pub elapsed: Duration,
}
