//! Fencing requests: checks, attempts and results.

use crate::apply::require_quorum;
use crate::{ChangeNews, Cib, Cluster, Fencing, FencingMut, NodeState, ViewContext};
use api::RefusedChange;
use api::control::Refusal;
use config::{Confirm, DeviceId, FencingAction, NodeId, ResourceId};
use fencing::{FencingAttempt, FencingPurpose, FencingRequest, HistoryEntry, RequestId};
use membership::Incarnation;
use std::collections::BTreeSet;
use std::time::Duration;

/// Rounds of attempts for a node that has left during its fencing, about 150 s. The agent of a cloud fails while the
/// host shuts down.
const ROUNDS_AFTER_LEAVING: usize = 10;

impl Cluster<'_> {
    /// Returns the members that may call fence devices, if their partition has quorum.
    pub fn online_members(self) -> Vec<NodeId> {
        let members = self.config.ring_nodes().map(|node| &node.name);
        members.filter(|node| self.nodes.online_incarnation(node).is_some()).cloned().collect()
    }

    /// Returns the wall clock at which the next attempt is due, if the request pauses before it.
    pub fn next_attempt_ms(self, request: &FencingRequest) -> Option<u64> {
        let pause = fencing::next_attempt(self.config, &self.online_members(), request)?.pause;
        (!pause.is_zero()).then(|| request.failed_ms.saturating_add(pause.as_secs() * 1000))
    }
}

impl<'c> Fencing<'c> {
    /// Checks that an operator may fence a node. Returns the incarnation to fence, or `None` if the node was never
    /// seen.
    pub fn may_fence(self, target: &NodeId, purpose: FencingPurpose) -> Result<Option<Incarnation>, RefusedChange> {
        self.cluster.check_node(target)?;
        let refuse = |why: &str, hint: Option<&str>| {
            Err(RefusedChange::new(Refusal::Invalid, format!("{target} was not fenced: {why}"), hint))
        };
        if !self.cluster.config.properties.fencing_enabled {
            return refuse("fencing is disabled", Some("to enable it: paceline property set fencing-enabled=true"));
        }
        if self.cluster.config.levels.get(target).is_none_or(Vec::is_empty)
            && self.cluster.config.guest_of(target).is_none()
        {
            let hint = format!(
                "to add a device: paceline fencing create NAME AGENT nodes={target}; until then, switch it off by hand"
            );
            return refuse("no fence device is configured for it", Some(&hint));
        }
        if let Some(device) = self.disabled_device(target) {
            let hint = format!("to enable it: paceline fencing enable {device}");
            return refuse(&format!("its fence device {device} is disabled"), Some(&hint));
        }
        if self.level_to_retest(target, purpose).is_some() && !self.cluster.is_empty_node(target) {
            let hint = format!("move them away first: paceline node standby {target} --wait");
            return refuse("a device was wrong about it, so a test could start its services twice", Some(&hint));
        }
        match self.cluster.nodes.get(target).map(|node| node.state) {
            Some(NodeState::Online { incarnation } | NodeState::Lost { incarnation }) => Ok(Some(incarnation)),
            Some(NodeState::Unseen) | None => Ok(None),
            // Its host may run without a daemon, or be about to boot.
            Some(NodeState::Offline)
                if purpose == FencingPurpose::SwitchOff && self.cluster.config.guest_of(target).is_none() =>
            {
                Ok(None)
            }
            Some(NodeState::Offline) => refuse("it is off already", None),
        }
    }

    /// Returns a disabled device of a node, if disabled devices leave it no level.
    fn disabled_device(self, target: &NodeId) -> Option<&'c DeviceId> {
        let config = self.cluster.config;
        let is_disabled = |device: &&DeviceId| config.devices.get(*device).is_some_and(|it| !it.enabled);
        let needed = config.levels.get(target)?.iter().map(|level| {
            let is_lost = level.confirm == Confirm::All || level.devices.iter().all(|it| is_disabled(&it));
            level.devices.iter().find(is_disabled).filter(|_| is_lost)
        });
        needed.collect::<Option<Vec<_>>>()?.into_iter().next()
    }
}

impl FencingMut<'_> {
    fn new_request(
        &mut self,
        target: &NodeId,
        incarnation: Option<Incarnation>,
        purpose: FencingPurpose,
    ) -> FencingRequest {
        let id = RequestId(self.status.next);
        self.status.next += 1;
        let request = FencingRequest::new(id, target.clone(), incarnation, self.votes.fencing_action(target, purpose));
        FencingRequest { purpose, then_on: self.status.take_power_on(target), ..request }
    }

    /// Confirms the test of a watchdog if its node returns with another boot during the first attempt. Returns `true`
    /// if so. A boot proves nothing about other devices: a node with a watchdog resets itself for any request.
    pub(crate) fn confirm_self_reset(&mut self, node: &NodeId, boot: &str) -> bool {
        let Cluster { config, nodes, .. } = self.cluster;
        let Some(request) = self.status.open.values().find(|it| it.target == *node).cloned() else { return false };
        let level = config.levels.get(node).and_then(|levels| levels.get(request.first_level));
        let Some([device]) = level.map(|it| it.devices.as_slice()) else { return false };
        let was_online = nodes.online_incarnation(node).is_some() || request.lost_member.as_ref() == Some(node);
        let is_proof = (request.purpose, request.failed_attempts) == (FencingPurpose::Test, 0)
            && config.devices[device].needs_watchdog()
            && self.read().watchdog_timeout(node).is_some()
            && was_online
            && ![boot, ""].contains(&nodes[node].boot.as_str())
            && !boot.is_empty();
        if is_proof {
            let attempt = FencingAttempt { devices: vec![device.clone()], ..request.attempt_by(node.clone()) };
            let wiring = fencing::wiring(&config.devices[device], node).filter(|_| request.is_retest);
            self.status.wrong.retain(|report| !wiring.is_some_and(|it| report.is_from(node, it)));
            self.status.add_fencing(history_entry(&request, Some(&attempt), request.wall_ms));
            self.status.open.remove(&request.id);
            self.begin_power_on(&request, 0);
        }
        is_proof
    }

    /// Closes a request that has failed with all levels on all members, if no service needs it. Returns `true` if so.
    fn close_optional_request(&mut self, request: &FencingRequest, view: u64) -> bool {
        let round = fencing::attempts_per_round(self.cluster.config, &self.cluster.online_members(), &request.target);
        let is_optional = self.cluster.nodes.is_off(&request.target)
            || request.purpose == FencingPurpose::Test
                && self.cluster.nodes.online_incarnation(&request.target).is_some();
        let has_left = self.cluster.nodes.is_off(&request.target) && request.incarnation.is_some();
        let is_trusted = self.read().wrong_reports().all(|report| report.target != request.target);
        let rounds = if has_left && is_trusted { ROUNDS_AFTER_LEAVING } else { 1 };
        let is_over = is_optional && request.failed_attempts as usize >= rounds * round;
        if is_over {
            self.status.open.remove(&request.id);
            self.begin_power_on(request, view);
        }
        is_over
    }
}

impl Cib {
    /// Requests fencing of a node. Returns `None` if it is not allowed, requested already, or for an earlier
    /// incarnation. A request to switch off changes an open one.
    pub fn request_fencing(
        &mut self,
        target: &NodeId,
        incarnation: Option<Incarnation>,
        purpose: FencingPurpose,
        failed: &BTreeSet<ResourceId>,
        reason: &str,
        wall_ms: u64,
    ) -> Option<ChangeNews> {
        let state = self.status.nodes.get(target)?.state;
        let meant = match state {
            NodeState::Unseen => incarnation.is_none(),
            NodeState::Online { incarnation: known } | NodeState::Lost { incarnation: known } => {
                incarnation == Some(known)
            }
            NodeState::Offline => purpose == FencingPurpose::SwitchOff && incarnation.is_none(),
        };
        if let Some(open) = self.status.fencing.open.values_mut().find(|request| request.target == *target) {
            if purpose == FencingPurpose::SwitchOff {
                (open.purpose, open.action) = (purpose, FencingAction::Off);
            }
            return None;
        }
        if !meant || !self.config.properties.fencing_enabled {
            return None;
        }
        if !self.fencing().may_be_fenced_for(target, failed) {
            return None;
        }
        let retested = self.fencing().level_to_retest(target, purpose);
        let request = FencingRequest {
            reason: reason.to_owned(),
            wall_ms,
            head_start: self.fencing().fencing_delay(target),
            first_level: retested
                .or(self.fencing().failed_level(target).filter(|_| purpose == FencingPurpose::Test))
                .unwrap_or(0),
            is_retest: retested.is_some(),
            ..self.fencing_mut().new_request(target, incarnation, purpose)
        };
        self.status.fencing.open.insert(request.id, request.clone());
        if matches!(state, NodeState::Lost { .. }) {
            self.count_loss(target, wall_ms);
        }
        Some(ChangeNews::FencingRequested(request))
    }

    /// Records an attempt that was delivered in the view with this ring number.
    pub(crate) fn record_fencing_attempt(
        &mut self,
        attempt: &FencingAttempt,
        wall_ms: u64,
        view: u64,
    ) -> Option<ChangeNews> {
        let request = self.status.fencing.open.get_mut(&attempt.request)?;
        let is_meant = attempt.target == request.target && attempt.incarnation == request.incarnation;
        if !is_meant || attempt.number != request.failed_attempts {
            return None;
        }
        request.then_on.retain(|device| !attempt.then_on.contains(device));
        request.then_on.splice(..0, attempt.then_on.iter().cloned());
        if attempt.result.is_err() {
            request.failed_attempts = request.failed_attempts.saturating_add(1);
            (request.is_retest, request.lost_member, request.has_lost_caller) = (false, None, false);
            (request.last_failure, request.failed_ms) = (Some(attempt.clone()), wall_ms);
            let request = request.clone();
            self.status.fencing.add_fencing(history_entry(&request, Some(attempt), wall_ms));
            let is_closed = self.fencing_mut().close_optional_request(&request, view);
            return Some(ChangeNews::FencingFailed { target: request.target, attempt: attempt.clone(), is_closed });
        }
        let request = request.clone();
        self.fencing_mut().record_confirmation(attempt, request.is_retest);
        self.status.fencing.drop_failed_answers(attempt);
        self.fencing_mut().record_lost_caller(attempt);
        let news = self.close_fencing_request(attempt.request, Some(attempt), wall_ms);
        self.fencing_mut().begin_power_on(&request, view);
        news
    }

    /// Closes the request for a node that was fenced or confirmed as off. The node becomes offline unless it has
    /// restarted.
    fn close_fencing_request(
        &mut self,
        id: RequestId,
        attempt: Option<&FencingAttempt>,
        wall_ms: u64,
    ) -> Option<ChangeNews> {
        let request = self.status.fencing.open.remove(&id)?;
        let sent = self.status.nodes.possibly_migrated(&self.definitions, &request.target);
        // A node that leaves with unmanaged services disarms its watchdog. In maintenance mode, it is guarded only if
        // it was off.
        let is_watchdog = |name: &DeviceId| self.config.devices.get(name).is_some_and(config::Device::needs_watchdog);
        let may_run_unmanaged = request.incarnation.is_none()
            && attempt.is_some_and(|it| it.devices.iter().any(is_watchdog))
            && !self.cluster().is_in_maintenance(&request.target);
        if let Some(node) = self.status.nodes.get_mut(&request.target) {
            let same = match node.state {
                NodeState::Unseen => request.incarnation.is_none(),
                NodeState::Online { incarnation } | NodeState::Lost { incarnation } => {
                    request.incarnation == Some(incarnation)
                }
                NodeState::Offline => true,
            };
            if same {
                node.mark_offline();
                node.was_fenced = true;
                self.recheck_resources(&sent);
                self.replace_marks(&request.target, may_run_unmanaged.then_some(crate::Mark::Failed));
                if attempt.is_none() || self.cluster().manages_nothing(&request.target) {
                    self.probe_maintenance_nodes(None);
                }
            }
        }
        let entry = history_entry(&request, attempt, wall_ms);
        self.status.fencing.add_fencing(entry.clone());
        Some(ChangeNews::Fenced { entry, incarnation: request.incarnation, repeats: self.status.end_migrations() })
    }

    /// Checks that an operator may confirm a node as off: it must not be online.
    pub fn may_confirm_off(&self, target: &NodeId) -> Result<(), RefusedChange> {
        if !self.status.strays.contains(target) {
            self.cluster().check_node(target)?;
        }
        if self.online_incarnation(target).is_none() {
            return Ok(());
        }
        let message = format!("{target} was not confirmed as off: it is online");
        let hint = format!("to fence it: paceline fencing fence {target}");
        Err(RefusedChange::new(Refusal::Invalid, message, Some(&hint)))
    }

    pub(crate) fn confirm_fenced(
        &mut self,
        target: &NodeId,
        wall_ms: u64,
        user: Option<&str>,
        context: ViewContext,
    ) -> Result<Option<ChangeNews>, RefusedChange> {
        if self.votes().opponent() != Some(target) {
            require_quorum(context, &format!("{target} was not confirmed as off"))?;
        }
        self.may_confirm_off(target)?;
        let news = self.mark_confirmed_off(target, wall_ms, user);
        self.store_fencings(context);
        Ok(news)
    }

    /// Records an operator's confirmation that a node is off, unless it is online or already known to be off.
    pub(crate) fn mark_confirmed_off(
        &mut self,
        target: &NodeId,
        wall_ms: u64,
        user: Option<&str>,
    ) -> Option<ChangeNews> {
        self.status.strays.remove(target);
        let incarnation = match self.status.nodes.get(target).map_or(NodeState::Unseen, |node| node.state) {
            NodeState::Offline if self.has_failed_mark(target) => None,
            NodeState::Offline if crate::awaited_reboot(self, wall_ms) == Some(target) => None,
            NodeState::Online { .. } | NodeState::Offline => return None,
            NodeState::Unseen => None,
            NodeState::Lost { incarnation } => Some(incarnation),
        };
        let open =
            self.status.fencing.open.values().find(|request| request.target == *target).map(|request| request.id);
        let id = open.unwrap_or_else(|| {
            let reason = "confirmed by an operator".to_owned();
            let request = FencingRequest {
                reason,
                wall_ms,
                ..self.fencing_mut().new_request(target, incarnation, FencingPurpose::Fence)
            };
            let id = request.id;
            self.status.fencing.open.insert(id, request);
            id
        });
        self.status.fencing.open.get_mut(&id)?.user = user.map(str::to_owned);
        self.close_fencing_request(id, None, wall_ms)
    }
}

/// Builds the history entry for an attempt, or for an operator's confirmation (without an attempt).
fn history_entry(request: &FencingRequest, attempt: Option<&FencingAttempt>, wall_ms: u64) -> HistoryEntry {
    HistoryEntry {
        request: request.id,
        target: request.target.clone(),
        // After an "off", the request decides if "on" follows.
        action: attempt.filter(|it| it.then_on.is_empty()).map_or(request.action, |attempt| attempt.action),
        by: attempt.map(|attempt| attempt.by.clone()),
        devices: attempt.map(|attempt| attempt.devices.clone()).unwrap_or_default(),
        result: attempt.map_or(Ok(()), |attempt| attempt.result.clone()),
        wall_ms,
        elapsed: attempt.map_or(Duration::ZERO, |attempt| attempt.elapsed),
        reason: request.reason.clone(),
        user: request.user.clone(),
    }
}
