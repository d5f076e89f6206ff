//! Reports, before a change, what else it would interrupt, and asks for confirmation.

use super::Context;
use super::question::Subject;
use api::control::{ControlRequest, Outage, OutageKind, PlannedAction, Preview};
use client::{Client, Failure, is_disabled_in_file, request_dry_run};
use config::written::Resource;
use config::{Config, ResourceId};
use screens::render;
use screens::render::text::wrap;
use std::collections::BTreeSet;

/// Reports the resources that a command interrupts in addition to `named`.
pub(super) fn report_others(preview: &Preview, is_restart: bool, named: &[String], context: &Context<'_>) {
    let Preview { actions, outages, .. } = preview;
    let is_other = |resource: &ResourceId| !named.iter().any(|name| name == resource.base_name());
    outages
        .iter()
        .filter(|outage| is_other(&outage.resource))
        .for_each(|outage| context.output.note(&outage.to_string()));
    if is_restart {
        let others: BTreeSet<&str> = actions
            .iter()
            .filter_map(|it| it.interrupts.as_ref())
            .filter(|it| is_other(it))
            .map(ResourceId::base_name)
            .collect();
        others
            .into_iter()
            .for_each(|name| context.output.note(&format!("{name} also restarts: it depends on a restarted resource")));
    }
}

/// Returns the effects of a command after [`confirm_preview`]. There is no preview while the members change, which
/// blocks no operator who has said `yes`.
pub(super) fn confirm_command(
    client: &mut Client,
    request: &ControlRequest,
    yes: bool,
    context: &Context<'_>,
) -> Result<Preview, Failure> {
    let preview = request_dry_run(client, request).or_else(|_| {
        if yes {
            return Ok(Preview::default());
        }
        if client.request_status()?.dc.is_none() {
            super::settle::request_status_once_joined(client)?;
        }
        request_dry_run(client, request)
    })?;
    confirm_preview(client, &preview, yes, context)?;
    Ok(preview)
}

/// Fails unless the user confirms fencings and avoidable harm, or has said `yes`.
pub(super) fn confirm_preview(
    client: &mut Client,
    preview: &Preview,
    yes: bool,
    context: &Context<'_>,
) -> Result<(), Failure> {
    confirm_harm(client, preview, yes, context)?;
    let fencings = Vec::from_iter(preview.actions.iter().filter(|it| it.fences.is_some() && !it.anyway));
    if yes { Ok(()) } else { confirm_actions(client, "This switches off nodes", &fencings) }
}

/// Fails unless the user accepts the harm that waiting would avoid. With `yes`, it is only reported.
pub(super) fn confirm_harm(
    client: &mut Client,
    preview: &Preview,
    yes: bool,
    context: &Context<'_>,
) -> Result<(), Failure> {
    render::plan::describe_waits(preview).for_each(|text| context.output.note(&text));
    preview.promotion_losses.iter().filter(|it| !it.is_avoidable).for_each(|it| context.output.note(&it.to_string()));
    let harm = preview.avoidable_harm();
    if yes || harm.is_empty() {
        harm.iter().for_each(|harm| context.output.note(&format!("this command does not wait, although {harm}")));
        return Ok(());
    }
    let lines: String = harm.iter().map(|harm| wrap("  ", harm)).collect();
    Subject::of_daemon(client)?
        .confirm(&format!("This causes harm that waiting would avoid:\n{lines}"), "nothing was changed")
}

/// Fails unless the user confirms the interruptions that are not `accepted`, or has said `yes`. Returns `true` if there
/// are any. A roll-out moves dependents to spare them a longer outage, so these moves need no confirmation.
pub(super) fn confirm_others(
    client: &mut Client,
    preview: &Preview,
    accepted: impl Fn(&str) -> bool,
    yes: bool,
) -> Result<bool, Failure> {
    let is_spared = |name: &str| {
        preview.roll_out_ms.is_some()
            && preview.interruptions.iter().any(|it| it.resource.as_str() == name)
            && preview.outages.iter().all(|it| it.resource.as_str() != name)
    };
    let is_other = |it: &ResourceId| !accepted(it.base_name()) && !is_spared(it.base_name());
    let others: Vec<_> = preview.actions.iter().filter(|it| it.interrupts.as_ref().is_some_and(is_other)).collect();
    if !yes {
        confirm_actions(client, "This also interrupts services that you did not name", &others)?;
    }
    Ok(!others.is_empty())
}

/// Fails unless the user confirms these actions, if there are any.
fn confirm_actions(client: &mut Client, title: &str, actions: &[&PlannedAction]) -> Result<(), Failure> {
    let lines: String = actions.iter().map(|it| wrap("  ", &it.what) + &wrap("      because ", &it.why)).collect();
    if lines.is_empty() {
        Ok(())
    } else {
        Subject::of_daemon(client)?.confirm(&format!("{title}:\n{lines}"), "nothing was changed")
    }
}

/// Shows the effects that a request would have. Fails if the cluster would refuse it.
pub(super) fn show_preview(
    client: &mut Client,
    request: &ControlRequest,
    context: &Context<'_>,
) -> Result<(), Failure> {
    let mut preview = request_dry_run(client, request)?;
    context.output.print(&render::plan::format_preview(&preview, context.output.paint));
    preview.outages.retain(|it| it.kind == OutageKind::Stops);
    report_outages(&preview.outages, context);
    Ok(())
}

/// Reports the lasting losses that a change causes.
pub(super) fn report_outages(outages: &[Outage], context: &Context<'_>) {
    outages.iter().for_each(|outage| context.output.note(&outage.to_string()));
}

/// Returns ways to disable members of groups without an outage of the other members.
pub(super) fn avoidance_hints(outages: &[Outage], config: &Config) -> Vec<String> {
    let mut ways = Vec::new();
    for Outage { resource, .. } in outages {
        let Some(group) = config.group_of(resource) else { continue };
        let mut before = group.parts().into_iter().map(|it| it.id.as_str()).take_while(|it| *it != resource.as_str());
        let way = before.find(|it| is_disabled_in_file(config, it)).map(|member| stop_alone_hint(member, group));
        ways.extend(way.filter(|way| !ways.contains(way)));
    }
    ways
}

fn stop_alone_hint(resource: &str, group: &Resource) -> String {
    format!("to stop only {resource}, remove it from `members` of [groups.{}] in the cluster file", group.id)
}
