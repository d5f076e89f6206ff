//! `cargo xtask sim`: simulates clusters with any number of seeds.

use crate::workspace::cargo;
use anyhow::{Context, Result};
use clap::Args;

/// Number of seeds from which an optimised build saves time.
const OPTIMISED_FROM: u64 = 2_000;

#[derive(Args)]
pub struct SimOptions {
    /// Number of seeds
    #[arg(long, default_value_t = 200)]
    seeds: u64,
    /// First seed [default: a random one, which is printed]
    #[arg(long)]
    first: Option<u64>,
    /// Run only this seed
    #[arg(long, conflicts_with_all = ["seeds", "first"])]
    seed: Option<u64>,
    /// Print one line per event
    #[arg(long)]
    trace: bool,
    /// Simulate two nodes that lose contact again and again
    #[arg(long, conflicts_with = "ring")]
    duel: bool,
    /// Simulate random cluster files that change while services run
    #[arg(long, conflicts_with_all = ["ring", "duel"])]
    files: bool,
    /// Simulate two releases in one cluster, which is upgraded
    #[arg(long, conflicts_with_all = ["ring", "duel", "files"])]
    releases: bool,
    /// Simulate a ticket, revocations and rare faults in every cluster, and forced quorum in most
    #[arg(long, conflicts_with_all = ["ring", "duel", "files"])]
    rare: bool,
    /// Simulate only rings of 2 to 64 nodes, instead of whole nodes
    #[arg(long)]
    ring: bool,
    /// Number of nodes, instead of one that depends on the seed
    #[arg(long, requires = "ring")]
    nodes: Option<u64>,
    /// Explore all event orders of small rings, this number of steps deeper than in a test run
    #[arg(long, requires = "ring", conflicts_with_all = ["seeds", "first", "seed"])]
    explore: Option<u64>,
    /// Print how the times of a ring grow with the number of nodes
    #[arg(long, requires = "ring", conflicts_with_all = ["seeds", "first", "seed"])]
    sizes: bool,
}

/// Runs the simulation. Returns `true` if no seed failed.
pub fn run(options: &SimOptions) -> Result<bool> {
    let program = if options.ring { ["rings", "rings"] } else { ["tests", "sim"] };
    let mut command = cargo(&["test", "--quiet", "--package", program[0], "--test", program[1]]);
    if options.seeds >= OPTIMISED_FROM {
        command.args(["--profile", "sim"]);
    }
    command.arg("--");
    match (options.seed, options.explore, options.sizes) {
        (Some(seed), _, _) => command.args(["--seed", &seed.to_string()]),
        (_, Some(deeper), _) => command.args(["--explore", &deeper.to_string()]),
        (_, _, true) => command.arg("--sizes"),
        _ => command.args(["--seeds", &options.seeds.to_string()]),
    };
    for (name, value) in [("--first", options.first), ("--nodes", options.nodes)] {
        if let Some(value) = value {
            command.args([name, &value.to_string()]);
        }
    }
    let flags = [
        ("--duel", options.duel),
        ("--files", options.files),
        ("--releases", options.releases),
        ("--rare", options.rare),
        ("--trace", options.trace),
    ];
    command.args(flags.into_iter().filter(|(_, is_set)| *is_set).map(|(name, _)| name));
    Ok(command.status().context("cannot run the simulation")?.success())
}
