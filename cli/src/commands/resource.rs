//! `paceline resource move|ban|clear|restart|enable|disable|failures|cleanup|debug RESOURCE`. The commands that change
//! the cluster file are in `resource/change.rs`.

mod change;

use super::edit::{EditOptions, edit_config};
use super::run_options::{RunOptions, always_waits, never_asks};
use super::settle::ExpectedResult;
use super::{Context, outage};
use crate::client::Client;
use crate::failure::Failure;
use crate::render;
use crate::render::time::Clock;
use api::OverrideEdit;
use api::control::{CallReport, ControlRequest, ControlResponse, PreviewCommand};
use api::summary::{ResourceSummary, Summary};
use config::{NodeId, OperationName, ResourceId, TargetRole};
use config_edit::FileChange;
use resource_agents::Outcome;
use std::path::PathBuf;
use std::time::Duration;

/// Timeout for a call of an agent by an operator. The operation has its own timeout.
const CALL_TIMEOUT: Duration = Duration::from_secs(3600);

#[derive(clap::Subcommand, Debug)]
pub(crate) enum ResourceCommand {
    #[command(flatten)]
    Running(RunningCommand),
    #[command(flatten)]
    Change(change::ResourceEditCommand),
}

/// Commands for resources of the running cluster.
#[derive(clap::Subcommand, Debug)]
pub(crate) enum RunningCommand {
    /// Move a resource to a node
    ///
    /// The move ends when the resource has arrived and would stay there. For a promotable clone, the promoted role
    /// moves.
    Move {
        /// Resource or group
        resource: ResourceId,
        /// Target node
        #[arg(value_name = "NODE")]
        to: NodeId,
        /// Keep the resource there until `clear`
        #[arg(long)]
        keep: bool,
        #[command(flatten)]
        how: RunOptions,
    },
    /// Ban a resource from a node until `clear`
    Ban {
        /// Resource or group
        resource: ResourceId,
        /// Node on which it must not run
        #[arg(value_name = "NODE")]
        from: NodeId,
        #[command(flatten)]
        how: RunOptions,
    },
    /// Remove all moves and bans of a resource
    Clear(Args),
    /// Restart a resource
    ///
    /// Resources that depend on it also restart.
    Restart(Args),
    /// Enable a resource, so that the cluster starts it
    Enable(RoleArgs),
    /// Stop a resource and keep it stopped
    Disable {
        #[command(flatten)]
        args: RoleArgs,
        /// Same as --yes
        #[arg(long)]
        force: bool,
    },
    /// Show failures: where, why and how often
    Failures {
        /// Name of the resource; all resources if omitted
        resource: Option<ResourceId>,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Run the agent of a resource on this node, and show its output
    ///
    /// A monitor can run at any time. Start and stop require maintenance mode (`paceline node maintenance NODE`),
    /// because the cluster would otherwise revert them.
    #[command(mut_args(never_asks), mut_args(always_waits))]
    Debug {
        /// Operation to run
        #[arg(value_enum)]
        operation: DebugOperation,
        /// Name of the resource
        resource: ResourceId,
        #[command(flatten)]
        how: RunOptions,
    },
    /// Delete the failure history and check the state of resources again
    #[command(visible_alias = "refresh", mut_args(never_asks))]
    Cleanup {
        /// Name of the resource; all resources if omitted
        resource: Option<ResourceId>,
        /// Delete only failures on this node
        #[arg(long, value_name = "NODE")]
        on: Option<NodeId>,
        #[command(flatten)]
        how: RunOptions,
    },
}

/// Operation that an operator can run by hand.
#[derive(clap::ValueEnum, Clone, Copy, Debug)]
pub(crate) enum DebugOperation {
    Monitor,
    Start,
    Stop,
}

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Resource or group
    resource: ResourceId,
    #[command(flatten)]
    how: RunOptions,
}

#[derive(clap::Args, Debug)]
pub(crate) struct RoleArgs {
    /// Resource or group
    resource: ResourceId,
    /// Change only `target-role` in this cluster file
    #[arg(short, long, value_name = "FILE", conflicts_with = "wait")]
    file: Option<PathBuf>,
    #[command(flatten)]
    how: RunOptions,
}

impl RunOptions {
    /// Sends the request, or shows its effects with `--dry-run`.
    pub(super) fn request_or_preview(
        self,
        client: &mut Client,
        request: &ControlRequest,
        done: &str,
        expected: ExpectedResult,
        context: &Context<'_>,
    ) -> Result<(), Failure> {
        if self.dry_run {
            return outage::show_preview(client, request, context);
        }
        let intent = match request {
            ControlRequest::Override { edit } => Some(PreviewCommand::Override(edit.clone())),
            ControlRequest::Restart { resource } => Some(PreviewCommand::Restart(resource.clone())),
            _ => None,
        };
        if let Some(intent) = intent {
            let preview = outage::confirm_command(client, intent.clone(), self.yes, context)?;
            let named = requested_names(request, client);
            // Few people expect that the later members of a group stop with a disabled one.
            if let PreviewCommand::Override(OverrideEdit::TargetRole { resource, role: Some(TargetRole::Stopped) }) =
                &intent
                && let Some(group) = client.request_config()?.group_of(resource)
            {
                outage::confirm_others(
                    client,
                    &preview,
                    |it| named.iter().any(|name| name == it) || group.chain(it).is_none(),
                    self.yes,
                )?;
            }
            outage::report_others(&preview, matches!(intent, PreviewCommand::Restart(_)), &named, context);
        }
        context.request_change_with(client, request, done, self.wait.then_some(expected))
    }
}

/// Returns the name of the resource that a request is about, and of all resources in it.
fn requested_names(request: &ControlRequest, client: &mut Client) -> Vec<String> {
    let resource = match request {
        ControlRequest::Restart { resource } => Some(resource),
        ControlRequest::Override { edit } => edit.resource(),
        _ => None,
    };
    let Some((resource, config)) = resource.zip(client.request_config().ok()) else { return Vec::new() };
    let chain = config.written.chain(resource.as_str()).unwrap_or_default();
    let parts = chain.last().into_iter().flat_map(|it| it.with_contents());
    parts.map(|part| part.id.clone()).collect()
}

pub(crate) fn run(command: ResourceCommand, context: &Context<'_>) -> Result<(), Failure> {
    match command {
        ResourceCommand::Change(command) => change::run(command, context),
        ResourceCommand::Running(RunningCommand::Enable(RoleArgs { resource, file: Some(file), how })) => {
            let how = EditOptions::for_file(file, how);
            edit_config(|words| FileChange::Enable(words.concat()), vec![resource.to_string()], &how, context)
        }
        ResourceCommand::Running(RunningCommand::Disable {
            args: RoleArgs { resource, file: Some(file), how },
            ..
        }) => {
            let words = vec![resource.to_string(), "target-role=stopped".to_owned()];
            edit_config(FileChange::SetMeta, words, &EditOptions::for_file(file, how), context)
        }
        ResourceCommand::Running(command) => run_on_cluster(command, context),
    }
}

fn run_on_cluster(command: RunningCommand, context: &Context<'_>) -> Result<(), Failure> {
    let mut client = context.connect()?;
    let (request, done, how, expected) = match command {
        RunningCommand::Failures { resource, json } => {
            return show_failures(&client.request_status()?, resource.as_ref(), json, context);
        }
        RunningCommand::Debug { operation, resource, how } => {
            return run_agent(&mut client, operation, resource, how, context);
        }
        RunningCommand::Move { resource, to, keep, how } => {
            let moves = describe_move(&client.request_status()?, &resource, &to);
            let expected = ExpectedResult::RunsOn(resource.clone(), to.clone());
            if keep {
                let done = format!("{moves} and is kept there; undo with: paceline resource clear {resource}");
                (ControlRequest::Override { edit: OverrideEdit::Move { resource, to: Some(to) } }, done, how, expected)
            } else {
                (ControlRequest::Override { edit: OverrideEdit::MoveOnce { resource, to } }, moves, how, expected)
            }
        }
        RunningCommand::Ban { resource, from: node, how } => {
            let done = format!("{resource} is banned from {node}; undo with: paceline resource clear {resource}");
            let expected = ExpectedResult::Banned(resource.clone(), node.clone());
            (ControlRequest::Override { edit: OverrideEdit::Ban { resource, node, banned: true } }, done, how, expected)
        }
        RunningCommand::Clear(args) => {
            let done = format!("moves and bans of {} are removed", args.resource);
            let expected = ExpectedResult::Runs(args.resource.clone());
            let edit = OverrideEdit::Move { resource: args.resource, to: None };
            (ControlRequest::Override { edit }, done, args.how, expected)
        }
        RunningCommand::Restart(args) => {
            let done = format!("{} is being restarted", args.resource);
            let expected = ExpectedResult::Restarted(args.resource.clone());
            (ControlRequest::Restart { resource: args.resource }, done, args.how, expected)
        }
        RunningCommand::Enable(args) => {
            let done = format!("{} is enabled", args.resource);
            // If the cluster file disables the resource, an override must enable it. Otherwise, deleting the override
            // is enough.
            let config = client.request_config()?;
            let otherwise = outage::is_disabled_in_file(&config, args.resource.as_str());
            let expected = ExpectedResult::Runs(args.resource.clone());
            (role_request(args.resource, otherwise.then_some(TargetRole::Started)), done, args.how, expected)
        }
        RunningCommand::Disable { mut args, force } => {
            args.how.yes |= force;
            let done = format!("{0} is disabled; undo with: paceline resource enable {0}", args.resource);
            let expected = ExpectedResult::Stopped(args.resource.clone());
            (role_request(args.resource, Some(TargetRole::Stopped)), done, args.how, expected)
        }
        RunningCommand::Cleanup { resource, on: node, how } => {
            let what = resource.as_ref().map_or("all resources".to_owned(), ToString::to_string);
            let place = node.as_ref().map_or(String::new(), |node| format!(" on {node}"));
            let done = format!("the failures of {what}{place} are deleted, and the state is checked again");
            if let Some(resource) = &resource {
                warn_of_adoption(&client.request_status()?, resource, node.as_ref(), context);
            }
            let expected = resource.clone().map_or(ExpectedResult::Well, ExpectedResult::Runs);
            (ControlRequest::Cleanup { resource, node }, done, how, expected)
        }
    };
    how.request_or_preview(&mut client, &request, &done, expected, context)
}

/// Names the unmanaged services that a cleanup declares to run as the cluster file says.
fn warn_of_adoption(status: &Summary, resource: &ResourceId, node: Option<&NodeId>, context: &Context<'_>) {
    let named = status.resources.iter().filter(|it| !it.managed && it.has_name(resource));
    for it in named.filter(|it| it.instances.iter().any(|it| it.outdated && node.is_none_or(|node| *node == it.node))) {
        let name = &it.name;
        context.output.note(&format!(
            "{name} is unmanaged, and has an old definition. After this cleanup, it may count as restarted by hand \
             with the new one. If it was not, run this when it is managed again: paceline resource restart {name}"
        ));
    }
}

fn show_failures(
    now: &Summary,
    resource: Option<&ResourceId>,
    json: bool,
    context: &Context<'_>,
) -> Result<(), Failure> {
    let of_it = |name: &ResourceId| resource.is_none_or(|wanted| wanted == name || wanted.as_str() == name.base_name());
    let mut shown = now.clone();
    shown.failures.retain(|failure| of_it(&failure.resource));
    if let Some(resource) = resource.filter(|_| shown.failures.is_empty())
        && !now.resources.iter().any(|known| known.has_name(resource))
    {
        return Err(Failure::refused(format!("there is no resource {resource}"))
            .hint("`paceline status` lists nodes and resources"));
    }
    if json {
        context.output.json(&shown.failures);
    } else if shown.failures.is_empty() {
        context.output.line(&format!("no failures{}", resource.map_or(String::new(), |it| format!(" of {it}"))));
    } else {
        context
            .output
            .print(render::status::format_failures(&shown, &Clock::system(), context.output.paint).trim_start());
    }
    Ok(())
}

/// Runs the agent and shows its output.
fn run_agent(
    client: &mut Client,
    operation: DebugOperation,
    resource: ResourceId,
    how: RunOptions,
    context: &Context<'_>,
) -> Result<(), Failure> {
    let operation = match operation {
        DebugOperation::Monitor => OperationName::Monitor,
        DebugOperation::Start => OperationName::Start,
        DebugOperation::Stop => OperationName::Stop,
    };
    let request = ControlRequest::RunAgent { resource: resource.clone(), operation };
    if how.dry_run {
        outage::request_dry_run(client, &request)?;
        return context.end_dry_run(&format!("{} {resource} on {}", operation.as_str(), client.request_node_name()?));
    }
    let report = match client.request(&request, CALL_TIMEOUT)? {
        ControlResponse::Called(report) => report,
        other => return Err(Failure::unexpected(&other)),
    };
    for (name, text) in [("standard output", &report.stdout), ("standard error", &report.stderr)] {
        if !text.trim().is_empty() {
            context.output.line(&format!("--- {name}"));
            let printable = |c: &char| *c == '\n' || *c == '\t' || !c.is_control();
            context.output.line(text.trim_end().chars().filter(printable).collect::<String>().as_str());
        }
    }
    let CallReport { what, outcome, reason, exit_status, elapsed_ms, .. } = *report;
    let reason = reason.map_or(String::new(), |reason| format!(" ({reason})"));
    let status = exit_status.map_or(String::new(), |status| format!(", exit status {status}"));
    let message = format!("{what}: {outcome}{reason}, {elapsed_ms} ms{status}");
    if matches!(outcome, Outcome::Ok | Outcome::Promoted) {
        context.output.line(&message);
        return Ok(());
    }
    Err(Failure::refused(message))
}

/// Describes the effect of a move. For a promotable clone, the promoted role moves.
fn describe_move(now: &Summary, resource: &ResourceId, to: &NodeId) -> String {
    let of_it: Vec<&ResourceSummary> = now.resources.iter().filter(|it| it.has_name(resource)).collect();
    let promoted = of_it.iter().any(|it| !it.promoted.is_empty());
    let nodes = |it: &&ResourceSummary| if promoted { it.promoted.clone() } else { it.nodes.clone() };
    let there = !of_it.is_empty() && of_it.iter().all(|it| nodes(it) == [to.clone()]);
    match (promoted, there) {
        (false, false) => format!("{resource} moves to {to}"),
        (false, true) => format!("{resource} is on {to} already"),
        (true, false) => format!("the promoted role of {resource} moves to {to}"),
        (true, true) => format!("{resource} is promoted on {to} already"),
    }
}

fn role_request(resource: ResourceId, role: Option<TargetRole>) -> ControlRequest {
    ControlRequest::Override { edit: OverrideEdit::TargetRole { resource, role } }
}
