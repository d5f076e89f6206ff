//! Fuzzes one target in a separate process.

use crate::args::Arguments;
use crate::corpus;
use crate::coverage::Coverage;
use crate::examine::{Cost, Finding, examine};
use crate::mutate::mutate;
use crate::targets::Target;
use crate::watch::CurrentInput;
use fastrand::Rng;
use std::fmt::Write;
use std::path::Path;
use std::time::{Duration, Instant};

/// Number of inputs between two checks of the coverage and the clock.
const BATCH: usize = 64;
/// Maximum number of bytes that are printed of a failing input.
const MAX_PRINTED: usize = 200;

/// State of one fuzzing run.
struct FuzzRun<'a> {
    target: &'a Target,
    rng: Rng,
    corpus: Vec<Vec<u8>>,
    coverage: Coverage,
    current: CurrentInput,
    keep: bool,
    tried: u64,
    found: u64,
    worst: Cost,
}

/// Runs the corpus, then mutations of it for `time`. Prints the result and returns `true` if no input failed.
pub fn fuzz_target(target: &Target, time: Duration, arguments: &Arguments) -> bool {
    let seed = arguments.seed.unwrap_or_else(|| Rng::new().u64(..));
    let corpus = match corpus::load(target) {
        Ok(corpus) => corpus,
        Err(error) => {
            println!("{}: FAILED: cannot read the corpus: {error}", target.name);
            return false;
        }
    };
    let known = corpus.len();
    let mut hunt = FuzzRun {
        target,
        rng: Rng::with_seed(seed),
        corpus,
        coverage: Coverage::default(),
        current: CurrentInput::create(target),
        keep: arguments.keep,
        tried: 0,
        found: 0,
        worst: Cost::default(),
    };
    // A panic is printed as a finding, not by the default hook.
    std::panic::set_hook(Box::new(|_| {}));
    if let Err((input, finding)) = hunt.run(time) {
        println!("{}: FAILED: {finding} (seed {seed})", target.name);
        print_failure(target, &input);
        return false;
    }
    let FuzzRun { tried, found, worst, coverage, .. } = hunt;
    let mut line = format!("{}: ok ({tried} inputs, {known} from the corpus", target.name);
    if coverage.count() > 0 {
        let _ = write!(line, ", {found} reached new code, {} code regions reached", coverage.count());
    }
    println!("{line}; maximum {} KiB, {:?})", worst.memory.div_ceil(1024), worst.time);
    true
}

/// Prints an input that failed, the file that contains it, and the command that runs it again.
pub fn print_failure(target: &Target, input: &[u8]) {
    let shown = String::from_utf8_lossy(&input[..input.len().min(MAX_PRINTED)]).escape_debug().to_string();
    println!("    {} bytes: {shown}", input.len());
    match corpus::save_failed(target, input) {
        Ok(path) => println!(
            "    reproduce: cargo xtask fuzz --target {} --input {}\n    after the fix, \
             move this file to tests/fuzz/corpus/{}/",
            target.name,
            path.display(),
            target.name
        ),
        Err(error) => println!("    cannot save the input: {error}"),
    }
}

/// Runs the input in a file again, with the complete panic message.
pub fn run_file(target: &Target, path: &Path) -> bool {
    let input = match std::fs::read(path) {
        Ok(input) => input,
        Err(error) => {
            println!("fuzz: cannot read {}: {error}", path.display());
            return false;
        }
    };
    match examine(target, &input) {
        Ok(Cost { memory, time }) => println!("{}: ok, {memory} bytes of memory, {time:?}", target.name),
        Err(finding) => {
            println!("{}: {finding}", target.name);
            return false;
        }
    }
    true
}

type FailedInput = (Vec<u8>, Finding);

impl FuzzRun<'_> {
    fn run(&mut self, time: Duration) -> Result<(), FailedInput> {
        // The first run also sets up static data, whose cost must not be measured.
        let _ = (self.target.run)(&self.corpus[0]);
        for at in 0..self.corpus.len() {
            let input = self.corpus[at].clone();
            self.examine(&input)?;
        }
        self.coverage.new_counters();
        let end = Instant::now() + time;
        while Instant::now() < end {
            let batch: Vec<Vec<u8>> = (0..BATCH).map(|_| self.next_input()).collect();
            for input in &batch {
                self.examine(input)?;
            }
            self.extend_corpus(&batch);
        }
        Ok(())
    }

    fn next_input(&mut self) -> Vec<u8> {
        // Half of the mutations start from the 16 newest inputs, because these have been mutated least.
        let len = self.corpus.len();
        let from = if self.rng.bool() { len.saturating_sub(16) } else { 0 };
        let (at, other) = (self.rng.usize(from..len), self.rng.usize(..len));
        let (input, other) = (&self.corpus[at], &self.corpus[other]);
        mutate(&mut self.rng, input, other, self.target.words, self.target.longest)
    }

    fn examine(&mut self, input: &[u8]) -> Result<(), FailedInput> {
        self.current.write(input);
        self.tried += 1;
        let cost = examine(self.target, input).map_err(|finding| (input.to_vec(), finding))?;
        self.worst.memory = self.worst.memory.max(cost.memory);
        self.worst.time = self.worst.time.max(cost.time);
        Ok(())
    }

    /// Adds those inputs to the corpus that reached new code.
    fn extend_corpus(&mut self, batch: &[Vec<u8>]) {
        let mut news = self.coverage.new_counters();
        for input in batch {
            if news.is_empty() {
                return;
            }
            let moved = Coverage::changed_by(&news, || drop((self.target.run)(input)));
            if moved.is_empty() {
                continue;
            }
            news.retain(|at| !moved.contains(at));
            self.found += 1;
            self.corpus.push(input.clone());
            if self.keep
                && let Err(error) = corpus::add_input(self.target, input)
            {
                println!("    {}: cannot add an input to the corpus: {error}", self.target.name);
            }
        }
    }
}
