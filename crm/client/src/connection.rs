//! HTTP connection to a daemon.

use api::audit::{CLAIM_HEADER, ClientClaim, mask_command};
use api::control::{ControlRequest, ROLE_HEADER, Right};
use config::AccessRole;
use http_body_util::{BodyExt, Full};
use hyper::body::{Bytes, Incoming};
use hyper::client::conn::http1::{SendRequest, handshake};
use hyper::header::HOST;
use hyper::{Request, Response};
use hyper_util::rt::TokioIo;
use nix::unistd::{User, getuid};
use std::io;
use std::os::unix::net::UnixStream;
use std::pin::Pin;
use std::sync::OnceLock;
use std::time::Duration;
use tokio::runtime::{Builder, Runtime};
use tokio::time::timeout;

/// Prefix of the objects in a stream of events.
const EVENT_PREFIX: &[u8] = b"data: ";

/// Set if an operator runs this program, and not an agent.
static OPERATOR: OnceLock<()> = OnceLock::new();

/// Declares that the requests of this program are those of an operator.
pub fn declare_operator() {
    OPERATOR.get_or_init(|| ());
}

/// Describes this program for `paceline audit`.
fn own_claim(is_edit: bool) -> ClientClaim {
    let mut words = std::env::args_os().map(|word| word.to_string_lossy().into_owned());
    let program = words.next().and_then(|path| path.rsplit('/').next().map(str::to_owned));
    if OPERATOR.get().is_none() {
        return ClientClaim { is_agent: true, is_edit, from: None, command: program };
    }
    let user = std::env::var("SUDO_USER").ok().or_else(|| Some(User::from_uid(getuid()).ok()??.name));
    let host = std::fs::read_to_string("/proc/sys/kernel/hostname").unwrap_or_default();
    let command = Some(mask_command(&Vec::from_iter(program.into_iter().chain(words))));
    ClientClaim { is_agent: false, is_edit, from: user.map(|user| format!("{user}@{}", host.trim())), command }
}

/// Head of a response that may not have arrived yet.
type ResponseHead = Pin<Box<dyn Future<Output = hyper::Result<Response<Incoming>>> + Send>>;

/// Connection that has one request at a time.
pub(super) struct Connection {
    runtime: Runtime,
    sender: SendRequest<Full<Bytes>>,
    response: PendingResponse,
}

/// Response to the last request.
#[derive(Default)]
struct PendingResponse {
    head: Option<ResponseHead>,
    body: Option<Incoming>,
    /// Role of the user, once the head has arrived.
    role: Option<AccessRole>,
    /// Received part of the body that was not returned yet.
    text: Vec<u8>,
    /// Number of bytes at the start of `text` that were returned, and of those without the end of a line.
    read: (usize, usize),
}

impl Connection {
    pub(super) fn new(stream: UnixStream) -> io::Result<Connection> {
        stream.set_nonblocking(true)?;
        let runtime = Builder::new_current_thread().enable_all().build()?;
        let sender = runtime.block_on(async {
            let stream = TokioIo::new(tokio::net::UnixStream::from_std(stream)?);
            let (sender, connection) = handshake(stream).await.map_err(io::Error::other)?;
            // The sender returns the errors of the connection.
            tokio::spawn(connection);
            Ok::<_, io::Error>(sender)
        })?;
        Ok(Connection { runtime, sender, response: PendingResponse::default() })
    }

    /// Sends a request. The response to the previous one must be complete.
    pub(super) fn send(&mut self, request: &ControlRequest) -> io::Result<()> {
        let (path, body) = request.to_http();
        let mut head = Request::post(path).header(HOST, "localhost");
        if request.required_right() != Right::Read {
            head = head.header(
                CLAIM_HEADER,
                own_claim(matches!(request, ControlRequest::Apply { is_edit: true, .. })).to_header(),
            );
        }
        let request = head.body(Full::new(body.into())).map_err(io::Error::other)?;
        let head = self.runtime.block_on(async {
            if let Some(body) = self.response.body.take() {
                body.collect().await?;
            }
            self.sender.ready().await?;
            Ok::<_, hyper::Error>(self.sender.send_request(request))
        });
        self.response = PendingResponse { head: Some(Box::pin(head.map_err(io::Error::other)?)), ..Default::default() };
        Ok(())
    }

    /// Returns the role of the user, as the last response states it.
    pub(super) fn role(&self) -> Option<AccessRole> {
        self.response.role
    }

    /// Returns the next JSON object of the response, or `None` if there was none within `time_limit`.
    pub(super) fn receive(&mut self, time_limit: Duration) -> io::Result<Option<&[u8]>> {
        let next = async { timeout(time_limit, self.response.next_object()).await };
        self.runtime.block_on(next).map_or(Ok(None), |object| object.map(Some))
    }
}

impl PendingResponse {
    /// Waits for the next object. Cancel-safe.
    async fn next_object(&mut self) -> io::Result<&[u8]> {
        loop {
            let (start, searched) = self.read;
            if let Some(length) = self.text[searched..].iter().position(|byte| *byte == b'\n') {
                let end = searched + length;
                self.read = (end + 1, end + 1);
                let line = &self.text[start..end];
                let prefix = if line.starts_with(EVENT_PREFIX) { EVENT_PREFIX.len() } else { 0 };
                // Other lines have the number of an event, or are empty.
                if line[prefix..].starts_with(b"{") {
                    return Ok(&self.text[start + prefix..end]);
                }
                continue;
            }
            self.read.1 = self.text.len();
            if let Some(head) = &mut self.head {
                let response = head.await.map_err(io::Error::other)?;
                let role = response.headers().get(ROLE_HEADER);
                self.role = AccessRole::ALL.into_iter().find(|it| role.is_some_and(|name| name == it.as_str()));
                (self.head, self.body) = (None, Some(response.into_body()));
            }
            let frame = match &mut self.body {
                Some(body) => body.frame().await,
                None => None,
            };
            let closed = || io::Error::new(io::ErrorKind::UnexpectedEof, "connection closed before a reply");
            let data = frame.ok_or_else(closed)?.map_err(io::Error::other)?.into_data().unwrap_or_default();
            self.text.drain(..start);
            self.read = (0, self.text.len());
            self.text.extend_from_slice(&data);
        }
    }
}
