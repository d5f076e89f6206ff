//! Histories of the CIB's durable part: the origin of each version, and the acknowledged changes.
//!
//! Each series of terms is one history, and an acknowledged change is guaranteed only within it. Forced quorum begins
//! another one. Between histories, one guarantee remains: no acknowledged change is dropped silently.

use super::fingerprint::fingerprint;
use super::{Verdict, Violation};
use crate::cluster::{MACHINES, parse_marker};
use cib::{Durable, Generation};
use membership::Term;
use std::collections::{BTreeMap, BTreeSet};

/// All versions of all histories.
#[derive(Debug, Default)]
pub(crate) struct Histories {
    versions: BTreeMap<Generation, Version>,
    /// For each term, the version from which its first version was made.
    roots: BTreeMap<Term, Generation>,
    /// For each change (marker of a cluster file), the versions that introduced it.
    brought: BTreeMap<u64, Vec<Generation>>,
    /// Acknowledged versions, by the series in which they were acknowledged. Each is an ancestor of the next one.
    acknowledged: BTreeMap<(u64, u64), BTreeSet<Generation>>,
}

#[derive(Clone, Debug)]
struct Version {
    content: u64,
    marker: Option<u64>,
    /// Contents that follow when the cluster ends a one-time move, because the resource has arrived.
    after_arrival: Vec<u64>,
    /// `true` if an operator has changed the content of the version from which this one was made.
    is_change: bool,
}

/// Returns the fingerprint of what operators have set. Tickets are left out, because a new term may delete them.
fn content(durable: &Durable) -> u64 {
    fingerprint(&(&durable.text, config::Overrides { tickets: BTreeMap::new(), ..durable.overrides.clone() }))
}

/// Returns [`Version::after_arrival`].
fn contents_after_arrival(durable: &Durable) -> Vec<u64> {
    let arrive = |resource: &config::ResourceId| {
        let mut next = durable.clone();
        next.overrides.moves.remove(resource);
        next.overrides.passing_moves.remove(resource);
        content(&next)
    };
    durable.overrides.passing_moves.iter().map(arrive).collect()
}

fn lost_change(text: String) -> Verdict {
    Err(Violation::new("acknowledged_change_is_never_lost", text))
}

impl Histories {
    /// Returns `true` if this version of the CIB's durable part was seen before.
    pub(crate) fn knows(&self, generation: Generation) -> bool {
        self.versions.contains_key(&generation)
    }

    /// Records the version of a node. Equal versions must have equal content. A new version needs a quorate view and
    /// must contain all acknowledged changes.
    pub(crate) fn same_content(&mut self, machine: usize, durable: &Durable, quorate: bool) -> Verdict {
        let generation = durable.generation;
        let content = content(durable);
        if let Some(known) = self.versions.get(&generation) {
            // The first version is the file with which the node was set up, so nodes may differ.
            if known.content == content || generation == Generation::default() {
                return Ok(());
            }
            let text =
                format!("{} has different content for version {generation} than another node", MACHINES[machine]);
            return Err(Violation::new("same_cib", text));
        }
        if !quorate {
            let text = format!("{} creates version {generation} in a view without quorum", MACHINES[machine]);
            return Err(Violation::new("minority_changes_nothing", text));
        }
        let mine = parse_marker(&durable.text);
        let parent = self.parent(generation, content, mine);
        let parent = parent.and_then(|parent| self.versions.get(&parent));
        let is_change =
            parent.is_some_and(|parent| parent.content != content && !parent.after_arrival.contains(&content));
        if parent.and_then(|parent| parent.marker) != mine
            && let Some(mine) = mine
        {
            self.brought.entry(mine).or_default().push(generation);
        }
        let after_arrival = contents_after_arrival(durable);
        self.versions.insert(generation, Version { content, marker: mine, after_arrival, is_change });
        self.descends_from_acknowledged(generation)
    }

    /// Returns the version from which this one was made. Records it if it is the origin of the view.
    fn parent(&mut self, generation: Generation, content: u64, mine: Option<u64>) -> Option<Generation> {
        if generation.index > 0 && self.roots.contains_key(&generation.term) {
            return Some(Generation { index: generation.index - 1, ..generation });
        }
        // A view starts with the content of one of its members: the latest earlier version with the same content, or at
        // least the same marker. If the start was never seen, because queued changes followed in the same step, the
        // latest earlier version is used.
        // Forced quorum on an old disk founds a cluster, whose id is lower if the clock is behind.
        let is_own = |(known, _): &(&Generation, &Version)| known.term.cluster == generation.term.cluster;
        let of_other_clusters = || self.versions.iter().rev().filter(|it| !is_own(it));
        let earlier = || self.versions.range(..generation).rev().take_while(is_own).chain(of_other_clusters());
        let same = earlier().find(|(_, version)| version.content == content || generation.index > 0);
        let parent =
            same.or_else(|| earlier().find(|(_, version)| version.marker == mine)).map(|(parent, _)| *parent)?;
        self.roots.insert(generation.term, parent);
        Some(parent)
    }

    fn is_ancestor(&self, ancestor: Generation, of: Generation) -> bool {
        let is_after = |one: Term, other: Term| one > other || one.cluster != other.cluster;
        let mut at = of;
        loop {
            if at.term == ancestor.term {
                return ancestor.index <= at.index;
            }
            match self.roots.get(&at.term) {
                Some(parent) if is_after(at.term, parent.term) && is_after(at.term, ancestor.term) => at = *parent,
                _ => return false,
            }
        }
    }

    /// Checks that a new version contains the acknowledged changes of its epoch. A second founding must not drop them.
    fn descends_from_acknowledged(&self, generation: Generation) -> Verdict {
        let of_epoch = self.acknowledged.iter().filter(|((_, epoch), _)| *epoch == generation.term.epoch);
        let is_later =
            |promised: &Generation| generation > *promised || generation.term.cluster != promised.term.cluster;
        let mut promised = of_epoch.filter_map(|(_, versions)| versions.last().copied()).filter(is_later);
        let Some(promised) = promised.find(|promised| !self.is_ancestor(*promised, generation)) else { return Ok(()) };
        lost_change(format!(
            "version {generation} (change {:?}) does not contain version {promised} (change {:?}), which was acknowledged",
            self.versions.get(&generation).and_then(|version| version.marker),
            self.versions.get(&promised).and_then(|version| version.marker),
        ))
    }

    /// Records an acknowledged change, which every later version of its series must contain. `present` is the
    /// version of the node that replied, `promised` the version in the reply, and `change` the marker of a cluster
    /// file.
    pub(crate) fn acknowledged_change_is_never_lost(
        &mut self,
        machine: usize,
        present: Generation,
        promised: Generation,
        change: Option<u64>,
    ) -> Verdict {
        let machine = MACHINES[machine];
        let promised = match change {
            None => promised,
            Some(change) => {
                let places = self.brought.get(&change).map_or(&[][..], Vec::as_slice);
                match places.iter().rev().find(|place| self.is_ancestor(**place, present)) {
                    Some(place) => *place,
                    None => {
                        return lost_change(format!(
                            "{machine} acknowledges change {change}, which its version {present} lacks"
                        ));
                    }
                }
            }
        };
        if !self.is_ancestor(promised, present) {
            return lost_change(format!(
                "{machine} acknowledges version {promised}, which its version {present} lacks"
            ));
        }
        let series = present.term.series();
        let mut later = self.roots.keys().filter(|term| term.series() == series && **term > promised.term);
        if let Some(term) = later.find(|term| !self.is_ancestor(promised, Generation { term: **term, index: 0 })) {
            return lost_change(format!(
                "{machine} acknowledges version {promised}, which term {term} does not contain"
            ));
        }
        self.acknowledged.entry(series).or_default().insert(promised);
        Ok(())
    }

    /// Checks a write to a disk: if it drops an acknowledged change, the daemon must notice that and archive the
    /// change.
    pub(crate) fn no_change_is_dropped_silently(&self, machine: usize, before: &Durable, now: &Durable) -> Verdict {
        let (from, to) = (before.generation, now.generation);
        let is_change = |version: &&Generation| self.versions.get(version).is_some_and(|version| version.is_change);
        let mut changes = self.acknowledged.values().flatten().filter(is_change);
        match changes.find(|change| self.is_ancestor(**change, from) && !self.is_ancestor(**change, to)) {
            Some(change) if content(before) != content(now) && before.changes_missing_in(now).is_empty() => {
                let name = MACHINES[machine];
                let text =
                    format!("{name} replaces version {from} with {to}, and does not report the loss of {change}");
                Err(Violation::new("no_change_is_dropped_silently", text))
            }
            _ => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Histories;
    use cib::{Durable, Generation};

    fn version(view: u64, index: u64, change: u64) -> Durable {
        let mut durable = Durable::first(format!("# change {change}\n"));
        durable.generation = Generation::new(view, index);
        durable
    }

    #[test]
    fn a_version_without_an_acknowledged_change_is_noticed() {
        let mut histories = Histories::default();
        for durable in [version(0, 0, 0), version(4, 0, 0), version(4, 1, 1)] {
            assert_eq!(histories.same_content(0, &durable, true), Ok(()));
        }
        let one = Generation::new(4, 1);
        assert_eq!(histories.acknowledged_change_is_never_lost(0, one, one, Some(1)), Ok(()));
        assert_eq!(histories.same_content(1, &version(8, 0, 1), true), Ok(()));
        let lost = histories.same_content(1, &version(12, 0, 0), true).unwrap_err();
        assert_eq!(lost.check, "acknowledged_change_is_never_lost");
    }

    #[test]
    fn a_change_that_came_twice_counts_where_it_is_kept() {
        let mut histories = Histories::default();
        for durable in [
            version(4, 0, 0),
            version(4, 1, 1),
            version(8, 0, 0),
            version(8, 1, 2),
            version(12, 0, 2),
            version(12, 1, 1),
        ] {
            assert_eq!(histories.same_content(0, &durable, true), Ok(()));
        }
        let present = Generation::new(12, 1);
        assert_eq!(histories.acknowledged_change_is_never_lost(0, present, present, Some(1)), Ok(()));
        assert!(histories.acknowledged_change_is_never_lost(0, present, present, Some(7)).is_err());
    }

    #[test]
    fn a_later_epoch_may_lack_a_change_but_no_disk_may_drop_it_silently() {
        let mut histories = Histories::default();
        let (changed, mut forced) = (version(4, 1, 1), version(2, 0, 0));
        forced.generation.term.epoch = 1;
        assert_eq!(histories.same_content(0, &version(4, 0, 0), true), Ok(()));
        assert_eq!(histories.same_content(0, &changed, true), Ok(()));
        let one = changed.generation;
        assert_eq!(histories.acknowledged_change_is_never_lost(0, one, one, Some(1)), Ok(()));
        assert_eq!(histories.same_content(1, &forced, true), Ok(()));
        assert_eq!(histories.no_change_is_dropped_silently(0, &version(4, 0, 0), &forced), Ok(()));
        assert!(histories.no_change_is_dropped_silently(0, &changed, &forced).is_err(), "its log of changes is empty");
    }

    #[test]
    fn a_minority_makes_no_version() {
        let mut histories = Histories::default();
        assert_eq!(histories.same_content(0, &version(4, 0, 0), true), Ok(()));
        assert!(histories.same_content(0, &version(4, 1, 1), false).is_err());
    }
}
