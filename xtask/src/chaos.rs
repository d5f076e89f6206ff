//! `cargo xtask chaos`: causes random failures in a cluster of real daemons and checks which processes run.

use crate::workspace::{build_programs, e2e, programs_directory};
use anyhow::{Context, Result};
use clap::Args;

#[derive(Args)]
pub struct ChaosOptions {
    /// Duration in minutes
    #[arg(long, default_value_t = 10)]
    pub minutes: u32,
    /// Number of nodes: 3 or 5
    #[arg(long, default_value_t = 3)]
    pub nodes: u32,
    /// Repeat the events of this seed
    #[arg(long)]
    pub seed: Option<u64>,
    /// Run random cluster files, and change them while services run. Each seed has a cluster of its own; the last one
    /// ends after the duration
    #[arg(long)]
    pub files: bool,
}

impl Default for ChaosOptions {
    fn default() -> ChaosOptions {
        ChaosOptions { minutes: 10, nodes: 3, seed: None, files: false }
    }
}

/// Builds the programs and runs the test. Returns `true` if no service ran twice or started before its dependencies,
/// and if the cluster recovered after each round; with random cluster files, if all laws held.
pub fn run(options: &ChaosOptions) -> Result<bool> {
    build_programs()?;
    run_test(options)
}

/// Runs the test with programs that are already built.
pub fn run_test(options: &ChaosOptions) -> Result<bool> {
    let mut command = e2e(&["chaos"]);
    command.args(["--minutes", &options.minutes.to_string(), "--nodes", &options.nodes.to_string()]);
    if let Some(seed) = options.seed {
        command.args(["--seed", &seed.to_string()]);
    }
    command.args(options.files.then_some("--files"));
    command.env("PACELINE_PROGRAMS", programs_directory()?);
    Ok(command.status().context("cannot run the test program e2e")?.success())
}
