//! Rules for every execution of the rings, one function each. They check each message, delivery and view as it happens.
//! The first violation ends the simulation.
//!
//! The rules are those of extended virtual synchrony (Moser, Amir, Melliar-Smith, Agarwal 1994), and some more:
//! - order: [`one_order`](Checks::one_order), [`places_grow`], [`nothing_left_out`](Checks::nothing_left_out);
//! - senders: [`senders_are_members`](Checks::senders_are_members), [`first_in_first_out`], [`own_come_back`];
//! - views: [`one_set_of_members`](Checks::one_set_of_members), [`numbers_grow`](Checks::numbers_grow),
//!   [`who_came_along`], [`same_before_the_view`](Checks::same_before_the_view);
//! - paused nodes: [`own_gaps_blame_nobody`], [`the_awake_stay_together`];
//! - quorum: [`quorum`].

mod gaps;
mod quorum;

pub use gaps::own_gaps_blame_nobody;

use config::NodeId;
use gaps::the_awake_stay_together;
use membership::{Configuration, Delivery, Incarnation, RingId, View};
use quorum::QuorateViews;
use std::collections::{BTreeMap, BTreeSet};

/// Violation of a rule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// Name of the rule.
    pub rule: &'static str,
    /// Description of the violation.
    pub text: String,
}

/// Result of a check.
pub type Verdict = Result<(), Violation>;

fn violation<T>(rule: &'static str, text: String) -> Result<T, Violation> {
    Err(Violation { rule, text })
}

/// A daemon process: node and incarnation.
pub type DaemonId = (NodeId, Incarnation);

/// Identifies a message by its sender and its number.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MessageId {
    /// Daemon that sent the message.
    pub sender: DaemonId,
    /// Number of the message among those of its sender, from 1.
    pub number: u64,
}

/// State that the rules for the rings need.
#[derive(Clone, Debug, Default)]
pub struct Checks {
    daemons: BTreeMap<DaemonId, History>,
    /// Number of messages that each daemon has sent.
    sent: BTreeMap<DaemonId, u64>,
    /// Highest ring number of each node, also from before restarts.
    numbers: BTreeMap<NodeId, u64>,
    rings: BTreeMap<RingId, ViewOrder>,
    /// View changes, by old and new ring: the new view, and the deliveries in the old one.
    journeys: BTreeMap<(RingId, RingId), (View, DeliveryHash)>,
    quorate: QuorateViews,
    /// Nodes that have not paused or become unreachable since all nodes were last in one view.
    pub awake: BTreeSet<NodeId>,
    /// Number of delivered messages.
    pub deliveries: u64,
    /// Number of messages delivered in a transitional configuration.
    pub transitional: u64,
    /// Number of installed views.
    pub views: u64,
}

/// Messages of one view, as far as any member has delivered them.
#[derive(Clone, Debug, Default)]
struct ViewOrder {
    members: BTreeMap<NodeId, Incarnation>,
    places: BTreeMap<u64, MessageId>,
    /// Sequence numbers delivered in the regular configuration, in the order of the member that is furthest ahead.
    regular: Vec<u64>,
}

/// Current view and deliveries of one daemon.
#[derive(Clone, Debug, Default)]
struct History {
    view: Option<View>,
    /// Sequence number and configuration of the last delivery in this view.
    last: Option<(u64, Configuration)>,
    /// Number of regular deliveries in this view.
    regular: usize,
    sum: DeliveryHash,
    /// Last message number of each sender, and the view in which it was delivered.
    heard: BTreeMap<DaemonId, (u64, RingId)>,
    own: u64,
}

/// Hash of a series of deliveries. Equal series have equal hashes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct DeliveryHash {
    count: u64,
    hash: u64,
}

impl DeliveryHash {
    fn add(&mut self, place: u64, configuration: Configuration) {
        self.count += 1;
        let word = place * 2 + u64::from(configuration == Configuration::Transitional);
        self.hash = (self.hash ^ word).wrapping_mul(0x9e37_79b9_7f4a_7c15).rotate_left(29);
    }
}

impl Checks {
    /// Creates the checks for nodes with one vote each.
    pub fn new(nodes: impl Iterator<Item = NodeId>) -> Checks {
        Checks { quorate: QuorateViews::new(nodes), ..Checks::default() }
    }

    /// Counts a message that is passed to the ring of `daemon`. Returns its number.
    pub fn record_sent(&mut self, daemon: &DaemonId) -> u64 {
        let count = self.sent.entry(daemon.clone()).or_default();
        *count += 1;
        *count
    }

    /// Returns the number of own messages that a daemon has sent, but that have not been delivered back to it.
    pub fn outstanding(&self, daemon: &DaemonId) -> u64 {
        self.sent.get(daemon).copied().unwrap_or(0) - self.daemons.get(daemon).map_or(0, |history| history.own)
    }

    /// Returns the current view of a daemon.
    pub fn view(&self, daemon: &DaemonId) -> Option<&View> {
        self.daemons.get(daemon)?.view.as_ref()
    }

    /// Checks a delivery to `daemon`. Fails with the first violation.
    pub fn check_delivery(&mut self, daemon: &DaemonId, delivery: &Delivery, stamp: &MessageId) -> Verdict {
        self.deliveries += 1;
        self.transitional += u64::from(delivery.configuration == Configuration::Transitional);
        let mut history = self.daemons.remove(daemon).unwrap_or_default();
        let checked = self.apply_delivery_rules(daemon, &mut history, delivery, stamp);
        self.daemons.insert(daemon.clone(), history);
        checked.map_err(|Violation { rule, text }| {
            let Delivery { ring, seq, from, configuration, .. } = delivery;
            Violation {
                rule,
                text: format!("{} delivers {seq} of {ring} from {from}, {configuration:?}: {text}", daemon.0),
            }
        })
    }

    fn apply_delivery_rules(
        &mut self,
        daemon: &DaemonId,
        history: &mut History,
        delivery: &Delivery,
        stamp: &MessageId,
    ) -> Verdict {
        self.senders_are_members(history, delivery, stamp)?;
        places_grow(history, delivery)?;
        self.one_order(delivery, stamp)?;
        self.nothing_left_out(history, delivery)?;
        first_in_first_out(history, delivery, stamp)?;
        own_come_back(daemon, history, stamp)?;
        history.last = Some((delivery.seq, delivery.configuration));
        history.sum.add(delivery.seq, delivery.configuration);
        Ok(())
    }

    /// Checks that the message belongs to the receiver's view, and that a member of that view has sent it. As members
    /// are identified with their incarnation, messages from before a restart are never delivered.
    fn senders_are_members(&self, history: &History, delivery: &Delivery, stamp: &MessageId) -> Verdict {
        const RULE: &str = "senders_are_members";
        match &history.view {
            Some(view) if view.ring == delivery.ring => {
                if view.members.get(&delivery.from) != Some(&delivery.incarnation) {
                    return violation(RULE, format!("its sender is not a member of {:?}", view.members));
                }
            }
            view => {
                return violation(RULE, format!("the receiver is in view {:?}", view.as_ref().map(|view| &view.ring)));
            }
        }
        if stamp.sender != (delivery.from.clone(), delivery.incarnation) {
            return violation(RULE, format!("it was sent by {:?}", stamp.sender));
        }
        match self.sent.get(&stamp.sender) {
            Some(sent) if stamp.number <= *sent => Ok(()),
            sent => violation(RULE, format!("it has number {}, but the sender has sent {sent:?}", stamp.number)),
        }
    }

    /// Checks that all members deliver the same message at each sequence number of a view.
    fn one_order(&mut self, delivery: &Delivery, stamp: &MessageId) -> Verdict {
        let order = self.rings.entry(delivery.ring.clone()).or_default();
        match order.places.get(&delivery.seq) {
            Some(known) if known == stamp => Ok(()),
            Some(known) => violation("one_order", format!("others delivered {known:?}, this node {stamp:?}")),
            None => {
                order.places.insert(delivery.seq, stamp.clone());
                Ok(())
            }
        }
    }

    /// Checks that all members deliver the same series of messages in the regular configuration, without gaps.
    fn nothing_left_out(&mut self, history: &mut History, delivery: &Delivery) -> Verdict {
        if delivery.configuration != Configuration::Regular {
            return Ok(());
        }
        let order = self.rings.entry(delivery.ring.clone()).or_default();
        match order.regular.get(history.regular) {
            Some(place) if *place != delivery.seq => {
                return violation("nothing_left_out", format!("another member delivered {place} instead"));
            }
            Some(_) => {}
            None => order.regular.push(delivery.seq),
        }
        history.regular += 1;
        Ok(())
    }

    /// Checks a view that `daemon` installs. Fails with the first violation.
    pub fn check_view(&mut self, daemon: &DaemonId, view: &View) -> Verdict {
        self.views += 1;
        let mut history = self.daemons.remove(daemon).unwrap_or_default();
        let checked = self.apply_view_rules(daemon, &history, view);
        history.view = Some(view.clone());
        (history.last, history.regular, history.sum) = (None, 0, DeliveryHash::default());
        self.daemons.insert(daemon.clone(), history);
        checked.map_err(|Violation { rule, text }| Violation {
            rule,
            text: format!("{} installs {} with {:?}: {text}", daemon.0, view.ring, names(view)),
        })
    }

    fn apply_view_rules(&mut self, daemon: &DaemonId, history: &History, view: &View) -> Verdict {
        self.numbers_grow(daemon, view)?;
        self.one_set_of_members(daemon, view)?;
        who_came_along(history, daemon, view)?;
        self.same_before_the_view(history, view)?;
        the_awake_stay_together(&self.awake, &daemon.0, view)?;
        self.quorate.one_side_acts(daemon, view)
    }

    /// Checks that ring numbers grow on each node, also across restarts.
    fn numbers_grow(&mut self, daemon: &DaemonId, view: &View) -> Verdict {
        let highest = self.numbers.entry(daemon.0.clone()).or_default();
        if view.ring.number <= *highest {
            return violation("numbers_grow", format!("this node was in ring {highest} before"));
        }
        *highest = view.ring.number;
        Ok(())
    }

    /// Checks that all nodes see the same members in a view, that the node itself is one, and that the representative
    /// is the first.
    fn one_set_of_members(&mut self, daemon: &DaemonId, view: &View) -> Verdict {
        const RULE: &str = "one_set_of_members";
        let order = self.rings.entry(view.ring.clone()).or_default();
        if order.members.is_empty() {
            order.members = view.members.clone();
        }
        if order.members != view.members {
            return violation(RULE, format!("others see {:?}, this node {:?}", order.members, view.members));
        }
        if view.members.get(&daemon.0) != Some(&daemon.1) {
            return violation(RULE, "the node is not a member of its own view".to_owned());
        }
        match view.members.keys().next() == Some(&view.ring.representative) {
            true => Ok(()),
            false => violation(RULE, "the representative is not the first member".to_owned()),
        }
    }

    /// Checks that nodes which change views together have delivered the same messages in the old view, in the same
    /// configurations, and agree on the members that came along.
    fn same_before_the_view(&mut self, history: &History, view: &View) -> Verdict {
        const RULE: &str = "same_before_the_view";
        let Some(old) = &history.view else { return Ok(()) };
        let step = (old.ring.clone(), view.ring.clone());
        let (first, sum) = self.journeys.entry(step).or_insert_with(|| (view.clone(), history.sum));
        if first.came_along != view.came_along {
            let (mine, theirs) = (&view.came_along, &first.came_along);
            return violation(RULE, format!("came from {} with {mine:?}, others with {theirs:?}", old.ring));
        }
        if *sum != history.sum {
            let (mine, theirs) = (history.sum.count, sum.count);
            return violation(RULE, format!("{mine} deliveries in {} differ from {theirs} of others", old.ring));
        }
        Ok(())
    }
}

/// Checks that sequence numbers grow, and that no regular delivery follows a transitional one.
fn places_grow(history: &History, delivery: &Delivery) -> Verdict {
    match history.last {
        Some((place, _)) if place >= delivery.seq => violation("places_grow", format!("it comes after {place}")),
        Some((_, configuration)) if configuration > delivery.configuration => {
            violation("places_grow", "a regular delivery follows a transitional one".to_owned())
        }
        _ => Ok(()),
    }
}

/// Checks that messages of one sender arrive once and in order, and that none is missing within a view. This includes
/// the transitional configuration: members that come along have all their own messages, and messages of lost members
/// are not delivered after a gap.
fn first_in_first_out(history: &mut History, delivery: &Delivery, stamp: &MessageId) -> Verdict {
    const RULE: &str = "first_in_first_out";
    let before = history.heard.insert(stamp.sender.clone(), (stamp.number, delivery.ring.clone()));
    match before {
        Some((last, _)) if last >= stamp.number => {
            violation(RULE, format!("number {} comes after {last}", stamp.number))
        }
        Some((last, ring)) if ring == delivery.ring && last + 1 != stamp.number => {
            violation(RULE, format!("number {} comes after {last} in one view", stamp.number))
        }
        _ => Ok(()),
    }
}

/// Checks that a node delivers all its own messages, in order.
fn own_come_back(daemon: &DaemonId, history: &mut History, stamp: &MessageId) -> Verdict {
    if stamp.sender != *daemon {
        return Ok(());
    }
    history.own += 1;
    match history.own == stamp.number {
        true => Ok(()),
        false => violation("own_come_back", format!("own message {} after {}", stamp.number, history.own - 1)),
    }
}

/// Checks that the node itself came along, and only members that were in its previous view in the same incarnation.
fn who_came_along(history: &History, daemon: &DaemonId, view: &View) -> Verdict {
    const RULE: &str = "who_came_along";
    if !view.came_along.contains(&daemon.0) {
        return violation(RULE, "the node itself did not come along".to_owned());
    }
    for node in view.came_along.iter().filter(|node| **node != daemon.0) {
        let before = history.view.as_ref().and_then(|old| old.members.get(node));
        if before.is_none() || before != view.members.get(node) {
            return violation(RULE, format!("{node} did not come along: it was restarted, or is not in both views"));
        }
    }
    Ok(())
}

fn names(view: &View) -> Vec<&str> {
    view.members.keys().map(NodeId::as_str).collect()
}
