//! Simulates clusters with random faults and checks rules after every step. Then the faults stop, and the cluster must
//! recover in bounded time. Without a seed, runs the tests.
//!
//! ```text
//! sim [--seeds N] [--first S]   N seeds from S, or from a new one
//!     [--stop]                  only until the first failure
//! sim --seed X [--trace]        one seed, with a line per event (--frames: also for every frame)
//!     [--mutation NAME]         with an injected bug
//!     [--duel]                  two nodes that lose contact
//!     [--pause]                 a long pause of a host that has only a watchdog
//!     [--files]                 random cluster files that change while services run
//!     [--planned]               planned work and bad releases, compared with the previews
//!     [--answers]               commands and faults, with a judge for health, `--wait`, previews and outages
//!     [--availability]          ordinary commands, faults and work by hand: a service that can run, runs
//!     [--releases]              two releases in one cluster, which is upgraded
//!     [--remote]                a remote node in every cluster that can have one
//!     [--rare]                  a ticket, revocations and rare faults in every cluster, forced quorum in most
//! ```

#![expect(clippy::print_stdout, reason = "this is a program")]
#![expect(clippy::disallowed_methods, reason = "the simulation needs a start instant, and the duration is printed")]

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::process::ExitCode;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::mpsc;
use std::time::{Instant, SystemTime};
use test_depth::Depth;
use world::{Detail, Mutation, Violation, World, WorldOptions, WorldOutcome};

/// Numbers of fixed seeds by day and at night, and of new seeds at night.
type SeedCounts = ([u64; 2], u64);
const FEW_SEEDS: SeedCounts = ([4, 4], 0);
const USUAL_SEEDS: SeedCounts = ([53, 150], 50);
/// Seeds with two nodes that lose contact, and with a long pause.
const DUEL_SEEDS: SeedCounts = ([20, 200], 0);
/// Seeds with random cluster files.
const FILE_SEEDS: SeedCounts = ([72, 72], 1_000);
/// Seeds with planned work.
const PLANNED_SEEDS: SeedCounts = ([51, 61], 500);
/// Seeds for the law of availability.
const AVAILABILITY_SEEDS: SeedCounts = ([106, 106], 1_000);
/// Maximum number of seeds until an injected bug must be detected.
const MAX_MUTATION_SEEDS: u64 = 200;
/// Number of failed seeds after which a run stops.
const MAX_FAILURES: usize = 20;
/// Maximum number of trace lines that are printed for a failed seed.
const MAX_TRACE_LINES: usize = 400;

#[derive(Debug, clap::Parser)]
#[command(args_override_self = true)]
struct Arguments {
    #[arg(long, value_parser = clap::value_parser!(u64).range(1..))]
    seeds: Option<u64>,
    #[arg(long)]
    first: Option<u64>,
    #[arg(long)]
    seed: Option<u64>,
    #[arg(long)]
    trace: bool,
    #[arg(long)]
    frames: bool,
    #[arg(long, value_parser = find_mutation)]
    mutation: Option<Mutation>,
    #[arg(long)]
    duel: bool,
    #[arg(long)]
    pause: bool,
    #[arg(long)]
    lock_out: bool,
    #[arg(long)]
    files: bool,
    #[arg(long)]
    planned: bool,
    #[arg(long)]
    answers: bool,
    #[arg(long)]
    availability: bool,
    #[arg(long)]
    releases: bool,
    #[arg(long)]
    remote: bool,
    #[arg(long)]
    rare: bool,
    #[arg(long)]
    stop: bool,
}

impl Arguments {
    /// Returns the level of detail of the trace.
    fn detail(&self) -> Detail {
        [(self.frames, Detail::Frames), (self.trace, Detail::Events)].into_iter().find(|it| it.0).unwrap_or_default().1
    }

    fn options(&self) -> WorldOptions {
        let Arguments { mutation, duel, files, planned, answers, availability, releases, remote, rare, .. } = *self;
        WorldOptions {
            mutation,
            duel,
            pause: self.pause || self.lock_out,
            lock_out: self.lock_out,
            files,
            planned: planned || answers,
            answers,
            availability,
            releases,
            remote,
            rare,
            ..WorldOptions::default()
        }
    }
}

fn main() -> ExitCode {
    // A panic is reported as a violation, with its seed.
    std::panic::set_hook(Box::new(|_| {}));
    if !std::env::args().any(|word| ["--seed", "--seeds", "--first"].contains(&word.as_str())) {
        return run_tests();
    }
    let arguments: Arguments = clap::Parser::parse();
    let good = match arguments {
        Arguments { seed: Some(seed), .. } => run_seed(seed, &arguments),
        _ => {
            let first = arguments.first.unwrap_or_else(new_seed);
            let count = arguments.seeds.unwrap_or(1);
            println!("sim: seeds {first} to {}", first + count - 1);
            run_until(
                (first..first + count).collect(),
                arguments.options(),
                if arguments.stop { 1 } else { MAX_FAILURES },
            )
        }
    };
    if good { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

fn find_mutation(name: &str) -> Result<Mutation, &'static str> {
    let mut known = Mutation::ALL.iter().chain(&Mutation::OF_FILES).map(|(mutation, _)| *mutation);
    known.find(|mutation| format!("{mutation:?}") == name).ok_or("unknown bug")
}

/// Returns a seed that was probably never used before.
fn new_seed() -> u64 {
    let since = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH);
    since.map_or(1, |since| since.as_micros() as u64 % 1_000_000_000) * 1_000
}

fn run_seed(seed: u64, arguments: &Arguments) -> bool {
    let limit = if arguments.detail() == Detail::Nothing { MAX_TRACE_LINES } else { usize::MAX };
    let detail = arguments.detail().max(Detail::Events);
    let (outcome, lines) = simulate_seed(seed, WorldOptions { detail, lines: limit, ..arguments.options() });
    if arguments.detail() > Detail::Nothing || outcome.violation.is_some() {
        for line in &lines {
            println!("{line}");
        }
    }
    println!("{}", describe(seed, &outcome));
    outcome.violation.is_none()
}

fn describe(seed: u64, outcome: &WorldOutcome) -> String {
    let WorldOutcome { steps, time, acknowledged, recounted, moved, forced, dropped, fenced, reset, started, .. } =
        outcome;
    let verdict = outcome.violation.as_ref().map_or("ok".to_owned(), ToString::to_string);
    format!(
        "seed {seed}: {verdict} ({steps} steps, {} s, {acknowledged} acknowledged, {recounted} changes of voters, \
         {moved} nodes added or removed, {forced} times forced quorum, {dropped} times changes dropped, {fenced} fenced, {reset} \
         reset, {started} started)",
        time / world::SECOND
    )
}

/// Runs the tests: random faults, pairs of nodes, cluster files, planned work, and injected bugs.
fn run_tests() -> ExitCode {
    let test = |name: &str, depth: Depth, (fixed, new): SeedCounts, options| {
        depth.trial(name, move || {
            let (fixed, new) = (0..test_depth::choose(fixed), test_depth::new_seeds(new));
            let seeds = fixed.chain(new).collect();
            if run_until(seeds, options, MAX_FAILURES) { Ok(()) } else { Err("a seed failed; see above".into()) }
        })
    };
    let (usual, slow) = (WorldOptions::default(), Depth::Ci("slow"));
    let (duel, files) = (WorldOptions { duel: true, ..usual }, WorldOptions { files: true, ..usual });
    let planned = WorldOptions { planned: true, ..usual };
    let availability = WorldOptions { availability: true, ..usual };
    let mut tests = vec![
        test("a few seeds", Depth::Always, FEW_SEEDS, usual),
        test("a few seeds of availability", Depth::Always, FEW_SEEDS, availability),
        test("seeds", slow, USUAL_SEEDS, usual),
        test("the right one of two nodes survives", slow, DUEL_SEEDS, duel),
        test("healthy services stay after a long pause", slow, DUEL_SEEDS, WorldOptions { pause: true, ..usual }),
        test(
            "one host can write after a lock-out",
            slow,
            DUEL_SEEDS,
            WorldOptions { pause: true, lock_out: true, ..usual },
        ),
        test("laws of cluster files", slow, FILE_SEEDS, files),
        test("planned work", slow, PLANNED_SEEDS, planned),
        test("answers", slow, PLANNED_SEEDS, WorldOptions { answers: true, ..planned }),
        test("a service that can run, runs", slow, AVAILABILITY_SEEDS, availability),
    ];
    let of_files = Mutation::OF_FILES.into_iter().map(|bug| (bug, true));
    let bugs = Mutation::ALL.into_iter().map(|bug| (bug, false)).chain(of_files);
    tests.extend(bugs.map(|((mutation, check), files)| {
        Depth::Nightly("slow").trial(format!("{mutation:?} is detected by {check}"), move || {
            println!("seeds: {}", check_mutation(mutation, check, files)?);
            Ok(())
        })
    }));
    // The seeds of one test already run on several threads.
    let arguments = libtest_mimic::Arguments { test_threads: Some(1), ..libtest_mimic::Arguments::from_args() };
    libtest_mimic::run(&arguments, tests).exit_code()
}

/// Simulates an injected bug until the check that is meant for it fails. Other checks may fail first. Returns the
/// number of seeds that this took.
fn check_mutation(mutation: Mutation, check: &str, files: bool) -> Result<u64, String> {
    let mut others: Vec<String> = Vec::new();
    for seed in 0..MAX_MUTATION_SEEDS {
        match run(seed, WorldOptions { mutation: Some(mutation), files, ..WorldOptions::default() }).violation {
            Some(violation) if violation.check == check => return Ok(seed + 1),
            Some(violation) if others.len() < 3 => others.push(violation.to_string()),
            _ => {}
        }
    }
    Err(format!("not detected with {MAX_MUTATION_SEEDS} seeds; other violations: {others:?}"))
}

fn run(seed: u64, options: WorldOptions) -> WorldOutcome {
    simulate_seed(seed, options).0
}

/// Simulates one seed. A panic is reported as a violation of the check `panic`.
fn simulate_seed(seed: u64, options: WorldOptions) -> (WorldOutcome, Vec<String>) {
    let mut world = World::new(seed, options, Instant::now());
    let played = catch_unwind(AssertUnwindSafe(|| world.run()));
    let outcome = played.unwrap_or_else(|panic| {
        let text = panic.downcast_ref::<String>().cloned();
        let text = text.or_else(|| panic.downcast_ref::<&str>().map(|text| (*text).to_owned()));
        let violation = Violation { check: "panic", text: text.unwrap_or_default() };
        WorldOutcome { violation: Some(violation), ..world.outcome() }
    });
    (outcome, world.lines().map(str::to_owned).collect())
}

/// Runs many seeds on two threads, until `max_failures` of them have failed. Prints a trace of the first failure.
/// Returns `true` if there is none.
fn run_until(seeds: Vec<u64>, options: WorldOptions, max_failures: usize) -> bool {
    let began = Instant::now();
    let next = AtomicU64::new(0);
    let stop = AtomicBool::new(false);
    let (mut ok, mut failed, mut steps) = (0_u64, Vec::new(), 0_u64);
    let (mut acknowledged, mut recounted, mut fenced, mut reset, mut started, mut slowest) = (0, 0, 0, 0, 0, (0, 0));
    let (mut moved, mut forced, mut dropped, mut restored, mut upgraded) = (0, 0, 0, 0, 0);
    std::thread::scope(|scope| {
        let (sender, hear) = mpsc::channel();
        for _ in 0..2 {
            let sender = sender.clone();
            let (next, stop, seeds) = (&next, &stop, &seeds);
            scope.spawn(move || {
                while !stop.load(Ordering::Relaxed) {
                    let place = usize::try_from(next.fetch_add(1, Ordering::Relaxed)).unwrap_or(usize::MAX);
                    let Some(seed) = seeds.get(place) else { break };
                    if sender.send((*seed, run(*seed, options))).is_err() {
                        break;
                    }
                }
            });
        }
        drop(sender);
        for (seed, outcome) in hear {
            steps += outcome.steps;
            acknowledged += outcome.acknowledged;
            recounted += outcome.recounted;
            moved += outcome.moved;
            forced += outcome.forced;
            dropped += outcome.dropped;
            restored += outcome.restored;
            upgraded += outcome.upgraded;
            fenced += outcome.fenced;
            reset += outcome.reset;
            started += outcome.started;
            slowest = slowest.max((outcome.settled_after, seed));
            if outcome.violation.is_some() {
                println!("{}", describe(seed, &outcome));
                failed.push(seed);
                if failed.len() >= max_failures {
                    println!("sim: too many failures, stopping");
                    stop.store(true, Ordering::Relaxed);
                }
            } else {
                ok += 1;
            }
            let played = ok + failed.len() as u64;
            if played.is_multiple_of(500) {
                println!("sim: {played} of {} seeds done, {} s", seeds.len(), began.elapsed().as_secs());
            }
        }
    });
    failed.sort_unstable();
    if let Some(seed) = failed.first() {
        let (outcome, lines) =
            simulate_seed(*seed, WorldOptions { detail: Detail::Events, lines: MAX_TRACE_LINES, ..options });
        println!(
            "--- end of the trace of seed {seed}; full trace: cargo xtask sim --seed {seed} --trace{}",
            if options.duel {
                " --duel"
            } else if options.lock_out {
                " --lock-out"
            } else if options.pause {
                " --pause"
            } else if options.releases {
                " --releases"
            } else if options.rare {
                " --rare"
            } else if options.availability {
                " --availability"
            } else if options.answers {
                " --answers"
            } else if options.planned {
                " --planned"
            } else if options.files {
                " --files"
            } else {
                ""
            }
        );
        for line in lines {
            println!("{line}");
        }
        println!("--- {}", describe(*seed, &outcome));
        println!("sim: failed seeds {failed:?}");
    }
    let (slowest, seed) = (slowest.0 / world::SECOND, slowest.1);
    println!(
        "sim: {acknowledged} changes acknowledged, {recounted} changes of voters, {moved} nodes added or removed, \
         quorum forced {forced} times (changes dropped {dropped} times), {restored} old disks, {upgraded} clusters \
         upgraded, {fenced} nodes fenced, {reset} reset by watchdogs, \
         {started} services started; recovery took at most {slowest} s after the last fault (seed {seed})"
    );
    println!(
        "sim: {} seeds, {ok} ok, {} failed, {} s, {:.1} M steps",
        ok + failed.len() as u64,
        failed.len(),
        began.elapsed().as_secs(),
        steps as f64 / 1e6
    );
    failed.is_empty()
}
