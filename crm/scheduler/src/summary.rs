//! Summary of a transition: the nodes that are fenced or unfenced, and the primitives that change.

use crate::assign::Assignment;
use crate::cause::Causes;
use crate::facts::Facts;
use crate::graph::{Action, ActionKey, Graph, Task};
use crate::index::{NodeIx, ResourceIx};
use crate::role::Role;
use crate::schedule::{Change, ChangeKind};

/// Returns the changes: fencing first, then resources in the order of the facts.
#[must_use]
pub(crate) fn summarize(
    facts: &Facts<'_>,
    assignment: &Assignment,
    graph: &Graph,
    causes: &Causes<'_, '_>,
) -> Vec<Change> {
    let mut changes: Vec<Change> =
        graph.actions.iter().filter_map(|action| fencing_change(facts, action, causes)).collect();
    for at in facts.all_resources().filter(|at| facts[*at].is_primitive()) {
        PrimitiveChange::new(facts, assignment, graph, causes, at).add_changes(&mut changes);
    }
    changes
}

fn fencing_change(facts: &Facts<'_>, action: &Action, causes: &Causes<'_, '_>) -> Option<Change> {
    if !action.needed || !action.possible || action.hidden {
        return None;
    }
    let kind = match action.key.task {
        Task::Fence => ChangeKind::Fence(action.fencing),
        Task::Unfence => ChangeKind::Unfence,
        _ => return None,
    };
    Some(Change {
        kind,
        resource: None,
        node: Some(facts[action.key.node?].name.clone()),
        from: None,
        to: None,
        blocked: false,
        because: causes.first_reason(&[Some(action)]),
    })
}

/// Primitive with its current and target state.
struct PrimitiveChange<'s, 'a> {
    facts: &'s Facts<'a>,
    graph: &'s Graph,
    causes: &'s Causes<'s, 'a>,
    at: ResourceIx,
    from: Option<NodeIx>,
    to: Option<NodeIx>,
    role: Role,
    next: Role,
    start: Option<&'s Action>,
    stop: Option<&'s Action>,
    demote: Option<&'s Action>,
    promote: Option<&'s Action>,
}

impl<'s, 'a> PrimitiveChange<'s, 'a> {
    fn new(
        facts: &'s Facts<'a>,
        assignment: &'s Assignment,
        graph: &'s Graph,
        causes: &'s Causes<'s, 'a>,
        at: ResourceIx,
    ) -> PrimitiveChange<'s, 'a> {
        let resource = &facts[at];
        let to = assignment.node(at);
        // A migration in progress is reported from its source node.
        let from = resource.partial_migration.map(|(from, _)| from).or_else(|| resource.on.first().copied());
        let on = |node: Option<NodeIx>, task| {
            node.and_then(|node| graph.find(ActionKey::on_node(at, task, node))).map(|action| &graph[action])
        };
        PrimitiveChange {
            facts,
            graph,
            causes,
            at,
            from,
            to,
            role: summary_role(resource.role),
            next: summary_role(if to.is_some() { assignment.role(at) } else { Role::Stopped }),
            start: on(to, Task::Start),
            stop: on(from, Task::Stop),
            demote: on(from, Task::Demote),
            promote: on(to, Task::Promote),
        }
    }

    fn add_changes(&self, changes: &mut Vec<Change>) {
        let resource = &self.facts[self.at];
        let untouched = !resource.managed || resource.blocked.is_some();
        if untouched || (self.from.is_none() && self.to.is_none()) {
            return;
        }
        if self.role == self.next {
            changes.extend(self.change_in_same_role().or_else(|| self.unfenced_copy()));
        } else {
            self.add_role_change(changes);
        }
    }

    /// Returns the change of a primitive that keeps its role, on the same or another node.
    fn change_in_same_role(&self) -> Option<Change> {
        let failed = self.has_failed();
        let migrates =
            [Task::MigrateTo, Task::MigrateFrom].into_iter().flat_map(|task| self.graph.tasks(self.at, task));
        if migrates.map(|at| &self.graph[at]).any(is_needed) {
            return Some(self.change(ChangeKind::Migrate, self.start, &[self.start, self.stop]));
        }
        if let Some(reload) = self.reload() {
            return Some(self.change(ChangeKind::Reload, Some(reload), &[Some(reload)]));
        }
        let Some(start) = self.start.filter(|start| is_needed(start)) else {
            let again = self.demote.is_some_and(is_needed) && self.promote.is_some_and(is_needed);
            return again.then(|| self.change(ChangeKind::RePromote, self.promote, &[self.demote, self.promote]));
        };
        if self.cannot_start() {
            let stop = self.change(ChangeKind::Stop, self.stop, &[Some(start), self.stop]);
            return Some(Change { to: None, ..stop });
        }
        let moves = self.from != self.to;
        let (kind, carried) = match (failed, moves) {
            (true, _) => (ChangeKind::Recover, self.stop),
            (false, true) => (ChangeKind::Move, self.stop),
            (false, false) => (ChangeKind::Restart, self.start),
        };
        Some(self.change(kind, carried, &[self.stop, self.start]))
    }

    /// Returns the blocked stop of a second copy on a node that cannot be fenced.
    fn unfenced_copy(&self) -> Option<Change> {
        let mut stops = self.graph.tasks(self.at, Task::Stop).map(|at| &self.graph[at]).filter(|it| !it.possible);
        let stop = stops.find(|it| it.key.node != self.to && it.key.node.is_some_and(|node| self.facts[node].unclean));
        let from = Some(self.facts[stop?.key.node?].name.clone());
        Some(Change { from, to: None, ..self.change(ChangeKind::Stop, stop, &[stop]) })
    }

    /// Adds the changes of a primitive whose role changes.
    fn add_role_change(&self, changes: &mut Vec<Change>) {
        let stops = self.stop.is_some_and(is_needed);
        if self.stop.is_some() && (self.next == Role::Stopped || self.cannot_start()) {
            for &node in &self.facts[self.at].on {
                if let Some(stop) = self.graph.find(ActionKey::on_node(self.at, Task::Stop, node)) {
                    let stop = Some(&self.graph[stop]);
                    let reasons = if self.next == Role::Stopped { [stop, None] } else { [self.start, stop] };
                    let change = self.change(ChangeKind::Stop, stop, &reasons);
                    changes.push(Change { from: Some(self.facts[node].name.clone()), to: None, ..change });
                }
            }
        } else if stops && self.has_failed() {
            changes.push(self.change(ChangeKind::Recover, self.stop, &[self.stop, self.start]));
        } else if self.from.is_some() && self.to.is_some() && self.from != self.to {
            changes.push(self.change(ChangeKind::Move, self.stop, &[self.stop, self.start]));
        } else if let Some(reload) = self.reload() {
            changes.push(self.change(ChangeKind::Reload, Some(reload), &[Some(reload)]));
        } else if stops {
            changes.push(self.change(ChangeKind::Restart, self.start, &[self.stop, self.start]));
        } else if self.start.is_some_and(|start| self.lacks_interleaved_instance(start)) {
            // The instance is treated as if it had no node.
        } else if self.role == Role::Promoted {
            changes.push(self.change(ChangeKind::Demote, self.demote, &[self.demote]));
        } else if self.next == Role::Promoted {
            let action = self.promote.filter(|promote| is_needed(promote)).or(self.start);
            changes.push(self.change(ChangeKind::Promote, action, &[self.promote, self.start]));
        } else if self.next.is_running() {
            // An instance that a migration left there may be running.
            let kind = if self.from.is_some() { ChangeKind::Restart } else { ChangeKind::Start };
            changes.push(self.change(kind, self.start, &[self.start]));
        }
    }

    /// Returns `true` if the start is impossible.
    fn cannot_start(&self) -> bool {
        self.start.is_some_and(|start| !start.possible)
    }

    /// Returns `true` if a start is impossible because the interleaved clone has no instance on the node, or only one
    /// that cannot start for the same reason.
    fn lacks_interleaved_instance(&self, start: &Action) -> bool {
        let mut action = start;
        // The chain of blocking actions has no cycle. The bound only makes this obvious.
        for _ in 0..self.graph.actions.len() {
            let Some(by) = action.blocked_by else { return action.hidden && !action.possible };
            action = &self.graph[by];
            let instance =
                |resource: ResourceIx| self.facts[resource].is_primitive() && self.facts.clone_of(resource).is_some();
            if !action.hidden && !action.key.resource.is_some_and(instance) {
                return false;
            }
        }
        false
    }

    /// Returns `true` if the resource failed.
    fn has_failed(&self) -> bool {
        self.facts[self.at].failed
    }

    fn reload(&self) -> Option<&'s Action> {
        self.graph
            .tasks(self.at, Task::Reload)
            .map(|at| &self.graph[at])
            .find(|action| is_needed(action) && !self.stop.is_some_and(is_needed))
    }

    fn change(&self, kind: ChangeKind, carried: Option<&Action>, reasons: &[Option<&Action>]) -> Change {
        let name = |node: Option<NodeIx>| node.map(|node| self.facts[node].name.clone());
        Change {
            kind,
            resource: Some(self.facts[self.at].id.clone()),
            node: None,
            from: name(self.from),
            to: name(self.to),
            blocked: carried.is_some_and(|action| !action.possible),
            because: self.causes.first_reason(reasons),
        }
    }
}

fn is_needed(action: &Action) -> bool {
    action.needed
}

/// Returns the role as the summary shows it: `Unpromoted` counts as `Started`, and `Unknown` as `Stopped`.
fn summary_role(role: Role) -> Role {
    match role {
        Role::Unknown => Role::Stopped,
        Role::Unpromoted => Role::Started,
        other => other,
    }
}
