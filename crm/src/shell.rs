//! Types for the shells of both members and remote nodes: time, clients, and the end of the daemon.

use std::time::Instant;

/// Current time on both clocks. Most decisions use `at`; `wall_ms` is for displayed timestamps, failure timeouts and
/// rules.
#[derive(Clone, Copy, Debug)]
pub struct Moment {
    /// Monotonic clock.
    pub at: Instant,
    /// Wall clock, milliseconds since 1970.
    pub wall_ms: u64,
}

/// Identifies a connection to the control socket.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Serialize, serde::Deserialize)]
pub struct ClientId(pub u64);

/// Kind of the end of a daemon.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StopKind {
    /// The node has left the cluster, as requested.
    Left,
    /// The node failed. A restart may help.
    Failed,
    /// The service manager must start the installed program. The services of the node continue to run.
    Restart,
}
