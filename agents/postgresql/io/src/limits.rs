//! Limits that a standby needs at least as high as the primary whose WAL it replays. With a lower value it does not
//! start, or pauses its replay. It then gets the values of its control file until its promotion.

use super::query::Sessions;
use super::settings::Settings;
use super::{Result, directory, server};

/// Names of the settings, and their labels in the output of `pg_controldata`.
pub(super) const LIMITS: [(&str, &str); 5] = [
    ("max_connections", "max_connections setting"),
    ("max_worker_processes", "max_worker_processes setting"),
    ("max_wal_senders", "max_wal_senders setting"),
    ("max_prepared_transactions", "max_prepared_xacts setting"),
    ("max_locks_per_transaction", "max_locks_per_xact setting"),
];

/// Returns options of the server for the limits that are too low. `read` returns the value of a setting.
fn find_low(settings: &Settings, mut read: impl FnMut(&str) -> Result<String>) -> Vec<String> {
    let needed = directory::read_control(settings).map(|it| it.limits).unwrap_or_default();
    let low = needed
        .into_iter()
        .filter(|(name, needed)| read(name).is_ok_and(|own| own.trim().parse().is_ok_and(|own: u32| own < *needed)));
    low.map(|(name, needed)| format!("--{name}={needed}")).collect()
}

/// Returns the options without which the server does not start as a standby.
pub(super) fn raised_options(settings: &Settings) -> Vec<String> {
    find_low(settings, |name| server::show(settings, name))
}

/// Returns `true` if the running standby needs a restart with these options.
pub(super) fn are_too_low(settings: &Settings, sessions: &mut Sessions) -> bool {
    !find_low(settings, |name| Ok(sessions.run(&format!("SHOW {name};"))?.concat())).is_empty()
}
