//! Pacemaker and Corosync from Debian's packages, on the same hosts as paceline.

use super::hosts::{Hosts, NODES};
use super::systemd_host::SystemdHost;
use std::fmt::Write as _;
use std::path::Path;
use std::time::{Duration, Instant};

/// Files that are required to run Pacemaker.
const FILES: [&str; 2] = ["/usr/sbin/corosync", "/usr/sbin/pacemakerd"];

/// Path of Corosync's configuration, without the leading slash.
pub const CONFIG_FILE: &str = "etc/corosync/corosync.conf";

/// Name prefixes of the daemons.
pub const DAEMONS: [&str; 2] = ["corosync", "pacemaker"];

/// A Pacemaker cluster of three online nodes.
pub struct PacemakerCluster<'h> {
    hosts: &'h Hosts,
}

/// Writes Corosync's configuration to the host's disk.
pub fn install_config(machine: &SystemdHost) -> Result<(), String> {
    // If the sbd package is installed, Pacemaker does not start without sbd.
    for unit in ["corosync", "pacemaker"] {
        let link = format!("etc/systemd/system/{unit}.service.requires/sbd.service");
        if Path::new("/").join(&link).is_symlink() {
            machine.remove(&link)?;
        }
    }
    machine.write(CONFIG_FILE, &corosync_config(&NODES, None))
}

/// Returns Corosync's configuration for these nodes. `token` replaces the default token timeout.
pub fn corosync_config(nodes: &[&str], token: Option<Duration>) -> String {
    let two_node = u8::from(nodes.len() == 2);
    let token = token.map(|token| format!("  token: {}\n", token.as_millis())).unwrap_or_default();
    let nodes = nodes.iter().enumerate().fold(String::new(), |mut text, (at, node)| {
        let id = at + 1;
        let _ = writeln!(text, "  node {{\n    nodeid: {id}\n    name: {node}\n    ring0_addr: 10.77.0.{id}\n  }}");
        text
    });
    format!(
        "totem {{\n  version: 2\n  cluster_name: shop\n  transport: knet\n  crypto_cipher: none\n  \
         crypto_hash: none\n{token}}}\nnodelist {{\n{nodes}}}\nquorum {{\n  provider: corosync_votequorum\n  \
         two_node: {two_node}\n}}\nlogging {{\n  to_syslog: yes\n}}\n"
    )
}

/// Waits until all nodes are online.
pub fn wait_until_online(hosts: &Hosts) -> Result<(), String> {
    let began = Instant::now();
    let online = || hosts.run("alpha", &["crm_mon", "-1"]).unwrap_or_default();
    while !online().contains("Online: [ alpha beta gamma ]") {
        if began.elapsed() > Duration::from_secs(120) {
            return Err(format!("Pacemaker's nodes do not form a cluster: {}", online()));
        }
        std::thread::sleep(Duration::from_millis(200));
    }
    Ok(())
}

impl<'h> PacemakerCluster<'h> {
    /// Stops the paceline daemons and starts Pacemaker. The inner result is an error if Pacemaker is not installed.
    pub fn start(hosts: &'h Hosts) -> Result<Result<PacemakerCluster<'h>, String>, String> {
        let missing: Vec<&str> = FILES.into_iter().filter(|file| !Path::new(file).exists()).collect();
        if !missing.is_empty() {
            return Ok(Err(format!("{} is not installed (apt-get install pacemaker)", missing.join(" and "))));
        }
        for node in NODES {
            hosts.run(node, &["systemctl", "stop", "pacelined"])?;
        }
        for node in NODES {
            hosts.run(node, &["systemctl", "start", "corosync", "pacemaker"])?;
        }
        wait_until_online(hosts)?;
        hosts.run("alpha", &["crm_attribute", "-t", "crm_config", "-n", "stonith-enabled", "-v", "false"])?;
        Ok(Ok(PacemakerCluster { hosts }))
    }

    /// Replaces all resources.
    pub fn replace_resources(&self, resources: &str) -> Result<(), String> {
        let file = self.hosts.directory.join("resources.xml");
        std::fs::write(&file, resources).map_err(|error| error.to_string())?;
        let file = file.display().to_string();
        self.hosts.run("alpha", &["cibadmin", "--replace", "--scope", "resources", "--xml-file", &file]).map(drop)
    }

    /// Waits until the cluster is idle.
    pub fn wait_until_idle(&self) -> Result<(), String> {
        self.hosts.run("alpha", &["crm_resource", "--wait", "--timeout=600"]).map(drop)
    }
}
