//! Debian 13 as the system of test hosts, instead of that of the real host.

use super::programs;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};

/// Directory of the built system. All clones of the repository share it.
const CACHE: &str = "/var/cache/paceline-e2e/debian-13";

static IS_SELECTED: AtomicBool = AtomicBool::new(false);

/// Builds the system if necessary. Returns the reason if that is impossible.
pub fn missing() -> Option<String> {
    static BUILT: OnceLock<Result<(), String>> = OnceLock::new();
    let built = BUILT.get_or_init(|| {
        programs::build_once(Path::new(CACHE), include_str!("debian-13.sh")).inspect_err(|error| println!("{error}"))
    });
    built.as_ref().err().map(|error| format!("cannot build Debian 13: {}", error.lines().last().unwrap_or_default()))
}

/// Makes all hosts with systemd in this process use Debian 13.
pub fn select() {
    IS_SELECTED.store(true, Ordering::Relaxed);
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
