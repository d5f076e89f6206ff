//! Simulates transitions until the cluster is idle or a situation repeats.

use config::OperationName;
use fastrand::Rng;
use scheduler::execute::simulate_transition;
use scheduler::facts;
use scheduler::graph::Carrier;
use scheduler::schedule::{Schedule, ScheduledAction, ScheduledOperation};
use scheduler::situation::{NodeStatus, Situation};
use std::sync::Arc;

/// Maximum number of simulated transitions.
const MAX_TRANSITIONS: usize = 12;

/// Sequence of transitions in which every action succeeds.
#[derive(Clone, Debug)]
pub struct SimulatedCourse {
    /// Simulated transitions; empty if the cluster was idle from the beginning.
    pub transitions: Vec<SimulatedTransition>,
    /// Reason for the end of the simulation.
    pub end: CourseEnd,
    /// Final situation and its schedule, if the cluster became idle.
    pub last: Option<(Situation, Schedule)>,
    /// Status before each transition, and at the end.
    seen: Vec<Vec<NodeStatus>>,
}

impl SimulatedCourse {
    /// Returns `true` if the first transition has the same result when its actions run in another order. The later
    /// transitions are then the same, too.
    #[must_use]
    pub fn has_same_result(&self, situation: &Situation, order: u64) -> bool {
        let facts = facts::read(situation);
        let mut schedule = scheduler::plan_facts(&facts);
        Rng::with_seed(order).shuffle(&mut schedule.actions);
        let second = self.seen.get(1);
        self.transitions.is_empty() || second == Some(&normalize_status(&simulate_transition(&facts, &schedule).status))
    }
}

/// Simulated transition.
#[derive(Clone, Debug)]
pub struct SimulatedTransition {
    /// Descriptions of the actions that have an effect.
    pub done: Vec<String>,
    /// `true` if the transition only probes resources, starts or cancels monitors, and cleans up histories.
    pub spares_services: bool,
}

/// Reason for the end of a simulation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CourseEnd {
    /// The cluster is idle.
    Rest,
    /// A situation repeated, so the cluster would never become idle.
    Circle,
    /// The maximum number of transitions was reached.
    Endless,
}

/// Simulates transitions with their actions in the planned order or, with `shuffle`, in another permitted order. Calls
/// `look` with the situation, the schedule and the next situation for each transition.
#[must_use]
pub fn simulate_course(
    situation: &Situation,
    shuffle: Option<u64>,
    mut look: impl FnMut(&Situation, &Schedule, &Situation),
) -> SimulatedCourse {
    let mut rng = shuffle.map(Rng::with_seed);
    let mut now = situation.clone();
    let mut seen: Vec<Vec<NodeStatus>> = Vec::new();
    let mut transitions = Vec::new();
    for _ in 0..MAX_TRANSITIONS {
        let facts = facts::read(&now);
        let mut schedule = scheduler::plan_facts(&facts);
        let done = describe_actions(&schedule);
        let status = normalize_status(&now.status);
        let circle = seen.contains(&status);
        seen.push(status);
        if done.is_empty() {
            look(&now, &schedule, &now);
            return SimulatedCourse { transitions, end: CourseEnd::Rest, last: Some((now, schedule)), seen };
        }
        if circle {
            return SimulatedCourse { transitions, end: CourseEnd::Circle, last: None, seen };
        }
        transitions.push(SimulatedTransition { done, spares_services: spares_services(&schedule) });
        if let Some(rng) = &mut rng {
            rng.shuffle(&mut schedule.actions);
        }
        let later = simulate_transition(&facts, &schedule);
        look(&now, &schedule, &later);
        now = later;
    }
    SimulatedCourse { transitions, end: CourseEnd::Endless, last: None, seen }
}

fn spares_services(schedule: &Schedule) -> bool {
    let spares = |it: &ScheduledAction| match it.operation {
        ScheduledOperation::Agent(name) => name == OperationName::Monitor,
        ScheduledOperation::CancelMonitor | ScheduledOperation::Forget | ScheduledOperation::ClearFailures => true,
        ScheduledOperation::Notify(..)
        | ScheduledOperation::Shutdown
        | ScheduledOperation::Fence(_)
        | ScheduledOperation::Unfence
        | ScheduledOperation::Mark(_) => false,
    };
    effective_actions(schedule).all(spares)
}

/// Returns a status without times, with call numbers that only show the order. Equal results mean equal situations.
fn normalize_status(status: &[NodeStatus]) -> Vec<NodeStatus> {
    let mut status = status.to_vec();
    for history in status.iter_mut().flat_map(|node| &mut node.resources) {
        let history = Arc::make_mut(history);
        history.operations.sort_by_key(|it| it.call);
        for (at, it) in history.operations.iter_mut().enumerate() {
            it.call = i64::try_from(at).unwrap_or(i64::MAX);
            it.last_change = None;
        }
    }
    for node in &mut status {
        node.resources.sort_by(|one, other| one.id.cmp(&other.id));
    }
    status
}

/// Returns descriptions of the actions that have an effect.
#[must_use]
pub fn describe_actions(schedule: &Schedule) -> Vec<String> {
    let words = |it: &ScheduledAction| {
        format!("{} {} {}", it.operation, it.resource.as_deref().unwrap_or("-"), it.node.as_deref().unwrap_or("-"))
    };
    effective_actions(schedule).map(words).collect()
}

/// Returns the actions that have an effect. Shutdown requests have none, because nodes decide when they leave.
/// Notifications have none either: like Pacemaker, paceline repeats them in each transition if a resource cannot stop.
fn effective_actions(schedule: &Schedule) -> impl Iterator<Item = &ScheduledAction> {
    let real = |it: &&ScheduledAction| {
        it.carrier != Carrier::Nobody
            && !matches!(it.operation, ScheduledOperation::Shutdown | ScheduledOperation::Notify(..))
    };
    schedule.actions.iter().filter(real)
}
