//! Settings that OCF agents recommend in their metadata: timeouts, monitor intervals, and parameters that can change
//! without a restart. The cluster file takes precedence.

use crate::{ChangeNews, Cluster, Definitions};
use config::written::Resource;
use config::{AgentRef, NodeId, OPERATION_TIMEOUT, Operation, OperationName, ResourceId, Role, Service};
use resource_agents::Advice;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// Default timeout for the operations of a systemd unit. By default, systemd itself gives up after 90 s
/// (`DefaultTimeoutStartSec`, `DefaultTimeoutStopSec`) and kills units that do not stop. A monitor waits for the end of
/// a `systemctl restart`.
const UNIT_TIMEOUT: Duration = Duration::from_secs(100);

/// Settings that OCF agents recommend, by agent name.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AgentAdvice {
    /// Settings that are safe on all members; `None` if none could read the agent's metadata.
    pub merged: BTreeMap<String, Option<Advice>>,
    /// Settings that each member has read last. They differ while an agent is updated.
    pub by_node: BTreeMap<String, BTreeMap<NodeId, Advice>>,
}

impl AgentAdvice {
    /// Returns the OCF agents of the cluster file for which no member has reported metadata, or that it cannot be read.
    #[must_use]
    pub fn unread_agents<'d>(&self, definitions: &'d Definitions) -> BTreeSet<&'d AgentRef> {
        let mut agents = definitions.ocf_agents();
        agents.retain(|agent| !self.merged.contains_key(&agent.to_string()));
        agents
    }

    /// Returns the settings that an agent recommends, if a member could read its metadata.
    #[must_use]
    pub fn of(&self, agent: &AgentRef) -> Option<&Advice> {
        let AgentRef::Ocf { .. } = agent else { return None };
        self.merged.get(&agent.to_string())?.as_ref()
    }

    /// Returns `true` if recording these settings would change the CIB.
    #[must_use]
    pub fn is_new(&self, definitions: &Definitions, node: &NodeId, agent: &AgentRef, advice: Option<&Advice>) -> bool {
        let name = agent.to_string();
        let differs = |advice| self.by_node.get(&name).and_then(|it| it.get(node)) != Some(advice);
        definitions.resources.values().any(|used| used == agent)
            && (!self.merged.contains_key(&name) || advice.is_some_and(differs))
    }

    /// Records the settings that an agent recommends on a member. If the member could not read them (`advice` is
    /// `None`), the known ones stay.
    pub(crate) fn record(
        &mut self,
        definitions: &Definitions,
        node: &NodeId,
        agent: &AgentRef,
        advice: Option<&Advice>,
    ) -> Option<ChangeNews> {
        if !self.is_new(definitions, node, agent, advice) {
            return None;
        }
        let used: BTreeSet<String> = definitions.ocf_agents().into_iter().map(ToString::to_string).collect();
        self.merged.retain(|agent, _| used.contains(agent));
        self.by_node.retain(|agent, _| used.contains(agent));
        let read = self.by_node.entry(agent.to_string()).or_default();
        read.retain(|node, _| definitions.nodes.contains_key(node));
        read.extend(advice.map(|advice| (node.clone(), advice.clone())));
        let merged = read.values().cloned().reduce(|mut merged, other| {
            merged.merge(&other);
            merged
        });
        let before = self.merged.insert(agent.to_string(), merged.clone());
        (before != Some(merged)).then(|| ChangeNews::Advised(agent.clone()))
    }

    /// Returns the timeouts that an agent recommends for its operations.
    pub fn timeouts(&self, agent: &AgentRef) -> BTreeMap<OperationName, Duration> {
        match agent {
            AgentRef::Service(Service::Unit(_)) => [OperationName::Start, OperationName::Stop, OperationName::Monitor]
                .map(|name| (name, UNIT_TIMEOUT))
                .into(),
            agent => self.of(agent).map(|advice| advice.timeouts.clone()).unwrap_or_default(),
        }
    }

    /// Adds monitors to a primitive, so that each role of the running resource has one: a copy of the monitor without a
    /// role, which applies only to unpromoted instances, or else the agent's recommendation. Gives each monitor an
    /// interval of its own, because results are recorded by interval.
    pub fn complete_monitors(&self, definitions: &Definitions, resource: &mut Resource, promotable: bool) {
        let Some(agent) = resource.agent() else { return };
        let advised = self.of(agent).map(|advice| advice.monitors.as_slice()).unwrap_or_default();
        let roles = if promotable { &[Role::Unpromoted, Role::Promoted][..] } else { &[Role::Started] };
        let missing = roles.iter().copied().filter(|role| !resource.operations.iter().any(|it| it.monitors(*role)));
        let missing = missing.filter(|_| !definitions.properties.pacemaker_defaults);
        let added = missing.filter_map(|role| {
            let general =
                resource.operations.iter().filter(|it| it.is_recurring_monitor() && it.options.role.is_none());
            let general = general.min_by_key(|it| it.interval);
            // Without a role of its own, a resource has the monitor without a role, if there is one.
            let own = promotable.then_some(role == Role::Promoted);
            let fallbacks = [None, Some(false)].into_iter().filter(|it| it.is_none() || role != Role::Promoted);
            let mut wanted = std::iter::once(own).chain(fallbacks);
            let advised = wanted.find_map(|wanted| advised.iter().find(|it| it.promoted == wanted));
            let advised = advised.map(|it| Operation::monitor(String::new(), it.interval));
            let mut monitor = general.cloned().or(advised)?;
            monitor.id = format!("{}.monitor.{}", resource.id, role.as_str());
            monitor.options.role = promotable.then_some(role);
            Some(monitor)
        });
        let added: Vec<Operation> = added.collect();
        resource.operations.extend(added);
        let mut used = BTreeSet::new();
        for monitor in resource.operations.iter_mut().filter(|it| it.is_recurring_monitor()) {
            while !used.insert(monitor.interval) {
                monitor.interval += Duration::from_millis(1);
            }
        }
    }

    /// Treats agents whose metadata was not read yet as having none.
    pub fn skip_unread(&mut self, definitions: &Definitions) {
        let unread = self.unread_agents(definitions);
        self.merged.extend(unread.into_iter().map(|agent| (agent.to_string(), None)));
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.merged.is_empty()
    }
}

impl Cluster<'_> {
    /// Returns the timeout for stopping a resource; `None` if it is not configured.
    #[must_use]
    pub fn stop_timeout(self, resource: &ResourceId) -> Option<Duration> {
        let stop = OperationName::Stop;
        let agent = self.definitions.resources.get(resource.base_name())?;
        let advised = || self.advice.timeouts(agent).get(&stop).copied().unwrap_or_default();
        let written = self.operation_options(resource, stop, Duration::ZERO).timeout;
        Some(written.unwrap_or_else(|| advised().max(OPERATION_TIMEOUT)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Cib;
    use crate::tests::{QUORATE, cib_of, from};
    use crate::{Applied, CibChange};

    fn advice(seconds: u64) -> Option<Advice> {
        Some(Advice { timeouts: [(OperationName::Stop, Duration::from_secs(seconds))].into(), ..Advice::default() })
    }

    #[test]
    fn the_longest_time_that_a_member_has_read_counts() {
        let mut cib = cib_of(
            "[cluster]\nname = \"test\"\n[nodes.alpha]\naddresses = [\"10.0.0.1\"]\n[nodes.beta]\n\
             addresses = [\"10.0.0.2\"]\n[resources.db]\nagent = \"ocf:heartbeat:pgsql\"\n"
                .to_owned(),
        );
        let agent =
            (*cib.status.advice.unread_agents(&cib.definitions).first().expect("the metadata was not read yet"))
                .clone();
        let mut number = 0;
        let mut tell = |cib: &mut Cib, node: &str, advice| {
            number += 1;
            cib.apply(
                &crate::ChangeOrigin { node: NodeId::new(node).unwrap(), ..from(number) },
                &CibChange::Advised { agent: agent.clone(), advice },
                QUORATE,
            )
        };
        tell(&mut cib, "alpha", None);
        assert_eq!(
            (cib.status.advice.unread_agents(&cib.definitions).first(), cib.status.advice.of(&agent)),
            (None, None)
        );
        let stop = |cib: &Cib| cib.cluster().stop_timeout(&ResourceId::new("db").unwrap()).unwrap().as_secs();
        assert_eq!(stop(&cib), 20);
        for (node, advised, counts) in [("alpha", 60, 60), ("beta", 40, 60), ("alpha", 30, 40), ("beta", 120, 120)] {
            tell(&mut cib, node, advice(advised));
            assert_eq!(stop(&cib), counts, "{advised}");
        }
        assert_eq!(tell(&mut cib, "alpha", None), Applied::Unchanged, "a member without the agent");
    }
}
