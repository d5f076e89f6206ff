//! Control socket: clients on this host send HTTP requests, and the node replies.
//!
//! The node never waits for a client: if a client does not read its replies, its connection is closed.

use crate::access::LazyVeil;
use crate::access::{Caller, MAX_PREVIEW};
use crate::audit::AuditStore;
use crate::client_work::run_for_user;
use crate::places::Places;
use anyhow::{Context, Result, bail};
use api::audit::{AuditRecord, CLAIM_HEADER, ClientClaim};
use api::control::Right;
use api::control::{ControlRequest, ControlResponse, MAX_REQUEST, ROLE_HEADER, Refusal};
use bytes::Bytes;
use config::Access;
use config::AccessRole;
use crm::shell::ClientId;
use futures_util::stream::unfold;
use http_body_util::combinators::UnsyncBoxBody;
use http_body_util::{BodyExt, Full, Limited, StreamBody};
use hyper::body::{Frame, Incoming};
use hyper::header::{CONTENT_TYPE, HeaderValue};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{Method, Request, Response};
use hyper_util::rt::TokioIo;
use std::convert::Infallible;
use std::io::{self, Write};
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;
use tokio::net::{UnixListener, UnixStream};
use tokio::sync::{Mutex, OwnedMutexGuard, Semaphore, mpsc, oneshot, watch};
use tokio::task::spawn_blocking;
use tokio::time::timeout;
use tokio_io_timeout::TimeoutStream;

/// Maximum number of replies queued for one client.
const REPLY_QUEUE: usize = 4096;

/// Timeout for a write to a client, and for a whole connection of a user without a role.
const WRITE_TIMEOUT: Duration = Duration::from_secs(10);

/// Maximum number of concurrent connections of users without a role.
const MAX_UNAUTHORIZED: usize = 16;

/// Maximum size of a request that is parsed on the node's thread, in bytes. Users without a role get no more.
const MAX_SMALL_REQUEST: usize = 4096;

/// Maximum size of a request of viewers and operators, in bytes. It fits the largest file that they can preview.
const MAX_USER_REQUEST: usize = 2 * MAX_PREVIEW;

/// Maximum number of events that are sent to a client at once.
const BATCH: usize = 64;

/// Body of an HTTP response. An error closes the connection.
type ReplyBody = UnsyncBoxBody<Bytes, io::Error>;

/// Reply to a client.
#[derive(Debug)]
pub enum ClientReply {
    /// Reply to a single client.
    One(ControlResponse),
    /// Lines of JSON that are already encoded, such as stored events.
    Shared(Bytes),
    /// Line that another thread is still encoding. Later replies wait for it.
    Later(oneshot::Receiver<Bytes>),
}

impl From<ControlResponse> for ClientReply {
    fn from(response: ControlResponse) -> ClientReply {
        ClientReply::One(response)
    }
}

impl ClientReply {
    /// Returns the reply as one or more lines of JSON.
    pub(crate) async fn into_lines(self) -> io::Result<Bytes> {
        match self {
            ClientReply::One(response) => encode(&response),
            ClientReply::Shared(lines) => Ok(lines),
            ClientReply::Later(line) => line.await.map_err(io::Error::other),
        }
    }
}

/// Client of the control socket.
#[derive(Debug)]
pub struct Client {
    /// Queue of replies to the client.
    pub answers: mpsc::Sender<ClientReply>,
    /// Name of the client's user.
    pub user: String,
    /// `true` if the user has full access.
    pub is_admin: bool,
    /// Closes the connection after the replies in the queue when dropped.
    pub _connection: oneshot::Sender<Infallible>,
}

/// Event of a client connection.
#[derive(Debug)]
pub enum ClientEvent {
    /// A client connected.
    Connected(ClientId, Client),
    /// The client sent a request.
    Request(ClientId, ControlRequest),
    /// A request of an operator, or its result, was recorded.
    Audit(Box<AuditRecord>),
    /// The client disconnected.
    Gone(ClientId),
}

/// Listens at `path`, with access for the daemon's user only. Replaces a socket that a dead daemon left behind.
///
/// # Errors
/// Fails if another daemon uses the socket, or if the socket cannot be created.
pub async fn listen(path: &Path) -> Result<UnixListener> {
    if let Some(directory) = path.parent() {
        std::fs::create_dir_all(directory)
            .with_context(|| format!("cannot create the directory of the control socket, {}", directory.display()))?;
    }
    if UnixStream::connect(path).await.is_ok() {
        bail!("another daemon already uses the control socket {}; stop it first", path.display());
    }
    membership_io::ignore_missing(std::fs::remove_file(path))
        .with_context(|| format!("cannot replace the old socket {}", path.display()))?;
    let listener =
        UnixListener::bind(path).with_context(|| format!("cannot listen on the control socket {}", path.display()))?;
    std::fs::set_permissions(path, std::fs::Permissions::from_mode(0o600))
        .with_context(|| format!("cannot restrict the control socket {} to its owner", path.display()))?;
    Ok(listener)
}

/// Accepts clients until the daemon ends.
pub async fn serve_clients(
    [shared, own]: [UnixListener; 2],
    inbox: mpsc::Sender<ClientEvent>,
    access: watch::Receiver<Access>,
    veil: watch::Receiver<Arc<LazyVeil>>,
    audit: AuditStore,
) {
    let mut next = 0;
    let (places, strangers) = (Places::default(), Arc::new(Semaphore::new(MAX_UNAUTHORIZED)));
    loop {
        let stream = match tokio::select! { it = shared.accept() => it, it = own.accept() => it } {
            Ok((stream, _)) => stream,
            Err(error) => {
                tracing::warn!(%error, "a client could not connect to the control socket");
                tokio::time::sleep(Duration::from_millis(100)).await;
                continue;
            }
        };
        let Ok(credentials) = stream.peer_cred() else { continue };
        let Some(place) = places.take(credentials.uid()) else { continue };
        next += 1;
        let client = ClientId(next);
        let (inbox, access, strangers) = (inbox.clone(), access.clone(), Arc::clone(&strangers));
        let (audit, veil) = (audit.clone(), veil.clone());
        tokio::spawn(async move {
            let _place = place;
            let Ok(caller) = spawn_blocking(move || Caller::from_credentials(&credentials)).await else { return };
            if !caller.is_known(&access.borrow()) {
                let Ok(_place) = strangers.try_acquire() else { return };
                let refuse = service_fn(|request| refuse_request(request, &caller, &access));
                let connection = http1::Builder::new().serve_connection(TokioIo::new(stream), refuse);
                // The client may have disconnected.
                let _ = timeout(WRITE_TIMEOUT, connection).await;
                return;
            }
            let (answers, queue) = mpsc::channel(REPLY_QUEUE);
            let (open, closed) = oneshot::channel();
            let is_admin = caller.is_admin(&access.borrow());
            let its = Client { answers, user: caller.user.clone(), is_admin, _connection: open };
            if inbox.send(ClientEvent::Connected(client, its)).await.is_err() {
                return;
            }
            let session = Session {
                client,
                caller,
                access,
                veil,
                audit,
                inbox: inbox.clone(),
                queue: Arc::new(Mutex::new(queue)),
            };
            Arc::new(session).serve(stream, closed).await;
            // Sending fails only when the daemon ends.
            let _ = inbox.send(ClientEvent::Gone(client)).await;
        });
    }
}

/// Refuses a request of a user without a role.
async fn refuse_request(
    request: Request<Incoming>,
    caller: &Caller,
    access: &watch::Receiver<Access>,
) -> io::Result<Response<ReplyBody>> {
    let request = read_request(request, MAX_SMALL_REQUEST, false).await.unwrap_or(ControlRequest::Status);
    // Without a refusal, the user has a role by now. It applies to the next connection.
    let refusal = caller.check_request(&access.borrow(), &request).ok_or(io::ErrorKind::ConnectionReset)?;
    refuse(refusal)
}

/// Connection of a user with a role.
struct Session {
    client: ClientId,
    caller: Caller,
    audit: AuditStore,
    access: watch::Receiver<Access>,
    veil: watch::Receiver<Arc<LazyVeil>>,
    inbox: mpsc::Sender<ClientEvent>,
    /// Replies of the node. The event loop holds the only sender: dropping it closes the connection.
    queue: Arc<Mutex<mpsc::Receiver<ClientReply>>>,
}

impl Session {
    async fn serve(self: Arc<Session>, stream: UnixStream, closed: oneshot::Receiver<Infallible>) {
        let mut stream = TimeoutStream::new(stream);
        // Disconnect a client that does not read its replies in time.
        stream.set_write_timeout(Some(WRITE_TIMEOUT));
        let reply = service_fn(|request| Arc::clone(&self).reply_with_role(request));
        let mut connection = pin!(http1::Builder::new().serve_connection(TokioIo::new(Box::pin(stream)), reply));
        tokio::select! {
            // An error means that the client disconnected, or does not use HTTP.
            _ = connection.as_mut() => {}
            _ = closed => {
                connection.as_mut().graceful_shutdown();
                let _ = connection.await;
            }
        }
    }

    async fn reply_with_role(self: Arc<Session>, request: Request<Incoming>) -> io::Result<Response<ReplyBody>> {
        let role = self.caller.role(&self.access.borrow());
        let mut response = self.reply(request).await?;
        if let Some(role) = role {
            response.headers_mut().insert(ROLE_HEADER, HeaderValue::from_static(role.as_str()));
        }
        Ok(response)
    }

    async fn reply(self: Arc<Session>, request: Request<Incoming>) -> io::Result<Response<ReplyBody>> {
        let is_admin = self.caller.is_admin(&self.access.borrow());
        let limit = if is_admin { MAX_REQUEST } else { MAX_USER_REQUEST };
        let claim = request.headers().get(CLAIM_HEADER).map(|it| ClientClaim::from_header(it.as_bytes()));
        let mut request = match read_request(request, limit, is_admin).await {
            Ok(request) => request,
            Err(refusal) => return refuse(refusal),
        };
        if let Some(refusal) = self.caller.check_request(&self.access.borrow(), &request) {
            return refuse(refusal);
        }
        if let ControlRequest::Apply { is_edit, .. } = &mut request {
            *is_edit = claim.as_ref().is_some_and(|it| it.is_edit);
        }
        let has_events = request.has_events();
        let mut queue = Arc::clone(&self.queue).lock_owned().await;
        let record = self.audit.describe(&self.caller, claim.unwrap_or_default(), &request);
        self.keep_record(record.clone()).await;
        let sent = self.inbox.send(ClientEvent::Request(self.client, request)).await;
        sent.map_err(|_| io::ErrorKind::ConnectionReset)?;
        let first = queue.recv().await.ok_or(io::ErrorKind::ConnectionReset)?;
        if let ClientReply::One(response) = &first {
            self.keep_record(record.map(|it| it.with_result(response))).await;
        }
        let status = if let ClientReply::One(response) = &first { response.http_status() } else { 200 };
        if has_events && status == 200 {
            return reply(status, "text/event-stream", self.events(queue, first));
        }
        reply_with_json(status, self.encode(first).await?)
    }

    /// Stores the record of a request, and passes it on for the other members.
    async fn keep_record(&self, record: Option<AuditRecord>) {
        if let Some(record) = record.map(Box::new) {
            self.audit.keep(record.clone());
            // Sending fails only when the daemon ends.
            let _ = self.inbox.send(ClientEvent::Audit(record)).await;
        }
    }

    /// Returns the body of a response with events, which ends with [`ControlResponse::EventsEnd`].
    fn events(
        self: Arc<Session>,
        queue: OwnedMutexGuard<mpsc::Receiver<ClientReply>>,
        first: ClientReply,
    ) -> ReplyBody {
        let parts = unfold(Some((self, queue, vec![first])), async |state| {
            let (session, mut queue, mut replies) = state?;
            let is_closed = replies.is_empty() && queue.recv_many(&mut replies, BATCH).await == 0;
            if is_closed || !session.caller.is_known(&session.access.borrow()) {
                return Some((Err(io::ErrorKind::ConnectionReset.into()), None));
            }
            let is_end = replies.iter().any(|reply| matches!(reply, ClientReply::One(ControlResponse::EventsEnd)));
            let text = session.encode_events(std::mem::take(&mut replies)).await.map(|text| Frame::data(text.into()));
            Some((text, (!is_end).then_some((session, queue, replies))))
        });
        StreamBody::new(parts).boxed_unsync()
    }

    /// Encodes a reply as lines of JSON, without what the user may not see.
    async fn encode(&self, reply: ClientReply) -> io::Result<Bytes> {
        let role = self.caller.role(&self.access.borrow());
        let (veil, may_read_logs) = (Arc::clone(&self.veil.borrow()), role >= Some(Right::Logs.role()));
        let cover = move |lines: Bytes| veil.get().cover_lines(&String::from_utf8_lossy(&lines), may_read_logs).into();
        // Masking takes long in a large cluster, and the node uses this thread.
        match reply {
            _ if role == Some(AccessRole::Admin) => reply.into_lines().await,
            ClientReply::One(response) if response.has_settings() => {
                run_for_user(move || encode(&response.without_secrets())).await
            }
            ClientReply::One(response) => {
                spawn_blocking(move || encode(&response.without_secrets()).map(cover)).await?
            }
            reply => {
                let lines = reply.into_lines().await?;
                Ok(spawn_blocking(move || cover(lines)).await?)
            }
        }
    }

    /// Encodes replies as server-sent events. Their ids are the numbers of the events.
    async fn encode_events(&self, replies: Vec<ClientReply>) -> io::Result<Vec<u8>> {
        let mut text = Vec::new();
        for reply in replies {
            if let ClientReply::One(ControlResponse::Event(event)) = &reply {
                writeln!(text, "id: {}", event.number)?;
            }
            for line in self.encode(reply).await?.split_inclusive(|byte| *byte == b'\n') {
                text.extend([b"data: ", line, b"\n"].concat());
            }
        }
        Ok(text)
    }
}

/// Encodes a response as a line of JSON.
///
/// # Errors
/// Fails if JSON cannot express a value.
pub fn encode(response: &ControlResponse) -> io::Result<Bytes> {
    let mut line = serde_json::to_vec(response)?;
    line.push(b'\n');
    Ok(line.into())
}

fn reply(status: u16, content_type: &str, body: ReplyBody) -> io::Result<Response<ReplyBody>> {
    let response = Response::builder().status(status).header(CONTENT_TYPE, content_type).body(body);
    response.map_err(io::Error::other)
}

fn reply_with_json(status: u16, text: Bytes) -> io::Result<Response<ReplyBody>> {
    reply(status, "application/json", Full::new(text).map_err(|never| match never {}).boxed_unsync())
}

/// Refuses a request that the node never sees.
fn refuse(refusal: ControlResponse) -> io::Result<Response<ReplyBody>> {
    reply_with_json(refusal.http_status(), encode(&refusal)?)
}

/// Reads a request of up to `limit` bytes, or returns the refusal if it is invalid.
async fn read_request(
    request: Request<Incoming>,
    limit: usize,
    is_admin: bool,
) -> Result<ControlRequest, ControlResponse> {
    let (head, body) = request.into_parts();
    let body = Limited::new(body, limit).collect().await;
    let body = body.map_err(|error| invalid_request(&format!("{error}; the limit is {limit} bytes")))?.to_bytes();
    let (is_small, uri) = (body.len() <= MAX_SMALL_REQUEST, head.uri.clone());
    let parse = move || ControlRequest::from_http(uri.path(), uri.query().unwrap_or_default(), &body);
    let request = if is_small {
        parse()
    } else if is_admin {
        spawn_blocking(parse).await.expect("a panic ends the daemon")
    } else {
        run_for_user(parse).await
    };
    let mut request = request.map_err(|api::RefusedChange { kind, message, hint }| ControlResponse::Refused {
        kind,
        message,
        hint,
    })?;
    if let (ControlRequest::Events(query), Some(id)) = (&mut request, head.headers.get("last-event-id")) {
        query.since = id.to_str().ok().and_then(|id| id.parse().ok());
    }
    if head.method == Method::POST || head.method == Method::GET && request.allows_get() {
        Ok(request)
    } else {
        Err(invalid_request(&format!("{} does not allow the method {}", head.uri.path(), head.method)))
    }
}

fn invalid_request(why: &str) -> ControlResponse {
    ControlResponse::Refused { kind: Refusal::Invalid, message: format!("invalid request: {why}"), hint: None }
}
