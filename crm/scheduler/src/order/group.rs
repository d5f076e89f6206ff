//! Order within groups: members start in order and stop in reverse. A restart also restarts later members.

use super::constraint::EdgeBuilder;
use crate::assign::Assignment;
use crate::facts::Facts;
use crate::graph::{ActionKey, Graph, Task, Terms};
use crate::index::ResourceIx;
use std::collections::BTreeSet;

/// Adds the order between the members of each ordered group.
pub(crate) fn relate_groups(relating: &mut EdgeBuilder<'_, '_>) {
    let (facts, assignment, wholes) = (relating.facts, relating.assignment, relating.wholes);
    for group in facts.all_resources().filter(|&resource| facts[resource].is_group()) {
        if let Some(stop) = wholes.get(group, super::Verb::Stop)
            && let Some(start) = wholes.get(group, super::Verb::Start)
        {
            relating.edges.add(stop.done, start.begin, Terms::ORDERED);
        }
        if !facts[group].meta.ordered {
            continue;
        }
        for pair in facts[group].children.windows(2) {
            restart_after_migration(relating.graph, pair[0], pair[1]);
        }
        let mut relate = |first: (ResourceIx, Task), then: (ResourceIx, Task), terms: Terms| {
            if terms.contains(Terms::THEN_WANTS_POSSIBLE) {
                relating.add_impossible_action(first);
            }
            relating.edges.connect(relating.graph, wholes, first, then, terms);
        };
        let runs = |member: ResourceIx| facts[member].role.is_running() && !facts[member].on.is_empty();
        // A stopped member cannot start where a later one runs that would have to stop first and is unmanaged.
        let waits = |stopped: ResourceIx, later: ResourceIx| {
            let to = assignment.node(stopped).filter(|_| !assignment.managed[later.at()]);
            to.is_some_and(|to| facts[later].on.contains(&to))
        };
        let mut active: Option<ResourceIx> = None;
        // `idle`: stopped members after the last running one. `beyond`: stopped ones before an unmanaged running one.
        let (mut idle, mut beyond): (Vec<ResourceIx>, Vec<ResourceIx>) = (Vec::new(), Vec::new());
        let members = &facts[group].children;
        for (at, &member) in members.iter().enumerate() {
            if let Some(before) = at.checked_sub(1).map(|at| members[at]) {
                let next = members[at..].iter().find(|&&later| runs(later));
                if runs(before) || !next.is_some_and(|&next| waits(before, next)) {
                    relate((before, Task::Start), (member, Task::Start), Terms::mandatory());
                    relate((before, Task::Promote), (member, Task::Promote), Terms::mandatory());
                }
                relate((member, Task::Stop), (before, Task::Stop), Terms::undo());
                relate((member, Task::Demote), (before, Task::Demote), Terms::undo());
                if runs(member)
                    && let Some(last) = active.filter(|&last| last != before)
                {
                    // If stopped members are in between, a member that cannot be stopped does not block earlier ones.
                    let terms = Terms::undo().without(Terms::THEN_WANTS_DONE);
                    relate((member, Task::Stop), (last, Task::Stop), terms);
                    relate((member, Task::Demote), (last, Task::Demote), terms);
                }
            }
            if !runs(member) {
                idle.push(member);
                continue;
            }
            active = Some(member);
            if assignment.managed[member.at()] {
                beyond
                    .drain(..)
                    .for_each(|first| relate((first, Task::Start), (member, Task::Start), Terms::mandatory()));
            }
            for stopped in idle.drain(..) {
                if assignment.managed[member.at()] || waits(stopped, member) {
                    relate((member, Task::Stop), (stopped, Task::Start), Terms::undo());
                } else {
                    beyond.push(stopped);
                }
            }
        }
    }
}

/// Returns the members that cannot restart, because an unmanaged one runs after them, with no stopped one in between.
/// A member that is blocked by a failure does not count as unmanaged.
pub(super) fn pinned_members(facts: &Facts<'_>, assignment: &Assignment) -> BTreeSet<ResourceIx> {
    let groups = facts.resources.iter().filter(|it| it.is_group() && it.meta.ordered);
    let running = groups.flat_map(|group| group.children.split(|&member| facts[member].on.is_empty()));
    let is_managed = |it: &&ResourceIx| assignment.managed[it.at()] || facts[**it].blocked.is_some();
    running.flat_map(|members| members.iter().rev().skip_while(is_managed)).copied().collect()
}

/// Restarts a member that already runs on the node to which the member before it migrates.
fn restart_after_migration(graph: &mut Graph, before: ResourceIx, member: ResourceIx) {
    let arrives = graph.tasks(before, Task::Start).find(|&start| graph[start].migratable);
    let Some((arrives, node)) = arrives.and_then(|start| Some((start, graph[start].key.node?))) else { return };
    if let Some(stop) = graph.find(ActionKey::on_node(member, Task::Stop, node)).filter(|&stop| !graph[stop].needed) {
        graph[stop].needed = graph[stop].possible;
        graph[stop].needed_by = Some(arrives);
    }
}
