//! Conditions under which this node may keep running. Otherwise it must reset itself, and other nodes may rely on that
//! (`agent = "watchdog"` and `"sbd"`).

use crate::node::{Effect, Member};
use crate::shell::Moment;
use cib::{Cib, CibChange, NodeStatus};
use config::{FencingReaction, NodeId, ResourceId};
use fencing::sbd::{DiskSlot, slot_of};
use fencing::watchdog::{Watchdog, watchdog_of};
use membership::{Electorate, RingId};
use std::collections::BTreeSet;
use std::time::{Duration, Instant};

/// State of this node's watchdog.
#[derive(Debug, Default)]
pub(crate) struct WatchdogState {
    /// Timeout of the watchdog, while it is armed.
    pub(crate) armed: Option<Duration>,
    /// View of the last report and the timeout in it, until all members know it.
    reported: Option<(u64, Option<Duration>)>,
    /// Rule that this node follows.
    pub(crate) rule: ResetRule,
    /// Time since which this node has no quorum.
    without_quorum: Option<Instant>,
    /// Resources that every later quorum knows as possibly left running on this node.
    secured_marks: BTreeSet<ResourceId>,
}

/// Means by which this node resets itself.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct ResetRule {
    pub(crate) watchdog: Option<Watchdog>,
    pub(crate) slot: Option<DiskSlot>,
}

/// Returns the rule in the latest version of the CIB. The watchdog is not used in maintenance mode.
fn latest_rule(member: &Member) -> ResetRule {
    let (cib, me) = (member.cib(), &member.me);
    let watchdog = watchdog_of(&cib.config, me).filter(|_| !cib.cluster().is_in_maintenance(me));
    ResetRule { watchdog, slot: slot_of(&cib.config, me) }
}

impl WatchdogState {
    /// Follows the CIB, and reports the timeout of the armed watchdog if the other members know a different one.
    pub(crate) fn update(&mut self, member: &mut Member, now: Moment) {
        self.without_quorum = self.without_quorum.or(Some(now.at)).filter(|_| !member.is_quorate());
        // Until a change is secured, a cold start can return to a version that relies on the old rule.
        let latest = latest_rule(member);
        let is_secured = member.controller.is_secured(member.cib().durable.generation);
        let is_followed = latest == self.rule || self.armed.is_none() || is_secured;
        if is_followed {
            self.rule = latest;
        }
        let marked = member.cib().durable.unverified.iter().filter(|(_, marks)| marks.contains_key(&member.me));
        let secured = marked.map(|(name, _)| name).filter(|name| is_secured || self.secured_marks.contains(*name));
        self.secured_marks = secured.cloned().collect();
        let Some(view) = member.controller.synced().map(|synced| synced.view.ring.number) else { return };
        let incarnation = member.controller.incarnation();
        let known = member.cib().status.fencing.armed.get(&member.me);
        let known = known.filter(|(known, _)| *known == incarnation).map(|(_, timeout)| *timeout);
        // While the watchdog must be disarmed or get another timeout, other nodes must not rely on it.
        let timeout =
            self.rule.watchdog.as_ref().map(|it| it.timeout).filter(|it| is_followed && Some(*it) == self.armed);
        if known == timeout {
            self.reported = None;
        } else if self.reported != Some((view, timeout)) {
            self.reported = Some((view, timeout));
            let node = member.me.clone();
            member.controller.submit_change(CibChange::Armed { node, incarnation, timeout });
        }
    }

    /// Returns `false` if services run here, and other nodes may rely on the watchdog to end them. Rules make the
    /// resources in `unmanaged` unmanaged.
    pub(crate) fn may_disarm(&self, member: &Member, unmanaged: &BTreeSet<ResourceId>) -> bool {
        let is_secured = |id: &ResourceId| self.secured_marks.contains(id.base_name()) && !is_isolated(member);
        let is_known =
            self.rule.watchdog.is_none() || may_leave_running(member.cib(), &member.me, unmanaged, is_secured);
        self.rule == latest_rule(member) && is_known || is_idle(member)
    }

    /// See [`crate::node::Node::may_keep_running`].
    pub(crate) fn may_keep_running(&self, member: &Member, now: Instant, ring: Option<&RingId>) -> bool {
        let incarnation = member.controller.incarnation();
        let mut open = member.cib().status.fencing.open.values().filter(|request| request.target == member.me);
        let is_condemned = open.any(|request| request.incarnation.is_none_or(|meant| meant == incarnation));
        let is_present = ring.is_some() && ring == member.view().map(|view| &view.ring);
        // The other nodes may boot without contact to this one. They fence it only after this time.
        let has_time =
            self.without_quorum.is_some_and(|since| now < since + member.cib().config.properties.dc_deadtime);
        !is_condemned && (is_present && (has_quorum(member) || has_time && is_last_online(member)) || is_idle(member))
    }
}

/// Returns `true` if a cold start knows of each unmanaged service on a node: its [mark](cib::Mark) is secured.
pub(crate) fn may_leave_running(
    cib: &Cib,
    node: &NodeId,
    unmanaged: &BTreeSet<ResourceId>,
    is_secured: impl Fn(&ResourceId) -> bool,
) -> bool {
    let histories = cib.status.nodes.get(node).into_iter().flat_map(|it| &it.resources);
    histories.filter(|(_, history)| history.may_run()).all(|(id, _)| match cib.mark(id, node) {
        Some(_) => is_secured(id),
        // The DC may not have reported the result of a rule yet.
        None => !unmanaged.contains(id.base_name()) || cib.cluster().is_unmanaged(node, id),
    })
}

/// Returns `true` if this node has lost quorum with members that have not left. They may be fencing it.
fn is_isolated(member: &Member) -> bool {
    let cib = member.cib();
    let may_run = |node: &NodeId| !cib.config.is_remote(node) && !cib.status.nodes[node].has_said_goodbye;
    !member.is_quorate() && cib.cluster().nodes_in_doubt().iter().any(may_run)
}

fn is_idle(member: &Member) -> bool {
    member.cib().status.nodes.get(&member.me).is_none_or(NodeStatus::is_idle)
}

/// Returns `true` if every other node is known to be off, as when the whole cluster shuts down.
/// Vote-only nodes must be online, because they could vote for another partition.
fn is_last_online(member: &Member) -> bool {
    let cib = member.cib();
    let mut voters = cib.config.nodes.keys().filter(|node| cib.cluster().is_vote_only(node));
    member.is_synced()
        && cib.cluster().nodes_in_doubt().is_empty()
        && voters.all(|node| cib.online_incarnation(node).is_some())
}

/// Returns `true` if this partition is quorate or, before it is synchronised, has enough votes for quorum.
fn has_quorum(member: &Member) -> bool {
    let Some(view) = member.view().filter(|_| !member.is_synced()) else { return member.is_quorate() };
    let here = |node: &NodeId| view.members.contains_key(node);
    let carries = |electorate: &Electorate| electorate.tally(here, false).has_quorum();
    match &member.cib().durable.roll {
        Some(roll) => roll.electorates().all(carries),
        None => carries(&Electorate::from_config(&member.cib().config)),
    }
}

/// Reacts if the cluster has recorded this node as fenced although it runs. `fencing-reaction = "panic"` resets the
/// host. Otherwise a member stops its daemon, and a node that has just returned only reports an alert.
pub(crate) fn react_to_fencing(member: &mut Member, now: Moment, is_member: bool) {
    let reason = if member.cib().fencing().was_locked_out(&member.me) {
        "this node was locked out, and its host still runs. Reboot it if its services cannot stop"
    } else {
        "this node was confirmed off but is running: its host was paused, or its fence device is not reliable"
    };
    match member.cib().config.properties.fencing_reaction {
        FencingReaction::Panic => {
            let reason = format!("{reason}; resetting the host (fencing-reaction = \"panic\")");
            member.record_alert(now, reason.clone());
            member.effects.push(Effect::Reset { reason });
            member.stopped = true;
            member.outputs.clear();
        }
        FencingReaction::Stop if is_member => member.stop(now, reason.to_owned()),
        FencingReaction::Stop => member.record_alert(now, reason.to_owned()),
    }
}
