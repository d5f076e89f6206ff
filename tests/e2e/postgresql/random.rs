//! Random faults under writes. Up to three overlap, and then the cluster must recover without an operator. At the end,
//! a restore of the first backup has every acknowledged write, and with PostgreSQL 18 a subscriber too.
//!
//! ```text
//! e2e chaos --postgresql [--minutes N] [--seed N] [--version-18]
//! ```

use super::backup::Backups;
use super::database::{Database, others, version_18, wait_for};
use super::subscriber::Subscriber;
use super::writer::EACH_HOST;
use crate::harness::hosts::{NODES, SERVICE};
use crate::harness::programs::KilledOnDrop;
use fastrand::Rng;
use std::collections::{BTreeMap, BTreeSet};
use std::process::Stdio;
use std::thread::sleep;
use std::time::{Duration, Instant};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Fault {
    PowerCut,
    /// Power cut of any set of hosts, of which only some return at once.
    PowerCuts,
    /// Such power cuts while a standby lags.
    PowerCutsWithLag,
    Partition,
    Lag,
    KilledProcess,
    Switchover,
    InterruptedRewind,
    Reboot,
}

/// Arguments of `pkill`.
const PROCESSES: [&str; 6] = [
    "-x postgres",
    "-o -x postgres",
    "-f 'postgres: wa[l]'",
    "-f 'postgres: checkpointe[r]'",
    "-f 'postgresql supervis[e]'",
    "-x pacelined",
];

/// Runs the test with these options.
pub fn run(words: &[String]) -> Result<(), String> {
    let (mut seconds, mut seed, mut options, mut words) = (180, fastrand::u64(..), String::new(), words.iter());
    while let Some(word) = words.next() {
        let mut number = || words.next().and_then(|it| it.parse::<u64>().ok()).ok_or(format!("{word} needs a number"));
        match word.as_str() {
            "--minutes" => seconds = number()? * 60,
            "--seed" => seed = number()?,
            "--postgresql" => {}
            "--version-18" => options = version_18()?,
            _ => return Err(format!("unknown option {word}")),
        }
    }
    println!("seed {seed}");
    Database::test_on(
        |host| host.resize_disk("3g"),
        &options,
        EACH_HOST,
        |db| {
            let backups = Backups::start(db)?;
            let (_load, mut long_rounds) = (start_load(db)?, [0, 0]);
            let subscriber = db.is_18.then(|| Subscriber::start(db)).transpose()?;
            let (began, mut rng, mut counts) = (Instant::now(), Rng::with_seed(seed), BTreeMap::new());
            while began.elapsed().as_secs() < seconds {
                db.step(&format!("at {} s", began.elapsed().as_secs()), |db, primary| {
                sleep(Duration::from_millis(rng.u64(..20_000)));
                let is_long = "SELECT pg_current_wal_lsn() - redo_lsn > pg_size_bytes(current_setting('wal_keep_size')) \
                               FROM pg_control_checkpoint()";
                long_rounds[usize::from(db.sql(primary, is_long)? == "t")] += 1;
                run_round(db, &backups, primary, &mut rng, &mut counts)
            })?;
            }
            println!("{counts:?}\n{} writes in {:.0?}, none lost", db.writer.count(), began.elapsed());
            let [short, long] = long_rounds;
            println!(
                "before {long} of {} rounds, the WAL since the last checkpoint exceeded wal_keep_size",
                short + long
            );
            backups.check_restore(db).map(|()| println!("a restore of the first backup has all of them"))?;
            subscriber.map_or(Ok(()), |it| it.check(db).map(|()| println!("so has the subscriber")))
        },
    )
}

/// Starts a client that writes about 2 MB of WAL per second. A checkpoint then begins after three times as much as the
/// servers keep, and ends after five times as much.
fn start_load(db: &Database) -> Result<KilledOnDrop, String> {
    db.apply("settings.wal_keep_size = \"32MB\"\nsettings.max_wal_size = \"192MB\"")?;
    db.sql(db.settle()?, "CREATE TABLE load AS SELECT generate_series(1, 2000) n; GRANT ALL ON load TO app")?;
    let text = "UPDATE load SET n = -n; SELECT pg_logical_emit_message(false, '', repeat('x', 2000000))";
    let script = format!("while sleep 1; do timeout 5 psql -h {SERVICE} -U app postgres -c \"{text}\" || true; done");
    db.client(&script)
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .spawn()
        .map(KilledOnDrop)
        .map_err(|it| it.to_string())
}

fn run_round(
    db: &mut Database,
    backups: &Backups,
    primary: &'static str,
    rng: &mut Rng,
    counts: &mut BTreeMap<Fault, u32>,
) -> Result<(), String> {
    use Fault::{
        InterruptedRewind, KilledProcess, Lag, Partition, PowerCut, PowerCuts, PowerCutsWithLag, Reboot, Switchover,
    };
    if rng.bool() {
        println!("  the archiver of {primary} fails");
        backups.stall(db, primary)?;
    }
    let mut may_fence = false;
    for at in 0..rng.u8(1..=3) {
        let all = [
            PowerCut,
            PowerCuts,
            PowerCutsWithLag,
            Partition,
            Lag,
            KilledProcess,
            KilledProcess,
            Switchover,
            InterruptedRewind,
            Reboot,
        ];
        // The last two need a healthy cluster.
        let fault = all[rng.usize(..all.len() - if at == 0 { 0 } else { 2 })];
        let node = if rng.bool() { primary } else { NODES[rng.usize(..3)] };
        let some = Vec::from_iter(NODES.into_iter().filter(|it| *it == node || rng.bool()));
        let process = PROCESSES[rng.usize(..PROCESSES.len())];
        println!("  {fault:?} ({node}; {some:?}; {process})");
        may_fence |= !matches!(fault, Lag | KilledProcess | Switchover)
            || fault == KilledProcess && process.contains("pacelined");
        let mut has_happened = true;
        match fault {
            PowerCut => db.hosts.cut_power(node)?,
            PowerCuts | PowerCutsWithLag => {
                if fault == PowerCutsWithLag {
                    db.stall(others(primary)[rng.usize(..2)])?;
                    sleep(Duration::from_millis(rng.u64(500..7000)));
                }
                db.cut_power(&some)?;
                NODES.iter().try_for_each(|it| db.drop_packets(it, None))?;
                some.iter().filter(|it| **it != node).try_for_each(|it| db.hosts.boot(it))?;
                sleep(Duration::from_millis(rng.u64(..9000)));
            }
            // The client still reaches all hosts.
            Partition => db.drop_packets(node, Some("iif eth0 ip saddr 10.77.0.1-10.77.0.3"))?,
            Lag => db.stall(others(primary)[rng.usize(..2)])?,
            KilledProcess => has_happened = db.shell(node, &format!("pkill -KILL {process}")).is_ok(),
            Switchover => has_happened = db.paceline(&format!("resource move db {}", others(node)[0])).is_ok(),
            InterruptedRewind => {
                has_happened = db.lose_with_fork(primary).and_then(|()| db.interrupt_rewind(primary))?
            }
            Reboot => db.reboot().and_then(|()| db.settle()).map(drop)?,
        }
        *counts.entry(fault).or_default() += u32::from(has_happened);
        sleep(Duration::from_millis(rng.u64(..3000)));
    }
    NODES.iter().try_for_each(|it| db.drop_packets(it, None))?;
    backups.resume();
    let (mut booted, mut healthy) = (BTreeSet::new(), 0);
    // A fault can take seconds to show.
    wait_for("the recovery", || {
        for node in NODES {
            if db.hosts.has_ended(node) && db.hosts.boot(node).is_ok() {
                booted.insert(node);
            }
        }
        healthy = db.healthy_primary().map_or(0, |_| healthy + 1);
        (healthy > 8).then_some(())
    })?;
    if may_fence || booted.is_empty() { Ok(()) } else { Err(format!("{booted:?} were fenced")) }
}
