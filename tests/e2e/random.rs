//! Random faults and cluster files on real daemons (`cargo xtask chaos`).

mod answers;
pub mod chaos;
pub mod drawn;
