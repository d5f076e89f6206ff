//! `paceline fencing`: shows the state of fencing, fences nodes, and confirms fencing by hand. The commands that change
//! devices in the cluster file are in `fencing/change.rs`.

mod change;

mod disk;
mod standby;
mod watchdog;

use super::question::Subject;
use super::run_options::{RunOptions, never_asks, wait_for_node};
use super::settle::{ExpectedResult, wait_and_check};
use super::{Context, outage};
use api::Readiness;
use api::control::{ControlRequest, ControlResponse, EventQuery};
use api::event::EventKind;
use client::{Client, Failure, FencingState, request_dry_run};
use config::NodeId;
use fencing::FencingPurpose;
use screens::render;
use std::time::{Duration, Instant};

/// Maximum time that the command waits for fencing. The cluster continues to try afterwards.
const FENCING_TIMEOUT: Duration = Duration::from_secs(180);

#[derive(clap::Subcommand, Debug)]
pub(crate) enum FencingCommand {
    #[command(flatten)]
    Change(change::DeviceCommand),
    /// Show which nodes can be fenced, by which devices, and what is missing
    Status {
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Fence a node to test its devices, after its services have moved away
    ///
    /// The node is in standby during the test, because a device that does not work must not cause a failover. The test
    /// also calls a device that has reported the running node as off, so it may switch off another host.
    Test(FenceArgs),
    /// Fence a node
    ///
    /// The node loses its power immediately. Its services fail over.
    Fence(FenceArgs),
    /// Fence a node, and leave it off
    Off(FenceArgs),
    /// Switch a node on with its fence devices
    #[command(mut_args(never_asks))]
    #[command(mut_arg("wait", |it| it.help("Wait until the node is online and the cluster is idle")))]
    On {
        /// Node to switch on
        #[arg(value_name = "NODE")]
        target: NodeId,
        #[command(flatten)]
        how: RunOptions,
    },
    /// Show past and pending fencing
    History {
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Prepare shared disks for `agent = "sbd"`, or show their content
    #[command(subcommand)]
    Disk(disk::DiskCommand),
    /// List or test the watchdogs of this host
    #[command(subcommand)]
    Watchdog(watchdog::WatchdogCommand),
    /// Confirm that a node is off, if no device can fence it
    ///
    /// The cluster then starts the node's services on other nodes. If the node still runs, two copies of a service
    /// write to the same data and destroy it. Check the host, or pull its power plug, before you confirm.
    Confirm {
        /// Node that is off
        #[arg(value_name = "NODE")]
        target: NodeId,
        #[command(flatten)]
        how: RunOptions,
    },
}

#[derive(clap::Args, Debug)]
pub(crate) struct FenceArgs {
    /// Node to fence
    #[arg(value_name = "NODE")]
    target: NodeId,
    #[command(flatten)]
    how: RunOptions,
}

pub(crate) fn run(command: FencingCommand, context: &Context<'_>) -> Result<(), Failure> {
    match command {
        FencingCommand::Change(command) => change::run(command, context),
        FencingCommand::Watchdog(command) => watchdog::run(command, context),
        FencingCommand::Status { json } => {
            let state = FencingState::request(&mut context.connect()?)?;
            context.output.json_or_text(json, &state.readiness, || format_readiness(&state.readiness, context));
            Ok(())
        }
        FencingCommand::Test(args) => {
            let mut client = context.connect()?;
            let mut readiness = FencingState::request(&mut client)?.readiness;
            readiness.retain(|readiness| readiness.node == args.target);
            context.output.print(&format_readiness(&readiness, context));
            fence_node(&mut client, &args, FencingPurpose::Test, context)
        }
        FencingCommand::Fence(args) => fence_node(&mut context.connect()?, &args, FencingPurpose::Fence, context),
        FencingCommand::Off(args) => fence_node(&mut context.connect()?, &args, FencingPurpose::SwitchOff, context),
        FencingCommand::On { target, how } => {
            let mut client = context.connect()?;
            if how.dry_run {
                request_dry_run(&mut client, &ControlRequest::SwitchOn { node: target.clone() })?;
                return context.end_dry_run(&format!("switch {target} on; services may move there when it has joined"));
            }
            switch_on(&mut client, &target, context)?;
            if how.wait { wait_for_node(&mut client, Some(&target), context) } else { Ok(()) }
        }
        FencingCommand::History { json } => {
            let state = FencingState::request(&mut context.connect()?)?;
            if json {
                context.output.json(&ControlResponse::Fencing {
                    open: state.open,
                    history: state.history,
                    readiness: state.readiness,
                });
            } else {
                let clock = render::time::Clock::system();
                let text = render::fencing::format_history(&state.open, &state.history, &clock, context.output.paint);
                context.output.print(&text);
            }
            Ok(())
        }
        FencingCommand::Disk(command) => disk::run(command, context),
        FencingCommand::Confirm { target, how } => {
            let (mut client, danger) = (context.connect()?, describe_danger(&target));
            if how.dry_run {
                context.output.line(&danger);
            } else if !how.yes {
                let lost = client.request_lost_incarnation(&target)?;
                confirm_node(&mut client, &danger, &target, "is still unclean")?;
                if client.request_lost_incarnation(&target)?.is_some_and(|now| Some(now) != lost) {
                    let message = format!("{target} was not confirmed as off: it was online after the question");
                    return Err(Failure::refused(message).hint("check its host, and repeat the command"));
                }
            }
            let done = format!("{target} is now treated as off, as you confirmed");
            how.request_recovery(&mut client, &ControlRequest::ConfirmFenced { node: target }, &done, context)
        }
    }
}

fn format_readiness(readiness: &[Readiness], context: &Context<'_>) -> String {
    render::fencing::format_readiness(readiness, &render::time::Clock::system(), context.output.paint)
}

/// Fences a node and waits for the result.
fn fence_node(
    client: &mut Client,
    FenceArgs { target, how }: &FenceArgs,
    purpose: FencingPurpose,
    context: &Context<'_>,
) -> Result<(), Failure> {
    let is_test = purpose == FencingPurpose::Test;
    if how.dry_run || is_test {
        // A test is refused as any fencing is, and then before it moves services.
        let request = ControlRequest::Fence {
            node: target.clone(),
            purpose: if is_test { FencingPurpose::Fence } else { purpose },
        };
        if how.dry_run {
            return outage::show_preview(client, &request, context);
        }
        request_dry_run(client, &request)?;
    }
    if !how.yes {
        let effect = if is_test {
            "first move to other nodes.".to_owned()
        } else {
            format!("are interrupted and fail over.\nTo move them away first: paceline node standby {target}")
        };
        confirm_node(
            client,
            &format!("{target} will lose its power. Its services {effect}\n"),
            target,
            "was not fenced",
        )?;
    }
    let before = how.status_before_recovery(client)?;
    let mut standby = if is_test { standby::Standby::begin(client, target, context)? } else { None };
    let fenced = request_fencing(client, target, purpose, &mut standby, context);
    let ended = standby.map_or(Ok(()), |it| it.end(client));
    fenced.and(ended)?;
    before.map_or(Ok(()), |before| wait_and_check(client, context, &ExpectedResult::Well, &before))
}

/// Requests a fencing, and waits for its result.
fn request_fencing(
    client: &mut Client,
    target: &NodeId,
    purpose: FencingPurpose,
    standby: &mut Option<standby::Standby>,
    context: &Context<'_>,
) -> Result<(), Failure> {
    // Subscribe before the request, so that no event is missed.
    let mut events = context.connect()?;
    events.subscribe(EventQuery::default())?;
    let last_result = |state: FencingState| state.history.into_iter().rfind(|it| it.target == *target);
    let earlier = last_result(FencingState::request(client)?);
    client.request_change(&ControlRequest::Fence { node: target.clone(), purpose })?;
    // This command may lose its power with the node. Nothing starts there while the request is open.
    standby.take_if(|it| it.is_own_node && it.end(client).is_ok());
    context.output.note(&format!("fencing {target}"));
    // The connected node may be the target.
    let with_hint = |it: Failure| {
        it.hint("the fencing was requested; for its result, run on another node: paceline fencing history")
    };
    let began = Instant::now();
    while let Some(time_limit) = FENCING_TIMEOUT.checked_sub(began.elapsed()) {
        let Some(event) = events.next_event(time_limit).map_err(with_hint)? else { break };
        if event.subject.as_deref() != Some(target.as_str()) {
            continue;
        }
        if event.kind == EventKind::FencingFailed {
            context.output.note(&event.text);
        }
        let state = FencingState::request(client).map_err(with_hint)?;
        if state.open.iter().any(|request| request.target == *target) {
            continue;
        }
        let last = last_result(state).filter(|last| Some(last) != earlier.as_ref());
        let is_reboot = last.as_ref().is_some_and(|last| last.action == config::FencingAction::Reboot);
        if let Err(why) = last.map_or_else(|| Err(event.text.clone()), |last| last.result) {
            let failure = Failure::refused(format!("{target} was not fenced")).because(why);
            return Err(failure.hint("see: paceline fencing status"));
        }
        if is_reboot && purpose == FencingPurpose::SwitchOff {
            let failure = Failure::refused(format!("{target} does not stay off: its device has rebooted it"));
            return Err(failure.hint("see: paceline fencing history"));
        }
        if event.kind == EventKind::Fenced {
            context.output.line(&event.text);
            return Ok(());
        }
    }
    let message =
        format!("{target} was not fenced within {} s; the cluster continues to try", FENCING_TIMEOUT.as_secs());
    Err(Failure::refused(message).hint("see: paceline fencing history"))
}

/// Switches a node on and waits for the replies of its devices.
fn switch_on(client: &mut Client, target: &NodeId, context: &Context<'_>) -> Result<(), Failure> {
    let mut events = context.connect()?;
    events.subscribe(EventQuery::default())?;
    client.request_change(&ControlRequest::SwitchOn { node: target.clone() })?;
    context.output.note(&format!("switching {target} on"));
    let began = Instant::now();
    while let Some(time_limit) = FENCING_TIMEOUT.checked_sub(began.elapsed()) {
        let Some(event) = events.next_event(time_limit)? else { break };
        if event.subject.as_deref() != Some(target.as_str()) {
            continue;
        }
        context.output.line(&event.text);
        match FencingState::request(client)?.readiness.into_iter().find(|it| it.node == *target) {
            Some(Readiness { is_switching_on: true, .. }) => {}
            Some(Readiness { on_failure: Some(why), .. }) => {
                return Err(Failure::refused(format!("{target} was not switched on")).because(why));
            }
            _ if event.kind == EventKind::SwitchedOn => return Ok(()),
            // The state is newer than this event.
            _ => {
                context.output.line(&format!("{target} was switched on"));
                return Ok(());
            }
        }
    }
    let message = format!("{target} was not switched on within {} s", FENCING_TIMEOUT.as_secs());
    Err(Failure::refused(message).hint("see: paceline fencing status"))
}

/// Explains the danger of a confirmation that a node is off.
fn describe_danger(node: &NodeId) -> String {
    format!(
        "You are about to confirm that {node} is off. The cluster will start its services on other nodes.\n\
         If {node} still runs, two copies of a service will write to the same data and destroy it.\n\
         Check the host, or pull its power plug, before you continue.\n"
    )
}

fn confirm_node(client: &mut Client, danger: &str, node: &NodeId, otherwise: &str) -> Result<(), Failure> {
    Subject::of_daemon(client)?.confirm_by_text(
        danger,
        "the name of the node",
        node.as_str(),
        &format!("{node} {otherwise}"),
    )
}
