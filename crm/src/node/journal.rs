//! Recent events, the clients that follow them, and the texts of events at the start of a view.

use super::{ClientId, Effect, Moment, Node, event_text};
use crate::cib::{BlockedResource, ChangeNews, ChangeOrigin, JobChange, MemberChange};
use crate::control::{ControlResponse, EventQuery};
use crate::controller::WorkLeft;
use crate::event::{Event, EventKind, ServiceChange};
use config::{NodeId, ResourceId};
use membership::View;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// Maximum number of events kept for later clients.
const MAX_EVENTS: usize = 1000;

/// Maximum number of clients that follow events.
const MAX_FOLLOWERS: usize = 64;

/// Recent events and the clients that follow them.
#[derive(Debug, Default)]
pub(super) struct Journal {
    events: VecDeque<Event>,
    followers: BTreeMap<ClientId, EventQuery>,
    /// Start of this incarnation, on both clocks.
    start: Option<Moment>,
}

impl Journal {
    /// Creates a journal with the events of earlier incarnations, oldest first.
    pub(super) fn new(events: Vec<Event>) -> Journal {
        let late = events.len().saturating_sub(MAX_EVENTS);
        Journal { events: events.into_iter().skip(late).collect(), ..Journal::default() }
    }

    /// Returns the time for [`Event::steady_ms`].
    pub(super) fn steady_ms(&self, now: Moment) -> u64 {
        let start = self.start.unwrap_or(now);
        let since = now.at.saturating_duration_since(start.at).as_millis();
        start.wall_ms.saturating_add(u64::try_from(since).unwrap_or(u64::MAX))
    }

    /// Adds a follower. Returns `false` if there are too many.
    pub(super) fn add_follower(&mut self, client: ClientId, query: EventQuery) -> bool {
        let room = self.followers.len() < MAX_FOLLOWERS || self.followers.contains_key(&client);
        if room {
            self.followers.insert(client, query);
        }
        room
    }

    pub(super) fn is_follower(&self, client: ClientId) -> bool {
        self.followers.contains_key(&client)
    }

    /// Removes a client that disconnected.
    pub(super) fn remove_follower(&mut self, client: ClientId) {
        self.followers.remove(&client);
    }

    /// Returns the kept events, oldest first.
    pub(super) fn events(&self) -> impl Iterator<Item = &Event> {
        self.events.iter()
    }
}

/// Returns `true` if events of this kind belong to an incident while the cluster handles one. Unfencing and changes by
/// operators and agents do not. Neither do silence and link events, which differ from node to node.
fn belongs_to_incident(kind: EventKind) -> bool {
    !matches!(
        kind,
        EventKind::Silence
            | EventKind::Link
            | EventKind::LinkFault
            | EventKind::Configuration
            | EventKind::Attribute
            | EventKind::Unfenced
    )
}

impl Node {
    /// Reports the start of the daemon, once.
    pub(super) fn announce_start(&mut self, now: Moment) {
        if self.journal.start.is_none() {
            self.journal.start = Some(now);
            let text = format!("the daemon of {} starts", self.me);
            self.record_event(now, EventKind::DaemonStarted, Some(self.me.to_string()), text);
        }
    }

    /// Records an event and sends it to the log and to followers.
    pub(super) fn record_event(&mut self, now: Moment, kind: EventKind, subject: Option<String>, text: String) {
        self.record_service_event(now, kind, subject, text, Vec::new());
    }

    /// Records an event, and the services that stopped or started again with it.
    pub(super) fn record_service_event(
        &mut self,
        now: Moment,
        kind: EventKind,
        subject: Option<String>,
        text: String,
        services: Vec<ServiceChange>,
    ) {
        // An incident ends when the cluster is idle, although the CIB removes it only with the next message.
        let is_idle = self.work_left() == WorkLeft::Nothing;
        let belongs = belongs_to_incident(kind) && !is_idle;
        let incident = if belongs { self.cib().incident_of(subject.as_deref()) } else { None };
        let steady_ms = self.journal.steady_ms(now);
        let number = self.journal.events.back().map_or(0, |last| last.number + 1).max(steady_ms);
        let event = Event { number, wall_ms: now.wall_ms, steady_ms, kind, subject, text, incident, services };
        for (client, _) in self.journal.followers.iter().filter(|(_, query)| query.matches(&event)) {
            self.effects.push(Effect::Reply { client: *client, response: ControlResponse::Event(event.clone()) });
        }
        self.journal.events.push_back(event.clone());
        if self.journal.events.len() > MAX_EVENTS {
            self.journal.events.pop_front();
        }
        self.effects.push(Effect::Event(event));
    }

    pub(super) fn announce_view(&mut self, now: Moment, view: &View) {
        let before: BTreeSet<NodeId> =
            self.view().map(|view| view.members.keys().cloned().collect()).unwrap_or_default();
        let gone: Vec<&NodeId> = before.iter().filter(|node| !view.contains(node)).collect();
        let new: Vec<&NodeId> = view.members.keys().filter(|node| !before.contains(*node)).collect();
        let mut text = format!("view {}: {}", view.ring, event_text::join_names(view.members.keys()));
        if !gone.is_empty() {
            text.push_str(&format!("; without {}", event_text::join_names(gone)));
        }
        if !new.is_empty() && !before.is_empty() {
            text.push_str(&format!("; new {}", event_text::join_names(new)));
        }
        self.record_event(now, EventKind::View, None, text);
    }

    /// Reports nodes that joined, left or were lost.
    fn announce_member_changes(&mut self, now: Moment, turns: &[MemberChange]) {
        let unmanaged = self.cib().unmanaged_at(now.wall_ms);
        for turn in turns {
            let (kind, node, text) = match turn {
                MemberChange::Joined(node) => (EventKind::View, node, format!("{node} is online")),
                MemberChange::Lost(node) => {
                    let (kind, text) = self.describe_loss(node);
                    (kind, node, text)
                }
                MemberChange::Left(node) => match self.cib().resources_left_running(node, &unmanaged).as_slice() {
                    [] => (EventKind::View, node, format!("{node} left the cluster")),
                    behind => {
                        let text = format!(
                            "{node} left the cluster, but these services still run there: {}. They are not started on \
                             other nodes until {node} is back; if {node} is off: paceline fencing confirm {node}",
                            behind.join(", ")
                        );
                        (EventKind::Alert, node, text)
                    }
                },
                MemberChange::Away(node) => {
                    (EventKind::View, node, format!("{node} is offline; it only votes, so it is not fenced"))
                }
                MemberChange::NoLongerFenced(node) => {
                    (EventKind::Fenced, node, format!("{node} is online again; its fencing request was closed"))
                }
            };
            self.record_event(now, kind, Some(node.to_string()), text);
        }
    }

    pub(super) fn announce_synced(&mut self, now: Moment, turns: &[MemberChange]) {
        self.announce_member_changes(now, turns);
        let Some(synced) = self.controller.synced() else { return };
        let dc = synced.dc.clone();
        let text = format!(
            "{} at version {}",
            event_text::format_count(synced.view.members.len(), "member"),
            self.generation()
        );
        let services = self.compare_services(now);
        self.record_service_event(now, EventKind::Synced, None, text, services);
        self.announce_quorum(now);
        if self.announced.dc.as_ref() != Some(&dc) {
            self.announced.dc = Some(dc.clone());
            self.record_event(now, EventKind::Dc, Some(dc.to_string()), format!("{dc} is DC"));
        }
    }

    /// Reports that quorum was gained or lost. Returns `true` if it was.
    pub(super) fn announce_quorum(&mut self, now: Moment) -> bool {
        let Some(quorum) = self.quorum().cloned() else { return false };
        let turned = self.announced.quorate != Some(quorum.quorate);
        if turned {
            self.announced.quorate = Some(quorum.quorate);
            self.record_event(now, EventKind::Quorum, None, event_text::describe_quorum(&quorum));
        }
        turned
    }

    pub(super) fn announce_news(&mut self, now: Moment, origin: &ChangeOrigin, news: &ChangeNews) {
        if let ChangeNews::Remote { turns, .. } = news
            && !turns.is_empty()
        {
            return self.announce_member_changes(now, turns);
        }
        if matches!(
            news,
            ChangeNews::Described { automatic_on: None, .. }
                | ChangeNews::Advised(_)
                | ChangeNews::Job(_, JobChange::Schedule(_))
        ) {
            return;
        }
        let (kind, subject, text) = event_text::news_event(news, &origin.node, self.cib());
        let services = match news {
            ChangeNews::Recorded { report, .. } => self.compare_service(report).into_iter().collect(),
            // If only the daemon of the node had ended, its services counted as running until its fencing was
            // requested.
            ChangeNews::FencingRequested(_) => self.compare_services(now),
            _ => Vec::new(),
        };
        self.record_service_event(now, kind, subject, text, services);
    }

    /// Schedules a check for resources that run on more than one node, if a change may affect them.
    pub(super) fn schedule_doubled_check(&mut self, news: &ChangeNews) {
        let suspect = match news {
            ChangeNews::Recorded { report, .. } => {
                self.announced.doubled.contains(&report.resource)
                    || crate::summary::is_duplicated(self.cib(), &report.resource)
            }
            _ => !self.announced.doubled.is_empty() || matches!(news, ChangeNews::Configured(_)),
        };
        self.announced.suspect |= suspect;
    }

    /// Reports each resource that runs on more than one node, once.
    pub(super) fn announce_doubled(&mut self, now: Moment) {
        // In a large cluster, a check of all resources after each result would take most of the time.
        if !std::mem::take(&mut self.announced.suspect) {
            return;
        }
        let doubled = crate::summary::duplicated_resources(self.cib());
        let fresh: Vec<ResourceId> =
            doubled.keys().filter(|name| !self.announced.doubled.contains(*name)).cloned().collect();
        for name in fresh {
            let text = format!("{name} runs on {}, but may only run once", event_text::join_names(&doubled[&name]));
            self.record_event(now, EventKind::Alert, Some(name.to_string()), text);
        }
        self.announced.doubled = doubled.into_keys().collect();
    }

    /// Reports, once, that a resource is blocked because `fencing-limit` or quorum prevents fencing of its node.
    pub(super) fn announce_blocked(&mut self, now: Moment) {
        let blocked = self.cib().blocked_by_limit();
        let told = |it: &BlockedResource<'_>| (it.resource.clone(), it.node.clone());
        let fresh = blocked.iter().filter(|it| !self.announced.blocked.contains(&told(it)));
        let texts: Vec<(String, String)> =
            fresh.map(|it| (it.resource.to_string(), event_text::describe_blocked(it))).collect();
        self.announced.blocked = blocked.iter().map(told).collect();
        for (resource, text) in texts {
            self.record_event(now, EventKind::Alert, Some(resource), text);
        }
    }
}
