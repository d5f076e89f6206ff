//! Services and the job of a world with planned work, as they really run.

use super::file::{DATA, Release, SERVICES, SIDECARS, address_of, host_name};
use crate::clock::SECOND;
use crate::operators::RequestKind;
use crate::services::{CallResult, FailureRates, ServiceAction, draw_service_result};
use crate::trace::note;
use crate::world::World;
use api::control::ControlRequest;
use api::{Attribute, AttributeTarget};
use cluster_files::Action;
use resource_agents::{Exit, Invocation};
use std::collections::{BTreeMap, BTreeSet};

/// Instance of a service on a host.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Place {
    pub(super) service: usize,
    pub(super) host: usize,
    /// Number of a globally unique instance.
    pub(super) number: Option<u32>,
}

/// Call of an agent with the number of its release, or the command of the job.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PlannedCall {
    Agent(Action, Place, u32),
    /// The service of the place is an index into [`SIDECARS`].
    Sidecar(Action, Place),
    Job,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Instance {
    pub(super) release: Release,
    pub(super) is_promoted: bool,
    /// Time from which a replica can take over.
    pub(super) caught_up: u64,
    pub(super) started: u64,
    /// Time at which a bad release ends.
    pub(super) ends: u64,
    /// `true` for an address whose application has stopped on its host.
    pub(super) is_alone: bool,
}

#[derive(Debug, Default)]
pub(super) struct Services {
    pub(super) running: BTreeMap<Place, Instance>,
    pub(super) sidecars: BTreeSet<Place>,
    /// `Some` while the job runs, with `true` after its SIGTERM.
    pub(super) job: Option<bool>,
    /// `true` if a promotion score of the cluster is out of date.
    has_old_score: bool,
}

impl Services {
    pub(super) fn instances(&self, service: usize) -> impl Iterator<Item = (&Place, &Instance)> {
        self.running.iter().filter(move |(place, _)| place.service == service)
    }

    /// Returns `true` while a replica catches up.
    pub(super) fn is_changing(&self, now: u64) -> bool {
        self.has_old_score || self.instances(DATA).any(|(_, it)| it.caught_up > now && !it.release.is_bad())
    }
}

fn read_call(host: usize, invocation: &Invocation) -> Option<PlannedCall> {
    if invocation.env.contains_key("PACELINE_JOB") {
        return Some(PlannedCall::Job);
    }
    let instance = config::ResourceId::try_from(invocation.env.get("OCF_RESOURCE_INSTANCE")?.clone()).ok()?;
    let (action, number) = (Action::parse(invocation.args.last()?)?, instance.instance_number());
    if let Some(service) = SIDECARS.iter().position(|name| *name == instance.base_name()) {
        return Some(PlannedCall::Sidecar(action, Place { service, host, number }));
    }
    let service = SERVICES.iter().position(|name| *name == instance.base_name())?;
    let release = invocation.env.iter().find(|(name, _)| name.ends_with("release")).and_then(|(_, it)| it.parse().ok());
    Some(PlannedCall::Agent(action, Place { service, host, number }, release.unwrap_or(0)))
}

impl World {
    /// Begins a call, if it concerns planned work. A stop or a demotion takes effect at once.
    pub(crate) fn begin_planned_call(
        &mut self,
        host: usize,
        invocation: &Invocation,
    ) -> Option<(PlannedCall, CallResult)> {
        let (work, call) = (self.planned.as_mut()?, read_call(host, invocation)?);
        if let (Some(truth), Some(instance)) = (&mut work.truth, invocation.env.get("OCF_RESOURCE_INSTANCE")) {
            truth
                .calls
                .push([invocation.args.last()?, instance.split(':').next()?, host_name(host)].map(str::to_owned));
        }
        if let PlannedCall::Sidecar(action, place) = call {
            let ends = work.rng.u64(1..SECOND / 2);
            if action != Action::Monitor {
                note!(self, None, "CALL {action:?} {} on {}", SIDECARS[place.service], host_name(host));
            }
            return Some((call, CallResult { acts: None, ends, exit: Exit::Code(0) }));
        }
        let PlannedCall::Agent(action, place, release) = call else {
            let ends = work.rng.u64(15 * SECOND..50 * SECOND);
            work.services.job = Some(false);
            work.announced.begin_job();
            note!(self, None, "CALL job on {}", host_name(host));
            return Some((call, CallResult { acts: None, ends, exit: Exit::Code(0) }));
        };
        let verdict = work.announced.check_call(action, place, Release(release), &work.services, self.clock.now());
        let running = &mut work.services.running;
        if action == Action::Start || action == Action::Stop && running.remove(&place).is_some() {
            let address = Place { service: address_of(place.service), host, number: None };
            running.entry(address).and_modify(|it| it.is_alone = action == Action::Stop);
        } else if action == Action::Demote {
            running.entry(place).and_modify(|it| it.is_promoted = false);
        }
        let changes = !matches!(action, Action::Monitor | Action::Notify);
        let verb = if changes { ServiceAction::Start } else { ServiceAction::Check };
        let result = draw_service_result(&mut work.rng, verb, FailureRates::default(), invocation.timeout);
        if changes {
            note!(
                self,
                None,
                "CALL {action:?} {} {:?} {release} on {}",
                SERVICES[place.service],
                place.number,
                host_name(host)
            );
        }
        self.record_violation(verdict);
        Some((call, CallResult { acts: None, ..result }))
    }

    /// Ends a call, and returns its exit status.
    pub(crate) fn finish_planned_call(&mut self, call: PlannedCall, exit: Exit) -> Exit {
        self.observe_services();
        // An agent deletes its score before its stop ends.
        if matches!(call, PlannedCall::Agent(Action::Stop, ..)) {
            self.publish_scores();
        }
        let (now, Some(work)) = (self.clock.now(), &mut self.planned) else { return exit };
        if let PlannedCall::Sidecar(action, place) = call {
            match action {
                _ if exit == Exit::Cancelled => {}
                Action::Start => _ = work.services.sidecars.insert(place),
                Action::Stop => _ = work.services.sidecars.remove(&place),
                _ if !work.services.sidecars.contains(&place) => return Exit::Code(7),
                _ => {}
            }
            return exit;
        }
        let PlannedCall::Agent(action, place, release) = call else {
            work.rests = 0;
            let is_terminated = work.services.job.take() == Some(true);
            let verdict = work.announced.a_job_gets_sigterm_first(exit == Exit::Cancelled && !is_terminated);
            note!(self, None, "CALL job ends");
            self.record_violation(verdict);
            return exit;
        };
        let (running, release) = (&mut work.services.running, Release(release));
        running.retain(|_, it| it.ends > now);
        let code = match (action, running.get_mut(&place)) {
            _ if exit == Exit::Cancelled => return exit,
            (Action::Start, None)
                if let Some(truth) = work.truth.as_mut().filter(|it| it.failing_start == Some(place.service)) =>
            {
                (truth.failing_start, truth.needs_cleanup) = (None, true);
                1
            }
            (Action::Start, None) if release.start_code() == 0 => {
                let ends = if release.is_bad() { now + work.rng.u64(..2 * SECOND) } else { u64::MAX };
                let caught_up = now + work.rng.u64(2 * SECOND..12 * SECOND);
                running.insert(
                    place,
                    Instance { release, is_promoted: false, caught_up, started: now, ends, is_alone: false },
                );
                self.started += 1;
                0
            }
            (Action::Start, None) => release.start_code(),
            (Action::Promote, Some(it)) => {
                (it.is_promoted, it.caught_up) = (true, it.caught_up.min(now));
                0
            }
            (Action::Monitor, Some(it)) if it.is_promoted => 8,
            (Action::Monitor | Action::Promote, None) => 7,
            (Action::Demote, None) if work.truth.as_ref().is_some_and(|it| it.undetected.contains(&place)) => 7,
            _ => 0,
        };
        if let Some(truth) = &mut work.truth {
            let has_ended = action != Action::Notify && truth.undetected.remove(&place);
            if code != 0 && (action != Action::Monitor || has_ended) {
                truth.record_failure(now, Some(place.service));
            }
        }
        Exit::Code(code)
    }

    /// Handles the SIGTERM of the job.
    pub(crate) fn terminate_planned_job(&mut self) {
        let Some(work) = self.planned.as_mut().filter(|work| work.services.job.is_some()) else { return };
        work.services.job = Some(true);
        let verdict = work.announced.check_job_end();
        self.record_violation(verdict);
    }

    /// Handles the end of the daemon on a host.
    pub(crate) fn end_planned_daemon(&mut self, host: usize, runs_job: bool, reboots: bool) {
        if runs_job {
            self.terminate_planned_job();
        }
        let Some(work) = &mut self.planned else { return };
        work.services.job.take_if(|_| runs_job);
        let verdict = super::law::check_reboot(work.services.running.keys().find(|it| reboots && it.host == host));
        self.record_violation(verdict);
    }

    /// Sets the promotion scores as the agents do: one for each replica that has caught up.
    pub(super) fn publish_scores(&mut self) {
        let (Some(work), Some((at, _))) = (&self.planned, self.operator_status()) else { return };
        let Some(cib) = self.machines[at].daemon.as_ref().map(|daemon| daemon.node.cib()) else { return };
        let online = cib.status.nodes.iter().filter(|(node, _)| cib.online_incarnation(node).is_some());
        // An agent sets a score only when it is called.
        let ended = work.truth.iter().flat_map(|it| &it.undetected).filter(|it| it.service == DATA);
        let online = online.filter(|(node, _)| ended.clone().all(|it| host_name(it.host) != node.as_str()));
        let changes = online.filter_map(|(node, status)| {
            let own = work.services.instances(DATA).find(|(place, _)| host_name(place.host) == node.as_str());
            let score =
                own.map(
                    |(_, it)| if it.caught_up <= self.clock.now() && !it.release.is_bad() { "10" } else { "-INFINITY" },
                );
            let (name, value) = ("master-data".to_owned(), score.map(str::to_owned));
            let subject = AttributeTarget::Transient { node: node.clone() };
            (status.attributes.get(&name) != value.as_ref()).then_some(Attribute { subject, name, value })
        });
        let changes: Vec<Attribute> = changes.collect();
        self.planned.iter_mut().for_each(|work| work.services.has_old_score = !changes.is_empty());
        for attribute in changes {
            self.send_request(at, RequestKind::Other, ControlRequest::SetAttribute { attribute });
        }
    }
}
