//! Judges the reports of the members on a new cluster file: missing software, and fence devices that do not work.

use api::HostReport;
use api::control::PlannedAction;
use api::image::describe_difference;
use client::Failure;
use config::{Config, NodeId};
use std::collections::{BTreeMap, BTreeSet};

/// Returns the warnings for a file, or refuses it. It is refused if a fence device does not work, if an agent rejects
/// its parameters, or if it interrupts services while one of its resources can run on no node: that is probably a
/// typing error.
pub(crate) fn check_reports(
    config: &Config,
    reports: &BTreeMap<NodeId, HostReport>,
    silent: &BTreeSet<NodeId>,
    actions: &[PlannedAction],
) -> Result<Vec<String>, Failure> {
    let devices: Vec<&String> = reports.values().flat_map(|report| &report.devices).collect();
    if !devices.is_empty() {
        return Err(refusal("a fence device does not work", devices));
    }
    let with_nodes = |texts: fn(&HostReport) -> &[String]| -> Vec<String> {
        let found = group_nodes(reports.iter().flat_map(|(node, it)| texts(it).iter().map(move |text| (text, node))));
        found.iter().map(|(text, on)| format!("on {}, {text}", on.join(", "))).collect()
    };
    let rejections = with_nodes(|it| &it.rejections);
    if !rejections.is_empty() {
        return Err(refusal("a resource would not work", rejections));
    }
    let is_host = |node: &NodeId| config.nodes.get(node).is_some_and(|it| !it.is_vote_only() && !it.is_remote());
    let hosts = || reports.iter().filter(|(node, _)| is_host(node));
    let resources = group_nodes(hosts().flat_map(|(node, it)| it.resources.iter().map(move |found| (found, node))));
    let alerts = group_nodes(reports.iter().flat_map(|(node, it)| it.alerts.iter().map(move |found| (found, node))));
    // Silent members may have what the others lack. So may a remote node, but that helps only if it is chosen.
    let members = reports.keys().chain(silent).filter(|node| is_host(node)).count();
    let starts = actions
        .iter()
        .flat_map(|it| &it.call)
        .filter(|it| config::OperationName::named(&it.operation).is_some_and(config::OperationName::brings_up));
    let remote: BTreeSet<&str> =
        starts.filter(|it| config.is_remote(&it.node)).map(|it| it.resource.base_name()).collect();
    let nowhere =
        resources.iter().filter(|((name, _), nodes)| nodes.len() == members && !remote.contains(name.as_str()));
    let nowhere: Vec<String> = nowhere.map(|((resource, why), _)| format!("{resource}: {why}")).collect();
    if actions.iter().any(|it| it.interrupts.is_some()) && !nowhere.is_empty() {
        return Err(refusal("services would stop, and no node can run what replaces them", nowhere));
    }
    let resources = resources.iter().filter_map(|((name, why), on)| {
        let allowed = config.allowed_nodes(name.as_str());
        let on = Vec::from_iter(on.iter().copied().filter(|node| allowed.iter().any(|it| it.as_str() == *node)));
        (!on.is_empty()).then(|| format!("{name} cannot run on {}: {why}", on.join(", ")))
    });
    let alerts = alerts.iter().map(|((name, why), on)| format!("the alert {name} fails on {}: {why}", on.join(", ")));
    let unchecked = silent.iter().map(|node| format!("{node} did not check the file in time"));
    let images = config
        .resources
        .values()
        .filter_map(|agent| describe_difference(agent, hosts().map(|(node, it)| (node, &it.images))));
    Ok(resources
        .chain(BTreeSet::from_iter(images))
        .chain(alerts)
        .chain(with_nodes(|it| &it.warnings))
        .chain(unchecked)
        .collect())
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

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{from_value, json};

    #[test]
    fn a_remote_node_excuses_missing_software_only_if_the_resource_starts_there() {
        let file = "cluster.name = 't'\nnodes.a.addresses = ['a']\nnodes.far = { addresses = ['f'], role = 'remote' }";
        let config = config::parse(file).config.unwrap();
        let resources = [(config::ResourceId::new("web").unwrap(), "no image".to_owned())].into();
        let reports = [(NodeId::new("a").unwrap(), HostReport { resources, ..HostReport::default() })].into();
        for node in ["a", "far"] {
            let start =
                json!({ "what": "", "why": "", "call": { "operation": "start", "resource": "web", "node": node } });
            let actions =
                [json!({ "what": "", "why": "", "interrupts": "web" }), start].map(|it| from_value(it).unwrap());
            assert_eq!(check_reports(&config, &reports, &BTreeSet::new(), &actions).is_ok(), node == "far");
        }
    }
}
