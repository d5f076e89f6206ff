//! Unfencing: fence devices and agents that require it, and its progress for each node.
//!
//! Such a device does not control power. It blocks a port or the access to a disk, which must be enabled again after
//! the node has joined. The scheduler decides when: after resources that must stop have stopped, and before resources
//! that need the access start. While unfencing fails, the node is not used, so that nothing waits for it.
//!
//! The host still runs after its fencing, and an idle mount would write from its old cache. So a node that may run
//! services never gets an access back: its unfencing fails unless it still has it. It is then emptied like any node
//! whose unfencing fails, and a later attempt succeeds.

use crate::{ChangeNews, Fencing, FencingMut};
use config::{Config, Device, DeviceId, NodeId, Requires, ResourceId};
use fencing::{OnAttempt, OnCall, OnPurpose, Unfencing, UnfencingMode};
use membership::Incarnation;
use std::collections::BTreeSet;
use std::time::Duration;

impl<'c> Fencing<'c> {
    /// Returns a fence agent of the cluster file for which no member has reported metadata, or that it cannot be read.
    #[must_use]
    pub fn unread_fence_agent(self) -> Option<&'c str> {
        let devices = self.cluster.config.devices.values().filter(|_| self.cluster.config.properties.fencing_enabled);
        let mut agents = devices.map(|device| device.agent.as_str());
        agents.find(|agent| !self.status.agents.contains_key(*agent))
    }

    /// Returns `true` if this metadata of a fence agent is new. A member that cannot read it does not replace the
    /// result of one that can.
    #[must_use]
    pub fn is_new_metadata(self, agent: &str, automatic_on: Option<UnfencingMode>) -> bool {
        let used = self.cluster.config.devices.values().any(|device| device.agent == agent);
        used && self.status.agents.get(agent).is_none_or(|known| known.is_none() && automatic_on.is_some())
    }

    /// Returns `true` if no device still has to unfence the member.
    #[must_use]
    pub fn is_unfenced(self, node: &NodeId) -> bool {
        self.blocking_device(node).is_none()
    }

    /// Returns why a member cannot be unfenced, or the error of the last attempt, until all devices have unfenced it.
    #[must_use]
    pub fn unfencing_error(self, node: &NodeId) -> Option<&'c str> {
        let (_, mode) = self.blocking_device(node)?;
        if mode == UnfencingMode::OnTarget && self.cluster.config.is_remote(node) {
            return Some("the fence agent must run on the node itself, which is not possible on remote nodes");
        }
        self.current_unfencing(node)?.last_failure.as_deref()
    }

    /// Returns the next call for each node that must be unfenced, and where its agent must run.
    #[must_use]
    pub fn next_unfencings(self) -> Vec<(OnCall, UnfencingMode)> {
        let fencing = self.status;
        let wanted = fencing.unfencing.iter().filter(|(node, _)| fencing.open.values().all(|it| it.target != **node));
        let entries = wanted.filter_map(|(node, unfencing)| {
            let (device, automatic_on) = self.blocking_device(node)?;
            let incarnation = self
                .cluster
                .nodes
                .online_incarnation(node)
                .filter(|incarnation| *incarnation == unfencing.incarnation)?;
            let (node, device, number) = (node.clone(), device.clone(), unfencing.failed_attempts);
            let needs_access = self.possible_writers(&node).next().is_some();
            Some((
                OnCall { node, device, number, purpose: OnPurpose::Unfencing(incarnation), needs_access },
                automatic_on,
            ))
        });
        entries.collect()
    }

    /// Returns the instances that may run on a node, and need its access.
    pub fn possible_writers(self, node: &NodeId) -> impl Iterator<Item = &'c ResourceId> + use<'c> {
        let definitions = self.cluster.definitions;
        let needs_access = move |id: &ResourceId| {
            let chain = definitions.enclosing_chain(id.base_name());
            let values = definitions.possible_values(&chain, |meta| meta.requires);
            values.into_iter().any(|it| it.is_none_or(|it| it == Requires::Unfencing))
        };
        let histories = self.cluster.nodes.get(node).into_iter().flat_map(|it| &it.resources);
        histories.filter(move |(id, history)| history.may_run() && needs_access(id)).map(|(id, _)| id)
    }

    /// Returns the devices that have unfenced the present incarnation of a node.
    #[must_use]
    pub fn unfenced_by(self, node: &NodeId) -> BTreeSet<DeviceId> {
        let unfencing = self.current_unfencing(node).filter(|_| self.cluster.config.properties.fencing_enabled);
        unfencing.map(|it| it.done.clone()).unwrap_or_default()
    }

    /// Returns `true` if a device only locks nodes out, and leaves their hosts running.
    pub(crate) fn locks_out(self, device: &DeviceId) -> bool {
        let agent = self.cluster.config.devices.get(device).and_then(|it| self.status.agents.get(&it.agent));
        agent.is_some_and(Option::is_some)
    }

    /// Returns `true` if the last fencing of a node has only locked it out.
    #[must_use]
    pub fn was_locked_out(self, node: &NodeId) -> bool {
        let last = self.fencings().rfind(|it| it.target == *node && it.result.is_ok());
        last.is_some_and(|it| it.is_proof() && it.devices.iter().all(|device| self.locks_out(device)))
    }

    /// Returns the first device that must unfence the member and has not done so yet.
    fn blocking_device(self, node: &NodeId) -> Option<(&'c DeviceId, UnfencingMode)> {
        self.cluster.nodes.online_incarnation(node).filter(|_| self.cluster.config.properties.fencing_enabled)?;
        let done = self.current_unfencing(node).map(|unfencing| &unfencing.done);
        let covers = |device: &&Device| device.plugs.contains_key(node);
        let lets_in = |device: &'_ Device| self.status.agents.get(&device.agent).copied().flatten();
        let mut devices = self.cluster.config.devices.values().filter(covers);
        devices.find_map(|device| {
            let open = done.is_some_and(|done| done.contains(&device.name));
            Some((&device.name, lets_in(device).filter(|_| !open)?))
        })
    }

    fn current_unfencing(self, node: &NodeId) -> Option<&'c Unfencing> {
        let unfencing = self.status.unfencing.get(node)?;
        Some(unfencing).filter(|it| self.cluster.nodes.online_incarnation(node) == Some(it.incarnation))
    }
}

impl FencingMut<'_> {
    /// Records the metadata of a fence agent. `automatic_on` is `None` if it could not be read or has no automatic
    /// unfencing.
    pub(crate) fn record_agent_metadata(
        &mut self,
        agent: &str,
        automatic_on: Option<UnfencingMode>,
    ) -> Option<ChangeNews> {
        if !self.read().is_new_metadata(agent, automatic_on) {
            return None;
        }
        self.status.agents.insert(agent.to_owned(), automatic_on);
        Some(ChangeNews::Described { agent: agent.to_owned(), automatic_on })
    }

    /// Starts unfencing of a node.
    pub(crate) fn start_unfencing(&mut self, node: &NodeId, incarnation: Incarnation) -> Option<ChangeNews> {
        if self.cluster.nodes.online_incarnation(node) != Some(incarnation)
            || self.read().current_unfencing(node).is_some()
        {
            return None;
        }
        let unfencing = Unfencing { incarnation, done: [].into(), failed_attempts: 0, last_failure: None };
        self.status.unfencing.insert(node.clone(), unfencing);
        Some(ChangeNews::Unfencing(node.clone()))
    }

    /// Records that a node has lost an access, as a failed attempt to unfence it.
    pub(crate) fn record_lock_out(
        &mut self,
        node: &NodeId,
        incarnation: Incarnation,
        device: &DeviceId,
    ) -> Option<ChangeNews> {
        let known = self.status.unfencing.get_mut(node).filter(|it| it.incarnation == incarnation)?;
        let (device, number) = (known.done.take(device)?, known.failed_attempts);
        let result = Err(fencing::describe_lost_access(&device));
        let call = OnCall {
            node: node.clone(),
            device,
            number,
            purpose: OnPurpose::Unfencing(incarnation),
            needs_access: true,
        };
        self.record_unfencing_attempt(
            &OnAttempt { call, by: node.clone(), result, elapsed: Duration::ZERO },
            incarnation,
        )
    }

    /// Forgets the errors of devices that a new cluster file has changed, and the access that they gave with another
    /// key or for other disks. The scheduler then stops the services before it asks for the new access.
    pub(crate) fn drop_outdated_unfencings(&mut self, before: &Config) {
        let devices = &self.cluster.config.devices;
        if *devices == before.devices {
            return;
        }
        self.status.unfencing.retain(|node, unfencing| {
            let access = |it: &Device| (it.plugs.get(node).cloned(), it.parameter(&["devices"]).map(str::to_owned));
            (unfencing.failed_attempts, unfencing.last_failure) = (0, None);
            unfencing.done.iter().all(|name| devices.get(name).map(access) == before.devices.get(name).map(access))
        });
    }

    /// Records the result of an unfencing attempt.
    pub(crate) fn record_unfencing_attempt(
        &mut self,
        attempt: &OnAttempt,
        incarnation: Incarnation,
    ) -> Option<ChangeNews> {
        let OnCall { node, device, number, .. } = &attempt.call;
        let known = self.status.unfencing.get_mut(node)?;
        if known.incarnation != incarnation || known.failed_attempts != *number {
            return None;
        }
        match &attempt.result {
            Ok(()) => {
                known.done.insert(device.clone());
                (known.failed_attempts, known.last_failure) = (0, None);
            }
            Err(why) => {
                known.failed_attempts = known.failed_attempts.saturating_add(1);
                known.last_failure = Some(why.clone());
            }
        }
        Some(ChangeNews::Unfenced { attempt: attempt.clone(), let_in: self.read().is_unfenced(node) })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{QUORATE, begin, cib, from, node, web};
    use crate::{Applied, CibChange, DeviceChange, History};
    use std::time::Duration;

    fn described(automatic_on: Option<UnfencingMode>) -> CibChange {
        CibChange::Described { agent: "fence_pdu".to_owned(), automatic_on }
    }

    fn attempt(number: u32, result: Result<(), String>) -> CibChange {
        let (node, device) = (node("alpha"), DeviceId::new("pdu").unwrap());
        let call = OnCall {
            node: node.clone(),
            device,
            number,
            purpose: OnPurpose::Unfencing(Incarnation(1)),
            needs_access: false,
        };
        CibChange::Device(DeviceChange::SwitchedOn(OnAttempt { call, by: node, result, elapsed: Duration::ZERO }))
    }

    #[test]
    fn who_can_read_the_metadata_is_believed() {
        let mut cib = cib();
        assert_eq!(cib.fencing().unread_fence_agent(), Some("fence_pdu"));
        cib.apply(&from(1), &described(None), QUORATE);
        assert_eq!(cib.fencing().unread_fence_agent(), None);
        assert!(cib.fencing().is_unfenced(&node("alpha")));
        cib.apply(&from(2), &described(Some(UnfencingMode::Anywhere)), QUORATE);
        assert!(!cib.fencing().is_unfenced(&node("alpha")));
        assert_eq!(cib.apply(&from(3), &described(None), QUORATE), Applied::Unchanged);
    }

    #[test]
    fn a_node_is_let_in_once_each_time_it_joins() {
        let mut cib = cib();
        let alpha = node("alpha");
        cib.apply(&from(1), &described(Some(UnfencingMode::OnTarget)), QUORATE);
        assert!(cib.fencing().next_unfencings().is_empty(), "the scheduler decides when");
        let wanted = |incarnation| CibChange::Unfence {
            view: QUORATE.view,
            node: node("alpha"),
            incarnation: Incarnation(incarnation),
        };
        assert_eq!(cib.apply(&from(2), &wanted(8), QUORATE), Applied::Unchanged, "another life");
        cib.apply(&from(3), &wanted(1), QUORATE);
        assert_eq!(cib.fencing().next_unfencings().len(), 1);
        cib.apply(&from(4), &attempt(0, Err("no answer".to_owned())), QUORATE);
        assert_eq!(
            (cib.fencing().unfencing_error(&alpha), cib.fencing().next_unfencings()[0].0.number),
            (Some("no answer"), 1)
        );
        assert_eq!(cib.apply(&from(5), &attempt(0, Ok(())), QUORATE), Applied::Unchanged, "a late result");
        cib.apply(&from(6), &attempt(1, Ok(())), QUORATE);
        assert!(
            cib.fencing().is_unfenced(&alpha)
                && cib.fencing().unfencing_error(&alpha).is_none()
                && cib.fencing().next_unfencings().is_empty()
        );
        cib.status.nodes.get_mut(&alpha).unwrap().resources.set(&web(), Some(History::default()));
        begin(&mut cib, &[("alpha", 3), ("beta", 2)]);
        assert!(cib.fencing().is_unfenced(&alpha), "only its daemon has restarted, before it was lost");
        begin(&mut cib, &[("beta", 2)]);
        cib.status.nodes.get_mut(&alpha).unwrap().resources.clear();
        begin(&mut cib, &[("alpha", 3), ("beta", 2)]);
        assert!(!cib.fencing().is_unfenced(&alpha), "it may have been fenced meanwhile, even in the same incarnation");
    }
}
