//! Origin of a location constraint: an operator has written it, or paceline has added it.

use crate::choice::choice;
use serde::{Deserialize, Serialize};
use std::fmt;

/// Identity of a location constraint. In stored decisions it is a text. No name in a file or a CIB can be that of an
/// [`Addition`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "String", into = "String")]
pub enum LocationId {
    /// Name in a CIB, or [position](crate::written::Origin) in the cluster file.
    Written(String),
    /// Reason for which paceline has added the constraint.
    Added(Addition),
}

choice! {
    /// Reason for a location constraint that is not in the cluster file.
    Addition {
        /// An operator has moved the resource.
        Move = "paceline resource move",
        /// An operator has banned the resource.
        Ban = "paceline resource ban",
        /// The present move of a rebalance.
        Rebalance = "paceline resource rebalance",
        /// An outdated copy of a DRBD disk must not be promoted.
        OutdatedCopy = "paceline drbd fence-peer",
        /// The watchdog of the node is not armed.
        Unarmed = "paceline watchdog",
        /// Dependents stay away from an instance that a roll-out restarts.
        RollOut = "paceline roll-out",
        /// The node was lost repeatedly, or cannot be fenced.
        UnstableNode = "paceline unstable node",
        /// The resource keeps failing on the node, and another one can take it.
        Failing = "paceline failing service",
        /// The resources of a running job stay on their node.
        Job = "paceline job",
        /// The node has a failed, unmanaged copy of a resource that this one needs.
        FailedPrerequisite = "paceline failed prerequisite",
        /// The node has no link to the network of an address.
        NoLink = "paceline no link",
        /// The node lacks the image of a container.
        NoImage = "paceline no image",
        /// The resource was not given to a remote node.
        NotGiven = "not given to this remote node",
    }
}

impl LocationId {
    /// Returns the name in explanations and stored decisions.
    #[must_use]
    pub fn as_str(&self) -> &str {
        match self {
            LocationId::Written(name) => name,
            LocationId::Added(reason) => reason.as_str(),
        }
    }
}

impl PartialEq<Addition> for LocationId {
    fn eq(&self, reason: &Addition) -> bool {
        *self == LocationId::Added(*reason)
    }
}

impl From<String> for LocationId {
    fn from(name: String) -> LocationId {
        Addition::parse(&name).map_or(LocationId::Written(name), LocationId::Added)
    }
}

impl From<LocationId> for String {
    fn from(id: LocationId) -> String {
        id.to_string()
    }
}

impl fmt::Display for LocationId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}
