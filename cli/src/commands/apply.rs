//! `paceline apply FILE`

use super::config::expect_unchanged;
use super::settle::{ExpectedResult, request_status_once_joined, wait_and_check};
use super::{Context, outage, plan};
use crate::client::{Client, REPLY_TIMEOUT};
use crate::cluster_file::ClusterFile;
use crate::draft::{self, DraftBase};
use crate::failure::Failure;
use crate::hosts::check_reports;
use crate::installed::AgentCheck;
use crate::render::text::wrap;
use crate::reserved;
use api::control::{ControlRequest, ControlResponse, PlannedAction, Preview};
use api::{ConfigBase, REPORT_TIMEOUT, Revision};
use config::Config;
use std::path::PathBuf;
use std::time::Duration;

/// Time after which a check of the hosts is announced.
const QUIET_TIME: Duration = Duration::from_secs(1);

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Cluster file; `-` for standard input
    file: PathBuf,
    /// Apply the file only if this revision from `paceline config log` is still active, so that later changes are not
    /// lost; a file from `paceline config draft` contains its revision
    #[arg(long, value_name = "REVISION")]
    base: Option<Revision>,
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
    /// Do not ask for confirmation
    #[arg(long)]
    yes: bool,
}

pub(crate) fn run(args: &Args, context: &Context<'_>) -> Result<(), Failure> {
    let file = ClusterFile::read(&args.file)?;
    if args.offline {
        return set_addresses(&file, context);
    }
    let base = args.base.map(DraftBase::from_revision).or_else(|| draft::read_base(&file.text));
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
    // The plan returns the revision that it is based on. The request below names it, so that a change made in between
    // is not overwritten.
    let plan = FilePlan::request(&mut client, text.clone())?;
    let (base, outages) = (plan.base, &plan.preview.outages);
    let config = file.valid_config(context.output)?;
    if let Some(expected) = expected {
        expect_unchanged(&mut client, &expected, base.revision(), &file.shown)?;
    }
    if !how.force {
        check_environment(&mut client, (&text, config), &plan, context)?;
    }
    let ways = outage::avoidance_hints(outages, config);
    if !how.force && !ways.is_empty() {
        let failure = Failure::refused("nothing was changed: disabling a member of a group would stop other members");
        let failure = outages.iter().fold(failure, |failure, outage| failure.because(outage));
        return Err(failure.hint(format!("{}; to stop all of them: paceline apply --force", ways.join("; "))));
    }
    if !how.yes {
        confirm_removals(&client.request_config()?, config)?;
    }
    outage::report_outages(outages, context);
    outage::confirm_preview(&mut client, &plan.preview, how.yes, context)?;
    let done = client.request_change(&ControlRequest::apply(text.clone(), Some(base)))?;
    file.renew_draft(done.revision, &text, context.output);
    if done.changed {
        plan.differences.iter().for_each(|difference| context.output.print(&wrap("  ", difference)));
        context.output.line(&format!(
            "{} is active as configuration {}, and {}",
            file.shown,
            done.revision,
            done.describe_storage()
        ));
    } else {
        context.output.line(&format!("nothing changed: {} is already active", file.shown));
    }
    before.map_or(Ok(()), |before| wait_and_check(&mut client, context, &ExpectedResult::Well, &before))
}

/// Asks before a file removes most resources. It may be truncated, or belong to another cluster.
fn confirm_removals(now: &Config, next: &Config) -> Result<(), Failure> {
    let renames = now.renamed_in(next);
    let removed = now.resources.keys().filter(|it| !next.resources.contains_key(*it) && !renames.contains_key(*it));
    let (count, all) = (removed.clone().count(), now.resources.len());
    if 2 * count <= all || count == 1 && !next.resources.is_empty() {
        return Ok(());
    }
    let (all, names) = (api::format_count(all, "resource"), wrap("  ", &api::join_names(removed)));
    super::edit::confirm(
        &format!("This removes {count} of {all} from the cluster {}:\n{names}", now.cluster.name),
        "nothing was changed",
    )
}

/// Effects of a new cluster file. See [`ControlResponse::Plan`].
pub(super) struct FilePlan {
    base: ConfigBase,
    pub(super) differences: Vec<String>,
    pub(super) preview: Preview,
    pub(super) stopped: Vec<PlannedAction>,
    needs_host_check: bool,
}

impl FilePlan {
    pub(super) fn request(client: &mut Client, text: String) -> Result<FilePlan, Failure> {
        match client.request(&ControlRequest::Plan { text }, REPLY_TIMEOUT)? {
            ControlResponse::Plan { base, differences, preview, stopped, needs_host_check, .. } => {
                Ok(FilePlan { base, differences, preview, stopped, needs_host_check })
            }
            other => Err(Failure::unexpected(&other)),
        }
    }
}

/// Checks that new service addresses are not reserved, that the members have the software of new resources, and that
/// new fence devices work.
pub(super) fn check_environment(
    client: &mut Client,
    (text, config): (&str, &Config),
    plan: &FilePlan,
    context: &Context<'_>,
) -> Result<(), Failure> {
    // Another computer may resolve names differently.
    if context.place.is_this_host() && !config.reserved_names().is_empty() {
        let conflicts = reserved::find_conflicts(config, Some(&client.request_config()?), reserved::resolve);
        if !conflicts.is_empty() {
            let failure = Failure::refused("nothing was changed: a service address is reserved");
            let failure = conflicts.into_iter().fold(failure, |failure, conflict| failure.because(conflict));
            return Err(failure.hint("use an address that belongs to no host: the cluster moves it between the nodes"));
        }
    }
    if !plan.needs_host_check {
        return Ok(());
    }
    client.send(&ControlRequest::CheckHosts { text: text.to_owned() })?;
    let mut response = client.receive(QUIET_TIME)?;
    if response.is_none() {
        context.output.note("the members are checking new software and fence devices");
        response = client.receive(REPORT_TIMEOUT + REPLY_TIMEOUT)?;
    }
    let (reports, silent) = match response {
        Some(ControlResponse::HostsChecked { reports, silent }) => (reports, silent),
        Some(other) => return Err(Failure::unexpected(&other)),
        None => return Err(Failure::no_reply("nothing was changed: the daemon did not finish its checks")),
    };
    for warning in check_reports(config, &reports, &silent, &plan.preview.actions)? {
        context.output.note(&format!("warning: {warning}"));
    }
    Ok(())
}
