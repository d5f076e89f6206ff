//! Links over real sockets on loopback, without a ring: delivery, refusals, and reconnection of restarted peers.

mod changes;
mod closed;
mod introductions;
mod keys;
mod paths;
mod versions;

use super::*;
use crate::event::LinkEvent;
use crate::identity::Authority;
use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
use std::cell::Cell;
use std::net::UdpSocket;

const TOKEN: Duration = Duration::from_millis(300);
/// Timeout for every wait in these tests.
const TIME_LIMIT: Duration = Duration::from_secs(20);
/// Maximum clock advance per poll if no packet arrives.
const STEP: Duration = Duration::from_millis(2);
/// Clock advance per poll if a packet arrives.
const TICK: Duration = Duration::from_micros(50);

thread_local! {
    static CLOCK: Cell<Instant> = Cell::new(Instant::now());
}

/// Returns the test's own time. It advances only while all nodes wait, so that a busy host does not cause timeouts.
fn now() -> Instant {
    CLOCK.get()
}

fn advance(time: Duration) {
    CLOCK.set(now() + time);
}

fn node(name: &str) -> NodeId {
    NodeId::new(name).unwrap()
}

fn free_socket() -> UdpSocket {
    UdpSocket::bind("127.0.0.1:0").unwrap()
}

/// Links of one node, and everything that has arrived over them.
struct Node {
    links: Links,
    seen: Vec<Arrival>,
}

/// Ports and certificate authority of a test cluster.
struct TestCluster {
    authority: Authority,
    ports: BTreeMap<NodeId, UdpSocket>,
    /// Protocol versions of nodes that run another release.
    versions: BTreeMap<NodeId, Versions>,
}

impl TestCluster {
    fn new(names: &[&str]) -> TestCluster {
        let ports = names.iter().map(|name| (node(name), free_socket())).collect();
        TestCluster { authority: Authority::create("test").unwrap(), ports, versions: BTreeMap::new() }
    }

    fn address(&self, name: &str) -> SocketAddr {
        self.ports[&node(name)].local_addr().unwrap()
    }

    fn identity(&self, name: &str) -> Identity {
        self.authority.issue(&node(name)).unwrap().identity()
    }

    /// Creates a node with this incarnation; `identity` may belong to another node.
    fn node(&self, name: &str, incarnation: u64, identity: &Identity) -> Node {
        self.node_on(name, incarnation, identity, self.ports[&node(name)].try_clone().unwrap())
    }

    fn node_on(&self, name: &str, incarnation: u64, identity: &Identity, udp: UdpSocket) -> Node {
        let options = LinkOptions {
            versions: self.versions.get(&node(name)).copied().unwrap_or(membership::VERSIONS),
            cluster: "test".to_owned(),
            me: node(name),
            incarnation: Incarnation(incarnation),
            peers: self.ports.keys().cloned().collect(),
            token: TOKEN,
            mtu: Some(1452),
            seed: incarnation,
            mode: LinkMode::Passive,
        };
        let (socket, _) = Socket::new(udp, 0).unwrap();
        let mut links = Links::new(options, identity, vec![socket], now()).unwrap();
        for (peer, port) in &self.ports {
            links.set_addresses(now(), peer, vec![vec![port.local_addr().unwrap()]]);
        }
        Node { links, seen: Vec::new() }
    }

    fn valid_node(&self, name: &str, incarnation: u64) -> Node {
        self.node(name, incarnation, &self.identity(name))
    }
}

impl Node {
    fn run_turn(&mut self) {
        let now = now();
        while self.links.receive(now).unwrap() {}
        self.links.handle_port_errors(now);
        self.links.tick(now);
        self.links.flush(now);
        while let Some(arrival) = self.links.next_arrival() {
            self.seen.push(arrival);
        }
    }

    fn has_link(&self, peer: &str) -> bool {
        self.links.peers.get(&node(peer)).unwrap().paths.iter().any(|path| path.link.is_some())
    }

    fn frames(&self) -> Vec<(NodeId, Bytes)> {
        let frame = |arrival: &Arrival| match arrival {
            Arrival::Frame { from, bytes } => Some((from.clone(), bytes.clone())),
            _ => None,
        };
        self.seen.iter().filter_map(frame).collect()
    }

    fn refusals(&self) -> Vec<String> {
        let refusal = |arrival: &Arrival| match arrival {
            Arrival::Event(LinkEvent::Refused { reason, .. }) => Some(reason.clone()),
            _ => None,
        };
        self.seen.iter().filter_map(refusal).collect()
    }

    fn refused_by_peer(&self) -> bool {
        self.seen.iter().any(|arrival| matches!(arrival, Arrival::Event(LinkEvent::RefusedByPeer { .. })))
    }

    fn send(&mut self, to: &str, text: &'static [u8]) {
        self.links.send(now(), &node(to), Bytes::from_static(text));
    }
}

/// Runs all nodes until `done` returns `true`. Between turns, sleeps until the next packet, deadline or clock step.
fn run(nodes: &mut [&mut Node], what: &str, mut done: impl FnMut(&[&mut Node]) -> bool) {
    let end = now() + TIME_LIMIT;
    loop {
        for node in nodes.iter_mut() {
            node.run_turn();
        }
        if done(nodes) {
            return;
        }
        assert!(
            now() < end,
            "timed out after {TIME_LIMIT:?}: {what}; seen: {:#?}",
            nodes.iter().map(|n| &n.seen).collect::<Vec<_>>()
        );
        let next = nodes.iter_mut().filter_map(|node| node.links.deadline()).min().unwrap_or(end);
        let wait = next.saturating_duration_since(now()).clamp(TICK, STEP);
        let milliseconds = u16::try_from(wait.as_micros().div_ceil(1000)).expect("a step is short");
        let mut sources: Vec<PollFd<'_>> =
            nodes.iter().flat_map(|node| node.links.poll_fds()).map(|fd| PollFd::new(fd, PollFlags::POLLIN)).collect();
        let arrived = poll(&mut sources, PollTimeout::from(milliseconds)).unwrap() > 0;
        advance(if arrived { TICK } else { wait });
    }
}

/// Returns a cluster whose nodes alpha and beta have not run yet.
fn unlinked_pair() -> (TestCluster, Node, Node) {
    let bed = TestCluster::new(&["alpha", "beta"]);
    let (alpha, beta) = (bed.valid_node("alpha", 1), bed.valid_node("beta", 2));
    (bed, alpha, beta)
}

/// Returns a cluster whose nodes alpha and beta have a link.
fn linked_pair() -> (TestCluster, Node, Node) {
    let (bed, mut alpha, mut beta) = unlinked_pair();
    run(&mut [&mut alpha, &mut beta], "links", both_up);
    (bed, alpha, beta)
}

fn both_up(nodes: &[&mut Node]) -> bool {
    nodes[0].has_link("beta") && nodes[1].has_link("alpha")
}

#[test]
fn frames_pass_in_order_and_a_full_frame_fits() {
    let (_bed, mut alpha, mut beta) = linked_pair();
    let limit = frame_limit(1452);
    alpha.links.update_max_frame_size();
    beta.links.update_max_frame_size();
    assert_eq!((alpha.links.max_frame_size(), beta.links.max_frame_size()), (limit, limit));
    let now = now();
    for n in 0..500u32 {
        let mut frame = vec![0; limit];
        frame[..4].copy_from_slice(&n.to_le_bytes());
        alpha.links.broadcast(now, &Bytes::from(frame));
    }
    alpha.links.flush(now);
    run(&mut [&mut alpha, &mut beta], "frames", |nodes| nodes[1].frames().len() == 500);
    let numbers: Vec<u32> =
        beta.frames().iter().map(|(_, bytes)| u32::from_le_bytes(bytes[..4].try_into().unwrap())).collect();
    assert_eq!(numbers, (0..500).collect::<Vec<_>>());
    assert!(beta.frames().iter().all(|(from, _)| *from == node("alpha")));
    assert_eq!(alpha.links.counters().frames_dropped, 0);
}

#[test]
fn jumbo_packets_need_no_peer_with_the_same_size() {
    let (bed, mut alpha, mut beta) = unlinked_pair();
    alpha.links = {
        let (socket, _) = Socket::new(bed.ports[&node("alpha")].try_clone().unwrap(), 0).unwrap();
        let options = LinkOptions { mtu: Some(8952), ..alpha.links.options };
        Links::new(options, &bed.identity("alpha"), vec![socket], now()).unwrap()
    };
    alpha.links.set_addresses(now(), &node("beta"), vec![vec![bed.address("beta")]]);
    run(&mut [&mut alpha, &mut beta], "links", both_up);
    alpha.links.send(now(), &node("beta"), Bytes::from(vec![7; frame_limit(8952)]));
    run(&mut [&mut alpha, &mut beta], "the big frame", |nodes| nodes[1].frames().len() == 1);
}

#[test]
fn a_peer_that_says_goodbye_is_down_at_once() {
    let (_bed, mut alpha, mut beta) = linked_pair();
    let start = now();
    beta.links.close_for_leave(start);
    run(&mut [&mut alpha], "down", |nodes| {
        nodes[0].seen.iter().any(|arrival| matches!(arrival, Arrival::Down(peer) if *peer == node("beta")))
    });
    assert!(now() - start < TOKEN, "{:?}", now() - start);
}

#[test]
fn a_peer_that_goes_silent_is_not_declared_down() {
    let (_bed, mut alpha, beta) = linked_pair();
    drop(beta);
    let end = now() + 3 * TOKEN;
    run(&mut [&mut alpha], "time passes", |_| now() >= end);
    assert!(!alpha.seen.iter().any(|arrival| matches!(arrival, Arrival::Down(_))));
    assert!(alpha.has_link("beta"), "the link stays until a new one replaces it");
}

/// Restarts `name`. A new link must replace the old one and carry frames before the old one could time out.
fn check_restart(name: &str) {
    let (bed, mut alpha, mut beta) = linked_pair();
    alpha.seen.clear();
    beta.seen.clear();
    let start = now();
    let other = if name == "alpha" {
        alpha = bed.valid_node("alpha", 3);
        "beta"
    } else {
        beta = bed.valid_node("beta", 3);
        "alpha"
    };
    let back = |nodes: &[&mut Node]| {
        let survivor = nodes.iter().find(|survivor| survivor.links.options.me == node(other)).unwrap();
        let fresh = nodes.iter().find(|fresh| fresh.links.options.me == node(name)).unwrap();
        survivor.links.peers.get(&node(name)).unwrap().incarnation == Some(Incarnation(3)) && fresh.has_link(other)
    };
    run(&mut [&mut alpha, &mut beta], "the new incarnation", back);
    assert!(now() - start < Duration::from_secs(5), "{:?}", now() - start);
    let survivor = if name == "alpha" { &beta } else { &alpha };
    let news: Vec<&Arrival> =
        survivor.seen.iter().filter(|arrival| matches!(arrival, Arrival::Up(_) | Arrival::Down(_))).collect();
    assert!(matches!(&news[..], [Arrival::Down(_), Arrival::Up(_)]), "{news:?}");
    alpha.send("beta", b"to beta");
    beta.send("alpha", b"to alpha");
    run(&mut [&mut alpha, &mut beta], "frames", |nodes| nodes.iter().all(|node| node.frames().len() == 1));
}

#[test]
fn a_dialer_that_restarts_replaces_its_old_link() {
    check_restart("alpha");
}

#[test]
fn an_accepter_that_restarts_is_dialed_again() {
    check_restart("beta");
}

#[test]
fn a_peer_that_starts_late_is_found_and_reported() {
    let bed = TestCluster::new(&["alpha", "beta"]);
    let mut alpha = bed.valid_node("alpha", 1);
    let unreachable =
        |node: &Node| node.seen.iter().filter(|a| matches!(a, Arrival::Event(LinkEvent::Unreachable { .. }))).count();
    run(&mut [&mut alpha], "unreachable event", |nodes| unreachable(nodes[0]) == 1);
    let attempts = alpha.links.counters().packets_out;
    run(&mut [&mut alpha], "more attempts", |nodes| nodes[0].links.counters().packets_out > attempts + 10);
    assert_eq!(unreachable(&alpha), 1, "reported once");
    let mut beta = bed.valid_node("beta", 2);
    run(&mut [&mut alpha, &mut beta], "links", both_up);
}

#[test]
fn the_second_address_of_a_name_is_tried_when_the_first_is_dead() {
    let (bed, mut alpha, mut beta) = unlinked_pair();
    let dead = free_socket();
    let both = vec![dead.local_addr().unwrap(), bed.address("beta")];
    alpha.links.set_addresses(now(), &node("beta"), vec![both]);
    run(&mut [&mut alpha, &mut beta], "links", both_up);
    assert_eq!(alpha.links.peer_statuses(now())[&node("beta")].link, Some(bed.address("beta")));
}

#[test]
fn links_work_over_ipv6_and_over_the_socket_of_the_right_kind() {
    let bed = TestCluster::new(&["alpha", "beta"]);
    let udp = match UdpSocket::bind("[::1]:0") {
        Ok(udp) => udp,
        // Skip the test on hosts without IPv6.
        Err(error) if error.raw_os_error() == Some(libc::EADDRNOTAVAIL) => return,
        Err(error) => panic!("{error}"),
    };
    let mut beta = bed.node_on("beta", 2, &bed.identity("beta"), udp.try_clone().unwrap());
    let mut alpha = bed.valid_node("alpha", 1);
    alpha.links.sockets.add(vec![Socket::new(UdpSocket::bind("[::1]:0").unwrap(), 0).unwrap().0], None);
    let address = udp.local_addr().unwrap();
    assert!(alpha.links.sockets.can_reach(&address));
    alpha.links.set_addresses(now(), &node("beta"), vec![vec![address]]);
    run(&mut [&mut alpha, &mut beta], "links", both_up);
}

#[test]
fn a_stranger_is_refused_and_named_once() {
    let bed = TestCluster::new(&["alpha", "beta"]);
    let mut beta = bed.valid_node("beta", 2);
    let stranger = Authority::create("test").unwrap().issue(&node("alpha")).unwrap().identity();
    let mut alpha = bed.node("alpha", 1, &stranger);
    // Alpha dials, so it is the first to check a certificate.
    run(&mut [&mut alpha, &mut beta], "refusal", |nodes| !nodes[0].refusals().is_empty());
    assert!(alpha.refusals()[0].contains("does not prove that it is beta"), "{:?}", alpha.refusals());
    assert!(alpha.refusals()[0].contains("not signed by this cluster's authority"), "{:?}", alpha.refusals());
    let attempts = |node: &Node| node.links.refusals.total;
    run(&mut [&mut alpha, &mut beta], "more refusals", |nodes| attempts(nodes[1]) >= 3);
    assert_eq!(beta.refusals().len(), 1, "{:?}", beta.refusals());
    assert!(!beta.has_link("alpha") && !alpha.has_link("beta"));
}

/// Dials beta with this TLS configuration and returns beta's refusals.
fn refusals_by_beta(client: rustls::ClientConfig, bed: &TestCluster) -> Vec<String> {
    let mut beta = bed.valid_node("beta", 2);
    let mut stranger = bed.node_on("alpha", 1, &bed.identity("alpha"), free_socket());
    stranger.links.setup.client = quinn_proto::ClientConfig::new(Arc::new(
        quinn_proto::crypto::rustls::QuicClientConfig::try_from(client).unwrap(),
    ));
    run(&mut [&mut stranger, &mut beta], "refusal", |nodes| !nodes[1].refusals().is_empty());
    run(&mut [&mut stranger, &mut beta], "the stranger receives the refusal", |nodes| nodes[0].refused_by_peer());
    assert!(!beta.has_link("alpha") && !beta.seen.iter().any(|arrival| matches!(arrival, Arrival::Up(_))));
    beta.refusals()
}

/// Returns the TLS configuration of a client that trusts beta and presents the certificate `shown`, if any.
fn client_config(bed: &TestCluster, shown: Option<&Identity>) -> rustls::ClientConfig {
    let mut roots = rustls::RootCertStore::empty();
    roots.add(crate::decode_pem(&bed.authority.trust_list().authority().pem).remove(0)).unwrap();
    let provider = Arc::new(rustls::crypto::ring::default_provider());
    let tls = rustls::ClientConfig::builder_with_provider(provider)
        .with_protocol_versions(&[&rustls::version::TLS13])
        .unwrap()
        .with_root_certificates(roots);
    let mut tls = match shown {
        None => tls.with_no_client_auth(),
        Some(shown) => tls.with_client_auth_cert(vec![shown.certificate().clone()], shown.key().clone_key()).unwrap(),
    };
    tls.alpn_protocols = vec![b"paceline/1".to_vec()];
    tls
}

#[test]
fn a_certificate_of_another_authority_is_refused() {
    let bed = TestCluster::new(&["alpha", "beta"]);
    let other = Authority::create("test").unwrap().issue(&node("alpha")).unwrap().identity();
    let text = refusals_by_beta(client_config(&bed, Some(&other)), &bed);
    assert!(text[0].contains("not signed by this cluster's authority"), "{text:?}");
}

#[test]
fn a_node_without_a_certificate_is_refused() {
    let bed = TestCluster::new(&["alpha", "beta"]);
    let text = refusals_by_beta(client_config(&bed, None), &bed);
    assert!(text[0].contains("presented no certificate"), "{text:?}");
}

#[test]
fn a_certificate_of_no_configured_node_is_refused() {
    let bed = TestCluster::new(&["alpha", "beta"]);
    let text = refusals_by_beta(client_config(&bed, Some(&bed.identity("delta"))), &bed);
    assert!(text[0].contains("delta"), "{text:?}");
}

#[test]
fn a_copied_certificate_is_refused_when_it_dials_and_when_it_answers() {
    // The host of beta has the keys of gamma.
    let bed = TestCluster::new(&["alpha", "beta", "gamma"]);
    let (mut alpha, mut gamma) = (bed.valid_node("alpha", 1), bed.valid_node("gamma", 3));
    let mut wrong = bed.node("beta", 2, &bed.identity("gamma"));
    run(&mut [&mut alpha, &mut wrong, &mut gamma], "refusals", |nodes| {
        !nodes[0].refusals().is_empty() && !nodes[2].refusals().is_empty()
    });
    let by_alpha = alpha.refusals().join("; ");
    assert!(by_alpha.contains("does not prove that it is beta: its certificate is for another node"), "{by_alpha}");
    let by_gamma = gamma.refusals().join("; ");
    assert!(by_gamma.contains("certificate is for gamma"), "{by_gamma}");
    assert!(!alpha.has_link("beta") && !gamma.has_link("beta"));
    run(&mut [&mut alpha, &mut gamma], "the others", |nodes| nodes[0].has_link("gamma") && nodes[1].has_link("alpha"));
}

#[test]
fn a_node_that_calls_itself_another_name_than_its_certificate_is_refused() {
    let bed = TestCluster::new(&["alpha", "beta", "gamma"]);
    let mut gamma = bed.valid_node("gamma", 3);
    let mut wrong = bed.node("alpha", 1, &bed.identity("beta"));
    run(&mut [&mut wrong, &mut gamma], "refusal", |nodes| !nodes[1].refusals().is_empty());
    assert_eq!(gamma.refusals(), ["it uses the name alpha, but its certificate is for beta"]);
    assert!(!gamma.has_link("alpha") && !gamma.has_link("beta"));
}

#[test]
fn another_cluster_with_the_same_authority_is_refused() {
    let (_bed, mut alpha, mut beta) = unlinked_pair();
    alpha.links.options.cluster = "other".to_owned();
    run(&mut [&mut alpha, &mut beta], "refusal", |nodes| !nodes[1].refusals().is_empty());
    assert_eq!(beta.refusals(), ["alpha is in cluster \"other\", this is \"test\""]);
}

#[test]
fn garbage_is_counted_and_ignored() {
    let (bed, mut alpha, mut beta) = linked_pair();
    let outside = free_socket();
    let mut random = noise(7);
    for length in (0..1500).step_by(7) {
        let bytes: Vec<u8> = (0..length).map(|_| random()).collect();
        outside.send_to(&bytes, bed.address("beta")).unwrap();
        // The same bytes with the header of a QUIC Initial packet, version 1.
        let mut initial = bytes;
        for (at, byte) in [0xc0, 0, 0, 0, 1].into_iter().enumerate() {
            if let Some(place) = initial.get_mut(at) {
                *place = byte;
            }
        }
        outside.send_to(&initial, bed.address("beta")).unwrap();
    }
    alpha.send("beta", b"still here");
    run(&mut [&mut alpha, &mut beta], "the frame", |nodes| nodes[1].frames().len() == 1);
    run(&mut [&mut alpha, &mut beta], "garbage counted", |nodes| nodes[1].links.counters().ignored > 300);
    assert!(beta.has_link("alpha"));
}

/// Returns a generator of reproducible bytes.
fn noise(seed: u64) -> impl FnMut() -> u8 {
    let mut state = seed;
    move || {
        state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (state >> 56) as u8
    }
}

#[test]
fn strangers_that_never_finish_are_bounded_and_do_not_keep_friends_out() {
    let bed = TestCluster::new(&["alpha", "beta"]);
    let mut beta = bed.valid_node("beta", 2);
    let provoke = |count: usize, beta: &mut Node| {
        for _ in 0..count {
            // Send the first packet of a real client, and nothing more.
            let mut silent = bed.node_on("alpha", 1, &bed.identity("alpha"), free_socket());
            silent.links.tick(now());
            silent.links.flush(now());
        }
        beta.run_turn();
    };
    for _ in 0..20 {
        provoke(8, &mut beta);
    }
    let strangers = beta.links.connections.iter().count();
    assert!((VALIDATE_FROM..=MAX_STRANGERS).contains(&strangers), "{strangers}");
    let mut alpha = bed.valid_node("alpha", 1);
    run(&mut [&mut alpha, &mut beta], "links", both_up);
    run(&mut [&mut alpha, &mut beta], "strangers dropped", |nodes| nodes[1].links.connections.iter().count() <= 2);
}

#[test]
fn what_is_too_long_is_dropped_and_counted() {
    let (_bed, mut alpha, _beta) = linked_pair();
    alpha.links.send(now(), &node("beta"), Bytes::from(vec![0; 1500]));
    assert_eq!(alpha.links.counters().frames_dropped, 1);
    alpha.links.send(now(), &node("nobody"), Bytes::new());
    assert_eq!(alpha.links.counters().frames_dropped, 2);
}
