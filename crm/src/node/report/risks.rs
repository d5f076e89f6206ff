//! Risks known to this node: it reports those of its own host to the other members, and announces each change of the
//! cluster's list.

use super::alerts::Alerts;
use super::announcer::Announcer;
use crate::node::Member;
use crate::node::dc::DcState;
use crate::node::fence::daemon_grace::ExpectedReturns;
use crate::shell::Moment;
use crate::summary::cluster_risks;
use api::event::EventKind;
use api::image::{FoundImages, changed_images, without_digests};
use api::problem::{ProblemKind, Topic};
use api::risk::{HostFault, HostProblem, Risk};
use cib::{Activity, CibChange, Generation};
use config::{NodeId, ResourceId, format_duration};
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

/// Delay between a change and the comparison of the risks, so that passing conditions are not announced.
const ANNOUNCE_DELAY: Duration = Duration::from_secs(1);

/// Maximum difference between the clocks of two nodes, in milliseconds.
const MAX_CLOCK_DIFFERENCE_MS: i64 = 5_000;

/// Minimum adjustment of this node's clock that is reported to the other members, in milliseconds.
const CLOCK_ADJUSTMENT_MS: i64 = 1_000;

/// Risks of this host, and the state of their reports.
#[derive(Debug, Default)]
pub(crate) struct Risks {
    /// Risks that the ring thread's status shows.
    ring: Vec<Risk>,
    /// Problems that the daemon found on this host.
    host: Vec<HostProblem>,
    /// Container images of this host.
    images: FoundImages,
    /// `true` if the last report had their digests, which members of earlier releases would drop.
    has_digests: bool,
    /// Last check of the watchdog.
    watchdog: Option<api::WatchdogCheck>,
    /// Reason why the arbiter cannot be reached.
    arbiter: Option<String>,
    /// Version that could not be written to the disk, and the cause.
    store_failed: Option<(Generation, String)>,
    /// Last warning of the ring since its last view. It may explain why there is no new view.
    pub(crate) ring_warning: Option<String>,
    /// Addresses of this node that its host does not have.
    pub(crate) missing_addresses: Vec<String>,
    /// Clock of each member minus that of this node at its last report, in milliseconds.
    clocks: BTreeMap<NodeId, i64>,
    /// View and adjustment of this node's clock at its last report.
    reported: Option<(u64, i64)>,
    /// Last report, until the cluster knows it.
    sent: Option<(u64, Vec<Risk>)>,
    /// Last announced list.
    announced: Vec<Risk>,
    /// Beginnings of these risks and of the absences of nodes, by their keys. Milliseconds since 1970.
    pub(crate) began_ms: BTreeMap<String, u64>,
    /// Time of the next comparison with `announced`.
    due: Option<Instant>,
}

impl Risks {
    pub(crate) fn deadline(&self) -> Option<Instant> {
        self.due
    }

    /// Records that a version was stored. Returns `true` if this ends a risk.
    pub(crate) fn record_stored(&mut self, generation: Generation) -> bool {
        self.store_failed.take_if(|(failed, _)| *failed <= generation).is_some()
    }

    /// Records that a version could not be stored.
    pub(crate) fn record_store_failure(&mut self, generation: Generation, reason: String) {
        // The first reason is the most precise one: later, the disk may only seem to be slow.
        let first = self.store_failed.take().map_or(reason, |(_, first)| first);
        self.store_failed = Some((generation, first));
    }

    /// Records the clock of a member, as sent `wall_ms` with its report.
    pub(crate) fn record_clock(&mut self, now: Moment, node: &NodeId, wall_ms: u64) {
        self.clocks.insert(node.clone(), signed(wall_ms) - signed(now.wall_ms));
    }

    /// Handles a change of the connection to the arbiter.
    pub(crate) fn on_arbiter_connection(
        &mut self,
        member: &mut Member,
        now: Moment,
        connection: Result<String, String>,
    ) {
        if let Ok(address) = &connection {
            member.record_event(now, EventKind::Link, None, format!("connected to arbiter {address}"));
        }
        self.arbiter = connection.err();
        member.moved = true;
    }

    /// Handles the regular check of the ring thread's status.
    pub(crate) fn on_ring_risks(&mut self, member: &mut Member, risks: Vec<Risk>) {
        self.ring = risks;
        if member.is_dc() && !member.cib().has_override_times() {
            // The next report has the time.
            self.reported = None;
        }
        // This input is regular, so that a wrong clock and forgotten overrides are noticed, too.
        member.moved = true;
    }

    /// Handles the regular check of this host. Returns the services for which it has lost or got software.
    pub(crate) fn on_host_problems(&mut self, member: &mut Member, mut problems: Vec<HostProblem>) -> Vec<ResourceId> {
        let is_active_unit = |problem: &HostProblem| matches!(problem.kind, HostFault::ActiveUnit(_));
        problems.retain(|problem| !is_active_unit(problem) || runs_only_elsewhere(member, &problem.resource));
        // Images have their own report.
        let is_missing =
            |it: &HostFault| it.describe_missing().is_some() && !matches!(it, HostFault::MissingImage { .. });
        let [before, now] = [&self.host, &problems]
            .map(|all| BTreeSet::from_iter(all.iter().filter(|it| is_missing(&it.kind)).map(|it| &it.resource)));
        let names = &member.cib().durable.service_names;
        let changed = before.symmetric_difference(&now).map(|it| names.service_of(it)).collect();
        (self.host, member.moved) = (problems, true);
        changed
    }

    /// Handles a change of the images, which are part of the next report. Returns those that were lost or have arrived.
    pub(crate) fn on_images(&mut self, member: &mut Member, images: FoundImages) -> Vec<String> {
        let changed = changed_images(&self.images, &images);
        (self.images, self.reported, member.moved) = (images, None, true);
        changed
    }

    /// Handles a new result for the watchdog, which is part of the next report.
    pub(crate) fn on_watchdog_check(&mut self, member: &mut Member, check: Option<api::WatchdogCheck>) {
        (self.watchdog, self.reported, member.moved) = (check, None, true);
    }

    /// Returns the risks of this host. `stall` is the reason why it cannot leave the cluster.
    pub(crate) fn own_risks(
        &self,
        member: &Member,
        stall: Option<&str>,
        alerts: &Alerts,
        dc_state: Option<&DcState>,
    ) -> Vec<Risk> {
        let me = &member.me;
        let mut risks = self.ring.clone();
        if let Some((_, reason)) = &self.store_failed {
            let text = format!(
                "{me} cannot write its state: {reason}. Without a majority of nodes that can, no change of the \
                 configuration is possible"
            );
            risks.push(Risk::new(ProblemKind::Disk, me, text));
        }
        risks.extend(stall.map(|reason| Risk::new(ProblemKind::Leaving, me, reason)));
        if let Some(reason) = &self.ring_warning {
            risks.push(Risk::new(ProblemKind::Link, me, format!("{me}: {reason}")));
        }
        risks.extend(self.missing_addresses.iter().map(|address| {
            let text = format!(
                "{me}: address {address} is not assigned to the host (see `ip address`). The ring will use it once it \
                 is assigned"
            );
            Risk::new(ProblemKind::Address, Topic::label(address), text)
        }));
        if let Some(reason) = self.arbiter.as_ref().filter(|_| member.cib().config.quorum.arbiter.is_some()) {
            let text = format!("{me} has no connection to the arbiter: {reason}");
            risks.push(Risk::new(ProblemKind::Arbiter, me, text));
        }
        // Without `symmetric-cluster`, most resources need not run here.
        let may_run = |resource: &ResourceId| {
            let cib = member.cib();
            cib.config.properties.symmetric_cluster
                && !cib.cluster().is_vote_only(me)
                && !cib.cluster().is_banned(resource, me)
        };
        let is_known = |problem: &&HostProblem| member.cib().config.resources.contains_key(&problem.resource);
        let matters = |problem: &&HostProblem| {
            matches!(problem.kind, HostFault::ActiveUnit(_) | HostFault::WrongUnit(_)) || may_run(&problem.resource)
        };
        risks.extend(self.host.iter().filter(is_known).filter(matters).map(|problem| problem.to_risk(me)));
        risks.extend(alerts.risks(member));
        risks.extend(crate::node::peers::dismissal::dismissal_risk(member));
        if let Some(dc_state) = dc_state {
            risks.extend(self.clock_risks(member));
            let warnings = Some(dc_state.warned.join("; ")).filter(|warnings| !warnings.is_empty());
            risks.extend(warnings.map(|text| Risk::new(ProblemKind::Configuration, Topic::Cluster, text)));
        }
        risks
    }

    /// Returns the members whose clocks differ from most others.
    fn clock_risks(&self, member: &Member) -> Vec<Risk> {
        let Some(view) = member.view() else { return Vec::new() };
        let known = |node: &NodeId| if *node == member.me { Some(0) } else { self.clocks.get(node).copied() };
        let mut clocks: Vec<(i64, &NodeId)> =
            view.members.keys().filter_map(|node| Some((known(node)?, node))).collect();
        clocks.sort();
        // With two nodes, it is unknown which clock is right: the DC serves as reference.
        let middle = if clocks.len() > 2 { clocks[clocks.len() / 2] } else { (0, &member.me) };
        let (usual, reference) = middle;
        let wrong = clocks.iter().filter(|(clock, _)| (clock - usual).abs() > MAX_CLOCK_DIFFERENCE_MS);
        let describe = |(clock, node): &(i64, &NodeId)| {
            let seconds = Duration::from_secs((clock - usual).unsigned_abs() / 1_000);
            let direction = if *clock > usual { "ahead of" } else { "behind" };
            let text = format!(
                "the clock of {node} is {} {direction} that of {reference}: failures expire at wrong times there, and \
                 logs do not match",
                format_duration(seconds)
            );
            Risk::new(ProblemKind::Clock, *node, text).with_advice("Synchronise the clocks, for example with chrony")
        };
        wrong.map(describe).collect()
    }

    /// Reports the risks of this host to the other members, if they know others, and in each new view: then the members
    /// compare their clocks.
    pub(crate) fn report(&mut self, member: &mut Member, now: Moment, own: Vec<Risk>) {
        let Some(view) = member.controller.synced().map(|synced| synced.view.ring.number) else { return };
        if std::mem::replace(&mut self.has_digests, member.cib().has_one_copy_rules()) != self.has_digests {
            self.reported = None;
        }
        let known = member.cib().status.nodes.get(&member.me).is_some_and(|status| status.risks == own);
        let adjustment = signed(now.wall_ms) - signed(member.journal.steady_ms(now));
        let same_clock = self
            .reported
            .is_some_and(|(last, before)| last == view && (adjustment - before).abs() < CLOCK_ADJUSTMENT_MS);
        if same_clock && (known || self.sent.as_ref().is_some_and(|(last, risks)| *last == view && *risks == own)) {
            return;
        }
        self.reported = Some((view, adjustment));
        self.sent = Some((view, own.clone()));
        let (node, incarnation) = (member.me.clone(), member.controller.incarnation());
        let (images, watchdog, wall_ms) = (self.images.clone(), self.watchdog.clone(), now.wall_ms);
        let images = if self.has_digests { images } else { without_digests(images) };
        member.controller.submit_change(CibChange::Risks { node, incarnation, risks: own, images, watchdog, wall_ms });
    }

    /// Records an event for each risk that appeared or ended. Returns `false` while the comparison is not due.
    pub(crate) fn announce(
        &mut self,
        member: &mut Member,
        now: Moment,
        own: Vec<Risk>,
        announcer: &Announcer,
        returns: &ExpectedReturns,
    ) -> bool {
        // A planned restart takes a vote away for seconds. Risks that outlast it are announced afterwards.
        if member.controller.synced().is_none() || returns.planned_restarts().next().is_some() {
            self.due = None;
            return false;
        }
        if *self.due.get_or_insert(now.at + ANNOUNCE_DELAY) > now.at {
            return false;
        }
        self.due = None;
        let risks = cluster_risks(member.cib(), member.quorum(), own, now.wall_ms);
        let before = std::mem::replace(&mut self.announced, risks.clone());
        let subject = |risk: &Risk| Some(risk.subject.to_string()).filter(|subject| !subject.is_empty());
        let absent = member.cib().config.nodes.keys().filter(|it| member.cib().online_incarnation(it).is_none());
        let absent = Vec::from_iter(absent.map(|it| ProblemKind::Node.key(it)));
        // The risks of a node end when it is lost, although nothing was repaired.
        let has_lost_node = absent.iter().any(|key| !self.began_ms.contains_key(key));
        let keys = risks.iter().map(|it| it.kind.key(&it.subject)).chain(absent);
        self.began_ms = keys
            .map(|key| (self.began_ms.get(&key).copied(), key))
            .map(|(ms, key)| (key, ms.unwrap_or(now.wall_ms)))
            .collect();
        for risk in before.iter().filter(|old| !has_lost_node && !risks.iter().any(|risk| risk.is_same(old))) {
            member.record_event(now, EventKind::Configuration, subject(risk), format!("resolved: {}", risk.text));
        }
        for risk in &risks {
            let known = before.iter().find(|old| risk.is_same(old));
            // Resources that run twice have an event at once.
            let has_event = matches!(risk.subject.topic(), Topic::Resource(it) if announcer.has_announced_doubled(it));
            // The description of a wrong clock changes all the time.
            if known.is_none_or(|old| old.text != risk.text && risk.kind != ProblemKind::Clock)
                && !(risk.kind == ProblemKind::RunsTwice && has_event)
            {
                let is_safe = risk.remedy.as_ref().is_none_or(|it| !it.can_lose_data);
                let text = if is_safe { risk.to_string() } else { risk.text.clone() };
                member.record_event(now, EventKind::Alert, subject(risk), text);
            }
        }
        true
    }
}

fn signed(millis: u64) -> i64 {
    i64::try_from(millis).unwrap_or(i64::MAX)
}

/// Returns `true` if this resource may run only once, and the cluster runs it on another node.
fn runs_only_elsewhere(member: &Member, resource: &ResourceId) -> bool {
    let cib = member.cib();
    // An instance that is being started or stopped is in neither state.
    let is = |node: &NodeId, activity| {
        let history = cib.history(node, resource).filter(|history| history.pending.is_empty());
        cib.online_incarnation(node).is_some() && history.is_some_and(|history| history.activity() == activity)
    };
    let elsewhere = cib.config.nodes.keys().any(|node| *node != member.me && is(node, Activity::Active));
    elsewhere && is(&member.me, Activity::Inactive) && !cib.definitions.may_run_everywhere(resource)
}
