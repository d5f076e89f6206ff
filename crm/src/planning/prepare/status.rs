//! Converts the status of nodes and resources to the scheduler's input.
//!
//! | node              | input                                                          |
//! |-------------------|----------------------------------------------------------------|
//! | online            | joined member; `shutdown` is set while it leaves               |
//! | joining           | member that has not joined: neither used nor fenced            |
//! | lost              | expected, but not a member: unclean                            |
//! | offline           | neither expected nor a member                                  |
//! | unseen            | no entry: `startup-fencing` decides                            |
//! | remote            | like a member; in maintenance mode while it does not run orders |

use super::survivors::is_replaced;
use crate::planning::{Situation, unmanaged_at};
use cib::{Cib, History, NodeState, NodeStatus, OperationKey, OperationRecord, PendingOrder};
use config::{AgentRef, NodeId, OperationName, ResourceId};
use resource_agents::{ActionReport, Outcome};
use scheduler::facts::digest;
use scheduler::facts::failure::INFINITE;
use scheduler::facts::node::UNFENCING_FAILED;
use scheduler::situation::{
    self as input, AttributeSet, FailureRecord, OperationHistory, OperationStatus, Presence, ResourceHistory, Value,
    sort_operations,
};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

/// Returns the status of all nodes, except vote-only nodes and those not seen yet.
pub(in crate::planning) fn node_statuses(situation: &Situation<'_>) -> Vec<input::NodeStatus> {
    let nodes = situation.cib.status.nodes.iter().filter(|(name, _)| !situation.cib.cluster().is_vote_only(name));
    nodes.filter_map(|(name, status)| node_status(situation, name, status)).collect()
}

fn node_status(situation: &Situation<'_>, name: &NodeId, status: &NodeStatus) -> Option<input::NodeStatus> {
    let member = situation.members.contains(name);
    let blank = input::NodeStatus { id: name.to_string(), name: name.to_string(), ..input::NodeStatus::default() };
    let with = |presence| input::NodeStatus { presence, ..blank };
    // The state of a member may not be synchronised in this view yet.
    let inactive = if member { Presence::Joining } else { Presence::Offline };
    match status.state {
        // Only the resources that may run there wait for it, see `hold.rs`.
        NodeState::Unseen if situation.waiting_for_nodes && situation.cib.config.is_remote(name) => {
            Some(with(inactive))
        }
        NodeState::Unseen if !member => None,
        NodeState::Unseen | NodeState::Offline => Some(with(inactive)),
        NodeState::Lost { .. } if member => Some(with(inactive)),
        NodeState::Lost { .. } | NodeState::Online { .. } => {
            // The node left cleanly, but unmanaged resources may still run on it.
            let left = status.leaving && !member;
            let mut node = with(Presence::Offline);
            if !left {
                node.presence = if member { Presence::Online } else { Presence::Lost };
                node.shutdown = status.leaving;
                // A fencing request cannot be withdrawn: the device may already be acting on it.
                let incarnation = situation.cib.online_incarnation(name);
                let mut open = situation.cib.status.fencing.open.values();
                node.terminate =
                    incarnation.is_some() && open.any(|it| it.target == *name && it.incarnation == incarnation);
                node.attributes = transient_attributes(situation, name, status);
                let histories = status.resources.eventful();
                node.failures = histories.flat_map(|(id, it)| failure_records(situation, name, id, it)).collect();
            } else if situation
                .cib
                .cluster()
                .is_exempt_from_fencing(name, &unmanaged_at(situation.cib, situation.wall_ms))
            {
                // Managed resources that were left running with unmanaged ones stay there, as in maintenance mode.
                let values = vec![attribute_value("maintenance", "true")];
                node.attributes = vec![AttributeSet { id: "left".to_owned(), values, ..AttributeSet::default() }];
            }
            let shown = status.resources.iter().filter(|it| member || !is_replaced(situation.cib, name, *it));
            node.resources = shown.map(|(id, history)| resource_history(situation, name, id, history)).collect();
            node.other_resources = situation.others.map(|all| all.get(name).copied().unwrap_or(0));
            Some(node)
        }
    }
}

fn attribute_value(name: impl Into<String>, value: impl Into<String>) -> Value {
    Value { name: name.into(), value: Some(value.into()) }
}

/// Returns the transient attributes of a node.
fn transient_attributes(situation: &Situation<'_>, name: &NodeId, status: &NodeStatus) -> Vec<AttributeSet> {
    // The first value of a name counts, so the values set here have precedence.
    let mut values = Vec::new();
    let incarnation = situation.cib.online_incarnation(name);
    // The scheduler does not use the time of unfencing. If unfencing failed, the node counts as unfenced, but in
    // standby, so that no action waits for the fence device. So does a survivor, until it is empty.
    let takes_orders = situation.quorum.keeps_services() && situation.cib.votes().takes_orders(name);
    if situation.cib.config.is_remote(name) && incarnation.is_some() && !takes_orders {
        values.push(attribute_value("maintenance", "true"));
    }
    let refused = situation.cib.fencing().unfencing_error(name).is_some();
    let is_survivor = situation.cib.status.fencing.survivors.contains_key(name);
    if refused || is_survivor || situation.cib.fencing().is_unfenced(name) {
        values.push(attribute_value("#node-unfenced", "1"));
    }
    values.extend(refused.then(|| attribute_value(UNFENCING_FAILED, "true")));
    let must_empty = situation.cib.durable.reboots.empties(name) || is_survivor;
    if refused || must_empty || situation.cib.cluster().is_stopping_guest(name) {
        values.push(attribute_value("standby", "true"));
    }
    let names = &situation.cib.durable.service_names;
    values
        .extend(status.attributes.iter().map(|(name, text)| attribute_value(names.attribute_of_resource(name), text)));
    vec![AttributeSet { id: "status".to_owned(), values, ..AttributeSet::default() }]
}

/// Returns the counted failures of a resource. They count longer than `failure-timeout` if the resource failed after
/// each return to the node while it ran well elsewhere.
fn failure_records<'h>(
    situation: &Situation<'_>,
    node: &NodeId,
    id: &'h ResourceId,
    history: &'h History,
) -> impl Iterator<Item = FailureRecord> + use<'h> {
    // The timeout needs a search through all resources.
    let timeout = history.failures.first().and_then(|_| situation.cib.definitions.failure_timeout(id));
    let extra = timeout.map_or(Duration::ZERO, |timeout| history.setbacks.extra_timeout(timeout));
    let applies = !extra.is_zero() && situation.cib.runs_well_elsewhere(id, node);
    let extra_ms = if applies { u64::try_from(extra.as_millis()).unwrap_or(u64::MAX) } else { 0 };
    let is_retried = is_start_retried(situation, node, id, history);
    history.failures.iter().map(move |failures| FailureRecord {
        resource: id.to_string(),
        operation: Some((failures.key.name, interval_ms(failures.key))),
        count: if failures.fatal && !(is_retried && failures.key.name == OperationName::Start) {
            INFINITE
        } else {
            i64::from(failures.count)
        },
        last: Some(to_seconds(failures.last_wall_ms.saturating_add(extra_ms))),
    })
}

/// Returns `true` if a start has failed on a node, and no longer rules it out.
fn is_start_retried(situation: &Situation<'_>, node: &NodeId, id: &ResourceId, history: &History) -> bool {
    history.failures.iter().any(|it| it.fatal)
        && history.setbacks.count > 0
        && situation.cib.retries_start(id)
        && crate::planning::hold::pause::after_failed_start(situation, node, id).is_none()
}

/// Converts to seconds, the scheduler's unit. Rounds up, so that failures do not expire too early.
fn to_seconds(wall_ms: u64) -> i64 {
    i64::try_from(wall_ms.div_ceil(1000)).unwrap_or(i64::MAX)
}

fn interval_ms(key: OperationKey) -> u64 {
    key.interval.map_or(0, |interval| u64::try_from(interval.as_millis()).unwrap_or(u64::MAX))
}

fn resource_history(
    situation: &Situation<'_>,
    node: &NodeId,
    id: &ResourceId,
    history: &History,
) -> Arc<ResourceHistory> {
    let count = history.records.len() + usize::from(history.last_failure.is_some()) + history.pending.len();
    let mut operations = Vec::with_capacity(count);
    let (restart_digest, reloadable) = reload_parameters(situation, history).unzip();
    operations.extend(history.records.iter().map(|record| OperationHistory {
        restart_digest: restart_digest.clone(),
        reloadable: reloadable.clone().unwrap_or_default(),
        ..finished_operation(record)
    }));
    // Without any result, a probe is due, and an old failure does not show that the service still runs.
    let last_failure = history.last_failure.iter().filter(|_| !history.records.is_empty());
    operations.extend(last_failure.map(|record| OperationHistory {
        is_last_failure: true,
        is_mended: record.call < history.runs_since,
        ..finished_operation(record)
    }));
    // An invalid new definition must not stop the instances that still have the old one.
    if history.last_failure.is_some() && cib::roll_out_of(situation.cib, id).is_some() {
        let fatal = operations.iter_mut().filter(|it| it.exit_code == Outcome::NotConfigured.code());
        fatal.for_each(|it| it.exit_code = Outcome::InvalidParameter.code());
    }
    if is_start_retried(situation, node, id, history) {
        let failed = operations.iter_mut().filter(|it| it.name == OperationName::Start && it.exit_code != 0);
        failed.for_each(|it| it.status = OperationStatus::FailedForNow);
    }
    if history.was_probed_early() && situation.cib.has_prerequisites_on(node, id) {
        operations.clear();
    }
    operations.extend(history.pending.values().map(pending_operation));
    sort_operations(&mut operations);
    Arc::new(ResourceHistory {
        id: id.to_string(),
        agent: started_agent(situation.cib, id, history),
        restart: super::restart::restart_reason(situation, node, id, history),
        over_fencing_limit: situation.cib.fencing().is_spared(id, node),
        unconfirmed: history.ran_when_last_known(),
        is_foreign: !situation.cib.definitions.properties.pacemaker_defaults && history.is_foreign(),
        awaits_restart: history.setbacks.awaits_recovery()
            && !history.setbacks.is_crash_loop()
            && !history.has_failed_start(),
        operations,
    })
}

/// Returns the fingerprint of the start parameters that require a restart when changed, and the names of the reloadable
/// parameters; `None` if none is reloadable.
fn reload_parameters(situation: &Situation<'_>, history: &History) -> Option<(String, Vec<String>)> {
    let started = history.started.as_ref()?;
    let reloadable = &situation.cib.status.advice.of(&started.agent)?.reloadable;
    let fixed = started.params.iter().filter(|(name, _)| !reloadable.contains(*name));
    let fixed: BTreeMap<&str, &str> = fixed.map(|(name, value)| (name.as_str(), value.as_str())).collect();
    (!reloadable.is_empty()).then(|| (digest::compute(&fixed), reloadable.iter().cloned().collect()))
}

/// Returns the agent with which a resource was started. Changed command lines are detected in [`super::restart`].
fn started_agent(cib: &Cib, id: &ResourceId, history: &History) -> Arc<AgentRef> {
    let started = history.started.as_ref().map(|it| &it.agent);
    let written = cib.definitions.resources.get(id.base_name()).filter(|it| started.is_none_or(|old| it.is_same(old)));
    Arc::new(written.or(started).cloned().unwrap_or_default())
}

fn finished_operation(record: &OperationRecord) -> OperationHistory {
    let report = &record.report;
    let (migrate_source, migrate_target) =
        record.migration.as_ref().map(|(from, to)| (from.to_string(), to.to_string())).unzip();
    OperationHistory {
        name: report.name,
        interval_ms: interval_ms(record.key()),
        call: i64::try_from(record.call).unwrap_or(i64::MAX),
        place: Some(record.call),
        exit_code: report.outcome.code(),
        status: operation_status(report),
        expected_exit_code: report.expect.code(),
        last_change: Some(to_seconds(record.wall_ms)),
        digest: record.fingerprint.clone(),
        migrate_source,
        migrate_target,
        ..OperationHistory::default()
    }
}

/// Returns the status of a result. If a probe cannot run the agent, the resource counts as not installed there: a stop
/// with the same agent would also fail and only get the node fenced. Once a service runs, only its next start can show
/// that it is not configured or not installed.
fn operation_status(report: &ActionReport) -> OperationStatus {
    let probe = report.is_probe();
    let runs = matches!(report.name, OperationName::Monitor | OperationName::Promote | OperationName::Demote) && !probe;
    match report.outcome {
        Outcome::TimedOut => OperationStatus::TimedOut,
        outcome if probe && outcome.is_agent_error() => OperationStatus::NotInstalled,
        outcome if runs && outcome.is_agent_error() => OperationStatus::FailedForNow,
        _ => OperationStatus::Done,
    }
}

fn pending_operation(pending: &PendingOrder) -> OperationHistory {
    let (migrate_source, migrate_target) =
        pending.migration.as_ref().map(|(from, to)| (from.to_string(), to.to_string())).unzip();
    OperationHistory {
        name: pending.key.name,
        interval_ms: interval_ms(pending.key),
        call: -1,
        exit_code: -1,
        status: OperationStatus::Pending,
        expected_exit_code: pending.expect.code(),
        migrate_source,
        migrate_target,
        ..OperationHistory::default()
    }
}
