//! Actions that lead from an observation towards the goal, the most urgent first.

use crate::holders::{self, Absence};
use crate::record::{claim, follow_device};
use crate::{Action, Connection, Device, Disk, Goal, Instance, Link, Mount, Observation, Snapshot};
use api::volume::{CopyState, Record, StoredCopy};
use config::{NodeId, to_millis};
use std::time::{Duration, Instant};

/// Time for which writes may stay suspended although a handler could end that.
const HANDLER_TIME: Duration = Duration::from_secs(30);

/// Minimum time between two attempts to connect. DRBD refuses some peers at once.
const CONNECT_PAUSE: Duration = Duration::from_secs(2);

/// Time for which a new volume waits for its second file, so that no blocks must be copied.
const FIRST_PEER_TIME: Duration = Duration::from_secs(20);

/// Observation of a holder whose copy is attached.
#[derive(Clone, Copy)]
struct Attached<'s> {
    now: Instant,
    seen: &'s Observation,
    cluster: &'s Snapshot,
    record: &'s Record,
    device: &'s Device,
    copy: &'s StoredCopy,
}

impl Instance {
    /// Returns the actions that are possible now.
    pub(crate) fn find_steps(&self, now: Instant, seen: &Observation) -> Vec<Action> {
        let (me, device) = (&self.options.node, seen.device.as_ref());
        let record = seen.cluster.as_ref().and_then(|it| it.record.as_ref());
        let copy = record.and_then(|it| it.find_copy(it.holder(me)?, &seen.stored));
        let is_own = copy.map(|it| (it.id, it.copy)) == self.attachment.copy.as_ref().map(|it| (it.id, it.copy));
        let news = record.zip(device.filter(|_| self.attachment.is_proven)).filter(|(record, device)| {
            // Between its claim and its promotion, the node is a secondary.
            is_own && !self.has_other_peer(record, device) && (device.is_primary || !self.has_claim)
        });
        let news = news.and_then(|(record, device)| follow_device(me, record, device)).map(Action::Store);
        let mut steps = Vec::from_iter(news);
        if let Some(device) = device.filter(|it| it.is_primary) {
            let is_stuck = self.since.stuck.is_some_and(|began| now - began >= HANDLER_TIME);
            if device.is_suspended && device.disk == Disk::Diskless {
                return vec![if self.attachment.has_no_users { Action::Resume } else { Action::Detach }];
            } else if is_stuck {
                return vec![Action::Detach];
            } else if self.goal != Goal::Promoted {
                let step = if seen.mount == Mount::Absent { Action::Demote } else { Action::Unmount };
                steps.extend((!device.is_suspended).then_some(step));
                return steps;
            }
        } else if let Some(device) = device {
            let is_foreign = seen.cluster.is_some() && (copy.is_none() || !is_own);
            if self.goal == Goal::Stopped || device.disk == Disk::Diskless || is_foreign {
                // A peer that gets a goodbye continues without its handler.
                let is_awake =
                    |it: &Snapshot| it.record.iter().flat_map(Record::nodes).all(|node| it.members.contains(node));
                let says_goodbye = device.is_connected() && seen.cluster.as_ref().is_some_and(is_awake);
                let is_apart = device.connection == Connection::StandAlone;
                steps.extend((self.attachment.is_proven && !is_apart && !says_goodbye).then_some(Action::Disconnect));
                steps.push(Action::Down { keeps_proof: self.attachment.is_proven && is_apart });
                return steps;
            }
        }
        let Some(cluster) = seen.cluster.as_ref().filter(|_| self.goal != Goal::Stopped) else { return steps };
        match (record.filter(|it| !it.is_deleted), device, copy) {
            (Some(record), ..) if self.is_promoting() && record.formatted == 0 && !record.current.contains(me) => {
                steps.push(Action::Store(crate::force(record, me, None, self.options.pool.as_deref())));
            }
            (Some(record), Some(device), Some(copy)) => {
                let it = Attached { now, seen, cluster, record, device, copy };
                // Nothing may be written before the record is right.
                steps.extend(self.find_promotion_step(it).filter(|_| steps.is_empty()));
                steps.extend(self.find_link_step(it));
                steps.extend(self.find_growth_step(it));
                steps.extend(self.find_comparison_step(it));
            }
            (Some(record), None, _) => steps.extend(self.find_storage_step(record, seen, copy)),
            (None, None, _) if self.is_promoting() && self.score(seen).is_some() => {
                steps.extend(holders::create(&self.options, cluster, seen.wall_ms).map(Action::Store));
            }
            _ => {}
        }
        steps
    }

    fn is_promoting(&self) -> bool {
        self.goal == Goal::Promoted && self.requested.is_some()
    }

    /// Returns `true` if the device may be connected to another copy than the peer in the record.
    fn has_other_peer(&self, record: &Record, device: &Device) -> bool {
        device.connection != Connection::StandAlone
            && self.attachment.link.as_ref().map(|it| &it.0.peer) != record.peer(&self.options.node)
    }

    /// Returns the step of a node without a device. `copy` is the one that the record gives it, if that exists.
    fn find_storage_step(&self, record: &Record, seen: &Observation, copy: Option<&StoredCopy>) -> Option<Action> {
        let (me, former) = (&self.options.node, seen.stored.iter().find(|it| it.id == record.id && Some(*it) != copy));
        let Some(own) = record.holder(me) else {
            // Until the volume is protected again, an old copy is better than none.
            return former.filter(|_| record.current.len() == 2).cloned().map(Action::Delete);
        };
        let new = StoredCopy { id: record.id, copy: own.copy, pool: own.pool.clone(), size: record.size };
        match copy {
            Some(copy) => Some(Action::Attach(copy.clone())),
            None if record.current.contains(me) && record.formatted > 0 => None,
            None => Some(former.cloned().map_or(Action::Create(new), Action::Delete)),
        }
    }

    fn find_promotion_step(&self, Attached { now, seen, cluster, record, device, .. }: Attached<'_>) -> Option<Action> {
        let (me, began) = (&self.options.node, self.requested.filter(|_| self.is_promoting())?);
        if !self.is_complete(record, seen) {
            return None;
        }
        if device.is_primary && self.has_claim {
            return match record.formatted {
                _ if device.is_suspended => None,
                0 if self.attachment.has_formatted => Some(Action::Store(record.then(|it| it.formatted = it.size))),
                0 => Some(Action::Format),
                _ => (seen.mount != Mount::Writable).then_some(Action::Mount),
            };
        }
        let peer = record.peer(me).filter(|it| cluster.members.contains(&it.node));
        if peer.is_none() && device.is_connected() {
            return Some(Action::Disconnect);
        }
        // New files have only zeros.
        let are_files = record.holders.iter().all(|it| it.as_ref().is_some_and(|it| it.pool.is_none()));
        if record.formatted == 0 && device.disk == Disk::Inconsistent && are_files {
            if device.connection == Connection::Established && device.peer_disk == Disk::Inconsistent {
                return Some(Action::SkipFirstCopy);
            } else if now - began < FIRST_PEER_TIME {
                return None;
            }
        }
        let has_claim = self.has_claim && record.primary.as_ref() == Some(me);
        let is_forced = matches!(device.disk, Disk::Outdated | Disk::Inconsistent);
        (!device.is_peer_primary).then(|| {
            if has_claim { Action::Promote { is_forced } } else { Action::Store(claim(&self.options, record, device)) }
        })
    }

    /// Returns the node that gets a new copy in place of the peer.
    fn find_successor<'s>(&self, Attached { now, cluster, record, device, .. }: Attached<'s>) -> Option<&'s NodeId> {
        let elapsed = |since: Option<Instant>| since.map_or(Duration::ZERO, |began| now - began);
        let absence = Absence { total: elapsed(self.since.alone), despite_agent: elapsed(self.since.ignored) };
        let is_in_charge = self.is_in_charge(record, device) && !self.is_promoting();
        holders::find_successor(&self.options, cluster, record, &absence).filter(|_| is_in_charge)
    }

    /// Returns `true` if this node is the primary, and its own disk has all writes.
    fn is_in_charge(&self, record: &Record, device: &Device) -> bool {
        let me = &self.options.node;
        device.is_primary
            && device.disk == Disk::UpToDate
            && record.primary.as_ref() == Some(me)
            && record.current.contains(me)
    }

    fn find_link_step(&self, it @ Attached { now, cluster, record, device, .. }: Attached<'_>) -> Option<Action> {
        let (me, is_apart) = (&self.options.node, device.connection == Connection::StandAlone);
        // The old peer must get no write after it has left the record.
        if let Some(node) = self.find_successor(it) {
            let replacement = Action::Store(holders::replace_peer(&self.options, record, node));
            return if is_apart { (!device.is_suspended).then_some(replacement) } else { Some(Action::Disconnect) };
        }
        let peer = record.peer(me);
        // The cluster notices a lost node long before DRBD does.
        let is_lost =
            device.is_primary && device.is_connected() && peer.is_some_and(|it| !cluster.members.contains(&it.node));
        if self.has_other_peer(record, device) || is_lost {
            return Some(Action::Disconnect);
        }
        let peer = peer?;
        let link = Link {
            addresses: [cluster.addresses.get(me)?.clone(), cluster.addresses.get(&peer.node)?.clone()],
            key: cluster.reports.get(&peer.node)?.key.clone(),
            discards: !record.current.contains(me) && !device.is_primary,
            peer: peer.clone(),
        };
        let last = self.attachment.link.as_ref();
        match device.connection {
            Connection::StandAlone if device.disk == Disk::Diskless => None,
            Connection::StandAlone => {
                last.is_none_or(|it| now - it.1 >= CONNECT_PAUSE).then_some(Action::Connect(link))
            }
            Connection::Connecting => last.is_none_or(|it| it.0 != link).then_some(Action::Disconnect),
            _ => None,
        }
    }

    /// Grows the copies first, and then the device with its file system.
    fn find_growth_step(&self, Attached { seen, cluster, record, device, copy, .. }: Attached<'_>) -> Option<Action> {
        let peer = record.peer(&self.options.node);
        if peer.is_some() && !device.is_mirrored() || record.formatted == 0 || self.is_promoting() {
            return None;
        }
        if copy.size < record.size {
            return Some(Action::Extend(StoredCopy { size: record.size, ..copy.clone() }));
        }
        let has_room = |peer: &api::volume::Holder| {
            let stored = cluster.reports.get(&peer.node).and_then(|it| record.find_copy(peer, &it.stored));
            stored.is_some_and(|it| it.size >= record.size)
        };
        let is_ready = self.is_in_charge(record, device) && seen.mount == Mount::Writable && peer.is_none_or(has_room);
        match record.formatted < record.size {
            _ if !is_ready || device.connection == Connection::Comparing => None,
            true if self.attachment.grown == record.size => {
                Some(Action::Store(record.then(|it| it.formatted = it.size)))
            }
            true => Some(Action::Grow),
            false => {
                (self.options.size > record.size).then(|| Action::Store(record.then(|it| it.size = self.options.size)))
            }
        }
    }

    /// Compares the copies when that is due. The next connection repairs the differences.
    fn find_comparison_step(&self, Attached { seen, cluster, record, device, .. }: Attached<'_>) -> Option<Action> {
        let is_idle = device.is_mirrored() && device.connection == Connection::Established;
        let peer = cluster.reports.get(&record.peer(&self.options.node)?.node)?;
        if !is_idle || !self.is_in_charge(record, device) || peer.state != CopyState::Complete {
            return None;
        }
        let interval = to_millis(self.options.compare_every);
        if self.attachment.is_comparing {
            let end = seen.wall_ms.max(record.compared_ms + 1);
            Some(Action::Store(record.then(|it| (it.compared_ms, it.differed) = (end, device.out_of_sync))))
        } else if device.out_of_sync > 0 && record.differed > 0 {
            Some(Action::Disconnect)
        } else {
            let is_due =
                record.compared_ms == 0 || interval > 0 && seen.wall_ms.abs_diff(record.compared_ms) >= interval;
            (is_due && record.formatted == record.size).then_some(Action::Compare)
        }
    }
}
