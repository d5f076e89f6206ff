//! A database with an archive, slots and settings in the cluster file.

use super::backup::{Backups, await_archive};
use super::database::{DATA, Database, others, primary_with, wait_for};
use super::faults::{power_cut, switchover};
use super::subscriber::Subscriber;
use crate::harness::hosts::{NODES, SERVICE};
use crate::harness::programs::output;
use std::time::{Duration, Instant};

fn expect(text: &str, part: &str) -> Result<(), String> {
    let has_it = Vec::from_iter(text.split_whitespace()).join(" ").contains(part);
    has_it.then_some(()).ok_or(format!("expected \"{part}\" in:\n{text}"))
}

pub fn archive_and_slots(options: &str) -> Result<(), String> {
    Database::test(options, SERVICE, |db| {
        let backups = Backups::start(db)?;
        let subscriber = db.is_18.then(|| Subscriber::start(db)).transpose()?;
        db.sql(db.settle()?, "SELECT pg_create_physical_replication_slot('report', true), pg_sleep(3)")?;
        db.step("switchover while the archiver fails", |db, primary| {
            backups.stall(db, primary)?;
            db.await_status(&format!("pg on {primary} cannot archive its WAL"))?;
            switchover(db, primary)
        })?;
        backups.resume();
        db.step("power cut while the archiver fails", |db, primary| {
            backups.stall(db, primary).and_then(|()| power_cut(db, primary))
        })?;
        backups.resume();
        db.step("a dropped slot keeps no WAL on a standby", |db, primary| {
            db.sql(primary, "SELECT pg_drop_replication_slot('report')")?;
            let is_gone = |it: &&str| db.sql(it, "TABLE pg_replication_slots").is_ok_and(|it| !it.contains("report"));
            wait_for("the end of the copies", || NODES.iter().all(is_gone).then_some(()))
        })?;
        if let Some(subscriber) = subscriber {
            subscriber.check(db)?;
            drop(subscriber);
            wait_for("the end of the slot", || {
                db.sql(db.healthy_primary()?, "SELECT pg_drop_replication_slot('s')").ok()
            })?;
        }
        db.step("a standby that misses too much reads the archive", |db, primary| {
            let standby = others(primary)[0];
            db.stall(standby)?;
            db.await_status(&format!("pg on {standby} does not replicate"))?;
            db.advance_log(primary, 7)
                .and_then(|()| await_archive(db, primary))
                .and_then(|()| db.advance_log(primary, 1))?;
            db.drop_packets(standby, None).and_then(|()| db.settle())?;
            expect(&db.shell(standby, "journalctl -t pg -g running | tail -n 1")?, "running restore_command")
        })?;
        db.step("a slot that cannot follow", |db, primary| {
            let (create, target) =
                ("SELECT pg_create_logical_replication_slot('plain', 'pgoutput')", others(primary)[0]);
            db.sql(primary, create).and_then(|_| db.sql(primary, "SELECT pg_sleep(3)"))?;
            expect(&db.paceline(&format!("resource move db {target} --dry-run"))?, "plain")?;
            db.paceline(&format!("resource move db {target} --yes --wait"))?;
            db.await_status("has lost the slot plain")?;
            db.sql(target, create)
                .and_then(|_| db.sql(target, "SELECT pg_sleep(3), pg_drop_replication_slot('plain')"))
                .map(drop)
        })?;
        backups.check_restore(db)
    })
}

pub fn settings(options: &str) -> Result<(), String> {
    Database::test(options, SERVICE, |db| {
        let show =
            |db: &Database, name: &str| NODES.map(|it| db.sql(it, &format!("SELECT {name}")).unwrap_or_default());
        let starts = show(db, "pg_postmaster_start_time()");
        for (line, error) in [
            ("settings.work_men = \"8MB\"", "unrecognized configuration parameter \"work_men\""),
            ("settings.shared_preload_libraries = \"none\"", "could not access file \"none\""),
            ("hba = [\"host all all 10.0.0.0/8 scam\"]", "invalid authentication method \"scam\""),
        ] {
            expect(&db.apply(line).err().ok_or(format!("{line} was accepted"))?, error)?;
        }
        db.step("a reload", |db, _| {
            db.apply("settings.work_mem = \"8MB\"\nhba = [\"host template1 app all reject\"]")?;
            wait_for("the value", || (show(db, "current_setting('work_mem')") == ["8MB"; 3]).then_some(()))?;
            let refusal = output(&mut db.client(&format!("psql -h {SERVICE} -c '' template1 app")));
            expect(&refusal.err().unwrap_or_default(), "pg_hba.conf rejects connection")?;
            (show(db, "pg_postmaster_start_time()") == starts)
                .then_some(())
                .ok_or("an instance has restarted".to_owned())
        })?;
        db.step("a restart", |db, _| {
            db.apply("settings.max_connections = 120")?;
            expect(&show(db, "current_setting('max_connections')").join(" "), "120 120 120")
        })?;
        db.step("a client with a running query", |db, primary| {
            let mut client = db.client(&format!("timeout 20 psql -h {SERVICE} -c 'SELECT pg_sleep(15)' postgres app"));
            let query = std::thread::spawn(move || (output(&mut client), Instant::now()));
            std::thread::sleep(Duration::from_secs(1));
            let began = Instant::now();
            switchover(db, primary)?;
            let (result, ended) = query.join().expect("it does not panic");
            println!("the client got its error {:.2?} after the command", ended - began);
            expect(
                &result.err().filter(|_| ended - began < Duration::from_secs(2)).unwrap_or_default(),
                "connection to server was lost",
            )
        })?;
        let edit = |db: &Database, node, script: &str| {
            db.shell(node, &format!("sed -i '{script}' {DATA}/postgresql.conf")).map(drop)
        };
        db.step("a setting on one host", |db, primary| {
            let standby = others(primary)[0];
            edit(db, standby, "$ a shared_buffers = 32MB")?;
            db.await_status(&format!("pg on {standby} differs from the primary in shared_buffers"))?;
            db.await_status(&format!("pg on {standby} needs a restart for the new value of shared_buffers"))?;
            edit(db, standby, "$ d").and_then(|()| db.sql(standby, "SELECT pg_reload_conf()")).map(drop)
        })?;
        db.step("switchovers with an error in the rules of all hosts", |db, primary| {
            let edit = |script| {
                NODES.iter().try_for_each(|it| db.shell(it, &format!("sed -i '{script}' {DATA}/pg_hba.conf")).map(drop))
            };
            edit("$ a host foo")?;
            db.await_status("pg on alpha, beta and gamma cannot use a file")?;
            for node in others(primary) {
                db.paceline(&format!("resource move db {node} --wait"))?;
                wait_for("two standbys", || primary_with(&db.hosts, 2))?;
                std::thread::sleep(Duration::from_secs(2));
            }
            db.await_status("pg on alpha, beta and gamma cannot use a file").and_then(|_| edit("/host foo/ d"))
        })?;
        db.step("power cut with a typing error on all hosts", |db, primary| {
            NODES.into_iter().try_for_each(|node| edit(db, node, "$ a work_men = 1MB"))?;
            db.await_status("pg on alpha, beta and gamma cannot use a file")?;
            power_cut(db, primary)?;
            wait_for("two standbys", || primary_with(&db.hosts, 2))?;
            NODES.into_iter().try_for_each(|node| edit(db, node, "/work_men/ d"))
        })
        .map(drop)
    })
}
