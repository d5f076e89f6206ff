//! Steps of a plan in a possible order, each with the steps that must finish before it begins. Steps that do not
//! depend on each other can run at the same time, which makes missing order constraints visible.
//!
//! Pseudo-actions are skipped, and dependencies that follow from other listed ones are left out.

use std::collections::BTreeSet;

/// Maximum number of steps with listed dependencies. Longer lists are unreadable, and memory use grows quadratically.
const MAX_STEPS: usize = 4096;

/// Action of a plan, reduced to its dependencies.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ActionDependencies {
    /// `true` for a pseudo-action.
    pub is_mark: bool,
    /// Indexes of the actions that must finish before this one begins.
    pub after: Vec<usize>,
}

/// Step of a plan: an action that is not a pseudo-action.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// Index of the action.
    pub action: usize,
    /// Numbers of the steps that must finish first, counted from 1; `None` if the plan has too many steps.
    pub after: Option<Vec<u32>>,
}

/// Returns the indexes of the actions, each after those that it waits for. Actions in or after a cycle come last.
#[must_use]
pub fn sort_actions(actions: &[ActionDependencies]) -> Vec<usize> {
    let (mut order, rest) = sort_by_dependencies(actions.len(), |at| &actions[at].after);
    order.extend(rest);
    order
}

/// Returns the indexes below `count`, each after those in its list `after`, and separately those in or after a cycle.
#[must_use]
pub(crate) fn sort_by_dependencies<'a>(count: usize, after: impl Fn(usize) -> &'a [usize]) -> (Vec<usize>, Vec<usize>) {
    let mut waiting = vec![0_usize; count];
    let mut behind: Vec<Vec<usize>> = vec![Vec::new(); count];
    for (at, waiting) in waiting.iter_mut().enumerate() {
        for &before in after(at).iter().filter(|&&before| before < count) {
            *waiting += 1;
            behind[before].push(at);
        }
    }
    let mut ready: BTreeSet<usize> = (0..count).filter(|at| waiting[*at] == 0).collect();
    let mut order = Vec::with_capacity(count);
    while let Some(next) = ready.pop_first() {
        order.push(next);
        for &later in &behind[next] {
            waiting[later] -= 1;
            if waiting[later] == 0 {
                ready.insert(later);
            }
        }
    }
    (order, (0..count).filter(|at| waiting[*at] > 0).collect())
}

/// Returns the actions that are not pseudo-actions, with their dependencies.
#[must_use]
pub fn list_steps(actions: &[ActionDependencies]) -> Vec<Step> {
    let order = sort_actions(actions);
    let count = actions.iter().filter(|action| !action.is_mark).count();
    if count > MAX_STEPS {
        let named = order.into_iter().filter(|&at| !actions[at].is_mark);
        return named.map(|action| Step { action, after: None }).collect();
    }
    let nothing = NumberSet::new(count);
    // For each action: the steps that it waits for directly, and all steps that must finish before it.
    let mut direct = vec![nothing.clone(); actions.len()];
    let mut all = vec![nothing.clone(); actions.len()];
    let mut numbers: Vec<Option<usize>> = vec![None; actions.len()];
    let mut steps: Vec<Step> = Vec::with_capacity(count);
    for at in order {
        let (mut before, mut farther) = (nothing.clone(), nothing.clone());
        for &first in actions[at].after.iter().filter(|&&first| first < actions.len()) {
            match numbers[first] {
                Some(number) => before.add(number),
                None => before.add_all(&direct[first]),
            }
            farther.add_all(&all[first]);
        }
        let mut implied = nothing.clone();
        before.for_each(|number| implied.add_all(&all[steps[number].action]));
        farther.add_all(&before);
        before.remove_all(&implied);
        if !actions[at].is_mark {
            let mut after = Vec::new();
            before.for_each(|number| after.push(u32::try_from(number + 1).unwrap_or(u32::MAX)));
            numbers[at] = Some(steps.len());
            steps.push(Step { action: at, after: Some(after) });
        }
        direct[at] = before;
        all[at] = farther;
    }
    steps
}

/// Describes when a step begins: `after 1-3 and 7`, or `at once`.
#[must_use]
pub fn describe_start(after: &[u32]) -> String {
    let mut ranges: Vec<(u32, u32)> = Vec::new();
    for &number in after {
        match ranges.last_mut() {
            Some((_, last)) if *last + 1 == number => *last = number,
            _ => ranges.push((number, number)),
        }
    }
    let words = |&(first, last): &(u32, u32)| match last - first {
        0 => first.to_string(),
        _ => format!("{first}-{last}"),
    };
    let words: Vec<String> = ranges.iter().map(words).collect();
    match words.as_slice() {
        [] => "at once".to_owned(),
        [one] => format!("after {one}"),
        [others @ .., last] => format!("after {} and {last}", others.join(", ")),
    }
}

/// Set of numbers below a limit.
#[derive(Clone)]
struct NumberSet(Vec<u64>);

impl NumberSet {
    fn new(limit: usize) -> NumberSet {
        NumberSet(vec![0; limit.div_ceil(64)])
    }

    fn add(&mut self, number: usize) {
        self.0[number / 64] |= 1 << (number % 64);
    }

    fn add_all(&mut self, others: &NumberSet) {
        self.0.iter_mut().zip(&others.0).for_each(|(here, others)| *here |= others);
    }

    fn remove_all(&mut self, others: &NumberSet) {
        self.0.iter_mut().zip(&others.0).for_each(|(here, others)| *here &= !others);
    }

    fn for_each(&self, mut visit: impl FnMut(usize)) {
        for (word, &bits) in self.0.iter().enumerate() {
            let mut left = bits;
            while left != 0 {
                visit(word * 64 + left.trailing_zeros() as usize);
                left &= left - 1;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{ActionDependencies, MAX_STEPS, describe_start, list_steps};

    fn listed(actions: &[(bool, &[usize])]) -> Vec<(usize, String)> {
        let actions: Vec<ActionDependencies> = actions
            .iter()
            .map(|(is_mark, after)| ActionDependencies { is_mark: *is_mark, after: after.to_vec() })
            .collect();
        list_steps(&actions).into_iter().map(|step| (step.action, describe_start(&step.after.unwrap()))).collect()
    }

    #[test]
    fn marks_are_looked_through_and_what_follows_is_left_out() {
        let listed = listed(&[(false, &[]), (true, &[0]), (false, &[1]), (false, &[0, 1, 2]), (false, &[])]);
        let expected = [(0, "at once"), (2, "after 1"), (3, "after 2"), (4, "at once")];
        assert_eq!(listed, expected.map(|(action, when)| (action, when.to_owned())));
    }

    #[test]
    fn a_circle_comes_last_and_does_no_harm() {
        assert_eq!(listed(&[(false, &[1]), (false, &[0]), (false, &[9])]).len(), 3);
    }

    #[test]
    fn neighbours_are_reported_together() {
        assert_eq!(describe_start(&[1, 2, 3, 5, 7, 8]), "after 1-3, 5 and 7-8");
    }

    #[test]
    fn of_very_many_steps_no_order_is_reported() {
        let many = vec![ActionDependencies::default(); MAX_STEPS + 1];
        assert!(list_steps(&many).iter().all(|step| step.after.is_none()));
    }
}
