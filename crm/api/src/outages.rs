//! Number and duration of the outages of each service, from incidents.

use crate::event::IncidentId;
use crate::incident::Incident;
use config::ResourceId;
use std::collections::{BTreeMap, BTreeSet};

/// Maximum number of outages that are recognised as counted. No node stores that many events.
const MAX_COUNTED: usize = 100_000;

/// Outages that have ended. The counters never decrease, although nodes forget old incidents.
#[derive(Clone, Debug, Default)]
pub struct Outages {
    /// Time since which outages count: wall clock, milliseconds since 1970.
    counted_since_ms: u64,
    /// Incident and service of each counted outage, and its position among those that share both.
    counted: BTreeSet<(IncidentId, ResourceId, usize)>,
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
}

impl Outages {
    /// Creates statistics of outages that end after `wall_ms`, in milliseconds since 1970. The last outage of each
    /// service is kept even if it is older.
    #[must_use]
    pub fn counted_since(wall_ms: u64) -> Outages {
        Outages { counted_since_ms: wall_ms, ..Outages::default() }
    }

    /// Adds the outages of an incident that are not counted yet.
    pub fn add_incident(&mut self, incident: &Incident) {
        let mut positions: BTreeMap<&ResourceId, usize> = BTreeMap::new();
        for (outage, took_ms) in incident.outages.iter().filter_map(|it| Some((it, it.down_ms?))) {
            let position = *positions.entry(&outage.service).and_modify(|it| *it += 1).or_default();
            let began_ms = incident.wall_ms.saturating_add(outage.after_ms);
            let record = self.services.entry(outage.service.clone()).or_default();
            if began_ms >= record.last_began_ms {
                (record.last_began_ms, record.last_took_ms) = (began_ms, took_ms);
            }
            if began_ms.saturating_add(took_ms) >= self.counted_since_ms
                && self.counted.insert((incident.id, outage.service.clone(), position))
            {
                record.count += 1;
                record.total_ms = record.total_ms.saturating_add(took_ms);
            }
            if self.counted.len() > MAX_COUNTED {
                self.counted.pop_first();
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
    use crate::event::{Event, EventKind, ServiceChange};
    use crate::incident::incidents;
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
        incidents(causes.clone()).iter().for_each(|it| outages.add_incident(it));
        let known = outages.service_record(&web);
        assert_eq!((known.count, known.total_ms), (2, 900));
        assert_eq!((known.last_began_ms, known.last_took_ms), (1_002_900, 300));
        incidents(causes.clone()).iter().for_each(|it| outages.add_incident(it));
        assert_eq!(outages.service_record(&web), known, "the same events again");
        let later = [event(4_000, false, Some("2")), event(4_900, true, Some("2"))];
        incidents([&causes[4..], &later].concat()).iter().for_each(|it| outages.add_incident(it));
        assert_eq!((outages.service_record(&web).count, outages.service_record(&web).last_took_ms), (3, 1_000));
        let mut outages = Outages::counted_since(1_002_000);
        incidents(causes.clone()).iter().for_each(|it| outages.add_incident(it));
        assert_eq!((outages.service_record(&web).count, outages.service_record(&web).total_ms), (1, 300));
        assert_eq!(outages.service_record(&ResourceId::new("db").unwrap()), OutageRecord::default());
    }
}
