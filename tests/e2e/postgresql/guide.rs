//! Runs the commands of `docs/postgresql.md` on three new hosts.

use super::database::{primary_with, sql, wait_for};
use crate::guides::documents::read_files;
use crate::harness::hosts::NODES;
use crate::harness::page::{self, PageHosts};
use std::time::Instant;

const GUIDE: &str = include_str!("../../../docs/postgresql.md");

/// Runs the commands from one heading to another, with the files there.
fn run_sections(page: &mut PageHosts, first: &str, end: &str) -> Result<(), String> {
    let text = GUIDE.split_once(first).and_then(|(_, rest)| rest.split_once(end)).ok_or("a heading is missing")?.0;
    for (name, text) in read_files(text) {
        std::fs::write(page.file("alpha", name)?, page.adapt(text)).map_err(|error| error.to_string())?;
    }
    page.run_page(&page::for_each_host(text, &NODES)).map(drop)
}

fn create_cluster() -> Result<PageHosts, String> {
    let mut page = PageHosts::start_with("postgresql", |host, directory| {
        page::write_files(host, directory)?;
        host.add_start_script("socket", "install -d -o postgres /run/postgresql")
    })?;
    run_sections(&mut page, "## Create the cluster", "## Create the database").map(|()| page)
}

pub fn new_database() -> Result<(), String> {
    let began = Instant::now();
    run_sections(&mut create_cluster()?, "## Create the database", "## Use an existing database")?;
    println!("from three new hosts to a failover in {:.0?}", began.elapsed());
    Ok(())
}

pub fn existing_database() -> Result<(), String> {
    let mut page = create_cluster()?;
    page.hosts.run("alpha", &["systemctl", "start", "postgresql@15-main"])?;
    sql(&page.hosts, "alpha", "CREATE TABLE old AS SELECT 1")?;
    run_sections(&mut page, "## Use an existing database", "\n## ")?;
    let hosts = &page.hosts;
    let result = wait_for("the switchover", || {
        hosts.run("alpha", &["paceline", "resource", "move", "db", "beta", "--wait"]).ok()
    });
    let result = result.and_then(|_| wait_for("two standbys", || primary_with(hosts, 2)));
    let result = result.and_then(|_| sql(hosts, "beta", "SELECT current_setting('ssl_cert_file') FROM old"));
    let certificate = result.map_err(|error| format!("{error}\n{}", hosts.logs()))?;
    certificate.contains("snakeoil").then_some(()).ok_or(format!("Debian's certificate was replaced by {certificate}"))
}
