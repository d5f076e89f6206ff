//! Commands of paceline and of Pacemaker for the same tasks.

use super::catalog::Stack;
use super::testbed::{Testbed, Timing};
use crate::harness::hosts::SERVICE;
use crate::harness::pacemaker;
use crate::harness::page::{HOME, NETWORKS};
use crate::harness::programs::output;
use crate::harness::sandbox::NO_OBSERVATION;
use std::fmt::Write as _;
use std::fs;
use std::process::Command;

/// Cluster manager under test.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Manager {
    Paceline,
    Pacemaker,
}

/// Commands of paceline in the page and in the scenario, and their equivalents in Pacemaker.
const EQUIVALENTS: [(&str, &str); 11] = [
    ("paceline cluster start", "systemctl start pacemaker"),
    ("paceline cluster disable", "systemctl disable corosync pacemaker"),
    ("/usr/bin/paceline drbd fence-peer", "/usr/lib/drbd/crm-fence-peer.sh"),
    ("/usr/bin/paceline drbd unfence-peer", "/usr/lib/drbd/crm-unfence-peer.sh"),
    ("paceline node standby", "crm_standby --update on --node"),
    ("paceline node online", "crm_standby --delete --node"),
    ("paceline node attribute", "crm_mon -1 --include=none,attributes"),
    ("paceline resource cleanup", "crm_resource --cleanup"),
    ("paceline status --full", "crm_mon -1 --inactive"),
    ("paceline status", "crm_mon -1 --inactive"),
    ("pacelined", "pacemakerd"),
];

/// Parameters of the power strip in `docs/install.md`.
const STRIP: &str = "strip fence_apc ip=10.9.0.1 ssh=true ssh_options=-2 username=fence password=secret pcmk_host_map=";

/// Prints the names of all resources without a parent, except for fence devices.
const TOP_RESOURCES: &str = "xmllint --xpath '//resources/*[not(@class=\"stonith\")]/@id' cib.xml | cut -d '\"' -f 2";

impl Manager {
    pub fn name(self) -> &'static str {
        match self {
            Manager::Paceline => "paceline",
            Manager::Pacemaker => "Pacemaker",
        }
    }

    /// Converts a text for paceline, with the addresses of the page, to one for this manager on the test hosts.
    pub fn adapt(self, text: &str) -> String {
        let text = text.replace(NETWORKS.0, NETWORKS.1);
        match self {
            Manager::Paceline => text,
            Manager::Pacemaker => EQUIVALENTS.iter().fold(text, |text, (ours, theirs)| text.replace(ours, theirs)),
        }
    }

    /// Configures a cluster without resources, and starts its daemons.
    pub fn create_cluster(self, hosts: &dyn Testbed, timing: &Timing) -> Result<(), String> {
        match self {
            Manager::Paceline => {
                hosts.write("alpha", "cluster.toml", &cluster_file(hosts.nodes(), timing))?;
                hosts.shell("alpha", &format!("cd {HOME} && paceline cluster init cluster.toml --out bundle"))?;
                for node in hosts.nodes() {
                    let files = hosts.shell("alpha", &format!("tar -C {HOME}/bundle/{node} -cz . | base64 -w0"))?;
                    let unpack = format!("echo {} | base64 -d | tar -C /etc/paceline -xz", files.trim());
                    hosts.shell(node, &format!("mkdir -p /etc/paceline && {unpack}"))?;
                }
            }
            Manager::Pacemaker => {
                let config = pacemaker::corosync_config(hosts.nodes(), timing.token);
                for node in hosts.nodes() {
                    hosts.write(node, &format!("/{}", pacemaker::CONFIG_FILE), &config)?;
                }
            }
        }
        self.start_all(hosts)
    }

    /// Adds the fence device.
    pub fn add_fencing(self, hosts: &dyn Testbed) -> Result<(), String> {
        let plugs: Vec<String> = hosts.nodes().iter().zip(1..).map(|(node, plug)| format!("{node}:{plug}")).collect();
        let device = format!("{STRIP}'{}'", plugs.join(";"));
        match self {
            Manager::Paceline => hosts.shell("alpha", &format!("paceline fencing create {device}")).map(drop),
            Manager::Pacemaker => edit_cib(hosts, &format!("pcs stonith create {device}")),
        }
    }

    /// Fails unless exactly the hosts that are on are members, all others are fenced, and no action is pending.
    pub fn check_idle(self, hosts: &dyn Testbed) -> Result<(), String> {
        let (status, wait) = match self {
            Manager::Paceline => ("paceline status --json", "paceline wait --timeout 10s"),
            Manager::Pacemaker => ("crm_mon --output-as=xml", "crm_resource --wait --timeout=10"),
        };
        let asked = hosts.any_node()?;
        let status = hosts.shell(asked, status)?;
        match hosts.nodes().iter().find(|node| self.is_member(&status, node) != Some(hosts.is_on(node))) {
            Some(node) => Err(format!("the state of {node} differs from that of its host")),
            None => hosts.shell(asked, wait).map(drop),
        }
    }

    /// Returns `true` for a member, `false` for a node that is safely offline, and `None` for other states.
    fn is_member(self, status: &str, node: &str) -> Option<bool> {
        match self {
            Manager::Paceline => {
                let status: serde_json::Value = serde_json::from_str(status).ok()?;
                match status["nodes"].as_array()?.iter().find(|it| it["name"] == node)?["state"].as_str()? {
                    "online" | "standby" | "maintenance" => Some(true),
                    "offline" => Some(false),
                    _ => None,
                }
            }
            Manager::Pacemaker => {
                let line = status.lines().find(|line| line.contains(&format!("<node name=\"{node}\"")))?;
                line.contains("pending=\"false\" unclean=\"false\"").then(|| line.contains(" online=\"true\""))
            }
        }
    }

    /// Returns `true` if the status shows a failed operation.
    pub fn has_failures(self, hosts: &dyn Testbed) -> Result<bool, String> {
        let status = hosts.shell(hosts.any_node()?, &self.adapt("paceline status --full"))?;
        Ok(status.contains("Failures") || status.contains("Failed Resource Actions"))
    }

    /// Stops the daemons and services of all nodes at once.
    pub fn stop_all(self, hosts: &dyn Testbed) -> Result<(), String> {
        match self {
            Manager::Paceline => hosts.shell("alpha", "paceline cluster stop --all --yes").map(drop),
            // Like `pcs cluster stop --all`, this keeps quorum until all resources have stopped.
            Manager::Pacemaker => ["--no-block stop pacemaker", "stop pacemaker", "stop corosync"]
                .into_iter()
                .try_for_each(|words| hosts.shell_on_each(&format!("systemctl {words}"))),
        }
    }

    pub fn start_all(self, hosts: &dyn Testbed) -> Result<(), String> {
        hosts.shell_on_each(&self.adapt("paceline cluster start"))
    }

    /// Restarts the daemons of one node after the other, as after an upgrade. Services should keep running.
    pub fn restart_daemons(self, hosts: &dyn Testbed, wait: impl Fn() -> Result<(), String>) -> Result<(), String> {
        if self == Manager::Paceline {
            return hosts.shell("alpha", "paceline cluster restart").map(drop);
        }
        hosts.shell("alpha", "crm_attribute --name maintenance-mode --update true")?;
        wait()?;
        for node in hosts.nodes() {
            hosts.shell(node, "systemctl stop pacemaker corosync && systemctl start pacemaker")?;
            wait()?;
        }
        hosts.shell("alpha", "crm_attribute --name maintenance-mode --delete").map(drop)
    }

    /// Renames a resource. Pacemaker has no command for this, so its ID is replaced in the CIB.
    pub fn rename(self, hosts: &dyn Testbed, old: &str, new: &str) -> Result<(), String> {
        match self {
            Manager::Paceline => hosts.shell("alpha", &format!("paceline resource rename {old} {new}")).map(drop),
            Manager::Pacemaker => edit_cib(hosts, &format!("sed -i 's/ id=\"{old}\"/ id=\"{new}\"/' cib.xml")),
        }
    }

    /// Removes all resources from the configuration. Like `pcs`, this first stops them in Pacemaker.
    pub fn remove_all(self, hosts: &dyn Testbed, wait: impl Fn() -> Result<(), String>) -> Result<(), String> {
        if self == Manager::Paceline {
            let draft = "paceline config draft less.toml && sed -i '/^\\[resources/,$d' less.toml";
            return hosts.shell("alpha", &format!("cd {HOME} && {draft} && paceline apply less.toml --yes")).map(drop);
        }
        edit_cib(hosts, &format!("pcs resource disable $({TOP_RESOURCES})"))?;
        wait()?;
        edit_cib(hosts, &format!("for name in $({TOP_RESOURCES}); do pcs resource delete $name; done"))
    }
}

/// Returns a cluster file without resources.
fn cluster_file(nodes: &[&str], timing: &Timing) -> String {
    let mut text = format!("{NO_OBSERVATION}[cluster]\nname = \"shop\"\n");
    if let Some(token) = timing.token {
        let _ = writeln!(text, "token = \"{token:?}\"");
    }
    if let Some(timeout) = timing.operation {
        let _ = writeln!(text, "[defaults.operation]\ntimeout = \"{timeout:?}\"");
    }
    text += "[properties]\nunstable-node-delay = \"0s\"\n";
    if nodes.len() == 2 {
        text += "[quorum]\ntwo-node = true\n";
    }
    for (node, number) in nodes.iter().zip(1..) {
        let _ = writeln!(text, "[nodes.{node}]\naddresses = [\"10.77.0.{number}\"]");
    }
    text
}

/// Adds the resources of a stack to Pacemaker. As in paceline, they prefer their current node.
/// Pacemaker must not slow down under load, because each container sees the load of all of them.
pub fn add_to_pacemaker(hosts: &dyn Testbed, stack: &Stack) -> Result<(), String> {
    let timeouts = stack
        .platform
        .timing()
        .operation
        .map(|timeout| format!("sed -i '/<op /s/timeout=\"[^\"]*\"/timeout=\"{timeout:?}\"/' cib.xml"));
    let script = format!(
        "address() {{ pcs resource create vip ocf:heartbeat:IPaddr2 ip={SERVICE} \"$@\"; }}
         pcs property set load-threshold=0% --force
         pcs resource defaults update resource-stickiness=1\n{}\n{}",
        Manager::Pacemaker.adapt(stack.pcs),
        timeouts.unwrap_or_default()
    );
    edit_cib(hosts, &script)
}

/// Changes the configuration of Pacemaker in one step. The script edits `cib.xml` outside of the hosts.
pub fn edit_cib(hosts: &dyn Testbed, script: &str) -> Result<(), String> {
    let file = hosts.directory().join("cib.xml");
    fs::write(&file, hosts.shell("alpha", "cibadmin --query")?).map_err(|error| format!("cib.xml: {error}"))?;
    let script =
        format!("pcs() {{ command pcs -f cib.xml \"$@\" >&2; }}\n{script}\nxmllint --xpath /cib/configuration cib.xml");
    let edited = output(Command::new("sh").args(["-ec", &script]).current_dir(hosts.directory()))?;
    hosts.write("alpha", "new.xml", &edited)?;
    hosts.shell("alpha", &format!("cibadmin --replace --scope configuration --xml-file {HOME}/new.xml")).map(drop)
}
