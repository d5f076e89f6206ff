//! The agent `postgresql` on hosts with systemd, with a client that writes all the time.

mod backup;
pub mod bench;
pub mod database;
pub mod faults;
pub mod guide;
pub mod hostile;
pub mod production;
pub mod random;
pub mod sites;
mod subscriber;
pub mod tls;
pub mod usage;
pub mod writer;

pub use database::{FILES, FILES_18, FILES_OF_TOOLS};
