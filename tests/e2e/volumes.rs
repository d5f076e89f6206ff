//! Replicated volumes on emulated machines, with the real DRBD, and their imitation in a sandbox.

pub mod bench;
mod client;
pub mod guide;
pub mod random;
pub mod sandbox;
mod site;

use crate::harness::machines;

/// Files that the tests on emulated machines require.
pub const FILES: &[&str] = &[machines::QEMU, machines::QEMU_IMG, machines::MMDEBSTRAP];
