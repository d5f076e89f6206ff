//! Debian 13 as the system of test hosts, instead of that of the real host.

use super::programs;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};

/// Directory of the built system. All clones of the repository share it.
const CACHE: &str = "/var/cache/paceline-e2e/debian-13";

static IS_SELECTED: AtomicBool = AtomicBool::new(false);

/// Makes all hosts with systemd in this process use Debian 13. Builds the system if necessary.
pub fn select() -> Result<(), String> {
    IS_SELECTED.store(true, Ordering::Relaxed);
    programs::build_once(Path::new(CACHE), include_str!("debian-13.sh"))
}

/// Returns the root directory of Debian 13, if it is selected.
pub fn root() -> Option<PathBuf> {
    IS_SELECTED.load(Ordering::Relaxed).then(|| Path::new(CACHE).join("root"))
}

/// Converts a command or a file for Debian 12 to one for Debian 13, if that is selected.
pub fn adapt(text: &str) -> String {
    match root() {
        Some(_) => text.replace("postgresql/15", "postgresql/17").replace("postgresql@15", "postgresql@17"),
        None => text.to_owned(),
    }
}
