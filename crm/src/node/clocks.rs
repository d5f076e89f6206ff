//! Time of the cluster, by which the DC runs jobs: the median of the members' clocks, so that one wrong clock does not
//! decide.

use crate::shell::Moment;
use config::NodeId;
use std::collections::BTreeMap;
use std::time::{Duration, Instant};

/// Timeout for the members to report their clocks in a new view.
const REPORT_TIMEOUT: Duration = Duration::from_secs(3);

/// Wall clocks of the other members of the view.
#[derive(Debug, Default)]
pub(crate) struct Clocks {
    /// Last report of each member, with the time of its delivery. A jump of this node's wall clock does not shift it.
    reports: BTreeMap<NodeId, Moment>,
    /// Time after which missing reports are ignored; `None` if none is missing.
    deadline: Option<Instant>,
    /// Number of other members in the view.
    expected: usize,
}

impl Clocks {
    /// Creates the state for a new view with this number of members, each of which will report its clock.
    pub(crate) fn new(members: usize, now: Moment) -> Clocks {
        let expected = members.saturating_sub(1);
        Clocks { reports: BTreeMap::new(), deadline: (expected > 0).then(|| now.at + REPORT_TIMEOUT), expected }
    }

    /// Records the clock that another member has reported.
    pub(crate) fn record(&mut self, node: &NodeId, wall_ms: u64, now: Moment) {
        self.reports.insert(node.clone(), Moment { at: now.at, wall_ms });
        self.deadline = self.deadline.filter(|_| self.reports.len() < self.expected);
    }

    /// Returns the time until which the median is unknown, because reports are missing.
    pub(crate) fn unknown_until(&self, now: Moment) -> Option<Instant> {
        self.deadline.filter(|deadline| now.at < *deadline)
    }

    /// Returns the median of all clocks, milliseconds since 1970. Of two middle ones it is the earlier: a late run does
    /// less harm than an early one.
    pub(crate) fn median_ms(&self, now: Moment) -> u64 {
        let advance = |report: &Moment| {
            let since = now.at.saturating_duration_since(report.at).as_millis();
            report.wall_ms.saturating_add(u64::try_from(since).unwrap_or(u64::MAX))
        };
        let mut clocks: Vec<u64> = self.reports.values().map(advance).chain([now.wall_ms]).collect();
        clocks.sort_unstable();
        clocks[(clocks.len() - 1) / 2]
    }
}
