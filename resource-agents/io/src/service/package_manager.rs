//! Detects a running package manager by its lock. Scripts of packages stop their services during an update.

use nix::fcntl::{FcntlArg, fcntl};
use nix::libc;
use std::fs::File;

/// Package managers, and the files that they lock with `fcntl` while they change packages. apt uses that of dpkg, and
/// dnf and zypper use that of rpm.
const LOCKS: [(&str, &str); 2] = [("dpkg", "/var/lib/dpkg/lock-frontend"), ("rpm", "/var/lib/rpm/.rpm.lock")];

/// Returns the name of the package manager that is changing packages now.
pub(super) fn running_manager() -> Option<&'static str> {
    LOCKS.into_iter().find(|(_, path)| is_locked(path)).map(|(name, _)| name)
}

/// Returns `true` if another process has a write lock on a file. This takes no lock, which could make that one fail.
fn is_locked(path: &str) -> bool {
    let (read, unlocked) = (libc::F_RDLCK as libc::c_short, libc::F_UNLCK as libc::c_short);
    let mut lock = libc::flock { l_type: read, l_whence: 0, l_start: 0, l_len: 0, l_pid: 0 };
    File::open(path).is_ok_and(|file| fcntl(file, FcntlArg::F_GETLK(&mut lock)).is_ok()) && lock.l_type != unlocked
}
