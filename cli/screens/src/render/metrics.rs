//! Metrics of the cluster in the text format of Prometheus.

mod durations;
mod fencing;
mod links;
mod page;

use ::fencing::HistoryEntry;
use api::Readiness;
use api::control::{KeysReport, RingReport};
use api::outages::{OutageRecord, Outages};
use api::summary::{ClusterActivity, NodeCondition, ResourceSummary, Summary};
use api::volume::{VolumeState, VolumeSummary};
use durations::Durations;
use page::{MetricKind, Page};

/// State of the cluster and its ring, as reported by a daemon.
#[derive(Debug)]
pub struct Reading {
    /// Status of the cluster.
    pub summary: Box<Summary>,
    /// State of the ring; `None` on a remote node, which stores no events either.
    pub ring: Option<Box<RingReport>>,
    /// Certificates of the cluster.
    pub keys: KeysReport,
    /// Past fencing of nodes.
    pub fenced: Vec<HistoryEntry>,
    /// Readiness of each node for fencing.
    pub readiness: Vec<Readiness>,
}

/// Figures that follow from the events of a node.
#[derive(Debug)]
pub struct EventFigures {
    /// Outages of services.
    pub outages: Outages,
    durations: Durations,
}

impl EventFigures {
    /// Creates figures whose counters begin at this time, in milliseconds since 1970.
    pub fn counted_since(wall_ms: u64) -> EventFigures {
        EventFigures { outages: Outages::counted_since(wall_ms), durations: Durations::counted_since(wall_ms) }
    }

    /// Adds an event to the figures.
    pub fn add_event(&mut self, event: &api::event::Event) {
        self.durations.add_event(event);
    }
}

/// Formats all metrics. If the daemon does not reply, `is_up` is `false` and `reading` is its last reply.
pub fn format_metrics(reading: Option<&Reading>, figures: &EventFigures, is_up: bool) -> String {
    let mut page = Page::new(is_up);
    page.start_metric("paceline_up", MetricKind::State, "1 if the daemon of this node replies.");
    page.add_value("paceline_up", &[], 1);
    let Some(reading) = reading else { return page.text };
    let summary = &reading.summary;
    let quorum = &summary.quorum;
    for (name, help, value) in [
        ("paceline_quorate", "1 if this partition is quorate.", u64::from(quorum.quorate)),
        ("paceline_votes", "Votes of the online nodes.", u64::from(quorum.votes)),
        ("paceline_votes_needed", "Votes needed for quorum.", u64::from(quorum.needed)),
        ("paceline_idle", "1 if the cluster is idle.", u64::from(summary.activity == ClusterActivity::Idle)),
        ("paceline_problems", "Problems in `paceline status`.", summary.problems.len() as u64),
        ("paceline_overrides", "Overrides of the cluster file by operators.", summary.overrides.len() as u64),
    ] {
        page.start_metric(name, MetricKind::State, help);
        page.add_value(name, &[], value);
    }
    page.start_metric(
        "paceline_problem",
        MetricKind::State,
        "1 for each problem in `paceline status`; see problems.md.",
    );
    for it in &summary.problems {
        let (severity, handling) = (("severity", it.severity.as_str()), ("handling", it.handling.as_str()));
        page.add_value(
            "paceline_problem",
            &[("kind", it.kind.as_str()), ("subject", it.subject.as_str()), severity, handling],
            1,
        );
    }
    add_node_metrics(&mut page, summary);
    fencing::add_fencing_metrics(&mut page, reading);
    add_resource_metrics(&mut page, summary);
    add_volume_metrics(&mut page, summary);
    let Some(ring) = &reading.ring else { return page.text };
    add_outage_metrics(&mut page, summary, &figures.outages);
    figures.durations.add_metrics(&mut page);
    links::add_link_metrics(&mut page, &summary.node, ring);
    links::add_certificate_metrics(&mut page, &reading.keys);
    page.text
}

/// Converts milliseconds to whole seconds.
fn whole_seconds(millis: u64) -> u64 {
    millis / 1000
}

fn add_node_metrics(page: &mut Page, summary: &Summary) {
    page.start_metric("paceline_node_state", MetricKind::State, "1 for the state that a node is in, 0 for all others.");
    for node in &summary.nodes {
        for state in NodeCondition::ALL {
            let labels = [("node", node.name.as_str()), ("state", state.as_str())];
            page.add_value("paceline_node_state", &labels, u64::from(node.state == state));
        }
    }
    page.start_metric("paceline_node_info", MetricKind::State, "1 for each node, with the release of its daemon.");
    for node in &summary.nodes {
        let labels = [("node", node.name.as_str()), ("release", node.release.as_str())];
        page.add_value("paceline_node_info", &labels, 1);
    }
    page.start_metric("paceline_node_dc", MetricKind::State, "1 for the DC, the node that schedules.");
    for node in &summary.nodes {
        let is_dc = summary.dc.as_ref() == Some(&node.name);
        page.add_value("paceline_node_dc", &[("node", node.name.as_str())], u64::from(is_dc));
    }
}

fn add_volume_metrics(page: &mut Page, summary: &Summary) {
    type Count = fn(&VolumeSummary) -> u64;
    let counts: [(&str, &str, Count); 4] = [
        ("paceline_volume_protected", "1 if two nodes have all writes.", |it| {
            u64::from(it.state == VolumeState::Protected)
        }),
        ("paceline_volume_complete_copies", "Available copies that are known to have all writes.", |it| {
            it.copies.values().flatten().filter(|it| it.is_complete()).count() as u64
        }),
        ("paceline_volume_used_percent", "Used part of the file system; 0 while it is not mounted.", |it| {
            it.used_percent.unwrap_or_default().into()
        }),
        ("paceline_volume_size_bytes", "Space of each copy.", |it| it.size_bytes),
    ];
    let volumes = Vec::from_iter(summary.resources.iter().filter_map(|it| Some((&it.name, it.volume.as_ref()?))));
    for (name, help, count) in counts.into_iter().filter(|_| !volumes.is_empty()) {
        page.start_metric(name, MetricKind::State, help);
        volumes.iter().for_each(|(volume, it)| page.add_value(name, &[("resource", volume.as_str())], count(it)));
    }
}

fn add_resource_metrics(page: &mut Page, summary: &Summary) {
    type Count = fn(&ResourceSummary, &Summary) -> u64;
    let counts: [(&str, &str, Count); 8] = [
        ("paceline_resource_down", "1 if the resource should run or have a primary, and does not.", |resource, _| {
            u64::from(api::health::is_down(resource))
        }),
        (
            "paceline_resource_missing_instances",
            "Wanted instances and promoted roles that do not run.",
            |resource, _| resource.missing() as u64,
        ),
        (
            "paceline_resource_down_timestamp_seconds",
            "Start of the present outage; 0 if there is none.",
            |resource, _| resource.outage.as_ref().map_or(0, |it| whole_seconds(it.down_since_ms)),
        ),
        ("paceline_resource_instances", "Instances that are known to run.", |resource, _| {
            resource.running().instances as u64
        }),
        ("paceline_resource_promoted", "Instances that are known to be promoted.", |resource, _| {
            resource.running().promoted as u64
        }),
        ("paceline_resource_managed", "1 if the resource is managed by the cluster.", |resource, _| {
            u64::from(resource.managed)
        }),
        (
            "paceline_resource_disabled",
            "1 if the resource is disabled, or another site has its ticket.",
            |resource, _| u64::from(resource.disabled || resource.intended),
        ),
        ("paceline_resource_failures", "Current failure count of the resource.", |resource, summary| {
            let failures =
                summary.failures.iter().filter(|failure| failure.resource.base_name() == resource.name.as_str());
            failures.map(|failure| u64::from(failure.count)).sum()
        }),
    ];
    for (name, help, count) in counts {
        page.start_metric(name, MetricKind::State, help);
        for resource in &summary.resources {
            page.add_value(name, &[("resource", resource.name.as_str())], count(resource, summary));
        }
    }
    page.start_metric(
        "paceline_resource_active",
        MetricKind::State,
        "1 for each node on which the resource is active; other nodes are left out.",
    );
    for resource in &summary.resources {
        for node in &resource.nodes {
            let labels = [("resource", resource.name.as_str()), ("node", node.as_str())];
            page.add_value("paceline_resource_active", &labels, 1);
        }
    }
}

/// Adds the outages of each resource, measured as in `paceline incident`.
fn add_outage_metrics(page: &mut Page, summary: &Summary, outages: &Outages) {
    type Read = fn(&OutageRecord) -> f64;
    let numbers: [(&str, MetricKind, &str, Read); 4] = [
        ("paceline_resource_outages_total", MetricKind::Counter, "Number of unplanned outages.", |it| it.count as f64),
        ("paceline_resource_outage_seconds_total", MetricKind::Counter, "Total duration of unplanned outages.", |it| {
            it.total_ms as f64 / 1e3
        }),
        (
            "paceline_resource_last_outage_timestamp_seconds",
            MetricKind::Past,
            "Start of the last outage; 0 if this node knows of none.",
            |it| it.last_began_ms as f64 / 1e3,
        ),
        ("paceline_resource_last_outage_seconds", MetricKind::Past, "Duration of the last outage.", |it| {
            it.last_took_ms as f64 / 1e3
        }),
    ];
    for (name, kind, help, read) in numbers {
        page.start_metric(name, kind, help);
        for resource in &summary.resources {
            page.add_value(
                name,
                &[("resource", resource.name.as_str())],
                read(&outages.service_record(&resource.name)),
            );
        }
    }
}
