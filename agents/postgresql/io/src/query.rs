//! SQL of the agent.

use super::links::Links;
use super::psql::Psql;
use super::settings::Settings;
use super::{Error, Result, access, server};
use postgresql::{Endpoint, History, Lsn, Position, PrimaryLog, SlotChange, State};
use serde::de::DeserializeOwned;
use std::time::Duration;

/// Role with which the instances connect to each other.
pub(super) const ROLE: &str = "paceline";

/// Timeout of a query that only reads.
const TIMEOUT: Option<Duration> = Some(Duration::from_secs(5));

/// Returns the parameters for a connection to another instance. It ends within seconds when that host is lost.
pub(super) fn connection_string(settings: &Settings, Endpoint { host, port }: &Endpoint, application: &str) -> String {
    format!(
        "host='{}' port={port} user={ROLE} passfile='{}' dbname=postgres application_name='{application}' connect_timeout=2 \
         keepalives_idle=2 keepalives_interval=1 keepalives_count=3 {} {}",
        host.replace(['\'', '\\', '\n'], ""),
        settings.password_file.display(),
        access::protection(settings),
        settings.authentication
    )
}

/// Returns these parameters for anything but the replication of this instance.
pub(super) fn tool_connection(settings: &Settings, endpoint: &Endpoint) -> String {
    connection_string(settings, endpoint, &format!("agent on {}", settings.node))
}

fn local_connection(settings: &Settings) -> Result<String> {
    let directory = server::socket_directory(settings).ok_or(Error::NotReady)?;
    Ok(format!("host='{directory}' port={} dbname=postgres application_name='agent of paceline'", settings.port))
}

fn parse<T: DeserializeOwned>(line: Option<&String>) -> Result<T> {
    serde_json::from_str(line.map_or("", String::as_str)).map_err(|error| Error::Reply(error.to_string()))
}

/// Returns `true` if the server accepts a new client, or refuses it only because it has too many.
pub(super) fn replies(settings: &Settings) -> bool {
    local_connection(settings).is_ok_and(|connection| {
        let status = settings.command("pg_isready").args(["--quiet", "--dbname", &connection]).status();
        status.is_ok_and(|it| it.success())
    })
}

/// Sessions on the server of this instance.
pub(super) struct Sessions {
    settings: Settings,
    /// An ordinary session, and one for commands of the replication protocol.
    open: [Option<Psql>; 2],
}

impl Sessions {
    pub(super) fn new(settings: Settings) -> Sessions {
        Sessions { settings, open: [None, None] }
    }

    fn run_in(&mut self, is_replication: bool, script: &str, timeout: Option<Duration>) -> Result<Vec<String>> {
        let (place, option) =
            (&mut self.open[usize::from(is_replication)], if is_replication { " replication=database" } else { "" });
        let mut psql = place
            .take()
            .map_or_else(|| Psql::start(&self.settings, &(local_connection(&self.settings)? + option)), Ok)?;
        psql.run(script, timeout).inspect(|_| *place = Some(psql))
    }

    pub(super) fn run(&mut self, script: &str) -> Result<Vec<String>> {
        self.run_in(false, script, TIMEOUT)
    }

    /// Ends the session of [`Sessions::read_end`], which monitoring tools would take for a standby.
    pub(super) fn close_replication(&mut self) {
        self.open[1] = None;
    }

    /// Returns the only value that a script prints.
    pub(super) fn read_json<T: DeserializeOwned>(&mut self, script: &str) -> Result<T> {
        parse(self.run(script)?.first())
    }

    pub(super) fn read_state(&mut self) -> Result<State> {
        let rows = self.run(include_str!("state.sql"))?;
        Ok(State { lsn: parse(rows.get(1))?, ..parse(rows.first())? })
    }

    /// Returns the system identifier and the end of the log: the later of the replayed and the received WAL.
    pub(super) fn read_end(&mut self) -> Result<(u64, Position)> {
        parse_identity(&self.run_in(true, IDENTIFY, TIMEOUT)?.concat())
    }

    /// Promotes the server, which first replays all its WAL. Returns the start of the new timeline.
    pub(super) fn promote(&mut self) -> Result<Position> {
        // A promotion waits for this process, which may wait for the lost primary.
        let _ =
            self.run("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE backend_type = 'slotsync worker';");
        // With its own wait, it would check only ten times per second.
        self.settings.run_on(&self.settings.data, "pg_ctl", &["promote", "--no-wait"])?;
        let script = "DO 'BEGIN WHILE pg_is_in_recovery() LOOP PERFORM pg_sleep(0.002); END LOOP; END';";
        // The server may accept no connections yet, or cancel the query for its replay.
        while self.run_in(false, script, None).is_err() {
            server::postmaster(&self.settings).ok_or(Error::Ended)?;
            std::thread::sleep(Duration::from_millis(50));
        }
        let timeline = self.read_end()?.1.timeline;
        self.close_replication();
        let file = super::directory::history_file(&self.settings, timeline);
        Ok(Position { timeline, lsn: History::start_of_last(&file) })
    }

    /// Changes slots. A failure does not prevent the other changes.
    pub(super) fn change_slots(&mut self, changes: Vec<(String, SlotChange)>) -> Result {
        let results = changes.into_iter().map(|(name, change)| {
            let name = name.replace(|it: char| !it.is_ascii_alphanumeric(), "_");
            self.run(&match change {
                SlotChange::Create { keeps_wal } => {
                    format!("SELECT pg_create_physical_replication_slot('{name}', {keeps_wal});")
                }
                SlotChange::Advance(lsn) => format!("SELECT pg_replication_slot_advance('{name}', '{lsn}');"),
                SlotChange::Drop => format!("SELECT pg_drop_replication_slot('{name}');"),
            })
        });
        Vec::from_iter(results).into_iter().try_for_each(|it| it.map(drop))
    }

    /// Creates or updates [`ROLE`], with the rights that a rewind needs.
    pub(super) fn create_role(&mut self) -> Result {
        let password = self.settings.password.replace('\\', "\\\\").replace('\'', "''");
        self.run(&include_str!("role.sql").replace(":password", &format!("E'{password}'"))).map(drop)
    }
}

/// Command of the replication protocol for [`parse_identity`].
const IDENTIFY: &str = "IDENTIFY_SYSTEM;";

fn parse_identity(row: &str) -> Result<(u64, Position)> {
    let mut fields = row.split('|');
    let mut read = || {
        Some((
            fields.next()?.parse().ok()?,
            Position { timeline: fields.next()?.parse().ok()?, lsn: Lsn::parse(fields.next()?)? },
        ))
    };
    read().ok_or_else(|| Error::Reply(row.to_owned()))
}

/// Runs a script on another instance, in a connection for this `kind` of replication. These are still free when clients
/// use all others.
fn run_remote(settings: &Settings, endpoint: &Endpoint, kind: &str, script: &str) -> Result<Vec<String>> {
    Psql::start(settings, &format!("{} replication={kind}", tool_connection(settings, endpoint)))?.run(script, TIMEOUT)
}

/// Reads the log of a server, if it is a primary.
pub(super) fn read_primary_log(settings: &Settings, endpoint: &Endpoint) -> Result<Option<PrimaryLog>> {
    // Each kind has its own rules in `pg_hba.conf`, and a standby needs both.
    let (system, end) = parse_identity(&run_remote(settings, endpoint, "true", IDENTIFY)?.concat())?;
    let file = format!("encode(pg_read_binary_file('pg_wal/{}'), 'escape')", History::file_name(end.timeline));
    let script = format!(
        "SELECT json_build_array(pg_is_in_recovery(), {}, pg_size_bytes(current_setting('wal_segment_size')),
             array_agg(name))
         FROM pg_ls_dir('pg_wal', true, false) name WHERE length(name) = 24;",
        if end.timeline == 1 { "''" } else { &file }
    );
    let (is_standby, file, size, names): (bool, String, u64, _) =
        parse(run_remote(settings, endpoint, "database", &script)?.first())?;
    let history = History::parse(&file, end);
    Ok((!is_standby).then(|| PrimaryLog { system, oldest: history.oldest_in(&names, size), history }))
}

/// Reads the major version of another instance, and the directories of its tablespaces.
pub(super) fn read_tablespaces(settings: &Settings, endpoint: &Endpoint) -> Result<(u32, Links)> {
    let script = "SELECT json_build_array(current_setting('server_version_num')::int / 10000,
            coalesce(jsonb_object_agg('pg_tblspc/' || oid, pg_tablespace_location(oid)), '{}'))
        FROM pg_tablespace WHERE pg_tablespace_location(oid) LIKE '/%';";
    parse(run_remote(settings, endpoint, "database", script)?.first())
}

/// Makes this or an `other` instance write a checkpoint, and waits for its end.
pub(super) fn request_checkpoint(settings: &Settings, other: Option<&Endpoint>) -> Result {
    let connection = other.map_or_else(|| local_connection(settings), |it| Ok(tool_connection(settings, it)))?;
    Psql::start(settings, &connection)?.run("CHECKPOINT;", None).map(drop)
}
