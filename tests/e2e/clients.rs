//! A table of services and faults on three hosts with default settings, judged by clients on a fourth.
//!
//! All services share one cluster, and run on the host that a fault hits. A service is one row in [`services`], and a
//! fault one in [`faults`]. [`laws`] judges each cell.
//!
//! ```text
//! e2e clients [SERVICE...] [FAULT...]
//! ```

mod client;
mod faults;
mod laws;
mod services;
mod site;

use crate::harness::systemd_host::NSPAWN;
use site::Site;

/// Files that the tests require.
pub const FILES: &[&str] = &[
    NSPAWN,
    "/usr/bin/podman",
    "/usr/sbin/dockerd",
    "/usr/lib/podman/aardvark-dns",
    "/usr/sbin/iptables",
    "/usr/sbin/nft",
    "/usr/bin/docker-registry",
    "/usr/lib/postgresql/15/bin/postgres",
    "/usr/lib/python3/dist-packages/psycopg2",
    "/usr/lib/ocf/resource.d/heartbeat/anything",
];

/// Runs a few cells.
pub fn some() -> Result<(), String> {
    run(&["unit", "ocf", "podman", "SIGSTOP", "link", "firewall"].map(str::to_owned))
}

/// Shows that the laws notice what the faults of the table never cause.
pub fn planted_faults() -> Result<(), String> {
    let services = Vec::from_iter(services::ALL.iter().filter(|it| it.name == "program"));
    faults::PLANTED.iter().try_for_each(|(law, fault)| {
        let (_, violations) = laws::judge(&mut Site::start(&services)?, fault);
        println!("{}: {violations:?}", fault.name);
        let is_noticed = violations.iter().any(|it| it.starts_with(&format!("({law})")));
        if is_noticed { Ok(()) } else { Err(format!("law ({law}) has missed {}", fault.name)) }
    })
}

/// Runs the cells of the named services and faults, or of all if none is named, and prints the outages.
pub fn run(names: &[String]) -> Result<(), String> {
    fn select<T>(rows: &'static [T], name: fn(&T) -> &str, names: &[String]) -> Vec<&'static T> {
        let is_named = |row: &&T| names.iter().any(|it| it == name(row));
        rows.iter().filter(|row| is_named(row) || !rows.iter().any(|it| is_named(&it))).collect()
    }
    let (services, faults) = (select(services::ALL, |it| it.name, names), select(faults::ALL, |it| it.name, names));
    let known = Vec::from_iter(services::ALL.iter().map(|it| it.name).chain(faults::ALL.iter().map(|it| it.name)));
    if let Some(unknown) = names.iter().find(|it| !known.contains(&it.as_str())) {
        return Err(format!("{unknown} is none of {}", known.join(", ")));
    }
    let heads = Vec::from_iter(services.iter().map(|it| it.name)).join(" | ");
    let mut table = format!("| fault | {heads} |\n|---|{}\n", "--:|".repeat(services.len()));
    let (mut running, mut failed) = (None, Vec::new());
    for fault in faults {
        let mut site = running.take().map_or_else(|| Site::start(&services), Ok)?;
        let (cells, mut violations) = laws::judge(&mut site, fault);
        let row = format!("| {} | {} |\n", fault.name, cells.join(" | "));
        print!("{row}");
        table += &row;
        if violations.is_empty() {
            running = Some(site);
        } else {
            println!("{}\n{}", violations.join("\n"), site.logs());
            violations.iter_mut().for_each(|it| *it = format!("{}: {it}", fault.name));
            failed.append(&mut violations);
        }
    }
    println!("\nLongest time without an acknowledged write, in seconds:\n\n{table}");
    if failed.is_empty() { Ok(()) } else { Err(failed.join("\n")) }
}
