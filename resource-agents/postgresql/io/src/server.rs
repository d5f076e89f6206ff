//! Start of the server, and the settings that the agent passes to it.

use super::peers::Endpoint;
use super::settings::{Settings, cannot, error_in, output};
use super::{Result, access, directory, processes, query};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use postgresql::Nodes;
use std::fs;
use std::io::{BufRead, BufReader, Read};
use std::os::unix::net::UnixDatagram;
use std::os::unix::process::CommandExt;
use std::process::{Command, Stdio};
use std::thread::{self, JoinHandle};
use std::time::Duration;

/// File in the data directory with which the server starts as a standby.
pub(super) const STANDBY_SIGNAL: &str = "standby.signal";

/// File in the data directory that describes the running server.
const PID_FILE: &str = "postmaster.pid";

/// Settings that the operator's files can replace.
const DEFAULTS: &str = "listen_addresses = '*'
wal_keep_size = 1GB
wal_sender_timeout = 5s
wal_receiver_timeout = 5s
wal_receiver_status_interval = 1s
wal_retrieve_retry_interval = 1s";

/// Maximum length of a message in the log, in bytes.
const MAX_LINE: u64 = 8192;

/// Writes a line to the log of the host.
pub(super) fn log(settings: &Settings, line: &str) {
    let _ = UnixDatagram::unbound().and_then(|socket| {
        socket.set_write_timeout(Some(Duration::from_millis(100)))?;
        socket.send_to(format!("<30>{}: {line}", settings.name).as_bytes(), "/dev/log")
    });
}

/// Returns the value of `synchronous_standby_names` for these standbys.
pub(super) fn standby_names(standbys: &Nodes) -> String {
    let names = api::join_names(standbys.iter().map(|node| format!("\"{node}\"")));
    if names.is_empty() { names } else { format!("ANY 1 ({names})") }
}

/// Returns the value of `primary_conninfo` for this instance to follow.
pub(super) fn upstream_setting(settings: &Settings, upstream: Option<&Endpoint>) -> String {
    upstream.map(|it| query::connection_string(settings, it, settings.node.as_str())).unwrap_or_default()
}

/// Writes the main configuration file, which includes that of the operator. A server that starts can miss the
/// change, so callers compare its settings later.
pub(super) fn configure(settings: &Settings, upstream: Option<&Endpoint>, standbys: &Nodes) -> Result {
    let text = format!(
        "# Written by paceline. Change the included file instead.\n{DEFAULTS}\ninclude '{}/postgresql.conf'\n\
         primary_conninfo = '{}'\nprimary_slot_name = ''\nsynchronous_standby_names = '{}'\n",
        settings.config.display(),
        upstream_setting(settings, upstream).replace('\'', "''"),
        standby_names(standbys)
    );
    if directory::replace_file(&settings.work.join("postgresql.conf"), &text)? {
        reload(settings);
    }
    Ok(())
}

/// Makes the server read its configuration. A standby then tries to connect at once.
pub(super) fn reload(settings: &Settings) {
    let _ = postmaster(settings).map(|pid| kill(pid, Signal::SIGHUP));
}

/// Returns the command `postgres` for this instance, after the options that must come `first`.
pub(super) fn command(settings: &Settings, first: &[&str]) -> Command {
    // After a reboot, another process can have the ID in this file.
    if processes::find(settings).is_empty() {
        let _ = fs::remove_file(settings.data.join(PID_FILE));
    }
    let mut command = settings.command("postgres");
    command.current_dir(&settings.data).args(first).arg("-D").arg(&settings.config).args([
        format!("--config-file={}/postgresql.conf", settings.work.display()),
        format!("--data-directory={}", settings.data.display()),
        format!("--port={}", settings.port),
    ]);
    command.args([
        "--hot-standby=on",
        "--wal-log-hints=on",
        "--recovery-target-timeline=latest",
        "--recovery-min-apply-delay=0",
    ]);
    // A standby would follow the timeline that a test of a backup has left in the archive.
    command.arg("--restore-command=");
    command
}

/// Starts the server. The thread ends with it, and returns its last error.
pub(super) fn start(
    settings: &Settings,
    options: &[String],
    on_exit: impl FnOnce() + Send + 'static,
) -> Result<JoinHandle<String>> {
    *processes::STARTED_IN.lock().expect("a panic ends the process") = directory::open(&settings.data).ok();
    let options = [options, &access::prepare_tls(settings)?].concat();
    let child =
        command(settings, &[]).args(options).process_group(0).stdout(Stdio::null()).stderr(Stdio::piped()).spawn();
    let (mut child, settings) = (child.map_err(cannot("start", &settings.data))?, settings.clone());
    let mut pipe = BufReader::new(child.stderr.take().expect("it is piped"));
    let reader = thread::spawn(move || {
        let (mut error, mut is_port_used, mut bytes) = (None, false, Vec::new());
        while pipe.by_ref().take(MAX_LINE).read_until(b'\n', &mut bytes).is_ok_and(|length| length > 0) {
            let line = String::from_utf8_lossy(&bytes);
            log(&settings, line.trim_end());
            // The server refuses clients with such messages while it starts or stops.
            error = error_in(&line).filter(|it| !it.starts_with("the database system is")).map(str::to_owned).or(error);
            // The fatal error that follows does not name the port.
            is_port_used |= line.contains("Address already in use");
            bytes.clear();
        }
        is_port_used.then(|| format!("another server uses the port {}", settings.port)).or(error)
    });
    Ok(thread::spawn(move || {
        let status = child.wait().map_or_else(|error| error.to_string(), |status| status.to_string());
        on_exit();
        reader.join().ok().flatten().unwrap_or(status)
    }))
}

/// Completes the crash recovery without clients. This appends to the log, so it is only for the former primary of the
/// timeline, and for a log that is rewound afterwards.
pub(super) fn recover(settings: &Settings) -> Result {
    let _ = fs::remove_file(settings.data.join(STANDBY_SIGNAL));
    // The checkpoint must not delete the segments that a rewind reads.
    output(command(settings, &["--single"]).args(["--wal-keep-size=100TB", "template1"])).map(drop)
}

fn pid_file_line(settings: &Settings, at: usize) -> Option<String> {
    directory::read(&settings.data.join(PID_FILE)).ok()?.lines().nth(at).map(|line| line.trim().to_owned())
}

/// Returns the main process of the server, if it runs.
pub(super) fn postmaster(settings: &Settings) -> Option<Pid> {
    let pid = Pid::from_raw(pid_file_line(settings, 0)?.parse().ok()?);
    processes::works_in(settings, pid, &[fs::metadata(&settings.data).ok()?]).then_some(pid)
}

/// Returns the directory of the server's socket, once it accepts connections.
pub(super) fn socket_directory(settings: &Settings) -> Option<String> {
    pid_file_line(settings, 7).filter(|state| state == "ready").and(pid_file_line(settings, 4))
}
