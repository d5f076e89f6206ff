//! Measures how long the steps of the node block the event loop. A step that takes at least 5 % of the token timeout is
//! logged with its cause, but at most one per minute.

use crm::node::Input;
use std::time::{Duration, Instant};

/// Limit for the duration of a step: the token timeout divided by this number. Steps are logged from half the limit on.
const LIMIT_DIVISOR: u32 = 10;

/// Minimum interval between two warnings.
const WARNING_INTERVAL: Duration = Duration::from_secs(60);

/// Monitor for long steps.
#[derive(Debug, Default)]
pub struct StepMonitor {
    logged: Option<Instant>,
}

impl StepMonitor {
    /// Returns the cause of a step for the log.
    pub fn describe_cause(input: &Input) -> &'static str {
        match input {
            Input::View(_) => "a new view",
            Input::Delivered(_) => "a message from the ring",
            Input::Notice(_) | Input::Link { .. } | Input::Warning(_) | Input::Left => "an event of the ring",
            Input::Introduction { .. } | Input::Dismissal { .. } => "the list of members from another node",
            Input::RingRisks(_) => "a check of links and certificates",
            Input::QueryRead(_) => "the reply to a query",
            Input::Audit(_) => "the record of a request",
            Input::Keys(_) => "a message about certificates",
            Input::HostProblems(_) | Input::Images(_) | Input::AgentChanged(_) | Input::HostChecked(..) => {
                "a check of this host"
            }
            Input::Addresses { .. } => "an address change",
            Input::Arbiter { .. } | Input::ArbiterConnection(_) => "a decision of the arbiter",
            Input::Reserved(_) => "a check of a new cluster file",
            Input::ProgramChecked(_) => "a check of the installed program",
            Input::RebootFailed(_) => "a failed reboot",
            Input::Answered(_) => "a result of the scheduler",
            Input::Request { .. } | Input::ClientKnown { .. } | Input::ClientGone(_) => "a client request",
            Input::InvocationDone { .. } => "the result of an agent",
            Input::ServiceChanged(_) => "a service change",
            Input::Remote { .. } => "a remote node",
            Input::Strained(_) => "an overload notification",
            Input::Watchdog { .. } | Input::WatchdogChecked(_) => "a watchdog notification",
            Input::Stored(_) | Input::StoreFailed { .. } => "a result of the disk thread",
            Input::Shutdown => "a request to leave",
            Input::Wake => "a deadline",
        }
    }

    /// Returns a warning if a step took at least half of its limit, at most once per [`WARNING_INTERVAL`].
    pub fn check_duration(&mut self, what: &str, start: Instant, end: Instant, token: Duration) -> Option<String> {
        let (took, allowed) = (end.saturating_duration_since(start), token / LIMIT_DIVISOR);
        if took < allowed / 2 || self.logged.is_some_and(|logged| end < logged + WARNING_INTERVAL) {
            return None;
        }
        self.logged = Some(end);
        let (took, allowed) = (took.as_millis(), allowed.as_millis());
        Some(format!("processing {what} blocked this node for {took} ms (must stay below {allowed} ms)"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_step_that_comes_near_its_limit_is_reported_and_not_again_and_again() {
        let (start, ms) = (Instant::now(), Duration::from_millis);
        let mut steps = StepMonitor::default();
        let mut took = |from: u64, time: u64| {
            steps.check_duration("a deadline", start + ms(from), start + ms(from + time), Duration::from_secs(1))
        };
        assert_eq!(took(0, 49), None);
        let logged = took(100, 51).unwrap();
        assert_eq!(logged, "processing a deadline blocked this node for 51 ms (must stay below 100 ms)");
        assert_eq!(took(200, 90), None);
        assert!(took(70_000, 90).is_some());
    }
}
