//! Responses to clients that only read the CIB of this node.

use crate::node::Member;
use crate::node::member::clients::unsynced_refusal;
use crate::planning::{anticipate_probes, remote_hosts};
use crate::shell::Moment;
use crate::summary::standby_lag;
use api::RefusedChange;
use api::control::{ControlResponse, NodeReport, QuorumSetting, Refusal};
use config::{NodeId, NodeMode, ResourceId};
use std::cell::LazyCell;

/// Returns the present input of the scheduler as JSON.
pub(crate) fn situation_response(member: &Member, now: Moment) -> Result<ControlResponse, RefusedChange> {
    let mut situation = member.with_situation(now, |situation| situation.for_scheduler())?;
    anticipate_probes(&mut situation, member.cib());
    match serde_json::to_value(&situation) {
        Ok(situation) => Ok(ControlResponse::Situation { situation }),
        Err(error) => {
            let message = format!("cannot encode the scheduler's input: {error}");
            Err(RefusedChange::new(Refusal::Unavailable, message, Some("please report it, with the cluster file")))
        }
    }
}

pub(crate) fn quorum_response(member: &Member) -> Result<ControlResponse, RefusedChange> {
    let (Some(view), Some(quorum)) = (member.view(), member.quorum()) else {
        return Err(unsynced_refusal(&member.controller.awaited_members()));
    };
    let members = view.members.keys().cloned().collect();
    let cib = member.cib();
    let setting = QuorumSetting {
        options: cib.config.quorum.clone(),
        nodes: cib.config.ring_nodes().map(|node| (node.name.clone(), node.votes)).collect(),
        all_seen: cib.status.had_quorum,
        forced: cib.durable.forced.clone(),
    };
    Ok(ControlResponse::Quorum {
        quorum: quorum.clone(),
        view: view.ring.to_string(),
        members,
        setting: Box::new(setting),
    })
}

pub(crate) fn fencing_response(member: &Member) -> ControlResponse {
    let cib = member.cib();
    let open = cib.status.fencing.open.values().cloned().collect();
    ControlResponse::Fencing {
        open,
        history: cib.fencing().fencings().cloned().collect(),
        readiness: cib.fencing().readiness(),
    }
}

/// Returns the attributes for a client on the node `own`, which may be the agent of a `service`.
pub(crate) fn attributes_response(
    member: &Member,
    now: Moment,
    own: &NodeId,
    service: Option<ResourceId>,
) -> ControlResponse {
    let cib = member.cib();
    let resource = service.map(|it| cib.durable.service_names.resource_of(&it));
    let hosts = LazyCell::new(|| resource.as_ref().map(|it| remote_hosts(cib, now.wall_ms, it)));
    let is_shown =
        |node: &NodeId| node == own || !cib.config.is_remote(node) || hosts.as_ref().is_none_or(|it| it.contains(node));
    let shown = || cib.status.nodes.iter().filter(|(node, _)| is_shown(node));
    let mut lasting = cib.durable.attributes.clone();
    lasting.nodes.retain(|node, _| is_shown(node));
    let mut private = member.controller.private_attributes();
    for (node, status) in shown().filter(|(_, status)| !status.dampened.is_empty()) {
        let waiting = status.dampened.iter().map(|(name, it)| (name.clone(), it.value.clone().unwrap_or_default()));
        private.entry(node.clone()).or_default().extend(waiting);
    }
    let transient = shown().map(|(name, node)| (name.clone(), node.attributes.clone())).collect();
    ControlResponse::Attributes { node: member.me.clone(), transient, lasting, private }
}

pub(crate) fn nodes_response(member: &Member) -> Result<ControlResponse, RefusedChange> {
    let Some(view) = member.view() else { return Err(unsynced_refusal(&member.controller.awaited_members())) };
    let cib = member.cib();
    let runs = cib.config.nodes.values().filter(|node| !cib.cluster().is_vote_only(&node.name));
    let report = |node: &config::Node| NodeReport {
        name: node.name.clone(),
        number: cib.durable.numbers.number_of(&node.name).unwrap_or_default(),
        member: view.members.contains_key(&node.name),
        mode: cib.durable.overrides.nodes.get(&node.name).copied().unwrap_or(match node {
            node if node.maintenance => NodeMode::Maintenance,
            node if node.standby => NodeMode::Standby,
            _ => NodeMode::Online,
        }),
    };
    Ok(ControlResponse::Nodes { node: member.me.clone(), nodes: runs.map(report).collect() })
}

pub(crate) fn operations_response(
    member: &Member,
    node: Option<&NodeId>,
    resource: Option<&ResourceId>,
) -> Result<ControlResponse, RefusedChange> {
    if !member.is_synced() {
        return Err(unsynced_refusal(&member.controller.awaited_members()));
    }
    let cib = member.cib();
    node.map_or(Ok(()), |node| cib.cluster().check_node(node))?;
    let here = |name: &NodeId| node.is_none_or(|wanted| wanted == name);
    let meant = |id: &ResourceId| resource.is_none_or(|wanted| wanted == id || wanted.as_str() == id.base_name());
    let nodes = cib.status.nodes.iter().filter(|(name, _)| here(name));
    let histories = nodes.flat_map(|(name, status)| status.resources.iter().map(move |(id, of)| (name, id, of)));
    let reports = histories
        .filter(|(_, id, _)| meant(id))
        .flat_map(|(name, id, of)| cib.cluster().operation_reports(name, id, of));
    Ok(ControlResponse::Operations { operations: reports.collect() })
}

/// Returns the revoked certificates and the removed nodes. A node without state refuses: a backup would lack them.
pub(crate) fn revocations_response(member: &Member) -> Result<ControlResponse, RefusedChange> {
    let durable = &member.cib().durable;
    if durable.generation == cib::Generation::default() {
        let message = format!("{} has no state yet, so it does not know which certificates are revoked", member.me);
        return Err(RefusedChange::new(
            Refusal::Unavailable,
            message,
            Some("try again when it has joined its cluster"),
        ));
    }
    let removed = member.cib().secured_removals().map(|(node, it)| (node.clone(), (it.term, it.index))).collect();
    let memory = Some(Box::new(member.cib().memory()));
    Ok(ControlResponse::Revocations {
        format: Some(durable.protocol),
        memory,
        revoked: durable.revoked.clone(),
        removed,
    })
}

fn check_standby(
    member: &Member,
    node: &NodeId,
    resource: Option<&ResourceId>,
    max_lag: u64,
) -> Result<(), RefusedChange> {
    let resource =
        resource.ok_or_else(|| RefusedChange::new(Refusal::Invalid, "`lag` needs `resource`".to_owned(), None))?;
    let lag = member.cib().definitions.primitives(resource).iter().find_map(|it| standby_lag(member.cib(), it, node));
    let why = match lag {
        Some(lag) if lag <= max_lag => return Ok(()),
        Some(lag) => format!("{resource} on {node} is {lag} bytes behind its primary"),
        None => format!("{resource} on {node} is no standby that replicates"),
    };
    Err(RefusedChange::new(Refusal::Unavailable, why, None))
}

/// Checks that a node has quorum, and runs a resource. While the members change, a running resource is enough.
pub(crate) fn health_response(
    member: &Member,
    node: &NodeId,
    resource: Option<&ResourceId>,
    max_lag: Option<u64>,
) -> Result<ControlResponse, RefusedChange> {
    resource.iter().try_for_each(|it| member.cib().cluster().check_resource(it))?;
    if !member.quorum().map_or(resource.is_some(), membership::Quorum::keeps_services) {
        return Err(RefusedChange::new(Refusal::NotQuorate, format!("{node} has no quorum"), None));
    }
    if let Some(max_lag) = max_lag {
        return check_standby(member, node, resource, max_lag)
            .map(|()| ControlResponse::done(member.revision(), false));
    }
    let Some(resource) = resource.filter(|it| !member.cib().jobs().runs_well(it, node)) else {
        return Ok(ControlResponse::done(member.revision(), false));
    };
    let state = if member.cib().definitions.promotable_clone(resource).is_some() { "promoted" } else { "running" };
    Err(RefusedChange::new(Refusal::Unavailable, format!("{resource} is not {state} on {node}"), None))
}
