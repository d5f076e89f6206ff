//! Session of `psql`. A new process for each query would double the time of a switchover.

use super::cannot;
use super::settings::{Settings, first_error};
use super::{Error, Result};
use std::io::{self, BufRead, BufReader, Read, Write};
use std::os::fd::OwnedFd;
use std::os::unix::net::UnixStream;
use std::process::{Child, Stdio};
use std::time::Duration;

/// Settings of the session, whatever the defaults of the server are.
const OPTIONS: &str = "-c search_path=pg_catalog -c statement_timeout=0 -c idle_session_timeout=0 \
    -c default_transaction_read_only=off -c default_transaction_isolation=read\\ committed";

/// Line that follows the output of each script.
const END: &str = "end-of-script";

pub(super) struct Psql {
    child: Child,
    stream: BufReader<UnixStream>,
}

impl Psql {
    /// Starts the program. The first script reports if it cannot connect.
    pub(super) fn start(settings: &Settings, connection: &str) -> Result<Psql> {
        let started = UnixStream::pair().and_then(|(own, other)| {
            let mut command = settings.command("psql");
            command.env("PGOPTIONS", OPTIONS).args(["-XAtqw", "--set=ON_ERROR_STOP=1", "--dbname", connection]);
            command.stdin(OwnedFd::from(other.try_clone()?)).stdout(OwnedFd::from(other)).stderr(Stdio::piped());
            Ok(Psql { child: command.spawn()?, stream: BufReader::new(own) })
        });
        started.map_err(cannot("run", "psql".as_ref()))
    }

    /// Runs statements that end with semicolons, and returns their rows. An error ends the session.
    pub(super) fn run(&mut self, script: &str, timeout: Option<Duration>) -> Result<Vec<String>> {
        self.exchange(script, timeout).map_err(|_| {
            let mut text = String::new();
            let _ = self.child.kill();
            let _ = self.child.stderr.take().map(|mut pipe| pipe.read_to_string(&mut text));
            Error::Program(first_error(&text))
        })
    }

    fn exchange(&mut self, script: &str, timeout: Option<Duration>) -> io::Result<Vec<String>> {
        self.stream.get_ref().set_read_timeout(timeout)?;
        self.stream.get_mut().write_all(format!("{script}\n\\echo {END}\n").as_bytes())?;
        let mut rows = Vec::new();
        for line in self.stream.by_ref().lines() {
            match line? {
                line if line == END => return Ok(rows),
                line => rows.push(line),
            }
        }
        Err(io::ErrorKind::UnexpectedEof.into())
    }
}

impl Drop for Psql {
    fn drop(&mut self) {
        // It has ended after an error. Otherwise it is idle, and closes its connection in order.
        let _ = self.stream.get_ref().shutdown(std::net::Shutdown::Write);
        let _ = self.child.wait();
    }
}
