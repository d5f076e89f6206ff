//! Terms, which order the quorate views of a cluster.
//!
//! Ring numbers alone do this only while each quorum shares a node with the next one. Forced quorum and a restore end
//! that overlap, so each of them begins a new series of terms, above all earlier ones.

use serde::{Deserialize, Serialize};
use std::fmt;

/// Position of a view among all quorate views. A later one has a higher term.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, schemars::JsonSchema,
)]
pub struct Term {
    /// Id of the cluster: wall clock at which it was founded or restored, milliseconds since 1970. 0 before that.
    pub cluster: u64,
    /// Wall clock at which quorum was last forced, milliseconds since 1970, but above the epoch before it. 0 if quorum
    /// was never forced. Of two partitions that were both forced, the one that was forced later has the higher epoch.
    pub epoch: u64,
    /// Ring number of the view.
    pub view: u64,
}

impl Term {
    /// Returns cluster id and epoch. Ring numbers can be compared only if these are equal.
    #[must_use]
    pub fn series(self) -> (u64, u64) {
        (self.cluster, self.epoch)
    }
}

impl fmt::Display for Term {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}.{}", self.cluster, self.epoch, self.view)
    }
}
