//! Starts the program of an invocation: finds the file, sets the environment and explains errors.

use nix::errno::Errno;
use resource_agents::ocf::OWN_PROGRAM;
use resource_agents::{Invocation, LeftoverPolicy, StartError};
use std::collections::BTreeMap;
use std::io;
use std::path::{Component, Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;
use tokio::process::{Child, Command};

/// Default of `PATH`. Agents need the `sbin` directories.
pub(crate) const DEFAULT_PATH: &str = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/// Maximum number of retries for a file that is open for writing, as it may be briefly during an upgrade or a fork.
const BUSY_RETRIES: u32 = 20;
const BUSY_PAUSE: Duration = Duration::from_millis(10);

/// Starts the invocation's program in a process group of its own. Blocks as long as the file system does.
pub(crate) fn start_program(invocation: &Invocation, base: &BTreeMap<String, String>) -> Result<Child, StartError> {
    let path = find_program(&invocation.program, &invocation.search)?;
    let mut command = Command::new(&path);
    command
        .args(&invocation.args)
        .env_clear()
        .env("PATH", DEFAULT_PATH)
        .env("LANG", "C.UTF-8")
        .envs(base)
        .envs(&invocation.env)
        .current_dir("/")
        .process_group(0)
        // If the caller has stopped waiting for the start, nothing else ends the child.
        .kill_on_drop(true)
        .stdin(if invocation.stdin.is_some() { Stdio::piped() } else { Stdio::null() })
        .stdout(Stdio::piped())
        .stderr(Stdio::piped());
    if matches!(invocation.lasting, LeftoverPolicy::Kept(_)) {
        // SAFETY: runs in the child between fork and exec, and only makes one system call.
        #[expect(unsafe_code, reason = "std offers no other way to make a child a subreaper")]
        unsafe {
            command.pre_exec(|| Ok(nix::sys::prctl::set_child_subreaper(true)?));
        }
    }
    let mut busy = 0;
    loop {
        match command.spawn() {
            Ok(child) => return Ok(child),
            Err(error) if error.raw_os_error() == Some(Errno::ETXTBSY as i32) && busy < BUSY_RETRIES => {
                busy += 1;
                std::thread::sleep(BUSY_PAUSE);
            }
            Err(error) => return Err(start_error(&path, &error)),
        }
    }
}

/// Returns the path of `paceline`: next to the running program, or else in the usual directories.
#[must_use]
pub fn find_own_program() -> Option<PathBuf> {
    let beside = std::env::current_exe().ok().map(|running| running.with_file_name(OWN_PROGRAM));
    let usual = DEFAULT_PATH.split(':').map(|directory| Path::new(directory).join(OWN_PROGRAM));
    beside.into_iter().chain(usual).find(|path| path.is_file())
}

/// Returns `program` itself if it is an absolute path, otherwise the first file with this name in `search`.
fn find_program(program: &Path, search: &[PathBuf]) -> Result<PathBuf, StartError> {
    if program.is_absolute() {
        return Ok(program.to_owned());
    }
    let mut parts = program.components();
    if !matches!((parts.next(), parts.next()), (Some(Component::Normal(_)), None)) {
        return Err(StartError::Other(format!("{} is neither an absolute path nor a file name", program.display())));
    }
    let found = search.iter().map(|directory| directory.join(program)).find(|path| path.exists());
    found.ok_or_else(|| {
        let places: Vec<String> = search.iter().map(|directory| directory.display().to_string()).collect();
        StartError::Missing(format!("no program {} in {}", program.display(), places.join(", ")))
    })
}

fn start_error(path: &Path, error: &io::Error) -> StartError {
    let path_shown = path.display();
    match error.kind() {
        io::ErrorKind::NotFound if path.exists() => {
            StartError::Missing(format!("{path_shown} exists, but the interpreter in its first line does not"))
        }
        io::ErrorKind::NotFound => StartError::Missing(format!("{path_shown} is not installed on this node")),
        io::ErrorKind::PermissionDenied if path.is_dir() => {
            StartError::Forbidden(format!("{path_shown} is a directory, not a program"))
        }
        io::ErrorKind::PermissionDenied => {
            StartError::Forbidden(format!("no permission to run {path_shown} (is it executable?)"))
        }
        _ => StartError::Other(format!("cannot start {path_shown}: {error}")),
    }
}
