//! `paceline health`

use super::Context;
use screens::render::health::format_health;
use screens::render::time::Clock;
use serde_json::json;

/// Exit status of a check plugin for an unknown state.
pub(super) const UNKNOWN: u8 = 3;

/// Prints the state of the cluster in one line. Returns the exit status of a check plugin.
pub(super) fn run(json: bool, context: &Context<'_>) -> u8 {
    match context.connect().and_then(|mut client| client.request_status()) {
        Ok(summary) => {
            let worst = summary.problems.first().map(|it| it.severity);
            let state = worst.map_or("ok", |it| it.as_str());
            let value = json!({ "state": state, "cluster": summary.cluster, "problems": summary.problems });
            context.output.json_or_text(json, &value, || format_health(&summary, Clock::system().now_ms()) + "\n");
            worst.map_or(0, |it| it as u8)
        }
        // Monitoring systems do not show standard error.
        Err(failure) => {
            let text = failure.to_string().replace(['\n', '|'], " ");
            let value = json!({ "state": "unknown", "error": text, "problems": [] });
            context.output.json_or_text(json, &value, || format!("UNKNOWN: {text}\n"));
            UNKNOWN
        }
    }
}
