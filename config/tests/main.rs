//! Tests that read files: cluster files with their problems, and the reference.

#![allow(clippy::disallowed_methods, reason = "these tests read and rewrite files, and measure time")]

mod cases;
mod fuzz;
mod recorded;
mod reference;
