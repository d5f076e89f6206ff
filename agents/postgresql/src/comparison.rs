//! Finds the instance that has every acknowledged write.

use crate::{History, Nodes, Position};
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
    /// Last timelines whose end was taken from their own primary. A longer log on one of them shows that this primary
    /// had lost writes, as after a restore of its disk.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub closed: BTreeSet<u32>,
}

impl Record {
    /// Returns the closed timelines after a promotion with the log of `source`, up to this end.
    #[must_use]
    pub fn closed_after(&self, source: &NodeId, end: Position) -> BTreeSet<u32> {
        let last = (*source == self.primary && end.timeline == self.timeline).then_some(self.timeline);
        self.closed.iter().copied().chain(last).rev().take(MAX_CLOSED).collect()
    }

    /// Returns `true` if a log with this end has writes that the primary must have, but lacks.
    #[must_use]
    pub fn is_refuted_by(&self, end: Position, primary: &History) -> bool {
        self.closed.contains(&end.timeline) && primary.end_of(end.timeline).is_some_and(|it| it < end.lsn)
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

/// Result of [`compare`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Comparison {
    /// The log of this node, up to this end, has every acknowledged write.
    Complete(NodeId, Position),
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
        Some((node, system, end)) if logs.clone().all(|it| it.1 == system) => Comparison::Complete(node.clone(), end),
        Some(_) => Comparison::Conflict(logs.map(|it| it.0.clone()).collect()),
    }
}

fn compare_copies(record: &Record, ends: &BTreeMap<&NodeId, Position>) -> Comparison {
    let newer: Nodes = ends.iter().filter(|it| it.1.timeline > record.timeline).map(|it| (*it.0).clone()).collect();
    if !newer.is_empty() {
        return Comparison::Conflict(newer);
    }
    let longest = ends.iter().filter(|it| it.1.timeline == record.timeline).max_by_key(|it| it.1);
    let is_intact = |end: &&Position| **end >= record.reached && longest.is_none_or(|it| *end >= it.1);
    if let Some(end) = ends.get(&record.primary).filter(is_intact) {
        return Comparison::Complete(record.primary.clone(), *end);
    }
    let is_missing = |node: &&NodeId| ends.get(node).is_none_or(|end| end.timeline != record.timeline);
    let missing: Nodes = record.standbys.iter().filter(is_missing).cloned().collect();
    match longest {
        Some((&node, &end)) if !record.standbys.is_empty() && missing.is_empty() && end >= record.reached => {
            Comparison::Complete(node.clone(), end)
        }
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
        let (standbys, closed) = ([b, c].into(), BTreeSet::new());
        let record = Record { system: 1, primary: a, timeline: 2, reached: at(2, 5), standbys, closed };
        let data = |(system, timeline, lsn)| {
            if system == 0 { Data::Empty } else { Data::Log { system, end: at(timeline, lsn) } }
        };
        let known = all.iter().zip(instances).filter_map(|(node, it)| Some((node.clone(), data(it?)))).collect();
        let names = |nodes: &Nodes| String::from_iter(nodes.iter().map(NodeId::as_str));
        match compare(is_recorded.then_some(&record), &known, &all) {
            Comparison::Complete(node, _) => node.to_string(),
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
