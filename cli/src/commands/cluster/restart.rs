//! `paceline cluster restart` and `paceline cluster upgrade`: the two steps after a new release was installed.

use super::machine::connect_after_start;
use crate::commands::question::Subject;
use crate::commands::run_options::RunOptions;
use crate::commands::settle::request_status_once_joined;
use crate::commands::{Context, WAIT_TIMEOUT};
use api::JobRun;
use api::control::{ControlRequest, ControlResponse};
use api::summary::{InstanceSummary, ResourceCondition, ResourceSummary, Summary};
use client::{Client, Failure, REPLY_TIMEOUT, request_dry_run};
use config::{NodeId, ResourceId};
use screens::render::text::wrap;
use std::collections::BTreeSet;
use std::time::{Duration, Instant};

/// Timeout for the connected daemon to return.
const RESTART_TIMEOUT: Duration = Duration::from_secs(30);

/// Interval between checks of what a restart waits for.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(2);

/// Pause before the next connection to a daemon that restarts.
const RECONNECT_PAUSE: Duration = Duration::from_millis(50);

#[derive(clap::Args, Debug)]
pub(crate) struct Restart {
    /// Nodes whose daemons to restart (default: all that are online)
    #[arg(value_name = "NODE")]
    nodes: Vec<NodeId>,
    #[command(flatten)]
    how: RunOptions,
}

#[derive(clap::Args, Debug)]
pub(crate) struct Upgrade {
    #[command(flatten)]
    how: RunOptions,
}

/// Restarts the daemons one after the other, that of the connected node last.
pub(super) fn restart(args: Restart, context: &Context<'_>) -> Result<(), Failure> {
    let mut client = context.connect()?;
    let summary = request_status_once_joined(&mut client)?;
    let (members, offline): (Vec<_>, Vec<_>) = summary.nodes.iter().partition(|node| node.state.is_member());
    for node in offline.iter().filter(|_| args.nodes.is_empty()) {
        context.output.note(&format!("{} is {}: it uses the installed program when it starts", node.name, node.state));
    }
    if let Some(opponent) = &summary.quorum.opponent {
        let failure = Failure::refused(format!("no daemon was restarted: {opponent} is lost, and not fenced yet"));
        return Err(
            failure.hint(format!("see: paceline fencing status; if it is off: paceline fencing confirm {opponent}"))
        );
    }
    let members = members.into_iter().map(|node| node.name.clone());
    let mut left = if args.nodes.is_empty() { members.collect() } else { args.nodes };
    left.sort_by_key(|node| *node == summary.node);
    let is_degraded = |it: &InstanceSummary| it.state == ResourceCondition::Degraded && left.contains(&it.node);
    let degraded =
        api::join_names(summary.resources.iter().filter(|it| it.instances.iter().any(is_degraded)).map(|it| &it.name));
    let warning =
        format!("a new daemon tolerates no failed monitor, so these degraded services may restart: {degraded}");
    match (degraded.is_empty(), args.how.dry_run || args.how.yes) {
        (true, _) => {}
        (false, true) => context.output.note(&warning),
        (false, false) => Subject::of_daemon(&mut client)?.confirm(&wrap("", &warning), "no daemon was restarted")?,
    }
    if args.how.dry_run {
        for node in &left {
            let preview =
                request_dry_run(&mut client, &ControlRequest::RestartDaemon { node: node.clone(), wait: true })?;
            preview
                .awaited_jobs
                .keys()
                .for_each(|job| context.output.note(&format!("{node} would wait for the job {job}")));
        }
        context.output.note("each node checks its installed program only before its restart");
        return context
            .end_dry_run(&format!("restart the daemons of {}, while their services run", api::join_names(&left)));
    }
    while let Some(node) = left.first() {
        let began = Instant::now();
        let restarted = restart_daemon(&mut client, node, &summary, context).map_err(|failure| {
            let names: Vec<&str> = left.iter().map(NodeId::as_str).collect();
            failure.hint(format!("to continue afterwards: paceline cluster restart {}", names.join(" ")))
        })?;
        let release = restarted.nodes.iter().find(|it| it.name == *node).map_or("", |it| it.release.as_str());
        let time = began.elapsed().as_secs_f64();
        context.output.line(&format!("{node}: daemon restarted in {time:.1} s, release {release}"));
        left.remove(0);
    }
    client.wait_idle(WAIT_TIMEOUT)?;
    let after = client.request_status()?;
    context.output.line(&match &find_interrupted(&summary, &after)[..] {
        [] if after.resources.iter().any(api::health::is_down) => {
            "no service was interrupted, but some are down; see: paceline status".to_owned()
        }
        [] => "all services continued to run".to_owned(),
        names => format!("these services failed or moved meanwhile: {}; see: paceline events", api::join_names(names)),
    });
    if after.upgradable {
        context.output.line("to use all features of the new release: paceline cluster upgrade");
    }
    Ok(())
}

/// Returns the services that ran `before`, and have a new failure or another place `after`.
fn find_interrupted<'s>(before: &'s Summary, after: &Summary) -> Vec<&'s ResourceId> {
    let failures = |of: &Summary| {
        BTreeSet::from_iter(of.failures.iter().map(|it| (it.resource.base_name().to_owned(), it.wall_ms)))
    };
    let failed = BTreeSet::from_iter((&failures(after) - &failures(before)).into_iter().map(|(name, _)| name));
    let is_interrupted = |old: &&ResourceSummary| {
        let now = after.resources.iter().filter(|it| it.name == old.name).flat_map(|it| &it.instances);
        let stays = |one: &InstanceSummary| now.clone().any(|it| it.node == one.node && it.promoted >= one.promoted);
        old.instances.iter().any(|it| it.state.is_up() && (failed.contains(old.name.as_str()) || !stays(it)))
    };
    before.resources.iter().filter(is_interrupted).map(|it| &it.name).collect()
}

/// Returns the reply to a restart, and shows what it waits for. The time in which a job runs on the node is unlimited.
fn wait_for_reply(client: &mut Client, node: &NodeId, context: &Context<'_>) -> Result<ControlResponse, Failure> {
    let (mut since, mut shown) = (Instant::now(), String::new());
    let is_running = |run: &JobRun| run.node == *node && run.end.is_none();
    while since.elapsed() < WAIT_TIMEOUT {
        if let Some(reply) = client.receive(PROGRESS_INTERVAL)? {
            return Ok(reply);
        }
        // The connected daemon may be the one that restarts.
        let Ok(summary) = context.connect().and_then(|mut it| it.request_status()) else { continue };
        if summary.jobs.iter().flat_map(|job| &job.runs).any(is_running) {
            since = Instant::now();
        }
        let progress = summary.procedures.join("; ");
        if progress != shown && !progress.is_empty() {
            context.output.note(&progress);
            shown = progress;
        }
    }
    Err(Failure::refused(format!("the daemon of {node} was not restarted in time")).because(shown))
}

/// Restarts one daemon, and returns the status of the cluster after its return.
fn restart_daemon(
    client: &mut Client,
    node: &NodeId,
    before: &Summary,
    context: &Context<'_>,
) -> Result<Summary, Failure> {
    client.send(&ControlRequest::RestartDaemon { node: node.clone(), wait: true })?;
    match wait_for_reply(client, node, context)? {
        ControlResponse::Done { .. } => {}
        other => return Err(Failure::unexpected(&other)),
    }
    if *node == before.node { reconnect(client, context) } else { request_status_once_joined(client) }
}

/// Connects to a daemon that is starting again, and returns the status once it has joined the cluster.
pub(in crate::commands) fn reconnect(client: &mut Client, context: &Context<'_>) -> Result<Summary, Failure> {
    let began = Instant::now();
    loop {
        let status = connect_after_start(context).and_then(|new| {
            *client = new;
            request_status_once_joined(client)
        });
        match status {
            // The old daemon has accepted the connection, and ends.
            Err(_) if began.elapsed() < RESTART_TIMEOUT => std::thread::sleep(RECONNECT_PAUSE),
            status => return status,
        }
    }
}

/// Activates the newest protocol version that all nodes support.
pub(super) fn upgrade(args: &Upgrade, context: &Context<'_>) -> Result<(), Failure> {
    let mut client = context.connect()?;
    let text = match client.request(&ControlRequest::Upgrade { dry_run: args.how.dry_run }, REPLY_TIMEOUT)? {
        ControlResponse::Done { changed: false, .. } => "nothing to upgrade: all features of the releases are active",
        ControlResponse::Done { .. } if args.how.dry_run => {
            "all nodes support the features of the new release; once they are active, no node can return to an earlier one"
        }
        ControlResponse::Done { .. } => "all features of the new release are active",
        other => return Err(Failure::unexpected(&other)),
    };
    context.output.line(text);
    if args.how.wait && !args.how.dry_run { client.wait_idle(WAIT_TIMEOUT) } else { Ok(()) }
}
