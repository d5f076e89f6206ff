//! Invocations that outlive their daemon. If a daemon is killed, its agents continue. A start could then finish after
//! the restarted daemon has probed the resource and reported "not running".
//!
//! Therefore a file records each invocation while it runs. The invocation and all processes that it starts carry the
//! name of this file in their environment. A starting daemon kills the processes of all recorded invocations before it
//! joins its cluster. Services whose start had finished are not recorded and continue.
//!
//! Any process can put a mark into its environment. This can get it killed, but must not keep the daemon from starting.

use crate::service::ProcessIdentity;
use crate::service::cgroup::{directory_of, group_directory, group_pids, kill_group, own_directory, remove_group};
use nix::sys::signal::Signal;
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

/// Maximum number of searches for marked processes. If there are still new ones, a process without a mark starts them.
const KILL_ROUNDS: usize = 10;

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

/// Kills all processes of the invocations with these marks, and waits for their end.
pub(crate) fn kill_marked(marks: &BTreeSet<String>) -> Result<usize, LeftoverError> {
    let (deadline, mut killed) = (Instant::now() + KILL_TIMEOUT, 0);
    let groups: Vec<_> = marks.iter().filter_map(|mark| group_directory(mark)).collect();
    for _ in 0..KILL_ROUNDS {
        let mut alive = invocation_processes(None, marks);
        groups.iter().for_each(|group| kill_group(group));
        if alive.is_empty() {
            break;
        }
        killed += alive.len();
        alive.iter().for_each(|it| it.signal(Signal::SIGKILL));
        while !alive.is_empty() {
            std::thread::sleep(Duration::from_millis(5));
            alive.retain(|it| it.is_alive());
            if !alive.is_empty() && Instant::now() > deadline {
                return Err(LeftoverError::Undead(alive.iter().map(|it| it.pid).collect()));
            }
        }
    }
    // An empty group that remains does no harm.
    groups.iter().for_each(|group| _ = remove_group(group));
    Ok(killed)
}

/// Returns the processes that have one of these marks in the environment variable `name`.
pub(crate) fn marked_processes(name: &str, marks: &BTreeSet<String>) -> Vec<ProcessIdentity> {
    ProcessIdentity::all().filter(|it| has_mark(*it, name, marks)).collect()
}

/// Returns the processes that are in the process `group`, have one of these marks, or are in the control group of one.
pub(crate) fn invocation_processes(group: Option<u32>, marks: &BTreeSet<String>) -> Vec<ProcessIdentity> {
    let inside: BTreeSet<_> =
        marks.iter().filter_map(|it| group_directory(it)).flat_map(|it| group_pids(&it)).collect();
    let is_in_group =
        |pid| group.is_some_and(|it| getpgid(Some(Pid::from_raw(pid))) == Ok(Pid::from_raw(it.cast_signed())));
    ProcessIdentity::all()
        .filter(|it| inside.contains(&it.pid) || is_in_group(it.pid) || has_mark(*it, MARK, marks))
        .collect()
}

/// Returns `true` if a process has one of these marks, and also the user or the control group of this daemon.
fn has_mark(process: ProcessIdentity, name: &str, marks: &BTreeSet<String>) -> bool {
    let is_inside =
        || own_directory().is_none_or(|own| directory_of(process.pid).is_some_and(|it| it.starts_with(own)));
    let is_mark = |variable: &str| variable.split_once('=').is_some_and(|it| it.0 == name && marks.contains(it.1));
    (process.has_own_user() || is_inside()) && process.read("environ").split('\0').any(is_mark)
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
