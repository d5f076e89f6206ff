//! Rings on a virtual clock, with the rules that each step must keep. Tests of single situations are in `tests/`, and
//! `main.rs` runs random faults.

pub mod checks;
mod host;
pub mod network;
#[cfg(test)]
mod tests;
pub mod world;
