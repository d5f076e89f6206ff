//! Tests that run the commands in the documents.

pub mod ansible;
pub mod book;
pub mod documents;
pub mod operations;
pub mod package;
pub mod pcs;
pub mod quickstart;
pub mod stacks;
pub mod takeover;
