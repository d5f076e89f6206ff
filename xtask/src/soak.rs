//! `cargo xtask soak`: tests rings of real processes under faults, in network namespaces. It needs root.

use crate::workspace::cargo;
use anyhow::{Context, Result};
use clap::{Args, ValueEnum};

#[derive(Clone, Copy, Debug, ValueEnum)]
enum Scenario {
    /// Drop a part of all packets: the view must not change
    Loss,
    /// Pause a node for less and for more than the token timeout
    Pause,
    /// Crash nodes and kill processes, and measure how fast the ring recovers
    Crash,
    /// Cut one direction between two nodes: the nodes must agree on one stable view
    Oneway,
    /// Cut one of two links: the view must not change
    Links,
    /// Reduce the MTU of a hop: links must detect it, and long messages must arrive
    Hop,
    /// Let a member join and leave thousands of times: memory and file descriptors must not grow
    Views,
}

#[derive(Args)]
pub struct SoakOptions {
    story: Scenario,
    /// Duration in minutes (loss)
    #[arg(long, default_value_t = 10)]
    minutes: u32,
    /// Number of nodes, 2 to 32
    #[arg(long, default_value_t = 3)]
    nodes: u32,
    /// Token timeout in milliseconds
    #[arg(long, default_value_t = 1000)]
    token: u32,
    /// Percentage of lost packets (loss)
    #[arg(long, default_value_t = 20)]
    loss: u32,
    /// Keep all CPUs busy with other processes
    #[arg(long)]
    saturated: bool,
    /// Number of crashes of each node (crash)
    #[arg(long, default_value_t = 5)]
    rounds: u32,
    /// Number of views (views)
    #[arg(long, default_value_t = 10_000)]
    views: u32,
}

/// Runs the scenario. Returns `true` if the ring behaved correctly.
pub fn run(options: &SoakOptions) -> Result<bool> {
    let mut command = cargo(&["test", "--quiet", "--package", "soak", "--", "play"]);
    command.arg(match options.story {
        Scenario::Loss => "loss",
        Scenario::Pause => "pause",
        Scenario::Crash => "crash",
        Scenario::Oneway => "oneway",
        Scenario::Links => "links",
        Scenario::Hop => "hop",
        Scenario::Views => "views",
    });
    let numbers = [
        ("--seconds", options.minutes * 60),
        ("--nodes", options.nodes),
        ("--token", options.token),
        ("--loss", options.loss),
        ("--rounds", options.rounds),
        ("--views", options.views),
    ];
    for (name, number) in numbers {
        command.args([name, &number.to_string()]);
    }
    if options.saturated {
        command.arg("--saturated");
    }
    Ok(command.status().context("cannot run the soak test")?.success())
}
