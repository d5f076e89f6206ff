//! Reboots of hosts, one at a time. `paceline cluster reboot` reboots nodes in turn, and other programs can request the
//! permission to reboot their host. The state is durable: it survives the reboot of any node, and a new DC continues.
//!
//! ```text
//!   Emptying --------> Preparing ------> Rebooting --> Returned --> turn of the next node
//!   resources move     the command runs  the host      the DC checks that
//!   to other nodes                       restarts      the node is healthy
//!                                                      ^
//!   Permitted: another program reboots the host -------'
//! ```
//!
//! The first problem stops all of this until an operator continues or cancels.

use super::apply::{ChangeNews, ViewContext, require_quorum};
use super::{Author, Cib, RefusedChange};
use crate::control::Refusal;
use crate::remote::{RebootStep, RemoteReboot};
use crate::risk::{Risk, RiskKind};
use config::{NodeId, mask_line};
use membership::Incarnation;
use serde::{Deserialize, Serialize};
use std::fmt;
use std::time::Duration;

/// Duration of a turn after which the cluster reports it as a risk: no other node can reboot meanwhile.
const LONG_TURN: Duration = Duration::from_secs(3600);

/// Reboots that are in progress or planned. The default value means none.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct Reboots {
    /// User who requested the reboots.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub author: Option<Author>,
    /// Only node that may reboot now.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub turn: Option<RebootTurn>,
    /// Nodes that reboot afterwards, in this order.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub waiting: Vec<NodeId>,
    /// Command that each node runs before it reboots.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub command: Option<String>,
    /// Problem that stopped the reboots.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub problem: Option<String>,
}

/// Turn of a node to reboot.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct RebootTurn {
    /// Node that reboots.
    pub node: NodeId,
    /// Present stage.
    pub stage: RebootStage,
    /// Wall clock at the start of the turn, milliseconds since 1970.
    pub wall_ms: u64,
    /// Risks of the host before the turn. Only new ones count as problems afterwards.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub known: Vec<Risk>,
}

/// Stage of a reboot.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum RebootStage {
    /// The node's resources move to other nodes.
    Emptying,
    /// The node runs the command.
    Preparing {
        /// Incarnation of the daemon that runs it.
        incarnation: Incarnation,
    },
    /// The host reboots.
    Rebooting {
        /// Boot that ends.
        boot: String,
    },
    /// An operator or another program may reboot the host.
    Permitted {
        /// Boot that ends.
        boot: String,
    },
    /// The host has rebooted. The turn ends when the node is healthy.
    Returned,
}

impl Reboots {
    /// Returns `true` if there is nothing left to do.
    #[must_use]
    pub fn is_complete(&self) -> bool {
        *self == Reboots::default()
    }

    /// Returns the state after a change of the present stage.
    pub(crate) fn with_stage(&self, stage: RebootStage) -> Reboots {
        let turn = self.turn.clone().map(|turn| RebootTurn { stage, ..turn });
        Reboots { turn, ..self.clone() }
    }

    /// Returns the state after a problem.
    pub(crate) fn with_problem(&self, problem: String) -> Reboots {
        Reboots { problem: Some(problem), ..self.clone() }
    }

    /// Returns the state after the end of a turn.
    pub(crate) fn without_turn(&self) -> Reboots {
        if self.waiting.is_empty() { Reboots::default() } else { Reboots { turn: None, ..self.clone() } }
    }

    /// Returns the state in which the next waiting node has its turn.
    pub(crate) fn with_next_turn(&self, cib: &Cib, wall_ms: u64) -> Option<Reboots> {
        let (node, rest) = self.waiting.split_first()?;
        let turn = RebootTurn::new(node, RebootStage::Emptying, cib, wall_ms);
        Some(Reboots { turn: Some(turn), waiting: rest.to_vec(), ..self.clone() })
    }

    /// Returns the state after an operator has solved the problem. A failed command runs again.
    pub(crate) fn resumed(&self, wall_ms: u64) -> Reboots {
        let resumed = |turn: RebootTurn| match turn.stage {
            RebootStage::Preparing { .. } => RebootTurn { stage: RebootStage::Emptying, wall_ms, ..turn },
            _ => RebootTurn { wall_ms, ..turn },
        };
        Reboots { problem: None, turn: self.turn.clone().map(resumed), ..self.clone() }
    }

    /// Returns the state after an operator has cancelled the reboots. A node that already runs the command or reboots
    /// finishes its turn, unless it has a problem.
    pub(crate) fn cancelled(&self) -> Reboots {
        let goes_on = |turn: &RebootTurn| {
            self.problem.is_none() && !matches!(turn.stage, RebootStage::Emptying | RebootStage::Permitted { .. })
        };
        match self.turn.clone().filter(goes_on) {
            Some(turn) => Reboots { turn: Some(turn), waiting: Vec::new(), ..self.clone() },
            None => Reboots::default(),
        }
    }

    /// Returns `true` if a node must not run resources because of its reboot. A failed command may have left it in an
    /// undefined state, so it stays empty then.
    pub(crate) fn empties(&self, node: &NodeId) -> bool {
        let Reboots { turn, problem, .. } = self;
        turn.as_ref().is_some_and(|turn| {
            turn.node == *node
                && match turn.stage {
                    RebootStage::Preparing { .. } => true,
                    RebootStage::Emptying | RebootStage::Rebooting { .. } => problem.is_none(),
                    RebootStage::Permitted { .. } | RebootStage::Returned => false,
                }
        })
    }

    /// Returns the risk that reboots have stopped, or that one takes long.
    pub(crate) fn risk(&self, wall_ms: u64) -> Option<Risk> {
        let is_long = |turn: &RebootTurn| u128::from(wall_ms.saturating_sub(turn.wall_ms)) > LONG_TURN.as_millis();
        let remedy = match &self.problem {
            Some(_) => "To continue: paceline cluster reboot --continue; to end this: paceline cluster reboot --cancel",
            None if self.turn.as_ref().is_some_and(is_long) => {
                "This takes more than an hour, and no other node can reboot meanwhile. To end this: paceline cluster \
                 reboot --cancel"
            }
            None => return None,
        };
        Some(Risk::new(RiskKind::Reboot, "", format!("{self}. {remedy}")))
    }
}

impl RebootTurn {
    /// Creates the turn of a node.
    pub(crate) fn new(node: &NodeId, stage: RebootStage, cib: &Cib, wall_ms: u64) -> RebootTurn {
        let known = cib.status.nodes.get(node).map(|status| status.risks.clone()).unwrap_or_default();
        RebootTurn { node: node.clone(), stage, wall_ms, known }
    }
}

/// Describes the present state, as a sentence for events and `status`.
impl fmt::Display for Reboots {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(problem) = &self.problem {
            return write!(f, "the reboots have stopped: {problem}");
        }
        let waiting: Vec<&str> = self.waiting.iter().map(NodeId::as_str).collect();
        let Some(RebootTurn { node, stage, .. }) = &self.turn else {
            return if waiting.is_empty() {
                f.write_str("no further node reboots")
            } else {
                write!(f, "these nodes reboot next: {}", waiting.join(", "))
            };
        };
        match (stage, &self.command) {
            (RebootStage::Emptying, _) => write!(f, "{node} reboots next: its resources move to other nodes")?,
            (RebootStage::Preparing { .. }, Some(command)) => {
                write!(f, "{node} reboots next: it runs `{}`", mask_line(command))?;
            }
            (RebootStage::Preparing { .. }, None) | (RebootStage::Rebooting { .. }, _) => write!(f, "{node} reboots")?,
            (RebootStage::Permitted { .. }, _) => write!(f, "{node} has the permission to reboot")?,
            (RebootStage::Returned, _) => write!(f, "{node} has rebooted; waiting until it is healthy")?,
        }
        if waiting.is_empty() { Ok(()) } else { write!(f, "; then {}", waiting.join(", ")) }
    }
}

impl Cib {
    /// Replaces the state of the reboots, unless it has changed since `before`.
    pub(super) fn update_reboots(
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
            self.may_reboot(node)?;
        }
        self.durable.reboots = after.clone();
        self.create_version(context);
        Ok(Some(ChangeNews::Reboots))
    }

    /// Returns the step of its reboot that a remote node must run now.
    pub(crate) fn remote_reboot(&self, node: &NodeId) -> Option<RemoteReboot> {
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
    pub(super) fn end_reboot_step(
        &mut self,
        node: &NodeId,
        turn_ms: u64,
        result: &Result<(), String>,
        context: ViewContext,
    ) -> Option<ChangeNews> {
        self.remote_reboot(node).filter(|step| step.turn_ms == turn_ms)?;
        let before = self.durable.reboots.clone();
        let after = match result.clone().and_then(|()| self.may_reboot(node).map_err(|refused| refused.message)) {
            Ok(()) => before.with_stage(RebootStage::Rebooting { boot: self.status.nodes.get(node)?.boot.clone() }),
            Err(problem) => before.with_problem(problem),
        };
        // Without quorum, the node reports it again later.
        self.update_reboots(&before, &after, context).ok()?
    }

    /// Checks that the cluster keeps its quorum while a node reboots.
    pub(crate) fn may_reboot(&self, node: &NodeId) -> Result<(), RefusedChange> {
        self.check_node(node)?;
        let refuse = |why: String, hint: String| {
            let why = format!("{node} was not rebooted: {why}");
            Err(RefusedChange::new(Refusal::Unavailable, why, Some(&hint)))
        };
        if self.online_incarnation(node).is_none() {
            return refuse(format!("{node} is offline"), "see: paceline status".to_owned());
        }
        if self.keeps_quorum_without(node, self.reaches_arbiter()) {
            return Ok(());
        }
        let ring: Vec<&NodeId> = self.config.ring_nodes().map(|node| &node.name).collect();
        let offline = ring.iter().filter(|name| self.online_incarnation(name).is_none());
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

    /// Returns `true` if all members reach the arbiter, or if there is none.
    fn reaches_arbiter(&self) -> bool {
        let online = self.status.nodes.iter().filter(|(node, _)| self.online_incarnation(node).is_some());
        !online.flat_map(|(_, status)| &status.risks).any(|risk| risk.kind == RiskKind::Arbiter)
    }

    /// Returns the reason why a node that has rebooted is not healthy, if it is not.
    pub(crate) fn problem_after_reboot(&self, turn: &RebootTurn) -> Option<String> {
        let node = &turn.node;
        let status = self.status.nodes.get(node)?;
        if self.online_incarnation(node).is_none() {
            return Some(format!("{node} is offline"));
        }
        let failed = status.resources.iter().find(|(_, history)| history.last_failure.is_some());
        let failed = failed.map(|(resource, _)| format!("{resource} failed on {node}"));
        let unfencing = || Some(format!("unfencing of {node} failed: {}", self.unfencing_error(node)?));
        let is_new = |risk: &&Risk| !turn.known.iter().any(|known| known.is_same(risk));
        failed.or_else(unfencing).or_else(|| status.risks.iter().find(is_new).map(|risk| risk.text.clone()))
    }
}
