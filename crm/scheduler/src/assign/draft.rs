//! State of the assignment while nodes are chosen.

use super::Assignment;
use super::ledger::Ledger;
use super::placements::Placements;
use super::progress::Progress;
use super::score::{NEVER, to_score};
use super::score_table::ScoreTable;
use crate::constraint::Constraints;
use crate::facts::Facts;
use crate::index::{NodeIx, ResourceIx};
use crate::reason::Reason;
use crate::role::Role;
use config::Score;

/// Assignment under construction. Vectors are indexed by [`ResourceIx`] unless stated otherwise.
pub(super) struct Draft<'d> {
    pub facts: &'d Facts<'d>,
    pub constraints: &'d Constraints,
    pub scores: ScoreTable,
    pub placed: Placements<'d>,
    pub progress: Progress,
    /// Current role of each primitive.
    pub role: Vec<Role>,
    /// Target role; `Unknown` means that the resource runs if it gets a node.
    pub next_role: Vec<Role>,
    /// Configured priority; for instances of a promotable clone, later their promotion priority.
    pub priority: Vec<i32>,
    /// Promotion score of an instance, plus the scores of its node for the clone and its dependents.
    pub promotion_score: Vec<i32>,
    /// Indexes of the location constraints for the promoted role.
    pub promoted_locations: Vec<usize>,
    /// `true` if the cluster may act on the resource.
    pub managed: Vec<bool>,
    /// Nodes that unmanaged resources keep, with the score that each node would have if the resource were managed.
    pub kept: Vec<(ResourceIx, NodeIx, i32)>,
    /// Instances that a colocation allows on their nodes only in the promoted role.
    pub promoted_only: Vec<ResourceIx>,
    /// Resources that got no node in an earlier assignment, and claim one.
    pub claimants: Vec<ResourceIx>,
    /// Reason why a resource is frozen after the loss of a ticket.
    pub frozen: Vec<Option<Reason>>,
    /// Nodes that must be fenced because a ticket was lost, with the reason.
    pub fence: Vec<(NodeIx, Reason)>,
    /// Scores at each choice of a node; see [`Assignment::choices`].
    pub choices: Vec<(ResourceIx, Vec<i32>)>,
    /// Promotion scores at each choice of the promoted instances.
    pub promotion_choices: Vec<(ResourceIx, NodeIx, i32)>,
    /// Reasons for the node of each resource, or for the lack of one.
    pub reasons: Vec<Vec<Reason>>,
    /// Score changes of the watched resources; `None` if none is watched.
    pub ledger: Option<Box<Ledger>>,
}

impl<'d> Draft<'d> {
    /// Creates a draft with empty node lists and no decisions.
    pub(super) fn new(facts: &'d Facts<'d>, constraints: &'d Constraints) -> Draft<'d> {
        let count = facts.resources.len();
        let promoted = |at: &usize| constraints.locations[*at].role == Some(Role::Promoted);
        let next_role = |next: &(Role, Box<Reason>)| next.0;
        Draft {
            facts,
            constraints,
            scores: ScoreTable::new(count, facts.nodes.len()),
            placed: Placements::new(facts),
            progress: Progress::new(count),
            role: facts.resources.iter().map(|it| it.role).collect(),
            next_role: facts
                .resources
                .iter()
                .map(|it| it.next_role.as_ref().map_or(Role::Unknown, next_role))
                .collect(),
            priority: facts.resources.iter().map(|it| Score::new(it.meta.priority).value()).collect(),
            promotion_score: vec![0; count],
            promoted_locations: (0..constraints.locations.len()).filter(promoted).collect(),
            managed: facts.resources.iter().map(|it| it.managed).collect(),
            kept: Vec::new(),
            promoted_only: Vec::new(),
            claimants: Vec::new(),
            frozen: vec![None; count],
            fence: Vec::new(),
            choices: Vec::new(),
            promotion_choices: Vec::new(),
            reasons: vec![Vec::new(); count],
            ledger: None,
        }
    }

    /// Adds to the score of a node for a resource and all its parts.
    pub(crate) fn add_score(&mut self, resource: ResourceIx, node: NodeIx, score: i32) {
        self.facts.each_part(resource, &mut |part| self.scores.add(part, node, score));
    }

    /// Forbids every node to a resource and all its parts.
    pub(crate) fn forbid_all_nodes(&mut self, resource: ResourceIx) {
        self.facts.each_part(resource, &mut |part| self.scores.row_mut(part).fill(NEVER));
    }

    /// Returns the current role of a resource: the highest one of its parts.
    pub(crate) fn role_now(&self, resource: ResourceIx) -> Role {
        self.highest_role(resource, &self.role)
    }

    /// Returns the target role of a resource: the highest one of its parts.
    pub(crate) fn role_next(&self, resource: ResourceIx) -> Role {
        self.highest_role(resource, &self.next_role)
    }

    fn highest_role(&self, resource: ResourceIx, roles: &[Role]) -> Role {
        let mut highest = Role::Unknown;
        self.facts.each_primitive(resource, &mut |part| highest = highest.max(roles[part.at()]));
        highest
    }

    /// Returns `true` if a resource or one of its parts is blocked or frozen.
    pub(super) fn is_blocked(&self, resource: ResourceIx) -> bool {
        self.facts.any_part(resource, &|part| self.facts[part].blocked.is_some() || self.frozen[part.at()].is_some())
    }

    /// Adds a reason for the node of a resource, or for the lack of one. Duplicates are ignored.
    pub(crate) fn add_reason(&mut self, resource: ResourceIx, reason: Reason) {
        let reasons = &mut self.reasons[resource.at()];
        if !reasons.contains(&reason) {
            reasons.push(reason);
        }
    }

    /// Returns the finished assignment.
    pub(super) fn finish(mut self) -> Assignment {
        if let Some(ledger) = &self.ledger {
            ledger.restore_scores(&mut self.scores);
        }
        let resources = || self.facts.all_resources();
        let role = resources().map(|resource| self.final_role(resource)).collect();
        let promotion = |resource: ResourceIx| {
            let clone = self.facts[resource].parent.filter(|&parent| self.progress.is_promoting(parent));
            clone.map(|_| to_score(self.promotion_score[resource.at()]))
        };
        let promotion = resources().map(promotion).collect();
        let (ledger, promotions) = self.ledger.map(|ledger| ledger.entries()).unwrap_or_default();
        let (node, outlook) = self.placed.into_parts();
        Assignment {
            node,
            role,
            role_now: self.role,
            managed: self.managed,
            promotion,
            scores: self.scores,
            because: self.reasons,
            frozen: self.frozen,
            outlook,
            fence: self.fence,
            promoted_only: self.promoted_only,
            kept_running: Vec::new(),
            choices: self.choices,
            promotion_choices: self.promotion_choices,
            ledger,
            promotions,
        }
    }

    /// Returns the target role of a resource. A primitive with a node is started unless another role was decided.
    fn final_role(&self, resource: ResourceIx) -> Role {
        let next = self.role_next(resource);
        if !self.facts[resource].is_primitive() {
            return next;
        }
        let placed = self.placed.node(resource).is_some();
        match next {
            Role::Promoted if self.facts.is_demoted_without_quorum(resource) => Role::Unpromoted,
            _ if !placed && self.managed[resource.at()] => Role::Stopped,
            Role::Unknown if placed => Role::Started,
            Role::Unknown => Role::Stopped,
            next => next,
        }
    }
}
