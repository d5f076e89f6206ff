//! Resources that one request names.

use config::ResourceId;
use serde::{Deserialize, Serialize};
use std::fmt;

/// Name of a resource, or a list of names.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(untagged, expecting = "expected the name of a resource, or a list of names")]
pub enum ResourceList {
    /// Single name.
    One(ResourceId),
    /// List of names.
    Several(Vec<ResourceId>),
}

impl ResourceList {
    /// Returns all names.
    #[must_use]
    pub fn names(&self) -> &[ResourceId] {
        match self {
            ResourceList::One(name) => std::slice::from_ref(name),
            ResourceList::Several(names) => names,
        }
    }
}

impl From<ResourceId> for ResourceList {
    fn from(name: ResourceId) -> ResourceList {
        ResourceList::One(name)
    }
}

impl fmt::Display for ResourceList {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&crate::join_names(self.names()))
    }
}
