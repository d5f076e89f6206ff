//! Command line of the ring simulation.

use rings::world::Detail;

/// Parsed command line.
#[derive(Debug, Default, clap::Parser)]
#[command(args_override_self = true)]
pub struct Arguments {
    /// Number of seeds.
    #[arg(long, value_parser = clap::value_parser!(u64).range(1..))]
    pub seeds: Option<u64>,
    /// First seed.
    #[arg(long)]
    pub first: Option<u64>,
    /// Single seed to run.
    #[arg(long)]
    pub seed: Option<u64>,
    /// Number of nodes, instead of the one that the seed determines.
    #[arg(long, value_parser = clap::builder::RangedU64ValueParser::<usize>::new().range(1..=64))]
    pub nodes: Option<usize>,
    /// Stop after the first seed that fails.
    #[arg(long)]
    pub stop: bool,
    /// Print a line for each event.
    #[arg(long)]
    pub trace: bool,
    /// Print a line for each event and each frame.
    #[arg(long)]
    pub frames: bool,
    /// Search small rings exhaustively, by this number of steps deeper than usual.
    #[arg(long)]
    pub explore: Option<usize>,
    /// Print how times grow with the number of nodes.
    #[arg(long)]
    pub sizes: bool,
}

impl Arguments {
    /// Returns the level of detail of the trace.
    pub fn detail(&self) -> Detail {
        [(self.frames, Detail::Frames), (self.trace, Detail::Events)].into_iter().find(|it| it.0).unwrap_or_default().1
    }
}
