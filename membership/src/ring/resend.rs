//! A frame that must arrive. It is retransmitted at growing intervals until the next phase or token shows that it did.

use super::core::Core;
use super::ring_time::Moment;
use bytes::Bytes;
use config::NodeId;
use std::time::Duration;

#[derive(Clone, Debug)]
pub(crate) struct Resend {
    to: NodeId,
    bytes: Bytes,
    at: Moment,
    interval: Duration,
}

impl Resend {
    /// Sends the frame for the first time.
    pub(crate) fn send(core: &mut Core, to: &NodeId, bytes: Bytes) -> Resend {
        core.send(to, bytes.clone());
        let interval = core.timers.resend;
        Resend { to: to.clone(), bytes, at: core.now + interval, interval }
    }

    /// Delays the first retransmission of the frame by `time`.
    pub(crate) fn delay_by(mut self, time: Duration) -> Resend {
        self.at = self.at + time;
        self
    }

    pub(crate) fn deadline(&self) -> Moment {
        self.at
    }

    pub(crate) fn tick(&mut self, core: &mut Core) {
        if core.now < self.at {
            return;
        }
        core.send(&self.to, self.bytes.clone());
        self.interval = (self.interval * 5 / 4).min(core.timers.resend_max);
        self.at = core.now + self.interval;
    }
}
