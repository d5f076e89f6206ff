//! Connects the fencer to the cluster: gives it the open requests, and reports its results.

use super::daemon_grace::ExpectedReturns;
use super::{Effect, InvocationKey, Member, Moment, PartOutput};
use crate::cib::CibChange;
use crate::event::EventKind;
use config::{Config, NodeId};
use fencing::{Fencer, FencingRequest, UnfencingMode, UnfencingStep};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Instant;

/// The fencer, and what was sent to it and to the cluster.
#[derive(Debug)]
pub(super) struct LocalFencer {
    fencer: Fencer,
    config: Option<Arc<Config>>,
    situation: Option<(Vec<FencingRequest>, Vec<NodeId>, Vec<UnfencingStep>)>,
    /// Metadata reported for each fence agent, and the view in which it was reported.
    agents: BTreeMap<String, (u64, Option<UnfencingMode>)>,
}

impl LocalFencer {
    pub(super) fn new(fencer: Fencer) -> LocalFencer {
        LocalFencer { fencer, config: None, situation: None, agents: BTreeMap::new() }
    }

    pub(super) fn deadline(&self) -> Option<Instant> {
        self.fencer.deadline()
    }

    /// Sends the fencer what has changed in the cluster.
    pub(super) fn update(&mut self, member: &mut Member, now: Moment, returns: &ExpectedReturns) {
        let cib = member.controller.cib();
        let mut inputs = Vec::new();
        let config = member.controller.fencing_config();
        if self.config.as_ref().is_none_or(|told| !Arc::ptr_eq(told, config)) {
            self.config = Some(Arc::clone(config));
            inputs.push(fencing::Input::Configured(Arc::clone(config)));
        }
        let synced = member.controller.synced();
        let opponent = synced.and_then(|synced| synced.quorum.opponent.as_ref());
        let synced = synced.filter(|synced| synced.quorum.keeps_services() && !returns.awaits_network(member));
        let candidates = synced.map_or_else(Vec::new, |synced| {
            let online = |node: &&NodeId| cib.online_incarnation(node).is_some();
            let others = synced.view.members.keys().filter(|node| **node != synced.dc);
            std::iter::once(&synced.dc).chain(others).filter(online).cloned().collect()
        });
        // Requests stay open when quorum is lost. Otherwise the fencer would switch power outlets that it has switched
        // off back on, while another partition continues to fence the node.
        let open = cib.status.fencing.open.values().filter(|request| cib.config.guest_of(&request.target).is_none());
        // Without quorum, the last of two nodes may do nothing but fence the other one.
        let open = open.filter(|request| opponent.is_none_or(|opponent| request.target == *opponent));
        let unfencings = if opponent.is_some() { Vec::new() } else { cib.next_unfencings() };
        let situation = (open.cloned().collect(), candidates, unfencings);
        if self.situation.as_ref() != Some(&situation) {
            let (open, candidates, entries) = situation.clone();
            self.situation = Some(situation);
            inputs.push(fencing::Input::Situation { open, candidates, entries });
        }
        for input in inputs {
            self.step(member, now, input);
        }
        self.report_agent_metadata(member);
    }

    /// Reports metadata of fence agents that this node has read and the cluster does not know.
    fn report_agent_metadata(&mut self, member: &mut Member) {
        let Some(view) = member.controller.synced().map(|synced| synced.view.ring.number) else { return };
        let cib = member.controller.cib();
        let news = self.fencer.unfencing_modes().filter(|(agent, automatic_on)| {
            cib.is_new_metadata(agent, *automatic_on) && self.agents.get(*agent) != Some(&(view, *automatic_on))
        });
        let news: Vec<(String, Option<UnfencingMode>)> = news.map(|(agent, on)| (agent.to_owned(), on)).collect();
        for (agent, automatic_on) in news {
            self.agents.insert(agent.clone(), (view, automatic_on));
            member.controller.submit_change(CibChange::Described { agent, automatic_on });
        }
    }

    pub(super) fn step(&mut self, member: &mut Member, now: Moment, input: fencing::Input) {
        let outputs = self.fencer.step(now.at, input);
        member.outputs.extend(outputs.into_iter().map(PartOutput::Fencer));
        for notice in self.fencer.take_notices() {
            member.record_event(now, EventKind::Alert, None, notice);
        }
    }
}

/// Starts or kills a fence agent, or reports its result.
pub(super) fn on_output(member: &mut Member, now: Moment, output: fencing::Output) {
    match output {
        fencing::Output::Start { id, invocation } => {
            member.effects.push(Effect::Start { key: InvocationKey::Fencer(id), invocation })
        }
        fencing::Output::Kill(id) => member.effects.push(Effect::Kill(InvocationKey::Fencer(id))),
        fencing::Output::Attempted(attempt) => {
            member.controller.submit_change(CibChange::FencingAttempted { attempt, wall_ms: now.wall_ms });
        }
        fencing::Output::Unfenced(attempt) => {
            member.controller.submit_change(CibChange::Unfenced(attempt));
        }
        fencing::Output::Checked(check) => {
            member.controller.submit_change(CibChange::Checked { check, wall_ms: now.wall_ms });
        }
    }
}
