//! Compares plans with the transition graphs in Pacemaker's source code (`cts/scheduler`), which is not part of this
//! project: the actions of agents and fence devices, and their order.

use crate::random::NOW;
use crate::sequence::action_order;
use crate::steps::{count_actions, parse_graph, schedule_steps};
use scheduler::rule::date;
use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

/// Cases whose time is not in their CIB, with the time at which Pacemaker runs them.
const TIMES: [(&str, &str); 4] = [
    ("date-1", "2005-01-20T00:00:00Z"),
    ("date-2", "2005-01-20T12:30:00Z"),
    ("date-3", "2005-01-20T11:30:00Z"),
    ("origin", "2014-05-07T00:28:00Z"),
];

/// Compares each `xml/NAME.xml` of a directory with `exp/NAME.exp`. Returns what differs by case: `actions`, `order`
/// or nothing. Cases with bundles, guests or connections are left out, because the import converts them.
///
/// # Errors
/// Returns an error if the directory or one of its cases cannot be read.
pub fn compare_all(directory: &Path) -> Result<BTreeMap<String, &'static str>, String> {
    let unreadable = |path: &Path, error| format!("cannot read {}: {error}", path.display());
    let read = |path: &Path| fs::read_to_string(path).map_err(|error| unreadable(path, error));
    let (inputs, mut found) = (directory.join("xml"), BTreeMap::new());
    for entry in fs::read_dir(&inputs).map_err(|error| unreadable(&inputs, error))? {
        let input = entry.map_err(|error| unreadable(&inputs, error))?.path();
        let file = input.file_name().unwrap_or_default().to_string_lossy();
        let Some(name) = file.strip_suffix(".xml").map(str::to_owned) else { continue };
        let (mut situation, notes) =
            import::read_converted(&read(&input)?).map_err(|error| format!("{name}: {error}"))?;
        if notes.iter().any(|note| note == import::CONVERTED_NOTE) {
            continue;
        }
        let time = TIMES.iter().find(|(case, _)| *case == name).and_then(|(_, time)| date::parse_time(time));
        if time.is_some() || situation.now_ms == 0 {
            situation.now_ms = time.unwrap_or(NOW) * 1000;
        }
        let theirs = parse_graph(&read(&directory.join(format!("exp/{name}.exp")))?)?;
        let ours = schedule_steps(&scheduler::schedule(&situation));
        let difference = if count_actions(&theirs) != count_actions(&ours) {
            "actions"
        } else if action_order(&theirs) != action_order(&ours) {
            "order"
        } else {
            ""
        };
        found.insert(name, difference);
    }
    Ok(found)
}
