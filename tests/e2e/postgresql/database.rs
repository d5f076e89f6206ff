//! Three hosts with a replicated database, and faults for them.

use super::writer::{PREPARE, Writer};
use crate::harness::hosts::{Hosts, NODES, SERVICE};
use crate::harness::systemd_host::SystemdHost;
use crate::harness::{debian_13, programs, systemd_host};
use api::summary::{ClusterActivity, Summary};
use std::path::Path;
use std::process::Command;
use std::time::{Duration, Instant};

/// Files that the tests require.
pub const FILES: &[&str] = &[
    systemd_host::NSPAWN,
    "/usr/lib/postgresql/15/bin/postgres",
    "/usr/lib/python3/dist-packages/psycopg2",
    "/usr/sbin/nft",
];

/// Files for the tests with backups or a pooler.
pub const FILES_OF_TOOLS: &[&str] =
    &[FILES[0], FILES[1], FILES[2], FILES[3], "/usr/bin/pgbackrest", "/usr/sbin/pgbouncer"];

/// Files for the tests with PostgreSQL 18, which comes from conda-forge.
pub const FILES_18: &[&str] = &[
    FILES[0],
    FILES[1],
    FILES[2],
    FILES[3],
    "/usr/local/bin/micromamba",
    "/usr/bin/mmdebstrap",
    "/usr/bin/pgbackrest",
];

/// Directories with the programs of PostgreSQL 15 and 18.
pub const PROGRAMS: [&str; 2] = ["/usr/lib/postgresql/15/bin", "/var/cache/paceline-e2e/postgresql-18/env/bin"];

/// Data directory on each host.
pub const DATA: &str = "/var/lib/postgresql/shop";

/// Timeout for each recovery. After repeated failures, the cluster pauses for a minute.
const WAIT_TIMEOUT: Duration = Duration::from_secs(120);

/// Installs PostgreSQL 18, and returns the parameter for it.
pub fn version_18() -> Result<String, String> {
    let cache = "/var/cache/paceline-e2e/postgresql-18";
    programs::build_once(
        Path::new(cache),
        "rm -rf env; micromamba create -qy -p $PWD/env -c conda-forge postgresql=18",
    )?;
    Ok(format!("params.bindir = \"{}\"", PROGRAMS[1]))
}

/// Runs SQL on the instance of a host. Builds of PostgreSQL have their sockets in different directories.
pub fn sql(hosts: &Hosts, node: &str, text: &str) -> Result<String, String> {
    let psql = debian_13::adapt(
        "timeout 20 setpriv --reuid postgres /usr/lib/postgresql/15/bin/psql -XAtq -h /run/postgresql,/tmp -c",
    );
    hosts.run(node, &Vec::from_iter(psql.split(' ').chain([text]))).map(|text| text.trim().to_owned())
}

/// Returns the primary, if this number of standbys streams from it.
pub fn primary_with(hosts: &Hosts, standbys: usize) -> Option<&'static str> {
    let count = "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming' AND usename <> 'app' HAVING NOT pg_is_in_recovery()";
    NODES.into_iter().find(|node| sql(hosts, node, count) == Ok(standbys.to_string()))
}

/// Returns the other two nodes.
pub fn others(node: &str) -> [&'static str; 2] {
    let at = NODES.iter().position(|it| *it == node).expect("it is a node");
    [1, 2].map(|step| NODES[(at + step) % 3])
}

/// Repeats a check until it has a result.
pub fn wait_for<T>(name: &str, mut check: impl FnMut() -> Option<T>) -> Result<T, String> {
    let began = Instant::now();
    while began.elapsed() < WAIT_TIMEOUT {
        if let Some(result) = check() {
            return Ok(result);
        }
        std::thread::sleep(Duration::from_millis(200));
    }
    Err(format!("waited {WAIT_TIMEOUT:?} for {name}"))
}

pub struct Database {
    pub writer: Writer,
    pub hosts: Hosts,
    /// Number of standbys when all is well.
    pub standbys: usize,
    /// `true` for PostgreSQL 18.
    pub is_18: bool,
}

impl Database {
    /// Runs a test. `options` are further lines for the resource. The client writes to `addresses`.
    pub fn test(
        options: &str,
        addresses: &str,
        test: impl FnOnce(&mut Database) -> Result<(), String>,
    ) -> Result<(), String> {
        Database::test_on(|_| Ok(()), options, addresses, test)
    }

    /// Runs a test on hosts that `furnish` has changed.
    pub fn test_on(
        furnish: impl Fn(&mut SystemdHost) -> Result<(), String>,
        options: &str,
        addresses: &str,
        test: impl FnOnce(&mut Database) -> Result<(), String>,
    ) -> Result<(), String> {
        let file = format!(
            "dc-deadtime = \"3s\"\n[clones.db]\nresource = \"pg\"\npromotable = true\nmin-healthy-time = \"1s\"\n\
             [resources.vip]\nagent = \"address\"\nparams.ip = \"{SERVICE}\"\nwith-promoted = \"db\"\n\
             [resources.pg]\nagent = \"postgresql\"\nparams.datadir = \"{DATA}\"\nparams.password = \"it's a:\\\\secret\"\n{options}"
        );
        let hosts = Hosts::with_systemd("postgresql", &file, |host| {
            host.share(&programs::directory(), &programs::directory());
            host.add_start_script("socket", "install -d -o postgres /run/postgresql")?;
            furnish(host)
        })?;
        let standbys = 2 - usize::from(options.contains("avoid"));
        let mut it = Database {
            writer: Writer::start(&hosts, addresses)?,
            hosts,
            standbys,
            is_18: options.contains(PROGRAMS[1]),
        };
        it.prepare().and_then(|()| test(&mut it)).map_err(|error| format!("{}\n{error}", it.logs()))
    }

    fn prepare(&self) -> Result<(), String> {
        let primary = wait_for("a new database", || self.healthy_primary())?;
        println!("PostgreSQL {}", self.sql(primary, "SHOW server_version")?);
        // The disks are small.
        let settings = format!(
            "printf 'wal_keep_size = 64MB\\nmin_wal_size = 32MB\\nmax_wal_size = 64MB\\n' >>{DATA}/postgresql.conf; pkill -HUP -o -x postgres"
        );
        NODES[..=self.standbys].iter().try_for_each(|node| self.shell(node, &settings).map(drop))?;
        self.sql(primary, PREPARE).and_then(|_| self.await_writes())
    }

    pub fn shell(&self, node: &str, script: &str) -> Result<String, String> {
        self.hosts.run(node, &["sh", "-c", script])
    }

    pub fn sql(&self, node: &str, text: &str) -> Result<String, String> {
        sql(&self.hosts, node, text)
    }

    /// Runs `paceline` with these words on the first host that is on.
    pub fn paceline(&self, words: &str) -> Result<String, String> {
        let node = NODES.into_iter().find(|node| self.hosts.is_on(node)).ok_or("all hosts are off")?;
        self.hosts.paceline(node, &Vec::from_iter(words.split(' ')))
    }

    /// Adds lines to the table of the resource, and applies the cluster file.
    pub fn apply(&self, lines: &str) -> Result<String, String> {
        let file = self.hosts.directory.join("draft.toml");
        let _ = std::fs::remove_file(&file);
        self.paceline(&format!("config draft {} --yes", file.display()))?;
        let text = std::fs::read_to_string(&file).map_err(|error| error.to_string())?;
        let text = text.replace("[resources.pg]", &format!("[resources.pg]\n{lines}"));
        std::fs::write(&file, text).map_err(|error| error.to_string())?;
        self.paceline(&format!("apply {} --yes --wait", file.display()))
    }

    /// Returns a command that runs a script as `postgres`, on the host of the clients.
    pub fn client(&self, script: &str) -> Command {
        let (network, programs) = (self.hosts.network_of("client"), PROGRAMS[usize::from(self.is_18)]);
        let mut command = Command::new("ip");
        command.args([
            "netns",
            "exec",
            &network,
            "setpriv",
            "--reuid=postgres",
            "--regid=postgres",
            "--clear-groups",
            "sh",
            "-ec",
        ]);
        command.arg(format!("PATH={programs}:$PATH; {script}")).current_dir("/").env("PGPASSWORD", "secret");
        command
    }

    /// Creates a directory of `postgres` on the real disk. All hosts have it at the returned path.
    pub fn share(&self, name: &str) -> Result<String, String> {
        let path = self.hosts.directory.join(name).display().to_string();
        programs::run("install", &["-d", "-o", "postgres", "-m", "700", &path]).map(|_| path)
    }

    pub fn summary(&self) -> Option<Summary> {
        serde_json::from_str(&self.paceline("status --json").ok()?).ok()
    }

    /// Waits until `paceline status` has this text, and returns all of it.
    pub fn await_status(&self, text: &str) -> Result<String, String> {
        let has_it = |status: &String| Vec::from_iter(status.split_whitespace()).join(" ").contains(text);
        wait_for(text, || self.paceline("status").ok().filter(has_it))
    }

    /// Returns the primary, if all standbys replicate and can be promoted.
    pub fn healthy_primary(&self) -> Option<&'static str> {
        self.summary()
            .filter(|it| it.activity == ClusterActivity::Idle && it.risks.is_empty() && it.reboots.is_complete())?;
        let has_uncopied_slots = |attributes: &str| attributes.contains(":true");
        self.paceline("node attribute").ok().filter(|it| !it.contains("INFINITY") && !has_uncopied_slots(it))?;
        primary_with(&self.hosts, self.standbys)
    }

    pub fn await_writes(&self) -> Result<(), String> {
        let count = self.writer.count();
        wait_for("writes", || (self.writer.count() > count + 10).then_some(()))
    }

    /// Waits until all is well, and checks the writes. Returns the primary. A host that was fenced stays off.
    pub fn settle(&self) -> Result<&'static str, String> {
        self.await_writes()?;
        let primary = wait_for("all standbys", || self.healthy_primary())?;
        self.writer.check(|| self.sql(primary, "TABLE t")).map(|()| primary)
    }

    /// Runs a step from one healthy state to the next. It gets the primary. Returns the outage in milliseconds.
    pub fn step(
        &mut self,
        name: &str,
        step: impl FnOnce(&mut Database, &'static str) -> Result<(), String>,
    ) -> Result<u64, String> {
        let (primary, count, began) = (self.settle()?, self.writer.count(), Instant::now());
        let next = step(self, primary).and_then(|()| self.settle()).map_err(|error| format!("{name}: {error}"))?;
        let outage = self.writer.longest_pause(count);
        println!("{name}: {primary} -> {next}, outage {outage} ms, all standbys after {:.1?}", began.elapsed());
        Ok(outage)
    }

    /// Cuts the power of a host, and waits until it is fenced.
    pub fn lose(&self, node: &str) -> Result<(), String> {
        self.hosts.cut_power(node)?;
        self.await_status(&format!("{node} offline")).map(drop)
    }

    /// Cuts the power of a primary that has written more than its standbys, so that it needs a rewind.
    pub fn lose_with_fork(&self, primary: &str) -> Result<(), String> {
        others(primary).iter().try_for_each(|it| self.stall(it))?;
        self.sql(primary, "SET synchronous_commit = local; INSERT INTO t VALUES (0)")?;
        self.hosts.cut_power(primary)?;
        others(primary).iter().try_for_each(|it| self.drop_packets(it, None))?;
        self.lose(primary)
    }

    /// Cuts the power of these hosts at the same time.
    pub fn cut_power(&self, nodes: &[&str]) -> Result<(), String> {
        nodes.iter().try_for_each(|node| self.hosts.freeze(node))?;
        nodes.iter().try_for_each(|node| self.hosts.cut_power(node))
    }

    /// Drops the packets to a host that match this rule of nftables; without a rule, none.
    pub fn drop_packets(&self, node: &str, rule: Option<&str>) -> Result<(), String> {
        let table =
            |rule| format!("table ip test {{ chain in {{ type filter hook input priority 0; {rule} drop; }}; }}");
        let script = rule.map_or_else(|| "flush ruleset".to_owned(), table);
        programs::run("ip", &["netns", "exec", &self.hosts.network_of(node), "nft", &script]).map(drop)
    }

    /// Makes a standby lag: it receives nothing from other instances.
    pub fn stall(&self, node: &str) -> Result<(), String> {
        self.drop_packets(node, Some("tcp sport 5432"))
    }

    /// Boots a former primary, and cuts its power when `pg_rewind` has begun to write. Returns `false` if it did not.
    pub fn interrupt_rewind(&mut self, node: &str) -> Result<bool, String> {
        // A rewind fetches at least one segment of 16 MB, after the other files.
        self.drop_packets(node, Some("tcp sport 5432 quota over 8 mbytes"))?;
        self.hosts.boot(node)?;
        let is_rewinding = || {
            std::thread::sleep(Duration::from_millis(500));
            self.shell(node, &format!("pgrep pg_rewind && test -e {DATA}.paceline/rewinding")).is_ok()
        };
        let is_interrupted = (0..40).any(|_| is_rewinding()) && is_rewinding();
        self.hosts.cut_power(node).and_then(|()| self.drop_packets(node, None)).map(|()| is_interrupted)
    }

    /// Lets the primary begin new segments of its log, and delete old ones.
    pub fn advance_log(&self, primary: &str, segments: usize) -> Result<(), String> {
        (0..segments).try_for_each(|_| self.sql(primary, "SELECT pg_switch_wal(); CHECKPOINT").map(drop))
    }

    /// Reboots all hosts with `paceline cluster reboot`.
    pub fn reboot(&mut self) -> Result<(), String> {
        let mut command = Command::new(programs::directory().join("paceline"));
        command
            .args(["cluster", "reboot", "--yes", "--socket"])
            .arg(self.hosts.directory.join("bundle/alpha/control.sock"));
        let _command = programs::KilledOnDrop(
            command.stdout(std::process::Stdio::null()).spawn().map_err(|error| error.to_string())?,
        );
        (0..NODES.len()).try_for_each(|_| {
            wait_for("a reboot", || NODES.into_iter().find(|node| self.hosts.finish_reboot(node) == Ok(true))).map(drop)
        })
    }

    fn logs(&self) -> String {
        let log = |node| {
            format!("--- {node}\n{}", self.shell(node, "journalctl -t pg -o short-precise -n 60").unwrap_or_default())
        };
        let [status, attributes] = ["status", "node attribute"].map(|words| self.paceline(words).unwrap_or_default());
        [self.hosts.logs(), NODES.map(log).join("\n"), attributes, status].join("\n")
    }
}
