//! Situation and schedule, indexed for the checks.

use super::graph::Graph;
use super::history::{self, Activity, ActivityState};
use super::node::{Node, Nodes};
use super::options::AuditOptions;
use super::subject::Subjects;
use super::tree::Primitive;
use super::violation::{AuditRule, Violation};
use crate::graph::Carrier;
use crate::role::Role;
use crate::schedule::{Schedule, ScheduledAction, ScheduledOperation};
use crate::situation::Situation;
use config::{LossPolicy, OnFail, OperationName};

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
        let mut known: Vec<Vec<Activity<'a>>> = Vec::new();
        for status in &situation.status {
            let Some(node) = nodes.of_status(status) else { continue };
            for history in status.resources.iter().filter(|history| !history.operations.is_empty()) {
                let (_, subject) = subjects.find_or_add(&history.id, Some(&*history.agent));
                if known.len() <= subject {
                    known.resize_with(subject + 1, Vec::new);
                }
                known[subject].push(history::read_history(history, node));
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
        case.after = (0..count).map(|subject| case.final_placement(subject)).collect();
        case
    }

    fn read_actions(&mut self, nodes: &mut Nodes<'a>) {
        for (at, action) in self.schedule.actions.iter().enumerate() {
            let Some(on) = action.node.as_deref() else { continue };
            let Some(node) = nodes.find(on) else {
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
                None if matches!(action.operation, ScheduledOperation::Fence(_))
                    && action.carrier == Carrier::Fencing =>
                {
                    self.fences.push(Fence { at, node });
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

    /// Returns `true` if the fencing of `node` is complete before the action `at`.
    pub(super) fn fenced_before(&self, node: usize, at: usize) -> bool {
        self.fence_of[node].is_some_and(|number| self.fenced[at * self.blocks + number / 64] >> (number % 64) & 1 == 1)
    }

    /// Returns the steps with this verb for a subject (a primitive or its clone instances), including pseudo-actions.
    pub(super) fn planned_steps(&self, subject: usize, verb: StepVerb) -> impl Iterator<Item = &SubjectStep> {
        self.steps[subject].iter().filter(move |step| step.verb == verb)
    }

    /// Returns the primitive that a subject (see [`super::subject`]) stands for.
    pub(super) fn primitive(&self, subject: usize) -> &Primitive<'a> {
        self.subjects.primitive(subject)
    }

    /// Returns the action of a step.
    pub(super) fn action(&self, step: &SubjectStep) -> &'a ScheduledAction {
        &self.schedule.actions[step.at]
    }

    /// Returns where a resource runs or may run before the transition, except on nodes that count as down.
    pub(super) fn activities(&self, subject: usize) -> impl Iterator<Item = &Activity<'a>> {
        // Without fencing, a lost node cannot be confirmed off. Waiting for that would never end, so it counts as down.
        let believed_gone = |it: &Activity<'a>| !self.options.fencing && !self.nodes[it.node].can_stop_resources();
        self.known[subject].iter().filter(move |it| {
            it.doing == ActivityState::Runs && !believed_gone(it) && !(it.stop_failed && self.ignores_stop(subject))
        })
    }

    /// Returns `true` if a resource cannot leave a node: it is unmanaged, blocked or frozen, or failed to stop there.
    pub(super) fn is_stuck(&self, subject: usize, node: usize) -> bool {
        let it = self.primitive(subject);
        let maintained = |of: usize| self.activities(of).any(|it| self.nodes[it.node].maintenance);
        if !it.meta.is_managed(&self.options) || self.nodes[node].maintenance || maintained(subject) {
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
            let managed = self.primitive(of).meta.is_managed(&self.options);
            let runs = self.known[of].iter().any(|it| it.node == node && it.doing == ActivityState::Runs);
            // A resource that is not cloned is blocked on all nodes at once.
            let stop_failed = one(of) && self.known[of].iter().any(|it| it.stop_failed);
            runs && !managed || stop_failed || self.is_blocked(of, node)
        };
        let doubled = one(subject)
            && self.primitive(subject).meta.blocks_multiple_active()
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
        it.clone.is_some_and(|clone| self.subjects.reader().parent_meta(clone).promotable())
    }

    /// Returns the violation of a rule by the fencing of a node.
    pub(super) fn fence_violation(&self, rule: AuditRule, fence: &Fence, message: &str) -> Violation {
        let action = &self.schedule.actions[fence.at];
        let node = self.nodes[fence.node].name;
        let message = format!("{} of {node} {message}", action.operation);
        Violation { rule, action: Some(action.id), resource: None, node: Some(node.to_owned()), message }
    }

    /// Returns the violation of a rule by a step. `message` completes the description of the step.
    pub(super) fn step_violation(&self, rule: AuditRule, step: &SubjectStep, message: impl AsRef<str>) -> Violation {
        let action = self.action(step);
        let resource = action.resource.as_deref().unwrap_or_default();
        let node = self.nodes[step.node].name;
        Violation {
            rule,
            action: Some(action.id),
            resource: Some(resource.to_owned()),
            node: Some(node.to_owned()),
            message: format!("{} of {resource} on {node} {}", action.operation, message.as_ref()),
        }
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
        | ScheduledOperation::ClearFailures
        | ScheduledOperation::Shutdown
        | ScheduledOperation::Fence(_)
        | ScheduledOperation::Unfence
        | ScheduledOperation::Mark(_) => StepVerb::Other,
    }
}
