//! Model of the cluster manager: it starts and restarts the instances, fences lost hosts, and promotes the instance
//! with the best score when no other can be the primary.

use super::shell::Agent;
use super::{SECOND, World};
use crate::model::At;
use postgresql::{OfPrimary, Request, Snapshot};

/// State of an instance, as the manager knows it.
#[derive(Default)]
pub(super) struct Status {
    pub(super) is_started: bool,
    /// `true` from the start of a promotion to the end of the demotion.
    pub(super) is_promoted: bool,
    pub(super) has_failed: bool,
    /// Operation without a reply.
    pub(super) pending: Option<Request>,
}

impl World {
    pub(super) fn has_daemon(&self, at: At) -> bool {
        self.nodes[at].is_on && self.nodes[at].until.daemon_down <= self.now
    }

    pub(super) fn is_member(&self, at: At) -> bool {
        self.has_daemon(at) && self.nodes[at].lost.is_none()
    }

    /// Returns `true` if the members have quorum. An even number of nodes has an arbiter.
    pub(super) fn has_quorum(&self) -> bool {
        2 * self.all().filter(|at| self.is_member(*at)).count() >= self.nodes.len()
    }

    /// Returns the attributes that an instance reads.
    pub(super) fn snapshot(&self, me: At) -> Snapshot {
        let others = self.all().filter(|at| *at != me).map(|at| &self.nodes[at]);
        let visible = others.clone().filter(|_| self.is_member(me));
        let published = visible.filter_map(|it| Some((&it.name, it.attributes.as_ref()?)));
        let primary = published.clone().find(|it| self.record.as_ref().is_some_and(|record| record.primary == *it.0));
        Snapshot {
            record: self.record.clone(),
            of_primary: OfPrimary { lags: None, ..primary.map(|it| it.1.shared.clone()).unwrap_or_default() },
            reports: published.map(|(name, it)| (name.clone(), it.report.clone())).collect(),
            nodes: others.map(|it| it.name.clone()).collect(),
            possible: self.record.is_none().then(|| self.nodes.iter().map(|it| it.name.clone()).collect()),
            sites: self.nodes.iter().filter_map(|it| Some((it.name.clone(), vec![it.site?.to_owned()]))).collect(),
            ..Snapshot::default()
        }
    }

    pub(super) fn withdraw(&mut self, at: At) {
        self.version += u64::from(self.nodes[at].attributes.take().is_some());
    }

    pub(super) fn manage(&mut self) {
        if self.rng.bool() {
            return;
        }
        let has_quorum = self.has_quorum();
        self.target = self.target.filter(|it| self.now < it.1);
        for at in self.all() {
            match self.nodes[at].lost.map(|since| self.now - since) {
                Some(time) if time > 2 * SECOND && has_quorum && self.nodes[at].status.is_started => {
                    self.cut_power(at);
                    self.nodes[at].status = Status::default();
                }
                Some(time) if time > SECOND => self.withdraw(at),
                None if self.has_daemon(at) && self.nodes[at].status.pending.is_none() => {
                    self.manage_instance(at, has_quorum)
                }
                _ => {}
            }
        }
        let is_idle = self.nodes.iter().all(|it| !it.status.is_promoted && it.status.pending.is_none());
        if let Some(at) = self.best().filter(|_| has_quorum && is_idle) {
            self.nodes[at].status.is_promoted = true;
            self.request(at, Request::Promote);
        }
    }

    /// Returns the node that should have the primary.
    fn best(&self) -> Option<At> {
        let usable = self.all().filter(|at| {
            let node = &self.nodes[*at];
            self.is_member(*at) && !node.status.has_failed && node.until.in_standby <= self.now
        });
        let scores = usable.filter_map(|at| Some((at, self.nodes[at].attributes.as_ref()?.score?)));
        scores.max_by_key(|(at, score)| (self.target.is_some_and(|it| it.0 == *at), *score)).map(|it| it.0)
    }

    fn manage_instance(&mut self, at: At, has_quorum: bool) {
        let is_replaced = self.best().is_some_and(|best| best != at);
        // All instances stop only after the primary.
        let awaits_demotion = self.all().any(|other| {
            self.is_member(other)
                && self.nodes[other].status.is_promoted
                && self.nodes[other].until.in_standby > self.now
        });
        let node = &mut self.nodes[at];
        node.status.has_failed |= node.status.is_started && node.agent.as_ref().is_none_or(|it| it.has_failed);
        let must_stop = node.status.has_failed || !has_quorum || node.until.in_standby > self.now;
        let has_score = node.attributes.is_some();
        match (node.status.is_started, node.status.is_promoted && node.agent.is_some()) {
            (false, _) if !must_stop => {
                node.status.is_started = true;
                self.nodes[at].agent = Some(Agent::new(self, at));
                self.request(at, Request::Start);
            }
            (true, true) if must_stop || is_replaced && has_score => self.request(at, Request::Demote),
            (true, false) if must_stop && (!awaits_demotion || node.status.is_promoted) => {
                self.trace(|| format!("n{at} stops"));
                (self.nodes[at].agent, self.nodes[at].status) = (None, Status::default());
                self.servers.stop(at);
                self.withdraw(at);
            }
            _ => {}
        }
    }

    fn request(&mut self, at: At, request: Request) {
        self.trace(|| format!("n{at} gets {request:?}"));
        let (id, node) = (self.rng.u64(..), &mut self.nodes[at]);
        node.status.pending = Some(request);
        node.agent.iter_mut().for_each(|it| it.events.push_back(postgresql::Input::Request(id, request)));
    }

    pub(super) fn on_reply(&mut self, at: At, is_success: bool) {
        let status = &mut self.nodes[at].status;
        status.is_promoted &= status.pending.take() != Some(Request::Demote);
        status.has_failed |= !is_success;
    }
}
