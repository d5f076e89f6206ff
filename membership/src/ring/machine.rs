//! [`Ring`]: the current phase, and the state that outlives it.

use super::core::Core;
use super::interface::{Input, Notice, Output, RingOptions, RingStatus};
use super::peer::FrameNews;
use super::ring_time::Moment;
use super::{commit, gather, listen, operate, recover};
use crate::frame::{Frame, Join};
use bytes::Bytes;
use config::NodeId;
use std::mem;
use std::time::{Duration, Instant};

/// The ring protocol on one node.
#[derive(Clone, Debug)]
pub struct Ring {
    core: Core,
    phase: Phase,
    /// Deadline of the next step, as determined by the last one.
    asked: Option<Moment>,
    /// Start time. The ring's own times count from here.
    start_time: Instant,
}

#[derive(Clone, Debug)]
pub(crate) enum Phase {
    Listen(listen::Listen),
    Gather(gather::Gather),
    Commit(commit::Commit),
    Recover(recover::Recover),
    Operate(operate::Operate),
    Left,
}

/// Event for the current phase of the ring.
#[derive(Clone, Debug)]
pub(crate) enum PhaseEvent {
    /// A frame from a peer, checked as far as possible without knowing the phase.
    Frame { from: NodeId, frame: Frame, bytes: Bytes },
    /// A message was queued for sending.
    Queued,
    /// Time has passed, or the state in [`Core`] has changed.
    Tick,
}

impl Ring {
    /// Creates a ring. It starts to look for members at the first step.
    #[must_use]
    pub fn new(options: RingOptions, now: Instant) -> Ring {
        let core = Core::new(options);
        let phase = Phase::Gather(gather::Gather::first(&core));
        let mut ring = Ring { core, phase, asked: None, start_time: now };
        ring.asked = ring.next_deadline();
        ring
    }

    /// Processes one input and returns the resulting outputs, in order.
    pub fn step(&mut self, now: Instant, input: Input) -> Vec<Output> {
        if matches!(self.phase, Phase::Left) {
            return Vec::new();
        }
        let now = Moment::after(now.saturating_duration_since(self.start_time));
        let asked = self.asked;
        if let Some(gap) = self.core.begin_step(now, asked) {
            self.handle_pause(gap);
        }
        // Most inputs in Operate affect only the phase and need no tick before the deadline.
        let common = matches!(input, Input::Frame { .. } | Input::Multicast(_));
        let mut plain = common && asked.is_some_and(|at| now < at) && matches!(self.phase, Phase::Operate(_));
        match input {
            Input::Frame { from, bytes } => {
                match self.core.receive_frame(&from, bytes) {
                    Some((frame, bytes, contact)) => {
                        plain &= contact == FrameNews::Same;
                        self.dispatch(PhaseEvent::Frame { from, frame, bytes });
                    }
                    // The frame had no effect, and no timer is due.
                    None if asked.is_some_and(|at| now < at) => return self.core.take_outputs(),
                    None => {}
                }
            }
            Input::Multicast(message) => {
                if self.core.queue_message(message) {
                    self.dispatch(PhaseEvent::Queued);
                }
            }
            Input::LinkUp(peer) => self.core.link_up(&peer),
            Input::LinkDown(peer) => self.core.link_down(&peer),
            Input::RingNumberStored(number) => self.record_write(Some(number)),
            Input::RingNumberFailed => self.record_write(None),
            Input::Reconfigure(to) => {
                if self.core.reconfigure(to)
                    && let Phase::Operate(operate) = &mut self.phase
                {
                    operate.restart_timeout(&self.core);
                }
            }
            Input::Leave => return self.leave(),
            Input::Wake => {}
        }
        self.asked = self.next_deadline();
        if !plain || self.asked.is_some_and(|at| at <= now) {
            self.core.update_timers();
            self.dispatch(PhaseEvent::Tick);
            self.send_due_heartbeat();
            self.asked = self.next_deadline();
        }
        self.core.take_outputs()
    }

    /// Returns the deadline of the next step: call [`step`](Ring::step) with [`Input::Wake`] no later than this.
    #[must_use]
    pub fn deadline(&self) -> Option<Instant> {
        self.asked.map(|at| self.start_time + at.elapsed())
    }

    fn next_deadline(&self) -> Option<Moment> {
        let phase = match &self.phase {
            // A node sends no heartbeats in this phase.
            Phase::Listen(p) => return Some(p.deadline()),
            Phase::Gather(p) => p.deadline(&self.core),
            Phase::Commit(p) => p.deadline(&self.core),
            Phase::Recover(p) => p.deadline(&self.core),
            Phase::Operate(p) => p.deadline(&self.core),
            Phase::Left => return None,
        };
        Some(phase.min(self.core.heartbeat_deadline()))
    }

    /// Returns the number of messages that wait to be sent for the first time, as in [`Ring::status`].
    #[must_use]
    pub fn queued_messages(&self) -> usize {
        self.core.outbox.len()
    }

    /// Returns `true` if the send queue has room for a message of `len` bytes. Otherwise [`Input::Multicast`]
    /// rejects the message with [`Notice::Refused`]. Try again after deliveries of this node's own messages.
    #[must_use]
    pub fn can_accept(&self, len: usize) -> bool {
        self.core.outbox.has_room(len)
    }

    /// Returns `true` in the Operate phase: the last view is active, and no member of it is known to be lost.
    #[must_use]
    pub fn is_operating(&self) -> bool {
        matches!(self.phase, Phase::Operate(_))
    }

    /// Returns the current phase and the counters of the ring.
    #[must_use]
    pub fn status(&self) -> RingStatus {
        let phase = match &self.phase {
            Phase::Listen(_) => "listen",
            Phase::Gather(_) => "gather",
            Phase::Commit(_) => "commit",
            Phase::Recover(_) => "recover",
            Phase::Operate(_) => "operate",
            Phase::Left => "left",
        };
        RingStatus { phase, ..self.core.status() }
    }

    fn dispatch(&mut self, event: PhaseEvent) {
        let core = &mut self.core;
        self.phase = match mem::replace(&mut self.phase, Phase::Left) {
            Phase::Listen(p) => p.handle_event(core, event),
            Phase::Gather(p) => p.handle_event(core, event),
            Phase::Commit(p) => p.handle_event(core, event),
            Phase::Recover(p) => p.handle_event(core, event),
            Phase::Operate(p) => p.handle_event(core, event),
            Phase::Left => Phase::Left,
        };
    }

    /// Handles a pause of this node. After more than the token timeout, the others may have continued without it.
    fn handle_pause(&mut self, gap: Duration) {
        self.core.push_notice(Notice::Paused { gap });
        let core = &mut self.core;
        let long = gap > core.timers.time_limit;
        self.phase = match mem::replace(&mut self.phase, Phase::Left) {
            Phase::Listen(p) if long => Phase::Listen(p.restart(core)),
            Phase::Operate(p) if long => Phase::Listen(p.into_listen(core)),
            Phase::Recover(p) if long => Phase::Listen(p.into_listen(core)),
            Phase::Commit(p) if long => Phase::Listen(p.into_listen(core)),
            Phase::Gather(p) if long => Phase::Listen(p.into_listen(core)),
            Phase::Operate(mut p) => {
                p.restart_timeout(core);
                Phase::Operate(p)
            }
            Phase::Gather(p) => Phase::Gather(p.restart_timeouts(core)),
            other => other,
        };
    }

    /// Records that ring numbers up to `stored` are on disk, or that the write has failed. A node that was silent
    /// without a number starts to send. A view whose number was not reserved ends, so that this node has its vote in
    /// the next.
    fn record_write(&mut self, stored: Option<u64>) {
        let core = &mut self.core;
        let (had_reserve, could_follow) = (core.numbers.has_reserve(), core.numbers.can_follow());
        let was_reserved = core.numbers.is_reserved(core.numbers.highest_used());
        match stored {
            Some(number) => core.numbers.confirm_stored(number),
            None => core.numbers.may_exceed = !core.fresh,
        }
        if core.numbers.has_reserve() && !had_reserve {
            core.schedule_heartbeat();
        }
        self.phase = match mem::replace(&mut self.phase, Phase::Left) {
            Phase::Gather(p) if core.numbers.can_follow() && !could_follow => Phase::Gather(p.restart_timeouts(core)),
            Phase::Operate(p) if core.numbers.has_reserve() && !was_reserved => {
                p.end_view(core, "the disk works again")
            }
            other => other,
        };
    }

    /// Sends a heartbeat if one is due.
    fn send_due_heartbeat(&mut self) {
        if !self.core.is_heartbeat_due() {
            return;
        }
        let (members, token) = match &self.phase {
            Phase::Listen(_) => return,
            Phase::Gather(p) => (p.living_nodes(), 0),
            Phase::Commit(p) => (p.nodes(), 0),
            Phase::Recover(p) => (p.nodes(), 0),
            Phase::Operate(p) => (p.nodes(), p.token_seen()),
            Phase::Left => return,
        };
        // These heartbeats invite peers to a merge. Without a stored ring number, this node could not take part in it.
        let is_waiting = matches!(self.phase, Phase::Gather(_)) && !self.core.numbers.can_follow();
        if is_waiting || members.len() == 1 && !self.core.numbers.has_reserve() {
            self.core.skip_heartbeat();
            return;
        }
        self.core.send_heartbeat(&members, token);
    }

    fn leave(&mut self) -> Vec<Output> {
        (self.phase, self.asked) = (Phase::Left, None);
        self.core.send_goodbye();
        self.core.take_outputs()
    }
}

/// Returns to Gather because of `join`, which is processed there first.
pub(crate) fn return_to_gather(core: &mut Core, gather: gather::Gather, from: &NodeId, join: Join) -> Phase {
    let frame = Frame::Join(join);
    gather.handle_event(core, PhaseEvent::Frame { from: from.clone(), frame, bytes: Bytes::new() })
}
