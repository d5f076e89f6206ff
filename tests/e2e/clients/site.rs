//! Three hosts with all services of the table, a second network for their clients, and a registry.

use super::client::Client;
use super::services::{FUNCTIONS, Service};
use crate::harness::hosts::{Hosts, NODES};
use crate::harness::programs::{output, run};
use crate::harness::registry::{Registry, set_up_docker, set_up_podman};
use crate::postgresql::database::{others, primary_with, sql, wait_for};
use crate::postgresql::writer::{PREPARE, Writer};
use api::summary::{ClusterActivity, Summary};
use std::path::Path;
use std::process::Command;
use std::time::Duration;

/// Publishes the image for each engine. It uses the programs of its host.
const PUBLISH: &str = "mkdir -p /tmp/image; cd /tmp/image; for it in bin lib lib64; do ln -sfn usr/$it $it; done
build='podman --root /tmp/build --runroot /tmp/build-run --storage-driver vfs'
tar -c . | $build import --quiet - app
for engine in podman docker; do $build push --quiet --tls-verify=false app 10.77.0.4:5000/$engine:1; done";

/// Prints the nodes and the fence device of the test hosts, without the settings that other tests need.
const DEFAULTS: &str = "grep -v -e ^defaults -e ^fencing-action -e ^unstable-node-delay cluster.toml";

/// Removes what the kernel of a host would lose with its power.
const FORGET_NETWORK: &str = "nft flush ruleset; ip addr flush dev eth1
for it in $(ls /sys/class/net | grep -e ^podman -e ^docker -e ^br- -e ^veth); do ip link del $it || true; done";

pub struct Site {
    /// Services, each with its client.
    pub services: Vec<(&'static Service, Client)>,
    /// Client that looks for two primaries of PostgreSQL.
    pub primaries: Option<Writer>,
    pub registry: Option<Registry>,
    /// Node that runs all services before a fault.
    pub victim: &'static str,
    pub hosts: Hosts,
    /// Directory that all hosts have, as they would with NFS.
    _data: tempfile::TempDir,
}

impl Site {
    /// Sets up the hosts, and starts these services.
    pub fn start(services: &[&'static Service]) -> Result<Site, String> {
        let data = tempfile::tempdir().map_err(|error| error.to_string())?;
        let has = |name| services.iter().any(|it| it.name == name);
        let hosts = Hosts::with_systemd("clients", "", |host| {
            host.share(data.path(), Path::new("/srv/app"));
            host.write("etc/app/server.py", include_str!("server.py"))?;
            host.write("etc/app/cache.conf", "8000\n")?;
            services.iter().try_for_each(|it| host.write(&it.fill("etc/app/@NAME@.conf"), &it.fill("@PORT@\n")))?;
            let unit = "[Service]\nExecStart=/usr/bin/python3 /etc/app/server.py %i\n";
            host.write("etc/systemd/system/app@.service", unit)?;
            for (number, node) in (1..).zip(NODES) {
                let network = format!(
                    "[Match]\nMACAddress=02:00:00:00:00:0{number}\n[Network]\nLinkLocalAddressing=no\nAddress=10.78.0.{number}/24\n"
                );
                host.write(&format!("etc/systemd/network/{node}.network"), &network)?;
            }
            // Otherwise Docker drops what the host forwards to the containers of podman.
            host.write("etc/sysctl.d/forward.conf", "net.ipv4.ip_forward = 1\n")?;
            host.add_start_script("socket", "install -d -o postgres /run/postgresql")?;
            set_up_podman(host).and_then(|()| if has("docker") { set_up_docker(host) } else { Ok(()) })
        })?;
        hosts.wait_until_idle("alpha", NODES.len())?;
        let registry = Some(Registry::start(&hosts)?);
        let mut site = Site { services: Vec::new(), primaries: None, registry, victim: "alpha", hosts, _data: data };
        site.on_switch("ip link add lan up type bridge; ip addr add 10.78.0.9/24 dev lan")?;
        for (number, node) in (1..).zip(NODES) {
            let host = site.hosts.network_of(node);
            site.on_switch(&format!("ip link add name {node} up master lan type veth peer eth1 address 02:00:00:00:00:0{number} netns {host}"))?;
        }
        let tables = String::from_iter(services.iter().map(|it| it.fill(&format!("{FUNCTIONS}{}\n", it.tables))));
        site.shell("alpha", PUBLISH)?;
        let apply = format!("{{ {DEFAULTS}\n{tables}}} >services.toml; paceline apply services.toml --yes --wait");
        site.shell("alpha", &apply).map_err(|why| why + &site.logs())?;
        if has("postgresql") {
            sql(&site.hosts, wait_for("a primary", || primary_with(&site.hosts, 2))?, PREPARE)?;
            site.primaries = Some(Writer::start(&site.hosts, "")?);
        }
        for service in services {
            site.services.push((service, Client::start(&site.hosts.network_of("client"), service)?));
        }
        site.gather().map_err(|why| why + &site.logs()).map(|()| site)
    }

    /// Runs a script on a host, in the directory that all have.
    pub fn shell(&self, node: &str, script: &str) -> Result<String, String> {
        let directory = self.hosts.directory.display();
        let script = format!("cd {directory}; export PACELINE_SOCKET=$PWD/bundle/{node}/control.sock\n{script}");
        self.hosts.run(node, &["timeout", "200", "sh", "-ec", &script])
    }

    /// Runs a script for each service on a host.
    pub fn for_each(&self, node: &str, script: impl Fn(&Service) -> String) -> Result<(), String> {
        let lines = Vec::from_iter(self.services.iter().map(|(it, _)| it.fill(&script(it))));
        self.shell(node, &lines.join("\n")).map(drop)
    }

    /// Runs a script on the switch of the clients, whose ports have the names of the hosts.
    pub fn on_switch(&self, script: &str) -> Result<(), String> {
        run("ip", &["netns", "exec", &self.hosts.network_of("client"), "sh", "-ec", script]).map(drop)
    }

    /// Returns a node that no fault switches off.
    pub fn witness(&self) -> &'static str {
        others(self.victim)[0]
    }

    /// Runs `paceline` with these words on the witness.
    pub fn paceline(&self, words: &str) -> Result<String, String> {
        self.hosts.paceline(self.witness(), &Vec::from_iter(words.split(' ')))
    }

    pub fn status(&self) -> Result<Summary, String> {
        serde_json::from_str(&self.paceline("status --json")?).map_err(|error| error.to_string())
    }

    /// Boots the victim, once it is off.
    pub fn boot_victim(&mut self) -> Result<(), String> {
        wait_for("the end of a host", || self.hosts.has_ended(self.victim).then_some(()))?;
        let network = self.hosts.network_of(self.victim);
        output(Command::new("ip").args(["netns", "exec", &network, "sh", "-ec", FORGET_NETWORK]))?;
        run("ip", &["-n", &network, "addr", "flush", "dev", "eth0"])?;
        self.hosts.boot(self.victim)?;
        self.hosts.wait_until_idle(self.witness(), NODES.len()).map(drop)
    }

    /// Forgets past failures, and brings all services to the node of the database, which becomes the victim.
    pub fn gather(&mut self) -> Result<(), String> {
        self.paceline("resource cleanup")?;
        self.await_rest()?;
        if self.primaries.is_some() {
            self.victim = wait_for("a primary with two standbys", || primary_with(&self.hosts, 2))?;
        }
        for (service, _) in &self.services {
            self.paceline(&format!("resource move {} {} --yes", service.name, self.victim))?;
        }
        self.await_rest()
    }

    /// Waits until there is no problem, and all clients are served.
    fn await_rest(&self) -> Result<(), String> {
        let is_well = |it: Summary| it.problems.is_empty() && it.activity == ClusterActivity::Idle;
        let are_served = || self.services.iter().all(|(_, client)| client.silence() < Duration::from_millis(500));
        wait_for("a healthy cluster", || (self.status().is_ok_and(is_well) && are_served()).then_some(()))
    }

    pub fn logs(&self) -> String {
        let events = self.paceline("events").unwrap_or_default();
        let last = Vec::from_iter(events.lines().rev().take(120));
        format!("\n{}\n{}", Vec::from_iter(last.into_iter().rev()).join("\n"), self.hosts.logs())
    }
}
