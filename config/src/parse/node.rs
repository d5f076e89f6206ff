//! Parser of `[nodes.NAME]`.

use super::fields::Fields;
use super::value::Located;
use crate::address::Address;
use crate::id::{DeviceId, NodeId, ResourceId};
use crate::node::{Node, NodeRole};
use crate::option::NODE;
use crate::pacemaker_value::parse_boolean;
use crate::position::{ConfigPart, Positions};
use crate::report::Report;
use std::collections::BTreeMap;

/// Maximum number of nodes in the ring of a cluster.
pub(crate) const MAX_NODES: usize = 64;

/// Maximum number of nodes in a cluster, with remote nodes.
const MAX_ALL_NODES: usize = 1024;

/// Fencing levels in the tables of nodes; `None` if a node has no option `fencing`.
pub(super) type NodeLevels = BTreeMap<NodeId, Option<Vec<Vec<DeviceId>>>>;

/// Reads all nodes and the fencing levels in their tables.
pub(super) fn read(
    file: &Fields<'_>,
    spots: &mut Positions,
    report: &mut Report<'_>,
) -> (BTreeMap<NodeId, Node>, NodeLevels) {
    let tables = file.named_tables("nodes");
    if tables.is_empty() {
        let hint = "write [nodes.NAME] with addresses = [\"...\"] for each node".to_owned();
        report.missing(file.span_of("nodes"), "the file has no nodes".to_owned(), Some(hint));
    }
    let mut ring_nodes = 0;
    let mut nodes = BTreeMap::new();
    let mut levels = BTreeMap::new();
    for (name, table) in tables {
        let id = super::parse_name(name, "node", NodeId::new, report);
        let fields = Fields::read(&NODE, name.value, name.span.clone(), table, report);
        let Some(id) = id.map(|id| id.value) else { continue };
        spots.set(ConfigPart::Node(id.clone()), name.span.clone());
        let attributes = super::to_map(fields.pairs("attributes"));
        let has_attribute = |name: &str| attributes.get(name).and_then(|text| parse_boolean(text)) == Some(true);
        let role = match fields.choice("role") {
            "vote-only" => NodeRole::VoteOnly,
            "remote" => NodeRole::Remote,
            _ => NodeRole::Member,
        };
        let votes = if role == NodeRole::Remote { 0 } else { fields.integer("votes") };
        if role == NodeRole::Remote && fields.has("votes") {
            report.error(
                fields.span_of("votes"),
                format!("the remote node `{id}` has no vote"),
                Some("remove `votes`".to_owned()),
            );
        }
        ring_nodes += usize::from(role != NodeRole::Remote);
        let limits = [
            (ring_nodes, MAX_NODES, "in its ring; give others role = \"remote\""),
            (nodes.len() + 1, MAX_ALL_NODES, "in all"),
        ];
        if let Some((_, most, what)) = limits.into_iter().find(|(number, most, _)| number > most) {
            report.error(name.span.clone(), format!("a cluster has at most {most} nodes {what}"), None);
            break;
        }
        let node = Node {
            name: id.clone(),
            addresses: read_addresses(&id, &fields, spots, report),
            votes,
            role,
            guest_of: fields.text("guest-of").and_then(|name| ResourceId::new(name.value).ok()),
            has_all_resources: role == NodeRole::Remote && fields.bool(crate::given_nodes::ALL_RESOURCES),
            standby: fields.bool("standby") || has_attribute("standby"),
            maintenance: fields.bool("maintenance") || has_attribute("maintenance"),
            attributes,
        };
        levels.insert(id.clone(), fields.has("fencing").then(|| read_levels(&id, &fields, spots, report)));
        nodes.insert(id, node);
    }
    (nodes, levels)
}

fn read_addresses(id: &NodeId, fields: &Fields<'_>, spots: &mut Positions, report: &mut Report<'_>) -> Vec<String> {
    let texts = fields.texts("addresses");
    for (link, text) in texts.iter().enumerate() {
        spots.set(ConfigPart::Address(id.clone(), link), text.span.clone());
        if let Err(error) = Address::parse(text.value) {
            let message = format!("invalid address {:?}: {error}", text.value);
            let hint = "write HOST or HOST:PORT, and brackets around IPv6: \"[fd00::1]:5405\"".to_owned();
            report.error(text.span.clone(), message, Some(hint));
        }
    }
    texts.iter().map(|text| text.value.to_owned()).collect()
}

fn read_levels(id: &NodeId, fields: &Fields<'_>, spots: &mut Positions, report: &mut Report<'_>) -> Vec<Vec<DeviceId>> {
    let mut levels: Vec<Vec<DeviceId>> = Vec::new();
    for names in fields.levels("fencing") {
        let mut level = Vec::new();
        for text in names {
            let device: Option<Located<DeviceId>> = super::parse_name(text, "fence device", DeviceId::new, report);
            if let Some(device) = device {
                spots.set(ConfigPart::LevelDevice(id.clone(), levels.len(), level.len()), device.span);
                level.push(device.value);
            }
        }
        levels.push(level);
    }
    levels
}
