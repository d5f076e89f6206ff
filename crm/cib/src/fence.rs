//! Fencing: requests, their results, and what is known about devices.

pub(crate) mod delay;
pub(crate) mod fencings;
pub(crate) mod limit;
pub(crate) mod off_reports;
pub(crate) mod power_on;
pub(crate) mod readiness;
pub(crate) mod request;
pub(crate) mod unfencing;
pub(crate) mod unstable;
