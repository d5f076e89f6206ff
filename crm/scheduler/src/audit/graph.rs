//! Dependency graph of a schedule.

use super::violation::{AuditRule, Violation};
use crate::schedule::{Schedule, ScheduledAction};
use std::collections::BTreeMap;

/// Maximum number of actions shown for a dependency cycle.
const MAX_SHOWN_ACTIONS: usize = 12;

/// Dependencies between actions, by index in the schedule.
#[derive(Debug)]
pub(super) struct Graph {
    /// For each action, the index in `before` of its first dependency; then the length of `before`.
    begin: Vec<usize>,
    before: Vec<usize>,
    /// Indexes of all actions, each after its dependencies.
    pub(super) sorted: Vec<usize>,
}

impl Graph {
    /// Reads the dependencies of a schedule.
    ///
    /// # Errors
    /// Violations, if ids are not unique, a dependency does not exist or dependencies form a cycle.
    pub(super) fn from_schedule(schedule: &Schedule) -> Result<Graph, Vec<Violation>> {
        let (begin, before) = dependency_indexes(schedule)?;
        let mut graph = Graph { begin, before, sorted: Vec::new() };
        graph.sorted = graph.sort();
        if graph.sorted.len() == schedule.actions.len() {
            return Ok(graph);
        }
        let mut stuck = vec![true; schedule.actions.len()];
        graph.sorted.iter().for_each(|at| stuck[*at] = false);
        let circle = graph.find_cycle(&stuck);
        let words: Vec<String> =
            circle.iter().take(MAX_SHOWN_ACTIONS).map(|at| describe_action(&schedule.actions[*at])).collect();
        let more = if circle.len() > MAX_SHOWN_ACTIONS {
            format!(" -> {} more", circle.len() - MAX_SHOWN_ACTIONS)
        } else {
            String::new()
        };
        Err(vec![shape_violation(
            None,
            format!("actions wait for each other: {}{more} -> the first again", words.join(" -> ")),
        )])
    }

    /// Returns one cycle among the `stuck` actions. Each action waits for the previous one.
    fn find_cycle(&self, stuck: &[bool]) -> Vec<usize> {
        let mut seen: Vec<Option<usize>> = vec![None; stuck.len()];
        let mut path: Vec<usize> = Vec::new();
        let mut next = stuck.iter().position(|stuck| *stuck);
        while let Some(at) = next {
            if let Some(begin) = seen[at] {
                path.drain(..begin);
                break;
            }
            seen[at] = Some(path.len());
            path.push(at);
            next = self.dependencies(at).iter().copied().find(|first| stuck[*first]);
        }
        path.reverse();
        path
    }

    /// Returns the direct dependencies of the action at `at`.
    pub(super) fn dependencies(&self, at: usize) -> &[usize] {
        &self.before[self.begin[at]..self.begin[at + 1]]
    }

    /// Returns the number of actions.
    pub(super) fn len(&self) -> usize {
        self.begin.len() - 1
    }

    fn sort(&self) -> Vec<usize> {
        let count = self.len();
        let mut waiting: Vec<usize> = (0..count).map(|at| self.dependencies(at).len()).collect();
        let mut behind = vec![0; count + 1];
        self.before.iter().for_each(|first| behind[first + 1] += 1);
        for at in 0..count {
            behind[at + 1] += behind[at];
        }
        let (mut fill, mut followers) = (behind.clone(), vec![0; self.before.len()]);
        for at in 0..count {
            for &first in self.dependencies(at) {
                followers[fill[first]] = at;
                fill[first] += 1;
            }
        }
        let mut sorted: Vec<usize> = (0..count).filter(|at| waiting[*at] == 0).collect();
        let mut next = 0;
        while let Some(&at) = sorted.get(next) {
            next += 1;
            for &then in &followers[behind[at]..behind[at + 1]] {
                waiting[then] -= 1;
                if waiting[then] == 0 {
                    sorted.push(then);
                }
            }
        }
        sorted
    }
}

/// Describes an action for messages.
fn describe_action(action: &ScheduledAction) -> String {
    let resource = action.resource.as_deref().map(|it| format!(" {it}")).unwrap_or_default();
    let node = action.node.as_deref().map(|it| format!(" on {it}")).unwrap_or_default();
    format!("{}{resource}{node} ({})", action.operation, action.id)
}

fn shape_violation(action: Option<u32>, message: String) -> Violation {
    Violation { rule: AuditRule::Shape, action, resource: None, node: None, message }
}

/// Converts dependencies from ids to indexes, which are equal in most schedules.
fn dependency_indexes(schedule: &Schedule) -> Result<(Vec<usize>, Vec<usize>), Vec<Violation>> {
    let actions = &schedule.actions;
    let in_place = |id: u32, at: usize| usize::try_from(id) == Ok(at);
    let mut places: BTreeMap<u32, usize> = BTreeMap::new();
    let mut found = Vec::new();
    if actions.iter().enumerate().any(|(at, action)| !in_place(action.id, at)) {
        for (at, action) in actions.iter().enumerate() {
            if places.insert(action.id, at).is_some() {
                found.push(shape_violation(Some(action.id), format!("two actions have the id {}", action.id)));
            }
        }
    }
    let place = |id: u32| match places.is_empty() {
        true => usize::try_from(id).ok().filter(|at| *at < actions.len()),
        false => places.get(&id).copied(),
    };
    let (mut begin, mut before) = (Vec::with_capacity(actions.len() + 1), Vec::new());
    for action in actions {
        begin.push(before.len());
        for &id in &action.after {
            match place(id) {
                Some(first) => before.push(first),
                None => found.push(shape_violation(
                    Some(action.id),
                    format!("action {} waits for action {id}, which does not exist", action.id),
                )),
            }
        }
    }
    begin.push(before.len());
    if found.is_empty() { Ok((begin, before)) } else { Err(found) }
}

/// Finds out which actions finish before others begin. Queries about the same later action share one search.
#[derive(Debug)]
pub(super) struct PrecedenceSearch<'g> {
    graph: &'g Graph,
    /// Number of the last search that reached each action.
    seen: Vec<u32>,
    question: u32,
    of: Option<usize>,
    /// Actions that were reached, but whose dependencies were not searched yet.
    open: Vec<usize>,
}

impl<'g> PrecedenceSearch<'g> {
    pub(super) fn new(graph: &'g Graph) -> PrecedenceSearch<'g> {
        PrecedenceSearch { graph, seen: vec![0; graph.len()], question: 0, of: None, open: Vec::new() }
    }

    /// Returns `true` if `first` finishes before `then` begins.
    pub(super) fn precedes(&mut self, first: usize, then: usize) -> bool {
        if self.of != Some(then) {
            self.question += 1;
            self.of = Some(then);
            self.open.clear();
            self.mark_dependencies(then);
        }
        if self.seen[first] == self.question {
            return true;
        }
        while let Some(at) = self.open.pop() {
            self.mark_dependencies(at);
        }
        self.seen[first] == self.question
    }

    /// Marks the direct dependencies of an action as reached.
    fn mark_dependencies(&mut self, at: usize) {
        for &first in self.graph.dependencies(at) {
            if self.seen[first] != self.question {
                self.seen[first] = self.question;
                self.open.push(first);
            }
        }
    }
}
