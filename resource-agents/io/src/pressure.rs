//! Detects an overload of this host with the kernel's pressure stall information (`Documentation/accounting/psi.rst`).
//! That takes seconds, so the run queue counts too while many agents start.

use procfs_core::{FromRead, LoadAverage};
use std::fs::File;
use std::io::{self, Write};
use std::time::{Duration, Instant};
use tokio::io::Interest;
use tokio::io::unix::AsyncFd;
use tokio::sync::mpsc;

/// Triggers by file below `/proc/pressure`. The kernel sends a notification if at least one task (`some`) or all tasks
/// (`full`) had to wait for this many microseconds within two seconds. It refuses shorter windows to most users, and
/// treats the last byte as the end of the text.
const TRIGGERS: [(&str, &str); 3] =
    [("cpu", "some 1000000 2000000\0"), ("memory", "some 200000 2000000\0"), ("io", "full 600000 2000000\0")];

/// Time for which a host counts as overloaded after a notification. Notifications arrive every two seconds.
const PRESSURE_TIME: Duration = Duration::from_secs(3);

/// Time for which a host counts as overloaded if its run queue is long.
const RUN_QUEUE_TIME: Duration = Duration::from_millis(50);

/// Checks of the tasks that wait for a processor. The kernel has no notification for this.
#[derive(Debug)]
pub struct RunQueue {
    /// Largest number of runnable tasks that is no overload: two for each core, and this thread.
    limit: usize,
    next_check: Instant,
}

impl Default for RunQueue {
    fn default() -> RunQueue {
        RunQueue {
            limit: 2 * std::thread::available_parallelism().map_or(1, usize::from) + 1,
            next_check: Instant::now(),
        }
    }
}

impl RunQueue {
    /// Returns the time for which this host counts as overloaded from now on, if that is news.
    pub fn check(&mut self) -> Option<Duration> {
        let now = Some(Instant::now()).filter(|now| *now >= self.next_check)?;
        LoadAverage::from_file("/proc/loadavg").ok().filter(|load| load.cur as usize > self.limit)?;
        self.next_check = now + RUN_QUEUE_TIME / 2;
        Some(RUN_QUEUE_TIME)
    }
}

/// Sends a time to `strained` whenever this host is short of processor time, memory or disk bandwidth, and repeats
/// it while this lasts. Sends nothing if the kernel does not support this (before Linux 5.2) or denies it to this user.
///
/// # Panics
/// Outside a tokio runtime.
pub fn watch_pressure(strained: &mpsc::UnboundedSender<Duration>) {
    for (what, trigger) in TRIGGERS {
        match open_trigger(what, trigger) {
            Ok(file) => drop(tokio::spawn(forward_notifications(file, strained.clone()))),
            Err(error) => tracing::debug!(%error, "the kernel does not report pressure on {what}"),
        }
    }
}

fn open_trigger(what: &str, trigger: &str) -> io::Result<AsyncFd<File>> {
    let mut file = File::options().read(true).write(true).open(format!("/proc/pressure/{what}"))?;
    file.write_all(trigger.as_bytes())?;
    #[expect(deprecated, reason = "unsound only if a type changes its descriptor; the replacement is unsafe code")]
    AsyncFd::with_interest(file, Interest::PRIORITY)
}

async fn forward_notifications(file: AsyncFd<File>, strained: mpsc::UnboundedSender<Duration>) {
    while let Ok(mut ready) = file.ready(Interest::PRIORITY).await {
        ready.clear_ready();
        if strained.send(PRESSURE_TIME).is_err() {
            return;
        }
    }
}
