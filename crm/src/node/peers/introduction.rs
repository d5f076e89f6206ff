//! Introductions: a node with state sends the settings of its ring to the nodes that are not in its view.
//!
//! A node with an old cluster file may not know the present members, and then cannot form a ring with them. An
//! introduction changes only its ring. It gets the state like every member, when the next view is synchronised.

use super::dismissal;
use crate::node::{Effect, Member};
use crate::shell::Moment;
use bytes::Bytes;
use cib::{Cib, Generation, Lineage};
use config::{Config, NodeId};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// Delay of the first introduction, and interval between them. Most nodes that start need none.
const INTERVAL: Duration = Duration::from_secs(1);

/// Content of an introduction, as JSON.
#[derive(Debug, Serialize, Deserialize)]
struct Introduction {
    /// Version of the sender's CIB, and what it knows of the recipients' disks.
    lineage: Lineage,
    /// `true` if the sender has quorum.
    is_quorate: bool,
    /// Part of the cluster file with the nodes and the options of the ring. It has no secrets.
    file: String,
    /// Revoked certificates: the node of each, by fingerprint.
    revoked: BTreeMap<String, NodeId>,
    /// Secured removals of nodes.
    removals: BTreeMap<NodeId, Generation>,
    /// Active protocol version.
    protocol: u8,
}

/// Settings of the ring from an accepted introduction.
#[derive(Debug)]
pub(crate) struct IntroducedSettings {
    pub(crate) from: NodeId,
    pub(crate) generation: Generation,
    /// `true` if the version of this node says nothing about the age of its settings.
    has_old_disk: bool,
    pub(crate) config: Arc<Config>,
    pub(crate) revoked: BTreeMap<String, NodeId>,
    pub(crate) protocol: u8,
}

/// Consequence of an introduction for its recipient.
enum Verdict {
    /// The recipient was removed from the cluster in this version.
    Removed(Generation),
    /// The recipient uses these settings, and its state has this fate.
    Join(IntroducedSettings, StateFate),
}

/// Fate of the state of a node that follows an introduction.
enum StateFate {
    /// The next view decides whose state wins.
    Kept,
    /// The state belongs to a backup, although its cluster still runs.
    Disowned,
    /// The state has a key that is outdated or may be revoked. The node could not join, and would be a second cluster.
    Dropped,
}

impl IntroducedSettings {
    /// Follows an introduction, and returns its settings if this node must use them. `held` are those of an earlier
    /// one. The links have checked that `from` has the certificate of a member.
    pub(crate) fn accept(
        member: &mut Member,
        now: Moment,
        held: Option<&Self>,
        from: NodeId,
        bytes: &Bytes,
        refuses_key: bool,
    ) -> Option<Self> {
        let (settings, fate) = match Self::check(member, now, held, from.clone(), bytes, refuses_key)? {
            Verdict::Removed(removal) => {
                dismissal::obey(member, now, &from, removal);
                return None;
            }
            Verdict::Join(settings, fate) => (settings, fate),
        };
        // Removed members of this view would fence this node when it leaves them.
        let members = member.view().into_iter().flat_map(|view| view.members.keys());
        let is_removed = |name: &&NodeId| settings.config.ring_nodes().all(|node| node.name != **name);
        let to: Vec<NodeId> = members.filter(is_removed).cloned().collect();
        if !to.is_empty() {
            member.effects.push(Effect::Introduce { to, bytes: bytes.clone() });
        }
        match fate {
            StateFate::Kept => {}
            StateFate::Disowned => member.controller.disown_state(),
            StateFate::Dropped => _ = member.controller.drop_state(None),
        }
        Some(settings)
    }

    /// Returns the consequence of an introduction; `None` if it has none.
    fn check(
        member: &Member,
        now: Moment,
        held: Option<&Self>,
        from: NodeId,
        bytes: &Bytes,
        refuses_key: bool,
    ) -> Option<Verdict> {
        // A node that became a remote node, or was removed, may still have a valid certificate of a member.
        let is_remote = member.cib().config.is_remote(&from) || held.is_some_and(|held| held.config.is_remote(&from));
        if from == member.me || is_remote {
            return None;
        }
        let Introduction { lineage, is_quorate, file, revoked, removals, protocol } =
            serde_json::from_slice(bytes).ok()?;
        let Cib { config: own, durable, .. } = member.cib();
        let is_known = own.nodes.contains_key(&from);
        let was_removed = !is_known && durable.removals.contains_key(&from);
        let overrules = lineage.generation.term.series() > durable.generation.term.series();
        if was_removed && removals.get(&from) < durable.removals.get(&from) && !overrules {
            return None;
        }
        let (generation, mine) = (lineage.generation, member.cib().lineage(&[from.clone()].into()));
        // An old backup was restored on this host, although its cluster still runs.
        let is_usurper = is_quorate && generation.term.cluster < mine.generation.term.cluster && !is_known;
        // An old disk that has quorum alone may have given itself a later version, but cannot hide its key.
        let has_old_disk = is_usurper || refuses_key && is_quorate || lineage.shows_old_disk(&member.me, &mine);
        let is_newer = generation > mine.generation && !mine.shows_old_disk(&from, &lineage);
        let has_cluster = member.is_quorate()
            && member.view().is_some_and(|view| view.members.len() > 1)
            && member.introduction_wait_end(now).is_none();
        // The sender was added after quorum was forced without this node.
        let is_given_up = overrules && generation.term.cluster == mine.generation.term.cluster;
        if has_cluster && !is_known && (was_removed || !has_old_disk && !is_given_up) {
            return None;
        }
        let known = &member.cib().durable.revoked;
        let may_be_revoked =
            refuses_key || revoked.iter().any(|(key, node)| *node == member.me && !known.contains_key(key));
        // This node may have got quorum only after it accepted the same introduction.
        let must_drop = has_old_disk && is_quorate && may_be_revoked && member.is_quorate();
        let is_wanted = must_drop || (has_old_disk || is_newer) && held.is_none_or(|held| held.generation < generation);
        let removal =
            removals.get(&member.me).filter(|it| is_known && member.cib().durable.is_unknown_removal(&member.me, **it));
        if !is_wanted && removal.is_none() {
            return None;
        }
        let config = config::parse_stored(&file).config?;
        let has = |name: &NodeId| config.ring_nodes().any(|node| node.name == *name);
        if let Some(removal) = removal.filter(|_| !has(&member.me)) {
            return Some(Verdict::Removed(*removal));
        }
        if !is_wanted || !has(&member.me) || !has(&from) {
            return None;
        }
        let fate = if must_drop {
            StateFate::Dropped
        } else if is_usurper {
            StateFate::Disowned
        } else {
            StateFate::Kept
        };
        let settings =
            IntroducedSettings { from, generation, has_old_disk, config: Arc::new(config), revoked, protocol };
        Some(Verdict::Join(settings, fate))
    }

    /// Returns `true` if the CIB has caught up, or was synchronised with that of the sender.
    pub(crate) fn is_obsolete(&self, member: &Member) -> bool {
        let has_met = member.is_synced() && member.view().is_some_and(|view| view.contains(&self.from));
        has_met || !self.has_old_disk && member.cib().durable.generation >= self.generation
    }
}

/// Sends introductions while nodes are absent.
#[derive(Debug, Default)]
pub(crate) struct Introductions {
    /// Time of the next introduction.
    due: Option<Instant>,
    /// Cluster file of the last introduction, and its part for the ring. Parsing a large file takes long.
    file: Option<(Arc<Config>, String)>,
}

impl Introductions {
    pub(crate) fn deadline(&self) -> Option<Instant> {
        self.due
    }

    /// Starts or stops the timer.
    pub(crate) fn update(&mut self, member: &Member, now: Moment) {
        self.due = recipients(member).next().map(|_| self.due.unwrap_or(now.at + INTERVAL));
    }

    /// Sends an introduction if one is due.
    pub(crate) fn send_due(&mut self, member: &mut Member, now: Moment) {
        if self.due.take_if(|due| *due <= now.at).is_none() {
            return;
        }
        let to: Vec<NodeId> = recipients(member).cloned().collect();
        if to.is_empty() {
            return;
        }
        self.due = Some(now.at + INTERVAL);
        let (config, durable) = (&member.cib().config, &member.cib().durable);
        self.file.take_if(|(known, _)| !Arc::ptr_eq(known, config));
        let (_, file) =
            self.file.get_or_insert_with(|| (Arc::clone(config), config::file_for_remote_nodes(&durable.text)));
        let introduction = Introduction {
            lineage: member.cib().lineage(&to.iter().cloned().collect()),
            is_quorate: member.is_quorate(),
            file: file.clone(),
            revoked: durable.revoked.clone(),
            removals: member.cib().secured_removals().map(|(node, removal)| (node.clone(), *removal)).collect(),
            protocol: durable.protocol,
        };
        let bytes = serde_json::to_vec(&introduction).expect("an introduction can be written as JSON").into();
        member.effects.push(Effect::Introduce { to, bytes });
    }
}

/// Returns the nodes of the ring that are not in the view, or none if this node has no state.
fn recipients(member: &Member) -> impl Iterator<Item = &NodeId> {
    let has_state = member.cib().durable.generation != Generation::default();
    let is_absent = move |name: &NodeId| *name != member.me && !member.view().is_some_and(|view| view.contains(name));
    member.cib().config.ring_nodes().map(|node| &node.name).filter(move |name| has_state && is_absent(name))
}
