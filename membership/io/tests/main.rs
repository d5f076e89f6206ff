//! Complete ring threads with real sockets on loopback, in one process.

// A helper that panics fails the test that called it.
#![allow(clippy::unwrap_used)]
// Measured times are printed for information.
#![allow(clippy::print_stderr)]

mod change;
mod cluster;

use bytes::Bytes;
use cluster::{DETECTION_LIMIT, Member, TOKEN, TestCluster, node};
use config::NodeId;
use membership::{Incarnation, Notice, VERSIONS, Versions, View};
use membership_io::{Authority, LinkEvent, RingEvent, RingThreadOptions, SocketSource};
use std::collections::{BTreeMap, BTreeSet};
use std::net::{SocketAddr, UdpSocket};
use std::sync::mpsc;
use std::time::Instant;

#[test]
fn three_nodes_find_each_other_and_agree_on_one_order() {
    let bed = TestCluster::new(&["alpha", "beta", "gamma"]);
    let start = Instant::now();
    let mut members = bed.start_all();
    let took = start.elapsed();
    eprintln!("one view of three after {took:?}");
    assert!(took < DETECTION_LIMIT, "{took:?}");

    for round in 0..200 {
        for member in &members {
            member.multicast(format!("{} {round}", member.name));
        }
    }
    // A message that needs many packets.
    members[0].multicast("x".repeat(100_000));
    let orders: Vec<Vec<(NodeId, u64, Bytes)>> = members
        .iter_mut()
        .map(|member| {
            (0..601).map(|_| member.wait_for_delivery()).map(|found| (found.from, found.seq, found.payload)).collect()
        })
        .collect();
    assert!(orders.windows(2).all(|pair| pair[0] == pair[1]), "all members deliver the same order");
    let text: BTreeSet<&Bytes> = orders[0].iter().map(|(_, _, payload)| payload).collect();
    assert_eq!(text.len(), 601, "nothing is lost or delivered twice");

    let status = members[0].handle.as_ref().unwrap().status().unwrap();
    assert_eq!(status.ring.phase, "operate");
    assert_eq!(status.peers[&node("beta")].link, Some(bed.address("beta")));
    assert_eq!(status.peers[&node("gamma")].incarnation, Some(Incarnation(3)));
}

#[test]
fn a_killed_node_is_missed_after_a_token_and_comes_back() {
    let bed = TestCluster::new(&["alpha", "beta", "gamma"]);
    let mut members = bed.start_all();
    let old = members[0].handle.as_ref().unwrap().status().unwrap();
    let start = Instant::now();
    members[2].kill();
    let views: Vec<View> = members[..2].iter_mut().map(|member| member.wait_for_view(2)).collect();
    let took = start.elapsed();
    eprintln!("view of two {took:?} after the kill (token {TOKEN:?})");
    assert_eq!(views[0], views[1]);
    assert!(!views[0].contains(&node("gamma")));
    assert!(took >= TOKEN / 4, "{took:?}: only the timeout reveals the loss");
    assert!(took < DETECTION_LIMIT, "{took:?}");

    let start = Instant::now();
    members[2] = bed.start("gamma", 33);
    let views: Vec<View> = members.iter_mut().map(|member| member.wait_for_view(3)).collect();
    eprintln!("view of three {:?} after the restart", start.elapsed());
    assert!(views.iter().all(|view| view.ring == views[0].ring));
    assert_eq!(views[0].members[&node("gamma")], Incarnation(33));
    let new = members[0].handle.as_ref().unwrap().status().unwrap();
    assert!(new.ring.views > old.ring.views);
    members[2].multicast("back".to_owned());
    for member in &mut members {
        assert_eq!(member.wait_for_delivery().payload, "back");
    }
}

#[test]
fn a_member_of_another_release_comes_along_or_stays_outside_and_disturbs_nobody() {
    let bed = TestCluster::new(&["alpha", "beta", "gamma"]);
    let mut members = vec![bed.start("alpha", 1), bed.start("beta", 2)];
    for member in &mut members {
        member.wait_for_view(2);
    }
    let views = |member: &Member| member.handle.as_ref().unwrap().status().unwrap().ring.views;
    let before: Vec<u64> = members.iter().map(views).collect();
    let newer = Versions { oldest: VERSIONS.newest + 1, newest: VERSIONS.newest + 4 };
    let mut gamma = Member::start(bed.changed("gamma", 3, |it| it.versions = newer)).unwrap();
    let both = |event: &RingEvent| match event {
        RingEvent::Link(LinkEvent::Refused { reason, .. } | LinkEvent::RefusedByPeer { reason, .. }) => {
            (reason.contains(&newer.to_string()) && reason.contains(&VERSIONS.to_string())).then_some(())
        }
        _ => None,
    };
    gamma.wait_for("refusal with both ranges", both);
    for member in &mut members {
        member.wait_for("refusal with both ranges", both);
    }
    // Gamma forms a view of its own, and the view of the other two stays.
    gamma.wait_for_view(1);
    assert_eq!(members.iter().map(views).collect::<Vec<_>>(), before);
    gamma.kill();
    let both = Versions { oldest: VERSIONS.oldest, newest: VERSIONS.newest + 4 };
    let gamma = Member::start(bed.changed("gamma", 4, |it| it.versions = both)).unwrap();
    members.push(gamma);
    for member in &mut members {
        member.wait_for_view(3);
    }
    let status = members[2].handle.as_ref().unwrap().status().unwrap();
    assert!(status.peers.values().all(|peer| peer.version == Some(VERSIONS.newest)), "the lower version is used");
}

#[test]
fn a_node_that_leaves_is_gone_at_once() {
    let bed = TestCluster::new(&["alpha", "beta", "gamma"]);
    let mut members = bed.start_all();
    let start = Instant::now();
    let leaver = members.pop().unwrap();
    leaver.handle.as_ref().unwrap().leave();
    for member in &mut members {
        member.wait_for_view(2);
    }
    let took = start.elapsed();
    eprintln!("view of two {took:?} after the leave (token {TOKEN:?})");
    for member in &members {
        let insight = member.handle.as_ref().unwrap().status().unwrap().insight;
        let gamma = insight.peers[&node("gamma")];
        assert_eq!((gamma.departures, gamma.losses), (1, 0), "{}: {:?}", member.name, insight.changes.last());
    }
    let mut leaver = leaver;
    leaver.wait_for("Left", |event| matches!(event, RingEvent::Left).then_some(()));
    leaver.handle.take().unwrap().join();
}

#[test]
fn every_view_has_a_higher_number_than_any_before_it_also_after_a_full_stop() {
    let bed = TestCluster::new(&["alpha", "beta"]);
    let mut highest = 0;
    for _ in 0..3 {
        let mut members = bed.start_all();
        let number = members[1]
            .seen
            .iter()
            .filter_map(|event| if let RingEvent::View(view) = event { Some(view.ring.number) } else { None })
            .min()
            .unwrap();
        assert!(number > highest, "{number} after {highest}");
        highest = members
            .iter()
            .flat_map(|member| &member.seen)
            .filter_map(|event| if let RingEvent::View(view) = event { Some(view.ring.number) } else { None })
            .max()
            .unwrap();
        members.iter_mut().for_each(Member::kill);
    }
}

#[test]
fn a_flood_of_garbage_does_not_stop_the_ring() {
    let bed = TestCluster::new(&["alpha", "beta"]);
    let mut members = bed.start_all();
    let target = bed.address("beta");
    let (stop, stopped) = mpsc::channel::<()>();
    let flood = std::thread::spawn(move || {
        let socket = UdpSocket::bind("127.0.0.1:0").unwrap();
        let mut sent = 0u64;
        while stopped.try_recv() == Err(mpsc::TryRecvError::Empty) {
            let mut bytes = [0xc3; 1300];
            bytes[..8].copy_from_slice(&sent.to_le_bytes());
            // Errors are expected, because the flood fills the buffer.
            let _ = socket.send_to(&bytes[..usize::try_from(sent % 1300).unwrap()], target);
            sent += 1;
        }
    });
    for round in 0..50 {
        members[0].multicast(format!("round {round}"));
        for member in &mut members {
            assert_eq!(member.wait_for_delivery().payload, format!("round {round}"));
        }
    }
    drop(stop);
    flood.join().unwrap();
    let status = members[1].handle.as_ref().unwrap().status().unwrap();
    assert!(status.counters.ignored > 0);
    let lost = |event: &RingEvent| matches!(event, RingEvent::Notice(Notice::TokenLost { .. }));
    assert!(!members.iter().flat_map(|member| &member.seen).any(lost), "the view survived");
}

#[test]
fn a_stranger_stays_outside_and_is_named() {
    let bed = TestCluster::new(&["alpha", "beta", "gamma"]);
    let other = Authority::create("test").unwrap();
    let stranger =
        RingThreadOptions { identity: other.issue(&node("alpha")).unwrap().identity(), ..bed.options("alpha", 1) };
    let mut alpha = Member::start(stranger).unwrap();
    let (mut beta, mut gamma) = (bed.start("beta", 2), bed.start("gamma", 3));
    let refused = |event: &RingEvent| match event {
        RingEvent::Link(LinkEvent::Refused { address, reason }) => Some((*address, reason.clone())),
        _ => None,
    };
    let (address, reason) = beta.wait_for("refusal", refused);
    assert_eq!(address, bed.address("alpha"));
    assert!(reason.contains("certificate"), "{reason}");
    alpha.wait_for("refusal", refused);
    for member in [&mut beta, &mut gamma] {
        if !member.seen.iter().any(|event| matches!(event, RingEvent::View(view) if view.members.len() == 2)) {
            let view = member.wait_for_view(2);
            assert!(!view.contains(&node("alpha")));
        }
    }
}

#[test]
fn host_names_are_looked_up_and_unknown_ones_are_named() {
    let bed = TestCluster::new(&["alpha", "beta"]);
    let localhost = |name: &str| {
        let mut options = bed.options(name, 1);
        for (other, addresses) in &mut options.settings.nodes {
            addresses[0] = format!("localhost:{}", bed.address(other.as_str()).port());
        }
        options
    };
    let mut alpha = Member::start(localhost("alpha")).unwrap();
    let mut beta = Member::start(localhost("beta")).unwrap();
    alpha.wait_for_view(2);
    beta.wait_for_view(2);

    let bed = TestCluster::new(&["alpha", "beta"]);
    let mut options = bed.options("alpha", 1);
    options.settings.nodes.insert(node("beta"), vec!["no.such.host.invalid".to_owned()]);
    let (peer, name) = Member::start(options).unwrap().wait_for("unresolved", |event| match event {
        RingEvent::Link(LinkEvent::Unresolved { peer, name, .. }) => Some((peer.clone(), name.clone())),
        _ => None,
    });
    assert_eq!((peer, name.as_str()), (node("beta"), "no.such.host.invalid"));
}

#[test]
fn a_node_listens_on_each_of_its_addresses() {
    let bed = TestCluster::new(&["alpha", "beta"]);
    // Loopback has many addresses. These ports were free a moment ago.
    let free = |ip: &str| UdpSocket::bind((ip, 0)).unwrap().local_addr().unwrap();
    let places: BTreeMap<&str, [SocketAddr; 2]> =
        ["alpha", "beta"].into_iter().map(|name| (name, [free("127.0.0.1"), free("127.0.0.2")])).collect();
    let options = |name: &str, dead_first: bool| {
        let mut options = bed.options(name, 1);
        options.bind = SocketSource::Configured;
        for (other, addresses) in &mut options.settings.nodes {
            let mut known = places[other.as_str()];
            if dead_first && other.as_str() != name {
                known[0] = bed.address(other.as_str());
            }
            *addresses = known.iter().map(SocketAddr::to_string).collect();
        }
        options
    };
    let mut beta = Member::start(options("beta", true)).unwrap();
    // For both nodes, the first address of the other one does not respond.
    let mut alpha = Member::start(options("alpha", true)).unwrap();
    beta.wait_for_view(2);
    alpha.wait_for_view(2);
    let status = alpha.handle.as_ref().unwrap().status().unwrap();
    assert_eq!(status.peers[&node("beta")].link, Some(places["beta"][1]));
    let status = beta.handle.as_ref().unwrap().status().unwrap();
    assert_eq!(status.peers[&node("alpha")].link, Some(places["alpha"][1]), "second to second");
}

#[test]
fn real_time_is_asked_for_and_what_is_denied_is_a_warning() {
    let bed = TestCluster::new(&["alpha"]);
    let mut alpha = Member::start(RingThreadOptions { realtime: true, ..bed.options("alpha", 1) }).unwrap();
    alpha.wait_for_view(1);
    let status = alpha.handle.as_ref().unwrap().status().unwrap();
    let warned =
        alpha.seen.iter().any(|event| matches!(event, RingEvent::Warning(text) if text.contains("CAP_SYS_NICE")));
    match status.scheduling {
        "SCHED_RR 50" | "nice -20" => assert!(!warned),
        "ordinary" => assert!(warned),
        other => panic!("{other}"),
    }
}

#[test]
fn what_cannot_start_says_why() {
    let bed = TestCluster::new(&["alpha", "beta"]);
    let refusal = |options: RingThreadOptions| Member::start(options).err().expect("it must not start").to_string();

    let text = refusal(RingThreadOptions { identity: bed.identity("beta"), ..bed.options("alpha", 1) });
    assert!(text.contains("this is node alpha") && text.contains("for beta"), "{text}");

    let text =
        refusal(RingThreadOptions { me: node("delta"), identity: bed.identity("delta"), ..bed.options("alpha", 1) });
    assert!(text.contains("[nodes.delta]"), "{text}");

    let text = refusal(bed.changed("alpha", 1, |it| it.mtu = Some(500)));
    assert!(text.contains("1200"), "{text}");

    let text = refusal(RingThreadOptions { bind: SocketSource::Configured, ..bed.options("alpha", 1) });
    assert!(text.contains(&bed.address("alpha").to_string()) && text.contains("no other daemon"), "{text}");

    let mut options = bed.options("alpha", 1);
    options.settings.nodes.insert(node("beta"), vec!["beta:port".to_owned()]);
    let text = refusal(options);
    assert!(text.contains("node beta") && text.contains("port number"), "{text}");

    let options = bed.options("alpha", 1);
    std::fs::create_dir_all(&options.state_dir).unwrap();
    std::fs::write(options.state_dir.join("ring-number"), "junk").unwrap();
    assert!(Member::start(options).is_ok(), "a damaged ring number repairs itself");
}
