//! Health of the cluster, and the problems that determine it.

use crate::replication::ReplicationState;
use crate::risk::RiskKind;
use crate::summary::{NodeCondition, ResourceCondition, ResourceSummary, Summary, quorum_warning};
use config::NodeId;

/// State of the cluster, as exit status of a check plugin (Nagios, Icinga, Checkmk, Sensu).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Health {
    /// The cluster has no problems.
    Ok = 0,
    /// A service or its redundancy is at risk.
    Warning = 1,
    /// A service is down, or the cluster cannot recover services.
    Critical = 2,
}

impl Health {
    /// Returns the word with which a check plugin begins its output.
    #[must_use]
    pub fn label(self) -> &'static str {
        match self {
            Health::Ok => "OK",
            Health::Warning => "WARNING",
            Health::Critical => "CRITICAL",
        }
    }
}

/// Problem that needs an operator.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// Severity of the problem.
    pub health: Health,
    /// Name of the node or resource that the problem is about; empty for the whole cluster.
    pub about: String,
    /// Description of the problem.
    pub text: String,
    /// Part of the summary that has the details.
    pub source: ProblemSource,
}

/// Part of a [`Summary`] that a [`Problem`] comes from. The number is the index in its list.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ProblemSource {
    /// Lack of quorum.
    Quorum,
    /// Entry of `fencing`.
    Fencing(usize),
    /// Entry of `nodes`.
    Node(usize),
    /// Entry of `resources`.
    Resource(usize),
    /// Entry of `failures`.
    Failure(usize),
    /// Entry of `risks`.
    Risk(usize),
    /// Reboots, or other planned work.
    PlannedWork,
}

/// Returns all problems, the most severe first.
#[must_use]
pub fn sorted_problems(summary: &Summary) -> Vec<Problem> {
    let mut problems = find_problems(summary);
    problems.sort_by_key(|problem| std::cmp::Reverse(problem.health));
    problems
}

/// Returns `true` if a node is a member and is not leaving.
#[must_use]
pub fn is_present(state: NodeCondition) -> bool {
    state.is_member() && state != NodeCondition::Leaving
}

/// Returns `true` if a resource has failed, or should run or be promoted but cannot.
#[must_use]
pub fn is_down(resource: &ResourceSummary) -> bool {
    match resource.state {
        ResourceCondition::Stopped if (resource.disabled || resource.intended) && resource.nodes.is_empty() => false,
        ResourceCondition::Failed | ResourceCondition::Blocked => true,
        ResourceCondition::Unknown if !resource.managed => false,
        ResourceCondition::Stopped if resource.note.is_some() => true,
        _ if resource
            .instances
            .iter()
            .flat_map(|it| &it.replication)
            .any(|it| it.state == ReplicationState::Blocked) =>
        {
            true
        }
        _ if !resource.managed
            && has_failed_instance(resource)
            && !resource.promoted.is_empty()
            && resource.running().promoted == 0 =>
        {
            true
        }
        _ => resource.lacks_promoted || resource.outage.is_some() && resource.missing() > 0,
    }
}

/// Returns `true` if an instance has failed and was not stopped, so that it may still provide the service.
#[must_use]
pub fn has_failed_instance(resource: &ResourceSummary) -> bool {
    resource.instances.iter().any(|it| it.state == ResourceCondition::Failed)
}

/// Returns the node on which a resource was left running when the daemon stopped. It probably still runs there.
#[must_use]
pub fn left_running_on<'s>(summary: &'s Summary, resource: &ResourceSummary) -> Option<&'s NodeId> {
    let serving = if resource.promoted.is_empty() { &resource.nodes } else { &resource.promoted };
    summary.nodes.iter().find(|it| it.state == NodeCondition::Offline && serving.contains(&it.name)).map(|it| &it.name)
}

/// Returns `true` if a resource should be stopped, and the cluster needs an operator to find out whether it is.
#[must_use]
pub fn has_unconfirmed_stop(resource: &ResourceSummary) -> bool {
    resource.state == ResourceCondition::Unknown && resource.wanted.instances == 0 && resource.wait_reason.is_some()
}

/// Returns the resources that are down. If there are any, this includes those that are still starting, because the
/// others may only wait for these.
pub fn down_resources<'s>(all: impl Iterator<Item = &'s ResourceSummary> + Clone) -> Vec<&'s ResourceSummary> {
    let has_down = all.clone().any(is_down);
    all.filter(|it| is_down(it) || has_down && it.state == ResourceCondition::Starting && !it.is_serving()).collect()
}

/// Describes the instances that a resource lacks, as the rest of a sentence after its name.
#[must_use]
pub fn describe_shortage(resource: &ResourceSummary) -> Option<String> {
    let (running, wanted) = (resource.running(), resource.wanted);
    (resource.missing() > 0).then(|| match running.promoted {
        _ if running.instances == 0 => "should run and does not".to_owned(),
        0 if wanted.promoted > 0 => "should be promoted and is not".to_owned(),
        promoted if promoted < wanted.promoted => format!("has {promoted} of {} promoted instances", wanted.promoted),
        _ => format!("has {} of {} instances", running.instances, wanted.instances),
    })
}

fn find_problems(summary: &Summary) -> Vec<Problem> {
    let mut findings = Vec::new();
    let mut add = |source, health, about: &dyn ToString, text| {
        findings.push(Problem { health, about: about.to_string(), text, source });
    };
    let quorum = quorum_warning(&summary.quorum);
    quorum.iter().for_each(|text| add(ProblemSource::Quorum, Health::Critical, &"", text.clone()));
    for (index, fencing) in summary.fencing.iter().enumerate() {
        let (node, source) = (&fencing.node, ProblemSource::Fencing(index));
        if fencing.failed_attempts == 0 {
            add(source, Health::Warning, node, format!("{node} is being fenced: {}", fencing.reason));
        } else {
            let why = fencing.last_failure.as_deref().unwrap_or("no reason given");
            let remedy = format!("If you know that it is off: paceline fencing confirm {node}");
            add(source, Health::Critical, node, format!("{node} cannot be fenced: {why}. {remedy}"));
        }
    }
    for (index, node) in summary.nodes.iter().enumerate().filter(|(_, node)| !is_present(node.state)) {
        add(ProblemSource::Node(index), Health::Warning, &node.name, format!("node {} is {}", node.name, node.state));
    }
    let reboots =
        |node| summary.reboots.empties(node) || summary.reboots.begun_turn().is_some_and(|it| it.node == *node);
    for node in summary.nodes.iter().filter(|it| is_present(it.state) && reboots(&it.name)) {
        let text = format!("the reboot of node {} is not complete", node.name);
        add(ProblemSource::PlannedWork, Health::Warning, &node.name, text);
    }
    for (index, resource) in summary.resources.iter().enumerate() {
        if let Some((health, text)) = find_resource_problem(summary, resource) {
            add(ProblemSource::Resource(index), health, &resource.name, text);
        }
    }
    let down = |name| summary.resources.iter().any(|resource| resource.name == name && !resource.state.is_up());
    let failures = || summary.failures.iter().enumerate().filter(|(_, it)| !it.is_over && !down(it.resource.clone()));
    for (index, it) in failures() {
        // The failures of a resource are one problem. In a crash loop, its missing instances are that problem.
        let name = it.resource.base_name();
        let same = || failures().filter(|(_, other)| other.resource.base_name() == name);
        let is_short = summary.resources.iter().any(|one| one.name.as_str() == name && one.missing() > 0);
        if same().all(|(other, _)| other <= index) && !(is_short && it.count > 1) {
            let others = crate::text::join_names(same().map(|(_, other)| &other.node).filter(|node| **node != it.node));
            let also = if others.is_empty() { others } else { format!("; before that on {others}") };
            add(ProblemSource::Failure(index), Health::Warning, &it.resource, format!("{it}{also}"));
        }
    }
    for (index, risk) in summary.risks.iter().enumerate().filter(|(_, risk)| quorum.as_ref() != Some(&risk.text)) {
        let health = if risk.kind == RiskKind::RunsTwice { Health::Critical } else { Health::Warning };
        add(ProblemSource::Risk(index), health, &risk.subject, risk.text.clone());
    }
    summary.procedures.iter().for_each(|text| add(ProblemSource::PlannedWork, Health::Ok, &"", text.clone()));
    findings
}

fn find_resource_problem(summary: &Summary, resource: &ResourceSummary) -> Option<(Health, String)> {
    let (name, state) = (&resource.name, resource.state);
    let why = resource.note.as_ref().map(|note| format!(" ({note})")).unwrap_or_default();
    if is_down(resource) && !summary.quorum.quorate && !resource.is_serving() {
        return Some((Health::Critical, format!("the state of {name} is unknown{why}")));
    }
    if is_down(resource) {
        let state = if has_failed_instance(resource) && state.is_up() { ResourceCondition::Failed } else { state };
        let has_failed = matches!(state, ResourceCondition::Failed | ResourceCondition::Blocked);
        return Some((
            Health::Critical,
            format!("{name} is {}{why}", if has_failed { state.as_str() } else { "down" }),
        ));
    }
    let text = if let Some(shortage) = describe_shortage(resource) {
        let text = if resource.running().instances == 0 { format!("is {state}") } else { shortage };
        format!("{name} {text}{why}")
    } else if state == ResourceCondition::Degraded {
        format!("{name} is degraded{why}")
    } else if has_unconfirmed_stop(resource) {
        format!("{name} may still run{why}")
    } else if !resource.managed
        && let Some(it) = resource.instances.iter().find(|it| it.outdated)
    {
        format!("{name} still has its old definition on {}", it.node)
    } else {
        let it = resource.instances.iter().find(|it| it.unmonitored)?;
        format!("{name} is unmanaged on {}, and not monitored", it.node)
    };
    Some((Health::Warning, text))
}
