//! Fencing of lost or unclean nodes: requests ([`FencingRequest`]), attempts ([`FencingAttempt`]), and the state
//! machine that makes the attempts ([`Fencer`]).

pub mod agent;
pub mod check;
mod description;
mod fencer;
mod history;
pub mod ipmi;
mod level;
mod off_report;
mod power;
pub mod redfish;
mod request;
pub mod sbd;
mod switch_on;
mod unfencing;
pub mod watchdog;

pub use check::DeviceCheck;
pub use description::{Description, RebootMethod};
pub use fencer::{Fencer, FencerOptions, Input, Output, Situation};
pub use history::{HISTORY_LIMIT, History, HistoryEntry};
pub use level::{PlannedAttempt, attempts_per_round, may_start_attempt, next_attempt};
pub use off_report::{OffReport, POWER_DOWN_TIME, ReportSource, barred_because, describe_wrong_state, wiring};
pub use power::{Power, PowerRequest};
pub use request::{FencingAttempt, FencingPurpose, FencingRequest, RequestId};
pub use switch_on::{OnAttempt, OnCall, OnPurpose};
pub use unfencing::{Unfencing, UnfencingMode, describe_lost_access};
