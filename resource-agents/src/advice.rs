//! Defaults from the metadata of an OCF agent. They apply where the cluster file sets nothing.

use crate::metadata::{AgentAction, Metadata};
use config::OperationName;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// Monitor interval for agents whose metadata contains none.
const DEFAULT_INTERVAL: Duration = Duration::from_secs(10);

/// Added to an interval that is already in use: two monitors of a resource must have different intervals.
const INTERVAL_STEP: Duration = Duration::from_secs(1);

/// Settings that an agent recommends.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Advice {
    /// Timeouts by operation.
    pub timeouts: BTreeMap<OperationName, Duration>,
    /// Recurring monitors, at most one per role.
    pub monitors: Vec<AdvisedMonitor>,
    /// Parameters that can change without a restart of the service.
    pub reloadable: BTreeSet<String>,
    /// Default of the parameter that names a PID file.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pid_file: Option<String>,
}

/// A recurring monitor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AdvisedMonitor {
    /// Interval, different for each monitor of an agent.
    pub interval: Duration,
    /// `Some(true)` for the promoted role, `Some(false)` for the unpromoted role, `None` for every role.
    pub promoted: Option<bool>,
}

impl Advice {
    /// Returns the advice in an agent's metadata.
    #[must_use]
    pub fn from_metadata(metadata: &Metadata) -> Advice {
        let timeout = |name: &OperationName| Some((*name, metadata.advised_timeout(name.as_str())?));
        Advice {
            timeouts: OperationName::ALL.iter().filter_map(timeout).collect(),
            monitors: advised_monitors(&metadata.actions),
            reloadable: metadata.reloadable_parameters().into_iter().map(str::to_owned).collect(),
            pid_file: find_pid_file(metadata.parameters.iter().filter_map(|it| Some((&it.name, it.default.as_ref()?)))),
        }
    }

    /// Merges the advice of the same agent on another node: keeps the longer timeouts, and the parameters that both can
    /// reload.
    pub fn merge(&mut self, other: &Advice) {
        for (name, timeout) in &other.timeouts {
            let longest = self.timeouts.entry(*name).or_default();
            *longest = (*longest).max(*timeout);
        }
        self.reloadable.retain(|name| other.reloadable.contains(name));
    }
}

/// Returns the first absolute path among the parameters with names such as `pid`, `pid_file` and `named_pidfile`.
pub fn find_pid_file<'a>(params: impl IntoIterator<Item = (&'a String, &'a String)>) -> Option<String> {
    let is_named = |name: &str| name.to_lowercase().split(['_', '-']).any(|it| it == "pid" || it == "pidfile");
    params.into_iter().find(|(name, value)| value.starts_with('/') && is_named(name)).map(|(_, path)| path.clone())
}

/// Returns one monitor per role. Monitors with a depth above 0 may write to a disk or query other hosts, so they run
/// only if the cluster file configures them.
fn advised_monitors(actions: &[AgentAction]) -> Vec<AdvisedMonitor> {
    let mut monitors: Vec<AdvisedMonitor> = Vec::new();
    let plain = actions.iter().filter(|action| action.name == OperationName::Monitor.as_str() && action.depth == 0);
    for action in plain {
        let promoted = match action.role.as_deref().map(str::to_ascii_lowercase).as_deref() {
            Some("promoted" | "master") => Some(true),
            Some("unpromoted" | "slave") => Some(false),
            _ => None,
        };
        let mut interval = action.interval.unwrap_or(DEFAULT_INTERVAL);
        while monitors.iter().any(|monitor| monitor.interval == interval) {
            interval += INTERVAL_STEP;
        }
        if monitors.iter().all(|monitor| monitor.promoted != promoted) {
            monitors.push(AdvisedMonitor { interval, promoted });
        }
    }
    monitors
}

#[cfg(test)]
mod tests {
    use super::*;

    fn advice(actions: &str) -> Advice {
        let parameters = "<parameter name=\"level\" reloadable=\"1\"/><parameter name=\"ip\"/>";
        let text = format!(
            "<resource-agent name=\"x\"><parameters>{parameters}</parameters><actions>{actions}</actions></resource-agent>"
        );
        Advice::from_metadata(&Metadata::parse(&text).unwrap())
    }

    #[test]
    fn monitors_are_taken_role_by_role_with_intervals_of_their_own() {
        let advice = advice(
            "<action name=\"monitor\" interval=\"10s\" depth=\"0\" timeout=\"30s\"/>\
             <action name=\"monitor\" interval=\"10s\" role=\"Master\"/>\
             <action name=\"monitor\" interval=\"60s\" depth=\"20\"/>",
        );
        let of = |seconds, promoted| AdvisedMonitor { interval: Duration::from_secs(seconds), promoted };
        assert_eq!(advice.monitors, [of(10, None), of(11, Some(true))]);
        assert_eq!(advice.timeouts[&OperationName::Monitor], Duration::from_secs(30));
        assert!(advice.reloadable.is_empty(), "the agent has no `reload-agent` action");
    }

    #[test]
    fn of_two_versions_the_longer_time_counts_and_what_both_reload() {
        let mut old = advice("<action name=\"stop\" timeout=\"30s\"/><action name=\"reload-agent\" timeout=\"20s\"/>");
        assert!(old.reloadable.contains("level"));
        let new = advice("<action name=\"stop\" timeout=\"60s\"/><action name=\"start\" timeout=\"5s\"/>");
        old.merge(&new);
        let seconds = |name| old.timeouts[&name].as_secs();
        assert_eq!((seconds(OperationName::Stop), seconds(OperationName::Start)), (60, 5));
        assert!(old.reloadable.is_empty());
    }
}
