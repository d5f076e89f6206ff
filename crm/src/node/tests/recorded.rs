//! Messages that a member of release 0.1.0 received, in `recorded/7.txt`, with the checksum of its CIB after every few
//! of them. Every later release must read and write them in the same way, and get the same CIB, as long as it supports
//! protocol version 7. Otherwise, members of two releases would disagree.
//!
//! Do not renew the file after the release. A new message, or another rule in `Cib::apply`, needs a new protocol
//! version.

use super::THREE;
use super::cluster::{Cluster, file, node, resource, service};
use crate::controller::Controller;
use crate::message::Message;
use crate::node::Input;
use crate::shell::Moment;
use api::control::{ControlRequest, Revocation};
use api::problem::ProblemKind;
use api::risk::Risk;
use api::{
    Attribute, AttributeTarget, Author, ForcedQuorum, JobEnd, OverrideEdit, RebootStage, RebootTurn, Reboots,
    TicketEdit,
};
use cib::{ArbiterReply, Cib, CibChange, JobChange, RemoteChange, RemoteSession};
use config::{AgentRef, DeviceId, JobId, NodeId, NodeMode, OperationName, TargetRole};
use fencing::{DeviceCheck, UnfencingMode};
use membership::{Configuration, Delivery, FIRST_PROTOCOL, Incarnation, Release, RingId, Versions, View};
use resource_agents::{Advice, AdvisedMonitor, Outcome};
use serde::de::DeserializeOwned;
use std::collections::BTreeMap;
use std::time::{Duration, Instant};

/// Member that received the messages.
const ME: &str = "beta";

/// Number of messages between two checksums.
const INTERVAL: usize = 20;

/// Variants of messages and changes that were added after protocol version 7.
const LATER: [&str; 1] = ["search"];

/// Metadata of a fence agent that must unfence nodes.
const METADATA: &str = "<resource-agent name=\"fence_pdu\"><actions><action name=\"on\" automatic=\"1\"/><action \
                        name=\"off\"/></actions></resource-agent>";

/// Writes bytes as printable text, all others as `\xNN`.
fn escape(bytes: &[u8]) -> String {
    let one = |byte: &u8| match byte {
        b'\\' => "\\x5c".to_owned(),
        b' '..=b'~' => char::from(*byte).to_string(),
        _ => format!("\\x{byte:02x}"),
    };
    bytes.iter().map(one).collect()
}

fn unescape(text: &str) -> Vec<u8> {
    let mut parts = text.split("\\x");
    let mut bytes = parts.next().unwrap_or_default().as_bytes().to_vec();
    for (code, rest) in parts.map(|part| part.split_at(2)) {
        bytes.push(u8::from_str_radix(code, 16).unwrap());
        bytes.extend_from_slice(rest.as_bytes());
    }
    bytes
}

/// Returns the lines for the inputs of a node.
fn write_record(text: &str, inputs: &[Input]) -> String {
    let mut lines = vec![format!("file {}", escape(text.as_bytes()))];
    for (number, input) in inputs.iter().enumerate() {
        match input {
            Input::View(view) => {
                let members = view.members.iter().map(|(name, incarnation)| format!(" {name}={}", incarnation.0));
                lines.push(format!("view {}{}", view.ring.number, members.collect::<String>()));
            }
            Input::Delivered(delivery) => lines.push(format!("{} {}", delivery.from, escape(&delivery.payload))),
            _ => unreachable!("only these are recorded"),
        }
        if number % INTERVAL == INTERVAL - 1 {
            lines.push("cib".to_owned());
        }
    }
    lines.join("\n") + "\ncib\n"
}

/// Replays a record. Returns it with the messages and checksums of this release, and the names of all variants in it.
fn replay(record: &str, now: Instant) -> (String, Vec<String>) {
    let (first, lines) = record.split_once('\n').unwrap();
    let text = String::from_utf8(unescape(first.strip_prefix("file ").unwrap())).unwrap();
    let cib = Cib::new(cib::Durable::first(text)).unwrap();
    let release =
        Release { name: "0.1.0".to_owned(), protocol: Versions { oldest: FIRST_PROTOCOL, newest: FIRST_PROTOCOL } };
    let mut view: Option<View> = None;
    let mut controller = None;
    let (mut written, mut names) = (first.to_owned() + "\n", Vec::new());
    for (line, seq) in lines.lines().zip(1..) {
        let (word, rest) = line.split_once(' ').unwrap_or((line, ""));
        let controller_of = |incarnation| {
            Controller::new(node(ME), incarnation, release.clone(), cib.clone(), Some(api::Founding::Init))
        };
        match word {
            "view" => {
                let (number, members) = rest.split_once(' ').unwrap();
                let members: BTreeMap<NodeId, Incarnation> = members
                    .split(' ')
                    .map(|member| member.split_once('=').unwrap())
                    .map(|(name, incarnation)| (node(name), Incarnation(incarnation.parse().unwrap())))
                    .collect();
                let representative = members.keys().next().unwrap().clone();
                let ring = RingId { number: number.parse().unwrap(), representative };
                let next = View { ring, came_along: [node(ME)].into(), members, is_reserved: true };
                controller
                    .get_or_insert_with(|| controller_of(next.members[&node(ME)]))
                    .on_view(next.clone(), Moment { at: now, wall_ms: 0 });
                view = Some(next);
                written += &format!("{line}\n");
            }
            "cib" => {
                let cib = controller.as_ref().map(Controller::cib);
                written += &format!("cib {:016x}\n", cib.map(Cib::digest).unwrap_or_default());
            }
            from => {
                let (controller, view) = (controller.as_mut().unwrap(), view.as_ref().unwrap());
                let payload: bytes::Bytes = unescape(rest).into();
                let message = Message::decode(&payload).unwrap_or_else(|error| panic!("{error}: {line}"));
                if let Message::Change { change, .. } = &message {
                    names.push(variant(change));
                }
                names.push(variant(&message));
                written += &format!("{from} {}\n", escape(&message.encode().unwrap()));
                controller.on_delivery(&Delivery {
                    ring: view.ring.clone(),
                    seq,
                    from: node(from),
                    incarnation: view.members[&node(from)],
                    configuration: Configuration::Regular,
                    payload,
                });
            }
        }
        controller.iter_mut().for_each(|controller| drop(controller.take_outputs()));
    }
    (written, names)
}

/// Returns the name of an enum's variant.
fn variant(value: &impl std::fmt::Debug) -> String {
    format!("{value:?}").chars().take_while(char::is_ascii_alphanumeric).collect()
}

/// Words within messages that release 0.1.0 knew. A later release must not rename them.
#[test]
fn the_words_of_the_first_release_are_known() {
    let known = [
        variants::<Outcome>(),
        variants::<OperationName>(),
        variants::<NodeMode>(),
        variants::<TargetRole>(),
        variants::<UnfencingMode>(),
        variants::<AttributeTarget>(),
    ];
    let words = "ok error invalid-parameter unimplemented insufficient-privilege not-installed not-configured \
                 not-running promoted failed-promoted degraded degraded-promoted timed-out Start Stop Monitor Promote \
                 Demote Notify MigrateTo MigrateFrom Reload standby maintenance online Started Stopped anywhere \
                 on-target life node cluster node-utilization resource-utilization";
    let unknown: Vec<&str> = words.split(' ').filter(|word| !known.concat().iter().any(|it| it == word)).collect();
    assert!(unknown.is_empty(), "{unknown:?}; known: {known:?}");
}

/// Returns the names of all variants of an enum, as serde lists them in its error.
fn variants<T: DeserializeOwned>() -> Vec<String> {
    let error = serde_json::from_str::<T>("\"?\"").err().unwrap().to_string();
    error.split('`').skip(1).step_by(2).filter(|name| *name != "?").map(str::to_owned).collect()
}

/// Runs a cluster in which every message and every change of the CIB is sent.
fn record() -> String {
    let services = service("web")
        + "prefer = { gamma = 100 }\n"
        + &service("db")
        + "[[ticket]]\nticket = \"sale\"\nresource = \"db\"\n";
    let text = file(THREE, &services);
    let mut cluster = Cluster::described(THREE, &text, METADATA);
    cluster.recorded = Some(node(ME));
    cluster.join(&[THREE]);
    cluster.pass(Duration::from_secs(12));
    let requests = {
        let attribute = |subject| Attribute { subject, name: "site".to_owned(), value: Some("a".to_owned()) };
        let edit = |edit| ControlRequest::Override { edit };
        let (web, db, alpha) = (resource("web"), resource("db"), node("alpha"));
        vec![
            edit(OverrideEdit::Ticket { ticket: "sale".to_owned(), edit: TicketEdit::Grant }),
            edit(OverrideEdit::Node { node: alpha.clone(), mode: Some(NodeMode::Standby) }),
            edit(OverrideEdit::Node { node: alpha.clone(), mode: None }),
            edit(OverrideEdit::TargetRole { resource: db.clone(), role: Some(TargetRole::Stopped) }),
            edit(OverrideEdit::TargetRole { resource: db.clone(), role: None }),
            edit(OverrideEdit::MoveOnce { resource: db.clone(), to: node("gamma") }),
            edit(OverrideEdit::Move { resource: db.clone(), to: Some(alpha.clone()) }),
            edit(OverrideEdit::Move { resource: db.clone(), to: None }),
            edit(OverrideEdit::Ban { resource: db.clone(), node: node("gamma"), banned: true }),
            ControlRequest::SetAttribute { attribute: attribute(AttributeTarget::Transient { node: alpha.clone() }) },
            ControlRequest::SetPrivateAttribute {
                node: alpha.clone(),
                name: "p".to_owned(),
                value: Some("1".to_owned()),
            },
            ControlRequest::Restart { resource: web.clone().into() },
            ControlRequest::Cleanup { resource: Some(web), node: None },
            ControlRequest::Revoke(Revocation::of_certificate(alpha, format!("sha256:{}", "7f".repeat(32)))),
            ControlRequest::Upgrade { dry_run: false },
            ControlRequest::CheckHosts { validate: false, text: file(THREE, &service("new")) },
            ControlRequest::MissedIncidents,
            // The file without `db` deletes its history.
            ControlRequest::apply(file(THREE, &service("web")), None),
        ]
    };
    for request in requests {
        cluster.request("alpha", request);
        cluster.pass(Duration::from_secs(2));
    }
    cluster.step(&node("alpha"), Input::Watchdog { armed: Some(Duration::from_secs(5)) });
    cluster
        .step(&node("gamma"), Input::RingRisks(vec![Risk::new(ProblemKind::Link, &node("alpha"), "a link is down")]));
    cluster.failing.insert("check web".to_owned());
    cluster.pass(Duration::from_secs(12));
    cluster.failing.clear();
    cluster.request("beta", ControlRequest::Fence { node: node("gamma"), purpose: Default::default() });
    cluster.pass(Duration::from_secs(5));
    cluster.join(&[&["alpha", "beta"]]);
    cluster.pass(Duration::from_secs(5));
    cluster.rejoin("gamma");
    cluster.pass(Duration::from_secs(12));
    cluster.request("beta", ControlRequest::RestartDaemon { node: node("gamma"), wait: false });
    cluster.settle();
    cluster.join(&[&["alpha", "beta"]]);
    cluster.settle();
    cluster.rejoin("gamma");
    cluster.pass(Duration::from_secs(5));

    // Changes that need an arbiter, lost quorum or a failure at the right moment.
    let ring = cluster.nodes[&node("alpha")].view().unwrap().ring.clone();
    let (view, gamma, web) = (ring.number, node("gamma"), resource("web"));
    let changes = [
        CibChange::Granted(ArbiterReply { arbiter: "sha256:00".to_owned(), view, granted: true }),
        CibChange::Count { view, nodes: THREE.iter().map(|name| node(name)).collect() },
        CibChange::ForceQuorum(ForcedQuorum {
            view,
            nodes: [node("alpha"), node("beta")].into(),
            given_up: [gamma.clone()].into(),
            vouched: [gamma.clone()].into(),
            by: node("alpha"),
            wall_ms: 7,
        }),
        CibChange::ConfirmFenced { view, target: gamma.clone(), wall_ms: 7 },
        CibChange::ClearFailures { node: gamma.clone(), resource: web.clone(), known: u64::MAX },
        CibChange::Forget { node: gamma.clone(), resource: web, known: u64::MAX },
        CibChange::Armed { node: gamma.clone(), incarnation: Incarnation(3), timeout: Some(Duration::from_secs(5)) },
        CibChange::Advised {
            agent: AgentRef::Ocf { provider: "heartbeat".to_owned(), kind: "Dummy".to_owned() },
            advice: Some(Advice {
                timeouts: [(OperationName::Start, Duration::from_secs(20))].into(),
                monitors: vec![AdvisedMonitor { interval: Duration::from_secs(10), promoted: Some(true) }],
                reloadable: ["state".to_owned()].into(),
                pid_file: None,
            }),
        },
        CibChange::Checked {
            check: DeviceCheck {
                target: gamma.clone(),
                device: DeviceId::new("pdu").unwrap(),
                by: node("alpha"),
                result: Err("no route to host".to_owned()),
                elapsed: Duration::from_millis(7),
                is_attempt: false,
            },
            wall_ms: 7,
        },
        CibChange::Secret("password".parse().unwrap(), Some(config::SecretValue::new("example"))),
        CibChange::Revoke(Revocation { node: gamma.clone(), certificate: None, serials_below: Some(7) }),
        CibChange::Stable { node: node("gamma"), losses: 3 },
        CibChange::Dampen {
            node: node("alpha"),
            name: "ping".to_owned(),
            change: cib::Dampening::Hold(None, cib::DampenedValue { value: Some("0".to_owned()), delay_ms: 7 }),
        },
        CibChange::Dampen { node: node("alpha"), name: "ping".to_owned(), change: cib::Dampening::Release },
        CibChange::Outage(["web".parse().unwrap()].into()),
        CibChange::Unmanaged(cib::UnmanagedByRules::default()),
        CibChange::Blackout(cib::Blackout {
            since_ms: 1,
            services: [("web".parse().unwrap(), Default::default())].into_iter().collect(),
        }),
        CibChange::RollOuts {
            base: cib::Generation::default(),
            after: [(resource("all"), cib::RollOut::default())].into(),
        },
        CibChange::AwaitRestarts { node: gamma.clone(), targets: [].into() },
        CibChange::Alerted {
            alert: api::alert::OpenAlert {
                recipient: 7,
                key: "node/gamma".to_owned(),
                kind: ProblemKind::Node,
                subject: api::problem::Subject::new(&node("gamma")),
                severity: api::problem::Severity::Critical,
                handling: api::problem::Handling::Operator,
                since_ms: 1000,
            },
            is_open: true,
        },
        CibChange::Leaving { node: gamma.clone() },
        CibChange::Reboots {
            before: Box::default(),
            after: Box::new(Reboots {
                author: Some(Author { is_edit: false, user: "root".to_owned(), node: node("alpha"), wall_ms: 7 }),
                turn: Some(RebootTurn {
                    node: node("beta"),
                    stage: RebootStage::Emptying,
                    wall_ms: 7,
                    known: vec![Risk::new(ProblemKind::Link, &node("beta"), "a link is down")],
                    unpromotable: Vec::new(),
                    jobs: Vec::new(),
                }),
                waiting: vec![gamma.clone()],
                command: Some("apt-get --yes upgrade".to_owned()),
                problem: None,
            }),
        },
        CibChange::Job {
            job: JobId::new("backup").unwrap(),
            change: JobChange::End {
                number: 7,
                end: JobEnd { wall_ms: 7, failure: Some("exit status 3".to_owned()), output: "no space".to_owned() },
            },
        },
        CibChange::Remote {
            node: gamma.clone(),
            change: RemoteChange::Connected {
                member: node("alpha"),
                session: RemoteSession {
                    incarnation: Incarnation(7),
                    boot: "7".to_owned(),
                    release: Release { name: "0.1.0".to_owned(), protocol: Versions { oldest: 7, newest: 7 } },
                },
            },
        },
    ];
    for (change, number) in changes.into_iter().zip(1_000_000..) {
        let message = Message::Change { ring: ring.clone(), counter: number, change, user: None };
        cluster.say("alpha", &message.encode().unwrap());
    }
    let (dc, interval) = (cluster.dc(), Duration::from_secs(10));
    let cancel = Message::CancelMonitor {
        ring: ring.clone(),
        node: node("alpha"),
        resource: resource("web"),
        interval,
        known: 0,
    };
    cluster.say(dc.as_str(), &cancel.encode().unwrap());
    let record = r#"{"wall_ms":7,"node":"alpha","id":7,"user":"root","request":"apply","result":{"applied":7}}"#;
    let audit = Message::Audit { ring: ring.clone(), record: serde_json::from_str(record).unwrap() };
    cluster.say("alpha", &audit.encode().unwrap());
    cluster.say("alpha", &Message::Keys { ring: ring.clone(), json: "{}".to_owned() }.encode().unwrap());
    cluster.say("alpha", &Message::Behind { ring: ring.clone() }.encode().unwrap());
    cluster.say("alpha", &Message::Exclude { ring, nodes: [gamma].into() }.encode().unwrap());
    while cluster.deliver() {}
    write_record(&text, &cluster.record)
}

#[test]
#[expect(clippy::disallowed_methods, reason = "the record is a file, and the test needs one Instant to begin with")]
fn the_messages_of_the_first_release_lead_to_the_same_cib() {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/src/node/tests/recorded/7.txt");
    // `UPDATE=1` for other expected files must not replace the bytes of a release.
    if std::env::var("UPDATE").is_ok_and(|it| it == "release") {
        std::fs::write(path, replay(&record(), Instant::now()).0).unwrap();
    }
    let record = std::fs::read_to_string(path).unwrap();
    let (written, names) = replay(&record, Instant::now());
    for (number, (old, new)) in record.lines().zip(written.lines()).enumerate() {
        assert_eq!(old, new, "line {} of {path}: read the first lines of this test", number + 1);
    }
    let missing = |name: &String| !names.contains(name) && !LATER.contains(&name.as_str());
    let missing: Vec<String> =
        variants::<Message>().into_iter().chain(variants::<CibChange>()).filter(missing).collect();
    assert!(missing.is_empty(), "not in the record: {missing:?}");
}

/// Messages of remote nodes, and files that the next daemon or a restore reads. Each line has a type and its JSON.
#[test]
fn the_json_of_the_first_release_stays_the_same() {
    use crate::remote::{FromRemote, RemoteReport, ServiceDefinitions, ToRemote};
    fn rewrite<T: DeserializeOwned + serde::Serialize>(json: &str) -> String {
        serde_json::from_str::<T>(json).and_then(|it| serde_json::to_string(&it)).unwrap_or_else(|it| it.to_string())
    }
    let record = include_str!("recorded/7-json.txt");
    for (name, json) in record.lines().map(|line| line.split_once(' ').unwrap()) {
        let rewrite = match name {
            "Durable" => rewrite::<cib::Durable>,
            "FoundingMark" => rewrite::<api::FoundingMark>,
            "FromRemote" => rewrite::<FromRemote>,
            "LastKnown" => rewrite::<cib::LastKnown>,
            "ServiceDefinitions" => rewrite::<ServiceDefinitions>,
            _ => rewrite::<ToRemote>,
        };
        assert_eq!(rewrite(json), json);
    }
    for name in [variants::<ToRemote>(), variants::<FromRemote>(), variants::<RemoteReport>()].concat() {
        assert!(record.contains(&format!("\"{name}\"")) || LATER.contains(&name.as_str()), "not in the record: {name}");
    }
}
