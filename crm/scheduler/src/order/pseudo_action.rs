//! Pseudo-actions of groups and clones as a whole, before and after the actions of their parts.

use super::edge::{Edge, Edges};
use crate::facts::Facts;
use crate::graph::{ActionKey, Carrier, Graph, Task, Terms};
use crate::index::{ActionIx, ResourceIx};
use crate::schedule::is_in_transition;
use std::collections::BTreeSet;

/// Action that the parts of a group or clone perform together.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verb {
    /// Start the parts.
    Start,
    /// Stop the parts.
    Stop,
    /// Promote the parts.
    Promote,
    /// Demote the parts.
    Demote,
}

impl Verb {
    /// All verbs.
    pub const ALL: [Verb; 4] = [Verb::Start, Verb::Stop, Verb::Promote, Verb::Demote];

    /// Returns the verb that a task belongs to.
    #[must_use]
    pub(crate) fn from_task(task: Task) -> Option<Verb> {
        match task {
            Task::Start | Task::Started => Some(Verb::Start),
            Task::Stop | Task::Stopped => Some(Verb::Stop),
            Task::Promote | Task::Promoted => Some(Verb::Promote),
            Task::Demote | Task::Demoted => Some(Verb::Demote),
            _ => None,
        }
    }

    /// Returns the task of the parts, and of the pseudo-action before the first of them.
    #[must_use]
    pub(crate) fn begin_task(self) -> Task {
        match self {
            Verb::Start => Task::Start,
            Verb::Stop => Task::Stop,
            Verb::Promote => Task::Promote,
            Verb::Demote => Task::Demote,
        }
    }

    /// Returns the task of the pseudo-action after the last part.
    #[must_use]
    pub(crate) fn done_task(self) -> Task {
        match self {
            Verb::Start => Task::Started,
            Verb::Stop => Task::Stopped,
            Verb::Promote => Task::Promoted,
            Verb::Demote => Task::Demoted,
        }
    }

    /// Returns `true` for start and promote.
    #[must_use]
    pub fn is_up(self) -> bool {
        matches!(self, Verb::Start | Verb::Promote)
    }

    fn index(self) -> usize {
        match self {
            Verb::Start => 0,
            Verb::Stop => 1,
            Verb::Promote => 2,
            Verb::Demote => 3,
        }
    }
}

/// Pseudo-actions of one resource for one verb.
#[derive(Clone, Copy, Debug)]
pub struct Whole {
    /// Pseudo-action before the first part.
    pub begin: ActionIx,
    /// Pseudo-action after the last part.
    pub done: ActionIx,
    /// Hidden action that passes need and impossibility on to every part. Nothing passes back from the parts, so that
    /// one part does not affect the others.
    pub demand: ActionIx,
}

/// Pseudo-actions of all groups and clones, by resource.
#[derive(Debug)]
pub struct Wholes {
    by_resource: Vec<[Option<Whole>; 4]>,
}

impl Wholes {
    /// Returns the pseudo-actions of `resource` for `verb`; `None` for primitives, and for roles that it cannot have.
    #[must_use]
    pub fn get(&self, resource: ResourceIx, verb: Verb) -> Option<Whole> {
        self.by_resource[resource.at()][verb.index()]
    }

    /// Creates the pseudo-actions of all groups and clones.
    #[must_use]
    pub fn create(facts: &Facts<'_>, graph: &mut Graph) -> Wholes {
        let mut by_resource = vec![[None; 4]; facts.resources.len()];
        for resource in facts.all_resources() {
            if facts[resource].is_primitive() {
                continue;
            }
            for verb in Verb::ALL {
                let promotion = matches!(verb, Verb::Promote | Verb::Demote);
                if promotion && !is_promotable(facts, resource) {
                    continue;
                }
                let begin = graph.ensure(ActionKey::whole(resource, verb.begin_task()), Carrier::Nobody, false);
                let done = graph.ensure(ActionKey::whole(resource, verb.done_task()), Carrier::Nobody, false);
                let demand = graph.add_hidden();
                by_resource[resource.at()][verb.index()] = Some(Whole { begin, done, demand });
            }
        }
        Wholes { by_resource }
    }

    /// Makes later actions wait for the parts of a group or clone whose *done* pseudo-action is not in the transition.
    /// This happens while the result of a start is pending, and while an unmanaged part prevents the stop of the whole.
    pub(crate) fn await_parts(&self, facts: &Facts<'_>, graph: &Graph, edges: &mut Edges) {
        let mut more = Vec::new();
        let serialized = edges.list.iter().filter(|edge| edge.terms.contains(Terms::NOT_TOGETHER));
        let serialized: BTreeSet<ResourceIx> = serialized.filter_map(|edge| graph[edge.first].key.resource).collect();
        for (resource, verb) in facts.all_resources().flat_map(|it| [(it, Verb::Start), (it, Verb::Stop)]) {
            let Some(whole) = self.get(resource, verb).filter(|whole| !is_in_transition(&graph[whole.done])) else {
                continue;
            };
            let steps = facts.primitives(resource).into_iter().flat_map(|part| graph.tasks(part, verb.begin_task()));
            let awaits_all = verb == Verb::Stop || serialized.contains(&facts.top_level(resource));
            let counts = |at: &ActionIx| is_in_transition(&graph[*at]) && (awaits_all || graph[*at].always_shown);
            let parts: Vec<ActionIx> = steps.filter(counts).collect();
            let follows = |edge: &&Edge| {
                edge.first == whole.done && edge.terms.contains(Terms::ORDERED) && is_in_transition(&graph[edge.then])
            };
            if !parts.is_empty() {
                let after = edges.list.iter().filter(follows).map(|edge| edge.then);
                more.extend(after.flat_map(|then| parts.iter().map(move |&first| (first, then)).collect::<Vec<_>>()));
            }
        }
        more.into_iter().for_each(|(first, then)| edges.add(first, then, Terms::ORDERED));
    }

    /// Makes a repeated start wait for the actions before its group or clone, which does not start as a whole.
    pub(crate) fn delay_repeated_starts(&self, facts: &Facts<'_>, graph: &Graph, edges: &mut Edges) {
        for part in facts.all_resources().filter(|&part| facts[part].start_pending) {
            let parents = std::iter::successors(facts[part].parent, |&parent| facts[parent].parent);
            let begins = parents.filter_map(|parent| Some(self.get(parent, Verb::Start)?.begin));
            let skipped: Vec<ActionIx> = begins.filter(|&begin| !is_in_transition(&graph[begin])).collect();
            if skipped.is_empty() {
                continue;
            }
            let precedes = |edge: &&Edge| skipped.contains(&edge.then) && edge.terms.contains(Terms::ORDERED);
            let firsts: Vec<ActionIx> = edges.list.iter().filter(precedes).map(|edge| edge.first).collect();
            for start in graph.tasks(part, Task::Start) {
                firsts.iter().for_each(|&first| edges.add(first, start, Terms::ORDERED));
            }
        }
    }

    /// Relates groups and clones to their parts.
    pub(crate) fn relate_parts(&self, facts: &Facts<'_>, graph: &mut Graph, edges: &mut Edges) {
        for resource in facts.all_resources() {
            for verb in Verb::ALL {
                let Some(whole) = self.get(resource, verb) else { continue };
                edges.add(whole.begin, whole.done, Terms::ORDERED);
                let any = facts[resource].is_clone();
                if any {
                    graph[whole.begin].enough = 1;
                    graph[whole.done].enough = 1;
                }
                let mut missing = false;
                for &child in &facts[resource].children {
                    missing |= self.relate_part(graph, edges, whole, child, verb, any) == 0;
                }
                if missing && !any && verb.is_up() {
                    graph[whole.done].possible = false;
                }
                edges.add(whole.demand, whole.begin, Terms::THEN_WANTS_POSSIBLE);
                edges.add(whole.demand, whole.done, Terms::THEN_WANTS_POSSIBLE);
            }
        }
    }

    /// Relates a group or clone to one part. A group can finish only if all its members can; for a clone (`any`), one
    /// part is enough. Returns the number of the part's actions.
    fn relate_part(
        &self,
        graph: &Graph,
        edges: &mut Edges,
        whole: Whole,
        part: ResourceIx,
        verb: Verb,
        any: bool,
    ) -> usize {
        let count = if any { Terms::ENOUGH } else { Terms::THEN_WANTS_POSSIBLE };
        let up = Terms::FIRST_NEEDS_THEN | count;
        let down = Terms::FIRST_NEEDS_THEN | Terms::THEN_WANTS_POSSIBLE;
        let mut part_of = |begin: ActionIx, done: ActionIx, demand: ActionIx| {
            edges.add(whole.begin, begin, Terms::ORDERED);
            edges.add(begin, whole.begin, if any { up } else { up.without(count) });
            edges.add(done, whole.done, up | Terms::ORDERED);
            edges.add(whole.demand, demand, down);
        };
        if let Some(inner) = self.get(part, verb) {
            part_of(inner.begin, inner.done, inner.demand);
            return 1;
        }
        let actions: Vec<ActionIx> = graph.tasks(part, verb.begin_task()).collect();
        for &action in &actions {
            part_of(action, action, action);
        }
        if let Some(resource) = graph[whole.done].key.resource {
            edges.relate_probes(graph, (part, verb.begin_task()), resource, &[whole.done], Terms::ORDERED);
        }
        actions.len()
    }
}

/// Returns `true` if `resource` or one of its parents is promotable.
fn is_promotable(facts: &Facts<'_>, resource: ResourceIx) -> bool {
    std::iter::successors(Some(resource), |&here| facts[here].parent).any(|here| facts[here].is_promotable())
}
