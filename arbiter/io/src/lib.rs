//! `paceline-arbiter`, a service that votes in many clusters without being a member, and the client for their nodes.
//!
//! The `arbiter` crate makes the decisions. This crate has the QUIC connections (quinn on tokio, since the ring does
//! not depend on their speed), the files in the state directory, and the control socket.

mod client;
mod control;
mod join;
mod registry;
mod service;
mod tls;
mod wire;

pub use client::{ArbiterConnection, ArbiterEvent, ArbiterOptions};
pub use control::{ArbiterStatus, ClusterStatus, send_request};
pub use join::join;
pub use registry::{Registry, RegistryError};
pub use service::serve;
