//! Worlds that check answers. Whenever the cluster is at rest, it gets one command or one [fault](super::fault). The
//! [`judge`] compares `health`, `--wait`, previews and outages with the services as they really run.

use super::PlannedWork;
use super::agent::Place;
use super::command::Command;
use super::file::{APP, DATA, SERVICES, host_name};
use crate::checks::Violation;
use crate::clock::{FIRST_WALL_MS, MS, SECOND};
use crate::operators::RequestKind;
use crate::trace::note;
use crate::world::World;
use api::control::{ControlRequest, ControlResponse};
use api::event::{Event, EventKind};
use api::incident::missed::merge_incidents;
use api::incident::{Incident, incidents};
use api::outages::Outages;
use api::summary::Summary;
use api::{ExpectedResult, OverrideEdit};
use config::{NodeMode, ResourceId};
use judge::{Downtime, Request, Service};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

/// Time in which all nodes get a message, and a monitor replies.
pub(super) const LATENCY: u64 = 300 * MS;

/// Longest interval of a monitor.
pub(super) const MONITOR_INTERVAL: u64 = 3 * SECOND;

/// Time after the last failure from which `health` must be OK.
const RECOVERY_TIME: u64 = 62 * SECOND;

/// Record of commands, faults and real downtimes.
#[derive(Debug, Default)]
pub(super) struct Truth {
    modes: BTreeMap<String, NodeMode>,
    disabled: BTreeSet<usize>,
    /// Time at which all services last ran as wanted.
    complete: u64,
    /// Time until which the cluster may not have detected a fault.
    pub(super) hidden_until: u64,
    /// For a service that a fault has just ended: by how much a reported outage may begin earlier and later.
    pub(super) errors: BTreeMap<usize, (u64, u64)>,
    /// Instances that have ended, and for which no agent was called since.
    pub(super) undetected: BTreeSet<Place>,
    /// Time of the last fault, or of the last failure that an agent has reported.
    last_failure: u64,
    /// `true` from a fault until the cluster is idle. A later move back to a repaired node is planned.
    pub(super) is_recovering: bool,
    /// Service whose next start fails.
    pub(super) failing_start: Option<usize>,
    /// `true` after such a start, which rules out its node until a cleanup.
    pub(super) needs_cleanup: bool,
    /// Time until which the fence device fails.
    pub(super) device_fails_until: u64,
    /// Calls of agents since the last command.
    pub(super) calls: Vec<judge::Call>,
    /// Status before the last command.
    before: Option<Summary>,
    is_accepted: bool,
    /// Services that had an undetected instance at that time.
    surprises: BTreeSet<&'static str>,
    downtimes: Vec<Downtime>,
    messages: Vec<judge::Message>,
    /// Time at which `health` was first OK after all repairs.
    recovered: Option<u64>,
    /// Stored events of each member.
    events: BTreeMap<usize, Vec<Event>>,
    /// Wall clock at which the cluster was first at rest.
    since: Option<u64>,
}

fn wall_range(now: u64, (earlier, later): (u64, u64)) -> RangeInclusive<u64> {
    FIRST_WALL_MS + now.saturating_sub(earlier + LATENCY) / MS..=FIRST_WALL_MS + (now + later + LATENCY) / MS
}

impl Truth {
    /// Records a failure of a service. If it is down, this is an outage. If it had not run before the command, the
    /// outage begins no later than the failure.
    pub(super) fn record_failure(&mut self, now: u64, service: Option<usize>) {
        self.last_failure = now;
        let open = self
            .downtimes
            .iter_mut()
            .filter(|it| it.end.is_none() && service.is_some_and(|at| SERVICES[at] == it.service));
        for it in open {
            it.is_outage = true;
            if *it.begin.end() == u64::MAX {
                it.begin = *it.begin.start()..=*wall_range(now, (0, 0)).end();
            }
        }
    }
}

impl PlannedWork {
    fn real_services(&self, truth: &Truth, now: u64) -> [Service; 4] {
        std::array::from_fn(|service| {
            let instances = Vec::from_iter(self.services.instances(service).filter(|(_, it)| it.ends > now));
            let nodes = Vec::from_iter(instances.iter().map(|(place, _)| host_name(place.host)));
            let may_run = |host: &&usize| match truth.modes.get(host_name(**host)) {
                Some(NodeMode::Standby) => false,
                None if !self.file.is_in_maintenance => true,
                _ => nodes.contains(&host_name(**host)),
            };
            let promoted = instances.iter().filter(|(_, it)| it.is_promoted).map(|(place, _)| host_name(place.host));
            Service {
                name: SERVICES[service],
                wanted: match service {
                    _ if truth.disabled.contains(&service) || truth.disabled.contains(&(service % 2)) => 0,
                    APP if self.file.replicas < self.file.hosts.len() => self.file.replicas,
                    APP | DATA => self.file.hosts.iter().filter(may_run).count().max(1),
                    _ => 1,
                },
                promoted: (service == DATA).then(|| promoted.collect()),
                is_outdated: instances
                    .iter()
                    .any(|(_, it)| self.file.releases.get(service).is_some_and(|new| it.release != *new)),
                is_fresh: instances.iter().all(|(_, it)| it.started > self.last),
                nodes,
            }
        })
    }

    /// Returns `true` if a fault has happened since the last command, or may have: a bad release ends at any time.
    fn has_fault(&self, truth: &Truth) -> bool {
        truth.last_failure.max(truth.hidden_until) >= self.last
    }

    /// Returns what the command line expects of a command, and what the operator requests of which service.
    fn expectation<'c>(
        truth: &Truth,
        command: &'c Command,
    ) -> (ExpectedResult, Option<(Request<'c>, Option<&'c ResourceId>)>) {
        match &command.request {
            ControlRequest::Apply { .. } => {
                (ExpectedResult::All, Some((Request::AsDefined(truth.modes.is_empty()), None)))
            }
            ControlRequest::Restart { resource: api::ResourceList::One(it) } => {
                (ExpectedResult::Restarted(it.clone()), Some((Request::Restarted, Some(it))))
            }
            ControlRequest::Override { edit } => match edit {
                OverrideEdit::TargetRole { resource: it, role: None } => {
                    (ExpectedResult::Runs(it.clone()), Some((Request::Runs, Some(it))))
                }
                OverrideEdit::TargetRole { resource: it, .. } => {
                    (ExpectedResult::Stopped(it.clone()), Some((Request::Stopped, Some(it))))
                }
                OverrideEdit::MoveOnce { resource: it, to } => {
                    (ExpectedResult::RunsOn(it.clone(), to.clone()), Some((Request::On(to.as_str()), Some(it))))
                }
                OverrideEdit::Node { node, mode: Some(NodeMode::Standby) } => {
                    (ExpectedResult::Empty(node.clone()), Some((Request::NotOn(node.as_str()), None)))
                }
                _ => (ExpectedResult::Well, None),
            },
            _ => (ExpectedResult::Less, None),
        }
    }
}

impl World {
    fn with_truth(&self) -> Option<(&PlannedWork, &Truth)> {
        self.planned.as_ref().and_then(|work| Some((work, work.truth.as_ref()?)))
    }

    pub(super) fn truth_mut(&mut self) -> Option<&mut Truth> {
        self.planned.as_mut()?.truth.as_mut()
    }

    fn record_verdict(&mut self, verdict: judge::Verdict) {
        self.record_violation(verdict.map_err(|(law, text)| Violation::new(law, text)));
    }

    /// Records which services are down. Runs after each event.
    pub(crate) fn observe_services(&mut self) {
        let (now, Some((work, truth))) = (self.clock.now(), self.with_truth()) else { return };
        let (services, is_fault) = (work.real_services(truth, now), truth.is_recovering);
        let ended = Vec::from_iter(
            work.services.running.iter().filter(|(_, it)| it.ends <= now).map(|(at, it)| (*at, it.ends)),
        );
        self.planned.iter_mut().for_each(|work| work.services.running.retain(|_, it| it.ends > now));
        let Some(truth) = self.truth_mut() else { return };
        for (place, time) in ended {
            truth.undetected.insert(place);
            truth.hidden_until = truth.hidden_until.max(time + MONITOR_INTERVAL + LATENCY);
            truth.errors.insert(place.service, (now - time, MONITOR_INTERVAL));
        }
        truth.complete = if services.iter().all(Service::is_complete) { now } else { truth.complete };
        for (at, service) in services.iter().enumerate() {
            match truth.downtimes.iter_mut().find(|it| it.service == service.name && it.end.is_none()) {
                Some(open) if !service.is_down() => open.end = Some(wall_range(now, (0, 0))),
                None if service.is_down() => {
                    let begin = wall_range(now, truth.errors.get(&at).copied().unwrap_or_default());
                    truth.downtimes.push(Downtime { service: service.name, begin, end: None, is_outage: is_fault });
                }
                _ => {}
            }
        }
        truth.errors.retain(|_, _| now < truth.hidden_until);
    }

    pub(crate) fn record_event_for_judge(&mut self, at: usize, event: &Event) {
        let Some(truth) = self.truth_mut() else { return };
        if event.kind == EventKind::Idle {
            truth.is_recovering = false;
            // The operator has stopped these for longer, for example with a standby of all nodes.
            let stopped = truth.downtimes.iter_mut().filter(|it| it.end.is_none() && !it.is_outage);
            let stopped = stopped.filter(|it| truth.undetected.iter().all(|at| SERVICES[at.service] != it.service));
            stopped.for_each(|it| it.begin = *it.begin.start()..=u64::MAX);
        }
        truth.events.entry(at).or_default().push(event.clone());
    }

    /// Records the call of an alert program with these variables.
    pub(crate) fn record_message(&mut self, variables: &BTreeMap<String, String>) {
        let wall_ms = FIRST_WALL_MS + self.clock.now() / MS;
        if let (Some(truth), Some(key)) = (self.truth_mut(), variables.get("CRM_alert_key")) {
            truth.messages.push(judge::Message {
                key: key.clone(),
                is_open: variables["CRM_alert_state"] == "open",
                wall_ms,
            });
        }
    }

    pub(crate) fn judge_health(&mut self, status: &Summary) {
        let (now, Some((work, truth))) = (self.clock.now(), self.with_truth()) else { return };
        if now > truth.hidden_until.max(truth.complete + LATENCY) && status.problems.is_empty() {
            let risks = Vec::from_iter(status.risks.iter().map(|it| it.text.as_str()));
            self.record_verdict(judge::health_is_ok_only_if_all_runs(&work.real_services(truth, now), &risks));
        }
    }

    /// Records an accepted command, and waits as `--wait` does.
    pub(super) fn wait_for_result(&mut self, at: usize) {
        let Some(PlannedWork { truth: Some(truth), command: Some((command, _)), .. }) = &mut self.planned else {
            return;
        };
        // A fault that causes no action at once is followed by no event `idle`.
        (truth.is_accepted, truth.is_recovering) = (true, false);
        match &command.request {
            ControlRequest::Override { edit: OverrideEdit::Node { node, mode } } => {
                truth.modes.remove(node.as_str());
                truth.modes.extend(mode.map(|mode| (node.to_string(), mode)));
            }
            ControlRequest::Override { edit: OverrideEdit::TargetRole { resource, role } } => {
                truth.disabled.retain(|it| Some(*it) != super::law::service_number(resource));
                truth.disabled.extend(role.and(super::law::service_number(resource)));
            }
            // The return of a node has no preview, and these commands wait in another way.
            ControlRequest::Reboot { .. } => return truth.is_accepted = false,
            _ => {}
        }
        let known = truth.downtimes.len();
        self.observe_services();
        self.truth_mut()
            .into_iter()
            .flat_map(|it| &mut it.downtimes[known..])
            .for_each(|it| it.begin = *it.begin.start()..=u64::MAX);
        self.send_request(at, RequestKind::Wait, ControlRequest::WaitIdle { timeout_ms: super::REST_TIMEOUT / MS });
    }

    /// Handles the replies to the requests of `--wait`.
    pub(crate) fn judge_wait(&mut self, at: usize, response: &ControlResponse) {
        let ControlResponse::Summary(after) = response else {
            self.send_request(at, RequestKind::Wait, ControlRequest::Status);
            return;
        };
        let (now, Some((work, truth))) = (self.clock.now(), self.with_truth()) else { return };
        let (Some((command, _)), Some(before)) = (&work.command, &truth.before) else { return };
        let (expected, request) = PlannedWork::expectation(truth, command);
        let differences = expected.differences(before, after);
        let Some((request, name)) = request.filter(|_| differences.is_empty() && now > truth.hidden_until) else {
            return note!(self, None, "WAIT {differences:?}");
        };
        let services = work.real_services(truth, now);
        let services = name.and_then(super::law::service_number).map_or(&services[..], |at| &services[at..=at]);
        self.record_verdict(
            services.iter().try_for_each(|it| judge::wait_succeeds_only_in_the_requested_state(request, it)),
        );
    }

    /// Checks the preview and the outages of a cluster at rest. Returns `false` while a fault may be undetected.
    pub(super) fn judge_round(&mut self, status: &Summary) -> bool {
        let (now, Some((work, truth))) = (self.clock.now(), self.with_truth()) else { return true };
        // The status may be from before the end of a pause.
        let nodes = self.machines.iter().flat_map(|it| &it.daemon).flat_map(|it| it.node.cib().status.nodes.values());
        let is_busy = nodes.flat_map(|it| it.resources.values()).any(|it| !it.pending.is_empty());
        if now < truth.hidden_until + SECOND || is_busy {
            return false;
        }
        let previews = work.command.iter().flat_map(|(_, all)| all);
        let mut verdict = previews
            .filter(|_| truth.is_accepted && !work.has_fault(truth))
            // The preview has said that it cannot know this.
            .filter(|it| truth.surprises.iter().all(|name| !it.unmonitored.contains(*name)))
            .try_for_each(|it| judge::a_preview_lists_its_actions(it, &truth.calls));
        let known = Vec::from_iter(truth.events.iter().map(|(at, events)| (*at, incidents(events.iter().cloned()))));
        for ((at, own), since) in known.iter().filter_map(|it| Some((it, truth.since?))) {
            let others = known.iter().filter(|(other, _)| other != at).flat_map(|(other, all)| {
                all.iter().map(|it| Incident { reported_by: Some(self.machines[*other].name.clone()), ..it.clone() })
            });
            let (mut metrics, mut incidents) = (Outages::default(), merge_incidents(own.clone(), others.collect()));
            incidents.iter().for_each(|it| metrics.add_incident(it));
            incidents.iter_mut().for_each(|it| it.outages.retain(|it| SERVICES.contains(&it.service.as_str())));
            let metric = |name: &str| metrics.service_record(&ResourceId::new(name).expect("a valid name"));
            let metric = |name: &str| (metric(name).count, metric(name).total_ms);
            verdict = verdict.and(judge::each_outage_is_reported(&truth.downtimes, since, &incidents, metric));
        }
        let is_stuck = work.command.is_none() && status.roll_outs.iter().any(|it| it.failure.is_some());
        self.record_verdict(verdict);
        let Some(truth) = self.truth_mut() else { return true };
        // A fault soon after a roll-out counts against the release. The operator decides whether to try it again.
        truth.needs_cleanup |= is_stuck;
        // After a crash loop, the node stays the last choice until a cleanup.
        truth.needs_cleanup |= status.failures.iter().any(|it| it.count >= 3 && !it.is_over);
        truth.since.get_or_insert(*wall_range(now, (SECOND, 0)).start());
        truth.surprises = truth.undetected.iter().map(|it| SERVICES[it.service]).collect();
        (truth.before, truth.is_accepted, truth.calls) = (Some(status.clone()), false, Vec::new());
        true
    }

    /// Checks `health` and the alerts after all repairs. Returns `false` while they may still show a recent failure.
    pub(super) fn judge_recovery(&mut self, status: &Summary) -> bool {
        let (now, Some(truth)) = (self.clock.now(), self.truth_mut()) else { return true };
        if !status.problems.is_empty() {
            let is_due = now > truth.last_failure + RECOVERY_TIME;
            let problems = Vec::from_iter(status.problems.iter().map(|it| it.describe(0)));
            if is_due {
                self.record_verdict(judge::health_recovers(&Vec::from_iter(problems.iter().map(String::as_str))));
            }
            return is_due;
        }
        let since = truth.since.unwrap_or(u64::MAX);
        let verdict = judge::each_outage_has_a_message_and_each_is_resolved(&truth.downtimes, since, &truth.messages);
        let is_due = verdict.is_ok() || now > *truth.recovered.get_or_insert(now) + judge::MESSAGE_TIME_MS * MS;
        if is_due {
            self.record_verdict(verdict);
        }
        is_due
    }
}
