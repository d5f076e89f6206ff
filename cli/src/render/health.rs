//! State of the cluster in one line, for monitoring systems.

use crate::render::text::clean;
use api::format_count;
use api::risk::RiskKind;
use api::summary::{NodeCondition, ResourceCondition, ResourceSummary, Summary, quorum_warning};

/// State of the cluster, as exit status of a check plugin (Nagios, Icinga, Checkmk, Sensu).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Health {
    /// The cluster has no problems.
    Ok = 0,
    /// A service or its redundancy is at risk.
    Warning = 1,
    /// A service is down, or the cluster cannot recover services.
    Critical = 2,
}

impl Health {
    fn label(self) -> &'static str {
        match self {
            Health::Ok => "OK",
            Health::Warning => "WARNING",
            Health::Critical => "CRITICAL",
        }
    }
}

/// Problem that needs an operator.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Problem {
    /// Severity of the problem.
    pub(crate) health: Health,
    /// Name of the node or resource that the problem is about; empty for the whole cluster.
    pub(crate) about: String,
    /// Description of the problem.
    pub(crate) text: String,
}

/// Returns all problems, the most severe first.
pub(crate) fn sorted_problems(summary: &Summary) -> Vec<Problem> {
    let mut problems = find_problems(summary);
    problems.sort_by_key(|problem| std::cmp::Reverse(problem.health));
    problems
}

/// Returns the state and its description, most severe problem first.
pub(crate) fn check_health(summary: &Summary) -> (Health, String) {
    let findings = sorted_problems(summary);
    let worst = findings.first().map_or(Health::Ok, |problem| problem.health);
    let online = summary.nodes.iter().filter(|node| is_present(node.state)).count();
    let running = summary.resources.iter().filter(|resource| resource.state.is_up()).count();
    let (nodes, resources) = (summary.nodes.len(), summary.resources.len());
    let text = match findings.is_empty() {
        true => {
            format!(
                "{online} of {} online, {running} of {} up",
                format_count(nodes, "node"),
                format_count(resources, "resource")
            )
        }
        false => findings.into_iter().map(|problem| problem.text).collect::<Vec<_>>().join("; "),
    };
    // In the output of a plugin, a bar separates the text from the performance data.
    let text = clean(&text).replace('|', "/");
    let line = format!(
        "{} {}: {text} | nodes={online};;;0;{nodes} resources={running};;;0;{resources}",
        worst.label(),
        clean(&summary.cluster)
    );
    (worst, line)
}

/// Returns `true` if a node is a member and is not leaving.
fn is_present(state: NodeCondition) -> bool {
    state.is_member() && state != NodeCondition::Leaving
}

/// Returns `true` if a resource has failed, or should run or be promoted but cannot.
pub(crate) fn is_down(resource: &ResourceSummary) -> bool {
    match resource.state {
        ResourceCondition::Stopped | ResourceCondition::Failed
            if (resource.disabled || resource.intended) && resource.nodes.is_empty() =>
        {
            false
        }
        ResourceCondition::Failed | ResourceCondition::Blocked => true,
        ResourceCondition::Stopped if resource.note.is_some() => true,
        _ => resource.lacks_promoted,
    }
}

fn find_problems(summary: &Summary) -> Vec<Problem> {
    let mut findings = Vec::new();
    let mut add =
        |health, about: &dyn ToString, text| findings.push(Problem { health, about: about.to_string(), text });
    let quorum = quorum_warning(&summary.quorum);
    quorum.iter().for_each(|text| add(Health::Critical, &"", text.clone()));
    for fencing in &summary.fencing {
        let node = &fencing.node;
        if fencing.failed_attempts == 0 {
            add(Health::Warning, node, format!("{node} is being fenced: {}", fencing.reason));
        } else {
            let why = fencing.last_failure.as_deref().unwrap_or("no reason given");
            let remedy = format!("If you know that it is off: paceline fencing confirm {node}");
            add(Health::Critical, node, format!("{node} cannot be fenced: {why}. {remedy}"));
        }
    }
    for node in summary.nodes.iter().filter(|node| !is_present(node.state)) {
        add(Health::Warning, &node.name, format!("node {} is {}", node.name, node.state));
    }
    for resource in &summary.resources {
        let (name, state) = (&resource.name, resource.state);
        let why = resource.note.as_ref().map(|note| format!(" ({note})")).unwrap_or_default();
        if is_down(resource) {
            let has_failed = matches!(state, ResourceCondition::Failed | ResourceCondition::Blocked);
            add(Health::Critical, name, format!("{name} is {}{why}", if has_failed { state.as_str() } else { "down" }));
        } else if state == ResourceCondition::Degraded {
            add(Health::Warning, name, format!("{name} is degraded{why}"));
        }
    }
    let down = |name| summary.resources.iter().any(|resource| resource.name == name && !resource.state.is_up());
    for failure in summary.failures.iter().filter(|failure| !down(failure.resource.clone())) {
        let text = format!("{} failed on {}: {}", failure.resource, failure.node, failure.last);
        add(Health::Warning, &failure.resource, text);
    }
    for risk in summary.risks.iter().filter(|risk| quorum.as_ref() != Some(&risk.text)) {
        let health = if risk.kind == RiskKind::RunsTwice { Health::Critical } else { Health::Warning };
        add(health, &risk.subject, risk.text.clone());
    }
    summary.procedures.iter().for_each(|text| add(Health::Ok, &"", text.clone()));
    findings
}
