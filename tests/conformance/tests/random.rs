//! Checks that the plans for random clusters follow the rules that apply to all clusters.

use conformance::properties::{self, FollowUp, PropertyReport};
use conformance::random;
use scheduler::situation::Situation;
use std::ops::Range;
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
    Situation {
        now_ms: random::NOW * 1000,
        ..import::read(&random::cib(seed)).expect("the generator's CIBs are valid")
    }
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

/// Limit for the share of new clusters that violate any rule, in percent. The measured share is below 0.2.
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
    assert!(violating * 100 <= seeds.count() * MAX_VIOLATING, "{violating} clusters violate a rule");
}

#[test]
fn equal_seeds_give_equal_clusters() {
    assert_eq!(random::cib(7), random::cib(7));
    assert_ne!(random::cib(7), random::cib(8));
}

#[test]
fn no_instance_starts_in_the_place_of_a_failed_one_whose_stop_is_blocked() {
    assert_eq!(properties::check_audited_plan(&situation(882_507_009_708)), [""; 0]);
}

#[test]
fn no_instance_starts_before_a_failure_that_maintenance_mode_has_deferred_is_handled() {
    assert_eq!(properties::check_audited_plan(&situation(512_584_905_684)), [""; 0]);
}

#[test]
fn clusters_that_showed_a_fault_keep_the_rules() {
    for (seed, fault) in [
        (920_010_045, "ignored failures move an anonymous instance endlessly"),
        (731_000_012_869, "ignored failures ban the node after their monitor is cancelled"),
        (731_000_000_899, "the colocation of a later member keeps the first member of a group stopped"),
        (731_000_008_080, "an instance starts against a colocation of the unpromoted role"),
        (731_000_008_921, "a member after an unmanaged one ignores the colocation of its clone"),
        (731_000_013_179, "an optional anti-colocation rules out the only node with enough capacity"),
        (731_000_021_272, "the source of a failed migration counts as healthy"),
        (731_000_017_131, "a group with a blocked member keeps the instances on other nodes from stopping"),
        (731_000_029_716, "a member restarts although an unmanaged one runs after it"),
        (842_000_018_719, "with `block`, half of a migration leads to a monitor on a third node"),
        (842_000_018_746, "with `block`, half of a migration stays on a node in standby"),
        (842_000_025_704, "a member of a running instance starts against an asymmetric order"),
        (842_000_029_603, "a group with a migrating member loses a serializing order"),
        (953_000_006_067, "the influence of a dependent counts as a mandatory location"),
        (953_000_010_206, "without quorum, an instance on an unclean node is replaced"),
        (953_000_010_327, "a failure that ends with its monitor blocks a stop"),
        (953_000_012_122, "a blocked restart delays the start of a dependent"),
        (953_000_018_347, "the blocked restart of a promoted instance delays the start of a dependent"),
        (953_000_015_171, "the check of idle clusters proposes to break a mandatory location"),
        (953_000_017_902, "an unordered group with a blocked member keeps the instances on other nodes"),
        (953_000_023_690, "the failure of a managed member counts for an unmanaged one"),
        (953_000_024_775, "a resource starts against an anti-colocation with one whose stop is blocked"),
        (964_000_004_543, "a block that ends with its monitor delays a promotion"),
        (964_000_010_268, "the target of a failed `migrate_to` counts as healthy"),
        (964_000_018_851, "a cloned group with an unmanaged member loses a serializing order"),
        (964_000_023_562, "a block that ends with its monitor delays a stop"),
        (964_000_025_635, "the order of assignment depends on the numbers of anonymous instances"),
        (964_000_028_098, "a group with a failed unmanaged member keeps the instances on other nodes"),
        (731_229_005_120, "a surplus instance starts if removed resources are not stopped"),
        (731_229_010_170, "without quorum, an instance is promoted next to one on an unclean node"),
        (731_229_011_839, "a dependent follows a blocked resource to the target of its failed migration"),
        (731_229_013_731, "a resource that cannot start keeps another one from its only node"),
        (731_294_000_495, "a second copy on a node that cannot be fenced is not reported"),
        (731_294_007_263, "a resource migrates there and back to avoid a restart"),
        (731_294_009_709, "a cloned group with a blocked member gets a second node"),
        (731_294_011_873, "a failed unmanaged member blocks a stop only while another member stops"),
        (731_294_012_866, "a plan that avoids endless restarts omits a blocked stop"),
        (731_294_017_970, "a member after a blocked one starts on a banned node"),
        (731_294_019_556, "an order does not apply to the copy that `stop_unexpected` keeps"),
        (744_000_005_407, "a member starts although a surplus instance with this member cannot stop"),
        (744_000_019_189, "a resource migrates there and back while a stop is due on its former node"),
        (755_000_018_900, "an instance starts on a node that it then leaves"),
        (755_000_024_843, "a member takes the capacity of a resource that it needs"),
        (755_000_029_525, "the blocked restart of a group delays the start of a member"),
    ] {
        let found = properties::check_situation(&situation(seed), 0);
        assert_eq!([found.wrong, found.doubts].concat(), [""; 0], "{fault}");
    }
}
