//! Assignment with names instead of indexes, for callers without the facts.

use super::Assignment;
use super::score::{ABSENT, to_score};
use crate::facts::Facts;
use crate::schedule::{Placement, ScoreLine};
use std::collections::BTreeSet;

impl Assignment {
    /// Returns the scores of nodes at all decisions, without duplicates.
    #[must_use]
    pub(crate) fn score_lines(&self, facts: &Facts<'_>) -> Vec<ScoreLine> {
        let mut lines: BTreeSet<_> =
            self.promotion_choices.iter().map(|&(of, on, score)| (true, of, on, score)).collect();
        for (resource, row) in &self.choices {
            let listed = facts.all_nodes().zip(row).filter(|(_, score)| **score != ABSENT);
            lines.extend(listed.map(|(node, score)| (false, *resource, node, *score)));
        }
        let lines = lines.into_iter().map(|(promotion, resource, node, score)| ScoreLine {
            promotion,
            resource: facts[resource].id.clone(),
            node: facts[node].name.clone(),
            score: to_score(score),
        });
        lines.collect()
    }

    /// Returns the target node and role of every primitive and instance.
    #[must_use]
    pub fn placements(&self, facts: &Facts<'_>) -> Vec<Placement> {
        let primitives = facts.all_resources().filter(|&resource| facts[resource].is_primitive());
        primitives
            .map(|resource| Placement {
                resource: facts[resource].id.clone(),
                node: self.node(resource).map(|node| facts[node].name.clone()),
                role: self.role(resource),
                because: self.because[resource.at()].clone(),
            })
            .collect()
    }
}
