//! Runs a job that sees a snapshot of a volume at its usual directory. The snapshot has the state after a power
//! failure. It is mounted in a namespace of its own, so the mount ends with the job, also if that is killed.

use crate::cluster::Cluster;
use crate::program::{cannot, run};
use crate::settings::is_in_sandbox;
use crate::storage::{self, Storage};
use crate::{Result, drbd};
use client::Failure;
use config::ResourceId;
use nix::sched::{CloneFlags, unshare};
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::Command;
use volume::Disk;

fn mapping(volume: &ResourceId) -> String {
    format!("paceline-snapshot.{volume}")
}

fn device(volume: &ResourceId) -> String {
    format!("/dev/mapper/{}", mapping(volume))
}

/// Returns the file that is locked as long as a job needs the snapshot.
fn lock_file(volume: &ResourceId) -> PathBuf {
    drbd::file(volume).with_extension("snapshot")
}

/// Removes the snapshot as soon as nothing has it mounted.
fn remove(volume: &ResourceId) {
    if Path::new(&device(volume)).exists() {
        let _ = run(&["dmsetup", "remove", "--deferred", &mapping(volume)]);
    }
}

/// Removes the snapshot of a copy that goes down, and tells its job.
pub(crate) fn abandon(volume: &ResourceId) {
    if Path::new(&device(volume)).exists() {
        let _ = fs::write(lock_file(volume), "abandoned");
        remove(volume);
    }
}

/// Cleans up after a job that was killed, perhaps while it had suspended the copy.
pub(crate) fn remove_unused(volume: &ResourceId) {
    let Some(_lock) = File::open(lock_file(volume)).ok().filter(|it| it.try_lock().is_ok()) else { return };
    let (storage, sysfs) = (Storage(volume), Path::new("/sys/block"));
    let state =
        fs::canonicalize(storage.device()).ok().and_then(|it| Some(sysfs.join(it.file_name()?).join("dm/suspended")));
    if state.is_some_and(|it| fs::read(it).is_ok_and(|it| it.starts_with(b"1"))) {
        let _ = run(&["dmsetup", "resume", &storage.mapping()]);
    }
    remove(volume);
}

/// Creates the snapshot. Blocks that change meanwhile are kept in a file, which takes at most half of the free space.
fn create(volume: &ResourceId) -> Result {
    let (storage, changes) = (Storage(volume), Path::new(storage::DIRECTORY).join(mapping(volume)));
    let (sectors, origin) = storage.read_table()?;
    let size = storage::free_space(None)?.min(sectors.parse::<u64>().unwrap_or_default() * 4 * 512) / 2;
    storage::create_file(&changes)?.set_len(size).map_err(cannot("create", &changes))?;
    let created = storage::with_loop_device(&changes, |store| {
        // Writes wait meanwhile, so nothing here waits for udev.
        run(&["dmsetup", "create", "--notable", &mapping(volume)])?;
        run(&["dmsetup", "load", &mapping(volume), "--table", &format!("0 {sectors} snapshot {origin} {store} N 64")])?;
        run(&["dmsetup", "suspend", "--nolockfs", &storage.mapping()])?;
        let started = run(&["dmsetup", "resume", "--noudevsync", &mapping(volume)]);
        run(&["dmsetup", "resume", &storage.mapping()]).and(started)?;
        run(&["dmsetup", "mknodes", &mapping(volume)]).map(drop)
    });
    fs::remove_file(&changes).map_err(cannot("delete", &changes)).and(created)
}

fn run_job(job: &mut Command) -> Result<u8> {
    job.status().map(|it| it.code().map_or(1, |it| it as u8)).map_err(|error| format!("cannot run its job: {error}"))
}

fn run_mounted(volume: &ResourceId, directory: &str, job: &mut Command) -> Result<u8> {
    let is_whole = || drbd::read_state(volume).map(|it| it.is_some_and(|it| it.0.disk == Disk::UpToDate));
    if !(is_whole()? && create(volume).and_then(|()| is_whole())?) {
        return Err("cannot be taken, because this copy is not complete any more".to_owned());
    }
    unshare(CloneFlags::CLONE_NEWNS).map_err(|error| format!("cannot get a namespace: {error}"))?;
    fs::create_dir_all(directory).map_err(cannot("create", directory.as_ref()))?;
    run(&["mount", "--make-rslave", "/"])?;
    run(&["mount", "-t", "ext4", "-o", "ro", &device(volume), directory])?;
    let status = run_job(job)?;
    // The job may have ignored errors of its reads, and gets none if the copy was attached again.
    if fs::read(lock_file(volume)).is_ok_and(|it| !it.is_empty()) {
        return Err("has lost its copy during the job".to_owned());
    } else if run(&["dmsetup", "status", &mapping(volume)])?.contains("Invalid") {
        return Err(format!("has changed more during the job than {} has room for", storage::DIRECTORY));
    }
    Ok(status)
}

/// Runs a job, and returns its exit status.
///
/// # Errors
/// Fails if there is no snapshot, or if it has not lasted.
pub fn run_with_snapshot(volume: &str, job: &mut Command) -> std::result::Result<u8, Failure> {
    let mut attempt = || {
        let name = ResourceId::new(volume).map_err(|error| error.to_string())?;
        if is_in_sandbox() {
            return run_job(job);
        }
        let directory = Cluster::new(&name).read_config()?.volume(&name).ok_or("is not a volume")?.mount.to_owned();
        let path = lock_file(&name);
        // Jobs of one volume run one after the other.
        let lock = File::options().create(true).append(true).open(&path);
        let _lock =
            lock.and_then(|it| it.lock().and_then(|()| it.set_len(0)).map(|()| it)).map_err(cannot("lock", &path))?;
        remove(&name);
        let result = run_mounted(&name, &directory, job);
        let _ = run(&["dmsetup", "remove", "--deferred", &mapping(&name)]);
        result
    };
    attempt().map_err(|why| Failure::refused(format!("the snapshot of {volume} {why}")))
}
