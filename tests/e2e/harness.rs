//! Test harness: sandboxes, hosts, boards and clients.

pub mod answers;
pub mod boards;
pub mod client;
pub mod debian_13;
pub mod echo;
pub mod fence;
pub mod hosts;
pub mod init;
pub mod machines;
pub mod observer;
pub mod pacemaker;
pub mod page;
pub mod programs;
pub mod registry;
pub mod runner;
pub mod sandbox;
pub mod systemd_host;
pub mod watch;
