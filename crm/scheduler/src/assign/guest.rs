//! Guest nodes: resources that must start before the host of a guest cannot run in that guest.

use super::draft::Draft;
use super::ledger::ScoreCause;
use crate::graph::Task;
use crate::index::ResourceIx;
use crate::situation::OrderKind;

impl Draft<'_> {
    /// Forbids guest nodes to managed resources that must start before their hosts.
    pub fn apply_guest_orders(&mut self) {
        for node in self.facts.all_nodes() {
            let Some(host) = self.facts[node].container().filter(|_| !self.facts[node].bundle) else { continue };
            for first in self.starts_before(host) {
                if self.facts[first].managed {
                    self.scores.forbid(first, node);
                }
            }
        }
        self.note_cause(|| ScoreCause::HostWaits);
    }

    /// Returns the resources that must start before a primitive, directly or indirectly, due to orders and groups.
    fn starts_before(&self, primitive: ResourceIx) -> Vec<ResourceIx> {
        let up = |task| matches!(task, Task::Start | Task::Promote);
        let orders = self.constraints.orders.iter();
        let mandatory = orders.filter(|it| it.kind == OrderKind::Mandatory && up(it.first_task) && up(it.then_task));
        let orders: Vec<(ResourceIx, ResourceIx)> = mandatory.map(|order| (order.first, order.then)).collect();
        let mut found = Vec::new();
        let mut open = vec![primitive];
        while let Some(then) = open.pop() {
            let mut at = Some(then);
            while let Some(here) = at {
                let mut firsts: Vec<ResourceIx> =
                    orders.iter().filter(|(_, then)| *then == here).map(|(first, _)| *first).collect();
                at = self.facts[here].parent;
                if let Some(group) = at.filter(|&group| self.facts[group].is_group() && self.facts[group].meta.ordered)
                {
                    firsts.extend(self.facts[group].children.iter().take_while(|&&member| member != here));
                }
                for first in firsts {
                    self.facts.each_part(first, &mut |part| {
                        if part != primitive && !found.contains(&part) {
                            found.push(part);
                            open.push(part);
                        }
                    });
                }
            }
        }
        found
    }
}
