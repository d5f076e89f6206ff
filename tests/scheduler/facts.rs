//! Notation for facts in golden cases: one line each. Empty lines and `#` comments are ignored.
//!
//! ```text
//! quorum no                          the partition has no quorum (default yes)
//! waiting                            nodes that were never seen may still appear
//! now 300s                           wall clock (default 1000s)
//! unprobed                           no results except those listed (default: probed, not running)
//! node beta lost                     online (default), lost, unseen, offline; `online leaving`
//! override node beta standby         standby, maintenance, online
//! override role web stopped          stopped, started
//! override move web beta
//! restart web                        all instances that have started so far must restart
//! fencing beta                       fencing of beta's current incarnation is requested
//! on alpha: web start ok, monitor 10s ok, stop error old, monitor ok @ 990s, forget
//! on alpha: web pending start        the start is in progress
//! on alpha: web failures 3 @ 900s    number of failures; `start-failed` is a fatal one
//! ```
//!
//! `old` marks an operation of an earlier definition of the resource. `forget` deletes the history so far.

use cib::{
    Cib, Definition, FailureCount, History, NodeState, NodeStatus, OperationKey, OperationRecord, PendingOrder, Status,
};
use config::{AgentRef, Config, NodeId, NodeMode, OperationName, ResourceId, TargetRole, parse_duration};
use fencing::{FencingRequest, RequestId};
use membership::{Incarnation, Quorum};
use resource_agents::{ActionReport, OrderId, Outcome};
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

/// State of a cluster, as input for the scheduler.
#[derive(Clone, Debug)]
pub(crate) struct ClusterState {
    pub(crate) cib: Cib,
    pub(crate) members: BTreeSet<NodeId>,
    pub(crate) quorum: Quorum,
    pub(crate) wall_ms: u64,
    pub(crate) waiting: bool,
}

impl ClusterState {
    /// Creates a cluster with all nodes online and no history.
    pub(crate) fn new(text: &str, config: Config) -> ClusterState {
        let state = |at: usize| NodeState::Online { incarnation: Incarnation(at as u64 + 1) };
        let node =
            |(at, name): (usize, &NodeId)| (name.clone(), NodeStatus { state: state(at), ..NodeStatus::default() });
        // The metadata of all agents was requested, but no member could read it.
        let advice = config.resources.values().map(|agent| (agent.to_string(), None)).collect();
        let nodes = config.nodes.keys().enumerate().map(node).collect();
        let status = Status {
            nodes: cib::Nodes(nodes),
            advice: cib::AgentAdvice { merged: advice, ..Default::default() },
            ..Status::default()
        };
        let durable = cib::Durable::first(text.to_owned());
        let config = Arc::new(config);
        ClusterState {
            cib: Cib {
                durable,
                definitions: cib::Definitions::new(Arc::clone(&config)),
                config,
                status,
                touched: cib::Touched::default(),
            },
            members: BTreeSet::new(),
            quorum: Quorum { quorate: true, votes: 1, expected: 1, needed: 1, ..Quorum::default() },
            wall_ms: 1_000_000,
            waiting: false,
        }
        .with_members()
    }

    /// Makes the online nodes members.
    pub(crate) fn with_members(mut self) -> ClusterState {
        let online = |(_, status): &(&NodeId, &NodeStatus)| matches!(status.state, NodeState::Online { .. });
        self.members = self.cib.status.nodes.iter().filter(online).map(|(name, _)| name.clone()).collect();
        self
    }

    pub(crate) fn situation(&self) -> crm::planning::Situation<'_> {
        crm::planning::Situation {
            cib: &self.cib,
            members: &self.members,
            dc: self.members.first(),
            quorum: &self.quorum,
            wall_ms: self.wall_ms,
            waiting_for_nodes: self.waiting,
            is_cold_start: false,
            others: None,
            targets: None,
        }
    }

    pub(crate) fn history(&mut self, node: &NodeId, resource: &ResourceId) -> &mut History {
        let status = self.cib.status.nodes.entry(node.clone()).or_default();
        status.resources.get_or_default(resource)
    }

    /// Adds a result, which replaces the earlier one of the same operation.
    pub(crate) fn add_result(
        &mut self,
        node: &NodeId,
        report: ActionReport,
        wall_ms: u64,
        fingerprint: Option<String>,
    ) {
        self.cib.status.calls += 1;
        let call = self.cib.status.calls;
        let history = self.history(node, &report.resource.clone());
        history.keep_record(OperationRecord { call, report, wall_ms, fingerprint, migration: None, is_early: false });
    }

    /// Adds the result "probed, not running" wherever there is no history.
    pub(crate) fn with_probes(mut self) -> ClusterState {
        let is_known = |state| matches!(state, NodeState::Online { .. } | NodeState::Lost { .. });
        let nodes = self.cib.status.nodes.iter().filter(|(_, status)| is_known(status.state));
        let nodes: Vec<NodeId> = nodes.map(|(name, _)| name.clone()).collect();
        let resources: Vec<ResourceId> = self.cib.config.resources.keys().cloned().collect();
        let probe = OperationKey { name: OperationName::Monitor, interval: None };
        for (node, resource) in nodes.iter().flat_map(|node| resources.iter().map(move |resource| (node, resource))) {
            if !self.cib.status.nodes[node].resources.keys().any(|id| id.base_name() == resource.as_str()) {
                record_result(&mut self, node, resource, probe, Outcome::NotRunning, false, 0);
            }
        }
        self
    }
}

/// Parses all facts of a case.
pub(crate) fn parse_facts(text: &str, config: Config, facts: &str) -> Result<ClusterState, String> {
    let mut scene = ClusterState::new(text, config);
    let mut probed = true;
    for line in facts.lines().map(str::trim).filter(|line| !line.is_empty() && !line.starts_with('#')) {
        if line == "unprobed" {
            probed = false;
        } else {
            apply_fact(&mut scene, line).ok_or_else(|| format!("invalid fact {line:?}"))?;
        }
    }
    let scene = scene.with_members();
    Ok(if probed { scene.with_probes() } else { scene })
}

/// Parses one fact. Returns `None` if it is invalid.
pub(crate) fn apply_fact(scene: &mut ClusterState, line: &str) -> Option<()> {
    let words: Vec<&str> = line.split_whitespace().collect();
    match words.as_slice() {
        ["quorum", word] => scene.quorum.quorate = *word == "yes",
        ["waiting"] => scene.waiting = true,
        ["now", time] => scene.wall_ms = parse_millis(time)?,
        ["node", name, state @ ..] => apply_node(scene, name, state)?,
        ["override", "node", name, mode] => {
            let mode = match *mode {
                "standby" => NodeMode::Standby,
                "maintenance" => NodeMode::Maintenance,
                "online" => NodeMode::Online,
                _ => return None,
            };
            scene.cib.durable.overrides.nodes.insert(name.parse().ok()?, mode);
        }
        ["override", "role", name, role] => {
            let role = if *role == "stopped" { TargetRole::Stopped } else { TargetRole::Started };
            scene.cib.durable.overrides.target_roles.insert(name.parse().ok()?, role);
        }
        ["override", "move", name, to] => {
            scene.cib.durable.overrides.moves.insert(name.parse().ok()?, to.parse().ok()?);
        }
        ["restart", name] => {
            let call = scene.cib.status.calls + 1;
            scene.cib.status.restarts.insert(name.parse().ok()?, call);
        }
        ["fencing", name] => request_fencing(scene, &name.parse().ok()?),
        ["on", ..] => {
            let (node, rest) = line.strip_prefix("on ")?.split_once(": ")?;
            let (resource, rest) = rest.split_once(' ')?;
            for part in rest.split(", ") {
                // `web:1` is an instance of a globally unique clone.
                let resource = match resource.split_once(':') {
                    Some((name, number)) => name.parse::<ResourceId>().ok()?.instance_name(number.parse().ok()?),
                    None => resource.parse().ok()?,
                };
                apply_operation(scene, &node.parse().ok()?, &resource, part)?;
            }
        }
        _ => return None,
    }
    Some(())
}

fn parse_millis(text: &str) -> Option<u64> {
    u64::try_from(parse_duration(text).ok()?.as_millis()).ok()
}

fn apply_node(scene: &mut ClusterState, name: &str, words: &[&str]) -> Option<()> {
    let status = scene.cib.status.nodes.entry(name.parse().ok()?).or_default();
    let incarnation = match status.state {
        NodeState::Online { incarnation } | NodeState::Lost { incarnation } => incarnation,
        NodeState::Unseen | NodeState::Offline => Incarnation(99),
    };
    status.leaving = words.contains(&"leaving");
    status.state = match *words.first()? {
        "online" => NodeState::Online { incarnation },
        "lost" => NodeState::Lost { incarnation },
        "unseen" => NodeState::Unseen,
        "offline" => NodeState::Offline,
        _ => return None,
    };
    Some(())
}

fn request_fencing(scene: &mut ClusterState, target: &NodeId) {
    let incarnation = match scene.cib.status.nodes[target].state {
        NodeState::Online { incarnation } | NodeState::Lost { incarnation } => Some(incarnation),
        NodeState::Unseen | NodeState::Offline => None,
    };
    let id = RequestId(scene.cib.status.fencing.next);
    let request = FencingRequest::new(id, target.clone(), incarnation, config::FencingAction::Reboot);
    let request = FencingRequest { reason: "requested before".to_owned(), ..request };
    scene.cib.status.fencing.open.insert(id, request);
    scene.cib.status.fencing.next += 1;
}

fn apply_operation(scene: &mut ClusterState, node: &NodeId, resource: &ResourceId, part: &str) -> Option<()> {
    let (part, wall) = match part.split_once(" @ ") {
        Some((part, time)) => (part, parse_millis(time)?),
        None => (part, 990_000),
    };
    let mut words: Vec<&str> = part.split_whitespace().collect();
    let old = words.last() == Some(&"old");
    if old {
        words.pop();
    }
    match words.as_slice() {
        ["forget"] => *scene.history(node, resource) = History::default(),
        ["failures", count] => {
            let key = OperationKey { name: OperationName::Monitor, interval: Some(Duration::from_secs(10)) };
            let failures = FailureCount { key, count: count.parse().ok()?, fatal: false, last_wall_ms: wall };
            scene.history(node, resource).failures = vec![failures];
        }
        ["start-failed"] => {
            let key = OperationKey { name: OperationName::Start, interval: None };
            scene.history(node, resource).failures =
                vec![FailureCount { key, count: 1, fatal: true, last_wall_ms: wall }];
        }
        ["pending", rest @ ..] => {
            let key = parse_key(rest)?.0;
            let pending = PendingOrder {
                key,
                timeout: Duration::from_secs(20),
                expect: Outcome::Ok,
                fingerprint: None,
                migration: None,
                without_quorum: false,
                doubted: false,
                is_outdated: false,
            };
            scene.history(node, resource).pending.insert(OrderId(7), pending);
        }
        rest => {
            let (key, rest) = parse_key(rest)?;
            record_result(scene, node, resource, key, parse_outcome(rest.first()?)?, old, wall);
        }
    }
    Some(())
}

fn parse_key<'a>(words: &'a [&'a str]) -> Option<(OperationKey, &'a [&'a str])> {
    let name = match *words.first()? {
        "start" => OperationName::Start,
        "stop" => OperationName::Stop,
        "promote" => OperationName::Promote,
        "monitor" => OperationName::Monitor,
        _ => return None,
    };
    let interval = words.get(1).and_then(|word| parse_duration(word).ok());
    Some((OperationKey { name, interval }, &words[1 + usize::from(interval.is_some())..]))
}

fn parse_outcome(word: &str) -> Option<Outcome> {
    Some(match word {
        "ok" => Outcome::Ok,
        "error" => Outcome::Error,
        "not-running" => Outcome::NotRunning,
        "timed-out" => Outcome::TimedOut,
        "not-installed" => Outcome::NotInstalled,
        "not-configured" => Outcome::NotConfigured,
        "invalid-parameter" => Outcome::InvalidParameter,
        "insufficient-privilege" => Outcome::InsufficientPrivilege,
        "degraded" => Outcome::Degraded,
        _ => return None,
    })
}

/// Records the result of an operation.
pub(crate) fn record_result(
    scene: &mut ClusterState,
    node: &NodeId,
    resource: &ResourceId,
    key: OperationKey,
    outcome: Outcome,
    old: bool,
    wall: u64,
) {
    let report = ActionReport {
        order: Some(OrderId(1)),
        resource: resource.clone(),
        name: key.name,
        interval: key.interval,
        outcome,
        expect: if key.name == OperationName::Monitor && key.interval.is_none() {
            Outcome::NotRunning
        } else {
            Outcome::Ok
        },
        reason: None,
        elapsed: Duration::from_millis(10),
        lacks_program: false,
        is_unproven: false,
        lacks_link: false,
        queued: Default::default(),
        log: Vec::new(),
    };
    if key.name == OperationName::Start {
        let found = scene.cib.config.written.resource(resource.base_name()).filter(|_| !old);
        let values = found.iter().flat_map(|it| &it.params).flat_map(|set| &set.values);
        let definition = Definition {
            agent: found
                .and_then(|it| it.agent().cloned())
                .unwrap_or_else(|| AgentRef::new("ocf", Some("test"), "Old")),
            params: values.filter_map(|it| Some((it.name.clone(), it.value.clone()?))).collect(),
        };
        scene.history(node, resource).started = Some(definition);
    }
    scene.add_result(node, report, wall, old.then(|| "another".to_owned()));
}
