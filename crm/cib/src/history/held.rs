//! Services of a node in maintenance mode. An operator may stop them, reboot the host, and start them again. So they
//! are [unmanaged on all nodes](config::Overrides::held) until that mode ends, also while they are stopped.

use crate::{Activity, ChangeNews, Cib, History, ViewContext};
use config::{NodeId, OperationName, ResourceId};

impl Cib {
    /// Holds and releases resources after a change.
    pub(crate) fn update_held(&mut self, news: &ChangeNews, context: ViewContext) {
        if !context.quorate || !self.has_one_copy_rules() {
            return;
        }
        let is_holding = |node: &NodeId| {
            self.config.nodes.contains_key(node)
                && (self.cluster().has_own_maintenance(node) || self.status.by_rules.nodes.contains(node))
        };
        let mut held = self.durable.overrides.held.clone();
        held.retain(|(_, node)| is_holding(node));
        // The services of a node that is being fenced fail over.
        let is_spared = |node: &NodeId| self.status.fencing.open.values().all(|it| it.target != *node);
        let is_touched =
            |id: &ResourceId| !matches!(news, ChangeNews::Recorded { report, .. } if report.resource != *id);
        for (node, status) in self.status.nodes.iter().filter(|(node, _)| is_holding(node) && is_spared(node)) {
            let running = status.resources.iter().filter(|(id, it)| is_touched(id) && self.needs_holding(id, it));
            held.extend(running.filter_map(|(id, _)| Some((ResourceId::new(id.base_name()).ok()?, node.clone()))));
        }
        if held != self.durable.overrides.held {
            self.durable.overrides.held = held;
            self.touched.add_all();
            self.update_definitions();
            self.create_version(context);
        }
    }

    /// Returns `true` if a service runs on its node, and a replacement on another node would be a second copy.
    fn needs_holding(&self, id: &ResourceId, history: &History) -> bool {
        let is_stopping = history.pending.values().any(|it| it.key.name == OperationName::Stop);
        // The other instances of a clone keep their recovery.
        let is_one_of_many =
            || self.definitions.may_run_everywhere(id) && self.definitions.instance_limit(id) != Some(1);
        (history.activity() == Activity::Active || !history.last_seen.is_stopped() && !history.has_sent())
            && !is_stopping
            && (history.is_promoted() || !is_one_of_many())
            && !self.runs_completely(id)
    }
}
