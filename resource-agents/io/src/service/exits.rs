//! Reports the end of long-lived processes of resources with an OCF agent or with commands. A report only causes a
//! monitor, so a wrong one does no harm.
//!
//! A process is long-lived if it exists at the first monitor after a start, a change of the role, or a start of the
//! daemon. Each later listing adds at most one more, which the listing before must also contain. The pauses between
//! listings double while no process ends, so an idle service soon costs nothing. Monitors run outside the group.

use super::cgroup::ServiceGroup;
use super::process_identity::ProcessIdentity;
use crate::process::lock;
use config::ResourceId;
use nix::fcntl::OFlag;
use nix::sys::resource::{Resource, getrlimit};
use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io::Read;
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::sync::{Semaphore, mpsc, oneshot};
use tokio::task::{JoinSet, spawn_blocking};
use tokio::time::{sleep, timeout};

/// Maximum number of watched processes of a resource.
const MAX_WATCHED: usize = 8;

/// Pause after the first listing. A wrapper may start its server late.
const FIRST_PAUSE: Duration = Duration::from_secs(1);

/// Pause between the end of a process and the next listing. It limits the monitors that connections can cause.
const PAUSE_AFTER_END: Duration = Duration::from_secs(5);

/// Pauses before the reports of one end. The first monitor may still see a zombie, or the old state of a supervisor.
const REPORT_PAUSES: [Duration; 3] = [Duration::ZERO, Duration::from_millis(300), Duration::from_secs(2)];

/// Maximum time for which a monitor waits for the first listing. The file system of a PID file may hang.
const LISTING_TIMEOUT: Duration = Duration::from_millis(250);

/// Path of the PID file of a resource, if it has one.
type PidFile = Option<PathBuf>;

/// PID file of a resource, the task that watches its processes, and the main ones. Dropping the value ends the task.
type Watch = (PidFile, JoinSet<()>, Vec<ProcessIdentity>);

/// Watches the processes of all monitored resources of a node.
#[derive(Clone, Debug)]
pub struct ExitWatcher {
    changed: mpsc::UnboundedSender<ResourceId>,
    watches: Arc<Mutex<BTreeMap<ResourceId, Watch>>>,
    /// One permit for each process that may be watched: a quarter of the limit for open files.
    descriptors: Arc<Semaphore>,
}

impl ExitWatcher {
    /// Creates a watcher that sends the name of a resource to `changed` when one of its processes has ended.
    #[must_use]
    pub fn new(changed: mpsc::UnboundedSender<ResourceId>) -> ExitWatcher {
        let limit = getrlimit(Resource::RLIMIT_NOFILE).map_or(0, |(soft, _)| soft / 4);
        let descriptors = Arc::new(Semaphore::new(u16::try_from(limit).unwrap_or(u16::MAX).into()));
        ExitWatcher { changed, watches: Arc::default(), descriptors }
    }

    /// Begins to watch a resource, unless it is watched already. A monitor must follow: it finds earlier ends.
    pub(crate) async fn watch(&self, id: &ResourceId, file: &PidFile, open: impl FnOnce() -> Option<ServiceGroup>) {
        let is_known = lock(&self.watches).get(id).is_some_and(|(known, ..)| known == file);
        let Some(group) = (!is_known).then(open).flatten() else { return };
        let (mut task, (listed, first_listing)) = (JoinSet::new(), oneshot::channel());
        lock(&self.watches).entry(id.clone()).insert_entry({
            task.spawn(self.clone().follow(id.clone(), Arc::new((group, file.clone())), listed));
            (file.clone(), task, Vec::new())
        });
        let _ = timeout(LISTING_TIMEOUT, first_listing).await;
    }

    /// Describes a main process that stays stopped: the one in its PID file, or one without a parent there.
    pub(crate) async fn describe_suspension(&self, id: &ResourceId) -> Option<String> {
        let mains = lock(&self.watches).get(id).map(|it| it.2.clone())?;
        let all = mains.into_iter().filter(|it| it.is_alive()).map(ProcessIdentity::describe_suspension);
        futures_util::future::join_all(all).await.into_iter().flatten().next()
    }

    /// Ends the watch of a resource whose processes are about to change on purpose.
    pub(crate) fn forget(&self, id: &ResourceId) {
        lock(&self.watches).remove(id);
    }

    async fn follow(self, id: ResourceId, source: Arc<(ServiceGroup, PidFile)>, listed: oneshot::Sender<()>) {
        let (mut listed, mut pause, mut tasks) = (Some(listed), FIRST_PAUSE, JoinSet::new());
        let (mut watched, mut earlier, (end_sender, mut ends)) =
            (BTreeSet::new(), Vec::new(), mpsc::unbounded_channel());
        loop {
            let (is_first, copy) = (listed.is_some(), source.clone());
            let found = spawn_blocking(move || list_processes(&copy.0, copy.1.as_deref())).await.unwrap_or_default();
            if is_first && found.is_empty() && source.1.is_none() {
                return;
            }
            let is_main = |it: &&ProcessIdentity| {
                found.first() == Some(*it) || it.parent().is_none_or(|parent| !found.contains(&parent))
            };
            lock(&self.watches)
                .entry(id.clone())
                .and_modify(|it| it.2 = found.iter().filter(is_main).copied().collect());
            let room = (MAX_WATCHED - watched.len()).min(if is_first { MAX_WATCHED } else { 1 });
            let is_new = |it: &&ProcessIdentity| (is_first || earlier.contains(*it)) && watched.insert(**it);
            for &process in found.iter().filter(is_new).take(room) {
                let (watcher, id, end_sender) = (self.clone(), id.clone(), end_sender.clone());
                tasks.spawn(async move {
                    let permit = watcher.descriptors.acquire().await;
                    process.wait_for_end().await;
                    drop((permit, end_sender.send(process)));
                    for pause in REPORT_PAUSES {
                        sleep(pause).await;
                        // Sending fails only while the daemon is shutting down.
                        let _ = watcher.changed.send(id.clone());
                    }
                });
            }
            (earlier, listed) = (found, None);
            while let Ok(Some(process)) = timeout(pause, ends.recv()).await {
                watched.remove(&process);
                (earlier, pause) = (Vec::new(), PAUSE_AFTER_END);
            }
            while tasks.try_join_next().is_some() {}
            pause *= 2;
        }
    }
}

/// Returns the processes that may be watched: that of the PID file, then parents before children, and the oldest first.
fn list_processes(group: &ServiceGroup, pid_file: Option<&Path>) -> Vec<ProcessIdentity> {
    let mut members = group.find_members();
    let depth = |process| std::iter::successors(Some(process), |it: &ProcessIdentity| it.parent()).take(16).count();
    members.sort_by_cached_key(|it| (depth(*it), it.started));
    pid_file.and_then(read_pid_file).into_iter().chain(members).take(2 * MAX_WATCHED).collect()
}

/// Returns the process in the first line of a file. The service can replace the file with a link, a pipe or any text.
fn read_pid_file(path: &Path) -> Option<ProcessIdentity> {
    fs::symlink_metadata(path).ok().filter(fs::Metadata::is_file)?;
    let (flags, mut text) = (OFlag::O_NOFOLLOW | OFlag::O_NONBLOCK, String::new());
    File::options().read(true).custom_flags(flags.bits()).open(path).ok()?.take(32).read_to_string(&mut text).ok()?;
    ProcessIdentity::find(text.split_whitespace().next()?.parse().ok()?)
}
