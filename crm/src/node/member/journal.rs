//! Recent events, and the clients that follow them.

use super::Answer;
use crate::node::Effect;
use crate::shell::{ClientId, Moment};
use api::RefusedChange;
use api::control::{ControlResponse, EventQuery, Refusal};
use api::event::{Event, EventDetails, EventKind};
use cib::{Activity, Cib};
use config::{AgentRef, OperationName, ResourceId, Service, format_duration};
use resource_agents::StopPolicy;
use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

/// Maximum number of events kept for later clients.
const MAX_EVENTS: usize = 1000;

/// Maximum number of clients that follow events.
const MAX_FOLLOWERS: usize = 64;

/// Age from which `status` names an order that has no result, and the maximum number of those.
const SLOW_ORDER: Duration = Duration::from_secs(2);
const MAX_SLOW_ORDERS: usize = 3;

/// Age from which a stop is shown as planned work.
const SLOW_STOP: Duration = Duration::from_secs(12);

/// Recent events and the clients that follow them.
#[derive(Debug, Default)]
pub(crate) struct Journal {
    events: VecDeque<Event>,
    followers: BTreeMap<ClientId, EventQuery>,
    /// Start of this incarnation, on both clocks.
    start: Option<Moment>,
}

impl Journal {
    /// Creates a journal with the events of earlier incarnations, oldest first.
    pub(crate) fn new(events: Vec<Event>) -> Journal {
        let late = events.len().saturating_sub(MAX_EVENTS);
        Journal { events: events.into_iter().skip(late).collect(), ..Journal::default() }
    }

    /// Returns the time for [`Event::steady_ms`].
    pub(crate) fn steady_ms(&self, now: Moment) -> u64 {
        let start = self.start.unwrap_or(now);
        let since = now.at.saturating_duration_since(start.at).as_millis();
        start.wall_ms.saturating_add(u64::try_from(since).unwrap_or(u64::MAX))
    }

    /// Records the start of this incarnation. Returns `false` if it is known already.
    pub(crate) fn record_start(&mut self, now: Moment) -> bool {
        let is_first = self.start.is_none();
        self.start.get_or_insert(now);
        is_first
    }

    /// Returns the number for the next event.
    pub(crate) fn next_number(&self, now: Moment) -> u64 {
        self.events.back().map_or(0, |last| last.number + 1).max(self.steady_ms(now))
    }

    /// Returns the events, unless some after this time were dropped. The time is in milliseconds since 1970.
    pub(crate) fn events_since(&self, wall_ms: u64) -> Option<impl DoubleEndedIterator<Item = &Event> + Clone> {
        (self.events.len() < MAX_EVENTS || self.events.front()?.wall_ms < wall_ms).then(|| self.events.iter())
    }

    /// Returns the oldest orders that have no result in the CIB, each with its age.
    pub(crate) fn slow_orders(&self, cib: &Cib, now: Moment) -> Vec<(String, Duration)> {
        self.open_orders(cib, now).take(MAX_SLOW_ORDERS).map(|(it, age)| (it.text.clone(), age)).collect()
    }

    /// Describes the oldest stops for which the cluster waits, because their services have not failed.
    pub(crate) fn slow_stops(&self, cib: &Cib, now: Moment) -> Vec<String> {
        let describe = |(event, age): (&Event, Duration)| {
            let (node, id) =
                (event.details.node.as_ref()?, ResourceId::new(event.subject.as_deref()?.split(':').next()?).ok()?);
            let history = cib.status.nodes.get(node)?.resources.get(event.subject.as_deref()?)?;
            let timeout = history.pending.values().find(|it| it.key.name == OperationName::Stop)?.timeout;
            let limit = match cib.definitions.resources.get(&id)? {
                AgentRef::Service(Service::Unit(_)) => "as long as its unit allows".to_owned(),
                agent => format!("up to {}", format_duration(timeout + StopPolicy::planned(agent, timeout).extra_time)),
            };
            (age >= SLOW_STOP && history.activity() == Activity::Active)
                .then(|| format!("{id} is still stopping on {node}; the cluster waits {limit}, and then kills it"))
        };
        self.open_orders(cib, now).filter_map(describe).take(MAX_SLOW_ORDERS).collect()
    }

    /// Returns the events of the slow orders without a result, each with its age, the oldest first.
    fn open_orders(&self, cib: &Cib, now: Moment) -> impl Iterator<Item = (&Event, Duration)> {
        let mut open = BTreeMap::new();
        for event in self.events.iter().filter(|it| it.kind == EventKind::Ordered) {
            let EventDetails { node: Some(node), operation: Some(operation), .. } = &event.details else { continue };
            let history = event.subject.as_deref().and_then(|it| cib.status.nodes.get(node)?.resources.get(it));
            if history.is_some_and(|it| it.pending.values().any(|order| order.key.name.as_str() == operation)) {
                open.insert((node, &event.subject, operation), event);
            }
        }
        let age = |event: &Event| Duration::from_millis(self.steady_ms(now).saturating_sub(event.steady_ms));
        let mut slow = Vec::from_iter(open.into_values().map(|it| (it, age(it))).filter(|it| it.1 >= SLOW_ORDER));
        slow.sort_by_key(|(it, _)| it.number);
        slow.into_iter()
    }

    /// Keeps an event, and sends it to the log and to followers.
    pub(crate) fn add_event(&mut self, event: Event, effects: &mut Vec<Effect>) {
        for (client, _) in self.followers.iter().filter(|(_, query)| query.matches(&event)) {
            effects.push(Effect::Reply { client: *client, response: ControlResponse::Event(event.clone()) });
        }
        self.events.push_back(event.clone());
        if self.events.len() > MAX_EVENTS {
            self.events.pop_front();
        }
        effects.push(Effect::Event(event));
    }

    /// Adds a follower, and sends it the past events that it asks for.
    pub(crate) fn add_follower(&mut self, client: ClientId, query: EventQuery, effects: &mut Vec<Effect>) -> Answer {
        if self.followers.len() >= MAX_FOLLOWERS && !self.is_follower(client) {
            let (message, hint) =
                ("too many clients follow the events of this node", "disconnect one of them, or use another node");
            return Err(RefusedChange::new(Refusal::Unavailable, message, Some(hint)));
        }
        let mut reply = |response| effects.push(Effect::Reply { client, response });
        let missed = query.since.is_some_and(|since| !self.events.iter().any(|event| event.number == since));
        reply(ControlResponse::EventsBegin { missed });
        if query.history || query.since.is_some() {
            let is_new = |event: &&Event| query.since.is_none_or(|since| event.number > since) && query.matches(event);
            self.events.iter().filter(is_new).cloned().map(ControlResponse::Event).for_each(reply);
        }
        self.followers.insert(client, query);
        Ok(None)
    }

    pub(crate) fn is_follower(&self, client: ClientId) -> bool {
        self.followers.contains_key(&client)
    }

    /// Removes a client that disconnected.
    pub(crate) fn remove_follower(&mut self, client: ClientId) {
        self.followers.remove(&client);
    }
}
