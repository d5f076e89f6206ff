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
        if !self.promised[machine].is_empty() {
            self.promised[machine].insert(content(durable));
        }
    }

    /// Checks the first version of a common view: it has every change that a node acknowledged alone.
    pub(crate) fn change_of_one_node_is_never_lost(&mut self, durable: &Durable) -> Verdict {
        let promised = std::mem::take(&mut self.promised);
        let is_lost = |at: &usize| !promised[*at].is_empty() && !promised[*at].contains(&content(durable));
        let Some(at) = (0..2).find(is_lost) else { return Ok(()) };
        let text = format!("version {} lacks a change that {} acknowledged alone", durable.generation, MACHINES[at]);
        Err(Violation::new("change_of_one_node_is_never_lost", text))
    }
}
