//! `cargo xtask bench stacks`: measures outages and lost writes of the stacks in `docs/stacks.md`, with paceline and
//! with Pacemaker.

use super::run_on_hosts;
use crate::packages;
use crate::workspace::{PROGRAM_PACKAGES, cargo, target_directory};
use anyhow::{Context, Result, ensure};
use clap::Args;
use std::path::PathBuf;

#[derive(Args)]
pub struct StacksOptions {
    /// Stacks to measure: haproxy, redis, galera, paf, guest, nfs, drbd [default: all]
    names: Vec<String>,
    /// Directory of the programs to measure, and of xtask [default: build this source tree for release]
    #[arg(long)]
    programs: Option<PathBuf>,
    /// Do not measure Pacemaker
    #[arg(long)]
    no_peer: bool,
    /// Measure only Pacemaker
    #[arg(long, conflicts_with = "no_peer")]
    only_peer: bool,
}

/// Runs the benchmark. Returns `true` if paceline passed all steps.
pub fn run(options: &StacksOptions) -> Result<bool> {
    packages::install_missing(true);
    if options.programs.is_none() {
        println!("building for release (the first time takes a quarter of an hour) ...");
        // The hosts install the package, which needs all programs and xtask.
        let built = cargo(&["build", "--release", "--bins", "--package", "xtask"]).args(PROGRAM_PACKAGES).status();
        ensure!(built.context("cannot run cargo build")?.success(), "cargo build failed; see above");
    }
    let programs = options.programs.clone().unwrap_or_else(|| target_directory().join("release"));
    let mut words = vec!["stacks"];
    words.extend(options.names.iter().map(String::as_str));
    words.extend(options.no_peer.then_some("--no-peer"));
    words.extend(options.only_peer.then_some("--only-peer"));
    run_on_hosts(Some(&std::path::absolute(programs)?), &words)
}
