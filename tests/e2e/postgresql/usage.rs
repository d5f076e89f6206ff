//! Databases as people have them, and the faults that need more than a restart or a rewind.

use super::database::{DATA, Database, PROGRAMS, others, wait_for};
use super::faults::{power_cut, switchover};
use crate::harness::hosts::{NODES, SERVICE};
use std::thread::sleep;
use std::time::Duration;

/// Starts a command on a host as `postgres`, in the background.
fn spawn(db: &Database, node: &str, command: &str) -> Result<(), String> {
    db.shell(node, &format!("systemd-run --uid postgres -E PGHOST=/run/postgresql,/tmp {command}")).map(drop)
}

pub fn everyday(options: &str) -> Result<(), String> {
    Database::test(&format!("{options}\nsettings.logging_collector = \"on\""), SERVICE, |db| {
        db.step("a load balancer looks for standbys", |db, primary| ask_for_lag(db, primary))?;
        db.step("a connection that begins while no host has the address", |db, _| connect_in_switchover(db))?;
        db.step("a slow reader of the log", |db, primary| {
            spawn(
                db,
                primary,
                &format!("{}/pg_receivewal --no-loop --directory=/tmp", PROGRAMS[usize::from(db.is_18)]),
            )?;
            let reader = "SELECT pid FROM pg_stat_replication WHERE application_name = 'pg_receivewal'";
            let pid = wait_for("the reader", || db.sql(primary, reader).ok().filter(|it| !it.is_empty()))?;
            db.shell(primary, "pkill -STOP -x pg_receivewal; sleep 8")?;
            let is_connected = db.sql(primary, reader)? == pid;
            db.shell(primary, "pkill -KILL -x pg_receivewal; rm /tmp/*.partial")?;
            is_connected.then_some(()).ok_or("it was disconnected".to_owned())
        })?;
        db.step("a crashed process of the primary", |db, primary| {
            db.shell(primary, "pkill -KILL -f 'postgres: walwrite[r]'")?;
            wait_for("the failure", || db.summary().filter(|it| !it.failures.is_empty()))?;
            db.settle().and_then(|_| db.paceline("resource cleanup --wait")).map(drop)
        })?;
        db.step("errors that only the collector logs", |db, primary| {
            let standby = others(primary)[0];
            let restart = |change: &str| {
                db.paceline(&format!("node standby {standby} --wait"))?;
                db.shell(standby, &format!("cd {DATA}; {change}"))?;
                db.paceline(&format!("node online {standby}"))
            };
            restart("echo host foo >>pg_hba.conf")?;
            db.await_status(&format!("pg on {standby} cannot use a file"))?;
            restart("sed -i '/host foo/ d' pg_hba.conf; mv pg_wal/archive_status ..; touch pg_wal/archive_status")?;
            db.await_status("the server does not start: required WAL directory")?;
            restart("rm pg_wal/archive_status; mv ../archive_status pg_wal").map(drop)
        })?;
        db.step("a rewind to a checkpoint whose start the primary has deleted", |db, primary| {
            write_long_checkpoint(db, primary).and_then(|()| db.lose_with_fork(primary))?;
            db.hosts.boot(primary).and_then(|()| db.settle())?;
            db.shell(primary, "journalctl -b -t pg | grep -A999 'pg_rewind has finished' | grep pg_basebackup")
                .map(drop)
        })
        .map(drop)
    })
}

/// Checks that the old host passes requests for connections on. On a busy machine, a switchover can outlast that.
fn connect_in_switchover(db: &mut Database) -> Result<(), String> {
    let script = format!("/usr/bin/python3 - {SERVICE} <<'END'\n{}END", include_str!("connect.py"));
    for _ in 0..3 {
        let (primary, mut client) = (db.settle()?, db.client(&script).spawn().map_err(|error| error.to_string())?);
        sleep(Duration::from_secs(1));
        switchover(db, primary)?;
        if client.wait().is_ok_and(|it| it.success()) {
            return Ok(());
        }
    }
    Err("no request was passed on".to_owned())
}

fn ask_for_lag(db: &Database, primary: &str) -> Result<(), String> {
    let ask = |node: &str| {
        let socket = db.hosts.directory.join(format!("bundle/{node}/control.sock"));
        let url = "http://localhost/health?resource=db&lag=500000";
        db.shell(node, &format!("curl -s --fail-with-body --unix-socket {} '{url}'", socket.display()))
    };
    let [lagging, current] = others(primary);
    ask(primary).err().ok_or("the primary counts as a standby")?;
    ask(lagging)?;
    db.sql(lagging, "SELECT pg_wal_replay_pause()")?;
    db.sql(primary, "SELECT pg_logical_emit_message(true, '', repeat('x', 1000000))")?;
    wait_for("a lag", || ask(lagging).err().filter(|it| it.contains("bytes behind")))?;
    wait_for("the other standby", || ask(current).ok())?;
    db.sql(lagging, "SELECT pg_wal_replay_resume()").map(drop)
}

/// Lets the primary write more than `wal_keep_size` during one checkpoint.
fn write_long_checkpoint(db: &Database, primary: &str) -> Result<(), String> {
    db.sql(primary, "ALTER SYSTEM SET max_wal_size = '1GB'")?;
    db.sql(primary, "SELECT pg_reload_conf(); CREATE TABLE dirty AS SELECT generate_series(1, 10000)")?;
    spawn(db, primary, "psql -c \"SELECT pg_backup_start('', false)\"")?;
    sleep(Duration::from_secs(1));
    db.sql(primary, &"SELECT pg_logical_emit_message(false, '', ''); SELECT pg_switch_wal(); ".repeat(7))?;
    let is_long = "SELECT checkpoint_lsn - redo_lsn > 9e7 FROM pg_control_checkpoint()";
    wait_for("the checkpoint", || db.sql(primary, is_long).ok().filter(|it| it == "t"))?;
    db.await_writes()
}

/// Each instance gets an old disk while the other one is away. No acknowledged write is lost.
pub fn old_disks() -> Result<(), String> {
    Database::test("params.without_standby = \"wait\"\navoid = \"gamma\"", SERVICE, |db| {
        let restore = |db: &Database, node: &str, absent: &str| {
            db.shell(node, &format!("cd /; runuser -u postgres -- pg_basebackup -N -c fast -D {DATA}.old; sleep 3"))?;
            db.await_writes().and_then(|()| db.paceline("resource disable db --yes --wait"))?;
            db.paceline(&format!("node standby {absent} --wait"))?;
            db.shell(node, &format!("rm -r {DATA}; mv {DATA}.old {DATA}"))?;
            db.paceline("resource enable db")
        };
        db.step("an old disk of the primary", |db, primary| {
            let standby = NODES[usize::from(primary == NODES[0])];
            restore(db, primary, standby)
                .and_then(|_| db.await_status(&format!("it waits for the data on {standby}")))?;
            db.paceline(&format!("node online {standby}")).map(drop)
        })?;
        db.step("an old disk of the standby", |db, primary| {
            let standby = NODES[usize::from(primary == NODES[0])];
            restore(db, standby, primary).and_then(|_| db.await_status(&format!("{standby} (primary")))?;
            db.paceline(&format!("node online {primary}"))?;
            db.await_status("has writes that the primary has lost")?;
            db.paceline(&format!("resource ban db {standby} --yes"))?;
            // While a primary runs, the agent withdraws the permission.
            db.await_status(&format!("it waits for the data on {standby}"))?;
            db.paceline(&format!("node attribute {primary} force-promotion:pg true"))?;
            db.await_status(&format!("{primary} (primary"))?;
            db.paceline("resource clear db --yes").and_then(|_| db.paceline("resource cleanup")).map(drop)
        })
        .map(drop)
    })
}

/// The WAL and a tablespace have directories whose parent belongs to root, like other disks.
pub fn other_disks(options: &str) -> Result<(), String> {
    Database::test(options, SERVICE, |db| {
        let check_links = |db: &Database, node| {
            let primary = db.settle()?;
            db.sql(primary, "INSERT INTO spaced VALUES (1)")?;
            let count = db.sql(primary, "SELECT count(*) FROM spaced");
            wait_for("the tablespace", || (db.sql(node, "SELECT count(*) FROM spaced") == count).then_some(()))?;
            let links =
                db.shell(node, &format!("readlink {DATA}/pg_wal {DATA}/pg_tblspc/*; ! ls /mnt/*/paceline-new"))?;
            (links.trim() == "/mnt/wal\n/mnt/a=b").then_some(()).ok_or(links)
        };
        db.step("a stop of all, which keeps unlogged tables", |db, primary| {
            db.sql(primary, "CREATE UNLOGGED TABLE cache AS SELECT 7")?;
            db.paceline("resource disable db --yes --wait")?;
            let script =
                format!("install -d -o postgres /mnt/a=b; mv {DATA}/pg_wal /mnt/wal; ln -s /mnt/wal {DATA}/pg_wal");
            NODES.iter().try_for_each(|node| db.shell(node, &script).map(drop))?;
            db.paceline("resource enable db")?;
            let rows = db.sql(db.settle()?, "TABLE cache")?;
            db.sql(primary, "CREATE TABLESPACE s LOCATION '/mnt/a=b'")?;
            db.sql(primary, "CREATE TABLE spaced TABLESPACE s AS SELECT generate_series(1, 100000) n")?;
            (rows == "7").then_some(()).ok_or("the table is empty".to_owned())
        })?;
        db.step("a rewind", |db, primary| {
            db.lose_with_fork(primary).and_then(|()| db.hosts.boot(primary))?;
            check_links(db, primary)?;
            db.shell(primary, "journalctl -b -t pg | grep 'pg_rewind has finished'").map(drop)
        })?;
        db.step("a copy that shows its progress, and is interrupted", |db, primary| {
            let standby = others(primary)[0];
            db.drop_packets(standby, Some("tcp sport 5432 quota over 10 mbytes"))?;
            db.shell(standby, &format!("mv {DATA} {DATA}.old"))?;
            db.await_status(&format!("{standby} (copying the primary, "))?;
            db.lose(standby).and_then(|()| db.drop_packets(standby, None)).and_then(|()| db.hosts.boot(standby))?;
            check_links(db, standby)?;
            db.shell(
                standby,
                &format!("ls /mnt/a=b/replaced-*/PG_* /mnt/wal/replaced-*/0* && rm -r /mnt/*/replaced-* {DATA}.old"),
            )
            .map(drop)
        })?;
        db.step("a copy in place of the agent's own", |db, primary| {
            let standby = others(primary)[0];
            db.stall(standby).and_then(|()| db.await_status(&format!("! pg on {standby} does not replicate")))?;
            db.advance_log(primary, 7).and_then(|()| db.drop_packets(standby, None))?;
            check_links(db, standby).and_then(|()| db.shell(standby, "! ls /mnt/*/replaced-*")).map(drop)
        })?;
        db.step("the primary ends within a record", |db, primary| {
            let record = "SELECT pg_logical_emit_message(false, '', repeat('x', 40000000))";
            db.shell(primary, "pkill -STOP -f 'postgres: (walwriter|checkpointer|background writer)[ ]*$'")?;
            db.writer.pause(true)?;
            db.sql(primary, record).and_then(|_| db.shell(primary, "sleep 2"))?;
            db.hosts.cut_power(primary).and_then(|()| db.writer.pause(false))?;
            power_cut(db, primary).and_then(|()| db.settle())?;
            let logs =
                others(primary).map(|it| db.shell(it, "journalctl -t pg --since -60s").unwrap_or_default()).concat();
            logs.contains("running a restart").then_some(()).ok_or("no standby had a part of the record".to_owned())
        })
        .map(drop)
    })
}
