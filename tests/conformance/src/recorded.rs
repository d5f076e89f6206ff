//! Recorded cases from Pacemaker's own tests, with random changes, for which both plans are compared. The cases are not
//! part of this project; `conformance.py unpack DIRECTORY` unpacks them. A case is skipped if the plans have different
//! actions even without the changes.

use crate::comparison::{self, Difference};
use crate::element::Element;
use crate::known::KnownDifferences;
use crate::mutate;
use crate::shrink;
use fastrand::Rng;
use scheduler::rule::date;
use scheduler::situation::Situation;
use std::collections::BTreeMap;
use std::ops::Range;
use std::path::Path;

/// Mark of the cases with bundles, guests or connections. The import converts these, so Pacemaker has other plans.
pub const CONVERTED: &str = "connection-forms";

/// Recorded case: its name, and the time at which it is scheduled.
struct RecordedCase {
    name: String,
    now: String,
}

/// Recorded case before and after the changes of one seed.
struct Mutant {
    case: String,
    now: String,
    before: String,
    after: String,
    changes: Vec<String>,
}

/// Recorded case with random changes.
pub struct ChangedCase {
    /// Seed, name of the case, and description of the changes.
    pub name: String,
    /// Time at which the case is scheduled (ISO 8601).
    pub now: String,
    /// CIB with the changes.
    pub xml: String,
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

/// Selects a case by seed, and changes it.
fn change_case(directory: &Path, cases: &[RecordedCase], seed: u64) -> Result<Mutant, String> {
    let case = &cases[Rng::with_seed(seed).usize(0..cases.len())];
    let file = directory.join("xml").join(format!("{}.xml", case.name));
    let text = std::fs::read_to_string(&file).map_err(|error| format!("cannot read {}: {error}", file.display()))?;
    let mut cib = Element::read(&text)?;
    // The names of fail counts in the recordings exist since feature set 3.0.13. Pacemaker 2.1.5 looks for older names
    // if the CIB has an older version, and refuses versions newer than its own.
    cib.set("crm_feature_set", "3.16.1");
    mutate::enable_concurrent_fencing(&mut cib);
    mutate::remove_membership_times(&mut cib);
    mutate::rename_history_entries(&mut cib);
    let before = cib.write();
    let moment =
        date::parse_time(&case.now).ok_or_else(|| format!("{}: {} is not an ISO 8601 time", case.name, case.now))?;
    let changes = mutate::mutate(&mut cib, seed, moment);
    Ok(Mutant { case: case.name.clone(), now: case.now.clone(), before, after: cib.write(), changes })
}

/// Compares the plans for the changed case of each seed, and prints new differences. Returns `true` if there are none.
///
/// # Errors
/// Returns an error if there are no cases, or if one of them cannot be read.
pub fn compare_changed_cases(directory: &Path, seeds: Range<u64>, file: &Path) -> Result<bool, String> {
    let cases = read_cases(directory)?;
    let mut before: BTreeMap<String, Difference> = BTreeMap::new();
    let mut differences = KnownDifferences::read("known-changed.txt");
    for seed in seeds {
        let it = change_case(directory, &cases, seed)?;
        let known =
            before.entry(it.case.clone()).or_insert_with(|| comparison::compare_plans(&it.before, &it.now, file));
        if !known.same_actions || it.changes.is_empty() {
            continue;
        }
        let found = comparison::compare_plans(&it.after, &it.now, file);
        // Some changes violate the schema of the case.
        if found.lines.iter().any(|line| line.contains("validity error")) {
            continue;
        }
        // The order already differed before the change.
        if found.same_actions && !known.lines.is_empty() {
            continue;
        }
        differences.check(seed, &format!("{}: {}", it.case, it.changes.join("; ")), &found);
    }
    let _ = std::fs::remove_file(file);
    Ok(differences.finish())
}

/// Returns the changed case for each seed.
///
/// # Errors
/// Returns an error if there are no cases, or if the selected one cannot be read.
pub fn changed_cases(
    directory: &Path,
    seeds: Range<u64>,
) -> Result<impl Iterator<Item = Result<ChangedCase, String>>, String> {
    let cases = read_cases(directory)?;
    let directory = directory.to_path_buf();
    Ok(seeds.map(move |seed| {
        let it = change_case(&directory, &cases, seed)?;
        let name = format!("{seed} {}: {}", it.case, it.changes.join("; "));
        Ok(ChangedCase { name, now: it.now, xml: it.after })
    }))
}

/// Returns the changed case for a seed as text, with a description.
///
/// # Errors
/// Returns an error if there are no cases, or if the selected one cannot be read.
pub fn describe_mutant(directory: &Path, seed: u64) -> Result<String, String> {
    let it = change_case(directory, &read_cases(directory)?, seed)?;
    Ok(format!("<!-- {} at {}: {} -->\n{}", it.case, it.now, it.changes.join("; "), it.after))
}

/// Removes everything from the CIB in a file that is not needed for its first difference.
///
/// # Errors
/// Returns an error if the file cannot be read, or if there is no difference.
pub fn shrink_difference(path: &Path, now: &str, file: &Path) -> Result<String, String> {
    let text = std::fs::read_to_string(path).map_err(|error| format!("cannot read {}: {error}", path.display()))?;
    let cib = Element::read(&text)?;
    let first = comparison::compare_plans(&cib.write(), now, file);
    if first.lines.is_empty() {
        return Err(format!("{}: no difference", path.display()));
    }
    // Only the first line of the difference must remain. A fence device must remain too if there is one: without it, no
    // resource would be managed.
    let device = |cib: &Element| !cib.paths(|it| it.name == "primitive" && it.get("class") == "stonith").is_empty();
    let devices = device(&cib);
    let small = shrink::shrink(cib, |cib| {
        if device(cib) != devices {
            return false;
        }
        let found = comparison::compare_plans(&cib.write(), now, file);
        found.class == first.class && found.lines.contains(&first.lines[0])
    });
    let found = comparison::compare_plans(&small.write(), now, file);
    let _ = std::fs::remove_file(file);
    Ok(format!("<!--\n{}\n-->\n{}", found.lines.join("\n").replace("--", "- -"), small.write()))
}
