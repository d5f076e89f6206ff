//! Records the calls of a stack's OCF agent.

use super::cluster::Cluster;
use std::fs;

/// Directory of the OCF agents.
const PROVIDERS: &str = "/usr/lib/ocf/resource.d";

/// File with the calls, in the directory of the hosts.
const FILE: &str = "calls";

/// Beginning of one call of the agent.
pub struct Call {
    /// Wall-clock time in milliseconds since 1970.
    pub wall_ms: u64,
    pub node: String,
    pub action: String,
}

/// Returns the path of the stack's agent, and its path during a recording. Agents depend on their file name.
fn paths(cluster: &Cluster) -> Result<(&'static str, String), String> {
    let agent = cluster.stack.files.iter().find(|it| it.starts_with(PROVIDERS)).ok_or("the stack has no OCF agent")?;
    Ok((agent, agent.replace("/heartbeat/", "/recorded/")))
}

/// Replaces the agent on all hosts by a script that records the call, and then runs the agent.
pub fn record(cluster: &Cluster) -> Result<(), String> {
    let ((agent, real), file) = (paths(cluster)?, cluster.hosts.directory().join(FILE));
    cluster.hosts.nodes().iter().try_for_each(|node| {
        let script = format!("#!/bin/sh\necho $(date +%s%3N) {node} $1 >>{}\nexec {real} \"$@\"", file.display());
        cluster.hosts.write(node, &format!("{agent}.new"), &script)?;
        let replace = format!("install -D {agent} {real} && chmod 755 {agent}.new && mv {agent}.new {agent}");
        cluster.shell(node, &replace).map(drop)
    })
}

/// Ends the recording.
pub fn restore(cluster: &Cluster) -> Result<(), String> {
    let (agent, real) = paths(cluster)?;
    cluster.hosts.shell_on_each(&format!("install {real} {agent}.new && mv {agent}.new {agent}"))
}

/// Returns the recorded calls from this time on, the earliest first.
pub fn since(cluster: &Cluster, wall_ms: u64) -> Vec<Call> {
    let text = fs::read_to_string(cluster.hosts.directory().join(FILE)).unwrap_or_default();
    let parse = |line: &str| {
        let mut words = line.split(' ');
        let wall_ms = words.next()?.parse().ok()?;
        Some(Call { wall_ms, node: words.next()?.to_owned(), action: words.next()?.to_owned() })
    };
    let mut calls: Vec<Call> = text.lines().filter_map(parse).filter(|it| it.wall_ms >= wall_ms).collect();
    calls.sort_by_key(|it| it.wall_ms);
    calls
}
