//! Preview of what an operator's command would do.

use super::what_if::{preview, run_scheduler};
use crate::planning::Situation;
use api::control::{Preview, PreviewCommand, Refusal};
use api::{Reboots, RefusedChange};
use cib::{Activity, Cib};
use std::collections::BTreeSet;

/// Returns the actions that a command would cause, and the services that would stop although it does not name them.
pub(crate) fn preview_intent(situation: &Situation<'_>, intent: &PreviewCommand) -> Result<Preview, RefusedChange> {
    let mut cib = situation.cib.clone();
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
    let after = Situation { cib: &cib, ..*situation };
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

/// Checks that no service stops while the node whose turn it is reboots.
pub(crate) fn check_reboot(situation: &Situation<'_>, reboots: &Reboots) -> Result<(), RefusedChange> {
    let Some(turn) = &reboots.turn else { return Ok(()) };
    let node = &turn.node;
    situation.cib.votes().may_reboot(node)?;
    let preview = preview_intent(situation, &PreviewCommand::Leave([node.clone()].into()))?;
    let Some(outage) = preview.outages.first() else { return Ok(()) };
    let why = format!("{node} was not rebooted: {} would stop: {}", outage.resource, outage.because);
    let hint =
        format!("to accept this, reboot the host yourself; to see all effects: paceline cluster stop {node} --dry-run");
    Err(RefusedChange::new(Refusal::Unavailable, why, Some(&hint)))
}
