//! Divides a CIB by the [components](config::Components) of its resources, and finds those that need a new plan.

use crate::{Cib, Definitions, Durable, NodeState, ProposedFile, Status};
use config::{ResourceId, Scope};
use std::sync::Arc;

impl Cib {
    /// Returns a CIB with only the resources in `scope`, which must have whole components.
    #[must_use]
    pub fn select(&self, scope: &Scope) -> Cib {
        let has = |id: &ResourceId| scope.contains(id.base_name());
        let config = Arc::new(self.config.select(scope));
        let is_plain = Arc::ptr_eq(&self.definitions, &self.config);
        let definitions = if is_plain { Arc::clone(&config) } else { Arc::new(self.definitions.select(scope)) };
        let (mut durable, mut status) = (self.durable.clone(), self.status.clone());
        for node in status.nodes.values_mut() {
            let own = scope.iter().flat_map(|name| node.resources.instances(name));
            node.resources = own.map(|(id, history)| (id.clone(), history.clone())).collect();
            node.arrivals.retain(has);
        }
        let Durable { overrides, attributes, jobs, .. } = &mut durable;
        overrides.target_roles.retain(|id, _| has(id));
        overrides.moves.retain(|id, _| has(id));
        overrides.bans.retain(|id, _| has(id));
        overrides.passing_moves.retain(has);
        overrides.held.retain(|(id, _)| has(id));
        overrides.protections.retain(|it| it.resource().is_none_or(has));
        attributes.resource_utilization.retain(|id, _| has(id));
        jobs.retain(|name, _| config.jobs.contains_key(name) || !self.config.jobs.contains_key(name));
        let Status { restarts, unverified, by_rules, .. } = &mut status;
        by_rules.resources.retain(has);
        by_rules.without_ticket.retain(has);
        restarts.retain(|id, _| has(id));
        unverified.retain(|id, _| has(id));
        Cib { durable, config, definitions: Definitions::new(definitions), status, touched: self.touched.clone() }
    }

    /// Returns the components that were [touched](crate::Touched) since an earlier copy, with those of the `marked`
    /// names. Returns `None` if a change may concern all resources.
    #[must_use]
    pub fn touched_since(&self, old: &Cib, mut marked: Scope) -> Option<Scope> {
        marked.append(&mut self.touched.since(&old.touched).filter(|_| self.is_divisible() && old.is_divisible())?);
        let mut names = Vec::from_iter(old.status.nodes.differences(&self.status.nodes));
        for Durable { removed, roll_outs, .. } in [&old.durable, &self.durable] {
            // A step replaces all roll-outs, so its plan must have them all.
            names.extend(removed.iter().flat_map(|it| &it.names).chain(roll_outs.keys()));
        }
        let names = marked.iter().map(String::as_str).chain(names.into_iter().map(ResourceId::as_str));
        let marked = names.map(|it| it.split_once(':').map_or(it, |it| it.0).to_owned()).collect();
        let is_same = Arc::ptr_eq(&self.definitions, &old.definitions);
        let marked = if is_same { marked } else { old.definitions.components.complete(marked)? };
        self.definitions.components.complete(marked)
    }

    /// Returns the components that a new cluster file changes, with those in `scope`; `None` for all.
    #[must_use]
    pub fn touched_by(&self, file: &ProposedFile, mut scope: Scope) -> Option<Scope> {
        scope.extend(file.change_of(self).touched.clone()?);
        config::Components::new(&file.config.written).complete(self.definitions.components.complete(scope)?)
    }

    /// Returns `true` if the state of each node is settled, and does not depend on the resources there.
    fn is_divisible(&self) -> bool {
        let Status { nodes, fencing, joining, blank, .. } = &self.status;
        let is_settled =
            |it: &crate::NodeStatus| it.state == NodeState::Offline || it.online_incarnation().is_some() && !it.leaving;
        self.definitions.is_divisible
            && nodes.values().all(is_settled)
            && fencing.survivors.is_empty()
            && joining.is_empty()
            && blank.is_empty()
            && self.durable.inventory_due.is_empty()
            && self.durable.overrides.rebalance.is_empty()
    }
}
