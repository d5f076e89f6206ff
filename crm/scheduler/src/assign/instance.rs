//! Instances of a clone: their number is limited, and running instances keep their nodes if possible.

use super::draft::Draft;
use super::ledger::ScoreCause;
use super::score::{ABSENT, NEVER};
use crate::index::{NodeIx, ResourceIx};

impl Draft<'_> {
    /// Chooses nodes for up to `most` instances, with up to `per_node` on each node.
    pub(crate) fn assign_instances(
        &mut self,
        collective: ResourceIx,
        instances: &[ResourceIx],
        most: i64,
        per_node: i64,
    ) {
        let can_have = |&node: &NodeIx| self.scores[(collective, node)] != ABSENT && self.placed.is_usable(node);
        let nodes = self.facts.all_nodes().filter(can_have).count();
        *self.placed.instance_counts(collective) = vec![0; self.facts.nodes.len()];
        let share = u32::try_from(most / i64::try_from(nodes).unwrap_or(i64::MAX).max(1)).unwrap_or(0).max(1);
        let per_node = u32::try_from(per_node).unwrap_or(0);
        let held = self.reserve_held_nodes(collective, instances);
        // A failed instance that cannot be stopped does not displace another instance on its node.
        let stuck = held.iter().zip(instances).map(|(held, &it)| held.filter(|_| self.facts.any_failed(it)));
        let stuck: Vec<Option<NodeIx>> = stuck.collect();
        stuck.iter().for_each(|&held| self.release_place(collective, held));
        // An unmanaged instance on several nodes displaces no other, but its places are not given to new instances.
        let unmanaged = instances.iter().zip(&held).filter(|(_, held)| held.is_some());
        let surplus: Vec<NodeIx> = unmanaged.flat_map(|(&instance, _)| self.surplus_nodes(instance)).collect();
        let mut assigned = 0;
        let facts = self.facts;
        let healthy = instances.iter().zip(&held).filter(|(it, _)| !facts.any_failed(**it));
        // A group with a failed member keeps its node for the sake of the other members.
        let is_partly_failed = |it: ResourceIx| {
            let runs_well = |&member: &ResourceIx| !facts[member].failed && facts[member].role.is_running();
            facts[it].is_group() && facts.any_failed(it) && facts[it].children.first().is_some_and(runs_well)
        };
        let partly_failed = instances.iter().zip(&held).filter(|(it, held)| held.is_none() && is_partly_failed(**it));
        for (&instance, &held) in healthy.chain(partly_failed) {
            if assigned >= most {
                break;
            }
            self.release_place(collective, held);
            if let Some(current) = self.node_to_keep(collective, instance, share)
                && self.keep_instance(collective, instance, current, per_node, most - assigned)
            {
                assigned += 1;
            } else {
                self.reserve_place(collective, held);
            }
        }
        stuck.iter().for_each(|&held| self.reserve_place(collective, held));
        surplus.iter().for_each(|&node| self.reserve_place(collective, Some(node)));
        for (at, (&instance, &here)) in instances.iter().zip(&held).enumerate() {
            if self.placed.is_assigned(instance) {
                continue;
            }
            let staying = || {
                let later = instances.iter().zip(&held).skip(at);
                later
                    .filter(|(it, held)| held.is_some_and(|on| !facts[on].unclean) && !self.placed.is_assigned(**it))
                    .count()
            };
            let taken = if here.is_some() { 0 } else { surplus.len() + staying() };
            if assigned.saturating_add(i64::try_from(taken).unwrap_or(i64::MAX)) >= most {
                self.forbid_all_nodes(instance);
                self.note_cause(|| ScoreCause::EnoughInstances);
                continue;
            }
            self.release_place(collective, here);
            let chosen = self.assign_instance(collective, instance, None, per_node);
            assigned += i64::from(chosen.is_some());
            if chosen != here {
                self.reserve_place(collective, here);
            }
        }
        self.limit_members(instances, usize::try_from(most).unwrap_or(0));
    }

    /// Keeps members of a cloned group stopped if they would exceed `most`, together with those of surplus instances
    /// that cannot stop.
    fn limit_members(&mut self, instances: &[ResourceIx], most: usize) {
        let facts = self.facts;
        for at in 0..instances.first().map_or(0, |&it| facts[it].children.len()) {
            let members = || instances.iter().filter_map(|&it| facts[it].children.get(at).copied());
            let stays = |it| self.held_node(it).is_some_and(|node| !facts[node].unclean);
            let count = members().filter(|&it| self.placed.node(it).is_some() || stays(it)).count();
            let new = members().rev().filter(|&it| self.placed.node(it).is_some() && facts[it].on.is_empty());
            for member in new.take(count.saturating_sub(most)).collect::<Vec<_>>() {
                self.forbid_all_nodes(member);
                self.note_cause(|| ScoreCause::EnoughInstances);
                self.set_node(member, None, true);
            }
        }
    }

    /// Reserves the nodes that unmanaged instances keep, and returns them by instance. If no instance is managed,
    /// nothing is reserved.
    fn reserve_held_nodes(&mut self, collective: ResourceIx, instances: &[ResourceIx]) -> Vec<Option<NodeIx>> {
        if !instances.iter().any(|&instance| self.is_managed(instance)) {
            return vec![None; instances.len()];
        }
        let listed = |&node: &NodeIx| self.scores[(collective, node)] != ABSENT;
        let held = |&it: &ResourceIx| self.held_node(it).filter(listed).filter(|_| !self.placed.is_assigned(it));
        let held: Vec<Option<NodeIx>> = instances.iter().map(held).collect();
        held.iter().for_each(|&held| self.reserve_place(collective, held));
        held
    }

    fn reserve_place(&mut self, collective: ResourceIx, held: Option<NodeIx>) {
        if let Some(held) = held {
            self.placed.instance_counts(collective)[held.at()] += 1;
        }
    }

    fn release_place(&mut self, collective: ResourceIx, held: Option<NodeIx>) {
        if let Some(held) = held {
            let count = &mut self.placed.instance_counts(collective)[held.at()];
            *count = count.saturating_sub(1);
        }
    }

    /// Returns `true` if all primitives in a resource are managed.
    pub(super) fn is_managed(&self, resource: ResourceIx) -> bool {
        self.facts.primitives(resource).iter().all(|part| self.managed[part.at()])
    }

    /// Returns the node that a resource or one of its parts keeps regardless of scores, because it is unmanaged.
    pub(crate) fn held_node(&self, resource: ResourceIx) -> Option<NodeIx> {
        let parts = self.facts.primitives(resource);
        parts.into_iter().filter(|part| !self.managed[part.at()]).find_map(|part| self.facts.current_node(part))
    }

    /// Returns the additional nodes of an unmanaged instance that is active on several nodes and is stopped on none.
    fn surplus_nodes(&self, instance: ResourceIx) -> Vec<NodeIx> {
        let mut nodes = Vec::new();
        for part in self.facts.primitives(instance).into_iter().filter(|part| !self.managed[part.at()]) {
            let own = self.facts.current_node(part);
            let others = self.facts[part].on.iter().copied().filter(|&node| Some(node) != own);
            // On a lost node, the instance ends with the fencing.
            let stays = others.filter(|&node| self.facts[node].online && !self.facts[node].unclean);
            let fresh: Vec<NodeIx> = stays.filter(|node| !nodes.contains(node)).collect();
            nodes.extend(fresh);
        }
        nodes
    }

    /// Returns the current node of an instance, unless the node is unusable or has its `share` of instances already.
    fn node_to_keep(&self, collective: ResourceIx, instance: ResourceIx, share: u32) -> Option<NodeIx> {
        if self.placed.is_assigned(instance) {
            return None;
        }
        let current = self.facts.current_node(instance)?;
        let listed = self.scores[(collective, current)] != ABSENT;
        let full = listed && self.placed.instances_on(collective, current) >= share;
        (self.placed.is_usable(current) && !full).then_some(current)
    }

    /// Tries to keep an instance on its current node. If another node is better, one place is reserved on that node and
    /// the choice is repeated. This distributes the instances evenly and avoids unnecessary moves.
    fn keep_instance(
        &mut self,
        collective: ResourceIx,
        instance: ResourceIx,
        current: NodeIx,
        per_node: u32,
        free: i64,
    ) -> bool {
        // Colocations may still raise a negative score. Another instance would then replace this one, again and again.
        if self.scores[(instance, current)] <= NEVER || !self.placed.is_usable(current) {
            return false;
        }
        let mut rows = Vec::new();
        self.facts.each_part(instance, &mut |part| rows.push((part, self.scores.row(part).to_vec())));
        let entries = self.ledger_length();
        let counts = self.placed.instance_counts(collective).clone();
        let mut kept = false;
        for _ in 0..free {
            let chosen = self.assign_instance(collective, instance, Some(current), per_node);
            kept = chosen == Some(current);
            if kept {
                break;
            }
            rows.iter().for_each(|(part, row)| self.scores.row_mut(*part).copy_from_slice(row));
            self.shorten_ledger(entries);
            self.placed.unassign(instance);
            if chosen.is_none() {
                break;
            }
        }
        *self.placed.instance_counts(collective) = counts;
        if kept {
            self.count_instance(collective, current);
        }
        kept
    }

    fn assign_instance(
        &mut self,
        collective: ResourceIx,
        instance: ResourceIx,
        prefer: Option<NodeIx>,
        per_node: u32,
    ) -> Option<NodeIx> {
        if self.progress.is_assigning(instance) {
            return None;
        }
        self.forbid_full_nodes(collective, instance, per_node);
        self.note_cause(|| ScoreCause::NoRoom);
        let chosen = self.assign(instance, prefer, prefer.is_none());
        if let Some(chosen) = chosen {
            self.count_instance(collective, chosen);
        }
        chosen
    }

    /// Forbids nodes that are unusable, forbidden to the clone, or full. A group with an unmanaged member gets no other
    /// node: it would count as two instances.
    fn forbid_full_nodes(&mut self, collective: ResourceIx, instance: ResourceIx, per_node: u32) {
        let is_divisible = self.facts[instance].is_group() && !self.facts[instance].unique;
        let held = is_divisible.then(|| self.held_node(instance)).flatten().filter(|&it| !self.facts[it].unclean);
        for node in self.facts.all_nodes() {
            // This includes nodes that are not on the list: `ABSENT` is negative.
            let allowed = self.placed.is_usable(node) && self.scores[(collective, node)] >= 0;
            let full = self.placed.instances_on(collective, node) >= per_node;
            if self.scores[(instance, node)] != ABSENT && (!allowed || full || held.is_some_and(|held| held != node)) {
                self.facts.each_part(instance, &mut |part| self.scores.forbid(part, node));
            }
        }
    }

    fn count_instance(&mut self, collective: ResourceIx, node: NodeIx) {
        if self.scores[(collective, node)] != ABSENT {
            self.placed.instance_counts(collective)[node.at()] += 1;
        }
    }
}
