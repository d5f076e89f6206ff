//! Incidents: a failure and everything that the cluster does about it. They are part of the CIB, and the id is derived
//! from the view in which the failure happened, so all members agree on them.

use super::record::is_failure;
use super::{ChangeNews, CibChange, MemberChange, Nodes, ViewContext, is_manual_order};
use config::{NodeId, ResourceId};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::fmt;
use std::str::FromStr;

/// Maximum number of open incidents. Further failures are added to open ones.
const MAX_OPEN_INCIDENTS: usize = 16;

/// Identifies an incident: `57` for the loss of nodes that ended view 57, `57.2` for the second incident that began
/// within that view. If a cluster splits, both partitions use the same id for the loss.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(into = "String", try_from = "String")]
pub struct IncidentId {
    /// Ring number of the view.
    pub view: u64,
    /// Number of the incident within the view, from 1; 0 for the loss that ended the view.
    pub number: u32,
}

impl IncidentId {
    /// Returns `true` if the incident began with the loss of nodes.
    #[must_use]
    pub fn is_loss(self) -> bool {
        self.number == 0
    }
}

impl fmt::Display for IncidentId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.number {
            0 => write!(f, "{}", self.view),
            number => write!(f, "{}.{number}", self.view),
        }
    }
}

impl From<IncidentId> for String {
    fn from(id: IncidentId) -> String {
        id.to_string()
    }
}

impl FromStr for IncidentId {
    type Err = String;

    fn from_str(text: &str) -> Result<IncidentId, String> {
        let (view, number) = text.split_once('.').unwrap_or((text, "0"));
        let read = || Some(IncidentId { view: view.parse().ok()?, number: number.parse().ok()? });
        read().ok_or_else(|| format!("{text:?} is not an incident id: expected a form such as 57 or 57.2"))
    }
}

impl TryFrom<String> for IncidentId {
    type Error = String;

    fn try_from(text: String) -> Result<IncidentId, String> {
        text.parse()
    }
}

/// Open incidents, and the state needed to number new ones.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Incidents {
    /// Ring number of the last synchronised view.
    view: u64,
    /// `true` if the view had quorum at the last change.
    quorate: bool,
    /// Number of the last incident that began within this view; 0 if there was none.
    begun: u32,
    /// Open incidents, newest last.
    open: Vec<OpenIncident>,
}

/// Open incident.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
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
    pub fn is_unused(&self) -> bool {
        *self == Incidents::default()
    }

    /// Uses other names of resources.
    pub(super) fn name_resources(&mut self, name: &dyn Fn(&ResourceId) -> ResourceId) {
        for incident in &mut self.open {
            incident.resources = incident.resources.iter().map(name).collect();
        }
    }

    /// Adds a failure to the incident that it belongs to, or begins the incident `id`. A partition without quorum
    /// begins no second incident, because the other partition could use the same id.
    fn add_failure(&mut self, id: IncidentId, nodes: BTreeSet<NodeId>, resources: BTreeSet<ResourceId>) {
        let known = self.open.iter().rposition(|incident| incident.is_related(&nodes, &resources));
        let joins_newest = !self.quorate || self.open.len() >= MAX_OPEN_INCIDENTS;
        let newest = self.open.len().checked_sub(1).filter(|_| joins_newest);
        match known.or(newest) {
            Some(at) => {
                self.open[at].nodes.extend(nodes);
                self.open[at].resources.extend(resources);
            }
            None => {
                self.begun = self.begun.max(id.number);
                self.open.push(OpenIncident { id, nodes, resources });
            }
        }
    }

    /// Begins a new view. If nodes were lost with the previous one, records that as an incident.
    pub(crate) fn record_losses(&mut self, nodes: &Nodes, turns: &[MemberChange], context: ViewContext) {
        let lost = lost_nodes(turns);
        if !lost.is_empty() {
            let resources = nodes.services_on(&lost);
            let id = IncidentId { view: self.view, number: 0 };
            self.add_failure(id, lost, resources);
        }
        (self.view, self.quorate, self.begun) = (context.view, context.quorate, 0);
    }

    /// If the change is a failure or a fencing request, adds it to its incident, or begins a new one. `is_ignored` is
    /// `true` for a result with `on-fail = "ignore"`.
    pub(super) fn record_failure(
        &mut self,
        nodes: &Nodes,
        change: &CibChange,
        news: &ChangeNews,
        is_ignored: bool,
        context: ViewContext,
    ) {
        self.quorate = context.quorate;
        let (lost, resources) = match (change, news) {
            (CibChange::Record { .. } | CibChange::Remote { .. }, ChangeNews::Recorded { report, .. })
                if is_failure(report) && !report.order.is_some_and(is_manual_order) && !is_ignored =>
            {
                (BTreeSet::new(), [base_resource(&report.resource)].into())
            }
            (CibChange::RequestFencing { target, failed, .. }, ChangeNews::FencingRequested(_)) => {
                ([target.clone()].into(), failed.iter().map(base_resource).collect())
            }
            (CibChange::Remote { .. }, ChangeNews::Remote { turns, .. }) if !lost_nodes(turns).is_empty() => {
                let lost = lost_nodes(turns);
                let resources = nodes.services_on(&lost);
                (lost, resources)
            }
            // All variants are listed on purpose: a new one may be a failure.
            (
                CibChange::Configure { .. }
                | CibChange::Override(_)
                | CibChange::Note { .. }
                | CibChange::Record { .. }
                | CibChange::Cleanup { .. }
                | CibChange::Restart(_)
                | CibChange::RequestFencing { .. }
                | CibChange::FencingAttempted { .. }
                | CibChange::ConfirmFenced { .. }
                | CibChange::Leaving { .. }
                | CibChange::ClearFailures { .. }
                | CibChange::Forget { .. }
                | CibChange::Granted(_)
                | CibChange::Count { .. }
                | CibChange::ForceQuorum(_)
                | CibChange::Revoke(_)
                | CibChange::Upgrade { .. }
                | CibChange::Reboots { .. }
                | CibChange::Job { .. }
                | CibChange::Described { .. }
                | CibChange::Advised { .. }
                | CibChange::Unfence { .. }
                | CibChange::Unfenced(_)
                | CibChange::Armed { .. }
                | CibChange::Risks { .. }
                | CibChange::Checked { .. }
                | CibChange::Remote { .. },
                _,
            ) => return,
        };
        let id = IncidentId { view: context.view, number: self.begun + 1 };
        self.add_failure(id, lost, resources);
    }

    /// Closes all incidents, because the cluster is idle. Later failures begin new ones.
    pub(crate) fn close_all(&mut self) {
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

/// Returns the nodes that were lost.
fn lost_nodes(turns: &[MemberChange]) -> BTreeSet<NodeId> {
    let lost = turns.iter().filter_map(|turn| match turn {
        MemberChange::Lost(node) => Some(node.clone()),
        _ => None,
    });
    lost.collect()
}

/// Returns the resource that an instance belongs to, such as `web` for `web:1`.
pub(super) fn base_resource(resource: &ResourceId) -> ResourceId {
    ResourceId::new(resource.base_name()).unwrap_or_else(|_| resource.clone())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn node(name: &str) -> NodeId {
        NodeId::new(name).unwrap()
    }

    fn resource(name: &str) -> ResourceId {
        ResourceId::new(name).unwrap()
    }

    #[test]
    fn ids_are_read_as_they_are_written() {
        for (text, view, number) in [("57", 57, 0), ("57.2", 57, 2)] {
            let id = IncidentId { view, number };
            assert_eq!((id.to_string().as_str(), text.parse()), (text, Ok(id)));
        }
        for bad in ["", "x", "57.", "57.x", "-1", "5.1.2"] {
            assert!(bad.parse::<IncidentId>().unwrap_err().contains("57.2"), "{bad}");
        }
    }

    #[test]
    fn what_belongs_together_is_one_incident() {
        let mut incidents = Incidents { view: 7, quorate: true, ..Incidents::default() };
        let id = |number| IncidentId { view: 7, number };
        incidents.add_failure(id(1), [].into(), [resource("web")].into());
        incidents.add_failure(id(2), [].into(), [resource("db")].into());
        // Beta must be fenced because the database failed there, and is then lost.
        incidents.add_failure(id(3), [node("beta")].into(), [resource("db")].into());
        incidents.add_failure(id(0), [node("beta")].into(), [resource("mail")].into());
        let ids: Vec<IncidentId> = incidents.open.iter().map(|incident| incident.id).collect();
        assert_eq!(ids, [id(1), id(2)]);
        assert_eq!(incidents.open[1].resources, [resource("db"), resource("mail")].into());
        incidents.quorate = false;
        incidents.add_failure(id(3), [].into(), [resource("other")].into());
        assert_eq!(incidents.open.len(), 2, "without quorum no new id is made");
    }
}
