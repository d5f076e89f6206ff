//! Location, colocation, order and ticket constraints.
//!
//! Constraints refer to resources, groups, clones, templates and tags. The short forms of a cluster file
//! (`prefer`, `avoid`, `with`, `after`) are stored like all others. Unset options have their defaults here.

use crate::NodeId;
use crate::choice::choice;
use crate::location_id::{Addition, LocationId};
use crate::role::Role;
use crate::score::Score;
use crate::written::Rule;
use serde::{Deserialize, Serialize};

/// Constraints of a configuration by type, in file order.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Constraints {
    /// Location constraints: `[[location]]`, `prefer` and `avoid`.
    pub locations: Vec<Location>,
    /// Colocation constraints: `[[colocation]]` and `with`.
    pub colocations: Vec<Colocation>,
    /// Ordering constraints: `[[order]]` and `after`.
    pub orders: Vec<OrderConstraint>,
    /// Ticket constraints: `[[ticket]]`.
    pub tickets: Vec<TicketConstraint>,
}

impl Constraints {
    /// Returns the rules of all location constraints.
    pub fn rules(&self) -> impl Iterator<Item = &Rule> {
        self.locations.iter().filter_map(Location::rule)
    }
}

/// Resources to which a location constraint applies.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum LocationSubject {
    /// One resource, template or tag.
    Resource(String),
    /// Every resource whose name matches a POSIX extended regular expression.
    Pattern {
        /// Regular expression for the names of resources.
        expression: String,
        /// `true` to select the resources that do not match.
        negated: bool,
    },
    /// The members of these sets of resources.
    Sets(Vec<ResourceSet>),
}

/// Preference of a resource for nodes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Location {
    /// Origin of the constraint.
    pub id: LocationId,
    /// Resources to which the constraint applies.
    pub subject: LocationSubject,
    /// Role of the instances to which the constraint applies; `None` for all.
    pub role: Option<Role>,
    /// Nodes on which the cluster probes for the resources.
    pub discovery: Discovery,
    /// Nodes that the resources prefer or avoid.
    pub preference: LocationPreference,
}

impl Location {
    /// Returns a constraint that gives a resource a score on one node, in one role or in all.
    #[must_use]
    pub fn on_node(reason: Addition, subject: String, role: Option<Role>, node: &NodeId, score: Score) -> Location {
        Location {
            id: LocationId::Added(reason),
            subject: LocationSubject::Resource(subject),
            role,
            discovery: Discovery::Always,
            preference: LocationPreference::Node(LocationScore { node: node.to_string(), score }),
        }
    }

    /// Returns a constraint that bans a resource from the nodes that match `rule`, and disables its probes there.
    ///
    /// # Panics
    /// If `rule` is not the text of a [`Rule`].
    #[must_use]
    pub fn ban_without_probes(id: LocationId, resource: &str, rule: &str) -> Location {
        let rule = Rule::parse(rule).expect("callers pass a fixed rule");
        let preference = LocationPreference::Rule(LocationRule { rule, score: RuleScore::Score(Score::NEVER) });
        let subject = LocationSubject::Resource(resource.to_owned());
        Location { id, subject, role: None, discovery: Discovery::Never, preference }
    }

    /// Returns the rule that selects nodes; `None` if the constraint names a node.
    #[must_use]
    pub fn rule(&self) -> Option<&Rule> {
        match &self.preference {
            LocationPreference::Rule(it) => Some(&it.rule),
            LocationPreference::Node(_) => None,
        }
    }

    /// Returns the resource and its node score, if the constraint names both and applies to all roles.
    #[must_use]
    pub fn unconditional_score(&self) -> Option<(&str, &LocationScore)> {
        match (&self.subject, &self.preference) {
            (LocationSubject::Resource(name), LocationPreference::Node(on)) if self.role.is_none() => Some((name, on)),
            _ => None,
        }
    }
}

/// Nodes and their scores in a location constraint.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum LocationPreference {
    /// The score of a single node.
    Node(LocationScore),
    /// The score of all nodes that match a rule.
    Rule(LocationRule),
}

/// Score of a node in a location constraint.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LocationScore {
    /// Name of the node.
    pub node: String,
    /// Score; negative to avoid the node.
    pub score: Score,
}

/// Score of all nodes for which a rule holds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LocationRule {
    /// Conditions that a node must meet.
    pub rule: Rule,
    /// Score; negative to avoid the nodes.
    pub score: RuleScore,
}

/// Score in a location rule.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum RuleScore {
    /// A fixed score.
    Score(Score),
    /// The value of this attribute of each node.
    Attribute(String),
}

choice! {
    /// Nodes on which the cluster probes for running instances (peer: `resource-discovery`).
    #[derive(Default)]
    Discovery {
        /// Probe the node.
        #[default]
        Always = "always",
        /// Do not probe the node.
        Never = "never",
        /// Probe only nodes with such a constraint for the resource.
        Exclusive = "exclusive",
    }
}

/// Placement of one resource, or set of resources, relative to another.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Colocation {
    /// Identifier of the constraint.
    pub id: String,
    /// Score; negative to keep the resources apart.
    pub score: Score,
    /// Resource that follows the primary; empty with `sets`.
    pub dependent: String,
    /// Role of the dependent; `None` for any.
    pub dependent_role: Option<Role>,
    /// Resource that is placed first; empty with `sets`.
    pub primary: String,
    /// Role of the primary; `None` for any.
    pub primary_role: Option<Role>,
    /// Node attribute that must be equal for both resources (default: the node's name).
    pub node_attribute: Option<String>,
    /// `true` if preferences of the dependent affect the placement of the primary (default: its `critical` option).
    pub influence: Option<bool>,
    /// Sets of resources, instead of two resources.
    pub sets: Vec<ResourceSet>,
}

/// Order of two actions, or of sets of actions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderConstraint {
    /// Identifier of the constraint.
    pub id: String,
    /// Strictness of the order.
    pub kind: OrderKind,
    /// `true` if the reverse actions run in reverse order. Serialized actions have no reverse.
    pub symmetrical: bool,
    /// `true` if all instances of `first` are required, `false` if one is enough.
    pub require_all: bool,
    /// Resource that acts first; empty with `sets`.
    pub first: String,
    /// Action of `first`, and default action of the sets.
    pub first_action: OrderAction,
    /// Resource that acts second; empty with `sets`.
    pub then: String,
    /// Action of the resource `then`.
    pub then_action: OrderAction,
    /// Sets of resources, instead of two resources.
    pub sets: Vec<ResourceSet>,
}

/// The default starts resources in order, and stops them in reverse.
impl Default for OrderConstraint {
    fn default() -> OrderConstraint {
        OrderConstraint {
            id: String::new(),
            kind: OrderKind::Mandatory,
            symmetrical: true,
            require_all: true,
            first: String::new(),
            first_action: OrderAction::Start,
            then: String::new(),
            then_action: OrderAction::Start,
            sets: Vec::new(),
        }
    }
}

choice! {
    /// Strictness of an ordering constraint.
    #[derive(Default)]
    OrderKind {
        /// The second action requires the first.
        #[default]
        Mandatory = "mandatory",
        /// The order applies only if both actions are needed.
        Optional = "optional",
        /// The actions never run at the same time.
        Serialize = "serialize",
    }
}

choice! {
    /// Action of a resource in an ordering constraint.
    OrderAction {
        /// Start the resource.
        Start = "start",
        /// Promote the resource.
        Promote = "promote",
        /// Demote the resource.
        Demote = "demote",
        /// Stop the resource.
        Stop = "stop",
    }
}

impl OrderAction {
    /// Returns the action that undoes this one.
    #[must_use]
    pub fn reverse(self) -> OrderAction {
        match self {
            OrderAction::Start => OrderAction::Stop,
            OrderAction::Stop => OrderAction::Start,
            OrderAction::Promote => OrderAction::Demote,
            OrderAction::Demote => OrderAction::Promote,
        }
    }

    /// Returns `true` for start and promote.
    #[must_use]
    pub fn brings_up(self) -> bool {
        matches!(self, OrderAction::Start | OrderAction::Promote)
    }

    /// Returns `true` for promote and demote, which only promotable resources support.
    #[must_use]
    pub fn needs_promotable(self) -> bool {
        matches!(self, OrderAction::Promote | OrderAction::Demote)
    }
}

/// Resources that may run only while the site holds a ticket.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TicketConstraint {
    /// Identifier of the constraint.
    pub id: String,
    /// Name of the ticket.
    pub ticket: String,
    /// Policy when the ticket is lost; `None` for the default of the role.
    pub loss_policy: Option<LossPolicy>,
    /// Resource that requires the ticket; empty with `sets`.
    pub resource: String,
    /// Role that requires the ticket; `None` for all.
    pub role: Option<Role>,
    /// Sets of resources, instead of one resource.
    pub sets: Vec<ResourceSet>,
}

choice! {
    /// Policy for running resources when their ticket is lost.
    LossPolicy {
        /// Stop the resources that depend on the ticket.
        Stop = "stop",
        /// Demote the resources that depend on the ticket.
        Demote = "demote",
        /// Fence the nodes of the resources.
        Fence = "fence",
        /// Leave the resources running, but unmanaged.
        Freeze = "freeze",
    }
}

/// A set of resources in a constraint. The constraint defines the options that are `None`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ResourceSet {
    /// Identifier of the set.
    pub id: String,
    /// Resources, templates or tags, in order.
    pub members: Vec<String>,
    /// `true` if each member depends on the previous one.
    pub sequential: bool,
    /// In ordering constraints: `true` if all members are required, `false` if one is enough.
    pub require_all: bool,
    /// Role of the members to which the constraint applies.
    pub role: Option<Role>,
    /// In ordering constraints: action of the members.
    pub action: Option<OrderAction>,
    /// In ordering constraints: strictness of the order between the members.
    pub kind: Option<OrderKind>,
    /// In colocations: score between the members.
    pub score: Option<Score>,
}

/// The default is an empty set whose members depend on each other in order.
impl Default for ResourceSet {
    fn default() -> ResourceSet {
        ResourceSet {
            id: String::new(),
            members: Vec::new(),
            sequential: true,
            require_all: true,
            role: None,
            action: None,
            kind: None,
            score: None,
        }
    }
}
