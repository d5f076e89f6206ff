//! Constraints between resources: resolves names, splits sets into pairs and adds what groups imply.

mod circle;
pub(crate) mod colocation;
pub mod dependency;
pub(crate) mod location;
mod mirror;
pub(crate) mod name;
pub(crate) mod order;
pub(crate) mod ticket;

use crate::graph::Task;
use crate::index::{NodeIx, ResourceIx};
use crate::role::Role;
use crate::situation::{Discovery, LossPolicy, OrderKind};
use config::Score;

/// Constraints of a configuration, with resolved names.
#[derive(Clone, Debug, Default)]
pub struct Constraints {
    /// Location constraints.
    pub locations: Vec<Location>,
    /// Colocations.
    pub colocations: Vec<Colocation>,
    /// Indexes in `colocations` by dependent ([`ResourceIx`]).
    pub colocations_of_dependent: Vec<Vec<u32>>,
    /// Indexes in `colocations` by primary ([`ResourceIx`]).
    pub colocations_of_primary: Vec<Vec<u32>>,
    /// Order constraints.
    pub orders: Vec<Order>,
    /// Order constraints for which some members of a set are sufficient.
    pub gatherings: Vec<PartialSetOrder>,
    /// Ticket constraints.
    pub tickets: Vec<TicketRule>,
    /// Constraints that are ignored and the reasons, one sentence each.
    pub warnings: Vec<String>,
}

/// Effect of a location constraint on one resource.
#[derive(Clone, Debug)]
pub struct Location {
    /// Origin of the constraint.
    pub id: config::LocationId,
    /// Constrained resource.
    pub resource: ResourceIx,
    /// Role that the constraint applies to; `None` for any role.
    pub role: Option<Role>,
    /// Scores that the constraint gives to nodes.
    pub nodes: Vec<(NodeIx, Score)>,
    /// Policy for probing the resource on these nodes.
    pub discovery: Discovery,
}

/// Colocation of two resources. Clones and groups are not split into their parts.
#[derive(Clone, Debug)]
pub struct Colocation {
    /// Id in the configuration, or id of the group that implies the colocation.
    pub id: String,
    /// Score of the colocation. A negative score keeps the resources apart.
    pub score: Score,
    /// Resource that follows the primary.
    pub dependent: ResourceIx,
    /// Role of the dependent; `None` for any role.
    pub dependent_role: Option<Role>,
    /// Resource that the dependent follows.
    pub primary: ResourceIx,
    /// Role of the primary; `None` for any role.
    pub primary_role: Option<Role>,
    /// Node attribute that must have the same value for both; `None` for the same node.
    pub node_attribute: Option<String>,
    /// `true` if the preferences of the dependent influence the placement of the primary.
    pub influence: bool,
    /// `true` if a group implies the colocation.
    pub implied: bool,
}

/// Order of two actions. Clones and groups are not split into their parts.
#[derive(Clone, Debug)]
pub struct Order {
    /// Id of the constraint in the configuration.
    pub id: String,
    /// Strictness of the order: mandatory, optional or serialized.
    pub kind: OrderKind,
    /// `true` if the constraint is mandatory, even if `kind` was relaxed because another order repeats it.
    pub mandatory: bool,
    /// Relation to a reverse order.
    pub symmetry: OrderSymmetry,
    /// Resource of the first action.
    pub first: ResourceIx,
    /// First action.
    pub first_task: Task,
    /// Resource of the second action.
    pub then: ResourceIx,
    /// Second action.
    pub then_task: Task,
    /// Number of instances of `first` that are sufficient (`clone-min`, `require-all = false`); `None` if all are
    /// required.
    pub enough: Option<u32>,
}

/// Order constraint for which some members of the first set are sufficient.
#[derive(Clone, Debug)]
pub struct PartialSetOrder {
    /// Id of the set in the configuration.
    pub id: String,
    /// Strictness of the order: mandatory, optional or serialized.
    pub kind: OrderKind,
    /// Relation of the order to its reverse.
    pub symmetry: OrderSymmetry,
    /// Members of the first set.
    pub firsts: Vec<ResourceIx>,
    /// Action of the first set.
    pub first_task: Task,
    /// Resources that follow the first set.
    pub thens: Vec<ResourceIx>,
    /// Resources in `thens` whose reverse action comes last: all of them, or the first of a sequence.
    pub undone_last: Vec<ResourceIx>,
    /// Action of the resources in `thens`.
    pub then_task: Task,
    /// Number of members of the first set that are sufficient.
    pub enough: u32,
}

/// Relation of an order to its reverse, which orders the opposite actions (stops instead of starts).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OrderSymmetry {
    /// The order has no reverse.
    Asymmetric,
    /// The order has a reverse.
    Symmetric,
    /// The order is the reverse of another one.
    Inverse,
}

/// Ticket that a resource requires.
#[derive(Clone, Debug)]
pub struct TicketRule {
    /// Id of the constraint in the configuration.
    pub id: String,
    /// Name of the ticket.
    pub ticket: String,
    /// Resource that requires the ticket.
    pub resource: ResourceIx,
    /// Role that requires the ticket; `None` for any role.
    pub role: Option<Role>,
    /// Policy for the loss of the ticket.
    pub loss_policy: LossPolicy,
}

/// Resolves the configured constraints and adds the implied ones.
#[must_use]
pub fn resolve(facts: &crate::facts::Facts<'_>) -> Constraints {
    let mut constraints = Constraints::default();
    location::resolve(facts, &mut constraints);
    colocation::resolve(facts, &mut constraints);
    ticket::resolve(facts, &mut constraints);
    order::resolve(facts, &mut constraints);
    constraints
}
