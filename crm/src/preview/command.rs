//! Preview of what an operator's command would do.

use super::forecast::{assume_done, preview_to_end};
use super::what_if::{check_move, run_scheduler};
use crate::planning::Situation;
use crate::planning::effects::affected_jobs;
use api::control::{OutageKind, Preview, PreviewCommand, Refusal};
use api::{RebootStage, Reboots, RefusedChange};
use cib::{Activity, Applied, ChangeOrigin, Cib, CibChange, NodeState, ViewContext};
use config::NodeId;
use membership::Quorum;
use std::collections::BTreeSet;

/// Returns the actions that a command would cause, and the services that would stop although it does not name them.
pub(crate) fn preview_intent(situation: &Situation<'_>, intent: &PreviewCommand) -> Result<Preview, RefusedChange> {
    let mut cib = situation.cib.clone();
    match intent {
        PreviewCommand::Override(edit) => {
            cib.check_override(edit)?;
            cib.status.clear_losses(edit);
            edit.apply_to(&mut cib.durable.overrides);
            cib.follow_command(&situation.cib.cluster().unmanaged_services(|_| true), &config::Renames::new());
        }
        PreviewCommand::Restart(resources) => {
            for resource in resources.names() {
                cib.cluster().check_resource(resource)?;
                cib.mark_for_restart(resource);
            }
        }
        PreviewCommand::Rebalance => return super::rebalance::preview_moves(situation),
        PreviewCommand::Leave(nodes) => {
            for node in nodes {
                cib.cluster().check_node(node)?;
                cib.status.nodes.mark_leaving(node);
            }
        }
        PreviewCommand::Reboot(node) => {
            let plan = run_scheduler(&Situation { looks_ahead: true, ..*situation })?;
            assume_done(&mut cib, &plan.graph, situation.wall_ms);
            return preview_intent(
                &Situation { cib: &cib, ..*situation },
                &PreviewCommand::Leave([node.clone()].into()),
            );
        }
        PreviewCommand::CancelReboots => cib.durable.reboots = cib.durable.reboots.cancelled(),
        PreviewCommand::ConfirmFenced(node) => {
            cib.may_confirm_off(node)?;
            cib.mark_confirmed_off(node, situation.wall_ms, None);
        }
        PreviewCommand::Cleanup { resource, node } => {
            cib.cleanup(resource.as_ref(), node.as_ref(), false)?;
            cib::resume_roll_outs(&mut cib, resource.as_ref());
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
    preview_state(situation, &cib, situation.quorum.clone())
}

/// Returns the effects of a change that leads to this state.
fn preview_state(situation: &Situation<'_>, cib: &Cib, mut quorum: Quorum) -> Result<Preview, RefusedChange> {
    // One of two nodes has quorum once the other is confirmed off.
    let is_off = |node: &mut NodeId| cib.status.nodes.get(node).is_some_and(|it| it.state == NodeState::Offline);
    quorum.quorate |= quorum.opponent.take_if(is_off).is_some();
    let after = Situation { cib, quorum: &quorum, looks_ahead: true, ..*situation };
    Ok(preview_to_end(situation, &after, &run_scheduler(&after)?))
}

/// Returns the effects of a change that a client could request, or the reason for which the cluster would refuse it.
pub(crate) fn preview_change(
    situation: &Situation<'_>,
    change: &CibChange,
    origin: &ChangeOrigin,
    view: u64,
) -> Result<Preview, RefusedChange> {
    let (mut cib, mut quorum) = (situation.cib.clone(), situation.quorum.clone());
    match change {
        CibChange::Override(edit) if edit.begins_move() => check_move(situation, edit)?,
        CibChange::ForceQuorum(_) => quorum.quorate = true,
        CibChange::Reboots { before, after }
            if let Some(turn) = after.turn.as_ref().filter(|_| before.is_complete()) =>
        {
            check_reboot(situation, Reboots::clone(after))?;
            let mut preview = preview_intent(situation, &PreviewCommand::Leave([turn.node.clone()].into()))?;
            preview.awaited_jobs.append(&mut preview.jobs);
            return Ok(preview);
        }
        _ => {}
    }
    if let Applied::Refused(refused) =
        cib.apply(origin, change, ViewContext { view, quorate: situation.quorum.quorate })
    {
        return Err(refused);
    }
    if matches!(change, CibChange::Cleanup { .. }) {
        restore_known_state(&mut cib, situation.cib);
    }
    preview_state(situation, &cib, quorum)
}

/// Restores the known state of all resources in a preview of a cleanup. The probes would probably find the same.
fn restore_known_state(cib: &mut Cib, before: &Cib) {
    for (node, status) in cib.status.nodes.iter_mut() {
        for (resource, history) in status
            .resources
            .select_mut(|id, it| before.history(node, id) != Some(it) || it.records.iter().any(|it| it.is_failure()))
        {
            let known = before.history(node, resource);
            let known = known.filter(|known| matches!(known.activity(), Activity::Active | Activity::Inactive));
            known.into_iter().for_each(|known| history.records.clone_from(&known.records));
            // A probe finds a failed service stopped, which is no failure.
            if history.last_failure.is_none()
                && history.activity() == Activity::Inactive
                && history.records.iter().any(|it| it.is_failure())
            {
                history.records.clear();
            }
        }
    }
}

/// Checks the disruption of the reboot whose turn begins. Returns the state in which it proceeds or waits.
pub(crate) fn check_reboot(situation: &Situation<'_>, mut reboots: Reboots) -> Result<Reboots, RefusedChange> {
    let Some(turn) = &mut reboots.turn else { return Ok(reboots) };
    let node = &turn.node;
    situation.cib.votes().may_reboot(node)?;
    let preview = preview_intent(situation, &PreviewCommand::Leave([node.clone()].into()))?;
    let stopped = preview.actions.iter().filter_map(|it| it.interrupts.as_ref());
    turn.jobs = affected_jobs(situation.cib, stopped).into_iter().collect();
    let roll_out = situation.cib.durable.roll_outs.iter().find(|(_, it)| it.is_busy());
    let reason =
        roll_out.map_or_else(|| preview.avoidable_harm().join(", "), |(clone, _)| format!("{clone} has a roll-out"));
    // Other services may stop only for lack of a promoted instance, or of one that restarts.
    let may_pass = roll_out.is_some()
        || preview.outages.iter().any(|it| matches!(it.kind, OutageKind::NoSuccessor | OutageKind::AwaitsFencing));
    let why = match (preview.outages.first().filter(|_| !may_pass), reason) {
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
