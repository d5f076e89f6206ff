//! Derives the [summary](api::summary) and the risks of the cluster from the CIB.

mod derive;
mod drbd;
mod leftovers;
mod misplaced;
mod replication;
mod resource;
mod risks;
mod rows;
mod source;
mod suspects;
mod volume;
mod wanted;

pub(crate) use derive::{SummaryContext, cluster_activity, end_maintenance, is_disabled, is_managed, manage_command};
pub(crate) use misplaced::{leave_obstacles, misplaced_resources};
pub(crate) use replication::{promotion_losses, standby_lag};
use resource::agent_error;
pub(crate) use risks::cluster_risks;
pub(crate) use rows::{Rows, derive_rows};
pub use source::SummarySource;
pub(crate) use suspects::{duplicated_resources, duplicates};
pub(crate) use wanted::fixed_clone_max;
