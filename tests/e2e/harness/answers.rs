//! Reads what paceline reports of outages.

use api::incident::Incident;

/// Returns the incidents of the node on which `paceline` runs a command.
pub fn incidents(paceline: impl Fn(&[&str]) -> Result<String, String>) -> Result<Vec<Incident>, String> {
    serde_json::from_str(&paceline(&["incident", "--json"])?).map_err(|error| format!("incident --json: {error}"))
}

/// Returns the number and the milliseconds of the outages of a service on a page of metrics.
pub fn outage_metrics(page: &str, service: &str) -> (u64, u64) {
    let read = |name: &str| {
        let start = format!("paceline_resource_{name}_total{{resource=\"{service}\"}} ");
        page.lines().find_map(|line| line.strip_prefix(&start)?.parse::<f64>().ok()).unwrap_or(0.0)
    };
    (read("outages") as u64, (read("outage_seconds") * 1e3).round() as u64)
}
