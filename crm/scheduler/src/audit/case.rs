//! Situation and schedule, indexed for the checks.

use super::graph::Graph;
use super::history::{self, Activity, ActivityState};
use super::node::{Node, NodeAccess, Nodes};
use super::options::AuditOptions;
use super::subject::Subjects;
use super::tree::Primitive;
use super::violation::{AuditRule, Violation};
use crate::graph::Carrier;
use crate::role::Role;
use crate::schedule::{Schedule, ScheduledAction, ScheduledOperation};
use crate::situation::{ResourceKind, Situation};
use config::{AgentRef, LossPolicy, OnFail, OperationName};

/// Effect of an action on a resource.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum StepVerb {
    Start,
    Stop,
    Promote,
    Demote,
    /// One-time monitor.
    Probe,
    /// Recurring monitor.
    Watch,
    MigrateTo,
    MigrateFrom,
    Notify,
    Cancel,
    Reload,
    /// Any other action.
    Other,
}

/// Scheduled action for a subject (see [`super::subject`]) on a node.
#[derive(Clone, Copy, Debug)]
pub(super) struct SubjectStep {
    /// Index of the action in the schedule.
    pub(super) at: usize,
    pub(super) verb: StepVerb,
    pub(super) carrier: Carrier,
    /// Number of the name that the schedule uses for the resource.
    pub(super) name: usize,
    pub(super) subject: usize,
    pub(super) node: usize,
}

/// Fencing of a node.
#[derive(Clone, Copy, Debug)]
pub(super) struct Fence {
    pub(super) at: usize,
    pub(super) node: usize,
    /// Set if fence devices fence the node. A guest is fenced by the stop or the fencing of its host.
    pub(super) real: bool,
}

/// Situation and schedule, with the indexes that the checks need.
pub(super) struct Case<'a> {
    pub(super) situation: &'a Situation,
    pub(super) schedule: &'a Schedule,
    pub(super) options: AuditOptions,
    pub(super) graph: Graph,
    pub(super) nodes: Vec<Node<'a>>,
    pub(super) subjects: Subjects<'a>,
    /// For each primitive: its subjects, which are itself or its clone instances.
    pub(super) subjects_of: Vec<Vec<usize>>,
    /// Scheduled steps of each subject (see [`super::subject`]).
    pub(super) steps: Vec<Vec<SubjectStep>>,
    /// Recorded states of each subject, one for each history.
    pub(super) known: Vec<Vec<Activity<'a>>>,
    pub(super) fences: Vec<Fence>,
    /// Index into `fences` for each node.
    pub(super) fence_of: Vec<Option<usize>>,
    /// For each action, a bit set of the `fences` that are complete before it, in `blocks` words.
    fenced: Vec<u64>,
    blocks: usize,
    /// For each node, the virtual machine or container in which it runs, if any.
    pub(super) container: Vec<Option<usize>>,
    /// Indexes of actions on unknown nodes.
    pub(super) lost: Vec<usize>,
    /// Nodes and roles of each subject after the transition.
    pub(super) after: Vec<Vec<(usize, Role)>>,
}

impl<'a> Case<'a> {
    pub(super) fn new(situation: &'a Situation, schedule: &'a Schedule, graph: Graph) -> Case<'a> {
        let options = AuditOptions::from_situation(situation);
        let mut nodes = Nodes::of(situation, &options);
        let mut subjects = Subjects::of(situation);
        add_connected_nodes(&subjects, &mut nodes);
        let mut known: Vec<Vec<Activity<'a>>> = Vec::new();
        for status in &situation.status {
            let Some(node) = nodes.of_status(status) else { continue };
            for history in status.resources.iter().filter(|history| !history.operations.is_empty()) {
                let (_, subject) = subjects.find_or_add(&history.id, Some(&*history.agent));
                if known.len() <= subject {
                    known.resize_with(subject + 1, Vec::new);
                }
                known[subject].push(history::read_history(history, node));
                if history.agent.is_connection() {
                    nodes.add(&history.id, NodeAccess::Connection);
                }
            }
        }
        let mut case = Case {
            situation,
            schedule,
            options,
            graph,
            nodes: Vec::new(),
            subjects,
            subjects_of: Vec::new(),
            steps: Vec::new(),
            known,
            fences: Vec::new(),
            fence_of: Vec::new(),
            fenced: Vec::new(),
            blocks: 0,
            container: Vec::new(),
            lost: Vec::new(),
            after: Vec::new(),
        };
        case.read_actions(&mut nodes);
        case.nodes = nodes.all;
        let count = case.subjects.all.len();
        case.known.resize_with(count, Vec::new);
        case.steps.resize_with(count, Vec::new);
        case.subjects_of = vec![Vec::new(); case.subjects.primitives.len()];
        for (subject, it) in case.subjects.all.iter().enumerate() {
            case.subjects_of[it.primitive].push(subject);
        }
        case.fence_of = vec![None; case.nodes.len()];
        for (number, fence) in case.fences.iter().enumerate() {
            case.fence_of[fence.node] = Some(number);
        }
        case.record_fences();
        case.find_containers();
        case.after = (0..count).map(|subject| case.final_placement(subject)).collect();
        case
    }

    fn read_actions(&mut self, nodes: &mut Nodes<'a>) {
        for (at, action) in self.schedule.actions.iter().enumerate() {
            let Some(on) = action.node.as_deref() else { continue };
            let found = nodes
                .find(on)
                .or_else(|| self.subjects.is_bundle_node(on).then(|| nodes.add(on, NodeAccess::Connection)));
            let Some(node) = found else {
                self.lost.push(at);
                continue;
            };
            match action.resource.as_deref() {
                Some(resource) => {
                    let (name, subject) = self.subjects.find_or_add(resource, None);
                    if self.steps.len() <= subject {
                        self.steps.resize_with(subject + 1, Vec::new);
                    }
                    let step =
                        SubjectStep { at, verb: action_verb(action), carrier: action.carrier, name, subject, node };
                    self.steps[subject].push(step);
                }
                None if matches!(action.operation, ScheduledOperation::Fence(_)) => {
                    self.fences.push(Fence { at, node, real: action.carrier == Carrier::Fencing });
                }
                None => {}
            }
        }
    }

    /// Records for each action which nodes are fenced before it.
    fn record_fences(&mut self) {
        self.blocks = self.fences.len().div_ceil(64);
        self.fenced = vec![0; self.blocks * self.graph.len()];
        if self.blocks == 0 {
            return;
        }
        let mut own = vec![None; self.graph.len()];
        for (number, fence) in self.fences.iter().enumerate() {
            own[fence.at] = Some(number);
        }
        for &at in &self.graph.sorted {
            for &first in self.graph.dependencies(at) {
                for block in 0..self.blocks {
                    self.fenced[at * self.blocks + block] |= self.fenced[first * self.blocks + block];
                }
                if let Some(number) = own[first] {
                    self.fenced[at * self.blocks + number / 64] |= 1 << (number % 64);
                }
            }
        }
    }

    fn find_containers(&mut self) {
        self.container = vec![None; self.nodes.len()];
        let bundles = self.situation.configuration.resources.iter().filter_map(|it| match &it.kind {
            ResourceKind::Bundle(bundle) => Some((it.id.as_str(), bundle.container.technology.as_str())),
            _ => None,
        });
        for (bundle, technology) in bundles {
            for (at, node) in self.nodes.iter().enumerate() {
                let number = node.name.strip_prefix(bundle).and_then(|rest| rest.strip_prefix('-'));
                if let Some(number) = number.filter(|it| it.bytes().all(|byte| byte.is_ascii_digit())) {
                    self.container[at] = self.subjects.find(&format!("{bundle}-{technology}-{number}"));
                }
            }
        }
        for subject in 0..self.subjects.all.len() {
            let it = self.subjects.primitive(subject);
            if it.written.is_some()
                && let Some(guest) = it.guest()
                && let Some(at) = self.nodes.iter().position(|node| node.name == guest)
            {
                self.container[at] = Some(subject);
            }
        }
    }

    /// Returns `true` if the fencing of `node` is complete before the action `at`.
    pub(super) fn fenced_before(&self, node: usize, at: usize) -> bool {
        self.fence_of[node].is_some_and(|number| self.fenced[at * self.blocks + number / 64] >> (number % 64) & 1 == 1)
    }

    /// Returns the steps with this verb for a subject (a primitive or its clone instances), including pseudo-actions.
    pub(super) fn planned_steps(&self, subject: usize, verb: StepVerb) -> impl Iterator<Item = &SubjectStep> {
        self.steps[subject].iter().filter(move |step| step.verb == verb)
    }

    /// Returns `true` if a primitive is the connection to a node inside a bundle.
    pub(super) fn is_bundle_connection(&self, primitive: usize) -> bool {
        let it = &self.subjects.primitives[primitive];
        it.bundle.is_some() && it.written.is_none() && self.subjects.is_bundle_node(it.id)
    }

    /// Returns `true` if a primitive is the container of a bundle.
    pub(super) fn is_container(&self, primitive: usize) -> bool {
        let it = &self.subjects.primitives[primitive];
        let technology = it.bundle.and_then(|bundle| match &bundle.kind {
            ResourceKind::Bundle(parts) => Some((bundle.id.as_str(), parts.container.technology.as_str())),
            _ => None,
        });
        it.written.is_none()
            && technology.is_some_and(|(bundle, technology)| {
                let rest = it.id.strip_prefix(bundle).and_then(|rest| rest.strip_prefix('-'));
                rest.is_some_and(|rest| rest.starts_with(technology))
            })
    }

    /// Returns the primitive that a subject (see [`super::subject`]) stands for.
    pub(super) fn primitive(&self, subject: usize) -> &Primitive<'a> {
        self.subjects.primitive(subject)
    }

    /// Returns the container that the meta attributes of a resource name. Its stop also ends the resource.
    pub(super) fn container_of(&self, subject: usize) -> Option<usize> {
        self.subjects.find(self.primitive(subject).wish.container()?)
    }

    /// Returns the action of a step.
    pub(super) fn action(&self, step: &SubjectStep) -> &'a ScheduledAction {
        &self.schedule.actions[step.at]
    }

    /// Returns where a resource runs or may run before the transition, except on nodes that count as down.
    pub(super) fn activities(&self, subject: usize) -> impl Iterator<Item = &Activity<'a>> {
        // Without fencing, a lost node cannot be confirmed off. Waiting for that would never end, so it counts as down.
        let believed_gone = |it: &Activity<'a>| {
            !self.options.fencing
                && match self.nodes[it.node].reach {
                    NodeAccess::Member => !self.nodes[it.node].can_stop_resources(),
                    NodeAccess::Connection => !self.is_reachable(it.node),
                }
        };
        // A resource that could not be stopped has ended with its container.
        let has_ended = move |it: &Activity<'a>| {
            let mut container = self.container_of(subject).into_iter().flat_map(|container| &self.known[container]);
            self.ignores_stop(subject)
                || container.any(|outer| outer.node == it.node && outer.last_restart > it.last_call)
        };
        self.known[subject].iter().filter(move |it| {
            it.doing == ActivityState::Runs && !believed_gone(it) && !(it.stop_failed && has_ended(it))
        })
    }

    /// Returns `true` if a remote node has a connection or will get one; for a guest, if its host runs. In a host that
    /// is only being started, no resource runs yet.
    fn is_reachable(&self, node: usize) -> bool {
        if let Some(host) = self.container[node] {
            return self.known[host]
                .iter()
                .any(|it| it.doing == ActivityState::Runs && self.nodes[it.node].can_stop_resources());
        }
        self.subjects.find(self.nodes[node].name).is_some_and(|connection| {
            let up = |it: &Activity<'a>| it.is_confirmed() && self.nodes[it.node].can_stop_resources();
            self.known[connection].iter().any(up) || self.planned_steps(connection, StepVerb::Start).next().is_some()
        })
    }

    /// Returns `true` if a resource cannot leave a node: it is unmanaged, blocked or frozen, or failed to stop there.
    pub(super) fn is_stuck(&self, subject: usize, node: usize) -> bool {
        let it = self.primitive(subject);
        let maintained = |of: usize| self.activities(of).any(|it| self.nodes[it.node].maintenance);
        if !it.wish.is_managed(&self.options) || self.nodes[node].maintenance || maintained(subject) {
            return true;
        }
        let failed = |of: usize| self.known[of].iter().any(|it| it.node == node && it.stop_failed);
        failed(subject) || self.group_instances(subject).any(failed) || self.is_unchanged(subject, node)
    }

    /// Returns `true` if the schedule does not change a resource on this node, for a valid reason.
    fn is_unchanged(&self, subject: usize, node: usize) -> bool {
        let changes = [
            StepVerb::Start,
            StepVerb::Stop,
            StepVerb::Promote,
            StepVerb::Demote,
            StepVerb::MigrateTo,
            StepVerb::MigrateFrom,
        ];
        if self.steps[subject].iter().any(|step| step.node == node && changes.contains(&step.verb)) {
            return false;
        }
        let one = |of: usize| self.primitive(of).clone.is_none();
        let holds = |of: usize| {
            let managed = self.primitive(of).wish.is_managed(&self.options);
            let runs = self.known[of].iter().any(|it| it.node == node && it.doing == ActivityState::Runs);
            // A resource that is not cloned is blocked on all nodes at once.
            let stop_failed = one(of) && self.known[of].iter().any(|it| it.stop_failed);
            runs && !managed || stop_failed || self.is_blocked(of, node)
        };
        let doubled = one(subject)
            && self.primitive(subject).wish.blocks_multiple_active()
            && self.activities(subject).count() > 1;
        doubled || holds(subject) || self.group_instances(subject).any(holds) || self.is_frozen(subject)
    }

    /// Returns `true` if a failure on the node blocks the resource (`on-fail = "block"`).
    fn is_blocked(&self, subject: usize, node: usize) -> bool {
        let Some(written) = self.primitive(subject).written else { return false };
        let blocks = |operation: OperationName| {
            self.subjects.reader().on_fail(written, operation.as_str()) == Some(OnFail::Block)
        };
        self.known[subject].iter().filter(|it| it.node == node).any(|it| it.failure.is_some_and(blocks))
    }

    /// Returns `true` if a missing ticket freezes the resource (`loss-policy = "freeze"`).
    fn is_frozen(&self, subject: usize) -> bool {
        let it = self.primitive(subject);
        let around = [it.group.map(|(group, _)| group), it.clone];
        let granted = |name: &str| self.situation.tickets.iter().any(|it| it.id == name && it.granted && !it.standby);
        self.situation.configuration.constraints.tickets.iter().any(|ticket| {
            let concerned = ticket.resource == it.id || around.iter().flatten().any(|it| it.id == ticket.resource);
            let is_meant = ticket.role.is_none_or(|role| self.known[subject].iter().any(|it| it.role == role));
            concerned && is_meant && ticket.loss_policy == Some(LossPolicy::Freeze) && !granted(&ticket.ticket)
        })
    }

    /// Returns `true` if the number of an instance exceeds the limit of its clone. Constraints do not apply to it.
    pub(super) fn is_surplus(&self, subject: usize) -> bool {
        let number =
            self.subjects.all[subject].name.rsplit_once(':').and_then(|(_, number)| number.parse::<i64>().ok());
        let most = |clone| self.subjects.reader().parent_meta(clone).clone_max(self.nodes.len());
        number.zip(self.primitive(subject).clone).is_some_and(|(number, clone)| number >= most(clone))
    }

    /// Returns all instances of all members of the group that contains `subject`, including `subject`; empty without a
    /// group. The members of a group are adjacent in the list of primitives.
    pub(super) fn group_instances(&self, subject: usize) -> impl Iterator<Item = usize> {
        let at = self.subjects.all[subject].primitive;
        let group = self.subjects.primitives[at].group;
        let first = group.map_or(at, |(_, place)| at - place);
        let same = move |primitive: &Primitive<'_>| match (group, primitive.group) {
            (Some((group, _)), Some((other, _))) => std::ptr::eq(group, other),
            _ => false,
        };
        let members =
            (first..self.subjects.primitives.len()).take_while(move |at| same(&self.subjects.primitives[*at]));
        members.flat_map(|at| self.subjects_of[at].iter().copied())
    }

    /// Returns `true` if a resource may keep running, on `node` or on any node. After a failure without recovery
    /// (expired, ignored or blocking), other decisions assume that it still runs.
    pub(super) fn may_stay(&self, subject: usize, node: Option<usize>) -> bool {
        let failed = |it: &Activity<'a>| it.doing == ActivityState::Runs || it.failed;
        let here = self.known[subject].iter().filter(|it| failed(it) && node.is_none_or(|node| node == it.node));
        let mut stays = here.filter(|it| !self.planned_steps(subject, StepVerb::Stop).any(|stop| stop.node == it.node));
        stays.any(|it| self.fence_of[it.node].is_none())
    }

    /// Returns `true` if the resource that hosts `node` stops, which also ends all resources on the node.
    pub(super) fn host_ends(&self, node: usize) -> bool {
        self.container[node].is_some_and(|host| {
            self.planned_steps(host, StepVerb::Stop).next().is_some()
                && self.planned_steps(host, StepVerb::MigrateFrom).next().is_none()
        })
    }

    /// Returns `true` if a failed stop counts as successful (`on-fail = "ignore"`).
    fn ignores_stop(&self, subject: usize) -> bool {
        let written = self.primitive(subject).written;
        written.and_then(|written| self.subjects.reader().on_fail(written, "stop")) == Some(OnFail::Ignore)
    }

    /// Returns the nodes and roles of a resource after the transition.
    fn final_placement(&self, subject: usize) -> Vec<(usize, Role)> {
        let steps = &self.steps[subject];
        // A pending start is repeated and does not create a second instance.
        let repeated = |node: usize| self.activities(subject).any(|it| it.node == node && it.pending);
        let several = !self.subjects.all[subject].once;
        let mut found: Vec<(usize, Role)> = Vec::new();
        for it in self.activities(subject).filter(|it| it.is_confirmed()) {
            // Two instances on one node may be recorded under two names, of which only one is stopped.
            let stops = steps.iter().filter(|step| step.verb == StepVerb::Stop && step.node == it.node).count();
            let here =
                || self.activities(subject).filter(|other| other.is_confirmed() && other.node == it.node).count();
            let stays = (stops == 0 || several && stops < here())
                && self.fence_of[it.node].is_none()
                && !self.host_ends(it.node)
                && !found.iter().any(|(node, _)| *node == it.node);
            if stays {
                found.push((it.node, it.role));
            }
        }
        for step in steps {
            let place = found.iter().position(|(node, _)| *node == step.node);
            match (step.verb, place) {
                (StepVerb::Start, None) => found.push((step.node, Role::Unpromoted)),
                (StepVerb::Start, Some(_)) if several && !repeated(step.node) => {
                    found.push((step.node, Role::Unpromoted))
                }
                (StepVerb::Demote, Some(at)) if found[at].1 == Role::Promoted => found[at].1 = Role::Unpromoted,
                _ => {}
            }
        }
        for step in steps.iter().filter(|step| step.verb == StepVerb::Promote) {
            match found.iter_mut().find(|(node, _)| *node == step.node) {
                Some(there) => there.1 = Role::Promoted,
                None => found.push((step.node, Role::Promoted)),
            }
        }
        found
    }

    /// Returns `true` if a resource can be promoted.
    pub(super) fn is_promotable(&self, subject: usize) -> bool {
        let it = self.primitive(subject);
        let bundle = it.bundle.is_some_and(|bundle| match &bundle.kind {
            ResourceKind::Bundle(bundle) => bundle.container.promoted_max.is_some(),
            _ => false,
        });
        bundle || it.clone.is_some_and(|clone| self.subjects.reader().parent_meta(clone).promotable())
    }

    /// Returns the violation of a rule by the fencing of a node.
    pub(super) fn fence_violation(&self, rule: AuditRule, fence: &Fence, says: &str) -> Violation {
        let action = &self.schedule.actions[fence.at];
        let node = self.nodes[fence.node].name;
        let says = format!("{} of {node} {says}", action.operation);
        Violation { rule, action: Some(action.id), resource: None, node: Some(node.to_owned()), says }
    }

    /// Returns the violation of a rule by a step. `says` completes the description of the step.
    pub(super) fn step_violation(&self, rule: AuditRule, step: &SubjectStep, says: impl AsRef<str>) -> Violation {
        let action = self.action(step);
        let resource = action.resource.as_deref().unwrap_or_default();
        let node = self.nodes[step.node].name;
        Violation {
            rule,
            action: Some(action.id),
            resource: Some(resource.to_owned()),
            node: Some(node.to_owned()),
            says: format!("{} of {resource} on {node} {}", action.operation, says.as_ref()),
        }
    }
}

/// Adds the nodes that resources define: remote nodes and guests.
fn add_connected_nodes<'a>(subjects: &Subjects<'a>, nodes: &mut Nodes<'a>) {
    for it in &subjects.primitives {
        if it.agent.is_some_and(AgentRef::is_connection) {
            nodes.add(it.id, NodeAccess::Connection);
        }
        if let Some(guest) = it.guest() {
            nodes.add(guest, NodeAccess::Connection);
        }
    }
    for node in nodes.all.iter_mut().filter(|node| subjects.is_bundle_node(node.name)) {
        node.reach = NodeAccess::Connection;
    }
}

fn action_verb(action: &ScheduledAction) -> StepVerb {
    match &action.operation {
        ScheduledOperation::Agent(name) => match name {
            OperationName::Start => StepVerb::Start,
            OperationName::Stop => StepVerb::Stop,
            OperationName::Promote => StepVerb::Promote,
            OperationName::Demote => StepVerb::Demote,
            OperationName::Monitor if action.interval_ms == 0 => StepVerb::Probe,
            OperationName::Monitor => StepVerb::Watch,
            OperationName::MigrateTo => StepVerb::MigrateTo,
            OperationName::MigrateFrom => StepVerb::MigrateFrom,
            OperationName::Notify => StepVerb::Notify,
            OperationName::Reload => StepVerb::Reload,
        },
        ScheduledOperation::Notify(..) => StepVerb::Notify,
        ScheduledOperation::CancelMonitor => StepVerb::Cancel,
        ScheduledOperation::Forget
        | ScheduledOperation::DropHistory
        | ScheduledOperation::ClearFailures
        | ScheduledOperation::Shutdown
        | ScheduledOperation::Fence(_)
        | ScheduledOperation::Unfence
        | ScheduledOperation::Mark(_) => StepVerb::Other,
    }
}
