//! Command line of the ring simulation.

use rings::world::Detail;
use std::path::PathBuf;

/// Parsed command line.
#[derive(Debug, Default)]
pub struct Arguments {
    /// Number of seeds.
    pub seeds: Option<u64>,
    /// First seed.
    pub first: Option<u64>,
    /// Single seed to run.
    pub seed: Option<u64>,
    /// Number of nodes, instead of the one that the seed determines.
    pub nodes: Option<usize>,
    /// Stop after the first seed that fails.
    pub stop: bool,
    /// Detail of the trace.
    pub detail: Detail,
    /// Search small rings exhaustively, by this number of steps deeper than usual.
    pub explore: Option<usize>,
    /// Directory for recordings of all rings of the single seed.
    pub record: Option<PathBuf>,
    /// Recording to replay.
    pub replay: Option<PathBuf>,
    /// Print how times grow with the number of nodes.
    pub sizes: bool,
}

impl Arguments {
    /// Parses the command line. Fails with a description of the first invalid argument.
    pub fn read(mut words: impl Iterator<Item = String>) -> Result<Arguments, String> {
        let mut arguments = Arguments::default();
        while let Some(word) = words.next() {
            if let "--record" | "--replay" = word.as_str() {
                let path = words.next().map(PathBuf::from);
                let path = Some(path.ok_or_else(|| format!("{word} requires a path"))?);
                *(if word == "--record" { &mut arguments.record } else { &mut arguments.replay }) = path;
                continue;
            }
            let mut number = || {
                let word = words.next().ok_or("a number is missing")?;
                word.parse::<u64>().map_err(|_| format!("{word:?} is not a number"))
            };
            match word.as_str() {
                "--seeds" => arguments.seeds = Some(number()?.max(1)),
                "--first" => arguments.first = Some(number()?),
                "--seed" => arguments.seed = Some(number()?),
                "--nodes" => arguments.nodes = Some(usize::try_from(number()?.clamp(1, 64)).expect("at most 64")),
                "--stop" => arguments.stop = true,
                "--trace" => arguments.detail = Detail::Events,
                "--frames" => arguments.detail = Detail::Frames,
                "--explore" => arguments.explore = Some(usize::try_from(number()?.min(100)).expect("at most 100")),
                "--sizes" => arguments.sizes = true,
                _ => return Err(format!("unknown argument {word:?}")),
            }
        }
        Ok(arguments)
    }
}
