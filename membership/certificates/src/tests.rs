//! Random histories of three members and a remote node, without cryptography: power cuts, lost messages, slow disks,
//! wrong clocks and new authorities. No host may ever refuse the certificate on the disk of another one.

use super::*;
use config::NodeId;
use std::collections::{BTreeSet, VecDeque};
use std::time::{Duration, Instant};

const NAMES: [&str; 4] = ["a", "b", "c", "remote"];
const REMOTE: usize = 3;
const VALIDITY: Duration = Duration::from_secs(20);

fn name(host: usize) -> NodeId {
    NodeId::new(NAMES[host]).unwrap()
}

fn role(host: usize) -> Role {
    if host == REMOTE { Role::Remote } else { Role::Member }
}

struct Host {
    /// Keys and list on the disk.
    keys: Report,
    list: TrustList,
    /// State in memory; `None` while the host is off.
    renewal: Option<Renewal>,
    inbox: VecDeque<Input>,
    clock_ms: u64,
}

struct World {
    random: fastrand::Rng,
    now: Instant,
    view: u64,
    hosts: Vec<Host>,
    /// All certificates, each with its key. The index replaces the PEM text and the fingerprint.
    issued: Vec<(Certificate, String)>,
}

impl World {
    fn new(seed: u64) -> World {
        #[allow(clippy::disallowed_methods, reason = "only differences between times count")]
        let now = Instant::now();
        let mut world = World { random: fastrand::Rng::with_seed(seed), now, view: 0, hosts: vec![], issued: vec![] };
        let list = TrustList::new(AuthorityRecord { serial: Serial(1), pem: String::new(), endorsement: None });
        for at in 0..NAMES.len() {
            let order = SigningOrder {
                node: name(at),
                role: role(at),
                key: String::new(),
                serial: Serial(1),
                validity: VALIDITY,
            };
            let pem = world.sign(order, Serial(1), 0);
            let (certificate, authority) = (world.certificate(&pem).clone(), (at == 0).then_some(Serial(1)));
            let keys = Report { certificate, pem, next_key: String::new(), authority, problem: None };
            world.hosts.push(Host { keys, list: list.clone(), renewal: None, inbox: VecDeque::new(), clock_ms: 1 });
        }
        world.switch_all_on();
        world
    }

    fn sign(&mut self, order: SigningOrder, authority: Serial, clock_ms: u64) -> String {
        let SigningOrder { node, role, key, serial, validity } = order;
        let (pem, expires_ms) = (self.issued.len().to_string(), clock_ms + config::to_millis(validity));
        self.issued.push((Certificate { authority, serial, node, role, fingerprint: pem.clone(), expires_ms }, key));
        pem
    }

    fn certificate(&self, pem: &str) -> &Certificate {
        &self.issued[pem.parse::<usize>().unwrap()].0
    }

    fn online(&self) -> Vec<usize> {
        (0..NAMES.len()).filter(|at| self.hosts[*at].renewal.is_some()).collect()
    }

    fn switch_all_on(&mut self) {
        let online = self.online();
        (0..NAMES.len()).filter(|at| !online.contains(at)).for_each(|at| self.toggle_power(at));
    }

    /// Switches a host on or off. Each other host loses the end of its messages.
    fn toggle_power(&mut self, at: usize) {
        let host = &mut self.hosts[at];
        host.inbox.clear();
        if host.renewal.take().is_none() {
            host.keys.next_key = self.random.u64(..).to_string();
            host.renewal = Some(Renewal::new(host.keys.clone(), host.list.clone()));
        }
        self.view += 1;
        let online = self.online();
        let members: BTreeSet<_> = online.iter().filter(|it| **it != REMOTE).map(|it| name(*it)).collect();
        let cluster = Cluster {
            view: Some(self.view),
            is_quorate: members.len() > 1,
            members,
            nodes: (0..NAMES.len()).map(|at| (name(at), role(at))).collect(),
            stopped_guests: BTreeSet::new(),
            revoked: BTreeSet::new(),
            revoked_below: [].into(),
            validity: VALIDITY,
        };
        for at in online.iter().copied() {
            let inbox = &mut self.hosts[at].inbox;
            let lost = inbox.split_off(self.random.usize(..=inbox.len()));
            inbox.extend(lost.into_iter().filter(|it| !matches!(it, Input::Received(..))));
            inbox.extend((at != REMOTE).then(|| Input::Cluster(cluster.clone())));
            for peer in (0..NAMES.len()).filter(|peer| (*peer == REMOTE) != (at == REMOTE)) {
                inbox.push_back(Input::Disconnected(name(peer)));
                inbox.extend(online.contains(&peer).then(|| Input::Connected(name(peer))));
            }
        }
    }

    fn step(&mut self, at: usize, input: Input) {
        let host = &mut self.hosts[at];
        let Some(renewal) = &mut host.renewal else { return };
        let is_new_authority = matches!(input, Input::Authority(_));
        let outputs = renewal.step(self.now, host.clock_ms, input);
        if is_new_authority || self.random.bool() || outputs.iter().any(|it| matches!(it, Output::Install(_))) {
            host.list = renewal.list().clone();
        }
        for output in outputs {
            match output {
                Output::Multicast(message) => self.deliver(at, |to| to != REMOTE, &message),
                Output::Send(node, message) => self.deliver(at, |to| name(to) == node, &message),
                Output::Sign(order) => {
                    let (node, host) = (order.node.clone(), &self.hosts[at]);
                    let pem = self.sign(order, host.keys.authority.unwrap(), host.clock_ms);
                    self.step(at, Input::Signed(node, pem));
                }
                Output::Install(pem) => {
                    let (certificate, key) = self.issued[pem.parse::<usize>().unwrap()].clone();
                    let keys = &mut self.hosts[at].keys;
                    if key == keys.next_key {
                        *keys = Report { certificate, pem, next_key: self.random.u64(..).to_string(), ..keys.clone() };
                        self.step(at, Input::Keys(self.hosts[at].keys.clone()));
                    }
                }
            }
        }
    }

    fn deliver(&mut self, from: usize, is_receiver: impl Fn(usize) -> bool, message: &Message) {
        for to in self.online().into_iter().filter(|to| is_receiver(*to)) {
            self.hosts[to].inbox.push_back(Input::Received(name(from), message.clone()));
        }
    }

    fn replace_authority(&mut self, at: usize) {
        let host = &mut self.hosts[at];
        let Some(list) = host.renewal.as_ref().map(Renewal::list) else { return };
        // Real clocks make equal numbers on two hosts unlikely.
        let serial = Serial(list.authority().serial.next(host.clock_ms).0.next_multiple_of(10) + at as u64);
        let endorsement = Some(Endorsement { member: host.keys.pem.clone(), authority: String::new() });
        host.keys.authority = Some(serial);
        self.step(at, Input::Authority(AuthorityRecord { serial, pem: String::new(), endorsement }));
        self.step(at, Input::Keys(self.hosts[at].keys.clone()));
    }

    /// Lets a host handle its next event, and 20 ms pass.
    fn advance(&mut self) {
        self.now += Duration::from_millis(20);
        self.hosts.iter_mut().for_each(|it| it.clock_ms += 20);
        let at = self.random.usize(..NAMES.len());
        let is_due = self.hosts[at].renewal.as_ref().and_then(Renewal::deadline).is_some_and(|it| it <= self.now);
        if let Some(input) = self.hosts[at].inbox.pop_front().or(is_due.then_some(Input::Wake)) {
            self.step(at, input);
            self.check_no_host_is_locked_out();
        }
    }

    fn check_no_host_is_locked_out(&self) {
        for (verifier, peer) in self.hosts.iter().flat_map(|one| self.hosts.iter().map(move |other| (one, other))) {
            let (list, certificate) = (&verifier.list, &peer.keys.certificate);
            let mut known: Vec<Serial> = list.authorities().map(|it| it.serial).collect();
            for authority in peer.list.authorities() {
                let member = authority.endorsement.as_ref().map(|it| self.certificate(&it.member));
                if member.is_some_and(|it| known.contains(&it.authority) && list.may_endorse(it)) {
                    known.push(authority.serial);
                }
            }
            assert!(known.contains(&certificate.authority), "{certificate:?} is unknown to {list:?}");
            assert_eq!(list.objection(certificate, verifier.clock_ms), None, "{certificate:?} {list:?}");
        }
    }

    fn run_for(&mut self, time: Duration) {
        let end = self.now + time;
        while self.now < end {
            self.advance();
        }
    }

    fn renewal(&self, at: usize) -> &Renewal {
        self.hosts[at].renewal.as_ref().unwrap()
    }
}

#[test]
#[allow(clippy::print_stdout, reason = "a failure shows its seed")]
#[ignore = "slow"]
fn no_host_is_locked_out_and_all_certificates_are_renewed() {
    for seed in (0..60).chain(test_depth::new_seeds(600)) {
        println!("seed {seed}");
        let (mut world, mut replacements) = (World::new(seed), 1..MAX_AUTHORITIES);
        for _ in 0..40 {
            let (at, member) = (world.random.usize(..NAMES.len()), world.random.usize(..REMOTE));
            match world.random.u8(..10) {
                0..=3 => world.toggle_power(at),
                4 | 5 => world.switch_all_on(),
                6 => world.hosts[at].clock_ms = world.random.u64(1..1_000_000),
                7 => world.step(member, Input::Renew(name(at))),
                _ => replacements.next().into_iter().for_each(|_| world.replace_authority(member)),
            }
            let pause = Duration::from_millis(10 << world.random.u8(..10));
            world.run_for(pause);
        }
        world.switch_all_on();
        world.run_for(VALIDITY);
        let before = world.issued.len();
        world.run_for(VALIDITY);
        assert!(world.issued.len() - before <= 3 * NAMES.len(), "certificates are renewed too often");
        for (at, host) in world.hosts.iter().enumerate() {
            assert!(host.keys.pem.parse::<usize>().unwrap() >= before, "{} has no new certificate", name(at));
            assert!(!world.renewal(at).is_replacing(), "{} still trusts an old authority", name(at));
            assert!(world.renewal(0).list().objection(&world.issued[at].0, u64::MAX).is_some());
        }
    }
}

#[test]
fn a_revocation_covers_earlier_certificates_and_ends_the_renewals() {
    let mut world = World::new(1);
    world.run_for(VALIDITY);
    let below = world.renewal(0).list().next_serial(&name(REMOTE), 0);
    // The request is slower than the next renewal.
    world.run_for(VALIDITY);
    let cluster =
        Cluster { revoked_below: [(name(REMOTE), below.0)].into(), ..world.renewal(0).cluster().unwrap().clone() };
    world.step(1, Input::Cluster(Cluster { view: None, ..cluster.clone() }));
    for (certificate, _) in world.issued.iter().filter(|(it, _)| it.node == name(REMOTE)) {
        assert_eq!(world.renewal(1).list().is_revoked(&name(REMOTE), certificate.serial), certificate.serial < below);
    }
    world.step(0, Input::Cluster(cluster));
    world.step(0, Input::Renew(name(REMOTE)));
    for (certificate, _) in world.issued.iter().filter(|(it, _)| it.node == name(REMOTE)) {
        assert_eq!(world.renewal(0).list().objection(certificate, 0), Some(Objection::Revoked));
    }
}

#[test]
fn an_invitation_revokes_earlier_certificates_on_all_members() {
    let mut world = World::new(1);
    world.run_for(Duration::from_secs(2));
    let old = world.hosts[REMOTE].keys.certificate.clone();
    world.toggle_power(REMOTE);
    let serial = world.renewal(0).list().next_serial(&name(REMOTE), 0);
    world.step(0, Input::Invited(name(REMOTE), serial));
    world.hosts[REMOTE].keys.certificate.serial = serial;
    world.run_for(Duration::from_secs(2));
    assert!((0..REMOTE).all(|at| world.renewal(at).list().objection(&old, 0) == Some(Objection::Revoked)));
}

#[test]
fn a_node_that_was_invited_again_has_a_valid_certificate_until_the_next_revocation() {
    let (mut world, node) = (World::new(1), name(REMOTE));
    world.run_for(Duration::from_secs(2));
    world.toggle_power(REMOTE);
    assert!(!world.renewal(0).list().is_invited_again(&node));
    let serial = world.renewal(0).list().next_serial(&node, 0);
    world.step(0, Input::Invited(node.clone(), serial));
    world.hosts[REMOTE].keys.certificate.serial = serial;
    world.run_for(Duration::from_secs(2));
    assert!((0..REMOTE).all(|at| world.renewal(at).list().is_invited_again(&node)));
    let mut list = world.renewal(1).list().clone();
    list.revoke(&node, list.next_serial(&node, 0));
    assert!(!list.is_invited_again(&node));
}

#[test]
fn a_host_that_leaves_with_the_authority_is_known_until_that_is_replaced() {
    let changes: [fn(&mut Cluster); 3] = [
        |it| it.nodes.retain(|node, _| *node != name(0)),
        |it| it.nodes.extend([(name(0), Role::Remote)]),
        |it| it.revoked_below.extend([(name(0), 1 << 50)]),
    ];
    for change in changes {
        let mut world = World::new(1);
        // A remote node can claim anything.
        world.hosts[REMOTE].keys.authority = Some(Serial(1));
        world.step(REMOTE, Input::Keys(world.hosts[REMOTE].keys.clone()));
        world.run_for(Duration::from_secs(2));
        world.toggle_power(0);
        world.run_for(Duration::from_secs(2));
        let former = |world: &World| Vec::from_iter(world.renewal(1).former_signers().cloned());
        assert_eq!(former(&world), [], "the node is only offline");
        let mut cluster = world.renewal(1).cluster().unwrap().clone();
        change(&mut cluster);
        world.step(1, Input::Cluster(cluster));
        assert_eq!(former(&world), [name(0)]);
        world.replace_authority(1);
        assert_eq!(former(&world), []);
    }
}

#[test]
fn a_remote_node_can_only_report_its_own_keys() {
    let mut world = World::new(1);
    world.run_for(Duration::from_secs(5));
    let list = world.renewal(0).list().clone();
    let mut forged = list.clone();
    forged.revoke(&name(1), forged.next_serial(&name(1), 0));
    let mut report = world.hosts[1].keys.clone();
    report.certificate.serial = Serial(u64::MAX);
    let issued = Message::Issued(name(1), String::new(), forged.clone());
    for message in [Message::List(forged.clone()), issued, Message::Report(report, forged, 0)] {
        world.step(0, Input::Received(name(REMOTE), message));
        assert_eq!(*world.renewal(0).list(), list);
    }
}

/// Bytes of release 0.1.0, which later releases must read and write too.
#[test]
fn messages_and_lists_have_these_bytes() {
    let certificate = r#"{"authority":1,"serial":2,"node":"a","role":"member","fingerprint":"f","expires_ms":3}"#;
    let authority = r#"{"serial":1,"pem":"p","endorsement":{"member":"m","authority":"a"}}"#;
    let serials = r#""issued":2,"renew_below":0,"left_below":0,"revoked_below":0,"signer_of":[1,2]"#;
    let node = format!(r#"{{"current":{certificate},{serials}}}"#);
    let list = format!(r#"{{"authority":{authority},"earlier":[],"retired_below":1,"nodes":{{"a":{node}}}}}"#);
    let report = format!(r#"{{"certificate":{certificate},"pem":"p","next_key":"k","authority":1,"problem":null}}"#);
    let json = format!(r#"[{{"report":[{report},{list},7]}},{{"list":{list}}},{{"issued":["a","p",{list}]}}]"#);
    assert_eq!(serde_json::to_string(&serde_json::from_str::<Vec<Message>>(&json).unwrap()).unwrap(), json);
}
