//! Rings on a virtual clock, with the rules that each step must keep. Tests of single situations are in `tests/`, and
//! `main.rs` runs random faults.

#![expect(clippy::print_stdout, clippy::disallowed_methods, reason = "a replay reads a file and prints its steps")]

pub mod checks;
mod host;
pub mod network;
#[cfg(test)]
mod tests;
pub mod world;
