//! Versions of the durable part, and their order.

use crate::{Cib, ViewContext};
use config::NodeId;
use membership::Term;
use serde::{Deserialize, Serialize};
use std::fmt;

/// Version of the durable part of the CIB. Each quorate view starts a new term, and each durable change increases
/// `index`. When nodes meet, the highest version wins. The default is that of a node without stored data.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Generation {
    /// Term of the view in which the version was created.
    pub term: Term,
    /// Number of durable changes in that view so far.
    pub index: u64,
}

impl Generation {
    /// Returns a version of a cluster with the id 1 whose quorum was never forced, for tests.
    #[must_use]
    pub const fn new(view: u64, index: u64) -> Generation {
        Generation { term: Term { cluster: 1, epoch: 0, view }, index }
    }
}

impl fmt::Display for Generation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.term, self.index)
    }
}

impl Cib {
    /// Creates the first version of a view that has become quorate. It wins over all versions of earlier views.
    pub fn begin_term(&mut self, view: u64) {
        self.touched.add_all();
        let mut term = Term { view, ..self.durable.generation.term };
        if term.cluster == 0 {
            term.cluster = self.status.founding_ms.unwrap_or(term.epoch).max(1);
            self.start_with_newest_protocol();
            // A host with a revoked certificate stays out of a restored cluster, whatever its disk says.
            let removed = self.durable.revoked.values().map(|node| (node.clone(), Generation { term, index: 0 }));
            self.durable.removals.extend(removed);
        }
        self.durable.generation = Generation { term, index: 0 };
        if !std::mem::replace(&mut self.status.had_quorum, true) {
            // All nodes may have been off, so another site may have the tickets now.
            self.lose_tickets();
        }
        self.distrust_remote_nodes();
        self.move_unstored_fencings();
        self.forget_stopped();
        self.forget_service_names();
        self.copy_from_status();
    }

    /// Gives the durable part the next generation of this view.
    pub(crate) fn create_version(&mut self, context: ViewContext) {
        let Generation { term, index } = self.durable.generation;
        let index = if term.view == context.view { index + 1 } else { 1 };
        self.durable.generation = Generation { term: Term { view: context.view, ..term }, index };
        self.copy_from_status();
    }

    /// Copies what needs no version of its own into one that is created anyway.
    fn copy_from_status(&mut self) {
        self.durable.stored_by = self.stored_by();
        self.durable.strays.clone_from(&self.status.strays);
        self.durable.unverified.clone_from(&self.status.unverified);
        self.durable.unprobed = self.cluster().unprobed_services(&self.durable.unprobed);
        let may_run_services = |node: &NodeId| self.config.is_remote(node) && !self.status.nodes.is_off(node);
        self.durable.inventory_due.retain(may_run_services);
        self.durable.redefined.retain(|(node, _)| may_run_services(node));
        self.durable.wrong_reports.clone_from(&self.status.fencing.wrong);
        self.durable.failed_calls.clone_from(&self.status.fencing.failed_calls);
        self.durable.guarded = self.fencing().guarded_nodes();
        self.durable.last_incident = self.durable.last_incident.max(self.status.incidents.last);
    }
}
