//! Progress of the assignment: decisions in progress, and limits for merging scores.

use crate::index::ResourceIx;

/// Maximum length of a chain of colocations along which scores are merged.
const MAX_DEPTH: u32 = 300;

/// Maximum number of indirectly colocated resources whose scores are merged for one decision. A resource that is
/// reached along several paths counts several times.
const MERGES_PER_DECISION: u32 = 10_000;

/// Maximum number of merged resources for a whole schedule. In a densely colocated configuration, the number of paths
/// doubles with every resource, so one decision may use only 1/`MERGE_SHARE` of the remaining merges.
const MERGES_PER_SCHEDULE: u32 = 1_000_000;
const MERGE_SHARE: u32 = 50;

/// Decisions in progress. Vectors are indexed by [`ResourceIx`].
pub(super) struct Progress {
    /// Set while the node of the resource is being chosen.
    assigning: Vec<bool>,
    /// For clones: set when the choice of promoted instances has started.
    promoting: Vec<bool>,
    /// Set while the scores of the resource are merged into those of another.
    merging: Vec<bool>,
    /// Number of colocations between the resource whose node is chosen and the one whose scores are merged.
    depth: u32,
    /// Number of merges still allowed for this decision, and for the whole schedule.
    merges_left: u32,
    merges_left_in_all: u32,
}

impl Progress {
    /// Creates the state before the first decision.
    pub(super) fn new(resources: usize) -> Progress {
        let none = vec![false; resources];
        Progress {
            assigning: none.clone(),
            promoting: none.clone(),
            merging: none,
            depth: 0,
            merges_left: 0,
            merges_left_in_all: MERGES_PER_SCHEDULE,
        }
    }

    /// Returns `true` while the node of a resource is being chosen.
    pub(crate) fn is_assigning(&self, resource: ResourceIx) -> bool {
        self.assigning[resource.at()]
    }

    /// Starts or ends the choice of a node. Returns `true` if it was in progress before.
    pub(crate) fn set_assigning(&mut self, resource: ResourceIx, assigning: bool) -> bool {
        std::mem::replace(&mut self.assigning[resource.at()], assigning)
    }

    /// Returns `true` if the choice of a clone's promoted instances has started.
    pub(crate) fn is_promoting(&self, clone: ResourceIx) -> bool {
        self.promoting[clone.at()]
    }

    /// Starts the choice of a clone's promoted instances.
    pub(crate) fn begin_promoting(&mut self, clone: ResourceIx) {
        self.promoting[clone.at()] = true;
    }

    /// Excludes the scores of a resource from merging, or includes them again.
    pub(crate) fn set_merging(&mut self, resource: ResourceIx, merging: bool) {
        self.merging[resource.at()] = merging;
    }

    /// Returns `true` while the scores of a resource are merged into those of another, or are excluded.
    pub(crate) fn is_merging(&self, resource: ResourceIx) -> bool {
        self.merging[resource.at()]
    }

    /// Starts to merge the scores of a resource. Returns `false` if it has started already or the chain is too long.
    pub(crate) fn begin_merge(&mut self, resource: ResourceIx) -> bool {
        if self.merging[resource.at()] || self.depth >= MAX_DEPTH {
            return false;
        }
        self.merging[resource.at()] = true;
        self.depth += 1;
        true
    }

    /// Ends a merge started by [`Progress::begin_merge`].
    pub(crate) fn end_merge(&mut self, resource: ResourceIx) {
        self.merging[resource.at()] = false;
        self.depth -= 1;
    }

    /// Returns the maximum number of merges for a decision that starts now.
    pub(crate) fn merges_for_decision(&self) -> u32 {
        MERGES_PER_DECISION.min(self.merges_left_in_all / MERGE_SHARE)
    }

    /// Sets the number of merges allowed from now on.
    pub(crate) fn allow_merges(&mut self, merges: u32) {
        self.merges_left = merges;
    }

    /// Returns the number of merges still allowed.
    pub(crate) fn merges_left(&self) -> u32 {
        self.merges_left
    }

    /// Counts a merge. Returns `false` if the limit is reached.
    pub(crate) fn count_merge(&mut self) -> bool {
        let allowed = self.merges_left > 0;
        if allowed {
            self.merges_left -= 1;
            self.merges_left_in_all = self.merges_left_in_all.saturating_sub(1);
        }
        allowed
    }
}
