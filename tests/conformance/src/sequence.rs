//! Order of the actions in a plan: for each action, all actions that must finish first. Pseudo-actions and redundant
//! edges of the plan are ignored.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// Action or pseudo-action in a plan.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PlanStep {
    /// Description of the action; `None` for a pseudo-action, which only carries order.
    pub words: Option<String>,
    /// Indexes of the steps that must come first.
    pub after: Vec<usize>,
}

/// Actions, each with all actions that must finish first. Actions with equal descriptions are merged.
pub type ActionOrder = BTreeMap<String, BTreeSet<String>>;

/// Returns the order that the edges of a plan require.
#[must_use]
pub fn action_order(steps: &[PlanStep]) -> ActionOrder {
    let before = predecessors(steps);
    let mut found = ActionOrder::new();
    for (step, before) in steps.iter().zip(&before) {
        let Some(words) = &step.words else { continue };
        let set = (0..steps.len()).filter(|at| before[at / 64] >> (at % 64) & 1 == 1);
        found.entry(words.clone()).or_default().extend(set.filter_map(|at| steps[at].words.clone()));
    }
    found
}

/// Returns a bit set for each step, with all steps that must come first.
fn predecessors(steps: &[PlanStep]) -> Vec<Vec<u64>> {
    let mut later: Vec<Vec<usize>> = vec![Vec::new(); steps.len()];
    for (at, step) in steps.iter().enumerate() {
        step.after.iter().for_each(|&first| later[first].push(at));
    }
    let mut before = vec![vec![0; steps.len().div_ceil(64)]; steps.len()];
    // Repeated until nothing changes, because Pacemaker's plans may contain cycles.
    let mut queue: VecDeque<usize> = (0..steps.len()).collect();
    let mut queued = vec![true; steps.len()];
    while let Some(first) = queue.pop_front() {
        queued[first] = false;
        let mut earlier = before[first].clone();
        earlier[first / 64] |= 1 << (first % 64);
        for &then in &later[first] {
            let mut new = false;
            for (known, earlier) in before[then].iter_mut().zip(&earlier) {
                new |= *earlier & !*known != 0;
                *known |= earlier;
            }
            if new && !queued[then] {
                queued[then] = true;
                queue.push_back(then);
            }
        }
    }
    before
}

#[cfg(test)]
mod tests {
    use super::*;

    fn plan(steps: &[(&str, &[usize])]) -> ActionOrder {
        let step = |(words, after): &(&str, &[usize])| PlanStep {
            words: (!words.is_empty()).then(|| (*words).to_string()),
            after: after.to_vec(),
        };
        action_order(&steps.iter().map(step).collect::<Vec<_>>())
    }

    #[test]
    fn marks_carry_order_and_are_not_shown() {
        let found = plan(&[("stop a", &[]), ("", &[0]), ("start b", &[1])]);
        assert_eq!(found["start b"], BTreeSet::from(["stop a".to_string()]));
        assert_eq!(found.len(), 2);
    }

    #[test]
    fn a_circle_ends() {
        let found = plan(&[("a", &[1]), ("b", &[0])]);
        assert_eq!(found["a"], BTreeSet::from(["a".to_string(), "b".to_string()]));
    }
}
