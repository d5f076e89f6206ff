//! Plans that lead directly to the placement of a later situation.

use super::SteadyPlan;
use crate::assign::Assignment;
use crate::constraint::Constraints;
use crate::facts::Facts;
use crate::index::{NodeIx, ResourceIx};
use crate::reason::Reason;
use crate::role::Role;
use crate::schedule::ChangeKind;
use crate::word::without_instance_number;
use std::collections::BTreeSet;

/// Final node and role of a primitive.
#[derive(Clone, Copy)]
struct FinalPlace {
    node: Option<NodeIx>,
    role: Role,
    /// `true` if the primitive is managed and not blocked in the final situation.
    free: bool,
    failed: bool,
}

const NOWHERE: FinalPlace = FinalPlace { node: None, role: Role::Stopped, free: true, failed: false };

/// Returns the plan that leads from the current state to the state in `end`, which can be the same. `because` is the
/// reason for resources that go to another node than originally decided.
pub(super) fn plan_directly<'a>(
    facts: &Facts<'a>,
    constraints: &Constraints,
    assignment: &Assignment,
    end: &Facts<'_>,
    because: &Reason,
) -> SteadyPlan<'a> {
    let mut wanted = Wanted { facts: facts.clone(), assignment: assignment.clone(), because };
    for &top in &facts.tops {
        let alike = facts[top].is_clone() && facts[top].children.first().is_some_and(|&it| !facts[it].unique);
        if alike {
            wanted.place_instances(top, end);
        } else {
            wanted.place_primitives(top, &final_places(end, top));
        }
    }
    for node in facts.all_nodes().filter(|&node| end[node].is_usable()) {
        wanted.facts.nodes[node.at()].standby_for.clear();
    }
    let schedule = crate::plan_assignment(&wanted.facts, constraints, &wanted.assignment);
    SteadyPlan { facts: wanted.facts, assignment: wanted.assignment, schedule }
}

/// Plans again, without the restarts that are blocked, or that the longer way avoids: it stops only the resources in
/// `taken_down`. `None` if there are none.
pub(super) fn without_restarts<'a>(
    plan: SteadyPlan<'a>,
    constraints: &Constraints,
    taken_down: &BTreeSet<String>,
) -> Option<SteadyPlan<'a>> {
    let SteadyPlan { facts, mut assignment, schedule } = plan;
    let dropped = schedule.summary.iter().filter_map(|it| {
        let name = it.resource.as_deref()?;
        (it.blocked || it.kind == ChangeKind::Restart && !taken_down.contains(without_instance_number(name)))
            .then_some(name)
    });
    let dropped: BTreeSet<&str> = dropped.collect();
    let stays = |at: &ResourceIx| assignment.node(*at).is_some_and(|node| facts[*at].on.contains(&node));
    assignment.kept_running =
        facts.all_resources().filter(|&at| dropped.contains(facts[at].id.as_str())).filter(stays).collect();
    if assignment.kept_running.is_empty() {
        return None;
    }
    let schedule = crate::plan_assignment(&facts, constraints, &assignment);
    Some(SteadyPlan { facts, assignment, schedule })
}

/// Returns the final nodes and roles of a resource's primitives.
fn final_places(end: &Facts<'_>, resource: ResourceIx) -> Vec<FinalPlace> {
    let place = |&at: &ResourceIx| {
        let it = &end[at];
        FinalPlace {
            node: it.on.first().copied(),
            role: it.role,
            free: it.managed && it.blocked.is_none(),
            failed: it.failed,
        }
    };
    end.primitives(resource).iter().map(place).collect()
}

/// Input for the plan: the assignment, and the facts without obstacles that will disappear.
struct Wanted<'w, 'a> {
    facts: Facts<'a>,
    assignment: Assignment,
    because: &'w Reason,
}

impl Wanted<'_, '_> {
    /// Assigns anonymous clone instances to the nodes where instances run in the end. Instances that already run on
    /// such a node come first, then those assigned to it, then other running ones, then the rest.
    fn place_instances(&mut self, clone: ResourceIx, end: &Facts<'_>) {
        let mut ends: Vec<(NodeIx, Vec<FinalPlace>)> = end[clone]
            .children
            .iter()
            .map(|&instance| final_places(end, instance))
            .filter_map(|places| Some((places.iter().find_map(|it| it.node)?, places)))
            .collect();
        let mut waiting = self.facts[clone].children.clone();
        let goes: [fn(&Self, ResourceIx, NodeIx) -> bool; 4] = [
            |wanted, at, node| wanted.facts[at].on.contains(&node),
            |wanted, at, node| wanted.assignment.node(at) == Some(node),
            |wanted, at, _| !wanted.facts[at].on.is_empty(),
            |_, _, _| true,
        ];
        for goes in goes {
            ends.retain(|(node, places)| {
                let fits = |&it: &ResourceIx| self.facts.primitives(it).iter().any(|&at| goes(self, at, *node));
                let Some(found) = waiting.iter().position(fits) else { return true };
                self.place_primitives(waiting.remove(found), places);
                false
            });
        }
        for instance in waiting {
            let nowhere = vec![NOWHERE; self.facts.primitives(instance).len()];
            self.place_primitives(instance, &nowhere);
        }
    }

    /// Sets the final nodes and roles of a resource's primitives.
    fn place_primitives(&mut self, resource: ResourceIx, places: &[FinalPlace]) {
        for (at, place) in self.facts.primitives(resource).into_iter().zip(places) {
            let (it, assignment) = (&mut self.facts.resources[at.at()], &mut self.assignment);
            // The failure of a monitor that is cancelled no longer blocks the primitive.
            let recovers = !place.failed && place.node.is_some_and(|node| it.on == [node] && it.failed_on == [node]);
            if recovers && it.blocked.take_if(|why| why.failed_on().is_some()).is_some() {
                it.failed_on.clear();
                (it.failed, it.managed, assignment.managed[at.at()]) = (false, place.free, place.free);
            }
            if !place.free {
                // The primitive stays as it is, or ends with its node. A failure may end with its monitor.
                it.failed &= place.failed;
                if place.node.is_none() {
                    it.on.clear();
                    it.role = Role::Stopped;
                }
                continue;
            }
            if assignment.node(at) != place.node {
                assignment.because[at.at()].insert(0, self.because.clone());
                // Unmanaged and blocked resources on a fenced node end with that node.
                if place.node.is_none_or(|node| !it.on.contains(&node)) {
                    it.blocked = None;
                    assignment.managed[at.at()] = true;
                    assignment.frozen[at.at()] = None;
                }
            }
            let promotable = it.is_promotable() || assignment.role(at) > Role::Started;
            assignment.node[at.at()] = place.node;
            assignment.role[at.at()] =
                if place.role == Role::Started && promotable { Role::Unpromoted } else { place.role };
        }
    }
}
