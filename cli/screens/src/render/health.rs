//! State of the cluster in one line, for monitoring systems.

use crate::render::text::{cell, clean};
use api::format_count;
use api::health::{is_down, is_present};
use api::summary::Summary;

/// Maximum width of the description of a problem, in columns.
const MAX_WIDTH: usize = 140;

/// Returns the output of a check plugin at the time `wall_ms`: the worst problem, and the number of the others.
pub fn format_health(summary: &Summary, wall_ms: u64) -> String {
    let online = summary.nodes.iter().filter(|node| is_present(node.state)).count();
    let running = summary.resources.iter().filter(|it| (it.state.is_up() || it.is_serving()) && !is_down(it)).count();
    let (nodes, resources) = (summary.nodes.len(), summary.resources.len());
    let (state, text) = match summary.problems.split_first() {
        None => {
            let (nodes, resources) = (format_count(nodes, "node"), format_count(resources, "resource"));
            let work = String::from_iter(summary.procedures.first().map(|it| format!("; {it}")));
            ("ok", format!("{online} of {nodes} online, {running} of {resources} up{work}"))
        }
        Some((worst, others)) => {
            let more = others.first().map(|_| format!(" (and {})", format_count(others.len(), "other problem")));
            let text = cell(&worst.describe(wall_ms), MAX_WIDTH).trim_end().to_owned();
            (worst.severity.as_str(), text + &more.unwrap_or_default())
        }
    };
    // In the output of a plugin, a bar separates the text from the performance data.
    let (state, cluster, text) = (state.to_uppercase(), clean(&summary.cluster), clean(&text).replace('|', "/"));
    format!("{state} {cluster}: {text} | nodes={online};;;0;{nodes} resources={running};;;0;{resources}")
}
