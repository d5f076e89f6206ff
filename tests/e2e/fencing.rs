//! Tests of fence devices and watchdogs.

pub mod devices;
pub mod emulators;
pub mod ipmi;
pub mod port;
pub mod redfish;
pub mod sbd;
pub mod shared_disk;
pub mod two_nodes;
pub mod watchdogs;
