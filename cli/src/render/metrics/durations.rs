//! Histograms of the durations of operations, transitions and fencing.

use super::page::{MetricKind, Page};
use api::event::{Event, EventKind};
use std::collections::BTreeMap;

/// Upper bounds of the buckets in milliseconds.
const BOUNDS_MS: [u64; 10] = [10, 50, 100, 500, 1_000, 2_500, 5_000, 15_000, 60_000, 300_000];

/// Name of a histogram, name of its label if it has one, and its help.
type Metric = (&'static str, Option<&'static str>, &'static str);

const OPERATIONS: Metric = (
    "paceline_operation_duration_seconds",
    Some("operation"),
    "Operations on all nodes, without monitors that find no change.",
);
const TRANSITIONS: Metric = (
    "paceline_transition_duration_seconds",
    None,
    "Time from the first action until the cluster is idle, while this node is DC.",
);
const FENCING: Metric = ("paceline_fencing_duration_seconds", Some("result"), "Fencing attempts of all nodes.");

#[derive(Debug, Default)]
struct Histogram {
    /// Number of values up to each bound.
    buckets: [u64; BOUNDS_MS.len()],
    count: u64,
    sum_ms: u64,
}

#[derive(Debug)]
pub(super) struct Durations {
    /// Events up to this number do not count: a new connection repeats them.
    last_number: u64,
    /// Histograms by their name and the value of their label.
    all: BTreeMap<(&'static str, String), Histogram>,
}

impl Durations {
    /// Creates histograms of later events. The number of an event is at least its time.
    pub(super) fn counted_since(wall_ms: u64) -> Durations {
        Durations { last_number: wall_ms, all: BTreeMap::new() }
    }

    pub(super) fn add_event(&mut self, event: &Event) {
        let Some(took_ms) = event.details.duration_ms.filter(|_| event.number > self.last_number) else { return };
        let ((name, ..), label) = match event.kind {
            EventKind::Result => (OPERATIONS, event.details.operation.as_deref().unwrap_or_default()),
            EventKind::Idle => (TRANSITIONS, ""),
            EventKind::Fenced => (FENCING, "ok"),
            EventKind::FencingFailed => (FENCING, "failed"),
            _ => return,
        };
        let it = self.all.entry((name, label.to_owned())).or_default();
        it.buckets.iter_mut().zip(BOUNDS_MS).for_each(|(count, bound)| *count += u64::from(took_ms <= bound));
        (it.count, it.sum_ms, self.last_number) = (it.count + 1, it.sum_ms.saturating_add(took_ms), event.number);
    }

    pub(super) fn add_metrics(&self, page: &mut Page) {
        for (name, label, help) in [OPERATIONS, TRANSITIONS, FENCING] {
            page.start_metric(name, MetricKind::Histogram, help);
            for ((_, value), it) in self.all.iter().filter(|(key, _)| key.0 == name) {
                let labels = Vec::from_iter(label.map(|label| (label, value.as_str())));
                let bounds = BOUNDS_MS.into_iter().map(|bound| (bound as f64 / 1e3).to_string());
                for (bound, count) in bounds.zip(it.buckets).chain([("+Inf".to_owned(), it.count)]) {
                    page.add_value(&format!("{name}_bucket"), &[&labels[..], &[("le", &bound)]].concat(), count);
                }
                page.add_value(&format!("{name}_sum"), &labels, it.sum_ms as f64 / 1e3);
                page.add_value(&format!("{name}_count"), &labels, it.count);
            }
        }
    }
}
