//! A cluster that runs a stack, set up with the files and commands of the page.

use super::catalog::{Stack, Usage};
use super::manager::{self, Manager};
use super::section;
use super::testbed::{Platform, Testbed};
use crate::guides::documents;
use crate::harness::debian_13;
use crate::harness::hosts::SERVICE;
use crate::harness::machines::repeat_check;
use crate::harness::page::{HOME, Part, for_each_host, read_parts};
use std::fs;

/// Makes the nodes known by name, without a name server, and creates the directories in `/run`.
const PREPARE_HOST: &str = "set -e
: >/etc/resolv.conf
printf '127.0.0.1 localhost\\n10.0.0.1 alpha\\n10.0.0.2 beta\\n10.0.0.3 gamma\\n' >/etc/hosts
systemd-tmpfiles --create --prefix=/run || true";

/// Starts the web servers behind HAProxy. Without them, a new process replies only after its health checks have failed.
const START_BACKENDS: &str = "ip address replace 10.0.0.11 dev lo && ip address replace 10.0.0.12 dev lo &&
systemd-run -p StandardError=null -p Before=pacelined.service /usr/bin/python3 -m http.server --directory /srv 8080";

/// Hosts with a cluster manager and a stack.
pub struct Cluster {
    pub hosts: Box<dyn Testbed>,
    pub manager: Manager,
    pub stack: &'static Stack,
}

impl Cluster {
    /// Starts the hosts and the stack.
    pub fn start(stack: &'static Stack, manager: Manager) -> Result<Cluster, String> {
        let cluster = Cluster { hosts: stack.platform.start()?, manager, stack };
        cluster.set_up().map_err(|error| format!("{error}\n{}", cluster.logs()))?;
        Ok(cluster)
    }

    fn set_up(&self) -> Result<(), String> {
        let hosts = self.hosts.as_ref();
        hosts.nodes().iter().try_for_each(|node| self.prepare_host(node))?;
        self.manager.create_cluster(hosts, &self.stack.platform.timing())?;
        self.wait_until_idle()?;
        self.manager.add_fencing(hosts)?;
        let text = &debian_13::adapt(&section(self.stack.heading)?);
        for (name, text) in documents::read_files(text) {
            hosts.nodes().iter().try_for_each(|node| hosts.write(node, name, &self.manager.adapt(text)))?;
        }
        self.run_page(text)?;
        match self.manager {
            Manager::Paceline => self.run_page(&section("How to use these files")?)?,
            Manager::Pacemaker => manager::add_to_pacemaker(hosts, self.stack)?,
        }
        let node = self.wait_until_ready()?;
        if let Usage::Writes { prepare, .. } = self.stack.usage {
            self.shell(node, prepare)?;
        }
        // The configuration must survive a power cut.
        if self.stack.platform == Platform::Emulated { hosts.shell_on_each("sync") } else { Ok(()) }
    }

    /// Waits until a host has booted, and prepares it for the stack.
    fn prepare_host(&self, node: &str) -> Result<(), String> {
        let is_up = "systemctl is-active dbus && ip route get 10.0.0.50";
        self.wait_for(&format!("the start of {node}"), || self.shell(node, is_up))?;
        self.shell(node, PREPARE_HOST)?;
        let directory = self.hosts.directory();
        match self.stack.usage {
            Usage::Page => self.shell(node, START_BACKENDS).map(drop),
            Usage::Writes { .. } => Ok(()),
            Usage::Console => {
                fs::write(directory.join("guest.s"), include_str!("guest.s")).map_err(|error| error.to_string())?;
                let script = include_str!("guest.sh").replace("@DIRECTORY@", &directory.display().to_string());
                self.shell(node, &script).map(drop)
            }
        }
    }

    /// Boots a host that is off, and lets it join the cluster.
    pub fn bring_back(&mut self, node: &'static str, has_crashed: bool) -> Result<(), String> {
        self.hosts.boot(node)?;
        self.prepare_host(node)?;
        match self.stack.repair.filter(|_| has_crashed) {
            Some(heading) => self.run_page(&section(heading)?.replace("alpha# ", &format!("{node}# "))),
            None => self.shell(node, "paceline cluster start").map(drop),
        }
    }

    /// Runs a script on a host, after [`Manager::adapt`].
    pub fn shell(&self, node: &str, script: &str) -> Result<String, String> {
        self.hosts.shell(node, &debian_13::adapt(&self.manager.adapt(script)))
    }

    /// Runs the commands of a section, and compares their output with it.
    fn run_page(&self, page: &str) -> Result<(), String> {
        for part in read_parts(&for_each_host(page, self.hosts.nodes())) {
            if let Part::Command { node, step } = part {
                println!("{node}# {}", self.manager.adapt(&step.command));
                let result = self.shell(node, &format!("exec 2>&1; cd {HOME} && {}", step.command));
                let (Ok(text) | Err(text)) = &result;
                step.check(result.is_ok(), text).map_err(|difference| format!("{node}# {difference}"))?;
            }
        }
        Ok(())
    }

    pub fn wait_for<T>(&self, name: &str, check: impl Fn() -> Result<T, String>) -> Result<T, String> {
        let timing = self.stack.platform.timing();
        repeat_check(name, timing.wait, timing.poll, check)
    }

    pub fn wait_until_idle(&self) -> Result<(), String> {
        self.wait_for("an idle cluster", || self.manager.check_idle(self.hosts.as_ref()))
    }

    /// Waits until every other node can take over. Returns the active node.
    pub fn wait_until_ready(&self) -> Result<&'static str, String> {
        self.wait_for("all instances", || {
            self.manager.check_idle(self.hosts.as_ref())?;
            let node = self.active_node()?;
            self.shell(node, self.stack.replicated)?;
            // PAF gives this score to instances that are not connected to the primary.
            self.shell(node, "! paceline node attribute | grep -e -1000")?;
            self.manager.check_idle(self.hosts.as_ref()).map(|()| node)
        })
    }

    /// Returns the nodes that have the address or run the guest.
    pub fn active_nodes(&self) -> Vec<&'static str> {
        let test = match self.stack.usage {
            Usage::Console => format!("pgrep -x {}", self.stack.process),
            _ => format!("ip -o address | grep -F ' {SERVICE}/'"),
        };
        let nodes = self.hosts.nodes().iter().copied();
        nodes.filter(|node| self.hosts.is_on(node) && self.shell(node, &test).is_ok()).collect()
    }

    /// Returns the node that serves the client.
    pub fn active_node(&self) -> Result<&'static str, String> {
        match self.active_nodes().as_slice() {
            [node] => Ok(node),
            nodes => Err(format!("{} hosts serve the client", nodes.len())),
        }
    }

    /// Returns the ID of the service's main process on each host.
    pub fn processes(&self) -> Vec<Option<String>> {
        let find = format!("pgrep --oldest --exact {}", self.stack.process);
        self.hosts.nodes().iter().map(|node| self.shell(node, &find).ok()).collect()
    }

    /// Returns the status, and the last lines of each host's journal.
    pub fn logs(&self) -> String {
        let show = |node: &&str| {
            let (Ok(text) | Err(text)) = self.shell(node, "paceline status; journalctl --no-pager --lines 60");
            format!("--- {node}\n{text}")
        };
        self.hosts.nodes().iter().map(show).collect::<Vec<_>>().join("\n")
    }
}
