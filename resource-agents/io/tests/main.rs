//! Tests with real processes, agents, addresses and containers.

#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]
#![allow(clippy::print_stdout, reason = "tests print what they have measured")]

mod containers;
mod debian;
mod executor;
mod exits;
mod hostile;
mod node;
mod processes;
mod scratch;
mod services;
