//! Copy of the cluster on which previews make real changes, and run real plans. Only the agents are invented: an
//! operation succeeds, a probe finds what was last known, and instances offer promotion.

use super::interruption::action_dependencies;
use super::what_if::unsafe_refusal;
use crate::node::unmanaged::changed_rules;
use crate::planning::Situation;
use crate::planning::roll_out::{Pace, plan_with_steps};
use crate::schedule::{ActionKind, Graph, Places, Schedule, TargetPlace};
use api::{Author, RefusedChange};
use cib::{
    Activity, Applied, ChangeOrigin, Cib, CibChange, NodeState, OperationKey, ProposedFile, RemoteChange, ViewContext,
};
use config::{NodeId, OperationName, ResourceId};
use membership::{Incarnation, Quorum};
use resource_agents::{ActionReport, OrderId, Outcome};
use std::collections::{BTreeMap, BTreeSet};

/// Copy of a cluster.
#[derive(Clone)]
pub(crate) struct Trial<'a> {
    /// Cluster of which this is a copy.
    pub(super) real: Situation<'a>,
    pub(crate) cib: Cib,
    members: BTreeSet<NodeId>,
    pub(super) quorum: Quorum,
    pub(super) wall_ms: u64,
    pub(super) context: ViewContext,
    /// Sender of all changes.
    origin: ChangeOrigin,
    /// States in which operations of this trial have left services.
    services: BTreeMap<(NodeId, ResourceId), Outcome>,
}

impl<'a> Trial<'a> {
    pub(crate) fn new(real: &Situation<'a>) -> Trial<'a> {
        let node = real.cib.config.nodes.keys().next().expect("a cluster has a node").clone();
        Trial {
            real: *real,
            cib: real.cib.clone(),
            members: real.members.clone(),
            quorum: real.quorum.clone(),
            wall_ms: real.wall_ms,
            context: ViewContext { view: real.cib.durable.generation.term.view, quorate: real.quorum.quorate },
            origin: ChangeOrigin { node, incarnation: Incarnation(0), counter: 1, user: None },
            services: BTreeMap::new(),
        }
    }

    pub(crate) fn situation(&self) -> Situation<'_> {
        Situation { cib: &self.cib, members: &self.members, quorum: &self.quorum, wall_ms: self.wall_ms, ..self.real }
    }

    /// Applies a change, or returns its refusal.
    pub(super) fn apply(&mut self, change: &CibChange, file: Option<&ProposedFile>) -> Result<(), RefusedChange> {
        self.cib.status.counters.remove(&self.origin.node);
        match self.cib.apply_with_file(&self.origin, change, self.context, file) {
            Applied::Refused(refused) => Err(refused),
            Applied::Changed(_) | Applied::Unchanged | Applied::Repeated => Ok(()),
        }
    }

    /// Applies a cluster file, even without quorum. Its new agents have no metadata.
    pub(crate) fn apply_file(&mut self, file: &ProposedFile) -> Result<(), RefusedChange> {
        let text = file.text.clone();
        let author =
            Author { is_edit: false, user: String::new(), node: self.origin.node.clone(), wall_ms: self.wall_ms };
        self.context.quorate = true;
        self.apply(&CibChange::Configure { view: self.context.view, base: None, text, author }, Some(file))?;
        self.context.quorate = self.quorum.quorate;
        while let Some(agent) = self.cib.fencing().unread_fence_agent().map(str::to_owned) {
            self.cib.status.fencing.agents.insert(agent, None);
        }
        self.cib.status.advice.skip_unread(&self.cib.definitions);
        Ok(())
    }

    /// Lets the operations that are in progress end.
    pub(super) fn finish_orders(&mut self) {
        let pending = self.cib.status.nodes.online().flat_map(|(node, it)| it.pending().map(move |it| (node, it)));
        let pending = pending.map(|(node, (id, order, it))| (node.clone(), id.clone(), order, it.key, it.expect));
        for (node, id, order, key, expect) in Vec::from_iter(pending) {
            self.call_agent(&node, &id, order, key, expect);
        }
    }

    /// Returns the next plan of the DC.
    pub(super) fn plan(&mut self, pace: Pace) -> Result<Schedule, RefusedChange> {
        self.cib.status.joining.clear();
        // One of two nodes has quorum once the other is confirmed off.
        self.quorum.quorate |= self.quorum.opponent.take_if(|it| self.cib.status.nodes.is_off(it)).is_some();
        self.context.quorate = self.quorum.quorate;
        self.end_stopped_guests()?;
        if let Some(change) = changed_rules(&self.situation()) {
            self.apply(&CibChange::Unmanaged(change), None)?;
        }
        plan_with_steps(&self.situation(), pace).map_err(unsafe_refusal)
    }

    /// Switches off the guests whose resources have stopped.
    fn end_stopped_guests(&mut self) -> Result<(), RefusedChange> {
        let guests = self.cib.config.guests().filter(|(it, _)| self.cib.cluster().is_stopped_guest(it));
        let online = guests.filter_map(|(it, _)| Some((it.clone(), self.cib.online_incarnation(it)?)));
        for (node, incarnation) in Vec::from_iter(online) {
            let (by, wall_ms) = (self.origin.node.clone(), self.wall_ms);
            let change = RemoteChange::Ended { incarnation: Some(incarnation), by, wall_ms };
            self.members.remove(&node);
            self.apply(&CibChange::Remote { node, change }, None)?;
        }
        Ok(())
    }

    /// Runs a graph in rounds, each with all actions that are ready. A refused order or an unexpected result aborts it
    /// after that round. Returns the graph with marks in place of the actions that did not run.
    pub(super) fn run(&mut self, graph: &Graph) -> Graph {
        let (order, mut done) = (scheduler::steps::sort_actions(&action_dependencies(&graph.actions)), graph.clone());
        let mut rounds = vec![0; graph.actions.len()];
        for &at in &order {
            let before = graph.actions[at].after.iter().map(|id| rounds[id.0 as usize]).max().unwrap_or(0);
            rounds[at] = before + usize::from(!matches!(graph.actions[at].kind, ActionKind::Mark { .. }));
        }
        let (mut order, mut last_round) = (order, usize::MAX);
        order.sort_by_key(|&at| rounds[at]);
        for round in order.chunk_by(|one, other| rounds[*one] == rounds[*other]) {
            for &at in round {
                let kind = &graph.actions[at].kind;
                let is_expected = (rounds[at] <= last_round).then(|| self.run_action(kind)).flatten();
                if is_expected != Some(true) {
                    last_round = last_round.min(rounds[at]);
                }
                if is_expected.is_none() {
                    done.actions[at].kind = ActionKind::Mark { what: String::new() };
                }
            }
            self.finish_orders();
        }
        done
    }

    /// Runs an action. Returns `true` if its result is the expected one, and `None` if it is refused.
    fn run_action(&mut self, kind: &ActionKind) -> Option<bool> {
        let known = self.cib.status.calls;
        match kind.clone() {
            ActionKind::Perform { node, operation, fingerprint } => {
                let order = OrderId(known.into());
                let mut send = || {
                    self.cib.status.joining.clear();
                    self.cib.record_order(order, &operation, Some(fingerprint.clone()), self.context)
                };
                // The first attempt may only store that the service will run on a remote node.
                if send().or_else(|_| send()).is_err() {
                    // A node that accepts no more orders is about to leave.
                    self.members.retain(|it| *it != node || !self.cib.status.nodes[it].leaving);
                    return None;
                }
                // These end with their round, as in a cluster. One by one, each would change the definitions.
                if operation.name == OperationName::Stop && self.cib.is_stopping(&operation.resource) {
                    return Some(true);
                }
                let key = OperationKey { name: operation.name, interval: operation.interval };
                return Some(self.call_agent(&node, &operation.resource, order, key, operation.expect));
            }
            ActionKind::CancelMonitor { node, resource, interval } => {
                let is_managed = !self.cib.cluster().is_unmanaged(&node, &resource);
                self.cib.status.nodes.cancel_monitor(&node, &resource, interval, is_managed);
            }
            ActionKind::ClearFailures { node, resource } => {
                self.apply(&CibChange::ClearFailures { node, resource, known }, None).ok()?;
            }
            ActionKind::Forget { node, resource } => {
                self.apply(&CibChange::Forget { node, resource, known }, None).ok()?;
            }
            ActionKind::Fence { node, .. } => {
                self.finish_orders();
                if let Some(incarnation) = self.cib.online_incarnation(&node) {
                    self.cib.status.nodes.get_mut(&node)?.state = NodeState::Lost { incarnation };
                }
                self.members.remove(&node);
                let (view, wall_ms) = (self.context.view, self.wall_ms);
                self.apply(&CibChange::ConfirmFenced { view, target: node, wall_ms }, None).ok()?;
            }
            ActionKind::Unfence { node, incarnation } => {
                let done = self.cib.config.devices.keys().cloned().collect();
                let unfencing = fencing::Unfencing { incarnation, done, failed_attempts: 0, last_failure: None };
                self.cib.status.fencing.unfencing.insert(node, unfencing);
            }
            ActionKind::Mark { .. } => {}
        }
        Some(true)
    }

    /// Records the result of a pending order. Returns `true` if it is the expected one.
    fn call_agent(
        &mut self,
        node: &NodeId,
        id: &ResourceId,
        order: OrderId,
        key: OperationKey,
        expect: Outcome,
    ) -> bool {
        let resource = self.cib.durable.service_names.service_of(id);
        let place = (node.clone(), resource.clone());
        let state = match key.name {
            OperationName::Start | OperationName::MigrateFrom | OperationName::Demote => Some(Outcome::Ok),
            OperationName::Promote => Some(Outcome::Promoted),
            OperationName::Stop | OperationName::MigrateTo => Some(Outcome::NotRunning),
            OperationName::Monitor | OperationName::Notify | OperationName::Reload => None,
        };
        self.services.extend(state.map(|it| (place.clone(), it)));
        let mut report =
            ActionReport { order: Some(order), ..ActionReport::assumed(resource, key.name, key.interval, expect) };
        if report.is_probe() {
            let known = self.real.cib.history(node, &self.real.cib.durable.service_names.resource_of(&report.resource));
            // Another definition may name a program that the node has.
            let same = known.filter(|it| self.cib.history(node, id).is_some_and(|own| own.started == it.started));
            let failed = same.and_then(|it| it.records.last()).map(|it| &it.report).filter(|it| it.cannot_check());
            (report.outcome, report.lacks_program) = match known.filter(|it| it.activity() == Activity::Active) {
                _ if let Some(state) = self.services.get(&place) => (*state, false),
                _ if let Some(last) = failed => (last.outcome, last.lacks_program),
                Some(history) if history.is_promoted() => (Outcome::Promoted, false),
                Some(_) => (Outcome::Ok, false),
                None => (Outcome::NotRunning, false),
            };
        }
        let (is_expected, wall_ms) = (report.outcome.meets(expect) && !report.cannot_check(), self.wall_ms);
        let incarnation = self.cib.online_incarnation(node).expect("only online nodes have orders");
        self.apply(&CibChange::Record { node: node.clone(), incarnation, report, wall_ms }, None).is_ok() && is_expected
    }
}

/// Lets the instances of the selected primitives that offer no promotion yet do so, with the lowest score of the
/// others. Returns `true` if there are any.
pub(super) fn assume_scores(
    cib: &mut Cib,
    plan: &Places,
    is_selected: impl Fn(&ResourceId, &[TargetPlace]) -> bool,
) -> bool {
    let mut has_changed = false;
    for (name, places) in plan.iter().filter(|(name, places)| is_selected(name, places)) {
        let attribute = format!("master-{}", cib.durable.service_names.service_of(name));
        let all = cib.status.nodes.values().map(|it| &it.attributes).chain(cib.durable.attributes.nodes.values());
        let scores = all.filter_map(|it| it.get(&attribute)?.parse::<u32>().ok());
        let score = scores.min().unwrap_or(1).to_string();
        for place in places {
            if !cib.offers_promotion(name, &place.node)
                && let Some(status) = cib.status.nodes.get_mut(&place.node)
            {
                has_changed |= status.attributes.insert(attribute.clone(), score.clone()).as_ref() != Some(&score);
            }
        }
    }
    has_changed
}

/// Selects the primitives that have a promoted instance. The other instances are replicas, which will catch up.
pub(super) fn has_primary(_: &ResourceId, places: &[TargetPlace]) -> bool {
    places.iter().any(|it| it.promoted)
}
