//! State of the reboots of hosts: the node that has its turn, and those that wait.

use crate::Author;
use crate::problem::{ProblemKind, Topic};
use crate::risk::Risk;
use config::{JobId, NodeId, ResourceId, mask_line};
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
    /// Primitives that could not be promoted on the node before the turn. All others must offer promotion afterwards.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unpromotable: Vec<ResourceId>,
    /// Jobs whose resources the turn interrupts, perhaps again when they move back.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub jobs: Vec<JobId>,
}

impl RebootTurn {
    /// Returns the wall clock from which the turn has lasted longer than a reboot takes.
    #[must_use]
    pub fn overdue_ms(&self) -> u64 {
        self.wall_ms.saturating_add(config::to_millis(LONG_TURN) + 1)
    }

    fn is_long(&self, wall_ms: u64) -> bool {
        wall_ms >= self.overdue_ms()
    }
}

/// Stage of a reboot.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum RebootStage {
    /// The node keeps its resources until their move does no harm.
    Waiting {
        /// Reason why the reboot waits.
        reason: String,
    },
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
    pub fn with_stage(&self, stage: RebootStage) -> Reboots {
        let turn = self.turn.clone().map(|turn| RebootTurn { stage, ..turn });
        Reboots { turn, ..self.clone() }
    }

    /// Returns the state after a problem.
    pub fn with_problem(&self, problem: String) -> Reboots {
        Reboots { problem: Some(problem), ..self.clone() }
    }

    /// Returns the state after the end of a turn.
    pub fn without_turn(&self) -> Reboots {
        if self.waiting.is_empty() { Reboots::default() } else { Reboots { turn: None, ..self.clone() } }
    }

    /// Returns the state in which the next waiting node has its turn.
    pub fn with_next_turn(&self, turn_of: impl FnOnce(&NodeId) -> RebootTurn) -> Option<Reboots> {
        let (node, rest) = self.waiting.split_first()?;
        Some(Reboots { turn: Some(turn_of(node)), waiting: rest.to_vec(), ..self.clone() })
    }

    /// Returns the state after an operator has solved the problem. A failed command runs again.
    pub fn resumed(&self, wall_ms: u64) -> Reboots {
        if self.problem.is_none() {
            return self.clone();
        }
        let resumed = |turn: RebootTurn| match turn.stage {
            RebootStage::Preparing { .. } => RebootTurn { stage: RebootStage::Emptying, wall_ms, ..turn },
            // The node was not kept empty, and may run jobs again.
            RebootStage::Waiting { .. } | RebootStage::Emptying => {
                let stage = RebootStage::Waiting { reason: "the cluster is not idle".to_owned() };
                RebootTurn { stage, wall_ms, ..turn }
            }
            _ => RebootTurn { wall_ms, ..turn },
        };
        Reboots { problem: None, turn: self.turn.clone().map(resumed), ..self.clone() }
    }

    /// Returns the state after an operator has cancelled the reboots. A node that already runs the command or reboots
    /// finishes its turn, unless it has a problem.
    pub fn cancelled(&self) -> Reboots {
        let goes_on = |turn: &RebootTurn| {
            self.problem.is_none()
                && matches!(turn.stage, RebootStage::Preparing { .. } | RebootStage::Rebooting { .. })
        };
        match self.turn.clone().filter(goes_on) {
            Some(turn) => Reboots { turn: Some(turn), waiting: Vec::new(), ..self.clone() },
            None => Reboots::default(),
        }
    }

    /// Returns `true` if a node must not run resources because of its reboot. A failed command may have left it in an
    /// undefined state, so it stays empty then.
    pub fn empties(&self, node: &NodeId) -> bool {
        let Reboots { turn, problem, .. } = self;
        turn.as_ref().is_some_and(|turn| {
            turn.node == *node
                && match turn.stage {
                    RebootStage::Preparing { .. } => true,
                    RebootStage::Emptying | RebootStage::Rebooting { .. } => problem.is_none(),
                    RebootStage::Waiting { .. } | RebootStage::Permitted { .. } | RebootStage::Returned => false,
                }
        })
    }

    /// Returns `true` if a node may go down for its reboot at any time.
    pub fn takes_down(&self, node: &NodeId) -> bool {
        self.begun_turn().is_some_and(|turn| turn.node == *node && turn.stage != RebootStage::Returned)
    }

    /// Returns the turn of a node, unless it still waits, or the reboots have stopped.
    pub fn begun_turn(&self) -> Option<&RebootTurn> {
        self.turn.as_ref().filter(|turn| self.problem.is_none() && !matches!(turn.stage, RebootStage::Waiting { .. }))
    }

    /// Returns `true` if a job must not begin on a node at `wall_ms` (milliseconds since 1970), because a reboot would
    /// end it or wait for it. A host that does not return holds back no backup for long.
    pub fn holds_job(&self, job: &JobId, node: &NodeId, wall_ms: u64) -> bool {
        let turn = self.turn.as_ref().filter(|turn| self.problem.is_none() && !turn.is_long(wall_ms));
        self.takes_down(node) || turn.is_some_and(|turn| turn.jobs.contains(job))
    }

    /// Drops the turns of nodes that are no longer in the cluster.
    pub fn retain_nodes(&mut self, exists: impl Fn(&NodeId) -> bool) {
        self.waiting.retain(&exists);
        if self.turn.as_ref().is_none_or(|turn| !exists(&turn.node)) {
            *self = self.without_turn();
        }
    }

    /// Returns the risk that reboots have stopped, or that one takes long.
    pub fn risk(&self, wall_ms: u64) -> Option<Risk> {
        let (text, advice, option) = match &self.problem {
            Some(_) => (self.to_string(), "Correct the cause, then (or use --cancel)", "--continue"),
            None if self.turn.as_ref().is_some_and(|turn| turn.is_long(wall_ms)) => {
                let text = format!("{self}. This takes more than an hour, and no other node can reboot meanwhile");
                (text, "To end this", "--cancel")
            }
            None => return None,
        };
        Some(
            Risk::new(ProblemKind::Reboot, Topic::Cluster, text)
                .with_remedy(advice, format!("paceline cluster reboot {option}")),
        )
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
            (RebootStage::Waiting { reason }, _) => write!(f, "{node} reboots next, but waits: {reason}")?,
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
