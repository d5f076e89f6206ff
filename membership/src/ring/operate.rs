//! The Operate phase: the view is installed and the token circulates.
//!
//! The token holder retransmits packets that others miss, sends its own, records on the token which packets it misses
//! and which all members have, and passes the token on. After several idle rotations the representative holds the token
//! until a member with messages to send requests it. This file decides when the view ends and when the token moves.
//! [`super::token_visit`] handles a visit of the token.

use super::core::Core;
use super::gather::{self, Gather, PreviousView};
use super::interface::Notice;
use super::listen::Listen;
use super::log::Log;
use super::machine::{Phase, PhaseEvent, return_to_gather};
use super::resend::Resend;
use super::ring_time::Moment;
use super::token_visit::{HOLD_AFTER, Turn};
use crate::frame::{CandidateStatus, Data, Frame, Join, Token, TokenRequest};
use bytes::Bytes;
use config::NodeId;
use std::collections::BTreeSet;

#[derive(Clone, Debug)]
pub(crate) struct Operate {
    log: Log,
    turn: Turn,
    /// Highest token number that this node knows of.
    token_seen: u64,
    /// Time of the last evidence that the token circulates.
    token_alive: Moment,
    /// Token passed on by this node but not yet confirmed, and the highest packet number at that time.
    handed_on: Option<(Resend, u64)>,
    /// Idle token held by this node, and the time until which it is held.
    resting: Option<(Token, Moment)>,
    /// `true` if a member has requested the token since this node last passed it on.
    wanted: bool,
    /// Time of the next request for an idle token, if this node has messages to send.
    next_wanted: Option<Moment>,
    /// Next time to check the members for silence. Frames that arrive earlier can only postpone it.
    look: Option<Moment>,
}

impl Operate {
    pub(crate) fn new(core: &Core, log: Log) -> Operate {
        Operate {
            look: core.next_silence_check(&log.members),
            log,
            turn: Turn::default(),
            token_seen: 0,
            token_alive: core.now,
            handed_on: None,
            resting: None,
            wanted: false,
            next_wanted: None,
        }
    }

    /// Starts a view with a single member, which needs no token.
    pub(crate) fn new_single(core: &mut Core, log: Log) -> Operate {
        let mut operate = Operate::new(core, log);
        operate.turn.send_alone(core, &mut operate.log);
        operate
    }

    /// Creates the first token. Called on the representative.
    pub(crate) fn first_token(self, core: &mut Core) -> Phase {
        let token = Token {
            ring: self.log.id.number,
            number: 1,
            seq: 0,
            aru: 0,
            setter: None,
            sent: 0,
            idle: 0,
            requests: Vec::new(),
        };
        Phase::Operate(self.process_token(core, token))
    }

    pub(crate) fn handle_event(mut self, core: &mut Core, event: PhaseEvent) -> Phase {
        match event {
            PhaseEvent::Frame { from, frame, bytes } => return self.handle_frame(core, from, frame, bytes),
            PhaseEvent::Queued => self.handle_queued(core),
            PhaseEvent::Tick => return self.tick(core),
        }
        Phase::Operate(self)
    }

    fn handle_frame(mut self, core: &mut Core, from: NodeId, frame: Frame, bytes: Bytes) -> Phase {
        let ring = self.log.id.number;
        match frame {
            Frame::Token(token) if token.ring == ring && self.log.previous_member() == &from => {
                if token.number <= self.turn.last_number() {
                    return Phase::Operate(self);
                }
                if self.turn.is_valid(&self.log, &token) {
                    return Phase::Operate(self.process_token(core, token));
                }
                core.report_bad_frame(&from, "its token does not match this ring");
            }
            Frame::Data(data) if data.head.ring == ring && self.log.rank_of(&from).is_some() => {
                self.handle_data(core, &from, data, bytes);
            }
            Frame::Wanted(wanted) if wanted.ring == ring && self.log.rank_of(&from).is_some() => {
                self.wanted = true;
                if let Some((token, _)) = self.resting.take() {
                    return Phase::Operate(self.release_token(core, token));
                }
            }
            Frame::Beat(beat) => {
                if self.log.incarnation(&from) == Some(beat.incarnation) {
                    if beat.number > ring {
                        return self.end_view(core, &format!("{from} is in a newer ring"));
                    }
                    if beat.number == ring {
                        self.record_token_number(core, beat.token);
                    }
                } else if self.log.rank_of(&from).is_none() {
                    return self.try_merge(core, &from);
                }
            }
            Frame::Join(join) => return self.handle_join(core, from, join),
            _ => {}
        }
        Phase::Operate(self)
    }

    // ---- end of the view ----

    fn handle_join(self, core: &mut Core, from: NodeId, join: Join) -> Phase {
        match self.log.incarnation(&from) {
            // The peer sent this Join before it committed to this ring.
            Some(incarnation) if incarnation == join.incarnation && join.number < self.log.id.number => {
                Phase::Operate(self)
            }
            Some(incarnation) => {
                let reason = if incarnation == join.incarnation {
                    gather_reason(&from, &join)
                } else {
                    format!("{from} has restarted")
                };
                core.push_notice(Notice::Gathering { reason });
                let gather = self.into_gather(core);
                return_to_gather(core, gather, &from, join)
            }
            // The sender excludes a member of this view, so no ring of all of them is possible. The view stays.
            None if join.excludes_any(&self.log.members) => Phase::Operate(self),
            None => match core.merge_additions(&from, &self.log.members, join.proposes(&core.me, core.incarnation)) {
                None => {
                    // The sender may not have received anything from this node yet.
                    if !core.is_heard_by(&from) {
                        core.schedule_heartbeat();
                    }
                    Phase::Operate(self)
                }
                Some(others) => {
                    core.push_notice(Notice::Gathering { reason: format!("{from} wants to join") });
                    let gather = self.into_gather(core).add_candidates(core, &others);
                    return_to_gather(core, gather, &from, join)
                }
            },
        }
    }

    fn try_merge(self, core: &mut Core, from: &NodeId) -> Phase {
        let Some(others) = core.merge_additions(from, &self.log.members, false) else { return Phase::Operate(self) };
        core.push_notice(Notice::Gathering { reason: format!("{from} is reachable") });
        let gather = self.into_gather(core).add_candidates(core, &others);
        gather.handle_event(core, PhaseEvent::Tick)
    }

    pub(crate) fn end_view(self, core: &mut Core, reason: &str) -> Phase {
        core.push_notice(Notice::Gathering { reason: reason.to_owned() });
        let gather = self.into_gather(core);
        gather.handle_event(core, PhaseEvent::Tick)
    }

    /// Handles a pause of this node that was longer than the token timeout. The others may be in another view by now.
    pub(crate) fn into_listen(self, core: &Core) -> Listen {
        let members = self.log.members.clone();
        Listen::new(core, Some(PreviousView { log: self.log, estranged: false }), &members)
    }

    /// Restarts the token timeout, for example after a shorter pause of this node.
    pub(crate) fn restart_timeout(&mut self, core: &Core) {
        self.token_alive = core.now;
    }

    fn into_gather(self, core: &Core) -> Gather {
        let members = self.log.members.clone();
        Gather::restart(core, Some(PreviousView { log: self.log, estranged: false }), &members)
    }

    // ---- the token ----

    /// Records evidence that the token has reached `number`.
    fn record_token_number(&mut self, core: &Core, number: u64) {
        if number > self.token_seen {
            self.token_seen = number;
            self.token_alive = core.now;
            self.handed_on = None;
        }
    }

    fn process_token(mut self, core: &mut Core, token: Token) -> Operate {
        core.count_token();
        self.token_seen = self.token_seen.max(token.number);
        self.token_alive = core.now;
        self.next_wanted = None;
        self.handed_on = None;
        let token = self.turn.process_token(core, &mut self.log, token);
        let rests = self.log.rank == 0 && token.idle >= HOLD_AFTER && !self.wanted;
        if rests {
            core.deliver(&mut self.log);
            self.resting = Some((token, core.now + core.timers.hold));
            return self;
        }
        self.pass_token(core, token)
    }

    /// Releases a held token: sends messages queued meanwhile, then passes the token on.
    fn release_token(mut self, core: &mut Core, token: Token) -> Operate {
        let token = self.turn.resume_token(core, &mut self.log, token);
        self.pass_token(core, token)
    }

    fn pass_token(mut self, core: &mut Core, mut token: Token) -> Operate {
        self.wanted = false;
        if token.idle > 0 {
            core.heartbeat_with_token();
        }
        // If the next member will hold the token, nothing shows that it arrived until it is passed on again.
        let rests = self.log.next_member() == self.log.node(0) && token.idle + 1 >= HOLD_AFTER;
        token.number += 1;
        self.token_alive = core.now;
        self.token_seen = self.token_seen.max(token.number - 1);
        let seq = token.seq;
        let resend = Resend::send(core, self.log.next_member(), Frame::Token(token).encode());
        let resend = if rests { resend.delay_by(core.timers.hold) } else { resend };
        self.turn.send_rest(core, &mut self.log);
        self.handed_on = Some((resend, seq));
        self
    }

    fn handle_queued(&mut self, core: &mut Core) {
        if self.log.len() == 1 {
            self.turn.send_alone(core, &mut self.log);
        } else if let Some((_, until)) = &mut self.resting {
            *until = core.now;
        } else if self.log.rank != 0 && self.next_wanted.is_none() && self.turn.last_idle() + 1 >= HOLD_AFTER {
            // The representative may hold the token before it returns here.
            self.next_wanted = Some(core.now);
        }
    }

    fn handle_data(&mut self, core: &mut Core, from: &NodeId, data: Data, bytes: Bytes) {
        if data.head.sender >= self.log.len() || !self.log.is_valid_seq(data.head.seq) {
            core.report_bad_frame(from, "its packet does not match this ring");
            return;
        }
        let seq = data.head.seq;
        if self.handed_on.as_ref().is_some_and(|(_, then)| seq > *then) {
            self.handed_on = None;
            self.token_alive = core.now;
        }
        if seq > self.log.highest_seq() {
            self.token_alive = core.now;
        }
        if self.log.insert(data, bytes) {
            core.deliver(&mut self.log);
        }
    }

    // ---- timers ----

    fn tick(mut self, core: &mut Core) -> Phase {
        core.report_silence(&self.log.members);
        self.look = core.next_silence_check(&self.log.members);
        let lost = gather::lost_members(core, &self.log.members);
        let overdue = self.log.len() > 1 && core.now >= self.token_alive + core.timers.token;
        if !lost.is_empty() || overdue {
            self.report_end(core, &lost, overdue);
            let gather = self.into_gather(core);
            return gather.handle_event(core, PhaseEvent::Tick);
        }
        if let Some((token, until)) = self.resting.take() {
            if core.now >= until {
                self = self.release_token(core, token);
            } else {
                self.resting = Some((token, until));
            }
        }
        if let Some((resend, _)) = &mut self.handed_on {
            resend.tick(core);
        }
        if self.next_wanted.is_some_and(|at| core.now >= at) {
            self.next_wanted = Some(core.now + core.timers.join);
            let representative = self.log.node(0).clone();
            core.send(&representative, Frame::Wanted(TokenRequest { ring: self.log.id.number }).encode());
        }
        Phase::Operate(self)
    }

    fn report_end(&self, core: &mut Core, lost: &[(NodeId, CandidateStatus)], overdue: bool) {
        let silent: BTreeSet<_> =
            lost.iter().filter(|(_, s)| *s == CandidateStatus::Silent).map(|(n, _)| n.clone()).collect();
        if overdue || !silent.is_empty() {
            let since = core.now.since(self.token_alive);
            core.push_notice(Notice::TokenLost { silent: silent.into_iter().collect(), since });
        }
        gather::report_loss(core, lost);
    }

    pub(crate) fn deadline(&self, core: &Core) -> Moment {
        let overdue = (self.log.len() > 1).then(|| self.token_alive + core.timers.token);
        let resting = self.resting.as_ref().map(|(_, until)| *until);
        let resend = self.handed_on.as_ref().map(|(resend, _)| resend.deadline());
        let all = [self.look, overdue, resting, resend, self.next_wanted];
        all.into_iter().flatten().fold(core.heartbeat_deadline(), Moment::min)
    }

    pub(crate) fn nodes(&self) -> Vec<NodeId> {
        self.log.members.iter().map(|(node, _)| node.clone()).collect()
    }

    pub(crate) fn token_seen(&self) -> u64 {
        self.token_seen
    }
}

/// Returns the reason why `from` forms a new view: the members it has lost, which others may not have noticed yet.
fn gather_reason(from: &NodeId, join: &Join) -> String {
    let lost = join.candidates.iter().filter(|candidate| candidate.standing.is_lost());
    let lost: Vec<&str> = lost.map(|candidate| candidate.node.as_str()).collect();
    if lost.is_empty() { format!("requested by {from}") } else { format!("{from} has lost {}", lost.join(", ")) }
}
