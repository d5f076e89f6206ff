//! Settings that the ring gets from the CIB.

use super::{Effect, Member};
use crate::cib::Cib;
use config::{Config, NodeId};
use std::collections::BTreeMap;
use std::sync::Arc;

/// Settings that the ring has.
#[derive(Debug)]
pub(super) struct RingSettings {
    /// Last settings sent to the ring: cluster file, revoked certificates and protocol version.
    told: (Arc<Config>, BTreeMap<String, NodeId>, u8),
    /// Set while the ring has reserved what it needs for another cluster file.
    reserved: bool,
}

impl RingSettings {
    pub(super) fn new(cib: &Cib) -> RingSettings {
        RingSettings {
            told: (Arc::clone(&cib.config), cib.durable.revoked.clone(), cib.durable.protocol),
            reserved: false,
        }
    }

    /// Makes the ring reserve what it needs for another cluster file.
    pub(super) fn reserve(&mut self, member: &mut Member, config: Arc<Config>) {
        self.reserved = true;
        member.effects.push(Effect::Reserve(config));
    }

    /// Sends the ring a changed cluster file, protocol version or list of revoked certificates. If the ring has
    /// reserved resources for a cluster file that is not applied, sends the active one to release them.
    pub(super) fn update(&mut self, member: &mut Member) {
        let over = self.reserved && !member.controller.is_ring_check_open();
        let Cib { config, durable, .. } = member.controller.cib();
        let (told, revoked, protocol) = &self.told;
        if over || !Arc::ptr_eq(told, config) || *revoked != durable.revoked || *protocol != durable.protocol {
            self.reserved = false;
            self.told = (Arc::clone(config), durable.revoked.clone(), durable.protocol);
            let revoked = durable.revoked.keys().cloned().collect();
            let (config, protocol) = (Arc::clone(config), durable.protocol);
            member.effects.push(Effect::Reconfigure { config, revoked, protocol });
        }
    }
}
