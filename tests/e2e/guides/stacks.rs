//! Tests the stacks of `docs/stacks.md`, with the files and commands of their pages. A client writes all the time,
//! while the steps of `scenario` disturb the cluster. The pages for PAF and for Redis with replication are test data.

pub mod bench;
mod calls;
mod catalog;
mod cluster;
mod connections;
pub mod manager;
mod resync;
mod scenario;
mod shutdown;
pub mod testbed;

pub use catalog::{DRBD, GALERA, GUEST, HAPROXY, NFS, PAF, REDIS};
pub use resync::late_loss_of_link;

use super::{book, documents};
use crate::harness::programs::{self, output};
use catalog::Stack;
use manager::Manager;
use scenario::{Scenario, Step};
use std::fs;
use std::process::Command;

/// Addresses of the stacks in the book. The tests use the first one for all.
const ADDRESSES: [&str; 7] =
    ["10.0.0.50", "10.0.0.51", "10.0.0.52", "10.0.0.53", "10.0.0.54", "10.0.0.55", "10.0.0.56"];

/// Name of the cluster files on the page.
const STACK: &str = "stack.toml";

/// Names and texts of the pages that are not in the book, because their agents can lose acknowledged writes.
const TEST_PAGES: [(&str, &str); 2] =
    [("paf.md", include_str!("stacks/paf.md")), ("redis.md", include_str!("stacks/redis.md"))];

/// Runs all steps with paceline. No acknowledged write may be lost, and no healthy node may be fenced.
pub fn test(stack: &'static Stack) -> Result<(), String> {
    let mut scenario = Scenario::start(stack, Manager::Paceline)?;
    if stack.name == PAF.name {
        connections::count_extra_monitors(&scenario.cluster)?;
    }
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

/// Checks all cluster files of the pages with the metadata of the agents: each alone, and then all in one file.
pub fn valid() -> Result<(), String> {
    let (nodes, pages) = (book::read("install/from-file.md")?, pages()?);
    let nodes = documents::read_files(&nodes.text).first().map(|(_, text)| *text).ok_or("no cluster file")?;
    let directory = tempfile::tempdir().map_err(|error| error.to_string())?;
    let files = pages.iter().flat_map(|page| documents::read_files(&page.text));
    let files: Vec<&str> = files.filter(|it| it.0 == STACK).map(|it| it.1).collect();
    for part in files.iter().copied().chain([files.join("\n").as_str()]) {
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

/// Returns the page of each stack, and the overview.
fn pages() -> Result<Vec<book::Page>, String> {
    let of_tests = TEST_PAGES.map(|(path, text)| book::Page { path: path.to_owned(), text: text.to_owned() });
    let of_book = book::pages()?.into_iter().filter(|page| page.path.starts_with("stacks"));
    Ok(of_tests.into_iter().chain(of_book).collect())
}

/// Returns a section of one of the pages, without its subsections, and with the address that the tests use.
fn section(heading: &str) -> Result<String, String> {
    let pages = pages()?;
    let found = pages.iter().find_map(|page| page.text.split_once(&format!("# {heading}\n")));
    let (_, rest) = found.ok_or_else(|| format!("no section {heading}"))?;
    let text = rest.split_once("\n## ").map_or(rest, |(text, _)| text);
    Ok(ADDRESSES.iter().fold(text.to_owned(), |text, address| text.replace(address, ADDRESSES[0])))
}
