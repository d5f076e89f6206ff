//! Positions of the parts of a [`Config`](crate::Config) in the text, for the checks after parsing.

use crate::id::{DeviceId, NodeId, ResourceId};
use crate::option::ReferenceKind;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

/// A part of the configuration that has a position.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum ConfigPart {
    /// An option of a table that exists once: `("quorum", "two-node")`.
    Setting(&'static str, &'static str),
    /// The name in `[nodes.NAME]`.
    Node(NodeId),
    /// The n-th address of a node.
    Address(NodeId, usize),
    /// The name in `[resources.NAME]`.
    Resource(ResourceId),
    /// The name in `[groups.NAME]`.
    Group(ResourceId),
    /// The n-th member of a group.
    Member(ResourceId, usize),
    /// The operation with this identifier.
    Operation(String),
    /// An option in the set of meta attributes with this identifier.
    Meta(String, &'static str),
    /// The name in `[fencing.NAME]`.
    Device(DeviceId),
    /// A node in a device's `nodes`.
    Covered(DeviceId, NodeId),
    /// The n-th device of the n-th level of a node.
    LevelDevice(NodeId, usize, usize),
}

/// A reference to a node or resource by name.
#[derive(Clone, Debug)]
pub(crate) struct NameReference {
    /// Kind of the referenced object.
    pub(crate) noun: ReferenceKind,
    /// Referenced name.
    pub(crate) name: String,
    /// Position of the reference.
    pub(crate) span: Range<usize>,
    /// Section header and option that contain the reference.
    pub(crate) named_by: (&'static str, &'static str),
}

/// An agent parameter in the table of a resource, group, clone or template.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Parameter {
    /// Section of the table: `resources`, `groups`, `clones` or `templates`.
    pub section: &'static str,
    /// Name of the table.
    pub owner: String,
    /// Name of the parameter.
    pub name: String,
    /// Value of the parameter.
    pub value: String,
    /// Position of the name.
    pub key: Range<usize>,
    /// Position of the value.
    pub span: Range<usize>,
}

/// Positions of all parts.
#[derive(Debug, Default)]
pub(crate) struct Positions {
    places: BTreeMap<ConfigPart, Range<usize>>,
    /// All references to nodes and resources.
    pub(crate) used: Vec<NameReference>,
    /// Members of each group as written, also unknown ones.
    pub(crate) groups: BTreeMap<ResourceId, Vec<ResourceId>>,
    /// All agent parameters.
    pub(crate) parameters: Vec<Parameter>,
    /// Names of resources, groups, clones, templates and tags.
    pub(crate) defined: BTreeSet<String>,
    /// Positions of the location constraints, in the order of the configuration.
    pub(crate) locations: Vec<Range<usize>>,
    /// Positions of the colocation constraints, in the order of the configuration.
    pub(crate) colocations: Vec<Range<usize>>,
    /// Positions of the ordering constraints, in the order of the configuration.
    pub(crate) orders: Vec<Range<usize>>,
    /// Positions of the ticket constraints, in the order of the configuration.
    pub(crate) tickets: Vec<Range<usize>>,
    /// Mounts whose data must move with their container: its name, the directory or volume, and the position.
    pub(crate) data: Vec<(String, String, Range<usize>)>,
}

impl Positions {
    pub(crate) fn set(&mut self, spot: ConfigPart, span: Range<usize>) {
        self.places.insert(spot, span);
    }

    /// Returns the position of a part, or the start of the file if the part is not written there.
    pub(crate) fn position(&self, spot: &ConfigPart) -> Range<usize> {
        self.places.get(spot).cloned().unwrap_or(0..0)
    }

    /// Returns the position of a part, if it has one.
    pub(crate) fn find_position(&self, spot: &ConfigPart) -> Option<Range<usize>> {
        self.places.get(spot).cloned()
    }
}
