//! Requests that both the commands and the screens send.

use crate::{Client, Failure, REPLY_TIMEOUT};
use api::control::{ControlRequest, ControlResponse, Preview, VersionReport};
use api::event::{Event, EventKind};
use api::incident::missed::merge_incidents;
use api::incident::{Incident, incidents};
use api::{Readiness, Revision};
use config::written::possible_values;
use config::{Config, NodeId, NodeMode, ParsedFile, Role, TargetRole, parse_stored};
use fencing::{FencingRequest, HistoryEntry};
use scheduler::situation::Situation;

/// Returns the effects that a request would have. Fails if the cluster would refuse it.
pub fn request_dry_run(client: &mut Client, request: &ControlRequest) -> Result<Preview, Failure> {
    match client.request(&request.clone().into_dry_run(), REPLY_TIMEOUT)? {
        ControlResponse::Preview(preview) => Ok(preview),
        other => Err(Failure::unexpected(&other)),
    }
}

/// Returns the situation of the running cluster, as the connected daemon sees it.
pub fn running_situation(client: &mut Client) -> Result<Situation, Failure> {
    match client.request(&ControlRequest::Situation, REPLY_TIMEOUT)? {
        ControlResponse::Situation { situation } => serde_json::from_value(situation)
            .map_err(|error| Failure::refused("cannot read the daemon's situation").because(error)),
        other => Err(Failure::unexpected(&other)),
    }
}

/// Returns the incidents in the `events` of a node, and those that it has missed. If other nodes may know more, also
/// returns the start of its daemon, in milliseconds since 1970.
pub fn all_incidents(client: &mut Client, events: Vec<Event>) -> (Vec<Incident>, Option<u64>) {
    let start = events.iter().rfind(|event| event.kind == EventKind::DaemonStarted).map(|event| event.wall_ms);
    let own = incidents(events);
    match start.map(|_| client.request(&ControlRequest::MissedIncidents, REPLY_TIMEOUT)) {
        Some(Ok(ControlResponse::MissedIncidents { incidents, silent })) => {
            (merge_incidents(own, incidents.to_vec()), start.filter(|_| !silent.is_empty()))
        }
        // Old daemons, reports and nodes without a connection cannot reply to this.
        _ => (own, start),
    }
}

/// State of fencing in the cluster.
pub struct FencingState {
    /// Fencing that has not finished.
    pub open: Vec<FencingRequest>,
    /// Results of earlier fencing.
    pub history: Vec<HistoryEntry>,
    /// Ability of the devices to fence each node.
    pub readiness: Vec<Readiness>,
}

impl FencingState {
    /// Requests the state from the daemon.
    pub fn request(client: &mut Client) -> Result<FencingState, Failure> {
        match client.request(&ControlRequest::Fencing, REPLY_TIMEOUT)? {
            ControlResponse::Fencing { open, history, readiness } => Ok(FencingState { open, history, readiness }),
            other => Err(Failure::unexpected(&other)),
        }
    }
}

/// Returns the last `count` revisions, newest first, each with its differences from the one before that the node has.
pub fn request_changes(client: &mut Client, count: usize) -> Result<Vec<(VersionReport, Vec<String>)>, Failure> {
    let mut versions = request_versions(client)?;
    let shown = versions.split_off(versions.len().saturating_sub(count));
    let mut read = |revision| request_version(client, revision).map(|text| (revision, parse_stored(&text)));
    let mut before = versions.last().map(|it| read(it.revision)).transpose()?;
    let mut changes = Vec::new();
    for version in shown {
        let after = read(version.revision)?;
        let gap = before.iter().filter(|(revision, _)| revision.0 + 1 < version.revision.0);
        let gap =
            gap.map(|(revision, _)| format!("all changes since {revision} (this node lacks the revisions between):"));
        let lines = gap.chain(before.iter().flat_map(|(_, before)| differences(before, &after.1))).collect();
        changes.insert(0, (version, lines));
        before = Some(after);
    }
    Ok(changes)
}

/// Returns the stored versions and the active one, oldest first.
pub fn request_versions(client: &mut Client) -> Result<Vec<VersionReport>, Failure> {
    match client.request(&ControlRequest::Versions, REPLY_TIMEOUT)? {
        ControlResponse::Versions { versions } => Ok(versions),
        other => Err(Failure::unexpected(&other)),
    }
}

/// Returns the text of a stored revision.
pub fn request_version(client: &mut Client, revision: Revision) -> Result<String, Failure> {
    match client.request(&ControlRequest::Version { revision }, REPLY_TIMEOUT)? {
        ControlResponse::Config { text, .. } => Ok(text),
        other => Err(Failure::unexpected(&other)),
    }
}

/// Describes the differences between two revisions.
pub fn differences(before: &ParsedFile, after: &ParsedFile) -> Vec<String> {
    match (&before.config, &after.config) {
        (Some(before), Some(after)) => config::diff(before, after),
        // The daemon has a later release.
        _ => vec!["this version cannot read one of the two files".to_owned()],
    }
}

/// Returns the override that puts a node online. It needs one only if the cluster file sets another mode.
pub fn online_mode(config: &Config, node: &NodeId) -> Option<NodeMode> {
    config.nodes.get(node).filter(|node| node.standby || node.maintenance).map(|_| NodeMode::Online)
}

/// Returns the override that enables a resource. It needs one only if the cluster file disables it.
pub fn enabling_role(config: &Config, resource: &str) -> Option<TargetRole> {
    is_disabled_in_file(config, resource).then_some(TargetRole::Started)
}

/// Returns `true` if the cluster file disables a resource, always or at certain times.
pub fn is_disabled_in_file(config: &Config, resource: &str) -> bool {
    let chain = config.written.chain(resource).unwrap_or_default();
    possible_values(&config.written, &chain, |meta| meta.target_role).contains(&Some(Role::Stopped))
}
