//! Tests the scheduler with golden cases and random clusters.
//!
//! The files in `cases/` test it as the daemon runs it, from the CIB to the graph. Each file tests one rule. It
//! contains a cluster file, facts, and the expected plan, separated by lines of dashes. `UPDATE=1` rewrites the plans;
//! review the changes like code. Each plan is also audited, computed twice and executed. Then nothing may be left to
//! do.
//!
//! The files in `what-if/` test the scheduler without the daemon's CIB, see [`what_if`].

mod facts;
mod golden;
mod places;
mod random;
mod render;
mod walk;
mod what_if;

use libtest_mimic::Arguments;

fn main() {
    let arguments = Arguments::from_args();
    let mut trials = golden::trials();
    trials.extend(random::trials());
    trials.extend(what_if::trials());
    trials.extend(places::trials());
    let measured = libtest_mimic::run(&arguments, random::timed_trials());
    let checked = libtest_mimic::run(&arguments, trials);
    measured.exit_if_failed();
    checked.exit();
}

/// Returns the scheduler's plan. Panics if the scheduler's own audit rejects it.
fn audited_plan(situation: &crm::planning::Situation<'_>) -> crm::schedule::Schedule {
    crm::planning::schedule(situation).unwrap_or_else(|bug| panic!("{bug}"))
}
