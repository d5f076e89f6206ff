//! The packets of one view in their order: received, missing, delivered, and held by all members.

use super::interface::{Configuration, Delivery};
use crate::fragment::{Assembly, Chunk, MAX_CHUNKS};
use crate::frame::{Data, DataHeader, Rank, SeqRange};
use crate::view::{Incarnation, RingId};
use bytes::Bytes;
use config::NodeId;
use std::collections::{BTreeSet, VecDeque};

/// Maximum number of packets from the oldest one that some member misses to the newest one.
pub(crate) const WINDOW: u64 = 4096;
/// Maximum distance from the last packet before the first gap to a new packet. Higher numbers are invalid.
const MAX_LEAD: u64 = 4 * WINDOW;

#[derive(Clone, Debug)]
struct Packet {
    sender: Rank,
    chunks: Vec<Chunk>,
    payload: Bytes,
    /// Encoded frame, for retransmission.
    frame: Bytes,
}

#[derive(Clone, Debug)]
pub(crate) struct Log {
    pub(crate) id: RingId,
    /// Members, sorted by name. The rank of a member is its index.
    pub(crate) members: Vec<(NodeId, Incarnation)>,
    /// Rank of this node in the ring.
    pub(crate) rank: Rank,
    /// Packets from `base + 1` on. All members have the earlier ones.
    packets: VecDeque<Option<Packet>>,
    base: u64,
    /// All packets up to this one have arrived.
    aru: u64,
    /// Number of the highest packet that has arrived.
    high: u64,
    delivered: u64,
    assemblies: Vec<Assembly>,
}

impl Log {
    pub(crate) fn new(id: RingId, members: Vec<(NodeId, Incarnation)>, me: &NodeId) -> Log {
        let rank = members.iter().position(|(node, _)| node == me).expect("a node is a member of its own view");
        let assemblies = members.iter().map(|_| Assembly::default()).collect();
        Log {
            id,
            members,
            rank: rank_of(rank),
            packets: VecDeque::new(),
            base: 0,
            aru: 0,
            high: 0,
            delivered: 0,
            assemblies,
        }
    }

    pub(crate) fn len(&self) -> Rank {
        rank_of(self.members.len())
    }

    pub(crate) fn node(&self, rank: Rank) -> &NodeId {
        &self.members[usize::from(rank)].0
    }

    pub(crate) fn rank_of(&self, node: &NodeId) -> Option<Rank> {
        self.members.binary_search_by(|(member, _)| member.cmp(node)).ok().map(rank_of)
    }

    pub(crate) fn incarnation(&self, node: &NodeId) -> Option<Incarnation> {
        self.rank_of(node).map(|rank| self.members[usize::from(rank)].1)
    }

    pub(crate) fn next_member(&self) -> &NodeId {
        self.node((self.rank + 1) % self.len())
    }

    pub(crate) fn previous_member(&self) -> &NodeId {
        self.node((self.rank + self.len() - 1) % self.len())
    }

    pub(crate) fn aru(&self) -> u64 {
        self.aru
    }

    pub(crate) fn highest_seq(&self) -> u64 {
        self.high
    }

    pub(crate) fn delivered(&self) -> u64 {
        self.delivered
    }

    /// Returns `true` if a packet of this view can have the number `seq`.
    pub(crate) fn is_valid_seq(&self, seq: u64) -> bool {
        seq >= 1 && seq <= self.aru + MAX_LEAD
    }

    pub(crate) fn has_packet(&self, seq: u64) -> bool {
        seq <= self.aru || self.packet(seq).is_some()
    }

    fn packet(&self, seq: u64) -> Option<&Packet> {
        packet_at(&self.packets, self.base, seq)
    }

    /// Returns the packet as it was sent. `None` if it was discarded or never arrived.
    pub(crate) fn frame(&self, seq: u64) -> Option<&Bytes> {
        self.packet(seq).map(|packet| &packet.frame)
    }

    /// Stores a packet that arrived as `frame`. Returns `true` if it is new. The caller must have checked that the
    /// number is valid (see [`Self::is_valid_seq`]) and that the sender has a rank in this view.
    pub(crate) fn insert(&mut self, data: Data, frame: Bytes) -> bool {
        let seq = data.head.seq;
        if self.has_packet(seq) {
            return false;
        }
        let index = usize::try_from(seq - self.base - 1).expect("packet numbers are close together");
        if self.packets.len() <= index {
            self.packets.resize(index + 1, None);
        }
        let DataHeader { sender, chunks, .. } = data.head;
        self.packets[index] = Some(Packet { sender, chunks, payload: data.payload, frame });
        self.high = self.high.max(seq);
        while self.packet(self.aru + 1).is_some() {
            self.aru += 1;
        }
        true
    }

    /// Returns the missing packets up to `limit`, in at most `most` spans.
    pub(crate) fn missing_packets(&self, limit: u64, most: usize) -> Vec<SeqRange> {
        let mut spans: Vec<SeqRange> = Vec::new();
        for seq in self.aru + 1..=limit.min(self.aru + MAX_LEAD) {
            if self.has_packet(seq) {
                continue;
            }
            SeqRange::add_seq(&mut spans, seq);
            if spans.len() > most {
                spans.pop();
                break;
            }
        }
        spans
    }

    /// Returns one bit per packet from `aru + 1` to the highest that has arrived.
    pub(crate) fn received_bits(&self) -> Vec<u8> {
        let count = self.high - self.aru;
        let mut bits = vec![0u8; usize::try_from(count.div_ceil(8)).expect("packet numbers are close together")];
        for at in (0..count).filter(|at| self.has_packet(self.aru + 1 + at)) {
            bits[usize::try_from(at / 8).expect("packet numbers are close together")] |= 1 << (at % 8);
        }
        bits
    }

    /// Discards packets up to `seq`. All members have them, so no member will request them again.
    pub(crate) fn discard(&mut self, seq: u64) {
        while self.base < seq.min(self.delivered) {
            self.packets.pop_front();
            self.base += 1;
        }
    }

    /// Delivers the messages that are next in order.
    pub(crate) fn deliver(&mut self, out: &mut impl FnMut(Delivery)) {
        while self.delivered < self.aru {
            self.deliver_one(self.delivered + 1, Configuration::Regular, out);
        }
    }

    /// Delivers the remaining messages at the end of a view. Up to the first gap, all are delivered: as
    /// [`Configuration::Regular`] up to `regular`, then as [`Configuration::Transitional`]. After the gap, only
    /// messages from `survivors` are delivered, because a message of a lost member may depend on one that no survivor
    /// has.
    pub(crate) fn deliver_rest(&mut self, regular: u64, survivors: &BTreeSet<NodeId>, out: &mut impl FnMut(Delivery)) {
        while self.delivered < self.aru {
            let seq = self.delivered + 1;
            let configuration = if seq <= regular { Configuration::Regular } else { Configuration::Transitional };
            self.deliver_one(seq, configuration, out);
        }
        for seq in self.aru + 1..=self.high {
            if self.packet(seq).is_some_and(|packet| survivors.contains(self.node(packet.sender))) {
                self.deliver_one(seq, Configuration::Transitional, out);
            }
        }
    }

    fn deliver_one(&mut self, seq: u64, configuration: Configuration, out: &mut impl FnMut(Delivery)) {
        let packet = packet_at(&self.packets, self.base, seq).expect("packets are kept until delivered");
        let (sender, mut payload) = (usize::from(packet.sender), packet.payload.clone());
        self.delivered = seq;
        let assembly = &mut self.assemblies[sender];
        for (index, chunk) in packet.chunks.iter().enumerate() {
            let piece = payload.split_to(chunk.len as usize);
            let Some(payload) = assembly.add_chunk(chunk.part, piece) else { continue };
            let (from, incarnation) = self.members[sender].clone();
            let (ring, seq) = (self.id.clone(), seq * MAX_CHUNKS as u64 + index as u64);
            out(Delivery { ring, seq, from, incarnation, configuration, payload });
        }
    }
}

/// Returns the packet with the number `seq`. `packets` starts with `base + 1`.
fn packet_at(packets: &VecDeque<Option<Packet>>, base: u64, seq: u64) -> Option<&Packet> {
    let index = usize::try_from(seq.checked_sub(base + 1)?).ok()?;
    packets.get(index)?.as_ref()
}

fn rank_of(index: usize) -> Rank {
    Rank::try_from(index).expect("a cluster has fewer than 65536 nodes")
}
