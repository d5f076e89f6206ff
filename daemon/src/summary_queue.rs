//! Limits the cost of the status summary. All waiting clients get the same summary, which is encoded once. The more it
//! cost, the longer the pause before the next one. Even in a large cluster, clients that request it continuously thus
//! use little CPU time, and an occasional request gets its reply at once.

use crm::shell::ClientId;
use std::time::{Duration, Instant};

/// Client ID for requests on behalf of all waiting clients. No connection has this number.
pub const ALL_CLIENTS: ClientId = ClientId(0);

/// The pause before the next summary is this many times the duration of the last one, and again for each of its
/// clients.
const CPU_TIME_DIVISOR: u32 = 20;

/// Maximum pause before the next summary.
const MAX_PAUSE: Duration = Duration::from_secs(1);

/// Clients that requested the summary.
#[derive(Debug)]
pub struct SummaryQueue {
    waiting: Vec<ClientId>,
    /// Earliest time for the next summary.
    next: Instant,
    /// Start time and clients of the summary in progress. Later clients get the next one, which includes their changes.
    asked: Option<(Instant, Vec<ClientId>)>,
}

impl SummaryQueue {
    /// Creates an empty queue.
    pub fn new(now: Instant) -> SummaryQueue {
        SummaryQueue { waiting: Vec::new(), next: now, asked: None }
    }

    /// Adds a client that waits for the summary.
    pub fn add_client(&mut self, client: ClientId) {
        self.waiting.push(client);
    }

    /// Returns when to request the summary, if clients wait and none is in progress.
    pub fn deadline(&self) -> Option<Instant> {
        (!self.waiting.is_empty() && self.asked.is_none()).then_some(self.next)
    }

    /// Returns `true` if the summary must be requested now, and then not again until [`SummaryQueue::finish_summary`].
    pub fn start_summary(&mut self, now: Instant) -> bool {
        let due = self.deadline().is_some_and(|due| due <= now);
        if due {
            self.asked = Some((now, std::mem::take(&mut self.waiting)));
        }
        due
    }

    /// Returns the clients for the finished summary. Its cost and their number determine the next pause.
    pub fn finish_summary(&mut self, now: Instant) -> Vec<ClientId> {
        let Some((asked, clients)) = self.asked.take() else { return Vec::new() };
        let cost = now.saturating_duration_since(asked);
        let readers = u32::try_from(clients.len()).unwrap_or(u32::MAX);
        self.next =
            now + cost.saturating_mul(readers.saturating_add(1)).saturating_mul(CPU_TIME_DIVISOR).min(MAX_PAUSE);
        clients
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_is_answered_at_once_and_many_together_after_a_pause() {
        let start = Instant::now();
        let mut summaries = SummaryQueue::new(start);
        assert_eq!(summaries.deadline(), None);
        summaries.add_client(ClientId(1));
        assert_eq!(summaries.deadline(), Some(start));
        assert!(summaries.start_summary(start) && !summaries.start_summary(start), "asked once");
        let cost = Duration::from_millis(1);
        assert_eq!(summaries.finish_summary(start + cost), [ClientId(1)]);
        summaries.add_client(ClientId(1));
        summaries.add_client(ClientId(2));
        let next = start + cost + 2 * CPU_TIME_DIVISOR * cost;
        assert!(!summaries.start_summary(next - cost) && summaries.start_summary(next));
        summaries.add_client(ClientId(3));
        let late = next + Duration::from_secs(9);
        assert_eq!(summaries.finish_summary(late), [ClientId(1), ClientId(2)], "client 3 gets the next summary");
        assert_eq!(summaries.deadline(), Some(late + MAX_PAUSE), "the pause is limited");
    }
}
