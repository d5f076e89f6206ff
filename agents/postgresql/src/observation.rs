//! State of the server and its files, as the shell reads it.

use crate::{ArchiverState, DatabaseRisk, Digests, Endpoint, History, LocalSlots, Lsn, Position, PrimaryLog, Result};
use serde::Deserialize;

/// Parts of an [`Observation`] that take too long for each step.
#[derive(Clone, Debug, Default)]
pub struct Look {
    /// `true` to try a new connection.
    pub new_client: bool,
    /// `true` for [`Observation::end`]. If a standby accepts no connections, for [`Database::end`].
    pub end: bool,
    /// `true` for [`Observation::content`].
    pub content: bool,
    /// Server for [`Observation::primary`].
    pub primary: Option<Endpoint>,
    /// `true` for [`Observation::inspection`].
    pub inspection: bool,
    /// Timeline of a primary, and the failures of its archiver so far. After a further one with a segment of an earlier
    /// timeline, the shell finds out [`ArchiverState::is_duplicate`].
    pub archiver: Option<(u32, u64)>,
}

/// State of an instance. It is read after that of the cluster.
#[derive(Debug)]
pub struct Observation {
    /// State of the server.
    pub server: Server,
    /// System identifier of an open server, and the end of its log: the later of the replayed and the received WAL.
    pub end: Option<Result<(u64, Position)>>,
    /// Content of the data directory.
    pub content: Option<Result<Content>>,
    /// Log of the server that should be the primary; `None` inside if it is a standby.
    pub primary: Option<Result<Option<PrimaryLog>>>,
    /// Risks of the disks and of the configuration.
    pub inspection: Option<Inspection>,
    /// Part of the running repair that is done, in percent.
    pub percent: Option<u8>,
}

/// State of the main process of the server.
#[derive(Debug)]
pub enum Server {
    /// The process does not run: not yet, or no more.
    Absent,
    /// The process has ended with this last message.
    Ended(String),
    /// The server shuts down. After SIGTERM, it refuses new clients until all others have left.
    Stopping,
    /// The server accepts no new client: it recovers, or hangs.
    Closed,
    /// The server has accepted connections, and this is the result of a query.
    Open(Result<State>),
}

/// State of a running server.
#[derive(Clone, Debug, Default, Deserialize)]
pub struct State {
    /// `true` if it is in recovery.
    pub is_standby: bool,
    /// Settings of the agent that `ALTER SYSTEM` has replaced.
    pub overridden: Vec<String>,
    /// Settings with which acknowledged writes can be lost.
    pub unsafe_settings: Option<String>,
    /// Value of `synchronous_standby_names`.
    pub standby_names: String,
    /// Value of `primary_conninfo`.
    pub upstream: String,
    /// `true` if that is the last one that the agent has chosen.
    #[serde(skip)]
    pub uses_upstream: bool,
    /// Connections of standbys, oldest first.
    pub senders: Vec<Sender>,
    /// Timeline that a standby receives now.
    pub received_timeline: Option<u32>,
    /// `true` if a standby has replayed all its WAL, and gets no more.
    pub lacks_wal: bool,
    /// End of the received WAL. After a start, this is `None` until all WAL on the disk is replayed, and then too low.
    pub received: Option<Lsn>,
    /// `true` if the replay is paused.
    pub is_paused: bool,
    /// `true` if that is because the primary has higher limits, such as `max_connections`.
    #[serde(skip)]
    pub has_low_limits: bool,
    /// Time of the last replayed commit.
    pub last_commit: Option<String>,
    /// Replication slots of this server.
    pub slots: LocalSlots,
    /// State of the archiver, if this is a primary that archives its WAL.
    pub archiver: Option<ArchiverState>,
    /// Size of a WAL segment, in bytes.
    pub segment_size: u64,
    /// End of the flushed WAL of a primary, or the replayed WAL of a standby. It is read after all other fields.
    #[serde(skip)]
    pub lsn: Lsn,
}

/// Connection of a standby to this server.
#[derive(Clone, Debug, Deserialize)]
pub struct Sender {
    /// Name of the application: for an instance, that of its node.
    pub name: String,
    /// `true` once it has caught up.
    pub is_streaming: bool,
    /// `true` if it can confirm writes.
    pub may_confirm: bool,
    /// End of the log on its disk.
    pub flushed: Option<Lsn>,
    /// End of the log that it has replayed.
    pub replayed: Option<Lsn>,
}

/// Content of a data directory.
#[derive(Debug)]
pub enum Content {
    /// The directory is missing or empty.
    Empty,
    /// A rewind, or the last step of a copy, was interrupted.
    Damaged,
    /// Backup that an operator has prepared for a restore.
    Backup,
    /// Files that are no database.
    Other,
    /// Database of any cluster.
    Database(Database),
}

/// Role in which a database has last run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LastRole {
    /// Standby, or a new copy.
    Standby,
    /// Primary that has written a last checkpoint.
    StoppedPrimary,
    /// Primary whose crash recovery has not ended.
    CrashedPrimary,
}

/// Database in a data directory.
#[derive(Debug)]
pub struct Database {
    /// System identifier.
    pub system: u64,
    /// Role in which it has last run.
    pub last_role: LastRole,
    /// Log up to which the data files may have changes. That on the disk can be longer. After a rewind, it is shorter.
    pub applied: History,
    /// End of the last complete record on the disk, unless the server is open or the data files need more. It is read
    /// for a stopped primary, and with [`Look::primary`] or [`Look::end`].
    pub end: Option<Position>,
    /// Start of the first missing segment that the server needs before it can open, as after a rewind.
    pub gap: Option<Lsn>,
    /// Size of the tables, in bytes. It is read with [`Look::primary`], like the next field.
    pub size: u64,
    /// `true` if it has a `restore_command`.
    pub has_archive: bool,
}

/// Risks of the disks and of the configuration.
#[derive(Clone, Debug, Default)]
pub struct Inspection {
    /// Risks of the configuration files.
    pub risks: Vec<DatabaseRisk>,
    /// Settings in these files.
    pub digests: Digests,
    /// Disk that is almost full.
    pub low_space: Option<LowSpace>,
}

/// Directory of an instance whose disk is almost full.
#[derive(Clone, Debug)]
pub struct LowSpace {
    /// Path of the directory.
    pub directory: String,
    /// `true` if tables can no longer grow.
    pub is_full: bool,
}
