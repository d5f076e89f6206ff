//! Real servers. They have only Unix sockets, and segments of 1 MB.

use super::{Lab, Signal, Write};
use crate::model::{At, Settings};
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::time::Duration;

const SETTINGS: &str = "listen_addresses = ''
wal_keep_size = 3MB
min_wal_size = 2MB
wal_log_hints = on
wal_retrieve_retry_interval = 100ms
wal_receiver_status_interval = 1s
shared_buffers = 16MB
autovacuum = off
fsync = off
archive_mode = on
archive_command = 'test ! -e $PWD.stalled && test ! -e ../archive/%f && cp %p ../draft-%f && mv ../draft-%f ../archive/%f'
include_if_exists = 'role.conf'";

/// Keeps `$main` for the main process of the server, and `children` for its other ones.
const PRELUDE: &str = r#"main=$(head -1 $PGDATA/postmaster.pid 2>/dev/null || true)
children() { pgrep -P $main -f "$1"; }"#;

pub struct Real {
    programs: String,
    directory: PathBuf,
    writes: Vec<Child>,
    /// Sessions that hold a checkpoint or a transaction open.
    sessions: Vec<Child>,
}

impl Real {
    /// Creates a directory for the servers of these programs.
    pub fn new(programs: String) -> Real {
        let directory = std::env::temp_dir().join(format!("paceline-lab-{:x}", fastrand::u64(..)));
        let created = Command::new("install")
            .args(["-d", "-o", "postgres"])
            .args([&directory, &directory.join("archive")])
            .status();
        assert!(created.is_ok_and(|it| it.success()), "cannot create a directory for the user postgres");
        Real { programs, directory, writes: Vec::new(), sessions: Vec::new() }
    }

    /// Returns a command that runs a script as `postgres`, with the variables of one server.
    fn command(&self, at: At, script: &str) -> Command {
        let mut command = Command::new("setpriv");
        command.args([
            "--reuid=postgres",
            "--regid=postgres",
            "--clear-groups",
            "sh",
            "-ec",
            &format!("{PRELUDE}\n{script}"),
        ]);
        command.current_dir(&self.directory).env("PATH", format!("{}:/usr/bin:/bin", self.programs));
        command.env("PGDATA", self.directory.join(format!("n{at}"))).env("PGPORT", port(at).to_string());
        command.env("PGHOST", &self.directory).env("HOME", &self.directory).stdin(Stdio::null());
        command
    }

    fn read(&self, at: At, script: &str) -> Result<String, String> {
        let ended = self.command(at, script).output().expect("setpriv is installed");
        let text = |bytes| String::from_utf8_lossy(bytes).trim().to_owned();
        if ended.status.success() { Ok(text(&ended.stdout)) } else { Err(text(&ended.stderr)) }
    }

    fn run(&self, at: At, script: &str) -> String {
        self.read(at, script)
            .unwrap_or_else(|error| panic!("{script}: {error}\n{:?}", self.read(at, "tail $PGDATA.log")))
    }

    fn holds(&self, at: At, condition: &str) -> bool {
        self.read(at, &sql(&format!("SELECT {condition}"))).is_ok_and(|it| it == "t")
    }

    fn spawn(&self, at: At, text: &str) -> Child {
        let mut command = self.command(at, &format!("exec {}", sql(text)));
        command.stdout(Stdio::null()).stderr(Stdio::null()).spawn().expect("setpriv is installed")
    }

    /// Opens a session, and waits until it sleeps.
    fn hold_session(&mut self, at: At, text: &str) {
        self.sessions.push(self.spawn(at, &format!("{text} SELECT pg_sleep(99)")));
        self.await_sql(at, "EXISTS (SELECT FROM pg_stat_activity WHERE wait_event = 'PgSleep')");
    }

    fn await_sql(&mut self, at: At, condition: &str) {
        assert!((0..600).any(|_| self.holds(at, condition) || (self.wait(), false).1), "{condition}");
    }
}

fn port(at: At) -> usize {
    5432 + at
}

fn sql(text: &str) -> String {
    format!("psql -XAtq -v ON_ERROR_STOP=1 -c \"{text}\"")
}

impl Drop for Real {
    fn drop(&mut self) {
        for at in 0..3 {
            if std::thread::panicking() {
                println!(
                    "{}",
                    self.read(at, "tail -n 25 $PGDATA.log; ls $PGDATA/pg_wal/archive_status").unwrap_or_default()
                );
            }
            let _ = self.read(at, "kill -CONT $main $(children .); pg_ctl stop -m immediate");
        }
        self.writes.iter_mut().chain(&mut self.sessions).for_each(|it| drop(it.wait()));
        let _ = std::fs::remove_dir_all(&self.directory);
    }
}

impl Lab for Real {
    fn create(&mut self, at: At) {
        let settings = format!("{SETTINGS}\nunix_socket_directories = '{}'", self.directory.display());
        self.run(
            at,
            &format!("initdb -N -A trust --wal-segsize=1; cat >>$PGDATA/postgresql.conf <<'END'\n{settings}\nEND"),
        );
        self.start(at, true);
        self.run(at, &sql("CREATE TABLE t (n int); CREATE UNLOGGED TABLE u AS SELECT 1"));
    }

    fn copy(&mut self, at: At, from: At) {
        self.run(at, &format!("pg_basebackup -N -c fast -p {} -D $PGDATA", port(from)));
    }

    fn rewind(&mut self, at: At, from: At) -> bool {
        self.checkpoint(from);
        let recover =
            "rm -f $PGDATA/standby.signal $PGDATA/postmaster.pid; postgres --single --wal-keep-size=1TB postgres";
        let rewind = format!("pg_rewind -N -D $PGDATA --source-server=port={}", port(from));
        self.read(at, &format!("pg_controldata | grep -q 'state: *shut down' || {{ {recover}; }}; {rewind}"))
            .inspect_err(|why| println!("{why}"))
            .is_ok()
    }

    fn fetch(&mut self, at: At, segment: &str) {
        self.run(at, &format!("cp archive/{segment} $PGDATA/pg_wal"));
    }

    fn trim(&mut self, at: At, end: u64) {
        let (segment, offset, count) = (end >> 20, end % (1 << 20), 8192 - end % 8192);
        let file = format!("$PGDATA/pg_wal/0000000100000000{segment:08X}");
        self.run(at, &format!("dd if=/dev/zero of={file} bs=1 seek={offset} count={count} conv=notrunc"));
    }

    fn configure(&mut self, at: At, Settings { upstream, standbys }: Settings) {
        let host = self.directory.display();
        let source = upstream.map(|it| format!("host={host} port={} application_name=n{at}", port(it)));
        let names = postgresql::standby_names(&standbys.iter().flat_map(|it| format!("n{it}").parse()).collect());
        let lines =
            format!("primary_conninfo = '{}'\nsynchronous_standby_names = '{names}'", source.unwrap_or_default());
        self.run(at, &format!("cat >$PGDATA/role.conf <<'END'\n{lines}\nEND\npg_ctl reload || true"));
    }

    fn start(&mut self, at: At, is_primary: bool) {
        let (signal, wait) = if is_primary { ("rm -f", "-w") } else { ("touch", "-W") };
        self.run(
            at,
            &format!(
                "{signal} $PGDATA/standby.signal; rm -f $PGDATA/postmaster.pid; pg_ctl start {wait} -l $PGDATA.log"
            ),
        );
    }

    fn restart_in_large_transaction(&mut self, at: At, primary: At) {
        self.hold_session(primary, &format!("BEGIN; {}", "SAVEPOINT s; INSERT INTO t VALUES (-1); ".repeat(200)));
        let end = self.run(primary, &sql("CHECKPOINT; CHECKPOINT; SELECT pg_current_wal_flush_lsn()"));
        self.await_sql(at, &format!("pg_last_wal_replay_lsn() >= '{end}'"));
        self.signal(at, Signal::Stop);
        self.start(at, false);
    }

    fn signal(&mut self, at: At, signal: Signal) {
        let kill = "kill -STOP $main; all=\"$main $(children .)\"; kill -KILL $all; rm .s.PGSQL.$PGPORT.lock
            for it in $all; do while test -e /proc/$it/cwd; do sleep 0.01; done; done";
        match signal {
            Signal::Stop => self.run(at, "pg_ctl stop -m fast"),
            Signal::Kill => self.run(at, kill),
            Signal::KillInRecord => {
                // The end of a segment is flushed at once, and the rest of the record only by this process.
                let large = sql("SELECT pg_logical_emit_message(false, '', repeat('x', 2500000))");
                self.run(at, &format!("kill -STOP $(children 'walwrite[r]'); {large}; sleep 2; {kill}"))
            }
            Signal::Terminate => {
                self.hold_session(at, "");
                self.run(at, "kill $main")
            }
            Signal::Hang => self.run(at, "kill -STOP $main"),
            Signal::HoldCheckpointer => self.run(at, "kill -STOP $(children 'checkpointe[r]')"),
        };
    }

    fn promote(&mut self, at: At, skipped: &[u32]) -> u32 {
        skipped.iter().for_each(|it| drop(self.run(at, &format!("touch $PGDATA/pg_wal/{it:08X}.history"))));
        self.run(at, "pg_ctl promote");
        self.await_sql(at, "NOT pg_is_in_recovery()");
        let name = self.run(at, &sql("SELECT pg_walfile_name(pg_current_wal_insert_lsn())"));
        u32::from_str_radix(&name[..8], 16).expect("it is a segment")
    }

    fn write(&mut self, at: At) -> Write {
        let text = format!("INSERT INTO t VALUES ({})", self.writes.len());
        self.writes.push(self.spawn(at, &text));
        let waits = format!("EXISTS (SELECT FROM pg_stat_activity WHERE query = '{text}' AND wait_event = 'SyncRep')");
        self.await_sql(at, &format!("{waits} OR {} IN (TABLE t)", self.writes.len() - 1));
        self.writes.len() - 1
    }

    fn switch_segment(&mut self, at: At) -> String {
        self.run(at, &sql("SELECT pg_walfile_name(pg_switch_wal() - 1) FROM pg_logical_emit_message(false, '', '')"))
    }

    fn begin_checkpoint(&mut self, at: At) {
        // The checkpointer pauses after each of these pages.
        self.run(at, &sql("SET synchronous_commit = local; CREATE TABLE dirty AS SELECT generate_series(1, 3000)"));
        self.sessions.push(self.spawn(at, "SELECT pg_backup_start('', false)"));
        self.await_sql(at, "EXISTS (SELECT FROM pg_stat_activity WHERE wait_event = 'CheckpointWriteDelay')");
        self.signal(at, Signal::HoldCheckpointer);
    }

    fn end_checkpoint(&mut self, at: At) {
        self.run(at, "kill -CONT $(children 'checkpointe[r]')");
        self.sessions.pop().expect("it has begun").wait().expect("it is a child");
    }

    fn checkpoint(&mut self, at: At) {
        let end = "SELECT pg_terminate_backend(pid, 9000) FROM pg_stat_activity WHERE wait_event = 'PgSleep'";
        self.run(at, &format!("kill -CONT $(children 'checkpointe[r]'); {}; {}", sql(end), sql("CHECKPOINT")));
    }

    fn create_slot(&mut self, at: At) {
        self.run(at, &sql("SELECT pg_create_physical_replication_slot('slot', true)"));
    }

    fn set_archiver(&mut self, at: At, works: bool) {
        self.run(at, if works { "rm $PGDATA.stalled; pg_ctl reload" } else { "touch $PGDATA.stalled" });
    }

    fn mark_ready(&mut self, at: At, segment: &str) {
        self.run(
            at,
            &format!("cd $PGDATA/pg_wal/archive_status; rm -f {segment}.done; touch {segment}.ready; pg_ctl reload"),
        );
    }

    fn wait(&mut self) {
        std::thread::sleep(Duration::from_millis(100));
    }

    fn is_acknowledged(&mut self, write: Write) -> bool {
        self.writes[write].try_wait().is_ok_and(|it| it.is_some_and(|status| status.success()))
    }

    fn has(&mut self, at: At, write: Write) -> bool {
        self.holds(at, &format!("{write} IN (TABLE t)"))
    }

    fn has_unlogged_rows(&mut self, at: At) -> bool {
        self.run(at, &sql("SELECT count(*) FROM u")) != "0"
    }

    fn has_segment(&mut self, at: At, segment: &str) -> bool {
        self.directory.join(format!("n{at}/pg_wal/{segment}")).exists()
    }

    fn is_archived(&mut self, file: &str) -> bool {
        self.directory.join("archive").join(file).exists()
    }

    fn archiver_fails(&mut self, at: At) -> bool {
        self.holds(at, "last_failed_time > coalesce(last_archived_time, '-infinity') FROM pg_stat_archiver")
    }

    fn runs(&mut self, at: At) -> bool {
        self.read(at, "test -e /proc/$main/cwd").is_ok()
    }

    fn is_open(&mut self, at: At) -> bool {
        self.read(at, "pg_isready -t 2").is_ok()
    }

    fn is_streaming(&mut self, at: At) -> bool {
        // A receiver has this status for a moment even if the primary then refuses it.
        let receiver = sql("SELECT pid FROM pg_stat_wal_receiver WHERE status = 'streaming'");
        self.read(at, &format!("first=$({receiver}); sleep 0.3; test -n \"$first\" -a \"$first\" = \"$({receiver})\""))
            .is_ok()
    }

    fn ends(&mut self, at: At) -> (u64, u64) {
        let read =
            |kind| self.run(at, &sql(&format!("SELECT coalesce(pg_last_wal_{kind}_lsn(), '0/0') - '0/0'"))).parse();
        (read("replay").expect("it is a number"), read("receive").expect("it is a number"))
    }
}
