//! Measures the write outages of the agent and of Patroni on the same hosts. Both have a database of 1 GB on the real
//! disk, an archive, a slot and a floating address. `pgbench` and the measuring client connect through PgBouncer.

use super::backup::{Backups, await_archive};
use super::database::{Database, primary_with, wait_for};
use super::faults::{power_cut, switchover};
use super::writer::{PREPARE, Writer};
use crate::guides::documents::read_files;
use crate::harness::hosts::{NODES, SERVICE};
use crate::harness::programs::{self, KilledOnDrop, output};
use crate::harness::systemd_host::SystemdHost;
use std::cell::Cell;
use std::collections::BTreeMap;
use std::process::Stdio;
use std::time::Duration;

/// Address of PgBouncer, on the host of the clients.
const POOLER: &str = "127.0.0.1";

const ROUNDS: usize = 3;

/// Directory of the newest Patroni, with its libraries.
const PATRONI: &str = "/var/cache/paceline-e2e/patroni";

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Event {
    Kill,
    Terminate,
    PowerCut,
    Switchover,
}

/// Events with their names, and the highest ratio of the medians that meets the goal.
const EVENTS: [(Event, &str, f64); 4] = [
    (Event::Kill, "SIGKILL", 0.25),
    (Event::Terminate, "SIGTERM", 0.25),
    (Event::PowerCut, "power cut", 0.05),
    (Event::Switchover, "switchover", 0.25),
];

/// Time after which the sessions of a server are ended that waits for them after SIGTERM.
const TERMINATION_TIMEOUT: Duration = Duration::from_secs(30);

/// Outages in milliseconds.
type Outages = BTreeMap<Event, Vec<u64>>;

/// Prints a Markdown table. Fails if the median of the agent misses its goal.
pub fn run() -> Result<(), String> {
    programs::build_once(PATRONI.as_ref(), include_str!("install-patroni.sh"))?;
    let (disk, count) = (std::env::temp_dir().join(format!("paceline-e2e-disks-{}", std::process::id())), Cell::new(0));
    let add_disk = |host: &mut SystemdHost| {
        let directory = disk.join(count.replace(count.get() + 1).to_string());
        programs::run("install", &["-d", "-o", "postgres", &directory.display().to_string()])?;
        host.share(&directory, "/var/lib/postgresql".as_ref());
        Ok(())
    };
    let result = Database::test_on(add_disk, "", SERVICE, |db| {
        db.apply(
            "settings.wal_keep_size = \"1GB\"\nsettings.max_wal_size = \"1GB\"\nsettings.min_wal_size = \"80MB\"",
        )?;
        Backups::start(db)?;
        let (_pooler, mut own) = (start_pooler(db)?, Outages::default());
        let load = start_load(db, db.settle()?)?;
        for (event, name, _) in EVENTS.repeat(ROUNDS) {
            start_writer(db, event).and_then(|()| db.settle()).map(|_| pause())?;
            let outage = db.step(name, |db, primary| match event {
                Event::Kill | Event::Terminate => {
                    signal(db, primary, event).and_then(|()| db.settle())?;
                    db.paceline("resource cleanup --wait").map(drop)
                }
                Event::PowerCut => power_cut(db, primary),
                Event::Switchover => switchover(db, primary),
            })?;
            own.entry(event).or_default().push(outage);
        }
        drop(load);
        db.paceline("resource disable db --wait --force")?;
        NODES.iter().try_for_each(|node| {
            db.shell(node, "rm -r /var/lib/postgresql/shop*; systemctl disable --now pacelined").map(drop)
        })?;
        let peer = measure_patroni(db)?;
        println!("\n| write outage, ms | paceline | Patroni | ratio of the medians | goal |\n|---|---|---|---|---|");
        let mut result = Ok(());
        for ((mut own, mut peer), (_, name, goal)) in own.into_values().zip(peer.into_values()).zip(EVENTS) {
            own.sort_unstable();
            peer.sort_unstable();
            let ratio = own[ROUNDS / 2] as f64 / peer[ROUNDS / 2] as f64;
            println!("| {name} | {own:?} | {peer:?} | {ratio:.3} | {goal} |");
            result = result.and(if ratio <= goal { Ok(()) } else { Err(format!("the {name} misses its goal")) });
        }
        result
    });
    let _ = std::fs::remove_dir_all(disk);
    result
}

/// Lets the load run. Patroni renews its lease every ten seconds.
fn pause() {
    std::thread::sleep(Duration::from_millis(fastrand::u64(5000..15_000)));
}

fn spawn(db: &Database, script: &str) -> Result<KilledOnDrop, String> {
    db.client(script).stdout(Stdio::null()).stderr(Stdio::null()).spawn().map(KilledOnDrop).map_err(|it| it.to_string())
}

/// Starts PgBouncer with the settings of the guide.
fn start_pooler(db: &Database) -> Result<KilledOnDrop, String> {
    let files = read_files(include_str!("../../../docs/postgresql/clients.md"));
    let (directory, settings) = (db.share("pooler")?, files.into_iter().next().ok_or("the guide has no file")?.1);
    let file = format!(
        "[databases]\npostgres = host={SERVICE} user=app password=secret\n{settings}\n\
         listen_addr = {POOLER}\nlisten_port = 5432\nunix_socket_dir =\nauth_type = any\npool_mode = transaction\n"
    );
    std::fs::write(format!("{directory}/ini"), file).map_err(|error| error.to_string())?;
    programs::run("ip", &["-n", &db.hosts.network_of("client"), "link", "set", "lo", "up"])?;
    spawn(db, &format!("exec /usr/sbin/pgbouncer {directory}/ini"))
}

/// Fills the database, and starts 200 transactions per second.
fn start_load(db: &Database, primary: &str) -> Result<KilledOnDrop, String> {
    db.sql(primary, "GRANT ALL ON SCHEMA public TO app")?;
    output(&mut db.client(&format!("pgbench -q -i -s 70 -h {SERVICE} -U app postgres")))?;
    await_archive(db, primary)?;
    db.sql(primary, "SELECT pg_create_physical_replication_slot('report', true) WHERE NOT EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = 'report')")?;
    println!("the database has {}", db.sql(primary, "SELECT pg_size_pretty(pg_database_size('postgres'))")?);
    spawn(db, &format!("while sleep 0.1; do pgbench -n -c 4 -R 200 -T 10 -h {POOLER} -U app postgres || true; done"))
}

fn measure_patroni(db: &mut Database) -> Result<Outages, String> {
    let start = |db: &Database, node| wait_for("Patroni", || db.shell(node, include_str!("patroni.sh")).ok());
    let roles = |db: &Database| {
        wait_for("Patroni's standbys", || {
            let primary = primary_with(&db.hosts, 2)?;
            let list =
                db.shell(primary, &format!("{PATRONI}/run patronictl -c /etc/patroni/config.yml list -f tsv")).ok()?;
            let standby = list.lines().find(|line| line.contains("Sync Standby"))?;
            let standby = NODES.into_iter().find(|node| standby.contains(node))?;
            Some((primary, standby))
        })
    };
    let backups = Backups::install(db, "patroni", "/var/lib/postgresql/patroni")?;
    NODES.iter().try_for_each(|node| start(db, node).map(drop))?;
    let primary = roles(db)?.0;
    backups.run(db, primary, "stanza-create").and_then(|()| db.sql(primary, PREPARE))?;
    let _load = start_load(db, primary)?;
    println!("{}", db.shell(primary, &format!("{PATRONI}/run patroni --version"))?);
    let mut outages = Outages::new();
    for (event, name, _) in EVENTS.repeat(ROUNDS) {
        let (primary, standby) = roles(db)?;
        start_writer(db, event).map(|()| pause())?;
        let count = db.writer.count();
        match event {
            Event::Kill | Event::Terminate => signal(db, primary, event)?,
            Event::PowerCut => db.hosts.cut_power(primary)?,
            Event::Switchover => {
                let words = format!("switchover --leader {primary} --candidate {standby} --force");
                db.shell(primary, &format!("{PATRONI}/run patronictl -c /etc/patroni/config.yml {words}"))?;
            }
        }
        db.await_writes()?;
        println!("{name}: outage {} ms", db.writer.longest_pause(count));
        outages.entry(event).or_default().push(db.writer.longest_pause(count));
        if event == Event::PowerCut {
            db.hosts.boot(primary).and_then(|()| start(db, primary))?;
        }
    }
    Ok(outages)
}

/// Starts the measuring client. After SIGTERM, a server still serves the sessions of a pooler, but no new client.
fn start_writer(db: &mut Database, event: Event) -> Result<(), String> {
    let new = format!("new:{SERVICE}");
    db.writer = Writer::start(&db.hosts, if event == Event::Terminate { &new } else { POOLER })?;
    db.await_writes()
}

/// Sends a signal to the main process of a server, and waits until that has ended.
fn signal(db: &Database, node: &str, event: Event) -> Result<(), String> {
    let (name, seconds) = (if event == Event::Kill { "KILL" } else { "TERM" }, TERMINATION_TIMEOUT.as_secs());
    let wait = format!("timeout {seconds} tail -s 0.1 --pid $main -f /dev/null || {{ echo limit; kill -INT $main; }}");
    let printed = db.shell(node, &format!("main=$(pgrep -o -x postgres); kill -{name} $main; {wait}"))?;
    if printed.contains("limit") {
        println!("the server still waited after {seconds} s, so the test has ended its sessions");
    }
    Ok(())
}
