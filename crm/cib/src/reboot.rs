//! Reboots of hosts, one at a time. `paceline cluster reboot` reboots nodes in turn, and other programs can request the
//! permission to reboot their host. The state is durable: it survives the reboot of any node, and a new DC continues.
//!
//! ```text
//!   Waiting -----> Emptying --------> Preparing ------> Rebooting --> Returned --> turn of the next node
//!   for jobs and   resources move     the command runs  the host      the DC checks that
//!   replicas       to other nodes                       restarts      the node is healthy
//!                                                                     ^
//!                  Permitted: another program reboots the host -------'
//! ```
//!
//! The first problem stops all of this until an operator continues or cancels.

use crate::apply::{ChangeNews, ViewContext, require_quorum};
use crate::{Cib, Nodes, Votes};
use api::control::Refusal;
use api::problem::ProblemKind;
use api::risk::Risk;
use api::{RebootStage, RebootTurn, Reboots, RefusedChange};
use config::{NodeId, ResourceId};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Allowed difference of clocks.
const SKEW_MS: u64 = 60_000;

impl Nodes {
    /// Returns the nodes whose daemons `paceline cluster restart` restarts now or next.
    pub fn awaited_restarts(&self) -> BTreeSet<&NodeId> {
        let online = self.iter().filter(|(node, _)| self.online_incarnation(node).is_some());
        online.flat_map(|(_, status)| &status.awaited_restarts).collect()
    }

    /// Checks that all members can write their state: a node that returns may need their disks. `refusal` begins the
    /// message.
    pub fn check_disks(&self, refusal: &str) -> Result<(), RefusedChange> {
        let mut risks =
            self.online().flat_map(|(node, it)| it.risks.iter().filter(|it| it.subject.node() == Some(node)));
        let Some(risk) = risks.find(|it| it.kind == ProblemKind::Disk) else { return Ok(()) };
        Err(RefusedChange::new(
            Refusal::Unavailable,
            format!("{refusal}: {}", risk.text),
            Some("first repair that disk"),
        ))
    }

    /// Returns `true` if all members reach the arbiter, or if there is none.
    pub fn reaches_arbiter(&self) -> bool {
        let online = self.iter().filter(|(node, _)| self.online_incarnation(node).is_some());
        !online.flat_map(|(_, status)| &status.risks).any(|risk| risk.kind == ProblemKind::Arbiter)
    }
}

impl Votes<'_> {
    /// Checks that the cluster keeps its quorum while a node reboots, and may move its services. The disruption is
    /// computed once for a turn. This is the condition for storing each stage, because a node can fail in between.
    pub fn may_reboot(self, node: &NodeId) -> Result<(), RefusedChange> {
        self.cluster.check_node(node)?;
        let refuse = |why: String, hint: String| {
            let why = format!("{node} was not rebooted: {why}");
            Err(RefusedChange::new(Refusal::Unavailable, why, Some(&hint)))
        };
        if self.cluster.nodes.online_incarnation(node).is_none() {
            return refuse(format!("{node} is offline"), "see: paceline status".to_owned());
        }
        if self.cluster.is_in_maintenance(node) {
            return refuse(
                "it is in maintenance mode".to_owned(),
                "end this mode, or reboot the host yourself".to_owned(),
            );
        }
        self.cluster.nodes.check_disks(&format!("{node} was not rebooted"))?;
        if self.keeps_quorum_without(|it| it == node, self.cluster.nodes.reaches_arbiter()) {
            return Ok(());
        }
        let ring: Vec<&NodeId> = self.cluster.config.ring_nodes().map(|node| &node.name).collect();
        let offline = ring.iter().filter(|name| self.cluster.nodes.online_incarnation(name).is_none());
        let offline: Vec<&str> = offline.map(|node| node.as_str()).collect();
        let remedy = match offline.as_slice() {
            [] if ring.len() == 2 => {
                "set `two-node = true` in [quorum], or add an arbiter (docs/arbiter.md)".to_owned()
            }
            [] => "see: paceline quorum status".to_owned(),
            names => format!("first start {}", names.join(", ")),
        };
        refuse("without it, the cluster loses quorum, and all services stop".to_owned(), remedy)
    }
}

/// Creates the turn of a node, with what it must regain to be healthy.
pub fn new_turn(cib: &Cib, node: &NodeId, stage: RebootStage, wall_ms: u64) -> RebootTurn {
    let known = cib.status.nodes.get(node).map(|status| status.risks.clone()).unwrap_or_default();
    let unpromotable = promotable(cib).filter(|name| !cib.offers_promotion(name, node)).cloned().collect();
    RebootTurn { node: node.clone(), stage, wall_ms, known, unpromotable, jobs: Vec::new() }
}

/// Returns the primitives of promotable clones.
fn promotable(cib: &Cib) -> impl Iterator<Item = &ResourceId> {
    cib.config.resources.keys().filter(|name| cib.definitions.promotable_clone(name).is_some())
}

/// Returns a resource that is about to be promoted on this node, which has the first score. The check of the disruption
/// has seen no promoted role that could be lost.
fn first_promotion<'c>(cib: &'c Cib, node: &NodeId) -> Option<&'c ResourceId> {
    promotable(cib).find(|name| {
        let nodes = cib.status.nodes.active_nodes(name);
        nodes.len() > 1
            && nodes.contains(node)
            && nodes.iter().all(|it| {
                cib.offers_promotion(name, it) == (it == node)
                    && cib.history(it, name).is_none_or(|it| !it.is_promoted())
            })
    })
}

/// Returns a service that has left its node for this turn, and is down because it has failed on the others since.
pub fn failed_move<'c>(cib: &'c Cib, turn: &RebootTurn) -> Option<&'c ResourceId> {
    let has_failed = |(id, own): &(&ResourceId, &crate::History)| {
        let stops = own.records.iter().filter(|it| it.report.name == config::OperationName::Stop);
        let all = cib.status.nodes.values().flat_map(|it| &it.resources);
        let mut all = all.filter(|(it, _)| it.base_name() == id.base_name()).map(|(_, it)| it);
        let serves = |it: &crate::History| {
            it.activity() == crate::Activity::Active
                && (it.is_promoted() || cib.definitions.promotable_clone(id).is_none())
        };
        let is_new = |it: &crate::OperationRecord| it.wall_ms + SKEW_MS >= turn.wall_ms;
        let stop = stops.filter(|it| is_new(it)).map(|it| it.call).max();
        stop.is_some_and(|stop| {
            !all.clone().any(serves) && all.any(|it| it.last_failure.as_ref().is_some_and(|it| it.call > stop))
        })
    };
    cib.status.nodes.get(&turn.node)?.resources.iter().find(has_failed).map(|(id, _)| id)
}

/// Returns the reason why a node that has rebooted cannot take over, if there is one.
pub fn problem_after_reboot(cib: &Cib, turn: &RebootTurn) -> Option<String> {
    let node = &turn.node;
    let status = cib.status.nodes.get(node)?;
    if cib.online_incarnation(node).is_none() {
        return Some(format!("{node} is offline"));
    }
    let failed = status.resources.iter().find(|(_, history)| history.last_failure.is_some());
    let failed = failed.map(|(resource, _)| format!("{resource} failed on {node}"));
    let unfencing = || Some(format!("unfencing of {node} failed: {}", cib.fencing().unfencing_error(node)?));
    let is_new = |risk: &&Risk| !turn.known.iter().any(|known| known.is_same(risk));
    let is_behind = |name: &&ResourceId| {
        !turn.unpromotable.contains(name)
            && cib.status.nodes.active_nodes(name).contains(node)
            && !cib.offers_promotion(name, node)
    };
    let behind = || Some(format!("{} cannot be promoted on {node} yet", promotable(cib).find(is_behind)?));
    // The next reboot could take the last connection of a remote node.
    let is_apart = |it: &crate::NodeStatus| !it.connected_to.is_empty() && !it.connected_to.contains(node);
    let apart = cib.status.nodes.iter().find(|(_, it)| is_apart(it) && !cib.config.is_remote(node));
    let own =
        cib.config.ring_nodes().filter(|it| cib.config.is_remote(node) && cib.online_incarnation(&it.name).is_some());
    let apart = apart.map(|it| it.0).or(own.map(|it| &it.name).find(|it| !status.connected_to.contains(*it)));
    let failed = failed.or(apart.map(|other| format!("{node} is not connected to {other} yet")));
    failed.or_else(unfencing).or_else(|| Some(status.risks.iter().find(is_new)?.text.clone())).or_else(behind)
}

/// Returns the node for whose reboot roll-outs wait at `wall_ms`. They do not wait for an offline node that may never
/// return: its turn has a problem or is overdue, or it was confirmed as off in this turn.
pub fn awaited_reboot(cib: &Cib, wall_ms: u64) -> Option<&NodeId> {
    let reboots = &cib.durable.reboots;
    let turn @ RebootTurn { node, .. } = reboots.turn.as_ref()?;
    let mut fencings = cib.fencing().fencings().filter(|it| it.target == *node && it.result.is_ok());
    let is_awaited = if cib.online_incarnation(node).is_some() {
        reboots.begun_turn().is_some() || reboots.empties(node)
    } else {
        reboots.begun_turn().is_some()
            && wall_ms < turn.overdue_ms()
            && fencings.all(|it| it.wall_ms + SKEW_MS < turn.wall_ms)
    };
    is_awaited.then_some(node)
}

/// Describes reboots that are in progress, with what they wait for.
pub fn describe_reboots(cib: &Cib) -> Option<String> {
    let reboots = Some(&cib.durable.reboots).filter(|it| !it.is_complete() && it.problem.is_none())?;
    let returned = reboots.turn.as_ref().filter(|turn| turn.stage == RebootStage::Returned);
    let cause = returned.and_then(|turn| problem_after_reboot(cib, turn)).map(|cause| format!(" ({cause})"));
    Some(format!("{reboots}{}", cause.unwrap_or_default()))
}

impl Cib {
    /// Replaces the state of the reboots, unless it has changed since `before`.
    pub(crate) fn update_reboots(
        &mut self,
        before: &Reboots,
        after: &Reboots,
        context: ViewContext,
    ) -> Result<Option<ChangeNews>, RefusedChange> {
        require_quorum(context, "no node reboots")?;
        if self.durable.reboots != *before {
            let why = format!("nothing was changed, because this has changed meanwhile: {}", self.durable.reboots);
            return Err(RefusedChange::new(Refusal::Conflict, why, Some("see: paceline status")));
        }
        if before == after {
            return Ok(None);
        }
        let next = after.turn.as_ref().map(|turn| (&turn.node, &turn.stage));
        if next != before.turn.as_ref().map(|turn| (&turn.node, &turn.stage))
            && let Some((node, stage)) = next
            && *stage != RebootStage::Returned
        {
            self.votes().may_reboot(node)?;
            let begins = matches!(stage, RebootStage::Emptying | RebootStage::Permitted { .. });
            let job =
                self.jobs().running().find(|(_, run)| run.node == *node).map(|(job, _)| format!("job {}", job.name));
            let roll_out =
                self.durable.roll_outs.values().any(crate::RollOut::is_busy).then(|| "a roll-out".to_owned());
            if let Some(what) = job.or(roll_out).filter(|_| begins) {
                let why = format!("{node} was not rebooted: {what} has just begun");
                return Err(RefusedChange::new(Refusal::Conflict, why, Some("try again")));
            }
        }
        let turn = after.turn.as_ref().filter(|it| it.stage == RebootStage::Emptying && !before.empties(&it.node));
        self.durable.reboots = match turn.and_then(|it| first_promotion(self, &it.node)) {
            Some(name) => after.clone().with_stage(RebootStage::Waiting {
                reason: format!("no other instance of {name} can be promoted yet"),
            }),
            None => after.clone(),
        };
        if self.durable.reboots == *before {
            return Ok(None);
        }
        self.create_version(context);
        Ok(Some(ChangeNews::Reboots))
    }

    /// Returns the step of its reboot that a remote node must run now.
    pub fn remote_reboot(&self, node: &NodeId) -> Option<RemoteReboot> {
        let Reboots { turn, command, problem, .. } = &self.durable.reboots;
        let turn = turn.as_ref().filter(|turn| turn.node == *node && problem.is_none())?;
        let step = match &turn.stage {
            RebootStage::Preparing { incarnation } if self.online_incarnation(node) == Some(*incarnation) => {
                RebootStep::Prepare(command.clone())
            }
            RebootStage::Rebooting { boot } if self.status.nodes.get(node)?.boot == *boot => RebootStep::Reboot,
            _ => return None,
        };
        Some(RemoteReboot { turn_ms: turn.wall_ms, step })
    }

    /// Takes the result of the step that a remote node had to run.
    pub(crate) fn end_reboot_step(
        &mut self,
        node: &NodeId,
        turn_ms: u64,
        result: &Result<(), String>,
        context: ViewContext,
    ) -> Option<ChangeNews> {
        self.remote_reboot(node).filter(|step| step.turn_ms == turn_ms)?;
        let before = self.durable.reboots.clone();
        let after = match result.clone().and_then(|()| self.votes().may_reboot(node).map_err(|refused| refused.message))
        {
            Ok(()) => before.with_stage(RebootStage::Rebooting { boot: self.status.nodes.get(node)?.boot.clone() }),
            Err(problem) => before.with_problem(problem),
        };
        // Without quorum, the node reports it again later.
        self.update_reboots(&before, &after, context).ok()?
    }
}

/// Step of a reboot that a remote node must run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RemoteReboot {
    /// Wall clock at the start of the node's turn, which identifies the turn.
    pub turn_ms: u64,
    /// Step to run.
    pub step: RebootStep,
}

/// Steps of a reboot, in their order.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum RebootStep {
    /// Run this command, if any.
    Prepare(Option<String>),
    /// Reboot the host.
    Reboot,
}
