//! Views of a cluster: the text that commands print ([`render`]), `paceline monitor`, `paceline console`, and the
//! picture of `paceline graph`.

pub mod console;
pub mod monitor;
mod overview;
pub mod picture;
pub mod render;

pub use overview::state_label;
