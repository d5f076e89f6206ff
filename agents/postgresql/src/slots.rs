//! Makes replication slots follow the primary.
//!
//! The agent copies physical slots to the standbys. PostgreSQL copies logical ones with the option `failover`, if each
//! standby streams through a slot of its own. No logical slot is ever created again: its consumer would skip changes.

use crate::{Lsn, Nodes};
use config::NodeId;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Start of the names of the agent's own slots.
const OWN: &str = "paceline_";

/// Slot that keeps the WAL on a standby which the primary has not archived.
const ARCHIVE: &str = "paceline_archive";

/// Slot of a primary.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Slot {
    /// Physical slot, with the start of the first segment that it keeps, if any.
    Physical(Option<Lsn>),
    /// Logical slot that PostgreSQL copies.
    Failover,
    /// Logical slot that cannot follow.
    Logical,
}

/// Slots of a primary, by their names.
pub type Slots = BTreeMap<String, Slot>;

/// Permanent slot of this server.
#[derive(Clone, Debug, Default, Deserialize)]
pub struct LocalSlot {
    /// `true` unless it is physical.
    pub is_logical: bool,
    /// `true` if it has the option `failover`.
    pub is_failover: bool,
    /// `true` if PostgreSQL has copied it from a primary.
    pub is_synced: bool,
    /// `true` while a process uses it.
    pub is_active: bool,
    /// `false` if it has lost data that it needs.
    pub is_valid: bool,
    /// Start of the first segment that it keeps.
    pub start: Option<Lsn>,
}

/// Slots of this server, by their names.
pub type LocalSlots = BTreeMap<String, LocalSlot>;

/// Change of a slot of this server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SlotChange {
    /// Create a physical slot.
    Create {
        /// `true` if it keeps WAL at once.
        keeps_wal: bool,
    },
    /// Release the WAL before this offset.
    Advance(Lsn),
    /// Drop the slot.
    Drop,
}

/// Returns the name of the slot through which a standby streams. PostgreSQL allows 63 small letters, digits and `_`.
#[must_use]
pub fn slot_of(node: &NodeId) -> String {
    let name = node.as_str();
    let plain =
        String::from_iter(name.chars().take(40).map(|it| if matches!(it, 'a'..='z' | '0'..='9') { it } else { '_' }));
    let hash = name.bytes().fold(0_u32, |hash, byte| hash.wrapping_mul(131).wrapping_add(byte.into()));
    if plain == name { format!("{OWN}node_{name}") } else { format!("{OWN}node_{plain}_{hash:x}") }
}

/// Returns the slots that a primary shares with its standbys.
#[must_use]
pub fn shared_slots(own: &LocalSlots) -> Slots {
    let kind = |it: &LocalSlot| match it.is_logical {
        true if it.is_failover => Slot::Failover,
        true => Slot::Logical,
        false => Slot::Physical(it.start),
    };
    own.iter().filter(|(_, it)| it.is_valid).map(|(name, it)| (name.clone(), kind(it))).collect()
}

/// Returns the slots through which these standbys of a primary stream. There are none without failover slots.
#[must_use]
pub fn standby_slots(own: &LocalSlots, standbys: &Nodes) -> Vec<String> {
    let is_needed = own.values().any(|it| it.is_failover && it.is_valid);
    standbys.iter().filter(|_| is_needed).map(slot_of).collect()
}

/// Returns the changes after which the agent's own slots on a primary are the `wanted` ones.
#[must_use]
pub fn plan_primary(own: &LocalSlots, wanted: &[String]) -> Vec<(String, SlotChange)> {
    let is_useful = |name, it: &LocalSlot| it.is_active || it.is_valid && wanted.contains(name);
    let unused = own.iter().filter(|(name, it)| name.starts_with(OWN) && !is_useful(name, it));
    let new = wanted.iter().filter(|name| !own.contains_key(*name));
    let new = new.map(|name| (name.clone(), SlotChange::Create { keeps_wal: false }));
    unused.map(|(name, _)| (name.clone(), SlotChange::Drop)).chain(new).collect()
}

/// Removes the copies of slots that the `last` primary had dropped from those of its successor, and returns the changes
/// for that. A standby that was away at the time keeps its copy, and only a primary can drop it.
#[must_use]
pub fn take_dropped_copies(own: &mut LocalSlots, last: &Slots) -> Vec<(String, SlotChange)> {
    let dropped = own.extract_if(.., |name, it| it.is_synced && !it.is_active && !last.contains_key(name));
    dropped.map(|(name, _)| (name, SlotChange::Drop)).collect()
}

/// Returns the next changes on a standby. `earlier` and `now` are the slots of the primary at the last call and at this
/// one. `unarchived` is the first segment that the archive may lack. Slots that only this standby has ever had stay.
#[must_use]
pub fn plan_standby(
    own: &LocalSlots,
    earlier: &Slots,
    now: &Slots,
    unarchived: Option<Lsn>,
) -> Vec<(String, SlotChange)> {
    let physical = now.iter().filter_map(|(name, it)| match it {
        Slot::Physical(start) if !name.starts_with(OWN) => Some((name.as_str(), *start)),
        _ => None,
    });
    let wanted = BTreeMap::from_iter(physical.chain(unarchived.map(|it| (ARCHIVE, Some(it)))));
    let change = |name: &String, it: &LocalSlot| match wanted.get(name.as_str()) {
        _ if it.is_active || it.is_synced => None,
        Some(start) if it.is_logical || !it.is_valid || start.is_some() != it.start.is_some() => Some(SlotChange::Drop),
        Some(start) => start.filter(|_| *start > it.start).map(SlotChange::Advance),
        // The failover slot of a former primary would prevent its copy.
        None => (it.is_failover || name.starts_with(OWN) || earlier.contains_key(name) && !now.contains_key(name))
            .then_some(SlotChange::Drop),
    };
    let new = wanted.iter().filter(|(name, _)| !own.contains_key(**name));
    let new = new.map(|(name, start)| ((*name).to_owned(), SlotChange::Create { keeps_wal: start.is_some() }));
    own.iter().filter_map(|(name, it)| Some((name.clone(), change(name, it)?))).chain(new).collect()
}

/// Returns the slots of a primary that this server lacks, or whose WAL it does not keep.
#[must_use]
pub fn missing_slots(own: &LocalSlots, primary: &Slots) -> Slots {
    let is_kept = |name: &String, slot: Slot| {
        own.get(name).is_some_and(|it| match slot {
            Slot::Physical(start) => it.is_valid && !it.is_logical && it.start <= start,
            Slot::Failover | Slot::Logical => it.is_valid && it.is_logical,
        })
    };
    let missing = primary.iter().filter(|(name, slot)| !name.starts_with(OWN) && !is_kept(name, **slot));
    missing.map(|(name, slot)| (name.clone(), *slot)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn physical(start: u64) -> LocalSlot {
        LocalSlot { is_valid: true, start: Some(Lsn(start)), ..LocalSlot::default() }
    }

    fn logical(is_failover: bool, is_synced: bool) -> LocalSlot {
        LocalSlot { is_logical: true, is_failover, is_synced, ..physical(1) }
    }

    fn named<T>(all: impl IntoIterator<Item = (&'static str, T)>) -> BTreeMap<String, T> {
        all.into_iter().map(|(name, it)| (name.to_owned(), it)).collect()
    }

    #[test]
    fn a_standby_follows_the_slots_of_the_primary_and_keeps_its_own() {
        let own = named([
            ("behind", physical(1)),
            ("ahead", physical(9)),
            ("copied", logical(true, true)),
            ("former", logical(true, false)),
            ("lost", logical(false, false)),
            ("only_here", physical(1)),
            ("paceline_node_b", physical(1)),
        ]);
        let at_5 = Slot::Physical(Some(Lsn(5)));
        let now = named([
            ("behind", at_5),
            ("ahead", at_5),
            ("new", at_5),
            ("copied", Slot::Failover),
            ("former", Slot::Failover),
            ("plain", Slot::Logical),
            ("paceline_node_b", Slot::Physical(None)),
        ]);
        let create = SlotChange::Create { keeps_wal: true };
        let expected = named([
            ("behind", SlotChange::Advance(Lsn(5))),
            ("former", SlotChange::Drop),
            ("lost", SlotChange::Drop),
            ("paceline_node_b", SlotChange::Drop),
            ("new", create),
            (ARCHIVE, create),
        ]);
        assert_eq!(
            BTreeMap::from_iter(plan_standby(&own, &named([("lost", Slot::Logical)]), &now, Some(Lsn(3)))),
            expected
        );
        assert_eq!(Vec::from_iter(missing_slots(&own, &now).into_keys()), ["ahead", "new", "plain"]);
    }

    #[test]
    fn standbys_get_slots_only_for_failover_slots() {
        let standbys = Nodes::from(["db-1", "db.1", "db1"].map(|it| NodeId::new(it).unwrap()));
        let mut own = named([(ARCHIVE, physical(1)), ("plain", logical(false, false))]);
        assert_eq!(plan_primary(&own, &standby_slots(&own, &standbys)), [(ARCHIVE.to_owned(), SlotChange::Drop)]);
        own.insert("cdc".to_owned(), logical(true, false));
        assert_eq!(BTreeMap::from_iter(plan_primary(&own, &standby_slots(&own, &standbys))).len(), 4);
    }

    #[test]
    fn a_promotion_does_not_revive_a_dropped_slot() {
        let slot = |is_synced| LocalSlot { is_logical: true, is_synced, is_valid: true, ..LocalSlot::default() };
        let mut own = [("kept", true), ("dropped", true), ("local", false)].map(|it| (it.0.into(), slot(it.1))).into();
        let changes = take_dropped_copies(&mut own, &[("kept".into(), Slot::Failover)].into());
        assert_eq!((changes, own.len()), (vec![("dropped".into(), SlotChange::Drop)], 2));
    }
}
