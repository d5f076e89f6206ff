//! Random faults and cluster files on real daemons (`cargo xtask chaos`).

pub mod chaos;
pub mod drawn;
