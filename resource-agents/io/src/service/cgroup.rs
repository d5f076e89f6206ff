//! Keeps track of all processes of a service: with a control group or, if the daemon cannot create one, with a mark in
//! their environment, which child processes inherit. [`EscapedProcesses`] has those that leave the group.

use super::container::docker_wrapper::{FILTERS, find_docker_containers};
use super::container::scope::{is_container, order_scopes, release_scopes, stop_containers};
use super::escaped::EscapedProcesses;
use super::process_identity::{ProcessIdentity, read_proc};
use crate::leftover::marked_processes;
use crate::program::{Context, quote};
use nix::sys::signal::Signal;
use nix::unistd::Pid;
use resource_agents::Invocation;
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;
use std::time::Duration;
use tokio::time::{sleep, timeout};

/// Environment variable with the mark of a service.
const MARK: &str = "PACELINE_SERVICE";

/// Environment variable that systemd sets in a unit. With it, podman leaves the parent of a container in the group.
const UNIT_INVOCATION: &str = "INVOCATION_ID";

/// Timeout for killed processes of a service to exit. A process that takes longer hangs in the kernel.
const KILL_WAIT: Duration = Duration::from_secs(3);

/// Maximum number of PIDs in a message.
const MAX_SHOWN_PIDS: usize = 5;

/// Text in place of the PIDs if no process can be listed.
const UNKNOWN_PID: &str = "unknown PID";

/// Pause between attempts to remove a group without visible processes.
const RETRY_PAUSE: Duration = Duration::from_millis(10);

/// Shell script that runs a start. As a subreaper, the shell becomes the parent of all orphans of the start, and
/// records them. Its input is in the environment, where agents that search with `ps` do not see it. The name of a
/// process can contain line breaks, so only the last line of `stat` counts.
const START_SCRIPT: &str = r#"set -f -- "$PACELINE_ESCAPED" "$PACELINE_START"
unset PACELINE_ESCAPED PACELINE_START
exec 3>&2 2>/dev/null
trap : HUP INT TERM
(eval "exec $2 2>&3 3>&-")
code=$? file=$1
read -r pids </proc/$$/task/$$/children
for pid in $pids; do
    while read -r line; do stat=$line; done </proc/$pid/stat && set -- ${stat##*) } && echo process $pid ${20} >>"$file"
done
exit $code"#;

/// Processes of a service.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ServiceGroup {
    pub(super) mark: String,
    /// Directory of the control group; `None` if it could not be created.
    pub(super) directory: Option<PathBuf>,
    pub(super) escaped: EscapedProcesses,
}

impl ServiceGroup {
    /// Returns the group with this name, which may already exist.
    pub(crate) fn named(mark: String, escaped: EscapedProcesses) -> ServiceGroup {
        if let Err(error) = escaped.create_directory() {
            tracing::warn!(%error, "cannot record processes in {}", escaped.file.display());
        }
        ServiceGroup { directory: create_group(&mark), mark, escaped }
    }

    /// Returns the group with this name, without creating it.
    pub(crate) fn find(mark: String, escaped: EscapedProcesses) -> Option<ServiceGroup> {
        // Without a control group, each probe would search all processes.
        let directory = group_directory(&mark);
        (directory.is_some() || escaped.exists()).then_some(ServiceGroup { mark, directory, escaped })
    }

    /// Returns an invocation that runs `start`, and records the orphans that have left this group.
    pub(crate) fn wrap_start(&self, start: &Invocation) -> Invocation {
        let mut wrapped = start.clone();
        if self.directory.is_none() {
            return wrapped;
        }
        let words = [start.program.display().to_string()].into_iter().chain(start.args.clone());
        wrapped.env.extend([
            ("PACELINE_ESCAPED".to_owned(), self.escaped.file.display().to_string()),
            ("PACELINE_START".to_owned(), words.map(|word| quote(&word)).collect::<Vec<_>>().join(" ")),
        ]);
        Invocation { program: "/bin/sh".into(), args: vec!["-c".to_owned(), START_SCRIPT.to_owned()], ..wrapped }
    }

    /// Returns the context for the processes of the group, which includes the variables in `base`.
    pub(crate) fn context(&self, base: &BTreeMap<String, String>) -> Context {
        let unit = std::env::var(UNIT_INVOCATION).map(|id| (UNIT_INVOCATION.to_owned(), id));
        let filters = (FILTERS.to_owned(), self.escaped.docker_filters().display().to_string());
        let env = base.clone().into_iter().chain(unit).chain([(MARK.to_owned(), self.mark.clone()), filters]);
        Context { env: env.collect(), group: self.directory.clone() }
    }

    /// Returns the processes outside the control group, and records them, because their parents may end.
    pub(crate) fn record_escaped(&self) -> Vec<ProcessIdentity> {
        let found = self.escaped.find(&self.directory.as_deref().map(group_pids).unwrap_or_default());
        self.escaped.store(&found);
        found
    }

    /// Returns the processes outside the group that are not in the scope of their parent.
    fn scope_leaders(&self) -> impl Iterator<Item = ProcessIdentity> {
        self.record_escaped()
            .into_iter()
            .filter(|it| it.parent().is_none_or(|up| up.read("cgroup") != it.read("cgroup")))
    }

    async fn record_docker_containers(&self) {
        let containers = find_docker_containers(&self.escaped.docker_filters()).await;
        if !containers.is_empty() {
            self.escaped.store(&containers);
        }
    }

    /// Records the containers and sessions of the group, and keeps systemd from ending them at a shutdown.
    pub(crate) async fn order_scopes(&self) {
        if self.escaped.docker_filters().exists() && !self.scope_leaders().any(is_container) {
            self.record_docker_containers().await;
        }
        let mut scopes = BTreeSet::new();
        self.scope_leaders().filter(|it| scopes.insert(it.read("cgroup"))).for_each(order_scopes);
    }

    /// Lets processes continue that were stopped by a signal, so that they can end in order.
    pub(crate) fn resume(&self) {
        self.find_members().into_iter().for_each(|it| it.signal(Signal::SIGCONT));
    }

    /// Prepares the stop of the containers of the group, and records its processes.
    pub(crate) fn release_scopes(&self) {
        self.scope_leaders().filter(|it| is_container(*it)).for_each(release_scopes);
    }

    /// Returns the living processes of the group that can be listed.
    fn members(&self) -> Vec<ProcessIdentity> {
        let inside = self.inner_members();
        [self.record_escaped(), inside].concat()
    }

    /// Like [`ServiceGroup::members`], but writes no record. So it may run next to an invocation of the resource.
    pub(super) fn find_members(&self) -> Vec<ProcessIdentity> {
        let inside = self.inner_members();
        [self.escaped.find(&inside.iter().map(|it| it.pid).collect()), inside].concat()
    }

    fn inner_members(&self) -> Vec<ProcessIdentity> {
        match &self.directory {
            Some(directory) => group_pids(directory).into_iter().filter_map(ProcessIdentity::find).collect(),
            None => marked_processes(MARK, &BTreeSet::from([self.mark.clone()])),
        }
    }

    /// Returns the PIDs of the first processes for a message; `None` only if the group is empty.
    pub(crate) fn remaining(&self) -> Option<String> {
        let pids: Vec<_> = self.members().iter().take(MAX_SHOWN_PIDS).map(|it| it.pid.to_string()).collect();
        // A process that keeps forking and exiting has ended whenever it is looked at.
        let is_hidden = || self.directory.as_deref().is_some_and(is_populated);
        if pids.is_empty() {
            is_hidden().then(|| UNKNOWN_PID.to_owned())
        } else {
            Some(format!("PID {}", pids.join(", ")))
        }
    }

    /// Records whether the running service has processes of its own. Another daemon may run it instead.
    pub(crate) fn record_ownership(&self) {
        let file = self.escaped.ownership();
        // Without the record, only a stop shows the end of the service.
        let _ = if self.remaining().is_some() { fs::write(file, "") } else { fs::remove_file(file) };
    }

    /// Returns `true` if the service had processes of its own, and all have ended.
    pub(crate) fn has_ended(&self) -> bool {
        self.escaped.ownership().exists() && self.remaining().is_none()
    }

    /// Returns `extra_time` if a process would use it to end in order, and otherwise none.
    pub(crate) fn usable_time(&self, extra_time: Duration) -> Duration {
        let is_used = !extra_time.is_zero() && self.members().iter().any(|it| it.handles_sigterm());
        if is_used { extra_time } else { Duration::ZERO }
    }

    /// Ends all processes of the group: sends SIGTERM, and SIGKILL to the remaining ones after `time_limit`.
    ///
    /// # Errors
    /// Returns the PIDs of processes that cannot be killed.
    pub(crate) async fn end_all(&self, time_limit: Duration) -> Result<(), String> {
        self.record_docker_containers().await;
        self.release_scopes();
        self.resume();
        let containers: Vec<_> = self.scope_leaders().filter(|it| is_container(*it)).collect();
        // A monitor process would pass the signal on before the engine has noted the stop.
        let monitors = containers.iter().filter_map(|it| it.parent()).filter(|it| it.executes("conmon"));
        let spared: Vec<_> = monitors.chain(containers.clone()).collect();
        let (is_empty, ()) = tokio::join!(
            self.signal_until_empty(Signal::SIGTERM, &spared, time_limit),
            stop_containers(&containers, time_limit)
        );
        if !is_empty {
            self.directory.as_deref().inspect(|it| kill_group(it));
            if !self.signal_until_empty(Signal::SIGKILL, &[], KILL_WAIT).await {
                return Err(self.remaining().unwrap_or_else(|| UNKNOWN_PID.to_owned()));
            }
        }
        let _ = fs::remove_file(self.escaped.docker_filters());
        Ok(())
    }

    /// Sends a signal to all processes but the `spared` ones, and returns `true` if the group is removed in time. New
    /// processes get the signal only when the others have ended: a handler of SIGTERM may run commands.
    async fn signal_until_empty(&self, signal: Signal, spared: &[ProcessIdentity], wait: Duration) -> bool {
        let rounds = async {
            loop {
                let members = self.members();
                if members.is_empty() {
                    if self.remove() {
                        return;
                    }
                    sleep(RETRY_PAUSE).await;
                }
                members.iter().filter(|it| !spared.contains(it)).for_each(|it| it.signal(signal));
                for member in members {
                    member.wait_for_end().await;
                }
                // Without this, processes that end at once would keep the timeout from being noticed.
                tokio::task::yield_now().await;
            }
        };
        timeout(wait, rounds).await.is_ok()
    }

    /// Removes the group. The kernel refuses this if a process is in it, so success proves that none is left.
    fn remove(&self) -> bool {
        self.directory.as_deref().is_none_or(|directory| remove_group(directory).is_ok())
    }
}

/// Returns the directory of the control group with this name, which may already exist; `None` if it cannot be created.
pub(crate) fn create_group(mark: &str) -> Option<PathBuf> {
    group_directory(mark).filter(|directory| match fs::create_dir(directory) {
        Err(error) if error.kind() != io::ErrorKind::AlreadyExists => {
            tracing::debug!(%error, "cannot create the control group {}", directory.display());
            false
        }
        _ => true,
    })
}

/// Kills all processes of a group at once, so that none escapes by forking. Does nothing before Linux 5.14.
pub(crate) fn kill_group(directory: &Path) {
    let _ = fs::write(directory.join("cgroup.kill"), "1");
}

/// Returns `true` if a group has processes, or cannot be read.
fn is_populated(directory: &Path) -> bool {
    let has_own = fs::read(directory.join("cgroup.procs"));
    has_own.map_or_else(|error| error.kind() != io::ErrorKind::NotFound, |pids| !pids.is_empty())
        || child_groups(directory).iter().any(|inner| is_populated(inner))
}

/// Removes a group and the groups that its processes created in it.
pub(crate) fn remove_group(directory: &Path) -> io::Result<()> {
    for inner in child_groups(directory) {
        remove_group(&inner)?;
    }
    match fs::remove_dir(directory) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
        _ => Ok(()),
    }
}

fn child_groups(directory: &Path) -> Vec<PathBuf> {
    // Most groups have none. Their number of links shows this faster than the list of their files.
    if fs::metadata(directory).is_ok_and(|it| it.nlink() == 2) {
        return Vec::new();
    }
    let entries = fs::read_dir(directory).into_iter().flatten().flatten();
    entries.filter(|entry| entry.file_type().is_ok_and(|kind| kind.is_dir())).map(|entry| entry.path()).collect()
}

pub(crate) fn group_pids(directory: &Path) -> BTreeSet<i32> {
    let text = fs::read_to_string(directory.join("cgroup.procs")).unwrap_or_default();
    let own = text.lines().filter_map(|line| line.parse().ok());
    own.chain(child_groups(directory).iter().flat_map(|inner| group_pids(inner))).collect()
}

pub(crate) fn group_directory(mark: &str) -> Option<PathBuf> {
    Some(own_directory()?.join(format!("paceline-{mark}")))
}

/// Returns the path of a group in the journal, whose root is the parent of the group of systemd.
pub(crate) fn journal_path(mark: &str) -> Option<PathBuf> {
    Some(Path::new("/").join(group_directory(mark)?.strip_prefix(directory_of(1)?.parent()?).ok()?))
}

/// Returns the directory of the daemon's own control group; `None` without cgroups version 2.
pub(crate) fn own_directory() -> Option<PathBuf> {
    directory_of(Pid::this().as_raw())
}

/// Returns the directory of the control group of a process.
pub(crate) fn directory_of(pid: i32) -> Option<PathBuf> {
    static MOUNT: OnceLock<PathBuf> = OnceLock::new();
    let mount = MOUNT.get().or_else(|| find_mount().map(|found| MOUNT.get_or_init(|| found)))?;
    let groups = read_proc(pid, "cgroup").ok()?;
    Some(mount.join(groups.lines().find_map(|line| line.strip_prefix("0::/"))?))
}

/// Returns the mount point of cgroups version 2. A host with containers has thousands of mounts.
fn find_mount() -> Option<PathBuf> {
    let mounts = read_proc("self", "mountinfo").ok()?;
    let mount = mounts.lines().find(|line| line.split_once(" - ").is_some_and(|(_, of)| of.starts_with("cgroup2 ")))?;
    mount.split(' ').nth(4).map(PathBuf::from)
}

/// Returns `true` if a process is frozen, as in a paused container.
pub(super) fn is_frozen(pid: i32) -> bool {
    let groups = read_proc(pid, "cgroup").unwrap_or_default();
    groups.lines().any(|line| {
        let mut parts = line.splitn(3, ':').skip(1);
        let (Some(controllers), Some(path)) = (parts.next(), parts.next()) else { return false };
        let path = path.trim_start_matches('/');
        if controllers == "freezer" {
            let state = fs::read_to_string(Path::new("/sys/fs/cgroup/freezer").join(path).join("freezer.state"));
            return state.is_ok_and(|state| state.trim() == "FROZEN");
        }
        let events = fs::read_to_string(Path::new("/sys/fs/cgroup").join(path).join("cgroup.events"));
        controllers.is_empty() && events.is_ok_and(|events| events.lines().any(|line| line == "frozen 1"))
    })
}
