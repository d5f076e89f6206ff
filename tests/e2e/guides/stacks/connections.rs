//! A minute of `pgbench` with a new connection for each transaction. PostgreSQL starts a process for each.

use super::calls;
use super::cluster::Cluster;
use crate::harness::watch::now_ms;

/// Monitor interval of the stack with PAF. A regular monitor begins this long after the end of the previous one.
const INTERVAL_MS: u64 = 5000;

/// Maximum number of extra monitors: that of the regular ones.
const MAX_EXTRA: usize = 12;

/// Prints the number of extra monitors on the primary, and fails if there are many.
pub fn count_extra_monitors(cluster: &Cluster) -> Result<(), String> {
    let (node, pgbench) = (cluster.active_node()?, "cd / && runuser -u postgres -- /usr/lib/postgresql/15/bin/pgbench");
    cluster.shell(node, &format!("{pgbench} --initialize --quiet postgres"))?;
    calls::record(cluster)?;
    let began = now_ms();
    let report = cluster.shell(node, &format!("{pgbench} --connect --select-only --client 4 --time 60 postgres"))?;
    let calls = calls::since(cluster, began);
    calls::restore(cluster)?;
    let monitors: Vec<_> = calls.iter().filter(|it| it.node == node && it.action == "monitor").collect();
    let extra = monitors.windows(2).filter(|pair| pair[1].wall_ms - pair[0].wall_ms < INTERVAL_MS).count();
    let count = report.lines().find_map(|line| line.split_once("actually processed: ")).map_or("?", |it| it.1);
    let text = format!("pgbench for a minute: {count} connections, {} monitors, {extra} of them extra", monitors.len());
    println!("{text}");
    if monitors.is_empty() || extra > MAX_EXTRA { Err(text) } else { Ok(()) }
}
