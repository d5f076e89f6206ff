//! Interface between the daemon and its clients: requests and replies ([`control`]), and the data in them.
//!
//! [`summary`], [`event`], [`incident`] and [`problem`] are for operators. The other types are also in the CIB.

pub mod alert;
mod attribute;
pub mod audit;
mod author;
pub mod control;
pub mod event;
mod expected_result;
mod forced_quorum;
mod founding;
pub mod health;
mod host_report;
pub mod image;
pub mod incident;
mod job;
pub mod outages;
mod outdated_copy;
mod override_edit;
pub mod problem;
pub mod query;
mod readiness;
mod reboot;
mod refused_change;
pub mod replication;
mod reported_risk;
mod resource_list;
mod revision;
pub mod risk;
mod secret;
pub mod summary;
mod text;
pub mod veil;
pub mod volume;

pub use attribute::{Attribute, AttributeTarget, Attributes, MAX_ATTRIBUTE_NAME, MAX_ATTRIBUTE_VALUE, MAX_ATTRIBUTES};
pub use author::Author;
pub use expected_result::ExpectedResult;
pub use forced_quorum::{ForcedQuorum, describe_forced_quorum};
pub use founding::{ClusterMemory, Founding, FoundingMark, LOST_RECORD};
pub use host_report::{HostReport, REPORT_TIMEOUT};
pub use job::{JobEnd, JobRun};
pub use outdated_copy::OUTDATED_COPY;
pub use override_edit::{MAX_MOVES, OverrideEdit, TicketEdit};
pub use readiness::{DeviceAnswer, DeviceReadiness, Readiness, WatchdogCheck};
pub use reboot::{RebootStage, RebootTurn, Reboots};
pub use refused_change::RefusedChange;
pub use resource_list::ResourceList;
pub use revision::{ConfigBase, Revision, text_checksum};
pub use secret::SecretReport;
pub use text::{
    capitalize, format_count, format_long_span, format_span, join_names, join_some, list_services, sentence,
};
