//! Runs every decoder on mutated bytes. None may panic, hang or exceed its memory limit.
//!
//! ```text
//! fuzz --ignored [FILTER]                   fuzz every target for one second, with a fixed seed, as CI does
//! fuzz --minutes N [--target T] [--keep]    fuzz for longer; --keep adds inputs that reach new code to the corpus
//! fuzz --target T --input FILE              run one input again
//! ```
//!
//! cargo-fuzz needs a nightly compiler, and bolero and proptest do not measure coverage on stable. This program
//! measures it if it was built with `-C instrument-coverage`, which is stable and which `cargo xtask fuzz` sets:
//! [`coverage`] reads the compiler's counters. Otherwise it mutates the corpus blindly, which is enough for a short
//! check of each change.
//!
//! Each target runs in a separate process. If an input kills the process (stack overflow, too large an allocation), the
//! input is still saved.

#![expect(clippy::disallowed_methods, clippy::disallowed_types, reason = "this program reads files, clocks and memory")]

mod args;
mod corpus;
mod coverage;
mod examine;
mod hunt;
mod meter;
mod mutate;
mod targets;
mod watch;

use args::Arguments;
use std::process::ExitCode;
use test_depth::Depth;

#[global_allocator]
static METER: meter::Meter = meter::Meter;

fn main() -> ExitCode {
    if !std::env::args().any(|word| ["--target", "--minutes"].contains(&word.as_str())) {
        let fixed = Arguments { seed: Some(0), ..Arguments::default() };
        return watch::fuzz_all(fixed, libtest_mimic::Arguments::from_args(), Depth::Ci("slow"));
    }
    let arguments: Arguments = clap::Parser::parse();
    let good = match (&arguments.target, &arguments.input, arguments.child) {
        (Some(target), Some(input), _) => hunt::run_file(target, input),
        (Some(target), None, Some(time)) => hunt::fuzz_target(target, time, &arguments),
        _ => return watch::fuzz_all(arguments, libtest_mimic::Arguments::default(), Depth::Always),
    };
    if good { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}
