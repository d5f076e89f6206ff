//! `paceline resource move|ban|clear|restart|enable|disable|failures|cleanup|debug RESOURCE`. The commands that change
//! the cluster file are in `resource/change.rs`.

mod change;
mod rebalance;

use super::edit::{EditOptions, edit_config};
use super::run_options::{RunOptions, always_waits, never_asks};
use super::settle::ExpectedResult;
use super::{Context, outage};
use api::control::{CallReport, ControlRequest, ControlResponse};
use api::summary::{ResourceSummary, Summary};
use api::{OverrideEdit, ResourceList, join_names};
use client::{Client, Failure, enabling_role, request_dry_run};
use config::{Config, NodeId, OperationName, ResourceId, TargetRole};
use config_edit::FileChange;
use resource_agents::Outcome;
use screens::render;
use screens::render::time::Clock;
use std::collections::BTreeSet;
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
    /// Move services back to repaired nodes, and restore their spread
    ///
    /// Shows the moves and asks. The cluster makes them one after the other, and keeps no constraint. Only a mandatory
    /// stickiness prevents a move.
    Rebalance(rebalance::Args),
    /// Restart resources
    ///
    /// Resources that depend on them also restart. If one cannot be restarted, none is.
    Restart {
        #[command(flatten)]
        names: Names,
        #[command(flatten)]
        how: RunOptions,
    },
    /// Enable resources, so that the cluster starts them
    Enable(RoleArgs),
    /// Stop resources and keep them stopped
    ///
    /// Asks first if other services must stop too.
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
        /// Confirm that the resource is stopped on this node. If this is false, it can run twice
        #[arg(long, requires_all = ["resource", "on"])]
        confirm_stopped: bool,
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
pub(crate) struct Names {
    /// Resources, groups or tags
    #[arg(required = true, value_name = "RESOURCE")]
    resources: Vec<ResourceId>,
}

impl Names {
    fn words(&self) -> Vec<String> {
        self.resources.iter().map(ToString::to_string).collect()
    }

    /// Returns each resource once, with the members of tags.
    fn resolve(&self, config: &Config) -> Vec<ResourceId> {
        let all = self.resources.iter().flat_map(|it| config.written.expand_tag(it.as_str()));
        Vec::from_iter(BTreeSet::from_iter(all.filter_map(|it| ResourceId::try_from(it).ok())))
    }
}

#[derive(clap::Args, Debug)]
pub(crate) struct RoleArgs {
    #[command(flatten)]
    names: Names,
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
        if matches!(request, ControlRequest::Override { .. } | ControlRequest::Restart { .. }) {
            let preview = outage::confirm_command(client, request, self.yes, context)?;
            let named = requested_names(request, client);
            if let ControlRequest::Override { edit: OverrideEdit::TargetRoles(roles) } = request
                && roles.values().any(|role| *role == Some(TargetRole::Stopped))
            {
                outage::confirm_others(client, &preview, |it| named.iter().any(|name| name == it), self.yes)?;
            }
            outage::report_others(&preview, matches!(request, ControlRequest::Restart { .. }), &named, context);
        }
        context.request_change_with(client, request, done, self.wait.then_some(expected))
    }
}

/// Returns the names of the resources that a request is about, and of all resources in them.
fn requested_names(request: &ControlRequest, client: &mut Client) -> Vec<String> {
    let resources = match request {
        ControlRequest::Restart { resource } => resource.names().iter().collect(),
        ControlRequest::Override { edit } => edit.resources(),
        _ => Vec::new(),
    };
    let Ok(config) = client.request_config() else { return Vec::new() };
    let parts =
        resources.iter().filter_map(|it| config.written.chain(it.as_str())?.pop()).flat_map(|it| it.with_contents());
    parts.map(|part| part.id.clone()).collect()
}

pub(crate) fn run(command: ResourceCommand, context: &Context<'_>) -> Result<(), Failure> {
    match command {
        ResourceCommand::Change(command) => change::run(command, context),
        ResourceCommand::Running(RunningCommand::Enable(RoleArgs { names, file: Some(file), how })) => {
            edit_config(FileChange::Enable, names.words(), &EditOptions::for_file(file, how), context)
        }
        ResourceCommand::Running(RunningCommand::Disable {
            args: RoleArgs { names, file: Some(file), how }, ..
        }) => edit_config(FileChange::Disable, names.words(), &EditOptions::for_file(file, how), context),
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
            let status = client.request_status()?;
            super::volume::check_move(&status, &resource, &to)?;
            let moves = describe_move(&status, &resource, &to);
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
            let expected = runs_unless_disabled(&client.request_status()?, &args.resource);
            let edit = OverrideEdit::Move { resource: args.resource, to: None };
            (ControlRequest::Override { edit }, done, args.how, expected)
        }
        RunningCommand::Rebalance(args) => return rebalance::run(&args, &mut client, context),
        RunningCommand::Restart { names, how } => {
            let all = names.resolve(&client.request_config()?);
            let (done, expected) = describe_result(&all, "marked for a restart", ExpectedResult::Restarted);
            (ControlRequest::Restart { resource: ResourceList::Several(all) }, done, how, expected)
        }
        RunningCommand::Enable(args) => {
            let config = client.request_config()?;
            let all = args.names.resolve(&config);
            let (done, expected) = describe_result(&all, "enabled", ExpectedResult::Runs);
            let role = |name: &str| enabling_role(&config, name);
            let result = args.how.request_or_preview(&mut client, &role_request(&all, role), &done, expected, context);
            return result
                .and_then(|()| if args.how.dry_run { Ok(()) } else { warn_of_disabled(&all, &mut client, context) });
        }
        RunningCommand::Disable { mut args, force } => {
            args.how.yes |= force;
            let all = args.names.resolve(&client.request_config()?);
            let state = format!("disabled; undo with: paceline resource enable {}", args.names.words().join(" "));
            let (done, expected) = describe_result(&all, &state, ExpectedResult::Stopped);
            (role_request(&all, |_| Some(TargetRole::Stopped)), done, args.how, expected)
        }
        RunningCommand::Cleanup { resource, on: node, confirm_stopped, how } => {
            let what = resource.as_ref().map_or("all resources".to_owned(), ToString::to_string);
            let place = node.as_ref().map_or(String::new(), |node| format!(" on {node}"));
            let done = if confirm_stopped {
                format!("the stop of {what}{place} is confirmed")
            } else {
                format!("the failures of {what}{place} are deleted, and the state is checked again")
            };
            let mut expected = ExpectedResult::Well;
            if let Some(resource) = &resource {
                expected = runs_unless_disabled(&client.request_status()?, resource);
            }
            let request = match (resource, node) {
                (Some(resource), Some(node)) if confirm_stopped => ControlRequest::ConfirmStopped { resource, node },
                (resource, node) => ControlRequest::Cleanup { resource, node },
            };
            (request, done, how, expected)
        }
    };
    how.request_or_preview(&mut client, &request, &done, expected, context)
}

/// Returns the result of a command that removes an obstacle for a resource, but does not enable it.
fn runs_unless_disabled(status: &Summary, resource: &ResourceId) -> ExpectedResult {
    let parts = Vec::from_iter(status.resources.iter().filter(|it| it.has_name(resource)));
    if parts.iter().map(|it| it.managed).max() == Some(false) {
        // An operator may have stopped it by hand.
        return ExpectedResult::Less;
    }
    if parts.is_empty() || parts.iter().any(|it| !it.disabled) {
        return ExpectedResult::Runs(resource.clone());
    }
    ExpectedResult::Changed { names: parts.iter().map(|it| it.name.to_string()).collect(), stops_others: false }
}

/// Names the parts of enabled resources that are still disabled, such as single members of a group.
fn warn_of_disabled(enabled: &[ResourceId], client: &mut Client, context: &Context<'_>) -> Result<(), Failure> {
    let status = client.request_status()?;
    let is_part = |it: &&ResourceSummary| !enabled.contains(&it.name) && enabled.iter().any(|name| it.has_name(name));
    let names =
        Vec::from_iter(status.resources.iter().filter(is_part).filter(|it| it.disabled).map(|it| it.name.as_str()));
    if !names.is_empty() {
        context.output.note(&format!(
            "some parts are still disabled; to enable them: paceline resource enable {}",
            names.join(" ")
        ));
    }
    for ResourceSummary { name, .. } in status.resources.iter().filter(|it| it.disabled && enabled.contains(&it.name)) {
        context.output.note(&format!("{name} is still disabled; to see why: paceline explain {name}"));
    }
    Ok(())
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
        request_dry_run(client, &request)?;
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

/// Returns the message for resources that get the same state, and the result that `--wait` expects.
fn describe_result(
    all: &[ResourceId],
    state: &str,
    each: fn(ResourceId) -> ExpectedResult,
) -> (String, ExpectedResult) {
    let verb = if all.len() == 1 { "is" } else { "are" };
    (format!("{} {verb} {state}", join_names(all)), ExpectedResult::Each(all.iter().cloned().map(each).collect()))
}

pub(super) fn role_request(all: &[ResourceId], role: impl Fn(&str) -> Option<TargetRole>) -> ControlRequest {
    let roles = all.iter().map(|it| (it.clone(), role(it.as_str()))).collect();
    ControlRequest::Override { edit: OverrideEdit::TargetRoles(roles) }
}
