//! Nodes chosen so far, and the remaining capacity of all nodes.

mod ranking;

use super::Outlook;
use super::utilization::Capacities;
use crate::facts::Facts;
use crate::index::{NodeIx, ResourceIx};
use crate::role::Role;

/// Nodes chosen so far, and the expected state and remaining capacity of all nodes.
pub(super) struct Placements<'d> {
    facts: &'d Facts<'d>,
    /// By resource: set if the assignment is decided, with or without a node.
    assigned: Vec<bool>,
    /// By primitive: its node, and the score of the node at the time of the choice.
    node: Vec<Option<(NodeIx, i32)>>,
    /// By resource: members, instances or parts, in the order of their assignment.
    children: Vec<Vec<ResourceIx>>,
    /// By clone: number of instances on each node, counted during the assignment.
    instances: Vec<Vec<u32>>,
    /// By node: expected state, and whether the node can run resources in this state.
    outlook: Vec<Outlook>,
    usable: Vec<bool>,
    /// By node: number of primitives assigned to it, and of the sticky ones that run there and are not assigned yet.
    load: Vec<u32>,
    /// By node: rank in the order of names.
    name_order: Vec<u32>,
    capacities: Capacities,
}

/// Returns the node on which a primitive counts until it is assigned.
fn expected_node(facts: &Facts<'_>, resource: ResourceIx) -> Option<NodeIx> {
    let it = &facts[resource];
    let stays = !it.removed && (it.meta.target_role != Some(Role::Stopped) || !it.managed);
    it.on.first().copied().filter(|_| it.is_primitive() && stays && facts.is_sticky(resource))
}

impl<'d> Placements<'d> {
    /// Creates placements without any assignment, with the current state of all nodes.
    pub(super) fn new(facts: &'d Facts<'d>) -> Placements<'d> {
        let (resources, nodes) = (facts.resources.len(), facts.nodes.len());
        let mut by_name: Vec<NodeIx> = facts.all_nodes().collect();
        by_name.sort_by(|&one, &other| facts[one].name.cmp(&facts[other].name));
        let mut name_order = vec![0; nodes];
        by_name.iter().zip(0..).for_each(|(node, place)| name_order[node.at()] = place);
        let mut placements = Placements {
            facts,
            assigned: vec![false; resources],
            node: vec![None; resources],
            children: facts.resources.iter().map(|resource| resource.children.clone()).collect(),
            instances: vec![Vec::new(); resources],
            outlook: vec![Outlook::default(); nodes],
            usable: vec![false; nodes],
            load: facts.nodes.iter().map(|node| node.other_resources).collect(),
            name_order,
            capacities: Capacities::new(facts),
        };
        for node in facts.all_nodes() {
            let &crate::facts::node::Node { online, shutdown, unclean, .. } = &facts[node];
            placements.set_outlook(node, Outlook { online, shutdown, unclean });
        }
        facts.all_resources().filter_map(|it| expected_node(facts, it)).for_each(|it| placements.load[it.at()] += 1);
        placements
    }

    /// Returns the expected state of a node.
    pub(super) fn outlook(&self, node: NodeIx) -> Outlook {
        self.outlook[node.at()]
    }

    /// Sets the expected state of a node, which determines whether it can run resources.
    pub(crate) fn set_outlook(&mut self, node: NodeIx, outlook: Outlook) {
        self.outlook[node.at()] = outlook;
        self.usable[node.at()] = outlook.trouble(&self.facts[node]).is_none();
    }

    /// Returns `true` if a node can run resources, regardless of scores.
    pub(super) fn is_usable(&self, node: NodeIx) -> bool {
        self.usable[node.at()]
    }

    /// Returns [`Placements::is_usable`] of every node.
    pub(crate) fn usable_nodes(&self) -> &[bool] {
        &self.usable
    }

    /// Returns `true` if at least one usable node is not forbidden in a row of scores.
    pub(crate) fn has_usable_node(&self, row: &[i32]) -> bool {
        row.iter().zip(&self.usable).any(|(&score, &usable)| score >= 0 && usable)
    }

    /// Returns `true` if the assignment of a resource is decided, with or without a node.
    pub(crate) fn is_assigned(&self, resource: ResourceIx) -> bool {
        self.assigned[resource.at()]
    }

    /// Returns the node of a resource: its own, or that of the first child that has one.
    pub(super) fn node(&self, resource: ResourceIx) -> Option<NodeIx> {
        self.node_and_score(resource).map(|(node, _)| node)
    }

    /// Like [`Placements::node`], with the score of the node at the time of the choice.
    pub(crate) fn node_and_score(&self, resource: ResourceIx) -> Option<(NodeIx, i32)> {
        if self.facts[resource].is_primitive() {
            return self.node[resource.at()];
        }
        self.children[resource.at()].iter().find_map(|&child| self.node_and_score(child))
    }

    /// Assigns a primitive to a node with this score, or to none.
    pub(super) fn assign(&mut self, primitive: ResourceIx, choice: Option<(NodeIx, i32)>) {
        self.unassign(primitive);
        self.assigned[primitive.at()] = true;
        self.node[primitive.at()] = choice;
        expected_node(self.facts, primitive).into_iter().for_each(|node| self.load[node.at()] -= 1);
        if let Some((node, _)) = choice {
            self.load[node.at()] += 1;
            self.capacities.subtract(self.facts, node, primitive);
        }
    }

    /// Marks a group or clone as assigned, after all its parts.
    pub(crate) fn mark_assigned(&mut self, resource: ResourceIx) {
        self.assigned[resource.at()] = true;
    }

    /// Reverts the assignment of a resource and all its parts.
    pub(crate) fn unassign(&mut self, resource: ResourceIx) {
        self.facts.each_part(resource, &mut |part| {
            if std::mem::take(&mut self.assigned[part.at()]) {
                expected_node(self.facts, part).into_iter().for_each(|node| self.load[node.at()] += 1);
            }
            if let Some((node, _)) = self.node[part.at()].take() {
                self.load[node.at()] -= 1;
                self.capacities.add_back(self.facts, node, part);
            }
        });
    }

    /// Returns the members, instances or parts of a resource in the order of their assignment.
    pub(super) fn children(&self, resource: ResourceIx) -> &[ResourceIx] {
        &self.children[resource.at()]
    }

    /// Sets the order of a clone's instances.
    pub(crate) fn set_order(&mut self, clone: ResourceIx, instances: Vec<ResourceIx>) {
        self.children[clone.at()] = instances;
    }

    /// Returns the number of instances of a clone on each node. The caller updates it.
    pub(crate) fn instance_counts(&mut self, collective: ResourceIx) -> &mut Vec<u32> {
        &mut self.instances[collective.at()]
    }

    /// Returns the number of instances of a clone on a node.
    pub(crate) fn instances_on(&self, collective: ResourceIx, node: NodeIx) -> u32 {
        self.instances[collective.at()][node.at()]
    }

    /// Returns the remaining capacities of all nodes.
    pub(crate) fn capacities(&self) -> &Capacities {
        &self.capacities
    }

    /// Returns the node of each primitive and the expected state of each node.
    pub(crate) fn into_parts(self) -> (Vec<Option<NodeIx>>, Vec<Outlook>) {
        (self.node.into_iter().map(|choice| choice.map(|(node, _)| node)).collect(), self.outlook)
    }
}
