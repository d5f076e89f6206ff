//! Reports of devices that a node is off. A report is wrong if the node replies to it, or returns without a boot.
//!
//! Only the node can prove this: that the cluster has not lost it yet shows nothing, because it may have lost its power
//! a moment ago. Wrong reports are stored, so that they also count at a cold start.

use crate::{ChangeNews, Cib, Cluster, Fencing, FencingMut, FencingStatus, NodeStatus, ViewContext};
use config::{DeviceId, NodeId, ResourceId};
use fencing::{FencingAttempt, FencingPurpose, FencingRequest, OffReport, ReportSource};
use membership::Incarnation;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// Maximum number of wrong reports whose wiring is no longer in the cluster file. A roll-back can bring it back.
const MAX_UNUSED_REPORTS: usize = 32;

/// Report that may still turn out to be wrong.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OpenReport {
    report: OffReport,
    /// Identity of the host's boot at that time; empty if it is not known.
    boot: String,
    /// `true` while the host may still be losing its power. A reply would prove nothing.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_recent: bool,
    /// Services of a remote node at that time. Unlike a member, it does not bring its own status when it returns.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    services: BTreeSet<ResourceId>,
}

impl OpenReport {
    /// Returns `true` if the host was never off between the report and this run of its daemon.
    fn is_disproved_by(&self, incarnation: Incarnation, boot: &str) -> bool {
        self.report.incarnation == incarnation || !boot.is_empty() && self.boot == boot
    }
}

impl FencingStatus {
    /// Records that the node of a confirmation has had the time to lose its power.
    pub(crate) fn ask_for_reply(&mut self, number: u64) {
        self.off_reports.entry(number).and_modify(|open| open.is_recent = false);
    }

    /// Prevents that a running test of this node gives its devices their trust back.
    pub(crate) fn end_retest(&mut self, node: &NodeId) {
        self.open.values_mut().for_each(|request| request.is_retest &= request.target != *node);
    }
}

impl Cluster<'_> {
    /// Returns `true` if a false confirmation for this node would start nothing twice.
    pub(crate) fn is_empty_node(self, node: &NodeId) -> bool {
        self.runs_nothing(node) && self.nodes.get(node).is_none_or(NodeStatus::is_idle)
    }
}

impl<'c> Fencing<'c> {
    /// Returns the numbers of the reports that the present daemon of a node disproves by a reply.
    pub fn reports_to_disprove(self, node: &NodeId) -> impl Iterator<Item = u64> {
        let reports = self.status.off_reports.iter();
        let is_online = move || self.cluster.nodes.online_incarnation(node).is_some();
        reports
            .filter(move |(_, open)| !open.is_recent && open.report.target == *node && is_online())
            .map(|(number, _)| *number)
    }

    /// Returns the numbers of the confirmations whose node is online, and still has time to lose its power.
    pub fn recent_reports(self) -> impl Iterator<Item = u64> {
        let recent = self.status.off_reports.iter().filter(|(_, open)| open.is_recent);
        recent
            .filter(move |(_, open)| self.cluster.nodes.online_incarnation(&open.report.target).is_some())
            .map(|(number, _)| *number)
    }

    /// Returns the reason why a device is not called to fence a node.
    pub(crate) fn barred_because(self, target: &NodeId, device: &DeviceId) -> Option<String> {
        fencing::barred_because(self.cluster.config, &self.status.wrong, target, device)
    }

    /// Returns the nodes that have a device which was wrong about them, and no level without a barred device.
    pub fn distrusted_nodes(self) -> impl Iterator<Item = &'c NodeId> {
        self.wrong_reports().map(|report| &report.target).filter(move |node| {
            let mut levels = self.cluster.config.levels.get(*node).into_iter().flatten();
            levels.all(|level| level.devices.iter().any(|device| self.barred_because(node, device).is_some()))
        })
    }

    /// Returns the first level with a device that was wrong, if a fencing for this purpose would call it.
    pub(crate) fn level_to_retest(self, target: &NodeId, purpose: FencingPurpose) -> Option<usize> {
        self.cluster.nodes.online_incarnation(target).filter(|_| purpose == FencingPurpose::Test)?;
        let is_wrong =
            |name: &DeviceId| self.cluster.config.devices[name].enabled && self.barred_because(target, name).is_some();
        self.cluster.config.levels.get(target)?.iter().position(|level| level.devices.iter().any(is_wrong))
    }

    /// Returns the open requests for the fencer. A node can be lost for another reason during a test, so a device that
    /// was wrong is tested only as long as the node is empty.
    pub fn requests_to_run(self) -> Vec<FencingRequest> {
        let checked = |request: &FencingRequest| FencingRequest {
            is_retest: request.is_retest && self.cluster.is_empty_node(&request.target),
            ..request.clone()
        };
        self.status.open.values().map(checked).collect()
    }

    /// Returns the wrong reports of the devices in the cluster file.
    pub fn wrong_reports(self) -> impl Iterator<Item = &'c OffReport> {
        self.status.wrong.iter().filter(move |report| report.applies_to(self.cluster.config))
    }

    /// Returns the confirmations for nodes that are still online.
    pub fn doubtful_confirmations(self) -> impl Iterator<Item = &'c OffReport> {
        let reports = self.status.off_reports.values().map(|open| &open.report);
        reports.filter(move |report| {
            report.is_confirmation() && self.cluster.nodes.online_incarnation(&report.target).is_some()
        })
    }
}

impl FencingMut<'_> {
    /// Records a report on a node that is still online or lost.
    pub(crate) fn record_off_report(&mut self, report: &OffReport) {
        let (fencing, target) = (&*self.status, &report.target);
        // The cluster itself may have switched off one of several power supplies.
        let is_expected = fencing.open.values().any(|request| request.target == *target)
            || report.devices.keys().any(|device| self.status.may_have_left_off(target, device));
        let is_known = fencing.off_reports.values().any(|it| it.report == *report);
        if self.cluster.nodes.last_incarnation(target) != Some(report.incarnation)
            || !report.applies_to(self.cluster.config)
            || is_known
            || (is_expected || fencing.wrong.contains(report)) && !report.is_confirmation()
        {
            return;
        }
        let boot = self.cluster.nodes[target].boot.clone();
        let mut services = self.cluster.possibly_running(target);
        services.retain(|_| self.cluster.config.is_remote(target));
        let open = OpenReport { report: report.clone(), boot, is_recent: report.is_confirmation(), services };
        let fencing = &mut *self.status;
        fencing.off_reports.insert(fencing.next, open);
        fencing.next += 1;
    }

    /// Records the report of a successful attempt. A test gives its devices their trust back.
    pub(crate) fn record_confirmation(&mut self, attempt: &FencingAttempt, is_test: bool) {
        let was_tested = |report: &OffReport| attempt.wirings.values().any(|it| report.is_from(&attempt.target, *it));
        self.status.wrong.retain(|report| !(is_test && was_tested(report)));
        if let Some(report) = attempt.off_report() {
            self.record_off_report(&report);
        }
    }

    /// Decides the reports on a node that joins. A member proves by its hello that it runs. A remote node must reply,
    /// because a member may report a connection that has ended since.
    pub(crate) fn decide_reports(&mut self, node: &NodeId, incarnation: Incarnation, boot: &str) {
        let is_empty = !self.cluster.nodes[node].has_active_service();
        // A watchdog spares a host that has stopped its services in time.
        let is_spared = |it: &OpenReport| is_empty && it.report.has_watchdog(self.cluster.config);
        let is_wrong = |it: &OpenReport| it.is_disproved_by(incarnation, boot) && !is_spared(it);
        let reports = &mut self.status.off_reports;
        reports.retain(|_, open| open.report.target != *node || is_wrong(open));
        if self.cluster.config.is_remote(node) {
            reports.values_mut().for_each(|open| open.is_recent &= open.report.target != *node);
            let own: Vec<OffReport> =
                self.read().doubtful_confirmations().filter(|it| it.target == *node).cloned().collect();
            own.iter().for_each(|report| self.restore_power(report));
        } else {
            let wrong: Vec<_> = reports.extract_if(.., |_, open| open.report.target == *node).collect();
            wrong.into_iter().for_each(|(_, open)| self.distrust(open.report));
        }
    }

    /// Handles a fencing by the last member, if that one waits to be fenced itself. The lost node may have switched
    /// itself off, and would do so after each boot. No third member can get a confirmation that proves it.
    pub(crate) fn record_lost_caller(&mut self, attempt: &FencingAttempt) {
        let (target, callers) = (attempt.by.clone(), [attempt.target.clone()]);
        if self.cluster.online_members() != [target.clone()] || self.cluster.config.is_remote(&attempt.target) {
            return;
        }
        let Some(request) = self.status.open.values_mut().find(|it| it.target == target) else { return };
        if request.lost_member.take_if(|it| *it == attempt.target).is_none() {
            return;
        }
        let level = fencing::next_attempt(self.cluster.config, &callers, request).and_then(|it| it.level);
        let devices = level.into_iter().flat_map(|it| &it.devices).map(|name| &self.cluster.config.devices[name]);
        let switches = devices.filter(|device| !device.needs_watchdog());
        let devices: BTreeMap<DeviceId, u64> =
            switches.filter_map(|it| Some((it.name.clone(), fencing::wiring(it, &target)?))).collect();
        if std::mem::replace(&mut request.has_lost_caller, true)
            && let Some(incarnation) = request.incarnation.filter(|_| !devices.is_empty())
        {
            self.distrust(OffReport { target, incarnation, devices, source: ReportSource::LostCaller });
        }
    }

    /// Switches on what the devices of an open request have switched off instead of their node.
    fn restore_power(&mut self, report: &OffReport) {
        let request = self.status.open.values().find(|request| request.target == report.target);
        if let Some(request) = request.filter(|_| report.is_confirmation()) {
            self.add_power_on(&report.target, request.id, report.devices.keys().cloned().collect(), 0);
        }
    }

    fn distrust(&mut self, report: OffReport) {
        self.restore_power(&report);
        self.status.end_retest(&report.target);
        let wrong = &mut self.status.wrong;
        wrong.retain(|known| (&known.target, &known.devices) != (&report.target, &report.devices));
        wrong.push(report);
    }

    /// Drops the open reports of devices whose wiring has changed, and the oldest wrong ones.
    pub(crate) fn drop_outdated_reports(&mut self) {
        let unused = self.status.wrong.len() - self.read().wrong_reports().count();
        let fencing = &mut *self.status;
        fencing.off_reports.retain(|_, open| open.report.applies_to(self.cluster.config));
        let oldest = fencing.wrong.extract_if(.., |report| !report.applies_to(self.cluster.config));
        oldest.take(unused.saturating_sub(MAX_UNUSED_REPORTS)).for_each(drop);
    }
}

impl Cib {
    /// Records a fenced node as a survivor if it returns without a boot, or `has_services` by its own status.
    pub(crate) fn record_survivor(&mut self, name: &NodeId, incarnation: Incarnation, has_services: bool) {
        let (fencing, Some(node)) = (&mut self.status.fencing, self.status.nodes.get_mut(name)) else { return };
        let own = fencing.off_reports.values().filter(|it| it.report.target == *name && it.report.is_confirmation());
        let mut reports = Vec::from_iter(own.filter(|it| it.is_disproved_by(incarnation, &node.boot)).cloned());
        let services = reports.iter().flat_map(|it| &it.services);
        services.filter(|id| self.config.resources.contains_key(id.base_name())).for_each(|id| node.require_probe(id));
        if has_services || !reports.is_empty() {
            reports.retain(|it| it.report.has_watchdog(&self.config));
            fencing.survivors.insert(name.clone(), reports);
        }
    }

    /// Distrusts the watchdogs of survivors that run services, and drops the survivors that run nothing. Returns `true`
    /// if a watchdog was wrong.
    pub(crate) fn follow_survivors(&mut self) -> bool {
        let mut was_wrong = false;
        for (name, mut reports) in std::mem::take(&mut self.status.fencing.survivors) {
            let Some(incarnation) = self.status.nodes.last_incarnation(&name) else { continue };
            reports.retain(|open| open.is_disproved_by(incarnation, &self.status.nodes[&name].boot));
            if self.status.nodes[&name].has_active_service() {
                was_wrong |= !reports.is_empty();
                reports.drain(..).for_each(|open| self.fencing_mut().distrust(open.report));
            }
            if !self.cluster().runs_nothing(&name) {
                self.status.fencing.survivors.insert(name, reports);
            }
        }
        was_wrong
    }

    /// Records the reply of a node to a report.
    pub(crate) fn disprove_report(&mut self, node: &NodeId, number: u64, context: ViewContext) -> Option<ChangeNews> {
        self.status.fencing.off_reports.get(&number).filter(|open| open.report.target == *node)?;
        let OpenReport { report, .. } = self.status.fencing.off_reports.remove(&number)?;
        self.fencing_mut().distrust(report.clone());
        if context.quorate {
            self.create_version(context);
        }
        Some(ChangeNews::DeviceWrong(report))
    }
}
