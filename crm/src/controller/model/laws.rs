//! Laws that every state must keep.

use super::cluster::{Cluster, Members};
use super::search::World;
use cib::{Durable, Generation};

/// Result of a check: the violation as a sentence.
pub(super) type Verdict = Result<(), String>;

fn require(holds: bool, violation: &str) -> Verdict {
    if holds { Ok(()) } else { Err(violation.to_owned()) }
}

/// Checks the laws of one state.
pub(super) fn check(cluster: &Cluster, world: &World) -> Verdict {
    one_copy_runs(world)?;
    one_cluster_exists(world)?;
    one_partition_has_quorum(world)?;
    acknowledged_changes_are_kept(cluster, world)?;
    equal_versions_have_equal_content(world)?;
    remote_node_follows_the_last_view(cluster, world)?;
    no_ticket_survives_a_full_stop(world)
}

fn one_copy_runs(world: &World) -> Verdict {
    let copies = world.hosts().filter(|host| host.runs).count() + usize::from(world.outside.remote.runs);
    require(copies <= 1, "the service runs twice")
}

fn one_cluster_exists(world: &World) -> Verdict {
    // A node that founds a cluster again gets another id. Only forced quorum may do that.
    let is_founder =
        |it: &Durable| it.generation.term.epoch == 0 && it.generation.term.cluster > 0 && it.numbers != world.numbers;
    require(!world.hosts().any(|host| is_founder(&host.controller.cib.durable)), "a second cluster was founded")
}

/// Checks that two views that all their members still have do not have quorum in one epoch.
fn one_partition_has_quorum(world: &World) -> Verdict {
    let is_quorate = |members: &Members| world.is_whole(*members) && world.first(*members).quorate_view().is_some();
    let quorate = world.partitions().into_iter().filter(is_quorate);
    let epochs: Vec<u64> = quorate.map(|it| world.first(it).controller.cib.durable.generation.term.epoch).collect();
    require(epochs.iter().enumerate().all(|(at, epoch)| !epochs[..at].contains(epoch)), "two partitions have quorum")
}

/// Checks that each later quorate view of the same epoch has a change that was acknowledged.
fn acknowledged_changes_are_kept(cluster: &Cluster, world: &World) -> Verdict {
    let quorate = world.hosts().filter(|host| host.quorate_view().is_some());
    let mut versions = quorate.map(|host| &host.controller.cib.durable);
    let lacks_change = |durable: &Durable| {
        let now = durable.generation.term;
        let mut earlier =
            world.facts.acknowledged.iter().filter(|(_, term)| term.series() == now.series() && *term < now);
        earlier.any(|(change, _)| !durable.overrides.nodes.contains_key(&cluster.names[*change]))
    };
    require(!versions.any(lacks_change), "a quorate view lacks an acknowledged change")
}

/// Compares the values, not their checksums. Revocations are merged even without a new version.
fn equal_versions_have_equal_content(world: &World) -> Verdict {
    let all: Vec<&Durable> = world.hosts().flat_map(|host| [&host.controller.cib.durable, &host.disk]).collect();
    let differ = |one: &Durable, other: &Durable| {
        one.generation == other.generation
            && one.generation != Generation::default()
            && one != other
            && *one != Durable { revoked: one.revoked.clone(), ..other.clone() }
    };
    let is_same = all.iter().enumerate().all(|(at, one)| !all[..at].iter().any(|other| differ(one, other)));
    require(is_same, "two nodes have different content under one version")
}

fn remote_node_follows_the_last_view(cluster: &Cluster, world: &World) -> Verdict {
    let (remote, last) =
        (&world.outside.remote, world.hosts().map(|it| it.controller.cib.durable.generation.term).max());
    let is_last = |members: &Members| {
        let host = world.first(*members);
        let is_connected = members.iter().all(|at| remote.ballot.members.contains_key(&cluster.names[at]));
        world.is_whole(*members) && is_connected && host.quorate_view().is_some() && host.controller.term() == last
    };
    let is_commanded = world.partitions().iter().any(is_last);
    require(!is_commanded || Some(remote.ballot.term) == last, "the remote node ignores the quorate view")
}

fn no_ticket_survives_a_full_stop(world: &World) -> Verdict {
    let has_ticket = || world.hosts().any(|host| host.controller.cib.has_ticket("site").is_some());
    require(!world.facts.is_ticket_void || !has_ticket(), "a ticket is valid after all nodes were off")
}

/// Checks a write: revocations only grow, and a change that disappears is reported.
pub(super) fn nothing_is_dropped_silently(before: &Durable, after: &Durable) -> Verdict {
    require(after.revoked.len() >= before.revoked.len(), "a revoked certificate is valid again")?;
    let drops = before.overrides.nodes.keys().any(|change| !after.overrides.nodes.contains_key(change));
    require(!drops || !before.changes_missing_in(after).is_empty(), "a change is dropped silently")
}

/// Checks the state after all nodes have formed a view: all of them vote.
pub(super) fn all_nodes_join(cluster: &Cluster, world: &World) -> Verdict {
    let controller = &world.first(cluster.all()).controller;
    let cib = &controller.cib;
    let has_quorum = controller.synced().is_some_and(|synced| synced.quorum.quorate);
    let is_complete = cib.durable.roll.is_none() && cib.status.blank.is_empty() && cib.status.joining.is_empty();
    require(has_quorum && is_complete, "not all nodes vote after they have formed a view")?;
    // The last forced partition continues, whatever its ring numbers.
    require(cib.durable.generation.term.epoch >= world.facts.stored_epoch, "an earlier epoch wins")
}
