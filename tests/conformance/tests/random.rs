//! Checks that the plans for random clusters follow the rules that apply to all clusters.

use conformance::properties::{self, FollowUp, PropertyReport};
use conformance::random;
use scheduler::situation::Situation;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

/// Number of clusters in each test run, and at night.
const CLUSTERS: [u64; 2] = [1_000, 10_000];

/// Number of threads.
const SHARES: u64 = 2;

/// Time limit for one cluster. The checks take milliseconds, or some hundred of them on a busy host.
const TIME_LIMIT: Duration = Duration::from_secs(5);

/// Limits for the number of clusters that need another transition, by its kind. They are the measured numbers. Services
/// are affected again only if the first transition had results that were not known before.
const AFTERWARDS: [(FollowUp, usize); 2] = [(FollowUp::Untouched, 15), (FollowUp::Learned, 5)];

#[test]
#[ignore = "slow"]
fn every_answer_keeps_the_rules() {
    let shares: Vec<_> = (0..SHARES).map(|share| std::thread::spawn(move || check(share))).collect();
    let found: Vec<PropertyReport> =
        shares.into_iter().flat_map(|share| share.join().expect("a thread panicked")).collect();
    let broken: Vec<&String> = found.iter().flat_map(|it| &it.wrong).collect();
    let shown: Vec<&str> = broken.iter().take(40).map(|line| line.as_str()).collect();
    assert!(broken.is_empty(), "{} rules are violated:\n{}", broken.len(), shown.join("\n"));
    let doubted: Vec<&String> = found.iter().flat_map(|it| it.doubts.first()).collect();
    assert!(doubted.is_empty(), "possible violations in {} clusters: {doubted:#?}", doubted.len());
    for (later, limit) in AFTERWARDS {
        let count = found.iter().filter(|it| it.later == Some(later)).count();
        println!("{count} clusters need another transition ({later:?}), limit {limit}");
        assert!(count <= limit, "{count} clusters need another transition ({later:?}), limit {limit}");
    }
}

fn situation(seed: u64) -> Situation {
    read(&random::cib(seed))
}

fn read(cib: &str) -> Situation {
    Situation { now_ms: random::NOW * 1000, ..import::read(cib).expect("the generator's CIBs are valid") }
}

fn check(share: u64) -> Vec<PropertyReport> {
    let mut all = Vec::new();
    for seed in (share..test_depth::choose(CLUSTERS)).step_by(usize::try_from(SHARES).expect("a few")) {
        let began = Instant::now();
        let checked = std::panic::catch_unwind(|| properties::check_situation(&situation(seed), seed));
        let panics =
            |_| PropertyReport { wrong: vec!["the scheduler panics".to_string()], ..PropertyReport::default() };
        let mut found = checked.unwrap_or_else(panics);
        let took = began.elapsed();
        if found.later == Some(FollowUp::Learned) {
            println!("seed {seed} needs another transition after new results");
        }
        if took > TIME_LIMIT {
            found.wrong.push(format!("it took {took:?}"));
        }
        for line in found.wrong.iter_mut().chain(&mut found.doubts) {
            line.insert_str(0, &format!("seed {seed}: "));
        }
        all.push(found);
    }
    all
}

/// Seeds of further clusters in each test run.
const FURTHER_CLUSTERS: Range<u64> = 1_000_000..1_000_100;

/// Number of new clusters at night.
const NEW_CLUSTERS: u64 = 30_000;

/// Limit for the share of new clusters that violate any rule, per 10,000. The measured share is about 1.
const MAX_VIOLATING: usize = 4;

/// Checks the actions that remain after the audit. They must be safe for every cluster.
#[test]
fn new_clusters_are_safe() {
    let seeds = FURTHER_CLUSTERS.chain(test_depth::new_seeds(NEW_CLUSTERS));
    let violating = seeds.clone().filter(|&seed| {
        let situation = situation(seed);
        assert_eq!(properties::check_audited_plan(&situation), [""; 0], "seed {seed}");
        let wrong = properties::check_situation(&situation, seed).wrong;
        wrong.first().inspect(|line| println!("seed {seed}: {line}")).is_some()
    });
    let violating = violating.count();
    assert!(violating * 10_000 <= seeds.count() * MAX_VIOLATING, "{violating} clusters violate a rule");
}

#[test]
fn equal_seeds_give_equal_clusters() {
    assert_eq!(random::cib(7), random::cib(7));
    assert_ne!(random::cib(7), random::cib(8));
}

/// Returns the clusters in a directory below `faults`. Each has once shown the fault that its name describes.
fn past_faults(directory: &str) -> Vec<(PathBuf, Situation)> {
    let files = std::fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("faults").join(directory));
    let paths = files.expect("the directory exists").map(|file| file.expect("it is readable").path());
    paths.map(|path| (path.clone(), read(&std::fs::read_to_string(path).expect("it is readable")))).collect()
}

#[test]
fn clusters_that_showed_an_unsafe_plan_are_safe() {
    for (path, situation) in past_faults("audit") {
        assert_eq!(properties::check_audited_plan(&situation), [""; 0], "{}", path.display());
    }
}

#[test]
fn clusters_that_showed_a_fault_keep_the_rules() {
    for (path, situation) in past_faults("rules") {
        let found = properties::check_situation(&situation, 0);
        assert_eq!([found.wrong, found.doubts].concat(), [""; 0], "{}", path.display());
    }
}
