//! Requests of the agent's actions to the supervisor, over a socket next to that of the daemon.

use super::settings::{Settings, as_daemon, cannot};
use super::{AGENT, Result, SUPERVISE};
use nix::sys::socket::{getsockopt, sockopt};
use nix::unistd::Pid;
use resource_agents::Outcome;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::fs::{self, DirBuilder};
use std::io::{self, BufRead, BufReader, Read, Write};
use std::os::unix::fs::DirBuilderExt;
use std::os::unix::net::{UnixListener, UnixStream};
use std::os::unix::process::CommandExt;
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::time::Duration;

/// Action for the supervisor. Durations are the timeouts of a clean shutdown.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(super) enum Request {
    Start,
    Monitor,
    Promote,
    Demote(Duration),
    Stop(Duration),
}

/// Outcome of an action, and the reason of a failure.
pub(super) type Reply = (Outcome, Option<String>);

/// Action that waits for its reply.
pub(super) struct Caller(UnixStream);

impl Caller {
    pub(super) fn accept(listener: &UnixListener) -> io::Result<(Request, Caller)> {
        let (stream, _) = listener.accept()?;
        Ok((read_line(&stream, Duration::from_secs(5))?, Caller(stream)))
    }

    pub(super) fn reply(self, reply: &Reply) {
        // The action may have timed out.
        let _ = write_line(&self.0, reply);
    }

    pub(super) fn finish(self, result: Result) {
        self.reply(&result.map_or_else(|why| (Outcome::Error, Some(why)), |()| (Outcome::Ok, None)));
    }
}

fn write_line(mut stream: &UnixStream, value: &impl Serialize) -> io::Result<()> {
    stream.write_all((serde_json::to_string(value)? + "\n").as_bytes())
}

fn read_line<T: DeserializeOwned>(stream: &UnixStream, timeout: Duration) -> io::Result<T> {
    stream.set_read_timeout(Some(timeout))?;
    Ok(serde_json::from_str(&BufReader::new(stream).lines().next().ok_or(io::ErrorKind::UnexpectedEof)??)?)
}

fn socket_path(settings: &Settings) -> PathBuf {
    let daemon = PathBuf::from(std::env::var_os("PACELINE_SOCKET").unwrap_or_default());
    daemon.with_file_name(AGENT).join(&settings.name)
}

fn connect(settings: &Settings) -> io::Result<UnixStream> {
    as_daemon(|| UnixStream::connect(socket_path(settings)))
}

/// Sends a request, and waits for the reply.
pub(super) fn send(settings: &Settings, request: Request, timeout: Duration) -> Result<Reply> {
    let stream =
        connect(settings).map_err(|_| "the server was started outside of the cluster, or its supervisor was killed")?;
    let reply = write_line(&stream, &request).and_then(|()| read_line(&stream, timeout));
    reply.map_err(|_| "the supervisor of the server does not reply".to_owned())
}

/// Returns the ID of the supervisor and of its process group, if it runs.
pub(super) fn supervisor_pid(settings: &Settings) -> Option<Pid> {
    let pid = getsockopt(&connect(settings).ok()?, sockopt::PeerCredentials).ok()?.pid();
    (pid > 1).then(|| Pid::from_raw(pid))
}

/// Starts the supervisor unless it runs, and waits until it accepts requests.
pub(super) fn spawn_supervisor(settings: &Settings) -> Result {
    if supervisor_pid(settings).is_some() {
        return Ok(());
    }
    let program = std::env::current_exe().map_err(|error| error.to_string())?;
    let mut command = Command::new(&program);
    command
        .args([resource_agents::ocf::OWN_COMMAND, AGENT, SUPERVISE])
        .process_group(0)
        .stdout(Stdio::null())
        .stderr(Stdio::piped());
    let child = as_daemon(|| command.spawn()).map_err(cannot("run", &program))?;
    let mut error = String::new();
    let _ = child.stderr.map(|mut pipe| pipe.read_to_string(&mut error));
    if error.is_empty() { Ok(()) } else { Err(error.trim_start_matches("ocf-exit-reason:").to_owned()) }
}

/// Opens the socket of the supervisor, and closes the pipe for which [`spawn_supervisor`] waits.
pub(super) fn listen(settings: &Settings) -> Result<UnixListener> {
    let path = socket_path(settings);
    let listener = as_daemon(|| {
        DirBuilder::new().recursive(true).mode(0o700).create(path.with_file_name(""))?;
        let _ = fs::remove_file(&path);
        let listener = UnixListener::bind(&path)?;
        nix::unistd::dup2_stderr(io::stdout())?;
        Ok(listener)
    });
    listener.map_err(cannot("create", &path))
}
