//! Status of the cluster for operators, derived from the CIB and the view.

mod condition;
mod instance;

pub use condition::{ClusterActivity, NodeCondition, ResourceCondition};
pub use instance::{InstanceCount, InstanceSummary, TargetPlace};

use crate::event::IncidentId;
use crate::problem::Problem;
use crate::risk::Risk;
use crate::{JobRun, Reboots, Revision};
use config::{DeviceId, JobId, NodeId, ResourceId, Schedule};
use membership::{Incarnation, Quorum};
use resource_agents::LogLine;
use serde::{Deserialize, Serialize};

/// Status of the whole cluster, as in `paceline status`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct Summary {
    /// Cluster name.
    pub cluster: String,
    /// Node that created the summary.
    pub node: NodeId,
    /// View as text, such as "12/alpha".
    pub view: String,
    /// DC; `None` while members are being synchronised.
    pub dc: Option<NodeId>,
    /// Quorum state of this partition.
    pub quorum: Quorum,
    /// Revision of the cluster file.
    pub revision: Revision,
    /// `true` if all nodes support a newer protocol version, which `paceline cluster upgrade` activates.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub upgradable: bool,
    /// Reboots of hosts that are in progress or planned.
    #[serde(default, skip_serializing_if = "Reboots::is_complete")]
    pub reboots: Reboots,
    /// Planned work that continues without an operator, as sentences that say what it waits for.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub procedures: Vec<String>,
    /// Roll-outs that are in progress, paused or rolled back.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub roll_outs: Vec<RollOutSummary>,
    /// Remaining work of the cluster.
    pub activity: ClusterActivity,
    /// All configured nodes.
    pub nodes: Vec<NodeSummary>,
    /// All primitives, in the order of the cluster file.
    pub resources: Vec<ResourceSummary>,
    /// Scheduled commands, by name.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub jobs: Vec<JobSummary>,
    /// Fencing requests that are not confirmed yet.
    pub fencing: Vec<FencingSummary>,
    /// Active overrides, with the commands that remove them.
    pub overrides: Vec<OverrideSummary>,
    /// Options that commands have set outside the cluster file, to protect work by hand.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub protections: Vec<config::Protection>,
    /// Failures that still count, newest last.
    pub failures: Vec<FailureSummary>,
    /// Conditions that cost a service with the next failure or change, such as disabled fencing.
    pub risks: Vec<Risk>,
    /// Problems, one for each cause, the worst first. They follow from the other fields.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub problems: Vec<Problem>,
}

/// Status of a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct NodeSummary {
    /// Name of the node.
    pub name: NodeId,
    /// State of the node.
    pub state: NodeCondition,
    /// `true` for a remote node, which has no vote.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_remote: bool,
    /// Resource that runs the node, if it is a guest.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub guest_of: Option<ResourceId>,
    /// Release of the node's daemon, such as "0.1.0"; the last one if the node is offline.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub release: String,
    /// Incarnation of the daemon, if the node is lost.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lost_incarnation: Option<Incarnation>,
    /// Time at which an offline node was fenced or confirmed as off, milliseconds since 1970.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fenced_ms: Option<u64>,
    /// `true` if the node is only missing because an operator restarts its daemon. Its services continue to run.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_restarting: bool,
    /// Explanation of a state that no operator requested.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
}

/// Status of a job.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct JobSummary {
    /// Name of the job.
    pub name: JobId,
    /// Resource, group or clone that runs on the node of the job.
    pub with: ResourceId,
    /// Times at which the job runs.
    pub schedule: Schedule,
    /// Next scheduled time, milliseconds since 1970. If it has passed, the job runs as soon as possible.
    pub next_ms: Option<u64>,
    /// `true` while an operator has suspended the schedule.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub suspended: bool,
    /// Last runs, latest last.
    pub runs: Vec<JobRun>,
}

/// Status of a primitive.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct ResourceSummary {
    /// Name of the primitive.
    pub name: ResourceId,
    /// Group that contains the primitive.
    pub group: Option<ResourceId>,
    /// Clone that contains the primitive, directly or through its group.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub clone: Option<ResourceId>,
    /// Agent, as in the cluster file.
    pub agent: String,
    /// State of the primitive on all nodes together.
    pub state: ResourceCondition,
    /// Time since which the primitive has this state or place, milliseconds since 1970. `None` if unknown,
    /// for example after the daemon restarted while the primitive ran.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub since_ms: Option<u64>,
    /// Nodes where the primitive is active. More than one is a fault unless it belongs to a clone.
    pub nodes: Vec<NodeId>,
    /// Nodes where the primitive is promoted.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub promoted: Vec<NodeId>,
    /// `true` if an instance should be promoted, and none can be.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub lacks_promoted: bool,
    /// `true` if the primitive is stopped, and its start only waits for earlier actions of the plan.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_waiting: bool,
    /// `true` if the cluster starts and stops the primitive.
    #[serde(default = "is_managed")]
    pub managed: bool,
    /// `true` if the primitive is disabled.
    #[serde(default)]
    pub disabled: bool,
    /// `true` if the primitive is stopped on purpose: an operator disabled it or a resource that it must run with, or
    /// another site has the ticket.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub intended: bool,
    /// Remark as a sentence, for example why the primitive is not in its target state.
    pub note: Option<String>,
    /// `true` if `note` ends with the command that helps. Only the daemon knows this, where it finds the problems.
    #[serde(skip)]
    pub note_has_remedy: bool,
    /// Reason why the primitive waits for the stop of another one, a secret or an operator.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub wait_reason: Option<String>,
    /// Name under which agents know the primitive, if it was renamed while it ran.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub service: Option<ResourceId>,
    /// Instances that run, may run, or are being started.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub instances: Vec<InstanceSummary>,
    /// Numbers of instances that the cluster file and the overrides ask for; absent if there should be none.
    #[serde(default, skip_serializing_if = "is_none_wanted")]
    pub wanted: InstanceCount,
    /// Places of the instances at the end of the present plan.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub planned: Vec<TargetPlace>,
    /// Outage that has not ended, as this node has measured it since the start of its daemon.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub outage: Option<OpenOutage>,
    /// IP address, if the primitive is one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub address: Option<String>,
    /// Name of the systemd unit, if the primitive is one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unit: Option<String>,
    /// State of its copies, if the primitive is a volume.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub volume: Option<crate::volume::VolumeSummary>,
    /// Primaries of the mandatory colocations of the primitive, its group or its clone.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub with: Vec<ResourceId>,
    /// Line of the cluster file that defines the primitive, from 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub line: Option<u32>,
}

fn is_none_wanted(count: &InstanceCount) -> bool {
    count.instances == 0
}

/// Outage that has not ended.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct OpenOutage {
    /// Time at which the service was last known to run, milliseconds since 1970.
    pub down_since_ms: u64,
    /// `true` if the service was already down before that time, for a period that this node has not measured.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub began_earlier: bool,
    /// Incident of the outage.
    pub incident: IncidentId,
}

/// Progress of a roll-out.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct RollOutSummary {
    /// Name of the clone.
    pub clone: ResourceId,
    /// Number of running instances that have had their turn; after a roll-back, in that.
    pub done: usize,
    /// Number of wanted instances.
    pub total: usize,
    /// `true` if `on-roll-out-failure` is "roll-back", `false` for "pause".
    pub rolls_back: bool,
    /// Reason why the next step does not begin.
    pub waits_for: Option<String>,
    /// Failure that has paused the roll-out, or rolled it back.
    pub failure: Option<String>,
}

impl NodeSummary {
    /// Returns `true` if the node is in standby because of a failure with `on-fail = "standby"`.
    #[must_use]
    pub fn is_held_by_failure(&self) -> bool {
        self.state == NodeCondition::Standby && self.note.is_some()
    }
}

impl JobSummary {
    /// Returns `true` if the last run that has ended has failed.
    #[must_use]
    pub fn has_failed(&self) -> bool {
        self.runs.iter().rev().find_map(|run| run.end.as_ref()).is_some_and(|end| end.failure.is_some())
    }
}

impl ResourceSummary {
    /// Returns the numbers of instances that are known to run.
    #[must_use]
    pub fn running(&self) -> InstanceCount {
        let up = self.instances.iter().filter(|it| it.state.is_up());
        InstanceCount { instances: up.clone().count(), promoted: up.filter(|it| it.promoted).count() }
    }

    /// Returns `true` if an instance runs, and is promoted if one should be.
    #[must_use]
    pub fn is_serving(&self) -> bool {
        self.instances.iter().any(|it| it.state.is_up() && (it.promoted || self.wanted.promoted == 0))
    }

    /// Returns the number of starts and promotions that lead to the wanted instances.
    #[must_use]
    pub fn missing(&self) -> usize {
        let running = self.running();
        self.wanted.instances.saturating_sub(running.instances) + self.wanted.promoted.saturating_sub(running.promoted)
    }

    /// Returns `true` if `name` is that of the primitive, its group or its clone.
    #[must_use]
    pub fn has_name(&self, name: &ResourceId) -> bool {
        self.name == *name || self.group.as_ref() == Some(name) || self.clone.as_ref() == Some(name)
    }
}

/// Fencing request that is not confirmed yet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct FencingSummary {
    /// Node to fence.
    pub node: NodeId,
    /// Reason for the request.
    pub reason: String,
    /// Number of failed attempts.
    pub failed_attempts: u32,
    /// Error message of the last failed attempt.
    pub last_failure: Option<String>,
    /// Devices of the present or next attempt.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub devices: Vec<DeviceId>,
    /// Earliest start of that attempt, milliseconds since 1970; `None` if no node can make it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next_attempt_ms: Option<u64>,
}

/// Active override.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct OverrideSummary {
    /// Description, such as "alpha is in standby".
    pub what: String,
    /// Command that removes the override, such as "paceline node online alpha".
    pub undo: String,
    /// Unmanaged resource that `undo` manages again. Only the daemon knows this, where it finds the problems.
    #[serde(skip)]
    pub manages: Option<ResourceId>,
}

/// Failures of a resource on a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct FailureSummary {
    /// Failed resource.
    pub resource: ResourceId,
    /// Node where the resource failed.
    pub node: NodeId,
    /// Number of failures.
    pub count: u32,
    /// Last failure, such as "monitor timed out: no answer from port 80".
    pub last: String,
    /// Wall clock of the last failure, milliseconds since 1970.
    pub wall_ms: u64,
    /// `true` if the failures have no more effect: the last one is a minute old, and the resource may run on the node.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_over: bool,
    /// `true` if the failures keep the resource from its node, or from being recovered.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_lasting: bool,
    /// `true` if a failed start is repeated after a pause, even if it has failed on all nodes.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_retried: bool,
    /// `true` if the last three failures have each come soon after a start.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_crash_loop: bool,
    /// Last lines of output of the agent or service at the last failure.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub log: Vec<LogLine>,
    /// Command that shows more of the log.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub log_command: Option<String>,
}

impl Summary {
    /// Like [`crate::sentence`], but the name of a node or resource at the start keeps its case.
    #[must_use]
    pub fn sentence(&self, text: &str) -> String {
        let word = text.split([' ', ':', ',']).next().unwrap_or_default();
        let is_name = self.nodes.iter().any(|it| it.name.as_str() == word)
            || word.parse().is_ok_and(|name| self.resources.iter().any(|it| it.has_name(&name)))
            || !word.chars().all(|it| it.is_ascii_alphabetic());
        if is_name { word.to_owned() + &crate::sentence(&text[word.len()..]) } else { crate::sentence(text) }
    }

    /// Returns the failures that an earlier status does not have.
    pub fn failures_since<'s>(&'s self, before: &'s Summary) -> impl Iterator<Item = &'s FailureSummary> {
        self.failures.iter().filter(|now| {
            let old = before.failures.iter().find(|old| old.is_of_same_instance(now));
            old.is_none_or(|old| now.count > old.count || now.wall_ms > old.wall_ms)
        })
    }
}

impl FailureSummary {
    pub(crate) fn is_of_same_instance(&self, other: &FailureSummary) -> bool {
        self.resource == other.resource && self.node == other.node
    }
}

impl std::fmt::Display for FailureSummary {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} failed on {}: {}", self.resource, self.node, self.last)
    }
}

/// Returns the default of `managed`, for summaries without that field.
fn is_managed() -> bool {
    true
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Output of `paceline status --json` from before the states were enums. Programs read it: not one byte may change.
    #[test]
    fn programs_read_what_they_always_read() {
        let example = include_str!("summary/examples/failover.json");
        let summary: Summary = serde_json::from_str(example).expect("a summary");
        assert!(matches!(&summary.activity, ClusterActivity::Busy(words) if words.starts_with("2 actions to go")));
        assert_eq!(serde_json::to_string_pretty(&summary).expect("plain values") + "\n", example);
    }

    #[test]
    fn words_of_a_later_release_can_be_read() {
        use crate::event::EventKind;
        use crate::problem::ProblemKind;
        fn read<T: serde::de::DeserializeOwned>() -> T {
            serde_json::from_str("\"a-new-word\"").expect("unknown words are allowed")
        }
        assert_eq!((read(), read()), (NodeCondition::Unknown, ResourceCondition::Unknown));
        assert_eq!((read(), read()), (EventKind::Other, ProblemKind::Other));
    }

    #[test]
    fn each_condition_is_the_same_word_everywhere() {
        let in_json = |value: serde_json::Value| value.as_str().map(str::to_owned);
        for state in NodeCondition::ALL {
            assert_eq!(in_json(serde_json::json!(state)).as_deref(), Some(state.as_str()));
        }
        for state in ResourceCondition::ALL {
            assert_eq!(in_json(serde_json::json!(state)).as_deref(), Some(state.as_str()));
        }
        assert_eq!(in_json(serde_json::json!(ClusterActivity::Idle)).as_deref(), Some("idle"));
    }
}
