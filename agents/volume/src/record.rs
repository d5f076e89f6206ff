//! Changes of a record that say which copies have all writes, and those of an operator.

use crate::{Device, Disk, Options};
use api::volume::{Holder, Record, StoredCopy};
use config::NodeId;

/// Returns the record that follows from the state of a proven copy, if it differs.
pub(crate) fn follow_device(me: &NodeId, record: &Record, device: &Device) -> Option<Record> {
    let is_recorded = record.primary.as_ref() == Some(me);
    if !record.current.contains(me) || device.is_peer_primary || device.is_primary && !is_recorded {
        return None;
    }
    let (both, own) = (|| record.nodes().cloned().collect(), || [me.clone()].into());
    let has_excluded_peer = !device.is_connected()
        && !device.is_suspended
        && matches!(device.peer_disk, Disk::Outdated | Disk::Inconsistent);
    let next = record.then(|it| match (device.is_primary, device.disk) {
        (true, Disk::UpToDate) if device.is_mirrored() => (it.current, it.is_exact) = (both(), false),
        // The peer gets no write before the handler for a resync has run.
        (true, Disk::UpToDate) if has_excluded_peer => (it.current, it.is_exact) = (own(), true),
        (true, Disk::UpToDate) if device.is_connected() => (it.current, it.is_exact) = (own(), false),
        (false, Disk::UpToDate) => {
            if device.is_mirrored() {
                it.current = both();
            }
            // No node writes from now on. A peer that is not connected may have missed the last writes.
            if is_recorded && (device.is_mirrored() || it.current.len() == 1) {
                (it.primary, it.is_exact) = (None, true);
            }
        }
        // Next to a node without a disk, DRBD calls even a stale peer up to date. Only its own proof counts.
        _ => {}
    });
    (next != record.then(|_| {})).then_some(next)
}

/// Returns the record with which this node may become the primary.
pub(crate) fn claim(Options { node: me, mount, .. }: &Options, record: &Record, device: &Device) -> Record {
    record.then(|it| {
        (it.primary, it.mount) = (Some(me.clone()), mount.clone());
        it.is_exact &= !device.is_connected();
        it.wanted.take_if(|node| node == me);
        it.current.retain(|node| node == me || device.is_mirrored());
    })
}

/// Returns the record with which a volume continues on `node`, whatever other copies have. Without a `copy` there, it
/// begins empty. `base` is the present record, or a new one.
#[must_use]
pub fn force(base: &Record, node: &NodeId, copy: Option<&StoredCopy>, pool: Option<&str>) -> Record {
    base.then(|it| {
        let holder = match copy {
            Some(StoredCopy { id, copy, pool, size }) => {
                (it.id, it.size) = (*id, it.size.max(*size));
                // The size of the file system is not known without a record. Growth corrects it.
                it.formatted = it.formatted.max(1);
                Holder { node: node.clone(), copy: *copy, pool: pool.clone() }
            }
            None => {
                (it.formatted, it.holders) = (0, [None, None]);
                Holder { node: node.clone(), copy: it.epoch, pool: pool.map(str::to_owned) }
            }
        };
        let slot = it.holders.iter().position(|it| it.as_ref().is_some_and(|it| it.node == *node));
        if slot.is_none() {
            it.holders = [None, None];
        }
        it.holders[slot.unwrap_or(0)] = Some(holder);
        (it.current, it.is_exact, it.primary, it.wanted) = ([node.clone()].into(), true, None, None);
    })
}
