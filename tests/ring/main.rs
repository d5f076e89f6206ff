//! Simulates rings without the cluster manager, on a virtual clock. Rules are checked after each step, while random
//! faults happen. Then the faults stop, and all nodes must get into one view in bounded time. Small rings are searched
//! exhaustively.
//!
//! ```text
//! rings [FILTER]                            run the tests
//! rings --seeds N [--first S] [--nodes K]   N seeds from S, or from a new one (--stop: stop after the first failure)
//! rings --seed X [--nodes K] [--trace | --frames]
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
use std::process::ExitCode;
use std::time::{Instant, SystemTime};
use test_depth::Depth;

/// Number of seeds in `cargo test`.
const FEW_SEEDS: u64 = 20;
/// Number of fixed seeds in CI, and at night.
const FIXED_SEEDS: [u64; 2] = [200, 1_800];
/// Number of new seeds at night.
const NEW_SEEDS: u64 = 200;

/// Options that select something else than the tests.
const MODES: [&str; 5] = ["--seed", "--seeds", "--first", "--explore", "--sizes"];

fn main() -> ExitCode {
    // A panic is reported as a violation, with its seed.
    std::panic::set_hook(Box::new(|_| {}));
    if !std::env::args().any(|word| MODES.contains(&word.as_str())) {
        return run_tests();
    }
    let arguments: Arguments = clap::Parser::parse();
    let good = match &arguments {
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

/// Runs the tests: random faults, large rings, and the exhaustive search.
fn run_tests() -> ExitCode {
    let test = |name: &str, depth: Depth, holds: fn() -> bool| {
        depth.trial(name, move || if holds() { Ok(()) } else { Err("a rule was violated; see above".into()) })
    };
    let slow = Depth::Nightly("slow");
    let tests = vec![
        test("a few seeds", Depth::Always, || play::run_seeds((0..FEW_SEEDS).collect(), &Arguments::default())),
        test("seeds", Depth::Ci("slow"), run_test_seeds),
        test("64 nodes on busy hosts", slow, || sizes::check_busy_hosts(Instant::now())),
        test("exhaustive search in small rings", slow, || explore::search_all(0, Instant::now())),
    ];
    // The seeds of one test already run on several threads.
    let arguments = libtest_mimic::Arguments { test_threads: Some(1), ..libtest_mimic::Arguments::from_args() };
    libtest_mimic::run(&arguments, tests).exit_code()
}

/// Runs the fixed and the new seeds. Returns `true` if none failed.
fn run_test_seeds() -> bool {
    let seeds = (0..test_depth::choose(FIXED_SEEDS)).chain(test_depth::new_seeds(NEW_SEEDS));
    play::run_seeds(seeds.collect(), &Arguments::default())
}
