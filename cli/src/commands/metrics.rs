//! `paceline metrics`

use super::Context;
use crate::http::{PageRequest, serve_pages};
use api::control::{ControlRequest, ControlResponse, EventQuery};
use api::event::EventKind;
use client::{Client, Failure, FencingState, REPLY_TIMEOUT, all_incidents, wall_ms};
use hyper::{StatusCode, Uri};
use screens::render::metrics::{EventFigures, Reading, format_metrics};
use serde_json::{Value, json};
use std::net::{SocketAddr, TcpListener};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, channel};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

/// Content type of the text format of Prometheus.
const CONTENT_TYPE: &str = "text/plain; version=0.0.4; charset=utf-8";

/// Time for which a page is used again, so that many requests do not load the daemon.
const PAGE_LIFETIME: Duration = Duration::from_secs(1);

/// Timeout for the next event, after which the wait is repeated.
const EVENT_TIMEOUT: Duration = Duration::from_secs(3600);

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Serve the metrics over HTTP at this address, such as 127.0.0.1:9664, until interrupted
    #[arg(long, value_name = "ADDRESS:PORT")]
    listen: Option<SocketAddr>,
    /// Print JSON
    #[arg(long, conflicts_with = "listen")]
    json: bool,
}

pub(crate) fn run(args: &Args, context: &Context<'_>) -> Result<(), Failure> {
    let Some(address) = args.listen else {
        let mut figures = EventFigures::counted_since(0);
        let reading = context.connect().and_then(|mut client| {
            let reading = request_reading(&mut client)?;
            let events = if reading.ring.is_some() { client.stored_events()? } else { Vec::new() };
            events.iter().for_each(|event| figures.add_event(event));
            all_incidents(&mut client, events).0.iter().for_each(|it| figures.outages.add_incident(it));
            Ok(reading)
        });
        if let Err(failure) = &reading {
            context.output.note(&failure.to_string());
        }
        let page = format_metrics(reading.as_ref().ok(), &figures, reading.is_ok());
        context.output.json_or_text(args.json, &Value::from_iter(page.lines().filter_map(parse_sample)), || page);
        return Ok(());
    };
    let listener = TcpListener::bind(address).map_err(|error| {
        Failure::refused(format!("cannot listen at {address}"))
            .because(error)
            .hint("if the port is in use (see: ss -ltnp), specify another one with --listen")
    })?;
    context.output.note(&format!("metrics are served at http://{address}/metrics"));
    let (sender, pages) = channel();
    std::thread::spawn(move || serve_pages(listener, CONTENT_TYPE, &sender));
    serve_metrics(&pages, context);
    Err(Failure::refused("the metrics server has stopped"))
}

fn request_reading(client: &mut Client) -> Result<Reading, Failure> {
    let summary = Box::new(client.request_status()?);
    let is_remote = summary.nodes.iter().any(|it| it.name == summary.node && it.is_remote);
    let ring = (!is_remote).then(|| client.request_ring()).transpose()?;
    let fencing = FencingState::request(client)?;
    Ok(Reading { summary, ring, keys: client.request_keys()?.0, fenced: fencing.history, readiness: fencing.readiness })
}

/// Creates the requested pages until the server ends.
fn serve_metrics(pages: &Receiver<PageRequest>, context: &Context<'_>) {
    let mut follower = Follower::new();
    let mut last: Option<Reading> = None;
    let mut page: Option<(Instant, String)> = None;
    for (uri, request) in pages.iter().filter(|(_, request)| !request.is_closed()) {
        if uri.path() != "/metrics" {
            let _ = request.send(other_page(&uri, context));
            continue;
        }
        if page.as_ref().is_none_or(|(created, _)| created.elapsed() >= PAGE_LIFETIME) {
            let fresh = context.connect().and_then(|mut client| request_reading(&mut client)).ok();
            let is_up = fresh.is_some();
            last = fresh.or(last);
            if is_up && last.as_ref().is_some_and(|it| it.ring.is_some()) {
                follower.follow(context);
                follower.update_outages(context);
            }
            page = Some((Instant::now(), format_metrics(last.as_ref(), &follower.figures(), is_up)));
        }
        // The client may have disconnected.
        let _ = request.send((StatusCode::OK, page.as_ref().map(|(_, text)| text.clone()).unwrap_or_default()));
    }
}

/// Passes `/health` on to the daemon. Strangers must not reach any other request.
fn other_page(uri: &Uri, context: &Context<'_>) -> (StatusCode, String) {
    if uri.path() != "/health" {
        return (StatusCode::NOT_FOUND, "the pages are at /metrics and /health\n".to_owned());
    }
    let Ok(request @ ControlRequest::Health { .. }) =
        ControlRequest::from_http(uri.path(), uri.query().unwrap_or_default(), b"")
    else {
        return (StatusCode::BAD_REQUEST, "expected /health[?resource=NAME[&lag=BYTES]]\n".to_owned());
    };
    let Ok(response) = context.connect().and_then(|mut client| client.request(&request, REPLY_TIMEOUT)) else {
        return (StatusCode::SERVICE_UNAVAILABLE, "the daemon does not reply\n".to_owned());
    };
    let status = StatusCode::from_u16(response.http_status()).unwrap_or(StatusCode::SERVICE_UNAVAILABLE);
    (status, if let ControlResponse::Refused { message, .. } = response { message + "\n" } else { "ok\n".to_owned() })
}

/// Receives the daemon's events on a separate thread, so that none is missed between two requests.
struct Follower {
    figures: Arc<Mutex<EventFigures>>,
    /// Set when the incidents may have further outages. Reading them for each page would take too long.
    has_news: Arc<AtomicBool>,
    thread: Option<JoinHandle<()>>,
}

impl Follower {
    fn new() -> Follower {
        let figures = EventFigures::counted_since(wall_ms());
        Follower { figures: Arc::new(Mutex::new(figures)), has_news: Arc::default(), thread: None }
    }

    fn figures(&self) -> MutexGuard<'_, EventFigures> {
        self.figures.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn update_outages(&self, context: &Context<'_>) {
        if !self.has_news.swap(false, Ordering::Relaxed) {
            return;
        }
        match context.connect().and_then(|mut it| it.stored_events().map(|events| all_incidents(&mut it, events))) {
            Ok((all, _)) => all.iter().for_each(|it| self.figures().outages.add_incident(it)),
            Err(_) => self.has_news.store(true, Ordering::Relaxed),
        }
    }

    /// Starts to receive events, including earlier ones, unless the thread still runs. The thread ends with the
    /// connection.
    fn follow(&mut self, context: &Context<'_>) {
        if self.thread.as_ref().is_some_and(|thread| !thread.is_finished()) {
            return;
        }
        // Without a connection, the next request tries again.
        let Ok(mut client) = context.connect() else { return };
        let (figures, has_news) = (Arc::clone(&self.figures), Arc::clone(&self.has_news));
        has_news.store(true, Ordering::Relaxed);
        self.thread = Some(std::thread::spawn(move || {
            let begin = client.subscribe(EventQuery::with_history());
            let mut next = begin.and_then(|_| client.next_event(EVENT_TIMEOUT));
            while let Ok(event) = next {
                let mut figures = figures.lock().unwrap_or_else(PoisonError::into_inner);
                event.iter().for_each(|event| figures.add_event(event));
                drop(figures);
                let is_news =
                    event.is_some_and(|it| it.kind == EventKind::Synced || it.ends_of_outages().next().is_some());
                has_news.fetch_or(is_news, Ordering::Relaxed);
                next = client.next_event(EVENT_TIMEOUT);
            }
        }));
    }
}

/// Converts a line of metrics to JSON; `None` for a comment.
fn parse_sample(line: &str) -> Option<Value> {
    let (series, value) = line.rsplit_once(' ').filter(|_| !line.starts_with('#'))?;
    let (name, labels) = series.trim_end_matches("\"}").split_once('{').unwrap_or((series, ""));
    let labels: Value = labels.split("\",").filter_map(|label| label.split_once("=\"")).collect();
    Some(json!({ "name": name, "labels": labels, "value": value.parse::<f64>().ok() }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn strangers_reach_no_request_but_health() {
        let place = client::DaemonOptions { socket: Some("/no/such/socket".into()), ..Default::default() };
        let context = Context { place, output: &client::Output::new() };
        let status = |path: &str| other_page(&path.parse().unwrap(), &context).0;
        assert_eq!(status("/health"), StatusCode::SERVICE_UNAVAILABLE);
        for path in ["/status", "/config", "/apply?text=", "/health/../config"] {
            assert_eq!(status(path), StatusCode::NOT_FOUND, "{path}");
        }
    }
}
