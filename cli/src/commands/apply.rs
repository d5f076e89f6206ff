//! `paceline apply FILE`

use super::config::{expect_unchanged, overwritten_by};
use super::question::Subject;
use super::run_options::{RunOptions, wait_for_node};
use super::settle::{ExpectedResult, request_status_once_joined, wait_and_check};
use super::{Context, outage};
use crate::cluster_file::ClusterFile;
use crate::draft::{self, DraftBase};
use crate::hosts::check_reports;
use crate::installed::AgentCheck;
use crate::reserved;
use api::control::{ControlRequest, ControlResponse, PlannedAction, Preview, Refusal};
use api::{ConfigBase, REPORT_TIMEOUT, Revision};
use client::{Client, Failure, REPLY_TIMEOUT, request_dry_run};
use config::Config;
use screens::render::plan::format_plan;
use screens::render::text::wrap;
use serde_json::json;
use std::io::{IsTerminal, stdin};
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
    #[arg(long, conflicts_with_all = ["base", "force", "json"])]
    offline: bool,
    #[command(flatten)]
    how: ApplyOptions,
}

/// Options for applying a cluster file.
#[derive(clap::Args, Clone, Copy, Debug)]
pub(crate) struct ApplyOptions {
    /// `true` to show the plan, and to ask before any change.
    #[arg(skip)]
    pub(super) shows_plan: bool,
    #[command(flatten)]
    pub(super) run: RunOptions,
    /// Skip the checks of agents, installed software and new fence devices, and pull no images; disable members of
    /// groups even if other members stop with them
    #[arg(long)]
    force: bool,
    /// Print the differences, the actions and the new revision as JSON
    #[arg(long)]
    pub(super) json: bool,
}

pub(crate) fn run(args: &Args, context: &Context<'_>) -> Result<(), Failure> {
    let mut file = ClusterFile::read(&args.file)?;
    if args.offline {
        file.accept_leftovers(|| context.connect());
        return set_addresses(&file, args.how.run, context);
    }
    let base = args.base.map(DraftBase::from_revision).or_else(|| draft::read_base(&file.text));
    apply_file(file, Origin::of_file(base), &args.how, context)
}

/// Origin of a cluster file, which decides what happens if it would undo the changes of others.
#[derive(Clone, Copy)]
pub(super) enum Origin {
    /// A draft, which is refused.
    Draft(DraftBase),
    /// A copy of a revision, or a file that is kept elsewhere. The user must confirm it.
    File(Option<DraftBase>),
    /// An earlier revision, which the user has chosen for this.
    History,
}

impl Origin {
    pub(super) fn of_file(base: Option<DraftBase>) -> Origin {
        base.filter(|it| !it.is_copy).map_or(Origin::File(base), Origin::Draft)
    }
}

/// Sets the node addresses on a node that waits for an address.
fn set_addresses(file: &ClusterFile, how: RunOptions, context: &Context<'_>) -> Result<(), Failure> {
    let mut client = context.connect()?;
    let text = file.text_for_daemon(&client, context.output)?;
    let request = ControlRequest::ApplyOffline { text };
    if how.dry_run {
        request_dry_run(&mut client, &request)?;
        return context.end_dry_run("set the addresses of the file on this node");
    }
    let done = client.request_change(&request)?;
    context.output.line(if done.changed {
        "this node uses the new addresses and joins its cluster; repeat this on each node that cannot join"
    } else {
        "nothing changed: the node already has these addresses"
    });
    if how.wait {
        super::cluster::reconnect(&mut client, context)?;
        wait_for_node(&mut client, None, context)?;
    }
    Ok(())
}

/// Applies a cluster file.
pub(super) fn apply_file(
    mut file: ClusterFile,
    origin: Origin,
    how: &ApplyOptions,
    context: &Context<'_>,
) -> Result<(), Failure> {
    let (RunOptions { dry_run, wait, yes }, results) = (how.run, context.output);
    let context = &Context { place: context.place.clone(), output: &results.for_texts(how.json) };
    file.accept_leftovers(|| context.connect());
    if !how.force {
        let may_run = context.place.is_this_host() && !dry_run;
        file.check_with_agents(None, if may_run { AgentCheck::Parameters } else { AgentCheck::Descriptions });
    }
    file.valid_config(context.output)?;
    let mut client = context.connect()?;
    let mut text = file.text_for_daemon(&client, context.output)?;
    if matches!(origin, Origin::File(_)) && text.contains("remote") {
        let choices = client.request_config()?.leftovers.choices;
        // A file from before the upgrade must not stop the services of remote nodes.
        if let Some(kept) = config::stored::repeat_choices(&text, |it| choices.contains(it)) {
            context.output.note("remote nodes keep `all-resources` from the upgrade; to end this, set it to false");
            text = kept;
        }
    }
    let before = if wait && !dry_run { Some(request_status_once_joined(&mut client)?) } else { None };
    // The plan returns the revision that it is based on. The request below names it, so that a change made in between
    // is not overwritten.
    let plan = FilePlan::request(&mut client, text.clone())?;
    let (base, outages) = (plan.base, &plan.preview.outages);
    let config = file.valid_config(context.output)?;
    let print_json = |revision: Revision, changed: bool, only_copy: bool| {
        if how.json {
            results.json(&json!({
                "dry_run": dry_run,
                "changed": changed,
                "revision": revision,
                "only_copy": only_copy,
                "differences": plan.differences,
                "preview": plan.preview,
                "stopped": plan.stopped,
            }));
        }
    };
    if dry_run && !how.json || how.shows_plan {
        context.output.print(&format_plan(&plan.differences, &plan.preview, &plan.stopped, context.output.paint));
    }
    let old = client.request_config()?;
    let overwritten = match origin {
        Origin::Draft(draft) => {
            expect_unchanged(&mut client, &draft, base.revision(), &file.shown).map(|()| Vec::new())?
        }
        Origin::File(copy) if !plan.differences.is_empty() => {
            overwritten_by(&mut client, copy, (&old, config::parse_stored(&text).config.as_ref().unwrap_or(config)))?
        }
        Origin::File(_) | Origin::History => Vec::new(),
    };
    if !overwritten.is_empty() {
        let list = String::from_iter(overwritten.iter().map(|it| wrap("  ", it)));
        let effects = format!("{} lacks these changes of the cluster, and would undo them:\n{list}", file.shown);
        if yes || dry_run {
            context.output.note(effects.trim_end());
        } else {
            Subject::of_daemon(&mut client)?.confirm(&effects, "nothing was changed")?;
        }
    }
    if dry_run {
        check_dry_run(&mut client, (&text, config), &plan, how.force, context)?;
    } else if !how.force {
        check_environment(&mut client, (&text, config), &plan, AgentCheck::Parameters, context)?;
    }
    let ways = outage::avoidance_hints(outages, config);
    if !how.force && !ways.is_empty() {
        let failure = Failure::refused("nothing was changed: disabling a member of a group would stop other members");
        let failure = outages.iter().fold(failure, |failure, outage| failure.because(outage));
        return Err(failure.hint(format!("{}; to stop all of them, add --force", ways.join("; "))));
    }
    if dry_run {
        print_json(base.revision(), false, false);
        return Ok(());
    }
    if !yes {
        if how.shows_plan {
            Subject::of_daemon(&mut client)?.confirm("", "nothing was changed")?;
        }
        let asks_for_any = !matches!(origin, Origin::Draft(_)) && overwritten.is_empty() && stdin().is_terminal();
        confirm_removals(&mut client, (&old, config), asks_for_any)?;
    }
    outage::report_outages(outages, context);
    outage::confirm_preview(&mut client, &plan.preview, yes, context)?;
    let done = client.request_change(&match origin {
        Origin::File(None) => ControlRequest::apply(text.clone(), Some(base)),
        _ => ControlRequest::edit(text.clone(), base),
    })?;
    crate::units::note_released_units(&old, config, context.output);
    print_json(done.revision, done.changed, done.only_copy);
    file.renew_draft(done.revision, &text, context.output);
    if done.changed {
        plan.differences
            .iter()
            .filter(|_| !how.shows_plan)
            .for_each(|difference| context.output.print(&wrap("  ", difference)));
        context.output.line(&format!(
            "{} is active as configuration {}, and {}",
            file.shown,
            done.revision,
            done.describe_storage()
        ));
    } else {
        context.output.line(&format!("nothing changed: {} is already active", file.shown));
    }
    super::cluster::keys::retire_former_nodes(&old, config, context)?;
    let Some(before) = before else { return Ok(()) };
    wait_and_check(&mut client, context, &ExpectedResult::All, &before)?;
    match client.request_status()?.revision {
        now if now == done.revision => Ok(()),
        now => Err(Failure::refused(format!("configuration {now} has replaced {} meanwhile", file.shown))
            .hint("see: paceline config log")),
    }
}

/// Asks before a file removes most resources. It may be truncated, or belong to another cluster. With
/// `asks_for_any`, one resource is enough: a file without a revision may be older than the resource.
fn confirm_removals(client: &mut Client, (now, next): (&Config, &Config), asks_for_any: bool) -> Result<(), Failure> {
    let renames = config::FileChange::between(now, next).renames;
    let removed = now.resources.keys().filter(|it| !next.resources.contains_key(*it) && !renames.contains_key(*it));
    let (count, all) = (removed.clone().count(), now.resources.len());
    let are_few = 2 * count <= all || count == 1 && !next.resources.is_empty();
    if count == 0 || are_few && !asks_for_any {
        return Ok(());
    }
    let (all, names) = (api::format_count(all, "resource"), wrap("  ", &api::join_names(removed)));
    Subject::of_daemon(client)?.confirm(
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
    needs_validation: bool,
}

impl FilePlan {
    pub(super) fn request(client: &mut Client, text: String) -> Result<FilePlan, Failure> {
        match client.request(&ControlRequest::Plan { text }, REPLY_TIMEOUT)? {
            ControlResponse::Plan {
                base, differences, preview, stopped, needs_host_check, needs_validation, ..
            } => Ok(FilePlan { base, differences, preview, stopped, needs_host_check, needs_validation }),
            other => Err(Failure::unexpected(&other)),
        }
    }
}

/// Fails if a file would be refused. No fence agent runs, because the parameters in an untrusted file can name
/// programs, and a wrong password can lock a board.
pub(super) fn check_dry_run(
    client: &mut Client,
    (text, config): (&str, &Config),
    plan: &FilePlan,
    force: bool,
    context: &Context<'_>,
) -> Result<(), Failure> {
    let is_allowed =
        match client.request(&ControlRequest::apply(text.to_owned(), None).into_dry_run(), REPLY_TIMEOUT)? {
            ControlResponse::Plan { .. } => true,
            ControlResponse::Refused { kind: Refusal::Forbidden, .. } => false,
            other => return Err(Failure::unexpected(&other)),
        };
    let known = client.request_config()?.devices;
    let has_known_devices = |new: Config| new.devices.iter().all(|(name, device)| known.get(name) == Some(device));
    if !is_allowed {
        context.output.note("only an admin can make this change, and check the hosts for it");
    } else if !force && config::parse_stored(text).config.is_some_and(has_known_devices) {
        check_environment(client, (text, config), plan, AgentCheck::Descriptions, context)?;
        if plan.needs_validation {
            context.output.note("agents check their new parameters only when the change is made");
        }
    } else if !force {
        context.output.note("hosts and new fence devices were not checked: a dry run calls no fence agent");
    }
    Ok(())
}

/// Checks that new service addresses are not reserved, that the members have the software of new resources, and that
/// new fence devices and parameters work. With the `depth` of a real change, it pulls missing images first.
pub(super) fn check_environment(
    client: &mut Client,
    (text, config): (&str, &Config),
    plan: &FilePlan,
    depth: AgentCheck,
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
    if depth == AgentCheck::Parameters {
        crate::images::prepare_images(client, config, plan.differences.is_empty(), context.output)?;
    }
    let validate = plan.needs_validation && depth == AgentCheck::Parameters;
    if !plan.needs_host_check && !validate {
        return Ok(());
    }
    client.send(&ControlRequest::CheckHosts { text: text.to_owned(), validate })?;
    let mut response = client.receive(QUIET_TIME)?;
    if response.is_none() {
        context.output.note("the members are checking new software, parameters and fence devices");
        response = client.receive(REPORT_TIMEOUT + REPLY_TIMEOUT)?;
    }
    let (mut reports, silent) = match response {
        Some(ControlResponse::HostsChecked { reports, silent }) => (reports, silent),
        Some(other) => return Err(Failure::unexpected(&other)),
        None => return Err(Failure::no_reply("nothing was changed: the daemon did not finish its checks")),
    };
    if depth == AgentCheck::Descriptions {
        crate::images::assume_pulls(config, &mut reports, context.output);
    }
    for warning in check_reports(config, &reports, &silent, &plan.preview.actions)? {
        context.output.note(&format!("warning: {warning}"));
    }
    Ok(())
}
