//! Durations of the phases of a test run.

use std::fmt;
use std::time::{Duration, Instant};

/// Phases that follow each other without a gap. They are displayed as a table.
pub struct Phases {
    /// Start of the present phase.
    since: Instant,
    finished: Vec<(&'static str, Duration)>,
}

impl Phases {
    /// Starts the first phase.
    pub fn start() -> Phases {
        Phases { since: Instant::now(), finished: Vec::new() }
    }

    /// Ends the present phase under this name, and starts the next one.
    pub fn finish(&mut self, name: &'static str) {
        let began = std::mem::replace(&mut self.since, Instant::now());
        self.finished.push((name, self.since - began));
    }
}

impl fmt::Display for Phases {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let total = ("total", self.finished.iter().map(|(_, time)| *time).sum());
        self.finished
            .iter()
            .chain([&total])
            .try_for_each(|(name, time)| writeln!(f, "{:7.1} s  {name}", time.as_secs_f64()))
    }
}
