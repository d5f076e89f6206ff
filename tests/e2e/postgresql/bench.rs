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
use std::process::Stdio;
use std::time::Duration;

/// Address of PgBouncer, on the host of the clients.
const POOLER: &str = "127.0.0.1";

const ROUNDS: usize = 3;

/// Outages in milliseconds, after power cuts and in switchovers.
type Outages = [Vec<u64>; 2];

/// Prints a Markdown table. Fails if the median of the agent misses its goal.
pub fn run() -> Result<(), String> {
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
        db.writer = Writer::start(&db.hosts, POOLER)?;
        for kind in [0, 1].repeat(ROUNDS) {
            db.settle().map(|_| pause())?;
            own[kind].push(if kind == 0 {
                db.step("power cut", power_cut)?
            } else {
                db.step("switchover", switchover)?
            });
        }
        drop(load);
        db.paceline("resource disable db --wait --force")?;
        NODES.iter().try_for_each(|node| {
            db.shell(node, "rm -r /var/lib/postgresql/shop*; systemctl disable --now pacelined").map(drop)
        })?;
        let peer = measure_patroni(db)?;
        println!("\n| write outage, ms | paceline | Patroni | ratio of the medians | goal |\n|---|---|---|---|---|");
        let mut result = Ok(());
        for ((mut own, mut peer), (name, goal)) in
            own.into_iter().zip(peer).zip([("power cut", 0.1), ("switchover", 0.5)])
        {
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
            let list = db.shell(primary, "patronictl -c /etc/patroni/config.yml list -f tsv").ok()?;
            let standby = list.lines().find(|line| line.contains("Sync Standby"))?.split('\t').nth(1)?;
            Some((primary, standby.to_owned()))
        })
    };
    let backups = Backups::install(db, "patroni", "/var/lib/postgresql/patroni")?;
    NODES.iter().try_for_each(|node| start(db, node).map(drop))?;
    let primary = roles(db)?.0;
    backups.run(db, primary, "stanza-create").and_then(|()| db.sql(primary, PREPARE))?;
    let _load = start_load(db, primary)?;
    db.writer = Writer::start(&db.hosts, POOLER)?;
    let mut outages = Outages::default();
    for kind in [0, 1].repeat(ROUNDS) {
        let (primary, standby) = roles(db)?;
        db.await_writes().map(|()| pause())?;
        let count = db.writer.count();
        if kind == 0 {
            db.hosts.cut_power(primary).and_then(|()| db.await_writes())?;
        } else {
            db.shell(
                primary,
                &format!(
                    "patronictl -c /etc/patroni/config.yml switchover --master {primary} --candidate {standby} --force"
                ),
            )?;
            db.await_writes()?;
        }
        outages[kind].push(db.writer.longest_pause(count));
        if kind == 0 {
            db.hosts.boot(primary).and_then(|()| start(db, primary))?;
        }
    }
    Ok(outages)
}
