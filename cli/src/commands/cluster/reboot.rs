//! `paceline cluster reboot`: reboots hosts one after the other. The cluster stores the progress and continues alone.

use super::restart::reconnect;
use super::unit::expect_start_at_boot;
use crate::commands::outage::{confirm_command, show_preview};
use crate::commands::question::Subject;
use crate::commands::run_options::RunOptions;
use crate::commands::settle::await_rest;
use crate::commands::settle::request_status_once_joined;
use crate::commands::{Context, WAIT_TIMEOUT};
use api::control::{ControlRequest, ControlResponse, OutageKind, PreviewCommand, RebootAction};
use api::summary::Summary;
use client::sandbox::Layout;
use client::{Client, Failure, request_dry_run};
use config::NodeId;
use screens::render::plan::format_downtime;
use screens::render::text::wrap;
use std::time::Duration;

/// Interval between checks of the progress.
const PROGRESS_INTERVAL: Duration = Duration::from_millis(250);

#[derive(clap::Args, Debug)]
pub(crate) struct Reboot {
    /// Nodes to reboot, in this order (default: all members)
    #[arg(value_name = "NODE", conflicts_with_all = ["resume", "cancel", "permission"])]
    nodes: Vec<NodeId>,
    /// Shell command that each node runs as root before it reboots, for example "apt-get --yes upgrade"
    #[arg(long = "run", value_name = "COMMAND", conflicts_with_all = ["resume", "cancel", "permission"])]
    command: Option<String>,
    /// Continue after a problem that stopped the reboots, or follow their progress
    #[arg(long = "continue", conflicts_with_all = ["cancel", "permission"])]
    resume: bool,
    /// Reboot no further nodes, or return the permission to reboot
    #[arg(long, conflicts_with = "permission")]
    cancel: bool,
    /// Only request the permission to reboot this host; it ends when the host has rebooted and its node is healthy
    #[arg(long)]
    permission: bool,
    #[command(flatten)]
    how: RunOptions,
}

pub(super) fn run(args: Reboot, context: &Context<'_>) -> Result<(), Failure> {
    let how = args.how;
    request_reboots(args, context)?;
    if how.wait && !how.dry_run { await_rest(&mut context.connect()?, context, WAIT_TIMEOUT) } else { Ok(()) }
}

fn request_reboots(args: Reboot, context: &Context<'_>) -> Result<(), Failure> {
    let mut client = context.connect()?;
    let summary = request_status_once_joined(&mut client)?;
    if args.cancel {
        let request = ControlRequest::Reboot { action: RebootAction::Cancel };
        if args.how.dry_run {
            return show_preview(&mut client, &request, context);
        }
        confirm_command(&mut client, &request, args.how.yes, context)?;
        client.request_change(&request)?;
        context.output.line(&client.request_status()?.reboots.to_string());
        return Ok(());
    }
    let reboots_own = !args.resume && (args.nodes.is_empty() || args.nodes.contains(&summary.node));
    if reboots_own && context.place.is_this_host() && Layout::of_socket(client.socket()).is_none() {
        expect_start_at_boot(&summary.node)?;
    }
    if args.permission {
        let request = ControlRequest::Reboot { action: RebootAction::Permit };
        if args.how.dry_run {
            request_dry_run(&mut client, &request)?;
            return context.end_dry_run(&format!("permit {} to reboot", summary.node));
        }
        let done = format!("{} may reboot now; this permission ends when it is healthy again", summary.node);
        return context.request_change_with(&mut client, &request, &done, None);
    }
    let action = if args.resume {
        if args.how.dry_run {
            return show_preview(&mut client, &ControlRequest::Reboot { action: RebootAction::Continue }, context);
        }
        RebootAction::Continue
    } else {
        let nodes = choose_nodes(args.nodes, &summary, context);
        expect_return(&mut client, &nodes)?;
        let effects = describe_effects(&mut client, &nodes)?;
        if args.how.yes || args.how.dry_run {
            context.output.print(&effects);
        } else {
            Subject::of_daemon(&mut client)?.confirm(&effects, "no node was rebooted")?;
        }
        RebootAction::Start { nodes, command: args.command }
    };
    let request = ControlRequest::Reboot { action };
    if args.how.dry_run {
        return request_dry_run(&mut client, &request).map(drop);
    }
    client.request_change(&request)?;
    follow(client, context)
}

/// Returns the nodes to reboot: by default all members, the connected one last.
fn choose_nodes(named: Vec<NodeId>, summary: &Summary, context: &Context<'_>) -> Vec<NodeId> {
    if !named.is_empty() {
        return named;
    }
    let (members, offline): (Vec<_>, Vec<_>) = summary.nodes.iter().partition(|node| node.state.is_member());
    offline
        .iter()
        .for_each(|node| context.output.note(&format!("{} is {}, and does not reboot", node.name, node.state)));
    let mut nodes: Vec<NodeId> = members.into_iter().map(|node| node.name.clone()).collect();
    nodes.sort_by_key(|node| *node == summary.node);
    nodes
}

/// Refuses nodes whose daemons would not start at boot. Each node checks this again before its reboot, so a user who
/// may not request the check can continue.
fn expect_return(client: &mut Client, nodes: &[NodeId]) -> Result<(), Failure> {
    let request = ControlRequest::CheckHosts { validate: false, text: client.request_config_text()?.0 };
    let Ok(ControlResponse::HostsChecked { reports, .. }) = client.request(&request, 2 * api::REPORT_TIMEOUT) else {
        return Ok(());
    };
    match api::join_names(nodes.iter().filter(|node| reports.get(*node).is_some_and(|it| it.is_disabled))).as_str() {
        "" => Ok(()),
        names => Err(Failure::refused(format!("no node was rebooted: the daemon would not start at boot on {names}"))
            .hint("run there: paceline cluster enable; or reboot the host yourself")),
    }
}

/// Describes which services each node has to stop or demote now, and for how long they are interrupted.
fn describe_effects(client: &mut Client, nodes: &[NodeId]) -> Result<String, Failure> {
    let mut out = "These nodes reboot one after the other. Their services first move to other nodes:\n".to_owned();
    // Services that have moved in an earlier turn.
    let mut arrived = Vec::new();
    for node in nodes {
        let request = ControlRequest::Preview { command: PreviewCommand::Reboot(node.clone()) };
        let response = client.request(&request, client::REPLY_TIMEOUT)?;
        let ControlResponse::Preview(preview) = response else { return Err(Failure::unexpected(&response)) };
        let moved = preview.interruptions.iter().map(|it| format!("{} ({})", it.resource, format_downtime(it)));
        let lost = preview.outages.iter().map(|it| match it.kind {
            OutageKind::NoSuccessor => it.resource.to_string(),
            _ => format!("{} (CANNOT MOVE: {})", it.resource, it.because),
        });
        let again = arrived.first().map(|_| format!("again if moved there: {}", api::join_names(&arrived)));
        let lost = lost.chain(preview.loses_quorum.then(|| "CANNOT REBOOT: the cluster would lose quorum".to_owned()));
        let services: Vec<String> = moved.chain(lost).chain(again).collect();
        arrived.extend(preview.interruptions.iter().map(|it| it.resource.clone()));
        let text = if services.is_empty() { "no service".to_owned() } else { services.join(", ") };
        out.push_str(&wrap(&format!("  {node}: "), &text));
        out.extend(preview.avoidable_harm().iter().map(|harm| wrap("    waits: ", harm)));
    }
    Ok(out)
}

/// Shows the progress until all nodes have rebooted. The connected node may reboot too.
fn follow(mut client: Client, context: &Context<'_>) -> Result<(), Failure> {
    let mut shown = String::new();
    loop {
        let status = client.request_status().or_else(|_| reconnect(&mut client, context));
        let summary = status.map_err(|failure| {
            failure.hint("the cluster continues without this command; to follow it: paceline cluster reboot --continue")
        })?;
        // Before it has joined the cluster, a node knows only an earlier state.
        if summary.quorum.quorate {
            if summary.reboots.is_complete() {
                context.output.line("all reboots are complete");
                return Ok(());
            }
            if summary.reboots.problem.is_some() {
                return Err(Failure::refused(summary.reboots.to_string())
                    .hint("to continue afterwards: paceline cluster reboot --continue; to end this: --cancel"));
            }
            let progress = summary.procedures.join("; ");
            if progress != shown {
                context.output.line(&progress);
                shown = progress;
            }
        }
        std::thread::sleep(PROGRESS_INTERVAL);
    }
}
