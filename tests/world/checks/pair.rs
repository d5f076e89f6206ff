//! Acknowledged changes in a cluster of two nodes. Each may continue alone, so versions do not form one history.

use super::{Verdict, Violation, fingerprint::fingerprint};
use crate::cluster::MACHINES;
use crm::cib::Durable;
use std::collections::BTreeSet;

/// Changes that each of two nodes made while it was alone.
#[derive(Debug, Default)]
pub(crate) struct PairHistory {
    /// Contents that the node had since it last acknowledged a change; empty if it acknowledged none.
    promised: [BTreeSet<u64>; 2],
    /// Set if the node made a new version, until it has stored one of a common view.
    has_changed: [bool; 2],
    /// Ring number of the last quorate view of both nodes.
    common_view: u64,
}

fn content(durable: &Durable) -> u64 {
    fingerprint(&(&durable.text, &durable.overrides))
}

impl PairHistory {
    /// Records that a node acknowledged a change while it was alone.
    pub(crate) fn record_acknowledged(&mut self, machine: usize, durable: &Durable) {
        self.promised[machine] = [content(durable)].into();
    }

    /// Records a version of a node that has quorum alone.
    pub(crate) fn record_alone(&mut self, machine: usize, durable: &Durable) {
        self.has_changed[machine] |= durable.generation.index > 0;
        if !self.promised[machine].is_empty() {
            self.promised[machine].insert(content(durable));
        }
    }

    /// Records that a version is on the disk of a node.
    pub(crate) fn record_written(&mut self, machine: usize, view: u64) {
        self.has_changed[machine] &= view != self.common_view;
    }

    /// Checks the first version of a common view: it has what a node acknowledged alone, unless both made changes.
    pub(crate) fn change_of_one_node_is_never_lost(&mut self, durable: &Durable) -> Verdict {
        self.common_view = durable.generation.view;
        let promised = std::mem::take(&mut self.promised);
        let is_lost = |at: &usize| !promised[*at].is_empty() && !promised[*at].contains(&content(durable));
        let Some(at) = (0..2).filter(is_lost).find(|at| !self.has_changed[1 - at]) else { return Ok(()) };
        let text = format!("version {} lacks a change that {} acknowledged alone", durable.generation, MACHINES[at]);
        Err(Violation::new("change_of_one_node_is_never_lost", text))
    }
}
