//! A member with its disk, and what surrounds the members. Each has a key: equal keys mean equal futures.

use super::cluster::Cluster;
use crate::controller::{Controller, SyncedView};
use crate::remote::Ballot;
use arbiter::VoteGrant;
use cib::{Durable, History, LastKnown};
use config::FencingAction;
use fencing::FencingAttempt;
use membership::{Incarnation, Release};
use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hash, Hasher};

/// Ring numbers that a restart skips.
const RESERVED_NUMBERS: u64 = 2;

/// A member.
#[derive(Clone)]
pub(super) struct Host {
    pub(super) controller: Controller,
    pub(super) disk: Durable,
    /// Version that is being written.
    pub(super) writing: Option<Durable>,
    pub(super) ring_number: u64,
    /// `true` while the service runs here.
    pub(super) runs: bool,
    /// Set while writes do not complete.
    pub(super) is_slow: bool,
    /// Set after it has missed a message. It gets no more in this view.
    pub(super) is_deaf: bool,
    /// Set while it is switched off for forced quorum.
    pub(super) is_off: bool,
    /// Result of its fence agent that it has not sent yet.
    pub(super) result: Option<FencingAttempt>,
}

impl Host {
    /// Returns a host that has booted with this disk.
    pub(super) fn boot(cluster: &Cluster, at: usize, disk: Durable, ring_number: u64, incarnation: u64) -> Host {
        let (me, cib) = (cluster.names[at].clone(), cluster.read(&disk));
        let founding = (incarnation == 0).then_some(api::Founding::Init);
        let controller = Controller::new(me, Incarnation(incarnation), Release::current(), cib, founding);
        let (is_slow, is_deaf, is_off) = (false, false, false);
        Host { controller, disk, writing: None, ring_number, runs: false, is_slow, is_deaf, is_off, result: None }
    }

    /// Returns this host after a loss of power.
    pub(super) fn reboot(&self, cluster: &Cluster, at: usize) -> Host {
        let ring_number = self.ring_number + RESERVED_NUMBERS;
        Host::boot(cluster, at, self.disk.clone(), ring_number, self.controller.incarnation.0 + 1)
    }

    /// Returns this host after a crash of its daemon.
    pub(super) fn restart(&self, cluster: &Cluster, at: usize) -> Host {
        let mut host = Host { runs: self.runs, ..self.reboot(cluster, at) };
        let known = LastKnown { evidence: self.controller.evidence(), ..LastKnown::default() };
        host.controller.cib.restore_last_known(&cluster.names[at], known);
        host
    }

    /// Returns the view of this host, if it has quorum.
    pub(super) fn quorate_view(&self) -> Option<&SyncedView> {
        self.controller.synced().filter(|synced| synced.quorum.quorate)
    }

    /// Returns a hash of all that later decisions depend on: no clocks, texts or counters of calls.
    pub(super) fn key(&self) -> u64 {
        let hash = &mut DefaultHasher::new();
        let Controller { me, incarnation, cib, outbox, acknowledge, progress, since, .. } = &self.controller;
        let Controller { forgot, is_leaving, stored, .. } = &self.controller;
        (me, incarnation, progress.quorate.map(|(view, _)| view), since, forgot, is_leaving, stored, acknowledge.len())
            .hash(hash);
        (self.ring_number, self.runs, self.is_slow, self.is_deaf, self.is_off).hash(hash);
        self.result.as_ref().map(|result| (result.request, &result.target)).hash(hash);
        (!outbox.is_empty()).then(|| format!("{outbox:?}")).hash(hash);
        [&cib.durable, &self.disk].into_iter().chain(&self.writing).for_each(|durable| hash_durable(durable, hash));
        self.controller.view().map(|view| (&view.ring, &view.members)).hash(hash);
        if let Some(synced) = self.controller.synced() {
            (&synced.dc, synced.quorum.quorate, synced.roll_since, synced.joining_since, synced.is_stored).hash(hash);
            acknowledge.stored().for_each(|stored| stored.hash(hash));
        }
        let status = &cib.status;
        (status.had_quorum, &status.arbiter_replies, &status.blank, &status.joining, &status.stored_by).hash(hash);
        hash_fencings(&status.fencing.unstored, hash);
        (&status.incidents, status.fencing.next).hash(hash);
        status.fencing.open.values().for_each(|request| (request.id, &request.target).hash(hash));
        for (name, node) in &status.nodes {
            (std::mem::discriminant(&node.state), status.nodes.last_incarnation(name), &node.connected_to).hash(hash);
            let history =
                |it: &History| (std::mem::discriminant(&it.activity()), it.is_unconfirmed(), it.pending.len());
            (node.leaving, node.has_said_goodbye, node.resources.values().next().map(history)).hash(hash);
        }
        hash.finish()
    }
}

fn hash_fencings(history: &fencing::History, hash: &mut DefaultHasher) {
    history
        .iter()
        .for_each(|it| (it.request, &it.target, &it.by, &it.result, it.action == FencingAction::Off).hash(hash));
}

fn hash_durable(durable: &Durable, hash: &mut DefaultHasher) {
    let Durable { generation, changes, stored_by, text, overrides, revoked, forced, roll, .. } = durable;
    (
        generation,
        changes,
        stored_by,
        text,
        revoked.len(),
        forced.as_ref().map(|it| (&it.given_up, &it.vouched, it.view)),
    )
        .hash(hash);
    (durable.last_incident, durable.revision.0).hash(hash);
    hash_fencings(&durable.fencings, hash);
    (overrides.nodes.keys().collect::<Vec<_>>(), overrides.tickets.len()).hash(hash);
    for electorate in roll.iter().flat_map(|roll| roll.electorates()) {
        (&electorate.votes, electorate.two_node, electorate.arbiter.as_ref().map(|it| it.fingerprint)).hash(hash);
    }
}

/// The arbiters and the remote node.
#[derive(Clone, Default)]
pub(super) struct Outside {
    /// Disk of each arbiter, by its fingerprint.
    pub(super) grants: BTreeMap<[u8; 32], VoteGrant>,
    pub(super) remote: RemoteHost,
}

/// The remote node. It is connected to all members, except just after its boot.
#[derive(Clone, Default)]
pub(super) struct RemoteHost {
    pub(super) ballot: Ballot,
    pub(super) boots: u64,
    /// Number of its reports.
    pub(super) reports: u64,
    pub(super) runs: bool,
    pub(super) is_booting: bool,
}

impl Outside {
    /// See [`Host::key`].
    pub(super) fn key(&self) -> u64 {
        let hash = &mut DefaultHasher::new();
        self.grants.values().for_each(|grant| (&grant.ring, grant.term, &grant.members, &grant.holders).hash(hash));
        let RemoteHost { ballot, boots, runs, is_booting, .. } = &self.remote;
        (self.grants.keys().collect::<Vec<_>>(), boots, runs, is_booting, ballot.term, ballot.waiting_orders())
            .hash(hash);
        for (member, notice) in &ballot.members {
            (member, notice.as_ref().map(|it| (it.term, it.quorate, it.needed))).hash(hash);
        }
        hash.finish()
    }
}
