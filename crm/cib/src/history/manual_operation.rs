//! Agent actions that an operator runs manually (`paceline resource debug`): orders from a node to itself.
//!
//! The DC's plans make sure that nothing runs twice: all members were probed, and lost nodes were fenced. A manual
//! action has no such plan, so all members check it against the CIB when it is delivered.

use crate::{Activity, Cluster, NodeState};
use config::{NodeId, ResourceId};
use resource_agents::{Operation, OrderId};

/// Bit that distinguishes the numbers of manual orders from those of the DC.
const MANUAL_BIT: u128 = 1 << 31;

/// Returns the id of a manual order, unique on its node.
pub fn manual_order_id(view: u64, number: u32) -> OrderId {
    OrderId(u128::from(view) << 32 | MANUAL_BIT | u128::from(number))
}

/// Returns `true` for a manual order.
pub fn is_manual_order(order: OrderId) -> bool {
    order.0 & MANUAL_BIT != 0
}

impl Cluster<'_> {
    /// Returns an error if the cluster would undo this manual action, or if the service could run twice.
    pub fn check_manual_action(self, operation: &Operation) -> Result<(), String> {
        let Operation { resource, node, name, .. } = operation;
        if self.is_managed(node, resource) {
            return Err(format!("the cluster manages {resource} and would undo it"));
        }
        if !name.brings_up() || self.definitions.may_run_everywhere(resource) {
            return Ok(());
        }
        let mut others = self.nodes.keys().filter(|other| *other != node);
        match others.find(|other| !self.is_stopped_on(resource, other)) {
            Some(other) => Err(format!("{resource} may run on {other}")),
            None => Ok(()),
        }
    }

    /// Returns `true` if a resource is known not to run on a node.
    fn is_stopped_on(self, resource: &ResourceId, node: &NodeId) -> bool {
        let Some(status) = self.nodes.get(node) else { return true };
        match (status.state, status.resources.get(resource)) {
            (NodeState::Offline, _) => true,
            (NodeState::Unseen | NodeState::Lost { .. }, _) => self.is_vote_only(node),
            (NodeState::Online { .. }, Some(history)) => {
                history.activity() == Activity::Inactive && history.pending.is_empty()
            }
            (NodeState::Online { .. }, None) => !self.definitions.is_probed(resource, node),
        }
    }
}
