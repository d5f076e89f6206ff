//! `standby` and `maintenance`, which are node attributes in Pacemaker. Here they are operator overrides (`paceline
//! node standby`), so that the status shows them with the command that removes them.

use super::attribute::AttributeAction;
use super::{Reply, Status, active_config, nodes, request_change};
use api::OverrideEdit;
use api::control::ControlRequest;
use client::Client;
use config::pacemaker_value::parse_boolean;
use config::{NodeId, NodeMode};

/// Returns the node mode that corresponds to an attribute.
pub fn mode_of_attribute(name: &str) -> Option<NodeMode> {
    match name {
        "standby" => Some(NodeMode::Standby),
        "maintenance" => Some(NodeMode::Maintenance),
        _ => None,
    }
}

/// Returns `true` if `node` is in `mode`.
pub(super) fn is_in_mode(client: &mut Client, node: &NodeId, mode: NodeMode) -> Result<bool, Reply> {
    let (_, nodes) = nodes(client)?;
    let missing = || Reply::error(Status::NoSuchObject, format!("there is no node {node}"));
    Ok(nodes.iter().find(|report| report.name == *node).ok_or_else(missing)?.mode == mode)
}

/// Puts `node` into `mode`, or ends that mode.
pub(super) fn set_mode(
    client: &mut Client,
    node: NodeId,
    mode: NodeMode,
    act: &AttributeAction,
) -> Result<Reply, Reply> {
    let into = matches!(act, AttributeAction::Update(value) if parse_boolean(value) == Some(true));
    if is_in_mode(client, &node, mode)? == into {
        return Ok(Reply::ok(""));
    }
    let wanted = if into {
        Some(mode)
    } else {
        // If the cluster file sets a mode, `online` must override it. Otherwise, deleting the override is enough.
        let file = active_config(client)?;
        let otherwise = file.nodes.get(&node).is_some_and(|node| node.standby || node.maintenance);
        otherwise.then_some(NodeMode::Online)
    };
    request_change(client, &ControlRequest::Override { edit: OverrideEdit::Node { node, mode: wanted } })
}
