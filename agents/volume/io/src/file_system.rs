//! File system of a volume, which is always ext4.

use crate::Result;
use crate::drbd::device_path;
use crate::program::{cannot, run};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use procfs_core::FromRead;
use procfs_core::process::{MountInfo, MountInfos};
use std::fs;
use std::path::Path;
use std::time::{Duration, Instant};
use volume::Mount;

/// Major number of DRBD's devices.
const MAJOR: u32 = 147;

/// Time for which killed processes may keep the file system busy, and for which the peer may delay a growth.
const RELEASE_TIME: Duration = Duration::from_secs(20);

/// Pause between two attempts.
const PAUSE: Duration = Duration::from_millis(200);

const OWN_PROCESS: &str = "/proc/self";

/// Size of the blocks, in bytes.
const BLOCK: u64 = 4096;

/// Returns the mounts of a device that a process sees, the latest last.
fn find_mounts(minor: u32, process: &Path) -> Result<Vec<MountInfo>> {
    let all =
        MountInfos::from_file(process.join("mountinfo")).map_err(|error| format!("cannot list mounts: {error}"))?;
    Ok(all.into_iter().filter(|it| it.majmin == format!("{MAJOR}:{minor}")).collect())
}

fn read_number(path: String) -> u64 {
    fs::read_to_string(path).ok().and_then(|it| it.trim().parse().ok()).unwrap_or_default()
}

/// Returns the number of errors since the last check. After one, writes fail although the options still say `rw`.
fn count_errors(minor: u32) -> u64 {
    read_number(format!("/sys/fs/ext4/drbd{minor}/errors_count"))
}

pub(crate) fn read_state(minor: u32, known_errors: u64) -> Result<Mount> {
    let is_writable =
        |it: &MountInfo| it.root == "/" && it.mount_options.contains_key("rw") && it.super_options.contains_key("rw");
    Ok(match find_mounts(minor, OWN_PROCESS.as_ref())?.first() {
        None => Mount::Absent,
        Some(first) if is_writable(first) && count_errors(minor) <= known_errors => Mount::Writable,
        Some(_) => Mount::Unusable,
    })
}

/// Returns the part of the blocks or of the inodes that is used, whichever is larger.
pub(crate) fn used_percent(directory: &Path) -> Option<u8> {
    let it = nix::sys::statvfs::statvfs(directory).ok()?;
    let used =
        [(it.blocks() - it.blocks_free(), it.blocks_available()), (it.files() - it.files_free(), it.files_free())];
    used.into_iter().filter_map(|(used, free)| (100 * used).checked_div(used + free)).max().map(|it| it as u8)
}

pub(crate) fn format(minor: u32) -> Result {
    // Small file systems would otherwise get small blocks and too many inodes, and keep them when they grow.
    run(&["mkfs.ext4", "-qF", "-T", "default", "-b4096", "-m0", "-Enodiscard", &device_path(minor)]).map(drop)
}

/// Mounts the file system, after a check if it has had an error. Returns the number of errors that remain.
pub(crate) fn mount(minor: u32, directory: &Path) -> Result<u64> {
    fs::create_dir_all(directory).map_err(cannot("create", directory))?;
    let (device, directory) = (device_path(minor), directory.to_string_lossy());
    let mount = || run(&["mount", "-t", "ext4", "-o", "errors=remount-ro", &device, &directory]);
    if mount().map(|_| count_errors(minor))? > 0 {
        run(&["umount", &directory])?;
        // `e2fsck` fails after a repair too. Mount in any case: the remaining damage may be in one file.
        let _ = run(&["e2fsck", "-p", &device]);
        mount()?;
    }
    Ok(count_errors(minor))
}

/// Gives the file system the space of copies with this size.
pub(crate) fn grow(minor: u32, size: u64) -> Result {
    // The metadata of DRBD has one bit for each block. The device grows when the peer has replied.
    let (metadata, began, device) = (size / (8 * BLOCK) + (1 << 20), Instant::now(), device_path(minor));
    while read_number(format!("/sys/block/drbd{minor}/size")) * 512 + metadata < size {
        if began.elapsed() > RELEASE_TIME {
            return Err("has not grown, because DRBD has kept its size".to_owned());
        }
        std::thread::sleep(PAUSE);
    }
    // The earlier metadata follows the file system, and would count as a difference between the copies.
    let header = run(&["dumpe2fs", "-h", &device])?;
    if let Some(end) = header.lines().find_map(|it| it.strip_prefix("Block count:")) {
        let [to, seek, count] =
            [format!("of={device}"), format!("seek={}", end.trim()), format!("count={}", metadata / BLOCK)];
        let _ = run(&["dd", "if=/dev/zero", &to, &format!("bs={BLOCK}"), &seek, &count, "conv=fsync"]);
    }
    run(&["resize2fs", &device]).map(drop)
}

/// Kills the processes that use the file system, also those in containers.
pub(crate) fn kill_users(minor: u32) {
    // It fails if there are none.
    if let Ok(processes) = run(&["fuser", "--kill", "--mount", &device_path(minor)]) {
        client::supervisor::log("paceline", &format!("has killed the users of {}: {processes}", device_path(minor)));
    }
}

/// Ends the mounts in other namespaces. The deletion of the directory removes those that are only copies of the host's.
fn unmount_elsewhere(minor: u32, directory: &Path) {
    let is_mounted_in = |process: &Path| find_mounts(minor, process).map(|it| !it.is_empty());
    if is_mounted_in(OWN_PROCESS.as_ref()) != Ok(false) || fs::remove_dir(directory).is_ok() {
        return;
    }
    for process in
        fs::read_dir("/proc").into_iter().flatten().flatten().filter(|it| is_mounted_in(&it.path()) == Ok(true))
    {
        let _ = process.file_name().to_string_lossy().parse().map(|it| kill(Pid::from_raw(it), Signal::SIGKILL));
    }
}

/// Repeats an action that fails while the file system is in use, and ends its uses in between.
pub(crate) fn release(minor: u32, directory: &Path, action: impl Fn() -> Result) -> Result {
    let began = Instant::now();
    loop {
        match action() {
            Err(_) if began.elapsed() < RELEASE_TIME => kill_users(minor),
            result => return result,
        }
        unmount_elsewhere(minor, directory);
        std::thread::sleep(PAUSE);
    }
}

/// Removes the latest mount.
pub(crate) fn unmount(minor: u32, directory: &Path) -> Result {
    release(minor, directory, || {
        let Some(last) = find_mounts(minor, OWN_PROCESS.as_ref())?.pop() else { return Ok(()) };
        run(&["umount", "--recursive", &last.mount_point.to_string_lossy().replace("\\040", " ")]).map(drop)
    })
}
