//! A client in its own network namespace that sends a request to a service every 20 ms.

use super::hosts::SERVICE;
use nix::sched::{CloneFlags, setns};
use std::cell::Cell;
use std::io::{Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::process::{Command, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::mpsc::{Receiver, RecvTimeoutError, channel};
use std::time::{Duration, Instant};

const PERIOD: Duration = Duration::from_millis(20);
/// Default timeout for each reply.
pub const REPLY_TIMEOUT: Duration = Duration::from_millis(100);

/// Kind of request that a client sends.
#[derive(Clone)]
pub enum ClientRequest {
    /// Any page of a web server.
    Page,
    /// A session with PostgreSQL. A database that is starting up refuses it.
    Session,
    /// Shell command. `$0` is the number of the request.
    Command(String),
}

/// Times of successful replies. Dropping the value stops the client.
pub struct Client {
    answers: Receiver<Instant>,
    /// Time of the last reply that was read from `answers`.
    last: Cell<Option<Instant>>,
    failures: Arc<AtomicUsize>,
    stop: Arc<AtomicBool>,
}

impl Client {
    /// Starts sending requests from the network namespace `namespace`.
    pub fn start(namespace: &str, question: ClientRequest) -> Result<Client, String> {
        Client::start_with_timeout(namespace, question, REPLY_TIMEOUT)
    }

    /// Like [`Client::start`], with a timeout for each reply.
    pub fn start_with_timeout(
        namespace: &str,
        question: ClientRequest,
        time_limit: Duration,
    ) -> Result<Client, String> {
        let file = std::fs::File::open(format!("/run/netns/{namespace}")).map_err(|e| format!("{namespace}: {e}"))?;
        let (sender, answers) = channel();
        let (stop, failures) = (Arc::new(AtomicBool::new(false)), Arc::new(AtomicUsize::new(0)));
        let (stopping, failed) = (stop.clone(), failures.clone());
        std::thread::spawn(move || {
            // The network namespace is that of this thread only.
            setns(file, CloneFlags::CLONE_NEWNET).expect("root may enter a network namespace that exists");
            let mut next = Instant::now();
            for number in 0.. {
                if stopping.load(Ordering::Relaxed) {
                    return;
                }
                let succeeded = match &question {
                    ClientRequest::Page => send_request(80, b"GET / HTTP/1.0\r\n\r\n", b"HTTP/1.", time_limit),
                    ClientRequest::Session => send_request(5432, SESSION, b"R\0\0\0\x08\0\0\0\0", time_limit),
                    ClientRequest::Command(line) => run_command(line, number, time_limit),
                };
                if !succeeded {
                    failed.fetch_add(1, Ordering::Relaxed);
                } else if sender.send(Instant::now()).is_err() {
                    return;
                }
                next = (next + PERIOD).max(Instant::now());
                std::thread::sleep(next.saturating_duration_since(Instant::now()));
            }
        });
        Ok(Client { answers, last: Cell::new(None), failures, stop })
    }

    /// Returns the number of requests without a successful reply.
    pub fn failures(&self) -> usize {
        self.failures.load(Ordering::Relaxed)
    }

    /// Waits for the next reply and returns its time.
    pub fn next_reply(&self, time_limit: Duration) -> Result<Instant, String> {
        match self.answers.recv_timeout(time_limit) {
            Ok(at) => {
                self.last.set(Some(at));
                Ok(at)
            }
            Err(RecvTimeoutError::Timeout) => Err(format!("no reply within {} s", time_limit.as_secs())),
            Err(RecvTimeoutError::Disconnected) => Err("the client has stopped".into()),
        }
    }

    /// Reads replies until one comes after a pause of more than `least`, and returns that pause. Starts with the last
    /// reply that [`Client::next_reply`] returned.
    pub fn outage(&self, least: Duration, time_limit: Duration) -> Result<Duration, String> {
        let deadline = Instant::now() + time_limit;
        let mut last = self.last.get().ok_or("no reply was read before the outage")?;
        while Instant::now() < deadline {
            let next = self.next_reply(time_limit)?;
            if next - last > least {
                return Ok(next - last);
            }
            last = next;
        }
        Err(format!("no pause of more than {} ms within {} s", least.as_millis(), time_limit.as_secs()))
    }

    /// Waits until the service replies. Returns the longest pause since the last reply that was read.
    pub fn longest_pause(&self, time_limit: Duration) -> Result<Duration, String> {
        let now = Instant::now();
        let mut last = self.last.get().ok_or("no reply was read before the pause")?;
        let mut longest = Duration::ZERO;
        while last < now {
            let next = self.next_reply(time_limit)?;
            longest = longest.max(next - last);
            last = next;
        }
        Ok(longest)
    }
}

impl Drop for Client {
    fn drop(&mut self) {
        self.stop.store(true, Ordering::Relaxed);
    }
}

/// First message of a session with PostgreSQL: length, protocol version 3.0, user and database.
const SESSION: &[u8] = b"\0\0\0\x29\0\x03\0\0user\0postgres\0database\0postgres\0\0";

/// Returns `true` if the service sends the expected reply. For PostgreSQL, this is `AuthenticationOk`.
fn send_request(port: u16, request: &[u8], expected: &[u8], time_limit: Duration) -> bool {
    let get = || -> std::io::Result<bool> {
        let address: SocketAddr = format!("{SERVICE}:{port}").parse().expect("a literal address");
        let mut stream = TcpStream::connect_timeout(&address, time_limit)?;
        stream.set_read_timeout(Some(time_limit))?;
        stream.write_all(request)?;
        let mut reply = vec![0_u8; expected.len()];
        stream.read_exact(&mut reply)?;
        Ok(reply == expected)
    };
    get().unwrap_or(false)
}

/// Returns `true` if the command succeeds in time.
fn run_command(line: &str, number: u32, time_limit: Duration) -> bool {
    let mut command = Command::new("timeout");
    command.args([&time_limit.as_secs_f32().to_string(), "sh", "-c", line, &number.to_string()]);
    command.stdout(Stdio::null()).stderr(Stdio::null()).status().is_ok_and(|status| status.success())
}
