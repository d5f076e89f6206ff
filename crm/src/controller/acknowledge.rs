//! Responses to clients that change the cluster: a durable change is done once a quorum of nodes has stored it. Any
//! other change is done once it is applied, here and on the members whose status it changes.

use crate::shell::ClientId;
use api::control::{ControlResponse, Refusal};
use api::{JobRun, Revision};
use cib::{Applied, Cib, CibChange, DurableChange, Generation, JobChange};
use config::NodeId;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::{Duration, Instant};

/// Timeout after which a waiting client gets the response that the outcome of its change is unknown.
pub(crate) const CLIENT_TIMEOUT: Duration = Duration::from_secs(10);

/// Maximum number of checksums to keep, for comparison with versions that other members stored.
const MAX_CHECKSUMS: usize = 64;

/// Maximum number of acknowledged versions to keep.
const MAX_ACKNOWLEDGED: usize = 64;

/// Clients that wait for a change, and the versions that members have stored in this view.
#[derive(Clone, Debug, Default)]
pub(crate) struct PendingResponses {
    waiting: Vec<WaitingClient>,
    persisted: BTreeMap<NodeId, Generation>,
    versions: BTreeMap<Generation, u64>,
    /// Last clients whose durable change is done, each with the version that contains it.
    acknowledged: VecDeque<(ClientId, Generation)>,
}

#[derive(Clone, Debug)]
struct WaitingClient {
    client: ClientId,
    counter: u64,
    change: CibChange,
    /// Members whose status the change edits, and whose receipt is missing.
    owners: BTreeSet<NodeId>,
    /// Version that contains the change, once it is applied.
    applied: Option<Generation>,
    /// Revision of the cluster file after the change, once it is applied.
    revision: Revision,
    /// `true` if the change had an effect.
    changed: bool,
    deadline: Instant,
}

/// Response that is ready for a client.
pub(crate) type ClientResponse = (ClientId, ControlResponse);

/// Returns `true` if the durable part of the CIB has the effect of a change.
fn has_effect(cib: &Cib, wanted: DurableChange<'_>) -> bool {
    match wanted {
        DurableChange::File(text) => cib.durable.text == text,
        DurableChange::Override(edit) => !edit.apply_to(&mut cib.durable.overrides.clone()),
        DurableChange::Attribute(note) => cib.attribute(&note.subject, &note.name) == note.value.as_deref(),
        DurableChange::Secret(name, value) => cib.durable.secrets.get(name) == value,
        DurableChange::Votes(nodes) => cib.votes().roll().latest().nodes() == *nodes,
        DurableChange::Quorum(forced) => cib.durable.forced.as_ref() == Some(forced),
        DurableChange::Protocol(version) => cib.durable.protocol >= version,
        DurableChange::Reboots(after) => cib.durable.reboots == *after,
        DurableChange::Job(job, JobChange::Begin { run, .. }) => {
            let begun = |known: &JobRun| known.number == run.number && known.author == run.author;
            cib.durable.jobs.get(job).is_some_and(|state| state.runs.iter().any(begun))
        }
        DurableChange::Job(job, JobChange::Reset) => {
            cib.durable.jobs.get(job).is_none_or(|it| it.last_due_ms.is_none())
        }
        DurableChange::Job(job, JobChange::Suspend(suspended)) => cib.jobs().is_suspended(job) == *suspended,
        // No client requests these.
        DurableChange::Job(_, JobChange::Schedule(_) | JobChange::Terminate(_) | JobChange::End { .. }) => false,
        DurableChange::Revocation(revocation) => cib.durable.has_revoked(revocation),
    }
}

/// Returns `true` if one disk is enough for a durable change, although the ring has more nodes.
fn is_only_copy(cib: &Cib) -> bool {
    (cib.votes().roll().settled.nodes().len() == 1 || cib.cluster().online_members().len() == 1)
        && cib.config.ring_nodes().count() > 1
}

fn unknown_outcome(why: &str) -> ControlResponse {
    ControlResponse::Refused {
        kind: Refusal::Unknown,
        message: format!("{why}; the change may or may not be active"),
        hint: Some("look at paceline status and paceline config show, then try again".to_owned()),
    }
}

impl PendingResponses {
    /// Adds a client that waits for the change with this sequence number.
    pub(crate) fn add_client(
        &mut self,
        client: ClientId,
        counter: u64,
        change: CibChange,
        owners: BTreeSet<NodeId>,
        now: Instant,
    ) {
        self.waiting.push(WaitingClient {
            client,
            counter,
            change,
            owners,
            applied: None,
            revision: Revision::default(),
            changed: true,
            deadline: now + CLIENT_TIMEOUT,
        });
    }

    /// Returns the number of waiting clients.
    pub(crate) fn len(&self) -> usize {
        self.waiting.len()
    }

    /// Returns `true` if a client waits for the change with this sequence number.
    pub(crate) fn is_awaited(&self, counter: u64) -> bool {
        self.waiting.iter().any(|waiting| waiting.counter == counter)
    }

    /// Removes a client that disconnected.
    pub(crate) fn forget_client(&mut self, client: ClientId) {
        self.waiting.retain(|waiting| waiting.client != client);
    }

    /// Returns the earliest deadline of a waiting client.
    pub(crate) fn deadline(&self) -> Option<Instant> {
        self.waiting.iter().map(|waiting| waiting.deadline).min()
    }

    /// Returns responses for the clients whose deadline has expired.
    pub(crate) fn expire_clients(&mut self, now: Instant) -> Vec<ClientResponse> {
        let (late, rest) = std::mem::take(&mut self.waiting).into_iter().partition(|waiting| waiting.deadline <= now);
        self.waiting = rest;
        let late: Vec<WaitingClient> = late;
        let why = "not enough nodes confirmed within 10 s that they stored it";
        late.into_iter().map(|waiting| (waiting.client, unknown_outcome(why))).collect()
    }

    /// Handles the result of a change of this node. `sent` is the number of views in which it was sent: a refusal is
    /// certain only if no other partition can have applied the change.
    pub(crate) fn record_result(
        &mut self,
        counter: u64,
        applied: &Applied,
        sent: u32,
        cib: &Cib,
    ) -> Option<ClientResponse> {
        let place = self.waiting.iter().position(|waiting| waiting.counter == counter)?;
        match applied {
            Applied::Changed(_) | Applied::Unchanged | Applied::Repeated => {
                let waiting = &mut self.waiting[place];
                waiting.revision = cib.durable.revision;
                waiting.changed = matches!(applied, Applied::Changed(_));
                waiting.applied = Some(cib.durable.generation);
                // Content that exists already may not be on enough disks yet.
                if waiting.change.durable_change().is_some() {
                    return None;
                }
                waiting.owners.retain(|node| cib.online_incarnation(node).is_some());
                self.take_confirmed(place)
            }
            Applied::Refused(_) if sent > 1 => Some((
                self.waiting.swap_remove(place).client,
                unknown_outcome("the members changed while it was being agreed on"),
            )),
            Applied::Refused(refused) => {
                let refused = refused.clone();
                let response =
                    ControlResponse::Refused { kind: refused.kind, message: refused.message, hint: refused.hint };
                Some((self.waiting.swap_remove(place).client, response))
            }
        }
    }

    /// Records that a member has applied a change of this node. In the agreed order, this follows the change itself.
    pub(crate) fn record_receipt(&mut self, counter: u64, member: &NodeId) -> Option<ClientResponse> {
        let place = self.waiting.iter().position(|waiting| waiting.counter == counter)?;
        self.waiting[place].owners.remove(member);
        self.take_confirmed(place)
    }

    fn take_confirmed(&mut self, place: usize) -> Option<ClientResponse> {
        let done = self.waiting[place].owners.is_empty().then(|| self.waiting.swap_remove(place))?;
        Some((done.client, ControlResponse::done(done.revision, done.changed)))
    }

    /// Updates the waiting clients after a view was synchronised. `carried` is set if the adopted version contains the
    /// one that this node had. The CIB includes the changes of this node up to number `contained`. `is_overtaken` is
    /// set if it has a change that this node has missed: a waiting one may be older, so it is not sent again.
    pub(crate) fn resume_after_sync(
        &mut self,
        carried: bool,
        contained: u64,
        is_overtaken: bool,
        cib: &Cib,
    ) -> Vec<ClientResponse> {
        self.persisted.clear();
        self.versions.clear();
        let mut answers = Vec::new();
        let mut waiting = std::mem::take(&mut self.waiting);
        waiting.retain_mut(|entry| {
            let (client, generation) = (entry.client, cib.durable.generation);
            if entry.applied.is_none() && entry.counter > contained {
                let is_late = is_overtaken && entry.change.durable_change().is_some();
                answers.extend(is_late.then(|| (client, unknown_outcome("other changes were made meanwhile"))));
                return !is_late;
            }
            if !entry.owners.is_empty() {
                answers.push((client, unknown_outcome("the members changed while it was being applied")));
                return false;
            }
            let Some(wanted) = entry.change.durable_change() else {
                answers.push((client, ControlResponse::done(cib.durable.revision, true)));
                return false;
            };
            // The change was applied here and kept, or is in effect now: a quorum of this view will store it.
            let is_kept = entry.applied.is_some() && carried;
            if is_kept || has_effect(cib, wanted) {
                entry.revision = if is_kept { entry.revision } else { cib.durable.revision };
                entry.applied = Some(generation);
                return true;
            }
            answers.push((client, unknown_outcome("the members changed while it was being stored")));
            false
        });
        self.waiting = waiting;
        answers
    }

    /// Adds the checksum of a version of this view.
    pub(crate) fn add_checksum(&mut self, generation: Generation, digest: u64) {
        self.versions.insert(generation, digest);
        while self.versions.len() > MAX_CHECKSUMS {
            self.versions.pop_first();
        }
    }

    /// Returns the checksum of a version of this view.
    pub(crate) fn checksum_of(&self, generation: Generation) -> Option<u64> {
        self.versions.get(&generation).copied()
    }

    /// Records that a member has stored a version. Returns `false` if its content differs from that on this node.
    pub(crate) fn record_stored(&mut self, node: &NodeId, generation: Generation, digest: u64) -> bool {
        let same = self.versions.get(&generation).is_none_or(|known| *known == digest);
        if same {
            let seen = self.persisted.entry(node.clone()).or_default();
            *seen = generation.max(*seen);
        }
        same
    }

    /// Returns the last version of this view that each member has stored.
    pub(crate) fn stored(&self) -> impl Iterator<Item = (&NodeId, Generation)> {
        self.persisted.iter().map(|(node, generation)| (node, *generation))
    }

    /// Returns `true` if a member has stored this version of the view, or a later one.
    pub(crate) fn has_stored(&self, node: &NodeId, generation: Generation) -> bool {
        self.persisted.get(node).is_some_and(|have| *have >= generation)
    }

    /// Returns `true` if every later partition with quorum has a member that has stored this version, or a later one.
    pub(crate) fn is_secured(&self, generation: Generation, cib: &Cib, members: &BTreeSet<NodeId>) -> bool {
        cib.votes().roll().is_secured(|node| self.has_stored(node, generation), members)
    }

    /// Returns responses for changes that enough members have stored: every later partition with quorum has one of
    /// them.
    pub(crate) fn take_stored(&mut self, cib: &Cib, members: &BTreeSet<NodeId>) -> Vec<ClientResponse> {
        let waiting = std::mem::take(&mut self.waiting);
        let enough = |generation: Generation| self.is_secured(generation, cib, members);
        let safe = |waiting: &WaitingClient| waiting.owners.is_empty() && waiting.applied.is_some_and(&enough);
        let mut answers = Vec::new();
        let mut acknowledged = Vec::new();
        let mut rest = Vec::new();
        for mut waiting in waiting {
            // Forced quorum begins another history, and deletes tickets.
            if waiting.applied.is_some_and(|applied| applied.term.epoch != cib.durable.generation.term.epoch) {
                if !waiting.change.durable_change().is_some_and(|wanted| has_effect(cib, wanted)) {
                    answers.push((waiting.client, unknown_outcome("quorum was forced while it was being stored")));
                    continue;
                }
                waiting.applied = Some(cib.durable.generation);
            }
            if safe(&waiting) {
                let generation = waiting.applied.expect("safe() looked at it");
                let WaitingClient { client, revision, changed, .. } = waiting;
                acknowledged.push((client, generation));
                answers.push((client, ControlResponse::Done { revision, changed, only_copy: is_only_copy(cib) }));
            } else {
                rest.push(waiting);
            }
        }
        self.waiting = rest;
        self.acknowledged.drain(..self.acknowledged.len().saturating_sub(MAX_ACKNOWLEDGED));
        self.acknowledged.extend(acknowledged);
        answers
    }

    /// Returns the version that was stored when this client got its recent response.
    pub(crate) fn acknowledged_generation(&self, client: ClientId) -> Option<Generation> {
        self.acknowledged.iter().rfind(|(known, _)| *known == client).map(|(_, generation)| *generation)
    }
}
