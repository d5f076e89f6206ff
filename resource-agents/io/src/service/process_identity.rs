//! Identifies processes. A PID may be reused, but together with the start time it is unique.

use nix::errno::Errno;
use rustix::process::{Pid, PidfdFlags, pidfd_open};
use std::fs;
use std::io;
use std::time::Duration;
use tokio::io::Interest;
use tokio::io::unix::AsyncFd;

/// PID and start time of a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ProcessIdentity {
    /// Process ID.
    pub pid: i32,
    /// Start time in clock ticks since boot.
    pub(super) started: u64,
}

impl ProcessIdentity {
    /// Returns the process that has this PID now; `None` if there is none or only a zombie.
    #[must_use]
    pub fn find(pid: i32) -> Option<ProcessIdentity> {
        ProcessIdentity::read_identity(pid).ok().flatten()
    }

    fn read_identity(pid: i32) -> io::Result<Option<ProcessIdentity>> {
        match fs::read_to_string(format!("/proc/{pid}/stat")) {
            Ok(stat) => Ok(ProcessIdentity::parse(pid, &stat)),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            Err(error) if error.raw_os_error() == Some(Errno::ESRCH as i32) => Ok(None),
            Err(error) => Err(error),
        }
    }

    /// Returns the living children of the main thread of a process.
    #[must_use]
    pub fn children_of(pid: i32) -> Vec<ProcessIdentity> {
        ProcessIdentity::child_pids(pid).into_iter().filter_map(ProcessIdentity::find).collect()
    }

    pub(super) fn child_pids(pid: i32) -> Vec<i32> {
        let list = fs::read_to_string(format!("/proc/{pid}/task/{pid}/children")).unwrap_or_default();
        list.split_whitespace().filter_map(|pid| pid.parse().ok()).collect()
    }

    /// Returns the text of a file in `/proc/PID`; empty if the process has ended.
    #[must_use]
    pub fn read(self, file: &str) -> String {
        String::from_utf8_lossy(&fs::read(format!("/proc/{}/{file}", self.pid)).unwrap_or_default()).into_owned()
    }

    /// Returns the current parent.
    pub(super) fn parent(self) -> Option<ProcessIdentity> {
        ProcessIdentity::find(stat_fields(&self.read("stat")).get(1)?.parse().ok()?)
    }

    fn parse(pid: i32, stat: &str) -> Option<ProcessIdentity> {
        // See proc_pid_stat(5): the start time is the 22nd field.
        let fields = stat_fields(stat);
        let is_dead = matches!(*fields.first()?, "Z" | "X" | "x");
        let started = fields.get(19)?.parse().ok()?;
        (!is_dead).then_some(ProcessIdentity { pid, started })
    }

    pub(super) fn is_alive(self) -> bool {
        match ProcessIdentity::read_identity(self.pid) {
            Ok(found) => found == Some(self),
            // If the state cannot be read, the process may be alive.
            Err(_) => true,
        }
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

/// Returns the fields of `/proc/PID/stat` from the third one (the state) on. The second one is the name of the program
/// in parentheses and may contain any character.
fn stat_fields(stat: &str) -> Vec<&str> {
    stat.rsplit_once(')').map(|(_, rest)| rest.split_whitespace().collect()).unwrap_or_default()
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
