//! Preview of what an operator's command would do.

use super::interruption::{interruptions, roll_out_ms};
use super::scheduler_request::run_scheduler;
use super::what_if::ordered_actions;
use crate::cib::{Activity, Cib, RefusedChange};
use crate::control::{Outage, Preview, PreviewCommand};
use crate::planning::{self, Situation};
use crate::schedule::{ActionKind, Schedule};
use crate::summary::is_disabled;
use config::{OperationName, ResourceId};
use std::collections::{BTreeMap, BTreeSet};

/// Returns the actions that a command would cause, and the services that would stop although it does not name them.
pub(super) fn preview_intent(situation: &Situation<'_>, intent: &PreviewCommand) -> Result<Preview, RefusedChange> {
    let mut cib = situation.cib.clone();
    match intent {
        PreviewCommand::Override(edit) => {
            cib.check_override(edit)?;
            cib.clear_losses(edit);
            edit.apply_to(&mut cib.durable.overrides);
        }
        PreviewCommand::Restart(resource) => {
            cib.check_resource(resource)?;
            cib.mark_for_restart(resource);
        }
        PreviewCommand::Leave(nodes) => {
            for node in nodes {
                cib.check_node(node)?;
                cib.mark_leaving(node);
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
            let incarnation = cib.may_fence(node, *purpose)?;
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

/// Returns the effects of a schedule on services. `now` is the state before it, `after` the input it was made from.
pub(super) fn preview(now: &Situation<'_>, after: &Situation<'_>, schedule: &Schedule) -> Preview {
    let mut actions = ordered_actions(schedule);
    if actions.iter().any(|action| action.interrupts.is_some()) {
        // What the cluster does anyway is no effect of the command.
        let anyway = run_scheduler(now).map(|schedule| ordered_actions(&schedule)).unwrap_or_default();
        let anyway: BTreeSet<String> = anyway.into_iter().map(|action| action.what).collect();
        actions.iter_mut().filter(|it| anyway.contains(&it.what)).for_each(|it| it.interrupts = None);
    }
    let (interruptions, roll_out_ms) = (interruptions(now.cib, schedule), roll_out_ms(now.cib, schedule));
    Preview { actions, outages: outages(now.cib, after, schedule), interruptions, roll_out_ms }
}

/// Returns the resources that run now and would run nowhere after this plan, with reasons. Resources that are disabled
/// or removed from the cluster file do not count.
fn outages(now: &Cib, after: &Situation<'_>, schedule: &Schedule) -> Vec<Outage> {
    let mut balance: BTreeMap<&str, i32> = BTreeMap::new();
    for action in &schedule.graph.actions {
        let ActionKind::Perform { operation, .. } = &action.kind else { continue };
        let change = match operation.name {
            OperationName::Stop => -1,
            OperationName::Start | OperationName::MigrateFrom => 1,
            _ => continue,
        };
        *balance.entry(operation.resource.base_name()).or_default() += change;
    }
    let runs_on = |name: &ResourceId| {
        let histories = now.status.nodes.iter().filter(|(node, _)| now.online_incarnation(node).is_some());
        let histories = histories.flat_map(|(_, status)| &status.resources);
        let here =
            histories.filter(|(id, history)| id.base_name() == name.as_str() && history.activity() == Activity::Active);
        i32::try_from(here.count()).unwrap_or(i32::MAX)
    };
    let settings = planning::settings_at(after.cib, after.wall_ms);
    let facts = &scheduler::facts::read(&settings);
    let ends = |name: &&ResourceId| {
        let change = balance.get(name.as_str()).copied().unwrap_or(0);
        change < 0 && runs_on(name) + change <= 0 && !is_disabled(facts, name)
    };
    let names: Vec<ResourceId> = after.cib.config.resource_order.iter().filter(ends).cloned().collect();
    let mut reasons = planning::explain(after, &names);
    let outage = |resource: ResourceId| Outage { because: reasons.remove(&resource).unwrap_or_default(), resource };
    names.into_iter().map(outage).collect()
}
