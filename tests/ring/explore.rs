//! Exhaustive search in small clusters: from a start state, tries all possible sequences of events up to a depth. It
//! runs the production code and checks the rules of the simulation.
//!
//! The library stateright would add a web server and could not make use of the data that states share. The search
//! itself takes only forty lines.

mod model;

use model::{Action, Budget, Model};
use rings::checks::Violation;
use std::collections::BTreeSet;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::time::{Duration, Instant};

/// Number of visited states per state that is also tested for recovery without further faults.
const RECOVERY_RATIO: u128 = 32;
/// Limits for this recovery: virtual time and steps.
const RECOVERY_LIMITS: (Duration, usize) = (Duration::from_secs(3), 20_000);

/// Start state of a search, and the events that may happen.
struct Scenario {
    name: &'static str,
    nodes: u8,
    /// Time without faults before the search begins.
    after: Duration,
    budget: Budget,
    /// Depth of the search in a normal test run.
    depth: usize,
}

const SCENARIOS: [Scenario; 6] = [
    Scenario {
        name: "two nodes start, one fault, one message",
        nodes: 2,
        after: Duration::ZERO,
        budget: Budget { faults: 1, crashes: 0, messages: 1 },
        depth: 14,
    },
    Scenario {
        name: "two nodes in a view, two faults, two messages",
        nodes: 2,
        after: Duration::from_millis(700),
        budget: Budget { faults: 2, crashes: 0, messages: 2 },
        depth: 12,
    },
    Scenario {
        name: "two nodes in a view, a crash and a restart, a fault, a message",
        nodes: 2,
        after: Duration::from_millis(700),
        budget: Budget { faults: 1, crashes: 1, messages: 1 },
        depth: 12,
    },
    Scenario {
        name: "three nodes in a view, one fault, one message",
        nodes: 3,
        after: Duration::from_millis(700),
        budget: Budget { faults: 1, crashes: 0, messages: 1 },
        depth: 9,
    },
    Scenario {
        name: "three nodes in a view, a crash and a restart, a fault, a message",
        nodes: 3,
        after: Duration::from_millis(700),
        budget: Budget { faults: 1, crashes: 1, messages: 1 },
        depth: 6,
    },
    Scenario {
        name: "three nodes in a view, a crash and a restart, a message",
        nodes: 3,
        after: Duration::from_millis(700),
        budget: Budget { faults: 0, crashes: 1, messages: 1 },
        depth: 10,
    },
];

/// Result of a search.
struct SearchResult {
    states: usize,
    transitions: usize,
    settled: usize,
    violation: Option<(Violation, Vec<Action>)>,
}

/// Searches all scenarios, `deeper` steps further than usual. Returns `true` if there is no violation.
pub fn search_all(deeper: usize, start_time: Instant) -> bool {
    let next = std::sync::atomic::AtomicUsize::new(0);
    let good = std::sync::atomic::AtomicBool::new(true);
    std::thread::scope(|scope| {
        for _ in 0..2 {
            scope.spawn(|| {
                loop {
                    let at = next.fetch_add(1, std::sync::atomic::Ordering::Relaxed);
                    let Some(scenario) = SCENARIOS.get(at) else { return };
                    if !search_scenario(scenario, scenario.depth + deeper, start_time) {
                        good.store(false, std::sync::atomic::Ordering::Relaxed);
                    }
                }
            });
        }
    });
    good.into_inner()
}

fn search_scenario(scenario: &Scenario, depth: usize, start_time: Instant) -> bool {
    let began = Instant::now();
    let found = match start_state(scenario, start_time) {
        Ok(model) => search(model, depth),
        Err(violation) => {
            SearchResult { states: 0, transitions: 0, settled: 0, violation: Some((violation, Vec::new())) }
        }
    };
    let SearchResult { states, transitions, settled, violation } = found;
    println!(
        "explore: {}: depth {depth}, {states} states, {transitions} transitions, {settled} recoveries tested, {:.1} s",
        scenario.name,
        began.elapsed().as_secs_f64()
    );
    let Some((Violation { rule, text }, path)) = violation else { return true };
    println!("explore: {rule} does not hold: {text}; events before:");
    path.iter().for_each(|action| println!("    {action:?}"));
    false
}

fn start_state(scenario: &Scenario, start_time: Instant) -> Result<Model, Violation> {
    let nothing = Budget { faults: 0, crashes: 0, messages: 0 };
    Model::new(scenario.nodes, nothing, start_time)?.run_for(scenario.after, scenario.budget)
}

/// Visits every state within `depth` steps once, the nearest first.
fn search(begin: Model, depth: usize) -> SearchResult {
    let mut seen = BTreeSet::from([begin.state_hash()]);
    // For each state, the index of the state before it and the action that led from there.
    let mut ways: Vec<(usize, Option<Action>)> = vec![(0, None)];
    let mut found = SearchResult { states: 1, transitions: 0, settled: 0, violation: None };
    let mut edge = vec![(0, begin)];
    for _ in 0..depth {
        let mut next = Vec::new();
        for (at, model) in edge {
            for action in model.actions() {
                found.transitions += 1;
                let mut after = model.clone();
                let verdict = catch_panic(|| after.apply(action)).and_then(|()| {
                    let print = after.state_hash();
                    if !seen.insert(print) {
                        return Ok(false);
                    }
                    if print.is_multiple_of(RECOVERY_RATIO) {
                        found.settled += 1;
                        let mut end = after.clone();
                        catch_panic(|| check_recovery(&mut end))?;
                    }
                    Ok(true)
                });
                match verdict {
                    Ok(false) => {}
                    Ok(true) => {
                        ways.push((at, Some(action)));
                        next.push((ways.len() - 1, after));
                    }
                    Err(violation) => {
                        let mut path = path_to(&ways, at);
                        path.push(action);
                        found.violation = Some((violation, path));
                        return SearchResult { states: seen.len(), ..found };
                    }
                }
            }
        }
        edge = next;
    }
    SearchResult { states: seen.len(), ..found }
}

fn path_to(ways: &[(usize, Option<Action>)], mut at: usize) -> Vec<Action> {
    let mut path = Vec::new();
    while let (before, Some(action)) = ways[at] {
        path.push(action);
        at = before;
    }
    path.reverse();
    path
}

/// Checks that all nodes get into one view and all messages are delivered if there are no further faults.
fn check_recovery(model: &mut Model) -> Result<(), Violation> {
    let (limit, steps) = RECOVERY_LIMITS;
    let end = model.elapsed() + limit;
    for _ in 0..steps {
        if model.is_recovered() {
            return Ok(());
        }
        match model.faultless_action().filter(|_| model.elapsed() < end) {
            Some(action) => model.apply(action)?,
            None => break,
        }
    }
    Err(Violation { rule: "settles", text: format!("no recovery within {limit:?} without further faults") })
}

/// Runs `work` and reports a panic as a violation of the rule `panic`.
fn catch_panic(work: impl FnOnce() -> Result<(), Violation>) -> Result<(), Violation> {
    catch_unwind(AssertUnwindSafe(work)).unwrap_or_else(|panic| {
        let text = panic.downcast_ref::<String>().cloned();
        let text = text.or_else(|| panic.downcast_ref::<&str>().map(|text| (*text).to_owned()));
        Err(Violation { rule: "panic", text: text.unwrap_or_default() })
    })
}
