//! Runs the scenario with paceline and with Pacemaker, and prints a Markdown table.
//!
//! ```text
//! e2e stacks [NAME...] [--no-peer | --only-peer]
//! ```

use super::catalog::{self, Stack, Usage};
use super::manager::Manager;
use super::scenario::{Scenario, Step};
use std::process::ExitCode;

/// Runs `e2e stacks`. Fails if paceline does not pass a step.
pub fn run(words: impl Iterator<Item = String>) -> ExitCode {
    let (mut stacks, mut managers) = (Vec::new(), vec![Manager::Paceline, Manager::Pacemaker]);
    for word in words {
        match (word.as_str(), catalog::ALL.into_iter().find(|stack| stack.name == word)) {
            (_, Some(stack)) => stacks.push(stack),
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
    let mut table = format!("| stack | manager | {} | lost writes |\n", Step::ALL.map(Step::name).join(" | "));
    table += &format!("|{}\n", "---|".repeat(Step::ALL.len() + 3));
    let mut result = ExitCode::SUCCESS;
    for stack in stacks {
        for &manager in &managers {
            let (cells, has_passed) = measure(stack, manager);
            table += &format!("| {} | {} | {} |\n", stack.heading, manager.name(), cells.join(" | "));
            if manager == Manager::Paceline && !has_passed {
                result = ExitCode::FAILURE;
            }
        }
    }
    println!("\n{table}");
    result
}

/// Returns the cells of a row, and `true` if all outcomes are acceptable. If the cluster does not recover from a step,
/// the next step gets new hosts.
fn measure(stack: &'static Stack, manager: Manager) -> (Vec<String>, bool) {
    let (mut cells, mut lost, mut has_passed) = (Vec::new(), 0, true);
    let mut running = None;
    for step in Step::ALL {
        let mut scenario = match running.take().map_or_else(|| Scenario::start(stack, manager), Ok) {
            Ok(scenario) => scenario,
            Err(error) => {
                println!("cannot set up {} with {}: {error}", stack.heading, manager.name());
                cells.resize(Step::ALL.len() + 1, "not measured".to_owned());
                return (cells, false);
            }
        };
        match scenario.run(step) {
            Ok(outcome) => {
                has_passed &= outcome.is_acceptable(step, stack);
                lost += outcome.lost;
                cells.push(outcome.to_string());
                if outcome.has_faults() {
                    println!("{}", scenario.logs());
                }
                running = Some(scenario);
            }
            Err(error) => {
                println!("{} with {}: {error}", stack.heading, manager.name());
                has_passed = false;
                cells.push(format!("failed: {}", error.lines().next().unwrap_or_default().replace('|', "\\|")));
            }
        }
    }
    cells.push(if matches!(stack.usage, Usage::Writes { .. }) { lost.to_string() } else { "-".to_owned() });
    (cells, has_passed)
}
