//! Configuration changes while the ring runs.

use crate::cluster::{Member, TIME_LIMIT, TestCluster, node};
use config::NodeId;
use membership_io::{ReservedSockets, RingSettings, RingThreadOptions, SocketSource, SpawnError};
use std::collections::BTreeMap;
use std::net::{SocketAddr, UdpSocket};
use std::sync::mpsc;
use std::time::{Duration, Instant};

#[test]
fn times_sizes_addresses_and_nodes_change_while_the_ring_runs() {
    let bed = TestCluster::new(&["alpha", "beta", "gamma", "delta"]);
    let free = |ip: &str| UdpSocket::bind((ip, 0)).unwrap().local_addr().unwrap().to_string();
    let mut places: BTreeMap<NodeId, Vec<String>> =
        bed.ports.keys().map(|name| (name.clone(), vec![free("127.0.0.1")])).collect();
    let all = places.clone();
    places.remove(&node("delta"));
    let options = |name: &str, nodes: &BTreeMap<NodeId, Vec<String>>| RingThreadOptions {
        bind: SocketSource::Configured,
        ..bed.changed(name, 1, |it| it.nodes = nodes.clone())
    };
    let mut members: Vec<Member> =
        ["alpha", "beta", "gamma"].iter().map(|name| Member::start(options(name, &places)).unwrap()).collect();
    for member in &mut members {
        member.wait_for_view(3);
    }
    let mut now = options("alpha", &places).settings;
    let views = |member: &Member| member.handle.as_ref().unwrap().status().unwrap().ring.views;
    let before: Vec<u64> = members.iter().map(views).collect();
    // Change the token timeout, the packet size, and the addresses of a dialing and an accepting node, all at once.
    now.token = Duration::from_secs(3);
    now.mtu = Some(8952);
    for (name, ip) in [("alpha", "127.0.0.2"), ("gamma", "127.0.0.3")] {
        now.nodes.insert(node(name), vec![free(ip)]);
    }
    for member in &mut members {
        member.handle.as_mut().unwrap().reconfigure(now.clone(), ReservedSockets::default()).unwrap();
    }
    let moved = |member: &Member| {
        let status = member.handle.as_ref().unwrap().status().unwrap();
        let there = |(peer, of): (&NodeId, &membership_io::PeerStatus)| {
            // An accepting node sees the address that the dialing node is bound to.
            of.link.is_some_and(|link| link.to_string() == now.nodes[peer][0])
        };
        status.peers.iter().all(there)
    };
    let end = Instant::now() + TIME_LIMIT;
    while !members.iter().all(moved) {
        assert!(Instant::now() < end, "the links still use the old addresses");
        std::thread::sleep(Duration::from_millis(20));
    }
    members[0].multicast("x".repeat(100_000));
    for member in &mut members {
        assert_eq!(member.wait_for_delivery().payload.len(), 100_000);
    }
    assert_eq!(members.iter().map(views).collect::<Vec<_>>(), before, "the view does not change");
    // Add a fourth node. It already runs when the others are reconfigured.
    now.nodes.insert(node("delta"), all[&node("delta")].clone());
    members.push(
        Member::start(RingThreadOptions {
            settings: RingSettings { mtu: Some(1452), ..now.clone() },
            ..options("delta", &now.nodes)
        })
        .unwrap(),
    );
    for member in &mut members[..3] {
        member.handle.as_mut().unwrap().reconfigure(now.clone(), ReservedSockets::default()).unwrap();
    }
    for member in &mut members {
        member.wait_for_view(4);
    }
    // Restore an address before its socket is closed: alpha must still receive there.
    let (there, here) = (now.nodes[&node("alpha")].clone(), vec![free("127.0.0.5")]);
    for place in [here, there.clone()] {
        now.nodes.insert(node("alpha"), place);
        members[0].handle.as_mut().unwrap().reconfigure(now.clone(), ReservedSockets::default()).unwrap();
    }
    members[0].multicast("y".repeat(10));
    for member in &mut members {
        while member.wait_for_delivery().payload.len() != 10 {}
    }
    let there: SocketAddr = there[0].parse().unwrap();
    assert!(UdpSocket::bind(there).is_err(), "alpha no longer receives at {there}");
    let none = RingSettings { nodes: BTreeMap::new(), ..now };
    let refused = members[0].handle.as_mut().unwrap().reconfigure(none, ReservedSockets::default()).unwrap_err();
    assert!(matches!(refused, SpawnError::Unknown(_)), "{refused}");
}

/// Asks a member to reserve the resources for new settings, and returns its reply.
fn reserve(member: &Member, settings: &RingSettings) -> Result<ReservedSockets, SpawnError> {
    let (sender, answer) = mpsc::channel();
    member.handle.as_ref().unwrap().reserve(settings.clone(), move |reserved| sender.send(reserved).unwrap());
    answer.recv_timeout(TIME_LIMIT).unwrap()
}

#[test]
fn a_change_is_prepared_in_advance_or_refused() {
    let bed = TestCluster::new(&["alpha", "beta"]);
    let free = |ip: &str| UdpSocket::bind((ip, 0)).unwrap().local_addr().unwrap();
    let mut options = RingThreadOptions { bind: SocketSource::Configured, ..bed.options("alpha", 1) };
    let home = free("127.0.0.1");
    options.settings.nodes.insert(node("alpha"), vec![home.to_string()]);
    let now = options.settings.clone();
    let mut alpha = Member::start(options).unwrap();
    alpha.wait_for_view(1);
    let at = |place: &str| {
        let mut to = now.clone();
        to.nodes.insert(node("alpha"), vec![place.to_owned()]);
        to
    };
    let refusal = |member: &Member, to: &RingSettings| reserve(member, to).unwrap_err().to_string();

    let taken = UdpSocket::bind(free("127.0.0.6")).unwrap();
    let there = taken.local_addr().unwrap();
    let text = refusal(&alpha, &at(&there.to_string()));
    assert!(text.contains(&format!("cannot use UDP address {there}")) && text.contains("in use"), "{text}");
    let text = refusal(&alpha, &at("192.0.2.7:5405"));
    assert!(text.contains("cannot use UDP address 192.0.2.7:5405"), "{text}");
    let mut lost = now.clone();
    lost.nodes.insert(node("beta"), vec!["beta.invalid".to_owned()]);
    let text = refusal(&alpha, &lost);
    assert!(text.contains("beta.invalid") && text.contains("cannot resolve address"), "{text}");

    // The same address under a host name needs no new socket.
    drop(reserve(&alpha, &at(&format!("localhost:{}", home.port()))).unwrap());
    drop(taken);
    let ready = reserve(&alpha, &at(&there.to_string())).unwrap();
    assert!(UdpSocket::bind(there).is_err(), "the socket is reserved");
    drop(ready);
    let ready = reserve(&alpha, &at(&there.to_string())).expect("the address is free again");
    alpha.handle.as_mut().unwrap().reconfigure(at(&there.to_string()), ready).unwrap();
    // The old address is free again. Once another program uses it, alpha cannot return to it.
    let end = Instant::now() + TIME_LIMIT;
    let other = loop {
        match UdpSocket::bind(home) {
            Ok(other) => break other,
            Err(error) => assert!(Instant::now() < end, "{error}"),
        }
        std::thread::sleep(Duration::from_millis(20));
    };
    assert!(refusal(&alpha, &now).contains("in use"));
    drop(other);
    drop(reserve(&alpha, &now).unwrap());
}
