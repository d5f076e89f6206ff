//! Recalculation of quorum within a view, after every message that may affect it.
//!
//! Every member does this after the same message with the same data, so all members of a view agree on quorum without a
//! new view.

use super::{Controller, ControllerOutput, ControllerPhase};
use api::Founding;
use api::event::EventKind;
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
        let quorum = self.cib.decide_quorum(&synced.view);
        if quorum == synced.quorum {
            return false;
        }
        let begins = quorum.quorate && !synced.quorum.quorate;
        synced.quorum = quorum;
        self.outputs.push(ControllerOutput::Quorum);
        if begins {
            self.begin_quorum();
            self.record_progress();
            self.store_content();
            self.submit_repairs();
        }
        begins
    }

    /// Begins the term of a view that has become quorate, unless it had quorum before.
    pub(super) fn begin_quorum(&mut self) {
        self.has_started_cold |= !self.cib.status.had_quorum && self.founding != Some(Founding::Init);
        let ControllerPhase::Synced(synced) = &mut self.phase else { return };
        if self.cib.durable.generation.term.view != synced.view.ring.number {
            if synced.cold_start.is_some() && self.cib.durable.generation.term.cluster != 0 {
                self.cib.skip_incident_number();
            }
            self.cib.begin_term(synced.view.ring.number);
        }
        (synced.roll_since, synced.joining_since) = (self.cib.durable.generation, self.cib.durable.generation);
        (self.forgot, self.is_dismissed, self.founding) = (false, false, None);
    }

    /// Handles a member's report that it has stored a version. If it had lost its data, its vote counts again once it
    /// has stored the current electorate in a quorate view.
    pub(super) fn on_member_stored(&mut self, node: &NodeId) {
        let ControllerPhase::Synced(synced) = &self.phase else { return };
        let (is_stored, joining_since) = (self.acknowledge.has_stored(node, synced.roll_since), synced.joining_since);
        if synced.quorum.quorate && is_stored && self.cib.status.blank.remove(node) {
            self.outputs.push(ControllerOutput::Joined);
            self.update_quorum();
        }
        let Some(secured) = self.acknowledge.stored().map(|(_, it)| it).filter(|it| self.is_secured(*it)).max() else {
            return;
        };
        let stored = self.acknowledge.stored().map(|(node, generation)| (node.clone(), generation.min(secured)));
        self.cib.status.stored_by.extend(stored);
        if secured >= joining_since && !std::mem::take(&mut self.cib.status.joining).is_empty() {
            self.outputs.push(ControllerOutput::Joined);
        }
    }

    /// Completes a pending change of the electorate, once enough members have stored it.
    pub(super) fn settle_electorate(&mut self) {
        let ControllerPhase::Synced(synced) = &self.phase else { return };
        let context = synced.context();
        if context.view != self.cib.durable.generation.term.view {
            return;
        }
        let (since, forced) = (synced.roll_since, self.cib.durable.forced.is_some());
        let members = synced.view.members.keys().cloned().collect();
        let stored = |node: &NodeId| self.acknowledge.has_stored(node, since);
        let Some(nodes) = self.cib.activate_electorate(stored, &members, context) else { return };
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
