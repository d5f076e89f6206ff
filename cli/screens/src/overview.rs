//! Content that `paceline monitor` and `paceline console` share: the state of a cluster, and the parts of its overview.
//! Each part is computed from the status, as typed values that the terminal and the browser only arrange.

mod action;
mod buttons;
mod effects;
mod events;
#[cfg(test)]
pub(crate) mod examples;
mod headline;
mod label;
mod matrix;
mod needs;
mod run;
mod work;

pub(crate) use action::Action;
pub(crate) use buttons::{Button, Offer, move_targets};
pub(crate) use effects::Effects;
pub(crate) use events::{EventRow, RecentEvents};
pub(crate) use headline::{Headline, describe_resource};
pub(crate) use label::{Label, Mark, Place};
pub use matrix::state_label;
pub(crate) use matrix::{Column, Matrix, MatrixRow, describe_node, node_label};
pub(crate) use needs::Need;
pub(crate) use run::{ActionResult, preview_action, run_action, run_paceline};
pub(crate) use work::{Work, job_label};

use crate::render::time::Clock;
use api::summary::Summary;
use client::News;
use config::AccessRole;
use std::sync::Arc;

/// State of a cluster, as far as it is known.
#[derive(Clone, Default)]
pub(crate) struct Overview {
    pub(crate) summary: Option<Arc<Summary>>,
    /// Reason why `summary` is outdated.
    pub(crate) silent: Option<String>,
    /// Time of the last status, in milliseconds since 1970.
    pub(crate) replied_ms: u64,
    /// Role of the user; `None` for a report.
    pub(crate) role: Option<AccessRole>,
    /// `true` if the user wants no actions to be offered.
    read_only: bool,
    pub(crate) events: RecentEvents,
    /// Number that grows with each event and each change of the status.
    pub(crate) changes: u64,
}

impl Overview {
    /// Creates the overview of a cluster that has not replied yet. If `read_only`, it offers no actions.
    pub(crate) fn new(read_only: bool) -> Overview {
        Overview { read_only, ..Overview::default() }
    }

    /// Processes news that arrive at the time of `clock`.
    pub(crate) fn update(&mut self, news: News, clock: &Clock) {
        match news {
            News::Status(summary) => {
                self.changes += u64::from(self.silent.is_some() || self.summary.as_deref() != Some(&summary));
                (self.summary, self.silent, self.replied_ms) = (Some(summary.into()), None, clock.now_ms());
            }
            News::Role(role) => self.role = role,
            News::Event(event) => {
                self.changes += 1;
                self.events.push(event);
            }
            News::Missed => self.events.record_gap(),
            News::Silent(reason) => self.silent = Some(reason),
        }
    }

    /// Returns `true` if a visible duration grows, so that the overview changes without news.
    pub(crate) fn is_counting(&self) -> bool {
        let counts = |it: &Summary| it.resources.iter().any(|it| api::health::down_since(it).is_some());
        self.silent.is_none() && self.summary.as_deref().is_some_and(counts)
    }

    /// Returns the time of the last reply if the connection is lost. Durations must not grow beyond it.
    pub(crate) fn known_time(&self, clock: &Clock) -> Clock {
        if self.silent.is_some() { clock.at(self.replied_ms) } else { clock.clone() }
    }
}
