//! Process that a built-in agent leaves running from its start to its stop. The other actions are requests to it, over
//! a socket that only the user of the daemon can open.

use crate::{DaemonOptions, Output};
use api::control::EventQuery;
use nix::sys::signal::{Signal, killpg};
use nix::sys::socket::{getsockopt, sockopt};
use nix::unistd::Pid;
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::fs::{self, DirBuilder};
use std::io::{self, BufRead, BufReader, Read, Write};
use std::os::unix::fs::DirBuilderExt;
use std::os::unix::net::{UnixDatagram, UnixListener, UnixStream};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

/// Socket of a supervisor.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Supervisor(PathBuf);

/// Action that waits for its reply.
#[derive(Debug)]
pub struct Caller(UnixStream);

impl Supervisor {
    /// Returns the supervisor of a service with this agent. Its socket is near that of the daemon.
    #[must_use]
    pub fn new(agent: &str, service: &str) -> Supervisor {
        let daemon = PathBuf::from(std::env::var_os("PACELINE_SOCKET").unwrap_or_default());
        Supervisor(daemon.with_file_name(agent).join(service))
    }

    /// Returns the path of the socket.
    #[must_use]
    pub fn path(&self) -> &Path {
        &self.0
    }

    /// Returns the ID of the process and of its group, if it runs.
    #[must_use]
    pub fn pid(&self) -> Option<Pid> {
        let pid = getsockopt(&UnixStream::connect(&self.0).ok()?, sockopt::PeerCredentials).ok()?.pid();
        (pid > 1).then(|| Pid::from_raw(pid))
    }

    /// Kills the process with its children. Returns `false` if there is none.
    pub fn kill(&self) -> bool {
        self.pid().is_some_and(|pid| killpg(pid, Signal::SIGKILL).is_ok())
    }

    /// Starts the process unless it runs, and waits until it has called [`end_start`]. Fails with what it has printed.
    pub fn spawn(&self, command: io::Result<Command>) -> Result<(), String> {
        if self.pid().is_some() {
            return Ok(());
        }
        let child = command.and_then(|mut it| it.process_group(0).stdout(Stdio::null()).stderr(Stdio::piped()).spawn());
        let child = child.map_err(|error| format!("cannot start the supervisor: {error}"))?;
        let mut error = String::new();
        let _ = child.stderr.map(|mut pipe| pipe.read_to_string(&mut error));
        if error.is_empty() { Ok(()) } else { Err(error.trim_start_matches("ocf-exit-reason:").to_owned()) }
    }

    /// Opens the socket.
    pub fn listen(&self) -> io::Result<UnixListener> {
        let _ = fs::remove_file(&self.0);
        DirBuilder::new().recursive(true).mode(0o700).create(self.0.with_file_name(""))?;
        UnixListener::bind(&self.0)
    }

    /// Sends a request, and waits for the reply. Returns `None` if the process does not run.
    pub fn send<T: DeserializeOwned>(&self, request: &impl Serialize, timeout: Duration) -> Option<io::Result<T>> {
        let stream = UnixStream::connect(&self.0).ok()?;
        Some(write_line(&stream, request).and_then(|()| read_line(&stream, Some(timeout))))
    }
}

impl Caller {
    /// Waits for the next request.
    pub fn accept<T: DeserializeOwned>(listener: &UnixListener) -> io::Result<(T, Caller)> {
        let (stream, _) = listener.accept()?;
        Ok((read_line(&stream, Some(Duration::from_secs(5)))?, Caller(stream)))
    }

    /// Sends the reply. The action may have timed out.
    pub fn reply(self, reply: &impl Serialize) {
        let _ = write_line(&self.0, reply);
    }
}

/// Lets [`Supervisor::spawn`] return, which waits until the standard error of this process is closed.
pub fn end_start() -> io::Result<()> {
    Ok(nix::unistd::dup2_stderr(io::stdout())?)
}

/// Writes a value as a line of JSON.
pub fn write_line(mut stream: &UnixStream, value: &impl Serialize) -> io::Result<()> {
    stream.write_all((serde_json::to_string(value)? + "\n").as_bytes())
}

/// Reads a line of JSON.
pub fn read_line<T: DeserializeOwned>(stream: &UnixStream, timeout: Option<Duration>) -> io::Result<T> {
    stream.set_read_timeout(timeout)?;
    Ok(serde_json::from_str(&BufReader::new(stream).lines().next().ok_or(io::ErrorKind::UnexpectedEof)??)?)
}

/// Calls `wake` after each event of the cluster.
pub fn follow_events(wake: impl Fn()) -> ! {
    loop {
        if let Ok(mut client) = DaemonOptions::default().connect(&Output::new())
            && client.subscribe(EventQuery::default()).is_ok()
        {
            while client.next_event(Duration::from_secs(60)).is_ok() {
                wake();
            }
        }
        std::thread::sleep(Duration::from_millis(200));
    }
}

/// Writes a line of a service to the log of the host.
pub fn log(service: &str, line: &str) {
    let _ = UnixDatagram::unbound().and_then(|socket| {
        socket.set_write_timeout(Some(Duration::from_millis(100)))?;
        socket.send_to(format!("<30>{service}: {line}").as_bytes(), "/dev/log")
    });
}
