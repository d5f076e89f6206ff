//! The Recover phase: members from the same previous view exchange its messages until all have the same set.
//!
//! Each member reports its packets of the previous view. Every packet that one of them has must reach all of them: the
//! member with the lowest rank that has it sends it to those that miss it. A packet that none of them has is a gap for
//! all. The previous view is kept until the new one is installed, so that a failed recovery can start again with the
//! same packets.

use super::core::Core;
use super::gather::{self, Gather, PreviousView};
use super::interface::Notice;
use super::listen::Listen;
use super::log::Log;
use super::machine::{Phase, PhaseEvent, return_to_gather};
use super::operate::Operate;
use super::resend::Resend;
use super::ring_time::Moment;
use crate::frame::{self, Data, Frame, PacketReport};
use crate::view::RingId;
use bytes::Bytes;
use config::NodeId;
use std::collections::{BTreeMap, BTreeSet};

/// Maximum number of packets sent in reply to one report.
const PACKETS_PER_REPLY: usize = 512;
/// Number of recovered packets after which a member reports again what it still misses.
const PACKETS_PER_REPORT: usize = 256;

#[derive(Clone, Debug)]
pub(crate) struct Recover {
    past: Option<PreviousView>,
    /// Packets of the new ring.
    log: Log,
    token: frame::Commit,
    /// Members from the same previous view, including this node.
    came_along: BTreeSet<NodeId>,
    /// Last report of each other member from the same view.
    haves: BTreeMap<NodeId, PacketReport>,
    /// Packets that this node still needs. `None` until all reports have arrived.
    missing: Option<BTreeSet<u64>>,
    got: usize,
    /// `true` while this node holds the token of the third round because packets are missing.
    holding: bool,
    /// `true` if this node has passed on the token of the third round.
    passed: bool,
    resend: Option<Resend>,
    next_have: Moment,
    progress: Moment,
}

impl Recover {
    /// Starts the phase with the complete table in `token`. `early` has the reports of members that started before.
    pub(crate) fn begin(
        core: &mut Core,
        past: Option<PreviousView>,
        token: frame::Commit,
        early: BTreeMap<NodeId, PacketReport>,
    ) -> Phase {
        let representative = token.members[0].node.clone();
        let members: Vec<_> = token.members.iter().map(|m| (m.node.clone(), m.incarnation)).collect();
        let log = Log::new(RingId { number: token.ring, representative }, members, &core.me);
        let mut came_along = BTreeSet::from([core.me.clone()]);
        if let Some(past) = &past {
            let same = |m: &&frame::CommitMember| {
                m.past.as_ref() == Some(&past.log.id) && past.log.incarnation(&m.node) == Some(m.incarnation)
            };
            came_along.extend(token.members.iter().filter(same).map(|m| m.node.clone()));
        }
        let mut recover = Recover {
            past,
            log,
            token,
            came_along,
            haves: BTreeMap::new(),
            missing: None,
            got: 0,
            holding: false,
            passed: false,
            resend: None,
            next_have: core.now,
            progress: core.now,
        };
        recover.send_report(core, false);
        recover.compare_packets(core);
        for (from, have) in early {
            recover.handle_report(core, &from, have);
        }
        recover.pass_token(core);
        recover.release_token(core);
        Phase::Recover(recover)
    }

    pub(crate) fn handle_event(mut self, core: &mut Core, event: PhaseEvent) -> Phase {
        match event {
            PhaseEvent::Frame { from, frame: Frame::Commit(token), .. } if token.ring == self.log.id.number => {
                return self.handle_token(core, &from, &token);
            }
            PhaseEvent::Frame { from, frame: Frame::Have(have), .. } if have.ring == self.log.id.number => {
                self.handle_report(core, &from, have);
                self.release_token(core);
            }
            PhaseEvent::Frame { from, frame: Frame::Data(data), bytes } => {
                self.handle_data(core, &from, data, bytes);
                self.release_token(core);
            }
            PhaseEvent::Frame { from, frame: Frame::Token(token), bytes } if token.ring == self.log.id.number => {
                // The first token of the new ring shows that all members have recovered.
                if self.passed && self.log.previous_member() == &from {
                    let operate = self.install_view(core);
                    return operate.handle_event(core, PhaseEvent::Frame { from, frame: Frame::Token(token), bytes });
                }
            }
            PhaseEvent::Frame { from, frame: Frame::Join(join), .. } => {
                if self.log.rank_of(&from).is_some() && join.number >= self.log.id.number {
                    core.push_notice(Notice::Gathering { reason: format!("{from} gave up ring {}", self.log.id) });
                    let gather = Gather::restart(core, self.past, &self.log.members);
                    return return_to_gather(core, gather, &from, join);
                }
            }
            PhaseEvent::Frame { .. } | PhaseEvent::Queued => {}
            PhaseEvent::Tick => return self.tick(core),
        }
        Phase::Recover(self)
    }

    // ---- the token ----

    fn handle_token(mut self, core: &mut Core, from: &NodeId, token: &frame::Commit) -> Phase {
        let n = self.log.len();
        let expected = u32::from(self.token.hop) + u32::from(n) - 1;
        let in_turn = self.log.previous_member() == from && u32::from(token.hop) == expected;
        if !in_turn || self.holding || (self.passed && self.log.rank != 0) {
            return Phase::Recover(self);
        }
        self.progress = core.now;
        if self.passed {
            // Only the representative gets here: the third round is complete.
            let operate = self.install_view(core);
            return operate.first_token(core);
        }
        self.token.hop = token.hop;
        self.holding = true;
        self.release_token(core);
        Phase::Recover(self)
    }

    /// Passes on the token of the third round if nothing is missing.
    fn release_token(&mut self, core: &mut Core) {
        if self.holding && self.is_complete() {
            self.holding = false;
            self.passed = true;
            self.pass_token(core);
        }
    }

    fn pass_token(&mut self, core: &mut Core) {
        self.token.hop += 1;
        let bytes = Frame::Commit(self.token.clone()).encode();
        self.resend = Some(Resend::send(core, self.log.next_member(), bytes));
    }

    fn is_complete(&self) -> bool {
        self.missing.as_ref().is_some_and(BTreeSet::is_empty)
    }

    fn install_view(self, core: &mut Core) -> Operate {
        let estranged = self.haves.values().any(|have| have.estranged);
        let delivered = self.haves.values().map(|have| have.delivered).max().unwrap_or(0);
        let past = self.past.map(|past| {
            let regular = match (estranged, past.estranged) {
                (false, false) => u64::MAX,
                // A member was paused too long. Only packets that a member has already delivered count as regular.
                _ => delivered.max(past.log.delivered()),
            };
            (past.log, regular)
        });
        core.install_view(past, self.came_along, &self.log);
        Operate::new(core, self.log)
    }

    // ---- packets of each member ----

    /// Reports this node's packets to the other members from the same view.
    fn send_report(&mut self, core: &mut Core, asks: bool) {
        self.next_have = core.now + core.timers.apart;
        self.got = 0;
        let Some(bytes) = self.encode_report(asks) else { return };
        let me = core.me.clone();
        for node in self.came_along.iter().filter(|node| **node != me) {
            core.send(node, bytes.clone());
        }
    }

    fn encode_report(&self, asks: bool) -> Option<Bytes> {
        let past = self.past.as_ref()?;
        let log = &past.log;
        let have = PacketReport {
            ring: self.log.id.number,
            aru: log.aru(),
            high: log.highest_seq(),
            delivered: log.delivered(),
            estranged: past.estranged,
            asks,
            bits: log.received_bits(),
        };
        Some(Frame::Have(have).encode())
    }

    fn handle_report(&mut self, core: &mut Core, from: &NodeId, have: PacketReport) {
        let Some(past) = &self.past else { return };
        if !self.came_along.contains(from) {
            return;
        }
        let count = have.high.checked_sub(have.aru);
        let fits = count.is_some_and(|count| have.bits.len() as u64 == count.div_ceil(8));
        let plausible = have.high == 0 || past.log.is_valid_seq(have.high);
        if !fits || !plausible || have.delivered > have.high {
            core.report_bad_frame(from, "its report lists packets that cannot exist");
            return;
        }
        if self.haves.get(from) != Some(&have) {
            self.progress = core.now;
        }
        if have.asks && self.is_complete() {
            // The sender may lack only this node's report, which is not repeated once this node is complete.
            if let Some(bytes) = self.encode_report(false) {
                core.send(from, bytes);
            }
        }
        self.haves.insert(from.clone(), have);
        if self.missing.is_some() {
            self.send_missing(core, from);
        } else {
            self.compare_packets(core);
        }
    }

    /// When all reports have arrived, determines the packets that this node needs and sends those that others need.
    fn compare_packets(&mut self, core: &mut Core) {
        if self.haves.len() + 1 < self.came_along.len() {
            return;
        }
        let mut missing = BTreeSet::new();
        if let Some(past) = &self.past {
            for have in self.haves.values() {
                let seqs = past.log.aru() + 1..=have.high;
                missing.extend(seqs.filter(|seq| has_packet(have, *seq) && !past.log.has_packet(*seq)));
            }
        }
        self.missing = Some(missing);
        let others: Vec<_> = self.haves.keys().cloned().collect();
        for node in others {
            self.send_missing(core, &node);
        }
    }

    /// Sends `node` the packets that it misses and that no member with a lower rank has.
    fn send_missing(&mut self, core: &mut Core, node: &NodeId) {
        let (Some(past), Some(theirs)) = (&self.past, self.haves.get(node)) else { return };
        let lower: Vec<_> = self.haves.range::<NodeId, _>(..&core.me).map(|(_, have)| have).collect();
        let wanted = (theirs.aru + 1..=past.log.highest_seq()).filter(|seq| !has_packet(theirs, *seq));
        let mine = wanted.filter(|seq| !lower.iter().any(|have| has_packet(have, *seq)));
        let frames: Vec<_> = mine.filter_map(|seq| past.log.frame(seq).cloned()).take(PACKETS_PER_REPLY).collect();
        core.count_retransmits(frames.len() as u64);
        for frame in frames {
            core.send(node, frame);
        }
    }

    fn handle_data(&mut self, core: &mut Core, from: &NodeId, data: Data, bytes: Bytes) {
        if data.head.ring == self.log.id.number {
            // The sender has already installed the new view. Its packet is stored until this node has, too.
            let known = self.log.rank_of(from).is_some() && data.head.sender < self.log.len();
            if known && self.log.is_valid_seq(data.head.seq) {
                self.log.insert(data, bytes);
            }
            return;
        }
        let Some(past) = &mut self.past else { return };
        // Ignores packets from other nodes: a late one from a lost member could reach only this node.
        if !self.came_along.contains(from) {
            return;
        }
        let seq = data.head.seq;
        if past.insert_late_packet(from, data, bytes) {
            self.progress = core.now;
            self.got += 1;
            if let Some(missing) = &mut self.missing {
                missing.remove(&seq);
            }
            if self.got >= PACKETS_PER_REPORT {
                self.send_report(core, true);
            }
        }
    }

    // ---- timers ----

    fn tick(mut self, core: &mut Core) -> Phase {
        let lost = gather::lost_members(core, &self.log.members);
        if !lost.is_empty() {
            gather::report_loss(core, &lost);
            return self.give_up(core, "a member was lost while the ring formed");
        }
        if core.now >= self.progress + core.timers.round {
            return self.give_up(core, "recovery made no progress");
        }
        if core.now >= self.next_have && !self.is_complete() {
            self.send_report(core, true);
        }
        if let Some(resend) = &mut self.resend {
            resend.tick(core);
        }
        Phase::Recover(self)
    }

    /// Handles a pause of this node that was so long that its peers may have continued without it.
    pub(crate) fn into_listen(self, core: &Core) -> Listen {
        Listen::new(core, self.past, &self.log.members)
    }

    fn give_up(self, core: &mut Core, reason: &str) -> Phase {
        core.push_notice(Notice::Gathering { reason: reason.to_owned() });
        let gather = Gather::restart(core, self.past, &self.log.members);
        gather.handle_event(core, PhaseEvent::Tick)
    }

    pub(crate) fn deadline(&self, core: &Core) -> Moment {
        let silence = core.silence_deadline(self.log.members.iter().map(|(node, _)| node), core.timers.token);
        let timeout = self.progress + core.timers.round;
        let resend = self.resend.as_ref().map(Resend::deadline);
        let have = (!self.is_complete()).then_some(self.next_have);
        [silence, resend, have].into_iter().flatten().fold(timeout, Moment::min)
    }

    pub(crate) fn nodes(&self) -> Vec<NodeId> {
        self.log.members.iter().map(|(node, _)| node.clone()).collect()
    }
}

fn has_packet(have: &PacketReport, seq: u64) -> bool {
    if seq <= have.aru || seq > have.high {
        return seq <= have.aru;
    }
    let at = seq - have.aru - 1;
    let index = usize::try_from(at / 8).expect("`handle_report` has checked the range");
    have.bits[index] & (1 << (at % 8)) != 0
}
