//! Nodes that were lost repeatedly. They are the last choice for services until they have stayed online for a time,
//! which doubles with each further loss. A loss counts when the cluster requests fencing for it, so a restart of a
//! daemon does not.

use crate::{ChangeNews, Cib, Fencing, Status};
use api::OverrideEdit;
use api::problem::{ProblemKind, Topic};
use api::risk::Risk;
use config::{NodeId, NodeMode, format_duration};
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// Number of losses in a series from which a node is unstable.
const UNSTABLE_FROM: u32 = 3;

/// Maximum number of times that `unstable-node-delay` doubles.
const MAX_DOUBLINGS: u32 = 5;

/// Time without a loss that ends a series, in milliseconds.
const SERIES_GAP_MS: u64 = 3_600_000;

/// Series of losses of one node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Losses {
    count: u32,
    /// Wall clock of the last loss, milliseconds since 1970.
    last_ms: u64,
    /// `true` until the node has stayed online for long enough.
    is_unstable: bool,
}

impl<'c> Fencing<'c> {
    /// Returns each unstable node, the number of its losses, and the time for which it must stay online.
    pub fn unstable_nodes(self) -> impl Iterator<Item = (&'c NodeId, u32, Duration)> {
        self.losses.iter().filter(|(_, losses)| losses.is_unstable).map(|(node, losses)| {
            let doublings = losses.count.saturating_sub(UNSTABLE_FROM).min(MAX_DOUBLINGS);
            (node, losses.count, self.cluster.config.properties.unstable_node_delay * (1 << doublings))
        })
    }

    /// Returns the risks of nodes that were lost repeatedly.
    pub fn unstable_risks(self) -> impl Iterator<Item = Risk> {
        self.unstable_nodes().map(move |(node, count, time)| {
            let addresses =
                self.cluster.config.nodes.get(node).map(|it| it.addresses.join(", ")).filter(|it| !it.is_empty());
            let link = addresses.map_or_else(String::new, |addresses| format!(" ({addresses})"));
            let text = format!(
                "{node} was lost {count} times in a row: check its host and its link{link}. It is the last choice for \
                 services until it has stayed online for {}",
                format_duration(time)
            );
            Risk::new(ProblemKind::Link, Topic::Label(format!("losses of {node}")), text)
                .with_remedy("To end this now", format!("paceline node online {node}"))
        })
    }
}

impl Status {
    /// Ends the wait of a node, unless it was lost again after `count` losses.
    pub(crate) fn mark_stable(&mut self, node: &NodeId, count: u32) -> Option<ChangeNews> {
        self.losses.get_mut(node).filter(|it| it.is_unstable && it.count == count)?.is_unstable = false;
        Some(ChangeNews::Stable(node.clone()))
    }

    /// Deletes the losses of a node that an operator sets online. Returns news if this ends a wait.
    pub(crate) fn clear_losses(&mut self, edit: &OverrideEdit) -> Option<ChangeNews> {
        let OverrideEdit::Node { node, mode: None | Some(NodeMode::Online) } = edit else { return None };
        self.losses.remove(node)?.is_unstable.then(|| ChangeNews::Stable(node.clone()))
    }
}

impl Cib {
    pub(crate) fn count_loss(&mut self, node: &NodeId, wall_ms: u64) {
        if self.config.properties.unstable_node_delay.is_zero() {
            return;
        }
        let losses = self.status.losses.entry(node.clone()).or_default();
        let is_series = losses.is_unstable || wall_ms.abs_diff(losses.last_ms) < SERIES_GAP_MS;
        let count = if is_series { losses.count.saturating_add(1) } else { 1 };
        *losses = Losses { count, last_ms: wall_ms, is_unstable: count >= UNSTABLE_FROM };
    }
}
