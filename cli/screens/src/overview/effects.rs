//! Effects and outages of an action, as the user confirms them.

use super::{Label, Mark};
use crate::render::plan::{describe_doubts, describe_waits, format_downtime};
use api::capitalize;
use api::control::{OutageKind, PlannedAction, PlannedCall, Preview};
use api::join_some;
use api::sentence;
use std::collections::BTreeSet;

/// Maximum number of steps that are listed.
const MAX_STEPS: usize = 20;

/// Effects of an action.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Effects {
    /// Differences between the cluster files, if the action applies one.
    pub(crate) differences: Vec<String>,
    /// Starts, stops and other steps, in a possible order.
    pub(crate) steps: Vec<String>,
    /// Outages that begin or end, and other losses. There is at least one entry.
    pub(crate) outages: Vec<Label>,
    /// Reasons why the steps may wait, or be others.
    pub(crate) notes: Vec<String>,
    /// Checksum of the losses. The user agrees to these, and to no others.
    pub(crate) harm: u32,
}

impl Effects {
    /// Describes a preview. `stopped` are the resources of a new cluster file that could not run.
    pub(super) fn new(preview: &Preview, differences: Vec<String>, stopped: &[PlannedAction]) -> Effects {
        let is_check = |it: &PlannedCall| matches!(it.operation.as_str(), "monitor" | "notify");
        let shown =
            preview.actions.iter().filter(|it| it.fences.is_some() || it.call.as_ref().is_some_and(|it| !is_check(it)));
        let describe =
            |it: &PlannedAction| capitalize(&it.what) + if it.anyway { " (also without this change)" } else { "" };
        let mut steps = Vec::from_iter(shown.map(describe));
        if steps.len() > MAX_STEPS {
            let more = steps.split_off(MAX_STEPS - 1).len();
            steps.push(format!("{more} more steps"));
        }
        let mut outages = find_losses(preview);
        let mut harm = flate2::Crc::new();
        // The notes contain estimates, which change with each operation.
        outages.iter().for_each(|it| harm.update(it.text.as_bytes()));
        outages.extend(stopped.iter().map(|it| Label::new(Mark::Bad, &it.what).with_note(&it.why)));
        if !preview.restored.is_empty() {
            outages.push(Label::new(Mark::Done, format!("Ends for {}.", join_some(&preview.restored))));
        }
        if outages.is_empty() {
            outages.push(Label::plain("None is added."));
        }
        let notes = describe_waits(preview).chain(describe_doubts(preview)).map(|it| sentence(&it)).collect();
        Effects { differences, steps, outages, notes, harm: harm.sum() }
    }
}

fn find_losses(preview: &Preview) -> Vec<Label> {
    let fenced =
        preview.actions.iter().filter_map(|it| it.fences.as_ref()).filter(|it| !preview.pending_fencings.contains(*it));
    let mut losses = Vec::from_iter(fenced.map(|node| Label::new(Mark::Bad, format!("{node} is fenced"))));
    losses.extend(
        preview.loses_quorum.then(|| Label::new(Mark::Bad, "The cluster loses quorum: by default, all services stop")),
    );
    losses.extend(preview.outages.iter().map(|it| match it.kind {
        OutageKind::Stops => Label::new(Mark::Bad, format!("{} stays down", it.resource)).with_note(&it.because),
        _ => Label::new(Mark::Bad, it),
    }));
    losses.extend(preview.interruptions.iter().map(|it| {
        let about = if it.at_least { "" } else { "about " };
        Label::new(Mark::Warn, format!("{} is interrupted", it.resource))
            .with_note(format!("{about}{}", format_downtime(it)))
    }));
    // A preview has no outages for the resources that the change itself disables or removes.
    let calls = |operation| preview.actions.iter().flat_map(|it| &it.call).filter(move |it| it.operation == operation);
    let listed =
        preview.outages.iter().map(|it| &it.resource).chain(preview.interruptions.iter().map(|it| &it.resource));
    let started = calls("start").chain(calls("migrate_from")).map(|it| &it.resource);
    let known = BTreeSet::from_iter(listed.chain(started).map(|it| it.base_name()));
    let added = preview.actions.iter().filter(|it| !it.anyway).flat_map(|it| &it.call);
    let stops = added.filter(|it| it.operation == "stop" && !known.contains(it.resource.base_name()));
    losses.extend(stops.map(|it| Label::new(Mark::Warn, format!("{} stays stopped on {}", it.resource, it.node))));
    losses.extend(preview.promotion_losses.iter().map(|it| Label::new(Mark::Bad, it.to_string())));
    losses.extend(
        preview.jobs.iter().map(|(job, node)| Label::new(Mark::Warn, format!("Job {job} on {node} ends early"))),
    );
    losses
}
