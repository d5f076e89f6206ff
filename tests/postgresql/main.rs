//! Runs the state machine of the agent `postgresql` against a model of PostgreSQL, on a virtual clock. Laws are checked
//! while random faults happen. Then the faults end, and all instances must replicate. Each rule of the model is also
//! checked against real servers.
//!
//! ```text
//! databases [FILTER]                run the tests
//! databases --seeds N [--first S]   N histories (--stop: stop after the first failure)
//! databases --seed X                one history, with its events
//! ```

#![expect(clippy::print_stdout, reason = "this is a program")]

mod lab;
mod model;
mod rules;
mod world;

use std::process::ExitCode;
use test_depth::Depth;
use world::{Counts, Violation, World};

/// Numbers of histories in `cargo test` and in CI, and that of new ones at night.
const SEEDS: [u64; 3] = [40, 2_000, 10_000];

#[derive(clap::Parser)]
#[command(args_override_self = true)]
struct Arguments {
    /// Number of histories.
    #[arg(long, default_value_t = 1)]
    seeds: u64,
    /// First seed.
    #[arg(long, default_value_t = 0)]
    first: u64,
    /// Single seed, whose events are printed.
    #[arg(long)]
    seed: Option<u64>,
    /// Stop after the first history that fails.
    #[arg(long)]
    stop: bool,
}

fn main() -> ExitCode {
    if !std::env::args().any(|word| word.starts_with("--seed")) {
        let trial = |name: &str, depth: Depth, seeds: Vec<u64>| {
            depth.trial(name, move || {
                play(seeds, false, false).then_some(()).ok_or("a law was broken; see above".into())
            })
        };
        let mut tests = vec![
            trial("a few histories", Depth::Always, (0..SEEDS[0]).collect()),
            trial("histories", Depth::Ci("slow"), (0..SEEDS[1]).chain(test_depth::new_seeds(SEEDS[2])).collect()),
        ];
        tests.extend(rules::trials());
        return libtest_mimic::run(&libtest_mimic::Arguments::from_args(), tests).exit_code();
    }
    let Arguments { seeds, first, seed, stop } = clap::Parser::parse();
    let first = seed.unwrap_or(first);
    if play((first..first + seeds).collect(), seed.is_some(), stop) { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

/// Plays histories, and prints those that fail. Returns `true` if none does.
fn play(seeds: Vec<u64>, is_traced: bool, stops: bool) -> bool {
    let (mut all, mut failures) = (Vec::new(), 0);
    for seed in seeds {
        match std::panic::catch_unwind(|| World::play(seed, is_traced))
            .unwrap_or(Err(Violation("panic", String::new())))
        {
            Ok(counts) => all.push(counts),
            Err(Violation(law, facts)) => {
                println!("seed {seed}: {law}: {facts}");
                failures += 1;
            }
        }
        if stops && failures > 0 {
            break;
        }
    }
    let sum = |count: fn(&Counts) -> usize| all.iter().map(count).sum::<usize>();
    println!(
        "{} histories hold, {failures} fail: {} writes, {} promotions, {} rewinds, {} copies, {} old disks ({} promoted \
         unnoticed), {} reported holes in the archive",
        all.len(),
        sum(|it| it.writes),
        sum(|it| it.promotions),
        sum(|it| it.rewinds),
        sum(|it| it.copies),
        sum(|it| it.old_disks),
        sum(|it| it.unnoticed_disks),
        sum(|it| it.reported_holes),
    );
    failures == 0
}
