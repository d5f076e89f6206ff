//! Tests of the fencing limit, change by change.

use super::*;
use crate::Cib;
use crate::tests::{QUORATE, cib_of, from, node, web};
use crate::{Applied, CibChange, NodeState};
use membership::Incarnation;
use resource_agents::{ActionReport, Outcome};
use std::time::Duration;

const REST: &str = "[fencing.pdu]\nagent = \"fence_pdu\"\nnodes = \"all\"\n[resources.web]\nstart = \"up\"\nstop = \
                    \"down\"\ncheck = \"check\"\n";

/// Enough nodes for quorum after three are lost.
const NODES: [&str; 7] = ["alpha", "beta", "gamma", "delta", "epsilon", "zeta", "eta"];

/// Cluster in which the stop of web fails on several nodes.
struct Scenario {
    cib: Cib,
    changes: u64,
}

impl Scenario {
    fn new(rest: &str) -> Scenario {
        Scenario::of(&NODES, rest)
    }

    fn of(nodes: &[&str], rest: &str) -> Scenario {
        let address = |(at, name)| format!("[nodes.{name}]\naddresses = [\"10.0.0.{}\"]\n", at + 1);
        let nodes_written: String = nodes.iter().enumerate().map(address).collect();
        let mut cib = cib_of(format!("[cluster]\nname = \"test\"\n{nodes_written}{REST}{rest}"));
        for (at, name) in nodes.iter().enumerate() {
            let incarnation = Incarnation(at as u64 + 1);
            cib.status.nodes.get_mut(&node(name)).unwrap().state = NodeState::Online { incarnation };
        }
        Scenario { cib, changes: 0 }
    }

    fn apply(&mut self, change: &CibChange) -> bool {
        self.changes += 1;
        matches!(self.cib.apply(&from(self.changes), change, QUORATE), Applied::Changed(_))
    }

    fn stop_fails(&mut self, at: usize, wall_ms: u64) {
        let report = ActionReport {
            order: None,
            resource: web(),
            name: OperationName::Stop,
            interval: None,
            outcome: Outcome::Error,
            expect: Outcome::Ok,
            reason: None,
            elapsed: Duration::ZERO,
            lacks_program: false,
            is_unproven: false,
            lacks_link: false,
            queued: Default::default(),
            log: Vec::new(),
        };
        let incarnation = Incarnation(at as u64 + 1);
        assert!(self.apply(&CibChange::Record { node: node(NODES[at]), incarnation, report, wall_ms }));
    }

    /// Requests fencing. Returns `true` if it was accepted.
    fn fence(&mut self, at: usize, failed: &[ResourceId], wall_ms: u64) -> bool {
        let (target, incarnation) = (node(NODES[at]), Some(Incarnation(at as u64 + 1)));
        let (failed, reason) = (failed.iter().cloned().collect(), "stop of web failed".to_owned());
        self.apply(&CibChange::RequestFencing {
            purpose: Default::default(),
            view: QUORATE.view,
            target,
            incarnation,
            is_lost: false,
            failed,
            reason,
            wall_ms,
        })
    }
}

#[test]
fn no_node_is_fenced_for_a_failure_that_the_others_need_for_quorum() {
    let mut scenario = Scenario::of(&NODES[..3], "");
    (0..3).for_each(|at| scenario.stop_fails(at, 1_000));
    assert_eq!([0, 1, 2].map(|at| scenario.fence(at, &[web()], 1_000)), [true, false, false]);
    let blocked = scenario.cib.fencing().blocked_by_limit();
    let names: Vec<&str> = blocked.iter().map(|it| it.node.as_str()).collect();
    assert_eq!(names, ["beta", "gamma"]);
    assert!(scenario.fence(1, &[], 1_000), "a node that is itself the reason is always fenced");
}

#[test]
fn of_three_nodes_on_which_it_fails_at_once_two_are_fenced() {
    let mut scenario = Scenario::new("");
    (0..3).for_each(|at| scenario.stop_fails(at, 1_000));
    assert_eq!([0, 1, 2].map(|at| scenario.fence(at, &[web()], 1_000)), [true, true, false]);
    let blocked = scenario.cib.fencing().blocked_by_limit();
    let [BlockedResource { node, fenced, .. }] = blocked.as_slice() else { panic!("{blocked:?}") };
    assert_eq!((node.as_str(), fenced.len()), ("gamma", 2));
    assert!(scenario.fence(2, &[], 1_000), "a node that is itself the reason is always fenced");
}

#[test]
fn the_limit_and_its_window_are_options() {
    let hour = 3_600_000;
    for (rest, third, fenced) in [
        ("", hour, false),
        ("", hour + 1_000, true),
        ("[properties]\nfencing-limit = 3\n", 1_000, true),
        ("[properties]\nfencing-limit-window = \"1m\"\n", 61_000, true),
        ("[properties]\nfencing-limit-window = \"1m\"\n", 60_000, false),
    ] {
        let mut scenario = Scenario::new(rest);
        for (at, wall_ms) in [(0, 1_000), (1, 1_000), (2, third)] {
            scenario.stop_fails(at, wall_ms);
            assert_eq!(scenario.fence(at, &[web()], wall_ms), at < 2 || fenced, "{rest}: {third}");
        }
        assert_eq!(
            scenario.cib.fencing().fencings_over_limit(&web(), &node("gamma")).is_empty(),
            fenced,
            "{rest}: {third}"
        );
        // A blocked resource stays blocked, no matter how much time passes.
        assert!(!scenario.fence(2, &[web()], 100 * hour));
    }
}

#[test]
fn a_cleanup_on_a_node_forgets_what_that_node_was_fenced_for() {
    let mut scenario = Scenario::new("");
    (0..3).for_each(|at| scenario.stop_fails(at, 1_000));
    (0..2).for_each(|at| assert!(scenario.fence(at, &[web()], 1_000)));
    assert!(scenario.apply(&CibChange::Cleanup {
        resource: Some(web()),
        node: Some(node("alpha")),
        is_stopped: false
    }));
    assert_eq!(scenario.cib.status.fenced_for.0[&web()].len(), 1);
    assert!(scenario.fence(2, &[web()], 1_000));
    assert!(scenario.apply(&CibChange::Cleanup { resource: None, node: None, is_stopped: false }));
    assert!(scenario.cib.status.fenced_for.is_empty());
}
