//! `cargo xtask bench scheduler`: counts the instructions that the scheduler needs for small to large clusters.
//! valgrind counts them, so the load of the host does not matter. The figures are compared with the recorded ones, and
//! the cost per action or resource may grow only slightly with the size of the cluster.

use crate::conformance;
use crate::workspace::{build_program, cargo, check_success, root, run_tool, target_directory};
use anyhow::{Context, Result, bail, ensure};
use clap::Args;
use std::collections::BTreeMap;
use std::fmt::Write;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// Numbers of resources in the clusters.
const SIZES: [usize; 4] = [100, 300, 1000, 3000];
/// Number of nodes in each cluster.
const NODES: usize = 8;
/// States of the clusters. The number limits how much more an action or resource may cost in the largest cluster than
/// in the smallest one.
const EVENTS: [(&str, f64); 4] = [("cold-start", 1.5), ("node-failure", 1.5), ("steady", 1.5), ("chain", 4.0)];
/// Allowed increase over the recorded figure. The allocator alone changes it by 5 %.
const TOLERANCE: f64 = 0.10;

const HEAD: &str = "\
# Instructions for one schedule, and for reading its file, counted by valgrind: event, resources, actions, schedule, read.
# `cargo xtask bench scheduler --update` rewrites this file; give the reason in the commit message.
";

#[derive(Args, Default)]
pub struct SchedulerOptions {
    /// Rewrite xtask/bench/scheduler.txt
    #[arg(long)]
    update: bool,
}

/// Results for one cluster: number of actions, and instructions for scheduling and for reading the file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Count {
    actions: u64,
    schedule: u64,
    read: u64,
}

/// Results by state and number of resources.
type Counts = BTreeMap<(String, usize), Count>;

/// Counts instructions. Returns `true` if no figure is much higher than recorded or grows too much with the cluster.
pub fn run(options: &SchedulerOptions) -> Result<bool> {
    run_tool(Command::new("valgrind").arg("--version"))?;
    let programs = build_tools()?;
    print_recorded_time(&programs)?;
    let mut found = Counts::new();
    println!(
        "{:<13} {:>9} {:>8} {:>14} {:>12} {:>9}",
        "event", "resources", "actions", "instructions", "to read", "each"
    );
    for (event, _) in EVENTS {
        for size in SIZES {
            let count = count_cluster(&programs, event, size)?;
            let each = count.cost_per_unit(event, size);
            let Count { actions, schedule, read } = count;
            println!("{event:<13} {size:>9} {actions:>8} {schedule:>14} {read:>12} {each:>9.0}");
            found.insert((event.to_owned(), size), count);
        }
    }
    let path = root().join("xtask/bench/scheduler.txt");
    if options.update {
        write_known(&path, &found)?;
        return Ok(true);
    }
    let mut complaints = find_growth(&found);
    complaints.extend(find_regressions(&found, &read_known(&path)?));
    complaints.iter().for_each(|complaint| println!("{complaint}"));
    Ok(complaints.is_empty())
}

impl Count {
    /// Returns the instructions per action for a cold start, in which every resource has actions, else per resource.
    fn cost_per_unit(&self, event: &str, size: usize) -> f64 {
        let units = if event == "cold-start" { self.actions.max(1) } else { size as u64 };
        self.schedule as f64 / units as f64
    }
}

/// Paths of the program that generates clusters, and of the one that is measured.
struct Programs {
    random: PathBuf,
    simulate: PathBuf,
}

fn build_tools() -> Result<Programs> {
    println!("building paceline-simulate as it is released (the first time takes a few minutes) ...");
    let random = build_program("paceline-random")?;
    let released = ["build", "--quiet", "--release", "--package", "paceline-conformance", "--bin", "paceline-simulate"];
    let status = cargo(&released).status().context("cannot run cargo build")?;
    ensure!(status.success(), "paceline-simulate could not be built");
    Ok(Programs { random, simulate: target_directory().join("release/paceline-simulate") })
}

/// Prints how long it takes to schedule all recorded clusters in one process that has already read them, as in a
/// daemon. There is no limit, because the time depends on the host and its load.
fn print_recorded_time(programs: &Programs) -> Result<()> {
    let Some(cases) = conformance::unpack_cases()? else {
        println!("skipped: time for recorded clusters: PACELINE_CORPUS is not set");
        return Ok(());
    };
    let output = Command::new(&programs.simulate).arg("--recorded").arg(cases).stdin(Stdio::null()).output();
    let output = output.context("cannot run paceline-simulate")?;
    check_success(&output, "paceline-simulate failed")?;
    print!("recorded clusters, each scheduled once: {}", String::from_utf8_lossy(&output.stdout));
    Ok(())
}

/// Counts instructions for one cluster: first for reading only, then for reading and scheduling.
fn count_cluster(programs: &Programs, event: &str, size: usize) -> Result<Count> {
    let folder = target_directory().join("bench");
    std::fs::create_dir_all(&folder).with_context(|| format!("cannot create {}", folder.display()))?;
    let file = folder.join(format!("{event}-{size}.xml"));
    let made = Command::new(&programs.random)
        .args(["large", event, &NODES.to_string(), &size.to_string()])
        .stdin(Stdio::null())
        .output()
        .context("cannot run paceline-random")?;
    check_success(&made, "paceline-random failed")?;
    std::fs::write(&file, made.stdout).with_context(|| format!("cannot write {}", file.display()))?;
    let (read, _) = count_instructions(programs, &file, "read")?;
    let (all, printed) = count_instructions(programs, &file, "times")?;
    std::fs::remove_file(&file).with_context(|| format!("cannot remove {}", file.display()))?;
    let actions =
        printed.split_whitespace().zip(printed.split_whitespace().skip(1)).find(|(_, word)| *word == "actions");
    let actions =
        actions.and_then(|(number, _)| number.parse().ok()).with_context(|| format!("no action count: {printed}"))?;
    Ok(Count { actions, schedule: all.saturating_sub(read), read })
}

/// Returns the number of instructions that `paceline-simulate` needs for a file, and its output.
fn count_instructions(programs: &Programs, file: &Path, format: &str) -> Result<(u64, String)> {
    let output = Command::new("valgrind")
        .args(["--tool=cachegrind", "--cache-sim=no", "--cachegrind-out-file=/dev/null"])
        .arg(&programs.simulate)
        .arg("--cib")
        .arg(file)
        .args(["--now", "2026-01-01T00:00:00Z", "--format", format])
        .stdin(Stdio::null())
        .output()
        .context("cannot run valgrind")?;
    let printed = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success(), "paceline-simulate failed under valgrind: {printed}");
    let Some(count) = parse_refs(&printed) else { bail!("no instruction count in the output of valgrind: {printed}") };
    Ok((count, String::from_utf8_lossy(&output.stdout).into_owned()))
}

/// Returns the count in valgrind's output, such as `==123== I   refs:      1,234,567`.
fn parse_refs(printed: &str) -> Option<u64> {
    let line = printed.lines().find(|line| line.contains("refs:") && line.contains(" I "))?;
    line.rsplit(' ').next()?.replace(',', "").parse().ok()
}

fn read_known(path: &Path) -> Result<Counts> {
    let text = std::fs::read_to_string(path).with_context(|| format!("cannot read {}", path.display()))?;
    parse(&text).with_context(|| format!("invalid line in {}; to rewrite the file, use `--update`", path.display()))
}

fn parse(text: &str) -> Option<Counts> {
    let lines = text.lines().filter(|line| !line.starts_with('#') && !line.trim().is_empty());
    lines
        .map(|line| {
            let words: Vec<&str> = line.split_whitespace().collect();
            let [event, size, actions, schedule, read] = words[..] else { return None };
            let count =
                Count { actions: actions.parse().ok()?, schedule: schedule.parse().ok()?, read: read.parse().ok()? };
            Some(((event.to_owned(), size.parse().ok()?), count))
        })
        .collect()
}

fn write_known(path: &Path, found: &Counts) -> Result<()> {
    let mut text = HEAD.to_owned();
    for ((event, size), Count { actions, schedule, read }) in found {
        writeln!(text, "{event} {size} {actions} {schedule} {read}")?;
    }
    std::fs::write(path, text).with_context(|| format!("cannot write {}", path.display()))
}

/// Returns a message for each state in which the cost per action or resource grows too much with the cluster.
fn find_growth(found: &Counts) -> Vec<String> {
    let mut complaints = Vec::new();
    for (event, most) in EVENTS {
        let each = |size: usize| found.get(&(event.to_owned(), size)).map(|count| count.cost_per_unit(event, size));
        let (Some(small), Some(large)) = (each(SIZES[0]), each(SIZES[SIZES.len() - 1])) else { continue };
        if large > small * most {
            complaints.push(format!(
                "{event}: {large:.0} instructions each for {} resources, {small:.0} for {}: the limit is factor {most}",
                SIZES[SIZES.len() - 1],
                SIZES[0]
            ));
        }
    }
    complaints
}

/// Returns a message for each figure that is above the recorded one.
fn find_regressions(found: &Counts, known: &Counts) -> Vec<String> {
    let mut complaints = Vec::new();
    for ((event, size), now) in found {
        let Some(before) = known.get(&(event.clone(), *size)) else {
            complaints.push(format!("{event} {size} is not recorded: cargo xtask bench scheduler --update"));
            continue;
        };
        for (what, now, before) in [("the schedule", now.schedule, before.schedule), ("reading", now.read, before.read)]
        {
            let change = now as f64 / before as f64 - 1.0;
            let percent = change * 100.0;
            if change > TOLERANCE {
                complaints.push(format!("{event} {size}: {what} needs {percent:.1} % more instructions than recorded"));
            } else if change < -TOLERANCE {
                println!("note: {event} {size}: {what} needs {:.1} % fewer: run again with --update", -percent);
            }
        }
    }
    complaints
}

#[cfg(test)]
mod tests {
    use super::*;

    fn counts(figures: &[(&str, usize, u64, u64)]) -> Counts {
        let count = |&(event, size, actions, schedule): &(&str, usize, u64, u64)| {
            ((event.to_owned(), size), Count { actions, schedule, read: 1000 })
        };
        figures.iter().map(count).collect()
    }

    #[test]
    fn the_count_of_valgrind_is_found() {
        assert_eq!(parse_refs("==7== \n==7== I   refs:      1,234,567\n"), Some(1_234_567));
        assert_eq!(parse_refs("==7== I refs:        99\n"), Some(99));
        assert_eq!(parse_refs("killed"), None);
    }

    #[test]
    fn a_quadratic_scheduler_and_a_slower_one_are_complained_about() {
        let good = counts(&[("steady", 100, 0, 100_000), ("steady", 3000, 0, 4_000_000)]);
        assert!(find_growth(&good).is_empty());
        let quadratic = counts(&[("steady", 100, 0, 100_000), ("steady", 3000, 0, 90_000_000)]);
        assert_eq!(find_growth(&quadratic).len(), 1);
        assert!(find_regressions(&good, &good).is_empty());
        assert_eq!(find_regressions(&quadratic, &good).len(), 1);
        assert_eq!(find_regressions(&good, &Counts::new()).len(), 2, "figures that are not recorded");
    }

    #[test]
    fn what_is_written_is_read() {
        assert_eq!(
            parse("# head\nsteady 100 0 5 6\n"),
            Some(Counts::from([(("steady".to_owned(), 100), Count { actions: 0, schedule: 5, read: 6 })]))
        );
        assert_eq!(parse("steady 100 0 5\n"), None);
    }
}
