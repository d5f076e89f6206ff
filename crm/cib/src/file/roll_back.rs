//! Clones that return to their old definition if an instance fails with the new one (`on-failure = "roll-back"`).
//!
//! ```text
//!   apply --> roll-out --(all instances have restarted)--> done
//!                 '------(an instance fails)--> rolled back --(cleanup)--> roll-out
//! ```
//!
//! The cluster file stays as it was applied, because it may have other changes too. Only the definitions that the
//! scheduler reads get the old agent and parameters, so the usual roll-out brings the instances back.

use super::takeover::{FileChange, former_name};
use crate::history::record::is_failure;
use crate::{Activity, ChangeNews, Cib, Durable, NodeStatus, Status, ViewContext};
use api::risk::{Risk, RiskKind};
use config::written::{AttributeSet, Resource, ResourceKind};
use config::{AgentRef, Config, NodeId, OperationName, Renames, ResourceId, RollOutFailure};
use resource_agents::{ActionReport, OrderId};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::sync::Arc;

/// Parts of a primitive whose change restarts its service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServiceDefinition {
    agent: AgentRef,
    params: Vec<AttributeSet>,
}

/// Roll-out that has not reached all instances yet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RollOut {
    /// Last definition with which all instances ran.
    old: ServiceDefinition,
    /// Orders that were running at the change, and so have the old definition.
    earlier: BTreeSet<OrderId>,
    /// Instances that were started or reloaded with the new definition.
    reached: BTreeSet<(NodeId, ResourceId)>,
}

/// Return to an old definition.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RollBack {
    old: ServiceDefinition,
    /// Description of the failure of the new definition.
    failure: String,
}

impl ServiceDefinition {
    fn of(config: &Config, name: &ResourceId) -> Option<ServiceDefinition> {
        let resource = config.written.resource(name.as_str())?;
        Some(ServiceDefinition { agent: resource.agent()?.clone(), params: resource.unnamed_params() })
    }

    fn replace_in(&self, resource: &mut Resource, name: &ResourceId) {
        if resource.id == name.as_str() {
            resource.kind = ResourceKind::Primitive(Some(self.agent.clone()));
            resource.params.clone_from(&self.params);
        }
        resource.parts_mut().into_iter().for_each(|part| self.replace_in(part, name));
    }
}

/// Returns the primitives in clones that roll back.
fn protected_primitives(config: &Config) -> impl Iterator<Item = ResourceId> {
    let rolls_back = |it: &&Resource| it.meta.iter().any(|set| set.values.on_failure == Some(RollOutFailure::RollBack));
    let parts = config.written.resources.iter().filter(rolls_back).flat_map(Resource::with_contents);
    parts.filter(|part| part.agent().is_some()).filter_map(|part| ResourceId::new(&part.id).ok())
}

impl Status {
    fn begin_roll_out(&mut self, name: ResourceId, old: ServiceDefinition) {
        let histories = self.nodes.values().flat_map(|status| &status.resources);
        let instances = histories.filter(|(id, _)| id.base_name() == name.as_str());
        let earlier = instances.flat_map(|(_, history)| history.pending.keys().copied()).collect();
        self.roll_outs.insert(name, RollOut { old, earlier, reached: BTreeSet::new() });
    }
}

impl Durable {
    /// Returns a risk for each resource that does not run as the cluster file says.
    pub fn roll_back_risks(&self) -> impl Iterator<Item = Risk> {
        self.roll_backs.iter().map(|(name, RollBack { failure, .. })| {
            let text = format!(
                "{name} was rolled back to its previous definition, because the new one failed: {failure}. Correct the \
                 cluster file, or try it again: paceline resource cleanup {name}"
            );
            Risk::new(RiskKind::Configuration, name, text)
        })
    }
}

impl Cib {
    /// Begins the roll-outs of a cluster file that is about to replace the active one.
    pub(crate) fn begin_roll_outs(&mut self, next: &Arc<Config>, renames: &Renames) {
        let change =
            FileChange::new(&self.config, next, renames, self.durable.author.as_ref().map_or(0, |it| it.wall_ms));
        let mut roll_outs = std::mem::take(&mut self.status.roll_outs);
        let mut roll_backs = std::mem::take(&mut self.durable.roll_backs);
        for name in protected_primitives(next) {
            let former = former_name(renames, &name);
            let (roll_out, roll_back) = (roll_outs.remove(former), roll_backs.remove(former));
            let (written, new) = (ServiceDefinition::of(&self.config, former), ServiceDefinition::of(next, &name));
            // No resource returns to a service that another one takes over.
            let around = next.written.chain(name.as_str()).unwrap_or_default();
            let is_free = |old: &ServiceDefinition| {
                let params = [&old.params].into_iter().chain(around.iter().rev().skip(1).map(|it| &it.params));
                change.successor(name.as_str(), &change.service(&old.agent, params)).is_none()
            };
            if written == new {
                self.status.roll_outs.extend(roll_out.filter(|it| is_free(&it.old)).map(|it| (name.clone(), it)));
                self.durable.roll_backs.extend(roll_back.filter(|it| is_free(&it.old)).map(|it| (name, it)));
                continue;
            }
            let old = roll_back.map(|it| it.old).or(roll_out.map(|it| it.old)).or(written).filter(is_free);
            // Another agent is another service, which the old definition cannot replace instance by instance.
            let differs =
                |old: &ServiceDefinition| new.as_ref().is_some_and(|it| it != old && it.agent.is_same(&old.agent));
            if let Some(old) = old.filter(|old| differs(old) && !self.status.nodes.active_nodes(&name).is_empty()) {
                self.status.begin_roll_out(name, old);
            }
        }
    }

    /// Ends a roll-out, rolls it back or repeats it, if this news calls for that.
    pub(crate) fn follow_roll_outs(&mut self, news: &ChangeNews, context: ViewContext) {
        let has_changed = match news {
            ChangeNews::Recorded { node, report } if !self.status.roll_outs.is_empty() => {
                self.check_roll_out(node, report, context.quorate)
            }
            ChangeNews::Cleaned { resource: Some(name), .. } if context.quorate => self.repeat_roll_outs(name),
            _ => false,
        };
        if has_changed {
            self.update_definitions();
            self.create_version(context);
        }
    }

    /// Returns `true` if this result rolls its resource back.
    fn check_roll_out(&mut self, node: &NodeId, report: &ActionReport, quorate: bool) -> bool {
        let Ok(name) = ResourceId::new(report.resource.base_name()) else { return false };
        let Some(roll_out) = self.status.roll_outs.get_mut(&name) else { return false };
        let instance = (node.clone(), report.resource.clone());
        let applies = matches!(report.name, OperationName::Start | OperationName::Reload)
            && report.order.is_some_and(|order| !roll_out.earlier.contains(&order));
        roll_out.reached.extend(applies.then(|| instance.clone()));
        let is_new = roll_out.reached.contains(&instance);
        if is_failure(report) && is_new && report.name != OperationName::Stop {
            let reason = report.reason.as_ref().map(|reason| format!(" ({reason})")).unwrap_or_default();
            let failure = format!("{} on {node}: {}{reason}", report.name.as_str(), report.outcome);
            let roll_back = quorate.then(|| RollBack { old: roll_out.old.clone(), failure });
            if let Some(roll_back) = roll_back {
                self.status.roll_outs.remove(&name);
                self.durable.roll_backs.insert(name, roll_back);
            }
            return quorate;
        }
        let has_old = |(node, status): (&NodeId, &NodeStatus)| {
            status.resources.iter().filter(|(id, _)| id.base_name() == name.as_str()).any(|(id, it)| {
                it.is_starting()
                    || it.activity() == Activity::Active && !roll_out.reached.contains(&(node.clone(), id.clone()))
            })
        };
        if applies && !self.status.nodes.iter().any(has_old) {
            self.status.roll_outs.remove(&name);
        }
        false
    }

    /// Tries the definitions of the cluster file again. Returns `true` if the resource was rolled back.
    fn repeat_roll_outs(&mut self, resource: &ResourceId) -> bool {
        let names = self.definitions.primitives(resource);
        let ended: Vec<_> = self.durable.roll_backs.extract_if(.., |name, _| names.contains(name)).collect();
        let has_ended = !ended.is_empty();
        ended.into_iter().for_each(|(name, it)| self.status.begin_roll_out(name, it.old));
        has_ended
    }

    /// Returns the cluster file with the old definitions of the resources that were rolled back.
    pub(crate) fn config_with_roll_backs(&self) -> Arc<Config> {
        let mut config = Arc::clone(&self.config);
        for (name, RollBack { old, .. }) in &self.durable.roll_backs {
            let config = Arc::make_mut(&mut config);
            config.resources.insert(name.clone(), old.agent.clone());
            config.written.resources.iter_mut().for_each(|resource| old.replace_in(resource, name));
        }
        config
    }
}
