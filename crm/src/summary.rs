//! Derives the [summary](api::summary) and the risks of the cluster from the CIB.

mod derive;
mod misplaced;
mod risks;
mod source;
mod wanted;

use derive::agent_error;
pub(crate) use derive::{
    SummaryContext, cluster_activity, duplicated_resources, is_disabled, is_duplicated, is_managed,
};
pub(crate) use misplaced::{leave_obstacles, misplaced_resources};
pub(crate) use risks::cluster_risks;
pub use source::SummarySource;
pub(crate) use wanted::fixed_clone_max;
