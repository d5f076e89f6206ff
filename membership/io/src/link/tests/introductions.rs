//! Introductions: they reach nodes that do not know the sender, but only from members.

use super::super::introduction::MAX_INTRODUCTION;
use super::*;

impl Node {
    fn introductions(&self) -> Vec<(NodeId, Bytes)> {
        let introduction = |arrival: &Arrival| match arrival {
            Arrival::Introduction { from, bytes, .. } => Some((from.clone(), bytes.clone())),
            _ => None,
        };
        self.seen.iter().filter_map(introduction).collect()
    }
}

/// Creates a node that knows no peers.
fn alone(bed: &TestCluster, name: &str, identity: &Identity) -> Node {
    let mut alone = bed.node(name, 1, identity);
    alone.links.peers = Peers::new(node(name), &BTreeSet::new());
    alone
}

/// Creates a node that neither dials nor knocks, so that each refusal concerns its introduction.
fn quiet(bed: &TestCluster, name: &str, identity: &Identity) -> Node {
    let mut quiet = bed.node(name, 2, identity);
    quiet.links.peers.iter_mut().flat_map(|peer| &mut peer.paths).for_each(|path| path.dial = DialState::Never);
    quiet
}

/// Sends an introduction to alpha, which must refuse it. Returns the reason.
fn refusal(mut alpha: Node, mut sender: Node, content: &[u8]) -> String {
    sender.links.introduce(now(), &node("alpha"), content);
    run(&mut [&mut alpha, &mut sender], "refusal", |nodes| !nodes[0].refusals().is_empty());
    assert!(alpha.introductions().is_empty());
    alpha.refusals().remove(0)
}

#[test]
fn an_introduction_reaches_a_node_that_does_not_know_the_sender() {
    for (from, to) in [("alpha", "beta"), ("beta", "alpha")] {
        let bed = TestCluster::new(&["alpha", "beta"]);
        let (mut sender, mut receiver) = (quiet(&bed, from, &bed.identity(from)), alone(&bed, to, &bed.identity(to)));
        let content = Bytes::from_iter((0..=250).cycle().take(100_000));
        sender.links.introduce(now(), &node(to), &content);
        let is_over = |nodes: &[&mut Node]| nodes.iter().all(|node| node.links.connections.iter().count() == 0);
        run(&mut [&mut sender, &mut receiver], "the end of the connection", is_over);
        assert!(receiver.introductions() == [(node(from), content)]);
        assert_eq!((sender.seen.len(), receiver.seen.len()), (0, 1));
    }
}

#[test]
fn an_introduction_does_not_disturb_a_link() {
    let (_bed, mut alpha, mut beta) = unlinked_pair();
    let end = now() + TOKEN;
    run(&mut [&mut alpha, &mut beta], "links", |nodes| both_up(nodes) && now() >= end);
    alpha.seen.clear();
    beta.seen.clear();
    alpha.links.introduce(now(), &node("beta"), b"members");
    beta.links.introduce(now(), &node("alpha"), b"members");
    let end = now() + 2 * TOKEN;
    run(&mut [&mut alpha, &mut beta], "time passes", |_| now() >= end);
    for node in [&alpha, &beta] {
        assert!(matches!(node.seen[..], [Arrival::Introduction { .. }]), "{:?}", node.seen);
        assert_eq!(node.links.connections.iter().count(), 1);
    }
}

#[test]
fn an_introduction_without_a_reply_ends_silently() {
    let bed = TestCluster::new(&["alpha", "beta"]);
    let mut beta = quiet(&bed, "beta", &bed.identity("beta"));
    beta.links.introduce(now(), &node("alpha"), b"members");
    assert!(!beta.links.connections.iter().any(Connection::is_stranger), "it must not keep incoming connections out");
    advance(HELLO_TIMEOUT);
    run(&mut [&mut beta], "the end of the connection", |nodes| nodes[0].links.connections.iter().count() == 0);
    assert!(beta.seen.is_empty(), "{:?}", beta.seen);
}

#[test]
fn introductions_of_remote_nodes_and_guests_are_refused() {
    let bed = TestCluster::new(&["alpha", "beta"]);
    let alpha = || alone(&bed, "alpha", &bed.identity("alpha"));
    let remote = bed.authority.issue_as(&node("beta"), certificates::Role::Remote).unwrap().identity();
    let reason = refusal(alpha(), quiet(&bed, "beta", &remote), b"members");
    assert!(reason.contains("not that of a member"), "{reason}");

    let bed = TestCluster::new(&["alpha", "beta"]);
    let guest = bed.identity("gamma").issue_guest_keys(&node("beta")).unwrap().identity();
    assert!(!name::is_of_member(guest.certificate()));
    refusal(alone(&bed, "alpha", &bed.identity("alpha")), quiet(&bed, "beta", &guest), b"members");
}

#[test]
fn an_introduction_with_a_revoked_certificate_is_refused() {
    let bed = TestCluster::new(&["alpha", "beta"]);
    let stolen = bed.identity("beta");
    let alpha = bed.identity("alpha").with_revoked([crate::fingerprint(stolen.certificate())].into());
    let reason = refusal(alone(&bed, "alpha", &alpha), quiet(&bed, "beta", &stolen), b"members");
    assert!(reason.contains("was revoked"), "{reason}");
}

#[test]
fn an_introduction_with_a_certificate_of_another_authority_is_refused() {
    let bed = TestCluster::new(&["alpha", "beta"]);
    let (alpha, other) = (bed.identity("alpha"), Authority::create("test").unwrap());
    let foreign = other.issue(&node("beta")).unwrap().identity().with_trust_list(alpha.trust_list().clone());
    let reason = refusal(alone(&bed, "alpha", &alpha), quiet(&bed, "beta", &foreign), b"members");
    assert!(reason.contains("not signed by this cluster's authority"), "{reason}");
}

#[test]
fn an_introduction_from_a_cluster_with_another_name_is_refused() {
    let bed = TestCluster::new(&["alpha", "beta"]);
    let mut beta = quiet(&bed, "beta", &bed.identity("beta"));
    beta.links.options.cluster = "test2".to_owned();
    let reason = refusal(alone(&bed, "alpha", &bed.identity("alpha")), beta, b"members");
    assert!(reason.contains("in another cluster"), "{reason}");
}

#[test]
fn an_introduction_that_is_too_long_is_refused() {
    let bed = TestCluster::new(&["alpha", "beta"]);
    let (alpha, beta) = (alone(&bed, "alpha", &bed.identity("alpha")), quiet(&bed, "beta", &bed.identity("beta")));
    let reason = refusal(alpha, beta, &vec![0; MAX_INTRODUCTION]);
    assert!(reason.contains("too long"), "{reason}");
}

#[test]
fn a_removed_node_gets_its_dismissal_even_with_a_revoked_certificate() {
    for is_revoked in [false, true] {
        let bed = TestCluster::new(&["alpha", "beta"]);
        let keys = bed.identity("beta");
        let revoked = is_revoked.then(|| crate::fingerprint(keys.certificate())).into_iter().collect();
        let mut alpha = alone(&bed, "alpha", &bed.identity("alpha").with_revoked(revoked));
        alpha.links.dismissals = [(node("beta"), "go".to_owned())].into();
        let mut beta = quiet(&bed, "beta", &keys);
        beta.links.introduce(now(), &node("alpha"), b"members");
        run(&mut [&mut alpha, &mut beta], "the dismissal", |nodes| !nodes[1].seen.is_empty());
        assert!(
            matches!(&beta.seen[..], [Arrival::Dismissal { from, bytes }] if from.as_str() == "alpha" && bytes == "go")
        );
        assert_eq!((alpha.introductions().is_empty(), alpha.refusals().is_empty()), (is_revoked, !is_revoked));
    }
}

#[test]
#[ignore = "slow"]
fn the_former_host_of_a_name_gets_its_dismissal_and_no_link() {
    let orders = [("alpha", "beta"), ("beta", "alpha")];
    for ((member, name), is_linked_first) in orders.into_iter().flat_map(|names| [(names, false), (names, true)]) {
        let bed = TestCluster::new(&["alpha", "beta"]);
        let mut cluster = bed.valid_node(member, 1);
        let mut former = bed.node_on(name, 2, &bed.identity(name), free_socket());
        let is_up = |nodes: &[&mut Node]| nodes[0].has_link(name) && nodes[1].has_link(member);
        if is_linked_first {
            run(&mut [&mut cluster, &mut former], "links", is_up);
        }
        cluster.links.set_dismissals(now(), [(node(name), "go".to_owned())].into());
        cluster.run_turn();
        cluster.seen.clear();
        former.links.introduce(now(), &node(member), b"members");
        let end = now() + 10 * TOKEN;
        run(&mut [&mut cluster, &mut former], "time passes", |_| now() >= end);
        assert!(!cluster.has_link(name) && !cluster.seen.iter().any(|it| matches!(it, Arrival::Up(_))));
        assert!(former.seen.iter().any(|it| matches!(it, Arrival::Dismissal { .. })));

        let mut present = bed.valid_node(name, 3);
        run(&mut [&mut cluster, &mut present, &mut former], "links", is_up);
        present.links.introduce(now(), &node(member), b"members");
        let end = now() + 10 * TOKEN;
        run(&mut [&mut cluster, &mut present, &mut former], "time passes", |_| now() >= end);
        assert!(cluster.has_link(name));
        assert!(!present.seen.iter().any(|it| matches!(it, Arrival::Dismissal { .. } | Arrival::Down(_))));
    }
}

#[test]
fn a_node_with_a_revoked_certificate_gets_introductions_but_dismisses_nobody() {
    let bed = TestCluster::new(&["alpha", "beta"]);
    let old = bed.identity("alpha");
    let mut beta =
        quiet(&bed, "beta", &bed.identity("beta").with_revoked([crate::fingerprint(old.certificate())].into()));
    let mut alpha = alone(&bed, "alpha", &old);
    alpha.links.dismissals = [(node("beta"), "go".to_owned())].into();
    beta.links.introduce(now(), &node("alpha"), b"members");
    let is_over = |nodes: &[&mut Node]| nodes.iter().all(|node| node.links.connections.iter().count() == 0);
    run(&mut [&mut alpha, &mut beta], "the end of the connection", is_over);
    assert_eq!((alpha.introductions().len(), beta.seen.len()), (1, 0));
}
