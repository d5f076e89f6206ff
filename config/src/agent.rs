//! Agents that manage resources: OCF scripts, command lines, systemd units, and services built into the daemon.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt;
use std::net::IpAddr;
use std::time::Duration;

/// Default monitor interval of resources without an OCF agent. The daemon notices most state changes of a [`Service`]
/// at once; the monitor finds the others.
const MONITOR_INTERVAL: Duration = Duration::from_secs(10);

/// The agent of a resource, or the definition of a service that needs no agent.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum AgentRef {
    /// An OCF script, such as `ocf:heartbeat:IPaddr2`: file `TYPE` in directory `PROVIDER` below the OCF root.
    Ocf {
        /// Directory of the script, such as `heartbeat`.
        provider: String,
        /// Name of the script, such as `IPaddr2`.
        kind: String,
    },
    /// Command lines from the cluster file, run by `/bin/sh -c`.
    Command(CommandLines),
    /// A service that the daemon manages without an agent.
    Service(Service),
    /// A fence agent that is a resource, as in Pacemaker. Only a CIB has it.
    Fencing(String),
    /// An agent of another class, such as `lsb`. Only a CIB has it.
    Other {
        /// Class of the agent.
        class: String,
        /// Name of the agent.
        name: String,
    },
}

impl AgentRef {
    /// Returns `true` if both may run the same service: they have the same agent, unit, command line or image.
    #[must_use]
    pub fn is_like(&self, other: &AgentRef) -> bool {
        let key = |agent: &AgentRef| match agent {
            AgentRef::Command(lines) => lines.start.clone(),
            AgentRef::Service(Service::Program(it)) => it.run.clone(),
            AgentRef::Service(Service::Container(it)) => it.image.clone(),
            other => format!("{other:?}"),
        };
        key(self) == key(other)
    }
}

impl Default for AgentRef {
    fn default() -> Self {
        AgentRef::Command(CommandLines::default())
    }
}

/// Exit code of a `check` command whose service runs, but is not healthy: `EX_TEMPFAIL` of `sysexits.h`.
pub const UNHEALTHY_EXIT_CODE: i32 = 75;

/// Command lines of a resource without an agent.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct CommandLines {
    /// Starts the service and returns when it is up. Exit code 0 is success.
    pub start: String,
    /// Stops the service and returns when it is down. Exit code 0 is success, also if the service was not running.
    pub stop: String,
    /// Checks the service. Exit code 0 means running; 126 and 127 are errors; any other code means not running.
    pub check: String,
}

/// A service that the daemon itself starts, stops and monitors, without an agent.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Service {
    /// A systemd unit, with its suffix: `systemd:nginx` is `nginx.service`.
    Unit(String),
    /// A program in the foreground (`run`).
    Program(Program),
    /// A container (`image`).
    Container(Box<Container>),
    /// An IP address that moves with its services (`agent = "address"`).
    Address(ServiceAddress),
}

impl Service {
    /// Returns the address that moves with the service.
    #[must_use]
    pub fn address(&self) -> Option<&ServiceAddress> {
        match self {
            Service::Address(address) => Some(address),
            Service::Container(container) => container.address.as_ref(),
            Service::Unit(_) | Service::Program(_) => None,
        }
    }
}

/// A virtual IP address.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct ServiceAddress {
    /// `ip`: the virtual address.
    pub ip: IpAddr,
    /// `cidr_netmask`, or the suffix of `ip` after a slash; `None` to take it from an address in the same network.
    pub prefix: Option<u8>,
    /// `nic`: network interface; `None` for the interface in the same network.
    pub interface: Option<String>,
}

impl fmt::Display for ServiceAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.ip)?;
        self.prefix.map_or(Ok(()), |prefix| write!(f, "/{prefix}"))
    }
}

/// A program that runs in the foreground while the service is up.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Program {
    /// `run`: command line for `/bin/sh -c`.
    pub run: String,
    /// `user`: user that runs the program; `None` for the user of the daemon.
    pub user: Option<String>,
    /// `env`: environment variables in addition to `PATH`.
    pub env: BTreeMap<String, String>,
    /// `check`: command line for `/bin/sh -c` that exits with 0 if the service is healthy.
    pub check: Option<String>,
}

/// A Podman or Docker container.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Container {
    /// `engine`: program that runs the container.
    pub engine: Engine,
    /// `image`: name of the image. A start never pulls it.
    pub image: String,
    /// `run`: command line for `/bin/sh -c` inside the container; `None` for the command of the image.
    pub run: Option<String>,
    /// `args`: arguments of the image's entry point, instead of `run`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub args: Vec<String>,
    /// `ports`: forwarded ports, in the syntax of `--publish`: `8080:80`.
    pub ports: Vec<String>,
    /// `mounts`: mounted directories, in the syntax of `--volume`: `/srv/shop:/data`. See [`crate::Mount`].
    pub mounts: Vec<String>,
    /// `env`: environment variables of the container.
    pub env: BTreeMap<String, String>,
    /// `env-files`: paths of files on the node with further variables.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub env_files: Vec<String>,
    /// `check`: command that exits with 0 inside the container if the service is healthy; `None` for the health check
    /// of the engine.
    pub check: Option<String>,
    /// Group whose network the container joins; `None` if it is not in a group with other containers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub network: Option<String>,
    /// Names of the container in that network: `aliases`, and the name of the resource.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub aliases: Vec<String>,
    /// Directories of the replicated volumes that `mounts` uses. A start creates missing sources in them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub volumes: Vec<String>,
    /// `engine-options`: further options of `podman run` or `docker run`.
    pub options: Vec<String>,
    /// `address`: address on which the ports are published. It moves with the container.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub address: Option<ServiceAddress>,
    /// `agent`: provider and name of an OCF agent in the image, which runs the service inside the container.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub agent: Option<(String, String)>,
    /// `true` with `replicas`: this is the pattern for each replica, see [`Container::replica`].
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_replicated: bool,
}

/// A container engine.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, schemars::JsonSchema)]
pub enum Engine {
    /// `podman`, the default.
    #[default]
    Podman,
    /// `docker`.
    Docker,
}

impl Engine {
    /// Returns the name of the engine and of its program: `podman` or `docker`.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            Engine::Podman => "podman",
            Engine::Docker => "docker",
        }
    }
}

/// Suffixes of supported systemd units. Timers and targets run nothing themselves, but administrators move them
/// together with their services.
const UNIT_SUFFIXES: [&str; 9] =
    [".service", ".socket", ".mount", ".timer", ".path", ".target", ".swap", ".automount", ".slice"];

impl AgentRef {
    /// Creates an agent from its class, provider and name, as in a Pacemaker CIB.
    #[must_use]
    pub fn new(class: &str, provider: Option<&str>, name: &str) -> AgentRef {
        match class {
            "ocf" => AgentRef::Ocf { provider: provider.unwrap_or("heartbeat").to_owned(), kind: name.to_owned() },
            "stonith" | "fencing" => AgentRef::Fencing(name.to_owned()),
            "systemd" => AgentRef::unit(name),
            class => AgentRef::Other { class: class.to_owned(), name: name.to_owned() },
        }
    }

    /// Creates the agent for a systemd unit. A unit without a suffix is a service.
    #[must_use]
    pub fn unit(name: &str) -> AgentRef {
        let has_suffix = UNIT_SUFFIXES.iter().any(|suffix| name.ends_with(suffix));
        AgentRef::Service(Service::Unit(if has_suffix { name.to_owned() } else { format!("{name}.service") }))
    }

    /// Returns `true` for the same agent. Definitions in the cluster file, such as command lines, may differ.
    #[must_use]
    pub fn is_same(&self, other: &AgentRef) -> bool {
        self == other || self.class() == other.class() && self.is_inline() && other.is_inline()
    }

    /// Returns `true` if the cluster file itself defines the service, so that a changed definition requires a restart.
    #[must_use]
    pub fn is_inline(&self) -> bool {
        match self {
            AgentRef::Command(_)
            | AgentRef::Service(Service::Program(_) | Service::Container(_) | Service::Address(_)) => true,
            AgentRef::Ocf { .. }
            | AgentRef::Service(Service::Unit(_))
            | AgentRef::Fencing(_)
            | AgentRef::Other { .. } => false,
        }
    }

    /// Returns `true` if a `check` is not a part of this definition, so that it can change without a restart.
    pub(crate) fn has_separate_check(&self) -> bool {
        matches!(self, AgentRef::Ocf { .. } | AgentRef::Service(Service::Unit(_) | Service::Address(_)))
    }

    /// Returns the monitor interval of a resource without monitors. The metadata of OCF agents advises theirs.
    pub(crate) fn default_monitor(&self) -> Option<Duration> {
        match self {
            AgentRef::Command(_) | AgentRef::Service(_) => Some(MONITOR_INTERVAL),
            AgentRef::Ocf { .. } | AgentRef::Fencing(_) | AgentRef::Other { .. } => None,
        }
    }

    /// Returns `true` for an agent that receives the number of its instance, as globally unique clones require.
    #[must_use]
    pub fn knows_instances(&self) -> bool {
        match self {
            AgentRef::Service(Service::Container(container)) => container.is_replicated,
            other => matches!(other, AgentRef::Ocf { .. } | AgentRef::Fencing(_)),
        }
    }

    /// Returns `true` if this kind of agent can have an action. Only the metadata shows whether an OCF agent has it.
    pub(crate) fn may_support(&self, action: &str) -> bool {
        let has_inner_agent = self.container().is_some_and(|it| it.agent.is_some());
        !matches!(self, AgentRef::Command(_) | AgentRef::Service(_))
            || matches!(action, "start" | "stop" | "monitor")
            || has_inner_agent && matches!(action, "promote" | "demote" | "notify")
    }

    /// Returns the definition of a container.
    #[must_use]
    pub fn container(&self) -> Option<&Container> {
        if let AgentRef::Service(Service::Container(container)) = self { Some(container) } else { None }
    }

    /// Returns `true` for a fence agent.
    #[must_use]
    pub fn is_fencing(&self) -> bool {
        matches!(self, AgentRef::Fencing(_))
    }

    /// Returns the provider and name of the agent in its class, such as `heartbeat` and `IPaddr2`. Both can be empty.
    #[must_use]
    pub fn provider_and_name(&self) -> (&str, &str) {
        match self {
            AgentRef::Ocf { provider, kind } => (provider, kind),
            AgentRef::Fencing(name) | AgentRef::Other { name, .. } => ("", name),
            AgentRef::Service(Service::Unit(unit)) => ("", unit.strip_suffix(".service").unwrap_or(unit)),
            AgentRef::Command(_) | AgentRef::Service(_) => ("", ""),
        }
    }

    /// Returns the agent's class, such as `ocf`, for the scheduler and for messages.
    #[must_use]
    pub fn class(&self) -> &str {
        match self {
            AgentRef::Fencing(_) => "fencing",
            AgentRef::Other { class, .. } => class,
            AgentRef::Ocf { .. } => "ocf",
            AgentRef::Command(_) => "command",
            AgentRef::Service(Service::Unit(_)) => "systemd",
            AgentRef::Service(Service::Program(_)) => "program",
            AgentRef::Service(Service::Container(_)) => "container",
            AgentRef::Service(Service::Address(_)) => "address",
        }
    }
}

impl fmt::Display for AgentRef {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            AgentRef::Ocf { kind, .. } if self.built_in().is_some() => f.write_str(kind),
            AgentRef::Ocf { provider, kind } => write!(f, "ocf:{provider}:{kind}"),
            AgentRef::Fencing(name) => write!(f, "fence:{name}"),
            _ if self.is_inline() => f.write_str(self.class()),
            _ => write!(f, "{}:{}", self.class(), self.provider_and_name().1),
        }
    }
}
