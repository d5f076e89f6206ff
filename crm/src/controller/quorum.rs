//! Recalculation of quorum within a view, after every message that may affect it.
//!
//! Every member does this after the same message with the same data, so all members of a view agree on quorum without a
//! new view.

use super::{Controller, ControllerOutput, ControllerPhase, ViewContext};
use crate::cib::Generation;
use crate::event::EventKind;
use config::NodeId;

impl Controller {
    /// Records the current version as the first one that contains the current electorate.
    pub(super) fn record_roll(&mut self) {
        let generation = self.cib.durable.generation;
        if let ControllerPhase::Synced(synced) = &mut self.phase {
            synced.roll_since = generation;
        }
    }

    /// Recalculates quorum. If the view becomes quorate, stores the CIB with a version of this view, and returns
    /// `true`.
    pub(super) fn update_quorum(&mut self) -> bool {
        let ControllerPhase::Synced(synced) = &mut self.phase else { return false };
        let quorum = self.cib.quorum(&synced.view, &self.cib.status.blank);
        if quorum == synced.quorum {
            return false;
        }
        let begins = quorum.quorate && !synced.quorum.quorate;
        synced.quorum = quorum;
        self.outputs.push(ControllerOutput::Quorum);
        if !begins {
            return false;
        }
        self.forgot = false;
        self.cib.status.all_seen = true;
        if self.cib.durable.generation.view != synced.view.ring.number {
            self.cib.stamp_generation(&synced.view);
            self.record_roll();
        }
        self.record_progress();
        self.store_content();
        true
    }

    /// Handles a member's report that it has stored a version. The member then knows the nodes that were added up to
    /// this version. If it had lost its data, its vote counts again once it has stored the current electorate in a
    /// quorate view.
    pub(super) fn on_member_stored(&mut self, node: &NodeId, generation: Generation) {
        let ControllerPhase::Synced(synced) = &self.phase else { return };
        let unaware = &mut self.cib.status.unaware;
        unaware.retain(|name, needed| name != node || *needed > generation);
        let told = synced.quorum.quorate && self.acknowledge.has_stored(node, synced.roll_since);
        if told && self.cib.status.blank.remove(node) {
            self.update_quorum();
        }
    }

    /// Completes a pending change of the electorate, once enough members have stored it.
    pub(super) fn settle_electorate(&mut self) {
        let ControllerPhase::Synced(synced) = &self.phase else { return };
        let context = ViewContext { view: synced.view.ring.number, quorate: synced.quorum.quorate };
        if context.view != self.cib.durable.generation.view {
            return;
        }
        let (since, forced) = (synced.roll_since, self.cib.durable.forced.is_some());
        let Some(nodes) = self.cib.activate_electorate(|node| self.acknowledge.has_stored(node, since), context) else {
            return;
        };
        let names: Vec<&str> = nodes.iter().map(NodeId::as_str).collect();
        self.push_event(EventKind::Quorum, None, format!("quorum now counts the votes of {}", names.join(", ")));
        if forced && self.cib.durable.forced.is_none() {
            self.push_event(
                EventKind::Quorum,
                None,
                "a majority of all nodes is online again: quorum is no longer forced".to_owned(),
            );
        }
        self.record_roll();
        self.store_content();
        self.update_quorum();
    }
}
