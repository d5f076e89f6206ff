//! Start of the server, and the settings that the agent passes to it.

use super::cannot;
use super::settings::{Settings, output};
use super::{Error, Result, access, directory, messages, processes, query};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use postgresql::{Endpoint, Replicating, Server, standby_names};
use std::fs;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Command, Stdio};
use std::thread::{self, JoinHandle};
use std::time::Duration;

/// File in the data directory with which the server starts as a standby.
pub(super) const STANDBY_SIGNAL: &str = "standby.signal";

/// File in the data directory with which the server restores a backup.
pub(super) const RECOVERY_SIGNAL: &str = "recovery.signal";

/// File in the data directory that describes the running server.
const PID_FILE: &str = "postmaster.pid";

/// Settings that the operator's files can replace.
const DEFAULTS: &str = "listen_addresses = '*'
wal_keep_size = 1GB
restart_after_crash = off
wal_receiver_status_interval = 1s
wal_retrieve_retry_interval = 1s";

/// Further default from PostgreSQL 16 on. A rewind needs a connection, also while clients use all others.
const RESERVED_CONNECTIONS: &str = "reserved_connections = 2\n";

/// Further defaults of a standby. On a primary, they would end a slot or a subscription that is only slow.
const STANDBY_LIMITS: &str = "max_slot_wal_keep_size = 4GB\nwal_receiver_timeout = 5s\n";

/// Option with which the primary soon notices the loss of a standby. For the whole server, it would disconnect each
/// logical subscriber that needs longer for a transaction, again and again.
const SENDER_TIMEOUT: &str = " options='-c wal_sender_timeout=5s'";

/// Writes a line to the log of the host.
pub(super) fn log(settings: &Settings, line: &str) {
    client::supervisor::log(&settings.name, line);
}

/// Returns the value of `primary_conninfo` for this instance to follow.
pub(super) fn upstream_setting(settings: &Settings, upstream: Option<&Endpoint>) -> String {
    upstream
        .map(|it| query::connection_string(settings, it, settings.node.as_str()) + SENDER_TIMEOUT)
        .unwrap_or_default()
}

/// Returns a line of `postgresql.conf`.
pub(super) fn format_setting(name: &str, value: &str) -> String {
    format!("{name} = '{}'\n", value.replace('\\', "\\\\").replace('\'', "''").replace('\n', "\\n"))
}

/// Writes the main configuration file, which includes a file of the operator. A server that starts can miss the
/// change, so callers compare its settings later.
pub(super) fn configure(settings: &Settings, included: &Path, role: &Replicating) -> Result {
    let (upstream, uses_slot, standbys, slots, limit) = match role {
        // No standby has this name, so nothing is acknowledged after a promotion by hand.
        Replicating::From(upstream, uses_slot) => {
            (upstream.as_ref(), *uses_slot, &[settings.node.clone()].into(), &[][..], STANDBY_LIMITS)
        }
        Replicating::To(standbys, slots) => (None, false, standbys, &slots[..], ""),
    };
    let reserved = if settings.version() >= Some(16) { RESERVED_CONNECTIONS } else { "" };
    let mut text = format!(
        "# Written by paceline. Change the cluster file or the included file instead.\n{DEFAULTS}\n{reserved}{limit}\
         include '{}'\n{}",
        included.display(),
        settings.cluster_settings()
    );
    text += &format_setting("primary_conninfo", &upstream_setting(settings, upstream));
    text += &format_setting("synchronous_standby_names", &standby_names(standbys));
    text += &format_setting(
        "primary_slot_name",
        &if uses_slot { postgresql::slot_of(&settings.node) } else { String::new() },
    );
    text.extend(uses_slot.then_some("sync_replication_slots = on\nhot_standby_feedback = on\n"));
    // Some versions refuse the name of a missing slot.
    let slots = Vec::from_iter(slots.iter().filter(|it| settings.data.join("pg_replslot").join(it).exists()).cloned());
    text.extend(slots.first().map(|_| format_setting("synchronized_standby_slots", &slots.join(","))));
    if directory::replace_file(&settings.work.join("postgresql.conf"), &text)? {
        reload(settings);
    }
    Ok(())
}

/// Makes the server read its configuration. A standby then tries to connect at once.
pub(super) fn reload(settings: &Settings) {
    let _ = postmaster(settings).map(|pid| kill(pid, Signal::SIGHUP));
}

/// Returns the command `postgres` with the `postgresql.conf` in a directory, after the options that must come `first`.
pub(super) fn plain_command(settings: &Settings, first: &[&str], directory: &Path) -> Command {
    let mut command = settings.command("postgres");
    command.current_dir(&settings.data).args(first).arg("-D").arg(&settings.config).args([
        format!("--config-file={}/postgresql.conf", directory.display()),
        format!("--data-directory={}", settings.data.display()),
        format!("--port={}", settings.port),
    ]);
    command
}

/// Returns the value of a setting in the configuration files.
pub(super) fn show(settings: &Settings, name: &str) -> Result<String> {
    output(&mut plain_command(settings, &["-C", name], &settings.work)).map(|it| it.trim().to_owned())
}

/// Returns the command that runs the server, after the options that must come `first`.
fn command(settings: &Settings, first: &[&str]) -> Command {
    // After a reboot, another process can have the ID in this file.
    if processes::find(settings).is_empty() {
        let _ = fs::remove_file(settings.data.join(PID_FILE));
    }
    let mut command = plain_command(settings, first, &settings.work);
    command.args(["--wal-log-hints=on", "--recovery-min-apply-delay=0"]);
    if settings.data.join(RECOVERY_SIGNAL).exists() {
        command.args(["--hot-standby=off", "--listen-addresses=", "--recovery-target-action=promote"]);
        return command;
    }
    // A standby would follow the timeline that a test of a backup has left in the archive, and stop at the target of
    // the last restore.
    command.args(["--hot-standby=on", "--restore-command=", "--recovery-target-timeline=latest"]);
    command.args(["", "-lsn", "-name", "-time", "-xid"].map(|it| format!("--recovery-target{it}=")));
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
    let (pipe, own) = (child.stderr.take().expect("it is piped"), settings.clone());
    let reader = thread::spawn(move || messages::forward(&own, pipe));
    Ok(thread::spawn(move || {
        let status = child.wait().map_or_else(|error| error.to_string(), |status| status.to_string());
        on_exit();
        reader.join().ok().flatten().or_else(|| messages::read_collected(&settings)).unwrap_or(status)
    }))
}

/// Starts the server, and waits until it is a primary or a standby that accepts connections.
pub(super) fn start_and_wait(settings: &Settings, on_exit: impl FnOnce() + Send + 'static) -> Result {
    let server = start(settings, &[], on_exit)?;
    while find_closed(settings).is_some() {
        if server.is_finished() {
            return Err(Error::NoStart(server.join().unwrap_or_default()));
        }
        thread::sleep(Duration::from_millis(10));
    }
    Ok(())
}

/// Completes the crash recovery without clients. This appends to the log, so it is only for one that is rewound
/// afterwards.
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

/// Returns the state of a server that is certainly not open.
pub(super) fn find_closed(settings: &Settings) -> Option<Server> {
    match postmaster(settings).map(|_| pid_file_line(settings, 7).unwrap_or_default()).as_deref() {
        None => Some(Server::Absent),
        Some("ready") => None,
        Some("stopping") => Some(Server::Stopping),
        Some(_) => Some(Server::Closed),
    }
}

/// Returns the directory of the server's socket, once it accepts connections.
pub(super) fn socket_directory(settings: &Settings) -> Option<String> {
    pid_file_line(settings, 7).filter(|state| state == "ready").and(pid_file_line(settings, 4))
}
