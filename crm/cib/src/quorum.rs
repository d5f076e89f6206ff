//! Quorum: whose votes count, and what happens without a majority.

pub(crate) mod electorate;
pub(crate) mod forced;
pub(crate) mod two_node;
