//! Random cluster files for tests, and laws that hold for every valid file.
//!
//! An [`Intent`] describes what should run. [`write()`] writes it in one of many equivalent ways: a setting can be in
//! the table of a resource, its template, group or clone, in defaults, or in a set with a rule. A [`Scenario`] changes
//! the intent and the cluster step by step. The [`law`]s compare the intent with the recorded [`Call`]s of the agents,
//! not with the status that the cluster reports. A [`Trial`] runs a scenario in the simulated world or on real daemons,
//! and checks the laws.

mod call;
mod draw;
mod expected;
mod intent;
pub mod law;
mod scenario;
mod setting;
mod table;
mod trial;
mod write;

pub use call::{Action, Call, Instance, Place, apply, exit_code};
pub use draw::TICKET;
pub use intent::{Agent, CloneOptions, Intent, Operation, Role, Service, Unit, service_of_address};
pub use law::Broken;
pub use scenario::{Mode, Period, Scenario, Step};
pub use trial::{Observation, Progress, Trial};
pub use write::{Site, write};

/// Metadata of the agent `ocf:drawn:Service`, which environments must provide.
pub const METADATA: &str = "<resource-agent name=\"drawn\"><version>1.0</version><parameters>\
    <parameter name=\"id\"/><parameter name=\"colour\"/><parameter name=\"size\" reloadable=\"1\"/>\
    <parameter name=\"OPTIONS\"/><parameter name=\"depth\"/></parameters><actions>\
    <action name=\"reload-agent\" timeout=\"29s\"/>\
    <action name=\"start\" timeout=\"25s\"/><action name=\"stop\" timeout=\"26s\"/>\
    <action name=\"migrate_to\" timeout=\"27s\"/><action name=\"migrate_from\" timeout=\"28s\"/>\
    <action name=\"monitor\" timeout=\"20s\" interval=\"3s\" depth=\"0\"/></actions></resource-agent>";
