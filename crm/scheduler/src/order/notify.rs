//! Notifications: clone instances are notified before and after actions on other instances.
//!
//! ```text
//! pre -> (notify: pre) -> confirmed-pre -> begin -> ... -> done -> post -> (notify: post) -> confirmed-post
//!     -> dependent actions
//! ```
//!
//! Only instances that run at that time are notified. The steps come in the order demote, stop, start, promote.

use super::edge::{Edge, Edges};
use super::pseudo_action::{Verb, Whole, Wholes};
use crate::assign::Assignment;
use crate::facts::Facts;
use crate::graph::{ActionKey, Carrier, Graph, NotifyAbout, NotifyKind, Task, Terms};
use crate::index::{ActionIx, NodeIx, ResourceIx};
use crate::reason::Reason;
use crate::schedule::is_in_transition;

/// Pseudo-actions for the notifications around one step of a clone, such as the starts of its instances.
#[derive(Clone, Copy)]
struct NotifyMarks {
    before: ActionIx,
    before_done: ActionIx,
    after: ActionIx,
    after_done: ActionIx,
}

/// Adds the notifications of every clone that has `notify` enabled.
pub(crate) fn add_notifications(
    facts: &Facts<'_>,
    assignment: &Assignment,
    graph: &mut Graph,
    wholes: &Wholes,
    edges: &mut Edges,
) {
    let mut replaced: Vec<(ActionIx, ActionIx)> = Vec::new();
    for clone in facts.all_resources().filter(|&resource| facts[resource].is_clone() && facts[resource].meta.notify) {
        let mut telling = NotifyBuilder { facts, assignment, graph, edges };
        let mut steps: Vec<(Whole, NotifyMarks)> = Vec::new();
        for verb in [Verb::Demote, Verb::Stop, Verb::Start, Verb::Promote] {
            if let Some(whole) = wholes.get(clone, verb).filter(|whole| is_in_transition(&telling.graph[whole.begin])) {
                steps.push((whole, telling.notify_around_step(clone, whole, verb)));
            }
        }
        for (at, (whole, around)) in steps.iter().enumerate() {
            for (_, later) in &steps[at + 1..] {
                telling.edges.add(around.after_done, later.before, Terms::ORDERED);
            }
            replaced.push((whole.done, around.after_done));
        }
        for primitive in facts.primitives(clone) {
            telling.delay_monitors(primitive, &steps);
        }
    }
    let mut later: Vec<Option<ActionIx>> = vec![None; graph.actions.len()];
    for &(done, confirmed) in &replaced {
        later[done.at()] = Some(confirmed);
    }
    let confirmed: Vec<Edge> = edges
        .list
        .iter()
        .filter(|edge| edge.terms.contains(Terms::ORDERED) && graph[edge.then].key.notify.is_none())
        .filter_map(|edge| Some(Edge { first: later[edge.first.at()]?, then: edge.then, terms: Terms::ORDERED }))
        .collect();
    edges.list.extend(confirmed);
}

/// Data needed to create notifications.
struct NotifyBuilder<'t, 'a> {
    facts: &'t Facts<'a>,
    assignment: &'t Assignment,
    graph: &'t mut Graph,
    edges: &'t mut Edges,
}

impl NotifyBuilder<'_, '_> {
    /// Adds the pseudo-actions around one step, and the notifications of the instances.
    fn notify_around_step(&mut self, clone: ResourceIx, whole: Whole, verb: Verb) -> NotifyMarks {
        let about = notification_subject(verb);
        let mut pseudo = |kind| {
            let key = ActionKey { notify: Some((kind, about)), ..ActionKey::whole(clone, Task::Notified) };
            self.graph.ensure(key, Carrier::Nobody, true)
        };
        let around = NotifyMarks {
            before: pseudo(NotifyKind::Before),
            before_done: pseudo(NotifyKind::BeforeDone),
            after: pseudo(NotifyKind::After),
            after_done: pseudo(NotifyKind::AfterDone),
        };
        for (first, then) in [
            (around.before, around.before_done),
            (around.before_done, whole.begin),
            (around.before_done, around.after),
            (whole.done, around.after),
            (around.after, around.after_done),
        ] {
            self.edges.add(first, then, Terms::ORDERED);
        }
        let primitives = self.facts.primitives(clone);
        let happens = |primitive: &ResourceIx| {
            let blocked_too = !verb.is_up();
            let counts = |action| is_in_transition(&self.graph[action]) || (blocked_too && self.graph[action].needed);
            self.graph.tasks(*primitive, verb.begin_task()).any(counts)
        };
        let somebody = primitives.iter().any(happens);
        if verb == Verb::Stop && somebody {
            self.notify_after_fencing(clone, &primitives);
        }
        for primitive in primitives.into_iter().filter(|_| somebody) {
            let (before, after) = self.nodes_before_and_after(primitive, verb);
            for node in before {
                self.notify_between(primitive, node, (NotifyKind::Before, about), around.before, around.before_done);
            }
            for node in after {
                self.notify_between(primitive, node, (NotifyKind::After, about), around.after, around.after_done);
            }
        }
        around
    }

    /// Notifies the other instances after fencing stopped one. This includes instances that stop because of another
    /// resource and would miss later notifications. Recurring monitors start only after that.
    fn notify_after_fencing(&mut self, clone: ResourceIx, primitives: &[ResourceIx]) {
        let mut fences: Vec<ActionIx> = Vec::new();
        for &primitive in primitives {
            let implied =
                |&stop: &ActionIx| self.graph[stop].carrier == Carrier::Nobody && is_in_transition(&self.graph[stop]);
            let stops: Vec<ActionIx> = self.graph.tasks(primitive, Task::Stop).filter(implied).collect();
            let nodes = stops.into_iter().filter_map(|stop| self.graph[stop].key.node);
            fences.extend(nodes.filter_map(|node| self.graph.find(ActionKey::node(Task::Fence, node))));
        }
        if fences.is_empty() {
            return;
        }
        let mut all_notified: Vec<ActionIx> = Vec::new();
        for &primitive in primitives {
            let (before, stays) = self.nodes_before_and_after(primitive, Verb::Stop);
            for node in before {
                if !stays.contains(&node) && !self.stops_for_others(clone, primitive, node) {
                    continue;
                }
                let notification = self.add_notification(primitive, node, (NotifyKind::After, NotifyAbout::Stop));
                fences.iter().for_each(|&fence| self.edges.add(fence, notification, Terms::ORDERED));
                all_notified.push(notification);
            }
        }
        let monitors: Vec<ActionIx> =
            primitives.iter().flat_map(|&primitive| self.recurring_monitors(primitive)).collect();
        for monitor in monitors {
            all_notified.iter().for_each(|&notification| self.edges.add(notification, monitor, Terms::ORDERED));
        }
    }

    /// Returns `true` if an instance stops because of another resource or (if not promotable) of changed parameters.
    fn stops_for_others(&self, clone: ResourceIx, primitive: ResourceIx, node: NodeIx) -> bool {
        let stop = self.graph.find(ActionKey::on_node(primitive, Task::Stop, node)).map(|stop| &self.graph[stop]);
        stop.is_some_and(|stop| {
            let changed = stop.because.contains(&Reason::ParametersChanged) && !self.facts[clone].is_promotable();
            is_in_transition(stop) && (stop.needed_by.is_some() || changed)
        })
    }

    /// Returns the nodes where an instance runs just before a step, and those where it runs just after it.
    fn nodes_before_and_after(&self, primitive: ResourceIx, verb: Verb) -> (Vec<NodeIx>, Vec<NodeIx>) {
        if !self.assignment.managed[primitive.at()] || self.facts[primitive].blocked.is_some() {
            return (Vec::new(), Vec::new());
        }
        let happens = |task, node| {
            self.graph
                .find(ActionKey::on_node(primitive, task, node))
                .is_some_and(|action| is_in_transition(&self.graph[action]))
        };
        let now: Vec<NodeIx> =
            self.facts[primitive].on.iter().copied().filter(|&node| self.is_reachable(node)).collect();
        let stays: Vec<NodeIx> = now.iter().copied().filter(|&node| !happens(Task::Stop, node)).collect();
        let mut finally = stays.clone();
        if let Some(node) = self.assignment.node[primitive.at()]
            && happens(Task::Start, node)
            && !finally.contains(&node)
        {
            finally.push(node);
        }
        match verb {
            Verb::Demote => (now.clone(), now),
            Verb::Stop => (now, stays),
            Verb::Start => (stays, finally),
            Verb::Promote => (finally.clone(), finally),
        }
    }

    /// Returns `true` if agents can be called on a node.
    fn is_reachable(&self, node: NodeIx) -> bool {
        let fenced = self.graph.find(ActionKey::node(Task::Fence, node)).is_some_and(|fence| self.graph[fence].needed);
        let here = &self.facts[node];
        here.online && !here.pending && !here.unclean && !fenced
    }

    fn notify_between(
        &mut self,
        primitive: ResourceIx,
        node: NodeIx,
        notify: (NotifyKind, NotifyAbout),
        after: ActionIx,
        before: ActionIx,
    ) {
        let notification = self.add_notification(primitive, node, notify);
        self.edges.add(after, notification, Terms::ORDERED);
        self.edges.add(notification, before, Terms::ORDERED);
    }

    /// Adds the notification of one instance.
    fn add_notification(&mut self, primitive: ResourceIx, node: NodeIx, notify: (NotifyKind, NotifyAbout)) -> ActionIx {
        let key = ActionKey { notify: Some(notify), ..ActionKey::on_node(primitive, Task::Notify, node) };
        let notification = self.graph.ensure(key, Carrier::Agent, true);
        if self.graph[notification].because.is_empty() {
            self.graph[notification].because.push(Reason::Notification);
        }
        notification
    }

    fn recurring_monitors(&self, primitive: ResourceIx) -> Vec<ActionIx> {
        let watches = |at: &ActionIx| self.graph[*at].key.task == Task::Monitor && self.graph[*at].key.interval_ms > 0;
        self.graph.actions_of(primitive).iter().copied().filter(watches).collect()
    }

    /// Makes recurring monitors wait until all instances were notified.
    fn delay_monitors(&mut self, primitive: ResourceIx, steps: &[(Whole, NotifyMarks)]) {
        let monitors = self.recurring_monitors(primitive);
        for (_, around) in steps {
            for &monitor in &monitors {
                self.edges.add(around.after_done, monitor, Terms::ORDERED);
            }
        }
    }
}

fn notification_subject(verb: Verb) -> NotifyAbout {
    match verb {
        Verb::Start => NotifyAbout::Start,
        Verb::Stop => NotifyAbout::Stop,
        Verb::Promote => NotifyAbout::Promote,
        Verb::Demote => NotifyAbout::Demote,
    }
}
