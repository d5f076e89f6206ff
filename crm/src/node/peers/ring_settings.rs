//! Settings that the ring gets from the CIB, or from an introduction while the CIB is out of date.

use super::introduction::IntroducedSettings;
use crate::node::{Effect, Member};
use crate::shell::Moment;
use api::event::EventKind;
use bytes::Bytes;
use cib::Cib;
use config::{Config, NodeId};
use membership::VERSIONS;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Settings that the ring has.
#[derive(Debug)]
pub(crate) struct RingSettings {
    /// Last settings sent to the ring: cluster file, revoked certificates and protocol version.
    applied: (Arc<Config>, BTreeMap<String, NodeId>, u8),
    /// Set while the ring has reserved what it needs for another cluster file.
    reserved: bool,
    /// Settings that replace those of the CIB until it has caught up.
    introduced: Option<IntroducedSettings>,
}

impl RingSettings {
    pub(crate) fn new(cib: &Cib) -> RingSettings {
        RingSettings {
            applied: (Arc::clone(&cib.config), cib.durable.revoked.clone(), cib.durable.protocol),
            reserved: false,
            introduced: None,
        }
    }

    /// Makes the ring reserve what it needs for another cluster file.
    pub(crate) fn reserve(&mut self, member: &mut Member, config: Arc<Config>) {
        self.reserved = true;
        member.effects.push(Effect::Reserve(config));
    }

    /// Handles an introduction from another node.
    pub(crate) fn on_introduction(
        &mut self,
        member: &mut Member,
        now: Moment,
        from: NodeId,
        bytes: &Bytes,
        refuses_key: bool,
    ) {
        self.introduced.take_if(|held| held.is_obsolete(member));
        let accepted = IntroducedSettings::accept(member, now, self.introduced.as_ref(), from, bytes, refuses_key);
        let Some(mut new) = accepted.filter(|new| !new.is_obsolete(member)) else { return };
        if new.config.has_same_ring(&self.applied.0) {
            // The usual case of a node that returns: its ring needs no change.
            new.config = Arc::clone(&self.applied.0);
        } else {
            let names: Vec<&str> = new.config.ring_nodes().map(|node| node.name.as_str()).collect();
            let text = format!(
                "the cluster file of this node is out of date: it connects to the nodes in that of {} ({})",
                new.from,
                names.join(", ")
            );
            member.record_event(now, EventKind::Configuration, Some(new.from.to_string()), text);
        }
        // An introduction cannot make a certificate valid again, or allow an older protocol.
        let durable = &member.cib().durable;
        new.revoked.extend(durable.revoked.clone());
        new.protocol = new.protocol.min(VERSIONS.newest).max(durable.protocol);
        self.introduced = Some(new);
        self.update(member);
    }

    /// Sends the ring a changed cluster file, protocol version or list of revoked certificates. If the ring has
    /// reserved resources for a cluster file that is not applied, sends the active one to release them.
    pub(crate) fn update(&mut self, member: &mut Member) {
        self.introduced.take_if(|held| held.is_obsolete(member));
        let over = self.reserved && !member.controller.is_ring_check_open();
        let Cib { config, durable, .. } = member.controller.cib();
        let (config, revoked, protocol) = match &self.introduced {
            Some(held) => (&held.config, &held.revoked, held.protocol),
            None => (config, &durable.revoked, durable.protocol),
        };
        let keeps_reservation = !over && Arc::ptr_eq(&self.applied.0, config);
        if !keeps_reservation || self.applied.1 != *revoked || self.applied.2 != protocol {
            self.reserved &= keeps_reservation;
            self.applied = (Arc::clone(config), revoked.clone(), protocol);
            let (config, revoked) = (Arc::clone(config), revoked.keys().cloned().collect());
            member.effects.push(Effect::Reconfigure { config, revoked, protocol, keeps_reservation });
        }
    }
}
