//! Record of every score change with its cause, kept only for `explain`.

use super::draft::Draft;
use super::score_table::ScoreTable;
use crate::index::{NodeIx, ResourceIx};
use crate::reason::Reason;

/// Cause of a score change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ScoreCause {
    /// Symmetric cluster: every node is allowed, with the score configured for the node.
    Listed,
    /// Location constraint, by its index in [`crate::constraint::Constraints::locations`].
    Location(usize),
    /// Health of the node.
    Health,
    /// Stickiness to the current node.
    Stickiness,
    /// The resource is unmanaged and stays on its node.
    Unmanaged,
    /// Too many failures: failure count and migration threshold.
    Failures(i64, i64),
    /// Ban with its reason, usually a recorded failure.
    Ban(Reason),
    /// Missing ticket, by the index of its constraint in [`crate::constraint::Constraints::tickets`].
    Ticket(usize),
    /// Exclusive discovery: no location constraint names the node.
    NotOpened,
    /// The target role forbids the resource or its promotion.
    TargetRole,
    /// The resource was removed from the configuration.
    Removed,
    /// Colocation with a primary: index of the colocation, and node of the primary.
    Follows(u32, Option<NodeIx>),
    /// Scores of a dependent, which influence its primary; with the index of the colocation.
    Influence(u32),
    /// A resource that would not run otherwise claims a node.
    Claim(ResourceIx, NodeIx),
    /// Promotion score of the instance on the node.
    PromotionScore,
    /// No promotion score is set for the instance.
    NotOffered,
    /// The instance is not promoted, usually because the limit in total or on the node is reached.
    EnoughPromoted,
    /// Insufficient capacity: name, required amount, remaining amount.
    Capacity(String, i64, i64),
    /// The node is unusable, forbidden to the clone, or has the maximum number of instances.
    NoRoom,
    /// The maximum number of instances is reached.
    EnoughInstances,
    /// `spread`: attribute, number of other instances with the value of this node, and with the best value.
    Spread(String, usize, usize),
}

/// Change of the score of a node for a resource.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScoreChange {
    /// Resource whose score changed.
    pub resource: ResourceIx,
    /// Node that the score is for.
    pub node: NodeIx,
    /// Previous score; [`super::score::ABSENT`] if the node was not on the list.
    pub before: i32,
    /// New score.
    pub after: i32,
    /// Cause of the change.
    pub cause: ScoreCause,
}

/// Score changes of the watched resources.
#[derive(Debug, Default)]
pub(crate) struct Ledger {
    watched: Vec<ResourceIx>,
    /// Scores of the watched resources when the last cause was recorded.
    seen: Vec<Vec<i32>>,
    /// Set once the node of the resource is final: later score changes concern promotion.
    closed: Vec<bool>,
    entries: Vec<ScoreChange>,
    promotions: Vec<ScoreChange>,
}

impl Ledger {
    /// Returns the changes of node scores and the changes of promotion scores, both in order.
    pub(crate) fn entries(self) -> (Vec<ScoreChange>, Vec<ScoreChange>) {
        (self.entries, self.promotions)
    }

    /// Restores the scores with which the nodes of the watched resources were chosen.
    pub(crate) fn restore_scores(&self, scores: &mut ScoreTable) {
        let watched = self.watched.iter().zip(&self.seen).zip(&self.closed);
        for ((&resource, seen), _) in watched.filter(|(_, closed)| **closed) {
            scores.row_mut(resource).copy_from_slice(seen);
        }
    }
}

impl Draft<'_> {
    /// Starts to record the score changes of these resources.
    pub(crate) fn start_ledger(&mut self, watched: Vec<ResourceIx>) {
        let seen = watched.iter().map(|&resource| self.scores.row(resource).to_vec()).collect();
        let closed = vec![false; watched.len()];
        self.ledger = Some(Box::new(Ledger { watched, seen, closed, ..Ledger::default() }));
    }

    /// Ends the record of node scores for a clone's instances. The choice of promoted instances reuses these scores.
    pub(crate) fn close_ledger(&mut self, clone: ResourceIx) {
        let Some(ledger) = &mut self.ledger else { return };
        for (&watched, closed) in ledger.watched.iter().zip(&mut ledger.closed) {
            *closed |= self.facts.any_part(clone, &|part| part == watched);
        }
    }

    /// Records a change of the promotion score of an instance on its node.
    pub(crate) fn note_promotion(
        &mut self,
        resource: ResourceIx,
        node: NodeIx,
        (before, after): (i32, i32),
        cause: ScoreCause,
    ) {
        if let Some(ledger) = &mut self.ledger {
            ledger.promotions.push(ScoreChange { resource, node, before, after, cause });
        }
    }

    /// Records the cause of all score changes since the last call.
    pub(crate) fn note_cause(&mut self, cause: impl FnOnce() -> ScoreCause) {
        let Some(ledger) = &mut self.ledger else { return };
        let cause = cause();
        let watched = ledger.watched.iter().zip(&mut ledger.seen).zip(&ledger.closed);
        for ((&resource, seen), _) in watched.filter(|(_, closed)| !**closed) {
            let scores = seen.iter_mut().zip(self.scores.row(resource));
            for (node, (before, &after)) in scores.enumerate().filter(|(_, (before, after))| *before != *after) {
                let (node, cause) = (NodeIx::new(node), cause.clone());
                ledger.entries.push(ScoreChange { resource, node, before: *before, after, cause });
                *before = after;
            }
        }
    }

    /// Returns the number of recorded score changes, for [`Draft::shorten_ledger`].
    pub(crate) fn ledger_length(&self) -> usize {
        self.ledger.as_ref().map_or(0, |ledger| ledger.entries.len())
    }

    /// Removes all recorded score changes after the first `length`. The scores must already be restored.
    pub(crate) fn shorten_ledger(&mut self, length: usize) {
        let Some(ledger) = &mut self.ledger else { return };
        ledger.entries.truncate(length);
        let watched = ledger.watched.iter().zip(&mut ledger.seen).zip(&ledger.closed);
        for ((&resource, seen), _) in watched.filter(|(_, closed)| !**closed) {
            seen.copy_from_slice(self.scores.row(resource));
        }
    }
}
