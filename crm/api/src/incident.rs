//! Incidents, reconstructed from the events of one node: each failure with its consequences, and the downtime of each
//! service.
//!
//! The events of one node are enough: the ring delivers the same messages to all members, so each node knows what
//! happened on all of them, by one clock. Other members report the incidents that a node missed ([`missed`]).

pub mod missed;

use crate::event::{Event, EventKind, IncidentId, ServiceChange, rename_keys};
use crate::text::{format_long_span, list_services};
use config::{NodeId, ResourceId};
use resource_agents::Outcome;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

/// Maximum time between the first signs of a loss and the agreement on it, in milliseconds.
const FIRST_SIGNS_MS: u64 = 60_000;

/// Maximum number of events kept as possible first signs of a loss.
const MAX_SIGNS: usize = 50;

/// Failure, with all that the cluster did about it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct Incident {
    /// Number of the incident, the same on all nodes.
    pub id: IncidentId,
    /// Wall clock at the first sign, milliseconds since 1970.
    pub wall_ms: u64,
    /// Short description of the failure.
    pub cause: String,
    /// Time from the first sign to the last step or the end of the last outage, in milliseconds.
    pub took_ms: u64,
    /// Services that were down, in the order in which they stopped.
    pub outages: Vec<IncidentOutage>,
    /// Periods in which a clone had fewer instances.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub shortages: Vec<Shortage>,
    /// `true` while a service is still down, or a node must still be fenced.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_open: bool,
    /// Events of the incident, in the order in which the node recorded them.
    pub steps: Vec<IncidentStep>,
    /// Number of further steps that only the reporting node has, because the message would have been too long.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub more_steps: usize,
    /// Member that reported the incident; `None` if it comes from the events of the queried node.
    #[serde(default, skip_serializing_if = "Option::is_none", rename = "told_by")]
    pub reported_by: Option<NodeId>,
}

// serde requires this signature.
#[allow(clippy::trivially_copy_pass_by_ref)]
fn is_zero(count: &usize) -> bool {
    *count == 0
}

impl Incident {
    /// Returns the periods in which a clone may have been down between two monitors, in milliseconds since 1970.
    pub fn possible_outages(&self) -> impl Iterator<Item = (&ResourceId, std::ops::Range<u64>)> {
        let changes =
            self.steps.iter().flat_map(|step| step.event.details.instances.iter().map(|it| (step.event.wall_ms, it)));
        changes.filter_map(|(end, it)| {
            Some((&it.service, end.saturating_sub(it.before_ms).saturating_sub(it.unnoticed_ms?)..end))
        })
    }

    /// Returns the outages of earlier incidents in `all` that had not ended when this one began.
    pub fn earlier_outages<'a>(
        &'a self,
        all: &'a [Incident],
    ) -> impl Iterator<Item = (IncidentId, &'a IncidentOutage)> {
        all.iter().filter(|it| it.id < self.id).flat_map(move |earlier| {
            let is_open = move |it: &&IncidentOutage| {
                let since = self.wall_ms.checked_sub(earlier.wall_ms.saturating_add(it.after_ms));
                since.is_some_and(|since| it.down_ms.is_none_or(|down| since < down))
            };
            earlier.outages.iter().filter(is_open).map(|it| (earlier.id, it))
        })
    }

    /// Describes the outages, as a sentence without its full stop. Those of one service are added up.
    #[must_use]
    pub fn describe_outages(&self) -> String {
        let mut names = Vec::new();
        for it in
            self.outages.iter().filter(|it| it.down_ms.is_none() || self.outages.iter().all(|it| it.down_ms.is_some()))
        {
            names.extend((!names.contains(&&it.service)).then_some(&it.service));
        }
        let total =
            |name: &&ResourceId| self.outages.iter().filter(|it| it.service == **name).map(|it| it.down_ms).sum();
        let span = |ms: Option<u64>| ms.map(|ms| format_long_span(Duration::from_millis(ms)));
        let (list, is_one) = (list_services(&names), names.len() == 1);
        let times = if self.outages.len() > names.len() { " in total" } else { "" };
        match names.iter().map(total).max().map(span) {
            None if self.possible_outages().next().is_none() && self.shortages.is_empty() => {
                "No outage began in this incident".to_owned()
            }
            None => "No outage was measured".to_owned(),
            Some(None) => format!("{list} {} still down", if is_one { "is" } else { "are" }),
            Some(Some(span)) if is_one => format!("{list} was down for {span}{times}"),
            Some(Some(span)) => format!("{list} were down for up to {span}{times}"),
        }
    }

    /// Returns the longest outage. One that has not ended counts as the longest.
    #[must_use]
    pub fn longest_outage(&self) -> Option<&IncidentOutage> {
        self.outages.iter().max_by_key(|outage| outage.down_ms.unwrap_or(u64::MAX))
    }
}

/// Period in which a service was down.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct IncidentOutage {
    /// Name of the resource.
    pub service: ResourceId,
    /// Nodes where the service ran before.
    pub from: Vec<NodeId>,
    /// Nodes where the service runs again; empty while it is down, or if an operator has disabled or removed it.
    pub to: Vec<NodeId>,
    /// Time at which the service was last known to run, in milliseconds after the first sign of the incident.
    pub after_ms: u64,
    /// Time from then to the successful start of the service, in milliseconds; `None` while it is down.
    pub down_ms: Option<u64>,
    /// Maximum additional downtime before a monitor detected the failure, in milliseconds.
    pub unnoticed_ms: u64,
}

/// Period in which a clone had fewer instances than before.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct Shortage {
    /// Name of the primitive.
    pub service: ResourceId,
    /// Number of instances before.
    pub usual: usize,
    /// Lowest number of instances.
    pub lowest: usize,
    /// Start of the period, in milliseconds after the first sign of the incident.
    pub after_ms: u64,
    /// Length of the period in milliseconds; `None` while it lasts.
    pub took_ms: Option<u64>,
}

/// Event of an incident.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct IncidentStep {
    /// Time after the first sign, in milliseconds.
    pub after_ms: u64,
    /// Event as recorded by the node.
    #[serde(flatten)]
    pub event: Event,
}

/// Incident whose events are still being read.
#[derive(Debug, Default)]
struct IncidentDraft {
    /// Events shortly before the incident, which are its first signs if it is a loss.
    signs: Vec<Event>,
    events: Vec<Event>,
    outages: Vec<OutageDraft>,
    /// Shortages, with times as in [`Event::steady_ms`].
    shortages: Vec<Shortage>,
}

/// Outage of a service, with times as in [`Event::steady_ms`].
#[derive(Debug)]
struct OutageDraft {
    change: ServiceChange,
    since_ms: u64,
    up: Option<(u64, Vec<NodeId>)>,
}

/// Returns the incidents in these events of one node, in the order in which they began.
#[must_use]
pub fn incidents(events: impl IntoIterator<Item = Event>) -> Vec<Incident> {
    let mut signs: VecDeque<Event> = VecDeque::new();
    let mut order = Vec::new();
    let mut drafts: BTreeMap<IncidentId, IncidentDraft> = BTreeMap::new();
    // For each service that is down: its incident, and the index of the outage there.
    let mut down: BTreeMap<ResourceId, (IncidentId, usize)> = BTreeMap::new();
    let mut short: BTreeMap<ResourceId, (IncidentId, usize)> = BTreeMap::new();
    for event in events {
        rename_keys(&mut down, &event.details.renamed);
        rename_keys(&mut short, &event.details.renamed);
        for (service, until_ms, nodes) in event.ends_of_outages() {
            let outage = down.remove(service).and_then(|(id, at)| drafts.get_mut(&id)?.outages.get_mut(at));
            outage.into_iter().for_each(|it| it.up = Some((until_ms, nodes.to_vec())));
        }
        for change in &event.details.instances {
            let open = short.get(&change.service).and_then(|(id, at)| drafts.get_mut(id)?.shortages.get_mut(*at));
            let Some(open) = open else { continue };
            open.lowest = open.lowest.min(change.to);
            if change.to >= open.usual {
                open.took_ms = Some(event.steady_ms.saturating_sub(open.after_ms));
                short.remove(&change.service);
            }
        }
        let Some(id) = event.incident else {
            record_sign(&mut signs, event);
            continue;
        };
        let draft = drafts.entry(id).or_insert_with(|| {
            order.push(id);
            let is_near = |sign: &Event| event.steady_ms.saturating_sub(sign.steady_ms) <= FIRST_SIGNS_MS;
            let signs = std::mem::take(&mut signs).into_iter();
            IncidentDraft { signs: signs.filter(is_near).collect(), ..IncidentDraft::default() }
        });
        for change in event.services.iter().filter(|change| !change.runs) {
            down.entry(change.service.clone()).or_insert_with(|| {
                let since_ms = event.steady_ms.saturating_sub(change.before_ms);
                draft.outages.push(OutageDraft { change: change.clone(), since_ms, up: None });
                (id, draft.outages.len() - 1)
            });
        }
        for it in event.details.instances.iter().filter(|it| it.to < it.from) {
            short.entry(it.service.clone()).or_insert_with(|| {
                let (service, after_ms) = (it.service.clone(), event.steady_ms.saturating_sub(it.before_ms));
                draft.shortages.push(Shortage { service, usual: it.from, lowest: it.to, after_ms, took_ms: None });
                (id, draft.shortages.len() - 1)
            });
        }
        draft.events.push(event);
    }
    order
        .into_iter()
        .filter_map(|id| Some(drafts.remove(&id).filter(IncidentDraft::has_failure)?.into_incident(id)))
        .collect()
}

/// Keeps an event that may be the first sign of a loss. When a view is synchronised without an incident, earlier signs
/// are discarded.
fn record_sign(signs: &mut VecDeque<Event>, event: Event) {
    match event.kind {
        EventKind::Silence | EventKind::LinkFault | EventKind::View => {
            signs.push_back(event);
            if signs.len() > MAX_SIGNS {
                signs.pop_front();
            }
        }
        EventKind::Synced => signs.clear(),
        _ => {}
    }
}

impl IncidentDraft {
    /// Returns `false` for the planned restart of a daemon, which gets a number because it may fail.
    fn has_failure(&self) -> bool {
        let is_bad = |it: &Event| {
            matches!(it.kind, EventKind::Lost | EventKind::FencingRequested | EventKind::Fenced | EventKind::Blackout)
                || it.details.result.is_some_and(|it| !it.is_running() && it != Outcome::NotRunning)
        };
        self.events[0].kind != EventKind::View
            || !self.outages.is_empty()
            || !self.shortages.is_empty()
            || self.events.iter().any(is_bad)
    }

    fn into_incident(self, id: IncidentId) -> Incident {
        let IncidentDraft { signs, mut events, mut outages, mut shortages } = self;
        // These ran all the time, on nodes that this one could not reach.
        outages.retain(|it| it.up.as_ref().is_none_or(|(up_ms, _)| *up_ms >= it.since_ms));
        let is_loss = begins_with_loss(&events);
        // Only a loss has signs before the members agree on it.
        if is_loss {
            events.splice(..0, signs);
        }
        let first = events.iter().map(|event| event.steady_ms).chain(outages.iter().map(|down| down.since_ms));
        let first = first.chain(shortages.iter().map(|it| it.after_ms)).min().unwrap_or(0);
        shortages.iter_mut().for_each(|it| it.after_ms -= first);
        let last = events.last().map_or(first, |event| event.steady_ms);
        let wall_ms = events.first().map_or(0, |event| event.wall_ms.saturating_sub(event.steady_ms - first));
        let cause = describe_cause(is_loss, &events);
        let outages = outages.into_iter().map(|OutageDraft { change, since_ms, up }| IncidentOutage {
            service: change.service,
            from: change.nodes,
            after_ms: since_ms - first,
            down_ms: up.as_ref().map(|(up_ms, _)| up_ms.saturating_sub(since_ms)),
            to: up.map(|(_, nodes)| nodes).unwrap_or_default(),
            unnoticed_ms: change.unnoticed_ms,
        });
        let mut outages: Vec<IncidentOutage> = outages.collect();
        outages.sort_by_key(|outage| outage.after_ms);
        let fencing = events.iter().filter(|it| matches!(it.kind, EventKind::FencingRequested | EventKind::Fenced));
        let fencing = BTreeMap::from_iter(fencing.map(|it| (&it.subject, it.kind)));
        let is_open =
            outages.iter().any(|it| it.down_ms.is_none()) || fencing.values().any(|it| *it != EventKind::Fenced);
        let steps = events.into_iter().map(|event| IncidentStep { after_ms: event.steady_ms - first, event }).collect();
        let took_ms =
            outages.iter().filter_map(|it| Some(it.after_ms + it.down_ms?)).fold(last.saturating_sub(first), u64::max);
        Incident { id, wall_ms, cause, took_ms, outages, shortages, is_open, steps, more_steps: 0, reported_by: None }
    }
}

/// Returns `true` if a node was lost at the time of the first event.
fn begins_with_loss(events: &[Event]) -> bool {
    let mut first = events.iter().take_while(|event| event.steady_ms == events[0].steady_ms);
    first.any(|event| event.kind == EventKind::Lost)
}

/// Returns a description of the failure: the lost nodes, or the text of the first event.
fn describe_cause(is_loss: bool, events: &[Event]) -> String {
    let lost = events.iter().filter(|event| event.kind == EventKind::Lost).filter_map(|event| event.subject.as_deref());
    let mut lost: Vec<&str> = lost.collect();
    lost.sort_unstable();
    lost.dedup();
    match lost.as_slice() {
        [node] if is_loss => format!("{node} was lost"),
        [_, ..] if is_loss => format!("{} were lost", lost.join(", ")),
        _ => events.first().map(|event| event.text.clone()).unwrap_or_default(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    pub(super) fn event(steady_ms: u64, kind: EventKind, subject: &str, incident: Option<&str>) -> Event {
        Event {
            details: Default::default(),
            number: 0,
            // The wall clock was set back by an hour.
            wall_ms: steady_ms + 7_200_000 - 3_600_000 * u64::from(steady_ms > 5_000),
            steady_ms,
            kind,
            subject: Some(subject.to_owned()),
            text: format!("{kind:?} {subject}"),
            incident: incident.map(|id| id.parse().unwrap()),
            services: Vec::new(),
        }
    }

    fn change(service: &str, runs: bool, node: &str, before_ms: u64) -> ServiceChange {
        let nodes = vec![NodeId::new(node).unwrap()];
        ServiceChange { service: ResourceId::new(service).unwrap(), runs, nodes, before_ms, unnoticed_ms: 0 }
    }

    #[test]
    fn a_failover_is_reported_from_the_first_sign_with_its_outages() {
        let mut down = event(5_100, EventKind::Synced, "", Some("57"));
        down.services = vec![change("web", false, "beta", 1_100), change("db", false, "beta", 1_100)];
        let mut up = event(5_900, EventKind::Result, "web", Some("57"));
        up.services = vec![change("web", true, "alpha", 0)];
        // A move by an operator has no incident, and the earlier failure is a separate one.
        let mut moved = event(300, EventKind::Result, "mail", None);
        moved.services = vec![change("mail", false, "beta", 0)];
        let events = [
            event(200, EventKind::Result, "mail", Some("56")),
            moved,
            event(4_750, EventKind::Silence, "beta", None),
            event(4_800, EventKind::Attribute, "alpha", None),
            event(5_050, EventKind::View, "", None),
            event(5_100, EventKind::Lost, "beta", Some("57")),
            down,
            up,
        ];
        let found = incidents(events);
        assert_eq!(found.len(), 2);
        let incident = &found[1];
        assert_eq!((incident.id.to_string().as_str(), incident.cause.as_str()), ("57", "beta was lost"));
        assert_eq!(incident.wall_ms, 4_000 + 7_200_000, "when beta was last heard");
        assert_eq!(incident.took_ms, 1_900);
        let steps: Vec<(u64, EventKind)> = incident.steps.iter().map(|step| (step.after_ms, step.event.kind)).collect();
        let kinds = [EventKind::Silence, EventKind::View, EventKind::Lost, EventKind::Synced, EventKind::Result];
        assert_eq!(steps, [750, 1_050, 1_100, 1_100, 1_900].into_iter().zip(kinds).collect::<Vec<_>>());
        let outages: Vec<_> = incident.outages.iter().map(|it| (it.service.as_str(), it.down_ms)).collect();
        assert_eq!(outages, [("web", Some(1_900)), ("db", None)]);
        assert_eq!(incident.longest_outage().unwrap().service.as_str(), "db", "it is still down");
    }
}
