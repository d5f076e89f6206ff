//! Model, parser and checks of the cluster file.
//!
//! Contains names ([`NodeId`], [`ResourceId`], [`DeviceId`]), [`Score`], the tables of the file, the whole file as
//! [`Config`], operator overrides for the running cluster ([`Overrides`]), and [`Problem`]s. This package does no I/O.

mod access;
mod address;
mod agent;
mod alert;
mod allowed_nodes;
mod arbiter;
mod built_in;
mod change;
mod check;
mod check_url;
mod choice;
mod claim;
mod cluster;
mod component;
mod constraint;
mod cycle;
mod device;
mod duration;
mod entry;
mod fence_effect;
mod file_change;
mod given;
mod given_nodes;
mod id;
mod job;
mod link;
mod location_id;
mod masked_file;
mod meta;
mod mount;
mod nearest;
mod node;
mod operation;
mod option;
mod order_loop;
mod outlet;
mod overrides;
pub mod pacemaker_value;
mod parse;
mod position;
mod private;
mod problem;
mod property;
mod quorum;
mod reference;
mod remote_file;
mod removed;
mod renamed;
mod replica;
mod report;
mod reservation_key;
mod role;
mod score;
mod secret;
mod secret_source;
mod service_spec;
pub mod stored;
mod stored_secret;
mod volume;
mod write;
pub mod written;

pub use access::{Access, AccessRole, Principal};
pub use address::{Address, AddressError};
pub use agent::{AgentRef, CommandLines, Container, Engine, Program, Service, ServiceAddress, UNHEALTHY_EXIT_CODE};
pub use alert::{Alert, AlertKind, AlertProgram, WEBHOOK_COMMAND};
pub use arbiter::{Algorithm, Arbiter, format_fingerprint, parse_fingerprint};
pub use built_in::{BUILT_IN, BuiltIn, OWN_PROVIDER, RiskText, Shape, WITHOUT_STANDBY};
pub use change::{describe_rename, diff, overwritten_changes, without_values};
pub use check::moved_address;
pub use check_url::CheckUrl;
pub use claim::Claim;
pub use cluster::{ACCELERATED_WINDOW, CERTIFICATE_VALIDITY, Cluster, Config, FAST_TOKEN};
pub use component::{Components, Scope};
pub use constraint::{
    Colocation, Constraints, Discovery, Location, LocationPreference, LocationRule, LocationScore, LocationSubject,
    LossPolicy, OrderAction, OrderConstraint, OrderKind, ResourceSet, RuleScore, TicketConstraint,
};
pub use cycle::strong_components;
pub use device::{ActionOptions, Confirm, Device, DeviceAction, Level, MAX_CALLS, NO_PLUG, SBD, WATCHDOG};
pub use duration::{DurationError, format_duration, parse_duration, to_millis};
pub use fence_effect::{ACCEPT_LOCK_OUT_ONLY, ACCEPT_PAUSE_RISK, ACCEPT_VISIBLE_SECRETS, describe_pause_risk};
pub use file_change::FileChange;
pub use given::{OptionError, OptionTable, ParsedOption};
pub use id::{AlertId, DeviceId, JobId, MAX_NAME, NameError, NodeId, ResourceId, SecretId};
pub use job::{Job, Schedule};
pub use link::LinkMode;
pub use location_id::{Addition, LocationId};
pub use masked_file::{is_masked, mask_own_file, mask_secrets, refer_to_secrets};
pub use meta::{MetaAttributes, MultipleActive, Requires, RollOutFailure};
pub use mount::Mount;
pub use nearest::nearest_name;
pub use node::{Node, NodeRole};
pub use operation::{OPERATION_TIMEOUT, OnFail, Operation, OperationName, OperationOptions};
pub use option::{Options, cluster_options};
pub use order_loop::{DroppedOrder, OrderLoop};
pub use outlet::Outlet;
pub use overrides::{NodeMode, Overrides, PlannedMove, Protection, TargetRole, Ticket};
pub use parse::{MAX_FILE, ParsedFile, parse, parse_stored, replace_parts, replicated};
pub use position::Parameter;
pub use private::{is_private, private_assignment};
pub use problem::{Problem, Severity};
pub use property::{
    FencingAction, FencingReaction, HealthStrategy, NoQuorumPolicy, PlacementStrategy, Properties, PropertyOptions,
};
pub use quorum::{QuorumOptions, TieBreaker};
pub use reference::{EXAMPLE, describe_properties, reference};
pub use remote_file::file_for_remote_nodes;
pub use renamed::Renames;
pub use replica::REPLICA;
pub use reservation_key::{FENCE_SCSI, corosync_key};
pub use role::Role;
pub use score::Score;
pub use secret::{is_secret, mask_line, secrets_in_line, url_secret};
pub use secret_source::{SecretSource, SourceError};
pub use service_spec::ServiceSpec;
pub use stored_secret::{
    MAX_SECRET, SecretUser, SecretValue, SecretValues, is_secret_file, secrets_in_sets, secrets_named,
};
pub use volume::{MAX_VOLUMES, Volume, format_size, parse_size};
pub use write::{DaemonSettings, FencingSettings, RemoteNodeSettings, WrittenFile, write};
