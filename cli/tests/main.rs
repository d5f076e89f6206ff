//! Tests that run the program `paceline`.

#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]
#![allow(clippy::print_stdout, reason = "skipped tests are reported")]

mod check;
mod documents;
mod pcs;
mod sandbox;
mod transcripts;
