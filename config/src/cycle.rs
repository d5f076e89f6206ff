//! Shortest loops in a directed graph. Iterative, so that a long chain cannot exhaust the stack.

use petgraph::algo::kosaraju_scc;
use petgraph::graph::DiGraph;
use std::collections::VecDeque;
use std::collections::btree_map::{BTreeMap, Entry};

/// Maximum number of loops to find: each costs a walk over the graph.
const MAX_LOOPS: usize = 50;

/// Returns loops in the graph, at most [`MAX_LOOPS`]: for each edge in `rules` that is in no earlier result, the
/// shortest loop through this edge. Each loop starts with its edge.
pub(crate) fn shortest_loops(edges: &[Vec<usize>], rules: &[(usize, usize)]) -> Vec<Vec<usize>> {
    let component = strong_components(
        edges.len(),
        edges.iter().enumerate().flat_map(|(from, all)| all.iter().map(move |&to| (from, to))),
    );
    let mut found: Vec<Vec<usize>> = Vec::new();
    let mut covered = std::collections::BTreeSet::new();
    for &(from, to) in rules {
        if found.len() == MAX_LOOPS {
            break;
        }
        if component[from] != component[to] || covered.contains(&(from, to)) {
            continue;
        }
        let mut cycle = shortest_path(to, from, edges, &component);
        cycle.rotate_right(1);
        covered.extend(cycle.iter().copied().zip(cycle.iter().copied().cycle().skip(1)));
        found.push(cycle);
    }
    found
}

/// Returns the shortest path between two vertices of one component.
fn shortest_path(from: usize, to: usize, edges: &[Vec<usize>], component: &[usize]) -> Vec<usize> {
    let mut came_from: BTreeMap<usize, usize> = BTreeMap::new();
    let mut queue = VecDeque::from([from]);
    while let Some(at) = queue.pop_front() {
        if at == to {
            break;
        }
        for &next in edges[at].iter().filter(|next| component[**next] == component[from] && **next != from) {
            if let Entry::Vacant(entry) = came_from.entry(next) {
                entry.insert(at);
                queue.push_back(next);
            }
        }
    }
    let mut path = vec![to];
    let mut at = to;
    while let Some(&before) = came_from.get(&at) {
        path.push(before);
        at = before;
    }
    path.reverse();
    path
}

/// Returns the number of the strongly connected component for each of `count` vertices. Vertices that reach each other
/// have the same number.
pub fn strong_components(count: usize, edges: impl IntoIterator<Item = (usize, usize)>) -> Vec<usize> {
    let mut numbers: Vec<usize> = (0..count).collect();
    for component in kosaraju_scc(&DiGraph::<(), (), usize>::from_edges(edges)) {
        component.iter().for_each(|vertex| numbers[vertex.index()] = component[0].index());
    }
    numbers
}

#[cfg(test)]
mod tests {
    use super::shortest_loops;

    #[test]
    fn finds_a_short_loop_for_every_rule() {
        // 0 -> 1 -> 2 -> 0, a shortcut 1 -> 0, and 3 -> 3
        let edges = [vec![1], vec![2, 0], vec![0], vec![3]];
        assert_eq!(shortest_loops(&edges, &[(0, 1), (1, 2), (2, 0), (3, 3)]), [vec![0, 1], vec![1, 2, 0], vec![3]]);
        assert!(shortest_loops(&[vec![1, 2], vec![2], vec![]], &[(0, 1), (0, 2), (1, 2)]).is_empty());
        assert!(shortest_loops(&[], &[]).is_empty());
    }

    #[test]
    fn a_long_chain_does_not_exhaust_the_stack() {
        let count = 200_000;
        let chain: Vec<Vec<usize>> = (0..count).map(|at| vec![(at + 1) % count]).collect();
        assert_eq!(shortest_loops(&chain, &[(7, 8)])[0].len(), count);
    }

    /// Compares with plain reachability on all graphs of four vertices: a rule is on a loop exactly when its start can
    /// be reached from its end.
    #[test]
    fn agrees_with_reachability() {
        for bits in 0..1_u32 << 16 {
            let has = |a: usize, b: usize| bits >> (a * 4 + b) & 1 == 1;
            let edges: Vec<Vec<usize>> = (0..4).map(|a| (0..4).filter(|b| has(a, *b)).collect()).collect();
            let rules: Vec<(usize, usize)> = (0..16).map(|at| (at / 4, at % 4)).filter(|(a, b)| has(*a, *b)).collect();
            let mut reach = [[false; 4]; 4];
            for via in 0..4 {
                for (a, b) in (0..16).map(|at| (at / 4, at % 4)) {
                    reach[a][b] |= a == b || has(a, b) || reach[a][via] && reach[via][b];
                }
            }
            for via in 0..4 {
                for (a, b) in (0..16).map(|at| (at / 4, at % 4)) {
                    reach[a][b] |= reach[a][via] && reach[via][b];
                }
            }
            let found = shortest_loops(&edges, &rules);
            let hop = |cycle: &[usize], at: usize| (cycle[at], cycle[(at + 1) % cycle.len()]);
            for rule in &rules {
                let on_a_loop = found.iter().any(|cycle| (0..cycle.len()).any(|at| hop(cycle, at) == *rule));
                assert_eq!(on_a_loop, reach[rule.1][rule.0], "{edges:?} {rule:?} {found:?}");
            }
            assert!(found.iter().all(|cycle| (0..cycle.len()).all(|at| rules.contains(&hop(cycle, at)))), "{edges:?}");
        }
    }
}
