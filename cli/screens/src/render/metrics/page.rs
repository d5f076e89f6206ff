//! Page of metrics in the text format of Prometheus.

use std::fmt::{Display, Write};

/// Kind of metric, which determines its value while the daemon does not reply.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum MetricKind {
    /// Current state. Becomes 0, because an alert on a missing value never fires.
    State,
    /// Past event, such as a time. Keeps its value.
    Past,
    /// Counter. Keeps its value: Prometheus would take 0 for a reset, and count everything again.
    Counter,
    /// Histogram, which consists of counters.
    Histogram,
}

impl MetricKind {
    fn type_name(self) -> &'static str {
        match self {
            MetricKind::State | MetricKind::Past => "gauge",
            MetricKind::Counter => "counter",
            MetricKind::Histogram => "histogram",
        }
    }
}

pub(super) struct Page {
    pub(super) text: String,
    /// Set if the daemon replies.
    is_up: bool,
    /// Kind of the metric whose values follow.
    kind: MetricKind,
}

impl Page {
    pub(super) fn new(is_up: bool) -> Page {
        Page { text: String::new(), is_up, kind: MetricKind::State }
    }

    /// Starts a metric. Its values must follow.
    pub(super) fn start_metric(&mut self, name: &str, kind: MetricKind, help: &str) {
        self.kind = kind;
        self.line(format_args!("# HELP {name} {help}\n# TYPE {name} {}", kind.type_name()));
    }

    /// Adds a value.
    pub(super) fn add_value(&mut self, name: &str, labels: &[(&str, &str)], value: impl Display) {
        let escape = |text: &str| text.replace('\\', "\\\\").replace('"', "\\\"").replace('\n', "\\n");
        let labels = Vec::from_iter(labels.iter().map(|(label, value)| format!("{label}=\"{}\"", escape(value))));
        let labels = if labels.is_empty() { String::new() } else { format!("{{{}}}", labels.join(",")) };
        if self.is_up || self.kind != MetricKind::State {
            self.line(format_args!("{name}{labels} {value}"));
        } else {
            self.line(format_args!("{name}{labels} 0"));
        }
    }

    fn line(&mut self, line: impl Display) {
        writeln!(self.text, "{line}").expect("writing to a String cannot fail");
    }
}

/// Converts microseconds to seconds, the unit that Prometheus uses for all times.
pub(super) fn to_seconds(micros: u64) -> f64 {
    micros as f64 / 1e6
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_label_stays_text() {
        let mut page = super::Page::new(true);
        page.add_value("problem", &[("subject", "a\"b\\c\nd")], 1);
        assert_eq!(page.text, concat!(r#"problem{subject="a\"b\\c\nd"} 1"#, "\n"));
    }
}
