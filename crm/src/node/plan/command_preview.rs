//! Preview of what an operator's command would do.

use super::disruption::preview;
use super::what_if::run_scheduler;
use crate::planning::Situation;
use api::control::{OutageKind, Preview, PreviewCommand, Refusal};
use api::{RebootStage, Reboots, RefusedChange};
use cib::{Activity, Cib};
use std::collections::BTreeSet;

/// Returns the actions that a command would cause, and the services that would stop although it does not name them.
pub(crate) fn preview_intent(situation: &Situation<'_>, intent: &PreviewCommand) -> Result<Preview, RefusedChange> {
    let mut cib = situation.cib.clone();
    // The preview includes the actions that follow the end of a job.
    cib.durable.jobs.clear();
    match intent {
        PreviewCommand::Override(edit) => {
            cib.check_override(edit)?;
            cib.status.clear_losses(edit);
            edit.apply_to(&mut cib.durable.overrides);
        }
        PreviewCommand::Restart(resource) => {
            cib.cluster().check_resource(resource)?;
            cib.mark_for_restart(resource);
        }
        PreviewCommand::Leave(nodes) => {
            for node in nodes {
                cib.cluster().check_node(node)?;
                cib.status.nodes.mark_leaving(node);
            }
        }
        PreviewCommand::ConfirmFenced(node) => {
            cib.may_confirm_off(node)?;
            cib.mark_confirmed_off(node, situation.wall_ms);
        }
        PreviewCommand::Cleanup { resource, node } => {
            cib.cleanup(resource.as_ref(), node.as_ref())?;
            restore_known_state(&mut cib, situation.cib);
        }
        PreviewCommand::Fence { node, purpose } => {
            let incarnation = cib.fencing().may_fence(node, *purpose)?;
            let reason = "requested by an operator";
            if situation.quorum.quorate {
                cib.request_fencing(node, incarnation, *purpose, &BTreeSet::new(), reason, situation.wall_ms);
            }
        }
    }
    // The instances of a clone restart in several transitions.
    let after = Situation { cib: &cib, looks_ahead: matches!(intent, PreviewCommand::Restart(_)), ..*situation };
    let schedule = run_scheduler(&after)?;
    Ok(preview(situation, &after, &schedule))
}

/// Restores the known state of all resources in a preview of a cleanup. The probes would probably find the same.
fn restore_known_state(cib: &mut Cib, before: &Cib) {
    for (node, status) in cib.status.nodes.iter_mut() {
        for (resource, history) in &mut status.resources {
            let known = before.history(node, resource);
            let known = known.filter(|known| matches!(known.activity(), Activity::Active | Activity::Inactive));
            known.into_iter().for_each(|known| history.records.clone_from(&known.records));
        }
    }
}

/// Checks the disruption of the reboot whose turn begins. Returns the state in which it proceeds or waits.
pub(crate) fn check_reboot(situation: &Situation<'_>, mut reboots: Reboots) -> Result<Reboots, RefusedChange> {
    let Some(turn) = &mut reboots.turn else { return Ok(reboots) };
    let node = &turn.node;
    situation.cib.votes().may_reboot(node)?;
    let preview = preview_intent(situation, &PreviewCommand::Leave([node.clone()].into()))?;
    let stopped: BTreeSet<&str> =
        preview.actions.iter().filter_map(|it| Some(it.interrupts.as_ref()?.base_name())).collect();
    let is_stopped = |with| situation.cib.definitions.primitives(with).iter().any(|it| stopped.contains(it.as_str()));
    turn.jobs =
        situation.cib.config.jobs.values().filter(|job| is_stopped(&job.with)).map(|job| job.name.clone()).collect();
    // Other services may stop only for lack of a promoted instance.
    let lacks_successor = preview.outages.iter().any(|it| it.kind == OutageKind::NoSuccessor);
    let why = match (preview.outages.first().filter(|_| !lacks_successor), preview.avoidable_harm().join(", ")) {
        (Some(it), _) if it.kind == OutageKind::Stops => format!("{} would stop: {}", it.resource, it.because),
        (Some(outage), _) => outage.to_string(),
        (None, reason) if reason.is_empty() => {
            turn.wall_ms = situation.wall_ms;
            return Ok(reboots);
        }
        (None, reason) if matches!(turn.stage, RebootStage::Permitted { .. }) => reason,
        (None, reason) => return Ok(reboots.with_stage(RebootStage::Waiting { reason })),
    };
    let hint =
        format!("to accept this, reboot the host yourself; to see all effects: paceline cluster stop {node} --dry-run");
    Err(RefusedChange::new(Refusal::Unavailable, format!("{node} was not rebooted: {why}"), Some(&hint)))
}
