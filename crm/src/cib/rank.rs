//! Creates versions of the durable part, and decides whose version wins when nodes meet.
//!
//! Usually this is the highest generation: only one partition has quorum, and its view has a higher number than all
//! earlier ones. With `two-node`, both nodes have quorum after they lose contact, until one has fenced the other. The
//! view of the fenced node may have the higher number. So versions are *provisional* until the other node is fenced:
//! they are not acknowledged, and lose against any version that is not provisional.

use super::{Cib, Durable, Generation, NodeState, ViewContext};
use membership::View;

/// Precedence of a durable part over others. The highest one wins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Rank {
    view: u64,
    /// `true` if a node continued alone after this view. This wins over a last change that only the other node stored,
    /// which was never acknowledged.
    continued: bool,
    index: u64,
}

impl Rank {
    /// Returns the rank of a durable part with this generation and [`Durable::alone_since`].
    pub(crate) fn new(generation: Generation, alone_since: Option<Generation>) -> Rank {
        let Generation { view, index } = alone_since.unwrap_or(generation);
        Rank { view, continued: alone_since.is_some(), index }
    }
}

impl Durable {
    /// Returns the precedence of this content over that of other nodes.
    #[must_use]
    pub fn rank(&self) -> Rank {
        Rank::new(self.generation, self.alone_since)
    }
}

impl Cib {
    /// Marks the durable part with the ring number of a quorate view, so that it wins over all older versions.
    pub(crate) fn stamp_generation(&mut self, view: &View) {
        let is_alone = view.members.len() == 1 && !self.quorum_decides();
        let last = self.durable.rank();
        self.durable.alone_since = is_alone.then_some(Generation { view: last.view, index: last.index });
        self.durable.generation = Generation { view: view.ring.number, index: 0 };
        self.store_incident_number();
        self.move_unstored_fencings();
        self.forget_stopped();
        self.forget_service_names();
    }

    /// Gives the durable part the next generation of this view.
    pub(super) fn create_version(&mut self, context: ViewContext) {
        let Generation { view, index } = self.durable.generation;
        let index = if view == context.view { index + 1 } else { 1 };
        self.durable.generation = Generation { view: context.view, index };
        self.store_incident_number();
        let since = self.durable.alone_since.filter(|_| self.other_node_may_continue());
        self.durable.alone_since = since.map(|since| Generation { index: since.index + 1, ..since });
    }

    /// Returns `true` if the other node of a `two-node` cluster may have quorum too: it did not announce its leave.
    pub(crate) fn other_node_may_continue(&self) -> bool {
        let mut states = self.config.ring_nodes().filter_map(|node| self.status.nodes.get(&node.name));
        !self.quorum_decides()
            && self.config.properties.fencing_enabled
            && states.any(|status| matches!(status.state, NodeState::Lost { .. }) && !status.leaving)
    }

    /// Returns `true` if the present version would be lost if the other node fenced this one.
    pub(crate) fn is_provisional(&self) -> bool {
        self.durable.alone_since.is_some() && self.other_node_may_continue()
    }

    /// Creates a version that wins over all provisional ones, as soon as the other node cannot continue.
    pub(super) fn end_provisional_versions(&mut self, context: ViewContext) {
        if context.quorate && self.durable.alone_since.is_some() && !self.other_node_may_continue() {
            self.move_unstored_fencings();
            self.create_version(context);
        }
    }
}
