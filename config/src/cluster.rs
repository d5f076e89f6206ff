//! The parsed and checked cluster file.

use crate::access::Access;
use crate::agent::AgentRef;
use crate::alert::Alert;
use crate::device::{Device, Level};
use crate::id::{AlertId, DeviceId, JobId, NodeId, ResourceId};
use crate::job::Job;
use crate::link::LinkMode;
use crate::node::Node;
use crate::property::Properties;
use crate::quorum::QuorumOptions;
use crate::written::{Configuration, Resource, ResourceKind};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::time::Duration;

/// Contents of a valid cluster file. [`crate::parse`] creates it; every reference in it resolves.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Config {
    /// Name of the cluster and options of the ring: `[cluster]`.
    pub cluster: Cluster,
    /// Quorum options: `[quorum]`.
    pub quorum: QuorumOptions,
    /// Nodes: `[nodes.*]`.
    pub nodes: BTreeMap<NodeId, Node>,
    /// Agent of each primitive in [`Config::written`], which has the other options.
    pub resources: BTreeMap<ResourceId, AgentRef>,
    /// Fence devices: `[fencing.*]`.
    pub devices: BTreeMap<DeviceId, Device>,
    /// Fencing levels of each node, in the order in which they are tried. Nodes without a fence device are absent.
    pub levels: BTreeMap<NodeId, Vec<Level>>,
    /// Alerts: `[alerts.*]`.
    pub alerts: BTreeMap<AlertId, Alert>,
    /// Scheduled commands: `[jobs.*]`.
    pub jobs: BTreeMap<JobId, Job>,
    /// Users and groups with a role: `[access]`.
    pub access: Access,
    /// Cluster-wide options: `[properties]`.
    pub properties: Properties,
    /// Names of resources and groups in file order, which breaks ties in placement and sorts the status output.
    pub resource_order: Vec<ResourceId>,
    /// Line that defines each of them, counted from 1.
    pub resource_lines: BTreeMap<ResourceId, u32>,
    /// Nodes, resources and constraints in the form that the scheduler reads.
    pub written: Configuration,
    /// Parts of the file that only an earlier release accepted.
    pub leftovers: crate::stored::Leftovers,
}

/// Token timeout for `token = "fast"`.
pub const FAST_TOKEN: Duration = Duration::from_millis(300);

/// Default of `accelerated-window`, in packets.
pub const ACCELERATED_WINDOW: u16 = 128;

/// Default of `certificate-validity`.
pub const CERTIFICATE_VALIDITY: Duration = Duration::from_secs(365 * 86_400);

/// Options of the table `[cluster]`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cluster {
    /// `name`: name of the cluster. Clusters with different names never merge.
    pub name: String,
    /// `token`: a node that is silent for this long is lost (default 1s, at least 100ms). Other ring timeouts are
    /// derived from it.
    pub token: Duration,
    /// `accelerated-window`: maximum number of packets that a node sends after passing on the token (default 128).
    pub accelerated_window: u16,
    /// `port`: default UDP port of addresses (default 5405).
    pub port: u16,
    /// `mtu`: maximum UDP payload that all links carry unfragmented, in bytes; `None` to detect it per link.
    pub mtu: Option<u16>,
    /// `link-mode`: use of redundant links (default passive).
    pub link_mode: LinkMode,
    /// `certificate-validity`: validity of new certificates of nodes (default one year).
    pub certificate_validity: Duration,
}

impl Config {
    /// Returns `true` if replacing `other` with this file does not affect the ring: same nodes, addresses, timeouts and
    /// sizes.
    #[must_use]
    pub fn has_same_ring(&self, other: &Config) -> bool {
        let places = |config: &Config| -> Vec<_> {
            config.ring_nodes().map(|node| (node.name.clone(), node.addresses.clone())).collect()
        };
        self.cluster == other.cluster && places(self) == places(other)
    }

    /// Returns the nodes of the ring, which are all nodes except remote ones.
    pub fn ring_nodes(&self) -> impl Iterator<Item = &Node> {
        self.nodes.values().filter(|node| !node.is_remote())
    }

    /// Returns `true` if `name` is a remote node.
    #[must_use]
    pub fn is_remote(&self, name: &NodeId) -> bool {
        self.nodes.get(name).is_some_and(Node::is_remote)
    }

    /// Returns the resource that runs the node `name`, if it is a guest.
    #[must_use]
    pub fn guest_of(&self, name: &NodeId) -> Option<&ResourceId> {
        self.nodes.get(name)?.guest_of.as_ref()
    }

    /// Returns the guests, each with the resource that runs it.
    pub fn guests(&self) -> impl Iterator<Item = (&NodeId, &ResourceId)> {
        self.nodes.values().filter_map(|node| Some((&node.name, node.guest_of.as_ref()?)))
    }

    /// Returns the group that contains `resource`.
    #[must_use]
    pub fn group_of(&self, resource: &ResourceId) -> Option<&Resource> {
        self.written.chain(resource.as_str())?.into_iter().find(|it| matches!(it.kind, ResourceKind::Group(_)))
    }
}
