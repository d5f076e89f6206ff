//! A database and its address on a host that loses power, then on one that hangs. Measures the client's outage and
//! prints the events that show where the time went.
//!
//! To compare with an older build, run the test with `PACELINE_PROGRAMS` set to the directory of its programs. A build
//! without its own fence agent also needs `PACELINE_BOARD_AGENT=fence_ipmilan`.

use crate::harness::boards::{self, Boards, PUBLIC_AGENT};
use crate::harness::client::{Client, ClientRequest};
use crate::harness::debian_13;
use crate::harness::hosts::{Hosts, NODES, SERVICE};
use crate::harness::programs::run;
use std::path::PathBuf;
use std::time::Duration;

pub const POSTGRES: &str = "/usr/lib/postgresql/15/bin";

/// Files that the test requires.
pub const FILES: &[&str] = &[
    "/usr/sbin/nft",
    "/usr/bin/ipmi_sim",
    "/usr/sbin/fence_ipmilan",
    "/usr/lib/postgresql/15/bin/postgres",
    "/usr/lib/ocf/resource.d/heartbeat/pgsql",
];

/// Maximum outage. The PostgreSQL agent checks only once a second whether the database has started.
const LONGEST: Duration = Duration::from_secs(10);

/// An empty database on a disk that all hosts share.
pub struct Database(PathBuf);

impl Database {
    /// Creates the database. `run` runs a command on a system that has the same PostgreSQL as the hosts.
    pub fn new(directory: PathBuf, run: impl Fn(&[&str]) -> Result<String, String>) -> Result<Database, String> {
        let database = Database(directory);
        let data = database.data();
        run(&["install", "--directory", "--owner=postgres", "--mode=700", &data])?;
        let initdb = debian_13::adapt(&format!("{POSTGRES}/initdb"));
        run(&["env", "--chdir=/", "runuser", "-u", "postgres", "--", &initdb, "--no-sync", "--auth=trust", &data])?;
        let access = format!("{data}/pg_hba.conf");
        let everybody = "local all all trust\nhost all all 10.77.0.0/24 trust\n";
        std::fs::write(&access, everybody).map_err(|error| format!("{access}: {error}"))?;
        let settings = format!("{data}/postgresql.conf");
        std::fs::write(&settings, "listen_addresses = '*'\n").map_err(|error| format!("{settings}: {error}"))?;
        Ok(database)
    }

    pub fn data(&self) -> String {
        self.0.join("data").display().to_string()
    }

    fn services(&self) -> String {
        let data = self.data();
        format!(
            r#"[resources.db]
agent   = "ocf:heartbeat:pgsql"
params  = {{ pgctl = "{POSTGRES}/pg_ctl", psql = "/usr/bin/psql", pgdata = "{data}", socketdir = "/run/postgresql" }}
monitor = "5s"

[resources.address]
agent  = "address"
params = {{ ip = "{SERVICE}", cidr_netmask = 24, nic = "eth0" }}

[groups.database]
members = ["db", "address"]

[properties]
fencing-action = "off"
"#
        )
    }
}

impl Drop for Database {
    fn drop(&mut self) {
        let _ = std::fs::remove_dir_all(&self.0);
    }
}

/// Function that makes a host fail.
type Loss = fn(&Hosts, &str) -> Result<(), String>;

/// The host with the database loses power; then the next one hangs.
pub fn lost() -> Result<(), String> {
    let directory = std::env::temp_dir().join(format!("paceline-e2e-data-{}", std::process::id()));
    let database = Database::new(directory, |command| run(command[0], &command[1..]))?;
    let agent = std::env::var("PACELINE_BOARD_AGENT").unwrap_or_else(|_| "ipmi".to_owned());
    let mut hosts =
        Hosts::with("database", &[PUBLIC_AGENT], &(boards::devices(&agent, "secret") + &database.services()))?;
    let _boards = Boards::start(&hosts)?;
    hosts.wait_until_idle("alpha", NODES.len())?;
    let losses: [(&str, Loss); 2] = [("lost power", Hosts::cut_power), ("hangs", Hosts::freeze)];
    for (what, lose) in losses {
        let with_logs = |error: String| format!("{error}\n{}", hosts.logs());
        let client = Client::start(&hosts.network_of("client"), ClientRequest::Session)?;
        client.next_reply(Duration::from_secs(30)).map_err(with_logs)?;
        let holder = hosts.address_holders().first().copied().ok_or("no host has the address")?;
        lose(&hosts, holder)?;
        let outage = client.outage(Duration::from_millis(200), LONGEST).map_err(with_logs)?;
        println!("{agent}: {holder} {what}: the client's outage was {} ms", outage.as_millis());
        let survivor = NODES.into_iter().find(|node| *node != holder).expect("three nodes, one lost");
        hosts.wait_until_idle(survivor, NODES.len() - 1)?;
        let events = hosts.paceline(survivor, &["events"])?;
        let parts = events.lines().skip_while(|line| !line.contains("nothing received from"));
        println!("{}", parts.collect::<Vec<_>>().join("\n"));
        hosts.boot(holder)?;
        hosts.wait_until_idle(survivor, NODES.len())?;
    }
    Ok(())
}
