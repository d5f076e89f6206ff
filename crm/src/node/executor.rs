//! Connects the executor to the cluster: protects the addresses of this node, and ends monitors that nothing needs.

use super::{Effect, Member, PartOutput};
use crate::shell::Moment;
use cib::{Cib, Definitions, ServiceNames};
use config::{Address, AgentRef, Config, OperationName, ResourceId, Service};
use resource_agents::{Executor, GuardedUnit, InvocationId, Operation, OrderId, SearchedServices};
use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Instant;

/// The executor, and what it must know of this node.
#[derive(Debug)]
pub(crate) struct LocalExecutor {
    executor: Executor,
    /// Addresses of this node that its host has, with all names resolved.
    pub(crate) local_addresses: BTreeSet<IpAddr>,
    /// Resources for which this node may run monitors, and the names of their services.
    monitored: (Arc<Config>, ServiceNames),
    searched: SearchList,
}

impl LocalExecutor {
    pub(crate) fn new(executor: Executor, cib: &Cib) -> LocalExecutor {
        let monitored = (Arc::clone(&cib.definitions), cib.durable.service_names.clone());
        LocalExecutor { executor, local_addresses: BTreeSet::new(), monitored, searched: SearchList::default() }
    }

    pub(crate) fn is_pacing(&self) -> bool {
        self.executor.is_pacing()
    }

    pub(crate) fn deadline(&self) -> Option<Instant> {
        self.executor.deadline()
    }

    /// Returns the order for which an agent was started.
    pub(crate) fn order_of(&self, invocation: InvocationId) -> Option<OrderId> {
        self.executor.order_of(invocation)
    }

    /// Runs an operation, which must not remove an address of this node from its host.
    pub(crate) fn perform(&mut self, member: &mut Member, now: Moment, order: OrderId, operation: Operation) {
        self.executor.protect_addresses(self.own_addresses(member));
        // The target of a live migration needs the file too, and has only probed the resource before.
        if operation.interval.is_none() && matches!(operation.name, OperationName::Start | OperationName::Monitor) {
            let resource = member.cib().durable.service_names.resource_of(&operation.resource);
            let guest = member.cib().config.guests().find(|(_, runs_guest)| **runs_guest == resource);
            member.effects.extend(guest.map(|(guest, _)| Effect::GuestCredential(guest.clone())));
        }
        // The DC cannot cancel monitors whose records were deleted for this probe.
        let history =
            member.cib().history(&member.me, &member.cib().durable.service_names.resource_of(&operation.resource));
        if operation.is_probe()
            && history
                .is_some_and(|it| it.records.iter().all(cib::OperationRecord::is_unconfirmed) && it.pending.len() == 1)
        {
            for interval in self.executor.monitors_of(&operation.resource) {
                let resource = operation.resource.clone();
                self.step(member, now, resource_agents::Input::CancelMonitor { resource, interval });
            }
        }
        self.step(member, now, resource_agents::Input::Perform { order, operation });
    }

    /// Returns the addresses of this node in the cluster file, and those to which its names resolve.
    fn own_addresses(&self, member: &Member) -> BTreeSet<IpAddr> {
        let written = member.cib().config.nodes.get(&member.me).into_iter().flat_map(|node| &node.addresses);
        let ip = |text: &String| Address::parse(text).ok()?.host.parse::<IpAddr>().ok();
        written.filter_map(ip).map(|ip| ip.to_canonical()).chain(self.local_addresses.iter().copied()).collect()
    }

    /// Ends the monitors of removed resources and old names that the cluster did not stop. Otherwise a monitor would
    /// report a service that an operator starts later, and the cluster would stop it.
    pub(crate) fn end_removed_monitors(&mut self, member: &mut Member, now: Moment) {
        let cib = member.controller.cib();
        let (config, names) = &self.monitored;
        if Arc::ptr_eq(config, &cib.definitions) && *names == cib.durable.service_names || !member.is_synced() {
            return;
        }
        self.monitored = (Arc::clone(&cib.definitions), cib.durable.service_names.clone());
        let is_removed = |service: &ResourceId| {
            let resource = cib.durable.service_names.resource_of(service);
            !cib.definitions.resources.contains_key(resource.base_name())
                && cib.history(&member.me, &resource).is_none()
        };
        let mut monitors = self.executor.running_monitors();
        monitors.retain(|(service, _)| is_removed(service));
        for (resource, interval) in monitors {
            self.step(member, now, resource_agents::Input::CancelMonitor { resource, interval });
        }
    }

    /// Updates the services for which this node searches.
    pub(crate) fn update_search(&mut self, member: &mut Member, now: Moment) {
        if let Some(services) = self.searched.follow(member.cib()) {
            self.step(member, now, resource_agents::Input::Search(services));
        }
    }

    pub(crate) fn step(&mut self, member: &mut Member, now: Moment, input: resource_agents::Input) {
        let outputs = self.executor.step(now.at, input);
        member.outputs.extend(outputs.into_iter().map(PartOutput::Executor));
    }
}

/// Definitions from which an executor has got its last list of services to search for.
#[derive(Debug, Default)]
pub(crate) struct SearchList(Option<(Definitions, ServiceNames, cib::Touched)>);

impl SearchList {
    /// Returns the next list, if the definitions have changed.
    pub(crate) fn follow(&mut self, cib: &Cib) -> Option<SearchedServices> {
        let (definitions, names) = (&cib.definitions, &cib.durable.service_names);
        let is_known = self.0.as_ref().is_some_and(|it| Arc::ptr_eq(&it.0, definitions) && it.1 == *names);
        if is_known || !cib.has_one_copy_rules() {
            return None;
        }
        let service = |name: &ResourceId| names.service_of(name);
        let last = self.0.replace((definitions.clone(), names.clone(), cib.touched.clone()));
        let touched = last.as_ref().filter(|it| it.1 == *names).and_then(|it| cib.touched.since(&it.2));
        let is_touched = |name: &&ResourceId| touched.as_ref().is_none_or(|all| all.contains(name.as_str()));
        let is_redefined = |name: &&ResourceId| {
            last.as_ref().is_some_and(|(old, old_names, _)| {
                let before = old_names.resource_of(&service(name));
                let was_defined = old.resources.contains_key(&before);
                let was_other_service = || old.resources.contains_key(*name);
                if was_defined { !old.has_same_probe(&before, definitions, name) } else { was_other_service() }
            })
        };
        let redefined = cib.config.resources.keys().filter(is_touched).filter(is_redefined).map(service).collect();
        let all = BTreeSet::from_iter(cib.config.resources.keys().map(service));
        let unmanaged = if cib.definitions.properties.maintenance_mode { all.clone() } else { unmanaged_services(cib) };
        Some(SearchedServices { all, unmanaged, redefined })
    }
}

/// Returns the units of all resources. A node `in_maintenance` has its instances of clones unmanaged too: all else that
/// runs there is unmanaged everywhere.
pub(crate) fn guarded_units(cib: &Cib, in_maintenance: bool) -> BTreeMap<String, GuardedUnit> {
    let definitions = &cib.definitions;
    let guarded = |(id, agent): (&ResourceId, &AgentRef)| {
        let AgentRef::Service(Service::Unit(unit)) = agent else { return None };
        let outermost = ResourceId::new(&definitions.enclosing_chain(id.as_str()).first()?.id).ok()?;
        let is_managed = definitions.may_be_managed(id) && !cib.status.by_rules.resources.contains(id);
        let is_managed = is_managed && !(in_maintenance && definitions.instance_limit(id).is_none());
        Some((unit.clone(), GuardedUnit { resource: id.clone(), outermost, is_managed }))
    };
    cib.config.resources.iter().filter_map(guarded).collect()
}

/// Returns the services that may be unmanaged, by the names that executors know.
pub(crate) fn unmanaged_services(cib: &Cib) -> BTreeSet<ResourceId> {
    let frozen = crate::planning::possibly_frozen(cib);
    cib.definitions.possibly_unmanaged().union(&frozen).map(|it| cib.durable.service_names.service_of(it)).collect()
}
