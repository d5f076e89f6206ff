//! Reboots and roll-outs on three hosts with systemd, while clients use PostgreSQL with PAF and three containers behind
//! one address, and a job runs.

use super::database::POSTGRES;
use super::replicas;
use crate::benchmarks::speed::apply;
use crate::harness::client::{Client, ClientRequest};
use crate::harness::hosts::{Hosts, NODES, SERVICE};
use crate::harness::systemd_host::NSPAWN;
use crate::nodes::reboot::paceline;
use std::collections::BTreeSet;
use std::time::Duration;

/// Files that the test requires.
pub const FILES: &[&str] = &[
    NSPAWN,
    "/usr/sbin/nft",
    "/usr/bin/podman",
    "/usr/sbin/runc",
    "/bin/busybox",
    "/usr/lib/postgresql/15/bin/postgres",
    "/usr/lib/ocf/resource.d/heartbeat/pgsqlms",
];

/// Address of the primary.
const DATABASE: &str = "10.77.0.61";

/// Timeout for a service to reply again.
const OUTAGE_TIMEOUT: Duration = Duration::from_secs(60);

fn services() -> String {
    format!(
        r#"[resources.pg]
agent   = "ocf:heartbeat:pgsqlms"
monitor = "5s"
params  = {{ bindir = "{POSTGRES}", pgdata = "/srv/pg", pghost = "/tmp" }}
[clones.pgsql]
resource   = "pg"
promotable = true
notify     = true
accept-lost-writes = true
min-healthy-time = "5s"
[resources.pg-ip]
agent  = "address"
params = {{ ip = "{DATABASE}" }}
[[colocation]]
dependent    = "pg-ip"
primary      = "pgsql"
primary-role = "promoted"
[[order]]
first        = "pgsql"
first-action = "promote"
then         = "pg-ip"
then-action  = "start"
[resources.shop]
image          = "localhost/shop:1"
replicas       = 3
engine-options = ["--network=host"]
check          = "test -e /run/ready"
on-roll-out-failure = "roll-back"
operations     = [{{ name = "start", timeout = "15s" }}]
[resources.shop-ip]
agent  = "address"
params = {{ ip = "{SERVICE}" }}
with   = "shop-replicas"
[jobs.backup]
run      = "sleep 40"
schedule = "0 0 29 2 *"
with     = "shop-ip"
"#
    )
}

fn run_as_postgres(hosts: &Hosts, node: &str, script: &str) -> Result<String, String> {
    hosts
        .run(node, &["runuser", "-u", "postgres", "--", "sh", "-ec", &format!("cd /; PATH={POSTGRES}:$PATH; {script}")])
}

/// Creates a primary and two copies, all stopped. A write needs one standby.
fn create_database(hosts: &Hosts) -> Result<(), String> {
    for node in NODES {
        hosts.run(node, &["install", "--directory", "--owner=postgres", "--mode=700", "/srv/pg"])?;
        let settings = format!(
            "cat >/srv/pg/postgresql.conf <<END\nlisten_addresses = '*'\nunix_socket_directories = '/tmp'\n\
             wal_keep_size = 128MB\nwal_retrieve_retry_interval = 200ms\nsynchronous_standby_names = 'ANY 1 (*)'\n\
             primary_conninfo = 'host=10.77.0.1,10.77.0.2,10.77.0.3 target_session_attrs=read-write \
             tcp_user_timeout=2000 application_name={node}'\nEND\n"
        );
        let script = match node {
            "alpha" => format!(
                "initdb --auth=trust -D /srv/pg; {settings}echo 'host all,replication all all trust' >>/srv/pg/pg_hba.conf\n\
                 pg_ctl -w -l /dev/null -D /srv/pg start; psql -h /tmp -c 'SET synchronous_commit = off; CREATE TABLE t (n int)'"
            ),
            _ => format!("pg_basebackup --checkpoint=fast -h 10.77.0.1 -D /srv/pg; {settings}"),
        };
        run_as_postgres(hosts, node, &script)?;
    }
    run_as_postgres(hosts, "alpha", "pg_ctl -w -D /srv/pg stop").map(drop)
}

/// Runs a command while hosts reboot as it requests. Returns its exit status and the longest pause of each client.
fn measure(hosts: &mut Hosts, clients: &[Client; 2], line: &str) -> Result<(Option<i32>, [Duration; 2]), String> {
    let mut command =
        paceline(hosts, "alpha", &line.split(' ').collect::<Vec<_>>()).spawn().map_err(|e| e.to_string())?;
    let status = loop {
        NODES.into_iter().try_for_each(|node| hosts.finish_reboot(node).map(drop))?;
        match command.try_wait().map_err(|error| error.to_string())? {
            Some(status) => break status,
            None => std::thread::sleep(Duration::from_millis(100)),
        }
    };
    let pauses = [clients[0].longest_pause(OUTAGE_TIMEOUT)?, clients[1].longest_pause(OUTAGE_TIMEOUT)?];
    println!("{line}: {status}; longest pause of pages: {:.2?}, of writes: {:.2?}", pauses[0], pauses[1]);
    Ok((status.code(), pauses))
}

/// No outage is longer than a planned move, no acknowledged write is lost, and the job completes each time.
pub fn reboots_and_roll_outs() -> Result<(), String> {
    let mut hosts = replicas::start_hosts("planned-work")?;
    run_all(&mut hosts).map_err(|error| format!("{error}\n{}", hosts.logs()))
}

fn run_all(hosts: &mut Hosts) -> Result<(), String> {
    create_database(hosts)?;
    apply(hosts, &services())?;
    let (network, acknowledged) = (hosts.network_of("client"), hosts.directory.join("acknowledged"));
    let psql = format!("{POSTGRES}/psql -XAt -U postgres -h {DATABASE} -c");
    let write = format!("{psql} \"INSERT INTO t VALUES ($0)\" && echo $0 >>{}", acknowledged.display());
    let writer = Client::start_with_timeout(&network, ClientRequest::Command(write), Duration::from_millis(500))?;
    let clients = [Client::start(&network, ClientRequest::Page)?, writer];
    clients.iter().try_for_each(|client| client.next_reply(OUTAGE_TIMEOUT).map(drop))?;
    let other = NODES.into_iter().find(|node| !hosts.address_holders().contains(node)).ok_or("no free host")?;
    let (_, [pages, _]) = measure(hosts, &clients, &format!("resource move shop-ip {other} --wait"))?;
    // The next monitor of the primary gives the standbys their scores.
    std::thread::sleep(Duration::from_secs(12));
    let (_, [_, writes]) = measure(hosts, &clients, "resource move pgsql beta --wait")?;
    hosts.paceline("alpha", &["resource", "clear", "pgsql"])?;
    hosts.run("gamma", &["systemctl", "disable", "pacelined"])?;
    let refused = hosts.paceline("alpha", &["cluster", "reboot", "--yes"]);
    refused
        .err()
        .filter(|it| it.contains("would not start at boot on gamma"))
        .ok_or("a disabled daemon was accepted")?;
    hosts.run("gamma", &["systemctl", "add-wants", "bus.target", "pacelined"])?;
    for (line, expected) in [
        ("cluster reboot --yes", 0),
        ("resource update shop image=localhost/shop:2 --wait", 0),
        ("resource update shop image=localhost/shop:4 --wait", 1),
        ("resource restart pgsql --wait", 0),
    ] {
        hosts.paceline("alpha", &["job", "run", "backup"])?;
        let (status, pauses) = measure(hosts, &clients, line)?;
        // The same move does not always take the same time.
        let is_short = pauses
            .into_iter()
            .zip([pages, writes])
            .all(|(it, planned)| it <= planned * 3 / 2 + Duration::from_millis(300));
        let end = loop {
            let status: serde_json::Value =
                serde_json::from_str(&hosts.paceline("alpha", &["status", "--json"])?).map_err(|e| e.to_string())?;
            let runs = status["jobs"][0]["runs"].as_array().cloned().unwrap_or_default();
            if runs.iter().all(|run| run["end"].is_object()) {
                break runs.into_iter().find(|run| !run["end"]["failure"].is_null());
            }
            std::thread::sleep(Duration::from_secs(1));
        };
        if status != Some(expected) || !is_short || end.is_some() {
            return Err(format!("{line}: exit status {status:?}, pauses {pauses:?}, failed job {end:?}"));
        }
    }
    let acknowledged = std::fs::read_to_string(acknowledged).map_err(|error| error.to_string())?;
    let stored = run_as_postgres(hosts, "alpha", &format!("{psql} 'SELECT n FROM t'"))?;
    let stored: BTreeSet<&str> = stored.lines().collect();
    let lost = acknowledged.lines().filter(|number| !stored.contains(number)).count();
    let images = hosts
        .run("alpha", &["sh", "-c", "for last in 1 2 3; do curl -s --noproxy '*' 10.77.0.$last; done"])?
        .replace('\n', "");
    let result = format!("{lost} of {} acknowledged writes were lost; images: {images}", acknowledged.lines().count());
    println!("{result}");
    (lost == 0 && images == "222").then_some(()).ok_or(result)
}
