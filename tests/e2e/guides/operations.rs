//! Runs the commands for hosts of all pages that continue with the cluster from `docs/install.md`, in the order of the
//! book: three hosts with systemd.

use super::{book, quickstart};
use crate::harness::hosts::NODES;
use crate::harness::page::{PageHosts, for_each_host};

/// Beginnings of the paths of pages with a test of their own.
const OTHERS: [&str; 7] = ["compose.md", "install.md", "arbiter.md", "pacemaker.md", "postgresql", "stacks", "volumes"];

pub fn every_command() -> Result<(), String> {
    let mut hosts = PageHosts::start("operations")?;
    let mut count = hosts.run_page(quickstart::GUIDE)?;
    for page in book::pages()?.iter().filter(|page| !OTHERS.iter().any(|other| page.path.starts_with(other))) {
        let text = for_each_host(&page.text, &NODES);
        count += hosts.run_page(&text).map_err(|error| format!("{}: {error}", page.path))?;
    }
    println!("{count} commands");
    Ok(())
}
