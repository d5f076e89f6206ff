//! Remote nodes: they are not part of the ring and connect to every member. What the cluster knows of such a node
//! follows from its connections:
//!
//! | members that it is connected to | remote node                                                  |
//! |---------------------------------|--------------------------------------------------------------|
//! | with enough votes               | online: it runs orders                                       |
//! | with too few votes              | online, but in maintenance mode: its services continue to run |
//! | none                            | lost; or offline, if it has left and runs nothing            |
//!
//! A remote node runs an order only after members with [`Votes::order_votes`] have sent it. Every later partition with
//! quorum contains one of them, and therefore knows of the order. So no member can command a remote node without the
//! others, and no order is forgotten when members are lost.
//!
//! The node numbers its reports. The CIB takes them in this order and each of them once, whichever member passes it on.

use super::handover::MemberChange;
use crate::replication::inventory;
use crate::{
    ChangeNews, Cib, Cluster, Definition, JobChange, MAX_JOB_OUTPUT, NodeState, NodeStatus, Nodes, OperationKey,
    OperationRecord, Status, ViewContext, Votes,
};
use api::JobEnd;
use api::WatchdogCheck;
use api::image::{FoundImages, limit_images};
use api::risk::Risk;
use config::{JobId, NodeId, OperationName, ResourceId};
use membership::{Incarnation, Release, Term};
use resource_agents::{ActionReport, OrderId, Outcome, single_line};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// Maximum running time in a report. No timeout is longer.
const MAX_ELAPSED: Duration = Duration::from_secs(24 * 3600);

/// Latest time in a report, in milliseconds since 1970: a year after 10,000.
const MAX_WALL_MS: u64 = 1 << 48;

/// Maximum size of a definition in a report, in bytes of text.
const MAX_DEFINITION: usize = 64 * 1024;

/// Run of a remote node's daemon.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RemoteSession {
    /// Incarnation of the daemon.
    pub incarnation: Incarnation,
    /// Identity of the host's present boot.
    pub boot: String,
    /// Release of the daemon.
    pub release: Release,
}

/// Change of what the cluster knows about a remote node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum RemoteChange {
    /// The node is connected to this member.
    Connected {
        /// Member that reports the connection.
        member: NodeId,
        /// Run of the node's daemon.
        session: RemoteSession,
    },
    /// The node is no longer connected to this member.
    Disconnected {
        /// Member that reports the loss.
        member: NodeId,
        /// Incarnation of the node that was connected.
        incarnation: Incarnation,
    },
    /// The node is leaving, and runs nothing any more.
    Emptied(Incarnation),
    /// The node has news.
    Report {
        /// Incarnation of the node.
        incarnation: Incarnation,
        /// Content of the report.
        report: NumberedReport,
    },
    /// The resource that runs this guest has stopped.
    Ended {
        /// Last incarnation of the guest; `None` if it was never seen.
        incarnation: Option<Incarnation>,
        /// DC that noticed it.
        by: NodeId,
        /// Wall clock of the DC, milliseconds since 1970.
        wall_ms: u64,
    },
}

/// Report of a remote node, with its place among the reports of this incarnation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NumberedReport {
    /// Sequence number of the report.
    pub number: u64,
    /// Number of the last report that the node has deleted; members with enough votes had recorded it.
    pub deleted: u64,
    /// Content of the report.
    pub report: RemoteReport,
}

/// News of a remote node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum RemoteReport {
    /// Result of an operation.
    Result {
        /// Operation and its outcome.
        report: ActionReport,
        /// Wall clock of the remote node, milliseconds since 1970.
        wall_ms: u64,
        /// For a probe: another definition with which the node has started the service.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        started: Option<Box<Definition>>,
    },
    /// These orders will never run: too few members have sent them.
    Dropped(BTreeSet<OrderId>),
    /// The remote node wants to leave the cluster: its resources must move away first.
    Leaving,
    /// Timeout of the node's watchdog; `None` if the members must not rely on it.
    Armed(Option<Duration>),
    /// The node has seen the report of a fence device with this number, so it is not off.
    Running(u64),
    /// End of a job's run.
    JobEnded {
        /// Name of the job.
        job: JobId,
        /// Number of the run.
        number: u64,
        /// Result of the command.
        end: JobEnd,
    },
    /// Result of a step of the node's reboot.
    Reboot {
        /// Wall clock at the start of the node's turn.
        turn_ms: u64,
        /// Success of the preparation, or the problem that stops the reboots.
        result: Result<(), String>,
    },
    /// Reason why the members would refuse the keys on the node's disk; `None` if they are right again.
    KeyProblem(Option<String>),
    /// Container images of the host.
    Images(FoundImages),
    /// Last check of the watchdog, if the node needs one.
    Watchdog(Option<WatchdogCheck>),
    /// Entry of the inventory: a service that may run, and the definition that started it unless that is too large.
    Service(ResourceId, Option<Box<Definition>>),
    /// End of the inventory for this term. The members of a later one may have lost its first entries.
    Listed(Term),
}

impl RemoteReport {
    /// Limits the texts and numbers that a remote node has sent, before they reach the other members.
    pub fn limit_values(&mut self) {
        if let RemoteReport::Result { started, .. } | RemoteReport::Service(_, started) = self {
            started.take_if(|it| format!("{it:?}").len() > MAX_DEFINITION);
        }
        match self {
            RemoteReport::Result { report, wall_ms, .. } => {
                report.reason = report.reason.as_deref().map(single_line);
                report.log = resource_agents::limit_log(report.log.drain(..));
                report.elapsed = report.elapsed.min(MAX_ELAPSED);
                report.queued = report.queued.min(MAX_ELAPSED);
                *wall_ms = MAX_WALL_MS.min(*wall_ms);
            }
            RemoteReport::JobEnded { end, .. } => {
                end.failure = end.failure.as_deref().map(single_line);
                end.output = end.output.chars().take(MAX_JOB_OUTPUT).collect();
                end.wall_ms = MAX_WALL_MS.min(end.wall_ms);
            }
            RemoteReport::Images(images) => limit_images(images),
            RemoteReport::Reboot { result: Err(problem), .. }
            | RemoteReport::KeyProblem(Some(problem))
            | RemoteReport::Watchdog(Some(WatchdogCheck { problem: Some(problem), .. })) => {
                *problem = single_line(problem)
            }
            RemoteReport::Dropped(_)
            | RemoteReport::Leaving
            | RemoteReport::Armed(_)
            | RemoteReport::Running(_)
            | RemoteReport::KeyProblem(None)
            | RemoteReport::Watchdog(_)
            | RemoteReport::Service(..)
            | RemoteReport::Listed(_)
            | RemoteReport::Reboot { .. } => {}
        }
    }

    /// Returns `true` if this ends the order.
    pub fn answers(&self, order: OrderId) -> bool {
        match self {
            RemoteReport::Result { report, .. } => report.order == Some(order),
            RemoteReport::Dropped(orders) => orders.contains(&order),
            RemoteReport::Leaving
            | RemoteReport::Armed(_)
            | RemoteReport::Running(_)
            | RemoteReport::JobEnded { .. }
            | RemoteReport::KeyProblem(_)
            | RemoteReport::Images(_)
            | RemoteReport::Watchdog(_)
            | RemoteReport::Service(..)
            | RemoteReport::Listed(_)
            | RemoteReport::Reboot { .. } => false,
        }
    }
}

impl Nodes {
    /// Returns the number of the last report of this incarnation, or 0.
    pub fn last_remote_report(&self, node: &NodeId, incarnation: Incarnation) -> u64 {
        let last = self.get(node).and_then(|status| status.last_report);
        last.filter(|(by, _)| *by == incarnation).map_or(0, |(_, number)| number)
    }

    /// Removes orders that will never have a result. Returns `true` if there were any.
    fn drop_orders(&mut self, node: &NodeId, orders: &BTreeSet<OrderId>) -> bool {
        let histories =
            self.get_mut(node).into_iter().flat_map(|status| status.resources.select_mut(|_, it| it.is_eventful()));
        let mut dropped = false;
        for (_, history) in histories {
            let before = history.pending.len();
            history.pending.retain(|order, _| !orders.contains(order));
            dropped |= history.pending.len() < before;
        }
        dropped
    }

    /// Returns the orders to a node that have no result yet.
    pub fn pending_orders(&self, node: &NodeId) -> BTreeSet<OrderId> {
        let histories = self.get(node).into_iter().flat_map(|status| status.resources.values());
        histories.flat_map(|history| history.pending.keys().copied()).collect()
    }
}

impl Status {
    /// Ends a probe without a result, so that the next one uses the definition with which the node has `started` the
    /// service. Returns `false` if there is none, or if this probe has used it.
    fn probe_again(
        &mut self,
        node: &NodeId,
        resource: &ResourceId,
        report: &ActionReport,
        started: Option<&Definition>,
    ) -> bool {
        let history = self.nodes.get_mut(node).and_then(|status| status.resources.get_mut(resource));
        let history = history.filter(|it| started.is_some() && it.started.as_ref() != started);
        let is_missed = report.outcome == Outcome::NotRunning || report.outcome.is_agent_error();
        // If the members know that the service runs, they have chosen the definition on purpose.
        let Some(history) = history.filter(|it| is_missed || it.runs_since == 0) else { return false };
        history.pending.retain(|id, _| Some(*id) != report.order);
        history.reset_for_probe(self.calls.max(1));
        history.started = started.cloned();
        true
    }
}

impl<'c> Cluster<'c> {
    /// Returns the names of all remote nodes.
    pub fn remote_nodes(self) -> impl Iterator<Item = &'c NodeId> {
        self.nodes.keys().filter(move |node| self.config.is_remote(node))
    }

    /// Returns the remote nodes that are connected to a member.
    pub fn online_remote_nodes(self) -> impl Iterator<Item = &'c NodeId> {
        self.remote_nodes().filter(move |node| self.nodes.online_incarnation(node).is_some())
    }
}

impl Votes<'_> {
    /// Returns the number of votes that members must have together so that a remote node runs their orders: a majority
    /// or, if quorum needs less, all votes of this partition.
    #[must_use]
    pub fn order_votes(self) -> u32 {
        let voters = self.roll().settled;
        let online: u32 = self.sum_votes(|node| self.cluster.nodes.online_incarnation(node).is_some());
        (voters.votes.values().sum::<u32>() / 2 + 1).min(online).max(1)
    }

    fn sum_votes(self, counts: impl Fn(&NodeId) -> bool) -> u32 {
        let votes = self.roll().settled.votes;
        votes.iter().filter(|(node, _)| counts(node)).map(|(_, votes)| votes).sum()
    }

    /// Returns the votes of a member that count for orders to remote nodes.
    pub fn votes_of(self, member: &NodeId) -> u32 {
        self.sum_votes(|node| node == member)
    }

    /// Returns `true` unless this is a remote node whose connections do not suffice for orders.
    #[must_use]
    pub fn takes_orders(self, node: &NodeId) -> bool {
        let connected = self.cluster.nodes.get(node).map(|status| &status.connected_to);
        !self.cluster.config.is_remote(node)
            || connected.is_some_and(|members| self.sum_votes(|node| members.contains(node)) >= self.order_votes())
    }
}

impl Cib {
    /// Returns `true` if the members that stay could not stop the services of a leaving remote node, or could not
    /// switch a fenced node on again.
    pub fn needs_leaving_members(&self) -> bool {
        let is_leaving = |node: &NodeId| self.status.nodes.get(node).is_some_and(|status| status.leaving);
        self.votes().sum_votes(|node| self.online_incarnation(node).is_some() && !is_leaving(node))
            < self.votes().order_votes()
            && (self.fencing().is_rebooting_a_node()
                || self.cluster().online_remote_nodes().any(|node| is_leaving(node) && self.votes().takes_orders(node)))
    }

    pub(crate) fn change_remote_node(
        &mut self,
        node: &NodeId,
        change: &RemoteChange,
        context: ViewContext,
    ) -> Option<ChangeNews> {
        if !self.config.is_remote(node) {
            return None;
        }
        let took_orders = !matches!(change, RemoteChange::Report { .. }) && self.votes().takes_orders(node);
        let mut turns = Vec::new();
        match change {
            RemoteChange::Connected { member, session } => {
                let has_left = self.status.nodes.get(node)?.left == Some(session.incarnation);
                self.online_incarnation(member).filter(|_| !self.cluster().is_stopped_guest(node) && !has_left)?;
                self.connect_remote_node(node, member, session, &mut turns);
                if context.quorate && !turns.is_empty() {
                    // The node is joining until a quorum has stored this version.
                    self.create_version(context);
                }
            }
            RemoteChange::Disconnected { member, incarnation } => {
                if self.online_incarnation(node) != Some(*incarnation) {
                    return None;
                }
                let status = self.status.nodes.get_mut(node)?;
                status.connected_to.remove(member);
                if status.connected_to.is_empty() && !self.end_emptied_guest(node, &mut turns) {
                    self.remove_member(node, &mut turns);
                }
            }
            RemoteChange::Emptied(incarnation) => {
                let is_empty = self.cluster().runs_nothing_except(node, self.definitions.possibly_unmanaged());
                if self.online_incarnation(node) != Some(*incarnation) || !self.status.nodes[node].leaving || !is_empty
                {
                    return None;
                }
                self.remove_member(node, &mut turns);
                let status = self.status.nodes.get_mut(node)?;
                status.connected_to.clear();
                status.left = Some(*incarnation);
            }
            RemoteChange::Report { incarnation, report } => {
                return self.take_remote_report(node, *incarnation, report, context);
            }
            RemoteChange::Ended { incarnation, by, wall_ms } => {
                let news = context.quorate.then(|| self.end_guest(node, *incarnation, by, *wall_ms))?;
                self.store_fencings(context);
                return news;
            }
        }
        let is_news = !turns.is_empty() || self.votes().takes_orders(node) != took_orders;
        is_news.then(|| ChangeNews::Remote { node: node.clone(), turns })
    }

    /// Applies a report if it is the next one.
    fn take_remote_report(
        &mut self,
        node: &NodeId,
        incarnation: Incarnation,
        report: &NumberedReport,
        context: ViewContext,
    ) -> Option<ChangeNews> {
        let last = self.status.nodes.last_remote_report(node, incarnation).max(report.deleted);
        if self.online_incarnation(node) != Some(incarnation) || Some(report.number) != last.checked_add(1) {
            return None;
        }
        self.status.nodes.get_mut(node)?.last_report = Some((incarnation, report.number));
        let news = ChangeNews::Remote { node: node.clone(), turns: Vec::new() };
        let takes_inventory = context.quorate && self.durable.inventory_due.contains(node);
        match &report.report {
            RemoteReport::Result { report, .. } if report.is_from_search() && self.has_one_copy_rules() => {
                self.follow_search(node, report)
            }
            RemoteReport::Result { report, wall_ms, started } => {
                let resource = self.durable.service_names.resource_of(&report.resource);
                let expect = self.expected_outcome(node, report);
                if expect.is_none()
                    && report.name == OperationName::MigrateTo
                    && self.definitions.may_migrate(&resource)
                {
                    // The members have lost the order, and may have probed its target too early.
                    self.recheck_resources(&[resource]);
                } else if expect.is_none() || !self.status.probe_again(node, &resource, report, started.as_deref()) {
                    let report = ActionReport { expect: expect?, ..report.clone() };
                    return self.record_result(node, incarnation, &report, *wall_ms, context.quorate);
                }
                Some(news)
            }
            RemoteReport::Dropped(orders) => self.status.nodes.drop_orders(node, orders).then_some(news),
            RemoteReport::Service(..) | RemoteReport::Listed(_) if !takes_inventory => None,
            RemoteReport::Service(service, started) => {
                inventory::add(self, node, service, started.as_deref(), context).then_some(news)
            }
            RemoteReport::Listed(term) => {
                if *term == self.durable.generation.term && self.cluster().unknown_services(node).next().is_none() {
                    self.durable.inventory_due.remove(node);
                    self.create_version(context);
                }
                Some(news)
            }
            RemoteReport::Leaving => self.status.nodes.mark_leaving(node),
            RemoteReport::Running(number) => self.disprove_report(node, *number, context),
            RemoteReport::Images(images) => {
                self.status.nodes.get_mut(node)?.images.clone_from(images);
                Some(news)
            }
            RemoteReport::Watchdog(check) => {
                self.status.nodes.get_mut(node)?.watchdog.clone_from(check);
                Some(news)
            }
            RemoteReport::KeyProblem(problem) => {
                self.status.nodes.get_mut(node)?.risks = problem.iter().map(|it| Risk::of_keys(node, it)).collect();
                Some(news)
            }
            RemoteReport::Armed(timeout) => {
                // The members wait for twice this time, so the node must not choose it.
                let configured = fencing::watchdog::watchdog_of(&self.config, node).map(|watchdog| watchdog.timeout);
                self.fencing_mut().record_watchdog(node, incarnation, timeout.filter(|_| *timeout == configured))
            }
            RemoteReport::JobEnded { job, number, end } => {
                self.jobs().current_run(job).filter(|run| run.node == *node)?;
                // After a refusal, the node reports it again.
                self.change_job(job, &JobChange::End { number: *number, end: end.clone() }, context).ok()?
            }
            RemoteReport::Reboot { turn_ms, result } => self.end_reboot_step(node, *turn_ms, result, context),
        }
    }

    /// Returns the outcome that the cluster expects of the operation in a report; `None` if it has not ordered it. The
    /// cluster trusts a remote node only with its own operations: other results could stop services elsewhere.
    fn expected_outcome(&self, node: &NodeId, report: &ActionReport) -> Option<Outcome> {
        let history = self.history(node, &self.durable.service_names.resource_of(&report.resource))?;
        let key = OperationKey { name: report.name, interval: report.interval };
        if let Some(pending) = report.order.and_then(|order| history.pending.get(&order)) {
            return (pending.key == key).then_some(pending.expect);
        }
        // A recurring monitor reports a change, or a result arrives after the DC has reported a timeout.
        let continues =
            |record: &&OperationRecord| key.interval.is_some() || record.report.outcome == Outcome::TimedOut;
        let record = history.records.iter().filter(|record| record.key() == key).find(continues);
        record.map(|record| record.report.expect)
    }

    fn connect_remote_node(
        &mut self,
        node: &NodeId,
        member: &NodeId,
        session: &RemoteSession,
        turns: &mut Vec<MemberChange>,
    ) {
        let RemoteSession { incarnation, boot, release } = session;
        let (last, sent) =
            (self.status.nodes.last_incarnation(node), self.status.nodes.possibly_migrated(&self.definitions, node));
        let Some(status) = self.status.nodes.get(node) else { return };
        if status.state != (NodeState::Online { incarnation: *incarnation }) {
            let has_booted = last.is_none() || status.boot != *boot;
            let known = match status.state {
                NodeState::Lost { incarnation: lost } if lost == *incarnation => status.clone(),
                // Only the daemon has restarted: the services continue to run, and probes confirm it.
                _ if !has_booted || status.state == NodeState::Unseen => status.last_known(),
                _ => NodeStatus::default(),
            };
            let known = self.durable.service_names.by_service(NodeStatus {
                release: release.clone(),
                boot: boot.clone(),
                ..known
            });
            self.add_member(node, *incarnation, Some(&known), turns);
            self.recheck_migrations(node, &sent);
            if has_booted {
                self.doubt_given_up_nodes(&[node.clone()].into(), turns);
            }
        }
        if let Some(status) = self.status.nodes.get_mut(node) {
            if !turns.is_empty() {
                status.connected_to.clear();
            }
            status.connected_to.insert(member.clone());
        }
    }

    /// Ends the connections of a remote node to members that left or have restarted. `stayed` contains the others.
    pub(crate) fn drop_connections(
        &mut self,
        node: &NodeId,
        stayed: &BTreeMap<NodeId, Incarnation>,
        turns: &mut Vec<MemberChange>,
    ) {
        let Some(status) = self.status.nodes.get_mut(node) else { return };
        status.connected_to.retain(|member| stayed.contains_key(member));
        if status.connected_to.is_empty() {
            self.remove_member(node, turns);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{QUORATE, cib_of, from, node, web};
    use crate::{Activity, Applied, CibChange, History};
    use fencing::UnfencingMode;

    const INCARNATION: Incarnation = Incarnation(5);

    fn with_far() -> Cib {
        let text = "[cluster]\nname = \"test\"\n[nodes.alpha]\naddresses = [\"10.0.0.1\"]\n[nodes.beta]\naddresses = \
                    [\"10.0.0.2\"]\n[nodes.far]\naddresses = [\"10.0.0.3\"]\nrole = \"remote\"\n[fencing.disk]\nagent = \
                    \"fence_disk\"\nnodes = [\"alpha\", \"beta\", \"far\"]\n[resources.web]\nagent = \"command\"\nstart = \
                    \"up\"\nstop = \"down\"\ncheck = \"check\"\n";
        let mut cib = cib_of(text.to_owned());
        let session = RemoteSession { incarnation: INCARNATION, boot: "1".to_owned(), release: Release::current() };
        let change = RemoteChange::Connected { member: node("alpha"), session };
        cib.apply(&from(1), &CibChange::Remote { node: node("far"), change }, QUORATE);
        // A recurring monitor runs there.
        cib.record_result(&node("far"), INCARNATION, &result(Outcome::NotRunning), 0, true);
        cib
    }

    fn result(outcome: Outcome) -> ActionReport {
        ActionReport {
            order: None,
            resource: web(),
            name: OperationName::Monitor,
            interval: Some(Duration::from_secs(10)),
            outcome,
            expect: Outcome::Ok,
            reason: None,
            elapsed: Duration::ZERO,
            lacks_program: false,
            is_unproven: false,
            lacks_link: false,
            queued: Default::default(),
            log: Vec::new(),
        }
    }

    fn report(number: u64, deleted: u64, report: ActionReport) -> CibChange {
        let report =
            NumberedReport { number, deleted, report: RemoteReport::Result { report, wall_ms: 0, started: None } };
        CibChange::Remote { node: node("far"), change: RemoteChange::Report { incarnation: INCARNATION, report } }
    }

    #[test]
    fn an_old_report_that_arrives_again_changes_nothing() {
        let mut cib = with_far();
        let mut counter = 1;
        let mut takes = |number, deleted, outcome| {
            counter += 1;
            let applied = cib.apply(&from(counter), &report(number, deleted, result(outcome)), QUORATE);
            let activity = cib.history(&node("far"), &web()).map(History::activity);
            (matches!(applied, Applied::Changed(_)), activity == Some(Activity::Active))
        };
        assert_eq!(takes(2, 0, Outcome::Ok), (false, false), "the first one is missing");
        assert_eq!(takes(1, 0, Outcome::NotRunning), (true, false));
        assert_eq!(takes(2, 0, Outcome::Ok), (true, true));
        assert_eq!(takes(1, 0, Outcome::NotRunning), (false, true), "another member passes it on again");
        assert_eq!(takes(9, 8, Outcome::NotRunning), (true, false), "the node no longer has those before");
    }

    #[test]
    fn results_that_the_cluster_has_not_ordered_are_ignored() {
        let mut cib = with_far();
        let before = cib.status.nodes[&node("far")].resources.clone();
        let invented = [
            ActionReport { name: OperationName::Start, interval: None, ..result(Outcome::NotConfigured) },
            ActionReport { order: Some(OrderId(7)), interval: None, ..result(Outcome::Ok) },
            ActionReport { interval: Some(Duration::MAX), ..result(Outcome::Error) },
            ActionReport { resource: "ghost".parse().unwrap(), ..result(Outcome::Ok) },
        ];
        for (invented, number) in invented.into_iter().zip(1..) {
            cib.apply(&from(number + 1), &report(number, 0, invented), QUORATE);
            assert_eq!(
                cib.status.nodes.last_remote_report(&node("far"), INCARNATION),
                number,
                "the node need not send it again"
            );
        }
        cib.apply(&from(9), &report(0, u64::MAX, result(Outcome::Ok)), QUORATE);
        assert_eq!(cib.status.nodes[&node("far")].resources, before);
    }

    #[test]
    fn an_inventory_cannot_fill_the_cib() {
        let mut cib = with_far();
        for number in 0..500 {
            let instance = ResourceId::try_from(format!("web:{number}")).unwrap();
            inventory::add(&mut cib, &node("far"), &instance, None, QUORATE);
        }
        assert!(cib.status.nodes[&node("far")].resources.keys().count() < 50);
    }

    #[test]
    fn a_report_cannot_fill_the_cib() {
        let report = ActionReport { reason: Some("x".repeat(100_000)), ..result(Outcome::Error) };
        let params = [("x".repeat(100_000), String::new())].into();
        let started = Some(Box::new(Definition { agent: config::AgentRef::default(), params }));
        let mut report = RemoteReport::Result { report, wall_ms: u64::MAX, started };
        report.limit_values();
        assert!(serde_json::to_string(&report).unwrap().len() < 1000);
    }

    #[test]
    fn a_remote_node_is_not_used_if_only_it_could_unfence_itself() {
        let mut cib = with_far();
        let described =
            CibChange::Described { agent: "fence_disk".to_owned(), automatic_on: Some(UnfencingMode::OnTarget) };
        cib.apply(&from(2), &described, QUORATE);
        assert!(cib.fencing().unfencing_error(&node("far")).is_some());
        assert_eq!(cib.fencing().unfencing_error(&node("alpha")), None, "it has not tried yet");
    }
}
