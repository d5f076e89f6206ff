//! Two links between two nodes, each through a relay that can drop packets.

use super::*;

/// Relay between the dialing node and `target`.
struct Relay {
    front: UdpSocket,
    back: UdpSocket,
    target: SocketAddr,
    /// Address of the dialing node, once it has sent a packet.
    client: Option<SocketAddr>,
    /// Set while packets from the dialing node pass.
    there: bool,
    /// Set while packets to the dialing node pass.
    back_again: bool,
    /// Maximum size of packets that pass, in bytes.
    most: usize,
    /// Number of packets from the dialing node that have passed.
    passed: usize,
}

impl Relay {
    fn new(target: SocketAddr) -> Relay {
        let (front, back) = (free_socket(), free_socket());
        for socket in [&front, &back] {
            socket.set_nonblocking(true).unwrap();
        }
        Relay { front, back, target, client: None, there: true, back_again: true, most: usize::MAX, passed: 0 }
    }

    fn address(&self) -> SocketAddr {
        self.front.local_addr().unwrap()
    }

    fn set(&mut self, there: bool, back_again: bool) {
        (self.there, self.back_again) = (there, back_again);
    }

    /// Forwards the packets that have arrived.
    fn forward_packets(&mut self) {
        let mut bytes = [0; 65_536];
        while let Ok((length, from)) = self.front.recv_from(&mut bytes) {
            self.client = Some(from);
            if self.there && length <= self.most {
                self.passed += 1;
                self.back.send_to(&bytes[..length], self.target).unwrap();
            }
        }
        while let Ok(length) = self.back.recv(&mut bytes) {
            if self.back_again && length <= self.most {
                self.front.send_to(&bytes[..length], self.client.unwrap()).unwrap();
            }
        }
    }
}

/// Two nodes with two links, each through a relay.
pub(super) struct Pair {
    pub(super) alpha: Node,
    beta: Node,
    relays: [Relay; 2],
    _dark: [UdpSocket; 2],
}

pub(super) fn pair(mode: LinkMode) -> Pair {
    let (bed, mut alpha, mut beta) = unlinked_pair();
    let second = free_socket();
    // Beta gets unused addresses for alpha, because its knocks would bypass the relays.
    let dark = [free_socket(), free_socket()];
    let ways = dark.iter().map(|nobody| vec![nobody.local_addr().unwrap()]).collect();
    beta.links.set_addresses(now(), &node("alpha"), ways);
    let relays = [Relay::new(bed.address("beta")), Relay::new(second.local_addr().unwrap())];
    beta.links.sockets.add(vec![Socket::new(second, 1).unwrap().0], None);
    alpha.links.sockets.add(vec![Socket::new(free_socket(), 1).unwrap().0], None);
    let ways = relays.iter().map(|relay| vec![relay.address()]).collect();
    alpha.links.set_addresses(now(), &node("beta"), ways);
    (alpha.links.options.mode, beta.links.options.mode) = (mode, mode);
    Pair { alpha, beta, relays, _dark: dark }
}

impl Pair {
    fn until(&mut self, what: &str, mut done: impl FnMut(&Node, &Node) -> bool) {
        let Pair { alpha, beta, relays, .. } = self;
        run(&mut [alpha, beta], what, |nodes| {
            relays.iter_mut().for_each(Relay::forward_packets);
            done(nodes[0], nodes[1])
        });
    }

    pub(super) fn until_links(&mut self, states: [bool; 2]) {
        self.until(&format!("links {states:?}"), |alpha, beta| {
            links_up(alpha, "beta") == states && links_up(beta, "alpha") == states
        });
    }

    /// Runs both nodes for this time.
    fn run_for(&mut self, time: Duration) {
        let end = now() + time;
        self.until("time passes", |_, _| now() >= end);
    }

    fn has_lost_no_peer(&self) -> bool {
        !self.alpha.seen.iter().chain(&self.beta.seen).any(|arrival| matches!(arrival, Arrival::Down(_)))
    }
}

fn links_up(of: &Node, peer: &str) -> [bool; 2] {
    let links = &of.links.peer_statuses(now())[&node(peer)].links;
    std::array::from_fn(|link| links.get(link).is_some_and(|link| link.up))
}

fn links_used(of: &Node, peer: &str) -> [bool; 2] {
    let links = &of.links.peer_statuses(now())[&node(peer)].links;
    std::array::from_fn(|link| links.get(link).is_some_and(|link| link.used))
}

fn link_events(of: &Node, link: usize) -> Vec<&'static str> {
    let word = |arrival: &Arrival| match arrival {
        Arrival::Event(LinkEvent::Up { link: of, .. }) if *of == link => Some("up"),
        Arrival::Event(LinkEvent::Down { link: of, .. }) if *of == link => Some("down"),
        _ => None,
    };
    of.seen.iter().filter_map(word).collect()
}

#[test]
fn a_cut_link_is_an_event_and_the_other_one_carries_on() {
    let mut pair = pair(LinkMode::Passive);
    pair.until_links([true, true]);
    assert_eq!(links_used(&pair.alpha, "beta"), [true, false], "the first link is preferred");
    let start = now();
    pair.relays[0].set(false, false);
    // Frames must arrive over the other link within one token timeout of the cut.
    pair.until("the other link is used", |alpha, beta| links_used(alpha, "beta")[1] && links_used(beta, "alpha")[1]);
    pair.alpha.send("beta", b"PL to beta");
    pair.beta.send("alpha", b"PL to alpha");
    pair.until("frames", |alpha, beta| alpha.frames().len() == 1 && beta.frames().len() == 1);
    assert!(now() - start < TOKEN, "{:?}", now() - start);
    pair.until_links([false, true]);
    pair.relays[0].set(true, true);
    pair.until_links([true, true]);
    pair.until("the first link is used again", |alpha, _| links_used(alpha, "beta") == [true, false]);
    assert!(pair.has_lost_no_peer());
    assert_eq!(link_events(&pair.alpha, 0), ["up", "down", "up"]);
    assert_eq!(link_events(&pair.alpha, 1), ["up"]);
}

#[test]
fn a_link_of_one_direction_is_down_on_both_sides() {
    for (there, back) in [(false, true), (true, false)] {
        let mut pair = pair(LinkMode::Passive);
        pair.until_links([true, true]);
        pair.relays[0].set(there, back);
        pair.until_links([false, true]);
        assert!(pair.has_lost_no_peer());
        // Both nodes notice missing acknowledgements before they miss packets of the full size.
        for node in [&pair.alpha, &pair.beta] {
            let mute = |arrival: &Arrival| matches!(arrival, Arrival::Event(LinkEvent::Down { reason, .. }) if reason.contains("does not confirm packets"));
            assert!(node.seen.iter().any(mute), "{:?}", node.seen);
        }
    }
}

#[test]
fn a_link_that_small_packets_pass_is_not_up() {
    let mut pair = pair(LinkMode::Passive);
    pair.relays[0].most = 1300;
    pair.until("the second link", |alpha, beta| links_up(alpha, "beta")[1] && links_up(beta, "alpha")[1]);
    pair.run_for(2 * TOKEN);
    assert_eq!(links_up(&pair.alpha, "beta"), [false, true]);
    pair.relays[0].most = usize::MAX;
    pair.until_links([true, true]);
    pair.relays[0].most = 1300;
    pair.until_links([false, true]);
    let narrow = |arrival: &Arrival| matches!(arrival, Arrival::Event(LinkEvent::Down { reason, .. }) if reason.contains("1452 bytes are lost"));
    assert!(pair.alpha.seen.iter().any(narrow), "{:?}", pair.alpha.seen);
}

#[test]
fn active_links_carry_everything_and_round_robin_half_each() {
    for (mode, copies) in [(LinkMode::Active, 2), (LinkMode::RoundRobin, 1)] {
        let mut pair = pair(mode);
        pair.until_links([true, true]);
        pair.run_for(TOKEN / 10);
        let before = [pair.relays[0].passed, pair.relays[1].passed];
        for _ in 0..100 {
            pair.alpha.send("beta", b"PL once more");
            // Send each frame in a packet of its own.
            pair.alpha.links.flush(now());
        }
        pair.until("frames", |_, beta| beta.frames().len() == 100 * copies);
        for (link, before) in before.into_iter().enumerate() {
            let passed = pair.relays[link].passed - before;
            assert!(passed >= 50 * copies, "{mode:?}: {passed} over link {link}");
        }
    }
}

#[test]
fn when_no_link_is_sound_all_that_are_open_are_tried() {
    let mut pair = pair(LinkMode::Passive);
    pair.until_links([true, true]);
    for relay in &mut pair.relays {
        relay.set(false, true);
    }
    pair.until_links([false, false]);
    assert_eq!(links_used(&pair.alpha, "beta"), [true, true]);
    assert!(pair.has_lost_no_peer(), "only the ring decides that a peer is lost");
    for relay in &mut pair.relays {
        relay.set(true, true);
    }
    pair.until_links([true, true]);
}

#[test]
fn one_that_is_waited_for_knocks() {
    let bed = TestCluster::new(&["alpha", "beta"]);
    let mut alpha = bed.valid_node("alpha", 1);
    // Wait until alpha's pauses between attempts have reached their maximum.
    let end = now() + Duration::from_secs(1);
    run(&mut [&mut alpha], "time passes", |_| now() >= end);
    let start = now();
    let mut beta = bed.valid_node("beta", 2);
    run(&mut [&mut alpha, &mut beta], "links", both_up);
    assert!(now() - start < Duration::from_millis(150), "{:?}", now() - start);
}

#[test]
fn a_knock_of_a_stranger_or_a_forger_ends_nothing() {
    let (bed, mut alpha, mut beta) = linked_pair();
    let connections = alpha.links.connections.iter().count();
    free_socket().send_to(KNOCK, bed.address("alpha")).unwrap();
    for _ in 0..100 {
        alpha.links.handle_knock(now(), bed.address("beta"), b"\0beta");
    }
    run(&mut [&mut alpha, &mut beta], "it arrives", |nodes| nodes[0].links.counters().ignored > 0);
    assert_eq!(alpha.links.connections.iter().count(), connections);
    assert!(alpha.has_link("beta"));
}
