//! Protocol between the processes of a sandbox: one request and one reply for each connection, as lines of JSON.

use nix::sys::epoll::{Epoll, EpollEvent, EpollFlags};
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::io::{self, BufRead, BufReader, ErrorKind, Read, Write};
use std::os::unix::net::{UnixListener, UnixStream};
use std::path::Path;
use std::time::Duration;

/// Maximum length of a request or reply, in bytes.
const MAX_LINE: usize = 16 * 1024;
/// Maximum number of connections. Another one replaces the oldest.
const MAX_CLIENTS: usize = 16;

/// Server for requests of other processes of the sandbox. It never waits for a client.
pub(crate) struct LineServer {
    listener: UnixListener,
    guests: Vec<LineClient>,
}

struct LineClient {
    stream: UnixStream,
    heard: Vec<u8>,
}

impl LineServer {
    /// Listens at `path`. `epoll` reports `data` whenever [`LineServer::serve`] must be called.
    pub(crate) fn listen(path: &Path, epoll: &Epoll, data: u64) -> io::Result<LineServer> {
        let listener = UnixListener::bind(path)?;
        listener.set_nonblocking(true)?;
        epoll.add(&listener, EpollEvent::new(EpollFlags::EPOLLIN, data))?;
        Ok(LineServer { listener, guests: Vec::new() })
    }

    /// Accepts new clients and replies to each complete request.
    pub(crate) fn serve(&mut self, epoll: &Epoll, data: u64, mut answer: impl FnMut(&str) -> String) {
        while let Ok((stream, _)) = self.listener.accept() {
            let watched = stream
                .set_nonblocking(true)
                .and_then(|()| Ok(epoll.add(&stream, EpollEvent::new(EpollFlags::EPOLLIN, data))?));
            if watched.is_ok() {
                if self.guests.len() == MAX_CLIENTS {
                    self.guests.remove(0);
                }
                self.guests.push(LineClient { stream, heard: Vec::new() });
            }
        }
        // Dropping a client closes its connection, which also removes it from `epoll`.
        self.guests.retain_mut(|guest| match guest.read_request() {
            Received::Nothing => true,
            Received::End => false,
            Received::Line(line) => {
                // The reply fits into the buffer of the socket. An error means that the client has disconnected.
                let _ = guest.stream.write_all(format!("{}\n", answer(&line)).as_bytes());
                false
            }
        });
    }
}

enum Received {
    Nothing,
    Line(String),
    End,
}

impl LineClient {
    fn read_request(&mut self) -> Received {
        let mut piece = [0; 1024];
        loop {
            match self.stream.read(&mut piece) {
                Ok(0) => return Received::End,
                Ok(count) => self.heard.extend_from_slice(&piece[..count]),
                Err(error) if error.kind() == ErrorKind::WouldBlock => break,
                Err(error) if error.kind() == ErrorKind::Interrupted => {}
                Err(_) => return Received::End,
            }
            if self.heard.contains(&b'\n') || self.heard.len() > MAX_LINE {
                break;
            }
        }
        match self.heard.iter().position(|byte| *byte == b'\n') {
            Some(end) => Received::Line(String::from_utf8_lossy(&self.heard[..end]).into_owned()),
            None if self.heard.len() > MAX_LINE => Received::End,
            None => Received::Nothing,
        }
    }
}

/// Sends a request to the server at `path` and waits up to `time_limit` for the reply.
///
/// # Errors
/// Fails if there is no server, no reply in time, or an invalid reply.
pub(crate) fn send_request<A: DeserializeOwned>(
    path: &Path,
    question: &impl Serialize,
    time_limit: Duration,
) -> io::Result<A> {
    let mut stream = UnixStream::connect(path)?;
    stream.set_read_timeout(Some(time_limit))?;
    stream.set_write_timeout(Some(time_limit))?;
    let mut line = serde_json::to_vec(question).map_err(io::Error::other)?;
    line.push(b'\n');
    stream.write_all(&line)?;
    let mut answer = String::new();
    let read = BufReader::new(stream.take(MAX_LINE as u64)).read_line(&mut answer);
    match read {
        Ok(0) => Err(io::Error::new(ErrorKind::UnexpectedEof, "connection closed before a reply")),
        Ok(_) => serde_json::from_str(&answer).map_err(io::Error::other),
        Err(error) if matches!(error.kind(), ErrorKind::WouldBlock | ErrorKind::TimedOut) => {
            Err(io::Error::new(ErrorKind::TimedOut, format!("no reply within {} s", time_limit.as_secs())))
        }
        Err(error) => Err(error),
    }
}
