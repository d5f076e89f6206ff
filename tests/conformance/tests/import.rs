//! Checks that a CIB leads to the same plan after its conversion to a cluster file. The recorded cases are only checked
//! if `PACELINE_CORPUS` is set to a directory with `manifest.tsv` and `cases.tar.xz`. Those with bundles, guests or
//! connections must have a plan that passes the audit.

use conformance::random;
use scheduler::graph::Carrier;
use scheduler::rule::date;
use scheduler::schedule::ScheduledAction;
use scheduler::simulate::{Simulation, simulate};
use scheduler::situation::Situation;
use std::collections::BTreeMap;
use std::path::PathBuf;

/// Similarity of two plans.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Likeness {
    /// The cluster file is invalid.
    Refused,
    /// Actions, placements or scores differ.
    Different,
    /// Only pseudo-actions, or the order of actions, differ.
    ButForMarks,
    /// No difference.
    Equal,
}

fn through_a_file(situation: &mut Situation) -> (Likeness, String) {
    let written = conformance::file::write(situation);
    let again = match import::with_cluster_file(situation, &written.text) {
        Ok(again) => again,
        Err(problems) => return (Likeness::Refused, problems.join("; ")),
    };
    let (before, after) = (simulate(situation), simulate(&again));
    for (real, likeness) in [(true, Likeness::Different), (false, Likeness::ButForMarks)] {
        let (one, other) = (words(&before, situation, real), words(&after, &again, real));
        if one != other {
            let lost: Vec<&String> = one.iter().filter(|line| !other.contains(line)).take(4).collect();
            let new: Vec<&String> = other.iter().filter(|line| !one.contains(line)).take(4).collect();
            return (likeness, format!("only before: {lost:?}, only after: {new:?}"));
        }
    }
    (Likeness::Equal, String::new())
}

/// Returns names by position (`one-or-more:set 1 of order 0`) for the pseudo-actions of sets and clones of which some
/// members are sufficient. Their own names contain the ID of the constraint, which the conversion changes.
fn mark_names(situation: &Situation) -> BTreeMap<String, String> {
    let mut names = BTreeMap::new();
    for (place, order) in situation.configuration.constraints.orders.iter().enumerate() {
        names.insert(format!("clone-one-or-more:{}", order.id), format!("clone-one-or-more:order {place}"));
        for (index, set) in order.sets.iter().enumerate() {
            names.insert(format!("one-or-more:{}", set.id), format!("one-or-more:set {index} of order {place}"));
        }
    }
    names
}

/// Returns the sorted content of a schedule; with `real`, without pseudo-actions and orders.
fn words(simulation: &Simulation, situation: &Situation, real: bool) -> Vec<String> {
    let schedule = &simulation.schedule;
    let marks = mark_names(situation);
    let name = |it: &ScheduledAction| {
        let resource = it.resource.as_deref().unwrap_or("-");
        let node = it.node.as_deref().unwrap_or("-");
        let (every, timeout, exit) = (it.interval_ms, it.timeout_ms, it.expected);
        let operation = it.operation.to_string();
        let mark = marks.get(&operation).filter(|_| it.carrier == Carrier::Nobody);
        let operation = mark.unwrap_or(&operation);
        let notification = it.operation.notification();
        format!("{operation} {resource} {node} {every} {timeout} {exit:?} {notification:?} {:?}", it.migration)
    };
    let names: BTreeMap<u32, String> = schedule.actions.iter().map(|it| (it.id, name(it))).collect();
    let mut words: Vec<String> = schedule
        .actions
        .iter()
        .filter(|it| !real || it.carrier != Carrier::Nobody)
        .map(|it| {
            let mut after: Vec<&str> = it.after.iter().filter_map(|id| names.get(id)).map(String::as_str).collect();
            after.sort_unstable();
            if real { names[&it.id].clone() } else { format!("{} after {}", names[&it.id], after.join(", ")) }
        })
        .collect();
    words.extend(schedule.placements.iter().map(|it| format!("{} on {:?} as {}", it.resource, it.node, it.role)));
    words.extend(
        simulation.scores.iter().map(|it| format!("{} {} {:?} {}", it.resource, it.node, it.score, it.promotion)),
    );
    words.sort_unstable();
    words
}

#[test]
#[ignore = "slow"]
fn random_clusters_decide_the_same_from_a_file() {
    let (mut wrong, mut refused) = (Vec::new(), 0);
    for seed in 0..400 {
        let mut situation = import::read(&random::cib(seed)).expect("cannot read the CIB");
        situation.now_ms = random::NOW * 1000;
        let (likeness, why) = through_a_file(&mut situation);
        if likeness == Likeness::Refused && why.contains("but mandatory in") {
            refused += 1;
        } else if likeness != Likeness::Equal {
            wrong.push(format!("seed {seed}: {likeness:?}: {why}"));
        }
    }
    // A cluster file is invalid if it bans a resource from the node on which it must run.
    assert!(refused <= 4, "{refused} cluster files are rejected as contradictory");
    assert!(wrong.is_empty(), "{} clusters have another plan:\n{}", wrong.len(), wrong.join("\n"));
}

/// Recorded cases that lead to another plan after the conversion, with the reasons.
const DIFFERENT: [&str; 2] = [
    // Three resources are colocated in a cycle: rejected.
    "coloc-loop",
    // A constraint names the primitive inside a clone. Pacemaker ignores it until a history is recorded under that
    // name. In a cluster file, it always applies to the clone.
    "promoted-ordering",
];

#[test]
#[ignore = "needs Pacemaker's cases, which are not included"]
fn nightly_recorded_cases_decide_the_same_from_a_file() {
    let corpus = std::env::var_os("PACELINE_CORPUS").map(PathBuf::from);
    let corpus = corpus.expect("PACELINE_CORPUS must name a directory with manifest.tsv and cases.tar.xz");
    let manifest = std::fs::read_to_string(corpus.join("manifest.tsv")).expect("PACELINE_CORPUS has a manifest.tsv");
    let cases = std::env::temp_dir().join(format!("paceline-import-{}", std::process::id()));
    std::fs::create_dir_all(&cases).expect("cannot create a temporary directory");
    let mut unpack = std::process::Command::new("tar");
    let unpacked = unpack.arg("-xJf").arg(corpus.join("cases.tar.xz")).arg("-C").arg(&cases).status();
    assert!(unpacked.is_ok_and(|status| status.success()), "cannot unpack {}/cases.tar.xz", corpus.display());
    let mut all = 0;
    let mut wrong = Vec::new();
    for line in manifest.lines().skip(1) {
        let mut columns = line.split('\t');
        let (name, now) = (columns.next().unwrap_or_default(), columns.nth(3).unwrap_or_default());
        let Ok(text) = std::fs::read_to_string(cases.join("xml").join(format!("{name}.xml"))) else { continue };
        let mut situation = import::read(&text).expect("a recorded CIB");
        situation.now_ms = date::parse_time(now).map_or(situation.now_ms, |seconds| seconds * 1000);
        all += 1;
        if line.contains(conformance::recorded::CONVERTED) {
            let violations = scheduler::audit::audit(&situation, &scheduler::schedule(&situation));
            wrong.extend(violations.iter().map(|violation| format!("{name}: {violation}")));
            continue;
        }
        let (likeness, why) = through_a_file(&mut situation);
        if (likeness < Likeness::Equal) != DIFFERENT.contains(&name) {
            wrong.push(format!("{name}: {likeness:?}: {why}"));
        }
    }
    std::fs::remove_dir_all(&cases).expect("cannot remove the temporary directory");
    assert!(all >= 503, "expected at least 503 recorded cases, found {all}");
    assert!(wrong.is_empty(), "not as expected:\n{}", wrong.join("\n"));
}
