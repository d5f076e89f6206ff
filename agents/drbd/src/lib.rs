//! `paceline drbd HANDLER`: the handlers `fence-peer`, `before-resync-source` and `unfence-peer`, which DRBD calls.
//!
//! A primary that lost a peer suspends writes and calls `fence-peer`, which records the peer's copy as outdated. The
//! cluster then does not promote the peer, so DRBD can acknowledge writes that the peer does not have. After the
//! resync, the primary calls `unfence-peer`.
//!
//! DRBD also calls `fence-peer` before a promotion without the peer. A node whose own copy is outdated is refused.
//!
//! The target of a resync regards itself as up to date before the source does. If the link fails in that moment, the
//! source continues without calling `fence-peer`. So `before-resync-source` records the target too.

use api::control::ControlRequest;
use api::summary::{NodeCondition, Summary};
use api::{Attribute, AttributeTarget, OUTDATED_COPY};
use client::{Client, DaemonOptions, Failure, Output, wall_ms};
use config::NodeId;
use std::collections::BTreeSet;
use std::fs::File;
use std::io;
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;
use std::process::Command;
use std::thread::sleep;
use std::time::{Duration, Instant};

/// Pause before the state of the peers is requested again.
const RETRY_PAUSE: Duration = Duration::from_millis(200);

/// Time for the daemon to restart.
const DAEMON_TIMEOUT: Duration = Duration::from_secs(60);

/// Time after which a wait for another handler is logged.
const LONG_WAIT: Duration = Duration::from_secs(2);

/// Exit status of `fence-peer`, as DRBD defines it. With all other statuses, DRBD neither resumes writes nor promotes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum HandlerStatus {
    Failed = 1,
    /// The peers are online, and their copies are recorded as outdated.
    PeerOutdated = 4,
    /// A peer is off. DRBD continues only if its own copy is up to date.
    PeerOffline = 5,
    /// The copy of this node is outdated.
    OwnOutdated = 6,
}

/// Call of a handler.
#[derive(Clone, Debug, PartialEq, Eq)]
struct HandlerCall {
    /// Name of the DRBD resource.
    resource: String,
    /// Nodes whose copies are not up to date.
    peers: BTreeSet<NodeId>,
}

/// Runs the handler `name`; returns the exit status.
pub fn run(name: &str) -> u8 {
    let call = HandlerCall::parse(|name| std::env::var(name).ok());
    let result = call.and_then(|call| match name {
        "fence-peer" => retry(|| try_to_fence(&call)).map(|status| status as u8),
        "before-resync-source" => retry(|| try_to_mark_target(&call)).map(|may_copy| u8::from(!may_copy)),
        "unfence-peer" => unfence_peer(&call).map(|()| 0),
        _ => Err(Failure::usage(format!("unknown DRBD handler {name:?}"))),
    });
    result.unwrap_or_else(|failure| {
        log(&format!("DRBD handler {name}: {failure}"));
        failure.print_error(false);
        HandlerStatus::Failed as u8
    })
}

/// Writes to the system log, because the kernel discards the output of its handlers.
fn log(text: &str) {
    let _ = Command::new("logger").args(["-t", "paceline", text]).status();
}

impl HandlerCall {
    /// Parses the environment of a handler. DRBD 8 passes the names of the peers. DRBD 9 numbers the hosts, and passes
    /// that of the peer, or a bit mask of those that are up to date.
    fn parse(variable: impl Fn(&str) -> Option<String>) -> Result<HandlerCall, Failure> {
        let missing = || Failure::usage("the environment of a DRBD handler is missing; DRBD calls this command itself");
        let resource = variable("DRBD_RESOURCE").ok_or_else(missing)?;
        let peers = match variable("UP_TO_DATE_NODES") {
            Some(mask) => {
                let mask = u32::from_str_radix(mask.trim_start_matches("0x"), 16).map_err(|_| missing())?;
                let outdated = (0..u32::BITS).filter(|id| mask >> id & 1 == 0);
                outdated.filter_map(|id| variable(&format!("DRBD_NODE_ID_{id}"))).collect::<Vec<_>>()
            }
            None => {
                let numbered = variable("DRBD_PEER_NODE_ID").and_then(|id| variable(&format!("DRBD_NODE_ID_{id}")));
                let names =
                    numbered.or_else(|| variable("DRBD_PEERS")).or_else(|| variable("DRBD_PEER")).unwrap_or_default();
                names.split_whitespace().map(str::to_owned).collect()
            }
        };
        let node = |name: &String| NodeId::new(name).map_err(|error| Failure::refused(error.to_string()));
        Ok(HandlerCall { resource, peers: peers.iter().map(node).collect::<Result<_, _>>()? })
    }

    /// Returns the node attribute that marks the copy of `node` as outdated.
    fn attribute(&self, node: &NodeId, value: Option<String>) -> Attribute {
        let name = format!("{OUTDATED_COPY}{}", self.resource);
        Attribute { subject: AttributeTarget::Node { node: node.clone() }, name, value }
    }
}

/// Repeats an attempt until it has a result, or the daemon has not replied for a long time.
fn retry<T>(attempt: impl Fn() -> Result<Option<T>, Failure>) -> Result<T, Failure> {
    let mut last_reply = Instant::now();
    loop {
        match attempt() {
            Ok(Some(result)) => return Ok(result),
            Ok(None) => last_reply = Instant::now(),
            Err(failure) if last_reply.elapsed() > DAEMON_TIMEOUT => return Err(failure),
            Err(_) => {}
        }
        sleep(RETRY_PAUSE);
    }
}

/// Records the copies of the peers as outdated. Has no result while the cluster has no quorum, or does not know whether
/// a peer is off: a peer that still runs may be about to fence this node and to continue without its writes.
fn try_to_fence(call: &HandlerCall) -> Result<Option<HandlerStatus>, Failure> {
    let (mut client, _lock) = connect()?;
    let before = client.request_status()?;
    let Some(status) = peer_status(&before, &call.peers)? else { return Ok(None) };
    if outdated_nodes(&mut client, call)?.contains(&before.node) {
        return Ok(Some(HandlerStatus::OwnOutdated));
    }
    mark_peers(&mut client, call)?;
    // In a new view, the record can be stored without a peer that seemed to be online.
    let is_same_view = client.request_status()?.view == before.view;
    // The peer can have recorded the copy of this node at the same time. Then neither continues.
    let is_refused = outdated_nodes(&mut client, call)?.contains(&before.node);
    Ok(is_same_view.then_some(if is_refused { HandlerStatus::OwnOutdated } else { status }))
}

/// Records the target of a resync as outdated. The result is `false` if the copy of this node would overwrite a newer
/// one. DRBD then disconnects.
fn try_to_mark_target(call: &HandlerCall) -> Result<Option<bool>, Failure> {
    let (mut client, _lock) = connect()?;
    let summary = client.request_status()?;
    if peer_status(&summary, &call.peers)?.is_none() {
        return Ok(None);
    }
    // If two nodes have recorded each other, neither has continued.
    let outdated = outdated_nodes(&mut client, call)?;
    if outdated.contains(&summary.node) && !call.peers.is_subset(&outdated) {
        let (disk, me) = (&call.resource, &summary.node);
        log(&format!(
            "the copy of {disk} on {me} is recorded as outdated, so DRBD may not overwrite the other one with it"
        ));
        return Ok(Some(false));
    }
    mark_peers(&mut client, call).map(|()| Some(true))
}

/// Returns when a quorum has stored that the copies of the peers are outdated.
fn mark_peers(client: &mut Client, call: &HandlerCall) -> Result<(), Failure> {
    // Each call writes a new value: the reply to an unchanged one does not show that a quorum has stored it.
    let time = Some(wall_ms().to_string());
    let mut requests =
        call.peers.iter().map(|it| ControlRequest::SetAttribute { attribute: call.attribute(it, time.clone()) });
    requests.try_for_each(|request| client.request_change(&request).map(drop))
}

/// Returns the status that DRBD gets for these peers; `None` if the cluster cannot know it yet.
fn peer_status(summary: &Summary, peers: &BTreeSet<NodeId>) -> Result<Option<HandlerStatus>, Failure> {
    if peers.is_empty() {
        return Err(Failure::refused("DRBD did not name the peer"));
    }
    let mut status = HandlerStatus::PeerOutdated;
    for peer in peers {
        let node = summary.nodes.iter().find(|node| node.name == *peer);
        let node = node.ok_or_else(|| Failure::refused(format!("the DRBD host {peer} is no node of the cluster")))?;
        match node.state {
            state if state.is_member() => {}
            NodeCondition::Offline => status = HandlerStatus::PeerOffline,
            _ => return Ok(None),
        }
    }
    Ok(summary.quorum.quorate.then_some(status))
}

/// Deletes the records of outdated copies, if all copies are up to date.
fn unfence_peer(call: &HandlerCall) -> Result<(), Failure> {
    let (mut client, _lock) = connect()?;
    // The connection can be lost again since DRBD called this handler.
    let output = Command::new("drbdadm").args(["dstate", &call.resource]).output();
    let output = output.map_err(|error| Failure::refused("cannot run drbdadm").because(error))?;
    if !are_up_to_date(&String::from_utf8_lossy(&output.stdout)) {
        return Ok(());
    }
    for node in outdated_nodes(&mut client, call)? {
        client.request_change(&ControlRequest::SetAttribute { attribute: call.attribute(&node, None) })?;
    }
    Ok(())
}

/// Returns `true` if `drbdadm dstate` shows only copies that are up to date, such as `UpToDate/UpToDate`.
fn are_up_to_date(states: &str) -> bool {
    let mut states = states.split(['/', '\n']).filter(|state| !state.is_empty()).peekable();
    states.peek().is_some() && states.all(|state| state == "UpToDate")
}

/// Connects to the daemon and takes the lock, so that only one handler changes the records at a time.
fn connect() -> Result<(Client, File), Failure> {
    let client = DaemonOptions::default().connect(&Output::new())?;
    let path = client.socket().with_file_name("drbd.lock");
    Ok((client, lock(&path, log).map_err(|error| Failure::cannot("lock", &path, error))?))
}

/// Locks a file that only its owner can open: every user who can read a file can hold its lock.
fn lock(path: &Path, log: impl FnOnce(&str)) -> io::Result<File> {
    let (file, began) = (File::options().create(true).append(true).mode(0o600).open(path)?, Instant::now());
    while file.try_lock().is_err() {
        if began.elapsed() > LONG_WAIT {
            log(&format!("a DRBD handler waits for another one, which has locked {}; see: lslocks", path.display()));
            return file.lock().map(|()| file);
        }
        sleep(RETRY_PAUSE / 10);
    }
    Ok(file)
}

/// Returns the nodes whose copies are recorded as outdated.
fn outdated_nodes(client: &mut Client, call: &HandlerCall) -> Result<BTreeSet<NodeId>, Failure> {
    let nodes = client.request_attributes()?.1.nodes;
    let is_outdated = |node: &NodeId| nodes[node].contains_key(&call.attribute(node, None).name);
    Ok(nodes.keys().filter(|node| is_outdated(node)).cloned().collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(environment: &[(&str, &str)]) -> Result<HandlerCall, Failure> {
        HandlerCall::parse(|name| environment.iter().find(|it| it.0 == name).map(|it| it.1.to_owned()))
    }

    #[test]
    fn the_peers_of_both_drbd_versions_are_known() {
        let call = |peers: &[&str]| {
            let peers = peers.iter().map(|name| NodeId::new(name).unwrap()).collect();
            HandlerCall { resource: "shop".to_owned(), peers }
        };
        let old = [("DRBD_RESOURCE", "shop"), ("DRBD_PEERS", "beta")];
        assert_eq!(parse(&old).unwrap(), call(&["beta"]));
        let hosts = [("DRBD_NODE_ID_0", "alpha"), ("DRBD_NODE_ID_1", "beta"), ("DRBD_NODE_ID_2", "gamma")];
        for (mask, peers) in [("0x1", &["beta", "gamma"][..]), ("0x00000005", &["beta"]), ("0x7", &[])] {
            let new = [&[("DRBD_RESOURCE", "shop"), ("UP_TO_DATE_NODES", mask)], &hosts[..]].concat();
            assert_eq!(parse(&new).unwrap(), call(peers), "{mask}");
        }
        let resync = [&[("DRBD_RESOURCE", "shop"), ("DRBD_PEER_NODE_ID", "2")], &hosts[..]].concat();
        assert_eq!(parse(&resync).unwrap(), call(&["gamma"]));
        assert!(parse(&[]).is_err() && parse(&[old[0], ("UP_TO_DATE_NODES", "x")]).is_err());
    }

    #[test]
    fn drbd_waits_until_the_state_of_the_peer_is_known() {
        let example = include_str!("../../../crm/api/src/summary/examples/failover.json");
        let mut summary: Summary = serde_json::from_str(example).unwrap();
        let status = |summary: &Summary, peers: &[&str]| {
            peer_status(summary, &peers.iter().map(|name| NodeId::new(name).unwrap()).collect())
        };
        assert_eq!(status(&summary, &["beta"]).unwrap(), Some(HandlerStatus::PeerOutdated));
        assert_eq!(status(&summary, &["beta", "gamma"]).unwrap(), None, "gamma is unclean");
        summary.nodes[2].state = NodeCondition::Offline;
        assert_eq!(status(&summary, &["beta", "gamma"]).unwrap(), Some(HandlerStatus::PeerOffline));
        assert!(status(&summary, &["delta"]).is_err() && status(&summary, &[]).is_err());
        summary.quorum.quorate = false;
        assert_eq!(status(&summary, &["beta"]).unwrap(), None, "no quorum");
    }

    #[test]
    fn only_complete_copies_are_up_to_date() {
        for (states, expected) in [
            ("UpToDate/UpToDate\n", true),
            ("UpToDate/UpToDate\nUpToDate/UpToDate/UpToDate\n", true),
            ("UpToDate/Outdated\n", false),
            ("UpToDate/UpToDate\nUpToDate/Inconsistent\n", false),
            ("UpToDate/DUnknown\n", false),
            ("", false),
        ] {
            assert_eq!(are_up_to_date(states), expected, "{states:?}");
        }
    }

    #[test]
    fn only_the_owner_can_hold_the_lock_and_a_long_wait_is_logged() {
        use std::os::unix::fs::MetadataExt;
        let path = std::env::temp_dir().join(format!("paceline-drbd-{}.lock", std::process::id()));
        let first = lock(&path, |text| panic!("{text}")).unwrap();
        assert_eq!(first.metadata().unwrap().mode() & 0o777, 0o600);
        let began = Instant::now();
        let _second = lock(&path, move |_| drop(first)).unwrap();
        assert!(began.elapsed() > LONG_WAIT && File::open(&path).unwrap().try_lock().is_err());
        std::fs::remove_file(&path).unwrap();
    }
}
