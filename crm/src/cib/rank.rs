//! Decides whose durable part wins when nodes meet.
//!
//! Usually this is the highest generation: only one partition has quorum, and its view has a higher number than all
//! earlier ones. With `two-node`, both nodes have quorum after they lose contact, until one has fenced the other. The
//! view of the fenced node may have the higher number, and its old content must not replace what the survivor has
//! changed since. So a view in which one of two nodes is alone counts only if the content changed in it.

use super::{Cib, Durable, Generation};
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
        let since = alone_since.filter(|_| generation.index == 0);
        let Generation { view, index } = since.unwrap_or(generation);
        Rank { view, continued: since.is_some(), index }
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
        self.move_unstored_fencings();
        self.forget_stopped();
        self.forget_service_names();
    }
}
