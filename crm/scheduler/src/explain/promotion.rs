//! Explains why an instance of a promotable clone, or all of them, are not promoted.

use super::{Explainer, Obstacle, PromotionEvaluation, Remedy};
use crate::assign::ledger::{ScoreCause, ScoreChange};
use crate::assign::score::{MANDATORY, NEVER};
use crate::index::{NodeIx, ResourceIx};
use crate::reason::describe_location;
use crate::role::Role;
use config::Addition;

impl Explainer<'_, '_> {
    /// Returns the nodes on which instances of this clone, or of the resource's clone, will be promoted.
    pub(super) fn promoted_on(&self, resource: ResourceIx) -> Vec<NodeIx> {
        let clone = self.clone_of(resource).unwrap_or(resource);
        self.nodes_of_parts(clone, |part| {
            self.assignment.role(part) == Role::Promoted && !self.is_promotion_blocked(part)
        })
    }

    /// Returns the nodes on which instances of this clone will run unpromoted.
    pub(super) fn unpromoted_on(&self, clone: ResourceIx) -> Vec<NodeIx> {
        self.nodes_of_parts(clone, |part| self.assignment.role(part) != Role::Promoted)
    }

    fn nodes_of_parts(&self, clone: ResourceIx, counts: impl Fn(ResourceIx) -> bool) -> Vec<NodeIx> {
        let parts = self.facts.primitives(clone).into_iter().filter(|&part| counts(part));
        let nodes: std::collections::BTreeSet<NodeIx> = parts.filter_map(|part| self.assignment.node(part)).collect();
        nodes.into_iter().collect()
    }

    /// Returns the reason why no instance of the resource's clone is promoted; `None` if one is.
    pub(super) fn missing_promotion(&self, resource: ResourceIx, depth: usize) -> Option<Obstacle> {
        let Some(clone) = self.clone_of(resource) else {
            let name = &self.facts[resource].base;
            let what = format!("a clone with `promotable = true` has {name} as its `resource`");
            return Some(
                Obstacle::of("it cannot be promoted: it is not in a clone".into())
                    .with_remedy(Some(self.edit_cluster_file(&what))),
            );
        };
        let name = &self.facts[clone].base;
        if !self.facts[clone].is_promotable() {
            let because = format!("it cannot be promoted: {name} has no `promotable = true`");
            return Some(
                Obstacle::of(because)
                    .with_remedy(Some(self.edit_cluster_file(&format!("{name} has `promotable = true`")))),
            );
        }
        if !self.promoted_on(clone).is_empty() {
            return None;
        }
        let parts = self.facts.primitives(clone);
        if parts.iter().all(|&part| self.assignment.node(part).is_none()) {
            return parts.first().and_then(|&part| self.obstacle_within(part, depth.checked_sub(1)?));
        }
        if let Some(held) = parts.iter().find_map(|&part| self.promotion_obstacle(part, depth)) {
            return Some(held);
        }
        if let Some(nowhere) = parts.iter().find_map(|&part| self.unplaced_partner(part, depth)) {
            return Some(nowhere);
        }
        let (mut unusable, mut remedies) = (Vec::new(), Vec::new());
        // Obstacles, with the nodes that they apply to.
        let mut ways: Vec<(String, Vec<NodeIx>)> = Vec::new();
        for node in self.facts.all_nodes() {
            if let Some(block) = self.node_obstacle(node) {
                unusable.push(block.because);
                remedies.extend(block.remedies);
                continue;
            }
            let why = if let Some(instance) = self.instance_on(clone, node) {
                remedies.extend(self.promotion_remedies(instance));
                self.describe_hindrances(instance)
            } else {
                let end = parts.first().and_then(|&part| self.forbidding_entry(part, node));
                end.map_or_else(|| "it has no instance there".to_string(), |entry| self.describe_entry(entry))
            };
            match ways.iter_mut().find(|(known, _)| *known == why) {
                Some((_, nodes)) => nodes.push(node),
                None => ways.push((why, vec![node])),
            }
        }
        let ways = ways.iter().map(|(why, nodes)| format!("{}: {why}", self.join_node_names(nodes)));
        Some(Obstacle {
            because: "none of its instances can be promoted".to_string(),
            each: ways.chain(unusable).collect(),
            remedies: super::block::distinct_remedies(remedies.into_iter()),
            behind: Some(name.clone()),
            next: None,
        })
    }

    /// Returns the obstacle of a resource that must run with the promoted instance, and is placed nowhere.
    fn unplaced_partner(&self, resource: ResourceIx, depth: usize) -> Option<Obstacle> {
        let instance = self.instance_of(self.clone_of(resource)?, resource)?;
        let entries = self.hindering_entries(instance);
        let entry = entries.into_iter().find(|entry| matches!(entry.cause, ScoreCause::Follows(_, None)))?;
        let ScoreCause::Follows(at, _) = entry.cause else { return None };
        let primary = self.constraints.colocations[at as usize].primary;
        let first = self.facts.primitives(primary).into_iter().next()?;
        let deeper = self.placement_obstacle(first, depth.checked_sub(1)?)?;
        Some(deeper.for_dependent(self.describe_promotion_entry(entry), &self.facts[primary].id))
    }

    /// Returns the reason why an instance is not promoted: its promotion has to wait, or no instance can be promoted.
    pub(super) fn unpromoted_obstacle(&self, resource: ResourceIx) -> Option<Obstacle> {
        let clone = self.clone_of(resource).filter(|&clone| self.facts[clone].is_promotable())?;
        self.assignment.node(resource)?;
        if let Some(held) = self.promotion_obstacle(resource, super::block::MAX_DEPTH) {
            return Some(held);
        }
        let instance = self.instance_of(clone, resource)?;
        if !self.promoted_on(clone).is_empty() || self.hindering_entries(instance).is_empty() {
            return None;
        }
        let because = format!(
            "no instance of {} is promoted; this one: {}",
            self.facts[clone].base,
            self.describe_hindrances(instance)
        );
        Some(Obstacle { remedies: self.promotion_remedies(instance), ..Obstacle::of(because) })
    }

    /// Describes the obstacles of a promotion in a clause.
    pub(super) fn describe_hindrances(&self, instance: ResourceIx) -> String {
        let words: Vec<String> =
            self.hindering_entries(instance).into_iter().map(|entry| self.describe_promotion_entry(entry)).collect();
        if words.is_empty() { "nothing requests its promotion".to_string() } else { words.join("; ") }
    }

    /// Returns the changes of an instance's promotion score.
    pub(super) fn promotion_entries(&self, instance: ResourceIx) -> impl Iterator<Item = &ScoreChange> {
        self.assignment.promotions.iter().filter(move |entry| entry.resource == instance)
    }

    /// Returns the score changes that prevent the promotion of an instance.
    pub(super) fn hindering_entries(&self, instance: ResourceIx) -> Vec<&ScoreChange> {
        let entries: Vec<&ScoreChange> = self.promotion_entries(instance).collect();
        let Some(last) = entries.last() else { return Vec::new() };
        if last.after >= 0 {
            return entries
                .into_iter()
                .filter(|entry| matches!(entry.cause, ScoreCause::EnoughPromoted | ScoreCause::Ban(_)))
                .collect();
        }
        let forbidden = entries.iter().any(|entry| entry.after <= NEVER);
        let counts = |entry: &&ScoreChange| match entry.cause {
            ScoreCause::NotOffered => true,
            _ if forbidden => entry.after <= NEVER,
            _ => entry.after < entry.before,
        };
        entries.into_iter().filter(counts).collect()
    }

    /// Describes a change of the promotion score.
    pub(super) fn describe_promotion_entry(&self, entry: &ScoreChange) -> String {
        match &entry.cause {
            ScoreCause::NotOffered => "its agent does not offer it for promotion".to_string(),
            ScoreCause::PromotionScore if entry.after < 0 => "its agent sets a negative promotion score".to_string(),
            ScoreCause::Location(at) => {
                let verb = match entry {
                    entry if entry.after <= NEVER => "forbids",
                    entry if entry.after < entry.before => "discourages",
                    _ => "favors",
                };
                format!("{} {verb} its promotion", describe_location(&self.constraints.locations[*at].id))
            }
            ScoreCause::Ticket(_) => format!("to be promoted {}", self.describe_entry(entry)),
            ScoreCause::Follows(..) => format!("promoted, {}", self.describe_entry(entry)),
            ScoreCause::TargetRole => "it must not be promoted (`target-role`)".to_string(),
            _ => self.describe_entry(entry),
        }
    }

    /// Returns the promotion score of an instance on its assigned node, with the reasons.
    pub(super) fn evaluate_promotion(&self, resource: ResourceIx, node: NodeIx) -> Option<PromotionEvaluation> {
        let clone = self.clone_of(resource).filter(|&clone| self.facts[clone].is_promotable())?;
        let instance = self.instance_of(clone, resource).filter(|_| self.assignment.node(resource) == Some(node))?;
        let point = |entry: &ScoreChange| {
            let score = match entry.after {
                after if after <= NEVER => NEVER,
                after if after >= MANDATORY => MANDATORY,
                after => after.saturating_sub(entry.before),
            };
            self.new_reason(&entry.cause, score, self.describe_promotion_entry(entry))
        };
        let spoke = self.promotion_entries(instance).map(point).collect();
        Some(PromotionEvaluation { score: self.promotion_score(resource)?, spoke })
    }

    /// Returns commands that allow the promotion of an instance. They include warnings, since a constraint may exist to
    /// prevent the promotion of outdated data.
    fn promotion_remedies(&self, instance: ResourceIx) -> Vec<Remedy> {
        let remedy = |entry: &ScoreChange| {
            let node = &self.facts[entry.node].name;
            match &entry.cause {
                ScoreCause::NotOffered | ScoreCause::PromotionScore => {
                    let command = format!("paceline node attribute {node}");
                    Some(Remedy::new(command, "shows the promotion scores that agents set there (`master-...`)"))
                }
                ScoreCause::Location(at)
                    if [Addition::Move, Addition::Ban, Addition::OutdatedCopy]
                        .iter()
                        .all(|it| self.constraints.locations[*at].id != *it) =>
                {
                    let name = describe_location(&self.constraints.locations[*at].id);
                    Some(self.edit_cluster_file(&format!(
                        "{name} is changed or removed; ONLY if the promoted instance has the latest data: changes that it \
                         lacks would be lost"
                    )))
                }
                ScoreCause::TargetRole => {
                    let clone = &self.facts[self.clone_of(instance).unwrap_or(instance)].base;
                    Some(self.edit_cluster_file(&format!("`target-role` of {clone} does not keep it unpromoted")))
                }
                ScoreCause::EnoughPromoted | ScoreCause::Ban(_) => None,
                _ => self.remedy_for(entry),
            }
        };
        self.hindering_entries(instance).into_iter().filter_map(remedy).collect()
    }

    /// Returns the clone that a resource is or belongs to.
    pub(super) fn clone_of(&self, resource: ResourceIx) -> Option<ResourceIx> {
        self.facts.ancestors(resource).find(|&it| self.facts[it].is_clone())
    }

    /// Returns the clone instance that a primitive is or belongs to.
    pub(super) fn instance_of(&self, clone: ResourceIx, part: ResourceIx) -> Option<ResourceIx> {
        self.facts.ancestors(part).find(|&it| self.facts[it].parent == Some(clone))
    }

    /// Returns the clone instance that is assigned to a node.
    fn instance_on(&self, clone: ResourceIx, node: NodeIx) -> Option<ResourceIx> {
        let is_there = |part: &ResourceIx| self.assignment.node(*part) == Some(node);
        let part = self.facts.primitives(clone).into_iter().find(is_there)?;
        self.instance_of(clone, part)
    }
}
