//! State of a configured peer: its incarnation, the time of its last frame, and the nodes it receives from.

use super::ring_time::Moment;
use crate::frame::{DecodedNames, SegmentAssembly};
use crate::view::Incarnation;
use std::collections::VecDeque;
use std::time::Duration;

/// Maximum number of earlier incarnations remembered per peer, to detect their late frames.
const MAX_ENDED: usize = 8;
/// Number of new frames after which an incarnation that counted as ended becomes the current one, if the supposed
/// current one is silent meanwhile. No network delays this many frames of an earlier incarnation.
const FRAMES_TO_REVIVE: u8 = 12;
/// Number of frames after which an unknown incarnation becomes the current one, if the known one is silent and was not
/// reported as ended. A single frame may be a late one of an earlier incarnation.
const FRAMES_TO_ACCEPT: u8 = 2;

#[derive(Clone, Debug, Default)]
pub(crate) struct Peer {
    /// Time of the last frame, or of the last restart of the silence timer.
    pub(crate) heard: Moment,
    /// Start of the current period without a gap in the peer's frames. A pause of this node also counts as a gap.
    pub(crate) steady: Moment,
    /// `true` if this node has received a frame from the peer.
    pub(crate) met: bool,
    /// Current incarnation of the peer, if known.
    pub(crate) incarnation: Option<Incarnation>,
    /// Incarnations of the peer that have ended.
    dead: VecDeque<Incarnation>,
    /// `true` if the link layer reported that the current incarnation ended, and no other is known yet.
    ended: bool,
    /// Another incarnation, its newest serial number, and its number of frames since the current one's last frame.
    other: Option<(Incarnation, u64, u8)>,
    /// Serial number of the newest Join or heartbeat.
    serial: u64,
    /// Nodes that the peer receives from, as last reported.
    pub(crate) hears: DecodedNames,
    /// Members of the ring that the peer is in or proposes.
    pub(crate) members: DecodedNames,
    /// Token timeout of the peer, as last reported.
    pub(crate) pace: Option<Duration>,
    /// Time at which the link layer reported that the peer's process has ended.
    pub(crate) down: Option<Moment>,
    /// `true` if the current incarnation has left the cluster.
    pub(crate) left: bool,
    /// Time until which this node does not invite the peer to a merge.
    pub(crate) hold_down: Option<Moment>,
    /// Ring number in the peer's last Join, while the peer forms a ring that excludes a running node.
    pub(crate) splitting: Option<u64>,
    /// Segments received of an incomplete frame.
    pub(crate) segments: SegmentAssembly,
    /// `true` if the current silence was reported.
    pub(crate) quiet: bool,
    /// Time of the last notice about an invalid frame.
    pub(crate) logged_bad: Option<Moment>,
}

/// Result of comparing a frame with what is known of its sender.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FrameNews {
    /// Older than the known state, or from an incarnation that has ended.
    Stale,
    /// The sender is alive, and its state has not changed.
    Same,
    /// The state of the sender has changed.
    News,
}

impl Peer {
    pub(crate) fn new(now: Moment) -> Peer {
        Peer { heard: now, steady: now, ..Peer::default() }
    }

    pub(crate) fn silence(&self, now: Moment) -> Duration {
        now.since(self.heard)
    }

    /// Restarts the silence timer. A silence longer than `pause` counts as a gap.
    pub(crate) fn restart_silence(&mut self, now: Moment, pause: Duration) {
        if self.silence(now) > pause {
            self.steady = now;
        }
        self.heard = now;
        self.quiet = false;
    }

    /// Returns `true` if this node does not invite the peer to a merge now.
    pub(crate) fn is_held_down(&self, now: Moment) -> bool {
        self.splitting.is_some() || self.hold_down.is_some_and(|until| now < until)
    }

    /// Records the arrival of a frame.
    pub(crate) fn record_frame(&mut self, now: Moment, pause: Duration) {
        self.restart_silence(now, pause);
        self.met = true;
    }

    /// Returns `true` if the peer is online: known, not left or ended, and silent for less than `limit`.
    pub(crate) fn is_online(&self, now: Moment, limit: Duration) -> bool {
        self.met && !self.is_gone() && self.silence(now) < limit
    }

    /// Discards a report of the link layer that the peer has ended, if the report is at least `limit` old. The peer
    /// still sends frames, so the report concerned an earlier incarnation or connection.
    pub(crate) fn discard_old_report(&mut self, now: Moment, limit: Duration) {
        self.down = self.down.filter(|since| now < *since + limit);
        self.ended &= self.down.is_some();
    }

    /// Records a report of the link layer that the peer's process has ended.
    pub(crate) fn mark_down(&mut self, now: Moment) {
        (self.down, self.ended) = (Some(now), true);
    }

    pub(crate) fn is_gone(&self) -> bool {
        self.down.is_some() || self.left
    }

    pub(crate) fn has_ended(&self, incarnation: Incarnation) -> bool {
        self.dead.contains(&incarnation)
    }

    /// Processes the incarnation and serial number of a Join or heartbeat. A new incarnation resets the known state.
    pub(crate) fn update_incarnation(&mut self, incarnation: Incarnation, serial: u64) -> FrameNews {
        if self.incarnation != Some(incarnation) {
            if !self.accepts_incarnation(incarnation, serial) {
                return FrameNews::Stale;
            }
            self.end_incarnation();
            self.incarnation = Some(incarnation);
            self.serial = 0;
            (self.hears, self.members) = (DecodedNames::default(), DecodedNames::default());
            (self.down, self.left, self.hold_down, self.pace) = (None, false, None, None);
            (self.ended, self.splitting) = (false, None);
        }
        if serial <= self.serial {
            return FrameNews::Stale;
        }
        self.serial = serial;
        self.other = None;
        FrameNews::News
    }

    /// Returns `true` if `incarnation` is the current incarnation, although another one was assumed. A node that has
    /// just started cannot know which of two incarnations of a peer is the earlier one, because frames of either may be
    /// late.
    fn accepts_incarnation(&mut self, incarnation: Incarnation, serial: u64) -> bool {
        let enough = match self.has_ended(incarnation) {
            true => FRAMES_TO_REVIVE,
            false if self.incarnation.is_none() || self.is_gone() || self.ended => return true,
            false => FRAMES_TO_ACCEPT,
        };
        let spoke = match self.other {
            Some((known, newest, _)) if known == incarnation && serial <= newest => return false,
            Some((known, _, spoke)) if known == incarnation => spoke + 1,
            _ => 1,
        };
        self.other = Some((incarnation, serial, spoke));
        if spoke >= enough {
            self.dead.retain(|dead| *dead != incarnation);
        }
        spoke >= enough
    }

    /// Marks the current incarnation, if known, as ended.
    fn end_incarnation(&mut self) {
        if let Some(old) = self.incarnation.take() {
            self.dead.push_back(old);
            if self.dead.len() > MAX_ENDED {
                self.dead.pop_front();
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn peer() -> Peer {
        Peer::new(Moment::default())
    }

    #[test]
    fn a_late_frame_of_an_unknown_incarnation_ends_nothing() {
        let (now, earlier) = (Incarnation(2), Incarnation(1));
        let mut peer = peer();
        assert_eq!(peer.update_incarnation(now, 1), FrameNews::News);
        assert_eq!(peer.update_incarnation(earlier, 40), FrameNews::Stale);
        assert_eq!(peer.update_incarnation(now, 2), FrameNews::News);
        assert_eq!((peer.update_incarnation(earlier, 41), peer.incarnation), (FrameNews::Stale, Some(now)));
    }

    #[test]
    fn another_incarnation_is_believed_when_the_last_one_is_over_or_silent() {
        let (first, second, third) = (Incarnation(7), Incarnation(3), Incarnation(5));
        let mut peer = peer();
        assert_eq!(peer.update_incarnation(first, 9), FrameNews::News);
        peer.mark_down(Moment::default());
        peer.down = None;
        assert_eq!(peer.update_incarnation(second, 1), FrameNews::News, "the first incarnation was reported as ended");
        let heard: Vec<_> =
            (1..=u64::from(FRAMES_TO_ACCEPT)).map(|serial| peer.update_incarnation(third, serial)).collect();
        assert_eq!(heard, [FrameNews::Stale, FrameNews::News], "the second incarnation is silent");
    }

    #[test]
    fn a_late_frame_of_an_earlier_incarnation_does_not_exclude_the_present_one_forever() {
        let (now, earlier) = (Incarnation(2), Incarnation(1));
        let mut peer = peer();
        assert_eq!(peer.update_incarnation(now, 1), FrameNews::News);
        peer.mark_down(Moment::default());
        assert_eq!(peer.update_incarnation(earlier, 40), FrameNews::News, "it is unknown which incarnation is current");
        let last = 1 + u64::from(FRAMES_TO_REVIVE);
        for serial in 2..last {
            assert_eq!(peer.update_incarnation(now, serial), FrameNews::Stale);
            assert_eq!(peer.update_incarnation(now, serial), FrameNews::Stale, "a duplicate frame was counted");
        }
        assert_eq!(peer.update_incarnation(now, last), FrameNews::News);
        assert_eq!((peer.incarnation, peer.has_ended(earlier), peer.has_ended(now)), (Some(now), true, false));
        assert_eq!(peer.update_incarnation(earlier, 41), FrameNews::Stale);
    }

    #[test]
    fn late_frames_of_an_earlier_incarnation_are_stale_as_long_as_the_present_one_speaks() {
        let (now, earlier) = (Incarnation(2), Incarnation(1));
        let mut peer = peer();
        assert_eq!(peer.update_incarnation(earlier, 1), FrameNews::News);
        peer.mark_down(Moment::default());
        for serial in 1..100 {
            assert_eq!(peer.update_incarnation(now, serial), FrameNews::News);
            assert_eq!(peer.update_incarnation(earlier, 1 + serial), FrameNews::Stale);
        }
    }
}
