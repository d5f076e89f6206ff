//! Tests that run the program `paceline`.

#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

mod check;
mod documents;
mod pcs;
mod sandbox;
mod transcripts;
