//! Runs the commands of `docs/postgresql.md` on three new hosts.

use super::database::{PROGRAMS, primary_with, sql, version_18, wait_for};
use crate::guides::documents::read_files;
use crate::harness::hosts::NODES;
use crate::harness::page::{self, PageHosts};
use crate::harness::programs;
use std::time::Instant;

const GUIDE: &str = include_str!("../../../docs/postgresql.md");

/// Runs the commands from one heading to another, with the files there.
pub fn run_sections(page: &mut PageHosts, first: &str, end: &str) -> Result<(), String> {
    let text = GUIDE.split_once(first).and_then(|(_, rest)| rest.split_once(end)).ok_or("a heading is missing")?.0;
    run_text(page, text)
}

/// Runs a text. At each comment `wait`, the reader waits for a primary with two standbys.
pub fn run_text(page: &mut PageHosts, text: &str) -> Result<(), String> {
    if let Some((before, after)) = text.split_once("<!-- wait -->") {
        run_text(page, before)?;
        let status = || page.hosts.run("alpha", &["paceline", "status"]).unwrap_or_default();
        let has_caught_up = |_: &_| status().split_whitespace().collect::<String>().matches("lag0kB").count() == 2;
        wait_for("two standbys", || primary_with(&page.hosts, 2).filter(has_caught_up))?;
        return run_text(page, after);
    }
    for (name, text) in read_files(text) {
        std::fs::write(page.file("alpha", name)?, page.adapt(text)).map_err(|error| error.to_string())?;
    }
    page.run_page(&page::for_each_host(text, &NODES)).map(drop)
}

fn create_cluster() -> Result<PageHosts, String> {
    let mut page = PageHosts::start_with("postgresql", |host, directory| {
        page::write_files(host, directory)?;
        // The hosts share the backups.
        programs::run("install", &["-d", "-o", "postgres", &format!("{directory}/backups")])?;
        host.write("var/lib/.keep", "")
            .and_then(|()| host.link(format!("{directory}/backups"), "var/lib/pgbackrest"))?;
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
    sql(&page.hosts, "alpha", "CREATE TABLE old AS SELECT 1; CREATE UNLOGGED TABLE cache AS SELECT 7")?;
    run_sections(&mut page, "## Use an existing database", "\n## ")?;
    (sql(&page.hosts, "alpha", "TABLE cache")? == "7").then_some(()).ok_or("the unlogged table is empty")?;
    let hosts = &page.hosts;
    let result = wait_for("the switchover", || {
        hosts.run("alpha", &["paceline", "resource", "move", "db", "beta", "--wait"]).ok()
    });
    let result = result.and_then(|_| wait_for("two standbys", || primary_with(hosts, 2)));
    let result = result.and_then(|_| sql(hosts, "beta", "SELECT current_setting('ssl_cert_file') FROM old"));
    let certificate = result.map_err(|error| format!("{error}\n{}", hosts.logs()))?;
    certificate.contains("snakeoil").then_some(()).ok_or(format!("Debian's certificate was replaced by {certificate}"))
}

/// Runs a page on a running database, which must be healthy afterwards.
fn run_with_waits(page: &mut PageHosts, text: &str) -> Result<(), String> {
    let result = run_text(page, &format!("<!-- wait -->{text}"));
    let run = |node, script| page.hosts.run(node, &["sh", "-c", script]).unwrap_or_default();
    let logs = || NODES.map(|it| run(it, "journalctl -t db -n 40; paceline status")).join("\n");
    result
        .and_then(|()| wait_for("health", || page.hosts.run("alpha", &["paceline", "health"]).ok()).map(drop))
        .map_err(|why| format!("{}\n{why}", logs()))
}

fn create_database() -> Result<PageHosts, String> {
    let mut page = create_cluster()?;
    run_sections(&mut page, "## Create the database", "## Switch over").map(|()| page)
}

pub fn restore() -> Result<(), String> {
    let guide = include_str!("../../../docs/postgresql/backups.md");
    let (mut page, (set_up, restore)) =
        (create_database()?, guide.split_once("## Restore").ok_or("a heading is missing")?);
    run_with_waits(&mut page, set_up)?;
    let psql = format!("psql -qAt {} -c", page.adapt("postgres://app:secret@10.0.0.50/app"));
    let script = format!(
        "{psql} \"INSERT INTO orders VALUES ('two pens')\"; sleep 2; date '+%F %T%z'; sleep 1; {psql} 'DROP TABLE orders'"
    );
    let time = page.hosts.run("alpha", &["sh", "-ec", &script])?;
    // A restore fails, and the operator keeps the present data.
    let commands = restore.split("<!-- wait -->").next().unwrap_or_default();
    run_text(&mut page, &commands.replace("2027-01-05 09", "2037-01-05 09").replace("alpha", "gamma"))?;
    wait_for("the failure", || {
        page.hosts
            .run("gamma", &["paceline", "status"])
            .ok()
            .filter(|it| Vec::from_iter(it.split_whitespace()).join(" ").contains("restore failed"))
    })?;
    page.hosts.run("gamma", &["sh", "-c", "mv /var/lib/postgresql/shop /var/lib/postgresql/failed"])?;
    run_with_waits(&mut page, &restore.replace("2027-01-05 09:30:00+01", time.trim()))
}

pub fn upgrade() -> Result<(), String> {
    let mut page = version_18().and_then(|_| create_database())?;
    let install = format!("mkdir /usr/lib/postgresql/18 && ln -s {} /usr/lib/postgresql/18/bin", PROGRAMS[1]);
    NODES.iter().try_for_each(|node| page.hosts.run(node, &["sh", "-c", &install]).map(drop))?;
    // 15.20 gives each column the option `pg_attver`, which 18.6 refuses, although `pg_upgrade --check` passes.
    let forget = "UPDATE pg_attribute SET attoptions = NULL WHERE attrelid = 'orders'::regclass";
    page.hosts.run("alpha", &["runuser", "-u", "postgres", "--", "psql", "-h/run/postgresql", "app", "-c", forget])?;
    run_with_waits(&mut page, include_str!("../../../docs/postgresql/upgrade.md"))?;
    let version = sql(&page.hosts, "gamma", "SHOW server_version")?;
    version.starts_with("18.").then_some(()).ok_or(version)
}
