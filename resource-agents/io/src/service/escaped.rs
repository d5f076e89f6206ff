//! Processes of a service that are outside its control group: in a login session, a container or another scope.
//!
//! They are found as descendants, and recorded in a file, because a process that loses its parent keeps no trace of
//! it. They are not moved back: a container would lose its limits, and logind would end the user's shared memory.

use super::cgroup::{directory_of, group_pids, own_directory};
use super::container::scope::{is_container, is_of_user};
use super::process_identity::ProcessIdentity;
use config::ResourceId;
use std::collections::BTreeSet;
use std::fs;
use std::io::{self, Write};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

/// File with the lines `process PID START-TIME` and `session INODE DIRECTORY`. `foreign` instead of `session` means
/// that the session may also have processes of its user. The file must not survive a reboot.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EscapedProcesses {
    pub(super) file: PathBuf,
}

impl EscapedProcesses {
    /// Returns the record of a resource. `sibling` is a path in the daemon's runtime directory, such as its socket.
    #[must_use]
    pub fn new(sibling: &Path, resource: &ResourceId) -> EscapedProcesses {
        EscapedProcesses { file: sibling.with_file_name("escaped").join(resource.as_str()) }
    }

    /// Adds a process with its descendants, but not the rest of its login session. They end with the resource.
    ///
    /// # Errors
    /// Fails if the file cannot be written.
    pub fn add(&self, process: ProcessIdentity) -> io::Result<()> {
        self.create_directory()?;
        let tree = with_descendants(vec![process], &BTreeSet::new());
        let sessions = tree.iter().filter_map(session_of).map(|it| format!("foreign {it}"));
        let text = to_text(sessions.chain(tree.iter().map(process_line)));
        fs::File::options().create(true).append(true).open(&self.file)?.write_all(text.as_bytes())
    }

    /// Returns the path of the file that [`super::docker_wrapper`] writes.
    pub(super) fn docker_filters(&self) -> PathBuf {
        format!("{}+docker", self.file.display()).into()
    }

    /// Returns the path of the file that shows that the service has had processes of its own since its start.
    pub(super) fn ownership(&self) -> PathBuf {
        format!("{}+own", self.file.display()).into()
    }

    /// Returns `true` if a start has left processes or containers.
    pub(crate) fn exists(&self) -> bool {
        self.file.exists() || self.docker_filters().exists()
    }

    pub(super) fn create_directory(&self) -> io::Result<()> {
        fs::create_dir_all(self.file.parent().expect("`new` has joined a name"))
    }

    /// Returns the living processes, given those `inside` the control group.
    pub(super) fn find(&self, inside: &BTreeSet<i32>) -> Vec<ProcessIdentity> {
        let text = fs::read_to_string(&self.file).unwrap_or_default();
        let children = inside.iter().flat_map(|pid| ProcessIdentity::child_pids(*pid));
        let children = children.filter(|pid| !inside.contains(pid)).filter_map(ProcessIdentity::find);
        with_descendants(text.lines().filter_map(read_line).flatten().chain(children).collect(), inside)
    }

    /// Adds processes with their login sessions, and removes what has ended.
    pub(super) fn store(&self, processes: &[ProcessIdentity]) {
        let old = fs::read_to_string(&self.file).unwrap_or_default();
        let kept = old.lines().filter(|line| read_line(line).is_some()).map(str::to_owned);
        let sessions = processes.iter().filter_map(session_of).filter(|it| !old.contains(&format!("foreign {it}")));
        let text =
            to_text(kept.chain(processes.iter().map(process_line)).chain(sessions.map(|it| format!("session {it}"))));
        if text == old {
            return;
        }
        let draft = self.file.with_file_name(format!(".{:x}", fastrand::u64(..)));
        let replace = || fs::write(&draft, &text).and_then(|()| fs::rename(&draft, &self.file));
        let stored = if text.is_empty() {
            fs::remove_file(&self.file)
        } else {
            self.create_directory().and_then(|()| replace())
        };
        if let Err(error) = stored {
            let _ = fs::remove_file(&draft);
            tracing::warn!(%error, "cannot record processes in {}: they may survive a stop", self.file.display());
        }
    }
}

/// Returns the living processes that a line of the file stands for; `None` if the line is outdated.
fn read_line(line: &str) -> Option<Vec<ProcessIdentity>> {
    match line.splitn(3, ' ').collect::<Vec<_>>()[..] {
        ["process", pid, started] => {
            let process = ProcessIdentity { pid: pid.parse().ok()?, started: started.parse().ok()? };
            process.is_alive().then(|| vec![process])
        }
        // After a restart, logind may give the name to another session.
        [kind, inode, directory] if inode.parse() == Ok(fs::metadata(directory).ok()?.ino()) => Some(
            group_pids(directory.as_ref())
                .into_iter()
                .filter(|_| kind == "session")
                .filter_map(ProcessIdentity::find)
                .collect(),
        ),
        _ => None,
    }
}

fn to_text(lines: impl Iterator<Item = String>) -> String {
    BTreeSet::from_iter(lines).into_iter().map(|line| line + "\n").collect()
}

fn process_line(process: &ProcessIdentity) -> String {
    format!("process {} {}", process.pid, process.started)
}

/// Returns the inode and the directory of the login session of a process.
fn session_of(process: &ProcessIdentity) -> Option<String> {
    let directory = directory_of(process.pid).filter(|directory| is_other_session(directory))?;
    Some(format!("{} {}", fs::metadata(&directory).ok()?.ino(), directory.display()))
}

/// Returns `true` for the control group of a login session, unless this process runs in it, as in a sandbox.
fn is_other_session(directory: &Path) -> bool {
    directory.file_name().is_some_and(|name| name.to_string_lossy().starts_with("session-"))
        && !is_of_user(&directory.to_string_lossy())
        && !own_directory().is_some_and(|own| own.starts_with(directory))
}

/// Returns `true` for a process that podman starts with the first container, in a scope, and that all containers use.
fn is_shared(process: ProcessIdentity) -> bool {
    let groups = process.read("cgroup");
    ["/podman-pause-", "/rootless-netns-"].iter().any(|scope| groups.contains(scope))
        || (groups.contains("/run-") && process.executes("aardvark-dns"))
}

/// Returns these processes and their descendants, except those `inside`. The main process stands for its container.
fn with_descendants(mut pending: Vec<ProcessIdentity>, inside: &BTreeSet<i32>) -> Vec<ProcessIdentity> {
    let (mut seen, mut found) = (inside.clone(), Vec::new());
    while let Some(process) = pending.pop() {
        if seen.insert(process.pid) && !is_shared(process) {
            found.push(process);
            if !is_container(process) {
                pending.extend(ProcessIdentity::children_of(process.pid));
            }
        }
    }
    found
}
