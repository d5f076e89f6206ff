//! Judges the reports of the members on a new cluster file: missing software, and fence devices that do not work.

use crate::failure::Failure;
use api::HostReport;
use config::{Config, NodeId};
use std::collections::{BTreeMap, BTreeSet};

/// Returns the warnings for a file, or refuses it. It is refused if a fence device does not work, or if it interrupts
/// services while one of its resources can run on no node: that is probably a typing error.
pub(crate) fn check_reports(
    config: &Config,
    reports: &BTreeMap<NodeId, HostReport>,
    silent: &BTreeSet<NodeId>,
    interrupts: bool,
) -> Result<Vec<String>, Failure> {
    let devices: Vec<&String> = reports.values().flat_map(|report| &report.devices).collect();
    if !devices.is_empty() {
        return Err(refusal("a fence device does not work", devices));
    }
    let is_host = |node: &NodeId| config.nodes.get(node).is_some_and(|it| !it.is_vote_only() && !it.is_remote());
    let hosts = || reports.iter().filter(|(node, _)| is_host(node));
    let resources = group_nodes(hosts().flat_map(|(node, it)| it.resources.iter().map(move |found| (found, node))));
    let alerts = group_nodes(reports.iter().flat_map(|(node, it)| it.alerts.iter().map(move |found| (found, node))));
    // Silent members and remote nodes may have what the others lack.
    let members = reports.keys().chain(silent).filter(|node| is_host(node)).count();
    let usable = members + config.nodes.values().filter(|node| node.is_remote()).count();
    let nowhere = resources.iter().filter(|(_, nodes)| nodes.len() == usable);
    let nowhere: Vec<String> = nowhere.map(|((resource, why), _)| format!("{resource}: {why}")).collect();
    if interrupts && !nowhere.is_empty() {
        return Err(refusal("services would stop, and no node can run what replaces them", nowhere));
    }
    let resources = resources.iter().map(|((name, why), on)| format!("{name} cannot run on {}: {why}", on.join(", ")));
    let alerts = alerts.iter().map(|((name, why), on)| format!("the alert {name} fails on {}: {why}", on.join(", ")));
    let unchecked = silent.iter().map(|node| format!("{node} did not check the file in time"));
    Ok(resources.chain(alerts).chain(unchecked).collect())
}

/// Returns the nodes that have reported each problem.
fn group_nodes<'n, P: Ord>(found: impl Iterator<Item = (P, &'n NodeId)>) -> BTreeMap<P, Vec<&'n str>> {
    let mut nodes: BTreeMap<P, Vec<&str>> = BTreeMap::new();
    found.for_each(|(problem, node)| nodes.entry(problem).or_default().push(node.as_str()));
    nodes
}

fn refusal(what: &str, causes: Vec<impl std::fmt::Display>) -> Failure {
    let failure = Failure::refused(format!("nothing was changed: {what}"));
    causes.into_iter().fold(failure, |failure, cause| failure.because(cause)).hint("to skip this check, add --force")
}
