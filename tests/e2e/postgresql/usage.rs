//! Databases as people have them, and the faults that need more than a restart or a rewind.

use super::database::{DATA, Database, PROGRAMS, others, wait_for};
use super::faults::power_cut;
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
            write_long_checkpoint(db, primary)?;
            power_cut(db, primary).and_then(|()| db.settle())?;
            db.shell(primary, "journalctl -b -t pg | grep -A999 'pg_rewind has finished' | grep pg_basebackup")
                .map(drop)
        })
        .map(drop)
    })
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

/// A primary with an old disk is promoted while its standby is away. That keeps the writes, and an operator gets them.
pub fn old_disk() -> Result<(), String> {
    Database::test("params.without_standby = \"wait\"\navoid = \"gamma\"", SERVICE, |db| {
        db.step("an old disk", |db, primary| {
            let standby = NODES[usize::from(primary == NODES[0])];
            db.shell(primary, &format!("cd /; runuser -u postgres -- pg_basebackup -N -c fast -D {DATA}.old"))?;
            (0..5).try_for_each(|_| db.await_writes())?;
            db.paceline(&format!("node standby {standby} --wait")).or_else(|_| db.await_status("no writes"))?;
            db.paceline("resource disable db --yes --wait")?;
            db.shell(primary, &format!("rm -r {DATA}; mv {DATA}.old {DATA}"))?;
            db.paceline("resource enable db").and_then(|_| db.await_status(&format!("{primary} (primary")))?;
            db.paceline(&format!("node online {standby}"))?;
            db.await_status("has writes that the primary has lost")?;
            // Now it knows the timeline of the primary, and its control file lags.
            db.shell(standby, "pkill -KILL -x postgres; sleep 10")?;
            db.await_status("has writes that the primary has lost")?;
            db.paceline(&format!("resource ban db {primary} --yes"))?;
            db.paceline(&format!("node attribute {standby} force-promotion:pg true"))?;
            db.await_status(&format!("{standby} (primary"))?;
            db.paceline("resource clear db --yes").and_then(|_| db.paceline("resource cleanup")).map(drop)
        })
        .map(drop)
    })
}
