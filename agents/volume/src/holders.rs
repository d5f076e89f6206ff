//! Choice of the nodes that have a copy.

use crate::{Options, Snapshot};
use api::volume::{CopyState, Holder, Record};
use config::NodeId;
use std::time::Duration;

/// Times for which the primary has had no peer that gets its writes.
pub(crate) struct Absence {
    pub(crate) total: Duration,
    /// Part of it since the agent of the peer has begun to report.
    pub(crate) despite_agent: Duration,
}

/// Returns the best node for a new copy.
fn find_spare<'c>(cluster: &'c Snapshot, record: &Record) -> Option<&'c NodeId> {
    let is_ready = |(node, it): &(&NodeId, &api::volume::Report)| {
        it.state == CopyState::Spare && it.problem.is_none() && record.holder(node).is_none()
    };
    let spares = cluster.reports.iter().filter(is_ready).map(|(node, _)| node);
    spares.min_by_key(|node| (!cluster.leader.iter().flatten().any(|it| it == *node), cluster.loads.get(*node)))
}

/// Returns the record of a new volume, whose first primary is this node.
pub(crate) fn create(options: &Options, cluster: &Snapshot, wall_ms: u64) -> Option<Record> {
    let (number, size) = (cluster.free_number?, options.size);
    let empty = Record { id: wall_ms, number, size, compared_ms: wall_ms, ..Record::default() };
    let mut record = crate::force(&empty, &options.node, None, options.pool.as_deref());
    let spare = find_spare(cluster, &record);
    record.holders[1] = spare.map(|it| Holder { node: it.clone(), copy: record.epoch, pool: options.pool.clone() });
    Some(record)
}

/// Returns the node that must get a new copy in place of the primary's peer.
pub(crate) fn find_successor<'c>(
    options: &Options,
    cluster: &'c Snapshot,
    record: &'c Record,
    absence: &Absence,
) -> Option<&'c NodeId> {
    let spare = find_spare(cluster, record);
    let Some(peer) = record.peer(&options.node).map(|it| &it.node) else { return spare };
    let is_able = |node: &&NodeId| cluster.reports.get(*node).is_some_and(|it| it.problem.is_none() || *node == peer);
    let wanted = record.wanted.as_ref().filter(|it| **it != options.node).filter(is_able);
    let is_with_leader = |node: &NodeId| cluster.leader.as_ref().is_some_and(|all| all.contains(node));
    let nearer = spare.filter(|it| is_with_leader(it) && is_with_leader(&options.node) && !is_with_leader(peer));
    // A copy whose metadata is damaged never connects. It may be the only one that the cluster has room for.
    let anew = Some(peer).filter(|_| absence.despite_agent >= options.replace_after);
    wanted.or(nearer).or(spare.filter(|_| absence.total >= options.replace_after)).or(anew)
}

/// Returns the record in which `node` has a new copy in place of the primary's peer.
pub(crate) fn replace_peer(options: &Options, record: &Record, node: &NodeId) -> Record {
    record.then(|it| {
        let own = it.holders.iter().position(|it| it.as_ref().is_some_and(|it| it.node == options.node));
        let holder = Holder { node: node.clone(), copy: it.epoch, pool: options.pool.clone() };
        it.holders[usize::from(own == Some(0))] = Some(holder);
        it.current.retain(|it| *it == options.node);
        it.wanted.take_if(|it| it == node);
    })
}
