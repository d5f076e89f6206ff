//! Decides whose durable part wins when nodes meet.
//!
//! Usually this is the highest generation: only one partition has quorum, and its view has a higher number than all
//! earlier ones. With `two-node`, both nodes have quorum after they lose contact, until one has fenced the other. The
//! view of the fenced node may have the higher number, and its old content must not replace what the survivor has
//! changed since. So a view in which one of two nodes is alone counts only if the content changed in it.

use super::{Cib, Durable, Generation};
use membership::View;
use serde::{Deserialize, Serialize};

/// Precedence of a durable part over others. The highest one wins.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Rank {
    view: u64,
    /// `true` if a node continued alone after this view. This wins over a last change that only the other node stored,
    /// which was never acknowledged.
    continued: bool,
    index: u64,
}

impl From<Generation> for Rank {
    fn from(Generation { view, index }: Generation) -> Rank {
        Rank { view, continued: false, index }
    }
}

impl Durable {
    /// Returns the precedence of this content over that of other nodes.
    #[must_use]
    pub fn rank(&self) -> Rank {
        self.unchanged_since().map_or(self.generation.into(), |since| Rank { continued: true, ..since.into() })
    }

    fn unchanged_since(&self) -> Option<Generation> {
        self.alone_since.filter(|_| self.generation.index == 0)
    }
}

impl Cib {
    /// Marks the durable part with the ring number of a quorate view, so that it wins over all older versions.
    pub(crate) fn stamp_generation(&mut self, view: &View) {
        let is_alone = view.members.len() == 1 && !self.quorum_decides();
        let since = self.durable.unchanged_since().unwrap_or(self.durable.generation);
        self.durable.alone_since = is_alone.then_some(since);
        self.durable.generation = Generation { view: view.ring.number, index: 0 };
        self.move_unstored_fencings();
        self.forget_stopped();
        self.forget_service_names();
    }
}
