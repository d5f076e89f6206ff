//! Finds the instance that has every acknowledged write.

use crate::{History, Nodes, PAGE, Position};
use config::NodeId;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// Maximum number of [closed timelines](Record::closed).
const MAX_CLOSED: usize = 32;

/// Knowledge about a database that a quorum of the cluster stores.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Record {
    /// System identifier, which all copies of the database share.
    pub system: u64,
    /// Node whose promotion has begun last.
    pub primary: NodeId,
    /// Timeline of that promotion.
    pub timeline: u32,
    /// Position that the primary has reached, and one of the standbys. A shorter log there was restored from a backup.
    pub reached: Position,
    /// Standbys that may confirm writes; empty if only the primary is known to have them all.
    pub standbys: Nodes,
    /// Last timelines whose end has only the [proof](Proof::Primary) of their own primary. A longer log on one of them
    /// shows that this primary had lost writes, as after a restore of its disk.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub closed: BTreeSet<u32>,
    /// Timeline of the last forced promotion. The operator has given up all longer logs on earlier ones.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub forced: Option<u32>,
}

impl Record {
    /// Returns the record of a primary without a past, on the timeline of this position.
    pub(crate) fn first(system: u64, primary: NodeId, reached: Position) -> Record {
        let (standbys, closed) = Default::default();
        Record { system, primary, timeline: reached.timeline, reached, standbys, closed, forced: None }
    }

    pub(crate) fn without_standbys(self) -> Record {
        Record { standbys: Nodes::new(), ..self }
    }

    /// Returns the closed timelines after the promotion of a log with this end.
    pub(crate) fn closed_after(&self, proof: Proof, end: Position) -> BTreeSet<u32> {
        let last = (proof == Proof::Primary && end.timeline == self.timeline).then_some(self.timeline);
        self.closed.iter().copied().chain(last).rev().take(MAX_CLOSED).collect()
    }

    /// Returns `true` if a log with this end has writes that the primary must have, but lacks. If it is that of an
    /// earlier primary, a standby had `confirmed` it up to a position.
    pub(crate) fn is_refuted_by(&self, end: Position, confirmed: Option<Position>, primary: &History) -> bool {
        let confirmed = confirmed.filter(|it| it.timeline == end.timeline).map(|it| it.min(end));
        let owed = if self.closed.contains(&end.timeline) { Some(end) } else { confirmed };
        let owed = owed.filter(|it| Some(it.timeline) >= self.forced);
        owed.is_some_and(|owed| primary.end_of(owed.timeline).is_some_and(|it| it < owed.lsn))
    }
}

/// Content of the data directory of an instance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Data {
    /// The directory is missing or empty.
    Empty,
    /// Database that is no primary.
    Log {
        /// System identifier.
        system: u64,
        /// End of the WAL on the disk, whether it is replayed or not.
        end: Position,
    },
}

/// Reason why a log has every acknowledged write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Proof {
    /// The log contains those of all recorded standbys, or without a record those of all instances.
    Standbys,
    /// The log contains that of the recorded primary. That is wrong if the primary has an old disk.
    Primary,
    /// An operator has forced the promotion.
    Operator,
}

/// Result of [`compare`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Comparison {
    /// The log of this node, up to this end, has every acknowledged write.
    Complete(NodeId, Position, Proof),
    /// There is no database yet. This node creates it.
    Create(NodeId),
    /// Acknowledged writes may exist only on other nodes. All nodes of one of these sets must report a database.
    Wait(Vec<Nodes>),
    /// The databases on these nodes were created or promoted outside of the cluster. An operator must choose.
    Conflict(Nodes),
}

/// Compares the instances whose data is `known`. Without a record, it needs `all` nodes that may have an instance.
#[must_use]
pub fn compare(record: Option<&Record>, known: &BTreeMap<NodeId, Data>, all: &Nodes) -> Comparison {
    let logs = known.iter().filter_map(|(node, data)| match *data {
        Data::Log { system, end } => Some((node, system, end)),
        Data::Empty => None,
    });
    if let Some(record) = record {
        return compare_copies(record, &logs.filter(|it| it.1 == record.system).map(|it| (it.0, it.2)).collect());
    }
    let missing: Nodes = all.iter().filter(|node| !known.contains_key(*node)).cloned().collect();
    let Some(first) = all.first().filter(|_| missing.is_empty()) else { return Comparison::Wait(vec![missing]) };
    match logs.clone().max_by_key(|it| it.2) {
        None => Comparison::Create(first.clone()),
        Some((node, system, end)) if logs.clone().all(|it| it.1 == system) => {
            Comparison::Complete(node.clone(), end, Proof::Standbys)
        }
        Some(_) => Comparison::Conflict(logs.map(|it| it.0.clone()).collect()),
    }
}

fn compare_copies(record: &Record, ends: &BTreeMap<&NodeId, Position>) -> Comparison {
    let newer: Nodes = ends.iter().filter(|it| it.1.timeline > record.timeline).map(|it| (*it.0).clone()).collect();
    if !newer.is_empty() {
        return Comparison::Conflict(newer);
    }
    // Of equal logs, that of a standby is the better source: the server of the last primary may be stopped.
    let on_timeline = ends.iter().filter(|it| it.1.timeline == record.timeline).map(|(node, end)| (*node, *end));
    let longest = on_timeline.max_by_key(|(node, end)| (*end, **node != record.primary));
    let is_missing = |node: &&NodeId| ends.get(node).is_none_or(|end| end.timeline != record.timeline);
    let missing: Nodes = record.standbys.iter().filter(is_missing).cloned().collect();
    let own = ends.get(&record.primary).filter(|end| **end >= record.reached);
    match (longest, own) {
        (Some((node, end)), _) if !record.standbys.is_empty() && missing.is_empty() && end >= record.reached => {
            Comparison::Complete(node.clone(), end, Proof::Standbys)
        }
        // Any other log that is longer shows that the primary has lost writes.
        (Some((node, end)), Some(own)) if end == *own || own.timeline == end.timeline && end.lsn.0 % PAGE == 0 => {
            Comparison::Complete(node.clone(), end, Proof::Primary)
        }
        (None, Some(own)) => Comparison::Complete(record.primary.clone(), *own, Proof::Primary),
        _ => Comparison::Wait(
            [[record.primary.clone()].into(), missing].into_iter().filter(|it| !it.is_empty()).collect(),
        ),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Lsn;

    /// Compares the instances a, b and c, each given as system, timeline and end. System 0 is an empty directory.
    fn result(is_recorded: bool, instances: [Option<(u64, u32, u64)>; 3]) -> String {
        let [a, b, c] = ["a", "b", "c"].map(|name| NodeId::new(name).unwrap());
        let all = Nodes::from([a.clone(), b.clone(), c.clone()]);
        let at = |timeline, lsn| Position { timeline, lsn: Lsn(lsn) };
        let record = Record { standbys: [b, c].into(), ..Record::first(1, a, at(2, 5)) };
        let data = |(system, timeline, lsn)| {
            if system == 0 { Data::Empty } else { Data::Log { system, end: at(timeline, lsn) } }
        };
        let known = all.iter().zip(instances).filter_map(|(node, it)| Some((node.clone(), data(it?)))).collect();
        let names = |nodes: &Nodes| String::from_iter(nodes.iter().map(NodeId::as_str));
        match compare(is_recorded.then_some(&record), &known, &all) {
            Comparison::Complete(node, ..) => node.to_string(),
            Comparison::Create(node) => format!("create {node}"),
            Comparison::Wait(sets) => format!("wait {}", Vec::from_iter(sets.iter().map(names)).join("/")),
            Comparison::Conflict(nodes) => format!("conflict {}", names(&nodes)),
        }
    }

    #[test]
    fn directories_that_an_operator_has_changed_do_not_count() {
        let (empty, good) = (Some((0, 0, 0)), Some((1, 2, 9)));
        assert_eq!(result(true, [empty; 3]), "wait a/bc");
        assert_eq!(result(true, [Some((7, 2, 9)), good, None]), "wait a/c");
        assert_eq!(result(true, [Some((1, 2, 4)), None, None]), "wait a/bc");
        assert_eq!(result(true, [Some((1, 2, 6)), good, Some((1, 2, 7))]), "b");
        assert_eq!(result(true, [Some((1, 2, 6)), good, None]), "wait a/c");
        assert_eq!(result(true, [Some((1, 2, 6)), Some((1, 2, PAGE)), None]), "b", "b may have a part of a record");
        assert_eq!(result(true, [None, good, Some((1, 1, 3))]), "wait a/c");
        assert_eq!(result(true, [good, good, Some((1, 3, 9))]), "conflict c");
    }

    #[test]
    fn the_first_promotion_needs_all_nodes() {
        let (empty, good) = (Some((0, 0, 0)), Some((1, 2, 9)));
        assert_eq!(result(false, [empty; 3]), "create a");
        assert_eq!(result(false, [empty, empty, None]), "wait c");
        assert_eq!(result(false, [empty, good, Some((1, 1, 20))]), "b");
        assert_eq!(result(false, [empty, good, Some((7, 1, 1))]), "conflict bc");
    }
}
