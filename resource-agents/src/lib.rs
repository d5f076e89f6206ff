//! Starts, stops and monitors resources. An [`Operation`] becomes an [`Invocation`], which ends as [`InvocationResult`]
//! with an [`Outcome`]. The [`Executor`] decides when the operations of a node run.

mod address;
mod advice;
pub mod call;
mod command;
mod container;
mod executor;
mod guard;
mod health_check;
mod invocation;
mod last_seen;
mod log;
pub mod metadata;
mod missing_program;
pub mod ocf;
mod operation;
mod outcome;
mod reason;
mod redact;
mod stale_rules;
mod stop_policy;
mod task;
mod unit;
mod unit_properties;

pub use address::{AddressLocation, Interface, LinkLayer, choose_interface, is_host_address, locate_address};
pub use advice::{Advice, AdvisedMonitor, find_pid_file};
pub use container::{run_arguments, scratch_volumes, udp_ports};
pub use executor::{Executor, ExecutorOptions, Input, MAX_ORDER_GAP, Output, SearchedServices};
pub use guard::{GuardedUnit, UnitGuards};
pub use health_check::{FIRST_READINESS_PAUSE, HealthCheck, MAX_READINESS_PAUSE, check_verdict};
pub use invocation::{
    CHECK_URL_COMMAND, Exit, ExitCodes, Invocation, InvocationId, InvocationResult, LeftoverPolicy, OUTPUT_LIMIT,
    StartError, quote_stdin_value,
};
pub use last_seen::LastSeen;
pub use log::{CallOutput, LOG_LINES, LogLine, LogSource, LogWriter, first_error, has_own_log_driver, limit_log};
pub use metadata::Metadata;
pub use missing_program::packaged_program;
pub use operation::{ActionReport, Operation, OrderId};
pub use outcome::Outcome;
pub use reason::{FIRST_ERROR, OUTPUT_LEADS, REASON_LIMIT, describe_output, reason_of, single_line};
pub use redact::{Mask, redact, redact_values};
pub use stale_rules::BoundPorts;
pub use stop_policy::{MAX_EXTRA_TIME, STOP_CHECK_TIME, StopPolicy};
pub use task::{ServiceAction, ServiceTask};
pub use unit::UnitState;
pub use unit_properties::UnitProperties;
