//! Restart of a member's daemon on request (`paceline cluster restart`), for example after an upgrade. Its services
//! continue to run meanwhile.
//!
//! ```text
//!   requesting node: Requested --> member: checks its installed program --> Refused
//!                                                                      \--> Confirmed; its daemon ends
//!   all other members: Confirmed --> wait for the daemon to return, instead of fencing the node
//! ```
//!
//! The service manager starts the installed program again. A request that a new view interrupts is void.
//!
//! A remote node gets the request from the requesting node, and tells each member itself that its daemon ends.

use crate::message::RestartStep;
use crate::node::fence::daemon_grace::{ExpectedReturns, RETURN_TIMEOUT};
use crate::node::member::Answer;
use crate::node::peers::remote_nodes::RemoteNodes;
use crate::node::{Effect, EventKind, Member};
use crate::remote::ToRemote;
use crate::shell::{ClientId, Moment, StopKind};
use api::RefusedChange;
use api::control::{ControlResponse, Refusal};
use cib::CibChange;
use config::NodeId;
use membership::Incarnation;
use std::collections::BTreeSet;
use std::time::{Duration, Instant};

/// Time for the check of the installed program.
const CHECK_TIMEOUT: Duration = Duration::from_secs(10);

/// Client that waits for the restart of a daemon.
#[derive(Debug)]
struct RestartWaiter {
    client: ClientId,
    node: NodeId,
    /// Incarnation to end.
    incarnation: Incarnation,
    deadline: Instant,
}

/// Restarts that clients of this node wait for.
#[derive(Debug, Default)]
pub(crate) struct DaemonRestarts {
    waiters: Vec<RestartWaiter>,
    /// Restarts that wait for jobs, or for an idle cluster.
    queue: Vec<(ClientId, NodeId)>,
}

impl DaemonRestarts {
    pub(crate) fn deadline(&self) -> Option<Instant> {
        self.waiters.iter().map(|waiter| waiter.deadline).min()
    }

    pub(crate) fn remove_client(&mut self, client: ClientId) {
        self.waiters.retain(|waiter| waiter.client != client);
        self.queue.retain(|(waiting, _)| *waiting != client);
    }

    /// Like [`DaemonRestarts::request`], once this interrupts no job and no operation.
    pub(crate) fn enqueue(&mut self, member: &Member, client: ClientId, node: NodeId) -> Answer {
        member.cib().cluster().check_node(&node)?;
        if member.is_synced() {
            member.check_quorate_change(&format!("the daemon of {node} was not restarted"))?;
        }
        self.queue.push((client, node));
        Ok(None)
    }

    /// Tells all members which daemons restart next, so that no job begins there. Then requests a restart that is due.
    pub(crate) fn proceed(&mut self, member: &mut Member, now: Moment, remote: &RemoteNodes) {
        let Some(own) = member.cib().status.nodes.get(&member.me).filter(|_| member.is_synced()) else { return };
        let begun = self.waiters.iter().map(|it| &it.node).filter(|node| own.awaited_restarts.contains(*node));
        let targets: BTreeSet<NodeId> = self.queue.iter().map(|(_, node)| node).chain(begun).cloned().collect();
        let is_free = |node: &NodeId| member.cib().jobs().running().all(|(_, run)| run.node != *node);
        if targets != own.awaited_restarts {
            if member.controller.is_outbox_empty() {
                member.controller.submit_change(CibChange::AwaitRestarts { node: member.me.clone(), targets });
            }
        } else if let Some(at) = self.queue.iter().position(|(_, node)| member.is_cluster_idle() && is_free(node)) {
            let (client, node) = self.queue.remove(at);
            if let Err(RefusedChange { kind, message, hint }) = self.request(member, now, client, node, remote) {
                member.reply(client, ControlResponse::Refused { kind, message, hint });
                self.proceed(member, now, remote);
            }
        }
    }

    /// Requests the restart of a node's daemon. The client gets its reply when the node has returned.
    pub(crate) fn request(
        &mut self,
        member: &mut Member,
        now: Moment,
        client: ClientId,
        node: NodeId,
        remote: &RemoteNodes,
    ) -> Answer {
        let incarnation = check_request(member, &node)?;
        if !member.cib().config.is_remote(&node) {
            member.controller.send_restart(node.clone(), RestartStep::Requested);
        } else if remote.is_connected(&node) {
            member.check_quorate_change(&format!("the daemon of {node} was not restarted"))?;
            remote.send(member, &node, ToRemote::Restart);
        } else {
            let why = format!("the daemon of {node} was not restarted: it is not connected to {}", member.me);
            return Err(RefusedChange::new(Refusal::Unavailable, why, Some("run the command on another member")));
        }
        member.record_request(now, client, &node, "a restart of the daemon");
        let deadline = now.at + CHECK_TIMEOUT + RETURN_TIMEOUT;
        self.waiters.push(RestartWaiter { client, node, incarnation, deadline });
        Ok(None)
    }

    /// Handles a message about the restart of a member's daemon.
    pub(crate) fn on_step(
        &mut self,
        member: &mut Member,
        now: Moment,
        returns: &mut ExpectedReturns,
        node: &NodeId,
        step: RestartStep,
    ) {
        match step {
            RestartStep::Requested if *node == member.me => match find_restart_obstacle(member, returns) {
                Some(why) => send_restart_result(member, Err(why)),
                None => member.effects.push(Effect::CheckProgram),
            },
            RestartStep::Requested => {}
            RestartStep::Refused(why) => self.on_refused(member, node, &why),
            RestartStep::Confirmed => {
                returns.expect_restart(node.clone(), now.at + RETURN_TIMEOUT);
                member.record_event(
                    now,
                    EventKind::View,
                    Some(node.to_string()),
                    format!("{node} restarts its daemon"),
                );
                if *node == member.me {
                    let revision = member.revision();
                    self.end_restarts(member, node, |_| Some(ControlResponse::done(revision, true)));
                    member.end_daemon("an operator has requested a restart".to_owned(), StopKind::Restart);
                }
            }
        }
    }

    /// Replies to the clients that wait for a node whose daemon continues.
    pub(crate) fn on_refused(&mut self, member: &mut Member, node: &NodeId, why: &str) {
        let message = format!("the daemon of {node} was not restarted: {why}");
        self.end_restarts(member, node, |_| Some(refusal(message.clone())));
    }

    /// Replies to clients whose remote node has returned.
    pub(crate) fn reply_for_remote_nodes(&mut self, member: &mut Member) {
        let (cib, revision) = (member.cib(), member.revision());
        let is_back = |waiter: &mut RestartWaiter| {
            let is_new = cib.online_incarnation(&waiter.node).is_some_and(|present| present != waiter.incarnation);
            is_new && cib.config.is_remote(&waiter.node) && cib.votes().takes_orders(&waiter.node)
        };
        for waiter in self.waiters.extract_if(.., is_back).collect::<Vec<_>>() {
            member.reply(waiter.client, ControlResponse::done(revision, true));
        }
    }

    /// Replies to clients after a view was synchronised: their member has returned, or their request is void.
    pub(crate) fn on_synced(&mut self, member: &mut Member) {
        let revision = member.revision();
        let nodes = self.waiters.iter().map(|waiter| waiter.node.clone());
        let nodes: Vec<NodeId> = nodes.filter(|node| !member.cib().config.is_remote(node)).collect();
        for node in nodes {
            let Some(incarnation) = member.cib().online_incarnation(&node) else { continue };
            self.end_restarts(member, &node, |waiter| {
                Some(if waiter.incarnation == incarnation {
                    refusal(format!("the daemon of {node} was not restarted: the members of the cluster have changed"))
                } else {
                    ControlResponse::done(revision, true)
                })
            });
        }
    }

    /// Replies to clients whose node has not returned in time.
    pub(crate) fn expire(&mut self, member: &mut Member, now: Moment) {
        let late: Vec<NodeId> =
            self.waiters.iter().filter(|it| it.deadline <= now.at).map(|waiter| waiter.node.clone()).collect();
        for node in late {
            let message = format!("the daemon of {node} has not returned in time; see there: journalctl -u pacelined");
            self.end_restarts(member, &node, |waiter| (waiter.deadline <= now.at).then(|| refusal(message.clone())));
        }
    }

    /// Replies to those clients waiting for `node` for which `response` returns a response.
    fn end_restarts(
        &mut self,
        member: &mut Member,
        node: &NodeId,
        response: impl Fn(&RestartWaiter) -> Option<ControlResponse>,
    ) {
        for waiter in std::mem::take(&mut self.waiters) {
            match response(&waiter).filter(|_| waiter.node == *node) {
                Some(response) => member.reply(waiter.client, response),
                None => self.waiters.push(waiter),
            }
        }
    }
}

/// Checks that the daemon of a node may restart. Returns the incarnation to end.
pub(crate) fn check_request(member: &Member, node: &NodeId) -> Result<Incarnation, RefusedChange> {
    member.cib().cluster().check_node(node)?;
    member.check_change_allowed()?;
    let Some(incarnation) = member.cib().online_incarnation(node) else {
        let why = format!("the daemon of {node} was not restarted: {node} is offline");
        return Err(RefusedChange::new(Refusal::Unavailable, why, Some("see: paceline status")));
    };
    member.cib().status.nodes.check_disks(&format!("the daemon of {node} was not restarted"))?;
    let reboots = &member.cib().durable.reboots;
    // The command before its reboot would end with the daemon.
    if reboots.takes_down(node) && reboots.empties(node) {
        let why = format!("the daemon of {node} was not restarted: {reboots}");
        return Err(RefusedChange::new(
            Refusal::Unavailable,
            why,
            Some("to follow this: paceline cluster reboot --continue"),
        ));
    }
    Ok(incarnation)
}

/// Returns the reason why this daemon must not be restarted now: services could stop.
fn find_restart_obstacle(member: &Member, returns: &ExpectedReturns) -> Option<String> {
    if member.is_leaving {
        return Some("it is leaving the cluster".to_owned());
    }
    returns.any_restarting().map(|other| format!("the daemon of {other} is restarting"))
}

/// Sends the result of the check whether the installed program can replace this daemon.
pub(crate) fn send_restart_result(member: &mut Member, checked: Result<(), String>) {
    let step = checked.map_or_else(RestartStep::Refused, |()| RestartStep::Confirmed);
    member.controller.send_restart(member.me.clone(), step);
}

fn refusal(message: String) -> ControlResponse {
    let hint = Some("once this is resolved, repeat: paceline cluster restart".to_owned());
    ControlResponse::Refused { kind: Refusal::Unavailable, message, hint }
}
