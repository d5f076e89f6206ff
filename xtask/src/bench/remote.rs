//! `cargo xtask bench remote`: measures three members with many remote nodes, with paceline and with Pacemaker.

use super::run_on_hosts;
use anyhow::Result;
use clap::Args;
use std::path::PathBuf;

#[derive(Args)]
pub struct RemoteOptions {
    /// Numbers of remote nodes, each from 4 to 200
    #[arg(default_values = ["10", "50"])]
    nodes: Vec<String>,
    /// Directory of the programs to measure [default: build this source tree for release]
    #[arg(long)]
    programs: Option<PathBuf>,
    /// Token timeout of both cluster managers in seconds
    #[arg(long, default_value_t = 1)]
    token: u32,
    /// Do not measure Pacemaker
    #[arg(long)]
    no_peer: bool,
}

/// Runs the benchmark. Returns `true` if paceline completed all steps.
pub fn run(options: &RemoteOptions) -> Result<bool> {
    let token = format!("--token={}", options.token);
    let nodes = options.nodes.iter().map(String::as_str);
    let words: Vec<&str> =
        ["remote", &token].into_iter().chain(options.no_peer.then_some("--no-peer")).chain(nodes).collect();
    run_on_hosts(options.programs.as_deref(), &words)
}
