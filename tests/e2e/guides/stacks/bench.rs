//! Runs steps of the scenario with paceline and with Pacemaker, and prints the medians as a Markdown table.
//!
//! ```text
//! e2e stacks [NAME...] [--no-peer | --only-peer] [--all-steps]
//! ```

use super::catalog::{self, Stack, Usage};
use super::manager::Manager;
use super::scenario::{Outcome, Scenario, Step};
use std::process::ExitCode;
use std::time::Duration;

/// Number of runs of each step.
const RUNS: usize = 3;

/// Steps that are measured without `--all-steps`.
const OUTAGES: [Step; 3] = [Step::ProcessKilled, Step::Standby, Step::PowerLost];

/// Range of the pause before a kill, in milliseconds. Its length is a multiple of the stacks' monitor intervals, so
/// each moment between two monitors is equally likely.
const KILL_PAUSE_MS: std::ops::Range<u64> = 3_000..13_000;

/// Runs `e2e stacks`. Fails if paceline does not pass a step.
pub fn run(words: impl Iterator<Item = String>) -> ExitCode {
    let (mut stacks, mut managers) = (Vec::new(), vec![Manager::Paceline, Manager::Pacemaker]);
    let mut steps = OUTAGES.as_slice();
    for word in words {
        match (word.as_str(), catalog::ALL.into_iter().find(|stack| stack.name == word)) {
            (_, Some(stack)) => stacks.push(stack),
            ("--all-steps", _) => steps = &Step::ALL,
            ("--no-peer", _) => managers = vec![Manager::Paceline],
            ("--only-peer", _) => managers = vec![Manager::Pacemaker],
            _ => {
                eprintln!("stacks: {word} is none of {}", catalog::ALL.map(|stack| stack.name).join(", "));
                return ExitCode::FAILURE;
            }
        }
    }
    if stacks.is_empty() {
        stacks = catalog::ALL.to_vec();
    }
    let names: Vec<&str> = steps.iter().map(|step| step.name()).collect();
    let mut table = format!("| stack | manager | {} | lost writes |\n", names.join(" | "));
    table += &format!("|{}\n", "---|".repeat(steps.len() + 3));
    let mut result = ExitCode::SUCCESS;
    for stack in stacks {
        for &manager in &managers {
            let (cells, has_passed) = measure(stack, manager, steps);
            table += &format!("| {} | {} | {} |\n", stack.heading, manager.name(), cells.join(" | "));
            if manager == Manager::Paceline && !has_passed {
                result = ExitCode::FAILURE;
            }
        }
    }
    println!("\nMedians of {RUNS} runs, with the faults of all runs:\n\n{table}");
    result
}

/// Returns the cells of a row, and `true` if all outcomes are acceptable. If the cluster does not recover from a step,
/// or the stack was removed, the next step gets new hosts.
fn measure(stack: &'static Stack, manager: Manager, steps: &[Step]) -> (Vec<String>, bool) {
    let mut columns: Vec<Vec<Outcome>> = steps.iter().map(|_| Vec::new()).collect();
    let (mut running, mut has_passed) = (None, true);
    for (column, &step) in (0..RUNS).flat_map(|_| steps.iter().enumerate()) {
        let mut scenario = match running.take().map_or_else(|| Scenario::start(stack, manager), Ok) {
            Ok(scenario) => scenario,
            Err(error) => {
                println!("cannot set up {} with {}: {error}", stack.heading, manager.name());
                return (vec!["not measured".to_owned(); steps.len() + 1], false);
            }
        };
        if step == Step::ProcessKilled {
            std::thread::sleep(Duration::from_millis(fastrand::u64(KILL_PAUSE_MS)));
        }
        match scenario.run(step) {
            Ok(outcome) => {
                has_passed &= outcome.is_acceptable(step, stack);
                if outcome.has_faults() {
                    println!("{}", scenario.logs());
                }
                columns[column].push(outcome);
                running = (step != Step::Removed).then_some(scenario);
            }
            Err(error) => {
                println!("{} with {}: {error}", stack.heading, manager.name());
                has_passed = false;
            }
        }
    }
    let lost: usize = columns.iter().flatten().map(|outcome| outcome.lost).sum();
    let mut cells: Vec<String> = columns.into_iter().map(format_cell).collect();
    cells.push(if matches!(stack.usage, Usage::Writes { .. }) { lost.to_string() } else { "-".to_owned() });
    (cells, has_passed)
}

/// Returns the median time of the completed runs of a step, with the faults of all of them.
fn format_cell(mut runs: Vec<Outcome>) -> String {
    if runs.len() < RUNS {
        return format!("failed in {} of {RUNS} runs", RUNS - runs.len());
    }
    runs.sort_by_key(|run| run.time);
    let (time, lost) = (runs[RUNS / 2].time, runs.iter().map(|run| run.lost).sum());
    Outcome { time, lost, faults: runs.into_iter().flat_map(|run| run.faults).collect() }.to_string()
}
