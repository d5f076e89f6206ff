//! `paceline console`: clusters as web pages, for the user who started it. The pages show what `paceline monitor`
//! shows, and run the same commands with the rights of this user.

mod access;
mod page;

use crate::client::{DaemonOptions, follow_cluster};
use crate::commands::running_situation;
use crate::failure::Failure;
use crate::output::Output;
use crate::overview::{Consent, Overview, run_paceline};
use crate::picture::Picture;
use crate::render::time::Clock;
use access::{ConsoleAccess, is_local};
use api::incident::Incident;
use futures_util::stream::unfold;
use http_body_util::combinators::UnsyncBoxBody;
use http_body_util::{BodyExt, Full, Limited, StreamBody};
use hyper::body::{Bytes, Frame, Incoming};
use hyper::header::{CONTENT_TYPE, HOST, SET_COOKIE};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{Method, Request, Response, StatusCode};
use hyper_util::rt::{TokioIo, TokioTimer};
use std::collections::BTreeMap;
use std::convert::Infallible;
use std::io;
use std::net::TcpListener;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::sync::watch;
use tokio::task::spawn_blocking;
use tokio::time::{sleep, timeout};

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

/// Minimum time between two updates of a page.
const UPDATE_INTERVAL: Duration = Duration::from_millis(50);

/// Interval at which visible durations are updated.
const COUNTING_INTERVAL: Duration = Duration::from_secs(1);

type Body = UnsyncBoxBody<Bytes, Infallible>;

/// Cluster that the pages show.
pub(crate) struct ShownCluster {
    pub(crate) name: String,
    pub(crate) place: DaemonOptions,
}

/// Server of the pages.
pub(crate) struct Console {
    access: Mutex<ConsoleAccess>,
    clusters: Vec<ShownCluster>,
    /// Overview of each cluster, in the same order.
    overviews: watch::Receiver<Vec<Overview>>,
    /// `true` if commands that change something are not offered.
    read_only: bool,
}

/// Page for a request, or the reason why there is none.
type Answer = Result<String, (StatusCode, String)>;

impl Console {
    /// Creates a console, and starts to follow the clusters.
    pub(crate) fn new(clusters: Vec<ShownCluster>, read_only: bool) -> io::Result<Console> {
        let sender = Arc::new(watch::Sender::new(clusters.iter().map(|_| Overview::default()).collect::<Vec<_>>()));
        let overviews = sender.subscribe();
        for (index, cluster) in clusters.iter().enumerate() {
            let (sender, place) = (Arc::clone(&sender), cluster.place.clone());
            let update = move |news| {
                sender.send_modify(|overviews| overviews[index].update(news));
                true
            };
            std::thread::spawn(move || follow_cluster(&place, update));
        }
        Ok(Console { access: Mutex::new(ConsoleAccess::new()?), clusters, overviews, read_only })
    }

    /// Returns the path that opens the console in a browser. It works in one browser.
    pub(crate) fn link(&self) -> String {
        self.access().root()
    }

    fn access(&self) -> MutexGuard<'_, ConsoleAccess> {
        self.access.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Serves pages until the process ends, on the calling thread.
    pub(crate) fn serve(self, listener: TcpListener) -> io::Result<()> {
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
            let mut response = respond(StatusCode::OK, "text/html; charset=utf-8", page::opened(&root));
            response.headers_mut().insert(SET_COOKIE, cookie.parse().expect("a cookie is a valid header"));
            return Ok(response);
        }
        let path = match self.access().check_request(&head.method, path, &head.headers) {
            Ok(path) => path,
            Err((status, reason)) => return Ok(respond(status, "text/plain; charset=utf-8", reason.to_owned())),
        };
        match path {
            "console.css" => return Ok(respond(StatusCode::OK, "text/css", page::STYLE.to_owned())),
            "console.js" => return Ok(respond(StatusCode::OK, "text/javascript", page::SCRIPT.to_owned())),
            _ => {}
        }
        let body = Limited::new(body, MAX_FORM).collect().await.map(|body| body.to_bytes()).unwrap_or_default();
        let query = head.uri.query().unwrap_or_default().as_bytes();
        let fields = [query, &body].into_iter().flat_map(|text| form_urlencoded::parse(text).into_owned()).collect();
        let (name, place) = path.split_once('/').unwrap_or(("", path));
        let cluster = self.clusters.iter().position(|cluster| cluster.name == name);
        if place == "live" && head.method == Method::GET {
            return Ok(self.live(cluster));
        }
        let page = match (cluster, self.clusters.as_slice()) {
            (Some(cluster), _) => self.page(cluster, &head.method, place, fields).await,
            (None, [_]) if path.is_empty() => self.page(0, &Method::GET, "", fields).await,
            (None, _) if path.is_empty() => Ok(page::live_page("paceline", None, "live", &self.live_part(None))),
            _ => Err((StatusCode::NOT_FOUND, "There is no such page.".to_owned())),
        };
        let (status, text) =
            page.map_or_else(|(status, reason)| (status, page::error(&reason)), |text| (StatusCode::OK, text));
        Ok(respond(status, "text/html; charset=utf-8", page::start(&root) + &text))
    }

    /// Returns a page of one cluster.
    async fn page(&self, index: usize, method: &Method, place: &str, fields: BTreeMap<String, String>) -> Answer {
        let ShownCluster { name, place: daemon } = &self.clusters[index];
        let field = |name: &str| fields.get(name).cloned().unwrap_or_default();
        let run = async |words: Vec<String>, input: String| {
            let daemon = daemon.clone();
            let output = spawn_blocking(move || run_paceline(&daemon, &words, &input)).await;
            output.unwrap_or_else(|error| (false, error.to_string()))
        };
        match (method, place) {
            (&Method::GET, "") => {
                Ok(page::live_page(name, Some(name), &format!("{name}/live"), &self.live_part(Some(index))))
            }
            (&Method::GET, "about") => {
                let subject = field("name");
                let commands = self.overviews.borrow()[index].commands_for(&subject, self.read_only);
                let first = commands.first().ok_or_else(|| not_offered(&subject))?;
                let (_, text) = run(first.words(), String::new()).await;
                Ok(page::about(name, &subject, &commands, &text))
            }
            (&Method::GET | &Method::POST, "run") => {
                let line = field("line");
                let command = self.overviews.borrow()[index].find_command(&line, self.read_only, &Clock::system());
                let command = command.ok_or_else(|| not_offered(&line))?;
                // A link must change nothing.
                let is_agreed = method == Method::POST
                    && fields.contains_key("agreed")
                    && command.consent.is_given(&field("typed"));
                let is_preview = command.consent != Consent::NotNeeded && !is_agreed;
                let words = if is_preview { command.preview_words() } else { command.words() };
                let (succeeded, text) = run(words, String::new()).await;
                Ok(page::output(name, &command, is_preview && succeeded, &text))
            }
            (&Method::GET, "graph") => {
                let daemon = daemon.clone();
                let svg = spawn_blocking(move || draw_resources(&daemon)).await.map_err(|error| error.to_string());
                let svg = svg.and_then(|drawn| drawn.map_err(|failure| failure.to_string()));
                Ok(svg.map_or_else(|reason| page::error(&reason), |svg| page::drawing(name, "Resources", &svg, "")))
            }
            (&Method::GET, "incidents" | "incident") => {
                let (_, text) = run(split("incident --json"), String::new()).await;
                let Ok(all) = serde_json::from_str::<Vec<Incident>>(&text) else { return Ok(page::error(&text)) };
                if place == "incidents" {
                    return Ok(page::incidents(name, &all, &Clock::system()));
                }
                let found = all.iter().find(|incident| incident.id.to_string() == field("id"));
                found.map(|found| page::incident(name, found, &Clock::system())).ok_or_else(|| not_offered("incident"))
            }
            (&Method::GET, "file") => {
                let (succeeded, draft) = run(split("config draft -"), String::new()).await;
                if succeeded {
                    return Ok(page::file(name, &draft, self.read_only, ""));
                }
                // Without the role admin, passwords are masked.
                Ok(page::file(name, &run(split("config show"), String::new()).await.1, true, ""))
            }
            (&Method::POST, "plan") => Ok(page::text(&run(split("plan -"), field("text")).await.1)),
            (&Method::POST, "apply") if !self.read_only => Ok(match run(split("apply -"), field("text")).await {
                (true, result) => page::text_page(Some(name), "Cluster file", &result),
                (false, error) => page::file(name, &field("text"), false, &error),
            }),
            _ => Err((StatusCode::NOT_FOUND, "There is no such page.".to_owned())),
        }
    }

    /// Returns a stream with the changing part of a page, or of the list of clusters.
    fn live(self: Arc<Console>, cluster: Option<usize>) -> Response<Body> {
        let changes = self.overviews.clone();
        let parts = unfold((self, changes, String::new()), move |(console, mut changes, last)| async move {
            loop {
                let is_counting = changes.borrow_and_update().iter().any(Overview::is_counting);
                let text = console.live_part(cluster);
                if text != last {
                    let lines: String = text.lines().map(|line| format!("data: {line}\n")).collect();
                    return Some((Ok(Frame::data(Bytes::from(lines + "\n"))), (console, changes, text)));
                }
                let interval = if is_counting { COUNTING_INTERVAL } else { Duration::MAX };
                // The sender lives as long as the console.
                let _ = timeout(interval, changes.changed()).await;
                sleep(UPDATE_INTERVAL).await;
            }
        });
        let mut response = respond(StatusCode::OK, "text/event-stream", String::new());
        *response.body_mut() = StreamBody::new(parts).boxed_unsync();
        response
    }

    /// Returns the part of a page that changes with its cluster, or the list of clusters.
    fn live_part(&self, cluster: Option<usize>) -> String {
        let (overviews, clock) = (self.overviews.borrow(), Clock::system());
        match cluster {
            Some(index) => page::overview(&self.clusters[index].name, &overviews[index], &clock),
            None => page::clusters(&self.clusters, &overviews, &clock),
        }
    }
}

/// Returns the picture of the resources of a cluster, as SVG.
fn draw_resources(place: &DaemonOptions) -> Result<String, Failure> {
    let situation = running_situation(&mut place.connect(&Output::new())?)?;
    Ok(Picture::new(&situation).to_svg())
}

fn split(line: &str) -> Vec<String> {
    line.split(' ').map(str::to_owned).collect()
}

fn not_offered(what: &str) -> (StatusCode, String) {
    (StatusCode::NOT_FOUND, format!("\"{what}\" is not possible now. The cluster may have changed in the meantime."))
}

fn respond(status: StatusCode, content_type: &str, text: String) -> Response<Body> {
    let headers = HEADERS.into_iter().chain([(CONTENT_TYPE.as_str(), content_type)]);
    let response =
        headers.fold(Response::builder().status(status), |response, (name, value)| response.header(name, value));
    response.body(Full::new(Bytes::from(text)).boxed_unsync()).expect("the headers are valid")
}
