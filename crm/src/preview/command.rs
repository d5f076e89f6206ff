//! Preview of what an operator's command would do.

use super::forecast::{Forecast, effects, subtract_baseline};
use super::trial::Trial;
use super::what_if::{check_move, needs_move_check};
use crate::planning::effects::affected_jobs;
use crate::planning::{LastPlan, Situation};
use api::control::{OutageKind, Preview, PreviewCommand, Refusal};
use api::{RebootStage, Reboots, RefusedChange};
use cib::CibChange;
use config::NodeId;

/// Returns the effects of a command that has no dry run.
pub(crate) fn preview_command(situation: &Situation<'_>, command: &PreviewCommand) -> Result<Preview, RefusedChange> {
    match command {
        PreviewCommand::Rebalance => super::rebalance::preview_moves(situation),
        PreviewCommand::Reboot(node) => {
            let (rest, _) = Forecast::begin(&Trial::new(situation))?;
            let rest = rest.trial.situation();
            Ok(subtract_baseline(effects_of_leaving(&rest, node)?, &rest))
        }
    }
}

fn effects_of_leaving(situation: &Situation<'_>, node: &NodeId) -> Result<Preview, RefusedChange> {
    situation.cib.cluster().check_node(node)?;
    let mut trial = Trial::new(situation);
    trial.apply(&CibChange::Leaving { node: node.clone() }, None)?;
    effects(&trial)
}

/// Runs a preview on the components that these changes touch.
pub(crate) fn on_changed_part<T>(
    last: Option<&LastPlan>,
    situation: &Situation<'_>,
    changes: &[CibChange],
    preview: impl Fn(&Situation<'_>) -> Result<T, RefusedChange>,
) -> Result<T, RefusedChange> {
    let widen = |scope| {
        let mut trial = Trial::new(situation);
        changes.iter().try_for_each(|it| trial.apply(it, None)).ok()?;
        trial.cib.touched_since(situation.cib, scope)
    };
    LastPlan::preview(last, situation, widen, |part, _| preview(part))
}

/// Returns the effects of the changes of a request in this view, or the reason for which the cluster would refuse them.
pub(crate) fn preview_changes(
    situation: &Situation<'_>,
    changes: &[CibChange],
    view: u64,
) -> Result<Preview, RefusedChange> {
    let mut trial = Trial::new(situation);
    trial.context.view = view;
    for change in changes {
        match change {
            CibChange::Override(edit) if needs_move_check(situation.cib, edit) => check_move(situation, edit)?,
            CibChange::ForceQuorum(_) => trial.quorum.quorate = true,
            CibChange::Reboots { before, after }
                if let Some(turn) = after.turn.as_ref().filter(|_| before.is_complete()) =>
            {
                check_reboot(situation, Reboots::clone(after))?;
                let mut preview = subtract_baseline(effects_of_leaving(situation, &turn.node)?, situation);
                preview.awaited_jobs.append(&mut preview.jobs);
                return Ok(preview);
            }
            _ => {}
        }
        trial.apply(change, None)?;
    }
    Ok(subtract_baseline(effects(&trial)?, situation))
}

/// Checks the disruption of the reboot whose turn begins. Returns the state in which it proceeds or waits.
pub(crate) fn check_reboot(situation: &Situation<'_>, mut reboots: Reboots) -> Result<Reboots, RefusedChange> {
    let Some(turn) = &mut reboots.turn else { return Ok(reboots) };
    let node = &turn.node;
    situation.cib.votes().may_reboot(node)?;
    let preview = effects_of_leaving(situation, node)?;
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
