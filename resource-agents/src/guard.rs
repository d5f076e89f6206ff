//! Units that systemd must start only where the cluster starts them.

use config::ResourceId;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Guards of one node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnitGuards {
    /// Managed units, by their names in the cluster file.
    pub units: BTreeMap<String, GuardedUnit>,
    /// `true` if the node is in maintenance mode. Other nodes may run the units, so they still must not start at boot.
    pub is_lifted: bool,
}

/// Place of a managed unit in the cluster file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GuardedUnit {
    /// Resource that uses the unit.
    pub resource: ResourceId,
    /// Outermost group or clone that contains the resource, or else the resource itself.
    pub outermost: ResourceId,
}
