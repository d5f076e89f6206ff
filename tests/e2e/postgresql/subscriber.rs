//! PostgreSQL 18 on the host of the clients. It subscribes to their table through a failover slot.

use super::database::{Database, wait_for};
use crate::harness::hosts::SERVICE;
use crate::harness::programs::{KilledOnDrop, output};
use std::process::Stdio;

pub struct Subscriber {
    directory: String,
    _server: KilledOnDrop,
}

impl Subscriber {
    pub fn start(db: &Database) -> Result<Subscriber, String> {
        let directory = db.share("subscriber")?;
        db.sql(db.settle()?, "ALTER ROLE app REPLICATION; CREATE PUBLICATION p FOR TABLE t")?;
        output(&mut db.client(&format!("initdb --no-sync {directory}")))?;
        let options = "-h '' -F --wal-receiver-timeout=5s --wal-retrieve-retry-interval=1s";
        let mut server = db.client(&format!("exec postgres -D {directory} -k {directory} {options}"));
        let _server = KilledOnDrop(server.stderr(Stdio::null()).spawn().map_err(|error| error.to_string())?);
        let it = Subscriber { directory, _server };
        wait_for("the subscriber", || it.sql(db, "CREATE TABLE t (n bigint)").ok())?;
        let connection = format!("host={SERVICE} user=app password=secret dbname=postgres connect_timeout=2");
        it.sql(db, &format!("CREATE SUBSCRIPTION s CONNECTION '{connection}' PUBLICATION p WITH (failover)"))?;
        let copies = "SELECT count(*) FROM pg_replication_slots WHERE synced AND NOT temporary";
        let standbys = super::database::others(db.settle()?);
        wait_for("copies of the slot", || {
            standbys.iter().all(|it| db.sql(it, copies).is_ok_and(|it| it == "1")).then_some(())
        })?;
        Ok(it)
    }

    fn sql(&self, db: &Database, text: &str) -> Result<String, String> {
        output(&mut db.client(&format!("psql -h {} -XAtc \"{text}\"", self.directory)))
    }

    /// Checks that the subscriber has every acknowledged write, and no row that the primary lacks.
    pub fn check(&self, db: &Database) -> Result<(), String> {
        let primary = db.settle()?;
        let read = || {
            let mark = fastrand::i32(..0);
            db.sql(primary, &format!("INSERT INTO t VALUES ({mark})"))?;
            wait_for("the last row", || {
                self.sql(db, &format!("SELECT n FROM t WHERE n = {mark}")).ok().filter(|it| !it.is_empty())
            })?;
            let (rows, all) = (self.sql(db, "TABLE t")?, db.sql(primary, "TABLE t")?);
            let all = std::collections::BTreeSet::from_iter(all.lines());
            let extra = rows.lines().filter(|it| !all.contains(it)).count();
            if extra == 0 { Ok(rows) } else { Err(format!("the primary lacks {extra} of its rows")) }
        };
        db.writer.check(read).map_err(|why| format!("subscriber: {why}"))
    }
}
