//! Events of the ring that the node has not handled yet.
//!
//! A member must not renew the lease of a remote node after the ring has delivered a request to fence that node, even
//! if the request still waits here. So a request for a lease waits for such events, but passes orders and results.

use membership_io::RingEvent;
use std::collections::VecDeque;
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};

/// A node is behind if this many events wait, the first one for this time.
const BEHIND: (usize, Duration) = (64, Duration::from_millis(200));

/// Interval of the reports that a node is behind.
const REPORT_INTERVAL: Duration = Duration::from_millis(100);

/// Entry of a [`Backlog`].
pub(crate) enum Queued<L> {
    Ring(Arc<RingEvent>),
    Lease(L),
}

/// Side of the ring's thread, which also notices if the node is behind during one long step.
pub(crate) struct BacklogSender {
    events: UnboundedSender<Arc<RingEvent>>,
    /// Times of the events that still wait, oldest first.
    waiting: VecDeque<(Instant, Weak<RingEvent>)>,
    next_report: Instant,
}

impl BacklogSender {
    /// Adds an event. Returns a message for the ring if the node is behind.
    pub(crate) fn send(&mut self, now: Instant, event: RingEvent) -> Option<bytes::Bytes> {
        let handled = self.waiting.iter().take_while(|(_, it)| it.strong_count() == 0).count();
        self.waiting.drain(..handled);
        let is_due = self.waiting.len() >= BEHIND.0 && now >= self.next_report.max(self.waiting[0].0 + BEHIND.1);
        let report = match &event {
            RingEvent::Deliver(it) if is_due => Some(crm::behind_report(it.ring.clone())),
            _ => None,
        };
        let event = Arc::new(event);
        self.waiting.push_back((now, Arc::downgrade(&event)));
        // Sending fails only when the daemon ends.
        let _ = self.events.send(event);
        report.inspect(|_| self.next_report = now + REPORT_INTERVAL)
    }
}

/// Queue of the events of the ring, and of the requests for leases (`L`).
pub(crate) struct Backlog<L> {
    ring: UnboundedReceiver<Arc<RingEvent>>,
    leases: UnboundedReceiver<L>,
    /// Entries that come before those in the channels.
    first: VecDeque<Queued<L>>,
    /// Events that follow `first`, and that a request for a lease may pass.
    harmless: VecDeque<Queued<L>>,
}

impl<L> Backlog<L> {
    pub(crate) fn new(leases: UnboundedReceiver<L>) -> (BacklogSender, Backlog<L>) {
        let (events, ring) = unbounded_channel();
        let sender = BacklogSender { events, waiting: VecDeque::new(), next_report: Instant::now() };
        (sender, Backlog { ring, leases, first: VecDeque::new(), harmless: VecDeque::new() })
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
                Some(event) = self.ring.recv() => return Queued::Ring(event),
            }
        }
    }

    fn add_lease(&mut self, lease: L) {
        while let Ok(event) = self.ring.try_recv() {
            let may_pass = matches!(&*event, RingEvent::Deliver(it) if crm::keeps_leases(&it.payload));
            self.harmless.push_back(Queued::Ring(event));
            if !may_pass {
                self.first.append(&mut self.harmless);
            }
        }
        self.first.push_back(Queued::Lease(lease));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use membership::{Configuration, Delivery, Incarnation, RingId};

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
        let (leases, requests) = unbounded_channel();
        let ((mut ring, mut backlog), began) = (Backlog::new(requests), Instant::now());
        for seq in 1..70 {
            assert_eq!(ring.send(began, delivery(seq, if seq == 2 { DECISIVE } else { HARMLESS })), None);
        }
        let mut reports = |millis| ring.send(began + Duration::from_millis(millis), delivery(99, HARMLESS)).is_some();
        assert_eq!([199, 200, 299, 300].map(&mut reports), [false, true, false, true]);
        leases.send(()).unwrap();
        for seq in [1, 2, 0].into_iter().chain(3..20) {
            assert!(match backlog.next().await {
                Queued::Ring(event) => matches!(&*event, RingEvent::Deliver(it) if it.seq == seq),
                Queued::Lease(()) => seq == 0,
            });
        }
        assert!(!reports(1000), "the node has caught up");
    }
}
