//! Incidents that a node missed while its daemon was off, as reported by other members.
//!
//! A request names periods. The reply has the incidents in them, and the periods that its sender missed itself. The
//! first request goes to the node itself, for its own absences. Each further member is queried only about periods that
//! all before it missed.

use super::{Incident, incidents};
use crate::event::{Event, EventKind, IncidentId};
use crate::query::encoded_size;
use config::{NodeId, ResourceId};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::ops::Range;

/// Assumed maximum difference between the wall clocks of two nodes, in milliseconds.
const MAX_CLOCK_DIFFERENCE_MS: u64 = 60_000;

/// Maximum difference between two measurements of the same outage, in milliseconds.
const MAX_DIFFERENCE_MS: u64 = 500;

/// Maximum number of absences in a request; the newest are kept.
const MAX_ABSENCES: usize = 64;

/// Maximum size of an incident in bytes; a longer one is truncated.
const MAX_INCIDENT_BYTES: usize = 512 * 1024;

/// Maximum size of all incidents in a reply, in bytes. While it is sent, its node sends nothing else over the ring:
/// about 10 ms at 1 Gbit/s.
const MAX_REPLY_BYTES: usize = 1024 * 1024;

/// Number of received bytes after which no other member is queried. Together with the last reply they still fit into a
/// reply on the control socket.
const MAX_RECEIVED_BYTES: usize = 2 * MAX_REPLY_BYTES;

/// Period in which a node did not follow its cluster, on its wall clock in milliseconds since 1970.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Absence {
    /// Time of the last event before the absence.
    from_ms: u64,
    /// Time at which the node was in a synchronised view again.
    to_ms: u64,
}

impl Absence {
    fn overlaps(&self, incident: &Incident) -> bool {
        let end = incident.wall_ms.saturating_add(incident.took_ms);
        incident.wall_ms <= self.to_ms.saturating_add(MAX_CLOCK_DIFFERENCE_MS)
            && end.saturating_add(MAX_CLOCK_DIFFERENCE_MS) >= self.from_ms
    }
}

/// Absences of a node, collected from its events.
#[derive(Debug, Default)]
struct Presence {
    last_ms: u64,
    away_since: Option<u64>,
    absences: VecDeque<Absence>,
}

impl Presence {
    /// Processes the next event.
    fn record_event(&mut self, event: &Event) {
        match event.kind {
            EventKind::DaemonStarted => {
                self.away_since.get_or_insert(self.last_ms);
            }
            EventKind::Synced => self.end_absence(event.wall_ms),
            _ => {}
        }
        self.last_ms = event.wall_ms;
    }

    fn end_absence(&mut self, to_ms: u64) {
        let Some(from_ms) = self.away_since.take() else { return };
        self.absences.push_back(Absence { from_ms, to_ms });
        if self.absences.len() > MAX_ABSENCES {
            self.absences.pop_front();
        }
    }

    /// Returns all absences, oldest first. An absence that continues ends at `u64::MAX`.
    fn absences(mut self) -> Vec<Absence> {
        self.end_absence(u64::MAX);
        self.absences.into()
    }
}

/// Incidents that a member reports.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct IncidentReply {
    /// Incidents in the requested periods, newest first.
    incidents: Vec<Incident>,
    /// Periods that the sender missed itself.
    missed: Vec<Absence>,
}

impl IncidentReply {
    /// Returns the incidents in the periods that a member has `missed`, from these events, oldest first.
    #[must_use]
    pub fn new(missed: &[Absence], events: impl IntoIterator<Item = Event>) -> IncidentReply {
        let mut presence = Presence::default();
        let known = incidents(events.into_iter().inspect(|event| presence.record_event(event)));
        let wanted = known.into_iter().rev().filter(|incident| missed.iter().any(|time| time.overlaps(incident)));
        let mut room = MAX_REPLY_BYTES;
        let fitting = wanted.map_while(|mut incident| {
            room = room.checked_sub(truncate_incident(&mut incident, MAX_INCIDENT_BYTES.min(room)))?;
            Some(incident)
        });
        IncidentReply { incidents: fitting.collect(), missed: presence.absences() }
    }
}

/// Omits steps until an incident has at most `limit` bytes, or no steps. Returns its size in bytes.
fn truncate_incident(incident: &mut Incident, limit: usize) -> usize {
    loop {
        let (size, kept) = (encoded_size(incident), incident.steps.len() / 2);
        if size <= limit || incident.steps.is_empty() {
            return size;
        }
        incident.more_steps += incident.steps.len() - kept;
        incident.steps.truncate(kept);
    }
}

/// Inquiry about missed incidents, sent to one member after another.
#[derive(Debug)]
pub struct IncidentInquiry {
    me: NodeId,
    /// Periods that no reply has covered.
    missed: Vec<Absence>,
    /// Nodes that have not replied.
    silent: BTreeSet<NodeId>,
    incidents: Vec<Incident>,
    received_bytes: usize,
}

impl IncidentInquiry {
    /// Creates an inquiry of `me`. `nodes` are the nodes of the cluster, which may know what happened.
    pub fn new(me: NodeId, mut nodes: BTreeSet<NodeId>) -> IncidentInquiry {
        nodes.remove(&me);
        let missed = vec![Absence { from_ms: 0, to_ms: u64::MAX }];
        IncidentInquiry { me, missed, silent: nodes, incidents: Vec::new(), received_bytes: 0 }
    }

    /// Returns the periods to request from a member, or `None` if the inquiry is complete.
    pub fn request_for(&self, to: &NodeId) -> Option<Vec<Absence>> {
        let is_useful = !self.missed.is_empty() && self.received_bytes <= MAX_RECEIVED_BYTES;
        // The client has the incidents of this node already.
        is_useful.then(|| if *to == self.me { Vec::new() } else { self.missed.clone() })
    }

    /// Records a reply that had `size` bytes.
    pub fn record_reply(&mut self, from: &NodeId, reply: IncidentReply, size: usize) {
        self.received_bytes += size;
        self.incidents.extend(reply.incidents.into_iter().map(|it| Incident { reported_by: Some(from.clone()), ..it }));
        self.missed = intersect_absences(&self.missed, &reply.missed);
        self.silent.remove(from);
    }

    /// Returns the reported incidents. If a part of the missed time is not covered by any reply, also returns the nodes
    /// that did not reply: they may know more.
    pub fn into_result(self) -> (Vec<Incident>, BTreeSet<NodeId>) {
        let silent = if self.missed.is_empty() { BTreeSet::new() } else { self.silent };
        (merge_incidents(self.incidents, Vec::new()), silent)
    }
}

/// Returns the periods that both missed.
fn intersect_absences(one: &[Absence], other: &[Absence]) -> Vec<Absence> {
    let both = one.iter().flat_map(|one| other.iter().map(move |other| (one, other)));
    let both =
        both.map(|(one, other)| Absence { from_ms: one.from_ms.max(other.from_ms), to_ms: one.to_ms.min(other.to_ms) });
    both.filter(|time| time.from_ms < time.to_ms).take(MAX_ABSENCES).collect()
}

/// Merges a node's own incidents with reported ones, in the order in which they began. If both contain an incident, the
/// more complete one is kept; if they are equal, the node's own.
#[must_use]
pub fn merge_incidents(own: Vec<Incident>, reported: Vec<Incident>) -> Vec<Incident> {
    let mut all: BTreeMap<IncidentId, Incident> = BTreeMap::new();
    for incident in own.into_iter().chain(reported) {
        if all.get(&incident.id).is_none_or(|known| is_more_complete(&incident, known)) {
            all.insert(incident.id, incident);
        }
    }
    let mut all: Vec<Incident> = all.into_values().collect();
    remove_repeated_outages(&mut all);
    all
}

/// Compares two reports of an incident. A node that was off may have missed the stop of a service, or its next start.
fn is_more_complete(one: &Incident, other: &Incident) -> bool {
    let downtime =
        |it: &Incident| it.outages.iter().map(|it| it.down_ms.unwrap_or(u64::MAX)).fold(0, u64::saturating_add);
    let ends_earlier = one.outages.len() == other.outages.len()
        && downtime(other).saturating_sub(downtime(one)) > MAX_DIFFERENCE_MS * one.outages.len() as u64;
    let seen_stops = |it: &Incident| it.outages.iter().filter(|it| !it.from.is_empty()).count();
    (shared_step_count(one), seen_stops(one), ends_earlier) > (shared_step_count(other), seen_stops(other), false)
}

/// Removes outages that lie within one of another incident: their node has joined while the service was down.
fn remove_repeated_outages(all: &mut [Incident]) {
    let period = |wall_ms: u64, it: &super::IncidentOutage| {
        let begin = wall_ms.saturating_add(it.after_ms);
        begin..begin.saturating_add(it.down_ms.unwrap_or(u64::MAX))
    };
    let mut known: BTreeMap<ResourceId, Vec<(usize, _, Range<u64>)>> = BTreeMap::new();
    for (at, Incident { wall_ms, outages, reported_by, .. }) in all.iter().enumerate() {
        for it in outages {
            known.entry(it.service.clone()).or_default().push((at, reported_by.clone(), period(*wall_ms, it)));
        }
    }
    for (at, Incident { wall_ms, outages, reported_by, .. }) in all.iter_mut().enumerate() {
        outages.retain(|it| {
            let own = period(*wall_ms, it);
            !known[&it.service].iter().any(|(other, node, period)| {
                let is_within = period.contains(&own.start) && period.end.abs_diff(own.end) <= MAX_DIFFERENCE_MS;
                node != reported_by && is_within && (period.start, *other) < (own.start, at)
            })
        });
    }
}

/// Counts the steps that all members see. Plans are known only to the DC, and each node detects silence itself.
fn shared_step_count(incident: &Incident) -> usize {
    let heard_by_all = |kind| {
        matches!(
            kind,
            EventKind::Lost
                | EventKind::Blackout
                | EventKind::FencingRequested
                | EventKind::FencingFailed
                | EventKind::Fenced
                | EventKind::Ordered
                | EventKind::Result
        )
    };
    incident.steps.iter().filter(|step| heard_by_all(step.event.kind)).count() + incident.more_steps
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::incident::tests::event;

    fn node(name: &str) -> NodeId {
        NodeId::new(name).unwrap()
    }

    fn inquiry_of_beta() -> IncidentInquiry {
        IncidentInquiry::new(node("beta"), ["alpha", "beta", "gamma"].map(node).into())
    }

    /// Queries a member that has these events. Returns the number of incidents in its reply.
    fn query(inquiry: &mut IncidentInquiry, name: &str, events: Vec<Event>) -> Option<usize> {
        let reply = IncidentReply::new(&inquiry.request_for(&node(name))?, events);
        let (count, size) = (reply.incidents.len(), encoded_size(&reply));
        inquiry.record_reply(&node(name), reply, size);
        Some(count)
    }

    /// Returns the events of a node that ran from `start` on, with one incident at each of these times.
    fn kept(start: u64, failures: &[u64]) -> Vec<Event> {
        let mut events = vec![at(start, EventKind::DaemonStarted, None), at(start + 100, EventKind::Synced, None)];
        for failure in failures {
            let id = format!("{failure}");
            events.push(at(*failure, EventKind::Lost, Some(&id)));
            events.push(at(failure + 50, EventKind::Result, Some(&id)));
        }
        events
    }

    fn at(wall_ms: u64, kind: EventKind, incident: Option<&str>) -> Event {
        Event { wall_ms, steady_ms: wall_ms, ..event(0, kind, "gamma", incident) }
    }

    fn ids(incidents: &[Incident]) -> Vec<String> {
        incidents.iter().map(|incident| incident.id.to_string()).collect()
    }

    #[test]
    fn each_member_is_queried_about_periods_that_no_reply_covered() {
        let hour = 3_600_000;
        // beta was off from the second hour to the fifth, alpha until the third; gamma was always online.
        let mut inquiry = inquiry_of_beta();
        assert_eq!(query(&mut inquiry, "beta", [kept(0, &[hour]), kept(5 * hour, &[6 * hour])].concat()), Some(0));
        assert_eq!(inquiry.missed[1], Absence { from_ms: hour + 50, to_ms: 5 * hour + 100 });
        assert_eq!(query(&mut inquiry, "alpha", kept(3 * hour, &[4 * hour, 6 * hour])), Some(1));
        let always = kept(0, &[hour, 2 * hour, 4 * hour, 6 * hour]).split_off(2);
        assert_eq!(query(&mut inquiry, "gamma", always), Some(2), "only periods that alpha missed too");
        assert_eq!(query(&mut inquiry, "alpha", kept(0, &[])), None, "every period is covered");
        let (incidents, silent) = inquiry.into_result();
        assert_eq!(ids(&incidents), [hour, 2 * hour, 4 * hour].map(|failure| failure.to_string()));
        assert_eq!(incidents[2].reported_by, Some(node("alpha")));
        assert!(silent.is_empty());
    }

    #[test]
    fn a_node_without_a_reply_may_know_more() {
        let mut inquiry = inquiry_of_beta();
        query(&mut inquiry, "beta", kept(1_000_000, &[]));
        query(&mut inquiry, "alpha", kept(400_000, &[500_000]));
        let (incidents, silent) = inquiry.into_result();
        assert_eq!((ids(&incidents), silent), (vec!["500000".to_owned()], [node("gamma")].into()));
    }

    #[test]
    fn a_reported_incident_wins_only_with_more_steps() {
        let whole = incidents(kept(0, &[57]));
        let mut reported = whole.clone();
        reported[0].reported_by = Some(node("alpha"));
        assert_eq!(merge_incidents(whole.clone(), reported.clone()), whole);
        // The daemon restarted while the cluster was still handling the incident.
        let tail = incidents(kept(0, &[57]).split_off(3));
        assert_eq!(merge_incidents(tail, reported.clone()), reported);
        let earlier = incidents([at(20, EventKind::Result, Some("56"))]);
        assert_eq!(ids(&merge_incidents(reported, earlier)), ["56", "57"]);
    }

    #[test]
    fn a_node_that_has_joined_during_an_outage_prefers_the_report_that_has_the_stop() {
        let report = |from: Vec<NodeId>, down_ms| {
            let (service, to) = (ResourceId::new("web").unwrap(), vec![node("beta")]);
            let outage = crate::incident::IncidentOutage { service, from, to, after_ms: 0, down_ms, unnoticed_ms: 0 };
            vec![Incident { outages: vec![outage], ..incidents(kept(0, &[57])).remove(0) }]
        };
        let whole = report(vec![node("gamma")], Some(60_000));
        assert_eq!(merge_incidents(report(Vec::new(), Some(5_000)), whole.clone()), whole);
    }

    #[test]
    fn the_size_of_a_reply_is_limited() {
        let long = |failure: u64| {
            let id = failure.to_string();
            (0..3000)
                .map(move |at_ms| Event { text: "x".repeat(300), ..at(failure + at_ms, EventKind::Result, Some(&id)) })
        };
        let mut inquiry = inquiry_of_beta();
        query(&mut inquiry, "alpha", (1..=9).flat_map(|view| long(view * 10_000)).collect());
        assert!(inquiry.received_bytes <= MAX_REPLY_BYTES + 1000, "{}", inquiry.received_bytes);
        let incident = &inquiry.incidents[0];
        assert!(encoded_size(incident) <= MAX_INCIDENT_BYTES);
        assert_eq!((incident.id.0, incident.steps.len() + incident.more_steps), (90_000, 3000));
        assert!(!incident.steps.is_empty());
    }

    #[test]
    fn members_of_other_versions_read_the_same_words() {
        let missed = vec![Absence { from_ms: 1, to_ms: 2 }];
        let reply = serde_json::to_string(&IncidentReply::new(&missed, kept(0, &[5]))).unwrap();
        assert!(reply.starts_with(r#"{"incidents":[{"id":5,"wall_ms":5,"#), "{reply}");
        assert!(reply.ends_with(r#"],"missed":[{"from_ms":0,"to_ms":100}]}"#), "{reply}");
    }
}
