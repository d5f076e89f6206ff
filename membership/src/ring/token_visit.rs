//! One visit of the token: retransmit, send, then record missing packets and those that all members have.

use super::core::Core;
use super::log::Log;
use crate::frame::{Data, DataHeader, Rank, SeqRange, Token, encode_data};
use bytes::Bytes;

/// Maximum number of packets that a member sends per visit.
const MAX_PER_VISIT: u32 = 128;
/// Maximum number of packets that all members together send per rotation. With very many members it can be exceeded,
/// because each may send [`MIN_PER_VISIT`] packets.
const MAX_PER_ROTATION: u32 = 512;
/// Number of packets that a member may always send per visit.
const MIN_PER_VISIT: u32 = 8;
/// Maximum number of packets that a member retransmits per visit.
const MAX_RETRANSMITS: usize = 128;
/// Maximum number of entries in the token's list of missing packets.
const MAX_REQUESTS: usize = 40;
/// Number of idle rotations after which the token is held. Members must see the final `aru` twice to be sure of it.
pub(crate) const HOLD_AFTER: u8 = 3;

/// State that a member keeps between two visits of the token.
#[derive(Clone, Debug, Default)]
pub(crate) struct Turn {
    number: u64,
    idle: u8,
    /// Highest packet number known at the last visit. Missing packets above it may still be in transit.
    seq: u64,
    /// Value of the token's `aru` when this member last passed it on.
    aru: u64,
    sent: u32,
    /// Packets of this visit that are sent after the token.
    rest: Vec<Bytes>,
}

impl Turn {
    pub(crate) fn last_number(&self) -> u64 {
        self.number
    }

    pub(crate) fn last_idle(&self) -> u8 {
        self.idle
    }

    /// Returns `true` if the token is valid for this ring.
    pub(crate) fn is_valid(&self, log: &Log, token: &Token) -> bool {
        let asked = |span: &SeqRange| {
            let end = span.start.checked_add(u64::from(span.len));
            span.start > 0 && end.is_some_and(|end| end > span.start && end - 1 <= token.seq)
        };
        let requested = token.requests.iter().all(asked);
        let ahead = token.seq == 0 || log.is_valid_seq(token.seq);
        let number = token.number < u64::MAX / 2 && token.requests.len() <= MAX_REQUESTS * 2;
        let setter = token.setter.is_none_or(|rank| rank < log.len());
        ahead && number && setter && token.aru <= token.seq && token.seq >= log.highest_seq().max(self.seq) && requested
    }

    /// Processes a new token and returns it as it must be passed on.
    pub(crate) fn process_token(&mut self, core: &mut Core, log: &mut Log, mut token: Token) -> Token {
        self.number = token.number;
        let before = self.seq;
        let stable = self.aru.min(token.aru);
        let repeated = retransmit(core, log, &mut token);
        token.sent = token.sent.saturating_sub(self.sent);
        let sent = self.send_queued(core, log, &mut token, stable);
        self.sent = sent + repeated;
        token.sent = token.sent.saturating_add(self.sent);
        set_aru(log, &mut token);
        core.count_gaps(request_missing(log, &mut token, before));
        // Any member that misses packets has lowered `aru` since the last visit, and only the last member that lowered
        // it raises it again. So all members have the packets up to the lower one of the last and the current value.
        let all_have = self.aru.min(token.aru);
        log.discard(all_have);
        self.seq = token.seq;
        self.aru = token.aru;
        token.idle = match (self.sent == 0 && token.requests.is_empty() && token.aru == token.seq, log.rank) {
            (false, _) => 0,
            (true, 0) => token.idle.saturating_add(1).min(HOLD_AFTER),
            (true, _) => token.idle.min(HOLD_AFTER),
        };
        self.idle = token.idle;
        token
    }

    /// Processes a token that was held here, and sends messages queued meanwhile.
    pub(crate) fn resume_token(&mut self, core: &mut Core, log: &mut Log, token: Token) -> Token {
        self.process_token(core, log, token)
    }

    /// Sends the remaining packets and delivers those of this visit, after the token was passed on.
    pub(crate) fn send_rest(&mut self, core: &mut Core, log: &mut Log) {
        self.rest.drain(..).for_each(|frame| core.broadcast(frame));
        core.deliver(log);
    }

    /// Sends queued messages, as far as flow control allows.
    fn send_queued(&mut self, core: &mut Core, log: &mut Log, token: &mut Token, stable: u64) -> u32 {
        // A packet stays in the window for two rotations. If one rotation could fill it, some members could not send.
        let rotation = u64::from(MAX_PER_ROTATION).min(core.window / 4);
        let rotation = u32::try_from(rotation).expect("at most `MAX_PER_ROTATION`");
        let visit = MAX_PER_VISIT.min(rotation).max(MIN_PER_VISIT);
        let share = (rotation / u32::from(log.len())).clamp(MIN_PER_VISIT, visit);
        let allowed = rotation.saturating_sub(token.sent).clamp(share, visit);
        let mut sent = 0;
        while sent < allowed && token.seq < stable + core.window {
            let Some((chunks, pieces)) = core.outbox.next_packet(core.room) else { break };
            token.seq += 1;
            sent += 1;
            let head = DataHeader { ring: log.id.number, seq: token.seq, sender: log.rank, chunks };
            self.rest.push(store_packet(log, head, &pieces));
        }
        // The next member starts to send while these packets are in transit (accelerated ring, Babay and Amir 2016).
        // They already have positions in the order, so no member requests them before the token's next visit.
        let after = self.rest.len().min(core.accelerated_window);
        let before = self.rest.len() - after;
        self.rest.drain(..before).for_each(|frame| core.broadcast(frame));
        sent
    }

    /// Sends messages in a view with a single member, which receives them at once.
    pub(crate) fn send_alone(&mut self, core: &mut Core, log: &mut Log) {
        while let Some((chunks, pieces)) = core.outbox.next_packet(core.room) {
            self.seq += 1;
            let head = DataHeader { ring: log.id.number, seq: self.seq, sender: log.rank, chunks };
            store_packet(log, head, &pieces);
            core.deliver(log);
            log.discard(self.seq);
        }
    }
}

/// Retransmits the requested packets that this member has.
fn retransmit(core: &mut Core, log: &Log, token: &mut Token) -> u32 {
    let (mut repeated, mut left) = (0usize, Vec::new());
    for span in std::mem::take(&mut token.requests) {
        for seq in span.seqs() {
            match log.frame(seq) {
                Some(frame) if repeated < MAX_RETRANSMITS => {
                    repeated += 1;
                    core.broadcast(frame.clone());
                }
                _ => SeqRange::add_seq(&mut left, seq),
            }
        }
    }
    // Drops requests for packets that all members have by now.
    left.retain(|span| span.seqs().end > token.aru + 1);
    token.requests = left;
    core.count_retransmits(repeated as u64);
    u32::try_from(repeated).expect("bounded above")
}

/// Stores a packet of this node in the log and returns its frame.
fn store_packet(log: &mut Log, head: DataHeader, pieces: &[Bytes]) -> Bytes {
    let (frame, start) = encode_data(&head, pieces);
    let data = Data { head, payload: frame.slice(start..) };
    log.insert(data, frame.clone());
    frame
}

/// Updates `aru`: all members have all packets up to it. Only the member that lowered it may raise it again.
fn set_aru(log: &Log, token: &mut Token) {
    let mine = log.aru().min(token.seq);
    if mine < token.aru || token.setter.is_none() || token.setter == Some(log.rank) {
        token.aru = mine;
        let setter: Rank = log.rank;
        token.setter = (mine < token.seq).then_some(setter);
    }
}

/// Requests the missing packets up to `limit`. Returns their number.
fn request_missing(log: &Log, token: &mut Token, limit: u64) -> u64 {
    let mut gaps = 0;
    let asked = |spans: &[SeqRange], seq: u64| spans.iter().any(|s| s.seqs().contains(&seq));
    let others = token.requests.clone();
    'all: for span in log.missing_packets(limit.min(token.seq), MAX_REQUESTS) {
        for seq in span.seqs() {
            if asked(&others, seq) {
                continue;
            }
            if token.requests.len() >= MAX_REQUESTS {
                break 'all;
            }
            SeqRange::add_seq(&mut token.requests, seq);
            gaps += 1;
        }
    }
    gaps
}
