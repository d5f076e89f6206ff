//! `systemctl poweroff` on the active node of a stack.

use super::cluster::Cluster;
use crate::harness::{systemd_host, watch};
use api::event::{Event, EventKind};
use std::fs;

/// Shuts a host down. Only the cluster may stop the service, in the configured order and without a failure.
pub fn power_off(cluster: &Cluster, node: &str) -> Result<(), String> {
    let find = format!("pgrep --oldest --exact {}", cluster.stack.process);
    let (process, began) = (cluster.shell(node, &find)?, watch::now_ms());
    let last = cluster.hosts.directory().join("last-process");
    cluster.shell(node, &systemd_host::slow_shutdown(&format!("{find} >{}", last.display())))?;
    cluster
        .wait_for("the shutdown", || if cluster.hosts.is_on(node) { Err(format!("{node} is on")) } else { Ok(()) })?;
    cluster.hosts.cut_power(node)?;
    if fs::read_to_string(last).unwrap_or_default().trim() != process.trim() {
        return Err("the service has ended before the daemon began to stop".to_owned());
    }
    cluster.wait_until_idle()?;
    let events = cluster.shell(cluster.hosts.any_node()?, "paceline events --json")?;
    let mut operations = Vec::new();
    for line in events.lines() {
        let event: Event = serde_json::from_str(line).map_err(|error| format!("{line}: {error}"))?;
        if event.wall_ms < began {
            continue;
        }
        // Each failed operation and each lost node begins an incident.
        if event.incident.is_some() || event.kind == EventKind::FencingRequested {
            return Err(format!("the shutdown has caused a failure: {}", event.text));
        }
        if event.details.node.is_some_and(|it| it.as_str() == node) {
            let resource = event.subject.as_deref().and_then(|it| it.split(':').next()).unwrap_or_default();
            operations.extend(event.details.operation.map(|operation| format!("{operation} {resource}")));
        }
    }
    operations.retain(|it| cluster.stack.shutdown.contains(&it.as_str()));
    // The order of an operation and its result are neighbors, unless operations overlap.
    operations.dedup();
    (operations == cluster.stack.shutdown).then_some(()).ok_or(format!("the operations on {node} were {operations:?}"))
}
