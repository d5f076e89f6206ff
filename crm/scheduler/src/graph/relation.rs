//! Relations between two actions.

use super::Task;
use crate::index::{ActionIx, NodeIx, ResourceIx};
use std::ops::{BitOr, BitOrAssign};

/// One end of a relation between actions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RelationPoint {
    /// A single action.
    Action(ActionIx),
    /// All non-recurring actions of a resource with this task that exist when relations are resolved.
    Task(ResourceIx, Task),
}

/// Relation between two actions, or between all actions of two tasks.
#[derive(Clone, Copy, Debug)]
pub struct Relation {
    /// End of the relation whose actions come first.
    pub first: RelationPoint,
    /// End of the relation whose actions come second.
    pub then: RelationPoint,
    /// Effects of the relation.
    pub terms: Terms,
    /// Node to which the relation is limited, if any.
    pub node: Option<NodeIx>,
}

/// Effects of a relation between two actions, as flags. A relation without flags has no effect.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Terms(u32);

impl Terms {
    /// No effect.
    pub(crate) const NONE: Terms = Terms(0);
    /// If both actions run, the first ends before the second begins.
    pub(crate) const ORDERED: Terms = Terms(1);
    /// The second action is impossible if the first is.
    pub(crate) const THEN_WANTS_POSSIBLE: Terms = Terms(1 << 1);
    /// When the first action is needed, so is the second.
    pub(crate) const FIRST_NEEDS_THEN: Terms = Terms(1 << 2);
    /// When the second action is needed, so is the first.
    pub(crate) const THEN_NEEDS_FIRST: Terms = Terms(1 << 3);
    /// When the second action (a stop) is needed, so is the first (the demotion before it).
    pub(crate) const PROMOTED_NEEDS_FIRST: Terms = Terms(1 << 4);
    /// The second action requires a minimum number of possible first actions (see [`super::Action::enough`]).
    pub(crate) const ENOUGH: Terms = Terms(1 << 5);
    /// The order is asymmetric: it does not apply to the reverse actions.
    pub(crate) const ASYMMETRIC: Terms = Terms(1 << 6);
    /// The relation applies only if both actions are on the same node.
    pub(crate) const SAME_NODE: Terms = Terms(1 << 7);
    /// The relation applies only if the first action is not part of a live migration.
    pub(crate) const UNLESS_MIGRATING: Terms = Terms(1 << 8);
    /// The first action frees capacity that the second needs.
    pub(crate) const LOAD: Terms = Terms(1 << 9);
    /// The actions never run at the same time, in whichever order (`serialize`).
    pub(crate) const NOT_TOGETHER: Terms = Terms(1 << 12);
    /// The actions undo and redo a state of one resource (stop and start, demote and promote). The first is needed if
    /// the second is needed or impossible.
    pub(crate) const REDO: Terms = Terms(1 << 15);
    /// The second action is impossible if the first is needed but impossible.
    pub(crate) const THEN_WANTS_DONE: Terms = Terms(1 << 16);

    /// The first action is unnecessary if the second runs (a reload before a restart).
    pub(crate) const THEN_CANCELS_FIRST: Terms = Terms(1 << 17);
    /// The live migration with the first action is replaced by a stop and a start if the second is needed and its
    /// resource starts again.
    pub(crate) const THEN_ENDS_MIGRATION: Terms = Terms(1 << 18);

    /// Returns the terms of a mandatory order: the second action requires the first, and is repeated with it.
    #[must_use]
    pub const fn mandatory() -> Terms {
        Terms(Self::ORDERED.0 | Self::THEN_WANTS_POSSIBLE.0 | Self::FIRST_NEEDS_THEN.0)
    }

    /// Returns the terms for stop and start (or demote and promote) of one resource: each requires the other.
    #[must_use]
    pub(crate) const fn redo() -> Terms {
        Terms(Self::ORDERED.0 | Self::FIRST_NEEDS_THEN.0 | Self::REDO.0 | Self::THEN_WANTS_DONE.0)
    }

    /// Returns the terms of a reversed mandatory order: the first action is needed if the second is, and the second is
    /// impossible if the first cannot run.
    #[must_use]
    pub const fn undo() -> Terms {
        Terms(Self::ORDERED.0 | Self::THEN_NEEDS_FIRST.0 | Self::THEN_WANTS_DONE.0)
    }

    /// Returns `true` if all flags of `other` are set.
    #[must_use]
    pub const fn contains(self, other: Terms) -> bool {
        self.0 & other.0 == other.0
    }

    /// Returns `true` if any flag of `other` is set.
    #[must_use]
    pub(crate) const fn intersects(self, other: Terms) -> bool {
        self.0 & other.0 != 0
    }

    /// Returns the flags that are set in `self` or `other`.
    #[must_use]
    pub(crate) const fn union(self, other: Terms) -> Terms {
        Terms(self.0 | other.0)
    }

    /// Returns the flags without those of `other`.
    #[must_use]
    pub const fn without(self, other: Terms) -> Terms {
        Terms(self.0 & !other.0)
    }
}

impl BitOr for Terms {
    type Output = Terms;
    fn bitor(self, other: Terms) -> Terms {
        Terms(self.0 | other.0)
    }
}

impl BitOrAssign for Terms {
    fn bitor_assign(&mut self, other: Terms) {
        self.0 |= other.0;
    }
}
