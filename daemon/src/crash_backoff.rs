//! Counts recent failures of this daemon. A daemon that fails again and again would join and leave the cluster every
//! second, and services would move each time. After three failures, it therefore pauses before it joins, longer after
//! each further one. A clean shutdown resets the count, so a manual restart joins at once.
//!
//! The record is next to the control socket, in a directory that is empty after a boot. Nothing is recorded without a
//! service manager, because then nothing restarts the daemon automatically.

use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

/// Number of failures that causes the first pause.
const PAUSE_THRESHOLD: usize = 3;

/// Time after its start until a failed incarnation is no longer counted.
const FAILURE_PERIOD: Duration = Duration::from_secs(600);

/// First pause before the node joins. Each further failure doubles it.
const FIRST_PAUSE: Duration = Duration::from_secs(5);

/// Maximum pause before the node joins.
const MAX_PAUSE: Duration = Duration::from_secs(60);

/// Recent incarnations (runs) of this daemon that failed.
#[derive(Default)]
pub struct FailureRecord {
    /// File with the record. `None` if nothing is recorded.
    file: Option<PathBuf>,
    /// Start times of the failed incarnations, in seconds since 1970.
    failed: Vec<u64>,
}

impl FailureRecord {
    /// Reads the record next to the control socket. Invalid lines are ignored.
    pub fn read(control_socket: &Path) -> FailureRecord {
        let file = control_socket.with_file_name("failed-lives");
        let text = std::fs::read_to_string(&file).unwrap_or_default();
        let recent = |began: &u64| unix_seconds().saturating_sub(*began) < FAILURE_PERIOD.as_secs();
        let failed = text.lines().filter_map(|line| line.parse().ok()).filter(recent).collect();
        FailureRecord { file: Some(file), failed }
    }

    /// Returns the number of recent failures.
    pub fn failure_count(&self) -> usize {
        self.failed.len()
    }

    /// Returns the pause before this daemon joins the cluster.
    pub fn pause(&self) -> Duration {
        match self.failed.len().checked_sub(PAUSE_THRESHOLD) {
            None => Duration::ZERO,
            Some(further) => FIRST_PAUSE.saturating_mul(1 << further.min(8)).min(MAX_PAUSE),
        }
    }

    /// Records that this incarnation joins the cluster. It counts as failed unless the record is deleted.
    pub fn record_start(&mut self) {
        let Some(file) = &self.file else { return };
        self.failed.push(unix_seconds());
        let text: String = self.failed.iter().map(|began| format!("{began}\n")).collect();
        if let Err(error) = std::fs::write(file, text) {
            tracing::warn!("failures of this daemon are not counted: cannot write {}: {error}", file.display());
        }
    }

    /// Deletes the record after a clean shutdown.
    pub fn delete_record(self) {
        if let Some(file) = self.file {
            // The file may not exist.
            let _ = std::fs::remove_file(file);
        }
    }
}

fn unix_seconds() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_secs()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_failure_after_the_third_costs_a_longer_pause_until_one_incarnation_ends_in_order() {
        let directory = std::env::temp_dir().join(format!("paceline-lives-{}", std::process::id()));
        std::fs::create_dir_all(&directory).unwrap();
        let socket = directory.join("control.sock");
        let pauses: Vec<u64> = (0..9)
            .map(|_| {
                let mut incarnation = FailureRecord::read(&socket);
                incarnation.record_start();
                FailureRecord::read(&socket).pause().as_secs()
            })
            .collect();
        assert_eq!(pauses, [0, 0, 5, 10, 20, 40, 60, 60, 60]);
        FailureRecord::read(&socket).delete_record();
        assert_eq!(FailureRecord::read(&socket).failure_count(), 0);
        std::fs::remove_dir_all(&directory).unwrap();
    }
}
