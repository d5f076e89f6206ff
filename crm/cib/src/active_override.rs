//! Settings that operators make for a while and may forget: overrides of the cluster file, unmanaged resources and
//! `maintenance-mode`. The cluster records since when it has known each of them.
//!
//! Changes of overrides have no time. The reports of risks, which the nodes also send regularly, have one.

use crate::{Cib, Cluster};
use config::{NodeId, NodeMode, ResourceId, TargetRole};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Override of the cluster file, or a similar setting in it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ActiveOverride {
    /// Mode of a node.
    Mode(NodeId, NodeMode),
    /// Target role of a resource.
    TargetRole(ResourceId, TargetRole),
    /// Move of a resource to a node.
    Move(ResourceId, NodeId),
    /// Ban of a resource from a node.
    Ban(ResourceId, NodeId),
    /// Ticket that this site has.
    Ticket(String),
    /// Unmanaged resource.
    Unmanaged(ResourceId),
    /// `maintenance-mode` of the whole cluster.
    Maintenance,
}

impl ActiveOverride {
    /// Returns `true` if the override leaves fewer nodes for resources, stops them, or ends their recovery.
    fn is_limit(&self) -> bool {
        match self {
            ActiveOverride::Mode(_, mode) => *mode != NodeMode::Online,
            ActiveOverride::TargetRole(_, role) => *role == TargetRole::Stopped,
            ActiveOverride::Move(..)
            | ActiveOverride::Ban(..)
            | ActiveOverride::Unmanaged(_)
            | ActiveOverride::Maintenance => true,
            ActiveOverride::Ticket(_) => false,
        }
    }
}

impl Cluster<'_> {
    /// Returns all active overrides.
    pub fn active_overrides(self) -> Vec<ActiveOverride> {
        let overrides = self.overrides;
        let modes = overrides.nodes.iter().map(|(node, mode)| ActiveOverride::Mode(node.clone(), *mode));
        let roles = overrides.target_roles.iter().map(|(name, role)| ActiveOverride::TargetRole(name.clone(), *role));
        let moves = overrides.moves.iter().map(|(name, node)| ActiveOverride::Move(name.clone(), node.clone()));
        let bans = overrides
            .bans
            .iter()
            .flat_map(|(name, nodes)| nodes.iter().map(move |node| ActiveOverride::Ban(name.clone(), node.clone())));
        let tickets = overrides.tickets.keys().cloned().map(ActiveOverride::Ticket);
        let unmanaged = self.definitions.possibly_unmanaged().iter();
        let unmanaged =
            unmanaged.filter(|it| self.config.resources.contains_key(*it) && !self.definitions.may_be_managed(it));
        let held = BTreeSet::from_iter(overrides.held.iter().map(|(name, _)| name));
        let unmanaged = unmanaged.filter(|it| !held.contains(it)).cloned().map(ActiveOverride::Unmanaged);
        let maintenance = self.definitions.properties.maintenance_mode.then_some(ActiveOverride::Maintenance);
        modes.chain(roles).chain(moves).chain(bans).chain(tickets).chain(unmanaged).chain(maintenance).collect()
    }
}

impl Cib {
    /// Returns `true` if the times of all active overrides are recorded, and no others.
    pub fn has_override_times(&self) -> bool {
        let known = self.status.overridden_since.iter().map(|(known, _)| known);
        known.eq(&self.cluster().active_overrides())
    }

    /// Records this time for all overrides that have none yet.
    pub(crate) fn record_override_times(&mut self, wall_ms: u64) {
        let before = std::mem::take(&mut self.status.overridden_since);
        let since =
            |active: &ActiveOverride| before.iter().find(|(known, _)| known == active).map_or(wall_ms, |it| it.1);
        self.status.overridden_since =
            self.cluster().active_overrides().into_iter().map(|it| (it.clone(), since(&it))).collect();
    }

    /// Returns the overrides that an operator may have forgotten (`override-reminder`).
    pub fn forgotten_overrides(&self, wall_ms: u64) -> Vec<&ActiveOverride> {
        let limit = config::to_millis(self.config.properties.override_reminder);
        let is_old = |since: u64| limit > 0 && wall_ms.saturating_sub(since) > limit;
        let known = self.status.overridden_since.iter().filter(|(known, since)| is_old(*since) && known.is_limit());
        let mut old: Vec<&ActiveOverride> = known.map(|(known, _)| known).collect();
        if !old.is_empty() {
            let active = self.cluster().active_overrides();
            old.retain(|known| active.contains(known));
        }
        old
    }
}
