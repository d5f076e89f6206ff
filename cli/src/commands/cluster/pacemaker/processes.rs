//! Finds the resource of each server that Pacemaker has started. Otherwise a server whose PID file is lost would
//! survive its stop.
//!
//! Most servers have the name in their environment. Others, such as Redis, overwrite it. Those belong to the resource
//! whose monitor reads their PID file.

use super::run;
use client::Failure;
use resource_agents_io::ProcessIdentity;
use rustix::fs::inotify::{self, CreateFlags, WatchFlags};
use scheduler::facts::{self, operation::parameters_of};
use scheduler::situation::Situation;
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::mem::MaybeUninit;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

/// Maximum number of entries of a directory that are searched for PID files.
const MAX_ENTRIES: usize = 10_000;

/// Maximum size of a PID file in bytes. That of PostgreSQL has further lines.
const MAX_SIZE: u64 = 4096;

/// Process that an agent may have left running.
pub(super) struct Server {
    pub(super) process: ProcessIdentity,
    /// Name of its resource in Pacemaker, such as `db` or `db:1`; `None` if it is unknown.
    pub(super) resource: Option<String>,
}

/// Returns `true` if a process runs a program of root with this name. Any process can choose its own name.
pub(super) fn runs_installed(process: ProcessIdentity, name: &str) -> bool {
    process.executes(name) && fs::metadata(format!("/proc/{}/exe", process.pid)).is_ok_and(|it| it.uid() == 0)
}

/// Returns the scopes of the sessions of `su` and `runuser`, in which agents of Pacemaker start servers.
fn list_sessions() -> Vec<String> {
    // A host without logind has no sessions.
    let sessions = run("loginctl", &["list-sessions", "--no-legend"]).unwrap_or_default();
    let is_su = |id: &&str| {
        let service = run("loginctl", &["show-session", "--property=Service", "--value", id]).unwrap_or_default();
        matches!(service.trim(), "su" | "su-l" | "runuser" | "runuser-l")
    };
    let ids = sessions.lines().filter_map(|line| line.split_whitespace().next());
    ids.filter(is_su).map(|id| format!("session-{id}.scope")).collect()
}

/// Orders these sessions to end after the daemon at the next shutdown.
pub(super) fn keep_sessions() -> Result<(), Failure> {
    list_sessions().iter().try_for_each(|scope| {
        let directory = PathBuf::from(format!("/run/systemd/system/{scope}.d"));
        fs::create_dir_all(&directory)
            .and_then(|()| fs::write(directory.join("paceline.conf"), "[Unit]\nBefore=pacelined.service\n"))
            .map_err(|error| Failure::cannot("write to", &directory, error))
    })
}

/// Returns the servers on this host, whose name is `node`. Pacemaker must be in maintenance mode, so that it runs no
/// monitors of its own.
pub(super) fn find_servers(old: &Situation, node: &str) -> Vec<Server> {
    let units = [list_sessions(), vec!["pacemaker.service".to_owned()]].concat();
    let is_server = |it: &ProcessIdentity| {
        it.read("cgroup").split(['/', '\n']).any(|name| units.iter().any(|unit| unit == name))
            && !runs_installed(*it, "pacemakerd")
    };
    let server = |process: ProcessIdentity| {
        let environment = process.read("environ");
        let resource = environment.split('\0').find_map(|it| it.strip_prefix("OCF_RESOURCE_INSTANCE="));
        Server { process, resource: resource.map(str::to_owned) }
    };
    let mut servers: Vec<_> = ProcessIdentity::children_of(1).into_iter().filter(is_server).map(server).collect();

    let facts = facts::read(old);
    let (mut resources, mut files) = (Vec::new(), BTreeMap::new());
    find_pid_files("/run".as_ref(), 3, &mut files);
    for resource in facts.resources.iter().filter(|it| it.agent.as_deref().is_some_and(|it| !it.is_fencing())) {
        let Some(at) = facts.resource_named(&resource.id) else { continue };
        if resource.on.iter().any(|on| facts[*on].name == node) {
            resources.push(&resource.id);
            let paths = parameters_of(&facts, at, None, None).into_iter().filter(|it| it.1.starts_with('/'));
            paths.for_each(|(_, path)| find_pid_files(Path::new(&*path), 1, &mut files));
        }
    }
    let mut unknown: Vec<_> = servers.iter_mut().filter(|it| it.resource.is_none()).collect();
    for server in &unknown {
        find_pid_files(format!("/proc/{}/cwd/.", server.process.pid).as_ref(), 1, &mut files);
    }
    files.retain(|_, pid| unknown.iter().any(|it| is_in_tree(it.process, *pid)));
    // Another program may read a file at the same time, but hardly twice.
    let read_by = |resource: &str| (0..2).fold(files.clone(), |files, _| files_of_monitor(resource, files));
    let monitors: Vec<_> = resources.into_iter().map(|it| (it, read_by(it))).collect();
    for server in &mut unknown {
        let readers = monitors.iter().filter(|(_, read)| read.values().any(|pid| is_in_tree(server.process, *pid)));
        if let [(resource, _)] = readers.collect::<Vec<_>>()[..] {
            server.resource = Some(resource.to_string());
        }
    }
    servers
}

fn is_in_tree(root: ProcessIdentity, pid: i32) -> bool {
    root.pid == pid || ProcessIdentity::children_of(root.pid).into_iter().any(|child| is_in_tree(child, pid))
}

/// Adds the PID files at this path, or up to `depth` levels below it, with their PIDs.
fn find_pid_files(path: &Path, depth: u8, found: &mut BTreeMap<PathBuf, i32>) {
    let Ok(file) = fs::symlink_metadata(path) else { return };
    if file.is_dir() && depth > 0 {
        let entries = fs::read_dir(path).into_iter().flatten().flatten().take(MAX_ENTRIES);
        entries.for_each(|entry| find_pid_files(&entry.path(), depth - 1, found));
    } else if file.is_file() && file.len() <= MAX_SIZE && path.to_string_lossy().contains("pid") {
        let pid = fs::read_to_string(path).ok().and_then(|text| text.split_whitespace().next()?.parse().ok());
        found.extend(pid.map(|pid| (path.to_owned(), pid)));
    }
}

/// Runs the monitor of a resource, and returns those of the files that were opened in this time.
fn files_of_monitor(resource: &str, mut files: BTreeMap<PathBuf, i32>) -> BTreeMap<PathBuf, i32> {
    let watcher = inotify::init(CreateFlags::NONBLOCK | CreateFlags::CLOEXEC).ok().filter(|_| !files.is_empty());
    let Some(watcher) = watcher else { return BTreeMap::new() };
    // For a file that is already watched, this returns the same number.
    let watch = |file: &PathBuf| inotify::add_watch(&watcher, file, WatchFlags::OPEN);
    files.retain(|file, _| watch(file).is_ok());
    // The exit status is that of the monitor.
    let _ = run("crm_resource", &["--force-check", "--resource", resource]);
    let mut buffer = [MaybeUninit::uninit(); 512];
    let mut events = inotify::Reader::new(&watcher, &mut buffer);
    let opened: BTreeSet<_> = std::iter::from_fn(|| events.next().ok().map(|event| event.wd())).collect();
    files.retain(|file, _| watch(file).is_ok_and(|it| opened.contains(&it)));
    files
}
