//! `cargo xtask test`: runs the tests that every change must pass, and prints a summary: project rules, lints, unit
//! tests, expected results, simulated clusters and rings with fixed seeds, the main end-to-end tests, and the demo.
//!
//! `--all` adds slow tests: thousands of seeds, planted bugs, all end-to-end tests, comparisons with Pacemaker,
//! instruction counts, and random failures.

mod count;
mod phases;
mod program;

use crate::bench::scheduler;
use crate::conformance;
use crate::forward::Forwarded;
use crate::workspace::{build_programs, cargo, package_names};
use crate::{mutants, packages, tidy};
use anyhow::{Context, Result, ensure};
use clap::Args;
use count::TestCount;
use phases::Phases;
use program::{Depth, TestProgram};
use std::io::Write;
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::thread;

/// Packages whose tests compute for a long time, and wait for nothing. They run in the background.
const COMPUTING: [&str; 6] = [
    "paceline-config",
    "paceline-conformance",
    "paceline-crm",
    "paceline-membership",
    "paceline-ring-tests",
    "paceline-world",
];

/// Niceness of work in the background. It gets a tenth of a core that a test needs, and still advances on a busy host.
const NICENESS: i32 = 10;

#[derive(Args)]
pub struct TestOptions {
    /// Run only the tests of this package, without rules and lints
    #[arg(short, long)]
    package: Option<String>,
    /// Run only the tests of the package whose names contain this text
    #[arg(requires = "package")]
    filter: Option<String>,
    /// Skip rustfmt and clippy
    #[arg(long)]
    no_lints: bool,
    /// Also run slow tests, which take about four hours on two cores
    #[arg(long)]
    all: bool,
}

/// State of one call of `cargo xtask test`.
struct TestRun {
    depth: Depth,
    count: TestCount,
    phases: Phases,
    /// Phases of the work in the background, if there was any.
    background: Option<Phases>,
}

/// Runs the tests. Returns `true` if none failed.
pub fn run(options: &TestOptions) -> Result<bool> {
    let depth = if options.all { Depth::All } else { Depth::Usual };
    let mut run = TestRun { depth, count: TestCount::default(), phases: Phases::start(), background: None };
    match &options.package {
        Some(package) => run.test_package(package, options.filter.as_deref())?,
        None => run.test_workspace(!options.no_lints)?,
    }
    if let Some(background) = &run.background {
        print!("\nIn the background:\n{background}");
    }
    println!("\nPhases:\n{}\n{}", run.phases, run.count);
    Ok(run.count.failures.is_empty())
}

impl TestRun {
    fn test_package(&mut self, package: &str, filter: Option<&str>) -> Result<()> {
        let known = package_names()?;
        ensure!(
            known.iter().any(|it| it == package),
            "there is no package {package}; use one of: {}",
            known.join(", ")
        );
        if package == "paceline-e2e" {
            build_programs()?;
        }
        let programs = program::build(&format!("--package={package}"))?;
        self.phases.finish("build");
        self.run_programs(&programs, filter.as_slice())?;
        self.phases.finish("tests");
        ensure!(
            self.count.has_run(),
            "no test of {package} has run; to list its tests: cargo test -p {package} -- --list"
        );
        Ok(())
    }

    fn test_workspace(&mut self, lints: bool) -> Result<()> {
        let all = self.depth == Depth::All;
        self.count.record_check("project rules", tidy::run()?);
        if lints {
            self.count.record_check("format", succeeds(cargo(&["fmt", "--all", "--check"])));
        }
        if all {
            check_dependencies(&mut self.count);
        }
        self.phases.finish("rules and format");

        println!("building all programs and tests (the first time takes about ten minutes) ...");
        let programs = thread::scope(|scope| {
            scope.spawn(|| packages::install_missing(all));
            build_programs()?;
            program::build("--workspace")
        })?;
        self.phases.finish("build, Debian packages");

        let (computing, waiting): (Vec<_>, Vec<_>) =
            programs.into_iter().partition(|program| COMPUTING.contains(&program.package.as_str()));
        let (e2e, others): (Vec<_>, Vec<_>) =
            waiting.into_iter().partition(|program| program.package == "paceline-e2e");
        let depth = self.depth;
        thread::scope(|scope| {
            // Tests with real processes wait much of their time. Other work uses the idle cores.
            let background = scope.spawn(move || run_background(&computing, depth, lints));
            self.run_programs(&e2e, &[])?;
            self.phases.finish("end-to-end tests");
            self.run_programs(&others, &[])?;
            self.phases.finish("other tests in the foreground");
            println!("waiting for simulations and clippy in the background ...");
            let (count, phases) = background.join().expect("the thread only runs programs")?;
            self.count.add(count);
            self.phases.finish("waiting for the background");
            self.background = Some(phases);
            anyhow::Ok(())
        })?;
        if all {
            self.run_slow_checks()?;
        }
        let mut demo = Command::new(std::env::current_exe().context("cannot find the path of this program")?);
        demo.args(["demo", "--no-build"]);
        self.count.record_check("demo: a service survives a power cut", succeeds(demo));
        self.phases.finish("demo");
        Ok(())
    }

    fn run_programs(&mut self, programs: &[TestProgram], words: &[&str]) -> Result<()> {
        programs.iter().try_for_each(|program| program.run(words, self.depth, &mut self.count, &mut std::io::stdout()))
    }

    fn run_slow_checks(&mut self) -> Result<()> {
        compare_with_pacemaker(&mut self.count)?;
        self.phases.finish("comparison with Pacemaker");
        self.count.record_check("an upgrade to a later release, and back", mutants::later_release::run()?);
        self.phases.finish("upgrade");
        let chaos = |words: &str| Forwarded { arguments: words.split(' ').map(str::to_owned).collect() }.chaos();
        self.count.record_check("chaos: random events on real daemons", chaos("--minutes 3")?);
        self.count.record_check("chaos: random cluster files on real daemons", chaos("--minutes 3 --files")?);
        self.phases.finish("chaos");
        Ok(())
    }
}

/// Runs test programs, and clippy if `lints` is set, with a low priority. Prints the output of each at its end.
fn run_background(programs: &[TestProgram], depth: Depth, lints: bool) -> Result<(TestCount, Phases)> {
    // On Linux, the priority belongs to the thread, and the processes that it starts inherit it.
    rustix::process::nice(NICENESS).context("cannot lower the priority of work in the background")?;
    let (mut count, mut phases) = (TestCount::default(), Phases::start());
    for program in programs {
        let mut output = Vec::new();
        program.run(&[], depth, &mut count, &mut output)?;
        std::io::stdout().write_all(&output)?;
    }
    phases.finish("simulations and long unit tests");
    if lints {
        let mut clippy = cargo(&["clippy", "--quiet", "--workspace", "--all-targets", "--", "-D", "warnings"]);
        let output = clippy.output().context("cannot run clippy")?;
        std::io::stdout().write_all(&output.stderr)?;
        count.record_check("clippy", output.status.success());
        phases.finish("clippy");
    }
    Ok((count, phases))
}

/// Compares the scheduler with Pacemaker and counts its instructions.
fn compare_with_pacemaker(count: &mut TestCount) -> Result<()> {
    let mut record = |name, result| match result {
        None => count.skipped += 1,
        Some(good) => count.record_check(name, good),
    };
    record("conformance: recorded results of Pacemaker", conformance::compare_recorded(false)?);
    record("differential: results of Pacemaker for random clusters", conformance::compare_random()?);
    record("changed cases: results of Pacemaker for recorded cases with a change", conformance::compare_changed()?);
    record("instructions of the scheduler", scheduler::run(&scheduler::SchedulerOptions::default())?);
    Ok(())
}

/// Checks bans, licenses and sources of all dependencies, and known vulnerabilities if their database is on this host
/// (`cargo deny fetch db`).
fn check_dependencies(count: &mut TestCount) {
    if succeeds_quietly(cargo(&["deny", "--version"])) {
        // A build downloads no crates for other systems. If this fails, cargo-deny names the missing one.
        succeeds(cargo(&["fetch", "--quiet", "--locked"]));
        let mut words = vec!["deny", "--offline", "--log-level", "error", "check", "bans", "licenses", "sources"];
        let home = std::env::var_os("CARGO_HOME").map(PathBuf::from);
        let home = home.or_else(|| Some(std::env::home_dir()?.join(".cargo")));
        words.extend(home.filter(|home| home.join("advisory-dbs").exists()).map(|_| "advisories"));
        count.record_check("dependencies (cargo deny)", succeeds(cargo(&words)));
    } else {
        println!("skipped: dependencies (cargo deny): cargo-deny is not installed (cargo install cargo-deny)");
        count.skipped += 1;
    }
}

fn succeeds_quietly(mut command: Command) -> bool {
    command.stdout(Stdio::null()).stderr(Stdio::null());
    succeeds(command)
}

fn succeeds(mut command: Command) -> bool {
    command.stdin(Stdio::null()).status().is_ok_and(|status| status.success())
}
