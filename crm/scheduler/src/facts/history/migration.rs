//! Live migrations, complete or not, as recorded by both nodes.
//!
//! ```text
//! source:  migrate_to ok                         stop
//! target:                 migrate_from ok                -> complete: runs on the target
//!          migrate_to ok                                 -> partial: runs on both until it is finished or undone
//!          migrate_to ok  migrate_from ok                -> dangling: runs on the target, a stop is due on the source
//!          migrate_to ok  migrate_from failed            -> may run on both, failed
//!          migrate_to failed                             -> may run on both
//! ```
//!
//! Later operations on a node take precedence over the migration.

use super::outcome::code;
use super::replay::Replay;
use super::{running, sequence};
use crate::facts::Facts;
use crate::index::NodeIx;
use crate::reason::Reason;
use crate::role::Role;
use crate::situation::{OperationHistory, OperationStatus, ResourceHistory};
use config::OperationName;

/// Handles a successful `migrate_to` in the history of the source node.
pub(super) fn migrate_to_succeeded<'a>(replay: &mut Replay<'_, 'a>, to: &'a OperationHistory) {
    let Some((source, target)) = migration_nodes(replay, to) else { return };
    let on_source = history_on(replay.facts, source, &replay.history.id);
    let on_target = history_on(replay.facts, target, &replay.history.id);
    let source_moved_on = changed_after(on_source, to, true);
    let from = on_target.and_then(|history| find_from(history, source));
    let target_moved_on = state_known_after(on_target, from.unwrap_or(to), from.is_some());
    if source_moved_on && target_moved_on {
        return;
    }
    let arrived = from.is_some_and(|from| from.status == OperationStatus::Done && from.exit_code == code::OK);
    if !target_moved_on && arrived {
        if !source_moved_on {
            replay.role = Role::Stopped;
            mark_left(replay);
        }
        return;
    }
    replay.role = Role::Started;
    let here = replay.node;
    let target_node = replay.facts.node_named(target);
    let target_online = target_node.filter(|&node| replay.facts[node].online);
    let active_there = target_online.filter(|_| !target_moved_on);
    let pending = from.is_none_or(|from| from.status == OperationStatus::Pending);
    if !pending {
        match active_there {
            Some(node) => running::record_running(replay.facts, replay.resource, node),
            None if !source_moved_on => mark_interrupted(replay, here),
            None => {}
        }
        return;
    }
    if target_online.is_some() && has_no_result(on_target) {
        // No operation of the resource has completed on the target, so nothing shows that it runs there.
        return;
    }
    match active_there {
        Some(node) => {
            let source_node = replay.facts.node_named(source).filter(|&node| replay.facts[node].online);
            if source_moved_on {
                mark_interrupted(replay, node);
            } else if let Some(source_node) = source_node {
                replay.facts.resources[replay.resource.at()].partial_migration = Some((source_node, node));
            }
            running::record_running(replay.facts, replay.resource, node);
        }
        None if !source_moved_on => mark_interrupted(replay, here),
        None => {}
    }
}

/// Handles a failed `migrate_to` in the history of the source node. The resource may already run on the target.
pub(super) fn migrate_to_failed<'a>(replay: &mut Replay<'_, 'a>, to: &'a OperationHistory) {
    let Some((source, target)) = migration_nodes(replay, to) else { return };
    replay.role = Role::Started;
    let on_source = history_on(replay.facts, source, &replay.history.id);
    let on_target = history_on(replay.facts, target, &replay.history.id);
    let from = on_target.and_then(|history| find_from(history, source));
    if has_no_result(on_target) {
        // Nothing shows that the resource reached the target, and a probe there will find out.
        return;
    }
    if !state_known_after(on_target, from.unwrap_or(to), from.is_some()) {
        if let Some(node) = replay.facts.node_named(target).filter(|&node| replay.facts[node].online) {
            running::record_running(replay.facts, replay.resource, node);
        }
    } else if !changed_after(on_source, to, true) {
        mark_left(replay);
    }
}

/// Handles a failed `migrate_from` in the history of the target node. The resource may still run on the source, unless
/// no operation has completed there.
pub(super) fn migrate_from_failed<'a>(replay: &mut Replay<'_, 'a>, from: &'a OperationHistory) {
    let Some((source, target)) = migration_nodes(replay, from) else { return };
    replay.role = Role::Started;
    let on_source = history_on(replay.facts, source, &replay.history.id);
    let to = on_source.and_then(|history| find_to(history, target));
    if has_no_result(on_source) || state_known_after(on_source, to.unwrap_or(from), to.is_some()) {
        return;
    }
    if let Some(node) = replay.facts.node_named(source).filter(|&node| replay.facts[node].online) {
        let resource = &mut replay.facts.resources[replay.resource.at()];
        resource.failed = true;
        resource.failed_on.push(node);
        resource.recover.get_or_insert(Reason::MigrationInterrupted.into());
        running::record_running(replay.facts, replay.resource, node);
    }
}

/// Records that the resource runs on the target of a migration, and must still be stopped on this node.
fn mark_left(replay: &mut Replay<'_, '_>) {
    let left = (replay.node, Reason::MigrationLeft);
    let left_on = &mut replay.facts.resources[replay.resource.at()].left_on;
    if !left_on.contains(&left) {
        left_on.push(left);
    }
}

/// Handles a live migration that cannot be finished, and may have left the resource on `node`: it must restart, and
/// cannot migrate live.
fn mark_interrupted(replay: &mut Replay<'_, '_>, node: NodeIx) {
    let resource = &mut replay.facts.resources[replay.resource.at()];
    resource.failed = true;
    resource.recover.get_or_insert(Reason::MigrationInterrupted.into());
    resource.definition_mut().meta.allow_migrate = false;
    resource.must_stop_on.push((node, Reason::MigrationInterrupted));
    resource.role = resource.role.max(Role::Started);
}

/// Returns source and target of a migration. `None` if they are not recorded, or if `op` is about another node.
fn migration_nodes<'a>(replay: &Replay<'_, 'a>, op: &'a OperationHistory) -> Option<(&'a str, &'a str)> {
    let source = op.migrate_source.as_deref()?;
    let target = op.migrate_target.as_deref()?;
    let own = if op.name == OperationName::MigrateTo { source } else { target };
    replay.facts[replay.node].name.eq_ignore_ascii_case(own).then_some((source, target))
}

/// Returns the history of the resource `id` on the node `node`.
pub(super) fn history_on<'a>(facts: &Facts<'a>, node: &str, id: &str) -> Option<&'a ResourceHistory> {
    let status = facts.situation.status.iter().find(|status| status.name.eq_ignore_ascii_case(node))?;
    status.resources.iter().map(AsRef::as_ref).find(|history| history.id == id)
}

fn find_from<'a>(history: &'a ResourceHistory, source: &str) -> Option<&'a OperationHistory> {
    let mut operations = history.operations.iter();
    operations.find(|op| op.name == OperationName::MigrateFrom && op.migrate_source.as_deref() == Some(source))
}

fn find_to<'a>(history: &'a ResourceHistory, target: &str) -> Option<&'a OperationHistory> {
    let mut operations = history.operations.iter();
    operations.find(|op| op.name == OperationName::MigrateTo && op.migrate_target.as_deref() == Some(target))
}

/// Returns `true` if a node has no completed operation of a resource: all are pending, or there is no history.
fn has_no_result(history: Option<&ResourceHistory>) -> bool {
    history.is_none_or(|history| history.operations.iter().all(|op| op.status == OperationStatus::Pending))
}

/// Returns `true` if the history contains a start, a finished stop or a migration later than `than`.
fn changed_after(history: Option<&ResourceHistory>, than: &OperationHistory, same_node: bool) -> bool {
    let changes = |op: &&OperationHistory| {
        let has_stopped = op.name == OperationName::Stop && op.status != OperationStatus::Pending;
        has_stopped || op.name.brings_up() || op.name == OperationName::MigrateTo
    };
    history.is_some_and(|history| history.operations.iter().filter(changes).any(|op| is_later(op, than, same_node)))
}

/// Like [`changed_after`], but also returns `true` if a later monitor found the resource stopped.
fn state_known_after(history: Option<&ResourceHistory>, than: &OperationHistory, same_node: bool) -> bool {
    let stopped = |op: &&OperationHistory| op.name == OperationName::Monitor && op.exit_code == code::NOT_RUNNING;
    changed_after(history, than, same_node)
        || history
            .is_some_and(|history| history.operations.iter().filter(stopped).any(|op| is_later(op, than, same_node)))
}

fn is_later(op: &OperationHistory, than: &OperationHistory, same_node: bool) -> bool {
    sequence::is_earlier(than, op, same_node) == Some(true)
}
