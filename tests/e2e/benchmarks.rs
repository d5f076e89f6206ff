//! Measurements for `cargo xtask bench`.

pub mod remote_speed;
pub mod speed;
pub mod status;
