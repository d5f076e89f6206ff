//! The only way to add an order to the scheduler's answer. The IDs of its actions are their indexes.

use scheduler::schedule::ScheduledAction;
use std::collections::BTreeSet;

/// Lets the action at `then` wait for those at `firsts`, unless this would close a cycle.
pub(in crate::planning) fn add_order(actions: &mut [ScheduledAction], firsts: &[usize], then: usize) {
    let (mut earlier, mut next) = (BTreeSet::from_iter(firsts.iter().copied()), firsts.to_vec());
    while let Some(at) = next.pop() {
        let before = actions[at].after.iter().filter_map(|id| usize::try_from(*id).ok());
        next.extend(before.filter(|at| *at < actions.len() && earlier.insert(*at)));
    }
    if !earlier.contains(&then) {
        let ids: Vec<_> = firsts.iter().map(|&first| actions[first].id).collect();
        actions[then].after.extend(ids);
    }
}
