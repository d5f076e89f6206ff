//! The intent of a cluster file: what should run, where, and with which settings, however it is written.

use crate::call::Action;
use std::collections::{BTreeMap, BTreeSet};
use std::net::Ipv4Addr;

/// Settings of a cluster file, however they are written.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Intent {
    /// Units in the order of the file. A unit depends only on earlier ones.
    pub units: Vec<Unit>,
    /// Timeout of operations that set none, in milliseconds.
    pub timeout_ms: Option<u64>,
    /// Cluster properties as TOML.
    pub properties: BTreeMap<&'static str, String>,
    /// Options of nodes, as TOML.
    pub nodes: BTreeMap<String, BTreeMap<&'static str, String>>,
    /// Kinds of agents that the environment has.
    pub agents: Vec<Agent>,
    /// Number of nodes that can run resources.
    pub node_count: usize,
    /// Last number that was used in a name.
    pub(crate) names: u32,
}

/// Resource, group or clone that is placed as a whole.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Unit {
    /// Name of the outermost resource.
    pub name: String,
    /// The resource, or the members of the group.
    pub services: Vec<Service>,
    /// `true` for a group, also with one member.
    pub is_group: bool,
    /// Options of the clone, if it is one.
    pub clone: Option<CloneOptions>,
    /// `true` if the file sets the target role `stopped`.
    pub disabled: bool,
    /// Units that must run before this one starts.
    pub after: BTreeMap<String, Role>,
    /// Units on whose nodes this one must run.
    pub with: BTreeMap<String, Role>,
    /// Orders that only apply if both units start or stop at the same time, with their kinds.
    pub loosely_after: BTreeMap<String, &'static str>,
    /// Scores of preferred colocations with other units. A negative score keeps them apart.
    pub near: BTreeMap<String, i32>,
    /// Scores of preferred nodes.
    pub prefer: BTreeMap<String, u32>,
    /// Nodes on which the unit never runs.
    pub avoid: BTreeSet<String>,
    /// Ticket that the unit requires.
    pub ticket: Option<String>,
}

/// Role of an instance that others depend on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Role {
    /// Any running instance.
    Started,
    /// A promoted instance.
    Promoted,
}

impl Role {
    /// Returns the role of a monitor in a cluster file.
    pub(crate) fn of_monitor(self) -> &'static str {
        match self {
            Role::Started => "unpromoted",
            Role::Promoted => "promoted",
        }
    }
}

/// Options of a clone.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CloneOptions {
    /// Maximum number of instances.
    pub max: Option<usize>,
    /// Maximum number of instances on one node. Several are globally unique.
    pub node_max: usize,
    /// Maximum number of promoted instances, for a promotable clone.
    pub promoted_max: Option<usize>,
    /// `true` if dependencies between clones apply per node.
    pub interleave: bool,
    /// Further options, as TOML.
    pub options: BTreeMap<&'static str, String>,
}

/// Kind of a service's agent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Agent {
    /// OCF agent `ocf:drawn:Service`.
    Ocf,
    /// Three command lines.
    Commands,
    /// Systemd unit.
    Unit,
    /// Address.
    Address,
    /// Program in the foreground.
    Program,
    /// Container.
    Container,
}

/// Primitive resource.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Service {
    /// Name of the resource.
    pub name: String,
    /// Identity of the service. Agents with parameters get it as `id`, so that it survives a new name of the resource.
    pub id: String,
    /// Kind of the agent.
    pub agent: Agent,
    /// Parameters of the agent, without `id`, or environment of the program.
    pub params: BTreeMap<String, String>,
    /// Further options that define the service, as TOML.
    pub definition: BTreeMap<&'static str, String>,
    /// Meta attributes as TOML.
    pub meta: BTreeMap<&'static str, String>,
    /// Configured operations.
    pub operations: Vec<Operation>,
}

/// Configured operation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Operation {
    /// Action of the agent.
    pub action: Action,
    /// Interval in milliseconds, for monitors.
    pub interval_ms: Option<u64>,
    /// Timeout in milliseconds.
    pub timeout_ms: Option<u64>,
    /// Role in which a monitor runs.
    pub role: Option<Role>,
    /// Parameters for this operation only.
    pub params: BTreeMap<String, String>,
    /// Reaction to a failed monitor, if it is not a restart.
    pub on_fail: Option<&'static str>,
}

impl Operation {
    /// Returns an operation without options.
    pub(crate) fn new(action: Action) -> Operation {
        Operation { action, interval_ms: None, timeout_ms: None, role: None, params: BTreeMap::new(), on_fail: None }
    }
}

impl Agent {
    /// All kinds of agents.
    pub const ALL: [Agent; 6] =
        [Agent::Ocf, Agent::Commands, Agent::Unit, Agent::Address, Agent::Program, Agent::Container];

    /// Returns `true` if the agent gets the parameters of the resource.
    #[must_use]
    pub fn has_params(self) -> bool {
        matches!(self, Agent::Ocf | Agent::Commands)
    }
}

/// Returns the id of a service whose resource first had this name.
pub(crate) fn id_of_resource(name: &str) -> String {
    format!("id-{name}")
}

/// First address of services with the agent `address`.
const FIRST_ADDRESS: Ipv4Addr = Ipv4Addr::new(10, 7, 0, 1);

/// Returns the address of a service with the agent `address`.
pub(crate) fn address_of_service(id: &str) -> Ipv4Addr {
    let number: u32 = id.trim_start_matches(|c: char| !c.is_ascii_digit()).parse().unwrap_or_default();
    Ipv4Addr::from_bits(FIRST_ADDRESS.to_bits() + number)
}

/// Returns the id of the service with this address.
#[must_use]
pub fn service_of_address(address: Ipv4Addr) -> String {
    id_of_resource(&format!("s{}", address.to_bits() - FIRST_ADDRESS.to_bits()))
}

impl Unit {
    /// Returns the names of all units whose changes can affect this one.
    pub(crate) fn needs(&self) -> impl Iterator<Item = &String> {
        self.after.keys().chain(self.with.keys()).chain(self.near.keys())
    }

    /// Renames another unit in the constraints of this one. Without a new name, removes these constraints.
    pub(crate) fn replace_unit(&mut self, old: &str, new: Option<&str>) {
        replace_key(&mut self.after, old, new);
        replace_key(&mut self.with, old, new);
        replace_key(&mut self.loosely_after, old, new);
        replace_key(&mut self.near, old, new);
    }

    /// Returns `true` for a promotable clone.
    #[must_use]
    pub fn is_promotable(&self) -> bool {
        self.clone.as_ref().is_some_and(|clone| clone.promoted_max.is_some())
    }
}

fn replace_key<V>(map: &mut BTreeMap<String, V>, old: &str, new: Option<&str>) {
    if let (Some(value), Some(new)) = (map.remove(old), new) {
        map.insert(new.to_owned(), value);
    }
}

impl Intent {
    /// Returns `true` if failures of a service expire while the cluster is watched.
    pub(crate) fn has_failures_that_expire(&self) -> bool {
        let mut services = self.units.iter().flat_map(|unit| &unit.services);
        services.any(|service| service.meta.get("failure-timeout").is_some_and(|timeout| timeout == "\"1m\""))
    }

    /// Returns the unit with this name.
    #[must_use]
    pub fn unit(&self, name: &str) -> Option<&Unit> {
        self.units.iter().find(|unit| unit.name == name)
    }

    /// Returns the unit and the service with this id.
    #[must_use]
    pub fn service(&self, id: &str) -> Option<(&Unit, &Service)> {
        let found = |unit: &Unit| unit.services.iter().position(|service| service.id == id);
        self.units.iter().find_map(|unit| Some((unit, &unit.services[found(unit)?])))
    }

    /// Returns these units and all that may have to stop, start or move with them.
    #[must_use]
    pub fn with_related(&self, names: impl IntoIterator<Item = String>) -> BTreeSet<String> {
        let mut related: BTreeSet<String> = names.into_iter().collect();
        loop {
            let before = related.len();
            for unit in &self.units {
                if unit.needs().any(|name| related.contains(name)) {
                    related.insert(unit.name.clone());
                }
                // A colocation can also move the primary.
                if related.contains(&unit.name) {
                    related.extend(unit.with.keys().chain(unit.near.keys()).cloned());
                }
            }
            if related.len() == before {
                return related;
            }
        }
    }
}
