//! Events of the ring that the node has not handled yet.
//!
//! A member must not renew the lease of a remote node after the ring has delivered a request to fence that node, even
//! if the request still waits here. So a request for a lease waits for such events, but passes orders and results.

use membership_io::RingEvent;
use std::collections::VecDeque;
use std::time::{Duration, Instant};
use tokio::sync::mpsc::UnboundedReceiver;

/// A node is behind if this many events wait, the first one for this time.
const BEHIND: (usize, Duration) = (64, Duration::from_millis(200));

/// Interval of the reports that a node is behind.
const REPORT_INTERVAL: Duration = Duration::from_millis(100);

/// Entry of a [`Backlog`].
pub(crate) enum Queued<L> {
    /// Event, with the time at which the ring thread has sent it.
    Ring(Instant, RingEvent),
    Lease(L),
}

/// Queue of the events of the ring, and of the requests for leases (`L`).
pub(crate) struct Backlog<L> {
    ring: UnboundedReceiver<(Instant, RingEvent)>,
    leases: UnboundedReceiver<L>,
    /// Entries that come before those in the channels.
    first: VecDeque<Queued<L>>,
    /// Events that follow `first`, and that a request for a lease may pass.
    harmless: VecDeque<Queued<L>>,
    next_report: Instant,
}

impl<L> Backlog<L> {
    pub(crate) fn new(ring: UnboundedReceiver<(Instant, RingEvent)>, leases: UnboundedReceiver<L>) -> Backlog<L> {
        Backlog { ring, leases, first: VecDeque::new(), harmless: VecDeque::new(), next_report: Instant::now() }
    }

    pub(crate) fn len(&self) -> usize {
        self.first.len() + self.harmless.len() + self.ring.len()
    }

    /// Waits for the next entry. Cancel-safe.
    pub(crate) async fn next(&mut self) -> Queued<L> {
        loop {
            // Agents and clients are tasks on this thread.
            tokio::task::consume_budget().await;
            while let Ok(lease) = self.leases.try_recv() {
                self.add_lease(lease);
            }
            if let Some(next) = self.first.pop_front().or_else(|| self.harmless.pop_front()) {
                return next;
            }
            tokio::select! {
                Some(lease) = self.leases.recv() => self.add_lease(lease),
                Some((sent, event)) = self.ring.recv() => return Queued::Ring(sent, event),
            }
        }
    }

    fn add_lease(&mut self, lease: L) {
        while let Ok((sent, event)) = self.ring.try_recv() {
            let may_pass = matches!(&event, RingEvent::Deliver(it) if crm::keeps_leases(&it.payload));
            self.harmless.push_back(Queued::Ring(sent, event));
            if !may_pass {
                self.first.append(&mut self.harmless);
            }
        }
        self.first.push_back(Queued::Lease(lease));
    }

    /// Returns `true` if the node must report that it is behind, when it handles an event of this time.
    pub(crate) fn is_report_due(&mut self, sent: Instant, now: Instant) -> bool {
        let is_due = self.len() >= BEHIND.0 && now >= self.next_report.max(sent + BEHIND.1);
        if is_due {
            self.next_report = now + REPORT_INTERVAL;
        }
        is_due
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use membership::{Configuration, Delivery, Incarnation, RingId};
    use tokio::sync::mpsc::unbounded_channel;

    /// `Message::Behind` and `Message::Exclude` in the view 1/a.
    const HARMLESS: &[u8] = b"\x10\x01\x01a";
    const DECISIVE: &[u8] = b"\x02\x01\x01a\x00";

    fn delivery(seq: u64, payload: &'static [u8]) -> RingEvent {
        let from = config::NodeId::new("a").unwrap();
        let (ring, configuration) = (RingId { number: 1, representative: from.clone() }, Configuration::Regular);
        RingEvent::Deliver(Delivery {
            ring,
            seq,
            from,
            incarnation: Incarnation(1),
            configuration,
            payload: payload.into(),
        })
    }

    #[tokio::test]
    async fn a_lease_waits_only_for_events_that_can_end_it() {
        let ((ring, events), (leases, requests)) = (unbounded_channel(), unbounded_channel());
        let (mut backlog, sent) = (Backlog::new(events, requests), Instant::now());
        for seq in 1..100 {
            ring.send((sent, delivery(seq, if seq == 2 { DECISIVE } else { HARMLESS }))).unwrap();
        }
        leases.send(0).unwrap();
        for expected in [1, 2, 0, 3, 4] {
            match backlog.next().await {
                Queued::Ring(_, RingEvent::Deliver(Delivery { seq, .. })) | Queued::Lease(seq) => {
                    assert_eq!(seq, expected)
                }
                Queued::Ring(..) => unreachable!(),
            }
        }
        let reports = [199, 200, 299, 300].map(|it| backlog.is_report_due(sent, sent + Duration::from_millis(it)));
        assert_eq!(reports, [false, true, false, true]);
    }
}
