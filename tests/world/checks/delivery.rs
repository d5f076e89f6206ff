//! Checks of the rings: the same order of messages on all nodes, virtual synchrony, and growing ring numbers.

use super::{Verdict, Violation};
use crate::cluster::MACHINES;
use config::NodeId;
use membership::{Configuration, Delivery, Incarnation, RingId, View};
use std::collections::{BTreeMap, BTreeSet};

/// Number of recorded view changes above which old ones are deleted.
const MAX_VIEW_CHANGES: usize = 256;

/// Identifies a view. The ring alone does not: a node that has lost its disk uses its ring numbers again.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct ViewId {
    pub(super) ring: RingId,
    /// Incarnation of the ring's representative.
    incarnation: Option<Incarnation>,
}

impl ViewId {
    pub(crate) fn of(view: &View) -> ViewId {
        ViewId { ring: view.ring.clone(), incarnation: view.members.get(&view.ring.representative).copied() }
    }
}

/// Messages and views that the nodes delivered.
#[derive(Debug)]
pub(crate) struct Deliveries {
    rings: BTreeMap<ViewId, MessageOrder>,
    views: BTreeMap<ViewId, View>,
    machines: Vec<DeliveryState>,
    /// Messages delivered in the old view by nodes that changed to the next one together, for recent changes.
    journeys: BTreeMap<ViewChange, DeliveredMessages>,
}

/// Old view, new view, and the nodes that changed together.
type ViewChange = (ViewId, ViewId, BTreeSet<NodeId>);

/// Number of messages, sum of their fingerprints, and the first node that reported them.
type DeliveredMessages = (u64, u64, usize);

/// Order of the messages in one view, as far as any node delivered them.
#[derive(Debug, Default)]
struct MessageOrder {
    /// Fingerprints of messages, by sequence number.
    messages: BTreeMap<u64, u64>,
}

/// Last view and deliveries of one node.
#[derive(Clone, Debug, Default)]
struct DeliveryState {
    /// Highest ring number that the node ever installed, also before restarts.
    highest: u64,
    /// Highest ring number that later incarnations must exceed, too.
    reserved: u64,
    /// Current view of this daemon process.
    view: Option<ViewId>,
    last_seq: u64,
    delivered: u64,
    sum: u64,
}

fn hash_message(delivery: &Delivery) -> u64 {
    let mut hash: u64 = 0xcbf2_9ce4_8422_2325 ^ delivery.incarnation.0;
    for byte in delivery.from.as_str().as_bytes() {
        hash = (hash ^ u64::from(*byte)).wrapping_mul(0x0000_0100_0000_01b3);
    }
    // Hashes eight bytes at a time: messages can be long, and the hash only has to distinguish them.
    for chunk in delivery.payload.chunks(8) {
        let mut word = [0; 8];
        word[..chunk.len()].copy_from_slice(chunk);
        hash = (hash ^ u64::from_le_bytes(word)).wrapping_mul(0x9e37_79b9_7f4a_7c15).rotate_left(29);
    }
    hash
}

impl Deliveries {
    pub(crate) fn new(machines: usize) -> Deliveries {
        Deliveries {
            rings: BTreeMap::new(),
            views: BTreeMap::new(),
            machines: vec![DeliveryState::default(); machines],
            journeys: BTreeMap::new(),
        }
    }

    /// Resets the state of a node whose daemon was restarted.
    pub(crate) fn reset_node(&mut self, machine: usize) {
        let place = &mut self.machines[machine];
        *place = DeliveryState { highest: place.reserved, reserved: place.reserved, ..DeliveryState::default() };
    }

    /// Records that a node has lost the ring numbers on its disk.
    pub(crate) fn forget_ring_numbers(&mut self, machine: usize) {
        let place = &mut self.machines[machine];
        (place.highest, place.reserved) = (0, 0);
    }

    /// Checks that all members deliver the same messages with the same, growing sequence numbers. In the regular
    /// configuration, none may be skipped that another member has delivered.
    pub(crate) fn same_order(&mut self, machine: usize, delivery: &Delivery) -> Verdict {
        let place = &mut self.machines[machine];
        let wrong = |what: String| {
            let Delivery { ring, seq, from, .. } = delivery;
            Err(Violation::new("same_order", format!("{} {what}: {seq} of {ring} from {from}", MACHINES[machine])))
        };
        let Some(view) = place.view.clone().filter(|view| view.ring == delivery.ring) else {
            return wrong(format!("is in view {:?} and delivers a message of another view", place.view));
        };
        if delivery.seq <= place.last_seq {
            return wrong(format!("delivers a message out of order, after {}", place.last_seq));
        }
        let order = self.rings.entry(view).or_default();
        if delivery.configuration == Configuration::Regular
            && let Some((skipped, _)) = order.messages.range(place.last_seq + 1..delivery.seq).next()
        {
            return wrong(format!("skips {skipped}, which another member delivered"));
        }
        let mine = hash_message(delivery);
        if *order.messages.entry(delivery.seq).or_insert(mine) != mine {
            return wrong("delivers a different message than other members".to_owned());
        }
        place.last_seq = delivery.seq;
        place.delivered += 1;
        place.sum = place.sum.wrapping_add(mine ^ delivery.seq.rotate_left(32));
        Ok(())
    }

    /// Checks that nodes that change views together delivered the same messages in the old view, and agree on which
    /// nodes these are. A view must have the same members on all nodes.
    pub(crate) fn virtual_synchrony(&mut self, machine: usize, view: &View) -> Verdict {
        let wrong = |what: String| Err(Violation::new("virtual_synchrony", format!("{}: {what}", MACHINES[machine])));
        if !view.members.keys().any(|node| node.as_str() == MACHINES[machine]) {
            return wrong(format!("installs view {} without being a member", view.ring));
        }
        let id = ViewId::of(view);
        let known = self.views.entry(id.clone()).or_insert_with(|| view.clone());
        if known.members != view.members {
            return wrong(format!("view {} has members {:?} and {:?}", view.ring, known.members, view.members));
        }
        let Some(old) = self.machines[machine].view.clone() else { return Ok(()) };
        if let Some(((from, _, others), (_, _, by))) = self.journeys.iter().find(|((from, to, others), _)| {
            *to == id && !others.is_disjoint(&view.came_along) && (*others != view.came_along || *from != old)
        }) {
            return wrong(format!(
                "comes from {} to {} with {:?}, while {} came from {} with {others:?}",
                old.ring, view.ring, view.came_along, MACHINES[*by], from.ring
            ));
        }
        let place = &self.machines[machine];
        let journey = (old, id, view.came_along.clone());
        let (delivered, sum, by) = *self.journeys.entry(journey).or_insert((place.delivered, place.sum, machine));
        // Old entries are deleted to keep the search above fast.
        if self.journeys.len() > MAX_VIEW_CHANGES {
            let newest = view.ring.number;
            self.journeys.retain(|(_, to, _), _| to.ring.number + 64 > newest);
        }
        if (delivered, sum) != (place.delivered, place.sum) {
            return wrong(format!(
                "changed to view {} together with {}, but delivered {} messages before, not {delivered}",
                view.ring, MACHINES[by], place.delivered
            ));
        }
        Ok(())
    }

    /// Checks that ring numbers grow on each node, and reserved ones across restarts. Records the new view.
    pub(crate) fn ring_numbers_grow(&mut self, machine: usize, view: &View) -> Verdict {
        let place = &mut self.machines[machine];
        if view.ring.number <= place.highest {
            return Err(Violation::new(
                "ring_numbers_grow",
                format!("{} installs view {} after ring number {}", MACHINES[machine], view.ring, place.highest),
            ));
        }
        let reserved = if view.is_reserved { view.ring.number } else { place.reserved };
        *place = DeliveryState {
            highest: view.ring.number,
            reserved,
            view: Some(ViewId::of(view)),
            ..DeliveryState::default()
        };
        Ok(())
    }
}
