//! Derives the problems of a cluster from its status. Each condition becomes a problem, or a part of the one that
//! explains it.

use super::node::{find_lost_quorum, find_node_problem, find_reboot};
use super::service::{add_failures, add_shortages, describe_effect};
use super::{Handling, Problem, ProblemKind, Severity, Topic};
use crate::health::is_down;
use crate::risk::Risk;
use crate::summary::{ResourceSummary, Summary};
use config::{NodeId, ResourceId};
use std::cmp::Reverse;

/// Problem, with the primitives that belong to it.
pub(super) struct Draft<'s> {
    pub(super) problem: Problem,
    pub(super) parts: Vec<&'s ResourceSummary>,
    /// `true` if the cause is only a guess from the state of a node or resource. A risk about that says more.
    pub(super) is_vague: bool,
    /// Cause for a title that names services instead of the node; `None` if it is the same.
    pub(super) cause_of_outage: Option<String>,
}

impl From<Problem> for Draft<'_> {
    fn from(problem: Problem) -> Self {
        Draft { problem, parts: Vec::new(), is_vague: false, cause_of_outage: None }
    }
}

impl Draft<'_> {
    pub(super) fn has_outage(&self) -> bool {
        self.parts.iter().any(|it| is_down(it))
    }

    /// Adds a risk that has the same cause. If it holds a service down, it says what the cluster waits for.
    fn add_risk(&mut self, risk: &Risk, holds_service: bool) {
        let problem = &mut self.problem;
        if std::mem::take(&mut self.is_vague) {
            self.cause_of_outage = None;
            let state = std::mem::replace(&mut problem.cause, risk.text.clone());
            problem.details.extend((!state.is_empty()).then_some(state));
            // The daemon of such a node runs and reaches the others.
            problem.remedy.take_if(|_| matches!(risk.kind, ProblemKind::Disk | ProblemKind::Link));
        } else if holds_service {
            problem.reaction.clone_from(&risk.text);
        } else {
            return problem.details.push(risk.to_string());
        }
        if risk.remedy.is_some() {
            (problem.remedy, problem.handling) = (risk.remedy.clone(), Handling::Operator);
        }
    }
}

/// Returns all problems at the time `wall_ms` (milliseconds since 1970), the worst first.
#[must_use]
pub fn find_problems(summary: &Summary, wall_ms: u64) -> Vec<Problem> {
    let lost_quorum = find_lost_quorum(summary);
    let has_quorum = lost_quorum.is_none();
    let mut all = Vec::from_iter(lost_quorum);
    // Without quorum, nodes and resources only show its effects.
    if has_quorum {
        all.extend(summary.nodes.iter().filter_map(|node| find_node_problem(summary, node)));
        all.extend(find_reboot(summary).map(Draft::from));
    }
    // These risks explain the state of resources. All others are explained by it, or stand alone.
    let (causes, others): (Vec<&Risk>, _) =
        summary.risks.iter().partition(|it| matches!(it.kind, ProblemKind::RollOut | ProblemKind::Ticket));
    causes.into_iter().for_each(|risk| add_risk(summary, &mut all, risk));
    if has_quorum {
        let others = add_failures(summary, &mut all, wall_ms);
        add_shortages(summary, &mut all, others);
    }
    others.into_iter().for_each(|risk| add_risk(summary, &mut all, risk));
    let mut problems = Vec::from_iter(all.into_iter().map(|it| describe_effect(summary, it)));
    let is_twice = |it: &Problem| it.kind == ProblemKind::RunsTwice;
    problems.sort_by_key(|it| {
        Reverse((it.severity, it.kind == ProblemKind::NoQuorum, is_twice(it), it.handling.min(Handling::Cluster)))
    });
    problems
}

/// Returns `true` if a problem has the cause of a risk. `service` is the primitive that the risk is about.
fn explains(summary: &Summary, draft: &Draft<'_>, risk: &Risk, service: Option<&ResourceSummary>) -> bool {
    let Problem { kind, subject, handling, .. } = &draft.problem;
    let is_absence = *kind == ProblemKind::Node || *kind == ProblemKind::Reboot && *handling == Handling::Planned;
    let is_place = |node: &NodeId| matches!(risk.subject.topic(), Topic::Instance(_, place) if place == node);
    let has_part = |service: &ResourceSummary| draft.parts.iter().any(|part| part.name == service.name);
    match (service, risk.subject.topic()) {
        (Some(it), _) if is_down(it) => has_part(it),
        // A primary notices that its standby is missing.
        (Some(it), _) if is_absence => {
            risk.kind == ProblemKind::Replication && (*kind == ProblemKind::Reboot || it.promoted.iter().any(is_place))
        }
        (Some(it), _) => {
            has_part(it)
                && (draft.is_vague && *handling != Handling::Planned
                    || super::failures_of(summary, it).any(|it| is_place(&it.node) && !it.is_over))
        }
        (None, Topic::NextFailure) => is_absence,
        // A node that cannot store a ring number cannot join.
        (None, _) if *kind == ProblemKind::NoQuorum => {
            summary.dc.is_none() && risk.kind == ProblemKind::Disk && risk.subject == *subject
        }
        // An outage explains a late run. A failed one stays a problem until a run succeeds.
        (None, Topic::Job(name)) => {
            let job = summary.jobs.iter().find(|it| it.name == *name && !it.has_failed());
            job.is_some_and(|job| draft.parts.iter().any(|it| is_down(it) && it.has_name(&job.with)))
        }
        // A device that was wrong about a node is the reason why that one cannot be fenced.
        (None, Topic::Node(node)) if *kind == ProblemKind::Fencing && risk.kind == *kind => {
            matches!(subject.topic(), Topic::Devices(_, target) if target == node)
        }
        (None, Topic::Node(node) | Topic::Absent(_, node) | Topic::Power(node)) => draft.problem.is_of_node(node),
        (None, _) => false,
    }
}

fn add_risk(summary: &Summary, all: &mut Vec<Draft<'_>>, risk: &Risk) {
    let is_about_service = matches!(risk.kind, ProblemKind::Resource | ProblemKind::Replication);
    let name = risk.subject.resource().filter(|_| is_about_service).map(ResourceId::base_name);
    let service = name.and_then(|name| summary.resources.iter().find(|it| it.name.as_str() == name));
    if let Some(draft) = all.iter_mut().find(|it| explains(summary, it, risk, service)) {
        return match risk.subject.topic() {
            Topic::NextFailure if draft.problem.reaction.is_empty() => draft.problem.reaction.clone_from(&risk.text),
            Topic::NextFailure | Topic::Job(_) => draft.problem.details.push(risk.text.clone()),
            // A volume that is mounted is not the cause of an outage.
            _ if service.is_some_and(|it| it.volume.is_some() && it.is_serving()) => {
                draft.problem.details.push(risk.to_string())
            }
            // Nothing is forced while a fencing may still bring the solution.
            _ => draft.add_risk(risk, service.is_some_and(is_down) && summary.fencing.is_empty()),
        };
    }
    let topic = risk.subject.topic();
    let mut problem = Problem { remedy: risk.remedy.clone(), ..Problem::new(risk.kind, topic.clone(), &risk.text) };
    match (risk.kind, service, topic) {
        (ProblemKind::RunsTwice, ..) => problem.severity = Severity::Critical,
        // The failure of an instance can precede and outlast that of the roll-out.
        (ProblemKind::RollOut, ..) => problem.key = ProblemKind::Service.key(topic),
        // Several instances on one node can have the same risk.
        (_, Some(it), Topic::Instance(_, node)) => problem.key = risk.kind.key(Topic::from((&it.name, node))),
        _ => {}
    }
    match all.iter_mut().find(|it| it.problem.key == problem.key) {
        Some(draft) => draft.add_risk(risk, false),
        None => all.push(problem.into()),
    }
}
