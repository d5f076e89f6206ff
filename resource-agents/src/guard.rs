//! Units that systemd must start only where the cluster starts them.

use config::ResourceId;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Guards of one node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnitGuards {
    /// Units of resources, by their names in the cluster file.
    pub units: BTreeMap<String, GuardedUnit>,
    /// `true` if the whole cluster is in maintenance mode. Then no unit is managed.
    pub is_lifted: bool,
}

/// Place of a unit in the cluster file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GuardedUnit {
    /// Resource that uses the unit.
    pub resource: ResourceId,
    /// Outermost group or clone that contains the resource, or else the resource itself.
    pub outermost: ResourceId,
    /// `false` if people may start the unit. It may run elsewhere, so a boot or a package still must not start it.
    pub is_managed: bool,
}
