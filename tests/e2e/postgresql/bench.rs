//! Measures the write outages of the agent and of Patroni on the same hosts.

use super::database::{Database, primary_with, wait_for};
use super::faults::{power_cut, switchover};
use super::writer::{EACH_HOST, PREPARE, Writer};
use crate::harness::hosts::{NODES, SERVICE};
use std::time::Duration;

const ROUNDS: usize = 3;

/// Outages in milliseconds, after power cuts and in switchovers.
type Outages = [Vec<u64>; 2];

/// Prints a Markdown table. Fails if the median of the agent misses its goal.
pub fn run() -> Result<(), String> {
    Database::test("", SERVICE, |db| {
        let mut own = Outages::default();
        for _ in 0..ROUNDS {
            own[0].push(db.step("power cut", power_cut)?);
            own[1].push(db.step("switchover", switchover)?);
        }
        db.paceline("resource disable db --wait --force")?;
        NODES.iter().try_for_each(|node| {
            db.shell(node, "rm -r /var/lib/postgresql/shop*; systemctl disable --now pacelined").map(drop)
        })?;
        let peer = measure_patroni(db)?;
        println!("\n| write outage, ms | paceline | Patroni | ratio of the medians | goal |\n|---|---|---|---|---|");
        let mut result = Ok(());
        for ((mut own, mut peer), (name, goal)) in
            own.into_iter().zip(peer).zip([("power cut", 0.1), ("switchover", 1.0)])
        {
            own.sort_unstable();
            peer.sort_unstable();
            let ratio = own[ROUNDS / 2] as f64 / peer[ROUNDS / 2] as f64;
            println!("| {name} | {own:?} | {peer:?} | {ratio:.3} | {goal} |");
            result = result.and(if ratio <= goal { Ok(()) } else { Err(format!("the {name} misses its goal")) });
        }
        result
    })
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
    NODES.iter().try_for_each(|node| start(db, node).map(drop))?;
    db.sql(roles(db)?.0, PREPARE)?;
    // The client tries all hosts, so that no proxy adds time.
    db.writer = Writer::start(&db.hosts, EACH_HOST)?;
    let mut outages = Outages::default();
    for kind in [0, 1].repeat(ROUNDS) {
        let (primary, standby) = roles(db)?;
        // Patroni renews its lease every ten seconds.
        std::thread::sleep(Duration::from_millis(fastrand::u64(1000..11_000)));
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
