//! Requests of the agent's actions to the supervisor, over a socket next to that of the daemon.

use super::cannot;
use super::settings::{Reloadable, Settings};
use super::{AGENT, Error, Result, SUPERVISE};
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
use std::process::{Command, Stdio};
use std::time::Duration;

/// Action for the supervisor. Durations are the timeouts of a clean shutdown.
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum Request {
    Start,
    Monitor,
    Reload(Reloadable),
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
        Ok((read_line(&stream, Some(Duration::from_secs(5)))?, Caller(stream)))
    }

    pub(super) fn reply(self, reply: &Reply) {
        // The action may have timed out.
        let _ = write_line(&self.0, reply);
    }

    pub(super) fn finish(self, result: Result) {
        self.reply(&result.map_or_else(|why| (Outcome::Error, Some(why.to_string())), |()| (Outcome::Ok, None)));
    }
}

pub(super) fn write_line(mut stream: &UnixStream, value: &impl Serialize) -> io::Result<()> {
    stream.write_all((serde_json::to_string(value)? + "\n").as_bytes())
}

pub(super) fn read_line<T: DeserializeOwned>(stream: &UnixStream, timeout: Option<Duration>) -> io::Result<T> {
    stream.set_read_timeout(timeout)?;
    Ok(serde_json::from_str(&BufReader::new(stream).lines().next().ok_or(io::ErrorKind::UnexpectedEof)??)?)
}

/// Returns the command for another action of this agent.
pub(super) fn own_command(action: &str) -> io::Result<Command> {
    let mut command = Command::new(std::env::current_exe()?);
    command.args([resource_agents::ocf::OWN_COMMAND, AGENT, action]);
    Ok(command)
}

/// Sends a request, and waits for the reply.
pub(super) fn send(settings: &Settings, request: Request, timeout: Duration) -> Result<Reply> {
    let stream = UnixStream::connect(&settings.socket).map_err(|_| Error::NoSupervisor)?;
    let reply = write_line(&stream, &request).and_then(|()| read_line(&stream, Some(timeout)));
    reply.map_err(|_| Error::SilentSupervisor)
}

/// Returns the ID of the supervisor and of its process group, if it runs.
pub(super) fn supervisor_pid(settings: &Settings) -> Option<Pid> {
    let pid = getsockopt(&UnixStream::connect(&settings.socket).ok()?, sockopt::PeerCredentials).ok()?.pid();
    (pid > 1).then(|| Pid::from_raw(pid))
}

/// Starts the supervisor unless it runs, and waits until it accepts requests.
pub(super) fn spawn_supervisor(settings: &Settings) -> Result {
    if supervisor_pid(settings).is_some() {
        return Ok(());
    }
    let child = own_command(SUPERVISE)
        .and_then(|mut it| it.process_group(0).stdout(Stdio::null()).stderr(Stdio::piped()).spawn());
    let child = child.map_err(cannot("start", SUPERVISE.as_ref()))?;
    let mut error = String::new();
    let _ = child.stderr.map(|mut pipe| pipe.read_to_string(&mut error));
    if error.is_empty() { Ok(()) } else { Err(Error::of_cluster(error.trim_start_matches("ocf-exit-reason:"))) }
}

/// Opens the socket of the supervisor, which the owner cannot reach.
pub(super) fn listen(settings: &Settings) -> Result<UnixListener> {
    let path = &settings.socket;
    let _ = fs::remove_file(path);
    let parent = DirBuilder::new().recursive(true).mode(0o700).create(path.with_file_name(""));
    parent.and_then(|()| UnixListener::bind(path)).map_err(cannot("create", path))
}
