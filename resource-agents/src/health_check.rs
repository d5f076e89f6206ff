//! The `check` of a service that runs: it shows whether the service also replies.

use crate::invocation::{Exit, Invocation, InvocationResult};
use crate::outcome::Outcome;
use crate::reason::describe_output;
use crate::redact::redact;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::time::Duration;

/// First pause between two checks of a service that is starting. Each pause is twice as long as the one before.
pub const FIRST_READINESS_PAUSE: Duration = Duration::from_millis(50);

/// Longest pause between two checks of a service that is starting.
pub const MAX_READINESS_PAUSE: Duration = Duration::from_secs(1);

/// `check` of a unit, an OCF agent or an address.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HealthCheck {
    /// URL or command line.
    pub line: String,
    /// Time in which it must succeed, unless the timeout of its operation ends sooner.
    pub timeout: Duration,
}

impl Invocation {
    /// Returns the invocation for a `check`, which is a URL or a command line.
    #[must_use]
    pub fn check(line: &str, timeout: Duration) -> Invocation {
        Invocation::check_url(line, timeout).unwrap_or_else(|| Invocation::shell(line, timeout))
    }
}

/// Returns the outcome of a check and its reason, in which the private values of `env` are masked.
#[must_use]
pub fn check_verdict(finished: &InvocationResult, env: &BTreeMap<String, String>) -> (Outcome, String) {
    let text = [&finished.stderr, &finished.stdout].into_iter().find_map(|it| describe_output(&redact(it, env)));
    let text = text.map(|text| format!("; {text}")).unwrap_or_default();
    match &finished.exit {
        Exit::Code(0) => (Outcome::Ok, String::new()),
        Exit::Code(code) => (Outcome::Error, format!("running, but its check failed (exit code {code}){text}")),
        Exit::TimedOut => {
            (Outcome::TimedOut, format!("running, but its check timed out after {:.0?}", finished.elapsed))
        }
        other => (Outcome::Error, format!("cannot run the check of the service: {other}{text}")),
    }
}
