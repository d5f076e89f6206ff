//! Guests: remote nodes that a resource runs, such as a virtual machine. The state of the resource proves that its
//! guest is off, so a guest needs no fence device.

use super::handover::MemberChange;
use crate::{Activity, ChangeNews, Cib, Cluster, History, NodeState, NodeStatus};
use api::RefusedChange;
use api::control::Refusal;
use config::{Config, FencingAction, NodeId, OperationName, ResourceId};
use fencing::FencingAttempt;
use membership::Incarnation;
use std::time::Duration;

/// Returns `true` if a probe or a stop has shown that a resource does not run. A failed monitor does not suffice: the
/// agent may be wrong, or an operator may have moved the machine.
fn is_stopped(history: &History) -> bool {
    let last = history.records.iter().max_by_key(|record| record.call);
    history.activity() == Activity::Inactive
        && history.pending.is_empty()
        && last.is_none_or(|record| record.report.interval.is_none())
}

impl<'c> Cluster<'c> {
    /// Returns `true` if `node` is a guest whose resource is known to be stopped on all nodes.
    pub fn is_stopped_guest(self, node: &NodeId) -> bool {
        let Some(resource) = self.config.guest_of(node) else { return false };
        let properties = &self.config.properties;
        let is_stopped_on =
            |(name, status): (&NodeId, &NodeStatus)| match (status.state, status.resources.get(resource)) {
                (NodeState::Offline, _) => true,
                (_, history) if !self.definitions.is_probed(resource, name) => history.is_none_or(is_stopped),
                (NodeState::Online { .. }, history) => history.is_some_and(is_stopped),
                // A node that has left keeps the histories of the unmanaged resources that still run.
                (NodeState::Lost { .. }, history) => !properties.fencing_enabled || status.leaving && history.is_none(),
                (NodeState::Unseen, _) => !properties.fencing_enabled || !properties.startup_fencing,
            };
        self.nodes.iter().all(is_stopped_on) && !self.nodes.is_on_its_way(resource)
    }

    /// Returns the histories of a guest's resource on the nodes that are online.
    fn guest_histories(self, guest: &NodeId) -> impl Iterator<Item = (&'c NodeId, &'c ResourceId, &'c History)> {
        self.config.guest_of(guest).into_iter().flat_map(move |resource| {
            let online = self.nodes.keys().filter(move |node| self.nodes.online_incarnation(node).is_some());
            online.filter_map(move |node| Some((node, resource, self.nodes.history(node, resource)?)))
        })
    }

    /// Returns `true` if `node` is a guest whose resource is being stopped, and has not migrated to another node.
    pub fn is_stopping_guest(self, node: &NodeId) -> bool {
        self.guest_histories(node).any(|(.., history)| {
            history.activity() != Activity::Inactive
                && history.pending.values().any(|it| it.key.name == OperationName::Stop)
        })
    }
}

impl Cib {
    /// Checks that nodes which get another resource are off. The state of that resource would count as proof that they
    /// are, although it did not start them. A rename is no other resource.
    pub(crate) fn may_change_guests(&self, next: &Config, renames: &config::Renames) -> Result<(), RefusedChange> {
        let known = next.guests().filter(|(guest, _)| self.config.nodes.contains_key(*guest));
        for (guest, resource) in known.filter(|(guest, _)| !self.status.nodes.is_off(guest)) {
            let hint = match self.config.guest_of(guest) {
                Some(old) if renames.get(old).unwrap_or(old) == resource => continue,
                Some(old) => format!("first run: paceline resource disable {old}"),
                None => format!("stop the daemon on {guest} first"),
            };
            let what = format!("{guest} cannot become the guest of {resource} while it may run services");
            return Err(RefusedChange::new(Refusal::Invalid, what, Some(&hint)));
        }
        Ok(())
    }

    /// Returns a node on which the resource of a guest must be stopped to fence the guest. After a failed stop, the
    /// scheduler decides whether that node is fenced too.
    pub fn next_guest_stop(&self, guest: &NodeId) -> Option<(&NodeId, &ResourceId)> {
        let (node, resource, _) = self.cluster().guest_histories(guest).find(|(node, resource, history)| {
            let last = history.records.iter().max_by_key(|record| record.call);
            history.activity() != Activity::Unknown
                && !is_stopped(history)
                && last.is_none_or(|record| record.report.name != OperationName::Stop)
                && history.pending.is_empty()
                && self.cluster().is_managed(node, resource)
                && self.votes().takes_orders(node)
        })?;
        Some((node, resource))
    }

    /// Marks a guest without connections as offline if its resource is being stopped after its services. Returns
    /// `false` if the node is lost instead.
    pub(crate) fn end_emptied_guest(&mut self, node: &NodeId, turns: &mut Vec<MemberChange>) -> bool {
        let is_fenced = self.status.fencing.open.values().any(|request| request.target == *node);
        let mut histories = self.status.nodes.get(node).into_iter().flat_map(|it| &it.resources).map(|(_, it)| it);
        let is_empty = histories.all(|history| history.activity() == Activity::Inactive && history.pending.is_empty());
        let is_expected =
            is_empty && !is_fenced && self.cluster().is_stopping_guest(node) && self.cluster().runs_nothing(node);
        if let Some(status) = self.status.nodes.get_mut(node).filter(|_| is_expected) {
            status.mark_offline();
            turns.push(MemberChange::Ended(node.clone()));
        }
        is_expected
    }

    /// Marks a guest as offline because its resource has stopped, and confirms its fencing if that was requested.
    pub(crate) fn end_guest(
        &mut self,
        guest: &NodeId,
        incarnation: Option<Incarnation>,
        by: &NodeId,
        wall_ms: u64,
    ) -> Option<ChangeNews> {
        let is_meant = self.status.nodes.last_incarnation(guest) == incarnation && !self.status.nodes.is_off(guest);
        if !is_meant || !self.cluster().is_stopped_guest(guest) {
            return None;
        }
        let Some(request) = self.status.fencing.open.values().find(|request| request.target == *guest) else {
            self.status.nodes.get_mut(guest)?.mark_offline();
            return Some(ChangeNews::Remote { node: guest.clone(), turns: vec![MemberChange::Ended(guest.clone())] });
        };
        let elapsed = Duration::from_millis(wall_ms.saturating_sub(request.wall_ms));
        let attempt = FencingAttempt { action: FencingAction::Off, elapsed, ..request.attempt_by(by.clone()) };
        self.record_fencing_attempt(&attempt, wall_ms, 0)
    }
}
