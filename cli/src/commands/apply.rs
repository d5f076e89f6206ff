//! `paceline apply FILE`

use super::config::expect_unchanged;
use super::settle::{ExpectedResult, request_status_once_joined, wait_and_check};
use super::{Context, outage, plan};
use crate::client::{Client, REPLY_TIMEOUT};
use crate::cluster_file::ClusterFile;
use crate::draft::{self, DraftBase};
use crate::failure::Failure;
use crate::hosts::judge_reports;
use crate::installed::AgentCheck;
use crate::render::text::wrap;
use crate::reserved;
use crm::cib::Generation;
use crm::control::{ControlRequest, ControlResponse, Preview};
use crm::host_check::{HostNeeds, REPORT_TIMEOUT};
use std::path::PathBuf;

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Cluster file; `-` for standard input
    file: PathBuf,
    /// Apply the file only if this version from `paceline config log` is still active, so that later changes are not
    /// lost; a file from `paceline config draft` contains its version
    #[arg(long, value_name = "VERSION")]
    base: Option<Generation>,
    /// Set the node addresses of the file on this node only. For a node that cannot join, because its host has other
    /// addresses now; anything else in the file must be unchanged
    #[arg(long, conflicts_with_all = ["base", "dry_run", "wait", "force"])]
    offline: bool,
    #[command(flatten)]
    how: ApplyOptions,
}

/// Options for applying a cluster file.
#[derive(clap::Args, Debug)]
pub(super) struct ApplyOptions {
    /// Only show what would be done, like `paceline plan`
    #[arg(long, conflicts_with_all = ["wait", "force"])]
    dry_run: bool,
    /// Wait until the cluster is idle
    #[arg(long)]
    wait: bool,
    /// Skip the checks of agents, installed software and new fence devices; disable members of groups even if other
    /// members stop with them
    #[arg(long)]
    force: bool,
}

pub(crate) fn run(args: &Args, context: &Context<'_>) -> Result<(), Failure> {
    let file = ClusterFile::read(&args.file)?;
    if args.offline {
        return set_addresses(&file, context);
    }
    let base = args.base.map(DraftBase::from_version).or_else(|| draft::read_base(&file.text));
    apply_file(file, base, &args.how, context)
}

/// Sets the node addresses on a node that waits for an address.
fn set_addresses(file: &ClusterFile, context: &Context<'_>) -> Result<(), Failure> {
    let mut client = context.connect()?;
    let text = file.text_for_daemon(&client, context.output)?;
    let done = client.request_change(&ControlRequest::ApplyOffline { text })?;
    context.output.line(if done.changed {
        "this node uses the new addresses and joins its cluster; repeat this on each node that cannot join"
    } else {
        "nothing changed: the node already has these addresses"
    });
    Ok(())
}

/// Applies a cluster file. Fails if the active configuration is not `expected`.
pub(super) fn apply_file(
    mut file: ClusterFile,
    expected: Option<DraftBase>,
    how: &ApplyOptions,
    context: &Context<'_>,
) -> Result<(), Failure> {
    if how.dry_run {
        return plan::show_plan(&file, expected.as_ref(), false, context);
    }
    if !how.force {
        let may_run = context.place.is_this_host();
        file.check_with_agents(None, if may_run { AgentCheck::Parameters } else { AgentCheck::Descriptions });
    }
    let mut client = context.connect()?;
    let text = file.text_for_daemon(&client, context.output)?;
    let before = if how.wait { Some(request_status_once_joined(&mut client)?) } else { None };
    // The plan returns the version that it is based on. The request below names it, so that a change made in between is
    // not overwritten.
    let (base, differences, preview) =
        match client.request(&ControlRequest::Plan { text: text.clone() }, REPLY_TIMEOUT)? {
            ControlResponse::Plan { base, differences, preview, .. } => (base, differences, preview),
            other => return Err(Failure::unexpected(&other)),
        };
    if let Some(expected) = expected {
        expect_unchanged(&mut client, &expected, base, &file.shown)?;
    }
    if !how.force {
        check_environment(&mut client, &text, &preview, context)?;
    }
    let outages = preview.outages;
    let ways = config::parse(&text).config.map(|config| outage::avoidance_hints(&outages, &config)).unwrap_or_default();
    if !how.force && !ways.is_empty() {
        let failure = Failure::refused("nothing was changed: disabling a member of a group would stop other members");
        let failure = outages.iter().fold(failure, |failure, outage| failure.because(outage::describe_outage(outage)));
        return Err(failure.hint(format!("{}; to stop all of them: paceline apply --force", ways.join("; "))));
    }
    outage::report_outages(&outages, context);
    let done = client.request_change(&ControlRequest::Apply { text: text.clone(), base: Some(base) })?;
    file.renew_draft(done.generation, &text, context.output);
    if done.changed {
        differences.iter().for_each(|difference| context.output.print(&wrap("  ", difference)));
        context.output.line(&format!(
            "{} is active as configuration {}, and stored on a quorum of nodes",
            file.shown, done.generation
        ));
    } else {
        context.output.line(&format!("nothing changed: {} is already active", file.shown));
    }
    before.map_or(Ok(()), |before| wait_and_check(&mut client, context, &ExpectedResult::Well, &before))
}

/// Checks that new service addresses are not reserved, that the members have the software of new resources, and that new
/// fence devices work. `preview` has the effects of the file.
pub(super) fn check_environment(
    client: &mut Client,
    text: &str,
    preview: &Preview,
    context: &Context<'_>,
) -> Result<(), Failure> {
    let Some(config) = config::parse(text).config else { return Ok(()) };
    let before = context.active_config(client)?;
    // Another computer may resolve names differently.
    if context.place.is_this_host() {
        let conflicts = reserved::find_conflicts(&config, Some(&before), reserved::resolve);
        if !conflicts.is_empty() {
            let failure = Failure::refused("nothing was changed: a service address is reserved");
            let failure = conflicts.into_iter().fold(failure, |failure, conflict| failure.because(conflict));
            return Err(failure.hint("use an address that belongs to no host: the cluster moves it between the nodes"));
        }
    }
    let needs = HostNeeds::added_by(&config, &before);
    if needs == HostNeeds::default() {
        return Ok(());
    }
    if !needs.devices.is_empty() {
        context.output.note("checking new fence devices");
    }
    let request = ControlRequest::CheckHosts { text: text.to_owned() };
    let (reports, silent) = match client.request(&request, REPORT_TIMEOUT + REPLY_TIMEOUT)? {
        ControlResponse::HostsChecked { reports, silent } => (reports, silent),
        other => return Err(Failure::unexpected(&other)),
    };
    let interrupts = preview.actions.iter().any(|action| action.interrupts.is_some());
    for warning in judge_reports(&config, &reports, &silent, interrupts)? {
        context.output.note(&format!("warning: {warning}"));
    }
    Ok(())
}
