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

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn each_new_event_counts_once_in_all_buckets_that_contain_it() {
        let mut durations = Durations::counted_since(1);
        let events =
            [("result", 1), ("result", 50), ("result", 400_000), ("idle", 700), ("fenced", 9), ("fencing-failed", 20)];
        // A new connection repeats the events.
        for (number, (kind, took)) in (1..).zip(events).chain((1..).zip(events)) {
            let event = json!({
                "number": number, "wall_ms": 0, "kind": kind, "text": "", "operation": "start", "duration_ms": took
            });
            durations.add_event(&serde_json::from_value(event).unwrap());
        }
        let mut page = Page::new(false);
        durations.add_metrics(&mut page);
        for line in [
            "operation_duration_seconds histogram",
            r#"operation_duration_seconds_bucket{operation="start",le="0.01"} 0"#,
            r#"operation_duration_seconds_bucket{operation="start",le="0.05"} 1"#,
            r#"operation_duration_seconds_bucket{operation="start",le="300"} 1"#,
            r#"operation_duration_seconds_bucket{operation="start",le="+Inf"} 2"#,
            r#"operation_duration_seconds_sum{operation="start"} 400.05"#,
            "transition_duration_seconds_sum 0.7",
            r#"fencing_duration_seconds_count{result="ok"} 1"#,
            r#"fencing_duration_seconds_sum{result="failed"} 0.02"#,
        ] {
            assert!(page.text.contains(&format!("paceline_{line}\n")), "{line}\n{}", page.text);
        }
    }
}
