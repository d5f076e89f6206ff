//! Flow control. The ring delivers messages faster than an overloaded member applies them, and a member that is seconds
//! behind would be excluded from the next view. So it reports that it is behind. Then the DC sends fewer orders, and
//! the other members fewer changes of their clients. Neither stops, and fencing does not wait.

use crate::shell::ClientId;
use api::control::ControlRequest;
use config::NodeId;
use std::collections::BTreeMap;
use std::time::{Duration, Instant};

/// Time for which the report of a member is valid. It repeats the report while it is behind.
const REPORT_TIME: Duration = Duration::from_millis(500);

/// Time in which the DC then sends at most [`BATCH`] orders, and a member as many changes.
const PERIOD: Duration = Duration::from_millis(100);
const BATCH: usize = 2;

/// Members that are behind, and the orders that they can take.
#[derive(Debug, Default)]
pub(crate) struct Pacing {
    /// End of the validity of each report.
    behind: BTreeMap<NodeId, Instant>,
    /// End of the present period, and the orders that are left for it.
    period: Option<(Instant, usize)>,
    /// Requests that wait for a period, oldest first.
    requests: Vec<(ClientId, ControlRequest)>,
}

impl Pacing {
    pub(crate) fn record_report(&mut self, now: Instant, member: NodeId) {
        self.behind.insert(member, now + REPORT_TIME);
        self.period.get_or_insert((now + PERIOD, BATCH));
    }

    pub(crate) fn deadline(&self) -> Option<Instant> {
        self.period.map(|(end, _)| end)
    }

    /// Returns a request, unless it must wait. Only changes that programs repeat do, one for each client.
    pub(crate) fn admit(&mut self, client: ClientId, request: ControlRequest) -> Option<ControlRequest> {
        use ControlRequest::{Cleanup, Override, Restart, SetAttribute, SetDampenedAttribute, SetPrivateAttribute};
        let is_paced =
            matches!(request, SetAttribute { .. } | SetDampenedAttribute { .. } | SetPrivateAttribute { .. })
                || matches!(request, Cleanup { .. } | Override { .. } | Restart { .. });
        if !is_paced || self.period.is_none() || self.requests.iter().any(|it| it.0 == client) {
            return Some(request);
        }
        self.requests.push((client, request));
        None
    }

    pub(crate) fn remove_client(&mut self, client: ClientId) {
        self.requests.retain(|it| it.0 != client);
    }

    /// Begins the next period if it is due. Returns the requests whose turn has come.
    pub(crate) fn proceed(&mut self, now: Instant) -> Vec<(ClientId, ControlRequest)> {
        if self.deadline().is_none_or(|end| end > now) {
            return Vec::new();
        }
        self.behind.retain(|_, until| *until > now);
        self.period = (!self.behind.is_empty()).then_some((now + PERIOD, BATCH));
        self.requests.drain(..self.orders_left().min(self.requests.len())).collect()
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
