//! Decides when the watchdog of this host is armed, fed and disarmed. A pure state machine, which the daemon and the
//! simulated world share. Whether this node may stay up is decided elsewhere.

use super::Watchdog;
use std::time::{Duration, Instant};

/// Number of heartbeats within one watchdog timeout.
const HEARTBEATS_PER_TIMEOUT: u32 = 5;

/// Pause before a device that could not be armed is tried again.
const RETRY_PAUSE: Duration = Duration::from_secs(10);

/// Command for the watchdog device.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum WatchdogCommand {
    /// Arm the device with this timeout, then call [`WatchdogKeeper::note_armed`] or [`WatchdogKeeper::note_failed`].
    Arm(Watchdog),
    /// Disarm the watchdog device.
    Disarm,
}

/// State of this host's watchdog.
#[derive(Debug, Default)]
pub struct WatchdogKeeper {
    armed: Option<Watchdog>,
    /// Time at which the armed watchdog was found to be no longer configured.
    unwanted: Option<Instant>,
    /// Time of the next heartbeat, or of the next attempt to arm the device.
    next: Option<Instant>,
}

impl WatchdogKeeper {
    /// Compares the configured watchdog with the armed one, and returns the next command. `able` is `true` if this node
    /// belongs to a quorate partition and may stay up.
    ///
    /// A watchdog that is no longer configured stays armed for one more timeout, until the other nodes know about it.
    /// Otherwise a node that is isolated at that moment would continue to run, while the others assume it was reset.
    pub fn next_command(&mut self, now: Instant, wanted: Option<&Watchdog>, able: bool) -> Option<WatchdogCommand> {
        if let Some(armed) = &self.armed {
            if Some(armed) == wanted || !able {
                self.unwanted = None;
                return None;
            }
            let heard = *self.unwanted.get_or_insert(now) + armed.timeout;
            return (now >= heard).then(|| {
                *self = WatchdogKeeper::default();
                WatchdogCommand::Disarm
            });
        }
        let Some(wanted) = wanted.filter(|_| able) else {
            self.next = None;
            return None;
        };
        if self.next.is_some_and(|next| next > now) {
            return None;
        }
        // The device needs time to reply before it gets another command.
        self.next = Some(now + RETRY_PAUSE);
        Some(WatchdogCommand::Arm(wanted.clone()))
    }

    /// Records that the device is armed with this timeout.
    pub fn note_armed(&mut self, now: Instant, watchdog: Watchdog) {
        self.next = Some(now + watchdog.timeout / HEARTBEATS_PER_TIMEOUT);
        self.armed = Some(watchdog);
    }

    /// Records that the device could not be armed, and schedules another attempt.
    pub fn note_failed(&mut self, now: Instant) {
        self.next = Some(now + RETRY_PAUSE);
    }

    /// Returns the armed watchdog.
    #[must_use]
    pub fn armed(&self) -> Option<&Watchdog> {
        self.armed.as_ref()
    }

    /// Returns the timeout of the armed watchdog.
    #[must_use]
    pub fn armed_timeout(&self) -> Option<Duration> {
        self.armed.as_ref().map(|armed| armed.timeout)
    }

    /// Returns the timeout that other nodes may rely on. `None` if the watchdog is not armed or will soon be disarmed.
    #[must_use]
    pub fn promised_timeout(&self) -> Option<Duration> {
        self.armed_timeout().filter(|_| self.unwanted.is_none())
    }

    /// Returns when to call [`WatchdogKeeper::is_heartbeat_due`] or [`WatchdogKeeper::next_command`] again.
    #[must_use]
    pub fn deadline(&self) -> Option<Instant> {
        let disarmed = self.armed.as_ref().and_then(|armed| Some(self.unwanted? + armed.timeout));
        self.next.into_iter().chain(disarmed).min()
    }

    /// Returns `true` if a heartbeat is due, and schedules the next one. The caller sends the heartbeat only if this
    /// node may stay up at that moment.
    pub fn is_heartbeat_due(&mut self, now: Instant) -> bool {
        let Some(armed) = self.armed.as_ref().filter(|_| self.next.is_none_or(|next| next <= now)) else {
            return false;
        };
        self.next = Some(now + armed.timeout / HEARTBEATS_PER_TIMEOUT);
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn watchdog(seconds: u64) -> Watchdog {
        Watchdog { device: "/dev/watchdog".into(), timeout: Duration::from_secs(seconds) }
    }

    fn after(start: Instant, seconds: u64) -> Instant {
        start + Duration::from_secs(seconds)
    }

    #[expect(clippy::disallowed_methods, reason = "any instant will do")]
    fn start() -> Instant {
        Instant::now()
    }

    #[test]
    fn it_is_armed_only_while_the_node_may_act_and_tried_again_later() {
        let (start, five) = (start(), watchdog(5));
        let mut keeper = WatchdogKeeper::default();
        assert_eq!(keeper.next_command(start, Some(&five), false), None);
        assert_eq!(keeper.next_command(start, Some(&five), true), Some(WatchdogCommand::Arm(five.clone())));
        assert_eq!(keeper.next_command(start, Some(&five), true), None, "one order at a time");
        keeper.note_failed(start);
        assert_eq!(keeper.next_command(after(start, 9), Some(&five), true), None);
        assert_eq!(keeper.next_command(after(start, 10), Some(&five), true), Some(WatchdogCommand::Arm(five)));
    }

    #[test]
    fn heartbeats_are_due_five_times_within_the_timeout() {
        let start = start();
        let mut keeper = WatchdogKeeper::default();
        keeper.note_armed(start, watchdog(5));
        assert!(!keeper.is_heartbeat_due(start));
        assert_eq!(keeper.deadline(), Some(after(start, 1)));
        assert!(keeper.is_heartbeat_due(after(start, 1)));
        assert!(!keeper.is_heartbeat_due(after(start, 1)));
    }

    #[test]
    fn it_stays_armed_until_the_others_have_heard_that_it_is_not_wanted() {
        let (start, five) = (start(), watchdog(5));
        let mut keeper = WatchdogKeeper::default();
        keeper.note_armed(start, five.clone());
        assert_eq!(keeper.next_command(start, None, true), None);
        assert_eq!(keeper.next_command(after(start, 4), None, true), None);
        // The node was isolated, so the others do not know about the change: the timeout starts again.
        assert_eq!(keeper.next_command(after(start, 5), None, false), None);
        assert_eq!(keeper.next_command(after(start, 6), None, true), None);
        assert_eq!(keeper.next_command(after(start, 11), None, true), Some(WatchdogCommand::Disarm));
        assert_eq!(keeper.armed_timeout(), None);
    }
}
