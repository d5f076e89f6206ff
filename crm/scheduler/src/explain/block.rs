//! Finds the first obstacle that keeps a resource from running as configured.

use super::{Explainer, Obstacle, Remedy};
use crate::assign::ledger::{ScoreCause, ScoreChange};
use crate::assign::score::NEVER;
use crate::facts::meta::Requires;
use crate::index::{NodeIx, ResourceIx};
use crate::reason::{NodeTrouble, Reason};
use crate::role::Role;

/// Maximum number of dependencies to follow from a resource to the cause.
pub(super) const MAX_DEPTH: usize = 8;

/// Maximum number of remedies for one resource.
const MAX_REMEDIES: usize = 3;

impl Explainer<'_, '_> {
    /// Returns the first obstacle of a resource, if any.
    pub(super) fn first_obstacle(&self, resource: ResourceIx) -> Option<Obstacle> {
        self.obstacle_within(resource, MAX_DEPTH)
    }

    /// Returns the first obstacle, following at most `depth` more dependencies.
    pub(super) fn obstacle_within(&self, resource: ResourceIx, depth: usize) -> Option<Obstacle> {
        let hindered = self.unmanaged_obstacle(resource).or_else(|| self.quorum_obstacle(resource));
        let not_there = hindered
            .or_else(|| self.placement_obstacle(resource, depth))
            .or_else(|| self.waiting_obstacle(resource, depth));
        not_there.or_else(|| self.unpromoted_obstacle(resource))
    }

    /// Returns missing quorum as the obstacle, if it applies. It comes before most others, since no cluster file can be
    /// applied without quorum. Resources that should be stopped do not need it.
    fn quorum_obstacle(&self, resource: ResourceIx) -> Option<Obstacle> {
        let next = self.facts[resource].next_role.as_ref();
        let disabled = next.is_some_and(|(role, why)| *role == Role::Stopped && matches!(**why, Reason::TargetRole(_)));
        let unwanted = disabled || self.facts[resource].removed || self.facts.options.stop_all_resources;
        if unwanted || !self.lacks_quorum(resource) || self.runs_as_planned(resource) {
            return None;
        }
        let away: Vec<NodeIx> = self.facts.all_nodes().filter(|&node| !self.facts[node].online).collect();
        let (who, effect) = match away.len() {
            0 => (String::new(), "shows which votes are missing".to_string()),
            number => {
                let names = self.join_node_names(&away);
                let (is, it) = if number == 1 { ("is", "it") } else { ("are", "them") };
                let effect = format!(
                    "shows which votes are missing: bring {names} back (power, network, pacelined), or follow its \
                     advice to continue without {it}"
                );
                (format!(": {names} {is} offline"), effect)
            }
        };
        let because = format!("this partition has no quorum, so nothing is started{who}");
        Some(Obstacle::of(because).with_remedy(Some(Remedy::new("paceline quorum status".to_string(), effect))))
    }

    /// Returns `true` if the resource runs on its assigned node in the planned role, and stays there.
    fn runs_as_planned(&self, resource: ResourceIx) -> bool {
        let here = &self.facts[resource];
        let on = |node| here.on.contains(&node) && here.role >= self.assignment.role(resource);
        self.assignment.node(resource).is_some_and(on) && !self.is_start_blocked(resource)
    }

    /// Returns the reason why the cluster must not change the resource, if any.
    fn unmanaged_obstacle(&self, resource: ResourceIx) -> Option<Obstacle> {
        let here = &self.facts[resource];
        let base = &here.base;
        if let Some(reason) = &here.blocked {
            return Some(Obstacle::of(format!("it is blocked: {reason}")).with_remedy(Some(Remedy::cleanup(base))));
        }
        if let Some(reason) = &self.assignment.frozen[resource.at()] {
            return Some(Obstacle::of(format!("it is left as it is: {reason}")));
        }
        if self.assignment.managed[resource.at()] {
            return None;
        }
        let maintained = here.on.iter().find(|&&node| self.facts[node].maintenance);
        if let Some(&node) = maintained.filter(|&&node| !self.facts[node].online) {
            let name = self.node_name(node);
            let effect = format!(
                "lets it start on another node; ONLY if {name} has no power: otherwise {base} may \
             run twice"
            );
            let remedy = Remedy::new(format!("paceline fencing confirm {name}"), effect);
            return Some(Obstacle::of(format!("it may still run on {name}, which left")).with_remedy(Some(remedy)));
        }
        let (why, remedy) = match (here.meta.unmanaged_reason, maintained) {
            (Some("maintenance-mode"), _) => (
                "the whole cluster is in maintenance mode (`maintenance-mode`)",
                Some(Remedy::new("paceline property set maintenance-mode=false".to_owned(), "ends this mode")),
            ),
            (_, Some(&node)) => ("its node is in maintenance mode", Some(self.end_standby(node))),
            (Some("maintenance"), None) => {
                ("it is in maintenance mode (`maintenance`)", Some(self.manage_resource(resource)))
            }
            (_, None) if self.facts.situation.configuration.holding_node(base).is_some() => {
                ("it has run on a node that is in maintenance mode", Some(self.manage_resource(resource)))
            }
            (Some("is-managed"), None) => {
                ("a command or `managed = false` has set this", Some(self.manage_resource(resource)))
            }
            (Some(why), None) => (why, None),
            (None, None) if !self.facts.options.fencing_possible => (
                "fencing is enabled, but there is no fence device",
                Some(self.edit_cluster_file("it has a `[fencing.NAME]`")),
            ),
            (None, None) => ("no reason is recorded", None),
        };
        Some(Obstacle::of(format!("it is unmanaged: {why}")).with_remedy(remedy))
    }

    /// Returns the command that ends standby or maintenance mode of a node.
    fn end_standby(&self, node: NodeIx) -> Remedy {
        let name = self.node_name(node);
        Remedy::new(format!("paceline node online {name}"), format!("lets {name} be used again"))
    }

    /// Returns the reason why the resource has no assigned node, if any.
    pub(super) fn placement_obstacle(&self, resource: ResourceIx, depth: usize) -> Option<Obstacle> {
        if self.assignment.node(resource).is_some() || depth == 0 {
            return None;
        }
        let here = &self.facts[resource];
        if let Some((Role::Stopped, reason)) = &here.next_role {
            let (because, remedy) = match &**reason {
                Reason::TargetRole(_) => {
                    ("it is disabled (`target-role`)".to_string(), Some(self.enable_resource(resource)))
                }
                Reason::OperationFailed { .. } => {
                    (format!("it is kept stopped: {reason}"), Some(Remedy::cleanup(&here.base)))
                }
                _ => (format!("it is kept stopped: {reason}"), None),
            };
            return Some(Obstacle::of(because).with_remedy(remedy));
        }
        if self.facts.options.stop_all_resources {
            let remedy = self.edit_cluster_file("`stop-all-resources` is false");
            return Some(
                Obstacle::of("everything is kept stopped (`stop-all-resources`)".to_string()).with_remedy(Some(remedy)),
            );
        }
        let usable: Vec<NodeIx> = self.facts.all_nodes().filter(|&node| self.node_obstacle(node).is_none()).collect();
        if usable.is_empty() {
            return Some(self.unusable_nodes_obstacle());
        }
        let ends: Vec<(NodeIx, Option<&ScoreChange>)> =
            usable.iter().map(|&node| (node, self.forbidding_entry(resource, node))).collect();
        if let Some(entry) = same_cause(&ends) {
            let full = entry.cause == ScoreCause::NoRoom && usable.len() < self.facts.nodes.len();
            let block = if full { self.full_nodes_obstacle() } else { self.forbidden_everywhere(entry, depth) };
            // If only one node is usable, it is named. Otherwise the message would seem to apply to all nodes.
            let one = usable.len() == 1 && self.facts.nodes.len() > 1;
            let own = !full
                && !matches!(entry.cause, ScoreCause::Follows(..) | ScoreCause::TargetRole | ScoreCause::Ticket(_));
            let because = if one && own {
                format!("{}: {}", self.node_name(entry.node), self.describe_entry(entry))
            } else if matches!(entry.cause, ScoreCause::Failures(..)) {
                format!("each usable node: {}", block.because)
            } else {
                block.because
            };
            return Some(Obstacle { because, ..block });
        }
        let standby = self.facts.all_nodes().filter(|&node| self.facts[node].standby);
        let standby = Vec::from_iter(standby.filter_map(|node| self.node_obstacle(node)));
        let each = ends
            .iter()
            .map(|(node, end)| format!("{}: {}", self.node_name(*node), self.describe_forbidding(*end)))
            .chain(standby.into_iter().map(|it| it.because))
            .collect();
        // If capacity is missing, the node that lacks least comes first.
        let lacking = |entry: &&ScoreChange| match entry.cause {
            ScoreCause::Capacity(_, need, left) => need.saturating_sub(left),
            _ => 0,
        };
        let mut ways: Vec<&ScoreChange> = ends.iter().filter_map(|(_, end)| *end).collect();
        ways.sort_by_key(lacking);
        let remedies = distinct_remedies(ways.into_iter().flat_map(|entry| self.remedies(entry, depth)));
        Some(Obstacle { each, remedies, ..Obstacle::of("no usable node is left for it".to_string()) })
    }

    fn unusable_nodes_obstacle(&self) -> Obstacle {
        let all: Vec<Obstacle> = self.facts.all_nodes().filter_map(|node| self.node_obstacle(node)).collect();
        let remedies = distinct_remedies(all.iter().flat_map(|block| block.remedies.iter().cloned()));
        let each = all.into_iter().map(|block| block.because).collect();
        Obstacle { each, remedies, ..Obstacle::of("no node is usable".to_string()) }
    }

    /// Describes a clone that has enough instances on every usable node. The remedies are those for the unusable nodes.
    fn full_nodes_obstacle(&self) -> Obstacle {
        let because = "every usable node has enough instances of it".to_string();
        Obstacle { because, ..self.unusable_nodes_obstacle() }
    }

    /// Returns the first score change that forbids the node for a resource or, if there is no room, for its clone.
    pub(super) fn forbidding_entry(&self, resource: ResourceIx, node: NodeIx) -> Option<&ScoreChange> {
        let end = self.entries(resource, node).find(|entry| entry.after <= NEVER)?;
        if end.cause == ScoreCause::NoRoom
            && let Some(parent) = self.facts[resource].parent
            && let Some(above) = self.entries(parent, node).find(|entry| entry.after <= NEVER)
        {
            return Some(above);
        }
        Some(end)
    }

    fn describe_forbidding(&self, end: Option<&ScoreChange>) -> String {
        end.map_or_else(|| "no constraint allows it there".to_string(), |entry| self.describe_entry(entry))
    }

    /// Describes the score change that forbids every node. If a colocation caused it, the primary's obstacle is added.
    fn forbidden_everywhere(&self, entry: &ScoreChange, depth: usize) -> Obstacle {
        let because = self.describe_entry_for(entry, "every node");
        if let Some((primary, deeper)) = self.lacks_promoted(entry, depth) {
            return deeper.for_dependent(because, &self.facts[primary].base);
        }
        if let ScoreCause::Follows(at, None) = entry.cause {
            let primary = self.constraints.colocations[at as usize].primary;
            let first = self.facts.primitives(primary).into_iter().next();
            if let Some(deeper) = first
                .and_then(|first| self.unmanaged_obstacle(first).or_else(|| self.placement_obstacle(first, depth - 1)))
            {
                return deeper.for_dependent(because, &self.facts[primary].id);
            }
        }
        Obstacle::of(because).with_remedy(self.remedy_for(entry))
    }

    /// Returns the primary whose missing promotion caused this score change, if any, with its obstacle.
    fn lacks_promoted(&self, entry: &ScoreChange, depth: usize) -> Option<(ResourceIx, Obstacle)> {
        let ScoreCause::Follows(at, _) = entry.cause else { return None };
        let of = &self.constraints.colocations[at as usize];
        let asks = of.primary_role == Some(Role::Promoted) && of.score.is_mandatory();
        let primary = Some(of.primary).filter(|_| asks)?;
        Some((primary, self.missing_promotion(primary, depth)?))
    }

    /// Returns the remedies for a score change. A colocation with a promoted instance is never removed, since the
    /// dependent would start next to an unpromoted one. Instead, the remedies are those for the missing promotion.
    fn remedies(&self, entry: &ScoreChange, depth: usize) -> Vec<Remedy> {
        match self.lacks_promoted(entry, depth) {
            Some((_, deeper)) => deeper.remedies,
            None => self.remedy_for(entry).into_iter().collect(),
        }
    }

    /// Returns the obstacle of a resource that has an assigned node but does not run there yet.
    fn waiting_obstacle(&self, resource: ResourceIx, depth: usize) -> Option<Obstacle> {
        let here = &self.facts[resource];
        if self.assignment.node(resource).is_none() || self.runs_as_planned(resource) {
            return None;
        }
        if let Some(held) = self.start_obstacle(resource, depth) {
            return Some(held);
        }
        let unclean: Vec<NodeIx> = self.facts.all_nodes().filter(|&node| self.facts[node].unclean).collect();
        if here.meta.requires < Requires::Fencing || unclean.is_empty() {
            return None;
        }
        let names: Vec<String> = unclean.iter().map(|&node| self.node_name(node)).collect();
        let all = names.join(" and ");
        let (are, has) = if names.len() == 1 { ("is", "has") } else { ("are", "have") };
        let because = format!("it waits until {all} {are} fenced, since it may still run there");
        // Manual confirmation is not listed as a remedy, because the cluster already fences the nodes.
        let mut each = vec![
            format!("the cluster fences {all} automatically: `paceline fencing status` shows the progress"),
            format!(
                "ONLY if that fails, and you have checked that {all} {has} no power (otherwise {} may run twice)",
                here.base
            ),
        ];
        each.extend(names.iter().map(|name| format!("  paceline fencing confirm {name}")));
        Some(Obstacle { each, ..Obstacle::of(because) })
    }

    /// Returns `true` if missing quorum prevents the start of the resource.
    pub(super) fn lacks_quorum(&self, resource: ResourceIx) -> bool {
        !self.facts.options.quorate && self.facts[resource].meta.requires >= Requires::Quorum
    }

    /// Returns the reason why no resource can run on a node, if any.
    pub(super) fn node_obstacle(&self, node: NodeIx) -> Option<Obstacle> {
        let here = &self.facts[node];
        let trouble = self.assignment.outlook[node.at()].trouble(here)?;
        let remedy = match trouble {
            NodeTrouble::Standby | NodeTrouble::StandbyForFailure | NodeTrouble::Maintenance => {
                Some(self.end_standby(node))
            }
            NodeTrouble::UnfencingFailed => {
                Some(Remedy::new("paceline fencing status".to_owned(), "shows the error of the device".to_owned()))
            }
            NodeTrouble::Unclean | NodeTrouble::Offline | NodeTrouble::Leaving | NodeTrouble::Joining => None,
        };
        let because = Reason::Unusable { node: here.name.clone(), trouble }.to_string();
        Some(Obstacle::of(because).with_remedy(remedy))
    }
}

/// Returns the first few remedies without duplicates.
pub(super) fn distinct_remedies(remedies: impl Iterator<Item = Remedy>) -> Vec<Remedy> {
    let mut found: Vec<Remedy> = Vec::new();
    for remedy in remedies {
        if found.len() < MAX_REMEDIES && !found.contains(&remedy) {
            found.push(remedy);
        }
    }
    found
}

/// Returns the score change that forbids every node, if the cause is the same for all.
fn same_cause<'e>(ends: &[(NodeIx, Option<&'e ScoreChange>)]) -> Option<&'e ScoreChange> {
    let first = ends.first()?.1?;
    ends.iter().all(|(_, end)| end.is_some_and(|end| end.cause == first.cause)).then_some(first)
}
