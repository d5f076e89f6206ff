//! Incidents that a node missed while its daemon was off, as reported by other members.
//!
//! ```text
//!   requester: Ask, with the periods that it missed --> one member
//!   member:    Tell, for each incident in these periods, newest first --> Told, with the periods that it missed itself
//! ```
//!
//! The next member is queried only about periods that the members before it missed too. The messages use a process
//! group, [`GROUP`]: cluster messages have priority over them, and members of versions without this feature are not in
//! the group.

use super::{Incident, incidents};
use crate::cib::IncidentId;
use crate::event::{Event, EventKind};
use config::NodeId;
use membership::group::GroupMember;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// Name of the process group for these messages.
pub const GROUP: &str = "paceline.incidents";

/// Assumed maximum difference between the wall clocks of two nodes, in milliseconds.
const MAX_CLOCK_DIFFERENCE_MS: u64 = 60_000;

/// Maximum number of absences in a request; the newest are kept.
const MAX_ABSENCES: usize = 64;

/// Maximum size of an incident in bytes; a longer one is truncated. While it is sent, its node sends nothing else over
/// the ring: about 5 ms at 1 Gbit/s.
const MAX_INCIDENT_BYTES: usize = 512 * 1024;

/// Maximum size of all incidents in a reply, in bytes.
const MAX_REPLY_BYTES: usize = 1024 * 1024;

/// Number of received bytes after which no other member is queried. Together with the last reply they still fit into a
/// reply on the control socket.
const MAX_RECEIVED_BYTES: usize = 2 * MAX_REPLY_BYTES;

/// Period in which a node did not follow its cluster, on its wall clock in milliseconds since 1970.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Absence {
    /// Time of the last event before the absence.
    pub from_ms: u64,
    /// Time at which the node was in a synchronised view again.
    pub to_ms: u64,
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
pub struct Presence {
    last_ms: u64,
    away_since: Option<u64>,
    absences: VecDeque<Absence>,
}

impl Presence {
    /// Processes the next event.
    pub fn record_event(&mut self, event: &Event) {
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
    #[must_use]
    pub fn absences(mut self) -> Vec<Absence> {
        self.end_absence(u64::MAX);
        self.absences.into()
    }
}

/// Message in the group, sent as JSON.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum IncidentMessage {
    /// Request for the incidents in the periods that the sender missed.
    Ask {
        /// Member that must reply.
        whom: NodeId,
        /// Periods that the sender missed.
        missed: Vec<Absence>,
    },
    /// One of the incidents in the requested periods.
    Tell {
        /// Group member that sent the request.
        to: GroupMember,
        /// Incident as known to the sender.
        incident: Box<Incident>,
    },
    /// End of the reply.
    Told {
        /// Group member that sent the request.
        to: GroupMember,
        /// Periods that the sender missed itself.
        missed: Vec<Absence>,
    },
}

impl IncidentMessage {
    /// Encodes the message for the group.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        serde_json::to_vec(self).expect("the message can be encoded as JSON")
    }
}

/// Returns the messages with which `me`, which has these events, replies to a request about the missed periods.
#[must_use]
pub fn reply_messages(
    me: &NodeId,
    to: &GroupMember,
    missed: &[Absence],
    events: impl IntoIterator<Item = Event>,
) -> Vec<Vec<u8>> {
    let mut presence = Presence::default();
    let known = incidents(events.into_iter().inspect(|event| presence.record_event(event)));
    let (mut speeches, mut room) = (Vec::new(), MAX_REPLY_BYTES);
    for incident in known.into_iter().rev().filter(|incident| missed.iter().any(|time| time.overlaps(incident))) {
        let speech = encode_incident(me, to, incident, MAX_INCIDENT_BYTES.min(room));
        if speech.len() > room {
            break;
        }
        room -= speech.len();
        speeches.push(speech);
    }
    speeches.push(IncidentMessage::Told { to: to.clone(), missed: presence.absences() }.encode());
    speeches
}

/// Encodes an incident in at most `limit` bytes, if omitting steps is enough for that.
fn encode_incident(me: &NodeId, to: &GroupMember, mut incident: Incident, limit: usize) -> Vec<u8> {
    incident.told_by = Some(me.clone());
    loop {
        let speech = IncidentMessage::Tell { to: to.clone(), incident: Box::new(incident.clone()) }.encode();
        let kept = incident.steps.len() / 2;
        if speech.len() <= limit || incident.steps.is_empty() {
            return speech;
        }
        incident.more_steps += incident.steps.len() - kept;
        incident.steps.truncate(kept);
    }
}

/// Inquiry about missed incidents, sent to one member after another.
#[derive(Debug)]
pub struct IncidentInquiry {
    me: GroupMember,
    missed: Vec<Absence>,
    /// Nodes that have not replied.
    silent: BTreeSet<NodeId>,
    incidents: Vec<Incident>,
    heard: usize,
}

impl IncidentInquiry {
    /// Creates an inquiry about the periods that `me` missed. `nodes` are the nodes of the cluster, which may know what
    /// happened.
    #[must_use]
    pub fn new(me: GroupMember, missed: Vec<Absence>, mut nodes: BTreeSet<NodeId>) -> IncidentInquiry {
        nodes.remove(&me.node);
        IncidentInquiry { me, missed, silent: nodes, incidents: Vec::new(), heard: 0 }
    }

    /// Returns the request for a member, or `None` if none is needed.
    #[must_use]
    pub fn request_for(&self, whom: &NodeId) -> Option<IncidentMessage> {
        let useful = !self.missed.is_empty() && self.heard <= MAX_RECEIVED_BYTES && self.silent.contains(whom);
        useful.then(|| IncidentMessage::Ask { whom: whom.clone(), missed: self.missed.clone() })
    }

    /// Processes a message from the group. Returns `true` if it ended a reply to this requester.
    pub fn process_message(&mut self, from: &NodeId, payload: &[u8]) -> bool {
        match serde_json::from_slice(payload) {
            Ok(IncidentMessage::Tell { to, incident }) if to == self.me => {
                self.heard += payload.len();
                self.incidents.push(*incident);
                false
            }
            Ok(IncidentMessage::Told { to, missed }) if to == self.me => {
                self.missed = intersect_absences(&self.missed, &missed);
                self.silent.remove(from)
            }
            _ => false,
        }
    }

    /// Returns the reported incidents. If a part of the missed time is not covered by any reply, also returns the nodes
    /// that did not reply: they may know more.
    #[must_use]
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
/// one with more events that all members see is kept; if they are equal, the node's own.
#[must_use]
pub fn merge_incidents(own: Vec<Incident>, told: Vec<Incident>) -> Vec<Incident> {
    let mut all: BTreeMap<IncidentId, Incident> = BTreeMap::new();
    for incident in own.into_iter().chain(told) {
        if all.get(&incident.id).is_none_or(|known| shared_step_count(known) < shared_step_count(&incident)) {
            all.insert(incident.id, incident);
        }
    }
    all.into_values().collect()
}

/// Counts the steps that all members see. Plans are known only to the DC, and each node detects silence itself.
fn shared_step_count(incident: &Incident) -> usize {
    let heard_by_all = |kind| {
        matches!(
            kind,
            EventKind::Lost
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
    use super::super::tests::event;
    use super::*;

    fn node(name: &str) -> NodeId {
        NodeId::new(name).unwrap()
    }

    fn asker() -> GroupMember {
        GroupMember { node: node("beta"), incarnation: membership::Incarnation(7), client: 3 }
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
    fn one_member_after_the_other_is_asked_about_what_nobody_told_yet() {
        let hour = 3_600_000;
        // beta was off from the second hour to the fifth, alpha until the third; gamma was always online.
        let mut own = Presence::default();
        let mut events = kept(0, &[hour]);
        events.extend(kept(5 * hour, &[6 * hour]));
        events.iter().for_each(|event| own.record_event(event));
        let missed = own.absences();
        assert_eq!(missed[1], Absence { from_ms: hour + 50, to_ms: 5 * hour + 100 });

        let nodes: BTreeSet<NodeId> = ["alpha", "beta", "gamma"].map(node).into();
        let mut inquiry = IncidentInquiry::new(asker(), missed, nodes);
        let told = |name: &str, events: Vec<Event>, inquiry: &mut IncidentInquiry| {
            let Some(IncidentMessage::Ask { missed, .. }) = inquiry.request_for(&node(name)) else { return None };
            let speeches = reply_messages(&node(name), &asker(), &missed, events);
            let ends: Vec<bool> = speeches.iter().map(|speech| inquiry.process_message(&node(name), speech)).collect();
            assert!(ends.iter().rev().skip(1).all(|end| !end) && ends.last() == Some(&true), "{ends:?}");
            Some(speeches.len() - 1)
        };
        assert_eq!(told("beta", Vec::new(), &mut inquiry), None, "it does not ask itself");
        assert_eq!(told("alpha", kept(3 * hour, &[4 * hour, 6 * hour]), &mut inquiry), Some(1));
        let always = [hour, 2 * hour, 4 * hour, 6 * hour];
        let always = always.map(|failure| kept(0, &[failure]).split_off(2)).concat();
        assert_eq!(
            told("gamma", always, &mut inquiry),
            Some(2),
            "only periods that alpha missed too, and incidents \
         that touch them"
        );
        assert_eq!(told("alpha", kept(0, &[]), &mut inquiry), None, "every period is covered");
        let (incidents, silent) = inquiry.into_result();
        assert_eq!(ids(&incidents), [hour, 2 * hour, 4 * hour].map(|failure| failure.to_string()));
        assert_eq!(incidents[2].told_by, Some(node("alpha")));
        assert!(silent.is_empty());
    }

    #[test]
    fn who_did_not_answer_may_know_more() {
        let missed = vec![Absence { from_ms: 0, to_ms: 1_000_000 }];
        let mut inquiry = IncidentInquiry::new(asker(), missed.clone(), ["alpha", "gamma"].map(node).into());
        let other = GroupMember { client: 4, ..asker() };
        for speech in reply_messages(&node("alpha"), &other, &missed, kept(0, &[500_000])) {
            assert!(!inquiry.process_message(&node("alpha"), &speech), "this reply was for another client");
        }
        assert!(!inquiry.process_message(&node("alpha"), b"{\"of-a-later-version\":{}}"));
        for speech in reply_messages(&node("alpha"), &asker(), &missed, kept(400_000, &[500_000])) {
            inquiry.process_message(&node("alpha"), &speech);
        }
        let (incidents, silent) = inquiry.into_result();
        assert_eq!((ids(&incidents), silent), (vec!["500000".to_owned()], [node("gamma")].into()));
    }

    #[test]
    fn the_fuller_telling_wins_and_of_two_equal_ones_the_own() {
        let whole = incidents(kept(0, &[57]));
        let mut told = whole.clone();
        told[0].told_by = Some(node("alpha"));
        assert_eq!(merge_incidents(whole.clone(), told.clone()), whole);
        // The daemon restarted while the cluster was still handling the incident.
        let tail = incidents(kept(0, &[57]).split_off(3));
        assert_eq!(merge_incidents(tail, told.clone()), told);
        let earlier = incidents([at(20, EventKind::Result, Some("56"))]);
        assert_eq!(ids(&merge_incidents(told, earlier)), ["56", "57"]);
    }

    #[test]
    fn what_is_told_has_an_end() {
        let long = |failure: u64| {
            let id = failure.to_string();
            (0..3000)
                .map(move |at_ms| Event { text: "x".repeat(300), ..at(failure + at_ms, EventKind::Result, Some(&id)) })
        };
        let missed = [Absence { from_ms: 0, to_ms: u64::MAX }];
        let speeches = reply_messages(&node("alpha"), &asker(), &missed, (1..=9).flat_map(|view| long(view * 10_000)));
        let total: usize = speeches.iter().map(Vec::len).sum();
        assert!(speeches.iter().all(|speech| speech.len() <= MAX_INCIDENT_BYTES), "one message");
        assert!(total <= MAX_REPLY_BYTES + 1000, "{total}");
        let Ok(IncidentMessage::Tell { incident, .. }) = serde_json::from_slice(&speeches[0]) else {
            panic!("the newest incident comes first")
        };
        assert_eq!((incident.id.0, incident.steps.len() + incident.more_steps), (90_000, 3000));
        assert!(!incident.steps.is_empty());
    }

    #[test]
    fn members_of_other_versions_read_the_same_words() {
        let missed = vec![Absence { from_ms: 1, to_ms: 2 }];
        let ask = IncidentMessage::Ask { whom: node("alpha"), missed: missed.clone() };
        let text = r#"{"ask":{"whom":"alpha","missed":[{"from_ms":1,"to_ms":2}]}}"#;
        assert_eq!(String::from_utf8(ask.encode()).unwrap(), text);
        let told = IncidentMessage::Told { to: asker(), missed };
        let text = r#"{"told":{"to":{"node":"beta","incarnation":7,"client":3},"missed":[{"from_ms":1,"to_ms":2}]}}"#;
        assert_eq!(String::from_utf8(told.encode()).unwrap(), text);
        let tell =
            reply_messages(&node("alpha"), &asker(), &[Absence { from_ms: 0, to_ms: 9 }], kept(0, &[5])).remove(0);
        let text = r#"{"tell":{"to":{"node":"beta","incarnation":7,"client":3},"incident":{"id":5,"wall_ms":5,"#;
        assert!(tell.starts_with(text.as_bytes()), "{}", String::from_utf8_lossy(&tell));
    }
}
