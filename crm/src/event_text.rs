//! Texts for actions, events and notices.

use crate::schedule::{ActionKind, Graph};
use crate::shell::Moment;
use api::event::{EventDetails, EventKind};
use api::query::{Decision, DecisionId};
use api::{AttributeTarget, describe_forced_quorum, join_names};
use cib::{ChangeNews, Cib, JobChange, UnmanagedByRules, format_minute};
use config::{JobId, NodeId, OperationName, ResourceId, format_duration};
use fencing::{OnAttempt, OnCall};
use membership::{Notice, Quorum};
use resource_agents::{Operation, Outcome};
use std::time::Duration;

/// Describes an operation: "start web on beta".
pub(crate) fn describe_operation(operation: &Operation) -> String {
    describe_call(operation.name, operation.interval, &operation.resource, &operation.node)
}

/// Describes a plan that this node begins to run. It gets its number when it is stored.
pub(crate) fn describe_decision(me: &NodeId, now: Moment, cause: &str, graph: &Graph) -> Decision {
    const MAX_ACTIONS: usize = 10;
    let weight = |kind: &ActionKind| match kind {
        ActionKind::Perform { operation, .. }
            if matches!(operation.name, OperationName::Monitor | OperationName::Notify) =>
        {
            1
        }
        ActionKind::Perform { .. } | ActionKind::Fence { .. } | ActionKind::Unfence { .. } => 2,
        _ => 0,
    };
    let all = graph.actions.iter().map(|it| &it.kind);
    let highest = all.clone().map(weight).max();
    let mut shown = all.filter(|it| Some(weight(it)) == highest);
    Decision {
        wall_ms: now.wall_ms,
        id: DecisionId { node: me.clone(), number: 0 },
        cause: resource_agents::single_line(cause),
        actions: shown.by_ref().take(MAX_ACTIONS).map(describe_action).collect(),
        more_actions: shown.count(),
    }
}

/// Describes an operation by its parts, for operations that are only known from the CIB.
pub(crate) fn describe_call(
    name: OperationName,
    interval: Option<Duration>,
    resource: &ResourceId,
    node: &NodeId,
) -> String {
    match (name, interval) {
        (OperationName::Start, _) => format!("start {resource} on {node}"),
        (OperationName::Stop, _) => format!("stop {resource} on {node}"),
        (OperationName::Promote, _) => format!("promote {resource} on {node}"),
        (OperationName::Demote, _) => format!("demote {resource} on {node}"),
        (OperationName::Notify, _) => format!("notify {resource} on {node}"),
        (OperationName::MigrateTo, _) => format!("migrate {resource} away from {node}"),
        (OperationName::MigrateFrom, _) => format!("migrate {resource} to {node}"),
        (OperationName::Reload, _) => format!("reload {resource} on {node}"),
        (OperationName::Monitor, None) => format!("probe {resource} on {node}"),
        (OperationName::Monitor, Some(every)) => {
            format!("monitor {resource} on {node} every {}", format_duration(every))
        }
    }
}

/// Describes the end of a recurring monitor.
pub(crate) fn describe_cancel(node: &NodeId, resource: &ResourceId, every: Duration) -> String {
    format!("cancel the monitor of {resource} on {node} every {}", format_duration(every))
}

/// Describes an action of a plan.
pub(crate) fn describe_action(kind: &ActionKind) -> String {
    match kind {
        ActionKind::Perform { operation: what, .. } => describe_operation(what),
        ActionKind::CancelMonitor { node, resource, interval } => describe_cancel(node, resource, *interval),
        ActionKind::Fence { node, .. } => format!("fence {node}"),
        ActionKind::Unfence { node, .. } => format!("unfence {node}"),
        ActionKind::ClearFailures { node, resource } => format!("clear the failures of {resource} on {node}"),
        ActionKind::Forget { node, resource } => format!("delete the history of {resource} on {node}"),
        ActionKind::Mark { what } => what.clone(),
    }
}

/// Describes the quorum state: "quorate: 2 of 3 votes, 2 needed".
pub(crate) fn describe_quorum(quorum: &Quorum) -> String {
    let numbers = format!("{} of {} votes, {} needed", quorum.votes, quorum.expected, quorum.needed);
    if let Some(opponent) = &quorum.opponent {
        return format!("not quorate until {opponent} returns or is fenced; services continue to run");
    }
    match (quorum.quorate, quorum.awaited.is_empty()) {
        (true, _) => format!("quorate: {numbers}"),
        (false, _) if quorum.awaits_arbiter() => format!("not quorate: {numbers}; waiting for the arbiter"),
        (false, true) => format!("not quorate: {numbers}"),
        (false, false) => format!("not quorate: waiting for {} to join (`wait-for-all`)", join_names(&quorum.awaited)),
    }
}

/// Formats a duration: milliseconds below one second, else seconds.
fn format_elapsed(time: Duration) -> String {
    if time < Duration::from_secs(1) {
        format!("{} ms", time.as_millis())
    } else {
        format!("{:.1} s", time.as_secs_f64())
    }
}

/// Returns the facts of an operation, as fields of its event.
pub(crate) fn operation_details(node: &NodeId, name: OperationName) -> EventDetails {
    EventDetails { node: Some(node.clone()), operation: Some(name.as_str().to_owned()), ..EventDetails::default() }
}

/// Returns the facts of a change of the CIB, as fields of its event.
pub(crate) fn news_details(news: &ChangeNews) -> EventDetails {
    let by = |node: &NodeId| EventDetails { node: Some(node.clone()), ..EventDetails::default() };
    let (details, elapsed) = match news {
        ChangeNews::Recorded { node, report } => {
            let result = Some(report.notification_error().map_or(report.outcome, |_| Outcome::Error));
            let queued_ms = Some(config::to_millis(report.queued)).filter(|it| *it > 0);
            (EventDetails { result, queued_ms, ..operation_details(node, report.name) }, report.elapsed)
        }
        ChangeNews::FencingFailed { attempt, .. } => (by(&attempt.by), attempt.elapsed),
        ChangeNews::Fenced { entry, .. } if let Some(node) = &entry.by => (by(node), entry.elapsed),
        ChangeNews::Configured(renames) => return EventDetails { renamed: renames.clone(), ..EventDetails::default() },
        _ => return EventDetails::default(),
    };
    EventDetails { duration_ms: Some(config::to_millis(elapsed)), ..details }
}

/// Returns the event for a change of the CIB: kind, subject and text.
pub(crate) fn news_event(news: &ChangeNews, origin: &NodeId, cib: &Cib) -> (EventKind, Option<String>, String) {
    match news {
        ChangeNews::Configured(renames) => {
            let by = cib.durable.author.as_ref().map(|author| format!(" by {author}")).unwrap_or_default();
            let mut text = format!("cluster file changed{by}, now revision {}", cib.durable.revision);
            for (old, new) in renames {
                text.push_str(&format!("; {}", config::describe_rename(old.as_str(), new.as_str())));
            }
            (EventKind::Configuration, None, text)
        }
        ChangeNews::Overridden(edit) => (EventKind::Configuration, None, format!("{edit} (sent by {origin})")),
        ChangeNews::Noted(attribute) => {
            let about = match &attribute.subject {
                AttributeTarget::Transient { node } | AttributeTarget::Node { node } => Some(node.to_string()),
                AttributeTarget::NodeUtilization { node } => Some(node.to_string()),
                AttributeTarget::ResourceUtilization { resource } => Some(resource.to_string()),
                AttributeTarget::Cluster => None,
            };
            (EventKind::Attribute, about, format!("{attribute} (sent by {origin})"))
        }
        ChangeNews::Recorded { node, report } if let Some(reason) = report.notification_error() => {
            let resource = &report.resource;
            (
                EventKind::Result,
                Some(resource.to_string()),
                format!("notify {resource} on {node}: failed ({reason}), {}", format_elapsed(report.elapsed)),
            )
        }
        ChangeNews::Recorded { node, report } => {
            let what = match (report.name, report.interval) {
                (OperationName::Monitor, None) => "probe",
                (name, _) => name.as_str(),
            };
            let mut text = format!("{what} {} on {node}: {}", report.resource, report.outcome);
            if let Some(reason) = &report.reason {
                text.push_str(&format!(" ({reason})"));
            }
            text.push_str(&format!(", {}", format_elapsed(report.elapsed)));
            if report.queued.as_secs() > 0 {
                text.push_str(&format!(", after {} in the queue", format_elapsed(report.queued)));
            }
            (EventKind::Result, Some(report.resource.to_string()), text)
        }
        ChangeNews::Doubted { node, resource, reason } => {
            (EventKind::Result, Some(resource.to_string()), format!("{resource} needs a probe on {node}: {reason}"))
        }
        ChangeNews::Cleaned { resource, node } => {
            let what = resource.as_ref().map_or_else(|| "all resources".to_owned(), ResourceId::to_string);
            let place = node.as_ref().map_or_else(|| "all nodes".to_owned(), NodeId::to_string);
            let text = format!("failures of {what} on {place} were cleared by a cleanup");
            (EventKind::Configuration, resource.as_ref().map(ResourceId::to_string), text)
        }
        ChangeNews::Restart(resource) => (
            EventKind::Configuration,
            resource.names().first().map(ToString::to_string),
            format!("restart of {resource} requested"),
        ),
        ChangeNews::FencingRequested(request) => {
            let text = format!("fencing of {} requested: {}", request.target, request.reason);
            (EventKind::FencingRequested, Some(request.target.to_string()), text)
        }
        ChangeNews::FencingFailed { target, attempt, .. } => {
            let why = attempt.result.as_ref().err().map_or("", String::as_str);
            let text = format!(
                "fencing of {target} by {} with {} failed: {why} (attempt {})",
                attempt.by,
                join_names(&attempt.devices),
                attempt.number + 1
            );
            (EventKind::FencingFailed, Some(target.to_string()), text)
        }
        ChangeNews::Fenced { entry, .. } => {
            let text = match &entry.by {
                Some(_) if entry.devices.is_empty() => {
                    format!(
                        "{} is confirmed off (its resource has stopped, {})",
                        entry.target,
                        format_elapsed(entry.elapsed)
                    )
                }
                Some(by) => {
                    let devices = join_names(&entry.devices);
                    format!(
                        "{} is confirmed off (by {by} with {devices}, {})",
                        entry.target,
                        format_elapsed(entry.elapsed)
                    )
                }
                None => format!("{} was confirmed off by an operator", entry.target),
            };
            (EventKind::Fenced, Some(entry.target.to_string()), text)
        }
        ChangeNews::Described { agent, automatic_on } => {
            let lets_in = if automatic_on.is_some() { ": its devices unfence nodes that join" } else { "" };
            (EventKind::Configuration, None, format!("metadata of {agent} loaded{lets_in}"))
        }
        ChangeNews::Advised(agent) => (EventKind::Configuration, None, format!("metadata of {agent} loaded")),
        ChangeNews::Unfencing(node) => {
            (EventKind::Unfenced, Some(node.to_string()), format!("unfencing of {node} requested"))
        }
        ChangeNews::Unfenced { attempt, .. } => {
            let OnAttempt { call: OnCall { node, device, .. }, by, result, .. } = attempt;
            match result {
                Ok(()) => {
                    let text = format!(
                        "{node} was unfenced by {device} (requested by {by}, {})",
                        format_elapsed(attempt.elapsed)
                    );
                    (EventKind::Unfenced, Some(node.to_string()), text)
                }
                Err(why) => {
                    let text = format!("unfencing of {node} failed, so it cannot run resources yet: {why}");
                    (EventKind::Alert, Some(node.to_string()), text)
                }
            }
        }
        ChangeNews::Blackout(_) => {
            let absent = join_names(
                cib.config.ring_nodes().map(|it| &it.name).filter(|it| cib.online_incarnation(it).is_none()),
            );
            let doubt = if absent.is_empty() { absent } else { format!("; {absent} may have run for longer") };
            (EventKind::Blackout, None, format!("all members were lost{doubt}"))
        }
        ChangeNews::Outage(services) => (
            EventKind::Alert,
            None,
            format!("down after a change of attributes or promotion scores: {}", join_names(services)),
        ),
        ChangeNews::Stable(node) => {
            (EventKind::Configuration, Some(node.to_string()), format!("{node} counts as stable again"))
        }
        ChangeNews::DeviceWrong(report) => {
            (EventKind::Configuration, Some(report.target.to_string()), report.describe_error(&cib.config))
        }
        ChangeNews::SwitchedOn(OnAttempt { call: OnCall { node, device, .. }, by, result, elapsed }) => {
            let text = match result {
                Ok(()) => format!("{node} was switched on (by {by} with {device}, {})", format_elapsed(*elapsed)),
                Err(why) => format!("{by} could not switch {node} on: {why}"),
            };
            (EventKind::SwitchedOn, Some(node.to_string()), text)
        }
        ChangeNews::Armed { node, armed } => {
            let text = if *armed { "has an armed watchdog" } else { "no longer has an armed watchdog" };
            (EventKind::Configuration, Some(node.to_string()), format!("{node} {text}"))
        }
        ChangeNews::FailuresCleared { resource, node } => {
            let text = format!("failures of {resource} on {node} were cleared");
            (EventKind::Configuration, Some(resource.to_string()), text)
        }
        ChangeNews::Unmanaged(change) => (EventKind::Configuration, None, describe_unmanaged(change)),
        ChangeNews::Forgotten { resource, node } => {
            (EventKind::Configuration, Some(resource.to_string()), format!("history of {resource} on {node} deleted"))
        }
        ChangeNews::Granted(granted) => {
            let text = if *granted {
                "the arbiter votes for this partition"
            } else {
                "the arbiter does not vote for this partition"
            };
            (EventKind::Quorum, None, text.to_owned())
        }
        ChangeNews::Counting(nodes) => {
            (EventKind::Quorum, None, format!("change of the voting nodes requested: {}", join_names(nodes)))
        }
        ChangeNews::Secret(name) => {
            let verb = if cib.durable.secrets.contains_key(name) { "set" } else { "deleted" };
            (EventKind::Configuration, None, format!("the secret {name} was {verb} (sent by {origin})"))
        }
        ChangeNews::Revoked(revocation) => {
            let text = match revocation.certificate.as_ref().filter(|_| revocation.serials_below.is_none()) {
                Some(one) => format!("the certificate {one} of {} is revoked (sent by {origin})", revocation.node),
                None => format!("all certificates of {} are revoked (sent by {origin})", revocation.node),
            };
            (EventKind::Alert, Some(revocation.node.to_string()), text)
        }
        ChangeNews::RollOuts(before) => {
            let after = &cib.durable.roll_outs;
            let changed = after.iter().filter(|(clone, it)| before.get(*clone) != Some(it));
            let ended = before.keys().filter(|clone| !after.contains_key(*clone));
            let ended = ended.map(|clone| (clone, format!("the roll-out of {clone} has ended")));
            let (clones, texts): (Vec<_>, Vec<_>) =
                changed.map(|(clone, it)| (clone, it.describe(clone))).chain(ended).unzip();
            (EventKind::Configuration, clones.first().map(ToString::to_string), texts.join("; "))
        }
        ChangeNews::Reboots => {
            let reboots = &cib.durable.reboots;
            let kind = if reboots.problem.is_some() { EventKind::Alert } else { EventKind::Configuration };
            let by = reboots.author.as_ref().map(|author| format!(" (requested by {author})")).unwrap_or_default();
            (kind, reboots.turn.as_ref().map(|turn| turn.node.to_string()), format!("{reboots}{by}"))
        }
        ChangeNews::Remote { node, .. } => {
            let members = cib.status.nodes.get(node).map(|status| join_names(&status.connected_to));
            let text = format!("{node} is connected to {}", members.unwrap_or_default());
            (EventKind::Link, Some(node.to_string()), text)
        }
        ChangeNews::Job(job, change) => {
            let (kind, text) = describe_job(job, change, cib);
            (kind, Some(job.to_string()), text)
        }
        ChangeNews::Upgraded(version) => {
            let text =
                format!("protocol version {version} is active: releases without it cannot join (sent by {origin})");
            (EventKind::Configuration, None, text)
        }
        ChangeNews::Forced(forced) => {
            let mut text = describe_forced_quorum(forced);
            if !cib.config.written.constraints.tickets.is_empty() {
                text.push_str("; this site has no tickets now. If no other site has one: paceline ticket grant TICKET");
            }
            (EventKind::Alert, None, text)
        }
        ChangeNews::Leaving(node) => (EventKind::View, Some(node.to_string()), format!("{node} is leaving")),
    }
}

/// Returns the event for a change of a job: kind and text.
fn describe_job(job: &JobId, change: &JobChange, cib: &Cib) -> (EventKind, String) {
    match change {
        JobChange::Schedule(_) => (EventKind::Configuration, format!("the next run of job {job} is scheduled")),
        JobChange::Reset => (EventKind::Configuration, format!("job {job} was reset")),
        JobChange::Suspend(true) => (EventKind::Configuration, format!("job {job} is suspended")),
        JobChange::Suspend(false) => (EventKind::Configuration, format!("job {job} is resumed")),
        JobChange::Terminate(_) => (EventKind::Ordered, format!("job {job} gets SIGTERM: its resource must stop")),
        JobChange::Begin { run, .. } => {
            let cause = match (&run.author, run.due_ms) {
                (Some(author), _) => format!(" (requested by {author})"),
                (None, due) => due.map(|due| format!(" (scheduled for {})", format_minute(due))).unwrap_or_default(),
            };
            (EventKind::Ordered, format!("job {job} runs on {}{cause}", run.node))
        }
        JobChange::End { end, .. } => {
            let run = cib.durable.jobs.get(job).and_then(|state| state.runs.last());
            let place = run.map(|run| format!(" on {}", run.node)).unwrap_or_default();
            let elapsed = run.map_or(0, |run| end.wall_ms.saturating_sub(run.started_ms));
            let result = end.failure.as_ref().map_or("ok".to_owned(), |failure| format!("failed, {failure}"));
            let elapsed = format_elapsed(Duration::from_millis(elapsed));
            (EventKind::Result, format!("job {job}{place}: {result}, {elapsed}"))
        }
    }
}

/// Returns the event for a notice of the ring: kind, subject and text.
pub(crate) fn notice_event(notice: &Notice) -> (EventKind, Option<String>, String) {
    match notice {
        Notice::Quiet { peer, silence } => (
            EventKind::Silence,
            Some(peer.to_string()),
            format!("nothing received from {peer} for {}", format_elapsed(*silence)),
        ),
        Notice::TokenLost { silent, since } => {
            let text = match silent.as_slice() {
                [] => format!("no token for {}, although no member is silent", format_elapsed(*since)),
                silent => format!("no token for {}; silent: {}", format_elapsed(*since), join_names(silent)),
            };
            (EventKind::Silence, silent.first().map(NodeId::to_string), text)
        }
        Notice::Gathering { reason } => (EventKind::View, None, format!("forming a new view: {reason}")),
        Notice::Paused { gap } => (
            EventKind::Alert,
            None,
            format!("this node did not run for {}; no other node is suspected", format_elapsed(*gap)),
        ),
        Notice::BadFrame { from, reason } => {
            (EventKind::Link, Some(from.to_string()), format!("{from} sent a bad frame: {reason}"))
        }
        Notice::Refused { len, reason, .. } => {
            (EventKind::Alert, None, format!("the ring rejected a message of {len} bytes: {reason}"))
        }
        Notice::PeerLeft { peer } => (EventKind::View, Some(peer.to_string()), format!("{peer} left the ring")),
    }
}

/// Returns the text of the event for a change.
fn describe_unmanaged(UnmanagedByRules { resources, nodes, unprobed, .. }: &UnmanagedByRules) -> String {
    if resources.is_empty() && nodes.is_empty() && unprobed.is_empty() {
        return "no rule sets maintenance mode, and no rule or missing ticket makes a resource unmanaged".to_owned();
    }
    format!(
        "rules or missing tickets make {} unmanaged; rules put {} in maintenance mode, and prevent {}",
        api::format_count(resources.len(), "resource"),
        api::format_count(nodes.len(), "node"),
        api::format_count(unprobed.len(), "awaited probe")
    )
}
