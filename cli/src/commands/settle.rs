//! Checks the result of a change for `--wait`: waits until the cluster is idle, then checks the status.

use super::source::running_situation;
use super::{Context, WAIT_TIMEOUT};
use crate::client::Client;
use crate::failure::Failure;
use api::risk::RiskKind;
use api::summary::{FailureSummary, ResourceSummary, Summary};
use config::{NodeId, ResourceId};
use scheduler::check::missing_resources;
use scheduler::loss::simulate_until_idle;
use std::time::{Duration, Instant};

/// Timeout for the local node to join the cluster.
const JOIN_TIMEOUT: Duration = Duration::from_secs(15);

/// Interval between checks if the local node has joined.
const JOIN_INTERVAL: Duration = Duration::from_millis(100);

/// Interval at which the progress of planned work is shown.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(1);

/// Maximum number of problems to report.
const MAX_PROBLEMS: usize = 10;

/// Expected result of a change.
#[derive(Clone, Debug)]
pub(super) enum ExpectedResult {
    /// All resources that should run do so, unless they were already stopped before.
    Well,
    /// The resource, group or clone runs.
    Runs(ResourceId),
    /// The resource runs on the same nodes as before.
    Restarted(ResourceId),
    /// The resource runs on this node, or is promoted there if it is promotable.
    RunsOn(ResourceId, NodeId),
    /// The resource is stopped.
    Stopped(ResourceId),
    /// No resource runs on this node.
    Empty(NodeId),
    /// No resource has a role for which it needs this ticket.
    Unused(String),
    /// Resources can stop, as requested, but none fails.
    Less,
}

impl ExpectedResult {
    /// Returns `true` if the expected result names this resource, or no resource at all.
    fn is_about(&self, resource: &ResourceSummary) -> bool {
        match self {
            ExpectedResult::Well | ExpectedResult::Empty(_) | ExpectedResult::Unused(_) | ExpectedResult::Less => true,
            ExpectedResult::Runs(name)
            | ExpectedResult::Restarted(name)
            | ExpectedResult::RunsOn(name, _)
            | ExpectedResult::Stopped(name) => resource.has_name(name),
        }
    }
}

/// Returns the status before a change that the client waits for. After a restart of its daemon, the node first has to
/// join the cluster. If it does not join in time, the change itself fails with the reason.
pub(super) fn request_status_once_joined(client: &mut Client) -> Result<Summary, Failure> {
    let until = Instant::now() + JOIN_TIMEOUT;
    loop {
        let summary = client.request_status()?;
        if summary.dc.is_some() && summary.quorum.quorate || Instant::now() >= until || !client.is_live() {
            return Ok(summary);
        }
        std::thread::sleep(JOIN_INTERVAL);
    }
}

/// Waits until the cluster is idle, then checks the result. `before` is the status before the change.
///
/// # Errors
/// Also fails if the result is not as expected, with one cause for each problem.
pub(super) fn wait_and_check(
    client: &mut Client,
    context: &Context<'_>,
    expected: &ExpectedResult,
    before: &Summary,
) -> Result<(), Failure> {
    follow_procedures(client, context)?;
    client.wait_idle(WAIT_TIMEOUT)?;
    let after = client.request_status()?;
    let mut complaints = new_failures(expected, before, &after);
    complaints.extend(failed_roll_outs(expected, before, &after));
    complaints.extend(misplaced_resources(expected, before, &after));
    if let ExpectedResult::Unused(ticket) = expected {
        complaints.extend(super::ticket::remaining_users(&running_situation(client)?, ticket));
    } else if !matches!(expected, ExpectedResult::Stopped(_) | ExpectedResult::Less) {
        complaints.extend(resources_not_running(client, expected, before, &after)?);
    }
    if complaints.is_empty() {
        context.output.line("the cluster is idle");
        return Ok(());
    }
    let more = complaints.len().saturating_sub(MAX_PROBLEMS);
    let shown = complaints.into_iter().take(MAX_PROBLEMS);
    let failure = Failure::refused("the cluster is idle, but the result is not as requested");
    let failure = shown.fold(failure, |failure, complaint| failure.because(complaint));
    let failure = if more > 0 { failure.because(format!("{more} more")) } else { failure };
    Err(failure.hint("see: paceline status; for the reasons: paceline explain RESOURCE"))
}

/// Shows the progress of planned work while the cluster is busy with it. A roll-out may wait for a job for hours.
fn follow_procedures(client: &mut Client, context: &Context<'_>) -> Result<(), Failure> {
    let mut shown = Vec::new();
    while client.wait_idle(PROGRESS_INTERVAL).is_err() {
        let Summary { procedures, quorum, .. } = request_status_once_joined(client)?;
        if procedures.is_empty() || !quorum.quorate {
            break;
        }
        procedures.iter().filter(|text| !shown.contains(*text)).for_each(|text| context.output.note(text));
        shown = procedures;
    }
    Ok(())
}

/// Returns the roll-outs that have failed since the change, or of a resource that it names.
fn failed_roll_outs(expected: &ExpectedResult, before: &Summary, after: &Summary) -> Vec<String> {
    let is_named = |clone: &str| {
        let mut parts = after.resources.iter().filter(|it| it.clone.as_ref().is_some_and(|it| it.as_str() == clone));
        matches!(expected, ExpectedResult::Runs(_)) && parts.any(|it| expected.is_about(it))
    };
    let risks = after.risks.iter().filter(|it| it.kind == RiskKind::RollOut);
    risks.filter(|it| !before.risks.contains(it) || is_named(&it.subject)).map(|it| it.text.clone()).collect()
}

/// Returns the failures since the change.
fn new_failures(expected: &ExpectedResult, before: &Summary, after: &Summary) -> Vec<String> {
    let same = |one: &FailureSummary, other: &FailureSummary| one.resource == other.resource && one.node == other.node;
    let is_new = |failure: &&FailureSummary| {
        let old = before.failures.iter().find(|old| same(old, failure));
        old.is_none_or(|old| failure.count > old.count || failure.wall_ms > old.wall_ms)
    };
    let about: Vec<&str> =
        after.resources.iter().filter(|resource| expected.is_about(resource)).map(|it| it.name.as_str()).collect();
    let failed = after.failures.iter().filter(is_new).filter(|failure| about.contains(&failure.resource.base_name()));
    failed.map(|failure| format!("{} failed on {}: {}", failure.resource, failure.node, failure.last)).collect()
}

/// Returns the resources that run on other nodes than expected.
fn misplaced_resources(expected: &ExpectedResult, before: &Summary, after: &Summary) -> Vec<String> {
    let wrong = |resource: &ResourceSummary| {
        let ResourceSummary { name, nodes, promoted, note, .. } = resource;
        let why = note.as_ref().map(|note| format!(": {note}")).unwrap_or_default();
        let old = before.resources.iter().find(|old| old.name == *name);
        match expected {
            // `resources_not_running` reports stopped resources, with the reasons.
            _ if nodes.is_empty() => None,
            ExpectedResult::Well | ExpectedResult::Runs(_) | ExpectedResult::Unused(_) | ExpectedResult::Less => None,
            ExpectedResult::Restarted(_) => {
                let old = old.filter(|old| !old.nodes.is_empty() && old.nodes != *nodes)?;
                Some(format!(
                    "{name} ran on {} and is on {} now{why}",
                    api::join_names(&old.nodes),
                    api::join_names(nodes)
                ))
            }
            ExpectedResult::RunsOn(_, to) if old.is_some_and(|old| !old.promoted.is_empty()) => {
                (!promoted.contains(to)).then(|| format!("{name} is not promoted on {to}{why}"))
            }
            ExpectedResult::RunsOn(_, to) => {
                (!nodes.contains(to)).then(|| format!("{name} is on {}, not on {to}{why}", api::join_names(nodes)))
            }
            ExpectedResult::Stopped(_) => Some(format!("{name} still runs on {}{why}", api::join_names(nodes))),
            ExpectedResult::Empty(node) => nodes.contains(node).then(|| format!("{name} still runs on {node}{why}")),
        }
    };
    after.resources.iter().filter(|resource| expected.is_about(resource)).filter_map(wrong).collect()
}

/// Returns resources that should run but do not. Unless the expected result names them, leaves out those that were
/// stopped before, and those that wait for a disabled resource: they may still have been stopping then.
fn resources_not_running(
    client: &mut Client,
    expected: &ExpectedResult,
    before: &Summary,
    after: &Summary,
) -> Result<Vec<String>, Failure> {
    let idle = |resource: &&ResourceSummary| !resource.state.is_up();
    let was_idle = |name: &ResourceId| before.resources.iter().filter(idle).any(|old| old.name == *name);
    let asked_for = !matches!(expected, ExpectedResult::Well | ExpectedResult::Empty(_));
    let idle = after.resources.iter().filter(idle).filter(|it| expected.is_about(it));
    let idle: Vec<&ResourceSummary> = idle.filter(|it| asked_for || !was_idle(&it.name)).collect();
    if idle.is_empty() {
        return Ok(Vec::new());
    }
    let Some(rest) = simulate_until_idle(&running_situation(client)?) else { return Ok(Vec::new()) };
    let all = missing_resources(&rest);
    let is_disabled = |name: &String| after.resources.iter().any(|it| it.disabled && it.name.as_str() == name);
    let shown = |it: &&ResourceSummary| {
        let finding = all.iter().find(|finding| finding.absent.as_deref() == Some(it.name.as_str()))?;
        let is_stopped = !asked_for && finding.behind.as_ref().is_some_and(is_disabled);
        (!is_stopped).then(|| finding.words.clone())
    };
    Ok(idle.iter().filter_map(shown).collect())
}

#[cfg(test)]
mod tests {
    use super::{ExpectedResult, misplaced_resources, new_failures};
    use api::Revision;
    use api::summary::{ClusterActivity, FailureSummary, ResourceCondition, ResourceSummary, Summary};
    use config::{NodeId, ResourceId};

    fn node(name: &str) -> NodeId {
        NodeId::new(name).unwrap_or_else(|error| panic!("{name}: {error}"))
    }

    fn id(name: &str) -> ResourceId {
        ResourceId::new(name).unwrap_or_else(|error| panic!("{name}: {error}"))
    }

    /// Returns a cluster with `web`, in the group `shop`, on these nodes, with `failed` failures on alpha.
    fn cluster(nodes: &[&str], failed: u32) -> Summary {
        let web = ResourceSummary {
            lacks_promoted: false,
            name: id("web"),
            group: Some(id("shop")),
            clone: None,
            agent: "command".to_owned(),
            state: ResourceCondition::Started,
            since_ms: None,
            managed: true,
            disabled: false,
            intended: false,
            nodes: nodes.iter().map(|name| node(name)).collect(),
            promoted: Vec::new(),
            note: None,
            service: None,
        };
        let failure = FailureSummary {
            resource: id("web"),
            node: node("alpha"),
            count: failed,
            last: "start failed: bad configuration".to_owned(),
            wall_ms: u64::from(failed),
        };
        Summary {
            procedures: Vec::new(),
            upgradable: false,
            reboots: api::Reboots::default(),
            cluster: "test".to_owned(),
            node: node("alpha"),
            view: String::new(),
            dc: None,
            quorum: membership::Quorum::default(),
            revision: Revision::default(),
            activity: ClusterActivity::Idle,
            nodes: Vec::new(),
            resources: vec![web],
            jobs: Vec::new(),
            fencing: Vec::new(),
            overrides: Vec::new(),
            failures: if failed > 0 { vec![failure] } else { Vec::new() },
            risks: Vec::new(),
        }
    }

    #[test]
    fn a_restart_that_failed_and_moved_is_reported() {
        let (before, after) = (cluster(&["alpha"], 1), cluster(&["beta"], 2));
        for name in ["web", "shop"] {
            let expected = ExpectedResult::Restarted(id(name));
            assert_eq!(
                new_failures(&expected, &before, &after),
                ["web failed on alpha: start failed: bad configuration"]
            );
            assert_eq!(misplaced_resources(&expected, &before, &after), ["web ran on alpha and is on beta now"]);
            assert!(new_failures(&expected, &after, &after).is_empty(), "an old failure is not reported again");
            assert!(misplaced_resources(&expected, &after, &after).is_empty());
        }
        assert!(
            new_failures(&ExpectedResult::Restarted(id("db")), &before, &after).is_empty(),
            "the expected result names another resource"
        );
    }

    #[test]
    fn each_expected_result_is_compared_with_the_placement() {
        let (before, after) = (cluster(&["alpha"], 0), cluster(&["beta"], 0));
        let shown = |expected: ExpectedResult| misplaced_resources(&expected, &before, &after);
        assert_eq!(shown(ExpectedResult::RunsOn(id("web"), node("alpha"))), ["web is on beta, not on alpha"]);
        assert_eq!(shown(ExpectedResult::RunsOn(id("web"), node("beta"))), Vec::<String>::new());
        assert_eq!(shown(ExpectedResult::Stopped(id("shop"))), ["web still runs on beta"]);
        assert_eq!(shown(ExpectedResult::Empty(node("beta"))), ["web still runs on beta"]);
        assert_eq!(shown(ExpectedResult::Empty(node("alpha"))), Vec::<String>::new());
    }
}
