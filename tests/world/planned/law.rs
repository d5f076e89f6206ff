//! Laws of planned work. Without a fault, nothing is interrupted that the preview of a command did not name.

use super::agent::{Place, Services};
use super::command::Command;
use super::file::{APP, DATA, PlannedFile, Release, SERVICES, address_of, host_name};
use crate::checks::{Verdict, Violation};
use api::control::{ControlRequest, Outage, Preview, RebootAction};
use api::problem::ProblemKind;
use api::summary::Summary;
use cluster_files::Action;
use std::collections::BTreeSet;

pub(super) const NAME: &str = "only_announced_interruptions";

/// Interruptions that the previews have named since the cluster was last at rest.
#[derive(Debug, Default)]
pub(super) struct Announced {
    /// Stops and demotions of services. Of two equal nodes, the cluster may choose the other one.
    actions: Vec<(Action, usize)>,
    /// `true` if the database was down at a command. While it starts, its first primary may yield to a better one.
    lacked_primary: bool,
    /// Stops and demotions that have happened.
    done: Vec<(Action, usize)>,
    /// Number of previews. Each assumes that no other command follows, so several do not limit how often.
    previews: usize,
    /// Services whose loss was named: an address stays without its application, or a role has no successor.
    outages: BTreeSet<usize>,
    /// `true` if the end of the running job was named.
    ends_job: bool,
    /// `true` if a command that waits for no job interrupts its service. No preview knows of a later run.
    ends_next_job: bool,
    /// Service of the job, once the cluster has started.
    job: Option<usize>,
    /// For each clone, `true` from a bad release until the roll-out of a good one has ended.
    faults: [bool; 2],
    bad: [BadRelease; 2],
}

fn broken(text: String) -> Verdict {
    Err(Violation::new(NAME, text))
}

pub(super) fn service_number(id: &config::ResourceId) -> Option<usize> {
    SERVICES.iter().position(|name| *name == id.base_name()).or((id.as_str() == "pod").then_some(APP))
}

impl Announced {
    pub(super) fn has_fault(&self, service: usize) -> bool {
        self.faults[service % 2]
    }

    /// Forgets the announcements, which are all fulfilled.
    pub(super) fn rest(&mut self, file: &PlannedFile, status: &Summary) {
        let is_clean = status.procedures.is_empty() && status.failures.is_empty();
        let faults = [DATA, APP].map(|clone| file.releases[clone].is_bad() || self.faults[clone] && !is_clean);
        for (clone, it) in self.bad.iter_mut().enumerate() {
            it.is_noticed |= status
                .risks
                .iter()
                .any(|risk| risk.kind == ProblemKind::RollOut && risk.subject.as_str().starts_with(SERVICES[clone]));
        }
        // A move may wait for the job.
        if self.job.is_some() && status.jobs.iter().flat_map(|job| &job.runs).any(|run| run.end.is_none()) {
            return;
        }
        let bad = std::mem::take(&mut self.bad);
        *self = Announced { job: Some(file.job), faults, bad, ..Announced::default() };
    }

    pub(super) fn add(&mut self, command: &Command, previews: &[Preview], services: &Services) {
        // Reboots wait or refuse, whatever their previews say.
        let is_reboot = matches!(command.request, ControlRequest::Reboot { action: RebootAction::Start { .. } });
        // The return of a node has no preview of its own.
        self.previews += previews.len() + usize::from(is_reboot || command.host.is_some());
        self.lacked_primary |= services.instances(DATA).next().is_none();
        self.bad.iter_mut().for_each(|it| it.is_undisturbed &= previews.is_empty());
        for preview in previews {
            for (action, service) in
                preview.actions.iter().filter_map(|it| Some((it, service_number(it.interrupts.as_ref()?)?)))
            {
                self.actions.extend(action.what.split(' ').next().and_then(Action::parse).map(|verb| (verb, service)));
                let waits = is_reboot
                    || preview.roll_out_ms.is_some() && !matches!(command.request, ControlRequest::Override { .. });
                self.ends_next_job |= !waits && self.job == Some(service);
            }
            self.outages
                .extend(preview.outages.iter().filter(|_| !is_reboot).filter_map(|it| service_number(&it.resource)));
            // A new member of the group restarts all instances, so no node is left for the address.
            let is_total =
                |it: &Outage| service_number(&it.resource) == Some(APP) && it.because == "all restart at once";
            self.outages.extend(preview.outages.iter().any(is_total).then_some(address_of(APP)));
            self.ends_job |= !is_reboot && !preview.jobs.is_empty() && services.job.is_some();
        }
        if let ControlRequest::Override { edit: api::OverrideEdit::TargetRole { resource, role: Some(_) } } =
            &command.request
        {
            self.outages.extend(service_number(resource));
        }
        for (clone, release) in command.file.iter().flat_map(|file| file.releases).enumerate() {
            self.faults[clone] |= release.is_bad();
            if self.bad[clone].release != release {
                self.bad[clone] = BadRelease {
                    release,
                    is_undisturbed: services.instances(clone).next().is_some(),
                    reached: std::mem::take(&mut self.bad[clone].reached),
                    ..BadRelease::default()
                };
            }
        }
    }

    pub(super) fn begin_job(&mut self) {
        self.ends_job = self.ends_next_job || self.lacked_primary && self.job.is_some_and(|it| it % 2 == DATA);
    }

    pub(super) fn check_job_end(&self) -> Verdict {
        let is_allowed = self.ends_job || self.job.is_none_or(|service| self.has_fault(service));
        if is_allowed { Ok(()) } else { broken("the job is ended".to_owned()) }
    }

    pub(super) fn a_job_gets_sigterm_first(&self, is_killed: bool) -> Verdict {
        match is_killed && self.job.is_some_and(|service| !self.has_fault(service)) {
            true => Err(Violation::new("a_job_gets_sigterm_first", "the job is killed".to_owned())),
            false => Ok(()),
        }
    }

    /// Checks a call of an agent at its start.
    pub(super) fn check_call(
        &mut self,
        action: Action,
        place: Place,
        release: Release,
        services: &Services,
        now: u64,
    ) -> Verdict {
        let Place { service, host, .. } = place;
        let what = format!("{} of {} on {}", action.as_str(), SERVICES[service], host_name(host));
        if action == Action::Start && release.is_bad() {
            return self.bad[service].a_bad_release_reaches_one_instance(place, release, what);
        }
        if self.job.is_none() || self.has_fault(service) {
            return Ok(());
        }
        self.done.extend(matches!(action, Action::Stop | Action::Demote).then_some((action, service)));
        let [named, done] =
            [&self.actions, &self.done].map(|all| all.iter().filter(|it| **it == (action, service)).count());
        let is_named = named >= if self.previews > 1 { 1 } else { done };
        let is_election = self.lacked_primary && (action == Action::Demote || service == address_of(DATA));
        let others: Vec<_> = services.instances(service).filter(|(other, _)| **other != place).collect();
        let address = address_of(APP);
        match (action, services.running.get(&place)) {
            (Action::Stop | Action::Demote, Some(_))
                if !is_named && !is_election && !self.outages.contains(&service) =>
            {
                broken(what)
            }
            (Action::Demote, Some(_))
                if !others.is_empty()
                    && others.iter().all(|(_, it)| it.caught_up > now)
                    && !self.outages.contains(&DATA) =>
            {
                broken(format!("{what}, while no replica has caught up"))
            }
            (Action::Start, None)
                if service == APP
                    && services.instances(address).any(|(at, it)| at.host == host && it.is_alone)
                    && !self.outages.contains(&address) =>
            {
                broken(format!("{what}, where the address has stayed without it"))
            }
            _ => Ok(()),
        }
    }
}

/// Spread of a release.
#[derive(Debug, Default)]
struct BadRelease {
    release: Release,
    /// Numbers or hosts of the instances that were started with it.
    instances: BTreeSet<usize>,
    /// All bad releases so far, with each instance that they have reached.
    reached: BTreeSet<(u32, usize)>,
    /// `true` once the status has shown its failure.
    is_noticed: bool,
    /// `true` if it is rolled out to running instances, and no other command has followed.
    is_undisturbed: bool,
}

impl BadRelease {
    /// Checks a start. Another instance may get the release only if a command has stopped the first before its failure.
    fn a_bad_release_reaches_one_instance(&mut self, place: Place, release: Release, what: String) -> Verdict {
        let instance = place.number.map_or(place.host, |it| it as usize);
        let is_new = self.reached.insert((release.0, instance)) && self.instances.insert(instance);
        match is_new && self.instances.len() > 1 && (self.is_undisturbed || self.is_noticed) {
            true => Err(Violation::new("a_bad_release_reaches_one_instance", what)),
            false => Ok(()),
        }
    }
}

/// Checks that no instance runs on a host that reboots.
pub(super) fn check_reboot(running: Option<&Place>) -> Verdict {
    running.map_or(Ok(()), |it| broken(format!("{} reboots with {}", host_name(it.host), SERVICES[it.service])))
}

/// Checks that all instances run with the releases of the file, and that no procedure is left.
pub(super) fn planned_work_is_completed(file: &PlannedFile, services: &Services, status: &Summary) -> Verdict {
    let count = |service| {
        let release = file.releases.get(service).copied().unwrap_or_default();
        services.instances(service).filter(|(_, it)| it.release == release).count()
    };
    let counts: Vec<usize> = (0..SERVICES.len()).map(count).chain([services.sidecars.len()]).collect();
    let sidecars = file.replicas * file.members.len().saturating_sub(1);
    let risk = status.risks.iter().find(|it| it.kind == ProblemKind::RollOut);
    match counts == [file.hosts.len(), file.replicas, 1, 1, sidecars] && status.procedures.is_empty() && risk.is_none()
    {
        true => Ok(()),
        false => Err(Violation::new(
            "planned_work_is_completed",
            format!("{counts:?} run; {:?} {risk:?}", status.procedures),
        )),
    }
}
