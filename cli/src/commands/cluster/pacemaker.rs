//! Replaces Pacemaker on this host while its services keep running (`--replace-pacemaker`).

mod obstacle;
mod processes;
mod state;

use super::machine::START_TIMEOUT;
use super::write_private_file;
use crate::commands::Context;
use api::control::ControlRequest;
use client::{Client, Failure};
use config::{Config, NodeId, ResourceId};
use resource_agents_io::EscapedProcesses;
use scheduler::situation::Situation;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::process::Command;
use toml_edit::{Array, DocumentMut, Item, Table, value};

/// Runs a program and returns its output.
fn run(program: &str, words: &[&str]) -> Result<String, Failure> {
    let failed = || Failure::refused(format!("`{program} {}` failed", words.join(" ")));
    let output = Command::new(program).args(words).output().map_err(|error| failed().because(error))?;
    if output.status.success() {
        return Ok(String::from_utf8_lossy(&output.stdout).into_owned());
    }
    Err(failed().because(String::from_utf8_lossy(&output.stderr).trim()))
}

/// Adapts a converted cluster file for the time in which only some hosts have replaced Pacemaker. Services are
/// unmanaged, so the other hosts are not fenced. They get their votes when they join. Nodes without an address get
/// those that Corosync uses.
pub(super) fn adapt_file(text: &str, own: &NodeId) -> Result<String, Failure> {
    adapt(text, own, &read_addresses(&run("corosync-cmapctl", &[])?))
}

fn adapt(text: &str, own: &NodeId, addresses: &BTreeMap<String, Vec<String>>) -> Result<String, Failure> {
    let mut document: DocumentMut =
        text.parse().map_err(|error| Failure::refused("the cluster file is not valid TOML").because(error))?;
    for (node, addresses) in addresses {
        let written = document.get_mut("nodes").and_then(|nodes| nodes.get_mut(node)?.get_mut("addresses"));
        // `paceline config import` writes the name of the node as its address.
        if let Some(written) = written
            && written.as_array().is_some_and(|array| array.iter().all(|it| it.as_str() == Some(node)))
        {
            *written = value(Array::from_iter(addresses));
        }
    }
    if let Some(nodes) = document.get_mut("nodes").and_then(Item::as_table_like_mut) {
        for (_, node) in nodes.iter_mut().filter(|(name, _)| *name != own.as_str()) {
            node["votes"] = value(0);
        }
    }
    // This option requires two votes.
    if let Some(quorum) = document.get_mut("quorum").and_then(Item::as_table_like_mut) {
        quorum.remove("two-node");
    }
    let properties = document.entry("properties").or_insert_with(|| Item::Table(Table::new()));
    properties["maintenance-mode"] = value(true);
    Ok(document.to_string())
}

/// Returns the addresses of all nodes that have a name, from the output of `corosync-cmapctl`.
fn read_addresses(map: &str) -> BTreeMap<String, Vec<String>> {
    let mut nodes: BTreeMap<&str, (Option<&str>, Vec<String>)> = BTreeMap::new();
    for line in map.lines() {
        let Some((key, value)) = line.split_once(" (str) = ") else { continue };
        let Some((node, key)) = key.strip_prefix("nodelist.node.").and_then(|key| key.split_once('.')) else {
            continue;
        };
        let node = nodes.entry(node).or_default();
        match key {
            "name" => node.0 = Some(value),
            _ if key.ends_with("_addr") => node.1.push(value.to_owned()),
            _ => {}
        }
    }
    nodes.into_values().filter_map(|(name, addresses)| Some((name?.to_owned(), addresses))).collect()
}

/// Returns the CIB of the running Pacemaker, as text and parsed.
fn query_cib() -> Result<(String, Situation), Failure> {
    let text = run("cibadmin", &["--query"])
        .map_err(|it| it.hint("Pacemaker must run on this host: systemctl status pacemaker"))?;
    let situation =
        import::read(&text).map_err(|error| Failure::refused("cannot read the CIB of Pacemaker").because(error))?;
    Ok((text, situation))
}

/// Fails if a service cannot be taken over. A host that joins does not know the new cluster file yet.
pub(super) fn expect_replaceable(new: Option<&Config>) -> Result<(), Failure> {
    let (text, old) = query_cib()?;
    obstacle::check(&old, &obstacle::list_processes(), new)?;
    if let Some(new) = new {
        let key = std::fs::read_to_string(obstacle::KEY_FILE).unwrap_or_default();
        obstacle::check_key(new, key.trim())?;
    }
    new.map_or(Ok(()), |new| obstacle::check_current(&text, new))
}

/// Last state of the Pacemaker on this host.
pub(super) struct LastState {
    situation: Situation,
    /// Name of this host in Pacemaker.
    node: String,
    /// Copy of the CIB, which remains for the operator if the command fails.
    copy: PathBuf,
    servers: Vec<processes::Server>,
}

impl LastState {
    /// Adds the servers to the processes of their resources, and reports those without a resource.
    fn pass_servers(&self, config: &Config, socket: &Path, context: &Context<'_>) {
        for processes::Server { process, resource } in &self.servers {
            let names =
                resource.iter().flat_map(|id| [id.replace(':', "."), obstacle::without_instance(id).to_owned()]);
            let resource =
                names.filter_map(|it| ResourceId::new(&it).ok()).find(|it| config.resources.contains_key(it));
            if resource.is_none_or(|it| EscapedProcesses::new(socket, &it).add(*process).is_err()) {
                context.output.note(&format!(
                    "the resource of process {} ({}) is unknown, so it would survive a wrong stop; if it has one, run \
                     after the last step: paceline resource restart NAME",
                    process.pid,
                    process.read("comm").trim()
                ));
            }
        }
    }

    /// Passes the state of this node to its daemon. The first node also passes the state of the cluster. A later one
    /// would undo changes, such as the revocation of a ticket.
    pub(super) fn take_over(&self, is_first: bool, client: &mut Client, context: &Context<'_>) -> Result<(), Failure> {
        // The first probes may set or delete attributes. If they are slow, the state is still needed.
        let _ = client.wait_idle(START_TIMEOUT);
        let (config, node) = (client.request_config()?, client.request_node_name()?);
        self.pass_servers(&config, client.socket(), context);
        let mut requests = state::node_requests(&self.situation, &self.node, &config, &node);
        if is_first {
            requests.extend(state::cluster_requests(&self.situation, &config));
        }
        let (mut taken, mut lost) = (Vec::new(), Vec::new());
        for (name, request) in requests {
            match client.request_change(&request) {
                Ok(_) => taken.push(name),
                Err(failure) => lost.push(format!("{name}: {failure}")),
            }
        }
        if !taken.is_empty() {
            context.output.line(&format!("taken over from Pacemaker: {}", taken.join(", ")));
            // Some agents need their attributes to report the role of a service.
            client.request_change(&ControlRequest::Cleanup { resource: None, node: Some(node.clone()) })?;
        }
        let failures = self.situation.status.iter().filter(|it| it.name == self.node).flat_map(|it| &it.failures);
        for resource in failures.filter(|it| it.count > 0).map(|it| &it.resource).collect::<BTreeSet<_>>() {
            context.output.note(&format!(
                "the failures of {resource} on {node} no longer count; to keep it away: paceline resource ban {resource} {node}"
            ));
        }
        if lost.is_empty() {
            return std::fs::remove_file(&self.copy).map_err(|error| Failure::cannot("delete", &self.copy, error));
        }
        let failure = Failure::refused(format!("{node} has replaced Pacemaker, but some of its state is missing"));
        Err(lost.iter().fold(failure, Failure::because).hint(format!(
            "{} has the values; before the last step, set them with `paceline node attribute` or `paceline ticket grant`",
            self.copy.display()
        )))
    }
}

/// Stops Pacemaker on this host without its services, and disables it. Its cluster stays in maintenance mode, also if
/// it is started again. The last CIB is saved in `directory`.
pub(super) fn stop(directory: &Path, context: &Context<'_>) -> Result<LastState, Failure> {
    run("crm_attribute", &["--type", "crm_config", "--name", "maintenance-mode", "--update", "true"])?;
    // Waits for actions that began earlier.
    run("crm_resource", &["--wait"])?;
    // Pacemaker deletes the temporary attributes of a node that leaves.
    let (text, situation) = query_cib()?;
    let (node, copy) = (run("crm_node", &["--name"])?.trim().to_owned(), directory.join("pacemaker.xml"));
    write_private_file(&copy, &text)?;
    processes::keep_sessions()?;
    let servers = processes::find_servers(&situation, &node);
    // `sbd` stops with Corosync, and starts only with it. This command also reloads the units.
    run("systemctl", &["disable", "--now", "pacemaker", "corosync"])?;
    context.output.line("Pacemaker is stopped and disabled on this host; its services keep running");
    Ok(LastState { situation, node, copy, servers })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn services_and_hosts_are_untouched_until_all_have_moved() {
        let map = "nodelist.local_node_pos (u32) = 0\nnodelist.node.0.name (str) = n1\n\
                   nodelist.node.0.nodeid (u32) = 1\nnodelist.node.0.ring0_addr (str) = 10.0.0.1\n\
                   nodelist.node.0.ring1_addr (str) = 10.1.0.1\nnodelist.node.1.name (str) = n2\n\
                   nodelist.node.1.ring0_addr (str) = 10.0.0.2\ntotem.cluster_name (str) = shop\n";
        let file = "[cluster]\nname = \"shop\"\n[nodes.n1]\naddresses = [\"n1\"]\n[nodes.n2]\naddresses = [\"10.9.0.2\", \"10.9.1.2\"]\n";
        let adapted = adapt(file, &NodeId::new("n1").unwrap(), &read_addresses(map)).unwrap();
        let config = config::parse(&adapted).config.unwrap();
        let node = |name: &str| &config.nodes[&NodeId::new(name).unwrap()];
        let addresses = |name: &str| node(name).addresses.join(" ");
        assert_eq!((node("n1").votes, node("n2").votes), (1, 0));
        assert_eq!(
            (addresses("n1"), addresses("n2")),
            ("10.0.0.1 10.1.0.1".to_owned(), "10.9.0.2 10.9.1.2".to_owned())
        );
        assert!(config.properties.maintenance_mode && config.properties.startup_fencing, "{adapted}");
    }
}
