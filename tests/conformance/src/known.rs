//! Lists of known differences from Pacemaker's plans. Each line has a seed and the checksum of its exact difference,
//! so any other difference for this seed is a failure. `UPDATE=1` rewrites a list with the seeds of this run.
#![expect(clippy::print_stdout, reason = "this is the report of `paceline-random`")]

use crate::comparison::{Difference, FAILED, UNKNOWN};
use scheduler::facts::digest;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

/// Maximum number of lines shown for each difference.
const MAX_SHOWN_LINES: usize = 24;

/// Differences of one run, compared with a list.
pub struct KnownDifferences {
    path: PathBuf,
    /// Content of the list, and what it would be for this run.
    listed: String,
    found: String,
    /// Number of plans by class; `None` for equal ones.
    classes: BTreeMap<Option<&'static str>, usize>,
    failures: usize,
}

impl KnownDifferences {
    /// Reads the list with this file name. Without the file, no difference is known.
    #[must_use]
    pub fn read(name: &str) -> KnownDifferences {
        let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(name);
        let listed = std::fs::read_to_string(&path).unwrap_or_default();
        KnownDifferences { path, listed, found: String::new(), classes: BTreeMap::new(), failures: 0 }
    }

    /// Counts the result for a seed, and prints a new difference under `title`.
    pub fn check(&mut self, seed: u64, title: &str, difference: &Difference) {
        *self.classes.entry(difference.class).or_default() += 1;
        let mut is_new = difference.class == Some(FAILED);
        if difference.class == Some(UNKNOWN) {
            let text = difference.lines.join(";");
            let line = format!("{seed} {:.12}", digest::compute(&BTreeMap::from([("lines", text.as_str())])));
            is_new = !self.listed.lines().any(|listed| listed == line);
            self.found += &(line + "\n");
        }
        if is_new {
            self.failures += 1;
            println!("{seed}: {title}");
            difference.lines.iter().take(MAX_SHOWN_LINES).for_each(|line| println!("    {line}"));
        }
    }

    /// Prints the totals. Returns `true` if there was no new difference.
    #[must_use]
    pub fn finish(self) -> bool {
        for (class, count) in &self.classes {
            println!("{count:5} {}", class.unwrap_or("equal"));
        }
        println!("{} of {} plans have a new difference", self.failures, self.classes.values().sum::<usize>());
        if std::env::var_os("UPDATE").is_some() {
            std::fs::write(&self.path, &self.found).expect("the source tree is writable");
        }
        self.failures == 0
    }
}
