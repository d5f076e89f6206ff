//! Flow control for transitions. The ring delivers messages faster than an overloaded member applies them, and a member
//! that is seconds behind would be excluded from the next view. So it reports that it is behind, and the DC slows down.
//! The DC never stops, and fencing does not wait.

use config::NodeId;
use std::collections::BTreeMap;
use std::time::{Duration, Instant};

/// Time for which the report of a member is valid. It repeats the report while it is behind.
const REPORT_TIME: Duration = Duration::from_millis(500);

/// Time in which the DC then sends at most [`SLOW_ORDERS`].
const PERIOD: Duration = Duration::from_millis(100);
const SLOW_ORDERS: usize = 4;

/// Members that are behind, and the orders that they can take.
#[derive(Debug, Default)]
pub(crate) struct Pacing {
    /// End of the validity of each report.
    behind: BTreeMap<NodeId, Instant>,
    /// End of the present period, and the orders that are left for it.
    period: Option<(Instant, usize)>,
}

impl Pacing {
    pub(crate) fn record_report(&mut self, now: Instant, member: NodeId) {
        self.behind.insert(member, now + REPORT_TIME);
        self.period.get_or_insert((now + PERIOD, SLOW_ORDERS));
    }

    pub(crate) fn deadline(&self) -> Option<Instant> {
        self.period.map(|(end, _)| end)
    }

    /// Begins the next period if it is due.
    pub(crate) fn proceed(&mut self, now: Instant) {
        if self.deadline().is_some_and(|end| end <= now) {
            self.behind.retain(|_, until| *until > now);
            self.period = (!self.behind.is_empty()).then_some((now + PERIOD, SLOW_ORDERS));
        }
    }

    /// Returns the number of orders that the DC may send now.
    pub(crate) fn orders_left(&self) -> usize {
        self.period.map_or(usize::MAX, |(_, left)| left)
    }

    pub(crate) fn count_order(&mut self) {
        self.period = self.period.map(|(end, left)| (end, left.saturating_sub(1)));
    }

    pub(crate) fn members_behind(&self) -> Vec<NodeId> {
        self.behind.keys().cloned().collect()
    }
}
