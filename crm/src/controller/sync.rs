//! Synchronisation at the start of a view, until all members hold the same CIB.
//!
//! Each member sends a hello. From the hellos, all members derive whose CIB wins. The winner sends the parts that any
//! member lacks. Durable part and status always come from the same member: a status says which nodes are off, and that
//! holds only until the next version. The last of these messages has the same position in the agreed
//! order on all members, and the view is synchronised there. A member that is late is excluded by a message, whose
//! position is also the same for all.

use crate::message::Hello;
use cib::{Durable, Generation, Lineage, Status};
use config::NodeId;
use membership::{Incarnation, MERGE_STEP, Term, Versions, View};
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

/// Timeout for a member's hello or snapshot. A member that is late although its ring responds may be excluded.
pub(crate) const SYNC_TIMEOUT: Duration = Duration::from_secs(3);

/// Synchronisation in progress.
#[derive(Clone, Debug)]
pub(crate) struct Syncing {
    /// View to synchronise.
    pub(crate) view: View,
    /// Time at which late members are excluded.
    pub(crate) deadline: Instant,
    hellos: BTreeMap<NodeId, Hello>,
    snapshots: BTreeMap<NodeId, SnapshotParts>,
    excluded: BTreeSet<NodeId>,
    offered: bool,
}

/// Content of a snapshot.
#[derive(Clone, Debug, Default)]
pub(crate) struct SnapshotParts {
    /// Durable part, if sent.
    pub(crate) durable: Option<Durable>,
    /// Status, if sent.
    pub(crate) status: Option<Status>,
}

/// Parts of the CIB that a member must send.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Offer {
    pub(crate) durable: bool,
    pub(crate) status: bool,
}

/// Result of a synchronisation.
#[derive(Debug)]
pub(crate) struct Agreement {
    /// View without excluded members.
    pub(crate) view: View,
    /// Member whose CIB wins.
    pub(crate) winner: NodeId,
    /// Parts of this CIB that any member needs.
    pub(crate) snapshot: SnapshotParts,
    /// Hellos of the members.
    pub(crate) hellos: BTreeMap<NodeId, Hello>,
}

impl Syncing {
    /// Starts the synchronisation of a view.
    pub(crate) fn new(view: View, now: Instant) -> Syncing {
        Syncing {
            view,
            deadline: now + SYNC_TIMEOUT,
            hellos: BTreeMap::new(),
            snapshots: BTreeMap::new(),
            excluded: BTreeSet::new(),
            offered: false,
        }
    }

    /// Records a member's hello. Ignores a second one, and those of excluded members.
    pub(crate) fn record_hello(&mut self, from: &NodeId, hello: Hello) {
        if !self.excluded.contains(from) {
            self.hellos.entry(from.clone()).or_insert(hello);
        }
    }

    /// Records a member's snapshot. Its checksums may differ from those in the member's hello: a snapshot from another
    /// release can have fields that this one drops.
    pub(crate) fn record_snapshot(&mut self, from: &NodeId, parts: SnapshotParts) {
        let known = self.snapshots.entry(from.clone()).or_default();
        known.durable = parts.durable.or(known.durable.take());
        known.status = parts.status.or(known.status.take());
    }

    /// Excludes those of the named nodes that are still late, and returns them.
    pub(crate) fn exclude(&mut self, named: &BTreeSet<NodeId>) -> BTreeSet<NodeId> {
        let out: BTreeSet<NodeId> = self.late_members().intersection(named).cloned().collect();
        self.excluded.extend(out.iter().cloned());
        self.hellos.retain(|name, _| !out.contains(name));
        out
    }

    /// Returns the members that the synchronisation waits for.
    pub(crate) fn late_members(&self) -> BTreeSet<NodeId> {
        let silent: BTreeSet<NodeId> =
            self.members().filter(|(name, _)| !self.hellos.contains_key(*name)).map(|(name, _)| name.clone()).collect();
        if !silent.is_empty() {
            return silent;
        }
        let is_late = |(winner, offer): &(&NodeId, Offer)| {
            let sent = self.snapshots.get(*winner);
            offer.durable && sent.is_none_or(|parts| parts.durable.is_none())
                || offer.status && sent.is_none_or(|parts| parts.status.is_none())
        };
        self.winner().filter(is_late).map(|(winner, _)| winner.clone()).into_iter().collect()
    }

    /// Returns the members that have no stored data according to the hellos received so far.
    pub(crate) fn blank_members(&self) -> BTreeSet<NodeId> {
        members_without_data(&self.hellos)
    }

    /// Returns the parts of the CIB that this node must send now. Returns `Some` at most once.
    pub(crate) fn take_offer(&mut self, me: &NodeId) -> Option<Offer> {
        if self.offered || self.members().any(|(name, _)| !self.hellos.contains_key(name)) {
            return None;
        }
        let (_, offer) = self.winner().filter(|(winner, _)| *winner == me)?;
        // An exclusion may change the winner, so a member with nothing to send checks again later.
        self.offered = offer != Offer::default();
        self.offered.then_some(offer)
    }

    /// Returns the result of the synchronisation as soon as no member is late.
    pub(crate) fn take_agreement(&mut self) -> Option<Agreement> {
        if !self.late_members().is_empty() {
            return None;
        }
        let winner = self.winner()?.0.clone();
        let members: BTreeMap<NodeId, Incarnation> =
            self.members().map(|(name, incarnation)| (name.clone(), *incarnation)).collect();
        let snapshot = self.snapshots.remove(&winner).unwrap_or_default();
        let view = View { members, ..self.view.clone() };
        Some(Agreement { view, winner, snapshot, hellos: std::mem::take(&mut self.hellos) })
    }

    fn members(&self) -> impl Iterator<Item = (&NodeId, &Incarnation)> {
        self.view.members.iter().filter(|(name, _)| !self.excluded.contains(*name))
    }

    /// Returns the member whose CIB wins, and the parts that it must send. Requires all hellos. In a tie the lowest
    /// name wins: the names are in reverse order, and `max_by_key` returns the last of equal elements.
    fn winner(&self) -> Option<(&NodeId, Offer)> {
        let blank = members_without_data(&self.hellos);
        // Two nodes without fencing both continue alone. Then a change counts more than a ring number.
        let all_continued = self.hellos.values().all(|hello| hello.is_alone);
        let (winner, best) = self.hellos.iter().rev().max_by_key(|(name, hello)| {
            let Lineage { generation, changes, .. } = &hello.lineage;
            let change = changes.last().filter(|_| all_continued).map(|change| change.generation);
            let version = (generation.term.series(), change, *generation);
            (!blank.contains(*name), version, hello.restores_secrets, hello.had_quorum, hello.progress)
        })?;
        let durable = self.hellos.values().any(|hello| hello.durable != best.durable);
        Some((winner, Offer { durable, status: self.hellos.values().any(|hello| hello.status != best.status) }))
    }
}

/// Returns the members that may lack what they have stored: those with an old disk, and those without data. A new node
/// looks the same as one that has lost its data. No exception is made if no member has data: an offline node may hold a
/// change that a member acknowledged and lost.
pub(crate) fn members_without_data(hellos: &BTreeMap<NodeId, Hello>) -> BTreeSet<NodeId> {
    let lacks_data = |(name, hello): &(&NodeId, &Hello)| {
        hello.lineage.generation == Generation::default()
            || hellos.values().any(|other| other.lineage.shows_old_disk(name, &hello.lineage))
    };
    hellos.iter().filter(lacks_data).map(|(name, _)| name.clone()).collect()
}

/// Returns the members that could vote for a term below `term` after a restart. There are none shortly after a secured
/// term: a quorum remembers that one, and its merge with a new incarnation skips the following numbers.
pub(crate) fn members_without_reserve(hellos: &BTreeMap<NodeId, Hello>, term: Term) -> BTreeSet<NodeId> {
    let mut secured = hellos.values().flat_map(|hello| hello.lineage.stored_by.values()).map(|it| it.term);
    let is_skipped = secured.any(|it| it.series() == term.series() && term.view < it.view + MERGE_STEP);
    hellos.iter().filter(|(_, hello)| hello.is_unreserved && !is_skipped).map(|(name, _)| name.clone()).collect()
}

/// Returns the protocol version of a view: the highest that all members support. Hellos without a version in common
/// with this node were ignored earlier.
pub(crate) fn common_version(hellos: &BTreeMap<NodeId, Hello>, own: Versions) -> Option<u8> {
    hellos.values().filter_map(|hello| hello.own.release.protocol.highest_common(own)).min()
}

/// Returns the DC. The first criterion that differs decides: the oldest protocol (newer members support an older DC),
/// resource nodes before vote-only nodes, the member that joined first, and the lowest name.
pub(crate) fn elect_dc(hellos: &BTreeMap<NodeId, Hello>, only_votes: impl Fn(&NodeId) -> bool) -> NodeId {
    let rank = |name: &NodeId, hello: &Hello| {
        (hello.own.release.protocol.newest, only_votes(name), hello.since.unwrap_or(u64::MAX))
    };
    let first = hellos.iter().min_by_key(|(name, hello)| (rank(name, hello), (*name).clone()));
    first.map(|(name, _)| name.clone()).expect("a synchronised view has members")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::message::ViewProgress;
    use cib::NodeStatus;
    use membership::{Release, RingId};

    fn member(name: &str, oldest: u8, newest: u8) -> (NodeId, Hello) {
        let node = NodeId::new(name).unwrap();
        let hello = Hello {
            ring: RingId { number: 1, representative: node.clone() },
            lineage: Lineage::default(),
            is_alone: false,
            is_unreserved: false,
            founding_ms: None,
            restores_secrets: false,
            revoked: BTreeMap::new(),
            busy: BTreeSet::new(),
            unprobed: BTreeSet::new(),
            file: 0,
            had_quorum: false,
            durable: 0,
            status: 0,
            progress: ViewProgress::default(),
            since: None,
            own: NodeStatus {
                release: Release { name: "1.2".to_owned(), protocol: Versions { oldest, newest } },
                ..NodeStatus::default()
            },
        };
        (node, hello)
    }

    #[test]
    fn a_mixed_view_speaks_what_its_oldest_member_knows() {
        let own = Versions { oldest: 3, newest: 5 };
        let same = BTreeMap::from([member("alpha", 3, 5), member("beta", 3, 5)]);
        assert_eq!(common_version(&same, own), Some(5));
        let mixed = BTreeMap::from([member("alpha", 3, 5), member("beta", 2, 4), member("gamma", 4, 9)]);
        assert_eq!(common_version(&mixed, own), Some(4));
        assert_eq!(
            elect_dc(&mixed, |_| false).as_str(),
            "beta",
            "the member with the oldest version is DC: the others \
         support it"
        );
    }
}
