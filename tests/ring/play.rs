//! Runs seeds, and prints a trace of those that fail.

use crate::args::Arguments;
use crate::plan::{Plan, SeedOutcome};
use rings::checks::Violation;
use rings::world::Detail;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc;
use std::time::Instant;

/// Maximum number of trace lines that are printed for a failed seed.
const MAX_TRACE_LINES: usize = 400;
/// Number of failed seeds after which the run stops.
const MAX_FAILURES: usize = 20;

/// Runs one seed and prints the result. Returns `true` if there is no violation.
pub fn run_seed(seed: u64, arguments: &Arguments) -> bool {
    let lines = if arguments.detail() == Detail::Nothing { MAX_TRACE_LINES } else { usize::MAX };
    let detail = arguments.detail().max(Detail::Events);
    let (outcome, lines) = simulate_seed(seed, arguments, detail, lines);
    if arguments.detail() > Detail::Nothing || outcome.violation.is_some() {
        lines.iter().for_each(|line| println!("{line}"));
    }
    println!("{}", describe(seed, &outcome));
    outcome.violation.is_none()
}

fn describe(seed: u64, outcome: &SeedOutcome) -> String {
    let SeedOutcome { nodes, violation, time, steps, views, deliveries: (all, transitional), settled } = outcome;
    let verdict = match violation {
        None => "ok".to_owned(),
        Some(Violation { rule, text }) => format!("{rule} does not hold: {text}"),
    };
    format!(
        "seed {seed}: {verdict} ({nodes} nodes, {time} ms, {steps} steps, {views} views, {all} deliveries, \
         {transitional} transitional, one view after {:.0} % of the time limit)",
        settled * 100.0
    )
}

/// Simulates one seed. A panic of a ring is reported as a violation of the rule `panic`.
fn simulate_seed(seed: u64, arguments: &Arguments, detail: Detail, lines: usize) -> (SeedOutcome, Vec<String>) {
    let mut plan = Plan::new(seed, arguments.nodes, Instant::now(), detail, lines);
    let played = catch_unwind(AssertUnwindSafe(|| plan.run_scenario()));
    let violation = match played {
        Ok(played) => played.err(),
        Err(panic) => {
            let text = panic.downcast_ref::<String>().cloned();
            let text = text.or_else(|| panic.downcast_ref::<&str>().map(|text| (*text).to_owned()));
            Some(Violation { rule: "panic", text: text.unwrap_or_default() })
        }
    };
    (plan.outcome(violation), plan.world.lines().map(str::to_owned).collect())
}

#[derive(Default)]
struct SeedTotals {
    played: usize,
    steps: u64,
    views: u64,
    deliveries: u64,
    transitional: u64,
    slowest: (f64, u64),
    largest: usize,
    failed: Vec<u64>,
}

impl SeedTotals {
    fn add(&mut self, seed: u64, outcome: &SeedOutcome) {
        self.played += 1;
        self.steps += outcome.steps;
        self.views += outcome.views;
        self.deliveries += outcome.deliveries.0;
        self.transitional += outcome.deliveries.1;
        self.largest = self.largest.max(outcome.nodes);
        if outcome.settled > self.slowest.0 {
            self.slowest = (outcome.settled, seed);
        }
        if outcome.violation.is_some() {
            println!("{}", describe(seed, outcome));
            self.failed.push(seed);
        }
    }
}

/// Runs many seeds on two threads and prints a trace of the first failure. Returns `true` if there is none.
pub fn run_seeds(seeds: Vec<u64>, arguments: &Arguments) -> bool {
    let (began, next, mut sums) = (Instant::now(), AtomicUsize::new(0), SeedTotals::default());
    std::thread::scope(|scope| {
        let (sender, hear) = mpsc::channel();
        for _ in 0..2 {
            let (sender, next, seeds) = (sender.clone(), &next, &seeds);
            scope.spawn(move || {
                while let Some(seed) = seeds.get(next.fetch_add(1, Ordering::Relaxed)) {
                    if sender.send((*seed, simulate_seed(*seed, arguments, Detail::Nothing, 1).0)).is_err() {
                        break;
                    }
                }
            });
        }
        drop(sender);
        // After enough failures the receiver is dropped, and the threads stop at their next send.
        for (seed, outcome) in hear {
            sums.add(seed, &outcome);
            if sums.failed.len() >= if arguments.stop { 1 } else { MAX_FAILURES } {
                println!("rings: stopping");
                break;
            }
            if sums.played.is_multiple_of(1_000) {
                println!("rings: {} of {} seeds done, {} s", sums.played, seeds.len(), began.elapsed().as_secs());
            }
        }
    });
    let SeedTotals { played, steps, views, deliveries, transitional, slowest, largest, mut failed } = sums;
    failed.sort_unstable();
    if let Some(seed) = failed.first() {
        let (outcome, lines) = simulate_seed(*seed, arguments, Detail::Events, MAX_TRACE_LINES);
        println!("--- end of the trace of seed {seed}; full trace: cargo xtask sim --ring --seed {seed} --trace");
        lines.iter().for_each(|line| println!("{line}"));
        println!("--- {}", describe(*seed, &outcome));
        println!("rings: failed seeds {failed:?}");
    }
    println!(
        "rings: {views} views, {deliveries} deliveries ({transitional} transitional), \
         up to {largest} nodes; one view within {:.0} % of the time limit (seed {})",
        slowest.0 * 100.0,
        slowest.1
    );
    println!(
        "rings: {played} seeds, {} failed, {:.1} s, {:.1} M steps",
        failed.len(),
        began.elapsed().as_secs_f64(),
        steps as f64 / 1e6
    );
    failed.is_empty()
}
