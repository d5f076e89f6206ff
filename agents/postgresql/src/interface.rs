//! Inputs and outputs of an [`Instance`](crate::Instance).
//!
//! The shell runs outputs in order. If one has a result, that is passed before any other input, unless its comment says
//! "later".

use crate::{
    Archive, Endpoint, Error, Handover, History, LocalSlots, Look, Lsn, Marks, Nodes, Observation, OfPrimary, Position,
    Record, Repair, Report, Result, SlotChange, Snapshot,
};
use config::NodeId;
use std::collections::BTreeSet;
use std::path::PathBuf;

/// Parameters of an instance that decisions need.
#[derive(Clone, Debug)]
pub struct Options {
    /// Name of the service.
    pub name: String,
    /// Node of the instance.
    pub node: NodeId,
    /// Data directory, for messages.
    pub data: PathBuf,
    /// Port of the server.
    pub port: u16,
    /// `true` if writes do not wait while there is no standby.
    pub continues_alone: bool,
}

/// Random number of a request.
pub type RequestId = u64;

/// Operation of the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Request {
    /// Reply when the state of the data is known.
    Start,
    /// Use the new parameters that the shell has got.
    Reload,
    /// Become the primary.
    Promote,
    /// Shut the server down, and become a standby.
    Demote,
}

/// Event for an instance.
#[derive(Debug)]
pub enum Input {
    /// The deadline has passed, or the cluster has had an event.
    Wake,
    /// The main process of the server has ended.
    ServerEnded,
    /// The cluster runs an operation.
    Request(RequestId, Request),
    /// Result of [`Output::ReadCluster`]; `None` if the daemon does not reply.
    Cluster(Option<Snapshot>),
    /// Result of [`Output::ReadManaged`].
    Managed(bool),
    /// Result of [`Output::Observe`].
    Observed(Observation),
    /// Result of [`Output::Start`]: `true` if the server has got higher limits than its configuration has.
    Started(Result<bool>),
    /// Result of [`Output::Repair`]. After a restore, it has the state of the archive.
    Repaired(Result<Option<Archive>>),
    /// Result of [`Output::Store`].
    Stored(Result),
    /// Result of [`Output::Promote`] or [`Output::Resume`]: the log up to the point at which writes begin.
    Promoted(Result<History>),
    /// The checkpoint with this number is written, or has failed.
    Checkpointed(u64, Result),
    /// Result of [`Output::ShutDown`].
    ShutDown(Result, Remains),
    /// Result of [`Output::Publish`]: `true` if the cluster has the report.
    Published(bool),
    /// An output without a result has failed.
    Failed(Chore, Error),
}

/// Output whose failure a later step repairs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Chore {
    /// [`Output::Configure`].
    Configuration,
    /// [`Output::ChangeSlots`], or their publication.
    Slots,
    /// [`Output::Mark`].
    Marks,
}

/// Last state of a server that was shut down.
#[derive(Debug, Default)]
pub struct Remains {
    /// Slots just before the shutdown.
    pub slots: Option<LocalSlots>,
    /// Start of its last checkpoint record.
    pub checkpoint: Lsn,
    /// Files that are marked as ready for the archive.
    pub ready: BTreeSet<String>,
}

/// Work for the shell.
#[derive(Debug)]
pub enum Output {
    /// Read the attributes of the cluster.
    ReadCluster,
    /// Find out if the cluster certainly manages this instance now.
    ReadManaged,
    /// Read the state of the server.
    Observe(Look),
    /// Write the configuration, and reload the server if that changes it.
    Configure(Replicating),
    /// Make the server read its configuration. A standby then tries to connect, and the archiver to copy, at once.
    Reload,
    /// Remove these settings from `postgresql.auto.conf`.
    ResetSettings(Vec<String>),
    /// Continue a paused replay.
    ResumeReplay,
    /// Change slots. A failure does not prevent the other changes.
    ChangeSlots(Vec<(String, SlotChange)>),
    /// Write the record that standbys need for their copies of logical slots.
    LogSnapshot,
    /// Change marks in `pg_wal/archive_status`.
    Mark(Marks),
    /// End the present segment, so that the archiver gets a file.
    SwitchSegment,
    /// Write a checkpoint with this number. The result comes later.
    Checkpoint(u64),
    /// Start the server as a standby.
    Start {
        /// `true` to use the limits of the primary if they are higher, and the last valid rules for clients.
        is_retry: bool,
    },
    /// Shut the server down, and repair its data. The result comes later.
    Repair(Repair),
    /// Let a quorum store the record.
    Store(Record),
    /// Promote the server. It first replays all its WAL.
    Promote {
        /// Configuration for the primary.
        replicating: Replicating,
        /// Timelines that it must not use.
        skipped: std::ops::Range<u32>,
        /// `true` to restart it afterwards, with the limits of its configuration. Only a primary can lower them.
        must_restart: bool,
    },
    /// Start a [stopped primary](crate::LastRole) on its timeline, with this configuration. Its log has this end.
    Resume(Replicating, Position),
    /// End the server, if possible with a checkpoint that its standbys receive.
    ShutDown,
    /// Delete the permission to force a promotion.
    EndForce,
    /// Set the attributes of this instance, and the result of its monitors.
    Publish(Publication),
    /// Store this on the disk.
    Keep(Handover),
    /// End an operation.
    Reply(RequestId, Result),
    /// Write a line to the log of the host.
    Log(String),
}

/// Settings of the replication.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Replicating {
    /// Instance from which a standby gets its WAL, and whether it has a slot there.
    From(Option<Endpoint>, bool),
    /// Standbys of which one confirms each write, and slots that logical consumers do not overtake, if they exist.
    To(Nodes, Vec<String>),
}

/// State of an instance for the cluster.
#[derive(Clone, Debug)]
pub struct Publication {
    /// Report for the other instances, and for `status`.
    pub report: Report,
    /// Promotion score, if the instance may be promoted.
    pub score: Option<u32>,
    /// State of a primary.
    pub shared: OfPrimary,
    /// `true` if it has the role of the primary.
    pub is_primary: bool,
    /// Reason for which the cluster must restart the instance.
    pub failure: Option<String>,
}
