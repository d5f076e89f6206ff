//! Finds and kills all processes that a process has ever started, including daemons.
//!
//! The caller must be a "child subreaper" (see prctl(2)): it then becomes the parent of each descendant whose own
//! parent ends, instead of process 1, so that no descendant can leave its tree.

use nix::errno::Errno;
use nix::sys::signal::{Signal, kill};
use nix::sys::wait::{WaitPidFlag, WaitStatus, waitpid};
use nix::unistd::Pid;
use procfs_core::{FromRead, process::Stat};
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

/// Timeout for the processes to end. Only a process stuck in the kernel takes longer than milliseconds.
const KILL_TIMEOUT: Duration = Duration::from_secs(10);
/// Maximum number of processes named in an error.
const MAX_NAMED: usize = 5;

/// Returns all processes on the system.
pub(crate) fn all_processes() -> impl Iterator<Item = Pid> {
    let entries = std::fs::read_dir("/proc").into_iter().flatten().flatten();
    entries.filter_map(|entry| entry.file_name().to_str()?.parse().ok().map(Pid::from_raw))
}

/// Returns all descendants of `root`, according to the parent of each process on the system.
pub(crate) fn descendants(root: Pid) -> BTreeSet<Pid> {
    let mut children: BTreeMap<Pid, Vec<Pid>> = BTreeMap::new();
    for pid in all_processes() {
        if let Some(stat) = read_stat(pid) {
            children.entry(Pid::from_raw(stat.ppid)).or_default().push(pid);
        }
    }
    let mut found = BTreeSet::new();
    let mut open = vec![root];
    while let Some(pid) = open.pop() {
        open.extend(children.get(&pid).into_iter().flatten().copied().filter(|child| found.insert(*child)));
    }
    found
}

/// Returns the state of a process, or `None` if the process has ended.
fn read_stat(pid: Pid) -> Option<Stat> {
    Stat::from_file(format!("/proc/{pid}/stat")).ok()
}

/// Collects each child that has ended, and passes it to `ended`.
pub(crate) fn reap(mut ended: impl FnMut(Pid, WaitStatus)) {
    while let Ok(status) = waitpid(None, Some(WaitPidFlag::WNOHANG)) {
        match status.pid() {
            Some(pid) => ended(pid, status),
            None => break,
        }
    }
}

/// Kills all descendants of this process, like a power failure: they are all stopped first, and none is left at the
/// end. `pause` waits for a signal about a child, or for the given time.
///
/// # Errors
/// Returns a message that names the processes that could not be killed.
pub(crate) fn kill_descendants(
    mut ended: impl FnMut(Pid, WaitStatus),
    mut pause: impl FnMut(Duration),
) -> Result<usize, String> {
    let me = Pid::this();
    let started = Instant::now();
    let mut stopped: BTreeSet<Pid> = BTreeSet::new();
    // Stop all of them first, so that none can restart another one or notice that it was killed.
    loop {
        let fresh: Vec<Pid> = descendants(me).into_iter().filter(|pid| !stopped.contains(pid)).collect();
        if fresh.is_empty() || started.elapsed() > KILL_TIMEOUT {
            break;
        }
        for pid in fresh {
            let _ = kill(pid, Signal::SIGSTOP);
            stopped.insert(pid);
        }
    }
    let mut killed = BTreeSet::new();
    let mut forbidden = BTreeSet::new();
    loop {
        reap(&mut ended);
        let left = descendants(me);
        if left.is_empty() {
            return Ok(killed.len());
        }
        for pid in &left {
            match kill(*pid, Signal::SIGKILL) {
                Err(Errno::EPERM) => forbidden.insert(*pid),
                _ => killed.insert(*pid),
            };
        }
        if started.elapsed() > KILL_TIMEOUT {
            let names: Vec<String> = left.iter().take(MAX_NAMED).map(|pid| describe_process(*pid)).collect();
            let reason =
                if forbidden.is_empty() { "they are stuck in the kernel" } else { "they belong to another user" };
            return Err(format!("{} processes cannot be killed ({}): {reason}", left.len(), names.join(", ")));
        }
        pause(Duration::from_millis(2));
    }
}

fn describe_process(pid: Pid) -> String {
    format!("{} {pid}", read_stat(pid).map(|stat| stat.comm).unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_grandchildren_with_any_name_and_not_itself() {
        let mut shell = std::process::Command::new("sh")
            .args(["-c", r"printf '\303' >/proc/$$/comm; sleep 60 & echo $!; wait"])
            .stdout(std::process::Stdio::piped())
            .spawn()
            .unwrap();
        let mut line = String::new();
        std::io::BufRead::read_line(&mut std::io::BufReader::new(shell.stdout.take().unwrap()), &mut line).unwrap();
        let sleep = Pid::from_raw(line.trim().parse().unwrap());
        let shell_pid = Pid::from_raw(i32::try_from(shell.id()).unwrap());
        let (of_shell, own) = (descendants(shell_pid), descendants(Pid::this()));
        kill(sleep, Signal::SIGKILL).unwrap();
        shell.wait().unwrap();
        assert_eq!(of_shell, BTreeSet::from([sleep]));
        assert!(own.is_superset(&BTreeSet::from([shell_pid, sleep])));
    }
}
