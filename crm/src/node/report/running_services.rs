//! Services that run on any node, as known to this node. With this, events report that a service stopped or started
//! again, and outages can be measured afterwards.

use crate::node::RemoteEvent;
use crate::node::fence::daemon_grace::ExpectedReturns;
use crate::planning::unwanted_services;
use crate::remote::silence_limit;
use crate::schedule::configured_name;
use crate::shell::Moment;
use api::event::{Event, IncidentId, InstanceChange, ServiceChange, rename_keys};
use api::summary::OpenOutage;
use api::{Attribute, AttributeTarget};
use cib::{
    Activity, Blackout, ChangeNews, Cib, CibChange, History, InstanceHistory, NodeState, OperationRecord, RemoteChange,
    RemoteReport, ServicePlace, ServicePlaces,
};
use config::written::ResourceKind;
use config::{AgentRef, NodeId, OperationName, Renames, ResourceId, to_millis};
use membership::Notice;
use resource_agents::ActionReport;
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

/// Age from which a recorded silence of a peer is ignored.
const MAX_SILENCE_AGE: Duration = Duration::from_secs(60);

/// Running services as last reported in events, and silent peers.
#[derive(Debug, Default)]
pub(crate) struct RunningServices {
    /// Resources with running instances.
    running: BTreeMap<ResourceId, Instances>,
    /// Places of those that provide their service.
    places: ServicePlaces,
    /// Services that have stopped without an incident since the cluster was idle, with the time and their nodes. If the
    /// planned work fails, their outages begin then.
    interrupted: BTreeMap<ResourceId, (Instant, Vec<NodeId>)>,
    /// Strongest reason for actions since the cluster was idle.
    cause: Option<Cause>,
    /// Start and incident of the outages that have not ended.
    down: BTreeMap<ResourceId, (Instant, IncidentId)>,
    /// Wanted services that have not run since nodes were last lost or back. They can have an outage that began before
    /// this daemon joined.
    absent: BTreeSet<ResourceId>,
    /// Absent services whose outage is measured only from a failed start.
    unmeasured: BTreeSet<ResourceId>,
    /// Times at which agents have withdrawn the score of a promoted instance, since the cluster was idle. The plan that
    /// follows can end the monitor before it reports its failure.
    withdrawn: BTreeMap<ResourceId, Instant>,
    /// Services that are down after this without an incident, and that `take_demoted` has not returned yet.
    demoted: BTreeSet<ResourceId>,
    /// Services that the operator keeps stopped; `None` until this is needed.
    unwanted: Option<BTreeSet<ResourceId>>,
    /// Time at which silent peers were last heard.
    heard: BTreeMap<NodeId, Instant>,
    /// Services that are down since a blackout, unless they have continued on a remote node.
    unverified: BTreeSet<ResourceId>,
    /// Time since which services have had no monitor.
    unmonitored: BTreeMap<ResourceId, Instant>,
    /// Failures that remote nodes found in that time. The CIB ignores them, and a probe finds them again.
    late: BTreeMap<(NodeId, ResourceId), Instant>,
    /// Set when the result of `take_changed_places` changes.
    has_changed: bool,
}

/// Reason for actions other than a failure.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Cause {
    /// For example, a rule with dates.
    Other,
    Attribute,
    Operator,
}

/// Running instances of a resource.
#[derive(Debug, Default)]
struct Instances {
    /// Node of each instance.
    all: Vec<NodeId>,
    /// Nodes that provide the service. For a promotable clone, this requires promotion.
    serving: BTreeSet<NodeId>,
    /// Wall clock of the first start or promotion among these, if the CIB has it.
    started_ms: Option<u64>,
}

impl Instances {
    fn place(&self) -> Option<ServicePlace> {
        self.serving
            .first()
            .map(|_| ServicePlace { nodes: self.serving.iter().cloned().collect(), down_since_ms: None })
    }
}

impl RunningServices {
    fn find_places(&self) -> ServicePlaces {
        self.running.iter().filter_map(|(service, it)| Some((service.clone(), it.place()?))).collect()
    }

    /// Returns `true` if the updates have led to the same places as a new calculation.
    pub(crate) fn is_consistent(&self) -> bool {
        self.places == self.find_places()
    }

    /// Uses the new names of resources, whose services continue.
    pub(crate) fn rename_resources(&mut self, renames: &Renames) {
        if renames.is_empty() {
            return;
        }
        rename_keys(&mut self.running, renames);
        self.places = self.find_places();
        rename_keys(&mut self.down, renames);
        self.absent = self.absent.iter().map(|it| renames.get(it).unwrap_or(it).clone()).collect();
        self.unmeasured = self.unmeasured.iter().map(|it| renames.get(it).unwrap_or(it).clone()).collect();
        rename_keys(&mut self.interrupted, renames);
    }

    /// Returns `true` if clients can use a service.
    pub(crate) fn runs(&self, service: &ResourceId) -> bool {
        self.running.get(service).is_some_and(|it| !it.serving.is_empty())
    }

    /// Returns `true` if the service of an instance has an outage.
    pub(crate) fn is_down(&self, instance: &ResourceId) -> bool {
        self.down.contains_key(instance.base_name())
    }

    /// Returns the services that run or are about to run again, if these have changed since the last call.
    pub(crate) fn take_changed_places(&mut self, now: Moment) -> Option<ServicePlaces> {
        let mut places = std::mem::take(&mut self.has_changed).then(|| self.places.clone())?;
        let down = self.interrupted.iter().map(|(service, (since, nodes))| (service, since, nodes.clone()));
        let down = down.chain(self.down.iter().map(|(service, (since, _))| (service, since, Vec::new())));
        for (service, since, nodes) in down.filter(|(service, ..)| !self.runs(service)) {
            let down_since_ms = Some(now.wall_ms.saturating_sub(to_millis(now.at - *since)));
            places.set(service, Some(ServicePlace { nodes, down_since_ms }));
        }
        Some(places)
    }

    /// Begins the outages of the services that were lost with all members.
    pub(crate) fn begin_blackout(&mut self, cib: &Cib, now: Moment, blackout: &Blackout, event: &mut Event) {
        for (service, ServicePlace { nodes, down_since_ms }) in &blackout.services {
            let since = instant_at(now, down_since_ms.unwrap_or(blackout.since_ms));
            if !self.runs(service) {
                self.interrupted.insert(service.clone(), (since, nodes.clone()));
                let may_run = down_since_ms.is_none() && nodes.iter().any(|it| cib.config.is_remote(it));
                self.unverified.extend(may_run.then(|| service.clone()));
            }
        }
        self.has_changed = true;
        self.begin_outages(cib, now, event);
    }

    /// Records that nothing has watched an instance since this time of the wall clock.
    pub(crate) fn record_unmonitored(&mut self, now: Moment, instance: &ResourceId, since_ms: u64) {
        self.unmonitored.extend(configured_name(instance.as_str()).map(|it| (it, instant_at(now, since_ms))));
    }

    /// Records the time of a failure, if a change is the report of a remote node that no member could follow.
    pub(crate) fn record_late_failure(&mut self, cib: &Cib, now: Moment, change: &CibChange) {
        if let CibChange::Remote { node, change: RemoteChange::Report { report, .. } } = change
            && let RemoteReport::Result { report, wall_ms, .. } = &report.report
            && report.order.is_none()
            && !report.outcome.is_running()
            && let instance = cib.durable.service_names.resource_of(&report.resource)
            && let name = instance.base_name()
            && let blackout = self.down.get(name).filter(|_| self.unverified.contains(name)).map(|it| &it.0)
            && let Some(since) = blackout.or(self.unmonitored.get(name))
        {
            // The clock of that node may be wrong.
            let time = instant_at(now, *wall_ms).max(*since);
            self.late.entry((node.clone(), instance)).or_insert(time);
        }
    }

    /// Records a change for which services may stop.
    pub(crate) fn record_cause(&mut self, cib: &Cib, now: Moment, news: &ChangeNews) {
        if let ChangeNews::Noted(Attribute { subject: AttributeTarget::Transient { node }, name, .. }) = news
            && let name = cib.durable.service_names.attribute_of_resource(name)
            && let Some(service) = name.strip_prefix("master-").and_then(configured_name)
            && cib.history(node, &service).is_some_and(|it| it.is_promoted() && it.pending.is_empty())
            && !cib.offers_promotion(&service, node)
        {
            self.withdrawn.insert(service, now.at);
        }
        self.cause = self.cause.max(match news {
            ChangeNews::Noted(_) => Some(Cause::Attribute),
            ChangeNews::Configured(_)
            | ChangeNews::Overridden(_)
            | ChangeNews::Restart(_)
            | ChangeNews::Leaving(_)
            | ChangeNews::Reboots
            | ChangeNews::RollOuts(_) => Some(Cause::Operator),
            ChangeNews::Recorded { report, .. } if report.order.is_some() => Some(Cause::Other),
            _ => None,
        });
    }

    /// Returns the services that need an incident, because their agents have given up the promoted role.
    pub(crate) fn take_demoted(&mut self) -> BTreeSet<ResourceId> {
        std::mem::take(&mut self.demoted)
    }

    /// Handles the idle cluster. Returns the services that stay down for an attribute, and so need an incident.
    pub(crate) fn on_idle(&mut self, cib: &Cib, now: Moment) -> BTreeSet<ResourceId> {
        self.unwanted = None;
        let Some(cause) = self.cause.take() else { return BTreeSet::new() };
        self.withdrawn.clear();
        self.has_changed |= !self.interrupted.is_empty();
        self.interrupted.retain(|it, _| cause == Cause::Attribute && is_wanted(&mut self.unwanted, cib, now, it));
        self.interrupted.keys().cloned().collect()
    }

    /// Returns the outages that have not ended, by the clock of this node.
    pub(crate) fn open_outages(&self, now: Moment) -> BTreeMap<ResourceId, OpenOutage> {
        let outage = |service, (since, incident)| OpenOutage {
            began_earlier: self.unmeasured.contains(service),
            down_since_ms: now.wall_ms.saturating_sub(to_millis(now.at.duration_since(since))),
            incident,
        };
        self.down.iter().map(|(service, it)| (service.clone(), outage(service, *it))).collect()
    }

    /// Records when a remote node was last heard, if its connection has ended.
    pub(crate) fn record_remote_event(&mut self, cib: &Cib, now: Moment, node: &NodeId, event: &RemoteEvent) {
        self.heard.remove(node);
        if let RemoteEvent::Disconnected { is_silent } = event {
            let silence = if *is_silent { silence_limit(cib.config.cluster.token) } else { Duration::ZERO };
            self.heard.insert(node.clone(), subtract_time(now.at, silence));
        }
    }

    /// Forgets the silence of members, because a new view has begun.
    pub(crate) fn forget_silence(&mut self, cib: &Cib) {
        self.heard.retain(|node, _| cib.config.is_remote(node));
    }

    /// Records silent peers from a notice of the ring.
    pub(crate) fn record_silence(&mut self, now: Moment, notice: &Notice) {
        match notice {
            Notice::Quiet { peer, silence } => {
                self.heard.insert(peer.clone(), subtract_time(now.at, *silence));
            }
            Notice::TokenLost { silent, since } => {
                for peer in silent {
                    self.heard.entry(peer.clone()).or_insert_with(|| subtract_time(now.at, *since));
                }
            }
            _ => {}
        }
    }

    /// Returns `true` if this peer was silent recently.
    pub(crate) fn is_silent(&self, now: Moment, peer: &NodeId) -> bool {
        self.heard.get(peer).is_some_and(|heard| now.at.saturating_duration_since(*heard) < MAX_SILENCE_AGE)
    }

    /// Returns the time at which this peer was last heard: now, unless it was silent recently.
    fn last_heard(&self, now: Moment, peer: &NodeId) -> Instant {
        self.heard.get(peer).copied().filter(|_| self.is_silent(now, peer)).unwrap_or(now.at)
    }

    /// Adds the changes that follow from the result of an operation to its event.
    pub(crate) fn compare_service(
        &mut self,
        cib: &Cib,
        now: Moment,
        returns: &ExpectedReturns,
        node: &NodeId,
        report: &ActionReport,
        event: &mut Event,
    ) {
        let Some(service) = configured_name(report.resource.as_str()) else { return };
        let instances = running_instances(cib, returns, &service, cib.status.nodes.histories_of(service.as_str()));
        let late = self.late.remove(&(node.clone(), report.resource.clone())).filter(|_| !report.outcome.is_running());
        let (began, is_down) = (subtract_time(late.unwrap_or(now.at), report.elapsed), instances.serving.is_empty());
        let oldest_ms = instances
            .started_ms
            .filter(|_| cib.definitions.promotable_clone(&service).is_none())
            .map(|it| now.wall_ms.saturating_sub(it));
        let is_start = report.name.brings_up() || report.name == OperationName::Promote;
        if is_start {
            self.unverified.remove(&service);
        } else if late.is_some()
            && self.unverified.contains(&service)
            && self.down.get(&service).is_some_and(|it| it.0 < began)
        {
            // It has run on until this failure.
            let until_then = Instances { all: vec![node.clone()], serving: [node.clone()].into(), started_ms: None };
            self.record_instances(cib, now, &service, until_then, began, event);
        }
        self.record_instances(cib, now, &service, Instances { started_ms: None, ..instances }, began, event);
        if (is_start || report.interval.is_some()) && is_down && !report.outcome.meets(report.expect) {
            let is_measured = self.down.contains_key(&service) || self.interrupted.contains_key(&service);
            self.unmeasured.extend(self.absent.get(&service).filter(|_| !is_measured).cloned());
            self.interrupted.entry(service.clone()).or_insert((began, Vec::new()));
        }
        self.begin_outages(cib, now, event);
        let polled = report.interval.filter(|_| is_polled(cib, &service));
        let gap = polled.map(to_millis).filter(|it| oldest_ms.is_some_and(|age| age < it + to_millis(report.elapsed)));
        event.details.instances.iter_mut().filter(|it| it.to < it.from).for_each(|it| it.unnoticed_ms = gap);
        let unmonitored = self
            .unmonitored
            .get(&service)
            .filter(|_| report.name == OperationName::Monitor && late.is_none())
            .map(|it| began - *it);
        let stop = event.services.iter_mut().find(|it| it.service == service && !it.runs);
        stop.into_iter().for_each(|it| it.unnoticed_ms = polled.max(unmonitored).map_or(0, to_millis));
        if report.name != OperationName::Monitor || report.outcome.is_running() {
            self.unmonitored.remove(&service);
        }
    }

    /// Returns `true` if an instance counts as running on this node.
    pub(crate) fn uses_node(&self, node: &NodeId) -> bool {
        self.running.values().any(|it| it.all.contains(node))
    }

    /// Adds the changes of all resources to an event after which nodes are lost or back.
    pub(crate) fn compare_services(&mut self, cib: &Cib, now: Moment, returns: &ExpectedReturns, event: &mut Event) {
        let mut all = cib.status.nodes.histories_by_resource();
        for service in &BTreeSet::from_iter(cib.config.resources.keys().chain(self.running.keys()).cloned()) {
            let instances = running_instances(cib, returns, service, all.remove(service.as_str()).unwrap_or_default());
            let lost =
                self.running.get(service).into_iter().flat_map(|it| &it.all).filter(|it| !instances.all.contains(it));
            // The service ran until the last of its nodes was lost.
            let heard = lost.map(|node| self.last_heard(now, node)).max().unwrap_or(now.at);
            self.record_instances(cib, now, service, instances, heard, event);
        }
        self.end_unwanted_outages(cib, now, event);
        self.absent = cib.config.resources.keys().filter(|it| !self.runs(it)).cloned().collect();
        self.absent.retain(|it| is_wanted(&mut self.unwanted, cib, now, it));
        self.begin_outages(cib, now, event);
    }

    /// Ends the outages of services that a change has disabled or removed.
    pub(crate) fn end_unwanted_outages(&mut self, cib: &Cib, now: Moment, event: &mut Event) {
        (self.unwanted, self.has_changed) = (None, true);
        let ended = self.down.extract_if(.., |service, _| !is_wanted(&mut self.unwanted, cib, now, service));
        let mut ended = BTreeSet::from_iter(ended.map(|(service, _)| service));
        ended.extend(self.absent.extract_if(.., |service| !is_wanted(&mut self.unwanted, cib, now, service)));
        self.unmeasured.retain(|it| !ended.contains(it));
        event.details.unwanted.extend(ended);
        self.interrupted.retain(|service, _| is_wanted(&mut self.unwanted, cib, now, service));
    }

    /// Records the instances of a resource. Those that are gone were last known to run at `ran`.
    fn record_instances(
        &mut self,
        cib: &Cib,
        now: Moment,
        service: &ResourceId,
        new: Instances,
        ran: Instant,
        event: &mut Event,
    ) {
        let old = self.running.remove(service).unwrap_or_default();
        if old.serving != new.serving {
            self.has_changed = true;
            self.places.set(service, new.place());
        }
        let (from, to) = (old.all.len(), new.all.len());
        if from != to
            && cib
                .definitions
                .enclosing_chain(service.as_str())
                .first()
                .is_some_and(|it| matches!(it.kind, ResourceKind::Clone(_)))
        {
            let before_ms = if to < from { to_millis(now.at - ran) } else { 0 };
            event.details.instances.push(InstanceChange {
                service: service.clone(),
                from,
                to,
                before_ms,
                unnoticed_ms: None,
            });
        }
        let change = |runs, nodes: &BTreeSet<NodeId>, before_ms| ServiceChange {
            service: service.clone(),
            runs,
            nodes: nodes.iter().cloned().collect(),
            before_ms,
            unnoticed_ms: 0,
        };
        if old.serving.is_empty() && !new.serving.is_empty() {
            let has_continued =
                self.unverified.remove(service) && new.serving.iter().any(|it| cib.config.is_remote(it));
            let before_ms = match self.down.remove(service).filter(|_| has_continued) {
                // A start before the outage withdraws it.
                Some((since, _)) => to_millis(now.at - since + Duration::from_secs(1)),
                None => new.started_ms.map_or(0, |it| now.wall_ms.saturating_sub(it)),
            };
            self.interrupted.remove(service);
            self.absent.remove(service);
            self.unmeasured.remove(service);
            self.withdrawn.remove(service);
            event.services.push(change(true, &new.serving, before_ms));
        } else if new.serving.is_empty() && !old.serving.is_empty() {
            event
                .services
                .extend(event.incident.is_none().then(|| change(false, &old.serving, to_millis(now.at - ran))));
            if event.incident.is_none() && self.withdrawn.contains_key(service) {
                self.demoted.insert(service.clone());
            }
            if cib.config.resources.contains_key(service) {
                self.interrupted.insert(service.clone(), (ran, old.serving.into_iter().collect()));
            }
        }
        self.running.extend((to > 0).then(|| (service.clone(), new)));
    }

    /// Counts all interruptions of wanted services as outages, if the event belongs to an incident.
    pub(crate) fn begin_outages(&mut self, cib: &Cib, now: Moment, event: &mut Event) {
        let Some(incident) = event.incident else { return };
        for (service, (since, nodes)) in std::mem::take(&mut self.interrupted) {
            if !self.down.contains_key(&service) && is_wanted(&mut self.unwanted, cib, now, &service) {
                self.down.insert(service.clone(), (since, incident));
                let before_ms = to_millis(now.at - since);
                let unnoticed_ms = self.withdrawn.get(&service).map_or(0, |it| to_millis(since - *it));
                event.services.push(ServiceChange { service, runs: false, nodes, before_ms, unnoticed_ms });
            }
        }
    }
}

fn is_wanted(unwanted: &mut Option<BTreeSet<ResourceId>>, cib: &Cib, now: Moment, service: &ResourceId) -> bool {
    cib.config.resources.contains_key(service)
        && !unwanted.get_or_insert_with(|| unwanted_services(cib, now.wall_ms)).contains(service)
}

fn running_instances<'c>(
    cib: &Cib,
    returns: &ExpectedReturns,
    service: &ResourceId,
    histories: impl IntoIterator<Item = InstanceHistory<'c>>,
) -> Instances {
    let (mut found, needs_promotion) = (Instances::default(), cib.definitions.promotable_clone(service).is_some());
    for (node, id, history) in histories {
        if is_running(cib, id, history) && is_alive(cib, returns, node) {
            found.all.push(node.clone());
            if history.is_promoted() || !needs_promotion {
                found.serving.insert(node.clone());
                found.started_ms = found.started_ms.into_iter().chain(history.changed_ms()).min();
            }
        }
    }
    found
}

/// Converts an earlier time of the wall clock.
fn instant_at(now: Moment, wall_ms: u64) -> Instant {
    subtract_time(now.at, Duration::from_millis(now.wall_ms.saturating_sub(wall_ms)))
}

fn subtract_time(now: Instant, time: Duration) -> Instant {
    now.checked_sub(time).unwrap_or(now)
}

/// Returns `true` if an instance runs, or counts as running: it migrates, or the failure of its monitor is ignored.
fn is_running(cib: &Cib, resource: &ResourceId, history: &History) -> bool {
    let counts = |it: &OperationRecord| match it.is_failure() {
        true => it.report.interval.is_some() && cib.cluster().ignores_failure(resource, &it.report),
        false => it.report.name == OperationName::MigrateTo,
    };
    history.activity() == Activity::Active || history.records.iter().max_by_key(|it| it.call).is_some_and(counts)
}

/// Returns `true` if only a monitor detects that this resource has stopped. Otherwise the host reports it.
fn is_polled(cib: &Cib, resource: &ResourceId) -> bool {
    !matches!(cib.config.resources.get(resource.base_name()), Some(AgentRef::Service(_)))
}

/// Returns `true` if services of this node may run: it is online, or only its daemon ended and may be back soon.
fn is_alive(cib: &Cib, returns: &ExpectedReturns, node: &NodeId) -> bool {
    match cib.status.nodes.get(node).map(|node| node.state) {
        Some(NodeState::Online { .. }) => true,
        Some(NodeState::Lost { .. }) => returns.is_restarting(node),
        _ => false,
    }
}
