//! `cargo xtask bench stacks`: measures outages and lost writes of the stacks in `docs/stacks.md`, with paceline and
//! with Pacemaker.

use super::run_on_hosts;
use crate::packages;
use anyhow::Result;
use clap::Args;
use std::path::PathBuf;

#[derive(Args)]
pub struct StacksOptions {
    /// Stacks to measure: haproxy, redis, galera, paf, guest, nfs, drbd [default: all]
    names: Vec<String>,
    /// Directory of the programs to measure [default: build this source tree for release]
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
    let mut words = vec!["stacks"];
    words.extend(options.names.iter().map(String::as_str));
    words.extend(options.no_peer.then_some("--no-peer"));
    words.extend(options.only_peer.then_some("--only-peer"));
    run_on_hosts(options.programs.as_deref(), &words)
}
