//! Connects the fencer to the cluster: gives it the open requests, and reports its results.

use super::daemon_grace::ExpectedReturns;
use crate::node::{Effect, InvocationKey, Member, PartOutput};
use crate::shell::Moment;
use cib::{CibChange, DeviceChange};
use config::{Config, NodeId, SecretId, SecretValues, secrets_named};
use fencing::{Fencer, OnCall, POWER_DOWN_TIME, Situation, UnfencingMode};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Instant;

/// The fencer, and what was sent to it and to the cluster.
#[derive(Debug)]
pub(crate) struct LocalFencer {
    fencer: Fencer,
    config: Option<Arc<Config>>,
    secrets: Arc<SecretValues>,
    situation: Situation,
    /// Time at which each recent confirmation is overdue. Every member keeps it, because any of them may be lost.
    overdue_at: BTreeMap<u64, Instant>,
    /// Reports of devices to which this node has replied, each with the view.
    disproved: BTreeSet<(u64, u64)>,
    /// Metadata reported for each fence agent, and the view in which it was reported.
    agents: BTreeMap<String, (u64, Option<UnfencingMode>)>,
}

impl LocalFencer {
    pub(crate) fn new(fencer: Fencer) -> LocalFencer {
        LocalFencer {
            fencer,
            config: None,
            secrets: Arc::default(),
            situation: Situation::default(),
            overdue_at: BTreeMap::new(),
            disproved: BTreeSet::new(),
            agents: BTreeMap::new(),
        }
    }

    pub(crate) fn deadline(&self) -> Option<Instant> {
        self.overdue_at.values().copied().chain(self.fencer.deadline()).min()
    }

    /// Sends the fencer what has changed in the cluster.
    pub(crate) fn update(&mut self, member: &mut Member, now: Moment, returns: &ExpectedReturns) {
        let cib = member.controller.cib();
        let mut inputs = Vec::new();
        let config = member.controller.fencing_config();
        if self.config.as_ref().is_none_or(|known| !Arc::ptr_eq(known, config)) {
            self.config = Some(Arc::clone(config));
            inputs.push(fencing::Input::Configured(Arc::clone(config)));
        }
        let before = std::mem::replace(&mut self.secrets, Arc::clone(member.controller.provided_secrets()));
        if before != self.secrets {
            let is_new = |name: SecretId| before.get(&name) != self.secrets.get(&name);
            let devices = config.devices.values().filter(|it| secrets_named(it.params.values()).any(is_new));
            let devices: BTreeSet<_> = devices.map(|it| it.name.clone()).collect();
            inputs.extend((!devices.is_empty()).then_some(fencing::Input::SecretChanged(devices)));
        }
        let synced = member.controller.synced();
        let opponent = synced.and_then(|synced| synced.quorum.opponent.as_ref());
        let members: Vec<NodeId> = synced.map_or_else(Vec::new, |synced| {
            let online = |node: &&NodeId| cib.online_incarnation(node).is_some();
            let others = synced.view.members.keys().filter(|node| **node != synced.dc);
            std::iter::once(&synced.dc).chain(others).filter(online).cloned().collect()
        });
        let may_fence = synced.is_some_and(|it| it.quorum.keeps_services() && !returns.awaits_network(member));
        let open = cib
            .fencing()
            .requests_to_run()
            .into_iter()
            .filter(|request| cib.config.guest_of(&request.target).is_none());
        // Without quorum, the last of two nodes may do nothing but fence the other one.
        let open = open.filter(|request| opponent.is_none_or(|opponent| request.target == *opponent));
        let context = synced.map(|it| it.context());
        let power = context
            .into_iter()
            .flat_map(|it| cib.status.fencing.power_on_calls(it))
            .map(|call| (call, UnfencingMode::Anywhere));
        let unfencings = if may_fence && opponent.is_none() { cib.fencing().next_unfencings() } else { Vec::new() };
        let unfencings = unfencings.into_iter().filter(|(call, _)| !cib.status.fencing.is_switching_on(&call.node));
        let on_calls = power.chain(unfencings).filter(|(call, mode)| caller(call, *mode, &members) == Some(&member.me));
        let targets = || cib.status.fencing.open.values().map(|request| &request.target);
        // Agents are killed at once when a target returns.
        let mut lost = targets().filter(|node| cib.online_incarnation(node).is_none());
        let situation = Situation {
            open: open.collect(),
            on_calls: on_calls.map(|(call, _)| call).collect(),
            unfenced_by: cib.fencing().unfenced_by(&member.me),
            candidates: if may_fence { members } else { Vec::new() },
            online: cib
                .status
                .nodes
                .iter()
                .filter_map(|(name, it)| Some((name.clone(), it.online_incarnation()?)))
                .collect(),
            is_syncing: synced.is_none() && member.view().is_some_and(|view| !lost.any(|node| view.contains(node))),
            ended: targets()
                .filter(|node| returns.is_restarting(node) || cib.status.nodes.is_off(node))
                .cloned()
                .collect(),
            wrong: cib.fencing().wrong_reports().cloned().collect(),
            doubtful: cib.fencing().doubtful_confirmations().cloned().collect(),
        };
        if synced.is_some() {
            let time = |number| self.overdue_at.get(&number).copied().unwrap_or(now.at + POWER_DOWN_TIME);
            self.overdue_at = cib.fencing().recent_reports().map(|number| (number, time(number))).collect();
        }
        if self.situation != situation {
            self.situation = situation.clone();
            inputs.push(fencing::Input::Situation(situation));
        }
        for input in inputs {
            self.step(member, now, input);
        }
        self.report_agent_metadata(member);
        self.disprove_reports(member);
    }

    /// Replies to reports of devices that this node is off.
    fn disprove_reports(&mut self, member: &mut Member) {
        let Some(view) = member.controller.synced().map(|synced| synced.view.ring.number) else { return };
        let due: BTreeSet<(u64, u64)> =
            member.cib().fencing().reports_to_disprove(&member.me).map(|it| (it, view)).collect();
        for (number, _) in due.difference(&self.disproved) {
            member.controller.submit_change(CibChange::Device(DeviceChange::Running(member.me.clone(), *number)));
        }
        self.disproved = due;
    }

    /// Reports metadata of fence agents that this node has read and the cluster does not know.
    fn report_agent_metadata(&mut self, member: &mut Member) {
        let Some(view) = member.controller.synced().map(|synced| synced.view.ring.number) else { return };
        let cib = member.controller.cib();
        let news = self.fencer.unfencing_modes().filter(|(agent, automatic_on)| {
            cib.fencing().is_new_metadata(agent, *automatic_on)
                && self.agents.get(*agent) != Some(&(view, *automatic_on))
        });
        let news: Vec<(String, Option<UnfencingMode>)> = news.map(|(agent, on)| (agent.to_owned(), on)).collect();
        for (agent, automatic_on) in news {
            self.agents.insert(agent.clone(), (view, automatic_on));
            member.controller.submit_change(CibChange::Described { agent, automatic_on });
        }
    }

    pub(crate) fn step(&mut self, member: &mut Member, now: Moment, input: fencing::Input) {
        for (number, _) in self.overdue_at.extract_if(.., |_, at| *at <= now.at) {
            member.controller.submit_change(CibChange::Device(DeviceChange::Overdue(number)));
        }
        let outputs = self.fencer.step(now.at, input);
        member.outputs.extend(outputs.into_iter().map(PartOutput::Fencer));
    }
}

/// Returns the member that makes a call. Members take turns. The node itself comes last, unless the agent works only
/// there: the others reached the device when they fenced it.
fn caller<'m>(call: &OnCall, mode: UnfencingMode, members: &'m [NodeId]) -> Option<&'m NodeId> {
    let (own, others): (Vec<&NodeId>, Vec<&NodeId>) = members.iter().partition(|node| **node == call.node);
    let able = match mode {
        UnfencingMode::OnTarget => own,
        UnfencingMode::Anywhere => [others, own].concat(),
    };
    able.get((call.number as usize).checked_rem(able.len())?).copied()
}

/// Starts or kills a fence agent, or reports its result.
pub(crate) fn on_output(member: &mut Member, now: Moment, output: fencing::Output) {
    match output {
        fencing::Output::Start { id, invocation } => {
            member.effects.push(Effect::Start { key: InvocationKey::Fencer(id), invocation })
        }
        fencing::Output::Kill(id) => member.effects.push(Effect::Kill(InvocationKey::Fencer(id))),
        fencing::Output::Attempted(attempt) => {
            member.controller.submit_change(CibChange::FencingAttempted { attempt, wall_ms: now.wall_ms });
        }
        fencing::Output::SwitchedOn(attempt) => {
            member.controller.submit_change(CibChange::Device(DeviceChange::SwitchedOn(attempt)));
        }
        fencing::Output::CalledOff(report) => {
            member.controller.submit_change(CibChange::Device(DeviceChange::CalledOff(report)));
        }
        fencing::Output::LockedOut(device) => {
            let change = DeviceChange::LockedOut(member.me.clone(), member.controller.incarnation(), device);
            member.controller.submit_change(CibChange::Device(change));
        }
        fencing::Output::Checked(check) => {
            member.controller.submit_change(CibChange::Checked { check, wall_ms: now.wall_ms });
        }
    }
}
