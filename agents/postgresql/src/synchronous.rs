//! Changes the synchronous standbys of a primary, so that a failover does not wait for one that has left.
//!
//! A standby is recorded before it may confirm writes. It stays recorded until it confirms no more, and another one has
//! all that it may have confirmed.

use crate::{Lsn, Nodes, Position, Record};
use config::NodeId;
use std::collections::BTreeMap;

/// Returns the value of `synchronous_standby_names` for these standbys.
#[must_use]
pub fn standby_names(standbys: &Nodes) -> String {
    let names = api::join_names(standbys.iter().map(|node| format!("\"{node}\"")));
    if names.is_empty() { names } else { format!("ANY 1 ({names})") }
}

/// Synchronous standbys of a primary.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Synchronous {
    /// Last record of this primary. It must be stored before the next step.
    pub record: Record,
    /// Standbys in `synchronous_standby_names`, of which one confirms each write; empty if writes need none.
    pub configured: Nodes,
    /// End of the log when that setting was first seen in effect.
    barrier: Option<Lsn>,
}

/// State of the replication, as the primary sees it.
#[derive(Clone, Debug)]
pub struct Progress {
    /// `true` if all processes of the server use the configured standbys.
    pub is_applied: bool,
    /// End of the flushed log, read after that.
    pub end: Lsn,
    /// Flushed log of each standby that streams on the present timeline.
    pub streaming: BTreeMap<NodeId, Lsn>,
}

/// Next step of a change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step {
    /// Store [`Synchronous::record`].
    Store,
    /// Pass [`Synchronous::configured`] to the server.
    Configure,
}

impl Synchronous {
    /// Creates the state of a primary. If the record has standbys, they must include the `configured` ones.
    #[must_use]
    pub fn new(record: Record, configured: Nodes) -> Synchronous {
        Synchronous { record, configured, barrier: None }
    }

    /// Takes a step towards the standbys that stream. Without any, writes wait, unless `continues_alone`.
    pub fn next_step(&mut self, progress: &Progress, continues_alone: bool) -> Option<Step> {
        let (wanted, recorded) = (Nodes::from_iter(progress.streaming.keys().cloned()), &mut self.record.standbys);
        if wanted.is_empty() && !continues_alone {
            return None;
        }
        if self.configured != wanted {
            let both = if wanted.is_empty() || recorded.is_empty() { Nodes::new() } else { &*recorded | &wanted };
            if *recorded != both {
                *recorded = both;
                return Some(Step::Store);
            }
            (self.configured, self.barrier) = (wanted, None);
            return Some(Step::Configure);
        }
        if *recorded == wanted || !progress.is_applied {
            return None;
        }
        let barrier = *self.barrier.get_or_insert(progress.end);
        progress.streaming.values().find(|flushed| **flushed >= barrier)?;
        *recorded = wanted;
        self.record.reached = Position { timeline: self.record.timeline, lsn: barrier };
        Some(Step::Store)
    }
}
