//! `cargo xtask test`: runs the tests that every change must pass, and prints a summary: project rules, lints, unit
//! tests, expected results, simulated clusters and rings with fixed seeds, the main end-to-end tests, and the demo.
//!
//! `--all` adds slow tests: thousands of seeds, planted bugs, all end-to-end tests, comparisons with Pacemaker,
//! instruction counts, and random failures.

use crate::bench::scheduler;
use crate::conformance::{self, Verdict};
use crate::workspace::{build_tests, cargo, programs_directory};
use crate::{chaos, mutants, packages, tidy};
use anyhow::{Context, Result};
use clap::Args;
use std::io::{BufRead, BufReader};
use std::path::PathBuf;
use std::process::{Command, Stdio};

#[derive(Args)]
pub struct TestOptions {
    /// Skip rustfmt and clippy
    #[arg(long)]
    no_lints: bool,
    /// Also run slow tests, which take more than half an hour on two cores
    #[arg(long)]
    all: bool,
}

#[derive(Default)]
struct TestCount {
    passed: u64,
    failed: u64,
    skipped: u64,
}

impl TestCount {
    fn record_check(&mut self, name: &str, good: bool) {
        println!("check {name} ... {}", if good { "ok" } else { "FAILED" });
        if good {
            self.passed += 1;
        } else {
            self.failed += 1;
        }
    }

    /// Adds the numbers in the last line of a Rust test program. Returns `false` for any other line.
    fn add_summary(&mut self, line: &str) -> bool {
        let Some(numbers) = line.trim().strip_prefix("test result: ") else { return false };
        for part in numbers.split([';', '.']) {
            let mut words = part.split_whitespace();
            let (Some(number), Some(what)) = (words.next(), words.next()) else { continue };
            let Ok(number) = number.parse::<u64>() else { continue };
            match what {
                "passed" => self.passed += number,
                "failed" => self.failed += number,
                "ignored" => self.skipped += number,
                _ => {}
            }
        }
        true
    }
}

/// Runs the tests. Returns `true` if none failed.
pub fn run(options: &TestOptions) -> Result<bool> {
    packages::install_missing(options.all);
    let mut count = TestCount::default();
    count.record_check("project rules", tidy::run()?);
    if !options.no_lints {
        count.record_check("format", succeeds(cargo(&["fmt", "--all", "--check"])));
        count.record_check(
            "clippy",
            succeeds(cargo(&["clippy", "--quiet", "--workspace", "--all-targets", "--", "-D", "warnings"])),
        );
    }
    if options.all {
        check_dependencies(&mut count);
    }
    build_tests()?;
    run_rust_tests(&mut count, options.all)?;
    if options.all {
        compare_with_pacemaker(&mut count)?;
        count.record_check("an upgrade to a later release, and back", mutants::later_release::run()?);
        let events = chaos::ChaosOptions { minutes: 3, ..chaos::ChaosOptions::default() };
        count.record_check("chaos: random events on real daemons", chaos::run_test(&events)?);
        let files = chaos::ChaosOptions { files: true, ..events };
        count.record_check("chaos: random cluster files on real daemons", chaos::run_test(&files)?);
    }
    let me = std::env::current_exe().context("cannot find the path of this program")?;
    let mut demo = Command::new(me);
    demo.arg("demo").arg("--no-build");
    count.record_check("demo: a service survives a power cut", succeeds(demo));
    println!("\n{} passed, {} failed, {} skipped", count.passed, count.failed, count.skipped);
    Ok(count.failed == 0)
}

/// Compares the scheduler with Pacemaker and counts its instructions.
fn compare_with_pacemaker(count: &mut TestCount) -> Result<()> {
    match conformance::compare_recorded(false)? {
        Verdict::Absent => count.skipped += 1,
        Verdict::Good => count.record_check("conformance: recorded results of Pacemaker", true),
        Verdict::Bad => count.record_check("conformance: recorded results of Pacemaker", false),
    }
    match conformance::compare_random()? {
        Verdict::Absent => count.skipped += 1,
        Verdict::Good => count.record_check("differential: results of Pacemaker for random clusters", true),
        Verdict::Bad => count.record_check("differential: results of Pacemaker for random clusters", false),
    }
    match conformance::compare_changed()? {
        Verdict::Absent => count.skipped += 1,
        Verdict::Good => {
            count.record_check("changed cases: results of Pacemaker for recorded cases with a change", true)
        }
        Verdict::Bad => {
            count.record_check("changed cases: results of Pacemaker for recorded cases with a change", false)
        }
    }
    match scheduler::run(&scheduler::SchedulerOptions::default())? {
        None => count.skipped += 1,
        Some(good) => count.record_check("instructions of the scheduler", good),
    }
    Ok(())
}

/// Checks bans, licenses and sources of all dependencies, and known vulnerabilities if their database is on this host
/// (`cargo deny fetch db`).
fn check_dependencies(count: &mut TestCount) {
    if succeeds_quietly(cargo(&["deny", "--version"])) {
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

fn run_rust_tests(count: &mut TestCount, all: bool) -> Result<()> {
    let mut child = cargo(&["test", "--workspace", "--no-fail-fast"])
        .env("PACELINE_PROGRAMS", programs_directory()?)
        .env("PACELINE_TESTS", if all { "all" } else { "usual" })
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .spawn()
        .context("cannot run cargo test")?;
    let output = child.stdout.take().expect("stdout was piped above");
    let before = count.failed;
    for line in BufReader::new(output).lines() {
        let line = line.context("cannot read the output of cargo test")?;
        count.add_summary(&line);
        println!("{line}");
    }
    let status = child.wait().context("cannot wait for cargo test")?;
    if !status.success() && count.failed == before {
        // There was no summary: the build failed, or a test program crashed.
        println!("cargo test ended with {status}");
        count.failed += 1;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::TestCount;

    #[test]
    fn closing_lines_are_counted() {
        let mut count = TestCount::default();
        assert!(count.add_summary(
            "test result: FAILED. 4 passed; 1 failed; 2 ignored; 0 measured; 0 filtered out; finished in 0.02s"
        ));
        assert!(!count.add_summary("running 3 tests"));
        assert_eq!((count.passed, count.failed, count.skipped), (4, 1, 2));
    }
}
