//! Statistics and recent view changes of a ring, for troubleshooting: why a view changed, and how close the ring came
//! to its timeouts. Observes inputs and outputs of a [`Ring`](crate::Ring) without influence on it.

mod percentiles;

pub use percentiles::Percentiles;

use crate::frame;
use crate::ring::{Input, Notice, Output};
use crate::view::View;
use config::NodeId;
use percentiles::Histogram;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, VecDeque};
use std::time::{Duration, Instant};

/// Maximum number of view changes kept.
const MAX_CHANGES: usize = 16;
/// Maximum number of reasons kept for a view change.
const MAX_REASONS: usize = 4;
/// Divisor of the moving average of the token time: a new value counts 1/16.
const SMOOTHING: u32 = 16;

/// Statistics of a ring. Times are in microseconds.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct RingStatistics {
    /// Time between visits of the token to this node.
    pub token: TokenTime,
    /// Time from sending a message to its delivery on this node. One message is measured at a time.
    #[serde(default)]
    pub latency: Percentiles,
    /// Scheduling delays of the ring's thread.
    pub own: ThreadDelays,
    /// Problems noticed with each peer.
    pub peers: BTreeMap<NodeId, PeerStatistics>,
    /// Recent view changes, newest last.
    pub changes: Vec<ViewChange>,
}

/// Time between token visits. On an idle ring the token rests on purpose, which makes this time longer.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct TokenTime {
    /// Number of visits in this view.
    pub visits: u64,
    /// Time between the last two visits.
    pub last_us: u64,
    /// Moving average of the time between visits.
    pub mean_us: u64,
    /// 99th percentile of the time between visits in this view.
    #[serde(default)]
    pub most_us: u64,
    /// Maximum time between visits in this view.
    pub worst_us: u64,
}

/// Scheduling delays of the ring's thread. Their cause is this host and never a peer.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct ThreadDelays {
    /// Maximum delay of a planned wake-up.
    pub worst_late_us: u64,
    /// Number of times the thread did not run for half the token timeout.
    pub pauses: u64,
    /// Longest pause of the ring's thread.
    pub longest_pause_us: u64,
}

/// Problems noticed with one peer.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct PeerStatistics {
    /// Number of times the peer was silent for three quarters of the token timeout.
    pub warnings: u64,
    /// Longest silence that caused a warning or a loss.
    pub longest_silence_us: u64,
    /// Number of times the peer left the view, but did not leave the cluster cleanly.
    pub losses: u64,
    /// Number of times the peer left the cluster cleanly, or was removed from it.
    pub departures: u64,
    /// Number of invalid frames from the peer.
    pub bad_frames: u64,
}

/// A view change and its reasons.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct ViewChange {
    /// Number of the new view.
    pub ring: u64,
    /// Members of the new view.
    pub members: Vec<NodeId>,
    /// Members that were not in the previous view.
    pub joined: Vec<NodeId>,
    /// Members of the previous view that are not in the new one.
    pub lost: Vec<NodeId>,
    /// Reasons as text, in the order in which they became known.
    pub reasons: Vec<String>,
    /// `true` if the cause was the loss of a member or of the token.
    #[serde(default)]
    pub unwanted: bool,
    /// Time from the first sign of the change to the new view.
    pub took_us: u64,
    /// Time since the view was installed.
    pub ago_us: u64,
}

/// Collects the data of a [`RingStatistics`].
#[derive(Debug)]
pub struct StatisticsCollector {
    me: NodeId,
    insight: RingStatistics,
    /// Times between token visits in this view.
    visits: Histogram,
    latency: Histogram,
    /// Number of messages that this node has sent, and number of those that were delivered here.
    sent: u64,
    back: u64,
    /// Message being measured: number of messages sent before it, and time of sending.
    measured: Option<(u64, Instant)>,
    /// Set when the token is lost. A view change without lost members clears it.
    token_lost: bool,
    /// Time of each entry in `insight.changes`.
    times: VecDeque<Instant>,
    view: Option<View>,
    visited: Option<Instant>,
    /// Time of the first sign of the pending view change, and the reasons for it.
    began: Option<Instant>,
    reasons: Vec<String>,
    /// Peers that announced their departure and are still in the view.
    leaving: Vec<NodeId>,
}

fn micros(time: Duration) -> u64 {
    u64::try_from(time.as_micros()).unwrap_or(u64::MAX)
}

impl StatisticsCollector {
    /// Creates empty statistics for the ring of node `me`.
    #[must_use]
    pub fn new(me: NodeId) -> StatisticsCollector {
        StatisticsCollector {
            me,
            insight: RingStatistics::default(),
            visits: Histogram::default(),
            latency: Histogram::default(),
            sent: 0,
            back: 0,
            measured: None,
            token_lost: false,
            times: VecDeque::new(),
            view: None,
            visited: None,
            began: None,
            reasons: Vec::new(),
            leaving: Vec::new(),
        }
    }

    /// Records an input of the ring.
    pub fn record_input(&mut self, now: Instant, input: &Input) {
        match input {
            Input::Frame { bytes, .. } if frame::is_token(bytes) => self.record_token_visit(now),
            Input::Multicast(_) => {
                self.measured.get_or_insert((self.sent, now));
                self.sent += 1;
            }
            _ => {}
        }
    }

    fn record_token_visit(&mut self, now: Instant) {
        let token = &mut self.insight.token;
        if let Some(before) = self.visited.replace(now) {
            let gap = micros(now.saturating_duration_since(before));
            self.visits.add(gap);
            token.last_us = gap;
            token.worst_us = token.worst_us.max(gap);
            let parts = u64::from(SMOOTHING);
            token.mean_us = if token.visits <= 1 { gap } else { (token.mean_us * (parts - 1) + gap) / parts };
        }
        token.visits += 1;
    }

    /// Records by how much the thread ran later than planned.
    pub fn record_late_wakeup(&mut self, by: Duration) {
        self.insight.own.worst_late_us = self.insight.own.worst_late_us.max(micros(by));
    }

    /// Records an output of the ring.
    pub fn record_output(&mut self, now: Instant, output: &Output) {
        match output {
            Output::Notice(notice) => self.record_notice(now, notice),
            Output::View(view) => self.record_view(now, view),
            // A node's own messages are all delivered to it, in the order of sending.
            Output::Deliver(delivery) if delivery.from == self.me => {
                if let Some((_, given)) = self.measured.take_if(|(before, _)| *before == self.back) {
                    self.latency.add(micros(now.saturating_duration_since(given)));
                }
                self.back += 1;
            }
            _ => {}
        }
    }

    fn peer(&mut self, name: &NodeId) -> &mut PeerStatistics {
        self.insight.peers.entry(name.clone()).or_default()
    }

    fn add_reason(&mut self, now: Instant, reason: String) {
        self.began.get_or_insert(now);
        if self.reasons.len() < MAX_REASONS && !self.reasons.contains(&reason) {
            self.reasons.push(reason);
        }
    }

    fn record_notice(&mut self, now: Instant, notice: &Notice) {
        match notice {
            Notice::Quiet { peer, silence } => {
                let peer = self.peer(peer);
                peer.warnings += 1;
                peer.longest_silence_us = peer.longest_silence_us.max(micros(*silence));
            }
            Notice::TokenLost { silent, since } => {
                self.token_lost = true;
                for name in silent {
                    let peer = self.peer(name);
                    peer.longest_silence_us = peer.longest_silence_us.max(micros(*since));
                }
                let names: Vec<&str> = silent.iter().map(NodeId::as_str).collect();
                self.add_reason(
                    now,
                    match names.as_slice() {
                        [] => format!("no token for {} ms", since.as_millis()),
                        names => format!("nothing received from {}", names.join(", ")),
                    },
                );
            }
            Notice::Gathering { reason } => self.add_reason(now, reason.clone()),
            Notice::Paused { gap } => {
                let own = &mut self.insight.own;
                own.pauses += 1;
                own.longest_pause_us = own.longest_pause_us.max(micros(*gap));
                // The time without a token during a pause does not describe the ring.
                self.visited = None;
                self.add_reason(now, format!("this node did not run for {} ms", gap.as_millis()));
            }
            Notice::BadFrame { from, .. } => self.peer(from).bad_frames += 1,
            Notice::PeerLeft { peer } => {
                self.peer(peer).departures += 1;
                self.leaving.push(peer.clone());
                self.add_reason(now, format!("{peer} left"));
            }
            Notice::Refused { .. } => {
                self.sent = self.sent.saturating_sub(1);
                self.measured.take_if(|(before, _)| *before == self.sent);
            }
        }
    }

    fn record_view(&mut self, now: Instant, view: &View) {
        let before: Vec<NodeId> = self.view.iter().flat_map(|view| view.members.keys().cloned()).collect();
        let lost: Vec<NodeId> = before.iter().filter(|name| !view.contains(name)).cloned().collect();
        let leaving = std::mem::take(&mut self.leaving);
        let missed: Vec<&NodeId> = lost.iter().filter(|name| !leaving.contains(name)).collect();
        for name in &missed {
            self.peer(name).losses += 1;
        }
        let unwanted = !missed.is_empty() || std::mem::take(&mut self.token_lost);
        let began = self.began.take().unwrap_or(now);
        let change = ViewChange {
            ring: view.ring.number,
            members: view.members.keys().cloned().collect(),
            joined: view.members.keys().filter(|name| !before.contains(name)).cloned().collect(),
            lost,
            reasons: std::mem::take(&mut self.reasons),
            unwanted,
            took_us: micros(now.saturating_duration_since(began)),
            ago_us: 0,
        };
        self.insight.changes.push(change);
        self.times.push_back(now);
        if self.times.len() > MAX_CHANGES {
            self.times.pop_front();
            self.insight.changes.remove(0);
        }
        (self.insight.token, self.visits) = (TokenTime::default(), Histogram::default());
        self.visited = None;
        self.view = Some(view.clone());
    }

    /// Returns the current view; `None` before the first one.
    #[must_use]
    pub fn view(&self) -> Option<&View> {
        self.view.as_ref()
    }

    /// Returns the statistics collected so far.
    #[must_use]
    pub fn statistics(&self, now: Instant) -> RingStatistics {
        let mut insight = self.insight.clone();
        insight.token.most_us = self.visits.percentiles().most_us;
        insight.latency = self.latency.percentiles();
        for (change, at) in insight.changes.iter_mut().zip(&self.times) {
            change.ago_us = micros(now.saturating_duration_since(*at));
        }
        insight
    }
}

#[cfg(test)]
#[allow(clippy::disallowed_methods)] // tests need a start time
mod tests {
    use super::*;
    use crate::view::{Incarnation, RingId};
    use bytes::Bytes;
    use std::collections::BTreeSet;

    fn node(name: &str) -> NodeId {
        NodeId::new(name).unwrap()
    }

    fn view(number: u64, names: &[&str]) -> Output {
        let members = names.iter().map(|name| (node(name), Incarnation(1))).collect();
        let ring = RingId { number, representative: node(names[0]) };
        Output::View(View { ring, members, came_along: BTreeSet::new(), is_reserved: true })
    }

    const MS: Duration = Duration::from_millis(1);

    #[test]
    fn a_loss_is_reported_with_reason_and_duration() {
        let (mut collector, start) = (StatisticsCollector::new(node("alpha")), Instant::now());
        collector.record_output(start, &view(1, &["alpha", "beta", "gamma"]));
        let silent = Notice::Quiet { peer: node("gamma"), silence: 750 * MS };
        collector.record_output(start + 750 * MS, &Output::Notice(silent));
        let lost = Notice::TokenLost { silent: vec![node("gamma")], since: 1000 * MS };
        collector.record_output(start + 1000 * MS, &Output::Notice(lost));
        let gathering = Notice::Gathering { reason: "requested by beta".to_owned() };
        collector.record_output(start + 1001 * MS, &Output::Notice(gathering));
        collector.record_output(start + 1004 * MS, &view(2, &["alpha", "beta"]));
        let insight = collector.statistics(start + 2004 * MS);
        let change = &insight.changes[1];
        assert_eq!((change.took_us, change.ago_us), (4000, 1_000_000));
        assert_eq!(change.lost, [node("gamma")]);
        assert_eq!(change.reasons, ["nothing received from gamma", "requested by beta"]);
        assert!(change.unwanted && !insight.changes[0].unwanted);
        let gamma = insight.peers[&node("gamma")];
        assert_eq!((gamma.warnings, gamma.losses, gamma.longest_silence_us), (1, 1, 1_000_000));
    }

    #[test]
    fn who_leaves_in_order_is_not_lost() {
        let (mut collector, start) = (StatisticsCollector::new(node("alpha")), Instant::now());
        collector.record_output(start, &view(1, &["alpha", "beta"]));
        collector.record_output(start, &Output::Notice(Notice::PeerLeft { peer: node("beta") }));
        collector.record_output(start, &view(2, &["alpha"]));
        let beta = collector.statistics(start).peers[&node("beta")];
        assert_eq!((beta.losses, beta.departures), (0, 1));
        assert!(!collector.statistics(start).changes[1].unwanted);
    }

    #[test]
    fn own_pauses_are_own() {
        let (mut collector, start) = (StatisticsCollector::new(node("alpha")), Instant::now());
        collector.record_output(start, &view(1, &["alpha", "beta"]));
        collector.record_output(start, &Output::Notice(Notice::Paused { gap: 700 * MS }));
        collector.record_late_wakeup(3 * MS);
        let insight = collector.statistics(start);
        assert_eq!(insight.own, ThreadDelays { worst_late_us: 3000, pauses: 1, longest_pause_us: 700_000 });
        assert!(insight.peers.is_empty());
    }

    #[test]
    fn the_token_is_timed_per_view() {
        let (mut collector, start) = (StatisticsCollector::new(node("alpha")), Instant::now());
        let token = Input::Frame { from: node("beta"), bytes: Bytes::from_static(b"PL\x01\x03\0\0\0\0") };
        let other = Input::Frame { from: node("beta"), bytes: Bytes::from_static(b"PL\x01\x05\0\0\0\0") };
        for at in [0, 1, 3, 4] {
            collector.record_input(start + at * MS, &token);
            collector.record_input(start + at * MS, &other);
        }
        let time = collector.statistics(start).token;
        assert_eq!((time.visits, time.last_us, time.worst_us), (4, 1000, 2000));
        assert_eq!(time.most_us, 2000);
        collector.record_output(start + 5 * MS, &view(2, &["alpha", "beta"]));
        assert_eq!(collector.statistics(start).token, TokenTime::default());
    }

    fn delivery(from: &str) -> Output {
        let ring = RingId { number: 1, representative: node("alpha") };
        let (configuration, payload) = (crate::ring::Configuration::Regular, Bytes::new());
        let (from, incarnation) = (node(from), Incarnation(1));
        Output::Deliver(crate::ring::Delivery { ring, seq: 1, from, incarnation, configuration, payload })
    }

    #[test]
    fn how_long_a_message_takes_is_measured_one_at_a_time() {
        let (mut collector, start) = (StatisticsCollector::new(node("alpha")), Instant::now());
        let send = Input::Multicast(Bytes::new());
        collector.record_input(start, &send);
        collector.record_input(start + MS, &send);
        collector.record_output(start + 2 * MS, &delivery("beta"));
        collector.record_output(start + 3 * MS, &delivery("alpha"));
        collector.record_input(start + 4 * MS, &send);
        // The second message is not measured. It is delivered before the third.
        collector.record_output(start + 9 * MS, &delivery("alpha"));
        collector.record_output(start + 10 * MS, &delivery("alpha"));
        let refused = Notice::Refused { len: 1, reason: String::new() };
        collector.record_input(start + 20 * MS, &send);
        collector.record_output(start + 20 * MS, &Output::Notice(refused));
        collector.record_input(start + 30 * MS, &send);
        collector.record_output(start + 31 * MS, &delivery("alpha"));
        let latency = collector.statistics(start).latency;
        assert_eq!((latency.count, latency.worst_us), (3, 6000));
        assert!((3000..3750).contains(&latency.half_us), "{latency:?}");
    }

    #[test]
    fn memory_is_bounded() {
        let (mut collector, start) = (StatisticsCollector::new(node("alpha")), Instant::now());
        for number in 0..1000 {
            for n in 0..20 {
                let reason = format!("reason {n}");
                collector.record_output(start, &Output::Notice(Notice::Gathering { reason }));
            }
            collector.record_output(start, &view(number, &["alpha"]));
        }
        let insight = collector.statistics(start);
        assert_eq!((insight.changes.len(), insight.changes[0].reasons.len()), (MAX_CHANGES, MAX_REASONS));
        assert_eq!(insight.changes.last().map(|change| change.ring), Some(999));
    }
}
