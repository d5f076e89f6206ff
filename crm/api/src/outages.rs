//! Number and duration of the outages of each service, from the events of a node.

use crate::event::{Event, rename_keys};
use config::ResourceId;
use std::collections::BTreeMap;

/// Outages of all services that a node knows of. Stops that an operator requested do not count.
#[derive(Clone, Debug, Default)]
pub struct Outages {
    /// Time since which outages count: wall clock, milliseconds since 1970.
    counted_since_ms: u64,
    /// Services that are down, with the time at which they were last known to run (monotonic clock of the events).
    down: BTreeMap<ResourceId, u64>,
    /// Time of the last event, by the monotonic clock.
    last_ms: u64,
    services: BTreeMap<ResourceId, OutageRecord>,
}

/// Outages of one service.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct OutageRecord {
    /// Number of outages of the service.
    pub count: u64,
    /// Total duration of the outages in milliseconds.
    pub total_ms: u64,
    /// Start of the last outage in milliseconds since 1970; 0 if there was none.
    pub last_began_ms: u64,
    /// Duration of the last outage in milliseconds.
    pub last_took_ms: u64,
    /// Start of the last outage, by the monotonic clock.
    last_since_ms: u64,
}

impl Outages {
    /// Creates statistics of outages that end after `wall_ms`, in milliseconds since 1970. The last outage of each
    /// service is kept even if it is older.
    #[must_use]
    pub fn counted_since(wall_ms: u64) -> Outages {
        Outages { counted_since_ms: wall_ms, ..Outages::default() }
    }

    /// Adds an event. Outages are counted once, even if a new connection repeats their events.
    pub fn add_event(&mut self, event: &Event) {
        if event.steady_ms < self.last_ms {
            // The stored events start again, and include the services that are down.
            self.down.clear();
        }
        self.last_ms = event.steady_ms;
        rename_keys(&mut self.down, &event.details.renamed);
        for change in event.services.iter().filter(|it| !it.runs && event.incident.is_some()) {
            self.down.entry(change.service.clone()).or_insert(event.steady_ms.saturating_sub(change.before_ms));
        }
        for (service, until_ms, _) in event.ends_of_outages() {
            let Some(since_ms) = self.down.remove(service) else { continue };
            let record = self.services.entry(service.clone()).or_default();
            let Some(took_ms) = until_ms.checked_sub(since_ms).filter(|_| since_ms > record.last_since_ms) else {
                continue;
            };
            record.last_since_ms = since_ms;
            record.last_took_ms = took_ms;
            record.last_began_ms = event.wall_ms.saturating_sub(event.steady_ms - since_ms);
            if event.wall_ms >= self.counted_since_ms {
                record.count += 1;
                record.total_ms += took_ms;
            }
        }
    }

    /// Returns the outages of a service.
    #[must_use]
    pub fn service_record(&self, service: &ResourceId) -> OutageRecord {
        self.services.get(service).copied().unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::event::{EventKind, ServiceChange};
    use config::NodeId;

    fn event(at_ms: u64, runs: bool, incident: Option<&str>) -> Event {
        let change = ServiceChange {
            service: ResourceId::new("web").unwrap(),
            runs,
            nodes: vec![NodeId::new("alpha").unwrap()],
            before_ms: if runs { 0 } else { 100 },
            unnoticed_ms: 0,
        };
        Event {
            details: Default::default(),
            number: 0,
            wall_ms: 1_000_000 + at_ms,
            steady_ms: at_ms,
            kind: EventKind::Result,
            subject: None,
            text: String::new(),
            incident: incident.map(|id| id.parse().unwrap()),
            services: vec![change],
        }
    }

    #[test]
    fn each_outage_counts_once_and_what_an_operator_stops_does_not() {
        let causes = [
            event(1_000, false, Some("1")),
            event(1_500, true, Some("1")),
            event(2_000, false, None),
            event(2_900, true, None),
            event(3_000, false, Some("2")),
            event(3_200, true, Some("2")),
        ];
        let web = ResourceId::new("web").unwrap();
        let mut outages = Outages::default();
        causes.iter().for_each(|event| outages.add_event(event));
        let known = outages.service_record(&web);
        assert_eq!((known.count, known.total_ms), (2, 900));
        assert_eq!((known.last_began_ms, known.last_took_ms), (1_002_900, 300));
        causes.iter().for_each(|event| outages.add_event(event));
        assert_eq!(outages.service_record(&web), known, "the same events again");
        // The connection is lost while the service is down.
        outages.add_event(&event(4_000, false, Some("2")));
        causes.iter().chain(&[event(4_000, false, Some("2"))]).for_each(|event| outages.add_event(event));
        outages.add_event(&event(4_900, true, Some("2")));
        assert_eq!((outages.service_record(&web).count, outages.service_record(&web).last_took_ms), (3, 1_000));
        let mut outages = Outages::counted_since(1_002_000);
        causes.iter().for_each(|event| outages.add_event(event));
        assert_eq!((outages.service_record(&web).count, outages.service_record(&web).total_ms), (1, 300));
        assert_eq!(outages.service_record(&ResourceId::new("db").unwrap()), OutageRecord::default());
    }
}
