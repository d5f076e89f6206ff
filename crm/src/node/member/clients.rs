//! Clients of this node: their users, and those that wait for the summary or for an idle cluster.

use super::{Answer, summary_context};
use crate::controller::WorkLeft;
use crate::event_text;
use crate::node::Member;
use crate::shell::{ClientId, Moment};
use api::control::{ControlResponse, Refusal};
use api::{RefusedChange, join_names};
use config::NodeId;
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

/// Maximum number of clients that wait for the cluster to become idle.
const MAX_WAITERS: usize = 256;

/// Maximum number of running operations to list when the wait for an idle cluster times out.
const MAX_NAMED: usize = 3;

/// Maximum time that a client can wait for an idle cluster.
const MAX_WAIT: Duration = Duration::from_secs(24 * 3600);

/// Maximum time for which a client can keep this node from leaving.
const MAX_HOLD: Duration = Duration::from_secs(300);

/// Clients that wait for the summary or for an idle cluster, and the users of all clients.
#[derive(Debug, Default)]
pub(crate) struct Clients {
    /// Clients whose present request edits the cluster file.
    editors: BTreeSet<ClientId>,
    idle: Vec<(ClientId, Instant)>,
    /// Clients that wait for the summary while a plan for it is being made.
    summary: Vec<ClientId>,
    /// User names of the clients.
    users: BTreeMap<ClientId, String>,
    /// Client that checks the services before this node leaves, and its deadline.
    pub(crate) hold: Option<(ClientId, Instant)>,
}

impl Clients {
    pub(crate) fn deadline(&self) -> Option<Instant> {
        self.idle.iter().chain(&self.hold).map(|(_, deadline)| *deadline).min()
    }

    /// Keeps this node in the cluster until the client disconnects.
    pub(crate) fn hold_leave(&mut self, client: ClientId, now: Instant) {
        self.hold.get_or_insert((client, now + MAX_HOLD));
    }

    /// Adds a client that waits for the summary.
    pub(crate) fn await_summary(&mut self, client: ClientId) {
        self.summary.push(client);
    }

    /// Removes and returns all clients that wait for the summary.
    pub(crate) fn take_summary_waiters(&mut self) -> Vec<ClientId> {
        std::mem::take(&mut self.summary)
    }

    /// Records the user of a client.
    pub(crate) fn record_user(&mut self, client: ClientId, user: String) {
        self.users.insert(client, user);
    }

    /// Records whether the present request of a client edits the cluster file.
    pub(crate) fn record_edit(&mut self, client: ClientId, is_edit: bool) {
        _ = if is_edit { self.editors.insert(client) } else { self.editors.remove(&client) };
    }

    pub(crate) fn is_editing(&self, client: ClientId) -> bool {
        self.editors.contains(&client)
    }

    /// Returns the name of a client's user.
    pub(crate) fn user_of(&self, client: ClientId) -> Option<String> {
        self.users.get(&client).cloned()
    }

    /// Returns `true` if both clients belong to the same user.
    pub(crate) fn has_same_user(&self, one: ClientId, other: ClientId) -> bool {
        self.users.get(&one) == self.users.get(&other)
    }

    pub(crate) fn remove_client(&mut self, client: ClientId) {
        self.users.remove(&client);
        self.editors.remove(&client);
        self.summary.retain(|waiting| *waiting != client);
        self.idle.retain(|(waiting, _)| *waiting != client);
    }
}

/// Adds a client that waits for an idle cluster.
pub(crate) fn wait_idle(member: &mut Member, now: Moment, client: ClientId, timeout_ms: u64) -> Answer {
    member.clients.idle.retain(|(waiting, _)| *waiting != client);
    if member.clients.idle.len() >= MAX_WAITERS {
        return Err(RefusedChange::new(Refusal::Unavailable, "too many clients wait for an idle cluster", None));
    }
    let time_limit = Duration::from_millis(timeout_ms).min(MAX_WAIT);
    member.clients.idle.push((client, now.at + time_limit));
    reply_to_waiters(member, now);
    Ok(None)
}

/// Replies to the clients that wait for an idle cluster, when it is idle or their timeout has passed.
pub(crate) fn reply_to_waiters(member: &mut Member, now: Moment) {
    if member.clients.idle.is_empty() {
        return;
    }
    let left = member.work_left();
    let idle = member.is_cluster_idle();
    if !idle && member.clients.deadline().is_none_or(|deadline| now.at < deadline) {
        return;
    }
    let blocked = (!idle).then(|| describe_blockers(member, now, left));
    let revision = member.revision();
    let (kind, hint) = match member.quorum() {
        Some(quorum) if !quorum.quorate => (Refusal::NotQuorate, "see: paceline quorum status"),
        _ => (Refusal::Unavailable, "see: paceline status"),
    };
    let waiting = std::mem::take(&mut member.clients.idle);
    for (client, deadline) in waiting {
        match &blocked {
            None => member.reply(client, ControlResponse::done(revision, false)),
            Some(why) if deadline <= now.at => {
                let message = format!("the cluster did not become idle in time: {why}");
                member.reply(client, ControlResponse::Refused { kind, message, hint: Some(hint.to_owned()) });
            }
            Some(_) => member.clients.idle.push((client, deadline)),
        }
    }
}

/// Returns a description of what keeps the cluster from being idle.
fn describe_blockers(member: &Member, now: Moment, left: WorkLeft) -> String {
    if !member.is_synced() {
        return unsynced_refusal(&member.controller.awaited_members()).message;
    }
    let cib = member.cib();
    let activity = crate::summary::cluster_activity(cib, &summary_context(member, now, left)).to_string();
    let calls =
        cib.status.nodes.online().flat_map(|(node, it)| it.pending().map(move |(id, _, it)| (node, id, it.key)));
    let calls: Vec<String> = calls
        .take(MAX_NAMED)
        .map(|(node, id, key)| event_text::describe_call(key.name, key.interval, id, node))
        .collect();
    if calls.is_empty() { activity } else { format!("{activity}: {}", join_names(calls)) }
}

/// Returns the refusal for requests while no view is synchronised.
pub(crate) fn unsynced_refusal(awaited: &[NodeId]) -> RefusedChange {
    let message = if awaited.is_empty() {
        "this node has not joined its cluster yet".to_owned()
    } else {
        format!("the members of a new view are being synchronised (waiting for {})", join_names(awaited))
    };
    RefusedChange::new(Refusal::Unavailable, message, Some("try again in a moment"))
}
