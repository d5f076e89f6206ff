//! Detection of closed ports, and forged reports of closed ports.

use super::*;
use crate::link::port_errors::PortError;

fn down(node: &Node, peer: &str) -> bool {
    node.seen.iter().any(|arrival| matches!(arrival, Arrival::Down(down) if down.as_str() == peer))
}

fn suspects_beta(alpha: &Node) -> bool {
    alpha.links.peers.get(&node("beta")).expect("beta is a peer").suspicion.is_some()
}

/// Returns two nodes with a working link. No other socket holds their ports, so dropping a node closes its port.
fn pair() -> (Node, Node) {
    let (_bed, mut alpha, mut beta) = unlinked_pair();
    run(&mut [&mut alpha, &mut beta], "links that work", |nodes| {
        nodes.iter().all(|node| node.links.peers.paths().any(|path| path.health.up))
    });
    (alpha, beta)
}

#[test]
fn a_process_that_dies_is_noticed_long_before_a_timeout() {
    for dies in [0, 1] {
        let (alpha, beta) = pair();
        let (mut rest, victim, name) = if dies == 0 { (beta, alpha, "alpha") } else { (alpha, beta, "beta") };
        drop(victim);
        let start = now();
        run(&mut [&mut rest], "down", |nodes| down(nodes[0], name));
        assert!(now() - start < TOKEN / 2, "{:?}", now() - start);
        assert!(!rest.has_link(name));
    }
}

#[test]
fn what_is_only_said_of_a_peer_that_speaks_is_not_believed() {
    let (mut alpha, mut beta) = pair();
    let connection = alpha.links.connections.iter().find(|c| c.is_open()).unwrap();
    let (to, label) = (connection.remote, connection.label.unwrap());
    let mut head = [0x40; 9];
    for _ in 0..10 {
        alpha.links.suspect_peer(now(), &PortError { to, head });
    }
    assert!(!suspects_beta(&alpha), "it quotes no packet of this node");
    head[1..].copy_from_slice(&label);
    for _ in 0..10 {
        alpha.links.suspect_peer(now(), &PortError { to, head });
    }
    assert!(suspects_beta(&alpha));
    run(&mut [&mut alpha, &mut beta], "the suspicion is dropped", |nodes| !suspects_beta(nodes[0]));
    assert!(!down(&alpha, "beta") && alpha.has_link("beta"));
}

#[test]
fn one_answer_is_no_proof_although_nobody_speaks() {
    let (mut alpha, beta) = pair();
    let connection = alpha.links.connections.iter().find(|c| c.is_open()).unwrap();
    let (to, label) = (connection.remote, connection.label.unwrap());
    let mut head = [0x40; 9];
    head[1..].copy_from_slice(&label);
    alpha.links.suspect_peer(now(), &PortError { to, head });
    // Beta keeps its port open but does not respond, like a stopped process.
    run(&mut [&mut alpha], "the suspicion is dropped", |nodes| !suspects_beta(nodes[0]));
    assert!(!down(&alpha, "beta") && alpha.has_link("beta"));
    drop(beta);
}

#[test]
fn all_working_links_must_be_closed() {
    let mut pair = paths::pair(LinkMode::Passive);
    pair.until_links([true, true]);
    // Wait until all packets from beta have arrived. It sends no more from now on.
    let quiet = now() + TOKEN / 6;
    run(&mut [&mut pair.alpha], "quiet", |_| now() >= quiet);
    let open: Vec<_> = pair.alpha.links.connections.iter().filter(|c| c.is_open()).collect();
    let (to, label) = (open[0].remote, open[0].label.unwrap());
    let mut head = [0x40; 9];
    head[1..].copy_from_slice(&label);
    for _ in 0..10 {
        pair.alpha.links.suspect_peer(now(), &PortError { to, head });
    }
    let mut alpha = pair.alpha;
    assert!(suspects_beta(&alpha));
    run(&mut [&mut alpha], "the suspicion is dropped", |nodes| !suspects_beta(nodes[0]));
    assert!(!down(&alpha, "beta"));
}
