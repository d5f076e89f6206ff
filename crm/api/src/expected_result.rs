//! State that a command requests. `--wait` compares it with the status of the idle cluster.

use crate::health::{describe_shortage, has_unconfirmed_stop, refuses_writes};
use crate::join_names;
use crate::problem::ProblemKind;
use crate::summary::{FailureSummary, NodeCondition, ResourceSummary, Summary};
use config::{NodeId, ResourceId};
use std::collections::BTreeSet;

/// Expected result of a change.
#[derive(Clone, Debug)]
pub enum ExpectedResult {
    /// All resources run as the cluster file and the overrides say.
    All,
    /// The resources with these names run as the cluster file and the overrides say.
    Changed {
        /// Names of the primitives.
        names: BTreeSet<String>,
        /// `true` if the operator has accepted that others stop.
        stops_others: bool,
    },
    /// No resource has fewer instances than before, unless they are no longer wanted.
    Well,
    /// The resource, group or clone runs.
    Runs(ResourceId),
    /// The resource has restarted, and runs on the same nodes as before.
    Restarted(ResourceId),
    /// The resource runs on this node, or is promoted there if it is promotable.
    RunsOn(ResourceId, NodeId),
    /// The resource does not run on this node. Otherwise like [`ExpectedResult::Well`].
    Banned(ResourceId, NodeId),
    /// The resource is stopped.
    Stopped(ResourceId),
    /// No resource runs on this node.
    Empty(NodeId),
    /// No resource has a role for which it needs this ticket. The status does not show this, so the caller checks it.
    Unused(String),
    /// Resources can stop, as requested, but none fails.
    Less,
    /// The primitive has one instance for each entry of this sorted list of nodes.
    Placed(ResourceId, Vec<NodeId>),
    /// All of these results.
    Each(Vec<ExpectedResult>),
}

impl ExpectedResult {
    /// Describes each difference of the status `after` the change from this result.
    #[must_use]
    pub fn differences(&self, before: &Summary, after: &Summary) -> Vec<String> {
        if let Self::Each(results) = self {
            return Vec::from_iter(BTreeSet::from_iter(results.iter().flat_map(|it| it.differences(before, after))));
        }
        let mut all = self.new_failures(before, after);
        all.extend(self.unfinished_roll_outs(before, after));
        // An unmanaged service is meant to outlast its resource.
        let managed = before.resources.iter().filter(|it| it.managed);
        let left = after.risks.iter().filter(|it| it.kind == ProblemKind::Removed);
        let was_managed = |id: &ResourceId| managed.clone().any(|it| it.name.as_str() == id.base_name());
        let left = left.filter(|risk| risk.subject.resource().is_some_and(was_managed));
        all.extend(left.map(ToString::to_string));
        let has_all_nodes =
            after.nodes.iter().all(|it| matches!(it.state, NodeCondition::Online | NodeCondition::VoteOnly));
        for resource in after.resources.iter().filter(|it| self.is_about(it)) {
            let old = before.resources.iter().find(|old| old.name == resource.name);
            let why = resource.note.as_ref().map(|note| format!(": {note}")).unwrap_or_default();
            let wrong =
                self.missing_instances(old, resource, has_all_nodes).or_else(|| self.wrong_place(old, resource));
            let remote = after.nodes.iter().filter(|it| it.is_remote && resource.nodes.contains(&it.name));
            let mut unreachable = remote.filter(|node| {
                after.risks.iter().any(|it| it.kind == ProblemKind::Link && it.subject.node() == Some(&node.name))
            });
            let unknown = unreachable.next().filter(|_| self.requires(resource));
            let wrong =
                wrong.or(unknown.map(|it| format!("is not monitored on {}, which reaches too few members", it.name)));
            all.extend(wrong.map(|text| format!("{} {text}{why}", resource.name)));
        }
        all
    }

    /// Returns the resources whose starts must succeed: those that the command names, and those that have changed with
    /// it. The recovery from an earlier failure is not its effect.
    #[must_use]
    pub fn observed<'s>(&self, before: &Summary, after: &'s Summary) -> Vec<&'s ResourceSummary> {
        let is_observed = |now: &&ResourceSummary| {
            let old = before.resources.iter().find(|old| old.name == now.name);
            let mut earlier = before.failures.iter().filter(|it| {
                it.resource.base_name() == now.name.as_str() && (now.nodes.is_empty() || now.nodes.contains(&it.node))
            });
            let is_kept = |it: &FailureSummary| after.failures.iter().any(|now| now.is_of_same_instance(it));
            self.names(now)
                || old.is_none_or(|old| old.since_ms != now.since_ms || old.nodes != now.nodes)
                    && !earlier.any(|it| !it.is_over && is_kept(it))
        };
        after.resources.iter().filter(is_observed).collect()
    }

    /// Describes the required resources whose primary accepts no writes. This shows only some seconds after its start.
    #[must_use]
    pub fn blocked_primaries(&self, after: &Summary) -> Vec<String> {
        if let Self::Each(results) = self {
            return Vec::from_iter(BTreeSet::from_iter(results.iter().flat_map(|it| it.blocked_primaries(after))));
        }
        let required = after.resources.iter().filter(|it| self.requires(it));
        required.filter_map(|it| refuses_writes(it).map(|(node, why)| format!("{} on {node} {why}", it.name))).collect()
    }

    fn names(&self, resource: &ResourceSummary) -> bool {
        match self {
            Self::Each(results) => results.iter().any(|it| it.names(resource)),
            _ => self.requires(resource) || self.subject().is_some_and(|name| resource.has_name(name)),
        }
    }

    /// Returns the only resource, group or clone that matters, if there is one.
    fn subject(&self) -> Option<&ResourceId> {
        match self {
            Self::Runs(name)
            | Self::Restarted(name)
            | Self::RunsOn(name, _)
            | Self::Stopped(name)
            | Self::Placed(name, _) => Some(name),
            _ => None,
        }
    }

    fn is_about(&self, resource: &ResourceSummary) -> bool {
        self.subject().is_none_or(|name| resource.has_name(name))
    }

    /// Returns `true` if the resource must be well, even if it was not before.
    fn requires(&self, resource: &ResourceSummary) -> bool {
        match self {
            Self::All => true,
            Self::Changed { names, .. } => names.contains(resource.name.as_str()),
            Self::Runs(name) | Self::Restarted(name) => resource.has_name(name),
            _ => false,
        }
    }

    fn new_failures(&self, before: &Summary, after: &Summary) -> Vec<String> {
        let about =
            BTreeSet::from_iter(after.resources.iter().filter(|it| self.is_about(it)).map(|it| it.name.as_str()));
        after
            .failures_since(before)
            .filter(|it| about.contains(it.resource.base_name()))
            .map(ToString::to_string)
            .collect()
    }

    fn unfinished_roll_outs(&self, before: &Summary, after: &Summary) -> Vec<String> {
        let is_required = |clone: &ResourceId| {
            let mut parts = after.resources.iter().filter(|it| it.clone.as_ref() == Some(clone));
            parts.any(|it| self.requires(it) && !it.disabled && !it.intended)
        };
        let failed = after.risks.iter().filter(|it| it.kind == ProblemKind::RollOut);
        let failed = failed
            .filter(|it| !before.risks.contains(it) || it.subject.resource().is_some_and(is_required))
            .map(ToString::to_string);
        let waiting = after.roll_outs.iter().filter(|it| it.failure.is_none() && is_required(&it.clone));
        failed
            .chain(
                waiting
                    .filter_map(|it| Some(format!("the roll-out of {} waits: {}", it.clone, it.waits_for.as_ref()?))),
            )
            .collect()
    }

    fn missing_instances(
        &self,
        old: Option<&ResourceSummary>,
        now: &ResourceSummary,
        has_all_nodes: bool,
    ) -> Option<String> {
        let (may_stop, may_shrink) = match self {
            Self::Stopped(_) | Self::Unused(_) | Self::Less => return None,
            Self::Changed { stops_others, .. } => (*stops_others && !self.requires(now), false),
            Self::Empty(_) | Self::Banned(..) => (false, true),
            _ => (false, false),
        };
        // A member that is disabled on its own stays so when its group is enabled.
        if self.subject().is_some_and(|name| *name == now.name || !now.disabled) && now.running().instances == 0 {
            return Some("should run and does not".to_owned());
        }
        let text = describe_shortage(now).filter(|_| !may_stop)?;
        let is_wrong = if now.is_serving() {
            !may_shrink && old.map_or(has_all_nodes || !matches!(self, Self::Well), |old| now.missing() > old.missing())
                || self.requires(now) && has_all_nodes
        } else {
            self.requires(now) || old.is_none_or(|old| old.is_serving() || old.missing() == 0)
        };
        is_wrong.then_some(text)
    }

    fn wrong_place(&self, old: Option<&ResourceSummary>, now: &ResourceSummary) -> Option<String> {
        let (nodes, names) = (&now.nodes, join_names(&now.nodes));
        match self {
            _ if has_unconfirmed_stop(now) && (matches!(self, Self::Stopped(_)) || self.requires(now)) => {
                Some("may still run".to_owned())
            }
            _ if nodes.is_empty() => None,
            Self::Restarted(_)
                if now.instances.iter().any(|it| {
                    it.outdated
                        && old.is_some_and(|old| {
                            old.instances.iter().any(|old| (&old.node, old.since_ms) == (&it.node, it.since_ms))
                        })
                }) =>
            {
                Some("has not restarted".to_owned())
            }
            Self::Restarted(_) => {
                let old = old.filter(|old| !old.nodes.is_empty() && old.nodes != *nodes)?;
                Some(format!("ran on {} and is on {names} now", join_names(&old.nodes)))
            }
            Self::RunsOn(_, to) if now.wanted.promoted > 0 => {
                (!now.promoted.contains(to)).then(|| format!("is not promoted on {to}"))
            }
            Self::RunsOn(_, to) => (!nodes.contains(to)).then(|| format!("is on {names}, not on {to}")),
            Self::Placed(_, planned) => {
                let mut real = Vec::from_iter(now.instances.iter().map(|it| it.node.clone()));
                real.sort();
                (real != *planned).then(|| format!("is on {}, not on {}", join_names(real), join_names(planned)))
            }
            Self::Stopped(_) => Some(format!("still runs on {names}")),
            Self::Banned(name, _) if !now.has_name(name) => None,
            Self::Empty(node) | Self::Banned(_, node) => nodes.contains(node).then(|| format!("still runs on {node}")),
            _ if self.requires(now) && !now.managed && now.instances.iter().any(|it| it.outdated) => {
                Some("is unmanaged, and still runs with its old definition".to_owned())
            }
            _ if self.requires(now) && now.wait_reason.is_some() && !now.disabled && now.missing() == 0 => {
                Some("is blocked".to_owned())
            }
            _ => (self.requires(now) && now.disabled && now.managed).then(|| format!("still runs on {names}")),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::ExpectedResult;
    use crate::Revision;
    use crate::summary::{ClusterActivity, FailureSummary, ResourceCondition, ResourceSummary, Summary};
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
            volume: None,
            is_waiting: false,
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
            note_has_remedy: false,
            wait_reason: None,
            service: None,
            instances: Vec::new(),
            wanted: Default::default(),
            planned: Vec::new(),
            outage: None,
            address: None,
            unit: None,
            with: Vec::new(),
            line: None,
        };
        let failure = FailureSummary {
            resource: id("web"),
            node: node("alpha"),
            count: failed,
            last: "start failed: bad configuration".to_owned(),
            wall_ms: u64::from(failed),
            is_over: false,
            is_lasting: false,
            is_crash_loop: false,
            is_retried: false,
            log: Vec::new(),
            log_command: None,
        };
        Summary {
            procedures: Vec::new(),
            roll_outs: Vec::new(),
            upgradable: false,
            reboots: crate::Reboots::default(),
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
            protections: Vec::new(),
            failures: if failed > 0 { vec![failure] } else { Vec::new() },
            risks: Vec::new(),
            problems: Vec::new(),
        }
    }

    fn misplaced_resources(expected: &ExpectedResult, before: &Summary, after: &Summary) -> Vec<String> {
        Vec::from_iter(
            expected.wrong_place(before.resources.first(), &after.resources[0]).map(|it| format!("web {it}")),
        )
    }

    #[test]
    fn a_restart_that_failed_and_moved_is_reported() {
        let (before, after) = (cluster(&["alpha"], 1), cluster(&["beta"], 2));
        for name in ["web", "shop"] {
            let expected = ExpectedResult::Restarted(id(name));
            assert_eq!(
                expected.new_failures(&before, &after),
                ["web failed on alpha: start failed: bad configuration"]
            );
            assert_eq!(misplaced_resources(&expected, &before, &after), ["web ran on alpha and is on beta now"]);
            assert!(expected.new_failures(&after, &after).is_empty(), "an old failure is not reported again");
            assert!(misplaced_resources(&expected, &after, &after).is_empty());
        }
        assert!(
            ExpectedResult::Restarted(id("db")).new_failures(&before, &after).is_empty(),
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
