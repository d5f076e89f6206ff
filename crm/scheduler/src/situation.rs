//! Input of the scheduler: the configuration as written, and the status as reported.
//!
//! Nothing is interpreted here: names are text, sets of options can have rules, and histories contain the results of
//! agent calls. [`crate::facts`] interprets them. A [`Situation`] is built from the cluster's own CIB or from a
//! Pacemaker CIB in XML (package `import`). It is serializable, so that it can be saved and replayed.

mod history;
mod last_choice;
mod node;
mod roll_out;

pub use config::written::*;
pub use config::{
    Colocation, Constraints, Discovery, DroppedOrder, Location, LocationPreference, LocationRule, LocationScore,
    LocationSubject, LossPolicy, Operation, OrderAction, OrderConstraint, OrderKind, OrderLoop, ResourceSet, RuleScore,
    TicketConstraint,
};
pub use history::{OperationHistory, OperationStatus, ResourceHistory, Restart, operation_named, sort_operations};
pub use last_choice::{LastChoices, RankedFailure};
pub use node::{FailureRecord, NodeStatus, Presence, Ticket};
pub use roll_out::{InstanceId, RollOutProgress, ServiceDefinition};

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::Arc;

/// State of a cluster at one point in time.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Situation {
    /// Current wall-clock time in milliseconds since 1970, for failure timeouts and date rules.
    pub now_ms: i64,
    /// `true` if this partition has quorum.
    pub quorate: bool,
    /// Name or id of the DC, if known.
    pub dc: Option<String>,
    /// Configuration written by operators. Simulated situations share it.
    pub configuration: Arc<Configuration>,
    /// Status reported by nodes, one entry for each node that ever reported.
    pub status: Vec<NodeStatus>,
    /// State of the tickets.
    pub tickets: Vec<Ticket>,
    /// Progress of roll-outs, by the names of the primitives in their clones.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub roll_outs: BTreeMap<String, RollOutProgress>,
    /// Nodes that resources avoid if they can.
    #[serde(default, skip_serializing_if = "LastChoices::is_empty")]
    pub last_choices: LastChoices,
    /// Nodes to which the previous plan moves primitives. Among equal nodes they win, so that a preview holds.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub targets: BTreeMap<String, String>,
}

impl Situation {
    /// Returns the configuration for changes that affect only this situation.
    pub fn configuration_mut(&mut self) -> &mut Configuration {
        Arc::make_mut(&mut self.configuration)
    }

    /// Returns a cluster that was just started: all members are online, and no operation has run.
    #[must_use]
    pub fn just_started(configuration: Configuration, now_ms: i64) -> Situation {
        let members = configuration.nodes.iter().filter(|node| node.kind == NodeKind::Member);
        let status = members.map(|node| NodeStatus {
            id: node.id.clone(),
            name: node.name.clone(),
            presence: Presence::Online,
            ..NodeStatus::default()
        });
        let (status, dc) = (status.collect(), configuration.nodes.first().map(|node| node.name.clone()));
        Situation { now_ms, quorate: true, dc, configuration: Arc::new(configuration), status, ..Situation::default() }
    }
}
