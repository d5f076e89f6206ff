//! Tests of the electorate and of vote-only nodes, with single changes.

use crate::tests::{MINORITY, QUORATE, begin, cib, from, node, start};
use crate::{Applied, ArbiterReply, Cib, CibChange, Generation, MemberChange, NodeState};
use api::ForcedQuorum;
use membership::Incarnation;
use resource_agents::OrderId;
use std::collections::BTreeSet;

/// Replaces the cluster file by one in which alpha is a vote-only node.
fn alpha_only_votes(cib: &mut Cib) {
    let text = cib.durable.text.replace("\"10.0.0.1\"]", "\"10.0.0.1\"]\nrole = \"vote-only\"");
    let config = config::parse(&text).config.unwrap();
    cib.replace_config(crate::ProposedFile::new(&text, config, cib));
    assert!(cib.cluster().is_vote_only(&node("alpha")));
}

#[test]
fn what_was_on_its_way_to_a_node_that_only_votes_now_is_not_carried_out() {
    let mut cib = cib();
    alpha_only_votes(&mut cib);
    let refused = cib.record_order(OrderId(3), &start("alpha"), None, QUORATE).unwrap_err();
    assert!(refused.contains("alpha is a vote-only node"), "{refused}");
    cib.record_order(OrderId(4), &start("beta"), None, QUORATE).unwrap();
}

#[test]
fn a_node_that_only_votes_is_fenced_while_something_may_be_left_on_it() {
    let gone = |mut cib: Cib| {
        alpha_only_votes(&mut cib);
        let turns = begin(&mut cib, &[("beta", 2)]);
        (turns.contains(&MemberChange::Away(node("alpha"))), cib.status.nodes[&node("alpha")].state)
    };
    assert_eq!(gone(cib()), (true, NodeState::Offline));
    let mut busy = cib();
    busy.record_order(OrderId(3), &start("alpha"), None, QUORATE).unwrap();
    assert_eq!(gone(busy), (false, NodeState::Lost { incarnation: Incarnation(1) }));
}

#[test]
fn what_the_arbiter_said_of_an_earlier_view_carries_nobody() {
    let fingerprint = "00".repeat(32);
    let arbiter = format!("[quorum.arbiter]\naddress = \"10.0.9.9\"\nfingerprint = \"sha256:{fingerprint}\"\n");
    let mut cib = Cib::new(crate::Durable::first(cib().durable.text + &arbiter)).unwrap();
    // One node is left: only its vote and the arbiter's should count.
    begin(&mut cib, &[("alpha", 1)]);
    let count = CibChange::Count { view: QUORATE.view, nodes: [node("alpha")].into() };
    let grant =
        |view| CibChange::Granted(ArbiterReply { arbiter: format!("sha256:{fingerprint}"), view, granted: true });
    cib.apply(&from(1), &grant(QUORATE.view - 1), QUORATE);
    assert_eq!(cib.apply(&from(2), &count, QUORATE), Applied::Unchanged);
    cib.apply(&from(3), &grant(QUORATE.view), QUORATE);
    assert!(matches!(cib.apply(&from(4), &count, QUORATE), Applied::Changed(_)));
}

#[test]
fn forced_quorum_gives_each_partition_a_new_epoch_even_if_the_clocks_are_behind() {
    for (me, incarnation, other, version) in [("alpha", 1, "beta", "1.1001.7.0"), ("beta", 2, "alpha", "1.1002.7.0")] {
        let mut cib = cib();
        cib.durable.generation = Generation::new(6, 3);
        cib.durable.generation.term.epoch = 500;
        cib.durable.numbers.assign([node("alpha"), node("beta")].iter());
        begin(&mut cib, &[(me, incarnation)]);
        let given_up: BTreeSet<_> = [node(other)].into();
        let forced = ForcedQuorum {
            view: MINORITY.view,
            nodes: [node(me)].into(),
            vouched: given_up.clone(),
            given_up,
            by: node(me),
            wall_ms: 0,
        };
        cib.force_quorum(&forced, None, MINORITY).unwrap();
        assert_eq!(cib.durable.generation.to_string(), version);
    }
}

#[test]
fn a_node_can_be_added_next_to_an_arbiter_with_votes_for_the_last_node() {
    let arbiter = format!("sha256:{}", "00".repeat(32));
    let table = format!("address = \"10.0.9.9\"\nfingerprint = \"{arbiter}\"\nalgorithm = \"last-man-standing\"\n");
    let text = cib().durable.text + "[quorum.arbiter]\n" + &table;
    let larger = config::parse(&(text.clone() + "[nodes.gamma]\naddresses = [\"10.0.0.3\"]\n")).config.unwrap();
    let mut cib = Cib::new(crate::Durable::first(text)).unwrap();
    for (counter, members) in [(1, &[("alpha", 1)][..]), (2, &[("alpha", 1), ("beta", 2)])] {
        begin(&mut cib, members);
        assert!(cib.votes().roll_for(&larger).is_err(), "the arbiter has not replied");
        let reply = ArbiterReply { arbiter: arbiter.clone(), view: QUORATE.view, granted: true };
        cib.apply(&from(counter), &CibChange::Granted(reply), QUORATE);
        assert_eq!(cib.votes().roll_for(&larger).is_ok(), members.len() == 2);
        let replaced = config::parse(&cib.durable.text.replace("beta", "gamma")).config.unwrap();
        assert!(cib.votes().roll_for(&replaced).is_ok(), "a node that is removed may be missing");
    }
}
