//! Services that run on any node, as known to this node. With this, events report that a service stopped or started
//! again, and outages can be measured afterwards.

use crate::node::fence::daemon_grace::ExpectedReturns;
use crate::shell::Moment;
use api::event::ServiceChange;
use cib::{Activity, Cib, History, NodeState};
use config::{AgentRef, NodeId, Renames, ResourceId};
use membership::Notice;
use resource_agents::ActionReport;
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

/// Age from which a recorded silence of a peer is ignored.
const MAX_SILENCE_AGE: Duration = Duration::from_secs(60);

/// Running services as last reported in events, and silent peers.
#[derive(Debug, Default)]
pub(crate) struct RunningServices {
    /// Resources that run, and their nodes.
    running: BTreeMap<ResourceId, BTreeSet<NodeId>>,
    /// Time at which silent peers were last heard.
    heard: BTreeMap<NodeId, Instant>,
}

impl RunningServices {
    /// Uses the new names of resources, whose services continue.
    pub(crate) fn rename_resources(&mut self, renames: &Renames) {
        for (old, new) in renames {
            if let Some(nodes) = self.running.remove(old) {
                self.running.insert(new.clone(), nodes);
            }
        }
    }

    /// Records silent peers from a notice of the ring.
    pub(crate) fn record_silence(&mut self, now: Moment, notice: &Notice) {
        match notice {
            Notice::Quiet { peer, silence } => {
                self.heard.insert(peer.clone(), subtract_time(now.at, *silence));
            }
            Notice::TokenLost { silent, since } => {
                for peer in silent {
                    self.heard.entry(peer.clone()).or_insert_with(|| subtract_time(now.at, *since));
                }
            }
            _ => {}
        }
    }

    /// Returns `true` if this peer was silent recently.
    pub(crate) fn is_silent(&self, now: Moment, peer: &NodeId) -> bool {
        self.heard.get(peer).is_some_and(|heard| now.at.saturating_duration_since(*heard) < MAX_SILENCE_AGE)
    }

    /// Returns the time at which this peer was last heard: now, unless it was silent recently.
    fn last_heard(&self, now: Moment, peer: &NodeId) -> Instant {
        self.heard.get(peer).copied().filter(|_| self.is_silent(now, peer)).unwrap_or(now.at)
    }

    /// Records the nodes on which a resource runs. Returns the change if it stopped on its last node or started again.
    fn record_service(&mut self, service: &ResourceId, nodes: BTreeSet<NodeId>) -> Option<ServiceChange> {
        let (runs, node_list) = (!nodes.is_empty(), nodes.iter().cloned().collect());
        let before = if runs { self.running.insert(service.clone(), nodes) } else { self.running.remove(service) };
        let nodes = match (before, runs) {
            (None, true) => node_list,
            (Some(before), false) => before.into_iter().collect(),
            _ => return None,
        };
        Some(ServiceChange { service: service.clone(), runs, nodes, before_ms: 0, unnoticed_ms: 0 })
    }

    /// Compares the resource of this report with its last reported state, and returns the change.
    pub(crate) fn compare_service(
        &mut self,
        cib: &Cib,
        returns: &ExpectedReturns,
        report: &ActionReport,
    ) -> Option<ServiceChange> {
        let service = ResourceId::new(report.resource.base_name()).ok()?;
        let nodes = cib.status.nodes.iter().filter(|(node, status)| {
            let mut instances =
                status.resources.range(service.clone()..).take_while(|(id, _)| may_be_instance(id, &service));
            is_alive(cib, returns, node)
                && instances
                    .any(|(id, history)| id.base_name() == service.as_str() && provides_service(cib, id, history))
        });
        let nodes = nodes.map(|(node, _)| node.clone()).collect();
        let polled = report.interval.filter(|_| is_polled(cib, &service));
        let mut change = self.record_service(&service, nodes)?;
        if let Some(interval) = polled.filter(|_| !change.runs) {
            change.unnoticed_ms = config::to_millis(interval + report.elapsed);
        }
        Some(change)
    }

    /// Compares all resources with their last reported state, and returns the changes.
    pub(crate) fn compare_services(&mut self, cib: &Cib, now: Moment, returns: &ExpectedReturns) -> Vec<ServiceChange> {
        // Nodes on which each resource is active, and whether it is promoted there.
        let mut active: BTreeMap<&str, Vec<(&NodeId, bool)>> = BTreeMap::new();
        for (node, status) in cib.status.nodes.iter().filter(|(node, _)| is_alive(cib, returns, node)) {
            for (id, history) in status.resources.iter().filter(|(_, it)| it.activity() == Activity::Active) {
                active.entry(id.base_name()).or_default().push((node, history.is_promoted()));
            }
        }
        let mut running: BTreeMap<ResourceId, BTreeSet<NodeId>> = BTreeMap::new();
        for (name, nodes) in active {
            let Ok(service) = ResourceId::new(name) else { continue };
            // Determined once per resource, because it reads the cluster file.
            let any = cib.definitions.promotable_clone(&service).is_none();
            let nodes: BTreeSet<NodeId> =
                nodes.into_iter().filter(|(_, promoted)| any || *promoted).map(|(node, _)| node.clone()).collect();
            if !nodes.is_empty() {
                running.insert(service, nodes);
            }
        }
        let ended: Vec<ResourceId> =
            self.running.keys().filter(|service| !running.contains_key(*service)).cloned().collect();
        let all = ended.into_iter().map(|service| (service, BTreeSet::new())).chain(running);
        let mut changes: Vec<ServiceChange> =
            all.filter_map(|(service, nodes)| self.record_service(&service, nodes)).collect();
        for change in changes.iter_mut().filter(|change| !change.runs) {
            // The service ran until the last of its nodes was lost.
            let heard = change.nodes.iter().map(|node| self.last_heard(now, node)).max();
            change.before_ms = heard.map_or(0, |heard| config::to_millis(now.at.saturating_duration_since(heard)));
        }
        self.heard.clear();
        changes
    }
}

fn subtract_time(now: Instant, time: Duration) -> Instant {
    now.checked_sub(time).unwrap_or(now)
}

/// Returns `true` if a resource with this history provides its service. For promotable clones this requires promotion.
fn provides_service(cib: &Cib, resource: &ResourceId, history: &History) -> bool {
    history.activity() == Activity::Active
        && (history.is_promoted() || cib.definitions.promotable_clone(resource).is_none())
}

/// Returns `true` if only a monitor detects that this resource has stopped. Otherwise the host reports it.
fn is_polled(cib: &Cib, resource: &ResourceId) -> bool {
    !matches!(cib.config.resources.get(resource.base_name()), Some(AgentRef::Service(_)))
}

/// Returns `true` if services of this node may run: it is online, or only its daemon ended and may be back soon.
fn is_alive(cib: &Cib, returns: &ExpectedReturns, node: &NodeId) -> bool {
    match cib.status.nodes.get(node).map(|node| node.state) {
        Some(NodeState::Online { .. }) => true,
        Some(NodeState::Lost { .. }) => returns.is_restarting(node),
        _ => false,
    }
}

/// Returns `true` if the name begins with that of the resource, as the names of all its instances do.
fn may_be_instance(id: &ResourceId, service: &ResourceId) -> bool {
    id.as_str().starts_with(service.as_str())
}
