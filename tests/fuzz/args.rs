//! Command line of the fuzzer.

use crate::targets::{self, Target};
use std::path::PathBuf;
use std::time::Duration;

/// Parsed command line.
#[derive(Clone, Default, clap::Parser)]
#[command(args_override_self = true)]
pub struct Arguments {
    /// Target to fuzz; all targets when `None`.
    #[arg(long, value_parser = find_target)]
    pub target: Option<Target>,
    /// Total time for all targets.
    #[arg(long = "minutes", value_parser = parse_time::<60>)]
    pub time: Option<Duration>,
    /// Set to add inputs that reach new code to the corpus.
    #[arg(long)]
    pub keep: bool,
    /// Seed for the mutations; random when `None`.
    #[arg(long)]
    pub seed: Option<u64>,
    /// File with one input to run again.
    #[arg(long)]
    pub input: Option<PathBuf>,
    /// Time to fuzz the target in this process. Set by the parent process.
    #[arg(long, value_parser = parse_time::<1>)]
    pub child: Option<Duration>,
}

fn find_target(name: &str) -> Result<Target, String> {
    let names = || targets::all().iter().map(|it| it.name).collect::<Vec<_>>().join(", ");
    targets::all().into_iter().find(|target| target.name == name).ok_or_else(|| format!("known targets: {}", names()))
}

/// Parses a number of units of `SECONDS` each.
fn parse_time<const SECONDS: u32>(word: &str) -> Result<Duration, &'static str> {
    let number = word.parse::<f64>().ok().filter(|number| (0.0..1e6).contains(number));
    Ok(Duration::from_secs_f64(number.ok_or("not a number from 0 to a million")?) * SECONDS)
}
