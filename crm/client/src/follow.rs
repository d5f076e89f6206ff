//! Follows the state and the events of a cluster, also after a lost connection.

use super::DaemonOptions;
use crate::failure::Failure;
use crate::output::Output;
use api::control::EventQuery;
use api::event::Event;
use api::summary::Summary;
use std::thread;
use std::time::{Duration, Instant};

/// Minimum time between two requests for the status.
const STATUS_INTERVAL: Duration = Duration::from_millis(50);

/// Time without events after which the daemon must prove that it still replies.
const SILENCE: Duration = Duration::from_secs(3);

/// Time until the next attempt to connect.
const RETRY_INTERVAL: Duration = Duration::from_secs(1);

/// News of a cluster.
pub enum News {
    /// State of the cluster.
    Status(Box<Summary>),
    /// Role of the user; `None` for a report. It precedes each status.
    Role(Option<config::AccessRole>),
    /// Event of the connected node.
    Event(Event),
    /// Events are missing: the daemon deleted them while the connection was lost.
    Missed,
    /// The daemon does not reply, for this reason.
    Silent(String),
}

/// Sends the status after each change, and all events, beginning with the stored ones. Returns when `send` returns
/// `false`, or after the content of a report.
pub fn follow_cluster(place: &DaemonOptions, mut send: impl FnMut(News) -> bool) {
    let mut query = EventQuery::with_history();
    while let Err(failure) = follow(place, &mut query, &mut send) {
        if !send(News::Silent(failure.to_string())) {
            return;
        }
        thread::sleep(RETRY_INTERVAL);
    }
}

fn follow(place: &DaemonOptions, query: &mut EventQuery, send: &mut impl FnMut(News) -> bool) -> Result<(), Failure> {
    // Connections print notes about the daemon that they use, but here the user selected it before.
    let output = Output::new();
    let (mut events, mut status) = (place.connect(&output)?, place.connect(&output)?);
    if events.subscribe(query.clone())? && !send(News::Missed) {
        return Ok(());
    }
    let mut asked: Option<Instant> = None;
    let mut has_news = true;
    loop {
        let due = asked.map_or(Duration::ZERO, |at| STATUS_INTERVAL.saturating_sub(at.elapsed()));
        if has_news && due.is_zero() {
            let summary = Box::new(status.request_status()?);
            asked = Some(Instant::now());
            has_news = false;
            if !send(News::Role(status.role())) || !send(News::Status(summary)) {
                return Ok(());
            }
            continue;
        }
        let event = events.next_event(if has_news { due } else { SILENCE })?;
        if event.is_none() && !events.is_live() {
            return Ok(());
        }
        has_news = true;
        if let Some(event) = event {
            query.since = Some(event.number);
            if !send(News::Event(event)) {
                return Ok(());
            }
        }
    }
}
