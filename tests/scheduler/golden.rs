//! Golden cases for the scheduler as the daemon runs it, one file per rule.
#![allow(clippy::disallowed_methods)] // reads, and with UPDATE=1 rewrites, the case files

use crate::{audited_plan, facts, render, walk};
use libtest_mimic::{Failed, Trial};
use std::path::{Path, PathBuf};

pub(crate) const SEPARATOR: &str = "\n---\n";

pub(crate) fn trials() -> Vec<Trial> {
    case_trials("cases", run_case)
}

/// Returns a test for each case in a directory. The second argument of `run_case` is `true` with `UPDATE=1`.
pub(crate) fn case_trials(directory: &str, run_case: fn(&Path, bool) -> Result<(), Failed>) -> Vec<Trial> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join(directory);
    let files = case_files(&root);
    let update = std::env::var("UPDATE").is_ok();
    let mut trials: Vec<Trial> = files
        .into_iter()
        .map(|path| {
            let name = path.strip_prefix(&root).expect("the file is in this directory").with_extension("");
            Trial::test(format!("{directory}/{}", name.display()), move || run_case(&path, update))
        })
        .collect();
    let count = trials.len();
    trials.push(Trial::test(format!("{directory}/are_there"), move || {
        if count >= 40 { Ok(()) } else { Err(format!("only {count} cases were found").into()) }
    }));
    trials
}

/// Returns the files `TOPIC/CASE.txt` in a directory, sorted by name.
fn case_files(root: &Path) -> Vec<PathBuf> {
    let files = entries(root).into_iter().flat_map(|topic| entries(&topic));
    files.filter(|path| path.extension().is_some_and(|end| end == "txt")).collect()
}

fn entries(directory: &Path) -> Vec<PathBuf> {
    let Ok(entries) = std::fs::read_dir(directory) else { return Vec::new() };
    let mut paths: Vec<PathBuf> = entries.filter_map(|entry| Some(entry.ok()?.path())).collect();
    paths.sort();
    paths
}

fn run_case(path: &Path, update: bool) -> Result<(), Failed> {
    let text = std::fs::read_to_string(path)?;
    let mut parts = text.splitn(3, SEPARATOR);
    let (Some(cluster), Some(facts)) = (parts.next(), parts.next()) else {
        return Err("a case needs a cluster file, `---`, facts, `---`, and the expected plan".into());
    };
    let facts = facts.strip_suffix("\n---").unwrap_or(facts);
    let expected = parts.next().unwrap_or("");
    let parsed = config::parse(cluster);
    let Some(config) = parsed.config else { return Err(format!("invalid cluster file: {:?}", parsed.problems).into()) };
    let scene = facts::parse_facts(cluster, config, facts)?;
    let answer = audited_plan(&scene.situation());
    let got = render::render(&answer);
    if answer != audited_plan(&scene.situation()) {
        return Err("a second run of the scheduler gives a different plan".into());
    }
    check_idle_after(&scene, &answer)?;
    if got == expected {
        return Ok(());
    }
    if update {
        std::fs::write(path, format!("{cluster}{SEPARATOR}{facts}{SEPARATOR}{got}"))?;
        return Ok(());
    }
    Err(format!("expected\n{expected}\ngot\n{got}").into())
}

/// Checks that nothing is left to do after the plan, in two different orders of execution.
fn check_idle_after(scene: &facts::ClusterState, answer: &crm::schedule::Schedule) -> Result<(), Failed> {
    for pick in [|_: usize| 0, |ready: usize| ready - 1] {
        let mut pick = pick;
        let mut state = walk::execute_graph(scene, &answer.graph, &mut pick);
        // Stops that wait for first probes are in the next plan.
        if answer.waits.all().any(|it| matches!(it, crm::schedule::Wait::FirstProbe(_))) {
            state = walk::execute_graph(&state, &audited_plan(&state.situation()).graph, &mut pick);
        }
        let again = audited_plan(&state.situation());
        if !again.graph.is_empty() {
            let first = render::render(answer);
            return Err(format!("the plan leaves something to do:\n{first}\nthen\n{}", render::render(&again)).into());
        }
    }
    Ok(())
}
