//! Identifies processes. A PID may be reused, but together with the start time it is unique.

use nix::errno::Errno;
use nix::sys::signal::{Signal, kill};
use procfs_core::{FromRead, ProcError, ProcResult, process::Stat};
use rustix::process::{Pid, PidfdFlags, pidfd_open};
use std::fs;
use std::io;
use std::time::Duration;
use tokio::io::Interest;
use tokio::io::unix::AsyncFd;

/// Start time of a process whose state could not be read. It matches any other.
const UNKNOWN_START: u64 = u64::MAX;

/// Number of times that a process must be seen stopped, or deaf to SIGTERM, and the pause between them.
const SUSPENSION_SAMPLES: u32 = 30;
const DEAFNESS_SAMPLES: u32 = 6;
const SAMPLE_PAUSE: Duration = Duration::from_millis(17);

/// PID and start time of a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ProcessIdentity {
    /// Process ID.
    pub pid: i32,
    /// Start time in clock ticks since boot.
    pub(super) started: u64,
}

impl ProcessIdentity {
    /// Returns the process that has this PID now; `None` if there is none or only a zombie. A process whose state
    /// cannot be read counts as alive.
    #[must_use]
    pub fn find(pid: i32) -> Option<ProcessIdentity> {
        match read_stat(pid) {
            Err(ProcError::NotFound(_)) => None,
            Err(ProcError::Io(error, _)) if error.raw_os_error() == Some(Errno::ESRCH as i32) => None,
            Err(_) => Some(ProcessIdentity { pid, started: UNKNOWN_START }),
            // The state is that of the main thread, which may end before the others.
            Ok(Stat { state: 'Z' | 'X' | 'x', num_threads: ..=1, .. }) => None,
            Ok(stat) => Some(ProcessIdentity { pid, started: stat.starttime }),
        }
    }

    /// Returns all living processes of this host.
    pub fn all() -> impl Iterator<Item = ProcessIdentity> {
        let entries = fs::read_dir("/proc").into_iter().flatten().flatten();
        entries.filter_map(|entry| ProcessIdentity::find(entry.file_name().to_str()?.parse().ok()?))
    }

    /// Returns the living children of the main thread of a process.
    #[must_use]
    pub fn children_of(pid: i32) -> Vec<ProcessIdentity> {
        ProcessIdentity::child_pids(pid).into_iter().filter_map(ProcessIdentity::find).collect()
    }

    pub(super) fn child_pids(pid: i32) -> Vec<i32> {
        let list = read_proc(pid, &format!("task/{pid}/children")).unwrap_or_default();
        list.split_whitespace().filter_map(|pid| pid.parse().ok()).collect()
    }

    /// Returns the text of a file in `/proc/PID`; empty if the process has ended.
    #[must_use]
    pub fn read(self, file: &str) -> String {
        read_proc(self.pid, file).unwrap_or_default()
    }

    /// Returns `true` if the real user of the process is that of this daemon.
    pub(crate) fn has_own_user(self) -> bool {
        self.read("status").contains(&format!("\nUid:\t{}\t", nix::unistd::getuid()))
    }

    /// Returns `true` if the process may end in order after SIGTERM: it handles or waits for that signal, and is not
    /// stopped.
    pub(super) fn handles_sigterm(self) -> bool {
        let status = self.read("status");
        let masks = status.lines().filter_map(|it| it.strip_prefix("SigCgt:\t").or(it.strip_prefix("SigBlk:\t")));
        let has_sigterm =
            |mask| u64::from_str_radix(mask, 16).is_ok_and(|it| it >> (Signal::SIGTERM as u32 - 1) & 1 == 1);
        // An init process such as tini waits in `sigtimedwait`, which unblocks its signals for that time.
        !status.contains("\nState:\tT")
            && (masks.into_iter().any(has_sigterm) || self.read("wchan").contains("sigtimedwait"))
    }

    /// Returns `true` if the process keeps ignoring SIGTERM. An init process seems to do so from the moment that it is
    /// woken until it runs.
    pub(super) async fn is_deaf_to_sigterm(self) -> bool {
        for _ in 0..DEAFNESS_SAMPLES {
            if self.handles_sigterm() {
                return false;
            }
            tokio::time::sleep(SAMPLE_PAUSE).await;
        }
        true
    }

    /// Describes a main process that stays stopped, as after SIGSTOP. Of a wrapper such as a shell, the only child
    /// counts too, unless it belongs to a terminal. Programs such as `cpulimit` stop a process only briefly.
    pub(crate) async fn describe_suspension(self) -> Option<String> {
        let is_stopped = |pid| read_stat(pid).is_ok_and(|it| it.state == 'T' && (pid == self.pid || it.tty_nr == 0));
        let only_child = Some(ProcessIdentity::child_pids(self.pid)).filter(|it| it.len() == 1).unwrap_or_default();
        let pid = [self.pid].into_iter().chain(only_child).find(|pid| is_stopped(*pid))?;
        for _ in 0..SUSPENSION_SAMPLES {
            tokio::time::sleep(SAMPLE_PAUSE).await;
            is_stopped(pid).then_some(())?;
        }
        Some(format!("its process {pid} was stopped by a signal such as SIGSTOP"))
    }

    /// Returns `true` if the file of the program has this name. Unlike the name of a process, the kernel sets it.
    #[must_use]
    pub fn executes(self, name: &str) -> bool {
        let path = fs::read_link(format!("/proc/{}/exe", self.pid)).unwrap_or_default();
        path.file_name().is_some_and(|it| it.to_string_lossy().trim_end_matches(" (deleted)") == name)
    }

    /// Sends a signal. The process may have ended in the meantime.
    pub(crate) fn signal(self, signal: Signal) {
        let _ = kill(nix::unistd::Pid::from_raw(self.pid), signal);
    }

    /// Returns the current parent.
    pub(super) fn parent(self) -> Option<ProcessIdentity> {
        ProcessIdentity::find(read_stat(self.pid).ok()?.ppid)
    }

    pub(crate) fn is_alive(self) -> bool {
        ProcessIdentity::find(self.pid)
            .is_some_and(|it| it == self || [it.started, self.started].contains(&UNKNOWN_START))
    }

    /// Waits until the process has ended.
    pub(super) async fn wait_for_end(self) {
        let pid = Pid::from_raw(self.pid);
        let opened = pid.and_then(|pid| pidfd_open(pid, PidfdFlags::NONBLOCK).ok());
        let watched = opened.filter(|_| self.is_alive());
        #[expect(deprecated, reason = "unsound only if a type changes its descriptor; the replacement is unsafe code")]
        let watched = watched.map(|fd| AsyncFd::with_interest(fd, Interest::READABLE));
        if let Some(Ok(watched)) = watched {
            // The descriptor of a process becomes readable when the process ends.
            let _ = watched.readable().await;
            return;
        }
        // For kernels before 5.3, and if too many files are open.
        while self.is_alive() {
            tokio::time::sleep(Duration::from_secs(1)).await;
        }
    }
}

/// Reads a file in `/proc/PID`. Users choose the names of processes, control groups and mounts, which may be any bytes.
pub(super) fn read_proc(pid: impl std::fmt::Display, file: &str) -> io::Result<String> {
    Ok(String::from_utf8_lossy(&fs::read(format!("/proc/{pid}/{file}"))?).into_owned())
}

/// Returns the state of a process.
pub(super) fn read_stat(pid: i32) -> ProcResult<Stat> {
    Stat::from_file(format!("/proc/{pid}/stat"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::process::Command;

    #[tokio::test]
    async fn the_end_of_a_process_is_noticed_also_before_it_is_waited_for() {
        let mut child = Command::new("/bin/sleep").arg("1000").spawn().unwrap();
        let pid = i32::try_from(child.id()).unwrap();
        let validity = ProcessIdentity::find(pid).unwrap();
        assert!(validity.is_alive());
        assert!(
            !ProcessIdentity { started: validity.started + 1, ..validity }.is_alive(),
            "the PID of another process"
        );
        let waiting = tokio::spawn(validity.wait_for_end());
        child.kill().unwrap();
        waiting.await.unwrap();
        assert!(!validity.is_alive(), "the process is dead, although no parent has waited for it");
        child.wait().unwrap();
    }
}
