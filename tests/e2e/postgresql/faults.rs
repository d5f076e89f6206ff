//! Single faults. After each one, no write is lost, no other host is fenced, and all standbys return by themselves.

use super::database::{DATA, Database, others, primary_with, version_18, wait_for};
use super::writer::Writer;
use crate::harness::hosts::{NODES, SERVICE};
use api::summary::FailureSummary;
use std::thread::sleep;
use std::time::Duration;

pub fn power_cut(db: &mut Database, node: &str) -> Result<(), String> {
    db.hosts.cut_power(node)?;
    db.await_writes()?;
    db.lose(node)?;
    db.hosts.boot(node)
}

pub fn switchover(db: &mut Database, primary: &str) -> Result<(), String> {
    db.paceline(&format!("resource move db {} --wait", others(primary)[0])).map(drop)
}

pub fn failover() -> Result<(), String> {
    Database::test("", SERVICE, |db| {
        db.step("switchover", switchover)?;
        db.step("power cut of the primary", power_cut)?;
        db.await_status("(standby, lag ").map(|status| println!("{status}"))
    })
}

pub fn with_version_18(test: fn(&str) -> Result<(), String>) -> Result<(), String> {
    test(&version_18()?)
}

pub fn of_hosts(options: &str) -> Result<(), String> {
    Database::test(options, SERVICE, |db| {
        db.step("(a) power cut of the primary", |db, primary| {
            db.lose_with_fork(primary).and_then(|()| db.hosts.boot(primary))?;
            db.settle()?;
            let log = db.paceline(&format!("logs pg --node {primary} -n 999"))?;
            if !log.contains("running pg_rewind") {
                return Err(format!("the log lacks the repair:\n{log}"));
            }
            db.shell(
                primary,
                &format!("ls {DATA}.paceline/discarded-wal/*/0* && ! journalctl -b -t pg | grep pg_basebackup"),
            )
            .map(drop)
        })?;
        db.step("(b) power cut of a standby", |db, primary| power_cut(db, others(primary)[0]))?;
        db.step("(c) power cut of all", |db, _| {
            db.cut_power(&NODES).and_then(|()| NODES.iter().try_for_each(|it| db.hosts.boot(it)))
        })?;
        db.step("(d) reboot of each host", |db, _| db.reboot())?;
        // After five seconds, the primary no longer counts on that standby.
        for (lagging, seconds) in [(0, 2), (1, 2), (0, 7)] {
            db.step("(e) power cut of all, a standby lagged, the primary stays away", |db, primary| {
                let standbys = others(primary);
                db.stall(standbys[lagging])?;
                sleep(Duration::from_secs(seconds));
                db.cut_power(&NODES)?;
                db.drop_packets(standbys[lagging], None)?;
                standbys.iter().try_for_each(|it| db.hosts.boot(it))?;
                db.await_writes().and_then(|()| db.hosts.boot(primary))
            })?;
        }
        db.step("power cut of the primary, with a node in standby", |db, primary| {
            db.paceline(&format!("node standby {} --wait", others(primary)[0]))?;
            sleep(Duration::from_secs(1));
            db.lose(primary)?;
            db.await_status(&format!("{} (primary, no writes)", others(primary)[1]))?;
            db.paceline(&format!("node online {}", others(primary)[0])).and_then(|_| db.hosts.boot(primary))
        })
        .map(drop)
    })
}

pub fn of_instances(options: &str) -> Result<(), String> {
    Database::test(&format!("{options}\nparams.may_differ = \"max_connections\""), SERVICE, |db| {
        for fault in ["pkill -KILL -x postgres", "pkill -KILL -f 'postgresql supervis[e]'", "pkill -STOP -x postgres"] {
            db.step(fault, |db, primary| {
                db.shell(primary, fault)?;
                let is_its_failure = |it: &FailureSummary| it.node.as_str() == primary;
                wait_for("the failure", || db.summary().filter(|it| it.failures.iter().any(is_its_failure)))?;
                db.settle().and_then(|_| db.paceline("resource cleanup --wait")).map(drop)
            })?;
        }
        db.step("restart of the daemons", |db, primary| {
            let began = db.sql(primary, "SELECT pg_postmaster_start_time()")?;
            db.paceline("cluster restart")?;
            (db.sql(db.settle()?, "SELECT pg_postmaster_start_time()")? == began)
                .then_some(())
                .ok_or("the primary has restarted".to_owned())
        })?;
        let set_limit = |db: &Database, node, limit| {
            db.shell(node, &format!("echo max_connections = {limit} >>{DATA}/postgresql.conf")).map(drop)
        };
        db.step("a primary with a higher limit", |db, primary| {
            set_limit(db, primary, 120)?;
            switchover(db, primary).and_then(|()| db.settle())?;
            db.paceline(&format!("resource move db {primary} --wait"))?;
            others(primary).iter().try_for_each(|it| {
                wait_for("the limit", || db.sql(it, "SHOW max_connections").ok().filter(|it| it == "120")).map(drop)
            })
        })?;
        db.step("restart of the instances with a lower limit", |db, _| {
            NODES.into_iter().try_for_each(|node| set_limit(db, node, 50))?;
            db.paceline("resource restart db --wait")?;
            let limit = db.sql(db.settle()?, "SHOW max_connections")?;
            (limit == "50").then_some(()).ok_or(limit)
        })?;
        db.step("a standby that misses too much", |db, primary| {
            let standby = others(primary)[0];
            db.stall(standby)?;
            db.await_status(&format!("! pg on {standby} does not replicate"))?;
            db.advance_log(primary, 7)?;
            db.drop_packets(standby, None)
        })?;
        db.step("power cut during a rewind, in a directory of the operator", |db, primary| {
            db.shell(primary, &format!("rm {DATA}.paceline/created"))?;
            db.lose_with_fork(primary).and_then(|()| db.await_writes())?;
            db.interrupt_rewind(primary)?.then_some(()).ok_or("the rewind was not interrupted")?;
            db.lose(primary).and_then(|()| db.hosts.boot(primary))?;
            db.settle().and_then(|_| db.shell(primary, &format!("ls {DATA}.replaced-*/PG_VERSION"))).map(drop)
        })?;
        db.step("a node in standby keeps no process", |db, primary| {
            db.paceline(&format!("node standby {primary} --wait"))?;
            db.shell(primary, "sleep 1; ! pgrep -a -u postgres")?;
            db.paceline(&format!("node online {primary}")).map(drop)
        })?;
        db.step("the directory of the primary is renamed", |db, primary| {
            db.shell(primary, &format!("mv {DATA} {DATA}.old"))?;
            db.await_status(&format!("{primary} (standby"))?;
            db.shell(primary, &format!("rm -r {DATA}.old")).map(drop)
        })?;
        db.step("a standby whose replay hangs", |db, primary| {
            let standby = NODES.into_iter().find(|it| *it != primary).expect("there are three");
            db.shell(standby, "pkill -STOP -f 'postgres: startu[p]'; sleep 3")?;
            db.lose(primary).and_then(|()| db.hosts.boot(primary)).and_then(|()| db.await_writes())?;
            db.shell(standby, "pkill -CONT -x postgres").map(drop)
        })?;
        db.step("standbys that accept no connections", |db, primary| {
            let savepoints = "SAVEPOINT s; INSERT INTO t VALUES (0); ".repeat(200);
            db.shell(primary, &format!("systemd-run --uid postgres psql -h /run/postgresql,/tmp -c 'BEGIN; {savepoints} SELECT pg_sleep(99)'; sleep 1"))?;
            db.sql(primary, "CHECKPOINT; CHECKPOINT").and_then(|_| db.await_writes())?;
            for standby in others(primary) {
                db.sql(standby, "CHECKPOINT").and_then(|_| db.shell(standby, "pkill -KILL -x postgres"))?;
                // For a minute, this is only a detail of the crash.
                let text = format!("pg on {standby} is not ready");
                wait_for(&text, || db.summary().filter(|it| it.risks.iter().any(|risk| risk.text.contains(&text))))?;
            }
            db.stall(others(primary)[0]).and_then(|()| db.await_writes())?;
            db.lose(primary).and_then(|()| db.drop_packets(others(primary)[0], None))?;
            db.await_writes().and_then(|()| db.hosts.boot(primary))
        })?;
        db.step("a primary with an empty disk", |db, primary| {
            db.shell(primary, &format!("pkill -KILL -x postgres; rm -r {DATA}")).map(drop)
        })
        .map(drop)
    })
}

/// A primary with a full disk counts as down, and hands over as soon as a standby has room.
pub fn full_disks() -> Result<(), String> {
    Database::test("", SERVICE, |db| {
        db.step("full disks of all instances, and then only of the primary", |db, primary| {
            let [lacking, successor] = others(primary);
            let fill = |node, spare: &str| {
                let free = format!("$(($(df -B1 --output=avail {DATA} | tail -1) - {spare}))");
                db.shell(node, &format!("fallocate -l {free} {DATA}.filler"))
            };
            // The WAL has room, so that the primary does not crash.
            db.advance_log(primary, 4).and_then(|()| db.sql(primary, "CHECKPOINT; CHECKPOINT"))?;
            others(primary).into_iter().try_for_each(|node| fill(node, "80000000").map(drop))?;
            db.await_status(&format!(
                "{} and {} has little or no room",
                lacking.min(successor),
                lacking.max(successor)
            ))?;
            fill(primary, "900000")?;
            db.await_status(&format!("pg is down: pg on {primary} cannot store new data"))?;
            db.paceline("resource enable db --wait").err().ok_or("--wait has succeeded without writes")?;
            db.shell(successor, &format!("rm {DATA}.filler"))?;
            db.await_status(&format!("{successor} (primary)"))?;
            [primary, lacking].into_iter().try_for_each(|node| db.shell(node, &format!("rm {DATA}.filler")).map(drop))
        })
        .map(drop)
    })
}

/// The only instance that lacks writes is left. The cluster waits, unless an operator accepts the loss.
pub fn forced() -> Result<(), String> {
    Database::test("", SERVICE, |db| {
        let first = db.settle()?;
        let [second, lagging] = others(first);
        db.stall(lagging)?;
        db.await_status(&format!("! pg on {lagging} does not replicate"))?;
        // The standby does not know this timeline.
        switchover(db, first).and_then(|()| db.await_writes())?;
        db.paceline(&format!("node standby {first} --wait"))?;
        db.lose(second)?;
        db.drop_packets(lagging, None)?;
        println!("{}", db.await_status(&format!("it waits for the data on {second}, or on {first}"))?);
        db.paceline(&format!("resource move db {lagging} --wait")).err().ok_or("a move has promoted it")?;
        db.paceline(&format!("node attribute {lagging} force-promotion:pg true"))?;
        db.await_status(&format!("{lagging} (primary"))?;
        let loss = db.writer.check(|| db.sql(lagging, "TABLE t")).err().ok_or("the client noticed no loss")?;
        println!("as requested, {loss}");
        db.writer = Writer::start(&db.hosts, SERVICE)?;
        db.paceline(&format!("node online {first}")).and_then(|_| db.hosts.boot(second))?;
        db.step("switchover", switchover)?;
        db.shell(second, &format!("ls {DATA}.paceline/discarded-wal/*/0*")).map(drop)
    })
}

pub fn two_instances() -> Result<(), String> {
    Database::test("params.without_standby = \"continue\"\navoid = \"gamma\"", SERVICE, |db| {
        db.step("power cut of the primary", power_cut)?;
        db.step("power cut of a primary that has continued alone", |db, primary| {
            let standby = if primary == "alpha" { "beta" } else { "alpha" };
            db.stall(standby)?;
            db.await_status("has the only copy of new writes").and_then(|_| db.await_writes())?;
            db.lose(primary).and_then(|()| db.drop_packets(standby, None))?;
            db.await_status(&format!("it waits for the data on {primary}, which"))?;
            db.hosts.boot(primary)?;
            wait_for("the primary", || primary_with(&db.hosts, 1)).map(drop)
        })
        .map(drop)
    })
}
