//! Reports of this node's views to arbiters, and their replies.

use super::Controller;
use arbiter::{HeuristicsState, MAX_REVOKED, ViewReport};
use cib::{ArbiterReply, CibChange};
use config::{Arbiter, NodeId};
use membership::RingId;
use std::collections::BTreeMap;

impl Controller {
    /// Returns the report of the synchronised view for an arbiter, without the results of heuristics.
    pub(crate) fn view_report(&self, arbiter: &Arbiter) -> Option<ViewReport> {
        let synced = self.synced()?;
        let members = synced.view.members.keys().cloned();
        // A member that is not in the cluster file has no votes.
        let mut votes: BTreeMap<NodeId, u32> = members.clone().map(|member| (member, 0)).collect();
        votes.extend(self.cib.config.ring_nodes().map(|node| (node.name.clone(), node.votes)));
        let revoked = self.cib.durable.revoked.keys().filter_map(|text| config::parse_fingerprint(text));
        Some(ViewReport {
            ring: synced.view.ring.clone(),
            term: self.cib.durable.generation.term,
            members: members.collect(),
            blank: self.cib.status.blank.clone(),
            stored: synced.is_stored.then_some(self.stored.term),
            votes,
            algorithm: arbiter.algorithm,
            tie_breaker: arbiter.tie_breaker.clone(),
            heuristics: HeuristicsState::None,
            work: synced.work,
            revoked: revoked.take(MAX_REVOKED).collect(),
        })
    }

    /// Sends the decision of the arbiter with this fingerprint to all members of the view, unless they know it.
    pub(crate) fn on_arbiter(&mut self, arbiter: String, ring: &RingId, granted: bool) {
        let reply = ArbiterReply { arbiter, view: ring.number, granted };
        let is_news = self.synced().is_none() || self.cib.votes().is_new_reply(&reply);
        if is_news && self.view().is_some_and(|view| view.ring == *ring) {
            self.submit_change(CibChange::Granted(reply));
        }
    }
}
