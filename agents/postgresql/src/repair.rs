//! Long work on a data directory, and the choice of it for a standby that does not replicate.

use crate::{Endpoint, History, Lsn, Position};
use api::replication::ReplicationState;
use std::time::Duration;

/// Time after which a standby is copied again if it gets no WAL, although the primary accepts its connections.
pub(crate) const STUCK_TIMEOUT: Duration = Duration::from_secs(60);

/// Estimated duration of a copy: a fixed time, and bytes per second.
const COPY: (Duration, u64) = (Duration::from_secs(10), 20 << 20);

/// Work that needs a stopped server.
#[derive(Clone, Debug)]
pub enum Repair {
    /// Creates a new database.
    Create,
    /// Only stops the server, which then starts with other settings.
    Restart,
    /// Deletes the incomplete record at this end of the log. Otherwise the server would wait for its rest, at an offset
    /// that the new primary may not reach without this standby.
    Trim(Position),
    /// Replays the archive into a backup, up to the target that an operator has set.
    Restore,
    /// Gets the segments of the primary's log between two offsets from the archive.
    Fetch(History, (Lsn, Lsn)),
    /// Returns to the offset at which the log left that of the primary.
    Rewind(Endpoint, Lsn),
    /// Replaces the data with a copy of the primary. Has the offset at which the logs forked, if they did.
    Copy(Endpoint, Option<Lsn>),
}

impl Repair {
    pub(crate) fn state(&self) -> ReplicationState {
        match self {
            Repair::Restore => ReplicationState::Restoring,
            Repair::Rewind(..) => ReplicationState::Rewinding,
            Repair::Copy(..) => ReplicationState::Copying,
            Repair::Create | Repair::Restart | Repair::Trim(_) | Repair::Fetch(..) => ReplicationState::Starting,
        }
    }

    /// Returns the name of the work in messages.
    pub(crate) fn name(&self) -> &'static str {
        match self {
            Repair::Create => "initdb",
            Repair::Restart | Repair::Trim(_) => "a restart",
            Repair::Restore => "the restore",
            Repair::Fetch(..) => "restore_command",
            Repair::Rewind(..) => "pg_rewind",
            Repair::Copy(..) => "pg_basebackup",
        }
    }
}

/// Log of a running primary.
#[derive(Clone, Debug)]
pub struct PrimaryLog {
    /// System identifier of its database.
    pub system: u64,
    /// Ends of its timelines.
    pub history: History,
    /// Offset from which it has all segments.
    pub oldest: Lsn,
}

/// Standby that can reach the primary, but does not replicate.
#[derive(Clone, Debug)]
pub(crate) struct StuckStandby<'h> {
    /// Log up to which its data files may have changes.
    pub history: &'h History,
    /// First offset that it needs, and does not have on its disk.
    pub needed: Lsn,
    /// Time for which this has lasted.
    pub duration: Duration,
    /// `true` if it has replayed all its WAL; `None` if its server is not open.
    pub lacks_wal: Option<bool>,
    /// `true` if it has received more than it has replayed.
    pub has_more: bool,
    /// `true` if it can read the archive, and has not tried that at this position.
    pub may_fetch: bool,
    /// Size of its data, in bytes.
    pub size: u64,
}

impl StuckStandby<'_> {
    /// Returns the cheapest repair; `None` while waiting may help. A rewind that changes nothing is repeated for as
    /// long as a copy would take.
    pub(crate) fn choose_repair(&self, primary: &Endpoint, log: PrimaryLog) -> Option<Repair> {
        let copy_time = COPY.0 + Duration::from_secs(self.size / COPY.1);
        let is_too_old = self.needed < log.oldest && self.lacks_wal != Some(false);
        let has_waited = self.lacks_wal == Some(true) && self.duration > STUCK_TIMEOUT;
        // No log is ahead of the primary on its timeline. A rewind can note a position that it has not written yet.
        let is_ahead = |fork: &Lsn| Position { lsn: *fork, ..self.history.end() } == log.history.end();
        let end = self.history.end();
        let is_at_fork = end.timeline < log.history.end().timeline && log.history.end_of(end.timeline) == Some(end.lsn);
        match self.history.fork_from(&log.history).filter(|fork| !is_ahead(fork)) {
            Some(fork) if fork >= log.oldest && self.duration < copy_time => {
                Some(Repair::Rewind(primary.clone(), fork))
            }
            Some(fork) => Some(Repair::Copy(primary.clone(), Some(fork))),
            None if is_too_old && self.may_fetch => Some(Repair::Fetch(log.history, (self.needed, log.oldest))),
            None if !is_too_old && is_at_fork && self.has_more && self.lacks_wal == Some(true) => {
                Some(Repair::Trim(end))
            }
            None => (is_too_old || has_waited).then(|| Repair::Copy(primary.clone(), None)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_copy_is_the_last_resort() {
        let log = |file, timeline, lsn| History::parse(file, Position { timeline, lsn: Lsn(lsn) });
        let primary = PrimaryLog { system: 1, history: log("1 0/20", 2, 0x40), oldest: Lsn(0x10) };
        let choose = |it: &StuckStandby| it.choose_repair(&Endpoint::default(), primary.clone()).map(|it| it.name());
        for (end, seconds, may_fetch, size, repair) in [
            (0x21, 20, false, 1 << 30, Some("pg_rewind")),
            (0x21, 20, false, 1 << 20, Some("pg_basebackup")),
            (0x08, 0, true, 0, Some("restore_command")),
            (0x08, 0, false, 0, Some("pg_basebackup")),
            (0x18, 20, true, 0, None),
            (0x18, 90, true, 0, Some("pg_basebackup")),
        ] {
            let (history, duration) = (&log("", 1, end), Duration::from_secs(seconds));
            let standby = StuckStandby {
                history,
                needed: Lsn(end),
                duration,
                lacks_wal: Some(true),
                has_more: false,
                may_fetch,
                size,
            };
            assert_eq!(choose(&standby), repair, "{standby:?}");
        }
        for (needed, may_fetch, repair) in
            [(0x10, true, None), (0x08, true, Some("restore_command")), (0x08, false, Some("pg_basebackup"))]
        {
            let (history, duration) = (&log("1 0/20", 2, 0x48), 2 * STUCK_TIMEOUT);
            let rewound = StuckStandby {
                history,
                needed: Lsn(needed),
                duration,
                lacks_wal: None,
                has_more: false,
                may_fetch,
                size: 0,
            };
            assert_eq!(choose(&rewound), repair, "{rewound:?}");
        }
    }
}
