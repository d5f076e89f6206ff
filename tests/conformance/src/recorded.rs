//! Recorded cases from Pacemaker's own tests. They are not part of this project.

use scheduler::rule::date;
use scheduler::situation::Situation;
use std::path::Path;

/// Mark of the cases with bundles, guests or connections. The import converts these, so Pacemaker has other plans.
pub const CONVERTED: &str = "connection-forms";

/// Recorded case: its name, and the time at which it is scheduled.
struct RecordedCase {
    name: String,
    now: String,
}

/// Returns the cases in an unpacked directory, sorted by name.
fn read_cases(directory: &Path) -> Result<Vec<RecordedCase>, String> {
    let path = directory.join("manifest.tsv");
    let text = std::fs::read_to_string(&path).map_err(|error| {
        format!(
            "cannot read {}: {error}\nThe recorded cases are not part of this project. They are in Pacemaker's \
             source package (cts/scheduler). Pass the directory to which they were unpacked.",
            path.display()
        )
    })?;
    let read = |line: &str| {
        let columns: Vec<&str> = line.split('\t').collect();
        Some(RecordedCase { name: (*columns.first()?).to_string(), now: (*columns.get(4)?).to_string() })
    };
    let mut cases: Vec<RecordedCase> =
        text.lines().skip(1).filter(|line| !line.contains(CONVERTED)).filter_map(read).collect();
    cases.retain(|case| directory.join("xml").join(format!("{}.xml", case.name)).is_file());
    cases.sort_by(|one, other| one.name.cmp(&other.name));
    if cases.is_empty() { Err(format!("no cases in {}", directory.display())) } else { Ok(cases) }
}

/// Returns the name and the situation of each case in an unpacked directory.
///
/// # Errors
/// Returns an error if there are no cases, or if one of them cannot be read.
pub fn situations(directory: &Path) -> Result<Vec<(String, Situation)>, String> {
    let read = |case: RecordedCase| {
        let file = directory.join("xml").join(format!("{}.xml", case.name));
        let text =
            std::fs::read_to_string(&file).map_err(|error| format!("cannot read {}: {error}", file.display()))?;
        let mut situation = import::read(&text).map_err(|error| format!("{}: {error}", case.name))?;
        situation.now_ms = date::parse_time(&case.now).map_or(situation.now_ms, |now| now.saturating_mul(1000));
        Ok((case.name, situation))
    };
    read_cases(directory)?.into_iter().map(read).collect()
}
