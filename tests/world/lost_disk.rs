//! A node loses its disk, and gets an empty one or an old copy. Its ring numbers then go back. Without an injected bug,
//! this happens only once per world: a cluster need not survive more.

use crate::disk::Disk;
use crate::mutation::Mutation;
use crate::trace::note;
use crate::world::World;
use cib::{Durable, Generation, Lineage};
use membership::{Electorate, VoterRoll};

/// State of the disk faults.
#[derive(Debug, Default)]
pub(crate) struct LostDisk {
    /// Set once a disk was lost.
    has_happened: bool,
    /// Number of nodes that got an old copy of their disk.
    pub(crate) restored: u64,
    /// Copy of a disk: its node, state and ring number.
    copy: Option<(usize, Durable, u64)>,
}

fn lineage(durable: &Durable) -> Lineage {
    Lineage { generation: durable.generation, changes: durable.changes.clone(), stored_by: durable.stored_by.clone() }
}

fn roll_of(durable: &Durable) -> Option<VoterRoll> {
    let of_file = || Some(VoterRoll::new(Electorate::from_config(&config::parse(&durable.text).config?)));
    durable.roll.clone().or_else(of_file)
}

impl World {
    /// Gives a node an empty disk, with the cluster file of its installation. The first node may have been installed as
    /// a cluster of its own, which the other nodes have joined since.
    pub(crate) fn replace_disk(&mut self, at: usize) {
        if !self.may_lose_disk(at) {
            return;
        }
        let founds = self.mutation == Some(Mutation::LostDiskFounds);
        let mut states = self.machines[1..].iter().flat_map(|machine| &machine.disk.durable);
        let has_grown = states.any(|durable| durable.generation != Generation::default());
        let is_alone = at == 0 && (founds || self.rare_rng.bool()) && has_grown;
        note!(self, Some(at), "DISK is replaced, its cluster file has only this node: {is_alone}");
        self.swap_disk(at, if founds { Disk::of_founder() } else { Disk::default() });
        if is_alone {
            self.machines[at].file = Some(self.operators.file.with_only_first_node().text());
        }
    }

    /// Copies the disk of a node, or restores the copy if all peers can detect that.
    pub(crate) fn copy_or_restore_disk(&mut self, some: usize) {
        let Some((at, old, ring_number)) = self.lost_disk.copy.clone() else {
            let disk = &self.machines[some].disk;
            let durable = disk.durable.clone().filter(|it| it.generation != Generation::default());
            self.lost_disk.copy =
                durable.filter(|it| !self.is_quorate_alone(some, it)).map(|it| (some, it, disk.ring_number));
            return;
        };
        let name = &self.machines[at].name;
        let detects = |durable: &Durable| lineage(durable).shows_old_disk(name, &lineage(&old));
        let mut peers = self.machines.iter().filter(|it| it.name != *name && it.file.is_some());
        if peers.all(|peer| peer.disk.durable.as_ref().is_some_and(detects)) && self.may_lose_disk(at) {
            note!(self, Some(at), "DISK is restored to version {}", old.generation);
            self.lost_disk.restored += 1;
            self.swap_disk(at, Disk::restored(old, ring_number));
        }
    }

    fn swap_disk(&mut self, at: usize, disk: Disk) {
        self.lost_disk.has_happened = true;
        self.cut_power_briefly(at);
        self.machines[at].disk = disk;
        self.checks.deliveries.forget_ring_numbers(at);
    }

    /// Returns `true` if the cluster must survive the loss of this disk. A node that has continued alone may have the
    /// only copy of an acknowledged change, until the vote of another node is settled again.
    fn may_lose_disk(&self, at: usize) -> bool {
        let me = &self.machines[at];
        let others = self.machines.iter().filter(|it| it.name != me.name).flat_map(|it| &it.disk.durable);
        let has_only_copy = |own: &Durable| {
            let is_shared = |certificate| others.clone().any(|it| it.revoked.contains_key(certificate));
            roll_of(own).is_some_and(|roll| self.carries(at, &roll.settled))
                && (others.clone().all(|it| it.generation < own.generation) || !own.revoked.keys().all(is_shared))
        };
        me.file.is_some()
            && (!self.lost_disk.has_happened || self.mutation.is_some())
            && !me.disk.durable.as_ref().is_some_and(has_only_copy)
    }

    /// Returns `true` if a node with this state needs no other node for quorum: it is the last man standing, has most
    /// of the votes, or can get them from the arbiter.
    fn is_quorate_alone(&self, at: usize, durable: &Durable) -> bool {
        roll_of(durable).is_some_and(|roll| roll.electorates().all(|it| self.carries(at, it)))
    }

    fn carries(&self, at: usize, electorate: &Electorate) -> bool {
        electorate.tally(|node| *node == self.machines[at].name, true).has_quorum()
    }
}
