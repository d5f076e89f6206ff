//! Readiness for fencing: whether each node could be fenced now. [`Fencing::device_problem`] judges each device from
//! checks, attempts and wrong reports.

use crate::{ChangeNews, Cib, Fencing, FencingMut, FencingStatus, Generation, NodeState, ViewContext};
use api::control::Refusal;
use api::{DeviceAnswer, DeviceReadiness, Readiness, RefusedChange, WatchdogCheck};
use config::{Config, Confirm, Device, DeviceId, Level, NodeId, describe_pause_risk};
use fencing::{DeviceCheck, FencingAttempt, sbd, watchdog};
use membership::Incarnation;
use std::collections::BTreeSet;
use std::time::Duration;

impl FencingStatus {
    fn failed_call(&self, node: &NodeId, device: &DeviceId) -> Option<&DeviceCheck> {
        self.failed_calls.iter().find(|call| call.target == *node && call.device == *device)
    }

    /// Drops the errors of devices that have just fenced a node.
    pub(crate) fn drop_failed_answers(&mut self, attempt: &FencingAttempt) {
        let was_called =
            |check: &DeviceCheck| check.target == attempt.target && attempt.devices.contains(&check.device);
        self.answers.retain(|answer| answer.check.result.is_ok() || !was_called(&answer.check));
        self.failed_calls.retain(|call| !was_called(call));
    }
}

impl<'c> Fencing<'c> {
    /// Returns for each node that needs a fence device whether it could be fenced now.
    #[must_use]
    pub fn readiness(self) -> Vec<Readiness> {
        let nodes = self.cluster.config.nodes.values().filter(|node| node.needs_fence_device()).map(|node| &node.name);
        let readiness = nodes.map(|node| {
            let levels = self.cluster.config.levels.get(node).into_iter().flatten();
            let device = |device: &DeviceId| DeviceReadiness {
                device: device.clone(),
                problem: self.device_problem(node, device),
                uses_watchdog: self.cluster.config.devices.get(device).is_some_and(Device::needs_watchdog),
                answers: self.device_answers(node, device).cloned().collect(),
            };
            Readiness {
                node: node.clone(),
                missing: self.missing_to_fence(node),
                proven: self.cluster.config.levels.get(node).into_iter().flatten().any(|level| {
                    let answers = |device: &DeviceId| {
                        self.device_problem(node, device).is_none()
                            && self.device_answers(node, device).next().is_some()
                    };
                    match level.confirm {
                        Confirm::All => level.devices.iter().all(answers),
                        Confirm::Any => level.devices.iter().any(answers),
                    }
                }),
                last_fenced_ms: self.last_fencing(node).map(|entry| entry.wall_ms),
                levels: levels.map(|level| level.devices.iter().map(device).collect()).collect(),
                next_attempt_ms: (self.status.open.values().find(|request| request.target == *node))
                    .and_then(|request| self.cluster.next_attempt_ms(request)),
                is_switching_on: self.status.is_switching_on(node),
                on_failure: self.status.power_on.get(node).and_then(|it| it.last_failure.clone()),
                armed: self.watchdog_timeout(node),
                unarmed: self.cluster.config.devices.keys().find_map(|device| self.watchdog_problem(node, device)),
            }
        });
        readiness.collect()
    }

    /// Returns the first reason why a node cannot be fenced now. Returns `None` if a level would work, as far as its
    /// devices were checked.
    #[must_use]
    pub fn missing_to_fence(self, node: &NodeId) -> Option<String> {
        let Some(levels) = self.cluster.config.levels.get(node).filter(|levels| !levels.is_empty()) else {
            return Some("no fence device is configured for it".to_owned());
        };
        let refusal = |device: &DeviceId| self.device_problem(node, device);
        let fails = |level: &Level| match level.confirm {
            Confirm::All => level.devices.iter().find_map(refusal),
            Confirm::Any => level.devices.iter().map(refusal).collect::<Option<Vec<String>>>()?.into_iter().next(),
        };
        let missing: Option<Vec<String>> = levels.iter().map(fails).collect();
        missing?.into_iter().next()
    }

    /// Returns the reason why a device cannot fence a node: it is not called for it, or has failed for all members.
    pub fn device_problem(self, node: &NodeId, device: &DeviceId) -> Option<String> {
        let untested = || {
            let why = self.status.failed_call(node, device)?.result.as_ref().err()?;
            Some(format!("{why}; after the repair: paceline fencing test {node}"))
        };
        let unsafe_use =
            || self.watchdog_problem(node, device).or_else(|| self.lock_out_problem(self.cluster.config, node, device));
        self.barred_because(node, device).or_else(unsafe_use).or_else(untested).or_else(|| {
            let answers = || self.device_answers(node, device);
            let first = answers().next().filter(|_| answers().all(|it| it.check.result.is_err()))?;
            first.check.result.clone().err()
        })
    }

    /// Returns the last check of its watchdog that an online node has reported.
    fn watchdog_check(self, node: &NodeId) -> Option<&'c WatchdogCheck> {
        self.cluster.nodes.online_incarnation(node).and(self.cluster.nodes.get(node)?.watchdog.as_ref())
    }

    fn lock_out_problem(self, config: &Config, node: &NodeId, device: &DeviceId) -> Option<String> {
        config.lock_out_problem(node, device, |it| self.status.agents.get(&it.agent).is_some_and(Option::is_some))
    }

    /// Returns `true` if an online node has reported that it is a virtual machine.
    #[must_use]
    pub fn is_virtual(self, node: &NodeId) -> bool {
        self.watchdog_check(node).is_some_and(|it| it.is_virtual)
    }

    /// Returns the watchdog or SBD device that would confirm this virtual machine as off while it is paused, unless the
    /// cluster file accepts that.
    #[must_use]
    pub fn pause_risk(self, node: &NodeId) -> Option<&'c Device> {
        self.is_virtual(node).then(|| self.cluster.config.unaccepted_watchdog(node))?
    }

    /// Refuses a cluster file with a new risk of fencing that it does not accept, and that only the hosts can show.
    pub fn check_new_risks(self, config: &Config) -> Result<(), RefusedChange> {
        let refuse = |why: String, hint: Option<&str>| {
            Err(RefusedChange::new(Refusal::Invalid, format!("nothing was changed: {why}"), hint))
        };
        for node in config.levels.keys().filter(|node| self.is_virtual(node) && self.pause_risk(node).is_none()) {
            if let Some((why, hint)) = config.unaccepted_watchdog(node).map(|it| describe_pause_risk(node, it)) {
                return refuse(why, Some(&hint));
            }
        }
        let pairs = config.devices.values().flat_map(|it| it.plugs.keys().map(|node| (node, &it.name)));
        let mut new = pairs.filter(|(node, device)| self.lock_out_problem(self.cluster.config, node, device).is_none());
        new.find_map(|(node, device)| self.lock_out_problem(config, node, device))
            .map_or(Ok(()), |why| refuse(why, None))
    }

    /// Returns the first level with a device that has failed to fence the running node.
    pub(crate) fn failed_level(self, node: &NodeId) -> Option<usize> {
        let has_failed =
            |level: &Level| level.devices.iter().any(|device| self.status.failed_call(node, device).is_some());
        self.cluster.config.levels.get(node)?.iter().position(has_failed)
    }

    /// Returns the replies of a device that still count.
    fn device_answers(self, target: &NodeId, device: &DeviceId) -> impl Iterator<Item = &'c DeviceAnswer> {
        let counts = self.barred_because(target, device).is_none() && self.watchdog_problem(target, device).is_none();
        let about = move |it: &&DeviceAnswer| counts && it.check.target == *target && it.check.device == *device;
        self.status
            .answers
            .iter()
            .filter(about)
            .filter(move |answer| self.cluster.nodes.online_incarnation(&answer.check.by).is_some())
    }

    /// Returns the watchdog timeout of a node that resets itself when it loses contact. With `two-node`, an
    /// isolated node may consider itself the survivor and not reset, unless it receives the request through its SBD
    /// disks.
    pub(crate) fn watchdog_timeout(self, node: &NodeId) -> Option<Duration> {
        let is_decided =
            !self.votes.roll().electorates().any(|it| it.two_node) || sbd::slot_of(self.cluster.config, node).is_some();
        self.armed_timeout(node).filter(|_| is_decided)
    }

    /// Returns the timeout with which the last daemon of a node has armed its watchdog. A node that was not seen since
    /// the cold start has done so, or runs nothing, if it is stored as guarded.
    fn armed_timeout(self, node: &NodeId) -> Option<Duration> {
        if self.cluster.nodes.get(node)?.state == NodeState::Unseen {
            return Some(watchdog::watchdog_of(self.cluster.config, self.guarded.get(node)?)?.timeout);
        }
        let (incarnation, timeout) = self.status.armed.get(node)?;
        (self.cluster.nodes.last_incarnation(node) == Some(*incarnation)).then_some(*timeout)
    }

    /// Returns the next value of [`Durable::guarded`](crate::Durable::guarded). A node that is off starts nothing
    /// before a later version is secured. While quorum is forced, missing nodes may have a quorum of their own.
    pub(crate) fn guarded_nodes(self) -> BTreeSet<NodeId> {
        let nodes = self.cluster.nodes.keys().filter(|_| self.votes.forced.is_none());
        let nodes = nodes.filter(|node| self.cluster.nodes.is_off(node) || self.armed_timeout(node).is_some());
        nodes.filter(|node| watchdog::watchdog_of(self.cluster.config, node).is_some()).cloned().collect()
    }

    /// Returns the reason why a device that needs the watchdog of a node cannot rely on it.
    fn watchdog_problem(self, node: &NodeId, device: &DeviceId) -> Option<String> {
        let device =
            self.cluster.config.devices.get(device).filter(|it| it.needs_watchdog() && it.plugs.contains_key(node))?;
        let why = match self.cluster.nodes.get(node)?.state {
            _ if self.watchdog_timeout(node).is_some() || sbd::trusts_daemon(device) => return None,
            NodeState::Offline => return None,
            _ if self.cluster.is_in_maintenance(node) => "is not armed in maintenance mode",
            NodeState::Unseen if self.votes.forced.is_some() => "proves nothing after quorum was forced",
            _ if self.armed_timeout(node).is_some() => "proves nothing with two-node",
            NodeState::Unseen => "was not armed with the present settings before the cluster started",
            _ => "is not armed, or not confirmed since a change",
        };
        let hint = format!("; if {node} is off, run: paceline fencing confirm {node}");
        let hint = if self.cluster.nodes.online_incarnation(node).is_some() { "" } else { &hint };
        let reported = self.watchdog_check(node).and_then(|it| it.problem.clone());
        reported.or_else(|| Some(format!("the watchdog of {node} {why}{hint}")))
    }

    /// Returns `true` if an online node must arm a watchdog, and has none that counts. Nothing may start there.
    pub fn lacks_watchdog(self, node: &NodeId) -> bool {
        let armed_by = self.status.armed.get(node).map(|(incarnation, _)| *incarnation);
        self.cluster
            .nodes
            .online_incarnation(node)
            .is_some_and(|it| armed_by != Some(it) || self.pause_risk(node).is_some())
            && watchdog::watchdog_of(self.cluster.config, node).is_some()
            && !self.cluster.is_in_maintenance(node)
    }
}

impl FencingMut<'_> {
    /// Records that a node armed or disarmed its watchdog.
    pub(crate) fn record_watchdog(
        &mut self,
        node: &NodeId,
        incarnation: Incarnation,
        timeout: Option<Duration>,
    ) -> Option<ChangeNews> {
        let now = timeout.map(|timeout| (incarnation, timeout));
        let before = match now {
            Some(now) => self.status.armed.insert(node.clone(), now),
            None => self.status.armed.remove(node),
        };
        // Attempts may have failed because the watchdog was not armed.
        let is_watchdog = |name: &DeviceId| self.cluster.config.devices.get(name).is_some_and(Device::needs_watchdog);
        self.status
            .answers
            .retain(|it| !(it.check.is_attempt && it.check.target == *node && is_watchdog(&it.check.device)));
        (before != now).then(|| ChangeNews::Armed { node: node.clone(), armed: timeout.is_some() })
    }

    /// Records the reply of a fence device to a member.
    pub(crate) fn record_device_check(&mut self, check: &DeviceCheck, wall_ms: u64) {
        let covers =
            self.cluster.config.devices.get(&check.device).is_some_and(|it| it.plugs.contains_key(&check.target));
        if !covers || self.cluster.nodes.online_incarnation(&check.by).is_none() {
            return;
        }
        if check.is_attempt
            && self.cluster.nodes.online_incarnation(&check.target).is_some()
            && !self.cluster.config.devices[&check.device].needs_watchdog()
            && self.status.failed_call(&check.target, &check.device).is_none()
            && self.read().device_answers(&check.target, &check.device).all(|it| it.check.result.is_ok())
        {
            self.status.failed_calls.push(check.clone());
        }
        let is_outdated = |old: &DeviceCheck| {
            (&old.target, &old.device) == (&check.target, &check.device)
                && (old.by == check.by || check.is_attempt && !old.is_attempt)
        };
        let answers = &mut self.status.answers;
        answers.retain(|answer| !is_outdated(&answer.check));
        answers.push(DeviceAnswer { check: check.clone(), wall_ms });
    }

    /// Drops the entries of armed watchdogs for nodes in maintenance mode, which keep running when they lose contact.
    /// An entry must not return if maintenance mode ends while the node is isolated and does not learn of it.
    pub(crate) fn drop_maintenance_watchdogs(&mut self) {
        let armed = self.status.armed.keys();
        let spared: Vec<NodeId> = armed.filter(|node| self.cluster.is_in_maintenance(node)).cloned().collect();
        self.status.armed.retain(|node, _| !spared.contains(node));
    }
}

impl Cib {
    /// Stores the guarded nodes after a change, before which the version was `before`.
    pub(crate) fn store_guarded_nodes(&mut self, news: &ChangeNews, before: Generation, context: ViewContext) {
        if self.durable.generation != before {
            self.durable.guarded = self.fencing().guarded_nodes();
        } else if matches!(news, ChangeNews::Armed { .. })
            && context.quorate
            && self.durable.guarded != self.fencing().guarded_nodes()
        {
            self.create_version(context);
        }
    }

    /// Drops replies of fence devices that the new file changes, and entries of watchdogs that have to be armed again
    /// for it.
    pub(crate) fn drop_outdated_answers(&mut self, before: &Config) {
        self.fencing_mut().drop_outdated_unfencings(before);
        let (devices, nodes) = (&self.config.devices, &self.config.nodes);
        // A node that still reads the old disks does not see messages on the new ones.
        let rule = |config: &Config, node: &NodeId| (watchdog::watchdog_of(config, node), sbd::slot_of(config, node));
        let is_same = |node: &NodeId| rule(&self.config, node) == rule(before, node);
        self.status.fencing.armed.retain(|node, _| is_same(node));
        // An unseen node may feed its watchdog for the `dc-deadtime` that it knows.
        let waits_as_long = self.config.properties.dc_deadtime >= before.properties.dc_deadtime;
        self.durable.guarded.retain(|node| is_same(node) && waits_as_long);
        let applies = |DeviceCheck { device, target, .. }: &DeviceCheck| {
            nodes.contains_key(target)
                && devices.contains_key(device)
                && devices.get(device) == before.devices.get(device)
        };
        self.status.fencing.answers.retain(|answer| applies(&answer.check));
        self.status.fencing.failed_calls.retain(applies);
        self.durable.failed_calls.retain(applies);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{MINORITY, begin, cib_of, from, node};
    use crate::{Applied, CibChange, ViewContext};
    use api::{ForcedQuorum, OverrideEdit};
    use config::NodeMode;

    const FILE: &str = "cluster.name = \"test\"\nnodes.alpha.addresses = [\"10.0.0.1\"]\n\
                        nodes.beta.addresses = [\"10.0.0.2\"]\nnodes.gamma.addresses = [\"10.0.0.3\"]\n\
                        fencing.pdu = { agent = \"fence_pdu\", nodes = [\"gamma\"] }\n";

    #[test]
    fn a_watchdog_counts_in_the_incarnation_that_armed_it_until_maintenance() {
        let mut cib = cib_of(FILE.to_owned());
        let alpha = NodeId::new("alpha").unwrap();
        let timeout = Some(Duration::from_secs(10));
        cib.fencing_mut().record_watchdog(&alpha, Incarnation(7), timeout);
        assert_eq!(cib.fencing().watchdog_timeout(&alpha), None, "another life armed it");
        cib.fencing_mut().record_watchdog(&alpha, Incarnation(1), timeout);
        assert_eq!(cib.fencing().watchdog_timeout(&alpha), timeout);
        for (counter, mode) in [(1, Some(NodeMode::Maintenance)), (2, None)] {
            let change = CibChange::Override(OverrideEdit::Node { node: alpha.clone(), mode });
            let applied = cib.apply(&from(counter), &change, ViewContext { view: 1, quorate: true });
            assert!(matches!(applied, Applied::Changed(_)), "{applied:?}");
        }
        assert_eq!(
            cib.fencing().watchdog_timeout(&alpha),
            None,
            "it may have been isolated before maintenance mode ended"
        );
    }

    #[test]
    fn after_forced_quorum_the_watchdog_of_a_remote_node_counts_when_it_is_reported_again() {
        let mut cib = cib_of(FILE.replace("nodes.gamma.", "nodes.gamma.role = \"remote\"\nnodes.gamma."));
        let (alpha, gamma, timeout) = (node("alpha"), node("gamma"), Some(Duration::from_secs(10)));
        begin(&mut cib, &[("alpha", 1), ("gamma", 3)]);
        cib.fencing_mut().record_watchdog(&gamma, Incarnation(3), timeout);
        let (nodes, given_up) = ([alpha.clone()].into(), cib.cluster().nodes_to_give_up());
        let forced = ForcedQuorum { view: 7, nodes, vouched: given_up.clone(), given_up, by: alpha, wall_ms: 1 };
        cib.force_quorum(&forced, None, MINORITY).unwrap();
        assert_eq!(cib.fencing().watchdog_timeout(&gamma), None);
        cib.fencing_mut().record_watchdog(&gamma, Incarnation(3), timeout);
        assert_eq!(cib.fencing().watchdog_timeout(&gamma), timeout);
    }

    #[test]
    fn a_node_that_reads_its_disks_counts_with_two_nodes_and_while_they_are_the_same() {
        let file = |devices: &str| {
            format!(
                "cluster.name = \"test\"\nnodes.alpha.addresses = [\"10.0.0.1\"]\nnodes.beta.addresses = [\"10.0.0.2\"]\n\
                 quorum.two-node = true\nfencing.disks = {{ agent = \"sbd\", nodes = [\"alpha\"], params = {{ devices = \
                 \"{devices}\" }} }}\n"
            )
        };
        let mut cib = cib_of(file("/dev/sdb"));
        let alpha = NodeId::new("alpha").unwrap();
        let timeout = Some(Duration::from_secs(5));
        cib.fencing_mut().record_watchdog(&alpha, Incarnation(1), timeout);
        assert_eq!(cib.fencing().watchdog_timeout(&alpha), timeout);
        let before =
            std::mem::replace(&mut cib.config, std::sync::Arc::new(config::parse(&file("/dev/sdc")).config.unwrap()));
        cib.drop_outdated_answers(&before);
        assert_eq!(cib.fencing().watchdog_timeout(&alpha), None, "it may still read the other disk");
    }

    #[test]
    fn a_node_can_be_fenced_while_one_member_reaches_every_device_of_a_level() {
        let mut cib = cib_of(FILE.to_owned());
        let [alpha, beta, gamma] = ["alpha", "beta", "gamma"].map(|name| NodeId::new(name).unwrap());
        assert_eq!(cib.fencing().missing_to_fence(&gamma), None, "no device was checked yet");
        let device = cib.config.levels[&gamma][0].devices[0].clone();
        let mut missing_after = |by: &NodeId, result: Result<(), &str>| {
            let (target, device, by) = (gamma.clone(), device.clone(), by.clone());
            let result = result.map_err(str::to_owned);
            cib.fencing_mut().record_device_check(
                &DeviceCheck { target, device, by, result, elapsed: Duration::ZERO, is_attempt: false },
                0,
            );
            cib.fencing().missing_to_fence(&gamma)
        };
        assert_eq!(missing_after(&alpha, Err("wrong password")).as_deref(), Some("wrong password"));
        assert_eq!(missing_after(&beta, Ok(())), None, "one is enough");
        assert_eq!(missing_after(&alpha, Ok(())), None);
        assert_eq!(missing_after(&beta, Err("no answer")), None);
        assert_eq!(missing_after(&alpha, Err("no answer")).as_deref(), Some("no answer"));
    }
}
