//! Model of the cluster manager: quorum, the record, fencing, and the orders for the instances.

use crate::world::World;
use api::volume::{Record, Report};
use volume::{Goal, Input, Mount, Publication, Snapshot};

/// Ticks after which a silent node is lost, after which a lost one is fenced, and after which an order has timed out.
const TOKEN: u64 = 10;
const FENCING: u64 = 20;
const TIMEOUT: u64 = 900;

/// Knowledge of the cluster about a node.
#[derive(Clone, Debug, Default)]
pub struct Node {
    pub is_member: bool,
    /// Tick at which it was last heard.
    heard: u64,
    /// `true` if it is lost, and not fenced yet.
    is_unclean: bool,
    pub is_standby: bool,
    /// State that the instance has reached; `None` if it is stopped.
    pub role: Option<Goal>,
    /// Order that is pending, and its tick.
    order: Option<(Goal, u64)>,
    has_failed: bool,
    score: Option<u32>,
    pub report: Option<Report>,
}

impl World {
    /// Returns `true` if the daemon of a node replies, and has quorum.
    fn has_quorum(&self, at: usize) -> bool {
        let reaches = |it: &usize| self.nodes[*it].is_member && self.is_heard(*it);
        let count = (0..self.nodes.len()).filter(reaches).count();
        // The last of two nodes has quorum when it has fenced the other one.
        reaches(&at)
            && (count >= 2
                || self.nodes.len() == 2
                    && self.nodes.iter().all(|it| it.is_member == (it.heard == self.tick) && !it.is_unclean))
    }

    pub fn snapshot(&self, at: usize) -> Option<Snapshot> {
        let named = || self.hosts.iter().map(|it| it.name.clone()).zip(&self.nodes);
        let others = named().filter(|(name, it)| it.is_member && *name != self.hosts[at].name);
        (self.has_quorum(at) && !self.faults[at].is_daemon_busy).then(|| Snapshot {
            record: self.record.clone(),
            free_number: self.record.is_none().then_some(0),
            reports: others.filter_map(|(name, it)| Some((name, it.report.clone()?))).collect(),
            members: named().filter(|it| it.1.is_member).map(|it| it.0).collect(),
            addresses: named().map(|it| (it.0, String::new())).collect(),
            ..Snapshot::default()
        })
    }

    /// Stores a record if it is the successor. Now and then, its sender does not learn that.
    pub fn store(&mut self, at: usize, record: &Record) -> Result<(), String> {
        if self.snapshot(at).is_none() || record.epoch != self.record.as_ref().map_or(0, |it| it.epoch) + 1 {
            return Err("cannot store the record".to_owned());
        }
        self.trace(at, || format!("stores: {record}, exact: {}", record.is_exact));
        self.record = Some(record.clone());
        if self.random.u8(..30) == 0 { Err("got no reply".to_owned()) } else { Ok(()) }
    }

    pub fn publish(&mut self, at: usize, publication: &Publication) {
        if self.nodes[at].is_member && !self.faults[at].is_daemon_busy {
            (self.nodes[at].score, self.nodes[at].report) = (publication.score, Some(publication.report.clone()));
        }
    }

    /// Updates the members, and fences lost nodes.
    pub fn run_membership(&mut self) {
        for at in 0..self.nodes.len() {
            let (is_heard, tick) = (self.is_heard(at), self.tick);
            let can_fence = (0..self.nodes.len()).filter(|it| self.is_heard(*it)).count() + 1 >= self.nodes.len();
            let node = &mut self.nodes[at];
            // A host that has rebooted is a new incarnation.
            let has_rebooted = self.hosts[at].agent.is_none() && node.role.is_some() && node.heard + 1 < tick;
            if is_heard && (has_rebooted || !node.is_unclean) {
                let earlier =
                    if has_rebooted { Node { is_standby: node.is_standby, ..Node::default() } } else { node.clone() };
                *node = Node { is_member: true, heard: tick, ..earlier };
            } else if node.is_member && tick > node.heard + TOKEN {
                (node.is_member, node.is_unclean) = (false, true);
            } else if node.is_unclean && tick > node.heard + TOKEN + FENCING && (can_fence || is_heard) {
                *node = Node { is_standby: node.is_standby, ..Node::default() };
                self.trace(at, || "is fenced".to_owned());
                // A watchdog cannot reset a paused machine. Its instance is found when it returns.
                if self.faults[at].is_paused && self.hosts[at].agent.is_some() && self.nodes.len() > 2 {
                    (self.nodes[at].role, self.nodes[at].has_failed) = (Some(Goal::Promoted), true);
                } else {
                    self.hosts[at].cut_power();
                    self.faults[at].is_paused = false;
                }
            }
        }
    }

    /// Collects the results of orders, and gives the next ones.
    pub fn run_scheduler(&mut self) {
        for at in
            (0..self.nodes.len()).filter(|it| self.hosts[*it].is_on && !self.faults[*it].is_paused).collect::<Vec<_>>()
        {
            self.collect_result(at);
            let (node, has_quorum) = (&self.nodes[at], self.has_quorum(at));
            let may_run = has_quorum && !node.is_standby && !node.has_failed;
            let is_clean = |it: &Node| {
                !it.is_unclean
                    && (!it.is_member
                        || it.role != Some(Goal::Promoted) && it.order.is_none_or(|it| it.0 != Goal::Promoted))
            };
            let is_best = node.score.is_some() && self.nodes.iter().all(is_clean) && self.random.u8(..3) == 0;
            let order = match node.role {
                _ if node.order.is_some() || self.faults[at].is_daemon_busy => None,
                None => may_run.then_some(Goal::Unpromoted),
                // A node notices only after the token timeout that it has no quorum.
                Some(_) if !has_quorum && self.faults[at].since + 2 * TOKEN > self.tick => None,
                Some(Goal::Promoted) if !may_run || node.score.is_none() || self.wants_switchover => {
                    Some(Goal::Unpromoted)
                }
                Some(Goal::Promoted) => None,
                Some(_) if !may_run => Some(Goal::Stopped),
                Some(_) => is_best.then_some(Goal::Promoted),
            };
            order.into_iter().for_each(|goal| self.give_order(at, goal));
        }
    }

    fn give_order(&mut self, at: usize, goal: Goal) {
        self.trace(at, || format!("gets the order {goal:?}"));
        self.wants_switchover &= self.nodes[at].role != Some(Goal::Promoted);
        self.nodes[at].order = Some((goal, self.tick));
        // A service whose write hangs does not stop.
        self.hosts[at].has_writer &= self.hosts[at].drbd.as_ref().is_some_and(|it| it.in_flight.is_some());
        match &mut self.hosts[at].agent {
            Some(agent) => {
                agent.reply = None;
                agent.inputs.push_back(Input::Request(goal));
            }
            None if self.nodes[at].role.is_none() => self.start_agent(at, goal),
            None => self.stop_without_supervisor(at),
        }
    }

    fn stop_without_supervisor(&mut self, at: usize) {
        self.nodes[at].order = Some((Goal::Stopped, self.tick));
        self.start_agent(at, Goal::Stopped);
    }

    fn collect_result(&mut self, at: usize) {
        let (node, host) = (&mut self.nodes[at], &mut self.hosts[at]);
        let reply = host.agent.as_mut().and_then(|it| it.reply.take());
        match (node.order, reply) {
            (Some((Goal::Stopped, _)), Some(Ok(()))) => {
                (host.agent, node.role, node.order, node.has_failed, node.score, node.report) = Default::default();
            }
            (Some((goal, _)), Some(result)) => {
                (node.role, node.order) = (Some(goal), None);
                node.has_failed |= result.is_err();
                host.has_writer = goal == Goal::Promoted && result.is_ok() && host.mount == Mount::Writable;
            }
            (Some((goal, began)), None) if host.agent.is_none() || self.tick > began + TIMEOUT => {
                (node.role, node.has_failed) = (node.role.filter(|_| goal != Goal::Promoted).or(Some(goal)), true);
                self.stop_without_supervisor(at);
            }
            (Some(_), None) => {}
            (None, _) => {
                node.has_failed |=
                    node.role.is_some() && host.agent.as_ref().is_none_or(|it| it.publication.failure.is_some())
            }
        }
    }
}
