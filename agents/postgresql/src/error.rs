//! Errors of the agent. Their texts are for operators, and follow words such as "does not replicate:".

use config::NodeId;
use std::path::PathBuf;

/// Result of an action or a step.
pub type Result<T = ()> = std::result::Result<T, Error>;

/// Reason why an action or a step has failed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[expect(missing_docs, reason = "each variant has its text")]
pub enum Error {
    #[error("cannot {action} {}: {cause}", path.display())]
    File { action: &'static str, path: PathBuf, cause: String },
    /// Message of one of PostgreSQL's programs.
    #[error("{0}")]
    Program(String),
    /// Message of the daemon, or of another process of the agent.
    #[error("{0}")]
    Cluster(String),
    #[error("unexpected reply of the server: {0}")]
    Reply(String),

    #[error("`{0}` must be {1}")]
    Parameter(&'static str, &'static str),
    #[error("only a cluster can call this agent")]
    NoCluster,
    #[error("a remote node cannot record a promotion")]
    RemoteNode,
    #[error("the cluster has no plan yet")]
    NoPlan,
    #[error("there is no unprivileged user {0}; is PostgreSQL installed?")]
    NoUser(String),
    #[error("{0}; install PostgreSQL, or set `bindir`")]
    NotInstalled(Box<Error>),
    #[error("{0} is too old: the agent needs version {1}")]
    TooOld(String, u32),
    #[error("{} must belong to the user of PostgreSQL: new copies are made there", .0.display())]
    ForeignParent(PathBuf),
    #[error("{} is a mount point; use a directory inside of it", .0.display())]
    MountPoint(PathBuf),
    #[error("PostgreSQL refuses `{0}`: {1}")]
    Refused(&'static str, String),

    #[error("the server was started outside of the cluster, or its supervisor was killed")]
    NoSupervisor,
    #[error("the supervisor of the server does not reply")]
    SilentSupervisor,
    #[error("the server accepts no connections yet")]
    NotReady,
    #[error("the server accepts no new clients")]
    Silent,
    #[error("the server has ended, or lost its data directory")]
    Ended,
    #[error("the server does not start: {0}")]
    NoStart(String),
    #[error("the server cannot be killed; its disk may hang")]
    Unkillable,
    #[error("the role of the server was changed outside of the cluster")]
    ChangedRole,
    #[error("{0} was promoted later")]
    Superseded(NodeId),

    #[error("the control file is damaged, or belongs to another version")]
    DamagedControl,
    #[error("{} is neither empty nor a data directory; check `datadir`", .0.display())]
    NoDataDirectory(PathBuf),
    #[error("a rewind or copy was interrupted, and there is no primary to copy")]
    InterruptedRepair,
    #[error("{} belongs to another data directory; move it away", .0.display())]
    ForeignTablespace(PathBuf),
    #[error("the tablespace {} is inside the data directory, which a copy replaces; move it out", .0.display())]
    NestedTablespace(PathBuf),
    #[error("it has another database than the last primary")]
    OtherDatabase,
    #[error("it was promoted outside of the cluster, which also prevents a failover")]
    PromotedByHand,
    #[error(
        "it has writes that the primary has lost, as after a restore of a disk. To keep them in place of all that \
         the primary has written since, ban the database from the other nodes, and force a promotion here"
    )]
    PrimaryLostWrites,
    #[error("it was prepared for a restore, so no instance is promoted")]
    PreparedRestore,
    #[error("it was prepared for a restore, but another instance has become the primary")]
    LateRestore,
    #[error("{0}. To get a copy of the primary, rename {path} there", path = .1.display())]
    NeedsCopy(Box<Error>, PathBuf),
    #[error("it needs {0}, but is unmanaged")]
    Unmanaged(&'static str),
    #[error("{0} is running")]
    Repairing(&'static str),
    #[error("{0} is running, after {1}")]
    RepairingAgain(&'static str, Box<Error>),
    #[error("{0} failed: {1}")]
    FailedRepair(&'static str, Box<Error>),

    #[error("there is no primary")]
    NoPrimary,
    #[error("cannot use the primary on {0}: {1}")]
    UnusablePrimary(NodeId, Box<Error>),
    #[error("{0}. There, the agent's role needs scram-sha-256 in its first rule of pg_hba.conf, and for its password")]
    UnprovenServer(String),
    #[error("the server on {0} is not the recorded primary")]
    WrongPrimary(NodeId),
    #[error("the server recovers, or waits for the end of a large transaction on the primary")]
    Recovering,
    #[error("it must restart, because the primary has higher limits, such as `max_connections`")]
    LowLimits,
    #[error("the server does not accept its configuration files")]
    NotConfigured,
    #[error("the replay is paused. To continue it, run there: SELECT pg_wal_replay_resume()")]
    PausedReplay,
    #[error("the replay stands still")]
    StalledReplay,
    #[error("the server receives no WAL")]
    NoWal,

    #[error("is not promoted: {0}")]
    NotPromoted(String),
    #[error("cannot record the promotion: {0}")]
    NotRecorded(Box<Error>),
    #[error("the server does not report its position")]
    NoPosition,
    #[error("cannot fetch the last writes from {0}")]
    NotFetched(NodeId),
    #[error("instances that may have the last writes do not report")]
    NoReports,
}

impl Error {
    /// Returns the text, with the command for the log of the service if that has the cause.
    #[must_use]
    pub fn describe(&self, service: &str) -> String {
        use Error::{Ended, NoStart, NoWal, NotConfigured, Recovering, StalledReplay};
        match self {
            Ended | NoStart(_) | NoWal | NotConfigured | Recovering | StalledReplay => {
                format!("{self}. See: paceline logs {service}")
            }
            _ => self.to_string(),
        }
    }

    /// Converts an error of the daemon, or of a connection to another process of the agent.
    pub fn of_cluster(error: impl ToString) -> Error {
        Error::Cluster(error.to_string())
    }
}
