//! `cargo xtask conformance`: compares the scheduler with Pacemaker's regression cases, which are not part of this
//! repository. They have two sources:
//!
//! - `--source DIRECTORY` names the source code of Pacemaker 3.0.0. Actions and their order are compared.
//! - `PACELINE_CORPUS` names a directory with a selection of newer cases, and a program (`conformance.py`) that also
//!   compares summaries, final states, timeouts and scores. It is not published.
//!
//! Each has a list of known differences in `tests/conformance`; any other difference is a failure. Cases with bundles,
//! guests or connections are left out, because the import converts these forms.

use crate::workspace::{build_program, check_success, root, run_tool};
use anyhow::{Context, Result, bail, ensure};
use clap::Args;
use std::collections::BTreeMap;
use std::fmt::Write;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// Levels that are compared: summary, final state, actions, their order, their timeouts and exit codes, scores.
const LEVELS: [&str; 6] = ["L1a", "L1b", "L2", "L3", "L4", "S"];

const HEAD: &str = "\
# Known differences from recorded results of Pacemaker: case, levels, reason.
# `cargo xtask conformance --update` rewrites the levels and keeps the reasons. A case that is not listed must not differ.
";

#[derive(Args)]
pub struct ConformanceOptions {
    /// Source code of Pacemaker 3.0.0, as from `apt-get source pacemaker` on Debian 13 [default: $PACELINE_CORPUS]
    #[arg(long, value_name = "DIRECTORY")]
    source: Option<PathBuf>,
    /// Rewrite the list of known differences in tests/conformance
    #[arg(long)]
    update: bool,
}

/// Known differences: levels and reason by case.
type KnownDifferences = BTreeMap<String, (Vec<String>, String)>;

/// Runs `cargo xtask conformance`. Returns `false` if there are new differences.
pub fn run(options: &ConformanceOptions) -> Result<bool> {
    match &options.source {
        Some(source) => compare_source(source, options.update),
        None => compare_recorded(options.update),
    }
}

/// Compares the scheduler with the cases in Pacemaker's source code. Returns `true` if there are no new differences.
fn compare_source(source: &Path, update: bool) -> Result<bool> {
    let mut simulate = Command::new(build_program("paceline-simulate")?);
    let printed = run_tool(simulate.arg("--graphs").arg(source.join("cts/scheduler")))?;
    let cases = printed.lines().filter_map(|line| line.split_once(' '));
    let found: BTreeMap<String, Vec<String>> =
        cases.map(|(name, levels)| (name.to_owned(), levels.split_whitespace().map(str::to_owned).collect())).collect();
    let equal = found.values().filter(|levels| levels.is_empty()).count();
    println!("{equal} of {} cases have the same actions in the same order", found.len());
    check_known(&found, "known-3.0.0.txt", update)
}

/// Compares the scheduler with the cases in `PACELINE_CORPUS`. Returns `true` if there are no new differences.
fn compare_recorded(update: bool) -> Result<bool> {
    let home = find_recordings()?.context("no cases: specify Pacemaker's source code with --source")?;
    check_known(&compare_cases(&home)?, "known.txt", update)
}

/// Returns `true` if a list in `tests/conformance` has all differences. With `update`, rewrites the list instead.
fn check_known(found: &BTreeMap<String, Vec<String>>, list: &str, update: bool) -> Result<bool> {
    ensure!(found.len() > 100, "only {} cases were compared", found.len());
    let path = root().join("tests/conformance").join(list);
    let known = read_known(&path)?;
    if update { write_known(&path, found, &known).map(|()| true) } else { Ok(report_differences(found, &known)) }
}

/// Returns the directory `PACELINE_CORPUS`, if the variable is set.
fn find_recordings() -> Result<Option<PathBuf>> {
    let Some(place) = std::env::var_os("PACELINE_CORPUS").map(PathBuf::from) else { return Ok(None) };
    ensure!(place.join("conformance.py").is_file(), "PACELINE_CORPUS: {} has no conformance.py", place.display());
    Ok(Some(place))
}

/// Unpacks the recorded cases, one file each, and their list. Returns the directory, or `None` without recordings.
pub fn unpack_cases() -> Result<Option<PathBuf>> {
    let Some(home) = find_recordings()? else { return Ok(None) };
    let cases = root().join("target/corpus");
    let mut unpack = Command::new("python3");
    unpack.arg(home.join("conformance.py")).arg("unpack").arg(&cases).stdin(Stdio::null());
    let output = unpack.output().context("cannot run python3")?;
    check_success(&output, "unpacking the cases failed")?;
    std::fs::copy(home.join("manifest.tsv"), cases.join("manifest.tsv")).context("cannot copy the list of cases")?;
    Ok(Some(cases))
}

/// Compares all cases. Returns the levels at which each one differs.
fn compare_cases(home: &Path) -> Result<BTreeMap<String, Vec<String>>> {
    let target = root().join("target");
    std::fs::create_dir_all(&target).context("cannot create the target directory")?;
    let answer = target.join("conformance.json");
    let tool = build_program("paceline-simulate")?;
    let tool = format!("{} --cib {{cib}} --now {{now}} --format json", tool.display());
    let mut python = Command::new("python3");
    python
        .arg(home.join("conformance.py"))
        .args(["run", "--without", "connection-forms", "--tool", &tool, "--json"])
        .arg(&answer);
    let output = python.stdin(Stdio::null()).output().context("cannot run python3")?;
    let printed = String::from_utf8_lossy(&output.stdout);
    check_success(&output, "the comparison failed")?;
    for line in printed.lines().take_while(|line| !line.starts_with("by feature")) {
        println!("{line}");
    }
    let text = std::fs::read_to_string(&answer).context("cannot read the result of the comparison")?;
    let result: serde_json::Value = serde_json::from_str(&text).context("the result of the comparison is not JSON")?;
    let Some(cases) = result["cases"].as_array() else { bail!("the result of the comparison has no cases") };
    let mut found = BTreeMap::new();
    for case in cases {
        let name = case["name"].as_str().context("a case without a name")?;
        let missed = LEVELS.iter().filter(|level| case["ok"][**level].as_bool() != Some(true));
        found.insert(name.to_owned(), missed.map(|level| (*level).to_owned()).collect());
    }
    Ok(found)
}

fn read_known(path: &Path) -> Result<KnownDifferences> {
    let text = std::fs::read_to_string(path).with_context(|| format!("cannot read {}", path.display()))?;
    let lines = text.lines().filter(|line| !line.starts_with('#') && !line.trim().is_empty());
    Ok(lines
        .map(|line| {
            let mut words = line.splitn(3, ' ');
            let name = words.next().unwrap_or_default().to_owned();
            let levels = words.next().unwrap_or_default().split(',').map(str::to_owned).collect();
            (name, (levels, words.next().unwrap_or_default().trim().to_owned()))
        })
        .collect())
}

fn write_known(path: &Path, found: &BTreeMap<String, Vec<String>>, known: &KnownDifferences) -> Result<()> {
    let mut text = HEAD.to_owned();
    for (name, missed) in found.iter().filter(|(_, missed)| !missed.is_empty()) {
        let reason = known.get(name).map_or("not examined yet", |(_, reason)| reason.as_str());
        writeln!(text, "{name} {} {reason}", missed.join(","))?;
    }
    std::fs::write(path, text).with_context(|| format!("cannot write {}", path.display()))
}

fn report_differences(found: &BTreeMap<String, Vec<String>>, known: &KnownDifferences) -> bool {
    let mut good = true;
    for (name, missed) in found {
        let listed = known.get(name).map_or(&[][..], |(levels, _)| levels.as_slice());
        let fresh: Vec<&str> = missed.iter().filter(|level| !listed.contains(level)).map(String::as_str).collect();
        if !fresh.is_empty() {
            println!("{name}: new difference at {}", fresh.join(", "));
            good = false;
        }
        let gone: Vec<&str> = listed.iter().filter(|level| !missed.contains(level)).map(String::as_str).collect();
        if !gone.is_empty() {
            println!("note: {name} no longer differs at {}: cargo xtask conformance --update", gone.join(", "));
        }
    }
    good
}

#[cfg(test)]
mod tests {
    use super::{KnownDifferences, report_differences};
    use std::collections::BTreeMap;

    #[test]
    fn only_what_is_listed_may_differ() {
        let known: KnownDifferences = BTreeMap::from([("a".to_owned(), (vec!["L1b".to_owned()], "ours".to_owned()))]);
        let found = |name: &str, levels: &[&str]| {
            BTreeMap::from([(name.to_owned(), levels.iter().map(|level| (*level).to_owned()).collect::<Vec<_>>())])
        };
        assert!(report_differences(&found("a", &["L1b"]), &known));
        assert!(report_differences(&found("a", &[]), &known));
        assert!(!report_differences(&found("a", &["L1b", "L2"]), &known));
        assert!(!report_differences(&found("b", &["S"]), &known));
    }
}
