//! Tests of the scheduler with CIBs of Pacemaker: small cases and random clusters.

#![allow(clippy::disallowed_methods, clippy::disallowed_types, reason = "these tests read files and measure time")]
#![allow(clippy::print_stdout, clippy::print_stderr, reason = "tests print what they have counted")]

mod golden;
mod import;
mod malformed;
mod random;
mod rest;
mod schema;
mod simulate;
