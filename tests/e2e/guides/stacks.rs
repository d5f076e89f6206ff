//! Tests the stacks of `docs/stacks.md`, with the files and commands of the page. A client writes all the time, while
//! the steps of `scenario` disturb the cluster.

pub mod bench;
mod catalog;
mod cluster;
mod machines;
mod manager;
mod scenario;
mod shutdown;
mod testbed;

pub use catalog::{DRBD, GALERA, GUEST, HAPROXY, NFS, PAF, REDIS};

use super::{documents, quickstart};
use crate::harness::programs::{self, output};
use catalog::Stack;
use manager::Manager;
use scenario::{Scenario, Step};
use std::fs;
use std::process::Command;

const GUIDE: &str = include_str!("../../../docs/stacks.md");

/// Name of the cluster files on the page.
const STACK: &str = "stack.toml";

/// Runs all steps with paceline. No acknowledged write may be lost, and no healthy node may be fenced.
pub fn test(stack: &'static Stack) -> Result<(), String> {
    let mut scenario = Scenario::start(stack, Manager::Paceline)?;
    let shutdown = (!stack.shutdown.is_empty()).then_some(Step::Shutdown);
    for step in shutdown.into_iter().chain(Step::ALL) {
        let outcome = scenario.run(step)?;
        if !outcome.is_acceptable(step, stack) {
            return Err(format!("{}: {outcome}\n{}", step.name(), scenario.logs()));
        }
    }
    Ok(())
}

/// Agents of all stacks on the page.
pub const AGENTS: &[&str] = &[
    "/usr/lib/ocf/resource.d/heartbeat/redis",
    "/usr/lib/ocf/resource.d/heartbeat/pgsqlms",
    "/usr/lib/ocf/resource.d/linbit/drbd",
];

/// Checks all cluster files of the page with the metadata of the agents.
pub fn valid() -> Result<(), String> {
    let nodes = documents::read_files(quickstart::GUIDE).first().map(|(_, text)| *text).ok_or("no cluster file")?;
    let directory = tempfile::tempdir().map_err(|error| error.to_string())?;
    let files: Vec<&str> = documents::read_files(GUIDE).into_iter().filter(|it| it.0 == STACK).map(|it| it.1).collect();
    for part in &files {
        let file = directory.path().join(STACK);
        fs::write(&file, format!("{nodes}\n{part}")).map_err(|error| error.to_string())?;
        let text = output(Command::new(programs::directory().join("paceline")).arg("validate").arg(&file))?;
        if text.contains("warning") {
            return Err(format!("{part}\n{text}"));
        }
    }
    println!("{} cluster files", files.len());
    Ok(())
}

/// Returns a section of a page, without its subsections.
fn section<'p>(page: &'p str, heading: &str) -> Result<&'p str, String> {
    let (_, rest) = page.split_once(&format!("# {heading}\n")).ok_or_else(|| format!("no section {heading}"))?;
    let end = ["\n## ", "\n### "].into_iter().filter_map(|next| rest.find(next)).min();
    Ok(&rest[..end.unwrap_or(rest.len())])
}
