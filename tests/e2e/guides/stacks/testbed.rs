//! Hosts of a stack: containers with systemd, or emulated machines if the stack needs its own kernel.

use crate::harness::hosts::{Hosts, NODES};
use crate::harness::machines::{self, Machines, Model};
use crate::harness::{pacemaker, page};
use std::path::Path;
use std::time::Duration;

/// Machines for the stacks that need their own kernel. They are off after a reboot, and start no enabled service.
static STORAGE_HOSTS: Model = Model {
    name: "machines",
    nodes: &["alpha", "beta"],
    packages: "linux-image-cloud-amd64,resource-agents,pacemaker,pacemaker-cli-utils,corosync,lvm2,nfs-kernel-server,\
               drbd-utils,postgresql-15",
    boot_options: "systemd.unit=shell.service systemd.wants=rpcbind.service",
    arguments: |_| &["-no-reboot"],
};

/// Kind of hosts.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Platform {
    Containers,
    Emulated,
}

/// Times that depend on the speed of the hosts. They are the same for both cluster managers.
pub struct Timing {
    /// Time limit for a command or a recovery.
    pub wait: Duration,
    /// Interval between two checks of a condition.
    pub poll: Duration,
    /// Timeout of a client's request.
    pub request: Duration,
    /// Pause before each write, so that the client leaves processor time for the cluster.
    pub pause: Duration,
    /// Maximum time between two replies of a service that keeps running, on a busy host.
    pub undisturbed: Duration,
    /// Token timeout, if the default is too short.
    pub token: Option<Duration>,
    /// Timeout of all operations, if those of the agents are too short.
    pub operation: Option<Duration>,
}

impl Platform {
    pub fn timing(self) -> Timing {
        match self {
            Platform::Containers => Timing {
                wait: Duration::from_secs(120),
                poll: Duration::from_millis(200),
                request: Duration::from_secs(1),
                pause: Duration::from_millis(100),
                undisturbed: Duration::from_secs(1),
                token: None,
                operation: None,
            },
            Platform::Emulated => Timing {
                wait: machines::TIME_LIMIT,
                poll: machines::POLL_INTERVAL,
                request: machines::CONNECT_TIMEOUT,
                pause: Duration::from_secs(1),
                undisturbed: Duration::from_secs(15),
                token: Some(Duration::from_secs(8)),
                operation: Some(Duration::from_secs(180)),
            },
        }
    }

    /// Starts hosts with both cluster managers and the fence agent `fence_apc`. No daemon runs yet.
    pub fn start(self) -> Result<Box<dyn Testbed>, String> {
        Ok(match self {
            Platform::Containers => Box::new(Hosts::with_package("stack", |host, directory| {
                page::write_files(host, directory)?;
                pacemaker::install_config(host)
            })?),
            Platform::Emulated => {
                let machines = Machines::start(&STORAGE_HOSTS)?;
                // With this script, `systemctl disable postgresql` takes a minute.
                machines.shell_on_each("rm /etc/init.d/postgresql")?;
                machines.shell_on_each("tar -C / -xf /dev/vdd && systemd-sysusers paceline.conf")?;
                Box::new(machines)
            }
        })
    }
}

/// Hosts on a switch. Dropping the value removes everything.
pub trait Testbed {
    fn nodes(&self) -> &'static [&'static str];
    /// Returns a temporary directory on this host.
    fn directory(&self) -> &Path;
    /// Returns the network namespace for the client.
    fn client_network(&self) -> String;
    /// Runs a shell script on a host, and returns its standard output.
    fn shell(&self, node: &str, script: &str) -> Result<String, String>;
    fn is_on(&self, node: &str) -> bool;
    fn cut_power(&self, node: &str) -> Result<(), String>;
    /// Restores a host's power, without waiting for its start.
    fn boot(&mut self, node: &'static str) -> Result<(), String>;

    /// Writes a text file on a host. Relative paths start at the working directory of the pages.
    fn write(&self, node: &str, path: &str, text: &str) -> Result<(), String> {
        let (home, text) = (page::HOME, text.trim_end());
        self.shell(node, &format!("cd {home} && cat >{path} <<'END_OF_FILE'\n{text}\nEND_OF_FILE")).map(drop)
    }

    /// Runs a shell script on one host after the other.
    fn shell_on_each(&self, script: &str) -> Result<(), String> {
        self.nodes().iter().try_for_each(|node| self.shell(node, script).map(drop))
    }

    /// Returns the first host that is on.
    fn any_node(&self) -> Result<&'static str, String> {
        self.nodes().iter().copied().find(|node| self.is_on(node)).ok_or_else(|| "all hosts are off".to_owned())
    }
}

impl Testbed for Hosts {
    fn nodes(&self) -> &'static [&'static str] {
        &NODES
    }

    fn directory(&self) -> &Path {
        &self.directory
    }

    fn client_network(&self) -> String {
        self.network_of("client")
    }

    fn shell(&self, node: &str, script: &str) -> Result<String, String> {
        let limit = Platform::Containers.timing().wait.as_secs().to_string();
        self.run(node, &["timeout", &limit, "sh", "-c", script])
    }

    fn is_on(&self, node: &str) -> bool {
        Hosts::is_on(self, node)
    }

    fn cut_power(&self, node: &str) -> Result<(), String> {
        Hosts::cut_power(self, node)
    }

    fn boot(&mut self, node: &'static str) -> Result<(), String> {
        Hosts::boot(self, node)
    }
}

impl Testbed for Machines {
    fn nodes(&self) -> &'static [&'static str] {
        self.model.nodes
    }

    fn directory(&self) -> &Path {
        Machines::directory(self)
    }

    fn client_network(&self) -> String {
        self.network.clone()
    }

    fn shell(&self, node: &str, script: &str) -> Result<String, String> {
        Machines::shell(self, node, script)
    }

    fn is_on(&self, node: &str) -> bool {
        Machines::is_on(self, node)
    }

    fn cut_power(&self, node: &str) -> Result<(), String> {
        Machines::cut_power(self, node)
    }

    fn boot(&mut self, node: &'static str) -> Result<(), String> {
        Machines::boot(self, node)
    }
}
