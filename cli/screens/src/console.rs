//! `paceline console`: clusters as web pages, for the user who started it. The pages show what `paceline monitor`
//! shows, and run the same commands with the rights of this user.

mod access;
mod cluster;
mod dialog;
mod incident;
mod live;
mod overview;
mod page;
mod path;
mod resource;
mod tables;
#[cfg(test)]
mod tests;
mod timeline;

pub use cluster::ShownCluster;

use access::{ConsoleAccess, is_local};
use futures_util::stream::unfold;
use http_body_util::combinators::UnsyncBoxBody;
use http_body_util::{BodyExt, Full, Limited, StreamBody};
use hyper::body::{Bytes, Frame, Incoming};
use hyper::header::{CONTENT_TYPE, HOST, SET_COOKIE};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{Method, Request, Response, StatusCode};
use hyper_util::rt::{TokioIo, TokioTimer};
use live::LivePage;
use path::Fields;
use std::convert::Infallible;
use std::io;
use std::net::TcpListener;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::sync::mpsc;
use tokio::task::spawn_blocking;
use tokio::time::sleep;

/// Headers of all responses. Only files of the console itself run in its pages, and no other page can contain them.
const HEADERS: [(&str, &str); 5] = [
    (
        "content-security-policy",
        "default-src 'none'; style-src 'self'; script-src 'self'; connect-src 'self'; form-action 'self'; base-uri 'self'; \
         frame-ancestors 'none'",
    ),
    // With `no-referrer`, browsers send no `Origin` with the forms of the console.
    ("referrer-policy", "same-origin"),
    ("x-content-type-options", "nosniff"),
    ("cross-origin-opener-policy", "same-origin"),
    ("cache-control", "no-store"),
];

/// Maximum size of a form, in bytes.
const MAX_FORM: usize = 8 << 20;

/// Timeout for the next request of a connection, which may belong to another user of this host.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(10);

/// Pause after a connection could not be accepted.
const ACCEPT_PAUSE: Duration = Duration::from_millis(100);

const HTML: &str = "text/html; charset=utf-8";

type Body = UnsyncBoxBody<Bytes, Infallible>;

/// Server of the pages.
pub struct Console {
    access: Mutex<ConsoleAccess>,
    clusters: Vec<Arc<ShownCluster>>,
}

impl Console {
    /// Creates a console for one or more clusters.
    pub fn new(clusters: Vec<Arc<ShownCluster>>) -> io::Result<Console> {
        Ok(Console { access: Mutex::new(ConsoleAccess::new()?), clusters })
    }

    /// Returns the path that opens the console in a browser. It works in one browser.
    pub fn link(&self) -> String {
        self.access().root()
    }

    fn access(&self) -> MutexGuard<'_, ConsoleAccess> {
        self.access.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Serves pages until the process ends, on the calling thread.
    pub fn serve(self, listener: TcpListener) -> io::Result<()> {
        listener.set_nonblocking(true)?;
        let console = Arc::new(self);
        tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(async {
            let listener = tokio::net::TcpListener::from_std(listener)?;
            loop {
                let Ok((stream, _)) = listener.accept().await else {
                    // There may be too many open files.
                    sleep(ACCEPT_PAUSE).await;
                    continue;
                };
                let console = Arc::clone(&console);
                tokio::spawn(async move {
                    let reply = service_fn(|request| Arc::clone(&console).reply(request));
                    // An error means that the browser closed the connection.
                    let _ = http1::Builder::new()
                        .timer(TokioTimer::new())
                        .header_read_timeout(REQUEST_TIMEOUT)
                        .serve_connection(TokioIo::new(stream), reply)
                        .await;
                });
            }
        })
    }

    async fn reply(self: Arc<Console>, request: Request<Incoming>) -> Result<Response<Body>, Infallible> {
        let (head, body) = request.into_parts();
        let (path, root) = (head.uri.path(), self.access().root());
        let host = head.headers.get(HOST).and_then(|host| host.to_str().ok()).unwrap_or_default();
        if let Some(cookie) = is_local(host).then(|| self.access().open(path)).flatten() {
            let mut response = respond(StatusCode::OK, HTML, page::opened(&root));
            response.headers_mut().insert(SET_COOKIE, cookie.parse().expect("a cookie is a valid header"));
            return Ok(response);
        }
        let path = match self.access().check_request(&head.method, path, &head.headers) {
            Ok(path) => path.to_owned(),
            Err((status, reason)) => return Ok(respond(status, "text/plain; charset=utf-8", reason.to_owned())),
        };
        let Ok(body) = Limited::new(body, MAX_FORM).collect().await.map(|body| body.to_bytes()) else {
            return Ok(respond(StatusCode::PAYLOAD_TOO_LARGE, HTML, dialog::refusal("The text is too long.")));
        };
        let fields = Fields::parse([head.uri.query().unwrap_or_default().as_bytes(), &body]);
        let route = move || self.route(&head.method, &root, &path, &fields);
        Ok(spawn_blocking(route).await.expect("a panic ends the program"))
    }

    /// Returns the response to a permitted request. Blocks while it waits for the cluster.
    fn route(&self, method: &Method, root: &str, path: &str, fields: &Fields) -> Response<Body> {
        let (name, page) = path.split_once('/').unwrap_or(("", path));
        let only = self.clusters.first().filter(|_| self.clusters.len() == 1 && name.is_empty());
        let cluster = only.or_else(|| self.clusters.iter().find(|it| it.path() == name));
        let mut live = match (method, cluster, page) {
            (&Method::GET, _, "console.css") => return respond(StatusCode::OK, "text/css", page::STYLE.to_owned()),
            (&Method::GET, _, "console.js") => {
                return respond(StatusCode::OK, "text/javascript", page::SCRIPT.to_owned());
            }
            (&Method::POST, Some(it), "dialog") => return respond(StatusCode::OK, HTML, dialog::answer(it, fields)),
            (&Method::POST, Some(it), "plan") => return respond(StatusCode::OK, HTML, dialog::plan(it, fields)),
            (&Method::GET, Some(it), _) if let Some(place) = path::parse(page, fields) => LivePage::new(it, place),
            (&Method::GET, None, "") if name.is_empty() => LivePage::of_clusters(&self.clusters),
            _ => return respond(StatusCode::NOT_FOUND, HTML, page::missing(root)),
        };
        if !fields.has("live") {
            return respond(StatusCode::OK, HTML, live.document(root));
        }
        let (sender, updates) = mpsc::channel(1);
        let root = root.to_owned();
        std::thread::spawn(move || live.send_updates(&root, |text| sender.blocking_send(text).is_ok()));
        let next =
            async |mut updates: mpsc::Receiver<String>| Some((Ok(Frame::data(updates.recv().await?.into())), updates));
        respond(StatusCode::OK, "text/event-stream", String::new())
            .map(|_| StreamBody::new(unfold(updates, next)).boxed_unsync())
    }
}

fn respond(status: StatusCode, content_type: &str, text: String) -> Response<Body> {
    let headers = HEADERS.into_iter().chain([(CONTENT_TYPE.as_str(), content_type)]);
    let response =
        headers.fold(Response::builder().status(status), |response, (name, value)| response.header(name, value));
    response.body(Full::new(Bytes::from(text)).boxed_unsync()).expect("the headers are valid")
}
