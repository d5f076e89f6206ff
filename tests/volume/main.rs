//! Runs the state machine of the agent `volume` against a model of DRBD, on a virtual clock. Each history has faults
//! one at a time, during which the volume must be writable again without a person. Many faults at once follow. No
//! acknowledged write may be lost, and the volume must end protected.
//!
//! ```text
//! volumes [FILTER]                run the tests
//! volumes --seeds N [--first S]   N histories (--stop: stop after the first failure)
//! volumes --seed X                one history, with its events
//! ```

#![expect(clippy::print_stdout, reason = "this is a program")]

mod cluster;
mod drbd;
mod faults;
mod host;
mod world;

use std::collections::BTreeMap;
use std::process::ExitCode;
use test_depth::Depth;
use world::World;

/// Numbers of histories in `cargo test` and in CI, and that of new ones at night.
const SEEDS: [u64; 3] = [30, 2_000, 20_000];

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
        let tests = vec![
            trial("a few histories", Depth::Always, (0..SEEDS[0]).collect()),
            trial("histories", Depth::Ci("slow"), (0..SEEDS[1]).chain(test_depth::new_seeds(SEEDS[2])).collect()),
        ];
        return libtest_mimic::run(&libtest_mimic::Arguments::from_args(), tests).exit_code();
    }
    let Arguments { seeds, first, seed, stop } = clap::Parser::parse();
    let first = seed.unwrap_or(first);
    if play((first..first + seeds).collect(), seed.is_some(), stop) { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

/// Plays histories, and prints those that fail. Returns `true` if none does.
fn play(seeds: Vec<u64>, is_traced: bool, stops: bool) -> bool {
    let (mut sums, mut passes, mut failures) = (BTreeMap::<_, usize>::new(), 0, 0);
    for seed in seeds {
        match World::play(seed, is_traced) {
            Ok(counts) => {
                counts.into_iter().for_each(|(name, count)| *sums.entry(name).or_default() += count);
                passes += 1;
            }
            Err(violation) => {
                println!("seed {seed}: {violation}");
                failures += 1;
            }
        }
        if stops && failures > 0 {
            break;
        }
    }
    let counts = api::join_names(sums.iter().map(|(name, count)| format!("{count} {name}")));
    println!("{passes} histories hold, {failures} fail: {counts}");
    failures == 0
}
