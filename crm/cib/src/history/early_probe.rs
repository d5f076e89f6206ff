//! Probes that may have run too early. A resource that starts before another one may provide its program, as a file
//! system does. So if a probe of the later one cannot run the agent, it counts as "not running", and is repeated once:
//! when these prerequisites run on the node, and at the latest before the start there. The second result counts.

use crate::{Activity, ChangeNews, Cib, Definitions, History, is_manual_order};
use api::image::missing_image;
use api::problem::{ProblemKind, Topic};
use config::written::ResourceKind;
use config::{AgentRef, NodeId, OrderAction, OrderKind, ResourceId, Service};
use membership::Incarnation;
use resource_agents::{ActionReport, Outcome};
use std::collections::BTreeSet;

impl Definitions {
    /// Returns the primitives that start directly before a resource, because of its group or an order.
    pub fn predecessors(&self, id: &ResourceId) -> Vec<ResourceId> {
        let around = self.enclosing_chain(id.base_name());
        let is_own = |name: &String| around.iter().flat_map(|it| self.names_of(it)).any(|it| it == name);
        let groups = around.iter().filter(|it| matches!(it.kind, ResourceKind::Group(_)));
        let members = groups.flat_map(|it| it.parts()).map(|it| &it.id);
        let mut names = Vec::from_iter(members.take_while(|it| !is_own(it)).last());
        let orders = self.written.constraints.orders.iter().filter(|it| it.kind != OrderKind::Serialize);
        for order in orders.filter(|it| matches!(it.first_action, OrderAction::Start | OrderAction::Promote)) {
            names.extend(is_own(&order.then).then_some(&order.first));
            if let Some(at) = order.sets.iter().position(|set| set.members.iter().any(is_own)) {
                names.extend(order.sets[..at].iter().flat_map(|set| &set.members));
                names.extend(order.sets[at].members.iter().take_while(|it| order.sets[at].sequential && !is_own(it)));
            }
        }
        names.into_iter().filter_map(|it| ResourceId::new(it).ok()).flat_map(|it| self.primitives(&it)).collect()
    }
}

impl History {
    /// Returns `true` if the last result is that of an early probe.
    #[must_use]
    pub fn was_probed_early(&self) -> bool {
        self.last_record().is_some_and(|it| it.is_early)
    }
}

impl Cib {
    /// Returns `true` if all resources that start before this one run on a node, and have no pending orders.
    #[must_use]
    pub fn has_prerequisites_on(&self, node: &NodeId, id: &ResourceId) -> bool {
        let runs = |it: &History| it.activity() == Activity::Active && it.pending.is_empty() && !it.is_unconfirmed();
        let (mut seen, mut next) = (BTreeSet::new(), self.definitions.predecessors(id));
        while let Some(name) = next.pop() {
            if !self.status.nodes.instances(&name, node).any(|(_, it)| runs(it)) {
                return false;
            }
            next.extend(self.definitions.predecessors(&name).into_iter().filter(|it| seen.insert(it.clone())));
        }
        true
    }

    /// Returns `true` if a node has reported that it lacks the image, unit or OCF agent of a resource. Unlike a
    /// program, no other resource provides these.
    fn lacks_software(&self, node: &NodeId, id: &ResourceId) -> bool {
        let (Some(status), Some((name, agent))) =
            (self.status.nodes.get(node), self.config.resources.get_key_value(id.base_name()))
        else {
            return false;
        };
        let topic = Topic::from((name, node));
        let is_reported =
            || status.risks.iter().any(|it| it.kind == ProblemKind::Resource && *it.subject.topic() == topic);
        self.has_one_copy_rules()
            && match agent {
                AgentRef::Ocf { .. } | AgentRef::Service(Service::Unit(_)) => is_reported(),
                _ => missing_image(agent, &status.images).is_some(),
            }
    }

    /// Records the result of an early probe as "not running". Returns `None` for all other results.
    pub(super) fn record_early_probe(
        &mut self,
        node: &NodeId,
        incarnation: Incarnation,
        report: &ActionReport,
        wall_ms: u64,
        quorate: bool,
    ) -> Option<ChangeNews> {
        let has_failed = report.is_probe() && report.strict_outcome().is_agent_error();
        let id = has_failed.then(|| self.durable.service_names.resource_of(&report.resource))?;
        let history = self.history(node, &id).filter(|it| it.last_seen.is_stopped() && !it.may_run())?;
        let is_repetition = history.was_probed_early() && !report.order.is_some_and(is_manual_order);
        if is_repetition || self.definitions.predecessors(&id).is_empty() || self.lacks_software(node, &id) {
            return None;
        }
        let stopped =
            ActionReport { outcome: Outcome::NotRunning, reason: None, lacks_program: false, ..report.clone() };
        let mark = self.mark(&id, node);
        self.record_result(node, incarnation, &stopped, wall_ms, quorate)?;
        // Only the second result shows whether the agent works, and whether people have started the service.
        self.set_mark(&id, node, mark.filter(|_| !self.runs_completely(&id)));
        let records = &mut self.status.nodes.get_mut(node)?.resources.get_or_default(&id).records;
        records.iter_mut().filter(|it| it.report.order == report.order).for_each(|it| it.is_early = true);
        // The missing program ends the transition, so that the next one has the second probe.
        let report = ActionReport { resource: id, lacks_program: true, ..stopped };
        Some(ChangeNews::Recorded { node: node.clone(), report })
    }
}
