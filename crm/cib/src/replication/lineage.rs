//! Origin of a version: the changes that it contains, and what other nodes are known to have stored.
//!
//! While all nodes keep their disks and operators confirm only what is true, the highest generation contains every
//! acknowledged change. The lineage shows when this does not hold: a node has an old disk, or two partitions continued
//! separately.

use crate::{Cib, Durable, Generation};
use api::Revision;
use config::NodeId;
use membership::Incarnation;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// Maximum number of changes in a [`ChangeLog`].
const MAX_CHANGES: usize = 48;

/// Change by an operator or agent.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ChangeId {
    /// Version that the change created.
    pub generation: Generation,
    /// Member with the lowest name. Partitions that continue separately can have the same term.
    pub representative: Option<NodeId>,
    /// Incarnation of that member. Each boot from one snapshot has the same term.
    pub incarnation: Option<Incarnation>,
}

/// Last two changes of each of the latest terms, oldest first. A version cannot know who has stored the very last one.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ChangeLog(Vec<ChangeId>);

impl ChangeLog {
    /// Returns the latest change.
    #[must_use]
    pub fn last(&self) -> Option<&ChangeId> {
        self.0.last()
    }

    /// Returns `true` if the log has this change; `None` if the change is too old to tell.
    fn contains(&self, change: &ChangeId) -> Option<bool> {
        if self.0.len() == MAX_CHANGES && change.generation.term < self.0[0].generation.term {
            return None;
        }
        Some(self.0.iter().any(|known| known.is_of_same_view(change) && known.generation >= change.generation))
    }

    fn add(&mut self, change: ChangeId) {
        if let Some(at) = self.0.len().checked_sub(2).filter(|at| self.0[*at].is_of_same_view(&change)) {
            self.0.remove(at);
        }
        self.0.push(change);
        self.0.drain(..self.0.len().saturating_sub(MAX_CHANGES));
    }
}

impl ChangeId {
    fn is_of_same_view(&self, other: &ChangeId) -> bool {
        self.generation.term == other.generation.term
            && self.representative == other.representative
            && self.incarnation == other.incarnation
    }
}

/// Data that nodes compare to find out whose CIB wins.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lineage {
    /// Version of the durable part.
    pub generation: Generation,
    /// Changes that it contains.
    pub changes: ChangeLog,
    /// See [`Durable::stored_by`].
    pub stored_by: BTreeMap<NodeId, Generation>,
}

impl Lineage {
    /// Returns `true` if this lineage proves that `node`, which has `theirs` now, has lost what it had stored.
    #[must_use]
    pub fn shows_old_disk(&self, node: &NodeId, theirs: &Lineage) -> bool {
        let Some(stored) = self.stored_by.get(node) else { return false };
        // A node that has quorum alone gives its old content a new version. Only forced quorum may drop a change.
        let change = self.changes.0.iter().rfind(|change| change.generation <= *stored);
        let lacks_change = theirs.generation.term.series() == stored.term.series()
            && change.is_some_and(|change| theirs.changes.contains(change) == Some(false));
        theirs.generation < *stored || lacks_change
    }
}

impl Durable {
    /// Describes the changes that are lost if `winner` replaces this content. Empty if there are none. Secrets are not
    /// shown.
    #[must_use]
    pub fn changes_missing_in(&self, winner: &Durable) -> Vec<String> {
        let is_same_series = self.generation.term.series() == winner.generation.term.series();
        // Of a lost state, only the cluster file and its revision are known.
        let is_file_only = self.generation == Generation::default();
        let is_contained = match self.changes.last() {
            Some(last) => winner.changes.contains(last).unwrap_or(is_same_series),
            None => !is_file_only || self.revision <= Revision::default() || self.revision < winner.revision,
        };
        if is_contained {
            return Vec::new();
        }
        let mut missing = Vec::new();
        if let Some(forced) = self.forced.as_ref().filter(|_| !is_same_series) {
            missing.push(api::describe_forced_quorum(forced));
        }
        if self.text != winner.text {
            let files = config::parse_stored(&winner.text).config.zip(config::parse_stored(&self.text).config);
            let differences = files.map(|(winner, own)| config::diff(&winner, &own)).filter(|it| !it.is_empty());
            missing.extend(differences.unwrap_or_else(|| vec!["the text of the cluster file differs".to_owned()]));
        }
        if !is_file_only && self.overrides != winner.overrides {
            missing.push("modes of nodes, disabled resources, moves or tickets differ".to_owned());
        }
        if !is_file_only && self.attributes != winner.attributes {
            missing.push("permanent attributes differ".to_owned());
        }
        let differing = self.secrets.iter().filter(|(name, value)| winner.secrets.get(*name) != Some(value));
        missing.extend(differing.map(|(name, _)| format!("the secret {name} differs")));
        missing
    }
}

impl Cib {
    /// Returns the lineage of this CIB, with what is known about the disks of `nodes`.
    pub fn lineage(&self, nodes: &BTreeSet<NodeId>) -> Lineage {
        let mut stored_by = self.stored_by();
        stored_by.retain(|node, _| nodes.contains(node));
        Lineage { generation: self.durable.generation, changes: self.durable.changes.clone(), stored_by }
    }

    /// Returns [`Durable::stored_by`] with what the members have reported since the last version.
    pub(crate) fn stored_by(&self) -> BTreeMap<NodeId, Generation> {
        let known = self.durable.stored_by.iter().chain(&self.status.stored_by);
        let known = known.filter(|(node, _)| self.config.nodes.contains_key(*node));
        known.map(|(node, generation)| (node.clone(), *generation)).collect()
    }

    /// Records the present version as a change by an operator or agent.
    pub(crate) fn log_change(&mut self) {
        let representative = self.cluster().online_members().into_iter().next();
        let incarnation = representative.as_ref().and_then(|node| self.online_incarnation(node));
        self.durable.changes.add(ChangeId { generation: self.durable.generation, representative, incarnation });
    }
}
