//! Names under which agents know renamed resources.
//!
//! Agents and the daemon name files, containers and processes after a resource. So a renamed resource keeps its name in
//! all agent calls, on all nodes, until its service has stopped everywhere. Its service therefore keeps running, and
//! every probe finds it, even on a node that missed the change.
//!
//! The CIB and the scheduler use the names of the cluster file. Names are translated where they enter or leave the CIB:
//! in orders and their results, and in the status that members send each other or keep for their next incarnation.

use crate::{Cib, NodeStatus, OperationRecord, Status};
use api::replication::REPLICATION;
use config::{Config, FileChange, Protection, Renames, ResourceId};
use resource_agents::Operation;
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Prefix of the node attributes in which agents store promotion scores. The name of the service follows.
pub(crate) const SCORE_PREFIX: &str = "master-";

/// Names of services that differ from the names of their resources, by resource. No two services have the same name.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct ServiceNames(pub(crate) BTreeMap<ResourceId, ResourceId>);

impl ServiceNames {
    /// Returns `true` if agents know all resources by their current names.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the name under which agents know a resource or instance.
    #[must_use]
    pub fn service_of(&self, resource: &ResourceId) -> ResourceId {
        self.0.get(resource.base_name()).map_or_else(|| resource.clone(), |service| resource.with_base_name(service))
    }

    /// Returns the resource or instance that agents know under this name.
    #[must_use]
    pub fn resource_of(&self, service: &ResourceId) -> ResourceId {
        let found = self.0.iter().find(|(_, name)| name.as_str() == service.base_name());
        found.map_or_else(|| service.clone(), |(resource, _)| service.with_base_name(resource))
    }

    /// Returns the name of a node attribute that belongs to a resource, given its name for the service: agents store
    /// promotion scores under the names that they know.
    pub fn attribute_of_resource<'n>(&self, name: &'n str) -> Cow<'n, str> {
        let service = name.strip_prefix(SCORE_PREFIX).filter(|_| !self.is_empty());
        let service = service.and_then(|service| ResourceId::try_from(service.to_owned()).ok());
        service.map_or(Cow::Borrowed(name), |it| format!("{SCORE_PREFIX}{}", self.resource_of(&it)).into())
    }

    /// Keeps the service names of renamed resources.
    fn rename(&mut self, renames: &Renames) {
        let service =
            |(old, new): (&ResourceId, &ResourceId)| (new.clone(), self.0.remove(old).unwrap_or_else(|| old.clone()));
        let services: Vec<(ResourceId, ResourceId)> = renames.iter().map(service).collect();
        self.0.extend(services.into_iter().filter(|(resource, service)| resource != service));
    }

    /// Gives new resources another service name if theirs still belongs to the service of a renamed resource.
    fn resolve_conflicts(&mut self, configured: &BTreeSet<&ResourceId>) {
        for resource in configured {
            if !self.0.contains_key(*resource) && self.0.values().any(|service| service == *resource) {
                self.0.insert((*resource).clone(), self.unused_name(resource, configured));
            }
        }
    }

    /// Returns a new resource name for a service, because the resource with its name stands for another service.
    pub(crate) fn add_alias(&mut self, service: &ResourceId, configured: &BTreeSet<&ResourceId>) -> ResourceId {
        let base = ResourceId::new(service.base_name()).expect("it is the name of a resource");
        self.0.insert(self.unused_name(&base, configured), base);
        self.resource_of(service)
    }

    fn unused_name(&self, like: &ResourceId, configured: &BTreeSet<&ResourceId>) -> ResourceId {
        let start = &like.as_str()[..like.as_str().len().min(config::MAX_NAME - 11)];
        let mut names = (2_u32..).filter_map(|number| ResourceId::new(&format!("{start}-{number}")).ok());
        let is_used = |name: &ResourceId| self.0.iter().any(|(resource, service)| resource == name || service == name);
        names.find(|name| !is_used(name) && !configured.contains(name)).expect("there are more numbers than resources")
    }
}

impl OperationRecord {
    fn name_resource(&mut self, name: &dyn Fn(&ResourceId) -> ResourceId) {
        self.report.resource = name(&self.report.resource);
    }
}

fn name_keys<V>(map: &mut BTreeMap<ResourceId, V>, name: &dyn Fn(&ResourceId) -> ResourceId) {
    *map = std::mem::take(map).into_iter().map(|(resource, value)| (name(&resource), value)).collect();
}

impl NodeStatus {
    fn name_resources(&mut self, name: &dyn Fn(&ResourceId) -> ResourceId) {
        for (id, history) in &std::mem::take(&mut self.resources) {
            let mut history = history.clone();
            history
                .records
                .iter_mut()
                .chain(history.last_failure.as_deref_mut())
                .for_each(|record| record.name_resource(name));
            self.resources.set(&name(id), Some(history));
        }
        self.arrivals = self.arrivals.iter().map(name).collect();
    }
}

impl Status {
    fn name_resources(&mut self, name: &dyn Fn(&ResourceId) -> ResourceId) {
        self.nodes.values_mut().for_each(|node| node.name_resources(name));
        name_keys(&mut self.fenced_for.0, name);
        self.fenced_for.0.values_mut().flatten().for_each(|fenced| name_keys(&mut fenced.failures, name));
        name_keys(&mut self.restarts, name);
        name_keys(&mut self.unverified, name);
        self.stopped = self.stopped.iter().map(name).collect();
        self.started = Arc::new(self.started.iter().map(name).collect());
        self.incidents.name_resources(name);
    }
}

impl ServiceNames {
    /// Returns an agent call with the names of services, also in the lists of instances for notifications.
    pub fn call_by_service(&self, mut operation: Operation) -> Operation {
        operation.resource = self.service_of(&operation.resource);
        let is_list = |name: &str| name.starts_with("notify_") && name.ends_with("_resource");
        let has_names = !self.is_empty();
        for (_, list) in operation.meta.iter_mut().filter(|(name, _)| has_names && is_list(name)) {
            let service = |name: &str| {
                let resource = ResourceId::try_from(name.to_owned());
                resource.map_or_else(|_| name.to_owned(), |resource| self.service_of(&resource).to_string())
            };
            *list = list.split(' ').map(service).collect::<Vec<_>>().join(" ");
        }
        operation
    }

    /// Returns a node's status with the names of services, for a member or for the next incarnation of its daemon.
    pub fn by_service(&self, mut status: NodeStatus) -> NodeStatus {
        if !self.is_empty() {
            status.name_resources(&|resource| self.service_of(resource));
        }
        status
    }

    /// Returns a node's status with the names of resources, given one with the names of services.
    pub(crate) fn by_resource(&self, mut status: NodeStatus) -> NodeStatus {
        if !self.is_empty() {
            status.name_resources(&|service| self.resource_of(service));
        }
        status
    }
}

impl Cib {
    /// Returns the status for other members, whose cluster files may have other names: with the names of services.
    pub fn status_by_service(&self) -> Cow<'_, Status> {
        let mut status = Cow::Borrowed(&self.status);
        if !self.durable.service_names.is_empty() {
            status.to_mut().name_resources(&|resource| self.durable.service_names.service_of(resource));
        }
        status
    }

    /// Replaces the status by one with the names of services.
    pub(crate) fn set_status(&mut self, status: Status) {
        self.status = status;
        if !self.durable.service_names.is_empty() {
            let names = self.durable.service_names.clone();
            self.status.name_resources(&|service| names.resource_of(service));
        }
    }

    /// Returns the resources, groups and clones that a change only renames. Their services can keep running, unless
    /// the new name belongs to a removed resource that may still run.
    pub fn possible_renames(&self, change: &FileChange) -> Renames {
        let mut renames = change.renames.clone();
        // A resource that is still stopping in its former form, such as a clone, keeps its name for that.
        renames.retain(|old, _| !self.is_stopping(old));
        let is_used = |name: &ResourceId| self.is_stopping(name) || self.status.nodes.knows(name);
        // A name that is in use becomes free if its resource is renamed too.
        while let Some((old, _)) = renames.iter().find(|(_, new)| !renames.contains_key(*new) && is_used(new)) {
            renames.remove(&old.clone());
        }
        renames
    }

    /// Uses the new names of resources for everything that is known about them, before `next` replaces the cluster
    /// file.
    pub(crate) fn rename_resources(&mut self, renames: &Renames, next: &Config) {
        if !renames.is_empty() {
            let name = |old: &ResourceId| {
                renames.get(old.base_name()).map_or_else(|| old.clone(), |new| old.with_base_name(new))
            };
            self.status.name_resources(&name);
            self.durable.redefined = self.durable.redefined.iter().map(|(node, id)| (node.clone(), name(id))).collect();
            let overrides = &mut self.durable.overrides;
            name_keys(&mut overrides.target_roles, &name);
            let rename = |it: &Protection| it.resource().map_or_else(|| it.clone(), |old| it.with_resource(name(old)));
            overrides.protections = overrides.protections.iter().map(rename).collect();
            overrides.held = overrides.held.iter().map(|(old, node)| (name(old), node.clone())).collect();
            name_keys(&mut overrides.moves, &name);
            name_keys(&mut overrides.bans, &name);
            overrides.passing_moves = overrides.passing_moves.iter().map(name).collect();
            name_keys(&mut self.durable.attributes.resource_utilization, &name);
            let services = renames.iter().filter(|(old, _)| self.config.resources.contains_key(*old));
            self.durable.service_names.rename(&services.map(|(old, new)| (old.clone(), new.clone())).collect());
        }
        if !self.durable.service_names.is_empty() {
            self.durable.service_names.resolve_conflicts(&next.resources.keys().collect());
        }
    }

    /// Lets agents use the current names of renamed resources whose services have stopped everywhere. Returns `true` if
    /// there were any.
    pub(crate) fn forget_service_names(&mut self) -> bool {
        let names = &self.durable.service_names.0;
        // The stop of a service that has died ends its monitors, and removes what it has left behind.
        let is_monitored = |resource: &ResourceId| {
            let mut records = self.status.nodes.histories_of(resource.as_str()).flat_map(|(.., it)| &it.records);
            records.any(|record| record.report.interval.is_some())
        };
        let is_over = |resource: &ResourceId| match self.definitions.resources.contains_key(resource) {
            true => !self.cluster().may_run(resource) && !is_monitored(resource),
            false => !self.status.nodes.knows(resource),
        };
        let is_free = |resource: &ResourceId| names.values().all(|service| service != resource);
        let ended = names.iter().filter(|(resource, _)| is_free(resource) && is_over(resource));
        let ended = ServiceNames(ended.map(|(resource, service)| (resource.clone(), service.clone())).collect());
        self.durable.service_names.0.retain(|resource, _| !ended.0.contains_key(resource));
        let temporary = self.status.nodes.values_mut().map(|node| &mut node.attributes);
        for attributes in temporary.chain(self.durable.attributes.nodes.values_mut()).filter(|_| !ended.is_empty()) {
            let named = std::mem::take(attributes).into_iter();
            attributes.extend(named.map(|(name, value)| (ended.attribute_of_resource(&name).into_owned(), value)));
        }
        for (resource, service) in &ended.0 {
            let cluster = &mut self.durable.attributes.cluster;
            let record = cluster.remove(&format!("{REPLICATION}{service}"));
            cluster.extend(record.map(|it| (format!("{REPLICATION}{resource}"), it)));
        }
        if !ended.is_empty() {
            self.touched.add_all();
        }
        !ended.is_empty()
    }
}
