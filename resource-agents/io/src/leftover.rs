//! Invocations that outlive their daemon. If a daemon is killed, its agents continue. A start could then finish after
//! the restarted daemon has probed the resource and reported "not running".
//!
//! Therefore a file records each invocation while it runs. The invocation and all processes that it starts carry the
//! name of this file in their environment. A starting daemon kills the processes of all recorded invocations before it
//! joins its cluster. Services whose start had finished are not recorded and continue.

use nix::sys::signal::{Signal, kill};
use nix::unistd::{Pid, getpgid};
use std::collections::BTreeSet;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

/// Environment variable with the name of the record, for the invocation and all processes that it starts.
pub(crate) const MARK: &str = "PACELINE_INVOCATION";

/// Timeout for killed processes to exit.
const KILL_TIMEOUT: Duration = Duration::from_secs(5);

/// Records of running invocations.
#[derive(Clone, Debug)]
pub struct InvocationRecords {
    directory: PathBuf,
}

/// Reason why the invocations of an earlier daemon could not be ended.
#[derive(Debug, thiserror::Error)]
pub enum LeftoverError {
    /// The directory of the records cannot be used.
    #[error("cannot use {path} for the records of running invocations: {source}")]
    Directory {
        /// Path of the directory.
        path: PathBuf,
        /// Cause of the error.
        source: io::Error,
    },
    /// Processes with these PIDs cannot be killed.
    #[error(
        "cannot kill agents that an earlier daemon started (processes {}); if they hang in the kernel, reboot this \
         node", join_pids(.0)
    )]
    Undead(BTreeSet<i32>),
}

fn join_pids(pids: &BTreeSet<i32>) -> String {
    pids.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ")
}

impl InvocationRecords {
    /// Opens or creates the directory, and kills the invocations that an earlier incarnation of the daemon left
    /// running. Returns the number of killed processes. Blocks until they have ended.
    ///
    /// # Errors
    /// [`LeftoverError`], after which the daemon must not start.
    pub fn open(directory: &Path) -> Result<(InvocationRecords, usize), LeftoverError> {
        let failed = |source| LeftoverError::Directory { path: directory.to_owned(), source };
        fs::create_dir_all(directory).map_err(failed)?;
        let names = fs::read_dir(directory).map_err(failed)?;
        let marks: BTreeSet<String> =
            names.filter_map(|entry| Some(entry.ok()?.file_name().to_string_lossy().into_owned())).collect();
        let killed = if marks.is_empty() { 0 } else { kill_marked(&marks)? };
        for mark in &marks {
            fs::remove_file(directory.join(mark)).map_err(failed)?;
        }
        Ok((InvocationRecords { directory: directory.to_owned() }, killed))
    }

    /// Returns the directory of the records. Each daemon has its own.
    pub(crate) fn directory(&self) -> &Path {
        &self.directory
    }

    /// Records an invocation that is about to start. The record is deleted when the value is dropped.
    pub(crate) fn record_invocation(&self) -> io::Result<InvocationRecord> {
        let mark = format!("{:016x}", fastrand::u64(..));
        let path = self.directory.join(&mark);
        fs::File::create_new(&path)?;
        Ok(InvocationRecord { path, mark })
    }
}

/// Record of a running invocation.
#[derive(Debug)]
pub(crate) struct InvocationRecord {
    path: PathBuf,
    mark: String,
}

impl InvocationRecord {
    /// Returns the environment variable that the invocation must carry.
    pub(crate) fn environment(&self) -> (&'static str, &str) {
        (MARK, &self.mark)
    }
}

impl Drop for InvocationRecord {
    fn drop(&mut self) {
        if let Err(error) = fs::remove_file(&self.path) {
            // The next start then searches for processes that do not exist, which does no harm.
            tracing::warn!(%error, "cannot delete the record {} of a finished invocation", self.path.display());
        }
    }
}

/// Kills all processes with one of these marks, and waits for their end.
pub(crate) fn kill_marked(marks: &BTreeSet<String>) -> Result<usize, LeftoverError> {
    let deadline = Instant::now() + KILL_TIMEOUT;
    let mut all = BTreeSet::new();
    loop {
        let alive = marked_processes(MARK, marks);
        if alive.is_empty() {
            return Ok(all.len());
        }
        if Instant::now() > deadline {
            return Err(LeftoverError::Undead(alive));
        }
        for pid in &alive {
            // The process may have ended in the meantime.
            let _ = kill(Pid::from_raw(*pid), Signal::SIGKILL);
        }
        all.extend(alive);
        std::thread::sleep(Duration::from_millis(5));
    }
}

/// Returns the processes that have one of these marks in the environment variable `name`. Zombies are not included,
/// because they have no environment.
pub(crate) fn marked_processes(name: &str, marks: &BTreeSet<String>) -> BTreeSet<i32> {
    all_processes().filter(|pid| has_mark(*pid, name, marks)).collect()
}

/// Returns the processes that are in the group of an invocation or have its mark, without zombies. `runuser` is left
/// out: two seconds after a signal, it would kill its child.
pub(crate) fn invocation_processes(group: Option<u32>, mark: Option<String>) -> Vec<Pid> {
    let (group, marks) = (group.map(|it| Pid::from_raw(it.cast_signed())), mark.into_iter().collect());
    let is_its =
        |&pid: &Pid| getpgid(Some(pid)).is_ok_and(|it| Some(it) == group) || has_mark(pid.as_raw(), MARK, &marks);
    let counts = |stat: String| !stat.contains(") Z ") && !stat.contains(" (runuser) ");
    let all = all_processes().map(Pid::from_raw).filter(is_its);
    all.filter(|pid| fs::read_to_string(format!("/proc/{pid}/stat")).is_ok_and(counts)).collect()
}

fn all_processes() -> impl Iterator<Item = i32> {
    fs::read_dir("/proc").into_iter().flatten().filter_map(|entry| entry.ok()?.file_name().to_str()?.parse().ok())
}

fn has_mark(pid: i32, name: &str, marks: &BTreeSet<String>) -> bool {
    let Ok(environment) = fs::read(format!("/proc/{pid}/environ")) else { return false };
    environment.split(|byte| *byte == 0).any(|variable| {
        let text = std::str::from_utf8(variable).ok();
        let mark = text.and_then(|text| text.strip_prefix(name)?.strip_prefix('='));
        mark.is_some_and(|mark| marks.contains(mark))
    })
}

#[cfg(test)]
mod tests {
    use super::{InvocationRecords, MARK, marked_processes};
    use std::collections::BTreeSet;
    use std::process::{Command, Stdio};

    #[test]
    fn only_the_agents_of_an_earlier_incarnation_and_their_children_are_killed() {
        let directory = std::env::temp_dir().join(format!("paceline-leftover-{}", std::process::id()));
        let _ = std::fs::remove_dir_all(&directory);
        let (notes, killed) = InvocationRecords::open(&directory).unwrap();
        assert_eq!(killed, 0);
        let note = notes.record_invocation().unwrap();
        let (name, mark) = note.environment();
        let marks = BTreeSet::from([mark.to_owned()]);
        let sleeper = |script: &str, name: &str, value: &str| {
            let mut command = Command::new("/bin/sh");
            command.args(["-c", script]).env(name, value).stdin(Stdio::null()).spawn().unwrap()
        };
        // An invocation with a child that has left its session, as in a service that is starting.
        let mut invocation = sleeper("setsid sleep 1000 & sleep 1000; true", name, mark);
        let mut other = sleeper("exec sleep 1000", name, "ffffffffffffffffff");
        while marked_processes(MARK, &marks).len() < 3 {
            std::thread::yield_now();
        }
        std::mem::forget(note);

        let (_notes, killed) = InvocationRecords::open(&directory).unwrap();
        assert!(killed >= 3, "{killed} processes were killed");
        invocation.wait().unwrap();
        assert!(marked_processes(MARK, &marks).is_empty());
        assert!(other.try_wait().unwrap().is_none(), "a process with another mark continues");
        other.kill().unwrap();
        other.wait().unwrap();
        assert_eq!(std::fs::read_dir(&directory).unwrap().count(), 0, "the records are deleted");
        std::fs::remove_dir_all(&directory).unwrap();
    }

    #[test]
    fn an_ended_invocation_leaves_no_note() {
        let directory = std::env::temp_dir().join(format!("paceline-note-{}", std::process::id()));
        let (notes, _) = InvocationRecords::open(&directory).unwrap();
        drop(notes.record_invocation().unwrap());
        assert_eq!(std::fs::read_dir(&directory).unwrap().count(), 0);
        std::fs::remove_dir_all(&directory).unwrap();
    }
}
