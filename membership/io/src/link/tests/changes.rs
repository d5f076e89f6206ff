//! Changes of link settings while the links are in use.

use super::*;

/// Returns a change that keeps all current settings.
pub(super) fn unchanged(node: &Node) -> LinkChange {
    let options = &node.links.options;
    LinkChange {
        peers: options.peers.clone(),
        token: options.token,
        mtu: options.mtu,
        versions: options.versions,
        mode: options.mode,
        revoked: node.links.identity.revoked().clone(),
        sockets: Vec::new(),
        ends: None,
    }
}

/// Returns `true` if the node has reported neither a link event nor a lost peer.
pub(super) fn has_no_link_events(node: &Node) -> bool {
    !node.seen.iter().any(|arrival| matches!(arrival, Arrival::Down(_) | Arrival::Event(_)))
}

/// Returns the remote addresses of all open connections of a node.
fn remotes(node: &Node) -> Vec<SocketAddr> {
    node.links.connections.iter().filter(|connection| connection.is_open()).map(|c| c.remote).collect()
}

pub(super) fn pair(bed: &TestCluster) -> (Node, Node) {
    let (mut alpha, mut beta) = (bed.valid_node("alpha", 1), bed.valid_node("beta", 2));
    let works = |nodes: &[&mut Node]| {
        let up = |node: &Node| node.links.peers.paths().all(|path| path.health.up);
        both_up(nodes) && up(nodes[0]) && up(nodes[1])
    };
    run(&mut [&mut alpha, &mut beta], "links", works);
    (alpha.seen, beta.seen) = (Vec::new(), Vec::new());
    (alpha, beta)
}

/// Moves `mover` to another address and reconfigures both nodes, `first` before the other one.
fn check_move(mover: &str, first: &str) {
    let bed = TestCluster::new(&["alpha", "beta"]);
    let (mut alpha, mut beta) = pair(&bed);
    let (socket, before) = (free_socket(), bed.address(mover));
    let after = socket.local_addr().unwrap();
    let stays = if mover == "alpha" { "beta" } else { "alpha" };
    let moved = |alpha: &mut Node, beta: &mut Node, who: &str| {
        let node = if who == "alpha" { alpha } else { beta };
        if who == mover {
            let socket = Socket::new(socket.try_clone().unwrap(), 0).unwrap().0;
            let change = LinkChange { sockets: vec![socket], ends: Some([(after, 0)].into()), ..unchanged(node) };
            node.links.apply_change(now(), change).unwrap();
        } else {
            node.links.set_addresses(now(), &super::node(mover), vec![vec![after]]);
        }
    };
    moved(&mut alpha, &mut beta, first);
    let end = now() + TOKEN;
    run(&mut [&mut alpha, &mut beta], "time passes", |_| now() >= end);
    assert!(alpha.has_link("beta") && beta.has_link("alpha"));
    let second = if first == "alpha" { "beta" } else { "alpha" };
    moved(&mut alpha, &mut beta, second);
    run(&mut [&mut alpha, &mut beta], "both use the new address", |nodes| {
        let of = |name: &str| if name == "alpha" { &nodes[0] } else { &nodes[1] };
        remotes(of(stays)) == [after] && of(mover).links.sockets.numbers().len() == 1
    });
    assert_ne!(before, after);
    let moved = if mover == "alpha" { &alpha } else { &beta };
    let sockets = &moved.links.sockets;
    let addresses = sockets.numbers().into_iter().map(|number| sockets.get(number).unwrap().address());
    assert_eq!(addresses.collect::<Vec<_>>(), [after], "the old one is closed");
    let arrivals: Vec<_> =
        [&alpha, &beta].into_iter().filter(|node| !has_no_link_events(node)).map(|node| &node.seen).collect();
    // The node that was reconfigured first may have reported its peer as unreachable.
    let unreachable = |arrival: &Arrival| matches!(arrival, Arrival::Event(LinkEvent::Unreachable { .. }));
    let arrivals: Vec<_> = arrivals.into_iter().flatten().filter(|arrival| !unreachable(arrival)).collect();
    assert!(arrivals.iter().all(|arrival| matches!(arrival, Arrival::Up(_))), "{arrivals:#?}");
}

#[test]
fn a_dialer_moves_to_another_address_unnoticed() {
    check_move("alpha", "alpha");
    check_move("alpha", "beta");
}

#[test]
fn an_accepter_moves_to_another_address_unnoticed() {
    check_move("beta", "beta");
    check_move("beta", "alpha");
}

#[test]
fn another_packet_size_comes_with_another_connection_and_is_used_only_then() {
    let bed = TestCluster::new(&["alpha", "beta"]);
    let (mut alpha, mut beta) = pair(&bed);
    let big = LinkChange { mtu: Some(8952), ..unchanged(&alpha) };
    alpha.links.apply_change(now(), big).unwrap();
    assert!(alpha.links.max_frame_size() < 1452, "the current connection keeps its packet size");
    run(&mut [&mut alpha, &mut beta], "the new size", |nodes| nodes[0].links.max_frame_size() == frame_limit(8952));
    alpha.links.send(now(), &node("beta"), Bytes::from(vec![7; frame_limit(8952)]));
    run(&mut [&mut alpha, &mut beta], "the big frame", |nodes| nodes[1].frames().len() == 1);
    let small = LinkChange { mtu: Some(1452), ..unchanged(&alpha) };
    alpha.links.apply_change(now(), small).unwrap();
    assert_eq!(alpha.links.max_frame_size(), frame_limit(1452), "at once");
    assert!(has_no_link_events(&alpha) && has_no_link_events(&beta));
}

#[test]
fn a_node_is_added_and_a_removed_one_gets_the_reason() {
    let bed = TestCluster::new(&["alpha", "beta", "gamma"]);
    let (mut alpha, mut beta, mut gamma) =
        (bed.valid_node("alpha", 1), bed.valid_node("beta", 2), bed.valid_node("gamma", 3));
    let two: BTreeSet<NodeId> = [node("alpha"), node("beta")].into();
    for node in [&mut alpha, &mut beta] {
        let change = LinkChange { peers: two.clone(), ..unchanged(node) };
        node.links.apply_change(now(), change).unwrap();
    }
    run(&mut [&mut alpha, &mut beta, &mut gamma], "gamma is refused", |nodes| !nodes[1].refusals().is_empty());
    let three: BTreeSet<NodeId> = bed.ports.keys().cloned().collect();
    for node in [&mut alpha, &mut beta] {
        let change = LinkChange { peers: three.clone(), ..unchanged(node) };
        node.links.apply_change(now(), change).unwrap();
        node.links.set_addresses(now(), &super::node("gamma"), vec![vec![bed.address("gamma")]]);
    }
    run(&mut [&mut alpha, &mut beta, &mut gamma], "gamma is added", |nodes| {
        nodes[0].has_link("gamma")
            && nodes[1].has_link("gamma")
            && nodes[2].has_link("alpha")
            && nodes[2].has_link("beta")
    });
    let change = LinkChange { peers: two, ..unchanged(&alpha) };
    alpha.links.apply_change(now(), change).unwrap();
    run(&mut [&mut alpha, &mut beta, &mut gamma], "gamma loses its link to alpha and learns why", |nodes| {
        let why = |arrival: &Arrival| matches!(arrival, Arrival::Event(LinkEvent::Down { reason, .. }) if reason.contains("removed from the cluster"));
        !nodes[2].has_link("alpha") && nodes[2].seen.iter().any(why)
    });
    assert!(alpha.links.peers.get(&node("gamma")).is_none());
    assert!(alpha.seen.iter().any(|arrival| matches!(arrival, Arrival::Down(peer) if *peer == node("gamma"))));
}

#[test]
fn one_whose_address_is_not_the_known_one_is_found_by_its_knock() {
    let bed = TestCluster::new(&["alpha", "beta"]);
    let mut alpha = bed.valid_node("alpha", 1);
    // Alpha dials beta's old address.
    let elsewhere = free_socket();
    let address = elsewhere.local_addr().unwrap();
    let mut beta = bed.node_on("beta", 2, &bed.identity("beta"), elsewhere);
    run(&mut [&mut alpha, &mut beta], "links", both_up);
    assert_eq!(remotes(&alpha), [address]);
    let end = now() + 5 * TOKEN;
    run(&mut [&mut alpha, &mut beta], "time passes", |_| now() >= end);
    assert!(alpha.has_link("beta") && beta.has_link("alpha"), "the link stays up");
}

#[test]
fn without_a_configured_size_packets_are_as_large_as_the_way_takes() {
    let bed = TestCluster::new(&["alpha", "beta"]);
    let (mut alpha, mut beta) = pair(&bed);
    for node in [&mut alpha, &mut beta] {
        let change = LinkChange { mtu: None, ..unchanged(node) };
        node.links.apply_change(now(), change).unwrap();
    }
    let carries = |node: &Node, size: u16| {
        node.links.max_frame_size() >= frame_limit(size) && node.links.max_frame_size() < usize::from(size)
    };
    // The MTU of loopback is larger than a jumbo frame.
    run(&mut [&mut alpha, &mut beta], "jumbo frames", |nodes| carries(nodes[0], 8952) && carries(nodes[1], 8952));
    alpha.links.send(now(), &node("beta"), Bytes::from(vec![7; frame_limit(8952)]));
    run(&mut [&mut alpha, &mut beta], "the big frame", |nodes| nodes[1].frames().len() == 1);
    assert!(has_no_link_events(&alpha) && has_no_link_events(&beta));
}

#[test]
fn a_size_that_does_not_pass_is_given_up_for_a_smaller_one() {
    // A relay between the two nodes, which later drops packets larger than 1300 bytes silently.
    let (bed, mut alpha, mut beta) = unlinked_pair();
    let (front, back, dark) = (free_socket(), free_socket(), free_socket());
    for socket in [&front, &back] {
        socket.set_nonblocking(true).unwrap();
    }
    let target = bed.address("beta");
    for (node, peer, place) in [(&mut alpha, "beta", &front), (&mut beta, "alpha", &dark)] {
        node.links.options.mtu = None;
        node.links.set_addresses(now(), &super::node(peer), vec![vec![place.local_addr().unwrap()]]);
    }
    let (mut buffer, mut way, mut limit) = (vec![0; 65_536], None, usize::MAX);
    let mut pass = |limit: usize| {
        while let Ok((length, from)) = front.recv_from(&mut buffer) {
            way = Some(from);
            if length <= limit {
                back.send_to(&buffer[..length], target).unwrap();
            }
        }
        while let Ok((length, _)) = back.recv_from(&mut buffer) {
            if length <= limit {
                front.send_to(&buffer[..length], way.expect("beta only sends replies")).unwrap();
            }
        }
    };
    let up = |nodes: &[&mut Node]| nodes[0].links.peers.get(&node("beta")).unwrap().paths[0].health.up;
    run(&mut [&mut alpha, &mut beta], "a link of the full size", |nodes| {
        pass(limit);
        up(nodes) && nodes[0].links.max_frame_size() >= frame_limit(8952)
    });
    // An unplugged cable must not reduce the packet size, nor may handshakes that began while it was unplugged.
    let back = now() + 5 * TOKEN;
    run(&mut [&mut alpha, &mut beta], "cable unplugged", |_| {
        pass(0);
        now() >= back
    });
    let settled = back + 3 * TOKEN;
    run(&mut [&mut alpha, &mut beta], "the link again", |nodes| {
        pass(limit);
        now() >= settled && up(nodes)
    });
    assert!(alpha.links.max_frame_size() >= frame_limit(8952) && beta.links.max_frame_size() >= frame_limit(8952));
    limit = 1300;
    run(&mut [&mut alpha, &mut beta], "a link of a smaller size", |nodes| {
        pass(limit);
        let small =
            |node: &Node| node.links.max_frame_size() >= frame_limit(1200) && node.links.max_frame_size() < 1200;
        up(nodes) && small(nodes[0]) && small(nodes[1])
    });
    let narrow = |arrival: &Arrival| matches!(arrival, Arrival::Event(LinkEvent::Down { reason, .. }) if reason.contains("trying a smaller size"));
    assert!(alpha.seen.iter().any(narrow), "{:#?}", alpha.seen);
}
