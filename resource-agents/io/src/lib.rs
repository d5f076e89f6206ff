//! Runs the invocations that the executor and the fencer request, as processes.
//!
//! [`Runner`] runs [`resource_agents::Invocation`]s and reports the result of each exactly once. [`run`] runs one
//! invocation and waits for it. [`scan`] finds installed agents and reads their metadata.

pub mod journal;
mod leftover;
pub mod output_file;
mod piped;
mod pressure;
mod process;
mod program;
pub mod scan;
mod secret;
mod secret_key;
mod service;
mod tail;
pub mod watchdog;

pub use leftover::{InvocationRecords, LeftoverError};
pub use piped::PipedProcess;
pub use pressure::{RunQueue, watch_pressure};
pub use process::{Runner, RunnerOptions, run};
pub use program::find_own_program;
pub use secret::{UsedSecret, provide_secrets};
pub use secret_key::SecretKey;
pub use service::{
    EscapedProcesses, ExitWatcher, NetworkManager, ProcessIdentity, ServiceOptions, Services, docker_wrapper,
    has_guard, image_command, lacks_image, program_directories, real_unit_name, update_guards, wrong_units,
};
