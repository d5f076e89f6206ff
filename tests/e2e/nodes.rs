//! Tests of membership and replication: nodes join, fail and return.

pub mod addresses;
pub mod arbiter;
pub mod blackout;
pub mod change;
pub mod daemon_restart;
pub mod disk;
pub mod failover;
pub mod joining;
pub mod machines;
pub mod pause;
pub mod reboot;
pub mod recovery;
pub mod releases;
pub mod remote;
pub mod remote_hosts;
pub mod ring;
pub mod stored;
pub mod terms;
