//! Cluster of emulated machines for volumes.

use crate::guides::stacks::manager::Manager;
use crate::guides::stacks::testbed::{Platform, Testbed, Timing};
use crate::harness::machines::{Machines, Model, TIME_LIMIT, repeat_check};
use crate::harness::page::HOME;
use serde_json::Value;
use std::time::Duration;

/// Machines start no enabled service, and are off after a reboot. With Pacemaker, they also serve its benchmark.
pub static THREE: Model = Model {
    name: "volume-hosts",
    nodes: &["alpha", "beta", "gamma"],
    packages: "linux-image-cloud-amd64,drbd-utils,wireguard-tools,lvm2,python3,fio,nftables,pacemaker,pacemaker-cli-utils,\
               corosync,resource-agents,podman,netavark,aardvark-dns,iptables,busybox-static",
    boot_options: "systemd.unit=shell.service",
    arguments: |_| &["-no-reboot"],
};

pub static TWO: Model = Model { nodes: &["alpha", "beta"], ..THREE };

/// Shortest token timeout that is stable under emulation. It is also the default of Corosync.
pub const TOKEN: Duration = Duration::from_secs(3);

/// Interval between two checks of a condition.
const POLL_INTERVAL: Duration = Duration::from_secs(2);

pub struct Site {
    pub machines: Machines,
    pub manager: Manager,
}

impl Site {
    /// Starts machines with `server.py`, and with the volume group `vg0`. No cluster exists yet.
    pub fn boot(model: &'static Model, manager: Manager) -> Result<Site, String> {
        let machines = Machines::start(model)?;
        machines.shell_on_each("tar -C / -xf /dev/vdd && systemd-sysusers paceline.conf && vgcreate vg0 /dev/vdc")?;
        model
            .nodes
            .iter()
            .try_for_each(|it| machines.install(it, "/usr/local/bin/server.py", include_str!("server.py")))?;
        Ok(Site { machines, manager })
    }

    /// Starts a cluster with fencing.
    pub fn start(model: &'static Model, manager: Manager, token: Duration) -> Result<Site, String> {
        let site = Site::boot(model, manager)?;
        manager.create_cluster(
            &site.machines,
            &Timing { token: Some(token), operation: None, ..Platform::Emulated.timing() },
        )?;
        site.wait_until_idle()?;
        manager.add_fencing(&site.machines)?;
        site.machines.shell_on_each("sync").map(|()| site)
    }

    /// Runs a script on a machine, in the working directory of the pages.
    pub fn on(&self, node: &str, script: &str) -> Result<String, String> {
        self.machines.shell(node, &format!("cd {HOME}; exec 2>&1; {script}"))
    }

    /// Runs a script on the first machine that is on.
    pub fn run(&self, script: &str) -> Result<String, String> {
        self.on(self.machines.any_node()?, script)
    }

    /// Adds tables to the cluster file.
    pub fn apply(&self, tables: &str) -> Result<(), String> {
        let append = format!("cat >>next.toml <<'END'\n{tables}\nEND\n");
        self.run(&format!("paceline config draft next.toml --yes && {append} paceline apply next.toml --yes")).map(drop)
    }

    pub fn wait_for<T>(&self, name: &str, check: impl Fn() -> Result<T, String>) -> Result<T, String> {
        repeat_check(name, TIME_LIMIT, POLL_INTERVAL, check)
    }

    pub fn wait_until_idle(&self) -> Result<(), String> {
        self.wait_for("an idle cluster", || self.manager.check_idle(&self.machines))
    }

    /// Waits until a volume is protected. Returns the node on which it is mounted, and that with the other copy.
    pub fn wait_until_protected(&self, volume: &str) -> Result<[&'static str; 2], String> {
        self.wait_for("a protected volume", || {
            let text = self.run("paceline volume status --json")?;
            let status = &serde_json::from_str::<Value>(&text).map_err(|_| text.clone())?["volumes"][volume];
            let nodes = self.machines.model.nodes.iter().copied().filter(|it| self.machines.is_on(it));
            let find = |state: &str| nodes.clone().find(|node| status["copies"][node] == state);
            let found = find("mounted").zip(find("complete")).filter(|_| status["state"] == "protected");
            found.map(Into::into).ok_or(text)
        })
    }

    /// Boots the machines that are off, and starts their daemons.
    pub fn bring_back(&self) -> Result<(), String> {
        let off = Vec::from_iter(self.machines.model.nodes.iter().copied().filter(|it| !self.machines.is_on(it)));
        off.iter().try_for_each(|node| self.machines.boot(node))?;
        off.iter().try_for_each(|node| self.wait_for("a boot", || self.on(node, "true")).map(drop))?;
        let start = self.manager.adapt("systemctl start --no-block pacelined").replace("pacemakerd", "pacemaker");
        off.iter().try_for_each(|node| self.on(node, &start).map(drop))
    }

    /// Adds the status and the logs to an error.
    pub fn explain(&self, error: String) -> String {
        let script = "paceline status; cat /proc/drbd; journalctl --no-hostname -o short-precise -n 150 | cut -c8-220";
        let nodes = self.machines.model.nodes.iter().filter(|it| self.machines.is_on(it));
        nodes.fold(error, |all, node| format!("{all}\n--- {node}\n{}", self.on(node, script).unwrap_or_else(|it| it)))
    }
}
