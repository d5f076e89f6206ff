//! Problems of services, and the problem to which a service belongs if it has no cause of its own.

use super::find::Draft;
use super::{Handling, Problem, ProblemKind, Remedy, Severity, Topic};
use crate::health::{
    describe_shortage, down_since, has_failed_instance, has_unconfirmed_stop, is_down, left_running_on,
};
use crate::summary::{ClusterActivity, FailureSummary, NodeCondition, ResourceCondition, ResourceSummary, Summary};
use crate::{join_names, join_some, list_services};
use config::ResourceId;
use std::collections::BTreeSet;

/// Maximum time between the starts of outages that are stated with one duration, in milliseconds.
const SAME_TIME_MS: u64 = 2000;

/// Returns the failures of all instances of a primitive, newest last.
pub fn failures_of<'s>(
    summary: &'s Summary,
    resource: &'s ResourceSummary,
) -> impl DoubleEndedIterator<Item = &'s FailureSummary> + Clone {
    summary.failures.iter().filter(|it| it.resource.base_name() == resource.name.as_str())
}

/// Creates the problem of a primitive. All members of a cloned group share a key with the roll-out of their clone.
fn new_problem(resource: &ResourceSummary, cause: String) -> Problem {
    let key = ProblemKind::Service.key(resource.clone.as_ref().unwrap_or(&resource.name));
    Problem { key, ..Problem::new(ProblemKind::Service, &resource.name, cause) }
}

/// Adds a primitive to the problem with the key of `draft`, which is new unless it exists.
fn add_part<'s>(all: &mut Vec<Draft<'s>>, draft: Draft<'s>, resource: &'s ResourceSummary) {
    let at = all.iter().position(|it| it.problem.key == draft.problem.key).unwrap_or(all.len());
    all.extend((at == all.len()).then_some(draft));
    all[at].parts.push(resource);
}

/// Adds the primitives that have failed. Returns all others.
pub(super) fn add_failures<'s>(
    summary: &'s Summary,
    all: &mut Vec<Draft<'s>>,
    wall_ms: u64,
) -> Vec<&'s ResourceSummary> {
    let mut others = Vec::new();
    for resource in &summary.resources {
        // The failures of a stopped resource are not the reason for its state.
        let counts = |it: &&FailureSummary| !it.is_over && resource.state != ResourceCondition::Stopped;
        let failures = failures_of(summary, resource).filter(counts);
        let is_on = |it: &&mut Draft<'_>| failures.clone().all(|one| it.problem.is_of_node(&one.node));
        match failures.clone().next_back() {
            None => others.push(resource),
            Some(_) if let Some(node) = all.iter_mut().find(is_on) => node.parts.push(resource),
            Some(last) => add_part(all, describe_failures(summary, resource, last, wall_ms).into(), resource),
        }
    }
    others
}

fn describe_failures(summary: &Summary, resource: &ResourceSummary, last: &FailureSummary, wall_ms: u64) -> Problem {
    let (name, failures) = (&resource.name, failures_of(summary, resource).filter(|it| !it.is_over));
    let nodes = BTreeSet::from_iter(failures.clone().map(|it| &it.node).filter(|it| **it != last.node));
    let earlier = if nodes.is_empty() { String::new() } else { format!(" (before that on {})", join_some(nodes)) };
    let mut problem = new_problem(
        resource,
        format!("{} failed on {}{earlier}: {}", last.resource, last.node, last.last.trim_end_matches('.')),
    );
    let is_loop = failures.clone().any(|it| it.is_crash_loop);
    let is_unproven = resource.instances.iter().all(|it| it.unproven_ms(wall_ms) > 0 || !it.state.is_up());
    let has_no_node = resource.managed && resource.planned.is_empty() && resource.instances.is_empty();
    problem.since_ms = failures.clone().map(|it| it.wall_ms).min();
    problem.title = match describe_shortage(resource) {
        _ if is_loop && is_unproven => {
            problem.severity = Severity::Critical;
            format!("{name} keeps failing")
        }
        Some(shortage) if resource.is_serving() => format!("{name} {shortage}"),
        Some(_) => format!("{name} is {}", resource.state),
        None => format!("{name} runs again"),
    };
    problem.reaction = match &resource.note {
        _ if has_no_node && last.is_retried => "No node is left now. The cluster tries again after a pause".to_owned(),
        _ if has_no_node => "No node is left on which the cluster would try again".to_owned(),
        Some(note) => note.clone(),
        None if resource.missing() == 0 => format!("It runs on {} now", join_names(&resource.nodes)),
        None if resource.planned.len() > resource.running().instances => "The cluster starts it again".to_owned(),
        None => "No start is planned".to_owned(),
    };
    let is_stuck = has_no_node || !resource.managed || resource.state == ResourceCondition::Blocked;
    problem.remedy = if is_loop || is_stuck || failures.clone().any(|it| it.is_lasting) {
        let cleanup = || Remedy::new("Correct the cause, then", format!("paceline resource cleanup {name}"));
        find_manage_remedy(summary, resource).or_else(|| (has_no_node || !resource.note_has_remedy).then(cleanup))
    } else {
        problem.handling = Handling::Cluster;
        Some(Remedy::new("For details", format!("paceline explain {name}")))
    };
    problem
}

/// Returns the command without which the cluster does not start a resource that is down and unmanaged.
fn find_manage_remedy(summary: &Summary, resource: &ResourceSummary) -> Option<Remedy> {
    let names = [Some(&resource.name), resource.group.as_ref(), resource.clone.as_ref()].into_iter().flatten();
    let find = |name| summary.overrides.iter().find(|it| it.manages.as_ref() == Some(name));
    Some(Remedy::new("To let the cluster start it", &names.filter(|_| is_down(resource)).find_map(find)?.undo))
}

/// Describes a primitive that has not failed, unless it is as it should be.
fn describe_state(resource: &ResourceSummary) -> Option<String> {
    let (name, state) = (&resource.name, resource.state);
    let unmanaged = resource.instances.iter().filter(|_| !resource.managed);
    Some(match describe_shortage(resource) {
        Some(shortage) if resource.running().instances > 0 => format!("{name} {shortage}"),
        Some(_) => format!("{name} is {state}"),
        None if is_down(resource) || state == ResourceCondition::Degraded => format!("{name} is {state}"),
        None if has_unconfirmed_stop(resource) => format!("{name} may still run"),
        None if let Some(it) = unmanaged.clone().find(|it| it.outdated) => {
            format!("{name} still has its old definition on {}", it.node)
        }
        None => format!("{name} is not monitored on {}", resource.instances.iter().find(|it| it.unmonitored)?.node),
    })
}

/// Adds the primitives that have not failed, and are not as they should be. Causes come before those that wait.
pub(super) fn add_shortages<'s>(summary: &'s Summary, all: &mut Vec<Draft<'s>>, others: Vec<&'s ResourceSummary>) {
    let mut affected = Vec::new();
    for resource in others {
        match (describe_state(resource), find_absent_node(all, resource)) {
            (Some(title), _) => affected.push((resource, title)),
            (None, Some(at)) => all[at].parts.push(resource),
            (None, None) => {}
        }
    }
    affected.sort_by_key(|(it, _)| (it.instances.is_empty() && !it.planned.is_empty(), !it.with.is_empty()));
    for (resource, title) in affected {
        match find_cause(all, resource) {
            Some(at) => all[at].parts.push(resource),
            None => add_part(all, describe_own_state(summary, resource, title), resource),
        }
    }
}

/// Returns the index of the problem of a node on which a primitive may still run.
fn find_absent_node(all: &[Draft<'_>], resource: &ResourceSummary) -> Option<usize> {
    all.iter().position(|it| resource.nodes.iter().any(|node| it.problem.is_of_node(node)))
}

/// Returns the index of the problem that explains the state of a primitive.
fn find_cause(all: &[Draft<'_>], resource: &ResourceSummary) -> Option<usize> {
    let find = |test: &dyn Fn(&Draft<'_>) -> bool| all.iter().position(test);
    let is_node = |it: &Draft<'_>| it.problem.kind == ProblemKind::Node;
    let ran_there = find_absent_node(all, resource);
    if ran_there.is_some() || !is_down(resource) && resource.missing() == 0 {
        return ran_there;
    }
    let incident = |it: &ResourceSummary| it.outage.as_ref().map(|it| it.incident);
    let is_related = |other: &&ResourceSummary| {
        is_down(other)
            && (other.group.is_some() && other.group == resource.group
                || resource.with.iter().any(|name| other.has_name(name))
                || incident(other).is_some() && incident(other) == incident(resource))
    };
    let has_place = resource.planned.len() > resource.instances.len() && resource.wait_reason.is_none();
    // The stop of a node that has left in order explains no outage.
    let is_loss = |it: &Draft<'_>| it.problem.handling != Handling::Planned && (resource.outage.is_some() || has_place);
    let is_absence = |it: &Draft<'_>| is_node(it) || it.problem.kind == ProblemKind::Reboot;
    find(&|it| it.parts.iter().any(is_related))
        .or_else(|| find(&|it| is_absence(it) && (is_loss(it) || resource.is_serving() && !is_down(resource))))
        .or_else(|| find(&|it| has_place && !resource.is_serving() && it.has_outage()))
        .or_else(|| find(&|it| it.problem.kind == ProblemKind::Ticket && is_down(resource)))
}

fn describe_own_state<'s>(summary: &Summary, resource: &ResourceSummary, title: String) -> Draft<'s> {
    let (name, note) = (&resource.name, resource.note.clone().unwrap_or_default());
    let is_starting = resource.missing() > 0
        && resource.planned.len() >= resource.wanted.instances
        && resource.state != ResourceCondition::Blocked
        && resource.wait_reason.is_none()
        && summary.activity != ClusterActivity::Idle;
    let is_emptied = |state| matches!(state, NodeCondition::Standby | NodeCondition::Maintenance);
    let lacks_node = resource.missing() > 0 && summary.nodes.iter().any(|it| is_emptied(it.state));
    let mut problem = Problem { title, ..new_problem(resource, note) };
    let explain = || Remedy::new("To see why", format!("paceline explain {name}"));
    problem.remedy = find_manage_remedy(summary, resource).or_else(|| (!resource.note_has_remedy).then(explain));
    problem.handling = match is_down(resource) {
        _ if has_unconfirmed_stop(resource) => Handling::Operator,
        // Many resources are in these states together.
        false if resource.missing() == 0 && resource.instances.iter().any(|it| it.unmonitored && !it.outdated) => {
            problem = Problem { title: problem.title, ..Problem::new(ProblemKind::Maintenance, Topic::Cluster, "") };
            problem.reaction = "The cluster notices no failure during maintenance, and recovers nothing".to_owned();
            Handling::Planned
        }
        _ if is_starting && resource.outage.is_none() && !resource.lacks_promoted => {
            problem = Problem { title: problem.title, ..Problem::new(ProblemKind::Service, Topic::Cluster, "") };
            Handling::Planned
        }
        _ if !resource.managed => Handling::Planned,
        false if lacks_node => Handling::Planned,
        // An agent may need some seconds until it offers a promotion.
        _ if is_starting || resource.lacks_promoted || resource.state == ResourceCondition::Unknown => {
            Handling::Cluster
        }
        _ => Handling::Operator,
    };
    Draft { is_vague: true, ..problem.into() }
}

/// Returns the names of some primitives. A group replaces its members if all of them are included.
fn short_names(summary: &Summary, some: &[&ResourceSummary]) -> Vec<ResourceId> {
    let names = BTreeSet::from_iter(some.iter().map(|it| &it.name));
    let (included, others): (Vec<_>, Vec<_>) = summary.resources.iter().partition(|it| names.contains(&it.name));
    let partial = BTreeSet::from_iter(others.iter().flat_map(|it| &it.group));
    let mut short = Vec::from_iter(
        included
            .iter()
            .map(|it| it.group.as_ref().filter(|group| !partial.contains(group)).unwrap_or(&it.name).clone()),
    );
    short.dedup();
    short
}

/// Completes a problem with the state of its primitives. An outage makes it critical, and becomes its title.
pub(super) fn describe_effect(summary: &Summary, draft: Draft<'_>) -> Problem {
    let is_restart =
        summary.nodes.iter().any(|it| it.is_restarting && draft.problem.key == ProblemKind::Node.key(&it.name));
    let has_outage = draft.has_outage() && draft.problem.kind != ProblemKind::NoQuorum && !is_restart;
    let Draft { mut problem, parts, cause_of_outage, .. } = draft;
    problem.reaction = summary.sentence(&problem.reaction);
    problem.resources = parts.iter().map(|it| it.name.clone()).collect();
    let is_out = |it: &&ResourceSummary| has_outage && (is_down(it) || !it.is_serving());
    let (out, serving): (Vec<_>, Vec<_>) = parts.iter().copied().partition(is_out);
    if problem.kind == ProblemKind::Node && !is_restart {
        problem.details.extend(serving.iter().filter_map(|it| describe_state(it)));
    }
    let certain = Vec::from_iter(out.iter().copied().filter(|it| left_running_on(summary, it).is_none()));
    let named = [&certain, &out, &parts].into_iter().find(|it| !it.is_empty()).unwrap_or(&parts);
    let names = short_names(summary, named);
    let (list, (are, have)) = (list_services(&names), if names.len() == 1 { ("is", "has") } else { ("are", "have") });
    if !has_outage {
        let state = if problem.kind == ProblemKind::Maintenance { "not monitored" } else { "not ready yet" };
        if *problem.subject.topic() == Topic::Cluster && parts.len() > 1 {
            problem.title = format!("{list} {are} {state}");
        }
        return problem;
    }
    problem.cause = cause_of_outage.unwrap_or(problem.cause);
    let times = Vec::from_iter(named.iter().filter_map(|it| down_since(it)));
    let (first, last) = (times.iter().min().copied(), times.iter().max().copied());
    problem.title = match named.iter().filter(|it| has_failed_instance(it)).count() {
        _ if certain.is_empty() => {
            problem.handling = Handling::Operator;
            format!("{list} may be down")
        }
        // An instance that has failed was not stopped, so the service may still work.
        failed @ 1.. if failed == named.len() => format!("{list} {have} failed"),
        1.. => format!("{list} {have} failed or {are} down"),
        0 => {
            let is_measured =
                times.len() == named.len() && named.iter().flat_map(|it| &it.outage).all(|it| !it.began_earlier);
            if is_measured && first.zip(last).is_some_and(|(first, last)| last - first <= SAME_TIME_MS) {
                problem.down = names;
            }
            format!("{list} {are} down")
        }
    };
    problem.incident = named.iter().flat_map(|it| &it.outage).min_by_key(|it| it.down_since_ms).map(|it| it.incident);
    Problem { severity: Severity::Critical, since_ms: first.or(problem.since_ms), ..problem }
}
