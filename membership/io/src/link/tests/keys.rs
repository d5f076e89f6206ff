//! Replacement of keys and authorities while links are up, revoked certificates, and replayed packets.

use super::changes::{has_no_link_events, pair, unchanged};
use super::*;

/// Returns the fingerprint of the certificate that `peer` has presented to `of`, as text.
fn peer_fingerprint(of: &Node, peer: &str) -> String {
    let shown = of.links.connections.iter().find_map(|it| match &it.stage {
        Stage::Open { certificate, .. } if certificate.node == node(peer) => Some(certificate.fingerprint.clone()),
        _ => None,
    });
    shown.unwrap()
}

fn own_fingerprint(identity: &Identity) -> String {
    identity.certificate_details().fingerprint.clone()
}

/// Returns keys of a node that trusts only the successor of the cluster's authority.
fn with_next_authority(next: &Authority, name: &str) -> Identity {
    let mut trust = next.trust_list().clone();
    trust.retire_earlier();
    next.issue(&node(name)).unwrap().identity().with_trust_list(trust)
}

/// Replaces the keys of both nodes, one after the other. Waits each time until all connections use the new keys.
fn replace_keys(alpha: &mut Node, beta: &mut Node, keys: [&Identity; 2]) {
    for first in [true, false] {
        let (node, identity) = if first { (&mut *alpha, keys[0]) } else { (&mut *beta, keys[1]) };
        node.links.replace_identity(now(), identity.clone()).unwrap();
        run(&mut [&mut *alpha, &mut *beta], "a connection with the new keys", |nodes| {
            let settled = |node: &Node| node.links.connections.iter().all(|c| !c.outdated && c.is_open());
            settled(nodes[0]) && settled(nodes[1])
        });
    }
    assert_eq!(
        (peer_fingerprint(alpha, "beta"), peer_fingerprint(beta, "alpha")),
        (own_fingerprint(keys[1]), own_fingerprint(keys[0]))
    );
}

#[test]
fn keys_are_replaced_and_nobody_notices() {
    let bed = TestCluster::new(&["alpha", "beta"]);
    let (mut alpha, mut beta) = pair(&bed);
    let fresh = ["alpha", "beta"].map(|name| bed.identity(name));
    replace_keys(&mut alpha, &mut beta, [&fresh[0], &fresh[1]]);
    assert!(has_no_link_events(&alpha) && has_no_link_events(&beta), "{:#?} {:#?}", alpha.seen, beta.seen);
    alpha.send("beta", b"PL still here");
    run(&mut [&mut alpha, &mut beta], "a frame", |nodes| nodes[1].frames().len() == 1);
}

#[test]
fn the_authority_is_replaced_and_then_the_old_one_opens_nothing() {
    let bed = TestCluster::new(&["alpha", "beta"]);
    let (mut alpha, mut beta) = pair(&bed);
    let before = ["alpha", "beta"].map(|name| bed.identity(name));
    let next = Authority::create_successor(&before[0]).unwrap();
    let of = |authority: &Authority, name: &str| authority.issue(&node(name)).unwrap().identity();
    // Beta does not know the new authority when alpha begins to use it.
    let new = ["alpha", "beta"].map(|name| of(&next, name));
    replace_keys(&mut alpha, &mut beta, [&new[0], &new[1]]);
    // Stop trusting the old authority.
    let last = ["alpha", "beta"].map(|name| with_next_authority(&next, name));
    replace_keys(&mut alpha, &mut beta, [&last[0], &last[1]]);
    assert!(has_no_link_events(&alpha) && has_no_link_events(&beta), "{:#?} {:#?}", alpha.seen, beta.seen);
    // A node that missed the replacement is refused.
    beta.links.close_for_leave(now());
    let mut late = bed.node("beta", 3, &before[1]);
    run(&mut [&mut alpha, &mut late], "the old certificate is refused", |nodes| !nodes[0].refusals().is_empty());
    assert!(!alpha.has_link("beta"));
}

#[test]
fn who_is_not_trusted_any_more_loses_its_connection_at_once() {
    let bed = TestCluster::new(&["alpha", "beta"]);
    let (mut alpha, mut beta) = pair(&bed);
    let mut trust = bed.authority.trust_list().clone();
    trust.revoke(&node("beta"), trust.next_serial(&node("beta"), crate::wall_ms() + 1));
    alpha.links.replace_identity(now(), alpha.links.identity.clone().with_trust_list(trust)).unwrap();
    assert!(!alpha.has_link("beta"));
    run(&mut [&mut alpha, &mut beta], "beta learns why", |nodes| {
        nodes[1].seen.iter().any(|arrival| {
            matches!(arrival, Arrival::Event(LinkEvent::Down { reason, .. }) if reason.contains("was revoked"))
        })
    });
}

#[test]
fn a_handshake_that_is_under_way_when_its_authority_is_dropped_opens_nothing() {
    let (bed, mut alpha, mut beta) = unlinked_pair();
    let greets = |node: &Node| node.links.connections.iter().any(|c| matches!(c.stage, Stage::Greeting { .. }));
    let end = now() + TIME_LIMIT;
    while !greets(&alpha) {
        assert!(now() < end && !alpha.has_link("beta"), "the TLS handshake did not finish");
        // Single steps, so that alpha stops after the TLS handshake, before it reads beta's hello.
        beta.run_turn();
        alpha.run_turn();
        advance(TICK);
    }
    let next = Authority::create_successor(&bed.identity("alpha")).unwrap();
    alpha.links.replace_identity(now(), with_next_authority(&next, "alpha")).unwrap();
    run(&mut [&mut alpha, &mut beta], "it is refused", |nodes| !nodes[0].refusals().is_empty());
    assert!(!alpha.has_link("beta") && alpha.refusals()[0].contains("was replaced"), "{:?}", alpha.refusals());
}

#[test]
fn a_revoked_certificate_ends_its_connection_and_another_one_comes_back() {
    // Revoked by the dialing node, then by the accepting node.
    for (revoker, name) in [("alpha", "beta"), ("beta", "alpha")] {
        let bed = TestCluster::new(&["alpha", "beta"]);
        let (mut alpha, mut beta) = pair(&bed);
        let (by, of) = if revoker == "alpha" { (&mut alpha, &mut beta) } else { (&mut beta, &mut alpha) };
        let revoked = crate::fingerprint(of.links.identity.certificate());
        let change = LinkChange { revoked: [revoked].into(), ..unchanged(by) };
        by.links.apply_change(now(), change).unwrap();
        assert!(!by.has_link(name));
        let has_logged = |node: &Node| {
            node.seen.iter().any(|arrival| match arrival {
                Arrival::Event(LinkEvent::Down { reason, .. } | LinkEvent::RefusedByPeer { reason, .. }) => {
                    reason.contains("was revoked")
                }
                _ => false,
            })
        };
        run(&mut [&mut *by, &mut *of], "the peer learns why", |nodes| has_logged(nodes[1]));
        let end = now() + 3 * TOKEN;
        run(&mut [&mut *by, &mut *of], "time passes", |nodes| {
            assert!(!nodes[0].has_link(name), "a revoked certificate opens a link");
            now() >= end
        });
        of.links.replace_identity(now(), bed.identity(name)).unwrap();
        run(&mut [by, of], "another certificate", |nodes| nodes[0].has_link(name) && nodes[1].has_link(revoker));
    }
}

#[test]
fn packets_that_somebody_kept_and_sends_again_do_nothing() {
    let (bed, mut alpha, mut beta) = unlinked_pair();
    // A relay between the two nodes that records all packets from alpha.
    let (front, back) = (free_socket(), free_socket());
    front.set_nonblocking(true).unwrap();
    back.set_nonblocking(true).unwrap();
    let target = bed.address("beta");
    alpha.links.set_addresses(now(), &node("beta"), vec![vec![front.local_addr().unwrap()]]);
    let dark = free_socket();
    beta.links.set_addresses(now(), &node("alpha"), vec![vec![dark.local_addr().unwrap()]]);
    let (mut kept, mut buffer, mut way) = (Vec::new(), vec![0; 65_536], None);
    let mut pass = |kept: &mut Vec<Vec<u8>>| {
        while let Ok((length, from)) = front.recv_from(&mut buffer) {
            way = Some(from);
            kept.push(buffer[..length].to_vec());
            back.send_to(&buffer[..length], target).unwrap();
        }
        while let Ok((length, _)) = back.recv_from(&mut buffer) {
            front.send_to(&buffer[..length], way.expect("beta only sends replies")).unwrap();
        }
    };
    run(&mut [&mut alpha, &mut beta], "links", |nodes| {
        pass(&mut kept);
        both_up(nodes)
    });
    for _ in 0..20 {
        alpha.send("beta", b"PL once only");
    }
    run(&mut [&mut alpha, &mut beta], "frames", |nodes| {
        pass(&mut kept);
        nodes[1].frames().len() == 20
    });
    let (before, packets) = (beta.seen.len(), kept.clone());
    for _ in 0..2 {
        for packet in &packets {
            back.send_to(packet, target).unwrap();
        }
    }
    let end = now() + 4 * TOKEN;
    run(&mut [&mut alpha, &mut beta], "time passes", |_| {
        pass(&mut kept);
        now() >= end
    });
    assert_eq!(beta.frames().len(), 20, "no frame is delivered twice");
    let news: Vec<_> = beta.seen[before..].iter().filter(|arrival| !is_up(arrival)).collect();
    assert!(news.is_empty(), "{news:#?}");
    assert!(alpha.has_link("beta") && beta.has_link("alpha"));
    assert!(packets.len() > 4, "{}", packets.len());
    // The next incarnation of the daemon, with the same keys, must ignore the packets too.
    let keys = bed.identity("beta");
    drop(beta);
    let mut beta = bed.node("beta", 3, &keys);
    beta.links.set_addresses(now(), &node("alpha"), vec![vec![dark.local_addr().unwrap()]]);
    for packet in &packets {
        back.send_to(packet, target).unwrap();
    }
    let end = now() + 2 * TOKEN;
    run(&mut [&mut beta], "time passes", |_| now() >= end);
    assert!(beta.frames().is_empty() && !beta.has_link("alpha"));
}

fn is_up(arrival: &Arrival) -> bool {
    matches!(arrival, Arrival::Event(LinkEvent::Up { .. }) | Arrival::Up(_))
}
