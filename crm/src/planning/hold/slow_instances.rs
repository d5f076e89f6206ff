//! Instances of promotable clones for which the others do not wait.
//!
//! A clone takes its steps together: all stops, then all starts, then the promotion. A standby that needs minutes to
//! start would therefore delay the recovery of the primary. The others pass it, as if its node joined later.
//!
//! They never pass an instance that may be promoted, nor in a clone with `ordered`, numbers or several primaries.
//! An instance that starts may have the newest data, so a promotion passes it only in these cases:
//!
//! - The promoted instance has just failed, and is promoted again.
//! - The clone has no `notify`, with which agents compare their data. The starting instance has a negative promotion
//!   score, or the chosen instance already ran before: the two do not start together.

use crate::planning::Situation;
use cib::{Activity, History, RECOVERY_TIME};
use config::{NodeId, OperationName, ResourceId};
use resource_agents::Outcome;
use scheduler::facts::Facts;
use scheduler::index::ResourceIx;
use scheduler::pending::{PassedInstances, Passing};
use scheduler::schedule::ScheduledAction;
use std::collections::BTreeSet;

/// Instance of a clone on one node, with all members if it is a group.
struct Instance<'c> {
    node: &'c NodeId,
    histories: Vec<&'c History>,
    /// Operations of the plan.
    planned: Vec<OperationName>,
}

impl Instance<'_> {
    fn pending(&self) -> impl Iterator<Item = cib::OperationKey> {
        self.histories.iter().flat_map(|it| it.pending.values()).map(|it| it.key)
    }

    fn has(&self, name: OperationName) -> bool {
        self.planned.contains(&name) || self.pending().any(|it| it.name == name)
    }

    fn is_promoted(&self) -> bool {
        self.histories.iter().any(|it| it.is_promoted() && it.activity() != Activity::Inactive)
    }

    /// Returns `true` if the instance is certainly not promoted, and stays so.
    fn stays_unpromoted(&self) -> bool {
        let is_certain = |it: &&History| {
            !it.ran_when_last_known()
                && !it.has_unknown_role
                && it.activity() != Activity::Unknown
                && it.records.iter().all(|it| {
                    !it.is_failure() || it.report.interval.is_some() || it.report.name == OperationName::Start
                })
        };
        let is_probed = self.pending().any(|it| it.name == OperationName::Monitor && it.interval.is_none());
        self.histories.iter().all(is_certain)
            && !(self.is_promoted() || is_probed || self.has(OperationName::Promote) || self.has(OperationName::Demote))
    }

    /// Returns `true` if the instance has just failed in the promoted role, and was no standby since.
    fn is_failed_primary(&self, wall_ms: u64) -> bool {
        self.histories.iter().any(|history| {
            history.last_failure.as_ref().is_some_and(|failure| {
                failure.report.expect == Outcome::Promoted
                    && wall_ms.abs_diff(failure.wall_ms) < config::to_millis(RECOVERY_TIME)
                    && history.records.iter().all(|it| it.call <= failure.call || it.report.interval.is_none())
            })
        })
    }

    /// Returns `true` if this instance has run since before the last result of the `other` one.
    fn ran_before(&self, other: &Instance<'_>) -> bool {
        let last = other.histories.iter().flat_map(|it| &it.records).map(|it| it.call).max().unwrap_or(0);
        !self.has(OperationName::Start) && self.histories.iter().all(|it| (1..last).contains(&it.runs_since))
    }
}

/// Returns the instances that the others pass.
pub(in crate::planning) fn find_passed(
    situation: &Situation<'_>,
    facts: &Facts<'_>,
    actions: &[ScheduledAction],
) -> PassedInstances {
    let mut passed = PassedInstances::new();
    let clones = facts.all_resources().filter(|&it| facts[it].is_clone() && facts[it].is_promotable());
    for clone in clones.take_while(|_| !actions.is_empty()) {
        let meta = &facts[clone].meta;
        if !meta.ordered && meta.promoted_max == 1 && !meta.globally_unique {
            let nodes = passed_nodes(situation, facts, actions, clone).into_iter();
            passed
                .extend(nodes.filter_map(|(node, passing)| Some(((clone, facts.node_named(node.as_str())?), passing))));
        }
    }
    passed
}

fn passed_nodes<'c>(
    &Situation { cib, wall_ms, .. }: &Situation<'c>,
    facts: &Facts<'_>,
    actions: &[ScheduledAction],
    clone: ResourceIx,
) -> Vec<(&'c NodeId, Passing)> {
    use OperationName::{Demote, Promote, Start, Stop};
    let (Ok(name), meta) = (ResourceId::new(&facts[clone].id), &facts[clone].meta) else { return Vec::new() };
    let own = Vec::from_iter(actions.iter().filter(|it| instance_of(facts, clone, it).is_some()));
    let primitives = cib.definitions.primitives(&name);
    let all = Vec::from_iter(cib.status.nodes.iter().map(|(node, status)| {
        let is_planned =
            |name: &_| own.iter().any(|it| it.calls_agent(*name) && it.node.as_deref() == Some(node.as_str()));
        let histories = primitives.iter().flat_map(|it| status.resources.instances(it.as_str())).map(|it| it.1);
        Instance {
            node,
            histories: histories.collect(),
            planned: [Start, Stop, Promote, Demote].into_iter().filter(is_planned).collect(),
        }
    }));
    let others = |one: &'c NodeId| all.iter().filter(move |it| it.node != one);
    let is_recovered = |it: &Instance<'c>| it.is_failed_primary(wall_ms) && !others(it.node).any(Instance::is_promoted);
    let chosen = all.iter().find(|it| it.has(Promote));
    let passing = |slow: &Instance<'c>| {
        let is_busy = slow.pending().any(|it| it.name != OperationName::Notify);
        let declines = || cib::promotion_offer(cib, &name, slow.node) == Some(false);
        // Another instance may need its place among `replicas`.
        let makes_way = slow.has(Stop)
            && meta.clone_max < all.len() as i64
            && others(slow.node).any(|it| it.has(Start) && !is_recovered(it));
        let is_needless = match chosen {
            Some(it) if slow.has(Start) && meta.notify => is_busy && is_recovered(it),
            Some(it) if slow.has(Start) => is_recovered(it) || it.ran_before(slow) || declines(),
            Some(it) => is_busy && (!meta.notify || slow.has(Stop) || is_recovered(it)),
            None => is_busy && others(slow.node).any(|it| is_recovered(it) || it.is_promoted() && !it.has(Demote)),
        };
        match is_needless {
            _ if makes_way || !slow.stays_unpromoted() => None,
            true => Some(Passing::All),
            // After its restart, the failed instance may have the best score again.
            false => (is_busy && others(slow.node).any(is_recovered)).then_some(Passing::ExceptPromotion),
        }
    };
    all.iter().filter_map(|it| Some((it.node, passing(it)?))).collect()
}

/// Returns the instance of a clone to which an action belongs.
fn instance_of(facts: &Facts<'_>, clone: ResourceIx, action: &ScheduledAction) -> Option<ResourceIx> {
    facts.ancestors(facts.resource_named(action.resource.as_deref()?)?).find(|&it| facts[it].parent == Some(clone))
}

/// Lets the steps of each clone end without its passed instances. Other resources that wait for the start or stop of
/// all instances still do so.
pub(in crate::planning) fn remove_orders(facts: &Facts<'_>, passed: &PassedInstances, actions: &mut [ScheduledAction]) {
    for &(clone, node) in passed.keys() {
        let here = actions.iter().filter(|it| it.node.as_ref() == Some(&facts[node].name));
        let instances = BTreeSet::from_iter(here.filter_map(|it| instance_of(facts, clone, it)));
        let slow = actions.iter().filter(|it| instance_of(facts, clone, it).is_some_and(|it| instances.contains(&it)));
        let slow = BTreeSet::from_iter(slow.map(|it| it.id));
        let is_step = |it: &ScheduledAction| it.resource.as_ref() == Some(&facts[clone].id) && it.enough.is_none();
        for step in Vec::from_iter((0..actions.len()).filter(|&at| is_step(&actions[at]))) {
            let mut removed = Vec::from_iter(actions[step].after.extract_if(.., |id| slow.contains(id)));
            removed.retain(|&id| actions[id as usize].operation.notification().is_none());
            for later in actions.iter_mut().filter(|it| it.after.contains(&(step as u32)) && !is_step(it)) {
                if slow.contains(&later.id) || instance_of(facts, clone, later).is_none() {
                    later.after.extend(&removed);
                    later.enough = later.enough.map(|count| count + removed.len() as u32);
                }
            }
        }
    }
}
