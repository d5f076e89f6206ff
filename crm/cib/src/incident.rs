//! Incidents: a failure and everything that the cluster does about it. They are part of the CIB, so all members agree
//! on them. The last number is also in the durable part, so that the numbers continue after all nodes were off.

use crate::history::record::is_failure;
use crate::history::restart_backoff::recovery_time;
use crate::{ChangeNews, Cib, CibChange, MemberChange, Nodes, ViewContext, is_manual_order};
use api::event::IncidentId;
use config::{NodeId, OperationName, ResourceId};
use resource_agents::ActionReport;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Maximum number of open incidents. Further failures are added to open ones.
const MAX_OPEN_INCIDENTS: usize = 16;

/// Open incidents, and the state needed to number new ones.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Incidents {
    /// `true` if the view had quorum at the last change.
    quorate: bool,
    /// Last number that was used or left out since the status was created; 0 if there was none.
    pub(crate) last: u64,
    /// Open incidents, newest last.
    open: Vec<OpenIncident>,
    /// `true` once a member has reported the blackout after which the status was created.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    follows_blackout: bool,
}

/// Services that should run.
pub type ServicePlaces = crate::ResourceMap<ServicePlace>;

/// State of a service that should run.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServicePlace {
    /// Nodes on which the service runs, or last ran.
    pub nodes: Vec<NodeId>,
    /// Time since which the service is down, in milliseconds since 1970; `None` while it runs.
    pub down_since_ms: Option<u64>,
}

/// Loss of all members at once, as one of them finds it on its disk.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Blackout {
    /// Time at which that member was last known to run, in milliseconds since 1970.
    pub since_ms: u64,
    /// Services at that time.
    pub services: ServicePlaces,
}

/// Open incident.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct OpenIncident {
    id: IncidentId,
    /// Nodes that were lost or must be fenced.
    nodes: BTreeSet<NodeId>,
    /// Resources that failed, or ran on a lost node.
    resources: BTreeSet<ResourceId>,
}

impl OpenIncident {
    fn is_related(&self, nodes: &BTreeSet<NodeId>, resources: &BTreeSet<ResourceId>) -> bool {
        !self.nodes.is_disjoint(nodes) || !self.resources.is_disjoint(resources)
    }
}

impl Incidents {
    /// Returns `true` for the initial state, which snapshots omit.
    #[must_use]
    pub(crate) fn is_unused(&self) -> bool {
        *self == Incidents::default()
    }

    /// Uses other names of resources.
    pub(crate) fn name_resources(&mut self, name: &dyn Fn(&ResourceId) -> ResourceId) {
        for incident in &mut self.open {
            incident.resources = incident.resources.iter().map(name).collect();
        }
    }

    /// Returns the index of the newest open incident about one of these nodes or resources.
    fn find_related(&self, nodes: &BTreeSet<NodeId>, resources: &BTreeSet<ResourceId>) -> Option<usize> {
        self.open.iter().rposition(|incident| incident.is_related(nodes, resources))
    }

    /// Adds a failure to the open incident with the index `related`, or begins a new one. `stored` is the last number
    /// in the durable part. Without quorum no incident begins, because another partition could use the same number.
    fn add_failure(
        &mut self,
        related: Option<usize>,
        nodes: BTreeSet<NodeId>,
        resources: BTreeSet<ResourceId>,
        stored: u64,
    ) {
        let joins_newest = !self.quorate || self.open.len() >= MAX_OPEN_INCIDENTS;
        let newest = self.open.len().checked_sub(1).filter(|_| joins_newest);
        if let Some(at) = related.or(newest) {
            self.open[at].nodes.extend(nodes);
            self.open[at].resources.extend(resources);
        } else if self.quorate {
            self.last = self.last.max(stored) + 1;
            self.open.push(OpenIncident { id: IncidentId(self.last), nodes, resources });
        }
    }

    /// Continues an earlier incident of a resource, if there is one.
    fn reopen(&mut self, id: Option<IncidentId>, resource: &ResourceId) {
        let (nodes, resources) = (BTreeSet::new(), [base_resource(resource)].into());
        match self.open.iter_mut().find(|it| Some(it.id) == id) {
            Some(open) => open.resources.extend(resources),
            None => self.open.extend(id.map(|id| OpenIncident { id, nodes, resources })),
        }
    }

    /// Accepts the first report of a blackout. Other members report the same one.
    pub(crate) fn record_blackout(&mut self, blackout: &Blackout) -> Option<ChangeNews> {
        (!std::mem::replace(&mut self.follows_blackout, true)).then(|| ChangeNews::Blackout(blackout.clone()))
    }

    /// Closes all incidents, because the cluster is idle. Later failures begin new ones.
    pub fn close_all(&mut self) {
        self.open.clear();
    }

    /// Returns the incident that an event about this node or resource belongs to now. Events about other subjects, or
    /// about the whole cluster, belong to the newest open incident.
    #[must_use]
    pub fn of(&self, subject: Option<&str>) -> Option<IncidentId> {
        let open = &self.open;
        let names = |incident: &&OpenIncident| {
            let subject = subject.map(|name| name.split_once(':').map_or(name, |(name, _)| name));
            let nodes = incident.nodes.iter().map(NodeId::as_str);
            nodes.chain(incident.resources.iter().map(ResourceId::as_str)).any(|name| Some(name) == subject)
        };
        open.iter().rev().find(names).or(open.last()).map(|incident| incident.id)
    }
}

impl Cib {
    /// Leaves out one number after a cold start. A partition without quorum may have used it, but could not store that.
    pub fn skip_incident_number(&mut self) {
        self.status.incidents.last = self.status.incidents.last.max(self.durable.last_incident + 1);
    }

    /// Begins a new view. If nodes were lost with the previous one, records that as an incident.
    pub fn record_losses(&mut self, turns: &[MemberChange], quorate: bool) {
        let (nodes, incidents) = (&self.status.nodes, &mut self.status.incidents);
        let lost = lost_nodes(turns);
        if !lost.is_empty() {
            let resources = nodes.services_on(&lost);
            // The other partition may add the split to an open incident, and use the next number for something else.
            let newest = incidents.open.len().checked_sub(1).filter(|_| !quorate);
            let related = incidents.find_related(&lost, &resources).or(newest);
            incidents.quorate |= quorate && incidents.open.is_empty();
            incidents.add_failure(related, lost, resources, self.durable.last_incident);
        }
        incidents.quorate = quorate;
    }

    /// If the change is a failure or a fencing request, adds it to its incident, or begins a new one. `is_ignored` is
    /// `true` for a result with `on-fail = "ignore"`.
    pub(crate) fn record_failure(
        &mut self,
        change: &CibChange,
        news: &ChangeNews,
        is_ignored: bool,
        context: ViewContext,
    ) {
        let (nodes, incidents) = (&mut self.status.nodes, &mut self.status.incidents);
        incidents.quorate = context.quorate;
        let (lost, resources) = match (change, news) {
            (CibChange::Record { .. } | CibChange::Remote { .. }, ChangeNews::Recorded { node, report })
                if is_failure(report) && !report.order.is_some_and(is_manual_order) && !is_ignored =>
            {
                let resources = [base_resource(&report.resource)].into();
                if incidents.find_related(&BTreeSet::new(), &resources).is_none() {
                    incidents.reopen(continued_incident(nodes, node, report), &report.resource);
                }
                (BTreeSet::new(), resources)
            }
            // After a long pause before a restart, the recovery continues, and stops the dependents.
            (_, ChangeNews::Recorded { node, report }) if report.name == OperationName::Stop => {
                let series = nodes.history(node, &report.resource).map(|it| it.setbacks);
                let id = series
                    .filter(|it| it.count > 1 && it.awaits_recovery() && incidents.open.is_empty())
                    .and_then(|it| it.incident);
                return incidents.reopen(id, &report.resource);
            }
            (CibChange::RequestFencing { target, failed, .. }, ChangeNews::FencingRequested(_)) => {
                ([target.clone()].into(), failed.iter().map(base_resource).collect())
            }
            (CibChange::Remote { .. }, ChangeNews::Remote { turns, .. }) if !lost_nodes(turns).is_empty() => {
                let lost = lost_nodes(turns);
                let resources = nodes.services_on(&lost);
                (lost, resources)
            }
            (CibChange::Outage(services), _) => (BTreeSet::new(), services.clone()),
            // Nodes that do not return are fenced as a part of it.
            (CibChange::Blackout(it), _) => (nodes.keys().cloned().collect(), it.services.keys().cloned().collect()),
            // All variants are listed on purpose: a new one may be a failure.
            (
                CibChange::Configure { .. }
                | CibChange::Override(_)
                | CibChange::Note { .. }
                | CibChange::Record { .. }
                | CibChange::Cleanup { .. }
                | CibChange::Restart(_)
                | CibChange::Unmanaged(_)
                | CibChange::RequestFencing { .. }
                | CibChange::FencingAttempted { .. }
                | CibChange::ConfirmFenced { .. }
                | CibChange::Leaving { .. }
                | CibChange::ClearFailures { .. }
                | CibChange::Forget { .. }
                | CibChange::Granted(_)
                | CibChange::Count { .. }
                | CibChange::ForceQuorum(_)
                | CibChange::Secret(..)
                | CibChange::Revoke(_)
                | CibChange::Upgrade { .. }
                | CibChange::Reboots { .. }
                | CibChange::Job { .. }
                | CibChange::Described { .. }
                | CibChange::Advised { .. }
                | CibChange::Dampen { .. }
                | CibChange::Unfence { .. }
                | CibChange::Device(_)
                | CibChange::Stable { .. }
                | CibChange::RollOuts { .. }
                | CibChange::Armed { .. }
                | CibChange::Risks { .. }
                | CibChange::AwaitRestarts { .. }
                | CibChange::Alerted { .. }
                | CibChange::Checked { .. }
                | CibChange::Remote { .. },
                _,
            ) => return,
        };
        let (before, related) = (incidents.last, incidents.find_related(&lost, &resources));
        incidents.add_failure(related, lost, resources, self.durable.last_incident);
        if let ChangeNews::Recorded { node, report } = news
            && let Some(history) = nodes.get_mut(node).and_then(|it| it.resources.get_mut(&report.resource))
        {
            history.setbacks.incident = incidents.of(Some(report.resource.as_str()));
        }
        if incidents.last != before {
            self.create_version(context);
        }
    }
}

/// Returns the incident whose recovery has not helped: the resource has failed again soon, on the same node or another.
fn continued_incident(nodes: &Nodes, node: &NodeId, report: &ActionReport) -> Option<IncidentId> {
    let own = nodes.history(node, &report.resource)?;
    let failed_ms = own.setbacks.last_wall_ms;
    let is_early = failed_ms.saturating_sub(own.changed_ms()?) < config::to_millis(recovery_time(report));
    let all = nodes.histories_of(report.resource.base_name()).filter(|_| is_early);
    all.filter_map(|(.., it)| it.setbacks.recent_incident(failed_ms)).max()
}

/// Returns the nodes that were lost.
fn lost_nodes(turns: &[MemberChange]) -> BTreeSet<NodeId> {
    let lost = turns.iter().filter_map(|turn| match turn {
        MemberChange::Lost(node) => Some(node.clone()),
        _ => None,
    });
    lost.collect()
}

/// Returns the resource that an instance belongs to, such as `web` for `web:1`.
pub(crate) fn base_resource(resource: &ResourceId) -> ResourceId {
    ResourceId::new(resource.base_name()).unwrap_or_else(|_| resource.clone())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::node;

    fn resource(name: &str) -> ResourceId {
        ResourceId::new(name).unwrap()
    }

    #[test]
    fn what_belongs_together_is_one_incident() {
        let add = |incidents: &mut Incidents, nodes: &[&str], name: &str| {
            let (nodes, resources) = (nodes.iter().map(|name| node(name)).collect(), [resource(name)].into());
            incidents.add_failure(incidents.find_related(&nodes, &resources), nodes, resources, 6);
        };
        let mut incidents = Incidents::default();
        add(&mut incidents, &[], "web");
        assert!(incidents.is_unused(), "a node that has booted alone does not know the next number");
        incidents.quorate = true;
        add(&mut incidents, &[], "web");
        add(&mut incidents, &[], "db");
        // Beta must be fenced because the database failed there, and is then lost.
        add(&mut incidents, &["beta"], "db");
        add(&mut incidents, &["beta"], "mail");
        let ids: Vec<u64> = incidents.open.iter().map(|incident| incident.id.0).collect();
        assert_eq!(ids, [7, 8]);
        assert_eq!(incidents.open[1].resources, [resource("db"), resource("mail")].into());
        incidents.quorate = false;
        add(&mut incidents, &[], "other");
        assert_eq!(incidents.open.len(), 2, "without quorum no new id is made");
    }
}
