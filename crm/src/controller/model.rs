//! Model checker: a breadth-first search over all histories of a small cluster, within a bound. It runs the real
//! [`Controller`](super::Controller) with its CIB, the real `Arbitration`, and the real vote counting of a remote node.
//!
//! The ring is ideal: any set of nodes may form a view. The scheduler is one rule: fence the nodes in doubt, then start
//! one service. Nothing ever stops the service, except a loss of power and a clean leave. `docs/design/durability.md`
//! has the laws and the figures. `cargo xtask mutants --replication` switches off each rule, and expects a violation.

mod cluster;
mod host;
mod laws;
mod partition;
mod search;
mod step;

use cluster::Variant;

/// Faults of hosts and networks, which every cluster meets.
const ACCIDENTS: &str = "Service Reboot Restart SlowDisk Deaf LateResult Leave";

/// Changes, and the faults that can lose them.
const CHANGES: &str = "Change Reconfigure Reboot SlowDisk Deaf LostDisk OldDisk";

/// Forced quorum, and what it can lose.
const DISASTERS: &str = "Service Force Change Revoke Reboot";

/// Runs searches. Each has kinds of faults, and numbers of views and faults for the small and the large bound.
///
/// The nightly run uses the large bound. `PACELINE_MODEL="3 2 Service Reboot"` selects any other one.
#[expect(clippy::disallowed_methods, reason = "the environment chooses the bound")]
fn check(variant: Variant, searches: &[(&str, [&str; 2])]) {
    let bounds = searches.iter().map(|(faults, numbers)| format!("{} {faults}", test_depth::choose(*numbers)));
    for bound in std::env::var("PACELINE_MODEL").map_or_else(|_| bounds.collect(), |bound| vec![bound]) {
        if let Err(violation) = search::search(variant, &bound) {
            panic!("{variant:?}: {violation}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn three_nodes() {
    let tickets = ("Ticket FullStop", ["2 2", "3 2"]);
    check(
        Variant::Three,
        &[(ACCIDENTS, ["2 1", "3 1"]), (CHANGES, ["1 2", "2 2"]), (DISASTERS, ["2 1", "2 2"]), tickets],
    );
}

#[test]
#[ignore = "slow"]
fn vote_only_node() {
    check(Variant::VoteOnly, &[(ACCIDENTS, ["2 1", "3 1"]), (CHANGES, ["1 2", "2 2"]), (DISASTERS, ["2 1", "3 1"])]);
}

#[test]
#[ignore = "slow"]
fn arbiter() {
    check(Variant::Arbiter, &[(ACCIDENTS, ["2 1", "3 2"]), (CHANGES, ["2 2", "3 2"]), (DISASTERS, ["3 1", "3 2"])]);
}

#[test]
#[ignore = "slow"]
fn two_nodes() {
    check(Variant::TwoNode, &[(ACCIDENTS, ["3 1", "3 2"]), (CHANGES, ["2 2", "3 2"]), (DISASTERS, ["2 2", "4 2"])]);
}

#[test]
#[ignore = "slow"]
fn last_man_standing() {
    check(
        Variant::LastManStanding,
        &[(ACCIDENTS, ["2 0", "2 1"]), (CHANGES, ["2 1", "2 2"]), (DISASTERS, ["1 2", "2 1"])],
    );
}

#[test]
#[ignore = "slow"]
fn remote_node() {
    check(Variant::Remote, &[(ACCIDENTS, ["1 1", "2 1"]), (DISASTERS, ["1 1", "2 1"])]);
}

#[test]
#[ignore = "slow"]
fn remote_of_two() {
    check(Variant::TwoNodeRemote, &[(ACCIDENTS, ["2 1", "3 1"]), (DISASTERS, ["2 1", "2 2"])]);
}
