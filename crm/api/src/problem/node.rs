//! Problems of nodes: no quorum, missing nodes, fencing and reboots.

use super::find::Draft;
use super::{Handling, Problem, ProblemKind, Remedy, Severity};
use crate::health::{is_down, is_present};
use crate::summary::{ClusterActivity, FencingSummary, NodeCondition, NodeSummary, Summary};
use crate::{format_count, join_names, join_some};
use membership::Quorum;

/// Returns the problem of a partition without quorum, unless the last of two nodes is fencing the other.
pub(super) fn find_lost_quorum(summary: &Summary) -> Option<Draft<'_>> {
    let Quorum { quorate, votes, expected, needed, awaited, blank, opponent, .. } = &summary.quorum;
    if *quorate || summary.fencing.iter().any(|it| Some(&it.node) == opponent.as_ref()) {
        return None;
    }
    let others = summary.nodes.iter().filter(|it| it.name != summary.node);
    let missing = Vec::from_iter(others.filter(|it| !it.state.is_member() && !it.is_remote));
    let (names, blanks) = (join_some(missing.iter().map(|it| &it.name)), join_names(blank));
    let numbers = format!("{votes} of {expected} votes, {needed} needed");
    let last_resort = |advice, command| Remedy { can_lose_data: true, ..Remedy::new(advice, command) };
    let check = Remedy::new(format!("Check {names}, and the network between the nodes"), "paceline quorum status");
    let (cause, remedy) = match opponent {
        Some(node) => (
            format!("it waits until {node} returns or is fenced, and services continue to run"),
            Remedy::new(format!("If you know that {node} is off"), format!("paceline fencing confirm {node}")),
        ),
        None if !blank.is_empty() && *votes == 0 => (
            format!("the state of the cluster is missing on {blanks}, and a new cluster waits for all its nodes"),
            last_resort(
                "Start a node that has the state. If none has, and there is a backup",
                "paceline cluster restore FILE",
            ),
        ),
        None if !awaited.is_empty() => (format!("waiting for {} to join (`wait-for-all`)", join_names(awaited)), check),
        None if !blank.is_empty() => (
            format!("{numbers}. The state of the cluster is missing on {blanks}, and a node without it has no vote"),
            last_resort("Start the other nodes. If they are lost or were removed", "paceline quorum force"),
        ),
        None if missing.is_empty() => (numbers, Remedy { advice: "For the missing votes".to_owned(), ..check }),
        None if summary.dc.is_none() => (format!("it has not joined {names} yet"), check),
        None => (format!("it does not reach {names} ({numbers})"), check),
    };
    let is_starting = summary.dc.is_none() || missing.iter().all(|it| it.state != NodeCondition::Unclean);
    let problem = Problem {
        // If the other nodes have quorum, they report the same problem, and its end.
        key: ProblemKind::Node.key(&summary.node),
        severity: Severity::Critical,
        handling: if is_starting { Handling::Cluster } else { Handling::Operator },
        title: format!("{} has no quorum", summary.node),
        reaction: format!(
            "Nothing is started here{}",
            if is_starting { "" } else { ". The others may still run the services" }
        ),
        remedy: Some(remedy),
        ..Problem::new(ProblemKind::NoQuorum, &summary.node, cause)
    };
    let parts = summary.resources.iter().filter(|it| is_down(it)).collect();
    Some(Draft { parts, is_vague: summary.dc.is_none(), ..problem.into() })
}

/// Returns the problem of a node that is missing or must be fenced.
pub(super) fn find_node_problem<'s>(summary: &Summary, node: &NodeSummary) -> Option<Draft<'s>> {
    let NodeSummary { name, state, note, .. } = node;
    let fencing = summary.fencing.iter().find(|it| it.node == *name);
    let reboots = summary.reboots.takes_down(name) && *state != NodeCondition::Unclean && node.fenced_ms.is_none();
    if fencing.is_none() && (is_present(*state) || reboots) {
        return None;
    }
    let cause = note.as_ref().map_or_else(String::new, |note| format!("it {note}"));
    let mut problem = Problem::new(ProblemKind::Node, name, cause);
    (problem.title, problem.since_ms) = (format!("{name} is {state}"), node.fenced_ms);
    problem.handling = match state {
        _ if let Some(fencing) = fencing => return Some(describe_fencing(summary, node, fencing, problem).into()),
        _ if node.is_restarting => {
            problem.title = format!("the daemon of {name} restarts");
            Handling::Planned
        }
        NodeCondition::Unclean if note.is_none() => {
            problem.cause = format!("{name} was lost, and may still run services");
            Handling::Cluster
        }
        NodeCondition::Unclean => Handling::Operator,
        // The host needs an operator when the failover has ended.
        _ if node.fenced_ms.is_some() && summary.activity == ClusterActivity::Idle => Handling::Operator,
        _ if node.fenced_ms.is_some() => Handling::Cluster,
        NodeCondition::NotSeen => Handling::Cluster,
        // A node that only votes is not fenced, so nothing shows whether it has left in order.
        _ => Handling::Planned,
    };
    problem.remedy = match &node.guest_of {
        _ if state.is_member() || *state == NodeCondition::Unclean => None,
        Some(resource) => Some(Remedy::new("It is a guest; see", format!("paceline explain {resource}"))),
        None => {
            Some(Remedy::new(format!("Check the power and network of {name}, or run there"), "paceline cluster start"))
        }
    };
    let named = note.as_ref().map(|note| format!("{name} {note}"));
    let cause_of_outage = named.or_else(|| problem.cause.is_empty().then(|| problem.title.clone()));
    Some(Draft { is_vague: true, cause_of_outage, ..problem.into() })
}

fn describe_fencing(summary: &Summary, node: &NodeSummary, fencing: &FencingSummary, problem: Problem) -> Problem {
    let FencingSummary { node: name, failed_attempts, next_attempt_ms, last_failure, reason, .. } = fencing;
    let (cause, has_failed) = (format!("{name} is being fenced: {reason}"), *failed_attempts > 0);
    if !has_failed && (next_attempt_ms.is_some() || !summary.quorum.quorate) {
        let reaction = "The failover waits until it is confirmed off".to_owned();
        return Problem { cause, reaction, handling: Handling::Cluster, ..problem };
    }
    let why = last_failure.as_deref().unwrap_or("no fence device is usable").trim_end_matches('.');
    let before = if node.state.is_member() { format!("must be fenced ({reason})") } else { "was lost".to_owned() };
    let next = if next_attempt_ms.is_some() { "the cluster keeps trying" } else { "no node can try now" };
    let tries = format_count(*failed_attempts as usize, "attempt");
    let advice = format!("Repair the device. Or switch {name} off, and then");
    Problem {
        severity: Severity::Critical,
        cause: format!("fencing of {name} fails: {why}"),
        reaction: format!("{name} {before}, and the failover waits. After {tries}, {next}"),
        remedy: Some(Remedy::new(advice, format!("paceline fencing confirm {name}"))),
        ..problem
    }
}

/// Returns the reboot of a node that goes as planned.
pub(super) fn find_reboot(summary: &Summary) -> Option<Problem> {
    let turn =
        summary.reboots.begun_turn().filter(|_| summary.risks.iter().all(|it| it.kind != ProblemKind::Reboot))?;
    Some(Problem {
        title: format!("the reboot of node {} is not complete", turn.node),
        handling: Handling::Planned,
        since_ms: Some(turn.wall_ms),
        ..Problem::new(ProblemKind::Reboot, &turn.node, "")
    })
}
