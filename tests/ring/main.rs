//! Simulates rings without the cluster manager, on a virtual clock. Rules are checked after each step, while random
//! faults happen. Then the faults stop, and all nodes must get into one view in bounded time. Small rings are searched
//! exhaustively.
//!
//! ```text
//! rings [FILTER]                            run the tests
//! rings --seeds N [--first S] [--nodes K]   N seeds from S, or from a new one (--stop: stop after the first failure)
//! rings --seed X [--nodes K] [--trace | --frames] [--record DIRECTORY]
//! rings --replay FILE [--frames]            replay the recording of a ring
//! rings --explore N                         search small rings exhaustively, N steps deeper than usual
//! rings --sizes                             print how times grow with the number of nodes
//! ```

#![expect(clippy::print_stdout, reason = "this is a program")]
#![expect(clippy::disallowed_methods, reason = "simulations need a start instant, and the duration is printed")]

mod args;
mod explore;
mod plan;
mod play;
mod sizes;

use args::Arguments;
use libtest_mimic::Trial;
use rings::flight;
use std::process::ExitCode;
use std::time::{Instant, SystemTime};

/// Number of fixed seeds in a normal run, and in a run of all tests.
const FIXED_SEEDS: [u64; 2] = [180, 1_800];
/// Number of new seeds in the same runs.
const NEW_SEEDS: [u64; 2] = [20, 200];

/// Options that select something else than the tests.
const MODES: [&str; 6] = ["--seed", "--seeds", "--first", "--replay", "--explore", "--sizes"];

fn main() -> ExitCode {
    // A panic is reported as a violation, with its seed.
    std::panic::set_hook(Box::new(|_| {}));
    if !std::env::args().any(|word| MODES.contains(&word.as_str())) {
        return run_tests();
    }
    let arguments: Arguments = clap::Parser::parse();
    let good = match &arguments {
        Arguments { replay: Some(file), .. } => flight::replay_file(file, arguments.frames),
        Arguments { sizes: true, .. } => sizes::print_table(Instant::now()),
        Arguments { explore: Some(deeper), .. } => explore::search_all(*deeper, Instant::now()),
        Arguments { seed: Some(seed), .. } => play::run_seed(*seed, &arguments),
        _ => {
            let first = arguments.first.unwrap_or_else(new_seed);
            let count = arguments.seeds.unwrap_or(1);
            println!("rings: seeds {first} to {}", first + count - 1);
            play::run_seeds((first..first + count).collect(), &arguments)
        }
    };
    if good { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

/// Returns a seed that was probably never used before.
fn new_seed() -> u64 {
    let since = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH);
    since.map_or(1, |since| since.as_micros() as u64 % 1_000_000_000) * 1_000
}

/// Returns `true` if all tests must run in full (`cargo xtask test --all`).
fn runs_all_tests() -> bool {
    std::env::var("PACELINE_TESTS").is_ok_and(|tests| tests == "all")
}

/// Runs the tests: fixed and new seeds, and in a run of all tests large rings and the exhaustive search.
fn run_tests() -> ExitCode {
    let test = |name: &str, holds: fn() -> bool| {
        Trial::test(name, move || if holds() { Ok(()) } else { Err("a rule was violated; see above".into()) })
    };
    let mut tests = vec![test("seeds", run_test_seeds)];
    if runs_all_tests() {
        tests.push(test("64 nodes on busy hosts", || sizes::check_busy_hosts(Instant::now())));
        tests.push(test("exhaustive search in small rings", || explore::search_all(0, Instant::now())));
    }
    // The seeds of one test already run on several threads.
    let arguments = libtest_mimic::Arguments { test_threads: Some(1), ..libtest_mimic::Arguments::from_args() };
    libtest_mimic::run(&arguments, tests).exit_code()
}

/// Runs the fixed and the new seeds. Returns `true` if none failed.
fn run_test_seeds() -> bool {
    let (all, first) = (usize::from(runs_all_tests()), new_seed());
    let (fixed, new) = (FIXED_SEEDS[all], NEW_SEEDS[all]);
    println!("rings: {fixed} seeds from 0, and {new} from {first}");
    play::run_seeds((0..fixed).chain(first..first + new).collect(), &Arguments::default())
}
