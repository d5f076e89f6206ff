//! The Gather phase: nodes agree on the members of the next ring.
//!
//! Each node sends Joins with the status of every candidate. Nodes agree as soon as all living candidates have proposed
//! the same living candidates. A node that is silent for the token timeout (usually it already was before this phase)
//! is excluded at once, so a crash costs the token timeout and a few round trips. Only a node that sends frames but
//! does not agree delays the others, until the consensus timeout.
//!
//! A node sends a Join to all peers when its proposal changes. After that it queries only candidates that have not
//! agreed, and they reply. If all nodes kept sending to all, the load would grow with the square of their number and
//! keep busy hosts from replying.
//!
//! A node cannot take part in the next ring until its disk has confirmed a number for it. Until then it is silent, so
//! that no node waits for it, and a slow disk does not disturb an existing view. If the disk reports an error, a node
//! that has been in a view takes part without that confirmation.
//!
//! Nodes that exclude a running node finish their ring before they merge with others. In a merge the exclusion would
//! spread and cause further ones, so that a large cluster could stay in many small rings.
//!
//! Agreement here is for speed. For safety, a node accepts only a commit token with exactly the members it proposes.

use super::commit::Commit;
use super::core::Core;
use super::interface::{Notice, Output};
use super::listen::Listen;
use super::log::Log;
use super::machine::{Phase, PhaseEvent};
use super::numbers::MERGE_STEP;
use super::operate::Operate;
use super::ring_time::Moment;
use crate::frame::{self, Candidate, CandidateStatus, Data, EncodedNames, Frame, Join};
use crate::view::{Incarnation, RingId};
use bytes::Bytes;
use config::NodeId;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// Number of Joins that may be sent without delay, in a small and in a large cluster.
const JOIN_BURST: [u32; 2] = [8, 3];

/// Previous view of a node, kept until the next one is installed.
#[derive(Clone, Debug)]
pub(crate) struct PreviousView {
    pub(crate) log: Log,
    /// `true` if this node was paused past the token timeout, so the others may have ended the view without it.
    pub(crate) estranged: bool,
}

impl PreviousView {
    /// Stores a packet if it belongs to that view. Returns `true` if it is new.
    pub(crate) fn insert_late_packet(&mut self, from: &NodeId, data: Data, bytes: Bytes) -> bool {
        let known = data.head.ring == self.log.id.number
            && self.log.rank_of(from).is_some()
            && data.head.sender < self.log.len()
            && self.log.is_valid_seq(data.head.seq);
        known && self.log.insert(data, bytes)
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Gather {
    past: Option<PreviousView>,
    candidates: BTreeMap<NodeId, (Incarnation, CandidateStatus)>,
    opinions: BTreeMap<NodeId, Proposal>,
    began: Moment,
    /// Time of the last change of the candidates.
    changed: Moment,
    /// Time since which all candidates agree.
    agreed: Option<Moment>,
    next_join: Moment,
    /// Interval without Joins after which candidates that have not agreed are queried.
    pause: Duration,
    /// Latest time for that query, even if Joins still arrive.
    latest: Moment,
    /// `true` if all peers were sent the current proposal.
    announced: bool,
    /// Peers that were notified that this node receives from them.
    notified: Vec<NodeId>,
}

/// Content of another candidate's last Join.
#[derive(Clone, Debug)]
struct Proposal {
    candidates: Vec<Candidate>,
    /// `true` if it lists the same living candidates as this node. `None` until the two are compared.
    agrees: Option<bool>,
    number: u64,
    fresh: bool,
}

impl Gather {
    /// Returns the first phase of an incarnation.
    pub(crate) fn first(core: &Core) -> Gather {
        let me = (core.me.clone(), (core.incarnation, CandidateStatus::Alive));
        Gather {
            past: None,
            candidates: BTreeMap::from([me]),
            opinions: BTreeMap::new(),
            began: core.now,
            changed: core.now,
            agreed: None,
            next_join: core.now,
            pause: Duration::ZERO,
            latest: core.now,
            announced: false,
            notified: Vec::new(),
        }
    }

    /// Starts a new Gather phase with the `members` of an abandoned ring as candidates.
    pub(crate) fn restart(core: &Core, past: Option<PreviousView>, members: &[(NodeId, Incarnation)]) -> Gather {
        let mut gather = Gather { past, ..Gather::first(core) };
        for (node, incarnation) in members {
            gather.candidates.insert(node.clone(), (*incarnation, core.candidate_status(node, *incarnation)));
        }
        gather
    }

    /// Adds the nodes of a possible merge as candidates.
    pub(crate) fn add_candidates(mut self, core: &Core, others: &BTreeSet<NodeId>) -> Gather {
        for node in others {
            if let Some(incarnation) = core.incarnation(node) {
                self.candidates.insert(node.clone(), (incarnation, core.candidate_status(node, incarnation)));
            }
        }
        self
    }

    pub(crate) fn handle_event(mut self, core: &mut Core, event: PhaseEvent) -> Phase {
        match event {
            PhaseEvent::Frame { from, frame: Frame::Join(join), .. } => self.handle_join(core, &from, join),
            PhaseEvent::Frame { from, frame: Frame::Commit(token), .. } => {
                return self.accept_token(core, &from, token);
            }
            PhaseEvent::Frame { from, frame: Frame::Data(data), bytes } => {
                // A late packet of the previous view. It may save a retransmission in Recover.
                if let Some(past) = &mut self.past {
                    past.insert_late_packet(&from, data, bytes);
                }
            }
            PhaseEvent::Frame { from, frame: Frame::Beat(_), .. } => {
                // The peer merges only after it knows that this node receives from it.
                self.confirm_reception(core, &from);
            }
            PhaseEvent::Frame { .. } | PhaseEvent::Queued => {}
            PhaseEvent::Tick => return self.tick(core),
        }
        Phase::Gather(self)
    }

    pub(crate) fn deadline(&self, core: &Core) -> Moment {
        if !core.numbers.can_follow() {
            return self.next_join;
        }
        let timers = &core.timers;
        let silence = core.silence_deadline(self.living_candidates().map(|(node, _)| node), timers.token);
        let consensus = match self.agreed {
            Some(agreed) => agreed + core.timers.consensus * 2,
            None => self.changed + core.timers.consensus,
        };
        let settle = self.began + timers.token;
        let settle = (settle > core.now).then_some(settle);
        let consensus = (consensus > core.now).then_some(consensus);
        [silence, settle, consensus].into_iter().flatten().fold(self.next_join, Moment::min)
    }

    /// Restarts the timeouts after a pause of this node or a wait for its disk, so peers have full time to reply.
    pub(crate) fn restart_timeouts(mut self, core: &Core) -> Gather {
        self.changed = core.now;
        self.agreed = self.agreed.map(|_| core.now);
        self.announced = false;
        self.next_join = core.now;
        self
    }

    /// Handles a pause of this node that was so long that its peers may have continued without it.
    pub(crate) fn into_listen(self, core: &Core) -> Listen {
        let members: Vec<_> =
            self.living_candidates().map(|(node, incarnation)| (node.clone(), *incarnation)).collect();
        Listen::new(core, self.past, &members)
    }

    /// Returns the candidates for the next ring that are alive.
    pub(crate) fn living_nodes(&self) -> Vec<NodeId> {
        self.living_candidates().map(|(node, _)| node.clone()).collect()
    }

    /// Returns the candidates for the next ring that are alive, with their incarnations.
    fn living_candidates(&self) -> impl Iterator<Item = (&NodeId, &Incarnation)> {
        filter_living(&self.candidates)
    }

    // ---- proposals of other nodes ----

    fn handle_join(&mut self, core: &mut Core, from: &NodeId, join: Join) {
        let asks = join.asks;
        if self.admit_sender(core, from, &join) {
            if join.considers_lost(&core.me, core.incarnation) {
                // The sender excludes this node, usually for lack of frames from it. The two cannot share a ring.
                self.set_status(core, from, CandidateStatus::Unwilling);
                core.hold_down(from);
            } else {
                self.adopt_candidates(core, from, &join.candidates);
            }
            let Join { candidates, number, fresh, .. } = join;
            self.opinions.insert(from.clone(), Proposal { candidates, agrees: None, number, fresh });
        }
        if self.announced {
            // Joins still arrive, so the query can wait: candidates that are not busy will have replied by then.
            self.next_join = self.next_join.max(core.now + self.pause).min(self.latest);
            if asks {
                self.send_join(core, from);
            }
        }
    }

    /// Returns `true` if the sender of `join` is a living candidate. Adds it as one if possible.
    fn admit_sender(&mut self, core: &mut Core, from: &NodeId, join: &Join) -> bool {
        if core.candidate_status(from, join.incarnation) != CandidateStatus::Alive {
            return false;
        }
        match self.candidates.get(from) {
            Some((incarnation, CandidateStatus::Alive)) if *incarnation == join.incarnation => true,
            // The sender had excluded this node and may now invite it again.
            Some((incarnation, CandidateStatus::Unwilling)) if *incarnation == join.incarnation => {
                join.proposes(&core.me, core.incarnation)
                    && self.set_candidate(core, from, join.incarnation, CandidateStatus::Alive)
            }
            Some((incarnation, _)) if *incarnation == join.incarnation => false,
            Some(_) => self.set_candidate(core, from, join.incarnation, CandidateStatus::Alive),
            None if !core.is_heard_by(from) => {
                // The sender may not have received anything from this node yet.
                self.confirm_reception(core, from);
                false
            }
            None => {
                let held = core.peer(from).is_some_and(|p| p.is_held_down(core.now))
                    || self
                        .candidates
                        .iter()
                        .any(|(node, (incarnation, status))| core.is_excluded_alive(node, *incarnation, *status));
                let wants_me = join.proposes(&core.me, core.incarnation);
                (!held || wants_me) && self.set_candidate(core, from, join.incarnation, CandidateStatus::Alive)
            }
        }
    }

    /// Updates the candidates from another node's list: adds unknown nodes and marks lost ones.
    fn adopt_candidates(&mut self, core: &mut Core, from: &NodeId, candidates: &[Candidate]) {
        if self.splits_previous_view(core, from, candidates) {
            return self.exclude_node(core, from);
        }
        let mut doubted = Vec::new();
        for theirs in candidates {
            // There is no record for this node itself, nor for nodes that are not configured.
            let Some(peer) = core.peer(&theirs.node) else { continue };
            match (self.candidates.get(&theirs.node), theirs.standing) {
                (None, CandidateStatus::Alive) if !peer.has_ended(theirs.incarnation) => {
                    let incarnation = core.incarnation(&theirs.node).unwrap_or(theirs.incarnation);
                    let standing = core.candidate_status(&theirs.node, incarnation);
                    self.set_candidate(core, &theirs.node, incarnation, standing);
                }
                (Some((incarnation, CandidateStatus::Alive)), lost)
                    if *incarnation == theirs.incarnation && lost.is_lost() =>
                {
                    if lost == CandidateStatus::Silent && core.is_steady(peer) {
                        doubted.push(theirs.node.clone());
                    } else {
                        self.set_status(core, &theirs.node, lost);
                    }
                }
                _ => {}
            }
        }
        // The sender does not receive from nodes that this node receives from. All nodes must exclude the same one.
        let out = match doubted.as_slice() {
            [] => return,
            [one] => from.max(one).clone(),
            _ => from.clone(),
        };
        self.exclude_node(core, &out);
    }

    /// Returns `true` if the sender was not in this node's previous view and excludes a member of it that is alive.
    /// Such a Join must not split the members of that view.
    fn splits_previous_view(&self, core: &Core, from: &NodeId, candidates: &[Candidate]) -> bool {
        let Some(past) = &self.past else { return false };
        let ours = |node: &NodeId, incarnation: Option<Incarnation>| {
            incarnation == past.log.incarnation(node) && incarnation.is_some()
        };
        let speaks = |node| core.peer(node).is_some_and(|peer| peer.is_online(core.now, core.timers.pause));
        let mut lost = candidates.iter().filter(|c| c.standing.is_lost() && ours(&c.node, Some(c.incarnation)));
        !ours(from, core.incarnation(from)) && lost.any(|c| speaks(&c.node))
    }

    /// Excludes a node that is online, and does not invite it again for some time.
    fn exclude_node(&mut self, core: &mut Core, node: &NodeId) {
        self.set_status(core, node, CandidateStatus::Gone);
        core.hold_down(node);
    }

    fn set_candidate(
        &mut self,
        core: &mut Core,
        node: &NodeId,
        incarnation: Incarnation,
        standing: CandidateStatus,
    ) -> bool {
        self.candidates.insert(node.clone(), (incarnation, standing));
        self.opinions.remove(node);
        self.restart_agreement(core);
        true
    }

    fn set_status(&mut self, core: &mut Core, node: &NodeId, standing: CandidateStatus) {
        if let Some(candidate) = self.candidates.get_mut(node) {
            candidate.1 = standing;
            self.restart_agreement(core);
        }
    }

    /// Handles a change of the candidates: schedules a Join to all peers and restarts the consensus timeout.
    fn restart_agreement(&mut self, core: &mut Core) {
        self.changed = core.now;
        (self.agreed, self.announced) = (None, false);
        self.opinions.values_mut().for_each(|opinion| opinion.agrees = None);
        self.schedule_join(core);
    }

    /// Schedules the next Join to all peers. When many nodes meet, each learns of the others one by one, so Joins are
    /// sent with a short delay instead of for every change. A node that has sent many recently waits longer: more
    /// replies would delay busy hosts further.
    fn schedule_join(&mut self, core: &Core) {
        let each = core.timers.apart;
        let apart = core.last_join.map_or(core.now, |last| last + each / 32);
        let [few, many] = JOIN_BURST;
        let ahead = core.joins_due.since(core.now).saturating_sub((core.timers.join * few).max(each * many));
        self.next_join = apart.max(core.now + ahead);
    }

    // ---- timers ----

    fn tick(mut self, core: &mut Core) -> Phase {
        if !core.numbers.can_follow() {
            (self.began, self.changed, self.agreed) = (core.now, core.now, None);
            self.next_join = core.now + core.timers.join;
            return Phase::Gather(self);
        }
        let lost =
            self.living_candidates().map(|(node, incarnation)| (node, core.candidate_status(node, *incarnation)));
        let lost: Vec<_> =
            lost.filter(|(_, s)| *s != CandidateStatus::Alive).map(|(node, s)| (node.clone(), s)).collect();
        for (node, standing) in lost {
            self.set_status(core, &node, standing);
        }
        self.exclude_unresponsive(core);
        if self.all_agree(core) {
            self.agreed.get_or_insert(core.now);
            if self.living_candidates().next().is_some_and(|(first, _)| *first == core.me) && self.may_form_ring(core) {
                return self.form_ring(core);
            }
        } else {
            self.agreed = None;
        }
        if core.now >= self.next_join {
            // Alone, a node repeats its Join to all: peers ignore the first frame of an unknown incarnation.
            let alone = self.living_candidates().nth(1).is_none();
            if self.announced && !alone { self.query_candidates(core) } else { self.broadcast_join(core) }
        }
        Phase::Gather(self)
    }

    /// Returns `true` if all living candidates have proposed the same members.
    fn all_agree(&mut self, core: &Core) -> bool {
        self.compare_proposals();
        self.living_candidates().all(|(node, _)| *node == core.me || self.has_agreed(node))
    }

    fn has_agreed(&self, node: &NodeId) -> bool {
        self.opinions.get(node).is_some_and(|opinion| opinion.agrees == Some(true))
    }

    /// Compares new proposals with this node's own.
    fn compare_proposals(&mut self) {
        for Proposal { candidates, agrees, .. } in self.opinions.values_mut().filter(|o| o.agrees.is_none()) {
            let theirs = candidates.iter().filter(|c| c.standing == CandidateStatus::Alive);
            *agrees = Some(theirs.map(|c| (&c.node, &c.incarnation)).eq(filter_living(&self.candidates)));
        }
    }

    /// Returns `true` if it is time to form a ring. When a cluster starts, nodes wait a moment for each other.
    fn may_form_ring(&self, core: &Core) -> bool {
        let all_here = self.living_candidates().count() > core.peers.len();
        let fresh =
            || self.living_candidates().all(|(node, _)| self.opinions.get(node).is_none_or(|opinion| opinion.fresh));
        all_here || core.now >= self.began + core.timers.token || !(core.fresh && fresh())
    }

    /// Excludes online nodes that do not agree in time, or the representative if it does not form the ring in time.
    fn exclude_unresponsive(&mut self, core: &mut Core) {
        let out: Vec<NodeId> = match self.agreed {
            None if core.now >= self.changed + core.timers.consensus => {
                self.compare_proposals();
                self.living_nodes().into_iter().filter(|node| *node != core.me && !self.has_agreed(node)).collect()
            }
            Some(agreed) if core.now >= agreed + core.timers.consensus * 2 => {
                self.living_nodes().into_iter().take(1).filter(|first| *first != core.me).collect()
            }
            _ => return,
        };
        for node in out {
            self.exclude_node(core, &node);
        }
    }

    /// Sends this node's proposal to all peers.
    fn broadcast_join(&mut self, core: &mut Core) {
        self.notified = core.reachable_peers();
        let join = self.encode_join(core, false);
        core.broadcast(join);
        core.last_join = Some(core.now);
        core.joins_due = core.joins_due.max(core.now) + core.timers.apart;
        self.schedule_query(core);
        self.announced = true;
    }

    /// Queries candidates that have not agreed yet: their Join or this node's may be lost.
    fn query_candidates(&mut self, core: &mut Core) {
        self.compare_proposals();
        let silent: Vec<_> =
            self.living_nodes().into_iter().filter(|node| *node != core.me && !self.has_agreed(node)).collect();
        for node in silent {
            let join = self.encode_join(core, true);
            core.send(&node, join);
        }
        self.schedule_query(core);
    }

    /// Schedules the next query: soon after a new proposal (later in a large cluster, where nodes have many Joins to
    /// read first), then at growing intervals.
    fn schedule_query(&mut self, core: &mut Core) {
        let most = core.timers.apart;
        self.pause = if self.announced { (self.pause * 2).min(most) } else { core.timers.answer };
        self.next_join = core.now + core.add_jitter(self.pause);
        self.latest = core.now + most;
    }

    /// Sends this node's proposal to `node` only.
    fn send_join(&self, core: &mut Core, node: &NodeId) {
        if core.numbers.can_follow() {
            let join = self.encode_join(core, false);
            core.send(node, join);
        }
    }

    /// Notifies `node` that this node receives from it, unless it was already notified.
    fn confirm_reception(&mut self, core: &mut Core, node: &NodeId) {
        if let Err(at) = self.notified.binary_search(node) {
            self.notified.insert(at, node.clone());
            self.send_join(core, node);
        }
    }

    fn encode_join(&self, core: &mut Core, asks: bool) -> Bytes {
        let candidates = self.candidates.iter().map(|(node, (incarnation, standing))| Candidate {
            node: node.clone(),
            incarnation: *incarnation,
            standing: *standing,
        });
        let join = Join {
            incarnation: core.incarnation,
            serial: core.next_serial(),
            number: core.numbers.highest_used(),
            fresh: core.fresh,
            asks,
            candidates: candidates.collect(),
            hears: EncodedNames::from_nodes(&core.reachable_peers()),
            pace_ms: core.token_timeout_ms(),
        };
        Frame::Join(join).encode()
    }

    // ---- next phase ----

    /// Forms the ring. Called on the representative when all candidates agree.
    fn form_ring(mut self, core: &mut Core) -> Phase {
        let notified = self.living_candidates().filter_map(|(node, _)| self.opinions.get(node)).map(|o| o.number).max();
        let highest = notified.unwrap_or(0).max(core.numbers.highest_used());
        let before = |node| self.past.as_ref().and_then(|past| past.log.incarnation(node));
        let is_merge = self.living_candidates().any(|(node, incarnation)| before(node) != Some(*incarnation));
        let number = highest + if is_merge && highest > 0 { MERGE_STEP } else { 1 };
        // Other candidates may still wait for this node's agreement, so it is sent now.
        self.broadcast_join(core);
        core.numbers.use_number(number);
        let members: Vec<_> =
            self.living_candidates().map(|(node, incarnation)| (node.clone(), *incarnation)).collect();
        if members.len() > 1 {
            return Phase::Commit(Commit::start(core, self.past, number, &members));
        }
        let log = Log::new(RingId { number, representative: core.me.clone() }, members, &core.me);
        let past = self.past.map(|past| {
            let regular = if past.estranged { past.log.delivered() } else { u64::MAX };
            (past.log, regular)
        });
        core.install_view(past, BTreeSet::from([core.me.clone()]), &log);
        Phase::Operate(Operate::new_single(core, log))
    }

    /// Accepts a commit token only if it has exactly the members that this node proposes.
    fn accept_token(self, core: &mut Core, from: &NodeId, token: frame::Commit) -> Phase {
        let same = token.members.iter().map(|m| (&m.node, &m.incarnation)).eq(self.living_candidates());
        let rank = token.members.iter().position(|m| m.node == core.me);
        let in_turn = rank.is_some_and(|r| r > 0 && usize::from(token.hop) == r && token.members[r - 1].node == *from);
        if !same || !in_turn || token.ring <= core.numbers.highest_used() {
            return Phase::Gather(self);
        }
        if !core.numbers.is_plausible(token.ring) {
            core.report_bad_frame(from, "its ring number is too high");
            return Phase::Gather(self);
        }
        if !core.numbers.may_use(token.ring) {
            // The sender repeats the token. The number should be stored by then.
            if let Some(ask) = core.numbers.reserve_ahead(token.ring) {
                core.push_output(ask);
            }
            return Phase::Gather(self);
        }
        core.numbers.use_number(token.ring);
        Phase::Commit(Commit::accept_token(core, self.past, token))
    }
}

/// Returns the candidates that are alive, with their incarnations.
fn filter_living(
    candidates: &BTreeMap<NodeId, (Incarnation, CandidateStatus)>,
) -> impl Iterator<Item = (&NodeId, &Incarnation)> {
    let alive = candidates.iter().filter(|(_, (_, standing))| *standing == CandidateStatus::Alive);
    alive.map(|(node, (incarnation, _))| (node, incarnation))
}

/// Reports why members are lost. Silent members and those that left have notices of their own.
pub(crate) fn report_loss(core: &mut Core, lost: &[(NodeId, CandidateStatus)]) {
    let left = |node: &NodeId| core.peer(node).is_some_and(|peer| peer.left);
    let gone = lost.iter().filter(|(node, standing)| *standing == CandidateStatus::Gone && !left(node));
    let gone: Vec<_> = gone.map(|(node, _)| node.as_str()).collect();
    if !gone.is_empty() {
        core.push_output(Output::Notice(Notice::Gathering {
            reason: format!("lost contact with {}", gone.join(", ")),
        }));
    }
}

/// Returns the lost nodes among `members`, with their status.
pub(crate) fn lost_members(core: &Core, members: &[(NodeId, Incarnation)]) -> Vec<(NodeId, CandidateStatus)> {
    let lost = members.iter().map(|(node, incarnation)| (node, core.candidate_status(node, *incarnation)));
    lost.filter(|(_, standing)| *standing != CandidateStatus::Alive).map(|(node, lost)| (node.clone(), lost)).collect()
}
