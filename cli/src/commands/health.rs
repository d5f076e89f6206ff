//! `paceline health`

use super::Context;
use api::health::{Health, sorted_problems};
use screens::render::health::check_health;
use serde_json::json;

/// Exit status of a check plugin for an unknown state.
const UNKNOWN: u8 = 3;

/// Names of the other exit statuses.
const STATES: [&str; 3] = ["ok", "warning", "critical"];

/// Prints the state of the cluster in one line. Returns the exit status of a check plugin.
pub(super) fn run(json: bool, context: &Context<'_>) -> u8 {
    match context.connect().and_then(|mut client| client.request_status()) {
        Ok(summary) => {
            let (health, line): (Health, String) = check_health(&summary);
            let problems = sorted_problems(&summary).into_iter().filter(|it| it.health != Health::Ok);
            let problems =
                problems.map(|it| json!({ "state": STATES[it.health as usize], "about": it.about, "text": it.text }));
            let value = json!({ "state": STATES[health as usize], "cluster": summary.cluster, "problems": Vec::from_iter(problems) });
            context.output.json_or_text(json, &value, || line + "\n");
            health as u8
        }
        // Monitoring systems do not show standard error.
        Err(failure) => {
            let text = failure.to_string().replace(['\n', '|'], " ");
            let value = json!({ "state": "unknown", "problems": [{ "state": "unknown", "about": "", "text": text }] });
            context.output.json_or_text(json, &value, || format!("UNKNOWN: {text}\n"));
            UNKNOWN
        }
    }
}
