//! Reads the configured nodes, and the reported state of each.
//!
//! Nodes are sorted by name, with numbers in names compared as numbers. This order also decides ties between nodes.

use super::node::Node;
use super::options::{ClusterOptions, HealthStrategy};
use super::sets;
use super::unclean;
use crate::index::NodeIx;
use crate::rule::RuleContext;
use crate::situation::{self, NodeStatus, Situation};
use crate::word;
use config::Score;
use std::cmp::Ordering;
use std::collections::BTreeMap;

/// All nodes, with an index by name.
#[derive(Debug, Default)]
pub(crate) struct NodeTable {
    /// Nodes, sorted by name.
    pub(crate) nodes: Vec<Node>,
    /// Indexes of the nodes by name.
    pub(crate) by_name: BTreeMap<String, NodeIx>,
    /// Node of each entry in the situation's status, if it is configured.
    pub(crate) reporting: Vec<Option<NodeIx>>,
}

/// Returns `true` if the scheduler may read a node attribute although the configuration does not name it.
#[must_use]
pub fn is_special_attribute(name: &str) -> bool {
    name.starts_with('#') || name.starts_with("master-") || ["standby", "maintenance", "site-name"].contains(&name)
}

/// Reads the nodes.
pub(crate) fn read(situation: &Situation, options: &ClusterOptions, warnings: &mut Vec<String>) -> NodeTable {
    let context = RuleContext { now_ms: situation.now_ms, ..RuleContext::default() };
    // Reserves room for all nodes, because they are large and expensive to move.
    let mut nodes: Vec<Node> = Vec::with_capacity(situation.configuration.nodes.len());
    let mut known: BTreeMap<&str, ()> = BTreeMap::new();
    for written in &situation.configuration.nodes {
        if known.insert(&written.name, ()).is_none() {
            nodes.push(from_written(written, options, &context));
        }
    }
    nodes.sort_by(|left, right| compare_names(&left.name, &right.name));
    let by_name: BTreeMap<String, NodeIx> =
        nodes.iter().enumerate().map(|(at, node)| (node.name.clone(), NodeIx::new(at))).collect();
    let by_id: BTreeMap<&str, NodeIx> =
        nodes.iter().enumerate().map(|(at, node)| (node.id.as_str(), NodeIx::new(at))).collect();
    let of_status = |status: &NodeStatus| by_id.get(status.id.as_str()).or_else(|| by_name.get(&status.name)).copied();
    let reporting: Vec<Option<NodeIx>> = situation.status.iter().map(of_status).collect();
    for (status, node) in situation.status.iter().zip(&reporting) {
        let Some(node) = node else {
            warnings.push(format!("ignoring the status of {}: the node is not configured", status.name));
            continue;
        };
        apply_status(&mut nodes[node.at()], status, options, &context);
    }
    for node in &mut nodes {
        add_built_in_attributes(node, situation, options);
    }
    NodeTable { nodes, by_name, reporting }
}

fn from_written(written: &situation::Node, options: &ClusterOptions, context: &RuleContext<'_>) -> Node {
    let permanent: BTreeMap<String, String> = sets::merged_values(&written.attributes, context).into_iter().collect();
    Node {
        id: written.id.clone(),
        name: written.name.clone(),
        online: false,
        pending: false,
        unclean: options.fencing_enabled && options.startup_fencing,
        standby: false,
        standby_for: Vec::new(),
        maintenance: false,
        shutdown: false,
        unfenced_at: 0,
        attributes: BTreeMap::new(),
        permanent,
        utilization: sets::to_integers(sets::merged_values(&written.utilization, context)),
        health: Score::ZERO,
        other_resources: 0,
        fence: Vec::new(),
    }
}

/// Adds the permanent attributes that no transient attribute overrides.
fn add_permanent(node: &mut Node) {
    for (name, value) in &node.permanent {
        node.attributes.entry(name.clone()).or_insert_with(|| value.clone());
    }
}

/// Reads the reported state of a node.
fn apply_status(node: &mut Node, status: &NodeStatus, options: &ClusterOptions, context: &RuleContext<'_>) {
    node.attributes = sets::merged_values(&status.attributes, context).into_iter().collect();
    add_permanent(node);
    let transient = sets::to_integers(sets::merged_values(&status.utilization, context));
    node.utilization.extend(transient);
    node.other_resources = status.other_resources.unwrap_or(0);
    read_flags(node);
    unclean::read_presence(node, status, options);
}

/// Reads standby and maintenance mode from the node's attributes.
fn read_flags(node: &mut Node) {
    let flag = |name: &str| node.attributes.get(name).and_then(|value| word::parse_boolean(value));
    node.standby |= flag("standby") == Some(true);
    node.maintenance |= flag("maintenance") == Some(true);
}

/// Adds the built-in attributes, which nodes without a reported status have too.
fn add_built_in_attributes(node: &mut Node, situation: &Situation, options: &ClusterOptions) {
    if node.attributes.is_empty() {
        add_permanent(node);
    }
    let dc = situation.dc.as_deref().is_some_and(|dc| dc == node.id || dc == node.name);
    let unfenced = node.attributes.get("#node-unfenced").and_then(|value| word::split_integer(value));
    node.unfenced_at = unfenced.map_or(0, |(moment, _)| moment);
    node.health = health_score(node, options);
    let cluster_name = Some(options.cluster_name.clone()).filter(|name| !name.is_empty());
    let site = node.attributes.get("site-name").cloned().or_else(|| cluster_name.clone());
    // Nodes with `role = "remote"` differ from members only in this attribute.
    let kind = node.permanent.get("#kind").map_or("cluster", String::as_str).to_owned();
    let mut built_in = |name: &str, value: Option<String>| {
        if let Some(value) = value {
            node.attributes.insert(name.to_string(), value);
        }
    };
    built_in("#cluster-name", cluster_name.clone());
    built_in("#site-name", site);
    built_in("#kind", Some(kind));
    built_in("#is_dc", Some(dc.to_string()));
    let (id, name) = (node.id.clone(), node.name.clone());
    node.attributes.insert("#id".to_string(), id);
    node.attributes.insert("#uname".to_string(), name);
}

/// Returns the sum of the `#health*` attributes, and of `node-health-base` if the strategy is `progressive`.
fn health_score(node: &Node, options: &ClusterOptions) -> Score {
    if options.node_health_strategy == HealthStrategy::None {
        return Score::ZERO;
    }
    let mut sum = match options.node_health_strategy {
        HealthStrategy::Progressive => options.node_health_base,
        _ => Score::ZERO,
    };
    for (_, value) in node.attributes.range("#health".to_string()..).take_while(|(name, _)| name.starts_with("#health"))
    {
        sum += match value.to_ascii_lowercase().as_str() {
            "red" => options.node_health_red,
            "yellow" => options.node_health_yellow,
            "green" => options.node_health_green,
            _ => word::parse_score(value).unwrap_or_default(),
        };
    }
    sum
}

/// Compares names: letters without regard to case, sequences of digits as numbers.
#[must_use]
pub(crate) fn compare_names(left: &str, right: &str) -> Ordering {
    let (mut left, mut right) = (left.as_bytes(), right.as_bytes());
    loop {
        match (left.first(), right.first()) {
            (None, None) => return Ordering::Equal,
            (None, Some(_)) => return Ordering::Less,
            (Some(_), None) => return Ordering::Greater,
            (Some(a), Some(b)) if a.is_ascii_digit() && b.is_ascii_digit() => {
                let (left_number, left_rest) = split_number(left);
                let (right_number, right_rest) = split_number(right);
                let order = left_number.len().cmp(&right_number.len()).then_with(|| left_number.cmp(right_number));
                if order.is_ne() {
                    return order;
                }
                (left, right) = (left_rest, right_rest);
            }
            (Some(a), Some(b)) => {
                let order = a.to_ascii_lowercase().cmp(&b.to_ascii_lowercase());
                if order.is_ne() {
                    return order;
                }
                (left, right) = (&left[1..], &right[1..]);
            }
        }
    }
}

/// Splits a text into the number at its beginning, without leading zeros, and the rest.
fn split_number(text: &[u8]) -> (&[u8], &[u8]) {
    let end = text.iter().position(|byte| !byte.is_ascii_digit()).unwrap_or(text.len());
    let zeros = text[..end].iter().take_while(|byte| **byte == b'0').count();
    (&text[zeros..end], &text[end..])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_in_names_are_numbers() {
        let mut names = vec!["node10", "node2", "Node1", "a", "node02b"];
        names.sort_by(|left, right| compare_names(left, right));
        assert_eq!(names, ["a", "Node1", "node2", "node02b", "node10"]);
    }
}
