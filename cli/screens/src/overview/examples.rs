//! Clusters for the tests of the monitor and the console.

mod statuses;

pub(crate) use statuses::*;

use super::Overview;
use crate::render::time::Clock;
use api::event::Event;
use client::News;
use config::AccessRole;
use serde_json::{Value, json};

pub(crate) fn clock() -> Clock {
    Clock::fixed(NOW)
}

/// Adds the problems to a status, as the daemon does.
pub(crate) fn with_problems(summary: api::summary::Summary, wall_ms: u64) -> api::summary::Summary {
    api::summary::Summary { problems: api::problem::find_problems(&summary, wall_ms), ..summary }
}

/// Returns an event of some seconds ago.
pub(crate) fn event(seconds: u64, kind: &str, text: &str) -> Event {
    let ms = NOW - seconds * 1000;
    let event =
        json!({ "wall_ms": ms, "steady_ms": ms, "kind": kind, "subject": "alpha", "text": text, "incident": 58 });
    serde_json::from_value(event).unwrap()
}

/// Returns the news with which a user of this role learns of a status.
pub(crate) fn news(status: Value, role: AccessRole) -> Vec<News> {
    let mut events = vec![event(3600, "configuration", "cluster file changed by ada on alpha, now revision 57")];
    if status["nodes"][0]["state"] == "unclean" {
        events.push(event(121, "lost", "alpha is lost: waiting for fencing before failover"));
    }
    let attempts = status["fencing"][0]["failed_attempts"].as_u64().unwrap_or(0);
    events.extend((0..attempts).map(|it| event(100 - it, "fencing-failed", "fencing of alpha with alpha-bmc failed")));
    let status = News::Status(Box::new(with_problems(serde_json::from_value(status).unwrap(), NOW)));
    events.into_iter().map(News::Event).chain([News::Role(Some(role)), status]).collect()
}

/// Returns the overview that a user with this role has of a status.
pub(crate) fn overview(status: Value, role: AccessRole) -> Overview {
    let mut overview = Overview::default();
    news(status, role).into_iter().for_each(|it| overview.update(it, &clock()));
    overview
}
