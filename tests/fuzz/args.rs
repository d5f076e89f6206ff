//! Command line of the fuzzer.

use crate::targets::{self, Target};
use std::path::PathBuf;
use std::time::Duration;

/// Parsed command line.
#[derive(Clone, Default)]
pub struct Arguments {
    /// Target to fuzz; all targets when `None`.
    pub target: Option<Target>,
    /// Total time for all targets.
    pub time: Option<Duration>,
    /// Set to add inputs that reach new code to the corpus.
    pub keep: bool,
    /// Seed for the mutations; random when `None`.
    pub seed: Option<u64>,
    /// File with one input to run again.
    pub input: Option<PathBuf>,
    /// Time to fuzz the target in this process. Set by the parent process.
    pub child: Option<Duration>,
}

impl Arguments {
    /// Parses the command line. Fails with a description of the first invalid argument.
    pub fn read(mut words: impl Iterator<Item = String>) -> Result<Arguments, String> {
        let mut arguments = Arguments::default();
        while let Some(word) = words.next() {
            let mut next = || words.next().ok_or(format!("{word} requires a value"));
            match word.as_str() {
                "--target" => {
                    let name = next()?;
                    let names = || targets::all().iter().map(|t| t.name).collect::<Vec<_>>().join(", ");
                    let known = targets::all().into_iter().find(|target| target.name == name);
                    arguments.target =
                        Some(known.ok_or_else(|| format!("unknown target {name:?}; known targets: {}", names()))?);
                }
                "--minutes" => arguments.time = Some(Duration::from_secs(60).mul_f64(parse_seconds(&next()?)?)),
                "--child" => arguments.child = Some(Duration::from_secs_f64(parse_seconds(&next()?)?)),
                "--seed" => arguments.seed = Some(next()?.parse().map_err(|_| "the seed is not a number".to_owned())?),
                "--input" => arguments.input = Some(next()?.into()),
                "--keep" => arguments.keep = true,
                _ => return Err(format!("unknown argument {word:?}")),
            }
        }
        Ok(arguments)
    }
}

fn parse_seconds(word: &str) -> Result<f64, String> {
    let number = word.parse::<f64>().ok().filter(|number| (0.0..1e6).contains(number));
    number.ok_or_else(|| format!("invalid number of minutes or seconds: {word:?}"))
}
