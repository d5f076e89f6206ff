//! Metrics of past fencing and of the readiness for fencing.

use super::page::{MetricKind, Page};
use super::{Reading, whole_seconds};
use api::DeviceReadiness;

pub(super) fn add_fencing_metrics(page: &mut Page, reading: &Reading) {
    let summary = &reading.summary;
    page.start_metric(
        "paceline_node_fencing",
        MetricKind::State,
        "1 if fencing of the node is requested and not confirmed yet.",
    );
    for node in &summary.nodes {
        let is_open = summary.fencing.iter().any(|fencing| fencing.node == node.name);
        page.add_value("paceline_node_fencing", &[("node", node.name.as_str())], u64::from(is_open));
    }
    page.start_metric(
        "paceline_node_fencing_failures",
        MetricKind::State,
        "Failed attempts of pending requests to fence the node.",
    );
    for node in &summary.nodes {
        let failures = summary.fencing.iter().filter(|fencing| fencing.node == node.name);
        let failures: u64 = failures.map(|fencing| u64::from(fencing.failed_attempts)).sum();
        page.add_value("paceline_node_fencing_failures", &[("node", node.name.as_str())], failures);
    }
    page.start_metric(
        "paceline_node_fenced_timestamp_seconds",
        MetricKind::Past,
        "Time at which the node was last confirmed off; 0 if unknown.",
    );
    for node in &summary.nodes {
        let fenced = reading.fenced.iter().filter(|entry| entry.target == node.name && entry.result.is_ok());
        let last = fenced.map(|entry| entry.wall_ms).max().unwrap_or(0);
        page.add_value("paceline_node_fenced_timestamp_seconds", &[("node", node.name.as_str())], whole_seconds(last));
    }
    page.start_metric(
        "paceline_node_fenceable",
        MetricKind::State,
        "1 if the node can be fenced now, as far as its devices were checked.",
    );
    for readiness in &reading.readiness {
        let is_fenceable = u64::from(readiness.missing.is_none());
        page.add_value("paceline_node_fenceable", &[("node", readiness.node.as_str())], is_fenceable);
    }
    page.start_metric(
        "paceline_fencing_device_failing",
        MetricKind::State,
        "1 if the device cannot fence this node now.",
    );
    for readiness in &reading.readiness {
        for DeviceReadiness { device, problem, .. } in readiness.levels.iter().flatten() {
            let is_failing = problem.is_some();
            let labels = [("device", device.as_str()), ("node", readiness.node.as_str())];
            page.add_value("paceline_fencing_device_failing", &labels, u64::from(is_failing));
        }
    }
}
