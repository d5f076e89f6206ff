//! WAL archive and backups with pgBackRest, in a directory that all hosts share.

use super::database::{DATA, Database, PROGRAMS, wait_for};
use crate::harness::hosts::NODES;
use crate::harness::programs;
use std::path::Path;

pub struct Backups {
    directory: String,
    /// Command without its action.
    pub command: String,
}

impl Backups {
    /// Configures pgBackRest on all hosts, for a database in `data`.
    pub fn install(db: &Database, stanza: &str, data: &str) -> Result<Backups, String> {
        let (directory, mut program) = (db.share("backups")?, "pgbackrest");
        if db.is_18 {
            program = "/var/cache/paceline-e2e/pgbackrest/pgbackrest";
            programs::build_once(&Path::new(program).with_file_name(""), include_str!("pgbackrest.sh"))?;
        }
        let file = format!(
            "[global]\nrepo1-path={directory}\ncompress-type=lz4\nstart-fast=y\nlog-level-file=off\n\
             [{stanza}]\npg1-path={data}\npg1-socket-path=/run/postgresql"
        );
        NODES.iter().try_for_each(|node| db.shell(node, &format!("echo '{file}' >/etc/pgbackrest.conf")).map(drop))?;
        Ok(Backups { directory, command: format!("{program} --stanza={stanza}") })
    }

    /// Turns the archive on in the cluster file, and takes the first backup.
    pub fn start(db: &Database) -> Result<Backups, String> {
        let it = Backups::install(db, "shop", DATA)?;
        let Backups { directory, command } = &it;
        db.apply("settings.unix_socket_directories = \"/run/postgresql\"\nsettings.wal_level = \"logical\"")?;
        it.run(db, db.settle()?, "stanza-create")?;
        db.apply(&format!(
            "settings.archive_mode = \"on\"\nsettings.restore_command = \"{command} archive-get %f %p\"\n\
             settings.archive_command = \"test ! -e {directory}/stall-$OCF_RESKEY_CRM_meta_on_node && {command} archive-push %p\""
        ))?;
        it.run(db, db.settle()?, "backup").map(|()| it)
    }

    pub fn run(&self, db: &Database, node: &str, action: &str) -> Result<(), String> {
        db.shell(node, &format!("cd / && runuser -u postgres -- {} {action}", self.command)).map(drop)
    }

    /// Lets the archiver of the primary fail, while that writes two segments.
    pub fn stall(&self, db: &Database, primary: &str) -> Result<(), String> {
        std::fs::write(format!("{}/stall-{primary}", self.directory), "").map_err(|error| error.to_string())?;
        (0..2).try_for_each(|_| db.await_writes().and_then(|()| db.sql(primary, "SELECT pg_switch_wal()").map(drop)))
    }

    /// Ends all stalls.
    pub fn resume(&self) {
        for node in NODES {
            let _ = std::fs::remove_file(format!("{}/stall-{node}", self.directory));
        }
    }

    /// Checks that a restore of the first backup has every acknowledged write.
    pub fn check_restore(&self, db: &Database) -> Result<(), String> {
        let (primary, data) = (db.settle()?, db.share("restored")?);
        let read = || {
            db.sql(primary, "SELECT pg_switch_wal()").and_then(|_| await_archive(db, primary))?;
            self.run(db, primary, &format!("restore --archive-mode=off --pg1-path={data}"))?;
            let programs = PROGRAMS[usize::from(db.is_18)];
            let script = format!(
                "cd {data}; {programs}/pg_ctl start -D . -t 900 -l log -o '-p 5433 -k /tmp --hot-standby=off' >/dev/null || cat log
                 until {programs}/psql -h /tmp -p 5433 -Atc 'TABLE t' 2>/dev/null; do test -e postmaster.pid; sleep 1; done"
            );
            db.hosts.run(primary, &["runuser", "-u", "postgres", "--", "sh", "-ec", &script])
        };
        db.writer.check(read).map_err(|why| format!("restore of the first backup: {why}"))
    }
}

/// Waits until the primary has archived all complete segments.
pub fn await_archive(db: &Database, primary: &str) -> Result<(), String> {
    let waiting = "SELECT count(*) FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'";
    wait_for("the archiver", || db.sql(primary, waiting).ok().filter(|it| it == "0")).map(drop)
}
