//! The Commit phase: the first round of the representative's token, which collects the previous view of each member.
//!
//! The token makes three rounds. In the second, each member gets the full table and continues with [`Recover`]. In the
//! third, each member holds the token until it has recovered, so the end of that round shows that all have.

use super::core::Core;
use super::gather::{self, Gather, PreviousView};
use super::interface::Notice;
use super::listen::Listen;
use super::machine::{Phase, PhaseEvent, return_to_gather};
use super::recover::Recover;
use super::resend::Resend;
use super::ring_time::Moment;
use crate::frame::{self, CandidateStatus, CommitMember, Frame, PacketReport};
use crate::view::Incarnation;
use config::NodeId;
use std::collections::BTreeMap;

#[derive(Clone, Debug)]
pub(crate) struct Commit {
    past: Option<PreviousView>,
    ring: u64,
    /// Members agreed on in Gather, sorted.
    members: Vec<(NodeId, Incarnation)>,
    rank: usize,
    /// Packet reports of members that are already in [`Recover`].
    haves: BTreeMap<NodeId, PacketReport>,
    began: Moment,
    resend: Resend,
}

impl Commit {
    /// Creates the commit token. Called on the representative.
    pub(crate) fn start(
        core: &mut Core,
        past: Option<PreviousView>,
        ring: u64,
        members: &[(NodeId, Incarnation)],
    ) -> Commit {
        let member = |(node, incarnation): &(NodeId, Incarnation)| CommitMember {
            node: node.clone(),
            incarnation: *incarnation,
            past: None,
        };
        let token = frame::Commit { ring, hop: 0, members: members.iter().map(member).collect() };
        Commit::accept_token(core, past, token)
    }

    /// Adds this node's previous view to the token and passes it on.
    pub(crate) fn accept_token(core: &mut Core, past: Option<PreviousView>, mut token: frame::Commit) -> Commit {
        let rank = usize::from(token.hop);
        token.members[rank].past = past.as_ref().map(|past| past.log.id.clone());
        token.hop += 1;
        let members: Vec<_> = token.members.iter().map(|m| (m.node.clone(), m.incarnation)).collect();
        let ring = token.ring;
        let next = members[(rank + 1) % members.len()].0.clone();
        let resend = Resend::send(core, &next, Frame::Commit(token).encode());
        Commit { past, ring, members, rank, haves: BTreeMap::new(), began: core.now, resend }
    }

    pub(crate) fn handle_event(mut self, core: &mut Core, event: PhaseEvent) -> Phase {
        match event {
            PhaseEvent::Frame { from, frame: Frame::Commit(token), .. } if token.ring == self.ring => {
                let before = (self.rank + self.members.len() - 1) % self.members.len();
                let expected = self.rank + self.members.len();
                // The representative sees the end of the first round as the start of the second.
                let same = token.members.iter().map(|m| (&m.node, &m.incarnation)).eq(self.member_incarnations());
                if same && usize::from(token.hop) == expected && self.members[before].0 == from {
                    return Recover::begin(core, self.past, token, self.haves);
                }
            }
            PhaseEvent::Frame { from, frame: Frame::Have(have), .. } if have.ring == self.ring => {
                if self.members.iter().any(|(node, _)| *node == from) {
                    self.haves.insert(from, have);
                }
            }
            PhaseEvent::Frame { from, frame: Frame::Join(join), .. } => {
                // The member has already left this ring, or proposes other members and so will reject the token.
                let alive = join.candidates.iter().filter(|c| c.standing == CandidateStatus::Alive);
                let same = alive.map(|c| (&c.node, &c.incarnation)).eq(self.member_incarnations());
                let member = self.members.iter().any(|(node, _)| *node == from);
                if member && (join.number >= self.ring || !same) {
                    core.push_notice(Notice::Gathering {
                        reason: format!("{from} did not commit to ring {}", self.ring),
                    });
                    let gather = Gather::restart(core, self.past, &self.members);
                    return return_to_gather(core, gather, &from, join);
                }
            }
            PhaseEvent::Frame { from, frame: Frame::Data(data), bytes } => {
                if let Some(past) = &mut self.past {
                    past.insert_late_packet(&from, data, bytes);
                }
            }
            PhaseEvent::Frame { .. } | PhaseEvent::Queued => {}
            PhaseEvent::Tick => return self.tick(core),
        }
        Phase::Commit(self)
    }

    fn member_incarnations(&self) -> impl Iterator<Item = (&NodeId, &Incarnation)> {
        self.members.iter().map(|(node, incarnation)| (node, incarnation))
    }

    fn tick(mut self, core: &mut Core) -> Phase {
        let lost = gather::lost_members(core, &self.members);
        if !lost.is_empty() {
            gather::report_loss(core, &lost);
            return self.give_up(core, "a member was lost while the ring formed");
        }
        if core.now >= self.began + core.timers.round {
            return self.give_up(core, "the commit token was lost");
        }
        self.resend.tick(core);
        Phase::Commit(self)
    }

    /// Handles a pause of this node that was so long that its peers may have continued without it.
    pub(crate) fn into_listen(self, core: &Core) -> Listen {
        Listen::new(core, self.past, &self.members)
    }

    fn give_up(self, core: &mut Core, reason: &str) -> Phase {
        core.push_notice(Notice::Gathering { reason: reason.to_owned() });
        let gather = Gather::restart(core, self.past, &self.members);
        gather.handle_event(core, PhaseEvent::Tick)
    }

    pub(crate) fn deadline(&self, core: &Core) -> Moment {
        let silence = core.silence_deadline(self.member_incarnations().map(|(node, _)| node), core.timers.token);
        let timeout = self.began + core.timers.round;
        silence.into_iter().fold(timeout.min(self.resend.deadline()), Moment::min)
    }

    pub(crate) fn nodes(&self) -> Vec<NodeId> {
        self.member_incarnations().map(|(node, _)| node.clone()).collect()
    }
}
