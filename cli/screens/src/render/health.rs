//! State of the cluster in one line, for monitoring systems.

use crate::render::text::clean;
use api::format_count;
use api::health::{Health, is_present, sorted_problems};
use api::summary::Summary;

/// Returns the state and its description, most severe problem first.
pub fn check_health(summary: &Summary) -> (Health, String) {
    let findings = sorted_problems(summary);
    let worst = findings.first().map_or(Health::Ok, |problem| problem.health);
    let online = summary.nodes.iter().filter(|node| is_present(node.state)).count();
    let running = summary
        .resources
        .iter()
        .filter(|resource| (resource.state.is_up() || resource.is_serving()) && !api::health::is_down(resource))
        .count();
    let (nodes, resources) = (summary.nodes.len(), summary.resources.len());
    let text = match findings.is_empty() {
        true => {
            format!(
                "{online} of {} online, {running} of {} up",
                format_count(nodes, "node"),
                format_count(resources, "resource")
            )
        }
        false => findings.into_iter().map(|problem| problem.text).collect::<Vec<_>>().join("; "),
    };
    // In the output of a plugin, a bar separates the text from the performance data.
    let text = clean(&text).replace('|', "/");
    let line = format!(
        "{} {}: {text} | nodes={online};;;0;{nodes} resources={running};;;0;{resources}",
        worst.label(),
        clean(&summary.cluster)
    );
    (worst, line)
}
