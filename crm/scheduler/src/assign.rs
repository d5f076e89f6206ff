//! Assignment: the target node and role of each resource instance.
//!
//! ```text
//! ranks of last choices -> initial scores (lists, locations, health, stickiness, failures, tickets)
//!   -> each resource in sequence: first its primaries, then the scores of its dependents, then the best node
//!   -> instances, promotion
//!   -> again with restrictions, if that gives a node to one more resource
//! ```

mod clone;
mod colocation;
mod draft;
mod group;
mod influence;
mod initial_scores;
mod instance;
mod instance_order;
pub(crate) mod last_choice;
pub(crate) mod ledger;
mod partner;
mod placements;
mod primitive;
mod progress;
mod promotion;
mod report;
mod rescue;
pub(crate) mod score;
mod score_table;
mod sequence;
mod spread;
#[cfg(test)]
mod tests;
mod ticket;
mod utilization;

use crate::constraint::Constraints;
use crate::facts::Facts;
use crate::facts::node::{Node, UNFENCING_FAILED};
use crate::index::{NodeIx, ResourceIx};
use crate::reason::{NodeTrouble, Reason};
use crate::role::Role;
use config::Score;
use ledger::ScoreChange;
use score_table::ScoreTable;
use std::borrow::Cow;

/// Target node and role of every primitive and instance. Indexed like [`crate::facts::Facts::resources`].
#[derive(Clone, Debug, Default)]
pub struct Assignment {
    /// Target node of a primitive; `None` if it has none, and for groups and clones.
    pub node: Vec<Option<NodeIx>>,
    /// Target role, after the promoted instances of promotable clones are chosen.
    pub role: Vec<Role>,
    /// Current role from the facts. `Started` is read as `Unpromoted` for instances of promotable clones.
    pub role_now: Vec<Role>,
    /// `true` if the cluster may act on the resource: managed, not frozen, and fencing is possible (or disabled).
    pub managed: Vec<bool>,
    /// Promotion score; `None` if the resource is not an instance of a promotable clone.
    pub promotion: Vec<Option<Score>>,
    /// Instances that a colocation allows on their nodes only in the promoted role.
    pub promoted_only: Vec<ResourceIx>,
    /// Primitives whose restart is known to be blocked. They keep running, so others need not wait for their start.
    pub(crate) kept_running: Vec<ResourceIx>,
    /// Final scores; see [`Assignment::score`].
    scores: ScoreTable,
    /// Reasons for the target node, or for the lack of one.
    pub because: Vec<Vec<Reason>>,
    /// Reason why the resource may be neither started nor stopped now (for example, a lost ticket with `freeze`).
    pub frozen: Vec<Option<Reason>>,
    /// Expected state of each node. A lost ticket can make it unclean.
    pub outlook: Vec<Outlook>,
    /// Nodes that must be fenced because a ticket was lost, with the reason.
    pub fence: Vec<(NodeIx, Reason)>,
    /// Score changes of the resources that [`assign_with_ledger`] watches.
    pub ledger: Vec<ScoreChange>,
    /// Changes of the promotion scores of watched instances on their nodes.
    pub promotions: Vec<ScoreChange>,
    /// Scores of all nodes at each choice of a node; [`score::ABSENT`] for a node that is not on the list. Instances
    /// can appear several times if the choice is repeated.
    pub choices: Vec<(ResourceIx, Vec<i32>)>,
    /// Promotion scores of the instances, each with its node, at each choice of the promoted instances.
    pub promotion_choices: Vec<(ResourceIx, NodeIx, i32)>,
}

/// Expected state of a node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Outlook {
    /// Set if the node will be online.
    pub online: bool,
    /// Set if the node is shutting down.
    pub shutdown: bool,
    /// Set if the state of the node's resources is unknown.
    pub unclean: bool,
}

impl Outlook {
    /// Returns the reason why a node in this state cannot run resources, if any.
    #[must_use]
    pub(crate) fn trouble(self, node: &Node) -> Option<NodeTrouble> {
        let trouble = [
            (self.unclean, NodeTrouble::Unclean),
            (!self.online, NodeTrouble::Offline),
            (self.shutdown, NodeTrouble::Leaving),
            (!node.standby_for.is_empty(), NodeTrouble::StandbyForFailure),
            (node.standby && node.attributes.contains_key(UNFENCING_FAILED), NodeTrouble::UnfencingFailed),
            (node.standby, NodeTrouble::Standby),
            (node.maintenance, NodeTrouble::Maintenance),
            (node.pending, NodeTrouble::Joining),
        ];
        trouble.into_iter().find_map(|(is, trouble)| is.then_some(trouble))
    }
}

impl Assignment {
    /// Returns the target node of a resource.
    #[must_use]
    pub fn node(&self, resource: ResourceIx) -> Option<NodeIx> {
        self.node[resource.at()]
    }

    /// Returns the final score of a node for a resource; `None` if the node is not on the resource's list.
    #[must_use]
    pub fn score(&self, resource: ResourceIx, node: NodeIx) -> Option<i32> {
        Some(self.scores[(resource, node)]).filter(|score| *score != score::ABSENT)
    }

    /// Returns the target role of a resource.
    #[must_use]
    pub fn role(&self, resource: ResourceIx) -> Role {
        self.role[resource.at()]
    }
}

/// Assigns every instance to a node.
#[must_use]
pub fn assign(facts: &Facts<'_>, constraints: &Constraints) -> Assignment {
    assign_with_ledger(facts, constraints, &[]).0
}

/// Like [`assign`], and records all score changes of the `watched` resources. Also returns the constraints with the
/// colocations that the assignment needed in addition.
#[must_use]
pub(crate) fn assign_with_ledger<'c>(
    facts: &Facts<'_>,
    constraints: &'c Constraints,
    watched: &[ResourceIx],
) -> (Assignment, Cow<'c, Constraints>) {
    let (assignment, constraints) = assign_in_sequence(facts, constraints, watched);
    (rescue::rescue(facts, &constraints, watched, assignment), constraints)
}

/// Like [`assign_with_ledger`], without a second chance for resources that get no node. Pacemaker assigns like this.
#[must_use]
pub fn assign_in_sequence<'c>(
    facts: &Facts<'_>,
    constraints: &'c Constraints,
    watched: &[ResourceIx],
) -> (Assignment, Cow<'c, Constraints>) {
    let mut constraints = Cow::Borrowed(constraints);
    let mut assignment = assign_once(facts, &constraints, &[], watched);
    // Each round adds the colocation for another order, so the loop ends.
    while let Some(colocation) = partner::missing_colocation(facts, &constraints, &assignment) {
        constraints.to_mut().add_colocation(facts, colocation);
        assignment = assign_once(facts, &constraints, &[], watched);
    }
    (assignment, constraints)
}

fn assign_once(
    facts: &Facts<'_>,
    constraints: &Constraints,
    claims: &[rescue::Claim],
    watched: &[ResourceIx],
) -> Assignment {
    let mut draft = draft::Draft::new(facts, constraints);
    if !watched.is_empty() {
        draft.start_ledger(watched.to_vec());
    }
    draft.set_initial_scores();
    claims.iter().for_each(|claim| draft.apply_claim(claim));
    draft.assign_all();
    draft.finish()
}
