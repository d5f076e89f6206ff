//! State that outlives a phase: peers, ring numbers, queued messages, counters, and the outputs of the current step.

use super::interface::{Notice, Output, Reconfiguration, RingOptions, RingStatus};
use super::log::{Log, WINDOW};
use super::numbers::RingNumbers;
use super::peer::{FrameNews, Peer};
use super::ring_time::Moment;
use super::timers::Timers;
use crate::fragment::Outbox;
use crate::frame::{
    CHUNK_OVERHEAD, CandidateStatus, DATA_OVERHEAD, EncodedNames, Frame, FrameError, Heartbeat, Join, Leave,
    split_into_packets,
};
use crate::view::{Incarnation, View};
use bytes::Bytes;
use config::NodeId;
use std::collections::{BTreeMap, BTreeSet};
use std::mem;
use std::time::Duration;

/// Minimum and maximum frame size in bytes. Options outside this range are clamped.
const FRAME_LIMITS: (usize, usize) = (512, 60_000);
/// Maximum size in bytes of all packets that are in transit or kept for retransmission.
const WINDOW_BYTES: usize = 8 * 1024 * 1024;
/// Minimum and maximum token timeout accepted from a peer. Other values are clamped.
const PEER_TOKEN_LIMITS: (Duration, Duration) = (Duration::from_millis(50), Duration::from_secs(60));
/// Number of copies of a goodbye. The sender stops afterwards, so it cannot repeat a lost one.
const GOODBYE_COPIES: usize = 3;

#[derive(Clone, Debug)]
pub(crate) struct Core {
    pub(crate) me: NodeId,
    pub(crate) incarnation: Incarnation,
    /// Token timeout configured on this node.
    token: Duration,
    pub(crate) timers: Timers,
    pub(crate) peers: BTreeMap<NodeId, Peer>,
    pub(crate) numbers: RingNumbers,
    pub(crate) outbox: Outbox,
    /// Maximum number of packets sent after the token per visit.
    pub(crate) accelerated_window: usize,
    /// Maximum packet size on the links, in bytes.
    frame_limit: usize,
    /// Maximum number of packets in transit or kept for retransmission, for all members together. Lower for large
    /// packets, to limit memory.
    pub(crate) window: u64,
    /// Space for payload and chunk list in a data frame, in bytes.
    pub(crate) room: usize,
    /// Time of the current step.
    pub(crate) now: Moment,
    /// `true` until this incarnation installs its first view.
    pub(crate) fresh: bool,
    rng: fastrand::Rng,
    serial: u64,
    /// Time of the last Join sent to all peers.
    pub(crate) last_join: Option<Moment>,
    /// Rate limit for Joins to all peers: each Join moves this time forward by `timers.apart`.
    pub(crate) joins_due: Moment,
    next_beat: Moment,
    last_beat: Option<Moment>,
    /// `true` if the next heartbeat is sent along with an idle token.
    along: bool,
    status: RingStatus,
    outputs: Vec<Output>,
}

impl Core {
    pub(crate) fn new(options: RingOptions) -> Core {
        let now = Moment::default();
        let peers = options.nodes.iter().filter(|n| **n != options.me).map(|n| (n.clone(), Peer::new(now))).collect();
        let frame_limit = options.frame_limit.clamp(FRAME_LIMITS.0, FRAME_LIMITS.1);
        Core {
            me: options.me,
            incarnation: options.incarnation,
            token: options.token,
            timers: Timers::new(options.token, options.token, options.nodes.len()),
            peers,
            numbers: RingNumbers::new(options.ring_number_floor),
            outbox: Outbox::default(),
            accelerated_window: options.accelerated_window.into(),
            frame_limit,
            window: window_packets(frame_limit),
            room: payload_space(frame_limit),
            now,
            fresh: true,
            rng: fastrand::Rng::with_seed(options.seed),
            serial: 0,
            last_join: None,
            joins_due: now,
            next_beat: now,
            last_beat: None,
            along: false,
            status: RingStatus::default(),
            outputs: Vec::new(),
        }
    }

    /// Starts a step. `asked` is the deadline that was set for it. If this node missed the deadline because it was
    /// paused, returns the length of the pause, and restarts the timeouts of all peers.
    pub(crate) fn begin_step(&mut self, now: Moment, asked: Option<Moment>) -> Option<Duration> {
        let gap = now.since(self.now);
        self.now = self.now.max(now);
        if let Some(ask) = self.numbers.reserve_ahead(0) {
            self.push_output(ask);
        }
        if gap <= self.timers.pause || asked.is_none_or(|asked| asked > now) {
            return None;
        }
        let pause = self.timers.pause;
        self.peers.values_mut().for_each(|peer| peer.restart_silence(now, pause));
        Some(gap)
    }

    // ---- input ----

    /// Decodes a frame and updates the state of its sender. Returns `None` for invalid and outdated frames, and for
    /// segments that do not complete a frame. The [`FrameNews`] shows if the frame contains news about the sender.
    pub(crate) fn receive_frame(&mut self, from: &NodeId, bytes: Bytes) -> Option<(Frame, Bytes, FrameNews)> {
        if *from == self.me {
            return None;
        }
        if !self.peers.contains_key(from) {
            self.report_bad_frame(from, "it is not a configured node");
            return None;
        }
        let checked = match self.decode(from, bytes) {
            Ok(None) => return None,
            Ok(Some((frame, bytes))) => self.update_sender(from, &frame).map(|contact| (frame, bytes, contact)),
            Err(e) => Err(e),
        };
        match checked {
            Ok(checked) => Some(checked).filter(|(.., contact)| *contact != FrameNews::Stale),
            Err(e) => {
                self.report_bad_frame(from, &format!("{e}"));
                None
            }
        }
    }

    /// Decodes `bytes`. For a segment, returns the whole frame if this segment completes it.
    fn decode(&mut self, from: &NodeId, bytes: Bytes) -> Result<Option<(Frame, Bytes)>, FrameError> {
        let segment = match Frame::decode(&bytes)? {
            Frame::Segment(segment) => segment,
            frame => return Ok(Some((frame, bytes))),
        };
        let (now, pause) = (self.now, self.timers.pause);
        let peer = self.peers.get_mut(from).expect("the caller has checked that the peer exists");
        // A segment shows that the peer is alive, even if other segments of the frame are lost on a bad link.
        if peer.met {
            peer.restart_silence(now, pause);
        }
        let Some(bytes) = peer.segments.add_segment(segment)? else { return Ok(None) };
        match Frame::decode(&bytes)? {
            Frame::Segment(segment) => {
                Err(FrameError::Segment { index: segment.head.index, count: segment.head.count })
            }
            frame => Ok(Some((frame, bytes))),
        }
    }

    /// Updates the state of the sender from a frame.
    fn update_sender(&mut self, from: &NodeId, frame: &Frame) -> Result<FrameNews, FrameError> {
        let now = self.now;
        if let Frame::Join(Join { number, .. }) | Frame::Beat(Heartbeat { number, .. }) = frame
            && !self.numbers.is_plausible(*number)
        {
            self.report_bad_frame(from, "its ring number is too high");
            return Ok(FrameNews::Stale);
        }
        let mut contact = match frame {
            Frame::Join(f) => self.update_peer(from, (f.incarnation, f.serial), f.number, (&f.hears, f.pace_ms))?,
            Frame::Beat(f) => self.update_peer(from, (f.incarnation, f.serial), f.number, (&f.hears, f.pace_ms))?,
            Frame::Leave(f) => self.record_leave(from, f.incarnation),
            Frame::Data(_) | Frame::Token(_) => FrameNews::Same,
            _ => FrameNews::News,
        };
        let (limit, pause) = (self.timers.token, self.timers.pause);
        let splits = matches!(frame, Frame::Join(join)
            if join.candidates.iter().any(|it| self.is_excluded_alive(&it.node, it.incarnation, it.standing)));
        let peer = self.peers.get_mut(from).expect("the caller has checked that the peer exists");
        if contact == FrameNews::Stale {
            if peer.incarnation.is_none() {
                peer.record_frame(now, pause);
            }
            return Ok(contact);
        }
        match frame {
            Frame::Join(f) => {
                let alive = f.candidates.iter().filter(|c| c.standing == CandidateStatus::Alive);
                peer.members = alive.map(|c| c.node.clone()).collect();
                peer.splitting = splits.then_some(f.number);
                contact = FrameNews::News;
            }
            Frame::Beat(f) => {
                peer.splitting.take_if(|number| *number < f.number);
                if peer.members.update(&f.members)? {
                    contact = FrameNews::News;
                }
            }
            _ => {}
        }
        let first = !peer.is_online(now, limit) && !peer.is_gone();
        peer.record_frame(now, pause);
        if matches!(frame, Frame::Beat(_) | Frame::Join(_)) {
            peer.discard_old_report(now, self.timers.hold_down);
        }
        if first {
            // A merge requires that all nodes know whom this node receives from, so the next heartbeat is sent at once.
            self.next_beat = now;
            contact = FrameNews::News;
        }
        Ok(contact)
    }

    /// Updates the state of the sender from the fields that Joins and heartbeats share.
    fn update_peer(
        &mut self,
        from: &NodeId,
        (incarnation, serial): (Incarnation, u64),
        number: u64,
        (hears, pace_ms): (&EncodedNames, u32),
    ) -> Result<FrameNews, FrameError> {
        let peer = self.peers.get_mut(from).expect("the caller has checked that the peer exists");
        let known = peer.incarnation == Some(incarnation) && !peer.is_gone();
        if peer.update_incarnation(incarnation, serial) == FrameNews::Stale {
            return Ok(FrameNews::Stale);
        }
        let hears_others = peer.hears.update(hears)?;
        let pace = Duration::from_millis(u64::from(pace_ms)).clamp(PEER_TOKEN_LIMITS.0, PEER_TOKEN_LIMITS.1);
        let changed = peer.pace.replace(pace) != Some(pace);
        // This node may soon need a ring number as high as the peer's, and storing one takes time.
        if let Some(ask) = self.numbers.reserve_ahead(number) {
            self.push_output(ask);
        }
        if changed {
            self.compute_timers(Some(from));
        }
        Ok(if known && !hears_others && !changed { FrameNews::Same } else { FrameNews::News })
    }

    fn record_leave(&mut self, from: &NodeId, incarnation: Incarnation) -> FrameNews {
        let peer = self.peers.get_mut(from).expect("the caller has checked that the peer exists");
        if peer.has_ended(incarnation) || peer.incarnation.is_some_and(|known| known != incarnation) || peer.left {
            return FrameNews::Stale;
        }
        peer.incarnation = Some(incarnation);
        peer.left = true;
        self.push_notice(Notice::PeerLeft { peer: from.clone() });
        FrameNews::News
    }

    pub(crate) fn link_up(&mut self, node: &NodeId) {
        let (now, pause) = (self.now, self.timers.pause);
        if let Some(peer) = self.peers.get_mut(node) {
            peer.down = None;
            peer.restart_silence(now, pause);
            self.next_beat = now;
        }
    }

    pub(crate) fn link_down(&mut self, node: &NodeId) {
        let now = self.now;
        if let Some(peer) = self.peers.get_mut(node) {
            peer.mark_down(now);
        }
    }

    /// Queues a message for sending. Returns `false` if it was rejected.
    pub(crate) fn queue_message(&mut self, message: Bytes) -> bool {
        let len = message.len();
        if self.outbox.has_room(len) {
            self.outbox.push(message);
            return true;
        }
        let reason =
            format!("a message of {len} bytes is too long, or the queue is full ({} messages)", self.outbox.len());
        self.push_notice(Notice::Refused { len, reason });
        false
    }

    // ---- options ----

    /// Applies new options of the ring. Returns `true` if the token timeout became shorter. It then counts from now:
    /// the time before may include a pause of this node that was too short to be noticed.
    pub(crate) fn reconfigure(&mut self, to: Reconfiguration) -> bool {
        let (now, limit, is_shorter) = (self.now, self.timers.token, to.token < self.token);
        for peer in self.peers.values_mut().filter(|peer| is_shorter && peer.silence(now) < limit) {
            peer.restart_silence(now, self.timers.pause);
        }
        let gone = |(node, peer): &(&NodeId, &Peer)| !to.nodes.contains(*node) && peer.is_online(now, limit);
        let gone: Vec<NodeId> = self.peers.iter().filter(gone).map(|(node, _)| node.clone()).collect();
        self.outputs.extend(gone.into_iter().map(|peer| Output::Notice(Notice::PeerLeft { peer })));
        self.peers.retain(|node, _| to.nodes.contains(node));
        for node in to.nodes {
            if node != self.me {
                self.peers.entry(node).or_insert_with(|| Peer::new(now));
            }
        }
        self.frame_limit = to.frame_limit.clamp(FRAME_LIMITS.0, FRAME_LIMITS.1);
        (self.window, self.room) = (window_packets(self.frame_limit), payload_space(self.frame_limit));
        (self.token, self.accelerated_window) = (to.token, to.accelerated_window.into());
        self.compute_timers(None);
        // Peers must learn the new token timeout at once.
        self.next_beat = now;
        is_shorter
    }

    /// Updates the timers before each heartbeat, because the timeouts of lost peers no longer count.
    pub(crate) fn update_timers(&mut self) {
        if self.is_heartbeat_due() {
            self.compute_timers(None);
        }
    }

    /// Computes the timers from the token timeouts of this node and all online peers. `who` has just sent a frame and
    /// counts as online.
    fn compute_timers(&mut self, who: Option<&NodeId>) {
        let (now, limit) = (self.now, self.timers.token.max(self.token));
        let there = self.peers.iter().filter(|(node, peer)| who == Some(*node) || peer.is_online(now, limit));
        let announced = there.filter_map(|(_, peer)| peer.pace);
        let (longest, shortest) = announced.fold((self.token, self.token), |(l, s), pace| (l.max(pace), s.min(pace)));
        self.timers = Timers::new(longest, shortest, self.peers.len() + 1);
        self.next_beat = self.next_beat.min(now + self.timers.beat * 2);
    }

    /// Returns this node's token timeout in milliseconds, as sent to its peers.
    pub(crate) fn token_timeout_ms(&self) -> u32 {
        u32::try_from(self.token.as_millis()).unwrap_or(u32::MAX)
    }

    // ---- state of the peers ----

    pub(crate) fn peer(&self, node: &NodeId) -> Option<&Peer> {
        self.peers.get(node)
    }

    /// Returns the current incarnation of a node, if known.
    pub(crate) fn incarnation(&self, node: &NodeId) -> Option<Incarnation> {
        if *node == self.me { Some(self.incarnation) } else { self.peers.get(node).and_then(|p| p.incarnation) }
    }

    /// Returns the peers from which a frame arrived within the token timeout.
    pub(crate) fn reachable_peers(&self) -> Vec<NodeId> {
        let limit = self.timers.token;
        self.peers.iter().filter(|(_, p)| p.is_online(self.now, limit)).map(|(n, _)| n.clone()).collect()
    }

    /// Returns the status of an incarnation of a node, as far as this node itself knows.
    pub(crate) fn candidate_status(&self, node: &NodeId, incarnation: Incarnation) -> CandidateStatus {
        if *node == self.me {
            return if incarnation == self.incarnation { CandidateStatus::Alive } else { CandidateStatus::Gone };
        }
        match self.peers.get(node) {
            None => CandidateStatus::Gone,
            Some(p)
                if p.is_gone()
                    || p.has_ended(incarnation)
                    || p.incarnation.is_some_and(|known| known != incarnation) =>
            {
                CandidateStatus::Gone
            }
            Some(p) if p.silence(self.now) >= self.timers.token => CandidateStatus::Silent,
            Some(_) => CandidateStatus::Alive,
        }
    }

    /// Returns `true` if a candidate with this status is excluded, although this node knows that it runs.
    pub(crate) fn is_excluded_alive(&self, node: &NodeId, incarnation: Incarnation, status: CandidateStatus) -> bool {
        status.is_lost() && self.candidate_status(node, incarnation) == CandidateStatus::Alive
    }

    /// Returns the first time at which one of `nodes` will have been silent for `limit`.
    pub(crate) fn silence_deadline<'a>(
        &self,
        nodes: impl Iterator<Item = &'a NodeId>,
        limit: Duration,
    ) -> Option<Moment> {
        nodes.filter_map(|n| self.peers.get(n)).map(|p| p.heard + limit).min()
    }

    /// Returns the next time at which the silence of a member must be reported or the member is lost, if no frame
    /// arrives until then.
    pub(crate) fn next_silence_check(&self, members: &[(NodeId, Incarnation)]) -> Option<Moment> {
        let Timers { quiet, token, .. } = self.timers;
        let peers = members.iter().filter_map(|(node, _)| self.peers.get(node));
        peers.map(|peer| peer.heard + if peer.silence(self.now) < quiet { quiet } else { token }).min()
    }

    /// Returns `true` if `peer` has sent frames without a gap for the whole token timeout.
    pub(crate) fn is_steady(&self, peer: &Peer) -> bool {
        peer.is_online(self.now, self.timers.pause) && peer.steady + self.timers.token <= self.now
    }

    /// Returns `true` if `peer` last reported that it receives from this node.
    pub(crate) fn is_heard_by(&self, peer: &NodeId) -> bool {
        self.peers.get(peer).is_some_and(|p| p.hears.nodes().contains(&self.me))
    }

    /// Returns `true` if `a` and `b` receive from each other, as far as this node knows.
    fn are_connected(&self, a: &NodeId, b: &NodeId) -> bool {
        self.receives_from(a, b) && self.receives_from(b, a)
    }

    fn receives_from(&self, a: &NodeId, b: &NodeId) -> bool {
        let limit = self.timers.token;
        if *a == self.me {
            return self.peers.get(b).is_some_and(|p| p.is_online(self.now, limit));
        }
        self.peers.get(a).is_some_and(|p| p.is_online(self.now, limit) && p.hears.nodes().contains(b))
    }

    /// Returns the nodes that a merge with `node` would add to the ring of `members`: `node` and its own members.
    /// Returns `None` if some of the nodes do not receive from each other, because the merged ring would split again.
    /// Also returns `None` if one of them recently did not agree, unless `node` requests the merge (`invited`), or if
    /// this node has no stored ring number for the merged ring.
    pub(crate) fn merge_additions(
        &self,
        node: &NodeId,
        members: &[(NodeId, Incarnation)],
        invited: bool,
    ) -> Option<BTreeSet<NodeId>> {
        let peer = self.peers.get(node).filter(|_| self.numbers.has_reserve())?;
        let mut others = peer.members.nodes().clone();
        others.insert(node.clone());
        others.retain(|other| !members.iter().any(|(member, _)| member == other));
        let now = self.now;
        let wanted = others.iter().all(|other| {
            let held = self.peers.get(other).is_none_or(|p| p.is_held_down(now));
            (invited || !held) && members.iter().all(|(member, _)| self.are_connected(member, other))
        });
        wanted.then_some(others)
    }

    pub(crate) fn hold_down(&mut self, node: &NodeId) {
        let until = self.now + self.timers.hold_down;
        if let Some(peer) = self.peers.get_mut(node) {
            peer.hold_down = Some(until);
        }
    }

    // ---- output ----

    pub(crate) fn push_output(&mut self, output: Output) {
        self.outputs.push(output);
    }

    pub(crate) fn push_notice(&mut self, notice: Notice) {
        self.outputs.push(Output::Notice(notice));
    }

    pub(crate) fn send(&mut self, to: &NodeId, bytes: Bytes) {
        let send = |bytes| Output::Send { to: to.clone(), bytes };
        self.outputs.extend(split_into_packets(bytes, self.frame_limit).map(send));
    }

    pub(crate) fn broadcast(&mut self, bytes: Bytes) {
        if !self.peers.is_empty() {
            self.outputs.extend(split_into_packets(bytes, self.frame_limit).map(Output::Broadcast));
        }
    }

    /// Counts an invalid frame, and reports it unless the last report about this peer is recent.
    pub(crate) fn report_bad_frame(&mut self, from: &NodeId, reason: &str) {
        self.status.bad_frames += 1;
        let (now, every) = (self.now, self.timers.notice);
        // Frames of unknown senders are only counted. They are rare: the link layer accepts only configured peers.
        let Some(peer) = self.peers.get_mut(from) else { return };
        if peer.logged_bad.is_none_or(|last| now >= last + every) {
            peer.logged_bad = Some(now);
            self.push_notice(Notice::BadFrame { from: from.clone(), reason: reason.to_owned() });
        }
    }

    /// Reports members that have become silent.
    pub(crate) fn report_silence(&mut self, members: &[(NodeId, Incarnation)]) {
        let (now, limit) = (self.now, self.timers.quiet);
        for (node, _) in members {
            let Some(peer) = self.peers.get_mut(node) else { continue };
            let silence = peer.silence(now);
            if silence >= limit && !peer.quiet {
                peer.quiet = true;
                self.outputs.push(Output::Notice(Notice::Quiet { peer: node.clone(), silence }));
            }
        }
    }

    /// Returns the next serial number for a Join or heartbeat.
    pub(crate) fn next_serial(&mut self) -> u64 {
        self.serial += 1;
        self.serial
    }

    /// Returns `base`, randomly changed by up to a quarter.
    pub(crate) fn add_jitter(&mut self, base: Duration) -> Duration {
        base.mul_f64(0.75 + self.rng.f64() / 2.0)
    }

    pub(crate) fn heartbeat_deadline(&self) -> Moment {
        // Limits the rate of heartbeats when peers come and go often.
        let least = self.timers.apart / 4;
        self.last_beat.map_or(self.next_beat, |last| self.next_beat.max(last + least))
    }

    pub(crate) fn is_heartbeat_due(&self) -> bool {
        self.now >= self.heartbeat_deadline()
    }

    /// Skips the heartbeat that is due now.
    pub(crate) fn skip_heartbeat(&mut self) {
        self.next_beat = self.now + self.timers.beat;
    }

    /// Schedules a heartbeat for this step, unless the last one is recent.
    pub(crate) fn schedule_heartbeat(&mut self) {
        self.next_beat = self.now;
    }

    /// Schedules a heartbeat together with an idle token, so that an idle cluster wakes up only once for both.
    pub(crate) fn heartbeat_with_token(&mut self) {
        let beat = self.timers.beat;
        if self.last_beat.is_none_or(|last| self.now >= last + beat / 2) {
            self.next_beat = self.now;
            self.along = true;
        } else {
            // The last heartbeat is recent: the next one is sent with the next token.
            self.next_beat = self.next_beat.max(self.now + beat + beat / 8);
        }
    }

    pub(crate) fn send_heartbeat(&mut self, members: &[NodeId], token: u64) {
        self.last_beat = Some(self.now);
        // The token should return before the next heartbeat is due.
        let slack = if mem::take(&mut self.along) { self.timers.beat / 8 } else { Duration::ZERO };
        self.next_beat = self.now + self.timers.beat + slack;
        let (incarnation, number) = (self.incarnation, self.numbers.highest_used());
        let (serial, pace_ms) = (self.next_serial(), self.token_timeout_ms());
        let (members, hears) = (EncodedNames::from_nodes(members), EncodedNames::from_nodes(&self.reachable_peers()));
        let beat = Heartbeat { incarnation, serial, number, token, members, hears, pace_ms };
        self.broadcast(Frame::Beat(beat).encode());
    }

    pub(crate) fn send_goodbye(&mut self) {
        let bytes = Frame::Leave(Leave { incarnation: self.incarnation }).encode();
        for _ in 0..GOODBYE_COPIES {
            self.broadcast(bytes.clone());
        }
        self.push_output(Output::Left);
    }

    /// Delivers the messages of `log` that are next in order.
    pub(crate) fn deliver(&mut self, log: &mut Log) {
        log.deliver(&mut |delivery| self.outputs.push(Output::Deliver(delivery)));
    }

    /// Ends the view of `past`: delivers its remaining messages, then installs the new view.
    pub(crate) fn install_view(&mut self, past: Option<(Log, u64)>, came_along: BTreeSet<NodeId>, next: &Log) {
        if let Some((mut past, regular)) = past {
            past.deliver_rest(regular, &came_along, &mut |delivery| self.outputs.push(Output::Deliver(delivery)));
        }
        let members = next.members.iter().cloned().collect();
        let is_reserved = self.numbers.is_reserved(next.id.number);
        self.push_output(Output::View(View { ring: next.id.clone(), members, came_along, is_reserved }));
        self.outbox.restart_message();
        self.fresh = false;
        self.status.views += 1;
        self.schedule_heartbeat();
    }

    pub(crate) fn take_outputs(&mut self) -> Vec<Output> {
        mem::take(&mut self.outputs)
    }

    // ---- counters ----

    pub(crate) fn count_token(&mut self) {
        self.status.tokens += 1;
    }

    pub(crate) fn count_gaps(&mut self, count: u64) {
        self.status.gaps += count;
    }

    pub(crate) fn count_retransmits(&mut self, count: u64) {
        self.status.retransmits += count;
    }

    pub(crate) fn status(&self) -> RingStatus {
        let silence = self.peers.iter().map(|(node, peer)| (node.clone(), peer.silence(self.now))).collect();
        let (queued, lacks_reserve) = (self.outbox.len(), !self.numbers.has_reserve());
        RingStatus { silence, queued, lacks_reserve, times: self.timers.derived_times(), ..self.status.clone() }
    }
}

/// Returns the maximum number of packets of this size in transit or kept for retransmission, for all members together.
fn window_packets(frame_limit: usize) -> u64 {
    ((WINDOW_BYTES / frame_limit) as u64).min(WINDOW)
}

/// Returns the space for payload and chunk list in a data frame of this size.
fn payload_space(frame_limit: usize) -> usize {
    frame_limit - DATA_OVERHEAD - CHUNK_OVERHEAD
}
