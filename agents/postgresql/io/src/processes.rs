//! Finds and ends the processes of a server. They are known by their user and their working directory: every process
//! can choose its name and its arguments, and the owner can write any ID into `postmaster.pid`.

use super::settings::Settings;
use super::{Error, Result, directory};
use nix::sys::signal::{Signal, kill};
use nix::unistd::{Pid, geteuid};
use procfs_core::{FromRead, process::Stat};
use std::fs::{self, File, Metadata};
use std::io::ErrorKind;
use std::os::unix::fs::MetadataExt;
use std::sync::Mutex;
use std::time::{Duration, Instant};

/// Time for processes to end after a signal that they do not delay.
const EXIT_TIMEOUT: Duration = Duration::from_secs(2);

/// Directory in which this process has last started a server. An operator may have renamed it since.
pub(super) static STARTED_IN: Mutex<Option<File>> = Mutex::new(None);

/// Returns `true` for a living process of the owner that works in one of these directories.
pub(super) fn works_in(settings: &Settings, pid: Pid, directories: &[Metadata]) -> bool {
    let is_owned = || fs::metadata(format!("/proc/{pid}")).is_ok_and(|it| it.uid() == settings.owner.uid.as_raw());
    let is_inside = || match fs::metadata(format!("/proc/{pid}/cwd")) {
        Ok(own) => directories.iter().any(|it| (it.dev(), it.ino()) == (own.dev(), own.ino())),
        // The owner can inspect the server that it has started, but not programs such as sshd.
        Err(error) if error.kind() == ErrorKind::PermissionDenied => geteuid().is_root(),
        Err(error) => error.kind() != ErrorKind::NotFound,
    };
    // A process that has just ended cannot be read either.
    is_owned() && is_inside() && is_owned()
}

/// Returns `true` for a main process. It has created a segment of shared memory.
fn is_main(pid: Pid) -> bool {
    let segments = fs::read_to_string("/proc/sysvipc/shm").unwrap_or_default();
    segments.lines().any(|line| line.split_whitespace().nth(4) == Some(&pid.to_string()))
}

/// Returns `true` if a process exists, and its state passes a test.
fn has_state(pid: Pid, test: fn(Stat) -> bool) -> bool {
    Stat::from_file(format!("/proc/{pid}/stat")).is_ok_and(test)
}

/// Returns a test for the processes of the server. Of these, only the main one can have a terminal. So the shell and
/// the editor of an operator are none.
fn test_for(settings: &Settings) -> impl Fn(&Pid) -> bool {
    let started = STARTED_IN.lock().ok().and_then(|it| it.as_ref()?.metadata().ok());
    let directories = Vec::from_iter(fs::metadata(&settings.data).into_iter().chain(started));
    move |&pid| works_in(settings, pid, &directories) && (has_state(pid, |it| it.tty_nr == 0) || is_main(pid))
}

/// Returns all processes of the server, even if the postmaster has ended.
pub(super) fn find(settings: &Settings) -> Vec<Pid> {
    let all = fs::read_dir("/proc").into_iter().flatten().filter_map(|it| it.ok()?.file_name().to_str()?.parse().ok());
    all.map(Pid::from_raw).filter(test_for(settings)).collect()
}

/// Ends the server, if possible with a checkpoint that its standbys receive. Fails only if a process survives SIGKILL:
/// the owner can start new ones at any time.
pub(super) fn shut_down(settings: &Settings, clean_timeout: Duration) -> Result {
    let is_server = test_for(settings);
    let ends_after = |signal, mut left: Vec<Pid>, timeout| {
        let began = Instant::now();
        left.iter().filter(|pid| is_server(pid)).for_each(|pid| _ = kill(*pid, signal));
        while !left.is_empty() && began.elapsed() < timeout {
            std::thread::sleep(Duration::from_millis(3));
            // A debugger can hold a killed process, which then runs no more.
            left.retain(|pid| is_server(pid) && !(signal == Signal::SIGKILL && has_state(*pid, |it| it.state == 't')));
        }
        left.is_empty()
    };
    let (began, all) = (Instant::now(), find(settings));
    let main = Vec::from_iter(all.iter().copied().filter(|pid| is_main(*pid)));
    ends_after(Signal::SIGCONT, all, Duration::ZERO);
    // After its checkpoint, the server would wait for the slowest standby.
    let (mut has_checkpoint, interval) = (false, clean_timeout.min(Duration::from_millis(400)));
    while !ends_after(Signal::SIGINT, main.clone(), interval) && !has_checkpoint && began.elapsed() < clean_timeout {
        has_checkpoint = !geteuid().is_root() && directory::read_control(settings).is_ok_and(|it| it.is_clean);
    }
    ends_after(Signal::SIGQUIT, find(settings), EXIT_TIMEOUT.min(clean_timeout / 4));
    let timeout = EXIT_TIMEOUT.max(clean_timeout / 2);
    // The second round has the children that were started during the first.
    let [_, has_ended] = [(); 2].map(|()| ends_after(Signal::SIGKILL, find(settings), timeout));
    has_ended.then_some(()).ok_or(Error::Unkillable)
}
